/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * `corosync -t --json`: the result of the check as one object on standard output.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <corosync/util/json.h>
#include <corosync/util/units.h>
#include "exec/address/local_check.h"
#include "exec/base/votes_spec.h"
#include "exec/config/keys.h"
#include "exec/daemon/daemon.h"
#include "exec/daemon/reload.h"

#define ID_BYTES	sizeof "4294967295"

void
daemon_json_change(json_object *changes, const char *key, enum config_need need)
{
	static const char *const needs[] = { "reload", "restart", "blocks", "together" };

	json_add_named(changes, key, strlen(key), json_new_string(needs[need]));
}

static json_object *
address_json(const struct net_address *address)
{
	json_object *object = json_new_object();
	char text[INET6_ADDRSTRLEN];

	json_add_string(object, "address", net_address_text(address, text, sizeof text));
	json_add_uint(object, "port", resolve_port(address));
	return object;
}

static json_object *
link_json(const struct plan_view *view, uint32_t number)
{
	const struct plan_link *link = &view->plan->link[number];
	json_object *object = json_new_object(), *list;
	struct net_path paths[NET_PATHS_MAX];

	json_add_uint(object, "link", number);
	list = json_add_array(object, "local");
	for (size_t i = 0; i < link->count; i++)
		json_append(list, address_json(&link->local[i].address));
	list = json_add_array(object, "paths");
	for (size_t i = 0; i < view->config->node_count; i++) {
		const size_t count = i == view->plan->index ? 0
		    : plan_paths(view->config, view->answers[number], link, i, paths);

		for (size_t k = 0; k < count; k++) {
			json_object *path = json_append(list, json_new_object());

			json_add_uint(path, "nodeid", view->plan->ids[i]);
			json_add(path, "from", address_json(&paths[k].local));
			json_add(path, "to", address_json(&paths[k].remote));
		}
	}
	return object;
}

static json_object *
plan_json(const struct plan_view *view)
{
	json_object *object = json_new_object(), *links;

	json_add_uint(object, "nodeid", view->plan->node_id);
	links = json_add_array(object, "links");
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		if (local_has_link(view->config, view->plan->index, link))
			json_append(links, link_json(view, link));
	}
	return object;
}

static json_object *
plans_json(const struct daemon *d, bool starts, bool compares)
{
	const bool has_start = starts && d->check != nullptr;
	const bool has_reload = has_start && compares && instance_is_running(&d->instance);
	json_object *object = json_new_object();
	struct plan_view view;

	json_add(object, "start",
	    has_start && local_check_start(d->check, &view) ? plan_json(&view) : nullptr);
	json_add(object, "reload", has_reload
	    && local_check_reload(d->check, d->instance.run_dir, &view)
	    ? plan_json(&view) : nullptr);
	return object;
}

static bool
is_before(const struct config_node *a, const struct config_node *b)
{
	return a->line != b->line ? a->line < b->line : a->position < b->position;
}

/* The nodes of a configuration are sorted by id, and this lists them in the order of the file. */
static void
ids_add(json_object *object, const struct daemon *d)
{
	const struct config *config = &d->config;
	uint32_t ids[CONFIG_NODES_MAX] = {};

	for (size_t i = 0; i < config->node_count; i++) {
		size_t place = 0;

		for (size_t k = 0; k < config->node_count; k++)
			place += is_before(&config->nodes[k], &config->nodes[i]);
		ids[place] = local_check_id(d->check, config, i);
	}
	json_add_ids(object, "nodeids", ids, config->node_count);
}

static json_object *
spec_json(const struct vq_keys *keys)
{
	char spec[VQ_SPEC_BYTES];

	vq_spec_write(keys, spec);
	return json_new_string(spec);
}

