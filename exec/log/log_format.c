/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdio.h>
#include <syslog.h>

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
time_text(const struct log_style *style, const struct timespec *time, char *ret_text, size_t size)
{
	struct tm tm;
	size_t len;

	ret_text[0] = '\0';
	if (style->timestamp == CONFIG_TIMESTAMP_OFF || localtime_r(&time->tv_sec, &tm) == NULL)
		return;
	len = strftime(ret_text, size, "%b %d %T", &tm);
	if (style->timestamp == CONFIG_TIMESTAMP_HIRES)
		(void) snprintf(ret_text + len, size - len, ".%03d ",
		    (int) (time->tv_nsec / 1000000));
	else
		(void) snprintf(ret_text + len, size - len, " ");
}

/* Writes the source, such as "main.c:164 life() ", or the parts of it that the style contains. */
static void
place_text(const struct log_style *style, const struct log_record *record, char *ret_text,
    size_t size)
{
	int len = 0;

	ret_text[0] = '\0';
	if (style->fileline && record->file[0] != '\0')
		len = snprintf(ret_text, size, "%s:%u ", record->file, record->line);
	if (style->function_name && record->function[0] != '\0' && len >= 0 && (size_t) len < size)
		(void) snprintf(ret_text + len, size - (size_t) len, "%s() ", record->function);
}

size_t
log_format(const struct log_style *style, enum log_target target, const struct log_record *record,
    char *ret_text, size_t size)
{
	const char *priority = priority_name(record->priority);
	char time[64], place[256];
	int len = 0;

	cs_assert(size > 1);
	time_text(style, &record->time, time, sizeof time);
	place_text(style, record, place, sizeof place);
	switch (target) {
	case LOG_TARGET_STDERR:
		len = snprintf(ret_text, size, "%s%-7s [%-6.6s] %s%s\n", time, priority,
		    record->tag, place, record->text);
		break;
	case LOG_TARGET_FILE:
		len = snprintf(ret_text, size, "%s[%d] %s %s %-7s [%-6.6s] %s%s\n", time,
		    (int) style->pid, style->host, style->ident, priority, record->tag, place,
		    record->text);
		break;
	case LOG_TARGET_SYSLOG:
		len = snprintf(ret_text, size, "[%-6.6s] %s%s", record->tag, place, record->text);
		break;
	case LOG_TARGET_COUNT:
		break;
	}
	if (len < 0)
		len = 0;
	if ((size_t) len < size)
		return (size_t) len;
	if (target != LOG_TARGET_SYSLOG)
		ret_text[size - 2] = '\n';
	return size - 1;
}
