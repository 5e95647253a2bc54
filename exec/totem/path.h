/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What this node knows of the ways to a peer.  A *path* leads to one peer over one link, in that
 * direction only.  The *route* of a peer is the set of paths that data and tokens take.  path.c
 * finds out which paths work, size.c how large a packet may be, and route.c chooses.
 *
 *   P1  Membership does not depend on a route: all other frames travel over all links.
 *   P2  A path fails only by comparison with another one to the same peer.  So once a path has
 *       answered, at least one is usable, and the pause of a peer changes nothing.
 *   P3  A new frame has a size that all usable paths to all members have confirmed, or the
 *       smallest one.
 */
#ifndef TOTEM_PATH_H
#define TOTEM_PATH_H
#include "exec/totem/wire.h"

#define PATH_COPIES	8u

struct ring;

/* Sizes are those of IP packets. */
struct path_size {
	uint32_t good;		/* the largest one that was confirmed; 0: none */
	uint32_t bad;		/* the smallest one that has failed; 0: none */
	uint32_t answered;	/* the last round whose large probe was answered */
	uint32_t misses;	/* rounds in a row in which only the small probe was */
	bool doubted;		/* the search waits until `good` is confirmed again */
	uint32_t told;		/* `bad` at the last notice; 0: the link was the limit */
	uint64_t raise_ns;	/* `bad` is not tried again sooner */
};

struct path {
	uint32_t answered;	/* the last round that it answered; 0: none */
	uint32_t misses;	/* later rounds that another path answered, */
	uint64_t missed_ns;	/* from this time on */
	uint64_t round_trip_ns;
	uint64_t sound_ns;	/* it has lost no probe since then */
	uint64_t failed_ns;
	uint64_t hold_ns;	/* it must be sound for so long to be used again */
	bool counts;		/* `lost` is valid */
	uint32_t lost;		/* rounds whose probe did not arrive, from any beginning */
	uint32_t batch_from;	/* the round with which the present measurement began; 0: none */
	int32_t batch_lost;
	bool told_down;
	struct path_size size;
	struct totem_path shown;
};

/* The peer's probes that came over one link, directly and by multicast. */
struct path_arrivals {
	uint32_t count[2], round[2];
};

struct paths {
	struct path link[TOTEM_LINKS_MAX];
	struct path_arrivals arrived[TOTEM_LINKS_MAX];
	bool is_old;		/* version 0.1.0 has only its first link, and counts no probes */
	uint32_t nonce;
	uint32_t round, answered;	/* the last one that was begun, and that was answered */
	uint64_t round_ns;
	bool doubted, doubts_size;
	uint8_t usable, lossy, closed, route;	/* sets of links */
	uint64_t copy[PATH_COPIES];	/* the counters of its last control frames */
};

enum path_urge { URGE_CALM, URGE_WATCH, URGE_DOUBT, URGE_COUNT };

struct routing {
	uint8_t open;			/* links */
	uint64_t gate_ns[URGE_COUNT];	/* no round of that kind begins sooner */
	uint64_t doubt_ns;		/* of the last doubt about data */
	uint32_t doubt_count;
};

static inline bool
links_has(uint8_t links, uint32_t link)
{
	return (links >> link & 1) != 0;
}

static inline bool
links_are_several(uint8_t links)
{
	return (links & (links - 1)) != 0;
}

/* path.c */
void paths_begin(struct totem *t, uint32_t slot);	/* the node is a new member */
void paths_turn(struct totem *t);		/* begins the rounds that are due */
void paths_on_token(struct totem *t);
void paths_doubt(struct totem *t, uint32_t slot, bool of_size);
void paths_doubt_link(struct totem *t, uint32_t link);
void paths_doubt_data(struct totem *t);		/* frames do not reach some member */
void paths_on_answer(struct totem *t, uint32_t slot, const struct wire_path *answer);

/* path_probe.c */
void path_round_send(struct totem *t, uint32_t slot, bool sized);
/* Returns false if this PROBE or PROBE_ACK is the failure detector's. */
bool path_probe_take(struct totem *t, uint32_t slot, const struct wire_header *header,
    const uint8_t *body, size_t len);
/* Whether the same frame has come over another link. */
bool path_is_copy(struct totem *t, uint32_t slot, const struct wire_header *header);

/* size.c */
/* The size whose loss counts; 0: none. */
uint32_t size_tested(const struct totem *t, uint32_t slot, uint32_t link);
/* The size that has failed, if it is time to try it again; otherwise 0. */
uint32_t size_raise(struct totem *t, uint32_t slot, uint32_t link);
/* Whether even the smallest frames have failed on this path. */
bool size_is_blocked(const struct totem *t, uint32_t slot, uint32_t link);
enum path_urge size_urge(const struct totem *t, uint32_t slot, uint32_t link);
void size_doubt(struct totem *t, uint32_t slot);	/* one frame is lost again and again */
void size_on_answer(struct totem *t, uint32_t slot, const struct wire_path *answer);
/* The largest frame for all members that is known to pass, or that is not known to fail. */
uint32_t size_frame_bytes(const struct totem *t, const struct ring *ring, bool confirmed);
uint32_t size_offer(const struct totem *t, const struct ring *ring);	/* for COMMIT */
/* Whether only a new ring can make the frame with this number small enough. */
bool size_needs_ring(const struct totem *t, const struct ring *ring, uint32_t seq);

/* route.c */
uint8_t route_links(const struct totem *t, uint32_t slot);	/* that may lead to this peer */
uint8_t route_usable(const struct totem *t, uint32_t slot);	/* all, while none has answered */
/* Whether a path of the route has lately missed a probe, so that repetitions take all links. */
bool route_is_shaky(const struct totem *t, uint32_t slot);
/* Over the slowest of several links, which may soon be the only one; 0 with a single link. */
uint64_t route_round_trip_ns(const struct totem *t, uint32_t slot);
void routes_choose(struct totem *t);
void routes_links_take(struct totem *t, const struct totem_links *links);
/* Returns whether the peer's port is closed on all links now. */
bool route_refused(struct totem *t, uint32_t slot, uint32_t link);
#endif
