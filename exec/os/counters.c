/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The files stay open, because opening costs more than reading.  Both versions of cgroups are
 * looked for at their usual places.  A container may see only the lower levels of their trees.
 */
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include <corosync/util/text.h>
#include "exec/os/counters.h"

#define STAT_STEAL	7u	/* columns of /proc/stat */
#define STAT_IDLE	3u
#define STAT_IOWAIT	4u

enum file {
	FILE_GROUPS, FILE_MAIN, FILE_OWN, FILE_STAT, FILE_IO,
	/* These depend on the cgroups. */
	FILE_MEMORY, FILE_EVENTS, FILE_FREEZER, FILE_THROTTLED,
	FILE_COUNT = FILE_THROTTLED + COUNTERS_LEVELS
};

struct group {
	char path[PATH_MAX];
	size_t top;			/* length of the mount point */
};

static struct {
	const char *root;
	int fd[FILE_COUNT];
	char groups[4096];		/* the text of FILE_GROUPS */
	struct group cpu;
	uint64_t cpu_id, freezer_id, unified_id;
	bool quotas_seen;
} kernel;

static int
file_open(const char *dir, const char *name)
{
	char path[PATH_MAX];

	return snprintf(path, sizeof path, "%s/%s", dir, name) >= (int) sizeof path ? -1
	    : open(path, O_RDONLY | O_CLOEXEC);
}

/* The text lasts until the next call. */
static const char *
text_of(int fd)
{
	static char text[65536];
	const ssize_t n = fd < 0 ? 0 : pread(fd, text, sizeof text - 1, 0);

	text[n > 0 ? n : 0] = '\0';
	return text;
}

static const char *
text_at(const char *dir, const char *name)
{
	const int fd = file_open(dir, name);
	const char *text = text_of(fd);

	if (fd >= 0)
		(void) close(fd);
	return text;
}

static uint64_t
number_after(const char *text, const char *key)
{
	const char *at = strstr(text, key);

	return at == nullptr ? 0 : strtoull(at + strlen(key), nullptr, 10);
}

/* --- cgroups --- */

/* The rest of the line like "3:cpu,cpuacct:/path" that has this controller, or NULL. */
static const char *
line_find(const char *controller)
{
	const size_t len = strlen(controller);

	for (const char *at = kernel.groups; (at = strchr(at, ':')) != nullptr;
	    at += strcspn(at, "\n")) {
		bool found = false;

		do {
			const size_t name_len = strcspn(++at, ",:\n");

			found |= name_len == len && strncmp(at, controller, len) == 0;
			at += name_len;
		} while (*at == ',');
		if (found && at[0] == ':' && at[1] == '/')
			return at + 1;
	}
	return nullptr;
}

/* Returns the inode of the directory, or 0.  A container may have a lower level at the mount point,
 * and still see the whole path in FILE_GROUPS. */
static uint64_t
group_find(const char *controller, const char *mount, struct group *ret_group)
{
	const char *at = line_find(controller);
	struct stat st;

	for (; at != nullptr && strncmp(at, "/..", 3) != 0; at += 1 + strcspn(at + 1, "/\n")) {
		struct text text = text_begin(ret_group->path, sizeof ret_group->path);
		const int len = (int) strcspn(at, "\n");

		text_add(&text, "%s/sys/fs/cgroup%s", kernel.root, mount);
		ret_group->top = text.len;
		text_add(&text, "%.*s", len > 1 ? len : 0, at);
		if (stat(text.str, &st) == 0)
			return st.st_ino;
		if (len == 0)
			break;
	}
	*ret_group = (struct group) { .path = "/dev/null", .top = PATH_MAX };
	return 0;
}

static bool
group_up(struct group *group)
{
	char *slash = strrchr(group->path, '/');

	if (slash == nullptr || (size_t) (slash - group->path) < group->top)
		return false;
	*slash = '\0';
	return true;
}

static bool
group_has(const struct group *group, const char *name)
{
	const int fd = file_open(group->path, name);

	return fd >= 0 && close(fd) == 0;
}

/* cpu.stat counts what the quota of its own level does.  Since Linux 6.6, cpu.stat.local includes
 * all levels above.  In version 2 a level gets these counters when the first quota is set. */
