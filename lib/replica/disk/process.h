/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Threads of the library, descriptors that no child of the program inherits, and ending processes.
 */
#ifndef REPLICA_PROCESS_H
#define REPLICA_PROCESS_H
#include <sys/queue.h>

struct private_fd {
	LIST_ENTRY(private_fd) link;
	int fd;
};

/* Start a detached thread that takes no signals. */
bool process_thread_start(void *(*run)(void *), void *argument);
/* Each fork() closes the descriptor in the child, until private_fd_close(). */
void private_fd_keep(struct private_fd *private, int fd);
void private_fd_close(struct private_fd *private);
/* Is a process that has a flock() on this file about to end?  False if /proc does not tell. */
bool lock_holder_is_ending(int fd);
#endif
