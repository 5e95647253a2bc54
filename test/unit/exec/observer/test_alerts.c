/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests when the lines for alerts are written, and their rate limit.  The test sets the time, and
 * plays totem for node 1 of a ring with node 2 and two links.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "test/support/libcheck.h"
#include "test/support/observed.h"

#define TURN_NS	(200 * MS_NS)

static char log_text[1 << 16];
static uint64_t clock_ns;
static struct totem_path paths[2];

uint64_t
shell_now_ns(void)
{
	return clock_ns;
}

struct net *
links_net(const struct links *, uint32_t link)
{
	return link < 2 ? (struct net *) paths : nullptr;
}

struct listed *
lists_find(struct observer *own, uint32_t node_id)
{
	return own->lists.node[0].node_id == node_id ? &own->lists.node[0] : nullptr;
}

struct totem_path
totem_path(const struct totem *, uint32_t, uint32_t link)
{
	return paths[link];
}

struct totem_peer
totem_peer(const struct totem *, uint32_t node_id)
{
	return (struct totem_peer) { .is_known = node_id == 2 };
}

bool
totem_hears(const struct totem *, uint64_t, uint32_t)
{
	return false;
}

enum totem_state
totem_state(const struct totem *)
{
	return TOTEM_OPERATIONAL;
}

static void
on_log(void *, const char *subsystem, int priority, const char *text)
{
	const size_t len = strlen(log_text);

	(void) snprintf(log_text + len, sizeof log_text - len, "%d %s %s\n", priority, subsystem,
	    text);
}

static unsigned int
lines_count(const char *part)
{
	unsigned int count = 0;

	for (const char *at = log_text; (at = strstr(at, part)) != nullptr; at++)
		count++;
	return count;
}

/* The token arrives in each turn, and each working path answers. */
static void
turns(unsigned int count)
{
	for (unsigned int i = 0; i < count; i++) {
		clock_ns += TURN_NS;
		o.history.token_ns = clock_ns;
		for (size_t link = 0; link < 2; link++)
			paths[link].round_trips.count += paths[link].state == TOTEM_PATH_UP;
		alerts_turn(&o, clock_ns);
	}
}

/* With a cause, node 2 leaves the ring for it. */
static void
ring_change(enum totem_cause how)
{
	static const struct totem_member members[] = { { 1, 7 }, { 2, 7 } };
	const struct totem_departure left = { .node_id = 2, .how = how };
	const size_t left_count = how != TOTEM_CAUSE_NONE;

	alerts_configuration(&o, &(struct totem_configuration) { .kind = TOTEM_REGULAR,
	    .members = members, .member_count = 2 - left_count, .left = &left,
	    .left_count = left_count });
}

static void
link_fail(uint32_t link)
{
	paths[link].state = TOTEM_PATH_DOWN;
	alerts_notice(&o, &(struct totem_output) { .notice = TOTEM_NOTICE_PATH_DOWN,
	    .node = 2, .link = link });
}

static void
setup(void)
{
	observed_reset(on_log);
	driver.ring = (struct totem_config) { .node_id = 1, .timing.token_ns = 3 * SEC_NS };
	o.config.late_warning_ns = 2400 * MS_NS;
	o.lists.node[0].node_id = o.history.heard[2].node_id = 2;
	clock_ns = 1000 * SEC_NS;
	paths[0] = paths[1] = (struct totem_path) { .state = TOTEM_PATH_UP, .mtu = 1500 };
	ring_change(TOTEM_CAUSE_NONE);
	turns(20);
	log_text[0] = '\0';
}

START_TEST(only_repeated_retransmissions_are_listed)
{
	for (uint32_t seq = 0; seq < 1000; seq++)
		alerts_retransmit(&o.alerts, seq);
	turns(1);
	ring_change(TOTEM_CAUSE_NONE);
	alerts_retransmit(&o.alerts, 999);
	turns(1);
	ck_assert_uint_eq(lines_count("Retransmit"), 0);
	log_text[0] = '\0';
	for (int i = 0; i < 3; i++) {
		alerts_retransmit(&o.alerts, 0x1a);
		alerts_retransmit(&o.alerts, UINT32_MAX);
	}
	turns(2);
	ck_assert_str_eq(log_text, "5 TOTEM Retransmit List: 1a ffffffff \n");
}
END_TEST

START_TEST(lasting_loss_is_rate_limited)
{
	const unsigned int turn_count = (unsigned int) (10 * ALERT_REFILL_NS / TURN_NS);

	for (uint32_t seq = 0; seq < 100 * turn_count; seq++) {
		alerts_retransmit(&o.alerts, seq / 2);
		turns(seq % 100 == 99);
	}
	ck_assert_uint_eq(lines_count("Retransmit"), ALERT_BURST + 9);
}
END_TEST

START_TEST(a_flapping_link_ends_with_its_real_state)
{
	for (int i = 0; i < 100; i++) {
		paths[1].state = TOTEM_PATH_UP;
		turns(1);
		link_fail(1);
		turns(1);
	}
	turns((unsigned int) (ALERT_REFILL_NS / TURN_NS));
	ck_assert_uint_le(lines_count(" link: 1 is "), ALERT_BURST + 5);
	ck_assert_uint_eq(lines_count("is down"), lines_count("is up") + 1);
	ck_assert_uint_eq(lines_count("no active links"), 0);
}
END_TEST

START_TEST(a_new_link_is_not_down_before_totem_reports_it)
{
	paths[1].state = TOTEM_PATH_DOWN;
	turns(20);
	ck_assert_str_eq(log_text, "");
}
END_TEST

START_TEST(a_departed_node_has_no_active_links)
{
	static const enum totem_cause causes[] = { TOTEM_CAUSE_SILENT, TOTEM_CAUSE_PARTITIONED,
		TOTEM_CAUSE_LEFT };

	ring_change(causes[_i]);
	turns(100);
	ck_assert_uint_eq(lines_count("6 KNET link: host: 2 link: "), 2);
	ck_assert_uint_eq(lines_count("4 KNET host: host: 2 has no active links\n"), 1);
}
END_TEST

START_TEST(a_removed_node_gives_no_line)
{
	o.lists.node[0].node_id = 0;
	ring_change(TOTEM_CAUSE_SILENT);
	turns(100);
	ck_assert_uint_eq(lines_count("KNET"), 0);
}
END_TEST

START_TEST(a_pause_is_not_blamed_on_the_links)
{
	o.history.due_ns = clock_ns;
	clock_ns += 5 * SEC_NS;
	alerts_turn(&o, clock_ns);
	ck_assert_uint_eq(lines_count(") for 5000.0000 ms (threshold is 2400.0000 ms)"), 1);
	ck_assert_uint_eq(lines_count("KNET"), 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("alerts");
	TCase *tc = tcase_create("lines");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_checked_fixture(tc, setup, nullptr);
	tcase_set_timeout(tc, 60);
	tcase_add_test(tc, only_repeated_retransmissions_are_listed);
	tcase_add_test(tc, lasting_loss_is_rate_limited);
	tcase_add_test(tc, a_flapping_link_ends_with_its_real_state);
	tcase_add_test(tc, a_new_link_is_not_down_before_totem_reports_it);
	tcase_add_loop_test(tc, a_departed_node_has_no_active_links, 0, 3);
	tcase_add_test(tc, a_removed_node_gives_no_line);
	tcase_add_test(tc, a_pause_is_not_blamed_on_the_links);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
