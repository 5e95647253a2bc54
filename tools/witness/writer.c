/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 *
 * A write that hangs may land at any time, and would then replace a newer block.  So the child
 * outlives its daemon until the write has returned, and holds a lock meanwhile.  No later child of
 * this node uses that witness while the lock is held.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>

#include "exec/base/buf.h"
#include "exec/base/witness_child.h"
#include "tools/witness/tool.h"

#define TRIES		100	/* Storage that is only slow frees the lock meanwhile. */
#define TRY_MS		10

static int lock_fd = -1;

/* NFS lets a killed process end, and still sends its write later.  SIGCONT lets a stopped child
 * finish. */
void
writer_shield(bool is_writing)
{
	sigset_t term;

	(void) sigemptyset(&term);
	(void) sigaddset(&term, SIGTERM);
	(void) prctl(PR_SET_PDEATHSIG, is_writing ? SIGCONT : SIGKILL);
	(void) sigprocmask(is_writing ? SIG_BLOCK : SIG_UNBLOCK, &term, nullptr);
}

/* Each witness has its own byte of the file.  All its blocks have the id behind the magic. */
static off_t
byte_of(const uint8_t block[WITNESS_DATA_BYTES])
{
	struct buf_reader in = buf_reader(block + sizeof(uint64_t), sizeof(uint64_t));

	return (off_t) (buf_get_u64(&in) % INT32_MAX);
}

int
writer_lock(const uint8_t block[WITNESS_DATA_BYTES])
{
	const char *path = getenv(WITNESS_LOCK_VARIABLE);
	struct flock lock = { .l_type = F_WRLCK, .l_start = byte_of(block), .l_len = 1 };

	if (path == nullptr)
		return -ENOLCK;
	if (lock_fd < 0)
		lock_fd = open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, S_IRUSR | S_IWUSR);
	for (int i = 0; i < TRIES; i++) {
		if (fcntl(lock_fd, F_SETLK, &lock) == 0)
			return 0;
		if (errno != EAGAIN && errno != EACCES)
			return -ENOLCK;
		(void) poll(nullptr, 0, TRY_MS);
	}
	return -WITNESS_WRITE_HANGS;
}

void
writer_unlock(void)
{
	if (lock_fd >= 0)
		(void) fcntl(lock_fd, F_SETLK, &(struct flock) { .l_type = F_UNLCK });
}
