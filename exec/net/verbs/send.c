/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Sending.  A frame is copied into registered memory once, whatever the number of its recipients,
 * and a flush gives all requests to the device with one call.
 */
#include <corosync/util/clock.h>
#include "exec/net/verbs/port.h"

#include <string.h>

#define OPEN_REQUESTS	(2 * SEND_SIGNAL_EVERY)
#define FULL_WAIT_NS	UINT64_C(2000000)	/* for a full queue, in one flush altogether */
#define GIVE_UP_NS	SEC_NS	/* Flow control can stop a device for a while. */

static void
completions_take(struct verbs_port *port)
{
	struct ibv_wc done[RECEIVE_BATCH];
	int count;

	do {
		count = ibv_poll_cq(port->send.completions, RECEIVE_BATCH, done);
		port->counts.failures += count < 0;
		for (int i = 0; i < count; i++) {
			port->counts.failures += done[i].status != IBV_WC_SUCCESS;
			if (done[i].wr_id > port->send.completed)
				port->send.completed = done[i].wr_id;
		}
	} while (count == (int) RECEIVE_BATCH);
	if (port->retired != nullptr)
		port_routes_clear(port, /* all= */ false);
}

static bool
has_room(const struct send_queue *queue, size_t requests)
{
	/* Requests without a completion of their own are known to be complete only later. */
	return queue->slot_request[queue->slot] <= queue->completed
	    && queue->made + requests + SEND_SIGNAL_EVERY <= queue->completed + SEND_REQUESTS;
}

/* The last frame for each recipient wakes it.  It then finds those before it, too. */
static void
burst_end(struct send_queue *queue)
{
	queue->flushes++;
	for (uint64_t number = queue->made; number > queue->posted; number--) {
		size_t at = number % SEND_REQUESTS;

		if (queue->route[at]->woken == queue->flushes)
			continue;
		queue->route[at]->woken = queue->flushes;
		queue->request[at].send_flags |= IBV_SEND_SOLICITED;
	}
}

/* When the device refuses a request, its queue pair has failed.  The event for that comes to the
 * helper thread, so what was not taken only counts as lost here. */
static void
requests_post(struct verbs_port *port)
{
	struct send_queue *queue = &port->send;
	struct ibv_send_wr *refused = nullptr;

	if (queue->made == queue->posted)
		return;
	port->counts.tx_calls++;
	burst_end(queue);
	if (ibv_post_send(port->id->qp, &queue->request[(queue->posted + 1) % SEND_REQUESTS],
	    &refused) != 0 && refused != nullptr) {
		port->counts.tx_dropped += queue->made - refused->wr_id + 1;
		port->counts.failures++;
	}
	queue->posted = queue->made;
}

/* A device that takes nothing is waited for only once.  When it takes nothing for long, it is given
 * up. */
static bool
room_make(struct verbs_port *port, size_t requests)
{
	struct send_queue *queue = &port->send;
	uint64_t now_ns = clock_now_ns();

	if (queue->wait_until_ns == 0) {
		queue->wait_until_ns = now_ns + FULL_WAIT_NS;
		queue->wait_completed = queue->completed;
	}
	requests_post(port);
	completions_take(port);
	while (!has_room(queue, requests)) {
		if (now_ns >= queue->wait_until_ns || port->counts.failures > 0) {
			port->counts.failures += queue->completed == queue->wait_completed
			    && now_ns >= queue->wait_until_ns + GIVE_UP_NS;
			return false;
		}
		completions_take(port);
		now_ns = clock_now_ns();
	}
	return true;
}

static void
request_make(struct verbs_port *port, struct verbs_route *route, uint8_t *from, size_t len)
{
	struct send_queue *queue = &port->send;
	uint64_t number = ++queue->made;
	size_t at = number % SEND_REQUESTS;
	struct ibv_send_wr *request = &queue->request[at];

	queue->part[at] = (struct ibv_sge) {
		.addr = (uintptr_t) from, .length = (uint32_t) len, .lkey = port->region->lkey,
	};
	*request = (struct ibv_send_wr) {
		.wr_id = number, .sg_list = &queue->part[at], .num_sge = 1,
		.opcode = IBV_WR_SEND,
		.wr.ud = { .ah = route->handle, .remote_qpn = route->queue_pair,
		    .remote_qkey = route->key },
	};
	queue->route[at] = route;
	if (number % SEND_SIGNAL_EVERY == 0)
		request->send_flags |= IBV_SEND_SIGNALED;
	if (len <= queue->inline_bytes_max)
		request->send_flags |= IBV_SEND_INLINE;
	if (number > queue->posted + 1)
		queue->request[(number - 1) % SEND_REQUESTS].next = request;
}

void
port_send(struct verbs_port *port, struct verbs_route *const *routes, size_t count,
    const uint8_t *data, size_t len)
{
	struct send_queue *queue = &port->send;
	uint8_t *at;

	cs_assert(count < SEND_REQUESTS / 2 && len <= port->info.frame_bytes_max);

	if (count == 0)
		return;
	/* The ring repeats what is lost here, and that travels by UDP. */
	if (!has_room(queue, count) && !room_make(port, count)) {
		port->counts.tx_dropped += count;
		return;
	}
	at = queue->memory + queue->slot * port->slot_bytes + SLOT_HEAD_BYTES;
	memcpy(at, data, len);
	at -= VERBS_HEADER_BYTES;
	memcpy(at, &port->session, VERBS_HEADER_BYTES);
	for (size_t i = 0; i < count; i++)
		request_make(port, routes[i], at, VERBS_HEADER_BYTES + len);
	queue->slot_request[queue->slot] = queue->made;
	queue->slot = (queue->slot + 1) % SEND_SLOTS;
	port->counts.tx_frames += count;
}

void
port_flush(struct verbs_port *port)
{
	struct send_queue *queue = &port->send;

	requests_post(port);
	/* After an error the device completes everything unsent, and says so only here. */
	if (queue->posted - queue->completed >= OPEN_REQUESTS)
		completions_take(port);
	if (queue->completed != queue->wait_completed)
		queue->wait_until_ns = 0;
}
