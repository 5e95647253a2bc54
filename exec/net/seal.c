/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Between the frames of the host and those of the network, when there is a key.
 */
#include "exec/net/net_internal.h"

#include <errno.h>
#include <stdlib.h>

int
seal_init(struct net *net, const struct net_config *config)
{
	net->seal.keys = config->keys;
	net->seal.strange = config->strange;
	net->seal.strange_host = config->strange_host;
	/* A key may come later.  Until then no page of this is used. */
	net->seal.arena = malloc(NET_SEAL_ARENA_BYTES);
	net->seal.turn_due = true;
	return net->seal.arena == nullptr ? -ENOMEM : 0;
}

void
net_keys_set(struct net *net, const struct net_keys *keys)
{
	net->seal.keys = *keys;
}

void
net_keys_greet(struct net *net)
{
	struct crypto *key = net->seal.keys.other;
	uint8_t frame[NET_SEAL_BYTES];

	if (key == nullptr)
		return;
	crypto_turn(key);
	for (size_t i = 0; i < NET_PEERS_MAX; i++) {
		const struct net_peer_slot *slot = &net->peers.slot[i];

		if (slot->used && !slot->ignored && slot->peer.address.len != 0
		    && crypto_seal(key, (const uint8_t *) "", 0, frame) != 0)
			batch_send_now(net, &slot->peer.address, frame, sizeof frame);
	}
}

const uint8_t *
seal_frame(struct net *net, const uint8_t *data, size_t *len)
{
	struct seal *seal = &net->seal;
	size_t room = *len + NET_SEAL_BYTES;
	uint8_t *at;

	if (seal->keys.own == nullptr)
		return data;
	if (room > net->frame_bytes_max) {
		net->stats.tx_errors++;
		return nullptr;
	}
	if (seal->arena_used + room > NET_SEAL_ARENA_BYTES)
		batch_flush(net);
	if (net->batch.entry_count == 0) {
		seal->arena_used = 0;
		/* Frames for a port never wait in the batch. */
		if (net->iba == nullptr || seal->turn_due)
			crypto_turn(seal->keys.own);
		seal->turn_due = false;
	}
	at = seal->arena + seal->arena_used;
	*len = crypto_seal(seal->keys.own, data, *len, at);
	if (*len == 0) {
		net->stats.tx_errors++;
		return nullptr;
	}
	net->stats.tx_sealed++;
	seal->arena_used += (room + 15) & ~(size_t) 15;
	return at;
}

/* Two keys may have the same id, so the check of the header decides. */
static struct crypto *
key_for(const struct net_keys *keys, const uint8_t *data, size_t len)
{
	if (!keys->has_other)
		return keys->own;
	if (keys->own != nullptr && keys->other != nullptr)
		return crypto_recognises(keys->other, data, len) ? keys->other : keys->own;
	if (!crypto_is_sealed(data, len))
		return nullptr;
	return keys->own != nullptr ? keys->own : keys->other;
}

const uint8_t *
seal_open(struct net *net, uint8_t *data, size_t *len, const struct net_address *source,
    struct net_peer_counts *counts)
{
	const struct seal *seal = &net->seal;
	struct crypto_opened opened;
	struct crypto *key = key_for(&seal->keys, data, *len);
	enum crypto_verdict verdict;
	bool strange;

	if (key == nullptr)
		return data;
	verdict = crypto_open(key, data, *len, &opened);
	strange = verdict == CRYPTO_CLEAR || verdict == CRYPTO_OTHER_KEY
	    || verdict == CRYPTO_OTHER_CIPHER;
	if (opened.reply_len > 0) {
		batch_send_via(net, net->rx.via, source, opened.reply, opened.reply_len);
		if (seal->spread != nullptr)
			seal->spread(seal->spread_host, net, source, opened.reply,
			    opened.reply_len);
	}
	counts->rx_errors += strange || verdict == CRYPTO_FORGED || verdict == CRYPTO_REPLAYED;
	if (verdict == CRYPTO_OPENED) {
		net->stats.rx_opened++;
		*len = opened.len;
		return opened.len > 0 ? opened.data : nullptr;
	}
	net->stats.rx_dropped[verdict]++;
	if ((strange || verdict == CRYPTO_FOREIGN) && seal->strange != nullptr)
		seal->strange(seal->strange_host, verdict, source, data, *len);
	return nullptr;
}