static void
quotas_open(void)
{
	struct group group = kernel.cpu;

	kernel.quotas_seen = false;
	for (unsigned int i = 0; i < COUNTERS_LEVELS; i++) {
		int *fd = &kernel.fd[FILE_THROTTLED + i];

		/* The real root has no quota. */
		kernel.quotas_seen = group_has(&group, "release_agent") || (!group_has(&group,
		    "cgroup.events") && group_has(&group, "cgroup.controllers"));
		if (kernel.quotas_seen)
			return;
		*fd = file_open(group.path, "cpu.stat.local");
		kernel.quotas_seen = strstr(text_of(*fd), "throttled_") != nullptr;
		if (*fd < 0)
			*fd = file_open(group.path, "cpu.stat");
		if (kernel.quotas_seen || !group_up(&group))
			return;
	}
}

/* The freezer of version 1 has neither counters nor events, but somebody writes to its file. */
static void
freezer_open(void)
{
	char path[PATH_MAX + 16];
	struct group group;

	kernel.freezer_id = group_find("freezer", "/freezer", &group);
	if (!group_has(&group, "freezer.state"))
		return;
	kernel.fd[FILE_FREEZER] = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	do {
		(void) snprintf(path, sizeof path, "%s/freezer.state", group.path);
		(void) inotify_add_watch(kernel.fd[FILE_FREEZER], path, IN_MODIFY);
	} while (group_up(&group));
}

static void
groups_open(void)
{
	struct group unified;

	for (unsigned int i = FILE_MEMORY; i < FILE_COUNT; i++) {
		if (kernel.fd[i] >= 0)
			(void) close(kernel.fd[i]);
		kernel.fd[i] = -1;
	}
	kernel.unified_id = group_find("", "/unified", &unified);
	if (kernel.unified_id == 0)
		kernel.unified_id = group_find("", "", &unified);
	kernel.fd[FILE_EVENTS] = file_open(unified.path, "cgroup.events");
	(void) text_of(kernel.fd[FILE_EVENTS]);
	kernel.fd[FILE_MEMORY] = file_open(unified.path, "memory.pressure");
	if (kernel.fd[FILE_MEMORY] < 0)
		kernel.fd[FILE_MEMORY] = file_open(kernel.root, "proc/pressure/memory");
	kernel.cpu = unified;
	kernel.cpu_id = line_find("cpu") == nullptr ? kernel.unified_id
	    : group_find("cpu", "/cpu", &kernel.cpu);
	quotas_open();
	freezer_open();
}

bool
counters_follow(void)
{
	struct pollfd changes[] = { { kernel.fd[FILE_EVENTS], POLLPRI, 0 },
	    { kernel.fd[FILE_FREEZER], POLLIN, 0 } };
	const uint64_t freezer_id = kernel.freezer_id, unified_id = kernel.unified_id;
	const bool used = poll(changes, 2, 0) > 0;
	const char *groups = text_of(kernel.fd[FILE_GROUPS]);
	char events[1024];

	if (strncmp(groups, kernel.groups, sizeof kernel.groups - 1) != 0) {
		(void) snprintf(kernel.groups, sizeof kernel.groups, "%.4095s", groups);
		groups_open();
	} else if (used) {
		(void) text_of(kernel.fd[FILE_EVENTS]);
		if (changes[1].revents != 0)
			(void) !read(kernel.fd[FILE_FREEZER], events, sizeof events);
	}
	return used || freezer_id != kernel.freezer_id || unified_id != kernel.unified_id;
}

/* --- samples --- */

void
counters_begin(const char *root)
{
	static const char *const names[FILE_COUNT] = {
		[FILE_GROUPS] = "proc/self/cgroup", [FILE_MAIN] = "proc/self/schedstat",
		[FILE_OWN] = "proc/thread-self/schedstat", [FILE_STAT] = "proc/stat",
		[FILE_IO] = "proc/pressure/io",
	};

	kernel.root = root;
	for (unsigned int i = 0; i < FILE_COUNT; i++)
		kernel.fd[i] = names[i] == nullptr ? -1 : file_open(root, names[i]);
	(void) counters_follow();
}

