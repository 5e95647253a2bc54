/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Links open, get another address and close while the daemon runs.  A change is often asked for
 * while a datagram of that link is being handled, so it is made at the end of the turn.
 */
#include <string.h>

#include "exec/base/assert.h"
#include "exec/log/recorder.h"
#include "exec/ring/shell_internal.h"

#define LINE_LOOK_NS		UINT64_C(5000000)
#define LINE_LOOK_FRAMES	8u
#define RETRY_NS		SEC_NS
#define HEARD_NS		(10 * SEC_NS)	/* each member sends more often */
#define HEARD_RELAYED_NS	(2 * SEC_NS)	/* and answers the probes of a relay */

static_assert(NET_LINKS_MAX == TOTEM_LINKS_MAX, "totem and the network number links alike");

static uint32_t
headers_bytes(const struct net *net)
{
	return net_local(net)->sa.any.sa_family == AF_INET ? NET_HEADERS_IPV4_BYTES
	    : NET_HEADERS_IPV6_BYTES;
}

uint32_t
shell_link_overhead_bytes(const struct shell *shell, uint32_t link)
{
	return headers_bytes(links_net(shell->links, link))
	    + (shell->config.totem.sealed ? NET_SEAL_BYTES : 0);
}

static struct totem_links
links_describe(const struct shell *shell)
{
	struct totem_links links = { .mode = shell->config.link_mode,
	    .multicast = shell_net_config(shell)->kind == NET_UDP,
	    .fixed_size = shell->fixed_size };

	for (uint32_t i = 0; i < NET_LINKS_MAX; i++) {
		const struct shell_link *link = &shell->config.link[i];
		const struct net *net = links_net(shell->links, i);
		uint32_t headers, mtu = link->mtu != 0 ? link->mtu : TOTEM_MTU_USUAL;

		if (net == nullptr)
			continue;
		headers = headers_bytes(net);
		links.link[i] = (struct totem_link) {
			.mtu = shell->fixed_size ? link->net.frame_bytes_max + headers : mtu,
			.overhead = shell_link_overhead_bytes(shell, i),
			.priority = link->priority,
		};
	}
	return links;
}

static enum frame_use
use_of(const void *argument, const uint8_t *frame, size_t len)
{
	const struct shell_socket *socket = argument;

	return totem_frame_use(socket->shell->totem, socket->link, frame, len);
}

/* Adds what only the shell knows.  Every link must take the largest frame of the ring. */
static struct net_config
config_complete(struct shell *shell, uint32_t link)
{
	struct net_config config = shell->config.link[link].net;

	config.now_ns = shell_now_ns;
	config.use_of = use_of;
	config.use_host = &shell->socket[link];
	config.keys = shell->keys;
	config.strange = shell_sealing_strange;
	config.notice = observer_port_notice;
	config.strange_host = shell;
	config.notice_host = shell->observer;
	if (config.verbs == nullptr)
		config.frame_bytes_max = shell->config.totem.frame_bytes_max + NET_SEAL_BYTES;
	config.fragment_bytes_max = shell->fixed_size ? config.frame_bytes_max
	    : TOTEM_FRAME_BYTES_MIN + NET_SEAL_BYTES;
	return config;
}

static void
link_unpoll(struct shell *shell, uint32_t link)
{
	const struct net *net = links_net(shell->links, link);
	int fds[NET_FDS_MAX];
	size_t count = net == nullptr ? 0 : net_fds(net, fds);

	for (size_t i = 0; i < count; i++)
		(void) qb_loop_poll_del(shell->config.loop, fds[i]);
}

static int
link_poll(struct shell *shell, uint32_t link)
{
	const struct net *net = links_net(shell->links, link);
	int fds[NET_FDS_MAX], r = 0;
	size_t count = net == nullptr ? 0 : net_fds(net, fds);

	for (size_t i = 0; r == 0 && i < count; i++)
		r = shell_poll(&shell->socket[link], fds[i]);
	return r;
}

/* Makes the link what the configuration says.  0 or -errno. */
static int
link_apply(struct shell *shell, uint32_t link)
{
	static const struct net_config closed;
	const struct net_config config = config_complete(shell, link);
	int r, polled;

	link_unpoll(shell, link);
	links_priority_set(shell->links, link, shell->config.link[link].priority);
	r = links_set(shell->links, link, &config);
	polled = link_poll(shell, link);
	if (polled == 0)
		return r;
	link_unpoll(shell, link);
	(void) links_set(shell->links, link, &closed);
	return polled;
}

static struct net_address
local_of(const struct shell *shell, uint32_t link)
{
	const struct net *net = links_net(shell->links, link);

	return net != nullptr ? *net_local(net) : (struct net_address) { .len = 0 };
}

/* `before` is the address that the link had.  An error that repeats is logged once. */
static void
link_say(struct shell *shell, uint32_t link, const struct net_address *before, int error)
{
	const struct net_address now = local_of(shell, link);

	if (error == 0)
		observer_link_set(shell->observer, link, before, &now);
	else if (error != shell->socket[link].error)
		observer_link_failed(shell->observer, link, error);
	shell->socket[link].error = error;
}

void
shell_links_tell(struct shell *shell)
{
	const struct totem_links links = links_describe(shell);

	shell->words_old = true;
	totem_links_set(shell->totem, shell_now_ns(), &links);
}

