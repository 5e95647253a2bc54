/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the parts of the daemon may ask of the whole: to stop, to leave, to log.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <corosync/util/clock.h>
#include "exec/address/local.h"
#include "exec/daemon/daemon.h"
#include "exec/daemon/notify.h"
#include "exec/log/log.h"
#include "exec/log/recorder.h"
#include "exec/ring/shell.h"
#include "exec/services/engines.h"

#define LEAVE_NS	SEC_NS		/* in each step, for engines that ask for time */
#define LEAVE_AGAIN_NS	MS_NS

void
daemon_stop(struct daemon *d, enum process_exit status)
{
	if (!d->stopping)
		d->status = status;
	d->stopping = true;
	qb_loop_stop(d->loop);
}

void
daemon_refuse(struct daemon *d, enum process_exit status, const char *format, ...)
{
	char text[LOCAL_WHY_MAX + 64];
	va_list args;

	va_start(args, format);
	(void) vsnprintf(text, sizeof text, format, args);
	va_end(args);
	log_line(LOG_SUBSYS_MAIN, LOG_CRIT, "Cannot start: %s", text);
	if (d->ready_fd >= 0)
		fprintf(stderr, "corosync: cannot start: %s\n", text);
	notify_status(text);
	daemon_stop(d, status);
}

/* The ring, the connections and the engines do not tell which source line logs. */
void
daemon_on_log(void *, const char *subsystem, int priority, const char *text)
{
	log_write(log_subsys_number(subsystem), priority, "", "", 0, "%s", text);
}

/* No tool parses the lines that begin with a node.  Behind a colon they may have a user's text. */
void
daemon_on_engine_log(void *host, const char *subsystem, int priority, const char *text)
{
	const struct daemon *d = host;
	char line[OBSERVER_LINE_BYTES];

	if (d->shell != nullptr && strncmp(text, "Node ", 5) == 0) {
		observer_text_named(shell_observer(d->shell), text, strcspn(text, ":"), line);
		text = line;
	}
	daemon_on_log(host, subsystem, priority, text);
}

/* True: an engine asks for time, and `again` will be called. */
static bool
leave_waits(struct daemon *d, enum leave_step step, qb_loop_timer_dispatch_fn again)
{
	qb_loop_timer_handle timer;

	if (d->shell != nullptr && !d->stopping && d->engines != nullptr
	    && clock_now_ns() < d->leave_ns && !engines_let_leave(d->engines, step)
	    && qb_loop_timer_add(d->loop, QB_LOOP_HIGH, LEAVE_AGAIN_NS, d, again, &timer) == 0)
		return true;
	d->leave_ns = clock_now_ns() + LEAVE_NS;
	return false;
}

/* The other nodes are told first, because they must not wait for our cleaning up. */
static void
leave_announce(void *data)
{
	struct daemon *d = data;

	if (leave_waits(d, LEAVE_ANNOUNCE, leave_announce))
		return;
	if (d->shell != nullptr && !d->stopping)
		shell_leave(d->shell);
	notify_stopping();
	daemon_stop(d, PROCESS_EXIT_DONE);
}

/* A node that the others have killed must not delay them with its backlog. */
static void
leave_drain(void *data)
{
	struct daemon *d = data;

	if (d->is_killed || !leave_waits(d, LEAVE_DRAIN, leave_drain))
		leave_announce(d);
}

static void
leave_local(void *d)
{
	if (!leave_waits(d, LEAVE_LOCAL, leave_local))
		leave_drain(d);
}

/* The first cause counts.  For example, dlm_controld kills a node whose member leaves with
 * CPG_REASON_PROCDOWN, even if that node is stopping. */
void
daemon_leave(struct daemon *d, const char *by)
{
	if (d->leave_ns != 0)
		return;
	log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "Node was shut down by %s. It is leaving the ring.",
	    by);
	recorder_text(SITE_LEAVING, 0, (const uint64_t [CS_RECORD_VALUES]) {}, by, strlen(by));
	d->leave_ns = clock_now_ns() + LEAVE_NS;
	leave_local(d);
}

static void
on_shutdown(void *data)
{
	struct daemon *d = data;

	daemon_leave(d, d->shutdown_by);
}

/* The command comes in the middle of a turn, and its client is still to get the reply. */
int
daemon_leave_soon(struct daemon *d, const char *by, size_t len)
{
	int r = d->shutdown_by[0] != '\0' ? 0
	    : qb_loop_job_add(d->loop, QB_LOOP_HIGH, d, on_shutdown);

	if (r == 0)
		(void) snprintf(d->shutdown_by, sizeof d->shutdown_by, "%.*s", (int) len, by);
	return r;
}

/* The daemon goes to the root directory: what it opens later must not depend on where it began. */
int
daemon_path_absolute(const struct daemon *d, char *path, size_t size)
{
	char whole[INSTANCE_PATH_MAX * 2];
	int len;

	if (path[0] == '/' || path[0] == '\0')
		return 0;
	if (d->start_dir[0] == '\0')
		return -ENOENT;
	len = snprintf(whole, sizeof whole, "%s/%s", d->start_dir, path);
	if (len < 0 || (size_t) len >= size || (size_t) len >= sizeof whole)
		return -ENAMETOOLONG;
	memcpy(path, whole, (size_t) len + 1);
	return 0;
}
