/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Any new value of runtime.blackbox.dump_state writes the counters to the log, and so to the flight
 * record.  One of runtime.blackbox.dump_flight_data copies the flight record to the file "fdata" in
 * the state directory, where programs that collect data for a bug report look for it.
 */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/daemon/blackbox.h"
#include "exec/log/log.h"
#include "exec/log/recorder.h"
#include "exec/ring/shell.h"
#include "exec/store/store.h"
#include "exec/os/work.h"

#define STATE_KEY	"runtime.blackbox.dump_state"
#define DATA_KEY	"runtime.blackbox.dump_flight_data"

struct copy {
	struct work_job job;
	char from[PATH_MAX], to[PATH_MAX];
};

static void
copy_write(void *argument)
{
	struct copy *copy = argument;
	int r = recorder_copy(copy->from, copy->to);

	if (r < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The flight record could not be copied to "
		    "%s: %s", copy->to, strerror(-r));
}

static void
data_dump(const struct daemon *d)
{
	static struct work_queue queue = { .threads_max = 1, .jobs_max = 1 };
	struct copy *copy = calloc(1, sizeof *copy);

	if (copy == nullptr)
		return;
	copy->job = (struct work_job) { .run = copy_write, .release = free };
	(void) snprintf(copy->from, sizeof copy->from, "%.4000s/" CS_RECORD_NAME,
	    d->instance.run_dir);
	(void) snprintf(copy->to, sizeof copy->to, "%.4000s/fdata", d->instance.state_dir);
	(void) work_add(&queue, &copy->job);
}

static void
on_changed(void *instance, const struct cs_store_change *change)
{
	const struct daemon *d = instance;

	if (change->new_value.type == CS_VALUE_STRING
	    && strcmp(change->new_value.data, "no") == 0)
		return;
	if (strcmp(change->key, DATA_KEY) == 0)
		data_dump(d);
	else if (d->shell != nullptr)
		shell_dump(d->shell);
	(void) kv_set_text(d->store, change->key, "no");
}

int
blackbox_begin(struct daemon *d)
{
	static const char *const keys[] = { STATE_KEY, DATA_KEY };
	static struct kv_owner owner;
	uint64_t track_id;
	int r = 0;

	owner = (struct kv_owner) { .instance = d, .changed = on_changed };
	for (size_t i = 0; r == 0 && i < sizeof keys / sizeof keys[0]; i++) {
		r = kv_set_text(d->store, keys[i], "no");
		if (r == 0)
			r = kv_track(d->store, &owner, keys[i], CS_STORE_ADD | CS_STORE_MODIFY,
			    &track_id);
	}
	return r;
}
