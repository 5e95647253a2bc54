/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Plays a program that uses process groups and quorum.  One runs on each node.  It checks the order
 * that quorum_overview(3) promises.  It sends a message as soon as it learns of a new ring, so this
 * message is one of the first in that ring.  In each callback it reads what quorum has to say, and
 * compares the rings and the numbers of the events.
 *
 * When the run is about quorum alone, these programs also change the votes of nodes and the
 * expected votes, ask for reloads and patience, and are the quorum devices of their nodes.
 */
#include <inttypes.h>

#include <corosync/cfg.h>
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>

#include "test/sim/cpg/cpg.h"

#define SLEEP_NS	(200 * MS_NS)
#define VOTES_MAX	4u
#define VOTES_PERIOD	16u	/* a program changes votes in one turn of so many */

struct guard {
	struct client *client;
	cpg_handle_t group;
	quorum_handle_t quorum;
	struct device device;
	struct pmxcfs pmxcfs;
	uint64_t group_seq;		/* of the last ring callback; 0: none */
	uint64_t quorum_seq;		/* of the last quorum callback; 0: none */
	struct tag quorum_tag;		/* of the first quorum callback with that ring */
};

static void
guard_fail(const struct guard *guard, const char *what)
{
	const struct client *client = guard->client;

	judge_fail(client->sim, C16_QUORUM_ORDER, "process %" PRIu32 " on node %" PRIu32 " gets %s;"
	    " its group is in ring %" PRIx64 ", and its last quorum notification is of ring %"
	    PRIx64, client->pid, client->sim->host[client->host].node_id, what, guard->group_seq,
	    guard->quorum_seq);
}

/* --- quorum ---------------------------------------------------------------------------------- */

static void
on_quorum(quorum_handle_t handle, uint32_t, struct quorum_ring_id ring,
    uint32_t, const uint32_t *)
{
	const void *context = nullptr;
	struct guard *guard;

	(void) quorum_context_get(handle, &context);
	guard = (struct guard *) (uintptr_t) context;
	if (guard->quorum_seq != ring.seq)
		guard->quorum_tag = *link_tag();
	guard->quorum_seq = ring.seq;
}

/* Reads all quorum notifications that there are.  Returns false if the daemon is gone. */
static bool
quorum_read(const struct guard *guard)
{
	return quorum_dispatch(guard->quorum, CS_DISPATCH_ALL) == CS_OK && !guard->client->killed
	    && !link_lost(guard->client);
}

/* --- the group ------------------------------------------------------------------------------- */

static struct guard *
guard_of(cpg_handle_t handle)
{
	void *guard = nullptr;

	(void) cpg_context_get(handle, &guard);
	return guard;
}

static void
on_ring(cpg_handle_t handle, struct cpg_ring_id ring, uint32_t,
    const uint32_t *)
{
	struct guard *guard = guard_of(handle);
	char greeting[] = "ring";
	struct iovec iov = { .iov_base = greeting, .iov_len = sizeof greeting };

	guard->group_seq = ring.seq;
	(void) cpg_mcast_joined(handle, CPG_TYPE_AGREED, &iov, 1);
}

/* A message of the last ring that the group has reported. */
static void
on_message(cpg_handle_t handle, const struct cpg_name *, uint32_t, uint32_t,
    void *, size_t)
{
	const struct guard *guard = guard_of(handle);
	uint64_t number = link_tag()->number;

	if (!quorum_read(guard))
		return;
	cpg_counted(guard->client->sim, CPG_COUNT_ORDERED);
	CHECKED("C16 quorum comes before the messages of its ring");
	if (guard->quorum_seq < guard->group_seq || (guard->quorum_seq == guard->group_seq
	    && guard->quorum_tag.number > number))
		guard_fail(guard, "a message before the quorum notification of its ring");
}

/* The members of other rings come with the configuration change of the group. */
static void
on_view(cpg_handle_t handle, const struct cpg_name *, const struct cpg_address *,
    size_t, const struct cpg_address *, size_t,
    const struct cpg_address *joined, size_t joined_count)
{
	const struct guard *guard = guard_of(handle);
	struct tag tag = *link_tag();

	if (joined_count == 0 || joined[0].reason != CPG_REASON_NODEUP || !quorum_read(guard))
		return;
	cpg_counted(guard->client->sim, CPG_COUNT_MERGES);
	CHECKED("C16 a merge comes before its quorum");
	if (guard->quorum_tag.ring == tag.ring && guard->quorum_tag.number < tag.number)
		guard_fail(guard, "a configuration change after the quorum notification");
}

/* Reads both.  No daemon runs meanwhile, so the group must know each ring whose quorum is known. */
static bool
guard_read(const struct guard *guard)
{
	if (!quorum_read(guard) || cpg_dispatch(guard->group, CS_DISPATCH_ALL) != CS_OK
	    || guard->client->killed || link_lost(guard->client))
		return false;
	CHECKED("C16 a ring comes before its quorum");
	if (guard->group_seq != 0 && guard->group_seq < guard->quorum_seq)
		guard_fail(guard, "a quorum notification before the ring callback");
	return true;
}

/* --- the process ----------------------------------------------------------------------------- */

