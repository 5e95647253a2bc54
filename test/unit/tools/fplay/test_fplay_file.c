/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the reader of corosync-fplay with files that the daemon's recorder has written, and that
 * were then cut off, damaged, or converted.  FPLAY_SEEDS sets the number of damaged files.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include <json-c/json_tokener.h>

#include "exec/base/prng.h"
#include "exec/log/recorder.h"
#include "test/support/libcheck.h"
#include "test/unit/tools/fplay/recordmake.h"
#include "tools/fplay/fplay_file.h"
#include "tools/fplay/fplay_json.h"

#define SEEDS		300u
#define FILE_BYTES	(1u << 19)
#define LINE_BYTES	32768u

static char path[64];			/* of a file in memory */
static struct recordmake made;
static uint8_t *copy;

struct result {
	int error;
	uint64_t events, log_lines, out_of_order;
	uint64_t hash;			/* over the printed lines */
	char last[256];
	char said[2048];
};

/* Also the line of a damaged event must be valid JSON. */
static void
json_check(json_object *layouts, const struct fplay_event *event, uint64_t number)
{
	json_object *object, *text = fplay_json_text(event);
	char *line;
	size_t len;
	FILE *memory = open_memstream(&line, &len);

	fplay_json_write(memory, layouts, event, number);
	(void) fclose(memory);
	object = json_tokener_parse(line);
	if (json_object_get_uint64(json_object_object_get(object, "record")) != number
	    || !json_object_equal(json_object_object_get(object, "text"), text))
		ck_abort_msg("wrong JSON: %.500s", line);
	(void) json_object_put(object);
	(void) json_object_put(text);
	free(line);
}

static void
events_read(struct fplay_file *file, struct result *result)
{
	struct fplay_event event;
	char line[LINE_BYTES];
	json_object *layouts = json_new_object();
	uint64_t last_ns = 0;

	while (fplay_file_next(file, &event)) {
		struct fplay_out out = { line, line + sizeof line };

		result->out_of_order += event.monotonic_ns < last_ns;
		last_ns = event.monotonic_ns;
		json_check(layouts, &event, ++result->events);
		fplay_line(&out, &event, result->events, true, true);
		ck_assert(out.at <= out.end);
		for (const char *at = line; at < out.at; at++)
			result->hash = (result->hash ^ (uint8_t) *at) * UINT64_C(1099511628211);
		result->log_lines += strcmp(event.site->name, "log") == 0;
		(void) snprintf(result->last, sizeof result->last, "%.*s",
		    (int) (out.at - line - 1), line);
	}
	(void) json_object_put(layouts);
}

static struct result
play(const void *data, size_t len)
{
	struct result result = {};
	struct fplay_file *file;
	const char *why;
	FILE *said;

	recordmake_write(path, data, len);
	result.error = fplay_file_open(path, &file, &why);
	if (result.error < 0)
		return result;
	events_read(file, &result);
	said = fmemopen(result.said, sizeof result.said, "w");
	ck_assert_ptr_nonnull(said);
	fplay_file_say(file, said);
	(void) fclose(said);
	(void) fplay_file_close(file);
	return result;
}

/* --- good files --------------------------------------------------------------------------- */

START_TEST(events_come_back_in_their_order)
{
	struct result result = play(made.data, made.len);

	ck_assert_int_eq(result.error, 0);
	ck_assert_str_eq(result.said, "");
	ck_assert_uint_eq(result.out_of_order, 0);
	/* The ring of the traffic has gone round, that of the log has not. */
	ck_assert_uint_eq(result.events, 4096 + 20 + 1);
	ck_assert_uint_eq(result.log_lines, 20 + 1);
	ck_assert_ptr_nonnull(strstr(result.last, "Log Message=the \\x1B[1mend"));
}
END_TEST

/* The clock was set back by an hour.  The record of an earlier change by two hours is lost. */
START_TEST(the_system_clock_is_set)
{
	const uint64_t hour_ns = UINT64_C(3600) * 1000000000;
	const struct cs_record_head *h = (const struct cs_record_head *) (const void *) made.data;
	const struct cs_record_ring *ring = (const struct cs_record_ring *) (const void *)
	    (made.data + h->rings_at);
	struct cs_record *record = (struct cs_record *) (void *) (copy + ring[1].records_at);
	uint64_t offset_ns = h->start_wall_ns - h->start_monotonic_ns, last_ns;
	struct fplay_event event;
	struct fplay_file *file;
	const char *why;

	memcpy(copy, made.data, made.len);
	while (record[1].sequence != 0)
		record++;
	last_ns = record->time_ns + 1000;
	record[1] = (struct cs_record) { .sequence = record->sequence + 1, .time_ns = last_ns,
	    .site = SITE_CLOCK, .u.value = { last_ns + offset_ns + hour_ns,
	    last_ns + offset_ns + 2 * hour_ns } };
	recordmake_write(path, copy, made.len);
	ck_assert_int_eq(fplay_file_open(path, &file, &why), 0);
	ck_assert_uint_eq(fplay_file_last_ns(file), last_ns + offset_ns + hour_ns);
	ck_assert(fplay_file_next(file, &event));
	ck_assert_uint_eq(event.wall_ns, event.monotonic_ns + offset_ns + 2 * hour_ns);
	while (fplay_file_next(file, &event))
		;
	ck_assert_uint_eq(event.wall_ns, last_ns + offset_ns + hour_ns);
	(void) fplay_file_close(file);
	/* The other record is lost as well. */
	memcpy(copy, made.data, made.len);
	((struct cs_record_head *) (void *) copy)->wall_offset_ns += hour_ns;
	recordmake_write(path, copy, made.len);
	ck_assert_int_eq(fplay_file_open(path, &file, &why), 0);
	ck_assert(fplay_file_next(file, &event));
	ck_assert_uint_eq(event.wall_ns, event.monotonic_ns + offset_ns + hour_ns);
	(void) fplay_file_close(file);
}
END_TEST

