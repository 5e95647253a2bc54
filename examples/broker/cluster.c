/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * All that the broker needs of libcorosync_replica.  One command is under way at a time, and the
 * operations that come meanwhile form the next one.  So the commands grow with the load.
 */
#include "broker.h"

#include <unistd.h>

#include <corosync/replica.h>

#define COMMAND_TIMEOUT_MS 5000	/* longer than the ring waits for a silent node by default */
#define WAITING_BYTES_MAX (4u << 20)
#define VERSION_EXPIRY 1	/* Brokers of version 0 keep messages for ever. */

static replica_handle_t replica;
static struct replica_status status;	/* as of the last change or beat */
static uint64_t self;		/* our id as the holder of messages */
static bool is_replicated;
static bool is_ready;		/* Our last command was applied. */
static bool is_under_way;
static char *waiting;
static size_t waiting_size, waiting_room;

/* This is the one answer to each doubt about our operations.  The clients fail over, and send again
 * what was not accepted.  We go on under a new id.  The old one falls silent, so the messages that
 * it holds are released like those of a dead broker. */
static void
begin_anew(const char *reason)
{
	if (is_ready)
		say("not serving: %s", reason);
	clients_dismiss();
	is_ready = false;
	waiting_size = 0;
	self = random_id();
}

/* The library calls this when a majority has the command.  All brokers skip the same bad bytes. */
static int
on_apply(void *context, const void *data, size_t size, void *request)
{
	(void) context;
	if (!queues_apply(data, size, request != NULL))
		say("ignoring a command that no broker has written");
	return 0;
}

static void
on_done(void *context, void *request, replica_outcome_t outcome)
{
	(void) context, (void) request;
	is_under_way = false;
	if (outcome != REPLICA_APPLIED) {
		begin_anew("a majority of the brokers does not answer");
	} else if (!is_ready) {
		is_ready = true;
		replica_status_get(replica, &status);
		say("serving");
	}
}

/* A child writes the snapshot, so that the clients need not wait for it. */
static int
on_snapshot(void *context, int fd)
{
	pid_t child = fork();
	FILE *file;

	(void) context;
	if (child != 0)
		return child;
	file = fdopen(fd, "w");
	return file != NULL && queues_save(file) ? 0 : -1;
}

static int
on_restore(void *context, const void *data, size_t size)
{
	(void) context;
	begin_anew("this broker has fallen behind the others");
	queues_clear();
	return queues_apply(data, size, false) ? 0 : -1;
}

static void
on_changed(void *context, const struct replica_status *news)
{
	static struct replica_status told;

	(void) context;
	if (strcmp(news->reason, told.reason) != 0)
		say("%s", news->reason);
	if (news->origin != told.origin && news->start == REPLICA_START_LOST)
		say("the earlier queues were lost, and these began empty");
	if (news->origin != told.origin && news->start == REPLICA_START_UNKNOWN)
		say("the queues began empty, and it is unknown whether there were earlier ones");
	status = told = *news;
}

/* Returns the descriptor for cluster_dispatch(), or -1 without replication. */
int
cluster_begin(bool is_alone, const char *directory)
{
	static const replica_callbacks_t callbacks = {
		.apply = on_apply, .snapshot = on_snapshot, .restore = on_restore,
		.done = on_done, .changed = on_changed
	};
	struct replica_options options = { .directory = directory, .version = VERSION_EXPIRY };
	cs_error_t error;
	int fd;

	begin_anew("");
	is_replicated = !is_alone;
	if (is_alone)
		return -1;
	error = replica_initialize(&replica, "broker", &callbacks, &options, NULL);
	if (error != CS_OK || (error = replica_fd_get(replica, &fd)) != CS_OK)
		die("cannot start the replica: %s", cs_strerror(error));
	if (replica_status_get(replica, &status) == CS_OK && status.cause == REPLICA_CAUSE_DISK)
		die("%s", status.reason);
	return fd;
}

/* The other brokers need not wait for this one, and do not count it as lost. */
void
cluster_end(void)
{
	replica_closed_t closed;

	begin_anew("this broker ends");
	if (is_replicated && replica_close(replica, REPLICA_CLOSE_MS, &closed) == CS_OK
	    && closed != REPLICA_CLOSED_KEPT)
		say(closed == REPLICA_CLOSED_ENDED ? "this was the last broker, so the queues end"
		    : "the other brokers have not confirmed that they have the queues");
}

void
cluster_dispatch(void)
{
	cs_error_t error = replica_dispatch(replica, CS_DISPATCH_ALL);

	if (error != CS_OK)
		die("the replica has stopped");
}

void
cluster_submit(struct op *op)
{
	if (waiting_size + OP_BYTES_MAX > waiting_room) {
		waiting_room = 2 * (waiting_size + OP_BYTES_MAX);
		waiting = resize(waiting, waiting_room);
	}
	op->broker = self;
	waiting_size += op_encode(op, waiting + waiting_size);
}

/* Makes a command of the waiting operations.  Returns true if it is applied already, which happens
 * only without replication. */
bool
cluster_flush(void)
{
	static char command[REPLICA_COMMAND_MAX];
	size_t most = MIN(waiting_size, sizeof command), size = 0, used;
	cs_error_t error;
	struct op op;

	if (is_under_way || waiting_size == 0)
		return false;
	while ((used = op_decode(&op, waiting + size, most - size)) > 0)
		size += used;
	memcpy(command, waiting, size);
	waiting_size -= size;
	memmove(waiting, waiting + size, waiting_size);
	if (!is_replicated) {
		on_apply(NULL, command, size, command);
		on_done(NULL, command, REPLICA_APPLIED);
		return true;
	}
	error = replica_submit(replica, command, size, COMMAND_TIMEOUT_MS, command);
	if (error != CS_OK) {
		cluster_dispatch();	/* This tells why the replica has stopped. */
		die("cannot submit a command: %s", cs_strerror(error));
	}
	is_under_way = true;
	return false;
}

/* The beat tells the others that we are alive.  Its outcome tells us whether we reach a majority,
 * also while the clients are idle. */
void
cluster_beat(void)
{
	cluster_submit(&(struct op) { .kind = OP_BEAT });
	if (!is_replicated || (replica_status_get(replica, &status) == CS_OK
	    && status.leader_until_ns / 1000000 > (uint64_t) now_ms()))
		cluster_submit(&(struct op) { .kind = OP_TICK, .number = wall_ms() });
}

void
cluster_expired(uint64_t broker)
{
	if (broker == self)
		begin_anew("the other brokers have not heard this one for too long");
}

void
cluster_restart(void)
{
	cs_error_t error = is_replicated ? replica_restart(replica) : CS_ERR_EXIST;

	if (error == CS_ERR_EXIST)
		say("the brokers have a majority, so they need no restart");
	else
		say("asked to go on without the lost brokers: %s", cs_strerror(error));
}

bool
cluster_is_durable(void)
{
	return status.durable != 0;
}

/* The queues would differ if only some brokers let a message expire. */
bool
cluster_knows_expiry(void)
{
	return !is_replicated || status.lowest_version >= VERSION_EXPIRY;
}

bool
cluster_is_ready(void)
{
	return is_ready;
}

/* While this is true, nothing is read from the clients. */
bool
cluster_is_behind(void)
{
	return waiting_size > WAITING_BYTES_MAX;
}
