/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Patience: for a while all members tolerate the long silence instead of the usual one.
 *
 *	OFF --WISH--> ON --all members say DONE--> FADING --the long silence later--> OFF
 *
 * A WISH names a remaining time, and the latest end counts.  It comes from a request, and in each
 * synchronisation from the members that are patient.  Each WISH begins a round, in which the
 * members answer that they hold long leases, and later that their time is OVER.
 * A paused member cannot answer, so its pause is never cut short.  A member that cannot send still
 * gets its own answer, so they also say DONE when they have those of all.  Only the leases decide
 * about quorum, so members that differ in their patience cost time but no safety.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <time.h>

#include "exec/base/assert.h"
#include "exec/engines/cfg/cfg_engine.h"

#define CONFIRM_NS	(5 * SEC_NS)	/* for the answers to a request */
#define LOOK_NS		(10 * MS_NS)	/* The arrival of a lease calls no hook. */
#define SPARE_NS	SEC_NS		/* by which a promise outlasts the silence */

enum { WISH_ASKED = 1, WISH_CANCELS = 2 };	/* by a program; it ends the earlier wishes */
enum { SAYS_HOLDS = 1, SAYS_OVER = 2, SAYS_SBD = 4, SAYS_DONE = 8 };

static uint64_t
now_of(const struct cfg *cfg)
{
	return cfg->ops->now_ns(cfg->host);
}

/* 0: there is no such key. */
static uint32_t
key_ms(const struct cfg *cfg, const char *key)
{
	struct cs_value value;
	uint32_t ms = 0;

	if (cfg->ops->store(cfg->host)->get(cfg->host, key, &value) == 0
	    && value.type == CS_VALUE_UINT32)
		memcpy(&ms, value.data, sizeof ms);
	return ms;
}

static uint64_t
left_ms(const struct cfg *cfg)
{
	const uint64_t now_ns = now_of(cfg), until_ns = cfg->patience.until_ns;

	return until_ns > now_ns ? (until_ns - now_ns + MS_NS - 1) / MS_NS : 0;
}

static void
level_set(struct cfg *cfg, enum cs_patience level)
{
	const uint64_t until_s = level != CS_PATIENCE_ON ? 0
	    : (uint64_t) time(nullptr) + left_ms(cfg) / 1000;
	const struct cs_value value = { CS_VALUE_UINT64, &until_s, sizeof until_s };
	const uint8_t byte = (uint8_t) level;

	if (level != cfg->patience.level)
		(void) cfg->ops->command(cfg->host, CS_COMMAND_PATIENCE, &byte, sizeof byte);
	cfg->patience.level = level;
	(void) cfg->ops->store(cfg->host)->set(cfg->host, nullptr, CS_KEY_PATIENCE_UNTIL, &value);
}

static void
caller_answer(struct cfg *cfg, cs_error_t error, const char *why)
{
	struct cfg_wire_patience reply = { .error = error };

	(void) snprintf(reply.why, sizeof reply.why, "%s", why);
	if (cfg->patience.caller != nullptr)
		cfg->ops->reply(cfg->host, cfg->patience.caller->conn, &reply, sizeof reply);
	cfg->patience.caller = nullptr;
}

static void
fade(struct cfg *cfg)
{
	cfg->patience.fades_ns = now_of(cfg) + key_ms(cfg, CS_KEY_PATIENCE_LONG) * MS_NS + SPARE_NS;
	level_set(cfg, CS_PATIENCE_FADING);
}

static void
patience_end(struct cfg *cfg)
{
	if (cfg->patience.level != CS_PATIENCE_ON)
		return;
	fade(cfg);
	cfg->ops->record(cfg->host, "patience: ends", 0, 0);
	cfg->ops->log(cfg->host, LOG_NOTICE, "The extended timeout has ended, so the failure "
	    "timeout is %" PRIu32 " ms again.  During the next %" PRIu32 " ms a failover may still "
	    "take as long as the extended timeout.",
	    key_ms(cfg, CS_KEY_PATIENCE_USUAL), key_ms(cfg, CS_KEY_PATIENCE_LONG));
}

/* --- members that cannot be patient --- */

