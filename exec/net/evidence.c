/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds out that a peer's port is closed.  The kernel puts the ICMP message "port unreachable" into
 * the socket's error queue.  Other ICMP messages (host or network unreachable, fragmentation
 * needed) concern the path and not the peer's daemon, so they are only read.
 */

#include "exec/net/net_internal.h"

#include <errno.h>
#include <linux/errqueue.h>	/* needs struct timespec */
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <string.h>

#define IPV4_HEADERS_BYTES	28u	/* every path of IPv6 takes the smallest frames */
#define READ_MESSAGES	16u	/* errors that one call reads */
/* The error, followed by the address of the host that reported it. */
#define CONTROL_BYTES	CMSG_SPACE(sizeof(struct sock_extended_err) + sizeof(struct sockaddr_in6))

/* The error that one of our datagrams met, and the datagram's destination. */
struct evidence {
	struct net_address to;
	struct {
		alignas(struct cmsghdr) char bytes[CONTROL_BYTES];
	} control;
};

/* All is 0 if the message has none. */
static struct sock_extended_err
error_find(struct msghdr *header)
{
	struct sock_extended_err error = {};
	struct cmsghdr *cmsg;

	for (cmsg = CMSG_FIRSTHDR(header); cmsg != nullptr; cmsg = CMSG_NXTHDR(header, cmsg)) {
		bool v4 = cmsg->cmsg_level == IPPROTO_IP && cmsg->cmsg_type == IP_RECVERR;
		bool v6 = cmsg->cmsg_level == IPPROTO_IPV6 && cmsg->cmsg_type == IPV6_RECVERR;

		if ((v4 || v6) && cmsg->cmsg_len >= CMSG_LEN(sizeof error))
			memcpy(&error, CMSG_DATA(cmsg), sizeof error);
	}
	return error;
}

static bool
is_port_closed(const struct sock_extended_err *error)
{
	if (error->ee_origin == SO_EE_ORIGIN_ICMP)
		return error->ee_type == ICMP_DEST_UNREACH && error->ee_code == ICMP_PORT_UNREACH;
	return error->ee_origin == SO_EE_ORIGIN_ICMP6 && error->ee_type == ICMP6_DST_UNREACH
	    && error->ee_code == ICMP6_DST_UNREACH_NOPORT;
}

static void
evidence_take(struct net *net, const struct net_socket *via, const struct sock_extended_err *error,
    const struct net_address *to)
{
	uint16_t slot;

	if (error->ee_origin == SO_EE_ORIGIN_ICMP && error->ee_errno == EMSGSIZE && !net->narrow
	    && error->ee_info < net->fragment_bytes_max + IPV4_HEADERS_BYTES) {
		net->narrow = true;
		socket_oversize_set(net, via, OVERSIZE_REFUSE);
	}
	if (!is_port_closed(error) || !address_valid(to))
		return;
	slot = peers_find_address(&net->peers, to);
	if (slot == NET_SLOT_NONE || net->peers.slot[slot].ignored)
		return;
	/* A firewall may reject only what comes from another socket. */
	if (net->peers.slot[slot].via != via)
		return;
	net->stats.refused++;
	net->peers.slot[slot].refused = net->refusals_waiting = true;
}

/* Reads all errors of the queue.  The last read also clears the socket's pending error. */
bool
evidence_read(struct net *net, const struct net_socket *via)
{
	struct evidence evidence[READ_MESSAGES];
	struct mmsghdr message[READ_MESSAGES];
	int got = (int) READ_MESSAGES;
	bool too_large = false;

	net->errors_waiting &= via != nullptr;
	for (size_t n = 0; n < NET_EVIDENCE_READ_MAX && got == (int) READ_MESSAGES;
	    n += READ_MESSAGES) {
		for (size_t i = 0; i < READ_MESSAGES; i++) {
			message[i] = (struct mmsghdr) {
				.msg_hdr = {
					.msg_name = &evidence[i].to.sa,
					.msg_namelen = sizeof evidence[i].to.sa,
					.msg_control = evidence[i].control.bytes,
					.msg_controllen = sizeof evidence[i].control.bytes,
				},
			};
		}
		got = recvmmsg(net_fd(net, via), message, READ_MESSAGES,
		    MSG_ERRQUEUE | MSG_DONTWAIT, nullptr);
		for (int i = 0; i < got; i++) {
			const struct sock_extended_err error = error_find(&message[i].msg_hdr);

			evidence[i].to.len = message[i].msg_hdr.msg_namelen;
			evidence_take(net, via, &error, &evidence[i].to);
			too_large |= error.ee_origin == SO_EE_ORIGIN_LOCAL
			    && error.ee_errno == EMSGSIZE;
		}
	}
	return too_large;
}

/* The host may send and flush while it handles a report, so no other report may begin within one.
 * An error that is not reported now stays in the kernel if possible, and wakes the next poll. */
void
evidence_report(struct net *net, net_refused_fn refused, void *host)
{
	if (net->reporting || refused == nullptr)
		return;
	if (net->errors_waiting)
		(void) evidence_read(net, nullptr);
	if (!net->refusals_waiting)
		return;
	net->refusals_waiting = false;
	net->reporting = true;
	for (size_t i = 0; i < NET_PEERS_MAX; i++) {
		struct net_peer_slot *slot = &net->peers.slot[i];

		if (!slot->refused)
			continue;
		slot->refused = false;
		refused(host, slot->peer.node_id);
	}
	net->reporting = false;
}
