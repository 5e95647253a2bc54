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
/* With this argument the program watches for a hang, and has these descriptors. */
#define LASTWORD_WATCH_ARGUMENT	"--watch"
enum { LASTWORD_FD_REPORTS, LASTWORD_FD_MANAGER };
/* Of struct last_words_page.  An upgrade can replace the program while the daemon runs. */
#define LASTWORD_FORMAT		2u

/* The descriptors of the program. */
enum lastword_fd {
	LASTWORD_FD_DAEMON,	/* a pidfd, readable when the daemon has ended */
	LASTWORD_FD_BELL,	/* a pipe, readable when the message is to be sent at once */
	LASTWORD_FD_PAGE,	/* struct last_words_page */
	LASTWORD_FD_COUNT,
};

/* The page begins with this in all formats. */
struct last_words_head {
	uint32_t format;
	uint32_t size;			/* of the page */
	int32_t policy;			/* the daemon's scheduling */
	int32_t priority;
	/* A robust mutex that the daemon's main thread holds.  When that thread is killed, the
	 * kernel releases the mutex before it frees the daemon's memory and descriptors.  The
	 * death is therefore known some milliseconds earlier than by the pidfd. */
	pthread_mutex_t alive;
};

/* The daemon may die while it writes, so it always writes the message that is not current. */
struct last_words_page {
	struct last_words_head head;
	struct last_words_message message[2];
	uint32_t current;		/* atomic */
};
#endif
