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
		say(w, " Its notice of the stop did not reach $n, so the network had a fault too.",
		    one->observers);
}

/* The daemon has recorded who stopped it as a signal, or as a process and its user. */
static void
say_stop(struct words *w, const struct life *life)
{
	const uint64_t status = fplay_file_head(life->file)->end_value;
	unsigned int pid, user;

	if (life->stopped_by[0] == '\0')
		say(w, "The daemon of $N exited");
	else if (sscanf(life->stopped_by, "process %u of user %u", &pid, &user) != 2)
		say(w, "$N was stopped cleanly by $s", life->stopped_by);
	else if (user == 0)
		say(w, "$N was stopped cleanly by root (process $u), for example with systemctl "
		    "stop or by a shutdown of the machine", (uint64_t) pid);
	else
		say(w, "$N was stopped cleanly by the user with uid $u (process $u)",
		    (uint64_t) user, (uint64_t) pid);
	say(w, status != 0 ? ", with exit status $u." : ".", status);
}

/* The rule "removal" applies to a member that does not leave by itself. */
static void
say_removal(struct words *w)
{
	bool has_stopped = true;

	FACTS_EACH(fact, w->story)
		if (fact->kind == FACT_EXCLUDED && fact->incident == w->one)
			has_stopped &= !has_rule(fact, "removal");
	say(w, "$N was removed from the cluster: a reload deleted it from the node list");
	say(w, has_stopped || w->one->life != nullptr ? ", and its daemon stopped cleanly."
	    : ". Its daemon did not leave by itself, and may still be running.");
}

/* Only the other nodes have a record of this end. */
static void
say_noticed_end(struct words *w)
{
	const struct incident *one = w->one;

	if (one->cause == CAUSE_STOP)
		say(w, "$N stopped cleanly, for example for a restart or a reboot.");
	else if (nodes_meet(one->fact->change->closed, one->nodes))
		say(w, "The daemon of $N crashed or was killed.");
	else
		say(w, "$N was restarted without a clean stop.");
	say(w, " Its own record of that time is not available, so the reason is not known.");
}

void
say_end(struct words *w)
{
	const struct incident *one = w->one;
	const struct life *life = one->life;

	if (one->occasion == OCCASION_REMOVAL) {
		say_removal(w);
	} else if (one->occasion == OCCASION_REBOOT) {
		say(w, "$N was rebooted: its daemon stopped cleanly, and started again after a new "
		    "boot of the machine.");
	} else if (life == nullptr) {
		say_noticed_end(w);
	} else if (one->cause == CAUSE_SILENCE) {
		say(w, "$N stopped responding, and its daemon $s. The likely cause is a power "
		    "failure or a reset. A hang or a network outage is also possible, if the "
		    "machine went down before it could record that.",
		    life->next == nullptr && one->back_at == 0 ? "has not run since"
		    : "did not run until its next start");
	} else if (strcmp(life->result, "oom-kill") == 0) {
		say(w, "The daemon of $N was killed by the out-of-memory killer.");
	} else if (life->partial) {
		say(w, one->cause == CAUSE_STOP ? "$N stopped cleanly."
		    : "The daemon of $N crashed or was killed.");
		say(w, " Its last events did not reach the disk, so the reason is not known.");
	} else if (life->ending == ENDING_STOP) {
		say_stop(w, life);
	} else if (life->ending == ENDING_CRASH) {
		say(w, "$N crashed with signal $u",
		    (uint64_t) fplay_file_head(life->file)->end_value);
		say_doing(w, life);
	} else if ((one->told && one->excluded_at < one->from + SETTLE_NS)
	    || nodes_count(one->observers) == 0) {
		say(w, "$N was killed abruptly, for example by SIGKILL or by the out-of-memory "
		    "killer.");
	} else {
		say(w, "The daemon of $N was killed abruptly. The records do not show whether it "
		    "had been hanging before.");
	}
	if (life != nullptr)
		say_lost_leave(w);
}

void
say_pause(struct words *w)
{
	const struct life *life = w->one->life;

	say(w, "$N did not run for $T.");
	say_reasons(w);
	if (life == nullptr)
		return;
	say(w, life->watchdog ? " Then systemd's watchdog killed the daemon"
	    : " Then signal $u killed the daemon",
	    (uint64_t) fplay_file_head(life->file)->end_value);
	say_doing(w, life);
}

void
say_skipped_runs(struct words *w, const struct life *life)
{
	say(w, life->next->previous != 0 ? " The daemon of $n ran at least once without a record."
	    : " The daemon of $n may have run without a record.", nodes_of(life->node));
}

void
say_gap(struct words *w)
{
	const struct incident *one = w->one;
	const struct life *next = one->life->next;

	if (one->occasion == OCCASION_POWER) {
		say_outage(w);
		return;
	}
	say(w, "$N has no record of the next $t.", one->to - one->from);
	if (one->life->skips)
		say_skipped_runs(w, one->life);
	say(w, next->whole ? " Its next record begins with a start at $d."
	    : " It started again at $d, but the first events of that run are overwritten.",
	    next->start);
}
