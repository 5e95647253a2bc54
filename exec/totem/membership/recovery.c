/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The RECOVERY state.  Some members that come from the same old ring lack frames of it, and the
 * others give them these frames as messages on the new ring.  So the frames are ordered, repeated
 * and flow-controlled as any others, and may be cut to any size.  A frame that all members of the
 * group have is not sent.  If only some are known to have it, the lowest of them sends it.  If
 * nobody knows who has it, each member that has it sends it, unless it saw another one do so.
 *
 * The token counts how many holders in a row have nothing to send and lack nothing that was sent
 * (`quiet`).  When these are all members, the flag RECOVERED goes round once to tell them.  The
 * flag INSTALL then says that all know it, and each member installs the new ring.
 */
#include "exec/totem/internal.h"

#define RECOVERY_TOKEN_NS	SEC_NS	/* after so long without a token it goes back to GATHER */
#define FIRST_TOKEN_ROUND_TRIPS	3u	/* the end of COMMIT, one rotation, and a reserve */
#define FIRST_HOP_NS		(500 * US_NS)
#define SHARED_FRAMES		16u
#define LAG_FRAMES		512u
#define TEST_BYTES		(TOTEM_FRAME_BYTES_NARROW - WIRE_DATA_BYTES - WIRE_CHUNK_BYTES)

/* It fills a frame of the size that each path must carry.  No old frame consists of zeros. */
static const uint8_t test_message[TEST_BYTES];

/* The token timeout in RECOVERY. Slow lines need more than the default: half a round trip for each
 * hop, and a reserve.  Round trips do not show the load of a recovery, so a wait that has been too
 * short twice grows. */
uint64_t
recovery_token_wait_ns(struct totem *t)
{
	const uint64_t most_ns = ns_later(ns_later(t->timing.token_ns, t->timing.silence_ns),
	    distance_wait_ns(t, &t->forming->set, FIRST_TOKEN_ROUND_TRIPS, 0));
	uint64_t wait_ns = distance_wait_ns(t, &t->forming->set, t->forming->member_count / 2 + 2,
	    RECOVERY_TOKEN_NS);

	for (uint32_t i = 1; i < t->gather.slow_recoveries && wait_ns < most_ns; i++)
		wait_ns *= 2;
	return ns_sooner(wait_ns, most_ns);
}

/* Only the first member's wait ends, and its JOIN ends the recovery of the others. */
void
recovery_abandoned(struct totem *t)
{
	store_reset(&t->forming->store, 0);
	if (t->now_ns - t->recovery.since_ns >= RECOVERY_TOKEN_NS / 2)
		t->gather.slow_recoveries++;
}

static void
group_fill(struct totem *t, const struct wire_commit *info)
{
	struct recovery *recovery = &t->recovery;
	const uint8_t mine = info->member[t->forming->my_index].group;

	recovery->has_group = mine != 0xff && !wire_ring_id_none(&t->ours->id);
	if (!recovery->has_group)
		return;
	for (size_t i = 0; i < info->member_count; i++) {
		const struct wire_commit_member *m = &info->member[i];
		const bool first = nodebits_empty(&recovery->transitional);

		if (m->group != mine)
			continue;
		nodebits_add(&recovery->transitional, t->forming->slot[i]);
		if (first || seq_lt(m->aru, recovery->low)) {
			recovery->low = m->aru;
			recovery->laggard = m->node_id;
		}
		if (first || seq_lt(recovery->high, m->high))
			recovery->high = m->high;
		if (first || seq_lt(recovery->max_aru, m->aru))
			recovery->max_aru = m->aru;
	}
	/* The members' positions lie within one backlog.  This limit protects the loops below from
	 * a member that claims something else. */
	if (recovery->high - recovery->low > TOTEM_BACKLOG_FRAMES)
		recovery->high = recovery->low + TOTEM_BACKLOG_FRAMES;
	if (recovery->max_aru - recovery->low < LAG_FRAMES || t->ours->term == 0)
		recovery->laggard = 0;
	recovery->is_last_term = !t->ours->has_terms || info->group[mine].vetoes == WIRE_VETOES;
	recovery->safe_max = info->group[mine].safe;
	for (size_t i = 0; i < info->group[mine].obliged_count; i++) {
		uint32_t slot = peer_slot(t, info->group[mine].obliged[i]);

		if (slot != NO_SLOT)
			nodebits_add(&recovery->obliged, slot);
	}
}

static void
test_queue(struct totem *t)
{
	const struct totem_part part = { test_message, sizeof test_message };

	if (t->recovery.has_queued_test)
		return;
	t->recovery.has_queued_test = queue_put(&t->queue[CLASS_RECOVERED], false, 0, &part, 1);
}

