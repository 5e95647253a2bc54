/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The sentences about the end of a run, and about records that are missing.
 */
#include <string.h>

#include "tools/fplay/explain/words.h"

static void
say_doing(struct words *w, const struct life *life)
{
	struct fplay_event doing;

	if (!life->partial && fplay_file_doing(life->file, 0, &doing) && doing.site != nullptr) {
		say(w, " in ");
		fplay_text(w->out, &doing);
	}
	say(w, ".");
}

/* The others then wait for the node as for a dead one, and Pacemaker may fence it. */
static void
say_lost_leave(struct words *w)
{
	const struct incident *one = w->one;
	const bool has_left = one->cause == CAUSE_STOP && one->life->stopped_at != 0;
	const bool was_awaited = !one->told && one->excluded_at > one->from + SLACK_NS;

	if (has_left && was_awaited)
		say(w, " Its leave did not reach $n, so the network had a fault too.",
		    one->observers);
}

void
say_end(struct words *w)
{
	const struct incident *one = w->one;
	const struct life *life = one->life;
	const struct cs_record_head *h = life == nullptr ? nullptr : fplay_file_head(life->file);

	if (life == nullptr) {
		say(w, one->cause == CAUSE_STOP ? "$N announced its leave"
		    : nodes_meet(one->fact->change->closed, one->nodes)
		    ? "The daemon of $N ended without announcing its leave"
		    : "$N was restarted without announcing its leave");
		say(w, ". Its record of that time is missing, so the reason is not known.");
	} else if (one->cause == CAUSE_SILENCE) {
		say(w, "$N fell silent at this time and $s, as far as its disk and the other nodes "
		    "show. A power failure or a reset looks like this. So does a pause or a cut, "
		    "if the machine went down before it could write that to disk.",
		    life->next == nullptr && one->back_at == 0 ? "never ran again"
		    : "did not run until its next start");
	} else if (strcmp(life->result, "oom-kill") == 0) {
		say(w, "$N was killed for want of memory.");
	} else if (life->partial) {
		say(w, one->cause == CAUSE_STOP ? "$N announced its leave."
		    : "The daemon of $N ended without announcing its leave.");
		say(w, " The end of its record is not on disk, so the reason is not known.");
	} else if (life->ending == ENDING_STOP) {
		say(w, life->stopped_by[0] != '\0' ? "$N was stopped by $s" : "$N ended",
		    life->stopped_by);
		say(w, h->end_value != 0 ? ", with exit status $u." : ".", (uint64_t) h->end_value);
	} else if (life->ending == ENDING_CRASH) {
		say(w, "$n crashed with signal $u", one->nodes, (uint64_t) h->end_value);
		say_doing(w, life);
	} else if ((one->told && one->excluded_at < one->from + SETTLE_NS)
	    || nodes_count(one->observers) == 0) {
		say(w, "$N was killed without notice, for example by SIGKILL or for want of "
		    "memory.");
	} else {
		say(w, "$n stopped running, and ended without notice. The records do not decide "
		    "whether it was killed at once or hung first.", one->nodes);
	}
	if (life != nullptr)
		say_lost_leave(w);
}

void
say_pause(struct words *w)
{
	const struct life *life = w->one->life;

	say(w, "$N did not run for $T.");
	if (life == nullptr)
		return;
	say(w, life->watchdog ? " Then systemd's watchdog ended it" : " Then signal $u ended it",
	    (uint64_t) fplay_file_head(life->file)->end_value);
	say_doing(w, life);
}

void
say_gap(struct words *w)
{
	const struct incident *one = w->one;
	const struct life *next = one->life->next;

	say(w, next == nullptr ? "$N has no record after this time."
	    : "$N has no record of the next $t.", one->to - one->from);
	if (one->life->untold)
		say(w, " Only the history that it had written to disk is left, as after a power "
		    "failure or a reset at some time in this gap.");
	if (one->life->skips)
		say(w, next != nullptr && next->previous != 0
		    ? " At least one whole run is missing." : " Whole runs may be missing.");
	if (next != nullptr)
		say(w, next->whole ? " It started again at $d."
		    : " It started again at $d, but the first events of that run are overwritten.",
		    next->start);
}

/* This uses the records of the survivors. */
static void
say_heard(struct words *w, unsigned int node)
{
	const struct incident *one = w->one;
	int64_t last = 0, again = one->back_at;

	FACTS_EACH(f, w->story) {
		if (f->peer != node || f->to < one->from)
			continue;
		if (f->kind == FACT_LAST_HEARD && f->to <= one->settled_at)
			last = f->from;
		if (f->kind == FACT_HEARD_AGAIN && (again == 0 || f->to < again))
			again = f->to;
	}
	if (last != 0 && last < one->excluded_at - SLACK_NS)
		say(w, again != 0 ? " It fell silent at $d, and was heard again after $t."
		    : " It fell silent at $d, and no record shows that it was heard again.", last,
		    again - last);
}

void
say_unrecorded(struct words *w, unsigned int node)
{
	const struct incident *one = w->one;
	const struct life *before = story_life(w->story, node, one->from - SKEW_NS,
	    one->from - SKEW_NS), *after = nullptr;
	const struct life *run = story_run_at(w->story, node, one->from);

	LIVES_EACH(life, w->story)
		if (life->node == node && life->from > one->from
		    && (after == nullptr || life->from < after->from))
			after = life;
	if (before != nullptr)
		say(w, " The record of $n ends at that time.", nodes_of(node));
	else if (run != nullptr && run->partial && run->to < one->from)
		say(w, " The history that $n had written to disk ends $t earlier.", nodes_of(node),
		    one->from - run->to);
	else if (after != nullptr && after->whole
	    && (one->back_at == 0 || after->from < one->back_at))
		say(w, " $n started again after $t, but has no record from before, as after a "
		    "reboot.", nodes_of(node), after->from - one->from);
	else
		say(w, after != nullptr && !after->whole
		    ? " The record of $n is overwritten for that time."
		    : " There is no record of $n for that time.", nodes_of(node));
	say_heard(w, node);
}
