/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * For whom a gathering node waits.  This is a part of internal.h.
 */
#ifndef TOTEM_WAIT_H
#define TOTEM_WAIT_H
#include "exec/base/nodebits.h"
#include "exec/totem/totem.h"

enum wait_fact {		/* about a node outside our proposal */
	FACT_MATE = 1,		/* it is in our ring, and that ring has something to lose */
	FACT_INVITED = 2,	/* it may belong to the next ring */
	FACT_JOINED = 4,	/* it gathers, and we hear each other */
	FACT_SOUND = 8,		/* it answers our probes */
	FACT_PARTED = 16,	/* a sound member of the proposal has found it silent */
	FACT_GONE = 32		/* it was given up, or we do not hear it on purpose */
};

enum wait_reason {
	WAIT_NONE,
	WAIT_SETTLING,		/* JOINs that are on their way may change the proposal */
	WAIT_INVITED,
	WAIT_UNFIT,		/* a path may be cut for less than the tolerated silence */
	WAIT_VERDICT		/* the detector decides */
};

struct wait_spans {
	uint64_t settling_ns, invited_ns, unfit_ns;
};

struct wait {
	enum wait_reason reason;
	uint64_t until_ns;
};

struct wait wait_decide(unsigned int facts, uint64_t since_ns, const struct wait_spans *spans);
uint64_t wait_round_ns(const struct totem *t);		/* of JOINs from all to all */
void wait_renew(struct totem *t, struct nodebits set);	/* their waits count from now on */
bool wait_yields(const struct totem *t);
void waits_look(struct totem *t);	/* sets `expected`, `settles` and `due_ns` of `gather` */
#endif
