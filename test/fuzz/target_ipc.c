/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the IPC server with the cfg engine behind it.  Clients send hello messages with any
 * content and any shared memory, change that memory while the daemon reads it, and disconnect at
 * any time.
 *
 * The sockets are real.  The main loop is the small one below, and timers expire only when the
 * input says so.
 */
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "exec/ipc/closer.h"
#include "exec/ipc/internal.h"
#include "test/fuzz/input.h"
#include "test/support/mock_host.h"

#define CLIENTS		2u
#define FDS_MAX		64u	/* each of 32 operations may open a client */
/* one for each client that has not said hello, and one for the grace time */
#define TIMERS_MAX	64u
#define TURNS_MAX	16u	/* of the loop, because a hostile client may keep it busy */
#define BACKLOG_BYTES	65536u	/* half of a ring */
#define MAP_BYTES	(IPC_PAGE_BYTES + IPC_REPLY_BYTES_MAX + 2 * IPC_RING_SMALL_BYTES)

struct job {
	int fd;
	void *data;
	qb_loop_poll_dispatch_fn fn;
};

struct timer {
	qb_loop_timer_handle handle;
	void *data;
	qb_loop_timer_dispatch_fn fn;
};

struct client {
	int fd;
	uint8_t *map;		/* NULL: the client has no shared memory */
	uint32_t at;		/* the head of its ring to the daemon */
};

static struct job jobs[FDS_MAX];
static size_t job_count;
static struct timer timers[TIMERS_MAX];
static size_t timer_count;
static qb_loop_timer_handle timer_last;
static int tick_fd;			/* -1: the timer is not set */
static struct client clients[CLIENTS];
static struct input *under_way;		/* the input from which the callbacks read on */
static size_t opened, closed, requests, replies;

/* --- the main loop ------------------------------------------------------------------------- */

int32_t
qb_loop_poll_add(qb_loop_t *, enum qb_loop_priority, int32_t fd, int32_t, void *data,
    qb_loop_poll_dispatch_fn fn)
{
	FUZZ_REQUIRE(job_count < FDS_MAX);
	jobs[job_count++] = (struct job) { .fd = fd, .data = data, .fn = fn };
	return 0;
}

int32_t
qb_loop_poll_del(qb_loop_t *, int32_t fd)
{
	for (size_t i = 0; i < job_count; i++) {
		if (jobs[i].fd == fd) {
			jobs[i] = jobs[--job_count];
			return 0;
		}
	}
	return -ENOENT;
}

int32_t
qb_loop_timer_add(qb_loop_t *, enum qb_loop_priority, uint64_t, void *data,
    qb_loop_timer_dispatch_fn fn, qb_loop_timer_handle *ret_timer)
{
	FUZZ_REQUIRE(timer_count < TIMERS_MAX);
	*ret_timer = ++timer_last;
	timers[timer_count++] = (struct timer) { .handle = timer_last, .data = data, .fn = fn };
	return 0;
}

int32_t
qb_loop_timer_del(qb_loop_t *, qb_loop_timer_handle timer)
{
	for (size_t i = 0; i < timer_count; i++) {
		if (timers[i].handle == timer) {
			timers[i] = timers[--timer_count];
			return 0;
		}
	}
	return -ENOENT;
}

/* Replaces the timers of libc.  They expire when the input says so, which makes each run
 * repeatable. */
int
timerfd_create(int, int)
{
	return eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
}

int
timerfd_settime(int fd, int, const struct itimerspec *, struct itimerspec *)
{
	tick_fd = fd;
	return 0;
}

/* Replaces closer.c without its threads: descriptors are closed at once. */
int
closer_new(ipc_thread_start_fn, struct closer **ret_closer)
{
	*ret_closer = nullptr;
	return 0;
}

struct closer *
closer_free(struct closer *closer)
{
	return closer;
}

int
closer_close(struct closer *, int fd)
{
	(void) close(fd);
	return 0;
}

static void
tick_due(void)
{
	const uint64_t once = 1;

	if (tick_fd >= 0)
		FUZZ_REQUIRE(write(tick_fd, &once, sizeof once) == sizeof once);
	tick_fd = -1;
}

