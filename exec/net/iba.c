/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "exec/net/iba.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <unistd.h>

/* --- sending --- */

struct recipients {
	uint16_t slot[NET_PEERS_MAX];
	size_t count;
};

/* An empty list of node ids means all known peers. */
static void
recipients_find(const struct net *net, const uint32_t *node_ids, size_t count,
    struct recipients *ret_to)
{
	ret_to->count = 0;
	for (uint16_t i = 0; count == 0 && i < NET_PEERS_MAX; i++)
		if (net->peers.slot[i].used && !net->peers.slot[i].ignored)
			ret_to->slot[ret_to->count++] = i;
	for (size_t i = 0; i < count; i++) {
		uint16_t slot = peers_find(&net->peers, node_ids[i]);

		if (slot != NET_SLOT_NONE && !net->peers.slot[slot].ignored)
			ret_to->slot[ret_to->count++] = slot;
	}
}

/* The group also reaches nodes that are ignored. */
static bool
group_reaches(const struct net *net, const struct recipients *to, size_t len)
{
	if (net->iba->group == nullptr || to->count < 2 || net->peers.ignored_count > 0
	    || net->batch.each || len > net->iba->group_bytes_max)
		return false;
	for (size_t i = 0; i < to->count; i++)
		if (!net->iba->peer[to->slot[i]].group.works)
			return false;
	return true;
}

/* A port that does not work is not used any more, and the keeper takes it back. */
static void
port_look(struct iba *iba)
{
	const struct iba_keeper_order failed = { .request = KEEPER_FAILED };

	if (iba_port_works(iba) && iba->module->counts(iba->port)->failures > 0)
		iba->failed = iba_keeper_tell(iba->keeper, &failed);
}

/* Sends over the port to those who have confirmed that frames arrive that way, and lists the
 * others.  A frame that is sent again goes by UDP to all. */
static void
port_send(struct net *net, const struct recipients *to, const uint8_t *data, size_t len,
    struct recipients *ret_others)
{
	struct iba *iba = net->iba;
	struct verbs_route *routes[NET_PEERS_MAX];
	size_t count = 0;

	*ret_others = *to;
	if (!iba_port_works(iba) || len > iba->info.frame_bytes_max || net->batch.alone)
		return;
	ret_others->count = 0;
	if (group_reaches(net, to, len)) {
		routes[count++] = iba->group;
		net->group_counts.of[net->batch.use].tx_packets++;
		net->group_counts.of[net->batch.use].tx_bytes += len;
	} else {
		for (size_t i = 0; i < to->count; i++) {
			const struct iba_peer *peer = &iba->peer[to->slot[i]];
			struct net_peer_counts *counts = &net->peers.slot[to->slot[i]].counts;

			if (!peer->direct.works || len > peer->frame_bytes_max) {
				ret_others->slot[ret_others->count++] = to->slot[i];
				continue;
			}
			routes[count++] = peer->route;
			counts->of[net->batch.use].tx_packets++;
			counts->of[net->batch.use].tx_bytes += len;
		}
	}
	iba->module->send(iba->port, routes, count, data, len);
	net->stats.tx_datagrams += count;
	net->stats.tx_bytes += len * count;
	net->stats.iba_tx += count;
	port_look(iba);
}

/* After a frame that not all got in the best way. */
static void
paths_look(struct net *net, const struct recipients *to)
{
	struct iba *iba = net->iba;

	for (size_t i = 0; i < to->count; i++) {
		const struct iba_peer *peer = &iba->peer[to->slot[i]];

		if (net->batch.alone)
			iba_path_doubt(net, to->slot[i]);
		else if (!peer->direct.works || (iba->group != nullptr && !peer->group.works))
			iba_path_ask(net, to->slot[i]);
	}
}

/* With multicast, frames for everybody are for nodes that nobody knows yet, too. */
static void
iba_send(struct net *net, const uint32_t *node_ids, size_t count, const uint8_t *data, size_t len)
{
	const struct net_transport *beside = net->iba->beside;
	struct recipients to, others;

	recipients_find(net, node_ids, count, &to);
	if (count == 0 && beside == &udp_transport)
		others = to;
	else
		port_send(net, &to, data, len, &others);
	if (others.count == to.count)
		beside->send(net, node_ids, count, data, len);
	for (size_t i = 0; others.count < to.count && i < others.count; i++)
		beside->send(net, &net->peers.slot[others.slot[i]].peer.node_id, 1, data, len);
	paths_look(net, &to);
}

