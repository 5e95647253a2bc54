/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds how each run of a daemon ended, and what is missing between the records of a node.
 *
 * After a power failure, only the history on disk is left of a run.  It proves that the daemon ran
 * until its last event, and says nothing about the time after that.  So the other nodes must tell
 * when and how that run ended.  If they cannot, there is a gap.
 */
#include <stdlib.h>

#include "tools/fplay/fplay_find.h"
#include "tools/fplay/explain/internal.h"

#define HEARD_NS	(150 * MS)	/* a member that runs is heard within this time */
#define SAVED_NS	(3000 * MS)	/* a working disk has each ring after this time */

/* --- the order of the runs ------------------------------------------------------------------- */

const struct life *
story_run_at(const struct story *story, unsigned int node, int64_t at)
{
	const struct life *last = nullptr;

	LIVES_EACH(life, story)
		if (life->node == node && node != STORY_NOBODY && life->start <= at
		    && (last == nullptr || life->start > last->start))
			last = life;
	return last;
}

/* A run names the one before it, which may have failed before it had a node id.  Older versions do
 * not, and they lose the last run of each boot.  A boot begins a new monotonic clock. */
static bool
skips_runs(const struct story *story, const struct life *life)
{
	const struct life *next = life->next;
	const struct cs_record_head *h = fplay_file_head(next->file);

	if (!life->saves || next->previous == 0)
		return h->start_wall_ns - h->start_monotonic_ns - fplay_file_offset_ns(life->file)
		    + NEAR_NS > 2 * NEAR_NS || life->partial;
	LIVES_EACH(other, story)
		if (fplay_file_head(other->file)->start_wall_ns == next->previous
		    && (other == life || fplay_file_head(other->file)->node_id == 0))
			return false;
	return true;
}

static void
next_find(const struct story *story, struct life *life)
{
	LIVES_EACH(other, story)
		if (other->node == life->node && other->start > life->start
		    && (life->next == nullptr || other->start < life->next->start))
			life->next = other;
	life->skips = life->next != nullptr && skips_runs(story, life);
}

static bool
ends_in_gap(const struct life *life)
{
	return life->untold || life->skips || (life->next != nullptr && !life->next->whole);
}

int64_t
story_horizon(const struct story *story, unsigned int node, int64_t from)
{
	const struct life *life = story_run_at(story, node, from);

	if (life == nullptr || life->from > from)
		return from;
	for (; life != nullptr; life = life->next)
		if (ends_in_gap(life))
			return later(life->end, from);
	return INT64_MAX;
}

void
story_name_add(struct story *story, const struct life *life, int64_t at, unsigned int node,
    const char *text)
{
	struct story_name *name = reallocarray(story->name, story->name_count + 1, sizeof *name);

	story->failed |= name == nullptr;
	if (name == nullptr)
		return;
	story->name = name;
	name += story->name_count++;
	*name = (struct story_name) { life, (uint64_t) at, node, "" };
	(void) snprintf(name->text, sizeof name->text, "%s", text);
}

/* The run that is nearest to that time decides.  Of several, that of the node itself does. */
const char *
story_name(const struct story *story, unsigned int node, int64_t at)
{
	const struct story_name *best = nullptr;
	const struct life *own = story_life(story, node, at, at);
	int64_t least = own != nullptr && own->whole && own->sums ? 2 : INT64_MAX;

	for (size_t i = 0; i < story->name_count && node != STORY_NOBODY; i++) {
		const struct story_name *name = &story->name[i];
		const struct life *life = name->life;
		const int64_t away = later(later(life->start - at, at - life->end), 0)
		    + (life->node != node);

		if (name->node == node && (away < least || (best != nullptr && best->life == life
		    && story_time(story, (size_t) (life - story->life), name->monotonic_ns)
		    <= (uint64_t) at))) {
			best = name;
			least = away;
		}
	}
	return best != nullptr ? best->text : "";
}

/* --- ends that are recorded ------------------------------------------------------------------ */

enum ending
story_ending(const struct fplay_file *file)
{
	const uint32_t end = fplay_file_head(file)->end;

	if (end != CS_RECORD_RUNNING)
		return end == CS_RECORD_STOPPED ? ENDING_STOP : ENDING_CRASH;
	if (fplay_file_origin(file) != FPLAY_ORIGIN_FILE)
		return fplay_file_origin(file) == FPLAY_ORIGIN_ALIVE ? ENDING_NONE : ENDING_KILL;
	return fplay_is_alive(file) && fplay_is_written(file) ? ENDING_NONE : ENDING_UNKNOWN;
}

