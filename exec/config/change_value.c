/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdio.h>
#include <stdlib.h>

#include <corosync/util/text.h>

#include "exec/config/change.h"
#include "exec/config/change_value.h"
#include "exec/config/value.h"

/* The row of a key whose change the running daemon applies, or NULL. */
static const struct config_key *
followed_row(const char *key)
{
	const bool is_tracked = text_starts(key, "totem.") || text_starts(key, "logging.");
	const struct config_key *row = is_tracked ? config_change_row(key) : nullptr;

	if (row == nullptr)
		return nullptr;
	return (row->is & CONFIG_RELOAD) != 0 && row->effect == CONFIG_USED ? row : nullptr;
}

static void
value_read(const struct config_key *row, const char *value, const char *source,
    struct config_reports *reports)
{
	char text[CONFIG_LINE_MAX + 1];
	const struct config_event event = { .section = row->section, .key = row->key,
	    .value = text };
	struct config *config = calloc(1, sizeof *config);
	void *base = config;

	if (config == nullptr)
		return;
	if (row->scope == CONFIG_SCOPE_LINK)
		base = &config->link[0];
	if (row->scope == CONFIG_SCOPE_LOG)
		base = &config->log;
	(void) snprintf(text, sizeof text, "%s", value);
	config_value_set(config, row, base, &event, source, reports);
	free(config);
}

enum config_objection
config_change_value_check(const char *key, const char *value, const char *source, char *ret_text,
    size_t size)
{
	const struct config_key *row = followed_row(key);
	enum config_objection objection = CONFIG_OBJECTION_NONE;
	struct config_reports reports;

	if (row == nullptr || config_reports_init(&reports) < 0)
		return objection;
	value_read(row, value, source, &reports);
	for (size_t i = 0; i < reports.count && objection != CONFIG_OBJECTION_ERROR; i++) {
		const struct config_report *report = &reports.report[i];

		if (report->kind == CONFIG_NOTE)
			continue;
		objection = report->kind == CONFIG_ERROR ? CONFIG_OBJECTION_ERROR
		    : CONFIG_OBJECTION_WARNING;
		(void) snprintf(ret_text, size, "%s", report->text);
	}
	config_reports_done(&reports);
	return objection;
}
