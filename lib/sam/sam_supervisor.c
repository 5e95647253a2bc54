/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The supervisor: one loop that waits for the end of the present instance, its messages, signals,
 * the daemon and the next deadline.  It runs none of the program's code, because each instance
 * begins with a copy of its memory.
 */
#include "config.h"
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/sam/sam_private.h"
#include "lib/sam/sam_supervisor.h"

/* A spare is made when the instance is this old, and has not stored data since. */
#define SPARE_NS	UINT64_C(300000000)
#define FORK_AGAIN_NS	UINT64_C(100000000)

/* --- failures --- */

static void
failure_set(struct supervisor *s, const char *why)
{
	(void) snprintf(s->failure, sizeof s->failure, "%s", why);
}

static void
failure_of_status(struct supervisor *s)
{
	if (WIFSIGNALED(s->status))
		(void) snprintf(s->failure, sizeof s->failure, "signal %d (%s)",
		    WTERMSIG(s->status), strsignal(WTERMSIG(s->status)));
	else
		(void) snprintf(s->failure, sizeof s->failure, "exit status %d",
		    WEXITSTATUS(s->status));
}

/* --- the end of an instance --- */

/* End a spare or the sentinel, and wait for it. */
static void
spare_end(pid_t pid)
{
	if (pid == 0)
		return;
	(void) kill(pid, SIGKILL);
	(void) waitpid(pid, nullptr, 0);
}

/* exit() would run the program's functions, and print what it has buffered. */
[[noreturn]] static void
leave(struct supervisor *s, bool failed)
{
	sam_report_end(s, failed);
	/* The spares hold the files and ports that the program had when it registered, and the user
	 * may start the program again at once. */
	spare_end(s->spare.pid);
	spare_end(s->dropped_pid);
	spare_end(s->sentinel.pid);
	sam_report_wait(s);
	_exit(s->marked ? 0	/* A service manager must not restart the program either. */
	    : WIFEXITED(s->status) ? WEXITSTATUS(s->status) : 128 + WTERMSIG(s->status));
}

static bool
is_replaced(const struct supervisor *s)
{
	return s->checked && !s->marked && !s->ending
	    && (s->sam->policy & SAM_RECOVERY_POLICY_RESTART) != 0;
}

/* An instance that connects before sam_start() cannot help failing during an outage. */
static bool
may_be_excused(const struct supervisor *s)
{
	const uint32_t policy = s->sam->policy & ~(uint32_t) SAM_RECOVERY_POLICY_CMAP;

	return policy == SAM_RECOVERY_POLICY_QUORUM_RESTART && s->preparing && !s->marked
	    && !s->ending;
}

static void
instance_ended(struct supervisor *s)
{
	const uint64_t now_ns = clock_now_ns();

	/* Without SAM, this signal would have ended the program. */
	if (WIFSIGNALED(s->status) && sigismember(&s->received, WTERMSIG(s->status)) == 1)
		s->ending = true;
	if (s->failure[0] == '\0' || s->state != SAM_STATE_FAILED)
		failure_of_status(s);
	s->now.pid = 0;
	if (s->now.channel.fd >= 0)
		(void) close(s->now.channel.fd);
	if (may_be_excused(s)) {
		/* The instance may have noticed the outage first, so ask the daemon again. */
		s->hold = SAM_HOLD_ANSWER;
		s->next_ns = SAM_NEVER;
		sam_report(s);
		return;
	}
	if (!s->marked && (!s->checked || s->ending))
		leave(s, /* failed= */ false);
	s->state = SAM_STATE_FAILED;
	sam_report(s);
	if (!is_replaced(s))
		leave(s, /* failed= */ true);
	s->next_ns = now_ns + sam_restart_delay(&s->quick_count, now_ns - s->begun_ns);
}

/* Remember a process that ends and must be reaped.  False: too many processes are ending. */
static bool
gone_add(struct supervisor *s, pid_t pid)
{
	for (size_t i = 0; i < GONE_MAX; i++)
		if (s->gone[i] == 0) {
			s->gone[i] = pid;
			return true;
		}
	return false;
}

/* End the spare, because its copy of the data or of the warning signal is outdated. */
static void
spare_drop(struct supervisor *s)
{
	s->spare_ns = clock_now_ns() + SPARE_NS;
	if (s->spare.pid == 0)
		return;
	(void) close(s->spare.channel.fd);	/* so it ends */
	spare_end(s->dropped_pid);		/* it had SPARE_NS to end, so this does not wait */
	s->dropped_pid = s->spare.pid;
	s->spare.pid = 0;
}

