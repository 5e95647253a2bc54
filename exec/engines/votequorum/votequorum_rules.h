/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Which ring has quorum.  These are pure functions: no I/O, no clock, no memory.
 * Section 1 of PROTOCOL.md has the rules R1 to R31 and their terms.
 */
#ifndef ENGINES_VOTEQUORUM_RULES_H
#define ENGINES_VOTEQUORUM_RULES_H
#include "exec/base/votes.h"
#include "exec/engines/votequorum/votequorum_verdict.h"

/* What a member announces about itself. */
#define VQ_INFO_WAITED		1u	/* it has been in a ring with quorum since its start */
#define VQ_INFO_DEVICE		2u	/* it has a quorum device, */
#define VQ_INFO_DEVICE_ALIVE	4u	/* which has polled in time, */
#define VQ_INFO_DEVICE_VOTES	8u	/* votes for this ring, */
#define VQ_INFO_MASTER_WINS	16u	/* and may decide alone */
#define VQ_INFO_SERVED		32u	/* STATE: it has last had quorum in that earlier ring */
#define VQ_INFO_BOUND		64u	/* an absent node may still count on it (R29) */
#define VQ_INFO_REMEMBERS	256u	/* it has stored voters; if not, see R27 */
#define VQ_INFO_SERVES		1024u	/* in a synchronisation: it has quorum to lose */
#define VQ_INFO_LOWERED		16384u	/* STATE: raised votes have fallen in that earlier ring */
#define VQ_INFO_OUTDATED	32768u	/* it is bound because of its file or of pmxcfs */
#define VQ_INFO_NAME		0xffff0000u	/* stands for its cluster_name; 0: not told */
/* Every member sets these bits, because a 0.6.0 node changes its rules if one lacks any. */
#define VQ_INFO_VERSION		(128u | 512u | 2048u | 4096u | 8192u)

#define VQ_FILES_MAX		8u	/* different ones in a ring that can have quorum */

struct vq_record {
	struct vq_voters current;
	struct vq_voters next;		/* epoch 0: no change is under way */
};

struct vq_member {
	uint32_t node_id;
	uint32_t votes;			/* as it announced them */
	uint32_t flags;			/* VQ_INFO_* */
	uint64_t file;			/* stands for its file, as in struct vq_voters */
	bool stale;			/* its file is older than the current voters */
	bool removed;			/* from the node list: it votes until it has left */
	uint32_t raised_votes;		/* whose command its daemon has seen */
};

/* All that decides about quorum.  The members of a ring have the same. */
struct vq_ring {
	struct vq_record record;
	struct vq_member member[VQ_NODES_MAX];
	size_t count;
	struct vq_voters file[VQ_FILES_MAX];	/* of the members, each once */
	size_t file_count;
	bool too_many_files;
	/* All members have seen these nodes stop.  Their `votes` are not votes: 1 means that the
	 * node shut down cleanly (R16). */
	struct vq_voters ended;
	uint32_t raised_votes;		/* an administrator expects so many; 0: none does */
	uint32_t least_votes;		/* see struct vq_settings */
	/* The hash of the configuration whose witness vote the ring has won, or 0. */
	uint64_t witness_file;
	bool wait_for_all;
};

/* The rules that deny quorum, grouped by what the rest of the engine does about them. */
enum vq_lack {
	VQ_LACK_NOTHING,
	VQ_LACK_VOTES,			/* R22 to R25 */
	VQ_LACK_OLD_VOTES,		/* the same, with a proposed file as the target */
	VQ_LACK_FILE_VOTES,		/* R20, R21 and R26: votes in a file */
	VQ_LACK_ALL_NODES,		/* R28: wait_for_all */
	VQ_LACK_MEMORY,			/* R27: votes of members that may have lost their disks */
	VQ_LACK_FREEDOM,		/* R29: votes of bound members */
};

struct vq_result {
	enum vq_lack lack;		/* VQ_LACK_NOTHING: the ring is quorate */
	enum vq_rule rule;		/* the one of R20 to R31 that decided */
	/* The one of R1 to R19 by which the ring failed the set of R22 or R25, or by which a
	 * quorate ring satisfies the current set.  Otherwise it is VQ_RULE_NONE. */
	enum vq_rule set_rule;
	const struct vq_voters *voters;	/* the set in the ring to which the numbers refer */
	uint32_t expected_votes;
	uint32_t total_votes;		/* of the members, with the device's */
	uint32_t quorum_votes;		/* a majority, or 1; R3 to R18 may need fewer */
};

