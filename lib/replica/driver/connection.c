/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The thread of the library.  It connects to the daemon, again and again, and passes the events of
 * the group to the protocol.
 */
#include <poll.h>
#include <stdio.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "lib/replica/driver/mark.h"
#include "lib/replica/driver/shell.h"

#define RECONNECT_NS	(50 * MS_NS)
#define RESEND_NS	MS_NS
#define EVENTS_MAX	64		/* between two chances for the other threads */
#define WAIT_NS_MAX	SEC_NS
#define YIELD_NS	(MS_NS / 10)

enum { FD_CPG, FD_QUORUM, FD_CMAP, FD_WAKE, FD_CHILD, FD_COUNT };

void
shell_wake(const struct replica *replica)
{
	(void) eventfd_write(replica->wake_fd, 1);
}

/* A message of this size never makes libcpg wait.  When the daemon has ended, the thread finds
 * that out by dispatching. */
static void
messages_send(struct replica *replica, uint64_t now_ns)
{
	while (replica->connected && !replica->closed) {
		struct iovec iov = { replica->out, replica->out_len };

		if (iov.iov_len == 0)
			iov.iov_len = core_output(&replica->core, replica->out, now_ns);
		replica->out_len = iov.iov_len;
		if (iov.iov_len == 0
		    || cpg_mcast_joined(replica->cpg, CPG_TYPE_AGREED, &iov, 1) != CS_OK)
			return;
		replica->out_len = 0;
	}
}

/* Returns when it must be called again. */
static uint64_t
protocol_run(struct replica *replica)
{
	const uint64_t now_ns = shell_now_ns(replica);
	const uint64_t next_ns = core_tick(&replica->core, now_ns);

	messages_send(replica, now_ns);
	disk_wake(replica, now_ns);
	return replica->out_len > 0 ? least(next_ns, now_ns + RESEND_NS) : next_ns;
}

static bool
dispatch_is_due(const struct replica *replica)
{
	const struct core *core = &replica->core;
	const bool has_ended = (core->stopped && !core->holds) || replica->closing;

	return core_has_job(core) || core->health.probe_ns != 0 || has_ended;
}

/* True: the caller must write to `jobs_fd`. */
static bool
jobs_announce(struct replica *replica)
{
	const struct core *core = &replica->core;
	struct itimerspec time = {};

	__atomic_store_n(&replica->has_stopped, core->stopped, __ATOMIC_RELAXED);
	if (core->requests.earliest_ns < replica->timer_ns) {
		replica->timer_ns = core->requests.earliest_ns;
		time.it_value = steady_wait(shell_now_ns(replica), replica->timer_ns);
		(void) timerfd_settime(replica->timer_fd, 0, &time, nullptr);
	}
	if (replica->closing && !replica->mute && core_has_job(core))
		(void) pthread_cond_broadcast(&replica->ended);
	if (replica->jobs_signalled || replica->in_jobs || !dispatch_is_due(replica))
		return false;
	replica->jobs_signalled = true;
	return true;
}

void
shell_announce(struct replica *replica)
{
	if (jobs_announce(replica))
		(void) eventfd_write(replica->jobs_fd, 1);
}

static bool
replica_goes_on(const struct replica *replica)
{
	return !replica->closed && !replica->core.stopped && !replica->disk.has_moved;
}

void
shell_settle(struct replica *replica)
{
	if (protocol_run(replica) < replica->wake_ns || !replica_goes_on(replica)) {
		replica->wake_ns = 0;
		shell_wake(replica);
	}
	shell_announce(replica);
}

/* --- events -------------------------------------------------------------------------------- */

/* Only the thread of a replica dispatches its handles. */
static __thread struct replica *current;

/* A promise to the leader counts from a time after its beat was sent, so each event reads the
 * clock. */
static void
on_message(cpg_handle_t handle, const struct cpg_name *group, uint32_t nodeid, uint32_t pid,
    void *message, size_t len)
{
	(void) handle, (void) group;
	core_deliver(&current->core, nodeid, pid, message, len, shell_now_ns(current));
}

static void
on_members(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members,
    size_t member_count, const struct cpg_address *left, size_t left_count,
    const struct cpg_address *joined, size_t joined_count)
{
	(void) handle, (void) group, (void) members;
	(void) left, (void) left_count, (void) joined, (void) joined_count;
	core_members(&current->core, (uint32_t) member_count, shell_now_ns(current));
}

