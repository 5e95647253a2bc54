/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The library's entry points.  Each input notes the time, looks for a pause of this process, calls
 * the file that handles it, and then checks the invariants.
 */
#include <errno.h>
#include <stdckdint.h>
#include <stdlib.h>

#include "exec/totem/internal.h"

/* The counter of a last-words frame is ahead of our own by more than the number of frames that we
 * send until the host asks for new last words. */
#define LAST_WORDS_AHEAD	(UINT64_C(1) << 48)

/* The token takes longer in a larger ring, so more frames are under way.  Jumbo frames are only a
 * possibility, and do not lessen their number. */
static uint32_t
store_frames(const struct totem_config *config)
{
	if (config->frame_bytes_max > TOTEM_MTU_JUMBO)
		return 4 * totem_window_default(config->frame_bytes_max);
	return config->peer_count < 24 ? TOTEM_STORE_FRAMES_MAX / 2 : TOTEM_STORE_FRAMES_MAX;
}

static int
memory_init(struct totem *t)
{
	const uint32_t frame_bytes = frame_room(t->config.frame_bytes_max);
	const uint32_t window = store_frames(&t->config);

	if (frame_pool_init(&t->pool, frame_bytes, 2 * window) < 0
	    || store_init(&t->ring[0].store, &t->pool, window) < 0
	    || store_init(&t->ring[1].store, &t->pool, window) < 0
	    || queue_init(&t->queue[CLASS_RECOVERED], RECOVERY_QUEUE_BYTES) < 0
	    || queue_init(&t->queue[CLASS_SYNC], TOTEM_SYNC_QUEUE_BYTES) < 0
	    || queue_init(&t->queue[CLASS_APP], TOTEM_APP_QUEUE_BYTES) < 0)
		return -ENOMEM;
	t->arena = malloc(ARENA_BYTES);
	t->peer = calloc(TOTEM_NODES_MAX, sizeof *t->peer);
	t->watch = watches_new();
	return t->arena == nullptr || t->peer == nullptr || t->watch == nullptr ? -ENOMEM : 0;
}

int
totem_new(const struct totem_config *config, struct totem **ret_totem)
{
	struct totem *t;
	int r;

	if (config->node_id == 0 || config->incarnation == 0
	    || config->frame_bytes_max < TOTEM_FRAME_BYTES_MIN
	    || config->frame_bytes_max > TOTEM_FRAME_BYTES_MAX
	    || config->ring_seq_floor > WIRE_RING_SEQ_MAX / 2)
		return -EINVAL;
	t = calloc(1, sizeof *t);
	if (t == nullptr)
		return -ENOMEM;
	t->config = *config;
	t->quorum = TOTEM_NO_PROVIDER;
	t->cluster = (uint32_t) config->cluster_hash;
	t->checksums = !config->sealed;
	t->prng.state = config->seed;
	t->counter = wire_level_counter(TOTEM_LEVEL_OWN);
	t->promises = &t->own_promises;
	t->ring_seq_max = t->ring_seq_reserved = t->ring_seq_asked = config->ring_seq_floor;
	t->deadline_told_ns = NEVER;
	t->ours = t->current = &t->ring[0];
	t->forming = &t->ring[1];
	t->ours->out = t->forming->out = WIRE_NOBODY;
	for (size_t i = 0; i < TIMER_COUNT; i++)
		t->timer[i] = NEVER;
	r = memory_init(t);
	if (r == 0) {
		t->peer[peer_add(t, config->node_id, true)].incarnation = config->incarnation;
		r = totem_reconfigure(t, 0, &config->timing, config->peers, config->peer_count);
	}
	t->config.peers = nullptr;	/* the array belongs to the caller, and was copied */
	t->routing.frame_bytes_max = config->frame_bytes_max;
	totem_links_set(t, 0, &config->links);
	if (t->routing.open == 0)
		totem_links_set(t, 0, &(struct totem_links) { .fixed_size = true,
		    .link[0].mtu = config->frame_bytes_max });
	if (r < 0) {
		(void) totem_free(t);
		return r;
	}
	*ret_totem = t;
	return 0;
}

