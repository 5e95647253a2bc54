/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The thread that answers corosync-replicatool.  It has a connection of its own, so a replica that
 * has stopped can still tell why.  A frozen daemon may hold it up beyond the end of the replica.
 */
#include <poll.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <unistd.h>

#include "lib/client/descriptors.h"
#include "lib/replica/core/operator.h"
#include "lib/replica/driver/instance.h"
#include "lib/replica/driver/shell.h"

#define RECONNECT_MS	100
#define RESEND_MS	2
#define ALL_TOOLS	{ .nodeid = UINT32_MAX, .pid = UINT32_MAX }	/* LOANS_ALL */

struct operator {
	pthread_mutex_t lock;		/* for `replica`; it is taken before the lock of that */
	struct replica *replica;	/* NULL: it has ended */
	int stop_fd;
	struct cpg_name group;
	struct cpg_address uploader, restarter;	/* their orders end when these tools leave */
	struct answers answers;
};

static __thread struct operator *current;

/* Returns NULL, or the replica with both locks. */
static struct replica *
replica_hold(struct operator *operator)
{
	(void) pthread_mutex_lock(&operator->lock);
	if (operator->replica == nullptr) {
		(void) pthread_mutex_unlock(&operator->lock);
		return nullptr;
	}
	(void) pthread_mutex_lock(&operator->replica->lock);
	return operator->replica;
}

static void
replica_release(struct operator *operator)
{
	(void) pthread_mutex_unlock(&operator->replica->lock);
	(void) pthread_mutex_unlock(&operator->lock);
}

/* False: the replica has ended. */
static bool
operator_wait(const struct operator *operator, int fd, int timeout_ms)
{
	struct pollfd fds[] = { { operator->stop_fd, POLLIN, 0 }, { fd, POLLIN, 0 } };

	(void) poll(fds, 2, timeout_ms);
	return fds[0].revents == 0;
}

static void
upload_drop(struct snapshot *upload)
{
	if (upload->data != nullptr)
		snapshot_free(upload->data, (size_t) upload->total);
	upload->data = nullptr;
}

static uint64_t
tool_number(const struct cpg_address *tool)
{
	return (uint64_t) tool->nodeid << 32 | tool->pid;
}

/* The node 0 stands for no tool. */
static bool
tool_is_among(const struct cpg_address *tool, const struct cpg_address *list, size_t count)
{
	for (size_t i = 0; i < count && tool->nodeid != 0; i++)
		if (list[i].nodeid == tool->nodeid && list[i].pid == tool->pid)
			return true;
	return false;
}

/* A process that was frozen finds an order before it finds the departure of its tool. */
static bool
tool_has_left(cpg_handle_t cpg, const struct cpg_address *tool)
{
	struct cpg_address list[CPG_MEMBERS_MAX];
	int count = CPG_MEMBERS_MAX;

	return cpg_membership_get(cpg, &current->group, list, &count) == CS_OK
	    && !tool_is_among(tool, list, (size_t) count);
}

static void
on_message(cpg_handle_t cpg, const struct cpg_name *, uint32_t nodeid, uint32_t pid,
    void *message, size_t len)
{
	struct answers *answers = &current->answers;
	const struct cpg_address tool = { .nodeid = nodeid, .pid = pid };
	const uint64_t serial = answers->upload.serial;
	struct operator_head order = {};
	struct replica *replica;
	bool answered;

	if (order_read(&order, message, len) && order.replica == answers->id
	    && tool_has_left(cpg, &tool))
		return;
	if ((replica = replica_hold(current)) == nullptr)
		return;
	shell_settle(replica);
	answers->user = geteuid();
	answers->tool = tool_number(&tool);
	order_note(&replica->core, nodeid, pid, message, len);
	answered = answer_make(answers, &replica->core, message, len, shell_now_ns(replica));
	shell_settle(replica);
	replica_release(current);
	if (answers->upload.serial != serial)
		current->uploader = tool;
	if (answered && order.type == OPERATOR_RESTART && answers->head.error == CS_OK)
		current->restarter = tool;
	while (answered && operator_send(cpg, &answers->head, answers->data, answers->len)
	    == CS_ERR_TRY_AGAIN && operator_wait(current, -1, RESEND_MS))
		continue;
}

