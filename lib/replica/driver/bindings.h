/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Exported calls for the Python package, whose callbacks fail in ways that C cannot see.  They may
 * be made from any thread, also in a callback.  A text is cut to the size of a reason.
 */
#ifndef REPLICA_BINDINGS_H
#define REPLICA_BINDINGS_H
#include "lib/replica/core/wire.h"

#pragma GCC visibility push(default)
/* The replica stops at once.  If it leads, the next leader waits for the end of the lease. */
cs_error_t corosync_replica_stop(replica_handle_t handle, const char *reason);
/* `text` completes "The replica is ready, but ".  NULL ends the warning. */
cs_error_t corosync_replica_warn(replica_handle_t handle, const char *text);
/* The binding has reported the loss of the lead itself, so another replica may lead at once. */
cs_error_t corosync_replica_release(replica_handle_t handle);
#pragma GCC visibility pop
#endif
