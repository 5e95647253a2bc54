/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/votes.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/services/engines.h"
#include "exec/log/log.h"
#include "exec/daemon/nodes.h"
#include "exec/daemon/reload_internal.h"

/* Keys with these prefixes come from the file alone.  A reload removes those that the new file does
 * not have, also when a client has set them. */
static const char *const of_file[] = {
	"logging.", "nodelist.", "quorum.", "totem.", "uidgid.config.",
};

/* --- checking a file ------------------------------------------------------------------------- */

static int
common_make(const struct config *config, struct kv *keys, char **ret_list)
{
	*ret_list = reload_list_make(config, keys, "");
	return *ret_list == nullptr ? -ENOMEM : 0;
}

/* Returns `error`.  Line 0 means the whole file. */
static int
refuse(const struct daemon *d, int error, unsigned int line, const char *reason, struct text *why)
{
	text_add(why, line > 0 ? "%.300s:%u: " : "%.300s: ", d->config_file, line);
	text_add(why, "%s", reason);
	return error;
}

/* Can this daemon go on with that file?  0 or -errno, and the reason if there is more to say. */
static int
file_check(const struct daemon *d, struct reload_file *file, struct text *why)
{
	const struct config_reports *reports = &file->reports;
	char reason[LOCAL_WHY_MAX] = "";
	unsigned int line = 0;
	size_t member_count;
	const char *fault;
	int r;

	for (size_t i = 0; i < reports->count && why->len == 0; i++)
		if (reports->report[i].kind == CONFIG_ERROR)
			text_add(why, "%s", reports->report[i].text);
	if (reports->error_count > 1)
		text_add(why, " (and %zu more; 'corosync -t' shows them)",
		    reports->error_count - 1);
	if (file->result < 0)
		return file->result;
	r = daemon_path_absolute(d, file->config.log.logfile, sizeof file->config.log.logfile);
	if (r == 0)
		r = daemon_path_absolute(d, file->config.keyfile, sizeof file->config.keyfile);
	if (r < 0)
		return refuse(d, r, 0, "the path of a file is too long", why);
	if (file->key_result < 0)
		return refuse(d, file->key_result, 0, file->key_why, why);
	if (file->config.sealing.is_default && file->key == nullptr && d->keys.own != nullptr)
		return refuse(d, -ENOENT, 0, "there is no key file; make one with corosync-keygen; "
		    DAEMON_CLEAR_REMEDY, why);
	r = nodes_check(d, &file->config, &file->lookups, &line, reason);
	/* A cluster that runs need not take a file that leaves a link down.  A node that is alone
	 * does, as at its start, because the others may have that file. */
	fault = config_link_fault_new(&d->config, &file->config, reports);
	(void) totem_members(shell_totem(d->shell), &member_count);
	if (fault != nullptr && member_count > 1) {
		text_add(why, "%s", fault);
		return -EINVAL;
	}
	return r < 0 ? refuse(d, r, line, reason, why) : daemon_keys_ids(file->keys, &file->config);
}

void
reload_was_read(struct reload *reload, struct reload_file *file)
{
	struct daemon *d = reload->daemon;
	const struct reload_fixed *fixed = &file->fixed;
	struct text why = TEXT_NEW(RELOAD_WHY_MAX), print = TEXT_NEW(2 * CRYPTO_PRINT_BYTES + 1);
	struct cs_config_file told = { .size = sizeof told, .why = why.str, .kept = fixed->kept };
	char *list = nullptr;
	int r = file_check(d, file, &why);

	if (r == 0) {
		reload_key_tell(d, file, &told, &print);
		list = reload_list_make(&file->config, file->keys, print.str);
		told.common = list;
		r = list == nullptr
		    ? -ENOMEM : common_make(&file->config, file->keys, &file->common);
	}
	if (r == 0)
		r = reload_fixed_keep(&d->config, reload->keys, file);
	if (fixed->blocking[0] != '\0') {
		r = refuse(d, -EPERM, fixed->line, fixed->blocking, &why);
		text_add(&why, " cannot change while the daemon runs; %s with the new file, or "
		    "revert the change", fixed->splits ? "stop all daemons, and then start them"
		    : "restart the daemons");
	}
	if (r < 0)
		told = (struct cs_config_file) { .size = sizeof told, .why = why.str, .common = "",
		    .error = why.len > 0 ? r : refuse(d, r, 0, strerror(-r), &why) };
	told.client_writes = d->config.on_proxmox;
	reload->next = r == 0 ? file : reload_file_free(file);
	engines_config_was_read(d->engines, &told);
	free(list);
}

