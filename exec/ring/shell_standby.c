/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps a standby socket open at each local address that a file or a path has, other than the one
 * of its link.  InfiniBand has one port, and gets none.
 */
#include "exec/ring/shell_internal.h"

bool
shell_locals_have(const struct net_address locals[NET_LOCALS_MAX],
    const struct net_address *address)
{
	for (size_t i = 0; i < NET_LOCALS_MAX; i++)
		if (net_address_equal(&locals[i], address))
			return true;
	return false;
}

/* Returns the socket as a set.  One that cannot be bound leaves its paths silent. */
static uint64_t
socket_want(struct shell *shell, uint32_t link, const struct net_address *local)
{
	int number;

	if (local->len == 0 || net_address_equal(local, &shell->config.link[link].net.local))
		return 0;
	number = links_standby_open(shell->links, local);
	if (number < 0)
		return 0;
	shell->standby[number] = (struct shell_standby) { .local = *local, .link = link };
	return UINT64_C(1) << number;
}

static uint64_t
sockets_want(struct shell *shell)
{
	uint64_t wanted = 0;

	for (uint32_t link = 0; link < NET_LINKS_MAX && !shell->fixed_size; link++) {
		for (size_t i = 0; i < NET_LOCALS_MAX; i++) {
			wanted |= socket_want(shell, link, &shell->local[link][i]);
			wanted |= socket_want(shell, link, &shell->probing.local[link][i]);
		}
		for (size_t i = 0; i < shell->listed_count; i++) {
			const struct pathset *set = shell->listed[i].paths[link];

			for (size_t k = 0; set != nullptr && k < set->count; k++)
				wanted |= socket_want(shell, link, &set->entry[k].path.local);
		}
	}
	return wanted;
}

void
shell_standby_unpoll(struct shell *shell)
{
	for (size_t i = 0; i < NET_STANDBY_MAX; i++)
		if ((shell->standby_polled >> i & 1) != 0)
			(void) qb_loop_poll_del(shell->config.loop, shell->standby[i].fd);
	shell->standby_polled = 0;
}

void
shell_standby_hold(struct shell *shell)
{
	shell_standby_unpoll(shell);
	(void) sockets_want(shell);
}

void
shell_standby_apply(struct shell *shell)
{
	uint32_t lowest = 0;
	uint64_t wanted;

	while (lowest < NET_LINKS_MAX && links_net(shell->links, lowest) == nullptr)
		lowest++;
	wanted = lowest < NET_LINKS_MAX ? sockets_want(shell) : 0;
	links_standby_keep(shell->links, wanted);
	for (size_t i = 0; i < NET_STANDBY_MAX; i++) {
		struct shell_standby *one = &shell->standby[i];

		one->fd = (wanted >> i & 1) != 0 ? links_standby_fd(shell->links, i) : -1;
		if (one->fd < 0)
			continue;
		if (links_net(shell->links, one->link) == nullptr)
			one->link = lowest;
		if (shell_poll_standby(shell, one->fd) == 0)
			shell->standby_polled |= UINT64_C(1) << i;
	}
}
