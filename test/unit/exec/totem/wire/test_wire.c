/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the formats of the ring's frames.
 */
#include <stdlib.h>

#include "exec/totem/internal.h"
#include "test/support/libcheck.h"

static uint8_t frame[TOTEM_FRAME_BYTES_MAX];

static struct wire_header
test_header(uint8_t type)
{
	return (struct wire_header) { .version = WIRE_VERSION, .type = type, .cluster = 7,
		.flags = WIRE_FLAGS_ALWAYS, .sender = 3, .incarnation = 99, .counter = 5 };
}

/* Each single damaged bit of a sealed frame is detected, and each truncation. */
START_TEST(damage_is_found)
{
	struct wire_header header = test_header(WIRE_HEARTBEAT), got;
	size_t len = 200;

	for (size_t i = TOTEM_HEADER_BYTES; i < len; i++)
		frame[i] = (uint8_t) (i * 31);
	wire_seal(frame, len, &header);
	ck_assert_int_eq(wire_open(frame, len, false, &got), TOTEM_ACCEPTED);
	ck_assert_uint_eq(got.sender, 3);
	ck_assert_uint_eq(got.counter, 5);
	for (size_t bit = 0; bit < len * 8; bit++) {
		frame[bit / 8] ^= (uint8_t) (1u << bit % 8);
		ck_assert_int_ne(wire_open(frame, len, false, &got), TOTEM_ACCEPTED);
		frame[bit / 8] ^= (uint8_t) (1u << bit % 8);
	}
	for (size_t cut = 0; cut < len; cut++)
		ck_assert_int_ne(wire_open(frame, cut, false, &got), TOTEM_ACCEPTED);
}
END_TEST

START_TEST(token_round_trip_and_truncation)
{
	struct wire_token token = { .ring = { 1, 2, 3 }, .token_seq = 4, .seq = 0xfffffff0u,
		.aru = 0xffffffefu, .aru_owner = 9, .keeper = 8, .fcc = 11, .quiet = 2, .brake = 1,
		.flags = 1,
		.range_count = 2, .range = { { 5, 1, 0 }, { 9, 3, 2 } } }, got, before;
	struct buf_writer out = buf_writer(frame, sizeof frame);
	size_t len;

	wire_token_put(&out, &token);
	len = buf_written(&out);
	ck_assert(wire_token_get(frame, len, &got));
	ck_assert_uint_eq(got.seq, token.seq);
	ck_assert_uint_eq(got.keeper, token.keeper);
	ck_assert_uint_eq(got.range[1].count, 3);
	memset(&got, 0xa5, sizeof got);
	before = got;
	for (size_t cut = 0; cut < len; cut++) {
		ck_assert(!wire_token_get(frame, cut, &got));
		ck_assert_mem_eq(&got, &before, sizeof got);
	}
	frame[len] = 0;
	ck_assert(!wire_token_get(frame, len + 1, &got));	/* an additional byte */
}
END_TEST

/* Refuses repeated nodes, ids that are not in order, unknown states and impossible ring numbers. */
START_TEST(status_refuses_what_cannot_be)
{
	struct wire_status status = { .epoch = 1, .state = TOTEM_GATHER, .entry_count = 2,
		.entry = { { 4, 1, 0, 0 }, { 7, 2, 0, 0 } } }, got;
	struct buf_writer out = buf_writer(frame, sizeof frame);
	size_t len;

	wire_status_put(&out, &status);
	len = buf_written(&out);
	ck_assert(wire_status_get(frame, len, &got));
	ck_assert_uint_eq(got.entry[1].node_id, 7);
	for (size_t cut = 0; cut < len; cut++)
		ck_assert(!wire_status_get(frame, cut, &got));
	status.entry[1].node_id = 4;
	out = buf_writer(frame, sizeof frame);
	wire_status_put(&out, &status);
	ck_assert(!wire_status_get(frame, len, &got));
	status.entry[1].node_id = 7;
	status.state = TOTEM_STATE_COUNT;
	out = buf_writer(frame, sizeof frame);
	wire_status_put(&out, &status);
	ck_assert(!wire_status_get(frame, len, &got));
	status.state = TOTEM_GATHER;
	status.ring_seq_max = UINT64_MAX;
	out = buf_writer(frame, sizeof frame);
	wire_status_put(&out, &status);
	ck_assert(!wire_status_get(frame, len, &got));
}
END_TEST

START_TEST(commit_of_128_members_round_trip)
{
	static struct wire_commit commit, got;
	static uint8_t blob[WIRE_INFO_BYTES_MAX];
	struct buf_writer out = buf_writer(blob, sizeof blob);

	memset(&commit, 0, sizeof commit);
	commit.ring = (struct totem_ring_id) { 1, 9, 77 };
	commit.info = true;
	commit.frame_bytes = 1472;
	commit.window = 4096;
	commit.member_count = TOTEM_NODES_MAX;
	commit.group_count = 2;
	for (uint32_t i = 0; i < TOTEM_NODES_MAX; i++)
		commit.member[i] = (struct wire_commit_member) { .node_id = i + 1,
			.incarnation = i + 5, .group = (uint8_t) (i % 2), .aru = i, .high = i + 3 };
	commit.group[1].obliged_count = 1;
	commit.group[1].obliged[0] = 12;
	wire_commit_put(&out, &commit);
	ck_assert(buf_writer_ok(&out));
	ck_assert(wire_commit_get(blob, buf_written(&out), &got));
	ck_assert_uint_eq(got.member[127].high, 130);
	ck_assert_uint_eq(got.group[1].obliged[0], 12);
	for (size_t cut = 0; cut < buf_written(&out); cut += 7)
		ck_assert(!wire_commit_get(blob, cut, &got));
	commit.member[5].group = 2;	/* no such group */
	out = buf_writer(blob, sizeof blob);
	wire_commit_put(&out, &commit);
	ck_assert(!wire_commit_get(blob, buf_written(&out), &got));
}
END_TEST

/* The chunks must end exactly at the end of the frame or at padding. */
START_TEST(chunks_walk_to_the_end)
{
	struct wire_data data;
	struct buf_writer out = buf_writer(frame, 200);
	struct totem_ring_id ring = { 1, 1, 1 };
	size_t len;

	wire_data_head_put(&out, &ring, 2, 10);
	buf_put_u8(&out, WIRE_CHUNK_FIRST | WIRE_CHUNK_LAST | CLASS_APP << WIRE_CHUNK_CLASS_SHIFT);
	buf_put_u16(&out, 4);
	buf_put_u32(&out, 1234);
	len = buf_written(&out);
	ck_assert(wire_data_get(frame, len, &data));
	for (size_t cut = 0; cut < len; cut++)
		ck_assert(!wire_data_get(frame, cut, &data));
	buf_put_u8(&out, WIRE_CHUNK_PAD);
	ck_assert(wire_data_get(frame, len + 1, &data));
	frame[len] = 0;			/* a chunk without its length */
	ck_assert(!wire_data_get(frame, len + 1, &data));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("wire");
	TCase *tcase = tcase_create("frames");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tcase, 60);
	tcase_add_test(tcase, damage_is_found);
	tcase_add_test(tcase, token_round_trip_and_truncation);
	tcase_add_test(tcase, status_refuses_what_cannot_be);
	tcase_add_test(tcase, commit_of_128_members_round_trip);
	tcase_add_test(tcase, chunks_walk_to_the_end);
	suite_add_tcase(suite, tcase);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