/* M6.  A merge may need only small frames, so a node that still loses larger ones would regain
 * quorum for a moment.  Its sbd would then feed the watchdog while the others count on a reset. */
static bool
needs_test(const struct totem *t)
{
	const struct ring *ring = t->forming;

	for (size_t i = 0; i < ring->member_count; i++)
		if (i != ring->my_index && quarantine_demands_test(t, ring->slot[i]))
			return true;
	return false;
}

void
recovery_begin(struct totem *t, const struct wire_commit *info)
{
	struct recovery *recovery = &t->recovery;
	struct ring *ring = t->forming;

	memset(recovery, 0, sizeof *recovery);
	recovery->info = *info;
	recovery->since_ns = t->now_ns;
	t->bypass.fixed = true;
	for (size_t i = 0; i < ring->member_count; i++)
		t->peer[ring->slot[i]].committed_epoch = ring->epoch[i];
	group_fill(t, info);
	recovery->cursor = recovery->low + 1;
	if (nodebits_count(&recovery->transitional) == 1)
		recovery->cursor = recovery->high + 1;	/* there is nobody who needs our frames */
	ring->frame_bytes = info->frame_bytes;
	ring->window = info->window;
	order_reset(t, ring, info->seq_first);
	/* Without a guess, all members of a large ring would repeat the first token. */
	if (ring->is_large)
		t->stats.rotation_ns = FIRST_HOP_NS * ring->member_count;
	for (size_t i = 0; i < t->peer_count; i++)
		t->peer[i].recovered.active = false;
	queue_clear(&t->queue[CLASS_RECOVERED]);
	t->timer[TIMER_COMMIT] = NEVER;
	t->timer[TIMER_COMMIT_LIMIT] = NEVER;
	totem_enter(t, TOTEM_RECOVERY, TOTEM_CAUSE_COMMITTED, ring->id.rep);
	if (needs_test(t))
		test_queue(t);
	routing_choose(t);
	path_probes_send(t);
	t->timer[TIMER_TOKEN_LOSS] = t->now_ns + recovery_token_wait_ns(t);
}

/* Whether it is this node's task to send that old frame again. */
static bool
responsible(struct totem *t, uint32_t seq)
{
	const struct recovery *recovery = &t->recovery;
	const uint32_t at = seq - recovery->low - 1;

	if (!store_has(&t->ours->store, seq) || (at < TOTEM_STORE_FRAMES_MAX && recovery->seen[at]))
		return false;
	if (seq_lt(recovery->max_aru, seq))
		return true;	/* we do not know who else has it */
	for (size_t i = 0; i < recovery->info.member_count; i++)
		if (nodebits_has(&recovery->transitional, t->forming->slot[i])
		    && seq_le(seq, recovery->info.member[i].aru))
			return t->forming->slot[i] == SELF;
	return false;
}

/* Each member would send a frame that waits in its queue.  So it takes only a few of those that
 * others may have, and more when it has sent these. */
void
recovery_fill_queue(struct totem *t)
{
	struct recovery *recovery = &t->recovery;
	const struct ring *old = t->ours;
	const struct totem_ring_id id = circuit_id(old);
	const uint32_t shared_max = recovery->shared + (queue_empty(&t->queue[CLASS_RECOVERED])
	    ? 2 * recovery->shared + SHARED_FRAMES : 0);

	while (recovery->has_group && seq_le(recovery->cursor, recovery->high)) {
		const bool is_shared = seq_lt(recovery->max_aru, recovery->cursor);
		uint8_t head[WIRE_RECOVERED_BYTES];
		struct buf_writer out = buf_writer(head, sizeof head);
		struct totem_part parts[2];

		if (responsible(t, recovery->cursor)) {
			const struct store_frame frame = store_get(&old->store, recovery->cursor);

			wire_data_head_put(&out, &id, frame.origin, recovery->cursor);
			parts[0] = (struct totem_part) { head, sizeof head };
			parts[1] = (struct totem_part) { frame.bytes + WIRE_DATA_BYTES,
				frame.len - WIRE_DATA_BYTES };
			if (recovery->shared + is_shared > shared_max
			    || !queue_put(&t->queue[CLASS_RECOVERED], false, 0, parts, 2))
				return;
			recovery->shared += is_shared;
			t->stats.recovered_tx++;
		}
		recovery->cursor++;
	}
}

