/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The ring's and the network's counters as log lines, for SIGUSR2.
 */
#include <inttypes.h>
#include <syslog.h>

#include "exec/services/engines.h"
#include "exec/ring/shell_internal.h"

static void
dump_ring(struct shell *shell)
{
	const struct totem_stats *s = totem_stats(shell->totem);
	struct totem_ring_id ring = totem_ring(shell->totem);
	size_t count;

	(void) totem_members(shell->totem, &count);
	shell_log(shell, "TOTEM", LOG_NOTICE, "state %s, ring %" PRIu32 ".%" PRIx64 " of %zu"
	    " members, rotation %.3f ms, window %" PRIu32 " frames",
	    totem_state_name(totem_state(shell->totem)), ring.rep, ring.seq, count,
	    (double) s->rotation_ns / 1e6, s->window_frames);
	shell_log(shell, "TOTEM", LOG_NOTICE, "tokens sent %" PRIu64 " received %" PRIu64
	    " repeated %" PRIu64 "; data frames sent %" PRIu64 " received %" PRIu64 " repeated %"
	    PRIu64, s->token_tx, s->token_rx, s->token_retransmit_tx, s->data_tx, s->data_rx,
	    s->data_retransmit_tx);
	shell_log(shell, "TOTEM", LOG_NOTICE, "messages sent %" PRIu64 " (%" PRIu64 " bytes)"
	    " delivered %" PRIu64 " (%" PRIu64 " bytes); pauses %" PRIu64, s->message_tx,
	    s->message_bytes_tx, s->message_rx, s->message_bytes_rx, s->pauses);
	for (enum totem_state state = 0; state < TOTEM_STATE_COUNT; state++)
		if (s->entered[state] > 0)
			shell_log(shell, "TOTEM", LOG_NOTICE, "entered %s %" PRIu64 " times, token"
			    " lost there %" PRIu64 " times", totem_state_name(state),
			    s->entered[state], s->token_lost[state]);
	for (enum totem_drop drop = 0; drop < TOTEM_DROP_COUNT; drop++)
		if (s->dropped[drop] > 0)
			shell_log(shell, "TOTEM", LOG_NOTICE, "dropped %s %" PRIu64,
			    totem_drop_name(drop), s->dropped[drop]);
}

static void
dump_net(struct shell *shell)
{
	const struct net_stats *s = links_stats(shell->links);

	shell_log(shell, "NET", LOG_NOTICE, "datagrams sent %" PRIu64 " in %" PRIu64 " calls,"
	    " received %" PRIu64 " in %" PRIu64 " calls; GSO %s, GRO %s", s->tx_datagrams,
	    s->tx_calls, s->rx_datagrams, s->rx_calls, s->gso ? "on" : "off",
	    s->gro ? "on" : "off");
	shell_log(shell, "NET", LOG_NOTICE, "not sent because buffers were full %" PRIu64 ", send"
	    " errors %" PRIu64 ", from unknown addresses %" PRIu64 ", port-closed reports %" PRIu64
	    ", receive buffer %" PRIu32 " bytes", s->tx_dropped, s->tx_errors, s->rx_unknown_source,
	    s->refused, s->rcvbuf_bytes);
	if (shell->keys.own != nullptr)
		shell_log(shell, "NET", LOG_NOTICE, "not opened: in clear %" PRIu64 ", other key %"
		    PRIu64 ", other cipher %" PRIu64 ", forged or damaged %" PRIu64 ", replayed %"
		    PRIu64 ", of unproven sessions %" PRIu64, s->rx_dropped[CRYPTO_CLEAR],
		    s->rx_dropped[CRYPTO_OTHER_KEY], s->rx_dropped[CRYPTO_OTHER_CIPHER],
		    s->rx_dropped[CRYPTO_FORGED], s->rx_dropped[CRYPTO_REPLAYED],
		    s->rx_dropped[CRYPTO_UNPROVEN]);
}

static void
dump_links(struct shell *shell)
{
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		const struct net *net = links_net(shell->links, link);
		const struct net_stats *s = net == nullptr ? nullptr : net_stats(net);
		char address[INET6_ADDRSTRLEN];

		if (s != nullptr)
			shell_log(shell, "NET", LOG_NOTICE, "link %" PRIu32 " at %s: sent %" PRIu64
			    ", received %" PRIu64 ", not sent %" PRIu64, link,
			    net_address_text(net_local(net), address, sizeof address),
			    s->tx_datagrams, s->rx_datagrams, s->tx_dropped + s->tx_errors);
	}
}

/* System calls, which are the largest cost of a daemon.  The main loop does not count how often it
 * waits, so each call of a handler counts as one.  At full load the sum differs from the kernel's
 * count by less than a tenth. */
static void
dump_calls(struct shell *shell)
{
	const struct net_stats *net = links_stats(shell->links);
	uint64_t clients = 0, wakes = 0, network = net->tx_calls + net->rx_calls;

	if (shell->engines != nullptr)
		engines_calls(shell->engines, &clients, &wakes);
	wakes += shell->wakes;
	shell_log(shell, "MAIN", LOG_NOTICE, "system calls %" PRIu64 ": network %" PRIu64 ", timer"
	    " %" PRIu64 ", clients %" PRIu64 ", waiting %" PRIu64,
	    network + shell->timer_calls + clients + wakes, network, shell->timer_calls, clients,
	    wakes);
}

void
shell_dump(struct shell *shell)
{
	dump_ring(shell);
	dump_net(shell);
	dump_links(shell);
	dump_calls(shell);
	if (shell->engines != nullptr)
		engines_dump(shell->engines);
}
