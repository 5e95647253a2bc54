/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "exec/address/start.h"
#include "exec/config/keys.h"
#include "exec/config/schema.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/log/log.h"
#include "exec/store/store.h"

#define MS_NS	UINT64_C(1000000)

/* Beginnings of keys that only the daemon may change: those of the 3.x generation, and results of
 * the daemon.  Settings that need a restart follow from the table: see settings_protect(). */
static const char *const read_only[] = {
	"internal_configuration.", "runtime.services.", "runtime.config.", "runtime.totem.",
	"runtime.members.", "runtime.connections.", "uidgid.config.", "system.", "nodelist.",
	"totem.crypto_", "totem.keyfile", "totem.key", "totem.secauth", "totem.ip_version",
	"totem.rrp_mode", "totem.transport", "totem.cluster_name", "totem.netmtu", "totem.threads",
	"totem.version", "totem.nodeid", "totem.clear_node_high_bit",
	"config.reload_", "config.totemconfig_reload_in_progress", "runtime.votequorum.",
	"quorum.allow_downscale", "quorum.wait_for_all", "quorum.last_man_standing",
	"quorum.expected_votes_tracking", "quorum.auto_tie_breaker",
};

static int
item_store(void *host, const struct config_item *item)
{
	struct kv *store = host;
	int32_t signed_number = (int32_t) item->number;
	const struct cs_value value = { CS_VALUE_INT32, &signed_number, sizeof signed_number };
	int r = 0;

	switch (item->width) {
	case CONFIG_STRING:
		r = kv_set_text(store, item->key, item->text);
		break;
	case CONFIG_U8:
		r = kv_set_u8(store, item->key, (uint8_t) item->number);
		break;
	case CONFIG_U16:
		r = kv_set_u16(store, item->key, (uint16_t) item->number);
		break;
	case CONFIG_U32:
		r = kv_set_u32(store, item->key, (uint32_t) item->number);
		break;
	case CONFIG_U64:
		r = kv_set_u64(store, item->key, item->number);
		break;
	case CONFIG_I32:
		r = kv_set(store, KV_DAEMON, item->key, &value);
		break;
	}
	if (r == -ENAMETOOLONG) {
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "Programs do not see the key '%s' of the "
		    "configuration: a key has 3 to 255 letters, digits and . _ - / :", item->key);
		return 0;
	}
	return r;
}

/* The number that the file gives for a key of the section totem, or `absent`. */
static uint32_t
file_number(struct kv *store, const char *name, uint32_t absent)
{
	char key[CS_STORE_KEY_MAX + 1];
	struct cs_value value;
	uint32_t number = absent;

	(void) snprintf(key, sizeof key, "totem.%s", name);
	if (kv_get(store, key, &value) < 0)
		return absent;
	if (value.type == CS_VALUE_UINT32)
		memcpy(&number, value.data, sizeof number);
	else if (value.type == CS_VALUE_STRING && strncasecmp(value.data, "yes", value.len) == 0)
		number = 1;
	return number;
}

/* Settings that have no effect are shown as they are in the file, or with the defaults of the 3.x
 * generation, because programs that check the configuration of a cluster compare them. */
static int
ignored_fill(struct kv *store)
{
	static const struct { const char *name; uint32_t initial; } rows[] = {
		{ "cancel_token_hold_on_retransmit", 0 }, { "downcheck", 1000 },
		{ "heartbeat_failures_allowed", 0 }, { "knet_pmtud_interval", 30 },
		{ "max_messages", 17 }, { "max_network_delay", 50 }, { "miss_count_const", 5 },
		{ "send_join", 0 },
	};
	int r = 0;

	for (size_t i = 0; r == 0 && i < sizeof rows / sizeof rows[0]; i++) {
		char key[CS_STORE_KEY_MAX + 1];

		(void) snprintf(key, sizeof key, "runtime.config.totem.%s", rows[i].name);
		r = kv_set_u32(store, key, file_number(store, rows[i].name, rows[i].initial));
	}
	return r;
}

/* The values in use, whether the file gives them or not. */
static int
effective_fill(const struct daemon *d)
{
	const struct config *config = &d->config;
	const struct totem_timing *t = &config->timing;
	const struct { const char *name; uint64_t value; } values[] = {
		{ "token", t->token_ns / MS_NS }, { "hold", t->hold_ns / MS_NS },
		{ "token_retransmit", t->token_retransmit_ns / MS_NS },
		{ "token_retransmits_before_loss_const", config->retransmits_count },
		{ "token_warning", config->token_warning_percent },
		{ "join", t->join_ns / MS_NS }, { "consensus", t->consensus_ns / MS_NS },
		{ "merge", t->merge_ns / MS_NS },
		{ "fail_recv_const", t->fail_recv_rotations },
		{ "seqno_unchanged_const", t->idle_rotations },
		{ "heartbeat_interval", t->heartbeat_ns / MS_NS },
		{ "silence_timeout", config->survived_ms },
		{ "probe_interval", t->probe_ns / MS_NS }, { "probe_count", t->probe_count },
		{ "block_unlisted_ips", config->block_unlisted }, { "knet_mtu", config->knet_mtu },
		{ "window_size", config->window_count != CONFIG_UNSET ? config->window_count
		    : d->window_default > 0 ? d->window_default : CONFIG_UNSET },
	};
	int r = 0;

	for (size_t i = 0; r == 0 && i < sizeof values / sizeof values[0]; i++) {
		char key[CS_STORE_KEY_MAX + 1];

		(void) snprintf(key, sizeof key, "runtime.config.totem.%s", values[i].name);
		if (values[i].value != CONFIG_UNSET)
			r = kv_set_u32(d->store, key, (uint32_t) values[i].value);
	}
	return r == 0 ? ignored_fill(d->store) : r;
}

