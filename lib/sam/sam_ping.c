/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides when the daemon gets a ping, and when it counts as hung.  The time runs from the first
 * unanswered ping, so a pause that the cluster tolerates stops no process.
 */
#include "lib/sam/sam_supervisor.h"

/* The other nodes need more than this after the failure timeout to report a new membership. */
#define INTERVAL_MAX_NS		(200 * MS_NS)
#define PINGS_PER_TIMEOUT	4u

static uint64_t
interval_ns(const struct sam_ping *ping)
{
	const uint64_t part_ns = ping->timeout_ns / PINGS_PER_TIMEOUT;

	return part_ns < INTERVAL_MAX_NS ? part_ns : INTERVAL_MAX_NS;
}

/* The daemon may have been paused together with the supervisor, so that time does not count.  The
 * next ping gets a whole interval only once, or repeated pauses would hide a hang for ever. */
static void
pause_discount(struct sam_ping *ping, uint64_t now_ns)
{
	const uint64_t earliest_ns = now_ns + interval_ns(ping);

	ping->due_ns += now_ns - ping->next_ns;
	if (ping->due_ns < earliest_ns && !ping->extended) {
		ping->due_ns = earliest_ns;
		ping->extended = true;
	}
}

bool
sam_ping_step(struct sam_ping *ping, uint64_t now_ns)
{
	const bool waits = ping->due_ns != 0;
	const bool was_paused = now_ns > ping->next_ns + interval_ns(ping);

	if (ping->timeout_ns == 0)
		return false;
	if (waits && was_paused)
		pause_discount(ping, now_ns);
	if (waits && now_ns >= ping->due_ns)
		ping->hung = true;
	if (now_ns < ping->next_ns)
		return false;
	if (!waits)
		ping->due_ns = now_ns + ping->timeout_ns;
	ping->next_ns = now_ns + interval_ns(ping);
	return true;
}

/* A daemon that resumes may not know yet that it was excluded, so a mere answer ends no hang. */
void
sam_ping_answered(struct sam_ping *ping, bool confirmed)
{
	ping->due_ns = 0;
	ping->extended = false;
	if (confirmed)
		ping->hung = false;
}

uint64_t
sam_ping_deadline(const struct sam_ping *ping)
{
	const bool may_expire = ping->due_ns != 0 && !ping->hung;

	if (ping->timeout_ns == 0)
		return SAM_NEVER;
	return may_expire && ping->due_ns < ping->next_ns ? ping->due_ns : ping->next_ns;
}
