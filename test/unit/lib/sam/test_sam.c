/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libsam without a daemon: real processes that crash, hang, end and fork.  Each test runs a program
 * in a process of its own.  Its instances write what they see on a shared board.
 */
#include <arpa/inet.h>
#include <check.h>
#include <errno.h>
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

#define INSTANCES_MAX	32u
#define MS		UINT64_C(1000000)
/* A healthy instance must get a processor within this time, also on a busy machine. */
#define INTERVAL_MS	1000

static struct board {
	int wrong_line;			/* of the first EXPECT() that failed */
	unsigned int count;		/* instances */
	unsigned int number[INSTANCES_MAX];	/* as sam_register() returned it */
	pid_t pid[INSTANCES_MAX];
	uint64_t begun_ns[INSTANCES_MAX], ended_ns;
	uint64_t checked_ns;		/* before the latest health check */
	pid_t other;			/* a process or a port that the test needs */
	int asked;			/* calls of the callback */
} *board;

#define EXPECT(condition) do { \
		if (!(condition) && board->wrong_line == 0) \
			board->wrong_line = __LINE__; \
	} while (0)

static uint64_t
now_ns(void)
{
	struct timespec now;

	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t) now.tv_sec * UINT64_C(1000000000) + (uint64_t) now.tv_nsec;
}

static void
pause_ms(unsigned int ms)
{
	(void) usleep(1000 * ms);
}

static void
setup(void)
{
	char instance[32];
	void *map = mmap(nullptr, sizeof *board, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS,
	    -1, 0);
	const struct rlimit no_core = { 0, 0 };

	ck_assert_ptr_ne(map, MAP_FAILED);
	board = map;
	(void) snprintf(instance, sizeof instance, "nobody%d", (int) getpid());
	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", instance, 1), 0);
	ck_assert_int_eq(setrlimit(RLIMIT_CORE, &no_core), 0);
}

/* Initialize, register and start.  Returns the place of this instance on the board, from 0. */
static unsigned int
begin(int interval_ms, sam_recovery_policy_t policy)
{
	unsigned int at;

	EXPECT(sam_initialize(interval_ms, policy) == CS_OK);
	EXPECT(sam_register(&at) == CS_OK);
	if (board->count == INSTANCES_MAX)
		_exit(99);
	board->number[board->count] = at;
	board->pid[board->count] = getpid();
	board->begun_ns[board->count] = now_ns();
	at = board->count++;
	EXPECT(sam_start() == CS_OK);
	return at;
}

static void
end(int status)
{
	EXPECT(sam_stop() == CS_OK);
	_exit(status);
}

static pid_t
program_start(void (*program)(void))
{
	pid_t pid = fork();

	ck_assert_int_ge(pid, 0);
	if (pid == 0) {
		(void) signal(SIGTERM, SIG_DFL);	/* libcheck handles it */
		program();
		_exit(98);
	}
	return pid;
}

static int
program_wait(pid_t pid)
{
	int status = 0;

	ck_assert_int_eq(waitpid(pid, &status, 0), pid);
	ck_assert_msg(board->wrong_line == 0, "line %d", board->wrong_line);
	ck_assert_msg(WIFEXITED(status), "signal %d", WTERMSIG(status));
	return WEXITSTATUS(status);
}

static int
run(void (*program)(void))
{
	return program_wait(program_start(program));
}

/* UBSan would stop at a null pointer, and ASan would turn the fault into an exit status. */
static volatile int *volatile nowhere = (int *) 16;

__attribute__((visibility("default"))) const char *__asan_default_options(void);

const char *
__asan_default_options(void)
{
	return "handle_segv=0";
}

/* A fault, and not a signal that somebody sent. */
static void
crash(void)
{
	board->ended_ns = now_ns();
	*nowhere = 1;
}

static void
hang(void)
{
	board->ended_ns = now_ns();
	for (;;)
		(void) pause();
}

