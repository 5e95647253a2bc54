/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Functions of scenario.c that all files of scenarios use.
 */
#ifndef SIM_SCENARIO_H
#define SIM_SCENARIO_H
#include <stdlib.h>
#include <string.h>

#include "test/sim/ring/sim.h"
#include "test/support/libcheck.h"

#define FRAME_TYPE_AT	5u
/* This only ends an endless loop.  A scenario may get little of a busy machine. */
#define SCENARIO_TIMEOUT_S	1800

/* libcheck selects only whole cases.  With SIM_SCENARIO=NAME only the test of that name runs. */
static inline bool
scenario_is_wanted(const char *name)
{
	const char *wanted = getenv("SIM_SCENARIO");

	return wanted == nullptr || strcmp(wanted, name) == 0;
}

#undef tcase_add_test
#undef tcase_add_loop_test
#define tcase_add_test(tc, test) tcase_add_loop_test(tc, test, 0, 1)
#define tcase_add_loop_test(tc, test, from, to) \
	tcase_add_loop_exit_test(tc, test, 0, from, scenario_is_wanted(#test) ? (to) : (from))

/* Starts a calm cluster and waits until all nodes are in one ring. */
struct sim *world(uint32_t nodes, uint32_t seq_first, uint64_t seed);
void load(struct sim *sim, uint32_t host, uint32_t count, uint32_t len);
void load_all(struct sim *sim, uint32_t count, uint32_t len);
/* Separates the hosts from `first` on from the others. */
void islands(struct sim *sim, uint32_t first);
/* Whether `count` hosts from `first` on are in a ring of exactly these hosts. */
bool in_one_ring(const struct sim *sim, uint32_t first, uint32_t count);
/* Returns the time until the survivors are in a ring of their own. */
uint64_t repair_ns(struct sim *sim, uint64_t limit_ns);
/* Checks that all messages are delivered within 5 s, that no property was violated, and that the
 * configuration does not change any more.  Frees `sim`. */
void all_is_well(struct sim *sim);

/* scenario_rare.c: situations that few seeds reach */
TCase *scenario_rare(void);
/* scenario_bypass.c: a member that the token leaves out */
TCase *scenario_bypass(void);
/* scenario_behind.c: a member that is behind the others */
TCase *scenario_behind(void);
/* scenario_quick.c: the promised times of repairs */
TCase *scenario_quick(void);
/* scenario_bridge.c: dead paths */
TCase *scenario_bridge(void);
/* scenario_receive.c: members that do not receive all frames */
TCase *scenario_receive(void);
/* scenario_wait.c: nodes that the others wait for, or do not wait for */
TCase *scenario_wait(void);
/* scenario_slow.c: lines with a long delay */
TCase *scenario_slow(void);
/* scenario_nodes.c: changes of the node list */
TCase *scenario_nodes(void);
/* scenario_outdated.c: nodes with an older file */
TCase *scenario_outdated(void);
/* scenario_large.c: rings that are large enough for a collector */
TCase *scenario_large(void);
#endif
