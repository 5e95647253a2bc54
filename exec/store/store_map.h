/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * An ordered map of strings: a crit-bit tree.  Each branch names the first bit in which the keys on
 * its two sides differ, so a search looks at some twenty bits among a million keys, and compares
 * one whole key at its end.  Keys are ordered byte by byte, and a key comes before the longer keys
 * that begin with it.
 *
 * The map owns its branches; the entries belong to the caller, who embeds them into structs.
 */
#ifndef CORE_STORE_MAP_H
#define CORE_STORE_MAP_H
#include <stddef.h>
#include <stdint.h>

struct map_node {
	uint16_t at;		/* the byte that decides; MAP_ENTRY: this is an entry */
	uint8_t mask;		/* the bit of that byte that decides */
};

struct map_entry {
	struct map_node node;
	const char *key;	/* must not change while the entry is in the map */
};

struct map {
	struct map_node *root;
	size_t count;
};

#define MAP_KEY_MAX	4096u	/* bytes, without the zero byte */

/* Returns NULL when there is no such key. */
struct map_entry *map_find(const struct map *map, const char *key);
/* Returns the first entry whose key is greater than `key`.  With `equal` it may also be equal. */
struct map_entry *map_after(const struct map *map, const char *key, bool equal);
/* The key must not be in the map yet.  Returns 0 or -ENOMEM. */
int map_add(struct map *map, struct map_entry *entry);
/* The entry must be in the map. */
void map_remove(struct map *map, struct map_entry *entry);
#endif
