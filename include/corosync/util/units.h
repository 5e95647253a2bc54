/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Units of time.  They stand apart from clock.h for the code that must not read a clock.
 */
#ifndef COROSYNC_UTIL_UNITS_H
#define COROSYNC_UTIL_UNITS_H
#include <stdint.h>

constexpr uint64_t US_NS = 1'000;
constexpr uint64_t MS_NS = 1'000'000;
constexpr uint64_t SEC_NS = 1'000'000'000;
#endif
