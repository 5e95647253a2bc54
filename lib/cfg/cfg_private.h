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
#include "lib/client/session.h"

struct cfg {
	struct session session;
	corosync_cfg_callbacks_t callbacks;
};

extern struct client_handles cfg_handles;
#endif
