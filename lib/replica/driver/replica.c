/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The functions of <corosync/replica.h>.
 */
#include <poll.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "lib/client/client.h"
#include "lib/client/descriptors.h"
#include "lib/replica/core/operator.h"
#include "lib/replica/driver/instance.h"
#include "lib/replica/driver/shell.h"

#define LEASE_MS_DEFAULT	1000u
#define LEASE_MS_MIN		50u
#define LEAVE_WAIT_NS		(100 * MS_NS)	/* for the daemon, which may be frozen */
#define END_WAIT_NS		SEC_NS		/* and for its record of the end of a history */
#define CLOSE_LOOK_NS		(2 * MS_NS)
#define SLEW_PART		10		/* by which a time service may slow the clock */
#define BURST_BYTES		1024u		/* of open requests */

uint64_t
shell_now_ns(struct replica *replica)
{
	return steady_now_ns(&replica->clock);
}

void
shell_wait(struct replica *replica, pthread_cond_t *condition, uint64_t wait_ns)
{
	const struct timespec limit = clock_timespec(clock_now_ns() + wait_ns);

	(void) pthread_cond_clockwait(condition, &replica->lock, CLOCK_MONOTONIC, &limit);
}

/* Programs compare the end of the lease with CLOCK_MONOTONIC, which may run slowly until then. */
struct replica_status
shell_status(struct replica *replica)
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

struct replica *
shell_of(const struct core *core)
{
	return (void *) ((uintptr_t) core - offsetof(struct replica, core));
}

void
shell_put(struct replica *replica)
{
	const int fds[] = { replica->fd, replica->jobs_fd, replica->timer_fd, replica->wake_fd,
	    replica->crash_fd, replica->unfinished.replay_fd };

	if (__atomic_sub_fetch(&replica->users, 1, __ATOMIC_ACQ_REL) > 0)
		return;
	name_release(replica);
	snapshot_collect(replica);
	core_free(&replica->core);
	for (size_t i = 0; i < sizeof fds / sizeof fds[0]; i++)
		if (fds[i] >= 0)
			(void) close(fds[i]);
	(void) pthread_cond_destroy(&replica->ended);
	(void) pthread_mutex_destroy(&replica->lock);
	(void) pthread_cond_destroy(&replica->disk.wake);
	free(replica->directory);
	free(replica->disk.path);
	free(replica);
}

static void
replica_destroy(void *object)
{
	SIGNALS_DEFER;

	operator_stop(((struct replica *) object)->operator);
	shell_put(object);
}

static struct client_handles handles = { .destroy = replica_destroy };

void
shell_handle_put(const struct replica *replica)
{
	client_handle_put(&handles, replica->handle);
}

struct replica *
replica_enter(replica_handle_t handle)
{
	void *object;

	if (corosync_replica_is_entered() || client_handle_get(&handles, handle, &object) != CS_OK)
		return nullptr;
	shell_lock(object);
	return object;
}

