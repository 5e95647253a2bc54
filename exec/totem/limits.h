/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The sizes that define the ring protocol.  Static assertions in wire.c and commit.c connect those
 * that depend on each other, so that the compiler finds a change that breaks another limit.
 */
#ifndef TOTEM_LIMITS_H
#define TOTEM_LIMITS_H
#include "exec/link/types.h"

constexpr uint32_t TOTEM_MESSAGE_BYTES_MAX = 1048576 + 4096;	/* 1 MiB and an engine's header */

constexpr uint32_t TOTEM_FRAME_BYTES_MIN = 1000;	/* all nodes store it; a JOIN of 128 fits */
constexpr uint32_t TOTEM_FRAME_BYTES_MAX = 65000;	/* less than the largest UDP payload */
constexpr uint32_t TOTEM_MTU_JUMBO = 9000;	/* larger packets must be configured */
constexpr uint32_t TOTEM_HEADER_BYTES = 40;	/* the common header of all frames (wire.h) */
constexpr uint32_t TOTEM_LAST_WORDS_BYTES = 80;	/* totem_last_words() */
constexpr uint32_t TOTEM_TAG_BYTES = 16;	/* the authentication tag of an encrypted frame */

constexpr uint32_t TOTEM_POOL_BYTES = 24 * 1024 * 1024;	/* for the frames of a small cluster */
constexpr uint32_t TOTEM_STORE_FRAMES_MAX = 32768;	/* in one store of a large cluster */
constexpr uint32_t TOTEM_BACKLOG_BYTES = 64 * 1024 * 1024;	/* kept for a bypassed member, */
constexpr uint32_t TOTEM_BACKLOG_FRAMES = 1048576;	/* in at most half as many frames */
constexpr uint32_t TOTEM_WINDOW_MIN = 128;	/* frames in one store */
constexpr uint32_t TOTEM_SEND_FRAMES_MAX = 3072;	/* that a member sends in one token visit */
constexpr uint32_t TOTEM_FORWARD_FRAMES_MAX = 2048;	/* that a member passes on at a time */
constexpr uint32_t TOTEM_PARTS_MAX = 200;	/* of a message that is delivered without a copy */
constexpr uint32_t TOTEM_RTR_RANGES_MAX = 64;	/* ranges of missing frames in one token */
constexpr uint32_t TOTEM_OUTPUT_MAX = 8704;	/* outputs that wait between two inputs */

/* messages that were accepted and have no place in the order yet */
constexpr uint32_t TOTEM_APP_QUEUE_BYTES = 4 * 1024 * 1024;
constexpr uint32_t TOTEM_SYNC_QUEUE_BYTES = 2 * 1024 * 1024;

/* ring sequences that are reserved at once on stable storage; a restart skips about as many */
constexpr uint64_t TOTEM_RING_SEQ_BLOCK = 256;

#endif