static void
swap(void *at, size_t bytes)
{
	uint8_t *byte = at;

	for (size_t i = 0; i < bytes / 2; i++) {
		uint8_t other = byte[i];

		byte[i] = byte[bytes - 1 - i];
		byte[bytes - 1 - i] = other;
	}
}

/* What the same daemon writes on a machine of the other byte order. */
static void
file_swap(uint8_t *data)
{
	struct cs_record_head *h = (struct cs_record_head *) (void *) data;
	struct cs_record_ring *ring = (struct cs_record_ring *) (void *) (data + h->rings_at);
	uint32_t *small = &h->byte_order;
	uint64_t *large = &h->sites_at;

	for (uint32_t i = 0; i < h->ring_count; i++, ring++) {
		struct cs_record *r = (struct cs_record *) (void *) (data + ring->records_at);

		for (uint32_t k = 0; k < ring->record_count; k++, r++) {
			for (size_t v = 0; r->site != 0 && v < CS_RECORD_VALUES; v++)
				swap(&r->u.value[v], 8);
			swap(&r->sequence, 8);
			swap(&r->time_ns, 8);
			swap(&r->site, 2);
			swap(&r->more, 2);
			swap(&r->node, 4);
		}
		swap(&ring->records_at, 8);
		swap(&ring->record_count, 4);
		swap(&ring->thread, 4);
		swap(&ring->doing, 8);
	}
	for (size_t i = 0; i < 8; i++)
		swap(&small[i], 4);
	for (size_t i = 0; i < 6; i++)
		swap(&large[i], 8);
	swap(&h->node_id, 4);
	swap(&h->pid, 4);
	swap(&h->end, 4);
	swap(&h->end_value, 4);
	swap(&h->lost_count, 8);
	swap(&h->wall_offset_ns, 8);
}

START_TEST(another_byte_order_gives_the_same_lines)
{
	struct result result = play(made.data, made.len), swapped;

	memcpy(copy, made.data, made.len);
	file_swap(copy);
	swapped = play(copy, made.len);
	ck_assert_int_eq(swapped.error, 0);
	ck_assert_uint_eq(swapped.events, result.events);
	ck_assert_uint_eq(swapped.hash, result.hash);
	ck_assert_ptr_nonnull(strstr(swapped.said, "another byte order"));
}
END_TEST

START_TEST(a_later_version_is_read_as_far_as_it_is_known)
{
	struct cs_record_head *h = (struct cs_record_head *) (void *) copy;
	struct result result = play(made.data, made.len), later;

	memcpy(copy, made.data, made.len);
	h->version = 9;
	later = play(copy, made.len);
	ck_assert_uint_eq(later.hash, result.hash);
	ck_assert_ptr_nonnull(strstr(later.said, "format 9"));
}
END_TEST

/* --- bad files ---------------------------------------------------------------------------- */

START_TEST(a_cut_file_gives_what_is_there)
{
	const struct cs_record_head *h = (const struct cs_record_head *) (const void *) made.data;
	const struct cs_record_ring *ring = (const struct cs_record_ring *) (const void *)
	    (made.data + h->rings_at);
	uint64_t before = 0;

	for (uint32_t records = 0; records <= ring->record_count; records += 512) {
		struct result result = play(made.data, ring->records_at + records
		    * sizeof(struct cs_record));

		ck_assert_int_eq(result.error, 0);
		ck_assert_uint_eq(result.events, records);
		ck_assert_uint_ge(result.events, before);
		ck_assert_ptr_nonnull(strstr(result.said, "truncated"));
		before = result.events;
	}
	ck_assert_int_lt(play(made.data, 100).error, 0);
	ck_assert_int_lt(play(made.data, 0).error, 0);
}
END_TEST

/* Ring 0 has gone round, and ring 1 has not. */
static struct cs_record *
ring_of_copy(size_t number, uint64_t *ret_last)
{
	const struct cs_record_head *h = (const struct cs_record_head *) (const void *) copy;
	const struct cs_record_ring *ring = (const struct cs_record_ring *) (const void *)
	    (copy + h->rings_at) + number;
	struct cs_record *record = (struct cs_record *) (void *) (copy + ring->records_at);

	*ret_last = 0;
	for (uint32_t i = 0; i < ring->record_count; i++)
		if (record[i].sequence > *ret_last)
			*ret_last = record[i].sequence;
	*ret_last %= ring->record_count;
	return record;
}

