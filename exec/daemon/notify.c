/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <config.h>

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <pthread.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/un.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include <corosync/util/escape.h>
#include "exec/config/value.h"
#include "exec/lastword/last_words.h"
#include "exec/log/log.h"
#include "exec/log/pause_watch.h"
#include "exec/daemon/notify.h"
#include "exec/os/thread.h"

#define EXTEND_EVERY_S	5
#define EXTEND_USEC	"30000000"
#define WATCHDOG_USEC_MAX	(UINT64_C(1000000) * 86400 * 365)

static struct {
	struct sockaddr_un address;
	socklen_t address_len;		/* 0: no manager listens */
	int fd;
	int watch_fd;			/* to the process that watches us; or -1 */
	uint64_t watchdog_usec;		/* 0: the manager does not watch us */
	uint64_t pause_usec;		/* the ring keeps a node that pauses for so long */
	uint64_t reported_ns, allowed_ns;	/* the last report, and its time limit */
	uint64_t belated_ns;		/* the last report that may have come too late */
	pthread_mutex_t lock;		/* of what follows */
	pthread_cond_t wake;
	bool starting;			/* the thread runs */
	char ready[512];		/* what the thread is to send as its last message */
} notify = { .fd = -1, .watch_fd = -1 };

/* A path, or an abstract name behind '@'. */
static void
address_init(const char *name)
{
	size_t len = strlen(name);

	if ((name[0] != '/' && name[0] != '@') || len < 2
	    || len >= sizeof notify.address.sun_path)
		return;
	notify.address.sun_family = AF_UNIX;
	memcpy(notify.address.sun_path, name, len);
	if (name[0] == '@')
		notify.address.sun_path[0] = '\0';
	notify.address_len = (socklen_t) (offsetof(struct sockaddr_un, sun_path) + len +
	    (name[0] == '/'));
}

static void
watchdog_init(void)
{
	const char *usec = secure_getenv("WATCHDOG_USEC"), *pid = secure_getenv("WATCHDOG_PID");
	uint64_t number;

	if (usec == nullptr || config_number(usec, &number) < 0 || number > WATCHDOG_USEC_MAX)
		return;
	notify.watchdog_usec = number;
	/* The variables may be meant for a process that started us. */
	if (pid != nullptr && (config_number(pid, &number) < 0 || number != (uint64_t) getpid()))
		notify.watchdog_usec = 0;
}

void
notify_init(void)
{
	const char *name = secure_getenv("NOTIFY_SOCKET");

	if (name == nullptr)
		return;
	address_init(name);
	if (notify.address_len > 0)
		watchdog_init();
}

/* Returns false when the manager's queue is full, and `flags` has MSG_DONTWAIT. */
static bool
message_send(const char *text, int flags)
{
	ssize_t n;

	if (notify.fd < 0)
		return true;
	do {
		n = sendto(notify.fd, text, strlen(text), flags | MSG_NOSIGNAL,
		    (const struct sockaddr *) &notify.address, notify.address_len);
	} while (n < 0 && errno == EINTR);
	return n >= 0 || (errno != EAGAIN && errno != ENOBUFS);
}

/* --- the start ------------------------------------------------------------------------------- */

/* Waits for the next extension.  Returns true when the start is over; `notify.lock` is held. */
static bool
start_wait(void)
{
	const struct timespec until = clock_timespec(clock_now_ns() + EXTEND_EVERY_S * SEC_NS);
	int r = 0;

	while (notify.ready[0] == '\0' && r != ETIMEDOUT)
		r = pthread_cond_clockwait(&notify.wake, &notify.lock, CLOCK_MONOTONIC, &until);
	return notify.ready[0] != '\0';
}

/* This thread may wait for the manager, so the message that we are ready cannot get lost. */
static void *
start_thread(void *)
{
	(void) pthread_mutex_lock(&notify.lock);
	while (!start_wait()) {
		(void) pthread_mutex_unlock(&notify.lock);
		(void) message_send("EXTEND_TIMEOUT_USEC=" EXTEND_USEC, 0);
		(void) pthread_mutex_lock(&notify.lock);
	}
	(void) pthread_mutex_unlock(&notify.lock);
	(void) message_send(notify.ready, 0);
	return nullptr;
}

void
notify_starting(bool moved)
{
	pthread_t thread;
	char text[64];
	int r;

	if (notify.address_len == 0)
		return;
	notify.fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (notify.fd < 0) {
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "This daemon cannot send notifications to "
		    "systemd: %s", strerror(errno));
		return;
	}
	if (moved) {
		(void) snprintf(text, sizeof text, "MAINPID=%ld", (long) getpid());
		(void) message_send(text, MSG_DONTWAIT);
	}
	(void) message_send("STATUS=starting\nEXTEND_TIMEOUT_USEC=" EXTEND_USEC, MSG_DONTWAIT);
	thread_lock_init(&notify.lock);
	(void) pthread_cond_init(&notify.wake, nullptr);
	r = thread_start(&thread, start_thread, nullptr);
	if (r < 0) {
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The daemon cannot extend systemd's start "
		    "timeout, so a slow start may be aborted: %s", strerror(-r));
		return;
	}
	(void) pthread_detach(thread);
	notify.starting = true;
}

