/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A member of a process group that libsam supervises.
 *	usage: samproc INTERVAL_MS POLICY [DELAY_MS]
 * POLICY is a number of sam_recovery_policy_t.  The group is "sam".  The program is a member of the
 * group "before" when it registers, and its instances are not.  It prints
 *
 *	instance N PID		sam_register() has returned
 *	started PID		sam_start() has returned
 *	refused PID ERROR	the same, with an error
 *	members COUNT NODE/PID...
 *
 * With DELAY_MS it waits so long before sam_start(), and handles SIGTERM.  SIGUSR1 then calls
 * sam_finalize().
 *
 * SIGUSR1 lets an instance mark itself as failed, and SIGUSR2 lets it hang.  The supervisor passes
 * them on.
 */
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/cpg.h>
#include <corosync/sam.h>

#include "test/support/bypassing.h"

#define TURN_MS	50

static volatile sig_atomic_t wish;

static void
on_signal(int number)
{
	wish = number;
}

static void
on_finalize(int)
{
	(void) sam_finalize();
}

static void
on_message(cpg_handle_t, const struct cpg_name *, uint32_t, uint32_t,
    void *, size_t)
{
}

static void
on_change(cpg_handle_t, const struct cpg_name *, const struct cpg_address *members,
    size_t member_count, const struct cpg_address *, size_t,
    const struct cpg_address *, size_t)
{
	printf("members %zu", member_count);
	for (size_t i = 0; i < member_count; i++)
		printf(" %u/%u", members[i].nodeid, members[i].pid);
	putchar('\n');
}

/* False: the daemon is not there yet. */
static bool
join(const char *name, cpg_handle_t *ret_handle, int *ret_fd)
{
	const cpg_model_v1_data_t callbacks = { .cpg_deliver_fn = on_message,
	    .cpg_confchg_fn = on_change };
	struct cpg_name group = { .length = (uint32_t) strlen(name) };

	memcpy(group.value, name, group.length);
	if (bypassing_initialize(ret_handle, callbacks) != CS_OK)
		return false;
	if (cpg_fd_get(*ret_handle, ret_fd) == CS_OK && cpg_join(*ret_handle, &group) == CS_OK)
		return true;
	(void) cpg_finalize(*ret_handle);
	return false;
}

static void
serve(void)
{
	cpg_handle_t handle = 0;
	int fd = -1;

	for (;;) {
		struct pollfd poller = { .events = POLLIN };

		if (fd < 0 && !join("sam", &handle, &fd))
			fd = -1;
		poller.fd = fd;
		(void) poll(&poller, 1, TURN_MS);
		if (fd >= 0 && cpg_dispatch(handle, CS_DISPATCH_ALL) != CS_OK) {
			(void) cpg_finalize(handle);
			fd = -1;
		}
		if (wish == SIGUSR1 && sam_mark_failed() != CS_OK)
			return;
		while (wish == SIGUSR2)
			(void) pause();
		if (sam_hc_send() != CS_OK)
			return;
	}
}

int
main(int argc, char **argv)
{
	const struct sigaction action = { .sa_handler = on_signal };
	const struct sigaction finalize = { .sa_handler = on_finalize };
	unsigned int instance, tries = 200;
	cpg_handle_t handle;
	cs_error_t error;
	int fd;

	if (argc < 3 || argc > 4)
		return 2;
	(void) setvbuf(stdout, nullptr, _IOLBF, 0);
	while (tries > 0 && !join("before", &handle, &fd)) {
		(void) usleep(1000 * TURN_MS);
		tries--;
	}
	error = sam_initialize((int) strtol(argv[1], nullptr, 10),
	    (sam_recovery_policy_t) strtol(argv[2], nullptr, 10));
	if (error == CS_OK)
		error = sam_register(&instance);
	if (error != CS_OK) {
		(void) fprintf(stderr, "samproc: %s\n", cs_strerror(error));
		return 1;
	}
	printf("instance %u %d\n", instance, (int) getpid());
	(void) sigaction(SIGUSR1, &action, nullptr);
	(void) sigaction(SIGUSR2, &action, nullptr);
	if (argc == 4) {
		(void) sigaction(SIGTERM, &action, nullptr);
		(void) sigaction(SIGUSR1, &finalize, nullptr);
		(void) usleep(1000 * (unsigned int) strtoul(argv[3], nullptr, 10));
	}
	error = sam_start();
	if (error != CS_OK) {
		printf("refused %d %s\n", (int) getpid(), cs_strerror(error));
		return 3;
	}
	printf("started %d\n", (int) getpid());
	serve();
	return 4;
}
