/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "test/support/libcheck.h"
#include "test/support/mock_daemon.h"
#include "test/support/quorum_daemon.h"

static pid_t daemon_pid;
static int test_fd, daemon_fd;		/* the ends of the socket for steps and their answers */

static void
ring_change(const struct cs_host *host, const struct quorum_step *step)
{
	struct cs_member member[QUORUM_DAEMON_NODES];
	struct cs_configuration ring = {
		.kind = CS_CONFIG_REGULAR, .members = member,
		.ring = { step->members[0], step->ring_seq, 7 },
	};

	while (ring.member_count < QUORUM_DAEMON_NODES && step->members[ring.member_count] != 0) {
		member[ring.member_count] =
		    (struct cs_member) { step->members[ring.member_count], 1 };
		ring.member_count++;
	}
	cs_engine_descriptor.confchg(host->engine, &ring);
}

static int32_t
on_step(int32_t fd, int32_t, void *data)
{
	struct cs_host *host = data;
	struct quorum_step step;
	struct cs_quorum result;

	if (read(fd, &step, sizeof step) != (ssize_t) sizeof step)
		_exit(0);
	host->quorum = (struct cs_quorum) {
		.size = sizeof host->quorum, .provider = step.has_provider ? "test" : nullptr,
		.quorate = step.quorate, .total_votes = step.total_votes,
	};
	result = host->quorum;
	host->quorum.quorate = step.quorate && !step.in_doubt;
	host->active = false;
	if (step.ring_seq != 0)
		ring_change(host, &step);
	host->active = !step.aborted;
	if (!step.aborted)
		cs_engine_descriptor.quorum(host->engine, &result);
	(void) !write(fd, "+", 1);
	return 0;
}

static void
host_prepare(struct cs_host *host)
{
	host->quorum.provider = "test";
	(void) close(test_fd);
	if (qb_loop_poll_add(mock_daemon_loop, QB_LOOP_MED, daemon_fd, POLLIN, host, on_step) < 0)
		_exit(1);
}

void
quorum_daemon_start(void)
{
	static const struct mock_daemon daemon = {
		.service = "quorum", .backlog_bytes_max = 65536, .grace_ns = 1000000000,
		.prepare = host_prepare,
	};
	int ends[2];

	ck_assert_int_eq(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends), 0);
	test_fd = ends[0];
	daemon_fd = ends[1];
	daemon_pid = mock_daemon_start(&daemon);
	(void) close(daemon_fd);
}

void
quorum_daemon_step(const struct quorum_step *step)
{
	char byte = '?';

	ck_assert_int_eq(write(test_fd, step, sizeof *step), sizeof *step);
	ck_assert_int_eq(read(test_fd, &byte, 1), 1);
}

void
quorum_daemon_stop(void)
{
	mock_daemon_stop(daemon_pid);
	(void) close(test_fd);
}
