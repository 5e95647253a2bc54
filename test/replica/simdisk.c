/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The simulated directory.  Each file and each name exists twice: in the cache and on the disk.
 */
#include <assert.h>
#include <errno.h>
#include <stdlib.h>

#include "lib/replica/disk/store.h"
#include "test/replica/simdisk.h"

#define MARKS_AT	152u
#define RECORDS_AT	184u

uint64_t
simdisk_below(struct simdisk *disk, uint64_t limit)
{
	disk->random = disk->random * UINT64_C(6364136223846793005) + 1442695040888963407;
	return (disk->random >> 32) % limit;
}

static bool
power_fails(struct simdisk *disk)
{
	disk->failed |= disk->calls_left > 0 && --disk->calls_left == 0;
	return disk->failed;
}

static struct simname *
name_find(struct simdisk *disk, const char *text)
{
	struct simname *name = disk->name;

	for (; name->text != nullptr && strcmp(name->text, text) != 0; name++)
		assert(name + 1 < disk->name + SIMDISK_NAMES);
	name->text = text;
	return name;
}

static void
bytes_resize(struct buffer *bytes, size_t len)
{
	const size_t more = len - (size_t) least(len, bytes->len);
	uint8_t *at = buffer_extend(bytes, more);

	if (at == nullptr)
		abort();
	memset(at, 0, more);
	bytes->len = len;
}

static void
bytes_copy(struct buffer *to, const struct buffer *from)
{
	bytes_resize(to, from->len);
	if (from->len > 0)
		memcpy(to->data, from->data, from->len);
}

static bool
file_has_name(const struct simdisk *disk, const struct simfile *file)
{
	for (int i = 0; i < SIMDISK_NAMES; i++)
		if (disk->name[i].cached == file || disk->name[i].stored == file)
			return true;
	return false;
}

static bool
room_is_left(const struct simdisk *disk, const struct simfile *file, uint64_t end)
{
	uint64_t used = end;

	for (int i = 0; i < SIMDISK_NAMES; i++)
		if (disk->name[i].cached != nullptr && disk->name[i].cached != file)
			used += disk->name[i].cached->cached.len;
	return used <= disk->room || (file != nullptr && end <= file->cached.len);
}

static int
sim_write(void *context, const char *text, uint64_t offset, const void *data, size_t len)
{
	struct simdisk *disk = context;
	struct simname *name = name_find(disk, text);
	struct simfile *file = name->cached;

	if (power_fails(disk))
		return -EIO;
	if (disk->room != 0 && !room_is_left(disk, file, offset + len))
		return -ENOSPC;
	if (file == nullptr) {
		for (file = disk->file; file_has_name(disk, file); file++)
			continue;
		file->cached.len = file->stored.len = 0;
		name->cached = file;
	}
	bytes_resize(&file->cached, (size_t) most(file->cached.len, offset + len));
	memcpy(file->cached.data + offset, data, len);
	return 0;
}

static int
sim_read(void *context, const char *text, uint64_t offset, void *data, size_t len)
{
	const struct simfile *file = name_find(context, text)->cached;

	if (file == nullptr || offset + len > file->cached.len)
		return -EIO;
	memcpy(data, file->cached.data + offset, len);
	return 0;
}

static int
sim_size(void *context, const char *text, uint64_t *size)
{
	const struct simfile *file = name_find(context, text)->cached;

	if (file == nullptr)
		return -ENOENT;
	*size = file->cached.len;
	return 0;
}

static int
sim_sync(void *context, const char *text)
{
	struct simdisk *disk = context;

	if (power_fails(disk))
		return -EIO;
	if (text != nullptr) {
		struct simfile *file = name_find(disk, text)->cached;

		bytes_copy(&file->stored, &file->cached);
		return 0;
	}
	for (int i = 0; i < SIMDISK_NAMES; i++)
		disk->name[i].stored = disk->name[i].cached;
	return 0;
}

static int
sim_rename(void *context, const char *from, const char *to)
{
	struct simname *name = name_find(context, from);

	if (power_fails(context))
		return -EIO;
	if (name->cached == nullptr)
		return -ENOENT;
	if (to != nullptr)
		name_find(context, to)->cached = name->cached;
	name->cached = nullptr;
	return 0;
}

static int
sim_remove(void *context, const char *text)
{
	return sim_rename(context, text, nullptr);
}

static int
sim_link(void *context, const char *from, const char *to)
{
	struct simfile *file = name_find(context, from)->cached;
	struct simname *name = name_find(context, to);

	if (power_fails(context))
		return -EIO;
	if (file == nullptr)
		return -ENOENT;
	if (name->cached != nullptr && name->cached != file)
		return -EEXIST;
	name->cached = file;
	return 0;
}

