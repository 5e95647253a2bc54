/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The sam engine: it shows the processes of this node that libsam supervises as the keys
 * resources.process.PID.*, where PID is the supervisor, and tells the supervisors whether there is
 * quorum, and how long they should wait for an answer.  Before the node leaves the ring, it ends
 * quorum for them and waits for their processes.  It has no state on the ring.
 */
#include <errno.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <syslog.h>

#include <corosync/engine/engine.h>
#include <corosync/ipc/sam_wire.h>
#include <corosync/sam.h>

#include <corosync/util/escape.h>

#define PREFIX		"resources.process."
#define TIMEOUT_PREFIX	"runtime.patience."
#define KEPT_MAX	64u		/* failed processes whose keys stay */

struct supervisor {
	LIST_ENTRY(supervisor) link;
	struct cs_conn *conn;
	uint32_t pid;			/* 0: before its first record, and after its end */
	struct sam_wire_process process;
};

struct sam {
	struct cs_host *host;
	const struct cs_host_ops *ops;
	const struct cs_store_ops *store;
	LIST_HEAD(, supervisor) supervisors;
	uint64_t track_id;
	bool quorum_known;		/* the ring was synchronised since the start */
	bool quorate;
	bool leaving;			/* the daemon is ending, so there is no quorum for them */
	uint32_t kept[KEPT_MAX];	/* process ids; 0: free */
	size_t kept_next;		/* the oldest one */
};

/* --- keys --- */

static const char *const key_names[] = {
	"name", "pid", "instance", "restarts", "recovery", "policy", "poll_period", "last_updated",
	"failure", "state",
};

static void
key_set(const struct sam *sam, uint32_t pid, const char *name, uint32_t type, const void *data,
    size_t len)
{
	const struct cs_value value = { .type = type, .data = data, .len = len };
	char key[CS_STORE_KEY_MAX + 1];

	(void) snprintf(key, sizeof key, PREFIX "%u.%s", pid, name);
	/* If memory is short, the key is missing or outdated, and supervision goes on. */
	(void) sam->store->set(sam->host, nullptr, key, &value);
}

static void
text_set(const struct sam *sam, uint32_t pid, const char *name, const char *text)
{
	key_set(sam, pid, name, CS_VALUE_STRING, text, strlen(text));
}

static void
number_set(const struct sam *sam, uint32_t pid, const char *name, uint32_t number)
{
	key_set(sam, pid, name, CS_VALUE_UINT32, &number, sizeof number);
}

static const char *
state_text(uint32_t state)
{
	static const char *const text[] = {
		[SAM_STATE_STOPPED] = "stopped", [SAM_STATE_RUNNING] = "running",
		[SAM_STATE_WAITING] = "waiting for quorum", [SAM_STATE_FAILED] = "failed",
	};

	return state < sizeof text / sizeof text[0] ? text[state] : "unknown";
}

/* The state is set last, so that a program that tracks it finds the other keys up to date. */
static void
keys_set(const struct sam *sam, const struct supervisor *supervisor)
{
	const struct sam_wire_process *process = &supervisor->process;
	const char *recovery = (process->policy & SAM_RECOVERY_POLICY_RESTART) != 0
	    ? "restart" : "quit";
	const uint32_t pid = supervisor->pid;
	char policy[32];

	text_set(sam, pid, "name", process->name);
	number_set(sam, pid, "pid", process->pid);
	number_set(sam, pid, "instance", process->instance);
	number_set(sam, pid, "restarts", process->restarts);
	/* Programs compare this one with the two words, so the flags have a key of their own. */
	text_set(sam, pid, "recovery", recovery);
	(void) snprintf(policy, sizeof policy, "%s%s%s", recovery,
	    (process->policy & SAM_RECOVERY_POLICY_QUORUM) != 0 ? " quorum" : "",
	    (process->policy & SAM_RECOVERY_POLICY_CMAP) != 0 ? " cmap" : "");
	text_set(sam, pid, "policy", policy);
	key_set(sam, pid, "poll_period", CS_VALUE_UINT64, &process->interval_ms,
	    sizeof process->interval_ms);
	if (process->checked_ns != 0)
		key_set(sam, pid, "last_updated", CS_VALUE_UINT64, &process->checked_ns,
		    sizeof process->checked_ns);
	if (process->failure[0] != '\0')
		text_set(sam, pid, "failure", process->failure);
	text_set(sam, pid, "state", state_text(process->state));
}

