/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Plays a run.  First the processes work under faults.  When the faults have ended, the processes
 * work some more, while one has stopped reading for ever and some read slowly.  Then all must come
 * to rest in time, and the final checks follow.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/store/store.h"
#include "test/sim/quorum/everyday.h"
#include "test/sim/checks/mutant.h"

#define EPILOGUE_NS	(3 * SEC_NS)
#define MESSAGES_MIN	500u
#define FAULTS_MIN	3u

static struct client *
run_client(struct sim *sim, uint32_t host, uint32_t index)
{
	return &cpg_of(sim)->client[host * CPG_CLIENTS_MAX + index];
}

static void
run_start(struct sim *sim, uint32_t host, uint32_t index, void (*life)(struct client *client))
{
	struct client *client = run_client(sim, host, index);

	client->life = life;
	client->session_first = client->session_last = NONE;
	client->teller = index == CPG_TELLER;
	link_start(client);
}

static void
run_start_all(struct sim *sim)
{
	for (uint32_t i = 0; i < sim->node_count; i++) {
		for (uint32_t k = 0; k < cpg_of(sim)->client_count; k++)
			run_start(sim, i, k, program_life);
		if (cpg_of(sim)->bank && i < 4)
			run_start(sim, i, CPG_TELLER, teller_life);
		if (cpg_of(sim)->quorum)
			run_start(sim, i, CPG_GUARD, guard_life);
	}
}

/* --- is the cluster at rest? ----------------------------------------------------------------- */

static bool
run_stuck(struct sim *sim, const struct session *s)
{
	return run_client(sim, s->host, s->client)->stuck;
}

/* Returns NULL, or a text that says what a live member still waits for. */
static const char *
run_waits(struct sim *sim, uint32_t session, enum cpg_property *ret_property)
{
	const struct trace *trace = &cpg_of(sim)->trace;
	const struct session *s = &trace->session[session];
	static char text[200];

	if (s->end != SESSION_LIVE || !s->join_ok || run_stuck(sim, s) || s->seen_leave)
		return nullptr;
	if (!s->seen_join || s->leave_ok) {
		*ret_property = s->seen_join ? C4_LEAVE_POINT : C11_REJOIN;
		(void) snprintf(text, sizeof text, "%s waits for the change in which it %s",
		    judge_session(sim, session), s->seen_join ? "leaves" : "joins");
		return text;
	}
	for (size_t i = 0; i < s->sent_count; i++) {
		const struct cpg_message *m = &trace->message[s->sent[i]];

		if (m->sent == SENT_OPEN || (m->sent == SENT_OK && !trace_has(s, s->sent[i]))) {
			*ret_property = C7_SELF_DELIVERY;
			(void) snprintf(text, sizeof text, "%s waits for %s",
			    judge_session(sim, session), judge_message(sim, s->sent[i]));
			return text;
		}
	}
	return nullptr;
}

/* Returns NULL, or a text about a process that has ended and is still in a member's view.  This may
 * take a while, because its last messages are sent first. */
static const char *
run_ghost(struct sim *sim, uint32_t session)
{
	const struct trace *trace = &cpg_of(sim)->trace;
	const struct session *s = &trace->session[session];
	static char text[200];

	if (!trace_present(sim, s, s->host, s->group) || run_stuck(sim, s))
		return nullptr;
	for (size_t i = 0; i < s->view_count; i++) {
		const struct place *place = &s->view[i];
		bool there = false;

		for (uint32_t k = 0; k < trace->session_count && !there; k++)
			there = trace->session[k].node == place->node
			    && trace->session[k].pid == place->pid
			    && trace_present(sim, &trace->session[k], s->host, s->group);
		if (there)
			continue;
		(void) snprintf(text, sizeof text, "%s waits for process %" PRIu32 " of node %"
		    PRIu32 " to leave", judge_session(sim, session), place->pid, place->node);
		return text;
	}
	return nullptr;
}

static const char *
run_bank_waits(const struct sim *sim)
{
	const struct ledger *ledger = &cpg_of(sim)->ledger;

	for (size_t i = 0; i < ledger->replica_count; i++)
		if (ledger->replica[i].alive && ledger->replica[i].members > 0
		    && !ledger->replica[i].settled)
			return "a replica of the bank is not settled";
	for (size_t i = 0; i < ledger->order_count; i++)
		if (ledger->order[i].result == LEDGER_OPEN
		    && ledger->replica[ledger->order[i].replica].alive
		    && ledger->replica[ledger->order[i].replica].members > 0)
			return "a customer of the bank waits";
	return nullptr;
}

