/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The files of everyday histories.  The daemon's own parser makes the ring's timing from them,
 * and the checker gets the time that the manual promises.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "exec/base/assert.h"
#include "exec/config/config.h"
#include "exec/store/store.h"
#include "test/sim/quorum/everyday.h"

#define TOKEN_MS	3000u
#define COEFFICIENT_MS	650u

/* Returns the votes of these hosts less those of all others in the list. */
static int
lead_of(const struct day *day, uint32_t listed, uint32_t hosts, bool device)
{
	int lead = (device ? 1 : -1) * (int) day->device_votes;

	EACH_HOST(i, listed)
		lead += ((hosts >> i & 1) != 0 ? 1 : -1) * (int) day->node[i].votes;
	return lead;
}

bool
day_holds(const struct day *day, uint32_t hosts, bool device)
{
	const int least = day->has_blocks && device ? 0 : 1;

	return hosts != 0 && (day->two_node || (lead_of(day, day->listed, hosts, device) >= least
	    && lead_of(day, day->listed_before, hosts, device) >= least));
}

bool
day_is_tie(const struct day *day, uint32_t hosts)
{
	return day->tie_breaker && lead_of(day, day->listed, hosts, false) == 0
	    && day->listed == day->listed_before;
}

bool
day_may_hold(const struct day *day, uint32_t hosts, bool device)
{
	const int least = day->tie_breaker || (day->has_blocks && device) ? 0 : 1;

	return hosts != 0 && (day->two_node || lead_of(day, day->listed, hosts, device) >= least
	    || lead_of(day, day->listed_before, hosts, device) >= least);
}

static void
timing_read(const struct sim *sim, struct day_file *file)
{
	static struct config config;
	struct config_reports reports;
	char *text;
	size_t len;
	FILE *out = open_memstream(&text, &len);

	cs_assert(out != nullptr && config_reports_init(&reports) == 0);
	(void) fputs("totem {\nversion: 2\ncluster_name: simulated\n", out);
	if (file->token_ms != 0)
		(void) fprintf(out, "token: %" PRIu32 "\n", file->token_ms);
	if (file->silence_ms != 0)
		(void) fprintf(out, "silence_timeout: %" PRIu32 "\n", file->silence_ms);
	(void) fputs("}\nquorum {\nprovider: corosync_votequorum\n}\nnodelist {\n", out);
	EACH_HOST(i, day_of(sim)->listed << 1)
		(void) fprintf(out, "node {\nnodeid: %u\nring0_addr: 127.0.0.%u\n}\n", i, i);
	(void) fputs("}\n", out);
	(void) fclose(out);
	config_init(&config);
	cs_assert(config_read_text(&config, "file", text, len, &reports) == 0);
	config_finish(&config, "file", &reports);
	cs_assert(reports.error_count == 0);
	config_reports_done(&reports);
	free(text);
	file->timing = config_timing_in_use(&config, /* is_patient= */ false);
	file->long_timing = config_timing_in_use(&config, /* is_patient= */ true);
}

static void
file_add(struct sim *sim, uint32_t version, uint32_t token_ms)
{
	struct day *day = day_of(sim);
	const uint64_t time_ms = (token_ms != 0 ? token_ms : TOKEN_MS)
	    + ((uint32_t) __builtin_popcount(day->listed) - 2) * COEFFICIENT_MS;
	struct day_file *file = &day->file[day->file_count];

	*file = (struct day_file) { .version = version, .token_ms = token_ms, .listed = day->listed,
	    .long_ns = time_ms * MS_NS * 3 / 2 };
	if ((sim->modes & MODE_PATIENCE) != 0)
		file->silence_ms = token_ms >= 10000 ? 3000 : 1500;
	file->tolerance_ns = file->silence_ms != 0 ? file->silence_ms * MS_NS : file->long_ns;
	timing_read(sim, file);
	EACH_HOST(i, day->all)
		file->votes[i] = day->node[i].votes;
	/* A deleted node that has most votes has quorum as soon as it runs again (excuse.c). */
	EACH_HOST(i, day->all) {
		if ((day->listed >> i & 1) != 0 || lead_of(day, day->all, 1u << i, false) < 0)
			cpg_of(sim)->files.file[day->file_count].nodes |= 1u << i;
	}
	record_note(sim, "file %u has config_version %u, the token time %" PRIu64 " ms and "
	    "silence_timeout %u", day->file_count, version, time_ms, file->silence_ms);
	cpg_counted(sim, CPG_COUNT_FILES);
	day->file_count++;
}

/* Long times are rare, because an idle ring takes most of the processor time. */
static uint32_t
token_choose(struct sim *sim)
{
	const uint64_t lot = prng_below(&sim->chance, 40);

	if ((sim->modes & MODES_MISSED) != 0)
		return lot < 4 ? 0 : 1000;
	return lot == 0 ? 30000 : lot < 4 ? 10000
	    : lot < ((sim->modes & MODE_PATIENCE) != 0 ? 36 : 20) ? 0 : 1000;
}

void
day_file_add(struct sim *sim, uint32_t token_ms)
{
	const uint32_t version = day_of(sim)->file[day_of(sim)->file_count - 1].version;

	file_add(sim, version + (version != 0), token_ms);
}

void
day_file_edit(struct sim *sim)
{
	const struct day *day = day_of(sim);
	const struct day_file *last = &day->file[day->file_count - 1];

	if (day->file_count < FILES_MAX)
		day_act(sim, &(struct act) { .kind = ACT_DAY_EDIT,
		    .value = dice_ppm(&sim->chance, 400000) ? token_choose(sim) : last->token_ms });
}