/* Damages `count` records of a ring and expects that all others are printed. */
static void
damage_check(size_t ring, size_t first, size_t count, int byte, uint64_t events_lost)
{
	struct result good = play(made.data, made.len), result;
	char said[64];
	uint64_t last;

	memcpy(copy, made.data, made.len);
	memset(ring_of_copy(ring, &last) + first, byte, count * sizeof(struct cs_record));
	result = play(copy, made.len);
	ck_assert_uint_eq(result.events, good.events - events_lost);
	(void) snprintf(said, sizeof said, " %zu records are damaged", count);
	ck_assert_msg(strstr(result.said, said) != nullptr, "%s: %s", said, result.said);
}

START_TEST(damaged_records_are_left_out_and_counted)
{
	uint64_t last;

	memcpy(copy, made.data, made.len);
	(void) ring_of_copy(0, &last);
	ck_assert_uint_gt(last, 300);
	damage_check(0, last - 200, 100, 0x5a, 100);
	damage_check(0, last - 200, 100, 0, 100);
	damage_check(0, last - 99, 100, 0x5a, 100);	/* the newest */
	(void) ring_of_copy(1, &last);
	damage_check(1, last - 5, 6, 0x5a, 3);		/* three lines of the log */
}
END_TEST

START_TEST(a_damaged_time_does_not_move_other_events)
{
	static const uint64_t times[] = { 0, 1, UINT64_C(1) << 63, UINT64_MAX };
	struct result good = play(made.data, made.len), result;
	uint64_t last;

	for (size_t i = 0; i < 8; i++) {
		struct cs_record *record;

		memcpy(copy, made.data, made.len);
		record = ring_of_copy(0, &last);
		record[i < 4 ? last : last - 300].time_ns = times[i % 4];
		result = play(copy, made.len);
		ck_assert_uint_eq(result.events, good.events - 1);
		ck_assert_uint_eq(result.out_of_order, 0);
		ck_assert_ptr_nonnull(strstr(result.said, " 1 record is damaged"));
	}
}
END_TEST

/* Any bytes: the reader ends, and prints no more events than there are records. */
START_TEST(random_damage)
{
	const char *wanted = getenv("FPLAY_SEEDS"), *from = getenv("FPLAY_FIRST");
	const unsigned long first = from != nullptr ? strtoul(from, nullptr, 10) : 1;
	unsigned long seeds = wanted != nullptr ? strtoul(wanted, nullptr, 10) : SEEDS;
	const size_t tables = ((const struct cs_record_head *) (const void *) made.data)->rings_at;

	for (unsigned long seed = first; seed < first + seeds; seed++) {
		struct prng prng = { .state = seed };
		size_t len = made.len;
		struct result result;

		memcpy(copy, made.data, made.len);
		for (uint64_t i = prng_below(&prng, 12) + 1; i > 0; i--) {
			/* The tables at the beginning decide about everything else. */
			size_t end = prng_below(&prng, 3) == 0 ? made.len
			    : prng_below(&prng, 2) == 0 ? sizeof(struct cs_record_head)
			    : tables + 20 * sizeof(struct cs_record_ring);
			size_t at = (size_t) prng_below(&prng, end);

			if (prng_below(&prng, 2) == 0)
				copy[at] ^= (uint8_t) (1u << prng_below(&prng, 8));
			else
				copy[at] = (uint8_t) prng_below(&prng, 256);
		}
		if (prng_below(&prng, 4) == 0)
			len = (size_t) prng_below(&prng, len);
		result = play(copy, len);
		if (result.error == 0)
			ck_assert_msg(result.events <= 1024 * len / sizeof(struct cs_record),
			    "seed %lu: %lu events", seed, (unsigned long) result.events);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("fplay");
	TCase *tests = tcase_create("files");
	SRunner *runner = srunner_create(suite);
	int fd = memfd_create("record", MFD_CLOEXEC), failed;

	if (fd < 0)
		return EXIT_FAILURE;
	(void) snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	made = recordmake_begin(3, FILE_BYTES);
	copy = malloc(made.len);
	if (copy == nullptr)
		return EXIT_FAILURE;
	recordmake_traffic(20000);
	recorder_log(5, "MAIN", "main.c", 1, "main", "the \x1b[1mend");
	recorder_stop(0);
	tcase_set_timeout(tests, 600);
	tcase_add_test(tests, events_come_back_in_their_order);
	tcase_add_test(tests, the_system_clock_is_set);
	tcase_add_test(tests, another_byte_order_gives_the_same_lines);
	tcase_add_test(tests, a_later_version_is_read_as_far_as_it_is_known);
	tcase_add_test(tests, a_cut_file_gives_what_is_there);
	tcase_add_test(tests, damaged_records_are_left_out_and_counted);
	tcase_add_test(tests, a_damaged_time_does_not_move_other_events);
	tcase_add_test(tests, random_damage);
	suite_add_tcase(suite, tests);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	free(copy);
	free(made.data);
	(void) close(fd);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
