/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The commands wait, forget, restart, failed and skip.
 */
#include <pwd.h>
#include <stdarg.h>
#include <unistd.h>

#include <corosync/ipc/replica_note.h>
#include <corosync/util/json.h>
#include "tools/common/patience.h"
#include "tools/common/text.h"
#include "tools/replicatool/replicatool.h"

const struct member *
group_require(struct group *group)
{
	const struct member *named = nullptr;

	channel_require(channel_survey(group));
	if (group->count == 0)
		fail("No replica of \"%s\" runs on a reachable node.", group->name);
	if (group_best(group) == nullptr)
		fail("No replica of \"%s\" answers. %s", group->name, group->member[0].reason);
	if (options.nodeid == 0)
		return group_best(group);
	MEMBERS_FOREACH(member, group)
		if (member->nodeid == options.nodeid && member->id != 0
		    && (named == nullptr || member->says[REPORT_HOLDS] > named->says[REPORT_HOLDS]))
			named = member;
	if (named == nullptr)
		fail("No replica of \"%s\" answers on node %" PRIu32 ".", group->name,
		    options.nodeid);
	return named;
}

void
refusal_obey(const char *refusal)
{
	if (refusal != nullptr)
		fail("%s", refusal);
}

static cmap_handle_t
cmap_connect(void)
{
	cmap_handle_t cmap;
	cs_error_t error;

	patience_begin(PROGRAM);
	PATIENCE_RETRY(error, cmap_initialize(&cmap));
	channel_require(error);
	return cmap;
}

void
order_log(const struct group *group, const char *format, ...)
{
	struct passwd entry, *user = nullptr;
	char strings[4096];
	const bool has_name = getpwuid_r(geteuid(), &entry, strings, sizeof strings, &user) == 0
	    && user != nullptr;
	const cmap_handle_t cmap = cmap_connect();
	char text[CMAP_NOTE_BYTES / 2];
	const int len = snprintf(text, sizeof text, "The user %.32s has requested ",
	    has_name ? user->pw_name : "of this process");
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(text + len, sizeof text - (size_t) len, format, arguments);
	va_end(arguments);
	replica_note_write(cmap, group->name, text);
	(void) cmap_finalize(cmap);
	patience_end();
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

static const char order_fate[] = "The timeout has expired. The request is cancelled unless the "
    "replicas have begun to carry it out, so look at the status.";

static bool
group_lags(const struct group *group)
{
	MEMBERS_FOREACH(member, group)
		if (member_is_ready(member) && member->says[REPORT_BEHIND] != 0
		    && (options.all || member->nodeid == local_nodeid))
			return true;
	return false;
}

/* This concerns all replicas, also one that has no digest now and therefore reports nothing. */
static bool
group_is_disputed(const struct group *group)
{
	MEMBERS_FOREACH(member, group)
		if (member_is_ready(member) && member->says[REPORT_DISPUTED] != 0)
			return true;
	return false;
}

static bool
group_lacks_node(const struct group *group)
{
	size_t counts[MEMBERS_MAX];

	return group_ready_nodes(group, counts) < group_highest(group, REPORT_NODES);
}

static const char *
incomplete_explain(const struct group *group)
{
	const bool has_enough = group_ready_count(group) >= group_highest(group, REPORT_COUNT);

	if (has_enough && group_lacks_node(group))
		return "The timeout has expired, and not every node has a READY replica.";
	if (group_ready_count(group) < options.count)
		return "The timeout has expired, and fewer replicas are READY than --count asks "
		    "for.";
	return "The timeout has expired, and not all replicas are READY.";
}

static const char *
timeout_explain(const struct group *group)
{
	if (group->count == 0)
		return "The timeout has expired, and no such replica runs.";
	if (group_is_disputed(group))
		return "The timeout has expired, and the digests of the replicas differ.";
	if (options.any)
		return "The timeout has expired, and no replica is READY.";
	if (group_lags(group))
		return "The timeout has expired, and a replica lags behind a majority.";
	return options.all ? incomplete_explain(group)
	    : "The timeout has expired, and this node has no READY replica.";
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
			group_fail(group, asked != nullptr ? order_fate : timeout_explain(group));
		}
		channel_pause();
	}
}

static bool
group_is_ready(const struct group *group, const struct member *)
{
	size_t count = 0;

	if (group_is_disputed(group))
		return false;
	if (options.any)
		return group_ready_count(group) > 0;
	MEMBERS_FOREACH(member, group) {
		if (!options.all && member->nodeid != local_nodeid)
			continue;
		if (!member_is_ready(member) || member->says[REPORT_BEHIND] != 0)
			return false;
		count++;
	}
	if (options.all && group_lacks_node(group))
		return false;
	if (count < options.count)
		return false;
	return count > 0 && (!options.all || count >= group_highest(group, REPORT_COUNT));
}

void
wait_run(struct group *group, const char *)
{
	group_await(group, group_is_ready, nullptr);
}

