/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * `vc --times` checks the times that are promised to programs, on a cluster without other faults.
 * They are virtual, so the limits have no margin.  Each round meets the timers in another phase.
 */
#include <stdlib.h>
#include <sys/param.h>

#include <corosync/cfg.h>
#include <corosync/quorum.h>

#include "exec/base/assert.h"
#include "exec/services/engines.h"
#include "exec/store/store.h"
#include "test/sim/cpg/cpg.h"

#define NODES_MAX	32u
#define ROUNDS		6u
#define VOTE_MS		200u	/* A device needs this time to vote for a new ring. */
#define READ_MS		700u	/* A slow disk needs this time for the configuration file. */

enum role { MEMBER, DEVICE, ADMIN };

static struct scene {
	struct sim *sim;
	uint32_t round, running;	/* The first `running` nodes have a daemon. */
	bool sends, has_device;
	uint64_t reloaded_ns;
	uint32_t bursts, accepted;	/* Members of the last node are to send bursts, or have. */
	struct seen {			/* by the programs of one node; times of the last events */
		size_t members, quorate_nodes;
		uint64_t first_ns;	/* of any message */
		uint64_t view_ns, quorum_ns, error_ns, message_ns, vote_ns, asked_ns;
		uint64_t lease_ns;	/* when the leases of those outside the view end */
		uint64_t gap_ns, call_ns;	/* the longest ones */
		votequorum_ring_id_t ring;
		uint32_t messages, messages_at_view;
		uint32_t left[CPG_REASON_PROCDOWN + 1];	/* members, by reason */
	} seen[NODES_MAX];
} scene;
static bool failed;

/* --- the programs ---------------------------------------------------------------------------- */

static struct seen *
seen_here(void)
{
	return &scene.seen[link_running()->host];
}

static void
longest_note(uint64_t *longest_ns, uint64_t since_ns)
{
	if (scene.sim->now_ns - since_ns > *longest_ns)
		*longest_ns = scene.sim->now_ns - since_ns;
}

static void
on_view(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members,
    size_t member_count, const struct cpg_address *left, size_t left_count,
    const struct cpg_address *joined, size_t joined_count)
{
	const struct totem *totem = scene.sim->host[link_running()->host].totem;

	(void) handle, (void) group, (void) members;
	(void) joined, (void) joined_count;
	for (size_t i = 0; i < left_count; i++)
		seen_here()->left[left[i].reason]++;
	seen_here()->messages_at_view = seen_here()->messages;
	seen_here()->members = member_count;
	seen_here()->view_ns = scene.sim->now_ns;
	if (totem != nullptr)
		seen_here()->lease_ns = MAX(scene.sim->now_ns, totem_promised_ns(totem));
}

/* Only its own messages show that a node both sends and delivers. */
static void
on_message(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid,
    void *data, size_t len)
{
	(void) handle, (void) group, (void) node, (void) data, (void) len;
	seen_here()->messages++;
	if (seen_here()->first_ns == 0)
		seen_here()->first_ns = scene.sim->now_ns;
	if (pid != link_running()->pid)
		return;
	longest_note(&seen_here()->gap_ns, seen_here()->message_ns);
	seen_here()->message_ns = scene.sim->now_ns;
}

static void
on_quorum(quorum_handle_t handle, uint32_t quorate, uint64_t ring_seq, uint32_t count,
    uint32_t *members)
{
	(void) handle, (void) ring_seq, (void) members;
	seen_here()->quorate_nodes = quorate != 0 ? count : 0;
	seen_here()->quorum_ns = scene.sim->now_ns;
}

static void
on_nodes(votequorum_handle_t handle, uint64_t context, votequorum_ring_id_t ring, uint32_t count,
    uint32_t *members)
{
	(void) handle, (void) context, (void) count, (void) members;
	seen_here()->ring = ring;
	seen_here()->vote_ns = scene.sim->now_ns + VOTE_MS * MS_NS;
}

/* Most of it is still in the member's own buffer when the daemon begins to stop. */
static void
burst_send(cpg_handle_t group)
{
	static uint8_t data[1000];
	const struct iovec iov = { .iov_base = data, .iov_len = sizeof data };

	scene.bursts--;
	for (uint32_t i = 0; i < 40 * scene.round; i++)
		scene.accepted += cpg_mcast_joined(group, CPG_TYPE_AGREED, &iov, 1) == CS_OK;
}