static const char *
run_unsettled(struct sim *sim, enum cpg_property *ret_property)
{
	const struct trace *trace = &cpg_of(sim)->trace;
	const char *text = check_v14_unsettled(&sim->history, sim->forever);
	bool stuck = false;

	*ret_property = (enum cpg_property) V14_LIVENESS;
	if (text != nullptr)
		return text;
	*ret_property = C9_BARRIER;
	for (uint32_t i = 0; i < sim->node_count; i++)
		if (sim->host[i].totem != nullptr && !cpg_of(sim)->node[i].was_active)
			return "the engines of a node are not synchronised";
	for (uint32_t i = 0; i < trace->session_count && text == nullptr; i++) {
		stuck = stuck || run_stuck(sim, &trace->session[i]);
		text = run_waits(sim, i, ret_property);
	}
	if (text == nullptr) {
		*ret_property = C13_SAVINGS;
		text = run_bank_waits(sim);
	}
	for (uint32_t i = 0; i < trace->session_count && text == nullptr; i++) {
		*ret_property = C6_NO_GHOSTS;
		text = run_ghost(sim, i);
	}
	if (text != nullptr && stuck && *ret_property == C7_SELF_DELIVERY)
		*ret_property = C12_FLOW;
	return text;
}

static bool
run_settled(struct sim *sim)
{
	enum cpg_property property;

	return run_unsettled(sim, &property) == nullptr;
}

static bool
run_ring_settled(struct sim *sim)
{
	return check_v14_unsettled(&sim->history, sim->forever) == nullptr;
}

static void
run_not_settled(struct sim *sim, const char *when)
{
	enum cpg_property property;
	const char *text = run_unsettled(sim, &property);

	check_fail(&sim->check, (enum property) property, "%s: %s", when,
	    text == nullptr ? "the cluster does not come to rest" : text);
	sim->check.failed_at_ns = sim->now_ns;
}

/* --- the parts of a run ---------------------------------------------------------------------- */

static void
run_stick(struct sim *sim)
{
	struct prng *prng = &sim->chance;
	struct client *client = run_client(sim, (uint32_t) prng_below(prng, sim->node_count),
	    (uint32_t) prng_below(prng, cpg_of(sim)->client_count));

	if (client->ended || client->killed || client->session_last == NONE
	    || !dice_ppm(prng, 600000))
		return;
	link_stuck(client);
	cpg_counted(sim, CPG_COUNT_STUCK);
	record_note(sim, "%u:%u stops reading for ever", sim->host[client->host].node_id,
	    client->pid);
}

static bool
run_host_stuck(struct sim *sim, uint32_t host)
{
	for (uint32_t k = 0; k < cpg_of(sim)->client_count; k++)
		if (run_client(sim, host, k)->stuck)
			return true;
	return false;
}

/* In half of the runs some processes read slowly from now on.  Most of them share a host with a
 * process that does not read at all, so the daemon must choose which one to cut off. */
static void
run_slow(struct sim *sim)
{
	struct prng *prng = &sim->chance;
	bool some = dice_ppm(prng, 500000);

	for (uint32_t i = 0; some && i < sim->node_count * cpg_of(sim)->client_count; i++) {
		struct client *client = run_client(sim, i / cpg_of(sim)->client_count,
		    i % cpg_of(sim)->client_count);
		uint64_t bytes = dice_scaled(prng, 50000, 5000000);

		if (!dice_ppm(prng, run_host_stuck(sim, client->host) ? 800000 : 200000)
		    || client->ended || client->killed || client->stuck)
			continue;
		program_sip(client, bytes);
		cpg_counted(sim, CPG_COUNT_SLOW);
		record_note(sim, "%u:%u reads %llu bytes a second from now on",
		    sim->host[client->host].node_id, client->pid, (unsigned long long) bytes);
	}
}

