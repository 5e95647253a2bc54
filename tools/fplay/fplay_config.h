/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads corosync.conf with the parser of the daemon.
 */
#ifndef TOOLS_FPLAY_CONFIG_H
#define TOOLS_FPLAY_CONFIG_H
#include <limits.h>

#include "exec/config/parse.h"

/* Reports each section and key, until `on_event` returns something else than 0.  Returns NULL, or
 * why the file cannot be read to its end. */
const char *fplay_config_read(const char *file, config_event_fn on_event, void *host);
/* Sets `path` to the value of a key with `suffix` behind it.  Without a value it is unchanged. */
void fplay_config_path(const char *file, const char *section, const char *key, const char *suffix,
    char path[PATH_MAX]);
#endif