static void
member_life(struct client *client)
{
	cpg_callbacks_t calls = { .cpg_deliver_fn = on_message, .cpg_confchg_fn = on_view };
	const struct cpg_name name = { .length = 5, .value = "times" };
	uint64_t next_ns = 0;
	const struct iovec iov = { .iov_base = &next_ns, .iov_len = sizeof next_ns };
	quorum_handle_t quorum;
	cpg_handle_t group;
	uint32_t type;

	cs_assert(quorum_initialize(&quorum, &(quorum_callbacks_t) { on_quorum }, &type) == CS_OK);
	cs_assert(quorum_trackstart(quorum, CS_TRACK_CHANGES | CS_TRACK_CURRENT) == CS_OK);
	cs_assert(spare_initialize(&group, calls, /* stalls= */ false) == CS_OK);
	cs_assert(cpg_join(group, &name) == CS_OK);
	while (cpg_dispatch(group, CS_DISPATCH_ALL) == CS_OK
	    && quorum_dispatch(quorum, CS_DISPATCH_ALL) == CS_OK) {
		if (scene.bursts > 0 && client->host == scene.running - 1)
			burst_send(group);
		if (scene.sends && scene.sim->now_ns >= next_ns) {
			(void) cpg_mcast_joined(group, CPG_TYPE_AGREED, &iov, 1);
			next_ns = scene.sim->now_ns + 5 * MS_NS;
		}
		link_wait(client, scene.sends ? next_ns - scene.sim->now_ns : NEVER);
	}
	seen_here()->error_ns = scene.sim->now_ns;
	(void) cpg_finalize(group);
	(void) quorum_finalize(quorum);
}

/* It asks all the time, also while the engines wait for its vote. */
static void
device_life(struct client *client)
{
	votequorum_callbacks_t calls = { .votequorum_nodelist_notify_fn = on_nodes };
	struct seen *seen = seen_here();
	struct votequorum_info info;
	votequorum_handle_t votes;

	cs_assert(votequorum_initialize(&votes, &calls) == CS_OK);
	cs_assert(votequorum_qdevice_register(votes, "witness") == CS_OK);
	cs_assert(votequorum_trackstart(votes, 0, CS_TRACK_CHANGES) == CS_OK);
	while (votequorum_dispatch(votes, CS_DISPATCH_ALL) == CS_OK) {
		seen->asked_ns = scene.sim->now_ns;
		if (votequorum_getinfo(votes, 0, &info) != CS_OK)
			seen->call_ns = NEVER;
		if (seen->asked_ns >= seen->vote_ns)
			(void) votequorum_qdevice_poll(votes, "witness", 1, seen->ring);
		longest_note(&seen->call_ns, seen->asked_ns);
		seen->asked_ns = 0;
		link_wait(client, 10 * MS_NS);
	}
	(void) votequorum_finalize(votes);
}

static void
reloader_life(struct client *client)
{
	corosync_cfg_handle_t handle;

	cs_assert(corosync_cfg_initialize(&handle, nullptr) == CS_OK);
	if (corosync_cfg_reload_config(handle) == CS_OK)
		scene.reloaded_ns = client->sim->now_ns;
	(void) corosync_cfg_finalize(handle);
}

static struct client *
client_at(uint32_t host, enum role role)
{
	return &cpg_of(scene.sim)->client[host * CPG_CLIENTS_MAX + role];
}

static void
client_begin(uint32_t host, enum role role, void (*life)(struct client *client))
{
	struct client *client = client_at(host, role);

	cs_assert(client->ended);
	client->life = life;
	client->session_first = client->session_last = NONE;
	program_reborn(client);
	link_start(client);
}

/* --- the cluster ----------------------------------------------------------------------------- */

/* An event that has not come has an earlier time than its cause, so the span is huge. */
static void
within(const char *what, bool outcome, uint64_t span_ns, unsigned int limit_ms)
{
	const bool kept = outcome && span_ns <= limit_ms * MS_NS;

	(void) printf("%s, round %u: %s: %.1f of %u ms%s\n", kept ? "kept" : "MISSED", scene.round,
	    what, (double) span_ns / MS_NS, limit_ms, outcome ? "" : ", with a wrong outcome");
	failed |= !kept;
}

