/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A replica for tests and benchmarks with real daemons.  It prints lines that begin with the
 * monotonic time in ms: each change of its status, and every 100 ms its place, its hash, the
 * acknowledged requests, and the longest wait for one of them in ms.
 *
 *	-n NAME		of the replicas
 *	-c COUNT, -l MS, -r	the options count, lease_ms and restart
 *	-d DIRECTORY, -v VERSION, -g	the options directory, version and digest
 *	-w COUNT	keeps so many requests open; -p US waits between them, -t MS is the timeout
 *	-b BYTES	of a command
 *	-s SECONDS	measures for so long, prints the rate and the median wait in us, and ends
 *	-h FILE		appends facts for the judge; a quarter of the requests are then reads
 *	-m MIB		the state is larger by so much, and a child process writes snapshots
 *	-P PLACE	begins with a state at this place, as if it had loaded a snapshot
 *	-f CALLBACK	this callback fails; with `child`, the first child of -m with a state hangs
 *	-u FAULT	at SIGUSR2: apply() will `hang`, the state will `differ`, a `bad` command is
 *			submitted, or the replica will `resign`
 *	-k CRASH	the `bad` command makes apply() `abort`, `overflow` its stack, `hang`,
 *			`exit` or `_exit`
 *	-F FILE		names a callback and its fault, which can change at any time: `slow`,
 *			`failing`, `raising` (which aborts), `exiting`, or `waiting` for a change;
 *			a `pinned` snapshot or digest is slow in a thread of its own
 *	-i FILE		makes no requests while this file exists
 *	-D		never dispatches
 *	-E		turns wait_if_lost off
 *	-S		SAM restarts the program
 *	-q		reports no progress, and sleeps until the library has a callback
 *	-x		is no replica, but sends something else to their group
 *
 * SIGUSR1 calls replica_restart(), and SIGTERM replica_close().
 */
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include <corosync/cpg.h>
#include <corosync/replica.h>
#include <corosync/sam.h>

#include "test/replica/history.h"

#define WINDOW_MAX	65536
#define WAIT_US_MAX	100000
#define MS		UINT64_C(1000000)
#define SLOW_S		3	/* more than two default leases */
#define SLOW_APPLY_SHARE 64	/* A program could never catch up if all commands were slow. */

struct slot {
	struct command command;
	bool reads;
};

static const char *name = "test", *failing = "", *fault = "", *crash = "";
static const char *fault_path, *idle_path;
static size_t window, command_bytes = 64, ballast_bytes, free_count;
static int history = -1, timeout_ms = -1;
static uint64_t pause_ns, measure_ns, next_ns, id, acknowledged, longest_ns, measured;
static uint64_t *ballast;	/* little-endian */
static struct object object;
static struct slot slots[WINDOW_MAX], *free_slots[WINDOW_MAX], bad_slot;
static uint32_t waits[WAIT_US_MAX + 1];
static replica_handle_t handle;
static volatile sig_atomic_t signalled[NSIG];
static bool hangs, supervised, is_quiet, never_dispatches;

static void
fact_write(enum fact_kind kind, struct command command, uint64_t end_ns, struct object result)
{
	struct fact fact = { kind, command, end_ns, result };

	words_copy(&fact, &fact, sizeof fact);
	if (history >= 0 && write(history, &fact, sizeof fact) != sizeof fact)
		abort();
}

static void
ballast_add(uint64_t place, uint64_t amount)
{
	uint64_t *word = &ballast[place % (ballast_bytes / sizeof *ballast)];

	*word = htole64(le64toh(*word) + amount);
}

/* Each frame stays, because the sum needs it after the call. */
static size_t
stack_fill(size_t depth)
{
	volatile size_t room[128] = { depth };

	return depth == SIZE_MAX ? 0 : stack_fill(depth + 1) + room[depth % 128];
}

