/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The program in C of replica_lead.test, which describes its input and its events.
 *
 *	usage: candidate c NODE EVENTS LEASE-SECONDS
 */
#include <assert.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <corosync/replica.h>

#define STOP_US		300000

static replica_handle_t handle;
static const char *node;
static int events;
static bool is_finalizing, is_closing, is_stuck, works;

static void
event_write(const char *event)
{
	(void) dprintf(events, "%s %s\n", node, event);
}

static const char *
line_read(void)
{
	static char line[32];

	if (fgets(line, sizeof line, stdin) == nullptr)
		exit(1);
	line[strcspn(line, "\n")] = '\0';
	return line;
}

static void
work_set(bool leads)
{
	if (leads == works)
		return;
	works = leads;
	if (is_stuck)
		(void) line_read();
	is_stuck = false;
	if (!leads)
		(void) usleep(STOP_US);
	event_write(leads ? "leads" : "stops");
}

static void
changed(void *, const struct replica_status *status)
{
	assert(!is_finalizing);
	work_set(status->leader_until_ns != 0);
}

static int
apply(void *context, const void *data, size_t len, void *request)
{
	(void) context, (void) data, (void) len;
	return request != nullptr ? -1 : 0;
}

static int
snapshot(void *context, int fd)
{
	(void) context, (void) fd;
	return 0;
}

static int
restore(void *context, const void *data, size_t len)
{
	(void) context, (void) data, (void) len;
	return 0;
}

static void
line_obey(const char *line)
{
	is_stuck = strcmp(line, "stuck") == 0;
	is_finalizing = strcmp(line, "finalize") == 0;
	is_closing = is_finalizing || strcmp(line, "close") == 0;
	if (is_stuck || strcmp(line, "resign") == 0) {
		(void) replica_resign(handle);
		event_write("resigned");
	} else if (strcmp(line, "fail") == 0) {
		(void) replica_submit(handle, "", 0, -1, &handle);
	} else if (strcmp(line, "hang") == 0) {
		(void) line_read();
	}
}

/* The work goes on for a part of the lease that remains. */
static cs_error_t
finalize(void)
{
	const cs_error_t error = replica_finalize(handle);

	(void) sleep(1);
	work_set(false);
	return error;
}

int
main(int argc, char **argv)
{
	const replica_callbacks_t callbacks = { apply, snapshot, restore, nullptr, changed };
	struct replica_options options = { .version = 1 };
	struct pollfd fds[] = { { 0, POLLIN, 0 }, { -1, POLLIN, 0 }, { -1, POLLIN, 0 } };
	sigset_t stop;

	if (argc != 5)
		return 2;
	options.lease_ms = 1000 * (uint32_t) strtoul(argv[4], nullptr, 10);
	node = argv[2];
	events = open(argv[3], O_WRONLY | O_APPEND | O_CREAT, 0644);
	(void) setvbuf(stdin, nullptr, _IONBF, 0);
	(void) sigemptyset(&stop);
	(void) sigaddset(&stop, SIGTERM);
	(void) sigprocmask(SIG_BLOCK, &stop, nullptr);
	fds[1].fd = signalfd(-1, &stop, 0);
	if (replica_initialize(&handle, argv[1], &callbacks, &options, nullptr) != CS_OK
	    || replica_fd_get(handle, &fds[2].fd) != CS_OK)
		return 1;
	while (!is_closing && poll(fds, 3, -1) > 0 && fds[1].revents == 0)
		if (fds[0].revents != 0)
			line_obey(line_read());
		else if (replica_dispatch(handle, CS_DISPATCH_ONE) != CS_OK)
			return 1;
	if ((is_finalizing ? finalize() : replica_close(handle, REPLICA_CLOSE_MS, nullptr))
	    != CS_OK)
		return 1;
	event_write("closed");
	return 0;
}
