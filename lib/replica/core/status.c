/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The status that the program sees, and its reasons.
 */
#include <inttypes.h>
#include <stdio.h>

#include "lib/replica/core/parts.h"
#include "lib/replica/core/suspect.h"

static const char why_ready[] = "The replica is ready.";
static const char why_stalled[] = "The replica is ready, but commands wait for its program. A "
    "callback may hang.";

/* In the text, # stands for the number, and $ for the errno of that number. */
struct why {
	replica_state_t state;
	const char *text;
	uint64_t number;
	bool alarms;			/* the log gets it */
};

/* Whether single quotes are enough to make the name one argument, which is not an option. */
static bool
name_can_be_typed(const char *name)
{
	for (const char *at = name; *at != '\0'; at++)
		if (*at < ' ' || *at > '~' || *at == '\'')
			return false;
	return name[0] != '-';
}

bool
reason_command_add(char text[REASON_BYTES], const char *verb, const char *name,
    const char *options)
{
	static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	    "0123456789._-";
	const size_t len = strlen(text);
	const char *quote = "";

	if (name == nullptr || name[0] == '\0')
		name = "<name>";
	else if (!name_can_be_typed(name))
		return false;
	else if (name[strspn(name, plain)] != '\0')
		quote = "'";
	if (snprintf(text + len, REASON_BYTES - len, " corosync-replicatool %s %s%s%s%s", verb,
	    quote, name, quote, options) < (int) (REASON_BYTES - len))
		return true;
	text[len] = '\0';
	return false;
}

void
core_warn(struct core *core, const char *text)
{
	if (core->why == core->why_warned && strcmp(text, core->why_warned) != 0)
		core->why = nullptr;
	(void) snprintf(core->why_warned, REASON_BYTES, "%s", text);
}

static struct why
ready_explain(const struct core *core)
{
	struct why why = { REPLICA_READY, why_ready, (uint64_t) core->disk.compaction_error, true };

	if (core->lease.stalled)
		why.text = why_stalled;
	else if (core->check.disputed && check_suspects_digest(core))
		why.text = "The replica is ready, but its digest has differed from that of the "
		    "others since it copied the state. The digest probably changes with a snapshot "
		    "and restore. Fix the program.";
	else if (core->check.disputed)
		why.text = "The replica is ready, but the digests differ, and the replicas cannot "
		    "tell which one is correct. Stop the clients, back up a correct replica with "
		    "--node, and restore that.";
	else if (core->disk.compaction_error != 0)
		why.text = "The replica is ready, but its directory cannot be compacted: $. It "
		    "continues until the disk is full.";
	else if (core->why_warned[0] != '\0')
		why.text = core->why_warned;
	else if (offer_thread_is_overdue(core))
		why.text = "The replica is ready, but the thread that writes its snapshot is slow "
		    "or hangs. Backups, new replicas and the compaction of a directory need it.";
	else if (check_thread_is_overdue(core))
		why.text = "The replica is ready, but the thread that computes its digest is slow "
		    "or hangs. Its state is not compared with that of the others meanwhile.";
	else if (core->offer.was_killed)
		why.text = "The replica is ready, but the callback snapshot has failed. Its child "
		    "process wrote nothing for too long, and was killed. The next attempt gets "
		    "twice the time.";
	else if (core->offer.has_failed)
		why.text = "The replica is ready, but the callback snapshot has failed. Backups, "
		    "new replicas and the compaction of a directory need it.";
	else if (core->disk.rotten)
		why.text = "The replica is ready, but its directory is damaged. Keep it running "
		    "until it has rewritten the directory.";
	else if (core->backlog.behind.lasts)
		why.text = "The replica is ready, but its program lags behind a majority. Its "
		    "reads are delayed, and it does not become the leader.";
	else if (core->backlog.holds_back)
		why.text = "The replica is ready, but overloaded. Its commands wait unsent until a "
		    "majority has applied the earlier ones.";
	else if (core->backlog.lag.lasts)
		why.text = "The replica is ready, but its program lags behind the committed "
		    "commands.";
	else if (core->restart_ignored)
		why.text = "The replica is ready. The requested restart had no effect, because it "
		    "has taken the state of the others. To replace that state, restore a backup.";
	else if (core->disk.damaged)
		why.text = "The replica is ready. Its directory was damaged, and is being "
		    "repaired.";
	else if (core->disk.kept_is_full)
		why.text = "The replica is ready, but its directory has no room for another "
		    "replaced state. Check the files " STORE_KEPT_PREFIX "* with "
		    "corosync-replicatool inspect, and then remove them.";
	else if (core->disk.kept_number != 0)
		why = (struct why) { REPLICA_READY, "The replica is ready. Its directory keeps a "
		    "replaced state as " STORE_KEPT_PREFIX "#. Check that with "
		    "corosync-replicatool inspect, and then remove it.", core->disk.kept_number,
		    true };
	why.alarms = why.text != why_ready && why.text != why_stalled;
	return why;
}