static void
keys_remove(const struct sam *sam, uint32_t pid)
{
	char key[CS_STORE_KEY_MAX + 1];

	for (size_t i = 0; i < sizeof key_names / sizeof key_names[0]; i++) {
		(void) snprintf(key, sizeof key, PREFIX "%u.%s", pid, key_names[i]);
		(void) sam->store->remove(sam->host, nullptr, key);
	}
}

/* The keys of a failed process stay until so many others have failed, or its id is used again. */
static void
keys_keep(struct sam *sam, uint32_t pid)
{
	uint32_t *oldest = &sam->kept[sam->kept_next];

	if (*oldest != 0)
		keys_remove(sam, *oldest);
	*oldest = pid;
	sam->kept_next = (sam->kept_next + 1) % KEPT_MAX;
}

static void
keys_begin(struct sam *sam, uint32_t pid)
{
	for (size_t i = 0; i < KEPT_MAX; i++)
		if (sam->kept[i] == pid)
			sam->kept[i] = 0;
	keys_remove(sam, pid);
}

/* The keys of the process stay only after a failure. */
static void
keys_end(struct sam *sam, struct supervisor *supervisor)
{
	const struct sam_wire_process *process = &supervisor->process;

	if (supervisor->pid != 0 && process->state == SAM_STATE_FAILED
	    && (process->policy & SAM_RECOVERY_POLICY_CMAP) != 0)
		keys_keep(sam, supervisor->pid);
	else if (supervisor->pid != 0)
		keys_remove(sam, supervisor->pid);
	supervisor->pid = 0;
}

/* --- supervisors --- */

static int
sam_conn_open(void *instance, struct cs_conn *conn)
{
	struct sam *sam = instance;
	struct supervisor *supervisor = calloc(1, sizeof *supervisor);

	if (supervisor == nullptr)
		return -ENOMEM;
	supervisor->conn = conn;
	LIST_INSERT_HEAD(&sam->supervisors, supervisor, link);
	sam->ops->conn_private_set(conn, supervisor);
	return 0;
}

static void
failure_log(const struct sam *sam, const struct supervisor *supervisor)
{
	const struct sam_wire_process *process = &supervisor->process;
	char name[TEXT_ESCAPED_MAX(SAM_WIRE_TEXT_BYTES)];
	char failure[TEXT_ESCAPED_MAX(SAM_WIRE_TEXT_BYTES)];

	(void) text_escape(TEXT_LINE, process->name, strlen(process->name), name, sizeof name);
	(void) text_escape(TEXT_LINE, process->failure, strlen(process->failure), failure,
	    sizeof failure);
	sam->ops->log(sam->host, LOG_WARNING, "Process %s, supervised by pid %u, has failed in "
	    "instance %u: %s", name, supervisor->pid, process->instance, failure);
}

static void
sam_conn_close(void *instance, struct cs_conn *conn)
{
	struct sam *sam = instance;
	struct supervisor *supervisor = sam->ops->conn_private(conn);
	struct sam_wire_process *process = &supervisor->process;

	if (supervisor->pid != 0 && !sam->leaving) {
		process->state = SAM_STATE_FAILED;
		(void) snprintf(process->failure, sizeof process->failure,
		    "the supervisor was killed");
		failure_log(sam, supervisor);
		keys_set(sam, supervisor);
	}
	keys_end(sam, supervisor);
	LIST_REMOVE(supervisor, link);
	sam->ops->conn_private_set(conn, nullptr);
	free(supervisor);
}

static void
number_get(const struct sam *sam, const char *key, void *number, size_t size)
{
	struct cs_value value;

	if (sam->store->get(sam->host, key, &value) == 0 && value.len == size)
		memcpy(number, value.data, size);
}

