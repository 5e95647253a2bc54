/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the parts of the analysis share.
 */
#ifndef TOOLS_FPLAY_STORY_INTERNAL_H
#define TOOLS_FPLAY_STORY_INTERNAL_H
#include <string.h>

#include "tools/fplay/explain/story.h"

#define SLACK_NS	(200 * MS)	/* between the times of two nodes for one event */
#define NEAR_NS		(2000 * MS)	/* nodes find the same fault of a path within this time */
#define SETTLE_NS	(500 * MS)	/* after a new ring, until its quorum is decided */
#define STARTS_NS	(5000 * MS)
#define MEASURE_NS	(10000 * MS)	/* the probes of a path show a loss for so long after it */
#define LOSSY_LATE_NS	(3000 * MS)	/* they notice its start so late, and its end twice so */
#define SICK_SECONDED	2u		/* the value of FACT_SICK if a third node finds that too */

#define FACTS_EACH(each, story) \
	for (struct fact *each = (story)->fact; each != nullptr \
	    && each < (story)->fact + (story)->fact_count; each++)
#define STALLS_EACH(stall, story, one) \
	FACTS_EACH(stall, story) if (stall->kind == FACT_STALL && stall->incident == (one))
#define FENCES_EACH(each, story) \
	for (struct story_fence *each = (story)->fence; \
	    each < (story)->fence + (story)->fence_count; each++)
#define LIVES_EACH(one, story) \
	for (struct life *one = (story)->life; one < (story)->life + (story)->life_count; one++)
#define INCIDENTS_EACH(one, story) \
	for (struct incident *one = (story)->incidents; one != nullptr; one = one->next)

struct old_line {
	enum { OLD_NOTHING, OLD_LAGGARD, OLD_LEAVING, OLD_PAUSED, OLD_QUORUM, OLD_STRANGER,
	    OLD_LINK_CLOSED } kind;
	uint64_t value;			/* the process, the link, or the ms of the pause */
	bool detail;			/* it was disconnected; the node has quorum */
	char by[96];
};

/* `sums`: the version has records for pauses, quorum and other keys. */
struct old_line story_old_line(const struct fplay_event *event, bool sums);
enum ending story_ending(const struct fplay_file *file);	/* as the file alone shows it */
void story_read(struct story *story, struct life *life, struct fplay_file *file);
/* Puts the lives of each node in their order, and begins the incidents of their ends. */
void story_runs(struct story *story);
void story_name_add(struct story *story, const struct life *life, int64_t at, unsigned int node,
    const char *text);
void story_halts(struct story *story);
void story_gaps(struct story *story);
void story_outages(struct story *story);
void story_planned(struct story *story);
/* The nodes that this life has seen removed for good.  NULL: any life. */
struct nodes story_removed(const struct story *story, const struct life *life);
/* Takes the node from each life that belongs to an earlier cluster of that machine alone. */
void story_strangers_drop(struct story *story);
/* Until when the records of that node have no gap, from this time on.  INT64_MAX: to their end. */
int64_t story_horizon(const struct story *story, unsigned int node, int64_t from);
/* The life of that node which started last before this time, or NULL. */
const struct life *story_run_at(const struct story *story, unsigned int node, int64_t at);
void story_evidence(struct story *story);
/* The losses that remain when the other incidents are known. */
void story_losses(struct story *story);
void story_judge(struct story *story);
/* When the first of these nodes was gone in this stop of delivery. */
int64_t story_gone_time(const struct story *story, const struct fact *stall, struct nodes nodes);
/* Finds the causes of undecided incidents: of those with suspects, or of the others. */
void story_network(struct story *story, bool with_suspects);
void story_unrecorded(struct story *story, struct incident *cut);
void story_sick(struct story *story);
void story_quorum_losses(struct story *story);
/* Did this loss of quorum come from the end of the vote of a quorum device? */
bool story_device_lapsed(const struct story *story, const struct fact *loss);
void story_fences(struct story *story);
/* The nodes that were fenced successfully in this incident. */
struct nodes story_fenced(const struct story *story, const struct incident *one);
enum witness_event story_witness_event(const struct fplay_event *event);
void story_witness(struct story *story);
void story_rules(struct story *story);
/* From when on this stop of delivery only waited for the witness; otherwise its end. */
int64_t story_claim_time(const struct story *story, const struct fact *stall);
/* Has a half given up the vote of the witness in this incident? */
bool story_vote_dropped(const struct story *story, const struct incident *one);
/* The life of that node whose record covers this time, or NULL. */
const struct life *story_life(const struct story *story, unsigned int node, int64_t from,
    int64_t to);
/* The last ring of a life until this time of its own clock, or NULL. */
const struct fact *story_last_ring(const struct story *story, const struct life *life, int64_t own);
struct incident *incident_add(struct story *story, enum cause cause, int64_t from, int64_t to,
    unsigned int node);

static inline void
incident_widen(struct incident *one, int64_t from, int64_t to)
{
	one->from = earlier(one->from, from);
	one->to = later(one->to, to);
}

static inline bool
is_near(const struct incident *one, int64_t from, int64_t to, int64_t slack)
{
	return one->from <= to + slack && from <= one->to + slack;
}

/* Of two packet size limits, the lower one explains more. */
static inline bool
is_lower_limit(const struct incident *one, const struct incident *other)
{
	if (one->cause != CAUSE_SIZE || other->cause != CAUSE_SIZE)
		return false;
	return one->fact != nullptr && other->fact != nullptr
	    && one->fact->value < other->fact->value;
}

static inline bool
has_rule(const struct fact *fact, const char *name)
{
	return strcmp(fact->rule.name, name) == 0;
}

static inline bool
is_about_file(const struct fact *fact)
{
	return has_rule(fact, "outdated") || has_rule(fact, "own-outdated");
}

static inline struct nodes
away_nodes(const struct incident *one)
{
	return nodes_count(one->gone) > 0 ? one->gone : one->nodes;
}

/* Nodes have excluded each other. */
static inline bool
is_mutual(const struct incident *one)
{
	return nodes_meet(one->gone, one->observers);
}

static inline bool
is_ending(const struct incident *one)
{
	return one->cause == CAUSE_STOP || one->cause == CAUSE_CRASH || one->cause == CAUSE_SILENCE;
}
#endif
