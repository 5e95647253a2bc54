/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The ring's and the network's counters as log lines, for SIGUSR2.
 */
#include <inttypes.h>
#include <syslog.h>

#include "exec/observer/internal.h"

static void
dump_ring(const struct observer *o)
{
	const struct totem_stats *s = totem_stats(o->totem);
	struct totem_ring_id ring = totem_ring(o->totem);
	size_t count;

	(void) totem_members(o->totem, &count);
	observer_log(o, "TOTEM", LOG_NOTICE, "state %s, ring %" PRIu32 ".%" PRIx64 " of %zu "
	    "members, token rotation %.3f ms, send window %" PRIu32 " frames",
	    totem_state_name(totem_state(o->totem)), ring.rep, ring.seq, count,
	    (double) s->rotation_ns / 1e6, s->window_frames);
	observer_log(o, "TOTEM", LOG_NOTICE, "tokens sent %" PRIu64 " received %" PRIu64 " "
	    "retransmitted %" PRIu64 "; data frames sent %" PRIu64 " received %" PRIu64 " "
	    "retransmitted %" PRIu64, s->token_tx, s->token_rx, s->token_retransmit_tx, s->data_tx,
	    s->data_rx, s->data_retransmit_tx);
	observer_log(o, "TOTEM", LOG_NOTICE, "messages sent %" PRIu64 " (%" PRIu64 " bytes)"
	    " delivered %" PRIu64 " (%" PRIu64 " bytes); pauses %" PRIu64, s->message_tx,
	    s->message_bytes_tx, s->message_rx, s->message_bytes_rx, s->pauses);
	for (enum totem_state state = 0; state < TOTEM_STATE_COUNT; state++)
		if (s->entered[state] > 0)
			observer_log(o, "TOTEM", LOG_NOTICE, "entered %s %" PRIu64 " times, token"
			    " lost there %" PRIu64 " times", totem_state_name(state),
			    s->entered[state], s->token_lost[state]);
	for (enum totem_drop drop = 0; drop < TOTEM_DROP_COUNT; drop++)
		if (s->dropped[drop] > 0)
			observer_log(o, "TOTEM", LOG_NOTICE, "frames dropped for the reason '%s': "
			    "%" PRIu64, totem_drop_name(drop), s->dropped[drop]);
}

static void
dump_net(const struct observer *o, bool is_encrypted)
{
	const struct net_stats *s = links_stats(o->config.links);

	observer_log(o, "NET", LOG_NOTICE, "datagrams sent %" PRIu64 " in %" PRIu64 " calls,"
	    " received %" PRIu64 " in %" PRIu64 " calls; GSO %s, GRO %s", s->tx_datagrams,
	    s->tx_calls, s->rx_datagrams, s->rx_calls, s->gso ? "on" : "off",
	    s->gro ? "on" : "off");
	observer_log(o, "NET", LOG_NOTICE, "not sent because buffers were full %" PRIu64 ", send"
	    " errors %" PRIu64 ", from unknown addresses %" PRIu64 ", port-closed reports %" PRIu64
	    ", receive buffer %" PRIu32 " bytes", s->tx_dropped, s->tx_errors, s->rx_unknown_source,
	    s->refused, s->rcvbuf_bytes);
	if (is_encrypted)
		observer_log(o, "NET", LOG_NOTICE, "packets that were not decrypted: unencrypted "
		    "%" PRIu64 ", other key %" PRIu64 ", other cipher %" PRIu64 ", forged or "
		    "damaged %" PRIu64 ", replayed %" PRIu64 ", from senders that are not "
		    "authenticated yet %" PRIu64, s->rx_dropped[CRYPTO_CLEAR],
		    s->rx_dropped[CRYPTO_OTHER_KEY], s->rx_dropped[CRYPTO_OTHER_CIPHER],
		    s->rx_dropped[CRYPTO_FORGED], s->rx_dropped[CRYPTO_REPLAYED],
		    s->rx_dropped[CRYPTO_UNPROVEN]);
}

static void
dump_links(const struct observer *o)
{
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		const struct net *net = links_net(o->config.links, link);
		const struct net_stats *s = net == nullptr ? nullptr : net_stats(net);
		char address[INET6_ADDRSTRLEN];

		if (s != nullptr)
			observer_log(o, "NET", LOG_NOTICE, "link %" PRIu32 " at %s: sent %" PRIu64
			    ", received %" PRIu64 ", not sent %" PRIu64, link,
			    net_address_text(net_local(net), address, sizeof address),
			    s->tx_datagrams, s->rx_datagrams, s->tx_dropped + s->tx_errors);
	}
}

void
observer_dump(const struct observer *o, bool is_encrypted)
{
	dump_ring(o);
	dump_net(o, is_encrypted);
	dump_links(o);
}
