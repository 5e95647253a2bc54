/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Deliberate false reports about what processes saw, at least one for each property.  The checker
 * of that property must notice each of them without the help of the others.
 */
#include <stdlib.h>
#include <string.h>

#include "test/sim/cpg/cpg.h"

#define LIST_MAX	256u

struct cpg_mutation {
	struct occasion occasion;
	bool holds;
	struct cpg_event held;
	struct place list[LIST_MAX];
};

static bool
lie_due(struct sim *sim, const struct cpg_event *event, enum cpg_kind kind)
{
	return event->kind == kind && occasion_take(&cpg_of(sim)->mutation->occasion);
}

static const struct session *
lie_session(const struct sim *sim, const struct cpg_event *event)
{
	return &cpg_of(sim)->trace.session[event->session];
}

/* Whether other members are in the session's view, so that the checkers can compare them. */
static bool
lie_company(const struct sim *sim, const struct cpg_event *event)
{
	return event->session != NONE && lie_session(sim, event)->view_count > 1;
}

static void
lie_hold(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_mutation *mutation = cpg_of(sim)->mutation;

	mutation->held = *event;
	mutation->holds = true;
}

/* Swaps two deliveries. */
static void
lie_swap(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_mutation *mutation = cpg_of(sim)->mutation;

	if (!mutation->holds && event->message != NONE && lie_company(sim, event)
	    && lie_due(sim, event, CPG_DELIVER)) {
		lie_hold(sim, event);
		return;
	}
	trace_plain(sim, event);
	if (mutation->holds && event->session == mutation->held.session
	    && (event->kind == CPG_DELIVER || event->kind == CPG_CONFCHG)) {
		mutation->holds = false;
		trace_plain(sim, &mutation->held);
	}
}

static void
lie_lose(struct sim *sim, const struct cpg_event *event)
{
	if (event->session == NONE || lie_session(sim, event)->first_view
	    || !lie_company(sim, event) || !lie_due(sim, event, CPG_DELIVER))
		trace_plain(sim, event);
}

/* Leaves out one of the members. */
static void
lie_member(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_event lie = *event;

	if (event->kind == CPG_CONFCHG && event->member_count > 1
	    && lie_due(sim, event, CPG_CONFCHG))
		lie.member_count--;
	trace_plain(sim, &lie);
}

static void
lie_twice_changed(struct sim *sim, const struct cpg_event *event)
{
	trace_plain(sim, event);
	if (lie_due(sim, event, CPG_CONFCHG))
		trace_plain(sim, event);
}

static bool
lie_own_join(const struct sim *sim, const struct cpg_event *event)
{
	return event->kind == CPG_CONFCHG && event->session != NONE
	    && lie_session(sim, event)->view_place == 0;
}

/* Leaves out the change in which the session joins. */
static void
lie_no_join(struct sim *sim, const struct cpg_event *event)
{
	if (!lie_own_join(sim, event) || !lie_due(sim, event, CPG_CONFCHG))
		trace_plain(sim, event);
}

/* Leaves out the first message after a join. */
static void
lie_late_join(struct sim *sim, const struct cpg_event *event)
{
	if (event->session == NONE || !lie_session(sim, event)->first_view
	    || !lie_company(sim, event) || !lie_due(sim, event, CPG_DELIVER))
		trace_plain(sim, event);
}

static void
lie_reason(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_mutation *mutation = cpg_of(sim)->mutation;
	struct cpg_event lie = *event;

	if (event->kind == CPG_CONFCHG && event->left_count > 0
	    && event->left[0].reason == CPG_REASON_NODEDOWN && lie_due(sim, event, CPG_CONFCHG)) {
		memcpy(mutation->list, event->left, event->left_count * sizeof *event->left);
		mutation->list[0].reason = CPG_REASON_PROCDOWN;
		lie.left = mutation->list;
	}
	trace_plain(sim, &lie);
}

static bool
lie_left_before(const struct trace *trace, const struct session *s)
{
	for (const struct session *other = trace->session; other < s; other++)
		if (other->node == s->node && other->pid == s->pid && other->group == s->group
		    && other->leave_called)
			return true;
	return false;
}

