/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A supervised program that opens its handles before sam_register() and reads its own keys.
 *	usage: samkeys handles | keys | beats | failed | frozen | gone | busy
 *
 *	handles		each library's handle works in three instances, with trackers and group
 *	keys		the keys are current whenever a function of SAM returns, in ten instances
 *	beats		last_updated advances within each interval
 *	failed		prints the supervisor's id, and marks itself as failed
 *	frozen		prints "ready 1", and goes on after SIGUSR1, when the daemon does not run
 *	gone		the first two instances print "ready N" and fail after SIGUSR1; the second
 *			one begins without a daemon, and the third one with the next daemon
 *	busy		calls sam_register() in a callback of cmap
 *
 * The exit status is 0 if all was as expected.
 */
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <corosync/cfg.h>
#include <corosync/cmap.h>
#include <corosync/confdb.h>
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <corosync/sam.h>
#include <corosync/votequorum.h>

#define WAIT_MS		10000
#define EXPECT(truth)	expect(truth, #truth, __LINE__)
#define OK(call)	EXPECT((call) == CS_OK)
/* Dispatches until the condition holds.  The descriptor is the one from before sam_register(). */
#define UNTIL(truth, fd, dispatch, handle) \
	while (!(truth)) { \
		EXPECT(poll(&(struct pollfd) { fd, POLLIN, 0 }, 1, WAIT_MS) == 1); \
		OK(dispatch(handle, CS_DISPATCH_ALL)); \
	}

static cmap_handle_t cmap;
static pid_t supervisor;
static unsigned int instance;
static struct { unsigned int cmap, confdb, message, quorum, votes; } seen;

static void
expect(bool truth, const char *text, int line)
{
	if (truth)
		return;
	(void) fprintf(stderr, "# samkeys: line %d, instance %u: %s\n", line, instance, text);
	(void) sam_finalize();
	exit(1);
}

static void
supervise(int interval_ms)
{
	supervisor = getpid();
	OK(sam_initialize(interval_ms, SAM_RECOVERY_POLICY_RESTART | SAM_RECOVERY_POLICY_CMAP));
	OK(sam_register(&instance));
}

/* --- handles --- */

static void
on_cmap(cmap_handle_t handle, cmap_track_handle_t track, int32_t event, const char *key,
    struct cmap_notify_value new_value, struct cmap_notify_value old_value, void *data)
{
	(void) handle, (void) track, (void) event, (void) key, (void) old_value, (void) data;
	memcpy(&seen.cmap, new_value.data, sizeof seen.cmap);
}

static void
on_confdb(confdb_handle_t handle, confdb_change_type_t type, hdb_handle_t parent,
    hdb_handle_t object, const void *name, size_t name_len, const void *key, size_t key_len,
    const void *value, size_t value_len)
{
	(void) handle, (void) type, (void) parent, (void) object, (void) name, (void) name_len;
	(void) key, (void) key_len, (void) value_len;
	memcpy(&seen.confdb, value, sizeof seen.confdb);
}

static void
on_message(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid,
    void *data, size_t len)
{
	(void) handle, (void) group, (void) node, (void) len;
	if (pid == (uint32_t) getpid())
		memcpy(&seen.message, data, sizeof seen.message);
}

static void
on_quorum(quorum_handle_t handle, uint32_t quorate, uint64_t ring, uint32_t count, uint32_t *ids)
{
	(void) handle, (void) quorate, (void) ring, (void) count, (void) ids;
	seen.quorum = instance;
}

static void
on_votes(votequorum_handle_t handle, uint64_t context, uint32_t quorate, uint32_t count,
    votequorum_node_t *nodes)
{
	(void) handle, (void) quorate, (void) count, (void) nodes;
	seen.votes = context == 7 ? instance : 0;
}

/* The exception is for instances only. */
static void
child_has_no_handle(void)
{
	const pid_t pid = fork();
	int status;

	if (pid == 0)
		_exit(cmap_set_uint32(cmap, "samkeys.n", 0) == CS_ERR_BAD_HANDLE ? 0 : 1);
	EXPECT(waitpid(pid, &status, 0) == pid && status == 0);
}

