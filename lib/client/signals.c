/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps signal handlers away from what they have interrupted.  signals.h explains the rules.
 */
#include "config.h"
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "lib/client/signals.h"

#pragma weak corosync_replica_is_entered	/* most programs do not have that library */

#define ENTERED_MAX	8u	/* the main program and nested signal handlers */

static thread_local struct {
	unsigned int count;
	sigset_t before;
} deferred;

/* A handler restores both members before it returns.  Unused elements are NULL. */
static thread_local volatile struct {
	unsigned int count;
	const void *object[ENTERED_MAX];
} entered;

void
signals_block(sigset_t *ret_before)
{
	static const int fault[] = { SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTRAP, SIGSYS };
	sigset_t all;

	(void) sigfillset(&all);
	for (size_t i = 0; i < sizeof fault / sizeof fault[0]; i++)
		(void) sigdelset(&all, fault[i]);
	(void) pthread_sigmask(SIG_BLOCK, &all, ret_before);
}

void
signals_defer(void)
{
	if (deferred.count == 0)
		signals_block(&deferred.before);
	deferred.count++;
}

void
signals_resume(void)
{
	if (--deferred.count == 0)
		(void) pthread_sigmask(SIG_SETMASK, &deferred.before, nullptr);
}

/* --- the allocator --- */

bool
client_heap_is_interrupted(void)
{
	return corosync_replica_is_entered != nullptr && corosync_replica_is_entered();
}

void *
client_malloc(size_t size)
{
	SIGNALS_DEFER;

	return client_heap_is_interrupted() ? nullptr : malloc(size);
}

void *
client_calloc(size_t count, size_t size)
{
	SIGNALS_DEFER;

	return client_heap_is_interrupted() ? nullptr : calloc(count, size);
}

void *
client_realloc(void *memory, size_t size)
{
	SIGNALS_DEFER;

	return client_heap_is_interrupted() ? nullptr : realloc(memory, size);
}

char *
client_strdup(const char *text)
{
	SIGNALS_DEFER;

	return client_heap_is_interrupted() ? nullptr : strdup(text);
}

void
client_free(void *memory)
{
	if (memory == nullptr || client_heap_is_interrupted())
		return;
	signals_defer();
	free(memory);
	signals_resume();
}

/* --- handles in use --- */

/* The count is incremented before the object is stored, so that a signal handler cannot use the
 * same element. */
bool
client_enter(const void *object)
{
	const unsigned int count = entered.count;

	if (count == ENTERED_MAX)
		return false;
	for (unsigned int i = 0; i < count; i++)
		if (entered.object[i] == object)
			return false;
	entered.count = count + 1;
	entered.object[count] = object;
	atomic_signal_fence(memory_order_seq_cst);
	return true;
}

const void *
client_leave_last(void)
{
	const unsigned int count = entered.count;
	const void *object;

	if (count == 0)
		return nullptr;
	atomic_signal_fence(memory_order_seq_cst);
	object = entered.object[count - 1];
	entered.object[count - 1] = nullptr;
	entered.count = count - 1;
	return object;
}

void
client_leave(const void *object)
{
	const unsigned int count = entered.count;

	if (count > 0 && entered.object[count - 1] == object)
		(void) client_leave_last();
}
