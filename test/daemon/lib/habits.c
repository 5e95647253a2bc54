/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * usage: habits DIRECTORY SEED RUNS [ACTIVITY [HANDLER [TRIGGER]]]
 *
 * Tests two habits of programs with all client libraries.  Each run forks a program that closes its
 * standard descriptors, connects to every service, and repeats one activity until SIGTERM comes.
 * The runs combine each activity with each signal handler and with both triggers of the signal: a
 * timer, and the points of habits_points.c.  The seed selects the time or the point.
 *
 * This process is a member of the program's groups.  It checks that the program ends, that it
 * leaves, and that its messages arrive whole, in order and once.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "test/daemon/lib/habits.h"

#define PATIENCE_NS	(UINT64_C(30) * CS_TIME_NS_IN_SEC)
#define TIMER_NS_MAX	2000000
#define RETURNS_COUNT	20u		/* signals for a handler that closes nothing */

enum handler {
	CLOSE_AND_EXIT,		/* it leaves the groups, finalizes all handles and calls exit() */
	EXIT_CLOSES,		/* it calls exit(), and a function of atexit() does the rest */
	CLOSE_AND_RETURN,	/* the others must see the program leave while it still runs */
	USE_AND_RETURN,		/* it sends, dispatches, and calls each library */
	HANDLERS
};
enum trigger { TIMER, POINT, TRIGGERS };

static const char *const handler_names[] = { "exit", "atexit", "return", "use" };
static const char *const trigger_names[] = { "timer", "point" };

static struct {
	const struct activity *activity;
	enum handler handler;
	enum trigger trigger;
	unsigned int seed;
	char directory[256];
} run;

struct report *report;
volatile bool handler_runs;
static int output = STDOUT_FILENO;
static timer_t timer;

void
failure(const char *format, ...)
{
	char text[256], line[512];
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(text, sizeof text, format, arguments);
	va_end(arguments);
	(void) snprintf(line, sizeof line, "FAIL: habits DIRECTORY %u 1 %s %s %s: %s\n", run.seed,
	    run.activity->name, handler_names[run.handler], trigger_names[run.trigger], text);
	_exit(write(output, line, strlen(line)) < 0 ? 2 : 1);
}

/* --- the program under test --- */

static long
draw(long limit)
{
	static uint64_t count;
	const uint64_t mixed = (run.seed + (++count << 32) + ((uint64_t) run.handler << 56))
	    * UINT64_C(0x9e3779b97f4a7c15);

	return (long) (((mixed ^ mixed >> 29) * UINT64_C(0xbf58476d1ce4e5b9) >> 33)
	    % (uint64_t) limit);
}

static void
timer_start(void)
{
	const struct itimerspec time = { .it_value.tv_nsec = 1 + draw(TIMER_NS_MAX) };

	(void) timer_settime(timer, 0, &time, nullptr);
}

/* Handlers free memory, if only through exit().  replica_overview(3) does not allow that. */
static void
allocator_use(void)
{
	static void *volatile memory;

	if (run.activity->library == REPLICA)
		return;
	memory = malloc(1);
	free(memory);
}

/* A signal can come between the start of a callback and its first statement.  A dispatch in the
 * handler would then seem to overtake that callback, so only handlers at points dispatch. */
static void
on_signal(int)
{
	const int error = errno;

	handler_runs = true;
	report->interruptions++;
	allocator_use();
	if (run.handler == USE_AND_RETURN)
		handles_use(run.activity, /* dispatches= */ run.trigger == POINT);
	else if (run.handler != EXIT_CLOSES)
		handles_close();
	if (run.handler == CLOSE_AND_EXIT || run.handler == EXIT_CLOSES)
		exit(0);
	if (run.handler == USE_AND_RETURN && run.trigger == TIMER)
		timer_start();
	handler_runs = false;
	errno = error;
}

/* A thread of a library may be about to move a new descriptor. */
static void
standard_descriptors_check(void)
{
	for (int fd = 0, tries = 0; fd <= STDERR_FILENO; fd++)
		while (fcntl(fd, F_GETFD) >= 0) {
			if (++tries == 2000)
				failure("a library has taken the descriptor %d", fd);
			(void) usleep(1000);
		}
}

static void
trigger_start(long point_count)
{
	struct sigevent event = { .sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGTERM };

	event._sigev_un._tid = gettid();
	if (timer_create(CLOCK_MONOTONIC, &event, &timer) != 0)
		failure("there is no timer");
	/* With a sanitizer, an activity may have no points. */
	if (point_count == 0)
		run.trigger = TIMER;
	if (run.trigger == TIMER)
		timer_start();
}

static void
program_run(void)
{
	const unsigned int wanted = run.handler == USE_AND_RETURN ? RETURNS_COUNT : 1;
	long point_count, passed_count;

	output = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	for (int fd = 0; fd <= STDERR_FILENO; fd++)
		(void) close(fd);
	(void) prctl(PR_SET_PDEATHSIG, SIGKILL);
	handles_open(run.activity, run.directory);
	points_begin(POINTS_NONE);
	if (!run.activity->waits)
		run.activity->round();
	point_count = points_end();
	standard_descriptors_check();
	(void) atexit(handles_close);
	(void) signal(SIGTERM, on_signal);
	trigger_start(point_count);
	while (report->interruptions < wanted) {
		if (run.trigger == POINT)
			points_begin(run.handler == USE_AND_RETURN ? POINTS_ALL
			    : draw(point_count));
		run.activity->round();
		passed_count = points_end();
		if (passed_count > 0)
			point_count = passed_count;
	}
	(void) signal(SIGTERM, SIG_IGN);
	if (run.handler == USE_AND_RETURN)
		exit(0);
	report->has_returned = true;
	for (;;)
		(void) pause();
}

