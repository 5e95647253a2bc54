/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The daemon's side of a change of the configuration while it runs.  The cfg engine decides
 * together with the other nodes whether and when a file is applied.
 */
#ifndef CORE_RELOAD_H
#define CORE_RELOAD_H
#include <corosync/engine/engine.h>

#include "exec/daemon/daemon.h"

struct reload;

/* When the store has the keys of the file, whose text the daemon still has.  0 or -errno. */
int reload_new(struct daemon *daemon, struct reload **ret_reload);
/* Accepts NULL; returns NULL. */
struct reload *reload_free(struct reload *reload);
/* See config_read(), config_use() and config_common() in <corosync/engine/engine.h>. */
int reload_read(struct reload *reload);
int reload_key_step(struct reload *reload, enum cs_key_step step);
int reload_use(struct reload *reload);
int reload_use_key_only(struct reload *reload);
const char *reload_common(const struct reload *reload);
/* CS_COMMAND_PATHS */
int reload_paths(struct reload *reload, const void *request, size_t len);

/* Stores the addresses in use for `corosync -t`. */
void reload_plan_write(const struct daemon *daemon);
struct json_object;
/* For `corosync -t`: prints for each key that the running daemon has in another form whether a
 * reload applies the new value.  Prints nothing when no daemon runs.  The keys are also added
 * to `changes`, unless that is NULL. */
void reload_compare_print(struct daemon *daemon, struct json_object *changes);
/* For struct shell_config. */
void reload_on_stranger(void *daemon, const uint8_t *data, size_t len);
#endif
