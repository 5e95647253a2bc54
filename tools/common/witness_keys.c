/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/common/witness_keys.h"

#define PREFIX		"runtime.votequorum.witness."
#define IDS_BYTES	(WITNESS_IDS_MAX * sizeof "4294967295")

bool
key_text_get(cmap_handle_t keys, const char *key, char *text, size_t size)
{
	char *found = nullptr;

	if (cmap_get_string(keys, key, &found) != CS_OK)
		return false;
	(void) snprintf(text, size, "%s", found);
	free(found);
	return true;
}

static bool
flag_get(cmap_handle_t keys, const char *key)
{
	uint8_t flag = 0;

	return cmap_get_uint8(keys, key, &flag) == CS_OK && flag != 0;
}

static void
ids_get(cmap_handle_t keys, const char *key, struct witness_ids *ids)
{
	char text[IDS_BYTES] = "", *end;

	(void) key_text_get(keys, key, text, sizeof text);
	for (const char *at = text; ids->count < WITNESS_IDS_MAX; at = end) {
		const uint32_t id = (uint32_t) strtoul(at, &end, 10);

		if (end == at)
			return;
		ids->id[ids->count++] = id;
	}
}

void
witness_keys_read(cmap_handle_t keys, struct witness_keys *ret_witness)
{
	struct witness_keys *w = ret_witness;

	memset(w, 0, sizeof *w);
	w->exists = key_text_get(keys, PREFIX "state", w->state, sizeof w->state);
	if (!w->exists)
		return;
	w->usable = strcmp(w->state, "ok") == 0;
	(void) key_text_get(keys, PREFIX "reason", w->reason, sizeof w->reason);
	(void) key_text_get(keys, "quorum.witness", w->path, sizeof w->path);
	w->in_effect = flag_get(keys, PREFIX "in_effect");
	w->has_vote = flag_get(keys, PREFIX "has_vote");
	w->protects = flag_get(keys, PREFIX "protects");
	ids_get(keys, PREFIX "heirs", &w->heirs);
	ids_get(keys, PREFIX "able", &w->able);
}

void
witness_keys_json(json_object *parent, const struct witness_keys *witness)
{
	json_object *object;

	if (!witness->exists)
		return;
	object = json_add_object(parent, "witness");
	json_add_string(object, "path", witness->path);
	json_add_string(object, "state", witness->state);
	json_add_string(object, "reason", witness->reason);
	json_add_ids(object, "heirs", witness->heirs.id, witness->heirs.count);
	json_add_ids(object, "able", witness->able.id, witness->able.count);
	json_add_bool(object, "in_effect", witness->in_effect);
	json_add_bool(object, "has_vote", witness->has_vote);
	json_add_bool(object, "protects", witness->protects);
}