/* The same file with a new witness, whose id differs from that of the present one. */
static void
witnessed_add(json_object *object, const struct vq_keys *file_keys, const struct vq_settings *file)
{
	struct vq_keys keys = *file_keys;
	struct vq_settings settings = *file;
	uint32_t ids[VQ_NODES_MAX] = {};

	for (size_t i = 0; i < file->nodes.count; i++)
		ids[i] = file->nodes.voter[i].node_id;
	keys.has_witness = true;
	(void) snprintf(keys.witness_id, sizeof keys.witness_id, "%016" PRIx64,
	    witness_id_make(~file->witness.id, ids, file->nodes.count));
	(void) vq_settings_make(&keys, &settings);
	if (settings.witness_fault == VQ_WITNESS_FINE) {
		json_add(object, "spec_witnessed", spec_json(&keys));
		json_add(object, "witness_obstacle", nullptr);
		return;
	}
	json_add(object, "spec_witnessed", nullptr);
	json_add_string(object, "witness_obstacle",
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

static json_object *
quorum_json(const struct daemon *d)
{
	json_object *object, *votes;
	struct vq_settings s;
	struct vq_keys keys;

	if (!settings_find(d, &keys, &s))
		return nullptr;
	object = json_new_object();
	json_add(object, "spec", spec_json(&keys));
	witnessed_add(object, &keys, &s);
	votes = json_add_object(object, "votes");
	for (size_t i = 0; i < s.nodes.count; i++) {
		char id[ID_BYTES];

		(void) snprintf(id, sizeof id, "%" PRIu32, s.nodes.voter[i].node_id);
		json_add_uint(votes, id, s.nodes.voter[i].votes);
	}
	json_add_uint(object, "expected_votes", s.file.expected_votes);
	json_add_uint(object, "device_votes", s.file.device_votes);
	json_add_uint(object, "tie_node", s.file.tie_node);
	json_add_bool(object, "two_node", (s.file.flags & VQ_TWO_NODE) != 0);
	json_add_bool(object, "wait_for_all", s.wait_for_all);
	json_add_bool(object, "allows_two_sides", vq_allows_two_sides(&s, &s.nodes));
	json_add_string(object, "witness",
	    s.witness.id != 0 ? "counts" : keys.has_witness ? "idle" : "none");
	json_add_uint(object, "witness_timeout_ms", s.witness_timeout_ns / MS_NS);
	json_add_uint(object, "device_sync_timeout_ms", s.device_sync_timeout_ns / MS_NS);
	return object;
}

static void
defaults_add(json_object *object, const struct config *config)
{
	const bool encrypts = config->cipher > CONFIG_CIPHER_NONE;
	json_object *encryption = json_add_object(object, "encryption");
	json_object *provider = json_add_object(object, "provider");
	const char *path = daemon_key_path(config);

	json_add_bool(encryption, "is_on", encrypts);
	json_add_bool(encryption, "is_default", config->sealing.is_default);
	json_add(encryption, "key_file", encrypts && config->sealing.key[0] == '\0'
	    ? json_new_string(path) : nullptr);
	json_add_string(provider, "name",
	    config->quorum_provider[0] != '\0' ? config->quorum_provider : "none");
	json_add_bool(provider, "is_default", config->provider_is_default);
	json_add_bool(object, "on_loopback", config->links != 0 && config_is_on_loopback(config));
}

static json_object *
report_json(const struct config_report *report)
{
	static const char *const kinds[] = { [CONFIG_NOTE] = "note", [CONFIG_WARNING] = "warning",
	    [CONFIG_ERROR] = "error" };
	json_object *object = json_new_object();

	json_add_string(object, "kind", kinds[report->kind]);
	json_add(object, "text", json_new_message(report->text, strlen(report->text)));
	if (report->is_invalid)
		json_add_bool(object, "invalid", true);
	return object;
}

void
daemon_json_print(struct daemon *d, bool starts, bool compares)
{
	json_object *object = json_new_object(), *reports, *changes;

	json_add_bool(object, "starts", starts);
	json_add_uint(object, "silence_ms", starts ? d->config.survived_ms : 0);
	json_add_uint(object, "excluded_ms",
	    starts ? totem_verdict_ns(&d->config.timing) / MS_NS : 0);
	reports = json_add_array(object, "reports");
	for (size_t i = 0; i < d->reports.count; i++)
		json_append(reports, report_json(&d->reports.report[i]));
	defaults_add(object, &d->config);
	ids_add(object, d);
	json_add(object, "quorum", quorum_json(d));
	json_add(object, "addresses", plans_json(d, starts, compares));
	changes = json_add_object(object, "changes");
	if (compares)
		reload_compare_print(d, changes);
	json_print(object, JSON_LINE);
}
