/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A server process with a small engine, for tests of exec/ipc/ and of the common part of the
 * libraries.  Its clock stands still until a test lets time pass.
 */
#ifndef TEST_SUPPORT_IPC_TOY_H
#define TEST_SUPPORT_IPC_TOY_H
#include <stdint.h>
#include <sys/types.h>

enum toy_record {
	TOY_RECORD_COUNT = 1,	/* u64, one more than the last one of this connection */
	TOY_RECORD_ECHO = 2,	/* the server sends it back, unless clients are behind */
	TOY_RECORD_BAD = 3,	/* the engine refuses it as garbage */
};

enum toy_call {
	TOY_CALL_STATE = 1,	/* returns toy_state */
	TOY_CALL_BURST = 2,	/* takes toy_burst, returns nothing, and sends that many events */
	TOY_CALL_SILENCE = 3,	/* never gets a reply */
	/* Takes a u32: the number of records accepted each ms; others get -EAGAIN.  0: no limit. */
	TOY_CALL_ROOM = 4,
	TOY_CALL_HOLD = 5,	/* the server takes nothing until toy_release() */
	TOY_CALL_LIMIT_FDS = 6,	/* from now on the server gets no new descriptors */
	TOY_CALL_CLOSE = 7,	/* the engine disconnects the client after the reply */
	TOY_CALL_BURST_ALL = 8,	/* as TOY_CALL_BURST, but the events go to all connections */
	/* As TOY_CALL_BURST, but the reply comes before the events. */
	TOY_CALL_BURST_BEHIND = 9,
	TOY_CALL_TIME = 10,	/* takes a u64: so many ns pass before the reply */
	TOY_CALL_NOTHING = 99,	/* other numbers do nothing as well */
};

enum toy_event { TOY_EVENT_ECHO = 1, TOY_EVENT_BURST = 2 };

struct toy_state {
	/* TOY_RECORD_COUNT records of this connection that came in order. */
	uint64_t connection_records;
	uint64_t connection_errors;	/* those that came out of order, or during a hold */
	uint64_t closed_records;	/* the same two numbers for all closed connections */
	uint64_t closed_errors;
	uint64_t total_records;		/* records of all connections, including closed ones */
	uint64_t opened, closed;	/* number of callbacks */
	uint64_t congested_on, congested_off;
	uint64_t congested_ns;		/* duration of the last congestion */
	uint64_t congested_bytes;	/* waiting bytes when the last congestion began */
	uint64_t congested_idle;	/* times that it slept congested, with nothing waiting */
	uint64_t refused;		/* records that got -EAGAIN */
	uint64_t fds;			/* open descriptors of the server */
	uint64_t resident_kib;
	uint64_t active, slow_cut, garbage_cut, backlog_bytes, doorbells_tx, doorbells_rx;
};

struct toy_burst {
	uint32_t count, bytes;
};

#define TOY_BACKLOG_BYTES	(2048u * 1024u)
#define TOY_GRACE_NS		UINT64_C(300000000)

/* The next server ticks once for each TOY_CALL_TIME, and not by itself. */
extern bool toy_ticks_on_call;

enum toy_door { TOY_DOOR_OPEN, TOY_DOOR_REFUSE, TOY_DOOR_NOT_READY };

/* Starts a server with an instance name of its own, and sets COROSYNC_INSTANCE.  The server ends
 * with the test. */
pid_t toy_start(enum toy_door door);
/* Starts a server with the instance name in COROSYNC_INSTANCE. */
pid_t toy_start_again(enum toy_door door);
void toy_release(pid_t pid);
void toy_pause(pid_t pid);	/* until SIGCONT */
void toy_kill(pid_t pid, int number);
#endif