bool
recovery_done_here(struct totem *t)
{
	return !t->recovery.incomplete
	    && (!t->recovery.has_group || seq_lt(t->recovery.high, t->recovery.cursor))
	    && queue_empty(&t->queue[CLASS_RECOVERED]);
}

void
recovery_on_message(struct totem *t, const uint8_t *data, size_t len)
{
	struct ring *old = t->ours;
	const struct totem_ring_id id = circuit_id(old);
	const size_t frame_len = TOTEM_HEADER_BYTES + len;
	struct wire_data old_frame;
	uint32_t slot;
	uint8_t *bytes = nullptr;

	/* Each member answers a test message with its own, which tests the other direction. */
	if (len == sizeof test_message && memcmp(data, test_message, len) == 0) {
		test_queue(t);
		return;
	}
	if (!t->recovery.has_group || !wire_data_get(data, len, &old_frame)
	    || !wire_ring_id_equal(&old_frame.ring, &id))
		return;
	slot = peer_slot(t, old_frame.origin);
	if (slot == NO_SLOT || !nodebits_has(&old->set, slot)
	    || seq_lt(t->recovery.high, old_frame.seq))
		return;
	if (old_frame.seq - t->recovery.low - 1 < TOTEM_STORE_FRAMES_MAX)
		t->recovery.seen[old_frame.seq - t->recovery.low - 1] = true;
	if (seq_le(old_frame.seq, old->store.base) || store_has(&old->store, old_frame.seq))
		return;
	if (store_fits(&old->store, old_frame.seq) && frame_len <= t->pool.frame_bytes)
		bytes = store_add(&old->store, old_frame.seq, old_frame.origin, frame_len);
	if (bytes == nullptr)	/* no correct member sends such a frame, or memory is short */
		t->recovery.incomplete = true;
	else
		memcpy(bytes + TOTEM_HEADER_BYTES, data, len);
	/* B9: no cut lies below a partner's line.  So another attempt can begin here. */
	if (t->recovery.max_aru - old->line <= old->store.limit)
		old->line = seq_min(old->store.aru, t->recovery.max_aru);
}

/* All members have all old frames, and each will know that we know it.  From now on we are obliged
 * to deliver the messages of all members that move with us, even if the next attempt at a ring goes
 * on without some of them. */
void
recovery_oblige(struct totem *t)
{
	struct ring *old = t->ours;

	if (!t->recovery.has_group)
		return;
	/* B9: what lies behind the group's line may have lost its place in a later term. */
	if (t->recovery.is_last_term)
		old->line = old->store.aru;
	else if (t->recovery.max_aru - old->line <= old->store.aru - old->line)
		old->line = t->recovery.max_aru;
	/* The group's earlier obligations become ours as well, because only now do we have the
	 * frames that they need. */
	t->ours->obliged = nodebits_or(t->ours->obliged,
	    nodebits_or(t->recovery.transitional, t->recovery.obliged));
}

void
recovery_install(struct totem *t)
{
	struct recovery *recovery = &t->recovery;
	struct ring *next = t->forming;

	cs_assert(t->state == TOTEM_RECOVERY && recovery->phase == INSTALL_NONE);
	recovery->phase = recovery->has_group ? INSTALL_OLD_REGULAR : INSTALL_REGULAR;
	t->forming = t->ours;
	t->ours = next;
	totem_enter(t, TOTEM_OPERATIONAL, TOTEM_CAUSE_RECOVERED, t->ours->id.rep);
	t->app_open = false;
	memset(&t->gather.accused, 0, sizeof t->gather.accused);
	queue_restart(&t->queue[CLASS_SYNC]);
	queue_restart(&t->queue[CLASS_APP]);
	circuit_begin(t);
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		/* Nodes outside the ring keep their entry, because a ring without them may be one
		 * of many attempts. */
		if (!nodebits_has(&t->ours->set, slot))
			continue;
		t->peer[slot].unanswered_ns = 0;
		quarantine_on_return(t, slot);
		detector_begin(t, slot);
		if (!nodebits_has(&recovery->transitional, slot)) {
			lease_begin(t, slot);
			detector_ask(t, slot);
		}
	}
	probation_on_install(t);
	stall_on_install(t);
	outdated_installed(t);
	health_begin(t);
	if (t->ours->member_count > 1)
		t->timer[TIMER_TOKEN_LOSS] = t->now_ns + detector_token_wait_ns(t);
	else
		t->timer[TIMER_TOKEN_LOSS] = NEVER;
	/* Nodes outside the ring hear from us soon, so that a node that was left out can ask to be
	 * taken in. */
	t->timer[TIMER_BEACON] = t->now_ns + RATE_LIMIT_NS;
}