/* Lets the oldest timer expire. */
static void
timer_due(void)
{
	struct timer due;

	if (timer_count == 0)
		return;
	due = timers[0];
	FUZZ_REQUIRE(qb_loop_timer_del(nullptr, due.handle) == 0);
	due.fn(due.data);
}

static void
loop_run(void)
{
	for (size_t turn = 0; turn < TURNS_MAX; turn++) {
		bool busy = false;

		for (size_t i = job_count; i-- > 0;) {
			struct pollfd poller = { .events = POLLIN };
			struct job job;

			if (i >= job_count)
				continue;
			job = jobs[i];
			poller.fd = job.fd;
			if (poll(&poller, 1, 0) <= 0)
				continue;
			busy = true;
			(void) job.fn(job.fd, poller.revents, job.data);
		}
		if (!busy)
			return;
	}
}

/* --- hostile memory ------------------------------------------------------------------------ */

static void
scribble(const struct client *client, struct input *in)
{
	struct ipc_page *page = (struct ipc_page *) (void *) client->map;
	uint32_t what = input_number(in, 1), value = input_number(in, 4);
	uint32_t *words[] = {
		&page->to_daemon.head, &page->to_daemon.base, &page->to_daemon.tail,
		&page->to_daemon.consumer_wish, &page->to_client.head, &page->to_client.tail,
		&page->to_client.base, &page->to_client.producer_wish,
		&page->to_client.consumer_wish, &page->reply_sequence, &page->reply_len,
	};
	size_t count = sizeof words / sizeof words[0];

	if (client->map == nullptr)
		return;
	if ((what & 0x80) != 0)
		value = client->at + (value & 0xffff) - 0x8000;
	if (what % 16 < count)
		*words[what % 16] = value;
	else	/* change the heads of records */
		memcpy(client->map + IPC_PAGE_BYTES + IPC_REPLY_BYTES_MAX + (value >> 16) % 512 * 4,
		    &value, sizeof value);
}

static void
append(struct client *client, struct input *in, uint32_t what)
{
	struct ipc_page *page = (struct ipc_page *) (void *) client->map;
	uint32_t head[4] = {};
	size_t len, head_len = sizeof head;
	uint8_t *data = input_block(in, input_number(in, 1), &len);
	uint8_t *ring;

	head[0] = input_number(in, 1);
	if ((what & 0x10) != 0)
		head[0] |= IPC_FUNCTION_CALL;
	else
		head_len = IPC_RING_HEAD_BYTES;
	head[1] = (uint32_t) (head_len - IPC_RING_HEAD_BYTES + len);
	if ((what & 0x20) != 0)
		head[1] += input_number(in, 1);
	if (client->map != nullptr && client->at + 512 < IPC_RING_SMALL_BYTES) {
		ring = client->map + IPC_PAGE_BYTES + IPC_REPLY_BYTES_MAX;
		memcpy(ring + client->at, head, head_len);
		memcpy(ring + client->at + head_len, data, len);
		client->at += ipc_ring_round((uint32_t) (head_len + len));
		page->to_daemon.head = client->at;
	}
	free(data);
}

/* --- the daemon's side ---------------------------------------------------------------------- */

static int
on_opened(void *host, struct ipc_conn *conn)
{
	int r = mock_server_handlers.opened(host, conn);

	opened += r == 0;
	return r;
}

static void
on_closed(void *host, struct ipc_conn *conn)
{
	closed++;
	mock_server_handlers.closed(host, conn);
}

/* Sometimes changes the shared memory of a client while the daemon works on its request. */
static void
meanwhile(void)
{
	if (clients[0].map != nullptr && under_way->left > 0
	    && (input_number(under_way, 1) & 3) == 0)
		scribble(&clients[0], under_way);
}

static void
on_request(void *host, struct ipc_conn *conn, uint32_t function, const void *data, size_t len)
{
	meanwhile();
	requests++;
	mock_server_handlers.request(host, conn, function, data, len);
	/* At most one request waits for the answers of other nodes.  A client that disconnected
	 * gets no reply. */
	FUZZ_REQUIRE(replies <= requests && requests - replies <= 1 + closed);
}

