/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the files that make sentences share.
 */
#ifndef TOOLS_FPLAY_STORY_WORDS_H
#define TOOLS_FPLAY_STORY_WORDS_H
#include "tools/fplay/explain/internal.h"

#define SKEW_NS		(500 * MS)	/* a clock that differs by more is mentioned */

struct words {
	const struct story *story;
	const struct incident *one;
	struct fplay_out *out;
	const char *start;
	int64_t fences_told;		/* those before this time are told */
};

/* $n: struct nodes; $t: int64_t, a duration; $d: int64_t, a date and time; $u: uint64_t; $s: text.
 * "$(a|b)" is "a" after one node, and "b" after several.  $N, $P and $T are the nodes, paths and
 * duration of the incident. */
void say(struct words *w, const char *format, ...);
void say_end(struct words *w);
void say_pause(struct words *w);
void say_gap(struct words *w);
void say_skipped_runs(struct words *w, const struct life *life);
void say_outage(struct words *w);
const char *outage_title(const struct story *story, const struct incident *one);
/* Tells the remaining fences before this time. */
void say_fences(struct words *w, int64_t until);
void say_witness(struct words *w);
void say_refused(struct words *w);
/* Names the recorded rules of the incident, with their evidence. */
void say_rules(struct words *w);
/* Why each half of the incident got the vote of the witness, or did not. */
void say_halves(struct words *w);
/* What is known of a node that has no record of the incident. */
void say_unrecorded(struct words *w, unsigned int node);
/* The suspects of an undecided incident that have no record of it. */
struct nodes story_unrecorded_suspects(const struct story *story, const struct incident *one);
/* Tells the fences and the end of the absence in the order of their times. */
void say_aftermath(struct words *w);
/* Why the nodes of the incident paused. */
void say_reasons(struct words *w);
const char *story_cause_name(const struct incident *one);
/* For how long delivery stopped on the nodes that were not bypassed. */
int64_t story_stopped(const struct story *story, const struct incident *one);
#endif
