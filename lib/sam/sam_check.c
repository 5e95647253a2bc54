/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Health checks: the time in the shared page, and the thread that asks the program's callback once
 * an interval.
 */
#include "config.h"
#include <signal.h>
#include <unistd.h>

#include "lib/client/signals.h"
#include "lib/sam/sam_private.h"

#define CHECKS_PER_INTERVAL	4u

/* `thread` calls the callback.  If the callback itself calls sam_stop(), its thread may still run
 * when the next one begins.  The old thread ends because `round` is no longer its number. */
static struct {
	pthread_mutex_t lock;
	pthread_cond_t changed;
	pthread_t thread;
	const struct sam *sam;
	sigset_t signals;		/* the mask of the thread that has called sam_start() */
	unsigned int round;
	bool on;
} check = { .lock = PTHREAD_MUTEX_INITIALIZER, .changed = PTHREAD_COND_INITIALIZER };

void
sam_check_send(const struct sam *sam)
{
	static const struct sam_message message = { .what = SAM_TELL_CHECK };

	__atomic_store_n(&sam->page->checked_ns, clock_now_ns(), __ATOMIC_SEQ_CST);
	if (__atomic_exchange_n(&sam->page->check_wanted, 0, __ATOMIC_SEQ_CST) != 0)
		(void) sam_message_send(&sam->channel, &message, -1, /* wait= */ false);
	/* The kernel ends the process with its supervisor, unless it has changed its user since. */
	if (getppid() != sam->supervisor)
		(void) kill(sam->pid, SIGKILL);
}

/* False: the checks were ended meanwhile. */
static bool
quarter_wait(unsigned int round, uint64_t end_ns)
{
	const struct timespec end = clock_timespec(end_ns);
	bool on;

	(void) pthread_mutex_lock(&check.lock);
	while (check.on && check.round == round
	    && pthread_cond_clockwait(&check.changed, &check.lock, CLOCK_MONOTONIC, &end) == 0)
		;
	on = check.on && check.round == round;
	(void) pthread_mutex_unlock(&check.lock);
	return on;
}

/* Children inherit the mask, so the callback gets that of the program.  A pending signal stays
 * blocked, because the program has blocked it since, and wants to take it itself. */
static int
callback_run(sam_hc_callback_t callback, const sigset_t *signals)
{
	sigset_t mask = *signals, before;
	int result;

	(void) sigpending(&mask);
	(void) sigorset(&mask, &mask, signals);
	(void) pthread_sigmask(SIG_SETMASK, &mask, &before);
	result = callback();
	(void) pthread_sigmask(SIG_SETMASK, &before, nullptr);
	return result;
}

/* A failure does not count if the callback has spent most of its time in a suspension, because it
 * has probably waited for the thread that is busy. */
static bool
callback_finds_failure(const struct sam *sam, sam_hc_callback_t callback, const sigset_t *signals)
{
	const struct sam_suspension *suspension = &sam->page->suspension;
	const uint64_t begun_ns = clock_now_ns();
	const uint64_t before_ns = sam_suspension_total(suspension, begun_ns);
	uint64_t ended_ns;

	if (callback_run(callback, signals) == 0)
		return false;
	ended_ns = clock_now_ns();
	return sam_suspension_total(suspension, ended_ns) <= before_ns + (ended_ns - begun_ns) / 2;
}

/* After a suspension the program gets some time to make progress before the callback looks. */
static void *
check_run(void *argument)
{
	const struct sam *sam = check.sam;
	const sam_hc_callback_t callback = sam->callback;
	const sigset_t signals = check.signals;
	const unsigned int round = (unsigned int) (uintptr_t) argument;
	const uint64_t quarter_ns = sam->interval_ms * MS_NS / CHECKS_PER_INTERVAL;
	unsigned int count = 0;

	do {
		if (sam_suspension_lasts(&sam->page->suspension, clock_now_ns())) {
			count = 1;
		} else if (count++ % CHECKS_PER_INTERVAL == 0
		    && callback_finds_failure(sam, callback, &signals)) {
			const struct sam_message message = { .what = SAM_TELL_UNWELL };

			(void) sam_message_send(&sam->channel, &message, -1, /* wait= */ true);
			break;
		}
		sam_check_send(sam);
	} while (quarter_wait(round, clock_now_ns() + quarter_ns));
	return nullptr;
}

int
sam_check_begin(const struct sam *sam)
{
	sigset_t before;
	int r;

	signals_block(&before);		/* the program's own threads get them */
	(void) pthread_mutex_lock(&check.lock);
	check.sam = sam;
	check.on = true;
	check.round++;
	check.signals = before;
	r = pthread_create(&check.thread, nullptr, check_run, (void *) (uintptr_t) check.round);
	check.on = r == 0;
	(void) pthread_mutex_unlock(&check.lock);
	(void) pthread_sigmask(SIG_SETMASK, &before, nullptr);
	return -r;
}

void
sam_check_end(void)
{
	pthread_t thread;
	bool was_on;

	signals_defer();
	(void) pthread_mutex_lock(&check.lock);
	was_on = check.on;
	thread = check.thread;
	check.on = false;
	if (was_on)
		(void) pthread_cond_broadcast(&check.changed);
	(void) pthread_mutex_unlock(&check.lock);
	signals_resume();
	if (!was_on)
		return;
	if (pthread_equal(thread, pthread_self()) != 0)
		(void) pthread_detach(thread);
	else
		(void) pthread_join(thread, nullptr);
}
