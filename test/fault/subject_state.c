/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the ring number on disk.  A number that was reported as durable is in the file after any
 * fault.  A failed write is reported, and a repetition succeeds.  A later start uses only
 * numbers above all earlier ones.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "exec/state/state.h"
#include "test/fault/fault.h"

#define NOW		((time_t) 1700000000)
#define BLOCK		UINT64_C(1048576)
#define FOREIGN_ABOVE	UINT64_C(1000000000)
#define RESERVES	4
#define ATTEMPTS_MAX	10

static char dir[128];

/* Makes a directory that contains only a file of the stock corosync, with a number above the
 * clock's. */
static void
dir_make(void)
{
	const uint64_t foreign = ((uint64_t) NOW << 16) + FOREIGN_ABOVE;
	char path[192];
	FILE *out;

	(void) snprintf(dir, sizeof dir, "%s/ring", fault_dir);
	(void) snprintf(path, sizeof path, "rm -rf %s", dir);
	(void) !system(path);
	(void) mkdir(dir, 0700);
	(void) snprintf(path, sizeof path, "%s/ringid_127.0.0.1", dir);
	out = fopen(path, "we");
	if (out == nullptr || fwrite(&foreign, sizeof foreign, 1, out) != 1 || fclose(out) != 0)
		fault_fail("cannot write %s", path);
}

/* Returns what a start without faults would find now. */
static struct state_found
found_now(time_t now)
{
	struct state_found found;

	state_find(dir, now, &found);
	return found;
}

/* Reserves a number.  Returns how many failures were reported before it succeeded. */
static unsigned int
reserve(uint64_t wanted)
{
	uint64_t kept;
	unsigned int told = 0;

	fault_step("reserving");
	while (state_write(dir, wanted, true) < 0)
		if (++told == ATTEMPTS_MAX)
			fault_fail("the number cannot be written after the fault");
	fault_disarm(fault_own);
	kept = found_now(1).ring_seq_floor;
	if (kept < wanted)
		fault_fail("%llu was reported as durable, but the file contains %llu",
		    (unsigned long long) wanted, (unsigned long long) kept);
	return told;
}

static enum outcome
run(const struct fault *fault)
{
	struct state_found found;
	unsigned int told = 0;
	uint64_t base;

	dir_make();
	base = found_now(NOW).ring_seq_floor;
	fault_arm(fault_own, fault);
	state_find(dir, NOW, &found);
	if (found.ring_seq_floor < base && found.read_error == 0 && found.foreign_error == 0)
		fault_fail("state_find() starts at %llu without an error, but %llu is in the file",
		    (unsigned long long) found.ring_seq_floor, (unsigned long long) base);
	told = found.read_error < 0 || found.write_error < 0 || found.foreign_error < 0;
	for (unsigned int i = 1; i <= RESERVES; i++) {
		told += reserve(base + i * BLOCK);
		if (fault_own->fired == 0) {
			uint32_t count = fault_own->count;

			/* Continue the count of calls, because reserve() has disarmed the fault. */
			fault_arm(fault_own, fault);
			fault_own->count = count;
		}
	}
	return told > 0 ? OUTCOME_TOLD : OUTCOME_UNSEEN;
}

const struct subject subject_state = {
	.name = "state", .what = "the ring's number on disk", .run = run,
	.classes = 1u << INJECT_ALLOC | 1u << INJECT_WRITE | 1u << INJECT_FSYNC | 1u << INJECT_OPEN,
};
