/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/units.h>
#include "exec/base/assert.h"
#include "exec/base/buf.h"
#include "exec/config/config.h"
#include "exec/services/engines_internal.h"
#include "exec/log/recorder.h"
#include "exec/os/clock.h"
#include "exec/stats/stats.h"

#define TRIM_BACKLOG_BYTES	(TOTEM_BACKLOG_BYTES / 16)
/* An idle ring needs seconds to free a full backlog, and frees nothing while it stands still.  So
 * the memory is trimmed several times. */
#define TRIM_APART_LOOKS	5u
#define TRIM_BACKLOG_LOOKS	(6 * TRIM_APART_LOOKS)

void
engines_log(struct engines *set, const char *subsystem, int priority, const char *format, ...)
{
	char line[ENGINES_LINE_BYTES];
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(line, sizeof line, format, arguments);
	va_end(arguments);
	set->config.log(set->config.host, subsystem, priority, line);
}

size_t
engines_count(const struct engines *set)
{
	return set->count;
}

bool
engines_have_no_ring(const struct engines *set)
{
	return set->config.totem == nullptr;
}

void
engines_dump(struct engines *set)
{
	for (size_t i = 0; i < set->count; i++) {
		const struct ipc_stats *s = ipc_server_stats(set->host[i]->server);

		engines_log(set, "IPC", LOG_NOTICE, "%s: clients %" PRIu64 ", closed %" PRIu64 ", "
		    "refused %" PRIu64 "; calls %" PRIu64 " messages %" PRIu64 " events "
		    "%" PRIu64 ", wakeups sent %" PRIu64 " received %" PRIu64 "; queued "
		    "%" PRIu64 " bytes, senders throttled %" PRIu64 " times, disconnected as too "
		    "slow %" PRIu64 ", for invalid requests %" PRIu64,
		    set->host[i]->engine.name, s->active, s->closed,
		    s->refused, s->requests, s->records, s->events, s->doorbells_tx,
		    s->doorbells_rx, s->backlog_bytes, s->congestions, s->slow_cut,
		    s->garbage_cut);
		if (set->host[i]->engine.dump != nullptr)
			set->host[i]->engine.dump(set->host[i]->instance);
	}
}

void
engines_calls(const struct engines *set, uint64_t *ret_system_calls, uint64_t *ret_wakes)
{
	*ret_system_calls = *ret_wakes = 0;
	for (size_t i = 0; i < set->count; i++) {
		const struct ipc_stats *s = ipc_server_stats(set->host[i]->server);

		*ret_system_calls += s->system_calls;
		*ret_wakes += s->wakes;
	}
}

void
engine_calling(const struct cs_host *host, enum record_call call)
{
	recorder_doing(SITE_DOING_CALL, (uint16_t) call, host->engine.service_id);
	record_event(&recorder_events, SITE_ENGINE_CALLED, shell_now_ns(), 0, call,
	    host->engine.service_id);
}

/* The steps of the synchronisation have records with the name of the service. */
static void
sync_calling(const struct cs_host *host, enum record_site site, enum record_call call)
{
	static const uint64_t none[CS_RECORD_VALUES];
	const char *name = host->engine.description != nullptr ? host->engine.description
	    : host->engine.name;

	recorder_doing(SITE_DOING_CALL, (uint16_t) call, host->engine.service_id);
	recorder_text(site, 0, none, name, strlen(name));
}

bool
engines_active(const struct engines *set)
{
	return set->sync.state == SYNC_ACTIVE;
}

/* While the engines synchronise, the calls and records of their clients wait.  Two kinds of engines
 * serve their clients all the same: those that have nothing to synchronise, and those that can
 * answer meanwhile.  So tools work even when the ring changes again and again. */
static void
hold(struct engines *set, bool on)
{
	if (set->held == on)
		return;
	set->held = on;
	for (size_t i = 0; i < set->count; i++)
		if (set->host[i]->engine.sync_process != nullptr
		    && (set->host[i]->engine.flags & CS_ENGINE_ALWAYS) == 0)
			ipc_server_hold(set->host[i]->server, on);
}

