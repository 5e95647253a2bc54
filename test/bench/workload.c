/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A program that always does the same work, so that its instructions can be compared.  Three nodes
 * run in one process.  Each has the production ring, the production cpg engine, and a client with
 * the production rings of shared memory.  The network and the time are simulated, and no frame is
 * lost.
 *
 *	client --ring--> cpg engine --> totem --frames--> totems --> cpg engines --ring--> clients
 *
 * All nodes send as fast as possible, and each message is verified at all three nodes.  The
 * functions are called as in the daemon, but its other parts and system calls are not
 * included.  valgrind counts the instructions of measured_work(), which sends and delivers all
 * messages after the ring has formed (--toggle-collect=measured_work).
 *
 *	workload BYTES COUNT	each node sends COUNT messages of BYTES bytes
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <time.h>

#include <corosync/cpg.h>
#include <corosync/ipc/cpg_wire.h>
#include <corosync/ipc/ring.h>

#include "exec/base/buf.h"
#include "exec/totem/totem.h"
#include "test/support/mock_host.h"

#define NODES		3u
#define FRAME_BYTES	1472u
#define INBOX_FRAMES	8192u
#define TURN_NS		UINT64_C(5000)	/* simulated time for one turn of a node */
#define TURNS_MAX	UINT64_C(20000000)
#define RING_BYTES	4194304u
#define MESSAGE_BYTES_MAX	1048576u
#define SERVICE_CPG	2u
#define SERVICE_BARRIER	0xffffu
#define HEAD_BYTES	4u

static const struct cs_engine *const cpg = &cs_engine_descriptor;

struct frame {
	uint32_t len;
	uint8_t data[FRAME_BYTES];
};

/* A ring in private memory, with the private data of both sides. */
struct pipe {
	struct ipc_ring_shared shared;
	struct ipc_ring producer, consumer;
};

struct client {
	struct cs_conn mock;
	uint32_t node_id;
	struct pipe to_daemon, to_client;
	uint64_t sent;
	uint64_t received[NODES + 1];	/* by node id */
	bool joined;			/* all members are in the group */
};

struct node {
	struct cs_host mock;
	struct totem *totem;
	struct client conn;
	struct frame *inbox;		/* a ring buffer */
	uint32_t inbox_head, inbox_tail;
	bool syncing, sync_sent;
	uint64_t ring_seq;
	uint32_t barriers, members;	/* numbers for the current ring */
	struct cs_member members_last[NODES];
	uint8_t record[MESSAGE_BYTES_MAX];
};

static struct node node[NODES];
static uint64_t now_ns = 1000000000;
static uint8_t content[MESSAGE_BYTES_MAX + 256];
static size_t message_bytes;
static uint64_t message_count;

[[noreturn]] static void
broken(const char *what)
{
	fprintf(stderr, "workload: %s\n", what);
	exit(EXIT_FAILURE);
}

/* --- functions for the engine --- */

static int
submit(struct node *host, uint32_t service, const struct iovec *iov, size_t count,
    enum totem_guarantee guarantee)
{
	uint8_t head[HEAD_BYTES];
	struct buf_writer out = buf_writer(head, sizeof head);
	struct totem_part part[8] = { { .data = head, .len = sizeof head } };

	buf_put_u32(&out, service);
	if (count >= 8)
		broken("too many parts");
	for (size_t i = 0; i < count; i++)
		part[i + 1] = (struct totem_part) { .data = iov[i].iov_base,
		    .len = iov[i].iov_len };
	return totem_submit_parts(host->totem, now_ns,
	    host->mock.active ? TOTEM_QUEUE_APP : TOTEM_QUEUE_SYNC, guarantee, part, count + 1,
	    nullptr);
}

static int
host_multicast(struct cs_host *host, enum cs_guarantee guarantee, const struct iovec *iov,
    size_t count)
{
	return submit((struct node *) host, SERVICE_CPG, iov, count,
	    guarantee == CS_SAFE ? TOTEM_SAFE : TOTEM_AGREED);
}

static size_t
host_room(const struct cs_host *host)
{
	return totem_app_room(((const struct node *) host)->totem);
}

static void
host_reply(struct cs_host *, struct cs_conn *, const void *data, size_t len)
{
	struct cpg_wire_reply reply;

	if (len < sizeof reply)
		broken("a reply is too short");
	memcpy(&reply, data, sizeof reply);
	if (reply.error != CS_OK)
		broken("a call failed");
}

