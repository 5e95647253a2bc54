/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What engines share about the ring beyond messages: their timers, the versions of their peers,
 * quorum with its leases, and the good-bye.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <syslog.h>

#include <corosync/util/units.h>
#include "exec/base/buf.h"
#include "exec/config/config.h"
#include "exec/services/engines_internal.h"
#include "exec/log/recorder.h"
#include "exec/os/clock.h"

void
host_timer(struct cs_host *host, uint64_t at_ns)
{
	host->expire_ns = at_ns;
	host->set->config.wake(host->set->config.host);	/* the main loop sets its timer again */
}

bool
engines_expire(struct engines *set, uint64_t now_ns)
{
	bool expired = false;

	for (size_t i = 0; i < set->count; i++) {
		struct cs_host *host = set->host[i];

		if (host->expire_ns == 0 || host->expire_ns > now_ns)
			continue;
		host->expire_ns = 0;
		expired = true;
		if (host->engine.expire == nullptr)
			continue;
		engine_calling(host, CALL_EXPIRE);
		host->engine.expire(host->instance);
		recorder_idle();
	}
	return expired;
}

uint64_t
engines_deadline(const struct engines *set)
{
	uint64_t deadline_ns = set->reports_left ? 0 : engines_pmxcfs_deadline(set);

	for (size_t i = 0; i < set->count; i++)
		if (set->host[i]->expire_ns != 0 && set->host[i]->expire_ns < deadline_ns)
			deadline_ns = set->host[i]->expire_ns;
	return deadline_ns;
}

struct ahead {
	uint16_t service_id;
	void (*show)(void *argument, const void *head, size_t len);
	void *argument;
};

static void
ahead_show(void *argument, const void *head, size_t len)
{
	const struct ahead *ahead = argument;
	struct buf_reader in = buf_reader(head, len);

	if (len >= ENGINES_HEAD_BYTES && buf_get_u16(&in) == ahead->service_id)
		ahead->show(ahead->argument, (const uint8_t *) head + ENGINES_HEAD_BYTES,
		    len - ENGINES_HEAD_BYTES);
}

void
host_safe_ahead(const struct cs_host *host, uint32_t node_id,
    void (*show)(void *argument, const void *head, size_t len), void *argument)
{
	struct ahead ahead = { host->engine.service_id, show, argument };

	totem_safe_ahead(host->set->config.totem, node_id, ahead_show, &ahead);
}

uint16_t
host_peer_version(const struct cs_host *host, uint32_t node_id)
{
	return sync_version(&host->set->sync, node_id, host->engine.service_id);
}

bool
host_peer_is_done(const struct cs_host *host, uint32_t node_id)
{
	return sync_has_seen(&host->set->sync, node_id);
}

uint64_t
host_lease_ns(const struct cs_host *host, uint32_t node_id)
{
	return engines_have_no_ring(host->set) ? 0
	    : totem_lease_ns(host->set->config.totem, node_id);
}

uint64_t
host_promised_ns(const struct cs_host *host)
{
	return engines_have_no_ring(host->set) ? 0 : totem_promised_ns(host->set->config.totem);
}

uint64_t
host_flowed_ns(const struct cs_host *host)
{
	return engines_have_no_ring(host->set) ? 0
	    : totem_stats(host->set->config.totem)->flowed_ns;
}

bool
host_has_ended(const struct cs_host *host, uint32_t node_id)
{
	return !engines_have_no_ring(host->set)
	    && totem_peer(host->set->config.totem, node_id).has_ended;
}

/* Without memory the next turn tries again. */
static void
version_show(struct engines *set, const char *key, uint64_t version, uint64_t *shown)
{
	if (version == *shown)
		return;
	if (version == 0)
		(void) kv_remove(set->config.store, KV_DAEMON, key);
	if (version == 0 || kv_set_u64(set->config.store, key, version) == 0)
		*shown = version;
}

static void
outdated_show(struct engines *set)
{
	const uint64_t refused = totem_newer_version(set->config.totem);
	const uint64_t missed = totem_missed_version(set->config.totem);

	version_show(set, CS_KEY_OUTDATED, MAX(refused, missed), &set->newer_version);
	version_show(set, CS_KEY_REFUSED, refused, &set->refused_version);
}