static void
run_acts(struct sim *sim, uint64_t count)
{
	struct cpg_sim *cpg = cpg_of(sim);

	cpg->floods_left = 8;
	cpg->huge_left = 4;
	cpg->large_left = cpg->parts ? 2 : 0;
	cpg->acts_left = (uint32_t) count;
	cpg->gap_ns = EPILOGUE_NS * sim->node_count * cpg->client_count / count;
	for (uint32_t i = 0; i < sim->node_count; i++)
		for (uint32_t k = 0; k < cpg->client_count; k++) {
			run_client(sim, i, k)->act_ns = sim->now_ns +
			    dice(&sim->chance, 0, 2 * cpg->gap_ns);
			link_wake(run_client(sim, i, k));
		}
	sim_run_for(sim, EPILOGUE_NS);
}

/* One process stops reading for ever, some read slowly, and the others go on with their acts.  A
 * plan contains only the number of these acts, which are drawn again in each run. */
static void
run_epilogue(struct sim *sim)
{
	struct cpg_sim *cpg = cpg_of(sim);
	const struct plan *plan = sim->options.plan;
	struct plan *record = sim->record;
	uint64_t each = plan != nullptr ? plan->world.after_each : 40 + 20 * sim->node_count;
	uint64_t rounds = 0;

	sim->record = nullptr;
	sim->chance.state = sim->options.seed ^ UINT64_C(0xd6e8feb86659fd93);
	cpg->played = false;
	if (each > 0) {
		run_stick(sim);
		run_slow(sim);
		run_acts(sim, each);
	}
	/* If many processes were dead for a long time, few messages have been sent so far. */
	while (plan != nullptr ? rounds < plan->world.after_extra :
	    rounds < 5 && sim->result.app[CPG_COUNT_SENT] < MESSAGES_MIN) {
		run_acts(sim, MESSAGES_MIN / 4);
		rounds++;
	}
	if (record != nullptr) {
		record->world.after_each = each;
		record->world.after_extra = rounds;
	}
	cpg->closing = true;
	for (uint32_t i = 0; i < sim->node_count; i++)
		for (uint32_t k = 0; k < CPG_CLIENTS_MAX; k++)
			link_wake(run_client(sim, i, k));
}

static void
run_judgement(struct sim *sim)
{
	struct cpg_sim *cpg = cpg_of(sim);

	cpg->ledger.closed = true;
	for (uint32_t i = 0; i < sim->node_count; i++) {
		link_wake(run_client(sim, i, CPG_TELLER));
		if (sim->host[i].totem != nullptr)
			run_start(sim, i, CPG_PROBE, program_probe);
	}
	sim_run_for(sim, SEC_NS);
	for (uint32_t i = 0; i < sim->node_count; i++)
		if (sim->host[i].totem != nullptr && !run_client(sim, i, CPG_PROBE)->ended)
			judge_fail(sim, C6_NO_GHOSTS, "node %" PRIu32 " does not say who is in"
			    " its groups", sim->host[i].node_id);
	if (cpg->mutant != nullptr && cpg->mutant->final != nullptr)
		cpg->mutant->final(sim);
	judge_final(sim);
}

/* A half that has the vote of a witness refuses a new file that would cost its quorum. */
static bool
run_half_refuses_file(struct sim *sim)
{
	for (uint32_t i = 0; i < sim->node_count; i++) {
		const struct cpg_node *node = cpg_node_of(sim, i);
		struct cs_value value;

		if (sim->host[i].totem == nullptr || node->file_used == node->file_on_disk)
			continue;
		if (kv_get(node->store, "runtime.votequorum.witness.has_vote", &value) == 0
		    && *(const uint8_t *) value.data != 0)
			return true;
	}
	return false;
}

/* The administrator starts the absent nodes, as that refusal says.  False: there is no refusal, or
 * no node was left dead. */
static bool
run_refusal_follow(struct sim *sim)
{
	bool has_started = false;

	if (!run_half_refuses_file(sim))
		return false;
	for (uint32_t i = 0; i < sim->node_count; i++) {
		if (sim->host[i].totem != nullptr || sim->host[i].off)
			continue;
		record_note(sim, "the refusal asks for the absent node %u", sim->host[i].node_id);
		act_do(sim, (struct act) { .kind = ACT_START, .host = i, .value = HOST_INTACT });
		has_started = true;
	}
	return has_started && EXCUSED("V14 a half refuses the last file");
}