static int
host_event(struct cs_host *, struct cs_conn *conn, uint32_t function,
    const struct iovec *iov, size_t count)
{
	struct client *client = (struct client *) conn;

	if (ipc_ring_put(&client->to_client.producer, function, iov, count, 0) < 0)
		broken("the ring of the client is full");
	return 0;
}

static void
host_disconnect(struct cs_host *, struct cs_conn *, const char *why)
{
	broken(why);
}

/* --- the client --- */

static const uint8_t *
message_content(uint32_t node_id, uint64_t number)
{
	return content + (node_id * 67 + number) % 256;
}

static void
client_send(struct client *conn, uint64_t limit)
{
	struct cpg_wire_mcast head = { .guarantee = CPG_TYPE_AGREED };

	while (conn->sent < limit) {
		struct iovec iov[2] = {
			{ .iov_base = &head, .iov_len = sizeof head },
			{ .iov_base = (void *) (uintptr_t) message_content(conn->node_id,
			    conn->sent), .iov_len = message_bytes },
		};

		if (ipc_ring_put(&conn->to_daemon.producer, CPG_RECORD_MCAST, iov, 2, 0) < 0)
			return;
		conn->sent++;
	}
}

static void
client_take(struct client *conn, const uint8_t *data, size_t len)
{
	struct cpg_wire_deliver head;
	uint64_t number;

	memcpy(&head, data, sizeof head);
	if (head.node_id == 0 || head.node_id > NODES || len - sizeof head != message_bytes)
		broken("a message of another sender or length");
	number = conn->received[head.node_id]++;
	if (memcmp(data + sizeof head, message_content(head.node_id, number), message_bytes) != 0)
		broken("a message is damaged, lost or out of order");
}

static void
client_receive(struct client *conn)
{
	static uint8_t event[RING_BYTES];
	struct ipc_ring *ring = &conn->to_client.consumer;
	struct ipc_ring_record record;
	struct cpg_wire_confchg change;

	while (ipc_ring_peek(ring, &record) == 0) {
		ipc_ring_read(ring, &record, 0, event, record.len);
		ipc_ring_advance(ring, &record);
		ipc_ring_release(ring);
		if (record.function == CPG_EVENT_DELIVER) {
			client_take(conn, event, record.len);
		} else if (record.function == CPG_EVENT_CONFCHG) {
			memcpy(&change, event, sizeof change);
			conn->joined = change.member_count == NODES;
		}
	}
}

/* --- the node --- */

static void
engine_feed(struct node *host)
{
	struct ipc_ring *ring = &host->conn.to_daemon.consumer;
	struct cs_request request = { .data = host->record };
	struct ipc_ring_record record;

	while (host->mock.active && ipc_ring_peek(ring, &record) == 0) {
		if (record.len > sizeof host->record)
			broken("a record is too long");
		ipc_ring_read(ring, &record, 0, host->record, record.len);
		request.function = record.function;
		request.len = record.len;
		if (cpg->conn_data(host->mock.engine, &host->conn.mock, &request) != 0)
			return;
		ipc_ring_advance(ring, &record);
		ipc_ring_release(ring);
	}
}

static struct cs_configuration
configuration(const struct totem_configuration *from, struct cs_member *members)
{
	for (size_t i = 0; i < from->member_count; i++)
		members[i] = (struct cs_member) { .node_id = from->members[i].node_id,
		    .incarnation = from->members[i].incarnation };
	return (struct cs_configuration) {
		.kind = from->kind == TOTEM_REGULAR ? CS_CONFIG_REGULAR : CS_CONFIG_TRANSITIONAL,
		.ring = { from->ring.rep, from->ring.seq, from->ring.nonce },
		.members = members, .member_count = from->member_count,
	};
}

static void
on_configuration(struct node *host, const struct totem_configuration *change)
{
	struct cs_member members[NODES];
	struct cs_configuration config = configuration(change, members), before;

	host->mock.active = false;
	if (host->syncing)
		cpg->sync_abort(host->mock.engine);
	host->syncing = false;
	cpg->confchg(host->mock.engine, &config);
	if (change->kind == TOTEM_TRANSITIONAL) {
		memcpy(host->members_last, members, sizeof members);
		host->members = (uint32_t) config.member_count;
		return;
	}
	before = (struct cs_configuration) { .kind = CS_CONFIG_TRANSITIONAL,
	    .members = host->members_last, .member_count = host->members };
	cpg->sync_init(host->mock.engine, &before, &config);
	host->members = (uint32_t) config.member_count;
	host->ring_seq = config.ring.seq;
	host->syncing = true;
	host->sync_sent = false;
	host->barriers = 0;
}

/* Handles a barrier.  After the barriers of all members for this ring, the engines are
 * synchronised. */
