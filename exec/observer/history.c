/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Records the evidence from which corosync-fplay --explain finds the cause of an incident.  Under
 * load the records of tokens and frames last only for seconds, so the daemon sums them up here: for
 * how long it did not run, for how long delivery stopped, and which members it did not hear.
 */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include <syslog.h>

#include <corosync/util/clock.h>
#include "exec/log/recorder.h"
#include "exec/observer/internal.h"

#define PAUSE_NS	(100 * MS_NS)	/* a shorter delay is usual on a busy machine */
#define LOOK_NS		(250 * MS_NS)
#define ROUND_NS	(500 * MS_NS)	/* for each member, between two probes of a calm path */
#define ASK_NS		(16 * MS_NS)	/* for each member, between two probes without a token */
#define LOSS_FRAMES	5u		/* requests between two looks; also 1 % of the frames */
#define LOSS_END_NS	(2000 * MS_NS)
#define RETURN_TOKENS	4u		/* so long a node asks for frames from its bypass */
#define APART_BEACONS	4u
#define STRANGER_NS	(10 * MS_NS)	/* between two searches for the source of such a frame */
#define SERIES_NS	(60 * SEC_NS)

/* NULL: another node has the place. */
static struct heard *
heard_of(struct history *h, uint32_t node_id)
{
	struct heard *heard = &h->heard[node_id % HEARD_MAX];

	return heard->node_id == node_id ? heard : nullptr;
}

static void
note(enum record_site site, uint32_t node_id, uint64_t a, uint64_t b)
{
	record_event(&recorder_history, site, shell_now_ns(), node_id, a, b);
}

/* A lasting fault must not overwrite the history.  So only the first events of a series are
 * recorded, then those that are clearly the longest, and one in each SERIES_NS. */
static bool
is_news(struct series *series, uint64_t length_ns, uint64_t now_ns)
{
	if (now_ns > series->last_ns + length_ns + SERIES_GAP_NS)
		series->count = 0;
	if (series->count++ == 0 || now_ns > series->recorded_ns + SERIES_NS)
		series->longest_ns = 0;
	series->last_ns = now_ns;
	if (series_repeats(series, length_ns, now_ns))
		return false;
	series->longest_ns = length_ns > series->longest_ns ? length_ns : series->longest_ns;
	series->recorded_ns = now_ns;
	return true;
}

/* This node comes first. */
static uint32_t
listed_id(const struct observer *o, size_t i)
{
	return i == 0 ? o->config.ring->node_id : o->lists.node[i - 1].node_id;
}

/* The names are repeated before the recorder overwrites them. */
static void
names_record(struct observer *o)
{
	struct history *h = &o->history;

	if (h->named != 0 && recorder_history.next - h->named
	    < MIN(recorder_history.mask, RECORDER_DISK_RECORDS) / 2)
		return;
	for (size_t i = 0; i <= o->lists.count; i++) {
		const uint32_t node_id = listed_id(o, i);
		const char *name = observed_name(o, node_id);

		if (name != nullptr)
			record_text(&recorder_history, SITE_NODE_NAME, shell_now_ns(), node_id,
			    (const uint64_t [CS_RECORD_VALUES]) {}, name, strlen(name));
	}
	h->named = recorder_history.next;
}

void
history_reloaded(struct observer *o)
{
	struct history *h = &o->history;
	uint64_t hash = 0;

	for (size_t i = 0; i <= o->lists.count; i++) {
		const char *name = observed_name(o, listed_id(o, i));

		hash = hash * 31 + (name == nullptr ? 0 : totem_cluster_hash(name));
	}
	h->named = hash == h->names_hash ? h->named : 0;
	h->names_hash = hash;
}

/* --- silent members --- */

/* The token vouches for all members that it does not bypass. */
static uint64_t
alive_update(const struct history *h, struct heard *heard)
{
	if (h->flows && heard->member && heard->node_id != h->bypassed)
		heard->alive_ns = MAX(heard->alive_ns, h->token_ns);
	heard->alive_ns = MAX(heard->alive_ns, heard->at_ns);
	return heard->alive_ns;
}

