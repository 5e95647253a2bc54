/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The episode in which a command crashes the programs.  The operator records its skip in one
 * directory after the other, among the faults of faults.c.  In some seeds one program is immune.
 */
#include "lib/replica/core/suspect.h"
#include "lib/replica/disk/suspect_files.h"
#include "test/replica/mistakes.h"

#define PHASE_STEPS	300
#define PATH_MAX_FACTS	(1u << 16)

static struct crash {
	uint64_t place, id;		/* of the command; the id is 0 until a program gets it */
	struct wire_suspect suspect;
	const struct process *immune;
	struct object applied;		/* the latest state that has the command */
	unsigned int recorded;		/* a bit for each directory that has got the record */
	bool is_skipped;
} crash;

static void
file_write(struct process *p, const char *file, bool syncs)
{
	const struct files *files = &p->disk.files;
	uint8_t bytes[SUSPECT_BYTES];

	(void) suspect_put(bytes, &crash.suspect);
	p->disk.calls_left = 0;
	if (files->write(files->context, file, 0, bytes, sizeof bytes) != 0 || !syncs)
		return;
	(void) files->sync(files->context, file);
	(void) files->sync(files->context, nullptr);
}

static bool
job_crashes(struct process *p)
{
	const struct job *job = &p->job;
	const struct command *command = job->data;

	if (job->kind != JOB_APPLY || command == nullptr)
		return false;
	if (crash.id == 0 && p->object.place + 1 == crash.place) {
		crash.id = command->id;
		crash.suspect = (struct wire_suspect) { p->core.origin, job->position,
		    suspect_sum(&job->entry->head, job->data) };
	}
	if (command->id != crash.id)
		return false;
	CHECKED("a program does not get a command whose skip it has recorded");
	require(p->core.recorded.position != job->position, "record: the program gets the command");
	if (p == crash.immune && crash.applied.place == 0) {
		episode.dropped = p->object;
		object_apply(&episode.dropped, crash.id);
		crash.applied = episode.dropped;
	}
	if (p == crash.immune)
		return false;
	trace(p, "The command crashes the program.");
	file_write(p, SUSPECT_CRASH_FILE, false);
	return true;
}

static void
record(struct process *p)
{
	program_end(p, "The operator stops the program, and records the skip.");
	file_write(p, SUSPECT_SKIP_FILE, true);
	crash.recorded |= 1u << p->node;
	episode.skipped = crash.suspect.position;
	skip_count++;
}

/* No sender has the id 0. */
static bool
has_dropped(const struct process *p)
{
	const struct log *log = &p->core.log;
	const uint64_t position = crash.suspect.position;

	return p->alive && log->base < position && position <= log->end
	    && log_at(log, position - 1)->head.sender == 0;
}

static void
crash_observe(void)
{
	const struct process *immune = crash.immune;
	const uint32_t record_count = (uint32_t) __builtin_popcount(crash.recorded);

	EACH(p)
		crash.is_skipped |= has_dropped(p);
	CHECKED("a recorded skip needs a majority");
	require(!crash.is_skipped || 2 * record_count > run.count,
	    "record: a minority has skipped a command");
	if (crash.applied.place != 0 && precedes(crash.applied, immune->object))
		crash.applied = immune->object;
}

static void
phase_run(uint64_t count, bool has_faults)
{
	for (; count > 0 && run.failure == nullptr; count--) {
		steps_run(1);
		crash_observe();
		if (has_faults && below(30) == 0)
			fault_make();
	}
}

/* The state of the immune program, without the command. */
static struct object
state_expected(void)
{
	static struct fact path[PATH_MAX_FACTS];
	struct object state = {};

	for (size_t count = path_write(path, crash.applied); count > 0; count--)
		if (path[count - 1].command.id != crash.id)
			object_apply(&state, path[count - 1].command.id);
	return state;
}

static void
skip_check(void)
{
	EACH(p) {
		if (!p->alive || p->acknowledged == 0 || !p->core.view.votes
		    || precedes(episode.dropped, p->object) || p->object.place < crash.place)
			continue;
		CHECKED("a recorded skip keeps the other commands");
		require(precedes(state_expected(), p->object), "record: further commands are gone");
	}
}

void
crash_episode(void)
{
	static const uint32_t whole[PROCESSES_MAX];
	const bool has_faults = below(4) != 0;
	const uint64_t first = below(run.count), majority = run.count / 2 + 1;

	crash = (struct crash) { .immune = below(2) == 0 ? &processes[first] : nullptr };
	EACH(p)
		crash.place = most(crash.place, p->object.place + 10);
	run.crashes = job_crashes;
	for (int i = 0; i < REPAIR_STEPS && crash.id == 0; i++)
		phase_run(1, false);
	for (uint64_t i = 1; i <= majority && crash.id != 0; i++) {
		phase_run(below(PHASE_STEPS), has_faults);
		record(&processes[(first + i) % run.count]);
	}
	phase_run(below(PHASE_STEPS), has_faults);
	network_set(whole);
	EACH(p)
		if (has_faults && p != crash.immune)
			record(p);
	phase_run(4 * PHASE_STEPS, false);
	skip_check();
	/* The others may take a snapshot from an immune program, which has the command then. */
	if (crash.immune == nullptr) {
		CHECKED("a recorded skip leads to working replicas");
		require(replicas_recover(REPAIR_STEPS), "record: the replicas do not go on");
	}
	run.crashes = nullptr;
	EACH(p) {
		if (p->alive && !suspect_waits(&p->core))
			continue;
		program_end(p, "The operator removes the record, and upgrades the program.");
		(void) p->disk.files.remove(p->disk.files.context, SUSPECT_SKIP_FILE);
		p->disk.calls_left = 0;
		(void) p->disk.files.sync(p->disk.files.context, nullptr);
	}
}
