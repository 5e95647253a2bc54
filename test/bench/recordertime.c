/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Measures what the flight recorder costs running daemons, in two ways.
 *
 * It counts the records of the traffic, and multiplies them by the time that one record takes in a
 * loop here.  That is exact enough for a small part of the CPU time.
 *
 * It also takes the pointer to these records out of the daemons' memory and puts it back in turn,
 * so both kinds of windows see the same cluster under the same load.  Their difference would show a
 * cost that the first way misses.
 *
 *	recordertime WINDOW_MS PAIRS SYMBOL PID...
 *
 * SYMBOL is the hexadecimal address of recorder_traffic in the program.  Each line of the output is
 * a pair of windows: messages a second with the recorder and without it, and the CPU time of all
 * daemons for a message in ns.  The last line has the records, the time of one in ns, and the CPU
 * time in ns of all windows with the recorder.
 */
#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <time.h>

#include <corosync/cmap.h>

#include "exec/base/record.h"
#include "test/bench/cputime.h"

#define DAEMONS_MAX	16u
#define RING_RECORDS	65536u
#define RECORDS		20000000u
#define MESSAGES_KEY	"runtime.totem.pg.mrp.srp.message_rx"

static struct {
	pid_t pid;
	uint64_t at;			/* address of the pointer */
	uint64_t records;		/* its value */
} daemons[DAEMONS_MAX];
static size_t daemon_count;
static cmap_handle_t cmap;

struct sample { double messages, records, cpu_ns, at_ns; };

[[noreturn]] static void
fail(const char *what)
{
	fprintf(stderr, "recordertime: %s\n", what);
	exit(1);
}

/* --- the daemons' memory --- */

static uint64_t
program_start(pid_t pid)
{
	char path[64], line[512];
	FILE *maps;

	(void) snprintf(path, sizeof path, "/proc/%ld/maps", (long) pid);
	maps = fopen(path, "r");
	if (maps == nullptr || fgets(line, sizeof line, maps) == nullptr)
		fail("a daemon does not run");
	(void) fclose(maps);
	return strtoull(line, nullptr, 16);
}

static void
pointer_copy(size_t index, bool write)
{
	struct iovec here = { &daemons[index].records, sizeof daemons[index].records };
	struct iovec there = { (void *) (uintptr_t) daemons[index].at, here.iov_len };

	if ((write ? process_vm_writev(daemons[index].pid, &here, 1, &there, 1, 0)
	    : process_vm_readv(daemons[index].pid, &here, 1, &there, 1, 0))
	    != (ssize_t) here.iov_len)
		fail("the memory of a daemon cannot be used");
}

static void
recorder_switch(bool on)
{
	for (size_t i = 0; i < daemon_count; i++) {
		uint64_t records = daemons[i].records;

		if (!on)
			daemons[i].records = 0;
		pointer_copy(i, true);
		daemons[i].records = records;
	}
}

static double
records_written(void)
{
	double count = 0;

	for (size_t i = 0; i < daemon_count; i++) {
		uint64_t next = 0;
		struct iovec here = { &next, sizeof next };
		struct iovec there = { (void *) (uintptr_t) (daemons[i].at
		    - offsetof(struct record_ring, record)
		    + offsetof(struct record_ring, next)), sizeof next };

		if (process_vm_readv(daemons[i].pid, &here, 1, &there, 1, 0)
		    != (ssize_t) sizeof next)
			fail("the memory of a daemon cannot be used");
		count += (double) next;
	}
	return count;
}

/* --- windows --- */

static struct sample
sample_take(void)
{
	struct sample s = {};
	struct timespec now;
	uint64_t messages;

	if (cmap_get_uint64(cmap, MESSAGES_KEY, &messages) != CS_OK)
		fail("there is no key " MESSAGES_KEY);
	s.messages = (double) messages;
	s.records = records_written();
	for (size_t i = 0; i < daemon_count; i++)
		s.cpu_ns += cpu_ns(daemons[i].pid);
	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	s.at_ns = (double) now.tv_sec * 1e9 + (double) now.tv_nsec;
	return s;
}

/* Returns the differences between the end and the start of the window. */
static struct sample
window(bool on, long ms)
{
	const struct timespec span = { ms / 1000, ms % 1000 * 1000000 };
	struct sample first, last;

	recorder_switch(on);
	first = sample_take();
	(void) nanosleep(&span, nullptr);
	last = sample_take();
	return (struct sample) { last.messages - first.messages, last.records - first.records,
	    last.cpu_ns - first.cpu_ns, last.at_ns - first.at_ns };
}

/* The ring has the default size, so most of its memory is not in the nearest caches. */
static double
record_ns(void)
{
	uint64_t last_ns = 0;
	struct record_ring ring = { .record = calloc(RING_RECORDS, sizeof *ring.record), .next = 1,
	    .mask = RING_RECORDS - 1, .last_ns = &last_ns };
	struct timespec first, last;

	if (ring.record == nullptr)
		fail("no memory");
	(void) clock_gettime(CLOCK_MONOTONIC, &first);
	for (uint64_t i = 0; i < RECORDS; i++)
		record_event(&ring, (uint16_t) (i % 8), i, 1, i, i + 1);
	(void) clock_gettime(CLOCK_MONOTONIC, &last);
	free(ring.record);
	return ((double) (last.tv_sec - first.tv_sec) * 1e9
	    + (double) (last.tv_nsec - first.tv_nsec)) / RECORDS;
}

int
main(int argc, char **argv)
{
	struct sample sum = {};
	long ms, pairs;

	if (argc < 5 || argc - 4 > (int) DAEMONS_MAX)
		fail("usage: recordertime WINDOW_MS PAIRS SYMBOL PID...");
	ms = strtol(argv[1], nullptr, 10);
	pairs = strtol(argv[2], nullptr, 10);
	for (int i = 4; i < argc; i++) {
		pid_t pid = (pid_t) strtol(argv[i], nullptr, 10);

		daemons[daemon_count].pid = pid;
		daemons[daemon_count].at = program_start(pid) + strtoull(argv[3], nullptr, 16)
		    + offsetof(struct record_ring, record);
		pointer_copy(daemon_count, false);
		if (daemons[daemon_count++].records == 0)
			fail("a daemon has no flight recorder");
	}
	if (cmap_initialize(&cmap) != CS_OK)
		fail("the daemon of this node does not answer");
	for (long i = 0; i < pairs; i++) {
		struct sample part[2];		/* without, with */

		for (long k = 0; k < 2; k++) {
			bool on = (i + k) % 2 == 0;

			part[on] = window(on, ms);
		}
		if (part[0].messages <= 0 || part[1].messages <= 0)
			fail("no messages arrive");
		sum.records += part[1].records;
		sum.cpu_ns += part[1].cpu_ns;
		printf("%.0f %.0f %.1f %.1f\n", part[1].messages * 1e9 / part[1].at_ns,
		    part[0].messages * 1e9 / part[0].at_ns, part[1].cpu_ns / part[1].messages,
		    part[0].cpu_ns / part[0].messages);
	}
	recorder_switch(true);
	printf("%.0f %.2f %.0f\n", sum.records, record_ns(), sum.cpu_ns);
	(void) cmap_finalize(cmap);
	return 0;
}
