/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Changes of the node list and the links while the daemon runs.  A reload does this, in the main
 * thread:
 *
 *   nodes_check()    each node, when it has read its new file
 *   nodes_probe()    each node, before it agrees
 *   nodes_change()   all nodes at one place in the order of messages
 *
 * Nodes that are new are looked for from then on.  A node that is missing in the new list leaves
 * the ring, and its daemon ends.  Addresses, ports and links may change too, as long as a path that
 * works remains to each member.
 */
#ifndef CORE_NODES_H
#define CORE_NODES_H
#include <corosync/engine/engine.h>
#include "exec/address/start.h"

struct daemon;

/* May this daemon change from its node list to that of `next`?  `next` went through config_finish()
 * without an error.  Its nodes get the ids that are made from the addresses of names, so compare or
 * hash the lists after this call.  Returns 0 or -errno.  Then `why` says what is wrong, and
 * `*ret_line` is the line in the file, or 0. */
int nodes_check(const struct daemon *daemon, struct config *next,
    const struct start_lookups *lookups, unsigned int *ret_line, char why[LOCAL_WHY_MAX]);
/* CS_COMMAND_PATHS.  `next` is the file that nodes_check() has accepted, or NULL. */
int nodes_probe(const struct daemon *daemon, const struct config *next,
    const struct cs_paths *request);
/* Do the two sections lead multicast to different places? */
bool nodes_are_regrouped(const struct config_link *a, const struct config_link *b);

/* Changes to the node list of `next`, which nodes_check() has accepted.  Takes over the nodes, the
 * links and the timing of `next` into the daemon's configuration, and the keys below
 * runtime.config.  The caller does the other settings, before this call, and the keys of the file.
 * May be called while a message is being delivered. */
void nodes_change(struct daemon *daemon, const struct config *next);
#endif
