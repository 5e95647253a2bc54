/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides from the reports of the replicas whether an order may be given, and what became of it.
 */
#include <stdarg.h>
#include <sys/param.h>

#include "tools/replicatool/replicatool.h"

static __attribute__((format(printf, 1, 2))) const char *
refusal(const char *format, ...)
{
	static char text[1024];
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(text, sizeof text, format, arguments);
	va_end(arguments);
	return text;
}

static uint64_t
running_count(const struct group *group)
{
	uint64_t count = 0;

	MEMBERS_FOREACH(member, group)
		count += !member_has_ended(member);
	return count;
}

/* An order that waited for more replicas would strike when nobody expects it any more. */
const char *
majority_refusal(const struct group *group)
{
	const uint64_t needed = group_highest(group, REPORT_CONFIGURED) / 2 + 1;

	if (running_count(group) >= needed)
		return nullptr;
	return refusal("This needs %" PRIu64 " running replicas, and there are %" PRIu64
	    ". Start the program on more nodes first; it may be empty there.", needed,
	    running_count(group));
}

/* --node stands for a history only if that node has no other one. */
static const char *
choice_refusal(const struct group *group, const struct member *named)
{
	if (named->says[REPORT_ORIGIN] == 0)
		return nullptr;
	MEMBERS_FOREACH(member, group) {
		const uint64_t origin = member->says[REPORT_ORIGIN];
		const bool differs = origin != 0 && origin != named->says[REPORT_ORIGIN];

		if (member->nodeid == named->nodeid && differs)
			return refusal("The replicas on node %" PRIu32 " have different histories. "
			    "Stop those with the unwanted one.", named->nodeid);
	}
	return nullptr;
}

/* A restart continues with the longest log of the history of `survivor`, or else begins empty. */
static bool
restart_omits(const struct group *group, const struct member *survivor,
    const struct member *holder)
{
	const uint64_t origin = survivor->says[REPORT_ORIGIN];

	if (origin != 0 && origin != holder->says[REPORT_ORIGIN])
		return false;
	MEMBERS_FOREACH(member, group) {
		const bool takes_part = !member_has_ended(member)
		    && member->says[REPORT_ORIGIN] == origin;

		if (takes_part && member->says[REPORT_LOGGED] >= holder->says[REPORT_APPLIED])
			return false;
	}
	return true;
}

/* A replica that has left takes no part in a restart, but can still save its state. */
static const char *
holder_refusal(const struct group *group, const struct member *survivor)
{
	MEMBERS_FOREACH(member, group)
		if (member->says[REPORT_HOLDS] != 0 && restart_omits(group, survivor, member))
			return refusal("The replica on node %" PRIu32 " has left with a later "
			    "state, which a restart would not use. Save it with backup --node, and "
			    "restore that. Use --force to lose its commands.", member->nodeid);
	return nullptr;
}

/* Among rivals the replicas cannot know which state the restart would take. */
static bool
restart_takes_outvoted(const struct group *group, const struct member *newest)
{
	if (group_highest(group, REPORT_RIVALLED) != 0)
		return newest->says[REPORT_OUTVOTED] != 0;
	return group_highest(group, REPORT_NEEDS_FORCE) != 0;
}

const char *
restart_refusal(const struct group *group, const struct member *survivor, bool chosen, bool force)
{
	const bool names_history = chosen && survivor->says[REPORT_ORIGIN] != 0;
	const struct member *newest = names_history ? survivor : group_best(group);

	if (group_ready_count(group) > 0)
		return "The replicas have a majority, so they need no restart.";
	if (majority_refusal(group) != nullptr)
		return majority_refusal(group);
	if (group_highest(group, REPORT_RIVALLED) != 0 && !names_history)
		return "The replicas have conflicting histories. Look at the status, and name a "
		    "node that has the right one with --node. The others then stop, and keep "
		    "theirs.";
	if (chosen && choice_refusal(group, survivor) != nullptr)
		return choice_refusal(group, survivor);
	MEMBERS_FOREACH(member, group)
		if (chosen && member->id == 0)
			return refusal("The replica on node %" PRIu32 " does not answer, which "
			    "--node needs. Try again, or stop its program.", member->nodeid);
	if (force)
		return nullptr;
	if (restart_takes_outvoted(group, newest))
		return "The digest of the newest state has differed from that of a majority, so "
		    "that state is probably wrong. Restore a backup, or stop its replica to "
		    "continue with an older state. With --force all replicas take it.";
	if (holder_refusal(group, newest) != nullptr)
		return holder_refusal(group, newest);
	if (newest->says[REPORT_ORIGIN] == 0)
		return "No replica that answers has a state. Check that their volumes are mounted. "
		    "If the state is lost, restore a backup, or use --force to begin with the "
		    "initial state of the program.";
	return nullptr;
}

