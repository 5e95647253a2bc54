/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests what the log says about the membership, and about frames of unknown senders.  The test sets
 * the time.
 */
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/units.h>

#include "exec/log/record_sites.h"
#include "test/support/libcheck.h"
#include "test/support/observed.h"

static char log_text[4096];		/* all log lines since it was cleared */
static uint64_t clock_ns;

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

static void
setup(void)
{
	observed_reset(on_log);
	ck_assert_int_eq(links_new(&o.config.links), 0);
	clock_ns = 1000 * SEC_NS;
	log_text[0] = '\0';
}

static void
teardown(void)
{
	o.config.links = links_free(o.config.links);
}

/* Changes the ring.  The nodes in `moved` come from the previous ring, and `now` contains all
 * members.  "12" are nodes 1 and 2. */
static void
change(const char *moved, const char *now)
{
	struct totem_member member[9] = {};
	struct totem_configuration config = { .members = member };

	for (int kind = 0; kind < 2; kind++) {
		const char *digits = kind == 0 ? moved : now;

		config.kind = kind == 0 ? TOTEM_TRANSITIONAL : TOTEM_REGULAR;
		config.ring = (struct totem_ring_id) { .rep = 1, .seq = 0x2a };
		config.cause = TOTEM_CAUSE_TOKEN_LOST;
		config.member_count = strlen(digits);
		for (size_t i = 0; i < config.member_count; i++)
			member[i] = (struct totem_member) { (uint32_t) (digits[i] - '0'), 7 };
		log_text[0] = '\0';
		notices_configuration(&o, &config);
	}
}

static const char *
on_name(void *, uint32_t node_id)
{
	return node_id == 1 ? "one" : node_id == 2 ? "100%s node 1" : "";
}

START_TEST(names_stand_beside_ids)
{
	o.config.name = on_name;
	change("1", "1");
	change("1", "123");
	ck_assert_ptr_nonnull(strstr(log_text, " was formed. Members joined: 2 3\n"
	    "These nodes have joined: 2 (100%s node 1).\nMembers[3]: 1 2 3\n"));
	log_text[0] = '\0';
	observer_say(&o, 0, "Node 2 and node 3 have node id 1 (its node 1): node 1 (left)");
	ck_assert_str_eq(log_text, "Node 2 (100%s node 1) and node 3 have node id 1 (its node 1): "
	    "node 1 (one, left)\n");
}
END_TEST

START_TEST(memberships_are_logged)
{
#define FORMED	"A new membership (1.2a) was formed. "
	change("", "1");
	ck_assert_str_eq(log_text, FORMED "Members joined: 1\n"
	    "Members[1]: 1\nThe membership change took 0.0 ms (cause: token lost).\n");
	change("1", "123");
	ck_assert_ptr_eq(strstr(log_text, FORMED "Members joined: 2 3\n"), log_text);
	change("123", "123");
	ck_assert_str_eq(log_text, FORMED "Members unchanged.\n"
	    "Members[3]: 1 2 3\nThe membership change took 0.0 ms (cause: token lost).\n");
	change("12", "124");
	ck_assert_ptr_eq(strstr(log_text, FORMED "Members joined: 4 left: 3\n"), log_text);
	change("1", "1");
	ck_assert_ptr_eq(strstr(log_text, FORMED "Members left: 2 4\n"), log_text);
}
END_TEST

/* Node 3 is given up as silent so long after its last frame.  `counted_ns` is the core's figure for
 * that, which a pause of this node begins anew. */