static void
ring_report(struct replica *replica)
{
	core_cluster(&replica->core, replica->quorate_count >= most(replica->node_count, 1));
}

static void
on_quorum(quorum_handle_t handle, uint32_t quorate, uint64_t ring_seq, uint32_t count,
    uint32_t *members)
{
	(void) handle, (void) ring_seq, (void) members;
	current->quorate_count = quorate != 0 ? count : 0;
	ring_report(current);
}

static void
on_key(cmap_handle_t handle, cmap_track_handle_t track, int32_t event, const char *key,
    struct cmap_notify_value value, struct cmap_notify_value before, void *changed)
{
	(void) handle, (void) track, (void) event, (void) key, (void) value, (void) before;
	*(bool *) changed = true;
}

/* False: the connection has ended.  A round needs the news of its ring, which can be read when its
 * first message arrives. */
static bool
events_take(struct replica *replica, bool quorum)
{
	cs_error_t error = CS_OK;

	for (int i = 0; i < EVENTS_MAX && error == CS_OK; i++)
		error = cpg_dispatch(replica->cpg, CS_DISPATCH_ONE_NONBLOCKING);
	if ((quorum || !replica->core.view.active)
	    && quorum_dispatch(replica->quorum, CS_DISPATCH_ALL) != CS_OK)
		return false;
	return error == CS_OK || error == CS_ERR_TRY_AGAIN;
}

static enum ending
ending_get(const struct replica *replica)
{
	return __atomic_load_n(&replica->ending, __ATOMIC_ACQUIRE);
}

/* Let the protocol run, and wait without the lock.  Of `fds`, the caller sets the daemon's. */
static void
events_wait(struct replica *replica, struct pollfd fds[FD_COUNT], uint64_t limit_ns)
{
	const uint64_t begin_ns = replica->core.offer.want_count > 0 ? shell_now_ns(replica) : 0;
	const uint64_t next_ns = protocol_run(replica), now_ns = shell_now_ns(replica);
	const uint64_t wait_ns = least(most(next_ns, now_ns) - now_ns, limit_ns);
	const struct timespec wait = clock_timespec(wait_ns);
	const bool announce = jobs_announce(replica);
	eventfd_t count;

	unfinished_tick(replica, now_ns);
	fds[FD_WAKE].fd = replica->wake_fd;
	fds[FD_CHILD].fd = replica->making.child != 0 ? replica->making.pipe.fd : -1;
	for (int i = 0; i < FD_COUNT; i++)
		fds[i] = (struct pollfd) { .fd = fds[i].fd, .events = POLLIN };
	replica->wake_ns = now_ns + wait_ns;
	(void) pthread_mutex_unlock(&replica->lock);
	if (announce)
		(void) eventfd_write(replica->jobs_fd, 1);
	/* The lock is not fair, and a donor always has more to do. */
	if (begin_ns != 0 && now_ns - begin_ns > 5 * YIELD_NS)
		clock_sleep(YIELD_NS);
	(void) ppoll(fds, FD_COUNT, &wait, nullptr);
	if (fds[FD_WAKE].revents != 0)
		(void) eventfd_read(replica->wake_fd, &count);
	(void) pthread_mutex_lock(&replica->lock);
	if (fds[FD_CHILD].revents != 0 || snapshot_hangs(replica))
		snapshot_collect(replica);
	if (ending_get(replica) != ENDING_NONE) {
		replica->closed = true;
		shell_settle(replica);
	}
}

/* --- connecting ---------------------------------------------------------------------------- */

struct joining {
	uint32_t nodeid, count;
	struct nodes nodes;
	bool nodes_changed;
	struct node_mark mark;
	cmap_handle_t cmap;
	cpg_handle_t cpg;
	quorum_handle_t quorum;
	struct pollfd fds[FD_COUNT];
};

/* A list that changes while it is read is read again. */
static cs_error_t
nodes_count(const struct replica *replica, struct joining *joining)
{
	cs_error_t error = cmap_dispatch(joining->cmap, CS_DISPATCH_ALL);

	while (error == CS_OK && joining->nodes_changed) {
		joining->nodes_changed = false;
		error = shell_nodes_read(joining->cmap, &joining->nodes);
		if (error == CS_OK)
			error = cmap_dispatch(joining->cmap, CS_DISPATCH_ALL);
	}
	joining->count = replica->count != 0 ? replica->count : joining->nodes.count;
	return error == CS_OK && (joining->count == 0 || joining->count > REPLICA_COUNT_MAX)
	    ? CS_ERR_NOT_SUPPORTED : error;
}

