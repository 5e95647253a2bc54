/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Compares the settings of two nodes.  A list has lines "name value", sorted by their names, as
 * config_common() in <corosync/engine/engine.h> returns it.  Pure.
 */
#ifndef EXEC_ENGINES_CFG_LIST_H
#define EXEC_ENGINES_CFG_LIST_H
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define CFG_TEXT_MAX	900u		/* bytes of a difference or refusal, with zero byte */

/* Writes how `ours` differs from the list of node `their_id`.  False: it does not. */
bool cfg_list_differs(const char *ours, const char *theirs, uint32_t their_id,
    char text[CFG_TEXT_MAX]);
/* The same without the line with that name, which may be NULL. */
bool cfg_list_differs_beside(const char *name, const char *ours, const char *theirs,
    uint32_t their_id, char text[CFG_TEXT_MAX]);
/* Is there a node list without this node? */
bool cfg_list_lacks_node(const char *list, uint32_t node_id);
/* The value of the line with that name, which ends with the line.  "": there is none. */
const char *cfg_list_value(const char *list, const char *name);
bool cfg_list_values_equal(const char *a, const char *b);
uint64_t cfg_list_version(const char *list);	/* its config_version */
uint64_t cfg_list_hash(const char *list);
#endif
