/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Waiting without sleeping.  Both sides of a call do it, because falling asleep and being woken
 * takes several times as long as the answer.  It only helps while the other side runs on another
 * processor.  So after each vain attempt, twice as many waits sleep at once.
 */
#ifndef COROSYNC_IPC_SPIN_H
#define COROSYNC_IPC_SPIN_H
#include <stdint.h>

#define IPC_SPIN_MISSES_MAX	8u

struct ipc_spin {
	uint32_t misses;	/* vain attempts in a row */
	uint32_t pause;		/* so many waits make none */
};

/* Is this wait to begin with an attempt?  Then ipc_spin_end() must be called. */
static inline bool
ipc_spin_begin(struct ipc_spin *spin)
{
	if (spin->pause == 0)
		return true;
	spin->pause--;
	return false;
}

/* Returns `hit`: what was awaited came. */
static inline bool
ipc_spin_end(struct ipc_spin *spin, bool hit)
{
	if (hit) {
		spin->misses = 0;
		return true;
	}
	if (spin->misses < IPC_SPIN_MISSES_MAX)
		spin->misses++;
	spin->pause = 1u << spin->misses;
	return false;
}

/* Between two looks at the other side's memory. */
static inline void
ipc_spin_relax(void)
{
#if defined(__x86_64__) || defined(__i386__)
	__builtin_ia32_pause();
#endif
}
#endif
