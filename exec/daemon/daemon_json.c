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
#include "exec/base/votes_spec.h"
#include "exec/config/keys.h"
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

static bool
is_before(const struct config_node *a, const struct config_node *b)
{
	return a->line != b->line ? a->line < b->line : a->position < b->position;
}

/* The nodes of a configuration are sorted by id, and this prints them in the order of the file. */
static void
ids_print(const struct daemon *d)
{
	const struct config *config = &d->config;
	uint32_t ids[CONFIG_NODES_MAX] = { 0 };

	for (size_t i = 0; i < config->node_count; i++) {
		size_t place = 0;

		for (size_t k = 0; k < config->node_count; k++)
			place += is_before(&config->nodes[k], &config->nodes[i]);
		ids[place] = local_check_id(d->check, config, i);
	}
	for (size_t i = 0; i < config->node_count; i++)
		(void) printf("%s%" PRIu32, i > 0 ? ", " : "", ids[i]);
}

static void
spec_print(const struct vq_keys *keys)
{
	char spec[VQ_SPEC_BYTES];

	vq_spec_write(keys, spec);
	string_print(spec);
}

/* The same file with a new witness, whose id differs from that of the present one. */
static void
witnessed_print(const struct vq_keys *file_keys, const struct vq_settings *file)
{
	struct vq_keys keys = *file_keys;
	struct vq_settings settings = *file;
	uint32_t ids[VQ_NODES_MAX] = { 0 };

	for (size_t i = 0; i < file->nodes.count; i++)
		ids[i] = file->nodes.voter[i].node_id;
	keys.has_witness = true;
	(void) snprintf(keys.witness_id, sizeof keys.witness_id, "%016" PRIx64,
	    witness_id_make(~file->witness.id, ids, file->nodes.count));
	(void) vq_settings_make(&keys, &settings);
	(void) fputs(", \"spec_witnessed\": ", stdout);
	if (settings.witness_fault == VQ_WITNESS_FINE) {
		spec_print(&keys);
		(void) fputs(", \"witness_obstacle\": null", stdout);
		return;
	}
	(void) printf("null, \"witness_obstacle\": \"%s\"",
	    settings.witness_fault == VQ_WITNESS_VOTES ? "votes"
	    : settings.witness_fault == VQ_WITNESS_SETTING ? "setting" : "count");
}

static bool
settings_find(const struct daemon *d, struct vq_keys *keys, struct vq_settings *settings)
{
	if (!config_vote_keys(&d->config, d->config_text, d->config_len, keys))
		return false;
	for (size_t i = 0; i < d->config.node_count; i++) {
		const struct config_node *node = &d->config.nodes[i];
		const uint32_t id = local_check_id(d->check, &d->config, i);
		const bool has_keys = !node->member && node->position < keys->node_count;

		if (has_keys && id != 0)
			keys->node[node->position].node_id = id;
	}
	return vq_settings_make(keys, settings);
}

static void
quorum_print(const struct daemon *d)
{
	static const char *const truth[] = { "false", "true" };
	struct vq_settings s;
	struct vq_keys keys;

	if (!settings_find(d, &keys, &s)) {
		(void) fputs("null", stdout);
		return;
	}
	(void) fputs("{\"spec\": ", stdout);
	spec_print(&keys);
	witnessed_print(&keys, &s);
	(void) fputs(", \"votes\": {", stdout);
	for (size_t i = 0; i < s.nodes.count; i++)
		(void) printf("%s\"%" PRIu32 "\": %" PRIu32, i > 0 ? ", " : "",
		    s.nodes.voter[i].node_id, s.nodes.voter[i].votes);
	(void) printf("}, \"expected_votes\": %" PRIu32 ", \"device_votes\": %" PRIu32
	    ", \"tie_node\": %" PRIu32, s.file.expected_votes, s.file.device_votes,
	    s.file.tie_node);
	(void) printf(", \"two_node\": %s, \"wait_for_all\": %s, \"allows_two_sides\": %s",
	    truth[(s.file.flags & VQ_TWO_NODE) != 0], truth[s.wait_for_all],
	    truth[vq_allows_two_sides(&s, &s.nodes)]);
	(void) printf(", \"witness\": \"%s\", \"witness_timeout_ms\": %" PRIu64
	    ", \"device_sync_timeout_ms\": %" PRIu64 "}",
	    s.witness.id != 0 ? "counts" : keys.has_witness ? "idle" : "none",
	    s.witness_timeout_ns / MS_NS, s.device_sync_timeout_ns / MS_NS);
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
		(void) fputs(d->reports.report[i].is_invalid ? ", \"invalid\": true" : "", stdout);
		(void) putchar('}');
	}
	(void) fputs("], \"nodeids\": [", stdout);
	ids_print(d);
	(void) fputs("], \"quorum\": ", stdout);
	quorum_print(d);
	(void) fputs(", \"addresses\": ", stdout);
	plans_print(d, starts, compares);
	(void) fputs(", \"changes\": {", stdout);
	if (compares)
		reload_compare_print(d);
	(void) puts("}}");
}
