/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The common part of deliberate false reports: those about the ring (mutant.c) and those about
 * process groups (cpg/lies.c).  The run itself is not changed, but one of its events is reported
 * falsely.
 */
#ifndef SIM_LIE_H
#define SIM_LIE_H
#include <stdint.h>

struct lie {			/* the first member of each description of a false report */
	const char *name;
	uint32_t property;	/* the property that it violates */
	const char *what;
};

struct occasion {
	uint64_t countdown;	/* occasions to let pass before the report */
	bool taken;		/* the false report was made */
};

/* Call it at each occasion.  Returns whether to make the false report now. */
static inline bool
occasion_take(struct occasion *occasion)
{
	if (occasion->taken)
		return false;
	if (occasion->countdown > 0) {
		occasion->countdown--;
		return false;
	}
	occasion->taken = true;
	return true;
}
#endif
