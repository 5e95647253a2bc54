/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the administrator should read about a configuration, collected.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>

#include <corosync/util/text.h>

#include "exec/base/assert.h"
#include "exec/config/config.h"

int
config_reports_init(struct config_reports *reports)
{
	*reports = (struct config_reports) {};
	reports->report = calloc(CONFIG_REPORTS_MAX, sizeof *reports->report);
	return reports->report != nullptr ? 0 : -ENOMEM;
}

void
config_reports_done(struct config_reports *reports)
{
	free(reports->report);
	*reports = (struct config_reports) {};
}

/* The text quotes the file, which may hold anything, and terminals obey control characters. */
static void
controls_replace(char *text)
{
	for (unsigned char *c = (unsigned char *) text; *c != '\0'; c++) {
		if (*c == '\t')
			*c = ' ';
		else if (*c < ' ' || *c == 0x7f)
			*c = '?';
		else if (*c == 0xc2 && c[1] >= 0x80 && c[1] < 0xa0)	/* U+0080 to U+009F */
			c[0] = c[1] = '?';
	}
}

/* Room for a report of that kind.  An error takes the place of a note or warning, because it says
 * why the daemon does not start.  NULL: there is none. */
static struct config_report *
report_new(struct config_reports *reports, enum config_report_kind kind)
{
	if (reports->count < CONFIG_REPORTS_MAX)
		return &reports->report[reports->count++];
	reports->lost_count++;
	for (size_t i = reports->count; kind == CONFIG_ERROR && i-- > 0;) {
		if (reports->report[i].kind != CONFIG_ERROR)
			return &reports->report[i];
	}
	return nullptr;
}

static void __attribute__((format(printf, 6, 0)))
report_add(struct config_reports *reports, enum config_report_kind kind, bool is_invalid,
    const char *file, unsigned int line, const char *format, va_list args)
{
	struct config_report *report;
	struct text text;

	cs_assert(reports->report != nullptr);
	reports->error_count += kind == CONFIG_ERROR;
	report = report_new(reports, kind);
	if (report == nullptr)
		return;
	report->kind = kind;
	report->is_invalid = is_invalid;
	text = text_begin(report->text, sizeof report->text);
	text_add(&text, line > 0 ? "%.300s:%u: " : "%.300s: ", file, line);
	text_addv(&text, format, args);
	controls_replace(report->text);
}

void
config_report(struct config_reports *reports, enum config_report_kind kind, const char *file,
    unsigned int line, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	report_add(reports, kind, /* is_invalid= */ false, file, line, format, args);
	va_end(args);
}

void
config_tolerate(struct config_reports *reports, const char *file, unsigned int line,
    const char *format, ...)
{
	va_list args;

	va_start(args, format);
	report_add(reports, CONFIG_WARNING, /* is_invalid= */ true, file, line, format, args);
	va_end(args);
}
