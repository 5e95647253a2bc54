/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files of the libraries' common part: the lock of all connections and handles, the
 * number of forks, and connecting.
 */
#ifndef LIB_PRIVATE_H
#define LIB_PRIVATE_H
#include "lib/client/client.h"

struct ipc_hello;

/* Signals are deferred while this lock is held. */
void client_lock(void);
void client_unlock(void);
/* How many times this process or its ancestors have forked since the library was loaded. */
unsigned int client_fork_count(void);
/* Has each use of a handle ended?  The lock is held. */
bool client_handles_are_idle(void);

/* Connect a socket and send the hello, with `memory_fd` unless that is -1.  It does not wait for
 * the daemon.  `*ret_fd` is set while the socket is still being connected, so that the child of a
 * fork() can close it.  Returns 0 or -errno; -ECONNREFUSED: there is no daemon; -EPROTONOSUPPORT:
 * it is a daemon of another kind; -EACCES: the process that listens belongs neither to root nor to
 * this user. */
int connect_begin(const char *service, const struct ipc_hello *hello, int memory_fd, int *ret_fd);
/* Wait for the daemon's answer.  0 or -errno; -ETIME: it has not answered in time. */
int connect_wait(int fd, uint64_t wait_ns);
/* Read that answer.  Returns 0 or -errno; -EAGAIN: the daemon is not ready; -EACCES: the user may
 * not connect.  `*ret_memory_fd` is the daemon's memory or -1, also after an error. */
int connect_end(int fd, int *ret_memory_fd);
/* Create anonymous memory whose size is sealed.  0 or -errno.  After an error `*ret_fd` is -1. */
int connect_memory(size_t size, int *ret_fd);
/* Convert an -errno of these functions. */
cs_error_t connect_error(int r);
/* Does the distribution's corosync listen for clients of this service? */
bool foreign_daemon_listens(const char *service);
/* Waits for send_lock of the shared memory, and takes it.  False: the daemon keeps it. */
bool connect_lock_wait(uint32_t *lock);
#endif
