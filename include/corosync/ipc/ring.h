/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A ring of bytes in shared memory that carries records from one producer to one consumer.  Widths
 * are fixed, so a 32-bit client works with a 64-bit daemon.  The byte order is the machine's.
 *
 *	record: function u32, len u32, payload, filled up to a multiple of 8
 *
 * `head` counts all bytes ever appended and `tail` all bytes ever taken, both modulo 2^32.  Each is
 * written by one side only, and that side keeps its own copy in private memory.  Each side checks
 * what it reads from the shared memory.  So whatever the other side writes there, a function here
 * returns, stays within the ring, and returns -EBADMSG when the content is impossible.
 *
 * Invariants:
 *   R1  head - tail <= size, and both are multiples of 8.
 *   R2  The byte at index i is at offset (i - base) % size.  The producer changes `base` only when
 *       the ring is empty, so that light traffic uses the first pages only.
 *   R3  The head moves after the whole record is written, so the consumer never sees a part.
 *   R4  No wake-up is lost.  A side that wants to sleep sets its `wish` and then looks at the ring
 *       again.  The other side changes the ring and then looks at the wish.  Both use sequential
 *       consistency.
 */
#ifndef COROSYNC_IPC_RING_H
#define COROSYNC_IPC_RING_H
#include <errno.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/uio.h>

#include <corosync/util/cache.h>

#define IPC_RING_HEAD_BYTES	8u	/* of a record */
#define IPC_RING_COPY_BYTES	2048u	/* at a time */
#define IPC_RING_REBASE_BYTES	65536u	/* an empty ring goes back to its start beyond this */

struct ipc_ring_shared {	/* each side's words on a cache line of their own */
	uint32_t head;
	uint32_t base;
	uint32_t producer_wish;	/* the producer waits for room */
	uint32_t fill_producer[13];
	uint32_t tail;
	uint32_t consumer_wish;	/* the consumer sleeps */
	uint32_t fill_consumer[14];
};
static_assert(sizeof(struct ipc_ring_shared) == 128, "same layout for 32 and 64 bits");

struct ipc_ring {
	struct ipc_ring_shared *shared;
	uint8_t *data;
	uint32_t size;		/* a power of two */
	uint32_t at;		/* the producer's head, or the consumer's tail */
	uint32_t base;		/* the producer's own */
};

struct ipc_ring_record {
	uint32_t function;
	uint32_t len;		/* of the payload; checked against what the ring holds */
	uint32_t place;		/* of the payload: offset in the ring */
};

static inline uint32_t
ipc_ring_round(uint32_t len)
{
	return (len + 7u) & ~7u;
}

/* The largest payload: half of the ring, so it always fits into a ring that is half full. */
static inline uint32_t
ipc_ring_record_max(const struct ipc_ring *ring)
{
	return ring->size / 2u - IPC_RING_HEAD_BYTES;
}

/* Bytes in the ring, as the producer sees it.  More than its size when the tail is impossible. */
static inline uint32_t
ipc_ring_used(const struct ipc_ring *ring)
{
	return ring->at - __atomic_load_n(&ring->shared->tail, __ATOMIC_SEQ_CST);
}

static inline uint32_t
ipc_ring_place(const struct ipc_ring *ring, uint32_t index, uint32_t base)
{
	return (index - base) & (ring->size - 1u);
}

/* For more bytes glibc uses `rep movsb`, with which some processors of AMD take ten times as long
 * when the two addresses have nearly the same offset in their pages. */
static inline void
ipc_ring_copy(uint8_t *to, const uint8_t *from, size_t len)
{
	while (len > 0) {
		const size_t piece = len <= IPC_RING_COPY_BYTES ? len : IPC_RING_COPY_BYTES;

		memmove(to, from, piece);	/* gcc would use it for memcpy(), too */
		to += piece;
		from += piece;
		len -= piece;
	}
}

static inline void
ipc_ring_write(const struct ipc_ring *ring, uint32_t place, const void *from, size_t len)
{
	size_t first = ring->size - place;

	ipc_ring_copy(ring->data + place, from, len < first ? len : first);
	if (len > first)
		ipc_ring_copy(ring->data, (const uint8_t *) from + first, len - first);
}

/* Copy `len` bytes from `offset` within the record's payload. */
static inline void
ipc_ring_read(const struct ipc_ring *ring, const struct ipc_ring_record *record, uint32_t offset,
    void *to, size_t len)
{
	uint32_t place = (record->place + offset) & (ring->size - 1u);
	size_t first = ring->size - place;

	if (len == 0)
		return;
	if (first > len)
		first = len;
	memcpy(to, ring->data + place, first);
	if (len > first)
		memcpy((uint8_t *) to + first, ring->data, len - first);
}

/* struct iovec serves reading and writing; this one is only read. */
static inline struct iovec
ipc_iov(const void *data, size_t len)
{
	return (struct iovec) { .iov_base = (void *) (uintptr_t) data, .iov_len = len };
}

/* Bytes of all parts, or SIZE_MAX when that overflows. */
static inline size_t
ipc_iov_len(const struct iovec *iov, size_t count)
{
	size_t len = 0;

	for (size_t i = 0; i < count; i++)
		if (__builtin_add_overflow(len, iov[i].iov_len, &len))
			return SIZE_MAX;
	return len;
}

