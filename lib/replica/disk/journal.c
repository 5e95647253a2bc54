/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The file of records.  journal.h describes its format.
 */
#include <errno.h>
#include <stdlib.h>

#include "lib/replica/core/core.h"
#include "lib/replica/disk/journal.h"

#define AHEAD_BYTES_MAX		(256u << 10)
#define AHEAD_RECORDS_MIN	16u

struct journal_head {
	uint64_t sum, format, salt;
	char name[REPLICA_NAME_MAX + 8];
	struct mark { uint64_t sum, offset; } mark[2];
};
#define HEAD_SUMMED_BYTES	(offsetof(struct journal_head, mark) - sizeof(uint64_t))

uint8_t *
buffer_extend(struct buffer *buffer, size_t len)
{
	if (len > SIZE_MAX / 2 - buffer->len)
		return nullptr;
	if (len >= buffer->room - buffer->len) {
		const size_t room = buffer->len + buffer->len / 2 + len + 1;
		uint8_t *data = realloc(buffer->data, room);

		if (data == nullptr)
			return nullptr;
		buffer->data = data;
		buffer->room = room;
	}
	buffer->len += len;
	return buffer->data + buffer->len - len;
}

void
buffer_free(struct buffer *buffer)
{
	free(buffer->data);
	*buffer = (struct buffer) {};
}

static struct mark
mark_make(const struct journal *journal, uint64_t offset)
{
	const uint64_t word = htole64(offset);

	return (struct mark) { htole64(wire_sum(journal->salt, &word, sizeof word)), word };
}

static int
bytes_write(struct journal *journal, uint64_t offset, const void *data, size_t len)
{
	journal->size = most(journal->size, offset + len);
	return journal->files->write(journal->files->context, journal->file, offset, data, len);
}

static int
bytes_read(const struct journal *journal, uint64_t offset, void *data, size_t len)
{
	if (offset + len > journal->size)
		return -EBADMSG;
	return journal->files->read(journal->files->context, journal->file, offset, data, len);
}

static int
mark_write(struct journal *journal)
{
	const struct mark mark = mark_make(journal, journal->synced);
	const size_t offset = offsetof(struct journal_head, mark) + journal->turn * sizeof mark;

	journal->turn ^= 1;
	return bytes_write(journal, offset, &mark, sizeof mark);
}

int
journal_create(struct journal *journal, const char *name, uint64_t salt)
{
	struct journal_head head = { .format = htole64(JOURNAL_FORMAT), .salt = htole64(salt) };
	const int error = journal->files->remove(journal->files->context, journal->file);

	if (error != 0 && error != -ENOENT)
		return error;
	memcpy(head.name, name, strnlen(name, REPLICA_NAME_MAX));
	head.sum = htole64(wire_sum(0, (uint8_t *) &head + sizeof head.sum, HEAD_SUMMED_BYTES));
	journal->salt = journal->sum = salt;
	journal->end = sizeof head;
	journal->synced = journal->size = 0;
	return bytes_write(journal, 0, &head, sizeof head);
}

static bool
sum_holds(struct journal *journal, uint64_t seed, void *data, size_t len, uint64_t *sum)
{
	if (wire_sum(seed, data, len) == *sum)
		return true;
	if (!journal_mend(seed, data, len, sum))
		return false;
	journal->mended++;
	return true;
}

/* An earlier process may have ended before its sync, and nothing that is read may vanish later. */
int
journal_open(struct journal *journal, const char *name)
{
	const struct files *files = journal->files;
	char owner[REPLICA_NAME_MAX + 1];
	int error;

	if ((error = files->size(files->context, journal->file, &journal->size)) != 0
	    || (error = files->sync(files->context, journal->file)) != 0
	    || (error = files->sync(files->context, nullptr)) != 0
	    || (error = journal_rewind(journal, owner)) != 0)
		return error;
	if (strcmp(owner, name) != 0)
		return -EXDEV;
	return journal->synced != 0 ? 0 : -EBADMSG;
}

