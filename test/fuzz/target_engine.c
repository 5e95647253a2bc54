/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the messages of an engine, which is cfg or votequorum, and its stored file.  This is the
 * host of node 1.  Nodes 2 and 3 send the same messages as node 1 with changes, or any others.
 * The input also chooses the file that a reload reads, the versions of the other nodes, the calls
 * of two clients, and changes of keys.
 */
#include <errno.h>

#include <corosync/ipc/cfg_wire.h>
#include <corosync/ipc/votequorum_wire.h>
#include <corosync/util/text.h>

#include "exec/engines/votequorum/votequorum_message.h"
#include "test/fuzz/input.h"
#include "test/support/mock_host.h"

#define NODES		3u
#define SENT_MAX	32u	/* in one execution */
#define STEPS_MAX	8u
#define CLIENTS		2u
/* The first byte of an input has these flags, and above them the ages of nodes 2 and 3. */
#define WITH_CLIENTS	1u	/* there are calls, changes of keys, and twice as many steps */
#define WITH_DEVICE	2u
#define WITHOUT_LIST	4u
#define LIST(address, version) \
	"nodelist.node:1.ring0_addr 192.0.2.1\nnodelist.node:2.ring0_addr " address "\n" \
	"nodelist.node:3.name c\ntotem.config_version " version "\n"

static const struct cs_engine *const engine = &cs_engine_descriptor;

struct world {
	struct cs_conn conn[CLIENTS];
	struct input in;
	uint32_t mode, settings;
	uint64_t newer_version;		/* If it is odd, the node is also refused. */
	struct cs_member member[NODES];
	struct cs_configuration ring;
	struct { char *data; size_t len; } sent[SENT_MAX];
	size_t sent_count, delivered_count;
};

static struct world world;
static struct cs_host mock;

/* --- what the engines ask of their host ------------------------------------------------------ */

#pragma GCC diagnostic ignored "-Wunused-parameter"

static const char *config_common(const struct cs_host *host) { return LIST("10.0.0.2", "1"); }

/* Version 0 means that the node does not have the engine. */
static uint16_t
peer_version(const struct cs_host *host, uint32_t id)
{
	const uint32_t age = id == 2 ? world.mode >> 3 & 3 : id == 3 ? world.mode >> 5 : 0;

	return (uint16_t) (engine->version - age % (engine->version + 1u));
}

static int
multicast(struct cs_host *host, enum cs_guarantee guarantee, const struct iovec *iov, size_t count)
{
	size_t len = 0;
	char *at;

	if (world.sent_count == SENT_MAX)
		return -EAGAIN;
	for (size_t i = 0; i < count; i++)
		len += iov[i].iov_len;
	FUZZ_REQUIRE(len > 0 && (at = malloc(len)) != nullptr);
	world.sent[world.sent_count].data = at;
	world.sent[world.sent_count++].len = len;
	for (size_t i = 0; i < count; i++)
		at = mempcpy(at, iov[i].iov_base, iov[i].iov_len);
	return 0;
}

static ssize_t
kept_before(struct cs_host *host, const char *name, void *data, size_t size)
{
	/* Format 2, with the voters 1 and 2 and no next voters. */
	static const uint8_t file[148] = { 'V', 'O', 'T', 'E', 'R', 'S', '0', '2', [32] = 1,
		[56] = 2, [64] = 2, [66] = 1, [70] = 1, [74] = 2, [78] = 1 };
	size_t len = sizeof file;
	uint8_t *changed;

	if (strcmp(name, "votequorum") != 0)
		return -ENOENT;
	changed = input_changed(&world.in, file, &len);
	FUZZ_REQUIRE(len <= size);
	memcpy(data, changed, len);
	free(changed);
	return (ssize_t) len;
}

static bool
is_listed(const char *key)
{
	return (world.mode & WITHOUT_LIST) == 0 && strncmp(key, "nodelist.node.", 14) == 0
	    && key[14] < '3';
}

