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
#include "exec/address/local_check.h"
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

static void
address_print(const char *before, const struct net_address *address)
{
	char text[INET6_ADDRSTRLEN];

	(void) printf("%s{\"address\": \"%s\", \"port\": %u}", before,
	    net_address_text(address, text, sizeof text), resolve_port(address));
}

static void
link_print(const struct plan_view *view, uint32_t number)
{
	const struct plan_link *link = &view->plan->link[number];
	struct net_path paths[NET_PATHS_MAX];
	size_t printed = 0;

	(void) printf("{\"link\": %" PRIu32 ", \"local\": [", number);
	for (size_t i = 0; i < link->count; i++)
		address_print(i > 0 ? ", " : "", &link->local[i].address);
	(void) fputs("], \"paths\": [", stdout);
	for (size_t i = 0; i < view->config->node_count; i++) {
		const size_t count = i == view->plan->index ? 0
		    : plan_paths(view->config, view->answers[number], link, i, paths);

		for (size_t k = 0; k < count; k++) {
			(void) printf("%s{\"nodeid\": %" PRIu32, printed++ > 0 ? ", " : "",
			    view->plan->ids[i]);
			address_print(", \"from\": ", &paths[k].local);
			address_print(", \"to\": ", &paths[k].remote);
			(void) putchar('}');
		}
	}
	(void) fputs("]}", stdout);
}

static void
plan_print(bool has_plan, const struct plan_view *view)
{
	size_t printed = 0;

	if (!has_plan) {
		(void) fputs("null", stdout);
		return;
	}
	(void) printf("{\"nodeid\": %" PRIu32 ", \"links\": [", view->plan->node_id);
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		if (!local_has_link(view->config, view->plan->index, link))
			continue;
		(void) fputs(printed++ > 0 ? ", " : "", stdout);
		link_print(view, link);
	}
	(void) fputs("]}", stdout);
}

static void
plans_print(const struct daemon *d, bool starts, bool compares)
{
	const bool has_start = starts && d->check != NULL;
	const bool has_reload = has_start && compares && instance_is_running(&d->instance);
	struct plan_view view;

	(void) fputs("{\"start\": ", stdout);
	plan_print(has_start && local_check_start(d->check, &view), &view);
	(void) fputs(", \"reload\": ", stdout);
	plan_print(has_reload && local_check_reload(d->check, d->instance.run_dir, &view), &view);
	(void) putchar('}');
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
	(void) fputs("], \"addresses\": ", stdout);
	plans_print(d, starts, compares);
	(void) fputs(", \"changes\": {", stdout);
	if (compares)
		reload_compare_print(d);
	(void) puts("}}");
}