/* --- calls in the wrong order --- */

static int
callback_unused(void)
{
	return 0;
}

static void
expect_unusable(void)
{
	size_t size;
	char byte = 0;

	EXPECT(sam_register(nullptr) == CS_ERR_BAD_HANDLE);
	EXPECT(sam_start() == CS_ERR_BAD_HANDLE);
	EXPECT(sam_stop() == CS_ERR_BAD_HANDLE);
	EXPECT(sam_hc_send() == CS_ERR_BAD_HANDLE);
	EXPECT(sam_hc_callback_register(callback_unused) == CS_ERR_BAD_HANDLE);
	EXPECT(sam_warn_signal_set(SIGTERM) == CS_ERR_BAD_HANDLE);
	EXPECT(sam_data_getsize(&size) == CS_ERR_BAD_HANDLE);
	EXPECT(sam_data_restore(&byte, 1) == CS_ERR_BAD_HANDLE);
	EXPECT(sam_data_getsize(nullptr) == CS_ERR_INVALID_PARAM);
	EXPECT(sam_data_restore(nullptr, 1) == CS_ERR_INVALID_PARAM);
	EXPECT(sam_data_store(&byte, 1) == CS_ERR_BAD_HANDLE);
	EXPECT(sam_mark_failed() == CS_ERR_BAD_HANDLE);
	EXPECT(sam_finalize() == CS_ERR_BAD_HANDLE);
}

static void
program_order(void)
{
	static const int wrong[] = { 0, 3, 4, 8, 16, 32 | 1, -1 };

	expect_unusable();
	for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++)
		EXPECT(sam_initialize(0, (sam_recovery_policy_t) wrong[i])
		    == CS_ERR_INVALID_PARAM);
	EXPECT(sam_initialize(-1, SAM_RECOVERY_POLICY_QUIT) == CS_ERR_INVALID_PARAM);
	EXPECT(sam_initialize(0, SAM_RECOVERY_POLICY_QUIT) == CS_OK);
	EXPECT(sam_initialize(0, SAM_RECOVERY_POLICY_QUIT) == CS_ERR_BAD_HANDLE);
	EXPECT(sam_start() == CS_ERR_BAD_HANDLE);
	EXPECT(sam_stop() == CS_ERR_BAD_HANDLE);
	EXPECT(sam_hc_send() == CS_ERR_BAD_HANDLE);
	EXPECT(sam_hc_callback_register(callback_unused) == CS_ERR_BAD_HANDLE);
	EXPECT(sam_mark_failed() == CS_ERR_BAD_HANDLE);
	EXPECT(sam_register(nullptr) == CS_OK);
	EXPECT(sam_register(nullptr) == CS_ERR_BAD_HANDLE);
	EXPECT(sam_initialize(0, SAM_RECOVERY_POLICY_QUIT) == CS_ERR_BAD_HANDLE);
	EXPECT(sam_stop() == CS_ERR_BAD_HANDLE);
	EXPECT(sam_hc_send() == CS_ERR_BAD_HANDLE);
	EXPECT(sam_hc_callback_register(callback_unused) == CS_ERR_INVALID_PARAM);
	EXPECT(sam_warn_signal_set(0) == CS_ERR_INVALID_PARAM);
	EXPECT(sam_warn_signal_set(1000) == CS_ERR_INVALID_PARAM);
	EXPECT(sam_mark_failed() == CS_ERR_INVALID_PARAM);
	EXPECT(sam_start() == CS_OK);
	EXPECT(sam_start() == CS_ERR_BAD_HANDLE);
	EXPECT(sam_hc_callback_register(callback_unused) == CS_ERR_BAD_HANDLE);
	EXPECT(sam_hc_send() == CS_OK);
	EXPECT(sam_stop() == CS_OK);
	EXPECT(sam_stop() == CS_ERR_BAD_HANDLE);
	EXPECT(sam_start() == CS_OK);
	EXPECT(sam_finalize() == CS_OK);
	expect_unusable();
	EXPECT(sam_initialize(0, SAM_RECOVERY_POLICY_QUIT) == CS_ERR_BAD_HANDLE);
	_exit(5);
}

