/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the record of the longest silences: what is entered, what stays, its file and its keys.
 * This node is 1, and the test sets the time.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include <corosync/util/hash.h>
#include "exec/base/prng.h"
#include "exec/log/log.h"
#include "exec/log/pause_watch.h"
#include "exec/log/record_past.h"
#include "exec/os/work.h"
#include "exec/observer/silence_watch_internal.h"
#include "exec/state/silences_file.h"
#include "exec/store/store.h"
#include "test/support/libcheck.h"

#define HOUR_MS	UINT64_C(3600000)

static struct silences table;
static struct silence_watch s;
static struct totem_timing timing;
static uint64_t now_ns, judged_ns, incarnation_of_2;
static const char *logged;
static char dir[] = "silences.XXXXXX", path[64];

bool
pause_watch_cause(uint64_t end_ns, enum pause_cause *ret_cause)
{
	if (end_ns == judged_ns)
		*ret_cause = PAUSE_PAGING;
	return end_ns == judged_ns;
}

void
record_cause_tell(uint64_t cause, struct text *text)
{
	text_add(text, "number %u", (unsigned int) cause);
}

void
log_write(unsigned int subsys, int priority, const char *function, const char *file, int line,
    const char *format, ...)
{
	(void) subsys, (void) priority, (void) function, (void) file, (void) line;
	logged = format;
}

/* The members are the digits of the text. */
static void
ring(enum totem_config_kind kind, const char *ids)
{
	struct totem_member member[3];

	for (size_t i = 0; ids[i] != '\0'; i++)
		member[i] = (struct totem_member) { (uint32_t) (ids[i] - '0'),
		    ids[i] == '2' ? incarnation_of_2 : 1 };
	silence_watch_configuration(&s, &(struct totem_configuration) { .kind = kind,
	    .members = member, .member_count = strlen(ids) }, now_ns);
}

static void
run(unsigned int seconds)
{
	for (unsigned int i = 0; i < 4 * seconds; i++)
		silence_watch_look(&s, /* flows= */ true, now_ns += SEC_NS / 4);
}

static void
silent(uint32_t node_id, uint64_t ms)
{
	silence_watch_ended(&s, node_id, ms * MS_NS, now_ns);
}

static void
pause_for(uint64_t ms)
{
	silence_watch_paused(&s, ms * MS_NS, now_ns += ms * MS_NS);
}

/* Returns "KIND:NODE:LENGTH:CAUSE " for each entry. */
static const char *
entries(void)
{
	static char buffer[256];
	struct text text = text_begin(buffer, sizeof buffer);

	for (size_t i = 0; i < SILENCES_COUNT; i++)
		if (table.entry[i].length_ms != 0)
			text_add(&text, "%c:%u:%u:%u ", "SARE"[silences_kind(i)],
			    table.entry[i].node_id, table.entry[i].length_ms, table.entry[i].cause);
	return buffer;
}

static void
setup(void)
{
	timing = totem_timing_default(3);
	timing.silence_ns = 3 * SEC_NS;
	s = (struct silence_watch) { .table = &table, .timing = &timing, .own_id = 1 };
	now_ns = 100 * SEC_NS;
	judged_ns = incarnation_of_2 = 1;
	ring(TOTEM_REGULAR, "123");
	ck_assert_ptr_nonnull(mkdtemp(dir));
	(void) snprintf(path, sizeof path, "%s/ring-silences", dir);
}

static void
teardown(void)
{
	(void) remove(path);
	ck_assert_int_eq(rmdir(dir), 0);
}

/* --- what is entered --- */

START_TEST(a_silence_has_its_length_node_and_date)
{
	const uint64_t before_ms = clock_read_ns(CLOCK_REALTIME) / MS_NS;

	silent(2, 1500);
	silent(2, 300);
	run(1);
	ck_assert_str_eq(entries(), "S:2:1500:0 ");
	ck_assert_uint_ge(table.entry[0].end_ms + 250, before_ms);
	ck_assert_uint_le(table.entry[0].end_ms + 250, clock_read_ns(CLOCK_REALTIME) / MS_NS);
}
END_TEST