static bool
sbd_is_quicker(const struct cfg *cfg)
{
	const uint32_t watchdog_ms = key_ms(cfg, CS_KEY_PATIENCE_WATCHDOG);

	return watchdog_ms != 0 && watchdog_ms <= key_ms(cfg, CS_KEY_PATIENCE_LONG);
}

/* `ends`: all members do this, and end the patience that they have. */
static void
refuse(struct cfg *cfg, uint32_t node_id, bool lacks_engine, bool ends)
{
	struct text why = TEXT_NEW(CFG_WIRE_WHY_BYTES);

	if (lacks_engine)
		text_add(&why, CFG_NO_ENGINE, node_id);
	else
		text_add(&why, "node %" PRIu32 " runs sbd with an SBD_WATCHDOG_TIMEOUT that is not "
		    "above the extended timeout of %" PRIu32 " ms", node_id,
		    key_ms(cfg, CS_KEY_PATIENCE_LONG));
	caller_answer(cfg, CS_ERR_NOT_SUPPORTED, why.str);
	if (!ends)
		return;
	if (cfg->patience.level == CS_PATIENCE_ON && left_ms(cfg) > 0)
		cfg->ops->log(cfg->host, LOG_WARNING, "The extended timeout ends early, because "
		    "%s.", why.str);
	cfg->patience.until_ns = 0;
	cfg->patience.asked = 0;
	cfg->patience.wish_due = false;
}

/* --- rounds --- */

static void
wish_send(struct cfg *cfg)
{
	struct cfg_patience *p = &cfg->patience;
	uint8_t body[5];
	struct buf_writer out = buf_writer(body, sizeof body);

	buf_put_u32(&out, (uint32_t) ((p->asked & WISH_CANCELS) != 0 ? 0 : left_ms(cfg)));
	buf_put_u8(&out, p->asked);
	cfg_send(cfg, CFG_MESSAGE_WISH, body, sizeof body, "");
	p->wish_due = false;
}

static bool
holds_long_leases(const struct cfg *cfg)
{
	const uint64_t needed_ns = now_of(cfg) + key_ms(cfg, CS_KEY_PATIENCE_LONG) * MS_NS;

	for (size_t i = 0; i < cfg->member_count; i++)
		if (cfg->ops->lease_ns(cfg->host, cfg->member[i].node_id) < needed_ns)
			return false;
	return true;
}

static bool
all_say(const struct cfg *cfg, uint8_t says)
{
	for (size_t i = 0; i < cfg->member_count; i++)
		if ((cfg->patience.heard[i] & says) == 0)
			return false;
	return true;
}

static void
answer_send(struct cfg *cfg)
{
	struct cfg_patience *p = &cfg->patience;
	const uint8_t says = p->said | (all_say(cfg, SAYS_OVER) ? SAYS_DONE : left_ms(cfg) == 0
	    ? SAYS_OVER : sbd_is_quicker(cfg) ? SAYS_SBD : holds_long_leases(cfg) ? SAYS_HOLDS : 0);
	uint8_t body[5];
	struct buf_writer out = buf_writer(body, sizeof body);

	if (p->round == 0 || says == p->said)
		return;
	buf_put_u32(&out, p->round);
	buf_put_u8(&out, says);
	cfg_send(cfg, CFG_MESSAGE_ANSWER, body, sizeof body, "");
	p->said = says;
}

static void
leases_note(struct cfg *cfg)
{
	for (size_t i = 0; i < cfg->member_count; i++)
		cfg->patience.lease_ns[i] = cfg->ops->lease_ns(cfg->host, cfg->member[i].node_id);
}

/* A silent member keeps all others from confirming, so then it is named alone.  Its lease shows
 * that, because it has not been renewed lately. */
