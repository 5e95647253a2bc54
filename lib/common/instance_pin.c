/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "config.h"
#include <stdlib.h>

#include <corosync/ipc/instance_pin.h>

/* With the default model, the first access could allocate memory, even in a signal handler. */
[[gnu::tls_model("initial-exec")]] static thread_local const char *pinned;

const char *
corosync_instance_name(void)
{
	/* secure_getenv() ignores the environment of a program that has more rights than its
	 * user. */
	const char *name = pinned != nullptr ? pinned : secure_getenv("COROSYNC_INSTANCE");

	return name != nullptr ? name : "";
}

void
corosync_instance_pin(const char *name)
{
	pinned = name;
}