struct totem *
totem_free(struct totem *t)
{
	if (t == nullptr)
		return nullptr;
	for (size_t i = 0; i < 2; i++)
		store_done(&t->ring[i].store);
	for (size_t i = 0; i < CLASS_COUNT; i++)
		queue_done(&t->queue[i]);
	frame_pool_done(&t->pool);
	for (size_t i = 0; t->peer != nullptr && i < TOTEM_NODES_MAX; i++)
		free(t->peer[i].assembly.memory);
	free(t->peer);
	free(t->watch);
	free(t->arena);
	free(t);
	return nullptr;
}

/* Looks for a pause of this process, which shows when an input comes later than the deadline that
 * we named.  We received nothing meanwhile, so nobody may be accused of silence.  After a long
 * pause the other members may have given us up, so we gather to find out. */
static void
pause_check(struct totem *t, uint64_t now_ns)
{
	uint64_t wanted = ns_later(t->deadline_told_ns, t->now_ns);
	uint64_t late;

	if (wanted == NEVER || now_ns <= wanted || t->state == TOTEM_IDLE)
		return;
	late = now_ns - wanted;
	pace_look(t, now_ns, late);
	if (late <= t->timing.silence_ns / 3
	    && (t->shortest_lease_ns == 0 || late <= paced_ns(t, t->shortest_lease_ns) / 3))
		return;
	totem_time_set(t, now_ns);
	t->stats.pauses++;
	detector_forgive_all(t);
	totem_notify(t, TOTEM_NOTICE_PAUSED, t->config.node_id, late);
	if (t->timer[TIMER_TOKEN_LOSS] != NEVER)
		t->timer[TIMER_TOKEN_LOSS] = now_ns + detector_token_wait_ns(t);
	if (t->order.token.token_seq != 0)	/* nobody repeats the first one of a term */
		t->token_pending = false;
	if (t->state == TOTEM_GATHER)
		wait_renew(t, ALL_SLOTS);
	else if (late > t->timing.silence_ns)
		gather_begin(t, TOTEM_CAUSE_PAUSED, t->config.node_id);
}

static void
input_begin(struct totem *t, uint64_t now_ns)
{
	cs_assert(t->recovery.phase == INSTALL_NONE);	/* the host took all outputs */
	if (t->out_count == 0)
		t->arena_used = t->out_head = 0;
	pause_check(t, now_ns);
	totem_time_set(t, now_ns);
}

static void
input_end(struct totem *t)
{
	totem_check(t);
	t->deadline_told_ns = totem_deadline(t);
}

void
totem_start(struct totem *t, uint64_t now_ns)
{
	cs_assert(t->state == TOTEM_IDLE);
	totem_time_set(t, now_ns);
	stall_restart(t);
	commit_reserve_ahead(t);
	promises_inherit(t);
	t->timer[TIMER_WATCH] = now_ns + t->timing.heartbeat_ns;
	t->timer[TIMER_BEACON] = now_ns + t->timing.merge_ns;
	gather_begin(t, TOTEM_CAUSE_START, t->config.node_id);
	holders_look(t);
	input_end(t);
}

void
totem_leave(struct totem *t, uint64_t now_ns)
{
	input_begin(t, now_ns);
	if (t->state != TOTEM_IDLE) {
		for (int copies = 0; copies < 2; copies++) {
			struct control control = send_begin(t, WIRE_LEAVE, WIRE_RING_ID_BYTES);

			wire_ring_id_put(&control.body, &t->ours->id);
			send_to_all(t, &control);
		}
		totem_enter(t, TOTEM_IDLE, TOTEM_CAUSE_LEFT, t->config.node_id);
	}
	for (size_t i = 0; i < TIMER_COUNT; i++)
		t->timer[i] = NEVER;
	t->app_open = false;
	t->token_pending = false;
	input_end(t);
}

size_t
totem_last_words(const struct totem *t, uint8_t frame[TOTEM_LAST_WORDS_BYTES])
{
	struct buf_writer body = buf_writer(frame + TOTEM_HEADER_BYTES,
	    TOTEM_LAST_WORDS_BYTES - TOTEM_HEADER_BYTES);
	const struct wire_header header = send_header(t, WIRE_LEAVE, t->counter + LAST_WORDS_AHEAD);
	size_t len;

	if (t->state == TOTEM_IDLE || t->ours->member_count <= 1)
		return 0;
	wire_ring_id_put(&body, &t->ours->id);
	buf_put_u8(&body, WIRE_LEAVE_DIED);
	cs_assert(buf_writer_ok(&body));
	len = TOTEM_HEADER_BYTES + buf_written(&body);
	wire_seal(frame, len, &header);
	return len;
}

