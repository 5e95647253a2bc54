/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests whether the daemon locks its memory, and with which priority it runs, for each kind of
 * system limit.  The test replaces the system calls for this.  It also checks what clients see of
 * a crash.
 */
#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "exec/ipc/internal.h"
#include "exec/log/log.h"
#include "exec/daemon/notify.h"
#include "exec/daemon/process.h"
#include "exec/log/recorder.h"
#include "test/support/libcheck.h"

#define MIB	(UINT64_C(1024) * 1024)

static struct {			/* the simulated system */
	struct rlimit limit;
	bool may_raise;		/* CAP_SYS_RESOURCE */
	bool may_lock;		/* CAP_IPC_LOCK, with effect */
	int locked;		/* flags of mlockall(); 0: not locked */
	bool realtime_refused, nice_refused;
	int policy, realtime, nice;
	char said[512];		/* last line of the log */
	int said_count;
} machine;

/* --- simulated system calls ---------------------------------------------------------------- */

int
setrlimit(__rlimit_resource_t resource, const struct rlimit *limit)
{
	ck_assert_int_eq((int) resource, RLIMIT_MEMLOCK);
	if (limit->rlim_max > machine.limit.rlim_max && !machine.may_raise) {
		errno = EPERM;
		return -1;
	}
	machine.limit = *limit;
	return 0;
}

int
getrlimit(__rlimit_resource_t resource, struct rlimit *limit)
{
	ck_assert_int_eq((int) resource, RLIMIT_MEMLOCK);
	*limit = machine.limit;
	return 0;
}

int
mlock(const void *, size_t len)
{
	if (machine.may_lock || machine.limit.rlim_cur >= len)
		return 0;
	errno = machine.limit.rlim_cur == 0 ? EPERM : ENOMEM;
	return -1;
}

int
munlock(const void *, size_t)
{
	return 0;
}

int
mlockall(int flags)
{
	machine.locked = flags;
	return 0;
}

int
sched_setscheduler(pid_t pid, int policy, const struct sched_param *param)
{
	ck_assert_int_eq(pid, 0);
	if (machine.realtime_refused) {
		errno = EPERM;
		return -1;
	}
	machine.policy = policy & ~SCHED_RESET_ON_FORK;
	machine.realtime = param->sched_priority;
	return 0;
}

int
setpriority(__priority_which_t which, id_t who, int value)
{
	ck_assert(which == PRIO_PROCESS && who == 0);
	if (machine.nice_refused) {
		errno = EACCES;
		return -1;
	}
	machine.nice = value;
	return 0;
}

void
log_write(unsigned int subsys, int priority, const char *function, const char *file, int line,
    const char *format, ...)
{
	va_list arguments;

	(void) subsys, (void) priority, (void) function, (void) file, (void) line;
	va_start(arguments, format);
	(void) vsnprintf(machine.said, sizeof machine.said, format, arguments);
	va_end(arguments);
	machine.said_count++;
}

void
log_crash(const char *, size_t)
{
}

bool
notify_watchdog_bites(void)
{
	return false;
}

void
recorder_sync_last(void)
{
}

/* --- tests --------------------------------------------------------------------------------- */

static void
start(rlim_t soft, rlim_t hard, bool may_raise, bool may_lock)
{
	static struct config config;

	memset(&machine, 0, sizeof machine);
	machine.limit = (struct rlimit) { .rlim_cur = soft, .rlim_max = hard };
	machine.may_raise = may_raise;
	machine.may_lock = may_lock;
	process_privilege(&config, true);
}

START_TEST(locked_without_a_limit)
{
	start(RLIM_INFINITY, RLIM_INFINITY, false, false);
	ck_assert_int_eq(machine.locked, MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT);
	start(8 * MIB, RLIM_INFINITY, false, false);
	ck_assert_int_ne(machine.locked, 0);
	ck_assert_uint_eq(machine.limit.rlim_cur, RLIM_INFINITY);
	start(8 * MIB, 8 * MIB, true, false);
	ck_assert_int_ne(machine.locked, 0);
	ck_assert_uint_eq(machine.limit.rlim_cur, RLIM_INFINITY);
	ck_assert_str_eq(machine.said, "");
}
END_TEST