/* A file without an end may be a copy from a living daemon.  It was killed if another life follows,
 * or if another node learned that its process was gone. */
static bool
was_killed(const struct story *story, const struct life *life)
{
	FACTS_EACH(fact, story) {
		const struct change *c = fact->change;

		if (fact->kind == FACT_STALL && fact->from > life->to + NEAR_NS
		    && nodes_has(&c->before, life->node)
		    && story_life(story, life->node, fact->from, fact->from - SLACK_NS) == nullptr)
			return false;	/* it was still a member later */
		if (fact->kind == FACT_STALL && overlap(fact, life->to, life->to) >= -SLACK_NS
		    && (nodes_has(&c->closed, life->node) || nodes_has(&c->restarted, life->node)))
			return true;
	}
	LIVES_EACH(other, story)
		if (other->node == life->node && other != life && other->from >= life->to)
			return true;
	return false;
}

/* Did the others miss this node after its last sign of life, and before this time? */
static bool
is_missed(const struct story *story, const struct life *life, int64_t before)
{
	FACTS_EACH(fact, story)
		if (fact->kind == FACT_STALL && nodes_has(&fact->change->gone, life->node)
		    && life->ran >= fact->from - SLACK_NS && life->ran < (fact->from + fact->to) / 2
		    && fact->from < before)
			return true;
	return false;
}

/* A daemon that has recorded nothing since the others missed it did not run.  Without the records
 * of the traffic, only the watchdog proves that. */
static bool
hang_judge(struct story *story, struct life *life)
{
	const bool lives = life->ending == ENDING_NONE;
	const int64_t to = lives ? story->end : life->end;
	struct incident *one;

	if (!life->watchdog && !((lives || life->ending == ENDING_CRASH)
	    && !fplay_file_is_partial(life->file)
	    && is_missed(story, life, lives ? to : to - 2 * SLACK_NS)))
		return false;
	life->hang = (struct fact) { .kind = FACT_PAUSE, .life = life, .from = life->ran, .to = to,
	    .open = lives, .reason = life->hang.reason };
	one = incident_add(story, CAUSE_PAUSE, life->ran, to, life->node);
	one->fact = &life->hang;
	one->life = lives ? nullptr : life;
	one->open = lives;
	return true;
}

static void
end_judge(struct story *story, struct life *life)
{
	if (life->ending == ENDING_UNKNOWN && (life->result[0] != '\0' || was_killed(story, life)))
		life->ending = ENDING_KILL;
	if (!hang_judge(story, life) && life->ending >= ENDING_STOP)
		incident_add(story, life->ending == ENDING_STOP ? CAUSE_STOP : CAUSE_CRASH,
		    life->to, life->to, life->node)->life = life;
}

/* --- ends that the survivors tell ------------------------------------------------------------ */

struct testimony {	/* 0: never */
	int64_t heard;			/* by any other node, for the last time */
	int64_t missed;			/* the end of the last silence that one has recorded */
	int64_t ring;			/* the last one that had the node */
	int64_t deaf;			/* since then it heard no others, by its own record */
	int64_t left, closed;		/* it announced its leave; its process was gone */
};

static void
departure_take(struct testimony *t, const struct fact *stall, unsigned int node)
{
	const struct change *c = stall->change;

	t->heard = later(t->heard, stall->life->saves ? 0 : stall->from);
	if (nodes_has(&c->left, node))
		t->left = c->ring_at;
	if (nodes_has(&c->closed, node))
		t->closed = c->ring_at;
	if (nodes_has(&c->silent, node))
		t->missed = later(t->missed, stall->to);
}