static void
iba_flush(struct net *net)
{
	struct iba *iba = net->iba;
	const struct verbs_counts *counts;

	if (iba->port != nullptr) {
		iba->module->flush(iba->port);
		counts = iba->module->counts(iba->port);
		net->stats.tx_calls += counts->tx_calls - iba->calls_before;
		net->stats.tx_dropped += counts->tx_dropped - iba->dropped_before;
		iba->calls_before = counts->tx_calls;
		iba->dropped_before = counts->tx_dropped;
		port_look(iba);
	}
	net->seal.turn_due = true;
	iba->beside->flush(net);
	iba_paths_look(net);
}

/* --- receiving --- */

struct taker {
	struct net *net;
	net_receive_fn receive;
	void *host;
};

/* A frame of the ring, or a greeting, from either way and already opened. */
static void
on_frame(void *argument, const uint8_t *data, size_t len, const struct net_address *source)
{
	const struct taker *taker = argument;
	struct iba_greeting greeting;
	uint16_t slot;

	if (!iba_greeting_is(data, len)) {
		taker->receive(taker->host, data, len, source);
		return;
	}
	slot = peers_find_address(&taker->net->peers, source);
	if (slot != NET_SLOT_NONE && iba_greeting_decode(data, len, &greeting))
		iba_greeting_take(taker->net, slot, &greeting);
}

static uint16_t
sender_find(struct iba *iba, uint64_t session)
{
	if (iba->peer[iba->last_slot].session == session)
		return iba->last_slot;
	for (uint16_t i = 0; i < NET_PEERS_MAX; i++)
		if (iba->peer[i].session == session)
			return iba->last_slot = i;
	return NET_SLOT_NONE;
}

static void
on_verbs(void *argument, uint64_t session, uint8_t *data, size_t len)
{
	struct taker *taker = argument;
	struct net *net = taker->net;
	uint16_t slot = session == 0 ? NET_SLOT_NONE : sender_find(net->iba, session);
	struct net_address source;

	if (slot == NET_SLOT_NONE || net->peers.slot[slot].ignored) {
		net->stats.rx_ignored++;
		return;
	}
	net->stats.rx_datagrams++;
	net->stats.rx_bytes += len;
	net->stats.iba_rx++;
	/* The host may change the table while it handles the frame. */
	source = net->peers.slot[slot].peer.address;
	rx_hand_out(net, slot, data, len, len, &source, on_frame, taker);
}

/* --- the port comes and goes --- */

static void
port_poll(const struct iba *iba, int operation)
{
	struct epoll_event event = { .events = EPOLLIN };

	(void) epoll_ctl(iba->poll_fd, operation, iba->info.fd, &event);
}

static void
port_lost(struct net *net, const struct iba_keeper_report *report)
{
	port_poll(net->iba, EPOLL_CTL_DEL);
	iba_port_end(net);
	net->iba->close_due = true;
	net->notice(net->notice_host, NET_PORT_LOST, report->why, 0);
}

static void
report_take(struct net *net, const struct iba_keeper_report *report)
{
	struct iba *iba = net->iba;

	switch (report->event) {
	case KEEPER_PORT:
		iba_port_begin(net, report);
		port_poll(iba, EPOLL_CTL_ADD);
		net->notice(net->notice_host, NET_PORT_OPEN, iba->info.name,
		    iba->info.frame_bytes_max);
		break;
	case KEEPER_GROUP:
		iba->group = report->route;
		break;
	case KEEPER_ROUTE:
		iba_route_take(net, report);
		break;
	case KEEPER_LOST:
		port_lost(net, report);
		break;
	case KEEPER_ABSENT:
		net->notice(net->notice_host, NET_PORT_ABSENT, report->why, 0);
		break;
	case KEEPER_ALONE:
		net->notice(net->notice_host, NET_PORT_ALONE, report->why, 0);
		break;
	}
}

/* The keeper may be busy with routes, and then takes an order later. */
static void
orders_send(struct net *net)
{
	struct iba *iba = net->iba;
	const struct iba_keeper_order close_it = { .request = KEEPER_CLOSE };
	const struct iba_keeper_order move = {
		.request = KEEPER_MOVE, .local = net->local, .dscp = net->dscp,
	};

	if (iba->close_due)
		iba->close_due = !iba_keeper_tell(iba->keeper, &close_it);
	if (iba->move_due)
		iba->move_due = !iba_keeper_tell(iba->keeper, &move);
}

/* The port is checked without a system call.  The sockets are read only when the main loop said
 * that they have something. */
