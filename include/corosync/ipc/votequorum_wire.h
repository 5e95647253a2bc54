/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Messages between libvotequorum and the votequorum engine on one machine.  Native byte order,
 * fixed widths, no padding that differs between 32 and 64 bits.  Programs use
 * <corosync/votequorum.h> instead.
 */
#ifndef COROSYNC_IPC_VOTEQUORUM_WIRE_H
#define COROSYNC_IPC_VOTEQUORUM_WIRE_H
#include <stdint.h>

#define VQ_WIRE_NAME_BYTES	256u	/* of a quorum device, with the zero byte */
#define VQ_WIRE_EXTRA_BYTES	4096u	/* of its extra information, at most */

/* Each reply begins with struct vq_wire_reply. */
enum vq_wire_call : uint32_t {
	VQ_CALL_INFO = 1,		/* vq_wire_node -> vq_wire_info */
	VQ_CALL_EXPECTED = 2,		/* vq_wire_number -> vq_wire_reply */
	VQ_CALL_VOTES = 3,		/* vq_wire_node with votes -> vq_wire_reply */
	VQ_CALL_TRACK = 4,		/* vq_wire_track -> vq_wire_reply */
	VQ_CALL_UNTRACK = 5,		/* nothing -> vq_wire_reply */
	VQ_CALL_DEVICE_REGISTER = 6,	/* vq_wire_device -> vq_wire_reply */
	VQ_CALL_DEVICE_UNREGISTER = 7,	/* the same */
	VQ_CALL_DEVICE_RENAME = 8,	/* vq_wire_device, then the new name -> vq_wire_reply */
	VQ_CALL_DEVICE_POLL = 9,	/* vq_wire_device; `value`: vote -> vq_wire_reply */
	VQ_CALL_DEVICE_MASTER_WINS = 10, /* vq_wire_device; `value`: allowed? -> vq_wire_reply */
	/* A string of steps -> vq_wire_prediction. */
	VQ_CALL_PREDICT = 11,
	VQ_CALL_EXTRA_GET = 12,		/* vq_wire_node -> vq_wire_extra */
	VQ_CALL_EXTRA_SET = 13,		/* the bytes -> vq_wire_reply */
};

/* Only to clients that track. */
enum vq_wire_event : uint32_t {
	VQ_EVENT_NODES = 1,		/* vq_wire_nodes, then node ids: a new ring has begun */
	VQ_EVENT_QUORUM = 2,		/* vq_wire_quorum, then a vq_wire_state each */
	VQ_EVENT_EXPECTED = 3,		/* vq_wire_expected */
	VQ_EVENT_EXTRA = 4,		/* vq_wire_extra_head, then the bytes */
};

struct vq_wire_reply {
	uint32_t error;			/* cs_error_t */
	uint32_t zero;
};

struct vq_wire_number {
	uint32_t number;
	uint32_t zero;
};

struct vq_wire_node {
	uint32_t node_id;		/* 0: this node */
	uint32_t votes;
};

struct vq_wire_track {
	uint64_t context;
	uint32_t flags;			/* CS_TRACK_* */
	uint32_t zero;
};

struct vq_wire_device {
	uint64_t ring_seq;		/* POLL only: the ring for which the device votes */
	uint32_t ring_rep;
	uint32_t value;
	char name[VQ_WIRE_NAME_BYTES];
};

struct vq_wire_info {			/* as struct votequorum_info */
	struct vq_wire_reply reply;
	uint32_t node_id;
	uint32_t node_state;
	uint32_t node_votes;
	uint32_t node_expected_votes;	/* of the node's configuration */
	uint32_t highest_expected;
	uint32_t total_votes;
	uint32_t quorum;
	uint32_t flags;
	uint32_t device_votes;
	uint32_t zero;
	char device_name[VQ_WIRE_NAME_BYTES];
};

struct vq_wire_extra {
	struct vq_wire_reply reply;
	uint32_t len;
	uint32_t zero;
	uint8_t data[VQ_WIRE_EXTRA_BYTES];
};

enum vq_wire_verdict { VQ_VERDICT_NO, VQ_VERDICT_YES, VQ_VERDICT_DEVICE, VQ_VERDICT_WITNESS };

struct vq_wire_prediction {
	struct vq_wire_reply reply;
	uint32_t verdict;
	uint32_t votes;
	uint32_t needed;
	uint32_t failures_borne;	/* from here on: only without steps */
	uint32_t vital_count;
	uint32_t zero;
	uint32_t vital[128];
};

struct vq_wire_nodes {
	uint64_t context;
	uint64_t ring_seq;
	uint32_t ring_rep;
	uint32_t count;
};

struct vq_wire_state {			/* as votequorum_node_t */
	uint32_t node_id;
	uint32_t state;
};

struct vq_wire_quorum {
	uint64_t context;
	uint32_t quorate;
	uint32_t count;
};

struct vq_wire_expected {
	uint64_t context;
	uint32_t expected_votes;
	uint32_t zero;
};

struct vq_wire_extra_head {
	uint64_t context;
	uint32_t node_id;
	uint32_t len;
};

static_assert(sizeof(struct vq_wire_device) == 272, "same layout for 32 and 64 bits");
static_assert(sizeof(struct vq_wire_info) == 304, "same layout for 32 and 64 bits");
static_assert(sizeof(struct vq_wire_nodes) == 24, "same layout for 32 and 64 bits");
#endif
