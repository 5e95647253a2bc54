/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The replicated state of closed process groups: which processes of which nodes are in which group.
 * It is a pure function of the ordered messages and configurations.  struct cpg_sink receives each
 * change of a group after the change was applied.  This part does not log and knows no clients.
 *
 * A node is *shared* when its processes are part of the state.  A node becomes shared when a ring
 * with both nodes is activated, and stays shared as long as both move to the same next ring.  Other
 * nodes of the ring are newcomers.  Their lists of processes are kept in the round and applied when
 * the ring is activated.
 *
 * A process is *departed* when its node does not move to the same next ring.  It leaves its group
 * at the transitional configuration, and is remembered until the regular one, because SAFE messages
 * of the old ring may still be delivered for it (cpg_engine.h).
 *
 *   phase \    JOIN, DEPART    TRANSITIONAL      REGULAR      JOINLIST      ACTIVATE   ABORT
 *   event
 *   STABLE     of shared       departed leave    a round      ignored       -          -
 *              nodes:          (one change for   begins
 *              applied         each group)       -> SYNC
 *                              -> MOVING
 *   MOVING     of shared       departed leave    departed     ignored       -          -
 *              nodes:                            forgotten,
 *              applied                           a round
 *                                                begins
 *                                                -> SYNC
 *   SYNC       refused         departed leave,   the round    of new-       applied    the round
 *              (no node        the round is      begins       comers in     (one       is
 *              sends them)     cancelled         again        this ring:    change a   cancelled
 *                              -> MOVING                      kept          group)     -> MOVING
 *                                                                           -> STABLE
 *
 * Invariants, asserted by cpg_state_check():
 *   I1  A group has at least one member; its members ascend strictly by node id, pid.
 *   I2  Every member's node is shared.
 *   I3  (node id, process id) names one member; so does (node id, pid, group).
 *   I4  A round has entries in SYNC only, and only of nodes that are not shared.
 *   I5  Departed processes are remembered in MOVING only, ascending by (node id, process id), and
 *       only of nodes that are not shared.  Their group exists, or is NULL when it is empty.
 * All nodes that move to the same next ring have the same state (the checks C1, C2 and C6 of the
 * simulator).
 */
#ifndef ENGINES_CPG_GROUP_H
#define ENGINES_CPG_GROUP_H
#include <stddef.h>
#include <stdint.h>

#include <corosync/engine/engine.h>

#define CPG_NAME_BYTES_MAX	128u
#define CPG_PROCESSES_MAX	65536u		/* of one node, in all its groups */

struct cpg_local;			/* the engine's: a local process and its client */

/* Names compare by length and bytes; a NUL is a byte like others. */
struct cpg_group_name {
	uint8_t len;			/* at most CPG_NAME_BYTES_MAX */
	char value[CPG_NAME_BYTES_MAX];
};

struct cpg_member {
	uint32_t node_id;
	uint32_t pid;
	uint32_t id;			/* of the process: unique on its node while it lives */
	uint32_t reason;		/* cpg_reason_t; of joined and left entries */
};

struct cpg_group {
	struct cpg_group_name name;
	struct cpg_member *members;
	size_t member_count, member_size;
	struct cpg_local *locals;	/* list of the engine; NULL in a new group */
	struct cpg_group *next;		/* of the bucket */
};

/* One change of one group, after it was applied.  If the group has no members left, it is freed
 * after the call. */
struct cpg_change {
	struct cpg_group *group;
	const struct cpg_member *left, *joined;
	size_t left_count, joined_count;
};

struct cpg_sink {
	void (*change)(struct cpg_sink *sink, const struct cpg_change *change);
	/* There is no memory to apply an ordered message: ends the process.  NULL: an assertion. */
	__attribute__((noreturn)) void (*no_memory)(struct cpg_sink *sink);
};

struct cpg_state;

/* NULL when out of memory. */
struct cpg_state *cpg_state_new(uint32_t node_id, struct cpg_sink *sink);
/* Accepts NULL; returns NULL.  Does not call the sink. */
struct cpg_state *cpg_state_free(struct cpg_state *state);

int cpg_name_compare(const struct cpg_group_name *a, const struct cpg_group_name *b);
uint32_t cpg_name_hash(const struct cpg_group_name *name);

/* Apply an ordered JOIN.  0; -ENODEV: its node is not in the ring; -EEXIST: the process is a member
 * already; -ENOSPC: that node has too many processes; -ESTALE: synchronisation is running. */
int cpg_state_join(struct cpg_state *state, uint32_t node_id, uint32_t id, uint32_t pid,
    const struct cpg_group_name *name);
/* Apply an ordered DEPART with CPG_REASON_LEAVE or CPG_REASON_PROCDOWN.  0; -ENOENT: it is not a
 * member. */
int cpg_state_depart(struct cpg_state *state, uint32_t node_id, uint32_t id, uint32_t reason);

/* The group of that process, or NULL.  Sets `*ret_pid` if there is one. */
struct cpg_group *cpg_state_find(const struct cpg_state *state, uint32_t node_id,
    uint32_t id, uint32_t *ret_pid);

struct cpg_departed {			/* left at the transitional configuration */
	uint32_t node_id, id, pid;
	struct cpg_group_name name;	/* of its group, which may be empty and get new members */
	bool is_counted;		/* safe_count is known */
	size_t safe_count;		/* its SAFE messages that are still to come */
};

/* That departed process, or NULL.  It is valid until the state changes. */
struct cpg_departed *cpg_state_departed(const struct cpg_state *state, uint32_t node_id,
    uint32_t id);
/* Sets is_counted for all departed processes of that node. */
void cpg_state_departed_counted(struct cpg_state *state, uint32_t node_id);
struct cpg_group *cpg_state_group(const struct cpg_state *state,
    const struct cpg_group_name *name);

void cpg_state_transitional(struct cpg_state *state, const struct cs_member *members,
    size_t count);
void cpg_state_regular(struct cpg_state *state, const struct cs_ring_id *ring,
    const struct cs_member *members, size_t count);
/* Take one entry of a node's list of processes.  0; -ESTALE: the entry is of another ring, or no
 * round is running; -ENOSPC: too many entries; -EILSEQ: the node is shared, and the entry
 * contradicts the state. */
int cpg_state_joinlist(struct cpg_state *state, const struct cs_ring_id *ring, uint32_t node_id,
    const struct cpg_member *member, const struct cpg_group_name *name);
void cpg_state_activate(struct cpg_state *state);
void cpg_state_abort(struct cpg_state *state);

/* Get entry `index` of this node's processes, in no particular order.  False: there is none. */
bool cpg_state_own(const struct cpg_state *state, size_t index, struct cpg_member *ret_member,
    struct cpg_group_name *ret_name);

/* Get the next member of any group after (name, node id, pid), in that order.  NULL arguments: the
 * first one.  False: there is none. */
bool cpg_state_after(const struct cpg_state *state, const struct cpg_group_name *name,
    const struct cpg_member *after, struct cpg_group **ret_group, size_t *ret_index);

const struct cs_ring_id *cpg_state_ring(const struct cpg_state *state);
/* Members of the last regular configuration, ascending; valid until the next one. */
const struct cs_member *cpg_state_nodes(const struct cpg_state *state, size_t *ret_count);
bool cpg_state_stable(const struct cpg_state *state);
size_t cpg_state_group_count(const struct cpg_state *state);
size_t cpg_state_process_count(const struct cpg_state *state);

void cpg_state_check(const struct cpg_state *state);
#endif
