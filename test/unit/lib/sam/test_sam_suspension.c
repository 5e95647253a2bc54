/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The suspension of the health check: its times on a virtual clock, and supervised processes.
 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/ipc/sam_suspend.h>

#include "lib/sam/sam_supervisor.h"
#include "test/support/libcheck.h"

#define INTERVAL_MS	1000u
#define LIMIT_MS	600000u
#define SEED_COUNT	100

/* --- on a virtual clock --- */

static struct sam_suspension suspension;
static struct sam_watch watch;
static uint64_t time_ns, checked_ns;
static unsigned int wakes;

static void
clock_setup(void)
{
	suspension = (struct sam_suspension) {};
	checked_ns = time_ns = 86400 * SEC_NS;
	wakes = 0;
	sam_watch_begin(&watch, INTERVAL_MS, time_ns);
}

static enum sam_step
supervisor_wake(void)
{
	wakes++;
	return sam_watch_step(&watch, checked_ns, sam_suspension_take(&suspension, time_ns),
	    time_ns);
}

/* The supervisor wakes only for its deadlines.  Returns the time until it acts, or `ms`. */
static unsigned int
quiet_ms(unsigned int ms, enum sam_step expected)
{
	const uint64_t begun_ns = time_ns, end_ns = time_ns + ms * MS_NS;

	while (sam_watch_deadline(&watch) < end_ns) {
		enum sam_step step;

		time_ns = sam_watch_deadline(&watch);
		step = supervisor_wake();
		if (step == SAM_STEP_NONE)
			continue;
		ck_assert_int_eq(step, expected);
		return (unsigned int) ((time_ns - begun_ns) / MS_NS);
	}
	time_ns = end_ns;
	return ms;
}

static void
time_pass(unsigned int ms)
{
	(void) quiet_ms(ms, SAM_STEP_NONE);
}

static void
suspend_for(unsigned int ms)
{
	sam_suspension_begin(&suspension, time_ns);
	time_pass(ms);
	sam_suspension_end(&suspension, time_ns);
}

/* A healthy program is never warned, wherever the suspensions fall.  Then it hangs. */
START_TEST(only_other_time_counts)
{
	unsigned int seed = (unsigned int) _i, used_ms = 0;

	for (int i = 0; i < 300; i++) {
		const unsigned int ms = (unsigned int) rand_r(&seed) % INTERVAL_MS;

		if (used_ms + ms >= INTERVAL_MS) {
			checked_ns = time_ns;
			used_ms = 0;
		}
		time_pass(ms);
		used_ms += ms;
		if (rand_r(&seed) % 4 == 0)
			ck_assert_int_eq(supervisor_wake(), SAM_STEP_NONE);
		if (rand_r(&seed) % 2 == 0)
			suspend_for(1u << rand_r(&seed) % 15);
	}
	ck_assert_uint_le(quiet_ms(LIMIT_MS, SAM_STEP_WARN), INTERVAL_MS);
}
END_TEST

/* Another thread computes a digest twice in each interval. */
START_TEST(short_suspensions_hide_no_hang)
{
	unsigned int round = 0;

	while (round < 10 && quiet_ms(490, SAM_STEP_WARN) == 490) {
		suspend_for(10);
		round++;
	}
	ck_assert_uint_eq(round, 2);
}
END_TEST

START_TEST(further_calls_do_not_extend_the_limit)
{
	sam_suspension_begin(&suspension, time_ns);
	for (unsigned int ms = 0; ms < LIMIT_MS; ms += 1000) {
		ck_assert(sam_suspension_lasts(&suspension, time_ns));
		suspend_for(1000);
	}
	ck_assert(!sam_suspension_lasts(&suspension, time_ns));
	sam_suspension_begin(&suspension, time_ns);
	ck_assert_uint_eq(quiet_ms(LIMIT_MS, SAM_STEP_WARN), INTERVAL_MS);
	ck_assert_uint_eq(quiet_ms(LIMIT_MS, SAM_STEP_KILL), INTERVAL_MS);
}
END_TEST

