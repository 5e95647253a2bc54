/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the files of exec/net/ share.  The way of a datagram:
 *
 *   net_send() -> transport->send() -> batch_add() ... batch_flush() -> sendmmsg()
 *   recvmmsg() -> sockets_receive() -> the host's callback
 *   error queue -> evidence_read() -> peer->refused -> evidence_report() -> the host's callback
 *
 * With a key, seal_frame() comes before the transport, and seal_open() before the callback.
 *
 * Everything is allocated by net_new(); sending and receiving allocate nothing.  Include this
 * before any other header: sendmmsg() and recvmmsg() are GNU extensions.
 */
#ifndef NET_NET_INTERNAL_H
#define NET_NET_INTERNAL_H
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <sys/uio.h>

#include "exec/base/assert.h"
#include "exec/net/net.h"

#define NET_SOCKETS_MAX		2u
#define NET_HASH_SLOTS		512u	/* a power of two, four times the peers: short probes */
#define NET_SLOT_GROUP		NET_PEERS_MAX		/* destination: everybody, by multicast */
#define NET_SLOTS		(NET_PEERS_MAX + 1u)
#define NET_SLOT_NONE		UINT16_MAX

#define NET_BATCH_MAX		1024u	/* datagrams waiting for a flush; also sendmmsg()'s limit */
#define NET_TRAIN_SEGMENTS_MAX	63u	/* some kernels and cards refuse 64 */
#define NET_TRAIN_BYTES_MAX	64999u	/* with all headers below 64 KiB */
#define NET_TRAIN_BUSY_BYTES	30000u	/* a shaper splits longer trains, at great cost */
#define NET_SEND_WAIT_NS	2000000	/* for a full kernel, in one flush altogether */
#define NET_SEND_TRIES_MAX	4u	/* pending socket errors met by one send */
#define NET_TRAIN_TRIES_MAX	3u	/* the same, of a train: then it is the train */
#define NET_PLAIN_NS		UINT64_C(10000000000)	/* no trains after a refusal */

/* Encrypted frames that wait for a flush.  Two trains stay in the processor's cache, and the
 * receivers decrypt them while the next ones are encrypted. */
#define NET_SEAL_ARENA_BYTES	130000u

#define NET_RX_SLOTS		32u
#define NET_RX_SLOT_BYTES	65536u	/* no UDP payload, and no GRO train, is larger */
#define NET_RX_ERRORS_MAX	8u	/* pending socket errors met by one receive */
#define NET_EVIDENCE_READ_MAX	1024u	/* errors read from a queue at a time */

static_assert(NET_SLOTS < NET_SLOT_NONE, "slots and the mark for none");
static_assert(NET_HASH_SLOTS >= 2 * NET_PEERS_MAX, "a probe always ends");
static_assert((NET_HASH_SLOTS & (NET_HASH_SLOTS - 1)) == 0, "hashes are masked");
static_assert(NET_BATCH_MAX >= NET_TRAIN_SEGMENTS_MAX, "one train fits in a batch");
static_assert(NET_SOCKETS_MAX <= NET_FDS_MAX, "all can be polled");

struct net_peer_slot {
	struct net_peer peer;
	const struct net_socket *via;	/* sends to this peer */
	bool used;
	bool ignored;
	bool refused;		/* evidence not reported yet */
	uint64_t plain_until_ns;	/* the kernel refused a train to it; 0: trains may go */
	struct net_peer_counts counts;	/* without what was sent to the group */
};

/* Who is who: node id and address to slot, by open addressing.  Rebuilt whenever a peer changes. */
struct peers {
	struct net_peer_slot slot[NET_PEERS_MAX];
	uint16_t by_id[NET_HASH_SLOTS];
	uint16_t by_address[NET_HASH_SLOTS];
	uint32_t ignored_ids[NET_PEERS_MAX];
	size_t ignored_count;
	size_t used_count;
};

struct batch_entry {
	const uint8_t *data;	/* lent until the flush */
	uint32_t len;
	uint16_t next;		/* same destination, later; NET_BATCH_MAX: none */
	bool alone;		/* never in a train */
	enum frame_use use;
};

struct batch_queue {
	uint16_t head, tail;
};

/* One message to the kernel: a datagram or a train of them. */
struct batch_train {
	const struct net_socket *via;
	uint16_t slot;
	uint16_t segment_count;
	uint32_t bytes;
	uint32_t segment_bytes;		/* of all frames but the last */
	enum frame_use use;
};

struct batch_control {
	alignas(struct cmsghdr) char bytes[CMSG_SPACE(sizeof(uint16_t))];
};

/* Whether a flush waits for a full kernel. */
enum patience {
	PATIENCE_ALWAYS,
	PATIENCE_ONCE,		/* until it has waited in vain */
	PATIENCE_NONE,
};

/* What happens to a packet that is larger than the path's MTU, as far as the kernel knows it. */
enum oversize { OVERSIZE_REFUSE, OVERSIZE_FRAGMENT };

