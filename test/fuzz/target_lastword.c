/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the page of the last words.  A daemon that dies may have damaged it.  The source of
 * the program is included, and its system calls are replaced, so nothing is sent.
 */
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "exec/lastword/last_words_shared.h"
#include "test/fuzz/input.h"

static uint8_t *memory;
static size_t memory_bytes;

static int
datagram_check(size_t len, socklen_t address_len)
{
	FUZZ_REQUIRE(len <= LAST_WORDS_BYTES_MAX && address_len <= sizeof(struct sockaddr_in6));
	return 0;
}

int lastword_main(int argc, char **argv);
#define main				lastword_main
#define fstat(fd, status)		((status)->st_size = (off_t) memory_bytes, 0)
#define mmap(...)			((void *) memory)
#define munmap(...)			0
#define socket(...)			3
#define setsockopt(fd, l, n, value, len)	(value)
#define bind(fd, address, len)		datagram_check(0, len)
#define sendto(fd, data, len, flags, to, to_len)	datagram_check(len, to_len)
#define close(fd)			0
#define nanosleep(time, left)		(time)
#include "exec/lastword/lastword.c"

#define CHANGES_MAX	16u

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	struct input in = { data, len };
	const uint32_t format = input_number(&in, 1) == UINT8_MAX ? 1 : LASTWORD_FORMAT;
	const struct last_words_head head = { format, sizeof(struct last_words_page), 0, 0,
		PTHREAD_MUTEX_INITIALIZER };
	const struct last_words_head *page;
	size_t at[CHANGES_MAX], count;

	memory_bytes = head.size;
	if (memory == nullptr)
		memory = calloc(1, memory_bytes);
	FUZZ_REQUIRE(memory != nullptr);
	memcpy(memory, &head, sizeof head);
	/* Places are counted from the end of a link or of the page, where the lengths are. */
	for (count = 0; count < CHANGES_MAX && in.left > 0; count++) {
		const size_t link_end = input_number(&in, 1) % 18 * sizeof(struct last_words_link);
		const size_t end = link_end < memory_bytes ? link_end + 512 : memory_bytes;
		const size_t back = 4 * (1 + input_number(&in, 2) % 1100);
		const uint32_t value = input_number(&in, 4);

		at[count] = (end + 8 * memory_bytes - back) % memory_bytes;
		memcpy(memory + at[count], &value, sizeof value);
	}
	page = page_map();
	FUZZ_REQUIRE(page == nullptr || page->format == LASTWORD_FORMAT);
	if (page != nullptr)
		message_send(message_find(page));
	while (count > 0)
		memset(memory + at[--count], 0, sizeof(uint32_t));
	return 0;
}
