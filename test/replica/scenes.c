/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Scripted scenarios for the protocol of replicas, which random faults reach too seldom.  The count
 * is three, and each replica has a node of its own.  A set of replicas is a string of digits.
 */
#include <stdio.h>
#include <stdlib.h>

#include "test/replica/stage.h"

static void
empty_founder(void)
{
	scene_begin("an empty founder", "2");
	check(!acknowledges(0) && !acknowledges(1), "nothing is acknowledged");
	check(nodes[0].core.status.state == REPLICA_WAITING, "the others wait");
	meet("01", false);
	check(!acknowledges(0), "nor is anything while it is cut off");
	nodes[2].misses = 0;
	meet("012", true);
	check(acknowledges(0), "the replicas work when it has the state");
	meet("12", false);
	check(acknowledges(2), "and they bear the loss of one");

	scene_begin("an empty founder", "2");
	meet("013", true);
	check(acknowledges(0), "it can be replaced");

	scene_begin("an empty founder", "2");
	meet("01", false);
	core_restart(&nodes[1].core);
	check(acknowledges(0), "a restart does without it");

	scene_begin("an empty founder", "2");
	nodes[2].misses = 0;
	meet("123", true);
	check(acknowledges(2), "the start goes on when the first one is replaced");
}

/* Replica 2 is an empty voter in two histories, and each finds a replacement for a lost voter. */
static void
two_histories(void)
{
	scene_begin("two histories", "12");
	meet("123", true);
	meet("134", false);
	check(acknowledges(1), "the second one works");
	nodes[2].misses = 0;
	meet("025", false);
	check(!acknowledges(0), "an empty voter gives the first one no majority");
}

/* The next leader has missed the last beats, so only replica 2 knows how long the lease lasts. */
static void
handed_promises(void)
{
	scene_begin("promises", "");
	nodes[1].misses = WIRE_BEAT;
	time_pass(LEASE_MS / 2, true);
	check(nodes[0].core.status.leader_until_ns != 0, "the first one leads");
	nodes[1].misses = 0;
	meet("12", false);
	time_pass(2 * LEASE_MS, true);
	check(nodes[1].core.status.leader_until_ns != 0 && !two_have_led,
	    "the next one leads only after the lease");
}

/* To fetch the entries takes longer than the time between two rounds. */
static void
interrupted_fetch(void)
{
	scene_begin("an interrupted fetch", "");
	meet("01", false);
	nodes[0].core.settings.keep_bytes = nodes[1].core.settings.keep_bytes = 1 << 20;
	for (int i = 0; i < 600; i++)
		(void) core_submit(&nodes[0].core, "x", 1, NEVER, nullptr);
	time_pass(50, true);
	for (int i = 0; i < 3; i++)
		meet("012", true);
	check(nodes[2].core.applied == 600, "rounds do not undo it");

	nodes[3].misses = WIRE_PIECE;
	time_pass(3000, true);
	meet("013", true);
	(void) acknowledges(0);
	nodes[3].misses = WIRE_ENTRIES;
	meet("013", true);
	check(acknowledges(3), "commands that came meanwhile need not be fetched");
}

/* Replica 2 has begun a snapshot that is gone, and the donors keep one from before its state. */
static void
older_snapshot(void)
{
	struct fetch *fetch = &nodes[2].core.fetch;

	scene_begin("an older snapshot", "");
	(void) core_snapshot_lend(&nodes[1].core, 0, now_ns);
	(void) acknowledges(0);
	meet("01", false);
	(void) acknowledges(0);
	nodes[2].misses = WIRE_ENTRIES;
	meet("012", true);
	fetch->snapshot = (struct snapshot) { .data = state_copy(0), .index = 2, .total = 8 };
	log_reset(&fetch->fill, 2);
	nodes[2].misses = 0;
	time_pass(1000, true);
	check(acknowledges(2), "the replica takes the entries instead");
}

/* After a crash it would be an empty voter, which helps no majority to start. */
static void
slow_directory(void)
{
	struct core *core = &nodes[3].core;

	scene_begin("a slow directory", "");
	core->settings.durable = true;
	core->disk.term_max = 1000;
	meet("013", true);
	core->disk.snapshot_due = false;
	meet("013", true);
	check(core->view.synced && !core->view.votes, "a state that is not synced gives no vote");
	for (int i = 0; i < 3; i++) {
		core_synced(core, core->disk.serial, core->log.end, now_ns);
		time_pass(50, true);
	}
	check(core->view.votes, "a synced one does");
}

