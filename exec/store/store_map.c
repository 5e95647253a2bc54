/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/store/store_map.h"

#define MAP_ENTRY	UINT16_MAX

static_assert(MAP_KEY_MAX < MAP_ENTRY, "a branch can name every byte of a key");

struct map_branch {
	struct map_node node;
	struct map_node *child[2];	/* the bit is 0, the bit is 1 */
};

static bool
is_entry(const struct map_node *node)
{
	return node->at == MAP_ENTRY;
}

static struct map_entry *
entry_of(struct map_node *node)
{
	cs_assert(is_entry(node));
	return (struct map_entry *) (void *) node;	/* its first member */
}

static struct map_branch *
branch_of(struct map_node *node)
{
	cs_assert(!is_entry(node));
	return (struct map_branch *) (void *) node;	/* its first member */
}

/* Returns the side of the branch to which a key belongs.  Zero bytes follow the end of a key. */
static unsigned int
side(const struct map_node *branch, const char *key, size_t len)
{
	return branch->at < len && ((uint8_t) key[branch->at] & branch->mask) != 0;
}

/* Returns the entry that has the most leading bits in common with `key`.  The map must not be
 * empty. */
static struct map_entry *
nearest(const struct map *map, const char *key, size_t len)
{
	struct map_node *node = map->root;

	while (!is_entry(node))
		node = branch_of(node)->child[side(node, key, len)];
	return entry_of(node);
}

static struct map_entry *
first_below(struct map_node *node)
{
	while (!is_entry(node))
		node = branch_of(node)->child[0];
	return entry_of(node);
}

/* Finds the first bit in which two keys differ.  Returns false when they are equal. */
static bool
difference(const char *a, const char *b, struct map_node *ret_bit)
{
	size_t at = 0;
	uint8_t bits;

	while (a[at] == b[at] && a[at] != '\0')
		at++;
	bits = (uint8_t) (a[at] ^ b[at]);
	if (bits == 0)
		return false;
	ret_bit->at = (uint16_t) at;
	for (ret_bit->mask = 0x80; (bits & ret_bit->mask) == 0;)
		ret_bit->mask >>= 1;
	return true;
}

/* Whether this node compares a bit before `bit`. */
static bool
is_before(const struct map_node *node, const struct map_node *bit)
{
	return !is_entry(node) && (node->at < bit->at
	    || (node->at == bit->at && node->mask > bit->mask));
}

struct map_entry *
map_find(const struct map *map, const char *key)
{
	struct map_entry *entry;

	if (map->root == nullptr)
		return nullptr;
	entry = nearest(map, key, strlen(key));
	return strcmp(entry->key, key) == 0 ? entry : nullptr;
}

struct map_entry *
map_after(const struct map *map, const char *key, bool equal)
{
	struct map_node *node = map->root, *greater = nullptr;
	struct map_node bit = { .at = MAP_ENTRY };
	struct map_entry *entry;
	size_t len = strlen(key);
	bool differs;

	if (node == nullptr)
		return nullptr;
	entry = nearest(map, key, len);
	differs = difference(key, entry->key, &bit);
	if (!differs && equal)
		return entry;
	/* Goes down to the place of `key`.  The next greater keys are to the right of the last turn
	 * to the left. */
	while (differs ? is_before(node, &bit) : !is_entry(node)) {
		unsigned int to = side(node, key, len);

		if (to == 0)
			greater = branch_of(node)->child[1];
		node = branch_of(node)->child[to];
	}
	/* All keys below this node differ from `key` in the same bit. */
	if (differs && side(&bit, key, len) == 0)
		greater = node;
	return greater == nullptr ? nullptr : first_below(greater);
}

int
map_add(struct map *map, struct map_entry *entry)
{
	struct map_node **at = &map->root, bit = { .at = MAP_ENTRY };
	size_t len = strlen(entry->key);
	struct map_branch *branch;
	unsigned int to;
	bool differs;

	cs_assert(len <= MAP_KEY_MAX);
	entry->node = (struct map_node) { .at = MAP_ENTRY };
	if (map->root == nullptr) {
		map->root = &entry->node;
		map->count = 1;
		return 0;
	}
	differs = difference(entry->key, nearest(map, entry->key, len)->key, &bit);
	cs_assert(differs);
	branch = malloc(sizeof *branch);
	if (branch == nullptr)
		return -ENOMEM;
	while (is_before(*at, &bit))
		at = &branch_of(*at)->child[side(*at, entry->key, len)];
	to = side(&bit, entry->key, len);
	branch->node = bit;
	branch->child[to] = &entry->node;
	branch->child[1 - to] = *at;
	*at = &branch->node;
	map->count++;
	return 0;
}

void
map_remove(struct map *map, struct map_entry *entry)
{
	struct map_node **at = &map->root, **above = nullptr;
	size_t len = strlen(entry->key);
	struct map_branch *branch;
	unsigned int to = 0;

	while (!is_entry(*at)) {
		above = at;
		to = side(*at, entry->key, len);
		at = &branch_of(*at)->child[to];
	}
	cs_assert(*at == &entry->node);
	map->count--;
	if (above == nullptr) {
		map->root = nullptr;
		return;
	}
	/* The other side replaces the branch. */
	branch = branch_of(*above);
	*above = branch->child[1 - to];
	free(branch);
}
