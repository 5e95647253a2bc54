/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The sentences about the fences of an incident.
 */
#include "tools/fplay/explain/words.h"

/* A slow device confirms a fence after the node's return, although it acted before. */
static int64_t
fence_time(const struct story_fence *fence)
{
	const int64_t back_at = fence->incident->back_at;

	if (fence->ordered_at != 0)
		return fence->ordered_at;
	return back_at != 0 ? earlier(fence->at, back_at - 1) : fence->at;
}

/* Counts the failed attempts of the incident up to `last`, or all if that is NULL. */
static uint64_t
failures_count(const struct words *w, const struct story_fence *last)
{
	uint64_t count = 0;

	FENCES_EACH(fence, w->story)
		if (fence->incident == w->one && (last == nullptr || fence <= last))
			count += fence->told->failed;
	return count;
}

static void
say_fence(struct words *w, const struct story_fence *fence)
{
	const struct fplay_fence *told = fence->told;
	const bool is_late = w->one->back_at > fence_time(fence) && w->one->back_at < fence->at;

	say(w, w->out->at == w->start ? "" : " ");
	if (fence->ordered_at != 0)
		say(w, "At $d, $s on $s requested fencing. ", fence->ordered_at, told->client,
		    told->origin);
	say(w, told->failed ? "The fencing of $s" : "$s was fenced", told->target);
	say(w, told->delegate[0] != '\0' ? " by $s" : "", told->delegate);
	say(w, " ($s)$s", told->action, told->failed ? " failed" : "");
	say(w, is_late ? ", but Pacemaker learned that only at $d" : " at $d", fence->at);
	w->out->at -= 4;	/* Pacemaker may tell only seconds. */
	if (fence->ordered_at == 0)
		say(w, ". The request came from $s on $s", told->client, told->origin);
	say(w, ".");
	if (told->failed && failures_count(w, nullptr) > 1)
		say(w, " In total, $u fencing attempts failed.", failures_count(w, nullptr));
}

void
say_fences(struct words *w, int64_t until)
{
	FENCES_EACH(fence, w->story) {
		if (fence->incident != w->one)
			continue;
		if (fence_time(fence) < w->fences_told || fence_time(fence) >= until)
			continue;
		if (!fence->told->failed || failures_count(w, fence) == 1)
			say_fence(w, fence);
	}
	w->fences_told = later(w->fences_told, until);
}
