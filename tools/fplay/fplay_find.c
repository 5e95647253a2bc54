/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/util/proc.h>
#include "tools/fplay/fplay_config.h"
#include "tools/fplay/fplay_find.h"

#define NAME_CHARACTERS	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
#define PLACE_COPY	(CS_RECORD_WAITING_MAX + 1)

/* Whether the file exists, or lies where this user may not look. */
static bool
may_exist(const char *path)
{
	return access(path, F_OK) == 0 || errno == EACCES;
}

/* Users who have not run a daemon of their own mean that of root, if there is one. */
static bool
default_directories(const char *instance, char ret_run[PATH_MAX], char ret_state[PATH_MAX])
{
	const char *xdg = getenv("XDG_RUNTIME_DIR"), *dash = instance[0] != '\0' ? "-" : "";
	char own[PATH_MAX];

	(void) snprintf(ret_run, PATH_MAX, "%s/corosync%s%s", CS_RUNSTATEDIR, dash, instance);
	(void) snprintf(ret_state, PATH_MAX, "%s/lib/corosync%s%s", CS_LOCALSTATEDIR, dash,
	    instance);
	if (geteuid() == 0)
		return true;
	if (xdg != nullptr && xdg[0] == '/')
		(void) snprintf(own, sizeof own, "%s/corosync%s%s", xdg, dash, instance);
	else
		(void) snprintf(own, sizeof own, "/tmp/corosync-%u%s%s", (unsigned int) geteuid(),
		    dash, instance);
	if (access(own, F_OK) != 0 && (may_exist(ret_run) || may_exist(ret_state)))
		return true;
	memcpy(ret_run, own, sizeof own);
	return snprintf(ret_state, PATH_MAX, "%s/state", own) < PATH_MAX;
}

const char *
fplay_configuration(void)
{
	const char *path = getenv("COROSYNC_MAIN_CONFIG_FILE");

	return path != nullptr ? path : CS_SYSCONFDIR "/corosync/corosync.conf";
}

bool
fplay_directories(const char *instance, char ret_run[PATH_MAX], char ret_state[PATH_MAX])
{
	const char *managed = getenv("STATE_DIRECTORY");
	char used[PATH_MAX], suffix[64];

	if (instance == nullptr)
		instance = getenv("COROSYNC_INSTANCE");
	if (instance == nullptr)
		instance = "";
	if (instance[strspn(instance, NAME_CHARACTERS)] != '\0'
	    || !default_directories(instance, ret_run, ret_state))
		return false;
	if (managed != nullptr && managed[0] == '/' && instance[0] == '\0')
		(void) snprintf(ret_state, PATH_MAX, "%.*s", (int) strcspn(managed, ":"), managed);
	/* The file can name other directories.  The daemon adds the name of the instance. */
	(void) snprintf(suffix, sizeof suffix, "%s%.60s", instance[0] != '\0' ? "-" : "", instance);
	fplay_config_path(fplay_configuration(), "system", "run_dir", suffix, ret_run);
	fplay_config_path(fplay_configuration(), "system", "state_dir", suffix, ret_state);
	/* The daemon may use another file, which was given with its option -c. */
	(void) snprintf(used, sizeof used, "%.4000s/" FPLAY_USED_NAME, ret_run);
	fplay_config_path(used, "system", "state_dir", suffix, ret_state);
	return true;
}

/* The places of records, from the newest run to the oldest.  A record waits in the run directory
 * until it is stored in the state directory, where number 0 is a copy of the newest run. */
static void
place_path(const char *run, const char *state, unsigned int place, char ret_path[PATH_MAX])
{
	if (place == 0)
		(void) snprintf(ret_path, PATH_MAX, "%.4000s/" CS_RECORD_NAME, run);
	else if (place < PLACE_COPY)
		(void) snprintf(ret_path, PATH_MAX, "%.4000s/" CS_RECORD_WAITING_NAME, run,
		    CS_RECORD_WAITING_MAX - place);
	else
		(void) snprintf(ret_path, PATH_MAX, "%.4000s/" CS_RECORD_OLD_NAME, state,
		    place - PLACE_COPY);
}

static bool
daemon_runs(const struct cs_record_head *h)
{
	char line[64], host[sizeof h->host], *end;

	if (h->end != CS_RECORD_RUNNING || h->pid == 0
	    || gethostname(host, sizeof host) != 0 || strncmp(host, h->host, sizeof host - 1) != 0)
		return false;
	proc_read((pid_t) h->pid, "stat", line, sizeof line);
	line[strcspn(line, "\n")] = '\0';
	/* "4711 (corosync) S ...".  A dead process that nobody has waited for has the state Z. */
	end = strrchr(line, ')');
	return strstr(line, "corosync") != nullptr && end != nullptr && strncmp(end, ") Z", 3) != 0;
}

/* All zero: the file has none. */
static struct cs_record_head
head_read(const char *path)
{
	struct cs_record_head head;
	const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	const bool good = fd >= 0 && read(fd, &head, sizeof head) == (ssize_t) sizeof head;

	if (fd >= 0)
		(void) close(fd);
	return good ? head : (struct cs_record_head) {};
}

/* A user who may not look into a directory learns that from opening the file. */
bool
fplay_find(const char *instance, unsigned int life, char ret_path[PATH_MAX])
{
	char run[PATH_MAX], state[PATH_MAX];
	uint64_t start[FPLAY_LIVES_MAX + 1] = {};
	unsigned int number = 0;

	if (!fplay_directories(instance, run, state))
		return false;
	for (unsigned int place = 0; place <= FPLAY_LIVES_MAX; place++) {
		struct cs_record_head head;
		bool known;

		place_path(run, state, place, ret_path);
		if (!may_exist(ret_path))
			continue;
		head = head_read(ret_path);
		start[place] = head.start_wall_ns;	/* It identifies the run. */
		/* The present daemon may have a run directory that is not known here. */
		known = place == PLACE_COPY
		    && (start[0] != 0 ? start[place] == 0 : daemon_runs(&head));
		for (unsigned int i = 0; i < place; i++)
			known |= start[i] != 0 && start[i] == start[place];
		number += place > 0 && !known;
		if (number >= life)
			return true;
	}
	/* There is no such life, so the caller gets the name of a missing file. */
	for (unsigned int place = life == 0 ? 0 : PLACE_COPY + life;
	    place <= FPLAY_LIVES_MAX + life; place++) {
		place_path(run, state, place, ret_path);
		if (!may_exist(ret_path))
			break;
	}
	return true;
}

bool
fplay_is_alive(const struct fplay_file *file)
{
	return !fplay_file_is_partial(file) && daemon_runs(fplay_file_head(file));
}

bool
fplay_is_written(const struct fplay_file *file)
{
	char path[64], line[PATH_MAX + 128];
	unsigned long long inode;
	bool found = false;
	struct stat st;
	FILE *maps;

	(void) snprintf(path, sizeof path, "/proc/%u/maps",
	    (unsigned int) fplay_file_head(file)->pid);
	maps = stat(fplay_file_path(file), &st) == 0 ? fopen(path, "re") : nullptr;
	while (maps != nullptr && !found && fgets(line, sizeof line, maps) != nullptr)
		found = sscanf(line, "%*s %*s %*s %*s %llu", &inode) == 1 && inode == st.st_ino;
	if (maps != nullptr)
		(void) fclose(maps);
	return found;
}
