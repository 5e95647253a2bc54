/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The daemon's side of patience (exec/engines/cfg/cfg_patience.c): the timing that is in use, and
 * the times of sbd, which do not follow it.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/config/sbd.h"
#include "exec/daemon/daemon.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/daemon/notify.h"
#include "exec/log/log.h"
#include "exec/os/work.h"
#include "exec/ring/shell.h"

#define SBD_CLIENTS	"runtime.connections.sbd:"
#define SBD_FILE_BYTES	65536u
#define SBD_LOOK_MS	1000u		/* sbd learns so late that quorum has ended */
#define WITNESS_MS	3000u		/* the default of witness_timeout */

static void sbd_disk_check(struct daemon *d);

struct totem_timing
daemon_timing(const struct daemon *d)
{
	return config_timing_in_use(&d->config, d->patience == CS_PATIENCE_ON);
}

void
daemon_timing_apply(struct daemon *d)
{
	const struct totem_timing timing = daemon_timing(d);

	shell_timing_change(d->shell, &timing, (unsigned int) d->config.token_warning_percent);
	notify_watchdog_allow(timing.silence_ns);
	sbd_disk_check(d);
}

int
daemon_patience_command(struct daemon *d, const void *data, size_t len)
{
	if (len != 1 || *(const uint8_t *) data > CS_PATIENCE_FADING)
		return -EINVAL;
	if (d->shell == nullptr)
		return -EAGAIN;
	d->patience = *(const uint8_t *) data;
	daemon_timing_apply(d);
	return daemon_keys_effective(d);
}

/* --- sbd --- */

struct sbd_reading {
	struct work_job job;
	char text[SBD_FILE_BYTES];
	bool has_disk, has_margin;
	uint64_t margin_ms;
};

static struct {
	bool is_known;
	uint64_t margin_ms;		/* by which msgwait exceeds the time of the watchdog */
	uint64_t warned_ms;
} sbd_disk;

static struct work_queue queue = { .threads_max = 1, .jobs_max = 2 };

static bool
sbd_is_connected(struct daemon *d)
{
	struct cs_value value;
	const char *key;

	return kv_next(d->store, SBD_CLIENTS, "", &key, &value) == 0;
}

static bool
has_key(struct daemon *d, const char *key)
{
	struct cs_value value;

	return kv_get(d->store, key, &value) == 0;
}

/* Returns for how long a node that is cut off may keep quorum after its fencing has begun.  The
 * judge of corosync-setup has the same rule, and says why the default silence does not count. */
static uint64_t
outlives_ms(struct daemon *d)
{
	const uint64_t long_ms = config_long_silence_ms(&d->config);
	uint32_t witness_ms = WITNESS_MS;
	uint64_t ms = 0;
	struct cs_value value;

	if (has_key(d, "totem.token") || has_key(d, "totem.token_coefficient")
	    || has_key(d, "totem.silence_timeout"))
		ms = d->patience == CS_PATIENCE_ON ? long_ms : d->config.survived_ms;
	if (!has_key(d, "quorum.witness"))
		witness_ms = 0;
	else if (kv_get(d->store, "quorum.witness_timeout", &value) == 0
	    && value.type == CS_VALUE_UINT32)
		memcpy(&witness_ms, value.data, sizeof witness_ms);
	return ms > witness_ms + SBD_LOOK_MS ? ms : witness_ms + SBD_LOOK_MS;
}

/* Without its disk, sbd resets a node only a watchdog's time after its quorum has ended. */
static void
sbd_disk_check(struct daemon *d)
{
	const uint64_t ms = sbd_disk.is_known ? outlives_ms(d) : 0;

	if (ms > sbd_disk.margin_ms && ms != sbd_disk.warned_ms)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "A resource can run twice if this node "
		    "loses both the network and sbd's disk.  With this failure timeout or "
		    "witness_timeout, sbd's msgwait must exceed its watchdog timeout by "
		    "%" PRIu64 " ms, but the disk's header allows only %" PRIu64 " ms.  Raise "
		    "msgwait.", ms, sbd_disk.margin_ms);
	sbd_disk.warned_ms = ms;
}

static void
sbd_disk_read(struct sbd_reading *reading)
{
	uint8_t header[SBD_HEADER_BYTES];
	char path[SBD_VALUE_BYTES];
	FILE *file;

	reading->has_disk = sbd_disk_find(reading->text, path);
	file = reading->has_disk ? fopen(path, "re") : nullptr;
	if (file == nullptr)
		return;
	if (fread(header, sizeof header, 1, file) == 1)
		reading->has_margin = sbd_margin_read(header, &reading->margin_ms);
	(void) fclose(file);
}

static void
sbd_read(void *job)
{
	struct sbd_reading *reading = job;
	FILE *file = fopen("/etc/default/sbd", "re");

	file = file != nullptr ? file : fopen("/etc/sysconfig/sbd", "re");
	if (file == nullptr)
		return;
	reading->text[fread(reading->text, 1, SBD_FILE_BYTES - 1, file)] = '\0';
	(void) fclose(file);
	sbd_disk_read(reading);
}

static void
sbd_was_read(void *owner, void *job)
{
	const struct sbd_reading *reading = job;
	struct daemon *d = owner;

	if (!sbd_is_connected(d))
		return;
	if (reading->has_disk && !reading->has_margin)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The disk of sbd cannot be read, so its "
		    "timeouts are not checked.");
	sbd_disk.is_known = reading->has_margin;
	sbd_disk.margin_ms = reading->margin_ms;
	sbd_disk_check(d);
	(void) kv_set_u32(d->store, CS_KEY_PATIENCE_WATCHDOG, sbd_watchdog_ms(reading->text));
}

/* sbd reads its file when it starts, and then connects. */
static void
on_sbd_client(void *instance, const struct cs_store_change *change)
{
	struct daemon *d = instance;
	struct sbd_reading *reading;

	if (strstr(change->key, ".client_pid") == nullptr)
		return;
	if (!sbd_is_connected(d)) {
		(void) kv_remove(d->store, KV_DAEMON, CS_KEY_PATIENCE_WATCHDOG);
		sbd_disk.is_known = false;
		sbd_disk.warned_ms = 0;
		return;
	}
	reading = calloc(1, sizeof *reading);
	if (reading == nullptr)
		return;
	reading->job = (struct work_job) { .run = sbd_read, .done = sbd_was_read, .release = free,
	    .owner = d };
	(void) work_add(&queue, &reading->job);
}

static struct kv_owner tracker = { .changed = on_sbd_client };

int
daemon_patience_begin(struct daemon *d)
{
	uint64_t track_id;
	const int r = kv_set_u64(d->store, CS_KEY_PATIENCE_UNTIL, 0);

	tracker.instance = d;
	return r < 0 ? r : kv_track(d->store, &tracker, SBD_CLIENTS,
	    CS_STORE_ALL_EVENTS | CS_STORE_PREFIX, &track_id);
}

void
daemon_patience_end(struct daemon *d)
{
	work_abandon(d);
	if (d->store != nullptr)
		kv_disown(d->store, &tracker);
}
