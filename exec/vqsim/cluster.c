/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/corotypes.h>
#include <corosync/ipc/ring.h>
#include <corosync/ipc/votequorum_wire.h>
#include <corosync/util/units.h>

#include "exec/vqsim/cluster.h"

#define DEVICE_TIMEOUT_MS	10000u
#define TIMERS_MAX	100000u		/* in one wait */
#define UNUSED		__attribute__((unused))

struct message {
	struct message *next;
	uint32_t sender;
	unsigned int partition;
	size_t len;
	uint8_t data[] __attribute__((counted_by(len)));
};

extern const struct cs_engine cs_engine_descriptor;
static const struct cs_engine *const engine = &cs_engine_descriptor;

/* --- what the engine asks of its daemon --- */

static uint32_t
host_node_id(const struct cs_host *host)
{
	return host->id;
}

static uint64_t
host_now_ns(const struct cs_host *host)
{
	return host->cluster->now_ns;
}

static int
host_multicast(struct cs_host *host, enum cs_guarantee guarantee UNUSED, const struct iovec *iov,
    size_t iov_count)
{
	struct cluster *cluster = host->cluster;
	const size_t len = ipc_iov_len(iov, iov_count);
	struct message *message = malloc(sizeof *message + len);

	if (message == nullptr)
		return -EAGAIN;
	*message = (struct message) { .sender = host->id, .partition = host->partition,
	    .len = len };
	for (size_t i = 0, at = 0; i < iov_count; at += iov[i++].iov_len)
		memcpy(message->data + at, iov[i].iov_base, iov[i].iov_len);
	if (cluster->last != nullptr)
		cluster->last->next = message;
	else
		cluster->first = message;
	cluster->last = message;
	return 0;
}

static void
host_reply(struct cs_host *host, struct cs_conn *conn UNUSED, const void *data, size_t len)
{
	struct vq_wire_reply reply = { .error = CS_ERR_LIBRARY };

	if (len >= sizeof reply)
		memcpy(&reply, data, sizeof reply);
	host->error = reply.error;
}

static int
host_event(struct cs_host *host UNUSED, struct cs_conn *conn UNUSED, uint32_t function UNUSED,
    const struct iovec *iov UNUSED, size_t iov_count UNUSED)
{
	return 0;
}

static void *
conn_private(const struct cs_conn *conn)
{
	return conn->engine_private;
}

static void
conn_private_set(struct cs_conn *conn, void *value)
{
	conn->engine_private = value;
}

static bool
conn_may_change(const struct cs_host *host UNUSED, const struct cs_conn *conn UNUSED)
{
	return true;
}

/* The keys of the configuration have all node ids. */
static int
host_node_info(const struct cs_host *host UNUSED, size_t index UNUSED,
    struct cs_node_info *ret_info UNUSED)
{
	return -ENOENT;
}

static void __attribute__((format(printf, 3, 4)))
host_log(const struct cs_host *host, int priority UNUSED, const char *format, ...)
{
	va_list arguments;

	if (!host->cluster->verbose)
		return;
	printf("    node %u: ", host->id);
	va_start(arguments, format);
	vprintf(format, arguments);
	va_end(arguments);
	putchar('\n');
}

static void
host_timer(struct cs_host *host, uint64_t at_ns)
{
	host->timer_ns = at_ns;
}

static void
host_quorum_set(struct cs_host *host, const struct cs_quorum *quorum)
{
	host->quorum = *quorum;
}

/* Returns the file of that name, or a free one, or NULL. */
static struct kept_file *
file_find(struct cs_host *host, const char *name)
{
	for (size_t i = 0; i < sizeof host->file / sizeof host->file[0]; i++) {
		if (host->file[i].len == 0 || strcmp(host->file[i].name, name) == 0)
			return &host->file[i];
	}
	return nullptr;
}

static int
host_keep(struct cs_host *host, const char *name, const void *data, size_t len)
{
	struct kept_file *file = file_find(host, name);

	if (host->storing != nullptr)
		return -EBUSY;
	if (file == nullptr || len > sizeof file->data)
		return -EINVAL;
	(void) snprintf(file->name, sizeof file->name, "%s", name);
	memcpy(file->data, data, len);
	file->len = len;
	host->storing = file->name;
	return 0;
}