static void
configure(const struct file *file, struct kv *store)
{
	char key[64];

	for (uint32_t i = 0; i < NODES_MAX && (file->nodes >> i & 1) != 0; i++) {
		(void) snprintf(key, sizeof key, "nodelist.node.%u.nodeid", i);
		(void) kv_set_u32(store, key, i + 1);
	}
	if (scene.has_device) {
		(void) kv_set_text(store, "quorum.device.model", "net");
		(void) kv_set_u32(store, "quorum.device.votes", 1);
	}
}

static bool
all_are_active(struct sim *sim)
{
	for (uint32_t i = 0; i < scene.running; i++)
		if (!cpg_node_of(sim, i)->was_active
		    || cpg_node_of(sim, i)->member_count != scene.running)
			return false;
	return true;
}

static bool
all_have_quorum(struct sim *)
{
	for (uint32_t i = 0; i < scene.running; i++)
		if (scene.seen[i].members != scene.running
		    || scene.seen[i].quorate_nodes != scene.running)
			return false;
	return true;
}

/* Returns the time at which the cluster is ready.  It has room for one more node. */
static uint64_t
scene_begin(uint32_t nodes, bool has_device)
{
	struct sim *sim = sim_new(&(struct sim_options) { .seed = scene.round, .calm = true,
	    .nodes = nodes + (nodes < NODES_MAX), .app = &cpg_app });
	struct cpg_sim *cpg = cpg_of(sim);
	bool formed;

	scene = (struct scene) { .sim = sim, .round = scene.round, .running = nodes,
	    .has_device = has_device };
	sim->sick.bypass = scene.round % 3 != 0;
	cpg->configure = configure;
	cpg->quorum = cpg->files.change = true;
	cpg->files.file[0].nodes = UINT32_MAX >> (NODES_MAX - nodes);
	for (uint32_t i = 0; i < nodes; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	formed = sim_run_until(sim, all_are_active, 20 * SEC_NS);
	for (uint32_t i = 0; formed && i < nodes; i++)
		client_begin(i, MEMBER, member_life);
	formed = sim_run_until(sim, all_have_quorum, 20 * SEC_NS);
	within("new nodes have one ring and quorum", formed, sim->now_ns, 10000);
	if (has_device)
		client_begin(0, DEVICE, device_life);
	/* A new vote does not decide against an absent node at once. */
	sim_run_for(sim, (has_device ? 8 : 1) * SEC_NS + scene.round * 37 * MS_NS);
	return sim->now_ns;
}

static void
scene_end(void)
{
	if (scene.sim->check.failed != 0) {
		(void) printf("MISSED, round %u: %s\n", scene.round, scene.sim->check.what);
		failed = true;
	}
	scene.sim = sim_free(scene.sim);
}

/* The last daemon leaves, or is killed. */
static void
daemon_end(void)
{
	struct host *host = &scene.sim->host[--scene.running];

	if (scene.round % 2 == 0) {
		host_leave(scene.sim, host);
	} else {
		host_last_words(scene.sim, host);
		host_kill(scene.sim, host);
	}
	sim_run_for(scene.sim, SEC_NS);
}

/* All nodes reload a file that lists `nodes`.  The second one needs `read_ms` more to read it. */
static void
reload(uint32_t nodes, unsigned int read_ms)
{
	struct sim *sim = scene.sim;
	struct files *files = &cpg_of(sim)->files;
	struct cpg_node *slow = cpg_node_of(sim, 1);
	const uint64_t begin_ns = sim->now_ns;

	files->file[++files->newest].nodes = UINT32_MAX >> (NODES_MAX - nodes);
	for (uint32_t i = 0; i < scene.running; i++)
		cpg_node_of(sim, i)->file_on_disk = files->newest;
	client_begin(0, ADMIN, reloader_life);
	while (slow->read_ns == 0 && sim->now_ns < begin_ns + SEC_NS && sim_step(sim))
		;
	slow->read_ns += read_ms * MS_NS;
	sim_run_for(sim, SEC_NS);
	within("a reload", slow->file_used == files->newest, scene.reloaded_ns - begin_ns, 1000);
}

/* --- the scenes ------------------------------------------------------------------------------ */

static void
client_dies(void)
{
	const uint64_t begin_ns = scene_begin(3, false);
	const uint32_t victim = scene.round % 3;

	link_kill(client_at(victim, MEMBER));
	sim_run_for(scene.sim, SEC_NS);
	for (uint32_t i = 0; i < 3; i++)
		if (i != victim)
			within("a killed client is known", scene.seen[i].members == 2,
			    scene.seen[i].view_ns - begin_ns, 100);
	scene_end();
}

static void
node_ends(void)
{
	const uint64_t begin_ns = scene_begin(3, false);

	daemon_end();
	within("a client knows that its daemon has ended", true, scene.seen[2].error_ns - begin_ns,
	    100);
	for (const struct seen *seen = scene.seen; seen < scene.seen + 2; seen++) {
		within("the quorum event after the end of a node", seen->quorate_nodes == 2,
		    seen->quorum_ns - begin_ns, 10);
		within("the quorum event after the new view", seen->members == 2,
		    seen->quorum_ns - seen->view_ns, 5);
	}
	scene_end();
}

/* The last daemon stops as exec/daemon/daemon_control.c does.  Returns how long that takes. */
static uint64_t
daemon_stop(void)
{
	struct sim *sim = scene.sim;
	struct host *host = &sim->host[scene.running - 1];
	const uint64_t begin_ns = sim->now_ns;
	uint64_t took_ns;

	for (;; sim_run_for(sim, MS_NS)) {
		cpg_now_acting = cpg_node_of(sim, host->index);
		took_ns = sim->now_ns - begin_ns;
		if (took_ns >= SEC_NS || engines_let_leave(cpg_now_acting->engines, LEAVE_DRAIN))
			break;
	}
	host_leave(sim, host);
	scene.running--;
	return took_ns;
}

static bool
bursts_are_sent(struct sim *)
{
	return scene.bursts == 0;
}

/* The last of three nodes gets a second member. */
static void
stop_prepare(void)
{
	(void) scene_begin(3, false);
	client_begin(2, ADMIN, member_life);
	sim_run_for(scene.sim, SEC_NS);
}

static void
bursts_send(void)
{
	scene.bursts = 2;
	link_wake(client_at(2, MEMBER));
	link_wake(client_at(2, ADMIN));
	cs_assert(sim_run_until(scene.sim, bursts_are_sent, SEC_NS) && scene.accepted > 0);
}

static bool
has_seen_no_departure(const struct seen *seen)
{
	return seen->left[CPG_REASON_PROCDOWN] + seen->left[CPG_REASON_NODEDOWN] == 0;
}

static void
members_depart_at_stop(void)
{
	uint64_t took_ns;

	stop_prepare();
	bursts_send();
	took_ns = daemon_stop();
	sim_run_for(scene.sim, SEC_NS);
	within("a stop, in which no local member sees a departure",
	    has_seen_no_departure(&scene.seen[2]), took_ns, 50);
	for (const struct seen *seen = scene.seen; seen < scene.seen + 2; seen++)
		within("the quorum event after PROCDOWN, which follows all accepted messages",
		    seen->left[CPG_REASON_PROCDOWN] == 2 && seen->messages_at_view == scene.accepted
		    && seen->quorate_nodes == 2, seen->quorum_ns - seen->view_ns, 10);
	scene_end();
}

/* The daemon is cut off, or another one pauses or is killed, a moment before the stop.  The
 * wait ends 200 ms after the last delivery, which a repeated request for the token may bring. */
static void
stop_without_ring(uint32_t fault)
{
	const struct seen *seen = scene.seen;
	struct sim *sim;
	uint64_t took_ns;

	stop_prepare();
	sim = scene.sim;
	if (fault == 0)
		sim->host[2].island = 1;
	else
		(fault == 1 ? host_pause : host_kill)(sim, &sim->host[1]);
	sim_run_for(sim, (scene.round - 1) * MS_NS);
	bursts_send();
	took_ns = daemon_stop();
	sim_run_for(sim, 10 * SEC_NS);
	within("a stop without a working ring", seen->members == (fault == 0 ? 2 : 1)
	    && (seen->left[CPG_REASON_PROCDOWN] < 2 || seen->messages == scene.accepted)
	    && (fault != 0 || seen->left[CPG_REASON_NODEDOWN] == 2), took_ns, 400);
	scene_end();
}

/* The majority must wait until the lease of the other side has ended, but for nothing else. */
static void
node_is_cut_off(void)
{
	(void) scene_begin(3, false);
	scene.sim->host[2].island = 1;
	sim_run_for(scene.sim, 5 * SEC_NS);
	for (const struct seen *seen = scene.seen; seen < scene.seen + 2; seen++) {
		within("the majority's quorum event after the new view", seen->members == 2,
		    seen->quorum_ns - seen->view_ns, 100);
		within("the majority's quorum event after the lease", seen->quorate_nodes == 2,
		    seen->quorum_ns - MAX(scene.seen[0].lease_ns, scene.seen[1].lease_ns), 5);
	}
	within("the minority's quorum event after the new view", scene.seen[2].quorate_nodes == 0,
	    scene.seen[2].quorum_ns - scene.seen[2].view_ns, 5);
	scene_end();
}

static void
device_decides(void)
{
	const uint64_t begin_ns = scene_begin(2, true);
	struct seen *seen = &scene.seen[0];

	daemon_end();
	if (seen->asked_ns != 0)
		longest_note(&seen->call_ns, seen->asked_ns);
	within("the quorum event with a device", seen->quorate_nodes == 1
	    && seen->quorum_ns >= seen->vote_ns, seen->quorum_ns - begin_ns, VOTE_MS + 50);
	within("the longest call of the device", seen->vote_ns > begin_ns, seen->call_ns, 20);
	scene_end();
}

static void
messages_pass_reloads(void)
{
	const uint64_t begin_ns = scene_begin(3, false);

	scene.sends = true;
	for (uint32_t i = 0; i < 3; i++) {
		scene.seen[i].message_ns = begin_ns;
		link_wake(client_at(i, MEMBER));
	}
	reload(4, 0);
	reload(3, READ_MS);
	for (struct seen *seen = scene.seen; seen < scene.seen + 3; seen++) {
		longest_note(&seen->gap_ns, seen->message_ns);
		within("the gap in delivery at reloads", seen->view_ns < begin_ns, seen->gap_ns,
		    50);
	}
	scene_end();
}

static bool
third_lacks_quorum(struct sim *)
{
	return scene.seen[2].quorate_nodes == 0;
}

/* After a pause of all nodes, a member that is cut off loses its leases before it is excluded.
 * pmxcfs leaves its group if a write arrives while it believes that it has no quorum. */
static void
quorum_precedes_backlog(void)
{
	const uint64_t begin_ns = scene_begin(3, false);
	struct sim *sim = scene.sim;
	struct seen *seen = &scene.seen[2];
	bool lost;

	scene.sends = true;
	link_wake(client_at(0, MEMBER));
	sim->host[2].island = 1;
	sim_run_for(sim, sim->timing.silence_ns / 4);
	for (uint32_t i = 0; i < 3; i++)
		host_pause(sim, &sim->host[i]);
	sim_run_for(sim, sim->timing.silence_ns / 2);
	for (uint32_t i = 0; i < 3; i++)
		host_resume(sim, &sim->host[i]);
	lost = sim_run_until(sim, third_lacks_quorum, 5 * SEC_NS);
	sim_run_for(sim, scene.round * 7 * MS_NS);
	seen->first_ns = sim->host[2].island = 0;
	sim_run_for(sim, SEC_NS);
	within("a bypassed member's backlog after its quorum", lost && seen->quorate_nodes == 3
	    && seen->view_ns < begin_ns, seen->first_ns - seen->quorum_ns, 200);
	scene_end();
}

int
times_main(void)
{
	(void) setvbuf(stdout, nullptr, _IOLBF, 0);
	for (scene.round = 1; scene.round <= ROUNDS; scene.round++) {
		client_dies();
		node_ends();
		members_depart_at_stop();
		for (uint32_t fault = 0; fault < 3; fault++)
			stop_without_ring(fault);
		node_is_cut_off();
		device_decides();
		messages_pass_reloads();
		if (scene.round % 3 != 0)
			quorum_precedes_backlog();
	}
	(void) scene_begin(NODES_MAX, false);
	reload(NODES_MAX, 0);
	scene_end();
	return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