void
host_outdated_override(struct cs_host *host)
{
	if (engines_have_no_ring(host->set))
		return;
	totem_outdated_override(host->set->config.totem);
	outdated_show(host->set);
}

void
engines_standing(struct engines *set)
{
	enum totem_quorum quorum = TOTEM_INQUORATE;

	if (set->quorum.provider != nullptr && set->quorum.quorate)
		quorum = TOTEM_QUORATE;
	else if (set->quorum.provider == nullptr && set->config.config->quorum_provider[0] == '\0')
		quorum = TOTEM_NO_PROVIDER;
	totem_standing(set->config.totem, set->config.config->config_version, quorum);
	if (set->bypass != set->config.config->bypass)
		engines_spare_tell(set);
	outdated_show(set);
	engines_pmxcfs_look(set);
}

static bool
is_unsure(const struct cs_quorum *quorum)
{
	return quorum->quorate && quorum->until_ns != 0 && quorum->until_ns <= shell_now_ns();
}

static bool
has_same_result(const struct cs_quorum *before, const struct cs_quorum *now)
{
	return now->quorate == before->quorate && now->ring.seq == before->ring.seq
	    && now->expected_votes == before->expected_votes
	    && now->total_votes == before->total_votes && now->quorum_votes == before->quorum_votes;
}

static bool
is_news(const struct cs_quorum *before, const struct cs_quorum *now)
{
	if (!has_same_result(before, now))
		return true;
	/* Only the time has moved forward, which matters if a program could see it pass. */
	if (now->until_ns != before->until_ns)
		return is_unsure(before);
	/* A change of these concerns only the ring. */
	return now->tie_node == before->tie_node && now->contested_votes == before->contested_votes
	    && now->allows_probation == before->allows_probation;
}

/* Tells the ring which nodes could have quorum without the others. */
static void
votes_tell(const struct engines_config *config, const struct cs_quorum *quorum)
{
	struct totem *totem = config->totem;
	const uint32_t expected_votes = quorum->contested_votes != 0 ? quorum->contested_votes
	    : quorum->expected_votes;

	totem_votes_set(totem, expected_votes, quorum->voter_id, quorum->voter_votes,
	    quorum->voter_count);
	totem_tie_set(totem, quorum->tie_node);
	/* The watchdog of Proxmox HA needs each moment in which its node could have quorum. */
	totem_probation_allow(totem, quorum->allows_probation && !config->config->on_proxmox);
}

/* The name is copied, because the engine that owns the text may be unloaded later. */
void
host_quorum_set(struct cs_host *host, const struct cs_quorum *quorum)
{
	struct engines *set = host->set;
	const struct cs_quorum before = set->quorum;
	size_t size = quorum->size < sizeof set->quorum ? quorum->size : sizeof set->quorum;

	memset(&set->quorum, 0, sizeof set->quorum);
	memcpy(&set->quorum, quorum, size);
	set->quorum.size = sizeof set->quorum;
	if (quorum->provider != nullptr) {
		(void) snprintf(set->quorum_provider, sizeof set->quorum_provider, "%s",
		    quorum->provider);
		set->quorum.provider = set->quorum_provider;
	}
	if (!engines_have_no_ring(set) && set->quorum.voter_count <= CS_ENGINE_MEMBERS_MAX)
		votes_tell(&set->config, &set->quorum);
	if (host->is_provider != (quorum->provider != nullptr)) {
		host->is_provider = !host->is_provider;
		engines_spare_tell(set);
	}
	if (quorum->provider != nullptr && (before.provider == nullptr
	    || before.quorate != set->quorum.quorate || before.ring.seq != set->quorum.ring.seq))
		record_event(&recorder_history, SITE_QUORUM, shell_now_ns(), 0, set->quorum.quorate,
		    set->quorum.total_votes, set->quorum.quorum_votes);
	set->quorum_unsure = set->quorum;
	set->quorum_unsure.quorate = false;
	set->quorum_is_new |= is_news(&before, &set->quorum);
	set->quorum_ended |= before.quorate && before.until_ns != 0 && !set->quorum.quorate;
}