static void
silent_node_leaves(uint64_t unheard_ns, uint64_t counted_ns)
{
	const struct totem_output notice = { .kind = TOTEM_NOTICE, .node = 3,
	    .notice = TOTEM_NOTICE_CONDEMNED, .value = TOTEM_CAUSE_SILENT };
	const struct totem_departure left = { 3, TOTEM_CAUSE_SILENT, counted_ns };
	const struct totem_member member = { 1, 7 };
	const struct totem_configuration config = { .kind = TOTEM_REGULAR, .members = &member,
	    .member_count = 1, .left = &left, .left_count = 1 };

	driver.ring.timing.silence_ns = 4 * SEC_NS;
	o.history.heard[3] = (struct heard) { .node_id = 3, .at_ns = clock_ns };
	clock_ns += unheard_ns;
	notices_say(&o, &notice, &(struct observer_source) {});
	(void) notices_configuration(&o, &config);
}

START_TEST(a_node_that_is_heard_is_not_called_silent)
{
	silent_node_leaves(SEC_NS / 4, SEC_NS / 4);
	ck_assert_ptr_nonnull(strstr(log_text, "new configuration: node 3 (replies lost).\n"));
	ck_assert_ptr_nonnull(strstr(log_text, "Node 3 is gone (replies lost)."));
	ck_assert_ptr_nonnull(strstr(log_text, "this node's probes did not: 3. Packets"));
	ck_assert_ptr_null(strstr(log_text, "unresponsive"));
}
END_TEST

START_TEST(a_node_that_is_not_heard_is_called_silent)
{
	silent_node_leaves(4 * SEC_NS, _i == 0 ? 4 * SEC_NS : SEC_NS / 4);
	ck_assert_ptr_nonnull(strstr(log_text, "new configuration: node 3 (unresponsive).\n"));
	ck_assert_ptr_nonnull(strstr(log_text, "Node 3 is gone (unresponsive, "));
	ck_assert_ptr_null(strstr(log_text, "replies"));
}
END_TEST

START_TEST(each_failure_is_logged_once)
{
	const struct totem_output token_lost = { .notice = TOTEM_NOTICE_TOKEN_LOST };

	for (int i = 0; i < 2; i++) {
		log_text[0] = '\0';
		if (_i == 1)
			notices_say(&o, &token_lost, &(struct observer_source) {});
		silent_node_leaves(4 * SEC_NS, 4 * SEC_NS);
		ck_assert_ptr_eq(strstr(log_text, "A processor failed"), log_text);
		ck_assert_ptr_null(strstr(log_text + 1, "A processor failed"));
	}
}
END_TEST

static const char *
rule_line(enum totem_trace_kind kind, struct totem_reason reason)
{
	log_text[0] = '\0';
	rules_record(&o.rules,
	    &(struct totem_trace) { .kind = kind, .node = 3, .reason = &reason });
	rules_log(&o);
	return log_text;
}

START_TEST(each_exclusion_is_logged_with_its_rule)
{
	const struct totem_reason reason = { .rule = TOTEM_RULE_MISSING_DATA, .observer_id = 2,
	    .lasted_ns = 9 * SEC_NS, .limit_ns = 8 * SEC_NS, .round_trip_ns = SEC_NS / 500,
	    .loss_percent = 3 };

	for (int i = 0; i < 2; i++)
		ck_assert_str_eq(rule_line(TOTEM_TRACE_EXCLUDED, reason), "Node 3 is excluded: "
		    "data packets do not reach it (rule missing-data). Evidence: it lasted 9.0 s, "
		    "the limit is 8.0 s, round trip 2.00 ms, 3 % of the probes lost, "
		    "observed by node 2.\n");
}
END_TEST

START_TEST(refusals_are_logged_once_a_minute)
{
	const struct totem_reason probation = { .rule = TOTEM_RULE_PROBATION, .limit_ns = SEC_NS };
	const struct totem_reason outdated = { .rule = TOTEM_RULE_OUTDATED, .version = 7 };

	ck_assert_ptr_nonnull(strstr(rule_line(TOTEM_TRACE_REFUSED, probation), ": 1.0 s remain,"));
	ck_assert_str_eq(rule_line(TOTEM_TRACE_REFUSED, probation), "");
	ck_assert_ptr_nonnull(strstr(rule_line(TOTEM_TRACE_REFUSED, outdated), "_version is 7"));
	clock_ns += 60 * SEC_NS;
	ck_assert_str_ne(rule_line(TOTEM_TRACE_REFUSED, probation), "");
}
END_TEST

