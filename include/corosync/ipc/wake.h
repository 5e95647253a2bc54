/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * When a client wakes the daemon.
 *
 * The daemon's state towards a client is the word consumer_wish of the ring to the daemon:
 *
 *	IPC_AWAKE	it will look at the ring by itself
 *	IPC_ASLEEP	the client wakes it for each record
 *	IPC_POLLING	it looks at the ring at least once a millisecond
 *
 * The daemon polls the ring of a client that is streaming, which means that it sends although it
 * has events to read.  Such a client waits for nothing.  Waking the daemon for each record would
 * only interrupt the client, and put each message into a frame of its own.  A polling daemon is
 * woken only for an urgent record, and when the client has read all its events, because then it
 * waits for something.
 */
#ifndef COROSYNC_IPC_WAKE_H
#define COROSYNC_IPC_WAKE_H
#include <stdint.h>

#include <corosync/ipc/ring.h>

#define IPC_POLLING_BYTES	65536u	/* so much in the ring is urgent */

enum ipc_daemon_wish : uint32_t { IPC_AWAKE = 0, IPC_ASLEEP = 1, IPC_POLLING = 2 };

/* The client has written a record, or found no room for it (`full`).  True: it must ring. */
static inline bool
ipc_daemon_must_wake(const struct ipc_ring *to_daemon, bool call, bool full)
{
	uint32_t *wish = &to_daemon->shared->consumer_wish;
	bool urgent = call || full || ipc_ring_used(to_daemon) >= IPC_POLLING_BYTES;

	return ipc_wish_change(wish, IPC_ASLEEP, IPC_AWAKE)
	    || (urgent && ipc_wish_change(wish, IPC_POLLING, IPC_AWAKE));
}

/* The client has read all its events, which ends the polling.  True: it must ring, because the ring
 * holds records. */
static inline bool
ipc_polling_end(struct ipc_ring_shared *to_daemon)
{
	return ipc_wish_change(&to_daemon->consumer_wish, IPC_POLLING, IPC_ASLEEP)
	    && __atomic_load_n(&to_daemon->head, __ATOMIC_SEQ_CST)
	    != __atomic_load_n(&to_daemon->tail, __ATOMIC_SEQ_CST)
	    && ipc_wish_change(&to_daemon->consumer_wish, IPC_ASLEEP, IPC_AWAKE);
}
#endif
