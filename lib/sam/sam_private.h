/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Declarations that the files of libsam share.
 *
 *	In the process, which is an instance of the program:
 *		sam.c			the functions
 *		sam_check.c		health checks, the thread of the callback
 *		sam_crash.c		reports a crash early
 *	In the supervisor:
 *		sam_supervisor.c	the loop, and starting the next instance
 *		sam_report.c		what the daemon's keys show, and when
 *		sam_instance.c		a new process
 *		sam_watch.c		when a process hangs
 *		sam_daemon.c		the connection to the daemon
 *		sam_ping.c		when the daemon hangs
 *		sam_sentinel.c		signals that systemd sends to all processes
 *		sam_inherited.c		connections of the program
 *	In both: sam_messages.c, sam_data.c, sam_suspension.c
 *
 * The supervisor is the process that called sam_register(), and each instance is its child.  The
 * two share a page with the time of the last health check, so a health check is one write to
 * memory.  Everything else is a message through a pair of sockets, which each instance has anew.
 * If the program has closed its socket, a question goes through the page instead.
 * The supervisor answers at once, and never waits for the process or for the daemon while it
 * supervises.  It is the process that waits until the daemon's keys show a change.
 */
#ifndef LIB_SAM_PRIVATE_H
#define LIB_SAM_PRIVATE_H
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#pragma GCC visibility push(default)
#include <corosync/sam.h>
#include <corosync/util/clock.h>
#pragma GCC visibility pop

#define SAM_DATA_BYTES_MAX	((size_t) 1 << 30)
/* A daemon that has not updated the keys after this time is not waited for until it answers. */
#define SAM_SHOW_NS		UINT64_C(500000000)
#define SAM_SIGNAL_COUNT	32	/* Real-time signals are not passed on. */
#define SAM_SUSPENSION_MAX_NS	(600 * SEC_NS)

enum sam_stage {
	SAM_NEW, SAM_INITIALIZED, SAM_REGISTERED,
	SAM_STARTING,			/* a thread is in sam_start() */
	SAM_STARTED, SAM_FINALIZED
};

struct sam_suspension {			/* of the health check; zero in a new instance */
	alignas(8) uint64_t offset_ns;	/* see sam_suspension.c */
	uint64_t limit_ns;
	uint64_t taken_ns;		/* the total that the supervisor has seen */
	uint32_t open_count;		/* calls of corosync_sam_suspend() that have not ended */
};

struct sam_page {			/* shared by the supervisor and the instances; atomic */
	alignas(8) uint64_t checked_ns;	/* CLOCK_MONOTONIC, of the last health check */
	uint32_t quorate;		/* a futex, for sam_start() */
	uint32_t ask;			/* enum sam_ask; a futex that is 0 after the answer */
	uint32_t answer;		/* cs_error_t */
	uint64_t value;			/* of the question */
	uint32_t signals;		/* bit N: signal N was passed on; 0: the instance runs */
	uint32_t unshown;		/* a futex: the daemon is about to update the keys */
	uint32_t check_wanted;		/* the next health check must wake the supervisor */
	uint32_t missed;		/* bit N: signal N came before the instance ran */
	alignas(8) uint64_t noted_ns[SAM_SIGNAL_COUNT];	/* when the sentinel got each one */
	struct sam_suspension suspension;
};

struct sam_data {			/* of the last sam_data_store() */
	void *map;			/* NULL: nothing */
	size_t size;
};

struct sam_channel {			/* one end of the pair of sockets */
	int fd;
	dev_t dev;			/* shows whether the program has closed and reused `fd` */
	ino_t ino;
};

/* The lock protects `stage`, `data`, `callback` and `signals`, and allows one question to the
 * supervisor at a time. */
struct sam {
	pthread_mutex_t lock;
	sigset_t signals;		/* the mask that the thread with the lock had before */
	enum sam_stage stage;
	uint64_t interval_ms;		/* 0: no limit */
	uint32_t policy;
	bool daemon_missed;		/* the program has started before the daemon */
	int warn_signal;
	sam_hc_callback_t callback;
	struct sam_data data;
	struct sam_page *page;
	struct sam_channel channel;
	pid_t pid, supervisor;		/* set in each instance; 0 in the supervisor */
};

