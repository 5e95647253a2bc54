/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Explains why a round leaves the replica without a majority, and what an operator can do.
 */
#include <inttypes.h>
#include <stdio.h>

#include "lib/replica/core/parts.h"

#define NODES_TEXT_BYTES	52
#define NODE_TEXT_BYTES		(sizeof ", 4294967295 and more.")
#define NAME_SHOWN_MAX		40u

struct node_list {
	uint32_t count;
	uint64_t nodeid[REPLICA_COUNT_MAX];
};

struct missing {			/* the nodes of the voters that have not answered */
	struct node_list absent;
	struct node_list empty;		/* only replicas without a state run there now */
	bool has_other_directory;	/* than the replica that runs on its node */
	bool on_disk;			/* one of them can return after its end */
};

static void
node_add(struct node_list *list, uint64_t nodeid)
{
	uint32_t i = 0;

	while (i < list->count && list->nodeid[i] < nodeid)
		i++;
	if (list->count == REPLICA_COUNT_MAX
	    || (i < list->count && list->nodeid[i] == nodeid))
		return;
	memmove(list->nodeid + i + 1, list->nodeid + i,
	    (list->count++ - i) * sizeof nodeid);
	list->nodeid[i] = nodeid;
}

static bool
node_has_state(const struct round *round, uint64_t nodeid)
{
	for (uint32_t i = 0; i < round->hello_count; i++)
		if (round->hello[i]->nodeid == nodeid && round->hello[i]->says.origin != 0)
			return true;
	return false;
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
		if (round_hello(round, v->id) == nullptr
		    && !(elected && node_has_answered(round, v->nodeid))) {
			const bool is_empty = node_has_answered(round, v->nodeid)
			    && !node_has_state(round, v->nodeid);

			node_add(is_empty ? &missing->empty : &missing->absent, v->nodeid);
			missing->has_other_directory |= (v->traits & TRAIT_DISK) != 0
			    && node_has_answered(round, v->nodeid);
			missing->on_disk |= (v->traits & TRAIT_DISK) != 0
			    && !node_has_answered(round, v->nodeid)
			    && node_is_listed(core, v->nodeid);
		}
}

static void
nodes_print(char text[NODES_TEXT_BYTES], const char *title, const struct node_list *list)
{
	size_t len = (size_t) snprintf(text, NODES_TEXT_BYTES, " %s: node%s", title,
	    list->count > 1 ? "s" : "");
	uint32_t i = 0;

	for (; i < list->count && len + NODE_TEXT_BYTES <= NODES_TEXT_BYTES; i++)
		len += (size_t) snprintf(text + len, NODES_TEXT_BYTES - len, "%s %u",
		    i > 0 ? "," : "", (unsigned int) list->nodeid[i]);
	(void) snprintf(text + len, NODES_TEXT_BYTES - len, "%s.",
	    i < list->count ? " and more" : "");
	if (list->count == 0)
		text[0] = '\0';
}

/* Each new replica of a group on disk waits, but only wait_if_lost hints at a late volume. */
static bool
volumes_are_awaited(const struct core *core)
{
	for (uint32_t i = 0; i < core->round.hello_count; i++) {
		const struct hello *hello = core->round.hello[i];
		const bool is_new = !core->settings.waits_if_lost
		    && hello_has(hello, HELLO_KNOWS_STORED);
		const bool has_directory = (hello->preface.traits & TRAIT_DISK) != 0;

		if (hello_has(hello, HELLO_AWAITS) && has_directory && !is_new)
			return true;
	}
	return false;
}

static const char *
remedy_find(const struct core *core, const struct verdict *verdict, const struct missing *missing)
{
	const bool may_return = missing->absent.count > 0 && (missing->on_disk || !core->whole);

	if (verdict->source != nullptr)
		return missing->absent.count > 0 || core->member_count < core->count
		    ? " Start the other replicas, or bring their nodes back." : "";
	if (verdict->lacks == LACKS_DIRECTORY)
		return " Start the others, or use corosync-replicatool salvage or restore.";
	if (verdict->lacks == LACKS_HISTORY)
		return " Start the others, or use corosync-replicatool restore or restart.";
	if (verdict->lacks != LACKS_VOTERS)
		return "";
	/* An absent replica may have commands that a restart would drop. */
	if (missing->empty.count > 0 && may_return)
		return " Start the missing ones, or their nodes. If they are lost, use "
		    "corosync-replicatool restart.";
	if (!core->whole)
		return " Nodes are out of reach. Bring them back, or remove them from the cluster.";
	if (round_count(&core->round, HELLO_DAMAGED) > 0)
		return " A directory is damaged. If the others are lost, use "
		    "corosync-replicatool restart.";
	if (volumes_are_awaited(core))
		return " Check the paths and volumes. If these are lost, use "
		    "corosync-replicatool restart.";
	if (missing->has_other_directory)
		return " Start them with their last directories, or else use "
		    "corosync-replicatool restart.";
	return missing->on_disk ? " Start them. If their directories are lost, use "
	    "corosync-replicatool restart."
	    : " If they have ended, use corosync-replicatool restart.";
}

