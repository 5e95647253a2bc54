/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The inputs and outputs of the protocol.
 */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "lib/replica/core/parts.h"

#define TRIM_COUNT_MAX		16384	/* in one turn, so that no command waits for long */

void
core_init(struct core *core, const struct core_settings *settings)
{
	memset(core, 0, sizeof *core);
	core->settings = *settings;
	core->count = settings->count;
	core->promised = settings->first_term;
	core->lease.length_ns = settings->lease_ns;
	core->round.close_ns = core->requests.earliest_ns = NEVER;
	core->why_absent = "The replica is connecting to the daemon.";
	core->run_id = settings->id;
	status_explain(core, &(struct verdict) { .lacks = LACKS_ANSWERS });
	STAILQ_INIT(&core->requests.open);
	STAILQ_INIT(&core->requests.ended);
}

void
core_free(struct core *core)
{
	struct request *request;

	round_forget(core, 0);
	requests_end(core, NEVER, true);
	while ((request = STAILQ_FIRST(&core->requests.ended)) != nullptr) {
		STAILQ_REMOVE_HEAD(&core->requests.ended, link);
		free(request);
	}
	log_reset(&core->log, 0);
	fetch_free(core);
	snapshot_drop(core, &core->restore);
	snapshot_drop(core, &core->backup);
	core_loan_end(core, LOANS_ALL);
	snapshot_drop(core, &core->offer.snapshot);
}

void
core_connected(struct core *core, uint32_t nodeid, uint32_t count, bool each_node)
{
	core->status.nodeid = nodeid;
	core->round_due |= core->member_count != 0 && count != core->count;
	core->count = count;
	core->each_node = each_node;
}

void
core_on_nodes(struct core *core, const uint32_t ids[], uint32_t count)
{
	assert(count <= REPLICA_COUNT_MAX);
	core->node_count = count;
	memcpy(core->nodes, ids, count * sizeof *ids);
}

void
core_on_access(struct core *core, bool is_denied)
{
	struct replica_status *status = &core->status;

	if (is_denied && status->nodeid == 0)
		requests_end(core, NEVER - 1, false);
	if (status->cause == REPLICA_CAUSE_NONE || status->cause == REPLICA_CAUSE_ACCESS)
		status->cause = is_denied ? REPLICA_CAUSE_ACCESS : REPLICA_CAUSE_NONE;
}

void
core_disconnected(struct core *core, const char *why, uint64_t now_ns)
{
	round_forget(core, now_ns);
	core->member_count = core->lease.leader_nodeid = 0;
	core->lease.until_ns = core->ready_ns = 0;
	core->whole = false;
	snapshot_drop(core, &core->backup);
	core->why_absent = why;
}

void
core_note(const struct core *core, const char *format, ...)
{
	char text[REASON_BYTES];
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(text, sizeof text, format, arguments);
	va_end(arguments);
	if (core->settings.note != nullptr)
		core->settings.note(core, text);
}

/* `cause` is REPLICA_CAUSE_NONE unless the replica holds its state. */
static void
service_end(struct core *core, replica_cause_t cause, const char *format, va_list arguments)
{
	if (core->stopped && !core->holds)
		return;
	(void) vsnprintf(core->status.reason, sizeof core->status.reason, format, arguments);
	core->stopped = core->status_changed = true;
	core->holds = cause != REPLICA_CAUSE_NONE;
	/* Many programs end when they see STOPPED, and then no directory would have the state. */
	core->status.state = cause == REPLICA_CAUSE_VANISHED ? REPLICA_WAITING : REPLICA_STOPPED;
	core->status.cause = cause;
	core->status.leader_until_ns = core->status.leader_nodeid = 0;
	requests_end(core, NEVER, true);
	core_note(core, "%s", core->status.reason);
}

void
core_stop(struct core *core, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	service_end(core, REPLICA_CAUSE_NONE, format, arguments);
	va_end(arguments);
}

void
core_fail(struct core *core, replica_cause_t cause, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	service_end(core, REPLICA_CAUSE_NONE, format, arguments);
	va_end(arguments);
	core->status.cause = cause;
}

void
core_hold(struct core *core, replica_cause_t cause, const char *format, ...)
{
	va_list arguments;

	if (core->stopped)
		return;
	va_start(arguments, format);
	service_end(core, cause, format, arguments);
	va_end(arguments);
	core->disk.snapshot_due = core->disk.replaced = false;
	core->offer.want_count = 0;
	core->check.state = CHECK_NONE;
}

void
core_hold_for_backup(struct core *core, replica_cause_t cause, const char *advice)
{
	char text[REASON_BYTES], options[sizeof " FILE --node 4294967295"];

	(void) snprintf(text, sizeof text, "%s", advice);
	(void) snprintf(options, sizeof options, " FILE --node %u", core->status.nodeid);
	if (!reason_command_add(text, "backup", core->settings.name, options))
		(void) reason_command_add(text, "backup", "", options);
	core_hold(core, cause, "%s", text);
}

