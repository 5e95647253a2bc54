/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Lets the clients of two clusters run in turn, and compares the clusters.  The load of a machine
 * changes within seconds, but it is nearly the same for two short windows that follow each other.
 *
 *	taketurns WINDOW_MS PAIRS COUNT,CLIENT...,/DAEMON... COUNT,CLIENT...,/DAEMON...
 *
 * COUNT is the file of `cpgbench --count`.  The numbers are pids, with a slash before those of
 * daemons.  Each line of the output is a pair of windows: messages a second of both clusters, and
 * the CPU time of their daemons for a message in ns.
 */
#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/types.h>
#include <time.h>
#include <unistd.h>

#include "test/bench/cputime.h"

#define PROCESSES_MAX	32u
#define SETTLE_PARTS	5	/* The first part of a window is not measured. */

struct cluster {
	const volatile uint64_t *messages;
	pid_t client[PROCESSES_MAX], daemon[PROCESSES_MAX];
	size_t client_count, daemon_count;
};

struct sample { double messages, cpu_ns, at_ns; };

[[noreturn]] static void
fail(const char *what)
{
	fprintf(stderr, "taketurns: %s\n", what);
	exit(1);
}

static const volatile uint64_t *
count_map(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	void *map = MAP_FAILED;

	if (fd >= 0)
		map = mmap(nullptr, sizeof(uint64_t), PROT_READ, MAP_SHARED, fd, 0);
	if (map == MAP_FAILED)
		fail("the file with the number of messages cannot be read");
	(void) close(fd);
	return map;
}

static void
cluster_read(struct cluster *cluster, char *text)
{
	char *rest, *part = strtok_r(text, ",", &rest);

	if (part == nullptr)
		fail("usage: taketurns WINDOW_MS PAIRS CLUSTER CLUSTER");
	cluster->messages = count_map(part);
	while ((part = strtok_r(nullptr, ",", &rest)) != nullptr) {
		pid_t pid = (pid_t) strtol(part + (part[0] == '/'), nullptr, 10);

		if (pid <= 0 || cluster->client_count == PROCESSES_MAX
		    || cluster->daemon_count == PROCESSES_MAX)
			fail("a wrong or superfluous pid");
		if (part[0] == '/')
			cluster->daemon[cluster->daemon_count++] = pid;
		else
			cluster->client[cluster->client_count++] = pid;
	}
}

static void
clients_run(const struct cluster *cluster, bool run)
{
	for (size_t i = 0; i < cluster->client_count; i++) {
		if (kill(cluster->client[i], run ? SIGCONT : SIGSTOP) < 0)
			fail("a client has ended");
	}
}

static struct sample
sample_take(const struct cluster *cluster)
{
	struct sample sample = { .messages = (double) *cluster->messages };
	struct timespec now;

	for (size_t i = 0; i < cluster->daemon_count; i++)
		sample.cpu_ns += cpu_ns(cluster->daemon[i]);
	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	sample.at_ns = (double) now.tv_sec * 1e9 + (double) now.tv_nsec;
	return sample;
}

static void
wait_ms(long ms)
{
	const struct timespec span = { ms / 1000, ms % 1000 * 1000000 };

	(void) nanosleep(&span, nullptr);
}

/* Returns the differences between the end and the start of the window. */
static struct sample
window(const struct cluster *cluster, long ms)
{
	struct sample first, last;

	clients_run(cluster, true);
	wait_ms(ms / SETTLE_PARTS);
	first = sample_take(cluster);
	wait_ms(ms - ms / SETTLE_PARTS);
	last = sample_take(cluster);
	clients_run(cluster, false);
	return (struct sample) { last.messages - first.messages, last.cpu_ns - first.cpu_ns,
	    last.at_ns - first.at_ns };
}

int
main(int argc, char **argv)
{
	struct cluster cluster[2] = { { .messages = nullptr } };
	long ms, pairs;

	if (argc != 5)
		fail("usage: taketurns WINDOW_MS PAIRS CLUSTER CLUSTER");
	ms = strtol(argv[1], nullptr, 10);
	pairs = strtol(argv[2], nullptr, 10);
	for (int i = 0; i < 2; i++) {
		cluster_read(&cluster[i], argv[3 + i]);
		clients_run(&cluster[i], false);
	}
	for (long i = 0; i < pairs; i++) {
		struct sample sample[2];
		long first = i % 2;	/* Neither cluster always comes first. */

		sample[first] = window(&cluster[first], ms);
		sample[1 - first] = window(&cluster[1 - first], ms);
		if (sample[0].messages > 0 && sample[1].messages > 0)
			printf("%.0f %.0f %.1f %.1f\n",
			    sample[0].messages / sample[0].at_ns * 1e9,
			    sample[1].messages / sample[1].at_ns * 1e9,
			    sample[0].cpu_ns / sample[0].messages,
			    sample[1].cpu_ns / sample[1].messages);
	}
	return 0;
}
