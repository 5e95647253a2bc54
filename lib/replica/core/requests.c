/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The commands of this replica, from their submission to their outcome.  Each view gets those that
 * its log lacks, in their order.  So no log has a command twice.
 */
#include <stdlib.h>

#include "lib/replica/core/parts.h"

#define REQUESTS_BYTES_MAX	(32u << 20)
#define FLIGHT_COUNT		2u	/* more commands wait, and then travel together */
#define FLIGHT_COUNT_FULL	8u
#define REQUEST_LOOK_NS		UINT64_C(200)	/* for each one, between two looks for timeouts */

cs_error_t
core_submit(struct core *core, const void *data, uint64_t len, uint64_t deadline_ns, void *cookie)
{
	struct requests *requests = &core->requests;
	const size_t bytes = wire_data_bytes(len);
	struct request *request;

	if ((core->stopped && !core->holds) || core->failed != 0)
		return CS_ERR_FAILED_OPERATION;
	if (requests->bytes >= REQUESTS_BYTES_MAX)
		return CS_ERR_TRY_AGAIN;
	if (core->holds && deadline_ns == NEVER)
		deadline_ns = core->health.look_ns + core->settings.lease_ns;
	request = malloc(sizeof *request + bytes);
	if (request == nullptr)
		return CS_ERR_NO_MEMORY;
	*request = (struct request) { .head = { core->run_id, ++requests->seq, len },
	    .deadline_ns = deadline_ns, .cookie = cookie };
	if (bytes > 0)
		memcpy(request->data, data, bytes);
	STAILQ_INSERT_TAIL(&requests->open, request, link);
	if (requests->unsent == nullptr)
		requests->unsent = request;
	requests->bytes += sizeof *request + bytes;
	requests->earliest_ns = least(requests->earliest_ns, deadline_ns);
	return CS_OK;
}

size_t
requests_end(struct core *core, uint64_t now_ns, bool sent)
{
	struct requests *requests = &core->requests;
	struct request *request = STAILQ_FIRST(&requests->open), *next;
	size_t count = 0;

	STAILQ_INIT(&requests->open);
	requests->earliest_ns = NEVER;
	for (; request != nullptr; request = next) {
		next = STAILQ_NEXT(request, link);
		if (request->deadline_ns > now_ns && !(sent && request->sent)) {
			STAILQ_INSERT_TAIL(&requests->open, request, link);
			requests->earliest_ns = least(requests->earliest_ns, request->deadline_ns);
			count++;
			continue;
		}
		if (requests->unsent == request)
			requests->unsent = next;
		STAILQ_INSERT_TAIL(&requests->ended, request, link);
	}
	return count;
}

void
requests_rewind(struct core *core)
{
	struct request *request = STAILQ_FIRST(&core->requests.open);
	uint64_t seq = 0;

	for (uint64_t i = core->log.end; request != nullptr && seq == 0 && i > core->applied; i--)
		if (log_at(&core->log, i - 1)->head.sender == core->run_id)
			seq = log_at(&core->log, i - 1)->head.seq;
	while (request != nullptr && request->head.seq <= seq)
		request = STAILQ_NEXT(request, link);
	core->requests.unsent = request;
	backlog_begin(core);
}

/* Only voters send, so after its first acknowledgement a replacement counts in full. */
uint8_t *
requests_output(struct core *core, struct wire_head *head, uint8_t *at)
{
	struct view *view = &core->view;
	struct request *request = core->requests.unsent;
	const struct voters *voters = &view->electorate.set[NEW];
	const uint8_t *start = at;
	bool fits;

	if (!view->votes || view->electorate.founding || core->is_outvoted || request == nullptr
	    || !voters_are_majority(voters, voters_total(voters))
	    || view->flight_count >= (view->batch_was_full ? FLIGHT_COUNT_FULL : FLIGHT_COUNT)
	    || !backlog_admits(core, request))
		return nullptr;
	do {
		at = wire_entry_put(at, &request->head, request->data);
		request->sent = true;
		request = STAILQ_NEXT(request, link);
		fits = request == nullptr
		    || (size_t) (at - start) + wire_padded(request->head.len) < WIRE_BATCH_BYTES;
	} while (request != nullptr && fits && backlog_admits(core, request));
	core->requests.unsent = request;
	view->batch_was_full = !fits;
	view->flight_count++;
	head->type = WIRE_COMMANDS;
	return at;
}

/* --- what the program must do -------------------------------------------------------------- */

static void
request_finish(struct core *core, struct request_list *list, struct job *job)
{
	struct request *request = STAILQ_FIRST(list);

	STAILQ_REMOVE_HEAD(list, link);
	job->requested = true;
	job->cookie = request->cookie;
	job->outcome = job->kind == JOB_APPLY ? REPLICA_APPLIED
	    : request->sent ? REPLICA_UNKNOWN : REPLICA_NOT_APPLIED;
	core->requests.bytes -= sizeof *request + wire_data_bytes(request->head.len);
	free(request);
}

static void
job_apply(struct core *core, struct job *job)
{
	const struct request *request = STAILQ_FIRST(&core->requests.open);
	struct entry *entry = log_at(&core->log, core->applied++);

	entry->users++;
	core->applying++;
	job->kind = JOB_APPLY;
	job->entry = entry;
	job->position = core->applied;
	job->data = entry->head.len == WIRE_BARRIER ? nullptr : entry->data;
	job->len = wire_data_bytes(entry->head.len);
	if (request != nullptr && entry->head.sender == core->run_id
	    && entry->head.seq == request->head.seq)
		request_finish(core, &core->requests.open, job);
}

