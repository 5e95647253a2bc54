/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides where a witness may be made.  Nothing here writes.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "exec/base/witness_child.h"
#include "tools/witness/storage.h"
#include "tools/witness/tool.h"

#define FS_GFS2		0x01161970u
#define FS_OCFS2	0x7461636fu
#define FS_CEPH		0x00c36400u
#define END_BYTES	((off_t) sizeof storage_buffer)	/* Signatures are within so many. */
#define DEVICE_BYTES_MIN	((off_t) WITNESS_CHILD_BLOCKS * WITNESS_BLOCK_BYTES)

bool
refuse(const char *path, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	fprintf(stderr, WITNESS_PROGRAM ": %s ", path);
	vfprintf(stderr, format, arguments);
	fputs(".\n", stderr);
	va_end(arguments);
	return false;
}

bool
refuse_error(const char *path, const char *done, int error)
{
	if (error == -ENOTBLK || error == -EISDIR)
		return refuse(path, "is neither a regular file nor a block device");
	if (error == -ENODATA)
		return refuse(path, "is too short for a witness");
	if (error == -EBUSY)
		return refuse(path, "is in use on this node, for example by a mount, LVM or "
		    "multipath");
	return refuse(path, "cannot be %s%s (%s)", done, error == -EINVAL
	    ? " with direct I/O (O_DIRECT)" : "", strerror(-error));
}

static bool
is_zero(const uint8_t *data, size_t len)
{
	return data[0] == 0 && memcmp(data, data + 1, len - 1) == 0;
}

bool
block_belongs(uint64_t id, uint32_t block)
{
	const uint8_t *data = storage_buffer[block];
	struct witness_head head;
	struct witness_entry entry;

	return is_zero(data + WITNESS_DATA_BYTES, WITNESS_BLOCK_BYTES - WITNESS_DATA_BYTES)
	    && (block == 0 ? witness_head_decode(data, &head) && head.id == id
	    : witness_entry_decode(id, block, data, &entry));
}

static bool
refuse_other(const char *path, const struct witness_head *head)
{
	return refuse(path, "is the witness %016" PRIx64 ", which another cluster may use",
	    head->id);
}

bool
witness_is(const char *path, int fd, uint64_t id)
{
	const int r = storage_read(fd, 0, WITNESS_BLOCK_BYTES);
	struct witness_head head;

	if (r < 0 && r != -ENODATA)
		return refuse_error(path, "read", r);
	if (r < 0 || !witness_head_decode(storage_buffer[0], &head))
		return refuse(path, "exists and is not a witness, so it is left as it is");
	return head.id == id || refuse_other(path, &head);
}

/* --- what is below the path --- */

static void
served_warn(const char *path, const char *storage)
{
	fprintf(stderr, WITNESS_PROGRAM ": warning: %s is on %s, which helps only if it stays "
	    "available when either half of the nodes fails and quorum is lost.\n", path, storage);
}

/* `existing` is the path or its directory. */
static bool
storage_suits(const char *path, const char *existing)
{
	char real[PATH_MAX];
	struct statfs system;
	uint32_t type;

	if (realpath(existing, real) == nullptr || statfs(real, &system) < 0)
		return refuse_error(path, "created", -errno);
	type = (uint32_t) system.f_type;
	if (witness_path_is_proxmox(real))
		return refuse(path, "%s", witness_path_fault("/etc/pve"));
	if (type == FS_GFS2 || type == FS_OCFS2)
		return refuse(path, "is on %s, which needs quorum itself",
		    type == FS_GFS2 ? "GFS2" : "OCFS2");
	if (type == FS_CEPH || strncmp(real, "/dev/rbd", 8) == 0)
		served_warn(path, "Ceph");
	if (strncmp(real, "/dev/drbd", 9) == 0)
		served_warn(path, "DRBD");
	return true;
}

/* --- devices --- */

static bool
refuse_data(const char *path, off_t offset)
{
	return refuse(path, "has data near byte %jd, but a device for a witness must have only "
	    "zeros in its first and last 4 MiB", (intmax_t) offset);
}

/* Blocks of the old witness count as free, but what was written over them does not. */
static bool
range_is_free(const char *path, int fd, off_t from, off_t to, uint64_t old_id)
{
	struct witness_head head;
	int r;

	memset(storage_buffer, 0, sizeof storage_buffer);
	r = storage_read(fd, from, (size_t) (to - from));
	if (r < 0)
		return refuse_error(path, "read", r);
	if (from == 0 && witness_head_decode(storage_buffer[0], &head) && head.id != old_id)
		return refuse_other(path, &head);
	for (uint32_t block = 0; block < STORAGE_BLOCKS; block++) {
		if (!is_zero(storage_buffer[block], WITNESS_BLOCK_BYTES)
		    && (from != 0 || !block_belongs(old_id, block)))
			return refuse_data(path, from + (off_t) block * WITNESS_BLOCK_BYTES);
	}
	return true;
}

static bool
device_is_free(const char *path, int fd, uint64_t old_id)
{
	const off_t size = lseek(fd, 0, SEEK_END);

	if (size < DEVICE_BYTES_MIN)
		return refuse(path, "is smaller than the 2 MiB that a witness needs");
	if (size <= END_BYTES)
		return range_is_free(path, fd, 0, size, old_id);
	return range_is_free(path, fd, 0, END_BYTES, old_id) && range_is_free(path, fd,
	    size > 2 * END_BYTES ? size - END_BYTES : END_BYTES, size, old_id);
}

/* --- the decision --- */

static bool
new_file_suits(const char *path)
{
	char directory[PATH_MAX], real[PATH_MAX];

	storage_directory(path, directory);
	/* This is a misspelt device, or one that this node does not see. */
	if (realpath(directory, real) != nullptr && strncmp(real, "/dev/shm", 8) != 0
	    && (strcmp(real, "/dev") == 0 || strncmp(real, "/dev/", 5) == 0))
		return refuse(path, "is not a device on this node");
	return storage_suits(path, directory)
	    && (access(directory, W_OK) == 0 || refuse_error(path, "created", -errno));
}

bool
place_take(const char *path, uint64_t old_id, struct place *ret_place)
{
	const char *fault = witness_path_fault(path);
	struct stat status, name;
	bool is_device;
	int r, fd;

	if (fault != nullptr)
		return refuse(path, "%s", fault);
	r = storage_status(path, &status);
	/* This is an automount that has failed, and each further look would start it again. */
	if (r == -ENODEV)
		return refuse_error(path, "opened", r);
	is_device = r == 0 && S_ISBLK(status.st_mode);
	if (!is_device && lstat(path, &name) == 0 && S_ISLNK(name.st_mode))
		return refuse(path, "is a symbolic link, but not to a block device");
	fd = storage_open(path, is_device ? O_RDWR | O_EXCL : O_RDWR);
	*ret_place = (struct place) { PLACE_NEW_FILE, -1 };
	if (fd == -ENOENT)
		return new_file_suits(path);
	if (fd < 0)
		return refuse_error(path, "opened", fd);
	*ret_place = (struct place) { is_device ? PLACE_DEVICE : PLACE_OLD_FILE, fd };
	return (is_device ? device_is_free(path, fd, old_id) : witness_is(path, fd, old_id))
	    && storage_suits(path, path);
}
