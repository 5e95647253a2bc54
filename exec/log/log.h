/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The daemon's log: to stderr, syslog and a file, each by subsystem and priority.  Any thread may
 * log, and none waits for it: each target writes in a thread of its own.
 */
#ifndef CORE_LOG_H
#define CORE_LOG_H
#include <stdint.h>
#include <syslog.h>

#include "exec/config/config.h"

#define LOG_TRACE_PRIORITY	(LOG_DEBUG + 1)
#define LOG_SUBSYS_COUNT_MAX	32u

enum log_subsys {
	LOG_SUBSYS_MAIN,
	LOG_SUBSYS_TOTEM,
	LOG_SUBSYS_NET,
	LOG_SUBSYS_IPC,
	LOG_SUBSYS_SERV,	/* engines' loading */
	LOG_SUBSYS_SYNC,
	LOG_SUBSYS_STATE,
	LOG_SUBSYS_QUORUM,	/* membership lines that tools look for under this tag */
	LOG_SUBSYS_QB,		/* libqb's own */
	LOG_SUBSYS_KNET,	/* lines about links that alerts look for under this tag */
	LOG_SUBSYS_FIXED_COUNT
};

/* Begin, as the configuration says.  `foreground`: stderr may be used.  `ident`: for syslog.
 * 0 or -errno of making threads; a log file that cannot be opened is no error.  Call it in the
 * process that stays. */
int log_begin(const struct config *config, const char *ident, bool foreground);
/* The configuration has changed: use it from now on, also for targets that were not in use. */
void log_change(void);
/* Write what is left.  A target that hangs for longer than that is given up. */
void log_end(uint64_t patience_ns);
/* Open the log file again soon, for rotation.  The log tells how it went. */
void log_reopen(void);
/* The number of a subsystem with that tag, made when new: engines have their own. */
unsigned int log_subsys_number(const char *tag);
const char *log_tag(unsigned int subsys);
/* One line, without newline; control characters in it are written as \x0A. */
void log_write(unsigned int subsys, int priority, const char *function, const char *file, int line,
    const char *format, ...) __attribute__((format(printf, 6, 7)));
#define log_line(subsys, priority, ...) \
	log_write(subsys, priority, __func__, __FILE__, __LINE__, __VA_ARGS__)
/* Would such a line go anywhere?  For lines that cost something to make. */
bool log_wanted(unsigned int subsys, int priority);
/* An error of the log itself.  When only the log file takes errors, it also goes to stderr and to
 * syslog, once. */
void log_trouble(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* From a signal handler: `text` of `len` bytes with newline to stderr, file and syslog. */
void log_crash(const char *text, size_t len);
#endif