START_TEST(only_time_with_others_and_without_patience_is_watched)
{
	run(11);
	ck_assert_uint_eq(table.watched_ms, 10750);
	timing.announced = true;
	run(10);
	timing.announced = false;
	silence_watch_look(&s, /* flows= */ false, now_ns += SEC_NS);
	silence_watch_look(&s, /* flows= */ true, now_ns += SILENCES_WEEK_MS * MS_NS);
	ring(TOTEM_REGULAR, "1");
	pause_for(900);
	run(10);
	ck_assert_uint_eq(table.watched_ms, 10750);
	ck_assert_str_eq(entries(), "");
}
END_TEST

START_TEST(a_paused_node_blames_itself)
{
	pause_for(800);
	judged_ns = now_ns;
	silent(2, 870);
	silent(3, 860);
	run(1);
	ck_assert_str_eq(entries(), "S:1:870:5 ");
	silent(2, 2500);
	run(1);
	ck_assert_str_eq(entries(), "S:1:870:5 S:2:2500:0 ");
}
END_TEST

START_TEST(a_pause_without_a_verdict_is_entered_later_or_at_the_end)
{
	pause_for(800);
	run(1);
	ck_assert_str_eq(entries(), "");
	if (_i == 0)
		run(3);
	else
		silence_watch_end(&s, now_ns);
	ck_assert_str_eq(entries(), "S:1:800:0 ");
}
END_TEST

START_TEST(silences_during_patience_are_announced)
{
	timing.announced = true;
	run(1);
	silent(2, 40000);
	timing.announced = false;
	pause_for(10000);
	run(4);
	ck_assert_str_eq(entries(), "A:2:40000:0 A:1:10000:0 ");
}
END_TEST

START_TEST(only_the_same_daemon_returns)
{
	silence_watch_suspected(&s, 2, now_ns - (_i == 0 ? 400 * MS_NS : 60 * SEC_NS));
	silence_watch_given_up(&s, 2, now_ns);
	ring(TOTEM_REGULAR, "13");
	run(5);
	incarnation_of_2 += (unsigned int) _i;
	ring(TOTEM_REGULAR, "123");
	ring(TOTEM_REGULAR, "123");
	ck_assert_str_eq(entries(), _i == 0 ? "R:2:8400:0 E:2:3400:0 " : "E:2:3150:0 ");
}
END_TEST

START_TEST(the_next_ring_shows_whether_a_pause_was_survived)
{
	pause_for(9000);
	judged_ns = now_ns;
	silence_watch_look(&s, /* flows= */ false, now_ns += SEC_NS);
	ring(TOTEM_TRANSITIONAL, _i == 0 ? "1" : "123");
	ring(TOTEM_REGULAR, "123");
	run(1);
	ck_assert_str_eq(entries(), _i == 0 ? "R:1:9000:5 " : "S:1:9000:5 ");
}
END_TEST

START_TEST(an_outage_of_this_node_takes_one_place)
{
	silent(2, 2000);
	silent(3, 2040);
	run(1);
	ck_assert_str_eq(entries(), "S:0:2040:0 ");
}
END_TEST

/* --- the table --- */

static uint32_t
longest_ms(enum silence_kind kind)
{
	uint32_t most = 0;

	for (size_t i = 0; i < SILENCES_COUNT; i++)
		if (silences_kind(i) == kind)
			most = MAX(most, table.entry[i].length_ms);
	return most;
}

/* Whatever is displaced or forgotten, each kind has the longest silence of the covered time. */
START_TEST(the_longest_of_the_covered_time_is_known)
{
	struct prng prng = { (uint64_t) _i };
	struct { uint64_t at_ms; uint32_t ms; enum silence_kind kind; } event[1000];

	for (size_t n = 0; n < 1000; n++) {
		uint32_t most[SILENCE_KINDS] = {};

		silences_watch(&table, prng_below(&prng, 12 * HOUR_MS));
		event[n].at_ms = table.watched_ms;
		event[n].kind = (enum silence_kind) prng_below(&prng, SILENCE_KINDS);
		event[n].ms = 1 + (uint32_t) prng_below(&prng, 1 + prng_below(&prng, 60000));
		silences_add(&table, event[n].kind, (struct silence) { prng_below(&prng, 20000),
		    event[n].ms, (uint32_t) prng_below(&prng, 3), 0 });
		for (size_t i = 0; i <= n; i++)
			if (event[i].at_ms + silences_covered_ms(&table) >= table.watched_ms)
				most[event[i].kind] = MAX(most[event[i].kind], event[i].ms);
		for (enum silence_kind kind = 0; kind < SILENCE_KINDS; kind++)
			ck_assert_uint_eq(longest_ms(kind), most[kind]);
	}
	ck_assert_uint_gt(table.watched_ms, 2 * SILENCES_WEEKS * SILENCES_WEEK_MS);
	ck_assert_uint_eq(silences_covered_ms(&table) / SILENCES_WEEK_MS, SILENCES_WEEKS - 1);
}
END_TEST