/* --- warnings --- */

static void
warn(struct supervisor *s, const char *why)
{
	failure_set(s, why);
	sam_report_state(s, SAM_STATE_FAILED);
	if (kill(s->now.pid, s->sam->warn_signal) < 0)
		(void) kill(s->now.pid, SIGKILL);
}

static bool
quorum_lacks(const struct supervisor *s)
{
	return s->daemon.needed && !sam_daemon_confirms_quorum(&s->daemon);
}

static void
health_look(struct supervisor *s, uint64_t checked_ns, uint64_t now_ns)
{
	const uint64_t suspended_ns = sam_suspension_take(&s->sam->page->suspension, now_ns);

	if (s->now.pid == 0 || s->watch.since_ns == 0 || s->marked)
		return;
	switch (sam_watch_step(&s->watch, checked_ns, quorum_lacks(s) ? 0 : suspended_ns, now_ns)) {
	case SAM_STEP_WARN:
		warn(s, "no health check");
		break;
	case SAM_STEP_KILL:
		(void) kill(s->now.pid, SIGKILL);
		break;
	case SAM_STEP_NONE:
		if (s->state == SAM_STATE_FAILED && s->watch.warned_ns == 0)
			sam_report_state(s, SAM_STATE_RUNNING);	/* it was only late */
		else
			sam_report_check(s, now_ns);
		break;
	}
}

/* --- quorum --- */

static void
quorum_look(struct supervisor *s)
{
	const uint32_t quorate = sam_daemon_confirms_quorum(&s->daemon);
	uint32_t *word = &s->sam->page->quorate;

	if (__atomic_exchange_n(word, quorate, __ATOMIC_SEQ_CST) != quorate && quorate != 0)
		sam_word_wake(word);
	if (s->now.pid != 0 && s->state == SAM_STATE_RUNNING && quorum_lacks(s)) {
		sam_watch_doom(&s->watch, clock_now_ns());
		warn(s, sam_daemon_outage_text(&s->daemon));
	}
}

/* Each further attempt needs another outage, so a program that fails by itself ends. */
static void
hold_look(struct supervisor *s)
{
	if (s->hold == SAM_HOLD_ANSWER && s->daemon.outage_seen) {
		s->hold = SAM_HOLD_QUORUM;
		sam_report_state(s, SAM_STATE_FAILED);
		sam_report_state(s, SAM_STATE_WAITING);
	}
	if (s->hold == SAM_HOLD_ANSWER && sam_daemon_has_answered(&s->daemon))
		leave(s, /* failed= */ false);
	if (s->hold == SAM_HOLD_QUORUM && !s->daemon.outage) {
		s->hold = SAM_HOLD_NONE;
		s->next_ns = 0;
	}
}

/* --- messages of the process --- */

static cs_error_t
start(struct supervisor *s)
{
	s->preparing = false;
	s->checked = true;
	if (s->watch.doomed)			/* it is killed while it waits */
		return CS_ERR_TRY_AGAIN;
	if (quorum_lacks(s)) {
		sam_report_state(s, SAM_STATE_WAITING);
		/* A handler of the program has got the signal, and the program wants to end. */
		return s->ending ? CS_ERR_INTERRUPT : CS_ERR_TRY_AGAIN;
	}
	sam_watch_begin(&s->watch, s->sam->interval_ms, clock_now_ns());
	sam_report_state(s, SAM_STATE_RUNNING);
	return CS_OK;
}

/* A process that ends in good order because of a warning is replaced like one that crashes. */
static void
stop(struct supervisor *s)
{
	s->checked = sam_watch_is_obeyed(&s->watch, clock_now_ns());
	if (!s->watch.doomed)			/* that one must still end in time */
		sam_watch_end(&s->watch);
	sam_report_state(s, s->checked ? SAM_STATE_FAILED : SAM_STATE_STOPPED);
}

/* Programs call sam_finalize() in their handler of SIGTERM, which is also the usual warning. */
static void
finalize(struct supervisor *s)
{
	if (s->daemon.needed && s->watch.doomed)
		return;
	s->preparing = s->checked = false;
	sam_watch_end(&s->watch);
	sam_report_state(s, SAM_STATE_STOPPED);
	sam_report_end(s, /* failed= */ false);
}