/* Notes a silence that has reached half of the tolerance, or else when it will. */
static void
quiet_find(struct history *h, struct heard *heard, uint64_t now_ns)
{
	const uint64_t alive_ns = alive_update(h, heard);
	const uint64_t since_ns = h->flows ? h->awake_ns : MAX(h->awake_ns, h->token_ns);
	const uint64_t due_ns = MAX(alive_ns, since_ns) + h->quiet_ns;

	if (h->quiet_ns == 0 || !heard->member || heard->quiet_after_ns == alive_ns)
		return;
	h->quiet_look_ns = MIN(h->quiet_look_ns, due_ns);
	if (now_ns >= due_ns) {
		heard->quiet_ns = now_ns - alive_ns;
		heard->quiet_after_ns = alive_ns;
	}
}

static void
quiet_tell(struct observer *o, struct heard *heard, uint64_t now_ns)
{
	struct history *h = &o->history;

	if (is_news(&heard->quiets, h->quiet_ns, now_ns))
		note(SITE_QUIET, heard->node_id, heard->quiet_ns, h->silence_ns);
	if (is_news(&h->quiets, h->quiet_ns, now_ns))
		observer_say(o, LOG_WARNING, "Node %" PRIu32 " has been unresponsive for "
		    "%" PRIu64 " ms, which is half of the failure timeout. It will be excluded if "
		    "that lasts for %" PRIu64 " ms in total.", heard->node_id,
		    heard->quiet_ns / MS_NS, totem_verdict_ns(&o->config.ring->timing) / MS_NS);
}

static void
quiet_look(struct observer *o, uint64_t now_ns)
{
	struct history *h = &o->history;

	h->quiet_look_ns = now_ns + h->quiet_ns;
	for (struct heard *heard = h->heard; heard < h->heard + HEARD_MAX; heard++) {
		if (!heard->member)
			continue;
		quiet_find(h, heard, now_ns);
		/* A node that did not listen accuses nobody. */
		if (heard->quiet_ns != 0 && h->awake_ns == now_ns)
			heard->quiet_after_ns = 0;
		else if (heard->quiet_ns != 0)
			quiet_tell(o, heard, now_ns);
		heard->quiet_ns = 0;
	}
}

/* A node that loses its power cannot record when it fell silent, so the others do. */
static void
departure_note(const struct history *h, struct heard *heard,
    const struct totem_configuration *config)
{
	const uint64_t alive_ns = alive_update(h, heard), now_ns = shell_now_ns();

	if (configuration_has(config, heard->node_id))
		return;
	note(SITE_LAST_HEARD, heard->node_id, now_ns - MIN(alive_ns, now_ns), heard->incarnation);
	heard->missed = now_ns >= alive_ns + h->quiet_ns;
}

void
history_return(struct heard *heard, uint64_t now_ns)
{
	heard->missed = false;
	heard->outage_ns = now_ns;
	note(SITE_HEARD_AGAIN, heard->node_id, now_ns - MIN(heard->alive_ns, now_ns), 0);
}

/* --- stops of delivery --- */

void
history_silence(struct history *h, struct heard *heard, uint64_t now_ns)
{
	const uint64_t since_ns = heard->at_ns > h->token_ns ? heard->at_ns : h->token_ns;
	const uint64_t out_ns = heard->at_ns > h->bypass_ns ? heard->at_ns : h->bypass_ns;
	const uint64_t missed_ns = heard->node_id == h->bypassed ? out_ns : since_ns;

	if (now_ns > missed_ns + PAUSE_NS)
		heard->outage_ns = now_ns;
	quiet_find(h, heard, now_ns);
	if (heard->node_id == h->bypassed && now_ns > out_ns + h->bypass_silent_ns)
		h->bypass_silent_ns = now_ns - out_ns;
	if (heard->silent_after_ns != h->flow_ns)
		heard->silent_ns = 0;
	heard->silent_after_ns = h->flow_ns;
	if (now_ns > since_ns + heard->silent_ns)
		heard->silent_ns = now_ns - since_ns;
}