/* Reports the death of a process as a leave, if an earlier session of the process has left. */
static void
lie_left_again(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_sim *cpg = cpg_of(sim);
	struct cpg_event lie = *event;
	const struct session *s;

	if (event->kind == CPG_CONFCHG && event->session != NONE && event->left_count == 1
	    && event->left[0].reason == CPG_REASON_PROCDOWN) {
		s = trace_seen_joining(&cpg->trace, event->session, event->left[0].node,
		    event->left[0].pid);
		if (s != nullptr && !s->leave_called && lie_left_before(&cpg->trace, s)) {
			cpg->mutation->list[0] = event->left[0];
			cpg->mutation->list[0].reason = CPG_REASON_LEAVE;
			lie.left = cpg->mutation->list;
		}
	}
	trace_plain(sim, &lie);
}

/* Repeats a message after the session has left. */
static void
lie_after_leave(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_mutation *mutation = cpg_of(sim)->mutation;
	bool own = false;

	if (event->kind == CPG_DELIVER && event->session != NONE)
		lie_hold(sim, event);
	trace_plain(sim, event);
	for (size_t i = 0; event->kind == CPG_CONFCHG && event->session != NONE
	    && i < event->left_count; i++)
		own = own || (event->left[i].node == lie_session(sim, event)->node
		    && event->left[i].pid == lie_session(sim, event)->pid);
	if (own && mutation->holds && mutation->held.session == event->session
	    && lie_due(sim, event, CPG_CONFCHG))
		trace_plain(sim, &mutation->held);
}

/* Reports a sender that is no member. */
static void
lie_stranger(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_event lie = *event;

	if (event->kind == CPG_DELIVER && lie_due(sim, event, CPG_DELIVER))
		lie.pid += 100000;
	trace_plain(sim, &lie);
}

/* Adds a process that does not exist to a member's view, as if nobody had reported its leave. */
static void
lie_ghost(struct sim *sim)
{
	struct trace *trace = &cpg_of(sim)->trace;

	for (uint32_t i = 0; i < trace->session_count; i++) {
		struct session *s = &trace->session[i];

		if (!trace_present(sim, s, s->host, s->group) || s->view_count == 0
		    || cpg_of(sim)->client[s->host * CPG_CLIENTS_MAX + s->client].stuck)
			continue;
		if (s->view_room == s->view_count)
			s->view = util_grow(s->view, &s->view_room, sizeof *s->view);
		s->view[s->view_count++] = (struct place) { .node = s->node, .pid = 99999 };
		return;
	}
}

static void
lie_listed(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_event lie = *event;

	if (event->kind == CPG_LIST && event->member_count > 0 && lie_due(sim, event, CPG_LIST))
		lie.member_count--;
	trace_plain(sim, &lie);
}

static bool
lie_own(const struct sim *sim, const struct cpg_event *event)
{
	return event->kind == CPG_DELIVER && event->message != NONE && event->session ==
	    cpg_of(sim)->trace.message[event->message].session;
}

static void
lie_own_lost(struct sim *sim, const struct cpg_event *event)
{
	if (!lie_own(sim, event) || !lie_due(sim, event, CPG_DELIVER))
		trace_plain(sim, event);
}

/* Reports that a message was refused although it was accepted. */
static void
lie_refused(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_event lie = *event;

	if (event->kind == CPG_SENT && event->value == CS_OK && lie_due(sim, event, CPG_SENT))
		lie.value = CS_ERR_TRY_AGAIN;
	trace_plain(sim, &lie);
}

static void
lie_again(struct sim *sim, const struct cpg_event *event)
{
	trace_plain(sim, event);
	if (event->kind == CPG_DELIVER && lie_due(sim, event, CPG_DELIVER))
		trace_plain(sim, event);
}

static void
lie_torn(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_event lie = *event;

	if (event->kind == CPG_DELIVER && event->len > 60000 && lie_due(sim, event, CPG_DELIVER)) {
		lie.message = NONE;	/* half of a message has unknown content */
		lie.len /= 2;
	}
	trace_plain(sim, &lie);
}

