/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * B1: a member delivers its own frames only when another member has them.  So two members have
 * each frame that was delivered, and a cut can do without any one member.  The messages stay in
 * their queue until then, because a cut may take their place away.
 *
 * B10: this costs a round trip, so members follow B1 only while their hosts allow a bypass.  The
 * token counts the holders in a row that do.
 */
#include "exec/totem/internal.h"

#define ACK_FRAMES	128u
#define VAIN_COUNT	48u		/* random loss does not hit one frame so often */

/* Applies `step` to the queues for each chunk of these own frames. */
static void
chunks_walk(struct totem *t, struct wire_run run, void (*step)(struct queue *, size_t, bool))
{
	for (uint32_t i = 0; i < run.count; i++) {
		struct store_frame frame = store_get(&t->ours->store, run.first + i);
		struct wire_chunk chunk;
		size_t offset = 0;

		cs_assert(frame.origin == t->config.node_id);
		while (frame_chunk_next(&frame, &offset, &chunk))
			step(&t->queue[chunk.flags >> WIRE_CHUNK_CLASS_SHIFT], chunk.len,
			    (chunk.flags & WIRE_CHUNK_LAST) != 0);
	}
}

static struct wire_run
run_up_to(struct wire_run run, uint32_t seq)
{
	run.count = seq_lt(seq, run.first) ? 0 : least(run.count, seq - run.first + 1);
	return run;
}

/* The frames up to the line keep their place for ever. */
static void
runs_confirm(struct totem *t, uint32_t line)
{
	struct own *own = &t->bypass.own;
	const struct wire_run last = own->run[own->run_count - 1];

	if (run_up_to(last, line).count == last.count) {
		queue_confirm_all(&t->queue[CLASS_SYNC]);
		queue_confirm_all(&t->queue[CLASS_APP]);
		own->run_count = 0;
		return;
	}
	while (seq_le(own->run[0].first, line)) {
		const struct wire_run done = run_up_to(own->run[0], line);

		chunks_walk(t, done, queue_confirm);
		own->run[0].first += done.count;
		own->run[0].count -= done.count;
		if (own->run[0].count == 0)
			memmove(own->run, own->run + 1, --own->run_count * sizeof own->run[0]);
	}
}

static void
line_advance(struct totem *t, struct ring *ring)
{
	struct own *own = &t->bypass.own;
	uint32_t line = ring->store.aru;

	if (!ring->has_terms || ring != t->ours) {
		ring->line = line;
		return;
	}
	if (t->state != TOTEM_OPERATIONAL)	/* B9 */
		return;
	for (uint32_t i = 0; i < own->run_count && own->care != CARE_OFF; i++) {
		const struct wire_run acked = run_up_to(own->run[i], own->acked);

		if (acked.count < own->run[i].count) {
			line = seq_min(line, acked.first + acked.count - 1);
			break;
		}
	}
	cs_assert(seq_le(ring->line, line));
	ring->line = line;
	own->acked = seq_max(own->acked, line);
	if (own->run_count > 0)
		runs_confirm(t, line);
}

/* A vote needs the whole list in one frame. */
bool
line_has_room(const struct totem *t)
{
	return t->state != TOTEM_OPERATIONAL || t->bypass.own.run_count < WIRE_RUNS_MAX;
}

void
line_on_numbered(struct totem *t, struct ring *ring, uint32_t first, uint32_t count)
{
	struct own *own = &t->bypass.own;

	if (count > 0 && ring->has_terms && t->state == TOTEM_OPERATIONAL) {
		struct wire_run *end = own->run + own->run_count;

		cs_assert(line_has_room(t) && t->bypass.vote.promised == 0);	/* B2 */
		if (own->run_count > 0 && end[-1].first + end[-1].count == first)
			end[-1].count += count;
		else
			own->run[own->run_count++] = (struct wire_run) { first, count };
	}
	line_advance(t, ring);
}

