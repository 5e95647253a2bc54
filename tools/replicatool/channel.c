/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Questions to the replicas of one name, and their answers.
 */
#include <poll.h>
#include <sys/param.h>
#include <sys/random.h>
#include <unistd.h>

#include <corosync/ipc/cpg_wire.h>
#include "tools/common/patience.h"
#include "tools/common/trouble.h"
#include "tools/replicatool/replicatool.h"

#define PREFIX_BYTES	(sizeof OPERATOR_GROUP_PREFIX - 1)
#define SILENCE_NS	(2 * SEC_NS)	/* A replica that is silent for so long is shown as such. */
#define PAUSE_MS	50

uint32_t local_nodeid;

static struct {
	cpg_handle_t cpg;		/* 0: there is no connection */
	int fd;
	struct group *group;
	struct cpg_address member[MEMBERS_MAX];	/* of the channel, with all tools */
	size_t member_count;

	/* The open question. */
	struct operator_head question, answer;
	bool delivered;
	struct cpg_address awaited[MEMBERS_MAX];
	size_t awaited_count;
	uint64_t limit_ns;
	size_t len;
	uint8_t data[REPLICA_COMMAND_MAX];
} channel;

void
channel_require(cs_error_t error)
{
	if (error == CS_OK)
		return;
	trouble_say(error, PROGRAM ": Could not ask the replicas");
	exit(EXIT_FAILURE);
}

static bool
member_is_here(uint32_t nodeid, uint32_t pid)
{
	for (size_t i = 0; i < channel.member_count; i++)
		if (channel.member[i].nodeid == nodeid && channel.member[i].pid == pid)
			return true;
	return false;
}

static void
awaited_remove(uint32_t nodeid, uint32_t pid)
{
	for (size_t i = 0; i < channel.awaited_count; i++)
		if (channel.awaited[i].nodeid == nodeid && channel.awaited[i].pid == pid)
			channel.awaited[i] = channel.awaited[--channel.awaited_count];
}

static void
on_members(cpg_handle_t handle, const struct cpg_name *name, const struct cpg_address *members,
    size_t count, const struct cpg_address *left, size_t left_count,
    const struct cpg_address *joined, size_t joined_count)
{
	(void) handle, (void) name, (void) joined, (void) joined_count;
	channel.member_count = MIN(count, MEMBERS_MAX);
	for (size_t i = 0; i < channel.member_count; i++)
		channel.member[i] = members[i];
	for (size_t i = 0; i < left_count; i++)
		awaited_remove(left[i].nodeid, left[i].pid);
}

/* A question to all is answered by those who are members when it is delivered. */
static void
on_message(cpg_handle_t handle, const struct cpg_name *, uint32_t nodeid, uint32_t pid,
    void *message, size_t len)
{
	struct operator_head head;
	const uint8_t *data;

	if (!operator_head_read(&head, message, len) || len - sizeof head > sizeof channel.data)
		return;
	data = (const uint8_t *) message + sizeof head;
	len -= sizeof head;
	if (head.type == OPERATOR_STATUS)
		(void) operator_send(handle, &(struct operator_head) { .type = OPERATOR_ANSWER,
		    .ticket = head.ticket, .error = CS_ERR_NOT_EXIST }, nullptr, 0);
	if (head.ticket != channel.question.ticket)
		return;
	/* Each observer sees the ticket, and must not prolong the wait by repeating it. */
	if (head.type == OPERATOR_STATUS && channel.delivered)
		return;
	channel.delivered = true;
	if (head.type == OPERATOR_STATUS) {
		memcpy(channel.awaited, channel.member, sizeof channel.awaited);
		channel.awaited_count = channel.member_count;
		channel.limit_ns = clock_now_ns() + SILENCE_NS;
	} else if (head.type == OPERATOR_ANSWER) {
		awaited_remove(nodeid, pid);
		channel.answer = head;
		memcpy(channel.data, data, channel.len = len);
		if (channel.question.type == OPERATOR_STATUS)
			group_report_add(channel.group, nodeid, pid, &head, data, len);
	}
}

static cs_error_t
events_take(void)
{
	(void) poll(&(struct pollfd) { .fd = channel.fd, .events = POLLIN }, 1, PAUSE_MS);
	return cpg_dispatch(channel.cpg, CS_DISPATCH_ALL);
}

