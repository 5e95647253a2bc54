/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Descriptors that come with messages (SCM_RIGHTS).  When a reader has no room for them, the kernel
 * closes them in the reading thread, which may take long (closer.h).  So every reader of a client's
 * socket has room for all that one message can bring.
 */
#ifndef IPC_RIGHTS_H
#define IPC_RIGHTS_H
#include <stddef.h>
#include <sys/socket.h>

#define RIGHTS_MAX	253u	/* in a message: the kernel's SCM_MAX_FD */

/* Read from a client's socket, with up to RIGHTS_MAX descriptors.  Returns bytes or -errno.
 * `ret_lost`: some descriptors were lost, because this process has too many. */
ssize_t ipc_socket_receive(int fd, void *data, size_t len, int *ret_fds, size_t *ret_count,
    bool *ret_lost);
/* Refuse descriptors on this socket from now on.  Those that were sent before still arrive, and
 * kernels before 6.16 ignore this. */
void rights_refuse(int fd);
#endif
