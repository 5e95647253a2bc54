/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The limit of connections, which is for all servers together.  It is lower than the setting when
 * the descriptors would run out first.  Beyond it there is room for the administrator's tools,
 * which must be able to show who has the connections, and to raise the limit.
 */
#include "config.h"
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include <corosync/util/proc.h>
#include "exec/ipc/internal.h"

#define TOOLS_CONNECTIONS	64u	/* a tool has up to four */
#define RESERVE_FDS		(TOOLS_CONNECTIONS + 128u)	/* the rest is the daemon's */
#define TOOLS_PREFIX		"corosync-"
#define TELL_NS			(10 * SEC_NS)	/* between two log lines */

/* Programs of root fill the limit as well, so the name tells the tools from them.  Root is trusted:
 * a process whose name cannot be read, as in another pid namespace, counts as a tool. */
static bool
is_tool(const struct ucred *peer)
{
	char name[16];

	if (peer->uid != 0 && peer->uid != geteuid())
		return false;
	proc_read(peer->pid, "comm", name, sizeof name);
	return name[0] == '\0' || strstr(name, TOOLS_PREFIX) != nullptr;
}

static size_t
connections_count(const struct ipc_shared *shared)
{
	const struct ipc_server *server;
	size_t count = 0;

	TAILQ_FOREACH(server, &shared->servers, link)
		count += (size_t) server->stats.active;
	return count;
}

bool
ipc_admit(struct ipc_server *server, const struct ucred *peer)
{
	const size_t fds = server->shared->fds_max, count = connections_count(server->shared);
	const size_t room = fds - (fds / 2 < RESERVE_FDS ? fds / 2 : RESERVE_FDS);
	const uint64_t *setting = server->config.clients_max;
	const bool is_set = setting != nullptr && *setting <= room;
	const size_t limit = is_set ? (size_t) *setting : room;

	/* A reload may have lowered the limit below the count, so only descriptors limit tools. */
	if (count < limit || (count < room + TOOLS_CONNECTIONS && is_tool(peer)))
		return true;
	if (limiter_due(&server->full_limiter, clock_now_ns(), TELL_NS))
		ipc_log(server, LOG_WARNING, "%s: refused client pid %d (uid %u): there are %zu "
		    "connections, and %s is %zu; raise it%s", server->name, (int) peer->pid,
		    (unsigned int) peer->uid, count, is_set ? "system.client_limit in corosync.conf"
		    : "the daemon's hard limit of open files (LimitNOFILE, ulimit -Hn)",
		    is_set ? limit : fds, is_set ? "" : " to reach system.client_limit");
	return false;
}
