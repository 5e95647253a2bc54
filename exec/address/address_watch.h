/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Interfaces are deleted and made again, and addresses move from one to another (to a bridge, say).
 * The kernel tells of it by rtnetlink.  This follows the daemon's own address: the log says when it
 * is gone and when it is back, and multicast moves to the interface that has it.
 */
#ifndef CORE_ADDRESS_WATCH_H
#define CORE_ADDRESS_WATCH_H
#include <qb/qbloop.h>

#include "exec/net/links.h"

struct address_watch;

/* `local` is the address of that link, which need not be open.  0 or -errno. */
int address_watch_new(qb_loop_t *loop, struct links *links, uint32_t link,
    const struct net_address *local, struct address_watch **ret_watch);
/* Before the links are freed.  Accepts NULL; returns NULL. */
struct address_watch *address_watch_free(struct address_watch *watch);
#endif
