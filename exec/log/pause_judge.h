/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Names the cause of a pause.  A cause must account for half of the pause, and where the evidence
 * fits two causes the answer is "unknown".
 */
#ifndef CORE_PAUSE_JUDGE_H
#define CORE_PAUSE_JUDGE_H
#include "exec/log/record_sites.h"
#include "exec/os/counters.h"

#define PAUSE_SAMPLE_NS	UINT64_C(2000000000)

/* The sampling thread measures its own delays. */
struct pause_signs {
	uint64_t held_ns;		/* sleeps in which the kernel has stopped it */
	uint64_t stopped_ns, frozen_ns;	/* the same with SIGCONT, or with a use of the freezer */
	uint64_t overslept_ns;		/* its timer came so much too late */
};

struct pause_evidence {
	struct counters usual;		/* the growth between two samples without a pause */
	struct counters grown;		/* the growth since the last sample before the pause */
	struct pause_signs signs;
	struct circumstances now;
};

struct pause_verdict {
	enum pause_cause cause;
	uint64_t evidence_ns;		/* what its counter shows */
};

struct pause_verdict pause_judge(const struct pause_evidence *evidence, uint64_t pause_ns);
#endif