static ssize_t
host_kept_before(struct cs_host *host, const char *name, void *data, size_t size)
{
	const struct kept_file *file = file_find(host, name);

	if (file == nullptr || file->len == 0)
		return -ENOENT;
	memcpy(data, file->data, file->len < size ? file->len : size);
	return (ssize_t) file->len;
}

/* Rings change at once here, so no lease outlasts its ring. */
static uint64_t
host_lease_ns(const struct cs_host *host UNUSED, uint32_t node_id UNUSED)
{
	return UINT64_MAX;
}

static uint64_t
host_promised_ns(const struct cs_host *host UNUSED)
{
	return 0;
}

static bool
host_has_ended(const struct cs_host *host, uint32_t node_id)
{
	const struct cs_host *node = cluster_node(host->cluster, node_id, false);

	return node != nullptr && !node->up && node->partition == host->partition
	    && node->ring.seq >= host->first_ring_seq;
}

static bool
host_peer_is_done(const struct cs_host *host UNUSED, uint32_t node_id UNUSED)
{
	return false;			/* all nodes run the engine, and it hears them */
}

/* No member of these rings is ever silent. */
static void
host_spare_set(struct cs_host *host UNUSED, const uint32_t *node_ids UNUSED, size_t count UNUSED,
    const char *why UNUSED)
{
}

/* Of the flight record, only the last decision about quorum is kept. */
static void
host_record(const struct cs_host *host, const char *text, uint64_t a UNUSED, uint64_t b UNUSED)
{
	static const char prefix[] = "quorum: ";
	struct cs_host *node = cluster_node(host->cluster, host->id, false);

	if (strncmp(text, prefix, strlen(prefix)) == 0)
		(void) snprintf(node->rules, sizeof node->rules, "%s", text + strlen(prefix));
}

static const struct cs_host_ops host_ops = {
	.node_id = host_node_id, .now_ns = host_now_ns, .multicast = host_multicast,
	.reply = host_reply, .event = host_event, .conn_private = conn_private,
	.conn_private_set = conn_private_set, .node_info = host_node_info, .log = host_log,
	.store = keys_store, .timer = host_timer, .conn_may_change = conn_may_change,
	.quorum_set = host_quorum_set, .keep = host_keep, .kept_before = host_kept_before,
	.lease_ns = host_lease_ns, .promised_ns = host_promised_ns, .has_ended = host_has_ended,
	.flowed_ns = host_now_ns, .peer_is_done = host_peer_is_done, .spare_set = host_spare_set,
	.record = host_record, .blocks = witness_blocks, .has_carrier = witness_has_carrier,
};

/* --- the ring --- */

static bool
is_member(const struct cs_host *node, unsigned int partition)
{
	return node->up && node->partition == partition;
}

const struct cs_host *
cluster_member(const struct cluster *cluster, unsigned int partition)
{
	for (size_t i = 0; i < cluster->node_count; i++) {
		if (is_member(cluster->node[i], partition))
			return cluster->node[i];
	}
	return nullptr;
}

static void
deliver_all(struct cluster *cluster)
{
	struct message *message;

	while ((message = cluster->first) != nullptr) {
		cluster->first = message->next;
		if (cluster->first == nullptr)
			cluster->last = nullptr;
		for (size_t i = 0; i < cluster->node_count; i++) {
			if (is_member(cluster->node[i], message->partition))
				engine->deliver(cluster->node[i]->instance, message->sender, 1,
				    message->data, message->len);
		}
		free(message);
	}
}

/* Disks write at once.  What follows from that is delivered, too. */
static void
run(struct cluster *cluster)
{
	bool again = true;

	while (again) {
		again = false;
		deliver_all(cluster);
		for (size_t i = 0; i < cluster->node_count; i++) {
			struct cs_host *node = cluster->node[i];
			const char *name = node->storing;

			again |= witness_answer(node);
			if (!node->up || name == nullptr)
				continue;
			node->storing = nullptr;
			engine->kept(node->instance, name, 0);
			again = true;
		}
	}
}

