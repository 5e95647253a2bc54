/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Stores the ring number and the list of holders, with one write at a time.  A later request
 * replaces an earlier one that still waits.  A failed write of the number is repeated at growing
 * intervals.  A write that outlasts the failure timeout counts as failed until it ends.
 */
#include <errno.h>
#include <sys/param.h>
#include <syslog.h>

#include "exec/os/state_file.h"
#include "exec/os/work.h"
#include "exec/ring/holders_file.h"
#include "exec/ring/promises.h"
#include "exec/ring/shell_internal.h"
#include "exec/ring/state.h"

#define RETRY_FIRST_NS	UINT64_C(500000000)
#define RETRY_LAST_NS	(64 * RETRY_FIRST_NS)
#define TIMEOUT_MIN_NS	SEC_NS

struct storage_values {
	uint64_t ring_seq;
	struct holders_file holders;
};

struct storage_write {
	struct work_job job;
	const char *dir;
	struct storage_values values;
	int error;
};

/* What the disk has is safe without the last write, so the end need not wait long for it. */
static struct work_queue queue = { .threads_max = 1, .stays = true, .finish_ms = 2000 };

/* The last writes outlive the shell. */
static struct {
	struct shell *shell;
	struct storage_values wanted;
	bool number_due, holders_due, writing;
	bool has_answered;				/* to a write of the number */
	struct storage_write write;
	int holders_error;				/* of the last write */
	qb_loop_timer_handle late_timer, timeout_timer, retry_timer;	/* 0: none */
	uint64_t retry_ns;
} disk;

static void write_next(void);

static void
timer_stop(struct shell *shell, qb_loop_timer_handle *timer)
{
	if (*timer != 0)
		(void) qb_loop_timer_del(shell->config.loop, *timer);
	*timer = 0;
}

static void
storage_say(struct shell *shell, int error)
{
	if (error != shell->storage_error && shell->config.storage != nullptr)
		shell->config.storage(shell->config.host, error);
	shell->storage_error = error;
}

static void
number_grant(struct shell *shell, uint64_t ring_seq)
{
	totem_reserved(shell->totem, shell_now_ns(), ring_seq);
	shell_wake(shell);
	shell_turned(shell);
}

/* A disk that hangs returns no error.  Meanwhile this node cannot join a new ring. */
static void
number_late(void *shell)
{
	disk.late_timer = 0;
	storage_say(shell, -EINPROGRESS);
}

/* Lets the ring use the numbers although they are not stored.  Otherwise an excluded node could not
 * form a ring of its own, so its Pacemaker would not record the loss of quorum for sbd. */
static void
number_time_out(void *shell)
{
	disk.timeout_timer = 0;
	timer_stop(shell, &disk.late_timer);
	storage_say(shell, -ETIME);
	number_grant(shell, disk.wanted.ring_seq);
}

/* The first write has no timeout, because a daemon that is still starting blocks no other node. */
static void
timers_start(struct shell *shell)
{
	const bool has_timed_out = shell->storage_error == -ETIME;
	const uint64_t timeout_ns = MAX(shell->config.totem.timing.silence_ns, TIMEOUT_MIN_NS);

	if (disk.late_timer == 0 && !has_timed_out)
		(void) qb_loop_timer_add(shell->config.loop, QB_LOOP_LOW, SHELL_STORAGE_SLOW_NS,
		    shell, number_late, &disk.late_timer);
	if (disk.timeout_timer == 0 && disk.has_answered)
		(void) qb_loop_timer_add(shell->config.loop, QB_LOOP_HIGH,
		    has_timed_out ? 0 : timeout_ns, shell, number_time_out, &disk.timeout_timer);
}

static void
timers_stop(struct shell *shell)
{
	timer_stop(shell, &disk.late_timer);
	timer_stop(shell, &disk.timeout_timer);
}

static void
number_retry(void *)
{
	disk.retry_timer = 0;
	if (disk.retry_ns < RETRY_LAST_NS)
		disk.retry_ns *= 2;
	disk.number_due = true;
	write_next();
}

static void
number_write(void *job)
{
	struct storage_write *w = job;

	w->error = state_write(w->dir, w->values.ring_seq, true);
	state_file_reserve(w->dir);
}

static void
number_done(void *owner, void *job)
{
	const struct storage_write *w = job;
	struct shell *shell = owner;

	disk.has_answered = true;
	if (!disk.number_due)
		timers_stop(shell);
	if (!disk.number_due && w->error < 0)
		(void) qb_loop_timer_add(shell->config.loop, QB_LOOP_LOW, disk.retry_ns, shell,
		    number_retry, &disk.retry_timer);
	storage_say(shell, w->error);
	if (disk.number_due)
		timers_start(shell);
	/* A ring must be able to form even when the disk is full.  The log has the error. */
	number_grant(shell, w->values.ring_seq);
}

static void
holders_write(void *job)
{
	struct storage_write *w = job;

	w->error = holders_file_write(w->dir, &w->values.holders);
}

static void
holders_done(void *owner, void *job)
{
	const struct storage_write *w = job;
	struct shell *shell = owner;

	if (w->error != 0 && disk.holders_error == 0)
		shell->config.log(shell->config.host, "MAIN", LOG_WARNING, "The file ring-promises "
		    "in the state directory can be neither written nor removed.  If this node "
		    "restarts for the repair, remove the file before the daemon starts.");
	disk.holders_error = w->error;
	totem_holders_stored(shell->totem, shell_now_ns(), w->error == 0);
	shell_wake(shell);
	shell_turned(shell);
}

static void
write_release(void *)
{
	disk.writing = false;
	write_next();
}

/* A ring may be waiting for its number, so that goes first. */
static void
write_next(void)
{
	bool *due = disk.number_due ? &disk.number_due : &disk.holders_due;

	if (disk.writing || !*due)
		return;
	disk.write.job = (struct work_job) { .owner = disk.shell, .release = write_release,
	    .run = disk.number_due ? number_write : holders_write,
	    .done = disk.number_due ? number_done : holders_done };
	disk.write.values = disk.wanted;
	disk.writing = true;
	*due = false;
	(void) work_add(&queue, &disk.write.job);	/* The queue is prepared. */
}

int
shell_storage_open(const char *dir)
{
	disk.write.dir = dir;
	return work_prepare(&queue);
}

void
shell_storage_reserve(struct shell *shell, uint64_t ring_seq)
{
	disk.shell = shell;
	disk.wanted.ring_seq = ring_seq;
	disk.number_due = true;
	disk.retry_ns = RETRY_FIRST_NS;
	timer_stop(shell, &disk.retry_timer);
	timers_start(shell);
	write_next();
}

void
shell_storage_holders(struct shell *shell, const struct totem_holders *list)
{
	disk.shell = shell;
	disk.wanted.holders = (struct holders_file) { shell->config.promises->id, *list };
	disk.holders_due = true;
	write_next();
}

/* A failed write is repeated a last time. */
void
shell_storage_end(struct shell *shell)
{
	timers_stop(shell);
	timer_stop(shell, &disk.retry_timer);
	work_abandon(shell);
	disk.shell = nullptr;
	disk.number_due |= shell->storage_error < 0;
	write_next();
}
