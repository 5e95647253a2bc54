/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The server: the callbacks of its replica, its clients, and its main loop under SAM.  A request is
 * one datagram of text, and the text of a deposit is also the replicated command.
 */
#include <err.h>
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <corosync/replica.h>
#include <corosync/sam.h>

#include "database.h"

#define HEALTH_MS 2000		/* A server whose main loop stops for so long is replaced. */
#define TIMEOUT_MS 10000	/* So long a request waits for a majority. */
#define TEXT_BYTES_MAX 4096
#define USAGE "error: use deposit ID ACCOUNT AMOUNT [MEMO], or balance ACCOUNT"

struct request {
	struct sockaddr_un client;
	socklen_t client_len;
	char account[65];	/* whose balance is wanted; empty for a deposit */
	bool is_new;		/* the result of a deposit */
};

static replica_handle_t replica;
static int listener;
static volatile sig_atomic_t ending;

static bool
deposit_parse(const char *text, struct deposit *deposit)
{
	char amount[10];
	int end = 0;

	if (sscanf(text, "deposit %64s %64s %9[0-9]%n", deposit->id, deposit->account, amount,
	    &end) != 3)
		return false;
	deposit->amount = strtoll(amount, NULL, 10);
	deposit->memo = text + end + strspn(text + end, " ");
	return text[end] == '\0' || text[end] == ' ';
}

static void
request_end(struct request *request, const char *answer)
{
	sendto(listener, answer, strlen(answer), MSG_DONTWAIT, (struct sockaddr *) &request->client,
	    request->client_len);
	free(request);
}

static void
balance_send(struct request *request)
{
	const int64_t balance = database_balance(request->account);
	char answer[32];

	snprintf(answer, sizeof answer, "ok %" PRId64, balance);
	request_end(request, balance >= 0 ? answer : "error: the database has failed");
}

/* --- the callbacks --- */

/* An error must stop this replica, because the others have made the deposit. */
static int
on_apply(void *context, const void *data, size_t len, void *pending)
{
	struct request *request = pending;
	const char *text = data;
	struct deposit deposit;
	int is_new;

	(void) context;
	if (len == 0 || text[len - 1] != '\0' || !deposit_parse(text, &deposit))
		return -1;
	is_new = database_deposit(&deposit);
	if (is_new < 0)
		return -1;
	if (request != NULL)
		request->is_new = is_new != 0;
	return 0;
}

/* This callback only pins the state.  Another thread writes it while the deposits continue. */
static int
on_snapshot(void *context, int fd)
{
	void *view = view_pin();

	(void) context, (void) fd;
	if (view != NULL && replica_snapshot_async(replica, view_write, view) == CS_OK)
		return 0;
	view_release(view);
	return -1;
}

static int
on_digest(void *context, void *digest)
{
	void *view = view_pin();

	(void) context, (void) digest;
	if (view != NULL && replica_digest_async(replica, view_digest, view) == CS_OK)
		return 0;
	view_release(view);
	return -1;
}

static int
on_restore(void *context, const void *data, size_t len)
{
	(void) context;
	return database_replace(data, len);
}

/* After a barrier, the database has every deposit that any server has acknowledged. */
static void
on_done(void *context, void *pending, replica_outcome_t outcome)
{
	struct request *request = pending;

	(void) context;
	if (outcome != REPLICA_APPLIED)
		request_end(request, "error: no majority has answered; repeat the request");
	else if (request->account[0] != '\0')
		balance_send(request);
	else
		request_end(request, request->is_new ? "ok" : "ok, it was made before");
}

static void
on_changed(void *context, const struct replica_status *status)
{
	(void) context;
	warnx("%s", status->reason);
}

/* --- the server --- */

