/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The configuration as programs see it: one typed key for each line of the file, with the names and
 * types that clients of the 3.x generation expect ("nodelist.node.0.nodeid", 32 bits).  Text is as
 * in the file, also that of unknown keys and sections.
 */
#ifndef CONFIG_KEYS_H
#define CONFIG_KEYS_H
#include <stddef.h>
#include <stdint.h>

#include "exec/config/config.h"
#include "exec/config/schema.h"

struct config_item {
	const char *key;		/* lent for the call, like `text` */
	enum config_width width;
	uint64_t number;		/* unless CONFIG_STRING */
	const char *text;
};

/* Not 0: no more items come, and config_items() returns it. */
typedef int (*config_item_fn)(void *host, const struct config_item *item);

/* `text` is the main file's; `config` was read from it and finished.  Users and groups of all files
 * come last.  A key that comes twice has its last value. */
int config_items(const struct config *config, const char *text, size_t len, config_item_fn on_item,
    void *host);
/* The keys about quorum.  A node without a nodeid gets a substitute.  False: the provider is not
 * votequorum. */
struct vq_keys;
[[nodiscard]] bool config_vote_keys(const struct config *config, const char *text, size_t len,
    struct vq_keys *ret_keys);
/* The key that lets a "uid" or "gid" run a replica.  A key cannot hold each name, so it ends with a
 * hash, and the name is its value. */
void config_replica_key(const char *kind, uint32_t id, const void *name, size_t len,
    char key[CONFIG_NAME_MAX]);
#endif