static void
crash_make(void)
{
	printf("0 crash %d begins\n", (int) getpid());
	if (crash[0] == 'o')
		(void) stack_fill(0);
	if (crash[0] == 'e')
		exit(1);
	if (crash[0] == '_')
		_exit(1);
	if (crash[0] == 'h')
		(void) sleep(300);
	abort();
}

/* Returns the first letter of the fault that the file of -F has for this callback, or 0. */
static char
fault_read(const char *callback)
{
	FILE *file = fault_path != nullptr ? fopen(fault_path, "re") : nullptr;
	char named[16], kind;
	bool is_named;

	if (file == nullptr)
		return 0;
	is_named = fscanf(file, "%15s %c", named, &kind) == 2 && strcmp(named, callback) == 0;
	(void) fclose(file);
	return is_named ? kind : 0;
}

static bool
callback_fails(const char *callback)
{
	static unsigned int slow_count;
	char kind = fault_read(callback);

	if (kind == 'w')
		printf("0 waiting %s\n", callback);
	for (; kind == 'w'; kind = fault_read(callback))
		(void) usleep(10000);
	if (kind == 0)
		return false;
	printf("0 fault %s\n", callback);
	if (kind == 's' && (callback[0] != 'a' || slow_count++ % SLOW_APPLY_SHARE == 0))
		(void) sleep(SLOW_S);
	if (kind == 'r')
		abort();
	if (kind == 'e')
		exit(1);
	return kind == 'f';
}

static int
apply(void *context, const void *data, size_t len, void *request)
{
	struct command command;

	(void) context, (void) request;
	if (len < sizeof command && crash[0] != '\0')
		crash_make();
	if (len < sizeof command || failing[0] == 'a' || callback_fails("apply"))
		return -1;
	if (hangs)
		(void) sleep(300);
	words_copy(&command, data, sizeof command);
	object_apply(&object, command.id);
	fact_write(FACT_APPLY, command, 0, object);
	/* Commands change the whole state, so a snapshot that is not consistent has a wrong sum. */
	if (ballast != nullptr) {
		ballast_add(object.hash, command.id);
		ballast_add(object.hash >> 32, -command.id);
	}
	return 0;
}

static int
view_write(void *view, int fd)
{
	(void) sleep(SLOW_S);
	return write(fd, view, sizeof object) == sizeof object ? 0 : -1;
}

static int
view_digest(void *view, void *bytes)
{
	(void) sleep(SLOW_S);
	memcpy(bytes, view, sizeof object);
	return sizeof object;
}

static int
snapshot(void *, int fd)
{
	static int count;
	const bool first = object.place > 0 && count++ == 0;
	const pid_t child = ballast_bytes > 0 ? fork() : 0;
	static struct object saved;	/* Only one snapshot runs at a time. */

	if (child != 0)
		return child;
	if (failing[0] == 'c' && first) {
		printf("0 child %d hangs\n", (int) getpid());
		(void) sleep(300);
	}
	words_copy(&saved, &object, sizeof saved);
	if ((failing[0] == 's' && object.place > 0) || callback_fails("snapshot"))
		return -1;
	if (fault_read("snapshot") == 'p')
		return replica_snapshot_async(handle, view_write, &saved) == CS_OK ? 0 : -1;
	if (write(fd, &saved, sizeof saved) != sizeof saved)
		return -1;
	for (size_t at = 0; object.place > 0 && at < ballast_bytes; at += 1 << 20)
		if (write(fd, (const char *) ballast + at, 1 << 20) != 1 << 20)
			return -1;
	return 0;
}

static int
restore(void *, const void *data, size_t len)
{
	uint64_t sum = 0;

	if (len < sizeof object || failing[0] == 'r' || callback_fails("restore"))
		return -1;
	words_copy(&object, data, sizeof object);
	/* All workers begin with the same ballast, so the first snapshot leaves it out. */
	if (object.place == 0)
		return 0;
	if (len != sizeof object + ballast_bytes)
		return -1;
	if (ballast != nullptr)
		memcpy(ballast, (const char *) data + sizeof object, ballast_bytes);
	for (size_t i = 0; ballast != nullptr && i < ballast_bytes / sizeof *ballast; i++)
		sum += le64toh(ballast[i]) - i;
	return sum == 0 ? 0 : -1;
}