static int
key_get(struct cs_host *host, const char *key, struct cs_value *ret_value)
{
	static const char *const options[] = { "quorum.wait_for_all", "quorum.last_man_standing",
		"quorum.auto_tie_breaker", "quorum.allow_downscale" };
	static const uint32_t numbers[] = { 1, 2, 3 };
	static const char provider[] = "corosync_votequorum";

	*ret_value = (struct cs_value) { CS_VALUE_UINT64, &world.newer_version, sizeof(uint64_t) };
	if (strcmp(key, CS_KEY_OUTDATED) == 0)
		return world.newer_version != 0 ? 0 : -ENOENT;
	if (strcmp(key, CS_KEY_REFUSED) == 0)
		return world.newer_version % 2 != 0 ? 0 : -ENOENT;
	*ret_value = (struct cs_value) { CS_VALUE_UINT32, numbers, sizeof numbers[0] };
	if (is_listed(key) && strcmp(key + 15, ".nodeid") == 0) {
		ret_value->data = &numbers[key[14] - '0'];
		return 0;
	}
	for (size_t i = 0; i < 4; i++)
		if ((world.settings >> i & 1) != 0 && strcmp(key, options[i]) == 0)
			return 0;
	if ((world.mode & WITH_DEVICE) != 0 && strcmp(key, "quorum.device.votes") == 0)
		return 0;
	ret_value->data = &numbers[2];
	if ((world.mode & WITHOUT_LIST) != 0 && strcmp(key, "quorum.expected_votes") == 0)
		return 0;
	*ret_value = (struct cs_value) { CS_VALUE_STRING, provider, sizeof provider };
	return strcmp(key, "quorum.provider") == 0
	    || ((world.mode & WITH_DEVICE) != 0 && strcmp(key, "quorum.device.model") == 0)
	    ? 0 : -ENOENT;
}

static int
key_next(struct cs_host *host, const char *prefix, const char *after, const char **ret_key,
    struct cs_value *ret_value)
{
	return is_listed(prefix) ? 0 : -ENOENT;
}

static void
host_start(void)
{
	mock_host_init(&mock);
	mock.now_ns = 1000000000;
	mock.forbids_newlines = true;
	mock.ops.config_common = config_common;
	mock.ops.peer_version = peer_version;
	mock.ops.multicast = multicast;
	mock.ops.kept_before = kept_before;
	mock.store_ops.get = key_get;
	mock.store_ops.next = key_next;
	mock_engine_start(&mock);
}

/* --- what happens to the engines ------------------------------------------------------------- */

static void
changed_deliver(uint32_t from, const void *message, size_t len)
{
	uint8_t *changed = input_changed(&world.in, message, &len);

	engine->deliver(mock.engine, from, 1, changed, len);
	free(changed);
}

/* The own messages arrive as they were sent. */
static void
sent_deliver(void)
{
	for (const size_t end = world.sent_count; world.delivered_count < end;) {
		const size_t at = world.delivered_count++;

		engine->deliver(mock.engine, 1, 1, world.sent[at].data, world.sent[at].len);
		for (uint32_t id = 2; id <= world.ring.member_count; id++)
			changed_deliver(id, world.sent[at].data, world.sent[at].len);
	}
}

static bool
is_cfg(void)
{
	return engine->config_was_read != nullptr;
}

/* Makes a call of the right length, with small numbers or for a quorum device, and changes it. */
static void
call(struct cs_conn *conn, uint32_t function)
{
	const uint32_t what = input_number(&world.in, 1);
	const uint32_t numbers[4] = { what % 8, what / 8 % 8, what % 8 };
	const struct { struct vq_wire_device device; char name[VQ_WIRE_NAME_BYTES]; } ask = {
		{ world.ring.ring.seq, 1, what % 2, "old" }, "new" };
	const bool of_device = !is_cfg() && function >= VQ_CALL_DEVICE_REGISTER;
	size_t len = is_cfg() || function != VQ_CALL_TRACK ? sizeof numbers / 2 : sizeof numbers;
	uint8_t *data;

	if (of_device)
		len = function == VQ_CALL_DEVICE_RENAME ? sizeof ask : sizeof ask.device;
	data = input_changed(&world.in, of_device ? (const void *) &ask : numbers, &len);
	mock.denies = what >= 240;
	mock_request(&mock, conn, function, data, len);
	mock.denies = false;
	free(data);
}

