/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks flow control by the tokens that the hosts pass on (PROTOCOL.md section 5).  A ring that
 * sends too much, or that slows down without a reason, still delivers all messages, so no other
 * checker notices it.  Each token is compared with the one before it, and with the last token of
 * the same host:
 *
 *   rotation     All members together number at most the common window and the small share of each.
 *   fcc          It is at most the number of frames that were numbered in the last rotation.
 *   brake        It counts exactly the members that ask for it.  Then each member numbers at most
 *                two frames in a visit, and the representative four.  The token rests there.
 *   repetition   A token is repeated after 2 ms at the earliest, then after twice that, and so on,
 *                until the time between two heartbeats is reached.  A repeat has up to 4 copies.
 */
#include <inttypes.h>

#include "exec/totem/wire/wire.h"
#include "test/sim/ring/sim.h"

#define BRAKED_FRAMES	2u
#define BRAKED_REST_NS	(5 * MS_NS)	/* for every four members */
#define KEPT_FRAMES	24u	/* frames that the keeper may number while the token rests */
#define REPEAT_NS	(2 * MS_NS)
#define REPEAT_COPIES	4u
#define FRAME_TYPE_AT	5u

static void
flow_fail(struct sim *sim, const struct host *host, const char *what, uint64_t is,
    uint64_t promised)
{
	check_fail(&sim->check, V14_LIVENESS, "flow, %s: %s: %" PRIu64 ", promised is %" PRIu64,
	    check_proc(&sim->history, host->proc), what, is, promised);
	sim->check.failed_at_ns = sim->now_ns;
}

/* Returns how many frames all members together may number in a rotation, with the frame sizes of
 * this run. */
static uint32_t
flow_window(const struct sim *sim)
{
	uint32_t bytes = TOTEM_FRAME_BYTES_MAX, frames, window = TOTEM_WINDOW_MIN;

	if (sim->window_frames_max != 0)
		return sim->window_frames_max;
	for (uint32_t i = 0; i < sim->host_count; i++)
		if (sim->host[i].frame_bytes < bytes)
			bytes = sim->host[i].frame_bytes;
	if (bytes <= TOTEM_MTU_JUMBO)
		bytes = TOTEM_FRAME_BYTES_MIN;	/* until a larger size is confirmed */
	frames = TOTEM_POOL_BYTES / bytes < TOTEM_STORE_FRAMES_MAX ? TOTEM_POOL_BYTES / bytes :
	    TOTEM_STORE_FRAMES_MAX;
	while (window * 4 <= frames)
		window *= 2;
	/* The stores of larger clusters have more frames. */
	return window / 4 * (sim->node_count > 24 ? 2 : 1);
}

/* Returns the token that the holder before passed on.  Returns NULL if this is the first token, or
 * if that host has sent another one since. */
static const struct flow *
flow_before(const struct sim *sim, const struct wire_token *token)
{
	for (uint32_t i = 0; i < sim->host_count; i++) {
		const struct flow *flow = &sim->host[i].flow;

		if (ring_id_equal(&flow->ring, &token->ring)
		    && flow->token_seq == token->token_seq - 1)
			return flow;
	}
	return nullptr;
}

static void
flow_rotation(struct sim *sim, const struct host *host, const struct wire_token *token)
{
	const struct flow *last = &host->flow;
	uint32_t members = token->token_seq - last->token_seq, numbered = token->seq - last->seq;
	uint32_t all = flow_window(sim);
	uint32_t most = all + members * (all / (4 * members) + 1) + KEPT_FRAMES;

	CHECKED("flow: the window of a rotation");
	if (numbered > most)
		flow_fail(sim, host, "frames numbered in a rotation", numbered, most);
	if (token->fcc > numbered)
		flow_fail(sim, host, "frames of the last rotation, as the token counts them",
		    token->fcc, numbered);
}

static void
flow_braked(struct sim *sim, const struct host *host, const struct wire_token *token,
    const struct flow *before)
{
	const struct flow *last = &host->flow;
	size_t count;
	const struct totem_member *member = totem_members(host->totem, &count);
	bool rests = host->node_id == ((before->flags & WIRE_TOKEN_BYPASS) != 0
	    && totem_bypass(host->totem).node_id == token->ring.rep ? member[1].node_id
	    : token->ring.rep);
	uint32_t numbered = token->seq - before->seq;
	uint32_t most = rests ? 2 * BRAKED_FRAMES : BRAKED_FRAMES;
	uint32_t members = token->token_seq - last->token_seq;
	uint64_t span_ns = host_clock(sim, host) - last->clock_ns;
	uint64_t least_ns = BRAKED_REST_NS * ((members + 3) / 4);

	if (before->brake == 0)
		return;
	CHECKED("flow: a braked token");
	if (numbered > most)
		flow_fail(sim, host, "frames numbered at a visit of a braked token", numbered,
		    most);
	if (rests && token->brake > 0 && last->operational && span_ns < least_ns
	    && ring_id_equal(&last->ring, &token->ring))
		flow_fail(sim, host, "ns of a rotation of a braked token", span_ns, least_ns);
}

