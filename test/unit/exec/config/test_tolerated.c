/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Invalid settings with which Corosync 3 runs.  test/dropin finds them with that daemon; this test
 * keeps their meaning where it is not installed, and checks what the ring is given.
 */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include <corosync/util/units.h>

#include "exec/config/config.h"
#include "exec/config/keys.h"
#include "exec/config/schema.h"

#define NODE(id, keys)	"node {\nnodeid: " #id "\n" keys "\n}\n"
#define PAIR		NODE(1, "ring0_addr: 10.0.0.1") NODE(2, "ring0_addr: 10.0.0.2")
#define THREE(keys)	"nodelist {\n" PAIR NODE(3, keys) "}\n"
#define NO_ID(keys)	"nodelist {\n" PAIR "node {\nring0_addr: 10.0.0.3\n" keys "\n}\n}\n"
#define LIST		THREE("ring0_addr: 10.0.0.3")
#define LINK(keys)	"interface {\n" keys "\n}"

static struct config config;
static struct config_reports reports;
static char text[4096], items[4096];

static int
item_add(void *, const struct config_item *item)
{
	const size_t len = strlen(items);

	(void) snprintf(items + len, sizeof items - len, "%s=%llu\n", item->key,
	    (unsigned long long) item->number);
	return 0;
}

/* Returns whether the daemon starts, and marks a setting as invalid. */
static bool
is_tolerated(const char *totem, const char *rest)
{
	bool has_invalid = false;

	(void) snprintf(text, sizeof text, "totem {\nversion: 2\n%s\n}\n%s", totem, rest);
	config_reports_done(&reports);
	ck_assert_int_eq(config_reports_init(&reports), 0);
	config_init(&config);
	ck_assert_int_eq(config_read_text(&config, "t.conf", text, strlen(text), &reports), 0);
	config_finish(&config, "t.conf", &reports);
	items[0] = '\0';
	ck_assert_int_eq(config_items(&config, text, strlen(text), item_add, nullptr), 0);
	for (size_t i = 0; i < reports.count; i++)
		has_invalid |= reports.report[i].is_invalid;
	return has_invalid && reports.error_count == 0;
}

static void
teardown(void)
{
	config_reports_done(&reports);
}

START_TEST(zero_means_the_default)
{
	static const char *const keys[] = { "token", "token_retransmit", "hold", "join",
	    "consensus", "merge", "token_retransmits_before_loss_const", "fail_recv_const",
	    "seqno_unchanged_const", "window_size" };
	struct totem_timing usual;
	char line[128];

	ck_assert(!is_tolerated("token: 3000", LIST));
	usual = config.timing;
	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
		(void) snprintf(line, sizeof line, "token: 3000\n%s: 0", keys[i]);
		ck_assert_msg(is_tolerated(line, LIST), "%s", line);
		ck_assert_mem_eq(&config.timing, &usual, offsetof(struct totem_timing, announced));
		ck_assert_uint_eq(config_window_in_use(&config), 0);
		ck_assert_msg(strstr(items, "=0\nnodelist.node.0.nodeid") == nullptr, "%s", items);
	}
	ck_assert(is_tolerated(LINK("mcastport: 0"), LIST));
	ck_assert_uint_eq(config_node_port(&config, &config.nodes[0], 0), 5405);
	ck_assert_ptr_null(strstr(items, "mcastport"));
}
END_TEST

START_TEST(the_ring_gets_counts_within_their_ranges)
{
	ck_assert(is_tolerated("fail_recv_const: 1\nseqno_unchanged_const: 4294967295\n"
	    "window_size: 65536", LIST));
	ck_assert_uint_eq(config.timing.fail_recv_rotations, 1);
	ck_assert_uint_eq(config_timing_in_use(&config, false).fail_recv_rotations, 10);
	ck_assert_uint_eq(config_timing_in_use(&config, false).idle_rotations, 1000000);
	ck_assert_uint_eq(config_window_in_use(&config), 8192);
	ck_assert(!is_tolerated("window_size: 4294967296", LIST));
}
END_TEST

START_TEST(a_long_token_never_wraps_around)
{
	ck_assert(is_tolerated("token: 4294967295\ntoken_coefficient: 4294967295", LIST));
	ck_assert_uint_eq(config.timing.token_ns, UINT32_MAX * MS_NS);
	ck_assert_uint_eq(config.timing.consensus_ns, UINT32_MAX * MS_NS);
	ck_assert_uint_eq(config.survived_ms, UINT32_MAX);
}
END_TEST

START_TEST(the_least_token_includes_the_coefficient)
{
	ck_assert(is_tolerated("token: 1", LIST));
	ck_assert_uint_eq(config.timing.token_ns, 651 * MS_NS);
	ck_assert(!is_tolerated("token: 1", "nodelist {\n" PAIR "}\n"));
	ck_assert(!is_tolerated("token: 1\ntoken_coefficient: 120", LIST));
	ck_assert(is_tolerated("token_retransmits_before_loss_const: 121", LIST));
	ck_assert(!is_tolerated("token_retransmits_before_loss_const: 122", LIST));
}
END_TEST

START_TEST(an_unreachable_node_stays_in_the_list)
{
	static const char *const lists[] = { THREE(""), THREE("ring0_addr: 0.0.0.0"),
	    THREE("ring0_addr: 224.0.0.1"), THREE("ring0_addr: 10.0.0.1") };
	static struct config before;

	ck_assert(!is_tolerated("", LIST));
	before = config;
	ck_assert(is_tolerated("", lists[_i]));
	ck_assert_uint_eq(config.node_count, 3);
	ck_assert_ptr_nonnull(strstr(items, "nodelist.node.2.nodeid=3"));
	/* A reload must not take the address of a node away. */
	ck_assert_ptr_nonnull(config_link_fault_new(&before, &config, &reports));
	ck_assert_ptr_null(config_link_fault_new(&config, &config, &reports));
}
END_TEST

