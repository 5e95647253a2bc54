/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds out which paths to the members work (link.h).  An answer confirms the path of its probe, on
 * whichever link it returns, and says how many probes have arrived there.  So losses are known for
 * each direction.
 *
 * A route changes within milliseconds.  A path that was only slow is usable with its first late
 * answer.  The administrator is told only when a path stays silent, or loses many probes.
 */
#include <string.h>

#include "exec/link/internal.h"

#define HOLD_NS		SEC_NS
#define HOLD_MAX_NS	(60 * SEC_NS)
#define LATE_NS		(250 * MS_NS)	/* behind another path, in one direction */
#define BATCH_ROUNDS	200u
#define LOSSY_COUNT	6	/* in a batch */

/* A switch or a cable that fails takes the paths to the other members with it. */
static void
link_doubt(const struct routing *r, uint32_t link, struct path_news *news)
{
	for (size_t i = 0; i < r->member_count; i++)
		if (links_has(r->member[i]->usable, link))
			news->doubts |= paths_doubt(r, r->member[i], /* of_size= */ false);
}

/* Probes that were lost while the node was away say nothing about a path. */
void
paths_begin(struct paths *paths)
{
	for (uint32_t link = 0; link < TOTEM_LINKS_MAX; link++) {
		paths->link[link].counts = false;
		paths->link[link].hold_ns = 0;
	}
	if (!answers_are_few(&paths->answers))
		paths->answers.missed = 0;
	paths->answers.owed_ns = paths->answers.delay_ns = 0;
	paths->answered = paths->round;
	paths->round_ns = 0;
	paths->closed = 0;
}

/* What an earlier daemon has not answered does not count, but its network may still be bad. */
void
paths_restart(const struct routing *r, struct paths *paths)
{
	paths->answers.answered = paths->answers.asked;
	paths->answers.sound_ns = r->now_ns;
	paths->answers.cost_ns = paths->answers.trip_until_ns = 0;
	memset(&paths->distance, 0, sizeof paths->distance);
	memset(paths->arrived, 0, sizeof paths->arrived);
	memset(paths->copy, 0, sizeof paths->copy);
	paths->bridge.trusted_ns = paths->bridge.silent = 0;
	paths_begin(paths);
}

/* The statistics stay. */
void
paths_forget(struct paths *paths, uint8_t links)
{
	for (uint32_t link = 0; links >> link != 0; link++) {
		struct path *path = &paths->link[link];

		if (!links_has(links, link))
			continue;
		path->shown.loss_permille = path->shown.mtu = 0;
		*path = (struct path) { .shown = path->shown };
	}
	paths->usable &= (uint8_t) ~links;
	paths->lossy &= (uint8_t) ~links;
	paths->closed &= (uint8_t) ~links;
}

bool
paths_on_probe(const struct routing *r, struct paths *paths, struct wire_path *probe,
    struct path_news *news)
{
	struct path_arrivals *arrived = &paths->arrived[probe->link];

	if (!probe->large) {
		/* A probe without a partner stands for both ways. */
		for (size_t way = 0; way < 2; way++) {
			if (probe->paired && probe->by_group != (way == 1))
				continue;
			arrived->count[way]++;
			arrived->round[way] = probe->round;
		}
		if (seq_lt(arrived->round[!probe->by_group], probe->round))
			return false;
	}
	/* A link that has lost two probes in a row may have failed for this node too. */
	for (uint32_t link = 0; link < TOTEM_LINKS_MAX && !probe->large; link++)
		if (links_has(r->open, link) && paths->arrived[link].round[0] + 3 == probe->round)
			link_doubt(r, link, news);
	probe->count = seq_min(arrived->count[0], arrived->count[1]);
	return true;
}

/* Some frames are answered by others, which would multiply with each hop. */
bool
path_is_copy(const struct routing *r, struct paths *paths, uint64_t counter)
{
	if (!links_are_several(r->open) && r->now_ns >= paths->bridge.copies_until_ns)
		return false;
	for (size_t i = 0; i < PATH_COPIES; i++)
		if (paths->copy[i] == counter)
			return true;
	memmove(paths->copy + 1, paths->copy, (PATH_COPIES - 1) * sizeof paths->copy[0]);
	paths->copy[0] = counter;
	return false;
}

