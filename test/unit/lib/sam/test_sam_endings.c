/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libsam without a daemon: what a user does to a supervised program from a shell, and what the
 * program leaves behind when it ends.  Each instance counts itself on a shared board.
 */
#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <corosync/sam.h>
#include <corosync/util/proc.h>

#include "test/support/libcheck.h"

#define INTERVAL_MS	600
#define TURN_MS		20
#define FILES_MAX	64
#define LINGER_S	8

static struct board {
	int instances;
	int ready;		/* instances that serve */
	int errors;
	int terms;		/* calls of the handler for SIGTERM */
	pid_t pid;		/* of the last instance */
	pid_t server;		/* of the last instance that had a child */
	uint16_t port;
} *board;

static void
pause_ms(unsigned int ms)
{
	(void) usleep(1000 * ms);
}

static void
setup(void)
{
	const struct rlimit no_core = { 0, 0 };
	char name[32];
	void *map = mmap(nullptr, sizeof *board, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS,
	    -1, 0);

	ck_assert_ptr_ne(map, MAP_FAILED);
	board = map;
	(void) snprintf(name, sizeof name, "nobody%d", (int) getpid());
	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", name, 1), 0);
	ck_assert_int_eq(setrlimit(RLIMIT_CORE, &no_core), 0);
}

/* Returns the number of the instance. */
static unsigned int
begin(int interval_ms)
{
	unsigned int instance;

	if (sam_initialize(interval_ms, SAM_RECOVERY_POLICY_RESTART) != CS_OK
	    || sam_register(&instance) != CS_OK)
		_exit(90);
	board->instances++;
	board->pid = getpid();
	if (sam_start() != CS_OK)
		_exit(91);
	return instance;
}

/* Start a program in a process group of its own, as a shell does. */
static pid_t
program_start(void (*program)(void))
{
	pid_t pid = fork();

	ck_assert_int_ge(pid, 0);
	if (pid == 0) {
		(void) setpgid(0, 0);
		(void) prctl(PR_SET_PDEATHSIG, SIGKILL);	/* a failed test leaves nothing */
		(void) signal(SIGTERM, SIG_DFL);	/* libcheck handles it */
		(void) signal(SIGHUP, SIG_DFL);		/* nohup ignores it */
		program();
		_exit(92);
	}
	return pid;
}

static int
program_wait(pid_t pid)
{
	int status;

	ck_assert_int_eq(waitpid(pid, &status, 0), pid);
	ck_assert(WIFEXITED(status));
	return WEXITSTATUS(status);
}

static void
wait_until_ready(void)
{
	for (unsigned int i = 0; i < 2000 && board->ready == 0; i++)
		pause_ms(5);
	ck_assert_int_ne(board->ready, 0);
}

static void
program_serves(void)
{
	(void) begin(INTERVAL_MS);
	for (board->ready++;; pause_ms(TURN_MS))
		(void) sam_hc_send();
}

/* --- signals of the user --- */

/* An interactive shell sends SIGHUP to its jobs when the terminal is closed. */
START_TEST(hangup_of_the_job_ends_it)
{
	pid_t pid = program_start(program_serves);

	wait_until_ready();
	ck_assert_int_eq(kill(-pid, SIGHUP), 0);
	ck_assert_int_eq(program_wait(pid), 128 + SIGHUP);
	ck_assert_int_eq(board->instances, 1);
}
END_TEST

START_TEST(signal_that_is_passed_on_ends_it)
{
	pid_t pid = program_start(program_serves);

	wait_until_ready();
	ck_assert_int_eq(kill(pid, SIGUSR1), 0);
	ck_assert_int_eq(program_wait(pid), 128 + SIGUSR1);
	ck_assert_int_eq(board->instances, 1);
}
END_TEST

/* The supervisor gets this signal while the first instance begins. */
static void
program_is_ended_early(void)
{
	sigset_t end;

	(void) sigemptyset(&end);
	(void) sigaddset(&end, SIGTERM);
	(void) sigprocmask(SIG_BLOCK, &end, nullptr);
	(void) kill(getpid(), SIGTERM);
	(void) begin(0);
	(void) sigprocmask(SIG_UNBLOCK, &end, nullptr);
	pause_ms(5000);
	(void) sam_stop();
	_exit(95);
}