static int
on_record(void *, struct ipc_conn *conn, uint32_t function, const void *data, size_t len)
{
	union {
		const void *data;
		void *base;
	} from = { .data = data };
	struct iovec iov = { .iov_base = from.base, .iov_len = len };
	static uint8_t bulk[4096];	/* large events soon fill a ring that nobody reads */

	meanwhile();
	if ((function & 0x40) != 0)
		iov = (struct iovec) { .iov_base = bulk, .iov_len = sizeof bulk };
	if (function == 1)
		return -EAGAIN;
	if (function == 2)
		return -EINVAL;
	for (uint32_t i = 0; i < function % 64; i++)
		(void) ipc_event(conn, function, &iov, 1);
	return 0;
}

/* --- what the cfg engine asks of its host --------------------------------------------------- */

static void
host_reply(struct cs_host *, struct cs_conn *conn, const void *data, size_t len)
{
	replies++;
	ipc_reply(conn->ipc, data, len);
}

static int
host_node_info(const struct cs_host *, size_t index, struct cs_node_info *ret_info)
{
	if (index >= CS_ENGINE_MEMBERS_MAX)
		return -ENOENT;
	*ret_info = (struct cs_node_info) { .node_id = (uint32_t) index + 1, .name = "n" };
	return 0;
}

static int
host_node_link(const struct cs_host *host, size_t index, uint32_t link,
    struct cs_link_info *ret_info, size_t size)
{
	struct cs_node_info node;

	memset(ret_info, 0, size);
	return host_node_info(host, index, &node) < 0 ? -ENOENT : link == 1 ? -ENODEV : 0;
}

static int
host_ignore(struct cs_host *, const uint32_t *node_ids, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (node_ids[i] == 0 || node_ids[i] == 1)
			return -EINVAL;
	return 0;
}

static int
host_command(struct cs_host *, enum cs_command command, const void *, size_t len)
{
	return len % 2 == 0 ? 0 : -(int) command;
}

static void
host_start(struct cs_host *host)
{
	mock_host_init(host);
	mock_server_attach(host);
	host->active = true;
	host->ops.reply = host_reply;
	host->ops.node_info = host_node_info;
	host->ops.node_link = host_node_link;
	host->ops.ignore = host_ignore;
	host->ops.command = host_command;
	mock_engine_start(host);
}

/* --- the client's side ----------------------------------------------------------------------- */