static cs_error_t
answer(struct supervisor *s, const struct sam_message *message, int fd)
{
	switch ((enum sam_ask) message->what) {
	case SAM_ASK_START:
		return start(s);
	case SAM_ASK_STOP:
		stop(s);
		return CS_OK;
	case SAM_ASK_FINALIZE:
		finalize(s);
		return CS_OK;
	case SAM_ASK_SIGNAL:
		spare_drop(s);
		s->sam->warn_signal = (int) message->value;
		return CS_OK;
	case SAM_ASK_DATA:
		spare_drop(s);
		return sam_data_take(&s->sam->data, fd, (size_t) message->value) < 0
		    ? CS_ERR_NO_MEMORY : CS_OK;
	case SAM_ASK_FAIL:
		s->marked = true;
		failure_set(s, "marked as failed");
		sam_report_state(s, SAM_STATE_FAILED);
		(void) kill(s->now.pid, SIGKILL);
		return CS_OK;
	case SAM_TELL_UNWELL:
	case SAM_TELL_CRASH:
	case SAM_TELL_CHECK:
	case SAM_TELL_ENDING:
		break;
	}
	return CS_ERR_NOT_SUPPORTED;
}

/* If the process has released its files and ports, the next instance starts while it is ending.  It
 * is watched no longer in either case, because SIGKILL would cut its core file short. */
static void
crash(struct supervisor *s, int number, bool released)
{
	if (!is_replaced(s) || !gone_add(s, s->now.pid))
		return;
	s->holder_pid = released ? 0 : s->now.pid;
	s->status = number & 0x7f;
	instance_ended(s);
}

static void
messages_read(struct supervisor *s)
{
	struct sam_message message;
	int fd = -1, r = 0;

	while (s->now.pid != 0
	    && (r = sam_message_receive(&s->now.channel, &message, &fd, /* wait= */ false)) == 1) {
		if (message.what == SAM_TELL_CRASH || message.what == SAM_TELL_ENDING) {
			crash(s, (int) message.value, message.what == SAM_TELL_CRASH);
		} else if (message.what == SAM_TELL_UNWELL) {
			if (s->state == SAM_STATE_RUNNING) {
				sam_watch_doom(&s->watch, clock_now_ns());
				warn(s, "its callback reported a failure");
			}
		} else if (message.what != SAM_TELL_CHECK) {
			message.what = answer(s, &message, fd);
			(void) sam_message_send(&s->now.channel, &message, -1, /* wait= */ false);
		}
		if (fd >= 0)
			(void) close(fd);
	}
	/* A program may close the descriptor.  Its health checks and its end still count. */
	if (s->now.pid != 0 && r == 0 && s->now.channel.fd >= 0) {
		(void) close(s->now.channel.fd);
		s->now.channel.fd = -1;
	}
}

/* A process that has closed its socket asks in this way, and sends SIGCONT to the supervisor. */
static void
page_read(struct supervisor *s)
{
	struct sam_message message;

	if (s->now.pid != 0 && sam_page_ask(s->sam->page, &message))
		sam_page_answer(s->sam->page, answer(s, &message, -1));
}

/* --- signals --- */

static bool
is_known_child(const struct supervisor *s, pid_t pid)
{
	for (size_t i = 0; i < GONE_MAX; i++)
		if (s->gone[i] == pid)
			return true;
	return pid == s->now.pid || pid == s->spare.pid || pid == s->dropped_pid
	    || pid == s->sentinel.pid;
}

/* The supervisor also is the parent of the children that the program had before sam_register(), and
 * as the first process of a container, of all orphans. */
static void
others_reap(const struct supervisor *s)
{
	siginfo_t info = { .si_pid = 0 };

	while (waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid != 0
	    && !is_known_child(s, info.si_pid)) {
		(void) waitpid(info.si_pid, nullptr, WNOHANG);
		info.si_pid = 0;
	}
}

