/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libsam: the functions, in the order of the header.  sam_private.h has an overview.
 */
#include "config.h"
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <corosync/ipc/sam_suspend.h>
#include "lib/client/client.h"
#include "lib/sam/sam_private.h"

#define QUORUM_LOOK_NS	200000000	/* between two questions for quorum */
#define KEYS_LOOK_NS	UINT64_C(50000000)

static struct sam sam = { .lock = PTHREAD_MUTEX_INITIALIZER, .warn_signal = SIGTERM };

/* A child that the program forked has a copy of all this, but is not supervised. */
static bool
process_is_child(void)
{
	return sam.pid != 0 && sam.pid != getpid();
}

/* The handler of the warning signal may call all functions, so it must not interrupt a thread that
 * has the lock. */
static void
sam_lock(void)
{
	sigset_t before;

	signals_block(&before);
	(void) pthread_mutex_lock(&sam.lock);
	sam.signals = before;
}

/* Release the lock.  Returns `error`. */
static cs_error_t
sam_put(cs_error_t error)
{
	const sigset_t before = sam.signals;

	(void) pthread_mutex_unlock(&sam.lock);
	(void) pthread_sigmask(SIG_SETMASK, &before, nullptr);
	return error;
}

/* Take the lock.  CS_ERR_BAD_HANDLE, without the lock: SAM is not in use. */
static cs_error_t
sam_use(void)
{
	if (process_is_child())		/* its copy of the lock may be taken for ever */
		return CS_ERR_BAD_HANDLE;
	sam_lock();
	if (sam.stage != SAM_NEW && sam.stage != SAM_FINALIZED)
		return CS_OK;
	return sam_put(CS_ERR_BAD_HANDLE);
}

/* Go from one stage to another one; false: this is not the stage. */
static bool
stage_change(enum sam_stage from, enum sam_stage to)
{
	bool changed;

	if (sam_use() != CS_OK)
		return false;
	changed = sam.stage == from;
	if (changed)
		sam.stage = to;
	(void) sam_put(CS_OK);
	return changed;
}

/* Wait until the daemon's keys show what the supervisor knows, unless `error` says that it has
 * ended.  This time must not count as a hang.  Returns `error`. */
static cs_error_t
keys_wait(cs_error_t error)
{
	const uint64_t end_ns = clock_now_ns() + SAM_SHOW_NS;
	const uint64_t quarter_ns = sam.interval_ms * MS_NS / 4;
	const uint64_t slice_ns = quarter_ns > 0 && quarter_ns < KEYS_LOOK_NS ? quarter_ns
	    : KEYS_LOOK_NS;

	while (error == CS_OK && __atomic_load_n(&sam.page->unshown, __ATOMIC_SEQ_CST) != 0
	    && clock_now_ns() < end_ns) {
		sam_word_wait(&sam.page->unshown, 1, (long) slice_ns);
		sam_check_send(&sam);
	}
	return error;
}

/* --- begin and end --- */

/* Returns only the errors that waiting does not cure.  An absent daemon is an outage. */
static cs_error_t
daemon_look(void)
{
	struct client *client;
	cs_error_t error = client_open("sam", /* data_rings= */ false, &client);

	if (error == CS_OK)
		(void) client_close(client);
	sam.daemon_missed = error == CS_ERR_LIBRARY || error == CS_ERR_TRY_AGAIN;
	return sam.daemon_missed ? CS_OK : error;
}

cs_error_t
sam_initialize(int time_interval, sam_recovery_policy_t recovery_policy)
{
	const uint32_t flags = SAM_RECOVERY_POLICY_QUORUM | SAM_RECOVERY_POLICY_CMAP;
	const uint32_t policy = (uint32_t) recovery_policy & ~flags;
	cs_error_t error = CS_OK;

	if (process_is_child())		/* as in sam_use() */
		return CS_ERR_BAD_HANDLE;
	sam_lock();
	if (sam.stage != SAM_NEW)
		return sam_put(CS_ERR_BAD_HANDLE);
	if (time_interval < 0
	    || (policy != SAM_RECOVERY_POLICY_QUIT && policy != SAM_RECOVERY_POLICY_RESTART))
		return sam_put(CS_ERR_INVALID_PARAM);
	if (((uint32_t) recovery_policy & SAM_RECOVERY_POLICY_QUORUM) != 0)
		error = daemon_look();
	if (error == CS_OK) {
		sam.interval_ms = (uint64_t) time_interval;
		sam.policy = (uint32_t) recovery_policy;
		sam.stage = SAM_INITIALIZED;
	}
	return sam_put(error);
}