struct batch {
	struct batch_entry entry[NET_BATCH_MAX];
	size_t entry_count;
	struct batch_queue queue[NET_SLOTS];
	uint16_t active[NET_SLOTS];		/* slots with entries, in order of the first one */
	size_t active_count;
	bool alone;				/* what is added now */
	enum frame_use use;			/* of what is added now */
	bool each;				/* that is only for some, so it avoids the group */
	bool tests_size;			/* the batch has only such a frame */
	bool too_large;				/* the kernel refused a datagram for its size */
	enum patience patience;
	/* what a flush builds from it */
	struct mmsghdr message[NET_BATCH_MAX];
	struct batch_train train[NET_BATCH_MAX];
	struct iovec iov[NET_BATCH_MAX];
	struct batch_control control[NET_BATCH_MAX];
	struct mmsghdr plain[NET_TRAIN_SEGMENTS_MAX];	/* a refused train, taken apart */
	struct batch_train plain_train[NET_TRAIN_SEGMENTS_MAX];
	uint64_t wait_until_ns;			/* 0: this flush did not have to wait yet */
};

struct priority {
	bool yields;			/* fd[0] has the ordinary priority */
	bool overtakes;			/* but not for the next flush */
	uint64_t since_ns, since_bytes;	/* the clock and tx_bytes when this period began */
	uint64_t waited_bytes;		/* in this period, behind our own datagrams */
	uint64_t period_ns, line_bytes;	/* of the period that made it yield */
};

struct seal {
	struct net_keys keys;
	net_strange_fn strange;
	void *strange_host;
	/* Sends an answer of the handshake over the other links too.  May be NULL. */
	void (*spread)(void *host, const struct net *from, const struct net_address *source,
	    const uint8_t *data, size_t len);
	void *spread_host;
	uint8_t *arena;			/* encrypted frames; used anew when the batch is empty */
	size_t arena_used;
	bool turn_due;			/* with transport iba: since the last flush */
};

struct rx {
	uint8_t *buffer;			/* NET_RX_SLOTS * NET_RX_SLOT_BYTES */
	const struct net_socket *via;		/* is being read */
	bool had_trains;			/* in the last batch */
	uint64_t behind_ns;	/* since when each read of fd[0] was full, or 0 */
	struct mmsghdr message[NET_RX_SLOTS];
	struct iovec iov[NET_RX_SLOTS];
	struct net_address source[NET_RX_SLOTS];
	struct {
		alignas(struct cmsghdr) char bytes[CMSG_SPACE(sizeof(int))];
	} control[NET_RX_SLOTS];
};

/* A transport: what it opens, and how frames are sent and received.  The functions without a
 * comment are those of net.h. */
struct net_transport {
	int (*open)(struct net *net, const struct net_config *config);
	void (*close)(struct net *net);		/* NULL: there are only sockets */
	size_t (*fds)(const struct net *net, int fds[NET_FDS_MAX]);
	void (*ready)(struct net *net, int fd);	/* NULL: all descriptors are always read */
	size_t (*receive)(struct net *net, size_t budget, net_receive_fn receive, void *host);
	bool (*rest)(struct net *net);		/* may be NULL */
	void (*send)(struct net *net, const uint32_t *node_ids, size_t count, const uint8_t *data,
	    size_t len);
	void (*send_as_data)(struct net *net, const uint32_t *node_ids, size_t count,
	    const uint8_t *data, size_t len);
	void (*flush)(struct net *net);
	/* The peer in this slot has another address, or is removed.  May be NULL. */
	void (*peer_forget)(struct net *net, uint16_t slot);
	void (*moved)(struct net *net);		/* our address or mark is another; may be NULL */
	/* Sets what fd[0] needs to send to a group.  NULL: the transport has no groups. */
	int (*sender_set)(const struct net *net, unsigned int interface);
	int (*interface_set)(struct net *net, unsigned int interface, struct net_join *ret_join);
};

extern const struct net_transport udpu_transport;	/* udpu.c */
extern const struct net_transport udp_transport;	/* udp.c */
extern const struct net_transport iba_transport;	/* iba.c */

/* udp.c: a socket sends to groups, or joins one, on the interface `index`.  0 or -errno. */
int udp_group_sender_set(int fd, int family, unsigned int index, uint8_t ttl);
int udp_group_join(int fd, const struct net_address *group, unsigned int index);

