/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "exec/net/links_internal.h"

#include <errno.h>
#include <linux/sockios.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define BACKLOG_BYTES	8192	/* as the kernel counts them: about four frames */
#define BUSY_LOOKS	40u

int
links_new(struct links **ret_links)
{
	struct links *links = calloc(1, sizeof *links);

	if (links == nullptr)
		return -ENOMEM;
	for (size_t i = 0; i < NET_LINKS_MAX; i++)
		net_peers_init(&links->link[i].peers);
	*ret_links = links;
	return 0;
}

struct links *
links_free(struct links *links)
{
	for (size_t i = 0; links != nullptr && i < NET_LINKS_MAX; i++)
		(void) net_free(links->link[i].net);
	for (size_t i = 0; links != nullptr && i < NET_STANDBY_MAX; i++)
		if (links->standby[i].local.len != 0)
			(void) close(links->standby[i].fd);
	free(links);
	return nullptr;
}

struct net *
links_net(const struct links *links, uint32_t link)
{
	return links != nullptr && link < NET_LINKS_MAX ? links->link[link].net : nullptr;
}

/* --- counters --- */

static void
stats_add(struct net_stats *sum, const struct net_stats *one)
{
	sum->tx_datagrams += one->tx_datagrams;
	sum->tx_bytes += one->tx_bytes;
	sum->tx_calls += one->tx_calls;
	sum->tx_gso_trains += one->tx_gso_trains;
	sum->rx_datagrams += one->rx_datagrams;
	sum->rx_bytes += one->rx_bytes;
	sum->rx_calls += one->rx_calls;
	sum->rx_gro_trains += one->rx_gro_trains;
	sum->tx_sealed += one->tx_sealed;
	sum->rx_opened += one->rx_opened;
	sum->tx_dropped += one->tx_dropped;
	sum->tx_errors += one->tx_errors;
	sum->rx_truncated += one->rx_truncated;
	sum->rx_unknown_source += one->rx_unknown_source;
	sum->rx_ignored += one->rx_ignored;
	sum->rx_own += one->rx_own;
	sum->rx_group += one->rx_group;
	sum->refused += one->refused;
	for (size_t i = 0; i < CRYPTO_VERDICT_COUNT; i++)
		sum->rx_dropped[i] += one->rx_dropped[i];
	sum->iba_tx += one->iba_tx;
	sum->iba_rx += one->iba_rx;
}

const struct net_stats *
links_stats(struct links *links)
{
	struct net_stats *sum = &links->sum;
	bool first = true;

	*sum = (struct net_stats) {};
	for (size_t i = 0; i < NET_LINKS_MAX; i++) {
		const struct net *net = links->link[i].net;

		if (net == nullptr)
			continue;
		if (first)
			*sum = net->stats;
		else
			stats_add(sum, &net->stats);
		if (net->stats.tx_errors_row < sum->tx_errors_row)
			sum->tx_errors_row = net->stats.tx_errors_row;
		first = false;
	}
	stats_add(sum, &links->closed);
	return sum;
}

uint64_t
links_overflows(const struct links *links)
{
	uint64_t count = links->closed_overflows;

	for (size_t i = 0; i < links->open_count; i++)
		count += net_overflows(links->link[links->order[i]].net);
	return count;
}

/* --- peers --- */

/* L5 */
static int
peer_give(const struct links *links, const struct link *link, size_t slot)
{
	const struct net_address *from = &link->from[slot], *own = &link->net->local;
	const struct net_socket *via = net_address_equal(from, own) ? nullptr
	    : standby_find(links, from);
	struct net_peer peer = link->peers.slot[slot].peer;

	if (via == nullptr && peer.address.sa.any.sa_family != own->sa.any.sa_family)
		peer.address.len = 0;
	return net_peer_set_via(link->net, via, &peer);
}