/* The ring is empty, and the producer goes on at its start. */
static inline void
ipc_ring_rebase(struct ipc_ring *ring)
{
	ring->base = ring->at;
	__atomic_store_n(&ring->shared->base, ring->base, __ATOMIC_RELAXED);
}

/* Append one record and leave at least `reserve` bytes free behind it.  The consumer sees it after
 * ipc_ring_publish().  0; -EAGAIN: there is no room now; -EMSGSIZE: the record is too large for
 * this ring; -EBADMSG: the tail is impossible. */
static inline int
ipc_ring_append(struct ipc_ring *ring, uint32_t function, const struct iovec *iov, size_t count,
    uint32_t reserve)
{
	size_t len = ipc_iov_len(iov, count);
	uint32_t used = ipc_ring_used(ring), need, place, head[2];

	if (len > ipc_ring_record_max(ring))
		return -EMSGSIZE;
	if (used > ring->size || used % 8u != 0)
		return -EBADMSG;
	need = IPC_RING_HEAD_BYTES + ipc_ring_round((uint32_t) len);
	if (ring->size - used < need || ring->size - used - need < reserve)
		return -EAGAIN;
	if (used == 0 && ipc_ring_place(ring, ring->at, ring->base) >= IPC_RING_REBASE_BYTES)
		ipc_ring_rebase(ring);
	place = ipc_ring_place(ring, ring->at, ring->base);
	head[0] = function;
	head[1] = (uint32_t) len;
	memcpy(ring->data + place, head, sizeof head);	/* it never wraps, by R1 */
	place = (place + IPC_RING_HEAD_BYTES) & (ring->size - 1u);
	for (size_t i = 0; i < count; i++) {
		ipc_ring_write(ring, place, iov[i].iov_base, iov[i].iov_len);
		place = (place + (uint32_t) iov[i].iov_len) & (ring->size - 1u);
	}
	ring->at += need;
	return 0;
}

static inline void
ipc_ring_publish(const struct ipc_ring *ring)
{
	__atomic_store_n(&ring->shared->head, ring->at, __ATOMIC_SEQ_CST);
}

/* Both steps at once. */
static inline int
ipc_ring_put(struct ipc_ring *ring, uint32_t function, const struct iovec *iov, size_t count,
    uint32_t reserve)
{
	const int r = ipc_ring_append(ring, function, iov, count, reserve);

	if (r == 0)
		ipc_ring_publish(ring);
	return r;
}

static inline bool
ipc_ring_empty(const struct ipc_ring *ring)
{
	return __atomic_load_n(&ring->shared->head, __ATOMIC_SEQ_CST) == ring->at;
}

/* Look at the next record.  0; -EAGAIN: there is none; -EBADMSG: its content is impossible. */
static inline int
ipc_ring_peek(const struct ipc_ring *ring, struct ipc_ring_record *ret_record)
{
	uint32_t head = __atomic_load_n(&ring->shared->head, __ATOMIC_SEQ_CST);
	uint32_t used = head - ring->at, base, words[2];
	struct ipc_ring_record record;

	if (used == 0)
		return -EAGAIN;
	base = __atomic_load_n(&ring->shared->base, __ATOMIC_RELAXED);
	if (used > ring->size || used % 8u != 0 || base % 8u != 0)
		return -EBADMSG;
	record.place = ipc_ring_place(ring, ring->at, base);
	/* Read each word once, because the producer may change it meanwhile. */
	for (size_t i = 0; i < 2; i++)
		words[i] = __atomic_load_n((const uint32_t *) (const void *)
		    (ring->data + record.place + 4 * i), __ATOMIC_RELAXED);
	record.function = words[0];
	record.len = words[1];
	record.place = (record.place + IPC_RING_HEAD_BYTES) & (ring->size - 1u);
	if (record.len > ipc_ring_record_max(ring)
	    || IPC_RING_HEAD_BYTES + ipc_ring_round(record.len) > used)
		return -EBADMSG;
	if (used > 2 * (record.len + CACHE_AHEAD_BYTES))
		cache_prefetch(ring->data, record.place + CACHE_AHEAD_BYTES, record.len);
	*ret_record = record;
	return 0;
}

/* Go to the next record.  The producer may not overwrite this one yet. */
static inline void
ipc_ring_advance(struct ipc_ring *ring, const struct ipc_ring_record *record)
{
	ring->at += IPC_RING_HEAD_BYTES + ipc_ring_round(record->len);
}

/* Let the producer overwrite all records before the present one. */
static inline void
ipc_ring_release(const struct ipc_ring *ring)
{
	__atomic_store_n(&ring->shared->tail, ring->at, __ATOMIC_SEQ_CST);
}

/* Change a wish from one value to another.  True: this call changed it, so the caller must do what
 * the change demands, such as ringing. */
static inline bool
ipc_wish_change(uint32_t *wish, uint32_t from, uint32_t to)
{
	return __atomic_load_n(wish, __ATOMIC_SEQ_CST) == from
	    && __atomic_compare_exchange_n(wish, &from, to, false, __ATOMIC_SEQ_CST,
	    __ATOMIC_SEQ_CST);
}
#endif
