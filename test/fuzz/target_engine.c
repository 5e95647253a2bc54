/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the messages of an engine, which is cfg or votequorum, and its stored file.  This is the
 * host of node 1.  Nodes 2 and 3 send the same messages as node 1 with changes, or any others.
 * The input also chooses the file that a reload reads, the versions of the other nodes, the calls
 * of two clients, and changes of keys.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>

#include <corosync/engine/engine.h>
#include <corosync/ipc/cfg_wire.h>
#include <corosync/ipc/votequorum_wire.h>

#include "test/fuzz/input.h"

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

extern const struct cs_engine cs_engine_descriptor;
static const struct cs_engine *const engine = &cs_engine_descriptor;

struct cs_conn {
	void *private;
	size_t unanswered_count;
};

struct cs_host {
	struct cs_host_head head;
	void *engine;
	struct cs_conn conn[CLIENTS];
	struct input in;
	uint32_t mode, settings;
	uint64_t now_ns, timer_ns;
	bool is_active, peers_are_done, reads, keeps, denies;
	struct cs_member member[NODES];
	struct cs_configuration ring;
	struct cs_quorum quorum;
	struct { char *data; size_t len; } sent[SENT_MAX];
	size_t sent_count, delivered_count;
};

static struct cs_host world;

/* --- what the engines ask of their host ------------------------------------------------------ */

#pragma GCC diagnostic ignored "-Wunused-parameter"

static uint32_t node_id(const struct cs_host *host) { return 1; }
static uint64_t now(const struct cs_host *host) { return host->now_ns; }
static void timer(struct cs_host *host, uint64_t at_ns) { host->timer_ns = at_ns; }
static bool is_active(const struct cs_host *host) { return host->is_active; }
static void *client_get(const struct cs_conn *conn) { return conn->private; }
static void client_set(struct cs_conn *conn, void *value) { conn->private = value; }
static pid_t client_pid(const struct cs_conn *conn) { return 1; }
static uid_t client_uid(const struct cs_conn *conn) { return 0; }
static bool may_change(const struct cs_host *h, const struct cs_conn *c) { return !h->denies; }
static int ignore(struct cs_host *host, const uint32_t *ids, size_t count) { return 0; }
static const char *transport(const struct cs_host *host) { return "udpu"; }
static uint64_t lease(const struct cs_host *host, uint32_t id) { return host->now_ns + 1000000000; }
static uint64_t promised(const struct cs_host *host) { return 0; }
static uint64_t flowed(const struct cs_host *host) { return host->now_ns; }
static bool has_ended(const struct cs_host *host, uint32_t id) { return false; }
static bool is_done(const struct cs_host *host, uint32_t id) { return host->peers_are_done; }
static void quorum_set(struct cs_host *host, const struct cs_quorum *to) { host->quorum = *to; }
static int config_read(struct cs_host *host) { host->reads = true; return 0; }
static int config_use(struct cs_host *host) { return 0; }
static int config_key(struct cs_host *host, enum cs_key_step step) { return 0; }
static const char *config_common(const struct cs_host *host) { return LIST("10.0.0.2", "1"); }
static int command(struct cs_host *h, enum cs_command c, const void *d, size_t len) { return 0; }
static int node_info(const struct cs_host *h, size_t i, struct cs_node_info *n) { return -ENOENT; }
static int key_remove(struct cs_host *h, const struct cs_conn *c, const char *key) { return 0; }
static int track(struct cs_host *h, const char *key, uint32_t events, uint64_t *id) { return 0; }

static int
node_link(const struct cs_host *host, size_t i, uint32_t link, struct cs_link_info *to, size_t size)
{
	return -ENOENT;
}

/* Version 0 means that the node does not have the engine. */
static uint16_t
peer_version(const struct cs_host *host, uint32_t id)
{
	const uint32_t age = id == 2 ? host->mode >> 3 & 3 : id == 3 ? host->mode >> 5 : 0;

	return (uint16_t) (engine->version - age % (engine->version + 1u));
}