/* --- what the answers show --- */

/* A measurement begins with a loss, and is repeated until one has none.  Routing counts an
 * outage of all links as loss, but path_show() omits a figure that one outage explains. */
static void
loss_count(struct paths *paths, uint32_t link, int32_t lost, bool all_were_silent,
    struct path_news *news)
{
	struct path *path = &paths->link[link];
	const uint32_t rounds = path->answered - path->batch_from;
	const bool is_outage = all_were_silent && lost >= (int32_t) MISSES;

	if (is_outage && lost > path->batch_outage)
		path->batch_outage = lost;
	if (path->batch_from == 0) {
		path->batch_from = lost > 0 ? path->answered - (uint32_t) lost : 0;
		path->batch_lost = lost;
		return;
	}
	path->batch_lost += lost;
	if (path->batch_lost >= (rounds < BATCH_ROUNDS / 10 ? LOSSY_COUNT / 2 : LOSSY_COUNT))
		paths->lossy |= (uint8_t) (1u << link);
	if (rounds < BATCH_ROUNDS)
		return;
	if (path->batch_lost >= LOSSY_COUNT) {
		const uint32_t permille = 1000 * (uint32_t) path->batch_lost / rounds;
		const bool was_shown = path->shown.loss_permille != 0 && !path->is_loss_outage;

		path->is_loss_outage = !was_shown
		    && path->batch_lost - path->batch_outage < LOSSY_COUNT;
		if (path->shown.loss_permille == 0)
			news_add(news, PATH_LOSSY, link, permille);
		path->shown.loss_permille = permille;
	} else if (path->batch_lost <= 0) {
		if (path->shown.loss_permille != 0)
			news_add(news, PATH_SOUND, link, 0);
		path->shown.loss_permille = 0;
		paths->lossy &= (uint8_t) ~(1u << link);
	}
	path->batch_from = links_has(paths->lossy, link) ? path->answered : 0;
	path->batch_lost = path->batch_outage = 0;
}

static void
path_hear(const struct routing *r, struct paths *paths, const struct wire_path *answer,
    struct path_news *news)
{
	struct path *path = &paths->link[answer->link];
	const uint32_t lost = answer->round - answer->count;
	const int32_t more = (int32_t) (lost - path->lost);
	const bool counts = path->counts && more > -(int32_t) BATCH_ROUNDS
	    && more < (int32_t) (answer->round - path->answered);
	/* A single outage is no measure of loss.  The time to return deals with it. */
	const bool outage = path->hold_ns == HOLD_NS && path->sound_ns < path->failed_ns
	    && path->misses >= MISSES;
	const bool all_were_silent = path->misses < MISSES;
	const bool was_late = path->is_late, is_owed = answer->round == path->owed;
	const bool lags = is_owed ? r->now_ns - path->owed_ns > paced_ns(r, LATE_NS)
	    : was_late && seq_le(answer->round, paths->answered);

	if (!counts || more > 0)
		path->sound_ns = r->now_ns;
	path->answered = answer->round;
	path->lost = lost;
	path->counts = true;
	path->misses = 0;
	/* A pause between two answers makes a path late once, so only the second time lasts. */
	if (lags && was_late && is_owed)
		path->late_until_ns = r->now_ns + HOLD_MAX_NS / 2;
	path->is_late = lags || r->now_ns < path->late_until_ns;
	if (seq_le(path->owed, answer->round))
		path->owed = 0;
	news->paths_changed = path->is_late != was_late;
	paths->closed &= (uint8_t) ~(1u << answer->link);
	if (counts && !outage && !path->told_down)
		loss_count(paths, answer->link, more, all_were_silent, news);
}

