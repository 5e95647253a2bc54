/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keys that need a restart.  They keep their running values, and the rest of the file is applied.
 * So they differ again at each reload, until the restart.  The list that nodes compare has the
 * values of the file, like that of a node that has started with it.
 */
#include <stdio.h>
#include <string.h>

#include "exec/daemon/reload_internal.h"

bool
reload_change_next(struct kv *now, struct kv *next, struct config_change *change)
{
	struct cs_value before, after;
	const char *a = "", *b = "";
	int order;

	do {
		const bool has_a = kv_next(now, "", change->key, &a, &before) == 0;
		const bool has_b = kv_next(next, "", change->key, &b, &after) == 0;

		if (!has_a && !has_b)
			return false;
		order = !has_b ? -1 : !has_a ? 1 : strcmp(a, b);
		(void) snprintf(change->key, sizeof change->key, "%s", order <= 0 ? a : b);
		change->before[0] = change->after[0] = '\0';
		if (order <= 0)
			reload_value_text(&before, change->before, sizeof change->before);
		if (order >= 0)
			reload_value_text(&after, change->after, sizeof change->after);
	} while (order == 0 && strcmp(change->before, change->after) == 0);
	return true;
}

int
reload_fixed_keep(const struct config *now, struct kv *keys, struct reload_file *file)
{
	struct reload_fixed *fixed = &file->fixed;
	struct config_change change = { .key = "" };
	struct cs_value value;
	int r = 0;

	while (r == 0 && reload_change_next(keys, file->keys, &change)) {
		const enum config_need need = config_change_needs(&change, now, &file->config);
		const struct config_key *row = config_change_row(change.key);
		const bool blocks = need > CONFIG_NEEDS_RESTART;
		struct text names = text_resume(blocks ? fixed->blocking : fixed->kept,
		    RELOAD_NAMES_MAX);

		if (need == CONFIG_NEEDS_RELOAD)
			continue;
		text_add(&names, "%s%s", names.len > 0 ? ", " : "", change.key);
		if (blocks && fixed->line == 0 && row != nullptr)
			fixed->line = config_key_line(&file->config, row->section, row->key);
		fixed->splits |= need == CONFIG_NEEDS_STOP;
		r = kv_get(keys, change.key, &value) < 0
		    ? kv_remove(file->keys, KV_DAEMON, change.key)
		    : kv_set(file->keys, KV_DAEMON, change.key, &value);
	}
	return r;
}
