/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Writes log lines.  Those that no tool parses get the names of nodes beside their ids.
 */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/ring/shell_internal.h"

const char *
shell_node_name(const struct shell *shell, uint32_t node_id)
{
	const char *name = shell->config.name == nullptr ? nullptr
	    : shell->config.name(shell->config.host, node_id);

	return name != nullptr && name[0] != '\0' ? name : nullptr;
}

/* "node 2" becomes "node 2 (two)", and "node 2 (silent)" becomes "node 2 (two, silent)".  An id at
 * the end of parentheses only remarks on an address, and may be one of another cluster. */
void
shell_text_named(const struct shell *shell, const char *text, size_t head,
    char line[SHELL_LINE_BYTES])
{
	const char *const limit = text + head;
	struct text named = text_begin(line, SHELL_LINE_BYTES);
	char *end;

	for (const char *at = text; (at = strstr(at, "ode ")) != nullptr && at < limit;) {
		const char *name;
		bool remark;

		at += strlen("ode ");
		if (!isdigit((unsigned char) *at))
			continue;
		name = shell_node_name(shell, (uint32_t) strtoul(at, &end, 10));
		if (name == nullptr || *end == ')')
			continue;
		remark = strncmp(end, " (", 2) == 0;
		text_add(&named, "%.*s (%s%s", (int) (end - text), text, name, remark ? ", " : ")");
		at = text = end + (remark ? 2 : 0);
	}
	text_add(&named, "%s", text);
}

void
shell_log(const struct shell *shell, const char *subsystem, int priority, const char *format, ...)
{
	char text[SHELL_LINE_BYTES];
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(text, sizeof text, format, arguments);
	va_end(arguments);
	shell->config.log(shell->config.host, subsystem, priority, text);
}

void
shell_log_named(const struct shell *shell, int priority, const char *format, ...)
{
	char text[SHELL_LINE_BYTES], line[SHELL_LINE_BYTES];
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(text, sizeof text, format, arguments);
	va_end(arguments);
	shell_text_named(shell, text, strlen(text), line);
	shell->config.log(shell->config.host, "TOTEM", priority, line);
}