static void
handles(void)
{
	const struct cpg_name group = { 4, "keys" };
	const struct iovec iov = { &instance, sizeof instance };
	const unsigned int flags = CS_TRACK_CURRENT | CS_TRACK_CHANGES;
	int cmap_fd, confdb_fd, cpg_fd, quorum_fd, votes_fd;
	corosync_cfg_handle_t cfg;
	cmap_track_handle_t track;
	votequorum_handle_t votes;
	confdb_handle_t confdb;
	quorum_handle_t quorum;
	cpg_handle_t cpg, unused;
	hdb_handle_t object;
	uint32_t number;

	OK(cmap_set_uint32(cmap, "samkeys.n", 0));
	OK(cmap_track_add(cmap, "samkeys.n", CMAP_TRACK_MODIFY, on_cmap, nullptr, &track));
	OK(confdb_initialize(&confdb,
	    &(confdb_callbacks_t) { nullptr, nullptr, on_confdb, nullptr }));
	OK(confdb_object_find_start(confdb, OBJECT_PARENT_HANDLE));
	OK(confdb_object_find(confdb, OBJECT_PARENT_HANDLE, "samkeys", 7, &object));
	OK(confdb_track_changes(confdb, object, CONFDB_TRACK_DEPTH_ONE));
	OK(cpg_initialize(&cpg, &(cpg_callbacks_t) { on_message, nullptr }));
	OK(cpg_join(cpg, &group));
	OK(cpg_initialize(&unused, nullptr));
	OK(cpg_join(unused, &(struct cpg_name) { 6, "unused" }));
	OK(quorum_initialize(&quorum, &(quorum_callbacks_t) { on_quorum }, &number));
	OK(quorum_trackstart(quorum, flags));
	OK(votequorum_initialize(&votes, &(votequorum_callbacks_t) { on_votes, nullptr, nullptr }));
	OK(votequorum_trackstart(votes, 7, flags));
	OK(corosync_cfg_initialize(&cfg, nullptr));
	OK(cmap_fd_get(cmap, &cmap_fd));
	OK(confdb_fd_get(confdb, &confdb_fd));
	OK(cpg_fd_get(cpg, &cpg_fd));
	OK(quorum_fd_get(quorum, &quorum_fd));
	OK(votequorum_fd_get(votes, &votes_fd));
	supervise(0);
	OK(sam_start());
	UNTIL(seen.quorum == instance, quorum_fd, quorum_dispatch, quorum)
	UNTIL(seen.votes == instance, votes_fd, votequorum_dispatch, votes)
	OK(confdb_dispatch(confdb, CS_DISPATCH_ALL));
	OK(cmap_set_uint32(cmap, "samkeys.n", instance));
	UNTIL(seen.cmap == instance, cmap_fd, cmap_dispatch, cmap)
	UNTIL(seen.confdb == instance, confdb_fd, confdb_dispatch, confdb)
	OK(cmap_track_delete(cmap, track));
	OK(cpg_mcast_joined(cpg, CPG_TYPE_AGREED, &iov, 1));
	UNTIL(seen.message == instance, cpg_fd, cpg_dispatch, cpg)
	OK(corosync_cfg_local_get(cfg, &number));
	EXPECT(number == 1);
	OK(cpg_finalize(unused));
	child_has_no_handle();
	if (instance == 2)
		(void) usleep(500000);	/* so the third instance is made in advance */
	if (instance < 3)
		abort();
	OK(sam_stop());
}

/* --- keys --- */

static const char *
key(const char *name)
{
	static char text[CMAP_KEYNAME_MAXLEN];

	(void) snprintf(text, sizeof text, "resources.process.%d.%s", (int) supervisor, name);
	return text;
}

static bool
state_is(const char *state)
{
	char text[32] = "";
	size_t len = sizeof text;

	(void) cmap_get(cmap, key("state"), text, &len, nullptr);
	return strcmp(text, state) == 0;
}

static void
keys(void)
{
	uint64_t before_ns, updated_ns;
	uint32_t number;

	supervise(0);
	OK(cmap_get_uint32(cmap, key("instance"), &number));
	EXPECT(number == instance && state_is("stopped"));
	before_ns = cs_timestamp_get();
	OK(sam_start());
	EXPECT(state_is("running"));
	OK(cmap_get_uint64(cmap, key("last_updated"), &updated_ns));
	EXPECT(updated_ns >= before_ns);
	if (instance < 10)
		_exit(3);
	OK(sam_stop());
	EXPECT(state_is("stopped"));
	OK(sam_finalize());
	EXPECT(state_is(""));
}

