/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The programs of an everyday history.  The listener follows quorum and sends messages like
 * Pacemaker, and calls votequorum_getinfo() like sbd.  The asker calls quorum_getquorate(), which
 * may wait.  The administrator asks for reloads and patience.  Each runs as long as its daemon.
 */
#include <string.h>
#include <sys/param.h>

#include <corosync/cfg.h>
#include <corosync/quorum.h>

#include "test/sim/quorum/everyday.h"

#define PERIOD_NS	(DAY_REPAIR_NS * 2 / 3)
#define PROBE_AGAIN_NS	(100 * MS_NS)

bool
day_wait(struct client *client, uint64_t span_ns)
{
	if (!client->killed && !link_lost(client))
		link_wait(client, span_ns);
	while (!client->killed && day_of(client->sim)->node[client->host].frozen)
		link_wait(client, NEVER);
	return !client->killed && !link_lost(client);
}

uint32_t
day_hosts(struct sim *sim, const uint32_t *node_ids, uint32_t count)
{
	uint32_t hosts = 0;

	for (uint32_t i = 0; i < count; i++)
		hosts |= 1u << network_find(sim, node_ids[i])->index;
	return hosts;
}

static struct day_seen *
seen_by(const struct client *client)
{
	return &day_of(client->sim)->node[client->host].seen;
}

static void
on_quorum(quorum_handle_t, uint32_t quorate, uint64_t ring_seq, uint32_t count,
    uint32_t *members)
{
	const struct client *client = link_running();
	struct day_seen *seen = seen_by(client);
	const struct history *h = &client->sim->history;
	const struct period *period = history_period(h, client->sim->host[client->host].proc);
	const struct ring *ring = period == nullptr ? nullptr : &h->ring[period->ring];
	/* The newest ring counts also before its own event. */
	const bool ring_denies = seen->quorate && quorate == 0 && ring != nullptr
	    && ring->id.seq != seen->ring_seq;
	const bool is_new = ring_seq != seen->ring_seq;
	/* Safety: a node whose leases end must say so, also while the first new ones travel or are
	 * lost. */
	const bool is_early = !is_new && seen->asked_ns == 0
	    && client->sim->now_ns < client->sim->last_change_ns + sim_rotation_ns(client->sim)
	    + (client->sim->network.loss != 0 ? PROBE_AGAIN_NS : 0);
	uint32_t hosts = 0;

	seen->ring_seq = ring_seq;
	seen->quorate = quorate != 0;
	seen->was_quorate |= seen->quorate;
	seen->had_company |= count > 1;
	seen->members = day_hosts(client->sim, members, count);
	if (seen->quorate) {
		seen->quorate_members = seen->members;
		seen->gave_way = false;
	}
	EACH_HOST(i, seen->members)
		seen->newest_file = MAX(seen->newest_file, cpg_node_of(client->sim, i)->file_used);
	record_note(client->sim, "%u is told: %s with the hosts %x", client->host + 1,
	    seen->quorate ? "quorum" : "no quorum", seen->members);
	if (!seen->quorate && is_new && ring != nullptr && ring->id.seq != ring_seq)
		progress_ring_late(client->sim, client->host, seen->members);
	if (!seen->quorate)
		progress_denied(client->sim, client->host, "an event", /* at_once= */ false);
	for (size_t i = 0; ring_denies && i < ring->member_count; i++)
		hosts |= 1u << h->proc[ring->member[i]].host;
	if (ring_denies && is_early && day_holds(day_of(client->sim), hosts, /* device= */ false))
		(void) EXCUSED("progress: leases end before the first ones of a new ring");
	/* The event of a ring with too few votes may arrive after the next ring. */
	if (ring_denies && !is_early)
		progress_ring_denied(client->sim, client->host,
		    is_new ? hosts & seen->members : hosts);
}

static void
on_message(cpg_handle_t, const struct cpg_name *, uint32_t node, uint32_t,
    void *data, size_t len)
{
	const struct client *client = link_running();

	if (len == sizeof(uint64_t))
		memcpy(&seen_by(client)->sent_ns[network_find(client->sim, node)->index], data,
		    len);
	cpg_counted(client->sim, CPG_COUNT_DELIVERED);
}

