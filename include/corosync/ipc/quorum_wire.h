/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Messages between libquorum and the quorum engine on one machine.  Native byte order, fixed
 * widths, no padding that differs between 32 and 64 bits.  Programs use <corosync/quorum.h>
 * instead.
 */
#ifndef COROSYNC_IPC_QUORUM_WIRE_H
#define COROSYNC_IPC_QUORUM_WIRE_H
#include <stdint.h>

enum quorum_wire_call : uint32_t {
	/* Nothing or one byte -> quorum_wire_state.  The reply waits while the node is in doubt,
	 * except to a first call without the byte, which only wants the type. */
	QUORUM_CALL_STATE = 1,
	QUORUM_CALL_TRACK = 2,		/* quorum_wire_track -> quorum_wire_reply */
	QUORUM_CALL_UNTRACK = 3,	/* nothing -> quorum_wire_reply */
};

/* Only to clients that track.  After each change of the ring both come, in this order. */
enum quorum_wire_event : uint32_t {
	/* quorum_wire_nodes, then the ids of the members, of those that joined and that left */
	QUORUM_EVENT_NODES = 1,
	QUORUM_EVENT_QUORUM = 2,	/* quorum_wire_quorum, then the ids of the members */
};

struct quorum_wire_reply {
	uint32_t error;			/* cs_error_t */
	uint32_t zero;
};

struct quorum_wire_state {
	uint32_t error;
	uint32_t type;			/* QUORUM_FREE or QUORUM_SET */
	uint32_t quorate;
	uint32_t zero;
};

struct quorum_wire_track {
	uint32_t flags;			/* CS_TRACK_* */
	uint32_t zero;
};

struct quorum_wire_nodes {
	uint64_t ring_seq;
	uint32_t ring_rep;
	uint32_t member_count;
	uint32_t joined_count;
	uint32_t left_count;
};

struct quorum_wire_quorum {
	uint64_t ring_seq;
	uint32_t ring_rep;
	uint32_t quorate;
	uint32_t member_count;
	uint32_t zero;
};

static_assert(sizeof(struct quorum_wire_nodes) == 24, "same layout for 32 and 64 bits");
static_assert(sizeof(struct quorum_wire_quorum) == 24, "same layout for 32 and 64 bits");
#endif
