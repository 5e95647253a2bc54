/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The functions of <corosync/replica.h>.
 */
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "lib/client/client.h"
#include "lib/replica/shell.h"

#define LEASE_MS_DEFAULT	1000u
#define LEASE_MS_MIN		50u
#define LEAVE_WAIT_NS		(100 * MS_NS)	/* for the daemon, which may be frozen */
#define JOBS_MAX		4096		/* in one turn of a dispatch */
#define BATCH_MAX		128
#define JOBS_NS_MAX		MS_NS		/* between two runs of the protocol */
#define SLEW_PART		10		/* by which a time service may slow the clock */
#define BURST_BYTES		1024u		/* of open requests */

uint64_t
shell_now_ns(struct replica *replica)
{
	return steady_now_ns(&replica->clock);
}

/* Programs compare the end of the lease with CLOCK_MONOTONIC, which may run slowly until then. */
static struct replica_status
status_export(struct replica *replica)
{
	struct replica_status status = replica->core.status;

	if (status.leader_until_ns != 0) {
		const uint64_t monotonic_ns = clock_read_ns(CLOCK_MONOTONIC);
		const uint64_t now_ns = shell_now_ns(replica);
		const uint64_t left_ns = most(status.leader_until_ns, now_ns) - now_ns;

		status.leader_until_ns = monotonic_ns + left_ns - left_ns / SLEW_PART;
	}
	return status;
}

bool
shell_thread_start(void *(*run)(void *), void *argument)
{
	sigset_t all, before;
	pthread_t thread;
	int error;

	(void) sigfillset(&all);
	(void) pthread_sigmask(SIG_SETMASK, &all, &before);
	error = pthread_create(&thread, NULL, run, argument);
	(void) pthread_sigmask(SIG_SETMASK, &before, NULL);
	return error == 0 && pthread_detach(thread) == 0;
}

void
shell_put(struct replica *replica)
{
	const int fds[] = { replica->fd, replica->jobs_fd, replica->timer_fd, replica->wake_fd };

	if (__atomic_sub_fetch(&replica->users, 1, __ATOMIC_ACQ_REL) > 0)
		return;
	snapshot_collect(replica);
	core_free(&replica->core);
	for (size_t i = 0; i < sizeof fds / sizeof fds[0]; i++)
		if (fds[i] >= 0)
			(void) close(fds[i]);
	(void) pthread_cond_destroy(&replica->ended);
	(void) pthread_mutex_destroy(&replica->lock);
	free(replica);
}

static void
replica_destroy(void *object)
{
	shell_put(object);
}

static struct client_handles handles = { .destroy = replica_destroy };

/* Get the replica with its lock; NULL: the handle is not valid. */
static struct replica *
replica_enter(replica_handle_t handle)
{
	void *object;

	if (client_handle_get(&handles, handle, &object) != CS_OK)
		return NULL;
	(void) pthread_mutex_lock(&((struct replica *) object)->lock);
	return object;
}

static cs_error_t
replica_leave(replica_handle_t handle, struct replica *replica, cs_error_t error)
{
	(void) pthread_mutex_unlock(&replica->lock);
	client_handle_put(&handles, handle);
	return error;
}

static bool
replica_in_callback(const struct replica *replica)
{
	return replica->dispatching && pthread_equal(replica->dispatcher, pthread_self());
}

/* --- start and end ------------------------------------------------------------------------- */

static bool
options_are_valid(const struct replica_options *options)
{
	for (size_t i = 0; i < sizeof options->reserved / sizeof options->reserved[0]; i++)
		if (options->reserved[i] != 0)
			return false;
	return options->count <= REPLICA_COUNT_MAX && options->restart <= 1
	    && options->lease_ms <= LEASE_MS_MAX
	    && (options->lease_ms == 0 || options->lease_ms >= LEASE_MS_MIN);
}

