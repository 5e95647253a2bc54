/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The commands wait, restart, failed and skip.
 */
#include <unistd.h>

#include "tools/common/text.h"
#include "tools/replicatool/replicatool.h"

const struct member *
group_require(struct group *group)
{
	channel_require(channel_survey(group));
	if (group->count == 0)
		fail("No replica of \"%s\" runs on a node that this one reaches.", group->name);
	if (group_best(group) == NULL)
		fail("No replica of \"%s\" answers. %s", group->name, group->member[0].reason);
	return group_best(group);
}

/* An order that waited for more replicas would strike when nobody expects it any more. */
void
group_require_majority(const struct group *group)
{
	const uint64_t needed = group_highest(group, REPORT_CONFIGURED) / 2 + 1;
	uint64_t count = 0;

	MEMBERS_FOREACH(member, group)
		count += !member_has_ended(member);
	if (count < needed)
		fail("This needs %" PRIu64 " running replicas, and there are %" PRIu64 ". Start "
		    "the program on more nodes first; it may be empty there.", needed, count);
}

void
order_require(const struct member *member, cs_error_t error)
{
	const char *why = cs_strerror(error);

	if (error == CS_ERR_FAILED_OPERATION)
		why = "it has stopped, or its program has failed; see the log of that program";
	if (error == CS_ERR_NOT_EXIST || error == CS_ERR_EXIST || error == CS_ERR_BUSY)
		why = "its situation has changed meanwhile; look at the status, and try again";
	if (error != CS_OK)
		fail("The replica on node %" PRIu32 " cannot do this: %s.", member->nodeid, why);
}

void
group_fail(const struct group *group, const char *why)
{
	(void) fflush(stdout);
	if (group->count > 0 && dup2(STDERR_FILENO, STDOUT_FILENO) >= 0)
		group_show(group);
	fail("%s", why);
}

/* The daemon may start or restart meanwhile. */
void
group_await(struct group *group, group_test *is_done, const struct member *asked)
{
	const uint64_t limit_ns = clock_now_ns() + options.timeout_ns;
	cs_error_t error;

	while ((error = channel_survey(group)) != CS_OK || !is_done(group, asked)) {
		if (error == CS_ERR_ACCESS || clock_now_ns() >= limit_ns) {
			channel_require(error);
			group_fail(group, asked != NULL ? "The time is over. The replicas have the "
			    "order, and may still carry it out."
			    : group->count == 0 ? "The time is over, and no such replica runs."
			    : options.all ? "The time is over, and not all replicas are READY."
			    : options.any ? "The time is over, and no replica is READY."
			    : "The time is over, and this node has no READY replica.");
		}
		channel_pause();
	}
}

static bool
group_is_ready(const struct group *group, const struct member *unused)
{
	size_t count = 0;

	(void) unused;
	if (options.any)
		return group_ready_count(group) > 0;
	MEMBERS_FOREACH(member, group) {
		if (!options.all && member->nodeid != local_nodeid)
			continue;
		if (!member_is_ready(member))
			return false;
		count++;
	}
	return count > 0 && (!options.all || count >= group_highest(group, REPORT_COUNT));
}

void
wait_run(struct group *group, const char *unused)
{
	(void) unused;
	group_await(group, group_is_ready, NULL);
}

static bool
group_goes_on(const struct group *group, const struct member *asked)
{
	(void) asked;
	return group_ready_count(group) > 0;
}

void
restart_run(struct group *group, const char *unused)
{
	const struct member survivor = *group_require(group);

	(void) unused;
	if (member_is_ready(&survivor))
		fail("The replicas have a majority, so they need no restart.");
	group_require_majority(group);
	if (survivor.says[REPORT_ORIGIN] == 0 && !options.force)
		fail("No replica that answers has a state. Restore a backup, or use --force to "
		    "begin with the initial state of the program.");
	order_require(&survivor, channel_ask(&survivor,
	    &(struct operator_head) { .type = OPERATOR_RESTART }, &(struct iovec) { 0 }));
	group_await(group, group_goes_on, &survivor);
	puts("The replicas go on with the newest state among them.");
}

/* Returns the replica whose command has the lowest position. */
static const struct member *
failure_require(struct group *group)
{
	const struct member *first = NULL;

	(void) group_require(group);
	MEMBERS_FOREACH(member, group)
		if (member->says[REPORT_FAILED] != 0
		    && (first == NULL || member->says[REPORT_FAILED] < first->says[REPORT_FAILED]))
			first = member;
	if (first == NULL)
		fail("No running replica of \"%s\" has a failed command.", group->name);
	return first;
}

void
failed_run(struct group *group, const char *unused)
{
	const struct member *first = failure_require(group);
	const uint64_t position = first->says[REPORT_FAILED];
	struct operator_head head = { .type = OPERATOR_FAILED, .position = position };
	struct iovec data = { 0 };
	const char *comma = "";

	(void) unused;
	order_require(first, channel_ask(first, &head, &data));
	if (options.raw) {
		(void) fwrite(data.iov_base, 1, data.iov_len, stdout);
		return;
	}
	printf(options.json ? "{\"position\": %" PRIu64 ", \"bytes\": %zu, \"nodes\": ["
	    : "Position: %" PRIu64 "\nBytes:    %zu\nNodes:    ", position, data.iov_len);
	MEMBERS_FOREACH(member, group)
		if (member->says[REPORT_FAILED] == position) {
			printf("%s%" PRIu32, comma, member->nodeid);
			comma = ", ";
		}
	fputs(options.json ? "], \"command\": " : "\nCommand:  ", stdout);
	if (options.json)
		json_text(data.iov_base, data.iov_len);
	else
		text_write(data.iov_base, data.iov_len, /* ascii= */ false);
	puts(options.json ? "}" : "");
}

static bool
group_has_skipped(const struct group *group, const struct member *asked)
{
	MEMBERS_FOREACH(member, group)
		if (member->says[REPORT_FAILED] == asked->says[REPORT_FAILED])
			return false;
	return group_best(group) != NULL;
}

/* A command that one replica has applied may have been acknowledged. */
static void
skip_check(const struct member *member, uint64_t position)
{
	if (member->says[REPORT_SKIPPED] >= position || member_has_ended(member))
		return;
	if (member->says[REPORT_APPLIED] >= position)
		fail("The replica on node %" PRIu32 " has applied this command, so the states "
		    "would differ. Upgrade or restart the programs in which it has failed.",
		    member->nodeid);
	if (member->id == 0 || member_is_ready(member))
		fail("It is not known yet whether the command also fails on node %" PRIu32 ". Try "
		    "again, or stop that program.", member->nodeid);
}

void
skip_run(struct group *group, const char *position_text)
{
	const struct member first = *failure_require(group);
	const uint64_t position = first.says[REPORT_FAILED];
	struct operator_head head = { .type = OPERATOR_SKIP, .position = position };
	char *end;

	if (strtoull(position_text, &end, 10) != position || *end != '\0')
		fail("The failed command has the position %" PRIu64 ", not \"%s\".", position,
		    position_text);
	MEMBERS_FOREACH(member, group)
		skip_check(member, position);
	order_require(&first, channel_ask(&first, &head, &(struct iovec) { 0 }));
	group_await(group, group_has_skipped, &first);
	printf("The command at position %" PRIu64 " is skipped.\n", position);
	if (group_highest(group, REPORT_FAILED) != 0)
		printf("The command at position %" PRIu64 " has failed, too.\n",
		    group_highest(group, REPORT_FAILED));
}
