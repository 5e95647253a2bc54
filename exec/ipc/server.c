/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The sockets of one service: listening, the hello, and the doorbells.
 */
#include "config.h"
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include <corosync/ipc/memory.h>
#include <corosync/ipc/socket_file.h>
#include "exec/ipc/internal.h"
#include "exec/ipc/rights.h"

#define LISTEN_BACKLOG		1000	/* a user may have 1,024 descriptors on their way */
#define ACCEPTS_MAX		16	/* in one turn */
#define LISTEN_AGAIN_NS		UINT64_C(10000000)

void
ipc_conn_socket_close(struct ipc_conn *conn)
{
	if (conn->fd < 0)
		return;
	ipc_watch_remove(conn);
	ipc_hangup_note(conn->fd, /* is_client= */ false);
	ipc_socket_close(conn->server, conn->fd);
	conn->fd = -1;
}

void
ipc_conn_release(struct ipc_conn *conn)
{
	if (conn->page != nullptr)
		(void) munmap(conn->page, conn->map_bytes);
	free(conn);
}

/* 0 or -errno.  A refused client sees the end of the connection even if this fails. */
static int
welcome_send(int fd, int error, int memory_fd)
{
	struct ipc_welcome welcome = { .magic = IPC_MAGIC, .error = error };

	return ipc_memory_send(fd, &welcome, sizeof welcome, memory_fd, MSG_DONTWAIT);
}

static void
conn_refuse(struct ipc_conn *conn, int error, const char *why)
{
	struct ipc_server *server = conn->server;

	server->stats.refused++;
	ipc_log(server, LOG_NOTICE, "%s: refused client pid %d (uid %u): %s (%s)", server->name,
	    (int) conn->pid, (unsigned int) conn->uid, why, strerror(-error));
	(void) welcome_send(conn->fd, error, -1);
	ipc_conn_free(conn);
}

/* --- the hello --- */

struct hello {
	struct ipc_hello words;
	bool asks;		/* The client takes memory from the daemon. */
	int offered_fd;		/* the client's memory, or -1 */
	int created_fd;		/* the daemon's memory, or -1 */
};

/* 0 or -errno.  Keeps the first descriptor. */
static int
hello_receive(struct ipc_conn *conn, struct hello *hello)
{
	uint8_t bytes[sizeof hello->words + 1] = {};
	int fds[RIGHTS_MAX];
	size_t count;
	bool lost;
	ssize_t n;

	n = ipc_socket_receive(conn->fd, bytes, sizeof bytes, fds, &count, &lost);
	if (n < 0)
		return (int) n;
	for (size_t i = 1; i < count; i++)
		ipc_foreign_close(conn->server, fds[i]);
	hello->offered_fd = count > 0 ? fds[0] : -1;
	memcpy(&hello->words, bytes, sizeof hello->words);
	hello->asks = bytes[sizeof hello->words] == IPC_ASK_MEMORY;
	/* `lost`: a descriptor came, but this process has no free one. */
	if (count == 0 && !hello->asks)
		return lost ? -EMFILE : -EPROTO;
	return (size_t) n < sizeof hello->words ? -EPROTO : 0;
}

/* Maps new memory, or else the client's.  0, or -errno: refused. */
static int
hello_map(struct ipc_conn *conn, struct hello *hello)
{
	const struct ipc_hello *words = &hello->words;
	int r = ipc_hello_check(words);

	if (r < 0)
		return r;
	if (hello->asks) {
		r = ipc_memory_new(ipc_map_bytes(words->to_daemon_bytes, words->to_client_bytes));
		if (r >= 0) {
			hello->created_fd = r;
			return ipc_conn_map(conn, words, hello->created_fd);
		}
	}
	return hello->offered_fd < 0 ? r : ipc_conn_map(conn, words, hello->offered_fd);
}

