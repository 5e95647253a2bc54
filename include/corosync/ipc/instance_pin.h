/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The instance to which a thread connects.  These private functions are in libcorosync_common,
 * because each of the other libraries has its own copy of the code that connects.
 */
#ifndef COROSYNC_IPC_INSTANCE_PIN_H
#define COROSYNC_IPC_INSTANCE_PIN_H

/* The name that this thread has pinned, or else COROSYNC_INSTANCE.  "" is the default instance. */
[[gnu::visibility("default")]] const char *corosync_instance_name(void);
/* The name must stay valid until the thread ends, or unpins it with nullptr. */
[[gnu::visibility("default")]] void corosync_instance_pin(const char *name);
#endif
