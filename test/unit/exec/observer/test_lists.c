/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests what the log says about node lists that differ.  The test sets the time, and the network is
 * the loopback interface.
 */
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/units.h>

#include "test/support/libcheck.h"
#include "test/support/observed.h"

static char log_text[4096];		/* all log lines since it was cleared */
static uint64_t clock_ns;
static bool disk_hangs;
static const char *heard;	/* the nodes that are heard: "13" are nodes 1 and 3 */

uint64_t
shell_now_ns(void)
{
	return clock_ns;
}

static void
on_log(void *, const char *, int, const char *text)
{
	size_t len = strlen(log_text);

	(void) snprintf(log_text + len, sizeof log_text - len, "%s\n", text);
}

static struct net_address
address_of(uint8_t last)
{
	struct net_address address = { .len = sizeof address.sa.v4 };

	address.sa.v4.sin_family = AF_INET;
	address.sa.v4.sin_addr.s_addr = htonl(0x7f000000u + last);
	address.sa.v4.sin_port = htons(5405);
	return address;
}

/* This node is node 9 of 1, 2, 3 and 9.  The other nodes have the addresses 127.0.0.1 to
 * 127.0.0.3. */
static void
setup(void)
{
	static const struct observer_node nodes[] = { { .node_id = 1 }, { .node_id = 2 },
	    { .node_id = 3 } };

	observed_reset(on_log);
	observer_nodes_set(&o, nodes, 3);
	ck_assert_int_eq(links_new(&o.config.links), 0);
	for (uint8_t id = 1; id <= 3; id++) {
		const struct net_peer peer = { id, address_of(id) };

		ck_assert_int_eq(links_peer_set(o.config.links, 0, &peer), 0);
	}
	clock_ns = 1000 * SEC_NS;
	log_text[0] = '\0';
}

static void
teardown(void)
{
	o.config.links = links_free(o.config.links);
}

/* A frame comes from 127.0.0.`last`, of a node that is not in the node list. */
static const char *
unlisted(uint8_t last, uint32_t node_id)
{
	struct net_address source = address_of(last);

	log_text[0] = '\0';
	lists_unlisted(&o, &(struct observer_source) { &source, 0 }, node_id);
	return log_text;
}

START_TEST(unlisted_node_is_named)
{
	ck_assert_ptr_eq(strstr(unlisted(4, 4), "Node 4 at 127.0.0.4 sends packets but is not in "
	    "this node's list, so it is ignored."), log_text);
	ck_assert_str_eq(unlisted(4, 4), "");
	ck_assert_str_eq(unlisted(5, 5), "");	/* only one line per second */
	clock_ns += SEC_NS;
	ck_assert_ptr_eq(strstr(unlisted(3, 7), "Node 7 at 127.0.0.3 sends packets but is not in "
	    "this node's list (which has node 3 at this address), so"), log_text);
	clock_ns += 58 * SEC_NS;
	ck_assert_str_eq(unlisted(4, 4), "");
	clock_ns += SEC_NS;
	ck_assert_str_ne(unlisted(4, 4), "");
}
END_TEST

bool
totem_hears(const struct totem *totem, uint64_t now_ns, uint32_t node_id)
{
	ck_assert_ptr_null(totem);
	ck_assert_uint_eq(now_ns, clock_ns);
	return strchr(heard, (int) ('0' + node_id)) != nullptr;
}

/* Forms a ring of this node and `others`. */
static void
ring(const char *others)
{
	struct totem_member member[10] = { { 9, 7 } };
	struct totem_configuration config = { .kind = TOTEM_TRANSITIONAL, .members = member,
	    .member_count = 1 };

	lists_configuration(&o, &config);
	config.kind = TOTEM_REGULAR;
	for (const char *digit = others; *digit != '\0'; digit++)
		member[config.member_count++] = (struct totem_member) { (uint32_t) (*digit - '0'),
		    7 };
	lists_configuration(&o, &config);
}

/* Lets the log code look at the nodes `count` times.  Only the last time may it write a line. */
static const char *
looks(unsigned int count, const char *now_heard)
{
	heard = now_heard;
	log_text[0] = '\0';
	for (unsigned int i = 0; i < count; i++) {
		ck_assert_str_eq(log_text, "");
		observer_look(&o, disk_hangs);
		clock_ns += OBSERVER_LOOK_NS;
	}
	return log_text;
}

#define OUTSIDE	"This node has received packets from these nodes for 20 s, but they have not " \
	"joined its membership: "