START_TEST(order)
{
	ck_assert_int_eq(run(program_order), 5);
}
END_TEST

static void
program_no_daemon(void)
{
	EXPECT(sam_initialize(0, SAM_RECOVERY_POLICY_QUIT | SAM_RECOVERY_POLICY_CMAP) == CS_OK);
	EXPECT(sam_mark_failed() == CS_ERR_BAD_HANDLE);
	EXPECT(sam_register(nullptr) == CS_OK);
	_exit(6);
}

START_TEST(cmap_starts_before_the_daemon)
{
	ck_assert_int_eq(run(program_no_daemon), 6);
}
END_TEST

/* --- a process that ends --- */

static void
program_crashes(void)
{
	if (begin(0, SAM_RECOVERY_POLICY_RESTART) < 3)
		crash();
	end(7);
}

START_TEST(crash_is_replaced)
{
	ck_assert_int_eq(run(program_crashes), 7);
	ck_assert_uint_eq(board->count, 4);
	for (unsigned int i = 0; i < 4; i++) {
		ck_assert_uint_eq(board->number[i], i + 1);
		ck_assert(i == 0 || board->pid[i] != board->pid[i - 1]);
	}
}
END_TEST

static void
program_exits(void)
{
	if (begin(0, SAM_RECOVERY_POLICY_RESTART) == 0)
		_exit(0);
	end(8);
}

START_TEST(exit_is_replaced)
{
	ck_assert_int_eq(run(program_exits), 8);
	ck_assert_uint_eq(board->count, 2);
}
END_TEST

/* A program that fails at once each time must not take the processor for itself. */
static void
program_fails_often(void)
{
	if (begin(0, SAM_RECOVERY_POLICY_RESTART) < 14)
		_exit(1);
	end(0);
}

START_TEST(restarts_slow_down)
{
	ck_assert_int_eq(run(program_fails_often), 0);
	ck_assert_uint_eq(board->count, 15);
	/* 10 + 20 + 40 + 80 ms after the first ten restarts. */
	ck_assert_uint_ge(board->begun_ns[14] - board->begun_ns[10], 150 * MS);
}
END_TEST

static void
program_quits(void)
{
	(void) begin(0, SAM_RECOVERY_POLICY_QUIT);
	crash();
}

START_TEST(quit_ends_the_supervisor)
{
	ck_assert_int_eq(run(program_quits), 128 + SIGSEGV);
	ck_assert_uint_eq(board->count, 1);
}
END_TEST

static void
program_finalizes(void)
{
	(void) begin(0, SAM_RECOVERY_POLICY_RESTART);
	EXPECT(sam_finalize() == CS_OK);
	crash();
}

START_TEST(no_restart_after_finalize)
{
	ck_assert_int_eq(run(program_finalizes), 128 + SIGSEGV);
	ck_assert_uint_eq(board->count, 1);
}
END_TEST

/* The child keeps all descriptors of the process that crashes. */
static void
program_with_child(void)
{
	if (begin(0, SAM_RECOVERY_POLICY_RESTART) == 0) {
		pid_t child = fork();

		if (child == 0) {
			EXPECT(sam_initialize(0, SAM_RECOVERY_POLICY_QUIT) == CS_ERR_BAD_HANDLE);
			EXPECT(sam_hc_send() == CS_ERR_BAD_HANDLE);
			EXPECT(sam_data_store("x", 1) == CS_ERR_BAD_HANDLE);
			hang();
		}
		board->other = child;
		crash();
	}
	end(9);
}