static void
run_converge(struct sim *sim)
{
	uint64_t longest_ns = sim->timing.token_ns > sim->timing.consensus_ns ?
	    sim->timing.token_ns : sim->timing.consensus_ns;
	uint64_t healed_ns;
	bool is_settled;

	if ((sim->modes & MODE_PROXMOX) != 0)
		sim_run_for(sim, PMXCFS_WAIT_NS);
	quarantine_wait(sim);
	healed_ns = sim->now_ns;
	sim_run_for(sim, sim->forever ? longest_ns : 2 * SEC_NS);
	CHECKED("V14 one ring after the faults");
	is_settled = sim_run_until(sim, run_ring_settled, healed_ns + 5 * longest_ns - sim->now_ns);
	if (!is_settled && run_refusal_follow(sim)) {
		healed_ns = sim->now_ns;
		is_settled = sim_run_until(sim, run_ring_settled, 5 * longest_ns);
	}
	if (!is_settled)
		run_not_settled(sim, "no ring in time after the last fault");
	if (sim->last_change_ns > healed_ns)
		sim->result.converge_ns = sim->last_change_ns - healed_ns;
	if (quorum_alone())
		cpg_of(sim)->closing = true;
	else
		run_epilogue(sim);
	CHECKED("V14 the groups come to rest");
	if (!sim_run_until(sim, run_settled, 5 * longest_ns + 10 * SEC_NS))
		run_not_settled(sim, "not at rest in time after the last act");
	/* This is long enough for the daemons to cut off the processes that do not read. */
	sim_run_for(sim, SEC_NS + cpg_of(sim)->grace_ns);
	if (sim->check.failed == 0)
		run_judgement(sim);
}

/* Fails a run with so few faults or messages that it proves little. */
static void
run_not_easy(struct sim *sim, uint64_t faults)
{
	const uint64_t *count = sim->result.app;

	if (faults < FAULTS_MIN || count[CPG_COUNT_SENT] < MESSAGES_MIN
	    || count[CPG_COUNT_SAFE] == 0 || count[CPG_COUNT_JOINS] < sim->node_count)
		check_fail(&sim->check, V14_LIVENESS, "this seed proves little: %" PRIu64
		    " faults, %" PRIu64 " messages, %" PRIu64 " of them SAFE, %" PRIu64 " joins",
		    faults, count[CPG_COUNT_SENT], count[CPG_COUNT_SAFE], count[CPG_COUNT_JOINS]);
}

/* Plays the faults of the seed.  Returns their number. */
static uint64_t
run_seed(struct sim *sim)
{
	uint64_t faults = 0;

	sim_start_hosts(sim);
	fault_start(sim);
	if (blocks_are_wished())
		act_do(sim, (struct act) { .kind = ACT_WITNESS_FAILS });
	files_run(sim, sim->options.seconds * SEC_NS);
	for (int kind = 0; kind < FAULT_COUNT; kind++)
		faults += sim->result.fault[kind];
	for (; faults < FAULTS_MIN; faults++) {
		act_do(sim, (struct act) {
			.kind = ACT_CRASH, .host = (uint32_t) faults % sim->node_count,
		});
		sim->result.fault[FAULT_CRASH]++;
	}
	fault_heal(sim);
	return faults;
}

void
cpg_act(struct sim *sim, const struct act *act)
{
	if (day_of(sim) != nullptr)
		day_act(sim, act);
	else if (act->kind == ACT_WITNESS_FAILS)
		sim->faults_on = true;
	else
		files_act(sim, act);
}

uint32_t
cpg_run(struct sim *sim)
{
	uint64_t faults = 0;

	if (day_of(sim) != nullptr) {
		if (sim->options.plan != nullptr)
			day_play(sim);
		else
			day_run(sim);
		sim_finish(sim);
		return sim->result.failed;
	}
	run_start_all(sim);
	if (sim->options.plan != nullptr)
		sim_play(sim);
	else
		faults = run_seed(sim);
	if (sim->check.failed == 0)
		run_converge(sim);
	if (sim->check.failed == 0 && sim->options.seconds >= 30 && sim->options.plan == nullptr
	    && !quorum_alone())
		run_not_easy(sim, faults);
	sim_finish(sim);
	return sim->result.failed;
}

