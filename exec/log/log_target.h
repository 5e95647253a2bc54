/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Where log lines go: each target has a queue and a thread of its own.  A target that blocks (a
 * disk that hangs, a pipe that nobody reads) loses its own lines when its queue is full, and
 * disturbs neither the thread that logs nor the other targets.
 */
#ifndef CORE_LOG_TARGET_H
#define CORE_LOG_TARGET_H
#include "exec/log/log_format.h"

struct log_targets_config {
	struct log_style style;		/* copied */
	bool wanted[LOG_TARGET_COUNT];
	int facility;			/* of syslog */
	const char *path;		/* of the log file; copied */
};

/* Starts the threads.  Returns 0 or -errno.  The thread of the log file opens it later. */
int log_targets_begin(const struct log_targets_config *config);
/* Uses other settings from now on, and starts the threads of targets that were not in use.  A
 * target that is not wanted any more keeps its thread.  Returns 0 or -errno. */
int log_targets_change(const struct log_targets_config *config);
/* Gives a line to the target without waiting.  Does nothing when the target is not in use. */
void log_target_put(enum log_target target, const struct log_record *record);
/* Returns the log file's descriptor, or -1 when it is not open yet.  It keeps its number when the
 * file is opened again. */
int log_target_file_fd(void);
/* Writes the lines that wait, and stops.  A target that writes nothing for `patience_ns` is
 * abandoned. */
void log_targets_end(uint64_t patience_ns);
#endif
