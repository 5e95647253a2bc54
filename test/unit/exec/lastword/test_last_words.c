/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the program `lastword` with processes in place of daemons, and sockets in place of other
 * nodes.
 */
#include <dirent.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "exec/lastword/last_words_shared.h"
#include "test/support/libcheck.h"
#include "test/unit/exec/net/test_dscp.h"

#define WAIT_MS		5000
#define SILENCE_MS	200
#define NODES		2

static int node[NODES];
static struct net_address address[NODES], local;
/* The clock of a daemon, so that the age of its watcher does not depend on the load.  It is 0 in
 * all other processes, which have the real clock. */
static time_t daemon_seconds;

int __real_clock_gettime(clockid_t clock, struct timespec *now);
int __wrap_clock_gettime(clockid_t clock, struct timespec *now);

int
__wrap_clock_gettime(clockid_t clock, struct timespec *now)
{
	if (daemon_seconds == 0)
		return __real_clock_gettime(clock, now);
	*now = (struct timespec) { .tv_sec = daemon_seconds };
	return 0;
}

static struct net_address
loopback(void)
{
	struct net_address a = { .len = sizeof a.sa.v4 };

	a.sa.v4.sin_family = AF_INET;
	a.sa.v4.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	return a;
}

static void
setup(void)
{
	local = loopback();
	for (int i = 0; i < NODES; i++) {
		address[i] = loopback();
		node[i] = test_dscp_socket(&address[i]);
	}
}

static void
teardown(void)
{
	for (int i = 0; i < NODES; i++)
		(void) close(node[i]);
}

static void
leave(struct last_words *words, const char *text, size_t count)
{
	struct last_words_message *message = last_words_draft(words);

	message->len = strlen(text);
	memcpy(message->frame, text, message->len);
	message->link[0] = (struct last_words_link) { local, { address[0], address[1] }, count };
	last_words_leave(words);
}

/* Starts a process that calls `prepare`, and then waits until it is killed. */
static pid_t
daemon_start(void (*prepare)(struct last_words *words), int closed_fd)
{
	int ready[2];
	char byte;
	pid_t pid;

	ck_assert_int_eq(pipe(ready), 0);
	pid = fork();
	ck_assert_int_ge(pid, 0);
	if (pid == 0) {
		struct last_words *words;

		daemon_seconds = 1;
		if (last_words_new(&words) < 0)
			_exit(1);
		prepare(words);
		if (closed_fd >= 0)
			(void) close(closed_fd);
		(void) !write(ready[1], "", 1);
		for (;;)
			(void) pause();
	}
	(void) close(ready[1]);
	ck_assert_int_eq(read(ready[0], &byte, 1), 1);
	(void) close(ready[0]);
	return pid;
}

static void
daemon_kill(pid_t pid)
{
	int status;

	ck_assert_int_eq(kill(pid, SIGKILL), 0);
	ck_assert_int_eq(waitpid(pid, &status, 0), pid);
	ck_assert(WIFSIGNALED(status));
}

static void
expect_message(int fd, const char *text)
{
	struct pollfd poller = { .fd = fd, .events = POLLIN };
	char got[LAST_WORDS_BYTES_MAX];

	ck_assert_int_eq(poll(&poller, 1, WAIT_MS), 1);
	ck_assert_int_eq(recv(fd, got, sizeof got, 0), (ssize_t) strlen(text));
	ck_assert_int_eq(memcmp(got, text, strlen(text)), 0);
}

static void
expect_silence(int fd)
{
	struct pollfd poller = { .fd = fd, .events = POLLIN };

	ck_assert_int_eq(poll(&poller, 1, SILENCE_MS), 0);
}

static void
leaves_two_messages(struct last_words *words)
{
	leave(words, "the first", NODES);
	leave(words, "the second", NODES);
}

/* The message comes twice, because the network may lose one.  It comes only after the death. */
START_TEST(last_message_goes_to_all_nodes)
{
	pid_t pid = daemon_start(leaves_two_messages, -1);

	expect_silence(node[0]);
	daemon_kill(pid);
	for (int i = 0; i < NODES; i++) {
		expect_message(node[i], "the second");
		expect_message(node[i], "the second");
		expect_silence(node[i]);
	}
}
END_TEST

static void
uses_two_links(struct last_words *words)
{
	struct last_words_message *message = last_words_draft(words);

	message->len = 1;
	message->link[2] = (struct last_words_link) { local, { address[0] }, 1 };
	message->link[7] = (struct last_words_link) { local, { address[1] }, 1 };
	message->dscp[2] = 46;
	message->dscp[7] = 8;
	last_words_leave(words);
}

START_TEST(message_takes_all_links_with_their_marks)
{
	daemon_kill(daemon_start(uses_two_links, -1));
	for (int copy = 0; copy < 2; copy++) {
		ck_assert_int_eq(test_dscp_next(node[0]), 46);
		ck_assert_int_eq(test_dscp_next(node[1]), 8);
	}
}
END_TEST