void
shell_lines_look(struct shell *shell)
{
	const uint64_t frames = totem_stats(shell->totem)->data_tx;
	const uint64_t span_ns = shell->received_ns - shell->line_look_ns;

	if (span_ns < LINE_LOOK_NS || frames - shell->line_frames < LINE_LOOK_FRAMES)
		return;
	shell->line_frames = frames;
	shell->line_look_ns = shell->received_ns;
	shell->timer_calls++;
	if (links_are_busy(shell->links, span_ns))
		totem_line_busy(shell->totem);
}

void
shell_links_apply(struct shell *shell)
{
	shell_standby_hold(shell);
	for (uint32_t i = 0; i < NET_LINKS_MAX; i++) {
		struct shell_socket *socket = &shell->socket[i];
		const struct net_address before = local_of(shell, i);

		if (!socket->changed && socket->error == 0)
			continue;
		socket->changed = false;
		link_say(shell, i, &before, link_apply(shell, i));
		shell->has_moved |= shell->socket[i].error == 0;
		if (before.len != 0 && links_net(shell->links, i) == nullptr)
			record_event(&recorder_history, SITE_LINK_CLOSED, shell_now_ns(), 0, i);
	}
	shell_standby_apply(shell);
	shell->links_due_ns = UINT64_MAX;
	for (uint32_t i = 0; i < NET_LINKS_MAX; i++)
		if (shell->socket[i].error < 0)
			shell->links_due_ns = shell_now_ns() + RETRY_NS;
	shell_links_tell(shell);
}

int
shell_links_open(struct shell *shell)
{
	bool open = false;
	int error = 0;

	shell->fixed_size = shell_net_config(shell)->verbs != nullptr;
	shell->links_due_ns = UINT64_MAX;
	for (uint32_t i = 0; i < NET_LINKS_MAX; i++) {
		int r;

		shell->socket[i] = (struct shell_socket) { .shell = shell, .link = i };
		shell->socket_of[i] = &shell->socket[i];
		r = link_apply(shell, i);
		open |= links_net(shell->links, i) != nullptr;
		if (r == 0)
			continue;
		/* The first turn tries again, and logs the error. */
		shell->socket[i].changed = true;
		shell->links_due_ns = 0;
		error = error != 0 ? error : r;
	}
	shell_standby_apply(shell);
	shell->config.totem.links = links_describe(shell);
	return open ? 0 : error;
}

void
shell_links_close(struct shell *shell)
{
	for (uint32_t i = 0; i < NET_LINKS_MAX; i++)
		link_unpoll(shell, i);
	shell_standby_unpoll(shell);
	shell->links = links_free(shell->links);
}

void
shell_link_set(struct shell *shell, uint32_t link, const struct shell_link *wanted)
{
	cs_assert(link < NET_LINKS_MAX);
	shell->config.link[link] = *wanted;
	shell->socket[link].changed = true;
	shell_links_soon(shell);
}

void
shell_link_mode_set(struct shell *shell, enum totem_link_mode mode)
{
	shell->config.link_mode = mode;
	shell_links_soon(shell);
}

void
shell_link_mtu_set(struct shell *shell, uint32_t link, uint32_t mtu)
{
	cs_assert(link < NET_LINKS_MAX);
	shell->config.link[link].mtu = mtu;
	shell_links_soon(shell);
}

struct links *
shell_links(struct shell *shell)
{
	return shell->links;
}

/* A link that works only on its old path fails at the next restart, and so does one that carries
 * only the smallest probes.  So these count only if no other one works. */
static uint8_t
lasting_choose(const struct shell *shell, uint32_t node_id, uint8_t working)
{
	uint8_t lasting = working;

	for (size_t i = 0; i < shell->listed_count; i++) {
		if (shell->listed[i].node_id != node_id)
			continue;
		for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
			const struct pathset *set = shell->listed[i].paths[link];
			const struct totem_path path = totem_path(shell->totem, node_id, link);
			const bool is_blocked = path.answers && path.mtu == 0;

			if (is_blocked || (set != nullptr && pathset_is_old(set)))
				lasting &= (uint8_t) ~(1u << link);
		}
	}
	return lasting != 0 ? lasting : working;
}

uint8_t
shell_links_to(const struct shell *shell, uint32_t node_id)
{
	uint8_t links = 0;

	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		const struct totem_path path = totem_path(shell->totem, node_id, link);

		if (path.state == TOTEM_PATH_UP && path.answers)
			links |= (uint8_t) (1u << link);
	}
	return lasting_choose(shell, node_id, links);
}

/* Totem only compares the links with each other.  All may be dead if a third node relays. */
uint8_t
shell_links_from(const struct shell *shell, uint32_t node_id)
{
	const bool is_relayed = totem_peer(shell->totem, node_id).bridge != 0;
	const uint64_t span_ns = is_relayed ? HEARD_RELAYED_NS : HEARD_NS;
	size_t member_count;
	uint8_t links = 0;

	(void) totem_members(shell->totem, &member_count);
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		const struct totem_path path = totem_path(shell->totem, node_id, link);
		const struct net *net = links_net(shell->links, link);
		const uint64_t heard_ns = net == nullptr
		    ? 0 : net_peer_counts(net, node_id).heard_ns;
		/* Frames from behind NAT may never count for their sender. */
		const bool can_tell = heard_ns != 0 || is_relayed;
		const bool is_silent = member_count > 2 && can_tell
		    && heard_ns + span_ns < shell_now_ns();

		if (path.state >= TOTEM_PATH_DOWN && path.incoming && !is_silent)
			links |= (uint8_t) (1u << link);
	}
	return lasting_choose(shell, node_id, links);
}
