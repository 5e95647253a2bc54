/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Depending on KillMode=, systemd sends a signal to the supervisor alone, or then also to the other
 * processes of the unit.  The signal does not say which, and the program must get it once.  So the
 * supervisor has a further child, the sentinel, which notes the signals that it gets.  A signal of
 * the service manager is held back for a moment, and dropped if the sentinel has got it too.
 */
#include "config.h"
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <corosync/util/proc.h>
#include "lib/sam/sam_supervisor.h"

#define HOLD_NS		(250 * MS_NS)
#define RECENT_NS	(2 * SEC_NS)	/* An older note is about an earlier signal. */

void
sam_sentinel_run(struct sam_page *page, pid_t supervisor)
{
	sigset_t all;

	(void) sigfillset(&all);
	(void) prctl(PR_SET_PDEATHSIG, SIGKILL);
	/* A signal to the process group proves nothing, because the instance may have left it. */
	(void) setpgid(0, 0);
	(void) prctl(PR_SET_NAME, "sam-sentinel");
	while (getppid() == supervisor) {
		const int number = sigwaitinfo(&all, nullptr);

		if (number > 0 && number < SAM_SIGNAL_COUNT)
			__atomic_store_n(&page->noted_ns[number], clock_now_ns(), __ATOMIC_SEQ_CST);
	}
}

/* A signal that is pending now may have been sent before the instance existed. */
void
sam_sentinel_reset(struct sam_sentinel *sentinel, const struct sam *sam)
{
	sigset_t pending;

	memset(sentinel->due_ns, 0, sizeof sentinel->due_ns);
	(void) sigpending(&pending);
	for (int number = 1; number < SAM_SIGNAL_COUNT; number++)
		if (sigismember(&pending, number) == 1)
			sam_signal_missed(sam, number);
}

void
sam_sentinel_pass(struct sam_sentinel *sentinel, const struct sam *sam, pid_t pid, int number,
    pid_t sender)
{
	/* A sender outside the pid namespace appears as 0, and a user's manager is the parent. */
	const bool from_manager = sender <= 1 || sender == getppid();
	const bool holds = sentinel->pid != 0 && from_manager;
	const bool runs = sam_signal_pass(sam, pid, number, /* has_it= */ holds);

	if (holds && runs && sentinel->due_ns[number] == 0)
		sentinel->due_ns[number] = clock_now_ns() + HOLD_NS;
}

static bool
shares_cgroup(pid_t pid)
{
	char own[2048], other[sizeof own];

	proc_read(getpid(), "cgroup", own, sizeof own);
	proc_read(pid, "cgroup", other, sizeof other);
	return strcmp(own, other) == 0;
}

/* Has the instance got this signal from its sender?  Each note counts once. */
static bool
note_take(struct sam_page *page, pid_t pid, int number, uint64_t due_ns)
{
	const uint32_t bit = UINT32_C(1) << number;
	const uint64_t noted_ns = __atomic_exchange_n(&page->noted_ns[number], 0, __ATOMIC_SEQ_CST);
	const bool was_noted = noted_ns != 0 && noted_ns + RECENT_NS > due_ns;
	const bool missed = (__atomic_fetch_and(&page->missed, ~bit, __ATOMIC_SEQ_CST) & bit) != 0;

	return was_noted && !missed && shares_cgroup(pid);
}

void
sam_sentinel_step(struct sam_sentinel *sentinel, const struct sam *sam, pid_t pid)
{
	for (int number = 1; number < SAM_SIGNAL_COUNT; number++) {
		const uint64_t due_ns = sentinel->due_ns[number];

		if (due_ns == 0 || clock_now_ns() < due_ns)
			continue;
		sentinel->due_ns[number] = 0;
		if (pid != 0 && !note_take(sam->page, pid, number, due_ns))
			(void) kill(pid, number);
	}
}

uint64_t
sam_sentinel_deadline(const struct sam_sentinel *sentinel)
{
	uint64_t deadline_ns = SAM_NEVER;

	for (int number = 1; number < SAM_SIGNAL_COUNT; number++)
		if (sentinel->due_ns[number] != 0 && sentinel->due_ns[number] < deadline_ns)
			deadline_ns = sentinel->due_ns[number];
	return deadline_ns;
}