/* The tool has given its answer, so nobody expects its order to act any more. */
static void
orders_withdraw(struct operator *operator, const struct cpg_address *left, size_t left_count)
{
	struct replica *replica = replica_hold(operator);

	if (replica == nullptr)
		return;
	if (tool_is_among(&operator->restarter, left, left_count)) {
		operator->restarter = (struct cpg_address) {};
		core_restart_withdraw(&replica->core);
	}
	if (tool_is_among(&operator->uploader, left, left_count))
		core_replace_withdraw(&replica->core);
	for (size_t i = 0; i < left_count; i++)
		core_loan_end(&replica->core, tool_number(&left[i]));
	shell_settle(replica);
	replica_release(operator);
}

static void
on_members(cpg_handle_t cpg, const struct cpg_name *group, const struct cpg_address *members,
    size_t count, const struct cpg_address *left, size_t left_count,
    const struct cpg_address *joined, size_t joined_count)
{
	(void) cpg, (void) group, (void) members, (void) count, (void) joined, (void) joined_count;
	orders_withdraw(current, left, left_count);
	if (tool_is_among(&current->uploader, left, left_count))
		upload_drop(&current->answers.upload);
}

/* The replica comes first, in case that the daemon has few places left for clients. */
static bool
operator_may_connect(struct operator *operator)
{
	const struct replica *replica = replica_hold(operator);
	const bool may = replica != nullptr && (replica->connected || replica->core.stopped);

	if (replica != nullptr)
		replica_release(operator);
	return may;
}

static void
operator_serve(struct operator *operator)
{
	cpg_model_v1_data_t model = {
		.model = CPG_MODEL_V1, .cpg_deliver_fn = on_message, .cpg_confchg_fn = on_members,
		.flags = CPG_MODEL_V1_ALLOW_BYPASS,
	};
	cpg_handle_t cpg;
	int fd;

	if (!operator_may_connect(operator)
	    || cpg_model_initialize(&cpg, CPG_MODEL_V1, (cpg_model_data_t *) &model, nullptr)
	    != CS_OK)
		return;
	if (cpg_fd_get(cpg, &fd) == CS_OK && cpg_join(cpg, &operator->group) == CS_OK)
		while (operator_wait(operator, fd, -1)
		    && cpg_dispatch(cpg, CS_DISPATCH_ALL) == CS_OK)
			continue;
	(void) cpg_finalize(cpg);
	/* Without the connection, the departure of a tool would go unnoticed. */
	orders_withdraw(operator, (struct cpg_address[]) { operator->restarter,
	    operator->uploader, ALL_TOOLS }, 3);
	upload_drop(&operator->answers.upload);
}

static void
operator_free(struct operator *operator)
{
	if (operator->stop_fd >= 0)
		(void) close(operator->stop_fd);
	(void) pthread_mutex_destroy(&operator->lock);
	free(operator);
}

static void *
operator_run(void *argument)
{
	current = argument;
	for (int pause_ms = 1; operator_wait(current, -1, pause_ms);
	    pause_ms += pause_ms < RECONNECT_MS)
		operator_serve(current);
	operator_free(current);
	return nullptr;
}

struct operator *
operator_start(struct replica *replica)
{
	struct operator *operator = calloc(1, sizeof *operator);

	if (operator == nullptr)
		return nullptr;
	(void) pthread_mutex_init(&operator->lock, nullptr);
	operator->replica = replica;
	operator->group = replica->group;
	memcpy(operator->group.value, OPERATOR_GROUP_PREFIX, sizeof OPERATOR_GROUP_PREFIX - 1);
	operator->stop_fd = descriptor_lift(eventfd(0, EFD_CLOEXEC));
	if (operator->stop_fd >= 0 && getrandom(&operator->answers.id, sizeof(uint64_t), 0) > 0
	    && instance_thread_start(operator_run, operator))
		return operator;
	operator_free(operator);
	return nullptr;
}

void
operator_stop(struct operator *operator)
{
	if (operator == nullptr)
		return;
	(void) pthread_mutex_lock(&operator->lock);
	operator->replica = nullptr;
	(void) pthread_mutex_unlock(&operator->lock);
	(void) eventfd_write(operator->stop_fd, 1);
}
