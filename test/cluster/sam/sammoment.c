/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A supervised program that connects before sam_start(), and exits when it loses the daemon.
 *	usage: sammoment POLICY HABIT [GATE]
 * With GATE, the first instance waits before sam_start() until that file exists.  The habits are:
 *
 *	plain		nothing else
 *	inherits	it connects before sam_register()
 *	exits, aborts	the first instance ends in that way before sam_start()
 *	broken		each instance exits with status 7 before sam_start()
 *	quits		it calls sam_finalize() and exits before sam_start()
 *	stops		it calls sam_stop() when it loses the daemon
 *	finalizes	its handler of SIGTERM calls sam_finalize(), and returns
 *	lingers		after SIGTERM it works for 0.2 s, and then needs the daemon once more
 *	forks		the first instance has a child
 *	late		it connects only after sam_start()
 *	suspends	it has an interval, suspends its health check, and survives SIGTERM
 *	suspends_late	the same, but it suspends only after the warning
 *
 * It prints "WORD PID" with the words instance, gate, started, child, finalized, suspended and
 * served.
 */
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/cpg.h>
#include <corosync/ipc/sam_suspend.h>
#include <corosync/sam.h>

#define LIFE_S		3600
#define GATE_LOOK_US	50000
#define LINGER_US	200000
#define INTERVAL_MS	1000

static const char *habit;
static volatile sig_atomic_t finalized, warned;

static bool
habit_is(const char *name)
{
	return strcmp(habit, name) == 0;
}

static void
say(const char *word)
{
	printf("%s %d\n", word, (int) getpid());
}

static void
on_term(int)
{
	warned = !habit_is("finalizes");
	finalized = !warned && sam_finalize() == CS_OK;
}

static cpg_handle_t
connect_or_exit(void)
{
	cpg_callbacks_t callbacks = { nullptr, nullptr };
	cpg_handle_t handle;

	if (cpg_initialize(&handle, &callbacks) != CS_OK)
		exit(1);
	return handle;
}

static void
first_instance_prepare(const char *gate)
{
	if (gate != nullptr)
		say("gate");
	while (gate != nullptr && access(gate, F_OK) < 0)
		(void) usleep(GATE_LOOK_US);
	if (habit_is("quits"))
		(void) sam_finalize();
	if (habit_is("exits") || habit_is("quits"))
		exit(1);
	if (habit_is("aborts"))
		abort();
	if (habit_is("forks") && fork() == 0) {
		say("child");
		(void) sleep(LIFE_S);
		_exit(0);
	}
}

static void
linger(cpg_handle_t handle)
{
	const struct cpg_name group = { 4, "last" };

	(void) usleep(LINGER_US);
	if (cpg_join(handle, &group) == CS_OK)
		say("served");
	exit(0);
}

[[noreturn]] static void
suspend(void)
{
	while (habit_is("suspends_late") && !warned)
		(void) usleep(GATE_LOOK_US);
	corosync_sam_suspend();
	say("suspended");
	for (;;)
		(void) pause();
}

static void
serve(cpg_handle_t handle)
{
	struct pollfd poller = { .events = POLLIN };

	if (cpg_fd_get(handle, &poller.fd) != CS_OK)
		return;
	while (cpg_dispatch(handle, CS_DISPATCH_ALL) == CS_OK) {
		(void) poll(&poller, 1, 1000);
		if (finalized)
			say("finalized");
		if (warned)
			linger(handle);
	}
}

int
main(int argc, char **argv)
{
	unsigned int instance;
	cpg_handle_t handle = 0;
	bool suspends;

	if (argc < 3 || argc > 4)
		return 2;
	habit = argv[2];
	suspends = habit_is("suspends") || habit_is("suspends_late");
	(void) setvbuf(stdout, nullptr, _IOLBF, 0);
	if (habit_is("inherits"))
		handle = connect_or_exit();
	if (sam_initialize(suspends ? INTERVAL_MS : 0,
	    (sam_recovery_policy_t) strtol(argv[1], nullptr, 10)) != CS_OK
	    || sam_register(&instance) != CS_OK)
		return 2;
	(void) alarm(LIFE_S);
	say("instance");
	if (!habit_is("inherits") && !habit_is("late"))
		handle = connect_or_exit();
	if (!habit_is("late") && cpg_dispatch(handle, CS_DISPATCH_ALL) != CS_OK)
		return 1;
	if (instance == 1)
		first_instance_prepare(argv[3]);
	if (habit_is("broken"))
		return 7;
	if (habit_is("finalizes") || habit_is("lingers") || suspends)
		(void) signal(SIGTERM, on_term);
	if (sam_start() != CS_OK)
		return 2;
	say("started");
	if (suspends)
		suspend();
	while (habit_is("late"))
		(void) pause();
	serve(handle);
	if (habit_is("stops"))
		(void) sam_stop();
	return 1;
}