cs_error_t
sam_finalize(void)
{
	cs_error_t error = CS_ERR_LIBRARY;

	if (sam_use() != CS_OK)
		return CS_ERR_BAD_HANDLE;
	/* An error means that the supervisor has ended, and supervision with it. */
	if (sam.stage != SAM_INITIALIZED)
		error = sam_ask(&sam, SAM_ASK_FINALIZE, 0, -1);
	(void) sam_data_take(&sam.data, -1, 0);
	sam.stage = SAM_FINALIZED;
	(void) sam_put(CS_OK);
	sam_check_end();
	(void) keys_wait(error);
	return CS_OK;
}

cs_error_t
sam_register(unsigned int *instance_id)
{
	unsigned int instance;
	void *page;
	int r = 0;

	if (sam_use() != CS_OK)
		return CS_ERR_BAD_HANDLE;
	if (sam.stage != SAM_INITIALIZED)
		return sam_put(CS_ERR_BAD_HANDLE);
	if ((sam.policy & SAM_RECOVERY_POLICY_CMAP) != 0) {
		cs_error_t error = daemon_look();

		if (error != CS_OK)
			return sam_put(error);
	}
	page = mmap(nullptr, sizeof *sam.page, PROT_READ | PROT_WRITE,
	    MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (page == MAP_FAILED)
		return sam_put(CS_ERR_LIBRARY);
	sam.page = page;
	sam_crash_watch(&sam);		/* each instance inherits it */
	(void) fflush(nullptr);		/* otherwise each instance would print the buffers */
	r = sam_supervise(&sam, &instance);
	if (r < 0) {
		(void) munmap(page, sizeof *sam.page);
		errno = -r;
		return sam_put(CS_ERR_LIBRARY);
	}
	sam.stage = SAM_REGISTERED;
	if (instance_id != nullptr)
		*instance_id = instance;
	return keys_wait(sam_put(CS_OK));
}

/* --- health checks --- */

/* Ask the supervisor to begin, and repeat this until there is quorum, or until another thread or a
 * signal handler calls sam_finalize(). */
static cs_error_t
start_ask(void)
{
	cs_error_t error;

	for (;;) {
		if (sam_use() != CS_OK)
			return CS_ERR_BAD_HANDLE;
		sam_check_send(&sam);
		error = sam_put(sam_ask(&sam, SAM_ASK_START, 0, -1));
		if (error != CS_ERR_TRY_AGAIN)
			return error;
		sam_word_wait(&sam.page->quorate, 0, QUORUM_LOOK_NS);
	}
}

cs_error_t
sam_start(void)
{
	cs_error_t error;

	if (!stage_change(SAM_REGISTERED, SAM_STARTING))
		return CS_ERR_BAD_HANDLE;
	/* If the process has changed its user since sam_register(), the kernel has forgotten to end
	 * it with its supervisor. */
	(void) prctl(PR_SET_PDEATHSIG, SIGKILL);
	error = keys_wait(start_ask());
	if (error == CS_OK && sam.callback != nullptr && sam_check_begin(&sam) < 0) {
		sam_lock();
		(void) sam_put(sam_ask(&sam, SAM_ASK_STOP, 0, -1));
		error = CS_ERR_NO_RESOURCES;
	}
	(void) stage_change(SAM_STARTING, error == CS_OK ? SAM_STARTED : SAM_REGISTERED);
	return error;
}

/* Supervision stays on while this function waits for the callback to return, so a callback that
 * hangs is noticed. */
cs_error_t
sam_stop(void)
{
	cs_error_t error;

	if (!stage_change(SAM_STARTED, SAM_STARTING))
		return CS_ERR_BAD_HANDLE;
	sam_check_end();
	sam_lock();
	error = keys_wait(sam_put(sam_ask(&sam, SAM_ASK_STOP, 0, -1)));
	(void) stage_change(SAM_STARTING, SAM_REGISTERED);
	return error;
}

/* This function takes no lock, because programs call it often and in threads that must not wait. */
cs_error_t
sam_hc_send(void)
{
	if (__atomic_load_n(&sam.stage, __ATOMIC_RELAXED) != SAM_STARTED || process_is_child())
		return CS_ERR_BAD_HANDLE;
	sam_check_send(&sam);
	return CS_OK;
}

cs_error_t
sam_hc_callback_register(sam_hc_callback_t cb)
{
	if (sam_use() != CS_OK)
		return CS_ERR_BAD_HANDLE;
	if (sam.stage != SAM_REGISTERED)
		return sam_put(CS_ERR_BAD_HANDLE);
	if (sam.interval_ms == 0)
		return sam_put(CS_ERR_INVALID_PARAM);
	sam.callback = cb;
	return sam_put(CS_OK);
}

/* This has its own lock, because the other one is held while sam_data_store() copies. */
static void
suspension_change(void (*change)(struct sam_suspension *suspension, uint64_t now_ns))
{
	static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

	if (sam.pid == 0 || process_is_child())
		return;
	signals_defer();
	(void) pthread_mutex_lock(&lock);
	change(&sam.page->suspension, clock_now_ns());
	(void) pthread_mutex_unlock(&lock);
	signals_resume();
}

void
corosync_sam_suspend(void)
{
	suspension_change(sam_suspension_begin);
}

void
corosync_sam_resume(void)
{
	suspension_change(sam_suspension_end);
}

cs_error_t
sam_warn_signal_set(int warn_signal)
{
	cs_error_t error = CS_OK;

	if (sam_use() != CS_OK)
		return CS_ERR_BAD_HANDLE;
	if (warn_signal <= 0 || warn_signal > SIGRTMAX)
		return sam_put(CS_ERR_INVALID_PARAM);
	if (sam.stage != SAM_INITIALIZED)
		error = sam_ask(&sam, SAM_ASK_SIGNAL, (uint64_t) warn_signal, -1);
	if (error == CS_OK)
		sam.warn_signal = warn_signal;
	return sam_put(error);
}

/* --- data --- */

cs_error_t
sam_data_getsize(size_t *size)
{
	if (size == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (sam_use() != CS_OK)
		return CS_ERR_BAD_HANDLE;
	if (!sam_data_copy(size, &sam.data.size, sizeof *size))
		return sam_put(CS_ERR_INVALID_PARAM);
	return sam_put(CS_OK);
}

cs_error_t
sam_data_restore(void *data, size_t size)
{
	if (data == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (sam_use() != CS_OK)
		return CS_ERR_BAD_HANDLE;
	if (size < sam.data.size || !sam_data_copy(data, sam.data.map, sam.data.size))
		return sam_put(CS_ERR_INVALID_PARAM);
	return sam_put(CS_OK);
}

cs_error_t
sam_data_store(const void *data, size_t size)
{
	cs_error_t error = CS_OK;
	int fd = -1;

	if (sam_use() != CS_OK)
		return CS_ERR_BAD_HANDLE;
	if (data == nullptr)
		size = 0;
	if (size > 0)
		error = sam_data_new(data, size, &fd);
	if (error != CS_OK)
		return sam_put(error);
	if (sam.stage != SAM_INITIALIZED)
		error = sam_ask(&sam, SAM_ASK_DATA, size, fd);
	if (error == CS_OK && sam_data_take(&sam.data, fd, size) < 0)
		error = CS_ERR_NO_MEMORY;
	if (fd >= 0)
		(void) close(fd);
	return sam_put(error);
}

cs_error_t
sam_mark_failed(void)
{
	if (sam_use() != CS_OK)
		return CS_ERR_BAD_HANDLE;
	if (sam.stage == SAM_INITIALIZED)
		return sam_put(CS_ERR_BAD_HANDLE);
	if ((sam.policy & SAM_RECOVERY_POLICY_CMAP) == 0)
		return sam_put(CS_ERR_INVALID_PARAM);
	return sam_put(sam_ask(&sam, SAM_ASK_FAIL, 0, -1));
}