enum totem_drop
totem_datagram(struct totem *t, uint64_t now_ns, const uint8_t *data, size_t len,
    uint32_t *ret_sender)
{
	struct wire_header header = {};
	uint32_t slot = NO_SLOT;
	enum totem_drop drop;

	if (t->state == TOTEM_IDLE) {
		door_after_leave(t, data, len);
		return TOTEM_DROP_STATE;
	}
	input_begin(t, now_ns);
	drop = door_admit(t, data, len, &header, &slot);
	if ((header.flags & WIRE_FLAG_BRIDGED) != 0)
		ret_sender = nullptr;
	if (drop == TOTEM_ACCEPTED && t->recovery.phase != INSTALL_NONE)
		/* the host must take the outputs of an installation first */
		drop = TOTEM_DROP_STATE;
	if (drop == TOTEM_ACCEPTED && slot != NO_SLOT) {
		if (header.type != WIRE_LEAVE) {	/* a LEAVE frame is no sign of life */
			t->peer[slot].heard_ns = t->now_ns;
			t->peer[slot].refused = false;
		}
		drop = door_dispatch(t, &header, slot);
		if (ret_sender != nullptr && header.type != WIRE_LEAVE)
			*ret_sender = header.sender;
	}
	if (drop != TOTEM_ACCEPTED) {
		t->stats.dropped[drop]++;
		totem_trace(t, TOTEM_TRACE_DROP, header.sender, header.type, 0, drop);
		if (drop == TOTEM_DROP_UNKNOWN_NODE && ret_sender != nullptr)
			*ret_sender = header.sender;
	}
	input_end(t);
	return drop;
}

void
totem_settle(struct totem *t, uint64_t now_ns)
{
	if (t->state == TOTEM_IDLE)
		return;
	input_begin(t, now_ns);
	if (t->out_count == 0)
		frame_pool_sweep(&t->pool);
	order_settle(t);
	input_end(t);
}

int
totem_submit_parts(struct totem *t, uint64_t now_ns, enum totem_queue queue,
    enum totem_guarantee guarantee, const struct totem_part *parts, size_t count,
    uint64_t *ret_number)
{
	struct queue *to = &t->queue[queue == TOTEM_QUEUE_SYNC ? CLASS_SYNC : CLASS_APP];
	size_t len = 0;

	if (t->state == TOTEM_IDLE)
		return -ESHUTDOWN;
	for (size_t i = 0; i < count; i++)
		if (ckd_add(&len, len, parts[i].len) || len > TOTEM_MESSAGE_BYTES_MAX)
			return -EMSGSIZE;
	if (queue == TOTEM_QUEUE_APP && !t->app_open)
		return -EAGAIN;
	if (!queue_put(to, guarantee == TOTEM_SAFE, t->submit_number + 1, parts, count))
		return -EAGAIN;
	t->submit_number++;
	if (ret_number != nullptr)
		*ret_number = t->submit_number;
	if (t->recovery.phase != INSTALL_NONE) {
		/* The host submits while it takes the outputs of an installation.  No other input
		 * may begin now, so the token's timer does the rest. */
		if (t->order.holding)
			t->timer[TIMER_HOLD] = t->now_ns;
	} else if (t->state == TOTEM_OPERATIONAL && (t->order.hold_flag || t->order.holding)) {
		input_begin(t, now_ns);
		rest_wake(t);
		input_end(t);
	}
	return 0;
}

void
totem_app_open(struct totem *t, uint64_t now_ns)
{
	input_begin(t, now_ns);
	if (t->state == TOTEM_OPERATIONAL) {
		t->app_open = true;
		circuit_spare_look(t);
		for (uint32_t slot = 1; slot < t->peer_count; slot++)
			if (lease_release(t, slot))
				detector_ask(t, slot);
		rest_wake(t);
	}
	input_end(t);
}

void
totem_gather(struct totem *t, uint64_t now_ns)
{
	input_begin(t, now_ns);
	t->bypass.gathers = true;
	if (t->state == TOTEM_OPERATIONAL && !circuit_is_waiting(t))
		gather_begin(t, TOTEM_CAUSE_COMMAND, t->config.node_id);
	input_end(t);
}

