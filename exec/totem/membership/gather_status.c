/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reacts to the status in a JOIN or BEACON.  It may end the ring, abandon a ring that is forming,
 * begin a merge, or advance the gathering.
 */
#include "exec/totem/internal.h"

#define CHANGED_MIND_NS		(100 * MS_NS)	/* until a member's proposal must fit */
#define CHANGED_MIND_ROUND_TRIPS 2u
#define MANY_NODES		16u

/* Has a member of the forming ring joined another ring since it agreed to this one? */
static bool
went_elsewhere(struct totem *t, uint32_t slot)
{
	const struct ring *forming = t->forming;
	const struct row *row = &t->peer[slot].row;
	const uint8_t i = circuit_index(forming, slot);

	return i != WIRE_NOBODY && row->state == TOTEM_OPERATIONAL
	    && row->epoch >= forming->epoch[i] && !wire_ring_id_equal(&row->ring, &forming->id);
}

/* This node, the representative, has waited long enough for an answer of this member, and the
 * member still proposes another set.  So it will not answer. */
static bool
has_changed_its_mind(struct totem *t, uint32_t slot)
{
	return t->state == TOTEM_COMMIT
	    && t->now_ns - t->commit.since_ns > distance_wait_ns(t, &t->forming->set,
	    CHANGED_MIND_ROUND_TRIPS, CHANGED_MIND_NS)
	    && nodebits_has(&t->commit.waiting, slot) && !t->commit.message.info
	    && !nodebits_equal(&t->peer[slot].row.proposed, &t->forming->set);
}

/* When a member of the ring, or of the forming ring, gathers again, this node must gather, too. */
static bool
gathers_again(struct totem *t, uint32_t slot)
{
	const struct row *row = &t->peer[slot].row;
	const uint8_t i = circuit_index(t->forming, slot);

	if (row->state != TOTEM_GATHER)
		return false;
	if (t->state == TOTEM_OPERATIONAL)
		return nodebits_has(&t->ours->set, slot)
		    && row->epoch > t->peer[slot].committed_epoch;
	return i != WIRE_NOBODY && (row->epoch > t->forming->epoch[i]
	    || (row->epoch == t->forming->epoch[i] && has_changed_its_mind(t, slot)));
}

/* Is a member of this ring in a later ring without this node? */
static bool
excluded(struct totem *t, uint32_t slot)
{
	const struct row *row = &t->peer[slot].row;

	return row->state == TOTEM_OPERATIONAL && nodebits_has(&t->ours->set, slot)
	    && row_has_moved_on(t, row);
}

/* A node that was given up has sent a JOIN or BEACON, so it lives.  A member of the ring counts
 * only with a newer epoch, because it may have died since it sent an older frame, and only if it
 * hears us.  Two members that have given each other up do not say that, so then it is enough that
 * it hears any node. */
static bool
shows_life(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	const bool hears = nodebits_has(&peer->row.hears, SELF)
	    || (peer->given_up == TOTEM_CAUSE_SILENT && nodebits_has(&peer->row.given_up, SELF)
	    && peer->row.state == TOTEM_GATHER && !nodebits_empty(&peer->row.hears));

	return !peer_is_ignored(t, slot) && !nodebits_has(&t->removed, slot)
	    && ((peer->row.epoch > peer->committed_epoch && hears)
	    || !nodebits_has(&t->ours->set, slot));
}

static void
verdict_adopt(struct totem *t, uint32_t slot, uint32_t from, enum totem_cause cause)
{
	const struct exclusion why = exclusion_adopt(t->peer[from].node_id, cause);

	member_exclude(t, slot, &why);
}

/* Takes over the verdicts and the newcomer of a member that collects.  Returns false if they are
 * in doubt.  A verdict of silence needs our own evidence, as in gather.c. */
