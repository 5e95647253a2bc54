/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The table of known nodes: their incarnation, when they were last heard, and their last status.  A
 * node that restarts gets another incarnation.  When two nodes have the same id, frames of two
 * incarnations go on arriving.
 */
#include <errno.h>
#include <stdlib.h>

#include "exec/totem/internal.h"

/* after a longer silence the known incarnation is certainly gone */
#define OTHER_ALIVE_NS		(1 * SEC_NS)
#define OTHER_ASK_AGAIN_NS	(10 * SEC_NS)	/* how long the answer to that question is valid */
/* a node that is probed and silent for so long is gone */
#define OTHER_SILENT_NS		(60 * MS_NS)
#define OTHER_PROBE_NS		(4 * MS_NS)
#define OTHER_LATE_NS		(150 * MS_NS)	/* how long its frames may have been on the way */
#define QUARANTINE_NS		(5 * SEC_NS)
#define QUARANTINE_MAX_NS	(160 * SEC_NS)
/* after so much time without trouble, the next quarantine is a short one again */
#define QUARANTINE_FORGET_NS	(60 * SEC_NS)

static void
sorted_insert(struct totem *t, uint32_t slot)
{
	size_t at = t->peer_count;

	while (at > 0 && t->peer[t->sorted[at - 1]].node_id > t->peer[slot].node_id) {
		t->sorted[at] = t->sorted[at - 1];
		at--;
	}
	t->sorted[at] = slot;
}

uint32_t
peer_add(struct totem *t, uint32_t node_id, bool configured)
{
	uint32_t slot = (uint32_t) t->peer_count;

	cs_assert(peer_slot(t, node_id) == NO_SLOT);
	if (t->peer_count == TOTEM_NODES_MAX)
		return NO_SLOT;
	t->peer[slot].node_id = node_id;
	t->peer[slot].configured = configured;
	sorted_insert(t, slot);
	t->peer_count++;
	if (slot != SELF)
		t->peer_ids[t->peer_ids_count++] = node_id;
	return slot;
}

int
peer_table_init(struct totem *t)
{
	t->peer = calloc(TOTEM_NODES_MAX, sizeof *t->peer);
	if (t->peer == NULL)
		return -ENOMEM;
	(void) peer_add(t, t->config.node_id, true);
	t->peer[SELF].incarnation = t->config.incarnation;
	for (size_t i = 0; i < t->config.peer_count; i++) {
		uint32_t node_id = t->config.peers[i];

		if (node_id == 0 || peer_slot(t, node_id) != NO_SLOT)
			return -EINVAL;
		if (peer_add(t, node_id, true) == NO_SLOT)
			return -EINVAL;
	}
	return 0;
}

void
peer_table_done(struct totem *t)
{
	for (size_t i = 0; t->peer != NULL && i < TOTEM_NODES_MAX; i++) {
		free(t->peer[i].assembly.memory);
		free(t->peer[i].recovered.memory);
	}
	free(t->peer);
	t->peer = NULL;
}

uint32_t
peer_slot(const struct totem *t, uint32_t node_id)
{
	size_t low = 0, high = t->peer_count;

	while (low < high) {
		size_t middle = (low + high) / 2;
		uint32_t slot = t->sorted[middle];

		if (t->peer[slot].node_id == node_id)
			return slot;
		if (t->peer[slot].node_id < node_id)
			low = middle + 1;
		else
			high = middle;
	}
	return NO_SLOT;
}

/* The node was started again, so everything that its earlier incarnation said is void. */
static void
adopt_incarnation(struct totem *t, uint32_t slot, uint64_t incarnation)
{
	struct peer *peer = &t->peer[slot];
	bool was_known = peer->incarnation != 0;

	peer->former_incarnation = peer->incarnation;
	peer->incarnation = incarnation;
	memset(&peer->row, 0, sizeof peer->row);
	peer->committed_epoch = 0;
	peer->other_incarnation = 0;
	peer->quarantine_until_ns = peer->quarantine_ns = 0;
	peer->unanswered_ns = 0;
	memset(&peer->distance, 0, sizeof peer->distance);
	peer->has_leases = peer->ended = false;
	peer->version = peer->version_ns = peer->mate_version = 0;
	peer->lease.wish_ns = peer->lease.due_ns = 0;
	lease_holder_end(t, slot, incarnation - 1);
	lease_begin(t, slot);
	memset(peer->paths.arrived, 0, sizeof peer->paths.arrived);
	memset(peer->paths.copy, 0, sizeof peer->paths.copy);
	paths_begin(t, slot);
	if (was_known && (t->state == TOTEM_OPERATIONAL || t->state == TOTEM_COMMIT
	    || t->state == TOTEM_RECOVERY || t->state == TOTEM_GATHER)) {
		if (nodebits_has(&totem_installed(t)->set, slot)
		    || (t->state != TOTEM_OPERATIONAL
		    && nodebits_has(&totem_forming(t)->set, slot)))
			detector_condemn(t, slot, TOTEM_CAUSE_RESTARTED);
	}
	detector_clear(t, slot);
}

