/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What serve.c (the process group, the loop), supervise.c (who replaces a replica that fails) and
 * clients.c (the local clients) share.
 */
#ifndef SAVINGS_SERVER_H
#define SAVINGS_SERVER_H
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <poll.h>
#include <signal.h>

#include "replica.h"
#include "serve.h"

#define CONNECTION_MAX 64

struct connection {
	int fd;				/* -1: free */
	char request[REQUEST_BYTES_MAX];
	size_t request_len;
	bool waiting;			/* for the replica to be settled */
	uint64_t ticket;		/* of the order it waits for; 0: none */
	char *reply;			/* once there is one */
	size_t reply_len, reply_at;
};

/* The process group and quorum have a queue of events each; the ids of the rings say what belongs
 * together. */
struct majority {
	bool wanted;
	quorum_handle_t quorum;
	int fd;				/* -1: not connected */
	uint64_t group_ring;		/* of the group; 0: nodes have left, and the next ring will
					 * come soon */
	uint64_t quorum_ring;		/* of the last quorum event */
	bool quorate;			/* it said so */
};

struct server {
	struct majority majority;
	struct replica *replica;
	cpg_handle_t cpg;
	int cpg_fd;			/* -1: not connected */
	struct cpg_name group;
	struct member self;
	cs_error_t said;		/* why connecting fails: said once */
	bool settled;			/* as last seen, to say it when it comes */
	int error;			/* the replica's: the end */
	int listen_fd;
	struct connection connections[CONNECTION_MAX];
	uint64_t ticket;		/* the last one given */
	struct member members[CPG_MEMBERS_MAX];
	size_t member_count;
};

/* serve.c */
uint64_t wall_clock_ns(void);
/* One line of the log, with the time in seconds since 1970. */
__attribute__((format(printf, 1, 2))) void say(const char *format, ...);

/* majority.c */
cs_error_t majority_connect(struct majority *majority);
void majority_disconnect(struct majority *majority);
/* Read the events that are there. */
cs_error_t majority_look(struct majority *majority);
/* Is it known whether the ring in which the group is has quorum? */
bool majority_known(const struct majority *majority);
/* May money be paid out here? */
bool majority_pays(const struct majority *majority);

/* supervise.c */
/* Returns 0 in each instance of this replica, or -1: said why. */
int supervision_begin(void);
/* The loop works.  Returns how many milliseconds it may wait at most until the next call. */
int supervision_look(void);
/* From here on, or no longer, the loop may wait for the daemon. */
void supervision_connecting(bool on);
/* The end of this replica is wanted, so it is not replaced. */
void supervision_end(void);

/* clients.c */
int clients_open(struct server *server);	/* 0, or -1: said why */
void clients_close(struct server *server);
/* fds[0] is the listening socket's, the rest the connections'. */
void clients_poll(const struct server *server, struct pollfd fds[CONNECTION_MAX + 1]);
void clients_serve(struct server *server, const struct pollfd fds[CONNECTION_MAX + 1]);
void clients_answer(struct server *server);	/* what the replica has for them */
void clients_wake(struct server *server);	/* those that waited for settled books */
#endif
