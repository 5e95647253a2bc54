/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The transport iba: frames travel over InfiniBand or RoCE where both ends can, and by UDP
 * otherwise.  It stands on one of the UDP transports, which also brings the evidence of closed
 * ports and the last words of a daemon that died.
 *
 * I1  A frame travels over the port only to a node that has confirmed that frames of the largest
 *     size arrive, and to the group only if all recipients have confirmed that.  The largest size
 *     is the one that fits into the ports of both ends.  Other nodes get their frames by UDP, and
 *     are asked.
 * I2  A path in use is checked all the time, and left when four questions get no answer.  It does
 *     not matter whether the other path to the same node works.
 * I3  A frame that is sent again travels by UDP, and the path over the port is checked at once.  So
 *     a broken path delays frames for less than a tenth of a second, and stops none.
 * I4  Frames of both ways may overtake each other.  The ring numbers them.
 */
#ifndef NET_IBA_H
#define NET_IBA_H
#include "exec/net/iba_greeting.h"
#include "exec/net/iba_keeper.h"
#include "exec/net/net_internal.h"

#define IBA_FRAME_BYTES_MAX	4096u	/* no port takes more */

/* One of the two ways over the port to a peer: directly, or to the group. */
struct iba_use {
	bool works;			/* confirmed: frames that we send that way arrive */
	bool asked;			/* The last question went that way. */
	uint64_t again_ns;		/* no question before, unless it works */
	uint64_t wait_ns;		/* after a question without an answer; grows */
};

/* One for each slot of the table of peers. */
struct iba_peer {
	uint64_t session;		/* of its port; 0: not known */
	struct verbs_place place;
	uint32_t frame_bytes_max;
	struct verbs_route *route;
	bool told_no_route;		/* The host knows that the last order failed. */
	struct iba_use direct, group;
	uint32_t question;		/* our last one; 0: there was none */
	bool waits;			/* for its answer; a late one counts, too */
	bool heard;			/* The peer has greeted us since that question. */
	unsigned int tries;
	uint64_t asked_ns;		/* last time */
	uint64_t ask_from_ns;		/* no question before, unless there is a doubt */
	uint64_t doubt_from_ns;
	uint32_t told_direct, told_group;	/* the last questions that the peer has heard */
	bool told_absent;		/* the peer knows that we have no port */
	/* the last questions of the peer that came, for our answers */
	uint32_t heard_direct, heard_group;
};

struct iba {
	const struct verbs_module *module;
	const struct net_transport *beside;	/* the UDP transport */
	struct iba_keeper *keeper;
	int poll_fd;			/* readable: the port, keeper or timer has something */
	int timer_fd;			/* for questions without an answer */
	uint64_t timer_ns;		/* when it fires or has fired; 0: it is not set */
	struct verbs_port *port;	/* NULL: there is none now */
	bool failed;			/* it does not work; the keeper is going to take it back */
	bool close_due, move_due;	/* orders that the keeper had no room for */
	struct verbs_info info;
	uint64_t session;		/* of our port */
	struct verbs_route *group;	/* NULL: not joined */
	uint32_t group_bytes_max;	/* largest frame for it */
	uint32_t questions;		/* the number of the last one */
	uint64_t group_asked_ns;	/* when the group heard it */
	uint64_t look_ns;		/* when the paths are checked next */
	uint16_t last_slot;		/* that a frame came from */
	bool port_ready, sockets_ready;	/* the main loop said so */
	uint64_t calls_before, dropped_before;	/* counted of the port */
	struct iba_peer peer[NET_PEERS_MAX];
};

static inline bool
iba_port_works(const struct iba *iba)
{
	return iba->port != nullptr && !iba->failed;
}

/* iba_path.c.  All of these may send greetings, so no frame may be between its sealing and its
 * queue. */
/* A frame for this peer could not travel over the port, or not to the group: ask how it can be
 * reached, if it is time for that. */
void iba_path_ask(struct net *net, uint16_t slot);
void iba_path_doubt(struct net *net, uint16_t slot);
/* Asks again where an answer is missing, and checks the paths in use. */
void iba_paths_look(struct net *net);
void iba_path_forget(struct net *net, uint16_t slot);
void iba_greeting_take(struct net *net, uint16_t slot, const struct iba_greeting *greeting);
/* The port is there, or is gone. */
void iba_port_begin(struct net *net, const struct iba_keeper_report *report);
void iba_port_end(struct net *net);
void iba_route_take(struct net *net, const struct iba_keeper_report *report);
#endif