int
reload_read(struct reload *reload)
{
	reload->next = reload_file_free(reload->next);
	return reading_begin(reload);
}

int
reload_paths(struct reload *reload, const void *request, size_t len)
{
	if (len != sizeof(struct cs_paths))
		return -EINVAL;
	return nodes_probe(reload->daemon,
	    reload->next == nullptr ? nullptr : &reload->next->config, request);
}

/* --- applying it ----------------------------------------------------------------------------- */

/* Removes the keys that the new file does not have. */
static void
keys_remove(struct kv *store, struct kv *from, const char *prefix, struct kv *next)
{
	char key[CS_STORE_KEY_MAX + 1] = "";
	struct cs_value value;
	const char *found;

	while (kv_next(from, prefix, key, &found, &value) == 0) {
		(void) snprintf(key, sizeof key, "%s", found);
		if (kv_get(next, key, &value) < 0)
			(void) kv_remove(store, KV_DAEMON, key);
	}
}

static bool
is_on(struct kv *store, const char *key)
{
	struct cs_value value;

	return kv_get(store, key, &value) == 0 && value.type == CS_VALUE_UINT8
	    && *(const uint8_t *) value.data != 0;
}

static bool
is_dropped(struct kv *store, struct kv *next, const char *key)
{
	struct cs_value value;

	return kv_get(store, key, &value) == 0 && kv_get(next, key, &value) < 0;
}

/* A running sbd follows the values of these keys, but misses their deletion, and would then reset
 * healthy nodes.  So each first gets the value that its absence means. */
static int
absences_tell(struct kv *store, struct kv *next)
{
	const char *two_node = vq_key_names[VQ_KEY_TWO_NODE];
	const char *sync_timeout = vq_key_names[VQ_KEY_DEVICE_SYNC_TIMEOUT];
	int r = is_dropped(store, next, two_node) ? kv_set_u8(store, two_node, 0) : 0;

	if (r == 0 && is_dropped(store, next, VQ_KEY_DEVICE_MODEL))
		r = kv_set_text(store, VQ_KEY_DEVICE_MODEL, "");
	if (r == 0 && is_dropped(store, next, sync_timeout))
		r = kv_set_u32(store, sync_timeout, VQ_DEVICE_SYNC_TIMEOUT_MS);
	return r;
}

/* Setting a key to the value that it has is no change, and is not reported.  sbd must never see
 * two_node beside a witness, so votequorum then gets that setting by another key. */
static int
keys_take(struct reload *reload, struct kv *next)
{
	struct kv *store = reload->daemon->store;
	const char *key = "", *two_node = vq_key_names[VQ_KEY_TWO_NODE];
	const bool hides = is_on(store, VQ_KEY_IN_EFFECT) && is_on(next, two_node);
	struct cs_value value;
	int r = hides ? kv_set_u8(store, VQ_KEY_FILE_TWO_NODE, 1) : 0;

	if (!hides)
		(void) kv_remove(store, KV_DAEMON, VQ_KEY_FILE_TWO_NODE);
	if (r == 0)
		r = absences_tell(store, next);
	keys_remove(store, reload->keys, "", next);
	for (size_t i = 0; i < sizeof of_file / sizeof of_file[0]; i++)
		keys_remove(store, store, of_file[i], next);
	while (r == 0 && kv_next(next, "", key, &key, &value) == 0)
		r = hides && strcmp(key, two_node) == 0 ? kv_set_u8(store, key, 0)
		    : kv_set(store, KV_DAEMON, key, &value);
	return r;
}