static void
on_barrier(struct node *host, struct buf_reader *in)
{
	if (!host->syncing || buf_get_u64(in) != host->ring_seq)
		return;
	if (++host->barriers < host->members)
		return;
	host->syncing = false;
	cpg->sync_activate(host->mock.engine);
	host->mock.active = true;
	totem_app_open(host->totem, now_ns);
	if (cpg->room != nullptr)
		cpg->room(host->mock.engine);
}

static bool
parts_deliver(struct node *host, const struct totem_output *output)
{
	struct buf_reader in = buf_reader(output->parts[0].data, output->parts[0].len);
	struct iovec iov[TOTEM_PARTS_MAX];

	if (buf_get_u32(&in) != SERVICE_CPG)
		return false;
	iov[0] = (struct iovec) { (void *) (uintptr_t) in.at, in.left };
	for (size_t i = 1; i < output->part_count; i++)
		iov[i] = (struct iovec) { (void *) (uintptr_t) output->parts[i].data,
		    output->parts[i].len };
	return cpg->deliver_parts(host->mock.engine, output->origin, output->origin_incarnation,
	    iov, output->part_count);
}

static void
on_deliver(struct node *host, struct totem_output *output)
{
	struct buf_reader in;

	if (output->data == nullptr && parts_deliver(host, output))
		return;
	totem_join(host->totem, output);
	in = buf_reader(output->data, output->len);
	if (buf_get_u32(&in) == SERVICE_CPG)
		cpg->deliver(host->mock.engine, output->origin, output->origin_incarnation, in.at,
		    in.left);
	else
		on_barrier(host, &in);
}

static void
send_to(uint32_t node_id, const uint8_t *data, size_t len)
{
	struct node *to = &node[node_id - 1];
	struct frame *frame = &to->inbox[to->inbox_head % INBOX_FRAMES];

	if (to->inbox_head - to->inbox_tail == INBOX_FRAMES || len > FRAME_BYTES)
		broken("the simulated network is full");
	frame->len = (uint32_t) len;
	memcpy(frame->data, data, len);
	to->inbox_head++;
}

static void
carry_out(struct node *host)
{
	struct totem_output output;

	while (totem_output(host->totem, &output)) {
		switch (output.kind) {
		case TOTEM_SEND:
			for (size_t i = 0; i < output.to_count; i++)
				send_to(output.to[i], output.data, output.len);
			break;
		case TOTEM_HOLDERS:
			totem_holders_stored(host->totem, now_ns, true);
			break;
		case TOTEM_RESERVE:
			totem_reserved(host->totem, now_ns, output.ring_seq);
			break;
		case TOTEM_DELIVER:
			on_deliver(host, &output);
			break;
		case TOTEM_CONFIGURATION:
			on_configuration(host, &output.config);
			break;
		case TOTEM_SEND_SOURCE:
		case TOTEM_NOTICE:
			break;
		}
	}
}

static void
synchronise(struct node *host)
{
	uint8_t barrier[8];
	struct buf_writer out = buf_writer(barrier, sizeof barrier);
	struct iovec iov = { .iov_base = barrier, .iov_len = sizeof barrier };

	if (!host->syncing || host->sync_sent || cpg->sync_process(host->mock.engine) != 0)
		return;
	buf_put_u64(&out, host->ring_seq);
	host->sync_sent = submit(host, SERVICE_BARRIER, &iov, 1, TOTEM_AGREED) == 0;
}

/* Lets a daemon run its main loop once, and then its client. */
static void
turn(struct node *host, uint64_t send_limit)
{
	uint32_t end = host->inbox_head;

	now_ns += TURN_NS;
	host->mock.now_ns = now_ns;
	if (host->inbox_tail != end) {
		for (; host->inbox_tail != end; host->inbox_tail++) {
			const struct frame *frame = &host->inbox[host->inbox_tail % INBOX_FRAMES];

			(void) totem_datagram(host->totem, now_ns, frame->data, frame->len,
			    nullptr);
			carry_out(host);
		}
		totem_settle(host->totem, now_ns);
		carry_out(host);
	}
	if (now_ns >= totem_deadline(host->totem)) {
		totem_expire(host->totem, now_ns);
		carry_out(host);
	}
	synchronise(host);
	engine_feed(host);
	carry_out(host);
	client_receive(&host->conn);
	client_send(&host->conn, send_limit);
}

/* --- the run --- */

static void
pipe_init(struct pipe *pipe)
{
	uint8_t *data = calloc(1, RING_BYTES);

	if (data == nullptr)
		broken("no memory");
	pipe->producer = pipe->consumer = (struct ipc_ring) { .shared = &pipe->shared,
	    .data = data, .size = RING_BYTES };
}

