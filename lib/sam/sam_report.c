/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The supervisor's reports, which the daemon shows as the keys resources.process.PID.*.  The daemon
 * confirms each change of the state, and the process waits for that through the page.  Health
 * checks are reported without confirmation, and two reports are a moment apart.
 */
#include "config.h"
#include <poll.h>
#include <stdio.h>
#include <unistd.h>

#include "lib/sam/sam_supervisor.h"

#define CHECK_GAP_NS	UINT64_C(100000000)	/* or half an interval, if that is less */
/* A process that has closed its socket cannot wake the supervisor with a health check. */
#define CHECK_LOOK_NS	SEC_NS
#define END_LOOK_MS	20

static void
unshown_set(const struct supervisor *s, bool unshown)
{
	uint32_t *word = &s->sam->page->unshown;

	if (__atomic_exchange_n(word, unshown, __ATOMIC_SEQ_CST) != 0 && !unshown)
		sam_word_wake(word);
}

/* A program with the flag CMAP relies on the keys, also of a daemon that has just come back. */
static void
connection_hurry(struct supervisor *s)
{
	if ((s->sam->policy & SAM_RECOVERY_POLICY_CMAP) != 0)
		sam_daemon_hurry(&s->daemon);
}

static void
tell(struct supervisor *s, bool confirm)
{
	const struct sam *sam = s->sam;
	struct sam_wire_process process = {
		.interval_ms = sam->interval_ms,
		.checked_ns = s->watch.since_ns,
		.supervisor = (uint32_t) getpid(),
		.pid = (uint32_t) s->now.pid,
		.instance = s->number,
		.restarts = s->restarts,
		.policy = sam->policy,
		.state = s->state,
	};

	(void) snprintf(process.name, sizeof process.name, "%s", program_invocation_short_name);
	(void) snprintf(process.failure, sizeof process.failure, "%s", s->failure);
	s->told_ns = clock_now_ns();
	s->told_check_ns = process.checked_ns;
	sam_daemon_tell(&s->daemon, &process, confirm, s->told_ns);
}

void
sam_report(struct supervisor *s)
{
	tell(s, /* confirm= */ true);
	unshown_set(s, sam_daemon_is_awaited(&s->daemon, s->told_ns));
}

void
sam_report_state(struct supervisor *s, enum sam_wire_state state)
{
	if (s->state == state)
		return;
	s->state = state;
	connection_hurry(s);
	sam_report(s);
}

void
sam_report_announce(struct supervisor *s)
{
	connection_hurry(s);
	unshown_set(s, s->daemon.welcome || sam_daemon_is_awaited(&s->daemon, clock_now_ns()));
}

/* --- health checks --- */

static uint64_t
check_due_ns(const struct supervisor *s)
{
	const uint64_t half_ns = s->sam->interval_ms * MS_NS / 2;

	return s->told_ns + (half_ns > 0 && half_ns < CHECK_GAP_NS ? half_ns : CHECK_GAP_NS);
}

void
sam_report_check(struct supervisor *s, uint64_t now_ns)
{
	if (s->watch.since_ns != s->told_check_ns && now_ns >= check_due_ns(s))
		tell(s, /* confirm= */ false);
}

uint64_t
sam_report_plan(struct supervisor *s, uint64_t now_ns)
{
	struct sam_page *page = s->sam->page;
	const bool shows = s->state == SAM_STATE_RUNNING && s->daemon.welcome;
	const bool due = shows && now_ns >= check_due_ns(s);
	uint64_t checked_ns;

	unshown_set(s, sam_daemon_is_awaited(&s->daemon, now_ns));
	__atomic_store_n(&page->check_wanted, due, __ATOMIC_SEQ_CST);
	if (!due)
		return shows ? check_due_ns(s) : SAM_NEVER;
	/* A health check that came before the wish was set has woken nobody. */
	checked_ns = __atomic_load_n(&page->checked_ns, __ATOMIC_SEQ_CST);
	if (checked_ns > s->told_check_ns && checked_ns <= clock_now_ns())
		return now_ns + MS_NS;
	return now_ns + CHECK_LOOK_NS;
}

/* --- the end --- */

void
sam_report_end(struct supervisor *s, bool failed)
{
	const uint64_t now_ns = clock_now_ns();

	sam_daemon_end(&s->daemon, failed, now_ns);
	unshown_set(s, sam_daemon_is_awaited(&s->daemon, now_ns));
}

void
sam_report_wait(struct supervisor *s)
{
	const uint64_t end_ns = clock_now_ns() + SAM_SHOW_NS;

	while (sam_daemon_is_awaited(&s->daemon, clock_now_ns()) && clock_now_ns() < end_ns) {
		struct pollfd poller = { .fd = sam_daemon_fd(&s->daemon), .events = POLLIN };

		(void) poll(&poller, 1, END_LOOK_MS);
		(void) sam_daemon_step(&s->daemon, clock_now_ns());
	}
}