static int
barrier_send(struct engines *set)
{
	uint8_t data[SYNC_BARRIER_BYTES_MAX], head[ENGINES_HEAD_BYTES];
	struct buf_writer out = buf_writer(head, sizeof head);
	struct totem_part part[2] = { { head, sizeof head }, { data, 0 } };
	int r;

	part[1].len = sync_barrier(&set->sync, data);
	buf_put_u16(&out, ENGINES_SYNC_SERVICE);
	buf_put_u16(&out, 0);
	r = totem_submit_parts(set->config.totem, shell_now_ns(), TOTEM_QUEUE_SYNC, TOTEM_AGREED,
	    part, 2, nullptr);
	set->sent_count += r == 0;
	return r;
}

/* A script may restart the next node as soon as this one has started, so its votes must count. */
static void
start_look(struct engines *set)
{
	if (set->has_started || !engines_active(set) || engines_pmxcfs_delays_start(set))
		return;
	set->has_started = true;
	set->config.ready(set->config.host);
}

static void
activated(struct engines *set)
{
	set->open_wanted = true;
	hold(set, false);
	engines_spare_tell(set);
	if (!set->quiet || !set->was_ready)
		engines_log(set, "MAIN", LOG_NOTICE, "Completed service synchronization, ready to "
		    "provide service.");
	set->was_ready = true;
	start_look(set);
}

/* Calls sync_process() of one engine, which is called again while it returns an error. */
static int
engine_process(struct cs_host *host)
{
	struct engines *set = host->set;
	int r;

	sync_calling(host, SITE_SYNC_PROCESSED, CALL_SYNC_PROCESS);
	r = host->engine.sync_process(host->instance);
	/* Otherwise the programs of all nodes would wait for ever. */
	if (r == -EMSGSIZE)
		set->config.fail(set->config.host, host->engine.name, "it cannot synchronise, "
		    "because one of its messages is too large");
	if (r == 0 || r == -EAGAIN || r == -ESHUTDOWN) {
		host->sync_fault_told = host->sync_fault_told && r != 0;
	} else if (!host->sync_fault_told) {
		host->sync_fault_told = true;
		engines_log(set, "SYNC", LOG_ERR, "Engine %s cannot synchronise: %s.  The programs "
		    "of all nodes wait until it can.", host->engine.name, strerror(-r));
	}
	return r;
}

/* Do what the barrier's state machine says until it has to wait. */
static void
drive(struct engines *set)
{
	static const struct cs_engine none;	/* no engines: the barrier only */

	for (;;) {
		size_t at = 0;
		enum sync_do what = sync_next(&set->sync, &at);
		const struct cs_engine *engine = set->count > 0 ? &set->host[at]->engine : &none;
		void *instance = set->count > 0 ? set->host[at]->instance : nullptr;

		switch (what) {
		case SYNC_DO_NOTHING:
			return;
		case SYNC_DO_INIT:
			if (engine->sync_init == nullptr)
				break;
			sync_calling(set->host[at], SITE_SYNC_BEGUN, CALL_SYNC_INIT);
			engine->sync_init(instance, &set->transitional_config,
			    &set->regular_config);
			break;
		case SYNC_DO_PROCESS:
			sync_processed(&set->sync, at, engine->sync_process == nullptr ? 0
			    : engine_process(set->host[at]));
			break;
		case SYNC_DO_SEND:
			sync_sent(&set->sync, barrier_send(set));
			break;
		case SYNC_DO_ACTIVATE:
			if (engine->sync_activate == nullptr)
				break;
			sync_calling(set->host[at], SITE_SYNC_COMMITTED, CALL_SYNC_ACTIVATE);
			engine->sync_activate(instance);
			break;
		case SYNC_DO_ABORT:
			if (engine->sync_abort == nullptr)
				break;
			sync_calling(set->host[at], SITE_SYNC_ABORTED, CALL_SYNC_ABORT);
			engine->sync_abort(instance);
			break;
		case SYNC_DO_OPEN:
			record_event(&recorder_events, SITE_SYNC_COMPLETED, shell_now_ns(), 0, 0);
			engines_quorum(set);
			activated(set);
			break;
		}
		recorder_idle();
	}
}

void
engines_paused(struct engines *set, uint64_t late_ns)
{
	stats_pause(set->stats, late_ns);
}

static void
convert(const struct totem_configuration *from, enum cs_config_kind kind,
    struct cs_member member[TOTEM_NODES_MAX], struct cs_configuration *ret)
{
	cs_assert(from->member_count <= TOTEM_NODES_MAX);
	for (size_t i = 0; i < from->member_count; i++)
		member[i] = (struct cs_member) { from->members[i].node_id,
			from->members[i].incarnation };
	ret->kind = kind;
	ret->ring = (struct cs_ring_id) { from->ring.rep, from->ring.seq, from->ring.nonce };
	ret->members = member;
	ret->member_count = from->member_count;
}