static bool
failure_may_be_local(const struct core *core)
{
	const struct voters *voters = &core->view.electorate.set[NEW];

	for (uint32_t i = 0; i < voters->count; i++)
		if (voters->voter[i].seen[SEEN_TOLD] > core->failed)
			return true;
	return core->failed <= core->doubt;
}

static struct why
failure_explain(const struct core *core)
{
	return (struct why) { REPLICA_STOPPED, !failure_may_be_local(core)
	    ? "The callback apply has failed. The command has the position #. Use "
	    "corosync-replicatool failed to see it, and its command skip to continue without it."
	    : "The callback apply has failed. The command has the position #. Another program may "
	    "have applied it, so deploy one that knows it. Use corosync-replicatool failed to see "
	    "it.", core->failed, true };
}

/* Returns the reason for a wait while snapshot() hangs in `stuck`.  That replica still votes, and
 * without a directory its end loses that vote. */
static const char *
hang_explain(const struct core *core, const struct voter *stuck)
{
	const struct voters *voters = &core->view.electorate.set[NEW];
	bool donor_awaits_turn = false;

	for (const struct voter *v = voters->voter; v < voters->voter + voters->count; v++)
		if (v->id == core->fetch.donor)
			donor_awaits_turn = v->claim != 0 && (v->health & HEALTH_HAS_TURN) == 0;
	if (!donor_awaits_turn)
		return "The replica waits for the state. The callback snapshot hangs on node #, or "
		    "is slow.";
	if ((stuck->traits & TRAIT_DISK) != 0)
		return "The replica waits for the state. The callback snapshot hangs on node #, "
		    "and the last working replica is not asked for one. If it never returns, "
		    "restart that program.";
	return "The callback snapshot hangs on node #, and the last working replica is not asked "
	    "for one. If you stop that program, the group waits until an operator restarts it.";
}

