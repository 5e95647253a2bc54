/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Which node this machine is, where its usable addresses do not simply say it.  A node without a
 * carrier must run, but a copied machine must not vote as the original.  So a machine that cannot
 * use an address is the node on which all of these agree:
 *
 *   - the option --nodeid, or else the host name;
 *   - the addresses that it has but cannot use yet.
 *
 * The host name does not count if the machine has another address in any node's network, or if it
 * is misnamed: it was another node when it last had an address.  A file in the state directory
 * keeps that.  Nothing counts if the kernel has seen the node's address on another machine, or
 * while the node's names do not resolve.
 *
 * `answers` are as for local_find().
 */
#ifndef CORE_LOCAL_SELF_H
#define CORE_LOCAL_SELF_H
#include "exec/address/local.h"

/* After local_find() has returned -EAGAIN and `why`.  True: this is the node `*ret_found`, which
 * has no address.  Otherwise `why` may get a better reason. */
bool local_self_find(const struct config *config, const struct machine *machine,
    const struct resolve_answer *const answers[CONFIG_LINKS_MAX], struct local_found *ret_found,
    char why[LOCAL_WHY_MAX]);
/* Do the addresses show that this machine is not the node at `index`?  Only then `why` is set. */
bool local_self_is_refuted(const struct config *config, const struct machine *machine,
    const struct resolve_answer *const answers[CONFIG_LINKS_MAX], size_t index,
    char why[LOCAL_WHY_MAX]);
/* The same for a node that was found on one link, by something that other machines have too. */
bool local_self_is_doubtful(const struct config *config, const struct machine *machine,
    const struct resolve_answer *const answers[CONFIG_LINKS_MAX], const struct local_found *found,
    char why[LOCAL_WHY_MAX]);
/* Of several nodes in the network of a loopback interface, does it list the address of just one? */
bool local_self_exact(const struct config *config, const struct machine *machine,
    const struct resolve_answer *answers, size_t *ret_index);

/* These two may wait for the disk.  The first sets `misnamed`.  The second is for a machine whose
 * address makes it the node at `index`; it writes only if that changes `misnamed`. */
void local_self_recall(const char *state_dir, struct machine *machine);
void local_self_remember(const char *state_dir, const struct config *config,
    struct machine *machine, size_t index);

/* Several names have addresses of this machine.  True if just one remains without those that have
 * only a floating address here, and another address elsewhere. */
bool local_self_primary(const struct config *config, const struct machine *machine,
    const struct resolve_answer *answers, size_t *ret_index);
#endif