/* --- the process that watches it --- */

static cpg_handle_t watchers[HABITS_GROUPS];
static uint32_t received[STREAMS];
static unsigned int left_count;

static void
on_message(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid,
    void *data, size_t len)
{
	(void) handle, (void) group, (void) node, (void) pid;
	message_check(received, data, len);
}

static void
on_members(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members,
    size_t member_count, const struct cpg_address *left, size_t left_now,
    const struct cpg_address *joined, size_t joined_count)
{
	(void) handle, (void) group, (void) members, (void) member_count, (void) left;
	(void) joined, (void) joined_count;
	left_count += (unsigned int) left_now;
}

static void
events_take(void)
{
	struct pollfd fds[HABITS_GROUPS] = { { .events = POLLIN }, { .events = POLLIN } };

	for (int i = 0; i < HABITS_GROUPS; i++)
		(void) cpg_fd_get(watchers[i], &fds[i].fd);
	(void) poll(fds, HABITS_GROUPS, 1);
	for (int i = 0; i < HABITS_GROUPS; i++)
		if (cpg_dispatch(watchers[i], CS_DISPATCH_ALL) != CS_OK)
			failure("the daemon has ended");
}

static void
program_watch(pid_t program)
{
	const uint64_t end_ns = clock_now_ns() + PATIENCE_NS;
	bool has_ended = false;
	int status = 0;

	while (left_count < HABITS_GROUPS || !(has_ended || report->has_returned)) {
		events_take();
		has_ended = has_ended || waitpid(program, &status, WNOHANG) == program;
		if (status != 0)
			failure("the program has ended with the status %#x", status);
		if (clock_now_ns() > end_ns)
			failure("the program %s, and has left %u groups",
			    has_ended || report->has_returned ? "is done" : "hangs", left_count);
	}
	if (!has_ended) {
		(void) kill(program, SIGKILL);
		(void) waitpid(program, nullptr, 0);
	}
}

/* The message of an interrupted call may have been sent although the call never says so. */
static void
streams_check(void)
{
	for (int i = 0; i < STREAMS; i++) {
		const bool may_exceed = i == STREAM_MAIN && run.handler != USE_AND_RETURN;

		if (received[i] < report->sent[i] || received[i] > report->sent[i] + may_exceed)
			failure("%u of %u messages of stream %d have arrived", received[i],
			    report->sent[i], i);
	}
}

static void
run_once(const char *directory)
{
	static unsigned int count;
	pid_t program;

	(void) snprintf(run.directory, sizeof run.directory, "%s/%d.%u", directory, getpid(),
	    count++);
	*report = (struct report) {};
	memset(received, 0, sizeof received);
	left_count = 0;
	program = fork();
	if (program == 0)
		program_run();
	if (program < 0)
		failure("fork() fails");
	program_watch(program);
	streams_check();
	if (report->interruptions == 0)
		failure("no signal has come");
}

static bool
is_selected(char *const *names)
{
	const char *const ours[] = { run.activity->name, handler_names[run.handler],
	    trigger_names[run.trigger] };

	for (size_t i = 0; i < sizeof ours / sizeof ours[0] && names[i] != nullptr; i++)
		if (strcmp(names[i], ours[i]) != 0)
			return false;
	return run.trigger == TIMER || !run.activity->waits;
}

int
main(int argc, char **argv)
{
	unsigned int run_count = 0, interruptions = 0, refusals = 0;
	const long first_seed = argc < 4 ? 0 : strtol(argv[2], nullptr, 10);
	const long repeat_count = argc < 4 ? 0 : strtol(argv[3], nullptr, 10);

	if (repeat_count <= 0)
		return 2;
	run.activity = activities;
	report = mmap(nullptr, sizeof *report, PROT_READ | PROT_WRITE,
	    MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (report == MAP_FAILED)
		failure("there is no memory");
	for (int i = 0; i < HABITS_GROUPS; i++)
		if (cpg_initialize(&watchers[i], &(cpg_callbacks_t) { on_message, on_members })
		    != CS_OK || cpg_join(watchers[i], &groups[i]) != CS_OK)
			failure("the group cannot be joined");
	for (size_t i = 0; i < activity_count * HANDLERS * TRIGGERS; i++) {
		run.activity = &activities[i / TRIGGERS / HANDLERS];
		run.handler = (enum handler) (i / TRIGGERS % HANDLERS);
		run.trigger = (enum trigger) (i % TRIGGERS);
		for (long n = 0; n < repeat_count && is_selected(argv + 4); n++, run_count++) {
			run.seed = (unsigned int) (first_seed + n);
			run_once(argv[1]);
			interruptions += report->interruptions;
			refusals += report->refusals;
		}
	}
	(void) printf("%u runs have ended, with %u signals and %u refused calls\n", run_count,
	    interruptions, refusals);
	return run_count == 0;
}
