/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Messages between libcfg and the cfg engine on one machine.  Native byte order, fixed widths, no
 * padding that differs between 32 and 64 bits.  Programs use <corosync/cfg.h> instead.
 */
#ifndef COROSYNC_IPC_CFG_WIRE_H
#define COROSYNC_IPC_CFG_WIRE_H
#include <stdint.h>

#define CFG_WIRE_PAGE_NODES	64u	/* of a nodes reply */
#define CFG_WIRE_PAGE_LINKS	256u	/* of a links reply */
#define CFG_WIRE_IGNORE_MAX	128u
#define CFG_WIRE_REASON_MAX	255u	/* bytes of the reason to kill a node */
#define CFG_WIRE_NAME_MAX	255u	/* bytes of an engine's name */
#define CFG_WIRE_PATIENCE_MAX	86400u	/* seconds */
#define CFG_WIRE_WHY_BYTES	512u

enum cfg_wire_call : uint32_t {
	CFG_CALL_LOCAL = 1,	/* nothing -> cfg_wire_local */
	CFG_CALL_NODES = 2,	/* cfg_wire_from -> cfg_wire_nodes, then cfg_wire_node each */
	CFG_CALL_IGNORE = 3,	/* cfg_wire_ignore, then node ids -> cfg_wire_reply */
	CFG_CALL_REOPEN_LOGS = 4,	/* nothing -> cfg_wire_reply */
	CFG_CALL_TRACK = 5,	/* cfg_wire_flags: 1 begin, 0 end -> cfg_wire_reply */
	CFG_CALL_SHUTDOWN = 6,	/* cfg_wire_flags: the library's -> cfg_wire_reply, when decided */
	CFG_CALL_ANSWER = 7,	/* cfg_wire_flags: 1 yes, 0 no -> cfg_wire_reply */
	CFG_CALL_KILL = 8,	/* cfg_wire_kill, then the reason -> cfg_wire_reply */
	CFG_CALL_LOAD = 9,	/* the name of an engine -> cfg_wire_reply */
	CFG_CALL_UNLOAD = 10,	/* the same */
	CFG_CALL_RELOAD = 11,	/* nothing -> cfg_wire_reply, when decided; the key
				 * config.reload_error_message has the reason of a refusal */
	CFG_CALL_LINKS = 12,	/* cfg_wire_range -> cfg_wire_links, then cfg_wire_link each */
	CFG_CALL_PATIENCE = 13,	/* cfg_wire_flags: seconds -> cfg_wire_patience, when decided */
	CFG_CALL_RELOAD_FORCED = 14,	/* as CFG_CALL_RELOAD, without the probes */
};

enum cfg_wire_event : uint32_t {		/* only to clients that track */
	CFG_EVENT_SHUTDOWN = 1,	/* cfg_wire_flags: those of the request */
};

#define CFG_WIRE_LOCAL		1u	/* of cfg_wire_node.flags */
#define CFG_WIRE_MEMBER		2u
#define CFG_WIRE_IGNORED	4u
#define CFG_WIRE_LINK_UP	8u

#define CFG_WIRE_ENABLED	1u	/* of cfg_wire_link.flags */
#define CFG_WIRE_CONNECTED	2u
#define CFG_WIRE_TX_CONNECTED	4u
#define CFG_WIRE_RX_CONNECTED	8u
#define CFG_WIRE_IN_USE		16u

struct cfg_wire_reply {
	uint32_t error;		/* cs_error_t */
	uint32_t zero;
};

struct cfg_wire_local {
	uint32_t error;
	uint32_t node_id;
};

struct cfg_wire_from {
	uint32_t first;		/* index of the first node wanted */
	uint32_t zero;
};

struct cfg_wire_nodes {
	uint32_t error;
	uint32_t count;		/* entries that follow */
	uint32_t more;		/* 1: there are more nodes */
	uint32_t is_udp;	/* 1: the file names the transport udp or udpu, and not knet */
	char transport[16];
};

struct cfg_wire_node {
	uint64_t round_trip_ns;
	uint32_t node_id;
	uint32_t flags;
	uint32_t mtu;		/* bytes of a frame */
	uint32_t port;
	char name[256];
	char address[64];
	char local_address[64];
};

struct cfg_wire_range {		/* of nodes, by their indexes in the replies to CFG_CALL_NODES */
	uint32_t first;
	uint32_t count;
};

struct cfg_wire_links {		/* all links of as many nodes as fit */
	uint32_t error;
	uint32_t count;		/* entries that follow */
	uint32_t nodes;		/* how many nodes these are; 0: there are no more */
	uint32_t zero;
};

struct cfg_wire_link {
	uint64_t round_trip_ns;
	uint32_t node_id;
	uint32_t link;
	uint32_t flags;
	uint32_t mtu;
	uint32_t port;
	uint32_t loss_permille;
	char address[64];
	char local_address[64];
};

struct cfg_wire_flags {
	uint32_t flags;
	uint32_t zero;
};

struct cfg_wire_patience {
	uint32_t error;
	uint32_t zero;
	char why[CFG_WIRE_WHY_BYTES];	/* some errors have a text */
};

struct cfg_wire_kill {
	uint32_t node_id;
	uint32_t zero;
};

struct cfg_wire_ignore {
	uint32_t count;
	uint32_t zero;
};

static_assert(sizeof(struct cfg_wire_nodes) == 32, "same layout for 32 and 64 bits");
static_assert(sizeof(struct cfg_wire_node) == 408, "same layout for 32 and 64 bits");
static_assert(sizeof(struct cfg_wire_link) == 160, "same layout for 32 and 64 bits");
#endif
