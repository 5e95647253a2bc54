/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the files of the module share.  The registered memory is divided into slots, each of
 * which holds one frame.  In a slot the frame begins at SLOT_HEAD_BYTES.  The session of the
 * sender's port and, in received slots, the routing header (GRH) stand before it.
 */
#ifndef VERBS_PORT_H
#define VERBS_PORT_H
#include <infiniband/verbs.h>

#include "exec/base/assert.h"
#include "exec/net/net.h"
#include "exec/net/verbs.h"
#include "exec/net/verbs/cm.h"

#define SLOT_HEAD_BYTES		64u
#define GRH_BYTES		40u	/* the device always leaves room for it */
#define SEND_SLOTS		1024u	/* frames */
#define SEND_REQUESTS		2048u	/* a frame for several ports needs several */
#define SEND_SIGNAL_EVERY	32u	/* requests; a completion each would cost too much */
#define RECEIVE_SLOTS		4096u
#define RECEIVE_BATCH		32u

static_assert(GRH_BYTES + VERBS_HEADER_BYTES <= SLOT_HEAD_BYTES, "room before the frame");

struct verbs_route {
	struct ibv_ah *handle;
	uint32_t queue_pair, key;
	uint64_t free_after;		/* the request that may still need it */
	uint64_t woken;			/* the last flush that had a frame for it */
	struct verbs_route *next;	/* in verbs_port.retired or .unused */
};

/* Requests are numbered from 1 on, in the order in which they are posted and completed. */
struct send_queue {
	struct ibv_cq *completions;
	uint8_t *memory;
	struct ibv_send_wr request[SEND_REQUESTS];
	struct ibv_sge part[SEND_REQUESTS];
	uint64_t slot_request[SEND_SLOTS];	/* the last one that reads the slot */
	size_t slot;				/* the next one */
	struct verbs_route *route[SEND_REQUESTS];
	uint64_t made, posted, completed;
	uint64_t flushes;
	uint64_t wait_until_ns;			/* for room; 0: there was enough since then */
	uint64_t wait_completed;		/* `completed` when the wait began */
	uint32_t inline_bytes_max;
};

struct receive_queue {
	struct ibv_cq *completions;
	struct ibv_comp_channel *channel;
	uint8_t *memory;
	size_t slot_count;
	bool armed;			/* the next burst makes an event */
	unsigned int events;		/* taken, but not acknowledged */
};

struct verbs_port {
	const struct cm *cm;
	struct rdma_event_channel *events;
	struct rdma_cm_id *id;
	struct ibv_pd *domain;
	struct ibv_mr *region;
	uint8_t *memory;
	size_t memory_bytes, slot_bytes;
	struct net_address group;	/* len 0: none to join */
	bool join_tried, joined;
	int join_error;			/* not yet reported; 0: none */
	uint64_t session;
	uint8_t gid_index, traffic_class, service_level;
	bool has_device;		/* It can be opened again, although the port may be lost. */
	bool ethernet;			/* RoCE */
	struct verbs_info info;
	struct send_queue send;
	struct receive_queue receive;
	struct verbs_route *retired;	/* Requests may still need them. */
	struct verbs_route *unused;	/* atomic: for the helper thread, which frees them */
	struct verbs_counts counts;
};

/* events.c */
int port_events_begin(struct verbs_port *port);
void port_join(struct verbs_port *port);
size_t port_news_fds(const struct verbs_port *port, int fds[2]);
enum verbs_news port_news(struct verbs_port *port, struct verbs_route **ret_group,
    char why[VERBS_WHY_MAX]);

/* route.c */
struct verbs_route *port_route(struct verbs_port *port, const struct verbs_place *to);
struct verbs_route *port_group_route(struct verbs_port *port, const struct rdma_ud_param *group);
void port_route_free(struct verbs_port *port, struct verbs_route *route);
/* Gives the helper thread the routes that no request needs any more, or all of them. */
void port_routes_clear(struct verbs_port *port, bool all);
/* In the helper thread. */
void port_routes_destroy(struct verbs_port *port);

/* send.c */
void port_send(struct verbs_port *port, struct verbs_route *const *routes, size_t count,
    const uint8_t *data, size_t len);
void port_flush(struct verbs_port *port);

/* receive.c */
int port_receive_begin(struct verbs_port *port);
size_t port_receive(struct verbs_port *port, size_t budget, verbs_receive_fn receive, void *host);
bool port_rest(struct verbs_port *port, bool readable);
#endif
