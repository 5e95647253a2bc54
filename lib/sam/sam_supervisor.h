/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Declarations that the files of the supervisor share.  Times are of CLOCK_MONOTONIC.
 */
#ifndef LIB_SAM_SUPERVISOR_H
#define LIB_SAM_SUPERVISOR_H
#include <signal.h>
#include <stdint.h>

#include <corosync/ipc/sam_wire.h>
#include "lib/client/client.h"
#include "lib/sam/sam_private.h"

#define SAM_NEVER	UINT64_MAX

/* --- instances --- */

struct sam_signals {			/* what the supervisor changes and each instance restores */
	int fd;				/* the signals that the supervisor reads */
	sigset_t mask;
	struct sigaction child_action;
};

int sam_signals_begin(struct sam_signals *signals);	/* 0 or -errno */
void sam_signals_end(const struct sam_signals *signals);

struct sam_instance {
	pid_t pid;			/* 0: none */
	struct sam_channel channel;	/* to it; its descriptor is -1 when the process closed it */
};

/* Fork.  Returns 1 in the supervisor, 0 in the instance when it has got its number, or -errno.
 * `number` 0: the instance waits for sam_instance_go().  It closes `present_fd`, the supervisor's
 * channel to the present instance, unless that is -1. */
int sam_instance_new(struct sam *sam, const struct sam_signals *signals, uint32_t number,
    int present_fd, struct sam_instance *ret_instance, uint32_t *ret_number);
/* 0 or -errno: the process has ended. */
int sam_instance_go(const struct sam_instance *instance, uint32_t number);
/* Pass a signal on to the present instance.  `has_it`: it may have been sent to both, so it is not
 * sent again.  False: the instance is still beginning, and gets it once in either case. */
bool sam_signal_pass(const struct sam *sam, pid_t pid, int number, bool has_it);
/* Note that the instance lacks this signal even if it was sent to all processes. */
void sam_signal_missed(const struct sam *sam, int number);
/* Does the process ignore this signal now, as after nohup(1)?  False if this is not known. */
bool sam_signal_is_ignored(pid_t pid, int number);

/* --- signals of a service manager --- */

struct sam_sentinel {
	pid_t pid;			/* 0: there is none */
	uint64_t due_ns[SAM_SIGNAL_COUNT];	/* until when a signal is held back; 0: it is not */
};

/* Call this after sam_signals_begin().  It does nothing outside a systemd unit. */
void sam_sentinel_begin(struct sam_sentinel *sentinel, const struct sam *sam);
/* In the sentinel.  Returns if the supervisor has ended. */
void sam_sentinel_run(struct sam_page *page, pid_t supervisor);
/* Call this when a new instance has been forked. */
void sam_sentinel_reset(struct sam_sentinel *sentinel, const struct sam *sam);
/* Pass a signal of `sender` on to the instance `pid`, or hold it back. */
void sam_sentinel_pass(struct sam_sentinel *sentinel, const struct sam *sam, pid_t pid, int number,
    pid_t sender);
/* Pass on the signals that were held back, unless the instance has got them. */
void sam_sentinel_step(struct sam_sentinel *sentinel, const struct sam *sam, pid_t pid);
uint64_t sam_sentinel_deadline(const struct sam_sentinel *sentinel);

/* --- when a process hangs --- */

struct sam_watch {
	uint64_t interval_ns;		/* 0: health checks do not count */
	uint64_t since_ns;		/* last health check, or the begin; 0: not watched */
	uint64_t suspended_ns;		/* time since then that does not count */
	uint64_t warned_ns;		/* 0: no warning, or a health check has come since */
	uint64_t signalled_ns;		/* the last warning, whatever came since; 0: none */
	bool doomed;			/* it must end, whatever health checks come */
};

enum sam_step { SAM_STEP_NONE, SAM_STEP_WARN, SAM_STEP_KILL };

void sam_watch_begin(struct sam_watch *watch, uint64_t interval_ms, uint64_t now_ns);
/* Checks are switched off. */
void sam_watch_end(struct sam_watch *watch);
/* The process was warned for another reason than a missing health check. */
void sam_watch_doom(struct sam_watch *watch, uint64_t now_ns);
/* The supervisor and the process were stopped until now.  That time does not count. */
void sam_watch_resume(struct sam_watch *watch, uint64_t now_ns);
/* Returns the next step.  `checked_ns` comes from the process, and was read before `now_ns`.
 * `suspended_ns` is the time since the last step in which the health check was suspended. */
enum sam_step sam_watch_step(struct sam_watch *watch, uint64_t checked_ns, uint64_t suspended_ns,
    uint64_t now_ns);
uint64_t sam_watch_deadline(const struct sam_watch *watch);
/* How long to wait before the next instance starts.  `quick_count` instances in a row have failed
 * soon, and the last one has lived for `lived_ns`. */
uint64_t sam_restart_delay(unsigned int *quick_count, uint64_t lived_ns);
/* If the process ends now, is the warning the reason? */
bool sam_watch_is_obeyed(const struct sam_watch *watch, uint64_t now_ns);

/* --- when the daemon hangs --- */

struct sam_ping {
	uint64_t timeout_ns;		/* 0: the daemon gets no pings */
	uint64_t next_ns;		/* when to send one */
	uint64_t due_ns;		/* the deadline for an answer; 0: none is awaited */
	bool extended;			/* That deadline was moved for the ping after a pause. */
	bool hung;			/* It has passed, and quorum was not confirmed since. */
};

