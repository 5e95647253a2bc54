/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Does the acts of an everyday history, for a seed and for a scenario.  The checker looks at the
 * cluster before and after a *step*, and then the witness of the devices has its turn.  An *order*
 * follows such a turn, and takes effect through the programs or later steps.
 */
#include <sys/param.h>

#include "test/sim/quorum/everyday.h"

/* --- steps of one host --- */

static void
programs_wake(struct sim *sim, uint32_t host)
{
	for (uint32_t k = 0; k < DAY_CLIENT_COUNT; k++)
		link_wake(day_client(sim, host, k));
}

static void
step_start(struct sim *sim, uint32_t host, uint32_t storage)
{
	static void (*const lives[])(struct client *client) = { [DAY_LISTENER] = listener_life,
	    [DAY_ASKER] = asker_life, [DAY_DEVICE] = qdevice_life, [DAY_ADMIN] = admin_life };

	if (sim->host[host].totem != nullptr || sim->host[host].off)
		return;
	sim->timing = day_of(sim)->file[cpg_node_of(sim, host)->file_on_disk].timing;
	act_do(sim, (struct act) { .kind = ACT_START, .host = host, .value = storage });
	for (uint32_t k = 0; k < DAY_CLIENT_COUNT; k++) {
		day_client(sim, host, k)->life = lives[k];
		program_reborn(day_client(sim, host, k));
		link_start(day_client(sim, host, k));
	}
}

static void
step_end(struct sim *sim, uint32_t host, uint32_t how)
{
	static const enum act_kind acts[] = { [DAY_STOP] = ACT_LEAVE, [DAY_KILL] = ACT_CRASH,
	    [DAY_SHUTDOWN] = ACT_LEAVE, [DAY_POWER_OFF] = ACT_CRASH_HOST };
	static const enum sim_fault faults[] = { [DAY_STOP] = FAULT_LEAVE, [DAY_KILL] = FAULT_CRASH,
	    [DAY_SHUTDOWN] = FAULT_LEAVE, [DAY_POWER_OFF] = FAULT_CRASH_HOST };
	struct day_node *node = &day_of(sim)->node[host];

	if (sim->host[host].totem == nullptr)
		return;
	if (sim->host[host].paused)
		how = DAY_POWER_OFF;
	progress_end(sim, host, how);
	forecast_end(sim, host);
	act_do(sim, (struct act) { .kind = acts[how], .host = host });
	sim->result.fault[faults[how]]++;
	if (how == DAY_SHUTDOWN) {
		record_note(sim, "%u is shut down", host + 1);
		sim->host[host].up = false;
	}
	for (uint32_t k = 0; k < DAY_CLIENT_COUNT; k++) {
		link_kill(day_client(sim, host, k));
		while (!day_client(sim, host, k)->ended)
			link_resume(day_client(sim, host, k));
	}
	if (how != DAY_POWER_OFF && !node->witness_cut)
		node->seat = (struct day_seat) { .connected = false };
	node->seen = (struct day_seen) { .quorate = false };
	node->frozen = node->device_waits = node->device_known = false;
}

static void
step_pause(struct sim *sim, uint32_t host, uint32_t whole_machine)
{
	act_do(sim, (struct act) { .kind = ACT_PAUSE, .host = host });
	sim->result.fault[FAULT_PAUSE]++;
	day_of(sim)->node[host].frozen = sim->host[host].paused && whole_machine != 0;
}

static void
step_resume(struct sim *sim, uint32_t host)
{
	act_do(sim, (struct act) { .kind = ACT_RESUME, .host = host });
	day_of(sim)->node[host].frozen = false;
	programs_wake(sim, host);
}

static void
step_island(struct sim *sim, uint32_t host, uint32_t island)
{
	day_of(sim)->island_last = MAX(day_of(sim)->island_last, island);
	act_do(sim, (struct act) { .kind = ACT_ISLAND, .host = host, .value = island });
	sim->result.fault[FAULT_PARTITION] += island != 0;
}

static void
step_one_way(struct sim *sim, uint32_t host, enum act_kind way)
{
	act_do(sim, (struct act) { .kind = ACT_DEAF, .host = host, .value = way == ACT_DAY_DEAF });
	act_do(sim, (struct act) { .kind = ACT_MUTE, .host = host, .value = way == ACT_DAY_MUTE });
	sim->result.fault[FAULT_ISOLATE] += way != ACT_DAY_TWO_WAY;
}

static void
step_witness(struct sim *sim, uint32_t host, uint32_t cut, uint32_t request_ms)
{
	if (day_of(sim)->device_votes == 0 && !day_of(sim)->has_blocks)
		return;
	record_note(sim, "%u %s the witness", host + 1, request_ms != 0 ? "has a delay to"
	    : cut != 0 ? "loses" : "reaches");
	day_of(sim)->node[host].witness_cut = cut != 0;
	day_of(sim)->node[host].witness_ms = request_ms;
	forecast_storage(sim, host);
	programs_wake(sim, host);
}

static void
step_take(struct sim *sim, uint32_t host, const struct act *act)
{
	const enum act_kind kind = act->kind;

	if (kind == ACT_DAY_START)
		step_start(sim, host, (uint32_t) act->value);
	else if (kind <= ACT_DAY_POWER_OFF)
		step_end(sim, host, (uint32_t) (kind - ACT_DAY_STOP));
	else if (kind <= ACT_DAY_FREEZE)
		step_pause(sim, host, kind == ACT_DAY_FREEZE);
	else if (kind == ACT_DAY_RESUME)
		step_resume(sim, host);
	else if (kind == ACT_DAY_ISLAND)
		step_island(sim, host, (uint32_t) act->value);
	else if (kind == ACT_DAY_ISOLATE)
		step_island(sim, host, day_of(sim)->island_last + 1);
	else if (kind <= ACT_DAY_TWO_WAY)
		step_one_way(sim, host, kind);
	else if (kind <= ACT_DAY_REACH_WITNESS)
		step_witness(sim, host, kind != ACT_DAY_REACH_WITNESS, (uint32_t) act->value);
}

