/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Preloaded into examples/ledger, so that a small database is as slow as a large one.  The file in
 * LEDGER_DELAY has the milliseconds that each snapshot and each restore() take.  A snapshot waits
 * after it was pinned, and before it reads.
 */
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <corosync/util/clock.h>

__attribute__((visibility("default"))) int sqlite3_open(const char *name, void **ret_db);

static void
delay(const char *what)
{
	FILE *file = fopen(getenv("LEDGER_DELAY") ?: "", "re");
	char line[32] = "";
	struct timespec rest;

	if (file == nullptr)
		return;
	(void) !fgets(line, sizeof line, file);
	(void) fclose(file);
	rest = clock_timespec(strtoul(line, nullptr, 10) * MS_NS);
	(void) fprintf(stderr, "delayed %s: %s", what, line);
	while (nanosleep(&rest, &rest) != 0)
		continue;
}

/* The first call makes the empty database, before the supervision has begun. */
int
sqlite3_open(const char *name, void **ret_db)
{
	static bool has_begun;
	typeof(sqlite3_open) *real = dlsym(RTLD_NEXT, "sqlite3_open");

	if (!has_begun)
		has_begun = true;
	else
		delay(strcmp(name, "ledger.db") == 0 ? "restore" : "snapshot");
	return real(name, ret_db);
}