void
core_members(struct core *core, uint32_t member_count, uint64_t now_ns)
{
	if (core->member_count == 0 && member_count > REPLICA_COUNT_MAX)
		core_stop(core, "The group has more than %u members.", REPLICA_COUNT_MAX);
	round_forget(core, now_ns);
	if (member_count < core->member_count)
		core->close.parted_ns = now_ns;
	promises_resume(core, now_ns);
	core->round.patient = false;
	core->member_count = member_count;
	core->members_serial++;
	core->round_due = true;
	/* The operator has looked at other members, and a new one may have a state. */
	snapshot_drop(core, &core->backup);
}

void
core_cluster(struct core *core, bool whole)
{
	if (whole && !core->whole && core->origin == 0 && !core->view.active)
		core->round_due = true;
	/* The reason for the wait depends on it. */
	if (whole != core->whole && core->round.refused)
		core->round.close_ns = 0;
	core->whole = whole;
}

void
core_restart(struct core *core)
{
	if (core->restart == RESTART_NONE)
		core->restart = RESTART_NEWEST;
	core->restart_serial = core->members_serial;
	core->round_due = true;
}

void
core_choose(struct core *core)
{
	core->restart = RESTART_OWN;
	core_restart(core);
}

void
core_restart_withdraw(struct core *core)
{
	if (core->restart == RESTART_NONE)
		return;
	core_note(core, "The request to restart has expired.");
	core->restart = RESTART_NONE;
	core->restart_is_forced = false;
	core->round_due = true;
}

cs_error_t
core_replace(struct core *core, void *data, size_t len)
{
	struct snapshot backup = { .data = data, .total = len, .filled = len,
	    .serial = core->run_id + ++core->offer.made_count };

	if (core->stopped || core->backup.data != nullptr || core->member_count == 0) {
		snapshot_drop(core, &backup);
		return core->stopped ? CS_ERR_FAILED_OPERATION : CS_ERR_TRY_AGAIN;
	}
	core->backup = backup;
	core->backup_ns = 0;
	core->backup_spares = core->backup_is_used = false;
	core->round_due = true;
	return CS_OK;
}

void
core_replace_withdraw(struct core *core)
{
	if (core->backup.data == nullptr)
		return;
	core->backup_ns = NEVER;
	core->round_due = true;
}

/* --- messages ------------------------------------------------------------------------------ */

static bool
entries_are_valid(struct reader reader)
{
	struct wire_entry entry;

	while (reader.left > 0)
		if (wire_entry_get(&reader, &entry) == nullptr)
			return false;
	return true;
}

/* The sender needs only a majority.  Those that follow it in the order of the nodes answer at once,
 * and a voter that has fallen behind is passed over.  With a slow disk that may be the sender. */
static bool
ack_is_needed(const struct core *core, const struct wire_head *head, uint32_t nodeid)
{
	const struct voters *voters = &core->view.electorate.set[NEW];
	const bool sender_counts = !core->settings.durable || head->ack >= core->view.last_ack;
	uint32_t weight = 0;

	for (uint32_t i = 0; i < voters->count; i++) {
		const struct voter *voter = &voters->voter[i];
		const bool comes_first = voter->seen[SEEN_ACK] >= core->view.last_ack
		    && (uint32_t) voter->nodeid - nodeid < core->status.nodeid - nodeid;

		if (voter->id == head->sender ? sender_counts : comes_first)
			weight += voter_weight(voters, voter);
	}
	return !voters_are_majority(voters, weight);
}

static void
commands_deliver(struct core *core, const struct wire_head *head, uint32_t nodeid,
    struct reader entries, uint64_t now_ns)
{
	struct view *view = &core->view;
	struct log *log = view->synced ? &core->log : &core->fetch.live;
	const bool own = head->sender == core->settings.id;
	const bool needed = !own && ack_is_needed(core, head, nodeid);

	if (own || needed)
		core->disk.rest_ns = 0;
	else if (core->settings.durable && core->disk.taken == core->log.end)
		core->disk.rest_ns = now_ns + LATE_ACK_NS;
	if (!log_read(log, entries))
		core_stop(core, "There is no memory for the commands of the other replicas.");
	if (log->bytes > core->settings.log_bytes_max)
		core_stop(core, "The %s is too slow: %zu MiB of commands wait for it.",
		    core->settings.durable && core->disk.taken < core->applied ? "disk" : "program",
		    log->bytes >> 20);
	core->offer.command_bytes += entries.left;
	view->flight_count -= own && view->flight_count > 0;
	if (!core->settings.durable)
		view->ack_ns = least(view->ack_ns, needed ? 0 : now_ns + LATE_ACK_NS);
	else if (!own)
		view->awaited_end = log->end;
}

