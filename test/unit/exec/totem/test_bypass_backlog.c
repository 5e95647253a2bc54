/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests what a bypass needs of the queue and the store: pieces that are given again after a cut,
 * and a backlog that is longer than the window.
 */
#include <stdlib.h>

#include "exec/totem/internal.h"
#include "test/support/libcheck.h"

#define WINDOW		16u
#define LIMIT		256u
#define PIECES		7u

/* Four messages, one of them empty. */
static const char *const messages[] = { "abcdefghi", "", "jk", "lmnop" };
static const struct piece {
	const char *text;
	bool last;
} pieces[PIECES] = {
	{ "ab", false }, { "cdef", false }, { "ghi", true }, { "", true }, { "jk", true },
	{ "l", false }, { "mnop", true },
};

static void
pieces_take(struct queue *queue, size_t from, size_t to)
{
	for (size_t i = from; i < to; i++) {
		char got[8] = {};

		queue_take(queue, (uint8_t *) got, strlen(pieces[i].text));
		ck_assert_str_eq(got, pieces[i].text);
	}
}

static void
pieces_walk(struct queue *queue, size_t from, size_t to, void (*step)(struct queue *, size_t, bool))
{
	for (size_t i = from; i < to; i++)
		step(queue, strlen(pieces[i].text), pieces[i].last);
}

static void
rewind_check(struct queue *queue, size_t confirmed, size_t cut, size_t taken)
{
	const size_t empty_room = queue_room(queue);
	size_t room;

	for (size_t i = 0; i < 4; i++)
		ck_assert(queue_put(queue, false, i, &(struct totem_part) {
		    (const uint8_t *) messages[i], strlen(messages[i]) }, 1));
	room = queue_room(queue);
	pieces_take(queue, 0, taken);
	ck_assert_uint_eq(queue_room(queue), room);
	if (confirmed == taken)
		queue_confirm_all(queue);
	else
		pieces_walk(queue, 0, confirmed, queue_confirm);
	queue_rewind(queue);
	pieces_walk(queue, confirmed, cut, queue_skip);
	pieces_take(queue, cut, PIECES);
	ck_assert(queue_empty(queue));
	queue_rewind(queue);		/* A second cut may be lower than the first. */
	pieces_take(queue, confirmed, PIECES);
	pieces_walk(queue, confirmed, PIECES, queue_confirm);
	ck_assert_uint_eq(queue_room(queue), empty_room);
}

/* The records move round the end of the memory meanwhile. */
START_TEST(queue_rewinds_to_any_piece)
{
	struct queue queue;

	ck_assert_int_eq(queue_init(&queue, 128), 0);
	queue.keeps = true;
	for (size_t taken = 0; taken <= PIECES; taken++)
		for (size_t cut = 0; cut <= taken; cut++)
			for (size_t confirmed = 0; confirmed <= cut; confirmed++)
				rewind_check(&queue, confirmed, cut, taken);
	queue_done(&queue);
}
END_TEST

static const uint32_t firsts[] = { 0, 0x7fffffe0u, 0xffffffe0u };
static struct frame_pool pool;
static struct store store;

static uint32_t
store_begin(int round)
{
	ck_assert_int_eq(frame_pool_init(&pool, 64, 2 * WINDOW), 0);
	ck_assert_int_eq(store_init(&store, &pool, WINDOW), 0);
	store_reset(&store, firsts[round / 2]);
	store.limit = LIMIT;
	store.packs = round % 2 != 0;
	return store.base;
}

static void
store_end(void)
{
	store_release(&store, store.high);
	ck_assert(store.bytes == 0 && store.slot_count == WINDOW && pool.free_count == 2 * WINDOW);
	frame_pool_sweep(&pool);
	ck_assert_ptr_null(pool.spent);
	store_done(&store);
	frame_pool_done(&pool);
}

static void
frames_add(uint32_t first, uint32_t last)
{
	for (uint32_t seq = first; seq_le(seq, last); seq++) {
		memcpy(store_add(&store, seq, 1, 64), &seq, sizeof seq);
		ck_assert_mem_eq(store_set_len(&store, seq, sizeof seq), &seq, sizeof seq);
	}
}

START_TEST(backlog_outgrows_the_window)
{
	const uint32_t first = store_begin(_i), last = first + LIMIT;

	frames_add(first + 2, last);
	ck_assert(store.aru == first && !store_fits(&store, last + 1));
	frames_add(first + 1, first + 1);
	ck_assert(store.aru == last && store.bytes == LIMIT * sizeof last);
	ck_assert_uint_eq(pool.free_count, store.packs ? 2 * WINDOW : WINDOW);
	for (uint32_t seq = first + 1; seq_le(seq, last); seq++) {
		const struct store_frame frame = store_get(&store, seq);

		ck_assert_ptr_nonnull(frame.bytes);
		store_release(&store, seq);
		/* An output may still point to the frame. */
		ck_assert_mem_eq(frame.bytes, &seq, sizeof seq);
	}
	store_end();
}
END_TEST

START_TEST(cut_drops_the_frames_above)
{
	const uint32_t first = store_begin(_i);

	frames_add(first + 1, first + 20);
	frames_add(first + 30, first + 40);
	frames_add(first + 60, first + 70);
	store_cut(&store, first + 100);
	ck_assert(store.aru == first + 20 && store.high == first + 70);
	store_cut(&store, first + 50);
	ck_assert(store.aru == first + 20 && store.high == first + 40);
	store_cut(&store, first + 10);
	ck_assert(store.aru == first + 10 && store.high == first + 10);
	ck_assert_uint_eq(store.bytes, 10 * sizeof first);
	frames_add(first + 80, first + 80);
	for (uint32_t i = 1; i < 80; i++)
		ck_assert(store_has(&store, first + i) == (i <= 10));
	frames_add(first + 11, first + 79);
	ck_assert_uint_eq(store.aru, first + 80);
	store_end();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("backlog");
	TCase *tcase = tcase_create("core");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tcase, 60);
	tcase_add_test(tcase, queue_rewinds_to_any_piece);
	tcase_add_loop_test(tcase, backlog_outgrows_the_window, 0, 6);
	tcase_add_loop_test(tcase, cut_drops_the_frames_above, 0, 6);
	suite_add_tcase(suite, tcase);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
