/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Plays the administrator of the configuration files, in half of the seeds about quorum alone.  New
 * versions add and remove nodes and change votes and settings.  They reach the disks of some nodes,
 * which use them after a reload or a restart.  Disks are lost, too.  At the end all nodes get one
 * file that lists them all.
 *
 * A node that is deleted from the list is switched off for a while first, as the manual demands.
 */
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/config/config.h"
#include "exec/services/engines_internal.h"
#include "exec/store/store.h"
#include "test/sim/quorum/everyday.h"

static uint32_t
all_nodes(const struct sim *sim)
{
	return (1u << sim->node_count) - 1;
}

static uint32_t
some_nodes(struct sim *sim)
{
	return (uint32_t) prng_below(&sim->chance, all_nodes(sim) + 1);
}

/* --- a daemon and its file --- */

static uint32_t
nodes_listed(const struct sim *sim, uint32_t number)
{
	return day_of(sim) != nullptr ? day_of(sim)->file[number].listed
	    : cpg_of(sim)->files.file[number].nodes;
}

static void
common_write(const struct cpg_node *node, uint32_t number, char text[FILES_TEXT_BYTES])
{
	const struct sim *sim = node->sim;
	const struct files *files = &cpg_of(sim)->files;
	const struct day *day = day_of(sim);
	const uint32_t version = day != nullptr ? day->file[number].version
	    : files->has_versions ? number + 1 : 0;
	const uint32_t nodes = nodes_listed(sim, number);
	struct cs_value id;
	size_t len = 0;

	for (uint32_t i = 0; i < sim->node_count; i++)
		if ((nodes >> i & 1) != 0)
			len += (size_t) snprintf(text + len, FILES_TEXT_BYTES - len,
			    "nodelist.node:%" PRIu32 ".port 1\n", sim->host[i].node_id);
	/* All files of an everyday history have the same witness. */
	if (day != nullptr && kv_get(node->store, "quorum.witness_id", &id) == 0)
		len += (size_t) snprintf(text + len, FILES_TEXT_BYTES - len,
		    "quorum.witness_id %s\n", (const char *) id.data);
	(void) snprintf(text + len, FILES_TEXT_BYTES - len, "totem.cluster_name %" PRIu32
	    "\ntotem.config_version %" PRIu32 "\n", number, version);
}

static void
keys_remove(struct kv *store, const char *prefix)
{
	struct cs_value value;
	const char *key;

	while (kv_next(store, prefix, "", &key, &value) == 0)
		cs_assert(kv_remove(store, KV_DAEMON, key) == 0);
}

void
files_take(struct cpg_node *node, uint32_t number)
{
	struct sim *sim = node->sim;
	const struct files *files = &cpg_of(sim)->files;
	struct totem_timing timing;
	struct host *host = node->host;
	uint32_t peers[SIM_HOSTS_MAX], count;

	node->file_used = number;
	timing = patience_timing(node);
	(void) kv_set_u32(node->store, "runtime.config.totem.heartbeat_interval",
	    (uint32_t) (timing.heartbeat_ns / MS_NS));
	keys_remove(node->store, "nodelist.");
	keys_remove(node->store, "quorum.");
	if (day_of(sim) != nullptr) {
		day_file_take(node);
		common_write(node, number, node->common);
		return;
	}
	quorum_configure(node, node->store);
	if (!files->change)
		return;
	common_write(node, number, node->common);
	node->config->config_version = files->has_versions ? number + 1 : 0;
	host->list = (struct nodebits) {};
	for (uint32_t i = 0; i < sim->node_count; i++)
		if (files->file[number].nodes >> i & 1)
			nodebits_add(&host->list, i);
	count = lists_peers(sim, host, peers);
	cs_assert(totem_reconfigure(host->totem, host_clock(sim, host), &timing, peers, count)
	    == 0);
}

int
files_read(void *argument)
{
	struct cpg_node *node = argument;

	node->read_ns = host_clock(node->sim, node->host) + MS_NS;
	host_later(node->sim, node->host, HAPPEN_APP, MS_NS, 0);
	return 0;
}

void
files_turn(struct cpg_node *node)
{
	char text[FILES_TEXT_BYTES];

	if (node->read_ns == 0 || node->read_ns > host_clock(node->sim, node->host))
		return;
	node->read_ns = 0;
	node->file_read = node->file_on_disk;
	common_write(node, node->file_read, text);
	engines_config_was_read(node->engines,
	    &(struct cs_config_file) { .size = sizeof(struct cs_config_file), .common = text });
}

