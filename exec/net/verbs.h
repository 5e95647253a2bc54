/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Between the transport iba (iba.c) and the module that calls libibverbs and librdmacm
 * (exec/net/verbs/).  Only the module needs these libraries, so the daemon runs without them.  The
 * unit test has a module of its own, which needs no hardware.
 *
 * A port is what a module opens at one address of this machine: a queue pair for datagrams, its
 * completion queues and its registered memory.  A port that had an error is never repaired.  It is
 * closed, and another one is opened.
 *
 * The helper thread calls the functions that may wait, and the main thread those that never do.
 * Each port belongs to one of them at a time; only news() and route() may run in the thread while
 * the main thread sends and receives.
 */
#ifndef NET_VERBS_H
#define NET_VERBS_H
#include <stddef.h>
#include <stdint.h>

#define VERBS_VERSION		2u
#define VERBS_SYMBOL		"corosync_verbs"	/* of type struct verbs_module */
#define VERBS_HEADER_BYTES	8u	/* before each frame: the session of the sender's port */
#define VERBS_WHY_MAX		256u

struct net_address;
struct verbs_port;
struct verbs_route;		/* what is needed to send to one port, or to the group */

/* What others must know to send to a port.  It travels in a greeting (iba_greeting.h). */
struct verbs_place {
	uint8_t gid[16];
	uint32_t queue_pair, key;
	uint16_t lid;
};

struct verbs_config {
	const struct net_address *local;
	const struct net_address *group;	/* to join; NULL: none */
	uint64_t session;		/* of this port */
	uint8_t traffic_class, service_level;	/* of its packets */
};

struct verbs_info {
	struct verbs_place place;
	uint32_t frame_bytes_max;
	int fd;				/* readable: receive() and then rest() must be called */
	char name[64];			/* "mlx5_0 port 1" */
};

enum verbs_news {
	VERBS_NOTHING,
	VERBS_JOINED,			/* a route to the group */
	VERBS_ALONE,			/* the group cannot be joined; `why` says the reason */
	VERBS_LOST			/* the port must be closed; `why` says the reason */
};

struct verbs_counts {
	uint64_t tx_frames, tx_calls, tx_dropped, rx_frames, rx_bytes;
	uint64_t failures;		/* the port does not work any more, and must be closed */
};

typedef void (*verbs_receive_fn)(void *host, uint64_t session, uint8_t *data, size_t len);

struct verbs_module {
	uint32_t version;

	/* Largest frame that the port of this address takes; 0: there is no such port, or it is
	 * down.  Called at the start of the daemon. */
	uint32_t (*frame_bytes_max)(const struct net_address *local, char why[VERBS_WHY_MAX]);

	/* --- the helper thread --- */
	/* 0 or -errno, and then a reason; -EAGAIN: the same reason as before. */
	int (*open)(const struct verbs_config *config, struct verbs_port **ret_port,
	    char why[VERBS_WHY_MAX]);
	void (*close)(struct verbs_port *port);
	/* Descriptors that are readable when there are news.  Returns their number. */
	size_t (*news_fds)(const struct verbs_port *port, int fds[2]);
	enum verbs_news (*news)(struct verbs_port *port, struct verbs_route **ret_group,
	    char why[VERBS_WHY_MAX]);
	/* After VERBS_ALONE: tries to join the group again. */
	void (*join)(struct verbs_port *port);
	/* NULL: there is no way to that place, or no memory; errno says which. */
	struct verbs_route *(*route)(struct verbs_port *port, const struct verbs_place *to);

	/* --- the main thread --- */
	void (*info)(const struct verbs_port *port, struct verbs_info *ret_info);
	/* The helper thread frees the route when nothing that was sent needs it any more. */
	void (*route_free)(struct verbs_port *port, struct verbs_route *route);
	/* Copies the frame and queues it for each of the routes, until flush().  Drops it when the
	 * device has no room. */
	void (*send)(struct verbs_port *port, struct verbs_route *const *routes, size_t count,
	    const uint8_t *data, size_t len);
	void (*flush)(struct verbs_port *port);
	/* Hands out frames, about `budget` of them at most.  Returns their number. */
	size_t (*receive)(struct verbs_port *port, size_t budget, verbs_receive_fn receive,
	    void *host);
	/* The descriptor of `info` becomes readable with the next burst of frames.  Returns true
	 * when the caller must look for frames once more, because a frame that came before this
	 * call makes no event.  `readable`: the descriptor was readable. */
	bool (*rest)(struct verbs_port *port, bool readable);
	const struct verbs_counts *(*counts)(const struct verbs_port *port);
};
#endif
