/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The only symbol of the shared object that mixed.sh links from the core of a release.  When the
 * present totem.h differs from that of the release, the functions that translate belong here.
 */
#include "exec/totem/totem.h"

/* In the release only a strict majority acts. */
static void
totem_tie_set(struct totem *totem, uint32_t node_id)
{
	(void) totem;
	(void) node_id;
}

#include "test/sim/mixed/table.h"

__attribute__((visibility("default"))) const struct core_table core_table = {
	.shape = CORE_SHAPE, .totem_new = totem_new, .totem_free = totem_free,
#define CALL(type, name, parameters, arguments)	.name = name,
#include "test/sim/mixed/calls.inc"
};