START_TEST(child_holds_up_nothing)
{
	ck_assert_int_eq(run(program_with_child), 9);
	ck_assert_uint_eq(board->count, 2);
	ck_assert_int_eq(kill(board->other, 0), 0);
	ck_assert_int_eq(kill(board->other, SIGKILL), 0);
}
END_TEST

/* The next instance may start before the kernel has ended the old one. */
static void
program_with_port(void)
{
	struct sockaddr_in address = {
		.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};
	socklen_t len = sizeof address;
	unsigned int at = begin(0, SAM_RECOVERY_POLICY_RESTART);
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	address.sin_port = htons((uint16_t) board->other);
	EXPECT(bind(fd, (const struct sockaddr *) &address, sizeof address) == 0);
	EXPECT(listen(fd, 1) == 0);
	EXPECT(getsockname(fd, (struct sockaddr *) &address, &len) == 0);
	board->other = ntohs(address.sin_port);
	if (at < 8)
		crash();
	end(10);
}

START_TEST(port_is_free_again)
{
	ck_assert_int_eq(run(program_with_port), 10);
}
END_TEST

/* A program that closes what it does not know loses calls, not its supervision. */
static void
program_closes_all(void)
{
	unsigned int at = begin(INTERVAL_MS, SAM_RECOVERY_POLICY_RESTART);

	for (int fd = 3; fd < 100; fd++)
		(void) close(fd);
	EXPECT(sam_hc_send() == CS_OK);
	EXPECT(sam_data_store("x", 1) == CS_ERR_LIBRARY);
	if (at == 0)
		hang();
	if (at == 1)
		crash();
	(void) kill(getppid(), SIGTERM);
	hang();
}

START_TEST(descriptors_may_be_closed)
{
	ck_assert_int_eq(run(program_closes_all), 128 + SIGTERM);
	ck_assert_uint_eq(board->count, 3);
}
END_TEST

/* The sockets are gone before sam_start(), as in a program that becomes a daemon so late. */
static void
program_closes_all_early(void)
{
	unsigned int instance;
	uint64_t asked_ns;

	EXPECT(sam_initialize(1000, SAM_RECOVERY_POLICY_RESTART) == CS_OK);
	EXPECT(sam_register(&instance) == CS_OK);
	board->count++;
	for (int fd = 3; fd < 100; fd++)
		(void) close(fd);
	EXPECT(sam_warn_signal_set(SIGKILL) == CS_OK);
	/* Each answer comes at once, also when the questions follow each other closely. */
	asked_ns = now_ns();
	for (unsigned int i = 0; i < 50; i++) {
		EXPECT(sam_start() == CS_OK);
		EXPECT(sam_stop() == CS_OK);
	}
	EXPECT(now_ns() - asked_ns < 3000 * MS);
	EXPECT(sam_start() == CS_OK);
	if (instance == 1)
		hang();
	if (instance == 2)
		_exit(0);
	end(19);
}

START_TEST(start_and_stop_need_no_descriptor)
{
	ck_assert_int_eq(run(program_closes_all_early), 19);
	ck_assert_uint_eq(board->count, 3);
}
END_TEST

/* --- a process that hangs --- */

static void
program_hangs(void)
{
	if (begin(INTERVAL_MS, SAM_RECOVERY_POLICY_RESTART) == 0) {
		for (unsigned int i = 0; i < 12; i++) {
			pause_ms(INTERVAL_MS / 10);
			board->checked_ns = now_ns();
			EXPECT(sam_hc_send() == CS_OK);
		}
		hang();
	}
	end(11);
}

START_TEST(hang_is_replaced)
{
	ck_assert_int_eq(run(program_hangs), 11);
	ck_assert_uint_eq(board->count, 2);
	ck_assert_uint_ge(board->begun_ns[1] - board->checked_ns, (INTERVAL_MS - 1) * MS);
}
END_TEST

static void
program_is_deaf(void)
{
	if (begin(INTERVAL_MS, SAM_RECOVERY_POLICY_RESTART) == 0) {
		(void) signal(SIGTERM, SIG_IGN);
		hang();
	}
	end(12);
}