static void
late_dispatch(void)
{
	scene_begin("a late dispatch", "");
	(void) core_submit(&nodes[0].core, "x", 1, now_ns + 50 * MS_NS, nullptr);
	time_pass(100, false);
	time_pass(1, true);
	check(nodes[0].acknowledged == 1, "a committed command is acknowledged after its timeout");
}

/* Commands do not wait for the lease of the dead leader, also those that were on their way. */
static void
dead_leader(void)
{
	scene_begin("a dead leader", "");
	check(acknowledges(0) && nodes[0].core.status.leader_until_ns > now_ns, "it has led");
	nodes[0].group = nullptr;
	(void) core_submit(&nodes[1].core, "x", 1, NEVER, nullptr);
	messages_send(&nodes[1]);
	(void) core_submit(&nodes[2].core, "y", 1, NEVER, nullptr);
	meet("12", true);
	check(nodes[1].acknowledged == 1 && nodes[2].acknowledged == 1,
	    "the others go on within 50 ms");
}

static bool
says(int index, const char *text)
{
	return strstr(nodes[index].core.status.reason, text) != nullptr;
}

static bool
leads(int index)
{
	return nodes[index].core.status.leader_until_ns > now_ns;
}

static bool
closes(int index, unsigned int ms, replica_closed_t result)
{
	struct core *core = &nodes[index].core;

	core_close(core, now_ns + 30 * SEC_NS, now_ns);
	time_pass(ms, true);
	return core_has_closed(core) && core->close.result == result;
}

static void
closing(void)
{
	scene_begin("closing", "");
	check(nodes[0].restored == 1 && nodes[1].core.status.start == REPLICA_START_FIRST,
	    "all restore at the first start, and know it as that");
	check(acknowledges(0) && closes(0, 50, REPLICA_CLOSED_KEPT) && (leads(1) || leads(2)),
	    "the leader hands over within 50 ms");
	meet("12", true);
	check(closes(1, 50, REPLICA_CLOSED_KEPT), "a second one closes");
	meet("2", true);
	check(!acknowledges(2), "one of three acknowledges nothing");
	check(!closes(2, 9000, REPLICA_CLOSED_ENDED), "the last one waits for a successor");
	nodes[3].misses = WIRE_ROUND;
	meet("23", true);
	check(!closes(2, 12000, REPLICA_CLOSED_ENDED), "also for one that is slow to answer");
	nodes[3].misses = 0;
	meet("23", true);
	check(closes(2, 50, REPLICA_CLOSED_KEPT), "and gives it the state");
	meet("34", true);
	check(acknowledges(4) && nodes[4].state == 2, "two new ones go on");
	core_close(&nodes[3].core, now_ns + 30 * SEC_NS, now_ns);
	(void) closes(4, 11000, REPLICA_CLOSED_KEPT);
	check(closes(3, 0, REPLICA_CLOSED_KEPT) ? closes(4, 0, REPLICA_CLOSED_ENDED)
	    : closes(3, 0, REPLICA_CLOSED_ENDED) && closes(4, 0, REPLICA_CLOSED_KEPT),
	    "when both close, one says that the state has ended");
}

static void
losses(void)
{
	scene_begin("losses", "");
	meet("0", false);
	time_pass(300, true);
	check(says(0, "nodes 2, 3.") && says(0, "unreachable"), "a partition names the nodes");
	meet("034", true);
	check(says(3, "nodes 2, 3.") && says(3, "replicatool restart"), "a loss names the remedy");
	meet("345", true);
	check(nodes[5].core.status.start == REPLICA_START_LOST, "the next start is no first one");

	scene_begin("losses", "");
	nodes[4].core.unsure = nodes[5].core.unmarked = true;
	meet("345", true);
	check(!acknowledges(3), "a start waits until each node will remember it");
	core_marked(&nodes[5].core);
	check(acknowledges(3) && nodes[3].core.status.start == REPLICA_START_UNKNOWN,
	    "it is no first one if a node is unsure");
}