/* The incarnation that we know has not answered the probes of its address. */
static bool
known_is_silent(const struct totem *t, const struct peer *peer)
{
	return peer->other_unanswered_ns != 0
	    && t->now_ns - peer->other_unanswered_ns > OTHER_SILENT_NS;
}

/* A frame came from another incarnation than the one that we know.  Either the node was restarted,
 * or two nodes have the same id.  We probe the node's address to find out.  If the new incarnation
 * answers, the node was restarted.  If the known one goes on talking, there are two nodes, and the
 * one that we knew first stays.  If neither is heard, the known one is gone. */
static enum totem_drop
other_incarnation(struct totem *t, uint32_t slot, const struct wire_header *header)
{
	struct peer *peer = &t->peer[slot];
	/* A member that is not our neighbour sends us nothing while all is well. */
	bool member = nodebits_has(&totem_installed(t)->set, slot);
	bool alive = (member || (peer->heard_ns != 0
	    && t->now_ns - peer->heard_ns < OTHER_ALIVE_NS))
	    && peer->given_up == TOTEM_CAUSE_NONE && !peer->refused;
	bool asked = peer->other_incarnation == header->incarnation
	    && t->now_ns - peer->other_since_ns < OTHER_ASK_AGAIN_NS;
	/* The known one has answered our last probe, and too late for a frame of a dead node. */
	bool settled = peer->heard_ns >= peer->other_unanswered_ns
	    && peer->heard_ns >= peer->other_since_ns + OTHER_LATE_NS;
	/* An answer may only be late, from an earlier life of the node. */
	bool answers = header->type == WIRE_PROBE_ACK && !settled
	    && header->incarnation != peer->former_incarnation;

	if (peer->heard_ns >= peer->other_unanswered_ns)
		/* the known one answered, or sent something anyway */
		peer->other_unanswered_ns = 0;
	if (!alive || (asked && (answers || known_is_silent(t, peer)))) {
		adopt_incarnation(t, slot, header->incarnation);
		return TOTEM_ACCEPTED;
	}
	if (!asked) {
		peer->other_incarnation = header->incarnation;
		peer->other_since_ns = t->now_ns;
		peer->other_probe_ns = 0;
	}
	if (t->now_ns - peer->other_probe_ns > OTHER_PROBE_NS) {
		peer->other_probe_ns = t->now_ns;
		if (peer->other_unanswered_ns == 0)
			peer->other_unanswered_ns = t->now_ns;
		detector_ask(t, slot);
	}
	if (peer->heard_ns < peer->other_since_ns + OTHER_LATE_NS)
		return TOTEM_DROP_STALE;
	totem_notify(t, TOTEM_NOTICE_DUPLICATE_ID, peer->node_id, header->incarnation);
	return TOTEM_DROP_DUPLICATE_ID;
}

