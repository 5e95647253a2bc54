/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include <corosync/util/integer.h>
#include <corosync/util/units.h>

#include "exec/address/start.h"
#include "exec/config/change.h"
#include "exec/config/keys.h"
#include "exec/config/schema.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/log/log.h"
#include "exec/store/store.h"

/* Beginnings of keys that only the daemon may change.  The table of keys names single settings. */
static const char *const read_only[] = {
	"internal_configuration.", "runtime.services.", "runtime.config.", "runtime.totem.",
	"runtime.members.", "runtime.connections.", "runtime.votequorum.", "uidgid.config.",
	"system.", "nodelist.", "totem.crypto_", "config.reload_",
	"config.totemconfig_reload_in_progress", "runtime.patience.", "runtime.pmxcfs.",
};

/* Programs give commands with these keys.  Without the key there would be no more commands. */
static const char *const commands[] = {
	"runtime.force_gather", "runtime.blackbox.dump_state", "runtime.blackbox.dump_flight_data",
};

static int
item_store(void *store, const struct config_item *item)
{
	static const uint32_t types[] = { [CONFIG_U8] = CS_VALUE_UINT8,
	    [CONFIG_U16] = CS_VALUE_UINT16, [CONFIG_U32] = CS_VALUE_UINT32,
	    [CONFIG_U64] = CS_VALUE_UINT64, [CONFIG_I32] = CS_VALUE_INT32 };
	const uint32_t type = types[item->width];
	uint64_t number;
	int r;

	(void) integer_store(type, item->number, &number);
	r = item->width == CONFIG_STRING ? kv_set_text(store, item->key, item->text)
	    : kv_set(store, KV_DAEMON, item->key,
	    &(struct cs_value) { type, &number, integer_size(type) });
	if (r == -ENAMETOOLONG) {
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "The configuration key '%s' is not available "
		    "in cmap: a key name must have 3 to 255 letters, digits and . _ - / :",
		    item->key);
		return 0;
	}
	return r;
}

/* Settings that have no effect are shown as they are in the file, or with the defaults of the 3.x
 * generation, because programs that check the configuration of a cluster compare them. */
static uint32_t
ignored_number(struct kv *store, const char *key, uint32_t initial)
{
	struct cs_value value;
	uint32_t number = 0;

	if (kv_get(store, key, &value) < 0)
		return initial;
	if (value.type == CS_VALUE_UINT32)
		memcpy(&number, value.data, sizeof number);
	else if (value.type == CS_VALUE_STRING && strncasecmp(value.data, "yes", value.len) == 0)
		number = 1;
	return number != 0 ? number : initial;
}

/* The value in use, whether the file gives it or not.  CONFIG_UNSET: it is not shown. */
static uint64_t
effective_number(const struct daemon *d, const struct config_key *row, const char *key)
{
	const struct config *config = &d->config;

	if (row->timing_bytes != 0)
		return config_timing_number(config, row);
	if ((row->is & CONFIG_SHOWN) == 0)
		return CONFIG_UNSET;
	if (row->effect == CONFIG_IGNORED)
		return ignored_number(d->store, key, (uint32_t) row->initial);
	if (strcmp(row->key, "token") == 0)
		return config->timing.token_ns / MS_NS;
	if (strcmp(row->key, "silence_timeout") == 0)
		return d->patience == CS_PATIENCE_OFF ? config->survived_ms
		    : config_long_silence_ms(config);
	if (strcmp(row->key, "window_size") == 0 && config->window_count == CONFIG_UNSET)
		return d->window_default > 0 ? d->window_default : CONFIG_UNSET;
	return config_key_number(row, config);
}

