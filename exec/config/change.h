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

/* A key whose value differs between two files.  "" stands for a value that is missing. */
struct config_change {
	char key[CONFIG_NAME_MAX + 1];
	char before[CONFIG_LINE_MAX + 1], after[CONFIG_LINE_MAX + 1];
};

enum config_need {
	CONFIG_NEEDS_RELOAD,
	CONFIG_NEEDS_RESTART,		/* a reload applies the rest of the file */
	CONFIG_NEEDS_RESTART_FIRST,	/* a reload is refused until then */
	CONFIG_NEEDS_STOP,		/* the same, and all nodes must restart together */
};

/* The row of the table for such a key, or NULL: no part of the daemon reads the key. */
const struct config_key *config_change_row(const char *key);
/* The reverse.  A row of a link has a key for each link, and one of a top section has only that for
 * 0.  False: there is no such key. */
bool config_change_name(const struct config_key *row, uint32_t link, char key[CONFIG_NAME_MAX + 1]);
/* The number in a key that begins with "totem.interface.". */
uint32_t config_change_link(const char *key);
/* What applies the change.  Another way to write the same value needs no restart. */
enum config_need config_change_needs(const struct config_change *change, const struct config *now,
    const struct config *next);
/* Must the key have the same value on all nodes? */
bool config_change_is_common(const char *key);
/* Takes over the settings of totem and logging that a running daemon can change, without the nodes
 * and the timing that follows from them. */
void config_change_take(struct config *config, const struct config *next);
#endif
