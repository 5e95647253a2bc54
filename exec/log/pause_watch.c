/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * No counter shows a stop signal or a freezer.  But both interrupt epoll_wait() although all
 * signals are blocked, and the SIGCONT that ends a stop stays pending until this thread takes it.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "exec/log/log.h"
#include "exec/log/pause_judge.h"
#include "exec/log/pause_watch.h"
#include "exec/log/record_past.h"
#include "exec/log/recorder.h"
#include "exec/os/clock.h"
#include "exec/os/thread.h"

#define LATE_NS		(50 * MS_NS)	/* a pause may have begun */
#define LOGGED_NS	(500 * MS_NS)
#define REPORTS_MAX	32u
#define AWAIT_STEPS	100u
#define AWAIT_STEP_NS	(2 * MS_NS)

static struct {
	bool runs;
	int pipe_fd[2], epoll_fd;
	sigset_t continued;
	uint64_t due_ns __attribute__((aligned(8)));	/* atomic; 0: not known */
	unsigned int open_count;	/* atomic: reports without a verdict */
	/* Atomic: the ends of the last pauses, with their causes in the lowest byte. */
	uint64_t verdict[REPORTS_MAX] __attribute__((aligned(8)));
	struct pause_report last;	/* belongs to the main thread */
	/* These belong to the thread. */
	struct counters before, sample;
	struct pause_evidence evidence;
	struct pause_report report[REPORTS_MAX];
	size_t report_count, verdict_count;
	uint64_t woke_ns, own_wait_ns;
} watch;

/* Sleeps until a report comes or a sample is due, and notes what has happened meanwhile. */
static void
signs_gather(uint64_t sleep_ns)
{
	struct pause_signs *signs = &watch.evidence.signs;
	struct epoll_event event;
	const uint64_t asleep_ns = clock_now_ns();
	const bool held = epoll_wait(watch.epoll_fd, &event, 1, (int) (sleep_ns / MS_NS)) < 0;
	const uint64_t now_ns = clock_now_ns(), own_wait_ns = counters_own_wait_ns();
	const uint64_t slept_ns = now_ns - asleep_ns;
	const uint64_t planned_ns = sleep_ns + own_wait_ns - watch.own_wait_ns;
	const bool stopped = sigtimedwait(&watch.continued, nullptr, &(struct timespec) {}) > 0;
	const bool frozen = counters_follow();
	/* The thread may also have been held while it was awake. */
	const uint64_t lost_ns = now_ns - watch.woke_ns - (held ? 0 : MIN(slept_ns, planned_ns));

	signs->held_ns += held ? lost_ns : 0;
	signs->stopped_ns += stopped ? lost_ns : 0;
	signs->frozen_ns += frozen && held ? lost_ns : 0;
	if (!held && !stopped && !frozen && own_wait_ns != 0 && slept_ns > planned_ns)
		signs->overslept_ns = MAX(signs->overslept_ns, slept_ns - planned_ns);
	watch.woke_ns = now_ns;
	watch.own_wait_ns = own_wait_ns;
}

static void
growth_take(struct counters *ret_growth)
{
	uint64_t *value = ret_growth->value;

	for (unsigned int i = 0; i < COUNTER_COUNT; i++) {
		const int64_t growth = (int64_t) (watch.sample.value[i] - watch.before.value[i]);

		value[i] = (uint64_t) MAX(growth, 0);
	}
	/* In another cgroup only the totals are known. */
	if (watch.sample.cpu_group != watch.before.cpu_group)
		memcpy(&value[COUNTER_THROTTLED], &watch.sample.value[COUNTER_THROTTLED],
		    COUNTERS_LEVELS * sizeof *value);
}

static void
verdict_tell(const struct pause_report *report, struct pause_verdict verdict)
{
	const bool grave = report->length_ns >= report->tolerance_ns / 2;
	struct text cause = TEXT_NEW(64);

	record_event(&recorder_causes, SITE_PAUSE_CAUSE, clock_peek_ns(), 0, report->length_ns,
	    verdict.cause, report->end_ns, verdict.evidence_ns);
	recorder_sync_soon();
	record_cause_tell(verdict.cause, &cause);
	if (report->tolerance_ns != 0 && (grave || report->length_ns >= LOGGED_NS))
		log_line(LOG_SUBSYS_MAIN, grave ? LOG_WARNING : LOG_NOTICE, "This daemon did not "
		    "run for %" PRIu64 " ms%s.  The cause was %s.", report->length_ns / MS_NS,
		    grave ? ", which is at least half of the failure timeout" : "", cause.str);
}

/* Pauses between the same two samples share a verdict, which says nothing about the small ones. */
static void
reports_judge(void)
{
	const struct pause_verdict none = { PAUSE_UNKNOWN, 0 };
	struct pause_verdict verdict;
	uint64_t sum_ns = 0, longest_ns = 0;

	for (size_t i = 0; i < watch.report_count; i++) {
		sum_ns += watch.report[i].length_ns;
		longest_ns = MAX(longest_ns, watch.report[i].length_ns);
		if (watch.report[i].signal_unsure)
			watch.evidence.signs.stopped_ns = 0;
	}
	growth_take(&watch.evidence.grown);
	watch.evidence.now = counters_circumstances();
	verdict = pause_judge(&watch.evidence, sum_ns);
	for (size_t i = 0; i < watch.report_count; i++) {
		const struct pause_report *report = &watch.report[i];
		const struct pause_verdict its = report->length_ns > longest_ns / 2 ? verdict
		    : none;

		__atomic_store_n(&watch.verdict[watch.verdict_count++ % REPORTS_MAX],
		    report->end_ns << 8 | its.cause, __ATOMIC_RELAXED);
		if (report->recorded)
			verdict_tell(report, its);
		(void) __atomic_sub_fetch(&watch.open_count, 1, __ATOMIC_SEQ_CST);
	}
	watch.report_count = 0;
}