void
history_silences(struct history *h, uint64_t now_ns)
{
	for (size_t i = 0; i < HEARD_MAX; i++)
		if (h->heard[i].was_member)
			history_silence(h, &h->heard[i], now_ns);
}

/* All members probe each other while the token is overdue.  So the frames of a member that was not
 * heard for most of that time did not reach this node. */
void
history_stall(struct history *h, uint64_t now_ns)
{
	const uint64_t stall_ns = h->flow_ns == 0 ? 0 : now_ns - h->flow_ns;
	uint64_t least_ns = stall_ns / 5 * 3;

	if (!h->flows)
		history_bypass(h, 0, now_ns);
	else if (!is_news(&h->stalls, stall_ns, now_ns))
		return;
	least_ns = least_ns < h->probed_ns ? h->probed_ns : least_ns;
	least_ns = least_ns > h->silence_ns / 5 * 3 ? h->silence_ns / 5 * 3 : least_ns;
	history_silences(h, now_ns);
	for (size_t i = 0; i < HEARD_MAX; i++) {
		struct heard *heard = &h->heard[i];

		if (heard->was_member && heard->silent_ns >= least_ns)
			note(SITE_SILENT, heard->node_id, heard->silent_ns, 0);
		heard->was_member = heard->member;
	}
	note(SITE_STALLED, 0, stall_ns, 0);
}

/* A bypass is recorded if a stop of its length would be. */
void
history_bypass(struct history *h, uint32_t node_id, uint64_t now_ns)
{
	struct heard *heard = h->bypassed == 0 ? nullptr : heard_of(h, h->bypassed);

	if (heard != nullptr && now_ns > h->bypass_ns + h->stall_ns
	    && (!h->flows || is_news(&h->bypasses, now_ns - h->bypass_ns, now_ns))) {
		history_silence(h, heard, now_ns);
		note(SITE_BYPASSED, h->bypassed, now_ns - h->bypass_ns, h->bypass_silent_ns);
	}
	/* The tokens until now have come through that node. */
	if (node_id != 0 && heard_of(h, node_id) != nullptr)
		(void) alive_update(h, heard_of(h, node_id));
	h->bypassed = node_id;
	h->bypass_ns = now_ns < h->token_ns + h->stall_ns ? h->token_ns : now_ns;
	h->bypass_silent_ns = 0;
}

/* While this node is bypassed, the answers to its requests stand for the token. */
static void
served_look(struct observer *o)
{
	struct history *h = &o->history;
	const uint64_t served_ns = totem_bypass(o->totem).served_ns;

	h->returned_requests = totem_stats(o->totem)->data_requests;
	h->returned = totem_stats(o->totem)->token_rx + RETURN_TOKENS;
	if (served_ns > h->token_ns)
		history_token(h, served_ns, /* complete= */ served_ns > h->flow_ns);
}

void
history_state(struct history *h, uint64_t now_ns)
{
	if (h->flows && h->member_count == 1)	/* it waits for no token */
		h->flow_ns = now_ns;
	for (size_t i = 0; h->flows && i < HEARD_MAX; i++)
		(void) alive_update(h, &h->heard[i]);
	h->flows = false;
}

/* After a power failure, this shows whether the other nodes were down too.  An incarnation is the
 * system time at which its daemon started. */
static void
uptime_note(const struct totem_member *member)
{
	const uint64_t wall_ns = clock_read_ns(CLOCK_REALTIME);

	note(SITE_UPTIME, member->node_id, wall_ns - MIN(member->incarnation, wall_ns), 0);
}

