/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The keys of the links, and frames that they do not decrypt.
 */
#include "exec/ring/shell_internal.h"

#define LATE_NS		SEC_NS	/* frames with a former key may be on the way */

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

/* A frame in clear proves nothing, so it counts only from the address of a node. */
void
shell_sealing_strange(void *argument, enum crypto_verdict why, const struct net_address *source,
    const uint8_t *data, size_t len)
{
	struct shell *shell = argument;
	const bool is_frame = why != CRYPTO_FOREIGN;

	if (is_frame && shell_now_ns() - shell->keys_ns < LATE_NS)
		return;
	if (is_frame && shell->config.stranger != nullptr
	    && (why != CRYPTO_CLEAR || links_peer_at(shell->links, source) != 0))
		shell->config.stranger(shell->config.host, data, len);
	observer_undecrypted(shell->observer, why, source, data, len);
}
