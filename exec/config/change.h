/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tells whether a running daemon can take over a changed key, by the table of schema.c.  Keys
 * have the names that programs see (keys.h), such as "nodelist.node.0.ring0_addr".  Pure.
 */
#ifndef CONFIG_CHANGE_H
#define CONFIG_CHANGE_H
#include "exec/config/config.h"
#include "exec/config/schema.h"

/* The row of the table for such a key, or NULL: no part of the daemon reads the key. */
const struct config_key *config_change_row(const char *key);
/* The number in a key that begins with "totem.interface.". */
uint32_t config_change_link(const char *key);
/* The key's value has changed from `before` to `after`, "" when it was or is not there.  Does the
 * daemon have to be restarted for it?  Two ways to write the same value are no change. */
bool config_change_restarts(const char *key, const char *before, const char *after,
    const struct config *now, const struct config *next);
/* For a key that blocks a reload: do nodes with the old and the new value ignore each other?  Then
 * the nodes cannot be restarted one after the other. */
bool config_change_splits(const char *key);
/* For a key that needs a restart: is it unsafe to apply the rest of the file without it? */
bool config_change_blocks(const char *key, const struct config *now, const struct config *next);
/* Must the key have the same value on all nodes? */
bool config_change_is_common(const char *key);
/* Takes over the settings of totem and logging that a running daemon can change, without the nodes
 * and the timing that follows from them. */
void config_change_take(struct config *config, const struct config *next);
/* The same for users and groups. */
void config_change_users(struct config *config, const struct config *next);
#endif
