/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The sentences about the fences of an incident.
 */
#include "tools/fplay/explain/words.h"

void
say_fences(struct words *w)
{
	const struct incident *one = w->one;
	uint64_t failures = 0;

	FENCES_EACH(fence, w->story) {
		const struct fplay_fence *told = fence->told;

		if (fence->incident != one || (told->failed && failures++ > 0))
			continue;
		say(w, told->failed ? "$sThe fencing of $s" : "$s$s was fenced",
		    w->out->at == w->start ? "" : " ", told->target);
		say(w, told->delegate[0] != '\0' ? " by $s" : "", told->delegate);
		say(w, " ($s)$s", told->action, told->failed ? " failed" : "");
		if (fence->ordered_at != 0) {
			say(w, ". The order came from $s on $s at $d, and the result at $d",
			    told->client, told->origin, fence->ordered_at, fence->at);
			w->out->at -= 4;	/* Pacemaker may tell only seconds. */
			say(w, ".");
			continue;
		}
		say(w, " at $d", fence->at);
		w->out->at -= 4;
		say(w, ". The order came from $s on $s.", told->client, told->origin);
	}
	if (one->maybe_fence && !one->by_fence)
		say(w, " No journal has the time of the order, so the fence may also have caused "
		    "the silence.");
	if (failures > 1)
		say(w, " $u attempts failed in all.", failures);
}
