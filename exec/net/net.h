/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Network: datagrams to and from the other nodes, batched.  One instance per link.  Knows
 * addresses and sockets; knows nothing of what is in a frame.  Each transport is one file and one
 * line in transport_table (net.c).  Never logs and never exits: everything is an error code or an
 * event.
 *
 *   send:     net_send(...) appends to a batch per destination; net_flush() hands the batches to
 *             the kernel with sendmmsg() and UDP GSO (runs of frames of equal size).  Data may be
 *             lent only until net_flush(), which the caller makes before the frames change.
 *   receive:  net_receive() takes up to a budget of datagrams with recvmmsg() and UDP GRO and hands
 *             each to a callback.
 *   seal:     with a key, each frame is sealed once, before it is queued for its recipients, and
 *             opened before the callback gets it (exec/crypto/crypto.h).
 *   verbs:    with transport iba, frames travel over InfiniBand or RoCE where they can (iba.h).
 *   size:     packets have the don't-fragment bit, so the caller must find the size that passes.
 *   priority: datagrams leave before those of other programs, unless they fill the line.
 *   evidence: the sockets' error queues say that a peer's port is closed (ICMP).
 */
#ifndef NET_NET_H
#define NET_NET_H
#include <pthread.h>
#include <stddef.h>
#include <stdint.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "exec/base/frame_use.h"
#include "exec/crypto/crypto.h"

#define NET_PEERS_MAX	128u
#define NET_FDS_MAX	4u
#define NET_LOCALS_MAX	8u	/* addresses and ports that a file offers this node on one link */
#define NET_PATHS_MAX	16u	/* paths that it offers to one peer on one link */
#define NET_PRIORITY	6	/* of sockets: the highest that needs no capability */
#define NET_SEAL_BYTES	CRYPTO_OVERHEAD_BYTES	/* that a frame grows when it is sealed */
#define NET_HEADERS_IPV4_BYTES	28u	/* IP and UDP */
#define NET_HEADERS_IPV6_BYTES	48u

struct net;

enum net_kind { NET_UDPU, NET_UDP };
struct verbs_module;		/* exec/net/verbs.h */

struct net_address {
	union {
		struct sockaddr any;
		struct sockaddr_in v4;
		struct sockaddr_in6 v6;
	} sa;
	socklen_t len;		/* 0: not known (yet) */
};

/* The two ends between which datagrams travel, with ports. */
struct net_path {
	struct net_address local, remote;
};

struct net_peer {
	uint32_t node_id;
	struct net_address address;	/* with port */
};

/* A datagram from there was dropped, because its sender seals in another way, or not at all,
 * or because it is no frame. */
typedef void (*net_strange_fn)(void *host, enum crypto_verdict why,
    const struct net_address *source, const uint8_t *data, size_t len);

/* The keys belong to the caller.  NULL stands for frames in clear. */
struct net_keys {
	struct crypto *own;
	bool has_other;		/* during a change, frames with `other` are accepted too */
	struct crypto *other;
};

/* What happened to the InfiniBand or RoCE port, with its name or the reason, and its largest
 * frame. */
enum net_notice { NET_PORT_OPEN, NET_PORT_LOST, NET_PORT_ABSENT, NET_PORT_ALONE,
	NET_PORT_NO_ROUTE };

typedef void (*net_notice_fn)(void *host, enum net_notice notice, const char *text,
    uint32_t frame_bytes_max);
typedef int (*net_thread_start_fn)(pthread_t *ret_thread, void *(*run)(void *), void *argument);

/* A standby socket (standby.c).  Where one is expected, NULL stands for fd[0] of the link. */
struct net_socket {
	struct net_address local;	/* len 0: there is no socket */
	int fd;
};

typedef enum frame_use (*net_use_fn)(const void *host, const uint8_t *frame, size_t len);

