/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * IPC server: one per engine.  A client connects to an abstract unix socket and shares one sealed
 * memfd (include/corosync/ipc/link.h).  Calls and bulk data come through one single-producer
 * single-consumer ring in it, events go back through another (ring.h); a byte on the socket is the
 * doorbell, rung only when the other side sleeps.  The daemon does not trust that memory: it copies
 * data before it checks and uses it, and the seal prevents the client from shrinking the memory.
 * Calls and records are handled in the order in which they were sent, and all of them before the
 * engine learns that the connection is closed.  So send, leave and exit keep their order.
 *
 * libqb's own IPC is not used.  Its rings keep their size, their indices and the paths to unlink in
 * memory that the client can write, so a faulty client can crash or misuse the daemon.  Nothing
 * here has a name in a file system, so nothing needs to be removed after a kill.
 */
#ifndef IPC_IPC_H
#define IPC_IPC_H
#include <pthread.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include <sys/uio.h>
#include <qb/qbloop.h>

struct ipc_server;
struct ipc_conn;

/* All handlers are called from the main loop, or from within ipc_server_free(). */
struct ipc_handlers {
	/* May this user connect?  0, -EACCES, or -EAGAIN: not ready (the client tries again). */
	int (*authorise)(void *host, uid_t uid, gid_t gid, pid_t pid);
	int (*opened)(void *host, struct ipc_conn *conn);	/* 0 or -errno: refused */
	void (*closed)(void *host, struct ipc_conn *conn);	/* last call about conn */
	/* A call, which needs exactly one ipc_reply(), now or later.  The data is aligned to 8. */
	void (*request)(void *host, struct ipc_conn *conn, uint32_t function, const void *data,
	    size_t len);
	/* request() has returned and has replied: events that are sent now reach the clients
	 * before the reply does.  May be NULL. */
	void (*answering)(void *host);
	/* 0: accepted; -EAGAIN: keep it until ipc_server_kick() is called; any other -errno: the
	 * client broke the protocol. */
	int (*record)(void *host, struct ipc_conn *conn, uint32_t function, const void *data,
	    size_t len);
	/* The client had a turn: so many calls and records were taken.  May be NULL. */
	void (*taken)(void *host, struct ipc_conn *conn, uint64_t requests, uint32_t bytes);
	/* The backlog of all clients has become so large that the ring should be slowed (true), or
	 * small enough again (false). */
	void (*congested)(void *host, bool on);
	/* The log has named this process as too slow.  May be NULL. */
	void (*lags)(void *host, pid_t pid, bool disconnected);
	/* The server has handled calls, records and closings; messages that resulted from them can
	 * be sent now.  May be NULL. */
	void (*turned)(void *host);
	void (*log)(void *host, int priority, const char *text);
};

/* 0 or -errno. */
typedef int (*ipc_thread_start_fn)(pthread_t *ret_thread, void *(*run)(void *), void *argument);

/* What the servers of a daemon share: the memory limit for events that wait, the buffer for
 * records, the thread that closes descriptors, and the descriptor that is kept in reserve. */
struct ipc_shared;

/* 0 or -errno. */
int ipc_shared_new(ipc_thread_start_fn thread_start, struct ipc_shared **ret_shared);
/* Later servers also listen on a file in this directory, which no other daemon may use.  The name
 * is not copied. */
void ipc_socket_dir_set(struct ipc_shared *shared, const char *directory);
/* After all servers that use it.  Accepts NULL; returns NULL. */
struct ipc_shared *ipc_shared_free(struct ipc_shared *shared);
/* Clients see the events of a batch together at its end, and are woken once.  A reply, or an event
 * of another server, shows the earlier events first.  No server has a turn during a batch. */
void ipc_batch_begin(struct ipc_shared *shared);
void ipc_batch_end(struct ipc_shared *shared);

/* The time that clients get for their hello and for reading.  Tests let it pass as they like. */
struct ipc_clock {
	typeof(qb_loop_timer_add) *timer_add;
	typeof(qb_loop_timer_del) *timer_del;
};

struct ipc_config {
	const struct ipc_clock *clock;	/* NULL: that of the main loop */
	struct ipc_shared *shared;	/* NULL: the server is alone and has its own */
	/* The ring is not slowed for its clients, so they are the first that are cut off when the
	 * events that wait for clients of all servers exceed the limit. */
	bool gives_way;
	bool in_place;		/* record() may get memory that the client can still change */
	const char *name;		/* service, with the instance's suffix: ipc_name() */
	/* Limit of the events that wait for all clients outside their rings.  Only a single event
	 * that is larger may exceed it.  An event for several clients counts once.  slow.c says
	 * when the ring is slowed. */
	size_t backlog_bytes_max;
	/* While the ring is slowed, a client that reads less than 128 KiB/s for so long can be
	 * disconnected. */
	uint64_t grace_ns;
	/* Limit of the connections to all servers, which the host may change at any time.  NULL:
	 * only the descriptors limit them. */
	const uint64_t *clients_max;
	ipc_thread_start_fn thread_start;	/* of helper threads */
};

