/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A log line as text, in the form that each target has.
 */
#ifndef CORE_LOG_FORMAT_H
#define CORE_LOG_FORMAT_H
#include <stddef.h>
#include <sys/types.h>

#include "exec/config/config.h"
#include "exec/log/log_queue.h"

#define LOG_LINE_BYTES_MAX	1024u

enum log_target { LOG_TARGET_STDERR, LOG_TARGET_FILE, LOG_TARGET_SYSLOG, LOG_TARGET_COUNT };

struct log_style {
	enum config_timestamp timestamp;
	bool fileline, function_name;
	pid_t pid;
	char host[65];
	char ident[64];			/* the program's name, with the instance */
};

/* Bytes of the text in `ret_text`.  It ends with a newline, except for syslog. */
size_t log_format(const struct log_style *style, enum log_target target,
    const struct log_record *record, char *ret_text, size_t size);
#endif