void
notify_ready(const char *status)
{
	char text[sizeof notify.ready];

	(void) snprintf(text, sizeof text, "READY=1\nSTATUS=%s", status);
	if (!notify.starting) {
		(void) message_send(text, MSG_DONTWAIT);
		return;
	}
	notify.starting = false;
	(void) pthread_mutex_lock(&notify.lock);
	memcpy(notify.ready, text, sizeof text);
	(void) pthread_cond_signal(&notify.wake);
	(void) pthread_mutex_unlock(&notify.lock);
}

/* --- later ----------------------------------------------------------------------------------- */

void
notify_status(const char *status)
{
	char line[700], text[720];

	/* A line break would begin another variable. */
	(void) text_escape(TEXT_LINE, status, strlen(status), line, sizeof line);
	(void) snprintf(text, sizeof text, "STATUS=%s", line);
	(void) message_send(text, MSG_DONTWAIT);
}

static void
watch_end(void)
{
	if (notify.watch_fd >= 0)
		(void) close(notify.watch_fd);
	notify.watch_fd = -1;
}

void
notify_stopping(void)
{
	watch_end();
	(void) message_send("STOPPING=1\nSTATUS=leaving the ring", MSG_DONTWAIT);
}

/* The manager acts when it has heard nothing for its whole time: two reports may get lost. */
static uint64_t
watchdog_interval_usec(void)
{
	return notify.watchdog_usec / 3;
}

static bool
watchdog_is_overdue(void)
{
	return notify.reported_ns != 0
	    && clock_now_ns() - notify.reported_ns >= notify.watchdog_usec * 1000;
}

/* After a pause of the whole machine, the manager's timer may run before this daemon does.  So a
 * process that pauses with us keeps the time, if the unit says that the manager listens to it. */
static void
watch_begin(void)
{
	const char *wish = secure_getenv("COROSYNC_HANG_WATCH");
	int pair[2], manager_fd;

	if (wish == nullptr || strcmp(wish, "yes") != 0
	    || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) < 0)
		return;
	notify.watch_fd = pair[0];
	manager_fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (manager_fd >= 0) {
		if (connect(manager_fd, (struct sockaddr *) &notify.address,
		    notify.address_len) == 0)
			(void) last_words_watch_start(pair[1], manager_fd);
		(void) close(manager_fd);
	}
	(void) close(pair[1]);
}

/* Returns false if there is no such process, or if it does not read. */
static bool
watch_report(uint64_t usec)
{
	if (notify.watch_fd < 0)
		return false;
	if (send(notify.watch_fd, &usec, sizeof usec, MSG_DONTWAIT | MSG_NOSIGNAL) > 0)
		return true;
	log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "The helper process that detects a hung daemon is "
	    "not running.  The watchdog of systemd takes over, and may kill the daemon after a "
	    "pause of the whole machine.");
	watch_end();
	return false;
}

/* A pause may begin just before a report is due, and the manager must wait for its end.  A second
 * interval is the margin.  Each report has the time, because any of them may get lost. */
static void
watchdog_report(void)
{
	uint64_t needed_usec = notify.pause_usec + 2 * watchdog_interval_usec();
	char text[64];

	if (needed_usec < notify.watchdog_usec)
		needed_usec = notify.watchdog_usec;
	if (watchdog_is_overdue())
		notify.belated_ns = clock_now_ns();
	notify.reported_ns = clock_now_ns();
	notify.allowed_ns = needed_usec * 1000;
	/* A time of 0 stops the manager's timer. */
	(void) snprintf(text, sizeof text, "WATCHDOG=1\nWATCHDOG_USEC=%" PRIu64,
	    watch_report(needed_usec) ? 0 : needed_usec);
	(void) message_send(text, MSG_DONTWAIT);
}

bool
notify_watchdog_bites(void)
{
	const uint64_t now_ns = clock_now_ns(), silent_ns = now_ns - notify.reported_ns;

	/* The main loop may have had some turns before the signal reached it. */
	if (!watchdog_is_overdue()
	    && (notify.belated_ns == 0 || now_ns > notify.belated_ns + 5 * SEC_NS))
		return false;
	pause_watch_watchdog(silent_ns, silent_ns < notify.allowed_ns + 2 * SEC_NS);
	return true;
}

void
notify_watchdog_allow(uint64_t pause_ns)
{
	notify.pause_usec = pause_ns / 1000;
	if (notify.watchdog_usec > 0)
		watchdog_report();
}

static int32_t
on_watchdog(int32_t fd, int32_t revents, void *data)
{
	uint64_t count;

	(void) revents, (void) data;
	(void) !read(fd, &count, sizeof count);
	watchdog_report();
	return 0;
}

void
notify_watchdog_begin(qb_loop_t *loop)
{
	uint64_t every_ns = watchdog_interval_usec() * 1000;
	const struct timespec every = clock_timespec(every_ns);
	const struct itimerspec timer = { .it_interval = every, .it_value = every };
	int fd;

	if (every_ns == 0)
		return;
	watch_begin();
	/* A timer of libqb would need memory each time. */
	fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	if (fd >= 0 && timerfd_settime(fd, 0, &timer, nullptr) == 0
	    && qb_loop_poll_add(loop, QB_LOOP_MED, fd, POLLIN, nullptr, on_watchdog) == 0)
		return;
	log_line(LOG_SUBSYS_MAIN, LOG_ERR, "The watchdog of systemd will kill this daemon after "
	    "%" PRIu64 " ms, because the timer that feeds it could not be created: %s",
	    notify.watchdog_usec / 1000, strerror(errno));
	if (fd >= 0)
		(void) close(fd);
}
