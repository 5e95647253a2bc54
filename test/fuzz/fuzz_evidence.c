/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks the readers of an earlier run and of the kernel's counters with sound files, and then
 * damages these files.  usage: fuzz_evidence [SEEDS [FIRST]]
 */
#include <fcntl.h>
#include <ftw.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "exec/base/assert.h"
#include "exec/base/prng.h"
#include "exec/log/pause_judge.h"
#include "exec/log/record_past.h"
#include "exec/log/recorder_internal.h"
#include "test/fuzz/input.h"

#define COUNT(array)	(sizeof (array) / sizeof (array)[0])

/* A container with cgroups of version 2, on a kernel without cpu.stat.local. */
static const struct { const char *path, *text; } files[] = {
	{ "proc/self/cgroup", "3:cpuset,freezer:/a\n0::/a/b\n" },
	{ "proc/self/schedstat", "11 22 3\n" },
	{ "proc/stat", "cpu  9 9 9 9 9 9 9 9\ncpu0 1 0 1 7 7 0 0 0\ncpu1 1 2 3 4 5 6 7 8 0 0\n" },
	{ "proc/pressure/io", "some avg10=0.00 total=5\nfull avg10=0.00 total=4\n" },
	{ "sys/fs/cgroup/cgroup.controllers", "cpu\n" },
	{ "sys/fs/cgroup/cgroup.events", "frozen 0\n" },
	{ "sys/fs/cgroup/a/cpu.stat", "nr_throttled 1\nthrottled_usec 7\n" },
	{ "sys/fs/cgroup/a/b/cpu.stat", "usage_usec 9\n" },
};

const char *
lives_path(const struct recorder_config *config, unsigned int number, char path[PATH_MAX])
{
	(void) config, (void) number, (void) path;
	return "history";
}

int
lives_sync(const struct recorder_config *)
{
	return 0;
}

static void
file_put(const char *path, const void *data, size_t len)
{
	int fd;

	for (const char *at = path; (at = strchr(at + 1, '/')) != nullptr;) {
		char dir[64];

		(void) snprintf(dir, sizeof dir, "%.*s", (int) (at - path), path);
		(void) mkdir(dir, 0700);
	}
	fd = open(path, O_WRONLY | O_CREAT, 0600);
	FUZZ_REQUIRE(write(fd, data, len) == (ssize_t) len && ftruncate(fd, (off_t) len) == 0);
	(void) close(fd);
}

static void
counters_check(void)
{
	struct counters c = { .cpu_group = 0 };

	for (size_t i = 0; i < COUNT(files); i++)
		file_put(files[i].path, files[i].text, strlen(files[i].text));
	counters_begin(".");
	counters_read(&c);
	cs_assert(c.value[COUNTER_RAN] == 11 && c.value[COUNTER_WAITED] == 22);
	cs_assert(c.value[COUNTER_IO] == 5000 && c.value[COUNTER_THROTTLED + 1] == 7000);
	cs_assert(c.value[COUNTER_STOLEN + 1] == 80 * MS_NS);
	cs_assert(c.value[COUNTER_BUSY + 1] == 190 * MS_NS);
	cs_assert(!counters_circumstances().quotas_seen);
	(void) unlink("sys/fs/cgroup/cgroup.events");
	file_put(files[0].path, "0::/a\n", 6);
	FUZZ_REQUIRE(counters_follow() && counters_circumstances().quotas_seen);
}

