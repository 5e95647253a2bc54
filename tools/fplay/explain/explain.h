/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-fplay --explain: prints one paragraph for each incident.
 */
#ifndef TOOLS_FPLAY_EXPLAIN_H
#define TOOLS_FPLAY_EXPLAIN_H
#include "tools/fplay/fplay_select.h"
#include "tools/fplay/explain/story.h"

/* Of the selection, only the times and the node count. */
bool fplay_incident_selected(const struct story *story, const struct fplay_select *select,
    const struct incident *one);
/* False: the output could not be written. */
bool fplay_explain(const struct story *story, const struct fplay_select *select, bool json);
#endif
