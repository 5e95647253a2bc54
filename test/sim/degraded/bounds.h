/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A bad day: some members are sick, and meanwhile another one may change.  Times count from the
 * beginning of the day.
 */
#ifndef SIM_BOUNDS_H
#define SIM_BOUNDS_H
#include "test/sim/ring/sim.h"

#define BAD_NODES_MAX	20u
#define BAD_SICK_MAX	4u
#define BAD_CASES_MAX	8u
#define BAD_LINE_BYTES	192u
#define VIOLATIONS_MAX	128u	/* more than there are kinds with their bounds and variants */

enum outage { OUTAGE_NONE, OUTAGE_IN, OUTAGE_OUT, OUTAGE_BOTH, OUTAGE_PAUSE, OUTAGE_DISK };
enum change { CHANGE_NONE, CHANGE_STOP, CHANGE_KILL, CHANGE_POWER, CHANGE_START, CHANGE_RELOAD };

enum bad_quorum {
	BAD_MAJORITY,
	BAD_TWO_NODE,
	BAD_TIE_BREAKER,
	BAD_DEVICE,		/* a device that votes, or a witness that is readable */
	BAD_LOST_DEVICE,	/* its vote is expected, and is not cast */
};

enum scope {
	SCOPE_MEMBER,		/* all frames of the member */
	SCOPE_MULTICAST,	/* only its multicast frames */
	SCOPE_NETWORK,		/* the multicast frames of all nodes */
};

struct filter {			/* On a partial day, an outage drops only the frames that match. */
	enum scope scope;
	uint32_t kinds;		/* one bit for each type of frame; 0: all */
	uint32_t bytes_min, bytes_max;	/* 0: no limit */
};

struct sickness {
	uint32_t node;
	uint64_t at_ns;			/* It lasts from then to the end of the day. */
	struct cable in, out;
	uint64_t cost_ns;		/* processor time for each frame */
	enum outage outage;
	uint64_t outage_at_ns;		/* after `at_ns` */
	uint64_t outage_ns, between_ns, outages;
	/* These three belong to partial days, on which a node has at most two outages. */
	struct filter filter;
	uint64_t second_ns;		/* the length of the second outage */
	uint64_t write_ns;		/* with OUTAGE_DISK; 0: a write hangs until that ends */
	bool is_quiet;			/* the node sends no messages */
};

struct bad_day {
	uint64_t seed;
	uint64_t draw;			/* changes only the random numbers of the network */
	/* the usual times and all leases, and not only the worst case */
	bool demands_usual;
	uint32_t nodes, links;
	uint32_t off_count;		/* so many of the last nodes are off all day */
	bool is_partial;
	bool bypass;
	uint64_t silence_ns, span_ns;
	uint64_t delay_ns, loss_ppm;	/* between all hosts */

	enum bad_quorum quorum;
	bool has_no_provider;		/* The ring must assume that any side may be quorate. */
	uint32_t breaker;		/* the tie breaker */
	uint32_t heavy, extra_votes;	/* that node has so many votes more than one */

	uint32_t sick_count;
	struct sickness sick[BAD_SICK_MAX];

	enum change change;
	uint32_t other;			/* the node that changes */
	uint32_t listener_id;		/* only this node hears its LEAVE or last words; 0: all */
	uint64_t change_at_ns;
	uint64_t down_ns;		/* until the other node starts again; 0: it does not */
	/* Unless it is TOTEM_IDLE, the day begins when the first sick node enters this state. */
	enum totem_state ambush;

	uint32_t restart_id;		/* On a partial day, this node stops too; 0: none does. */
	uint64_t restart_at_ns, restart_down_ns;

	uint64_t gap_ns;		/* between the small messages of each node */
	uint32_t message_bytes;		/* of those messages; 0: 64 */
	uint32_t bulk, bulk_bytes;	/* that node sends messages of this size, unless it is 0 */

	size_t case_count;
	char reaches[BAD_CASES_MAX][BAD_LINE_BYTES];	/* names of the tally, or parts of events */
};