static void
lie_early(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_event lie = *event;

	if (event->kind == CPG_DELIVER && !event->tag.transitional
	    && lie_due(sim, event, CPG_DELIVER))
		lie.tag.synchronised = false;
	trace_plain(sim, &lie);
}

/* Swaps two messages of one sender. */
static void
lie_overtake(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_mutation *mutation = cpg_of(sim)->mutation;

	if (!mutation->holds && event->message != NONE && event->session != NONE
	    && lie_due(sim, event, CPG_DELIVER)) {
		lie_hold(sim, event);
		return;
	}
	trace_plain(sim, event);
	if (mutation->holds && event->kind == CPG_DELIVER
	    && event->session == mutation->held.session && event->node == mutation->held.node
	    && event->pid == mutation->held.pid) {
		mutation->holds = false;
		trace_plain(sim, &mutation->held);
	}
}

/* Leaves out the change in which a node fails. */
static void
lie_not_away(struct sim *sim, const struct cpg_event *event)
{
	if (event->kind != CPG_CONFCHG || event->left_count == 0
	    || event->left[0].reason != CPG_REASON_NODEDOWN || !lie_due(sim, event, CPG_CONFCHG))
		trace_plain(sim, event);
}

static void
lie_twice_joined(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_event lie = *event;

	if (event->kind == CPG_JOINED && event->session == NONE
	    && lie_due(sim, event, CPG_JOINED))
		lie.value = CS_OK;
	trace_plain(sim, &lie);
}

static void
lie_join_lost(struct sim *sim)
{
	struct trace *trace = &cpg_of(sim)->trace;

	for (uint32_t i = 0; i < trace->session_count; i++) {
		struct session *s = &trace->session[i];

		if (s->end == SESSION_LIVE && s->join_ok
		    && !cpg_of(sim)->client[s->host * CPG_CLIENTS_MAX + s->client].stuck)
			s->seen_join = false;
	}
}

static void
lie_wrong_cut(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_event lie = *event;
	struct cpg_cut cut;

	if (event->kind == CPG_CUT && !event->cut->for_room) {	/* this is rare enough */
		cut = *event->cut;
		cut.read_bytes += cpg_of(sim)->grace_ns;
		lie.cut = &cut;
	}
	trace_plain(sim, &lie);
}

/* Reports that the ring was slowed only for a short time before a process was cut off. */
static void
lie_no_grace(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_event lie = *event;
	struct cpg_cut cut;

	if (event->kind == CPG_CUT && !event->cut->for_room) {
		cut = *event->cut;
		cut.slowed_ns /= 2;
		lie.cut = &cut;
	}
	trace_plain(sim, &lie);
}

/* Reports that there was room when a process was cut off to make room. */
static void
lie_had_room(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_event lie = *event;
	struct cpg_cut cut;

	if (event->kind == CPG_CUT) {
		cut = *event->cut;
		cut.for_room = true;
		cut.counted_bytes = 0;
		lie.cut = &cut;
	}
	trace_plain(sim, &lie);
}

/* Reports that a process that reads was cut off to make room, and one that does not read was
 * not. */
static void
lie_spared(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_event lie = *event;
	struct cpg_cut cut;

	if (event->kind == CPG_CUT) {
		cut = *event->cut;
		cut.for_room = true;
		cut.counted_bytes = cpg_of(sim)->backlog_bytes;
		cut.own_still_ns = 0;
		cut.read_bytes += cpg_of(sim)->grace_ns;
		cut.still_ns = cpg_of(sim)->grace_ns;
		lie.cut = &cut;
	}
	trace_plain(sim, &lie);
}

static void
lie_flow(struct sim *sim, const struct cpg_event *event, const struct cpg_flow *flow)
{
	struct cpg_event lie = *event;

	lie.flow = flow;
	trace_plain(sim, &lie);
}

