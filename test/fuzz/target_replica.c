/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the messages of replicas.  Two cores exchange messages, and the second one can start again
 * and catch up.  The input changes the words of messages on their way.  Such lies may end the
 * agreement, but no core may crash, hang or leak.
 */
#include "lib/replica/core/core.h"
#include "test/fuzz/input.h"

#define CORES		2u
#define STEPS_MAX	96u
#define STATE_BYTES	40u

static struct core cores[CORES];
static uint64_t now_ns;

static void *
state_alloc(size_t bytes)
{
	return bytes < 4096 ? calloc(1, bytes + 1) : nullptr;
}

static void
state_free(void *data, size_t)
{
	free(data);
}

static void *
state_resize(void *data, size_t, size_t new_bytes)
{
	return new_bytes < 4096 ? realloc(data, new_bytes + 1) : nullptr;
}

static void
core_start(uint32_t at, uint64_t id)
{
	const struct core_settings settings = { .id = id, .lease_ns = 1000 * MS_NS,
		.piece_bytes = 32, .keep_bytes = 64, .log_bytes_max = 65536, .digests = true,
		.snapshot_alloc = state_alloc, .snapshot_free = state_free,
		.snapshot_resize = state_resize };

	core_init(&cores[at], &settings);
	core_connected(&cores[at], at + 1, 1, false);
	core_cluster(&cores[at], true);
}

static void
jobs_run(struct core *core)
{
	struct job job;

	for (size_t count = 0; core_job(core, &job, now_ns); count++) {
		FUZZ_REQUIRE(count < 10000);
		if (job.kind == JOB_SNAPSHOT)
			core_snapshot_made(core, state_alloc(STATE_BYTES), STATE_BYTES, now_ns);
		if (job.kind == JOB_DIGEST)
			core_digest_made(core, "digest", 6);
		core_job_end(core, &job, job.kind == JOB_APPLY && job.position % 3 == 0);
	}
	(void) core_tick(core, now_ns);
}

/* Delivers the next message of a core.  `what` says how it is changed. */
static void
message_pass(uint32_t from, struct input *in, uint32_t what)
{
	static uint8_t buffer[WIRE_BYTES_MAX];
	size_t len = core_output(&cores[from], buffer, now_ns);
	uint8_t *message;

	if (len == 0)
		return;
	for (uint32_t i = 0; i < what % 4; i++) {
		uint8_t *word = buffer + input_number(in, 1) % (len / 8) * 8;
		const uint64_t value = (uint64_t) (int8_t) input_number(in, 1);

		(void) wire_put(word, &value, sizeof value);
	}
	message = input_changed((what & 4) != 0 ? in : &(struct input) { nullptr, 0 }, buffer,
	    &len);
	for (uint32_t i = 0; i < CORES; i++) {
		core_deliver(&cores[i], from + 1, 1, message, len, now_ns);
		jobs_run(&cores[i]);
	}
	free(message);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	struct input in = { data, len };
	uint64_t id = 0;

	now_ns = 1000 * MS_NS;
	for (uint32_t i = 0; i < CORES; i++) {
		core_start(i, ++id);
		core_members(&cores[i], CORES, now_ns);
	}
	for (size_t i = 0; i < STEPS_MAX && in.left > 0; i++) {
		const uint32_t what = input_number(&in, 1), at = what % CORES;

		if (what < 192) {
			message_pass(at, &in, what < 128 ? 0 : what / CORES);
		} else if (what < 224) {
			(void) core_submit(&cores[at], "a command",
			    (what & 2) != 0 ? WIRE_BARRIER : 9, now_ns + 500 * MS_NS, nullptr);
		} else if (what < 240) {
			now_ns += MS_NS << what % 16;
			jobs_run(&cores[0]);
			jobs_run(&cores[1]);
		} else if (what < 242) {
			core_close(&cores[at], now_ns + SEC_NS, now_ns);
		} else if (what < 244) {
			core_resign(&cores[at]);
		} else if (what < 246) {
			(void) core_skip(&cores[at], cores[at].applied);
		} else if (what < 248) {
			(void) core_replace(&cores[at], state_alloc(STATE_BYTES), STATE_BYTES);
		} else if (what < 252) {
			core_restart(&cores[at]);
		} else {
			core_free(&cores[1]);
			core_start(1, ++id);
			core_members(&cores[0], CORES, now_ns);
			core_members(&cores[1], CORES, now_ns);
		}
	}
	for (uint32_t i = 0; i < CORES; i++)
		core_free(&cores[i]);
	return 0;
}
