/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests how the messages of the cpg engine are encoded and decoded.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "exec/engines/cpg/cpg_message.h"
#include "test/support/cpg_world.h"
#include "test/support/libcheck.h"

static const uint8_t join_wire[] = { 1, 7, 0, 0, 0, 0x39, 0x30, 0, 0, 3, 'a', 0, 'b' };
static const uint8_t depart_wire[] = { 2, 7, 0, 0, 0, CPG_REASON_LEAVE };
static const uint8_t mcast_wire[] = { 3, 7, 0, 0, 0, 'h', 'i' };
static const uint8_t part_wire[] = { 4, 7, 0, 0, 0, 1, 9, 0, 0, 0, 'x' };
static const uint8_t list_wire[] = { 5, 1, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0,
	2, 0,
	7, 0, 0, 0, 0x39, 0x30, 0, 0, 1, 'g',
	8, 0, 0, 0, 0x3a, 0x30, 0, 0, 0 };

static const uint8_t safe_mcast_wire[] = { 0x83, 7, 0, 0, 0, 'h', 'i' };
static const uint8_t safe_part_wire[] = { 0x84, 7, 0, 0, 0, 1, 9, 0, 0, 0, 'x' };

START_TEST(encodes_in_fixed_byte_order)
{
	struct cpg_message m = { .type = CPG_MESSAGE_JOIN, .id = 7, .pid = 12345,
	    .name = { .len = 3, .value = { 'a', 0, 'b' } } };
	uint8_t data[CPG_MESSAGE_HEAD_BYTES_MAX];

	ck_assert_uint_eq(cpg_message_encode(&m, data, sizeof data), sizeof join_wire);
	ck_assert_mem_eq(data, join_wire, sizeof join_wire);
	m = (struct cpg_message) { .type = CPG_MESSAGE_DEPART, .id = 7,
	    .reason = CPG_REASON_LEAVE };
	ck_assert_uint_eq(cpg_message_encode(&m, data, sizeof data), sizeof depart_wire);
	ck_assert_mem_eq(data, depart_wire, sizeof depart_wire);
	m.type = CPG_MESSAGE_MCAST;
	ck_assert_uint_eq(cpg_message_encode(&m, data, sizeof data), sizeof mcast_wire - 2);
	ck_assert_mem_eq(data, mcast_wire, sizeof mcast_wire - 2);
	m = (struct cpg_message) { .type = CPG_MESSAGE_PART, .id = 7, .flags = 1,
	    .total_bytes = 9 };
	ck_assert_uint_eq(cpg_message_encode(&m, data, sizeof data), sizeof part_wire - 1);
	ck_assert_mem_eq(data, part_wire, sizeof part_wire - 1);
	m.safe = true;
	ck_assert_uint_eq(cpg_message_encode(&m, data, sizeof data), sizeof part_wire - 1);
	ck_assert_mem_eq(data, safe_part_wire, sizeof part_wire - 1);
	m.type = CPG_MESSAGE_MCAST;
	ck_assert_uint_eq(cpg_message_encode(&m, data, sizeof data), sizeof mcast_wire - 2);
	ck_assert_mem_eq(data, safe_mcast_wire, sizeof mcast_wire - 2);
}
END_TEST

START_TEST(decodes_what_was_encoded)
{
	struct cpg_group_name name;
	struct cpg_member member;
	struct cpg_message m;
	struct buf_reader in;

	ck_assert_int_eq(cpg_message_decode(join_wire, sizeof join_wire, &m), 0);
	ck_assert(m.type == CPG_MESSAGE_JOIN && m.id == 7 && m.pid == 12345 && m.name.len == 3);
	ck_assert_int_eq(cpg_message_decode(depart_wire, sizeof depart_wire, &m), 0);
	ck_assert(m.type == CPG_MESSAGE_DEPART && m.reason == CPG_REASON_LEAVE);
	ck_assert_int_eq(cpg_message_decode(mcast_wire, sizeof mcast_wire, &m), 0);
	ck_assert(m.payload_len == 2 && m.payload[1] == 'i' && !m.safe);
	ck_assert_int_eq(cpg_message_decode(safe_mcast_wire, sizeof safe_mcast_wire, &m), 0);
	ck_assert(m.type == CPG_MESSAGE_MCAST && m.id == 7 && m.payload_len == 2 && m.safe);
	ck_assert_int_eq(cpg_message_decode(part_wire, sizeof part_wire, &m), 0);
	ck_assert(m.flags == 1 && m.total_bytes == 9 && m.payload_len == 1 && !m.safe);
	ck_assert_int_eq(cpg_message_decode(safe_part_wire, sizeof safe_part_wire, &m), 0);
	ck_assert(m.type == CPG_MESSAGE_PART && m.flags == 1 && m.payload_len == 1 && m.safe);
	ck_assert_int_eq(cpg_message_decode(list_wire, sizeof list_wire, &m), 0);
	ck_assert(m.ring.rep == 1 && m.ring.seq == 2 && m.ring.nonce == 3 && m.entry_count == 2);
	in = buf_reader(m.payload, m.payload_len);
	ck_assert(cpg_joinlist_next(&in, &member, &name));
	ck_assert(member.id == 7 && member.pid == 12345 && name.len == 1);
	ck_assert(cpg_joinlist_next(&in, &member, &name));
	ck_assert(member.id == 8 && member.pid == 12346 && name.len == 0);
	ck_assert(!cpg_joinlist_next(&in, &member, &name));
}
END_TEST