static void
node_list(void)
{
	scene_begin("the node list", "");
	nodes_count(4);
	meet("01", true);
	check(acknowledges(0), "a node without a replica does not count");
	meet("0123", true);
	check(nodes[0].core.status.count == 4, "with one it does");
	meet("123", true);
	check(nodes[3].core.status.lowest_version == 1, "the version of an absent voter counts");
	nodes_count(3);
	meet("23", true);
	check(acknowledges(2) && nodes[3].core.status.lowest_version == 2,
	    "a removed node counts no more");
}

static void
hanging(void)
{
	scene_begin("hanging", "");
	nodes[0].hangs = true;
	check(leads(0) && acknowledges(1), "commands pass a leader that hangs");
	time_pass(3 * LEASE_MS, true);
	check(!leads(0) && (leads(1) || leads(2)) && !two_have_led, "another one leads");
	check(says(0, "callback"), "the reason names the hang");

	scene_begin("hanging", "");
	time_pass(3000, true);
	nodes[0].snapshots = nodes[1].snapshots = SNAPSHOT_HANGS;
	nodes[0].core.offer.forks = nodes[1].core.offer.forks = true;
	meet("013", true);
	time_pass(31000, true);
	check(nodes[0].core.offer.overdue != nodes[1].core.offer.overdue, "a snapshot is overdue");
	for (int i = 0; i < 2; i++) {
		nodes[i].snapshots = SNAPSHOT_FAILS;
		core_snapshot_made(&nodes[i].core, nullptr, 0, now_ns);
	}
	time_pass(3000, true);
	check(says(3, "has failed") && !nodes[3].core.stopped, "a failed one stops no asker");
	nodes[1].snapshots = SNAPSHOT_WORKS;
	time_pass(3000, true);
	check(acknowledges(3), "it finds the donor that works");
}

static void
digests(void)
{
	scene_begin("digests", "");
	nodes[0].core.settings.keep_bytes = nodes[1].core.settings.keep_bytes = 1 << 20;
	meet("01", true);
	nodes[0].state++;
	time_pass(4000, true);
	check(says(1, "digests differ") && acknowledges(1), "without a majority nobody stops");
	meet("012", true);
	time_pass(4000, true);
	check(nodes[0].core.status.cause == REPLICA_CAUSE_DIFFERS && acknowledges(1),
	    "then the minority stops, and the others go on");
}

static void
bad_command(void)
{
	scene_begin("a bad command", "");
	nodes[2].hangs = nodes[2].knows_bad = true;
	(void) core_submit(&nodes[0].core, "!", 1, NEVER, nullptr);
	check(!acknowledges(1) && nodes[1].core.status.failed == 1 && !leads(0), "it halts all");
	check(core_skip(&nodes[0].core, 1) == CS_ERR_NOT_EXIST, "no other one can be skipped");
	check(core_skip(&nodes[0].core, 0) == CS_OK && acknowledges(0) && acknowledges(1),
	    "all go on after one skip");
	nodes[2].hangs = false;
	time_pass(1, true);
	check(says(2, "skipped"), "a replica that applies it stops");
	meet("013", true);
	check(acknowledges(3) && nodes[3].state == nodes[0].state, "a new one gets the state");

	scene_begin("a bad command", "");
	nodes[1].hangs = nodes[1].knows_bad = true;
	(void) core_submit(&nodes[0].core, "!", 1, NEVER, nullptr);
	time_pass(500, true);
	check(says(0, "skip to continue"), "the reason advises a skip");
	nodes[1].hangs = false;
	time_pass(500, true);
	check(says(0, "deploy one that knows it"), "but not when another replica has applied it");
}

static void
all_fail(const char *name)
{
	scene_begin(name, "");
	(void) acknowledges(0);
	(void) core_submit(&nodes[0].core, "!", 1, NEVER, nullptr);
	time_pass(3000, true);
}

