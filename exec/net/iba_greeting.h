/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What two nodes with the transport iba tell each other, so that each knows how to reach the port
 * of the other, and whether its frames arrive there.  A greeting that asks has a question number
 * and travels by UDP and over the port, to the node itself and to the group.  The answer travels
 * by UDP.  It says which question came last on each of these ways.
 *
 *      0  magic, 4 bytes; differs from that of the ring's frames
 *      4  version, 1 byte: 1
 *      5  the way of this greeting, 1 byte: enum iba_way
 *      6  LID, 2 bytes
 *      8  session of the sender's port, 8 bytes; 0: it has none now
 *     16  question, 4 bytes; 0: no answer is wanted
 *     20  queue pair, 4 bytes
 *     24  key of the queue pair, 4 bytes
 *     28  GID, 16 bytes
 *     44  session of the recipient's port, which the next two numbers are about, 8 bytes
 *     52  last question that came directly, 4 bytes
 *     56  last question that came to the group, 4 bytes
 *     60  largest frame that the sender's port takes, 4 bytes
 *
 * All numbers are little-endian.  Longer greetings are accepted: those that travel over the port
 * are padded, because a path must take the largest frames.
 */
#ifndef NET_IBA_GREETING_H
#define NET_IBA_GREETING_H
#include "exec/net/verbs.h"

#define IBA_GREETING_BYTES	64u

enum iba_way { IBA_WAY_UDP, IBA_WAY_DIRECT, IBA_WAY_GROUP };

struct iba_greeting {
	enum iba_way way;
	uint64_t session;
	uint32_t question;
	struct verbs_place place;
	uint64_t to;
	uint32_t heard_direct, heard_group;
	uint32_t frame_bytes_max;
};

void iba_greeting_encode(const struct iba_greeting *greeting, uint8_t data[IBA_GREETING_BYTES]);
/* False: this is no greeting but a frame of the ring. */
bool iba_greeting_is(const uint8_t *data, size_t len);
/* False: the greeting is damaged, or of another version. */
[[nodiscard]] bool iba_greeting_decode(const uint8_t *data, size_t len,
    struct iba_greeting *ret_greeting);
#endif