struct ipc_stats {
	uint64_t active, closed, requests, records, events;
	uint64_t doorbells_tx, doorbells_rx;
	uint64_t system_calls;		/* on sockets of connections and on work_fd */
	uint64_t wakes;			/* calls from the main loop */
	uint64_t slow_cut, garbage_cut, refused;
	uint64_t congestions;		/* times that the ring was slowed for clients */
	uint64_t backlog_bytes;		/* of all connections at present */
};

struct ipc_conn_stats {		/* of one connection */
	uint64_t requests;		/* calls and records that were taken */
	uint64_t replies, events;
	uint64_t refusals;		/* times that a record had to wait for room */
	uint64_t waits;			/* events that had to wait for room in its ring */
	uint64_t bell_retries;		/* times that the system had no room to wake it */
	uint64_t garbage;		/* times that it broke the rules */
	uint32_t queued;		/* events that wait for room in its ring now */
};

/* 0; -EADDRINUSE: another process serves that name; or -errno.  Copies config and handlers. */
int ipc_server_new(qb_loop_t *loop, const struct ipc_config *config,
    const struct ipc_handlers *handlers, void *host, struct ipc_server **ret_server);
/* Closes all connections.  Accepts NULL; returns NULL. */
struct ipc_server *ipc_server_free(struct ipc_server *server);
/* Ends all connections and refuses new ones.  No client gets another event or reply.  The main loop
 * still handles what each one has sent, and then reports its connection as closed. */
void ipc_server_hang_up(struct ipc_server *server);
/* Offer the records again that the engine left with -EAGAIN, round robin over connections. */
void ipc_server_kick(struct ipc_server *server);
/* The process that is furthest behind with its events; 0: no events wait. */
pid_t ipc_server_laggard(const struct ipc_server *server);
/* While the server is held, calls and records stay in their rings; connections still come and go.
 * Ending the hold includes a kick. */
void ipc_server_hold(struct ipc_server *server, bool hold);
/* Handle what polled clients have sent.  The host calls this when it is awake anyway. */
void ipc_server_look(struct ipc_server *server);
/* Should the host pause for another 0.1 ms?  That is so if a client that floods has been busy
 * since the last call, or if one seems to wait for the processor. */
bool ipc_server_is_filling(struct ipc_server *server);
/* Give back the memory of rings that their clients have not needed since the last call.  The host
 * calls this about once a second. */
void ipc_server_trim(struct ipc_server *server);
const struct ipc_stats *ipc_server_stats(const struct ipc_server *server);
/* Ends all connections of this process, which is crashing.  A signal handler may call this. */
void ipc_hangup_all(void);

/* At most 64 KiB. */
void ipc_reply(struct ipc_conn *conn, const void *data, size_t len);
/* 0; -ENOBUFS: the client was too slow or has hung up, and the main loop closes the connection;
 * -EMSGSIZE: the event is larger than half the client's ring. */
int ipc_event(struct ipc_conn *conn, uint32_t function, const struct iovec *iov, size_t count);
/* The main loop closes the connection soon. */
void ipc_disconnect(struct ipc_conn *conn, const char *why);
pid_t ipc_conn_pid(const struct ipc_conn *conn);
uid_t ipc_conn_uid(const struct ipc_conn *conn);
gid_t ipc_conn_gid(const struct ipc_conn *conn);
const struct ipc_conn_stats *ipc_conn_stats(const struct ipc_conn *conn);
void ipc_conn_stats_clear(struct ipc_conn *conn);
/* Bytes of events that the client has not read, in its ring and outside. */
uint64_t ipc_conn_unread_bytes(const struct ipc_conn *conn);
/* A record waits for room. */
bool ipc_conn_is_refused(const struct ipc_conn *conn);
/* The connection is closed or about to be.  Records that were sent before are still handled. */
bool ipc_conn_is_closing(const struct ipc_conn *conn);
void *ipc_conn_private(const struct ipc_conn *conn);
void ipc_conn_private_set(struct ipc_conn *conn, void *value);
/* A second pointer, for the statistics. */
void *ipc_conn_entry(const struct ipc_conn *conn);
void ipc_conn_entry_set(struct ipc_conn *conn, void *entry);
uint64_t *ipc_conn_account(struct ipc_conn *conn);	/* a number of the host; 0 at first */
#endif
