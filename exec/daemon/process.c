/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <config.h>

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "exec/base/assert.h"
#include "exec/ipc/ipc.h"
#include "exec/lastword/last_words.h"
#include "exec/log/log.h"
#include "exec/daemon/notify.h"
#include "exec/daemon/process.h"
#include "exec/log/recorder.h"
#include "exec/os/memory.h"

#define CRASH_STACK_BYTES	65536u
#define CRASH_SECONDS	1u	/* between the last words and the end of the process */
#define NICE_FIRST	CONFIG_NICE_FIRST

void
process_inherited_mend(void)
{
	struct rlimit files;
	int fd;

	/* If a standard descriptor is closed, the next file that is opened would get its number. */
	do
		fd = open("/dev/null", O_RDWR);
	while (fd >= 0 && fd <= STDERR_FILENO);
	if (fd >= 0)
		(void) close(fd);
	/* A write beyond the limit of a file's size gives an error then. */
	(void) signal(SIGXFSZ, SIG_IGN);
	(void) signal(SIGXCPU, SIG_IGN);
	/* Each client takes a descriptor. */
	if (getrlimit(RLIMIT_NOFILE, &files) == 0 && files.rlim_cur < files.rlim_max) {
		files.rlim_cur = files.rlim_max;
		(void) setrlimit(RLIMIT_NOFILE, &files);
	}
}

/* Wait for the status byte; the daemon's death without one shows as the end of the pipe. */
static enum process_exit
background_wait(int fd)
{
	uint8_t status;
	ssize_t n;

	do
		n = read(fd, &status, sizeof status);
	while (n < 0 && errno == EINTR);
	return n == sizeof status ? (enum process_exit) status : PROCESS_EXIT_FATAL;
}

bool
process_background(int *ret_ready_fd, enum process_exit *ret_exit)
{
	int fds[2], unused;
	pid_t pid;

	*ret_exit = PROCESS_EXIT_FORK;
	/* Whoever waits for the end of a pipe that we inherited would wait for our whole life. */
	(void) close_range(3, ~0u, 0);
	if (pipe2(fds, O_CLOEXEC) < 0)
		return false;
	pid = fork();
	if (pid < 0)
		return false;
	if (pid > 0) {
		(void) close(fds[1]);
		(void) waitpid(pid, &unused, 0);
		*ret_exit = background_wait(fds[0]);
		return false;
	}
	(void) close(fds[0]);
	/* A session of its own, and not its leader: no terminal can become ours. */
	(void) setsid();
	pid = fork();
	if (pid != 0) {
		uint8_t status = PROCESS_EXIT_FORK;

		if (pid < 0)
			(void) !write(fds[1], &status, sizeof status);
		_exit(0);
	}
	(void) !chdir("/");
	*ret_ready_fd = fds[1];
	return true;
}

static void
stdio_to_null(void)
{
	int fd = open("/dev/null", O_RDWR | O_CLOEXEC);

	for (int to = STDIN_FILENO; fd >= 0 && to <= STDERR_FILENO; to++)
		(void) dup2(fd, to);
	if (fd > STDERR_FILENO)
		(void) close(fd);
}

void
process_ready(int *ready_fd)
{
	if (*ready_fd >= 0)
		stdio_to_null();
	process_failed(ready_fd, PROCESS_EXIT_DONE);
}

void
process_failed(int *ready_fd, enum process_exit status)
{
	uint8_t byte = (uint8_t) status;

	if (*ready_fd < 0)
		return;
	(void) !write(*ready_fd, &byte, sizeof byte);
	(void) close(*ready_fd);
	*ready_fd = -1;
}

static void
nice_set(const char *text)
{
	int value;

	if (text[0] == '\0')
		return;
	if (!config_nice_read(text, &value))
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "system.priority: '%s' is not allowed; "
		    "allowed: max, min or a nice value from -20 to 19", text);
	else if (setpriority(PRIO_PROCESS, 0, value) < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "system.priority: The nice value %d could "
		    "not be set: %s", value, strerror(errno));
}

static void
realtime_refused(int error)
{
	if (setpriority(PRIO_PROCESS, 0, NICE_FIRST) == 0)
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "Running with the nice value %d, because "
		    "real-time priority was refused: %s.  A busy machine may delay the daemon.",
		    NICE_FIRST, strerror(error));
	else
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "Running with ordinary priority, because "
		    "real-time priority and the nice value %d were refused: %s.  A busy machine "
		    "may delay the daemon.", NICE_FIRST, strerror(error));
}

static void
realtime_set(const struct config *config)
{
	struct sched_param param = { .sched_priority = sched_get_priority_max(SCHED_RR) };

	if (config->priority[0] != '\0')
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "system.priority has no effect, because "
		    "system.sched_rr is on: the daemon runs with the highest real-time priority.");
	/* Child processes must not inherit this priority. */
	if (sched_setscheduler(0, SCHED_RR | SCHED_RESET_ON_FORK, &param) < 0)
		realtime_refused(errno);
}

