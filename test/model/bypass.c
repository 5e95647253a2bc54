/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A randomized model of the bypass of one member (exec/totem/BYPASS.md, rules B1 to B9).
 *
 *	bypass RUNS		the design; exits with 1 at the first violation
 *	bypass RUNS all	each variant in turn; exits with 1 if one of them passes
 *	bypass RUNS NAME	one variant of the table in bypass.h
 *
 * 100,000 runs take about 6 s, and are enough for `all`.
 *
 * A run has 3 to 5 members of one ring, and its seed decides everything.  Packets are lost,
 * delayed, reordered and doubled, each direction of a path fails by itself, members pause, and
 * timeouts come at any moment.  Two runs of three also have crashes and changes of the membership,
 * with any sets of members and with recoveries that are interrupted at any stage.  The third run
 * checks progress: one member stops, the others must deliver their messages, and then that member
 * must catch up without a change of the membership.
 *
 * A message is one frame.  An attempt at gather, commit and recovery is one step, and a node that
 * joins is left out, because it forms a group of its own.  The model has no time, leases, fragments
 * or limits of memory.
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "test/model/bypass.h"

static struct {
	int n;
	struct node node[NODES];
	struct packet packet[PACKETS];
	int packet_count;
	enum path path[NODES][NODES];
	uint64_t paused, is_safe, after[MESSAGES], owes[NODES];
	int history[2 * PLACES], history_count;
	int loss[KINDS], insert_percent;
	int relayed;			/* only in the variants with a relay */
	const char *violation;
} w;

static enum variant variant;
static uint64_t random_state;
static struct { long cuts, voided, rivals, swaps, mixed, interrupted, splits, stops; } seen;

