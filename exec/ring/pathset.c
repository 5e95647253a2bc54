/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * See pathset.h for the rules S1 to S4.
 */
#include <string.h>

#include <corosync/util/units.h>
#include "exec/base/assert.h"
#include "exec/ring/pathset.h"

#define FOLLOW_NS	(50 * MS_NS)	/* longer than a copy can precede its frame */
#define COPY_PAUSE_NS	(20 * MS_NS)	/* between two copies for a member */
#define WORKS_NS	(10 * SEC_NS)	/* each member is heard more often */
#define LEFT_NS		SEC_NS		/* without a frame on a path that the peer has left */

static bool
is_heard_within(const struct pathset_entry *entry, uint64_t span_ns, uint64_t now_ns)
{
	return entry->heard_ns != 0 && now_ns < entry->heard_ns + span_ns;
}

static bool
is_earlier(const struct pathset_entry *entry)
{
	return entry->role == PATHSET_OLD || entry->role == PATHSET_KEPT;
}

/* --- the set --------------------------------------------------------------------------------- */

struct net_path
pathset_used(const struct pathset *set)
{
	cs_assert(set->used < set->count || set->used == 0);
	return set->count > 0 ? set->entry[set->used].path : (struct net_path) { .local.len = 0 };
}

bool
pathset_is_planned(const struct pathset *set)
{
	return set->count > 0 && set->entry[0].role == PATHSET_PLANNED;
}

bool
pathset_is_old(const struct pathset *set)
{
	return set->count > 0 && set->entry[set->used].role == PATHSET_OLD;
}

struct pathset_entry *
pathset_find(struct pathset *set, const struct net_path *path)
{
	for (size_t i = 0; i < set->count; i++)
		if (net_path_equal(&set->entry[i].path, path))
			return &set->entry[i];
	return nullptr;
}

void
pathset_remove(struct pathset *set, size_t index)
{
	cs_assert(index < set->count);
	set->count--;
	memmove(&set->entry[index], &set->entry[index + 1],
	    (set->count - index) * sizeof set->entry[0]);
	if (set->used == index)
		set->used = 0;
	else if (set->used > index)
		set->used--;
}

static void
room_make(struct pathset *set)
{
	size_t stalest = PATHSET_MAX;

	for (size_t i = 0; i < set->count; i++) {
		const struct pathset_entry *one = &set->entry[i];
		const bool is_needed = !is_earlier(one) || one->is_next || i == set->used;

		if (is_needed)
			continue;
		if (stalest == PATHSET_MAX || one->heard_ns < set->entry[stalest].heard_ns)
			stalest = i;
	}
	pathset_remove(set, stalest);
}

struct pathset_entry *
pathset_add(struct pathset *set, const struct net_path *path, enum pathset_role role)
{
	struct pathset_entry *entry = pathset_find(set, path);

	if (entry != nullptr)
		return entry;
	if (set->count == PATHSET_MAX)
		room_make(set);
	entry = &set->entry[set->count++];
	*entry = (struct pathset_entry) { .path = *path, .role = role };
	return entry;
}

/* --- other files and other answers ----------------------------------------------------------- */

/* An entry that still has the role PATHSET_PLANNED is dropped, unless a file has it. */
static void
planned_replace(struct pathset *set, const struct net_path *paths, size_t count)
{
	const struct pathset before = *set;

	cs_assert(count <= NET_PATHS_MAX);
	set->count = set->used = 0;
	for (size_t i = 0; i < count; i++)
		(void) pathset_add(set, &paths[i], PATHSET_PLANNED);
	for (size_t i = 0; i < before.count; i++) {
		struct pathset_entry one = before.entry[i], *entry;

		if (pathset_find(set, &one.path) != nullptr)
			one.role = PATHSET_PLANNED;
		else if (one.role == PATHSET_PLANNED && one.is_next)
			one.role = PATHSET_NEXT;
		else if (one.role == PATHSET_PLANNED)
			continue;
		entry = pathset_add(set, &one.path, one.role);
		*entry = one;
		if (i == before.used)
			set->used = (size_t) (entry - set->entry);
	}
}

/* Such a socket is useless when its interface was made anew. */
static bool
depends_on_interface(const struct net_address *local)
{
	return local->sa.any.sa_family == AF_INET6 && local->sa.v6.sin6_scope_id != 0;
}

void
pathset_plan(struct pathset *set, const struct net_path *paths, size_t count)
{
	struct pathset_entry *used = &set->entry[set->used];
	const bool has_worked = set->count > 0 && used->heard_ns != 0;
	const bool was_default = set->used == 0 && !has_worked;
	const bool keeps = has_worked && used->role == PATHSET_PLANNED
	    && !depends_on_interface(&used->path.local);

	if (keeps)
		used->role = PATHSET_KEPT;
	planned_replace(set, paths, count);
	if (was_default)
		set->used = 0;
}