/* A sample from within a pause would hide a part of it. */
static bool
main_is_late(void)
{
	const uint64_t now_ns = clock_peek_ns();
	const uint64_t due_ns = __atomic_load_n(&watch.due_ns, __ATOMIC_ACQUIRE);

	return (due_ns != 0 && now_ns - LATE_NS > due_ns)
	    || __atomic_load_n(&watch.open_count, __ATOMIC_SEQ_CST) > watch.report_count;
}

static void
sample_take(void)
{
	const ssize_t n = read(watch.pipe_fd[0], &watch.report[watch.report_count],
	    (REPORTS_MAX - watch.report_count) * sizeof *watch.report);

	watch.report_count += n > 0 ? (size_t) n / sizeof *watch.report : 0;
	counters_read(&watch.sample);
	if (watch.report_count < REPORTS_MAX && main_is_late())
		return;
	if (watch.report_count > 0)
		reports_judge();
	else if (watch.sample.cpu_group == watch.before.cpu_group)
		growth_take(&watch.evidence.usual);
	watch.before = watch.sample;
	watch.evidence.signs = (struct pause_signs) {};
}

[[noreturn]] static void *
watch_thread(void *)
{
	watch.woke_ns = clock_now_ns();
	counters_begin("");
	counters_read(&watch.before);
	for (;;) {
		signs_gather(watch.report_count > 0 ? 5 * AWAIT_STEP_NS : PAUSE_SAMPLE_NS);
		sample_take();
	}
}

int
pause_watch_begin(void)
{
	struct epoll_event event = { .events = EPOLLIN };
	pthread_t thread;
	int r;

	(void) sigemptyset(&watch.continued);
	(void) sigaddset(&watch.continued, SIGCONT);
	(void) pthread_sigmask(SIG_BLOCK, &watch.continued, nullptr);
	watch.epoll_fd = epoll_create1(EPOLL_CLOEXEC);
	if (watch.epoll_fd < 0 || pipe2(watch.pipe_fd, O_CLOEXEC | O_NONBLOCK) < 0
	    || epoll_ctl(watch.epoll_fd, EPOLL_CTL_ADD, watch.pipe_fd[0], &event) < 0)
		return -errno;
	r = thread_start(&thread, watch_thread, nullptr);
	watch.runs = r == 0;
	return r < 0 ? r : -pthread_detach(thread);
}

void
pause_watch_due(uint64_t due_ns)
{
	__atomic_store_n(&watch.due_ns, due_ns, __ATOMIC_RELEASE);
}

/* The main loop may run for a moment between a long pause and the signal of the watchdog. */
static bool
last_outweighs(uint64_t now_ns, uint64_t length_ns)
{
	return length_ns <= watch.last.length_ns
	    && now_ns < watch.last.end_ns + watch.last.length_ns;
}

void
pause_watch_report(const struct pause_report *report)
{
	if (!last_outweighs(report->end_ns, report->length_ns))
		watch.last = *report;
	(void) __atomic_add_fetch(&watch.open_count, 1, __ATOMIC_SEQ_CST);
	if (!watch.runs || write(watch.pipe_fd[1], report, sizeof *report) != sizeof *report)
		(void) __atomic_sub_fetch(&watch.open_count, 1, __ATOMIC_SEQ_CST);
}

bool
pause_watch_cause(uint64_t end_ns, enum pause_cause *ret_cause)
{
	for (size_t i = 0; i < REPORTS_MAX; i++) {
		const uint64_t verdict = __atomic_load_n(&watch.verdict[i], __ATOMIC_RELAXED);

		if ((verdict ^ end_ns << 8) <= UINT8_MAX) {
			*ret_cause = (enum pause_cause) (verdict & UINT8_MAX);
			return true;
		}
	}
	return false;
}

/* The service manager sends SIGCONT after its signal.  That has ended a stop only if the daemon ran
 * at once. */
void
pause_watch_watchdog(uint64_t silent_ns, bool at_once)
{
	const uint64_t now_ns = clock_peek_ns();
	const uint64_t due_ns = __atomic_load_n(&watch.due_ns, __ATOMIC_ACQUIRE);
	const uint64_t late_ns = due_ns == 0 ? silent_ns : now_ns - MIN(due_ns, now_ns);

	if (!last_outweighs(now_ns, late_ns))
		pause_watch_report(&(struct pause_report) { .end_ns = now_ns, .length_ns = late_ns,
		    .recorded = true, .signal_unsure = !at_once });
	recorder_text(SITE_WATCHDOG, 0,
	    (const uint64_t [CS_RECORD_VALUES]) { watch.last.length_ns }, "", 0);
	pause_watch_due(0);
	pause_watch_await();
}

void
pause_watch_await(void)
{
	for (unsigned int i = 0; i < AWAIT_STEPS
	    && __atomic_load_n(&watch.open_count, __ATOMIC_SEQ_CST) > 0; i++)
		clock_sleep(AWAIT_STEP_NS);
}
