/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/config/change.h"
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

static void __attribute__((format(printf, 4, 5)))
why_set(char why[RELOAD_WHY_MAX], const char *path, unsigned int line, const char *format, ...)
{
	va_list args;
	int len = line == 0 ? snprintf(why, RELOAD_WHY_MAX, "%.300s: ", path)
	    : snprintf(why, RELOAD_WHY_MAX, "%.300s:%u: ", path, line);

	va_start(args, format);
	(void) vsnprintf(why + len, RELOAD_WHY_MAX - (size_t) len, format, args);
	va_end(args);
}

/* The first error, and how many there are. */
static void
errors_tell(const struct reload_file *file, const char *path, char why[RELOAD_WHY_MAX])
{
	size_t i = 0;

	while (i < file->reports.count && file->reports.report[i].kind != CONFIG_ERROR)
		i++;
	if (i == file->reports.count)
		why_set(why, path, 0, "%s", strerror(-file->result));
	else if (file->reports.error_count > 1)
		(void) snprintf(why, RELOAD_WHY_MAX, "%s (and %zu more; 'corosync -t' shows them)",
		    file->reports.report[i].text, file->reports.error_count - 1);
	else
		(void) snprintf(why, RELOAD_WHY_MAX, "%s", file->reports.report[i].text);
}

/* The ids that are made from addresses are keys, too. */
static int
ids_fill(struct reload_file *file)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < file->config.node_count; i++) {
		const struct config_node *node = &file->config.nodes[i];
		char key[CS_STORE_KEY_MAX + 1];

		(void) snprintf(key, sizeof key, "nodelist.node.%u.nodeid", node->position);
		if (!node->member && node->node_id != CONFIG_UNSET)
			r = kv_set_u32(file->keys, key, (uint32_t) node->node_id);
	}
	return r;
}

/* A cluster that runs need not take a file that leaves a link down.  A node that is alone does, as
 * at its start, because the others may have that file. */
static int
links_check(const struct daemon *d, const struct reload_file *file, char why[RELOAD_WHY_MAX])
{
	const char *fault = config_link_fault_new(&d->config, &file->config, &file->reports);
	size_t count;

	(void) totem_members(shell_totem(d->shell), &count);
	if (fault == NULL || count < 2)
		return 0;
	(void) snprintf(why, RELOAD_WHY_MAX, "%s", fault);
	return -EINVAL;
}

/* Can this daemon go on with that file?  0 or -errno and the reason. */
static int
file_check(const struct reload *reload, struct reload_file *file, char why[RELOAD_WHY_MAX])
{
	struct daemon *d = reload->daemon;
	const struct reload_fixed *fixed = &file->fixed;
	char reason[LOCAL_WHY_MAX] = "";
	unsigned int line = 0;
	int r = file->result;

	if (r < 0) {
		errors_tell(file, d->config_file, why);
		return r;
	}
	r = daemon_path_absolute(d, file->config.log.logfile, sizeof file->config.log.logfile);
	if (r == 0)
		r = daemon_path_absolute(d, file->config.keyfile, sizeof file->config.keyfile);
	if (r < 0) {
		why_set(why, d->config_file, 0, "the path of a file is too long");
		return r;
	}
	if (file->key_result < 0) {
		why_set(why, d->config_file, 0, "%s", file->key_why);
		return file->key_result;
	}
	r = nodes_check(d, &file->config, file->own, &line, reason);
	if (links_check(d, file, why) < 0)
		return -EINVAL;
	if (r < 0) {
		why_set(why, d->config_file, line, "%s", reason);
		return r;
	}
	r = ids_fill(file);
	if (r < 0) {
		why_set(why, d->config_file, 0, "%s", strerror(-r));
		return r;
	}
	reload_fixed_find(&d->config, reload->keys, file);
	if (fixed->blocking[0] == '\0')
		return 0;
	why_set(why, d->config_file, fixed->line, "%s cannot change while the daemon runs; %s with "
	    "the new file, or take the change back", fixed->blocking, fixed->splits
	    ? "stop all daemons, and then start them" : "restart the daemons");
	return -EPERM;
}

static void
next_drop(struct reload *reload)
{
	reload->next = reload_file_free(reload->next);
	reload_lists_free(&reload->next_common);
}

