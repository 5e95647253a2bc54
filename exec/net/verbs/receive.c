/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Receiving.  The caller looks at each frame where the device has written it.  Completions are
 * taken in batches, without a system call.  One is needed only before the daemon sleeps.
 */
#include "exec/net/verbs/port.h"

#include <string.h>

#define EVENTS_UNACKNOWLEDGED_MAX	1000u	/* acknowledging takes a lock */

static uint8_t *
slot_of(const struct verbs_port *port, uint64_t index)
{
	return port->receive.memory + index * port->slot_bytes;
}

/* Gives slots back to the device.  The numbers of the slots are those of the completions. */
static int
slots_post(struct verbs_port *port, const struct ibv_wc *done, size_t count)
{
	struct ibv_recv_wr request[RECEIVE_BATCH], *refused;
	struct ibv_sge part[RECEIVE_BATCH];

	for (size_t i = 0; i < count; i++) {
		part[i] = (struct ibv_sge) {
			.addr = (uintptr_t) (slot_of(port, done[i].wr_id) + SLOT_HEAD_BYTES
			    - VERBS_HEADER_BYTES - GRH_BYTES),
			.length = (uint32_t) (GRH_BYTES + VERBS_HEADER_BYTES
			    + port->info.frame_bytes_max),
			.lkey = port->region->lkey,
		};
		request[i] = (struct ibv_recv_wr) {
			.wr_id = done[i].wr_id, .sg_list = &part[i], .num_sge = 1,
			.next = i + 1 < count ? &request[i + 1] : nullptr,
		};
	}
	return ibv_post_recv(port->id->qp, request, &refused);
}

int
port_receive_begin(struct verbs_port *port)
{
	for (size_t at = 0; at < port->receive.slot_count; at += RECEIVE_BATCH) {
		struct ibv_wc slots[RECEIVE_BATCH];
		size_t count = 0;
		int r;

		while (count < RECEIVE_BATCH && at + count < port->receive.slot_count) {
			slots[count].wr_id = at + count;
			count++;
		}
		r = slots_post(port, slots, count);
		if (r != 0)
			return -r;
	}
	(void) port_rest(port, /* readable= */ false);
	return 0;
}

static void
frame_take(struct verbs_port *port, const struct ibv_wc *done, verbs_receive_fn receive, void *host)
{
	uint8_t *frame = slot_of(port, done->wr_id) + SLOT_HEAD_BYTES;
	uint64_t session;

	if (done->status != IBV_WC_SUCCESS) {
		port->counts.failures++;
		return;
	}
	if (done->byte_len <= GRH_BYTES + VERBS_HEADER_BYTES)
		return;
	memcpy(&session, frame - VERBS_HEADER_BYTES, sizeof session);
	if (session == port->session)
		return;			/* our own multicast came back */
	port->counts.rx_frames++;
	port->counts.rx_bytes += done->byte_len - GRH_BYTES - VERBS_HEADER_BYTES;
	receive(host, session, frame, done->byte_len - GRH_BYTES - VERBS_HEADER_BYTES);
}

size_t
port_receive(struct verbs_port *port, size_t budget, verbs_receive_fn receive, void *host)
{
	size_t taken = 0;

	while (taken < budget) {
		struct ibv_wc done[RECEIVE_BATCH];
		int wanted = budget - taken < RECEIVE_BATCH ? (int) (budget - taken)
		    : (int) RECEIVE_BATCH;
		int count = ibv_poll_cq(port->receive.completions, wanted, done);

		if (count <= 0) {
			port->counts.failures += count < 0;
			break;
		}
		for (int i = 0; i < count; i++)
			frame_take(port, &done[i], receive, host);
		if (port->counts.failures == 0 && slots_post(port, done, (size_t) count) != 0)
			port->counts.failures++;
		taken += (size_t) count;
		if (count < wanted)
			break;
	}
	return taken;
}

static void
event_read(struct receive_queue *queue)
{
	struct ibv_cq *from;
	void *context;

	if (ibv_get_cq_event(queue->channel, &from, &context) != 0)
		return;
	queue->armed = false;
	if (++queue->events >= EVENTS_UNACKNOWLEDGED_MAX) {
		ibv_ack_cq_events(queue->completions, queue->events);
		queue->events = 0;
	}
}

/* Only the last frame of a burst makes an event; see port_flush(). */
bool
port_rest(struct verbs_port *port, bool readable)
{
	struct receive_queue *queue = &port->receive;

	if (readable)
		event_read(queue);
	if (queue->armed)
		return false;
	queue->armed = ibv_req_notify_cq(queue->completions, /* solicited_only= */ 1) == 0;
	return true;
}