void
history_configuration(struct observer *o, const struct totem_configuration *config)
{
	struct history *h = &o->history;

	for (size_t i = 0; i < HEARD_MAX; i++) {
		if (h->heard[i].member)
			departure_note(h, &h->heard[i], config);
		h->heard[i].member = false;
	}
	for (size_t i = 0; i < config->member_count; i++) {
		const uint32_t node_id = config->members[i].node_id;
		struct heard *heard = &h->heard[node_id % HEARD_MAX];

		if (node_id == o->config.ring->node_id || heard->member)
			continue;
		if (heard->node_id != node_id)
			*heard = (struct heard) { .node_id = node_id };
		h->named = heard->at_ns == 0 && h->member_count > 0 ? 0 : h->named;
		heard->at_ns = heard->at_ns == 0 ? shell_now_ns() : heard->at_ns;
		heard->member = true;
		if (heard->incarnation != config->members[i].incarnation)
			uptime_note(&config->members[i]);
		heard->incarnation = config->members[i].incarnation;
		heard->strange = heard->apart = false;
	}
	h->member_count = config->member_count;
	names_record(o);
}

/* --- faults that the ring survives --- */

void
history_path(struct observer *o, const struct totem_output *output)
{
	struct heard *heard = heard_of(&o->history, output->node);

	if (heard != nullptr && output->notice == TOTEM_NOTICE_PATH_DOWN)
		heard->down |= (uint8_t) (1u << output->link);
}

/* A link is used again only a while after its repair. */
static void
answers_look(struct observer *o, struct heard *heard)
{
	for (uint32_t link = 0; heard->down >> link != 0; link++) {
		const struct totem_path path = totem_path(o->totem, heard->node_id, link);
		const uint8_t bit = (uint8_t) (1u << link);

		if (path.state != TOTEM_PATH_DOWN) {
			heard->down &= (uint8_t) ~bit;
			heard->answers &= (uint8_t) ~bit;
		} else if (path.answers != ((heard->answers & bit) != 0)) {
			heard->answers ^= bit;
			note(path.answers ? SITE_PATH_ANSWERS : SITE_PATH_DOWN, heard->node_id,
			    link, 0);
		}
	}
}

/* The token needs only the paths between neighbours, so a ring can outlast a cut of the others. */
static void
unheard_look(struct observer *o, struct heard *heard, uint64_t now_ns)
{
	const struct history *h = &o->history;
	const uint64_t since_ns = heard->at_ns > h->calm_ns ? heard->at_ns : h->calm_ns;
	const bool unheard = heard->member && now_ns > since_ns + (h->member_count + 2) * ROUND_NS;

	if (unheard && heard->unheard_ns == 0) {
		heard->unheard_ns = now_ns;
		note(SITE_UNHEARD, heard->node_id, now_ns - since_ns, 0);
	} else if (heard->unheard_ns != 0 && (heard->at_ns > heard->unheard_ns || !heard->member)) {
		heard->unheard_ns = 0;
		note(SITE_HEARD, heard->node_id, 0, 0);
	}
}

/* A former member that runs sends beacons, so this shows in which directions a cut lasts. */
static void
apart_look(const struct observer *o, struct heard *heard, uint64_t now_ns)
{
	if (heard->member || heard->apart || heard->at_ns == 0
	    || now_ns < heard->at_ns + APART_BEACONS * o->config.ring->timing.merge_ns)
		return;
	heard->apart = true;
	note(SITE_APART, heard->node_id, now_ns - heard->at_ns, 0);
}

static void
loss_look(struct history *h, const struct totem_stats *stats, uint64_t now_ns)
{
	const uint64_t requests = stats->data_requests - h->requests;

	if (requests >= LOSS_FRAMES && requests * 100 >= stats->data_rx - h->frames) {
		if (h->loss_ns == 0)
			note(SITE_LOSING, 0, requests, stats->data_rx - h->frames);
		h->loss_ns = now_ns;
	} else if (h->loss_ns != 0 && requests > 0
	    && requests * 200 >= stats->data_rx - h->frames) {
		h->loss_ns = now_ns;
	} else if (h->loss_ns != 0 && now_ns > h->loss_ns + LOSS_END_NS) {
		note(SITE_LOSING_ENDED, 0, now_ns - h->loss_ns, 0);
		h->loss_ns = 0;
	}
	h->requests = stats->data_requests;
	h->frames = stats->data_rx;
}