/* Any content with the right sum can be used, and any other length or byte is refused. */
START_TEST(the_reader_takes_exactly_what_the_writer_writes)
{
	uint8_t data[SILENCES_BYTES + 1] = "SILENCE1", again[SILENCES_BYTES];
	struct prng prng = { (uint64_t) _i };
	struct silences before;
	uint64_t sum;

	for (size_t i = 8; i < SILENCES_BYTES - 8; i++)
		data[i] = _i == 0 ? UINT8_MAX : (uint8_t) prng_u64(&prng);
	sum = hash_bytes(data, SILENCES_BYTES - 8);
	for (size_t i = 0; i < 8; i++)
		data[SILENCES_BYTES - 8 + i] = (uint8_t) (sum >> 8 * i);
	ck_assert(silences_decode(data, SILENCES_BYTES, &table));
	silences_encode(&table, again);
	ck_assert_mem_eq(data, again, sizeof again);
	silences_watch(&table, SILENCES_WEEK_MS);
	silences_add(&table, SILENCE_EXCLUDED, (struct silence) { 1, UINT32_MAX, 1, 0 });
	ck_assert_uint_eq(longest_ms(SILENCE_EXCLUDED), UINT32_MAX);
	memcpy(&before, &table, sizeof before);
	for (size_t i = 0; i < SILENCES_BYTES; i++) {
		ck_assert(!silences_decode(data, i, &table));
		data[i] ^= (uint8_t) (1 + prng_below(&prng, UINT8_MAX));
		ck_assert(!silences_decode(data, SILENCES_BYTES, &table));
		data[i] = again[i];
	}
	ck_assert(!silences_decode(data, sizeof data, &table));
	/* The padding of the structures has no defined value, so their encodings are compared. */
	silences_encode(&table, data);
	silences_encode(&before, again);
	ck_assert_mem_eq(data, again, sizeof again);
	ck_assert_uint_eq(table.unsaved_ms, before.unsaved_ms);
	ck_assert(table.is_urgent == before.is_urgent);
}
END_TEST

START_TEST(the_keys_show_and_clear_the_table)
{
	struct kv *store = kv_new(KV_CLIENT_BYTES_MAX);
	const struct cs_value one = { CS_VALUE_UINT8, "\1", 1 };
	struct cs_value value;
	const char *key;

	ck_assert_int_eq(silences_provide(&table, store), 0);
	silences_add(&table, SILENCE_ANNOUNCED, (struct silence) { 77, 900, 2, 3 });
	silences_watch(&table, 5000);
	ck_assert_int_eq(kv_next(store, "stats.", "", &key, &value), 0);
	ck_assert_str_eq(key, "stats.silences.004");
	ck_assert_str_eq(value.data, "announced node=2 length=900 end=77 cause=number 3");
	ck_assert_int_eq(kv_next(store, "stats.", key, &key, &value), 0);
	ck_assert_str_eq(key, "stats.silences.watched");
	ck_assert_uint_eq(*(const uint64_t *) value.data, 5);
	ck_assert_int_eq(kv_next(store, "stats.", key, &key, &value), -ENOENT);
	ck_assert_int_eq(kv_set(store, KV_CLIENT, "stats.silences.watched", &one), -EACCES);
	ck_assert_int_eq(kv_get(store, "stats.silences.004", &value), 0);
	ck_assert_int_eq(kv_set(store, KV_CLIENT, "stats.silences.clear", &one), 0);
	ck_assert_int_eq(kv_get(store, "stats.silences.004", &value), -ENOENT);
	ck_assert(table.watched_ms == 0 && table.is_urgent);
	(void) kv_free(store);
}
END_TEST

