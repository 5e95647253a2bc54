/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the blocks of a witness, and both ends of the pipes between the daemon and its child.  The
 * sources are included.  Mocks replace the storage, the thread and the main loop, so no path is
 * opened and no program is started.
 */
#include <pthread.h>

#include <corosync/util/hash.h>
#include "exec/base/buf.h"
#include "test/fuzz/input.h"

#define pthread_detach(thread)	0
#include "exec/services/host_blocks.c"
#include "tools/witness/serve.c"

#define NODES_MAX	4u
#define SUMMED_BYTES	(WITNESS_DATA_BYTES - sizeof(uint64_t))

static uint8_t blocks[WITNESS_BLOCKS(NODES_MAX)][WITNESS_DATA_BYTES];

/* --- the blocks --- */

static void
sum_mend(uint8_t *block)
{
	struct buf_writer out = buf_writer(block + SUMMED_BYTES, sizeof(uint64_t));
	uint64_t hash = HASH_START;

	for (size_t i = 0; i < SUMMED_BYTES; i++)
		hash = hash_add(hash, block[i]);
	buf_put_u64(&out, hash);
}

/* Returns the highest values that it has written. */
static struct witness_entry
blocks_fill(struct input *in, const struct witness_head *head)
{
	struct witness_entry entry = {}, top = {};

	witness_head_encode(head, blocks[0]);
	for (uint32_t block = 1; block < WITNESS_BLOCKS(head->count); block++) {
		entry.record = input_number(in, 1);
		entry.bid = entry.record + block % 3;
		entry.heirs = block % (1u << head->count);
		witness_entry_encode(head->id, block, &entry, blocks[block]);
		top.bid = entry.bid > top.bid ? entry.bid : top.bid;
		top.record = entry.record > top.record ? entry.record : top.record;
	}
	return top;
}

/* One byte changes.  That must be noticed, unless the checksum was made for it. */
static void
blocks_fuzz(struct input *in)
{
	struct witness_head head = { 0, 1 + input_number(in, 1) % NODES_MAX, { 1, 2, 7, 9 } }, seen;
	const uint32_t how = input_number(in, 1), at = input_number(in, 2);
	const uint32_t by = input_number(in, 1);
	uint8_t *block = blocks[how & 1 ? 0 : input_number(in, 1) % WITNESS_BLOCKS(head.count)];
	struct witness_entry top, written;
	bool is_valid;

	head.id = witness_id_make((uint64_t) input_number(in, 4) << 32, head.node_id, head.count);
	written = blocks_fill(in, &head);
	block[at % (how & 2 ? 48 : WITNESS_DATA_BYTES)] ^= (uint8_t) (how & 4 ? by : 0);
	if (how & 8)
		sum_mend(block);
	is_valid = witness_head_decode(blocks[0], &seen);
	FUZZ_REQUIRE(!is_valid || (seen.count == head.count
	    && memcmp(seen.node_id, head.node_id, head.count * sizeof head.node_id[0]) == 0));
	is_valid = is_valid && witness_highest(&seen, (uint8_t *) blocks, 0, seen.count, &top);
	FUZZ_REQUIRE(!is_valid || (top.record <= top.bid && top.bid <= UINT64_MAX / 2
	    && top.writes <= UINT64_MAX / 2 && top.heirs >> head.count == 0));
	if ((how & 4) == 0 || by == 0)
		FUZZ_REQUIRE(is_valid && top.bid == written.bid && top.record == written.record);
	else
		FUZZ_REQUIRE(!is_valid || (how & 8) != 0);
}

/* --- the child --- */

static bool is_shielded, is_locked;

unsigned int mounts_request_begin(const char *path) { return path[0] == '/'; }
void mounts_request_end(unsigned int before, bool looked) { (void) before, (void) looked; }
void writer_shield(bool is_writing) { is_shielded = is_writing; }
void writer_unlock(void) { is_locked = false; }
bool storage_is_current(int fd, const char *path) { return fd >= 0 && path[2] == 'i'; }

int
writer_lock(const uint8_t block[WITNESS_DATA_BYTES])
{
	FUZZ_REQUIRE(!is_locked && block != nullptr);
	is_locked = true;
	return 0;
}

int
storage_open(const char *path, int flags)
{
	FUZZ_REQUIRE(path[0] == '/' && strlen(path) < WITNESS_PATH_BYTES && flags == O_RDWR);
	return path[1] == 'w' ? dup(STDERR_FILENO) : -ENOENT;
}

int
storage_read_data(int fd, uint32_t first, uint32_t count, const uint8_t **ret_data)
{
	FUZZ_REQUIRE(fd >= 0 && count > 0 && (uint64_t) first + count <= CS_BLOCKS_MAX);
	*ret_data = (uint8_t *) blocks;
	return count <= 4 ? 0 : -ENODATA;
}

