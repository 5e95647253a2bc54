/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "test/support/cfg_daemon.h"
#include "test/support/libcheck.h"
#include "test/support/mock_daemon.h"

#define NODES	CFG_DAEMON_NODES
#define LOCAL	CFG_DAEMON_LOCAL

static bool ends;			/* when the engine has returned */
static uint8_t message[512];		/* delivered when the engine has returned */
static size_t message_len;
static bool ignored[NODES + 1];

pid_t cfg_daemon_pid;
uint32_t cfg_daemon_answer_ms = 3600000;
bool cfg_daemon_waits, cfg_daemon_has_links;

/* Describes nodes 1 to 100.  Node 7 is the local one, node 9 is missing, node 10 is heard but in no
 * ring with it, and nodes with even numbers have an IPv6 address. */
static int
host_node_info(const struct cs_host *, size_t index, struct cs_node_info *ret_info)
{
	uint32_t id = (uint32_t) index + 1;

	if (index >= NODES)
		return -ENOENT;
	*ret_info = (struct cs_node_info) { .link = CS_LINK_DOWN };
	if (cfg_daemon_waits)
		return 0;
	*ret_info = (struct cs_node_info) {
		.node_id = id, .port = 5405, .local = id == LOCAL,
		.member = id != 9 && id != 10 && !ignored[id], .ignored = ignored[id],
		.link = id == LOCAL ? CS_LINK_LOCAL : id == 9 ? CS_LINK_DOWN : CS_LINK_UP,
		.mtu = 1400, .round_trip_ns = id == LOCAL ? 0 : 123456,
	};
	(void) snprintf(ret_info->name, sizeof ret_info->name,
	    id == 2 ? "K\xf6ln%u" : "n\"%u", id);
	(void) snprintf(ret_info->address, sizeof ret_info->address,
	    id % 2 == 0 ? "fd00::%x" : "10.0.0.%u", id);
	(void) snprintf(ret_info->local_address, sizeof ret_info->local_address, "10.0.0.7");
	return 0;
}

static int
host_node_link(const struct cs_host *host, size_t index, uint32_t link, struct cs_link_info *info,
    size_t size)
{
	struct cs_node_info node;
	uint32_t id = (uint32_t) index + 1, troubled = link == 2 ? id : 0;

	ck_assert_uint_eq(size, sizeof *info);
	if (host_node_info(host, index, &node) < 0)
		return -ENOENT;
	if (link == 1 || (link > 0 && !cfg_daemon_has_links))
		return -ENODEV;
	*info = (struct cs_link_info) { .node_id = node.node_id, .port = node.port,
	    .enabled = !node.ignored && troubled != 4, .in_use = link == 0 && node.member,
	    .loss_permille = troubled == 3 ? 105 : 0,
	    .mtu = node.mtu - link, .round_trip_ns = node.round_trip_ns };
	if (node.link != CS_LINK_DOWN && troubled != 4 && troubled != CFG_DAEMON_OUTSIDER) {
		info->tx_connected = troubled != 1;
		info->rx_connected = troubled != 2;
	}
	info->connected = info->tx_connected && info->rx_connected;
	memcpy(info->address, node.address, sizeof info->address);
	memcpy(info->local_address, node.local_address, sizeof info->local_address);
	if (link == 0)
		return 0;
	(void) snprintf(info->address, troubled == 4 ? 1 : sizeof info->address, "10.%u.0.%u", link,
	    id);
	(void) snprintf(info->local_address, sizeof info->local_address, "10.%u.0.7", link);
	return 0;
}

static int
host_ignore(struct cs_host *, const uint32_t *node_ids, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (node_ids[i] == LOCAL || node_ids[i] == 0 || node_ids[i] > NODES)
			return -EINVAL;
	memset(ignored, 0, sizeof ignored);
	for (size_t i = 0; i < count; i++)
		ignored[node_ids[i]] = true;
	return 0;
}

