/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * For `corosync -t`: can the daemon make and use the directories that the file names?
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "exec/config/config.h"
#include "exec/config/schema.h"

/* The daemon makes directories that are missing, also those above.  So the first one that exists
 * decides, which is returned in `at`.  0, or -errno about it. */
static int
directory_check(const char *path, char at[CONFIG_TEXT_MAX])
{
	struct stat st;
	char *slash;

	(void) snprintf(at, CONFIG_TEXT_MAX, "%s", path);
	while (stat(at, &st) < 0) {
		if (errno != ENOENT && errno != ENOTDIR)
			return -errno;
		slash = strrchr(at, '/');
		if (slash == nullptr)
			(void) snprintf(at, CONFIG_TEXT_MAX, ".");
		else
			slash[slash == at ? 1 : 0] = '\0';
	}
	if (!S_ISDIR(st.st_mode))
		return -ENOTDIR;
	if (strcmp(at, path) == 0 && ((st.st_uid != geteuid() && st.st_uid != 0)
	    || (st.st_mode & S_IWOTH) != 0))
		return -EPERM;
	return faccessat(AT_FDCWD, at, W_OK | X_OK, AT_EACCESS) < 0 ? -errno : 0;
}

static void
check(const struct config *config, const char *key, const char *path, enum config_report_kind kind,
    const char *file, struct config_reports *reports)
{
	char at[CONFIG_TEXT_MAX];
	int r = path[0] == '\0' ? 0 : directory_check(path, at);

	if (r < 0)
		config_report(reports, kind, file, config_key_line(config, "system", key),
		    "system.%s: '%.200s' cannot be used: %s%.200s%s", key, path, strcmp(at, path) !=
		    0 ? at : "", strcmp(at, path) != 0 ? ": " : "", r == -EPERM ? "another user "
		    "owns it or can write to it" : strerror(-r));
}

void
config_check_directories(const struct config *config, const char *file,
    struct config_reports *reports)
{
	check(config, "run_dir", config->run_dir, CONFIG_ERROR, file, reports);
	check(config, "state_dir", config->state_dir, CONFIG_WARNING, file, reports);
}
