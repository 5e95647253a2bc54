/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Programs that fail, do not dispatch or have lost their state, on a scripted clock: what the
 * status says, and that the group goes on.
 */
#include <stdio.h>

#include "test/replica/stage.h"

static bool
says(const struct node *node, const char *text)
{
	return strstr(node->core.status.reason, text) != nullptr;
}

static void
node_wipe(struct node *node)
{
	struct core_settings settings = node->core.settings;

	settings.id += REPLICAS;
	core_free(&node->core);
	*node = (struct node) {};
	core_init(&node->core, &settings);
	core_connected(&node->core, (uint32_t) (node - nodes) + 1, 3, false);
}

/* The daemons have no record of a state. */
static void
first_start_prepare(const char *name)
{
	scene_begin(name, "");
	EACH(node) {
		node_wipe(node);
		node->core.unmarked = true;
	}
}

static unsigned int
marks_due(void)
{
	unsigned int due_count = 0;

	EACH(node)
		due_count += core_mark_is_due(&node->core);
	return due_count;
}

static void
first_snapshot_fails(void)
{
	first_start_prepare("a failed first start");
	nodes[0].snapshots = SNAPSHOT_HANGS;
	meet("012", true);
	check(says(&nodes[0], "making the first snapshot"), "the status names the snapshot");
	check(marks_due() == 0, "no marker is due while the first snapshot is made");
	core_snapshot_made(&nodes[0].core, nullptr, 0, now_ns);
	time_pass(100, true);
	check(marks_due() == 0, "none is due after its failure");
	check(says(&nodes[0], "snapshot has failed"), "the status names the failure");
}

static void
first_snapshot_works(void)
{
	first_start_prepare("a first start");
	meet("012", true);
	check(marks_due() == 3, "each founder needs a marker");
	core_marked(&nodes[1].core);
	core_marked(&nodes[2].core);
	check(!acknowledges(1), "no command is acknowledged before the last marker");
	core_marked(&nodes[0].core);
	check(acknowledges(1), "commands are acknowledged after it");
}

static void
restart_snapshot_fails(void)
{
	first_start_prepare("a failed restart");
	nodes[0].snapshots = SNAPSHOT_HANGS;
	core_restart(&nodes[0].core);
	meet("012", true);
	check(core_mark_is_due(&nodes[0].core), "it is recorded before the snapshot");
}

static void
founder_does_not_dispatch(void)
{
	first_start_prepare("a founder does not dispatch");
	nodes[0].hangs = true;
	meet("012", true);
	time_pass(1500, true);
	check(!says(&nodes[0], "dispatch"), "a short delay is not reported");
	time_pass(1000, true);
	check(says(&nodes[0], "has not called replica_dispatch"), "its status says so");
	check(says(&nodes[1], "node 1 has not called"), "the others name it");
	nodes[0].hangs = false;
	time_pass(100, true);
	EACH(node)
		core_marked(&node->core);
	check(acknowledges(1) && says(&nodes[0], "is ready"), "the start goes on when it does");
}

/* The new replica has the elected log and answers right after the leader, so a round would choose
 * it as the next one. */
static void
joiner_does_not_dispatch(void)
{
	scene_begin("a new replica does not dispatch", "");
	node_wipe(&nodes[1]);
	nodes[1].hangs = true;
	meet("012", true);
	time_pass(3000, true);
	check(says(&nodes[1], "has not called replica_dispatch"), "its status says so");
	check(nodes[2].core.status.leader_nodeid == 1, "the leader stays");
	core_resign(&nodes[0].core);
	time_pass(100, true);
	check(nodes[2].core.status.leader_nodeid == 3, "a working replica is the next leader");
	check(acknowledges(2), "the others go on");
}