static void
tell(struct engines *set, const struct cs_configuration *configuration)
{
	for (size_t i = 0; i < set->count; i++) {
		struct cs_host *host = set->host[i];

		/* An engine that was loaded after the ring was formed gets no transitional
		 * configuration, because it was not in that ring. */
		host->is_late &= configuration->kind != CS_CONFIG_REGULAR;
		if (host->is_late)
			continue;
		engine_calling(host, CALL_CONFCHG);
		host->engine.confchg(host->instance, configuration);
		recorder_idle();
	}
}

void
engines_quiet(struct engines *set, bool quiet)
{
	set->quiet = quiet;
}

void
engines_nodes_changed(struct engines *set)
{
	stats_members_listed(set->stats);
}

void
engines_configuration(struct engines *set, const struct totem_configuration *config)
{
	set->open_wanted = false;
	hold(set, true);
	if (config->kind == TOTEM_TRANSITIONAL) {
		sync_transitional(&set->sync);
		drive(set);
		convert(config, CS_CONFIG_TRANSITIONAL, set->transitional,
		    &set->transitional_config);
		tell(set, &set->transitional_config);
		return;
	}
	if (set->transitional_config.member_count == 0) {
		/* This is the first ring, so no member comes from an earlier one. */
		set->transitional_config.kind = CS_CONFIG_TRANSITIONAL;
		set->transitional_config.members = set->transitional;
	}
	convert(config, CS_CONFIG_REGULAR, set->regular, &set->regular_config);
	engines_departures(set, config);
	stats_departures(set->stats, config);
	stats_members(set->stats, &set->regular_config);
	engines_standing(set);
	tell(set, &set->regular_config);
	sync_regular(&set->sync, &config->ring, config->members, config->member_count);
	drive(set);
	set->transitional_config.member_count = 0;
}

static void
barrier_delivered(struct engines *set, const struct totem_output *output)
{
	uint16_t service = 0;
	enum sync_note note = sync_deliver(&set->sync, output->origin,
	    output->data + ENGINES_HEAD_BYTES, output->len - ENGINES_HEAD_BYTES, &service);

	if (note == SYNC_NOTE_VERSION)
		engines_log(set, "SYNC", LOG_WARNING, "Node %u has another version of service %u, "
		    "or does not have it.  Both nodes work, but install the same version soon.",
		    output->origin, service);
	else if (note == SYNC_NOTE_MALFORMED)
		engines_log(set, "SYNC", LOG_WARNING, "Node %u sent an invalid synchronisation "
		    "message, which is ignored.", output->origin);
	drive(set);
}

static bool
parts_deliver(const struct cs_host *host, const struct totem_output *output)
{
	struct iovec iov[TOTEM_PARTS_MAX];

	if (output->data != nullptr || host->engine.deliver_parts == nullptr)
		return false;
	for (size_t i = 0, skip = ENGINES_HEAD_BYTES; i < output->part_count; i++, skip = 0)
		iov[i] = (struct iovec) { (uint8_t *) (uintptr_t) output->parts[i].data + skip,
		    output->parts[i].len - skip };
	return host->engine.deliver_parts(host->instance, output->origin,
	    output->origin_incarnation, iov, output->part_count);
}

void
engines_deliver(struct engines *set, struct totem_output *output)
{
	struct buf_reader in;
	uint16_t service;

	if (output->len < ENGINES_HEAD_BYTES)
		return;
	if (output->data == nullptr && output->parts[0].len < ENGINES_HEAD_BYTES)
		totem_join(set->config.totem, output);
	/* The engine's version follows, but barriers report differences. */
	in = buf_reader(output->data != nullptr ? output->data : output->parts[0].data, 2);
	service = buf_get_u16(&in);
	if (service == ENGINES_SYNC_SERVICE) {
		totem_join(set->config.totem, output);
		barrier_delivered(set, output);
		return;
	}
	for (size_t i = 0; i < set->count; i++) {
		if (set->host[i]->engine.service_id != service || set->host[i]->is_late)
			continue;
		set->host[i]->delivered_count++;
		set->host[i]->own_count += output->origin == set->config.config->node_id;
		recorder_doing(SITE_DOING_DELIVER, service, output->seq);
		if (parts_deliver(set->host[i], output))
			break;
		totem_join(set->config.totem, output);
		set->host[i]->engine.deliver(set->host[i]->instance, output->origin,
		    output->origin_incarnation, output->data + ENGINES_HEAD_BYTES,
		    output->len - ENGINES_HEAD_BYTES);
		break;
	}
	/* Engines that decide by keys must do so at the same place in the order on all nodes. */
	if (set->config_changed) {
		set->config_changed = false;
		engines_report(set);
	}
	engines_quorum_look(set);
}