static void
caller_fail(struct cfg *cfg)
{
	const struct cfg_patience *p = &cfg->patience;
	struct text silent = TEXT_NEW(CFG_WIRE_WHY_BYTES), late = TEXT_NEW(CFG_WIRE_WHY_BYTES);

	for (size_t i = 0; i < cfg->member_count; i++) {
		const uint32_t node_id = cfg->member[i].node_id;
		const uint64_t lease_ns = cfg->ops->lease_ns(cfg->host, node_id);
		struct text *list = lease_ns != UINT64_MAX
		    && lease_ns < p->lease_ns[i] + CONFIRM_NS / 2 ? &silent : &late;

		if (p->asked != 0 || (p->heard[i] & p->awaited) == 0)
			text_add(list, "%s %" PRIu32, list->len > 0 ? "" : list == &silent
			    ? "these nodes do not answer:" : "these nodes have not confirmed it:",
			    node_id);
	}
	caller_answer(cfg, CS_ERR_TIMEOUT, silent.len > 0 ? silent.str : late.str);
}

static void
caller_look(struct cfg *cfg)
{
	const struct cfg_patience *p = &cfg->patience;
	const bool is_confirmed = p->asked == 0 && all_say(cfg, p->awaited);

	if (!is_confirmed) {
		if (now_of(cfg) >= p->caller_ns)
			caller_fail(cfg);
		return;
	}
	/* The nodes that would fence this one may be elsewhere, and have not heard the request. */
	if (cfg->ops->quorum(cfg->host)->quorate)
		caller_answer(cfg, CS_OK, "");
	else
		caller_answer(cfg, CS_ERR_TIMEOUT, "this node has no quorum, so the other nodes "
		    "may not have received the request");
}

static uint64_t
look_ns(const struct cfg *cfg)
{
	const struct cfg_patience *p = &cfg->patience;
	const uint64_t now_ns = now_of(cfg);

	if (p->caller != nullptr || (p->round != 0 && p->said == 0
	    && now_ns < p->round_ns + CONFIRM_NS))
		return LOOK_NS;
	if (p->level == CS_PATIENCE_FADING)
		return p->fades_ns > now_ns ? p->fades_ns - now_ns : LOOK_NS;
	return left_ms(cfg) > 0 ? left_ms(cfg) * MS_NS : CFG_NEVER;
}

void
cfg_patience_look(struct cfg *cfg)
{
	struct cfg_patience *p = &cfg->patience;

	if (cfg_ring_runs(cfg)
	    && (p->level == CS_PATIENCE_ON || p->asked != 0 || p->caller != nullptr)
	    && cfg_outsider(cfg) != 0) {
		refuse(cfg, cfg_outsider(cfg), /* lacks_engine= */ true, /* ends= */ true);
		patience_end(cfg);
		p->round = 0;
	} else if (cfg_ring_runs(cfg) && p->wish_due) {
		wish_send(cfg);
	} else if (cfg_ring_runs(cfg)) {
		answer_send(cfg);
	}
	if (p->level == CS_PATIENCE_FADING && now_of(cfg) >= p->fades_ns)
		level_set(cfg, CS_PATIENCE_OFF);
	if (p->caller != nullptr)
		caller_look(cfg);
	cs_assert(left_ms(cfg) <= CFG_WIRE_PATIENCE_MAX * UINT64_C(1000));
	cfg_timer_set(cfg, CFG_TIMER_PATIENCE, look_ns(cfg));
}

static void
until_raise(struct cfg *cfg, uint64_t ms)
{
	if (ms > left_ms(cfg))
		cfg->patience.until_ns = now_of(cfg) + ms * MS_NS;
}

