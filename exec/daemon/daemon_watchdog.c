/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Feeds resources.watchdog_device, so that the machine is reset when the daemon hangs or fails.
 * The main loop orders each write, and a helper thread does it, because some drivers block for
 * seconds.  While the device is armed, a file in the run directory has its timeout.  A daemon that
 * finds this file lets the reset happen that the failure of its predecessor has begun.
 */
#include <config.h>

#include <errno.h>
#include <fcntl.h>
#include <linux/watchdog.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "exec/config/schema.h"
#include "exec/config/watchdog.h"
#include "exec/daemon/daemon.h"
#include "exec/log/log.h"
#include "exec/os/work.h"

#define FEEDS_PER_TIMEOUT	4u	/* and at least one each second */
#define RESET_TIMEOUTS		2u	/* some devices reset only at the second expiry */
#define TIMEOUT_S_MAX		3600	/* that the file of a predecessor can have */
#define DISARM_MS		5000u

/* The helper thread owns this from work_add() until the report. */
static struct device {
	struct work_job job;
	char path[CONFIG_TEXT_MAX];
	char armed_file[INSTANCE_PATH_MAX + 16];
	bool on_proxmox;
	bool has_waited;		/* for the reset after a predecessor */
	int fd;
	int wanted_s, asked_s;		/* the timeout of the file, and the last one requested */
	int timeout_s;			/* the one in force, or that of the predecessor */
	const char *refusal;		/* why it stays closed */
	int error;			/* errno of the last step */
} device = { .fd = -1 };

static struct {
	int timer_fd;
	bool has_begun;
	int told_s, told_error;
	struct work_job disarm;
} feeder = { .timer_fd = -1 };

static struct work_queue queue = { .threads_max = 1, .stays = true, .finish_ms = DISARM_MS };

/* --- in the helper thread --- */

/* Returns the timeout of a device that a predecessor has left armed, or 0. */
static int
armed_file_read(void)
{
	FILE *file = fopen(device.armed_file, "re");
	char text[16] = "";

	if (file == nullptr)
		return 0;
	text[fread(text, 1, sizeof text - 1, file)] = '\0';
	(void) fclose(file);
	return (int) MIN(MAX(strtol(text, nullptr, 10), 1), TIMEOUT_S_MAX);
}

static void
armed_file_write(void)
{
	const int fd = open(device.armed_file,
	    O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);

	if (fd < 0)
		return;
	(void) dprintf(fd, "%d\n", device.timeout_s);
	(void) close(fd);
}

/* A FIFO stands in for a device in tests. */
static bool
is_watchdog(int fd)
{
	struct watchdog_info info;
	struct stat st;

	return fstat(fd, &st) == 0
	    && (S_ISFIFO(st.st_mode) || ioctl(fd, WDIOC_GETSUPPORT, &info) == 0);
}

/* Load that does not delay the main loop must not reset the machine. */
static void
priority_take(void)
{
	struct sched_param priority;

	if (sched_getparam(getpid(), &priority) == 0)
		(void) sched_setscheduler(0, sched_getscheduler(getpid()), &priority);
}

static void
device_open(void)
{
	device.refusal = watchdog_refusal("", device.path, device.on_proxmox);
	if (device.refusal != nullptr)
		return;
	device.timeout_s = device.has_waited ? 0 : armed_file_read();
	device.has_waited = true;
	if (device.timeout_s > 0)
		return;
	priority_take();
	device.fd = open(device.path, O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	if (device.fd < 0) {
		device.refusal = errno == EBUSY ? "another program has it open"
		    : strerrordesc_np(errno);
	} else if (!is_watchdog(device.fd)) {
		device.refusal = "it is not a watchdog";
		(void) close(device.fd);
		device.fd = -1;
	}
}

/* The driver may round the time, or keep its own. */
static void
timeout_set(void)
{
	device.timeout_s = device.asked_s = device.wanted_s;
	if (ioctl(device.fd, WDIOC_SETTIMEOUT, &device.timeout_s) < 0)
		(void) ioctl(device.fd, WDIOC_GETTIMEOUT, &device.timeout_s);
	device.timeout_s = MAX(device.timeout_s, 1);
	armed_file_write();
}

static void
device_feed(void *)
{
	if (device.fd < 0)
		device_open();
	if (device.fd < 0)
		return;
	if (device.asked_s != device.wanted_s)
		timeout_set();
	device.error = write(device.fd, "", 1) < 0 ? errno : 0;
}

/* Without this letter, closing the device leaves it armed. */
static void
device_disarm(void *)
{
	if (device.fd < 0)
		return;
	if (write(device.fd, "V", 1) == 1)
		(void) unlink(device.armed_file);
	(void) close(device.fd);
}

/* --- in the main loop --- */

static void
job_keep(void *)
{
}

static void
timer_set(uint64_t ns)
{
	const struct itimerspec timer = { .it_value = clock_timespec(ns) };

	(void) timerfd_settime(feeder.timer_fd, 0, &timer, nullptr);
}

static void
refusal_log(const char *why)
{
	log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "This daemon does not feed the watchdog %s: %s.",
	    device.path, why);
}

