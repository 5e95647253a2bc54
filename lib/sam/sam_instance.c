/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A new instance: a copy of the supervisor that waits for its number and then returns from
 * sam_register().  It can be made before it is needed, because copying a large program takes long.
 */
#include "config.h"
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <corosync/util/proc.h>
#include "lib/client/descriptors.h"
#include "lib/client/inherit.h"
#include "lib/sam/sam_private.h"
#include "lib/sam/sam_supervisor.h"

#define SIGNALS_ON	UINT32_C(1)	/* no signal has the number 0 */

static thread_local struct client_heir **heirs_wanted;

struct client_heir **
corosync_client_heirs(void)
{
	return heirs_wanted;
}

/* Block all signals, except those that stop the supervisor together with the process.  It reads the
 * blocked signals of the list from a descriptor. */
int
sam_signals_begin(struct sam_signals *signals)
{
	static const int taken[] = {
		SIGCHLD, SIGCONT, SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGUSR1, SIGUSR2,
	};
	const struct sigaction standard = { .sa_handler = SIG_DFL };
	sigset_t all, some;

	(void) sigemptyset(&some);
	for (size_t i = 0; i < sizeof taken / sizeof taken[0]; i++)
		(void) sigaddset(&some, taken[i]);
	signals->fd = descriptor_lift(signalfd(-1, &some, SFD_CLOEXEC | SFD_NONBLOCK));
	if (signals->fd < 0)
		return -errno;
	(void) sigfillset(&all);
	(void) sigdelset(&all, SIGTSTP);
	(void) sigdelset(&all, SIGTTIN);
	(void) sigdelset(&all, SIGTTOU);
	(void) pthread_sigmask(SIG_SETMASK, &all, &signals->mask);
	/* If the program ignores SIGCHLD, the kernel would keep no exit status. */
	(void) sigaction(SIGCHLD, &standard, &signals->child_action);
	return 0;
}

void
sam_signals_end(const struct sam_signals *signals)
{
	(void) close(signals->fd);
	(void) sigaction(SIGCHLD, &signals->child_action, nullptr);
	(void) pthread_sigmask(SIG_SETMASK, &signals->mask, nullptr);
}

bool
sam_signal_is_ignored(pid_t pid, int number)
{
	static const char label[] = "\nSigIgn:";
	char text[4096];
	const char *mask;

	proc_read(pid, "status", text, sizeof text);
	mask = strstr(text, label);
	return mask != nullptr
	    && (strtoull(mask + sizeof label - 1, nullptr, 16) >> (number - 1) & 1) != 0;
}

/* The process discards its signals until it has set SIGNALS_ON.  Until then it takes those of the
 * supervisor from the page, so it gets each signal once. */
bool
sam_signal_pass(const struct sam *sam, pid_t pid, int number, bool has_it)
{
	const uint32_t before = __atomic_fetch_or(&sam->page->signals, UINT32_C(1) << number,
	    __ATOMIC_SEQ_CST);

	if ((before & SIGNALS_ON) != 0 && !has_it)
		(void) kill(pid, number);
	return (before & SIGNALS_ON) != 0;
}

void
sam_signal_missed(const struct sam *sam, int number)
{
	if (number < SAM_SIGNAL_COUNT)
		(void) __atomic_fetch_or(&sam->page->missed, UINT32_C(1) << number,
		    __ATOMIC_SEQ_CST);
}

/* Discard the pending signals, which were sent to the process group while this process was not yet
 * an instance of the program.  Then take what the supervisor has got for this instance. */
static void
signals_take(const struct sam *sam)
{
	const struct timespec now = { .tv_sec = 0 };
	uint32_t passed;
	sigset_t all;

	(void) sigfillset(&all);
	for (int number; (number = sigtimedwait(&all, nullptr, &now)) > 0;)
		sam_signal_missed(sam, number);
	passed = __atomic_exchange_n(&sam->page->signals, SIGNALS_ON, __ATOMIC_SEQ_CST);
	for (int number = 1; number < SAM_SIGNAL_COUNT; number++)
		if ((passed >> number & 1) != 0)
			(void) kill(sam->pid, number);
}

/* False: the supervisor has ended. */
static bool
number_wait(struct sam *sam, pid_t supervisor, uint32_t *ret_number)
{
	struct sam_message message;
	int unused;

	sam->pid = getpid();
	sam->supervisor = supervisor;
	(void) prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() != supervisor
	    || sam_message_receive(&sam->channel, &message, &unused, /* wait= */ true) != 1)
		return false;
	*ret_number = (uint32_t) message.value;
	return true;
}

int
sam_instance_go(const struct sam_instance *instance, uint32_t number)
{
	const struct sam_message message = { .value = number };

	return sam_message_send(&instance->channel, &message, -1, /* wait= */ false);
}

int
sam_instance_new(struct sam *sam, const struct sam_signals *signals, uint32_t number,
    int present_fd, struct sam_instance *ret_instance, uint32_t *ret_number)
{
	const pid_t supervisor = getpid();
	struct client_heir *heirs = nullptr;
	struct sam_channel channel;
	struct sam_instance instance;
	int r = sam_channel_pair(&instance.channel, &channel);

	if (r < 0)
		return r;
	if (number != 0)
		(void) sam_instance_go(&instance, number);
	heirs_wanted = &heirs;
	instance.pid = fork();
	heirs_wanted = nullptr;
	if (instance.pid == 0) {
		(void) close(instance.channel.fd);
		if (present_fd >= 0)
			(void) close(present_fd);
		sam->channel = channel;
		if (!number_wait(sam, supervisor, ret_number))
			_exit(1);
		for (; heirs != nullptr; heirs = heirs->next)
			heirs->begin();
		signals_take(sam);
		sam_signals_end(signals);
		return 0;
	}
	r = instance.pid < 0 ? -errno : 1;
	(void) close(channel.fd);
	if (r < 0)
		(void) close(instance.channel.fd);
	else
		*ret_instance = instance;
	return r;
}

void
sam_sentinel_begin(struct sam_sentinel *sentinel, const struct sam *sam)
{
	const pid_t supervisor = getpid();
	const pid_t pid = getenv("INVOCATION_ID") != nullptr ? fork() : -1;

	if (pid == 0) {
		sam_sentinel_run(sam->page, supervisor);
		_exit(0);
	}
	sentinel->pid = pid > 0 ? pid : 0;
}