/* The page of a 0.6.0 daemon, written out here so that it cannot follow the header. */
struct released_page {
	uint32_t format, size;
	int32_t policy, priority;
	pthread_mutex_t alive;
	struct {
		struct {
			struct net_address from, to[128];
			size_t to_count;
		} link[8];
		uint8_t dscp[8], frame[128];
		size_t len;
	} message[2];
	uint32_t current;
};

/* The mutex is free, so the program takes the daemon for dead. */
START_TEST(page_of_a_released_daemon_is_read)
{
	const struct released_page page = { .format = 2, .size = sizeof page, .current = 1,
	    .message[1] = { .link[0] = { local, { address[0], address[1] }, NODES },
	    .frame = "old", .len = 3 } };
	int fd = memfd_create("page", 0), never[2];
	pid_t pid;

	ck_assert_int_eq(write(fd, &page, sizeof page), sizeof page);
	ck_assert_int_eq(pipe(never), 0);
	pid = fork();
	ck_assert_int_ge(pid, 0);
	if (pid == 0) {
		(void) dup2(never[0], LASTWORD_FD_DAEMON);
		(void) dup2(never[0], LASTWORD_FD_BELL);
		(void) dup2(fd, LASTWORD_FD_PAGE);
		(void) execl("./" LASTWORD_NAME, LASTWORD_NAME, LASTWORD_ARGUMENT, nullptr);
		_exit(1);
	}
	expect_message(node[0], "old");
	expect_message(node[1], "old");
	ck_assert_int_eq(waitpid(pid, nullptr, 0), pid);
}
END_TEST

static void
removes_a_node(struct last_words *words)
{
	leave(words, "to two", NODES);
	leave(words, "to one", 1);
}

START_TEST(removed_node_gets_no_message)
{
	daemon_kill(daemon_start(removes_a_node, -1));
	expect_message(node[0], "to one");
	expect_silence(node[1]);
}
END_TEST

static void
calls_silence(struct last_words *words)
{
	leave(words, "never said", NODES);
	last_words_silence(words);
}

static void
calls_free(struct last_words *words)
{
	leave(words, "never said", NODES);
	(void) last_words_free(words);
}

START_TEST(orderly_end_sends_no_message)
{
	daemon_kill(daemon_start(_i == 0 ? calls_silence : calls_free, -1));
	expect_silence(node[0]);
}
END_TEST

/* The watcher must not keep a pipe of the daemon open. */
START_TEST(watcher_keeps_no_descriptor)
{
	struct pollfd poller = { .events = POLLIN };
	int fds[2];
	pid_t pid;

	ck_assert_int_eq(pipe(fds), 0);
	pid = daemon_start(leaves_two_messages, fds[1]);
	(void) close(fds[1]);
	poller.fd = fds[0];
	ck_assert_int_eq(poll(&poller, 1, WAIT_MS), 1);
	ck_assert_int_eq(poller.revents & POLLIN, 0);
	ck_assert_int_ne(poller.revents & POLLHUP, 0);
	daemon_kill(pid);
	(void) close(fds[0]);
}
END_TEST

static const int signals[] = { SIGTERM, SIGINT, SIGHUP, SIGQUIT };
#define SIGNALS		(sizeof signals / sizeof signals[0])

static void
ignores_signals(struct last_words *words)
{
	leave(words, "not yet", NODES);
	for (size_t i = 0; i < SIGNALS; i++)
		(void) signal(signals[i], SIG_IGN);
}

/* The watcher must survive signals to the whole process group, because the daemon may survive
 * them. */
START_TEST(watcher_survives_group_signals)
{
	pid_t pid;

	ck_assert_int_eq(setpgid(0, 0), 0);
	pid = daemon_start(ignores_signals, -1);
	for (size_t i = 0; i < SIGNALS; i++) {
		(void) signal(signals[i], SIG_IGN);	/* this process is in the group, too */
		ck_assert_int_eq(kill(0, signals[i]), 0);
	}
	daemon_kill(pid);
	expect_message(node[0], "not yet");
}
END_TEST

static void
sends_before_its_end(struct last_words *words)
{
	leave(words, "now", NODES);
	last_words_now();
}

static void
sends_after_free(struct last_words *words)
{
	leave(words, "never said", NODES);
	(void) last_words_free(words);
	last_words_now();	/* there is no program any more */
}

/* The daemon sends the message itself when its end may take long, for example to write a core
 * file. */
START_TEST(daemon_sends_its_message_itself)
{
	pid_t pid = daemon_start(sends_before_its_end, -1);

	expect_message(node[1], "now");
	expect_message(node[1], "now");
	daemon_kill(pid);
	expect_silence(node[1]);
	daemon_kill(daemon_start(sends_after_free, -1));
	expect_message(node[0], "now");
	expect_message(node[0], "now");
	expect_silence(node[0]);
}
END_TEST

