/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by client.c, which sends to the daemon, and client_events.c, which receives from it.
 *
 *	lock		protects
 *	call_lock	the one call that waits for its reply
 *	send_lock	the ring to the daemon
 *	dispatch_lock	the right to dispatch; recursive, held while a record is lent, but not while
 *			waiting for one
 *	ring_lock	the ring of events, copies of its records, and the client's part of the
 *			doorbell
 *	resume_lock	the first use in an instance of libsam
 *
 * Order: resume_lock comes first; call_lock before send_lock; dispatch_lock, or the lock of all
 * connections (private.h), before ring_lock.  send_lock and ring_lock are held for a moment only,
 * ring_lock up to 0.1 s when a doorbell's byte is late.  Only dispatch_lock may be held where a
 * thread can be canceled, so it is robust.
 */
#ifndef LIB_CLIENT_PRIVATE_H
#define LIB_CLIENT_PRIVATE_H
#include <pthread.h>
#include <sys/queue.h>
#include <sys/types.h>

#include <corosync/ipc/link.h>
#include <corosync/util/clock.h>
#include "lib/client/private.h"

struct copy {			/* a record that was copied out of the ring */
	struct copy *next;	/* of a lent record: the outer one; else the next one in order */
	unsigned int level;	/* of a lent record: how deep its callback is nested */
	uint32_t function, len;
	alignas(8) uint8_t data[] __attribute__((counted_by(len)));
};

struct past {			/* a former place of the ring, where lent records still are */
	struct past *next;
	void *data;
	unsigned int level;	/* nesting of the outermost record there */
};

struct client {
	LIST_ENTRY(client) link;	/* in client_all */
	unsigned int fork_count;
	bool open;			/* under client_lock() */
	char service[IPC_NAME_BYTES_MAX];	/* of client_open(), to connect again */
	bool data_rings;
	bool inherited;			/* atomic; client_resume() has work to do */
	int fd, memory_fd;
	dev_t memory_dev;		/* of memory_fd, which the application may close */
	alignas(8) ino_t memory_ino;	/* atomic; 0: not known yet */
	bool fd_given;			/* atomic; client_fd() was called */
	bool dead;			/* atomic; one side has hung up */
	struct ipc_page *page;
	const uint8_t *reply;
	size_t head_bytes;		/* of the memory before the ring of events */
	pthread_mutex_t send_lock, call_lock, dispatch_lock, ring_lock, resume_lock;
	struct ipc_ring to_daemon, to_client;
	uint64_t looked_ns;		/* when the daemon was last seen alive; coarse clock */
	bool dispatched;		/* atomic; a callback ended since a record was refused */
	uint64_t refused_ns;		/* first refusal since that callback; coarse clock */
	uint64_t moved_ns;		/* when a record was last read ahead; coarse clock */
	uint32_t sequence;		/* of the last call */
	struct ipc_spin spin;		/* of waiting for replies */
	unsigned int lent;		/* records in callbacks; several when callbacks nest */
	unsigned int lent_here;		/* of these, records that still are in the ring */
	unsigned int past_level;	/* the outermost so many are not in the ring any more */
	struct past *past;
	struct copy *lent_copy;		/* of the innermost callback */
	struct copy *ahead, **ahead_end;	/* records that were read ahead */
	size_t ahead_bytes;		/* atomic */
	size_t ahead_most;		/* the largest ahead_bytes since the list was empty */
};

/* All connections of this process.  After fork() the child's list is empty. */
LIST_HEAD(client_list, client);
extern struct client_list client_all;

/* Send the hello.  0 or -errno. */
int client_hello(struct client *client, const char *service, bool data_rings);
/* Read the answer and map the memory.  CS_ERR_TIMEOUT: there is no answer yet. */
cs_error_t client_open_wait(struct client *client, uint64_t wait_ns);
/* Called in the child of a fork().  True: it is an instance of libsam, and keeps the handles. */
bool client_inherit(void);
bool client_is_ours(const struct client *client);
bool client_is_dead(const struct client *client);
void client_died(struct client *client);
/* Does memory_fd still refer to the memory?  The application may have closed it. */
bool client_memory_is_ours(const struct client *client);
/* Check whether the daemon has hung up. */
void client_look(struct client *client);
void client_ring_bell(struct client *client);
void client_events_begin(struct client *client);
/* Forget the events that were read ahead. */
void client_events_drop(struct client *client);
/* Free the ring of events and all copies of records. */
void client_events_end(struct client *client);
/* Is this thread in a callback of any connection? */
bool client_in_callback(void);
/* Were so many events read ahead that the application should dispatch before it sends? */
bool client_has_much_ahead(const struct client *client);
/* Called before fork(): records in callbacks must keep their content in the child. */
void client_events_fork(struct client *client);
#endif
