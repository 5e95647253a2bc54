/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests which changes of the node list a running daemon accepts, and what it keeps of the old list.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/address/start_internal.h"
#include "test/support/libcheck.h"

static struct config now, next;
static struct start start;
static struct resolve_answer own[1];
static struct net_peer peers[CONFIG_NODES_MAX];
static char why[LOCAL_WHY_MAX];
static unsigned int line;

static unsigned int
unanswered_count(const struct start *s)
{
	unsigned int count = 0;

	for (size_t i = 0; i < s->config->node_count; i++)
		count += !s->link[0].now->name[i].fixed && !s->link[0].now->name[i].answered;
	return count;
}

static void
node_add(struct config *config, uint64_t node_id, const char *address, uint64_t port)
{
	struct config_node *node = &config->nodes[config->node_count];

	memset(node, 0, sizeof *node);
	node->node_id = node_id;
	node->port = port;
	node->line = (unsigned int) ++config->node_count;
	(void) snprintf(node->address[0], sizeof node->address[0], "%s", address);
}

static void
answer_set(size_t index, const char *address)
{
	start.link[0].now->answer[index].count = 1;
	start.link[0].now->name[index].answered = true;
	ck_assert(resolve_numeric(address, CONFIG_IP_64,
	    &start.link[0].now->answer[index].address[0]));
}

static bool
is_alone(void *)
{
	return false;
}

static void
ours_add(const char *address, unsigned int bits)
{
	struct machine_address *ours = &start.machine.address[start.machine.count++];

	ck_assert(resolve_numeric(address, CONFIG_IP_64, &ours->address));
	ours->prefix_bits = bits;
	ours->loopback = machine_is_loopback(&ours->address);
}

/* This is node 2 of three.  The name of node 3 is known, and no id is given for it. */
static void
setup(void)
{
	static const struct start_handlers handlers = { .is_alone = is_alone };

	memset(&now, 0, sizeof now);
	memset(&next, 0, sizeof next);
	memset(&start, 0, sizeof start);
	node_add(&now, 1, "203.0.113.1", 5405);
	node_add(&now, 2, "203.0.113.2", 5405);
	node_add(&now, 0xcb007103u, "gamma", 5405);
	start.config = &now;
	start.begun = true;
	start.handlers = &handlers;
	ours_add("127.0.0.1", 8);
	ours_add("203.0.113.2", 24);
	ours_add("192.0.2.2", 24);
	start.plan.link[0].count = 1;
	start.plan.node_id = 2;
	start.plan.index = 1;
	now.links = next.links = 1;
	ck_assert_int_eq(start_room(&start, &now), 0);
	for (size_t i = 0; i < 2; i++) {
		answer_set(i, now.nodes[i].address[0]);
		start.link[0].now->name[i].fixed = true;
	}
	answer_set(2, "203.0.113.3");
	start.plan.link[0].local[0] = (struct local_found) { .node_id = 2, .index = 1,
	    .address = start.link[0].now->answer[1].address[0], .prefix_bits = 24 };
	resolve_port_set(&start.plan.link[0].local[0].address, 5405);
}

static int
check(void)
{
	const struct start_lookups lookups = { nullptr, own, own[0].count > 0 };

	return start_nodes_check(&start, &next, &lookups, &line, why);
}

/* Returns the number of the other nodes. */
static size_t
change(void)
{
	size_t count = 0;

	start_nodes_change(&start, &next);
	for (size_t i = 0; i < now.node_count; i++) {
		struct net_path paths[NET_PATHS_MAX] = { { .remote.len = 0 } };

		(void) plan_paths(&now, start.link[0].now->answer, &start.plan.link[0], i, paths);
		if (i != start.plan.index)
			peers[count++] = (struct net_peer) { start.plan.ids[i], paths[0].remote };
	}
	return count;
}

/* A new node comes before the others, and a name without an id gets the id that it had. */
START_TEST(nodes_come_and_go)
{
	size_t count;

	node_add(&next, 7, "delta", 5405);
	node_add(&next, 2, "203.0.113.2", 5405);
	node_add(&next, 1, "203.0.113.9", 5405);
	node_add(&next, CONFIG_UNSET, "gamma", 5405);
	ck_assert_int_eq(check(), 0);
	ck_assert_uint_eq(next.nodes[0].node_id, 1);
	ck_assert_uint_eq(next.nodes[3].node_id, 0xcb007103u);
	count = change();
	ck_assert_uint_eq(count, 3);
	ck_assert_uint_eq(peers[0].node_id, 1);
	ck_assert_uint_eq(ntohl(peers[0].address.sa.v4.sin_addr.s_addr), 0xcb007109u);
	ck_assert_uint_eq(peers[1].node_id, 7);
	ck_assert_uint_eq(peers[1].address.len, 0);
	ck_assert_uint_eq(peers[2].node_id, 0xcb007103u);
	ck_assert_uint_gt(peers[2].address.len, 0);
	ck_assert_uint_eq(unanswered_count(&start), 1);	/* only the new name */
	ck_assert_uint_eq(start.plan.index, 1);
	ck_assert_uint_eq(now.node_count, 4);
}
END_TEST

