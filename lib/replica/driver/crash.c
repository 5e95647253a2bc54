/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Notes which command has crashed the program.  Only the thread in apply() writes that note, from
 * the handler of a signal that the process has caused itself.  So a kill accuses no command.  The
 * signal then goes to the earlier handler, such as that of SAM or of Python's faulthandler.
 * unfinished.c notes the other ways in which apply() can end a program.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "lib/client/descriptors.h"
#include "lib/client/signals.h"
#include "lib/replica/disk/suspect_files.h"
#include "lib/replica/driver/shell.h"

#define STACK_BYTES	65536u

struct watch {				/* of one thread */
	struct replica *volatile replica;
	const struct job *volatile job;	/* NULL: it is not in apply() */
	alignas(16) char stack[STACK_BYTES];
};

struct call {				/* of apply() */
	struct replica *replica;
	const struct job *job;
	struct watch *watch;		/* may be NULL */
	int result;
};

static pthread_key_t watch_key;
static bool has_key;
static pid_t watched_pid;		/* A child of apply() may crash too. */
static struct sigaction earlier[NSIG];

/* A note that a power failure loses is written again by the next crash, so it needs no sync.
 * The file is not truncated, so that a kill during a repeated crash leaves it whole. */
bool
crash_note_write(const struct replica *replica, const char *file, const struct job *job)
{
	const struct wire_suspect suspect = { replica->core.origin, job->position,
	    suspect_sum(&job->entry->head, job->data) };
	uint8_t head[SUSPECT_BYTES + sizeof job->entry->head];
	const int fd = descriptor_lift(openat(replica->crash_fd, file,
	    O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
	bool is_written;

	(void) wire_put(suspect_put(head, &suspect), &job->entry->head, sizeof job->entry->head);
	if (fd < 0)
		return false;
	is_written = write(fd, head, sizeof head) > 0 && write(fd, job->data, job->len) >= 0;
	(void) close(fd);
	return is_written;
}

static void
on_signal(int number, siginfo_t *info, void *context)
{
	const struct sigaction *next = &earlier[number];
	const struct watch *watch = pthread_getspecific(watch_key);
	const bool is_fault = info->si_code > 0;
	const bool is_own = getpid() == watched_pid && (is_fault || info->si_pid == watched_pid);
	const bool is_accused = is_own && watch != nullptr && watch->job != nullptr;
	const int error = errno;

	if (is_accused && crash_note_write(watch->replica, SUSPECT_CRASH_FILE, watch->job))
		watch->replica->crash_position = watch->job->position;
	errno = error;
	if (next->sa_handler == SIG_DFL || ((unsigned int) next->sa_flags & SA_RESETHAND) != 0)
		(void) signal(number, SIG_DFL);
	if (next->sa_handler != SIG_DFL && (next->sa_flags & SA_SIGINFO) != 0)
		next->sa_sigaction(number, info, context);
	else if (next->sa_handler != SIG_DFL)
		next->sa_handler(number);
	else if (!is_fault || number == SIGTRAP || number == SIGSYS)
		(void) raise(number);	/* The other faults are repeated when this returns. */
}

/* This is no proof against the command, because the handler of a signal may have called exit(). */
static void
on_program_exit(void)
{
	const struct watch *watch = has_key ? pthread_getspecific(watch_key) : nullptr;

	if (watch != nullptr && watch->job != nullptr && getpid() == watched_pid)
		unfinished_end(watch->replica, watch->job, false);
}

static void
watch_free(void *watch)
{
	stack_t stack;

	if (sigaltstack(nullptr, &stack) == 0 && stack.ss_sp == ((struct watch *) watch)->stack)
		(void) sigaltstack(&(stack_t) { .ss_flags = SS_DISABLE }, nullptr);
	free(watch);
}

/* This waits for the first command, so that it follows the handlers of the program. */
static void
signals_catch(void)
{
	static const int numbers[] = { SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTRAP, SIGSYS };

	__atomic_store_n(&has_key, pthread_key_create(&watch_key, watch_free) == 0,
	    __ATOMIC_RELEASE);
	(void) atexit(on_program_exit);
	for (size_t i = 0; i < sizeof numbers / sizeof numbers[0] && has_key; i++) {
		struct sigaction action;

		if (sigaction(numbers[i], nullptr, &action) != 0 || action.sa_handler == SIG_IGN)
			continue;
		earlier[numbers[i]] = action;
		action.sa_sigaction = on_signal;
		action.sa_flags |= SA_SIGINFO | SA_ONSTACK;
		(void) sigaction(numbers[i], &action, nullptr);
	}
}

/* Without a stack of its own, the handler cannot run after a stack overflow.  NULL: no memory. */
static struct watch *
watch_new(void)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;
	SIGNALS_DEFER;		/* a handler's exit() would wait for the lock of atexit() */
	struct watch *watch;
	stack_t stack;

	(void) pthread_once(&once, signals_catch);
	if (!has_key || (watch = calloc(1, sizeof *watch)) == nullptr)
		return nullptr;
	if (pthread_setspecific(watch_key, watch) != 0) {
		free(watch);
		return nullptr;
	}
	if (sigaltstack(nullptr, &stack) == 0 && (stack.ss_flags & SS_DISABLE) != 0)
		(void) sigaltstack(&(stack_t) { .ss_sp = watch->stack, .ss_size = STACK_BYTES },
		    nullptr);
	return watch;
}

static struct watch *
watch_get(void)
{
	struct watch *watch = __atomic_load_n(&has_key, __ATOMIC_ACQUIRE)
	    ? pthread_getspecific(watch_key) : nullptr;

	return watch != nullptr ? watch : watch_new();
}

/* The program has got past the command that the file names. */
static void
file_outdate(struct replica *replica, const char *file, uint64_t *position, const struct job *job)
{
	if (*position == 0 || job->position < *position)
		return;
	(void) unlinkat(replica->crash_fd, file, 0);
	*position = 0;
}

/* This also runs when apply() throws an exception that the program catches. */
static void
call_end(const struct call *call)
{
	if (call->watch != nullptr)
		call->watch->job = nullptr;
	unfinished_end(call->replica, call->job, call->result == 0);
}

static int
apply_call(const struct replica *replica, const struct job *job, void *cookie)
{
	if (job->data == nullptr)
		return 0;
	return replica->callbacks.apply(replica->context, job->data, job->len, cookie);
}

static int
apply_watch(struct replica *replica, const struct job *job, void *cookie)
{
	struct call call __attribute__((cleanup(call_end))) = { .replica = replica, .job = job,
	    .watch = job->data != nullptr ? watch_get() : nullptr, .result = -1 };

	unfinished_begin(replica, job);
	if (call.watch != nullptr) {
		call.watch->replica = replica;
		call.watch->job = job;
	}
	call.result = apply_call(replica, job, cookie);
	return call.result;
}

int
crash_watch(struct replica *replica, const struct job *job, void *cookie)
{
	int result;

	if (replica->crash_fd < 0)
		return apply_call(replica, job, cookie);
	result = apply_watch(replica, job, cookie);
	file_outdate(replica, SUSPECT_CRASH_FILE, &replica->crash_position, job);
	file_outdate(replica, SUSPECT_SKIP_FILE, &replica->skip_position, job);
	return result;
}

void
crash_prepare(struct replica *replica)
{
	if (replica->crash_fd >= 0)
		(void) close(replica->crash_fd);
	replica->crash_fd = fcntl(replica->disk.directory.fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	replica->crash_position = replica->core.crash.position;
	replica->skip_position = replica->core.recorded.position;
	unfinished_prepare(replica);
	__atomic_store_n(&watched_pid, getpid(), __ATOMIC_RELAXED);
}