/* Checks the number of members that ask for the brake, if none of them has changed its request
 * since the last visit. */
static void
flow_asked(struct sim *sim, const struct host *host, const struct wire_token *token)
{
	uint64_t last_ns = host->flow.at_ns;
	bool nobody = true;

	if (sim->options.app != nullptr)
		return;		/* the daemons ask by themselves */
	for (uint32_t i = 0; i < sim->host_count; i++)
		nobody = nobody && !sim->host[i].brake && sim->host[i].brake_ns < last_ns;
	CHECKED("flow: the token counts the brakes");
	if (host->brake && host->brake_ns < last_ns && token->brake == 0)
		flow_fail(sim, host, "members that ask to slow down, as this one does", 0, 1);
	if (nobody && token->brake > 0)
		flow_fail(sim, host, "members that ask to slow down, but none does",
		    token->brake, 0);
}

static void
flow_repeated(struct sim *sim, struct host *host)
{
	struct flow *flow = &host->flow;
	uint64_t now_ns = host_clock(sim, host), span_ns = now_ns - flow->clock_ns;
	/* A node that learns its peers uses the default of a small ring. */
	uint64_t longest_ns = totem_timing_default(1).token_retransmit_ns;
	uint64_t least_ns = flow->repeat_ns;

	if (longest_ns > sim->timing.token_retransmit_ns)
		longest_ns = sim->timing.token_retransmit_ns;
	if (longest_ns > sim->timing.heartbeat_ns)
		longest_ns = sim->timing.heartbeat_ns;
	if (least_ns > longest_ns)
		least_ns = longest_ns;

	/* A sick member has its turn with several copies at once. */
	if (span_ns == 0 && totem_stats(host->totem)->terms > 1
	    && EXCUSED("flow: a sick member gets copies of the token"))
		return;
	if (span_ns == 0 && flow->repeat_ns > REPEAT_NS && ++flow->copies < REPEAT_COPIES)
		return;
	CHECKED("flow: the pause before a token is repeated");
	flow->copies = 0;
	/* A token with the mark HOLD is repeated when the holder before repeats it. */
	if ((flow->flags & WIRE_TOKEN_HOLD) == 0 && span_ns < least_ns)
		flow_fail(sim, host, "ns until a token is repeated", span_ns, least_ns);
	flow->repeat_ns *= 2;
	flow->clock_ns = now_ns;
}

static bool
is_test_copy(const uint8_t *data, size_t len)
{
	struct wire_header header;

	return wire_open(data, len, true, &header) == TOTEM_ACCEPTED
	    && (header.flags & WIRE_FLAG_TEST) != 0;
}

/* Counts how often the rules of large rings are used. */
static void
flow_large(struct sim *sim, struct host *host, const uint8_t *data, size_t len)
{
	const bool collected = host->flow.collecting == host->incarnation;
	struct wire_header header;

	if (wire_open(data, len, true, &header) != TOTEM_ACCEPTED)
		return;
	if (header.type == WIRE_BUNDLE) {
		sim->result.count[COUNT_CONVOYS] += (header.flags & WIRE_FLAG_FORWARD) != 0;
	} else if ((header.flags & WIRE_FLAG_COLLECTED) != 0) {
		host->flow.collecting = host->incarnation;
	} else if (collected && (header.type == WIRE_JOIN || header.type == WIRE_COMMIT_ASK)) {
		sim->result.count[header.type == WIRE_JOIN ? COUNT_WIDENED : COUNT_COLLECTED]++;
		host->flow.collecting = 0;
	}
}

void
flow_sent(struct sim *sim, struct host *host, const uint8_t *data, size_t len)
{
	struct flow *last = &host->flow;
	const struct flow *before;
	struct wire_token token;

	flow_large(sim, host, data, len);
	if (!host->watched || len < TOTEM_HEADER_BYTES || data[FRAME_TYPE_AT] != WIRE_TOKEN
	    || !wire_token_get(data + TOTEM_HEADER_BYTES, len - TOTEM_HEADER_BYTES, &token))
		return;
	if (ring_id_equal(&last->ring, &token.ring) && last->token_seq == token.token_seq) {
		/* No receiver uses a copy that tests a path, so it is no retransmission. */
		if (!is_test_copy(data, len))
			flow_repeated(sim, host);
		return;
	}
	before = flow_before(sim, &token);
	if (before != nullptr)
		flow_braked(sim, host, &token, before);
	if (ring_id_equal(&last->ring, &token.ring)) {
		flow_rotation(sim, host, &token);
		flow_asked(sim, host, &token);
	}
	*last = (struct flow) {
		.ring = token.ring, .token_seq = token.token_seq, .seq = token.seq,
		.brake = token.brake, .flags = token.flags, .at_ns = sim->now_ns,
		.clock_ns = host_clock(sim, host), .repeat_ns = REPEAT_NS,
		.operational = totem_state(host->totem) == TOTEM_OPERATIONAL,
	};
}
