/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks C17: healthy nodes that hold quorum go on.  The checker knows the files, the events, the
 * words of the witness, and what programs were told.  It calls and reads nothing of the daemons.
 *
 * A *side* is any set of nodes whose votes are a quorum, if need be with those of the device.  It
 * is *whole* while its daemons run and reach each other, and the witness is on its side if it
 * needs that.  All sides are checked, whatever happens to the nodes outside.
 *
 *  1. A side that has been whole for DAY_REPAIR_NS says that it has quorum, and delivers each
 *     message within that time.  The time does not run while safety demands a wait.  The comments
 *     that begin with "Safety" give all reasons, and EXCUSED() counts each under its name.
 *  2. From then on the side *keeps* quorum: no event and no answer says otherwise.  That lasts
 *     through pauses and outages that its files or patience tolerate, and through any pause of all
 *     nodes.
 *  3. A node that has quorum does not lose it with a new ring that has enough votes of nodes.
 */
#include <inttypes.h>

#include "test/sim/quorum/everyday.h"

#define VERDICT_NS	(400 * MS_NS)	/* from the tolerated silence to the end of the leases */
#define RENEW_NS	(500 * MS_NS)	/* Two outages with less time between them are one. */
#define ANSWER_NS	(100 * MS_NS)	/* for a call that is answered at once */
#define LINGER_NS	(250 * MS_NS)	/* A daemon that stops waits a little longer. */
#define RECHECK_NS	(10 * SEC_NS)	/* A majority tries failed storage again after this time. */
#define START_NS	(2 * SEC_NS)	/* A new daemon leaves the witness to the others. */
#define REFUSAL_NS	(2 * SEC_NS)	/* An outdated node asks again after this time. */

struct outage {
	uint64_t running_ns, frozen_ns;	/* while any node ran, and while none did */
};

struct side {
	uint32_t hosts;
	bool holds, needs_device, needs_tie, whole, keeps;
	bool listens;		/* none of its daemons has ended since it was checked */
	uint64_t whole_ns;	/* since when it is whole */
	uint64_t free_ns;	/* since when it has no reason to wait either */
	uint64_t stall_ns;	/* when it last was not whole or had a silent node */
	uint64_t flow_ns;	/* when that last was at least RENEW_NS ago */
	uint64_t broken_ns;	/* when it last was not whole */
	/* its present outage: alone, with those just before, and without a leading pause */
	struct outage last, series, tail;
	uint64_t long_ns;	/* what patience has promised for that outage; 0: nothing */
	uint64_t device_ns;	/* since when its device decides; 0: it does not */
	bool has_vote;		/* of a witness on a disk: it has won, and has met nobody since */
};

struct member {
	uint32_t reach;		/* the hosts that it reaches, itself included; 0: it does not run */
	uint32_t heard;		/* those whose frames arrive, even if the way back is cut */
	uint32_t ended;		/* those that have told this daemon of their end */
	uint64_t ended_ns[DAY_NODES_MAX];	/* when each has done so */
	uint32_t unsure;	/* those whose time begins again when it runs again */
	uint32_t givers;	/* those that give their leases back to its daemon that stops, */
	uint64_t linger_ns;	/* which waits for that until then */
	uint64_t met_ns[DAY_NODES_MAX];		/* since when it reaches each host */
	uint64_t lease_ns[DAY_NODES_MAX];	/* until when each may have a lease from it */
	uint64_t leases_ns;	/* the latest of these among the hosts that it does not reach */
	uint64_t tolerance_ns;	/* of its file */
	uint64_t least_ns, most_ns, changed_ns;	/* the same with earlier files that still count */
	uint64_t doubt_ns;	/* until when its pause may leave it in doubt */
	uint64_t device_ns;	/* until when its device decides */
	uint64_t outdated_ns;	/* until when it may be kept out */
	uint64_t down_ns, cut_ns;	/* when it last had no daemon, and no witness on a disk */
	uint64_t left_ns;	/* when another host last was heard, or may have been a member */
	uint64_t sure_ns;	/* since when it must answer at once; 0: it need not */
	bool paused, device_waits, refused;
};

struct progress {
	struct member member[DAY_NODES_MAX];
	struct side side[1u << DAY_NODES_MAX];
	uint32_t side_count;
	uint32_t running, flapping;
	uint64_t look_ns, least_ns;
	uint64_t pause_ns;	/* the length of the latest pause of all nodes */
	uint64_t stored_ns;	/* until when a change of the voters may wait for a disk */
	uint32_t heirs;		/* of the witness on a disk */
	bool is_checked;
	bool has_tie;		/* The first host surely is the tie breaker. */
};