static int
event(struct cs_host *host, struct cs_conn *conn, uint32_t function, const struct iovec *iov,
    size_t count)
{
	FUZZ_REQUIRE(conn->private != NULL);
	for (size_t i = 0; i < count; i++)
		input_touch(iov[i].iov_base, iov[i].iov_len);
	return 0;
}

static void
reply(struct cs_host *host, struct cs_conn *conn, const void *data, size_t len)
{
	FUZZ_REQUIRE(conn->unanswered_count > 0);
	conn->unanswered_count--;
	input_touch(data, len);
}

static int
multicast(struct cs_host *host, enum cs_guarantee guarantee, const struct iovec *iov, size_t count)
{
	size_t len = 0;
	char *at;

	if (host->sent_count == SENT_MAX)
		return -EAGAIN;
	for (size_t i = 0; i < count; i++)
		len += iov[i].iov_len;
	FUZZ_REQUIRE(len > 0 && (at = malloc(len)) != NULL);
	host->sent[host->sent_count].data = at;
	host->sent[host->sent_count++].len = len;
	for (size_t i = 0; i < count; i++)
		at = mempcpy(at, iov[i].iov_base, iov[i].iov_len);
	return 0;
}

/* Text of other nodes must not begin a new line in the log.  The name of the local quorum device
 * is escaped by the daemon's log. */
static void
log_line(const struct cs_host *host, int priority, const char *format, ...)
{
	char line[2048];
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(line, sizeof line, format, arguments);
	va_end(arguments);
	FUZZ_REQUIRE(strchr(line, '\n') == NULL || strstr(format, "quorum device %s") != NULL);
}

static int
keep(struct cs_host *host, const char *name, const void *data, size_t len)
{
	host->keeps = true;
	return 0;
}

static ssize_t
kept_before(struct cs_host *host, const char *name, void *data, size_t size)
{
	/* Format 2, with the voters 1 and 2 and no next voters. */
	static const uint8_t file[148] = { 'V', 'O', 'T', 'E', 'R', 'S', '0', '2', [32] = 1,
		[56] = 2, [64] = 2, [66] = 1, [70] = 1, [74] = 2, [78] = 1 };
	size_t len = sizeof file;
	uint8_t *changed = input_changed(&host->in, file, &len);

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

	*ret_value = (struct cs_value) { CS_VALUE_UINT32, numbers, sizeof numbers[0] };
	if (is_listed(key) && strcmp(key + 15, ".nodeid") == 0) {
		ret_value->data = &numbers[key[14] - '0'];
		return 0;
	}
	for (size_t i = 0; i < 4; i++)
		if ((host->settings >> i & 1) != 0 && strcmp(key, options[i]) == 0)
			return 0;
	if ((host->mode & WITH_DEVICE) != 0 && strcmp(key, "quorum.device.votes") == 0)
		return 0;
	ret_value->data = &numbers[2];
	if ((host->mode & WITHOUT_LIST) != 0 && strcmp(key, "quorum.expected_votes") == 0)
		return 0;
	*ret_value = (struct cs_value) { CS_VALUE_STRING, provider, sizeof provider };
	return strcmp(key, "quorum.provider") == 0
	    || ((host->mode & WITH_DEVICE) != 0 && strcmp(key, "quorum.device.model") == 0)
	    ? 0 : -ENOENT;
}

static int
key_next(struct cs_host *host, const char *prefix, const char *after, const char **ret_key,
    struct cs_value *ret_value)
{
	return is_listed(prefix) ? 0 : -ENOENT;
}

static int
key_set(struct cs_host *host, const struct cs_conn *conn, const char *key,
    const struct cs_value *value)
{
	FUZZ_REQUIRE(value->type != CS_VALUE_STRING || strlen(value->data) + 1 == value->len);
	return 0;
}