/* --- the file --- */

/* Returns whether a look writes the file. */
static bool
writes(void)
{
	(void) unlink(path);
	silences_file_look(now_ns);
	work_finish();
	return access(path, F_OK) == 0;
}

START_TEST(the_file_is_written_seldom)
{
	struct silences *kept = silences_file_open(dir);
	unsigned int count = 0;

	silences_add(kept, SILENCE_SURVIVED, (struct silence) { .length_ms = 400 });
	silences_watch(kept, HOUR_MS - 1);
	ck_assert(!writes());
	silences_watch(kept, 1);
	ck_assert(writes());
	ck_assert(!writes());
	for (uint32_t i = 0; i < 400; i++) {
		silences_add(kept, SILENCE_SURVIVED, (struct silence) { .length_ms = 600 + i });
		now_ns += SEC_NS / 4;
		count += writes();
	}
	ck_assert_uint_eq(count, 13);
	silences_watch(kept, 60000);
	silences_file_end();
	work_finish();
	silences_clear(kept);
	ck_assert_uint_eq(silences_file_open(dir)->watched_ms, HOUR_MS + 60000);
	ck_assert_ptr_null(logged);
}
END_TEST

START_TEST(a_damaged_or_foreign_file_is_reported)
{
	struct silences *kept = silences_file_open(dir);

	silences_file_own(7);
	silences_watch(kept, HOUR_MS);
	ck_assert(writes());
	ck_assert_int_eq(truncate(path, SILENCES_BYTES - (_i == 0)), 0);
	kept = silences_file_open(dir);
	silences_file_own(_i == 1 ? 8 : 7);
	ck_assert_uint_eq(kept->watched_ms, _i == 2 ? HOUR_MS : 0);
	ck_assert(_i == 2 ? logged == nullptr
	    : strstr(logged, _i == 0 ? "is damaged" : "another node") != nullptr);
}
END_TEST

START_TEST(a_failed_write_is_reported_and_repeated_at_the_end)
{
	silences_watch(silences_file_open(dir), HOUR_MS);
	ck_assert_int_eq(mkdir(path, 0700), 0);
	silences_file_look(now_ns);
	work_finish();
	ck_assert_ptr_nonnull(strstr(logged, "cannot be written"));
	ck_assert_int_eq(rmdir(path), 0);
	silences_file_end();
	work_finish();
	ck_assert_int_eq(access(path, F_OK), 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("silences");
	TCase *tc = tcase_create("silences");
	SRunner *runner = srunner_create(suite);
	int failed;

	suite_add_tcase(suite, tc);
	srunner_set_fork_status(runner, CK_FORK);
	tcase_set_timeout(tc, 60);
	tcase_add_checked_fixture(tc, setup, teardown);
	tcase_add_test(tc, a_silence_has_its_length_node_and_date);
	tcase_add_test(tc, only_time_with_others_and_without_patience_is_watched);
	tcase_add_test(tc, a_paused_node_blames_itself);
	tcase_add_loop_test(tc, a_pause_without_a_verdict_is_entered_later_or_at_the_end, 0, 2);
	tcase_add_test(tc, silences_during_patience_are_announced);
	tcase_add_loop_test(tc, only_the_same_daemon_returns, 0, 2);
	tcase_add_loop_test(tc, the_next_ring_shows_whether_a_pause_was_survived, 0, 2);
	tcase_add_test(tc, an_outage_of_this_node_takes_one_place);
	tcase_add_loop_test(tc, the_longest_of_the_covered_time_is_known, 0, 10);
	tcase_add_loop_test(tc, the_reader_takes_exactly_what_the_writer_writes, 0, 5);
	tcase_add_test(tc, the_keys_show_and_clear_the_table);
	tcase_add_test(tc, the_file_is_written_seldom);
	tcase_add_loop_test(tc, a_damaged_or_foreign_file_is_reported, 0, 3);
	tcase_add_test(tc, a_failed_write_is_reported_and_repeated_at_the_end);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
