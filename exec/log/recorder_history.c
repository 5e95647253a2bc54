/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The history on disk is a flight record without the ring of the traffic, and with the newest
 * records of the other rings.  Its space is reserved at the start, and new records are written in
 * place, so a disk that fills up later does no harm.  No record crosses a sector, so a power
 * failure during a write leaves each one either old or new.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "exec/log/record_past.h"
#include "exec/log/recorder_internal.h"

#define EVENT_RECORDS	1024u		/* also for the causes of pauses */
#define HELPER_RECORDS	256u
#define BLOCK_RECORDS	256u
#define TRAFFIC_RECORDS	64u		/* they show when an earlier run ended */

static bool intact;			/* the last sync has succeeded */
static uint64_t written[RECORDER_RINGS];	/* the last record on disk */

static uint32_t
records_max(unsigned int ring)
{
	return ring == 0 ? 0 : ring == RECORDER_RINGS - 1 ? RECORDER_DISK_RECORDS
	    : ring == 1 || ring == RECORDER_RINGS - 2 ? EVENT_RECORDS : HELPER_RECORDS;
}

static const void *
map_at(uint64_t offset)
{
	return (const uint8_t *) recorder_head() + offset;
}

static int
bytes_write(int fd, const void *data, size_t len, uint64_t at)
{
	const ssize_t n = pwrite(fd, data, len, (off_t) at);

	return n < 0 ? -errno : (size_t) n < len ? -ENOSPC : 0;
}

uint64_t
history_last(const struct cs_record *record, uint32_t count, uint64_t known)
{
	for (uint32_t i = 0; i < count; i++) {
		const uint64_t found = __atomic_load_n(&record[(known + 1) % count].sequence,
		    __ATOMIC_ACQUIRE);

		if (found <= known)
			break;
		known = found;
	}
	return known;
}

/* A record that its thread has overwritten meanwhile becomes an empty one. */
static struct cs_record
record_copy(const struct cs_record *record, uint64_t sequence)
{
	const struct cs_record copy = *record;

	__atomic_thread_fence(__ATOMIC_ACQUIRE);
	return __atomic_load_n(&record->sequence, __ATOMIC_RELAXED) == sequence ? copy
	    : (struct cs_record) {};
}

static int
ring_write(int fd, const struct cs_record_ring *from, const struct cs_record_ring *to,
    uint64_t *done)
{
	const struct cs_record *record = map_at(from->records_at);
	const uint64_t last = history_last(record, from->record_count, *done);
	struct cs_record block[BLOCK_RECORDS];
	int r = 0;

	if (last - *done > to->record_count)
		*done = last - to->record_count;
	while (r == 0 && *done < last) {
		const uint64_t first = *done + 1, index = first % to->record_count;
		const size_t count = (size_t) MIN(last - *done,
		    BLOCK_RECORDS - index % BLOCK_RECORDS);

		for (uint64_t n = first; n < first + count; n++)
			block[n - first] = record_copy(&record[n % from->record_count], n);
		r = bytes_write(fd, block, count * sizeof *block,
		    to->records_at + index * sizeof *block);
		*done += count;
	}
	return r;
}

/* Without room for all, the file stays empty.  The files of the ring and of quorum need the rest
 * more urgently. */
static int
file_begin(int fd, const struct cs_record_head *head, bool is_new)
{
	const int r = is_new ? -posix_fallocate(fd, 0, (off_t) head->file_bytes) : 0;

	intact = false;
	memset(written, 0, sizeof written);
	if (r < 0)
		(void) !ftruncate(fd, 0);
	return r < 0 ? r : bytes_write(fd, record_sites, sizeof record_sites, head->sites_at);
}

static int
file_write(int fd)
{
	struct cs_record_head head = *recorder_head();
	const struct cs_record_ring *from = map_at(head.rings_at);
	struct cs_record_ring to[RECORDER_RINGS];
	struct stat st;
	int r = 0;

	if (fstat(fd, &st) < 0)
		return -errno;
	head.file_bytes = from[0].records_at;
	for (unsigned int i = 0; i < RECORDER_RINGS; i++) {
		to[i] = from[i];
		to[i].records_at = head.file_bytes;
		to[i].record_count = MIN(from[i].record_count, records_max(i));
		to[i].doing = head.end == CS_RECORD_CRASHED ? to[i].doing : 0;
		head.file_bytes += to[i].record_count * sizeof(struct cs_record);
	}
	if (!intact || st.st_size == 0)
		r = file_begin(fd, &head, st.st_size == 0);
	for (unsigned int i = 1; r == 0 && i < RECORDER_RINGS; i++)
		r = ring_write(fd, &from[i], &to[i], &written[i]);
	if (r == 0)
		r = bytes_write(fd, to, sizeof to, head.rings_at);
	if (r == 0)
		r = bytes_write(fd, &head, sizeof head, 0);
	return r == 0 && fdatasync(fd) < 0 ? -errno : r;
}

