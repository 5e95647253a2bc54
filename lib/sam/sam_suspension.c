/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Measures for how long the health check of an instance has been suspended.  That total is the
 * lesser of `now_ns - offset_ns` and `limit_ns`, so it grows until it reaches the limit.  Each
 * single write leaves a valid total, and the supervisor needs no lock that the process could hold.
 */
#include "lib/sam/sam_private.h"

/* A limit far in the future was not written here: the process overwrites its memory. */
uint64_t
sam_suspension_total(const struct sam_suspension *suspension, uint64_t now_ns)
{
	const uint64_t limit_ns = __atomic_load_n(&suspension->limit_ns, __ATOMIC_SEQ_CST);
	const uint64_t offset_ns = __atomic_load_n(&suspension->offset_ns, __ATOMIC_SEQ_CST);
	const uint64_t grown_ns = now_ns > offset_ns ? now_ns - offset_ns : 0;

	if (limit_ns <= grown_ns)
		return limit_ns;
	return limit_ns - grown_ns <= 2 * SAM_SUSPENSION_MAX_NS ? grown_ns : 0;
}

bool
sam_suspension_lasts(const struct sam_suspension *suspension, uint64_t now_ns)
{
	return sam_suspension_total(suspension, now_ns + 1)
	    > sam_suspension_total(suspension, now_ns);
}

/* Further calls do not move the limit, or they would hide a first one that never returns. */
void
sam_suspension_begin(struct sam_suspension *suspension, uint64_t now_ns)
{
	const uint64_t total_ns = sam_suspension_total(suspension, now_ns);

	if (suspension->open_count++ > 0)
		return;
	__atomic_store_n(&suspension->offset_ns, now_ns - total_ns, __ATOMIC_SEQ_CST);
	__atomic_store_n(&suspension->limit_ns, total_ns + SAM_SUSPENSION_MAX_NS, __ATOMIC_SEQ_CST);
}

/* No call is open if it began before this process was supervised. */
void
sam_suspension_end(struct sam_suspension *suspension, uint64_t now_ns)
{
	if (suspension->open_count == 0 || --suspension->open_count > 0)
		return;
	__atomic_store_n(&suspension->limit_ns, sam_suspension_total(suspension, now_ns),
	    __ATOMIC_SEQ_CST);
}

uint64_t
sam_suspension_take(struct sam_suspension *suspension, uint64_t now_ns)
{
	const uint64_t before_ns = suspension->taken_ns;

	suspension->taken_ns = sam_suspension_total(suspension, now_ns);
	return suspension->taken_ns > before_ns ? suspension->taken_ns - before_ns : 0;
}
