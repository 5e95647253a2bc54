/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A mock of the daemon for the engine that a test is linked with.  Its calls answer from the
 * members of struct cs_host, or as a node without peers and keys would.  A test replaces single
 * entries of `ops` and `store_ops`, and supplies multicast() and the other calls that have no
 * neutral answer.  A test that needs more state makes these structs the first members of its own.
 */
#ifndef TEST_SUPPORT_MOCK_HOST_H
#define TEST_SUPPORT_MOCK_HOST_H
#include <corosync/engine/engine.h>

#include "exec/store/store.h"

struct ipc_conn;
struct ipc_handlers;

struct cs_conn {
	void *private;
	pid_t pid;
	uid_t uid;
	bool closed;			/* the engine has closed it */
	bool closing;			/* the client has closed it, and its last records wait */
	size_t unanswered_count;	/* of mock_request(); a surplus reply ends the test */
	struct ipc_conn *ipc;		/* only behind a real server */
};

struct cs_host {
	struct cs_host_head head;
	struct cs_host_ops ops;
	struct cs_store_ops store_ops;
	void *engine;			/* its instance */

	/* The test sets these. */
	uint32_t node_id;
	uint64_t now_ns;
	bool active, peers_are_done;
	bool denies;			/* clients may change nothing */
	size_t event_part_bytes_max;
	bool forbids_newlines;		/* one in a line of the log ends the test */
	int printed_priority;		/* less urgent lines are discarded */

	/* The engine sets these. */
	uint64_t timer_ns;
	bool reads, keeps;		/* it has called config_read(), keep() */
	struct cs_quorum quorum;
	uint64_t needed;		/* bit N: node N may not be bypassed */

	struct kv *store;		/* only with a real store */
	struct kv_owner owner;
};

/* Makes the host of node 1, which is not active.  With MOCK_LOG in the environment, it prints the
 * engine's log. */
void mock_host_init(struct cs_host *host);
/* Calls the engine's init(), which must succeed. */
void mock_engine_start(struct cs_host *host);
void mock_request(struct cs_host *host, struct cs_conn *conn, uint32_t function, const void *data,
    size_t len);

/* Gives the host a real store.  The test calls kv_report(). */
void mock_store_attach(struct cs_host *host, struct kv *store);

/* Lets replies and events go to a real server, which gets these handlers with the host. */
void mock_server_attach(struct cs_host *host);
extern const struct ipc_handlers mock_server_handlers;
#endif