static void
joiner_is_in_changed(void)
{
	struct node *node = &nodes[0];
	struct job job;

	scene_begin("a slow changed() delays a restore", "");
	node_wipe(node);
	node->hangs = true;
	meet("012", true);
	check(core_job(&node->core, &job, now_ns) && job.kind == JOB_CHANGED, "the call begins");
	time_pass(5000, true);
	check(!says(node, "dispatch"), "the status does not blame the dispatch");
	time_pass(6000, true);
	check(says(node, "changed of this replica hangs"), "after 10 s it names the callback");
	core_job_end(&node->core, &job, false);
	core_changed_took(&node->core, 11 * SEC_NS, now_ns);
	check(core_job(&node->core, &job, now_ns) && job.kind == JOB_RESTORE, "restore() is next");
	core_job_end(&node->core, &job, false);
}

static void
only_donor_hangs(void)
{
	scene_begin("snapshot() hangs in one of two donors", "");
	time_pass(3000, true);
	nodes[2].snapshots = SNAPSHOT_HANGS;
	node_wipe(&nodes[1]);
	meet("012", true);
	nodes[2].hangs = nodes[2].core.offer.in_callback = true;
	time_pass(15000, true);
	check(says(&nodes[1], "hangs on node 3, or is slow"), "the status names that donor");
	time_pass(20000, true);
	check(says(&nodes[1], "the group waits"), "it warns that the group needs that vote");
	check(acknowledges(0) && nodes[0].core.offer.state == OFFER_NONE, "the leader goes on");
}

static void
wiped_and_absent(void)
{
	scene_begin("one replica is wiped, and one is off", "");
	node_wipe(&nodes[2]);
	meet("02", false);
	time_pass(2 * LEASE_MS, true);
	check(says(&nodes[0], "Missing: node 2. Empty: node 3."), "the status tells them apart");
	check(!says(&nodes[0], "remove"), "it advises no removal");
	EACH(node)
		for (uint32_t i = 0; i < node->core.electorate.set[NEW].count; i++)
			node->core.electorate.set[NEW].voter[i].traits |= TRAIT_DISK;
	meet("02", true);
	time_pass(2 * LEASE_MS, true);
	check(says(&nodes[0], "Start the missing replicas"), "one with a disk may be only stopped");
	meet("012", true);
	check(acknowledges(2), "all go on when the missing one returns");
}

/* The replica on node 3 has another directory than the voter that was there. */
static void
different_directory(void)
{
	scene_begin("one replica has another directory, and one is off", "");
	nodes[2].core.settings.id += REPLICAS;
	EACH(node)
		for (uint32_t i = 0; i < node->core.electorate.set[NEW].count; i++)
			node->core.electorate.set[NEW].voter[i].traits |= TRAIT_DISK;
	meet("02", true);
	time_pass(2 * LEASE_MS, true);
	check(says(&nodes[0], "Missing: node 2. Different directory: node 3."),
	    "the node that is present is not called missing");
}

static bool
advice_ends_with(const char *name, const char *shown)
{
	const char *reason = nodes[0].core.status.reason;
	char end[2 * REASON_BYTES];
	const size_t len = (size_t) snprintf(end, sizeof end, " corosync-replicatool restart %s",
	    shown);

	nodes[0].core.settings.name = name;
	meet("0", true);
	time_pass(2 * LEASE_MS, true);
	return strlen(reason) > len && strcmp(reason + strlen(reason) - len, end) == 0;
}

static void
advice_has_the_name(void)
{
	static char name[REPLICA_NAME_MAX + 1];
	bool is_whole = true;

	scene_begin("a reason advises a restart", "");
	check(advice_ends_with("stock", "stock") && says(nodes, "nodes 2, 3."), "it has the name");
	check(advice_ends_with("a b$", "'a b$'"), "it quotes a name for the shell");
	check(advice_ends_with("-a", "<name>") && advice_ends_with("a\n", "<name>")
	    && advice_ends_with("a'", "<name>"), "a name that cannot be typed gets a placeholder");
	for (size_t len = 1; len <= REPLICA_NAME_MAX; len++) {
		name[len - 1] = 'n';
		is_whole &= advice_ends_with(name, name)
		    || (len > 64 && advice_ends_with(name, "<name>"));
	}
	check(is_whole, "no name is cut, and only long ones are left out");
}