static const struct cs_store_ops *
store(struct cs_host *host)
{
	static const struct cs_store_ops keys = { .size = sizeof keys, .get = key_get,
		.set = key_set, .remove = key_remove, .next = key_next, .track = track };

	return &keys;
}

static const struct cs_host_ops ops = {
	.node_id = node_id, .now_ns = now, .timer = timer, .is_active = is_active, .reply = reply,
	.conn_private = client_get, .conn_private_set = client_set, .conn_may_change = may_change,
	.peer_version = peer_version, .lease_ns = lease, .promised_ns = promised,
	.flowed_ns = flowed,
	.has_ended = has_ended, .peer_is_done = is_done, .quorum_set = quorum_set,
	.config_read = config_read, .config_use = config_use, .config_key = config_key,
	.config_common = config_common, .command = command, .node_info = node_info,
	.multicast = multicast, .log = log_line, .keep = keep, .kept_before = kept_before,
	.store = store, .event = event, .conn_pid = client_pid, .conn_uid = client_uid,
	.ignore = ignore, .transport = transport, .node_link = node_link,
};

/* --- what happens to the engines ------------------------------------------------------------- */

static void
changed_deliver(uint32_t from, const void *message, size_t len)
{
	uint8_t *changed = input_changed(&world.in, message, &len);

	engine->deliver(world.engine, from, 1, changed, len);
	free(changed);
}

/* The own messages arrive as they were sent. */
static void
sent_deliver(void)
{
	for (const size_t end = world.sent_count; world.delivered_count < end;) {
		const size_t at = world.delivered_count++;

		engine->deliver(world.engine, 1, 1, world.sent[at].data, world.sent[at].len);
		for (uint32_t id = 2; id <= world.ring.member_count; id++)
			changed_deliver(id, world.sent[at].data, world.sent[at].len);
	}
}

static bool
is_cfg(void)
{
	return engine->config_was_read != NULL;
}

static void
request(struct cs_conn *conn, uint32_t function, const void *data, size_t len)
{
	conn->unanswered_count++;
	engine->request(world.engine, conn, &(struct cs_request) { function, data, len });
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
	world.denies = what >= 240;
	request(conn, function, data, len);
	world.denies = false;
	free(data);
}

/* The functions end below 15, so that number stands for a new connection. */
static void
client_step(uint32_t what)
{
	struct cs_conn *conn = &world.conn[what / 16 % CLIENTS];

	if (what % 16 < 15) {
		call(conn, what % 16);
		return;
	}
	engine->conn_close(world.engine, conn);
	conn->unanswered_count = 0;
	FUZZ_REQUIRE(engine->conn_open(world.engine, conn) == 0);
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

	engine->changed(world.engine, &change);
	if (at != 2 || number != 1)
		return;
	world.settings = input_number(&world.in, 1);
	world.mode ^= world.settings >> 4 & (WITH_DEVICE | WITHOUT_LIST);
	change.new_value = values[3];
	engine->changed(world.engine, &change);
}

static void
time_pass(uint64_t at_ns)
{
	world.now_ns = at_ns > world.now_ns ? at_ns : world.now_ns;
	world.timer_ns = 0;
	engine->expire(world.engine);
}

/* The engine sends nothing until its quorum device has voted, or has been silent for too long. */
static void
sync_begin(void)
{
	for (size_t i = 0; engine->sync_process(world.engine) != 0
	    && world.sent_count == world.delivered_count; i++) {
		FUZZ_REQUIRE(i < 4);
		if (i == 0)
			client_step(input_number(&world.in, 1));
		else
			time_pass(i == 1 ? world.timer_ns : world.now_ns + UINT64_C(60000000000));
	}
}