void
links_peers_renew(struct links *links)
{
	for (size_t i = 0; i < links->open_count; i++) {
		const struct link *link = &links->link[links->order[i]];

		for (size_t slot = 0; slot < NET_PEERS_MAX; slot++)
			if (link->peers.slot[slot].used)
				(void) peer_give(links, link, slot);
	}
}

static int
path_set(const struct links *links, struct link *link, uint32_t node_id,
    const struct net_path *path)
{
	const int r = peers_set(&link->peers, &(struct net_peer) { node_id, path->remote });
	const uint16_t slot = peers_find(&link->peers, node_id);

	if (r < 0)
		return r;
	link->from[slot] = path->local;
	return link->net == nullptr ? 0 : peer_give(links, link, slot);
}

/* A link with multicast reaches a peer whose address it has not learned, if it knows of it. */
int
links_path_set(struct links *links, uint32_t link, uint32_t node_id, const struct net_path *path)
{
	static const struct net_path none;
	bool is_new = peers_find(&links->link[0].peers, node_id) == NET_SLOT_NONE;
	int r = 0;

	for (size_t i = 0; is_new && r == 0 && i < NET_LINKS_MAX; i++)
		r = path_set(links, &links->link[i], node_id, &none);
	return r < 0 ? r : path_set(links, &links->link[link], node_id, path);
}

int
links_peer_set(struct links *links, uint32_t link, const struct net_peer *peer)
{
	const struct net_path path = { .remote = peer->address };

	return links_path_set(links, link, peer->node_id, &path);
}

void
links_peer_remove(struct links *links, uint32_t node_id)
{
	for (size_t i = 0; i < NET_LINKS_MAX; i++) {
		peers_remove(&links->link[i].peers, node_id);
		if (links->link[i].net != nullptr)
			net_peer_remove(links->link[i].net, node_id);
	}
}

size_t
links_peer_ids(const struct links *links, uint32_t ret_ids[NET_PEERS_MAX])
{
	return peers_ids(&links->link[0].peers, ret_ids);
}

bool
links_peer_address_on(const struct links *links, uint32_t link, uint32_t node_id,
    struct net_address *ret_address)
{
	return peers_address(&links->link[link].peers, node_id, ret_address);
}

void
links_ignore(struct links *links, const uint32_t *node_ids, size_t count)
{
	for (size_t i = 0; i < NET_LINKS_MAX; i++) {
		peers_ignore(&links->link[i].peers, node_ids, count);
		if (links->link[i].net != nullptr)
			net_ignore(links->link[i].net, node_ids, count);
	}
}

bool
links_ignores(const struct links *links, uint32_t node_id)
{
	return peers_ignores(&links->link[0].peers, node_id);
}

/* --- sending --- */

/* L3.  Where the peer's address is not known, the group reaches it. */
static void
hello_spread(void *argument, const struct net *from, const struct net_address *source,
    const uint8_t *data, size_t len)
{
	struct links *links = argument;
	uint16_t slot = peers_find_address(&from->peers, source);

	for (size_t i = 0; i < links->open_count; i++) {
		struct link *link = &links->link[links->order[i]];
		struct net_address to;

		if (link->net == from)
			continue;
		if (slot != NET_SLOT_NONE
		    && net_peer_address(link->net, from->peers.slot[slot].peer.node_id, &to))
			batch_send_now(link->net, &to, data, len);
		else if (link->config.kind == NET_UDP)
			batch_send_now(link->net, &link->net->group, data, len);
	}
}

static void
link_send(struct net *net, const struct links_frame *frame, const uint32_t *to, size_t count)
{
	struct net_address address;

	/* L4 */
	if (frame->control && !frame->as_data && count == 1
	    && !net_peer_address(net, to[0], &address))
		return;
	net->batch.each = count < frame->to_count;
	net->priority.overtakes |= frame->overtakes;
	if (frame->tests_size)
		net_send_test(net, to, count, frame->as_data, frame->data, frame->len);
	else if (frame->as_data && !net->batch.each)
		net_send_as_data(net, to, count, frame->data, frame->len);
	else if (frame->again)
		net_send_again(net, to, count, frame->data, frame->len);
	else
		net_send(net, to, count, frame->data, frame->len);
	net->batch.each = false;
}