/* The half of the change that the command has made counts as 1. */
static void
failed_donors(void)
{
	all_fail("failed donors");
	nodes[3].knows_bad = true;
	(void) closes(0, 50, REPLICA_CLOSED_KEPT);
	meet("123", true);
	check(nodes[3].core.status.failed == 2 && nodes[3].state == 2,
	    "a successor stands at the same command, and does not apply it");
	(void) closes(1, 50, REPLICA_CLOSED_KEPT);
	meet("234", true);
	check(closes(2, 50, REPLICA_CLOSED_KEPT), "the last old one closes");
	meet("345", true);
	check(core_skip(&nodes[5].core, 1) == CS_OK && acknowledges(5) && nodes[4].state == 3,
	    "the state has outlasted a rolling restart");

	all_fail("failed donors");
	nodes[3].core.settings.durable = true;
	nodes[3].core.disk.term_max = 1000;
	meet("0123", true);
	check(nodes[3].core.origin == 0 && says(3, "replicatool failed"),
	    "no directory gets that state, and the reason names the remedy");

	all_fail("failed donors");
	(void) core_replace(&nodes[1].core, state_copy(70), sizeof(uint64_t));
	time_pass(50, true);
	check(acknowledges(0) && nodes[2].state == 71, "a backup replaces their state");
}

static void
last_sound_one(void)
{
	for (int follows = 0; follows < 2; follows++) {
		scene_begin("the last sound replica", "");
		nodes[0].knows_bad = nodes[3].knows_bad = true;
		(void) core_submit(&nodes[0].core, "!", 1, NEVER, nullptr);
		time_pass(3000, true);
		check(!closes(0, 9000, REPLICA_CLOSED_KEPT), "it waits for a successor");
		if (follows)
			meet("0123", true);
		check(follows ? closes(0, 50, REPLICA_CLOSED_KEPT) && acknowledges(3)
		    : closes(0, 7000, REPLICA_CLOSED_UNKNOWN), "its result says whether one came");
	}
}

static void
damaged_directory(void)
{
	scene_begin("a damaged directory", "");
	nodes[3].core.disk.damaged = true;
	meet("03", true);
	time_pass(300, true);
	check(says(0, "damaged") && says(3, "damaged"), "the reason for a wait names it");
	meet("013", true);
	check(acknowledges(3) && says(3, "damaged"), "so does the replica that was filled again");
}

static void
backup(void)
{
	scene_begin("a backup", "");
	core_restart(&nodes[3].core);
	meet("0123", true);
	check(acknowledges(3) && says(3, "no effect"), "an ignored restart says so");
	(void) core_replace(&nodes[1].core, state_copy(70), sizeof(uint64_t));
	time_pass(50, true);
	check(acknowledges(0) && nodes[1].state == 71 && nodes[2].state == 71
	    && nodes[0].core.status.start == REPLICA_START_OPERATOR, "it replaces a living state");
	nodes[2].misses = WIRE_ROUND;
	(void) core_replace(&nodes[1].core, state_copy(80), sizeof(uint64_t));
	time_pass(7000, true);
	nodes[2].misses = 0;
	time_pass(5000, true);
	check(acknowledges(2) && nodes[2].state == 81, "it waits for a member that is slow");
	nodes[2].group = nullptr;
	(void) core_replace(&nodes[1].core, state_copy(90), sizeof(uint64_t));
	time_pass(16000, true);
	check(acknowledges(0), "the others go on if one stays silent");
	meet("0123", true);
	check(acknowledges(2) && nodes[2].state == 83, "and it does not strike later");
	nodes[2].misses = nodes[3].misses = WIRE_ROUND;
	(void) core_replace(&nodes[1].core, state_copy(90), sizeof(uint64_t));
	time_pass(16000, true);
	nodes[2].misses = nodes[3].misses = 0;
	meet("0123", true);
	check(acknowledges(2) && nodes[2].state == 84, "nor if no majority has answered");
}

/* The others miss its beats, and begin a round before they have the new state. */
static void
slow_founder(void)
{
	scene_begin("a slow founder", "");
	nodes[1].hangs = true;
	(void) core_replace(&nodes[1].core, state_copy(70), sizeof(uint64_t));
	time_pass(50, true);
	nodes[1].lag_ms = 2 * LEASE_MS;
	time_pass(4 * LEASE_MS, true);
	nodes[1].lag_ms = 0;
	nodes[1].hangs = false;
	time_pass(LEASE_MS, true);
	check(acknowledges(0) && nodes[0].state == 71, "its pause does not undo the restore");
}