int
journal_rewind(struct journal *journal, char *name)
{
	struct journal_head head;
	const int error = bytes_read(journal, 0, &head, sizeof head);

	if (error != 0)
		return error;
	head.sum = le64toh(head.sum);
	if (!sum_holds(journal, 0, (uint8_t *) &head + sizeof head.sum, HEAD_SUMMED_BYTES,
	    &head.sum))
		return -EBADMSG;
	if (le64toh(head.format) != JOURNAL_FORMAT)
		return -EPROTO;
	*(char *) mempcpy(name, head.name, REPLICA_NAME_MAX) = '\0';
	journal->salt = journal->sum = le64toh(head.salt);
	journal->end = sizeof head;
	journal->synced = 0;
	for (unsigned int i = 0; i < 2; i++) {
		const uint64_t offset = le64toh(head.mark[i].offset);

		if (mark_make(journal, offset).sum == head.mark[i].sum
		    && offset > journal->synced) {
			journal->synced = offset;
			journal->turn = i ^ 1;
		}
	}
	return 0;
}

static int
body_read(const struct journal *journal, uint64_t len, struct buffer *body)
{
	if (len == 0 || len % sizeof len != 0 || len > journal->size - journal->end)
		return -EBADMSG;
	body->len = 0;
	if (len != (size_t) len || buffer_extend(body, (size_t) len) == nullptr)
		return -ENOMEM;
	return bytes_read(journal, journal->end + JOURNAL_FRAME_BYTES, body->data, body->len);
}

/* The checksum does not cover the size, so each bit of that is tried. */
static bool
size_mend(struct journal *journal, const uint64_t frame[2], struct buffer *body)
{
	for (uint64_t bit = 1; bit != 0; bit <<= 1)
		if (body_read(journal, frame[1] ^ bit, body) == 0
		    && wire_sum(journal->sum, body->data, body->len) == frame[0]) {
			journal->mended++;
			return true;
		}
	return false;
}

static int
record_read(struct journal *journal, struct buffer *body)
{
	uint64_t frame[2];
	int error = bytes_read(journal, journal->end, frame, sizeof frame);

	if (error != 0)
		return error;
	wire_copy(frame, frame, sizeof frame);
	error = body_read(journal, frame[1], body);
	if (error == 0 && !sum_holds(journal, journal->sum, body->data, body->len, &frame[0]))
		error = -EBADMSG;
	if (error != 0 && (error != -EBADMSG || !size_mend(journal, frame, body)))
		return error;
	journal->sum = frame[0];
	journal->end += sizeof frame + body->len;
	return 1;
}

int
journal_next(struct journal *journal, struct buffer *body)
{
	const int result = record_read(journal, body);

	if (result != -EBADMSG || journal->end < journal->synced)
		return result;
	journal->synced = journal->end;
	return 0;
}

/* A sync is faster if the file has not grown, so small records find zeros that were written ahead
 * of them. */
int
journal_append(struct journal *journal, const struct buffer *record)
{
	static uint8_t zeros[AHEAD_BYTES_MAX];
	const size_t len = record->len - JOURNAL_FRAME_BYTES;
	const uint64_t sum = wire_sum(journal->sum, record->data + JOURNAL_FRAME_BYTES, len);
	const size_t ahead = (size_t) least(journal->end / 4, sizeof zeros);
	int error;

	(void) wire_put(record->data, (uint64_t[]) { sum, len }, JOURNAL_FRAME_BYTES);
	error = bytes_write(journal, journal->end, record->data, record->len);
	journal->sum = sum;
	journal->end += record->len;
	if (error == 0 && journal->end == journal->size && record->len < ahead / AHEAD_RECORDS_MIN)
		error = bytes_write(journal, journal->end, zeros, ahead);
	return error;
}

int
journal_sync(struct journal *journal)
{
	const int error = mark_write(journal);

	journal->synced = journal->end;
	return error != 0 ? error : journal->files->sync(journal->files->context, journal->file);
}

/* The file is read only after its rename, so both marks cover all of it. */
int
journal_publish(struct journal *journal, const char *file)
{
	const struct files *files = journal->files;
	int error;

	journal->synced = journal->end;
	if ((error = mark_write(journal)) != 0 || (error = journal_sync(journal)) != 0
	    || (error = files->rename(files->context, journal->file, file)) != 0)
		return error;
	journal->file = file;
	return files->sync(files->context, nullptr);
}