/* False: the connection was refused and is freed. */
static bool
hello_answer(struct ipc_conn *conn, struct hello *hello)
{
	struct ipc_server *server = conn->server;
	int r = hello_map(conn, hello);

	if (r < 0) {
		conn_refuse(conn, r, "no memory can be shared with it");
		return false;
	}
	(void) server->clock->timer_del(server->loop, conn->hello_timer);
	conn->state = IPC_CONN_OPEN;
	r = server->handlers.opened(server->host, conn);
	if (r < 0) {
		conn->state = IPC_CONN_CLOSING;		/* the timer was deleted above */
		conn_refuse(conn, r, "the service did not accept it");
		return false;
	}
	r = welcome_send(conn->fd, 0, hello->created_fd);
	/* The client waits for the welcome.  -EPIPE means that it has gone. */
	if (r < 0 && r != -EPIPE)
		ipc_disconnect(conn, "the reply to its first message could not be sent");
	return true;
}

static void
conn_hello(struct ipc_conn *conn)
{
	struct ipc_server *server = conn->server;
	struct hello hello = { .offered_fd = -1, .created_fd = -1 };
	int r = hello_receive(conn, &hello);
	bool open;

	if (r == -EAGAIN || r == -EINTR)
		return;
	rights_refuse(conn->fd);
	if (r < 0)
		conn_refuse(conn, r, "its first message was not accepted");
	open = r == 0 && hello_answer(conn, &hello);
	/* A descriptor that was not mapped may be anything, and closing it may take long. */
	if (open && hello.created_fd < 0)
		(void) close(hello.offered_fd);
	else if (hello.offered_fd >= 0)
		ipc_foreign_close(server, hello.offered_fd);
	if (hello.created_fd >= 0)
		(void) close(hello.created_fd);
	if (open)
		ipc_turn(conn);
}

/* --- what the loop calls --- */

/* Bells, 0 at the end of file, or -errno.  A client passes descriptors with its hello only. */
static ssize_t
bells_receive(struct ipc_conn *conn)
{
	int fds[RIGHTS_MAX];
	char bells[64];
	size_t count;
	bool lost;
	ssize_t n;

	n = ipc_socket_receive(conn->fd, bells, sizeof bells, fds, &count, &lost);
	if (n < 0)
		return n;
	for (size_t i = 0; i < count; i++)
		ipc_foreign_close(conn->server, fds[i]);
	if (count > 0 || lost)
		ipc_disconnect(conn, "only its first message may pass file descriptors");
	return n;
}

void
ipc_conn_socket(struct ipc_conn *conn, int32_t revents)
{
	struct ipc_server *server = conn->server;
	ssize_t n;

	server->stats.wakes++;
	server->stats.system_calls++;
	if (conn->state == IPC_CONN_HELLO && (revents & POLLIN) != 0) {
		conn_hello(conn);
		return;
	}
	n = (revents & POLLIN) != 0 ? bells_receive(conn) : 0;
	if (n > 0)
		ipc_conn_rung(conn, (size_t) n);
	else if (n != -EAGAIN && n != -EINTR)
		ipc_conn_hang_up(conn);
}

static void
hello_late(void *data)
{
	struct ipc_conn *conn = data;

	conn_refuse(conn, -ETIMEDOUT, "it connected but sent nothing");
}

