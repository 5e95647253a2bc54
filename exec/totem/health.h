/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The state of health.c.  This is a part of internal.h.
 */
#ifndef TOTEM_HEALTH_H
#define TOTEM_HEALTH_H
#include "exec/totem/wire/wire.h"

#define HEALTH_ROUNDS	32u

struct score {			/* of one member */
	uint32_t points, answers;	/* the latter in a row */
	bool doubted;			/* it gets a probe in the next round */
	uint64_t seconded_ns;		/* until then a third member is known to doubt it */
	struct totem_health shown;
};

struct health {			/* members are named by their index in the installed ring */
	bool on;
	uint64_t due_ns;
	uint32_t begun, judged;		/* rounds */
	size_t witness;
	struct health_round {
		uint64_t sent_ns;
		size_t witness;
		struct nodebits asked, answered;
	} round[HEALTH_ROUNDS];
};

void health_begin(struct totem *t);	/* a ring was installed */
void health_doubt(struct totem *t, uint32_t slot);	/* a frame to it or from it is overdue */
void health_timer(struct totem *t);
void health_on_probe(struct totem *t, uint32_t slot, const struct wire_probe *probe);
void health_on_answer(struct totem *t, uint32_t slot, const struct wire_probe *answer);
#endif
