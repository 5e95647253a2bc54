/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The last milliseconds of a node in its ring.
 */
#include "exec/services/engines.h"
#include "exec/lastword/last_words.h"
#include "exec/ring/shell_internal.h"

#define FAREWELL_NS	UINT64_C(10000000)	/* for the last messages of engines */
#define LINGER_NS	UINT64_C(50000000)	/* for leases that are given back */

/* Let the engines send their last messages, and wait until these were delivered here, because then
 * all members get them. */
static void
farewell(struct shell *shell)
{
	uint64_t until_ns = shell_now_ns() + FAREWELL_NS;

	if (shell->engines == NULL || !engines_leave(shell->engines))
		return;
	shell_turn_alone(shell, 0);
	while (!engines_have_left(shell->engines) && shell_now_ns() < until_ns)
		shell_turn_alone(shell, 1);
}

void
shell_linger(struct shell *shell)
{
	uint64_t until_ns = shell_now_ns() + LINGER_NS;

	while (shell->words_silent && shell_now_ns() < until_ns
	    && totem_promised_ns(shell->totem) > until_ns)
		shell_turn_alone(shell, 1);
}

void
shell_leave(struct shell *shell)
{
	farewell(shell);
	totem_leave(shell->totem, shell_now_ns());
	shell_drain(shell);
	shell->words_silent = true;
	if (shell->config.words != NULL)
		last_words_silence(shell->config.words);
}