static void
children_look(struct supervisor *s)
{
	int status;

	for (size_t i = 0; i < GONE_MAX; i++)
		if (s->gone[i] != 0 && waitpid(s->gone[i], nullptr, WNOHANG) != 0)
			s->gone[i] = 0;
	if (s->holder_pid != 0 && !is_known_child(s, s->holder_pid))
		s->holder_pid = 0;
	if (s->dropped_pid != 0 && waitpid(s->dropped_pid, nullptr, WNOHANG) != 0)
		s->dropped_pid = 0;
	if (s->spare.pid != 0 && waitpid(s->spare.pid, nullptr, WNOHANG) != 0) {
		(void) close(s->spare.channel.fd);
		s->spare.pid = 0;
	}
	if (s->sentinel.pid != 0 && waitpid(s->sentinel.pid, nullptr, WNOHANG) != 0)
		s->sentinel.pid = 0;
	others_reap(s);
	if (s->now.pid == 0 || waitpid(s->now.pid, &status, WNOHANG) != s->now.pid)
		return;
	messages_read(s);		/* its last message counts, for example sam_stop() */
	s->holder_pid = 0;
	if (s->now.pid == 0)
		return;
	s->status = status;
	instance_ended(s);
}

/* Does this signal ask for the end of the program? */
static bool
is_request_to_end(const struct supervisor *s, int number, bool from_kernel)
{
	if (number != SIGTERM && number != SIGINT && number != SIGQUIT
	    && (number != SIGHUP || !from_kernel))
		return false;
	/* Without an instance, the supervisor shows what the next one will ignore. */
	return !sam_signal_is_ignored(s->now.pid != 0 ? s->now.pid : getpid(), number);
}

/* A supervisor that waits for the daemon ends like an instance that waits in sam_start(). */
static void
end_request(struct supervisor *s, int number)
{
	s->ending = true;
	if (s->hold != SAM_HOLD_NONE)
		s->status = number & 0x7f;
}

/* For its user, the supervisor is the program, so it passes signals on.  Those that come from the
 * terminal have also reached the process. */
static void
signals_read(struct supervisor *s)
{
	struct signalfd_siginfo info;

	while (read(s->signals.fd, &info, sizeof info) == sizeof info) {
		const int number = (int) info.ssi_signo;
		const bool from_kernel = info.ssi_code == SI_KERNEL;

		if (number == SIGCONT)
			sam_watch_resume(&s->watch, clock_now_ns());
		if (number == SIGCHLD || number == SIGCONT)
			continue;
		(void) sigaddset(&s->received, number);
		if (is_request_to_end(s, number, from_kernel))
			end_request(s, number);
		if (s->now.pid == 0)
			continue;
		if (from_kernel)
			(void) sam_signal_pass(s->sam, s->now.pid, number, /* has_it= */ true);
		else
			sam_sentinel_pass(&s->sentinel, s->sam, s->now.pid, number,
			    (pid_t) info.ssi_pid);
	}
	sam_sentinel_step(&s->sentinel, s->sam, s->now.pid);
	page_read(s);		/* only now, so no question waits whose SIGCONT was read */
	children_look(s);
	if (s->now.pid == 0 && s->ending)
		leave(s, /* failed= */ false);
}

/* --- the next instance --- */

static bool
spare_is_wanted(const struct supervisor *s)
{
	return s->spare.pid == 0 && s->now.pid != 0 && is_replaced(s);
}

/* Returns 0 in the spare when its time has come, else 1. */
static int
spare_look(struct supervisor *s)
{
	if (!spare_is_wanted(s) || clock_now_ns() < s->spare_ns)
		return 1;
	s->spare_ns = clock_now_ns() + SPARE_NS;		/* if this fails */
	return sam_instance_new(s->sam, &s->signals, 0, s->now.channel.fd, &s->spare,
	    &s->number) != 0;
}

/* Returns 0 in the new process, 1 in the supervisor, or -errno. */
static int
instance_next(struct supervisor *s)
{
	const uint32_t number = s->number < INT_MAX ? s->number + 1 : 1;
	int r = 1;

	__atomic_store_n(&s->sam->page->signals, 0, __ATOMIC_SEQ_CST);
	__atomic_store_n(&s->sam->page->missed, 0, __ATOMIC_SEQ_CST);
	__atomic_store_n(&s->sam->page->ask, 0, __ATOMIC_SEQ_CST);
	s->sam->page->suspension = (struct sam_suspension) {};
	sam_report_announce(s);
	if (s->spare.pid != 0 && sam_instance_go(&s->spare, number) == 0) {
		s->now = s->spare;
		s->spare.pid = 0;
	} else {
		spare_drop(s);			/* it has ended */
		r = sam_instance_new(s->sam, &s->signals, number, -1, &s->now, &s->number);
		if (r <= 0)
			return r;
	}
	sam_sentinel_reset(&s->sentinel, s->sam);
	s->restarts += s->begun_ns != 0;
	s->number = number;
	s->begun_ns = clock_now_ns();
	s->spare_ns = s->begun_ns + SPARE_NS;
	s->preparing = true;
	s->checked = false;
	sam_daemon_forget_outages(&s->daemon);
	(void) sigemptyset(&s->received);
	sam_watch_end(&s->watch);
	s->state = SAM_STATE_STOPPED;
	sam_report(s);
	return 1;
}