static void
node_init(uint32_t node_id)
{
	struct node *host = &node[node_id - 1];
	uint32_t peers[NODES - 1];
	struct totem_config config = {
		.node_id = node_id, .incarnation = node_id, .cluster_hash = 1, .seed = node_id,
		.frame_bytes_max = FRAME_BYTES, .peers = peers, .peer_count = NODES - 1,
		.timing = totem_timing_default(NODES),
	};

	for (uint32_t i = 1, k = 0; i <= NODES; i++)
		if (i != node_id)
			peers[k++] = i;
	mock_host_init(&host->mock);
	host->mock.ops.multicast = host_multicast;
	host->mock.ops.multicast_room = host_room;
	host->mock.ops.reply = host_reply;
	host->mock.ops.event = host_event;
	host->mock.ops.disconnect = host_disconnect;
	host->mock.printed_priority = LOG_ERR;
	host->conn.mock.pid = (pid_t) (100 + node_id);
	host->mock.node_id = host->conn.node_id = node_id;
	host->inbox = calloc(INBOX_FRAMES, sizeof host->inbox[0]);
	if (host->inbox == nullptr || totem_new(&config, &host->totem) < 0)
		broken("no memory");
	mock_engine_start(&host->mock);
	pipe_init(&host->conn.to_daemon);
	pipe_init(&host->conn.to_client);
	totem_start(host->totem, now_ns);
	carry_out(host);
}

static void
client_open(struct node *host)
{
	struct cpg_wire_open hello = {};
	struct cpg_wire_name name = { .length = 4, .value = "work" };
	struct cs_request open = { .function = CPG_CALL_OPEN, .data = &hello,
	    .len = sizeof hello };
	struct cs_request join = { .function = CPG_CALL_JOIN, .data = &name, .len = sizeof name };

	if (cpg->conn_open(host->mock.engine, &host->conn.mock) != 0)
		broken("conn_open() failed");
	cpg->request(host->mock.engine, &host->conn.mock, &open);
	cpg->request(host->mock.engine, &host->conn.mock, &join);
	carry_out(host);
}

static bool
all_active(void)
{
	for (size_t i = 0; i < NODES; i++)
		if (!node[i].mock.active || node[i].members != NODES)
			return false;
	return true;
}

static bool
all_joined(void)
{
	return node[0].conn.joined && node[1].conn.joined && node[2].conn.joined;
}

static bool
all_received(void)
{
	for (size_t i = 0; i < NODES; i++)
		for (uint32_t id = 1; id <= NODES; id++)
			if (node[i].conn.received[id] < message_count)
				return false;
	return true;
}

static void
turns_until(bool (*reached)(void), uint64_t send_limit)
{
	for (uint64_t i = 0; !reached(); i++) {
		if (i == TURNS_MAX)
			broken("the work does not end");
		turn(&node[i % NODES], send_limit);
	}
}

void measured_work(void);

/* valgrind counts the instructions of this function, and finds it by its name. */
void __attribute__((noinline))
measured_work(void)
{
	turns_until(all_received, message_count);
}

int
main(int argc, char **argv)
{
	struct timespec from, to;
	double took_s;

	message_bytes = argc == 3 ? strtoul(argv[1], nullptr, 10) : 0;
	message_count = argc == 3 ? strtoul(argv[2], nullptr, 10) : 0;
	if (message_bytes == 0 || message_bytes > MESSAGE_BYTES_MAX - 64 || message_count == 0) {
		fprintf(stderr, "usage: workload BYTES COUNT\n");
		return 2;
	}
	for (size_t i = 0; i < sizeof content; i++)
		content[i] = (uint8_t) (i * 131 ^ i >> 5);
	for (uint32_t id = 1; id <= NODES; id++)
		node_init(id);
	turns_until(all_active, 0);
	for (size_t i = 0; i < NODES; i++)
		client_open(&node[i]);
	turns_until(all_joined, 0);
	(void) clock_gettime(CLOCK_MONOTONIC, &from);
	measured_work();
	(void) clock_gettime(CLOCK_MONOTONIC, &to);
	took_s = (double) (to.tv_sec - from.tv_sec) + (double) (to.tv_nsec - from.tv_nsec) / 1e9;
	printf("%" PRIu64 " messages of %zu B in order at %u nodes, %.0f messages/s\n",
	    NODES * message_count, message_bytes, NODES, (double) (NODES * message_count) / took_s);
	return EXIT_SUCCESS;
}
