/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * crowd PROCESSES HANDLES MEMBERS SENDERS BYTES: many clients of libcpg.
 *
 * Each process connects so many times.  Each connection joins a group that has MEMBERS processes.
 * On SIGUSR1 to the process group, the first SENDERS members of each group send BYTES.
 * A process prints "joined" when all its groups are complete, and "received" when it has got and
 * checked all messages of a round.  After an error it prints the name of that, and ends.
 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <corosync/cpg.h>

#include "test/support/bypassing.h"

#define TRIES		6000
#define PAUSE_US	10000

static size_t handles, members, senders, bytes, complete, received;
static uint8_t *content;
static volatile sig_atomic_t send_due;

static void
require(cs_error_t error, const char *what)
{
	if (error == CS_OK)
		return;
	printf("%s: %s\n", what, cs_strerror(error));
	exit(EXIT_FAILURE);
}

/* Whether the call is to be repeated. */
static int
again(cs_error_t error, const char *what, int tries)
{
	if (error == CS_ERR_TRY_AGAIN && tries < TRIES)
		return usleep(PAUSE_US) <= 0;
	require(error, what);
	return 0;
}

static void
on_signal(int number)
{
	send_due = number;
}

static void
on_message(cpg_handle_t, const struct cpg_name *, uint32_t, uint32_t, void *data,
    size_t len)
{
	require(len == bytes && memcmp(data, content, len) == 0 ? CS_OK : CS_ERR_MESSAGE_ERROR,
	    "content");
	if (++received % (handles * senders) == 0)
		puts("received");
}

static void
on_change(cpg_handle_t, const struct cpg_name *, const struct cpg_address *,
    size_t count, const struct cpg_address *, size_t,
    const struct cpg_address *, size_t joined_count)
{
	if (joined_count > 0 && count == members && ++complete == handles)
		puts("joined");
}

static void
connect_one(int poller, size_t process, size_t index, cpg_handle_t *ret_cpg)
{
	const cpg_model_v1_data_t callbacks = { .cpg_deliver_fn = on_message,
	    .cpg_confchg_fn = on_change };
	struct epoll_event event = { .events = EPOLLIN };
	struct cpg_name name;
	int fd;

	name.length = (uint32_t) snprintf(name.value, sizeof name.value, "crowd.%d.%zu.%zu",
	    (int) getppid(), process / members, index);
	for (int i = 0; again(bypassing_initialize(ret_cpg, callbacks), "cpg_initialize", i); i++)
		;
	for (int i = 0; again(cpg_join(*ret_cpg, &name), "cpg_join", i); i++)
		;
	require(cpg_fd_get(*ret_cpg, &fd), "cpg_fd_get");
	event.data.u64 = *ret_cpg;
	require(epoll_ctl(poller, EPOLL_CTL_ADD, fd, &event) == 0 ? CS_OK : CS_ERR_LIBRARY, "poll");
}

[[noreturn]] static void
member_run(size_t process)
{
	const struct iovec iov = { content, bytes };
	cpg_handle_t *cpg = calloc(handles, sizeof *cpg);
	const int poller = epoll_create1(0);
	struct epoll_event event;
	sigset_t none;

	require(cpg != nullptr && poller >= 0 ? CS_OK : CS_ERR_NO_MEMORY, "start");
	(void) prctl(PR_SET_PDEATHSIG, SIGKILL);
	(void) sigemptyset(&none);
	for (size_t k = 0; k < handles; k++)
		connect_one(poller, process, k, &cpg[k]);
	for (;;) {
		if (epoll_pwait(poller, &event, 1, -1, &none) == 1)
			require(cpg_dispatch(event.data.u64, CS_DISPATCH_ALL), "cpg_dispatch");
		for (size_t k = 0; send_due && process % members < senders && k < handles; k++)
			for (int i = 0; again(cpg_mcast_joined(cpg[k], CPG_TYPE_AGREED, &iov, 1),
			    "cpg_mcast_joined", i); i++)
				;
		send_due = 0;
	}
}

int
main(int argc, char **argv)
{
	size_t processes = 0;
	size_t *const numbers[] = { &processes, &handles, &members, &senders, &bytes };
	sigset_t blocked;

	for (int i = 0; i < 5; i++)
		if (argc != 6 || (*numbers[i] = strtoul(argv[i + 1], nullptr, 10)) == 0)
			require(CS_ERR_INVALID_PARAM, "arguments");
	content = malloc(bytes);
	require(content != nullptr ? CS_OK : CS_ERR_NO_MEMORY, "start");
	for (size_t i = 0; i < bytes; i++)
		content[i] = (uint8_t) (1 + i % 251);
	(void) setvbuf(stdout, nullptr, _IOLBF, 0);
	(void) setpgid(0, 0);
	(void) sigemptyset(&blocked);
	(void) sigaddset(&blocked, SIGUSR1);
	(void) sigprocmask(SIG_BLOCK, &blocked, nullptr);
	(void) signal(SIGUSR1, on_signal);
	for (size_t i = 0; i < processes; i++) {
		const pid_t pid = fork();

		require(pid >= 0 ? CS_OK : CS_ERR_NO_RESOURCES, "fork");
		if (pid == 0)
			member_run(i);
	}
	return (int) sleep(900);
}
