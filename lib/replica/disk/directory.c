/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The system calls behind the files of a replica.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/client/descriptors.h"
#include "lib/replica/core/core.h"
#include "lib/replica/disk/directory.h"

#define LOCK_TRIES	50
#define LOCK_ROUNDS	1200		/* of so many tries, while the holder is ending */
#define LOCK_PAUSE_US	10000
#define FLUSH_BYTES	(512u << 10)
#define CACHED_BYTES	(32u << 20)
#define TAIL_BYTES	(64u << 10)	/* the next writes need these pages */

static unsigned int closer_count;	/* threads that free the room of removed files */

static int
outcome(int result)
{
	return result < 0 ? -errno : result;
}

/* With NULL it finds a free place. */
static struct open_file *
file_find(struct directory *directory, const char *name)
{
	for (int i = 0; i < DIRECTORY_FILES_MAX; i++) {
		const char *has = directory->open[i].name;

		if (has == nullptr || name == nullptr ? has == name : strcmp(has, name) == 0)
			return &directory->open[i];
	}
	return nullptr;
}

static int
file_open(struct directory *directory, const char *name, int flags)
{
	const int fd = outcome(descriptor_lift(openat(directory->fd, name, flags | O_CLOEXEC,
	    0600)));

	if (fd == -EACCES)
		directory->denied = name;
	return fd;
}

static int
file_fd(struct directory *directory, const char *name, int flags)
{
	struct open_file *file = file_find(directory, name);

	if (file != nullptr)
		return file->fd;
	file = file_find(directory, nullptr);
	if (file == nullptr)
		return -EMFILE;
	file->fd = file_open(directory, name, directory->mode | flags);
	file->name = file->fd >= 0 ? name : nullptr;
	return file->fd;
}

static void *
fd_close(void *fd)
{
	(void) close((int) (intptr_t) fd);
	(void) __atomic_sub_fetch(&closer_count, 1, __ATOMIC_RELEASE);
	return nullptr;
}

/* The last close frees the blocks of a removed file, which takes longer than a command may wait. */
static void
file_forget(struct directory *directory, const char *name)
{
	struct open_file *file = file_find(directory, name);

	if (file == nullptr)
		return;
	(void) __atomic_add_fetch(&closer_count, 1, __ATOMIC_RELAXED);
	if (!process_thread_start(fd_close, (void *) (intptr_t) file->fd))
		(void) fd_close((void *) (intptr_t) file->fd);
	file->name = nullptr;
}

static ssize_t
room_write(int fd, const void *data, size_t len, uint64_t offset)
{
	for (;; (void) usleep(LOCK_PAUSE_US)) {
		const bool room_comes = __atomic_load_n(&closer_count, __ATOMIC_ACQUIRE) > 0;
		const ssize_t count = TEMP_FAILURE_RETRY(pwrite(fd, data, len, (off_t) offset));

		if (count >= 0 || !room_comes || (errno != ENOSPC && errno != EDQUOT))
			return count;
	}
}

/* A large write starts for the disk at once, so that the next sync has little to wait for.  The
 * file is seldom read, so the pages of earlier writes can serve the next ones. */
static int
file_write(void *context, const char *name, uint64_t offset, const void *data, size_t len)
{
	const int fd = file_fd(context, name, O_CREAT);

	if (fd < 0)
		return fd;
	for (size_t at = 0; at < len;) {
		const ssize_t count = room_write(fd, (const uint8_t *) data + at, len - at,
		    offset + at);

		if (count <= 0)
			return count < 0 ? -errno : -ENOSPC;
		at += (size_t) count;
	}
	if (len >= FLUSH_BYTES)
		(void) sync_file_range(fd, (off_t) offset, (off_t) len, SYNC_FILE_RANGE_WRITE);
	if (len >= FLUSH_BYTES && offset > 2 * CACHED_BYTES)
		(void) posix_fadvise(fd, (off_t) (offset - 2 * CACHED_BYTES), CACHED_BYTES,
		    POSIX_FADV_DONTNEED);
	return 0;
}

static int
file_read(void *context, const char *name, uint64_t offset, void *data, size_t len)
{
	const int fd = file_fd(context, name, 0);

	for (size_t at = 0; fd >= 0 && at < len;) {
		const ssize_t count = TEMP_FAILURE_RETRY(pread(fd, (uint8_t *) data + at, len - at,
		    (off_t) (offset + at)));

		if (count <= 0)
			return count < 0 ? -errno : -EIO;
		at += (size_t) count;
	}
	return fd < 0 ? fd : 0;
}

