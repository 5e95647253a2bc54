/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Adds nodes to the node list and removes them while the cluster runs.  This happens in runs with
 * MODE_LISTS, and has random numbers of its own.
 *
 * A message carries the new list, and each node uses it from the place of that message on.  Some
 * lists are changed without a message, at different times on each node.  A removed node leaves, or
 * stays until the others go on without it.  When it starts again, it still has the old list.
 */
#include <string.h>

#include "exec/base/assert.h"
#include "test/sim/ring/sim.h"

#define MESSAGE_BYTES	200u
#define GAP_NS		(6 * SEC_NS)
#define SPREAD_NS	(50 * MS_NS)	/* between the nodes, without a message */

static void
lists_later(struct sim *sim, struct host *host, uint64_t span_ns)
{
	heap_push(&sim->heap, (struct happening) {
		.at_ns = sim->now_ns + span_ns, .kind = HAPPEN_LIST,
		.host = host == nullptr ? NONE : host->index,
		.generation = host == nullptr ? 0 : host->generation,
	});
}

void
lists_init(struct sim *sim)
{
	sim->lists.chance.state = sim->options.seed * UINT64_C(0x2545f4914f6cdd1d) + 3;
	memset(&sim->lists.now, 0xff, sizeof sim->lists.now);
	for (uint32_t i = 0; i < sim->host_count; i++)
		sim->host[i].list = sim->lists.now;
	if ((sim->modes & MODE_LISTS) != 0 && !sim->options.calm
	    && sim->options.plan == nullptr && !sim->learn_peers)
		lists_later(sim, nullptr, dice(&sim->lists.chance, SEC_NS, GAP_NS));
}

uint32_t
lists_peers(const struct sim *sim, const struct host *host, uint32_t *ret_peers)
{
	uint32_t count = 0;

	for (uint32_t i = 0; !sim->learn_peers && i < sim->node_count; i++)
		if (sim->node_ids[i] != host->node_id && nodebits_has(&host->list, i))
			ret_peers[count++] = sim->node_ids[i];
	return count;
}

void
lists_start(struct sim *sim, struct host *host)
{
	host->list_version = sim->lists.version;
	host->list = sim->lists.now;
	if (host->index < sim->node_count && !nodebits_has(&host->list, host->index))
		memset(&host->list, 0xff, sizeof host->list);
}

/* The host changes to this list.  This may happen while it takes the outputs of its core. */
static void
lists_take(struct sim *sim, struct host *host, const struct nodebits *list, uint32_t version)
{
	uint32_t peers[SIM_HOSTS_MAX], count;

	if (version <= host->list_version)
		return;
	host->list_version = version;
	host->list = *list;
	count = lists_peers(sim, host, peers);
	cs_assert(totem_reconfigure(host->totem, host_clock(sim, host), &sim->timing, peers,
	    count) == 0);
	if (host->index < sim->node_count && !nodebits_has(list, host->index)
	    && sim->options.plan == nullptr && dice_ppm(&sim->lists.chance, 600000))
		lists_later(sim, host, dice(&sim->lists.chance, 0, 20 * MS_NS));
}

void
lists_deliver(struct sim *sim, struct host *host, uint32_t message)
{
	const struct message *m = &sim->history.message[message];

	if (m->list_version > 0)
		lists_take(sim, host, &m->list, m->list_version);
}

void
lists_act(struct sim *sim, const struct act *act)
{
	struct host *sender = &sim->host[act->other];
	struct lists *lists = &sim->lists;
	struct prng spread;

	if (act->kind == ACT_REMOVE_NODE)
		nodebits_remove(&lists->now, act->host);
	else
		nodebits_add(&lists->now, act->host);
	lists->version++;
	if (act->value < 2 && sim->options.app == nullptr && sender->totem != nullptr) {
		workload_want(sim, sender, MESSAGE_BYTES, act->value != 0);
		sender->pending[sender->pending_first + sender->pending_count - 1].list_version =
		    lists->version;
		sender->pending[sender->pending_first + sender->pending_count - 1].list =
		    lists->now;
		host_flush(sim, sender);
		return;
	}
	/* These follow from the act, so that a recorded run has the same. */
	spread.state = sim->options.seed ^ lists->version;
	for (uint32_t i = 0; i < sim->node_count; i++)
		if (sim->host[i].totem != nullptr)
			host_later(sim, &sim->host[i], HAPPEN_LIST_TAKE,
			    dice(&spread, 0, SPREAD_NS), 0);
}

static void
lists_change(struct sim *sim)
{
	struct prng *chance = &sim->lists.chance;
	uint32_t victim = (uint32_t) prng_below(chance, sim->node_count);
	uint32_t sender = (uint32_t) prng_below(chance, sim->node_count);
	bool listed = nodebits_has(&sim->lists.now, victim);
	size_t count = 0;

	for (uint32_t i = 0; i < sim->node_count; i++)
		count += nodebits_has(&sim->lists.now, i);
	if (listed && count <= 2)
		return;
	act_do(sim, (struct act) { .kind = listed ? ACT_REMOVE_NODE : ACT_ADD_NODE,
	    .host = victim, .other = sender, .value = prng_below(chance, 3) });
	sim->result.count[listed ? COUNT_REMOVED : COUNT_ADDED]++;
}

void
lists_happening(struct sim *sim, const struct happening *happening)
{
	struct host *host;

	if (!sim->faults_on)
		return;
	if (happening->host == NONE) {
		lists_change(sim);
		lists_later(sim, nullptr, dice(&sim->lists.chance, MS_NS, GAP_NS));
		return;
	}
	host = &sim->host[happening->host];
	if (host->totem != nullptr && host->generation == happening->generation && !host->paused
	    && !nodebits_has(&host->list, host->index))
		fault_leave(sim, host);
}

void
lists_take_latest(struct sim *sim, struct host *host)
{
	lists_take(sim, host, &sim->lists.now, sim->lists.version);
}

/* All nodes have all nodes in their lists again. */
void
lists_heal(struct sim *sim)
{
	if (sim->lists.version == 0)
		return;
	sim->lists.version++;
	memset(&sim->lists.now, 0xff, sizeof sim->lists.now);
	for (uint32_t i = 0; i < sim->node_count; i++) {
		if (sim->host[i].totem == nullptr)
			continue;
		lists_take_latest(sim, &sim->host[i]);
		host_follow_up(sim, &sim->host[i]);
	}
}

static bool
lists_comes_from(void *argument, uint32_t node_id)
{
	const struct host *host = argument;

	return host->source < host->sim->node_count
	    && host->sim->host[host->source].node_id == node_id;
}

void
lists_name(struct host *host, struct totem_config *config)
{
	if ((host->sim->modes & MODE_NAMES) == 0 || host->sim->learn_peers)
		return;
	config->cluster_hash += (host->index + host->generation) % 3;
	config->comes_from = lists_comes_from;
	config->comes_from_host = host;
}
