/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Deliberate bugs, at least one for each property.  A mutant changes what one node reports, between
 * the outputs of its core and the history.  The run itself is not changed.  A checker that does not
 * notice its mutant proves nothing.
 */
#ifndef SIM_MUTANT_H
#define SIM_MUTANT_H
#include "test/sim/checks/lie.h"
#include "test/sim/ring/sim.h"

struct mutant {
	struct lie lie;
	void (*event)(struct sim *sim, const struct event *event);
};

extern const struct mutant mutants[];
extern const size_t mutant_count;

void mutation_init(struct sim *sim);
void mutation_done(struct sim *sim);
void mutation_event(struct sim *sim, const struct event *event);

/* record.c: records an event that no mutant changes any more */
void record_plain(struct sim *sim, const struct event *event);
#endif