static bool
guard_connect(struct guard *guard)
{
	const struct cpg_name group = { .length = 6, .value = "guards" };
	cpg_model_v1_data_t group_model = {
		.model = CPG_MODEL_V1, .cpg_deliver_fn = on_message,
		.cpg_confchg_fn = on_view, .cpg_totem_confchg_fn = on_ring,
		.flags = CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF | CPG_MODEL_V1_ALLOW_BYPASS,
	};
	quorum_model_v1_data_t quorum_model = {
		.model = QUORUM_MODEL_V1, .quorum_notify_fn = on_quorum,
	};
	uint32_t type;

	if (quorum_model_initialize(&guard->quorum, QUORUM_MODEL_V1,
	    (quorum_model_data_t *) (void *) &quorum_model, &type, guard) != CS_OK)
		return false;
	if (!device_connect(&guard->device, guard->client))
		return false;
	return cpg_model_initialize(&guard->group, CPG_MODEL_V1,
	    (cpg_model_data_t *) (void *) &group_model, guard) == CS_OK
	    && quorum_trackstart(guard->quorum, CS_TRACK_CHANGES) == CS_OK
	    && cpg_join(guard->group, &group) == CS_OK;
}

static void
guard_disconnect(struct guard *guard)
{
	pmxcfs_end(&guard->pmxcfs);
	(void) cpg_finalize(guard->group);
	(void) votequorum_finalize(guard->device.votes);
	(void) quorum_finalize(guard->quorum);
}

static void
votes_change(const struct guard *guard)
{
	struct sim *sim = guard->client->sim;
	uint32_t node = sim->host[prng_below(&sim->prng, sim->node_count)].node_id;
	uint32_t votes = (uint32_t) prng_below(&sim->prng, VOTES_MAX);

	if (votequorum_setvotes(guard->device.votes, node, votes) != CS_OK)
		return;
	cpg_counted(sim, CPG_COUNT_VOTES_CHANGED);
	record_note(sim, "node %u has %u votes", node, votes);
}

/* With wait_for_all, votes that no node has would be awaited for ever after a restart of all
 * nodes. */
static void
expected_change(const struct guard *guard, uint32_t total_votes)
{
	struct sim *sim = guard->client->sim;
	uint32_t more = quorum_waits_for_all(sim) ? 0
	    : (uint32_t) prng_below(&sim->prng, VOTES_MAX);

	if (votequorum_setexpected(guard->device.votes, total_votes + more) != CS_OK)
		return;
	cpg_counted(sim, CPG_COUNT_EXPECTED_CHANGED);
	record_note(sim, "%u votes are expected", total_votes + more);
}

/* In a partition without quorum these commands force it, and the promise ends for a while. */
static void
settings_change(const struct guard *guard)
{
	struct sim *sim = guard->client->sim;
	struct votequorum_info info;

	if (!quorum_may_change(sim) || cpg_of(sim)->closing
	    || prng_below(&sim->prng, VOTES_PERIOD) != 0
	    || votequorum_getinfo(guard->device.votes, 0, &info) != CS_OK
	    || ((info.flags & VOTEQUORUM_INFO_QUORATE) == 0 && !quorum_may_force(sim)))
		return;
	cpg_node_of(sim, guard->client->host)->commands = true;
	if (prng_below(&sim->prng, 3) == 0 || (info.flags & VOTEQUORUM_INFO_QUORATE) == 0)
		expected_change(guard, info.total_votes);
	else
		votes_change(guard);
	cpg_node_of(sim, guard->client->host)->commands = false;
}

/* Whether a file would remove a node that runs.  That happens if the node was added again later.
 * Without config_version, no daemon can tell such a file from an order to remove the node. */
static bool
file_lacks_running(const struct sim *sim, uint32_t number)
{
	for (uint32_t i = 0; i < sim->node_count; i++)
		if (!sim->host[i].off && (cpg_of(sim)->files.file[number].nodes >> i & 1) == 0)
			return true;
	return false;
}

/* Some files wait on the disk for a restart. */
static void
file_reload(const struct guard *guard)
{
	struct sim *sim = guard->client->sim;
	const struct cpg_node *node = cpg_node_of(sim, guard->client->host);
	corosync_cfg_handle_t handle;

	if (node->file_on_disk == node->file_used
	    || (!cpg_of(sim)->files.have_ended && prng_below(&sim->prng, VOTES_PERIOD) != 0)
	    || (!cpg_of(sim)->files.has_versions && file_lacks_running(sim, node->file_on_disk))
	    || corosync_cfg_initialize(&handle, nullptr) != CS_OK)
		return;
	(void) corosync_cfg_reload_config(handle);
	(void) corosync_cfg_finalize(handle);
}

static void
patience_want(const struct guard *guard)
{
	struct sim *sim = guard->client->sim;

	if ((sim->modes & MODE_PATIENCE) != 0 && !cpg_of(sim)->closing
	    && prng_below(&sim->prng, VOTES_PERIOD * sim->node_count) == 0)
		(void) patience_ask(sim, guard->client->host, (uint32_t) prng_below(&sim->prng, 4));
}

void
guard_life(struct client *client)
{
	program_reborn(client);
	while (!client->killed) {
		struct guard guard = { .client = client };

		if (guard_connect(&guard)) {
			while (guard_read(&guard) && device_poll(&guard.device)) {
				settings_change(&guard);
				file_reload(&guard);
				patience_want(&guard);
				pmxcfs_turn(&guard.pmxcfs, client->sim);
				link_wait(client, SLEEP_NS);
			}
		}
		guard_disconnect(&guard);
		program_sleep(client, SLEEP_NS);
	}
}
