/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Patience on request (SIM_PATIENCE).  This file plays the daemon's side of it, and finds out what
 * the commands of an everyday history have promised, for progress.c:
 *
 *  1. After a command has succeeded, the long silence holds for each outage that begins before its
 *     time ends.  A daemon that starts later is covered when it has been in a ring for a moment.
 *  2. The command succeeds while all nodes are calm and have the same file.
 *  3. Patience ends when the nodes have been calm for the longest time that was asked for.
 */
#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>

#include <corosync/cfg.h>

#include "exec/base/assert.h"
#include "exec/store/store.h"
#include "test/sim/quorum/everyday.h"

/* --- the daemon --- */

uint64_t
patience_long_ns(const struct sim *sim, uint32_t file)
{
	return day_of(sim) != nullptr ? day_of(sim)->file[file].long_ns
	    : ((sim->modes & MODE_PATIENCE) != 0 ? 3 : 1) * sim->timing.silence_ns;
}

struct totem_timing
patience_timing(const struct cpg_node *node)
{
	const struct day *day = day_of(node->sim);
	const uint64_t long_ns = patience_long_ns(node->sim, node->file_used);
	struct totem_timing timing = day != nullptr ? day->file[node->file_used].timing
	    : node->sim->timing;
	const uint64_t usual_ns = day != nullptr ? day->file[node->file_used].tolerance_ns
	    : timing.silence_ns;

	(void) kv_set_u32(node->store, CS_KEY_PATIENCE_USUAL, (uint32_t) (usual_ns / MS_NS));
	(void) kv_set_u32(node->store, CS_KEY_PATIENCE_LONG, (uint32_t) (long_ns / MS_NS));
	(void) kv_set_u32(node->store, "runtime.config.totem.silence_timeout",
	    (uint32_t) ((node->patience == CS_PATIENCE_OFF ? usual_ns : long_ns) / MS_NS));
	if (node->patience != CS_PATIENCE_ON)
		return timing;
	timing.announced = true;
	timing.silence_ns = long_ns + timing.heartbeat_ns;
	return day != nullptr ? day->file[node->file_used].long_timing : timing;
}

int
patience_command(void *argument, enum cs_command command, const void *data, size_t len)
{
	struct cpg_node *node = argument;
	struct totem_timing timing;

	if (command != CS_COMMAND_PATIENCE || len != 1)
		return -EOPNOTSUPP;
	node->patience = *(const uint8_t *) data;
	node->was_patient |= node->patience == CS_PATIENCE_ON;
	timing = patience_timing(node);
	cs_assert(totem_reconfigure(node->host->totem, host_clock(node->sim, node->host), &timing,
	    nullptr, 0) == 0);
	return 0;
}

/* --- the command --- */

bool
patience_ask(struct sim *sim, uint32_t host, uint32_t seconds)
{
	corosync_cfg_handle_t handle;
	char why[CFG_PATIENCE_WHY_LEN] = "";
	cs_error_t error = corosync_cfg_initialize(&handle, nullptr);

	record_note(sim, "%u asks for %u s of patience", sim->host[host].node_id, seconds);
	if (error == CS_OK) {
		error = corosync_cfg_patience(handle, seconds, why);
		(void) corosync_cfg_finalize(handle);
	}
	record_note(sim, "%u gets the result %d of its request %s", sim->host[host].node_id,
	    (int) error, why);
	sim->result.app[CPG_COUNT_PATIENCE] += error == CS_OK;
	return error == CS_OK;
}

/* Returns whether a request that was made at that time may fail. */
static bool
may_be_refused(const struct day_patience *p, uint64_t asked_ns, uint32_t seconds)
{
	if (p->rough_ns + DAY_REPAIR_NS >= asked_ns)
		return EXCUSED("patience: the nodes are not calm");
	if (p->cancels != (seconds == 0) || p->asked_ns >= asked_ns)
		return EXCUSED("patience: two requests meet");
	if (seconds == 1)
		return EXCUSED("patience: one second may end before the answer");
	CHECKED("patience: calm nodes grant it");
	return false;
}