static void
processors_read(uint64_t *value)
{
	const uint64_t tick_ns = SEC_NS / (uint64_t) sysconf(_SC_CLK_TCK);
	char *end;

	for (const char *at = text_of(kernel.fd[FILE_STAT]); (at = strstr(at, "\ncpu")) != nullptr;
	    at = end) {
		const unsigned long cpu = strtoul(at + 4, &end, 10) % COUNTERS_CPUS;

		for (unsigned int i = 0; i <= STAT_STEAL; i++) {
			const uint64_t ns = strtoull(end, &end, 10) * tick_ns;

			if (i == STAT_STEAL)
				value[COUNTER_STOLEN + cpu] += ns;
			else if (i != STAT_IDLE && i != STAT_IOWAIT)
				value[COUNTER_BUSY + cpu] += ns;
		}
	}
}

void
counters_read(struct counters *ret_counters)
{
	const char *text = text_of(kernel.fd[FILE_MAIN]);
	const uint64_t monotonic_ns = clock_now_ns(), boot_ns = clock_read_ns(CLOCK_BOOTTIME);
	static uint64_t suspended_ns;
	uint64_t *value = ret_counters->value;
	struct rusage usage;

	/* The clocks cannot be compared if this thread was interrupted between them. */
	if (clock_now_ns() < monotonic_ns + MS_NS)
		suspended_ns = boot_ns - monotonic_ns;
	*ret_counters = (struct counters) { .cpu_group = kernel.cpu_id };
	value[COUNTER_TIME] = boot_ns;
	value[COUNTER_SUSPENDED] = suspended_ns;
	value[COUNTER_RAN] = number_after(text, "");
	value[COUNTER_WAITED] = number_after(text, " ");
	if (getrusage(RUSAGE_SELF, &usage) == 0)
		value[COUNTER_FAULTS] = (uint64_t) usage.ru_majflt;
	value[COUNTER_MEMORY] = number_after(text_of(kernel.fd[FILE_MEMORY]), "total=") * 1000;
	value[COUNTER_IO] = number_after(text_of(kernel.fd[FILE_IO]), "total=") * 1000;
	for (unsigned int i = 0; i < COUNTERS_LEVELS; i++) {
		text = text_of(kernel.fd[FILE_THROTTLED + i]);
		value[COUNTER_THROTTLED + i] = number_after(text, "throttled_time ")
		    + number_after(text, "throttled_usec ") * 1000;
	}
	processors_read(value);
}

uint64_t
counters_own_wait_ns(void)
{
	return number_after(text_of(kernel.fd[FILE_OWN]), " ");
}

/* Only x86 has a flag for it.  s390x names its hypervisor, and ARM's firmware the product. */
static bool
is_guest(void)
{
	static const char *const signs[][2] = {
		{ "proc/cpuinfo", " hypervisor" }, { "proc/sysinfo", "VM00 " },
		{ "sys/class/dmi/id/product_name", "Virtual Machine" },
		{ "sys/class/dmi/id/sys_vendor", "QEMU" },
		{ "sys/class/dmi/id/sys_vendor", "VMware" },
		{ "proc/device-tree/compatible", "dummy-virt" },
	};
	bool found = false;

	for (size_t i = 0; i < sizeof signs / sizeof signs[0] && !found; i++)
		found = strstr(text_at(kernel.root, signs[i][0]), signs[i][1]) != nullptr;
	return found;
}

struct circumstances
counters_circumstances(void)
{
	const int policy = sched_getscheduler(getpid()) & ~SCHED_RESET_ON_FORK;
	const uint64_t period_us = number_after(text_at(kernel.cpu.path, "cpu.rt_period_us"), "");
	const uint64_t runtime_us = number_after(text_at(kernel.cpu.path, "cpu.rt_runtime_us"), "");
	static int guest = -1;

	if (guest < 0)
		guest = is_guest();
	return (struct circumstances) {
		.guest = guest, .realtime = policy == SCHED_RR || policy == SCHED_FIFO,
		.quotas_seen = kernel.quotas_seen,
		.realtime_gap_ns = runtime_us < period_us ? (period_us - runtime_us) * 1000 : 0,
	};
}
