/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What votequorum publishes about its witness, for tools that show it.  cmap_keys(7) describes the
 * keys.
 */
#ifndef TOOLS_COMMON_WITNESS_KEYS_H
#define TOOLS_COMMON_WITNESS_KEYS_H

#include <corosync/cmap.h>
#include <corosync/util/json.h>

#define WITNESS_IDS_MAX		128u

struct witness_ids {
	size_t count;
	uint32_t id[WITNESS_IDS_MAX];
};

struct witness_keys {
	bool exists;			/* false: all other fields are zero */
	bool usable;			/* the state is "ok" */
	bool in_effect, has_vote, protects;
	char path[1024];		/* "": the file of this node has none */
	char state[16], reason[256];
	struct witness_ids heirs, able;
};

/* Copies the value of any string key, cut to `size`.  False: `text` is unchanged. */
bool key_text_get(cmap_handle_t keys, const char *key, char *text, size_t size);
void witness_keys_read(cmap_handle_t keys, struct witness_keys *ret_witness);
/* Adds the member "witness" if there is a witness. */
void witness_keys_json(json_object *parent, const struct witness_keys *witness);
#endif