static int
digest(void *, void *bytes)
{
	static struct object saved;

	if (callback_fails("digest"))
		return -1;
	words_copy(&saved, &object, sizeof saved);
	if (fault_read("digest") == 'p')
		return replica_digest_async(handle, view_digest, &saved) == CS_OK ? 0 : -1;
	memcpy(bytes, &saved, sizeof saved);
	return sizeof object;
}

/* Reports once that the last request before a pause has ended. */
static bool
requests_pause(void)
{
	static bool has_reported;
	const bool pauses = idle_path != nullptr && access(idle_path, F_OK) == 0;
	const bool is_idle = pauses && free_count == window;

	if (is_idle && !has_reported)
		puts("0 idle");
	has_reported = is_idle;
	return pauses;
}

static void
requests_make(uint64_t now_ns)
{
	static union { struct command command; char bytes[REPLICA_COMMAND_MAX + 1]; } buffer;

	while (free_count > 0 && now_ns >= next_ns && !requests_pause()) {
		struct slot *slot = free_slots[free_count - 1];
		cs_error_t error;

		slot->command = (struct command) { ++id, now_ns };
		words_copy(&buffer.command, &slot->command, sizeof buffer.command);
		slot->reads = history >= 0 && id % 4 == 0;
		error = slot->reads ? replica_barrier(handle, timeout_ms, slot)
		    : replica_submit(handle, &buffer, command_bytes, timeout_ms, slot);
		if (error == CS_ERR_TOO_BIG) {
			puts(cs_strerror(error));
			exit(1);
		}
		if (error != CS_OK)
			return;
		free_count--;
		next_ns = now_ns + pause_ns;
	}
}

static void
done(void *, void *request, replica_outcome_t outcome)
{
	struct slot *slot = request;
	const uint64_t now_ns = cs_timestamp_get(), wait_ns = now_ns - slot->command.begin_ns;

	if (slot == &bad_slot)
		return;
	if (outcome == REPLICA_APPLIED) {
		fact_write(slot->reads ? FACT_READ : FACT_WRITE, slot->command, now_ns, object);
		acknowledged++;
		longest_ns = wait_ns > longest_ns ? wait_ns : longest_ns;
		waits[wait_ns / 1000 < WAIT_US_MAX ? wait_ns / 1000 : WAIT_US_MAX]++;
	} else {
		fact_write(outcome == REPLICA_UNKNOWN ? FACT_UNKNOWN : FACT_NOT_APPLIED,
		    slot->command, now_ns, object);
		printf("%.3f outcome %s\n", (double) now_ns / MS,
		    outcome == REPLICA_UNKNOWN ? "unknown" : "not-applied");
	}
	free_slots[free_count++] = slot;
	requests_make(now_ns);
}

static void
changed(void *, const struct replica_status *status)
{
	static const char *const states[] = { "connecting", "waiting", "catching-up", "ready",
	    "stopped" };

	printf("%.3f status %s %s term %" PRIu64 " count %u durable %u version %u start %u failed %"
	    PRIu64 " stranger %u: %s\n",
	    (double) cs_timestamp_get() / MS, states[status->state],
	    status->leader_until_ns != 0 ? "leads"
	    : status->leader_nodeid != 0 ? "follows" : "alone",
	    status->term, status->count, status->durable, status->lowest_version, status->start,
	    status->failed, status->stranger_pid, status->reason);
	(void) callback_fails("changed");
}