struct net {
	const struct net_transport *transport;
	struct net_address local, group;
	unsigned int interface;		/* where the group was joined */
	uint8_t ttl, dscp;
	bool broadcast;
	uint32_t frame_bytes_max, fragment_bytes_max;
	uint32_t busy_looks;	/* above 0: links_are_busy() has lately found a queue */
	uint64_t sending_ns;	/* in large flushes, since the last look */
	int fd[NET_SOCKETS_MAX];	/* [0] sends all and receives unicast; [1] the group's */
	size_t fd_count;
	bool receiving, reporting;	/* in a callback of that kind: no re-entry */
	bool refusals_waiting;		/* evidence_report() has something to report */
	bool narrow;			/* ICMP named a path that even the smallest frames exceed */
	bool errors_waiting;		/* a call failed in a way that the error queue explains */
	uint64_t group_plain_until_ns;
	struct net_peer_counts group_counts;
	uint64_t (*now_ns)(void);	/* the host's clock */
	net_use_fn use_of;
	const void *use_host;
	uint64_t received_ns;		/* when the datagrams being handed out were read */
	struct net_stats stats;
	struct peers peers;
	struct batch batch;
	struct priority priority;
	struct seal seal;
	struct rx rx;
	struct iba *iba;		/* NULL with the UDP transports */
	net_notice_fn notice;
	void *notice_host;
};

static inline int
net_fd(const struct net *net, const struct net_socket *via)
{
	return via != nullptr ? via->fd : net->fd[0];
}

/* net.c: net_peer_set() and net_reply() for any socket. */
int net_peer_set_via(struct net *net, const struct net_socket *via, const struct net_peer *peer);
void net_reply_via(struct net *net, const struct net_socket *via, const struct net_address *to,
    const uint8_t *data, size_t len);

/* address.c */
bool address_valid(const struct net_address *address);
bool address_is_group(const struct net_address *address);

/* peers.c */
void net_peers_init(struct peers *peers);
uint16_t peers_find(const struct peers *peers, uint32_t node_id);
uint16_t peers_find_address(const struct peers *peers, const struct net_address *address);
bool peers_address(const struct peers *peers, uint32_t node_id, struct net_address *ret_address);
size_t peers_ids(const struct peers *peers, uint32_t ret_ids[NET_PEERS_MAX]);
int peers_set(struct peers *peers, const struct net_peer *peer);
void peers_remove(struct peers *peers, uint32_t node_id);
void peers_ignore(struct peers *peers, const uint32_t *node_ids, size_t count);
bool peers_ignores(const struct peers *peers, uint32_t node_id);

/* socket.c: 0 or -errno; an opened one is added to net->fd. */
int socket_open(struct net *net, const struct net_config *config, const struct net_address *local,
    bool shared, int *ret_fd);
/* A socket that stays the caller's, or -errno. */
int socket_bind(struct net *net, const struct net_config *config, const struct net_address *local,
    bool shared);
int socket_option(int fd, int level, int option, int value);
/* Also sets NET_PRIORITY. */
int socket_dscp_set(int fd, int family, uint8_t dscp);
/* For the packets that this socket sends from now on. */
void socket_oversize_set(const struct net *net, const struct net_socket *via,
    enum oversize oversize);
int socket_interface_find(const struct net_address *local, unsigned int *ret_index,
    unsigned int *ret_flags);

/* batch.c */
void batch_init(struct batch *batch);
void batch_add(struct net *net, uint16_t slot, const uint8_t *data, size_t len);
void batch_flush(struct net *net);
void batch_send_now(struct net *net, const struct net_address *to, const uint8_t *data,
    size_t len);
void batch_send_via(struct net *net, const struct net_socket *via, const struct net_address *to,
    const uint8_t *data, size_t len);

/* priority.c: so many bytes are about to be sent. */
void priority_choose(struct net *net, size_t bytes);
/* Called before and after a flush. */
void priority_overtake(struct net *net, bool begins);

/* seal.c */
int seal_init(struct net *net, const struct net_config *config);
/* The frame as it has to travel, and its length; good until the batch is flushed.  NULL: it cannot
 * be sent. */
const uint8_t *seal_frame(struct net *net, const uint8_t *data, size_t *len);
/* Opens a datagram in place.  Returns its frame and that one's length.  NULL: it has none. */
const uint8_t *seal_open(struct net *net, uint8_t *data, size_t *len,
    const struct net_address *source, struct net_peer_counts *counts);

/* receive.c */
int rx_init(struct rx *rx);
/* Counts `left` bytes of datagrams from the peer in that slot, or NET_SLOT_NONE, and hands out
 * their frames.  All but the last one have `segment` bytes. */
void rx_hand_out(struct net *net, uint16_t slot, uint8_t *data, size_t left, size_t segment,
    const struct net_address *source, net_receive_fn receive, void *host);
size_t sockets_fds(const struct net *net, int fds[NET_FDS_MAX]);
size_t sockets_receive(struct net *net, size_t budget, net_receive_fn receive, void *host);
size_t socket_receive(struct net *net, int fd, size_t budget, net_receive_fn receive, void *host);

/* evidence.c */
/* Returns true if the kernel has refused a datagram of this socket as too large. */
bool evidence_read(struct net *net, const struct net_socket *via);
void evidence_report(struct net *net, net_refused_fn refused, void *host);
#endif