static void
lie_too_much(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_flow flow;

	if (!lie_due(sim, event, CPG_FLOW)) {
		trace_plain(sim, event);
		return;
	}
	flow = *event->flow;
	flow.counted_bytes += cpg_of(sim)->backlog_bytes;
	lie_flow(sim, event, &flow);
}

/* Leaves out some of the waiting bytes. */
static void
lie_uncounted(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_flow flow;

	if (event->kind != CPG_FLOW || event->flow->waiting_bytes == 0
	    || !lie_due(sim, event, CPG_FLOW)) {
		trace_plain(sim, event);
		return;
	}
	flow = *event->flow;
	flow.counted_bytes = flow.waiting_bytes - 1;
	lie_flow(sim, event, &flow);
}

/* Reports that a process has read nothing for longer than it may. */
static void
lie_never_cut(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_flow flow;

	if (event->kind != CPG_FLOW || event->flow->still_pid == 0) {
		trace_plain(sim, event);
		return;
	}
	flow = *event->flow;
	flow.still_ns += cpg_of(sim)->grace_ns;
	lie_flow(sim, event, &flow);
}

static void
lie_not_let_go(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_flow flow;

	if (event->kind != CPG_FLOW || !event->flow->slowed) {
		trace_plain(sim, event);
		return;
	}
	flow = *event->flow;
	flow.relieved_ns += cpg_of(sim)->grace_ns;
	lie_flow(sim, event, &flow);
}

/* Reports that a process lost its connection although it was not slow. */
static void
lie_neighbour(struct sim *sim, const struct cpg_event *event)
{
	struct cpg_event lie = *event;

	if (event->kind == CPG_END && event->value == SESSION_DIED && lie_due(sim, event, CPG_END))
		lie.value = SESSION_CUT;
	trace_plain(sim, &lie);
}

/* Lets some of the sessions miss all SAFE messages of others. */
static void
lie_unsafe(struct sim *sim, const struct cpg_event *event)
{
	if (event->kind != CPG_DELIVER || event->message == NONE || lie_own(sim, event)
	    || !cpg_of(sim)->trace.message[event->message].safe || event->session % 3 != 0)
		trace_plain(sim, event);
}

static struct ledger_replica *
lie_replica(struct sim *sim)
{
	struct ledger *ledger = &cpg_of(sim)->ledger;

	for (size_t i = 0; i < ledger->replica_count; i++)
		if (ledger->replica[i].alive && ledger->replica[i].members > 0
		    && ledger->replica[i].entry_count > 0)
			return &ledger->replica[i];
	return nullptr;
}

static void
lie_money_lost(struct sim *sim)
{
	struct ledger_replica *replica = lie_replica(sim);
	struct ledger_entry *entry;

	if (replica == nullptr)
		return;
	entry = &replica->entry[--replica->entry_count];
	replica->balance[entry->account] -= entry->cents;
}

static void
lie_money_made(struct sim *sim)
{
	struct ledger_replica *replica = lie_replica(sim);

	if (replica != nullptr)
		replica->balance[replica->entry[0].account] += 1;
}