/* Each step adds evidence for a pause of one second. */
static void
verdicts_check(void)
{
	static struct pause_evidence e;

#define STEP(member, to, expected) \
	e.member = (to); \
	cs_assert(pause_judge(&e, SEC_NS).cause == (expected))
	STEP(grown.value[COUNTER_TIME], 3 * SEC_NS, PAUSE_UNKNOWN);
	STEP(grown.value[COUNTER_IO], SEC_NS, PAUSE_UNKNOWN);
	STEP(grown.value[COUNTER_FAULTS], 3, PAUSE_PAGING);
	STEP(grown.value[COUNTER_WAITED], SEC_NS, PAUSE_UNKNOWN);
	STEP(grown.value[COUNTER_BUSY], SEC_NS, PAUSE_UNKNOWN);
	STEP(now.quotas_seen, true, PAUSE_PROCESSES);
	STEP(usual.value[COUNTER_TIME], 2 * SEC_NS, PAUSE_PROCESSES);
	STEP(grown.value[COUNTER_STOLEN + 5], 600 * MS_NS, PAUSE_HYPERVISOR);
	STEP(usual.value[COUNTER_STOLEN + 5], 400 * MS_NS, PAUSE_PROCESSES);
	STEP(grown.value[COUNTER_THROTTLED + 2], SEC_NS, PAUSE_CPU_LIMIT);
	STEP(now.realtime, true, PAUSE_PROCESSES);
	STEP(now.realtime_gap_ns, SEC_NS, PAUSE_UNKNOWN);
	STEP(grown.value[COUNTER_BUSY], 0, PAUSE_CPU_LIMIT);
	STEP(signs.held_ns, SEC_NS, PAUSE_UNKNOWN);
	STEP(grown.value[COUNTER_WAITED], 0, PAUSE_UNKNOWN);
	STEP(signs.frozen_ns, SEC_NS, PAUSE_FREEZER);
	STEP(signs.stopped_ns, SEC_NS, PAUSE_UNKNOWN);
	STEP(signs.frozen_ns, 0, PAUSE_STOP_SIGNAL);
	STEP(grown.value[COUNTER_SUSPENDED], SEC_NS, PAUSE_SUSPENSION);
}

static void
counters_fuzz(struct prng *prng)
{
	static const char letters[] = "\n\n::,,// .-099cpu\xff";
	static struct pause_evidence e;
	const size_t i = prng_below(prng, 2) == 0 ? 0 : (size_t) prng_below(prng, COUNT(files));
	const size_t len = strlen(files[i].text);
	char text[6000];

	memset(text, letters[prng_below(prng, sizeof letters)], sizeof text);
	memcpy(text, files[i].text, len);
	for (uint64_t n = prng_below(prng, 6); n > 0; n--)
		text[prng_below(prng, len)] = letters[prng_below(prng, sizeof letters)];
	file_put(files[i].path, text, prng_below(prng, 8) == 0 ? sizeof text
	    : len - (size_t) prng_below(prng, len) / 2);
	(void) counters_follow();
	e.usual = e.grown;
	counters_read(&e.grown);
	e.now = counters_circumstances();
	(void) pause_judge(&e, prng_u64(prng) >> prng_below(prng, 64));
}

static bool
past_says(int fd, const char *words)
{
	struct text text = TEXT_NEW(768);
	struct record_past past;

	if (record_past_read(fd, &past))
		record_past_tell(&past, true, &text);
	cs_assert(!text.cut && strchr(text.str, '\n') == nullptr);
	return strstr(text.str, words) != nullptr;
}

