/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The part of a daemon's main loop that its clients notice: sockets, turns and timers.  It replaces
 * exec/ipc/server.c and watch.c.  It has no tick, so each record for a sleeping daemon wakes it.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "test/sim/cpg/wire.h"

struct loop_timer {		/* a timer of a daemon */
	struct loop_timer *next;
	uint64_t number, due_ns;
	void *data;
	qb_loop_timer_dispatch_fn fire;
};

/* --- the main loop --------------------------------------------------------------------------- */

void
service_soon(struct service *service)
{
	struct sim *sim = service->node->sim;

	if (service->due)
		return;
	service->due = true;
	host_later(sim, service->node->host, HAPPEN_APP, dice(&sim->prng, 1, 40) * US_NS, 0);
}

static int32_t
timer_add(qb_loop_t *, enum qb_loop_priority, uint64_t span_ns, void *data,
    qb_loop_timer_dispatch_fn fire, qb_loop_timer_handle *ret_handle)
{
	struct cpg_node *node = cpg_now_acting;
	struct loop_timer *timer = util_alloc(sizeof *timer);

	*timer = (struct loop_timer) { .next = node->timers, .number = ++node->timer_last,
	    .due_ns = node->sim->now_ns + span_ns, .data = data, .fire = fire };
	node->timers = timer;
	host_later(node->sim, node->host, HAPPEN_APP, span_ns, timer->number);
	*ret_handle = timer->number;
	return 0;
}

static struct loop_timer **
timer_find(struct cpg_node *node, uint64_t number)
{
	struct loop_timer **link = &node->timers;

	while (*link != nullptr && (*link)->number != number)
		link = &(*link)->next;
	return link;
}

static int32_t
timer_del(qb_loop_t *, qb_loop_timer_handle handle)
{
	struct loop_timer **link = timer_find(cpg_now_acting, handle), *timer = *link;

	if (timer == nullptr)
		return -ENOENT;
	*link = timer->next;
	free(timer);
	return 0;
}

static void
timer_fire(struct cpg_node *node, uint64_t number)
{
	struct loop_timer **link = timer_find(node, number), *timer = *link;

	if (timer == nullptr)
		return;
	*link = timer->next;
	service_of(timer->data)->check_ns = timer->due_ns;
	timer->fire(timer->data);
	free(timer);
}

uint64_t
service_timer_ns(const struct service *service)
{
	for (const struct loop_timer *timer = service->node->timers; timer != nullptr;
	    timer = timer->next)
		if (timer->data == &service->ipc)
			return timer->due_ns;
	return 0;
}

/* --- functions that exec/ipc/ needs from its server ------------------------------------------ */

void
ipc_work(struct ipc_server *server)
{
	server->work_due = true;
	service_soon(service_of(server));
}

bool
ipc_tick_wanted(struct ipc_server *)
{
	return false;
}

void
ipc_conn_socket_close(struct ipc_conn *conn)
{
	struct wire *wire = wire_of(conn);

	wire->heard = false;
	wire->hung_up = true;
	if (wire->client != nullptr)
		link_wake(wire->client);
}

void
ipc_conn_release(struct ipc_conn *conn)
{
	wire_settle(wire_of(conn));
	conn->server = nullptr;
	wire_put(wire_of(conn));
}

/* --- calls within exec/ipc/ that watch.c observes, with the linker's option --wrap ----------- */

void __real_ipc_cut(struct ipc_conn *conn, bool drain);
void __wrap_ipc_cut(struct ipc_conn *conn, bool drain);
void __real_ipc_congestion_check(struct ipc_server *server);
void __wrap_ipc_congestion_check(struct ipc_server *server);

void
__wrap_ipc_cut(struct ipc_conn *conn, bool drain)
{
	watch_cut(wire_of(conn), /* slow= */ drain);	/* otherwise it broke the protocol */
	__real_ipc_cut(conn, drain);
}

void
__wrap_ipc_congestion_check(struct ipc_server *server)
{
	service_of(server)->checks = true;
	__real_ipc_congestion_check(server);
	service_of(server)->checks = false;
	watch_checked(service_of(server));
}

/* --- a turn of the loop ---------------------------------------------------------------------- */

