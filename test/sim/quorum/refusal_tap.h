/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Connects the core's internals with outdated.c.  Their headers use the same names for other types.
 */
#ifndef SIM_CPG_REFUSAL_TAP_H
#define SIM_CPG_REFUSAL_TAP_H
#include "exec/totem/wire/wire.h"

struct host;

/* The daemon of this host obeys the refusal in a probe of that node. */
void refusal_note(const struct host *host, uint32_t node_id, const struct wire_probe *probe);
#endif
