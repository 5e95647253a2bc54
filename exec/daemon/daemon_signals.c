/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the daemon does on signals: it leaves the ring, opens its log again, writes its counters,
 * and replaces the program with its last words.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "exec/daemon/daemon.h"
#include "exec/lastword/last_words.h"
#include "exec/log/log.h"
#include "exec/ring/shell.h"

static void
on_end_signal(struct daemon *d, int signal_number)
{
	char by[32];

	(void) snprintf(by, sizeof by, "signal %d", signal_number);
	daemon_leave(d, by);
}

static void words_renew(struct daemon *d, bool again);

static void
on_words_again(void *data)
{
	words_renew(data, true);
}

/* Said once, however often it is tried. */
static void
words_renew(struct daemon *d, bool again)
{
	int r = d->words == nullptr ? 0 : last_words_renew(d->words);
	qb_loop_timer_handle timer;

	if (r > 0)
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "The process that notifies the other nodes "
		    "if this daemon crashes had exited, and was restarted.");
	if (r >= 0)
		return;
	if (!again)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The process that notifies the other nodes "
		    "if this daemon crashes is not running: %s.  It is restarted in %u s.  Until "
		    "then the other nodes may take longer to detect a crash.",
		    r == -ECHILD ? "it exited soon after its start" : strerror(-r),
		    (unsigned int) (LAST_WORDS_AGAIN_NS / 1000000000u));
	if (qb_loop_timer_add(d->loop, QB_LOOP_LOW, LAST_WORDS_AGAIN_NS, d, on_words_again,
	    &timer) < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The daemon is out of memory, so it cannot "
		    "restart the process for crash notifications.");
}

static int32_t
on_signals(int32_t fd, int32_t, void *data)
{
	struct daemon *d = data;
	int signal_number;

	while ((signal_number = process_signals_next(fd)) != 0) {
		if (signal_number == SIGHUP)
			log_reopen();
		else if (signal_number == SIGCHLD)
			words_renew(d, false);
		else if (signal_number != SIGUSR2)
			on_end_signal(d, signal_number);
		else if (d->shell != nullptr)
			shell_dump(d->shell);
	}
	return 0;
}

int
daemon_signals_begin(struct daemon *d)
{
	static const int ignored[] = { SIGPIPE, SIGALRM, SIGUSR1 };

	/* The parent process may ignore this signal.  Then the end of a child would stay
	 * unnoticed. */
	(void) signal(SIGCHLD, SIG_DFL);
	/* Sent by mistake, these would be a crash to the others: there is nothing to do on them. */
	for (size_t i = 0; i < sizeof ignored / sizeof ignored[0]; i++)
		(void) signal(ignored[i], SIG_IGN);
	d->signal_fd = process_signals_open();
	if (d->signal_fd < 0)
		return d->signal_fd;
	return qb_loop_poll_add(d->loop, QB_LOOP_HIGH, d->signal_fd, POLLIN, d, on_signals);
}
