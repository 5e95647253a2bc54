/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Notes which command was under way when the program ended without a crash.  A write before each
 * command would be slow, and would stop the program while its disk hangs.  So a note is written
 *
 *   - when apply() fails, throws an exception or calls exit(),
 *   - by another thread while apply() is slow, because a supervisor may kill the program, and
 *   - before each of the last commands of the log that a start has found.  This names a command
 *     that ends the program without any warning, such as by _exit(), when it does so again.
 */
#include <fcntl.h>
#include <unistd.h>

#include "lib/client/descriptors.h"
#include "lib/replica/disk/suspect_files.h"
#include "lib/replica/driver/shell.h"

#define SLOW_NS		(SEC_NS / 2)
#define SLOW_LOOK_NS	(50 * MS_NS)
#define REPLAY_COUNT	16384u		/* of the commands that get a note at a start */

static uint64_t
kept_position(const struct unfinished *unfinished)
{
	return __atomic_load_n(&unfinished->position, __ATOMIC_RELAXED);
}

/* The job stays valid while the caller has the lock. */
static const struct job *
running_job(const struct unfinished *unfinished)
{
	return __atomic_load_n(&unfinished->job, __ATOMIC_ACQUIRE);
}

static void
replay_close(struct unfinished *unfinished)
{
	if (unfinished->replay_fd >= 0)
		(void) close(unfinished->replay_fd);
	unfinished->replay_fd = -1;
}

void
unfinished_prepare(struct replica *replica)
{
	struct unfinished *unfinished = &replica->unfinished;
	struct directory directory;

	replay_close(unfinished);
	unfinished->replay_end = replica->core.log.end;
	unfinished->position = 0;
	/* The descriptors of the replica's own `directory` belong to the thread of the store. */
	if (directory_peek(&directory, replica->disk.directory.path) == 0) {
		const struct wire_suspect note = suspect_read(&directory.files,
		    SUSPECT_UNFINISHED_FILE);

		if (note.origin == replica->core.origin)
			unfinished->position = note.position;
	}
	directory_close(&directory);
}

/* The note of an earlier process stays until the program has passed its command. */
static bool
is_replayed(const struct unfinished *unfinished, const struct job *job)
{
	if (job->data == nullptr || kept_position(unfinished) != 0)
		return false;
	return job->position <= unfinished->replay_end
	    && job->position + REPLAY_COUNT > unfinished->replay_end;
}

static void
replay_write(struct replica *replica, const struct wire_suspect *suspect)
{
	struct unfinished *unfinished = &replica->unfinished;
	uint8_t note[SUSPECT_BYTES];

	if (unfinished->replay_fd < 0)
		unfinished->replay_fd = descriptor_lift(openat(replica->crash_fd,
		    SUSPECT_UNFINISHED_FILE, O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
	(void) suspect_put(note, suspect);
	if (pwrite(unfinished->replay_fd, note, sizeof note, 0) < 0)
		replay_close(unfinished);
}

void
unfinished_begin(struct replica *replica, const struct job *job)
{
	if (is_replayed(&replica->unfinished, job))
		replay_write(replica, &(struct wire_suspect) { replica->core.origin, job->position,
		    suspect_sum(&job->entry->head, job->data) });
	else if (job->data != nullptr)
		__atomic_store_n(&replica->unfinished.job, job, __ATOMIC_RELEASE);
}

static void
note_outdate(struct replica *replica, const struct job *job)
{
	struct unfinished *unfinished = &replica->unfinished;
	const uint64_t kept = kept_position(unfinished);
	const bool passes_note = kept != 0 && job->position >= kept;
	const bool ends_replay = job->position >= unfinished->replay_end;

	if (passes_note || (ends_replay && unfinished->replay_fd >= 0)) {
		replay_close(unfinished);
		(void) unlinkat(replica->crash_fd, SUSPECT_UNFINISHED_FILE, 0);
		__atomic_store_n(&unfinished->position, 0, __ATOMIC_RELAXED);
	} else if (is_replayed(unfinished, job)) {
		replay_write(replica, &(struct wire_suspect) {});
	}
	if (ends_replay)
		unfinished->replay_end = 0;
}

void
unfinished_end(struct replica *replica, const struct job *job, bool is_applied)
{
	if (is_applied)
		note_outdate(replica, job);
	else if (crash_note_write(replica, SUSPECT_UNFINISHED_FILE, job))
		__atomic_store_n(&replica->unfinished.position, job->position, __ATOMIC_RELAXED);
	__atomic_store_n(&replica->unfinished.job, nullptr, __ATOMIC_RELEASE);
}

static uint64_t
running_position(const struct unfinished *unfinished)
{
	const struct job *job = running_job(unfinished);

	return job != nullptr ? job->position : 0;
}

/* Keeps a note for as long as the job runs.  It gives up the lock while it uses the disk. */
static void
slow_note(struct replica *replica, const struct job *running)
{
	const struct job job = *running;

	job.entry->users++;
	(void) pthread_mutex_unlock(&replica->lock);
	(void) crash_note_write(replica, SUSPECT_UNFINISHED_FILE, &job);
	(void) pthread_mutex_lock(&replica->lock);
	entry_put(job.entry);
	while (running_position(&replica->unfinished) == job.position)
		shell_wait(replica, &replica->ended, SLOW_LOOK_NS);
	(void) pthread_mutex_unlock(&replica->lock);
	if (kept_position(&replica->unfinished) == 0)
		(void) unlinkat(replica->crash_fd, SUSPECT_UNFINISHED_FILE, 0);
	(void) pthread_mutex_lock(&replica->lock);
}

static void *
slow_run(void *argument)
{
	struct replica *replica = argument;
	const struct job *job;

	(void) pthread_mutex_lock(&replica->lock);
	job = running_job(&replica->unfinished);
	if (job != nullptr)
		slow_note(replica, job);
	replica->unfinished.thread_runs = false;
	(void) pthread_cond_broadcast(&replica->ended);
	(void) pthread_mutex_unlock(&replica->lock);
	shell_put(replica);
	return nullptr;
}

void
unfinished_tick(struct replica *replica, uint64_t now_ns)
{
	struct unfinished *unfinished = &replica->unfinished;
	const uint64_t position = running_position(unfinished);
	const bool has_note = unfinished->thread_runs || kept_position(unfinished) != 0;

	if (position != unfinished->seen)
		unfinished->seen_ns = now_ns;
	unfinished->seen = position;
	if (position == 0 || has_note || now_ns < unfinished->seen_ns + SLOW_NS)
		return;
	unfinished->thread_runs = process_thread_start(slow_run, replica);
	if (unfinished->thread_runs)
		(void) __atomic_add_fetch(&replica->users, 1, __ATOMIC_RELAXED);
}