static void
memory_lock(void)
{
	/* With a limit, memory must stay unlocked.  Each mapping counts in full against the limit,
	 * even if its pages are locked only when they are used, and each client needs 8 MB.  At the
	 * limit the daemon could map no more memory, which is worse than swapping.  It does not
	 * help to lock only the present mappings, because locked stacks could not grow then. */
	if (!memory_lockable()) {
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "Running without locked memory: its limit "
		    "would be too low for several clients. A machine that swaps may delay the "
		    "daemon. To lock the memory, set LimitMEMLOCK=infinity in the systemd unit, or "
		    "'ulimit -l unlimited'.");
		return;
	}
	if (memory_lock_all() < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "Running without locked memory: %s. "
		    "A machine that swaps may delay the daemon.", strerror(errno));
}

void
process_privilege(const struct config *config, bool plain)
{
	if (plain || !config->sched_rr)
		nice_set(config->priority);
	else
		realtime_set(config);
	memory_lock();
}

static void
signals_ours(sigset_t *set)
{
	static const int signals[] = { SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGUSR2, SIGCHLD };

	(void) sigemptyset(set);
	for (size_t i = 0; i < sizeof signals / sizeof signals[0]; i++)
		(void) sigaddset(set, signals[i]);
}

/* The daemon reads signals from a descriptor.  libqb's signal handling needs memory for each
 * signal, and loses the signal when there is none. */
void
process_signals_block(void)
{
	sigset_t set;

	signals_ours(&set);
	(void) pthread_sigmask(SIG_BLOCK, &set, nullptr);
}

int
process_signals_open(void)
{
	sigset_t set;
	int fd;

	signals_ours(&set);
	fd = signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
	return fd < 0 ? -errno : fd;
}

int
process_signals_next(int fd)
{
	struct signalfd_siginfo info;

	return read(fd, &info, sizeof info) == sizeof info ? (int) info.ssi_signo : 0;
}

static void
crash_late(int signal_number)
{
	_exit(128 + signal_number);
}

/* The alarm does not interrupt the writing of a core file.  The first process of a container
 * ignores a signal that has no handler. */
void
process_end_begin(unsigned int seconds)
{
	last_words_now();
	ipc_hangup_all();
	(void) signal(SIGALRM, getpid() == 1 ? crash_late : SIG_DFL);
	(void) alarm(seconds);
}

/* Restores the default action first, so that the same fault in this function ends the process. */
static void
crash_handler(int signal_number, siginfo_t *info, void *context)
{
	static const char *const names[] = { [SIGSEGV] = "SIGSEGV", [SIGABRT] = "SIGABRT",
	    [SIGBUS] = "SIGBUS", [SIGFPE] = "SIGFPE", [SIGILL] = "SIGILL" };
	static const char watchdog[] = "corosync: systemd's watchdog has expired\n";
	char text[64] = "corosync: killed by ";
	size_t len = strlen(text), name_len = strlen(names[signal_number]);
	static volatile sig_atomic_t passed_on;
	const bool is_main = gettid() == getpid();
	const bool ordered = signal_number == SIGABRT && (passed_on || info->si_pid != getpid());
	bool bitten;

	/* After a stop, any thread may get the signal of a watchdog.  It means the main thread. */
	if (ordered && !is_main && !passed_on) {
		passed_on = true;
		(void) tgkill(getpid(), getpid(), SIGABRT);
		return;
	}
	(void) signal(signal_number, SIG_DFL);
	process_end_begin(CRASH_SECONDS);
	bitten = ordered && is_main && notify_watchdog_bites();
	recorder_crash(signal_number, info, context);
	if (bitten)
		log_crash(watchdog, sizeof watchdog - 1);
	memcpy(text + len, names[signal_number], name_len);
	len += name_len;
	text[len++] = '\n';
	log_crash(text, len);
	/* Another thread must not wait, because the main one would go on after its last words. */
	if (is_main)
		recorder_sync_last();
	(void) raise(signal_number);
	/* The first process of a container ignores such a signal, but it cannot ignore a fault. */
	(void) signal(SIGILL, SIG_DFL);
	__builtin_trap();
}

static void
assert_handler(const char *expression, const char *file, int line)
{
	char text[256];
	int len = snprintf(text, sizeof text, "corosync: assertion failed at %s:%d: %s\n", file,
	    line, expression);

	process_end_begin(CRASH_SECONDS);
	if (len > 0)
		log_crash(text, (size_t) len < sizeof text ? (size_t) len : sizeof text - 1);
	abort();
}

void
process_crash_handlers(void)
{
	static const int signals[] = { SIGSEGV, SIGABRT, SIGBUS, SIGFPE, SIGILL };
	static uint8_t stack[CRASH_STACK_BYTES];
	const stack_t other = { .ss_sp = stack, .ss_size = sizeof stack };
	struct sigaction action = { .sa_sigaction = crash_handler,
	    .sa_flags = SA_NODEFER | SA_SIGINFO | SA_ONSTACK };

	/* The stack of the main thread may be full. */
	(void) sigaltstack(&other, nullptr);

	for (size_t i = 0; i < sizeof signals / sizeof signals[0]; i++)
		(void) sigaction(signals[i], &action, nullptr);
	cs_assert_handler_set(assert_handler);
}