/* Other tools get their answers meanwhile. */
void
channel_pause(void)
{
	const uint64_t end_ns = clock_now_ns() + PAUSE_MS * MS_NS;

	while (clock_now_ns() < end_ns)
		if (channel.cpg == 0 || events_take() != CS_OK)
			clock_sleep(PAUSE_MS * MS_NS);
}

/* Returns when the awaited members have answered or left, or the time is over. */
static cs_error_t
question_ask(const struct operator_head *head, const struct iovec *data, uint64_t wait_ns)
{
	cs_error_t error;

	channel.question = *head;
	channel.answer.type = 0;
	channel.delivered = false;
	channel.limit_ns = clock_now_ns() + MAX(wait_ns, SILENCE_NS);
	if (getrandom(&channel.question.ticket, sizeof head->ticket, 0) < 0)
		return CS_ERR_NO_RESOURCES;
	while ((error = operator_send(channel.cpg, &channel.question, data->iov_base,
	    data->iov_len)) == CS_ERR_TRY_AGAIN && clock_now_ns() < channel.limit_ns)
		channel_pause();
	while (error == CS_OK && (!channel.delivered || channel.awaited_count > 0)
	    && clock_now_ns() < channel.limit_ns)
		error = events_take();
	channel.question.ticket++;	/* Late answers change nothing. */
	return error == CS_OK && !channel.delivered ? CS_ERR_TIMEOUT : error;
}

static struct cpg_name
name_make(const char *prefix, const struct group *group)
{
	struct cpg_name name = { .length = (uint32_t) (PREFIX_BYTES + strlen(group->name)) };

	memcpy(mempcpy(name.value, prefix, PREFIX_BYTES), group->name, strlen(group->name));
	return name;
}

/* Connects anew, and joins the channel of the group unless that is NULL. */
static cs_error_t
channel_open(struct group *group)
{
	cpg_model_v1_data_t model = {
		.model = CPG_MODEL_V1, .cpg_deliver_fn = on_message, .cpg_confchg_fn = on_members,
		.flags = CPG_MODEL_V1_ALLOW_BYPASS | (options.observes ? CPG_MODEL_V1_OBSERVE : 0),
	};
	cs_error_t error;

	patience_begin(PROGRAM);
	(void) cpg_finalize(channel.cpg);
	PATIENCE_RETRY(error, cpg_model_initialize(&channel.cpg, CPG_MODEL_V1,
	    (cpg_model_data_t *) &model, nullptr));
	if (error != CS_OK)
		channel.cpg = 0;
	if (error == CS_OK)
		error = cpg_fd_get(channel.cpg, &channel.fd);
	if (error == CS_OK)
		error = cpg_local_get(channel.cpg, &local_nodeid);
	if (error == CS_OK && group != nullptr) {
		const struct cpg_name name = name_make(OPERATOR_GROUP_PREFIX, group);

		PATIENCE_RETRY(error, cpg_join(channel.cpg, &name));
		if (error == CS_ERR_ACCESS)
			fail("This user may only see the status of \"%s\". This command needs "
			    "root, or that name under \"replicas\" in uidgid of corosync.conf.",
			    group->name);
	}
	patience_end();
	channel.group = group;
	return error;
}

void
channel_close(void)
{
	(void) cpg_finalize(channel.cpg);
	channel.cpg = 0;
}

cs_error_t
channel_ask(const struct member *member, struct operator_head *head, struct iovec *data)
{
	cs_error_t error;

	head->replica = member->id;
	head->error = (uint64_t) geteuid() + 1;
	head->origin = member->says[REPORT_ORIGIN];
	channel.awaited[0] = (struct cpg_address) { .nodeid = member->nodeid, .pid = member->pid };
	channel.awaited_count = member_is_here(member->nodeid, member->pid);
	error = question_ask(head, data, options.timeout_ns);
	/* While this tool stood still, the pieces for other ones may have filled its backlog. */
	if (error == CS_ERR_LIBRARY && head->type == OPERATOR_READ) {
		channel_require(channel_open(channel.group));
		return CS_ERR_TRY_AGAIN;
	}
	channel_require(error);
	/* The last piece of a backup may have had its effect. */
	if (channel.answer.type == 0 && channel.awaited_count == 0 && head->type == OPERATOR_WRITE)
		return CS_ERR_INTERRUPT;
	if (channel.answer.type == 0)
		fail("The replica on node %" PRIu32 " %s.", member->nodeid,
		    channel.awaited_count > 0 ? "does not answer" : "has left");
	*head = channel.answer;
	*data = (struct iovec) { channel.data, channel.len };
	return (cs_error_t) head->error;
}