static void
conn_accept(struct ipc_server *server, int fd, const struct ucred *peer)
{
	struct ipc_conn *conn;
	int r;

	r = ipc_authorise(server, peer);
	if (r == 0 && !ipc_admit(server, peer))
		r = -EMFILE;
	conn = r == 0 ? calloc(1, sizeof *conn) : nullptr;
	if (conn == nullptr) {
		r = r == 0 ? -ENOMEM : r;
		server->stats.refused++;
		/* Missing permission and missing room have been logged already, with a limit. */
		ipc_log(server, r == -ENOMEM ? LOG_NOTICE : LOG_DEBUG,
		    "%s: refused client pid %d (uid %u, gid %u): %s", server->name,
		    (int) peer->pid, (unsigned int) peer->uid, (unsigned int) peer->gid,
		    r == -EAGAIN ? "not ready yet" : r == -EMFILE ? "no room" : strerror(-r));
		(void) welcome_send(fd, r, -1);
		ipc_socket_close(server, fd);
		return;
	}
	ipc_conn_init(conn, server, fd, peer);
	ipc_hangup_note(fd, /* is_client= */ true);
	r = server->clock->timer_add(server->loop, QB_LOOP_LOW, IPC_HELLO_WAIT_NS, conn, hello_late,
	    &conn->hello_timer);
	if (r == 0)
		r = ipc_watch_add(conn);
	/* libqb returns -1, which is -EPERM, when it has no memory for a timer. */
	if (r < 0)
		conn_refuse(conn, r == -EPERM ? -ENOMEM : r, "the main loop has no memory for it");
}

static int32_t listen_ready(int32_t listen_fd, int32_t revents, void *data);

static void
listen_again(void *data)
{
	struct ipc_listener *listener = data;
	struct ipc_server *server = listener->server;

	if (server->shared->spare_fd < 0)
		server->shared->spare_fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
	if (server->shared->spare_fd >= 0 && qb_loop_poll_add(server->loop, QB_LOOP_MED,
	    listener->fd, POLLIN, listener, listen_ready) == 0) {
		listener->deaf = false;
		return;
	}
	listener->deaf = qb_loop_timer_add(server->loop, QB_LOOP_LOW, LISTEN_AGAIN_NS, listener,
	    listen_again, &listener->deaf_timer) == 0;
	if (!listener->deaf)
		ipc_log(server, LOG_CRIT, "%s: no client can connect any more: out of memory",
		    server->name);
}

/* This process has no free descriptors.  The spare one is closed, so that a client can be accepted
 * and told why it is refused.  Its socket is closed a little later by a thread.  Until the spare
 * descriptor is open again the server does not listen; otherwise the main loop would spin. */
static void
accept_starved(struct ipc_listener *listener)
{
	struct ipc_server *server = listener->server;
	int fd;

	if (server->shared->spare_fd >= 0)
		(void) close(server->shared->spare_fd);
	fd = accept4(listener->fd, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
	if (fd >= 0) {
		(void) welcome_send(fd, -EMFILE, -1);
		ipc_socket_close(server, fd);
		server->stats.refused++;
	}
	if (!server->starved_told)
		ipc_log(server, LOG_ERR, "%s: refusing clients: out of file descriptors",
		    server->name);
	server->starved_told = true;
	server->shared->spare_fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
	if (server->shared->spare_fd >= 0)
		return;
	(void) qb_loop_poll_del(server->loop, listener->fd);
	listen_again(listener);
}

static int32_t
listen_ready(int32_t listen_fd, int32_t, void *data)
{
	struct ipc_listener *listener = data;
	struct ipc_server *server = listener->server;
	struct ucred peer;
	socklen_t len = sizeof peer;
	int fd;

	for (int i = 0; i < ACCEPTS_MAX; i++) {
		fd = accept4(listen_fd, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
		if (fd < 0 && (errno == EMFILE || errno == ENFILE)) {
			accept_starved(listener);
			return 0;
		}
		if (fd < 0)
			return 0;
		server->starved_told = false;
		if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &len) < 0)
			ipc_socket_close(server, fd);
		else
			conn_accept(server, fd, &peer);
	}
	return 0;
}

/* --- the server's life --- */

/* 0 or -errno.  Any user may connect to a file, as to an abstract socket: authorise() decides. */
static int
listen_open(struct ipc_listener *listener, const struct sockaddr_un *address, socklen_t len)
{
	const bool is_file = address->sun_path[0] != '\0';

	listener->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (listener->fd < 0 || bind(listener->fd, (const struct sockaddr *) address, len) < 0)
		return -errno;
	if (is_file && chmod(address->sun_path, 0666) < 0)
		return -errno;
	if (listen(listener->fd, LISTEN_BACKLOG) < 0)
		return -errno;
	return qb_loop_poll_add(listener->server->loop, QB_LOOP_MED, listener->fd, POLLIN, listener,
	    listen_ready);
}

