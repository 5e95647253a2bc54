/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the files of the link layer share.
 */
#ifndef LINK_INTERNAL_H
#define LINK_INTERNAL_H
#include "exec/base/assert.h"
#include "exec/base/ns.h"
#include "exec/base/seq.h"
#include "exec/link/link.h"

#define DOUBT_NS	(5 * MS_NS)
#define DOWN_NS		(500 * MS_NS)	/* until the host is told */
#define MISSES		4u	/* the answer of the last one may be on its way */

static inline uint64_t
paced_ns(const struct routing *r, uint64_t span_ns)
{
	return span_ns << r->doublings;
}

static inline void
news_add(struct path_news *news, enum path_change change, uint32_t link, uint32_t value)
{
	cs_assert(news->count < sizeof news->notice / sizeof news->notice[0]);
	news->notice[news->count++] = (struct path_notice) { change, link, value };
}

/* size.c */
uint32_t size_fitting(const struct routing *r, const struct path_size *size, uint32_t link,
    bool confirmed);
/* The size whose loss counts; 0: none. */
uint32_t size_tested(const struct routing *r, const struct path_size *size, uint32_t link);
/* The size that has failed, if it is time to try it again; otherwise 0. */
uint32_t size_raise(const struct routing *r, struct path_size *size, uint32_t link);
/* Whether even the smallest frames have failed on this path. */
bool size_is_blocked(const struct routing *r, const struct path_size *size, uint32_t link);
enum path_urge size_urge(const struct routing *r, const struct path_size *size, uint32_t link);
void size_on_answer(const struct routing *r, struct path *path, const struct wire_path *answer,
    struct path_news *news);

/* trip.c */
void trip_on_answer(const struct routing *r, struct paths *paths, const struct wire_path *answer);
#endif
