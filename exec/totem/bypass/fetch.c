/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The bypassed member fetches the frames that it lacks from its predecessor.  The size of a
 * request follows the delay of the answers and not their loss, because a member that loses most
 * packets must still keep up.
 */
#include "exec/totem/internal.h"

#define BUDGET_FIRST	4u		/* datagrams for one request */
#define QUEUE_NS	(10 * MS_NS)	/* by which an answer may be later than the quickest */
#define PAUSE_MAX_NS	(20 * MS_NS)
#define NOTICE_NS	(10 * MS_NS)	/* for the host to notice a new lease */
#define BRAKED_NS	(5 * MS_NS)

static uint32_t
stamp_of(const struct totem *t)
{
	return (uint32_t) (t->now_ns / US_NS);
}

/* Requests become rare when nothing has happened since that time. */
static uint64_t
pause_ns(const struct totem *t, uint64_t since_ns)
{
	return paced_ns(t, ns_later(REPEAT_NS, ns_sooner(PAUSE_MAX_NS,
	    (t->now_ns - ns_later(since_ns, t->bypass.term_ns)) / 16)));
}

static void
missing_list(const struct store *store, struct wire_report *request)
{
	uint32_t seq = store->aru + 1;

	while (request->run_count < WIRE_RUNS_MAX) {
		struct wire_run *run = &request->run[request->run_count++];

		run->first = seq;
		if (seq_lt(store->high, seq)) {
			run->count = store->window - least(store->high - store->aru, store->window);
			return;
		}
		while (!store_has(store, seq))
			seq++;
		run->count = seq - run->first;
		while (store_has(store, seq))
			seq++;
	}
}

/* Programs that heard "no quorum" because the leases had ended must hear of its return before they
 * get what the others have written meanwhile. */
static bool
awaits_quorum(const struct totem *t, const struct ring *ring)
{
	for (size_t i = 0; i < ring->member_count && t->quorum == TOTEM_INQUORATE; i++) {
		const struct lease *lease = &t->peer[ring->slot[i]].lease;

		if (lease->until_ns != 0 && !lease->denied
		    && (lease->until_ns <= t->now_ns || t->now_ns < lease->revived_ns + NOTICE_NS))
			return true;
	}
	return false;
}

void
fetch_timer(struct totem *t)
{
	struct fetch *fetch = &t->bypass.fetch;
	struct wire_report request = report_of(t, WIRE_FETCH, stamp_of(t));

	if (t->ours->out != t->ours->my_index || t->bypass.vote.promised != 0)
		return;
	if (awaits_quorum(t, t->ours)) {
		t->timer[TIMER_FETCH] = t->now_ns + NOTICE_NS;
		return;
	}
	if (fetch->budget == 0 || t->order.brake)
		fetch->budget = BUDGET_FIRST;
	fetch->stamp = request.number;
	request.amount = fetch->budget;
	request.flags |= pack_ready(t) ? WIRE_REPORT_WANTS : 0;
	missing_list(&t->ours->store, &request);
	(void) report_send(t, &request, circuit_before(t->ours, t->ours->my_index));
	t->timer[TIMER_FETCH] = t->now_ns + pause_ns(t, fetch->heard_ns)
	    + 2 * (fetch->trip_ns != 0 ? fetch->trip_ns : t->stats.rotation_ns);
}

/* A long time counts only by steps, because this process may have been paused. */
static void
budget_adapt(struct fetch *fetch, uint64_t trip_ns, bool is_behind)
{
	fetch->trip_ns = ns_sooner(trip_ns, 2 * fetch->trip_ns + QUEUE_NS);
	if (fetch->least_ns == 0 || trip_ns < fetch->least_ns)
		fetch->least_ns = trip_ns;
	if (trip_ns > fetch->least_ns + QUEUE_NS)
		fetch->budget = most(fetch->budget / 2, 1);
	else if (is_behind)
		fetch->budget = least(2 * fetch->budget, FETCH_BUDGET_MAX);
}

/* This answer follows the frames.  It stands for the token, which does not come here. */
void
fetch_on_answer(struct totem *t, const struct wire_report *report)
{
	struct ring *ring = t->ours;
	struct fetch *fetch = &t->bypass.fetch;
	const bool is_behind = seq_lt(ring->store.aru, report->aru);

	if (ring->out != ring->my_index)
		return;
	if (store_fits(&ring->store, report->safe))
		ring->safe = seq_max(ring->safe, seq_min(report->safe, ring->line));
	deliver_release(t);
	t->timer[TIMER_TOKEN_LOSS] = t->now_ns + detector_token_wait_ns(t);
	budget_adapt(fetch, (stamp_of(t) - report->number) * US_NS + 1, is_behind);
	fetch->heard_ns = t->now_ns;
	if (fetch->aru != ring->store.aru)
		fetch->moved_ns = t->now_ns;
	fetch->vain_count = is_behind && fetch->aru == ring->store.aru ? fetch->vain_count + 1 : 0;
	fetch->aru = ring->store.aru;
	if (report->number == fetch->stamp)
		t->timer[TIMER_FETCH] = t->now_ns + (t->order.brake ? BRAKED_NS
		    : is_behind && fetch->moved_ns == t->now_ns ? 0
		    : pause_ns(t, fetch->moved_ns));
}