static uint64_t
larger(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* Safety: while the list changes, a side needs quorum in the old and in the new one. */
void
progress_sides_find(struct progress *p, const struct day *day)
{
	for (uint32_t hosts = 1; hosts <= day->all; hosts++) {
		struct side *side = &p->side[hosts - 1];
		const bool tie = (hosts & 1) != 0 && day_is_tie(day, hosts);

		side->hosts = hosts;
		side->holds = (hosts & ~(day->listed & day->listed_before)) == 0
		    && (tie || day_holds(day, hosts, /* device= */ true));
		side->needs_tie = tie;
		side->needs_device = !tie && !day_holds(day, hosts, /* device= */ false);
		if (!side->holds && day->listed != day->listed_before)
			(void) EXCUSED("progress: a side needs quorum in both node lists");
		if (!side->holds)
			*side = (struct side) { .hosts = hosts };
	}
	p->side_count = day->all;
}

struct progress *
progress_new(const struct day *day)
{
	struct progress *p = util_alloc(sizeof *p);

	progress_sides_find(p, day);
	return p;
}

static bool
hears(const struct sim *sim, uint32_t receiver, uint32_t sender)
{
	const struct host *to = &sim->host[receiver], *from = &sim->host[sender];

	return to == from || (to->island == from->island && !to->deaf && !from->mute);
}

static bool
are_connected(const struct sim *sim, uint32_t one, uint32_t other)
{
	return hears(sim, one, other) && hears(sim, other, one);
}

/* --- reasons to wait --- */

static const struct day_file *
file_of(struct sim *sim, uint32_t host)
{
	return &day_of(sim)->file[cpg_node_of(sim, host)->file_used];
}

/* Returns the hosts that have gone silent, and may still have a lease from this one. */
static uint32_t
holders_of(const struct sim *sim, uint32_t host)
{
	const struct member *m = &day_of(sim)->progress->member[host];
	uint32_t holders = 0;

	EACH_HOST(k, day_of(sim)->all)
		holders |= (uint32_t) (m->lease_ns[k] > sim->now_ns) << k;
	return holders;
}

static uint64_t
least_of(const struct sim *sim, const struct side *side)
{
	return larger(day_of(sim)->progress->least_ns, side->long_ns);
}

/* Safety: leases from before a change of the file or the end of patience keep their length.  Only
 * a command that has succeeded promises the long silence. */
static void
tolerance_look(struct sim *sim, uint32_t host)
{
	struct member *m = &day_of(sim)->progress->member[host];
	const struct day_file *file = file_of(sim, host);
	struct cpg_node *node = cpg_node_of(sim, host);
	const bool is_patient = node->was_patient;
	const uint64_t tolerance_ns = is_patient ? file->long_ns : file->tolerance_ns;

	node->was_patient = node->patience == CS_PATIENCE_ON && sim->host[host].totem != nullptr;
	/* Safety: a request that a fault has overtaken lengthens the wait for that fault. */
	EACH_HOST(k, is_patient && tolerance_ns > m->tolerance_ns ? holders_of(sim, host) : 0) {
		(void) EXCUSED("progress: a fault overtakes a request for patience");
		m->lease_ns[k] += tolerance_ns - m->tolerance_ns;
		m->leases_ns = larger(m->leases_ns, (m->reach >> k & 1) == 0 ? m->lease_ns[k] : 0);
	}
	if (tolerance_ns != m->tolerance_ns || m->reach == 0)
		m->changed_ns = sim->now_ns;
	if (m->tolerance_ns == 0 || sim->now_ns > m->changed_ns + m->most_ns + VERDICT_NS)
		m->least_ns = m->most_ns = tolerance_ns;
	m->tolerance_ns = tolerance_ns;
	m->most_ns = larger(m->most_ns, tolerance_ns);
	m->least_ns = file->tolerance_ns < m->least_ns ? file->tolerance_ns : m->least_ns;
}

/* Safety: a member that returns may bring the token, which does not show when the absent members
 * had it.  Returns those whose leases it may renew. */
static uint32_t
token_renews(const struct sim *sim, uint32_t host, uint32_t reach)
{
	const struct day *day = day_of(sim);
	const struct member *m = &day->progress->member[host];
	const uint32_t holders = holders_of(sim, host);

	EACH_HOST(k, reach & ~m->reach & holders) {
		if ((day->node[k].seen.members >> host & 1) != 0)
			return holders;
	}
	return 0;
}

/* Returns the hosts whose leases from this one begin now, because it reaches and hears these. */
static uint32_t
silent_find(const struct sim *sim, uint32_t host, uint32_t reach, uint32_t heard)
{
	const struct member *m = &day_of(sim)->progress->member[host];
	const uint32_t absent = ~reach & ~m->ended, earlier = absent & ~m->reach;
	const uint32_t unsure = m->unsure & earlier;
	const uint32_t renewed = token_renews(sim, host, reach) & earlier;
	/* Safety: a node that answers a probe does not know that the answer is lost.  And one that
	 * resumes answers the probes that arrived before it became deaf. */
	const uint32_t answered = (m->heard ^ heard) & holders_of(sim, host) & earlier;

	if (unsure != 0)
		(void) EXCUSED("progress: leases begin again after a pause or a start");
	if (renewed != 0)
		(void) EXCUSED("progress: a returning token renews leases");
	if ((answered & ~unsure) != 0)
		(void) EXCUSED("progress: a lost answer renews a lease");
	return (m->reach & absent) | unsure | renewed | answered;
}

/* Safety: a node that has gone silent may run, and have quorum by its leases.  No member of the
 * ring may exclude it sooner than its own file allows. */
static void
reach_look(struct sim *sim, uint32_t host)
{
	struct progress *p = day_of(sim)->progress;
	struct member *m = &p->member[host];
	uint32_t reach = 0, heard = 0, silent;
	uint64_t wait_ns = m->most_ns;

	EACH_HOST(k, (p->running >> host & 1) != 0 ? p->running : 0) {
		heard |= (uint32_t) hears(sim, host, k) << k;
		if (!are_connected(sim, host, k))
			continue;
		reach |= 1u << k;
		wait_ns = larger(wait_ns, p->member[k].most_ns);
	}
	if (reach == m->reach && heard == m->heard)
		return;
	silent = silent_find(sim, host, reach, heard);
	if (silent != 0 && m->most_ns > m->tolerance_ns)
		(void) EXCUSED("progress: earlier leases keep their length");
	if (silent != 0 && wait_ns > m->most_ns)
		(void) EXCUSED("progress: another member tolerates a longer silence");
	m->heard = heard;
	EACH_HOST(k, silent)
		m->lease_ns[k] = larger(m->lease_ns[k], sim->now_ns + wait_ns + VERDICT_NS);
	EACH_HOST(k, reach & ~m->reach)
		m->met_ns[k] = sim->now_ns;
	m->ended &= reach == 0 && !sim->host[host].paused ? 0 : ~reach;
	m->reach = reach;
	m->leases_ns = m->unsure = 0;
	EACH_HOST(k, day_of(sim)->all & ~reach) {
		m->leases_ns = larger(m->leases_ns, m->lease_ns[k]);
		/* Safety: after a boot, a node does not know how long ago it gave a lease.  After
		 * a pause, it does not know whether the other node was paused with it. */
		if (m->lease_ns[k] != 0 && m->lease_ns[k] + DAY_REPAIR_NS > sim->now_ns
		    && (sim->host[host].paused || !sim->host[host].up))
			m->unsure |= 1u << k;
	}
}

/* A daemon that ends tells the members of its ring, and needs their leases no more.  If it ends in
 * order, they give its own leases back. */
void
progress_end(struct sim *sim, uint32_t host, enum day_end how)
{
	const struct day *day = day_of(sim);
	struct progress *p = day->progress;
	struct member *m = &p->member[host];
	/* Safety: they need these until their device has decided, and a daemon that ends cannot
	 * wait for slow heuristics. */
	const bool is_slow = (day->has_blocks
	    || (day->device_votes != 0 && day->heuristics_ns > LINGER_NS))
	    && !day_holds(day, m->reach & ~(1u << host), /* device= */ false);

	for (uint32_t i = 0; i < p->side_count; i++)
		if ((p->side[i].hosts >> host & 1) != 0)
			p->side[i].keeps = p->side[i].listens = p->side[i].has_vote = false;
	/* Safety: last words do not reach a daemon that ends at the same moment. */
	EACH_HOST(k, m->ended & ~(1u << host)) {
		if (m->ended_ns[k] != sim->now_ns)
			continue;
		(void) EXCUSED("progress: two daemons end at the same moment");
		m->ended &= ~(1u << k);
		m->unsure |= 1u << k;
	}
	/* Safety: the disk names a holder that is gone until a ring has formed without it. */
	EACH_HOST(k, how == DAY_POWER_OFF ? (m->ended | (m->reach != 0 ? ~m->reach : 0))
	    & day->node[host].seen.members : 0) {
		(void) EXCUSED("progress: the disk names a holder that is gone");
		m->lease_ns[k] = larger(m->lease_ns[k], sim->now_ns);
		m->unsure |= 1u << k;
	}
	if (how == DAY_POWER_OFF)
		m->ended = 0;
	EACH_HOST(k, how == DAY_POWER_OFF ? 0 : m->reach & day->node[host].seen.members) {
		if (sim->now_ns < m->met_ns[k] + DAY_REPAIR_NS
		    && EXCUSED("progress: last words miss a new member"))
			continue;
		p->member[k].ended |= 1u << host;
		p->member[k].ended_ns[host] = sim->now_ns;
		p->member[k].lease_ns[host] = 0;
		if (how == DAY_KILL)
			continue;
		if (is_slow && EXCUSED("progress: leases stay until the device has decided"))
			continue;
		if (!p->is_checked && EXCUSED("progress: leases stay while the ring changes"))
			continue;
		m->ended |= 1u << k;
		m->givers |= 1u << k & ~(1u << host);
		m->linger_ns = sim->now_ns + LINGER_NS;
		m->lease_ns[k] = 0;
	}
}

/* Safety: the members give leases back only in their next ring, which a new fault may delay. */
static void
givers_look(const struct sim *sim, uint32_t host)
{
	struct member *all = day_of(sim)->progress->member, *m = &all[host];

	if (sim->now_ns > m->linger_ns || m->reach != 0)
		m->givers = 0;
	EACH_HOST(k, m->givers) {
		if (all[k].reach != 0 && are_connected(sim, host, k))
			continue;
		(void) EXCUSED("progress: a fault delays the return of leases");
		m->ended &= ~m->givers;
		m->unsure |= m->givers;
	}
}

/* Safety: a ring without the tie breaker chooses another one.  That change, and a new node list,
 * are complete only when all members have stored them. */
static void
voters_look(struct sim *sim, uint32_t host)
{
	const struct day *day = day_of(sim);
	struct progress *p = day->progress;

	if ((day->node[host].seen.members & 1) == 0 && day->node[host].seen.quorate)
		p->has_tie = false;
	if (cpg_node_of(sim, host)->disk.due_ns != 0)
		p->stored_ns = sim->now_ns + RENEW_NS;
	if (day->listed != day->listed_before && p->stored_ns > sim->now_ns
	    && EXCUSED("progress: a new node list is being stored"))
		p->is_checked = false;
}

static void
member_look(struct sim *sim, uint32_t host)
{
	const struct day *day = day_of(sim);
	const struct day_node *node = &day->node[host];
	struct member *m = &day->progress->member[host];
	const bool refused = node->seat.word != WORD_YES || !node->device_known
	    || node->witness_cut || sim->host[host].paused;
	uint32_t near = 0, newer = 0;

	reach_look(sim, host);
	day->progress->flapping |= flapping_look(sim, host, m->reach);
	givers_look(sim, host);
	voters_look(sim, host);
	m->down_ns = sim->host[host].totem == nullptr ? sim->now_ns : m->down_ns;
	m->left_ns = m->heard != m->reach || node->seen.members != m->reach ? sim->now_ns
	    : m->left_ns;
	m->cut_ns = node->witness_cut ? sim->now_ns : m->cut_ns;
	/* Safety: after a pause, a node does not know whether the others went on without it. */
	if (m->paused || sim->host[host].paused)
		m->doubt_ns = sim->now_ns + m->most_ns + DAY_REPAIR_NS;
	/* Safety: only the witness knows the winner.  If the vote may have been elsewhere, another
	 * device may go on for 0.4 timeouts, and its ring needs 0.225 more to learn of the end. */
	if (m->refused || refused)
		m->device_ns = sim->now_ns + day->device_ns * 5 / 8;
	else if (m->device_waits || node->device_waits)
		m->device_ns = larger(m->device_ns, sim->now_ns);
	m->refused = refused || (m->refused && node->device_waits);
	m->paused = sim->host[host].paused;
	m->device_waits = node->device_waits;
	/* Safety: a quorum with a newer file keeps out a node that starts with an older one. */
	EACH_HOST(k, node->seen.had_company ? 0 : m->reach)
		near |= 1u << k | holders_of(sim, k);
	EACH_HOST(k, near)
		newer |= (uint32_t) (file_of(sim, k)->version > file_of(sim, host)->version) << k;
	if (newer != 0 && day_may_hold(day, newer, /* device= */ true))
		m->outdated_ns = larger(m->outdated_ns, sim->now_ns + REFUSAL_NS);
	refusals_look(sim, host, m->reach, day->progress->has_tie);
	if (refusals_excuse(sim, host, m->reach))
		m->outdated_ns = larger(m->outdated_ns, sim->now_ns + REFUSAL_NS);
	/* Safety: a silent node that returns and is kept out may still have its lease. */
	EACH_HOST(k, (sim->modes & MODES_MISSED) != 0 ? holders_of(sim, host) & m->reach : 0) {
		const bool starts_outdated = !day->node[k].seen.had_company
		    && file_of(sim, k)->version < file_of(sim, host)->version;

		if ((starts_outdated || refusals_excuse(sim, k, m->reach))
		    && EXCUSED("progress: a node that is kept out may have a lease"))
			m->outdated_ns = larger(m->outdated_ns, m->lease_ns[k]);
	}
}

/* --- the rules --- */

/* A majority names its members in the witness, so that each half of them could go on. */
static void
heirs_check(struct sim *sim, struct side *side)
{
	struct progress *p = day_of(sim)->progress;
	bool can_write = false;

	if (!day_of(sim)->has_blocks || p->member[__builtin_ctz(side->hosts)].reach != side->hosts)
		return;
	side->has_vote = side->needs_device;
	EACH_HOST(i, side->hosts & (side->hosts == day_of(sim)->all ? side->hosts : p->heirs))
		can_write |= p->member[i].cut_ns == 0
		    || sim->now_ns > p->member[i].cut_ns + RECHECK_NS + DAY_REPAIR_NS;
	EACH_HOST(i, side->hosts)
		can_write &= sim->now_ns > p->member[i].left_ns + 3 * DAY_REPAIR_NS;
	if (sim->now_ns <= side->free_ns + 3 * DAY_REPAIR_NS)
		return;
	if (!can_write && EXCUSED("progress: the heirs cannot be written yet"))
		return;
	CHECKED("progress: a majority names its heirs");
	if (p->heirs != side->hosts)
		judge_fail(sim, C17_PROGRESS, "the hosts %" PRIx32 " leave the heirs %" PRIx32
		    " in the witness", side->hosts, p->heirs);
}

static void
side_check(struct sim *sim, struct side *side)
{
	CHECKED("progress: a whole side has quorum");
	if (side->needs_device)
		CHECKED("progress: a side goes on with its witness");
	EACH_HOST(i, side->hosts) {
		const struct day_seen *seen = &day_of(sim)->node[i].seen;
		const char *lack = nullptr;

		/* Each listener sends at least one message in each DAY_REPAIR_NS. */
		EACH_HOST(k, sim->now_ns >= side->whole_ns + 2 * DAY_REPAIR_NS ? side->hosts : 0) {
			CHECKED("progress: a whole side delivers messages");
			if (seen->sent_ns[k] + 2 * DAY_REPAIR_NS < sim->now_ns)
				lack = "gets no messages";
		}
		if (seen->asked_ns != 0 && seen->asked_ns + DAY_REPAIR_NS < sim->now_ns)
			lack = "is in doubt";
		if ((side->hosts & ~seen->members) != 0)
			lack = "lacks a member";
		if (!seen->quorate)
			lack = "has no quorum";
		if (lack != nullptr)
			judge_fail(sim, C17_PROGRESS, "node %" PRIu32 " %s, although the hosts %"
			    PRIx32 " could go on%s since %" PRIu64 " ms", i + 1, lack, side->hosts,
			    side->needs_device ? " with the device" : "", side->free_ns / MS_NS);
	}
	if (!side->keeps)
		cpg_counted(sim, CPG_COUNT_SIDES);
	side->keeps = side->listens = true;
	heirs_check(sim, side);
	if (side->hosts == day_of(sim)->listed && sim->now_ns > day_of(sim)->progress->stored_ns)
		day_of(sim)->progress->has_tie = true;
}

/* The side cannot count on its witness before that time.  Returns whether that prolongs a wait of
 * nodes that reach each other. */
static bool
side_wait(struct side *side, uint64_t until_ns)
{
	if (until_ns <= side->free_ns)
		return false;
	side->free_ns = until_ns;
	return side->whole;
}

/* Returns whether a member of the side's ring may have given a lease to a node outside. */
static bool
ring_is_bound(const struct sim *sim, const struct side *side)
{
	const struct progress *p = day_of(sim)->progress;

	EACH_HOST(i, p->member[__builtin_ctz(side->hosts)].reach) {
		if (p->member[i].leases_ns > p->look_ns || sim->host[i].mute)
			return true;
	}
	return false;
}

/* Returns whether the witness is on this side. */
static bool
side_device_look(struct sim *sim, struct side *side)
{
	const struct day *day = day_of(sim);
	uint64_t until_ns = 0;

	EACH_HOST(i, side->hosts) {
		if (day->node[i].seat.word != WORD_YES || day->node[i].witness_cut
		    || !day->node[i].device_known)
			return false;
		until_ns = larger(until_ns, day->progress->member[i].device_ns);
	}
	/* Safety: a node counts the vote while it has leases from its whole ring.  So a lease from
	 * any of our members may stand for the vote on another side.  A node that cannot send
	 * keeps giving leases, because it does not know that its answers are lost. */
	if (ring_is_bound(sim, side) && side_wait(side, sim->now_ns))
		(void) EXCUSED("progress: a lease may stand for the vote of the device");
	if (side_wait(side, until_ns))
		(void) EXCUSED("progress: the device decides");
	if (side->free_ns + RENEW_NS < sim->now_ns)
		side->device_ns = 0;
	else if (side->device_ns == 0 && (until_ns >= sim->now_ns
	    || sim->now_ns - side->flow_ns >= least_of(sim, side)))
		side->device_ns = sim->now_ns;
	/* Safety: a loser must know within sync_timeout, and this side may yet be the loser. */
	if (side->keeps && side->device_ns != 0
	    && sim->now_ns + VERDICT_NS > side->device_ns + 3 * day->device_ns
	    && EXCUSED("progress: the device decides later than sync_timeout"))
		side->keeps = false;
	return true;
}

/* Returns whether the witness on a disk is on the side of this half.  Safety: it is the first
 * half's that claims it, and a ring with further members may claim it for them. */
static bool
side_blocks_look(struct sim *sim, struct side *side)
{
	const struct progress *p = day_of(sim)->progress;
	const bool is_heir = (p->heirs & side->hosts) != 0;

	EACH_HOST(i, side->hosts)
		side->has_vote &= (p->member[i].heard & ~side->hosts) == 0;
	EACH_HOST(i, side->has_vote ? 0 : side->hosts) {
		const struct member *m = &p->member[i];

		if (day_of(sim)->node[i].witness_cut)
			return false;
		if (!side->keeps && side_wait(side, m->down_ns + m->most_ns + START_NS))
			(void) EXCUSED("progress: a new daemon leaves the witness to others");
	}
	/* Safety: the vote needs the leases of the whole ring, and none of them may be bound. */
	if (ring_is_bound(sim, side) && side_wait(side, sim->now_ns))
		(void) EXCUSED("progress: a bound member delays the claim of the witness");
	if (!is_heir)
		(void) EXCUSED("progress: the witness names no heir in this half");
	return is_heir;
}

/* Returns whether the side has the tie breaker or the witness, if it needs one. */
static bool
side_vote_look(struct sim *sim, struct side *side)
{
	const struct day *day = day_of(sim);

	if (side->needs_tie && !day->progress->has_tie && side->keeps)
		(void) EXCUSED("progress: the tie breaker may have changed");
	if (side->needs_tie)
		return day->progress->has_tie;
	if (!side->needs_device)
		return true;
	return day->has_blocks ? side_blocks_look(sim, side) : side_device_look(sim, side);
}

/* Any member may exclude another.  So the shortest tolerance of all files counts.  Safety: a node
 * whose leases have ended must tell its programs, and a pause delays that only by its own
 * length.  Returns whether this outage has just ended the side's claim to keep quorum. */
static bool
outage_look(const struct sim *sim, struct side *side, struct outage *o, bool frozen, bool is_over)
{
	const uint64_t least_ns = least_of(sim, side);

	*(frozen ? &o->frozen_ns : &o->running_ns) += sim->now_ns - day_of(sim)->progress->look_ns;
	if (is_over)
		o->running_ns = o->frozen_ns = 0;
	if (side->whole || !side->keeps || o->running_ns + o->frozen_ns < least_ns)
		return false;
	side->keeps = o->running_ns < o->frozen_ns && o->running_ns < least_ns;
	return !side->keeps;
}

static void
outages_look(const struct sim *sim, struct side *side, bool frozen)
{
	const bool is_renewed = sim->now_ns >= side->broken_ns + RENEW_NS;
	/* A daemon cannot tell a pause of up to a third of the silence from a busy machine. */
	const bool was_pause = side->tail.frozen_ns > side->tail.running_ns
	    && day_of(sim)->progress->pause_ns > least_of(sim, side) / 3;

	if (outage_look(sim, side, &side->last, frozen, side->whole))
		(void) EXCUSED("progress: an outage outlasts the leases");
	/* Safety: leases are renewed only by the next probes after an outage. */
	if (outage_look(sim, side, &side->series, frozen, is_renewed))
		(void) EXCUSED("progress: outages add up");
	/* Safety: a long pause makes no room for a fault that follows it. */
	if (outage_look(sim, side, &side->tail, frozen, is_renewed || was_pause))
		(void) EXCUSED("progress: an outage follows a pause of all nodes");
}

/* `frozen`: no node has run since the last look. */
static void
side_look(struct sim *sim, struct side *side, bool frozen)
{
	const struct day *day = day_of(sim);
	struct progress *p = day->progress;
	const bool is_connected
	    = (side->hosts & ~p->member[__builtin_ctz(side->hosts)].reach) == 0;
	/* Safety: wait_for_all is the administrator's order to wait. */
	bool whole = !day->wait_for_all || side->hosts == day->listed, waits = false, out = false;

	if (side->whole && side->keeps && side->last.running_ns > p->least_ns + VERDICT_NS)
		cpg_counted(sim, CPG_COUNT_PATIENT_SIDES);
	if (side->whole)
		side->long_ns = patience_promised_ns(sim);
	else
		side->whole_ns = side->free_ns = side->stall_ns = side->broken_ns = sim->now_ns;
	if (sim->now_ns >= side->stall_ns + RENEW_NS)
		side->flow_ns = sim->now_ns;
	outages_look(sim, side, frozen);
	EACH_HOST(i, side->hosts) {
		const struct member *m = &p->member[i];

		whole = whole || day->node[i].seen.was_quorate;
		waits = waits || m->leases_ns > p->look_ns;
		out = out || m->outdated_ns > sim->now_ns;
	}
	if (is_connected && !whole)
		(void) EXCUSED("progress: wait_for_all");
	if (is_connected && waits)
		(void) EXCUSED("progress: a silent node may have a lease");
	if (is_connected && out && !side->keeps)
		(void) EXCUSED("progress: a node with an older file is kept out");
	if (is_connected && (side->hosts & p->flapping) != 0)
		out = EXCUSED("progress: a flapping node is on probation");
	if (waits)
		side->stall_ns = sim->now_ns;
	side->free_ns = larger(side->free_ns, side->stall_ns);
	if (!side_vote_look(sim, side))
		whole = side->keeps = false;
	if (!side->listens)	/* A new listener cannot join its group during a wait. */
		side->whole_ns = side->free_ns;
	side->whole = whole && (!out || side->keeps) && is_connected;
	if (side->whole && sim->now_ns >= side->free_ns + DAY_REPAIR_NS)
		side_check(sim, side);
	if (side->whole && sim->now_ns < larger(side->free_ns, side->whole_ns + DAY_REPAIR_NS)
	    + DAY_REPAIR_NS)
		p->is_checked = false;
}

/* Safety: long promises then outlast the short leases from members that were in another ring. */
static bool
waits_after_patience(struct sim *sim, const struct side *side)
{
	EACH_HOST(i, sim->now_ns < side->free_ns + DAY_REPAIR_NS ? side->hosts : 0) {
		if (cpg_node_of(sim, i)->patience == CS_PATIENCE_FADING)
			return EXCUSED("progress: doubt after patience");
	}
	return false;
}

/* A node may be in doubt only after its pause or patience, or while it depends on the device. */
static void
answers_check(struct sim *sim, uint32_t host, bool is_sure)
{
	const struct day_seen *seen = &day_of(sim)->node[host].seen;
	struct member *m = &day_of(sim)->progress->member[host];

	if (!is_sure || (sim->now_ns <= m->doubt_ns && EXCUSED("progress: doubt after a pause")))
		m->sure_ns = 0;
	else if (m->sure_ns == 0)
		m->sure_ns = sim->now_ns;
	if (m->sure_ns != 0)
		CHECKED("progress: no doubt without a reason");
	if (m->reach != 0)
		CHECKED("progress: votequorum_getinfo() does not wait");
	if (m->sure_ns != 0 && seen->asked_ns != 0
	    && larger(m->sure_ns, seen->asked_ns) + ANSWER_NS < sim->now_ns)
		judge_fail(sim, C17_PROGRESS, "node %" PRIu32 " is in doubt without a reason",
		    host + 1);
	if (m->reach != 0 && seen->info_ns != 0
	    && larger(m->met_ns[host], seen->info_ns) + ANSWER_NS < sim->now_ns)
		judge_fail(sim, C17_PROGRESS, "votequorum_getinfo() waits on node %" PRIu32,
		    host + 1);
}

void
progress_look(struct sim *sim)
{
	const struct day *day = day_of(sim);
	struct progress *p = day->progress;
	const bool frozen = p->running == 0;
	uint32_t sure = 0;

	p->running = p->flapping = 0;
	p->least_ns = NEVER;
	p->is_checked = true;
	p->heirs = day->has_blocks ? blocks_heirs(sim) : 0;
	EACH_HOST(i, day->all) {
		p->running |= (uint32_t) (sim->host[i].totem != nullptr
		    && !sim->host[i].paused) << i;
		tolerance_look(sim, i);
		if (p->member[i].least_ns < p->least_ns)
			p->least_ns = p->member[i].least_ns;
	}
	if (frozen)
		p->pause_ns += sim->now_ns - p->look_ns;
	else if (p->running == 0)
		p->pause_ns = 0;
	EACH_HOST(i, day->all)
		member_look(sim, i);
	p->is_checked &= p->flapping == 0;
	for (struct side *side = p->side; side < p->side + p->side_count; side++) {
		if (side->holds)
			side_look(sim, side, frozen);
		if (side->keeps && ((!side->needs_device && !waits_after_patience(sim, side))
		    || (side->whole && sim->now_ns >= side->free_ns + DAY_REPAIR_NS)))
			sure |= side->hosts;
	}
	EACH_HOST(i, day->all) {
		answers_check(sim, i, (sure >> i & 1) != 0);
		if (day->device_votes != 0 && (p->running >> i & 1) != 0
		    && (day->node[i].seat.word == WORD_NONE || !day->node[i].device_known))
			p->is_checked = false;
	}
	patience_look(sim, sim->now_ns - p->look_ns);
	forecast_look(sim);
	p->look_ns = sim->now_ns;
}

void
progress_denied(struct sim *sim, uint32_t host, const char *what, bool at_once)
{
	const struct progress *p = day_of(sim)->progress;
	bool may_deny;

	if (link_running()->killed)
		return;
	progress_look(sim);
	/* Safety: a node in doubt must not say "quorate", and this call cannot wait. */
	may_deny = at_once && p->member[host].sure_ns == 0;
	if (!at_once)
		forecast_denied(sim, host, what);
	if (!may_deny)
		CHECKED("progress: no side that keeps quorum is denied it");
	for (const struct side *side = p->side; side < p->side + p->side_count; side++) {
		if (!side->keeps || (side->hosts >> host & 1) == 0)
			continue;
		if (may_deny && EXCUSED("progress: a call that cannot wait meets a doubt"))
			return;
		judge_fail(sim, C17_PROGRESS, "%s denies quorum on node %" PRIu32
		    ", although the hosts %" PRIx32 " keep it%s", what, host + 1,
		    side->hosts, side->needs_device ? " with the device" : "");
	}
}

/* Safety: an outage can delay the event of a majority until its leases have ended.  It must not
 * say "quorate" then, because the other half may have won. */
void
progress_ring_late(struct sim *sim, uint32_t host, uint32_t members)
{
	struct progress *p = day_of(sim)->progress;

	for (struct side *side = p->side; side < p->side + p->side_count; side++)
		if (side->keeps && side->needs_device && (side->hosts >> host & 1) != 0
		    && day_holds(day_of(sim), members, /* device= */ false)
		    && EXCUSED("progress: the event of a majority comes late"))
			side->keeps = false;
}

void
progress_ring_denied(struct sim *sim, uint32_t host, uint32_t members)
{
	const struct member *m = &day_of(sim)->progress->member[host];

	if (link_running()->killed || (members & ~m->reach) != 0)
		return;
	CHECKED("progress: a new ring with enough votes keeps quorum");
	if (!day_holds(day_of(sim), members, /* device= */ false)) {
		flapping_ring_denied(sim, host, members);
		return;
	}
	if (sim->now_ns <= m->doubt_ns && EXCUSED("progress: doubt after a pause"))
		return;
	judge_fail(sim, C17_PROGRESS, "node %" PRIu32 " loses quorum with the new ring of the "
	    "hosts %" PRIx32, host + 1, members);
}

bool
progress_is_checked(const struct sim *sim)
{
	return day_of(sim)->progress->is_checked;
}

const struct cpg_checker check_progress = { .property = C17_PROGRESS, .name = "progress" };
