/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A replica with a directory in a process that needs long to end, with and without SAM, and the
 * signals of SAM's callback.  No daemon runs.  The test delays the end of the process as its
 * tracer.  With CORE_MIB the process has so much memory instead, and writes a core file.
 */
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/replica.h>
#include <corosync/sam.h>

#include "test/support/libcheck.h"

#define ENDING_MS	1200
#define DIRECTORY_FD	50
#define PATIENCE_MS	60000

static volatile struct board {
	pid_t holder;		/* has the directory */
	int instances;
	int child_status, calls;
	bool may_crash;
} *board;

static char home[PATH_MAX];
static size_t core_bytes;

static void
pause_ms(unsigned int ms)
{
	(void) usleep(1000 * ms);
}

static void
setup(void)
{
	struct rlimit core;

	core_bytes = (size_t) strtoul(getenv("CORE_MIB") ?: "0", nullptr, 10) << 20;
	ck_assert_int_eq(getrlimit(RLIMIT_CORE, &core), 0);
	core.rlim_cur = core_bytes > 0 ? core.rlim_max : 0;
	ck_assert_int_eq(setrlimit(RLIMIT_CORE, &core), 0);
	board = mmap(nullptr, sizeof *board, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1,
	    0);
	ck_assert(board != MAP_FAILED);
	(void) snprintf(home, sizeof home, "%s/sam_replica.XXXXXX", getenv("TMPDIR") ?: "/tmp");
	ck_assert(mkdtemp(home) != nullptr && chdir(home) == 0);
	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", strrchr(home, '.') + 1, 1), 0);
}

