/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the protocol level that a frame announces, the refusal of old releases, and the size of
 * receipts.
 */
#include "exec/base/ns.h"
#include "exec/totem/wire/wire.h"
#include "test/support/libcheck.h"

#define CRASH_AHEAD	(UINT64_C(1) << 48)	/* the counter of a crash notification */

/* These are the flags that each release sends, so they are written as numbers. */
static const struct {
	uint16_t flags;
	enum totem_level level;
} releases[] = {
	{ 0, TOTEM_LEVEL_REFUSED },
	{ 1, TOTEM_LEVEL_REFUSED },
	{ 1121, TOTEM_LEVEL_REFUSED },
	{ 5217, TOTEM_LEVEL_REFUSED },
	{ 13409, TOTEM_LEVEL_REFUSED },
	{ 29793, TOTEM_LEVEL_REFUSED },
	{ 62561, TOTEM_LEVEL_OLDEST },
};

static unsigned int
level_received(uint16_t flags, uint64_t counter)
{
	uint8_t frame[TOTEM_HEADER_BYTES + WIRE_RING_ID_BYTES] = {};
	struct wire_header header = { .version = WIRE_VERSION, .type = WIRE_HEARTBEAT,
	    .flags = flags, .sender = 1, .incarnation = 1, .counter = counter };

	wire_seal(frame, sizeof frame, &header);
	ck_assert_int_eq(wire_open(frame, sizeof frame, false, &header), TOTEM_ACCEPTED);
	return wire_level(&header);
}

START_TEST(flags_name_each_release)
{
	ck_assert_uint_eq(level_received(releases[_i].flags, 1), releases[_i].level);
	ck_assert_uint_eq(level_received(releases[_i].flags, CRASH_AHEAD), releases[_i].level);
}
END_TEST

START_TEST(later_levels_need_no_flag)
{
	for (unsigned int level = TOTEM_LEVEL_OLDEST; level < TOTEM_LEVEL_OLDEST + 256; level++) {
		const uint64_t counter = wire_level_counter(level) + CRASH_AHEAD + 1;

		ck_assert_uint_eq(level_received(62561, counter), level);
		ck_assert_uint_eq(level_received(29793, counter), TOTEM_LEVEL_REFUSED);
	}
}
END_TEST

/* --- the refusal of a release before 0.6.0 --- */

struct reaction {
	enum totem_drop drop;
	unsigned int answers, reports;
	enum totem_notice report;
	uint8_t reason;		/* of the last answer */
};

static const uint32_t peers[] = { 2, 3 };

static void
outputs_take(struct totem *t, struct reaction *reaction)
{
	struct totem_output output;

	while (totem_output(t, &output)) {
		if (output.kind == TOTEM_SEND_SOURCE) {
			reaction->answers++;
			reaction->reason = output.data[TOTEM_HEADER_BYTES];
		} else if (output.kind == TOTEM_NOTICE && output.node > 1) {
			reaction->reports++;
			reaction->report = output.notice;
		}
	}
}

static struct totem *
node_start(void)
{
	const struct totem_config config = { .node_id = 1, .incarnation = 1, .cluster_hash = 7,
	    .frame_bytes_max = 1200, .peers = peers, .peer_count = 2 };
	struct reaction reaction = { .answers = 0 };
	struct totem *t = nullptr;

	ck_assert_int_eq(totem_new(&config, &t), 0);
	totem_start(t, SEC_NS);
	outputs_take(t, &reaction);
	return t;
}

static struct wire_header
header_of(uint32_t sender, uint16_t flags)
{
	return (struct wire_header) { .version = WIRE_VERSION, .type = WIRE_HEARTBEAT,
	    .flags = flags, .cluster = 7, .sender = sender, .incarnation = 1, .counter = 1 };
}

static struct reaction
frame_give(struct totem *t, uint64_t now_ns, struct wire_header header)
{
	uint8_t frame[TOTEM_HEADER_BYTES + 9] = {};
	struct reaction reaction = { .answers = 0 };

	wire_seal(frame, sizeof frame, &header);
	/* The host would otherwise take the frame as a sign of another key. */
	ck_assert(!totem_version_differs(frame, sizeof frame));
	reaction.drop = totem_datagram(t, now_ns, frame, sizeof frame, nullptr);
	outputs_take(t, &reaction);
	frame[4]++;
	ck_assert(totem_version_differs(frame, sizeof frame));
	return reaction;
}