static int
memory_new(struct client *client, uint32_t what)
{
	int fd = memfd_create("fuzz", MFD_CLOEXEC | MFD_ALLOW_SEALING);

	FUZZ_REQUIRE(fd >= 0 && ftruncate(fd, (what & 1) != 0 ? 4096 : MAP_BYTES) == 0);
	if ((what & 2) == 0)
		FUZZ_REQUIRE(fcntl(fd, F_ADD_SEALS, F_SEAL_SHRINK | F_SEAL_GROW) == 0);
	if ((what & 1) == 0) {
		client->map = mmap(nullptr, MAP_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
		FUZZ_REQUIRE(client->map != MAP_FAILED);
	}
	return fd;
}

static void
hello(struct client *client, struct input *in, uint32_t what)
{
	struct ipc_hello words = { IPC_MAGIC, IPC_VERSION, IPC_RING_SMALL_BYTES,
	    IPC_RING_SMALL_BYTES };
	union {
		struct cmsghdr align;
		char bytes[CMSG_SPACE(2 * sizeof(int))];
	} control = { .bytes = {} };
	uint8_t ask = IPC_ASK_MEMORY;
	struct iovec iov[2] = { { &words, sizeof words }, { &ask, sizeof ask } };
	struct msghdr message = { .msg_iov = iov, .msg_iovlen = (what & 64) != 0 ? 2 : 1 };
	int fds[2] = { -1, -1 };

	if ((what & 4) != 0)
		((uint32_t *) &words)[input_number(in, 1) % 4] = input_number(in, 4);
	if ((what & 8) != 0)
		iov[0].iov_len = 1 + input_number(in, 1) % sizeof words;
	fds[0] = fds[1] = memory_new(client, what);
	if ((what & 16) == 0) {
		struct cmsghdr *c;
		size_t bytes = ((what & 32) != 0 ? 2 : 1) * sizeof(int);

		message.msg_control = control.bytes;
		message.msg_controllen = CMSG_SPACE(bytes);
		c = CMSG_FIRSTHDR(&message);
		c->cmsg_level = SOL_SOCKET;
		c->cmsg_type = SCM_RIGHTS;
		c->cmsg_len = CMSG_LEN(bytes);
		memcpy(CMSG_DATA(c), fds, bytes);
	}
	(void) sendmsg(client->fd, &message, MSG_DONTWAIT | MSG_NOSIGNAL);
	(void) close(fds[0]);
}

static void
client_close(struct client *client)
{
	if (client->fd >= 0)
		(void) close(client->fd);
	if (client->map != nullptr)
		(void) munmap(client->map, MAP_BYTES);
	*client = (struct client) { .fd = -1 };
}

static void
client_open(struct client *client, const char *name, struct input *in, uint32_t what)
{
	struct sockaddr_un address;
	socklen_t len = ipc_address(&address, name);

	client_close(client);
	client->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	FUZZ_REQUIRE(client->fd >= 0);
	if (connect(client->fd, (const struct sockaddr *) &address, len) == 0 && what != 0xff)
		hello(client, in, what);
}

/* Lets timers expire, or wakes the server for another reason. */
static void
time_passes(struct ipc_server *server, struct cs_host *host, uint32_t what)
{
	if ((what & 0x40) != 0 && host->timer_ns != 0) {
		host->timer_ns = 0;
		cs_engine_descriptor.expire(host->engine);
	}
	if ((what & 0x08) != 0)
		ipc_server_look(server);
	if ((what & 0x10) != 0)
		tick_due();
	if ((what & 0x20) != 0)
		timer_due();
	loop_run();
}

static void
operate(struct ipc_server *server, struct cs_host *host, const char *name, struct input *in)
{
	uint32_t what = input_number(in, 1);
	struct client *client = &clients[(what & 0x80) != 0];

	switch (what % 8) {
	case 0:
		client_open(client, name, in, input_number(in, 1));
		break;
	case 1:
		client_close(client);
		break;
	case 2:
	case 3:
		if (client->map != nullptr)
			scribble(client, in);
		break;
	case 4:
		ipc_server_hold(server, (what & 8) != 0);
		break;
	case 5:
		time_passes(server, host, what);
		return;
	default:	/* tidy: open set */
		append(client, in, what);
		break;
	}
	if (client->fd >= 0 && (what & 0x40) == 0) {
		(void) send(client->fd, "x", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
		loop_run();
	}
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	struct ipc_handlers handlers = mock_server_handlers;
	struct input in = { .at = data, .left = len };
	struct cs_host host;
	char name[IPC_NAME_BYTES_MAX];
	struct ipc_config config = { .name = name, .backlog_bytes_max = BACKLOG_BYTES };
	struct ipc_server *server;

	(void) snprintf(name, sizeof name, "fuzz%d", (int) getpid());
	under_way = &in;
	opened = closed = requests = replies = 0;
	timer_last = 0;
	tick_fd = -1;
	for (size_t i = 0; i < CLIENTS; i++)
		clients[i] = (struct client) { .fd = -1 };
	handlers.opened = on_opened;
	handlers.closed = on_closed;
	handlers.request = on_request;
	handlers.record = on_record;
	host_start(&host);
	FUZZ_REQUIRE(ipc_server_new(nullptr, &config, &handlers, &host, &server) == 0);
	client_open(&clients[0], name, &in, 0);
	loop_run();
	for (size_t i = 0; i < 32 && in.left > 0; i++)
		operate(server, &host, name, &in);
	for (size_t i = 0; i < CLIENTS; i++)
		client_close(&clients[i]);
	ipc_server_hold(server, false);
	loop_run();
	server = ipc_server_free(server);
	FUZZ_REQUIRE(opened == closed && job_count == 0 && timer_count == 0);
	cs_engine_descriptor.exit(host.engine);
	return 0;
}