static void
info_ask(struct client *client, votequorum_handle_t votes)
{
	struct votequorum_info info;
	cs_error_t error;

	seen_by(client)->info_ns = client->sim->now_ns;
	error = votequorum_getinfo(votes, 0, &info);
	seen_by(client)->info_ns = 0;
	if (error != CS_OK || (info.flags & VOTEQUORUM_INFO_QUORATE) == 0)
		progress_denied(client->sim, client->host, "votequorum_getinfo()", error == CS_OK);
}

static void
listen_to(struct client *client, quorum_handle_t quorum, votequorum_handle_t votes,
    cpg_handle_t group)
{
	const struct cpg_name name = { .length = 9, .value = "listeners" };
	struct sim *sim = client->sim;
	const struct iovec iov = { .iov_base = &sim->now_ns, .iov_len = sizeof sim->now_ns };
	uint64_t next_ns = 0;
	bool joined = false;

	do {
		if (sim->now_ns >= next_ns) {
			info_ask(client, votes);
			joined = joined || cpg_join(group, &name) == CS_OK;
			(void) cpg_mcast_joined(group, CPG_TYPE_AGREED, &iov, 1);
			next_ns = sim->now_ns + (joined ? PERIOD_NS : PERIOD_NS / 10);
		}
		(void) quorum_dispatch(quorum, CS_DISPATCH_ALL);
		(void) cpg_dispatch(group, CS_DISPATCH_ALL);
	} while (day_wait(client, next_ns - sim->now_ns));
}

/* A daemon that starts accepts no clients yet. */
#define CONNECT(client, call) \
	while ((call) != CS_OK && day_wait(client, 50 * MS_NS))

void
listener_life(struct client *client)
{
	quorum_callbacks_t quorum_calls = { .quorum_notify_fn = on_quorum };
	cpg_callbacks_t group_calls = { .cpg_deliver_fn = on_message };
	quorum_handle_t quorum = 0;
	votequorum_handle_t votes = 0;
	cpg_handle_t group = 0;
	uint32_t type;

	CONNECT(client, quorum_initialize(&quorum, &quorum_calls, &type));
	CONNECT(client, quorum_trackstart(quorum, CS_TRACK_CHANGES | CS_TRACK_CURRENT));
	CONNECT(client, votequorum_initialize(&votes, nullptr));
	CONNECT(client, spare_initialize(&group, group_calls, /* stalls= */ false));
	listen_to(client, quorum, votes, group);
	(void) cpg_finalize(group);
	(void) votequorum_finalize(votes);
	(void) quorum_finalize(quorum);
}

void
asker_life(struct client *client)
{
	struct sim *sim = client->sim;
	quorum_handle_t quorum = 0;
	uint32_t type;
	int quorate;

	CONNECT(client, quorum_initialize(&quorum, nullptr, &type));
	do {
		seen_by(client)->asked_ns = sim->now_ns;
		if (quorum_getquorate(quorum, &quorate) != CS_OK)
			quorate = 0;
		seen_by(client)->asked_ns = 0;
		if (quorate == 0)
			progress_denied(sim, client->host, "quorum_getquorate()", false);
	} while (day_wait(client, dice(&sim->prng, MS_NS, PERIOD_NS)));
	(void) quorum_finalize(quorum);
}

void
admin_life(struct client *client)
{
	struct day_node *node = &day_of(client->sim)->node[client->host];
	corosync_cfg_handle_t handle;

	while (day_wait(client, NEVER)) {
		if (node->wants_patience) {
			node->wants_patience = false;
			patience_day_ask(client->sim, client->host, node->patience_s);
		}
		if (node->wants_force) {
			node->wants_force = false;
			refusals_force(client);
		}
		if (!node->wants_reload || corosync_cfg_initialize(&handle, nullptr) != CS_OK)
			continue;
		node->wants_reload = false;
		(void) corosync_cfg_reload_config(handle);
		(void) corosync_cfg_finalize(handle);
	}
}
