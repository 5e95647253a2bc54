/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The state of a run with partial faults.  A node is *affected* from the start of its fault until
 * that has ended and the ring has run with the node again.
 */
#ifndef SIM_BOUNDS_PARTIAL_H
#define SIM_BOUNDS_PARTIAL_H
#include "exec/totem/wire/wire.h"
#include "test/sim/degraded/bounds.h"

#define KIND(type)	(1u << (type))
#define KINDS_ALL	(KIND(WIRE_TYPE_END) - KIND(WIRE_DATA))
#define KINDS_DATA	(KIND(WIRE_DATA) | KIND(WIRE_BUNDLE))
/* Nodes hear each other by these frames. */
#define KINDS_HEARING	(KIND(WIRE_PROBE) | KIND(WIRE_PROBE_ACK) | KIND(WIRE_JOIN))
/* A running ring and a change of its members need none of these. */
#define KINDS_SPARE	(KIND(WIRE_BEACON) | KIND(WIRE_HEARTBEAT) | KIND(WIRE_LEAVE) \
			    | KIND(WIRE_HOLD_CANCEL) | KIND(WIRE_NOTICE))

struct episode {		/* the time for which one node is affected */
	uint64_t since_ns;	/* 0: the node is not affected */
	uint64_t active_ns;	/* the last tick in which the filter was on or a write was late */
	uint64_t felt_ns;	/* when the fault last kept something from the ring */
	uint64_t earlier_ns;	/* the end of a quarantine that began before it; 0: none did */
	uint64_t admitted_ns;	/* when the node was last in the ring, or could not get there */
	uint32_t lost_kinds;	/* of the dropped frames, without the probes of paths */
	bool is_active;
	bool must_stay_out;	/* It was quarantined, and still loses data frames of any ring. */
	bool has_lasted;	/* The fault was active one failure timeout after `since_ns`. */
	bool was_excluded;
	bool may_be_outside;	/* An exemption has allowed that exclusion. */
};

struct lag {			/* Another member has delivered a message that this one has not. */
	uint64_t since_ns;	/* 0: none has */
	uint32_t ring, place;
	uint32_t checked;	/* the place up to which the later messages were checked */
};

struct witness {		/* what the checkers have seen of one daemon */
	uint64_t dispensable_ns;	/* when the others last could be quorate without it */
	uint64_t quarantine_end_ns;	/* 0: it was never quarantined */
	uint64_t felt_ns[BAD_SICK_MAX];	/* when each fault was first felt in its present wait */
	uint64_t barred_ns;		/* when a member last kept it from joining */
	uint32_t apart;		/* the nodes whose separation from it has been judged */
	uint32_t givers;	/* the daemons that have granted it a full lease */
	struct lag lag;
};

struct partial {
	struct episode episode[BAD_SICK_MAX];
	struct witness node[BAD_NODES_MAX];
	uint32_t started;	/* the nodes that have started during the day */
	uint32_t restart_steps;	/* done so far: first the stop, and then the start */
	uint64_t active_ns;	/* when any fault was last active */
	uint64_t change_ns, stop_ns;
	uint64_t vanished_ns;	/* when a daemon last ended, and no node was notified */
	uint64_t inquorate_ns;	/* when the nodes without an active fault last lacked the votes */
	uint64_t dispensable_ns;	/* when the nodes that are not affected last had them */
	uint64_t quarantine_end_ns;	/* of all quarantines that the faults explain */
	bool has_probation;
};

struct run;

/* bounds_partial.c */
void partial_step(struct run *run);
void partial_on_change(struct run *run, uint32_t node, enum change change);
struct episode *partial_episode(struct run *run, uint32_t node);	/* NULL: not affected */
uint32_t partial_ring(const struct run *run, uint32_t node);	/* the nodes in its ring */
bool partial_is_one_ring(const struct run *run);

/* bounds_partial_members.c */
void partial_members_check(struct run *run);
void partial_quarantine_check(struct run *run, uint32_t keeper, uint32_t node, uint64_t span_ns);

/* bounds_partial_waits.c */
void partial_waits_check(struct run *run);
bool partial_goes_on(const struct run *run);	/* after the day, until the ring has recovered */
#endif