static void
lead_note(void)
{
	static uint64_t noted_ns, noted_term;
	const uint64_t before_ns = cs_timestamp_get();
	struct replica_status status;
	uint64_t now_ns, term;

	if (history < 0 || replica_status_get(handle, &status) != CS_OK)
		return;
	now_ns = cs_timestamp_get();
	if (status.leader_until_ns != 0 && status.leader_until_ns <= before_ns)
		abort();
	if (status.leader_until_ns > now_ns && status.leader_until_ns != noted_ns)
		fact_write(FACT_LEAD, (struct command) { id >> 32, now_ns }, status.leader_until_ns,
		    (struct object) { status.term, 0 });
	noted_ns = status.leader_until_ns;
	if (replica_leading_term(handle, &term) == CS_OK && term != noted_term)
		printf("%.3f own-term %" PRIu64 "\n", (double) now_ns / MS, noted_term = term);
}

/* True: the measurement is over.  It begins at the first report with an acknowledgement. */
static bool
progress_print(uint64_t now_ns)
{
	static uint64_t begin_ns;
	uint64_t count = 0, median = 0;

	printf("%.3f progress %" PRIu64 " %016" PRIx64 " %" PRIu64 " %.1f\n", (double) now_ns / MS,
	    object.place, object.hash, acknowledged, (double) longest_ns / MS);
	longest_ns = 0;
	if (begin_ns == 0 && acknowledged > 0) {
		begin_ns = now_ns;
		measured = acknowledged;
		memset(waits, 0, sizeof waits);
	}
	if (measure_ns == 0 || begin_ns == 0 || now_ns < begin_ns + measure_ns)
		return false;
	measured = acknowledged - measured;
	while ((count += waits[median]) < measured / 2)
		median++;
	printf("%.3f result %.0f %" PRIu64 "\n", (double) now_ns / MS,
	    (double) measured * 1e9 / (double) (now_ns - begin_ns), median);
	return true;
}

static int
stranger_run(void)
{
	static char text[100] = "This is no message of a replica.";
	struct cpg_name group;
	cpg_handle_t cpg;

	group.length = (uint32_t) snprintf(group.value, sizeof group.value, "%s%s",
	    REPLICA_GROUP_PREFIX, name);
	if (cpg_initialize(&cpg, nullptr) != CS_OK || cpg_join(cpg, &group) != CS_OK)
		return 1;
	for (size_t len = 0; len < sizeof text; len++)
		(void) cpg_mcast_joined(cpg, CPG_TYPE_AGREED, &(struct iovec) { text, len }, 1);
	return cpg_dispatch(cpg, CS_DISPATCH_BLOCKING) != CS_OK;
}

static void
signal_note(int number)
{
	signalled[number] = 1;
}

static void
resign_note(void)
{
	fact_write(FACT_RESIGN, (struct command) { id >> 32, cs_timestamp_get() }, 0, object);
}

/* False: the replica has closed. */
static bool
signals_obey(void)
{
	static const char *const results[] = { "kept", "ended", "unknown" };
	replica_closed_t closed;

	if (signalled[SIGUSR1]) {
		signalled[SIGUSR1] = 0;
		printf("0 restart %s\n", cs_strerror(replica_restart(handle)));
	}
	if (signalled[SIGUSR2]) {
		signalled[SIGUSR2] = 0;
		hangs = fault[0] == 'h';
		object.hash += fault[0] == 'd';
		if (fault[0] == 'b')
			(void) replica_submit(handle, "bad", 3, -1, &bad_slot);
		if (fault[0] == 'r') {
			resign_note();
			(void) replica_resign(handle);
		}
	}
	if (!signalled[SIGTERM])
		return true;
	resign_note();
	if (replica_close(handle, REPLICA_CLOSE_MS, &closed) != CS_OK)
		abort();
	printf("%.3f closed %s\n", (double) cs_timestamp_get() / MS, results[closed]);
	return false;
}