/* Shows the value in use, and protects a key whose change the daemon would not follow. */
static int
setting_fill(const struct daemon *d, const struct config_key *row, const char *key)
{
	const uint64_t number = effective_number(d, row, key);
	char shown[2 * CS_STORE_KEY_MAX];
	int r = 0;

	if ((row->is & CONFIG_LOCKED) != 0)
		r = kv_protect(d->store, key);
	else if (row->effect == CONFIG_USED && (row->is & CONFIG_RELOAD) == 0)
		r = kv_protect_key(d->store, key, /* keep_only= */ false);
	if (r < 0 || number == CONFIG_UNSET)
		return r;
	(void) snprintf(shown, sizeof shown, "runtime.config.%s", key);
	return kv_set_u32(d->store, shown, (uint32_t) number);
}

static int
ports_fill(const struct daemon *d)
{
	char key[CS_STORE_KEY_MAX + 1];
	int r = 0;

	for (uint32_t link = 0; r == 0 && link < CONFIG_LINKS_MAX; link++) {
		const uint64_t port = d->config.link[link].port;

		(void) snprintf(key, sizeof key, "runtime.config.totem.interface.%" PRIu32
		    ".mcastport", link);
		if (config_has_link(&d->config, link) && port != CONFIG_UNSET)
			r = kv_set_u16(d->store, key, (uint16_t) port);
	}
	return r;
}

int
daemon_keys_effective(struct daemon *d)
{
	char key[CONFIG_NAME_MAX + 1];
	int r = kv_set_u32(d->store, CS_KEY_PATIENCE_USUAL, (uint32_t) d->config.survived_ms);

	if (r == 0)
		r = kv_set_u32(d->store, CS_KEY_PATIENCE_LONG,
		    (uint32_t) config_long_silence_ms(&d->config));
	for (const struct config_key *row = config_keys; row < config_keys + config_key_count;
	    row++)
		for (uint32_t link = 0; r == 0 && config_change_name(row, link, key); link++)
			if (row->scope != CONFIG_SCOPE_LINK || config_has_link(&d->config, link))
				r = setting_fill(d, row, key);
	return r < 0 ? r : ports_fill(d);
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

int
daemon_keys_fill(struct daemon *d)
{
	int r = daemon_keys_of_file(d->store, &d->config, d->config_text, d->config_len);

	if (r == 0 && d->shell != nullptr)
		r = daemon_keys_local(d, d->store, &d->config);
	for (size_t i = 0; r == 0 && i < sizeof read_only / sizeof read_only[0]; i++)
		r = kv_protect(d->store, read_only[i]);
	for (size_t i = 0; r == 0 && i < sizeof commands / sizeof commands[0]; i++)
		r = kv_protect_key(d->store, commands[i], /* keep_only= */ true);
	return r == 0 ? daemon_keys_effective(d) : r;
}

int
daemon_keys_ids(struct kv *store, const struct config *config)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < config->node_count; i++) {
		const struct config_node *node = &config->nodes[i];
		char key[CS_STORE_KEY_MAX + 1];

		(void) snprintf(key, sizeof key, "nodelist.node.%u.nodeid", node->position);
		if (!node->member && node->node_id != CONFIG_UNSET)
			r = kv_set_u32(store, key, (uint32_t) node->node_id);
	}
	return r;
}

int
daemon_keys_complete(struct daemon *d)
{
	int r = daemon_keys_ids(d->store, &d->config);

	if (r == 0)
		r = daemon_keys_local(d, d->store, &d->config);
	return r == 0 ? daemon_keys_effective(d) : r;
}

static int
item_print(void *, const struct config_item *item)
{
	static const char *const type[] = { [CONFIG_STRING] = "str", [CONFIG_U8] = "u8",
	    [CONFIG_U16] = "u16", [CONFIG_U32] = "u32", [CONFIG_U64] = "u64",
	    [CONFIG_I32] = "i32" };

	if (item->width == CONFIG_STRING)
		printf("%s (str) = %s\n", item->key, item->text);
	else
		printf("%s (%s) = %" PRIu64 "\n", item->key, type[item->width], item->number);
	return 0;
}

void
daemon_keys_print(const struct daemon *d)
{
	(void) config_items(&d->config, d->config_text, d->config_len, item_print, nullptr);
}