static void
lapsed_restart(void)
{
	scene_begin("a lapsed restart", "");
	meet("0", false);
	core_restart(&nodes[0].core);
	meet("123", false);
	check(acknowledges(3), "the majority replaces the replica that is cut off");
	meet("23", false);
	meet("01", false);
	check(acknowledges(2) && !acknowledges(0), "the return of an absent one ends the order");
	meet("0123", true);
	check(acknowledges(0) && nodes[0].state == nodes[2].state, "nothing is lost");

	for (int withdraws = 0; withdraws < 2; withdraws++) {
		scene_begin("a lapsed restart", "");
		meet("0", false);
		core_restart(&nodes[0].core);
		if (withdraws)
			core_restart_withdraw(&nodes[0].core);
		meet("03", false);
		check(acknowledges(0) == !withdraws, "an empty replica serves only an open order");
	}
}

/* The tool orders a restore without --force.  It has seen no command among these members. */
static bool
restore_is_taken(struct core *core, uint64_t members_serial)
{
	static struct answers answers;
	struct operator_head message[2] = { { .format = OPERATOR_FORMAT, .type = OPERATOR_WRITE,
	    .total = 8, .origin = core->origin, .position = members_serial } };

	operator_words_copy(message, message, sizeof *message);
	return answer_make(&answers, core, message, sizeof *message + 8, now_ns)
	    && answers.head.error == CS_OK;
}

static void
lapsed_restore(void)
{
	struct core *empty = &nodes[3].core, *founder = &nodes[1].core;

	scene_begin("a lapsed restore", "");
	check(acknowledges(0) && restore_is_taken(founder, founder->members_serial)
	    && acknowledges(0) && nodes[1].state == 2, "a command that has come ends the order");
	meet("34", false);
	meet("034", false);
	check(!restore_is_taken(empty, 1), "so does a survivor that returns before the last piece");
	meet("34", false);
	check(restore_is_taken(empty, empty->members_serial), "empty replicas take the order");
	meet("034", false);
	check(nodes[0].state == 2 && !empty->backup_is_used, "a later survivor ends it, too");
}

static void
halves(void)
{
	scene_begin("halves", "");
	meet("012345", true);
	check(acknowledges(0) && nodes[0].core.status.count == 6, "three new replicas join");
	meet("012345", true);
	meet("012", false);
	meet("345", false);
	time_pass(2 * LEASE_MS, true);
	check(acknowledges(3) && nodes[3].state == 2, "they go on without the old ones");
	check(!acknowledges(0) && !two_have_led, "the old ones do not");
	meet("012345", true);
	check(acknowledges(0) && nodes[0].state == nodes[3].state, "all meet again");
}

static bool
holds(int index)
{
	return nodes[index].core.holds && nodes[index].core.status.cause == REPLICA_CAUSE_CONFLICT;
}

/* The replicas of `alone` have begun a younger history, and then count as the others do. */
static void
rivals_begin(const char *alone, uint32_t node_count)
{
	scene_begin("rivals", "");
	(void) acknowledges(0);
	for (const char *digit = alone; *digit != '\0'; digit++) {
		nodes[*digit - '0'].core.promised = 1000;
		nodes[*digit - '0'].core.count = (uint32_t) strlen(alone);
	}
	meet(alone, true);
	(void) acknowledges(alone[0] - '0');
	nodes_count(node_count);
}

