/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fault loops.  A loop runs a subject again and again.  Each time it lets the next call of one
 * class fail, until the subject finishes before that call.  The loop runs in a child process.  The
 * parent process checks that the child makes progress, and starts a new child behind a fault that
 * failed or hung.
 */
#ifndef FAULT_FAULT_H
#define FAULT_FAULT_H
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "test/fault/inject.h"

#define NODES_MAX	3u
#define BURST		20u		/* number of failing calls in a row */
#define ALWAYS		UINT32_MAX	/* all calls fail from the Nth on */

/* The result of a fault, from harmless to severe. */
enum outcome {
	OUTCOME_NONE,		/* the call that should fail was never reached */
	OUTCOME_UNSEEN,		/* the fault had no visible effect */
	OUTCOME_TOLD,	/* a call failed with a suitable error, or the log has a line about it */
	OUTCOME_ENDED,		/* the daemon ended and gave the reason */
	OUTCOME_COUNT
};

struct fault {
	enum inject_class class;
	uint32_t at, times;
};

struct subject {
	const char *name, *what;
	unsigned int classes;			/* a bit for each enum inject_class */
	unsigned int classes_burst;		/* those that are also tested with BURST */
	unsigned int classes_always;		/* those that are also tested with ALWAYS */
	void (*begin)(void);			/* starts what many faults share; may be NULL */
	enum outcome (*run)(const struct fault *fault);
};

extern const struct subject subject_state, subject_client, subject_start, subject_serve,
    subject_ring, subject_join;

/* --- the loop (loop.c) --- */

extern struct inject_control *fault_own;	/* controls this process */
extern struct inject_control *fault_daemon;	/* controls the daemon under test */
extern char fault_dir[];			/* the directory for all files */
extern pid_t fault_pid;	/* the pid of the parent process, from which names and ports are derived */

/* Notes what the test does now, and shows that it makes progress.  The text is printed if it
 * hangs. */
void fault_step(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Reports a wrong result for this fault, and ends the child process. */
[[noreturn]] void fault_fail(const char *format, ...) __attribute__((format(printf, 1, 2)));
void fault_arm(struct inject_control *control, const struct fault *fault);
void fault_disarm(struct inject_control *control);
/* Returns the monotonic time in milliseconds. */
uint64_t fault_now_ms(void);
void fault_sleep_ms(unsigned int ms);
/* Returns the number of entries in a directory, for example the descriptors in /proc/PID/fd. */
unsigned int fault_entries(const char *path);
bool fault_loop(const struct subject *subject, const struct fault *first, unsigned int count_max);

/* --- daemons (daemons.c) --- */

/* Writes the configurations for a ring of `count` nodes on the loopback interface. */
void daemons_configure(unsigned int count);
/* Starts a daemon without waiting for it.  With `control`, the library for faults is preloaded. */
void daemon_start(unsigned int node, struct inject_control *control);
/* Whether the daemon has ended, or ends within `wait_ms`.  Then `*ret_status` is its wait
 * status. */
bool daemon_ended(unsigned int node, unsigned int wait_ms, int *ret_status);
bool daemon_runs(unsigned int node);
void daemon_signal(unsigned int node, int number);
/* Ends the daemon with SIGTERM.  The fault fails if the daemon does not end in time with status
 * 0. */
void daemon_stop(unsigned int node);
/* Kills the remaining daemons and waits for their end, because the next daemons need their
 * ports. */
void daemons_end(void);
unsigned int daemon_descriptors(unsigned int node);
bool daemon_is_busy(unsigned int node);	/* a thread runs, or waits for a processor or a disk */
/* Whether the daemon has printed or logged this text since the last daemon_log_mark(). */
bool daemon_said(unsigned int node, const char *text);
/* The same, but waits a moment, because a thread of the daemon writes the log. */
bool daemon_says(unsigned int node, const char *text);
void daemon_log_mark(unsigned int node);
/* Checks a daemon that ended by itself: by no signal, with a status other than 0, and with a
 * reason. */
void daemon_end_judge(unsigned int node, int status);
/* From now on the client libraries connect to this node. */
void daemon_choose(unsigned int node);

/* --- programs: clients that check (program.c) --- */

struct program;

/* Joins the group and waits until the program is a member.  Returns NULL if that fails, with a
 * cs_error_t in `*ret_error`. */
struct program *program_join(unsigned int node, const char *group, int *ret_error);
struct program *program_end(struct program *program);
/* Whether the daemon or the library has ended the connection. */
bool program_gone(const struct program *program);
bool program_send(struct program *program, size_t len);
void program_dispatch(struct program *program);
unsigned int program_members(const struct program *program);
/* Whether the program has received all messages of `sender` that the daemon accepted. */
bool program_has_all(const struct program *program, const struct program *sender);
/* Checks that both programs have received the same messages in the same order since their marks. */
void program_compare(const struct program *a, const struct program *b);
/* Lets the next comparison begin here.  No messages may be on their way. */
void program_mark(struct program *program);
uint32_t program_accepted(const struct program *program);

#endif
