/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files of libcfg.
 */
#ifndef LIB_CFG_PRIVATE_H
#define LIB_CFG_PRIVATE_H
#pragma GCC visibility push(default)
#include <corosync/cfg.h>
#pragma GCC visibility pop
#include <corosync/ipc/cfg_wire.h>
#include "lib/client/client.h"

struct cfg {
	struct client *client;
	corosync_cfg_callbacks_t callbacks;
};

/* The object of a handle, in use until cfg_put(). */
cs_error_t cfg_get(corosync_cfg_handle_t handle, struct cfg **ret_cfg);
void cfg_put(corosync_cfg_handle_t handle);
#endif