START_TEST(deaf_process_is_killed)
{
	ck_assert_int_eq(run(program_is_deaf), 12);
	ck_assert_uint_eq(board->count, 2);
	ck_assert_uint_ge(board->begun_ns[1] - board->begun_ns[0], (2 * INTERVAL_MS - 1) * MS);
}
END_TEST

static volatile sig_atomic_t warned;

static void
on_warning(int number)
{
	warned = number;
}

static void
program_is_late(void)
{
	(void) signal(SIGUSR1, on_warning);
	EXPECT(begin(INTERVAL_MS, SAM_RECOVERY_POLICY_RESTART) == 0);
	EXPECT(sam_warn_signal_set(SIGUSR1) == CS_OK);
	while (warned == 0)
		(void) pause();
	EXPECT(warned == SIGUSR1);
	for (unsigned int i = 0; i < 50; i++) {
		EXPECT(sam_hc_send() == CS_OK);
		pause_ms(INTERVAL_MS / 20);
	}
	end(13);
}

START_TEST(late_process_goes_on)
{
	ck_assert_int_eq(run(program_is_late), 13);
	ck_assert_uint_eq(board->count, 1);
}
END_TEST

/* Many programs leave their loop after any SIGTERM, and then end in good order. */
static void
end_when_warned(void)
{
	while (warned == 0)
		pause_ms(5);
	end(16);
}

static void
program_obeys(void)
{
	(void) signal(SIGTERM, on_warning);
	if (begin(INTERVAL_MS, SAM_RECOVERY_POLICY_RESTART) == 0)
		end_when_warned();
	end(17);
}

START_TEST(warned_process_is_replaced)
{
	ck_assert_int_eq(run(program_obeys), 17);
	ck_assert_uint_eq(board->count, 2);
}
END_TEST

/* --- the callback --- */

static int
callback_fails(void)
{
	return ++board->asked > 3 ? -1 : 0;
}

static void
program_callback(void)
{
	unsigned int instance;

	EXPECT(sam_initialize(INTERVAL_MS, SAM_RECOVERY_POLICY_RESTART) == CS_OK);
	EXPECT(sam_register(&instance) == CS_OK);
	EXPECT(sam_hc_callback_register(callback_fails) == CS_OK);
	if (instance == 1) {
		EXPECT(sam_start() == CS_OK);
		hang();
	}
	EXPECT(board->asked == 4);
	board->asked = -1000000;
	EXPECT(sam_start() == CS_OK);
	pause_ms(INTERVAL_MS * 9 / 4);
	EXPECT(sam_stop() == CS_OK);
	EXPECT(board->asked > -1000000);
	_exit(14);
}

START_TEST(callback_is_asked)
{
	ck_assert_int_eq(run(program_callback), 14);
}
END_TEST

static int
callback_fails_at_once(void)
{
	return -1;
}

static void
program_obeys_its_callback(void)
{
	unsigned int instance;

	(void) signal(SIGTERM, on_warning);
	EXPECT(sam_initialize(2000, SAM_RECOVERY_POLICY_RESTART) == CS_OK);
	EXPECT(sam_register(&instance) == CS_OK);
	if (instance == 2)
		_exit(18);
	EXPECT(sam_hc_callback_register(callback_fails_at_once) == CS_OK);
	EXPECT(sam_start() == CS_OK);
	end_when_warned();
}

START_TEST(process_with_failed_callback_is_replaced)
{
	ck_assert_int_eq(run(program_obeys_its_callback), 18);
}
END_TEST

/* --- data --- */

