/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The only symbol of the shared object that mixed.sh links from the core of a release.  When the
 * present totem.h differs from that of the release, the functions that translate belong here.
 */
#include <stddef.h>

#include "exec/totem/totem.h"

/* A full path would find the release's own copy. */
#include "table.h"

#ifdef RELEASE_a20f7210
/* The present enumerations lack some values of this release, so the later ones have moved. */
static totem_trace_fn host_trace;	/* All simulated hosts have the same one. */

static void
trace_translate(void *host, const struct totem_trace *trace)
{
	struct totem_trace event = *trace;
	struct totem_reason reason;

	if (trace->reason != nullptr && trace->reason->rule > TOTEM_RULE_PARTED) {
		reason = *trace->reason;
		reason.rule -= TOTEM_RULE_PARTED - TOTEM_RULE_BACKLOG;
		event.reason = &reason;
	}
	host_trace(host, &event);
}

static int
new_translate(const struct totem_config *config, struct totem **ret_totem)
{
	struct totem_config copy = *config;

	if (config->trace != nullptr) {
		host_trace = config->trace;
		copy.trace = trace_translate;
	}
	return totem_new(&copy, ret_totem);
}

static struct totem_bypass
bypass_translate(const struct totem *totem)
{
	struct totem_bypass bypass = totem_bypass(totem);

	bypass.state -= bypass.state > TOTEM_BYPASS_OLD;
	return bypass;
}

static struct totem_path
path_translate(const struct totem *totem, uint32_t node_id, uint32_t link)
{
	struct totem_path path = totem_path(totem, node_id, link);

	path.state -= path.state > TOTEM_PATH_UNUSED;
	return path;
}

/* `has_ended` has moved to the place of `has_links`, and `ignores_probes` has taken its own. */
static struct totem_peer
peer_translate(const struct totem *totem, uint32_t node_id)
{
	struct totem_peer peer = totem_peer(totem, node_id);

	peer.has_links = peer.has_ended;
	peer.has_ended = false;
	return peer;
}
#endif

__attribute__((visibility("default"))) const struct core_table core_table = {
	.shape = CORE_SHAPE, .totem_new = totem_new, .totem_free = totem_free,
#define CALL(type, name, parameters, arguments)	.name = name,
#include "calls.inc"
#ifdef RELEASE_a20f7210		/* These replace the entries above. */
	.totem_new = new_translate, .totem_bypass = bypass_translate,
	.totem_path = path_translate, .totem_peer = peer_translate,
#endif
};
