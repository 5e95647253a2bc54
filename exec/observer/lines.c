/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Writes log lines.  Those that no tool parses get the names of nodes beside their ids.
 */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/observer/internal.h"

const char *
observed_name(const struct observer *o, uint32_t node_id)
{
	const char *name = o->config.name == nullptr ? nullptr
	    : o->config.name(o->config.host, node_id);

	return name != nullptr && name[0] != '\0' ? name : nullptr;
}

/* "node 2" becomes "node 2 (two)", and "node 2 (silent)" becomes "node 2 (two, silent)".  An id at
 * the end of parentheses only remarks on an address, and may be one of another cluster. */
void
observer_text_named(const struct observer *o, const char *text, size_t head,
    char line[OBSERVER_LINE_BYTES])
{
	const char *const limit = text + head;
	struct text named = text_begin(line, OBSERVER_LINE_BYTES);
	char *end;

	for (const char *at = text; (at = strstr(at, "ode ")) != nullptr && at < limit;) {
		const char *name;
		bool remark;

		at += strlen("ode ");
		if (!isdigit((unsigned char) *at))
			continue;
		name = observed_name(o, (uint32_t) strtoul(at, &end, 10));
		if (name == nullptr || *end == ')')
			continue;
		remark = strncmp(end, " (", 2) == 0;
		text_add(&named, "%.*s (%s%s", (int) (end - text), text, name, remark ? ", " : ")");
		at = text = end + (remark ? 2 : 0);
	}
	text_add(&named, "%s", text);
}

void
observer_log(const struct observer *o, const char *subsystem, int priority, const char *format, ...)
{
	char text[OBSERVER_LINE_BYTES];
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(text, sizeof text, format, arguments);
	va_end(arguments);
	o->config.log(o->config.host, subsystem, priority, text);
}

void
observer_say(const struct observer *o, int priority, const char *format, ...)
{
	char text[OBSERVER_LINE_BYTES], line[OBSERVER_LINE_BYTES];
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(text, sizeof text, format, arguments);
	va_end(arguments);
	observer_text_named(o, text, strlen(text), line);
	o->config.log(o->config.host, "TOTEM", priority, line);
}