static void
settings_choose(struct sim *sim, struct plan *plan)
{
	static const uint64_t timeouts_s[] = { 2, 2, 2, 4, 4, 10, 10, 30 };
	struct plan_world *w = &plan->world;
	struct prng *prng = &sim->chance;
	const bool blocks = blocks_are_wished(), tie = !blocks && (sim->modes & MODE_TIE) != 0;
	const bool device = !blocks && !tie && dice_ppm(prng, sim->node_count == 2 ? 700000
	    : 250000);
	const bool unequal = !blocks && !device && dice_ppm(prng, 200000);

	w->config_version = dice_ppm(prng, (sim->modes & MODE_MISSED) != 0 ? 800000 : 500000);
	if (device) {
		w->device_ms = timeouts_s[prng_below(prng, 8)] * 1000;
		w->heuristics_ms = dice_ppm(prng, 250000) ? w->device_ms * 7 / 10 : 0;
	}
	w->two_node = sim->node_count == 2 && !device && !unequal && !tie && !blocks;
	w->wait_for_all = w->two_node == 0 && dice_ppm(prng, 150000);
	EACH_HOST(i, unequal ? day_of(sim)->all : 0)
		plan->host[i].votes = dice(prng, 1, 3);
	w->token_ms = token_choose(sim);
}

/* Only nodes with versions refuse each other.  A device would need equal votes. */
static void
added_settings_choose(struct sim *sim, struct plan *plan)
{
	const uint64_t votes_max = dice(&sim->chance, 1, 5);

	plan->world.config_version = 1;
	plan->world.token_ms = 1000;
	EACH_HOST(i, day_of(sim)->all)
		plan->host[i].votes = dice(&sim->chance, 1, votes_max);
}

static void
settings_take(struct sim *sim, const struct plan *plan)
{
	const struct plan_world *w = &plan->world;
	struct day *day = day_of(sim);

	day->has_blocks = blocks_are_wished();
	day->device_ns = day->has_blocks ? SEC_NS : w->device_ms * MS_NS;
	if (w->device_ms != 0) {
		day->device_votes = sim->node_count % 2 == 0 ? 1 : sim->node_count - 1;
		day->heuristics_ns = (w->heuristics_ms != 0 ? w->heuristics_ms : 1) * MS_NS;
		record_note(sim, "the device has %u votes, timeout %" PRIu64 " ms, heuristics %"
		    PRIu64 " ms", day->device_votes, day->device_ns / MS_NS,
		    day->heuristics_ns / MS_NS);
	}
	day->two_node = w->two_node != 0;
	day->tie_breaker = !day->has_blocks && (sim->modes & MODE_TIE) != 0;
	day->wait_for_all = day->two_node || w->wait_for_all != 0;
	record_note(sim, "two_node %d, wait_for_all %d", day->two_node, day->wait_for_all);
	EACH_HOST(i, day->all) {
		day->node[i].votes = plan->host[i].votes != 0 ? (uint32_t) plan->host[i].votes : 1;
		if (plan->host[i].votes != 0)
			record_note(sim, "%u has %u votes", i + 1, day->node[i].votes);
	}
	file_add(sim, (uint32_t) w->config_version, (uint32_t) w->token_ms);
}

void
day_files_init(struct sim *sim)
{
	struct plan unkept = {};
	struct plan *chosen = day_of(sim)->record != nullptr ? day_of(sim)->record : &unkept;

	if (sim->options.plan != nullptr) {
		settings_take(sim, sim->options.plan);
		return;
	}
	plan_init(&unkept, sim->node_count);
	if ((sim->modes & MODE_ADDED) != 0)
		added_settings_choose(sim, chosen);
	else
		settings_choose(sim, chosen);
	settings_take(sim, chosen);
	plan_done(&unkept);
}

void
day_file_take(struct cpg_node *node)
{
	const struct sim *sim = node->sim;
	const struct day *day = day_of(sim);
	const struct day_file *file = &day->file[node->file_used];
	const uint32_t timeout_ms = (uint32_t) (day->device_ns / MS_NS);
	const struct totem_timing timing = patience_timing(node);
	struct kv *store = node->store;
	uint32_t peers[SIM_HOSTS_MAX], count = 0, place = 0;
	char key[64];

	(void) kv_set_text(store, "quorum.provider", "corosync_votequorum");
	(void) kv_set_u8(store, "quorum.two_node", day->two_node);
	(void) kv_set_u8(store, "quorum.wait_for_all", day->wait_for_all);
	if (day->tie_breaker)
		(void) kv_set_u8(store, "quorum.auto_tie_breaker", 1);
	EACH_HOST(i, file->listed & ~(1u << node->host->index))
		peers[count++] = sim->host[i].node_id;
	EACH_HOST(i, file->listed) {
		(void) snprintf(key, sizeof key, "nodelist.node.%" PRIu32 ".nodeid", place);
		(void) kv_set_u32(store, key, sim->host[i].node_id);
		(void) snprintf(key, sizeof key, "nodelist.node.%" PRIu32 ".quorum_votes", place++);
		(void) kv_set_u32(store, key, file->votes[i]);
	}
	if (day->has_blocks)
		blocks_configure(sim, day->all, 0, store);
	if (day->device_votes != 0) {
		(void) kv_set_text(store, "quorum.device.model", "net");
		(void) kv_set_u32(store, "quorum.device.votes", day->device_votes);
		(void) kv_set_u32(store, "quorum.device.timeout", timeout_ms);
		(void) kv_set_u32(store, "quorum.device.sync_timeout", 3 * timeout_ms);
	}
	node->config->config_version = file->version;
	node->config->timing = file->timing;
	cs_assert(totem_reconfigure(node->host->totem, host_clock(sim, node->host), &timing, peers,
	    count) == 0);
}
