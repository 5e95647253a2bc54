/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The links of the simulated hosts (lanes.c).
 */
#ifndef SIM_LANES_H
#define SIM_LANES_H
#include "exec/base/prng.h"
#include "exec/totem/totem.h"

#define SIM_LINKS_MAX	4u

struct sim;
struct host;
struct frame;

enum lane_fault {
	LANE_SOUND,
	LANE_CUT,
	LANE_REJECTS,		/* a firewall answers that the port is closed */
	LANE_LOSSY,
	LANE_FLAPS,
	LANE_NO_GROUP,		/* frames for several nodes are lost */
	LANE_NARROW,
	LANE_FAULT_COUNT
};

struct lane {			/* from one host to another over one link */
	enum lane_fault fault;
	uint64_t last_arrival_ns;
	uint64_t icmp_full_ns;	/* when its allowance for ICMP messages is full again */
};

struct lanes {
	struct prng chance;
	uint32_t count;
	struct totem_links local;	/* of each host, but for the MTU */
	bool faults;
	bool only;		/* there are no other faults, and each pair keeps a sound path */
	uint64_t extra_ns[SIM_LINKS_MAX];	/* the delay of a slow link */
	uint32_t loss_ppm, narrow_bytes;
	enum totem_state ambush;	/* the next fault waits for it; TOTEM_IDLE: for none */
	uint64_t excused_ns;	/* messages from before this time may be late */
	uint64_t narrow_ns;	/* until this time no path of some pair took large frames */
};

void lanes_init(struct sim *sim);
struct totem_links lanes_of(const struct sim *sim, const struct host *host);
/* Sends the frame over each of these links that works. */
void lanes_send(struct sim *sim, struct host *from, struct host *to, struct frame *frame,
    uint8_t links, bool by_group);
void lanes_happening(struct sim *sim);
void lanes_state_entered(struct sim *sim, enum totem_state state);
void lanes_delivered(struct sim *sim, const struct host *host, uint32_t message);
void lanes_heal(struct sim *sim);
void lanes_run(struct sim *sim);	/* the faults and the load of SIM_LINKS=only */
#endif
