/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files that implement section 1 of PROTOCOL.md, which defines the terms.  Each file
 * uses only those above it:
 *
 *     votequorum_members.c    who is in the ring, and which files the members have
 *     votequorum_tally.c      how many votes they have in one voter set
 *     votequorum_majority.c   R1 to R6: quorum in one set
 *     votequorum_outweigh.c   R7 to R19: outweighing a set
 *     votequorum_side.c       who counts, and the target
 *     votequorum_rules.c      R20 to R31: the result for the ring
 */
#ifndef ENGINES_VOTEQUORUM_SIDE_H
#define ENGINES_VOTEQUORUM_SIDE_H
#include "exec/engines/votequorum/votequorum_rules.h"

/* These flags of a set allow runtime changes that a member forgets when it loses its disk. */
#define VQ_FORGETTABLE	(VQ_SHRINKS | VQ_TIE_MOVES)

/* A side consists of those members of a ring whose votes count for one question. */
struct vq_side {
	const struct vq_ring *ring;
	const bool *out;		/* by index: the member does not count; NULL: all count */
	bool has_device;		/* the device votes for the side */
	bool changes_voters;		/* the question is whether it may change the voters */
	uint32_t forgettable;		/* the flags of VQ_FORGETTABLE that this cluster uses */
	const struct vq_voters *target;	/* NULL: the ring has none */
};

/* The votes of a side in one set, without those of the device. */
struct vq_tally {
	uint32_t ours;
	uint32_t unfilled;		/* spare votes that no member of the side supplies */
	bool has_tie_node;
};

static inline uint32_t
vq_least(uint32_t a, uint32_t b)
{
	return a < b ? a : b;
}

static inline uint32_t
vq_minus(uint32_t a, uint32_t b)
{
	return a > b ? a - b : 0;
}

/* votequorum_members.c */
/* Returns the file of all members whose file is not stale, or NULL if these files differ. */
const struct vq_voters *vq_file_common(const struct vq_ring *ring);
/* Is this file (NULL: none) another one than the base file? */
bool vq_is_proposal(const struct vq_ring *ring, const struct vq_voters *file);

/* votequorum_tally.c */
/* Returns the votes that the set expects beyond those of its listed nodes and its device. */
uint32_t vq_spare_votes(const struct vq_voters *voters);
/* Returns the spare votes if unlisted members may supply them, and otherwise 0. */
uint32_t vq_open_votes(const struct vq_voters *voters);
uint32_t vq_device_votes_of(const struct vq_side *side, const struct vq_voters *voters);
bool vq_all_are_present(const struct vq_ring *ring, const struct vq_voters *voters);
/* Could absent voters know of a change of these kinds that a member has forgotten? */
bool vq_may_have_forgotten(const struct vq_side *side, const struct vq_voters *voters,
    uint32_t kinds);
/* With `needs_disk`, members that may have lost their disks do not count. */
bool vq_member_counts(const struct vq_side *side, const struct vq_member *member, bool needs_disk);
struct vq_tally vq_tally_make(const struct vq_side *side, const struct vq_voters *voters,
    bool needs_disk);

/* votequorum_majority.c */
bool vq_is_majority(uint32_t votes, uint32_t expected_votes);
bool vq_is_half(uint32_t votes, uint32_t expected_votes);
/* The condition of R6, for a side with these votes. */
bool vq_master_wins(const struct vq_side *side, const struct vq_voters *voters, uint32_t ours);
/* Applies R1 to R6.  If none of them passes, the verdict has VQ_RULE_NONE. */
[[nodiscard]] struct vq_verdict vq_quorum_decide(const struct vq_side *side,
    const struct vq_voters *voters);
bool vq_has_file_quorum(const struct vq_side *side, const struct vq_voters *file);

/* votequorum_outweigh.c */
/* Applies R7 to R19. */
[[nodiscard]] struct vq_verdict vq_outweigh_decide(const struct vq_side *side,
    const struct vq_voters *voters);

/* votequorum_side.c */
/* All members count, even bound ones. */
struct vq_side vq_side_of_all(const struct vq_ring *ring);
/* Bound members do not count, nor those in `more` (NULL: none).  The side points to `out`. */
struct vq_side vq_side_of_unbound(const struct vq_ring *ring, const bool *more, bool device,
    bool out[VQ_NODES_MAX]);
/* The side that asks whether it may change the voters.  It points to `out`. */
struct vq_side vq_side_of_change(const struct vq_ring *ring, bool out[VQ_NODES_MAX]);
#endif