/* Terms begin at the time of day, so they also grow when all replicas were lost. */
static bool
replica_open(struct replica *replica, const struct replica_options *options)
{
	struct epoll_event event = { .events = EPOLLIN };
	struct core_settings settings = {
		.first_term = clock_read_ns(CLOCK_REALTIME) / MS_NS,
		.lease_ns = (options->lease_ms != 0 ? options->lease_ms : LEASE_MS_DEFAULT) * MS_NS,
		.piece_bytes = 256u << 10, .keep_bytes = 16u << 20, .log_bytes_max = 2u << 30,
		.snapshot_alloc = snapshot_alloc, .snapshot_free = snapshot_free,
	};
	const bool has_id = getrandom(&settings.id, sizeof settings.id, 0) == sizeof settings.id;

	(void) pthread_mutex_init(&replica->lock, NULL);
	(void) pthread_cond_init(&replica->ended, NULL);
	core_init(&replica->core, &settings);
	if (options->restart != 0)
		core_restart(&replica->core);
	replica->users = 1;
	replica->batch_count = 1;
	replica->count = replica->core.count = options->count;
	replica->timer_ns = NEVER;
	replica->fd = epoll_create1(EPOLL_CLOEXEC);
	replica->jobs_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	replica->wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	replica->timer_fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	return has_id && replica->wake_fd >= 0
	    && epoll_ctl(replica->fd, EPOLL_CTL_ADD, replica->jobs_fd, &event) == 0
	    && epoll_ctl(replica->fd, EPOLL_CTL_ADD, replica->timer_fd, &event) == 0;
}

cs_error_t
replica_initialize(replica_handle_t *handle, const char *name,
    const replica_callbacks_t *callbacks, const struct replica_options *options, void *context)
{
	static const struct replica_options defaults;
	struct replica *replica;
	cs_error_t error;

	if (options == NULL)
		options = &defaults;
	if (handle == NULL || name == NULL || name[0] == '\0' || callbacks == NULL
	    || callbacks->apply == NULL || callbacks->snapshot == NULL || callbacks->restore == NULL
	    || !options_are_valid(options))
		return CS_ERR_INVALID_PARAM;
	if (strlen(name) > REPLICA_NAME_MAX)
		return CS_ERR_NAME_TOO_LONG;
	replica = calloc(1, sizeof *replica);
	if (replica == NULL)
		return CS_ERR_NO_MEMORY;
	replica->callbacks = *callbacks;
	replica->context = context;
	replica->group.length = (uint32_t) (strlen(REPLICA_GROUP_PREFIX) + strlen(name));
	memcpy(mempcpy(replica->group.value, REPLICA_GROUP_PREFIX, strlen(REPLICA_GROUP_PREFIX)),
	    name, strlen(name));
	error = replica_open(replica, options) ? client_handle_new(&handles, replica, handle)
	    : CS_ERR_NO_RESOURCES;
	if (error != CS_OK) {
		shell_put(replica);
		return error;
	}
	replica->users++;
	replica->thread_runs = true;
	if (shell_thread_start(connection_run, replica))
		return CS_OK;
	replica->users--;
	replica->thread_runs = false;
	(void) replica_finalize(*handle);
	return CS_ERR_NO_RESOURCES;
}

cs_error_t
replica_finalize(replica_handle_t handle)
{
	const struct timespec limit = clock_timespec(clock_now_ns() + LEAVE_WAIT_NS);
	struct replica *replica = replica_enter(handle);

	if (replica == NULL)
		return CS_ERR_BAD_HANDLE;
	if (client_handle_close(&handles, handle) != CS_OK)
		return replica_leave(handle, replica, CS_ERR_BAD_HANDLE);
	__atomic_store_n(&replica->closed, true, __ATOMIC_RELAXED);
	shell_settle(replica);
	while (replica->dispatching && !replica_in_callback(replica))
		(void) pthread_cond_wait(&replica->ended, &replica->lock);
	while (replica->thread_runs && pthread_cond_clockwait(&replica->ended, &replica->lock,
	    CLOCK_MONOTONIC, &limit) == 0)
		continue;
	return replica_leave(handle, replica, CS_OK);
}

/* --- callbacks ----------------------------------------------------------------------------- */

static bool
replica_is_closed(const struct replica *replica)
{
	return __atomic_load_n(&replica->closed, __ATOMIC_RELAXED);
}