cs_error_t
replica_leave(replica_handle_t handle, struct replica *replica, cs_error_t error)
{
	shell_unlock(replica);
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
	for (size_t i = 2; i < sizeof options->reserved / sizeof options->reserved[0]; i++)
		if (options->reserved[i] != 0)
			return false;
	return options->count <= REPLICA_COUNT_MAX && options->restart <= 1
	    && options->wait_if_lost <= REPLICA_OFF && options->changed_on_close <= 1
	    && (options->directory == nullptr || options->directory[0] != '\0')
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
		.dispute_keep_bytes = 128u << 20,
		.snapshot_alloc = snapshot_alloc, .snapshot_free = snapshot_free,
		.snapshot_resize = snapshot_resize, .snapshot_peek = snapshot_peek,
		.version = options->version, .durable = options->directory != nullptr,
		.digests = options->digest != nullptr, .name = replica->name,
		.waits_if_lost = options->wait_if_lost != REPLICA_OFF,
		.count = options->count, .note = shell_note,
	};
	const bool has_id = getrandom(&settings.id, sizeof settings.id, 0) == sizeof settings.id;

	(void) pthread_mutex_init(&replica->lock, nullptr);
	(void) pthread_cond_init(&replica->ended, nullptr);
	(void) pthread_cond_init(&replica->disk.wake, nullptr);
	core_init(&replica->core, &settings);
	if (options->restart != 0)
		core_restart(&replica->core);
	replica->digest = options->digest;
	replica->directory = settings.durable ? strdup(options->directory) : nullptr;
	replica->users = 1;
	replica->making.file = replica->crash_fd = replica->unfinished.replay_fd = -1;
	replica->batch_count = 1;
	replica->count = options->count;
	replica->timer_ns = NEVER;
	replica->fd = descriptor_lift(epoll_create1(EPOLL_CLOEXEC));
	replica->jobs_fd = descriptor_lift(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
	replica->wake_fd = descriptor_lift(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
	replica->timer_fd = descriptor_lift(timerfd_create(CLOCK_MONOTONIC,
	    TFD_CLOEXEC | TFD_NONBLOCK));
	return has_id && replica->wake_fd >= 0
	    && (replica->directory != nullptr || !settings.durable)
	    && epoll_ctl(replica->fd, EPOLL_CTL_ADD, replica->jobs_fd, &event) == 0
	    && epoll_ctl(replica->fd, EPOLL_CTL_ADD, replica->timer_fd, &event) == 0;
}

/* The caller has called shell_enter(). */
static cs_error_t
replica_start(replica_handle_t *handle, const char *name, const replica_callbacks_t *callbacks,
    const struct replica_options *options, void *context)
{
	struct replica *replica = calloc(1, sizeof *replica);
	cs_error_t error;

	if (replica == nullptr)
		return CS_ERR_NO_MEMORY;
	replica->callbacks = *callbacks;
	replica->context = context;
	memcpy(replica->name, name, strlen(name));
	replica->group.length = (uint32_t) (strlen(REPLICA_GROUP_PREFIX) + strlen(name));
	memcpy(mempcpy(replica->group.value, REPLICA_GROUP_PREFIX, strlen(REPLICA_GROUP_PREFIX)),
	    name, strlen(name));
	error = replica_open(replica, options) ? name_claim(replica) : CS_ERR_NO_RESOURCES;
	if (error == CS_OK)
		error = client_handle_new(&handles, replica, handle);
	if (error != CS_OK) {
		shell_put(replica);
		return error;
	}
	replica->handle = *handle;
	replica->users++;
	(void) pthread_mutex_lock(&replica->lock);
	if (replica->directory != nullptr)
		disk_start(replica);
	shell_announce(replica);
	(void) pthread_mutex_unlock(&replica->lock);
	replica->thread_runs = true;
	replica->operator = operator_start(replica);
	if (replica->operator != nullptr && instance_thread_start(connection_run, replica))
		return CS_OK;
	(void) __atomic_sub_fetch(&replica->users, 1, __ATOMIC_RELAXED);
	replica->thread_runs = false;
	shell_leave();
	(void) replica_finalize(*handle);
	return CS_ERR_NO_RESOURCES;
}

cs_error_t
replica_initialize(replica_handle_t *handle, const char *name,
    const replica_callbacks_t *callbacks, const struct replica_options *options, void *context)
{
	CANCEL_DEFER;
	static const struct replica_options defaults;
	cs_error_t error;

	if (options == nullptr)
		options = &defaults;
	if (handle == nullptr || name == nullptr || name[0] == '\0' || callbacks == nullptr
	    || callbacks->apply == nullptr || callbacks->snapshot == nullptr
	    || callbacks->restore == nullptr
	    || !options_are_valid(options))
		return CS_ERR_INVALID_PARAM;
	if (strlen(name) > REPLICA_NAME_MAX)
		return CS_ERR_NAME_TOO_LONG;
	if (corosync_replica_is_entered())
		return CS_ERR_NO_MEMORY;	/* a signal may have interrupted the allocator */
	shell_enter();
	error = replica_start(handle, name, callbacks, options, context);
	shell_leave();
	return error;
}

/* Without callbacks a replica cannot hand its state on, so it does not wait for a chance to.  Nor
 * do the callers of replica_finalize() expect a long wait for a frozen daemon. */
static bool
handover_goes_on(struct replica *replica)
{
	const struct core *core = &replica->core;
	const bool last = core->close.result == REPLICA_CLOSED_ENDED && core->member_count == 1;
	const bool asked = core->offer.state == OFFER_WANTED && core->offer.want_count > 0;
	const bool silent = shell_now_ns(replica)
	    > core->close.heard_ns + most(core->lease.length_ns / 4, SEC_NS);

	return !core_has_closed(core) && !core->stopped
	    && !(replica->mute && (last || asked || silent));
}

/* The program hears of the loss even if there is no time or no replica for a handover. */
static void
notice_deliver(struct replica *replica)
{
	while (replica->core.lease.notice != NOTICE_NONE && !replica->mute)
		if (replica->dispatching)
			shell_wait(replica, &replica->ended, CLOSE_LOOK_NS);
		else if (jobs_run(replica, false) == 0)
			return;
}

/* A program that misses changed() may go on with the work of the leader until its lease ends. */
static void
handover_run(struct replica *replica, uint64_t deadline_ns)
{
	if (replica->in_jobs && !replica->dispatching)
		(void) jobs_run(replica, false);
	core_close(&replica->core, deadline_ns, shell_now_ns(replica));
	if (replica->mute)
		core_notice_cancel(&replica->core);
	else if (replica->callbacks.changed == nullptr)
		core_notice_waive(&replica->core);
	shell_settle(replica);
	notice_deliver(replica);
	while (handover_goes_on(replica) && shell_now_ns(replica) < deadline_ns) {
		if (replica->mute || replica->dispatching || jobs_run(replica, false) == 0)
			shell_wait(replica, &replica->ended, CLOSE_LOOK_NS);
		shell_settle(replica);
	}
}

static bool
directory_is_in_use(const struct replica *replica)
{
	return replica->disk.runs
	    || (replica->unfinished.thread_runs && !replica_in_callback(replica));
}

/* The directory is free when its threads have ended. */
static void
threads_end(struct replica *replica, uint64_t deadline_ns)
{
	const uint64_t now_ns = shell_now_ns(replica);
	const uint64_t recorded_ns = core_ends_history(&replica->core)
	    ? least(deadline_ns, now_ns + END_WAIT_NS) : 0;
	const uint64_t left_ns = most(now_ns + LEAVE_WAIT_NS, recorded_ns);

	__atomic_store_n(&replica->mute, true, __ATOMIC_RELAXED);
	replica->closed = true;
	shell_settle(replica);
	while ((replica->dispatching && !replica_in_callback(replica))
	    || pins_run_elsewhere(replica)
	    || (replica->thread_runs && shell_now_ns(replica) < left_ns)
	    || (directory_is_in_use(replica) && shell_now_ns(replica) < most(left_ns, deadline_ns)))
		shell_wait(replica, &replica->ended, LEAVE_WAIT_NS);
}

/* A callback has thrown an exception. */
static void
close_abandon(void *object)
{
	struct replica *replica = object;

	shell_lock(replica);
	threads_end(replica, replica->core.close.deadline_ns);
	(void) replica_leave(replica->handle, replica, CS_OK);
}

/* A signal handler has interrupted the library, so it can neither take the lock nor free memory.
 * The thread of the replica leaves the group without a handover, and then puts the handle. */
static cs_error_t
replica_end_later(replica_handle_t handle, replica_closed_t *closed)
{
	struct replica *replica;
	void *object;

	if (client_handle_get(&handles, handle, &object) != CS_OK)
		return CS_ERR_BAD_HANDLE;
	if (client_handle_close(&handles, handle) != CS_OK) {
		client_handle_put(&handles, handle);
		return CS_ERR_BAD_HANDLE;
	}
	replica = object;
	__atomic_store_n(&replica->mute, true, __ATOMIC_RELAXED);
	__atomic_store_n(&replica->closing, true, __ATOMIC_RELAXED);
	if (closed != nullptr)
		*closed = REPLICA_CLOSED_UNKNOWN;
	__atomic_store_n(&replica->ending, ENDING_ASKED, __ATOMIC_RELEASE);
	shell_wake(replica);
	/* The thread may free the replica from here on. */
	__atomic_store_n(&replica->ending, ENDING_RELEASED, __ATOMIC_RELEASE);
	return CS_OK;
}

static cs_error_t
replica_end(replica_handle_t handle, int timeout_ms, bool mute, replica_closed_t *closed)
{
	CANCEL_DEFER;
	struct replica *replica = replica_enter(handle);
	uint64_t deadline_ns;

	if (replica == nullptr)
		return corosync_replica_is_entered() ? replica_end_later(handle, closed)
		    : CS_ERR_BAD_HANDLE;
	if (client_handle_close(&handles, handle) != CS_OK)
		return replica_leave(handle, replica, CS_ERR_BAD_HANDLE);
	SAM_SUSPEND;

	deadline_ns = shell_now_ns(replica) + (uint64_t) timeout_ms * MS_NS;
	if (mute || replica_in_callback(replica))
		__atomic_store_n(&replica->mute, true, __ATOMIC_RELAXED);
	__atomic_store_n(&replica->closing, true, __ATOMIC_RELAXED);
	pthread_cleanup_push(close_abandon, replica);
	handover_run(replica, deadline_ns);
	pthread_cleanup_pop(0);
	if (closed != nullptr)
		*closed = replica->core.close.result;
	threads_end(replica, deadline_ns);
	return replica_leave(handle, replica, CS_OK);
}

cs_error_t
replica_close(replica_handle_t handle, int timeout_ms, replica_closed_t *closed)
{
	return timeout_ms < 0 ? CS_ERR_INVALID_PARAM
	    : replica_end(handle, timeout_ms, false, closed);
}

cs_error_t
replica_finalize(replica_handle_t handle)
{
	return replica_end(handle, REPLICA_CLOSE_MS, true, nullptr);
}

/* --- callbacks ----------------------------------------------------------------------------- */

/* A program without the newer options may not know that a failed command can be skipped. */
static bool
dispatch_fails(const struct core *core)
{
	const struct core_settings *settings = &core->settings;
	const bool stays = settings->durable || settings->digests || settings->version != 0;

	return (core->stopped || (core->failed != 0 && !stays)) && !core->holds
	    && !core_has_job(core);
}

static cs_error_t
dispatch_end(struct replica *replica, cs_error_t error)
{
	replica->dispatching = false;
	(void) pthread_cond_broadcast(&replica->ended);
	return replica_leave(replica->handle, replica, error);
}

/* The thread is canceled, or a callback has thrown an exception. */
static void
dispatch_abandon(void *object)
{
	shell_lock(object);
	(void) dispatch_end(object, CS_OK);
}

/* Only here may the thread be canceled, because half of a callback would damage the state. */
static void
dispatch_wait(struct replica *replica, int cancel_state)
{
	shell_unlock(replica);
	(void) cancel_state_set(cancel_state);
	(void) poll(&(struct pollfd) { .fd = replica->fd, .events = POLLIN }, 1, -1);
	(void) cancel_state_set(PTHREAD_CANCEL_DISABLE);
	shell_lock(replica);
}

static cs_error_t
dispatch_run(struct replica *replica, cs_dispatch_flags_t flags, int cancel_state)
{
	const bool once = flags == CS_DISPATCH_ONE || flags == CS_DISPATCH_ONE_NONBLOCKING;
	struct pollfd fd = { .fd = replica->fd, .events = POLLIN };
	bool readable = flags == CS_DISPATCH_ONE && poll(&fd, 1, 0) > 0;

	for (;;) {
		const bool was_woken = replica->core.health.probe_ns != 0;
		const int count = jobs_run(replica, once);

		if (replica->closing)
			return CS_OK;
		if (replica->mute || (dispatch_fails(&replica->core) && !replica->in_jobs))
			return CS_ERR_FAILED_OPERATION;
		if (flags == CS_DISPATCH_ALL || readable || (once && count > 0))
			return CS_OK;
		/* A program may take any other result for an error after a readable descriptor. */
		if (flags == CS_DISPATCH_ONE_NONBLOCKING)
			return was_woken ? CS_OK : CS_ERR_TRY_AGAIN;
		dispatch_wait(replica, cancel_state);
	}
}

cs_error_t
replica_dispatch(replica_handle_t handle, cs_dispatch_flags_t flags)
{
	CANCEL_DEFER;
	struct replica *replica = replica_enter(handle);
	cs_error_t error;

	if (replica == nullptr)
		return CS_ERR_BAD_HANDLE;
	if (flags < CS_DISPATCH_ONE || flags > CS_DISPATCH_ONE_NONBLOCKING)
		return replica_leave(handle, replica, CS_ERR_INVALID_PARAM);
	if (replica->closing)
		return replica_leave(handle, replica, CS_ERR_BAD_HANDLE);
	if (replica->dispatching)
		return replica_leave(handle, replica, CS_ERR_BUSY);
	replica->dispatching = true;
	replica->dispatcher = pthread_self();
	pthread_cleanup_push(dispatch_abandon, replica);
	error = dispatch_run(replica, flags, cancel_state);
	pthread_cleanup_pop(0);
	return dispatch_end(replica, error);
}

cs_error_t
replica_fd_get(replica_handle_t handle, int *fd)
{
	struct replica *replica = replica_enter(handle);

	if (replica == nullptr)
		return CS_ERR_BAD_HANDLE;
	if (fd != nullptr)
		*fd = replica->fd;
	return replica_leave(handle, replica, fd != nullptr ? CS_OK : CS_ERR_INVALID_PARAM);
}

/* --- requests ------------------------------------------------------------------------------ */

/* In a burst, the answer to the earlier requests or their dispatch sends the new ones together. */
static cs_error_t
request_make(replica_handle_t handle, const void *data, uint64_t len, int timeout_ms, void *request)
{
	CANCEL_DEFER;
	struct replica *replica = replica_enter(handle);
	cs_error_t error;
	uint64_t deadline_ns;
	bool burst;

	if (replica == nullptr)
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
	if (data == nullptr && len > 0)
		return CS_ERR_INVALID_PARAM;
	if (len > REPLICA_COMMAND_MAX)
		return CS_ERR_TOO_BIG;
	return request_make(handle, data, len, timeout_ms, request);
}

cs_error_t
replica_barrier(replica_handle_t handle, int timeout_ms, void *request)
{
	return request_make(handle, nullptr, WIRE_BARRIER, timeout_ms, request);
}

cs_error_t
replica_status_get(replica_handle_t handle, struct replica_status *status)
{
	CANCEL_DEFER;
	struct replica *replica = replica_enter(handle);

	if (replica == nullptr)
		return CS_ERR_BAD_HANDLE;
	if (status == nullptr)
		return replica_leave(handle, replica, CS_ERR_INVALID_PARAM);
	shell_settle(replica);
	*status = shell_status(replica);
	return replica_leave(handle, replica, CS_OK);
}

cs_error_t
replica_leading_term(replica_handle_t handle, uint64_t *term)
{
	struct replica_status status;
	const cs_error_t error = replica_status_get(handle, term != nullptr ? &status : nullptr);

	if (error == CS_OK && term != nullptr)
		*term = status.leader_until_ns != 0 ? status.term : 0;
	return error;
}

cs_error_t
replica_resign(replica_handle_t handle)
{
	struct replica *replica = replica_enter(handle);

	if (replica == nullptr)
		return CS_ERR_BAD_HANDLE;
	core_resign(&replica->core);
	if (replica->callbacks.changed == nullptr)
		core_notice_waive(&replica->core);
	shell_settle(replica);
	return replica_leave(handle, replica, CS_OK);
}

cs_error_t
replica_restart(replica_handle_t handle)
{
	struct replica *replica = replica_enter(handle);

	if (replica == nullptr)
		return CS_ERR_BAD_HANDLE;
	if (replica->core.stopped)
		return replica_leave(handle, replica, CS_ERR_FAILED_OPERATION);
	shell_settle(replica);
	if (replica->core.view.active && replica->core.status.state != REPLICA_WAITING)
		return replica_leave(handle, replica, CS_ERR_EXIST);
	if (replica->core.awaits_force)
		return replica_leave(handle, replica, CS_ERR_BAD_OPERATION);
	core_restart(&replica->core);
	shell_settle(replica);
	return replica_leave(handle, replica, CS_OK);
}