START_TEST(early_signal_ends_it)
{
	for (unsigned int i = 0; i < 100; i++)
		ck_assert_int_eq(program_wait(program_start(program_is_ended_early)),
		    128 + SIGTERM);
	ck_assert_int_eq(board->instances, 100);
}
END_TEST

/* A shell script starts its jobs in the background with SIGINT ignored. */
static void
program_ignores_interrupt(void)
{
	(void) signal(SIGINT, SIG_IGN);
	if (begin(0) == 2)
		_exit(sam_stop() == CS_OK ? 0 : 94);
	for (board->ready++;;)
		(void) pause();
}

START_TEST(ignored_signal_changes_nothing)
{
	pid_t pid = program_start(program_ignores_interrupt);

	wait_until_ready();
	ck_assert_int_eq(kill(pid, SIGINT), 0);
	pause_ms(100);
	ck_assert_int_eq(kill(board->pid, SIGKILL), 0);
	ck_assert_int_eq(program_wait(pid), 0);
	ck_assert_int_eq(board->instances, 2);
}
END_TEST

/* The process could send no health check while its whole job was stopped. */
START_TEST(stopped_job_continues)
{
	pid_t pid = program_start(program_serves);

	wait_until_ready();
	for (unsigned int i = 0; i < 3; i++) {
		ck_assert_int_eq(kill(-pid, SIGSTOP), 0);
		pause_ms(INTERVAL_MS * 4 / 3);
		ck_assert_int_eq(kill(pid, SIGCONT), 0);	/* the supervisor comes first */
		pause_ms(TURN_MS);
		ck_assert_int_eq(kill(-pid, SIGCONT), 0);
		pause_ms(INTERVAL_MS / 4);
	}
	ck_assert_int_eq(kill(pid, SIGTERM), 0);
	ck_assert_int_eq(program_wait(pid), 128 + SIGTERM);
	ck_assert_int_eq(board->instances, 1);
}
END_TEST

static void
on_end(int)
{
	board->errors += sam_data_store("end", 3) != CS_OK;
	board->errors += sam_stop() != CS_OK;
	_exit(0);
}

static void
program_stores(void)
{
	(void) signal(SIGUSR1, on_end);
	(void) begin(0);
	for (board->ready++;;)
		(void) sam_data_store("present", 7);
}

/* The signal probably arrives while the program is in such a function. */
START_TEST(handler_may_call_functions)
{
	for (unsigned int i = 0; i < 5; i++) {
		pid_t pid;

		board->ready = 0;
		pid = program_start(program_stores);
		wait_until_ready();
		pause_ms(3 * i);
		ck_assert_int_eq(kill(pid, SIGUSR1), 0);
		ck_assert_int_eq(program_wait(pid), 0);
	}
	ck_assert_int_eq(board->errors, 0);
}
END_TEST

/* --- what a process holds --- */

/* 0 or the error. */
static int
port_take(void)
{
	struct sockaddr_in address = {
		.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK),
		.sin_port = htons(board->port),
	};
	socklen_t len = sizeof address;
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (fd < 0 || bind(fd, (const struct sockaddr *) &address, sizeof address) < 0
	    || listen(fd, 1) < 0 || getsockname(fd, (struct sockaddr *) &address, &len) < 0)
		return errno;
	board->port = ntohs(address.sin_port);
	return 0;
}

/* The kernel releases the memory of a process before its ports, and needs time for so much. */
static void
memory_use(void)
{
	const size_t size = 64 << 20;
	void *memory = mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS,
	    -1, 0);

	if (memory == MAP_FAILED)
		_exit(93);
	memset(memory, 1, size);
}

/* A process without a free descriptor cannot release its port before it ends. */
static void
program_uses_all_descriptors(void)
{
	const struct rlimit few = { FILES_MAX, FILES_MAX };
	unsigned int instance = begin(0);

	board->errors += port_take() != 0;
	(void) setrlimit(RLIMIT_NOFILE, &few);
	while (open("/dev/null", O_RDONLY) >= 0)
		;
	memory_use();
	if (instance < 5)
		abort();
	(void) sam_stop();
	_exit(0);
}

START_TEST(port_is_free_after_a_crash)
{
	ck_assert_int_eq(program_wait(program_start(program_uses_all_descriptors)), 0);
	ck_assert_int_eq(board->instances, 5);
	ck_assert_int_eq(board->errors, 0);
}
END_TEST

/* Closing the connection would wait, because nobody reads from it.  The supervisor keeps the port
 * open. */