static struct why
fetch_explain(const struct core *core)
{
	const struct voter *stuck = health_find(core, HEALTH_PROGRAM_HANGS);
	struct why why = { REPLICA_CATCHING_UP, "The replica is copying the state from another "
	    "replica.",
	    core->fetch.refuser_nodeid, false };
	const bool fetches = core->view.active && !core->view.synced;
	/* A snapshot from a directory has no serial. */
	const bool loads = core->restoring >= RESTORE_DUE && core->restore.serial == 0;
	const struct voter *idle = health_find(core, HEALTH_NO_DISPATCH);

	if ((health_flags(core) & HEALTH_NO_DISPATCH) != 0) {
		why.text = core->health.in_changed ? "The callback changed of this replica hangs."
		    : "The program of this replica has not called replica_dispatch(), so the "
		    "callback snapshot or restore cannot run. It may be busy, or wait for quorum "
		    "in sam_start().";
		why.alarms = true;
	} else if (fetches && idle != nullptr && idle->id == core->fetch.donor) {
		why.text = "The replica waits for the state, because the program on node # has not "
		    "called replica_dispatch(), or hangs in a callback.";
		why.number = idle->nodeid;
	} else if (core->restoring == RESTORE_OWN) {
		why.text = "The replica is making the first snapshot, with which all replicas "
		    "begin.";
	} else if (core->restoring == RESTORE_DUE && state_is_pinned(core)) {
		why.text = "The callback restore waits for a thread that reads the earlier state "
		    "for a snapshot or a digest.";
	} else if (!fetches && loads) {
		why.text = "The replica is restoring the snapshot of its directory.";
	} else if (!fetches && core->restoring == RESTORE_RUNS) {
		why.text = "The replica has received the state, and its callback restore is "
		    "running.";
	} else if (!fetches && core->restoring == RESTORE_NONE && core->applied < core->commit) {
		why.text = "The replica is replaying the commands of its log.";
	} else if (core->fetch.refuser_nodeid != 0 && core->fetch.refuser_is_outvoted) {
		why.text = "The replica on node # provides no snapshot, because its digest has "
		    "differed from that of the majority. Start another replica that has the state.";
		why.alarms = true;
	} else if (core->fetch.refuser_nodeid != 0) {
		why.text = "The snapshot of the replica on node # has failed. This replica "
		    "requests another one.";
	} else if (core->fetch.donor_failed) {
		why.text = "The replicas that have the state have stopped at a failed command. Use "
		    "corosync-replicatool failed to see it, and its command skip to continue "
		    "without it.";
	} else if (stuck != nullptr && (stuck->health & HEALTH_CLAIMS) != 0 && !core->view.synced) {
		why.text = hang_explain(core, stuck);
		why.number = stuck->nodeid;
	}
	return why;
}

/* What keeps the replica from serving, whatever the majority says.  Otherwise the text is NULL. */
static struct why
obstacle_find(const struct core *core, uint64_t now_ns)
{
	const struct view *view = &core->view;
	const struct voter *blocker = health_blocker(core, now_ns);
	struct why why = { REPLICA_WAITING, nullptr, 0, true };

	if ((core->health.hangs & HEALTH_DISK_HANGS) != 0) {
		why.text = "The disk of this replica hangs. Its directory is synced up to position "
		    "#.";
		why.number = core->disk.synced_end;
	} else if (core->disk.replaced && core->offer.has_failed) {
		why.text = "The callback snapshot has failed. The directory needs one after a skip "
		    "or a restore, and takes no commands until then.";
	} else if (view->votes && suspect_waits(core)) {
		why.text = "The skip of position # waits until a majority has recorded it, and all "
		    "replicas are upgraded. To apply the command, remove " SUSPECT_SKIP_FILE
		    " and start again.";
		why.number = core->recorded.position;
	} else if (core->restoring != RESTORE_NONE || (view->active && !view->votes)) {
		why = fetch_explain(core);
	} else if ((core->health.hangs & HEALTH_PROGRAM_HANGS) != 0) {
		why.text = core->offer.in_callback ? "The callback snapshot of this replica hangs."
		    : "The program of this replica hangs in a callback, or does not call "
		    "replica_dispatch().";
	} else if (view->active && core->applied < least(core->ready_index, core->commit)) {
		why = fetch_explain(core);
	} else if (blocker != nullptr) {
		why.text = (blocker->health & HEALTH_DISK_HANGS) != 0
		    ? "No majority can write commands to disk, because the disk on node # hangs."
		    : "No majority can write commands to disk, because the program on node # has "
		    "not made the snapshot that its directory needs.";
		why.number = blocker->nodeid;
	} else if (view->active && view->electorate.founding) {
		why.text = "The start waits until all replicas have the state.";
		why.alarms = false;
	}
	return why;
}

