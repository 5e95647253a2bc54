/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "test/unit/exec/net/test_net_fabric.h"

#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "exec/base/assert.h"
#include "exec/net/iba_greeting.h"

#define PORTS_MAX	8u
#define QUEUE_MAX	1024u
#define GROUP		UINT32_MAX	/* as a queue pair */

struct verbs_route {
	uint32_t queue_pair, next_hop;
};

struct frame {
	uint64_t session;
	size_t len;
	uint8_t data[];
};

struct verbs_port {
	uint64_t session;
	uint32_t queue_pair, frame_bytes_max;
	int ready_fd, news_fd;
	enum verbs_news news;
	struct frame *queue[QUEUE_MAX];
	size_t count;
	struct verbs_counts counts;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct fabric_state fabric;
static struct verbs_port *ports[PORTS_MAX];

static void
event_set(int fd)
{
	uint64_t one = 1;

	cs_assert(write(fd, &one, sizeof one) == (ssize_t) sizeof one);
}

static void
event_clear(int fd)
{
	uint64_t count;

	(void) !read(fd, &count, sizeof count);
}

/* --- for the tests --- */

void
fabric_reset(void)
{
	const struct fabric_state state = { .frame_bytes_max = 4088 };

	fabric_set(&state);
}

void
fabric_set(const struct fabric_state *state)
{
	(void) pthread_mutex_lock(&lock);
	fabric = *state;
	(void) pthread_mutex_unlock(&lock);
}

struct fabric_state
fabric_get(void)
{
	struct fabric_state state;

	(void) pthread_mutex_lock(&lock);
	state = fabric;
	(void) pthread_mutex_unlock(&lock);
	return state;
}

void
fabric_routes_set(bool no_routes, uint32_t next_hop)
{
	(void) pthread_mutex_lock(&lock);
	fabric.no_routes = no_routes;
	fabric.next_hop = next_hop;
	(void) pthread_mutex_unlock(&lock);
}

void
fabric_break(void)
{
	(void) pthread_mutex_lock(&lock);
	for (size_t i = 0; i < PORTS_MAX; i++) {
		if (ports[i] == nullptr)
			continue;
		ports[i]->news = VERBS_LOST;
		event_set(ports[i]->news_fd);
	}
	(void) pthread_mutex_unlock(&lock);
}

/* --- the module --- */

static uint32_t
fake_frame_bytes_max(const struct net_address *, char why[VERBS_WHY_MAX])
{
	why[0] = '\0';
	return fabric_get().frame_bytes_max;
}

static int
fake_open(const struct verbs_config *config, struct verbs_port **ret_port, char why[VERBS_WHY_MAX])
{
	struct verbs_port *port = calloc(1, sizeof *port);
	size_t at = 0;

	cs_assert(port != nullptr);
	(void) pthread_mutex_lock(&lock);
	while (at < PORTS_MAX && ports[at] != nullptr)
		at++;
	if (fabric.absent || at == PORTS_MAX) {
		(void) pthread_mutex_unlock(&lock);
		free(port);
		(void) snprintf(why, VERBS_WHY_MAX, "the test has no port");
		return -ENODEV;
	}
	fabric.ports++;
	fabric.traffic_class = config->traffic_class;
	fabric.service_level = config->service_level;
	port->queue_pair = (uint32_t) ++fabric.opened;
	port->frame_bytes_max = fabric.frame_bytes_max;
	port->session = config->session;
	port->ready_fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
	port->news_fd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
	port->news = fabric.failing ? VERBS_LOST : config->group == nullptr ? VERBS_NOTHING
	    : fabric.alone ? VERBS_ALONE : VERBS_JOINED;
	ports[at] = port;
	(void) pthread_mutex_unlock(&lock);
	*ret_port = port;
	return 0;
}

static void
fake_close(struct verbs_port *port)
{
	(void) pthread_mutex_lock(&lock);
	for (size_t i = 0; i < PORTS_MAX; i++)
		if (ports[i] == port)
			ports[i] = nullptr;
	fabric.ports--;
	(void) pthread_mutex_unlock(&lock);
	for (size_t i = 0; i < port->count; i++)
		free(port->queue[i]);
	(void) close(port->ready_fd);
	(void) close(port->news_fd);
	free(port);
}

static size_t
fake_news_fds(const struct verbs_port *port, int fds[2])
{
	fds[0] = port->news_fd;
	return 1;
}

static struct verbs_route *
route_new(uint32_t queue_pair)
{
	struct verbs_route *route = malloc(sizeof *route);

	cs_assert(route != nullptr);
	route->queue_pair = queue_pair;
	(void) pthread_mutex_lock(&lock);
	fabric.routes++;
	route->next_hop = fabric.next_hop;
	(void) pthread_mutex_unlock(&lock);
	return route;
}

static enum verbs_news
fake_news(struct verbs_port *port, struct verbs_route **ret_group, char why[VERBS_WHY_MAX])
{
	enum verbs_news news;

	event_clear(port->news_fd);
	(void) pthread_mutex_lock(&lock);
	news = port->news;
	port->news = VERBS_NOTHING;
	(void) pthread_mutex_unlock(&lock);
	(void) snprintf(why, VERBS_WHY_MAX, "the test wants it");
	if (news == VERBS_JOINED)
		*ret_group = route_new(GROUP);
	return news;
}

static void
fake_join(struct verbs_port *port)
{
	port->news = VERBS_ALONE;
}

static struct verbs_route *
fake_route(struct verbs_port *, const struct verbs_place *to)
{
	(void) pthread_mutex_lock(&lock);
	fabric.routes_ordered++;
	(void) pthread_mutex_unlock(&lock);
	if (!fabric_get().no_routes)
		return route_new(to->queue_pair);
	errno = EHOSTUNREACH;
	return nullptr;
}

static void
fake_info(const struct verbs_port *port, struct verbs_info *ret_info)
{
	*ret_info = (struct verbs_info) {
		.place = { .queue_pair = port->queue_pair, .key = 7, .lid = 1 },
		.frame_bytes_max = port->frame_bytes_max,
		.fd = port->ready_fd, .name = "fake port",
	};
}

static void
fake_route_free(struct verbs_port *, struct verbs_route *route)
{
	free(route);
	(void) pthread_mutex_lock(&lock);
	fabric.routes--;
	(void) pthread_mutex_unlock(&lock);
}

static void
deliver(struct verbs_port *to, uint64_t session, const uint8_t *data, size_t len)
{
	struct frame *frame;

	if (fabric.deaf || to->session == session || to->count == QUEUE_MAX
	    || len > to->frame_bytes_max)
		return;
	frame = malloc(sizeof *frame + len);
	cs_assert(frame != nullptr);
	frame->session = session;
	frame->len = len;
	memcpy(frame->data, data, len);
	to->queue[to->count++] = frame;
	fabric.arrived += !iba_greeting_is(data, len);
	event_set(to->ready_fd);
}

static void
fake_send(struct verbs_port *port, struct verbs_route *const *routes, size_t count,
    const uint8_t *data, size_t len)
{
	(void) pthread_mutex_lock(&lock);
	for (size_t i = 0; i < count; i++) {
		fabric.requests += !iba_greeting_is(data, len);
		for (size_t k = 0; k < PORTS_MAX; k++)
			if (ports[k] != nullptr && (routes[i]->queue_pair == GROUP
			    ? !fabric.group_deaf
			    : routes[i]->queue_pair == ports[k]->queue_pair
			    && routes[i]->next_hop == fabric.next_hop))
				deliver(ports[k], port->session, data, len);
	}
	port->counts.tx_frames += count;
	(void) pthread_mutex_unlock(&lock);
}

static void
fake_flush(struct verbs_port *port)
{
	port->counts.tx_calls++;
}

static size_t
fake_receive(struct verbs_port *port, size_t budget, verbs_receive_fn receive, void *host)
{
	size_t taken = 0;

	while (taken < budget) {
		struct frame *frame = nullptr;

		(void) pthread_mutex_lock(&lock);
		if (port->count > 0) {
			frame = port->queue[0];
			port->count--;
			memmove(port->queue, port->queue + 1, port->count * sizeof frame);
		}
		(void) pthread_mutex_unlock(&lock);
		if (frame == nullptr)
			break;
		receive(host, frame->session, frame->data, frame->len);
		free(frame);
		taken++;
	}
	return taken;
}

static bool
fake_rest(struct verbs_port *port, bool readable)
{
	if (readable)
		event_clear(port->ready_fd);
	return readable;
}

static const struct verbs_counts *
fake_counts(const struct verbs_port *port)
{
	return &port->counts;
}

const struct verbs_module fabric_module = {
	.version = VERBS_VERSION,
	.frame_bytes_max = fake_frame_bytes_max,
	.open = fake_open,
	.close = fake_close,
	.news_fds = fake_news_fds,
	.news = fake_news,
	.join = fake_join,
	.route = fake_route,
	.info = fake_info,
	.route_free = fake_route_free,
	.send = fake_send,
	.flush = fake_flush,
	.receive = fake_receive,
	.rest = fake_rest,
	.counts = fake_counts,
};