static void
note_deliver(struct core *core, uint64_t sender, struct reader body, uint64_t now_ns)
{
	struct wire_note note;

	if (!wire_get(&body, &note, sizeof note))
		return;
	if (note.kind == NOTE_HEALTH)
		health_deliver(core, sender, note.value, now_ns);
	else if (note.kind == NOTE_PROGRESS)
		backlog_deliver(core, sender, &note);
	else
		check_deliver(core, sender, &note, now_ns);
}

/* False: the message is not valid. */
static bool
view_deliver(struct core *core, const struct wire_head *head, uint32_t nodeid, struct reader body,
    uint64_t now_ns)
{
	struct electorate *electorate = &core->view.electorate;
	struct transfer transfer;
	struct wire_beat beat;

	if (head->type == WIRE_COMMANDS) {
		if (!entries_are_valid(body))
			return false;
		commands_deliver(core, head, nodeid, body, now_ns);
	} else if (head->type == WIRE_BEAT) {
		if (!wire_get(&body, &beat, sizeof beat) || beat.lease_ns > LEASE_MS_MAX * MS_NS)
			return false;
		lease_deliver(core, head->sender, nodeid, &beat, now_ns);
	} else if (head->type == WIRE_ACK) {
		note_deliver(core, head->sender, body, now_ns);
	} else {
		if (!transfer_get(&body, head->type, &transfer)
		    || (head->type == WIRE_ENTRIES && !entries_are_valid(body)))
			return false;
		core->view.newcomers |= head->type == WIRE_WANT
		    && voters_find(&electorate->set[NEW], head->sender) == nullptr;
		if (transfer.to == core->settings.id && head->type == WIRE_WANT)
			offer_deliver(core, head->sender, &transfer, now_ns);
		else if (transfer.to == core->settings.id)
			fetch_deliver(core, head, nodeid, &transfer, body, now_ns);
		else if (head->type == WIRE_WANT)
			offer_asker_remove(core, head->sender);
		else if (head->sender == core->settings.id)
			offer_delivered(core, transfer.to);
		if (head->type != WIRE_WANT && body.left > PACE_BYTES_MIN)
			core->round.transfer_ns = now_ns + core->lease.length_ns;
	}
	if (core->stopped)
		return true;
	core->close.heard_ns = now_ns;
	if (head->sender == core->fetch.donor)
		core->fetch.heard_ns = now_ns;
	if (head->ack != 0) {
		electorate_note(electorate, head->sender, SEEN_ACK, head->ack);
		electorate_note(electorate, head->sender, SEEN_ECHO, head->echo);
		electorate_note(electorate, head->sender, SEEN_TIME, now_ns);
		offer_asker_remove(core, head->sender);
	}
	view_commit(core);
	return true;
}

static bool
message_is_preface(const struct wire_head *head, struct reader body)
{
	uint64_t kind;

	return head->type == WIRE_ACK && wire_get(&body, &kind, sizeof kind)
	    && kind == NOTE_PREFACE;
}

void
core_deliver(struct core *core, uint32_t nodeid, uint32_t pid, const void *message, size_t len,
    uint64_t now_ns)
{
	struct reader body = { message, len };
	struct wire_head head;
	bool valid = wire_get(&body, &head, sizeof head) && head.format == WIRE_FORMAT
	    && head.type >= WIRE_ROUND && head.type <= WIRE_REFUSE;

	if (core->stopped || core->member_count == 0)
		return;
	if (valid)
		round_late_notice(core, &head, now_ns);
	if (valid && (head.type <= WIRE_CLOSE || message_is_preface(&head, body)))
		valid = round_deliver(core, &head, nodeid, body, now_ns);
	else if (valid && core->view.active && head.term == core->round.term
	    && head.opener == core->round.opener)
		valid = view_deliver(core, &head, nodeid, body, now_ns);
	if (valid)
		return;
	core->status.stranger_messages++;
	core->status_changed |= core->status.stranger_nodeid != nodeid
	    || core->status.stranger_pid != pid;
	core->status.stranger_nodeid = nodeid;
	core->status.stranger_pid = pid;
}