/* corosync-fplay knows a number only by the name that the record has for it. */
START_TEST(records_name_each_number_of_the_core)
{
	static const struct { enum record_site site; unsigned int count; } lists[] = {
		{ SITE_CAUSE, TOTEM_CAUSE_COUNT }, { SITE_RING_STATE, TOTEM_STATE_COUNT },
		{ SITE_DROP, TOTEM_DROP_COUNT }, { SITE_CAUSE_WORDS, TOTEM_CAUSE_COUNT },
		{ SITE_DROP_WORDS, TOTEM_DROP_COUNT },
	};
	unsigned int count = 1;

	for (const char *at = record_sites[lists[_i].site].text; *at != '\0'; at++)
		count += *at == '|';
	ck_assert_uint_eq(count, lists[_i].count);
}
END_TEST

/* Forms another ring of this node alone.  Returns whether this was logged.  The end of the
 * synchronisation must be logged exactly then. */
static bool
form_alone_again(void)
{
	struct totem_member member = { 2, 7 };
	struct totem_configuration config = { .members = &member, .member_count = 1,
	    .cause = TOTEM_CAUSE_MERGE };

	log_text[0] = '\0';
	config.kind = TOTEM_TRANSITIONAL;
	(void) notices_configuration(&o, &config);
	config.kind = TOTEM_REGULAR;
	ck_assert_int_eq(notices_configuration(&o, &config), log_text[0] != '\0');
	return log_text[0] != '\0';
}

/* A node whose id another node uses forms five such rings per second. */
START_TEST(rings_of_one_node_are_logged_seldom)
{
	change("", "2");
	for (int i = 0; i < 299; i++) {
		ck_assert_int_eq(form_alone_again(), i == 0);
		clock_ns += SEC_NS / 5;
	}
	clock_ns += SEC_NS;
	ck_assert(form_alone_again());
	ck_assert_ptr_nonnull(strstr(log_text, " took 0.0 ms (cause: merge).\n298 earlier"));
	ck_assert(!form_alone_again());
	/* All other changes are logged. */
	change("2", "23");
	ck_assert_ptr_nonnull(strstr(log_text, "Members joined: 3\n"));
	ck_assert_ptr_nonnull(strstr(log_text, "\n1 earlier"));
	for (int i = 0; i < 9; i++) {
		change("23", "23");
		ck_assert_ptr_nonnull(strstr(log_text, "Members unchanged.\n"));
	}
	change("2", "2");
	ck_assert_ptr_nonnull(strstr(log_text, "Members left: 3\n"));
	/* A single ring after a long time is logged as usual. */
	for (int i = 0; i < 9; i++) {
		clock_ns += 61 * SEC_NS;
		ck_assert(form_alone_again());
		ck_assert_ptr_null(strstr(log_text, "not logged"));
	}
}
END_TEST

static struct net_address
source_of(uint8_t last)
{
	struct net_address source = { .len = sizeof source.sa.v4 };

	source.sa.v4.sin_family = AF_INET;
	source.sa.v4.sin_addr.s_addr = htonl(0x0a000000u + last);
	source.sa.v4.sin_port = htons(5405);
	return source;
}

static const char *
old_release(uint8_t node)
{
	struct net_address source = source_of(node);

	log_text[0] = '\0';
	notices_say(&o, &(struct totem_output) { .kind = TOTEM_NOTICE,
	    .notice = TOTEM_NOTICE_OLD_RELEASE, .node = node },
	    &(struct observer_source) { &source, 0 });
	return log_text;
}