static void
ring_change(size_t member_count)
{
	world.is_active = false;
	world.ring.kind = CS_CONFIG_TRANSITIONAL;
	world.ring.member_count = 1;
	engine->confchg(world.engine, &world.ring);
	world.ring = (struct cs_configuration) { CS_CONFIG_REGULAR,
		{ .rep = 1, .seq = world.ring.ring.seq + 1 }, world.member, member_count };
	world.delivered_count = world.sent_count;
	engine->confchg(world.engine, &world.ring);
	if (engine->sync_process != NULL) {
		world.peers_are_done = false;
		sync_begin();
		sent_deliver();
		world.peers_are_done = true;
		FUZZ_REQUIRE(engine->sync_process(world.engine) == 0);
		sent_deliver();
		engine->sync_activate(world.engine);
		engine->quorum(world.engine, &world.quorum);
	}
	world.is_active = true;
}

static void
file_read(uint32_t what)
{
	static const char *const lists[] = { LIST("10.0.0.2", "1"), LIST("10.0.0.2", "2"),
		LIST("198.51.100.2", "2"), LIST("10.0.0.2", "2") CS_LIST_KEY_PRINT " 1\n" };
	const struct cs_config_file file = { sizeof file, what % 8 == 7 ? -EINVAL : 0, "wrong",
		lists[what % 4], what % 4 == 3, false, (what & 8) != 0 ? "totem.transport" : NULL };

	world.reads = false;
	engine->config_was_read(world.engine, &file);
}

static void
step(uint32_t what)
{
	const uint32_t from = 2 + (what >> 3 & 1);
	const uint8_t head[9] = { (uint8_t) (what >> 4), (uint8_t) world.ring.ring.seq };

	if (what % 8 == 0 && world.sent_count < SENT_MAX / 2) {
		ring_change(1 + what / 8 % NODES);
	} else if (what % 8 == 1 && world.timer_ns != 0) {
		time_pass(world.timer_ns);
	} else if (what % 8 == 2 && is_cfg()) {
		request(&world.conn[0], CFG_CALL_RELOAD, "", 0);
	} else if (what % 8 == 3 && from <= world.ring.member_count) {
		changed_deliver(from, head, sizeof head);
	} else if (what % 8 == 4 && from <= world.ring.member_count && world.sent_count > 0) {
		const size_t at = what / 16 % world.sent_count;

		changed_deliver(from, world.sent[at].data, world.sent[at].len);
	} else if (what % 8 == 5 && world.reads) {
		file_read(what / 8);
	} else if (what % 8 == 5 && world.keeps) {
		world.keeps = false;
		engine->kept(world.engine, "votequorum", what >= 128 ? -ENOSPC : 0);
	} else if (what % 8 == 6 && (world.mode & WITH_CLIENTS) != 0) {
		client_step(what / 8);
	} else if (what % 8 == 7 && (world.mode & WITH_CLIENTS) != 0) {
		key_change(what / 8);
	} else {
		sent_deliver();
	}
	if (world.is_active)
		engine->room(world.engine);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	world = (struct cs_host) { .head.ops = &ops, .in = { data, len }, .now_ns = 1000000000,
		.member = { { 1, 1 }, { 2, 1 }, { 3, 1 } }, .ring.members = world.member };
	world.mode = input_number(&world.in, 1);
	world.settings = input_number(&world.in, 1);
	FUZZ_REQUIRE(engine->init(&world, &world.engine) == 0);
	for (size_t i = 0; i < CLIENTS; i++)
		FUZZ_REQUIRE(engine->conn_open(world.engine, &world.conn[i]) == 0);
	ring_change(NODES - world.settings / 16 % NODES);
	for (size_t i = 0; i < STEPS_MAX << (world.mode & WITH_CLIENTS) && world.in.left > 0; i++)
		step(input_number(&world.in, 1));
	if ((world.mode & WITH_CLIENTS) != 0)
		(void) engine->leave(world.engine);
	for (size_t i = 0; i < CLIENTS; i++)
		engine->conn_close(world.engine, &world.conn[i]);
	engine->exit(world.engine);
	for (size_t i = 0; i < world.sent_count; i++)
		free(world.sent[i].data);
	return 0;
}
