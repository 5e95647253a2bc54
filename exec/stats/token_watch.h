/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reports a late token before it is lost, because that is a sign of a busy machine or network.  It
 * also measures what each token finds here: work, and messages that wait for it.
 */
#ifndef CORE_TOKEN_WATCH_H
#define CORE_TOKEN_WATCH_H
#include <stdint.h>

#include "exec/totem/totem.h"

#define TOKEN_WATCH_COUNT	64u	/* About so many tokens are in the averages. */

struct token_watch {
	const struct totem *totem;
	uint64_t late_ns;		/* 0: delays are not reported */
	uint64_t said_token_ns;		/* the last token before the delay that was reported last */
	uint64_t said_late_ns;		/* the length of that delay when it was reported */
	uint64_t served_ns;		/* the latest one of struct totem_bypass */
	uint64_t seen_token_ns;		/* the last token that is a part of these sums */
	/* Each is TOKEN_WATCH_COUNT times an average: how long this node needs for a token, and how
	 * many bytes of messages wait when it has gone. */
	uint64_t work_ns, waiting_bytes;
};

/* Call it whenever the main loop has run and handled all input.  Heartbeats make that happen often
 * enough. */
void token_watch_look(struct token_watch *watch, uint64_t now_ns);
#endif