static void
look(struct observer *o, uint64_t now_ns)
{
	struct history *h = &o->history;
	const struct totem_stats *stats = totem_stats(o->totem);
	const uint64_t heartbeat_ns = o->config.ring->timing.heartbeat_ns;

	h->look_ns = now_ns + LOOK_NS;
	h->silence_ns = o->config.ring->timing.silence_ns;
	h->quiet_ns = MAX(h->silence_ns / 2, heartbeat_ns / 2 * 3);
	h->probed_ns = 2 * heartbeat_ns + ASK_NS * h->member_count;
	h->stall_ns = PAUSE_NS + heartbeat_ns / 2
	    + 2 * (stats->rotation_ns < h->silence_ns / 4 ? stats->rotation_ns : h->silence_ns / 4);
	if (!h->flows || now_ns > h->token_ns + h->stall_ns
	    || (h->bypassed != 0 && h->bypassed != o->config.ring->node_id))
		h->calm_ns = now_ns;
	for (size_t i = 0; i < HEARD_MAX; i++) {
		if (h->heard[i].node_id == 0)
			continue;
		answers_look(o, &h->heard[i]);
		unheard_look(o, &h->heard[i], now_ns);
		apart_look(o, &h->heard[i], now_ns);
	}
	loss_look(h, stats, now_ns);
	names_record(o);
}

/* The frames that a bypassed node lacks were never sent to it.  So a bypass neither begins a loss
 * nor ends one. */
static void
return_look(struct history *h, const struct totem_stats *stats, uint64_t now_ns)
{
	h->requests += stats->data_requests - h->returned_requests;
	h->returned_requests = stats->data_requests;
	h->loss_ns = h->loss_ns == 0 ? 0 : now_ns;
	if (stats->token_rx >= h->returned)
		h->returned = 0;
}

uint64_t
history_turn(struct observer *o, uint64_t now_ns, uint64_t due_ns, bool active)
{
	struct history *h = &o->history;
	const uint64_t late_ns = h->due_ns != 0 && now_ns > h->due_ns ? now_ns - h->due_ns : 0;

	if (late_ns > h->quiet_ns / 4)
		h->awake_ns = now_ns;
	if (late_ns > PAUSE_NS) {
		if (is_news(&h->pauses, late_ns, now_ns))
			note(SITE_PAUSED, 0, late_ns, now_ns - h->ran_ns);
		h->calm_ns = now_ns;
	}
	if (h->bypassed == o->config.ring->node_id)
		served_look(o);
	if (h->returned != 0)
		return_look(h, totem_stats(o->totem), now_ns);
	if (now_ns >= h->look_ns)
		look(o, now_ns);
	if (now_ns >= h->quiet_look_ns)
		quiet_look(o, now_ns);
	if (active && !h->flows && totem_state(o->totem) == TOTEM_OPERATIONAL) {
		history_stall(h, now_ns);
		h->flows = true;
		h->flow_ns = now_ns;
	}
	h->ran_ns = now_ns;
	h->due_ns = due_ns > now_ns ? due_ns : now_ns;
	return late_ns > PAUSE_NS ? late_ns : 0;
}

/* --- other keys --- */

bool
history_stranger_due(struct observer *o, uint64_t now_ns)
{
	struct history *h = &o->history;

	if (now_ns < h->stranger_ns + STRANGER_NS)
		return false;
	h->stranger_ns = now_ns;
	return true;
}

/* Anybody can send such a frame, so it says nothing about a node that is being heard. */
void
history_stranger(struct observer *o, uint32_t node_id, enum crypto_verdict why)
{
	struct history *h = &o->history;
	struct heard *heard = &h->heard[node_id % HEARD_MAX];

	if (heard->node_id != node_id && !heard->member && !heard->strange)
		*heard = (struct heard) { .node_id = node_id };
	if (heard->node_id != node_id || heard->strange
	    || (heard->member && h->stranger_ns < heard->at_ns + h->probed_ns))
		return;
	heard->strange = true;
	note(SITE_STRANGER, node_id, why == CRYPTO_CLEAR ? 2 : why == CRYPTO_OTHER_CIPHER, 0);
}
