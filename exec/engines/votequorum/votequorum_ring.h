/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * How a struct vq_ring is built and changed.  The engine and its predictions both use these pure
 * functions.
 */
#ifndef ENGINES_VOTEQUORUM_RING_H
#define ENGINES_VOTEQUORUM_RING_H
#include "exec/engines/votequorum/votequorum_message.h"

struct vq_offers {			/* of the members of a ring that forms */
	bool is_stored;			/* the newest record so far comes from a disk */
	size_t sets_count;		/* messages SETS */
	/* By place: the epoch of a member's stored voters if they come from its file, plus 1. */
	uint64_t file_epoch[VQ_NODES_MAX];
};

static inline bool
vq_is_storable(const struct vq_voters *voters)
{
	return (voters->flags & VQ_FORCED) == 0;
}

static inline bool
vq_is_deleted(const struct vq_settings *settings, uint32_t node_id)
{
	return settings->nodes.count > 0 && vq_voter_find(&settings->nodes, node_id) == nullptr;
}

/* The voters whose witness the ring claims, if they have one. */
static inline const struct vq_voters *
vq_voters_claiming(const struct vq_ring *ring, const struct vq_settings *settings)
{
	return vq_is_storable(&ring->record.current) ? &ring->record.current : &settings->file;
}

/* Otherwise the node takes no lease on the vote of another member's device. */
static inline bool
vq_knows_device(const struct vq_ring *ring, const struct vq_settings *settings)
{
	return settings->file.device_votes > 0 || ring->record.current.device_votes > 0;
}

/* A ring forms from each member's INFO, and then from its SETS.  `settings` are the receiver's. */
struct vq_member *vq_ring_info(struct vq_ring *ring, struct vq_offers *offers, uint32_t node_id,
    const struct vq_message *info);
void vq_ring_sets(struct vq_ring *ring, struct vq_offers *offers, uint32_t node_id,
    const struct vq_message *sets);
void vq_ring_activate(struct vq_ring *ring, const struct vq_offers *offers,
    const struct vq_settings *settings);
/* A part of that: takes from one node what the members do not announce. */
void vq_ring_localise(struct vq_ring *ring, const struct vq_settings *settings);

void vq_ring_flag(struct vq_ring *ring, uint32_t flags);
/* Gives the members the flags that follow from quorum, and returns these. */
uint32_t vq_ring_quorate(struct vq_ring *ring);
void vq_ring_raise(struct vq_ring *ring, uint32_t raised_votes);
/* Has a change that this ring has missed ended its raised votes? */
bool vq_ring_missed_lowering(const struct vq_ring *ring, const struct vq_voters *newest);
/* Completes a change of the voters.  Returns whether raised votes outlast it. */
bool vq_ring_replace(struct vq_ring *ring, const struct vq_voters *voters);

/* Do the votes that an administrator has set outlast this reload? */
bool vq_reload_keeps_votes(const struct vq_settings *before, const struct vq_settings *after,
    uint32_t node_id);
void vq_member_reload(struct vq_member *member, const struct vq_settings *settings, uint32_t votes);
void vq_ring_reload(struct vq_ring *ring, const struct vq_settings *settings);

/* The votes that a node announces, which had `votes` before it learned of these voters. */
uint32_t vq_votes_learned(const struct vq_settings *settings, const struct vq_voters *voters,
    uint32_t node_id, uint32_t votes);
/* Is a node's file older than the voters that replace its `current` ones (NULL: it stores none)? */
bool vq_file_is_stale(uint64_t file, bool was_stale, const struct vq_voters *current,
    const struct vq_voters *voters);
/* Does a starting daemon prefer its file to the stored voters? */
bool vq_start_discards(const struct vq_settings *settings, const struct vq_record *stored);
#endif
