/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Guards the two groups of each replica.  A client sends and receives only as a member, so the join
 * is the place to check its user.  It stays a member when the right is withdrawn.
 *
 * Any client can observe the replicas.  They answer only members of their group "replctl:", on
 * whatever node they run.  So the daemon enters the observer there, and passes on only this:
 *
 *   from it   a question for the status, or the answer that it is no replica
 *   to it     questions for the status, and the answers to its own last question
 *
 * The daemon writes each message of an observer anew, and takes only the type and the ticket from
 * it.  Tickets are random, so an observer cannot name that of a backup.
 */
#include <errno.h>
#include <syslog.h>

#include <corosync/ipc/operator_wire.h>
#include <corosync/replica.h>
#include <corosync/util/hash.h>
#include <corosync/util/units.h>
#include "exec/base/replica_names.h"
#include "exec/engines/cpg/cpg_engine.h"

#define PREFIX_BYTES		(sizeof REPLICA_GROUP_PREFIX - 1)
#define REFUSAL_PAUSE_NS	(60 * SEC_NS)
#define WORD_BYTES		sizeof(uint64_t)
#define STATUS_BYTES_MAX	8192u		/* of an answer, with room for later words */
#define HIDDEN_REASON		"Only users who may run this replica see the reason."

static_assert(sizeof OPERATOR_GROUP_PREFIX == sizeof REPLICA_GROUP_PREFIX);
static_assert(REPLICA_NAME_BYTES_MAX == REPLICA_NAME_MAX);
static_assert(PREFIX_BYTES + REPLICA_NAME_MAX == CPG_NAME_BYTES_MAX);

static bool
name_begins(const struct cpg_group_name *name, const char *prefix)
{
	return name->len >= PREFIX_BYTES && memcmp(name->value, prefix, PREFIX_BYTES) == 0;
}

static bool
client_may_run(const struct cpg_engine *engine, const struct cpg_client *client,
    const struct cpg_group_name *name)
{
	return engine->ops->conn_may_run(engine->host, client->conn, name->value + PREFIX_BYTES,
	    name->len - PREFIX_BYTES);
}

/* A refused replica tries again many times a second.  While the table is full, further names get no
 * line, so that no user can fill the log. */
static void
refusal_log(struct cpg_engine *engine, const struct cpg_client *client,
    const struct cpg_group_name *name)
{
	const unsigned int uid = engine->ops->conn_uid(client->conn);
	const uint8_t *replica = (const uint8_t *) name->value + PREFIX_BYTES;
	const size_t len = name->len - PREFIX_BYTES;
	const uint64_t key = hash_bytes(replica, len) + uid;
	struct limiter *limiter = limiter_find(engine->refusals, CPG_REFUSALS_MAX, key);
	char text[REPLICA_TEXT_BYTES];

	if (!limiter_due(limiter, engine->ops->now_ns(engine->host), REFUSAL_PAUSE_NS))
		return;
	limiter->key = key;
	engine->ops->log(engine->host, LOG_WARNING, "Process %d may not use a replica.  To allow "
	    "it, add a section uidgid with the lines 'uid: %u' and 'replicas: %s', and reload.  "
	    "For a dynamic user, name its group with 'gid' instead.",
	    (int) engine->ops->conn_pid(client->conn), uid, replica_name_text(replica, len, text));
}

bool
cpg_replica_observes(const struct cpg_client *client, const struct cpg_group_name *name)
{
	return (client->flags & CPG_WIRE_OBSERVE) != 0 && name_begins(name, OPERATOR_GROUP_PREFIX);
}

bool
cpg_replica_admit(struct cpg_engine *engine, const struct cpg_client *client,
    const struct cpg_group_name *name)
{
	if (!name_begins(name, REPLICA_GROUP_PREFIX) && !name_begins(name, OPERATOR_GROUP_PREFIX))
		return true;
	if (cpg_replica_observes(client, name) || client_may_run(engine, client, name))
		return true;
	refusal_log(engine, client, name);
	return false;
}

int
cpg_observer_send(struct cpg_engine *engine, struct cpg_local *local,
    const struct cpg_message *message)
{
	struct operator_head given, head = { .format = OPERATOR_FORMAT };
	int r;

	if (message->type != CPG_MESSAGE_MCAST || message->payload_len != sizeof given
	    || !operator_head_read(&given, message->payload, sizeof given))
		return -EBADMSG;
	/* The client can still write to the record, so only the copy may be read. */
	__atomic_signal_fence(__ATOMIC_SEQ_CST);
	if (given.type != OPERATOR_STATUS && given.type != OPERATOR_ANSWER)
		return -EBADMSG;
	head.type = given.type;
	head.ticket = given.ticket;
	head.error = given.type == OPERATOR_ANSWER ? CS_ERR_NOT_EXIST : 0;
	operator_words_copy(&head, &head, sizeof head);
	r = cpg_send(engine, message, &head, sizeof head);
	if (r == 0 && given.type == OPERATOR_STATUS) {
		local->has_asked = true;
		local->ticket = given.ticket;
	}
	return r;
}

/* A program can give its own reason when it stops the replica or warns.  That may be the text of an
 * exception, which can quote a command or the state. */
static bool
reason_may_quote(const uint64_t report[REPORT_WORDS])
{
	return report[REPORT_STATE] >= REPLICA_STOPPED || report[REPORT_WARNS] != 0;
}

/* Returns the new length of the answer, which has room for the replacement behind `len`. */
static size_t
reason_hide(const struct operator_head *head, uint8_t *answer, size_t len)
{
	const size_t word_count = (len - sizeof *head) / WORD_BYTES;
	uint64_t report[REPORT_WORDS] = {};
	size_t reason_at;

	if (head->total == 0 || head->total > word_count || head->offset > word_count - head->total)
		return sizeof *head;
	operator_words_copy(report, answer + sizeof *head,
	    (head->total < REPORT_WORDS ? (size_t) head->total : REPORT_WORDS) * WORD_BYTES);
	if (!reason_may_quote(report))
		return len;
	reason_at = sizeof *head + (size_t) (head->total + head->offset) * WORD_BYTES;
	memcpy(answer + reason_at, HIDDEN_REASON, sizeof HIDDEN_REASON - 1);
	return reason_at + sizeof HIDDEN_REASON - 1;
}

static bool
is_own_answer(const struct cpg_local *local, const struct operator_head *head)
{
	return head->type == OPERATOR_ANSWER && local->has_asked && head->ticket == local->ticket;
}

void
cpg_observer_deliver(struct cpg_engine *engine, const struct cpg_local *local,
    const struct iovec *iov, size_t iov_count)
{
	uint8_t message[STATUS_BYTES_MAX + sizeof HIDDEN_REASON];
	struct operator_head head;
	size_t len = 0;

	if (local->client == nullptr || ipc_iov_len(iov + 1, iov_count - 1) > STATUS_BYTES_MAX)
		return;
	for (size_t i = 1; i < iov_count; len += iov[i++].iov_len)
		if (iov[i].iov_len > 0)
			memcpy(message + len, iov[i].iov_base, iov[i].iov_len);
	if (!operator_head_read(&head, message, len))
		return;
	if (head.type == OPERATOR_STATUS)
		len = sizeof head;
	else if (!is_own_answer(local, &head))
		return;
	else if (!client_may_run(engine, local->client, &local->name))
		len = reason_hide(&head, message, len);
	(void) engine->ops->event(engine->host, local->client->conn, CPG_EVENT_DELIVER,
	    (struct iovec[]) { iov[0], ipc_iov(message, len) }, 2);
}