/* --- the loop --- */

static bool
instance_lives(const struct supervisor *s)
{
	return s->now.pid != 0 || s->holder_pid != 0;
}

static void
sleep_until_event(struct supervisor *s)
{
	struct pollfd pollers[] = {
		{ .fd = s->signals.fd, .events = POLLIN },
		{ .fd = s->now.pid != 0 ? s->now.channel.fd : -1, .events = POLLIN },
		{ .fd = sam_daemon_fd(&s->daemon), .events = POLLIN },
	};
	uint64_t deadline_ns = sam_daemon_deadline(&s->daemon), now_ns, report_ns;
	struct timespec timeout;

	if (!instance_lives(s) && s->next_ns < deadline_ns)
		deadline_ns = s->next_ns;
	if (spare_is_wanted(s) && s->spare_ns < deadline_ns)
		deadline_ns = s->spare_ns;
	if (s->now.pid != 0 && sam_watch_deadline(&s->watch) < deadline_ns)
		deadline_ns = sam_watch_deadline(&s->watch);
	if (sam_sentinel_deadline(&s->sentinel) < deadline_ns)
		deadline_ns = sam_sentinel_deadline(&s->sentinel);
	now_ns = clock_now_ns();
	report_ns = sam_report_plan(s, now_ns);
	if (report_ns < deadline_ns)
		deadline_ns = report_ns;
	deadline_ns = deadline_ns > now_ns ? deadline_ns - now_ns : 0;
	if (deadline_ns > 3600 * SEC_NS)
		deadline_ns = 3600 * SEC_NS;	/* an hour fits into each time_t */
	timeout = clock_timespec(deadline_ns);
	(void) ppoll(pollers, sizeof pollers / sizeof pollers[0], &timeout, nullptr);
}

/* Returns 1 when the next instance is due, and 0 in an instance. */
static int
supervise_instance(struct supervisor *s)
{
	uint64_t checked_ns, now_ns;
	int r = 1;

	while (r != 0 && (instance_lives(s) || clock_now_ns() < s->next_ns)) {
		sleep_until_event(s);
		/* The times are read before the signals.  If the job is stopped between here and
		 * health_look(), SIGCONT is then seen before that time counts. */
		checked_ns = __atomic_load_n(&s->sam->page->checked_ns, __ATOMIC_RELAXED);
		now_ns = clock_now_ns();
		messages_read(s);
		signals_read(s);
		if (sam_daemon_step(&s->daemon, clock_now_ns()))
			sam_report(s);
		quorum_look(s);
		hold_look(s);
		health_look(s, checked_ns, now_ns);
		r = spare_look(s);
	}
	return r;
}

int
sam_supervise(struct sam *sam, unsigned int *ret_instance)
{
	static struct supervisor supervisor;
	struct supervisor *s = &supervisor;
	int r;

	memset(s, 0, sizeof *s);
	s->sam = sam;
	s->daemon.needed = (sam->policy & SAM_RECOVERY_POLICY_QUORUM) != 0;
	s->daemon.outage = sam->daemon_missed;
	r = sam_signals_begin(&s->signals);
	if (r < 0)
		return r;
	sam_sentinel_begin(&s->sentinel, sam);
	r = instance_next(s);
	if (r < 0) {
		spare_end(s->sentinel.pid);
		sam_signals_end(&s->signals);
		return r;
	}
	if (r > 0)
		sam_inherited_hang_up();
	while (r != 0) {
		r = supervise_instance(s);
		if (r != 0)
			r = instance_next(s);
		if (r < 0)
			s->next_ns = clock_now_ns() + FORK_AGAIN_NS;
	}
	*ret_instance = s->number;
	return 0;
}
