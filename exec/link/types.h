/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the host tells the link layer, and learns from it.  This is a part of exec/totem/totem.h.
 */
#ifndef LINK_TYPES_H
#define LINK_TYPES_H
#include <stdint.h>

#define TOTEM_NODES_MAX		128u	/* members of one ring */
#define TOTEM_LINKS_MAX		8u	/* networks between the nodes */
#define TOTEM_FRAME_BYTES_NARROW 492u	/* with IPv4 and encryption a packet of 576 bytes */
#define TOTEM_MTU_USUAL		1500u	/* of Ethernet */

enum totem_link_mode {
	TOTEM_PASSIVE,	/* the working link with the highest priority, then the lowest number */
	TOTEM_ACTIVE,		/* all working links at once */
	TOTEM_ROUND_ROBIN,	/* the next working link at each visit of the token */
};

/* The links of this node.  A set of links is a mask, in which bit N stands for link N. */
struct totem_links {
	struct totem_link {
		uint32_t mtu;	/* largest packet that may be sent; 0: the link is not open */
		uint32_t overhead;	/* bytes that IP, UDP and encryption add to a frame */
		uint8_t priority;
	} link[TOTEM_LINKS_MAX];
	enum totem_link_mode mode;
	bool multicast;		/* frames for several nodes take another way than those for one */
	bool fixed_size;	/* packets of the link's MTU pass, if need be in fragments */
};

/* The way from this node to a member over one link. */
enum totem_path_state {
	TOTEM_PATH_NONE,	/* the node is no member, or the link is not open */
	TOTEM_PATH_DOWN,
	TOTEM_PATH_UP,
};

/* Of probes to one peer, and their answers. */
struct totem_round_trips {
	uint64_t last_ns, least_ns, most_ns, sum_ns;
	uint32_t count;
	uint64_t silence_most_ns;	/* longest time in which it was not confirmed as a member */
};

struct totem_path {
	enum totem_path_state state;
	bool incoming;		/* the member's frames arrive over this link */
	bool answers;		/* the last probes; this follows a failure sooner than `state` */
	bool in_use;		/* data travels over it */
	uint32_t loss_permille;	/* 0 unless it was reported as lossy */
	uint32_t mtu;		/* the largest packet that is known to pass */
	uint32_t up_count, down_count;		/* changes of `state` */
	struct totem_round_trips round_trips;	/* without silence_most_ns */
};
#endif
