/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The connections of an instance that libsam has forked.  Each inherited one is replaced in three
 * steps, and its object and the number of its descriptor stay the same:
 *
 *	fork()			it gives up the memory of the old connection, and counts as dead
 *	the instance begins	it connects and sends the hello; the answer makes it readable
 *	its first use		it reads the answer, and its library restores trackers and groups
 */
#include "config.h"
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <corosync/util/units.h>
#include "lib/client/client_private.h"
#include "lib/client/inherit.h"

#pragma weak corosync_client_heirs	/* most programs do not have libsam */

#define WELCOME_LOOK_NS	SEC_NS

static bool
memory_blank(void *at, size_t size)
{
	const void *blank = mmap(at, size, PROT_READ | PROT_WRITE,
	    MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0);

	return blank == at;
}

static bool
connection_forget(struct client *client)
{
	if (client_memory_is_ours(client))
		(void) close(client->memory_fd);
	client->memory_fd = -1;
	client->memory_ino = 0;
	client->open = false;
	client->dead = true;
	client_events_drop(client);
	client->to_daemon.at = client->to_daemon.base = client->to_client.at = 0;
	client->sequence = 0;
	return memory_blank(client->page, client->head_bytes)
	    && memory_blank(client->to_client.data, client->to_client.size);
}

/* After an error the client stays dead, and its descriptor has hung up. */
static void
connection_begin(struct client *client)
{
	const int number = client->fd;
	int r;

	(void) shutdown(number, SHUT_RDWR);
	r = client_hello(client, client->service, client->data_rings);
	if (r == 0) {
		client->inherited = dup3(client->fd, number, O_CLOEXEC) >= 0;
		(void) close(client->fd);
	}
	client->fd = number;
}

/* The process has only one thread here. */
static void
instance_begin(void)
{
	struct client *client;

	LIST_FOREACH(client, &client_all, link)
		connection_begin(client);
}

/* A thread that was in the library is missing in the child, and may have left locks behind. */
static bool
library_is_idle(void)
{
	const struct client *client;

	LIST_FOREACH(client, &client_all, link)
		if (!client->open || client->service[0] == '\0')
			return false;
	return client_handles_are_idle();
}

bool
client_inherit(void)
{
	static struct client_heir heir = { .begin = instance_begin };
	struct client_heir **heirs = corosync_client_heirs != nullptr
	    ? corosync_client_heirs() : nullptr;
	struct client *client;

	if (heirs == nullptr || LIST_EMPTY(&client_all) || !library_is_idle())
		return false;
	LIST_FOREACH(client, &client_all, link)
		if (!connection_forget(client))
			return false;
	heir.next = *heirs;
	*heirs = &heir;
	return true;
}

/* Like any call, this waits as long as the daemon lives. */
static cs_error_t
connection_end(struct client *client)
{
	void *page = client->page, *events = client->to_client.data;
	cs_error_t error;

	while ((error = client_open_wait(client, WELCOME_LOOK_NS)) == CS_ERR_TIMEOUT)
		;
	if (error != CS_OK)
		return error;
	(void) munmap(page, client->head_bytes);
	(void) munmap(events, client->to_client.size);
	__atomic_store_n(&client->dead, false, __ATOMIC_RELEASE);
	return CS_OK;
}

void
client_resume(struct client *client, cs_error_t (*restore)(void *object), void *object)
{
	if (!__atomic_load_n(&client->inherited, __ATOMIC_ACQUIRE))
		return;
	(void) pthread_mutex_lock(&client->resume_lock);
	if (client->inherited
	    && (connection_end(client) != CS_OK
	    || (restore != nullptr && restore(object) != CS_OK)))
		client_interrupt(client);
	__atomic_store_n(&client->inherited, false, __ATOMIC_RELEASE);
	(void) pthread_mutex_unlock(&client->resume_lock);
}
