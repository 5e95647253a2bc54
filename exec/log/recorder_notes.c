/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Leaves a note in the state directory for each stored run that did not exit cleanly.
 *
 * "crm report" calls corosync-blackbox only if that directory has a regular file with "fdata" in
 * its name, whose modification time lies in the period of the report.  So a note has the time of
 * the crash.  It is removed with the record of its run, which limits the number of notes.
 */
#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "exec/log/record_past.h"
#include "exec/log/recorder_internal.h"

/* The number is the start of the run.  The dumps of Corosync 3 have a date after "fdata-". */
#define NOTE_PREFIX	"fdata-crash-"
#define NOTE_SUFFIX	".txt"

static const char *
note_path(const struct recorder_config *config, const struct cs_record_head *head,
    char path[PATH_MAX])
{
	(void) snprintf(path, PATH_MAX, "%.4000s/" NOTE_PREFIX "%" PRIu64 NOTE_SUFFIX,
	    config->state_dir, head->start_wall_ns);
	return path;
}

/* An empty note serves its purpose too, so a full disk is no error. */
void
note_write(const struct recorder_config *config, const struct cs_record_head *head,
    uint64_t end_wall_ns)
{
	const struct timespec end = clock_timespec(end_wall_ns);
	char path[PATH_MAX], text[160];
	const int len = snprintf(text, sizeof text, "The daemon with the process id %" PRIu32
	    " did not exit cleanly.  corosync-blackbox prints its last events.\n", head->pid);
	const int fd = open(note_path(config, head, path), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC,
	    0600);

	if (fd < 0)
		return;
	(void) !write(fd, text, (size_t) len);
	(void) futimens(fd, (const struct timespec []) { end, end });
	(void) close(fd);
}

/* Writes the missing note if this run did not exit cleanly.  Returns the start time of such a run,
 * or 0 if the run exited cleanly or cannot be read. */
static uint64_t
note_ensure(const struct recorder_config *config, unsigned int number)
{
	char path[PATH_MAX];
	const int fd = open(lives_path(config, number, path), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct cs_record_head head;
	struct record_past past;
	bool has_crashed;

	if (fd < 0)
		return 0;
	has_crashed = record_head_read(fd, &head) && head.end != CS_RECORD_STOPPED;
	if (has_crashed && access(note_path(config, &head, path), F_OK) != 0
	    && record_past_read(fd, &past))
		note_write(config, &head, past.end_ns + head.wall_offset_ns);
	(void) close(fd);
	return has_crashed ? head.start_wall_ns : 0;
}

static bool
note_is_orphan(const char *name, const uint64_t start_ns[LIVES_MAX + 1])
{
	uint64_t named_ns;
	char *end;

	if (strncmp(name, NOTE_PREFIX, strlen(NOTE_PREFIX)) != 0)
		return false;
	named_ns = strtoull(name + strlen(NOTE_PREFIX), &end, 10);
	for (unsigned int i = 0; i <= LIVES_MAX; i++)
		if (start_ns[i] == named_ns)
			return false;
	return strcmp(end, NOTE_SUFFIX) == 0;
}

void
notes_update(const struct recorder_config *config, unsigned int first)
{
	uint64_t start_ns[LIVES_MAX + 1] = {};
	const struct dirent *entry;
	DIR *directory;

	for (unsigned int i = first; i <= LIVES_MAX; i++)
		start_ns[i] = note_ensure(config, i);
	directory = opendir(config->state_dir);
	if (directory == nullptr)
		return;
	while ((entry = readdir(directory)) != nullptr)
		if (note_is_orphan(entry->d_name, start_ns))
			(void) unlinkat(dirfd(directory), entry->d_name, 0);
	(void) closedir(directory);
}