START_TEST(old_release_is_named_once_a_minute)
{
	ck_assert_ptr_nonnull(strstr(old_release(3), "Node 3 at 10.0.0.3 runs a release before"));
	ck_assert_ptr_nonnull(strstr(log_text, "Upgrade it to 0.6.0 first, or stop all nodes"));
	ck_assert_ptr_nonnull(strstr(old_release(4), "Node 4 at 10.0.0.4 "));
	clock_ns += 59 * SEC_NS;
	ck_assert_str_eq(old_release(3), "");
	clock_ns += 2 * SEC_NS;
	ck_assert_ptr_nonnull(strstr(old_release(3), "Node 3 at 10.0.0.3 "));
}
END_TEST

/* A frame of another version comes from 10.0.0.`last`.  Returns whether this was logged. */
static bool
other_version(uint8_t last, enum totem_notice notice)
{
	struct net_address source = source_of(last);
	struct totem_output output = { .kind = TOTEM_NOTICE, .notice = notice, .value = 9 };

	log_text[0] = '\0';
	notices_say(&o, &output, &(struct observer_source) { &source, 0 });
	notices_heard(&o, &(struct observer_source) { &source, 0 },
	    notice == TOTEM_NOTICE_VERSION ? TOTEM_DROP_VERSION
	    : TOTEM_ACCEPTED);
	return log_text[0] != '\0';
}

static void
heard(uint8_t last, enum totem_drop drop)
{
	struct net_address source = source_of(last);

	notices_heard(&o, &(struct observer_source) { &source, 0 },
	    drop);
}

/* A single flipped bit must not be reported as another version.  The loop index selects the
 * notice. */
START_TEST(versions_are_reported_after_several_frames)
{
	enum totem_notice notice = _i == 0 ? TOTEM_NOTICE_VERSION : TOTEM_NOTICE_REFUSED_VERSION;

	/* These frames come between valid ones, so they are never reported. */
	for (int i = 0; i < 20; i++) {
		ck_assert(!other_version(2, notice));
		if (i % 4 == 3)
			heard(2, i % 8 == 3 ? TOTEM_ACCEPTED : TOTEM_DROP_STALE);
	}
	/* Damaged frames and frames of other nodes say nothing about this node. */
	for (unsigned int i = 1; i < STRANGER_COUNT; i++) {
		ck_assert(!other_version(3, notice));
		ck_assert(i > 2 || !other_version(4, notice));
		heard(3, TOTEM_DROP_CHECKSUM);
		heard(2, TOTEM_ACCEPTED);
	}
	ck_assert(other_version(3, notice));
	ck_assert_ptr_eq(strstr(log_text, "10.0.0.3 "), log_text);
	ck_assert_ptr_nonnull(strstr(log_text, "version 9 of the ring protocol"));
	ck_assert_ptr_nonnull(strstr(log_text, "Install the same version on all nodes."));
	/* After the first report, the notice is logged only from time to time. */
	ck_assert(!other_version(3, notice));
	clock_ns += 40 * SEC_NS;
	ck_assert(!other_version(3, notice));
	clock_ns += 21 * SEC_NS;
	ck_assert(other_version(3, notice));
	/* More senders than the log code can remember do no harm. */
	for (int i = 0; i < 200; i++)
		(void) other_version((uint8_t) (10 + i % 40), notice);
	heard(3, TOTEM_ACCEPTED);
	ck_assert(!other_version(3, notice));
}
END_TEST

/* 10.0.0.`last`, which claims to be `node`, causes a notice.  This node is node 2 at 10.0.0.2. */
static const char *
claimed(uint8_t last, enum totem_notice notice, uint32_t node)
{
	struct net_address source = source_of(last);
	struct totem_output output = { .kind = TOTEM_NOTICE, .notice = notice, .node = node };

	log_text[0] = '\0';
	driver.ring.node_id = 2;
	driver.net[0].local = source_of(2);
	notices_say(&o, &output, &(struct observer_source) { &source, 0 });
	return log_text;
}

