/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The last milliseconds of a node in its ring, and its last words.
 */
#include <string.h>

#include "exec/base/assert.h"
#include "exec/services/engines.h"
#include "exec/lastword/last_words.h"
#include "exec/ring/shell_internal.h"

#define FAREWELL_NS	UINT64_C(10000000)	/* for the last messages of engines */
#define LINGER_NS	UINT64_C(300000000)	/* for leases that are given back */

static void
receivers_fill(const struct shell *shell, const struct net *net, struct last_words_link *link)
{
	size_t count;
	const struct totem_member *members = totem_members(shell->totem, &count);

	link->from = *net_local(net);
	for (size_t i = 0; i < count && link->to_count < NET_PEERS_MAX; i++)
		if (!net_ignores(net, members[i].node_id))
			link->to_count += net_peer_address(net, members[i].node_id,
			    &link->to[link->to_count]);
}

void
shell_words_leave(struct shell *shell)
{
	uint8_t frame[TOTEM_LAST_WORDS_BYTES], sealed[TOTEM_LAST_WORDS_BYTES + NET_SEAL_BYTES];
	struct last_words_message *message;
	size_t len;

	if (shell->config.words == nullptr || shell->words_silent)
		return;
	len = totem_last_words(shell->totem, frame);
	if (len > 0 && shell->keys.own != nullptr)
		len = crypto_seal_words(shell->keys.own, frame, len, sealed);
	cs_assert(len <= LAST_WORDS_BYTES_MAX);
	message = last_words_draft(shell->config.words);
	memcpy(message->frame, shell->keys.own != nullptr ? sealed : frame, len);
	message->len = len;
	for (uint32_t i = 0; len > 0 && i < NET_LINKS_MAX; i++) {
		const struct net *net = links_net(shell->links, i);

		message->dscp[i] = shell->config.link[i].net.dscp;
		if (net != nullptr)
			receivers_fill(shell, net, &message->link[i]);
	}
	last_words_leave(shell->config.words);
	if (shell->keys.own != nullptr)
		shell->words_session = crypto_session_number(shell->keys.own);
	shell->words_old = false;
}

/* Let the engines send their last messages, and wait until these were delivered here, because then
 * all members get them. */
static void
farewell(struct shell *shell)
{
	uint64_t until_ns = shell_now_ns() + FAREWELL_NS;

	if (shell->engines == nullptr || !engines_leave(shell->engines))
		return;
	shell_turn_alone(shell, 0);
	while (!engines_have_left(shell->engines) && shell_now_ns() < until_ns)
		shell_turn_alone(shell, 1);
}

void
shell_linger(struct shell *shell)
{
	uint64_t until_ns = shell_now_ns() + LINGER_NS;
	struct totem_holders left;

	if (!shell->config.totem.stores_holders)
		return;
	while (shell->words_silent && shell_now_ns() < until_ns
	    && totem_promised_ns(shell->totem) > until_ns)
		shell_turn_alone(shell, 1);
	totem_holders_left(shell->totem, shell_now_ns(), &left);
	shell_storage_holders(shell, &left);
}

void
shell_leave(struct shell *shell)
{
	farewell(shell);
	totem_leave(shell->totem, shell_now_ns());
	shell_drain(shell);
	shell->words_silent = true;
	if (shell->config.words != nullptr)
		last_words_silence(shell->config.words);
}