/* Called without the lock.  False: this callback or an earlier one has failed. */
static bool
job_call(struct replica *replica, const struct job *job, const struct replica_status *status,
    bool ok)
{
	const replica_callbacks_t *calls = &replica->callbacks;

	if (ok && job->kind == JOB_RESTORE)
		ok = calls->restore(replica->context, job->data, job->len) == 0;
	if (ok && job->kind == JOB_APPLY && job->data != NULL)
		ok = calls->apply(replica->context, job->data, job->len, job->cookie) == 0;
	if (job->kind == JOB_CHANGED && calls->changed != NULL)
		calls->changed(replica->context, status);
	if (job->requested && calls->done != NULL && !replica_is_closed(replica))
		calls->done(replica->context, job->cookie,
		    ok || job->kind == JOB_DONE ? job->outcome : REPLICA_UNKNOWN);
	return ok;
}

/* Commands are taken in batches, so that this thread and the library's seldom meet at the lock.  A
 * batch may end with one job of another kind. */
static int
batch_run(struct replica *replica, int count_max, uint64_t now_ns)
{
	struct job jobs[BATCH_MAX];
	struct replica_status status;
	int count = 0, good = 0;

	while (count < count_max && (count == 0 || jobs[count - 1].kind == JOB_APPLY)
	    && core_job(&replica->core, &jobs[count], now_ns))
		count++;
	if (count == 0)
		return 0;
	status = jobs[count - 1].kind == JOB_CHANGED ? status_export(replica)
	    : replica->core.status;
	(void) pthread_mutex_unlock(&replica->lock);
	for (int i = 0; i < count && !replica_is_closed(replica); i++)
		good += job_call(replica, &jobs[i], &status, good == i);
	(void) pthread_mutex_lock(&replica->lock);
	for (int i = 0; i < count; i++)
		core_job_end(&replica->core, &jobs[i], i >= good);
	if (jobs[count - 1].kind == JOB_SNAPSHOT && good == count && !replica->closed)
		snapshot_make(replica);
	return count;
}

/* Commands that the callbacks submit are sent together, at least once a millisecond. */
static int
jobs_run(struct replica *replica, int count_max)
{
	uint64_t now_ns = shell_now_ns(replica), settled_ns = now_ns;
	eventfd_t value;
	int count = 0;

	replica->in_jobs = true;
	if (now_ns >= replica->timer_ns) {
		(void) timerfd_settime(replica->timer_fd, 0, &(struct itimerspec) { 0 }, NULL);
		replica->timer_ns = NEVER;
	}
	while (count < count_max && !replica->closed) {
		const uint64_t begin_ns = now_ns;
		const int size = count_max == 1 ? 1 : replica->batch_count;
		const int done = batch_run(replica, size, now_ns);

		if (done == 0)
			break;
		count += done;
		now_ns = shell_now_ns(replica);
		/* Slow callbacks get batches of one, because timeouts wait for a batch. */
		replica->batch_count = now_ns - begin_ns >= JOBS_NS_MAX ? 1
		    : (int) least(2 * (uint64_t) done, BATCH_MAX);
		if (now_ns - settled_ns >= JOBS_NS_MAX) {
			shell_settle(replica);
			settled_ns = now_ns;
		}
	}
	/* A timer that has come early is set again. */
	if (count == 0 && replica->timer_ns != NEVER
	    && read(replica->timer_fd, &value, sizeof value) > 0)
		replica->timer_ns = NEVER;
	shell_settle(replica);
	/* The thread writes without the lock, so its write may come after this read. */
	if (replica->jobs_signalled || count == 0)
		(void) eventfd_read(replica->jobs_fd, &value);
	replica->in_jobs = replica->jobs_signalled = false;
	shell_announce(replica);
	return count;
}

static cs_error_t
dispatch_run(struct replica *replica, cs_dispatch_flags_t flags)
{
	const bool once = flags == CS_DISPATCH_ONE || flags == CS_DISPATCH_ONE_NONBLOCKING;
	struct pollfd fd = { .fd = replica->fd, .events = POLLIN };
	bool readable = flags == CS_DISPATCH_ONE && poll(&fd, 1, 0) > 0;

	for (;;) {
		const int count = jobs_run(replica, once ? 1 : JOBS_MAX);

		if (replica->closed)
			return CS_OK;
		if (replica->core.stopped && !core_has_job(&replica->core))
			return CS_ERR_FAILED_OPERATION;
		if (flags == CS_DISPATCH_ALL || readable || (once && count > 0))
			return CS_OK;
		if (flags == CS_DISPATCH_ONE_NONBLOCKING)
			return CS_ERR_TRY_AGAIN;
		(void) pthread_mutex_unlock(&replica->lock);
		(void) poll(&fd, 1, -1);
		(void) pthread_mutex_lock(&replica->lock);
	}
}

