/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Messages between the votequorum engines of a ring, little-endian, field by field.
 *
 *   voters   u64 epoch, u64 ring_seq, u64 config, u32 expected votes, u32 tie node,
 *            u16 count, count times: u32 node id, u32 votes
 *   set      voters, u64 file, u32 device votes, u32 flags
 *   ring     u32 rep, u64 seq, u64 nonce
 *
 *   INFO         u8 1, ring, u32 votes, u32 expected votes, u32 flags, u64 config,
 *                voters current, voters next
 *   CONFIRM      u8 3, u64 epoch, u64 ring_seq
 *   STATE        u8 4, u32 flags, u64 ring_seq
 *   CANCEL       u8 5			every node stops waiting for all
 *   LEAVE        u8 6			the sender leaves in good order
 *   SETS         u8 7, ring, u32 raised votes, u8 stale, set file, set current, set next,
 *                voters ended
 *   PROPOSE_SET  u8 8, set
 *   RAISE        u8 9, u32 raised votes
 *   EXTRA        u8 11, u64 serial, u16 length, the extra information of the sender's device
 *
 * Only with a witness, at any time in a ring:
 *
 *   heirs    u64 id of the witness, u64 number of its record, u32 heirs
 *   STAND    u8 10, ring, u32 flags, u64 file, heirs
 *
 * In INFO and SETS, the highest byte of the votes counts the next voters that are left out, because
 * they have the following ids and the same votes.  Without these runs, the bytes of a
 * synchronisation would grow with the cube of the members.
 *
 * Each node sends INFO and then SETS while a new ring synchronises, and the others at any time
 * after.  A node that delays its INFO may send STATE with ring_seq 0 before.  Its flags have
 * VQ_INFO_SERVES, or in the place of VQ_INFO_NAME the seconds for which it is bound, or both.
 * STATE with only VQ_INFO_LOWERED may also come before, and has the ring_seq of an earlier ring.
 * So may STATE with only VQ_INFO_SERVED, whose ring_seq is 0 if the sender has never had quorum.
 */
#ifndef ENGINES_VOTEQUORUM_MESSAGE_H
#define ENGINES_VOTEQUORUM_MESSAGE_H
#include <corosync/engine/engine.h>

#include "exec/engines/votequorum/votequorum_rules.h"

enum vq_message_type : uint8_t {
	VQ_MESSAGE_INFO = 1,
	/* The number 2 is reserved, because a 0.6.0 node decodes it. */
	VQ_MESSAGE_CONFIRM = 3,
	VQ_MESSAGE_STATE = 4,
	VQ_MESSAGE_CANCEL = 5,
	VQ_MESSAGE_LEAVE = 6,
	VQ_MESSAGE_SETS = 7,
	VQ_MESSAGE_PROPOSE_SET = 8,
	VQ_MESSAGE_RAISE = 9,
	VQ_MESSAGE_STAND = 10,
	VQ_MESSAGE_EXTRA = 11,
};

/* A member sets these flags in its message STAND. */
#define VQ_STAND_OPEN	1u	/* it counts no vote of other members any more */
#define VQ_STAND_SERVES	2u	/* it had quorum to lose then */
#define VQ_STAND_KEEPS	4u	/* its last vote was for the same members */
#define VQ_STAND_SOUND	8u	/* it can use the storage */
#define VQ_STAND_HOPES	16u	/* it has lately read that a member of this half is an heir */
#define VQ_STAND_WON	32u	/* it has won a claim for this ring */
#define VQ_STAND_DROPS	64u	/* it has read a newer record without any member */
#define VQ_STAND_SLOW	128u	/* its claim would take longer than witness_timeout */

struct vq_heirs {			/* a record of a witness */
	uint64_t id, number;
	uint32_t heirs;			/* by their places in its head */
};

#define VQ_SET_BYTES_MAX	(50u + 8u * VQ_NODES_MAX)
#define VQ_MESSAGE_BYTES_MAX	(41u + 4u * VQ_SET_BYTES_MAX)

struct vq_message {
	enum vq_message_type type;
	struct cs_ring_id ring;		/* INFO, SETS, STAND */
	uint32_t votes;			/* INFO */
	uint32_t expected_votes;	/* INFO; SETS and RAISE: the raised votes */
	uint32_t flags;			/* INFO, STATE, STAND */
	uint64_t config;		/* INFO: of the sender's file; STAND: its `file` */
	uint64_t epoch;			/* CONFIRM */
	uint64_t ring_seq;		/* CONFIRM, STATE */
	bool stale;			/* SETS */
	struct vq_record record;	/* INFO, SETS; PROPOSE_SET: only `next` */
	struct vq_voters file, ended;	/* SETS */
	struct vq_heirs heirs;		/* STAND */
	uint64_t serial;		/* EXTRA */
	const uint8_t *extra;		/* EXTRA; it points into the decoded bytes */
	size_t extra_len;
};

/* Returns the length. */
size_t vq_message_encode(const struct vq_message *message, uint8_t data[VQ_MESSAGE_BYTES_MAX]);
/* 0 or -EBADMSG. */
[[nodiscard]] int vq_message_decode(const void *data, size_t len, struct vq_message *ret_message);

/* What a node keeps on disk:
 *
 *   format 1   "VOTERS01", u64 config, voters current, voters next
 *   format 2   "VOTERS02", u64 cluster, u64 uuid, u64 stale file, set current, set next
 */
struct vq_stored {
	bool has_settings;		/* format 2 */
	uint64_t config;		/* format 1: of the file of the node that wrote it */
	uint64_t cluster, uuid;		/* stand for cluster_name and cluster_uuid; 0: none */
	uint64_t stale_file;		/* this file is older than the voters; 0: none */
	struct vq_record record;
};
#define VQ_STORED_BYTES_MAX	(32u + 2u * VQ_SET_BYTES_MAX)
size_t vq_stored_encode(const struct vq_stored *stored, uint8_t data[VQ_STORED_BYTES_MAX]);
[[nodiscard]] int vq_stored_decode(const void *data, size_t len, struct vq_stored *ret_stored);

/* In another file it keeps the newest record that it knows: "HEIRS001", heirs. */
#define VQ_HEIRS_BYTES	28u
void vq_heirs_encode(const struct vq_heirs *heirs, uint8_t data[VQ_HEIRS_BYTES]);
[[nodiscard]] int vq_heirs_decode(const void *data, size_t len, struct vq_heirs *ret_heirs);
#endif