static void
feed_log(void)
{
	if (device.timeout_s != feeder.told_s)
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "The watchdog %s resets this machine when "
		    "the daemon has not fed it for %d s.", device.path, device.timeout_s);
	if (device.error != 0 && device.error != feeder.told_error)
		log_line(LOG_SUBSYS_MAIN, LOG_ERR, "The watchdog %s cannot be fed: %s.",
		    device.path, strerror(device.error));
	feeder.told_s = device.timeout_s;
	feeder.told_error = device.error;
}

static void
on_fed(void *, void *)
{
	const uint64_t timeout_ns = (uint64_t) device.timeout_s * SEC_NS;

	if (device.refusal != nullptr) {
		refusal_log(device.refusal);
	} else if (device.fd < 0) {
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The previous daemon has failed, so the "
		    "watchdog %s is about to reset this machine.  Otherwise it is fed again in "
		    "%u s.", device.path, RESET_TIMEOUTS * (unsigned int) device.timeout_s);
		timer_set(RESET_TIMEOUTS * timeout_ns);
	} else {
		feed_log();
		timer_set(MIN(timeout_ns / FEEDS_PER_TIMEOUT, SEC_NS));
	}
}

/* Only the report of a step sets the timer, so there is one step at a time. */
static int
feed_order(struct daemon *d)
{
	device.wanted_s = (int) d->config.watchdog_timeout_s;
	device.job = (struct work_job) {
		.run = device_feed, .done = on_fed, .release = job_keep, .owner = &feeder,
	};
	return work_add(&queue, &device.job);
}

static int32_t
on_timer(int32_t fd, int32_t, void *data)
{
	uint64_t count;

	/* The queue has its thread, so this needs no resources. */
	if (read(fd, &count, sizeof count) == sizeof count)
		(void) feed_order(data);
	return 0;
}

void
daemon_watchdog_begin(struct daemon *d)
{
	int r;

	if (feeder.has_begun || !watchdog_is_wanted(d->config.watchdog_device))
		return;
	feeder.has_begun = true;
	memcpy(device.path, d->config.watchdog_device, sizeof device.path);
	(void) snprintf(device.armed_file, sizeof device.armed_file, "%s/watchdog",
	    d->instance.run_dir);
	device.on_proxmox = d->config.on_proxmox;
	/* A timer of libqb would need memory each time. */
	feeder.timer_fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	r = feeder.timer_fd < 0 ? -errno
	    : qb_loop_poll_add(d->loop, QB_LOOP_HIGH, feeder.timer_fd, POLLIN, d, on_timer);
	if (r == 0)
		r = feed_order(d);
	if (r < 0)
		refusal_log(strerror(-r));
}

void
daemon_watchdog_end(struct daemon *d)
{
	if (feeder.timer_fd < 0)
		return;
	work_abandon(&feeder);
	(void) qb_loop_poll_del(d->loop, feeder.timer_fd);
	(void) close(feeder.timer_fd);
	if (d->status != PROCESS_EXIT_DONE)
		return;
	feeder.disarm = (struct work_job) { .run = device_disarm, .release = job_keep };
	(void) work_add(&queue, &feeder.disarm);
}

void
daemon_watchdog_check(struct daemon *d)
{
	const char *path = d->config.watchdog_device;
	const char *why = watchdog_is_wanted(path)
	    ? watchdog_refusal("", path, d->config.on_proxmox) : nullptr;

	if (why != nullptr)
		config_report(&d->reports, CONFIG_WARNING, d->options->config_file,
		    config_key_line(&d->config, "resources", "watchdog_device"),
		    "resources.watchdog_device %s is not used: %s", path, why);
}
