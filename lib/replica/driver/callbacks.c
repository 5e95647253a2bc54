/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Carries out the jobs of the protocol with the callbacks of the program.
 */
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "lib/replica/driver/shell.h"

#define JOBS_MAX		4096		/* in one turn of a dispatch */
#define TURN_NS			(10 * MS_NS)	/* then no further callback begins in it */
#define LOG_WAIT_NS		(100 * MS_NS)	/* the daemon may be frozen */
#define JOBS_NS_MAX		MS_NS		/* between two runs of the protocol */

static bool
flag_read(const bool *flag)
{
	return __atomic_load_n(flag, __ATOMIC_RELAXED);
}

void
digest_report(struct replica *replica, const void *digest, int len)
{
	if (len >= 0 && (size_t) len <= REPLICA_DIGEST_MAX)
		core_digest_made(&replica->core, digest, (size_t) len);
}

static int
digest_call(struct replica *replica, void *digest)
{
	SAM_SUSPEND;
	PIN_OFFER(replica, PIN_DIGEST);

	return replica->digest(replica->context, digest);
}

static void
digest_make(struct replica *replica)
{
	struct pin *pin = &replica->pins[PIN_DIGEST];
	uint64_t digest[REPLICA_DIGEST_MAX / sizeof(uint64_t)];
	const uint64_t begin_ns = clock_now_ns();
	const int len = digest_call(replica, digest);
	const uint64_t took_ns = clock_now_ns() - begin_ns;

	shell_lock(replica);
	if (!pin_is_set(pin))
		digest_report(replica, digest, len);
	core_on_digest_return(&replica->core, pin_is_set(pin), took_ns, shell_now_ns(replica));
	if (pin_is_set(pin))
		pin_start(pin);
	shell_unlock(replica);
}

static bool
restore_call(struct replica *replica, const struct job *job)
{
	SAM_SUSPEND;

	return replica->callbacks.restore(replica->context, job->data, job->len) == 0;
}

static bool
changed_is_wanted(const struct replica *replica)
{
	if (replica->callbacks.changed == nullptr)
		return false;
	if (!flag_read(&replica->closing))
		return true;
	return replica->batch.ends_lead;
}

/* Called without the lock.  False: this callback or an earlier one has failed. */
static bool
job_call(struct replica *replica, const struct job *job, const struct replica_status *status,
    bool ok)
{
	const replica_callbacks_t *calls = &replica->callbacks;

	if (ok && job->kind == JOB_RESTORE)
		ok = restore_call(replica, job);
	if (ok && job->kind == JOB_APPLY)
		ok = crash_watch(replica, job,
		    flag_read(&replica->closing) ? nullptr : job->cookie) == 0;
	if (job->kind == JOB_CHANGED && changed_is_wanted(replica))
		calls->changed(replica->context, status);
	if (flag_read(&replica->closing))
		return ok;
	if (ok && job->kind == JOB_DIGEST)
		digest_make(replica);
	if (job->requested && calls->done != nullptr)
		calls->done(replica->context, job->cookie,
		    ok || job->kind == JOB_DONE ? job->outcome : REPLICA_UNKNOWN);
	return ok;
}

/* Commands are taken in batches, so that this thread and the library's seldom meet at the lock.  A
 * batch may end with one job of another kind. */
static void
batch_take(struct replica *replica, int count_max, uint64_t now_ns)
{
	struct batch *batch = &replica->batch;

	batch->next = batch->count = 0;
	while (batch->count < count_max
	    && (batch->count == 0 || batch->job[batch->count - 1].kind == JOB_APPLY)
	    && core_job(&replica->core, &batch->job[batch->count], now_ns))
		batch->count++;
	batch->ends_lead = replica->core.lease.notice == NOTICE_RUNS;
}

/* Slow commands may follow quick ones, so a part of the batch may be left for the next call.  That
 * does not happen after a failure. */