/* `now_ns` was read before the daemon's events.  True: send a ping now. */
bool sam_ping_step(struct sam_ping *ping, uint64_t now_ns);
/* `confirmed`: the daemon says that it is quorate, and not in doubt. */
void sam_ping_answered(struct sam_ping *ping, bool confirmed);
uint64_t sam_ping_deadline(const struct sam_ping *ping);

/* --- the daemon --- */

struct sam_daemon {
	bool needed;			/* the process runs only with quorum */
	struct client *client;		/* NULL: not connected */
	bool welcome;			/* the daemon has accepted the connection */
	uint64_t lost_ns;		/* when the last accepted connection ended */
	uint64_t next_ns;		/* when to try again */
	uint64_t refused_ns;		/* how long to wait after a refusal; 0: there was none */
	bool heard;			/* it has reported whether there is quorum */
	bool quorate;			/* what it reported */
	bool outage;			/* the daemon or quorum was lost, and quorum is not back */
	bool outage_seen;		/* there was one since sam_daemon_forget_outages() */
	uint32_t question;		/* the last one whether the keys show a record */
	uint64_t asked_ns;		/* since when an answer is due; 0: none is */
	uint64_t unsent_ns;		/* when the last record did not fit; 0: it did */
	bool ended;			/* nothing is supervised any more */
	struct sam_ping ping;
};

/* Connect, read events, connect again.  Never waits.  True: the daemon needs to be told of the
 * process. */
bool sam_daemon_step(struct sam_daemon *daemon, uint64_t now_ns);
/* Is a daemon there that answers, and has it reported quorum? */
bool sam_daemon_confirms_quorum(const struct sam_daemon *daemon);
const char *sam_daemon_outage_text(const struct sam_daemon *daemon);	/* why it has not */
/* Clears `outage_seen`, unless an outage lasts. */
void sam_daemon_forget_outages(struct sam_daemon *daemon);
/* Returns true if the daemon has answered the last question, or has refused the connection.
 * Returns false while an answer is due or the daemon cannot be reached. */
bool sam_daemon_has_answered(const struct sam_daemon *daemon);
uint64_t sam_daemon_deadline(const struct sam_daemon *daemon);
int sam_daemon_fd(const struct sam_daemon *daemon);	/* -1: none */
/* With `confirm`, the daemon is asked to say when its keys show this. */
void sam_daemon_tell(struct sam_daemon *daemon, struct sam_wire_process *process, bool confirm,
    uint64_t now_ns);
/* Is the daemon about to update the keys?  False if it has been silent for SAM_SHOW_NS. */
bool sam_daemon_is_awaited(const struct sam_daemon *daemon, uint64_t now_ns);
/* If there is no connection, the next step tries to make one. */
void sam_daemon_hurry(struct sam_daemon *daemon);
/* Nothing is supervised any more.  A later step closes the connection for good. */
void sam_daemon_end(struct sam_daemon *daemon, bool failed, uint64_t now_ns);

/* --- the supervisor --- */

#define GONE_MAX	16u		/* processes that are ending, perhaps with a core file */

/* What the supervisor waits for after an instance has ended before sam_start(). */
enum sam_hold {
	SAM_HOLD_NONE,
	SAM_HOLD_ANSWER,		/* the daemon's answer, which rules out an outage */
	SAM_HOLD_QUORUM,		/* the end of the outage */
};

struct supervisor {
	struct sam *sam;		/* each instance begins with a copy */
	struct sam_signals signals;
	struct sam_sentinel sentinel;
	struct sam_instance now;	/* pid 0: it has ended */
	struct sam_instance spare;	/* made in advance; pid 0: there is none */
	pid_t dropped_pid;		/* an outdated spare that is ending; 0: there is none */
	uint64_t spare_ns;		/* when to make one */
	uint32_t number, restarts;	/* of the present instance */
	uint64_t begun_ns;
	bool preparing;			/* it has called neither sam_start() nor sam_finalize() */
	bool checked;			/* its end is a failure: it was started, or warned */
	bool marked;			/* sam_mark_failed() was called */
	struct sam_watch watch;
	enum sam_wire_state state;
	char failure[SAM_WIRE_TEXT_BYTES];

	bool ending;			/* a signal asked for the end of the program */
	sigset_t received;		/* the signals that the supervisor got in this instance */
	int status;			/* of the last instance, as waitpid() gives it */
	uint64_t next_ns;		/* when the next instance starts */
	enum sam_hold hold;
	unsigned int quick_count;
	pid_t gone[GONE_MAX];		/* 0: free */
	pid_t holder_pid;		/* the one that the next instance waits for; 0: none */
	struct sam_daemon daemon;
	uint64_t told_ns;		/* when the daemon was last told of the process */
	uint64_t told_check_ns;		/* the health check that it was told */
};

/* --- reports to the daemon --- */

void sam_report(struct supervisor *s);
/* Set the state, and report it if it is new. */
void sam_report_state(struct supervisor *s, enum sam_wire_state state);
/* Report a new health check, unless the last report is recent. */
void sam_report_check(struct supervisor *s, uint64_t now_ns);
/* Call this before an instance begins, so that it waits for the report that follows. */
void sam_report_announce(struct supervisor *s);
/* Call this before sleeping.  Returns when to look for a health check again. */
uint64_t sam_report_plan(struct supervisor *s, uint64_t now_ns);
void sam_report_end(struct supervisor *s, bool failed);
/* Wait until the keys show the end, for about SAM_SHOW_NS at most. */
void sam_report_wait(struct supervisor *s);

/* --- the program --- */

/* End the connections to the daemon that the program had in sam_register(), because the supervisor
 * does not read from them.  Call this before the supervisor has a connection of its own. */
void sam_inherited_hang_up(void);
#endif