static uint8_t *
view_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns)
{
	uint8_t *end = health_output(core, head, at);

	if (end == nullptr)
		end = backlog_output(core, head, at, now_ns, now_ns);
	if (end == nullptr)
		end = requests_output(core, head, at);
	if (end == nullptr)
		end = lease_output(core, head, at, now_ns);
	if (end == nullptr)
		end = fetch_output(core, head, at, now_ns);
	if (end == nullptr)
		end = check_output(core, head, at, now_ns);
	if (end == nullptr && core->view.synced && now_ns >= core->view.ack_ns) {
		head->type = WIRE_ACK;
		end = backlog_output(core, head, at, NEVER - 1, now_ns);
		end = end != nullptr ? end : at;
	}
	if (end == nullptr)
		end = offer_output(core, head, at, now_ns);
	if (end == nullptr)
		end = health_output(core, head, at);	/* An offer may have claimed the turn. */
	if (end != nullptr && core->view.synced) {
		head->ack = core->view.last_ack = durable_ack(core);
		head->echo = core->lease.echo;
		core->view.ack_ns = NEVER;
	}
	return end;
}

size_t
core_output(struct core *core, uint8_t *buffer, uint64_t now_ns)
{
	struct wire_head head = { .format = WIRE_FORMAT, .sender = core->settings.id,
	    .term = core->round.term, .opener = core->round.opener };
	const uint8_t *end;

	if (core->stopped || core->member_count == 0)
		return 0;
	end = round_output(core, &head, buffer + sizeof head, now_ns);
	if (end == nullptr && core->view.active)
		end = view_output(core, &head, buffer + sizeof head, now_ns);
	if (end == nullptr)
		return 0;
	(void) wire_put(buffer, &head, sizeof head);
	return (size_t) (end - buffer);
}

/* --- time ---------------------------------------------------------------------------------- */

/* In a dispute of digests, a replica that needs a snapshot may have to stop. */
static void
log_trim(struct core *core)
{
	const struct offer *offer = &core->offer;
	const size_t bytes_min = core->is_undecided ? core->settings.dispute_keep_bytes : 0;
	uint64_t end = least(core->applied - least(core->applying, core->applied),
	    core->log.base + TRIM_COUNT_MAX);

	if (core->settings.durable)
		end = least(end, core->disk.taken);
	if ((offer->state == OFFER_MAKING || offer->state == OFFER_MADE)
	    && core->log.bytes < core->settings.log_bytes_max / 2)
		end = least(end, offer->snapshot.index);
	if (core->backlog.ahead > 0 && core->log.bytes < core->settings.log_bytes_max / 2)
		end = least(end, core->backlog.passed);
	while (core->log.base < end && core->log.bytes >= bytes_min
	    && (core->log.bytes > core->settings.keep_bytes
	    || core->log.base < core->backlog.stale))
		log_drop_first(&core->log);
}

/* These hold whatever other members send. */
static void
invariants_assert(const struct core *core)
{
	const struct view *view = &core->view;

	assert(core->log.base <= core->applied && core->applied <= core->commit);
	assert(core->commit <= core->log.end);
	assert(!core->settings.durable
	    || (core->log.base <= core->disk.taken && core->disk.taken <= core->log.end));
	assert(core->failed == 0 || core->failed == core->applied + 1);
	assert(core->fetch.draft.data == nullptr || core->fetch.snapshot.data == nullptr);
	assert((core->restoring == RESTORE_DUE) == (core->restore.data != nullptr));
	assert(!view->active || (!core->round.open && core->round.term == core->promised));
	assert(!view->synced || (view->active && core->log_term == core->promised));
	assert(!view->synced || (core->origin == view->origin && view->start <= core->log.end));
	assert(!view->votes || view->synced);
	assert(!view->synced || core->lineage.run[core->lineage.count - 1].start == view->start
	    || core->lineage.count == 1);
	assert(core->lease.until_ns == 0 || core->lease.holder == core->settings.id);
	assert(core->lease.until_ns <= core->lease.given_ns);
}

uint64_t
core_tick(struct core *core, uint64_t now_ns)
{
	uint64_t next_ns;

	if (!core->stopped)
		skips_tick(core);
	if (core->holds) {
		core->status.applied = core->applied;
		core->health.look_ns = now_ns;
	}
	if (core->stopped)
		return least(close_tick(core, now_ns), core->holds ? offer_tick(core, now_ns)
		    : NEVER);
	invariants_assert(core);
	log_trim(core);
	view_tick(core);
	next_ns = backlog_tick(core, now_ns);
	next_ns = least(next_ns, least(round_tick(core, now_ns), lease_tick(core, now_ns)));
	next_ns = least(next_ns, least(fetch_tick(core, now_ns), offer_tick(core, now_ns)));
	next_ns = least(next_ns, least(close_tick(core, now_ns), check_tick(core, now_ns)));
	next_ns = least(next_ns, health_tick(core, now_ns));
	if (core->view.synced && core->view.ack_ns > now_ns)
		next_ns = least(next_ns, core->view.ack_ns);
	if (core->disk.rest_ns > now_ns)
		next_ns = least(next_ns, core->disk.rest_ns);
	return least(next_ns, status_tick(core, now_ns));
}
