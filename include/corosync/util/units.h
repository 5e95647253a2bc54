/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Units of time.  They stand apart from clock.h for the code that must not read a clock.
 */
#ifndef COROSYNC_UTIL_UNITS_H
#define COROSYNC_UTIL_UNITS_H
#include <stdint.h>

#define US_NS	UINT64_C(1000)
#define MS_NS	UINT64_C(1000000)
#define SEC_NS	UINT64_C(1000000000)
#endif