void
reload_was_read(struct reload *reload, struct reload_file *file)
{
	struct daemon *d = reload->daemon;
	char why[RELOAD_WHY_MAX] = "", *list = NULL;
	struct cs_config_file told = { .size = sizeof told, .why = why, .common = "" };

	next_drop(reload);
	told.error = file_check(reload, file, why);
	if (told.error == 0)
		told.error = reload_lists_make(&file->config, file->keys, &reload->next_common);
	if (told.error == 0)
		told.error = reload_fixed_keep(&d->config, reload->keys, file);
	if (told.error == 0) {
		told.kept = file->fixed.kept;
		told.common = reload_lists_choose(&reload->next_common, d);
		told.error = reload_key_tell(d, file, &told, &list);
	}
	if (told.error == 0) {
		reload->next = file;
	} else {
		if (why[0] == '\0')
			why_set(why, d->config_file, 0, "%s", strerror(-told.error));
		(void) reload_file_free(file);
	}
	engines_config_was_read(d->engines, &told);
	free(list);
}

int
reload_read(struct reload *reload)
{
	next_drop(reload);
	return reading_begin(reload);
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

/* Setting a key to the value that it has is no change, and is not reported. */
static int
keys_take(struct reload *reload, struct kv *next)
{
	struct kv *store = reload->daemon->store;
	struct cs_value value;
	const char *key = "";
	int r = 0;

	keys_remove(store, reload->keys, "", next);
	for (size_t i = 0; i < sizeof of_file / sizeof of_file[0]; i++)
		keys_remove(store, store, of_file[i], next);
	while (r == 0 && kv_next(next, "", key, &key, &value) == 0)
		r = kv_set(store, KV_DAEMON, key, &value);
	return r;
}

static int
progress_set(struct kv *store, uint8_t on)
{
	int r = kv_set_u8(store, "config.totemconfig_reload_in_progress", on);

	return r == 0 ? kv_set_u8(store, "config.reload_in_progress", on) : r;
}

static void
warnings_log(const struct config_reports *reports)
{
	for (size_t i = 0; i < reports->count; i++)
		if (reports->report[i].kind == CONFIG_WARNING)
			log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "%s", reports->report[i].text);
}

int
reload_use(struct reload *reload)
{
	struct reload_file *next = reload->next;
	struct kv *store = reload->daemon->store, *before = reload->keys;
	int r;

	if (next == NULL || reload_key_use(reload->daemon, next) < 0)
		return -EINVAL;
	reload->next = NULL;
	/* The settings are taken from the file below, so do not follow the keys meanwhile. */
	reload_follow_end(reload);
	r = progress_set(store, 1);
	if (r == 0)
		r = daemon_keys_local(reload->daemon, next->keys, &next->config);
	if (r == 0)
		r = keys_take(reload, next->keys);
	config_change_users(&reload->daemon->config, &next->config);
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
	warnings_log(&next->reports);
	if (next->fixed.kept[0] != '\0')
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "These keys keep their running values until "
		    "corosync is restarted on this node: %s", next->fixed.kept);
	reload_copy_write(reload->daemon, RELOAD_COPY_USED, next->text, next->len);
	reload->keys = next->keys;
	next->keys = before;
	reload_lists_free(&reload->common);
	reload->common = reload->next_common;
	reload->next_common = (struct reload_lists) { NULL, NULL };
	(void) reload_file_free(next);
	return r;
}

const char *
reload_common(const struct reload *reload)
{
	return reload_lists_choose(&reload->common, reload->daemon);
}

/* --- beginning and end ----------------------------------------------------------------------- */

int
reload_new(struct daemon *d, struct reload **ret_reload)
{
	struct reload *reload = calloc(1, sizeof *reload);
	int r;

	if (reload == NULL)
		return -ENOMEM;
	reload->daemon = d;
	reload->keys = kv_new(KV_CLIENT_BYTES_MAX);
	r = reload->keys == NULL ? -ENOMEM : daemon_keys_of_file(reload->keys, &d->config,
	    d->config_text, d->config_len);
	if (r == 0)
		r = reload_lists_make(&d->config, reload->keys, &reload->common);
	if (r == 0)
		r = reload_follow_begin(reload);
	if (r < 0) {
		(void) reload_free(reload);
		return r;
	}
	reload_copy_write(d, RELOAD_COPY_STARTED, d->config_text, d->config_len);
	reload_copy_write(d, RELOAD_COPY_USED, d->config_text, d->config_len);
	*ret_reload = reload;
	return 0;
}

struct reload *
reload_free(struct reload *reload)
{
	if (reload == NULL)
		return NULL;
	reading_end(reload);
	next_drop(reload);
	reload_follow_end(reload);
	reload_copy_remove(reload->daemon);
	reload->keys = kv_free(reload->keys);
	reload_lists_free(&reload->common);
	free(reload);
	return NULL;
}
