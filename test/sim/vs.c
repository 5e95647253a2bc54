/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * vs: the ring alone, its properties V1 to V14.
 *
 *	vs --seeds 1 2000			a sweep; runner/command.c has all options
 *	SIM_LARGE=yes vs --seeds 1 2000		all seeds have this mode of README.md
 */
#include "test/sim/runner/campaign.h"
#include "test/sim/mixed/mixed.h"

typeof(rules_check) __real_rules_check, __wrap_rules_check;

/* The host calls this function for each new ring. */
void
__wrap_rules_check(struct sim *sim, struct host *host, const struct totem_configuration *config)
{
	__real_rules_check(sim, host, config);
	mixed_ring_note(sim, host);
}

static const struct lie *
vs_lie(size_t index)
{
	return &mutants[index].lie;
}

int
main(int argc, char **argv)
{
	struct subject subject = { .program = "vs", .lie = vs_lie, .lie_count = mutant_count,
	    .modes = ~(uint32_t) MODES_EVERYDAY };

	return command_main(argc, argv, &subject);
}