/* --- messages --- */

enum sam_ask : uint32_t {		/* from the process */
	/* answered */
	SAM_ASK_START = 1,		/* TRY_AGAIN: no quorum; INTERRUPT: and it must end */
	SAM_ASK_STOP,
	SAM_ASK_FINALIZE,
	SAM_ASK_SIGNAL,			/* value: the number */
	SAM_ASK_DATA,			/* value: bytes; with a descriptor, unless 0 */
	SAM_ASK_FAIL,			/* sam_mark_failed() */
	/* not answered */
	SAM_TELL_UNWELL,		/* the callback said so */
	SAM_TELL_CRASH,			/* value: the signal; the process is about to end by it */
	SAM_TELL_CHECK,			/* a health check, after `check_wanted` */
	SAM_TELL_ENDING,		/* like SAM_TELL_CRASH, but it still holds files or ports */
};

struct sam_message {
	uint64_t value;
	uint32_t what;			/* enum sam_ask, or the answer: cs_error_t */
	uint32_t zero;
};

/* Two connected ends.  0 or -errno. */
int sam_channel_pair(struct sam_channel *ret_supervisor, struct sam_channel *ret_process);
/* Send a message, with the descriptor `fd` unless it is -1.  0 or -errno.  A signal handler may
 * call this. */
int sam_message_send(const struct sam_channel *channel, const struct sam_message *message, int fd,
    bool wait);
/* 1: there was one, whose descriptor the caller closes (-1: none).  0: the other end is closed.
 * -EAGAIN: there is none. */
int sam_message_receive(const struct sam_channel *channel, struct sam_message *ret_message,
    int *ret_fd, bool wait);
/* Ask the supervisor and wait for its answer.  The lock is held. */
cs_error_t sam_ask(const struct sam *sam, enum sam_ask what, uint64_t value, int fd);
/* Is there a question in the page?  The supervisor answers it there. */
bool sam_page_ask(const struct sam_page *page, struct sam_message *ret_message);
void sam_page_answer(struct sam_page *page, cs_error_t error);

/* Wait until a word of the page has another value, for `ns` at most, or until a signal comes. */
void sam_word_wait(uint32_t *word, uint32_t value, long ns);
void sam_word_wake(uint32_t *word);

/* --- data --- */

/* Copy data into memory that has a descriptor.  The lock is held, so signals wait.  CS_OK,
 * CS_ERR_NO_MEMORY or CS_ERR_INVALID_PARAM (it cannot be read). */
cs_error_t sam_data_new(const void *data, size_t size, int *ret_fd);
/* Copy to memory of the program.  False: it cannot be written, and has no defined content now. */
bool sam_data_copy(void *to, const void *from, size_t size);
/* Replace the present data by that of `fd`; size 0: by nothing.  The caller closes `fd`.  0 or
 * -errno. */
int sam_data_take(struct sam_data *data, int fd, size_t size);

/* --- suspension of the health check --- */

/* The process calls these two, one at a time. */
void sam_suspension_begin(struct sam_suspension *suspension, uint64_t now_ns);
void sam_suspension_end(struct sam_suspension *suspension, uint64_t now_ns);
bool sam_suspension_lasts(const struct sam_suspension *suspension, uint64_t now_ns);
/* The length of all suspensions of this instance. */
uint64_t sam_suspension_total(const struct sam_suspension *suspension, uint64_t now_ns);
/* For the supervisor: how much that total has grown since the last call. */
uint64_t sam_suspension_take(struct sam_suspension *suspension, uint64_t now_ns);

/* --- in the process --- */

/* Send a health check.  Ends the process if the supervisor has ended. */
void sam_check_send(const struct sam *sam);
/* Begin to call sam->callback.  0 or -errno. */
int sam_check_begin(const struct sam *sam);
/* The callback itself may call this. */
void sam_check_end(void);
/* Install signal handlers that report a crash before the kernel writes the core file. */
void sam_crash_watch(const struct sam *sam);

/* --- in the supervisor --- */

/* Fork.  Returns 0 in each instance, with its number, and -errno if there is no first one; the
 * supervisor itself never returns. */
int sam_supervise(struct sam *sam, unsigned int *ret_instance);
#endif
