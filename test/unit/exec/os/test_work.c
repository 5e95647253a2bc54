/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the queues of blocking jobs, and the ring's writes to the state directory that use them.
 * Each case has a process of its own.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "exec/log/log.h"
#include "exec/os/work.h"
#include "exec/state/state.h"
#include "exec/state/storage.h"
#include "test/support/libcheck.h"

#define WAIT_MS		20000

static struct probe {
	struct work_job job;
	bool hangs;		/* until `gate` is posted */
	int ran, done;		/* the places in the order; 0: not at all */
	int released;
} probe[1000];
static sem_t begun, gate;
static int ran_count, done_count;

static void
probe_run(void *job)
{
	struct probe *p = job;

	if (p->hangs) {
		(void) sem_post(&begun);
		(void) sem_wait(&gate);
	}
	p->ran = __atomic_add_fetch(&ran_count, 1, __ATOMIC_SEQ_CST);
}

static void
probe_done(void *owner, void *job)
{
	ck_assert_ptr_eq(owner, job);
	((struct probe *) job)->done = ++done_count;
}

static void
probe_release(void *job)
{
	((struct probe *) job)->released++;
}

static int
add(struct work_queue *queue, int i)
{
	probe[i].job = (struct work_job) { .run = probe_run, .done = probe_done,
	    .release = probe_release, .owner = &probe[i] };
	return work_add(queue, &probe[i].job);
}

static void
hang(struct work_queue *queue, int i)
{
	probe[i].hangs = true;
	ck_assert_int_eq(add(queue, i), 0);
	ck_assert_int_eq(sem_wait(&begun), 0);
}

START_TEST(jobs_keep_their_order)
{
	static struct work_queue queue = { .threads_max = 1 };

	queue.stays = _i;
	for (int i = 0; i < 1000; i++) {
		ck_assert_int_eq(add(&queue, i), 0);
		while (i % 10 == 9 && done_count <= i)
			ck_assert(work_report(WAIT_MS));
	}
	for (int i = 0; i < 1000; i++)
		ck_assert(probe[i].ran == i + 1 && probe[i].done == i + 1
		    && probe[i].released == 1);
	ck_assert(!work_report(0));
}
END_TEST

START_TEST(a_hanging_job_holds_up_only_its_thread)
{
	static struct work_queue queue = { .threads_max = 2, .jobs_max = 2 };
	static struct work_queue other = { .threads_max = 1 };

	hang(&queue, 0);
	ck_assert_int_eq(add(&queue, 1), 0);
	ck_assert(work_report(WAIT_MS) && probe[1].done);
	hang(&queue, 2);
	ck_assert_int_eq(add(&queue, 3), -EBUSY);
	ck_assert(probe[3].released == 1 && !probe[3].done);
	ck_assert_int_eq(add(&other, 4), 0);
	ck_assert(work_report(WAIT_MS) && probe[4].done);
}
END_TEST

START_TEST(abandoned_jobs_run_only_if_they_must_finish)
{
	static struct work_queue queue = { .threads_max = 1 };

	queue.finish_ms = _i ? WAIT_MS : 0;
	hang(&queue, 0);
	ck_assert_int_eq(add(&queue, 1), 0);
	work_abandon(&probe[0]);
	work_abandon(&probe[1]);
	ck_assert_int_eq(sem_post(&gate), 0);
	work_finish();
	for (int i = 0; !_i && i < 2; i++)
		ck_assert(work_report(WAIT_MS));
	ck_assert_int_eq(probe[1].ran, _i ? 2 : 0);
	ck_assert(done_count == 0 && probe[0].released == 1 && probe[1].released == 1);
}
END_TEST

START_TEST(the_end_gives_up_a_hanging_write)
{
	static struct work_queue queue = { .threads_max = 1, .finish_ms = 100 };

	hang(&queue, 0);
	work_finish();
	ck_assert_int_eq(probe[0].released, 0);
}
END_TEST

/* --- the ring's storage ---------------------------------------------------------------------- */

static char dir[] = "/tmp/test_work.XXXXXX";
static struct totem_timing timing;
static uint64_t reserved, timer_ns;
static qb_loop_timer_dispatch_fn timer_fire;	/* of the timer that was set last */
static int told_error, told_count, holders_count;

int32_t
qb_loop_timer_add(qb_loop_t *loop, enum qb_loop_priority priority, uint64_t span_ns, void *data,
    qb_loop_timer_dispatch_fn fire, qb_loop_timer_handle *ret_handle)
{
	(void) loop, (void) priority, (void) data;
	*ret_handle = timer_ns = span_ns;
	timer_fire = fire;
	return 0;
}