#define MEND	" Give each node a unique nodeid, and restart the daemon whose id was wrong.\n"

/* Each kind of notice is logged once a minute, whatever the number of senders, and with the known
 * addresses. */
START_TEST(duplicate_ids_are_logged_once_a_minute)
{
	ck_assert_str_eq(claimed(5, TOTEM_NOTICE_DUPLICATE_ID, 2), "Two nodes use node id 2: this "
	    "one at 10.0.0.2 and another one at 10.0.0.5. They ignore each other." MEND);
	ck_assert_ptr_eq(strstr(claimed(3, TOTEM_NOTICE_DUPLICATE_SEEN, 3),
	    "Two nodes use node id 2: this one and another one, whose packets node 3 at"),
	    log_text);
	ck_assert_ptr_eq(strstr(claimed(3, TOTEM_NOTICE_REFUSED_DUPLICATE, 3),
	    "10.0.0.3 (node 3) ignores this node, because it knows another one with the same node "
	    "id 2."), log_text);
	/* The other node reports the same conflict, which is already in the log. */
	ck_assert_str_eq(claimed(5, TOTEM_NOTICE_REFUSED_DUPLICATE, 2), "");
	for (int s = 0; s < 59; s++) {
		for (uint32_t node = 1; node < 100; node++) {
			uint8_t last = (uint8_t) node;

			ck_assert_str_eq(claimed(last, TOTEM_NOTICE_DUPLICATE_SEEN, node == 2 ? 3
			    : node), "");
			if (node != 2)
				ck_assert_str_eq(claimed(last, TOTEM_NOTICE_REFUSED_DUPLICATE,
				    node), "");
		}
		ck_assert_str_eq(claimed(5, TOTEM_NOTICE_DUPLICATE_ID, 2), "");
		clock_ns += SEC_NS;
	}
	clock_ns += 2 * SEC_NS;
	ck_assert_ptr_nonnull(strstr(claimed(5, TOTEM_NOTICE_REFUSED_DUPLICATE, 2),
	    "this one at 10.0.0.2 and another one at 10.0.0.5. They ignore each other."));
	ck_assert_ptr_nonnull(strstr(log_text, "(60 similar"));
	ck_assert_str_ne(claimed(4, TOTEM_NOTICE_DUPLICATE_SEEN, 4), "");
}
END_TEST

/* For a conflict about another node's id, the log names the first sender in a minute, and the known
 * address of that node if it differs. */
START_TEST(duplicate_ids_of_others_are_logged)
{
	ck_assert_str_eq(claimed(5, TOTEM_NOTICE_DUPLICATE_ID, 3), "Two nodes use node id 3: one is"
	    " known, and another one at 10.0.0.5 is ignored." MEND);
	ck_assert_str_eq(claimed(6, TOTEM_NOTICE_DUPLICATE_ID, 3), "");
	ck_assert_str_ne(claimed(6, TOTEM_NOTICE_DUPLICATE_ID, 4), "");
	clock_ns += 60 * SEC_NS;
	ck_assert_ptr_nonnull(strstr(claimed(6, TOTEM_NOTICE_DUPLICATE_ID, 3), "10.0.0.6 is ig"));
	ck_assert_ptr_nonnull(strstr(log_text, "(1 similar"));
}
END_TEST

/* A frame with this node's id comes from its own address, for example because of address
 * translation. */
START_TEST(own_address_is_logged_once)
{
	ck_assert_str_eq(claimed(2, TOTEM_NOTICE_DUPLICATE_ID, 2), "Two nodes use node id 2: this "
	    "one and another one at 10.0.0.2. They ignore each other." MEND);
}
END_TEST