/* runtime.config.totem.silence_timeout would stay too long for a while after patience has ended. */
static uint32_t
timeout_get(const struct sam *sam)
{
	uint64_t until = 0;
	uint32_t ms = 0;

	number_get(sam, CS_KEY_PATIENCE_UNTIL, &until, sizeof until);
	number_get(sam, until != 0 ? CS_KEY_PATIENCE_LONG : CS_KEY_PATIENCE_USUAL, &ms, sizeof ms);
	return ms;
}

static void
quorum_tell(const struct sam *sam, const struct supervisor *supervisor)
{
	struct sam_wire_quorum quorum = {
		.quorate = sam->quorate && !sam->leaving, .timeout_ms = timeout_get(sam),
	};
	const struct iovec iov = { .iov_base = &quorum, .iov_len = sizeof quorum };

	if (sam->quorum_known && supervisor->pid != 0)
		(void) sam->ops->event(sam->host, supervisor->conn, SAM_EVENT_QUORUM, &iov, 1);
}

static void
quorum_tell_all(const struct sam *sam)
{
	const struct supervisor *supervisor;

	LIST_FOREACH(supervisor, &sam->supervisors, link)
		quorum_tell(sam, supervisor);
}

static void
ping_answer(const struct sam *sam, const struct supervisor *supervisor)
{
	struct sam_wire_pong pong = { .confirmed = sam->ops->quorum(sam->host)->quorate };
	const struct iovec iov = { .iov_base = &pong, .iov_len = sizeof pong };

	(void) sam->ops->event(sam->host, supervisor->conn, SAM_EVENT_PONG, &iov, 1);
}

static void
shown_tell(const struct sam *sam, const struct supervisor *supervisor, uint32_t question)
{
	struct sam_wire_shown shown = { .question = question };
	const struct iovec iov = { .iov_base = &shown, .iov_len = sizeof shown };

	if (question != 0)
		(void) sam->ops->event(sam->host, supervisor->conn, SAM_EVENT_SHOWN, &iov, 1);
}

/* Returns -EBADMSG for a supervisor without a process id, because its keys would stay for ever. */
static int
process_take(struct sam *sam, struct supervisor *supervisor, const struct cs_request *record)
{
	const bool had_failed = supervisor->process.state == SAM_STATE_FAILED;
	const bool is_new = supervisor->pid == 0;
	const pid_t pid = sam->ops->conn_pid(supervisor->conn);

	memcpy(&supervisor->process, record->data, sizeof supervisor->process);
	supervisor->process.name[SAM_WIRE_TEXT_BYTES - 1] = '\0';
	supervisor->process.failure[SAM_WIRE_TEXT_BYTES - 1] = '\0';
	if (is_new) {
		/* The kernel reports no process id for a process of another container. */
		supervisor->pid = pid > 0 ? (uint32_t) pid : supervisor->process.supervisor;
		if (supervisor->pid == 0)
			return -EBADMSG;
		keys_begin(sam, supervisor->pid);
	}
	keys_set(sam, supervisor);
	if (supervisor->process.state == SAM_STATE_FAILED && !had_failed)
		failure_log(sam, supervisor);
	shown_tell(sam, supervisor, supervisor->process.question);
	if (is_new)
		quorum_tell(sam, supervisor);
	return 0;
}

static void
end_take(struct sam *sam, struct supervisor *supervisor, const struct cs_request *record)
{
	struct sam_wire_end end;

	memcpy(&end, record->data, sizeof end);
	if (end.failed == 0)
		supervisor->process.state = SAM_STATE_STOPPED;
	keys_end(sam, supervisor);
	shown_tell(sam, supervisor, end.question);
}

static int
sam_conn_data(void *instance, struct cs_conn *conn, const struct cs_request *record)
{
	struct sam *sam = instance;
	struct supervisor *supervisor = sam->ops->conn_private(conn);

	if (record->function == SAM_RECORD_PROCESS && record->len >= sizeof supervisor->process)
		return process_take(sam, supervisor, record);
	if (record->function == SAM_RECORD_PING) {
		ping_answer(sam, supervisor);
		return 0;
	}
	if (record->function != SAM_RECORD_END || record->len < sizeof(struct sam_wire_end))
		return -EBADMSG;
	end_take(sam, supervisor, record);
	return 0;
}