START_TEST(old_release_is_told_once_a_second)
{
	struct totem *t = node_start();
	const struct wire_header header = header_of(2, releases[_i].flags);

	for (uint64_t ms = 1000; ms < 3000; ms += 250) {
		const struct reaction reaction = frame_give(t, ms * MS_NS, header);
		const bool is_due = ms % 1000 == 0;

		ck_assert_int_eq(reaction.drop, TOTEM_DROP_VERSION);
		ck_assert_uint_eq(reaction.answers, is_due ? 5 : 0);
		ck_assert_uint_eq(reaction.reports, is_due);
		ck_assert(!is_due || reaction.report == TOTEM_NOTICE_OLD_RELEASE);
		ck_assert(!is_due || reaction.reason == 2);	/* as the releases number it */
		ck_assert(!totem_hears(t, ms * MS_NS, 2));
	}
	ck_assert_uint_eq(frame_give(t, 2750 * MS_NS, header_of(3, header.flags)).answers, 5);
	ck_assert_int_eq(frame_give(t, 2750 * MS_NS, header_of(2, 62561)).drop, TOTEM_ACCEPTED);
	ck_assert(totem_hears(t, 2750 * MS_NS, 2));
	(void) totem_free(t);
}
END_TEST

START_TEST(relayed_frames_and_notices_get_no_answer)
{
	struct totem *t = node_start();
	struct wire_header header = header_of(2, releases[_i].flags | WIRE_FLAG_BRIDGED);
	struct reaction reaction;

	ck_assert_int_eq(frame_give(t, SEC_NS, header_of(3, 62561)).drop, TOTEM_ACCEPTED);
	header.third = 3;
	reaction = frame_give(t, SEC_NS, header);
	ck_assert_int_eq(reaction.drop, TOTEM_DROP_VERSION);
	ck_assert_uint_eq(reaction.answers + reaction.reports, 0);
	ck_assert(!totem_hears(t, SEC_NS, 2));
	header.flags |= 62561;
	ck_assert_int_eq(frame_give(t, SEC_NS, header).drop, TOTEM_ACCEPTED);
	header = header_of(2, releases[_i].flags);
	header.type = WIRE_NOTICE;
	reaction = frame_give(t, SEC_NS, header);
	ck_assert_int_eq(reaction.drop, TOTEM_DROP_VERSION);
	ck_assert_uint_eq(reaction.answers + reaction.reports, 0);
	(void) totem_free(t);
}
END_TEST

/* Two clusters may share a multicast group, and the other one needs no upgrade. */
START_TEST(old_release_of_another_cluster_is_a_stranger)
{
	struct totem *t = node_start();
	struct wire_header header = header_of(2, 29793);
	struct reaction reaction;

	header.cluster++;
	reaction = frame_give(t, SEC_NS, header);
	ck_assert_int_eq(reaction.drop, TOTEM_DROP_CLUSTER);
	ck_assert_int_eq(reaction.report, TOTEM_NOTICE_CLUSTER);
	ck_assert_uint_eq(reaction.answers, 1);
	(void) totem_free(t);
}
END_TEST

/* 0.6.0 sends probes of 67 and 75 bytes, and probes of paths of 24. */
START_TEST(short_probes_are_malformed)
{
	static const uint8_t body[80];
	struct wire_probe probe;
	struct wire_path path;

	for (size_t len = 0; len <= sizeof body; len++) {
		ck_assert_int_eq(wire_probe_get(body, len, &probe), len >= 67);
		ck_assert_int_eq(wire_path_get(body, len, &path), len >= 24);
	}
}
END_TEST

/* A filter on the size must treat a receipt like a probe. */
START_TEST(receipt_has_the_size_of_a_probe)
{
	uint8_t probe[WIRE_PROBE_BYTES], body[WIRE_PROBE_BYTES];
	struct buf_writer probe_out = buf_writer(probe, sizeof probe);
	struct buf_writer out = buf_writer(body, sizeof body);
	struct wire_receipt receipt = { .finding_count = (uint8_t) _i, .aru = 7 };

	wire_probe_put(&probe_out, &(struct wire_probe) { .stamp = 1 });
	wire_receipt_put(&out, &receipt);
	ck_assert_uint_eq(buf_written(&out), buf_written(&probe_out));
	ck_assert(wire_receipt_get(body, buf_written(&out), &receipt));
	ck_assert_uint_eq(receipt.finding_count, (unsigned int) _i);
	ck_assert_uint_eq(receipt.aru, 7);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("wire levels");
	TCase *tc = tcase_create("levels");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_loop_test(tc, flags_name_each_release, 0, sizeof releases / sizeof releases[0]);
	tcase_add_loop_test(tc, old_release_is_told_once_a_second, 0, 6);
	tcase_add_loop_test(tc, relayed_frames_and_notices_get_no_answer, 0, 6);
	tcase_add_test(tc, old_release_of_another_cluster_is_a_stranger);
	tcase_add_test(tc, short_probes_are_malformed);
	tcase_add_test(tc, later_levels_need_no_flag);
	tcase_add_loop_test(tc, receipt_has_the_size_of_a_probe, 0, WIRE_FINDINGS_MAX + 1);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}
