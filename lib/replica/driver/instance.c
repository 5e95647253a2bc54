/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdlib.h>
#include <string.h>

#include <corosync/ipc/instance_pin.h>
#include "lib/replica/disk/process.h"
#include "lib/replica/driver/instance.h"

struct start {
	void *(*run)(void *);
	void *argument;
	char instance[];
};

static void *
pinned_run(void *argument)
{
	struct start *start = argument;

	corosync_instance_pin(start->instance);
	(void) start->run(start->argument);
	corosync_instance_pin(nullptr);
	free(start);
	return nullptr;
}

bool
instance_thread_start(void *(*run)(void *), void *argument)
{
	const char *instance = corosync_instance_name();
	const size_t bytes = strlen(instance) + 1;
	struct start *start = malloc(sizeof *start + bytes);

	if (start == nullptr)
		return false;
	start->run = run;
	start->argument = argument;
	memcpy(start->instance, instance, bytes);
	if (process_thread_start(pinned_run, start))
		return true;
	free(start);
	return false;
}
