/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The statistics of a link count frames by their use.  The ring knows it, and the sockets count.
 */
#ifndef BASE_FRAME_USE_H
#define BASE_FRAME_USE_H
#include <stdint.h>

enum frame_use : uint8_t {
	FRAME_DATA,	/* messages, and the token on a link that is in use */
	FRAME_PING,	/* probes, and the other control frames */
	FRAME_PONG,	/* replies to probes */
	FRAME_PMTU,	/* probes of the largest packet size */
	FRAME_USE_COUNT
};
#endif
