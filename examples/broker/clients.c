/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The connections of the clients.  Proton turns their bytes into events for links.c, and what
 * links.c does into bytes.
 */
#include "broker.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <proton/connection_driver.h>
#include <proton/sasl.h>

#define FRAME_BYTES_MAX 32768
#define SESSIONS_MAX 256	/* of one connection */
#define SILENCE_MS 60000	/* A client that sends no frame for so long is dead. */
#define REFUSAL_QUIET_MS 10000

static struct client {
	int fd;
	pn_connection_driver_t driver;
} clients[CLIENTS_MAX];
static size_t client_count;
static int listener;
bool admits_anybody;

void
clients_listen(const char *host, const char *port)
{
	struct addrinfo hints = { .ai_socktype = SOCK_STREAM }, *address;
	int on = 1, error = getaddrinfo(host, port, &hints, &address);

	if (error != 0)
		die("cannot listen on %s port %s: %s", host, port, gai_strerror(error));
	listener = socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK, 0);
	/* The connections inherit TCP_NODELAY. */
	if (listener < 0 || setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) < 0
	    || setsockopt(listener, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) < 0
	    || bind(listener, address->ai_addr, address->ai_addrlen) < 0
	    || listen(listener, SOMAXCONN) < 0)
		die("cannot listen on %s port %s: %s", host, port, strerror(errno));
	freeaddrinfo(address);
	say("listening on %s port %s", host, port);
}

/* Anybody can connect often, and must not fill the log. */
static bool
client_is_admitted(int fd)
{
	static int64_t quiet_ms;

	if (admits_anybody || peer_is_own_user(fd))
		return true;
	if (now_ms() >= quiet_ms) {
		quiet_ms = now_ms() + REFUSAL_QUIET_MS;
		say("refused a client that is not known to be user %u on this machine; "
		    "--anybody admits all", (unsigned int) geteuid());
	}
	return false;
}

static void
client_accept(void)
{
	struct client *client = &clients[client_count];

	client->fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK);
	if (client->fd < 0)
		return;
	/* An error would need an open connection, and then clients try the same address again. */
	if (!cluster_is_ready() || !client_is_admitted(client->fd)) {
		close(client->fd);
		return;
	}
	if (pn_connection_driver_init(&client->driver, NULL, NULL) != 0)
		die("out of memory");
	pn_transport_set_server(client->driver.transport);
	pn_sasl_allowed_mechs(pn_sasl(client->driver.transport), "ANONYMOUS");
	pn_transport_set_max_frame(client->driver.transport, FRAME_BYTES_MAX);
	pn_transport_set_channel_max(client->driver.transport, SESSIONS_MAX - 1);
	pn_transport_set_idle_timeout(client->driver.transport, SILENCE_MS);
	client_count++;
}

/* The clients see what they would see if the broker had died, and fail over.  The polite error
 * "amqp:connection:forced" would leave Proton's Python client waiting for its idle timeout. */
void
clients_dismiss(void)
{
	for (size_t i = 0; i < client_count; i++) {
		links_end(clients[i].driver.connection, NULL);
		pn_connection_driver_close(&clients[i].driver);
	}
}

static void
client_event(struct client *client, pn_event_t *event)
{
	pn_connection_t *connection = client->driver.connection;
	pn_event_type_t type = pn_event_type(event);

	if (pn_connection_state(connection) & PN_LOCAL_CLOSED)
		return;
	if (type == PN_DELIVERY) {
		link_delivery(pn_event_delivery(event));
	} else if (type == PN_CONNECTION_REMOTE_OPEN) {
		pn_connection_set_container(connection, "broker");
		pn_connection_open(connection);
	} else if (type == PN_SESSION_REMOTE_OPEN) {
		pn_session_open(pn_event_session(event));
	} else if (type == PN_LINK_REMOTE_OPEN) {
		if (link_begin(pn_event_link(event)))
			return;
		pn_condition_format(pn_connection_condition(connection), LIMIT_EXCEEDED,
		    "The broker has too many links.");
		pn_connection_close(connection);
	} else if (type == PN_LINK_REMOTE_CLOSE || type == PN_LINK_REMOTE_DETACH) {
		link_detach(pn_event_link(event), type == PN_LINK_REMOTE_CLOSE);
	} else if (type == PN_SESSION_REMOTE_CLOSE) {
		links_end(connection, pn_event_session(event));
		pn_session_close(pn_event_session(event));
		pn_session_free(pn_event_session(event));
	} else if (type == PN_CONNECTION_REMOTE_CLOSE) {
		links_end(connection, NULL);
		pn_connection_close(connection);
	}
}

static void
client_events(struct client *client)
{
	pn_event_t *event;

	while ((event = pn_connection_driver_next_event(&client->driver)) != NULL)
		client_event(client, event);
}

/* Reads a limited amount, so that the other clients get their turn. */
static void
client_read(struct client *client)
{
	for (int i = 0; i < 8; i++) {
		pn_rwbytes_t space = pn_connection_driver_read_buffer(&client->driver);
		ssize_t size = recv(client->fd, space.start, space.size, 0);

		if (size > 0)
			pn_connection_driver_read_done(&client->driver, (size_t) size);
		else if (size == 0 || errno != EAGAIN)
			pn_connection_driver_close(&client->driver);
		client_events(client);
		if (size <= 0 || (size_t) size < space.size)
			return;
	}
}

/* Returns true if output remains that the socket did not take. */
static bool
client_write(struct client *client)
{
	pn_bytes_t output;

	while ((output = pn_connection_driver_write_buffer(&client->driver)).size > 0) {
		ssize_t size = send(client->fd, output.start, output.size, MSG_NOSIGNAL);

		if (size < 0 && errno == EAGAIN)
			return true;
		if (size < 0)
			pn_connection_driver_close(&client->driver);
		else
			pn_connection_driver_write_done(&client->driver, (size_t) size);
	}
	return false;
}

/* Writes to all clients, removes those that have ended, and fills in what poll() shall wait for.
 * Returns the number of descriptors. */
size_t
clients_write(struct pollfd *fds)
{
	short reading = cluster_is_behind() ? 0 : POLLIN;
	int64_t now = now_ms();

	for (size_t i = 0; i < client_count;) {
		struct client *client = &clients[i];
		short writing;

		pn_transport_tick(client->driver.transport, now);
		writing = client_write(client) ? POLLOUT : 0;
		client_events(client);
		if (!(pn_connection_state(client->driver.connection) & PN_LOCAL_CLOSED)
		    && !pn_connection_driver_read_closed(&client->driver)) {
			fds[i++] = (struct pollfd) { client->fd, reading | writing, 0 };
			continue;
		}
		links_end(client->driver.connection, NULL);
		pn_connection_driver_destroy(&client->driver);
		close(client->fd);
		*client = clients[--client_count];
	}
	fds[client_count] = (struct pollfd) {
		.fd = listener, .events = client_count < CLIENTS_MAX ? POLLIN : 0
	};
	return client_count + 1;
}

void
clients_read(const struct pollfd *fds)
{
	for (size_t i = 0; i < client_count; i++)
		if (fds[i].revents & ~POLLOUT)
			client_read(&clients[i]);
	if (fds[client_count].revents & POLLIN)
		client_accept();
}
