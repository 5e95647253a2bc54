/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Version 0.2.0 has a mark of the same name, which it overwrites at its start, so it leaves no
 * outdated list behind.  Both versions write NONE for an empty list, and neither trusts anything
 * else that the other has written.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <corosync/util/hash.h>
#include "exec/base/assert.h"
#include "exec/base/buf.h"
#include "exec/os/state_file.h"
#include "exec/state/holders_file.h"

#define NAME		"ring-promises"		/* Engines cannot use such a name. */
#define NONE		"none\n"
#define MAGIC		UINT64_C(0x32535245444c4f48)	/* "HOLDERS2" in the file */
#define BYTES_MAX	(28 + 12 * TOTEM_NODES_MAX)

bool
holders_file_read(const char *dir, struct holders_file *ret_file)
{
	struct totem_holders *list = &ret_file->list;
	char path[STATE_PATH_MAX + 64];
	uint8_t data[BYTES_MAX + 1];
	struct buf_reader in;
	uint64_t sum;
	ssize_t n;

	*ret_file = (struct holders_file) { .promises_id = 0 };
	(void) snprintf(path, sizeof path, "%s/" NAME, dir);
	n = state_file_read(path, data, sizeof data);
	/* The daemon before us may have been unable to write here, too. */
	if (n < 0 || access(dir, W_OK) < 0)
		return false;
	if ((size_t) n == strlen(NONE))
		return memcmp(data, NONE, strlen(NONE)) == 0;
	in = buf_reader(data, (size_t) n);
	if (buf_get_u64(&in) != MAGIC)
		return false;
	ret_file->promises_id = buf_get_u64(&in);
	list->count = buf_get_u32(&in);
	if (list->count > TOTEM_NODES_MAX)
		return false;
	for (uint32_t i = 0; i < list->count; i++) {
		list->entry[i].node_id = buf_get_u32(&in);
		list->entry[i].length_ns = buf_get_u64(&in);
	}
	sum = buf_get_u64(&in);
	return buf_done(&in) && sum == hash_bytes(data, (size_t) n - sizeof sum);
}

/* This also works on a full disk. */
static bool
file_remove(const char *dir)
{
	const int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	const bool done = fd >= 0 && (unlinkat(fd, NAME, 0) == 0 || errno == ENOENT)
	    && fsync(fd) == 0;

	if (fd >= 0)
		(void) close(fd);
	return done;
}

int
holders_file_write(const char *dir, const struct holders_file *file)
{
	uint8_t data[BYTES_MAX];
	struct buf_writer out = buf_writer(data, sizeof data);
	int r;

	buf_put_u64(&out, MAGIC);
	buf_put_u64(&out, file->promises_id);
	buf_put_u32(&out, file->list.count);
	for (uint32_t i = 0; i < file->list.count; i++) {
		buf_put_u32(&out, file->list.entry[i].node_id);
		buf_put_u64(&out, file->list.entry[i].length_ns);
	}
	buf_put_u64(&out, hash_bytes(data, buf_written(&out)));
	cs_assert(buf_writer_ok(&out));
	r = file->list.count == 0 ? state_file_write(dir, NAME, NONE, strlen(NONE), true)
	    : state_file_write(dir, NAME, data, buf_written(&out), true);
	return r == 0 || file_remove(dir) ? 0 : r;
}
