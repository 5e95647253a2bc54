/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Where the daemon of this machine keeps its files.
 */
#ifndef TOOLS_FPLAY_FIND_H
#define TOOLS_FPLAY_FIND_H
#include <limits.h>

#include "tools/fplay/fplay_file.h"

/* The copy of the configuration in use, which the daemon keeps in its run directory. */
#define FPLAY_USED_NAME	"corosync.conf.used"
#define FPLAY_LIVES_MAX	(101u + CS_RECORD_WAITING_MAX)	/* without the present one */

/* The path of the configuration file. */
const char *fplay_configuration(void);
/* The directories of an instance; "" is the default one, and NULL that of COROSYNC_INSTANCE.
 * Returns false when the name is not allowed. */
bool fplay_directories(const char *instance, char ret_run[PATH_MAX], char ret_state[PATH_MAX]);
/* The file of the present life (0) or of an earlier one, 1 being the newest.  Without a present
 * one, for example after a reboot, 0 finds the newest of the earlier ones. */
bool fplay_find(const char *instance, unsigned int life, char ret_path[PATH_MAX]);
/* Does the daemon that writes the file still run on this machine? */
bool fplay_is_alive(const struct fplay_file *file);
/* Does the process of that daemon write into this file?  False for a copy. */
bool fplay_is_written(const struct fplay_file *file);
#endif
