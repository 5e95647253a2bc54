/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A replica answers the requests of corosync-replicatool.
 */
#include <inttypes.h>
#include <stdio.h>

#include "lib/replica/core/operator.h"
#include "lib/replica/core/parts.h"

#define USER_TEXT_BYTES	sizeof "user 18446744073709551615"

static cs_error_t
status_answer(struct answers *answers, const struct core *core)
{
	const struct replica_status *status = &core->status;
	const struct voters *voters = &core->electorate.set[NEW];
	const uint64_t report[REPORT_WORDS] = {
		[REPORT_STATE] = status->state, [REPORT_ORIGIN] = core->origin,
		[REPORT_LEADING] = status->leader_until_ns != 0,
		[REPORT_LEADER] = status->leader_nodeid, [REPORT_TERM] = status->term,
		[REPORT_COUNT] = status->count, [REPORT_CONFIGURED] = core->count,
		[REPORT_VOTES] = core->view.votes && !core->stopped,
		[REPORT_APPLIED] = core->applied - core->applying,
		[REPORT_COMMITTED] = core->commit, [REPORT_LOGGED] = core->log.end,
		[REPORT_FAILED] = status->failed, [REPORT_VERSION] = core->settings.version,
		[REPORT_LOWEST_VERSION] = status->lowest_version,
		[REPORT_ON_DISK] = core->settings.durable, [REPORT_DURABLE] = status->durable,
		[REPORT_SKIPPED] = core->skipped, [REPORT_DISPUTED] = core->check.disputed,
		[REPORT_WARNS] = status_warns(core), [REPORT_SYNCED] = core->disk.synced_end,
		[REPORT_LOST] = core->origin != 0 ? core->start == REPLICA_START_LOST
		    : core->awaits_lost && core->round.open,
		[REPORT_DOUBT] = core->doubt, [REPORT_USER] = answers->user + 1,
		[REPORT_SETTLED] = !core->stopped && core->view.synced && core->view.settled
		    && !core->electorate.founding && core->backup.data == nullptr,
		[REPORT_HOLDS] = core->holds,
		[REPORT_RIVALLED] = core->awaits_choice && !core->stopped,
		[REPORT_SNAPSHOT_HANGS] = core->offer.in_callback
		    && (core->health.hangs & HEALTH_PROGRAM_HANGS) != 0,
		[REPORT_MEMBERS_SERIAL] = core->members_serial,
		[REPORT_NO_BACKUP] = core->backup.data == nullptr && !core->backup_is_used,
		[REPORT_LAGGING] = core->backlog.lag.lasts,
		[REPORT_BEHIND] = core->backlog.behind.lasts,
		[REPORT_NODES] = core->each_node ? most(voters->size, voters->weighted_nodes) : 0,
		[REPORT_BY_NODES] = voters_count_by_nodes(voters),
		[REPORT_OUTVOTED] = core->is_outvoted,
		[REPORT_NEEDS_FORCE] = core->awaits_force && !core->stopped,
		[REPORT_KEPT_FULL] = core->disk.kept_is_full && core->origin != 0,
	};
	/* Closed replicas are no voters, so the node list may know better who is missing. */
	const bool by_list = core->node_count == status->count && voters->count < status->count;
	const uint32_t count = by_list ? core->node_count : voters->count;
	uint8_t *const start = (uint8_t *) answers->data;
	uint8_t *at = wire_put(start, report, sizeof report);

	for (uint32_t i = 0; i < count; i++) {
		const uint64_t nodeid = by_list ? core->nodes[i] : voters->voter[i].nodeid;

		at = wire_put(at, &nodeid, sizeof nodeid);
	}
	at = mempcpy(at, status->reason, strlen(status->reason));
	answers->len = (size_t) (at - start);
	answers->head.total = REPORT_WORDS;
	answers->head.offset = count;
	answers->head.serial = core->log_term;
	return CS_OK;
}

static cs_error_t
failed_answer(struct answers *answers, const struct core *core)
{
	const uint64_t position = answers->head.position;
	const struct entry *entry;

	if (position != core->status.failed || position <= core->log.base
	    || position > core->log.end)
		return CS_ERR_NOT_EXIST;
	entry = log_at(&core->log, position - 1);
	answers->len = wire_data_bytes(entry->head.len);
	memcpy(answers->data, entry->data, answers->len);
	return CS_OK;
}

static cs_error_t
restart_answer(struct core *core, bool chooses, bool forces)
{
	if (core->view.active && core->status.state != REPLICA_WAITING)
		return CS_ERR_EXIST;
	(chooses ? core_choose : core_restart)(core);
	core->restart_is_forced = forces;
	return CS_OK;
}

