/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the replicas of one name have said about themselves.
 */
#include <sys/param.h>

#include "tools/replicatool/replicatool.h"

#define WORD_BYTES	sizeof(uint64_t)

/* The members are sorted by node and pid. */
struct member *
group_add(struct group *group, uint32_t nodeid, uint32_t pid)
{
	struct member *at = group->member;
	const struct member *end = at + group->count;

	while (at < end && (at->nodeid < nodeid || (at->nodeid == nodeid && at->pid < pid)))
		at++;
	if (group->count == MEMBERS_MAX || (at < end && at->nodeid == nodeid && at->pid == pid))
		return nullptr;
	memmove(at + 1, at, (size_t) (end - at) * sizeof *at);
	*at = (struct member) { .nodeid = nodeid, .pid = pid };
	group->count++;
	return at;
}

static int
number_compare(const void *left, const void *right)
{
	const uint64_t *a = left, *b = right;

	return (*a > *b) - (*a < *b);
}

void
group_report_add(struct group *group, uint32_t nodeid, uint32_t pid,
    const struct operator_head *head, const uint8_t *data, size_t len)
{
	const size_t word_count = (size_t) head->total, voter_count = (size_t) head->offset;
	const size_t reason_at = (word_count + voter_count) * WORD_BYTES;
	struct member *member;

	if (head->error != CS_OK || head->replica == 0 || head->total > len / WORD_BYTES
	    || head->offset > REPLICA_COUNT_MAX || reason_at > len
	    || (member = group_add(group, nodeid, pid)) == nullptr)
		return;
	member->id = head->replica;
	operator_words_copy(member->says, data, MIN(word_count * WORD_BYTES, sizeof member->says));
	memcpy(member->reason, data + reason_at, MIN(len - reason_at, sizeof member->reason - 1));
	if (voter_count > 0 && head->serial >= group->voters_term) {
		operator_words_copy(group->voter, data + word_count * WORD_BYTES,
		    voter_count * WORD_BYTES);
		qsort(group->voter, voter_count, WORD_BYTES, number_compare);
		group->voter_count = voter_count;
		group->voters_term = head->serial;
	}
}

uint64_t
group_highest(const struct group *group, enum report what)
{
	uint64_t highest = 0;

	MEMBERS_FOREACH(member, group)
		highest = MAX(highest, member->says[what]);
	return highest;
}

bool
member_is_ready(const struct member *member)
{
	return member->says[REPORT_STATE] == REPLICA_READY;
}

bool
member_has_ended(const struct member *member)
{
	return member->says[REPORT_HOLDS] != 0
	    || (member->says[REPORT_STATE] == REPLICA_STOPPED && member->says[REPORT_FAILED] == 0);
}

size_t
group_ready_count(const struct group *group)
{
	size_t count = 0;

	MEMBERS_FOREACH(member, group)
		count += member_is_ready(member);
	return count;
}

size_t
group_ready_nodes(const struct group *group, size_t counts[MEMBERS_MAX])
{
	const struct member *last = nullptr;
	size_t count = 0;

	MEMBERS_FOREACH(member, group) {
		if (!member_is_ready(member))
			continue;
		if (last == nullptr || last->nodeid != member->nodeid)
			counts[count++] = 0;
		counts[count - 1]++;
		last = member;
	}
	return count;
}

static int
member_rank(const struct member *member)
{
	if (member_has_ended(member))
		return member->says[REPORT_HOLDS] != 0;
	return 2 + (member->says[REPORT_ORIGIN] != 0 && member->says[REPORT_SNAPSHOT_HANGS] == 0)
	    + (member->says[REPORT_ORIGIN] != 0) + member_is_ready(member);
}

const struct member *
group_best(const struct group *group)
{
	const struct member *best = nullptr;

	MEMBERS_FOREACH(member, group)
		if (member->id != 0 && (best == nullptr || member_rank(member) > member_rank(best)
		    || (member_rank(member) == member_rank(best)
		    && member->says[REPORT_APPLIED] > best->says[REPORT_APPLIED])))
			best = member;
	return best;
}

const struct member *
group_oldest(const struct group *group, const struct member *best)
{
	const struct member *oldest = best;

	MEMBERS_FOREACH(member, group) {
		const bool is_as_good = member->id != 0 && member_rank(member) == member_rank(best)
		    && member->says[REPORT_ORIGIN] == best->says[REPORT_ORIGIN];

		if (is_as_good && member->says[REPORT_VERSION] < oldest->says[REPORT_VERSION])
			oldest = member;
	}
	return oldest;
}
