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
#define BAD_CASES_MAX	8u
#define BAD_LINE_BYTES	128u

enum outage { OUTAGE_NONE, OUTAGE_IN, OUTAGE_OUT, OUTAGE_BOTH, OUTAGE_PAUSE };
enum change { CHANGE_NONE, CHANGE_STOP, CHANGE_KILL, CHANGE_POWER, CHANGE_START, CHANGE_RELOAD };

struct bad_day {
	uint64_t seed;
	uint64_t draw;			/* changes only the random numbers of the network */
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

	size_t case_count;
	char reaches[BAD_CASES_MAX][BAD_LINE_BYTES];	/* names of the tally, or parts of events */
};

struct verdict {
	char what[640];
	bool is_counted[BAD_CASES_MAX];	/* by the tally, for each case of the day */
};

/* bounds.c.  Each event is printed to `story`, unless that is NULL. */
bool bad_day_passes(const struct bad_day *day, FILE *story, struct verdict *verdict);

/* bounds_draw.c */
struct bad_day bad_day_draw(uint64_t seed);
void bad_day_print(const struct bad_day *day);

/* bounds_script.c */
void bad_day_write(const struct bad_day *day, FILE *out);
/* Prints the reason if it returns false. */
bool bad_script_read(const char *path, struct bad_day *ret_day);
bool bad_day_is_possible(const struct bad_day *day);

/* bounds_shrink.c.  Simplifies a day while it fails alike.  Returns false if it passes. */
bool bad_day_shrink(struct bad_day *day, struct verdict *verdict);
#endif