static void
device_call(struct cs_host *node, uint32_t function)
{
	const struct vq_wire_device device = {
		.ring_seq = node->ring.seq, .ring_rep = node->ring.rep, .value = 1, .name = "vqsim",
	};
	const struct cs_request request = { function, &device, sizeof device };

	engine->request(node->instance, &node->conn, &request);
}

static void
configure(struct cluster *cluster, unsigned int partition, enum cs_config_kind kind)
{
	struct cs_member members[CLUSTER_NODES_MAX] = { { .node_id = 0 } };
	struct cs_configuration configuration = { .kind = kind, .members = members };

	for (size_t i = 0; i < cluster->node_count; i++) {
		if (is_member(cluster->node[i], partition))
			members[configuration.member_count++] = (struct cs_member) {
				cluster->node[i]->id, 1 };
	}
	configuration.ring = (struct cs_ring_id) { .seq = cluster->ring_seq, .nonce = 1,
		.rep = configuration.member_count > 0 ? members[0].node_id : 0 };
	for (size_t i = 0; i < cluster->node_count; i++) {
		if (!is_member(cluster->node[i], partition))
			continue;
		if (kind == CS_CONFIG_REGULAR)
			cluster->node[i]->ring = configuration.ring;
		cluster->node[i]->synchronises = true;
		engine->confchg(cluster->node[i]->instance, &configuration);
	}
}

/* A vote of a device may need some time until it counts. */
static void
device_wait(struct cs_host *node)
{
	struct cs_value value;
	uint32_t timeout_ms = DEVICE_TIMEOUT_MS;

	if (keys_store(node)->get(node, "quorum.device.timeout", &value) == 0
	    && value.type == CS_VALUE_UINT32)
		memcpy(&timeout_ms, value.data, sizeof timeout_ms);
	cluster_wait(node->cluster, timeout_ms * MS_NS);
}

static void
devices_wait(struct cluster *cluster, unsigned int partition)
{
	for (size_t i = 0; i < cluster->node_count; i++) {
		if (!is_member(cluster->node[i], partition) || !cluster->node[i]->device)
			continue;
		device_call(cluster->node[i], VQ_CALL_DEVICE_POLL);
		device_wait(cluster->node[i]);
	}
}

/* The engines have two steps.  Only a half that waits for its witness needs more. */
static bool
synchronise(struct cluster *cluster, unsigned int partition)
{
	bool all = true;

	for (size_t i = 0; i < 2 * cluster->node_count; i++) {
		struct cs_host *node = cluster->node[i % cluster->node_count];

		if (is_member(node, partition) && node->synchronises)
			node->synchronises = engine->sync_process(node->instance) != 0;
		if (is_member(node, partition) && i >= cluster->node_count)
			all &= !node->synchronises;
		if ((i + 1) % cluster->node_count == 0)
			deliver_all(cluster);
	}
	return all || !cluster->has_witness;
}

void
cluster_activate(struct cluster *cluster, unsigned int partition)
{
	const struct cs_host *member = cluster_member(cluster, partition);

	if (!cluster->forms[partition] || !synchronise(cluster, partition))
		return;
	cluster->forms[partition] = false;
	for (size_t i = 0; i < cluster->node_count; i++) {
		if (is_member(cluster->node[i], partition))
			engine->sync_activate(cluster->node[i]->instance);
	}
	for (size_t i = 0; i < cluster->node_count; i++) {
		if (is_member(cluster->node[i], partition))
			engine->room(cluster->node[i]->instance);
	}
	run(cluster);
	if (cluster->verbose && member != nullptr)
		engine->quorum(member->instance, &member->quorum);
}

void
cluster_settle(struct cluster *cluster, unsigned int partition)
{
	const struct cs_host *member = cluster_member(cluster, partition);

	if (member == nullptr || member->instance == nullptr)
		return;
	configure(cluster, partition, CS_CONFIG_TRANSITIONAL);
	cluster->ring_seq++;
	configure(cluster, partition, CS_CONFIG_REGULAR);
	devices_wait(cluster, partition);
	cluster->forms[partition] = true;
	cluster_activate(cluster, partition);
}