static int
replica_run(void)
{
	struct pollfd fd = { .events = POLLIN };
	uint64_t report_ns = 0;

	if (replica_fd_get(handle, &fd.fd) != CS_OK)
		return 1;
	while (replica_dispatch(handle, CS_DISPATCH_ALL) == CS_OK) {
		const uint64_t now_ns = cs_timestamp_get();
		uint64_t wake_ns;

		if (!signals_obey())
			return 0;
		requests_make(now_ns);
		lead_note();
		if (is_quiet) {
			(void) poll(&fd, 1, -1);
			continue;
		}
		if (now_ns >= report_ns) {
			if (progress_print(now_ns))
				return replica_finalize(handle) != CS_OK;
			report_ns = now_ns + 100 * MS;
		}
		wake_ns = free_count > 0 && next_ns > now_ns && next_ns < report_ns ? next_ns
		    : report_ns;
		(void) ppoll(&fd, 1, &(struct timespec) { 0, (long) (wake_ns - now_ns) }, nullptr);
	}
	(void) replica_finalize(handle);
	return 1;
}

int
main(int argc, char **argv)
{
	static const char letters[] = "n:c:l:rw:p:t:b:s:h:m:P:f:xd:v:gu:k:F:i:DSEq";
	const replica_callbacks_t callbacks = { apply, snapshot, restore, done, changed };
	struct replica_options options = {};
	int option;

	while ((option = getopt(argc, argv, letters)) != -1) {
		const uint32_t number = optarg != nullptr
		    ? (uint32_t) strtoul(optarg, nullptr, 10) : 0;

		switch (option) {
		case 'n': name = optarg; break;
		case 'c': options.count = number; break;
		case 'l': options.lease_ms = number; break;
		case 'r': options.restart = 1; break;
		case 'd': options.directory = optarg; break;
		case 'v': options.version = number; break;
		case 'g': options.digest = digest; break;
		case 'u': fault = optarg; break;
		case 'w': window = number < WINDOW_MAX ? number : WINDOW_MAX; break;
		case 'p': pause_ns = number * UINT64_C(1000); break;
		case 't': timeout_ms = (int) number; break;
		case 'b': command_bytes = number; break;
		case 's': measure_ns = number * 1000 * MS; break;
		case 'h': history = open(optarg, O_WRONLY | O_APPEND | O_CREAT, 0644); break;
		case 'm': ballast_bytes = (size_t) number << 20; break;
		case 'P': object.place = number; break;
		case 'f': failing = optarg; break;
		case 'k': crash = optarg; break;
		case 'F': fault_path = optarg; break;
		case 'i': idle_path = optarg; break;
		case 'D': never_dispatches = true; break;
		case 'S': supervised = true; break;
		case 'E': options.wait_if_lost = REPLICA_OFF; break;
		case 'q': is_quiet = true; break;
		case 'x': return stranger_run();
		default: return 2;	/* tidy: open set: the result of getopt */
		}
	}
	if (supervised && (sam_initialize(0, SAM_RECOVERY_POLICY_RESTART) != CS_OK
	    || sam_register(nullptr) != CS_OK || sam_start() != CS_OK))
		return 1;
	if (ballast_bytes > 0 && (ballast = malloc(ballast_bytes)) == nullptr)
		return 1;
	for (size_t i = 0; i < ballast_bytes / sizeof *ballast; i++)
		ballast[i] = htole64(i);
	for (; free_count < window; free_count++)
		free_slots[free_count] = &slots[free_count];
	/* The id is random, because workers in containers can start with the same pid and time. */
	if (getrandom(&id, sizeof id, 0) != sizeof id)
		return 1;
	id <<= 32;
	(void) setvbuf(stdout, nullptr, _IOLBF, 0);
	(void) signal(SIGUSR1, signal_note);
	(void) signal(SIGUSR2, signal_note);
	(void) signal(SIGTERM, signal_note);
	if (replica_initialize(&handle, name, &callbacks, &options, nullptr) != CS_OK)
		return 1;
	while (never_dispatches && !signalled[SIGTERM])
		(void) sleep(1);
	return replica_run();
}