const char *
restore_refusal(const struct group *group, const struct backup *backup, bool force)
{
	if (majority_refusal(group) != nullptr)
		return majority_refusal(group);
	MEMBERS_FOREACH(member, group) {
		if (member->id == 0)
			return refusal("All replicas must take part, also that on node %" PRIu32
			    ". %s", member->nodeid, member->reason);
		if (member->says[REPORT_KEPT_FULL] != 0 && !member_has_ended(member))
			return refusal("The replica on node %" PRIu32 " has no room to keep its "
			    "present state. Move the files replica.kept.* out of its directory "
			    "first.", member->nodeid);
		if (!force && member->says[REPORT_VERSION] < backup->words.version)
			return refusal("The backup has version %" PRIu64
			    ", and the program on node %" PRIu32 " is older. Upgrade it, or use "
			    "--force.", backup->words.version, member->nodeid);
	}
	if (!force && strcmp(backup->name, group->name) != 0)
		return "The backup is of another group. Use --force if that is intended.";
	if (!force && group_highest(group, REPORT_LOGGED) > 0)
		return refusal("The replicas have a state at position %" PRIu64
		    ", which would be lost. Use --force to replace it.",
		    group_highest(group, REPORT_LOGGED));
	return nullptr;
}

/* While the replica with the backup runs, only that one knows whether the order is still open. */
enum restored
restore_outcome(const struct group *group, const struct member *taker)
{
	const struct member *now = nullptr;
	bool goes_on = false;

	MEMBERS_FOREACH(member, group) {
		const bool is_taker = member->nodeid == taker->nodeid && member->pid == taker->pid;

		/* It is only late, and will go on with the order. */
		if (is_taker && member->id == 0)
			return RESTORED_NOT_YET;
		if (member->id == taker->id && !member_has_ended(member))
			now = member;
	}
	if (now != nullptr && now->says[REPORT_NO_BACKUP] != 0)
		return RESTORED_NOTHING;
	MEMBERS_FOREACH(member, group) {
		if (now != nullptr && member != now)
			continue;
		if (member->says[REPORT_ORIGIN] == taker->says[REPORT_ORIGIN])
			goes_on |= member->says[REPORT_SETTLED] != 0;
		else if (member_is_ready(member))
			return RESTORED_BACKUP;
	}
	if (goes_on)
		return RESTORED_NOTHING;
	return now == nullptr
	    && (majority_refusal(group) != nullptr || taker->says[REPORT_SETTLED] == 0)
	    ? RESTORED_UNKNOWN : RESTORED_NOT_YET;
}

const struct member *
failure_find(const struct group *group)
{
	const struct member *first = nullptr;

	MEMBERS_FOREACH(member, group)
		if (member->says[REPORT_FAILED] != 0 && !member_has_ended(member)
		    && (first == nullptr
		    || member->says[REPORT_FAILED] < first->says[REPORT_FAILED]))
			first = member;
	return first;
}

/* A command that any program has applied may have been acknowledged. */
const char *
skip_refusal(const struct group *group, const struct member *first, bool force)
{
	const uint64_t position = first->says[REPORT_FAILED];
	uint64_t count = 0;
	bool doubt = false;

	MEMBERS_FOREACH(member, group) {
		const bool is_kin = member->says[REPORT_ORIGIN] == first->says[REPORT_ORIGIN];

		if (member_has_ended(member) || (member->id != 0 && !is_kin))
			continue;
		count += member->says[REPORT_VOTES] != 0;
		if (member->says[REPORT_SKIPPED] >= position)
			continue;
		if (member->says[REPORT_APPLIED] >= position)
			return refusal("The replica on node %" PRIu32 " has applied this command, "
			    "so the states would differ. Upgrade or restart the programs in which "
			    "it has failed.", member->nodeid);
		if (member->id == 0 || member_is_ready(member)
		    || (!force && member->says[REPORT_FAILED] != position))
			return refusal("It is not known yet whether the command also fails on node "
			    "%" PRIu32 ". Try again, or stop that program.", member->nodeid);
		doubt |= member->says[REPORT_DOUBT] >= position;
	}
	if (doubt && !force)
		return "An earlier program may have applied and acknowledged this command. Deploy "
		    "a program that knows it. With --force the command is dropped.";
	if (count < group_highest(group, REPORT_COUNT) && !force)
		return "A replica that is absent may have applied and acknowledged this command. "
		    "Start all replicas first. With --force the command is dropped.";
	return nullptr;
}

/* A snapshot() that hangs on one node is likely to hang on the next one. */
const char *
backup_refusal(const struct group *group, const struct member *donor, bool chosen, bool force)
{
	if (donor->says[REPORT_ORIGIN] == 0)
		return chosen ? "That replica has no state."
		    : refusal("No replica of \"%s\" has a state.", group->name);
	if (force)
		return nullptr;
	if (chosen)
		return choice_refusal(group, donor);
	if (!member_is_ready(donor))
		return refusal("No replica is READY, so a backup may lack acknowledged commands. "
		    "With --force it gets what node %" PRIu32 " has applied.", donor->nodeid);
	if (group_ready_count(group) == 1 && group_highest(group, REPORT_SNAPSHOT_HANGS) != 0)
		return refusal("The callback snapshot hangs in another replica, and node %" PRIu32
		    " has the last replica that works. Use --force to accept that it may hang too.",
		    donor->nodeid);
	return nullptr;
}

/* Each acknowledged command is in the logs of a majority, so the longest one has them all.  A
 * replica that has left may still be reading its log. */
uint64_t
backup_position(const struct group *group, const struct member *donor)
{
	uint64_t position = donor->says[donor->says[REPORT_HOLDS] && !donor->says[REPORT_FAILED]
	    ? REPORT_COMMITTED : REPORT_APPLIED];

	MEMBERS_FOREACH(member, group)
		if (member_is_ready(member) && member_is_ready(donor))
			position = MAX(position, member->says[REPORT_LOGGED]);
	return position;
}
