/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The child of the daemon, which does the input and output that may hang.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include "exec/base/witness_child.h"
#include "tools/witness/storage.h"
#include "tools/witness/tool.h"

static_assert(WITNESS_CHILD_BLOCKS <= STORAGE_BLOCKS, "each request fits the buffer");

/* No signal has a handler, so a pipe takes all bytes. */
static bool
answer(int out_fd, const void *data, size_t len)
{
	return write(out_fd, data, len) == (ssize_t) len;
}

static void
storage_close(int *fd)
{
	if (*fd >= 0)
		(void) close(*fd);
	*fd = -1;
}

/* The request of a daemon that has ended, or has another child, is not carried out. */
static bool
is_heard(int out_fd)
{
	return poll(&(struct pollfd) { .fd = out_fd }, 1, 0) == 0;
}

/* The daemon is asked after the lock, so each later child finds the lock or the written block. */
static int
block_write(const struct witness_request *request, int fd, int out_fd)
{
	int r;

	writer_shield(true);
	r = writer_lock(request->data);
	if (r == 0 && !is_heard(out_fd))
		r = -EPIPE;
	if (r == 0)
		r = storage_write_data(fd, request->first, request->data);
	writer_unlock();
	writer_shield(false);
	return r;
}

/* A read also shows that this node could write.  The head says which witness this is. */
static int
blocks_read(const struct witness_request *request, int fd, const uint8_t **ret_data)
{
	int r = storage_read_data(fd, request->first, request->count, ret_data);

	if (r == 0)
		r = writer_lock(*ret_data);
	writer_unlock();
	return r;
}

static int
request_do(const struct witness_request *request, int *fd, int out_fd, const uint8_t **ret_data)
{
	if (request->reopens != 0 && !storage_is_current(*fd, request->path))
		storage_close(fd);
	if (*fd < 0)
		*fd = storage_open(request->path, O_RDWR);
	if (*fd < 0)
		return *fd;
	return request->writes != 0 ? block_write(request, *fd, out_fd)
	    : blocks_read(request, *fd, ret_data);
}

/* False: the daemon does not listen any more. */
static bool
request_serve(const struct witness_request *request, int *fd, int out_fd)
{
	const unsigned int changes = mounts_request_begin(request->path);
	const uint8_t *data = nullptr;
	const int32_t r = request_do(request, fd, out_fd, &data);
	bool is_answered = answer(out_fd, &r, sizeof r);

	if (is_answered && r == 0 && data != nullptr)
		is_answered = answer(out_fd, data, (size_t) request->count * WITNESS_DATA_BYTES);
	/* Storage that has failed must be free to be unmounted. */
	if (r < 0)
		storage_close(fd);
	mounts_request_end(changes, request->reopens != 0);
	return is_answered;
}

bool
serve(int in_fd, int out_fd)
{
	const int32_t nonsense = -EPROTO;
	struct witness_request request;
	bool goes_on = true;
	ssize_t got = 0;
	int fd = -1;

	while (goes_on && (got = read(in_fd, &request, sizeof request)) == sizeof request
	    && is_heard(out_fd)) {
		goes_on = witness_request_is_valid(&request) ? request_serve(&request, &fd, out_fd)
		    : answer(out_fd, &nonsense, sizeof nonsense);
	}
	storage_close(&fd);
	return got == 0;
}