static void
flagged_print(char text[NODES_TEXT_BYTES], const char *title, const struct round *round,
    uint64_t flag)
{
	struct node_list flagged = {};

	for (uint32_t i = 0; i < round->hello_count; i++)
		if (hello_has(round->hello[i], flag))
			node_add(&flagged, round->hello[i]->nodeid);
	nodes_print(text, title, &flagged);
}

static void
choice_explain(char text[REASON_BYTES], const struct round *round, const struct hello *best)
{
	const struct hello *rival = rival_find(round, best);
	const unsigned int low = (unsigned int) least(best->nodeid, rival->nodeid);
	const unsigned int high = (unsigned int) most(best->nodeid, rival->nodeid);
	char nodes[NODES_TEXT_BYTES];

	flagged_print(nodes, "Old directories", round, HELLO_OUTDATED);
	if (nodes[0] != '\0')
		(void) snprintf(text, REASON_BYTES, "Nodes %u and %u have rival histories.%s Use "
		    "the newer ones, or choose a history: corosync-replicatool restart NAME --node "
		    "ID", low, high, nodes);
	else
		(void) snprintf(text, REASON_BYTES, "Nodes %u and %u have rival histories, and no "
		    "single majority decides. Start missing replicas, or choose one history: "
		    "corosync-replicatool restart NAME --node ID", low, high);
}

static void
outdated_explain(char text[REASON_BYTES], const struct round *round)
{
	char nodes[NODES_TEXT_BYTES];

	flagged_print(nodes, "Old directories", round, HELLO_OUTDATED);
	(void) snprintf(text, REASON_BYTES, "A restart or restore has replaced this state.%s Use "
	    "the newer ones, or lose their commands with corosync-replicatool restart.", nodes);
}

/* A restart would go on with that state, so the operator must hear of the other history first. */
static bool
survivor_may_be_old(const struct core *core, const struct verdict *verdict)
{
	return core->origin == 0 && verdict->best != nullptr && verdict->best->says.origin != 0
	    && node_knows_other(core, verdict->best->says.origin);
}

static void
old_survivor_explain(char text[REASON_BYTES], const struct hello *best)
{
	(void) snprintf(text, REASON_BYTES, "This node has had another history, so the state on "
	    "node %u may be outdated. Check the paths and volumes, or restore a backup. A restart "
	    "loses that other history.", (unsigned int) best->nodeid);
}

static void
copies_explain(char text[REASON_BYTES], const struct core *core)
{
	char nodes[NODES_TEXT_BYTES], empty[NODES_TEXT_BYTES];

	flagged_print(nodes, "These are copies", &core->round, HELLO_COPY);
	flagged_print(empty, "Empty", &core->round, HELLO_AWAITS);
	if (volumes_are_awaited(core))
		(void) snprintf(text, REASON_BYTES, "No majority.%s%s Mount their volumes. If "
		    "these are lost, use corosync-replicatool restart.", nodes, empty);
	else
		(void) snprintf(text, REASON_BYTES, "No majority: a copied directory, or one "
		    "without replica.lock, has no vote.%s If all others have ended, use "
		    "corosync-replicatool restart.", nodes);
}

static void
outvoted_explain(char text[REASON_BYTES], const struct hello *best)
{
	(void) snprintf(text, REASON_BYTES, "No majority, and the newest state here, on node %u, "
	    "has had a wrong digest. Start the others, or restore a backup. A restart takes that "
	    "state only with --force.", (unsigned int) best->nodeid);
}

/* Returns the name if it fits into a reason, and if a shell needs no quotes for it. */
static const char *
name_for_command(const char *name)
{
	static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	    "0123456789._-";

	if (name == nullptr || name[0] == '-' || strlen(name) > NAME_SHOWN_MAX)
		return "NAME";
	return name[strspn(name, plain)] == '\0' ? name : "NAME";
}