static const char *const count_names[CPG_COUNT_COUNT] = {
	[CPG_COUNT_PROCESSES] = "processes", [CPG_COUNT_JOINS] = "joins",
	[CPG_COUNT_REJOINS] = "joins right after a leave",
	[CPG_COUNT_DOUBLES] = "joins of members", [CPG_COUNT_LEAVES] = "leaves",
	[CPG_COUNT_FINALIZED] = "finalised", [CPG_COUNT_DEATHS] = "processes killed",
	[CPG_COUNT_DAEMON_LOST] = "processes that lost the daemon",
	[CPG_COUNT_SENT] = "messages sent", [CPG_COUNT_SAFE] = "of them SAFE",
	[CPG_COUNT_TINY] = "of less than 12 bytes", [CPG_COUNT_HUGE] = "of 200 KB and more",
	[CPG_COUNT_LARGE] = "in parts, above 1 MiB",
	[CPG_COUNT_TRY_AGAIN] = "refused: try again",
	[CPG_COUNT_LARGE_VOID] = "in parts, given up", [CPG_COUNT_DELIVERED] = "deliveries",
	[CPG_COUNT_VIEWS] = "changes seen", [CPG_COUNT_SEEN_LEAVE] = "seen: left",
	[CPG_COUNT_SEEN_PROCDOWN] = "seen: process died",
	[CPG_COUNT_SEEN_NODEDOWN] = "seen: node down", [CPG_COUNT_SEEN_JOIN] = "seen: joined",
	[CPG_COUNT_SEEN_NODEUP] = "seen: node up",
	[CPG_COUNT_LAST_WORDS] = "last words delivered",
	[CPG_COUNT_ACTIVATED] = "synchronised", [CPG_COUNT_ABORTED] = "synchronisation cut short",
	[CPG_COUNT_CROWDS] = "synchronisation queue filled",
	[CPG_COUNT_NAPS] = "pauses of readers", [CPG_COUNT_STUCK] = "readers stopped for ever",
	[CPG_COUNT_SLOW] = "readers that became slow", [CPG_COUNT_CUT] = "cut off",
	[CPG_COUNT_CUT_FOR_ROOM] = "of them to make room",
	[CPG_COUNT_CONGESTED] = "backlog above the limit",
	[CPG_COUNT_ORDERS] = "bank: orders", [CPG_COUNT_DONE] = "bank: done",
	[CPG_COUNT_SHORT] = "bank: refused", [CPG_COUNT_UNKNOWN] = "bank: outcome unknown",
	[CPG_COUNT_ROUNDS] = "bank: reconciliations",
	[CPG_COUNT_MERGED] = "bank: of them different books",
	[CPG_COUNT_OVERDRAWN] = "bank: accounts overdrawn",
	[CPG_COUNT_QUORATE] = "rings with quorum",
	[CPG_COUNT_ORDERED] = "messages after their quorum",
	[CPG_COUNT_MERGES] = "merges before their quorum",
	[CPG_COUNT_VOTES_CHANGED] = "votes changed",
	[CPG_COUNT_EXPECTED_CHANGED] = "expected votes changed",
	[CPG_COUNT_DEVICE_VOTES] = "rings with votes of devices",
	[CPG_COUNT_FILES] = "files written",
	[CPG_COUNT_RELOADS] = "files reloaded", [CPG_COUNT_DISKS_LOST] = "disks lost",
	[CPG_COUNT_SIDES] = "sides that had to go on",
	[CPG_COUNT_DEVICE_TAKEN] = "votes taken from a living ring",
	[CPG_COUNT_BYPASSES] = "tokens that bypassed a member",
	[CPG_COUNT_HALVES] = "members of halves that won",
	[CPG_COUNT_MISHAPS] = "faults of witnesses",
	[CPG_COUNT_LATE_WRITES] = "late writes to witnesses",
	[CPG_COUNT_PATIENCE] = "requests for patience granted",
	[CPG_COUNT_PATIENT_SIDES] = "sides that patience has kept",
};

void
cpg_report(const struct sim_result *sum)
{
	for (int i = 0; i < CPG_COUNT_COUNT; i++)
		(void) printf("  %-14s %-32s %12" PRIu64 "%s\n", "groups", count_names[i],
		    sum->app[i], sum->app[i] == 0 ? "  (never)" : "");
}
