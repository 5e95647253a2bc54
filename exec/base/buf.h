/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads and writes numbers in little-endian order within a buffer's bounds.  After an error all
 * further calls fail as well, and reads return zeros.  So a decoder or encoder checks only once at
 * its end, with buf_reader_ok() or buf_writer_ok().
 */
#ifndef BASE_BUF_H
#define BASE_BUF_H
#include <stddef.h>
#include <stdint.h>
#include <string.h>

struct buf_reader {
	const uint8_t *at;
	size_t left;
	bool failed;
};

struct buf_writer {
	uint8_t *start, *at;
	size_t left;
	bool failed;
};

static inline struct buf_reader
buf_reader(const void *data, size_t len)
{
	return (struct buf_reader) { .at = data, .left = len };
}

/* Returns a pointer to the next `len` bytes, or NULL when there are fewer. */
static inline const uint8_t *
buf_get_bytes(struct buf_reader *in, size_t len)
{
	const uint8_t *at = in->at;

	if (in->failed || len > in->left) {
		in->failed = true;
		return nullptr;
	}
	in->at += len;
	in->left -= len;
	return at;
}

/* Converts between little-endian and the machine's order. */
static inline uint64_t
buf_le64(uint64_t value)
{
#if __BYTE_ORDER__ == __ORDER_BIG_ENDIAN__
	return __builtin_bswap64(value);
#else
	return value;
#endif
}

static inline uint64_t
buf_get_le(struct buf_reader *in, size_t len)
{
	const uint8_t *at = buf_get_bytes(in, len);
	uint64_t value = 0;

	if (!in->failed)
		memcpy(&value, at, len);
	return buf_le64(value);
}

static inline uint8_t buf_get_u8(struct buf_reader *in) { return (uint8_t) buf_get_le(in, 1); }
static inline uint16_t buf_get_u16(struct buf_reader *in) { return (uint16_t) buf_get_le(in, 2); }
static inline uint32_t buf_get_u32(struct buf_reader *in) { return (uint32_t) buf_get_le(in, 4); }
static inline uint64_t buf_get_u64(struct buf_reader *in) { return buf_get_le(in, 8); }

static inline bool buf_reader_ok(const struct buf_reader *in) { return !in->failed; }
/* Whether everything was read without an error. */
static inline bool buf_done(const struct buf_reader *in) { return !in->failed && in->left == 0; }

static inline struct buf_writer
buf_writer(void *data, size_t size)
{
	return (struct buf_writer) { .start = data, .at = data, .left = size };
}

/* Returns room for `len` bytes, which the caller fills, or NULL. */
static inline uint8_t *
buf_put_room(struct buf_writer *out, size_t len)
{
	uint8_t *at = out->at;

	if (out->failed || len > out->left) {
		out->failed = true;
		return nullptr;
	}
	out->at += len;
	out->left -= len;
	return at;
}

static inline void
buf_put_le(struct buf_writer *out, uint64_t value, size_t len)
{
	uint8_t *at = buf_put_room(out, len);

	value = buf_le64(value);
	if (!out->failed)
		memcpy(at, &value, len);
}

static inline void buf_put_u8(struct buf_writer *out, uint8_t v) { buf_put_le(out, v, 1); }
static inline void buf_put_u16(struct buf_writer *out, uint16_t v) { buf_put_le(out, v, 2); }
static inline void buf_put_u32(struct buf_writer *out, uint32_t v) { buf_put_le(out, v, 4); }
static inline void buf_put_u64(struct buf_writer *out, uint64_t v) { buf_put_le(out, v, 8); }

static inline void
buf_put_bytes(struct buf_writer *out, const void *data, size_t len)
{
	uint8_t *at = buf_put_room(out, len);

	if (at != nullptr && len > 0)
		memcpy(at, data, len);
}

static inline bool buf_writer_ok(const struct buf_writer *out) { return !out->failed; }

static inline size_t
buf_written(const struct buf_writer *out)
{
	return (size_t) (out->at - out->start);
}
#endif