void
patience_day_ask(struct sim *sim, uint32_t host, uint32_t seconds)
{
	struct day *day = day_of(sim);
	struct day_patience *p = &day->patience;
	const uint64_t asked_ns = sim->now_ns, span_ns = seconds * SEC_NS;
	uint32_t file = day->file_count;
	bool is_granted;

	p->left_ns = MAX(p->left_ns, span_ns + 2 * DAY_REPAIR_NS);
	p->cancels += seconds == 0;
	p->until_ns = seconds == 0 ? 0 : p->until_ns;
	is_granted = patience_ask(sim, host, seconds);
	if (!link_running()->killed && !may_be_refused(p, asked_ns, seconds) && !is_granted)
		judge_fail(sim, C17_PROGRESS, "node %" PRIu32 " gets no patience", host + 1);
	p->asked_ns = sim->now_ns;
	/* A request for 0 that has failed may still be on its way. */
	p->cancels -= seconds == 0 && is_granted;
	if (!is_granted || seconds == 0 || p->cancels > 0 || p->ended_ns >= asked_ns) {
		p->ended_ns = seconds == 0 ? sim->now_ns : p->ended_ns;
		return;
	}
	EACH_HOST(i, day->listed)
		file = MIN(file, cpg_node_of(sim, i)->file_used);
	if ((p->hosts & day->node[host].seen.members) == 0)
		p->until_ns = 0;
	p->first_file = sim->now_ns < p->until_ns ? p->first_file : file;
	p->hosts = day->node[host].seen.members;
	p->until_ns = MAX(p->until_ns, asked_ns + span_ns - span_ns / 500);
}

/* --- the promise --- */

static bool
is_calm(struct sim *sim, uint32_t alive)
{
	EACH_HOST(i, alive) {
		const struct host *host = &sim->host[i];
		const struct day_seen *seen = &day_of(sim)->node[i].seen;

		if (host->paused || host->island != 0 || host->deaf || host->mute
		    || seen->members != alive || !seen->quorate)
			return false;
	}
	return progress_is_checked(sim);
}

static uint32_t
alive_hosts(const struct sim *sim)
{
	uint32_t alive = 0;

	EACH_HOST(i, day_of(sim)->all)
		alive |= (uint32_t) (sim->host[i].totem != nullptr) << i;
	return alive;
}

void
patience_look(struct sim *sim, uint64_t span_ns)
{
	struct day_patience *p = &day_of(sim)->patience;
	const uint32_t alive = alive_hosts(sim);
	const bool calm = is_calm(sim, alive);

	p->hosts &= alive;
	p->left_ns -= calm ? MIN(p->left_ns, span_ns) : 0;
	if (!calm)
		p->rough_ns = sim->now_ns;
	else if (p->hosts != 0)
		p->hosts = alive;
	EACH_HOST(i, alive) {
		const struct cpg_node *node = cpg_node_of(sim, i);

		if (node->file_used != day_of(sim)->file_count - 1)
			p->rough_ns = sim->now_ns;
		if (!calm || p->left_ns != 0)
			continue;
		if (p->asked_ns != 0)
			CHECKED("patience: it ends in time");
		if (node->patience == CS_PATIENCE_ON)
			judge_fail(sim, C17_PROGRESS, "node %" PRIu32 " stays patient", i + 1);
	}
}

uint64_t
patience_promised_ns(const struct sim *sim)
{
	const struct day *day = day_of(sim);
	uint64_t long_ns = NEVER;

	if (sim->now_ns >= day->patience.until_ns || (alive_hosts(sim) & ~day->patience.hosts) != 0)
		return 0;
	for (uint32_t i = day->patience.first_file; i < day->file_count; i++)
		long_ns = MIN(long_ns, day->file[i].long_ns);
	return long_ns;
}
