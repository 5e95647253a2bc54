/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <corosync/util/hash.h>
#include "exec/base/assert.h"
#include "exec/base/buf.h"
#include "exec/state/state.h"
#include "exec/os/state_file.h"

#define STATE_MAGIC	UINT64_C(0x31305453474e4952)	/* "RINGST01" in the file */
#define RINGID_BYTES	8	/* of a ringid_* file of the distribution's corosync */

void
state_encode(uint64_t ring_seq, uint8_t data[STATE_FILE_BYTES])
{
	struct buf_writer out = buf_writer(data, STATE_FILE_BYTES);

	buf_put_u64(&out, STATE_MAGIC);
	buf_put_u64(&out, ring_seq);
	buf_put_u64(&out, 0);		/* reserved */
	/* FNV-1a finds damaged files.  It need not resist forgery, as only root writes here. */
	buf_put_u64(&out, hash_bytes(data, STATE_FILE_BYTES - 8));
	cs_assert(buf_writer_ok(&out) && buf_written(&out) == STATE_FILE_BYTES);
}

int
state_decode(const uint8_t *data, size_t len, uint64_t *ret_ring_seq)
{
	struct buf_reader in = buf_reader(data, len);
	uint64_t magic = buf_get_u64(&in), ring_seq = buf_get_u64(&in), sum;

	(void) buf_get_u64(&in);
	sum = buf_get_u64(&in);
	if (!buf_done(&in) || magic != STATE_MAGIC || sum != hash_bytes(data, STATE_FILE_BYTES - 8))
		return -EBADMSG;
	*ret_ring_seq = ring_seq;
	return 0;
}

/* The upper half counts periods of 2,048 s, and is above that of nodes of 0.1.0, which start
 * at `now << 16`.  The lower half has 512 numbers for each second of the period, so it is small. */
uint64_t
state_floor_of_clock(time_t now)
{
	return now > 0 ? (uint64_t) now / 2048 << 32 | (uint64_t) now % 2048 * 512 : 0;
}

/* Read a file of the distribution's corosync: eight bytes in the machine's order.  0 or -errno. */
static int
foreign_read(const char *dir_path, const char *name, uint64_t *ret_number)
{
	char path[STATE_PATH_MAX + 256];
	uint8_t data[RINGID_BYTES + 1];
	uint64_t number = 0;
	ssize_t n;

	(void) snprintf(path, sizeof path, "%s/%s", dir_path, name);
	n = state_file_read(path, data, sizeof data);
	if (n == RINGID_BYTES)
		memcpy(&number, data, RINGID_BYTES);
	/* A number close to the maximum means that the file is damaged. */
	*ret_number = number < UINT64_MAX / 2 ? number : 0;
	return n < 0 ? (int) n : 0;
}

/* Find the highest number in the files ringid_*.  0, or the -errno of a file that cannot be
 * read. */
static int
foreign_floor(const char *dir_path, uint64_t *ret_floor)
{
	const struct dirent *entry;
	DIR *dir = opendir(dir_path);
	int r = 0;

	*ret_floor = 0;
	if (dir == nullptr)
		return errno == ENOENT ? 0 : -errno;
	while (errno = 0, (entry = readdir(dir)) != nullptr) {
		uint64_t number;
		int error;

		if (strncmp(entry->d_name, "ringid_", 7) != 0)
			continue;
		error = foreign_read(dir_path, entry->d_name, &number);
		if (error < 0)
			r = error;
		if (number > *ret_floor)
			*ret_floor = number;
	}
	if (errno != 0)
		r = -errno;
	(void) closedir(dir);
	return r;
}

int
state_write(const char *dir, uint64_t ring_seq, bool durable)
{
	uint8_t data[STATE_FILE_BYTES];

	state_encode(ring_seq, data);
	return state_file_write(dir, STATE_FILE_NAME, data, sizeof data, durable);
}

void
state_find(const char *dir, time_t now, struct state_found *found)
{
	char path[STATE_PATH_MAX + 64];
	uint8_t data[STATE_FILE_BYTES + 1] = {};
	uint64_t clock, foreign;
	ssize_t n;

	*found = (struct state_found) {};
	(void) snprintf(path, sizeof path, "%s/%s", dir, STATE_FILE_NAME);
	n = state_file_read(path, data, sizeof data);
	if (n >= 0 && state_decode(data, (size_t) n, &found->ring_seq_floor) == 0)
		found->intact = true;
	else if (n >= 0)
		found->damaged = true;
	else if (n != -ENOENT)
		found->read_error = (int) n;
	found->foreign_error = foreign_floor(dir, &foreign);
	if (foreign > found->ring_seq_floor) {
		found->foreign = true;
		found->ring_seq_floor = foreign;
	}
	found->write_error = state_write(dir, found->ring_seq_floor, false);
	if (found->intact && found->write_error == 0 && found->foreign_error == 0)
		return;
	/* Higher numbers may have been used.  The lower half continues from what is known. */
	clock = state_floor_of_clock(now) + (uint32_t) found->ring_seq_floor;
	if (clock > found->ring_seq_floor)
		found->ring_seq_floor = clock;
}