static const char *
loss_find(const struct core *core, const struct verdict *verdict)
{
	if (verdict->lacks == LACKS_RECORD)
		return "A state may be lost: a daemon has recorded too many names. See "
		    "corosync-replicatool forget.";
	if (round_count(&core->round, HELLO_KNOWS_STORED) > 0)
		return "An earlier state is LOST. Start the old replicas, or restore a backup.";
	if (volumes_are_awaited(core))
		return "An earlier state is LOST. Check the paths and volumes, or restore a "
		    "backup.";
	return "An earlier state is LOST: its replicas did not close, or had directories. Restore "
	    "a backup.";
}

static void
loss_explain(char text[REASON_BYTES], const struct core *core, const struct verdict *verdict)
{
	(void) snprintf(text, REASON_BYTES, "%s To begin empty: corosync-replicatool restart %s "
	    "--force", loss_find(core, verdict), name_for_command(core->settings.name));
}

static void
absence_explain(char text[REASON_BYTES], const struct core *core, const struct verdict *verdict)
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
		[LACKS_HISTORY] = "This node has had another history, so the state here may be "
		    "outdated.",
	};
	const struct hello *best = verdict->source != nullptr ? verdict->source : verdict->best;
	struct missing missing = { .absent.count = 0 };
	const bool lacks_replicas = verdict->lacks == LACKS_EACH_NODE
	    || verdict->lacks == LACKS_REPLICAS;
	char nodes[NODES_TEXT_BYTES], empty[NODES_TEXT_BYTES];
	const char *cause = texts[verdict->lacks], *remedy;
	int len;

	for (int set = NEW; set <= OLD && best != nullptr; set++)
		voters_miss(&missing, core, &best->electorate.set[set], verdict->source != nullptr);
	if (verdict->lacks != LACKS_VOTERS && core->count >= core->node_count)
		for (uint32_t i = 0; i < least(core->node_count, REPLICA_COUNT_MAX); i++)
			if (!node_has_answered(&core->round, core->nodes[i]))
				node_add(&missing.absent, core->nodes[i]);
	nodes_print(nodes, "Missing", &missing.absent);
	nodes_print(empty, "Empty", &missing.empty);
	if (lacks_replicas && volumes_are_awaited(core)) {
		(void) snprintf(text, REASON_BYTES, "No replica here has the earlier state.%s "
		    "Start the others, and check that the volumes are mounted.", nodes);
		return;
	}
	remedy = remedy_find(core, verdict, &missing);
	len = snprintf(text, REASON_BYTES, "%s%s%s%s", cause, nodes, empty, remedy);
	/* Long node ids must not displace the remedy. */
	if (len >= (int) REASON_BYTES)
		(void) snprintf(text, REASON_BYTES, "%s%s%s", cause, nodes, remedy);
}

/* Prepares the reason for a wait after this round. */
void
status_explain(struct core *core, const struct verdict *verdict)
{
	const bool lacks_voters = verdict->lacks == LACKS_VOTERS;
	const bool is_outdated = lacks_voters && round_count(&core->round, HELLO_OUTDATED) > 0;
	char text[REASON_BYTES];

	core->awaits_choice = verdict->lacks == LACKS_CHOICE;
	core->awaits_lost = verdict->lacks == LACKS_STATE || (verdict->lacks == LACKS_DIRECTORY
	    && core->round.hello_count >= round_size(&core->round));
	core->awaits_force = lacks_voters && verdict->is_outvoted;
	core->wait_alarms = core->awaits_choice || core->awaits_lost || is_outdated
	    || core->awaits_force
	    || verdict->lacks == LACKS_RECORD || verdict->lacks == LACKS_HISTORY
	    || verdict->lacks == LACKS_UPGRADE;
	if (verdict->lacks == LACKS_UPGRADE)
		(void) snprintf(text, sizeof text, "A replica on node %" PRIu32 " has a library "
		    "older than 0.5.0. This replica keeps its state, and waits until that one "
		    "leaves. Restart that program with a newer library.", verdict->older_nodeid);
	else if (core->awaits_choice)
		choice_explain(text, &core->round, verdict->best);
	else if (core->awaits_force)
		outvoted_explain(text, verdict->best);
	else if (verdict->lacks == LACKS_STATE || verdict->lacks == LACKS_RECORD)
		loss_explain(text, core, verdict);
	else if (is_outdated)
		outdated_explain(text, &core->round);
	else if (lacks_voters && survivor_may_be_old(core, verdict))
		old_survivor_explain(text, verdict->best);
	else if (lacks_voters && round_count(&core->round, HELLO_COPY) > 0)
		copies_explain(text, core);
	else
		absence_explain(text, core, verdict);
	if (core->why == core->why_waiting && strcmp(text, core->why_waiting) != 0)
		core->why = nullptr;
	memcpy(core->why_waiting, text, strlen(text) + 1);
}
