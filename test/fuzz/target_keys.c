/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes what clients send to an engine that works on the keys of its node, which is cmap or sam.
 * The store is the real one.  Each call gets one reply, and an engine that has ended leaves behind
 * neither trackers nor keys of processes.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>

#include <corosync/engine/engine.h>
#include <corosync/ipc/cmap_wire.h>
#include <corosync/ipc/sam_wire.h>

#include "exec/store/store.h"
#include "test/fuzz/input.h"

#define CLIENTS			2u
#define STEPS_MAX		16u
#define CLIENT_BYTES_MAX	2048u	/* of the store, so that clients can fill it */

static const struct cs_engine *const engine = &cs_engine_descriptor;

struct cs_conn {
	void *private;
	pid_t pid;		/* 0: the process is in another container */
	bool waits;
};

struct cs_host {
	struct cs_host_head head;
	struct kv *store;
	struct kv_owner owner;
	struct cs_quorum quorum;
	struct cs_conn conn[CLIENTS];
};

/* --- what the engines ask of their host ------------------------------------------------------ */

#pragma GCC diagnostic ignored "-Wunused-parameter"

static uint64_t now(const struct cs_host *host) { return 1; }
static void timer(struct cs_host *host, uint64_t at_ns) { }
static bool is_active(const struct cs_host *host) { return true; }
static const struct cs_quorum *quorum(const struct cs_host *host) { return &host->quorum; }
static void *client_get(const struct cs_conn *conn) { return conn->private; }
static void client_set(struct cs_conn *conn, void *value) { conn->private = value; }
static pid_t client_pid(const struct cs_conn *conn) { return conn->pid; }
static int untrack(struct cs_host *h, uint64_t id) { return kv_untrack(h->store, &h->owner, id); }
static int protect(struct cs_host *h, const char *prefix) { return kv_protect(h->store, prefix); }

static int
get(struct cs_host *host, const char *key, struct cs_value *ret_value)
{
	return kv_get(host->store, key, ret_value);
}

static int
set(struct cs_host *host, const struct cs_conn *conn, const char *key, const struct cs_value *value)
{
	return kv_set(host->store, conn == NULL ? KV_DAEMON : KV_CLIENT, key, value);
}

static int
unset(struct cs_host *host, const struct cs_conn *conn, const char *key)
{
	return kv_remove(host->store, conn == NULL ? KV_DAEMON : KV_CLIENT, key);
}

static int
next(struct cs_host *host, const char *prefix, const char *after, const char **ret_key,
    struct cs_value *ret_value)
{
	return kv_next(host->store, prefix, after, ret_key, ret_value);
}

static int
track(struct cs_host *host, const char *key, uint32_t events, uint64_t *ret_id)
{
	return kv_track(host->store, &host->owner, key, events, ret_id);
}

static const struct cs_store_ops *
store(struct cs_host *host)
{
	static const struct cs_store_ops keys = { .size = sizeof keys, .get = get, .set = set,
		.remove = unset, .next = next, .track = track, .untrack = untrack,
		.protect = protect };

	return &keys;
}

static void
reply(struct cs_host *host, struct cs_conn *conn, const void *data, size_t len)
{
	FUZZ_REQUIRE(conn->waits);
	conn->waits = false;
	input_touch(data, len);
}

static int
event(struct cs_host *host, struct cs_conn *conn, uint32_t function, const struct iovec *iov,
    size_t count)
{
	FUZZ_REQUIRE(conn->private != NULL);
	for (size_t i = 0; i < count; i++) {
		if (iov[i].iov_len > CMAP_WIRE_VALUE_MAX)
			return -EMSGSIZE;
		input_touch(iov[i].iov_base, iov[i].iov_len);
	}
	return 0;
}

/* Text of clients must not begin a new line in the log. */
static void
log_line(const struct cs_host *host, int priority, const char *format, ...)
{
	char line[1024];
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(line, sizeof line, format, arguments);
	va_end(arguments);
	FUZZ_REQUIRE(strchr(line, '\n') == NULL);
}

static const struct cs_host_ops ops = {
	.now_ns = now, .timer = timer, .is_active = is_active, .quorum = quorum, .store = store,
	.conn_private = client_get, .conn_private_set = client_set, .conn_pid = client_pid,
	.reply = reply, .event = event, .log = log_line,
};

/* --- what happens to the engines ------------------------------------------------------------- */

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
	uint8_t bytes[sizeof ask + 16] = { 0 }, *data;
	size_t len = sizeof ask + ask.key_len + (numbers >> 8 & 15) % (sizeof rest + 1);

	memcpy(mempcpy(mempcpy(bytes, &ask, sizeof ask), key, ask.key_len), &rest, sizeof rest);
	data = input_changed(in, bytes, &len);
	conn->waits = true;
	engine->request(host->owner.instance, conn, &(struct cs_request) { what % 16, data, len });
	FUZZ_REQUIRE(!conn->waits);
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
	const int r = engine->conn_data(host->owner.instance, conn,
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

	(void) (what >= 24 ? set(host, NULL, keys[what % 8], &value)
	    : kv_set_u32(host->store, keys[what % 8], what));
}

static void
step(struct cs_host *host, struct input *in)
{
	const uint32_t what = input_number(in, 1);
	struct cs_conn *conn = &host->conn[what / 8 % CLIENTS];
	void *instance = host->owner.instance;
	bool stays = what % 8 != 7;

	if (what % 8 == 6 && engine->quorum != NULL) {
		host->quorum.quorate = what >= 128;
		engine->quorum(instance, &host->quorum);
	} else if (what % 8 == 6) {
		key_set(host, what / 8);
		engine->expire(instance);
	} else if (stays && what % 8 != 5 && engine->conn_data != NULL) {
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
	struct cs_host host = { .head.ops = &ops, .store = kv_new(CLIENT_BYTES_MAX),
		.owner.changed = engine->changed, .conn[0].pid = 1 };

	FUZZ_REQUIRE(host.store != NULL && engine->init(&host, &host.owner.instance) == 0);
	for (size_t i = 0; i < CLIENTS; i++)
		FUZZ_REQUIRE(engine->conn_open(host.owner.instance, &host.conn[i]) == 0);
	for (size_t i = 0; i < STEPS_MAX && in.left > 0; i++)
		step(&host, &in);
	for (size_t i = 0; i < CLIENTS; i++)
		engine->conn_close(host.owner.instance, &host.conn[i]);
	engine->exit(host.owner.instance);
	FUZZ_REQUIRE(kv_stats(host.store)->trackers == 0);
	FUZZ_REQUIRE(engine->conn_data == NULL || kv_stats(host.store)->keys == 0);
	(void) kv_free(host.store);
	return 0;
}