static size_t
moved_choose(const struct pathset *set, bool may_stay, uint64_t now_ns)
{
	const struct pathset_entry *used = &set->entry[set->used];

	if (used->is_probed)
		return set->used;
	for (size_t i = 0; i < set->count; i++)
		if (set->entry[i].is_probed)
			return i;
	if (used->role == PATHSET_PLANNED)
		return set->used;
	return may_stay && is_heard_within(used, WORKS_NS, now_ns) ? set->used : 0;	/* S4 */
}

void
pathset_move(struct pathset *set, const struct net_path *paths, size_t count, bool may_stay,
    uint64_t now_ns)
{
	if (set->count > 0)
		set->entry[0].role = set->entry[set->used].role = PATHSET_OLD;
	planned_replace(set, paths, count);
	if (set->count > 0)
		set->used = moved_choose(set, may_stay, now_ns);
}

void
pathset_prepare(struct pathset *set, const struct net_path *paths, size_t count)
{
	cs_assert(count <= NET_PATHS_MAX);
	for (size_t i = set->count; i-- > 0;) {
		struct pathset_entry *one = &set->entry[i];
		const bool carries = i == set->used && one->heard_ns != 0;

		one->is_next = one->is_probed = false;
		if (one->role != PATHSET_NEXT)
			continue;
		if (carries)
			one->role = PATHSET_KEPT;
		else
			pathset_remove(set, i);
	}
	for (size_t i = 0; i < count; i++)
		pathset_add(set, &paths[i], PATHSET_NEXT)->is_next = true;
}

/* --- following the peer ---------------------------------------------------------------------- */

static bool
begins_at_link(const struct pathset *set, const struct pathset_entry *entry)
{
	return net_address_equal(&entry->path.local, &set->entry[0].path.local);
}

/* S3 */
static bool
takes_over(const struct pathset *set, const struct pathset_entry *entry, bool is_member,
    uint64_t now_ns)
{
	const struct pathset_entry *used = &set->entry[set->used];
	const bool is_preferred = begins_at_link(set, entry) && !begins_at_link(set, used);
	const bool is_fallback = entry->role != PATHSET_NEXT
	    && !begins_at_link(set, entry) && begins_at_link(set, used);

	/* The peer has applied the file in use. */
	if (entry->role == PATHSET_PLANNED && used->role == PATHSET_OLD)
		return true;
	/* Outside the ring no data is at stake, and the first JOIN should be answered. */
	if (!is_member && (is_preferred || !is_heard_within(used, LEFT_NS, now_ns)))
		return true;
	/* If two nodes disagree, the one that would leave its preferred address waits longer. */
	return now_ns - entry->rival_ns >= (is_fallback ? 3 : 1) * FOLLOW_NS;
}

bool
pathset_hear(struct pathset *set, struct pathset_entry *entry, bool is_member, uint64_t now_ns)
{
	const size_t index = (size_t) (entry - set->entry);

	cs_assert(index < set->count);
	entry->heard_ns = now_ns;
	if (index == set->used)
		return false;
	if (entry->rival_ns <= set->entry[set->used].heard_ns)
		entry->rival_ns = now_ns;
	if (!takes_over(set, entry, is_member, now_ns))
		return false;
	entry->rival_ns = 0;
	set->used = index;
	return true;
}

bool
pathset_copies(struct pathset *set, bool is_member, bool is_reached, uint64_t now_ns)
{
	const bool is_content = is_reached && !pathset_is_old(set);

	if (!is_member)
		return true;
	if (is_content || now_ns < set->copied_ns + COPY_PAUSE_NS)
		return false;
	set->copied_ns = now_ns;
	return true;
}

bool
pathset_doubts_refusal(const struct pathset *set, bool is_member, uint64_t now_ns)
{
	const struct pathset_entry *used = &set->entry[set->used];
	const bool was_there = is_member || is_heard_within(used, WORKS_NS, now_ns);

	for (size_t i = 0; i < set->count; i++) {
		const struct pathset_entry *one = &set->entry[i];
		const bool may_have_moved = used->role == PATHSET_OLD || one->role == PATHSET_NEXT;

		if (net_address_equal(&one->path.remote, &used->path.remote))
			continue;
		if (may_have_moved || !was_there)
			return true;
	}
	return false;
}

bool
pathset_is_settled(const struct pathset *set, uint64_t now_ns)
{
	const struct pathset_entry *used = &set->entry[set->used];

	if (pathset_is_old(set))
		return false;
	for (size_t i = 0; i < set->count; i++) {
		const struct pathset_entry *one = &set->entry[i];
		const bool is_left = used->heard_ns > one->heard_ns
		    && !is_heard_within(one, LEFT_NS, now_ns);

		if (i != set->used && is_earlier(one) && !is_left)
			return false;
	}
	return true;
}

bool
pathset_settle(struct pathset *set)
{
	const size_t count = set->count;

	for (size_t i = count; i-- > 0;) {
		const bool is_needed = i == set->used || set->entry[i].is_next;

		if (is_earlier(&set->entry[i]) && !is_needed)
			pathset_remove(set, i);
	}
	return set->count < count;
}