static int
batch_run(struct replica *replica, int count_max, uint64_t *now_ns)
{
	struct job *jobs = replica->batch.job + replica->batch.next;
	const int left = replica->batch.count - replica->batch.next;
	const struct replica_status status = jobs[left - 1].kind == JOB_CHANGED
	    ? shell_status(replica) : replica->core.status;
	const uint64_t begin_ns = *now_ns, tick_ns = clock_read_ns(CLOCK_MONOTONIC_COARSE);
	int count, good = 0, called = 0;
	uint64_t command_count = 0;
	bool pauses = false;

	shell_unlock(replica);
	for (; called < left && !pauses && !flag_read(&replica->mute); called++) {
		good += job_call(replica, &jobs[called], &status, good == called);
		command_count += jobs[called].kind == JOB_APPLY && jobs[called].data != nullptr;
		pauses = good > called && called + 1 < left && (called + 1 == count_max
		    || jobs[called + 1].kind != JOB_APPLY
		    || clock_read_ns(CLOCK_MONOTONIC_COARSE) != tick_ns);
	}
	shell_lock(replica);
	*now_ns = shell_now_ns(replica);
	count = pauses ? called : left;
	replica->batch.next += count;
	/* changed() also runs after a failure, so it fails only by not being called. */
	for (int i = 0; i < count; i++)
		core_job_end(&replica->core, &jobs[i],
		    jobs[i].kind == JOB_CHANGED ? i >= called : i >= good && good < called);
	core_worked(&replica->core, command_count, *now_ns - begin_ns);
	if (jobs[count - 1].kind == JOB_CHANGED)
		core_changed_took(&replica->core, *now_ns - begin_ns, *now_ns);
	if (jobs[count - 1].kind == JOB_SNAPSHOT && good == count && !replica->mute)
		snapshot_make(replica);
	else if (jobs[count - 1].kind == JOB_SNAPSHOT)
		core_snapshot_made(&replica->core, nullptr, 0, *now_ns);
	if (jobs[count - 1].kind == JOB_SNAPSHOT)
		*now_ns = shell_now_ns(replica);
	return count;
}

static bool
batch_is_open(const struct replica *replica)
{
	return replica->batch.next < replica->batch.count;
}

/* The callback may have made half of its change, so no other one may follow. */
static void
batch_abandon(void *object)
{
	struct replica *replica = object;

	shell_lock(replica);
	core_stop(&replica->core, "A callback has thrown an exception.");
	__atomic_store_n(&replica->mute, true, __ATOMIC_RELAXED);
	if (replica->core.offer.in_callback)
		snapshot_end_here(replica, false);
	shell_settle(replica);
	shell_unlock(replica);
}

/* Many programs exit when they hear of a stop.  The thread of the library first gets a moment to
 * write the reason to the daemon's log. */
static void
stop_log_await(struct replica *replica)
{
	const bool has_stopped = replica->core.stopped && !replica->core.holds;

	if (!has_stopped || !replica->thread_runs)
		return;
	if (replica->log_deadline_ns == 0)
		replica->log_deadline_ns = shell_now_ns(replica) + LOG_WAIT_NS;
	while (replica->thread_runs && shell_now_ns(replica) < replica->log_deadline_ns)
		shell_wait(replica, &replica->ended, LOG_WAIT_NS / 10);
}

/* Commands that the callbacks submit are sent together, at least once a millisecond. */
int
jobs_run(struct replica *replica, bool once)
{
	uint64_t now_ns = shell_now_ns(replica), settled_ns = now_ns;
	const uint64_t limit_ns = now_ns + TURN_NS;
	eventfd_t value;
	int count = 0;

	replica->in_jobs = true;
	if (now_ns >= replica->timer_ns) {
		(void) timerfd_settime(replica->timer_fd, 0, &(struct itimerspec) {}, nullptr);
		replica->timer_ns = NEVER;
	}
	do {
		const uint64_t begin_ns = now_ns;

		stop_log_await(replica);
		if (!batch_is_open(replica) && !replica->mute)
			batch_take(replica, once ? 1 : replica->batch_count, now_ns);
		if (!batch_is_open(replica))
			break;
		pthread_cleanup_push(batch_abandon, replica);
		count += batch_run(replica, once ? 1 : BATCH_MAX, &now_ns);
		pthread_cleanup_pop(0);
		/* Slow callbacks get batches of one, because timeouts wait for a batch. */
		replica->batch_count = now_ns - begin_ns >= JOBS_NS_MAX ? 1
		    : (int) least(2 * (uint64_t) replica->batch.count, BATCH_MAX);
		if (now_ns - settled_ns >= JOBS_NS_MAX) {
			shell_settle(replica);
			settled_ns = now_ns;
		}
	/* One who closes must look at its deadline. */
	} while (replica->closing ? batch_is_open(replica)
	    : !once && count < JOBS_MAX && now_ns < limit_ns);
	/* A timer that has come early is set again. */
	if (count == 0 && replica->timer_ns != NEVER
	    && read(replica->timer_fd, &value, sizeof value) > 0)
		replica->timer_ns = NEVER;
	shell_settle(replica);
	/* The thread writes without the lock, so its write may come after this read. */
	if (replica->jobs_signalled || count == 0)
		(void) eventfd_read(replica->jobs_fd, &value);
	replica->in_jobs = replica->jobs_signalled = batch_is_open(replica);
	if (replica->in_jobs)
		(void) eventfd_write(replica->jobs_fd, 1);
	shell_announce(replica);
	return count;
}
