/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "exec/log/recorder.h"
#include "test/unit/tools/fplay/recordmake.h"

#define STEP_NS		7000u

struct recordmake
recordmake_begin(uint32_t node_id, size_t bytes)
{
	const struct recorder_config config = { .run_dir = "", .state_dir = "", .release = "1.2.3",
	    .instance = "test", .bytes = bytes };
	struct recordmake made = { .len = recorder_bytes(bytes) };

	made.data = aligned_alloc(4096, (made.len + 4095) / 4096 * 4096);
	if (made.data == nullptr)
		abort();
	memset(made.data, 0, made.len);
	if (recorder_attach(made.data, &config) < 0)
		abort();
	recorder_identify(node_id, 77);
	return made;
}

void
recordmake_traffic(uint64_t count)
{
	struct timespec now;
	uint64_t now_ns;

	/* Log lines have the time of the clock, or that of the event before. */
	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	now_ns = (uint64_t) now.tv_sec * UINT64_C(1000000000) + (uint64_t) now.tv_nsec;
	for (uint64_t i = 0; i < count; i++) {
		const uint32_t seq = (uint32_t) (i / 6 + 1);

		now_ns += STEP_NS;
		if (i % 1000 == 999)
			recorder_log(6, "TOTEM", "shell_log.c", 17, "tell", "Members[3]: 1 2 3");
		else if (i % 6 == 0)
			record_event(&recorder_traffic, SITE_TOKEN, now_ns, 0, seq, seq, seq);
		else if (i % 6 == 1)
			record_event(&recorder_traffic, SITE_RECEIVED, now_ns, 2, seq, 1400);
		else if (i % 6 == 2)
			record_event(&recorder_traffic, SITE_FRAME_DELIVERED, now_ns, 2, seq);
		else if (i % 6 == 3)
			record_event(&recorder_traffic, SITE_DELIVERED, now_ns, 0, seq, seq, 16,
			    1024);
		else if (i % 6 == 4)
			record_event(&recorder_traffic, SITE_RELEASED, now_ns, 0, seq);
		else
			record_event(&recorder_traffic, SITE_CLIENT_TURN, now_ns, 0, 32, 2560, 4711,
			    2, i);
	}
}

void
recordmake_write(const char *path, const void *data, size_t len)
{
	FILE *file = fopen(path, "we");

	if (file == nullptr || fwrite(data, 1, len, file) != len || fclose(file) != 0) {
		(void) fprintf(stderr, "%s: %s\n", path, strerror(errno));
		exit(EXIT_FAILURE);
	}
}

#ifdef RECORDMAKE_MAIN
int
main(int argc, char **argv)
{
	struct recordmake made;
	uint64_t records = 1024;
	uint64_t count = argc == 3 ? strtoull(argv[2], nullptr, 10) : 0;

	if (count == 0) {
		(void) fprintf(stderr, "usage: recordmake FILE EVENTS\n");
		return EXIT_FAILURE;
	}
	/* The ring of the traffic takes half of the memory. */
	while (records < count)
		records *= 2;
	made = recordmake_begin(1, (size_t) records * 2 * sizeof(struct cs_record));
	recordmake_traffic(count);
	recorder_stop(0);
	recordmake_write(argv[1], made.data, made.len);
	return EXIT_SUCCESS;
}
#endif
