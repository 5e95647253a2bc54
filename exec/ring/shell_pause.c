/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * To wake a process costs more than a message.  So while messages come quickly, the daemon pauses
 * for a moment, and then finds several.  A message that comes alone never meets a pause.
 *
 * This is the only place where the main thread sleeps on purpose.  On two processors, the message
 * rate of three nodes falls by so much without each of the reasons:
 *
 *	single frames trickle in		21 % for one message after the other
 *	a client floods (exec/ipc/poll.c)	20 % for messages up to 1 KiB
 *	a client is starved (exec/ipc/aside.c)	12 % for three senders of 8 KiB or more
 */
#include <corosync/ipc/steady.h>

#include "exec/ring/shell_internal.h"
#include "exec/services/engines.h"

#define PAUSE_NS		UINT64_C(100000)
#define FILL_PAUSES_MAX		5u
#define TRICKLE_PAUSE_NS	UINT64_C(250000)
#define TRICKLE_FRAMES_MAX	2u	/* in a turn; a burst has more, and the token follows it */

static void
sleep_until(struct shell *shell, uint64_t due_ns)
{
	const uint64_t now_ns = shell_now_ns();
	const struct timespec wait = steady_wait(now_ns, due_ns);

	if (due_ns <= now_ns)
		return;
	shell->timer_calls++;
	(void) clock_nanosleep(CLOCK_MONOTONIC, 0, &wait, nullptr);
}

/* Does the keeper of the token send single frames in quick succession?  After a pause that gained
 * nothing or delayed the token, the next ones are left out. */
static bool
trickles(struct shell *shell)
{
	const struct totem_stats *stats = totem_stats(shell->totem);
	struct shell_trickle *trickle = &shell->trickle;
	const uint64_t frames = stats->data_rx - trickle->frames;
	const bool quick = stats->token_rx == trickle->tokens
	    && shell->received_ns - trickle->at_ns < frames * PAUSE_NS;
	const bool paused = trickle->paused;

	*trickle = (struct shell_trickle) { .frames = stats->data_rx, .tokens = stats->token_rx,
	    .at_ns = shell->received_ns, .tries = trickle->tries };
	if (paused)
		return ipc_spin_end(&trickle->tries, quick);
	return quick && frames <= TRICKLE_FRAMES_MAX && ipc_spin_begin(&trickle->tries);
}

void
shell_pause(struct shell *shell)
{
	const uint64_t kept_ns = totem_kept_until_ns(shell->totem);
	const uint64_t due_ns = shell->received_ns + TRICKLE_PAUSE_NS;

	if (trickles(shell) && kept_ns > shell->received_ns + PAUSE_NS / 2) {
		shell->trickle.paused = due_ns < kept_ns;
		sleep_until(shell, due_ns < kept_ns ? due_ns : kept_ns);
	}
	/* A token that hurries round for a few messages takes the processors from the clients. */
	for (unsigned int i = 0; i < FILL_PAUSES_MAX && shell->engines != nullptr
	    && engines_are_filling(shell->engines); i++) {
		shell->streams = true;
		sleep_until(shell, shell_now_ns() + PAUSE_NS);
	}
}