/* Another process may have given the name to a new file, while the reads go to the open one. */
static int
file_size(void *context, const char *name, uint64_t *size)
{
	struct directory *directory = context;
	const struct open_file *file = file_find(directory, name);
	struct stat status;

	if ((file != nullptr ? fstat(file->fd, &status)
	    : fstatat(directory->fd, name, &status, 0)) != 0)
		return -errno;
	*size = (uint64_t) status.st_size;
	return 0;
}

/* After a failure the cache may show what the disk lacks, and the next start must not trust it. */
static int
file_sync(void *context, const char *name)
{
	struct directory *directory = context;
	const int fd = name != nullptr ? file_fd(directory, name, 0) : directory->fd;
	const int error = fd < 0 ? fd : outcome(name != nullptr ? fdatasync(fd) : fsync(fd));

	if (fd >= 0 && error != 0)
		(void) posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
	return error;
}

static int
file_rename(void *context, const char *from, const char *to)
{
	struct directory *directory = context;
	struct open_file *file = file_find(directory, from);

	if (renameat(directory->fd, from, directory->fd, to) != 0)
		return -errno;
	file_forget(directory, to);
	if (file != nullptr)
		file->name = to;
	return 0;
}

/* A failure leaves no part of a copy behind. */
static int
file_copy(struct directory *directory, const char *from, const char *to)
{
	const int source = file_open(directory, from, O_RDONLY);
	const int copy = source < 0 ? source
	    : file_open(directory, to, O_WRONLY | O_CREAT | O_EXCL);
	ssize_t count = 1;
	int error = copy;

	while (copy >= 0 && count > 0)
		count = TEMP_FAILURE_RETRY(sendfile(copy, source, nullptr, CACHED_BYTES));
	if (copy >= 0) {
		error = count < 0 ? -errno : outcome(fdatasync(copy));
		(void) close(copy);
		if (error != 0)
			(void) unlinkat(directory->fd, to, 0);
	}
	if (source >= 0)
		(void) close(source);
	return error;
}

/* An attempt that a crash has interrupted may have made the link.  Some file systems have none. */
static int
file_link(void *context, const char *from, const char *to)
{
	struct directory *directory = context;
	struct stat file, other;

	if (linkat(directory->fd, from, directory->fd, to, 0) == 0)
		return 0;
	if (errno == EPERM || errno == EOPNOTSUPP || errno == ENOSYS)
		return file_copy(directory, from, to);
	if (errno != EEXIST || fstatat(directory->fd, from, &file, 0) != 0
	    || fstatat(directory->fd, to, &other, AT_SYMLINK_NOFOLLOW) != 0)
		return -errno;
	return file.st_dev == other.st_dev && file.st_ino == other.st_ino ? 0 : -EEXIST;
}

static int
file_remove(void *context, const char *name)
{
	struct directory *directory = context;
	const int error = outcome(unlinkat(directory->fd, name, 0));

	file_forget(directory, name);
	return error;
}

static void
file_uncache(void *context, const char *name, uint64_t len)
{
	if (len > TAIL_BYTES)
		(void) posix_fadvise(file_fd(context, name, 0), 0, (off_t) (len - TAIL_BYTES),
		    POSIX_FADV_DONTNEED);
}

/* A new directory lasts only when its parent is synced.  Parents that cannot be read or synced were
 * not made here. */
static int
path_make(const char *path)
{
	char part[PATH_MAX];
	const size_t len = strlen(path);

	if (len + sizeof "/.." > sizeof part)
		return -ENAMETOOLONG;
	for (size_t end = 1; end <= len; end++) {
		int parent, error;

		if (end < len && path[end] != '/')
			continue;
		*(char *) mempcpy(part, path, end) = '\0';
		if (mkdir(part, path[end + strspn(path + end, "/")] != '\0' ? 0755 : 0700) != 0
		    && errno != EEXIST)
			return -errno;
		memcpy(part + end, "/..", sizeof "/..");
		parent = descriptor_lift(open(part, O_RDONLY | O_DIRECTORY | O_CLOEXEC));
		if (parent < 0)
			continue;
		error = outcome(fsync(parent));
		(void) close(parent);
		if (error == -EIO || error == -ENOSPC)
			return error;
	}
	return 0;
}

/* A process that ends holds its locks until the kernel has written its core file and freed its
 * memory.  The last try follows the look at the holder, which may just have gone. */