int
storage_write_data(int fd, uint32_t block, const uint8_t data[WITNESS_DATA_BYTES])
{
	FUZZ_REQUIRE(fd >= 0 && block < CS_BLOCKS_MAX && data != nullptr && is_shielded
	    && is_locked);
	return 0;
}

/* The child gets a changed request. */
static void
child_answer(struct input *in, struct witness_request *request, int answer_fd)
{
	size_t len = sizeof *request;
	uint8_t *changed = input_changed(in, request, &len);
	int fds[2];

	if (len >= sizeof *request)
		changed[input_number(in, 1) % 20] ^= (uint8_t) input_number(in, 1);
	FUZZ_REQUIRE(pipe(fds) == 0 && write(fds[1], changed, len) == (ssize_t) len);
	(void) close(fds[1]);
	FUZZ_REQUIRE(serve(fds[0], answer_fd) == (len % sizeof *request == 0));
	(void) close(fds[0]);
	free(changed);
}

/* --- the daemon --- */

static struct child_ends *ends;		/* NULL: the child has ended */
static bool is_polled, is_open;
static size_t wanted_bytes;

int
thread_start(pthread_t *ret_thread, void *(*run)(void *), void *argument)
{
	(void) ret_thread, (void) run;
	ends = argument;
	return 0;
}

int32_t
qb_loop_poll_add(qb_loop_t *loop, enum qb_loop_priority priority, int32_t fd, int32_t events,
    void *data, qb_loop_poll_dispatch_fn dispatch)
{
	(void) loop, (void) priority, (void) fd, (void) events, (void) data, (void) dispatch;
	FUZZ_REQUIRE(!is_polled);
	is_polled = true;
	return 0;
}

static void
ends_close(void)
{
	if (ends != nullptr) {
		(void) close(ends->request_fd);
		(void) close(ends->answer_fd);
	}
	free(ends);
	ends = nullptr;
}

int32_t
qb_loop_poll_del(qb_loop_t *loop, int32_t fd)
{
	(void) loop, (void) fd;
	FUZZ_REQUIRE(is_polled);
	is_polled = false;
	ends_close();
	return 0;
}

void engines_report(struct engines *set) { (void) set; }
static void on_turned(void *host) { (void) host; }

static void
on_done(void *instance, int error, const void *data)
{
	FUZZ_REQUIRE(is_open && error <= 0 && error >= -ERRNO_MAX);
	FUZZ_REQUIRE((data != nullptr) == (error == 0 && wanted_bytes > 0));
	if (data != nullptr)
		memcpy(blocks, data, wanted_bytes);
	is_open = false;
	if (error == -ENOENT)
		(void) host_blocks(instance, nullptr);
}

static void
loop_run(struct cs_host *host)
{
	while (is_polled) {
		struct pollfd look = { .fd = host->child->answer_fd, .events = POLLIN };

		if (poll(&look, 1, 0) <= 0)
			return;
		(void) on_answer(look.fd, look.revents, host);
	}
}

/* Each request gets one result, also if the child says nonsense or ends. */
static void
request_fuzz(struct input *in, struct cs_host *host)
{
	const uint32_t how = input_number(in, 1);
	const struct cs_blocks request = { how & 1 ? nullptr : "/witness", how & 2 ? 510 : 0,
	    input_number(in, 1) % 5, how & 4 ? blocks : nullptr, on_done };
	struct witness_request sent;
	const int r = host_blocks(host, &request);

	FUZZ_REQUIRE(r == 0 || r == -EINVAL);
	if (r < 0)
		return;
	is_open = true;
	wanted_bytes = how & 4 ? 0 : request.count * CS_BLOCK_DATA_BYTES;
	FUZZ_REQUIRE(host_blocks(host, &request) == -EBUSY);
	FUZZ_REQUIRE(read(ends->request_fd, &sent, sizeof sent) == sizeof sent);
	FUZZ_REQUIRE(witness_request_is_valid(&sent) && strcmp(sent.path, "/witness") == 0);
	if (how & 8) {
		FUZZ_REQUIRE(in->left < how / 16 || write(ends->answer_fd, in->at, how / 16) >= 0);
		loop_run(host);
	}
	if (is_open)
		child_answer(in, &sent, ends->answer_fd);
	loop_run(host);
	if (is_open)
		ends_close();
	loop_run(host);
	FUZZ_REQUIRE(!is_open);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static struct engines set = { .config = { .turned = on_turned, .run_dir = "/run" } };
	struct cs_host host = { .set = &set, .instance = &host };
	struct input in = { data, len };

	blocks_fuzz(&in);
	in = (struct input) { data, len };
	for (int i = 0; i < 4; i++)
		request_fuzz(&in, &host);
	FUZZ_REQUIRE(host_blocks(&host, nullptr) == 0 && !is_polled);
	return 0;
}
