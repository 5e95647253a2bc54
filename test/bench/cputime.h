/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#ifndef BENCH_CPUTIME_H
#define BENCH_CPUTIME_H
#include <stdio.h>
#include <stdlib.h>
#include <sys/types.h>

/* Returns the CPU time of the main thread of a process in ns, as the scheduler has counted it. */
static inline double
cpu_ns(pid_t pid)
{
	char path[64];
	double ns = 0;
	FILE *stat;

	(void) snprintf(path, sizeof path, "/proc/%ld/schedstat", (long) pid);
	stat = fopen(path, "r");
	if (stat == nullptr || fscanf(stat, "%lf", &ns) != 1) {
		fprintf(stderr, "process %ld has ended\n", (long) pid);
		exit(1);
	}
	(void) fclose(stat);
	return ns;
}
#endif
