/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Bounds the time that commands wait for the programs.  Each voter tells how far it has applied the
 * log, and a sender keeps only as many commands ahead of a majority as that has lately applied.
 */
#include "lib/replica/core/parts.h"

#define RECENT_NS	(200 * MS_NS)	/* a window has the commands of twice this time */
#define FLOOR_NS	(100 * MS_NS)	/* of work that all idle senders may add at once */
#define FLOOR_MAX	16u
#define COMMIT_NS	(250 * MS_NS)
#define TELL_NS		(50 * MS_NS)
#define LAG_NS		RECENT_NS	/* behind the committed commands */
#define BEHIND_NS	SEC_NS		/* behind a majority */
#define LASTS_NS	(2 * SEC_NS)	/* nothing shorter is reported */
#define REPLAY_NS	(3 * SEC_NS)
#define SNAPSHOT_BYTE_NS	10	/* to write, send or restore it */
#define SNAPSHOT_SHARE	4		/* a replay may take as long as so many snapshots */

/* Adds to the count, and returns what it has gained in about RECENT_NS. */
static uint64_t
recent_add(struct recent *recent, uint64_t count, uint64_t now_ns)
{
	if (now_ns >= recent->end_ns)
		*recent = (struct recent) { .end_ns = now_ns + RECENT_NS,
		    .before = now_ns < recent->end_ns + RECENT_NS ? recent->count : 0 };
	recent->count += count;
	return most(recent->count, recent->before);
}

static uint64_t
own_position(const struct core *core)
{
	return core->applied - least(core->applying, core->applied);
}

/* A voter that has failed, hangs or is in snapshot() would stop all senders.  It counts as being as
 * quick as this replica, as does one that has not reported yet.  A silent one does not count. */
static uint64_t
majority_position(struct core *core)
{
	struct voters *voters = &core->view.electorate.set[NEW];
	const uint64_t own = 1 + own_position(core);
	const uint64_t stands = HEALTH_FAILED | HEALTH_PROGRAM_HANGS | HEALTH_IN_SNAPSHOT;

	for (struct voter *v = voters->voter; v < voters->voter + voters->count; v++) {
		const bool tells = v->seen[SEEN_TOLD] != 0 && v->id != core->settings.id
		    && (v->health & stands) == 0;

		v->seen[SEEN_APPLIED] = tells ? v->seen[SEEN_TOLD] : least(v->seen[SEEN_ACK], own);
		if (tells && core->health.look_ns > v->seen[SEEN_TIME] + core->lease.length_ns)
			v->seen[SEEN_APPLIED] = 0;
	}
	return least(most(electorate_reached(&core->view.electorate, SEEN_APPLIED), 1) - 1,
	    core->commit);
}

/* --- the sender ---------------------------------------------------------------------------- */

static uint64_t
own_count(const struct core *core, uint64_t from, uint64_t end)
{
	uint64_t count = 0;

	for (uint64_t i = from; i < end; i++)
		count += log_at(&core->log, i)->head.sender == core->run_id
		    && log_at(&core->log, i)->head.len != WIRE_BARRIER;
	return count;
}

void
backlog_begin(struct core *core)
{
	struct backlog *backlog = &core->backlog;

	backlog->passed = most(least(backlog->passed, core->commit), core->log.base);
	backlog->ahead = own_count(core, backlog->passed, core->log.end);
	backlog->told = 0;
}

static void
window_move(struct core *core, uint64_t now_ns)
{
	struct backlog *backlog = &core->backlog;
	const uint64_t from = most(backlog->passed, core->log.base);
	uint64_t count;

	backlog->passed = most(from, backlog->ahead > 0 ? majority_position(core) : core->commit);
	count = backlog->ahead > 0 ? own_count(core, from, backlog->passed) : 0;
	/* The log has dropped entries that were not counted. */
	if (backlog->passed == core->log.end && core->view.flight_count == 0)
		count = backlog->ahead;
	backlog->ahead -= least(count, backlog->ahead);
	backlog->window = 2 * recent_add(&backlog->own, count, now_ns) + least(FLOOR_MAX,
	    1 + FLOOR_NS / most(backlog->command_ns * core->view.electorate.set[NEW].count, 1));
}

/* While the majority works off an older backlog, all senders together get half of its pace.  In a
 * lasting overload each command is sent just before its timeout, and needs time for its outcome. */
bool
backlog_admits(struct core *core, struct request *request)
{
	struct backlog *backlog = &core->backlog;
	const uint64_t price = 2 * (uint64_t) core->view.electorate.set[NEW].count;

	if (request->head.len == WIRE_BARRIER)
		return true;
	if (backlog->ahead >= backlog->window) {
		if (backlog->earned < price)
			return false;
		backlog->earned -= price;
	}
	backlog->ahead++;
	if (backlog->held_ns != 0)
		request->deadline_ns = most(request->deadline_ns, core->health.look_ns + COMMIT_NS);
	return true;
}

