/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Writes events of the flight recorder into one HTML page that draws them on a time axis.
 * tools/fplay/timeline/ has the other parts of the page.
 */
#ifndef TOOLS_FPLAY_TIMELINE_H
#define TOOLS_FPLAY_TIMELINE_H
#include "tools/fplay/fplay_merge.h"
#include "tools/fplay/fplay_select.h"
#include "tools/fplay/explain/story.h"

/* Takes all events of `merge`, and writes those that are selected.  0 or -errno. */
[[nodiscard]] int fplay_timeline_write(const char *path, struct fplay_merge *merge,
    const struct story *story, const struct fplay_select *select, uint64_t *ret_count);
#endif
