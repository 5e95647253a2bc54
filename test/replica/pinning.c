/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * One replica with a real daemon, for test_replica_pins.sh.  It runs one case, and exits with 0 if
 * the library has kept its promises.
 *
 *	usage: pinning plain|pinned|digest|supervised DIRECTORY
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/replica.h>
#include <corosync/sam.h>

#define REQUIRE(condition)	require(condition, #condition)
#define STATE_BYTES		(64u << 20)	/* so that the store needs many writes */
#define COMMANDS_BESIDE		20
#define SAM_INTERVAL_MS		1500

static const char *mode;
static replica_handle_t handle;
static char command[REPLICA_COMMAND_MAX];
static uint64_t sum, applied_count, done_count;
static _Atomic uint64_t pinned_sum, started_count, ended_count;
static _Atomic bool may_end;

static void
require(bool holds, const char *text)
{
	if (holds)
		return;
	fprintf(stderr, "%s: this does not hold: %s\n", mode, text);
	exit(1);
}

static bool
mode_is(const char *name)
{
	return strcmp(mode, name) == 0;
}

static void
heartbeats_miss(void)
{
	if (mode_is("supervised"))
		(void) usleep(2 * SAM_INTERVAL_MS * 1000);
}

static int
apply(void *, const void *, size_t, void *)
{
	sum++;
	applied_count++;
	return 0;
}

static int
state_write(uint64_t value, int fd)
{
	return write(fd, &value, sizeof value) == sizeof value
	    && ftruncate(fd, value > 0 ? STATE_BYTES : sizeof value) == 0 ? 0 : -1;
}

/* The function outlasts the call of replica_close(), unless that waits. */
static void
release_await(void)
{
	while (!may_end)
		(void) usleep(1000);
	(void) usleep(300000);
	ended_count++;
}

static int
view_write(void *view, int fd)
{
	REQUIRE(view == &sum);
	release_await();
	return state_write(pinned_sum, fd);
}

static int
view_digest(void *view, void *digest)
{
	REQUIRE(view == &sum);
	REQUIRE(replica_digest_async(handle, view_digest, view) == CS_ERR_BAD_OPERATION);
	release_await();
	*(uint64_t *) digest = pinned_sum;
	return sizeof(uint64_t);
}

static int
snapshot(void *, int fd)
{
	heartbeats_miss();
	if (sum == 0 || mode_is("digest"))
		return state_write(sum, fd);
	started_count++;
	pinned_sum = sum;
	if (mode_is("plain"))
		return state_write(sum, fd);
	REQUIRE(replica_digest_async(handle, view_digest, &sum) == CS_ERR_BAD_OPERATION);
	REQUIRE(replica_snapshot_async(handle + 1, view_write, &sum) == CS_ERR_BAD_HANDLE);
	REQUIRE(replica_snapshot_async(handle, view_write, &sum) == CS_OK);
	REQUIRE(replica_snapshot_async(handle, view_write, &sum) == CS_ERR_EXIST);
	return -1;
}

static int
restore(void *, const void *data, size_t)
{
	heartbeats_miss();
	memcpy(&sum, data, sizeof sum);
	return 0;
}

static int
digest(void *, void *)
{
	heartbeats_miss();
	started_count++;
	if (mode_is("digest"))
		REQUIRE(replica_digest_async(handle, view_digest, &sum) == CS_OK);
	return -1;
}

static void
done(void *, void *, replica_outcome_t outcome)
{
	REQUIRE(outcome == REPLICA_APPLIED);
	done_count++;
}

static void
replica_open(const char *directory)
{
	const replica_callbacks_t callbacks = { apply, snapshot, restore, done, nullptr };
	const struct replica_options options = { .count = 1, .directory = directory,
	    .digest = mode_is("digest") || mode_is("supervised") ? digest : nullptr };

	REQUIRE(replica_initialize(&handle, mode, &callbacks, &options, nullptr) == CS_OK);
}

static void
callback_run(void)
{
	struct pollfd fd = { .events = POLLIN };
	cs_error_t error;

	REQUIRE(replica_fd_get(handle, &fd.fd) == CS_OK);
	(void) poll(&fd, 1, SAM_INTERVAL_MS / 10);
	error = replica_dispatch(handle, CS_DISPATCH_ONE_NONBLOCKING);
	REQUIRE(error == CS_OK || error == CS_ERR_TRY_AGAIN);
	if (mode_is("supervised"))
		REQUIRE(sam_hc_send() == CS_OK);
}

static void
command_run(size_t len, const _Atomic uint64_t *unless)
{
	const uint64_t awaited = done_count + 1;

	REQUIRE(replica_submit(handle, command, len, -1, nullptr) == CS_OK);
	while (done_count < awaited && (unless == nullptr || *unless == 0))
		callback_run();
}

/* Large commands cause a compaction.  The close begins right after its callback. */
static void
close_run(const char *directory)
{
	replica_open(directory);
	while (started_count == 0)
		command_run(mode_is("digest") ? 1 : sizeof command, &started_count);
	for (int i = 0; i < COMMANDS_BESIDE && !mode_is("plain"); i++)
		command_run(1, nullptr);
	may_end = true;
	REQUIRE(replica_close(handle, 600000, nullptr) == CS_OK);
	REQUIRE(started_count == 1 && ended_count == !mode_is("plain"));
}

static void
reopen_run(const char *directory)
{
	const uint64_t closed_sum = sum, snapshot_sum = pinned_sum;

	sum = applied_count = 0;
	replica_open(directory);
	command_run(1, nullptr);
	REQUIRE(sum > closed_sum && sum - applied_count == snapshot_sum);
	REQUIRE(replica_close(handle, 0, nullptr) == CS_OK);
}

/* The first start runs all three callbacks. */
static void
supervised_run(const char *directory)
{
	unsigned int instance;

	REQUIRE(sam_initialize(SAM_INTERVAL_MS, SAM_RECOVERY_POLICY_RESTART) == CS_OK);
	REQUIRE(sam_register(&instance) == CS_OK);
	if (instance > 1)
		(void) sam_finalize();
	REQUIRE(instance == 1);
	REQUIRE(sam_start() == CS_OK);
	replica_open(directory);
	while (started_count == 0)
		callback_run();
	command_run(1, nullptr);
	REQUIRE(replica_close(handle, 0, nullptr) == CS_OK && sam_finalize() == CS_OK);
}

int
main(int argc, char **argv)
{
	if (argc != 3)
		return 2;
	mode = argv[1];
	(void) alarm(300);
	if (mode_is("supervised"))
		supervised_run(argv[2]);
	else
		close_run(argv[2]);
	if (mode_is("plain") || mode_is("pinned"))
		reopen_run(argv[2]);
	return 0;
}