/* Lists the recipients that get the frame over `link`, and returns their number.  `ret_best`: one
 * of them gets it over none of the `better` links. */
static size_t
recipients_find(const struct links_frame *frame, uint32_t link, uint8_t better,
    uint32_t ret_to[NET_PEERS_MAX], bool *ret_best)
{
	size_t count = 0;

	cs_assert(frame->to_count <= NET_PEERS_MAX);
	*ret_best = false;
	for (size_t i = 0; i < frame->to_count; i++) {
		if ((frame->routes[i] >> link & 1) == 0)
			continue;
		ret_to[count++] = frame->to[i];
		*ret_best |= (frame->routes[i] & better) == 0;
	}
	return count;
}

static __attribute__((noinline)) void
frame_spread(struct links *links, const struct links_frame *frame)
{
	uint32_t some[NET_PEERS_MAX];
	uint8_t better = 0;

	for (size_t i = 0; i < links->open_count; i++) {
		uint32_t link = links->order[i];
		struct net *net = links->link[link].net;
		bool used = (frame->links >> link & 1) != 0, best = used && better == 0;
		size_t count = frame->to_count;

		if (frame->routes != nullptr) {
			count = recipients_find(frame, link, better, some, &best);
			used = count > 0;
		}
		/* A repetition may take all links, also dead ones. */
		if (!frame->control && !frame->again && links->open_count > 1)
			net->batch.patience = best ? PATIENCE_ONCE : PATIENCE_NONE;
		if (!used)
			continue;
		link_send(net, frame, frame->routes != nullptr ? some : frame->to, count);
		better |= (uint8_t) (1u << link);
	}
	links->pending |= better;
	if (!frame->control && !frame->again)
		links->carrier = (better & (better - 1)) == 0 ? better : 0;
}

/* Nearly all frames are new data over the link that took the last such frame. */
void
links_frame_send(struct links *links, const struct links_frame *frame)
{
	bool plain = frame->routes == nullptr && !frame->control && !frame->again && !frame->as_data
	    && !frame->tests_size;

	if (plain && frame->links == links->carrier && links->carrier != 0) {
		links->pending |= links->carrier;
		net_send(links->link[__builtin_ctz(links->carrier)].net, frame->to, frame->to_count,
		    frame->data, frame->len);
		return;
	}
	frame_spread(links, frame);
}

void
links_flush(struct links *links, net_refused_fn refused, void *const hosts[NET_LINKS_MAX])
{
	for (size_t i = 0; links->pending != 0 && i < links->open_count; i++) {
		uint32_t link = links->order[i];

		if ((links->pending >> link & 1) == 0)
			continue;
		links->pending &= (uint8_t) ~(1u << link);
		net_flush(links->link[link].net, refused, hosts[link]);
		if (links->link[link].net->batch.patience == PATIENCE_NONE)
			links->carrier &= (uint8_t) ~(1u << link);
	}
}

bool
links_are_busy(struct links *links, uint64_t span_ns)
{
	bool found = false;

	for (size_t i = 0; i < links->open_count && links->iba == nullptr; i++) {
		struct net *net = links->link[links->order[i]].net;
		int bytes = 0;
		const bool full = ioctl(net->fd[0], SIOCOUTQ, &bytes) == 0
		    && bytes >= BACKLOG_BYTES;

		net->busy_looks = full ? BUSY_LOOKS : net->busy_looks - (net->busy_looks > 0);
		found |= full || net->sending_ns > span_ns / 3 * 2;
		net->sending_ns = 0;
	}
	return found;
}

bool
links_are_mapped(const struct links *links)
{
	return links->iba != nullptr && net_is_mapped(links->iba);
}