int
files_use(void *argument)
{
	struct cpg_node *node = argument;

	record_note(node->sim, "%u uses file %u", node->host->node_id, node->file_read);
	cpg_counted(node->sim, CPG_COUNT_RELOADS);
	(void) kv_set_u8(node->store, "config.reload_in_progress", 1);
	files_take(node, node->file_read);
	refusals_file_note(node);
	return kv_set_u8(node->store, "config.reload_in_progress", 0);
}

const char *
files_common(const void *argument)
{
	return ((const struct cpg_node *) argument)->common;
}

int __real_host_node_info(const struct cs_host *host, size_t index, struct cs_node_info *ret_info);
int __wrap_host_node_info(const struct cs_host *host, size_t index, struct cs_node_info *ret_info);

/* A simulated daemon has no links, so this tells a reload which nodes of its file are heard. */
int
__wrap_host_node_info(const struct cs_host *host, size_t index, struct cs_node_info *ret_info)
{
	const struct cpg_node *node = cpg_now_acting;
	const struct sim *sim = node->sim;
	const bool has_files = cpg_of(sim)->files.change || day_of(sim) != nullptr;

	if (!has_files || strcmp(host->engine.name, "cfg") != 0)
		return __real_host_node_info(host, index, ret_info);
	EACH_HOST(i, nodes_listed(sim, node->file_used) & all_nodes(sim)) {
		const uint32_t node_id = sim->host[i].node_id;

		if (index-- > 0)
			continue;
		*ret_info = (struct cs_node_info) { .node_id = node_id,
		    .member = (node->members >> i & 1) != 0 };
		if (totem_hears(node->host->totem, host_clock(sim, node->host), node_id))
			ret_info->link = CS_LINK_UP;
		return 0;
	}
	return -ENOENT;
}

/* --- the administrator --- */

static void
files_choose(struct sim *sim, struct files *files)
{
	struct plan *record = sim->record;

	files->has_versions = dice_ppm(&sim->chance, 500000);
	files->loses_disks = dice_ppm(&sim->chance, 500000);
	files->file[0].nodes = some_nodes(sim) | some_nodes(sim) | 1;
	if (record == nullptr)
		return;
	record->world.files = 1;
	record->world.config_version = files->has_versions;
	record->world.loses_disks = files->loses_disks;
	for (uint32_t i = 0; i < sim->node_count; i++)
		record->host[i].unlisted = (files->file[0].nodes >> i & 1) == 0;
}

static void
files_of_plan(const struct plan *plan, struct files *files)
{
	files->has_versions = plan->world.config_version != 0;
	files->loses_disks = plan->world.loses_disks != 0;
	files->file[0].nodes = 0;
	for (uint32_t i = 0; i < plan->world.nodes; i++)
		files->file[0].nodes |= (uint32_t) (plan->host[i].unlisted == 0) << i;
}

void
files_init(struct sim *sim)
{
	struct files *files = &cpg_of(sim)->files;

	files->file[0].nodes = UINT32_MAX;
	files->change = quorum_has_files(sim);
	if (!files->change)
		return;
	if (sim->options.plan != nullptr)
		files_of_plan(sim->options.plan, files);
	else
		files_choose(sim, files);
	for (uint32_t i = 0; i < sim->node_count; i++)
		sim->host[i].off = (files->file[0].nodes >> i & 1) == 0;
}

static void
copy_apply(struct sim *sim, uint32_t nodes)
{
	const struct files *files = &cpg_of(sim)->files;

	nodes &= files->file[files->newest].nodes;
	record_note(sim, "the hosts %x get file %u", nodes, files->newest);
	for (uint32_t i = 0; i < sim->node_count; i++)
		if (nodes >> i & 1)
			cpg_node_of(sim, i)->file_on_disk = files->newest;
}

/* New nodes are new machines, which get the file first. */
static void
write_apply(struct sim *sim, struct file file)
{
	struct files *files = &cpg_of(sim)->files;
	const uint32_t before = files->file[files->newest].nodes;

	files->file[++files->newest] = file;
	cpg_counted(sim, CPG_COUNT_FILES);
	record_note(sim, "file %u has the hosts %x and the settings %u", files->newest, file.nodes,
	    file.settings);
	copy_apply(sim, ~before);
	for (uint32_t i = 0; i < sim->node_count; i++)
		sim->host[i].off = (file.nodes >> i & 1) == 0;
}

