/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The replicas of this process.  A process can join a group only once, so a second replica of one
 * name would never connect.
 */
#include <stdlib.h>

#include <corosync/ipc/instance_pin.h>
#include "lib/replica/driver/shell.h"

static pthread_mutex_t names_lock = PTHREAD_MUTEX_INITIALIZER;
static LIST_HEAD(, replica) replicas;

static void
names_enter(void)
{
	(void) pthread_mutex_lock(&names_lock);
}

static void
names_leave(void)
{
	(void) pthread_mutex_unlock(&names_lock);
}

/* The handles of the parent are not valid in a child. */
static void
child_begin(void)
{
	LIST_INIT(&replicas);
	names_leave();
}

static void
forks_watch(void)
{
	(void) pthread_atfork(names_enter, names_leave, child_begin);
}

/* A replica that closes or has stopped frees its name, because it leaves its group by itself. */
static bool
name_is_taken(const struct replica *replica)
{
	const struct replica *other;

	LIST_FOREACH(other, &replicas, link) {
		const bool leaves = __atomic_load_n(&other->closing, __ATOMIC_RELAXED)
		    || __atomic_load_n(&other->has_stopped, __ATOMIC_RELAXED);

		if (!leaves && strcmp(other->name, replica->name) == 0
		    && strcmp(other->instance, replica->instance) == 0)
			return true;
	}
	return false;
}

cs_error_t
name_claim(struct replica *replica)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;
	bool is_taken;

	if ((replica->instance = strdup(corosync_instance_name())) == nullptr)
		return CS_ERR_NO_MEMORY;
	(void) pthread_once(&once, forks_watch);
	names_enter();
	is_taken = name_is_taken(replica);
	if (!is_taken)
		LIST_INSERT_HEAD(&replicas, replica, link);
	names_leave();
	return is_taken ? CS_ERR_EXIST : CS_OK;
}

void
name_release(struct replica *replica)
{
	if (replica->link.le_prev != nullptr) {
		names_enter();
		LIST_REMOVE(replica, link);
		names_leave();
	}
	free(replica->instance);
}