struct net_config {
	enum net_kind kind;
	struct net_address local;	/* to bind to, with port (0: any); an interface's address */
	const struct net_socket *bound;	/* is bound to `local` already; only links.c sets it */
	struct net_address multicast;	/* NET_UDP: group and port (or the broadcast address) */
	bool broadcast;			/* NET_UDP: `multicast` is a broadcast address */
	uint8_t ttl;			/* NET_UDP; with 0, only this machine receives */
	uint32_t frame_bytes_max;	/* largest datagram payload, NET_SEAL_BYTES included */
	/* A datagram up to this size goes in fragments when the kernel refuses it as too large. */
	uint32_t fragment_bytes_max;
	uint8_t dscp;			/* marks all packets; 0..63 */
	uint32_t rcvbuf_bytes, sndbuf_bytes;	/* wanted; the kernel may give less */
	bool gso, gro;			/* use them if the kernel has them */
	struct net_keys keys;
	net_strange_fn strange;		/* only with a key; called for each such datagram */
	void *strange_host;
	const struct verbs_module *verbs;	/* transport iba, beside `kind`; NULL: none */
	struct net_address verbs_group;	/* that its ports join */
	uint8_t service_level;		/* of their packets; 0..15 */
	net_notice_fn notice;		/* only with `verbs`, as the next two */
	void *notice_host;
	net_thread_start_fn thread_start;
	uint64_t (*now_ns)(void);	/* the host's clock; NULL: CLOCK_MONOTONIC */
	net_use_fn use_of;		/* NULL: all frames count as data */
	const void *use_host;
	const struct net_peer *peers;	/* without ourselves; copied */
	size_t peer_count;
};

struct net_stats {
	uint64_t tx_datagrams, tx_bytes, tx_calls, tx_gso_trains;
	uint64_t rx_datagrams, rx_bytes, rx_calls, rx_gro_trains;
	uint64_t tx_sealed, rx_opened;	/* frames that were encrypted and decrypted */
	uint64_t tx_dropped;		/* the kernel would not take them (buffers full) */
	uint64_t tx_errors;		/* nor take them for another reason, several times */
	uint64_t tx_errors_row;		/* those since a datagram was last sent */
	uint64_t rx_truncated;
	uint64_t rx_unknown_source;	/* handed out all the same: the host looks at the node id */
	uint64_t rx_ignored;		/* dropped: net_ignore() */
	uint64_t rx_own;		/* dropped: our own multicast came back */
	uint64_t rx_group;		/* others' multicasts that came */
	uint64_t refused;		/* port-closed evidence seen */
	uint64_t rx_dropped[CRYPTO_VERDICT_COUNT];	/* could not be opened, by reason */
	/* transport iba: frames that travelled over the port, and how many nodes can be reached
	 * over it now, directly and by the multicast group */
	uint64_t iba_tx, iba_rx, iba_nodes, iba_group_nodes;
	uint32_t rcvbuf_bytes, sndbuf_bytes;	/* got */
	bool gso, gro;			/* the kernel has it, and it is wanted */
};

struct net_traffic {
	uint64_t tx_packets, tx_bytes;
	uint64_t tx_errors;		/* the kernel did not take them */
	uint64_t rx_packets, rx_bytes;
};

/* The traffic with one peer.  A multicast counts for each peer.  The handshake of the encryption
 * counts as FRAME_PING, and so does a packet that cannot be decrypted. */
struct net_peer_counts {
	struct net_traffic of[FRAME_USE_COUNT];
	uint64_t rx_errors;		/* they could not be decrypted */
	uint64_t heard_ns;		/* last good packet, on the host's clock; 0: never */
};

typedef void (*net_receive_fn)(void *host, const uint8_t *data, size_t len,
    const struct net_address *source);
typedef void (*net_refused_fn)(void *host, uint32_t node_id);

/* 0 or -errno (-EADDRNOTAVAIL: the interface is not up yet; -EADDRINUSE: another daemon;
 * -EOPNOTSUPP: the interface does not do IPv6 multicast). */
int net_new(const struct net_config *config, struct net **ret_net);
struct net *net_free(struct net *net);

/* May be called while a frame is handed out. */
void net_keys_set(struct net *net, const struct net_keys *keys);
/* Sends all peers an empty frame with the other key.  Its session is then proven before its use. */
void net_keys_greet(struct net *net);

/* Descriptors to poll for POLLIN and POLLERR; returns their number. */
size_t net_fds(const struct net *net, int fds[NET_FDS_MAX]);

/* The module that calls libibverbs.  0 or -errno, and then a reason. */
int net_verbs_load(const char *path, const struct verbs_module **ret_verbs, char *why, size_t size);
/* Largest frame for the port at this address; 0: there is no port now, for this reason. */
uint32_t net_verbs_frame_bytes(const struct verbs_module *verbs, const struct net_address *local,
    char *why, size_t size);

/* The main loop found this descriptor readable.  Comes before net_receive(). */
void net_ready(struct net *net, int fd);
/* Take about `budget` datagrams (a train is never cut: there may be more).  Returns how many; 0:
 * the queues are empty.  Also reads the error queues and calls `refused` for peers whose port is
 * closed.  The callbacks may send and flush, but not receive. */