static struct testimony
testimony_find(const struct story *story, const struct life *life)
{
	struct testimony t = { .heard = 0 };

	FACTS_EACH(f, story) {
		if (f->from < life->start
		    || (life->next != nullptr && f->from >= life->next->start))
			continue;
		if (f->kind == FACT_RING && nodes_has(&f->change->after, life->node))
			t.ring = f->to;
		if (f->kind == FACT_STALL && f->life == life && f->change->unfinished)
			t.deaf = f->from;
		if (f->kind == FACT_STALL && nodes_has(&f->change->gone, life->node)) {
			departure_take(&t, f, life->node);
			/* It may have started again before it was excluded. */
			if (life->next != nullptr && f->to > life->next->start)
				t.heard = later(t.heard, f->from);
		}
		if (f->kind >= FACT_APART && f->kind <= FACT_HEARD_AGAIN && f->peer == life->node) {
			t.heard = later(t.heard, f->from);
			t.missed = later(t.missed, f->kind == FACT_APART ? f->to : 0);
		}
	}
	return t;
}

/* A node that ran while nobody heard it did not end when it fell silent.  A history that lacks a
 * ring was not written any more.  A port that closes long after the silence is a new boot's. */
static enum cause
testimony_judge(const struct testimony *t, const struct life *life)
{
	if (t->heard == 0 || later(life->to, t->ring) > t->heard + HEARD_NS
	    || t->deaf + SLACK_NS > t->heard || t->ring > life->to + SAVED_NS)
		return CAUSE_UNDECIDED;
	if (llabs(t->left - t->heard) < NEAR_NS)
		return CAUSE_STOP;
	if (llabs(t->closed - t->heard) < SETTLE_NS || life->result[0] != '\0')
		return CAUSE_CRASH;
	return t->missed > t->heard + SLACK_NS ? CAUSE_SILENCE : CAUSE_UNDECIDED;
}

static void
lost_judge(struct story *story, struct life *life)
{
	const struct testimony t = testimony_find(story, life);
	const enum cause cause = testimony_judge(&t, life);

	if (life->ending == ENDING_KILL || life->next != nullptr || cause != CAUSE_UNDECIDED)
		life->ending = ENDING_LOST;
	life->untold = life->ending == ENDING_LOST && cause == CAUSE_UNDECIDED;
	if (cause == CAUSE_UNDECIDED)
		return;
	life->ran = later(life->to, t.heard);
	life->end = later(life->end, life->ran);
	if (!hang_judge(story, life))
		incident_add(story, cause, life->ran, life->ran, life->node)->life = life;
}

void
story_runs(struct story *story)
{
	LIVES_EACH(life, story) {
		if (life->node == STORY_NOBODY)
			continue;
		next_find(story, life);
		if (life->partial)
			lost_judge(story, life);
		else
			end_judge(story, life);
	}
}

static bool
is_fenced_during(const struct story *story, unsigned int node, int64_t from, int64_t to)
{
	FENCES_EACH(fence, story) {
		const int64_t begin = fence->ordered_at != 0 ? fence->ordered_at : fence->at;

		if (fence->incident == nullptr || fence->told->failed || fence->node != node)
			continue;
		if (begin <= to && fence->at + fence->told->blur_ns + SLACK_NS >= from)
			return true;
	}
	return false;
}

bool
story_downtime(const struct story *story, const struct life *life,
    struct story_downtime *ret_downtime)
{
	const int64_t restart = life->next != nullptr ? life->next->start : INT64_MAX;
	enum cause cause = CAUSE_GAP;

	if (life->ending == ENDING_NONE && life->next == nullptr)
		return false;
	/* A daemon that failed before it had a node id is in no incident. */
	if (life->ending == ENDING_STOP)
		cause = CAUSE_STOP;
	else if (life->ending == ENDING_CRASH || life->ending == ENDING_KILL)
		cause = CAUSE_CRASH;
	INCIDENTS_EACH(one, story)
		if (one->life == life && one->cause != CAUSE_GAP)
			cause = is_ending(one) ? one->cause : CAUSE_CRASH;
	*ret_downtime = (struct story_downtime) { .cause = cause, .from = life->end,
	    .to = later(life->end, earlier(restart, story->end)),
	    .fenced = is_fenced_during(story, life->node, life->end, restart) };
	return true;
}

void
story_gaps(struct story *story)
{
	LIVES_EACH(life, story) {
		struct incident *gap;

		if (life->untold || !ends_in_gap(life))
			continue;
		gap = incident_add(story, CAUSE_GAP, life->end, later(life->end,
		    life->next != nullptr ? life->next->from : story->end), life->node);
		gap->life = life;
		gap->open = life->next == nullptr;
	}
}
