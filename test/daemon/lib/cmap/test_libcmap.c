/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests libcmap with the cmap engine, from the calls of a program to the store of the daemon.
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/cmap.h>
#include "test/support/cmap_daemon.h"
#include "test/support/libcheck.h"

#define CLIENT_BYTES_MAX	(1024u * 1024u)

static cmap_handle_t cmap, stats;

static void
setup(void)
{
	cmap_daemon_start(CLIENT_BYTES_MAX);
	ck_assert_int_eq(cmap_initialize(&cmap), CS_OK);
	ck_assert_int_eq(cmap_initialize_map(&stats, CMAP_MAP_STATS), CS_OK);
}

static void
teardown(void)
{
	ck_assert_int_eq(cmap_finalize(cmap), CS_OK);
	ck_assert_int_eq(cmap_finalize(stats), CS_OK);
	cmap_daemon_stop();
}

/* --- values --- */

#define ROUND_TRIP(name, c_type, number) do {						\
	c_type seen_ = 0;								\
	ck_assert_int_eq(cmap_set_##name(cmap, "t." #name, number), CS_OK);		\
	ck_assert_int_eq(cmap_get_##name(cmap, "t." #name, &seen_), CS_OK);		\
	ck_assert(seen_ == (c_type) (number));						\
} while (0)

START_TEST(every_type)
{
	char *text;
	uint8_t u8;

	ROUND_TRIP(int8, int8_t, INT8_MIN);
	ROUND_TRIP(uint8, uint8_t, UINT8_MAX);
	ROUND_TRIP(int16, int16_t, INT16_MIN);
	ROUND_TRIP(uint16, uint16_t, UINT16_MAX);
	ROUND_TRIP(int32, int32_t, INT32_MIN);
	ROUND_TRIP(uint32, uint32_t, UINT32_MAX);
	ROUND_TRIP(int64, int64_t, INT64_MIN);
	ROUND_TRIP(uint64, uint64_t, UINT64_MAX);
	ROUND_TRIP(float, float, 1.5f);
	ROUND_TRIP(double, double, -2.25);
	ck_assert_int_eq(cmap_set_string(cmap, "t.string", "text"), CS_OK);
	ck_assert_int_eq(cmap_get_string(cmap, "t.string", &text), CS_OK);
	ck_assert_str_eq(text, "text");
	free(text);
	ck_assert_int_eq(cmap_get_uint8(cmap, "t.int8", &u8), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(cmap_get_string(cmap, "t.int8", &text), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(cmap_get_uint8(cmap, "t.none", &u8), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(cmap_get_string(cmap, "t.none", &text), CS_ERR_NOT_EXIST);
}
END_TEST

START_TEST(get_checks_the_room)
{
	char bytes[8] = "";
	cmap_value_types_t type = 0;
	size_t len = 2;

	ck_assert_int_eq(cmap_set(cmap, "a.b", "abc", 3, CMAP_VALUETYPE_BINARY), CS_OK);
	ck_assert_int_eq(cmap_get(cmap, "a.b", bytes, &len, &type), CS_ERR_INVALID_PARAM);
	ck_assert_uint_eq(len, 2);
	ck_assert_int_eq(cmap_get(cmap, "a.b", bytes, nullptr, &type), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(cmap_get(cmap, "a.b", nullptr, &len, &type), CS_OK);
	ck_assert_uint_eq(len, 3);
	ck_assert_int_eq((int) type, CMAP_VALUETYPE_BINARY);
	len = 0;
	ck_assert_int_eq(cmap_get(cmap, "a.b", bytes, &len, &type), CS_OK);
	ck_assert_uint_eq(len, 3);
	ck_assert_mem_eq(bytes, "", 1);
	len = sizeof bytes;
	ck_assert_int_eq(cmap_get(cmap, "a.b", bytes, &len, nullptr), CS_OK);
	ck_assert_uint_eq(len, 3);
	ck_assert_mem_eq(bytes, "abc", 4);
	ck_assert_int_eq(cmap_get(cmap, "a.b", nullptr, nullptr, nullptr), CS_OK);
	ck_assert_int_eq(cmap_get(cmap, "a.c", nullptr, nullptr, nullptr), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(cmap_get(cmap, nullptr, nullptr, nullptr, nullptr), CS_ERR_INVALID_PARAM);
}
END_TEST

/* Values of any size can be read, also those that take several replies. */
START_TEST(large_values)
{
	const size_t size = 2000000;
	uint8_t *bytes = malloc(size);
	size_t len = size;

	ck_assert_ptr_nonnull(bytes);
	ck_assert_int_eq(cmap_get(cmap, "engine.large", bytes, &len, nullptr), CS_OK);
	ck_assert_uint_eq(len, LARGE_BYTES);
	for (size_t i = 0; i < len; i++)
		ck_assert_uint_eq(bytes[i], i % 7 == 0 ? 7 : 0);
	ck_assert_int_eq(cmap_set(cmap, "a.large", bytes, 16384, CMAP_VALUETYPE_BINARY), CS_OK);
	ck_assert_int_eq(cmap_set(cmap, "a.large", bytes, 16385, CMAP_VALUETYPE_BINARY),
	    CS_ERR_INVALID_PARAM);
	len = LARGE_BYTES - 1;
	ck_assert_int_eq(cmap_get(cmap, "engine.large", bytes, &len, nullptr),
	    CS_ERR_INVALID_PARAM);
	free(bytes);
}
END_TEST

START_TEST(wrong_values)
{
	static const struct {
		const char *value;
		size_t len;
		int type;
		cs_error_t error;
	} cases[] = {
		{ "abc", 3, CMAP_VALUETYPE_UINT32, CS_ERR_INVALID_PARAM },
		{ "abcd", 4, 13, CS_ERR_INVALID_PARAM },
		{ "abcd", 4, 0, CS_ERR_INVALID_PARAM },
		{ "", 0, CMAP_VALUETYPE_STRING, CS_OK },
		{ "", 0, CMAP_VALUETYPE_BINARY, CS_OK },
		{ "ab", 2, CMAP_VALUETYPE_STRING, CS_OK },
		{ "a\0b", 3, CMAP_VALUETYPE_STRING, CS_ERR_INVALID_PARAM },
		{ "ab\0", 4, CMAP_VALUETYPE_STRING, CS_ERR_INVALID_PARAM },
	};
	size_t len = 8;

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
		ck_assert_msg(cmap_set(cmap, "a.b", cases[i].value, cases[i].len,
		    (cmap_value_types_t) cases[i].type) == cases[i].error, "case %zu", i);
	ck_assert_int_eq(cmap_get(cmap, "a.b", nullptr, &len, nullptr), CS_OK);
	ck_assert_uint_eq(len, 3);	/* including the added zero byte */
	ck_assert_int_eq(cmap_set(cmap, "a.b", nullptr, 4, CMAP_VALUETYPE_UINT32),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(cmap_set(cmap, nullptr, "a", 1, CMAP_VALUETYPE_UINT8),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(cmap_set_string(cmap, "a.b", nullptr), CS_ERR_INVALID_PARAM);
}
END_TEST

START_TEST(wrong_names)
{
	char name[300];

	memset(name, 'n', sizeof name);
	name[255] = '\0';
	ck_assert_int_eq(cmap_set_uint8(cmap, name, 1), CS_OK);
	ck_assert_int_eq(cmap_delete(cmap, name), CS_OK);
	name[255] = 'n';
	name[256] = '\0';
	ck_assert_int_eq(cmap_set_uint8(cmap, name, 1), CS_ERR_NAME_TOO_LONG);
	ck_assert_int_eq(cmap_get(cmap, name, nullptr, nullptr, nullptr), CS_ERR_NAME_TOO_LONG);
	ck_assert_int_eq(cmap_delete(cmap, name), CS_ERR_NAME_TOO_LONG);
	ck_assert_int_eq(cmap_inc(cmap, name), CS_ERR_NAME_TOO_LONG);
	ck_assert_int_eq(cmap_set_uint8(cmap, "ab", 1), CS_ERR_NAME_TOO_LONG);
	ck_assert_int_eq(cmap_set_uint8(cmap, "a b", 1), CS_ERR_NAME_TOO_LONG);
	ck_assert_int_eq(cmap_get(cmap, "ab", nullptr, nullptr, nullptr), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(cmap_get(cmap, "a b", nullptr, nullptr, nullptr), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(cmap_delete(cmap, "a b"), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(cmap_dec(cmap, "a b"), CS_ERR_NOT_EXIST);
}
END_TEST

START_TEST(increment)
{
	uint8_t u8 = 0;
	int64_t i64 = 0;

	ck_assert_int_eq(cmap_set_uint8(cmap, "a.u8", 255), CS_OK);
	ck_assert_int_eq(cmap_inc(cmap, "a.u8"), CS_OK);
	ck_assert_int_eq(cmap_get_uint8(cmap, "a.u8", &u8), CS_OK);
	ck_assert_uint_eq(u8, 0);
	ck_assert_int_eq(cmap_set_int64(cmap, "a.i64", 0), CS_OK);
	ck_assert_int_eq(cmap_dec(cmap, "a.i64"), CS_OK);
	ck_assert_int_eq(cmap_get_int64(cmap, "a.i64", &i64), CS_OK);
	ck_assert_int_eq(i64, -1);
	ck_assert_int_eq(cmap_set_string(cmap, "a.str", "1"), CS_OK);
	ck_assert_int_eq(cmap_inc(cmap, "a.str"), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(cmap_inc(cmap, "a.none"), CS_ERR_NOT_EXIST);
}
END_TEST

START_TEST(read_only_keys_and_a_full_store)
{
	uint8_t bytes[16384] = {};
	char name[32];
	cs_error_t error = CS_OK;
	int count = 0;

	ck_assert_int_eq(cmap_set_uint32(cmap, "totem.version", 3), CS_ERR_ACCESS);
	ck_assert_int_eq(cmap_delete(cmap, "totem.version"), CS_ERR_ACCESS);
	ck_assert_int_eq(cmap_inc(cmap, "totem.version"), CS_ERR_ACCESS);
	while (error == CS_OK && count < 100) {
		(void) snprintf(name, sizeof name, "full.%d", count++);
		error = cmap_set(cmap, name, bytes, sizeof bytes, CMAP_VALUETYPE_BINARY);
	}
	ck_assert_int_eq(error, CS_ERR_NO_SPACE);
	ck_assert_int_gt(count, 50);
	ck_assert_int_eq(cmap_delete(cmap, "full.0"), CS_OK);
	ck_assert_int_eq(cmap_set(cmap, name, bytes, sizeof bytes, CMAP_VALUETYPE_BINARY), CS_OK);
}
END_TEST

/* --- iteration --- */

static void
keys_expect(cmap_handle_t handle, const char *prefix, const char *const *wanted)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	cmap_iter_handle_t iteration;

	ck_assert_int_eq(cmap_iter_init(handle, prefix, &iteration), CS_OK);
	for (; *wanted != nullptr; wanted++) {
		ck_assert_int_eq(cmap_iter_next(handle, iteration, key, nullptr, nullptr), CS_OK);
		ck_assert_str_eq(key, *wanted);
	}
	ck_assert_int_eq(cmap_iter_next(handle, iteration, key, nullptr, nullptr),
	    CS_ERR_NO_SECTIONS);
	ck_assert_int_eq(cmap_iter_finalize(handle, iteration), CS_OK);
	ck_assert_int_eq(cmap_iter_next(handle, iteration, key, nullptr, nullptr),
	    CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(cmap_iter_finalize(handle, iteration), CS_ERR_BAD_HANDLE);
}

START_TEST(iteration_in_the_order_of_bytes)
{
	static const char *const keys[] = { "ord.a", "ord.a-", "ord.a.10", "ord.a.9", "ord.a/1",
		"ord.a:", "ord.a_", "ord.ab", nullptr };
	static const char *const tens[] = { "ord.a.10", nullptr };
	static const char *const statistics[] = { "stats.test.calls", "stats.test.fixed", nullptr };
	static const char *const none[] = { nullptr };
	char key[CMAP_KEYNAME_MAXLEN + 1];
	cmap_value_types_t type = 0;
	cmap_iter_handle_t iteration;
	size_t len = 0;

	for (size_t i = 0; keys[i] != nullptr; i++)
		ck_assert_int_eq(cmap_set_uint16(cmap, keys[i], 1), CS_OK);
	keys_expect(cmap, "ord.", keys);
	keys_expect(cmap, "ord.a.1", tens);
	keys_expect(cmap, "stats.", none);
	keys_expect(cmap, "a b", none);
	keys_expect(stats, nullptr, statistics);
	keys_expect(stats, "st", statistics);
	keys_expect(stats, "ord.", none);
	ck_assert_int_eq(cmap_iter_init(cmap, "ord.", &iteration), CS_OK);
	ck_assert_int_eq(cmap_iter_next(cmap, iteration, key, &len, &type), CS_OK);
	ck_assert_uint_eq(len, 2);
	ck_assert_int_eq((int) type, CMAP_VALUETYPE_UINT16);
	ck_assert_int_eq(cmap_iter_next(stats, iteration, key, &len, &type), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(cmap_iter_next(cmap, iteration, nullptr, &len, &type),
	    CS_ERR_INVALID_PARAM);
}
END_TEST

/* The iteration takes many requests.  Keys that were deleted meanwhile, also through another handle
 * of the process, must be missing at once. */
START_TEST(iteration_over_changing_keys)
{
	char key[CMAP_KEYNAME_MAXLEN + 1], wanted[32];
	cmap_iter_handle_t iteration;
	cmap_handle_t other;
	int count = 0;

	ck_assert_int_eq(cmap_initialize(&other), CS_OK);
	for (int i = 0; i < 3000; i++) {
		(void) snprintf(wanted, sizeof wanted, "many.%04d", i);
		ck_assert_int_eq(cmap_set_uint8(cmap, wanted, 0), CS_OK);
	}
	ck_assert_int_eq(cmap_iter_init(cmap, "many.", &iteration), CS_OK);
	while (cmap_iter_next(cmap, iteration, key, nullptr, nullptr) == CS_OK) {
		(void) snprintf(wanted, sizeof wanted, "many.%04d", count);
		ck_assert_str_eq(key, wanted);
		if (count % 100 == 0) {	/* this key and the next one */
			ck_assert_int_eq(cmap_delete(cmap, key), CS_OK);
			(void) snprintf(wanted, sizeof wanted, "many.%04d", ++count);
			ck_assert_int_eq(cmap_delete(count % 200 == 1 ? cmap : other, wanted),
			    CS_OK);
		}
		count++;
	}
	ck_assert_int_eq(count, 3000);
	ck_assert_int_eq(cmap_finalize(other), CS_OK);
}
END_TEST

/* --- trackers --- */

static struct {
	cmap_track_handle_t track;
	int32_t event;
	char key[64];
	struct cmap_notify_value new_value, old_value;
	uint64_t new_number, old_number;
	int count;
} seen;

static uint64_t
number(const struct cmap_notify_value *value)
{
	uint64_t wide = 0;

	ck_assert_ptr_nonnull(value->data);
	memcpy(&wide, value->data, value->len < sizeof wide ? value->len : sizeof wide);
	return wide;
}

static void
on_change(cmap_handle_t handle, cmap_track_handle_t track, int32_t event, const char *key,
    struct cmap_notify_value new_value, struct cmap_notify_value old_value, void *user_data)
{
	ck_assert_ptr_eq(user_data, &seen);
	ck_assert(handle == cmap || handle == stats);
	seen.track = track;
	seen.event = event;
	(void) snprintf(seen.key, sizeof seen.key, "%s", key);
	seen.new_value = new_value;
	seen.old_value = old_value;
	seen.new_number = number(&new_value);
	seen.old_number = number(&old_value);
	seen.count++;
}

static void
change_expect(int32_t event, const char *key, uint64_t new_number, uint64_t old_number)
{
	ck_assert_int_eq(cmap_dispatch(cmap, CS_DISPATCH_ONE), CS_OK);
	ck_assert_int_eq(seen.event, event);
	ck_assert_str_eq(seen.key, key);
	ck_assert_uint_eq(seen.new_number, new_number);
	ck_assert_uint_eq(seen.old_number, old_number);
}

START_TEST(every_change_of_a_key)
{
	const int32_t all = CMAP_TRACK_ADD | CMAP_TRACK_MODIFY | CMAP_TRACK_DELETE;
	cmap_track_handle_t track;

	ck_assert_int_eq(cmap_track_add(cmap, "k.k", all, on_change, &seen, &track), CS_OK);
	ck_assert_int_eq(cmap_set_uint8(cmap, "k.k", 1), CS_OK);
	ck_assert_int_eq(cmap_set_uint8(cmap, "k.k", 1), CS_OK);	/* no change */
	ck_assert_int_eq(cmap_set_uint8(cmap, "k.kk", 1), CS_OK);
	ck_assert_int_eq(cmap_set_uint32(cmap, "k.k", 1), CS_OK);
	ck_assert_int_eq(cmap_delete(cmap, "k.k"), CS_OK);
	change_expect(CMAP_TRACK_ADD, "k.k", 1, 0);
	ck_assert_int_eq((int) seen.old_value.type, 0);
	ck_assert_uint_eq(seen.old_value.len, 0);
	ck_assert(seen.track == track);
	change_expect(CMAP_TRACK_MODIFY, "k.k", 1, 1);
	ck_assert_int_eq((int) seen.new_value.type, CMAP_VALUETYPE_UINT32);
	ck_assert_int_eq((int) seen.old_value.type, CMAP_VALUETYPE_UINT8);
	change_expect(CMAP_TRACK_DELETE, "k.k", 0, 1);
	ck_assert_int_eq(cmap_dispatch(cmap, CS_DISPATCH_ONE_NONBLOCKING), CS_ERR_TRY_AGAIN);
	ck_assert_int_eq(cmap_dispatch(cmap, CS_DISPATCH_ALL), CS_OK);
	ck_assert_int_eq(cmap_track_delete(stats, track), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(cmap_track_delete(cmap, track), CS_OK);
	ck_assert_int_eq(cmap_track_delete(cmap, track), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(cmap_set_uint8(cmap, "k.k", 1), CS_OK);
	ck_assert_int_eq(cmap_dispatch(cmap, CS_DISPATCH_ONE_NONBLOCKING), CS_ERR_TRY_AGAIN);
}
END_TEST

/* A program that changes a key and then dispatches gets the event without waiting. */
START_TEST(change_comes_before_the_answer)
{
	cmap_track_handle_t track;

	ck_assert_int_eq(cmap_track_add(cmap, "k.k", CMAP_TRACK_ADD | CMAP_TRACK_MODIFY, on_change,
	    &seen, &track), CS_OK);
	for (uint32_t i = 0; i < 2000; i++) {
		ck_assert_int_eq(cmap_set_uint32(cmap, "k.k", i), CS_OK);
		ck_assert_int_eq(cmap_dispatch(cmap, CS_DISPATCH_ONE_NONBLOCKING), CS_OK);
		ck_assert_uint_eq(seen.new_number, i);
	}
}
END_TEST

/* The descriptor is readable for an event that needs no callback any more. */
START_TEST(ended_tracker_blocks_no_main_loop)
{
	struct pollfd poller = { .events = POLLIN };
	cmap_track_handle_t track;

	ck_assert_int_eq(cmap_track_add(cmap, "k.k", CMAP_TRACK_ADD, on_change, &seen, &track),
	    CS_OK);
	ck_assert_int_eq(cmap_set_uint32(cmap, "k.k", 1), CS_OK);
	ck_assert_int_eq(cmap_track_delete(cmap, track), CS_OK);
	ck_assert_int_eq(cmap_fd_get(cmap, &poller.fd), CS_OK);
	ck_assert_int_eq(poll(&poller, 1, 0), 1);
	ck_assert_int_eq(cmap_dispatch(cmap, CS_DISPATCH_ONE), CS_OK);
	ck_assert_int_eq(seen.count, 0);
	ck_assert_int_eq(poll(&poller, 1, 0), 0);
}
END_TEST

/* One dispatch gives all of them, also if they are large. */
START_TEST(many_large_changes)
{
	char value[16000] = "";
	cmap_track_handle_t track;

	ck_assert_int_eq(cmap_track_add(cmap, "k.k", CMAP_TRACK_ADD | CMAP_TRACK_MODIFY, on_change,
	    &seen, &track), CS_OK);
	seen.count = 0;
	for (char i = 0; i < 25; i++) {		/* an event has the old value and the new one */
		value[0] = i;
		ck_assert_int_eq(cmap_set(cmap, "k.k", value, sizeof value,
		    CMAP_VALUETYPE_BINARY), CS_OK);
	}
	ck_assert_int_eq(cmap_dispatch(cmap, CS_DISPATCH_ALL), CS_OK);
	ck_assert_int_eq(seen.count, 25);
}
END_TEST

/* Only events of the requested kinds arrive, for a prefix and for a single key. */
START_TEST(every_flag)
{
	static const int32_t kinds[] = { CMAP_TRACK_ADD, CMAP_TRACK_MODIFY, CMAP_TRACK_DELETE };
	cmap_track_handle_t track;

	for (int32_t flags = 0; flags < 16; flags++) {
		const char *name = (flags & CMAP_TRACK_PREFIX) != 0 ? "p." : "p.key";

		ck_assert_int_eq(cmap_track_add(cmap, name, flags, on_change, &seen, &track),
		    CS_OK);
		ck_assert_int_eq(cmap_set_uint8(cmap, "p.key", 1), CS_OK);
		ck_assert_int_eq(cmap_set_uint8(cmap, "p.key", 2), CS_OK);
		ck_assert_int_eq(cmap_delete(cmap, "p.key"), CS_OK);
		for (size_t i = 0; i < 3; i++)
			if ((flags & kinds[i]) != 0) {
				ck_assert_int_eq(cmap_dispatch(cmap, CS_DISPATCH_ONE), CS_OK);
				ck_assert_int_eq(seen.event, kinds[i]);
			}
		ck_assert_int_eq(cmap_dispatch(cmap, CS_DISPATCH_ONE_NONBLOCKING),
		    CS_ERR_TRY_AGAIN);
		ck_assert_int_eq(cmap_track_delete(cmap, track), CS_OK);
	}
	ck_assert_int_eq(cmap_track_add(cmap, "p.", 16, on_change, &seen, &track),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(cmap_track_add(cmap, "p.", 15, nullptr, &seen, &track),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(cmap_track_add(cmap, "p.", 15, on_change, &seen, nullptr),
	    CS_ERR_INVALID_PARAM);
}
END_TEST

START_TEST(statistics_map)
{
	cmap_track_handle_t track;
	struct pollfd poller = { .events = POLLIN };
	uint64_t calls = 0, more = 0;

	ck_assert_int_eq(cmap_get_uint64(stats, "stats.test.calls", &calls), CS_OK);
	ck_assert_int_eq(cmap_get_uint64(stats, "stats.test.calls", &more), CS_OK);
	ck_assert_uint_gt(more, calls);
	ck_assert_int_eq(cmap_get(cmap, "stats.test.calls", nullptr, nullptr, nullptr),
	    CS_ERR_NOT_EXIST);
	ck_assert_int_eq(cmap_get(stats, "totem.version", nullptr, nullptr, nullptr),
	    CS_ERR_NOT_EXIST);
	ck_assert_int_eq(cmap_set_uint8(stats, "stats.test.calls", 1), CS_ERR_ACCESS);
	ck_assert_int_eq(cmap_set_uint8(stats, "stats.new", 1), CS_ERR_ACCESS);
	ck_assert_int_eq(cmap_set_uint8(stats, "foo.foo", 1), CS_ERR_ACCESS);
	ck_assert_int_eq(cmap_inc(stats, "stats.test.calls"), CS_ERR_ACCESS);
	ck_assert_int_eq(cmap_delete(stats, "stats.none"), CS_ERR_ACCESS);
	ck_assert_int_eq(cmap_track_add(stats, "stats.", CMAP_TRACK_PREFIX | CMAP_TRACK_MODIFY,
	    on_change, &seen, &track), CS_ERR_NOT_SUPPORTED);
	ck_assert_int_eq(cmap_track_add(stats, "stats.", CMAP_TRACK_PREFIX | CMAP_TRACK_ADD,
	    on_change, &seen, &track), CS_OK);
	/* Changes of one statistic are reported once a second. */
	ck_assert_int_eq(cmap_track_add(stats, "stats.test.calls", CMAP_TRACK_MODIFY, on_change,
	    &seen, &track), CS_OK);
	ck_assert_int_eq(cmap_fd_get(stats, &poller.fd), CS_OK);
	ck_assert_int_eq(poll(&poller, 1, 20000), 1);
	ck_assert_int_eq(cmap_dispatch(stats, CS_DISPATCH_ONE), CS_OK);
	ck_assert_str_eq(seen.key, "stats.test.calls");
	ck_assert_uint_gt(seen.new_number, seen.old_number);
	ck_assert_int_eq(cmap_track_delete(stats, track), CS_OK);
}
END_TEST

static void
finalize_inside(cmap_handle_t handle, cmap_track_handle_t, int32_t, const char *key,
    struct cmap_notify_value new_value, struct cmap_notify_value, void *)
{
	ck_assert_int_eq(cmap_finalize(handle), CS_OK);
	ck_assert_str_eq(key, "f.f");	/* the returned pointer is still valid */
	ck_assert_uint_eq(number(&new_value), 1);
	seen.count++;
}

/* --- handles --- */

START_TEST(wrong_handles)
{
	cmap_track_handle_t track;
	cmap_handle_t other;
	const void *context = nullptr;
	int fd, status;

	ck_assert_int_eq(cmap_initialize(nullptr), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(cmap_initialize_map(&other, (cmap_map_t) 2), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(cmap_finalize(0), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(cmap_get(cmap + 1, "totem.version", nullptr, nullptr, nullptr),
	    CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(cmap_dispatch(cmap, (cs_dispatch_flags_t) 0), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(cmap_fd_get(cmap, nullptr), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(cmap_context_set(cmap, &other), CS_OK);
	ck_assert_int_eq(cmap_context_get(cmap, &context), CS_OK);
	ck_assert_ptr_eq(context, &other);
	ck_assert_int_eq(cmap_initialize(&other), CS_OK);
	ck_assert_int_eq(cmap_track_add(other, "f.f", CMAP_TRACK_ADD, finalize_inside, nullptr,
	    &track), CS_OK);
	ck_assert_int_eq(cmap_set_uint8(cmap, "f.f", 1), CS_OK);
	seen.count = 0;
	ck_assert_int_eq(cmap_dispatch(other, CS_DISPATCH_BLOCKING), CS_OK);
	ck_assert_int_eq(seen.count, 1);
	ck_assert_int_eq(cmap_fd_get(other, &fd), CS_ERR_BAD_HANDLE);
	if (fork() == 0)
		_exit((int) cmap_set_uint8(cmap, "f.g", 1));
	ck_assert_int_gt(wait(&status), 0);
	ck_assert_int_eq(WEXITSTATUS(status), CS_ERR_BAD_HANDLE);
}
END_TEST

START_TEST(without_a_daemon)
{
	cmap_handle_t handle;

	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", "no-such-daemon", 1), 0);
	ck_assert_int_eq(cmap_initialize(&handle), CS_ERR_LIBRARY);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("libcmap");
	TCase *tc = tcase_create("with a daemon"), *alone = tcase_create("alone");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tc, 60);
	tcase_add_checked_fixture(tc, setup, teardown);
	tcase_add_test(tc, every_type);
	tcase_add_test(tc, get_checks_the_room);
	tcase_add_test(tc, large_values);
	tcase_add_test(tc, wrong_values);
	tcase_add_test(tc, wrong_names);
	tcase_add_test(tc, increment);
	tcase_add_test(tc, read_only_keys_and_a_full_store);
	tcase_add_test(tc, iteration_in_the_order_of_bytes);
	tcase_add_test(tc, iteration_over_changing_keys);
	tcase_add_test(tc, every_change_of_a_key);
	tcase_add_test(tc, change_comes_before_the_answer);
	tcase_add_test(tc, ended_tracker_blocks_no_main_loop);
	tcase_add_test(tc, many_large_changes);
	tcase_add_test(tc, every_flag);
	tcase_add_test(tc, statistics_map);
	tcase_add_test(tc, wrong_handles);
	tcase_add_test(alone, without_a_daemon);
	suite_add_tcase(suite, tc);
	suite_add_tcase(suite, alone);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