void
simdisk_unlink(struct simdisk *disk, const char *text)
{
	struct simname *name = name_find(disk, text);

	name->cached = name->stored = nullptr;
}

static int
sim_check(void *context, const char *)
{
	const struct simdisk *disk = context;

	return disk->is_covered ? -ESTALE : 0;
}

static void
sim_uncache(void *context, const char *text, uint64_t len)
{
	(void) context, (void) text, (void) len;
}

void
simdisk_init(struct simdisk *disk, uint64_t seed)
{
	*disk = (struct simdisk) { .random = seed * UINT64_C(0x9e3779b97f4a7c15), .files = { disk,
	    sim_write, sim_read, sim_size, sim_sync, sim_rename, sim_remove, sim_check,
	    sim_uncache, sim_link } };
}

void
simdisk_free(struct simdisk *disk)
{
	for (int i = 0; i < SIMDISK_FILES; i++) {
		buffer_free(&disk->file[i].cached);
		buffer_free(&disk->file[i].stored);
	}
}

void
simdisk_copy(struct simdisk *to, const struct simdisk *from)
{
	simdisk_free(to);
	simdisk_init(to, from->random);
	for (int i = 0; i < SIMDISK_NAMES; i++) {
		to->name[i].text = from->name[i].text;
		if (from->name[i].cached == nullptr)
			continue;
		to->name[i].cached = to->name[i].stored = &to->file[i];
		bytes_copy(&to->file[i].cached, &from->name[i].cached->cached);
		bytes_copy(&to->file[i].stored, &from->name[i].cached->cached);
	}
}

/* The size and each stretch of the file have a fate of their own: old, new, or garbage. */
static void
file_tear(struct simdisk *disk, struct simfile *file)
{
	struct buffer *stored = &file->stored;
	const size_t grown = file->cached.len - stored->len;
	const size_t stretch = (size_t) 4 << simdisk_below(disk, 12);
	uint64_t fate = 0;

	bytes_resize(stored,
	    stored->len + (size_t) least(simdisk_below(disk, 2 * grown + 1), grown));
	for (size_t at = 0; at < stored->len; at++) {
		if (at % stretch == 0)
			fate = simdisk_below(disk, 8);
		if (fate > 2 && stored->data[at] != file->cached.data[at])
			stored->data[at] = fate > 3 ? file->cached.data[at]
			    : (uint8_t) simdisk_below(disk, 256);
	}
	bytes_copy(&file->cached, stored);
}

void
simdisk_crash(struct simdisk *disk)
{
	for (int i = 0; i < SIMDISK_FILES; i++)
		if (file_has_name(disk, &disk->file[i]))
			file_tear(disk, &disk->file[i]);
	for (struct simname *name = disk->name; name < disk->name + SIMDISK_NAMES; name++) {
		if (simdisk_below(disk, 2) == 0)
			name->stored = name->cached;
		name->cached = name->stored;
	}
	disk->failed = false;
	disk->calls_left = 0;
}

void
simdisk_damage(struct simdisk *disk)
{
	struct simname *name = name_find(disk, STORE_FILE);
	struct simfile *file = name->cached;
	const uint64_t kind = simdisk_below(disk, 8);
	uint64_t marks[4];
	size_t at;

	if (file == nullptr || file->cached.len < RECORDS_AT)
		return;
	wire_copy(marks, file->cached.data + MARKS_AT, sizeof marks);
	at = (size_t) simdisk_below(disk, most(1, least(least(marks[1], marks[3]),
	    file->cached.len)));
	if (kind == 0)
		name->cached = name->stored = nullptr;
	else if (kind == 1 || (at >= MARKS_AT && at < RECORDS_AT))
		file->cached.len = at;
	else
		file->cached.data[at] ^= (uint8_t) (0x81 | simdisk_below(disk, 256));
	bytes_copy(&file->stored, &file->cached);
}

void
simdisk_flip(struct simdisk *disk, uint64_t end, uint8_t bits)
{
	struct simfile *file = name_find(disk, STORE_FILE)->cached;
	size_t at;

	if (file == nullptr || file->stored.len < RECORDS_AT)
		return;
	do
		at = (size_t) simdisk_below(disk, least(end, file->stored.len));
	while (at >= MARKS_AT && at < RECORDS_AT);
	file->cached.data[at] ^= bits;
	file->stored.data[at] ^= bits;
}
