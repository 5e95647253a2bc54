/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <syslog.h>

#include <corosync/util/clock.h>
#include <corosync/util/text.h>
#include "exec/base/assert.h"
#include "exec/log/log_format.h"

static const char *
priority_name(int priority)
{
	static const char *const names[] = { "emerg", "alert", "crit", "error", "warning", "notice",
	    "info", "debug" };

	return priority >= LOG_EMERG && priority <= LOG_DEBUG ? names[priority] : "trace";
}

/* Writes the time, such as "Dec 03 17:20:00.007 ", or the parts of it that the style contains. */
static void
time_add(struct text *line, const struct log_style *style, const struct timespec *time)
{
	char seconds[64];
	struct tm tm;

	if (style->timestamp == CONFIG_TIMESTAMP_OFF || localtime_r(&time->tv_sec, &tm) == nullptr
	    || strftime(seconds, sizeof seconds, "%b %d %T", &tm) == 0)
		return;
	text_add(line, style->timestamp == CONFIG_TIMESTAMP_HIRES ? "%s.%03d " : "%s ", seconds,
	    (int) ((uint64_t) time->tv_nsec / MS_NS));
}

size_t
log_format(const struct log_style *style, enum log_target target, const struct log_record *record,
    char *ret_text, size_t size)
{
	struct text line, place = TEXT_NEW(256);	/* "main.c:164 life() " */

	cs_assert(size > 1);
	line = text_begin(ret_text, size);
	if (style->fileline && record->file[0] != '\0')
		text_add(&place, "%s:%u ", record->file, record->line);
	if (style->function_name && record->function[0] != '\0')
		text_add(&place, "%s() ", record->function);
	if (target == LOG_TARGET_SYSLOG) {
		text_add(&line, "[%-6.6s] %s%s", record->tag, place.str, record->text);
		return line.len;
	}
	time_add(&line, style, &record->time);
	if (target == LOG_TARGET_FILE)
		text_add(&line, "[%d] %s %s ", (int) style->pid, style->host, style->ident);
	text_add(&line, "%-7s [%-6.6s] %s%s\n", priority_name(record->priority), record->tag,
	    place.str, record->text);
	if (line.cut)
		ret_text[size - 2] = '\n';
	return line.len;
}
