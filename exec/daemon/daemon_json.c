/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * `corosync -t --json`: the result of the check as one object on standard output.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <corosync/util/units.h>
#include <corosync/util/utf8.h>
#include "exec/daemon/daemon.h"
#include "exec/daemon/reload.h"

/* A byte that is no UTF-8 becomes the replacement character. */
static void
string_print(const char *text)
{
	size_t size;

	(void) putchar('"');
	for (size_t left = strlen(text); left > 0; left -= size, text += size) {
		const uint8_t first = (uint8_t) text[0];

		size = utf8_size((const uint8_t *) text, left);
		if (size == 0 || first < ' ' || first == '"' || first == '\\') {
			(void) printf("\\u%04x", size == 0 ? 0xfffdu : first);
			size = 1;
		} else {
			(void) fwrite(text, 1, size, stdout);
		}
	}
	(void) putchar('"');
}

void
daemon_json_change(bool is_first, const char *key, enum config_need need)
{
	static const char *const needs[] = { "reload", "restart", "blocks", "together" };

	(void) fputs(is_first ? "" : ", ", stdout);
	string_print(key);
	(void) printf(": \"%s\"", needs[need]);
}

void
daemon_json_print(struct daemon *d, bool starts, bool compares)
{
	static const char *const kinds[] = { [CONFIG_NOTE] = "note", [CONFIG_WARNING] = "warning",
	    [CONFIG_ERROR] = "error" };

	(void) printf("{\"starts\": %s, \"silence_ms\": %" PRIu64 ", \"excluded_ms\": %" PRIu64
	    ", \"reports\": [", starts ? "true" : "false", starts ? d->config.survived_ms : 0,
	    starts ? totem_verdict_ns(&d->config.timing) / MS_NS : 0);
	for (size_t i = 0; i < d->reports.count; i++) {
		(void) printf("%s{\"kind\": \"%s\", \"text\": ", i > 0 ? ", " : "",
		    kinds[d->reports.report[i].kind]);
		string_print(d->reports.report[i].text);
		(void) putchar('}');
	}
	(void) fputs("], \"changes\": {", stdout);
	if (compares)
		reload_compare_print(d);
	(void) puts("}}");
}
