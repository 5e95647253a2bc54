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

struct node_list {
	uint32_t count;
	uint64_t nodeid[REPLICA_COUNT_MAX];
};

struct remedy {
	const char *text;
	const char *options;		/* of a restart after the text; NULL: there is none */
};

struct missing {			/* the nodes of the voters that have not answered */
	struct node_list absent;
	struct node_list empty;		/* only replicas without a state run there now */
	struct node_list different;	/* the replica there has another directory now */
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

static bool
node_has_nonvoter(const struct round *round, const struct voters *voters, uint64_t nodeid)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < round->hello_count; i++)
		count += round->hello[i]->nodeid == nodeid;
	for (const struct voter *v = voters->voter; v < voters->voter + voters->count; v++) {
		const struct hello *hello = round_hello(round, v->id);

		count -= hello != nullptr && hello->nodeid == nodeid;
	}
	return count > 0;
}

static struct node_list *
list_choose(struct missing *missing, const struct round *round, const struct voters *voters,
    const struct voter *v)
{
	if (node_has_answered(round, v->nodeid) && !node_has_state(round, v->nodeid))
		return &missing->empty;
	return (v->traits & TRAIT_DISK) != 0 && node_has_nonvoter(round, voters, v->nodeid)
	    ? &missing->different : &missing->absent;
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
			node_add(list_choose(missing, round, voters, v), v->nodeid);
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

static struct remedy
remedy_find(const struct core *core, const struct verdict *verdict, const struct missing *missing)
{
	const bool may_return = missing->absent.count > 0 && (missing->on_disk || !core->whole);

	if (verdict->source != nullptr)
		return (struct remedy) { missing->absent.count > 0
		    || core->member_count < core->count
		    ? " Start the other replicas, or bring their nodes back." : "", nullptr };
	if (verdict->lacks == LACKS_DIRECTORY)
		return (struct remedy) { " Start the others, or use corosync-replicatool salvage "
		    "or restore.", nullptr };
	if (verdict->lacks == LACKS_HISTORY)
		return (struct remedy) { " Start the others, restore a backup, or run", "" };
	if (verdict->lacks != LACKS_VOTERS)
		return (struct remedy) { "", nullptr };
	/* An absent replica may have commands that a restart would drop. */
	if (missing->empty.count > 0 && may_return)
		return (struct remedy) { " Start the missing replicas. If they are lost, run", "" };
	if (!core->whole)
		return (struct remedy) { " Some nodes are unreachable. Bring them back, or remove "
		    "them from the cluster.", nullptr };
	if (round_count(&core->round, HELLO_DAMAGED) > 0)
		return (struct remedy) { " A directory is damaged. If the others are lost, run",
		    "" };
	if (volumes_are_awaited(core))
		return (struct remedy) { " Check the paths and volumes. If these are lost, run",
		    "" };
	if (missing->has_other_directory)
		return (struct remedy) { " Start them with their last directories, or else run",
		    "" };
	return (struct remedy) { missing->on_disk
	    ? " Start them. If their directories are lost, run" : " If they have exited, run", "" };
}

/* The remedy must fit, so the last lists of nodes give way to it.  They also give way to the name
 * of the replica, unless that does not fit even then. */
static void
advice_print(char text[REASON_BYTES], const struct core *core, const char *cause,
    const char *nodes, const char *more_nodes, struct remedy remedy)
{
	for (int attempt = 0; attempt < 6; attempt++) {
		const int len = snprintf(text, REASON_BYTES, "%s%s%s%s", cause,
		    attempt % 3 < 2 ? nodes : "", attempt % 3 < 1 ? more_nodes : "", remedy.text);

		if (len < (int) REASON_BYTES && (remedy.options == nullptr
		    || reason_command_add(text, "restart", attempt < 3 ? core->settings.name : "",
		    remedy.options)))
			return;
	}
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
choice_explain(char text[REASON_BYTES], const struct core *core, const struct hello *best)
{
	const struct hello *rival = rival_find(&core->round, best);
	char cause[REASON_BYTES], nodes[NODES_TEXT_BYTES];

	flagged_print(nodes, "Old directories", &core->round, HELLO_OUTDATED);
	(void) snprintf(cause, sizeof cause, "Nodes %u and %u have conflicting histories.",
	    (unsigned int) least(best->nodeid, rival->nodeid),
	    (unsigned int) most(best->nodeid, rival->nodeid));
	advice_print(text, core, cause, nodes, "", (struct remedy) { nodes[0] != '\0'
	    ? " Use newer ones, or choose a history:"
	    : " Start any missing replicas, or choose a history:", " --node ID" });
}

static void
outdated_explain(char text[REASON_BYTES], const struct core *core)
{
	char nodes[NODES_TEXT_BYTES];

	flagged_print(nodes, "Old directories", &core->round, HELLO_OUTDATED);
	advice_print(text, core, "A restart or restore has replaced this state.", nodes, "",
	    (struct remedy) { " Use the newer ones, or lose their commands with", "" });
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
		advice_print(text, core, "No majority.", nodes, empty,
		    (struct remedy) { " Mount their volumes. If these are lost, run", "" });
	else
		advice_print(text, core, "No majority: a copy, or a directory without "
		    "replica.lock, has no vote.", nodes, "",
		    (struct remedy) { " If no others run, use", "" });
}

static void
outvoted_explain(char text[REASON_BYTES], const struct hello *best)
{
	(void) snprintf(text, REASON_BYTES, "No majority, and the newest reachable state, on node "
	    "%u, has had a wrong digest. Start the others, or restore a backup. A restart takes "
	    "that state only with --force.", (unsigned int) best->nodeid);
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
absence_explain(char text[REASON_BYTES], const struct core *core, const struct verdict *verdict)
{
	static const char *const texts[] = {
		[LACKS_ANSWERS] = "The replica waits for answers from a majority.",
		[LACKS_VOTERS] = "No majority with the state is reachable.",
		[LACKS_DIRECTORY] = "No reachable replica has a state, and a damaged directory has "
		    "lost one.",
		[LACKS_MAJORITY] = "The restart waits for a majority of the replicas.",
		[LACKS_EACH_NODE] = "No reachable replica has a state. The first start waits for a "
		    "replica on each node, unless the program states their count.",
		[LACKS_REPLICAS] = "No reachable replica has a state. The first start waits for "
		    "all replicas.",
		[LACKS_MEMBER] = "A member of the group does not answer. It may have a state.",
		[LACKS_NODES] = "No reachable replica has a state. The first start waits for all "
		    "nodes of the cluster.",
		[LACKS_HISTORY] = "This node has had another history, so the reachable state may "
		    "be outdated.",
	};
	const struct hello *best = verdict->source != nullptr ? verdict->source : verdict->best;
	struct missing missing = { .absent.count = 0 };
	const bool lacks_replicas = verdict->lacks == LACKS_EACH_NODE
	    || verdict->lacks == LACKS_REPLICAS;
	char nodes[NODES_TEXT_BYTES], present[2 * NODES_TEXT_BYTES];

	for (int set = NEW; set <= OLD && best != nullptr; set++)
		voters_miss(&missing, core, &best->electorate.set[set], verdict->source != nullptr);
	if (verdict->lacks != LACKS_VOTERS && core->count >= core->node_count)
		for (uint32_t i = 0; i < least(core->node_count, REPLICA_COUNT_MAX); i++)
			if (!node_has_answered(&core->round, core->nodes[i]))
				node_add(&missing.absent, core->nodes[i]);
	nodes_print(nodes, "Missing", &missing.absent);
	if (lacks_replicas && volumes_are_awaited(core)) {
		(void) snprintf(text, REASON_BYTES, "No reachable replica has the earlier state.%s "
		    "Start the others, and check that the volumes are mounted.", nodes);
		return;
	}
	nodes_print(present, "Empty", &missing.empty);
	nodes_print(present + strlen(present), "Different directory", &missing.different);
	advice_print(text, core, texts[verdict->lacks], nodes, present,
	    remedy_find(core, verdict, &missing));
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
		choice_explain(text, core, verdict->best);
	else if (core->awaits_force)
		outvoted_explain(text, verdict->best);
	else if (verdict->lacks == LACKS_STATE || verdict->lacks == LACKS_RECORD)
		advice_print(text, core, loss_find(core, verdict), "", "",
		    (struct remedy) { " To begin empty:", " --force" });
	else if (is_outdated)
		outdated_explain(text, core);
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