enum totem_drop
peer_admit(struct totem *t, const struct wire_header *header, uint32_t *ret_slot)
{
	uint32_t slot = peer_slot(t, header->sender);
	/* a node that was removed says twice that it leaves */
	enum totem_drop unknown = header->type == WIRE_LEAVE ? TOTEM_DROP_STALE
	    : TOTEM_DROP_UNKNOWN_NODE;

	if (slot == SELF) {
		if (header->incarnation == t->config.incarnation)
			return TOTEM_DROP_SELF;
		totem_notify(t, TOTEM_NOTICE_DUPLICATE_ID, header->sender, header->incarnation);
		return TOTEM_DROP_DUPLICATE_ID;
	}
	if (slot == NO_SLOT) {
		if (!t->config.learn_peers)
			return unknown;
		if (t->peer_count == TOTEM_NODES_MAX)
			(void) nodes_make_room(t);
		slot = peer_add(t, header->sender, false);
		if (slot == NO_SLOT)
			return TOTEM_DROP_UNKNOWN_NODE;
	}
	if (nodes_has_gone(t, slot, header->incarnation))
		return unknown;
	/* A LEAVE of another incarnation says nothing about the one that we know.  It may also come
	 * late. */
	if (header->type == WIRE_LEAVE && header->incarnation != t->peer[slot].incarnation)
		return TOTEM_DROP_STALE;
	if (t->peer[slot].incarnation == 0)
		t->peer[slot].incarnation = header->incarnation;
	if (t->peer[slot].incarnation != header->incarnation) {
		enum totem_drop drop = other_incarnation(t, slot, header);

		if (drop != TOTEM_ACCEPTED)
			return drop;
	}
	t->peer[slot].has_links = (header->flags & WIRE_FLAG_LINKS) != 0;
	t->peer[slot].needs_name = (header->flags & WIRE_FLAG_ANY_NAME) == 0;
	*ret_slot = slot;
	return TOTEM_ACCEPTED;
}

void
peer_heard(struct totem *t, uint32_t slot)
{
	t->peer[slot].heard_ns = t->now_ns;
	t->peer[slot].refused = false;
}

bool
peer_is_member(const struct totem *t, uint32_t slot)
{
	bool forming = t->state == TOTEM_COMMIT || t->state == TOTEM_RECOVERY;

	return nodebits_has(&t->ring[t->installed].set, slot)
	    || (forming && nodebits_has(&t->ring[1 - t->installed].set, slot));
}

/* A live node sends us at least one frame within this time: a JOIN, or else a BEACON. */
uint64_t
peer_hear_window(const struct totem *t)
{
	if (t->state == TOTEM_GATHER || t->state == TOTEM_COMMIT)
		return 10 * t->timing.join_ns;
	return 5 * t->timing.merge_ns;
}

bool
peer_hears(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];

	return peer->heard_ns != 0 && t->now_ns - peer->heard_ns <= peer_hear_window(t)
	    && t->now_ns >= peer->quarantine_until_ns && !distance_too_far(t, slot)
	    && !outdated_keeps_apart(t, slot);
}

bool
peer_row_fresh(const struct totem *t, uint32_t slot)
{
	const struct row *row = &t->peer[slot].row;

	return row->received_ns != 0 && t->now_ns - row->received_ns <= peer_hear_window(t);
}

/* Whether that node and we hear each other, as far as both know. */
bool
peer_mutual(const struct totem *t, uint32_t slot)
{
	return peer_row_fresh(t, slot) && peer_hears(t, slot)
	    && nodebits_has(&t->peer[slot].row.hears, SELF);
}

/* Keeps a node outside for a while after it has harmed the ring, because it would do so again at
 * once.  Each further time costs the other members as much as the first.  Therefore the time
 * doubles. */
uint64_t
peer_quarantine(struct totem *t, uint32_t slot)
{
	struct peer *peer = &t->peer[slot];
	uint64_t span_ns = 2 * peer->quarantine_ns;

	cs_assert(slot != SELF);
	if (span_ns == 0 || t->now_ns > peer->quarantine_until_ns + QUARANTINE_FORGET_NS)
		span_ns = QUARANTINE_NS;
	if (span_ns > QUARANTINE_MAX_NS)
		span_ns = QUARANTINE_MAX_NS;
	peer->quarantine_ns = span_ns;
	peer->quarantine_until_ns = t->now_ns + span_ns;
	return span_ns;
}

int
peers_assemblies(struct totem *t, const struct nodebits *set)
{
	for (uint32_t slot = 0; slot < t->peer_count; slot++) {
		struct peer *peer = &t->peer[slot];

		if (!nodebits_has(set, slot))
			continue;
		if (peer->assembly.memory == NULL)
			peer->assembly.memory = malloc(TOTEM_MESSAGE_BYTES_MAX);
		if (peer->recovered.memory == NULL)
			peer->recovered.memory = malloc(TOTEM_FRAME_BYTES_MAX);
		if (peer->assembly.memory == NULL || peer->recovered.memory == NULL)
			return -ENOMEM;
		peer->assembly.size = TOTEM_MESSAGE_BYTES_MAX;
		peer->recovered.size = TOTEM_FRAME_BYTES_MAX;
	}
	return 0;
}

void
peers_assemblies_reset(struct totem *t)
{
	for (size_t i = 0; i < t->peer_count; i++)
		t->peer[i].assembly.active = false;
}