size_t net_receive(struct net *net, size_t budget, net_receive_fn receive, net_refused_fn refused,
    void *host);
/* Frames pass through memory that is shared with the device.  So looking for more costs less than
 * sleeping, and a flush less when it has more frames. */
bool net_is_mapped(const struct net *net);
/* Nothing came, and the caller wants to sleep until a descriptor is readable.  Returns true when it
 * must call net_receive() once more before that.  It may sleep without this call, and then wakes up
 * at once. */
bool net_rest(struct net *net);
/* This node gets another address: `config` is that of net_new() with the new `local`.  The first
 * descriptor of net_fds() is replaced, so the caller must not poll it meanwhile.  0 or -errno, and
 * then everything is as before. */
int net_rebind(struct net *net, const struct net_config *config);
int net_dscp_set(struct net *net, uint8_t dscp);
/* The address that it is bound to. */
const struct net_address *net_local(const struct net *net);
/* The source of the datagram now being handed out gets this one back. */
void net_reply(struct net *net, const struct net_address *to, const uint8_t *data, size_t len);

/* To each of `node_ids`; unknown and ignored ones are skipped.  A count of 0 means everybody known.
 * NET_UDP sends one multicast for that, when it spares datagrams (two or more recipients; frames
 * carry their sender and others drop them), and when the only recipient has no address yet.  While
 * anyone is ignored it sends to each by itself, as those would get a multicast too. */
void net_send(struct net *net, const uint32_t *node_ids, size_t count, const uint8_t *data,
    size_t len);
/* The same by the way that frames for several take, even when they are for one: who hears this
 * hears those.  NET_UDP: one multicast, once more than one other node is known. */
void net_send_as_data(struct net *net, const uint32_t *node_ids, size_t count, const uint8_t *data,
    size_t len);
/* For a frame that did not get through before: it goes in no train, since some filters drop whole
 * trains. */
void net_send_again(struct net *net, const uint32_t *node_ids, size_t count, const uint8_t *data,
    size_t len);
/* For a frame that tests whether its size passes.  It leaves at once, alone and whole, whatever the
 * kernel has learned about the path.  That it cannot be sent is no error. */
void net_send_test(struct net *net, const uint32_t *node_ids, size_t count, bool as_data,
    const uint8_t *data, size_t len);
/* Give everything to the kernel now. */
void net_flush(struct net *net, net_refused_fn refused, void *host);

/* Set, change or learn (NET_UDP) a peer's address.  0, -ENOSPC or -EAFNOSUPPORT (not the family of
 * our own).  Flushes before a change. */
int net_peer_set(struct net *net, const struct net_peer *peer);
void net_peer_remove(struct net *net, uint32_t node_id);
bool net_peer_address(const struct net *net, uint32_t node_id, struct net_address *ret_address);
/* All is 0 for an unknown peer. */
struct net_peer_counts net_peer_counts(const struct net *net, uint32_t node_id);

/* Frames to and from these nodes' addresses are dropped, both ways; count 0 ends it. */
void net_ignore(struct net *net, const uint32_t *node_ids, size_t count);
bool net_ignores(const struct net *net, uint32_t node_id);

/* Our address has come to another interface (its index).  NET_UDP: what is for the group leaves
 * there from now on.  Joining the group there may wait for whoever changes interfaces, so it is a
 * function of its own, which any thread may call; it ends with `join`.  0 or -errno; -EOPNOTSUPP:
 * there is nothing to join. */
struct net_join {
	int fd;
	struct net_address group;
	unsigned int from, to;		/* interfaces */
};
int net_interface_set(struct net *net, unsigned int interface, struct net_join *ret_join);
unsigned int net_interface(const struct net *net);	/* of the group; 0: there is none */
int net_join(const struct net_join *join);

const struct net_stats *net_stats(const struct net *net);
/* In a net_receive_fn: the host's time after the datagram came.  A train has one time. */
uint64_t net_received_ns(const struct net *net);
/* Datagrams that the kernel dropped because our receive buffers were full.  Asks the kernel. */
uint64_t net_overflows(const struct net *net);

/* "192.0.2.1" or "2001:db8::1"; `text` holds at least INET6_ADDRSTRLEN bytes. */
const char *net_address_text(const struct net_address *address, char *text, size_t size);
/* With port. */
bool net_address_equal(const struct net_address *a, const struct net_address *b);
bool net_address_same_host(const struct net_address *a, const struct net_address *b);
bool net_path_equal(const struct net_path *a, const struct net_path *b);
uint32_t net_address_hash(const struct net_address *address);
#endif
