/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A crash is reported before the kernel writes the core file and frees the memory, which can take
 * seconds.  The next instance starts meanwhile, so the old one first gives back its descriptors,
 * and with them ports, locks and connections.  Only signals that the program leaves at their
 * default are handled, and the core file is the same as without this.
 */
#include "config.h"
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/client/descriptors.h"
#include "lib/sam/sam_private.h"

#define STACK_BYTES	65536u
#define HANDOVER_MS	2
#define FIRST_FD	3		/* the last output of the program must still appear */

struct entry {				/* of getdents64() */
	uint64_t ino;
	int64_t offset;
	unsigned short len;
	unsigned char type;
	char name[];
};

static const struct sam *crash_sam;
static bool crashing;

static int
number_parse(const char *text)
{
	int number = 0;

	for (; *text >= '0' && *text <= '9'; text++)
		number = 10 * number + *text - '0';
	return *text == '\0' ? number : -1;
}

/* Closing such a connection can wait for seconds until the other side has the data.  The kernel
 * does not wait when it ends the process. */
static bool
is_lingering(int fd)
{
	struct linger linger;
	socklen_t len = sizeof linger;

	return getsockopt(fd, SOL_SOCKET, SO_LINGER, &linger, &len) == 0 && linger.l_onoff != 0
	    && linger.l_linger != 0;
}

/* Other threads may still write there, so the replica keeps its lock until the process ends. */
static bool
is_directory_of_replica(int fd)
{
	return faccessat(fd, "replica.lock", F_OK, 0) == 0;
}

/* Release all files and sockets except the standard streams and `keep_fd`.  False: some are still
 * held, for example because the process has no free descriptor for this work.
 *
 * Other threads still run.  So each number stays taken, by a descriptor that can neither be read
 * nor written, and is no directory: they can damage no file that was opened meanwhile, create none,
 * and acknowledge nothing that was not written. */
static bool
descriptors_give_back(int keep_fd)
{
	alignas(struct entry) char buffer[4096];
	const int nothing = descriptor_lift(open("/proc/self/stat", O_PATH | O_CLOEXEC));
	const int list = descriptor_lift(open("/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC));
	bool released = true;
	long len = -1;

	while (nothing >= 0 && list >= 0
	    && (len = syscall(SYS_getdents64, list, buffer, sizeof buffer)) > 0) {
		for (long at = 0; at < len;) {
			const struct entry *entry = (const void *) (buffer + at);
			int fd = number_parse(entry->name);

			if (fd >= FIRST_FD && fd != keep_fd && fd != list && fd != nothing
			    && (is_lingering(fd) || is_directory_of_replica(fd)
			    || dup3(nothing, fd, O_CLOEXEC) < 0))
				released = false;
			at += entry->len;
		}
	}
	return released && len == 0;
}

/* Children may hold the same ports, and may end only after this process (PR_SET_PDEATHSIG). */
static bool
has_children(void)
{
	siginfo_t info;

	return waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) == 0;
}

/* The next instance starts when the supervisor gets this message, or after SAM_TELL_ENDING when
 * this process has ended. */
static void
crash_report(int number, bool released)
{
	const struct sam_message message = {
		.value = (uint64_t) number, .what = released ? SAM_TELL_CRASH : SAM_TELL_ENDING,
	};

	/* The core file is written even if the supervisor ends meanwhile. */
	(void) prctl(PR_SET_PDEATHSIG, 0);
	(void) sam_message_send(&crash_sam->channel, &message, -1, /* wait= */ false);
	/* Let the supervisor run first: it may need this processor, and ending a process takes
	 * long. */
	(void) poll(nullptr, 0, HANDOVER_MS);
}

static void
on_crash(int number, siginfo_t *info, void *)
{
	/* A child that the program made with vfork() shares `crashing`, and must not set it. */
	if (getpid() == crash_sam->pid) {
		/* If another thread crashes, too, it waits for the end of the process. */
		if (__atomic_exchange_n(&crashing, true, __ATOMIC_SEQ_CST))
			for (;;)
				(void) pause();
		crash_report(number,
		    !has_children() && descriptors_give_back(crash_sam->channel.fd));
	}
	/* The signal has its default action again.  A fault is repeated when this returns, but a
	 * trap or a forbidden system call is not. */
	if (info->si_code <= 0 || number == SIGTRAP || number == SIGSYS)
		(void) raise(number);
}

void
sam_crash_watch(const struct sam *sam)
{
	static const int crash[] = { SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTRAP, SIGSYS };
	static alignas(16) char stack[STACK_BYTES];
	const stack_t ours = { .ss_sp = stack, .ss_size = sizeof stack };
	struct sigaction action = { .sa_flags = 0 }, present;
	stack_t before;

	crash_sam = sam;
	crashing = false;
	/* Without a stack of its own, the handler cannot run after a stack overflow. */
	if (sigaltstack(nullptr, &before) == 0 && (before.ss_flags & SS_DISABLE) != 0)
		(void) sigaltstack(&ours, nullptr);
	action.sa_sigaction = on_crash;
	action.sa_flags = (int) (SA_SIGINFO | SA_RESETHAND | SA_NODEFER | SA_ONSTACK);
	(void) sigemptyset(&action.sa_mask);
	for (size_t i = 0; i < sizeof crash / sizeof crash[0]; i++)
		if (sigaction(crash[i], nullptr, &present) == 0
		    && (present.sa_flags & SA_SIGINFO) == 0 && present.sa_handler == SIG_DFL)
			(void) sigaction(crash[i], &action, nullptr);
}