static int
below(int limit)
{
	uint64_t z = random_state += UINT64_C(0x9e3779b97f4a7c15);

	z = (z ^ z >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
	z = (z ^ z >> 27) * UINT64_C(0x94d049bb133111eb);
	return (int) (((z ^ z >> 31) >> 32) * (uint64_t) limit >> 32);
}

static void
require(bool holds, const char *violation)
{
	if (!holds && w.violation == nullptr)
		w.violation = violation;
}

/* --- delivery, and the properties that are checked there --- */

static void
deliver(int i, int message, uint64_t transitional)
{
	struct node *a = &w.node[i];

	require(!HAS(a->delivered, message), "a message is delivered twice");
	require(message % EACH == 0 || HAS(a->delivered, message - 1), "FIFO order");
	require((w.after[message] & ~a->delivered) == 0, "causal order");
	if (transitional == 0) {
		if (a->count == w.history_count)
			w.history[w.history_count++] = message;
		require(w.history[a->count] == message, "prefix in the regular configuration");
		a->regular_count++;
	}
	FOR(k, w.n)
		if (HAS(w.is_safe, message) && (transitional == 0 || HAS(transitional, k)))
			w.owes[k] |= BIT(message);
	a->order[a->count++] = message;
	a->delivered |= BIT(message);
}

static int
aru_of(const struct node *a)
{
	int aru = 0;

	while (a->store[aru + 1] != NONE)
		aru++;
	return aru;
}

static void
advance(int i)
{
	struct node *a = &w.node[i];

	if (a->state != OPERATIONAL && (variant != LINE_MOVES || a->state != GATHER))	/* B9 */
		return;
	while (a->store[a->line + 1] != NONE && (!HAS(a->numbered, a->line + 1)
	    || a->line < a->acked || variant == OWN_AT_ONCE))			/* B1 */
		a->line++;
	while (a->state == OPERATIONAL && a->count < a->line
	    && (!HAS(w.is_safe, a->store[a->count + 1]) || a->count < a->safe))
		deliver(i, a->store[a->count + 1], 0);
}

/* --- the ring --- */

static struct packet
packet_of(int i, enum kind kind)
{
	const struct node *a = &w.node[i];

	return (struct packet) { .kind = kind, .from = i, .term = a->term, .last = a->last,
	    .aru = aru_of(a), .line = variant == ARU_NOT_LINE ? aru_of(a) : a->line,
	    .safe = a->safe };
}

static void
send(struct packet p, int to)
{
	p.to = to;
	if (to == p.from || w.path[p.from][to] == DROPS || below(100) < w.loss[p.kind])
		return;
	w.packet[w.packet_count < PACKETS ? w.packet_count++ : below(PACKETS)] = p;
}

static void
send_frame(int i, int seq, int to)
{
	if (w.node[i].store[seq] != NONE)
		send((struct packet) { .kind = DATA, .from = i, .term = w.node[i].term, .seq = seq,
		    .message = w.node[i].store[seq] }, to);
}

static void
number(int i, int message)
{
	struct node *a = &w.node[i];
	const int seq = ++a->token.seq;

	a->store[seq] = message;
	a->numbered |= BIT(seq);
	FOR(k, w.n)
		if (k != a->token.out)
			send_frame(i, seq, k);
}

static bool
awaits_relay(int i)
{
	return w.relayed != NONE && ORIGIN(w.relayed) == i && !HAS(w.node[i].delivered, w.relayed);
}

static void
relay(int i)
{
	const int out = w.node[i].token.out;

	if (out == NONE || w.relayed != NONE || w.node[out].state != OPERATIONAL
	    || w.node[out].term != w.node[i].term || w.node[out].next == w.node[out].submitted
	    || w.node[out].line < PLACES - __builtin_clzll(w.node[out].numbered | 1) + 1)
		return;
	w.relayed = out * EACH + w.node[out].next++;
	number(i, w.relayed);
}

/* `insert`: if the successor is bypassed, this node puts it back into the circuit. */
static void
visit(int i, int frames, bool insert)
{
	struct node *a = &w.node[i];
	struct token *t = &a->token;
	int mine, next = (i + 1) % w.n, all;

	if (!a->holds || a->state != OPERATIONAL || a->vote.stopped)
		return;
	if (variant >= RELAY_AGAIN && t->seq < PLACES && below(2) == 0)
		relay(i);
	while (frames-- > 0 && a->next < a->submitted && t->seq < PLACES && !awaits_relay(i)) {
		w.after[i * EACH + a->next] = a->delivered;
		number(i, i * EACH + a->next++);
	}
	advance(i);
	mine = variant == ARU_NOT_LINE ? aru_of(a) : a->line;			/* B7 */
	if (mine < t->aru || t->owner == i || t->owner == NONE) {
		t->aru = MIN(mine, t->seq);
		t->owner = t->aru == t->seq ? NONE : i;
	}
	if (t->out != NONE)
		t->trail = MAX(t->trail, a->line_of[t->out]);
	if (insert && t->out == next)
		t->out = NONE;
	all = t->out == NONE || variant == NO_TRAIL ? t->aru : MIN(t->aru, t->trail);
	a->safe = MAX(a->safe, MIN(mine, MIN(all, a->aru_last)));
	a->aru_last = all;
	a->token_number = ++t->number;
	a->holds = false;
	a->passed = packet_of(i, TOKEN);
	a->passed.token = *t;
	a->passed.to = next == t->out ? (next + 1) % w.n : next;
	send(a->passed, a->passed.to);
	advance(i);
}

/* --- the vote on a cut --- */

static void
token_make(int i)
{
	struct node *a = &w.node[i];

	a->holds = true;
	a->token = (struct token) { .seq = a->last.cut, .aru = a->safe, .owner = i,
	    .out = a->last.out, .trail = a->safe };
	a->token.number = -1;
}

static void
learn(int i, int term, struct decision d)					/* B5 */
{
	struct node *a = &w.node[i];

	for (int seq = d.cut + 1; seq <= PLACES; seq++) {
		if (HAS(a->numbered, seq) && ORIGIN(a->store[seq]) == i) {
			a->next -= variant != NO_REWIND;
			seen.voided++;
		}
		a->store[seq] = NONE;
	}
	a->numbered &= BIT(d.cut + 1) - 1;
	if (variant != KEEP_ACKED)
		a->acked = MIN(a->acked, d.cut);
	a->line = MIN(a->line, d.cut);
	a->term = a->term_of[i] = term;
	a->last = d;
	a->aru_last = a->safe;
	a->holds = false;
	a->token_number = -1;
	a->passed.kind = DATA;
	memset(a->line_of, 0, sizeof a->line_of);
	memset(&a->vote, 0, sizeof a->vote);
	if (d.starter == i && variant != ANY_STARTER)				/* B4 */
		token_make(i);
}

static void
decide(int i)
{
	struct node *a = &w.node[i];

	seen.cuts++;
	seen.swaps += a->token.out != NONE && a->vote.proposal.out != NONE
	    && a->token.out != a->vote.proposal.out;
	learn(i, a->term + 1, a->vote.proposal);
	if (variant == ANY_STARTER && a->last.out != i)
		token_make(i);
}

static struct packet
stopped_of(int i, int ballot)
{
	struct node *a = &w.node[i];
	struct packet p = packet_of(i, STOPPED);

	a->vote.stopped = true;							/* B2 */
	a->vote.promised = p.ballot = ballot;
	p.accepted = a->vote.accepted;
	p.value = a->vote.value;
	for (int seq = 1; seq <= PLACES; seq++)
		p.have |= a->store[seq] != NONE ? BIT(seq) : 0;
	return p;
}

static void
on_stopped(struct vote *v, const struct packet *p)
{
	if (p->ballot != v->ballot || v->proposed)
		return;
	v->answers |= BIT(p->from);
	v->have |= p->have;
	v->highest_aru = MAX(v->highest_aru, p->aru);
	if (p->accepted > v->best && variant != FORGET_ACCEPTED) {		/* B4 */
		v->best = p->accepted;
		v->proposal = p->value;
	}
}

static void
timeout(int i)
{
	struct node *a = &w.node[i];
	struct vote *v = &a->vote;
	struct packet p = packet_of(i, STOP), own;

	if (a->state != OPERATIONAL)
		return;
	FOR(k, w.n)
		if (a->term_of[k] < a->term && !v->stopped && variant != ANY_TIME)	/* B6 */
			return;
	p.ballot = v->ballot = (v->promised / NODES + 1) * NODES + i;
	v->answers = v->have = 0;
	v->best = v->highest_aru = 0;
	v->proposed = false;
	own = stopped_of(i, v->ballot);
	on_stopped(v, &own);
	FOR(k, w.n)
		send(p, k);
}

static void
propose(int i)
{
	struct node *a = &w.node[i];
	struct vote *v = &a->vote;
	struct packet p = packet_of(i, CUT);

	if (a->state != OPERATIONAL || v->ballot == 0 || v->ballot != v->promised || v->proposed
	    || COUNT(v->answers) < (variant == MAJORITY ? w.n / 2 + 1 : w.n - 1))	/* B3 */
		return;
	seen.rivals += v->best != 0;
	if (v->best == 0) {
		v->proposal = (struct decision) { .starter = i, .out = NONE, .cut = variant
		    == HIGHEST_ARU ? v->highest_aru : __builtin_ctzll(~(v->have >> 1)) };
		FOR(k, w.n)
			if (!HAS(v->answers, k))
				v->proposal.out = k;
	}
	v->proposed = true;
	v->answers = BIT(i);
	p.ballot = v->accepted = v->ballot;
	p.value = v->value = v->proposal;
	if (variant == NO_ACCEPT)
		decide(i);
	else
		FOR(k, w.n)
			send(p, k);
}

static bool
may_learn(const struct node *a)							/* B8 */
{
	return variant == LEARN_LATE ? a->obliged == 0 : !a->has_recovered;
}

static void
receive(const struct packet *p)
{
	const int i = p->to;
	struct node *a = &w.node[i];
	struct vote *v = &a->vote;
	struct packet answer;

	if (a->state > GATHER)
		return;
	if (p->kind != DATA && p->term > a->term && may_learn(a))
		learn(i, p->term, p->last);
	a->term_of[p->from] = MAX(a->term_of[p->from], p->term);
	if (p->term != a->term && !(p->kind == DATA && variant == OLD_FRAMES))	/* B5 */
		return;
	if (p->kind == DATA && a->store[p->seq] == NONE && (!v->stopped || variant == NO_FREEZE))
		a->store[p->seq] = p->message;
	if (a->state != OPERATIONAL)
		return;
	if (p->kind == TOKEN || p->kind == STATUS)
		a->acked = MAX(a->acked, p->aru);
	advance(i);
	if (p->kind == STATUS) {
		a->line_of[p->from] = MAX(a->line_of[p->from], p->line);
		a->safe = MAX(a->safe, MIN(p->safe, a->line));
	} else if (p->kind == TOKEN && !v->stopped && p->token.number > a->token_number) {
		a->token = p->token;
		a->token_number = p->token.number;
		a->holds = true;
	} else if (p->kind == STOP && p->ballot >= v->promised) {
		send(stopped_of(i, p->ballot), p->from);
	} else if (p->kind == STOPPED) {
		on_stopped(v, p);
	} else if (p->kind == CUT && p->ballot >= v->promised) {
		v->stopped = true;
		answer = packet_of(i, CUT_ACK);
		answer.ballot = v->promised = v->accepted = p->ballot;
		v->value = p->value;
		send(answer, p->from);
	} else if (p->kind == CUT_ACK && v->proposed && p->ballot == v->ballot) {
		v->answers |= BIT(p->from);
		if (COUNT(v->answers) >= (variant == MAJORITY ? w.n / 2 + 1 : 2))
			decide(i);
	}
	advance(i);
}

/* --- a change of the membership --- */

static void
install(int i, uint64_t group, int line, int safe)				/* B9 */
{
	struct node *a = &w.node[i];
	int seq = a->count + 1;

	for (; seq <= (variant == REGULAR_TO_GAP ? aru_of(a) : line) && a->store[seq] != NONE
	    && (!HAS(w.is_safe, a->store[seq]) || seq <= safe); seq++)
		deliver(i, a->store[seq], 0);
	for (; seq <= PLACES; seq++)
		if (a->store[seq] != NONE && (HAS(a->obliged, ORIGIN(a->store[seq]))
		    || (variant == ALL_BEHIND_LINE ? aru_of(a) : line) >= seq))
			deliver(i, a->store[seq], group);
	if (variant == RELAY_LAST && w.relayed != NONE && HAS(a->obliged, ORIGIN(w.relayed))
	    && !HAS(a->delivered, w.relayed))
		deliver(i, w.relayed, group);
	if (awaits_relay(i))
		a->next--;
	a->state = INSTALLED;
}

/* Stage 0: some frames are exchanged.  1: all are, and some members pass RECOVERED on.  2: all do,
 * and some install the ring.  3: all install it. */
static void
recover(uint64_t group, int stage)
{
	int all[PLACES + 1], line = 0, safe = 0, first = NONE;
	uint64_t obliged = group;

	FOR(seq, PLACES + 1)
		all[seq] = NONE;
	FOR(i, w.n) {
		if (!HAS(group, i))
			continue;
		FOR(seq, PLACES + 1)
			all[seq] = MAX(all[seq], w.node[i].store[seq]);
		line = MAX(line, w.node[i].line);
		safe = MAX(safe, w.node[i].safe);
		obliged |= w.node[i].obliged;
	}
	FOR(i, w.n) {
		struct node *a = &w.node[i];

		if (!HAS(group, i))
			continue;
		a->has_recovered = true;
		FOR(seq, PLACES + 1)
			if (a->store[seq] == NONE && (stage > 0 || below(2) == 0))
				a->store[seq] = all[seq];
		if (stage == 0 || (stage == 1 && below(2) == 0))
			continue;
		a->obliged = obliged;
		if (variant != OWN_LINE)
			a->line = line;
		if (stage == 1 || (stage == 2 && below(2) == 0))
			continue;
		install(i, group, line, safe);
		first = first == NONE ? i : first;
		require(a->count == w.node[first].count && a->regular_count
		    == w.node[first].regular_count && memcmp(a->order, w.node[first].order,
		    (size_t) a->count * sizeof a->order[0]) == 0,
		    "members that move together differ");
	}
}

static void
attempt(uint64_t set, int stage)
{
	int newest = NONE, groups = 0;

	FOR(i, w.n) {
		if (w.node[i].state > GATHER)
			set &= ~BIT(i);
		if (!HAS(set, i))
			continue;
		w.node[i].state = GATHER;
		advance(i);
		if (newest == NONE || w.node[i].term > w.node[newest].term)
			newest = i;
	}
	FOR(i, w.n)
		if (HAS(set, i) && w.node[i].term < w.node[newest].term && may_learn(&w.node[i])
		    && variant != MIXED_GROUP) {
			learn(i, w.node[newest].term, w.node[newest].last);
			seen.mixed++;
		}
	seen.interrupted += stage < 3 && COUNT(set) > 1;
	for (; set != 0; groups++) {
		uint64_t group = 0;

		FOR(i, w.n)
			if (HAS(set, i) && (variant == MIXED_GROUP
			    || w.node[i].term == w.node[__builtin_ctzll(set)].term))	/* B8 */
				group |= BIT(i);
		recover(group, stage);
		set &= ~group;
	}
	seen.splits += groups > 1;
}

static void
check_end(void)
{
	uint64_t before[MESSAGES] = {}, anywhere = 0;

	FOR(i, w.n) {
		anywhere |= w.node[i].delivered;
		for (int k = 1; k < w.node[i].count; k++)
			before[w.node[i].order[k]] |= BIT(w.node[i].order[k - 1]);
	}
	FOR(k, MESSAGES)
		FOR(m, MESSAGES)
			before[m] |= HAS(before[m], k) ? before[k] : 0;
	FOR(m, MESSAGES)
		require(!HAS(before[m], m), "the orders of the members form a cycle");
	FOR(i, w.n) {
		const struct node *a = &w.node[i];

		if (a->state == CRASHED)
			continue;
		require((w.owes[i] & ~a->delivered) == 0, "a SAFE message misses a member");
		FOR(k, EACH)
			if (k < a->next)
				require(HAS(a->delivered, i * EACH + k), "self-delivery");
			else
				require(!HAS(anywhere, i * EACH + k),
				    "a delivered message is sent again in the next ring");
	}
}

/* --- runs --- */

static void
take(int at, bool doubles)
{
	const struct packet p = w.packet[at];

	if (HAS(w.paused, p.to) || w.path[p.from][p.to] == DELAYS)
		return;
	if (!doubles)
		w.packet[at] = w.packet[--w.packet_count];
	receive(&p);
}

static void
faults_change(void)
{
	const int how = below(6), one = below(w.n), side = below(1 << w.n);
	const enum path bad = below(2) == 0 ? DROPS : DELAYS;

	w.paused = how == 1 ? BIT(one) : 0;
	FOR(i, w.n)
		FOR(k, w.n)
			w.path[i][k] = (how == 2 && (i == one || k == one))
			    || (how == 3 && i == one) || (how == 4 && HAS(side, i) != HAS(side, k))
			    || (how == 5 && below(4) == 0) ? bad : WORKS;
}

static void
chaos(int steps, bool timeouts, bool changes)
{
	const int timeout_in = 20 << below(4), fault_in = 15 << below(4), repair_in = 1 << below(4);
	const int changes_from = below(steps + 1);

	FOR(kind, KINDS)
		w.loss[kind] = below(2) == 0 ? 0 : below(kind == DATA ? 90 : 50);
	for (int step = 0; step < steps && w.violation == nullptr; step++) {
		const int i = below(w.n), k = below(w.n);
		struct node *a = &w.node[i];

		for (int left = below(4); left > 0 && w.packet_count > 0; left--)
			take(below(w.packet_count), below(16) == 0);
		if (below(fault_in) == 0)
			faults_change();
		if (changes && step > changes_from && below(60) == 0) {
			if (below(4) == 0 && a->state <= GATHER)
				a->state = CRASHED;
			else
				attempt((uint64_t) (below(1 << w.n) & below(1 << w.n)), below(4));
		}
		if (HAS(w.paused, i) || a->state > GATHER)
			continue;
		visit(i, below(3), below(100) < w.insert_percent);
		if (below(2) == 0)
			propose(i);
		if (timeouts && below(a->vote.stopped ? timeout_in / 2 : timeout_in) == 0)
			timeout(i);
		if (a->passed.kind == TOKEN && below(6) == 0)
			send(a->passed, a->passed.to);
		if (below(repair_in) == 0)
			send_frame(i, MIN(aru_of(&w.node[k]) + 1 + below(2), PLACES), k);
		if (below(3) == 0)
			send(packet_of(i, STATUS), k);
	}
}

static void
flush(void)
{
	for (int left = 4 * PACKETS; left > 0 && w.packet_count > 0; left--) {
		const struct packet p = w.packet[--w.packet_count];

		if (!HAS(w.paused, p.to))
			receive(&p);
	}
}

static bool
is_all_delivered(void)
{
	FOR(i, w.n)
		FOR(k, w.n)
			if (!HAS(w.paused, i) && !HAS(w.paused, k) && w.node[k].submitted > 0
			    && !HAS(w.node[i].delivered, k * EACH + w.node[k].submitted - 1))
				return false;
	return true;
}

static void
vote_calmly(void)
{
	const int i = HAS(w.paused, 0) ? 1 : 0;

	timeout(i);
	flush();
	propose(i);
	flush();
}

static void
tell_all(void)
{
	FOR(i, w.n)
		FOR(k, w.n)
			send(packet_of(i, STATUS), k);
	flush();
}

/* A member is bypassed for a short pause, and goes on at once. */
static void
suspect_falsely(void)
{
	tell_all();
	w.paused = BIT(below(w.n));
	vote_calmly();
	w.paused = 0;
	tell_all();
	tell_all();
}

/* The network is sound, and only the members of `paused` stand still. */
static void
calm(uint64_t paused, const char *violation)
{
	memset(w.loss, 0, sizeof w.loss);
	memset(w.path, 0, sizeof w.path);
	w.paused = paused;
	for (int round = 0; round < 200 && w.violation == nullptr; round++) {
		bool moved = false;

		FOR(i, w.n) {
			struct node *a = &w.node[i];

			if (HAS(paused, i))
				continue;
			if (a->passed.kind == TOKEN)
				send(a->passed, a->passed.to);
			FOR(k, w.n) {
				send(packet_of(i, STATUS), k);
				send_frame(i, aru_of(&w.node[k]) + 1, k);
			}
			flush();
			moved |= a->holds && !a->vote.stopped;
			visit(i, 2, a->token.out != NONE && !HAS(paused, a->token.out));
			flush();
		}
		if (moved && round > 2 && is_all_delivered())
			return;
		if (!moved && round % 3 == 2)
			vote_calmly();
	}
	require(false, violation);
}

static void
run(uint64_t seed)
{
	const bool changes = seed % 3 != 0 || variant >= RELAY_AGAIN;

	memset(&w, 0, sizeof w);
	random_state = seed * UINT64_C(0x2545f4914f6cdd1d);
	w.n = 3 + below(3);
	w.relayed = NONE;
	w.insert_percent = below(3) * below(50);
	FOR(i, w.n) {
		FOR(seq, PLACES + 2)
			w.node[i].store[seq] = NONE;
		w.node[i].submitted = changes ? EACH : EACH / 2;
		w.node[i].last.out = w.node[i].token.out = NONE;
		w.node[i].token_number = -1;
	}
	for (int m = 0, safe = below(2); m < MESSAGES; m++)
		if (safe && m % EACH < w.node[0].submitted && below(3) == 0)
			w.is_safe |= BIT(m);
	token_make(0);
	chaos(50 + below(600), true, changes);
	if (changes) {
		for (int left = below(4); left > 0; left--)
			attempt((uint64_t) below(1 << w.n), below(4));
		attempt((uint64_t) below(1 << w.n), 3);
		attempt(BIT(w.n) - 1, 3);
	} else {
		calm(0, "the ring does not go on after the faults");
		if (below(2) == 0)
			suspect_falsely();
		FOR(i, w.n)
			w.node[i].submitted = EACH;
		chaos(below(100), false, false);
		calm(BIT(below(w.n)), "one stopped member stops the others");
		calm(0, "the stopped member does not catch up");
		seen.stops++;
	}
	check_end();
}

/* Returns whether all runs passed. */
static bool
runs(long count)
{
	for (long seed = 1; seed <= count; seed++) {
		run((uint64_t) seed);
		if (w.violation != nullptr) {
			printf("%-16s seed %7ld, %d members: %s\n", variants[variant].name, seed,
			    w.n, w.violation);
			return false;
		}
	}
	printf("%-16s no violation in %ld runs (%s)\n", variants[variant].name, count,
	    variants[variant].text);
	return true;
}

int
main(int argc, char **argv)
{
	const long count = argc > 1 ? strtol(argv[1], nullptr, 10) : 100000;
	bool failed = false;

	if (argc > 2 && strcmp(argv[2], "all") == 0) {
		for (variant = DESIGN + 1; variant < VARIANT_COUNT; variant++)
			failed |= runs(count);
		return failed;
	}
	while (argc > 2 && strcmp(argv[2], variants[variant].name) != 0)
		if (++variant == VARIANT_COUNT)
			return 2;
	failed = !runs(count);
	printf("%ld cuts (%ld took over an accepted one, %ld swapped the bypassed member), "
	    "%ld frames cut off,\n%ld terms learned in GATHER, %ld interrupted recoveries, "
	    "%ld rings with two groups, %ld stopped members\n", seen.cuts, seen.rivals, seen.swaps,
	    seen.voided, seen.mixed, seen.interrupted, seen.splits, seen.stops);
	return failed;
}
