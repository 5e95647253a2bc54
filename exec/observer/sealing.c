/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Nodes that encrypt their frames in another way than this one.  Such nodes cannot read each
 * other's frames, so each logs what it sees.  Anybody can send such frames, because they are not
 * authenticated.  So there are few lines.
 */
#include <string.h>
#include <syslog.h>

#include "exec/observer/internal.h"

#define PAUSE_NS	(60 * SEC_NS)	/* between two lines about one source */

static const char *
why_text(enum crypto_verdict why)
{
	if (why == CRYPTO_CLEAR)
		return "sends unencrypted packets, but this node uses encryption. Set the same "
		    "crypto_cipher on all nodes";
	if (why == CRYPTO_OTHER_CIPHER)
		return "encrypts its packets with another cipher. Set the same crypto_cipher on "
		    "all nodes";
	return "encrypts its packets with another key. Copy the key file of one node to all, and "
	    "reload";
}

/* A new source waits for a free limiter, so many sources cannot fill the log. */
static void
source_tell(struct observer *o, const struct net_address *source, enum crypto_verdict why,
    const char *text)
{
	const uint64_t key = (uint64_t) why << 32 | net_address_hash(source);
	struct limiter *limiter = limiter_find(o->sealing, SEALING_MAX, key);
	char address[INET6_ADDRSTRLEN];

	if (!limiter_due(limiter, shell_now_ns(), PAUSE_NS))
		return;
	limiter->key = key;
	observer_log(o, "TOTEM", LOG_WARNING, "%s %s. Until then these nodes ignore each other.",
	    net_address_text(source, address, sizeof address), text);
}

void
observer_undecrypted(struct observer *o, enum crypto_verdict why,
    const struct net_address *source, const uint8_t *data, size_t len)
{
	uint32_t node_id;

	if (why == CRYPTO_FOREIGN) {
		sealing_unreadable(o, source, data, len);
		return;
	}
	node_id = history_stranger_due(o, shell_now_ns())
	    ? links_peer_at(o->config.links, source) : 0;
	if (node_id != 0)
		history_stranger(o, node_id, why);
	source_tell(o, source, why, why_text(why));
}

/* corosync-setup tests the ports with datagrams that end like this. */
static bool
is_probe(const uint8_t *data, size_t len)
{
	static const uint8_t end[] = { 0, 'p', 'r', 'b' };

	return len >= sizeof end && memcmp(data + len - sizeof end, end, sizeof end) == 0;
}

/* From a member, such a frame is only a damaged one. */
void
sealing_unreadable(struct observer *o, const struct net_address *source,
    const uint8_t *data, size_t len)
{
	const uint32_t id = !is_probe(data, len)
	    && history_stranger_due(o, shell_now_ns())
	    ? links_peer_at(o->config.links, source) : 0;
	const struct heard *heard = &o->history.heard[id % HEARD_MAX];

	if (id != 0 && !(heard->node_id == id && heard->member))
		source_tell(o, source, CRYPTO_FOREIGN, "sends packets that this daemon cannot "
		    "read. It may run Corosync 3. Use the same daemon on all nodes");
}
