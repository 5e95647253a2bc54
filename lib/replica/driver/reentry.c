/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Calls from signal handlers.  A thread of the program is marked while it holds the lock of a
 * replica or may be in the allocator.  A call that finds its own thread marked was made by a
 * handler, and must do neither.  The threads of the library block all signals, and need no mark.
 */
#include <stdatomic.h>

#include "lib/client/signals.h"
#include "lib/replica/driver/shell.h"

static thread_local volatile bool is_entered;

bool
corosync_replica_is_entered(void)
{
	return is_entered;
}

void
shell_enter(void)
{
	is_entered = true;
	atomic_signal_fence(memory_order_seq_cst);
}

void
shell_leave(void)
{
	atomic_signal_fence(memory_order_seq_cst);
	is_entered = false;
}

void
shell_lock(struct replica *replica)
{
	shell_enter();
	(void) pthread_mutex_lock(&replica->lock);
}

void
shell_unlock(struct replica *replica)
{
	(void) pthread_mutex_unlock(&replica->lock);
	shell_leave();
}