/* This node may be removed. */
START_TEST(own_node_is_removed)
{
	node_add(&next, 1, "203.0.113.1", 5405);
	node_add(&next, CONFIG_UNSET, "gamma", 5405);
	ck_assert_int_eq(check(), 0);
}
END_TEST

static void
refused(unsigned int at, const char *reason)
{
	ck_assert_int_eq(check(), -EINVAL);
	ck_assert_uint_eq(line, at);
	ck_assert_msg(strstr(why, reason) != nullptr, "%s", why);
}

/* Whether that refuses the reload depends on the members; see test/cluster/config/moves.test. */
static void
is_down(uint32_t link, const char *reason)
{
	const struct plan_link *planned = &start.next_plan.link[link];

	ck_assert_int_eq(check(), 0);
	ck_assert_uint_eq(planned->count, 0);
	ck_assert_msg(strstr(planned->why, reason) != nullptr, "%s", planned->why);
}

START_TEST(impossible_changes)
{
	refused(0, "cannot drop it while it runs");
	node_add(&next, 1, "203.0.113.1", 5405);
	node_add(&next, 2, "203.0.113.5", 5405);
	is_down(0, "no interface that is up has this node's address '203.0.113.5'");
	next.node_count = 1;
	node_add(&next, 2, "fd00::2", 5405);
	is_down(0, "no interface that is up has this node's address 'fd00::2'");
	next.node_count = 1;
	node_add(&next, 5, "203.0.113.2", 5405);
	refused(2, "the id of node 2 cannot change");
	next.node_count = 1;
	node_add(&next, 2, "203.0.113.2", 5405);
	node_add(&next, CONFIG_UNSET, "delta", 5405);
	refused(3, "'delta' has no nodeid, and its address is not known yet; give it a nodeid");
	next.node_count = 2;
	node_add(&next, CONFIG_UNSET, "0.0.0.1", 5405);
	refused(3, "have the same id 1");
}
END_TEST

/* This node gets an address that its machine has. */
START_TEST(own_address_changes)
{
	node_add(&next, 1, "203.0.113.1", 5405);
	node_add(&next, 2, "192.0.2.2", 5405);
	ck_assert_int_eq(check(), 0);
	ck_assert_uint_eq(change(), 1);
	ck_assert_uint_eq(ntohl(start_link(&start, 0)->sa.v4.sin_addr.s_addr), 0xc0000202u);
}
END_TEST

/* This node gets a name, which was resolved with the file. */
START_TEST(own_address_becomes_name)
{
	node_add(&next, 1, "203.0.113.1", 5405);
	node_add(&next, 2, "beta", 5405);
	own[0].count = 0;
	is_down(0, "'beta' (node 2) does not resolve");
	(void) snprintf(own[0].name, sizeof own[0].name, "beta");
	own[0].count = 1;
	ck_assert(resolve_numeric("203.0.113.2", CONFIG_IP_64, &own[0].address[0]));
	ck_assert_int_eq(check(), 0);
	/* Many hosts files say this of the own name. */
	ck_assert(resolve_numeric("127.0.1.1", CONFIG_IP_64, &own[0].address[0]));
	ck_assert_int_eq(check(), 0);
	ck_assert_uint_eq(change(), 1);
	ck_assert_uint_eq(ntohl(start_link(&start, 0)->sa.v4.sin_addr.s_addr), 0xcb007102u);
	own[0].count = 0;
}
END_TEST

/* The daemon has started alone, and other machines have joined since.  Its new name has a loopback
 * address, at first beside one that this machine lacks. */