/* Forced voters name the witness of their file, but do not count on it. */
static inline bool
vq_is_witnessed(const struct vq_voters *voters)
{
	return (voters->flags & (VQ_WITNESSED | VQ_FORCED)) == VQ_WITNESSED;
}

/* The flags of a member when its promises have ended. */
static inline uint32_t
vq_flags_unbound(uint32_t flags)
{
	return (flags & VQ_INFO_OUTDATED) != 0 ? flags : flags & ~VQ_INFO_BOUND;
}

/* --- votequorum_members.c --- */

const struct vq_member *vq_member_find(const struct vq_ring *ring, uint32_t node_id);
bool vq_any_has(const struct vq_ring *ring, uint32_t flag);
/* Does a member have this file, for which it is not stale? */
bool vq_is_in_use(const struct vq_ring *ring, const struct vq_voters *file);
/* Returns the voters for which wait_for_all waits. */
const struct vq_voters *vq_voters_awaited(const struct vq_ring *ring);

/* --- votequorum_tally.c --- */

/* The votes of the members in this set, without the device's. */
uint32_t vq_members_votes(const struct vq_ring *ring, const struct vq_voters *voters);
/* Is no node of any set absent? */
bool vq_is_whole(const struct vq_ring *ring);

/* --- votequorum_rules.c --- */

/* Is the ring quorate, and by which rule? */
[[nodiscard]] struct vq_result vq_decide(const struct vq_ring *ring);
/* Would the ring pass R20 to R26 without its bound members, and without those that are `out` by
 * their index (NULL: none)?  The device's votes count only with `device`. */
[[nodiscard]] bool vq_holds(const struct vq_ring *ring, const bool out[VQ_NODES_MAX], bool device);
/* Would the members have quorum in this set alone, by R1 to R6? */
[[nodiscard]] bool vq_has_quorum(const struct vq_ring *ring, const struct vq_voters *voters);
/* May the ring change the voters? */
[[nodiscard]] bool vq_may_change(const struct vq_ring *ring);
/* The file that should become the next set of voters, or NULL. */
const struct vq_voters *vq_file_due(const struct vq_ring *ring);

/* --- votequorum_propose.c --- */

/* The change that a ring should begin or complete by itself.  `shrinks`: the window of
 * last_man_standing has ended.  False: there is none. */
[[nodiscard]] bool vq_propose(const struct vq_settings *settings, const struct vq_ring *ring,
    bool shrinks, struct vq_voters *ret_next);
/* Would the ring have quorum without its raised votes? */
bool vq_has_plain_quorum(const struct vq_ring *ring);
/* An administrator's commands.  In a ring that lacks the votes for quorum, they are forced.  0;
 * -EINVAL: the ring would have no quorum or may not change the voters, or the number is not
 * possible; -ENOENT: there is no such node; -EAGAIN: a change is under way or a member is bound. */
[[nodiscard]] int vq_propose_expected(const struct vq_settings *settings,
    const struct vq_ring *ring, uint32_t expected_votes, struct vq_voters *ret_next);
[[nodiscard]] int vq_propose_votes(const struct vq_settings *settings, const struct vq_ring *ring,
    uint32_t node_id, uint32_t votes, struct vq_voters *ret_next);
/* Back to the voters of the file. */
[[nodiscard]] int vq_propose_file(const struct vq_settings *settings, const struct vq_ring *ring,
    struct vq_voters *ret_next);

/* --- votequorum_record.c --- */

/* Is record `a` newer than `b`?  All members of a ring adopt the newest one. */
bool vq_record_is_newer(const struct vq_record *a, bool a_is_stored, const struct vq_record *b,
    bool b_is_stored);
/* Are these the same change, maybe proposed in different rings? */
bool vq_voters_equal(const struct vq_voters *a, const struct vq_voters *b);
/* The epoch of a forced change.  The upper half of an epoch counts these changes. */
uint64_t vq_epoch_forced(uint64_t epoch);
/* False: the proposal is not for the epoch after the current one, or another change is under
 * way. */
[[nodiscard]] bool vq_next_set(struct vq_record *record, const struct vq_voters *next);
/* Adds a member's file to those of the ring. */
void vq_file_add(struct vq_ring *ring, const struct vq_voters *file);
/* The voters in INFO and in format 1 on the disk have no settings.  This takes them from our own
 * sets. */
void vq_voters_complete(struct vq_voters *voters, const struct vq_voters *file,
    const struct vq_record *known);
#endif