static void
program_has_a_lingering_connection(void)
{
	static const char data[100000];
	const struct linger linger = { .l_onoff = 1, .l_linger = LINGER_S };
	struct sockaddr_in address = {
		.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};
	int fd;

	board->errors += port_take() != 0;
	if (begin(0) == 2)
		_exit(sam_stop() == CS_OK ? 0 : 94);
	address.sin_port = htons(board->port);
	fd = socket(AF_INET, SOCK_STREAM, 0);
	board->errors += connect(fd, (const struct sockaddr *) &address, sizeof address) != 0;
	board->errors += setsockopt(fd, SOL_SOCKET, SO_LINGER, &linger, sizeof linger) != 0;
	while (send(fd, data, sizeof data, MSG_DONTWAIT) > 0)
		;
	abort();
}

START_TEST(connection_holds_up_nothing)
{
	const time_t begun = time(nullptr);

	ck_assert_int_eq(program_wait(program_start(program_has_a_lingering_connection)), 0);
	ck_assert_int_eq(board->errors, 0);
	ck_assert_int_lt(time(nullptr) - begun, LINGER_S);
}
END_TEST

/* The workers of a server hold its port until they end, and they end after the server. */
static void
program_has_workers(void)
{
	unsigned int instance = begin(0);

	board->errors += board->server != 0 && kill(board->server, 0) == 0;
	board->server = getpid();
	if (fork() == 0) {
		(void) prctl(PR_SET_PDEATHSIG, SIGKILL);
		if (getppid() == board->server)
			(void) pause();
		_exit(0);
	}
	memory_use();
	if (instance < 4)
		abort();
	(void) sam_stop();
	_exit(0);
}

START_TEST(server_with_workers_ends_first)
{
	ck_assert_int_eq(program_wait(program_start(program_has_workers)), 0);
	ck_assert_int_eq(board->instances, 4);
	ck_assert_int_eq(board->errors, 0);
}
END_TEST

static void
program_has_a_child_before(void)
{
	const pid_t child = fork();

	if (child == 0) {
		pause_ms(50);
		_exit(0);
	}
	(void) begin(0);
	for (unsigned int i = 0; i < 1000 && kill(child, 0) == 0; i++)
		pause_ms(5);
	board->errors += kill(child, 0) == 0;
	(void) sam_stop();
	_exit(0);
}

START_TEST(earlier_child_leaves_no_zombie)
{
	ck_assert_int_eq(program_wait(program_start(program_has_a_child_before)), 0);
	ck_assert_int_eq(board->errors, 0);
}
END_TEST

/* The library must use none of the numbers 0 to 2, because the program prints there. */
static void
program_without_streams(void)
{
	for (int fd = 0; fd < 3; fd++)
		(void) close(fd);
	(void) begin(0);
	for (int fd = 0; fd < 3; fd++)
		board->errors += write(fd, "text for a stream", 17) >= 0;
	board->errors += sam_data_store("x", 1) != CS_OK;
	board->errors += sam_stop() != CS_OK;
	_exit(0);
}

START_TEST(streams_may_be_closed)
{
	ck_assert_int_eq(program_wait(program_start(program_without_streams)), 0);
	ck_assert_int_eq(board->errors, 0);
}
END_TEST

static int
descriptor_count(void)
{
	int count = 0;

	for (int fd = 0; fd < 100; fd++)
		count += fcntl(fd, F_GETFD) >= 0;
	return count;
}

static void
program_counts_descriptors(void)
{
	unsigned int instance = begin(0);

	if (instance == 1)
		board->ready = descriptor_count();
	board->errors += descriptor_count() != board->ready;
	pause_ms(450);				/* the spare exists now */
	if (instance < 4)
		abort();
	(void) sam_stop();
	_exit(0);
}

START_TEST(instance_inherits_no_channel)
{
	ck_assert_int_eq(program_wait(program_start(program_counts_descriptors)), 0);
	ck_assert_int_eq(board->instances, 4);
	ck_assert_int_eq(board->errors, 0);
}
END_TEST

/* The supervisor and the spare have a copy of each descriptor from before sam_register(). */
static void
program_has_a_port_before(void)
{
	const int error = port_take();

	board->errors += error != 0;
	memory_use();
	(void) begin(0);
	pause_ms(350);				/* the spare exists now */
	if (board->ready++ % 2 == 0)
		(void) sam_data_store("x", 1);	/* it is outdated */
	(void) sam_stop();
	_exit(0);
}