static bool
member_is_listed(const struct member *member, const struct cpg_address *list, int count)
{
	for (int i = 0; i < count; i++)
		if (list[i].nodeid == member->nodeid && list[i].pid == member->pid)
			return true;
	return false;
}

static bool
has_answered(const struct group *group, const struct cpg_address *entry)
{
	MEMBERS_FOREACH(member, group)
		if (member_is_listed(member, entry, 1))
			return true;
	return false;
}

/* Processes in containers can have equal pids, and each group then gives them other substitutes.
 * So a replica that is not in the list gets an entry of its node that has no answer.  One that is
 * not READY may have left the group, and must not hide a frozen process. */
static void
substitute_match(const struct group *group, const struct member *member, struct cpg_address *list,
    int count)
{
	for (int i = 0; i < count && !member_is_listed(member, list, count); i++) {
		const bool fits = list[i].nodeid == member->nodeid
		    && !has_answered(group, &list[i]);
		const bool may_be_frozen = member_is_here(list[i].nodeid, list[i].pid);

		if (fits && (member_is_ready(member) || !may_be_frozen))
			list[i].pid = member->pid;
	}
}

static cs_error_t
silent_members_add(struct group *group)
{
	struct cpg_name name = name_make(REPLICA_GROUP_PREFIX, group);
	struct cpg_address list[CPG_MEMBERS_MAX];
	int count = CPG_MEMBERS_MAX;
	cs_error_t error;

	patience_begin(PROGRAM);
	PATIENCE_RETRY(error, cpg_membership_get(channel.cpg, &name, list, &count));
	patience_end();
	count = error == CS_OK ? MIN(count, CPG_MEMBERS_MAX) : 0;
	MEMBERS_FOREACH(member, group)
		substitute_match(group, member, list, count);
	for (int i = 0; i < count; i++) {
		struct member *member = group_add(group, list[i].nodeid, list[i].pid);

		if (member != nullptr)
			(void) snprintf(member->reason, sizeof member->reason, "%s",
			    member_is_here(member->nodeid, member->pid)
			    ? "The process does not answer. It may be frozen."
			    : "The process cannot be asked. It is starting, or is not a replica.");
	}
	return error;
}

cs_error_t
channel_survey(struct group *group)
{
	cs_error_t error = channel.group == group ? CS_OK : channel_open(group);

	group->voters_term = group->count = group->voter_count = 0;
	if (error == CS_OK)
		error = question_ask(&(struct operator_head) { .type = OPERATOR_STATUS },
		    &(struct iovec) {}, MIN(options.timeout_ns, PATIENCE_SECONDS * SEC_NS));
	if (error == CS_OK)
		error = silent_members_add(group);
	if (error != CS_OK)
		channel.group = nullptr;
	return error;
}

struct group *
channel_groups(size_t *ret_count)
{
	struct cpg_iteration_description_t entry = {};
	cpg_iteration_handle_t iteration;
	struct group *groups = nullptr;
	size_t count = 0;
	cs_error_t error;

	channel_require(channel_open(nullptr));
	patience_begin(PROGRAM);
	PATIENCE_RETRY(error,
	    cpg_iteration_initialize(channel.cpg, CPG_ITERATION_NAME_ONLY, nullptr,
	    &iteration));
	while (error == CS_OK && (error = cpg_iteration_next(iteration, &entry)) == CS_OK) {
		char name[sizeof groups->name] = "";
		struct group *more;
		size_t i = 0;

		if (entry.group.length <= PREFIX_BYTES
		    || (memcmp(entry.group.value, OPERATOR_GROUP_PREFIX, PREFIX_BYTES) != 0
		    && memcmp(entry.group.value, REPLICA_GROUP_PREFIX, PREFIX_BYTES) != 0))
			continue;
		memcpy(name, entry.group.value + PREFIX_BYTES, entry.group.length - PREFIX_BYTES);
		while (i < count && strcmp(groups[i].name, name) != 0)
			i++;
		if (i < count)
			continue;
		more = reallocarray(groups, count + 1, sizeof *groups);
		if (more == nullptr)
			fail("There is not enough memory.");
		groups = more;
		memcpy(groups[count++].name, name, sizeof name);
	}
	channel_require(error == CS_ERR_NO_SECTIONS ? CS_OK : error);
	(void) cpg_iteration_finalize(iteration);
	patience_end();
	*ret_count = count;
	return groups;
}
