/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The state of reading one file, which read.c and lasting.c share.
 */
#ifndef TOOLS_FPLAY_STORY_READER_H
#define TOOLS_FPLAY_STORY_READER_H
#include "tools/fplay/explain/internal.h"

#define TIME_MAX	(UINT64_C(1) << 60)	/* sums of damaged times must not overflow */
#define LASTING_MAX	1024u
#define LINKS_MAX	8u

struct reader {
	struct story *story;
	struct life *life;
	const struct fplay_event *event;
	int64_t now, token_at, change_at, bypass_at;
	int64_t quiet_at, quiet_until;	/* from the silence of `quiet` until their exclusion */
	bool dying;
	bool is_typed;			/* its version has a record for each fact */
	unsigned int peer;
	struct change change;		/* since the last delivery */
	struct nodes members, moved, quiet;
	size_t lasting[LASTING_MAX], lasting_count;	/* facts that have not ended */
	int64_t avoided_at[STORY_NODES_MAX][LINKS_MAX];
	uint16_t loss_permille[STORY_NODES_MAX][LINKS_MAX];	/* as last recorded */
	int64_t left_at[STORY_NODES_MAX];
	struct fact spare;		/* takes the place of a fact without memory */
};

/* The fact ends now.  The pointer is valid until the next call. */
struct fact *fact_add(struct reader *r, enum fact_kind kind, int64_t length);

/* These are about the peer of the current event. */
struct fact *lasting_find(struct reader *r, enum fact_kind kind, unsigned int link);
struct fact *lasting_begin(struct reader *r, enum fact_kind kind, unsigned int link, int64_t ago);
void lasting_end(struct reader *r, enum fact_kind kind, unsigned int link, int64_t ago);
void on_paths(struct reader *r);
void on_path_down(struct reader *r);
void on_path_size(struct reader *r);
void on_path_loss(struct reader *r);

/* Follows a change from these members to r->members. */
void lasting_members(struct reader *r, struct nodes before);
void lasting_link_close(struct reader *r, unsigned int link);
/* The file has no more events. */
void lasting_finish(struct reader *r);

static inline int64_t
value(const struct reader *r, unsigned int index)
{
	return (int64_t) (r->event->value[index] % TIME_MAX);
}

static inline unsigned int
link_of(const struct reader *r)
{
	return (unsigned int) (r->event->value[0] % LINKS_MAX);
}
#endif