START_TEST(a_repeated_node_list_counts_once)
{
	ck_assert(is_tolerated("", LIST LIST));
	ck_assert_uint_eq(config.node_count, 3);
	ck_assert_ptr_null(strstr(items, "nodelist.node.3."));
	ck_assert(!is_tolerated("", "nodelist {\n" PAIR PAIR "}\n"));
	ck_assert(!is_tolerated("", LIST THREE("ring0_addr: 10.0.0.4")));
}
END_TEST

START_TEST(a_blank_node_leaves_no_gap)
{
	ck_assert(is_tolerated("", "nodelist {\nnode {\n}\nnode {\nname: old\n}\n" PAIR "}\n"));
	ck_assert_uint_eq(config.node_count, 2);
	ck_assert_uint_eq(config.nodes[1].position, 1);
	ck_assert_ptr_nonnull(strstr(items, "nodelist.node.0.nodeid=1"));
	ck_assert_ptr_nonnull(strstr(items, "nodelist.node.1.ring0_addr"));
	ck_assert_ptr_null(strstr(items, "name"));
}
END_TEST

START_TEST(an_address_is_read_as_the_resolver_does)
{
	static const char *const lists[] = { THREE("ring0_addr: 10.0.0.011"),
	    THREE("ring0_addr: 10.9"), THREE("ring0_addr: 167772169") };

	ck_assert(is_tolerated("", lists[_i]));
	ck_assert_str_eq(config.nodes[2].address[0], "10.0.0.9");
}
END_TEST

START_TEST(settings_without_effect)
{
	static const char *const lines[] = { LINK("bindnetaddr: *"), LINK("bindnetaddr: 0.0.0.0"),
	    LINK("linknumber: 8"), LINK("ringnumber: x"), LINK("broadcast: maybe"),
	    "block_unlisted_ips: maybe", "clear_node_high_bit: maybe", "owner: a\001b" };

	ck_assert_msg(is_tolerated(lines[_i], LIST), "%s", lines[_i]);
	ck_assert_uint_eq(config.links, 1);
	ck_assert_uint_eq(config.link[0].port, 5405);
	ck_assert_str_eq(config.link[0].bind, "");
	ck_assert(config.block_unlisted && !config.clear_node_high_bit);
}
END_TEST

START_TEST(what_corosync_3_refuses_stays_refused)
{
	ck_assert(!is_tolerated(LINK("linknumber: 8\nmcastport: 1"), LIST));
	ck_assert(is_tolerated("", LIST "logging {\nto_logfile: yes\n}\n"));
	ck_assert(!is_tolerated("", LIST "logging {\nto_logfile: yes\nlogfile:\n}\n"));
	ck_assert(!is_tolerated("", THREE("ring0_addr:")));
}
END_TEST

START_TEST(two_link_numbers_are_tolerated)
{
	ck_assert(is_tolerated(LINK("linknumber: 8\nringnumber: 29"), LIST));
	ck_assert(is_tolerated(LINK("ringnumber: 0\nlinknumber: 255"), LIST));
}
END_TEST

/* The timeouts are those of Corosync 3.1.7 and 3.2.0. */
START_TEST(a_node_with_only_an_address_counts_twice)
{
	static const struct { const char *totem, *rest; uint64_t token_ms; } files[] = {
		{ "transport: udpu", NO_ID(""), 4300 },
		{ "transport: udp\ncluster_name: a", NO_ID(""), 4300 },
		{ "transport: udpu", NO_ID("quorum_votes: 1"), 3650 },
		{ "transport: udpu", NO_ID("site: east"), 3650 },
		{ "transport: knet", NO_ID(""), 3650 },
	};

	(void) is_tolerated(files[_i].totem, files[_i].rest);
	ck_assert_uint_eq(reports.error_count, 0);
	ck_assert_uint_eq(config.timing.token_ns / 1000000, files[_i].token_ms);
}
END_TEST

START_TEST(multicast_needs_a_network)
{
	ck_assert(!is_tolerated("cluster_name: a\ntransport: udp\n" LINK("bindnetaddr: 0.0.0.0"),
	    ""));
	ck_assert(is_tolerated("transport: udp\n" LINK("mcastaddr: 239.1.1.1\nbroadcast: yes"),
	    LIST));
	ck_assert_str_eq(config.link[0].multicast, "");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("tolerated");
	TCase *tc = tcase_create("all");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_checked_fixture(tc, nullptr, teardown);
	tcase_add_test(tc, zero_means_the_default);
	tcase_add_test(tc, the_ring_gets_counts_within_their_ranges);
	tcase_add_test(tc, a_long_token_never_wraps_around);
	tcase_add_test(tc, the_least_token_includes_the_coefficient);
	tcase_add_loop_test(tc, an_unreachable_node_stays_in_the_list, 0, 4);
	tcase_add_test(tc, a_repeated_node_list_counts_once);
	tcase_add_test(tc, a_blank_node_leaves_no_gap);
	tcase_add_loop_test(tc, an_address_is_read_as_the_resolver_does, 0, 3);
	tcase_add_loop_test(tc, settings_without_effect, 0, 8);
	tcase_add_test(tc, what_corosync_3_refuses_stays_refused);
	tcase_add_test(tc, two_link_numbers_are_tolerated);
	tcase_add_loop_test(tc, a_node_with_only_an_address_counts_twice, 0, 5);
	tcase_add_test(tc, multicast_needs_a_network);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}