static void
sam_request(void *instance, struct cs_conn *conn, const struct cs_request *)
{
	const struct { uint32_t error, zero; } reply = { .error = CS_ERR_NOT_SUPPORTED };
	struct sam *sam = instance;

	sam->ops->reply(sam->host, conn, &reply, sizeof reply);
}

static void
sam_quorum(void *instance, const struct cs_quorum *quorum)
{
	struct sam *sam = instance;

	if (sam->quorum_known && sam->quorate == quorum->quorate)
		return;
	sam->quorum_known = true;
	sam->quorate = quorum->quorate;
	quorum_tell_all(sam);
}

static void
sam_timeout_changed(void *instance, const struct cs_store_change *)
{
	quorum_tell_all(instance);
}

/* A process that has got its warning signal has the state "failed" until it has ended. */
static bool
works_on_quorum(const struct supervisor *supervisor)
{
	const struct sam_wire_process *process = &supervisor->process;

	return supervisor->pid != 0 && process->pid != 0
	    && (process->policy & SAM_RECOVERY_POLICY_QUORUM) != 0
	    && (process->state == SAM_STATE_RUNNING || process->state == SAM_STATE_FAILED);
}

/* The other nodes continue as soon as this one leaves, so its processes should end first. */
static int
sam_leave(void *instance)
{
	struct sam *sam = instance;
	const struct supervisor *supervisor;

	if (!sam->leaving) {
		sam->leaving = true;
		quorum_tell_all(sam);
	}
	LIST_FOREACH(supervisor, &sam->supervisors, link)
		if (works_on_quorum(supervisor))
			return -EINPROGRESS;
	return 0;
}

/* --- the engine --- */

static int
sam_init(struct cs_host *host, void **ret_instance)
{
	struct sam *sam = calloc(1, sizeof *sam);
	int r;

	if (sam == nullptr)
		return -ENOMEM;
	sam->host = host;
	sam->ops = cs_host_ops(host);
	sam->store = sam->ops->store(host);
	r = sam->store->track(host, TIMEOUT_PREFIX, CS_STORE_ALL_EVENTS | CS_STORE_PREFIX,
	    &sam->track_id);
	if (r < 0) {
		free(sam);
		return r;
	}
	LIST_INIT(&sam->supervisors);
	/* If the daemon runs already, quorum() is only called at the next change. */
	sam->quorum_known = sam->ops->is_active(host);
	sam->quorate = sam->ops->quorum(host)->quorate;
	*ret_instance = sam;
	return 0;
}

static void
sam_exit(void *instance)
{
	struct sam *sam = instance;

	for (size_t i = 0; i < KEPT_MAX; i++)
		if (sam->kept[i] != 0)
			keys_remove(sam, sam->kept[i]);
	(void) sam->store->untrack(sam->host, sam->track_id);
	free(sam);
}

static void
sam_deliver(void *instance, uint32_t, uint64_t, const void *, size_t)
{
	(void) instance;		/* this engine multicasts nothing */
}

static void
sam_confchg(void *, const struct cs_configuration *)
{
}

__attribute__((visibility("default"))) extern const struct cs_engine cs_engine_descriptor;
const struct cs_engine cs_engine_descriptor = {
	.abi = CS_ENGINE_ABI_5,
	.service_id = 0x101,
	.version = 1,
	.name = "sam",
	.description = "corosync simple availability manager",
	.subsystem = "SAM",
	.init = sam_init,
	.exit = sam_exit,
	.conn_open = sam_conn_open,
	.conn_close = sam_conn_close,
	.request = sam_request,
	.conn_data = sam_conn_data,
	.deliver = sam_deliver,
	.confchg = sam_confchg,
	.size = sizeof(struct cs_engine),
	.flags = CS_ENGINE_ALWAYS | CS_ENGINE_LOCAL,
	.changed = sam_timeout_changed,
	.quorum = sam_quorum,
	.leave = sam_leave,
};
