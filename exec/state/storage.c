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

#include "exec/log/log.h"
#include "exec/os/state_file.h"
#include "exec/os/work.h"
#include "exec/state/state.h"
#include "exec/state/storage.h"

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

static struct {
	struct storage_user user;			/* without a context it has ended */
	int error;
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
timer_stop(qb_loop_timer_handle *timer)
{
	if (*timer != 0)
		(void) qb_loop_timer_del(disk.user.loop, *timer);
	*timer = 0;
}

static void
storage_say(int error)
{
	if (error != disk.error)
		disk.user.error_changed(disk.user.context, error);
	disk.error = error;
}

/* A disk that hangs returns no error.  Meanwhile this node cannot join a new ring. */
static void
number_late(void *)
{
	disk.late_timer = 0;
	storage_say(-EINPROGRESS);
}

/* Lets the ring use the numbers although they are not stored.  Otherwise an excluded node could not
 * form a ring of its own, so its Pacemaker would not record the loss of quorum for sbd. */
static void
number_time_out(void *)
{
	disk.timeout_timer = 0;
	timer_stop(&disk.late_timer);
	storage_say(-ETIME);
	disk.user.reserved(disk.user.context, disk.wanted.ring_seq);
}

/* The first write has no timeout, because a daemon that is still starting blocks no other node. */
static void
timers_start(void)
{
	const bool has_timed_out = disk.error == -ETIME;
	const uint64_t timeout_ns = MAX(disk.user.timing->silence_ns, TIMEOUT_MIN_NS);

	if (disk.late_timer == 0 && !has_timed_out)
		(void) qb_loop_timer_add(disk.user.loop, QB_LOOP_LOW, STORAGE_SLOW_NS,
		    nullptr, number_late, &disk.late_timer);
	if (disk.timeout_timer == 0 && disk.has_answered)
		(void) qb_loop_timer_add(disk.user.loop, QB_LOOP_HIGH,
		    has_timed_out ? 0 : timeout_ns, nullptr, number_time_out, &disk.timeout_timer);
}

static void
timers_stop(void)
{
	timer_stop(&disk.late_timer);
	timer_stop(&disk.timeout_timer);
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
number_done(void *, void *job)
{
	const struct storage_write *w = job;

	disk.has_answered = true;
	if (!disk.number_due)
		timers_stop();
	if (!disk.number_due && w->error < 0)
		(void) qb_loop_timer_add(disk.user.loop, QB_LOOP_LOW, disk.retry_ns, nullptr,
		    number_retry, &disk.retry_timer);
	storage_say(w->error);
	if (disk.number_due)
		timers_start();
	/* A ring must be able to form even when the disk is full.  The log has the error. */
	disk.user.reserved(disk.user.context, w->values.ring_seq);
}

static void
holders_write(void *job)
{
	struct storage_write *w = job;

	w->error = holders_file_write(w->dir, &w->values.holders);
}

static void
holders_done(void *, void *job)
{
	const struct storage_write *w = job;

	if (w->error != 0 && disk.holders_error == 0)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The file ring-promises in the state "
		    "directory can be neither written nor removed.  It lists the quorum leases "
		    "that this node has granted.  Repair the disk.  If that needs a reboot, remove "
		    "the outdated file before the daemon starts.");
	disk.holders_error = w->error;
	disk.user.holders_stored(disk.user.context, w->error == 0);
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
	disk.write.job = (struct work_job) { .owner = disk.user.context, .release = write_release,
	    .run = disk.number_due ? number_write : holders_write,
	    .done = disk.number_due ? number_done : holders_done };
	disk.write.values = disk.wanted;
	disk.writing = true;
	*due = false;
	(void) work_add(&queue, &disk.write.job);	/* The queue is prepared. */
}

int
storage_open(const char *dir)
{
	disk.write.dir = dir;
	return work_prepare(&queue);
}

void
storage_begin(const struct storage_user *user)
{
	disk.user = *user;
	disk.error = 0;
}

int
storage_error(void)
{
	return disk.error;
}

void
storage_reserve(uint64_t ring_seq)
{
	disk.wanted.ring_seq = ring_seq;
	disk.number_due = true;
	disk.retry_ns = RETRY_FIRST_NS;
	timer_stop(&disk.retry_timer);
	timers_start();
	write_next();
}

void
storage_holders(const struct holders_file *holders)
{
	disk.wanted.holders = *holders;
	disk.holders_due = true;
	write_next();
}

/* A failed write is repeated a last time. */
void
storage_end(void)
{
	timers_stop();
	timer_stop(&disk.retry_timer);
	work_abandon(disk.user.context);
	disk.user.context = nullptr;
	disk.number_due |= disk.error < 0;
	write_next();
}