static void
program_data(void)
{
	static const char large[300000] = { [0] = 'a', [299999] = 'z' };
	static char copy[sizeof large];
	unsigned int instance;
	size_t size = 1;

	EXPECT(sam_initialize(0, SAM_RECOVERY_POLICY_RESTART) == CS_OK);
	EXPECT(sam_data_getsize(&size) == CS_OK && size == 0);
	EXPECT(sam_data_store("first", 6) == CS_OK);
	EXPECT(sam_register(&instance) == CS_OK);
	EXPECT(sam_start() == CS_OK);
	EXPECT(sam_data_getsize(&size) == CS_OK);
	EXPECT(sam_data_getsize(nullptr) == CS_ERR_INVALID_PARAM);
	switch (instance) {
	case 1:
		EXPECT(size == 6);
		EXPECT(sam_data_restore(copy, 5) == CS_ERR_INVALID_PARAM);
		EXPECT(sam_data_restore(nullptr, 6) == CS_ERR_INVALID_PARAM);
		EXPECT(sam_data_restore(copy, 6) == CS_OK && strcmp(copy, "first") == 0);
		EXPECT(sam_data_store(large, sizeof large) == CS_OK);
		EXPECT(sam_data_store(large, SIZE_MAX) == CS_ERR_NO_MEMORY);
		EXPECT(sam_data_store(large, SIZE_MAX / 2) == CS_ERR_NO_MEMORY);
		crash();
		break;
	case 2:
		EXPECT(size == sizeof large);
		EXPECT(sam_data_restore(copy, sizeof copy) == CS_OK);
		EXPECT(memcmp(copy, large, sizeof large) == 0);
		EXPECT(sam_data_store(nullptr, 7) == CS_OK);
		EXPECT(sam_data_getsize(&size) == CS_OK && size == 0);
		crash();
		break;
	default:
		EXPECT(size == 0);
		end(15);
	}
}

static void
program_has_bad_pointers(void)
{
	const size_t page = (size_t) sysconf(_SC_PAGESIZE);
	char text[] = "old text";
	size_t size;
	char *map = mmap(nullptr, 3 * page, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS,
	    -1, 0);

	EXPECT(map != MAP_FAILED);
	EXPECT(mprotect(map + 2 * page, page, PROT_READ) == 0);
	EXPECT(sam_initialize(0, SAM_RECOVERY_POLICY_QUIT) == CS_OK);
	EXPECT(sam_data_restore((void *) 8, 0) == CS_OK);	/* there is no data yet */
	EXPECT(sam_data_store((void *) 8, 5) == CS_ERR_INVALID_PARAM);
	EXPECT(sam_data_store("text", 5) == CS_OK);
	EXPECT(sam_data_getsize((size_t *) 8) == CS_ERR_INVALID_PARAM);
	EXPECT(sam_data_restore((void *) 8, 5) == CS_ERR_INVALID_PARAM);
	EXPECT(sam_data_restore(map + 2 * page - 4, 5) == CS_ERR_INVALID_PARAM);
	EXPECT(sam_data_restore(map + 2 * page - 5, 5) == CS_OK);
	EXPECT(strcmp(map + 2 * page - 5, "text") == 0);
	EXPECT(sam_data_restore(text, sizeof text) == CS_OK);
	EXPECT(strcmp(text, "text") == 0 && strcmp(text + 5, "ext") == 0);
	EXPECT(sam_data_getsize(&size) == CS_OK && size == 5);
	_exit(20);
}

START_TEST(bad_pointers_are_refused)
{
	ck_assert_int_eq(run(program_has_bad_pointers), 20);
}
END_TEST

/* The kernel counts the memory of the data as a file, and sends SIGXFSZ. */
static void
program_has_a_file_limit(void)
{
	static const char large[200000];
	const struct rlimit limit = { 100000, 100000 };
	size_t size;

	EXPECT(setrlimit(RLIMIT_FSIZE, &limit) == 0);
	EXPECT(sam_initialize(0, SAM_RECOVERY_POLICY_QUIT) == CS_OK);
	EXPECT(sam_data_store("text", 5) == CS_OK);
	EXPECT(sam_data_store(large, sizeof large) == CS_ERR_NO_MEMORY);
	EXPECT(sam_data_getsize(&size) == CS_OK && size == 5);
	_exit(21);
}

