/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The status that the program sees, and its reasons.
 */
#include <inttypes.h>
#include <stdio.h>

#include "lib/replica/core.h"

#define NODES_TEXT_BYTES	52
#define NODE_TEXT_BYTES		(sizeof ", 4294967295 and more.")

static const char why_ready[] = "The replica is ready.";
static const char why_refused[] = "The snapshot of the replica on node";
static const char why_failed[] = "The callback apply has failed.";

struct missing {
	uint32_t count;
	uint64_t nodeid[REPLICA_COUNT_MAX];
	bool on_disk;			/* one of them can return after its end */
};

static void
missing_add(struct missing *missing, uint64_t nodeid)
{
	uint32_t i = 0;

	while (i < missing->count && missing->nodeid[i] < nodeid)
		i++;
	if (missing->count == REPLICA_COUNT_MAX
	    || (i < missing->count && missing->nodeid[i] == nodeid))
		return;
	memmove(missing->nodeid + i + 1, missing->nodeid + i,
	    (missing->count++ - i) * sizeof nodeid);
	missing->nodeid[i] = nodeid;
}

static bool
node_has_answered(const struct round *round, uint64_t nodeid)
{
	for (uint32_t i = 0; i < round->hello_count; i++)
		if (round->hello[i]->nodeid == nodeid)
			return true;
	return false;
}

static bool
node_is_listed(const struct core *core, uint64_t nodeid)
{
	for (uint32_t i = 0; i < least(core->node_count, REPLICA_COUNT_MAX); i++)
		if (core->nodes[i] == nodeid)
			return true;
	return core->node_count == 0 || core->node_count > REPLICA_COUNT_MAX;
}

/* When a log is elected, a new replica on the node of a voter takes its place. */
static void
voters_miss(struct missing *missing, const struct core *core, const struct voters *voters,
    bool elected)
{
	const struct round *round = &core->round;

	for (const struct voter *v = voters->voter; v < voters->voter + voters->count; v++)
		if (round_hello(round, v->id) == NULL
		    && !(elected && node_has_answered(round, v->nodeid))) {
			missing_add(missing, v->nodeid);
			missing->on_disk |= (v->traits & TRAIT_DISK) != 0
			    && !node_has_answered(round, v->nodeid)
			    && node_is_listed(core, v->nodeid);
		}
}

static void
missing_print(char text[NODES_TEXT_BYTES], const struct missing *missing)
{
	size_t len = (size_t) snprintf(text, NODES_TEXT_BYTES, " Missing: node%s",
	    missing->count > 1 ? "s" : "");
	uint32_t i = 0;

	for (; i < missing->count && len + NODE_TEXT_BYTES <= NODES_TEXT_BYTES; i++)
		len += (size_t) snprintf(text + len, NODES_TEXT_BYTES - len, "%s %u",
		    i > 0 ? "," : "", (unsigned int) missing->nodeid[i]);
	(void) snprintf(text + len, NODES_TEXT_BYTES - len, "%s.",
	    i < missing->count ? " and more" : "");
	if (missing->count == 0)
		text[0] = '\0';
}

static const char *
remedy_find(const struct core *core, const struct verdict *verdict, const struct missing *missing)
{
	if (verdict->source != NULL)
		return missing->count > 0 || core->member_count < core->count
		    ? " Start the other replicas, or bring their nodes back." : "";
	if (verdict->lacks == LACKS_DIRECTORY)
		return " Start the others, or use corosync-replicatool restore.";
	if (verdict->lacks != LACKS_VOTERS)
		return "";
	if (!core->whole)
		return " Nodes are out of reach. Bring them back, or remove them from the cluster.";
	if (round_count(&core->round, HELLO_DAMAGED) > 0)
		return " A directory is damaged. If the others are lost, use "
		    "corosync-replicatool restart.";
	return missing->on_disk ? " Start them. If their directories are lost, use "
	    "corosync-replicatool restart."
	    : " If they have ended, use corosync-replicatool restart.";
}

