/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What people write behind and around a value: comments, quotes, semicolons.  One note names all
 * lines with the same habit, because other versions do not read them so.
 */
#include <stdio.h>
#include <string.h>

#include <corosync/util/text.h>

#include "exec/config/value.h"

void
config_habit_note(struct config *config, enum config_habit habit, unsigned int line)
{
	struct config_habit_lines *lines;

	if (config == nullptr)
		return;
	lines = &config->habits[habit];
	if (lines->count < CONFIG_HABIT_LINES_MAX)
		lines->line[lines->count] = line;
	lines->count++;
}

void
config_habits_report(struct config *config, const char *file, struct config_reports *reports)
{
	static const char *const what[] = {
		[CONFIG_HABIT_COMMENT] = "a comment after a value is not part of the value",
		[CONFIG_HABIT_QUOTES] = "quotes around a value are not part of the value",
		[CONFIG_HABIT_UNIT] = "a unit after a number is not part of the number",
	};

	for (size_t habit = 0; habit < CONFIG_HABITS; habit++) {
		struct config_habit_lines *lines = &config->habits[habit];
		struct text others = TEXT_NEW(CONFIG_TEXT_MAX);

		for (unsigned int i = 1; i < lines->count && i < CONFIG_HABIT_LINES_MAX; i++)
			text_add(&others, i == 1 ? "; also in line %u" : ", %u", lines->line[i]);
		if (lines->count > CONFIG_HABIT_LINES_MAX)
			text_add(&others, " and %u more", lines->count - CONFIG_HABIT_LINES_MAX);
		if (lines->count > 0)
			config_report(reports, CONFIG_NOTE, file, lines->line[0], "%s here, but "
			    "Corosync 3 refuses or misreads such a line%s", what[habit],
			    others.str);
		*lines = (struct config_habit_lines) { .count = 0 };
	}
}

char *
config_value_plain(struct config *config, enum config_type type, const struct config_event *event,
    char to[CONFIG_LINE_MAX + 1])
{
	char *text, *inner, *comment;
	size_t len;

	(void) snprintf(to, CONFIG_LINE_MAX + 1, "%s", event->value);
	comment = strchr(to, '#');
	if (type != CONFIG_TEXT && comment != nullptr) {
		*comment = '\0';
		config_habit_note(config, CONFIG_HABIT_COMMENT, event->line);
	}
	text = config_trim(to);
	len = strlen(text);
	if (type != CONFIG_TEXT && len > 0 && (text[len - 1] == ';' || text[len - 1] == ',')) {
		text[len - 1] = '\0';
		text = config_trim(text);
	}
	inner = config_unquote(text);
	if (inner == nullptr)
		return text;
	config_habit_note(config, CONFIG_HABIT_QUOTES, event->line);
	return inner;
}
