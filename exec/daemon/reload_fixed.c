/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keys that need a restart.  They keep their running values, and the rest of the file is applied.
 * So they differ again at each reload, until the restart.  The list that nodes compare has the
 * values of the file, like that of a node that has started with it.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "exec/config/change.h"
#include "exec/daemon/reload_internal.h"

void
reload_changes(struct kv *now, struct kv *next, reload_change_fn on_change, void *host)
{
	char before[CONFIG_LINE_MAX + 1], after[CONFIG_LINE_MAX + 1];
	const char *a = "", *b = "";
	struct cs_value old_value, new_value;
	bool has_a = kv_next(now, "", "", &a, &old_value) == 0;
	bool has_b = kv_next(next, "", "", &b, &new_value) == 0;

	while (has_a || has_b) {
		int order = !has_b ? -1 : !has_a ? 1 : strcmp(a, b);
		const char *key = order <= 0 ? a : b;

		before[0] = after[0] = '\0';
		if (order <= 0)
			reload_value_text(&old_value, before, sizeof before);
		if (order >= 0)
			reload_value_text(&new_value, after, sizeof after);
		if (order != 0 || strcmp(before, after) != 0)
			on_change(host, key, before, after);
		if (order <= 0)
			has_a = kv_next(now, "", a, &a, &old_value) == 0;
		if (order >= 0)
			has_b = kv_next(next, "", b, &b, &new_value) == 0;
	}
}

static void
name_add(char names[RELOAD_NAMES_MAX], const char *key)
{
	size_t len = strlen(names);

	(void) snprintf(names + len, RELOAD_NAMES_MAX - len, "%s%s", len > 0 ? ", " : "", key);
}

struct search {
	const struct config *now, *next;
	struct reload_fixed *fixed;
};

static void
key_look(void *host, const char *key, const char *before, const char *after)
{
	const struct search *search = host;
	struct reload_fixed *fixed = search->fixed;
	const struct config_key *row = config_change_row(key);

	if (!config_change_restarts(key, before, after, search->now, search->next))
		return;
	if (!config_change_blocks(key, search->now, search->next)) {
		name_add(fixed->kept, key);
		return;
	}
	if (fixed->line == 0 && row != NULL)
		fixed->line = config_key_line(search->next, row->section, row->key);
	fixed->splits = fixed->splits || config_change_splits(key);
	name_add(fixed->blocking, key);
}

void
reload_fixed_find(const struct config *now, struct kv *keys, struct reload_file *file)
{
	struct search search = { now, &file->config, &file->fixed };

	reload_changes(keys, file->keys, key_look, &search);
}

struct keeping {
	const struct config *now, *next;
	struct kv *running, *result;
	int error;
};

static int
key_copy(struct kv *to, struct kv *from, const char *key)
{
	struct cs_value value;

	return kv_get(from, key, &value) < 0 ? kv_remove(to, KV_DAEMON, key)
	    : kv_set(to, KV_DAEMON, key, &value);
}

static void
key_keep(void *host, const char *key, const char *before, const char *after)
{
	struct keeping *k = host;

	if (k->error == 0 && config_change_restarts(key, before, after, k->now, k->next))
		k->error = key_copy(k->result, k->running, key);
}

int
reload_fixed_keep(const struct config *now, struct kv *keys, struct reload_file *file)
{
	struct keeping k = { now, &file->config, keys, kv_new(KV_CLIENT_BYTES_MAX), 0 };
	struct cs_value value;
	const char *key = "";

	if (k.result == NULL)
		return -ENOMEM;
	while (k.error == 0 && kv_next(file->keys, "", key, &key, &value) == 0)
		k.error = kv_set(k.result, KV_DAEMON, key, &value);
	reload_changes(keys, file->keys, key_keep, &k);
	(void) kv_free(file->keys);
	file->keys = k.result;
	return k.error;
}