/* Prepares the reason for a wait after this round. */
void
status_explain(struct core *core, const struct verdict *verdict)
{
	static const char *const texts[] = {
		[LACKS_ANSWERS] = "The replica waits for answers from a majority.",
		[LACKS_VOTERS] = "No majority of the replicas that have the state is here.",
		[LACKS_DIRECTORY] = "No replica here has a state, and a damaged directory has "
		    "lost one.",
		[LACKS_MAJORITY] = "The restart waits for a majority of the replicas.",
		[LACKS_EACH_NODE] = "No replica here has a state. The first start waits for a "
		    "replica on each node, unless the program states their count.",
		[LACKS_REPLICAS] = "No replica here has a state. The first start waits for all "
		    "replicas.",
		[LACKS_MEMBER] = "A member of the group does not answer. It may have a state.",
		[LACKS_NODES] = "No replica here has a state. The first start waits for all nodes "
		    "of the cluster.",
	};
	const struct hello *best = verdict->source != NULL ? verdict->source : verdict->best;
	struct missing missing = { 0 };
	char nodes[NODES_TEXT_BYTES], text[REASON_BYTES];

	for (int set = NEW; set <= OLD && best != NULL; set++)
		voters_miss(&missing, core, &best->electorate.set[set], verdict->source != NULL);
	if (verdict->lacks != LACKS_VOTERS && core->count >= core->node_count)
		for (uint32_t i = 0; i < least(core->node_count, REPLICA_COUNT_MAX); i++)
			if (!node_has_answered(&core->round, core->nodes[i]))
				missing_add(&missing, core->nodes[i]);
	missing_print(nodes, &missing);
	(void) snprintf(text, sizeof text, "%s%s%s", texts[verdict->lacks], nodes,
	    remedy_find(core, verdict, &missing));
	if (core->why == core->why_waiting && strcmp(text, core->why_waiting) != 0)
		core->why = NULL;
	memcpy(core->why_waiting, text, strlen(text) + 1);
}

static const char *
ready_explain(const struct core *core)
{
	if (core->lease.stalled)
		return "The replica is ready, but commands wait for its program. A callback may "
		    "hang.";
	if (core->check.disputed)
		return "The replica is ready, but the digests differ, and none has a majority.";
	if (core->disk.damaged && !core->restart_ignored)
		return "The replica is ready. Its directory was damaged, and is filled again.";
	return !core->restart_ignored ? why_ready : "The replica is ready. Its restart had no "
	    "effect: it has taken the state of the others. Use corosync-replicatool restore to "
	    "replace that.";
}

static replica_state_t
state_find(struct core *core, const char **why, uint64_t now_ns)
{
	const struct view *view = &core->view;
	const uint64_t heard_ns = view->synced
	    ? electorate_reached(&view->electorate, SEEN_TIME) : 0;

	*why = why_failed;
	if (core->failed != 0)
		return REPLICA_STOPPED;
	*why = core->why_absent;
	if (core->member_count == 0)
		return REPLICA_CONNECTING;
	*why = "The replica closes.";
	if (close_is_leaving(core))
		return REPLICA_WAITING;
	*why = core->fetch.refuser_nodeid != 0 ? why_refused
	    : core->fetch.donor_failed ? "The replicas that have the state stand at a failed "
	    "command. Use corosync-replicatool failed to see it, and skip to go on."
	    : "The replica gets the state from another one.";
	if (core->restoring != RESTORE_NONE || (view->active
	    && (!view->votes || core->applied < least(core->ready_index, core->commit)))) {
		core->ready_ns = 0;
		return REPLICA_CATCHING_UP;
	}
	*why = "The start waits until all replicas have the state.";
	if (view->active && view->electorate.founding) {
		core->ready_ns = 0;
		return REPLICA_WAITING;
	}
	if (heard_ns != 0)
		core->ready_ns = heard_ns + core->lease.length_ns;
	*why = now_ns < core->ready_ns ? ready_explain(core) : core->why_waiting;
	return now_ns < core->ready_ns ? REPLICA_READY : REPLICA_WAITING;
}

bool
status_warns(const struct core *core)
{
	return core->status.state == REPLICA_READY && core->why != why_ready;
}

static void
reason_print(struct core *core)
{
	char *reason = core->status.reason;

	if (core->why == why_failed)
		(void) snprintf(reason, REASON_BYTES, "%s The command has the position %" PRIu64
		    ". Use corosync-replicatool failed to see it, and skip to go on.", why_failed,
		    core->failed);
	else if (core->why == why_refused)
		(void) snprintf(reason, REASON_BYTES, "%s %u has failed. This one asks again.",
		    why_refused, core->fetch.refuser_nodeid);
	else if (core->why == why_ready && core->status.leader_nodeid != 0)
		(void) snprintf(reason, REASON_BYTES, "%s Node %u leads.", why_ready,
		    core->status.leader_nodeid);
	else
		(void) snprintf(reason, REASON_BYTES, "%s", core->why);
}

uint64_t
status_tick(struct core *core, uint64_t now_ns)
{
	struct replica_status *status = &core->status;
	const struct lease *lease = &core->lease;
	const struct voters *voters = &core->electorate.set[NEW];
	const char *why;
	const replica_state_t state = state_find(core, &why, now_ns);
	const bool leads = lease->until_ns > now_ns;
	const bool follows = lease->holder != core->settings.id && state == REPLICA_READY;
	const uint32_t leader_nodeid = leads ? status->nodeid : follows ? lease->leader_nodeid : 0;
	const uint32_t count = core->origin != 0 ? (uint32_t) most(voters->size, voters->count)
	    : core->count;
	const bool changed = why != core->why || status->term != lease->term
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
	if (changed) {
		core->status_changed = true;
		core->why = why;
		reason_print(core);
	}
	return least(leads ? lease->until_ns : NEVER,
	    state == REPLICA_READY ? core->ready_ns : NEVER);
}