int32_t
qb_loop_timer_del(qb_loop_t *, qb_loop_timer_handle handle)
{
	if (handle == timer_ns)
		timer_fire = nullptr;
	return 0;
}

void
log_write(unsigned int, int, const char *, const char *, int, const char *, ...)
{
}

static void
on_reserved(void *, uint64_t ring_seq)
{
	reserved = ring_seq;
}

static void
on_holders(void *, bool is_stored)
{
	holders_count += is_stored;
}

static void
on_storage(void *, int error)
{
	told_error = error;
	told_count++;
}

static uint64_t
number_on_disk(void)
{
	struct state_found found;

	state_find(dir, 1, &found);
	ck_assert(found.intact);
	return found.ring_seq_floor;
}

START_TEST(the_latest_number_goes_before_the_holders)
{
	storage_reserve(100);
	storage_holders(&(struct holders_file) { .list.count = 0 });
	storage_reserve(200);
	storage_reserve(300);
	ck_assert(work_report(WAIT_MS) && reserved == 100 && timer_fire != nullptr);
	ck_assert(work_report(WAIT_MS) && reserved == 300 && timer_fire == nullptr);
	ck_assert_uint_eq(number_on_disk(), 300);
	ck_assert(work_report(WAIT_MS) && holders_count == 1 && told_count == 0);
}
END_TEST

/* work_finish() would give up a disk that other tests keep busy, so this waits by itself. */
START_TEST(requests_are_written_after_the_end)
{
	struct holders_file file;

	storage_reserve(100);
	storage_reserve(200);
	storage_holders(&(struct holders_file) { .list.count = 1 });
	storage_end();
	for (int i = 0; i < 3; i++)
		ck_assert(work_report(WAIT_MS));
	ck_assert_uint_eq(number_on_disk(), 200);
	ck_assert(holders_file_read(dir, &file) && file.list.count == 1);
	ck_assert(reserved == 0 && holders_count == 0 && timer_fire == nullptr);
}
END_TEST

/* When the disk works again, the timer or the end stores the number without a new request. */
START_TEST(a_failed_number_is_tried_again)
{
	ck_assert_int_eq(rmdir(dir), 0);
	storage_reserve(100);
	for (unsigned int i = 0; i < 9; i++) {
		if (i > 0)
			timer_fire(nullptr);
		ck_assert(work_report(WAIT_MS));
		ck_assert(reserved == 100 && told_error == -ENOENT && told_count == 1);
		ck_assert_uint_eq(timer_ns, UINT64_C(500000000) << (i < 6 ? i : 6));
	}
	ck_assert_int_eq(mkdir(dir, 0700), 0);
	if (_i)
		storage_end();
	else
		timer_fire(nullptr);
	ck_assert(work_report(WAIT_MS));
	ck_assert_int_eq(told_error, _i ? -ENOENT : 0);
	ck_assert_uint_eq(number_on_disk(), 100);
}
END_TEST

static void
setup(void)
{
	ck_assert(sem_init(&begun, 0, 0) == 0 && sem_init(&gate, 0, 0) == 0);
	ck_assert_ptr_nonnull(mkdtemp(dir));
	ck_assert_int_eq(storage_open(dir), 0);
	storage_begin(&(struct storage_user) { .timing = &timing, .reserved = on_reserved,
	    .holders_stored = on_holders, .error_changed = on_storage, .context = &timing });
}

static void
teardown(void)
{
	char command[64];

	(void) snprintf(command, sizeof command, "rm -r %s", dir);
	ck_assert_int_eq(system(command), 0);
}

int
main(void)
{
	Suite *suite = suite_create("work");
	TCase *tc = tcase_create("work");
	SRunner *runner = srunner_create(suite);
	int failed;

	suite_add_tcase(suite, tc);
	srunner_set_fork_status(runner, CK_FORK);
	tcase_set_timeout(tc, 60);
	tcase_add_checked_fixture(tc, setup, teardown);
	tcase_add_loop_test(tc, jobs_keep_their_order, 0, 2);
	tcase_add_test(tc, a_hanging_job_holds_up_only_its_thread);
	tcase_add_loop_test(tc, abandoned_jobs_run_only_if_they_must_finish, 0, 2);
	tcase_add_test(tc, the_end_gives_up_a_hanging_write);
	tcase_add_test(tc, the_latest_number_goes_before_the_holders);
	tcase_add_test(tc, requests_are_written_after_the_end);
	tcase_add_loop_test(tc, a_failed_number_is_tried_again, 0, 2);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
