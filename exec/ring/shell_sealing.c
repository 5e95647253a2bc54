/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The keys of the links, and nodes that encrypt their frames in another way than this one.  Such
 * nodes cannot read each other's frames, so each logs what it sees.  Anybody can send such frames,
 * because they are not authenticated.  So there are few lines.
 */
#include <string.h>
#include <syslog.h>

#include "exec/ring/shell_internal.h"

#define PAUSE_NS	(60 * SEC_NS)	/* between two lines about one source */
#define LATE_NS		SEC_NS	/* frames with a former key may be on the way */

static const char *
why_text(enum crypto_verdict why)
{
	if (why == CRYPTO_CLEAR)
		return "sends its frames in clear, but this node encrypts them. Set the same "
		    "crypto_cipher on all nodes";
	if (why == CRYPTO_OTHER_CIPHER)
		return "encrypts its frames with another cipher. Set the same crypto_cipher on all "
		    "nodes";
	return "encrypts its frames with another key. Copy the key file of one node to all, "
	    "and reload";
}

/* Frames leave room for encryption as long as either key needs it. */
void
shell_keys_set(struct shell *shell, const struct net_keys *keys)
{
	const struct crypto *other = keys->has_other ? keys->other : keys->own;

	shell->keys = *keys;
	shell->keys_ns = shell_now_ns();
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++)
		if (links_net(shell->links, link) != nullptr)
			net_keys_set(links_net(shell->links, link), keys);
	shell->config.totem.sealed = keys->own != nullptr || other != nullptr;
	totem_sealing_set(shell->totem, shell->config.totem.sealed,
	    /* checksums= */ keys->own == nullptr || other == nullptr);
	shell_links_tell(shell);
}

/* 0: no node has this address. */
static uint32_t
peer_at(const struct shell *shell, const struct net_address *source)
{
	uint32_t ids[NET_PEERS_MAX];
	const size_t count = links_peer_ids(shell->links, ids);
	struct net_address address;

	for (size_t i = 0; i < count * NET_LINKS_MAX; i++)
		if (links_peer_address_on(shell->links, i % NET_LINKS_MAX, ids[i / NET_LINKS_MAX],
		    &address) && net_address_equal(&address, source))
			return ids[i / NET_LINKS_MAX];
	return 0;
}

/* A new source waits for a free limiter, so many sources cannot fill the log. */
static void
source_tell(struct shell *shell, const struct net_address *source, enum crypto_verdict why,
    const char *text)
{
	const uint64_t key = (uint64_t) why << 32 | net_address_hash(source);
	struct limiter *limiter = limiter_find(shell->sealing, SHELL_SEALING_MAX, key);
	char address[INET6_ADDRSTRLEN];

	if (!limiter_due(limiter, shell_now_ns(), PAUSE_NS))
		return;
	limiter->key = key;
	shell_log(shell, "TOTEM", LOG_WARNING, "%s %s. Until then these nodes ignore each other.",
	    net_address_text(source, address, sizeof address), text);
}

/* A frame in clear proves nothing, so it counts only from the address of a node. */
void
shell_sealing_strange(void *argument, enum crypto_verdict why, const struct net_address *source,
    const uint8_t *data, size_t len)
{
	struct shell *shell = argument;
	uint64_t now_ns = shell_now_ns();
	uint32_t node_id;

	if (why == CRYPTO_FOREIGN)
		shell_sealing_unreadable(shell, source, data, len);
	if (why == CRYPTO_FOREIGN || now_ns - shell->keys_ns < LATE_NS)
		return;
	if (shell->config.stranger != nullptr
	    && (why != CRYPTO_CLEAR || peer_at(shell, source) != 0))
		shell->config.stranger(shell->config.host, data, len);
	node_id = shell_history_stranger_due(shell, now_ns) ? peer_at(shell, source) : 0;
	if (node_id != 0)
		shell_history_stranger(shell, node_id, why);
	source_tell(shell, source, why, why_text(why));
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
shell_sealing_unreadable(struct shell *shell, const struct net_address *source,
    const uint8_t *data, size_t len)
{
	const uint32_t id = !is_probe(data, len)
	    && shell_history_stranger_due(shell, shell_now_ns()) ? peer_at(shell, source) : 0;
	const struct shell_heard *heard = &shell->tally.history.heard[id % SHELL_HEARD_MAX];

	if (id != 0 && !(heard->node_id == id && heard->member))
		source_tell(shell, source, CRYPTO_FOREIGN, "sends frames that this daemon cannot "
		    "read. It may run Corosync 3. Use the same daemon on all nodes");
}