static void
conn_map(struct ipc_conn *conn)
{
	struct wire *wire = wire_of(conn);

	conn->page = wire_page(wire);
	conn->reply = wire->memory + IPC_PAGE_BYTES;
	wire_rings(wire, &conn->to_daemon, &conn->to_client);
}

static void
conn_hello(struct ipc_conn *conn)
{
	struct ipc_server *server = conn->server;
	struct wire *wire = wire_of(conn);
	int r;

	r = ipc_authorise(server, &(struct ucred) { .pid = conn->pid });
	if (r == 0) {
		conn_map(conn);
		conn->state = IPC_CONN_OPEN;
		r = server->handlers.opened(server->host, conn);
	}
	wire->welcome = r;
	if (r < 0) {
		server->stats.refused++;
		ipc_conn_free(conn);
		return;
	}
	link_wake(wire->client);
	ipc_turn(conn);
}

static void
conn_socket(struct ipc_conn *conn)
{
	struct ipc_server *server = conn->server;
	struct wire *wire = wire_of(conn);

	server->stats.wakes++;
	if (conn->state == IPC_CONN_HELLO && wire->client != nullptr) {
		conn_hello(conn);
	} else if (wire->bell) {
		wire->bell = false;
		if (wire->hung_up)	/* it is noticed only after the byte */
			service_soon(service_of(server));
		ipc_conn_rung(conn, 1);
	} else {
		ipc_conn_hang_up(conn);
	}
}

static void
service_sockets(struct service *service)
{
	struct ipc_conn *next;

	for (struct ipc_conn *conn = TAILQ_FIRST(&service->ipc.conns); conn != nullptr;
	    conn = next) {
		const struct wire *wire = wire_of(conn);

		next = TAILQ_NEXT(conn, link);
		if (wire->heard && (conn->state == IPC_CONN_HELLO || wire->bell || wire->hung_up))
			conn_socket(conn);
	}
}

static void
service_turn(struct service *service)
{
	service->due = false;
	service_sockets(service);
	if (service->ipc.work_due)
		ipc_queue_work(&service->ipc);
	ipc_server_turned(&service->ipc);
}

void
ipc_happening(struct cpg_node *node, uint64_t timer)
{
	if (timer != 0) {
		timer_fire(node, timer);
		return;
	}
	for (struct service *service = node->services; service != nullptr; service = service->next)
		if (service->due)
			service_turn(service);
}

/* --- functions of exec/ipc/ipc.h ------------------------------------------------------------- */

/* The simulated rings are not shared memory, so there is nothing to give back. */
void
ipc_server_trim(struct ipc_server *)
{
}

/* Stands in front of the engine's own handler and observes what the engine is told. */
static void
service_congested(void *host, bool on)
{
	struct service *service = cpg_now_acting->services;

	while (service->ipc.host != host)
		service = service->next;
	watch_slowed(service, on);
	service->congested(host, on);
}

int
ipc_server_new(qb_loop_t *loop, const struct ipc_config *config,
    const struct ipc_handlers *handlers, void *host, struct ipc_server **ret_server)
{
	static const struct ipc_clock simulated = { timer_add, timer_del };
	struct service *service = util_alloc(sizeof *service);
	struct ipc_server *server = &service->ipc;

	cs_assert(strlen(config->name) < sizeof server->name);
	ipc_server_init(server, loop, config, handlers, host);
	server->clock = &simulated;
	server->handlers.congested = service_congested;
	server->shared = util_alloc(sizeof *server->shared);
	server->shared->record = util_alloc(IPC_RECORD_BYTES_MAX);
	TAILQ_INIT(&server->shared->servers);
	TAILQ_INSERT_TAIL(&server->shared->servers, server, link);
	service->congested = handlers->congested;
	service->node = cpg_now_acting;
	service->next = service->node->services;
	service->node->services = service;
	*ret_server = server;
	return 0;
}

struct ipc_server *
ipc_server_free(struct ipc_server *server)
{
	struct service **link, *service;
	struct ipc_conn *conn;

	if (server == nullptr)
		return nullptr;
	TAILQ_FOREACH(conn, &server->conns, link)
		wire_of(conn)->orphan = true;
	ipc_server_end(server);
	service = service_of(server);
	for (link = &service->node->services; *link != service; link = &(*link)->next)
		;
	*link = service->next;
	free(server->shared->record);
	free(server->shared);
	free(service);
	return nullptr;
}