const struct cpg_mutant cpg_mutants[] = {
	{ { "swap", C1_ORDER, "two deliveries change places" }, lie_swap, nullptr },
	{ { "lose", C1_ORDER, "a member misses a message of its view" }, lie_lose, nullptr },
	{ { "member", C2_VIEWS, "a change leaves a member out" }, lie_member, nullptr },
	{ { "twice-changed", C2_VIEWS, "one change is reported twice" }, lie_twice_changed,
	    nullptr },
	{ { "no-join", C3_JOIN_POINT, "a member misses its own join" }, lie_no_join, nullptr },
	{ { "late-join", C3_JOIN_POINT, "the first message after joining is lost" }, lie_late_join,
	    nullptr },
	{ { "reason", C4_LEAVE_POINT, "a node's failure is reported as a process's" }, lie_reason,
	    nullptr },
	{ { "left-again", C4_LEAVE_POINT, "a process's death is reported as a leave" },
	    lie_left_again, nullptr },
	{ { "after-leave", C4_LEAVE_POINT, "a process gets a message after its leave" },
	    lie_after_leave, nullptr },
	{ { "stranger", C5_MEMBERS_ONLY, "a message comes from no member" }, lie_stranger,
	    nullptr },
	{ { "ghost", C6_NO_GHOSTS, "a process that left stays in a view" }, nullptr, lie_ghost },
	{ { "listed", C6_NO_GHOSTS, "a daemon leaves a member out of its list" }, lie_listed,
	    nullptr },
	{ { "own-lost", C7_SELF_DELIVERY, "a sender misses its own message" }, lie_own_lost,
	    nullptr },
	{ { "refused", C7_SELF_DELIVERY, "a refused message is delivered" }, lie_refused, nullptr },
	{ { "again", C8_WHOLE, "a message comes twice" }, lie_again, nullptr },
	{ { "torn", C8_WHOLE, "half of a large message is delivered" }, lie_torn, nullptr },
	{ { "early", C9_BARRIER, "a message comes before the barrier" }, lie_early, nullptr },
	{ { "overtake", C9_BARRIER, "two messages of one sender are swapped" }, lie_overtake,
	    nullptr },
	{ { "not-away", C10_PAUSED, "a node's failure is not reported" }, lie_not_away, nullptr },
	{ { "twice-joined", C11_REJOIN, "a member joins once more" }, lie_twice_joined, nullptr },
	{ { "join-lost", C11_REJOIN, "a successful join is not reported" }, nullptr,
	    lie_join_lost },
	{ { "wrong-cut", C12_FLOW, "a process that reads is cut off" }, lie_wrong_cut, nullptr },
	{ { "no-grace", C12_FLOW, "a process is cut off at once" }, lie_no_grace, nullptr },
	{ { "had-room", C12_FLOW, "a process is cut off to make room, and there was some" },
	    lie_had_room, nullptr },
	{ { "spared", C12_FLOW, "a process that reads is cut off before one that does not" },
	    lie_spared, nullptr },
	{ { "too-much", C12_FLOW, "more bytes wait than are allowed" }, lie_too_much, nullptr },
	{ { "uncounted", C12_FLOW, "some of the waiting bytes are not counted" }, lie_uncounted,
	    nullptr },
	{ { "never-cut", C12_FLOW, "a process that reads nothing is not cut off" }, lie_never_cut,
	    nullptr },
	{ { "not-let-go", C12_FLOW, "the ring stays slow" }, lie_not_let_go, nullptr },
	{ { "neighbour", C12_FLOW, "a process that is not slow is cut off" }, lie_neighbour,
	    nullptr },
	{ { "unsafe", C14_SAFE, "a member misses a SAFE message" }, lie_unsafe, nullptr },
	{ { "hole", C18_PREFIX, "a message of a sender is passed over" }, lie_lose, nullptr },
	{ { "money-lost", C13_SAVINGS, "a transaction is missing" }, nullptr, lie_money_lost },
	{ { "money-made", C13_SAVINGS, "a balance is too high" }, nullptr, lie_money_made },
};
const size_t cpg_mutant_count = sizeof cpg_mutants / sizeof *cpg_mutants;

void
cpg_mutation_init(struct sim *sim, const struct cpg_mutant *mutant)
{
	struct cpg_sim *cpg = cpg_of(sim);
	/* The lie has random numbers of its own, so the run itself stays the same. */
	struct prng prng = { .state = sim->options.seed ^ 0x11e5 };

	cpg->mutant = mutant;
	cpg->mutation = util_alloc(sizeof *cpg->mutation);
	cpg->mutation->occasion.countdown = dice(&prng, 0, 40);
}

void
cpg_mutation_done(struct sim *sim)
{
	free(cpg_of(sim)->mutation);
}

void
trace_event(struct sim *sim, const struct cpg_event *event)
{
	const struct cpg_mutant *mutant = cpg_of(sim)->mutant;

	if (mutant != nullptr && mutant->event != nullptr)
		mutant->event(sim, event);
	else
		trace_plain(sim, event);
}