static int
lock_wait(int fd)
{
	bool is_last = false;

	for (int tries = 1; flock(fd, LOCK_EX | LOCK_NB) != 0; tries++) {
		if (errno != EWOULDBLOCK || is_last)
			return -errno;
		if (tries % LOCK_TRIES == 0)
			is_last = tries == LOCK_ROUNDS * LOCK_TRIES || !lock_holder_is_ending(fd);
		(void) usleep(LOCK_PAUSE_US);
	}
	return 0;
}

/* Afterwards only a mapping keeps the lock.  Unlike a descriptor, it does not pass to children,
 * which may outlive the program. */
static int
lock_keep(struct directory *directory, int fd)
{
	struct statx status;

	if (statx(fd, "", AT_EMPTY_PATH, STATX_BTIME, &status) == 0
	    && (status.stx_mask & STATX_BTIME) != 0)
		directory->birth = (uint64_t) status.stx_btime.tv_sec * SEC_NS
		    + status.stx_btime.tv_nsec;
	if (directory->lock != MAP_FAILED)
		(void) munmap(directory->lock, 1);
	directory->lock = mmap(nullptr, 1, PROT_NONE, MAP_PRIVATE, fd, 0);
	if (directory->lock == MAP_FAILED || madvise(directory->lock, 1, MADV_DONTFORK) != 0
	    || fstat(fd, &directory->lock_status) != 0)
		return -errno;
	return outcome(fsync(fd));
}

static int
lock_take(struct directory *directory)
{
	const int fd = file_open(directory, DIRECTORY_LOCK_FILE, O_RDWR | O_CREAT);
	int error;

	if (fd < 0)
		return fd;
	if ((error = lock_wait(fd)) == 0)
		error = lock_keep(directory, fd);
	(void) close(fd);
	return error;
}

/* Other errors prove nothing.  For example, the program may have given up its rights. */
static bool
name_has_left(int at, const char *name, const struct stat *known)
{
	struct stat status;

	if (fstatat(at, name, &status, 0) != 0)
		return errno == ENOENT || errno == ENOTDIR || errno == ESTALE;
	return status.st_dev != known->st_dev || status.st_ino != known->st_ino;
}

/* After a chroot() of the program the path says nothing. */
static int
file_check(void *context, const char *name)
{
	struct directory *directory = context;
	const int fd = file_fd(directory, name, 0);
	struct stat status;

	if (fd == -ENOENT
	    || (fstat(fd, &status) == 0 && name_has_left(directory->fd, name, &status)))
		return -ESTALE;
	if (fstat(directory->fd, &status) == 0 && name_has_left(AT_FDCWD, directory->path, &status)
	    && !name_has_left(AT_FDCWD, "/", &directory->root_status))
		return -ESTALE;
	if (name_has_left(directory->fd, DIRECTORY_LOCK_FILE, &directory->lock_status)
	    && lock_take(directory) == -EWOULDBLOCK)
		return -EWOULDBLOCK;
	return 0;
}

int
directory_peek(struct directory *directory, const char *path)
{
	*directory = (struct directory) { .path = path, .mode = O_RDONLY | O_NONBLOCK,
	    .locked.fd = -1, .lock = MAP_FAILED, .files = { directory, file_write, file_read,
	    file_size, file_sync, file_rename, file_remove, file_check, file_uncache,
	    file_link } };
	directory->fd = descriptor_lift(open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC));
	return directory->fd < 0 ? -errno : 0;
}

/* Some file systems cannot lock a directory, and there the file must do. */
int
directory_open(struct directory *directory, const char *path)
{
	const int unmade = path_make(path), error = directory_peek(directory, path);
	int fd;

	if (unmade != 0 || error != 0)
		return unmade != 0 ? unmade : error;
	directory->mode = O_RDWR;
	(void) stat("/", &directory->root_status);
	if ((fd = descriptor_lift(openat(directory->fd, ".",
	    O_RDONLY | O_DIRECTORY | O_CLOEXEC))) < 0) return -errno;
	private_fd_keep(&directory->locked, fd);
	return lock_wait(fd) == -EWOULDBLOCK ? -EWOULDBLOCK : lock_take(directory);
}

void
directory_close(struct directory *directory)
{
	for (int i = 0; i < DIRECTORY_FILES_MAX; i++)
		if (directory->open[i].name != nullptr)
			(void) close(directory->open[i].fd);
	if (directory->fd >= 0)
		(void) close(directory->fd);
	if (directory->lock != MAP_FAILED)
		(void) munmap(directory->lock, 1);
	if (directory->locked.fd >= 0)
		private_fd_close(&directory->locked);
}