/* This node is node 1 at 10.0.0.11 on link 1, where node 3 is at 10.0.0.13. */
static const char *
path_line(enum totem_notice notice, uint64_t value)
{
	const struct net_peer peer = { 3, source_of(13) };
	const struct totem_output output = { .kind = TOTEM_NOTICE, .notice = notice, .node = 3,
	    .link = 1, .value = value };

	log_text[0] = '\0';
	driver.ring.node_id = 1;
	driver.net[1].local = source_of(11);
	ck_assert_int_eq(links_peer_set(o.config.links, 1, &peer), 0);
	ck_assert_int_eq(paths_notice(&o, &output), notice != TOTEM_NOTICE_PACE);
	return log_text;
}

#define WAY		"from node 1 to node 3"
#define ADDRESSES	" (10.0.0.11 to 10.0.0.13)."

/* No time passes between these lines. */
START_TEST(every_change_of_a_path_is_logged)
{
	ck_assert_str_eq(path_line(TOTEM_NOTICE_PATH_LOSSY, 96),
	    "Link 1 loses 10 % of the packets " WAY ADDRESSES "\n");
	ck_assert_str_eq(path_line(TOTEM_NOTICE_PATH_SOUND, 0),
	    "Link 1 " WAY " no longer loses packets" ADDRESSES "\n");
	ck_assert_str_eq(path_line(TOTEM_NOTICE_PATH_DOWN, 1),
	    "Link 1 " WAY " has failed" ADDRESSES " Link 0 still works.\n");
	ck_assert_str_eq(path_line(TOTEM_NOTICE_PATH_UP, 0),
	    "Link 1 " WAY " works again" ADDRESSES "\n");
	ck_assert_str_eq(path_line(TOTEM_NOTICE_PATH_DOWN, 0x85),
	    "Link 1 " WAY " has failed" ADDRESSES " Links 0, 2, 7 still work.\n");
	ck_assert_str_eq(path_line(TOTEM_NOTICE_PATH_MTU, 1400),
	    "Link 1 " WAY " carries packets of up to 1400 bytes" ADDRESSES "\n");
	ck_assert_str_eq(path_line(TOTEM_NOTICE_PATH_BLOCKED, 1012), "Link 1 " WAY
	    " does not carry packets of 1012 bytes" ADDRESSES " Raise the MTU of that path.\n");
	ck_assert_str_eq(path_line(TOTEM_NOTICE_PACE, 0), "");
}
END_TEST

static uint32_t measured_permille;
struct totem_path __wrap_totem_path(const struct totem *totem, uint32_t node_id, uint32_t link);

struct totem_path
__wrap_totem_path(const struct totem *, uint32_t, uint32_t)
{
	return (struct totem_path) { .state = TOTEM_PATH_UP, .loss_permille = measured_permille };
}

START_TEST(loss_after_an_outage_needs_a_second_measurement)
{
	static const struct { uint32_t permille, after_s; const char *line; } second[] = {
		{ 200, 4, "" }, { 0, 4, "" },
		{ 100, 4, "Link 1 loses 10 % of the packets " WAY ADDRESSES "\n" },
		{ 200, 30, "Link 1 loses 20 % of the packets " WAY ADDRESSES "\n" },
	};
	struct heard *heard = &o.history.heard[3];

	*heard = (struct heard) { .node_id = 3, .outage_ns = clock_ns };
	ck_assert_str_eq(path_line(TOTEM_NOTICE_PATH_DOWN, 1),
	    "Link 1 " WAY " has failed" ADDRESSES " Link 0 works again.\n");
	ck_assert_str_eq(path_line(TOTEM_NOTICE_PATH_LOSSY, 200), "");
	measured_permille = second[_i].permille;
	clock_ns += second[_i].after_s * SEC_NS;
	paths_loss_look(&o, heard, clock_ns);
	paths_loss_look(&o, heard, clock_ns);
	ck_assert_str_eq(log_text, second[_i].line);
	ck_assert_int_eq(*path_line(TOTEM_NOTICE_PATH_SOUND, 0) != '\0', *second[_i].line != '\0');
}
END_TEST

