/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The data that survives an instance.  The process writes it into memory of its own and passes the
 * descriptor, so the supervisor takes all of it or, if the process dies before, keeps the old data.
 */
#include "config.h"
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "lib/client/private.h"
#include "lib/sam/sam_private.h"

/* The program's limit for files also holds for this memory, and SIGXFSZ would end the process. */
static bool
limit_signal_is_pending(void)
{
	sigset_t pending;

	return sigpending(&pending) == 0 && sigismember(&pending, SIGXFSZ) == 1;
}

static void
limit_signal_forget(void)
{
	const struct timespec now = { .tv_sec = 0 };
	sigset_t limit;

	(void) sigemptyset(&limit);
	(void) sigaddset(&limit, SIGXFSZ);
	(void) sigtimedwait(&limit, nullptr, &now);
}

cs_error_t
sam_data_new(const void *data, size_t size, int *ret_fd)
{
	const bool was_pending = limit_signal_is_pending();
	cs_error_t error = CS_OK;
	size_t done = 0;

	if (size > SAM_DATA_BYTES_MAX)
		return CS_ERR_NO_MEMORY;
	if (connect_memory(size, ret_fd) < 0)
		error = CS_ERR_NO_MEMORY;
	while (error == CS_OK && done < size) {
		ssize_t n = pwrite(*ret_fd, (const char *) data + done, size - done, (off_t) done);

		if (n > 0)
			done += (size_t) n;
		else if (n == 0 || errno != EINTR)
			error = n < 0 && errno == EFAULT ? CS_ERR_INVALID_PARAM
			    : CS_ERR_NO_MEMORY;
	}
	if (error != CS_OK && *ret_fd >= 0)
		(void) close(*ret_fd);
	if (error != CS_OK && !was_pending)
		limit_signal_forget();
	return error;
}

/* The kernel reports an address that would end the process.  It writes one byte to each page, and
 * random numbers are what it can write without a descriptor. */
static bool
is_writable(char *at, size_t size)
{
	const size_t page_bytes = (size_t) sysconf(_SC_PAGESIZE);

	for (size_t done = 0; done < size;
	    done += page_bytes - (uintptr_t) (at + done) % page_bytes)
		if (syscall(SYS_getrandom, at + done, 1, GRND_NONBLOCK) < 0 && errno == EFAULT)
			return false;
	return true;
}

bool
sam_data_copy(void *to, const void *from, size_t size)
{
	if (!is_writable(to, size))
		return false;
	if (size > 0)
		memcpy(to, from, size);
	return true;
}

int
sam_data_take(struct sam_data *data, int fd, size_t size)
{
	void *map = nullptr;
	struct stat st;

	if (size > 0) {
		/* Reading a mapping behind the end of its file would raise SIGBUS. */
		if (fstat(fd, &st) < 0 || st.st_size < 0 || (size_t) st.st_size != size)
			return -EINVAL;
		map = mmap(nullptr, size, PROT_READ, MAP_SHARED, fd, 0);
		if (map == MAP_FAILED)
			return -errno;
	}
	if (data->map != nullptr)
		(void) munmap(data->map, data->size);
	*data = (struct sam_data) { .map = map, .size = size };
	return 0;
}