int
history_sync(const struct recorder_config *config)
{
	char path[PATH_MAX];
	const int fd = open(lives_path(config, 0, path), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW,
	    0600);
	int r, named;

	if (fd < 0)
		return -errno;
	/* Even an empty file shows that there was a run. */
	r = recorder_head() == nullptr ? 0 : file_write(fd);
	(void) close(fd);
	named = intact ? 0 : lives_sync(config);
	intact = r == 0 && named == 0;
	return r < 0 ? r : named;
}

/* --- earlier runs, whose files may be damaged --- */

/* Returns the highest number in the ring.  The records up to `last` that fit go into `to`. */
static uint64_t
ring_walk(int fd, const struct cs_record_ring *ring, uint64_t last, struct cs_record *to,
    uint32_t to_count)
{
	struct cs_record block[BLOCK_RECORDS];
	uint64_t most = 0;

	for (uint64_t k = 0; k < ring->record_count; k += BLOCK_RECORDS) {
		const size_t count = (size_t) MIN(ring->record_count - k, BLOCK_RECORDS);
		const ssize_t n = pread(fd, block, count * sizeof *block,
		    (off_t) (ring->records_at % INT32_MAX + k * sizeof *block));

		for (size_t i = 0; n > 0 && i < (size_t) n / sizeof *block; i++) {
			if (block[i].sequence % ring->record_count != k + i)
				continue;
			most = MAX(most, block[i].sequence);
			if (last - block[i].sequence < to_count)
				to[block[i].sequence % to_count] = block[i];
		}
		if (n <= 0)
			break;
	}
	return most;
}

static int
ring_extract(int from, int to, const struct cs_record_ring *old, const struct cs_record_ring *ring,
    uint64_t last)
{
	struct cs_record *record = calloc(ring->record_count + 1, sizeof *record);
	int r = -ENOMEM;

	if (record != nullptr) {
		(void) ring_walk(from, old, last, record, ring->record_count);
		r = bytes_write(to, record, ring->record_count * sizeof *record, ring->records_at);
	}
	free(record);
	return r;
}

static int
sites_extract(int from, int to, const struct cs_record_head *head)
{
	struct cs_record_site site;
	int r = 0;

	for (uint64_t at = head->sites_at; r == 0 && at < head->rings_at; at += sizeof site)
		r = pread(from, &site, sizeof site, (off_t) at) != sizeof site ? -EBADMSG
		    : bytes_write(to, &site, sizeof site, at);
	return r;
}

int
history_extract(int from, int to)
{
	struct cs_record_ring old[RECORDER_RINGS], ring[RECORDER_RINGS];
	uint64_t last[RECORDER_RINGS];
	struct cs_record_head head;
	int r;

	if (!record_head_read(from, &head) || head.ring_count != RECORDER_RINGS
	    || head.rings_at > 2 * sizeof record_sites
	    || pread(from, old, sizeof old, (off_t) head.rings_at) != sizeof old)
		return -EBADMSG;
	head.file_bytes = head.rings_at + sizeof ring;
	for (unsigned int i = 0; i < RECORDER_RINGS; i++) {
		ring[i] = old[i];
		last[i] = ring_walk(from, &old[i], 0, nullptr, 0);
		ring[i].records_at = head.file_bytes;
		ring[i].record_count = MIN(old[i].record_count,
		    i == 0 ? TRAFFIC_RECORDS : records_max(i));
		while (ring[i].record_count / 2 > last[i])
			ring[i].record_count /= 2;
		head.file_bytes += ring[i].record_count * sizeof(struct cs_record);
	}
	if ((off_t) head.file_bytes >= lseek(from, 0, SEEK_END))
		return -EALREADY;
	r = sites_extract(from, to, &head);
	for (unsigned int i = 0; r == 0 && i < RECORDER_RINGS; i++)
		r = ring_extract(from, to, &old[i], &ring[i], last[i]);
	if (r == 0)
		r = bytes_write(to, ring, sizeof ring, head.rings_at);
	if (r == 0)
		r = bytes_write(to, &head, sizeof head, 0);
	return r == 0 && fdatasync(to) < 0 ? -errno : r;
}