static void
nodes_report(struct replica *replica, const struct joining *joining)
{
	replica->node_count = joining->nodes.count;
	core_on_nodes(&replica->core, joining->nodes.id, joining->nodes.id_count);
	core_connected(&replica->core, joining->nodeid, joining->count, replica->count == 0);
	ring_report(replica);
}

static cs_error_t
keys_open(const struct replica *replica, struct joining *joining)
{
	static const char *const prefixes[] = { "nodelist.node.", "quorum.expected_votes" };
	cs_error_t error = cmap_initialize(&joining->cmap);
	cmap_track_handle_t track;

	for (int i = 0; i < 2 && error == CS_OK; i++)
		error = cmap_track_add(joining->cmap, prefixes[i], CMAP_TRACK_PREFIX
		    | CMAP_TRACK_ADD | CMAP_TRACK_DELETE | CMAP_TRACK_MODIFY, on_key,
		    &joining->nodes_changed, &track);
	mark_open(&joining->mark, joining->cmap, replica->name);
	if (error == CS_OK)
		error = cmap_fd_get(joining->cmap, &joining->fds[FD_CMAP].fd);
	return error == CS_OK ? nodes_count(replica, joining) : error;
}

static cs_error_t
group_join(const struct replica *replica, struct joining *joining)
{
	cpg_model_v1_data_t model = {
		.model = CPG_MODEL_V1, .cpg_deliver_fn = on_message, .cpg_confchg_fn = on_members,
		.flags = CPG_MODEL_V1_ALLOW_BYPASS,
	};
	quorum_callbacks_t quorum_callbacks = { on_quorum };
	uint32_t type;
	cs_error_t error = cpg_model_initialize(&joining->cpg, CPG_MODEL_V1,
	    (cpg_model_data_t *) &model, nullptr);

	if (error == CS_OK)
		error = keys_open(replica, joining);
	if (error == CS_OK)
		error = quorum_initialize(&joining->quorum, &quorum_callbacks, &type);
	if (error == CS_OK)
		error = quorum_trackstart(joining->quorum, CS_TRACK_CHANGES);
	if (error == CS_OK)
		error = quorum_fd_get(joining->quorum, &joining->fds[FD_QUORUM].fd);
	if (error == CS_OK)
		error = cpg_fd_get(joining->cpg, &joining->fds[FD_CPG].fd);
	if (error == CS_OK)
		error = cpg_local_get(joining->cpg, &joining->nodeid);
	return error == CS_OK ? cpg_join(joining->cpg, &replica->group) : error;
}

static const char *
error_explain(cs_error_t error)
{
	if (error == CS_ERR_ACCESS)
		return "This user may not connect to the daemon, or may not run this replica.  "
		    "See uidgid in corosync.conf(5).";
	if (error == CS_ERR_EXIST)
		return "An earlier replica of the same name in this process has not left yet.";
	if (error == CS_ERR_NOT_SUPPORTED)
		return "The cluster has no node list, so the program must state the count.";
	if (error == CS_ERR_NO_MEMORY || error == CS_ERR_NO_RESOURCES)
		return "There is no memory or descriptor for a connection to the daemon, or it has "
		    "reached its client_limit.";
	if (error == CS_ERR_VERSION)
		return "The running daemon is Corosync 3, but this library needs the cluster "
		    "executive.";
	return error == CS_ERR_TRY_AGAIN ? "The daemon is starting." : "The daemon corosync is not "
	    "running on this node.";
}

/* The end of the earlier history may reach the daemon after this replica has connected. */
static void
end_follow(struct replica *replica, struct node_mark *mark)
{
	if (!core_awaits_end(&replica->core) || !mark_end_is_due(mark))
		return;
	shell_settle(replica);
	(void) pthread_mutex_unlock(&replica->lock);
	mark_end_read(mark);
	(void) pthread_mutex_lock(&replica->lock);
	core_on_end(&replica->core, mark->ended);
}