void
cfg_wish_take(struct cfg *cfg, uint32_t from, struct buf_reader *in)
{
	struct cfg_patience *p = &cfg->patience;
	uint32_t ms = buf_get_u32(in);
	const uint8_t flags = buf_get_u8(in);
	const bool is_news = p->level != CS_PATIENCE_ON || (flags & WISH_ASKED) != 0;

	if (!buf_reader_ok(in) || ms > CFG_WIRE_PATIENCE_MAX * 1000)
		return;
	if (from == cfg->ops->node_id(cfg->host) && !p->wish_due && flags == p->asked)
		p->asked = 0;
	if ((flags & WISH_CANCELS) != 0 && !(p->wish_due && p->asked == WISH_ASKED))
		p->until_ns = 0;
	/* In a synchronisation, the times from before a request for 0 may come after it. */
	p->was_cancelled |= (flags & WISH_CANCELS) != 0;
	ms = p->was_cancelled && flags == 0 ? 0 : ms;
	until_raise(cfg, ms);
	p->round++;
	p->round_ns = now_of(cfg);
	p->said = 0;
	memset(p->heard, 0, sizeof p->heard);
	if (ms > 0 || p->level == CS_PATIENCE_ON)
		level_set(cfg, CS_PATIENCE_ON);
	else if (flags == 0)	/* A member that has missed the end may have long leases. */
		fade(cfg);
	if (ms > 0 && is_news) {
		cfg->ops->record(cfg->host, "patience: begins", from, left_ms(cfg));
		cfg->ops->log(cfg->host, LOG_NOTICE, "Node %" PRIu32 " has requested the extended "
		    "timeout.  During the next %" PRIu64 " s the failure timeout is %" PRIu32
		    " ms.", from,
		    (left_ms(cfg) + 500) / 1000, key_ms(cfg, CS_KEY_PATIENCE_LONG));
	}
	cfg_patience_look(cfg);
}

void
cfg_answer_take(struct cfg *cfg, uint32_t from, struct buf_reader *in)
{
	struct cfg_patience *p = &cfg->patience;
	const uint32_t round = buf_get_u32(in);
	const uint8_t says = buf_get_u8(in);

	if (!buf_reader_ok(in) || round != p->round || round == 0)
		return;
	for (size_t i = 0; i < cfg->member_count; i++)
		p->heard[i] |= cfg->member[i].node_id == from ? says : 0;
	if ((says & (SAYS_SBD | SAYS_OVER)) == SAYS_SBD)
		refuse(cfg, from, /* lacks_engine= */ false, /* ends= */ true);
	if (all_say(cfg, SAYS_DONE))
		patience_end(cfg);
	cfg_patience_look(cfg);
}

/* --- the ring and the clients --- */

void
cfg_patience_ring(struct cfg *cfg)
{
	struct cfg_patience *p = &cfg->patience;

	p->wish_due = p->level == CS_PATIENCE_ON || p->asked != 0 || p->caller != nullptr;
	p->round = 0;
	p->was_cancelled = false;
	memset(p->heard, 0, sizeof p->heard);
	memset(p->lease_ns, 0, sizeof p->lease_ns);
}

int
cfg_patience_sync(void *instance)
{
	struct cfg *cfg = instance;

	if (cfg->patience.wish_due)
		wish_send(cfg);
	return cfg_unsent_send(cfg) ? 0 : -EAGAIN;
}

/* The time counts from now, so the request outlasts its caller and a change of the ring. */
void
cfg_request_patience(struct cfg *cfg, struct cfg_client *client, const struct cs_request *request)
{
	struct cfg_patience *p = &cfg->patience;
	struct cfg_wire_flags seconds;

	memcpy(&seconds, request->data, sizeof seconds);
	if (seconds.flags > CFG_WIRE_PATIENCE_MAX || p->caller != nullptr
	    || cfg->member_count == 0) {
		cfg_reply(cfg, client->conn, seconds.flags > CFG_WIRE_PATIENCE_MAX
		    ? CS_ERR_INVALID_PARAM : CS_ERR_TRY_AGAIN);
		return;
	}
	cfg->ops->log(cfg->host, LOG_INFO, "Process %d (uid %u) requests the extended timeout for "
	    "%" PRIu32 " s.", (int) cfg->ops->conn_pid(client->conn),
	    (unsigned int) cfg->ops->conn_uid(client->conn), seconds.flags);
	p->caller = client;
	if (seconds.flags > 0 && sbd_is_quicker(cfg)) {
		refuse(cfg, cfg->ops->node_id(cfg->host), /* lacks_engine= */ false,
		    /* ends= */ false);
		return;
	}
	p->caller_ns = now_of(cfg) + CONFIRM_NS;
	p->awaited = seconds.flags == 0 ? SAYS_DONE : SAYS_HOLDS;
	p->asked = WISH_ASKED | (seconds.flags == 0 ? WISH_CANCELS : 0);
	p->wish_due = true;
	leases_note(cfg);
	until_raise(cfg, seconds.flags * UINT64_C(1000));
	cfg_patience_look(cfg);
}