START_TEST(program_can_start_again_at_once)
{
	for (unsigned int i = 0; i < 8; i++)
		ck_assert_int_eq(program_wait(program_start(program_has_a_port_before)), 0);
	ck_assert_int_eq(board->errors, 0);
}
END_TEST

/* --- signals of systemd --- */

static void
on_term(int)
{
	board->terms++;
}

static void
program_in_unit(void)
{
	(void) setenv("INVOCATION_ID", "1", 1);
	(void) signal(SIGTERM, on_term);
	(void) begin(0);
	for (board->ready++;;)
		(void) pause();
}

static void
terms_expect(int count)
{
	for (unsigned int i = 0; i < 2000 && board->terms < count; i++)
		pause_ms(5);
	pause_ms(400);
	ck_assert_int_eq(board->terms, count);
}

static pid_t
sentinel_find(pid_t supervisor)
{
	char text[256], start[64];

	(void) snprintf(start, sizeof start, "(sam-sentinel) S %d ", (int) supervisor);
	for (unsigned int i = 0; i < 200; i++, pause_ms(50)) {
		DIR *list = opendir("/proc");
		pid_t found = 0;

		ck_assert_ptr_nonnull(list);
		for (const struct dirent *entry; (entry = readdir(list)) != nullptr;) {
			const pid_t pid = (pid_t) strtol(entry->d_name, nullptr, 10);

			proc_read(pid, "stat", text, sizeof text);
			found = strstr(text, start) != nullptr ? pid : found;
		}
		(void) closedir(list);
		if (found != 0)
			return found;
	}
	ck_abort_msg("There is no sentinel.");
	abort();
}

/* The test is the parent, so it counts as the service manager. */
START_TEST(manager_signal_arrives_once)
{
	const pid_t pid = program_start(program_in_unit), sentinel = sentinel_find(pid);

	wait_until_ready();
	ck_assert_int_eq(kill(board->pid, SIGTERM), 0);
	terms_expect(1);		/* Two pending signals would count as one. */
	ck_assert_int_eq(kill(sentinel, SIGTERM), 0);
	ck_assert_int_eq(sentinel_find(pid), sentinel);		/* It sleeps again. */
	ck_assert_int_eq(kill(pid, SIGTERM), 0);
	terms_expect(1);
	ck_assert_int_eq(kill(pid, SIGUSR1), 0);
	ck_assert_int_eq(program_wait(pid), 128 + SIGUSR1);
	ck_assert_int_eq(kill(sentinel, 0), -1);
}
END_TEST

START_TEST(manager_signal_to_the_supervisor_is_passed_on)
{
	const pid_t pid = program_start(program_in_unit), sentinel = sentinel_find(pid);

	wait_until_ready();
	ck_assert_int_eq(kill(pid, SIGTERM), 0);
	terms_expect(1);
	ck_assert_int_eq(kill(sentinel, SIGKILL), 0);
	ck_assert_int_eq(kill(pid, SIGTERM), 0);
	terms_expect(2);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("sam_endings");
	TCase *tcase = tcase_create("sam_endings");
	SRunner *runner;
	int failed;

	tcase_add_checked_fixture(tcase, setup, nullptr);
	tcase_set_timeout(tcase, 30);
	tcase_add_test(tcase, hangup_of_the_job_ends_it);
	tcase_add_test(tcase, signal_that_is_passed_on_ends_it);
	tcase_add_test(tcase, early_signal_ends_it);
	tcase_add_test(tcase, ignored_signal_changes_nothing);
	tcase_add_test(tcase, stopped_job_continues);
	tcase_add_test(tcase, handler_may_call_functions);
	tcase_add_test(tcase, port_is_free_after_a_crash);
	tcase_add_test(tcase, connection_holds_up_nothing);
	tcase_add_test(tcase, server_with_workers_ends_first);
	tcase_add_test(tcase, earlier_child_leaves_no_zombie);
	tcase_add_test(tcase, streams_may_be_closed);
	tcase_add_test(tcase, instance_inherits_no_channel);
	tcase_add_test(tcase, program_can_start_again_at_once);
	tcase_add_test(tcase, manager_signal_arrives_once);
	tcase_add_test(tcase, manager_signal_to_the_supervisor_is_passed_on);
	suite_add_tcase(suite, tcase);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
