/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The links of this node.  Each open link is a struct net with its own sockets, address family and
 * batch.  The caller chooses the links of each frame.  A set of links is a mask, in which bit N
 * stands for link N.  The addresses of the peers are kept here, also while a link is not open.
 *
 * L1  A link costs nothing while no frame is sent or received on it.
 * L2  Of several links, a flush waits only for the best one that carries new data.  The others drop
 *     what their sockets do not take.  A link for which a flush has waited in vain is not waited
 *     for again until it gets new data.
 * L3  The handshake of the encryption is answered over all links, because each direction may work
 *     on another one.
 * L4  Where a link with multicast has no address for a recipient, data and frames `as_data` go to
 *     the group.  Other frames for one node do not, because another one would act on them.
 * L5  A path to a peer may begin at a standby socket, which is bound to another address or port
 *     than the link.  Without that socket, the one of the link takes its place.
 */
#ifndef NET_LINKS_H
#define NET_LINKS_H
#include "exec/net/net.h"

#define NET_LINKS_MAX	8u
#define NET_STANDBY_MAX	64u

struct links;

struct links_frame {
	const uint8_t *data;	/* lent until links_flush() */
	size_t len;
	const uint32_t *to;	/* as for net_send() */
	size_t to_count;
	uint8_t links;		/* it goes over each of these that is open */
	const uint8_t *routes;	/* NULL, or the links for each of `to` */
	bool control;		/* it is no data */
	bool as_data, again, tests_size;	/* see net_send_as_data() and those after it */
	bool overtakes;		/* it goes first also while bulk data yields to other programs */
};

/* No link is open yet.  0 or -ENOMEM. */
int links_new(struct links **ret_links);
/* Accepts NULL; returns NULL. */
struct links *links_free(struct links *links);

/* Opens a link, or changes it to this configuration, whose peers are not used.  Without a local
 * address it closes the link.  The link's descriptors may be replaced.  Not to be called while
 * datagrams are received.  Returns 0 or an error of net_new(); the link is then closed, or still
 * has its old address. */
int links_set(struct links *links, uint32_t link, const struct net_config *config);
/* The best link has the highest priority, and among equals the lowest number. */
void links_priority_set(struct links *links, uint32_t link, uint8_t priority);
/* NULL: the link is not open.  The pointer is good until the main loop continues. */
struct net *links_net(const struct links *links, uint32_t link);

void links_frame_send(struct links *links, const struct links_frame *frame);
/* Gives the kernel what links_frame_send() has collected.  `refused` gets hosts[link]. */
void links_flush(struct links *links, net_refused_fn refused, void *const hosts[NET_LINKS_MAX]);
/* Whether net_is_mapped() holds for a link. */
bool links_are_mapped(const struct links *links);
/* Whether datagrams wait in the kernel for a line, or sending has taken most of the time since the
 * last call, which was so long ago. */
bool links_are_busy(struct links *links, uint64_t span_ns);

/* Sets a peer's address on one link; len 0: it has none.  An address of another family than the
 * link's is kept for the time when the link has that family.  0 or -ENOSPC. */
int links_peer_set(struct links *links, uint32_t link, const struct net_peer *peer);
/* The same with the local end (L5). */
int links_path_set(struct links *links, uint32_t link, uint32_t node_id,
    const struct net_path *path);
/* The peer that has this address on any link; 0: none. */
uint32_t links_peer_at(const struct links *links, const struct net_address *address);
void links_peer_remove(struct links *links, uint32_t node_id);
/* Returns their number. */
size_t links_peer_ids(const struct links *links, uint32_t ret_ids[NET_PEERS_MAX]);
/* Its address on this link, which need not be open. */
bool links_peer_address_on(const struct links *links, uint32_t link, uint32_t node_id,
    struct net_address *ret_address);
/* Where frames for it come from, if that is a standby socket; otherwise NULL. */
const struct net_address *links_peer_standby(const struct links *links, uint32_t link,
    uint32_t node_id);

/* As net_ignore(), on all links, also those that open later. */
void links_ignore(struct links *links, const uint32_t *node_ids, size_t count);
bool links_ignores(const struct links *links, uint32_t node_id);

/* The sums over all links, including closed ones; good until the next call.  `tx_errors_row` is the
 * least of the open links.  Buffer sizes and offloads are those of the lowest open link. */
const struct net_stats *links_stats(struct links *links);
uint64_t links_overflows(const struct links *links);

/* standby.c.  Could a socket be bound to this address, or is one already?  0 or -errno. */
int links_bind_try(const struct links *links, const struct net_address *local);
/* Opens a standby socket, unless there is one.  If a link has that address, its socket outlasts
 * links_set(), and a link that gets the address takes the socket over.  Returns its number, or
 * -errno. */
int links_standby_open(struct links *links, const struct net_address *local);
/* Closes those whose bit is not set.  Not to be called while datagrams are received. */
void links_standby_keep(struct links *links, uint64_t numbers);
/* The descriptor to poll, or -1 if a link reads that socket. */
int links_standby_fd(const struct links *links, size_t number);
/* As net_receive() on `link`, which must be open. */
size_t links_standby_receive(struct links *links, size_t number, uint32_t link, size_t budget,
    net_receive_fn receive, net_refused_fn refused, void *host);
/* Sends one frame at once, if a socket is bound to the local end. */
void links_path_send(struct links *links, const struct net_path *path, const uint8_t *data,
    size_t len);

struct net_group {
	struct net_address address;	/* with its port; len 0: none */
	uint8_t ttl;
};

/* group_probe.c.  Joins a group on the interface of `local`, for frames of `len` bytes.  0 or
 * -errno.  The other functions do nothing with a zeroed or closed socket. */
int group_probe_open(const struct net_address *local, const struct net_group *group, uint32_t len,
    struct net_socket *ret_socket);
void group_probe_close(struct net_socket *one);
void group_probe_send(struct links *links, const struct net_socket *one, const uint8_t *data,
    size_t len);
void group_probe_receive(struct links *links, const struct net_socket *one, net_receive_fn receive,
    void *host);
#endif