/* --- opening and closing --- */

static void
links_arrange(struct links *links)
{
	size_t count = 0;

	links->iba = nullptr;
	links->carrier = 0;
	for (uint8_t link = 0; link < NET_LINKS_MAX; link++) {
		const struct link *one = &links->link[link];
		size_t at = count;

		if (one->net == nullptr)
			continue;
		for (; at > 0 && links->link[links->order[at - 1]].priority < one->priority; at--)
			links->order[at] = links->order[at - 1];
		links->order[at] = link;
		count++;
		if (one->net->iba != nullptr)
			links->iba = one->net;
	}
	links->open_count = count;
	for (size_t i = 0; i < count; i++)
		links->link[links->order[i]].net->batch.patience = count == 1 ? PATIENCE_ALWAYS
		    : PATIENCE_NONE;
}

void
links_priority_set(struct links *links, uint32_t link, uint8_t priority)
{
	links->link[link].priority = priority;
	links_arrange(links);
}

static void
link_close(struct links *links, uint32_t link)
{
	struct net *net = links->link[link].net;

	if (net == nullptr)
		return;
	cs_assert(!net->receiving);
	net_flush(net, nullptr, nullptr);
	links->pending &= (uint8_t) ~(1u << link);
	stats_add(&links->closed, &net->stats);
	links->closed_overflows += net_overflows(net);
	links->link[link].net = net_free(net);
}

static int
link_open(struct links *links, struct link *link, const struct net_config *config)
{
	struct net_config alone = *config;
	int r;

	alone.peer_count = 0;
	r = net_new(&alone, &link->net);
	if (r < 0)
		return r;
	link->net->seal.spread = hello_spread;
	link->net->seal.spread_host = links;
	net_ignore(link->net, link->peers.ignored_ids, link->peers.ignored_count);
	return 0;
}

/* Whether net_rebind() and net_dscp_set() are enough to make one of the other. */
static bool
is_alike(const struct net_config *a, const struct net_config *b)
{
	return a->kind == b->kind && a->verbs == b->verbs && b->local.len == a->local.len
	    && (a->local.sa.any.sa_family != AF_INET6
	    || a->local.sa.v6.sin6_scope_id == b->local.sa.v6.sin6_scope_id)
	    && (a->kind != NET_UDP || (net_address_equal(&a->multicast, &b->multicast)
	    && a->ttl == b->ttl && a->broadcast == b->broadcast));
}

static int
link_change(struct link *link, const struct net_config *config)
{
	if (net_address_equal(&link->config.local, &config->local))
		return net_dscp_set(link->net, config->dscp);
	return net_rebind(link->net, config);
}

int
links_set(struct links *links, uint32_t link, const struct net_config *config)
{
	struct link *one = &links->link[link];
	struct net_config with_socket = *config;
	int r = 0;

	with_socket.bound = standby_find(links, &config->local);
	if (one->net != nullptr && is_alike(&one->config, config)) {
		r = link_change(one, &with_socket);
		/* Two links may exchange their addresses, so one must let go first. */
		if (r == -EADDRINUSE && links->open_count > 1)
			link_close(links, link);
	} else {
		link_close(links, link);
		if (config->local.len != 0)
			r = link_open(links, one, &with_socket);
	}
	if (r == 0)
		one->config = *config;
	links_arrange(links);
	links_peers_renew(links);
	return r;
}

uint32_t
links_peer_at(const struct links *links, const struct net_address *address)
{
	uint32_t ids[NET_PEERS_MAX];
	const size_t count = links_peer_ids(links, ids);
	struct net_address known;

	for (size_t i = 0; i < count * NET_LINKS_MAX; i++)
		if (links_peer_address_on(links, i % NET_LINKS_MAX, ids[i / NET_LINKS_MAX], &known)
		    && net_address_equal(&known, address))
			return ids[i / NET_LINKS_MAX];
	return 0;
}