/* Asks for a prediction with up to three steps, whose text is changed. */
static void
prediction_ask(struct cs_conn *conn)
{
	static const char *const steps[] = { "", "leave=2 ", "leave=1,2,3 ", "join=1,3,4 ",
		"join=2,3:q1.k6-1.k7-1.t322033.n1+1.n3-2.e ", "load=q1.k0-3.d.e ",
		"load=q1.w.i66666666666666666666306361303066.n1+1.e ",
		"resume=1,2:q1.k4-1.n1+127.e " };
	const uint32_t what = input_number(&world.in, 2);
	struct text text = TEXT_NEW(256);
	uint8_t *data;

	text_add(&text, "%s%s%s", steps[what % 8], steps[what / 8 % 8], steps[what / 64 % 8]);
	data = input_changed(&world.in, text.str, &text.len);
	mock_request(&mock, conn, VQ_CALL_PREDICT, data, text.len);
	free(data);
}

/* The functions end below 15, so that number stands for a new connection. */
static void
client_step(uint32_t what)
{
	struct cs_conn *conn = &world.conn[what / 16 % CLIENTS];

	if (!is_cfg() && what % 16 == VQ_CALL_PREDICT) {
		prediction_ask(conn);
		return;
	}
	if (what % 16 < 15) {
		call(conn, what % 16);
		return;
	}
	engine->conn_close(mock.engine, conn);
	conn->unanswered_count = 0;
	FUZZ_REQUIRE(engine->conn_open(mock.engine, conn) == 0);
}

/* Changes a key that the engine tracks.  The settings change while a reload is in progress. */
static void
key_change(uint32_t what)
{
	static const char *const keys[] = { CS_KEY_STRANGER, CS_KEY_OUTDATED,
		"config.reload_in_progress", "quorum.cancel_wait_for_all", "quorum.expected_votes",
		"quorum.votes", "nodelist.node.0.quorum_votes", "nodelist.node.2.quorum_votes",
		"nodelist.node.99999999999999999999.quorum_votes" };
	const size_t at = is_cfg() ? what % 2 : 1 + what % 8;
	const uint32_t number = input_number(&world.in, what / 8 == 1 ? 4 : 1);
	const uint8_t small = (uint8_t) number;
	const struct cs_value values[] = { { CS_VALUE_UINT8, &small, sizeof small },
		{ CS_VALUE_UINT32, &number, sizeof number }, { CS_VALUE_STRING, "", 1 },
		{ CS_VALUE_NONE, "", 0 } };
	struct cs_store_change change = { sizeof change, 0,
		what / 8 == 3 ? CS_STORE_DELETE : CS_STORE_MODIFY, keys[at], values[0],
		values[what / 8] };

	if (at == 1)
		world.newer_version = change.event == CS_STORE_DELETE ? 0 : number;
	engine->changed(mock.engine, &change);
	if (at != 2 || number != 1)
		return;
	world.settings = input_number(&world.in, 1);
	world.mode ^= world.settings >> 4 & (WITH_DEVICE | WITHOUT_LIST);
	change.new_value = values[3];
	engine->changed(mock.engine, &change);
}

static void
time_pass(uint64_t at_ns)
{
	mock.now_ns = at_ns > mock.now_ns ? at_ns : mock.now_ns;
	mock.timer_ns = 0;
	engine->expire(mock.engine);
}

/* While votequorum waits, it may send its state ahead of its announcement. */
static bool
has_announced(void)
{
	return world.sent_count > world.delivered_count
	    && (is_cfg() || world.sent[world.sent_count - 1].data[0] != VQ_MESSAGE_STATE);
}

/* The engine waits until its quorum device has voted, or has been silent for too long. */
static void
sync_begin(void)
{
	for (size_t i = 0; engine->sync_process(mock.engine) != 0 && !has_announced(); i++) {
		FUZZ_REQUIRE(i < 4);
		if (i == 0)
			client_step(input_number(&world.in, 1));
		else
			time_pass(i == 1 ? mock.timer_ns : mock.now_ns + UINT64_C(60000000000));
	}
}