/* A busy machine may delay one report, so three of twelve intervals may be without a new value. */
static void
beats(void)
{
	uint64_t last_ns = 0, updated_ns;
	unsigned int still_count = 0;

	supervise(400);
	OK(sam_warn_signal_set(SIGWINCH));
	OK(sam_start());
	for (int i = 0; i < 12; i++) {
		OK(cmap_get_uint64(cmap, key("last_updated"), &updated_ns));
		still_count += updated_ns <= last_ns;
		last_ns = updated_ns;
		for (int j = 0; j < 5; j++) {
			(void) usleep(50000);
			OK(sam_hc_send());
		}
	}
	EXPECT(still_count <= 3);
	OK(sam_stop());
}

static sigset_t
go_block(void)
{
	sigset_t go;

	(void) sigemptyset(&go);
	(void) sigaddset(&go, SIGUSR1);
	(void) sigprocmask(SIG_BLOCK, &go, nullptr);
	return go;
}

static void
go_wait(const sigset_t *go)
{
	int number;

	printf("ready %u\n", instance);
	(void) fflush(stdout);
	(void) sigwait(go, &number);
}

static void
gone(void)
{
	const sigset_t go = go_block();

	supervise(0);
	OK(sam_start());
	if (instance == 2) {
		const time_t begin = time(nullptr);

		/* The calls fail at once.  A wait for the lock of the ring would take 0.2 s. */
		for (int i = 0; i < 100; i++)
			EXPECT(cmap_set_uint8(cmap, "samkeys.n", 1) == CS_ERR_LIBRARY
			    && time(nullptr) < begin + WAIT_MS / 1000);
		EXPECT(cmap_dispatch(cmap, CS_DISPATCH_BLOCKING) == CS_ERR_LIBRARY);
		OK(cmap_finalize(cmap));
	} else {
		EXPECT(state_is("running"));
	}
	if (instance < 3) {
		go_wait(&go);
		abort();
	}
	printf("done\n");
	OK(sam_stop());
}

static void
on_busy(cmap_handle_t handle, cmap_track_handle_t track, int32_t event, const char *name,
    struct cmap_notify_value new_value, struct cmap_notify_value old_value, void *data)
{
	(void) track, (void) event, (void) name, (void) new_value, (void) old_value, (void) data;
	supervise(0);
	EXPECT(cmap_delete(handle, "samkeys.busy") == CS_ERR_BAD_HANDLE);
}

static void
busy(void)
{
	cmap_track_handle_t track;

	OK(cmap_track_add(cmap, "samkeys.busy", CMAP_TRACK_ADD, on_busy, nullptr, &track));
	OK(cmap_set_uint8(cmap, "samkeys.busy", 1));
	OK(cmap_dispatch(cmap, CS_DISPATCH_ONE));
	OK(cmap_initialize(&cmap));
	EXPECT(state_is("stopped"));
}

/* Waiting for the daemon is no hang, and only the first call waits. */
static void
frozen(void)
{
	const sigset_t go = go_block();
	uint64_t begin_ns;

	supervise(300);
	if (instance == 1)
		go_wait(&go);
	begin_ns = cs_timestamp_get();
	OK(sam_start());
	for (int i = 0; i < 40; i++) {
		OK(sam_stop());
		OK(sam_start());
	}
	EXPECT(cs_timestamp_get() - begin_ns < 10 * CS_TIME_NS_IN_SEC);
	printf("instance %u\n", instance);
	(void) fflush(stdout);
	if (instance == 1)
		abort();
	OK(sam_stop());
}

static void
failed(void)
{
	printf("%d\n", (int) getpid());
	supervise(0);
	OK(sam_mark_failed());
	(void) sleep(10);
}

int
main(int argc, char **argv)
{
	static const struct { const char *name; void (*run)(void); } cases[] = {
		{ "handles", handles }, { "keys", keys }, { "beats", beats }, { "failed", failed },
		{ "frozen", frozen }, { "gone", gone }, { "busy", busy },
	};

	OK(cmap_initialize(&cmap));
	for (size_t i = 0; argc == 2 && i < sizeof cases / sizeof cases[0]; i++) {
		if (strcmp(argv[1], cases[i].name) == 0) {
			cases[i].run();
			return 0;
		}
	}
	return 2;
}
