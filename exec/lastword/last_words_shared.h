/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the daemon and the program `lastword` share: the memory with the message, and the
 * descriptors and the argument that the program gets.
 */
#ifndef CORE_LAST_WORDS_SHARED_H
#define CORE_LAST_WORDS_SHARED_H
#include <pthread.h>
#include <stddef.h>
#include <stdint.h>

#include "exec/lastword/last_words.h"

#define LASTWORD_NAME		"lastword"
#define LASTWORD_ARGUMENT	"--started-by-the-daemon"
/* Of struct last_words_page.  An upgrade can replace the program while the daemon runs. */
#define LASTWORD_FORMAT		1u

/* The descriptors of the program. */
enum lastword_fd {
	LASTWORD_FD_DAEMON,	/* a pidfd, readable when the daemon has ended */
	LASTWORD_FD_BELL,	/* a pipe, readable when the message is to be sent at once */
	LASTWORD_FD_PAGE,	/* struct last_words_page */
	LASTWORD_FD_COUNT,
};

/* One message, its receivers, and the address that it is sent from. */
struct last_words_message {
	struct net_address from;
	struct net_address to[NET_PEERS_MAX];
	size_t to_count;
	uint8_t frame[LAST_WORDS_BYTES_MAX];
	size_t len;
};

/* The daemon may die while it writes, so it always writes the message that is not current. */
struct last_words_page {
	uint32_t format;
	uint32_t size;			/* of this struct */
	int32_t policy;			/* the daemon's scheduling */
	int32_t priority;
	/* A robust mutex that the daemon's main thread holds.  When that thread is killed, the
	 * kernel releases the mutex before it frees the daemon's memory and descriptors.  The
	 * death is therefore known some milliseconds earlier than by the pidfd. */
	pthread_mutex_t alive;
	struct last_words_message message[2];
	uint32_t current;		/* atomic */
};
#endif
