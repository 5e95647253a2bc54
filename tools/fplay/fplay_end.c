/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "tools/fplay/fplay_end.h"
#include "tools/fplay/fplay_find.h"
#include "tools/fplay/fplay_print.h"

#define SILENCE_S	2u		/* a living daemon records several events in a second */

/* A daemon that hangs or was stopped looks like an idle one, apart from the time. */
static void
silence_print(const struct fplay_file *file)
{
	uint64_t now_s = (uint64_t) time(nullptr), last_s = fplay_file_last_ns(file) / 1000000000;

	if (last_s != 0 && now_s > last_s + SILENCE_S && fplay_is_written(file))
		(void) printf("The daemon of node %u runs, but has recorded nothing for %llu s: it "
		    "hangs, is suspended, or gets no CPU time.\n",
		    (unsigned int) fplay_file_head(file)->node_id,
		    (unsigned long long) (now_s - last_s));
}

/* The record of a running daemon may have been copied, and the copy looks as if the daemon had been
 * killed. */
void
fplay_end_print(const struct fplay_file *file, bool named)
{
	const struct cs_record_head *h = fplay_file_head(file);
	bool alive = fplay_file_origin(file) == FPLAY_ORIGIN_ALIVE || fplay_is_alive(file);
	struct fplay_event event;
	char text[FPLAY_SENTENCE_BYTES];
	const bool cut_short = h->end == CS_RECORD_RUNNING && fplay_file_is_partial(file);

	for (size_t i = 0; fplay_file_doing(file, i, &event); i++) {
		struct fplay_out out = { text, text + sizeof text };

		if (event.site == nullptr || h->end == CS_RECORD_STOPPED || cut_short)
			continue;
		fplay_text(&out, &event);
		(void) printf("Thread %s of node %u %s: %.*s\n", event.thread,
		    (unsigned int) h->node_id, alive ? "is in" : "died in", (int) (out.at - text),
		    text);
	}
	if (h->end == CS_RECORD_CRASHED)
		(void) printf("The daemon of node %u was killed by signal %u (%s).\n",
		    (unsigned int) h->node_id, (unsigned int) h->end_value,
		    strsignal((int) h->end_value));
	else if (cut_short)
		(void) printf("This is only the history that node %u had written to disk, and its "
		    "later events are missing.  The daemon did not exit cleanly, as in a power "
		    "failure or a reset%s.\n", (unsigned int) h->node_id,
		    named ? "; or it still runs" : "");
	else if (h->end == CS_RECORD_RUNNING && !alive)
		(void) printf("The daemon of node %u did not exit cleanly, for example because of "
		    "SIGKILL, the out-of-memory killer, or a failure of the machine%s.\n",
		    (unsigned int) h->node_id,
		    named ? "; or this file was copied while it ran" : "");
	else if (alive)
		silence_print(file);
}