static struct totem_health health;
struct totem_peer __wrap_totem_peer(const struct totem *totem, uint32_t node_id);

/* This bridge is used only for moments. */
struct totem_peer
__wrap_totem_peer(const struct totem *, uint32_t node_id)
{
	return (struct totem_peer) { .is_known = true, .health = health,
	    .bridge = clock_ns % SEC_NS == 0 ? node_id + 1 : 0 };
}

static const char *
verdict_lines(enum totem_verdict verdict, unsigned int seconds)
{
	health.verdict = verdict;
	log_text[0] = '\0';
	for (unsigned int i = 0; i < 5 * seconds; i++)
		health_turn(&o, clock_ns += SEC_NS / 5);
	return log_text;
}

static const char begins[] = "Node 3 is degraded and delays the messages of the cluster: "
    "its replies are lost or late. Check its load and the network.\n";
static const char ends[] = "Node 3 is no longer degraded.\n";

START_TEST(a_change_of_the_ring_cures_no_member)
{
	o.history.heard[3] = (struct heard) { .node_id = 3, .member = true };
	ck_assert_str_eq(verdict_lines(TOTEM_SICK, 1), begins);
	for (int i = 0; i < 2; i++) {
		o.history.flows = false;
		ck_assert_str_eq(verdict_lines(TOTEM_SOUND, 10), "");
		o.history.flows = true;
		ck_assert_str_eq(verdict_lines(TOTEM_SOUND, 2), "");
		ck_assert_str_eq(verdict_lines(i == 0 ? TOTEM_SICK : TOTEM_SOUND, 2),
		    i == 0 ? "" : ends);
	}
}
END_TEST

START_TEST(a_fault_that_comes_and_goes_is_logged_seldom)
{
	o.history.flows = true;
	o.history.heard[3] = (struct heard) { .node_id = 3, .member = true };
	for (int i = 0; i < 14; i++) {
		ck_assert_str_eq(verdict_lines(TOTEM_SICK, 4), i < 8 ? begins : "");
		ck_assert_str_eq(verdict_lines(TOTEM_SOUND, 4), i < 8 ? ends : "");
	}
	ck_assert_str_eq(verdict_lines(TOTEM_SICK, 600), begins);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("notices");
	TCase *tc = tcase_create("notices");
	SRunner *runner = srunner_create(suite);
	int failed;

	suite_add_tcase(suite, tc);
	tcase_add_checked_fixture(tc, setup, teardown);
	tcase_add_test(tc, memberships_are_logged);
	tcase_add_test(tc, a_node_that_is_heard_is_not_called_silent);
	tcase_add_loop_test(tc, a_node_that_is_not_heard_is_called_silent, 0, 2);
	tcase_add_loop_test(tc, records_name_each_number_of_the_core, 0, 5);
	tcase_add_test(tc, each_exclusion_is_logged_with_its_rule);
	tcase_add_test(tc, refusals_are_logged_once_a_minute);
	tcase_add_test(tc, names_stand_beside_ids);
	tcase_add_test(tc, rings_of_one_node_are_logged_seldom);
	tcase_add_test(tc, duplicate_ids_are_logged_once_a_minute);
	tcase_add_test(tc, duplicate_ids_of_others_are_logged);
	tcase_add_test(tc, every_change_of_a_path_is_logged);
	tcase_add_test(tc, a_fault_that_comes_and_goes_is_logged_seldom);
	tcase_add_test(tc, a_change_of_the_ring_cures_no_member);
	tcase_add_loop_test(tc, each_failure_is_logged_once, 0, 2);
	tcase_add_loop_test(tc, loss_after_an_outage_needs_a_second_measurement, 0, 4);
	tcase_add_test(tc, own_address_is_logged_once);
	tcase_add_test(tc, old_release_is_named_once_a_minute);
	tcase_add_loop_test(tc, versions_are_reported_after_several_frames, 0, 2);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