static size_t
iba_receive(struct net *net, size_t budget, net_receive_fn receive, void *host)
{
	struct iba *iba = net->iba;
	struct taker taker = { net, receive, host };
	struct iba_keeper_report report;
	size_t taken = 0;

	while (iba_keeper_hear(iba->keeper, &report))
		report_take(net, &report);
	orders_send(net);
	if (iba_port_works(iba)) {
		net->received_ns = net->now_ns();
		taken = iba->module->receive(iba->port, budget, on_verbs, &taker);
		port_look(iba);
	}
	if (iba->sockets_ready) {
		size_t from_sockets = iba->beside->receive(net, budget, on_frame, &taker);

		iba->sockets_ready = false;
		net->errors_waiting |= from_sockets == 0;
		taken += from_sockets;
	}
	/* The timer may have fired.  An answer that is there already has been read. */
	if (iba->port_ready && taken == 0)
		iba_paths_look(net);
	return taken;
}

/* Reads the event of the last frames, and asks for the next one. */
static bool
iba_rest(struct net *net)
{
	struct iba *iba = net->iba;
	bool readable = iba->port_ready;

	iba->port_ready = false;
	net->stats.rx_calls += readable;
	if (!iba_port_works(iba) || !iba->module->rest(iba->port, readable))
		return false;
	net->stats.rx_calls++;
	return true;
}

static void
iba_ready(struct net *net, int fd)
{
	if (fd == net->iba->poll_fd)
		net->iba->port_ready = true;
	else
		net->iba->sockets_ready = true;
}

static size_t
iba_fds(const struct net *net, int fds[NET_FDS_MAX])
{
	size_t count = net->iba->beside->fds(net, fds);

	cs_assert(count < NET_FDS_MAX);
	fds[count++] = net->iba->poll_fd;
	return count;
}

/* --- beginning and end --- */

static int
iba_begin(struct net *net, const struct net_config *config)
{
	const struct iba_keeper_config keeper = {
		.module = config->verbs, .local = config->local, .group = config->verbs_group,
		.dscp = config->dscp, .service_level = config->service_level,
		.thread_start = config->thread_start,
	};
	struct epoll_event event = { .events = EPOLLIN };
	struct iba *iba = net->iba;
	int r = iba_keeper_new(&keeper, &iba->keeper);

	if (r < 0)
		return r;
	iba->poll_fd = epoll_create1(EPOLL_CLOEXEC);
	iba->timer_fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	if (iba->poll_fd < 0 || iba->timer_fd < 0
	    || epoll_ctl(iba->poll_fd, EPOLL_CTL_ADD, iba_keeper_fd(iba->keeper), &event) < 0
	    || epoll_ctl(iba->poll_fd, EPOLL_CTL_ADD, iba->timer_fd, &event) < 0)
		return -errno;
	return 0;
}

static int
iba_open(struct net *net, const struct net_config *config)
{
	int r;

	net->iba = calloc(1, sizeof *net->iba);
	if (net->iba == nullptr)
		return -ENOMEM;
	net->iba->poll_fd = net->iba->timer_fd = -1;
	net->iba->module = config->verbs;
	net->iba->beside = config->kind == NET_UDP ? &udp_transport : &udpu_transport;
	for (uint16_t i = 0; i < NET_PEERS_MAX; i++)
		iba_path_forget(net, i);
	r = net->iba->beside->open(net, config);
	return r < 0 ? r : iba_begin(net, config);
}

static void
iba_close(struct net *net)
{
	struct iba *iba = net->iba;
	struct iba_keeper_report report;

	if (iba == nullptr)
		return;
	while (iba->keeper != nullptr && iba_keeper_hear(iba->keeper, &report))
		report_take(net, &report);
	iba_port_end(net);
	iba->keeper = iba_keeper_free(iba->keeper);
	if (iba->poll_fd >= 0)
		(void) close(iba->poll_fd);
	if (iba->timer_fd >= 0)
		(void) close(iba->timer_fd);
	free(iba);
	net->iba = nullptr;
}

static int
iba_sender_set(const struct net *net, unsigned int interface)
{
	const struct net_transport *beside = net->iba->beside;

	return beside->sender_set == nullptr ? 0 : beside->sender_set(net, interface);
}

static int
iba_interface_set(struct net *net, unsigned int interface, struct net_join *ret_join)
{
	const struct net_transport *beside = net->iba->beside;

	return beside->interface_set == nullptr ? -EOPNOTSUPP
	    : beside->interface_set(net, interface, ret_join);
}

static void
iba_moved(struct net *net)
{
	net->iba->move_due = true;
	orders_send(net);
}

const struct net_transport iba_transport = {
	.open = iba_open,
	.close = iba_close,
	.fds = iba_fds,
	.ready = iba_ready,
	.receive = iba_receive,
	.rest = iba_rest,
	.send = iba_send,
	.send_as_data = iba_send,
	.flush = iba_flush,
	.peer_forget = iba_path_forget,
	.moved = iba_moved,
	.sender_set = iba_sender_set,
	.interface_set = iba_interface_set,
};