/* A running replica would not record its name again.  The read waits for the daemon's disk. */
void
forget_run(struct group *group, const char *)
{
	char key[CMAP_WIRE_KEY_MAX + 1];
	uint8_t begun = CMAP_BEGUN_NO;
	cmap_handle_t cmap;
	cs_error_t error;

	channel_require(channel_survey(group));
	MEMBERS_FOREACH(member, group)
		if (member->nodeid == local_nodeid)
			fail("A replica of \"%s\" runs on this node. Stop it first.", group->name);
	replica_key_make(key, CMAP_BEGUN_PREFIX, group->name);
	cmap = cmap_connect();
	error = cmap_delete(cmap, key);
	if (error == CS_ERR_ACCESS)
		fail("Only root and users with \"rights: change\" in uidgid of corosync.conf may "
		    "remove a name.");
	if (error != CS_ERR_NOT_EXIST)
		channel_require(error);
	PATIENCE_RETRY(error, cmap_get_uint8(cmap, key, &begun));
	if (error != CS_ERR_NOT_EXIST)
		channel_require(error);
	(void) cmap_finalize(cmap);
	patience_end();
	if (begun != CMAP_BEGUN_NO)
		fail("The daemon has kept the name. A replica may have started meanwhile.");
	order_log(group, "that this node forget the name.");
}

/* The chosen side may be too few to serve before its rivals return without their states. */
static bool
restart_has_ended(const struct group *group, const struct member *asked)
{
	MEMBERS_FOREACH(member, group)
		if (member->id == asked->id && asked->says[REPORT_RIVALLED] != 0
		    && member->says[REPORT_SETTLED] != 0 && majority_refusal(group) != nullptr)
			return true;
	return group_ready_count(group) > 0;
}

void
restart_run(struct group *group, const char *)
{
	const struct member survivor = *group_require(group);
	struct operator_head head = { .type = OPERATOR_RESTART, .position = options.nodeid != 0,
	    .serial = options.force };
	const bool has_state = group_highest(group, REPORT_ORIGIN) != 0;

	refusal_obey(restart_refusal(group, &survivor, options.nodeid != 0, options.force));
	order_log(group, "a restart%s. Node %" PRIu32 " is at position %" PRIu64 ".",
	    options.force ? " with --force" : "", survivor.nodeid, survivor.says[REPORT_LOGGED]);
	order_require(&survivor, channel_ask(&survivor, &head, &(struct iovec) {}));
	group_await(group, restart_has_ended, &survivor);
	if (group_ready_count(group) == 0)
		group_fail(group, "The history is chosen, but its replicas are not a majority and "
		    "do not serve yet. Keep them running. Save the state of each stopped replica "
		    "with backup --node if you need it. Then stop its program, move its directory "
		    "away, and start it again. No further restart is needed.");
	if (options.nodeid != 0 && survivor.says[REPORT_ORIGIN] != 0)
		printf("The replicas continue with the history of node %" PRIu32 ".\n",
		    options.nodeid);
	else if (has_state)
		puts("The replicas continue with the newest state among them.");
	else
		puts("The replicas continue with the initial state of the program.");
}

static const struct member *
failure_require(struct group *group)
{
	channel_require(channel_survey(group));
	if (group->count > 0 && failure_find(group) == nullptr)
		(void) group_require(group);
	if (failure_find(group) == nullptr)
		fail("No running replica of \"%s\" has a failed command. If the program crashes, "
		    "give the path of its directory in place of the name.", group->name);
	return failure_find(group);
}

static json_object *
failure_json(uint64_t position, const uint32_t *nodes, size_t count, struct iovec command)
{
	json_object *object = json_new_object();

	json_add_uint(object, "position", position);
	json_add_uint(object, "bytes", command.iov_len);
	json_add_ids(object, "nodes", nodes, count);
	json_add(object, "command", json_new_text(command.iov_base, command.iov_len));
	return object;
}

void
failure_show(uint64_t position, const uint32_t *nodes, size_t count, struct iovec command)
{
	if (options.raw) {
		(void) fwrite(command.iov_base, 1, command.iov_len, stdout);
		return;
	}
	if (options.json) {
		json_print(failure_json(position, nodes, count, command), JSON_LINE);
		return;
	}
	printf("Position: %" PRIu64 "\nBytes:    %zu\nNodes:    ", position, command.iov_len);
	for (size_t i = 0; i < count; i++)
		printf("%s%" PRIu32, i > 0 ? ", " : "", nodes[i]);
	fputs("\nCommand:  ", stdout);
	text_write(command.iov_base, command.iov_len, /* ascii= */ false);
	putchar('\n');
}

void
failed_run(struct group *group, const char *)
{
	const struct member *first = failure_require(group);
	const uint64_t position = first->says[REPORT_FAILED];
	struct operator_head head = { .type = OPERATOR_FAILED, .position = position };
	struct iovec data = {};
	uint32_t nodes[MEMBERS_MAX];
	size_t count = 0;

	order_require(first, channel_ask(first, &head, &data));
	MEMBERS_FOREACH(member, group)
		if (member->says[REPORT_FAILED] == position)
			nodes[count++] = member->nodeid;
	failure_show(position, nodes, count, data);
}

static bool
group_has_skipped(const struct group *group, const struct member *asked)
{
	MEMBERS_FOREACH(member, group)
		if (member->says[REPORT_FAILED] == asked->says[REPORT_FAILED]
		    && !member_has_ended(member))
			return false;
	return group_best(group) != nullptr;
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
	refusal_obey(skip_refusal(group, &first, options.force));
	order_log(group, "a skip%s, which drops the command at position %" PRIu64 ".",
	    options.force ? " with --force" : "", position);
	order_require(&first, channel_ask(&first, &head, &(struct iovec) {}));
	group_await(group, group_has_skipped, &first);
	printf("The command at position %" PRIu64 " is skipped.\n", position);
	if (group_highest(group, REPORT_FAILED) != 0)
		printf("The command at position %" PRIu64 " has failed, too.\n",
		    group_highest(group, REPORT_FAILED));
}