/* The rings go round several times, also between two syncs.  Returns the file. */
static int
history_check(void)
{
	static uint64_t map[1 << 18];
	const struct recorder_config config = { .release = "", .instance = "", .bytes = 1 << 20 };
	uint64_t now_ns = clock_now_ns();
	const int fd = open("history", O_RDWR | O_CREAT, 0600);

	FUZZ_REQUIRE(recorder_bytes(config.bytes) <= sizeof map);
	FUZZ_REQUIRE(recorder_attach(map, &config) == 0);
	record_event(&recorder_history, SITE_PAUSED, now_ns, 0, 9 * SEC_NS);
	FUZZ_REQUIRE(history_sync(&config) == 0 && past_says(fd, "paused for 9000 ms"));
	/* The failure of another node is no part of the end of this one. */
	now_ns += 2 * RECORD_RECENT_NS;
	record_event(&recorder_history, SITE_SUSPECTED, now_ns, 3, 0);
	FUZZ_REQUIRE(history_sync(&config) == 0 && past_says(fd, "no answer from node 3"));
	record_event(&recorder_history, SITE_CONFIGURATION, ++now_ns, 1, 1, 1, 2);
	record_event(&recorder_history, SITE_STALLED, ++now_ns, 0, SEC_NS);
	record_event(&recorder_history, SITE_PAUSED, ++now_ns, 0, SEC_NS / 5);
	FUZZ_REQUIRE(history_sync(&config) == 0 && past_says(fd, "fenced.  Its flight record"));
	for (unsigned int count = 7; count < 5000; count *= 5) {
		for (unsigned int i = 0; i < count; i++) {
			record_event(&recorder_history, SITE_QUORUM, now_ns, 0, 1);
			recorder_text(SITE_LEAVING, 0, map, "some\none", 8);
		}
		FUZZ_REQUIRE(history_sync(&config) == 0 && past_says(fd, "by some?one.  Its fli"));
	}
	record_event(&recorder_history, SITE_PAUSED, now_ns, 0, SEC_NS);
	record_event(&recorder_causes, SITE_PAUSE_CAUSE, now_ns, 0, SEC_NS, PAUSE_PAGING);
	record_event(&recorder_history, SITE_QUORUM, now_ns, 0, 0);
	FUZZ_REQUIRE(history_sync(&config) == 0 && past_says(fd, "paging.  It had lost quorum"));
	return fd;
}

/* Returns whether the extract of the history says the same. */
static bool
extract_agrees(int fd, const char *words)
{
	const int to = open("extract", O_RDWR | O_CREAT | O_TRUNC, 0600);
	const bool agrees = history_extract(fd, to) == 0 && past_says(to, words);

	FUZZ_REQUIRE(close(to) == 0);
	return agrees;
}

/* Changes words of the head, of the table of rings, and anywhere. */
static void
history_fuzz(int fd, struct prng *prng, unsigned int changes)
{
	const uint64_t places[] = { prng_below(prng, sizeof(struct cs_record_head)),
	    recorder_head()->rings_at + prng_below(prng, RECORDER_RINGS * 64),
	    prng_below(prng, (uint64_t) lseek(fd, 0, SEEK_END)) };
	const off_t at = (off_t) (places[prng_below(prng, COUNT(places))] / 4 * 4);
	const uint32_t word = (uint32_t) (prng_u64(prng) >> (32 + prng_below(prng, 32)));
	uint32_t old;

	FUZZ_REQUIRE(pread(fd, &old, 4, at) == 4 && pwrite(fd, &word, 4, at) == 4);
	if (changes > 0)
		history_fuzz(fd, prng, changes - 1);
	else if (past_says(fd, "") && word % 8 == 0)
		(void) extract_agrees(fd, "");
	FUZZ_REQUIRE(pwrite(fd, &old, 4, at) == 4);
}

static int
entry_remove(const char *path, const struct stat *st, int type, struct FTW *place)
{
	(void) st, (void) type, (void) place;
	return remove(path);
}

int
main(int argc, char **argv)
{
	const uint64_t seeds = argc > 1 ? strtoull(argv[1], nullptr, 10) : 300;
	const uint64_t first = argc > 2 ? strtoull(argv[2], nullptr, 10) : 0;
	char dir[] = "/tmp/evidence.XXXXXX";
	int fd;

	FUZZ_REQUIRE(mkdtemp(dir) != nullptr && chdir(dir) == 0);
	counters_check();
	verdicts_check();
	fd = history_check();
	FUZZ_REQUIRE(extract_agrees(fd, "paging.  It had lost quorum"));
	for (uint64_t seed = first; seed < first + seeds; seed++) {
		struct prng prng = { seed };

		counters_fuzz(&prng);
		history_fuzz(fd, &prng, (unsigned int) (seed % 24));
	}
	for (off_t size = lseek(fd, 0, SEEK_END); size > 0; size = size * 7 / 8) {
		FUZZ_REQUIRE(ftruncate(fd, size) == 0);
		(void) past_says(fd, "");
	}
	return nftw(dir, entry_remove, 8, FTW_DEPTH | FTW_PHYS);
}