/* A committed command only waits for the program, so its outcome is known.  The caller of a
 * barrier needs no outcome, but an answer in time. */
static void
requests_spare(struct core *core)
{
	struct requests *requests = &core->requests;
	struct request *request = STAILQ_FIRST(&requests->open);
	uint64_t seq = 0;

	for (uint64_t i = most(requests->spared, core->applied); i < core->commit; i++)
		if (log_at(&core->log, i)->head.sender == core->run_id)
			seq = log_at(&core->log, i)->head.seq;
	requests->spared = core->commit;
	for (; request != nullptr && request->head.seq <= seq; request = STAILQ_NEXT(request, link))
		if (request->head.len != WIRE_BARRIER)
			request->deadline_ns = NEVER;
}

static bool
digest_is_due(const struct core *core)
{
	return core->check.state == CHECK_WANTED && core->check.index == core->applied;
}

/* A command that fails would leave half of its change in the snapshot that the store awaits. */
static bool
state_has_job(const struct core *core)
{
	if ((core->stopped && !core->holds) || core->disk.snapshot_due)
		return false;
	if (core->restoring == RESTORE_DUE)
		return !state_is_pinned(core);
	return core->offer.state == OFFER_WANTED
	    || (core->failed == 0 && core->restoring != RESTORE_OWN && !core->disk.replaced
	    && (core->applied < core->commit || digest_is_due(core)));
}

bool
core_has_job(const struct core *core)
{
	return core->status_changed || core->stall_changed || !STAILQ_EMPTY(&core->requests.ended)
	    || state_has_job(core);
}

void
core_changed_took(struct core *core, uint64_t took_ns, uint64_t now_ns)
{
	core->changed_again_ns = now_ns + took_ns;
}

/* A slow changed() delays commands, which changes the status again.  So the other jobs get as much
 * time as its last call took.  Only a stop and the loss of the lead cannot wait. */
static bool
changed_is_next(const struct core *core, uint64_t now_ns)
{
	const bool is_urgent = core->stopped || lease_notice_is_due(core);
	const bool yields = now_ns < core->changed_again_ns && state_has_job(core);

	return (core->status_changed || core->stall_changed) && (is_urgent || !yields);
}

bool
core_job(struct core *core, struct job *job, uint64_t now_ns)
{
	if (now_ns >= core->requests.earliest_ns) {
		uint64_t rest_ns;

		if (!core->stopped)
			requests_spare(core);
		rest_ns = requests_end(core, now_ns, false) * REQUEST_LOOK_NS;
		core->requests.earliest_ns = most(core->requests.earliest_ns, now_ns + rest_ns);
	}
	health_dispatched(core);
	if (!core_has_job(core))
		return false;
	*job = (struct job) { .kind = JOB_DONE };
	if (!STAILQ_EMPTY(&core->requests.ended)) {
		request_finish(core, &core->requests.ended, job);
	} else if (changed_is_next(core, now_ns)) {
		job->kind = JOB_CHANGED;
		core->status_changed = core->stall_changed = false;
		core->why_told = core->why;
		core->health.in_changed = true;
		lease_notice_begin(core);
	} else if (core->restoring == RESTORE_DUE) {
		job->kind = JOB_RESTORE;
		job->snapshot = core->restore;
		job->data = core->restore.data;
		job->len = (size_t) core->restore.total;
		core->restore.data = nullptr;
		core->restoring = RESTORE_RUNS;
		core->backlog.stale = core->backlog.aging = 0;
		core->backlog.stored_work_ns = core->backlog.work_ns;
		core->backlog.snapshot_work_ns = core->backlog.work_ns;
		backlog_snapshot_note(core, job->len, 0);
	} else if (core->offer.state == OFFER_WANTED) {
		job->kind = JOB_SNAPSHOT;
		core->offer.state = OFFER_MAKING;
		core->offer.snapshot.index = core->applied;
		core->offer.snapshot.failed = core->failed != 0;
		core->offer.begun_ns = now_ns;
		core->backlog.snapshot_work_ns = core->backlog.work_ns;
	} else if (digest_is_due(core)) {
		job->kind = JOB_DIGEST;
		core->check.state = CHECK_MAKING;
	} else {
		job_apply(core, job);
	}
	return true;
}

/* The jobs behind a failed command have not run.  A snapshot that has come meanwhile mends it. */
void
core_job_end(struct core *core, struct job *job, bool failed)
{
	core->lease.busy_ns = 0;
	core->health.in_changed &= job->kind != JOB_CHANGED;
	health_dispatched(core);
	if (job->kind == JOB_APPLY) {
		assert(core->applying > 0);
		core->applying--;
		entry_put(job->entry);
		if (failed && core->failed == 0 && core->restoring == RESTORE_NONE) {
			core->failed = job->position;
			core->applied = job->position - 1;
			core->disk.serial++;
			requests_end(core, NEVER, true);
		}
	} else if (job->kind == JOB_RESTORE) {
		snapshot_drop(core, &job->snapshot);
		if (core->restoring == RESTORE_RUNS)
			core->restoring = RESTORE_NONE;
		if (failed)
			core_stop(core, "The callback restore has failed.");
	} else if (job->kind == JOB_CHANGED && !failed) {
		lease_notice_end(core);
	} else if (job->kind == JOB_SNAPSHOT && failed) {
		core->offer.state = OFFER_NONE;
		core->offer.outdated = false;
	} else if (job->kind == JOB_DIGEST && core->check.state == CHECK_MAKING) {
		core->check.state = CHECK_NONE;
	}
}
