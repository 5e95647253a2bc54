/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "exec/config/sbd.h"
#include "exec/config/watchdog.h"

#define USUAL_DEVICE	"/dev/watchdog"
#define USUAL_MAJOR	10
#define USUAL_MINOR	130
/* In the order of precedence. */
#define SYSTEMD_DIRS	"{/etc,/run,/usr/local/lib,/usr/lib}/systemd/"

/* --- devices --- */

/* Resolves links.  The node "watchdog" is another way to the device "watchdog0". */
static void
device_name(const char *root, const char *path, char name[PATH_MAX + 1])
{
	struct stat st;

	if (stat(path, &st) == 0 && S_ISCHR(st.st_mode)
	    && st.st_rdev == makedev(USUAL_MAJOR, USUAL_MINOR))
		(void) snprintf(name, PATH_MAX, "%s" USUAL_DEVICE, root);
	else if (realpath(path, name) == nullptr)
		(void) snprintf(name, PATH_MAX, "%s", path);
	if (strcmp(basename(name), "watchdog") == 0)
		memcpy(name + strlen(name), "0", 2);
}

/* An empty `other` means the usual device. */
static bool
devices_equal(const char *root, const char *device, const char *other)
{
	char usual[PATH_MAX], name[PATH_MAX + 1], other_name[PATH_MAX + 1];
	struct stat a, b;

	(void) snprintf(usual, sizeof usual, "%s" USUAL_DEVICE, root);
	device_name(root, device, name);
	device_name(root, other[0] == '\0' ? usual : other, other_name);
	if (stat(name, &a) < 0 || stat(other_name, &b) < 0)
		return strcmp(name, other_name) == 0;
	if (S_ISCHR(a.st_mode) && S_ISCHR(b.st_mode))
		return a.st_rdev == b.st_rdev;
	return a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

/* The caller frees the text.  NULL: the file cannot be read. */
static char *
text_read(const char *root, const char *name)
{
	char path[PATH_MAX], *text = nullptr;
	size_t size = 0;
	FILE *file;

	(void) snprintf(path, sizeof path, "%s%s", root, name);
	file = fopen(path, "re");
	if (file == nullptr)
		return nullptr;
	if (getdelim(&text, &size, '\0', file) < 0) {
		free(text);
		text = strdup("");
	}
	(void) fclose(file);
	return text;
}

/* --- sbd and Proxmox --- */

static bool
sbd_uses(const char *root, const char *file, const char *device)
{
	char *text = text_read(root, file), path[SBD_VALUE_BYTES];

	if (text == nullptr)
		return false;
	sbd_watchdog_find(text, path);
	free(text);
	return devices_equal(root, device, path);
}

static bool
has_watchdog_mux(const char *root)
{
	char path[PATH_MAX];

	(void) snprintf(path, sizeof path, "%s/usr/sbin/watchdog-mux", root);
	return access(path, F_OK) == 0;
}

/* --- systemd --- */

struct systemd {
	bool feeds;
	char device[PATH_MAX];
};

/* Returns the value if the setting is "NAME = VALUE", and otherwise NULL. */
static const char *
setting_value(const char *setting, const char *name)
{
	setting += strspn(setting, " \t");
	if (strncmp(setting, name, strlen(name)) != 0)
		return nullptr;
	setting += strlen(name);
	setting += strspn(setting, " \t");
	return *setting == '=' ? setting + 1 + strspn(setting + 1, " \t") : nullptr;
}

/* As in systemd, a value that is no time changes nothing. */
static void
systemd_time_take(struct systemd *systemd, const char *value)
{
	if (strpbrk(value, "123456789") != nullptr || strncmp(value, "default", 7) == 0
	    || strncmp(value, "infinity", 8) == 0)
		systemd->feeds = true;
	else if (value[0] == '\0' || value[0] == '0' || strncmp(value, "off", 3) == 0)
		systemd->feeds = false;
}

static void
systemd_read(struct systemd *systemd, const char *root, const char *file, bool is_command_line)
{
	char *text = text_read(root, file), *rest = text;
	const char *setting, *value;

	while ((setting = strsep(&rest, is_command_line ? " \n" : "\r\n")) != nullptr) {
		value = setting_value(setting,
		    is_command_line ? "systemd.watchdog_sec" : "RuntimeWatchdogSec");
		if (value != nullptr)
			systemd_time_take(systemd, value);
		value = setting_value(setting,
		    is_command_line ? "systemd.watchdog_device" : "WatchdogDevice");
		if (value != nullptr)
			(void) snprintf(systemd->device, sizeof systemd->device, "%.*s",
			    (int) strcspn(value, " \t"), value);
	}
	free(text);
}

/* Reads the files in the order of their names.  Of several with one name, the first counts. */
static void
systemd_read_all(struct systemd *systemd, const char *root, const char *names)
{
	char pattern[PATH_MAX];
	const char *last = "";
	glob_t found = {};

	(void) snprintf(pattern, sizeof pattern, "%s" SYSTEMD_DIRS "%s", root, names);
	(void) glob(pattern, GLOB_BRACE, nullptr, &found);
	for (size_t round = 0; round < found.gl_pathc; round++) {
		const char *next = nullptr;

		for (size_t i = 0; i < found.gl_pathc; i++) {
			const char *name = basename(found.gl_pathv[i]);

			if (strcmp(name, last) > 0
			    && (next == nullptr || strcmp(name, basename(next)) < 0))
				next = found.gl_pathv[i];
		}
		if (next == nullptr)
			break;
		systemd_read(systemd, "", next, /* is_command_line= */ false);
		last = basename(next);
	}
	globfree(&found);
}

static bool
systemd_uses(const char *root, const char *device)
{
	struct systemd systemd = {};

	systemd_read_all(&systemd, root, "system.conf");
	systemd_read_all(&systemd, root, "system.conf.d/*.conf");
	systemd_read(&systemd, root, "/proc/cmdline", /* is_command_line= */ true);
	return systemd.feeds && devices_equal(root, device, systemd.device);
}

/* --- the verdict --- */

bool
watchdog_is_wanted(const char *device)
{
	return device[0] != '\0' && strcasecmp(device, "off") != 0;
}

const char *
watchdog_refusal(const char *root, const char *device, bool on_proxmox)
{
	struct stat st;

	if (device[0] != '/')
		return "it is not an absolute path";
	if (sbd_uses(root, "/etc/default/sbd", device)
	    || sbd_uses(root, "/etc/sysconfig/sbd", device))
		return "sbd is configured to use it";
	if ((on_proxmox || has_watchdog_mux(root)) && devices_equal(root, device, ""))
		return "Proxmox's watchdog-mux uses it";
	if (systemd_uses(root, device))
		return "systemd is configured to use it (RuntimeWatchdogSec)";
	if (stat(device, &st) < 0)
		return "it cannot be found";
	/* Feeding would overwrite a file or a disk. */
	if (!S_ISCHR(st.st_mode) && !S_ISFIFO(st.st_mode))
		return "it is not a character device";
	return nullptr;
}