static void
teardown(void)
{
	ck_assert_int_eq(system("rm -rf state core*"), 0);
	ck_assert_int_eq(rmdir(home), 0);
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
	return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/* --- the directory --- */

static int
apply(void *context, const void *data, size_t len, void *request)
{
	(void) context, (void) data, (void) len, (void) request;
	return -1;
}

static int
snapshot(void *context, int fd)
{
	return apply(context, &fd, 0, nullptr);
}

static int
restore(void *context, const void *data, size_t len)
{
	return apply(context, data, len, nullptr);
}

/* 0: this process has the directory.  1: another one has it. */
static int
directory_take(void)
{
	static const replica_callbacks_t calls = { apply, snapshot, restore, nullptr, nullptr };
	const struct replica_options options = { .directory = "state" };
	struct replica_status status;
	replica_handle_t handle;

	if (replica_initialize(&handle, "name", &calls, &options, nullptr) != CS_OK
	    || replica_status_get(handle, &status) != CS_OK)
		return 90;
	return status.cause == REPLICA_CAUSE_DISK;
}

static int
program_crashes(void)
{
	char *memory = mmap(nullptr, core_bytes + 1, PROT_READ | PROT_WRITE,
	    MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (memory == MAP_FAILED || directory_take() != 0)
		return 91;
	memset(memory, 1, core_bytes);
	board->holder = getpid();
	for (int i = 0; i < PATIENCE_MS && !board->may_crash; i++)
		pause_ms(1);
	abort();
}

static void
holder_await(void)
{
	for (int i = 0; i < PATIENCE_MS && board->holder == 0; i++)
		pause_ms(1);
	ck_assert_int_ne(board->holder, 0);
}

/* True: the holder stands at the beginning of its end.  Some systems allow no tracer. */
static bool
holder_crash(void)
{
	bool traces;
	int status;

	holder_await();
	traces = core_bytes == 0
	    && ptrace(PTRACE_SEIZE, board->holder, nullptr, (void *) PTRACE_O_TRACEEXIT) == 0;
	board->may_crash = true;
	while (traces && waitpid(board->holder, &status, 0) > 0 && WIFSTOPPED(status)
	    && status >> 16 != PTRACE_EVENT_EXIT)
		(void) ptrace(PTRACE_CONT, board->holder, nullptr,
		    (void *) (long) WSTOPSIG(status));
	return traces;
}

static void
holder_release(void)
{
	ck_assert_int_eq(ptrace(PTRACE_DETACH, board->holder, nullptr, nullptr), 0);
}

static int
program_is_supervised(void)
{
	unsigned int instance;

	if (sam_initialize(0, SAM_RECOVERY_POLICY_RESTART) != CS_OK
	    || sam_register(&instance) != CS_OK || sam_start() != CS_OK)
		return 92;
	board->instances++;
	if (instance == 1)
		return program_crashes();
	return sam_stop() == CS_OK ? directory_take() : 93;
}

/* An instance that waited for the lock would miss its health checks. */
START_TEST(next_instance_follows_the_end)
{
	const pid_t pid = program_start(program_is_supervised);

	if (holder_crash()) {
		pause_ms(ENDING_MS);
		ck_assert_int_eq(board->instances, 1);
		holder_release();
	}
	ck_assert_int_eq(program_wait(pid), 0);
	ck_assert_int_eq(board->instances, 2);
}
END_TEST

START_TEST(start_waits_for_an_ending_holder)
{
	const pid_t first = program_start(program_crashes);
	const bool traces = holder_crash();
	const pid_t second = program_start(directory_take);

	if (traces) {
		pause_ms(ENDING_MS);
		ck_assert_int_eq(waitpid(second, nullptr, WNOHANG), 0);
		holder_release();
	}
	ck_assert_int_eq(program_wait(second), 0);
	ck_assert_int_eq(program_wait(first), 128 + SIGABRT);
}
END_TEST

START_TEST(frozen_holder_keeps_the_directory)
{
	const pid_t first = program_start(program_crashes);

	holder_await();
	ck_assert_int_eq(kill(first, SIGSTOP), 0);
	ck_assert_int_eq(program_wait(program_start(directory_take)), 1);
	ck_assert_int_eq(kill(first, SIGKILL), 0);
	ck_assert_int_eq(program_wait(program_start(directory_take)), 0);
	ck_assert_int_eq(program_wait(first), 128 + SIGKILL);
}
END_TEST

/* Unlike a fault, the breakpoint is not repeated after a handler. */
static int
program_traps(void)
{
	unsigned int instance;

	if (sam_initialize(0, SAM_RECOVERY_POLICY_RESTART) != CS_OK
	    || sam_register(&instance) != CS_OK || sam_start() != CS_OK)
		return 92;
	if (instance > 1)
		return sam_stop() == CS_OK ? 0 : 93;
	(void) dup2(open(".", O_RDONLY | O_DIRECTORY), DIRECTORY_FD);
	board->holder = getpid();
	for (int i = 0; i < PATIENCE_MS && !board->may_crash; i++)
		pause_ms(1);
#ifdef __x86_64__
	__asm__ volatile ("int3");
#else
	(void) raise(SIGTRAP);
#endif
	return ++board->calls;
}

/* Other threads could create files through a descriptor that leads to some directory. */
START_TEST(crashed_instance_can_do_nothing)
{
	const pid_t pid = program_start(program_traps);
	struct stat status;
	char path[64];

	if (holder_crash()) {
		(void) snprintf(path, sizeof path, "/proc/%d/fd/%d", board->holder, DIRECTORY_FD);
		ck_assert(stat(path, &status) != 0 || !S_ISDIR(status.st_mode));
		holder_release();
	}
	ck_assert_int_eq(program_wait(pid), 0);
	ck_assert_int_eq(board->calls, 0);
}
END_TEST

/* --- the callback of SAM --- */

static int
child_terminate(void)
{
	static char name[] = "sleep", seconds[] = "5";
	pid_t child;
	int status;

	if (board->calls == 0
	    && posix_spawnp(&child, name, nullptr, nullptr, (char *[]) { name, seconds, nullptr },
	    environ) == 0 && kill(child, SIGTERM) == 0 && waitpid(child, &status, 0) == child)
		board->child_status = status;
	board->calls++;
	return 0;
}

static void
calls_await(int count)
{
	for (int i = 0; i < PATIENCE_MS && board->calls < count; i++)
		pause_ms(1);
}

/* The program blocks a signal only after sam_start(), and takes it after a further callback. */
static int
program_has_a_callback(void)
{
	unsigned int instance;
	sigset_t set;

	(void) sigemptyset(&set);
	(void) sigaddset(&set, SIGUSR1);
	if (sam_initialize(2000, SAM_RECOVERY_POLICY_QUIT) != CS_OK
	    || sam_register(&instance) != CS_OK
	    || sam_hc_callback_register(child_terminate) != CS_OK || sam_start() != CS_OK)
		return 92;
	calls_await(1);
	pause_ms(700);		/* between two callbacks */
	(void) pthread_sigmask(SIG_BLOCK, &set, nullptr);
	(void) kill(getpid(), SIGUSR1);
	calls_await(2);
	return sigwaitinfo(&set, nullptr) == SIGUSR1 && sam_stop() == CS_OK ? 0 : 93;
}

START_TEST(callback_has_the_signals_of_the_program)
{
	ck_assert_int_eq(program_wait(program_start(program_has_a_callback)), 0);
	ck_assert(WIFSIGNALED(board->child_status));
	ck_assert_int_eq(WTERMSIG(board->child_status), SIGTERM);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("sam_replica");
	TCase *lock = tcase_create("lock"), *signals = tcase_create("signals");
	SRunner *runner;
	int failed;

	tcase_add_checked_fixture(lock, setup, teardown);
	tcase_set_timeout(lock, 90);
	tcase_add_test(lock, next_instance_follows_the_end);
	tcase_add_test(lock, start_waits_for_an_ending_holder);
	tcase_add_test(lock, frozen_holder_keeps_the_directory);
	tcase_add_test(lock, crashed_instance_can_do_nothing);
	suite_add_tcase(suite, lock);
	tcase_add_checked_fixture(signals, setup, teardown);
	tcase_set_timeout(signals, 90);
	tcase_add_test(signals, callback_has_the_signals_of_the_program);
	suite_add_tcase(suite, signals);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
