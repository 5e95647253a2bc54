/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Begins and ends the facts that last, most of which are faults of the path to a member.
 */
#include <string.h>

#include "tools/fplay/explain/reader.h"

struct fact *
lasting_find(struct reader *r, enum fact_kind kind, unsigned int link)
{
	for (size_t i = 0; i < r->lasting_count; i++) {
		struct fact *fact = &r->story->fact[r->lasting[i]];

		if (fact->open && fact->kind == kind && fact->peer == r->peer && fact->link == link)
			return fact;
	}
	return nullptr;
}

struct fact *
lasting_begin(struct reader *r, enum fact_kind kind, unsigned int link, int64_t ago)
{
	struct fact *fact = lasting_find(r, kind, link);
	size_t kept = 0;

	if (fact != nullptr)
		return fact;
	for (size_t i = 0; i < r->lasting_count; i++)
		if (r->story->fact[r->lasting[i]].open)
			r->lasting[kept++] = r->lasting[i];
	r->lasting_count = kept;
	fact = fact_add(r, kind, ago);
	fact->link = link;
	fact->open = fact != &r->spare && kept < LASTING_MAX;
	if (fact->open)
		r->lasting[r->lasting_count++] = r->story->fact_count - 1;
	return fact;
}

void
lasting_end(struct reader *r, enum fact_kind kind, unsigned int link, int64_t ago)
{
	struct fact *fact = lasting_find(r, kind, link);

	if (fact == nullptr)
		return;
	fact->to = later(fact->from, r->now - ago);
	fact->open = false;
}

/* The daemon remembers the loss to a node that rejoins, and does not record it again. */
static void
losses_resume(struct reader *r, unsigned int node)
{
	r->peer = node;
	for (unsigned int link = 0; link < LINKS_MAX; link++) {
		struct fact *loss;

		if (r->loss_permille[node][link] == 0
		    || lasting_find(r, FACT_LOSSY, link) != nullptr)
			continue;
		loss = lasting_begin(r, FACT_LOSSY, link, 0);
		loss->value = r->loss_permille[node][link];
		loss->resumed = true;
	}
}

/* A member has the right key.  Losses are measured only while it is one, but the daemon remembers
 * failed links and sizes for its return. */
void
lasting_members(struct reader *r, struct nodes before)
{
	const struct nodes left = nodes_without(before, r->members);
	const struct nodes joined = nodes_without(r->members, before);

	NODES_EACH(node, &left)
		r->left_at[node] = r->now;
	NODES_EACH(node, &joined) {
		r->left_at[node] = 0;
		losses_resume(r, node);
	}
	for (size_t i = 0; i < r->lasting_count; i++) {
		struct fact *fact = &r->story->fact[r->lasting[i]];

		if (!fact->open || fact->peer == STORY_NOBODY || fact->kind == FACT_LINK
		    || fact->kind == FACT_SIZE
		    || nodes_has(&r->members, fact->peer) != (fact->kind == FACT_KEY))
			continue;
		fact->to = r->now;
		fact->open = false;
	}
}

/* The fault was not repaired, but the daemon has stopped measuring it. */
static void
fact_abandon(struct fact *fact, int64_t at)
{
	fact->to = later(fact->from, at);
	fact->open = false;
	fact->cut_short = true;
}

static bool
is_link_fault(const struct fact *fact)
{
	return fact->kind == FACT_LINK || fact->kind == FACT_SIZE || fact->kind == FACT_LOSSY;
}

void
lasting_link_close(struct reader *r, unsigned int link)
{
	for (size_t i = 0; i < r->lasting_count; i++) {
		struct fact *fact = &r->story->fact[r->lasting[i]];

		if (fact->open && is_link_fault(fact) && fact->link == link)
			fact_abandon(fact, r->now);
	}
	for (unsigned int node = 0; node < STORY_NODES_MAX; node++) {
		r->avoided_at[node][link] = 0;
		r->loss_permille[node][link] = 0;
	}
}

void
lasting_finish(struct reader *r)
{
	for (size_t i = 0; i < r->lasting_count; i++) {
		struct fact *fact = &r->story->fact[r->lasting[i]];
		const bool peer_is_gone = fact->peer != STORY_NOBODY && r->left_at[fact->peer] != 0;

		if (!fact->open)
			continue;
		if (is_link_fault(fact) && peer_is_gone)
			fact_abandon(fact, r->left_at[fact->peer]);
		else
			fact->to = r->now;
	}
}

/* A link is avoided at once, and reported as down only when it stays so. */
void
on_paths(struct reader *r)
{
	for (unsigned int link = 0; link < LINKS_MAX && r->peer != STORY_NOBODY; link++) {
		int64_t *at = &r->avoided_at[r->peer][link];

		*at = ((value(r, 1) & ~value(r, 0)) >> link & 1) == 0 ? 0 : *at != 0 ? *at : r->now;
		/* A node that was removed and added again has new paths, and gets no "path_up". */
		if ((value(r, 0) >> link & 1) != 0)
			lasting_end(r, FACT_LINK, link, 0);
	}
}

void
on_path_down(struct reader *r)
{
	const int64_t at = r->peer == STORY_NOBODY ? 0 : r->avoided_at[r->peer][link_of(r)];

	(void) lasting_begin(r, FACT_LINK, link_of(r), r->now - at < 2000 * MS ? r->now - at : 0);
}

void
on_path_loss(struct reader *r)
{
	const bool is_lossy = strcmp(r->event->site->name, "path_lossy") == 0;
	const uint16_t permille = is_lossy ? (uint16_t) earlier(value(r, 1), 1000) : 0;
	struct fact *loss = lasting_find(r, FACT_LOSSY, link_of(r));

	if (loss != nullptr)
		loss->recovered = !is_lossy;
	if (is_lossy)
		lasting_begin(r, FACT_LOSSY, link_of(r), 0)->value = permille;
	else
		lasting_end(r, FACT_LOSSY, link_of(r), 0);
	if (r->peer != STORY_NOBODY)
		r->loss_permille[r->peer][link_of(r)] = permille;
}

/* The third value is the MTU of the link.  Without it, a size that grows ends the limit. */
void
on_path_size(struct reader *r)
{
	const bool blocked = strcmp(r->event->site->name, "path_blocked") == 0;
	struct fact *fact = lasting_find(r, FACT_SIZE, link_of(r));
	const int64_t bytes = value(r, 1);

	if (!blocked && (value(r, 2) != 0 ? bytes >= value(r, 2)
	    : fact != nullptr && (uint64_t) bytes > fact->value)) {
		lasting_end(r, FACT_SIZE, link_of(r), 0);
		return;
	}
	if (fact != nullptr && fact->value != (uint64_t) bytes)
		lasting_end(r, FACT_SIZE, link_of(r), 0);
	fact = lasting_begin(r, FACT_SIZE, link_of(r), 0);
	fact->value = (uint64_t) bytes;
	fact->detail |= blocked;
}