/* Replica 0 is rolled back, and then stores a command whose commit only replica 1 learns.  The log
 * of replica 2 has a higher term, and contains all that replica 0 knows to be committed. */
static void
choice_among_rivals(void)
{
	static struct node image;

	scene_begin("a choice among rivals", "");
	time_pass(3000, true);
	image = nodes[0];
	assert(image.core.log.slots == nullptr && image.core.offer.snapshot.data == nullptr);
	for (int i = 0; i < 3; i++) {
		meet("02", false);
		(void) acknowledges(2);
	}
	core_free(&nodes[0].core);
	nodes[0] = image;
	nodes[0].group = nullptr;
	meet("01", false);
	nodes[0].misses = WIRE_ACK;
	(void) core_submit(&nodes[1].core, "x", 1, NEVER, nullptr);
	time_pass(10, true);
	nodes[0].misses = 0;
	check(nodes[1].acknowledged == 1 && nodes[0].state == 0, "one knows of the commit");
	meet("012", true);
	time_pass(2000, true);
	check(nodes[0].core.awaits_choice, "the replicas wait for a choice");
	core_choose(&nodes[0].core);
	time_pass(2000, true);
	check(nodes[0].state == 1 && !nodes[1].core.stopped, "the chosen history has the command");
}

static void
warning_changes(void)
{
	struct node *node = &nodes[1];

	scene_begin("a binding warns", "");
	core_warn(&node->core, "It costs $5, #1.");
	time_pass(1, true);
	check(says(node, "It costs $5, #1.") && status_warns(&node->core), "it is the reason");
	core_warn(&node->core, "Another one.");
	time_pass(1, true);
	check(says(node, "Another one."), "the next text replaces it");
	core_warn(&node->core, "");
	time_pass(1, true);
	check(!status_warns(&node->core), "an empty text ends it");
}

static void
late_volume(void)
{
	scene_begin("a late volume beside a copied directory", "");
	nodes[0].core.disk.is_copy = true;
	nodes[3].core.settings.waits_if_lost = nodes[3].core.witness = true;
	nodes[3].core.settings.durable = true;
	nodes[3].core.disk.synced_serial = NEVER;
	meet("03", true);
	time_pass(300, true);
	check(says(nodes, "copies: node 1. Empty: node 4. Mount"), "the reason names both");
}

static unsigned int older_note_count;

static void
older_note(const struct core *, const char *text)
{
	older_note_count += strstr(text, "node 4 has a library older than 0.5.0") != nullptr;
}

/* The replicas 0 to 2 have answered a round, and wait for the member on node 4. */
static const struct round *
older_join(void)
{
	scene_begin("an older replica", "");
	(void) acknowledges(0);
	nodes[0].core.settings.note = older_note;
	older_note_count = 0;
	for (int i = 0; i < 3; i++)
		core_members(&nodes[i].core, 4, now_ns);
	time_pass(5, true);
	return &nodes[0].core.round;
}

/* A HELLO has the flags of 0.4.0. */
static void
older_send(struct wire_head head)
{
	const struct wire_hello says = { .count = 3, .flags = HELLO_MODERN | HELLO_LINEAGE };
	uint8_t message[sizeof head + sizeof says];
	const size_t len = head.type == WIRE_HELLO ? sizeof message : sizeof head;

	head.format = WIRE_FORMAT;
	(void) wire_put(wire_put(message, &head, sizeof head), &says, sizeof says);
	for (int i = 0; i < 3; i++)
		core_deliver(&nodes[i].core, 4, 1, message, len, now_ns);
}

