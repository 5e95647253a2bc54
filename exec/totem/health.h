/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The state of health.c.  This is a part of internal.h.
 */
#ifndef TOTEM_HEALTH_H
#define TOTEM_HEALTH_H
#include "exec/totem/wire/wire.h"

struct score {			/* of one member */
	uint32_t points;
	uint64_t doubted_ns;		/* it gets a probe if the next round comes sooner */
	uint64_t witness_ns;		/* when it last was the witness */
	uint64_t seconded_ns;		/* until then a third member is known to doubt it */
	struct totem_health shown;
};

struct health {			/* members are named by their index in the installed ring */
	bool on;
	uint64_t due_ns, asked_ns;
	uint64_t judged_ns;		/* earlier questions have been judged */
	size_t witness, turn;
};

void health_begin(struct totem *t);	/* a ring was installed */
void health_doubt(struct totem *t, uint32_t slot);	/* a frame to it or from it is overdue */
void health_timer(struct totem *t);
void health_on_probe(struct totem *t, uint32_t slot, const struct wire_probe *probe);
#endif
