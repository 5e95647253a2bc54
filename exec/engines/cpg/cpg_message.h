/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Messages between the cpg engines of a ring, little-endian, field by field.  Each process has a
 * number that its node chose when it joined; JOIN and JOINLIST contain that number with the pid and
 * the group.  So an ordinary message has a head of five bytes instead of the group's name.
 *
 *   JOIN      u8 1, u32 id, u32 pid, u8 length, name
 *   DEPART    u8 2, u32 id, u8 reason
 *   MCAST     u8 3, u32 id, payload; SAFE: u8 0x83
 *   PART      u8 4, u32 id, u8 flags, u32 total bytes, payload; SAFE: u8 0x84
 *   JOINLIST  u8 5, ring (u32 rep, u64 seq, u64 nonce), u16 count,
 *             count times: u32 id, u32 pid, u8 length, name
 *
 * The type also contains the guarantee, because it decides whether the last messages of a departed
 * process are delivered (cpg_engine.h).
 *
 * A node lists its processes in as many JOINLIST messages as are needed.  The host's barrier is
 * ordered after them, so the receivers need not count them.
 */
#ifndef ENGINES_CPG_MESSAGE_H
#define ENGINES_CPG_MESSAGE_H
#include "exec/base/buf.h"
#include "exec/engines/cpg/cpg_group.h"

#define CPG_MESSAGE_HEAD_BYTES_MAX	(1u + 4u + 4u + 1u + CPG_NAME_BYTES_MAX)
#define CPG_JOINLIST_BYTES_MAX		16384u	/* one message */

enum cpg_message_type : uint8_t {
	CPG_MESSAGE_JOIN = 1,
	CPG_MESSAGE_DEPART = 2,
	CPG_MESSAGE_MCAST = 3,
	CPG_MESSAGE_PART = 4,
	CPG_MESSAGE_JOINLIST = 5,
};

#define CPG_MESSAGE_SAFE	0x80u	/* of the type byte of MCAST and PART */

struct cpg_message {
	enum cpg_message_type type;
	bool safe;			/* MCAST, PART: sent with CPG_TYPE_SAFE */
	uint32_t id;			/* all but JOINLIST */
	uint32_t pid;			/* JOIN */
	uint32_t reason;		/* DEPART: cpg_reason_t */
	uint32_t flags;			/* PART: CPG_WIRE_PART_... */
	uint32_t total_bytes;		/* PART: of the whole message */
	struct cpg_group_name name;	/* JOIN */
	struct cs_ring_id ring;		/* JOINLIST */
	uint16_t entry_count;		/* JOINLIST */
	const uint8_t *payload;		/* MCAST, PART; JOINLIST: the entries.  Not a copy */
	size_t payload_len;
};

/* Encode the head of a message of any type but JOINLIST.  The caller appends the payload.  Returns
 * the length of the head; `size` must be at least CPG_MESSAGE_HEAD_BYTES_MAX. */
size_t cpg_message_encode(const struct cpg_message *message, uint8_t *data, size_t size);
/* 0, or -EBADMSG, which leaves `ret_message` unchanged.  Checks all entries of a JOINLIST. */
[[nodiscard]] int cpg_message_decode(const void *data, size_t len, struct cpg_message *ret_message);

/* Encode a JOINLIST with this node's processes from `*index` on, as many as fit.  Sets `*index` to
 * the next one and returns the length. */
size_t cpg_joinlist_encode(const struct cpg_state *state, size_t *index, uint8_t *data,
    size_t size);
/* The next entry of a decoded JOINLIST: `in` begins at its payload.  False at the end. */
bool cpg_joinlist_next(struct buf_reader *in, struct cpg_member *ret_member,
    struct cpg_group_name *ret_name);
#endif