static bool
waits_for_older(const struct node *node)
{
	return node->core.status.state == REPLICA_WAITING
	    && says(node, "node 4 has a library older than 0.5.0");
}

static void
older_answers_late(void)
{
	const struct round *round = older_join();
	const struct wire_head hello = { .type = WIRE_HELLO, .sender = 99, .term = round->term,
	    .opener = round->opener };
	bool has_acknowledged = false;

	check(acknowledges(0), "the others work while it is silent");
	for (int i = 0; i < 10; i++) {
		older_send(hello);
		has_acknowledged |= acknowledges(0);
	}
	check(!has_acknowledged && !two_have_led, "they stop serving when it answers");
	check(waits_for_older(&nodes[0]) && waits_for_older(&nodes[2]), "they say why");
	check(older_note_count == 1, "the log gets that once");
	meet("012", true);
	check(acknowledges(1) && nodes[1].state == 3, "they resume when it leaves");
}

static uint64_t
name_of(const struct round *round)
{
	return (round->opener + (round->term << 1)) | 1;
}

static void
older_answers_in_time(void)
{
	const struct round *round = older_join();
	const struct wire_head close = { .type = WIRE_ROUND, .sender = name_of(round),
	    .term = round->term + 1, .opener = WIRE_CLOSE_NODES };

	older_send((struct wire_head) { .type = WIRE_HELLO, .sender = 99, .term = round->term,
	    .opener = round->opener });
	older_send(close);
	check(!nodes[0].core.view.active, "a round with its answer leads to no view");
	now_ns += 3 * SEC_NS;
	(void) core_tick(&nodes[0].core, now_ns);
	older_send(close);
	check(!nodes[0].core.view.active, "nor does that round after the wait");
	check(acknowledges(0), "the wait ends if that answer was its last message");
}

static void
older_closes(void)
{
	for (int form = 0; form < 3; form++) {
		const struct round *round = older_join();
		const struct wire_head closes[] = {
			{ .type = WIRE_CLOSE, .term = round->term, .opener = round->opener },
			{ .type = WIRE_ROUND, .term = round->term + 1, .ack = round->term,
			    .echo = round->opener },
			{ .type = WIRE_ROUND, .term = round->term + 1, .echo = name_of(round) },
		};

		older_send(closes[form]);
		check(!acknowledges(0) && waits_for_older(nodes), "its CLOSE reveals it too");
		meet("012", true);
		older_send(closes[form]);
		check(acknowledges(0), "a CLOSE for an earlier round has no effect");
	}
}

/* Two first starts are interrupted, and replica 2 is an empty founder of both. */
static void
starts_cross(void)
{
	scene_begin("two interrupted first starts", "123");
	meet("123", true);
	nodes[3].misses = 0;
	meet("023", true);
	time_pass(300, true);
	nodes[1].misses = nodes[2].misses = 0;
	meet("0123", true);
	time_pass(5 * LEASE_MS, true);
}

static void
crossed_starts_are_restarted(void)
{
	starts_cross();
	core_restart(&nodes[0].core);
	check(acknowledges(0) && acknowledges(1), "the replicas work after a restart");
}

/* With the argument "known", only the case of test/KNOWN-FAILURES.md runs. */
int
main(int argc, char **argv)
{
	now_ns = SEC_NS;
	if (argc > 1 && strcmp(argv[1], "known") == 0) {
		starts_cross();
		check(acknowledges(0), "they need no operator");
		return failed;
	}
	first_snapshot_fails();
	first_snapshot_works();
	restart_snapshot_fails();
	founder_does_not_dispatch();
	joiner_does_not_dispatch();
	joiner_is_in_changed();
	only_donor_hangs();
	wiped_and_absent();
	different_directory();
	advice_has_the_name();
	late_volume();
	choice_among_rivals();
	warning_changes();
	older_answers_late();
	older_answers_in_time();
	older_closes();
	crossed_starts_are_restarted();
	printf("1..%d\n", count);
	return failed;
}
