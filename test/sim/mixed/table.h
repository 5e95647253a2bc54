/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The table through which the simulator calls the core of a release.  Each side compiles this file
 * with the totem.h of its own version.
 */
#ifndef SIM_MIXED_TABLE_H
#define SIM_MIXED_TABLE_H
#include "exec/totem/totem.h"

/* These numbers show most changes of the types that both sides exchange.  Later notices and traces
 * may be appended. */
#define CORE_SHAPE { \
	sizeof(struct totem_config), sizeof(struct totem_output), \
	sizeof(struct totem_stats), TOTEM_CAUSE_COUNT, offsetof(struct totem_trace, c), \
	sizeof(struct totem_promises), sizeof(struct totem_holders), \
	sizeof(struct totem_member), sizeof(struct totem_departure), sizeof(struct totem_bypass), \
	sizeof(struct totem_health), sizeof(struct totem_path), sizeof(struct totem_round_trips), \
	sizeof(struct totem_peer), TOTEM_TRACE_SILENCE + 1, TOTEM_CAUSE_LOSSY, TOTEM_NOTICE_LOSSY }

struct core_table {
	size_t shape[sizeof (size_t[]) CORE_SHAPE / sizeof(size_t)];
	typeof(totem_new) *totem_new;
	typeof(totem_free) *totem_free;
#define CALL(type, name, parameters, arguments)	typeof(name) *name;
#include "calls.inc"
#undef CALL
};
#endif
