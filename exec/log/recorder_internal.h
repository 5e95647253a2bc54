/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the files of the flight recorder share.
 */
#ifndef CORE_RECORDER_INTERNAL_H
#define CORE_RECORDER_INTERNAL_H
#include <limits.h>

#include "exec/log/recorder.h"

#define RECORDER_RINGS	20u
#define LIVES_MAX	100u		/* as the key logging.blackbox_history allows */

/* recorder_write.c: the mapped file, or NULL. */
struct cs_record_head *recorder_head(void);

/* recorder_keep.c.  The path of a file in the state directory; 0 is the present run. */
const char *lives_path(const struct recorder_config *config, unsigned int number,
    char path[PATH_MAX]);
/* The number of the file there that has this run, or -1. */
int lives_find(const struct recorder_config *config, const char *path);
/* Renames the record of the last run within the run directory, which takes no time. */
void lives_set_aside(const struct recorder_config *config);
/* Logs how the last run ended, and returns the wall clock of its start, or 0. */
uint64_t lives_tell(const struct recorder_config *config);
/* Frees the number 0.  0 or -errno. */
[[nodiscard]] int lives_advance(const struct recorder_config *config);
/* Moves the records that were set aside to the state directory. */
void lives_store(const struct recorder_config *config);
/* Makes the names in the state directory durable.  0 or -errno. */
[[nodiscard]] int lives_sync(const struct recorder_config *config);

/* recorder_notes.c: notes that this run has crashed at that time.  It takes no lock. */
void note_write(const struct recorder_config *config, const struct cs_record_head *head,
    uint64_t end_wall_ns);
/* Makes the notes match the stored runs from the number `first` on, which must all have ended. */
void notes_update(const struct recorder_config *config, unsigned int first);

/* recorder_history.c: brings the history on disk up to date.  0 or -errno. */
[[nodiscard]] int history_sync(const struct recorder_config *config);
/* Copies the newest records of each ring of an earlier run.  0, -EALREADY if the copy would be no
 * smaller, or -errno. */
[[nodiscard]] int history_extract(int from, int to);
/* The number of the last record of a ring that has reached the number `known`. */
uint64_t history_last(const struct cs_record *record, uint32_t count, uint64_t known);
#endif