static void
rivals(void)
{
	uint64_t term;

	rivals_begin("3", 4);
	meet("0123", true);
	check(holds(3) && says(3, "positions 1 to 1") && acknowledges(0), "a newcomer yields");

	rivals_begin("3", 4);
	meet("013", true);
	time_pass(300, true);
	check(says(0, "conflicting") && says(3, "conflicting") && !acknowledges(3),
	    "neither has a majority");
	meet("0123", true);
	check(holds(3) && acknowledges(0), "one gets it");

	rivals_begin("345", 3);
	meet("012345", true);
	core_restart(&nodes[4].core);
	check(!acknowledges(0) && !acknowledges(3) && !holds(0) && !holds(3), "both have one");
	core_choose(&nodes[1].core);
	time_pass(50, true);
	meet("012", true);
	check(holds(3) && holds(5) && acknowledges(0) && nodes[0].state >= 2, "an order decides");

	rivals_begin("3", 4);
	nodes[0].lag_ms = nodes[1].lag_ms = nodes[2].lag_ms = 100;
	meet("0123", true);
	time_pass(2000, true);
	check(holds(3) && !holds(0) && !holds(1) && !holds(2), "a slow majority does not yield");

	rivals_begin("3", 4);
	nodes[3].core.settings.durable = true;
	nodes[3].core.disk.taken = nodes[3].core.log.end;
	meet("0123", true);
	time_pass(100, true);
	term = nodes[0].core.round.term;
	check(acknowledges(0) && nodes[0].core.round.term == term,
	    "a rival whose disk hangs does not disturb the others");
}

/* A machine is set back with its memory.  It must have applied all, and have no round open. */
static void
set_back(int index, const struct node *image)
{
	struct core *core = &nodes[index].core;

	log_reset(&core->log, image->core.applied);
	core->commit = core->applied = image->core.applied;
	core->log_term = image->core.log_term;
	core->promised = core->proposed = image->core.promised;
	core->lineage = image->core.lineage;
	core->view.active = core->view.synced = core->view.votes = false;
	nodes[index].state = image->state;
}

/* Only replica 0 has the last command.  The others then have `view_count` views with a command. */
static void
fork_make(int view_count, bool is_upgrade)
{
	static struct node image;

	scene_begin("a fork", "");
	(void) acknowledges(0);
	image = nodes[1];
	meet("01", false);
	(void) acknowledges(0);
	set_back(1, &image);
	for (int i = 0; i < 3 && is_upgrade; i++) {
		struct view *view = &nodes[i].core.view;

		nodes[i].core.lineage.count = 0;
		view->active = view->synced = view->votes = false;
	}
	nodes[1].core.promised += 1024;
	meet("12", false);
	for (int i = 0; i < view_count; i++) {
		(void) core_submit(&nodes[1].core, "x", 1, NEVER, nullptr);
		time_pass(10, true);
		meet("12", false);
	}
	meet("012", true);
}

static void
forks(void)
{
	fork_make(0, false);
	check(acknowledges(1) && nodes[1].state == 3 && nodes[0].state == 3,
	    "the forgotten command returns if no other has come");
	fork_make(1, false);
	check(holds(0) && says(0, "lost acknowledged") && says(0, "positions 2 to 2")
	    && acknowledges(1), "otherwise its last holder stops");
	fork_make(1, true);
	check(holds(0) && acknowledges(1), "it does so with directories that have no lineage");
	fork_make(5 * WIRE_RUNS, false);
	check(holds(0) && acknowledges(1), "it does so after many views, too");
}

static void
promised_term(void)
{
	struct core *core = &nodes[0].core;
	struct wire_head head = { .format = WIRE_FORMAT, .type = WIRE_ROUND, .sender = 99 };

	scene_begin("a promised term", "");
	head.term = core->promised;
	wire_copy(&head, &head, sizeof head);
	core_members(core, 2, now_ns);
	core_deliver(core, 2, 1, &head, sizeof head, now_ns);
	check(core->round.open && !core->round.hello_due, "another round with it gets no answer");
}

static void
absent_nodes(void)
{
	scene_begin("absent nodes", "");
	meet("345", false);
	check(!acknowledges(3), "enough empty replicas do not start while nodes are out of reach");
}

/* Replica 3 is the second one on node 1.  Replica 2 announces TRAIT_BY_NODES only in the end. */
static void
weights(void)
{
	const struct voters *voters = &nodes[0].core.electorate.set[NEW];
	uint8_t state[CORE_STATE_BYTES_MAX];
	struct wire_voter last;
	size_t len;

	scene_begin("weights", "");
	core_connected(&nodes[0].core, 1, 3, true);
	core_connected(&nodes[1].core, 2, 3, true);
	core_connected(&nodes[3].core, 1, 3, true);
	meet("013", false);
	check(acknowledges(3) && voters->weighted_nodes == 0, "an absent voter must support them");
	core_connected(&nodes[2].core, 3, 3, true);
	meet("0123", true);
	check(acknowledges(2) && voters->weighted_nodes == 3, "they begin when all voters do");
	len = core_state_write(&nodes[0].core, state);
	wire_copy(&last, state + len - sizeof last, sizeof last);
	check(last.id == ~voters->voter[3].id, "the directory has them masked");
	meet("013", false);
	meet("01", false);
	check(acknowledges(0), "the new replica may fail while a node is absent");
}

