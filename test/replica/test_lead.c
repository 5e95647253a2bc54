/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The timing of handovers and idle hangs, on a scripted clock.
 * test/cluster/replicas/replica_lead.test has real programs.
 */
#include <stdio.h>

#include "test/replica/stage.h"

static struct node *
leader_find(void)
{
	EACH(node)
		if (node->core.status.leader_until_ns > now_ns)
			return node;
	return nullptr;
}

static struct node *
leader_begin(const char *name)
{
	scene_begin(name, "");
	time_pass(100, true);
	assert(leader_find() != nullptr);
	return leader_find();
}

static bool
is_replaced(const struct node *node)
{
	return leader_find() != nullptr && leader_find() != node && !two_have_led;
}

static void
handover(const char *name, bool closes)
{
	struct node *node = leader_begin(name);

	node->hangs = true;
	if (closes)
		core_close(&node->core, now_ns + 30 * SEC_NS, now_ns);
	else
		core_resign(&node->core);
	meet("012", true);
	check(leader_find() == nullptr, "no replica leads before the report, even after a round");
	node->hangs = false;
	time_pass(50, true);
	check(is_replaced(node), "another one leads right after the report");
}

static void
short_close(void)
{
	struct node *node = leader_begin("a close with a short timeout");

	node->hangs = true;
	core_close(&node->core, now_ns + 200 * MS_NS, now_ns);
	time_pass(200, true);
	check(core_has_closed(&node->core) && node->core.close.result == REPLICA_CLOSED_KEPT,
	    "it hands over its vote without the report");
	check(leader_find() == nullptr, "it does not release the others");
	time_pass(LEASE_MS, true);
	check(is_replaced(node), "another one leads after the lease");
}

static void
late_release(void)
{
	struct node *node = leader_begin("a leader resigns, and answers the round late");
	static uint8_t opening[WIRE_BYTES_MAX];
	size_t len;

	node->lag_ms = UINT32_MAX;
	core_resign(&node->core);
	time_pass(5, true);
	len = core_output(&node->core, opening, now_ns);
	EACH(to)
		core_deliver(&to->core, node->core.status.nodeid, 1, opening, len, now_ns);
	time_pass(100, true);
	node->lag_ms = 0;
	time_pass(50, true);
	check(is_replaced(node), "the others do not wait for the lease");
}

static void
idle_hang(const char *name, unsigned int lease_ms, unsigned int limit_ms)
{
	struct node *node = leader_begin(name);

	node->core.settings.lease_ns = lease_ms * MS_NS;
	node->hangs = true;
	time_pass(limit_ms, true);
	check(leader_find() == node, "it leads until the timeout");
	time_pass(3100, true);
	check(node->core.status.state == REPLICA_WAITING, "then it is not ready");
	time_pass(lease_ms, true);
	check(is_replaced(node), "another one leads");
	node->hangs = false;
	time_pass(3100, true);
	check(node->core.status.state == REPLICA_READY && node->core.health.patience_ns == 0,
	    "it recovers, and has the usual timeout again");
}

static void
process_pause(void)
{
	struct node *node = leader_begin("a pause");

	time_pass(4000, false);
	now_ns += 60 * SEC_NS;
	time_pass(100, false);
	check(node->core.health.probe_ns != 0 && node->core.health.hangs == 0, "it is no hang");
}

static void
no_dispatch(void)
{
	(void) leader_begin("no program dispatches");
	time_pass(60000, false);
	check(leader_find() != nullptr && !two_have_led, "one still leads");
}

static void
rare_dispatch(void)
{
	uint64_t term = 0;

	(void) leader_begin("the programs dispatch every 30 s");
	for (int turn = 0; turn < 30; turn++) {
		EACH(node)
			node->hangs = node != &nodes[turn % 3];
		time_pass(1, true);
		time_pass(10000, false);
		if (turn == 18)
			term = nodes[0].core.status.term;
	}
	check(leader_find() != nullptr && leader_find()->core.status.term == term && !two_have_led,
	    "the lead comes to rest");
}

int
main(void)
{
	now_ns = SEC_NS;
	handover("a leader resigns", false);
	handover("a leader closes", true);
	short_close();
	late_release();
	idle_hang("an idle leader hangs", LEASE_MS, 10000);
	idle_hang("it hangs with a long lease", 20000, 40000);
	process_pause();
	no_dispatch();
	rare_dispatch();
	printf("1..%d\n", count);
	return failed;
}
