/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Times in nanoseconds, for code without a clock.
 */
#ifndef BASE_NS_H
#define BASE_NS_H
#include <corosync/util/units.h>

#define NEVER	UINT64_MAX

static inline uint64_t
ns_later(uint64_t a_ns, uint64_t b_ns)
{
	return a_ns > b_ns ? a_ns : b_ns;
}

static inline uint64_t
ns_sooner(uint64_t a_ns, uint64_t b_ns)
{
	return a_ns < b_ns ? a_ns : b_ns;
}
#endif
