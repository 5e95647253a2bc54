/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include "exec/ipc/closer.h"
#include "exec/ipc/internal.h"

int
ipc_shared_new(ipc_thread_start_fn thread_start, struct ipc_shared **ret_shared)
{
	struct ipc_shared *shared = calloc(1, sizeof *shared);
	struct rlimit files = { .rlim_cur = INT_MAX };
	int r = -ENOMEM;

	if (shared == nullptr)
		return r;
	(void) getrlimit(RLIMIT_NOFILE, &files);
	shared->fds_max = files.rlim_cur < INT_MAX ? (size_t) files.rlim_cur : INT_MAX;
	shared->spare_fd = -1;
	TAILQ_INIT(&shared->servers);
	shared->record = malloc(IPC_RECORD_BYTES_MAX);
	if (shared->record != nullptr)
		r = closer_new(thread_start, &shared->closer);
	if (r == 0) {
		shared->spare_fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
		if (shared->spare_fd < 0)
			r = -errno;
	}
	if (r < 0)
		shared = ipc_shared_free(shared);
	*ret_shared = shared;
	return r;
}

struct ipc_shared *
ipc_shared_free(struct ipc_shared *shared)
{
	if (shared == nullptr)
		return nullptr;
	cs_assert(TAILQ_EMPTY(&shared->servers));
	shared->closer = closer_free(shared->closer);
	if (shared->spare_fd >= 0)
		(void) close(shared->spare_fd);
	free(shared->record);
	free(shared);
	return nullptr;
}

void
ipc_socket_dir_set(struct ipc_shared *shared, const char *directory)
{
	shared->socket_dir = directory;
}