/* Returns the pid of a child process of any name, or 0 if there is none. */
static pid_t
own_child(void)
{
	DIR *processes = opendir("/proc");
	pid_t child = 0;

	ck_assert_ptr_nonnull(processes);
	for (struct dirent *entry; child == 0 && (entry = readdir(processes)) != nullptr;) {
		char path[300];
		int pid, parent;
		FILE *file;

		(void) snprintf(path, sizeof path, "/proc/%s/stat", entry->d_name);
		file = fopen(path, "r");	/* fails if this is no process or it has ended */
		if (file == nullptr)
			continue;
		if (fscanf(file, "%d (%*[^)]) %*c %d", &pid, &parent) == 2 && parent == getpid())
			child = (pid_t) pid;
		(void) fclose(file);
	}
	(void) closedir(processes);
	return child;
}

static int
kill_and_renew(struct last_words *words)
{
	int r = last_words_renew(words);
	pid_t watcher = own_child();

	if (r != 0 || watcher == 0 || kill(watcher, SIGKILL) < 0)
		return 0;
	for (int i = 0; i < WAIT_MS && r == 0; i++) {
		(void) poll(nullptr, 0, 1);
		r = last_words_renew(words);
	}
	return r;
}

static void
replaces_old_watcher(struct last_words *words)
{
	leave(words, "by the second", NODES);
	daemon_seconds += 3;
	if (kill_and_renew(words) != 1)
		_exit(1);
}

static void
replaces_new_watcher(struct last_words *words)
{
	leave(words, "by the third", NODES);
	if (kill_and_renew(words) != -ECHILD || last_words_renew(words) != 1)
		_exit(1);
}

static void
replaces_reaped_watcher(struct last_words *words)
{
	leave(words, "though reaped by another", NODES);
	daemon_seconds += 3;
	if (kill(own_child(), SIGKILL) < 0 || wait(nullptr) <= 0 || last_words_renew(words) != 1)
		_exit(1);
}

static void
replaces_too_early(struct last_words *words)
{
	leave(words, "by nobody", NODES);
	if (kill_and_renew(words) != -ECHILD)
		_exit(1);
}

static void
continues_after_sending(struct last_words *words)
{
	leave(words, "said", NODES);
	daemon_seconds += 3;
	last_words_now();
	for (int i = 0; i < SILENCE_MS; i++) {
		(void) poll(nullptr, 0, 1);
		if (last_words_renew(words) != 0)
			_exit(1);
	}
}

/* A watcher that was killed is replaced, but not at once if it lived for a short time only.  After
 * the message was sent, it is not replaced. */
START_TEST(killed_watcher_is_replaced)
{
	static const struct {
		void (*prepare)(struct last_words *words);
		const char *text;
	} cases[] = {
		{ replaces_old_watcher, "by the second" },
		{ replaces_new_watcher, "by the third" },
		{ replaces_reaped_watcher, "though reaped by another" },
		{ continues_after_sending, "said" },
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		daemon_kill(daemon_start(cases[i].prepare, -1));
		expect_message(node[0], cases[i].text);
		expect_message(node[0], cases[i].text);
		expect_silence(node[0]);
	}
	daemon_kill(daemon_start(replaces_too_early, -1));
	expect_silence(node[0]);
}
END_TEST

/* The program does not have the name and the arguments of the daemon. */
START_TEST(watcher_has_its_own_name)
{
	struct last_words *words;
	char line[64] = "";
	FILE *file;

	ck_assert_int_eq(last_words_new(&words), 0);
	for (int i = 0; i < WAIT_MS && strcmp(line, "lastword\n") != 0; i++) {
		(void) snprintf(line, sizeof line, "/proc/%ld/comm", (long) own_child());
		file = fopen(line, "r");
		ck_assert_ptr_nonnull(file);
		ck_assert_ptr_nonnull(fgets(line, sizeof line, file));
		(void) fclose(file);
		(void) poll(nullptr, 0, 1);
	}
	ck_assert_str_eq(line, "lastword\n");
	(void) last_words_free(words);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("last words");
	TCase *tcase = tcase_create("last words");
	SRunner *runner;
	int failed;

	tcase_add_checked_fixture(tcase, setup, teardown);
	tcase_set_timeout(tcase, 30);
	tcase_add_test(tcase, last_message_goes_to_all_nodes);
	tcase_add_test(tcase, message_takes_all_links_with_their_marks);
	tcase_add_test(tcase, page_of_a_released_daemon_is_read);
	tcase_add_test(tcase, removed_node_gets_no_message);
	tcase_add_loop_test(tcase, orderly_end_sends_no_message, 0, 2);
	tcase_add_test(tcase, watcher_keeps_no_descriptor);
	tcase_add_test(tcase, watcher_survives_group_signals);
	tcase_add_test(tcase, daemon_sends_its_message_itself);
	tcase_add_test(tcase, killed_watcher_is_replaced);
	tcase_add_test(tcase, watcher_has_its_own_name);
	suite_add_tcase(suite, tcase);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? 0 : 1;
}
