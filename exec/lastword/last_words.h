/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Informs the other nodes when this daemon dies, whatever the reason.  At its start the daemon
 * executes the program `lastword`, which sleeps until the daemon's end.  Then it sends a message
 * that the daemon has left in shared memory.  Without it the others notice the death by the closed
 * port, or by missing heartbeats, which takes longer.
 *
 * The receivers and their addresses are those of the last configuration.
 */
#ifndef CORE_LAST_WORDS_H
#define CORE_LAST_WORDS_H
#include <stddef.h>
#include <stdint.h>

#include "exec/net/links.h"

#define LAST_WORDS_BYTES_MAX	128u
#define LAST_WORDS_AGAIN_NS	UINT64_C(10000000000)

struct last_words;

/* The receivers on one link, and the address that they get the message from. */
struct last_words_link {
	struct net_address from;
	struct net_address to[NET_PEERS_MAX];
	size_t to_count;
};

struct last_words_message {
	struct last_words_link link[NET_LINKS_MAX];
	uint8_t dscp[NET_LINKS_MAX];
	uint8_t frame[LAST_WORDS_BYTES_MAX];
	size_t len;
};

/* Starts the program.  Returns 0 or -errno.  A daemon has one at most. */
int last_words_new(struct last_words **ret_words);
/* Starts the program again if it has ended.  Call it at SIGCHLD, and LAST_WORDS_AGAIN_NS after an
 * error.  Returns 0 if it still runs or the message was sent, 1 if it was started again, -ECHILD if
 * it ended so soon after its start that it would do so again, or another -errno. */
int last_words_renew(struct last_words *words);
/* Returns a message without receivers for the caller to fill in.  last_words_leave() then replaces
 * the earlier message with it. */
struct last_words_message *last_words_draft(struct last_words *words);
void last_words_leave(struct last_words *words);
/* Sends the message now, because the daemon's end may take long: a core file is written, or a disk
 * hangs.  The daemon must not send anything afterwards.  A signal handler may call it, also when
 * there is no program.  SIGPIPE must be ignored. */
void last_words_now(void);
/* Nothing will be sent, because the daemon has left the ring in order. */
void last_words_silence(struct last_words *words);
/* Calls last_words_silence() and frees the memory.  Accepts NULL; returns NULL. */
struct last_words *last_words_free(struct last_words *words);
/* Starts a process that triggers the watchdog of the service manager when the reports of the daemon
 * stop.  It ends when the other end of `reports_fd` is closed. */
int last_words_watch_start(int reports_fd, int manager_fd);
#endif