static void
ring_change(size_t member_count)
{
	mock.active = false;
	world.ring.kind = CS_CONFIG_TRANSITIONAL;
	world.ring.member_count = 1;
	engine->confchg(mock.engine, &world.ring);
	world.ring = (struct cs_configuration) { CS_CONFIG_REGULAR,
		{ .rep = 1, .seq = world.ring.ring.seq + 1 }, world.member, member_count };
	world.delivered_count = world.sent_count;
	engine->confchg(mock.engine, &world.ring);
	if (engine->sync_process != nullptr) {
		mock.peers_are_done = false;
		sync_begin();
		sent_deliver();
		mock.peers_are_done = true;
		FUZZ_REQUIRE(engine->sync_process(mock.engine) == 0);
		sent_deliver();
	}
	if (engine->sync_activate != nullptr) {
		engine->sync_activate(mock.engine);
		engine->quorum(mock.engine, &mock.quorum);
	}
	mock.active = true;
}

static void
file_read(uint32_t what)
{
	static const char *const lists[] = { LIST("10.0.0.2", "1"), LIST("10.0.0.2", "2"),
		LIST("198.51.100.2", "2"), LIST("10.0.0.2", "2") CS_LIST_KEY_PRINT " 1\n" };
	const struct cs_config_file file = { sizeof file, what % 8 == 7 ? -EINVAL : 0, "wrong",
		lists[what % 4], what % 4 == 3, false,
		(what & 8) != 0 ? "totem.transport" : nullptr,
		(what & 16) != 0, (what & 32) != 0 };

	mock.reads = false;
	engine->config_was_read(mock.engine, &file);
}

static void
step(uint32_t what)
{
	const uint32_t from = 2 + (what >> 3 & 1);
	const uint8_t head[9] = { (uint8_t) (what >> 4), (uint8_t) world.ring.ring.seq };

	if (what % 8 == 0 && world.sent_count < SENT_MAX / 2) {
		ring_change(1 + what / 8 % NODES);
	} else if (what % 8 == 1 && mock.timer_ns != 0) {
		time_pass(mock.timer_ns);
	} else if (what % 8 == 2 && is_cfg()) {
		mock_request(&mock, &world.conn[0], CFG_CALL_RELOAD, "", 0);
	} else if (what % 8 == 3 && from <= world.ring.member_count) {
		changed_deliver(from, head, sizeof head);
	} else if (what % 8 == 4 && from <= world.ring.member_count && world.sent_count > 0) {
		const size_t at = what / 16 % world.sent_count;

		changed_deliver(from, world.sent[at].data, world.sent[at].len);
	} else if (what % 8 == 5 && mock.reads) {
		file_read(what / 8);
	} else if (what % 8 == 5 && mock.keeps) {
		mock.keeps = false;
		engine->kept(mock.engine, "votequorum", what >= 128 ? -ENOSPC : 0);
	} else if (what % 8 == 6 && (world.mode & WITH_CLIENTS) != 0) {
		client_step(what / 8);
	} else if (what % 8 == 7 && (world.mode & WITH_CLIENTS) != 0) {
		key_change(what / 8);
	} else {
		sent_deliver();
	}
	if (mock.active)
		engine->room(mock.engine);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	world = (struct world) { .in = { data, len }, .conn = { { .pid = 1 }, { .pid = 1 } },
		.member = { { 1, 1 }, { 2, 1 }, { 3, 1 } }, .ring.members = world.member };
	world.mode = input_number(&world.in, 1);
	world.settings = input_number(&world.in, 1);
	host_start();
	for (size_t i = 0; i < CLIENTS; i++)
		FUZZ_REQUIRE(engine->conn_open(mock.engine, &world.conn[i]) == 0);
	ring_change(NODES - world.settings / 16 % NODES);
	for (size_t i = 0; i < STEPS_MAX << (world.mode & WITH_CLIENTS) && world.in.left > 0; i++)
		step(input_number(&world.in, 1));
	if ((world.mode & WITH_CLIENTS) != 0)
		(void) engine->leave(mock.engine);
	for (size_t i = 0; i < CLIENTS; i++)
		engine->conn_close(mock.engine, &world.conn[i]);
	engine->exit(mock.engine);
	for (size_t i = 0; i < world.sent_count; i++)
		free(world.sent[i].data);
	return 0;
}