static uint64_t
keys_pause_ns(const struct core *core)
{
	if (core_mark_is_due(core))
		return MARK_LOOK_NS;
	return core_awaits_end(core) ? MARK_END_LOOK_NS : WAIT_NS_MAX;
}

/* Follows a reload, and sets the mark.  False: the connection has ended. */
static bool
keys_serve(struct replica *replica, struct joining *joining)
{
	const uint32_t history = replica->core.node_history;
	bool marks = core_mark_is_due(&replica->core);
	cs_error_t error;

	shell_notes_write(replica, joining->cmap);
	end_follow(replica, &joining->mark);
	if (!marks && joining->fds[FD_CMAP].revents == 0)
		return true;
	shell_settle(replica);
	(void) pthread_mutex_unlock(&replica->lock);
	marks = marks && mark_write(&joining->mark, history);
	error = nodes_count(replica, joining);
	(void) pthread_mutex_lock(&replica->lock);
	/* The store's thread may have changed the history meanwhile. */
	marks = marks && history == replica->core.node_history;
	if (error == CS_OK && marks)
		core_marked(&replica->core);
	if (error == CS_OK)
		nodes_report(replica, joining);
	return error == CS_OK;
}

static void
connection_serve(struct replica *replica)
{
	struct joining joining = { .nodes_changed = true };
	uint32_t ended = 0;
	cs_error_t error;

	(void) pthread_mutex_unlock(&replica->lock);
	error = group_join(replica, &joining);
	(void) pthread_mutex_lock(&replica->lock);
	core_on_access(&replica->core, error == CS_ERR_ACCESS);
	if (error == CS_OK) {
		replica->cpg = joining.cpg;
		replica->quorum = joining.quorum;
		replica->quorate_count = 0;
		replica->connected = true;
		mark_report(&joining.mark, &replica->core, replica->disk.new_id);
		disk_place(replica, joining.nodeid);
		nodes_report(replica, &joining);
		while (events_take(replica, joining.fds[FD_QUORUM].revents)
		    && keys_serve(replica, &joining) && replica_goes_on(replica))
			events_wait(replica, joining.fds, keys_pause_ns(&replica->core));
		if (replica->closed && core_ends_history(&replica->core))
			ended = replica->core.node_history;
	}
	replica->connected = false;
	replica->out_len = 0;
	core_disconnected(&replica->core, replica->closed ? "The replica has left the group."
	    : error_explain(error), shell_now_ns(replica));
	shell_settle(replica);
	if (error == CS_OK)
		shell_notes_write(replica, joining.cmap);
	(void) pthread_mutex_unlock(&replica->lock);
	if (ended != 0)
		mark_end_write(&joining.mark, ended);
	(void) cpg_finalize(joining.cpg);
	if (ended != 0)
		mark_end_await(&joining.mark);
	(void) cmap_finalize(joining.cmap);
	(void) quorum_finalize(joining.quorum);
	(void) pthread_mutex_lock(&replica->lock);
}

void *
connection_run(void *argument)
{
	struct replica *replica = current = argument;
	uint64_t again_ns = 0;

	(void) pthread_mutex_lock(&replica->lock);
	/* A replica that holds its state may need the thread for the child of a snapshot. */
	while (!replica->closed && (!replica->core.stopped || replica->core.holds)) {
		struct pollfd fds[FD_COUNT] = { { .fd = -1 }, { .fd = -1 }, { .fd = -1 } };
		const uint64_t now_ns = shell_now_ns(replica);

		if (replica->disk.has_moved && !replica->disk.runs && !replica->core.stopped) {
			disk_reopen(replica);
		} else if (replica_goes_on(replica) && now_ns >= again_ns) {
			again_ns = now_ns + RECONNECT_NS;
			connection_serve(replica);
		} else {
			events_wait(replica, fds, replica->core.holds ? WAIT_NS_MAX : RECONNECT_NS);
		}
	}
	snapshot_collect(replica);
	shell_notes_write(replica, 0);
	replica->thread_runs = false;
	(void) pthread_cond_broadcast(&replica->ended);
	(void) pthread_mutex_unlock(&replica->lock);
	while (ending_get(replica) == ENDING_ASKED)
		clock_sleep(YIELD_NS);
	if (ending_get(replica) == ENDING_RELEASED)
		shell_handle_put(replica);
	shell_put(replica);
	return nullptr;
}