static cs_error_t
read_answer(struct answers *answers, struct core *core, uint64_t now_ns)
{
	struct operator_head *head = &answers->head;
	const cs_error_t error = head->offset > 0 ? CS_OK
	    : core_loan_begin(core, answers->tool, head->position, now_ns);
	const struct snapshot *snapshot = core_loan_use(core, answers->tool, now_ns);
	const uint64_t room = least(head->total != 0 ? head->total : NEVER, OPERATOR_PIECE_BYTES);

	head->total = error == CS_ERR_BUSY;
	if (snapshot == nullptr && head->offset == 0)
		return error == CS_ERR_FAILED_OPERATION ? error : CS_ERR_TRY_AGAIN;
	if (snapshot == nullptr || head->offset > snapshot->total)
		return CS_ERR_NOT_EXIST;
	head->position = snapshot->index;
	head->serial = snapshot->serial;
	head->total = snapshot->total;
	answers->len = (size_t) least(head->total - head->offset, room);
	memcpy(answers->data, snapshot->data + head->offset, answers->len);
	if (head->offset + answers->len == head->total)
		core_loan_end(core, answers->tool);
	return CS_OK;
}

/* Of two tools that restore at once, the later one wins. */
static cs_error_t
write_answer(struct answers *answers, struct core *core, const void *data, size_t len)
{
	const struct operator_head *head = &answers->head;
	struct snapshot *upload = &answers->upload;
	cs_error_t error;

	if (head->offset == 0) {
		snapshot_drop(core, upload);
		*upload = (struct snapshot) { .serial = head->serial, .total = head->total };
		if (head->total < SIZE_MAX / 2)
			upload->data = core->settings.snapshot_alloc((size_t) head->total);
		if (upload->data == nullptr)
			return CS_ERR_NO_MEMORY;
	}
	if (upload->data == nullptr || head->serial != upload->serial
	    || head->offset != upload->filled
	    || len > upload->total - upload->filled)
		return CS_ERR_BUSY;
	memcpy(upload->data + upload->filled, data, len);
	upload->filled += len;
	if (upload->filled < upload->total)
		return CS_OK;
	/* The tool has found no command, but it has asked other members. */
	if (head->position != 0 && head->position != core->members_serial) {
		snapshot_drop(core, upload);
		return CS_ERR_NOT_EXIST;
	}
	error = core_replace(core, upload->data, (size_t) upload->total);
	upload->data = nullptr;
	if (error == CS_OK)
		core->backup_spares = head->position != 0;
	return error;
}

static cs_error_t
question_answer(struct answers *answers, struct core *core, const void *data, size_t len,
    uint64_t now_ns)
{
	const struct operator_head *head = &answers->head;

	if (head->type == OPERATOR_STATUS)
		return status_answer(answers, core);
	if (head->origin != core->origin)
		return CS_ERR_NOT_EXIST;
	if (core->stopped && !(core->holds && head->type == OPERATOR_READ))
		return CS_ERR_FAILED_OPERATION;
	switch (head->type) {
	case OPERATOR_FAILED:
		return failed_answer(answers, core);
	case OPERATOR_SKIP:
		return core_skip(core, head->position - 1);
	case OPERATOR_RESTART:
		return restart_answer(core, head->position != 0, head->serial == 1);
	case OPERATOR_READ:
		return read_answer(answers, core, now_ns);
	case OPERATOR_WRITE:
		return write_answer(answers, core, data, len);
	default:	/* tidy: open set */
		return CS_ERR_NOT_SUPPORTED;
	}
}

bool
order_read(struct operator_head *head, const void *message, size_t len)
{
	if (!operator_head_read(head, message, len))
		return false;
	if (head->type == OPERATOR_WRITE)
		return head->offset + (len - sizeof *head) == head->total;
	return head->type == OPERATOR_SKIP || head->type == OPERATOR_RESTART;
}

void
order_note(const struct core *core, uint32_t nodeid, uint32_t pid, const void *message, size_t len)
{
	char user[USER_TEXT_BYTES] = "an unknown user";
	struct operator_head head;

	if (!order_read(&head, message, len) || core->stopped)
		return;
	if (head.error != 0)
		(void) snprintf(user, sizeof user, "user %" PRIu64, head.error - 1);
	core_note(core, "Process %u of %s on node %u has requested a %s. This replica is at "
	    "position %"
	    PRIu64 " of the history %016" PRIx64 ".", pid, user, nodeid,
	    head.type == OPERATOR_SKIP ? "skip" : head.type == OPERATOR_RESTART ? "restart"
	    : "restore", core->commit, core->origin);
}

bool
answer_make(struct answers *answers, struct core *core, const void *message, size_t len,
    uint64_t now_ns)
{
	struct operator_head *head = &answers->head;

	if (!operator_head_read(head, message, len) || head->type == OPERATOR_ANSWER
	    || (head->type != OPERATOR_STATUS && head->replica != answers->id))
		return false;
	answers->len = 0;
	head->error = question_answer(answers, core, (const uint8_t *) message + sizeof *head,
	    len - sizeof *head, now_ns);
	head->type = OPERATOR_ANSWER;
	head->replica = answers->id;
	return true;
}