START_TEST(each_call_has_its_own_limit)
{
	for (int i = 0; i < 3; i++)
		suspend_for(LIMIT_MS);
	ck_assert_uint_eq(quiet_ms(LIMIT_MS, SAM_STEP_WARN), INTERVAL_MS);
}
END_TEST

START_TEST(supervisor_does_not_spin)
{
	time_ns += INTERVAL_MS * MS_NS - 1;
	suspend_for(1000);
	ck_assert_uint_le(wakes, 101);
}
END_TEST

/* The program closes its replica because of the warning, and must then be replaced. */
START_TEST(warned_process_may_finish_its_snapshot)
{
	ck_assert_uint_eq(quiet_ms(LIMIT_MS, SAM_STEP_WARN), INTERVAL_MS);
	suspend_for(10 * INTERVAL_MS);
	ck_assert(sam_watch_is_obeyed(&watch, time_ns));
	ck_assert_uint_eq(quiet_ms(LIMIT_MS, SAM_STEP_KILL), INTERVAL_MS);
}
END_TEST

START_TEST(doomed_process_is_killed_in_time)
{
	sam_suspension_begin(&suspension, time_ns);
	time_pass(2500);
	sam_watch_doom(&watch, time_ns);
	ck_assert_uint_eq(quiet_ms(LIMIT_MS, SAM_STEP_KILL), INTERVAL_MS);
}
END_TEST

START_TEST(overwritten_page_suspends_nothing)
{
	suspension.limit_ns = UINT64_C(0x4141414141414141);
	ck_assert_uint_eq(quiet_ms(LIMIT_MS, SAM_STEP_WARN), INTERVAL_MS);
}
END_TEST

/* --- supervised processes --- */

#define REAL_INTERVAL_MS	600
#define BUSY_MS			(3 * REAL_INTERVAL_MS)

enum kind { KIND_EVENTS, KIND_CALLBACK_FAILS, KIND_CALLBACK_BLOCKS, KIND_COUNT };

static volatile struct board {
	bool busy, calling, survived, hangs;
} *board;
static enum kind kind;

static void
pause_ms(unsigned int ms)
{
	(void) usleep(1000 * ms);
}

static void
process_setup(void)
{
	char name[32];

	board = mmap(nullptr, sizeof *board, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1,
	    0);
	ck_assert(board != MAP_FAILED);
	(void) snprintf(name, sizeof name, "nobody%d", (int) getpid());
	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", name, 1), 0);
}

/* The first call is still running when the suspension begins. */
static int
health_check(void)
{
	if (!board->calling) {
		board->calling = true;
		pause_ms(REAL_INTERVAL_MS / 2);
	}
	while (kind == KIND_CALLBACK_BLOCKS && board->busy)
		pause_ms(10);
	return board->busy || board->hangs;
}

static void *
suspend_briefly(void *)
{
	corosync_sam_suspend();
	corosync_sam_resume();
	return nullptr;
}

/* The second instance ends the program.  The first one leaves a suspension of a child open. */
static int
program_is_busy(void)
{
	unsigned int instance;
	pthread_t thread;

	corosync_sam_suspend();
	if (sam_initialize(REAL_INTERVAL_MS, SAM_RECOVERY_POLICY_RESTART) != CS_OK
	    || sam_register(&instance) != CS_OK)
		return 90;
	corosync_sam_resume();
	if (instance > 1)
		return 0;
	if (sam_hc_callback_register(kind == KIND_EVENTS ? nullptr : health_check) != CS_OK
	    || sam_start() != CS_OK)
		return 91;
	while (kind != KIND_EVENTS && !board->calling)
		pause_ms(1);
	corosync_sam_suspend();
	board->busy = true;
	if (pthread_create(&thread, nullptr, suspend_briefly, nullptr) != 0
	    || pthread_join(thread, nullptr) != 0)
		return 92;
	pause_ms(BUSY_MS);
	board->busy = false;
	corosync_sam_resume();
	board->survived = board->hangs = true;
	if (fork() == 0) {
		corosync_sam_suspend();
		_exit(0);
	}
	for (;;)
		(void) pause();
}