START_TEST(locked_where_the_limit_does_not_count)
{
	start(8 * MIB, 16 * MIB, false, true);
	ck_assert_int_ne(machine.locked, 0);
	ck_assert_uint_eq(machine.limit.rlim_cur, 8 * MIB);
	ck_assert_uint_eq(machine.limit.rlim_max, 16 * MIB);
}
END_TEST

/* With enough clients the daemon would reach any limit, so it does not lock its memory. */
START_TEST(not_locked_up_to_a_limit)
{
	static const rlim_t limits[] = { 0, 8 * MIB, 256 * MIB, 8192 * MIB };

	for (size_t i = 0; i < sizeof limits / sizeof limits[0]; i++) {
		start(limits[i], limits[i], false, false);
		ck_assert_int_eq(machine.locked, 0);
		ck_assert_uint_eq(machine.limit.rlim_cur, limits[i]);
		ck_assert_ptr_nonnull(strstr(machine.said, "LimitMEMLOCK=infinity"));
	}
}
END_TEST

/* Simulates a machine without a limit for locked memory, so that the log line is about the
 * priority. */
static void
schedule(bool realtime_refused, bool nice_refused, bool sched_rr, const char *priority)
{
	static struct config config;

	memset(&machine, 0, sizeof machine);
	machine.may_raise = true;
	machine.realtime_refused = realtime_refused;
	machine.nice_refused = nice_refused;
	config.sched_rr = sched_rr;
	(void) snprintf(config.priority, sizeof config.priority, "%s", priority);
	process_privilege(&config, false);
}

START_TEST(realtime_or_the_first_nice_value)
{
	schedule(false, false, true, "");
	ck_assert_int_eq(machine.policy, SCHED_RR);
	ck_assert_int_eq(machine.realtime, sched_get_priority_max(SCHED_RR));
	ck_assert_int_eq(machine.said_count, 0);
	schedule(true, false, true, "");
	ck_assert_int_eq(machine.policy, SCHED_OTHER);
	ck_assert_int_eq(machine.nice, -20);
	ck_assert_int_eq(machine.said_count, 1);
	ck_assert_ptr_nonnull(strstr(machine.said, "nice value -20, because real-time"));
	schedule(true, true, true, "");
	ck_assert_int_eq(machine.nice, 0);
	ck_assert_int_eq(machine.said_count, 1);
	ck_assert_ptr_nonnull(strstr(machine.said, "ordinary priority"));
}
END_TEST

START_TEST(priority_is_a_nice_value)
{
	static const struct { const char *text; int nice, said; } cases[] = {
		{ "", 0, 0 }, { "max", -20, 0 }, { "min", 19, 0 }, { "-20", -20, 0 },
		{ "19", 19, 0 }, { "0", 0, 0 }, { "-100", -20, 0 }, { "99", 19, 0 },
		{ "high", 0, 1 }, { "5x", 0, 1 },
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		schedule(false, false, false, cases[i].text);
		ck_assert_int_eq(machine.policy, SCHED_OTHER);
		ck_assert_int_eq(machine.nice, cases[i].nice);
		ck_assert_int_eq(machine.said_count, cases[i].said);
	}
}
END_TEST

/* The test keeps the daemon's ends open, as the kernel does while it writes a core file. */
START_TEST(crash_hangs_up_on_clients)
{
	int client[2], other[2];
	pid_t pid;
	char byte;

	ck_assert_int_eq(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, client), 0);
	ck_assert_int_eq(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, other), 0);
	pid = fork();
	if (pid == 0) {
		(void) prctl(PR_SET_DUMPABLE, 0);
		process_crash_handlers();
		ipc_hangup_note(client[0], true);
		ipc_hangup_note(other[0], true);
		ipc_hangup_note(other[0], false);
		(void) raise(SIGABRT);
		_exit(0);
	}
	ck_assert_int_eq(waitpid(pid, nullptr, 0), pid);
	ck_assert_int_eq(read(client[1], &byte, 1), 0);
	ck_assert_int_eq(read(other[1], &byte, 1), -1);
}
END_TEST

int
main(void)
{
	TCase *tc = tcase_create("limits");
	Suite *suite = suite_create("process");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_test(tc, locked_without_a_limit);
	tcase_add_test(tc, locked_where_the_limit_does_not_count);
	tcase_add_test(tc, not_locked_up_to_a_limit);
	tcase_add_test(tc, realtime_or_the_first_nice_value);
	tcase_add_test(tc, priority_is_a_nice_value);
	tcase_add_test(tc, crash_hangs_up_on_clients);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}
