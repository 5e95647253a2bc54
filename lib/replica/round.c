/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Rounds.  After each change of the members, one of them opens a round with a new term, and each
 * answers with what it has.  A replica promises each term once, and takes no commands of an earlier
 * one afterwards.  A round without a majority stays open.
 */
#include <stdlib.h>

#include "lib/replica/core.h"

#define ROUND_PATIENCE_NS	(20 * MS_NS)	/* for members that are paused, or strangers */

static void
round_end(struct round *round)
{
	while (round->hello_count > 0)
		free(round->hello[--round->hello_count]);
	round->open = round->hello_due = round->close_due = false;
	round->close_ns = NEVER;
}

void
round_forget(struct core *core, uint64_t now_ns)
{
	view_end(core, now_ns);
	round_end(&core->round);
	core->round.term = core->round.opener = 0;
}

static void
round_open(struct core *core, const struct wire_head *head, uint64_t now_ns)
{
	struct round *round = &core->round;

	round_forget(core, now_ns);
	round->term = head->term;
	round->opener = head->sender;
	round->open = true;
	round->joined = round->hello_due = head->term > core->promised;
	core->round_due = !round->joined;
	core->promised = most(core->promised, head->term);
}

static bool
hello_read(struct hello *hello, struct reader body)
{
	struct wire_hello *says = &hello->says;

	if (!wire_get(&body, says, sizeof *says) || says->count > REPLICA_COUNT_MAX
	    || says->length > INT64_MAX
	    || most(says->holder_ns, says->others_ns) > LEASE_MS_MAX * MS_NS)
		return false;
	hello->electorate.founding = (says->flags & HELLO_FOUNDING) != 0;
	for (int set = NEW; set <= OLD; set++) {
		struct voters *voters = &hello->electorate.set[set];
		struct wire_voter voter;

		if (most(says->size[set], says->voter_count[set]) > REPLICA_COUNT_MAX)
			return false;
		voters->size = (uint32_t) says->size[set];
		for (voters->count = 0; voters->count < says->voter_count[set]; voters->count++) {
			if (!wire_get(&body, &voter, sizeof voter))
				return false;
			voters->voter[voters->count] =
			    (struct voter) { .id = voter.id, .nodeid = voter.nodeid };
		}
	}
	return body.left == 0;
}

static bool
hello_take(struct core *core, uint64_t id, uint32_t nodeid, struct reader body)
{
	struct round *round = &core->round;
	struct hello *hello = malloc(sizeof *hello);

	if (hello == NULL) {
		core_stop(core, "There is no memory for the answer of another replica.");
		return true;
	}
	hello->id = id;
	hello->nodeid = nodeid;
	if (round->hello_count == REPLICA_COUNT_MAX || !hello_read(hello, body)) {
		free(hello);
		return false;
	}
	round->hello[round->hello_count++] = hello;
	return true;
}

/* False: the message is not valid. */
bool
round_deliver(struct core *core, const struct wire_head *head, uint32_t nodeid,
    struct reader body, uint64_t now_ns)
{
	struct round *round = &core->round;
	struct verdict verdict;

	if (head->type == WIRE_ROUND) {
		if (body.left > 0 || head->term > INT64_MAX)
			return false;
		if (head->term > round->term)
			round_open(core, head, now_ns);
		return true;
	}
	if (!round->open || head->term != round->term || head->opener != round->opener)
		return true;
	if (head->type == WIRE_HELLO && !hello_take(core, head->sender, nodeid, body))
		return false;
	round->close_ns = least(round->close_ns, now_ns + ROUND_PATIENCE_NS);
	if ((head->type == WIRE_CLOSE || round->hello_count >= core->member_count)
	    && election_decide(core, &verdict)) {
		view_begin(core, &verdict, now_ns);
		round_end(round);
	}
	return true;
}

uint64_t
round_tick(struct core *core, uint64_t now_ns)
{
	struct verdict verdict;

	if (now_ns < core->round.close_ns)
		return core->round.close_ns;
	core->round.close_due = election_decide(core, &verdict);
	if (!core->round.close_due)
		core->why_waiting = verdict.why_not;
	core->round.close_ns = NEVER;
	return NEVER;
}

static uint8_t *
hello_write(const struct core *core, uint8_t *at, uint64_t now_ns)
{
	const struct voters *set = core->electorate.set;
	const struct wire_hello says = {
		.origin = core->origin, .log_term = core->log_term, .length = core->log.end,
		.count = core->count,
		.flags = (core->restart ? HELLO_RESTART : 0u) | (core->whole ? HELLO_WHOLE : 0u)
		    | (core->each_node ? HELLO_EACH_NODE : 0u)
		    | (core->electorate.founding ? HELLO_FOUNDING : 0u),
		.holder = core->lease.holder,
		.holder_ns = most(core->lease.holder_ns, now_ns) - now_ns,
		.others_ns = most(core->lease.others_ns, now_ns) - now_ns,
		.size = { set[NEW].size, set[OLD].size },
		.voter_count = { set[NEW].count, set[OLD].count },
	};

	at = wire_put(at, &says, sizeof says);
	for (int k = NEW; k <= OLD; k++)
		for (uint32_t i = 0; i < set[k].count; i++) {
			const struct voter *voter = &set[k].voter[i];
			const struct wire_voter wire = { voter->id, voter->nodeid };

			at = wire_put(at, &wire, sizeof wire);
		}
	return at;
}

uint8_t *
round_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns)
{
	struct round *round = &core->round;

	if (core->round_due) {
		core->round_due = false;
		core->proposed = most(core->proposed, core->promised) + 1;
		head->type = WIRE_ROUND;
		head->term = core->proposed;
		return at;
	}
	if (round->hello_due) {
		round->hello_due = false;
		head->type = WIRE_HELLO;
		return hello_write(core, at, now_ns);
	}
	if (!round->close_due)
		return NULL;
	round->close_due = false;
	head->type = WIRE_CLOSE;
	return at;
}