static void
late_leader(void)
{
	struct node *leader = nullptr;

	scene_begin("a leader whose answers are late", "");
	time_pass(LEASE_MS, true);
	EACH(node)
		if (node->core.status.leader_until_ns > now_ns)
			leader = node;
	check(leader != nullptr, "a replica leads");
	if (leader == nullptr)
		return;
	leader->lag_ms = 100;
	time_pass((unsigned int) (100 - now_ns / MS_NS % 100), true);
	meet("0123", true);
	check(nodes[3].core.round.open, "a new replica waits for it");
	time_pass(2 * LEASE_MS, true);
	check(leader->core.status.leader_until_ns > now_ns, "it keeps the lead");
}

/* All old replicas end while their successors fetch the state. */
static void
interrupted_deployment(bool is_stored)
{
	scene_begin("an interrupted deployment", "345");
	(void) acknowledges(0);
	for (int i = 0; i < 3; i++)
		nodes[i].core.electorate.durable_from = is_stored;
	meet("012345", true);
	EACH(node)
		node->misses = 0;
	meet("345", true);
	if (!is_stored) {
		check(acknowledges(3) && nodes[3].state == 1, "a state in memory is lost");
		return;
	}
	check(!acknowledges(3), "the successors wait for a state on disk");
	meet("2345", true);
	check(strstr(nodes[3].core.status.reason, "Missing") != nullptr
	    && strstr(nodes[3].core.status.reason, "volumes") == nullptr, "no volume is blamed");
	meet("012345", true);
	check(acknowledges(3) && nodes[3].state == 2, "and get it when the old replicas return");
}

static void
shared_link(void)
{
	const uint64_t byte_ns = 80, base_ns = MS_NS;
	struct pace pace;

	scene_begin("a transfer at 100 Mbit/s", "");
	pace_begin(&pace);
	for (int i = 0; i < 100; i++) {
		pace.flight_bytes = pace.window;
		pace_adjust(&pace, base_ns + pace.window * byte_ns, SEC_NS, 0);
	}
	check(pace.window * byte_ns > 4 * base_ns, "its window fills the link");
	check(16 * pace.window * byte_ns < SEC_NS / 4,
	    "it drains between two heartbeats when 15 other transfers begin");
}

static void
late_answer(void)
{
	struct core *core = &nodes[0].core;
	uint64_t usual_ns;

	scene_begin("a late answer", "");
	nodes[2].lag_ms = UINT32_MAX;
	meet("012", true);
	usual_ns = core->round.patience_ns;
	check(core->view.active, "a round ends without a slow member");
	/* Its answer to that round comes only when the next one is open. */
	nodes[2].misses = WIRE_ROUND;
	nodes[2].core.round_due = false;
	core->round_due = true;
	messages_send(&nodes[0]);
	messages_send(&nodes[2]);
	check(core->round.open && core->round.patience_ns > usual_ns, "the next one waits longer");
}

int
main(void)
{
	EACH(node)
		core_init(&node->core, &(struct core_settings) {});
	empty_founder();
	two_histories();
	handed_promises();
	interrupted_fetch();
	older_snapshot();
	slow_directory();
	late_dispatch();
	dead_leader();
	closing();
	losses();
	node_list();
	hanging();
	digests();
	bad_command();
	failed_donors();
	last_sound_one();
	damaged_directory();
	backup();
	slow_founder();
	lapsed_restart();
	lapsed_restore();
	halves();
	rivals();
	forks();
	promised_term();
	absent_nodes();
	weights();
	late_leader();
	interrupted_deployment(false);
	interrupted_deployment(true);
	shared_link();
	late_answer();
	EACH(node)
		core_free(&node->core);
	printf("1..%d\n", count);
	return failed;
}