/* The first instance crashes in a suspension, and the second one hangs. */
static int
program_crashes(void)
{
	unsigned int instance;

	if (sam_initialize(REAL_INTERVAL_MS, SAM_RECOVERY_POLICY_RESTART) != CS_OK
	    || sam_register(&instance) != CS_OK || instance > 2 || sam_start() != CS_OK)
		return 0;
	if (instance == 1) {
		corosync_sam_suspend();
		(void) raise(SIGKILL);
	}
	board->hangs = true;
	for (;;)
		(void) pause();
}

static int
program_stays_suspended(void)
{
	if (sam_initialize(REAL_INTERVAL_MS, SAM_RECOVERY_POLICY_RESTART) != CS_OK
	    || sam_register(nullptr) != CS_OK || sam_start() != CS_OK)
		return 90;
	corosync_sam_suspend();
	board->busy = true;
	for (;;)
		(void) pause();
}

static pid_t
program_start(int (*program)(void))
{
	const pid_t pid = fork();

	ck_assert_int_ge(pid, 0);
	if (pid != 0)
		return pid;
	(void) prctl(PR_SET_PDEATHSIG, SIGKILL);
	(void) signal(SIGTERM, SIG_DFL);	/* libcheck handles it */
	_exit(program());
}

static int
program_wait(pid_t pid)
{
	int status;

	ck_assert_int_eq(waitpid(pid, &status, 0), pid);
	ck_assert(WIFEXITED(status));
	return WEXITSTATUS(status);
}

START_TEST(busy_process_survives_until_it_hangs)
{
	kind = (enum kind) _i;
	ck_assert_int_eq(program_wait(program_start(program_is_busy)), 0);
	ck_assert(board->survived);
}
END_TEST

START_TEST(next_instance_is_not_suspended)
{
	ck_assert_int_eq(program_wait(program_start(program_crashes)), 0);
	ck_assert(board->hangs);
}
END_TEST

START_TEST(suspended_program_can_be_stopped)
{
	const pid_t pid = program_start(program_stays_suspended);

	while (!board->busy)
		pause_ms(1);
	ck_assert_int_eq(kill(pid, SIGTERM), 0);
	ck_assert_int_eq(program_wait(pid), 128 + SIGTERM);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("sam_suspension");
	TCase *times = tcase_create("times"), *processes = tcase_create("processes");
	SRunner *runner;
	int failed;

	tcase_add_checked_fixture(times, clock_setup, nullptr);
	tcase_set_timeout(times, 60);
	tcase_add_loop_test(times, only_other_time_counts, 0, SEED_COUNT);
	tcase_add_test(times, short_suspensions_hide_no_hang);
	tcase_add_test(times, further_calls_do_not_extend_the_limit);
	tcase_add_test(times, each_call_has_its_own_limit);
	tcase_add_test(times, supervisor_does_not_spin);
	tcase_add_test(times, warned_process_may_finish_its_snapshot);
	tcase_add_test(times, doomed_process_is_killed_in_time);
	tcase_add_test(times, overwritten_page_suspends_nothing);
	suite_add_tcase(suite, times);
	tcase_add_checked_fixture(processes, process_setup, nullptr);
	tcase_set_timeout(processes, 60);
	tcase_add_loop_test(processes, busy_process_survives_until_it_hangs, 0, KIND_COUNT);
	tcase_add_test(processes, next_instance_is_not_suspended);
	tcase_add_test(processes, suspended_program_can_be_stopped);
	suite_add_tcase(suite, processes);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