static int
server_listen(struct ipc_server *server)
{
	struct sockaddr_un address;
	socklen_t len = ipc_address(&address, server->name);

	return listen_open(&server->abstract, &address, len);
}

/* The file stays when the server ends, as it does after a crash, and then refuses connections. */
static void
file_listen(struct ipc_server *server, const char *directory)
{
	struct sockaddr_un address;
	int r = -ENAMETOOLONG;

	if (ipc_file_address(&address, directory, server->name)) {
		(void) unlink(address.sun_path);
		r = listen_open(&server->file, &address, sizeof address);
	}
	if (r == 0)
		return;
	ipc_log(server, LOG_WARNING, "%s: clients in other network namespaces cannot connect: "
	    "no socket file (%s) in %s", server->name, strerror(-r), directory);
	if (server->file.fd >= 0)
		(void) close(server->file.fd);
	server->file.fd = -1;
}

static int
server_start(struct ipc_server *server, const struct ipc_config *config)
{
	int r;

	server->shared = config->shared;
	if (config->shared == nullptr) {
		r = ipc_shared_new(config->thread_start, &server->shared);
		if (r < 0)
			return r;
	}
	TAILQ_INSERT_TAIL(&server->shared->servers, server, link);
	r = ipc_watch_init(server);
	return r < 0 ? r : server_listen(server);
}

int
ipc_server_new(qb_loop_t *loop, const struct ipc_config *config,
    const struct ipc_handlers *handlers, void *host, struct ipc_server **ret_server)
{
	struct ipc_server *server;
	int r;

	if (strlen(config->name) >= sizeof server->name)
		return -ENAMETOOLONG;
	server = calloc(1, sizeof *server);
	if (server == nullptr)
		return -ENOMEM;
	ipc_server_init(server, loop, config, handlers, host);
	r = server_start(server, config);
	if (r < 0) {
		(void) ipc_server_free(server);
		return r;
	}
	if (server->shared->socket_dir != nullptr)
		file_listen(server, server->shared->socket_dir);
	ipc_signpost_open(server);
	*ret_server = server;
	return 0;
}

static void
server_fd_close(struct ipc_server *server, int fd)
{
	if (fd < 0)
		return;
	(void) qb_loop_poll_del(server->loop, fd);
	(void) close(fd);
}

/* Closing the socket also closes queued connections with what they sent, which may take long.  So
 * accept them first. */
static void
listen_close(struct ipc_listener *listener)
{
	struct ipc_server *server = listener->server;
	int fd;

	if (listener->deaf)
		(void) qb_loop_timer_del(server->loop, listener->deaf_timer);
	if (listener->fd < 0)
		return;
	(void) shutdown(listener->fd, SHUT_RDWR);
	for (int i = 0; i <= LISTEN_BACKLOG; i++) {
		fd = accept4(listener->fd, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
		if (fd < 0)
			break;
		ipc_socket_close(server, fd);
	}
	server_fd_close(server, listener->fd);
}

struct ipc_server *
ipc_server_free(struct ipc_server *server)
{
	if (server == nullptr)
		return nullptr;
	ipc_server_end(server);
	server_fd_close(server, server->signpost_fd);
	listen_close(&server->file);
	listen_close(&server->abstract);
	server_fd_close(server, server->crowd_fd);
	server_fd_close(server, server->tick_fd);
	server_fd_close(server, server->work_fd);
	if (server->shared != nullptr)
		TAILQ_REMOVE(&server->shared->servers, server, link);
	if (server->config.shared == nullptr)
		(void) ipc_shared_free(server->shared);
	free(server);
	return nullptr;
}