static int
progress_set(struct kv *store, uint8_t on)
{
	int r = kv_set_u8(store, "config.totemconfig_reload_in_progress", on);

	return r == 0 ? kv_set_u8(store, "config.reload_in_progress", on) : r;
}

int
reload_use(struct reload *reload)
{
	struct reload_file *next = reload->next;
	struct kv *store = reload->daemon->store, *before = reload->keys;
	char *const common_before = reload->common;
	int r;

	if (next == nullptr || reload_key_use(reload->daemon, next) < 0)
		return -EINVAL;
	reload->next = nullptr;
	/* The settings are taken from the file below, so do not follow the keys meanwhile. */
	reload_follow_end(reload);
	r = progress_set(store, 1);
	if (r == 0)
		r = daemon_keys_local(reload->daemon, next->keys, &next->config);
	if (r == 0)
		r = keys_take(reload, next->keys);
	reload->daemon->config.users = next->config.users;
	reload->daemon->config.groups = next->config.groups;
	reload->daemon->config.replicas = next->config.replicas;
	reload_settings_take(reload, &next->config);
	/* This node may have another address now. */
	if (r == 0)
		r = daemon_keys_local(reload->daemon, next->keys, &next->config);
	if (r == 0)
		r = daemon_keys_local(reload->daemon, store, &next->config);
	if (r == 0)
		r = progress_set(store, 0);
	if (r == 0)
		r = reload_follow_begin(reload);
	for (size_t i = 0; i < next->reports.count; i++)
		if (next->reports.report[i].kind == CONFIG_WARNING)
			log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "%s", next->reports.report[i].text);
	if (next->fixed.kept[0] != '\0')
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "These keys keep their running values until "
		    "corosync is restarted on this node: %s", next->fixed.kept);
	reload_copy_write(reload->daemon, RELOAD_COPY_KEY, nullptr, 0);
	reload_copy_write(reload->daemon, RELOAD_COPY_USED, next->text, next->len);
	reload->keys = next->keys;
	next->keys = before;
	reload->common = next->common;
	next->common = common_before;
	(void) reload_file_free(next);
	return r;
}

int
reload_use_key_only(struct reload *reload)
{
	struct daemon *d = reload->daemon;
	int r;

	if (reload->next == nullptr || reload->next->config.cipher != d->config.cipher)
		return -EINVAL;
	r = reload_key_use(d, reload->next);
	reload->next = reload_file_free(reload->next);
	reload_copy_write(d, RELOAD_COPY_KEY, nullptr, 0);
	return r;
}

const char *
reload_common(const struct reload *reload)
{
	return reload->common;
}

/* --- beginning and end ----------------------------------------------------------------------- */

int
reload_new(struct daemon *d, struct reload **ret_reload)
{
	struct reload *reload = calloc(1, sizeof *reload);
	int r;

	if (reload == nullptr)
		return -ENOMEM;
	reload->daemon = d;
	reload->keys = kv_new(KV_CLIENT_BYTES_MAX);
	r = reload->keys == nullptr ? -ENOMEM : daemon_keys_of_file(reload->keys, &d->config,
	    d->config_text, d->config_len);
	if (r == 0)
		r = common_make(&d->config, reload->keys, &reload->common);
	if (r == 0)
		r = reload_follow_begin(reload);
	if (r < 0) {
		(void) reload_free(reload);
		return r;
	}
	reload_copy_write(d, RELOAD_COPY_KEY, nullptr, 0);
	reload_copy_write(d, RELOAD_COPY_STARTED, d->config_text, d->config_len);
	reload_copy_write(d, RELOAD_COPY_USED, d->config_text, d->config_len);
	reload_plan_write(d);
	*ret_reload = reload;
	return 0;
}

struct reload *
reload_free(struct reload *reload)
{
	if (reload == nullptr)
		return nullptr;
	reading_end(reload);
	(void) reload_file_free(reload->next);
	reload_follow_end(reload);
	reload_copy_remove(reload->daemon);
	reload->keys = kv_free(reload->keys);
	free(reload->common);
	free(reload);
	return nullptr;
}
