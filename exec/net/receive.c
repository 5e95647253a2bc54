/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Receiving: many datagrams a system call, and trains of them (UDP GRO) taken apart.
 */
#include "exec/net/net_internal.h"

#include <errno.h>
#include <netinet/udp.h>
#include <stdlib.h>
#include <string.h>

#define TRAIN_SLOTS	3u	/* More trains would leave the cache before they are read. */

int
rx_init(struct rx *rx)
{
	rx->buffer = malloc((size_t) NET_RX_SLOTS * NET_RX_SLOT_BYTES);
	if (rx->buffer == nullptr)
		return -ENOMEM;
	for (size_t i = 0; i < NET_RX_SLOTS; i++) {
		rx->iov[i] = (struct iovec) {
			.iov_base = rx->buffer + i * NET_RX_SLOT_BYTES,
			.iov_len = NET_RX_SLOT_BYTES,
		};
	}
	return 0;
}

/* The kernel overwrites lengths and flags: set them before each call. */
static void
rx_prepare(struct rx *rx, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		rx->message[i].msg_hdr = (struct msghdr) {
			.msg_name = &rx->source[i].sa,
			.msg_namelen = sizeof rx->source[i].sa,
			.msg_iov = &rx->iov[i],
			.msg_iovlen = 1,
			.msg_control = rx->control[i].bytes,
			.msg_controllen = sizeof rx->control[i].bytes,
		};
	}
}

/* Bytes of each datagram in the train, or 0: it is a single one. */
static size_t
rx_segment_bytes(struct msghdr *header)
{
	struct cmsghdr *cmsg;

	for (cmsg = CMSG_FIRSTHDR(header); cmsg != nullptr; cmsg = CMSG_NXTHDR(header, cmsg)) {
		int value;

		if (cmsg->cmsg_level != IPPROTO_UDP || cmsg->cmsg_type != UDP_GRO
		    || cmsg->cmsg_len < CMSG_LEN(sizeof value))
			continue;
		memcpy(&value, CMSG_DATA(cmsg), sizeof value);
		return value > 0 ? (size_t) value : 0;
	}
	return 0;
}

/* Is it for us?  Counts it if not, or if nobody knows where it is from. */
static bool
rx_wanted(struct net *net, const struct mmsghdr *message, const struct net_address *source,
    uint16_t slot, size_t datagrams)
{
	if ((message->msg_hdr.msg_flags & MSG_TRUNC) != 0) {
		net->stats.rx_truncated++;
		return false;
	}
	if (slot != NET_SLOT_NONE) {
		if (net->peers.slot[slot].ignored)
			net->stats.rx_ignored += datagrams;
		return !net->peers.slot[slot].ignored;
	}
	/* Only we can send from our address and port: a multicast of ours comes back. */
	if (net_address_equal(source, &net->local)) {
		net->stats.rx_own += datagrams;
		return false;
	}
	net->stats.rx_unknown_source += datagrams;
	return true;
}

void
rx_hand_out(struct net *net, uint16_t slot, uint8_t *data, size_t left, size_t segment,
    const struct net_address *source, net_receive_fn receive, void *host)
{
	struct net_peer_counts unknown = {};
	struct net_peer_counts *counts = slot != NET_SLOT_NONE ? &net->peers.slot[slot].counts
	    : &unknown;

	do {
		const size_t bytes = left < segment ? left : segment;
		size_t len = bytes;
		struct net_traffic *traffic;
		uint8_t *datagram = data;
		const uint8_t *frame = data;

		data += len;
		left -= len;
		if (net->seal.keys.own != nullptr || net->seal.keys.has_other)
			frame = seal_open(net, datagram, &len, source, counts);
		traffic = &counts->of[frame == nullptr ? FRAME_PING
		    : net->use_of(net->use_host, frame, len)];
		traffic->rx_packets++;
		traffic->rx_bytes += bytes;
		if (frame == nullptr)
			continue;
		counts->heard_ns = net->received_ns;
		receive(host, frame, len, source);
	} while (left > 0);
}

/* Hand out what one message holds.  Returns the number of datagrams in it. */
static size_t
rx_take(struct net *net, size_t index, net_receive_fn receive, void *host)
{
	struct mmsghdr *message = &net->rx.message[index];
	struct net_address *source = &net->rx.source[index];
	uint8_t *data = net->rx.buffer + index * NET_RX_SLOT_BYTES;
	size_t left = message->msg_len, segment = rx_segment_bytes(&message->msg_hdr), count;
	uint16_t slot;

	source->len = message->msg_hdr.msg_namelen;
	slot = peers_find_address(&net->peers, source);
	if (segment == 0 || segment > left)
		segment = left;
	count = left == 0 ? 1 : (left + segment - 1) / segment;
	if (!rx_wanted(net, message, source, slot, count))
		return count;
	net->received_ns = net->now_ns();
	net->stats.rx_datagrams += count;
	net->stats.rx_bytes += left;
	net->stats.rx_gro_trains += count > 1;
	rx_hand_out(net, slot, data, left, segment, source, receive, host);
	return count;
}

size_t
socket_receive(struct net *net, int fd, size_t budget, net_receive_fn receive, void *host)
{
	uint64_t before = net->stats.rx_datagrams;
	unsigned int errors = 0;
	size_t taken = 0;

	while (taken < budget) {
		const size_t slots = net->rx.had_trains ? TRAIN_SLOTS : NET_RX_SLOTS;
		const size_t wanted = budget - taken < slots ? budget - taken : slots;
		const size_t taken_before = taken;
		int got;

		rx_prepare(&net->rx, wanted);
		got = recvmmsg(fd, net->rx.message, (unsigned int) wanted, MSG_DONTWAIT, nullptr);
		net->stats.rx_calls++;
		if (fd == net->fd[0] && got < (int) wanted)
			net->rx.behind_ns = 0;
		if (got < 0) {
			if (errno == EAGAIN || ++errors > NET_RX_ERRORS_MAX)
				break;
			/* A pending error, told instead of the data behind it. */
			(void) evidence_read(net, net->rx.via);
			continue;
		}
		for (size_t i = 0; i < (size_t) got; i++)
			taken += rx_take(net, i, receive, host);
		if (got > 1)
			net->rx.had_trains = taken - taken_before >= NET_RX_SLOTS + (size_t) got;
		if ((size_t) got < wanted)
			break;
		if (fd == net->fd[0] && net->rx.behind_ns == 0)
			net->rx.behind_ns = net->received_ns;
	}
	if (fd != net_fd(net, net->rx.via))
		net->stats.rx_group += net->stats.rx_datagrams - before;
	return taken;
}

uint64_t
net_received_ns(const struct net *net)
{
	return net->received_ns;
}

size_t
sockets_fds(const struct net *net, int fds[NET_FDS_MAX])
{
	for (size_t i = 0; i < net->fd_count; i++)
		fds[i] = net->fd[i];
	return net->fd_count;
}

/* Unicast first: whatever was multicast before the token that it finds is in the group's queue by
 * the time that one is read. */
size_t
sockets_receive(struct net *net, size_t budget, net_receive_fn receive, void *host)
{
	size_t taken = 0;

	for (size_t i = 0; i < net->fd_count; i++) {
		size_t left = budget > taken ? budget - taken : 0, sockets = net->fd_count - i;

		taken += socket_receive(net, net->fd[i], (left + sockets - 1) / sockets, receive,
		    host);
	}
	return taken;
}
