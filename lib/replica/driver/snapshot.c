/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The memory of snapshots, and the child process that may write one.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "lib/client/descriptors.h"
#include "lib/replica/driver/shell.h"

#define CHILD_IDLE_S	10
#define FREE_STEP_BYTES	((size_t) 4 << 20)

/* Mappings have one more byte, because none can be empty. */
void *
snapshot_alloc(size_t bytes)
{
	void *data = mmap(nullptr, bytes + 1, PROT_READ | PROT_WRITE,
	    MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (data != MAP_FAILED) {
		(void) madvise(data, bytes + 1, MADV_HUGEPAGE);
		return data;
	}
	return nullptr;
}

void *
snapshot_resize(void *data, size_t bytes, size_t new_bytes)
{
	data = mremap(data, bytes + 1, new_bytes + 1, MREMAP_MAYMOVE);
	return data != MAP_FAILED ? data : nullptr;
}

/* The blocks tell how much is written, also if the program has set the size first. */
bool
snapshot_peek(const struct core *core, uint64_t offset, void *data, size_t len)
{
	const struct replica *replica = shell_of(core);
	struct stat status;

	return fstat(replica->making.file, &status) == 0
	    && offset + len < (uint64_t) status.st_blocks * S_BLKSIZE
	    && pread(replica->making.file, data, len, (off_t) offset) == (ssize_t) len;
}

/* The first bytes of the mapping hold its size.  Each step keeps the other threads from mapping
 * memory, so the steps are small.  MADV_REMOVE frees the pages of a file. */
static void *
mapping_free(void *data)
{
	const size_t size = *(size_t *) data;

	for (size_t at = 0; at < size; at += FREE_STEP_BYTES) {
		const size_t step = (size_t) least(size - at, FREE_STEP_BYTES);

		(void) madvise((uint8_t *) data + at, step, MADV_REMOVE);
		(void) munmap((uint8_t *) data + at, step);
	}
	return nullptr;
}

/* To free a gibibyte takes longer than a command may wait. */
void
snapshot_free(void *data, size_t bytes)
{
	if (bytes > FREE_STEP_BYTES) {
		*(size_t *) data = bytes + 1;
		if (process_thread_start(mapping_free, data))
			return;
	}
	(void) munmap(data, bytes + 1);
}

static void
snapshot_end(struct replica *replica, int file, bool written)
{
	struct stat status = {};
	void *data = MAP_FAILED;

	if (written && fstat(file, &status) == 0)
		data = mmap(nullptr, (size_t) status.st_size + 1, PROT_READ | PROT_WRITE,
		    MAP_SHARED, file, 0);
	if (file >= 0)
		(void) close(file);
	replica->making.file = -1;
	if (data != MAP_FAILED)
		core_on_snapshot_size(&replica->core, (size_t) status.st_size,
		    shell_now_ns(replica));
	core_snapshot_made(&replica->core, data == MAP_FAILED ? nullptr : data,
	    (size_t) status.st_size, shell_now_ns(replica));
}

static void *
child_collect(void *child)
{
	while (waitpid((pid_t) (intptr_t) child, nullptr, 0) < 0 && errno == EINTR)
		continue;
	return nullptr;
}

/* The child reports through the pipe, because the program may take its exit status.  While the pipe
 * is open and empty the child runs, so the pid is still its own. */
void
snapshot_collect(struct replica *replica)
{
	struct making *making = &replica->making;
	bool written = false;

	if (making->child == 0)
		return;
	if (read(making->pipe.fd, &written, sizeof written) < 0)
		(void) kill(making->child, SIGKILL);
	private_fd_close(&making->pipe);
	(void) process_thread_start(child_collect, (void *) (intptr_t) making->child);
	making->child = 0;
	snapshot_end(replica, making->file, written);
}

/* A child that has written lately is only slow. */
bool
snapshot_hangs(struct replica *replica)
{
	struct stat status;

	return replica->core.offer.overdue && replica->making.child != 0
	    && (fstat(replica->making.file, &status) != 0
	    || llabs(time(nullptr) - status.st_mtime) > CHILD_IDLE_S);
}

/* When this process ends, the pipe has no reader, and the kernel signals its writer. */
static void
child_bind(pid_t child, int pipe)
{
	if (fcntl(pipe, F_SETOWN, child) == 0 && fcntl(pipe, F_SETSIG, SIGKILL) == 0)
		(void) fcntl(pipe, F_SETFL, O_NONBLOCK | O_ASYNC);
}

void
snapshot_end_here(struct replica *replica, bool written)
{
	(void) close(replica->making.child_end);
	private_fd_close(&replica->making.pipe);
	snapshot_end(replica, replica->making.file, written);
}

static int
snapshot_call(struct replica *replica, int file)
{
	SAM_SUSPEND;
	PIN_OFFER(replica, PIN_SNAPSHOT);

	return replica->callbacks.snapshot(replica->context, file);
}

void
snapshot_make(struct replica *replica)
{
	const pid_t parent = getpid();
	const int file = descriptor_lift(memfd_create("replica snapshot", MFD_CLOEXEC));
	int ends[2], result;
	bool is_child, has_forked;

	if (file < 0 || pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0 || !descriptors_lift(ends)) {
		snapshot_end(replica, file, false);
		return;
	}
	replica->making.file = file;
	replica->making.child_end = ends[1];
	private_fd_keep(&replica->making.pipe, ends[0]);
	core_on_snapshot_call(&replica->core);
	shell_wake(replica);
	shell_unlock(replica);
	result = snapshot_call(replica, file);
	if (getpid() != parent) {
		const bool written = result == 0;

		_exit(write(ends[1], &written, sizeof written) < 0 ? 1 : 0);
	}
	shell_lock(replica);
	if (pin_is_set(&replica->pins[PIN_SNAPSHOT])) {
		core_on_snapshot_return(&replica->core, WRITER_THREAD);
		pin_start(&replica->pins[PIN_SNAPSHOT]);
		return;
	}
	/* The signal 0 and WNOWAIT change nothing.  They show whether the result is a child. */
	is_child = result > 0 && waitid(P_PID, (id_t) result, &(siginfo_t) {},
	    WEXITED | WNOHANG | WNOWAIT) == 0;
	has_forked = is_child || (result > 0 && kill(result, 0) != 0 && errno == ESRCH);
	core_on_snapshot_return(&replica->core, has_forked ? WRITER_CHILD : WRITER_CALLBACK);
	if (!has_forked) {
		snapshot_end_here(replica, result == 0);
		return;
	}
	if (is_child)
		child_bind(result, ends[1]);
	(void) close(ends[1]);
	replica->making.child = result;
	shell_wake(replica);
}
