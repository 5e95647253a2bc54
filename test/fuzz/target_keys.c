/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes what clients send to an engine that works on the keys of its node, which is cmap or sam.
 * The store is the real one.  Each call gets one reply, and an engine that has ended leaves behind
 * neither trackers nor keys of processes.
 */
#include <corosync/ipc/cmap_wire.h>
#include <corosync/ipc/sam_wire.h>

#include "exec/store/store.h"
#include "test/fuzz/input.h"
#include "test/support/mock_host.h"

#define CLIENTS			2u
#define STEPS_MAX		16u
#define CLIENT_BYTES_MAX	2048u	/* of the store, so that clients can fill it */

static const struct cs_engine *const engine = &cs_engine_descriptor;
static struct cs_conn conns[CLIENTS];	/* with pid 0, the process is in another container */

static const char *const keys[] = { "a.b", "a.b.c", "a.", "", "stats.x", "stats.", "z.z", "big" };

/* Makes a correct call of libcmap with small numbers, and lets the input change it. */
static void
call(struct cs_host *host, struct cs_conn *conn, struct input *in)
{
	const uint32_t what = input_number(in, 1), numbers = input_number(in, 2);
	const char *key = keys[what / 16 % 8];
	const uint64_t rest = numbers >> 12;
	const struct cmap_wire_ask ask = { what / 128, (uint32_t) strlen(key),
		(numbers & 16) != 0 ? UINT32_MAX - numbers % 16 : numbers % 16, numbers >> 5 & 7 };
	uint8_t bytes[sizeof ask + 16] = {}, *data;
	size_t len = sizeof ask + ask.key_len + (numbers >> 8 & 15) % (sizeof rest + 1);

	memcpy(mempcpy(mempcpy(bytes, &ask, sizeof ask), key, ask.key_len), &rest, sizeof rest);
	data = input_changed(in, bytes, &len);
	mock_request(host, conn, what % 16, data, len);
	FUZZ_REQUIRE(conn->unanswered_count == 0);
	free(data);
}

/* The same for a record of libsam.  Returns false if the daemon would disconnect the client. */
static bool
record(struct cs_host *host, struct cs_conn *conn, struct input *in)
{
	const uint32_t what = input_number(in, 1), function = what % 4;
	const struct sam_wire_process process = { .interval_ms = what / 4 % 2, .supervisor = 3,
		.state = what / 4 % 4, .policy = what / 16, .name = "name" };
	size_t len = function == SAM_RECORD_END ? sizeof(struct sam_wire_end) : sizeof process;
	uint8_t *data = input_changed(in, &process, &len);
	const int r = engine->conn_data(host->engine, conn,
	    &(struct cs_request) { function, data, len });

	free(data);
	return r == 0;
}

/* The daemon sets a key: to a number, or to a value that takes several replies. */
static void
key_set(struct cs_host *host, uint32_t what)
{
	static const uint8_t large[2 * CMAP_WIRE_PIECE_MAX + 1];
	const struct cs_value value = { CS_VALUE_BINARY, large, sizeof large };

	(void) (what >= 24 ? kv_set(host->store, KV_DAEMON, keys[what % 8], &value)
	    : kv_set_u32(host->store, keys[what % 8], what));
}

static void
step(struct cs_host *host, struct input *in)
{
	const uint32_t what = input_number(in, 1);
	struct cs_conn *conn = &conns[what / 8 % CLIENTS];
	void *instance = host->engine;
	bool stays = what % 8 != 7;

	if (what % 8 == 6 && engine->quorum != nullptr) {
		host->quorum.quorate = what >= 128;
		engine->quorum(instance, &host->quorum);
	} else if (what % 8 == 6) {
		key_set(host, what / 8);
		engine->expire(instance);
	} else if (stays && what % 8 != 5 && engine->conn_data != nullptr) {
		stays = record(host, conn, in);
	} else if (stays) {
		call(host, conn, in);
	}
	if (!stays) {
		engine->conn_close(instance, conn);
		conn->pid = (pid_t) (what / 16);
		FUZZ_REQUIRE(engine->conn_open(instance, conn) == 0);
	}
	(void) kv_report(host->store);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	struct input in = { data, len };
	struct cs_host host;

	mock_host_init(&host);
	mock_store_attach(&host, kv_new(CLIENT_BYTES_MAX));
	FUZZ_REQUIRE(host.store != nullptr);
	host.active = host.forbids_newlines = true;
	host.event_part_bytes_max = CMAP_WIRE_VALUE_MAX;
	mock_engine_start(&host);
	memset(conns, 0, sizeof conns);
	conns[0].pid = 1;
	for (size_t i = 0; i < CLIENTS; i++)
		FUZZ_REQUIRE(engine->conn_open(host.engine, &conns[i]) == 0);
	for (size_t i = 0; i < STEPS_MAX && in.left > 0; i++)
		step(&host, &in);
	for (size_t i = 0; i < CLIENTS; i++)
		engine->conn_close(host.engine, &conns[i]);
	engine->exit(host.engine);
	FUZZ_REQUIRE(kv_stats(host.store)->trackers == 0);
	FUZZ_REQUIRE(engine->conn_data == nullptr || kv_stats(host.store)->keys == 0);
	(void) kv_free(host.store);
	return 0;
}
