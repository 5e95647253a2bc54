/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * How a client library connects to the daemon: an abstract unix stream socket, over which one
 * sealed memfd is passed, and the layout of that memory.
 *
 *	client                                  daemon
 *	connect()  ---------------------------> accept(), SO_PEERCRED, check the user's rights
 *	ipc_hello, IPC_ASK_MEMORY + memfd ----> check the hello; create the memory; ask the engine
 *	           <--------------------------- ipc_welcome: 0 or -errno, + memfd (SCM_RIGHTS)
 *	          then single bytes in both directions: the doorbells
 *
 * The memory holds a page of words, the reply to the current synchronous call, the ring to the
 * daemon and the ring to the client.  Its size is sealed.  It has no name in a file system, so
 * nothing is left behind when a process is killed.
 *
 * The daemon creates the memory, because SELinux lets confined programs map the daemon's memory but
 * not their own.  The client's memfd is the reserve, and is used when the welcome brings none.
 * That happens when the daemon cannot create memory, and with a running program whose library does
 * not send IPC_ASK_MEMORY.
 *
 * A call is a record in the ring to the daemon, marked IPC_FUNCTION_CALL, so calls and data stay in
 * order.  IPC_CALL_RESERVE_BYTES of that ring are kept free for calls.
 *
 * Doorbell to the daemon: the client sends a byte when wake.h says so.  An extra byte is harmless.
 *
 * Doorbell to the client: the daemon sends exactly one byte for each change of the client's
 * consumer_wish from IPC_ARMED to IPC_RUNG.  So while the word is IPC_RUNG, one byte is in the
 * socket or on its way.  When the client finds the ring empty, it reads that byte, sets IPC_ARMED
 * and looks at the ring again.  Therefore the descriptor is readable whenever there are events, and
 * a program that dispatches one event at a time neither hangs nor spins.  If the client finds an
 * event at that last look, it rings the daemon, which rings back if the word is still IPC_ARMED.
 *
 * Some programs act only in a callback that finds the descriptor quiet.  So the client reads the
 * byte before the callback of its last event.  That event is still in the ring, so the client arms
 * with its reading position (ipc_armed_at()), and the daemon rings only for what lies behind it.
 */
#ifndef COROSYNC_IPC_LINK_H
#define COROSYNC_IPC_LINK_H
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <corosync/ipc/ring.h>
#include <corosync/ipc/spin.h>
#include <corosync/ipc/wake.h>

#define IPC_MAGIC		0x43735031u
#define IPC_VERSION		3u
#define IPC_ASK_MEMORY		0x4du		/* a byte behind the hello */
#define IPC_NAME_BYTES_MAX	96u		/* service, dot, instance */
#define IPC_PAGE_BYTES		65536u		/* rings begin on a page; this is the largest one */
#define IPC_REPLY_BYTES_MAX	65536u
#define IPC_CALL_BYTES_MAX	32768u
/* Before the payload: the sequence u32, and the client's processor counted from 1 u32, or 0. */
#define IPC_CALL_HEAD_BYTES	8u
#define IPC_CALL_RESERVE_BYTES	(IPC_RING_HEAD_BYTES + IPC_CALL_HEAD_BYTES + IPC_CALL_BYTES_MAX)
#define IPC_RING_SMALL_BYTES	131072u		/* a connection without data rings */
#define IPC_RING_LARGE_BYTES	4194304u
#define IPC_FUNCTION_CALL	0x80000000u

enum ipc_client_wish : uint32_t { IPC_ARMED = 1, IPC_RUNG = 2, IPC_ARMED_AT = 4 };

/* How the client waits for the reply: asleep, so that the daemon must wake it, or looking at
 * reply_sequence. */
enum ipc_reply_wish : uint32_t { IPC_REPLY_ASLEEP = 0, IPC_REPLY_LOOKING = 1 };

/* The client holds this lock while it writes a record, and the daemon while it gives back memory of
 * that ring.  The daemon never waits for it. */
enum ipc_lock : uint32_t { IPC_LOCK_FREE = 1, IPC_LOCK_TAKEN = 2 };

struct ipc_hello {
	uint32_t magic, version;
	uint32_t to_daemon_bytes, to_client_bytes;
};

struct ipc_welcome {
	uint32_t magic;
	int32_t error;		/* 0 or negative errno */
};

struct ipc_page {		/* the beginning of the memory */
	struct ipc_ring_shared to_daemon;
	struct ipc_ring_shared to_client;
	uint32_t reply_sequence;	/* of the call that the reply area answers; a futex */
	uint32_t reply_len;
	uint32_t reply_wish;		/* enum ipc_reply_wish */
	uint32_t send_lock;		/* enum ipc_lock */
	uint32_t knows_armed_at;	/* always 1; libraries may read it before IPC_ARMED_AT */
	uint32_t hung_up;		/* 1: the daemon handles no records that are written now */
};
static_assert(sizeof(struct ipc_page) <= IPC_PAGE_BYTES, "the page holds it");
static_assert(sizeof(struct ipc_page) == 280, "same layout for 32 and 64 bits");
static_assert(IPC_CALL_RESERVE_BYTES <= IPC_RING_SMALL_BYTES / 2, "a call always fits");

/* Positions are multiples of 8, so the word has room for both. */
static inline uint32_t
ipc_armed_at(uint32_t position)
{
	return position | IPC_ARMED_AT;
}

/* For the daemon: the client has this wish, and waits for a doorbell that is due. */
static inline bool
ipc_client_must_wake(const struct ipc_ring *to_client, uint32_t wish)
{
	if (wish % 8u == IPC_ARMED_AT)
		return wish != ipc_armed_at(to_client->at);
	return wish == IPC_ARMED && ipc_ring_used(to_client) > 0;
}

static inline size_t
ipc_map_bytes(uint32_t to_daemon_bytes, uint32_t to_client_bytes)
{
	return (size_t) IPC_PAGE_BYTES + IPC_REPLY_BYTES_MAX + to_daemon_bytes + to_client_bytes;
}

/* The service's name with the instance's suffix; "" or NULL is the default instance.  0, or -EINVAL
 * when it is too long. */
static inline int
ipc_name(char *name, size_t size, const char *service, const char *instance)
{
	int len;

	if (instance == nullptr || instance[0] == '\0')
		len = snprintf(name, size, "%s", service);
	else
		len = snprintf(name, size, "%s.%s", service, instance);
	return len > 0 && (size_t) len < size && (size_t) len < IPC_NAME_BYTES_MAX ? 0 : -EINVAL;
}

/* The abstract address of that name.  An abstract address vanishes with the process. */
static inline socklen_t
ipc_address(struct sockaddr_un *address, const char *name)
{
	int len;

	memset(address, 0, sizeof *address);
	address->sun_family = AF_UNIX;
	len = snprintf(address->sun_path + 1, sizeof address->sun_path - 1, "corosync.ipc/%s",
	    name);
	return (socklen_t) (offsetof(struct sockaddr_un, sun_path) + 1u + (size_t) len);
}
#endif