/* --- orders --- */

static void
order_copy(struct sim *sim, uint32_t hosts)
{
	const uint32_t number = day_of(sim)->file_count - 1;

	record_note(sim, "the hosts %x get file %u", hosts, number);
	EACH_HOST(i, hosts)
		cpg_node_of(sim, i)->file_on_disk = number;
}

static void
order_list(struct sim *sim, uint32_t host, bool adds)
{
	struct day *day = day_of(sim);

	day->listed ^= 1u << host;
	sim->host[host].off = !adds;
	sim->result.count[adds ? COUNT_ADDED : COUNT_REMOVED]++;
	progress_sides_find(day->progress, day);
}

static void
order_take(struct sim *sim, const struct act *act)
{
	struct day *day = day_of(sim);
	struct day_node *node = &day->node[act->host];

	if (act->kind == ACT_DAY_SLEW) {
		host_slew(sim, &sim->host[act->host], (int64_t) act->value, act->other != 0);
	} else if (act->kind == ACT_DAY_EDIT) {
		day_file_add(sim, (uint32_t) act->value);
	} else if (act->kind == ACT_DAY_COPY) {
		order_copy(sim, act->hosts);
	} else if (act->kind == ACT_DAY_RELOAD) {
		node->wants_reload = true;
		programs_wake(sim, act->host);
	} else if (act->kind == ACT_DAY_PATIENCE) {
		node->wants_patience = sim->host[act->host].totem != nullptr;
		node->patience_s = (uint32_t) act->value;
		programs_wake(sim, act->host);
	} else if (act->kind == ACT_DAY_VOTES) {
		node->votes = (uint32_t) act->value;
		progress_sides_find(day->progress, day);
	} else if (act->kind == ACT_DAY_FORCE) {
		node->wants_force = sim->host[act->host].totem != nullptr;
		programs_wake(sim, act->host);
	} else if (act->kind == ACT_DAY_LIST_DONE) {
		day->listed_before = day->listed;
		progress_sides_find(day->progress, day);
	} else if (act->kind != ACT_DAY_END) {
		order_list(sim, act->host, act->kind == ACT_DAY_ADD);
	}
}

/* --- both --- */

static bool
is_order(const struct act *act)
{
	return act->kind >= ACT_DAY_SLEW;
}

/* A scenario takes a turn by itself after each DAY_LOOK_NS, and before an order. */
static bool
is_last_implied(const struct plan *record, uint64_t before_ns, const struct act *next)
{
	const struct act *last = &record->act[record->count - 1];

	if (last->kind != ACT_DAY_TURN)
		return false;
	if (next->at_ns == last->at_ns)
		return is_order(next) && last->at_ns > before_ns;
	return last->at_ns == before_ns + DAY_LOOK_NS;
}

static void
act_record(struct sim *sim, struct act act)
{
	struct day *day = day_of(sim);

	if (day->record == nullptr)
		return;
	act.at_ns = sim->now_ns;
	if (day->record->count > 0 && is_last_implied(day->record, day->act_before_ns, &act))
		day->record->count--;
	plan_add(day->record, &act);
	day->act_before_ns = day->act_ns;
	day->act_ns = sim->now_ns;
}

void
day_act(struct sim *sim, const struct act *act)
{
	act_record(sim, *act);
	if (is_order(act)) {
		order_take(sim, act);
		return;
	}
	progress_look(sim);
	EACH_HOST(i, sim->check.failed == 0 ? act->hosts : 0) {
		step_take(sim, i, act);
		progress_look(sim);
	}
	if (act->kind != ACT_DAY_LOOK)
		witness_turn(sim);
}

/* --- a scenario --- */

/* Takes the turns that are due before that time. */
static void
advance(struct sim *sim, uint64_t to_ns)
{
	while (sim->now_ns + DAY_LOOK_NS < to_ns && sim->check.failed == 0) {
		sim_run_for(sim, DAY_LOOK_NS);
		day_act(sim, &(struct act) { .kind = ACT_DAY_TURN });
	}
	if (sim->check.failed == 0)
		sim_run_for(sim, to_ns - sim->now_ns);
}

void
day_play(struct sim *sim)
{
	const struct plan *plan = sim->options.plan;
	const bool repeats_reloads = (sim->modes & MODES_MISSED) == 0;
	uint64_t late_ns = 0;	/* A repeated reload delays all later acts. */

	play_start(sim);
	for (size_t i = 0; i < plan->count && sim->check.failed == 0; i++) {
		const struct act *act = &plan->act[i];
		const uint64_t at_ns = act->at_ns + late_ns;

		if (!is_order(act)) {
			advance(sim, at_ns);
		} else if (at_ns > sim->now_ns) {
			advance(sim, at_ns);
			day_act(sim, &(struct act) { .kind = ACT_DAY_TURN });
		}
		if (act->kind == ACT_DAY_LIST_DONE && repeats_reloads && day_hosts_behind(sim) != 0)
			day_reload_complete(sim);
		late_ns = sim->now_ns - act->at_ns;
		if (sim->check.failed == 0)
			play_happening(sim, &(struct happening) { .value = i });
		if (act->kind == ACT_DAY_END)
			return;
	}
	day_finish(sim);
}