static void
refuses_truncation(const uint8_t *wire, size_t len, size_t shortest)
{
	struct cpg_message m, before;

	memset(&m, 0xa5, sizeof m);
	before = m;
	for (size_t cut = 0; cut < shortest; cut++) {
		/* Valgrind and the sanitizer report reads beyond the end. */
		uint8_t *exact = malloc(cut + 1);

		ck_assert_ptr_nonnull(exact);
		memcpy(exact, wire, cut);
		ck_assert_int_eq(cpg_message_decode(exact, cut, &m), -EBADMSG);
		ck_assert_mem_eq(&m, &before, sizeof m);
		free(exact);
	}
	ck_assert_int_eq(cpg_message_decode(wire, len, &m), 0);
}

START_TEST(refuses_every_truncation)
{
	refuses_truncation(join_wire, sizeof join_wire, sizeof join_wire);
	refuses_truncation(depart_wire, sizeof depart_wire, sizeof depart_wire);
	refuses_truncation(mcast_wire, sizeof mcast_wire, 5);
	refuses_truncation(part_wire, sizeof part_wire, 10);
	refuses_truncation(list_wire, sizeof list_wire, sizeof list_wire);
	refuses_truncation(safe_mcast_wire, sizeof safe_mcast_wire, 5);
	refuses_truncation(safe_part_wire, sizeof safe_part_wire, 10);
}
END_TEST

START_TEST(refuses_invalid_messages)
{
	uint8_t data[64];
	struct cpg_message m;

	for (unsigned int type = 0; type < 256; type++) {
		memset(data, 0, sizeof data);
		data[0] = (uint8_t) type;
		if (type == 0 || (type > 5 && type != (CPG_MESSAGE_MCAST | CPG_MESSAGE_SAFE)))
			ck_assert_int_eq(cpg_message_decode(data, sizeof data, &m), -EBADMSG);
	}
	memcpy(data, depart_wire, sizeof depart_wire);
	data[0] |= CPG_MESSAGE_SAFE;				/* a departure cannot be SAFE */
	ck_assert_int_eq(cpg_message_decode(data, sizeof depart_wire, &m), -EBADMSG);
	memcpy(data, join_wire, sizeof join_wire);
	data[9] = 129;						/* the name is too long */
	ck_assert_int_eq(cpg_message_decode(data, sizeof data, &m), -EBADMSG);
	memcpy(data, join_wire, sizeof join_wire);		/* additional bytes at the end */
	ck_assert_int_eq(cpg_message_decode(data, sizeof join_wire + 1, &m), -EBADMSG);
	memcpy(data, depart_wire, sizeof depart_wire);
	data[5] = CPG_REASON_NODEDOWN;	/* a process cannot give this reason */
	ck_assert_int_eq(cpg_message_decode(data, sizeof depart_wire, &m), -EBADMSG);
	memcpy(data, part_wire, sizeof part_wire);
	data[5] = 4;						/* an unknown flag */
	ck_assert_int_eq(cpg_message_decode(data, sizeof part_wire, &m), -EBADMSG);
	memcpy(data, part_wire, sizeof part_wire);
	data[9] = 0x7f;						/* 2 GiB */
	ck_assert_int_eq(cpg_message_decode(data, sizeof part_wire, &m), -EBADMSG);
	memcpy(data, part_wire, sizeof part_wire);
	data[6] = 0;						/* more than the total size */
	ck_assert_int_eq(cpg_message_decode(data, sizeof part_wire, &m), -EBADMSG);
	memcpy(data, list_wire, sizeof list_wire);
	data[21] = 3;	/* more entries than the list contains */
	ck_assert_int_eq(cpg_message_decode(data, sizeof list_wire, &m), -EBADMSG);
}
END_TEST

/* The decoder never reads beyond the end of random data, and accepts only values within their
 * limits. */
START_TEST(survives_random_bytes)
{
	struct prng prng = { .state = 1 };
	static uint8_t data[256];
	unsigned int accepted = 0;
	struct cpg_message m;

	for (int i = 0; i < 200000; i++) {
		size_t len = prng_below(&prng, sizeof data);

		for (size_t k = 0; k < len; k++)
			data[k] = (uint8_t) (prng_below(&prng, 4) == 0 ? prng_below(&prng, 256) :
			    prng_below(&prng, 4));
		if (len > 0)
			data[0] = (uint8_t) (prng_below(&prng, 7) | prng_below(&prng, 2) << 7);
		if (cpg_message_decode(data, len, &m) < 0)
			continue;
		accepted++;
		ck_assert_uint_le(m.name.len, CPG_NAME_BYTES_MAX);
		ck_assert_uint_le(m.payload_len, len);
	}
	ck_assert_uint_gt(accepted, 1000);
}
END_TEST

int
main(void)
{
	TCase *tc = tcase_create("cpg_message");
	Suite *suite = suite_create("cpg_message");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_test(tc, encodes_in_fixed_byte_order);
	tcase_add_test(tc, decodes_what_was_encoded);
	tcase_add_test(tc, refuses_every_truncation);
	tcase_add_test(tc, refuses_invalid_messages);
	tcase_add_test(tc, survives_random_bytes);
	tcase_set_timeout(tc, 60);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}