bool
engines_have_provider(const struct engines *set)
{
	return set->quorum.provider != nullptr;
}

const struct cs_quorum *
host_quorum(const struct cs_host *host)
{
	return is_unsure(&host->set->quorum) ? &host->set->quorum_unsure : &host->set->quorum;
}

/* `all`: also the engines that synchronise and serve no clients meanwhile. */
static void
quorum_tell(struct engines *set, bool all)
{
	set->quorum_ended = false;
	for (size_t i = 0; i < set->count; i++) {
		const struct cs_engine *engine = &set->host[i]->engine;

		if (engine->quorum == nullptr || !(all || engine->sync_process == nullptr
		    || (engine->flags & CS_ENGINE_ALWAYS) != 0))
			continue;
		engine_calling(set->host[i], CALL_QUORUM);
		engine->quorum(set->host[i]->instance, &set->quorum);
		recorder_idle();
	}
}

void
engines_quorum(struct engines *set)
{
	set->quorum_is_new = false;
	if (set->quorum.provider == nullptr && !set->no_quorum_told) {
		set->no_quorum_told = true;
		engines_log(set, "QUORUM", LOG_NOTICE, "No quorum provider is configured, so every "
		    "partition of a split cluster provides service; see votequorum(5).");
	}
	quorum_tell(set, /* all= */ true);
}

/* Reports the decision of the quorum provider as soon as its function has returned.  During a
 * synchronisation all engines get the report after the last activation, but the end of a lease
 * cannot wait for that. */
void
engines_quorum_look(struct engines *set)
{
	if (set->quorum_is_new && engines_active(set))
		engines_quorum(set);
	else if (set->quorum_ended && !set->quorum.quorate)
		quorum_tell(set, /* all= */ false);
}

/* Returns false if the engine asks for time.  Its last messages keep their order, because all
 * earlier ones were sent before. */
static bool
engine_leave(struct cs_host *host)
{
	const int r = host->has_left || host->engine.leave == nullptr ? 0
	    : host->engine.leave(host->instance);

	if (r == -EAGAIN)
		host->farewell_count = host->sent_count;
	host->has_left = r != -EINPROGRESS;
	return host->has_left;
}

/* Like engine_leave(), but a ring that has stalled does not delay the stop for long. */
static bool
engine_drain(struct cs_host *host)
{
	constexpr uint64_t STALL_NS = 200 * MS_NS;
	const uint64_t now_ns = shell_now_ns();

	if (host->drain_ns == 0)
		ipc_server_hang_up(host->server);
	if (host->drain_ns == 0 || host->drain_count != host->own_count) {
		host->drain_count = host->own_count;
		host->drain_ns = now_ns;
	}
	return engine_leave(host) || now_ns >= host->drain_ns + STALL_NS;
}

static enum leave_step
leave_step_of(const struct cs_engine *engine)
{
	if ((engine->flags & CS_ENGINE_DRAINS) != 0)
		return LEAVE_DRAIN;
	return (engine->flags & CS_ENGINE_LOCAL) != 0 ? LEAVE_LOCAL : LEAVE_ANNOUNCE;
}

/* Engines of older editions expect that the daemon ends at once, so they are not asked yet. */
bool
engines_let_leave(struct engines *set, enum leave_step step)
{
	bool all = true;

	for (size_t i = 0; i < set->count; i++) {
		struct cs_host *host = set->host[i];

		if (host->engine.abi >= CS_ENGINE_ABI_5 && leave_step_of(&host->engine) == step)
			all = (step == LEAVE_DRAIN ? engine_drain : engine_leave)(host) && all;
	}
	return all;
}

bool
engines_leave(struct engines *set)
{
	for (size_t i = 0; i < set->count; i++)
		(void) engine_leave(set->host[i]);
	return !engines_have_left(set);
}

bool
engines_have_left(const struct engines *set)
{
	for (size_t i = 0; i < set->count; i++)
		if (set->host[i]->own_count < set->host[i]->farewell_count)
			return false;
	return true;
}
