/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files of exec/ipc/:
 *
 *	shared.c	what the servers of a daemon share
 *	server.c	the sockets of a server
 *	life.c		the life of a server and of its connections
 *	admit.c		how many clients may connect
 *	watch.c		how the main loop calls the server
 *	trim.c		gives back the memory of rings that are used little
 *	queue.c		the order of the connections' turns
 *	conn.c		one connection: its memory, calls, records and events
 *	poll.c		clients that are streaming
 *	slow.c		clients that do not read their events
 *	backlog.c	events that wait for such clients
 *	aside.c		leaves a processor to the clients
 *	rights.c	sockets and descriptors of clients
 *	closer.c	the thread that closes them
 *	signpost.c	programs with libraries of another kind
 *
 * The simulator of process groups has test/sim/cpg/ipc.c in the place of server.c and watch.c.
 *
 * A connection is freed by life.c only, from the main loop, never while a handler runs:
 *
 *	HELLO --hello accepted--> OPEN --hung up or cut off--> CLOSING --ring drained--> freed
 *	  `--refused, hung up or too slow: freed at once
 */
#ifndef IPC_INTERNAL_H
#define IPC_INTERNAL_H
#include <sys/queue.h>

#include <corosync/ipc/link.h>
#include "exec/base/assert.h"
#include "exec/base/limiter.h"
#include "exec/ipc/ipc.h"

#define IPC_HELLO_WAIT_NS	UINT64_C(5000000000)
#define IPC_TURN_RECORDS	2048u		/* from one connection in one turn */
#define IPC_CALL_RECORDS	32u		/* a call counts as so many */
#define IPC_BATCH_BYTES		262144u		/* of events, which a client then sees at once */
#define IPC_NEXT_CALL_LOOKS	100u		/* 2 to 5 us */
#define IPC_TURN_BYTES		262144u
#define IPC_TURN_CONNECTIONS	16u		/* then the main loop does its other work */
#define IPC_SWEEP_BYTES		4194304u	/* are given back in one turn, which takes 1 ms */
#define IPC_RECORD_BYTES_MAX	(IPC_RING_LARGE_BYTES / 2u)
#define IPC_TICK_NS		UINT64_C(1000000)
#define IPC_FLOOD_RECORDS	64u	/* a client that sends so many in a tick floods */
#define IPC_FILLING_BYTES	2048u	/* a step of a pause that brings so many was worth it */
#define IPC_STREAM_BYTES	8192u	/* each so many bytes of a record count as another one */
#define IPC_TRIM_BYTES		16384u	/* so much traffic is not worth trimming a ring */
#define IPC_BELL_TRIES_MAX	1000u	/* ticks */

static_assert(IPC_RECORD_BYTES_MAX > 1048576u + 1024u, "a message of 1 MiB is one record");

enum ipc_conn_state { IPC_CONN_HELLO, IPC_CONN_OPEN, IPC_CONN_CLOSING };
enum ipc_watch { IPC_WATCH_NONE, IPC_WATCH_LOOP, IPC_WATCH_CROWD };
enum ipc_queue {
	IPC_QUEUE_NONE, IPC_QUEUE_READY,
	IPC_QUEUE_BLOCKED, IPC_QUEUE_STARVED,	/* starved: blocked without any progress */
	IPC_QUEUE_POLLED,	/* read at each tick, and whenever the daemon is awake */
	IPC_QUEUE_COUNT
};

struct ipc_block {		/* events that wait, for one client or several */
	uint8_t *data;
	struct ipc_conn *writer;	/* the client whose new events go here, or NULL */
	struct ipc_block *spent_next;
	uint32_t size, used;
	uint32_t users;			/* runs */
};

struct ipc_run {		/* events in a block that wait for room in the ring to a client */
	STAILQ_ENTRY(ipc_run) link;
	struct ipc_block *block;
	uint32_t from, to;
};

struct ipc_slow {		/* while something waits for the client */
	uint32_t tail;			/* the client's position when it had last read enough */
	int32_t still;			/* checks since then; -1: the next check does not count */
	uint32_t seen;			/* its position at the last look */
	uint32_t quiet_checks;		/* since it has moved */
	uint64_t quiet_bytes;		/* that have come since then */
	size_t excused_bytes;		/* of its backlog */
	bool given_up;			/* A slow ring did not help it, so all is excused. */
};

struct ipc_aside {
	TAILQ_ENTRY(ipc_conn) link;
	bool listed;			/* in server->unread */
	uint32_t tail;			/* the client's position at the last look */
	uint32_t sleeps;		/* for it, less one for each of its moves */
	uint64_t since_ns;		/* of the move or the last sleep; 0: no look yet */
};

struct ipc_wear {		/* of a ring */
	uint32_t at;			/* the daemon's position at the last look */
	uint32_t bytes;			/* at most so many had memory then */
};

struct ipc_conn {
	TAILQ_ENTRY(ipc_conn) link;		/* in server->conns */
	TAILQ_ENTRY(ipc_conn) queue_link;	/* in the queue that `queue` names */
	TAILQ_ENTRY(ipc_conn) behind_link;	/* in server->behind, while it has a backlog */
	TAILQ_ENTRY(ipc_conn) worn_link;	/* in server->worn, while `worn` is set */
	struct ipc_server *server;
	enum ipc_conn_state state;
	enum ipc_queue queue;
	int fd;
	enum ipc_watch watch;
	pid_t pid;
	uid_t uid;
	gid_t gid;
	void *private, *entry;
	uint64_t account;
	qb_loop_timer_handle hello_timer;
	struct ipc_page *page;		/* the client's memory; NULL before the hello */
	size_t map_bytes;
	uint8_t *reply;
	struct ipc_ring to_daemon, to_client;
	struct ipc_wear to_daemon_wear, to_client_wear;
	bool worn;
	uint32_t drain_until;		/* CLOSING: the head when the client hung up */
	bool call_pending;		/* a call is not answered yet */
	bool call_runs;			/* the handler of the call has not returned yet */
	struct ipc_spin spin;		/* of waiting for its next call */
	bool answered;			/* the handler has replied; the client sees it later */
	uint32_t call_sequence;
	uint32_t streamed;		/* sent since it slept, or since the last tick */
	uint32_t streamed_before;	/* in the tick before */
	uint32_t head_seen;		/* by ipc_server_is_filling() */
	struct ipc_conn *batch_next;	/* in shared->batch */
	uint32_t batch_bytes;		/* of events that it cannot see yet; 0: not in that list */
	bool cut;			/* hang up at the next turn */
	bool drain;			/* ... after its last records were handled */
	unsigned int bell_tries;	/* failed attempts to ring; above 0 a doorbell is due */
	STAILQ_HEAD(, ipc_run) backlog;
	struct ipc_run *run_last;	/* NULL: nothing waits */
	struct ipc_block *block;	/* of which it is the writer, or NULL */
	size_t backlog_bytes;		/* events shared with other clients count in full */
	struct ipc_slow slow;
	struct ipc_aside aside;
	bool slow_told;			/* the log says that the ring waits for this client */
	struct ipc_conn_stats stats;
};

TAILQ_HEAD(ipc_conns, ipc_conn);

struct closer;
struct ipc_server;

struct ipc_shared {
	TAILQ_HEAD(, ipc_server) servers;
	struct closer *closer;		/* closes descriptors that clients passed */
	int spare_fd;			/* closed to make room for a refused client; or -1 */
	uint8_t *record;		/* a copy of the record that is being handled */
	size_t fds_max;			/* of this process */
	const char *socket_dir;		/* NULL: there are no socket files */
	bool batching;
	struct ipc_conn *batch;		/* those with unpublished events, all of one server */
};

struct ipc_listener {
	struct ipc_server *server;
	int fd;				/* -1: none */
	bool deaf;			/* not listening until spare_fd is open; deaf_timer runs */
	qb_loop_timer_handle deaf_timer;
};

struct ipc_server {
	TAILQ_ENTRY(ipc_server) link;	/* in shared->servers */
	struct ipc_shared *shared;
	struct ipc_config config;
	const struct ipc_clock *clock;
	qb_loop_t *loop;
	struct ipc_handlers handlers;
	void *host;
	char name[IPC_NAME_BYTES_MAX];
	struct limiter full_limiter, signpost_limiter;
	int crowd_fd;			/* epoll, for the sockets of further clients */
	size_t loop_count;		/* sockets of clients that the main loop has */
	struct ipc_listener abstract, file;
	int signpost_fd;		/* -1: none */
	bool starved_told;		/* the log says that descriptors have run out */
	int work_fd;			/* readable whenever a connection is ready */
	bool work_due;			/* it is readable */
	bool unclosed_told;		/* the log says that many descriptors wait there */
	struct ipc_conns conns;
	struct ipc_conns behind;	/* those with a backlog */
	struct ipc_conns worn;		/* those whose rings may have memory to give back */
	size_t worn_count, worn_due;	/* The first so many are to be looked at now. */
	struct ipc_conns queue[IPC_QUEUE_COUNT];
	bool bells_owed;		/* a client's doorbell could not be rung */
	bool ticks;			/* tick_fd is armed */
	int tick_fd;			/* a timer */
	bool work_added, tick_added, crowd_added;	/* The main loop has their descriptors. */
	bool held;
	bool has_hung_up;		/* It refuses all clients. */
	struct ipc_block *last_block;	/* with the event that was stored last; NULL: it is gone */
	uint32_t last_at;		/* where that event begins */
	struct ipc_block *spent;	/* blocks that are still to be given back */
	bool congested;
	bool check_due;			/* check clients now; otherwise check_timer runs */
	uint32_t checks;		/* since the ring was slowed */
	bool slow_told;			/* the log names a client for which the ring is slowed */
	qb_loop_timer_handle check_timer;
	uint32_t calls_near;		/* in a row that came from our processor */
	unsigned int aside_steps;	/* of a pause, for a client that needs our processor */
	struct limiter aside_limiter;
	struct ipc_conns unread;	/* clients that may have events to read */
	size_t unseen_bytes;		/* of events since the last look at them */
	struct ipc_stats stats;
};

/* life.c */
void ipc_server_init(struct ipc_server *server, qb_loop_t *loop, const struct ipc_config *config,
    const struct ipc_handlers *handlers, void *host);
void ipc_server_end(struct ipc_server *server);		/* closes all connections */
void ipc_server_turned(struct ipc_server *server);	/* tells the host of clients' turns */
void ipc_log(const struct ipc_server *server, int priority, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void ipc_conn_init(struct ipc_conn *conn, struct ipc_server *server, int fd,
    const struct ucred *peer);
/* Give the connection a turn.  The connection may be freed afterwards. */
void ipc_turn(struct ipc_conn *conn);
void ipc_conn_rung(struct ipc_conn *conn, size_t bells);	/* the same, for its doorbell */
/* 0, or the -errno with which that process is refused. */
int ipc_authorise(const struct ipc_server *server, const struct ucred *peer);
/* Make the work handler hang up; `drain`: after handling what the client has sent. */
void ipc_cut(struct ipc_conn *conn, bool drain);
/* Close the socket.  What the client has sent is still handled, unless ipc_cut() forbade it. */
void ipc_conn_hang_up(struct ipc_conn *conn);
void ipc_conn_free(struct ipc_conn *conn);

/* server.c */
void ipc_conn_socket_close(struct ipc_conn *conn);
void ipc_conn_release(struct ipc_conn *conn);	/* frees its memory */
/* The client's socket is readable or hung up.  The connection may be freed afterwards. */
void ipc_conn_socket(struct ipc_conn *conn, int32_t revents);

/* admit.c */
/* Whether there is room for one more connection of that process.  Logs a refusal. */
bool ipc_admit(struct ipc_server *server, const struct ucred *peer);

/* watch.c */
int ipc_watch_init(struct ipc_server *server);	/* 0 or -errno */
int ipc_watch_add(struct ipc_conn *conn);	/* the same */
void ipc_watch_remove(struct ipc_conn *conn);
/* Let the work handler run soon. */
void ipc_work(struct ipc_server *server);
/* Arm the timer for ipc_tick().  False: it failed. */
bool ipc_tick_wanted(struct ipc_server *server);

/* trim.c */
/* Look at some of the connections that are due.  The work handler is called for the rest. */
void ipc_trim_work(struct ipc_server *server);

/* signpost.c */
/* Tells programs with the distribution's libraries which library they need.  The server also works
 * when this fails. */
void ipc_signpost_open(struct ipc_server *server);

/* rights.c */
/* Close a descriptor that came from a client.  A thread does it, because that may take long
 * (closer.h). */
void ipc_foreign_close(struct ipc_server *server, int fd);
/* The same for a client's socket.  The client sees the end of the connection at once. */
void ipc_socket_close(struct ipc_server *server, int fd);
/* Notes for ipc_hangup_all() whether the descriptor is the socket of a client. */
void ipc_hangup_note(int fd, bool is_client);

/* aside.c */
/* A call came from that processor, counted from 1; 0: it is not known. */
void ipc_aside_check(struct ipc_server *server, uint32_t client_processor);
void ipc_aside_count(struct ipc_conn *conn, size_t bytes);	/* of an event */
void ipc_aside_forget(struct ipc_conn *conn);

/* queue.c */
void ipc_queue_work(struct ipc_server *server);	/* the work handler */
void ipc_queue_move(struct ipc_conn *conn, enum ipc_queue queue);
/* Enter the connection at the end of server->worn, or remove it. */
void ipc_worn_set(struct ipc_conn *conn, bool worn);

/* backlog.c */
/* Queue an event for the client.  0 or -ENOMEM. */
int ipc_backlog_add(struct ipc_conn *conn, uint32_t function, const struct iovec *iov, size_t count,
    size_t len);
/* How many bytes the event would add to the backlog of all clients. */
size_t ipc_backlog_cost(const struct ipc_conn *conn, uint32_t function, const struct iovec *iov,
    size_t count, size_t len);
/* Move waiting events into the client's ring while there is room, until `bytes` were moved. */
void ipc_backlog_move(struct ipc_conn *conn, size_t bytes);
void ipc_backlog_drop(struct ipc_conn *conn);
/* Give spent blocks back until `bytes` are reached.  The work handler is called for the rest. */
void ipc_backlog_sweep(struct ipc_server *server, size_t bytes);

/* slow.c */
/* To be called when the client's backlog grew by so many bytes.  May slow the ring.  It may be
 * called from anywhere, because it disconnects no client. */
void ipc_congestion_notice(struct ipc_conn *conn, size_t bytes);
/* To be called when a backlog shrank or a check is due; from the main loop only. */
void ipc_congestion_check(struct ipc_server *server);
/* Begin to measure how fast the client reads. */
void ipc_slow_begin(struct ipc_conn *conn);
/* Make room for the event by disconnecting clients.  False: `conn` was one of them. */
bool ipc_backlog_room(struct ipc_conn *conn, uint32_t function, const struct iovec *iov,
    size_t count, size_t len);

/* poll.c */
void ipc_tick(struct ipc_server *server);
/* All records were taken: poll the ring if the client is streaming, else sleep. */
void ipc_conn_rest(struct ipc_conn *conn);

/* conn.c */
/* Both return 0, or -errno: refused.  The hello is checked first. */
[[nodiscard]] int ipc_hello_check(const struct ipc_hello *hello);
[[nodiscard]] int ipc_conn_map(struct ipc_conn *conn, const struct ipc_hello *hello, int memory_fd);
/* Do everything that is due for an open or closing connection.  The caller checks `cut` then. */
void ipc_conn_turn(struct ipc_conn *conn);
/* The connection is closing, and all its records were handled. */
bool ipc_conn_drained(const struct ipc_conn *conn);
/* The client broke the protocol: log `what` was wrong and disconnect it. */
void ipc_conn_garbage(struct ipc_conn *conn, const char *what);
/* Send the doorbell's byte after IPC_RUNG was set, or try again at the next tick. */
void ipc_conn_ring(struct ipc_conn *conn);
#endif
