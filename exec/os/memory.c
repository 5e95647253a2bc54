/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <malloc.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "exec/os/memory.h"

static char *heap_mark;		/* the end of the heap when memory was locked; or NULL */

/* Whether this process may lock memory without a limit.  It raises the limit if that is allowed.
 * Otherwise the capability CAP_IPC_LOCK would allow it, but in a user namespace a process can seem
 * to have it without any effect.  So the function sets the limit to 0 for a moment and tries to
 * lock one byte. */
bool
memory_lockable(void)
{
	static const char probe;
	struct rlimit unlimited = { .rlim_cur = RLIM_INFINITY, .rlim_max = RLIM_INFINITY };
	struct rlimit limit, none;
	bool lockable;

	if (setrlimit(RLIMIT_MEMLOCK, &unlimited) == 0)
		return true;
	if (getrlimit(RLIMIT_MEMLOCK, &limit) < 0)
		return false;
	none = (struct rlimit) { .rlim_cur = 0, .rlim_max = limit.rlim_max };
	if (setrlimit(RLIMIT_MEMLOCK, &none) < 0)
		return false;
	lockable = mlock(&probe, sizeof probe) == 0;
	if (lockable)
		(void) munlock(&probe, sizeof probe);
	(void) setrlimit(RLIMIT_MEMLOCK, &limit);
	return lockable;
}

/* A page is locked when it is first used.  Otherwise all stacks and pools would need real memory at
 * once. */
int
memory_lock_all(void)
{
	if (mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) < 0)
		return -1;
	heap_mark = sbrk(0);
	return 0;
}

static size_t
heap_locked_bytes(void)
{
	const char *end = sbrk(0);

	return heap_mark != nullptr && end > heap_mark ? (size_t) (end - heap_mark) : 0;
}

/* Events or frames that waited have made the heap grow.  The kernel takes no locked pages back from
 * the middle of it.  Only the heap is locked anew, and not the events that wait now
 * (exec/ipc/backlog.c). */
void
process_memory_trim(void)
{
	if (heap_locked_bytes() > 0)
		(void) munlock(heap_mark, heap_locked_bytes());
	(void) malloc_trim(0);
	if (heap_locked_bytes() > 0)
		(void) mlock2(heap_mark, heap_locked_bytes(), MLOCK_ONFAULT);
}