static struct why
state_find(struct core *core, uint64_t now_ns)
{
	const uint64_t heard_ns = core->view.synced
	    ? electorate_reached(&core->view.electorate, SEEN_TIME) : 0;
	const struct why obstacle = obstacle_find(core, now_ns);

	if (core->failed != 0)
		return failure_explain(core);
	if (core->member_count == 0)
		return (struct why) { REPLICA_CONNECTING, core->why_absent, 0, false };
	if (close_is_leaving(core))
		return (struct why) { REPLICA_WAITING, "The replica is closing.", 0, false };
	if (obstacle.text != nullptr) {
		core->ready_ns = 0;
		return obstacle;
	}
	if (heard_ns != 0)
		core->ready_ns = heard_ns + core->lease.length_ns;
	if (now_ns < core->ready_ns && core->is_outvoted)
		return (struct why) { REPLICA_WAITING, "The digest of this replica has differed "
		    "from that of a majority. It waits until a majority confirms its digest.",
		    0, true };
	if (now_ns < core->ready_ns)
		return ready_explain(core);
	return (struct why) { REPLICA_WAITING, core->why_waiting, 0, core->wait_alarms };
}

bool
status_warns(const struct core *core)
{
	return core->status.state == REPLICA_READY && core->why != why_ready;
}

static void
reason_print(struct core *core, const struct why *why)
{
	char *reason = core->status.reason;
	const bool has_users_text = why->text == core->why_warned || why->text == core->why_waiting;
	const int len = (int) strcspn(why->text, has_users_text ? "" : "#$");
	const char *rest = why->text + len;

	if (*rest == '#')
		(void) snprintf(reason, REASON_BYTES, "%.*s%" PRIu64 "%s", len, why->text,
		    why->number, rest + 1);
	else if (*rest == '$')
		(void) snprintf(reason, REASON_BYTES, "%.*s%s%s", len, why->text,
		    strerror((int) why->number), rest + 1);
	else if (why->text == why_ready && core->status.leader_nodeid != 0)
		(void) snprintf(reason, REASON_BYTES, "%s Node %u leads.", why_ready,
		    core->status.leader_nodeid);
	else
		(void) snprintf(reason, REASON_BYTES, "%s", why->text);
}

uint64_t
status_tick(struct core *core, uint64_t now_ns)
{
	struct replica_status *status = &core->status;
	const struct lease *lease = &core->lease;
	const struct voters *voters = &core->electorate.set[NEW];
	const struct why why = state_find(core, now_ns);
	const replica_state_t state = why.state;
	const bool is_new = why.text != core->why || why.number != core->why_number;
	const bool leads = lease->until_ns > now_ns;
	const bool follows = lease->holder != core->settings.id && state == REPLICA_READY;
	const uint32_t leader_nodeid = leads ? status->nodeid : follows ? lease->leader_nodeid : 0;
	const uint32_t count = core->origin != 0 ? (uint32_t) most(voters->size, voters->count)
	    : core->count;
	/* A slow changed() causes the warning why_stalled, and its return ends that. */
	const bool is_stall_news = is_new && state == status->state
	    && (why.text == why_stalled || core->why == why_stalled);
	const bool changed = (is_new && !is_stall_news) || status->term != lease->term
	    || status->leader_nodeid != leader_nodeid || (status->leader_until_ns != 0) != leads
	    || status->failed != core->failed || (status->durable != 0) != core->is_durable
	    || status->lowest_version != core->lowest_version || status->count != count;

	if (status->failed != core->failed)
		status->cause = core->failed != 0 ? REPLICA_CAUSE_COMMAND : REPLICA_CAUSE_NONE;
	status->state = state;
	status->term = lease->term;
	status->leader_nodeid = leader_nodeid;
	status->leader_until_ns = leads ? lease->until_ns : 0;
	status->applied = core->applied;
	status->present = core->member_count;
	status->count = count;
	status->origin = core->origin;
	status->start = core->origin != 0 ? core->start : REPLICA_START_NONE;
	status->durable = core->is_durable;
	status->durable_from = core->is_durable ? core->electorate.durable_from - 1 : 0;
	status->failed = core->failed;
	status->lowest_version = core->lowest_version;
	core->status_changed |= changed;
	if (is_stall_news)
		core->stall_changed = why.text != core->why_told;
	if (changed || is_new) {
		core->why = why.text;
		core->why_number = why.number;
		reason_print(core, &why);
	}
	if (is_new && why.alarms)
		core_note(core, "%s", status->reason);
	return least(leads ? lease->until_ns : NEVER,
	    state == REPLICA_READY ? core->ready_ns : NEVER);
}