/* Which of the nodes we are, and at which address.  The 3.x generation has the address here with a
 * node list, too. */
int
daemon_keys_local(const struct daemon *d, struct kv *store, const struct config *config)
{
	int at = config_node_index(config, (uint32_t) d->config.node_id), r = 0;
	char key[CS_STORE_KEY_MAX + 1], text[INET6_ADDRSTRLEN];
	struct cs_value value;

	if (at >= 0 && !config->nodes[at].member)
		r = kv_set_u32(store, "nodelist.local_node_pos", config->nodes[at].position);
	for (uint32_t link = 0; r == 0 && link < CONFIG_LINKS_MAX; link++) {
		const struct net_address *local = start_link(d->start, link);

		(void) snprintf(key, sizeof key, "totem.interface.%" PRIu32 ".bindnetaddr", link);
		if (local->len > 0 && config_has_link(config, link)
		    && (at >= 0 || kv_get(store, key, &value) == 0))
			r = kv_set_text(store, key, net_address_text(local, text, sizeof text));
	}
	return r;
}

int
daemon_keys_of_file(struct kv *store, const struct config *config, const char *text, size_t len)
{
	return config_items(config, text, len, item_store, store);
}

/* Of the settings of a link, the daemon follows only its priority without a reload. */
static int
link_protect(struct kv *store, const struct config *config, const struct config_key *row)
{
	char key[CS_STORE_KEY_MAX + 1];
	int r = 0;

	if (strcmp(row->key, "knet_link_priority") == 0)
		return 0;
	for (uint32_t link = 0; r == 0 && link < CONFIG_LINKS_MAX; link++) {
		(void) snprintf(key, sizeof key, "%s.%" PRIu32 ".%s", row->section, link, row->key);
		if (config_has_link(config, link))
			r = kv_protect_key(store, key, /* keep_only= */ false);
	}
	return r;
}

/* A client that changed one of these keys would believe that the daemon follows. */
static int
settings_protect(struct kv *store, const struct config *config)
{
	static const char *const sections[] = { "totem", "quorum", "logging" };
	char key[CS_STORE_KEY_MAX + 1];
	int r = 0;

	for (size_t i = 0; r == 0 && i < config_key_count; i++) {
		const struct config_key *row = &config_keys[i];
		size_t s = 0;

		if (row->scope == CONFIG_SCOPE_LINK)
			r = link_protect(store, config, row);
		while (s < sizeof sections / sizeof sections[0]
		    && strcmp(sections[s], row->section) != 0)
			s++;
		if (s == sizeof sections / sizeof sections[0] || row->runtime
		    || row->effect != CONFIG_USED)
			continue;
		(void) snprintf(key, sizeof key, "%s.%s", row->section, row->key);
		r = kv_protect_key(store, key, /* keep_only= */ false);
	}
	return r;
}

/* Programs give commands with these keys.  Without the key there would be no more commands. */
static int
commands_protect(struct kv *store)
{
	static const char *const keys[] = { "runtime.force_gather", "runtime.blackbox.dump_state",
	    "runtime.blackbox.dump_flight_data" };
	int r = 0;

	for (size_t i = 0; r == 0 && i < sizeof keys / sizeof keys[0]; i++)
		r = kv_protect_key(store, keys[i], /* keep_only= */ true);
	return r;
}

int
daemon_keys_fill(struct daemon *d)
{
	int r = daemon_keys_of_file(d->store, &d->config, d->config_text, d->config_len);

	if (r == 0 && d->shell != NULL)
		r = daemon_keys_local(d, d->store, &d->config);
	if (r == 0)
		r = effective_fill(d);
	for (size_t i = 0; r == 0 && i < sizeof read_only / sizeof read_only[0]; i++)
		r = kv_protect(d->store, read_only[i]);
	if (r == 0)
		r = settings_protect(d->store, &d->config);
	return r == 0 ? commands_protect(d->store) : r;
}

/* Without memory a key keeps its old value, which only readers notice. */
void
daemon_keys_effective(struct daemon *d)
{
	(void) effective_fill(d);
	(void) settings_protect(d->store, &d->config);	/* those of new links */
}

/* Ids that are made from addresses are new, and clients cannot change these keys. */
static int
node_item_store(void *host, const struct config_item *item)
{
	return strncmp(item->key, "nodelist.", 9) == 0 ? item_store(host, item) : 0;
}

int
daemon_keys_complete(struct daemon *d)
{
	int r = config_items(&d->config, d->config_text, d->config_len, node_item_store, d->store);

	if (r == 0)
		r = daemon_keys_local(d, d->store, &d->config);
	return r == 0 ? effective_fill(d) : r;
}

static int
item_print(void *host, const struct config_item *item)
{
	static const char *const type[] = { [CONFIG_STRING] = "str", [CONFIG_U8] = "u8",
	    [CONFIG_U16] = "u16", [CONFIG_U32] = "u32", [CONFIG_U64] = "u64",
	    [CONFIG_I32] = "i32" };

	(void) host;
	if (item->width == CONFIG_STRING)
		printf("%s (str) = %s\n", item->key, item->text);
	else
		printf("%s (%s) = %" PRIu64 "\n", item->key, type[item->width], item->number);
	return 0;
}

void
daemon_keys_print(const struct daemon *d)
{
	(void) config_items(&d->config, d->config_text, d->config_len, item_print, NULL);
}
