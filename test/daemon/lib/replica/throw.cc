/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A replica whose callback throws an exception, which the program catches.  The exit status is 0
 * if the replica has stopped and can be closed, and 3 if `close` has found no committed command.
 *
 *	usage: throw apply|snapshot|restore|done|changed|close [DIRECTORY]
 */
#include <dirent.h>
#include <poll.h>
#include <unistd.h>

#include <cassert>
#include <cstring>
#include <string>
#include <thread>

#include <corosync/replica.h>

static std::string thrower;
static replica_handle_t handle;
static bool has_thrown;

static int
called(const char *name)
{
	assert(!has_thrown);
	has_thrown = thrower == name;
	if (has_thrown)
		throw 1;
	return 0;
}

static int
descriptor_count()
{
	DIR *directory = opendir("/proc/self/fd");
	int count = 0;

	while (readdir(directory) != nullptr)
		count++;
	closedir(directory);
	return count;
}

static void
dispatch_throws()
{
	struct replica_status status;

	std::thread([] {
		try {
			replica_dispatch(handle, CS_DISPATCH_BLOCKING);
		} catch (int) {
		}
	}).join();
	assert(has_thrown);
	assert(replica_dispatch(handle, CS_DISPATCH_BLOCKING) == CS_ERR_FAILED_OPERATION);
	assert(replica_status_get(handle, &status) == CS_OK && status.state == REPLICA_STOPPED);
	assert(strstr(status.reason, "exception") != nullptr);
	assert(replica_close(handle, 2000, nullptr) == CS_OK);
}

/* A replica that closes applies the commands that are committed already. */
static void
close_throws()
{
	struct replica_status status = {};
	struct pollfd pending = { -1, POLLIN, 0 };

	replica_fd_get(handle, &pending.fd);
	while (status.applied == 0 || status.leader_until_ns == 0 || poll(&pending, 1, 0) != 0) {
		poll(&pending, 1, 10);
		replica_dispatch(handle, CS_DISPATCH_ALL);
		replica_status_get(handle, &status);
	}
	/* The library also wakes an idle leader every few seconds, to detect a hang.  Just after
	 * that, only the committed command makes the descriptor readable. */
	poll(&pending, 1, -1);
	replica_dispatch(handle, CS_DISPATCH_ALL);
	thrower = "apply";
	replica_submit(handle, "x", 1, -1, nullptr);
	poll(&pending, 1, -1);
	try {
		replica_close(handle, 30000, nullptr);
	} catch (int) {
	}
	if (!has_thrown)
		_exit(3);
	assert(replica_finalize(handle) == CS_ERR_BAD_HANDLE);
}

int
main(int, char **argv)
{
	const int before = descriptor_count();
	struct replica_options options = {};
	const replica_callbacks_t calls = {
		[](void *, const void *, size_t, void *) { return called("apply"); },
		[](void *, int) { return called("snapshot"); },
		[](void *, const void *, size_t) { return called("restore"); },
		[](void *, void *, replica_outcome_t) { called("done"); },
		[](void *, const struct replica_status *) { called("changed"); },
	};

	alarm(60);
	thrower = argv[1];
	options.count = 1;
	options.directory = argv[2];
	assert(replica_initialize(&handle, argv[2] != nullptr ? "disk" : argv[1], &calls,
	    &options, nullptr) == CS_OK);
	assert(replica_submit(handle, "x", 1, -1, nullptr) == CS_OK);
	if (thrower == "close")
		close_throws();
	else
		dispatch_throws();
	while (descriptor_count() > before)
		usleep(10000);
	return 0;
}
