/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A replica stays with the instance at which it was created, even if it reconnects after the
 * program has changed COROSYNC_INSTANCE.
 */
#ifndef REPLICA_INSTANCE_H
#define REPLICA_INSTANCE_H

/* Like process_thread_start(), but the thread always connects to the caller's present instance. */
bool instance_thread_start(void *(*run)(void *), void *argument);
#endif