/* --- nodes --- */

struct cs_host *
cluster_node(struct cluster *cluster, uint32_t id, bool wanted)
{
	struct cs_host *node;
	size_t at = 0;

	while (at < cluster->node_count && cluster->node[at]->id < id)
		at++;
	if (at < cluster->node_count && cluster->node[at]->id == id)
		return cluster->node[at];
	if (!wanted || cluster->node_count == CLUSTER_NODES_MAX)
		return nullptr;
	node = calloc(1, sizeof *node);
	if (node == nullptr)
		return nullptr;
	node->head.ops = &host_ops;
	node->cluster = cluster;
	node->id = id;
	memmove(&cluster->node[at + 1], &cluster->node[at],
	    (cluster->node_count - at) * sizeof cluster->node[0]);
	cluster->node[at] = node;
	cluster->node_count++;
	return node;
}

bool
cluster_up(struct cs_host *node)
{
	int r;

	if (node->up)
		return true;
	node->instance = nullptr;
	node->rules[0] = '\0';
	node->first_ring_seq = node->cluster->ring_seq + 1;
	r = engine->init(node, &node->instance);
	if (r < 0)
		node->quorum = (struct cs_quorum) { .quorate = true };
	node->up = r != -ENOMEM;
	return node->up;
}

void
cluster_down(struct cs_host *node, bool clean)
{
	if (!node->up)
		return;
	node->up = node->instance != nullptr;
	if (!node->up)
		return;
	if (clean && engine->leave(node->instance) == -EAGAIN)
		run(node->cluster);
	(void) cluster_device(node, false);
	engine->exit(node->instance);
	node->up = false;
	node->storing = nullptr;
	node->timer_ns = 0;
	node->blocks.done = nullptr;
}

bool
cluster_device(struct cs_host *node, bool on)
{
	struct cs_value model;

	if (node->device == on)
		return true;
	node->device = false;
	if (node->instance == nullptr
	    || (on && keys_store(node)->get(node, "quorum.device.model", &model) < 0))
		return false;
	if (on && engine->conn_open(node->instance, &node->conn) < 0)
		return false;
	if (on)
		device_call(node, VQ_CALL_DEVICE_REGISTER);
	if (on && node->error == CS_OK) {
		device_call(node, VQ_CALL_DEVICE_POLL);
		node->device = true;
		device_wait(node);
	} else {
		engine->conn_close(node->instance, &node->conn);
	}
	run(node->cluster);
	return node->device == on;
}

uint32_t
cluster_expect(struct cs_host *node, uint32_t expected_votes)
{
	const struct vq_wire_number number = { .number = expected_votes };
	const struct cs_request request = { VQ_CALL_EXPECTED, &number, sizeof number };
	struct cs_conn conn = { nullptr };

	if (engine->conn_open(node->instance, &conn) < 0)
		return CS_ERR_NO_MEMORY;
	node->error = CS_ERR_TRY_AGAIN;
	engine->request(node->instance, &conn, &request);
	run(node->cluster);
	engine->conn_close(node->instance, &conn);
	return node->error;
}

void
cluster_wait(struct cluster *cluster, uint64_t ns)
{
	const uint64_t end_ns = cluster->now_ns + ns;

	for (unsigned int count = 0; count < TIMERS_MAX; count++) {
		struct cs_host *due = nullptr;

		for (size_t i = 0; i < cluster->node_count; i++) {
			struct cs_host *node = cluster->node[i];

			if (node->timer_ns != 0 && node->timer_ns <= end_ns
			    && (due == nullptr || node->timer_ns < due->timer_ns))
				due = node;
		}
		if (due == nullptr)
			break;
		if (due->timer_ns > cluster->now_ns)
			cluster->now_ns = due->timer_ns;
		due->timer_ns = 0;
		if (due->device)
			device_call(due, VQ_CALL_DEVICE_POLL);
		engine->expire(due->instance);
		run(cluster);
	}
	cluster->now_ns = end_ns;
}