START_TEST(node_outside_is_named)
{
	/* A ring that forms late, a good ring, and a ring that breaks cause no line. */
	ck_assert_str_eq(looks(LOOKS - 1, "123"), "");
	ring("123");
	ck_assert_str_eq(looks(40, "12"), "");
	ring("12");
	ck_assert_str_eq(looks(40, "12"), "");
	ck_assert_str_eq(looks(LOOKS - 1, "123"), "");
	ck_assert_str_eq(looks(1, "12"), "");
	ck_assert_str_eq(looks(LOOKS - 1, "123"), "");
	ck_assert_ptr_eq(strstr(looks(1, "123"), OUTSIDE "3 at 127.0.0.3. "), log_text);
}
END_TEST

/* After a ring between two looks, a pause, or while the own disk hangs, the time starts again. */
START_TEST(node_that_may_have_joined_is_not_named)
{
	ring("12");
	(void) looks(LOOKS - 1, "123");
	ring("123");
	ring("12");
	ck_assert_str_eq(looks(LOOKS - 1, "123"), "");
	lists_paused(&o);
	ck_assert_str_eq(looks(LOOKS - 1, "123"), "");
	disk_hangs = true;
	ck_assert_str_eq(looks(40, "123"), "");
	disk_hangs = false;
	ck_assert_str_eq(looks(LOOKS - 1, "123"), "");
	ck_assert_str_ne(looks(1, "123"), "");
}
END_TEST

/* A node stays outside for hours, and then another one does as well. */
START_TEST(node_outside_is_named_seldom)
{
	unsigned int lines = 0;

	ring("12");
	for (unsigned int i = 0; i < 3700; i++)
		lines += *looks(1, "3") != '\0';
	ck_assert_uint_eq(lines, 25);
	ring("1");
	while (*looks(1, "23") == '\0')
		;
	ck_assert_ptr_eq(strstr(log_text, OUTSIDE "2 at 127.0.0.2, 3 at 127.0.0.3. "), log_text);
	/* A node that was in the ring and has left it again counts as new. */
	ring("13");
	(void) looks(1, "13");
	ring("1");
	ck_assert_str_eq(looks(LOOKS - 1, "13"), "");
	ck_assert_ptr_eq(strstr(looks(1, "13"), OUTSIDE "3 at 127.0.0.3. "), log_text);
}
END_TEST

START_TEST(missing_nodes_are_reported_once)
{
	const struct net_peer second = { 2, address_of(12) };

	ck_assert_int_eq(links_peer_set(o.config.links, 3, &second), 0);
	ring("");
	ck_assert_ptr_eq(strstr(looks(LOOKS, ""), "This node has received nothing from the "
	    "other nodes of the node list since its start: "
	    "1 at 127.0.0.1, 2 at 127.0.0.2 and 127.0.0.12, 3 at "
	    "127.0.0.3. "), log_text);
	ck_assert_str_eq(looks(1000, ""), "");
}
END_TEST

START_TEST(one_heard_node_is_enough)
{
	if (_i == 0)
		(void) looks(1, "1");
	else
		ring("1");
	ring("");
	ck_assert_str_eq(looks(1000, ""), "");
}
END_TEST

/* For multicast there is another log line. */
START_TEST(multicast_has_its_own_report)
{
	driver.net[0].kind = NET_UDP;
	ck_assert_str_eq(looks(1000, ""), "");
}
END_TEST

/* This is a cluster of one node. */
START_TEST(single_node_misses_no_other)
{
	o.lists.count = 0;
	ck_assert_str_eq(looks(1000, ""), "");
}
END_TEST

/* A long list ends after a whole node, and the line is shorter than the limit of the log. */
START_TEST(long_lists_are_cut)
{
	for (uint32_t i = 0; i < 100; i++)
		o.lists.node[o.lists.count++].node_id = 4000000000u + i;
	(void) looks(LOOKS, "");
	ck_assert_msg(strstr(log_text,
	    " 4000000011 without an address yet and others. If") != nullptr,
	    "%s", log_text);
	ck_assert_uint_lt(strlen(log_text), 1000);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("lists");
	TCase *tc = tcase_create("lists");
	SRunner *runner = srunner_create(suite);
	int failed;

	suite_add_tcase(suite, tc);
	tcase_add_checked_fixture(tc, setup, teardown);
	tcase_add_test(tc, unlisted_node_is_named);
	tcase_add_test(tc, node_outside_is_named);
	tcase_add_test(tc, node_that_may_have_joined_is_not_named);
	tcase_add_test(tc, node_outside_is_named_seldom);
	tcase_add_test(tc, missing_nodes_are_reported_once);
	tcase_add_loop_test(tc, one_heard_node_is_enough, 0, 2);
	tcase_add_test(tc, multicast_has_its_own_report);
	tcase_add_test(tc, single_node_misses_no_other);
	tcase_add_test(tc, long_lists_are_cut);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
