/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The libraries wait for the daemon as long as its process exists, even when it is stopped.  A tool
 * must not hang like that.  After PATIENCE_SECONDS it prints a message and ends with status 1.
 */
#ifndef TOOLS_PATIENCE_H
#define TOOLS_PATIENCE_H

#define PATIENCE_SECONDS	10u
#define PATIENCE_TRIES		100

/* Call patience_begin() and patience_end() around the requests to the daemon only, since a reader
 * of the output may take any time.  `program` is the name for the message. */
void patience_begin(const char *program);
void patience_end(void);
/* Waits a moment after the daemon answered "try again". */
void patience_pause(void);

/* Sets `error` to the result of `call`, which is repeated while the daemon answers "try again".  It
 * does so while it starts or synchronises, and while the ring changes. */
#define PATIENCE_RETRY(error, call) \
	for (int tries = 0; ((error) = (call)) == CS_ERR_TRY_AGAIN && tries < PATIENCE_TRIES; \
	    tries++) \
		patience_pause()
#endif