START_TEST(file_limit_is_an_error)
{
	ck_assert_int_eq(run(program_has_a_file_limit), 21);
}
END_TEST

START_TEST(data_survives)
{
	ck_assert_int_eq(run(program_data), 15);
}
END_TEST

/* --- the supervisor --- */

static void
program_waits(void)
{
	(void) begin(0, SAM_RECOVERY_POLICY_RESTART);
	hang();
}

static void
wait_for_instance(void)
{
	for (unsigned int i = 0; i < 2000 && board->ended_ns == 0; i++)
		pause_ms(5);
	ck_assert_uint_ne(board->ended_ns, 0);
}

START_TEST(signal_ends_the_program)
{
	pid_t pid = program_start(program_waits);

	wait_for_instance();
	ck_assert_int_eq(kill(pid, SIGTERM), 0);
	ck_assert_int_eq(program_wait(pid), 128 + SIGTERM);
	ck_assert_uint_eq(board->count, 1);
}
END_TEST

/* Like a server that opens its port as root and then calls setuid(). */
static void
program_changes_its_user(void)
{
	EXPECT(sam_initialize(0, SAM_RECOVERY_POLICY_RESTART) == CS_OK);
	EXPECT(sam_register(nullptr) == CS_OK);
	board->pid[0] = getpid();
	EXPECT(prctl(PR_SET_PDEATHSIG, 0) == 0);	/* so does the kernel in setuid() */
	EXPECT(sam_start() == CS_OK);
	hang();
}

START_TEST(process_ends_with_its_supervisor)
{
	void (*const program[])(void) = { program_waits, program_changes_its_user };
	pid_t pid;

	ck_assert_int_eq(prctl(PR_SET_CHILD_SUBREAPER, 1), 0);
	pid = program_start(program[_i]);
	wait_for_instance();
	ck_assert_int_eq(kill(pid, SIGKILL), 0);
	ck_assert_int_eq(waitpid(pid, nullptr, 0), pid);
	ck_assert_int_eq(waitpid(board->pid[0], nullptr, 0), board->pid[0]);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("sam");
	TCase *tcase = tcase_create("sam");
	SRunner *runner;
	int failed;

	tcase_add_checked_fixture(tcase, setup, nullptr);
	tcase_set_timeout(tcase, 30);
	tcase_add_test(tcase, order);
	tcase_add_test(tcase, cmap_starts_before_the_daemon);
	tcase_add_test(tcase, crash_is_replaced);
	tcase_add_test(tcase, exit_is_replaced);
	tcase_add_test(tcase, restarts_slow_down);
	tcase_add_test(tcase, quit_ends_the_supervisor);
	tcase_add_test(tcase, no_restart_after_finalize);
	tcase_add_test(tcase, child_holds_up_nothing);
	tcase_add_test(tcase, port_is_free_again);
	tcase_add_test(tcase, descriptors_may_be_closed);
	tcase_add_test(tcase, start_and_stop_need_no_descriptor);
	tcase_add_test(tcase, hang_is_replaced);
	tcase_add_test(tcase, deaf_process_is_killed);
	tcase_add_test(tcase, late_process_goes_on);
	tcase_add_test(tcase, warned_process_is_replaced);
	tcase_add_test(tcase, callback_is_asked);
	tcase_add_test(tcase, process_with_failed_callback_is_replaced);
	tcase_add_test(tcase, data_survives);
	tcase_add_test(tcase, file_limit_is_an_error);
	tcase_add_test(tcase, bad_pointers_are_refused);
	tcase_add_test(tcase, signal_ends_the_program);
	tcase_add_loop_test(tcase, process_ends_with_its_supervisor, 0, 2);
	suite_add_tcase(suite, tcase);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
