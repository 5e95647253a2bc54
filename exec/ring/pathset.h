/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The paths to one peer on one link, and which of them is in use.  Pure.
 *
 * Usually there is one path.  There are more when names have several addresses, and around a reload
 * that moves a node.  The rules need nothing from the peer but its ordinary frames.
 *
 *   S1  This node listens on all paths, and sends on the one in use.
 *   S2  While the peer is not reached, or only on an old path, the other paths get copies of
 *       control frames.
 *   S3  The path in use follows the peer: it changes when the peer is heard only on another one.
 *   S4  A reload takes a member off a working path only when it was heard on the new one.
 */
#ifndef CORE_PATHSET_H
#define CORE_PATHSET_H
#include "exec/net/net.h"

#define PATHSET_MAX	(2 * NET_PATHS_MAX + 4u)	/* of two files, and some earlier ones */

enum pathset_role {
	PATHSET_PLANNED,	/* of the file in use; these come first, in their order */
	PATHSET_OLD,		/* a reload has replaced it */
	PATHSET_KEPT,		/* the peer was heard there, but its name does not lead there */
	PATHSET_NEXT,		/* only of a file that is not applied */
};

struct pathset_entry {
	struct net_path path;
	enum pathset_role role;
	bool is_next;		/* the file that is not applied has it */
	bool is_probed;		/* a probe for that file has arrived over it */
	uint64_t heard_ns;	/* 0: never */
	uint64_t rival_ns;	/* its first frame since the last one on the path in use */
};

struct pathset {
	size_t count, used;
	uint64_t copied_ns;	/* S2 */
	struct pathset_entry entry[PATHSET_MAX];
};

/* The path in use.  Its addresses have len 0 if the set is empty. */
struct net_path pathset_used(const struct pathset *set);
/* NULL: the set does not have it. */
struct pathset_entry *pathset_find(struct pathset *set, const struct net_path *path);
/* A path that is there already keeps its role.  In a full set it replaces an earlier one. */
struct pathset_entry *pathset_add(struct pathset *set, const struct net_path *path,
    enum pathset_role role);
void pathset_remove(struct pathset *set, size_t index);
bool pathset_is_planned(const struct pathset *set);	/* the file gives the peer an address */
bool pathset_is_old(const struct pathset *set);		/* an old path is in use */

/* Sets the planned paths after a change of the resolver's answers, or of other nodes. */
void pathset_plan(struct pathset *set, const struct net_path *paths, size_t count);
/* The same for a reload that changes the address or the port of either end.  `may_stay`: S4
 * applies. */
void pathset_move(struct pathset *set, const struct net_path *paths, size_t count, bool may_stay,
    uint64_t now_ns);
/* Replaces the paths of the file that is not applied. */
void pathset_prepare(struct pathset *set, const struct net_path *paths, size_t count);

/* A valid frame has arrived.  Returns whether another path is in use now. */
bool pathset_hear(struct pathset *set, struct pathset_entry *entry, bool is_member,
    uint64_t now_ns);
/* S2: does this control frame get copies? */
bool pathset_copies(struct pathset *set, bool is_member, bool is_reached, uint64_t now_ns);
/* Could the peer run elsewhere, although its port is closed on the path in use? */
bool pathset_doubts_refusal(const struct pathset *set, bool is_member, uint64_t now_ns);
/* Has the peer left the old and the kept paths?  Then pathset_settle() may remove them. */
bool pathset_is_settled(const struct pathset *set, uint64_t now_ns);
bool pathset_settle(struct pathset *set);	/* false: there were none */
#endif