void
line_on_ack(struct totem *t, uint32_t aru)
{
	struct ring *ring = t->ours;

	cs_assert(t->state == TOTEM_OPERATIONAL);
	if (store_fits(&ring->store, aru))
		t->bypass.own.acked = seq_max(t->bypass.own.acked, seq_min(aru, ring->store.high));
	line_advance(t, ring);
}

void
line_on_frame(struct totem *t, struct ring *ring, const struct wire_data *data)
{
	struct bypass *b = &t->bypass;

	if (t->state == TOTEM_OPERATIONAL && b->own.care != CARE_OFF && ring->out != ring->my_index
	    && data->origin == ring->member[circuit_before(ring, ring->my_index)].node_id) {
		if (b->owed == b->told)
			b->owed = b->told = ring->line;
		b->owed = seq_max(b->owed, data->seq);
	}
	line_advance(t, ring);
}

/* The successor acknowledges when it has all frames that the token has announced, and now and
 * then within a long burst.  The token would do it up to two rotations later. */
void
line_ack_send(struct totem *t)
{
	const struct ring *ring = t->ours;
	struct bypass *b = &t->bypass;
	struct wire_report report;
	size_t to;

	if (b->owed == b->told || seq_lt(ring->store.aru, b->owed) || t->state != TOTEM_OPERATIONAL)
		return;
	if (b->owed - b->told < ACK_FRAMES && seq_lt(ring->store.aru, t->order.promised))
		return;
	b->told = b->owed;
	to = circuit_before(ring, ring->my_index);
	report = report_of(t, WIRE_PLAIN, 0);
	report_send(t, &report, to)->links = t->peer[ring->slot[to]].paths.route;
}

/* B5: our messages above the cut are sent again, from the exact byte. */
void
line_cut(struct totem *t, uint32_t cut)
{
	struct own *own = &t->bypass.own;
	uint32_t kept = 0;

	cs_assert(seq_le(t->ours->line, cut));
	queue_rewind(&t->queue[CLASS_SYNC]);
	queue_rewind(&t->queue[CLASS_APP]);
	for (; kept < own->run_count && seq_le(own->run[kept].first, cut); kept++) {
		own->run[kept] = run_up_to(own->run[kept], cut);
		chunks_walk(t, own->run[kept], queue_skip);
	}
	own->run_count = kept;
	own->acked = seq_min(own->acked, cut);
	if (own->care == CARE_ENDING)
		own->care = CARE_ON;	/* That token may not have come round. */
	t->bypass.told = t->bypass.owed;
	store_cut(&t->ours->store, cut);
}

/* A bypass cannot help a member that gets answers but never a certain frame.  It must stay in
 * the circuit until stuck.c has judged it. */
static bool
fetch_is_vain(const struct totem *t)
{
	const struct fetch *fetch = &t->bypass.fetch;

	return fetch->vain_count >= VAIN_COUNT && fetch->aru == t->ours->store.aru;
}

void
line_token_fill(struct totem *t, struct wire_token *token)
{
	const struct ring *ring = t->ours;
	struct bypass *b = &t->bypass;
	struct own *own = &b->own;
	const bool allowed = t->now_ns >= b->refuses_ns && (ring->out != WIRE_NOBODY
	    ? nodebits_has(&b->spare, ring->out) : !nodebits_empty(&b->spare) && !fetch_is_vain(t));

	if (own->care == CARE_OFF)
		own->care_from = ring->line;
	own->care = allowed ? CARE_ON : own->care == CARE_ON ? CARE_ENDING : CARE_OFF;
	if (allowed && seq_le(own->care_from, t->order.held)) {
		own->care_from = t->order.held;
		token->ready = (uint8_t) least(token->ready + 1u, ring->member_count);
	} else {
		token->ready = 0;
	}
	b->consents = token->ready == ring->member_count;
	token->received = ring->store.aru;
}
