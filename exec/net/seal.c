/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Between the frames of the host and those of the network, when there is a key.
 */
#include "exec/net/net_internal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

int
seal_init(struct net *net, const struct net_config *config)
{
	net->seal.crypto = config->crypto;
	net->seal.strange = config->strange;
	net->seal.strange_host = config->strange_host;
	if (config->crypto == NULL)
		return 0;
	net->seal.arena = malloc(NET_SEAL_ARENA_BYTES);
	net->seal.turn_due = true;
	return net->seal.arena == NULL ? -ENOMEM : 0;
}

const uint8_t *
seal_frame(struct net *net, const uint8_t *data, size_t *len)
{
	struct seal *seal = &net->seal;
	size_t room = *len + NET_SEAL_BYTES;
	uint8_t *at;

	if (seal->crypto == NULL)
		return data;
	if (room > net->frame_bytes_max) {
		net->stats.tx_errors++;
		return NULL;
	}
	if (seal->arena_used + room > NET_SEAL_ARENA_BYTES)
		batch_flush(net);
	if (net->batch.entry_count == 0) {
		seal->arena_used = 0;
		/* Frames for a port never wait in the batch. */
		if (net->iba == NULL || seal->turn_due)
			crypto_turn(seal->crypto);
		seal->turn_due = false;
	}
	at = seal->arena + seal->arena_used;
	*len = crypto_seal(seal->crypto, data, *len, at);
	if (*len == 0) {
		net->stats.tx_errors++;
		return NULL;
	}
	seal->arena_used += (room + 15) & ~(size_t) 15;
	return at;
}

const uint8_t *
seal_open(struct net *net, uint8_t *data, size_t *len, const struct net_address *source,
    struct net_peer_counts *counts)
{
	const struct seal *seal = &net->seal;
	struct crypto_opened opened;
	enum crypto_verdict verdict = crypto_open(seal->crypto, data, *len, &opened);
	bool strange = verdict == CRYPTO_CLEAR || verdict == CRYPTO_OTHER_KEY
	    || verdict == CRYPTO_OTHER_CIPHER;

	if (opened.reply_len > 0) {
		batch_send_now(net, source, opened.reply, opened.reply_len);
		if (seal->spread != NULL)
			seal->spread(seal->spread_host, net, source, opened.reply,
			    opened.reply_len);
	}
	counts->rx_errors += strange || verdict == CRYPTO_FORGED || verdict == CRYPTO_REPLAYED;
	*len = opened.len;
	if (verdict == CRYPTO_OPENED)
		return opened.data;
	net->stats.rx_dropped[verdict]++;
	if (strange && seal->strange != NULL)
		seal->strange(seal->strange_host, verdict, source);
	return NULL;
}