/* Clients' records stay in their ring buffers while the ring's queue is full.  When it has room
 * again, this function lets the engines read on. */
static void
feed(struct engines *set)
{
	if (turns_next(&set->turns, totem_app_wanted(set->config.totem)))
		for (size_t i = 0; i < set->count; i++)
			ipc_server_kick(set->host[i]->server);
	if (totem_app_room(set->config.totem) < TOTEM_APP_QUEUE_BYTES / 4)
		return;
	for (size_t i = 0; i < set->count; i++)
		if (set->host[i]->starved) {
			set->host[i]->starved = false;
			if (set->host[i]->engine.room != nullptr)
				set->host[i]->engine.room(set->host[i]->instance);
			ipc_server_kick(set->host[i]->server);
		}
}

/* Asks all members to send less, or ends that request.  Returns whether totem got an input. */
static bool
brake(struct engines *set, uint64_t now_ns)
{
	if (set->brake_wanted == set->brake_set)
		return false;
	set->brake_set = set->brake_wanted;
	totem_brake(set->config.totem, now_ns, set->brake_set);
	return true;
}

static void
rings_trim(struct engines *set, uint64_t now_ns)
{
	if (now_ns < set->rings_trim_ns)
		return;
	set->rings_trim_ns = now_ns + SEC_NS;
	for (size_t i = 0; i < set->count; i++)
		ipc_server_trim(set->host[i]->server);
}

bool
engines_trim_due(struct engines *set)
{
	if (set->trim_looks == 0 || set->congested_count > 0)
		return false;
	return --set->trim_looks % TRIM_APART_LOOKS == 0;
}

void
engines_look(struct engines *set, uint64_t now_ns)
{
	for (size_t i = 0; i < set->count; i++)
		ipc_server_look(set->host[i]->server);
	(void) brake(set, now_ns);
}

bool
engines_are_filling(struct engines *set)
{
	bool filling = false;

	for (size_t i = 0; i < set->count; i++)
		filling = ipc_server_is_filling(set->host[i]->server) || filling;
	return filling;
}

void
engines_batch(struct engines *set, bool on)
{
	if (set->config.clients != nullptr)
		(on ? ipc_batch_begin : ipc_batch_end)(set->config.clients);
}

/* Changes that the callbacks make are reported in the next turn: two engines that answer each
 * other's changes must not keep the ring waiting. */
void
engines_report(struct engines *set)
{
	set->reports_left = kv_report(set->config.store);
	engines_quorum_look(set);
}

void
engines_wait(struct engines *set, uint64_t now_ns)
{
	(void) engines_expire(set, now_ns);
	engines_report(set);
}

bool
engines_turn(struct engines *set, uint64_t now_ns)
{
	const uint64_t sent_count = set->sent_count;
	bool input = false;

	if (set->open_wanted) {
		set->open_wanted = false;
		totem_app_open(set->config.totem, now_ns);
		for (size_t i = 0; i < set->count; i++)
			set->host[i]->starved = true;	/* what came meanwhile waits */
		feed(set);
		input = true;
	}
	if (set->gather_wanted) {
		set->gather_wanted = false;
		engines_log(set, "TOTEM", LOG_NOTICE, "A new ring is formed by command.");
		totem_gather(set->config.totem, now_ns);
		input = true;
	}
	input = brake(set, now_ns) || input;
	engines_standing(set);
	input = engines_expire(set, now_ns) || input;
	rings_trim(set, now_ns);
	if (totem_bypass(set->config.totem).backlog_bytes > TRIM_BACKLOG_BYTES)
		set->trim_looks = TRIM_BACKLOG_LOOKS;
	sync_retry(&set->sync);
	drive(set);
	feed(set);
	engines_report(set);
	start_look(set);
	return input || set->open_wanted || set->sent_count != sent_count;
}