void
backlog_deliver(struct core *core, uint64_t sender, const struct wire_note *note)
{
	struct backlog *backlog = &core->backlog;
	const bool is_full = core->view.synced && backlog->ahead >= backlog->window;
	const uint64_t before = is_full ? majority_position(core) : 0;

	electorate_note(&core->view.electorate, sender, SEEN_TOLD, note->value);
	backlog->earned = !is_full ? 0 : least(backlog->earned + least(note->check,
	    most(majority_position(core), before) - before), 2 * backlog->window
	    * core->view.electorate.set[NEW].count);
}

/* --- the program --------------------------------------------------------------------------- */

static uint64_t
replay_limit_ns(const struct backlog *backlog)
{
	return most(REPLAY_NS, SNAPSHOT_SHARE * backlog->snapshot_ns);
}

/* A replica that returns gets a snapshot instead of the entries before `stale`. */
void
core_worked(struct core *core, uint64_t command_count, uint64_t took_ns)
{
	struct backlog *backlog = &core->backlog;

	if (command_count == 0)
		return;
	backlog->command_ns = (7 * backlog->command_ns + took_ns / command_count) / 8;
	backlog->untold_count += command_count;
	backlog->work_ns += took_ns;
	if (backlog->work_ns - backlog->aging_work_ns < replay_limit_ns(backlog) / 2)
		return;
	backlog->stale = backlog->aging;
	backlog->aging = core->applied;
	backlog->aging_work_ns = backlog->work_ns;
}

void
backlog_snapshot_note(struct core *core, size_t bytes, uint64_t took_ns)
{
	core->backlog.snapshot_ns = took_ns + (uint64_t) bytes * SNAPSHOT_BYTE_NS;
}

bool
backlog_replay_is_long(struct core *core, uint64_t snapshot_index)
{
	struct backlog *backlog = &core->backlog;

	if (snapshot_index != backlog->stored_index)
		backlog->stored_work_ns = backlog->snapshot_work_ns;
	backlog->stored_index = snapshot_index;
	return core->applied > snapshot_index
	    && backlog->work_ns - backlog->stored_work_ns > replay_limit_ns(backlog);
}

/* A sender whose window still grows waits for the note, so that one goes at once. */
static uint64_t
note_time(const struct core *core)
{
	const struct backlog *backlog = &core->backlog;
	const bool is_burst = own_position(core) == core->commit
	    && backlog->untold_count >= most(FLOOR_MAX, backlog->told_count / 2) / 2;

	if (!core->view.votes || backlog->told > own_position(core))
		return NEVER;
	return backlog->told == 0 || is_burst ? 0 : backlog->told_ns + TELL_NS;
}

uint8_t *
backlog_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t due_ns,
    uint64_t now_ns)
{
	struct backlog *backlog = &core->backlog;
	const struct wire_note note = { NOTE_PROGRESS, backlog->untold_count,
	    1 + own_position(core) };

	if (note_time(core) > due_ns)
		return nullptr;
	backlog->told = note.value;
	backlog->told_ns = now_ns;
	backlog->told_count = recent_add(&backlog->all, backlog->untold_count, now_ns);
	backlog->untold_count = 0;
	head->type = WIRE_ACK;
	return wire_put(at, &note, sizeof note);
}

/* Measures again and again how long the program takes to get where `target` has been. */
static void
lag_watch(const struct core *core, struct lag *lag, uint64_t target, uint64_t limit_ns,
    uint64_t now_ns)
{
	if (own_position(core) >= target || core->failed != 0) {
		*lag = (struct lag) {};
		return;
	}
	if (own_position(core) >= lag->index) {
		if (lag->index == 0 || now_ns - lag->mark_ns < limit_ns >> lag->lasts)
			lag->since_ns = now_ns;
		lag->index = target;
		lag->mark_ns = now_ns;
	}
	lag->lasts = core->health.look_ns >= most(lag->since_ns, core->health.awake_ns) + LASTS_NS;
}

/* After a round, the others have yet to tell their positions. */
uint64_t
backlog_tick(struct core *core, uint64_t now_ns)
{
	struct backlog *backlog = &core->backlog;
	const bool is_told = core->view.synced && now_ns >= core->health.view_ns + RECENT_NS;
	uint64_t majority = backlog->behind.index != 0 ? core->commit : 0;

	if (core->view.synced)
		window_move(core, now_ns);
	if (core->requests.unsent == nullptr || core->status.state != REPLICA_READY)
		backlog->held_ns = 0;
	else if (backlog->held_ns == 0 && backlog->ahead >= backlog->window)
		backlog->held_ns = now_ns;
	backlog->holds_back = backlog->held_ns != 0 && now_ns >= backlog->held_ns + LASTS_NS;
	if (is_told && own_position(core) < core->commit) {
		majority = majority_position(core);
		/* When a quick replica has left, this one is no nearer to where a majority was. */
		majority = backlog->reached = least(most(backlog->reached, majority), core->commit);
	}
	lag_watch(core, &backlog->lag, core->commit, LAG_NS, now_ns);
	lag_watch(core, &backlog->behind, majority, BEHIND_NS, now_ns);
	backlog->yields = backlog->behind.lasts;
	backlog->declines = backlog->yields && core->lease.until_ns <= now_ns;
	return note_time(core) > now_ns ? note_time(core) : NEVER;
}
