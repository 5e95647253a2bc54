/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-cfgtool -R: all nodes read their configuration files again.
 */
#include <stdio.h>
#include <stdlib.h>

#include <corosync/cfg.h>
#include <corosync/cmap.h>

#include "tools/cfgtool/cfgtool_print.h"
#include "tools/common/patience.h"
#include "tools/common/trouble.h"

#define TRIES	300	/* while the membership changes, or another node reloads */
#define WHY_KEY	"config.reload_error_message"
#define KEPT_KEY	"config.reload_restart_needed"

/* The distribution's libcfg lacks it.  The program starts with that one, too, and says so. */
#pragma weak corosync_cfg_reload_config_force

char *
reason_get(const char *key)
{
	cmap_handle_t handle;
	char *reason = nullptr;

	if (cmap_initialize(&handle) != CS_OK)
		return nullptr;
	(void) cmap_get_string(handle, key, &reason);
	(void) cmap_finalize(handle);
	return reason;
}

/* Prints the steps that remain after a successful reload. */
static void
remark_print(const char *key, const char *heading)
{
	char *text = reason_get(key);

	if (text != nullptr)
		(void) printf("%s%s\n", heading, text);
	free(text);
}

static cs_error_t
request(corosync_cfg_handle_t handle, bool is_forced)
{
	if (is_forced)
		return corosync_cfg_reload_config_force(handle);
	return corosync_cfg_reload_config(handle);
}

int
cfgtool_reload(corosync_cfg_handle_t handle, bool is_forced)
{
	cs_error_t error;
	char *reason;

	/* A node may take seconds to read its file. */
	patience_end();
	(void) printf("Reloading corosync.conf...\n");
	(void) fflush(stdout);
	error = request(handle, is_forced);
	for (int i = 0; error == CS_ERR_TRY_AGAIN && i < TRIES; i++) {
		patience_pause();
		error = request(handle, is_forced);
	}
	if (error == CS_OK) {
		remark_print(WHY_KEY, "");
		remark_print(KEPT_KEY, "These keys keep their running values until corosync is "
		    "restarted: ");
		(void) printf("Done\n");
		return 0;
	}
	reason = error == CS_ERR_ACCESS || error == CS_ERR_LIBRARY ? nullptr : reason_get(WHY_KEY);
	if (reason != nullptr)
		(void) fprintf(stderr, "Could not reload configuration, nothing was changed (%s): "
		    "%s\n", cs_strerror(error), reason);
	else
		trouble_say(error, "Could not reload configuration");
	free(reason);
	return (int) error;
}
