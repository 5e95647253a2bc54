/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * One run of a bad day, as its player and its checkers see it.  Times are those of the simulator,
 * and a set of nodes has one bit for each index.
 */
#ifndef SIM_BOUNDS_RUN_H
#define SIM_BOUNDS_RUN_H
#include "exec/base/ns.h"
#include "test/sim/degraded/bounds.h"
#include "test/sim/degraded/bounds_partial.h"

#define TICK_NS		(5 * MS_NS)
#define RESUME_NS	(500 * MS_NS)	/* that a ring may need after an outage */
#define SLOW_NS		(25 * SEC_NS)	/* for which a slow member may hold up the ring */
#define QUICK_NS	(400 * MS_NS)	/* the longest quick rotation */
#define WAITS_MAX	4096u

struct probes {			/* to and from a node behind a slow line */
	uint64_t sent, dropped;
};

struct client {
	uint64_t sent_ns;	/* of the message for which it waits; 0: there is none */
	uint64_t served_ns;	/* when the one before came back */
	uint64_t next_ns, sum_ns, waited_ns;
	uint64_t ring_stall_ns;	/* of the others at its deadline, if it has just started */
	struct probes probes[BAD_SICK_MAX];	/* at `sent_ns` */
	size_t periods;		/* its rings that were checked */
	bool lacks_quorum;	/* as its ring was told in the last tick */
};

struct patient {		/* a node with a sickness */
	const struct sickness *sickness;
	bool may_be_silent;
	bool has_begun, is_out;
	uint64_t outages;	/* that have begun */
	/* When its last series of outages began, and how many had begun at the end of that. */
	uint64_t series_ns, series_outages;
	uint64_t measured_from_ns;	/* when the last node began to measure its new round trip */
	bool has_seemed_silent;	/* before its first late answer, and was dispensable then */
	struct probes probes;
	uint64_t dropped_ns;	/* when its line last dropped a probe */
	/* These faults in a long stall count until the node is a full member again. */
	bool has_relapsed, has_held_up, has_lost, is_near_limit;
	bool was_dropped;	/* by a merge without quorum; it counts for as long */
	uint64_t near_limit_ns;	/* when a stall was last near the limit of a slow member */
	uint64_t failures, failure_ns;	/* long waits that ended without it; the last one's start */
	bool lacks_lease;	/* in this tick, as the holder or the giver */
	bool is_harmless;	/* its loss had cost no second when another node's fault began */
};

struct run {
	const struct bad_day *day;
	struct sim *sim;	/* NULL after the run */
	struct verdict *verdict;	/* shared by all runs of the day */
	uint32_t variant;
	uint64_t begun_ns;
	uint64_t changed_ns, returned_ns;	/* of the other node; 0: not yet */
	uint64_t fault_ns;	/* when a fault last began, or a node changed */
	uint64_t outage_ns;	/* when a node was last in an outage */
	uint64_t stall_ns;	/* since then a healthy node has waited in vain; NEVER */
	uint64_t inquorate_ns;	/* when the healthy nodes last could not have quorum */
	uint64_t minority_ns;	/* when they last had no strict majority */
	bool has_long_wait;	/* a node has waited for over a second */
	bool is_excluded;	/* a sick node has been */
	struct figures figures;
	struct partial partial;
	struct patient patient[BAD_SICK_MAX];
	struct client client[BAD_NODES_MAX];
	size_t wait_count;
	uint64_t wait_ns[WAITS_MAX];	/* of the first sick node */
};

/* bounds_faults.c: what follows from the faults alone */
uint64_t sickness_answered_ppm(const struct sickness *sick);	/* the share of its round trips */
uint64_t sickness_trip_ns(const struct sickness *sick);
bool sickness_is_lossy(const struct bad_day *day, const struct sickness *sick);
bool sickness_may_be_silent(const struct bad_day *day, const struct sickness *sick);
uint64_t sickness_change_ns(const struct sickness *sick);	/* what it may add to a change */
uint64_t day_change_ns(const struct bad_day *day);		/* the same for all sick nodes */
uint64_t day_deadline_ns(const struct bad_day *day);
uint32_t day_votes(const struct bad_day *day, uint32_t node);
uint32_t day_expected_votes(const struct bad_day *day);
bool day_is_exclusive(const struct bad_day *day);	/* Only one side can be quorate. */
bool day_has_majority(const struct bad_day *day, uint32_t nodes);
bool day_has_quorum(const struct bad_day *day, uint32_t nodes);
bool day_leases_suffice(const struct bad_day *day, uint32_t givers);
uint64_t run_outage_ns(const struct run *run, const struct sickness *sick, uint64_t number);
uint32_t run_running(const struct run *run);
uint32_t run_healthy(const struct run *run);	/* those that run, and are not sick yet */
bool run_is_quorum(const struct run *run, uint32_t nodes);	/* A device votes for one half. */
uint32_t run_ring_nodes(const struct run *run, const struct ring *ring, bool only_alive);

/* bounds_verdict.c.  The run continues after a violation. */
struct violation *violation_note(const struct run *run, enum violation_kind kind, int bound,
    uint32_t nodes, const char *format, ...) __attribute__((format(printf, 5, 6)));
void violation_tick(const struct run *run, struct violation *v);	/* it lasts in this tick */

/* bounds_members.c: who may be excluded */
void members_on_fault(struct run *run, uint32_t node);	/* a short fault or a change begins */
void members_check(struct run *run);
void members_promises_check(struct run *run, const struct host *giver);
bool ring_is_merge(const struct history *h, const struct ring *old, const struct ring *ring);
bool members_may_be_apart(const struct run *run);

/* bounds_flapping.c */
void flapping_check(struct run *run);

/* bounds_waits.c: how long programs may wait */
void waits_check(struct run *run);
uint64_t waits_unusual_note(struct run *run);
void waits_sum_check(struct run *run);
#endif
