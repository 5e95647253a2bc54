/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides when a process is warned, when it is killed, and when the next one starts.
 */
#include "lib/sam/sam_private.h"
#include "lib/sam/sam_supervisor.h"

/* From the warning to SIGKILL, when there is no interval. */
#define WARNING_NS	SEC_NS
/* A process that goes on for so many intervals after a warning has not obeyed it. */
#define OBEY_INTERVALS	2u
/* A suspension leaves at least this much of the interval, or the supervisor would spin. */
#define REMAINDER_NS	(10 * MS_NS)

/* Restarts are immediate until more than QUICK_MAX instances in a row have lived less than
 * QUICK_NS. */
#define QUICK_MAX	10u
#define QUICK_NS	SEC_NS
#define DELAY_NS	UINT64_C(10000000)	/* doubles with each further one */
#define DELAY_MAX_NS	SEC_NS

void
sam_watch_begin(struct sam_watch *watch, uint64_t interval_ms, uint64_t now_ns)
{
	*watch = (struct sam_watch) {
		.interval_ns = interval_ms * MS_NS, .since_ns = now_ns,
	};
}

void
sam_watch_end(struct sam_watch *watch)
{
	*watch = (struct sam_watch) { .interval_ns = 0 };
}

void
sam_watch_doom(struct sam_watch *watch, uint64_t now_ns)
{
	watch->doomed = true;
	watch->warned_ns = watch->signalled_ns = now_ns;
}

void
sam_watch_resume(struct sam_watch *watch, uint64_t now_ns)
{
	watch->suspended_ns = 0;
	if (watch->since_ns != 0)
		watch->since_ns = now_ns;
	if (watch->warned_ns != 0)
		watch->warned_ns = now_ns;
	if (watch->signalled_ns != 0)
		watch->signalled_ns = now_ns;
}

bool
sam_watch_is_obeyed(const struct sam_watch *watch, uint64_t now_ns)
{
	return watch->doomed || (watch->signalled_ns != 0
	    && now_ns - watch->signalled_ns < OBEY_INTERVALS * watch->interval_ns);
}

uint64_t
sam_watch_deadline(const struct sam_watch *watch)
{
	if (watch->warned_ns != 0)
		return watch->warned_ns
		    + (watch->interval_ns != 0 ? watch->interval_ns : WARNING_NS);
	if (watch->since_ns == 0 || watch->interval_ns == 0)
		return SAM_NEVER;
	return watch->since_ns + watch->suspended_ns + watch->interval_ns;
}

/* A time in the future was not written by a health check: the process overwrites its memory. */
static void
check_take(struct sam_watch *watch, uint64_t checked_ns, uint64_t now_ns)
{
	if (checked_ns <= watch->since_ns || checked_ns > now_ns || watch->since_ns == 0)
		return;
	watch->since_ns = checked_ns;
	watch->suspended_ns = 0;
	if (!watch->doomed)
		watch->warned_ns = 0;
}

/* Moves a time forward, but not into the future. */
static uint64_t
later_by(uint64_t time_ns, uint64_t by_ns, uint64_t now_ns)
{
	if (time_ns >= now_ns)
		return time_ns;
	return by_ns < now_ns - time_ns ? time_ns + by_ns : now_ns;
}

/* Returns the later time from which an interval that began at `begun_ns` now runs. */
static uint64_t
begin_move(const struct sam_watch *watch, uint64_t begun_ns, uint64_t by_ns, uint64_t now_ns)
{
	const uint64_t deadline_ns = begun_ns + watch->interval_ns;

	if (deadline_ns + by_ns < now_ns + REMAINDER_NS)
		by_ns = now_ns + REMAINDER_NS - deadline_ns;
	return later_by(begun_ns, by_ns, now_ns);
}

static void
suspension_take(struct sam_watch *watch, uint64_t suspended_ns, uint64_t now_ns)
{
	if (suspended_ns == 0 || watch->doomed)
		return;
	watch->suspended_ns = begin_move(watch, watch->since_ns + watch->suspended_ns, suspended_ns,
	    now_ns) - watch->since_ns;
	if (watch->warned_ns != 0)
		watch->warned_ns = begin_move(watch, watch->warned_ns, suspended_ns, now_ns);
	if (watch->signalled_ns != 0)
		watch->signalled_ns = later_by(watch->signalled_ns, suspended_ns, now_ns);
}

enum sam_step
sam_watch_step(struct sam_watch *watch, uint64_t checked_ns, uint64_t suspended_ns, uint64_t now_ns)
{
	uint64_t deadline_ns;

	check_take(watch, checked_ns, now_ns);
	suspension_take(watch, suspended_ns, now_ns);
	deadline_ns = sam_watch_deadline(watch);
	if (now_ns < deadline_ns)
		return SAM_STEP_NONE;
	/* If the supervisor itself is late by an interval, the machine or the container was
	 * probably paused, and the process with it. */
	if (now_ns - deadline_ns > watch->interval_ns && !watch->doomed) {
		watch->since_ns = now_ns;
		watch->warned_ns = watch->suspended_ns = 0;
		return SAM_STEP_NONE;
	}
	if (watch->warned_ns != 0) {
		watch->warned_ns = now_ns;
		return SAM_STEP_KILL;
	}
	watch->warned_ns = watch->signalled_ns = now_ns;
	return SAM_STEP_WARN;
}

uint64_t
sam_restart_delay(unsigned int *quick_count, uint64_t lived_ns)
{
	uint64_t delay_ns = DELAY_NS;

	*quick_count = lived_ns < QUICK_NS ? *quick_count + 1 : 0;
	if (*quick_count <= QUICK_MAX)
		return 0;
	for (unsigned int i = QUICK_MAX + 1; i < *quick_count && delay_ns < DELAY_MAX_NS; i++)
		delay_ns *= 2;
	return delay_ns < DELAY_MAX_NS ? delay_ns : DELAY_MAX_NS;
}
