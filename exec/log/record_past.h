/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads the record of an earlier run, to say how that run ended.  A power failure may have damaged
 * the file, and another version may have written it.
 */
#ifndef CORE_RECORD_PAST_H
#define CORE_RECORD_PAST_H
#include <corosync/util/text.h>
#include "exec/log/record_sites.h"

struct record_past {
	struct cs_record_head head;
	struct cs_record last[SITE_COUNT];	/* of each kind; zeros if there is none */
	struct cs_record pause;			/* the longest of the last pauses */
	struct cs_record cause;			/* of that pause */
	uint64_t quorum_lost_ns;		/* 0: it had quorum at its end, or never */
	uint64_t inquorate_ns;			/* the last time without quorum */
	uint64_t end_ns;			/* its last sign of life */
	char by[128], result[32];		/* texts of SITE_LEAVING and SITE_RESULT */
};

/* An event explains the end of a run only within this time. */
#define RECORD_RECENT_NS	UINT64_C(60000000000)

/* False: this is no record that this machine has written. */
[[nodiscard]] bool record_head_read(int fd, struct cs_record_head *ret_head);
[[nodiscard]] bool record_past_read(int fd, struct record_past *ret_past);
/* Appends sentences.  `booted`: the record in memory was lost. */
void record_past_tell(const struct record_past *past, bool booted, struct text *text);
/* Appends the name of an enum pause_cause. */
void record_cause_tell(uint64_t cause, struct text *text);
#endif