enum violation_kind {		/* the most severe first */
	VIOLATION_PROPERTY,	/* one of V1 to V14, after which the run cannot continue */
	VIOLATION_PROMISE,
	VIOLATION_HEALTHY_EXCLUDED,
	VIOLATION_SICK_EXCLUDED,
	VIOLATION_SICK_DROPPED,	/* the same in an outage, when its ring merges without quorum */
	VIOLATION_NEEDED_EXCLUDED,
	VIOLATION_NEEDED_QUARANTINED,	/* the last kind of forbidden exclusion */
	VIOLATION_OVERTAKEN,
	VIOLATION_FAULTY_RETURN,
	VIOLATION_HEALTHY_LEASE,
	VIOLATION_LEASE_FROM_SICK,
	VIOLATION_LEASE_FOR_SICK,
	VIOLATION_READMISSION,	/* From here on, a time limit is missed. */
	VIOLATION_RECOVERY,
	VIOLATION_WAIT,
	VIOLATION_WAIT_SUM,
	VIOLATION_FLAPPING,
	VIOLATION_BYPASS,
	VIOLATION_KINDS
};

/* How the further runs for bound 7 differ from the day itself. */
enum { VARIANT_NO_BYPASS = 1, VARIANT_LATER_DRAW = 2 };

struct violation {
	enum violation_kind kind;
	int bound;		/* 0: it belongs to no numbered bound */
	uint32_t variant;
	uint32_t nodes;		/* one bit for the index of each affected node */
	uint64_t excess_ns;	/* how long the bound was violated in all, or by how much */
	uint64_t tick_ns;	/* the last tick that `excess_ns` includes */
	uint64_t first_ns;	/* 0: it was found after the run */
	char first[512];	/* describes the first occurrence */
};

struct figures {		/* what a day has cost, whether the bounds allow it or not */
	uint32_t excluded;	/* the running nodes that a ring with quorum went on without */
	uint64_t waited_ns;	/* the largest sum of a healthy node's waits of over a second */
	uint64_t inquorate_ns;	/* in which no node had quorum, although enough of them ran */
};

struct verdict {
	struct figures figures;
	size_t count;
	struct violation list[VIOLATIONS_MAX];
	bool is_unusual;		/* a wait has exceeded its usual time */
	bool is_counted[BAD_CASES_MAX];	/* by the tally, for each case of the day */
};

/* bounds.c.  Each event is printed to `story`, unless that is NULL. */
bool bad_day_passes(const struct bad_day *day, FILE *story, struct verdict *verdict);

/* bounds_faults.c.  Returns NULL if that node stays healthy. */
const struct sickness *bad_day_sickness(const struct bad_day *day, uint32_t node);

/* bounds_verdict.c */
const struct violation *verdict_worst(const struct verdict *verdict);	/* of a failed day */
bool verdict_has_exclusion(const struct verdict *verdict);
bool verdict_misses_limit(const struct verdict *verdict);
void verdict_print(const struct verdict *verdict, const char *prefix);

/* bounds_draw.c */
struct bad_day bad_day_draw(uint64_t seed);
struct bad_day bad_day_draw_flapping(uint64_t seed);
struct bad_day bad_day_draw_overlap(uint64_t seed);
struct bad_day bad_day_draw_return(uint64_t seed);
void bad_quorum_draw(struct prng *prng, struct bad_day *day);

/* bounds_partial_draw.c */
struct bad_day bad_day_draw_partial(uint64_t seed);

/* bounds_script.c */
extern const char *const bad_kind_names[];	/* by type of frame */
/* Each line ends with `end`. */
void bad_day_write(const struct bad_day *day, const char *end, FILE *out);
/* Prints the reason if it returns false. */
bool bad_script_read(const char *path, struct bad_day *ret_day);
bool bad_day_is_possible(const struct bad_day *day);

/* bounds_shrink.c.  Simplifies a day while its worst violation stays.  Returns false if the day
 * passes. */
bool bad_day_shrink(struct bad_day *day, struct verdict *verdict);
#endif