static bool
change_adopt(struct totem *t, uint32_t from, const struct wire_status *status)
{
	for (size_t i = 0; i < status->entry_count; i++) {
		const struct wire_status_entry *entry = &status->entry[i];
		const bool comes = (entry->flags & WIRE_PROPOSED) != 0;
		uint32_t slot;

		if (comes == ((entry->flags & WIRE_RING) != 0))
			continue;
		slot = peer_slot(t, entry->node_id);
		if (slot == NO_SLOT || slot == SELF || (comes && !peer_mutual(t, slot)))
			return false;
		if (comes)
			nodebits_add(&t->gather.foreign, slot);
		else if (collect_is_plain(entry->cause)
		    && (entry->cause != TOTEM_CAUSE_SILENT || lease_is_ending(t, slot)))
			verdict_adopt(t, slot, from, entry->cause);
		else if (t->peer[slot].given_up == TOTEM_CAUSE_NONE)
			return false;
	}
	return true;
}

/* Whether the attempt with a collector can go on after this status. */
static bool
collect_on_status(struct totem *t, uint32_t slot, const struct wire_status *status)
{
	const struct row *row = &t->peer[slot].row;

	if (!nodebits_has(&t->ours->set, slot))
		return row->state != TOTEM_GATHER || row->unready
		    || nodebits_has(&t->gather.foreign, slot);
	if (row->epoch <= t->peer[slot].committed_epoch
	    || (!row->collects && nodebits_has(&t->removed, slot)))
		return true;
	return row->collects && t->peer[slot].given_up == TOTEM_CAUSE_NONE
	    && wire_ring_id_equal(&row->ring, &t->ours->id) && change_adopt(t, slot, status);
}

/* A changed JOIN of ours is about to be sent.  Among many nodes it saves much time to look at all
 * news only then. */
static bool
is_evaluated_soon(const struct totem *t)
{
	return t->gather.repeats == 0 && t->peer_count >= MANY_NODES;
}

void
gather_on_status(struct totem *t, uint32_t slot, const struct wire_header *header,
    const struct wire_status *status)
{
	struct peer *peer = &t->peer[slot];
	bool operational = t->state == TOTEM_OPERATIONAL, gathered = t->state == TOTEM_GATHER;
	struct row before;

	if (status->state == TOTEM_GATHER)
		t->stats.join_rx++;
	else
		t->stats.beacon_rx++;
	if (peer->row.received_ns != 0 && header->counter <= peer->row.counter)
		return;		/* a newer frame has overtaken this one */
	before = peer->row;
	row_fill(t, &peer->row, header, status);
	if (before.unready && !peer->row.unready)
		missing_on_written(t, slot);
	if (!peer->row.collects && !(gathered && t->gather.collects))
		bridges_on_status(t, slot);
	if (status->ring_seq_max <= WIRE_RING_SEQ_HEARD_MAX)
		commit_number_heard(t, status->ring_seq_max);
	if (peer->given_up != TOTEM_CAUSE_NONE && shows_life(t, slot))
		detector_clear(t, slot);
	if (!peer_is_member(t, slot) && outdated_needs_probe(t, slot))
		detector_ask(t, slot);

	if (gathered) {
		stuck_adopt(t, slot);
		/* A member that comes late does not know yet who hears it. */
		if (before.epoch != peer->row.epoch && nodebits_has(&t->ours->set, slot))
			peer->awaited_ns = t->now_ns;
	} else if (gathers_again(t, slot) || (!operational && went_elsewhere(t, slot))) {
		gather_begin(t, TOTEM_CAUSE_JOIN, peer->node_id);
	} else if (operational && excluded(t, slot)) {
		gather_begin(t, TOTEM_CAUSE_EXCLUDED, peer->node_id);
	} else if (operational && !nodebits_has(&t->ours->set, slot)) {
		merge_consider(t, slot);
	}
	if (t->state == TOTEM_GATHER && t->gather.collects && !collect_on_status(t, slot, status))
		gather_widen(t);
	/* A repeated JOIN changes nothing.  The JOIN timer handles the passing of time. */
	if (gathered && row_news(&before, &peer->row) && !is_evaluated_soon(t))
		gather_evaluate(t);
	if (!gathered && t->state == TOTEM_GATHER)
		stuck_adopt(t, slot);
	if (t->state == TOTEM_GATHER)
		nodes_adopt(t, slot);
}