cs_error_t
replica_dispatch(replica_handle_t handle, cs_dispatch_flags_t flags)
{
	struct replica *replica = replica_enter(handle);
	cs_error_t error;

	if (replica == NULL)
		return CS_ERR_BAD_HANDLE;
	if (flags < CS_DISPATCH_ONE || flags > CS_DISPATCH_ONE_NONBLOCKING)
		return replica_leave(handle, replica, CS_ERR_INVALID_PARAM);
	if (replica->dispatching)
		return replica_leave(handle, replica, CS_ERR_BUSY);
	replica->dispatching = true;
	replica->dispatcher = pthread_self();
	error = dispatch_run(replica, flags);
	replica->dispatching = false;
	(void) pthread_cond_broadcast(&replica->ended);
	return replica_leave(handle, replica, error);
}

cs_error_t
replica_fd_get(replica_handle_t handle, int *fd)
{
	struct replica *replica = replica_enter(handle);

	if (replica == NULL)
		return CS_ERR_BAD_HANDLE;
	if (fd != NULL)
		*fd = replica->fd;
	return replica_leave(handle, replica, fd != NULL ? CS_OK : CS_ERR_INVALID_PARAM);
}

/* --- requests ------------------------------------------------------------------------------ */

/* In a burst, the answer to the earlier requests or their dispatch sends the new ones together. */
static cs_error_t
request_make(replica_handle_t handle, const void *data, uint64_t len, int timeout_ms, void *request)
{
	struct replica *replica = replica_enter(handle);
	cs_error_t error;
	uint64_t deadline_ns;
	bool burst;

	if (replica == NULL)
		return CS_ERR_BAD_HANDLE;
	deadline_ns = timeout_ms < 0 ? NEVER
	    : shell_now_ns(replica) + (uint64_t) timeout_ms * MS_NS;
	burst = replica->core.requests.bytes > BURST_BYTES;
	error = timeout_ms < -1 ? CS_ERR_INVALID_PARAM
	    : core_submit(&replica->core, data, len, deadline_ns, request);
	if (burst)
		shell_announce(replica);
	else if (!replica_in_callback(replica))
		shell_settle(replica);
	return replica_leave(handle, replica, error);
}

cs_error_t
replica_submit(replica_handle_t handle, const void *data, size_t len, int timeout_ms, void *request)
{
	if (data == NULL && len > 0)
		return CS_ERR_INVALID_PARAM;
	if (len > REPLICA_COMMAND_MAX)
		return CS_ERR_TOO_BIG;
	return request_make(handle, data, len, timeout_ms, request);
}

cs_error_t
replica_barrier(replica_handle_t handle, int timeout_ms, void *request)
{
	return request_make(handle, NULL, WIRE_BARRIER, timeout_ms, request);
}

cs_error_t
replica_status_get(replica_handle_t handle, struct replica_status *status)
{
	struct replica *replica = replica_enter(handle);

	if (replica == NULL)
		return CS_ERR_BAD_HANDLE;
	if (status == NULL)
		return replica_leave(handle, replica, CS_ERR_INVALID_PARAM);
	shell_settle(replica);
	*status = status_export(replica);
	return replica_leave(handle, replica, CS_OK);
}

cs_error_t
replica_restart(replica_handle_t handle)
{
	struct replica *replica = replica_enter(handle);

	if (replica == NULL)
		return CS_ERR_BAD_HANDLE;
	if (replica->core.stopped)
		return replica_leave(handle, replica, CS_ERR_FAILED_OPERATION);
	shell_settle(replica);
	if (replica->core.view.active && replica->core.status.state != REPLICA_WAITING)
		return replica_leave(handle, replica, CS_ERR_EXIST);
	core_restart(&replica->core);
	shell_settle(replica);
	return replica_leave(handle, replica, CS_OK);
}
