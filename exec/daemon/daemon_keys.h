/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the store holds from the start: the configuration file, the values that follow from it, and
 * which keys clients cannot change.
 */
#ifndef CORE_DAEMON_KEYS_H
#define CORE_DAEMON_KEYS_H
#include "exec/daemon/daemon.h"
#include "exec/store/store.h"

/* Can be repeated.  Which node this is, is known once there is a shell.  0 or -ENOMEM. */
int daemon_keys_fill(struct daemon *daemon);
/* The same after daemon_keys_fill() without a shell: adds what has become known.  Programs may have
 * changed keys of other sections meanwhile, and these changes stay. */
int daemon_keys_complete(struct daemon *daemon);
/* The keys of a configuration file, whose text is given.  Uses no other part of the daemon, so any
 * thread may call it.  0 or -ENOMEM. */
int daemon_keys_of_file(struct kv *store, const struct config *config, const char *text,
    size_t len);
/* Adds the node ids that were made from the addresses of names. */
int daemon_keys_ids(struct kv *store, const struct config *config);
/* Adds the keys that say which node of `config` this is, and where.  All ids must be known. */
int daemon_keys_local(const struct daemon *daemon, struct kv *store, const struct config *config);
/* The values in use below runtime.config, after a change of d->config.  0 or -errno. */
int daemon_keys_effective(struct daemon *daemon);
/* The keys and types of the configuration file on stdout, as corosync-cmapctl prints them. */
void daemon_keys_print(const struct daemon *daemon);
#endif