static int
host_command(struct cs_host *, enum cs_command command, const void *data, size_t len)
{
	switch (command) {
	case CS_COMMAND_REOPEN_LOGS:
		return len == 0 ? 0 : -EOPNOTSUPP;
	case CS_COMMAND_SHUTDOWN:
	case CS_COMMAND_KILL:
		ends = true;
		return len > 0 ? 0 : -EINVAL;
	case CS_COMMAND_LOAD:
		return len == 4 && memcmp(data, "cmap", 4) == 0 ? -EEXIST : 0;
	case CS_COMMAND_UNLOAD:
		return len == 4 && memcmp(data, "cmap", 4) == 0 ? 0 : -ENOENT;
	case CS_COMMAND_PATIENCE:
	case CS_COMMAND_PATHS:
	case CS_COMMAND_END_PROBATION:
	default:	/* tidy: open set */
		return -EOPNOTSUPP;
	}
}

static bool
host_may_change(const struct cs_host *, const struct cs_conn *conn)
{
	return conn->uid == getuid();
}

static int
host_store_get(struct cs_host *, const char *key, struct cs_value *ret_value)
{
	if (strcmp(key, "cfg.shutdown_timeout") != 0)
		return -ENOENT;
	*ret_value = (struct cs_value) { CS_VALUE_UINT32, &cfg_daemon_answer_ms, sizeof(uint32_t) };
	return 0;
}

static int
host_store_set(struct cs_host *, const struct cs_conn *, const char *key,
    const struct cs_value *value)
{
	ck_assert(strncmp(key, "config.reload_", 14) == 0
	    || strstr(key, "members.") != nullptr);
	ck_assert_uint_gt(value->len, 0);
	return 0;
}

static uint16_t
host_peer_version(const struct cs_host *, uint32_t node_id)
{
	return node_id == CFG_DAEMON_OUTSIDER ? 0 : cs_engine_descriptor.version;
}

static int
host_multicast(struct cs_host *, enum cs_guarantee guarantee, const struct iovec *iov,
    size_t count)
{
	if (count != 1 || guarantee != CS_AGREED || iov->iov_len > sizeof message)
		return -EMSGSIZE;
	memcpy(message, iov->iov_base, iov->iov_len);
	message_len = iov->iov_len;
	return 0;
}

/* All nodes except 9 and 10 are members. */
static void
ring_form(struct cs_host *host)
{
	struct cs_member member[NODES];
	struct cs_configuration ring = { .kind = CS_CONFIG_REGULAR, .ring = { .seq = 4 },
	    .members = member };

	for (uint32_t id = 1; id <= NODES; id++)
		if (id != 9 && id != 10)
			member[ring.member_count++] = (struct cs_member) { id, 1000 + id };
	cs_engine_descriptor.confchg(host->engine, &ring);
}

/* As in the daemon, the host does what an engine has requested after the engine has returned. */
static void
host_turned(void *data)
{
	const struct cs_host *host = data;
	size_t len = message_len;

	message_len = 0;
	if (len > 0)
		cs_engine_descriptor.deliver(host->engine, LOCAL, 1000 + LOCAL, message, len);
	if (ends)
		_exit(CFG_DAEMON_ENDED);
}

static void
host_prepare(struct cs_host *host)
{
	host->node_id = cfg_daemon_waits ? 0 : LOCAL;
	host->active = true;
	host->ops.node_info = host_node_info;
	host->ops.node_link = host_node_link;
	host->ops.ignore = host_ignore;
	host->ops.command = host_command;
	host->ops.conn_may_change = host_may_change;
	host->ops.peer_version = host_peer_version;
	host->ops.multicast = host_multicast;
	host->store_ops.get = host_store_get;
	host->store_ops.set = host_store_set;
}

void
cfg_daemon_start(void)
{
	static const struct mock_daemon daemon = {
		.service = "cfg", .backlog_bytes_max = 1024, .grace_ns = 1,
		.prepare = host_prepare, .started = ring_form, .turned = host_turned,
	};

	cfg_daemon_pid = mock_daemon_start(&daemon);
}

void
cfg_daemon_stop(void)
{
	mock_daemon_stop(cfg_daemon_pid);
}

bool
cfg_daemon_ended(void)
{
	int status = 0;

	ck_assert_int_eq(waitpid(cfg_daemon_pid, &status, 0), cfg_daemon_pid);
	return WIFEXITED(status) && WEXITSTATUS(status) == CFG_DAEMON_ENDED;
}
