/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A bad day: one member is sick, and meanwhile another one may change.  Times count from the
 * beginning of the sickness.
 */
#ifndef SIM_BOUNDS_H
#define SIM_BOUNDS_H
#include "test/sim/sim.h"

#define BAD_NODES_MAX	20u

enum outage { OUTAGE_NONE, OUTAGE_IN, OUTAGE_OUT, OUTAGE_BOTH, OUTAGE_PAUSE };
enum change { CHANGE_NONE, CHANGE_STOP, CHANGE_KILL, CHANGE_POWER, CHANGE_START, CHANGE_RELOAD };

struct bad_day {
	uint64_t seed;
	uint32_t nodes, links, sick, other;
	bool bypass;
	uint64_t silence_ns, span_ns;
	uint64_t delay_ns;		/* between all hosts */

	struct cable in, out;		/* of the sick host, all the time */
	uint64_t cost_ns;		/* its processor time for each frame */
	enum outage outage;
	uint64_t outage_at_ns, outage_ns, between_ns, outages;

	enum change change;
	uint64_t change_at_ns;
	uint64_t down_ns;		/* until the other node starts again; 0: it does not */
	/* The sickness begins only when its node enters this state, unless that is TOTEM_IDLE. */
	enum totem_state ambush;

	uint64_t gap_ns;		/* between the small messages of each node */
	uint32_t bulk, bulk_bytes;	/* that node sends messages of this size, unless it is 0 */
	bool is_quiet;			/* the sick node sends no messages */
};

struct bad_day bad_day_draw(uint64_t seed);
void bad_day_print(const struct bad_day *day);
#endif