/* Another path has answered a round that this one has not. */
static void
path_miss(const struct routing *r, struct paths *paths, uint32_t link, struct path_news *news)
{
	struct path *path = &paths->link[link];
	const uint64_t patience_ns = 2 * ns_later(paced_ns(r, DOUBT_NS), path->round_trip_ns);

	if (path->owed == 0) {
		path->owed = paths->answered + 1;
		path->owed_ns = r->now_ns;
	}
	if (path->misses++ == 0)
		path->missed_ns = r->now_ns;
	if (path->misses == MISSES - 1 && links_has(paths->usable, link))
		link_doubt(r, link, news);
	if (path->misses < MISSES || r->now_ns - path->missed_ns < patience_ns)
		return;
	if (links_has(paths->usable, link)) {
		paths->usable &= (uint8_t) ~(1u << link);
		if (r->now_ns - path->failed_ns > path->hold_ns + HOLD_MAX_NS)
			path->hold_ns = 0;
		path->hold_ns = ns_sooner(ns_later(2 * path->hold_ns, HOLD_NS), HOLD_MAX_NS);
		path->failed_ns = r->now_ns;
	}
	if (!path->told_down && r->now_ns - path->missed_ns >= paced_ns(r, DOWN_NS)) {
		path->told_down = true;
		news_add(news, PATH_DOWN, link, paths->usable);
	}
}

/* The path has just answered. */
static void
path_return(const struct routing *r, struct paths *paths, uint32_t link, struct path_news *news)
{
	struct path *path = &paths->link[link];

	if (paths->usable != 0 && r->now_ns - path->sound_ns < path->hold_ns)
		return;
	paths->usable |= (uint8_t) (1u << link);
	if (!path->told_down)
		return;
	path->told_down = false;
	news_add(news, PATH_UP, link, 0);
}

void
paths_count(const struct routing *r, struct paths *paths)
{
	const uint8_t links = r->open;

	for (uint32_t link = 0; links >> link != 0; link++) {
		struct path *path = &paths->link[link];
		const bool down = path->told_down || bridge_is_alone(&paths->bridge);

		if (!links_has(links, link) || down == path->counted_down)
			continue;
		path->counted_down = down;
		path->shown.down_count += down;
		path->shown.up_count += !down;
	}
}

void
paths_on_answer(struct routing *r, struct paths *paths, const struct wire_path *answer,
    struct path_news *news)
{
	const uint8_t links = r->open, usable = paths->usable, lossy = paths->lossy;

	if (!links_has(links, answer->link) || seq_lt(paths->round, answer->round)
	    || !seq_lt(paths->link[answer->link].answered, answer->round + answer->large))
		return;
	size_on_answer(r, &paths->link[answer->link], answer, news);
	if (answer->large)
		return;
	if (seq_lt(paths->answered, answer->round))
		answers_take(r, &paths->answers, answer->sent_us);
	trip_on_answer(r, paths, answer);
	path_hear(r, paths, answer, news);
	path_return(r, paths, answer->link, news);
	for (uint32_t link = 0; links >> link != 0; link++)
		if (links_has(links, link) && link != answer->link
		    && seq_lt(paths->answered, answer->round))
			path_miss(r, paths, link, news);
	paths->answered = seq_max(paths->answered, answer->round);
	path_return(r, paths, answer->link, news);
	cs_assert(paths->usable != 0);	/* P2 */
	paths_count(r, paths);
	news->heard = true;
	news->paths_changed |= paths->usable != usable || paths->lossy != lossy;
}

struct totem_path
path_show(const struct routing *r, const struct paths *paths, uint32_t link)
{
	const bool several = links_are_several(r->open);
	struct totem_path shown = paths->link[link].shown;
	uint32_t newest = 0;

	if (paths->link[link].is_loss_outage)
		shown.loss_permille = 0;
	for (uint32_t i = 0; i < TOTEM_LINKS_MAX; i++)
		newest = newest > paths->arrived[i].round[0] ? newest : paths->arrived[i].round[0];
	shown.state = paths->link[link].told_down || !(paths->link[link].answered != 0
	    || links_has(route_usable(r, paths), link)) ? TOTEM_PATH_DOWN : TOTEM_PATH_UP;
	shown.incoming = !several || newest == 0 || (paths->arrived[link].round[0] != 0
	    && newest - paths->arrived[link].round[0] < MISSES);
	shown.answers = paths->link[link].misses < MISSES;
	shown.in_use = links_has(r->links.mode == TOTEM_ROUND_ROBIN ? paths->usable
	    : paths->route, link);
	if (bridge_is_alone(&paths->bridge)) {
		shown.state = TOTEM_PATH_DOWN;
		shown.answers = shown.in_use = false;
	}
	return shown;
}
