/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The words for what local_find() finds: lists of addresses that leave room for the advice.
 */
#ifndef CORE_LOCAL_WHY_H
#define CORE_LOCAL_WHY_H
#include "exec/address/local.h"

void why_add(char why[LOCAL_WHY_MAX], const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* "; looked for: 10.1.0.4 (node 1), a-name = 10.1.0.7 (node 2)" */
void why_nodes(char why[LOCAL_WHY_MAX], const struct config *config, uint32_t link,
    const struct resolve_answer *answers);
/* machine_read() returned `error`. */
void why_unread(char why[LOCAL_WHY_MAX], int error);
/* "; this machine has: 10.1.0.5, 127.0.0.1" */
void why_ours(char why[LOCAL_WHY_MAX], const struct machine *machine);
/* " (/etc/hosts:2: 127.0.1.1 alpha)", or nothing when the hosts file does not know the name. */
void why_hosts(char why[LOCAL_WHY_MAX], const struct resolve_answer *answer);
/* A warning if the link-local address `ours` is on several interfaces; otherwise nothing. */
void why_ambiguous(char why[LOCAL_WHY_MAX], const struct net_address *ours,
    const struct machine *machine);
/* What follows "the node 'a-name'" when this machine has only its addresses of the other family. */
void why_family_absent(char why[LOCAL_WHY_MAX], const struct net_address *wanted,
    const struct machine *machine);
/* What keeps this daemon from sending to another node though its name has resolved.  False: there
 * is nothing. */
bool why_peer(char why[LOCAL_WHY_MAX], const struct config *config,
    const struct resolve_answer *answers, const struct local_found *found, size_t index);
/* Why this node's address cannot send to the group of transport udp.  False: it can. */
bool why_group(char why[LOCAL_WHY_MAX], const struct config *config,
    const struct local_found *found);
#endif