void
totem_brake(struct totem *t, uint64_t now_ns, bool on)
{
	input_begin(t, now_ns);
	t->order.brake = on;
	rest_wake(t);
	input_end(t);
}

void
totem_refused(struct totem *t, uint64_t now_ns, uint32_t node_id, uint32_t link)
{
	uint32_t slot = peer_slot(t, node_id);

	if (t->state == TOTEM_IDLE || slot == NO_SLOT || slot == SELF)
		return;
	input_begin(t, now_ns);
	if (routing_refused(t, slot, link))
		detector_refused(t, slot);
	input_end(t);
}

void
totem_reserved(struct totem *t, uint64_t now_ns, uint64_t ring_seq)
{
	const bool was_ready = commit_ready(t);

	input_begin(t, now_ns);
	if (ring_seq > t->ring_seq_reserved)
		t->ring_seq_reserved = ring_seq;
	if (!commit_ready(t))
		gather_on_write(t);
	else if (!was_ready)
		gather_ready(t);
	input_end(t);
}

void
totem_holders_stored(struct totem *t, uint64_t now_ns, bool stored)
{
	const bool was_ready = commit_ready(t);

	input_begin(t, now_ns);
	holders_on_stored(t, stored);
	if (!was_ready && commit_ready(t))
		gather_ready(t);
	input_end(t);
}

/* A bypassed member leaves it to the members of the circuit to watch the token. */
static void
token_loss_timer(struct totem *t)
{
	if (t->state == TOTEM_OPERATIONAL && circuit_lacks(t->ours, SELF))
		return;
	t->stats.token_lost[t->state]++;
	totem_notify(t, TOTEM_NOTICE_TOKEN_LOST, 0, t->timing.token_ns);
	gather_begin(t, TOTEM_CAUSE_TOKEN_LOST, 0);
}

static void
commit_limit_timer(struct totem *t)
{
	gather_begin(t, TOTEM_CAUSE_COMMIT_FAILED, 0);
}

static void (*const on_timer[TIMER_COUNT])(struct totem *) = {
	[TIMER_NODES] = nodes_timer,
	[TIMER_TOKEN_LOSS] = token_loss_timer,
	[TIMER_TOKEN_RETRANSMIT] = retransmit_timer,
	[TIMER_HOLD] = rest_hold_timer,
	[TIMER_HOLD_CANCEL] = rest_hold_cancel_timer,
	[TIMER_JOIN] = gather_join_timer,
	[TIMER_COMMIT] = commit_timer,
	[TIMER_COMMIT_LIMIT] = commit_limit_timer,
	[TIMER_WATCH] = detector_watch,
	[TIMER_BEACON] = merge_beacon_timer,
	[TIMER_PATHS] = path_probes_send,
	[TIMER_SUSPECT] = suspect_timer,
	[TIMER_VOTE] = vote_timer,
	[TIMER_FETCH] = fetch_timer,
	[TIMER_BRIDGE] = bridges_timer,
	[TIMER_HEALTH] = health_timer,
};

void
totem_expire(struct totem *t, uint64_t now_ns)
{
	if (t->state == TOTEM_IDLE)
		return;
	input_begin(t, now_ns);
	for (size_t i = 0; i < TIMER_COUNT; i++) {
		if (t->timer[i] > t->now_ns)
			continue;
		if (t->recovery.phase != INSTALL_NONE)
			break;	/* a ring was installed, and the host must take its outputs first */
		t->timer[i] = NEVER;
		totem_trace(t, TOTEM_TRACE_EXPIRE, 0, i, 0, 0);
		on_timer[i](t);
	}
	input_end(t);
}

uint64_t
totem_deadline(const struct totem *t)
{
	uint64_t first = NEVER;

	for (size_t i = 0; i < TIMER_COUNT; i++)
		first = ns_sooner(first, t->timer[i]);
	return first;
}

bool
totem_output(struct totem *t, struct totem_output *ret_output)
{
	if (t->out_count > 0) {
		const struct totem_output *next = &t->out[t->out_head];

		if (t->relay.is_used && relay_output(t, next, ret_output))
			return true;
		if (next->kind == TOTEM_SEND)
			memcpy(ret_output, next, SEND_OUTPUT_BYTES);
		else
			*ret_output = *next;
		t->out_head++;
		t->out_count--;
		return true;
	}
	return t->state != TOTEM_IDLE && deliver_next(t, ret_output);
}