void
files_act(struct sim *sim, const struct act *act)
{
	if (act->kind == ACT_FILE_WRITE) {
		write_apply(sim, (struct file) { act->hosts, (uint32_t) act->value });
	} else if (act->kind == ACT_FILE_COPY) {
		copy_apply(sim, act->hosts);
	} else if (act->kind == ACT_FILES_END) {
		cpg_of(sim)->files.have_ended = true;
	} else if (act->kind == ACT_RETIRE) {
		sim->host[act->host].off = true;
		cpg_node_of(sim, act->host)->disk.len = 0;
	} else if (sim->host[act->host].totem == nullptr) {
		record_note(sim, "%u loses its disk", sim->host[act->host].node_id);
		cpg_counted(sim, CPG_COUNT_DISKS_LOST);
		cpg_node_of(sim, act->host)->disk.len = 0;
	}
}

static void
file_copy(struct sim *sim, uint32_t nodes)
{
	act_do(sim, (struct act) { .kind = ACT_FILE_COPY, .hosts = nodes });
}

static void
daemon_end(struct sim *sim, uint32_t host)
{
	static const enum act_kind kinds[] = { ACT_LEAVE, ACT_CRASH, ACT_CRASH_HOST };

	act_do(sim, (struct act) { .host = host,
	    .kind = kinds[sim->host[host].paused ? 1 : prng_below(&sim->chance, 3)] });
}

static void
daemon_begin(struct sim *sim, uint32_t host)
{
	act_do(sim, (struct act) { .kind = ACT_START, .host = host, .value = HOST_INTACT });
}

static void
file_write(struct sim *sim, struct file file)
{
	struct files *files = &cpg_of(sim)->files;
	const uint32_t before = files->file[files->newest].nodes;

	for (uint32_t i = 0; i < sim->node_count; i++) {
		if (((before & ~file.nodes) >> i & 1) == 0)
			continue;
		daemon_end(sim, i);
		act_do(sim, (struct act) { .kind = ACT_RETIRE, .host = i });
	}
	if ((before & ~file.nodes) != 0)
		sim_run_for(sim, SEC_NS);
	act_do(sim, (struct act) { .kind = ACT_FILE_WRITE, .hosts = file.nodes,
	    .value = file.settings });
	EACH_HOST(i, all_nodes(sim) & ~before)
		daemon_begin(sim, i);
}

static void
file_change(struct sim *sim)
{
	struct prng *prng = &sim->chance;
	struct file file = cpg_of(sim)->files.file[cpg_of(sim)->files.newest];

	if (dice_ppm(prng, 300000))
		file.settings++;
	else if (dice_ppm(prng, 600000))
		file.nodes ^= 1u << prng_below(prng, sim->node_count);
	else
		file.nodes = dice_ppm(prng, 500000) ? file.nodes & some_nodes(sim)
		    : file.nodes | some_nodes(sim);
	if ((file.nodes & cpg_of(sim)->files.file[cpg_of(sim)->files.newest].nodes) == 0)
		return;
	file_write(sim, file);
	file_copy(sim, dice_ppm(prng, 500000) ? all_nodes(sim) : some_nodes(sim));
}

static void
restart(struct sim *sim, uint32_t host, bool loses_disk)
{
	if (sim->host[host].off)
		return;
	daemon_end(sim, host);
	if (loses_disk)
		act_do(sim, (struct act) { .kind = ACT_LOSE_DISK, .host = host });
	daemon_begin(sim, host);
}

static void
files_step(struct sim *sim)
{
	struct files *files = &cpg_of(sim)->files;
	const uint32_t host = (uint32_t) prng_below(&sim->chance, sim->node_count);
	const uint64_t kind = prng_below(&sim->chance, 10);

	if (kind < 3 && files->newest + 2 < FILES_MAX)
		file_change(sim);
	else if (kind < 7)
		file_copy(sim, kind < 5 ? all_nodes(sim) : some_nodes(sim));
	else
		restart(sim, host, kind == 9 && files->loses_disks);
}

void
files_run(struct sim *sim, uint64_t span_ns)
{
	struct files *files = &cpg_of(sim)->files;
	const uint64_t end_ns = sim->now_ns + span_ns;
	struct file last;

	while (files->change && sim->now_ns + 2 * SEC_NS < end_ns && sim->check.failed == 0) {
		sim_run_for(sim, dice_scaled(&sim->chance, 20 * MS_NS, 2 * SEC_NS));
		files_step(sim);
	}
	if (sim->now_ns < end_ns)
		sim_run_for(sim, end_ns - sim->now_ns);
	if (!files->change || sim->check.failed != 0)
		return;
	last = files->file[files->newest];
	last.nodes = all_nodes(sim);
	file_write(sim, last);
	file_copy(sim, last.nodes);
	act_do(sim, (struct act) { .kind = ACT_FILES_END });
}
