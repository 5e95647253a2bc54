/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shows outdated.c the refusals that a core obeys.  The core of a release does not come here.
 */
#include "exec/totem/internal.h"
#include "test/sim/quorum/refusal_tap.h"

typeof(outdated_on_probe) __real_outdated_on_probe, __wrap_outdated_on_probe;

bool
__wrap_outdated_on_probe(struct totem *t, uint32_t slot, const struct wire_probe *probe,
    bool is_answer)
{
	const bool obeys = __real_outdated_on_probe(t, slot, probe, is_answer);

	if (obeys)
		refusal_note(t->config.trace_host, t->peer[slot].node_id, probe);
	return obeys;
}