/* A bad request is refused here, so that it never becomes a command. */
static void
request_take(void)
{
	struct request *request = malloc(sizeof *request);
	char text[TEXT_BYTES_MAX + 1] = "";
	struct deposit deposit;
	cs_error_t error;
	ssize_t len;

	if (request == NULL)
		err(1, "malloc");
	*request = (struct request) { .client_len = sizeof request->client };
	len = recvfrom(listener, text, TEXT_BYTES_MAX, MSG_DONTWAIT | MSG_TRUNC,
	    (struct sockaddr *) &request->client, &request->client_len);
	if (len > TEXT_BYTES_MAX)
		error = CS_ERR_INVALID_PARAM;
	else if (deposit_parse(text, &deposit))
		error = replica_submit(replica, text, strlen(text) + 1, TIMEOUT_MS, request);
	else if (sscanf(text, "balance %64s", request->account) == 1)
		error = replica_barrier(replica, TIMEOUT_MS, request);
	else
		error = CS_ERR_INVALID_PARAM;
	if (error == CS_ERR_INVALID_PARAM)
		request_end(request, USAGE);
	else if (error != CS_OK)
		request_end(request, "error: this server is busy or has stopped");
}

static void
check(const char *call, cs_error_t error)
{
	if (error != CS_OK)
		errx(1, "%s: %s", call, cs_strerror(error));
}

/* The replica locks its directory, so a second server ends here, before it has touched a file. */
static void
replica_start(void)
{
	static const replica_callbacks_t callbacks = {
		.apply = on_apply, .snapshot = on_snapshot, .restore = on_restore,
		.done = on_done, .changed = on_changed
	};
	static const struct replica_options options = {
		.directory = "replica", .digest = on_digest
	};
	struct replica_status status;

	check("replica_initialize",
	    replica_initialize(&replica, "ledger", &callbacks, &options, NULL));
	check("replica_status_get", replica_status_get(replica, &status));
	if (status.cause == REPLICA_CAUSE_DISK)
		errx(1, "%s", status.reason);
}

static void
listener_open(void)
{
	const struct sockaddr_un address = { .sun_family = AF_UNIX, .sun_path = "socket" };

	unlink(address.sun_path);
	listener = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (listener < 0 || bind(listener, (const struct sockaddr *) &address, sizeof address) != 0)
		err(1, "socket");
}

/* Returns false if the replica has stopped for good.  on_changed() has then printed why. */
static bool
serve(void)
{
	struct pollfd fds[] = { { .fd = listener, .events = POLLIN }, { .events = POLLIN } };

	check("replica_fd_get", replica_fd_get(replica, &fds[1].fd));
	while (!ending) {
		sam_hc_send();
		if (poll(fds, 2, HEALTH_MS / 4) <= 0)
			continue;
		if (fds[0].revents != 0)
			request_take();
		if (fds[1].revents != 0 && replica_dispatch(replica, CS_DISPATCH_ALL) != CS_OK)
			return false;
	}
	return true;
}

static void
on_signal(int number)
{
	ending = number;
}

int
main(int argc, char **argv)
{
	unsigned int instance;
	bool is_well;

	if (argc != 2)
		errx(2, "usage: ledger DIRECTORY");
	if ((mkdir(argv[1], 0700) != 0 && errno != EEXIST) || chdir(argv[1]) != 0)
		err(1, "%s", argv[1]);
	check("sam_initialize", sam_initialize(HEALTH_MS, SAM_RECOVERY_POLICY_RESTART));
	check("sam_register", sam_register(&instance));

	/* Each instance begins here, also after a crash or a hang of the previous one. */
	warnx("Instance %u has the pid %d.", instance, (int) getpid());
	signal(SIGTERM, on_signal);
	signal(SIGINT, on_signal);
	replica_start();
	/* An old database has an unknown part of the log, so begin empty.  The library then calls
	 * restore() with its last snapshot, and apply() with exactly the later commands. */
	if (database_replace("", 0) != 0)
		return 1;
	listener_open();
	check("sam_start", sam_start());
	is_well = serve();
	sam_stop();

	/* The close may still run callbacks, so the database stays open until it returns. */
	replica_close(replica, REPLICA_CLOSE_MS, NULL);
	database_close();
	return is_well ? 0 : 1;
}