START_TEST(grown_cluster_avoids_loopback)
{
	start.plan.link[0].local[0].one_machine = true;
	node_add(&next, 1, "203.0.113.1", 5405);
	node_add(&next, 2, "beta", 5405);
	own[0] = (struct resolve_answer) { .name = "beta", .count = 2 };
	ck_assert(resolve_numeric("127.0.1.1", CONFIG_IP_64, &own[0].address[0]));
	ck_assert(resolve_numeric("203.0.113.7", CONFIG_IP_64, &own[0].address[1]));
	is_down(0, "no interface that is up has this node's address 'beta'");
	own[0].count = 1;
	ck_assert_int_eq(check(), 0);
	ck_assert_uint_eq(change(), 1);
	ck_assert_uint_eq(ntohl(start_link(&start, 0)->sa.v4.sin_addr.s_addr), 0xcb007102u);
	own[0].count = 0;
}
END_TEST

/* A daemon on the loopback interface follows a new name there. */
START_TEST(loopback_node_follows_name)
{
	ck_assert(resolve_numeric("127.0.0.1", CONFIG_IP_64,
	    &start.plan.link[0].local[0].address));
	start.plan.link[0].local[0].one_machine = true;
	node_add(&next, 2, "beta", 0);
	own[0] = (struct resolve_answer) { .name = "beta", .count = 1 };
	ck_assert(resolve_numeric("127.0.1.1", CONFIG_IP_64, &own[0].address[0]));
	ck_assert_int_eq(check(), 0);
	ck_assert_uint_eq(change(), 0);
	ck_assert_uint_eq(ntohl(start_link(&start, 0)->sa.v4.sin_addr.s_addr), 0x7f000101u);
	own[0].count = 0;
}
END_TEST

/* Gives the last node of the new list an address on link 1, whose port is any free one. */
static void
further_add(const char *address)
{
	next.links |= 2;
	(void) snprintf(next.nodes[next.node_count - 1].address[1], CONFIG_TEXT_MAX, "%s", address);
}

/* A new link opens with the change if it has its address. */
START_TEST(link_is_added)
{
	node_add(&next, 2, "203.0.113.2", 5405);
	further_add("198.51.100.2");
	is_down(1, "'198.51.100.2'");
	further_add("127.0.0.1");
	ck_assert_int_eq(check(), 0);
	ck_assert_uint_eq(start.next_plan.link[0].count, 1);
	(void) change();
	ck_assert_uint_eq(now.links, 3);
	ck_assert_uint_gt(start_link(&start, 0)->len, 0);
	ck_assert_uint_gt(start_link(&start, 1)->len, 0);
}
END_TEST

/* A link that waits for its address is no reason to refuse a file that leaves it as it is. */
START_TEST(missing_link_stays)
{
	now.links = 3;
	(void) snprintf(now.nodes[1].address[1], CONFIG_TEXT_MAX, "198.51.100.2");
	node_add(&next, 2, "203.0.113.2", 5405);
	further_add("198.51.100.2");
	ck_assert_int_eq(check(), 0);
	ck_assert_uint_eq(start.next_plan.link[0].count, 1);
}
END_TEST

START_TEST(first_link_is_removed)
{
	node_add(&next, 2, "", 5405);
	further_add("127.0.0.1");
	next.links = 2;
	ck_assert_int_eq(check(), 0);
	ck_assert_uint_eq(start.next_plan.link[0].count, 0);
	(void) change();
	ck_assert_uint_eq(start_link(&start, 0)->len, 0);
}
END_TEST

/* 1,000 lists with other nodes: each has room for all of them. */
START_TEST(thousand_nodes_in_turn)
{
	char address[32];

	for (uint32_t id = 1000; id < 2000; id++) {
		next.node_count = 0;
		node_add(&next, 2, "203.0.113.2", 5405);
		(void) snprintf(address, sizeof address, "198.51.%u.%u", id / 200, id % 200 + 1);
		node_add(&next, id, address, 5405);
		ck_assert_int_eq(check(), 0);
		ck_assert_uint_eq(change(), 1);
		ck_assert_uint_eq(peers[0].node_id, id);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("nodes");
	TCase *tc = tcase_create("change");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_checked_fixture(tc, setup, nullptr);
	tcase_add_test(tc, nodes_come_and_go);
	tcase_add_test(tc, own_node_is_removed);
	tcase_add_test(tc, impossible_changes);
	tcase_add_test(tc, own_address_changes);
	tcase_add_test(tc, own_address_becomes_name);
	tcase_add_test(tc, grown_cluster_avoids_loopback);
	tcase_add_test(tc, loopback_node_follows_name);
	tcase_add_test(tc, link_is_added);
	tcase_add_test(tc, missing_link_stays);
	tcase_add_test(tc, first_link_is_removed);
	tcase_add_test(tc, thousand_nodes_in_turn);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
