/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The disk on which an engine keeps a few bytes: exec/services/host_keep.c without its thread.
 * Writes take up to 30 ms, or in one seed of three up to 2 s.  Only votequorum keeps something:
 * its voters, and the heirs of a witness.
 */
#include <errno.h>
#include <string.h>

#include "exec/services/engines_internal.h"
#include "test/sim/cpg/cpg.h"

#define HEIRS_NAME	"votequorum.witness"
#define WRITE_NS_MAX	(30 * MS_NS)
#define SLOW_NS_MAX	(2 * SEC_NS)

int
host_keep(struct cs_host *host, const char *name, const void *data, size_t len)
{
	struct cpg_node *node = cpg_now_acting;
	struct node_disk *disk = &node->disk;
	const bool slow = !node->sim->options.calm
	    && trace_mix(78, node->sim->options.seed) % 3 == 0;
	/* This takes no random number of the run, so the rest of the run is the same without it. */
	uint64_t span_ns = 1 + trace_mix(node->sim->now_ns, node->host->node_id)
	    % (slow ? SLOW_NS_MAX : WRITE_NS_MAX);

	if (disk->due_ns != 0)
		return -EBUSY;
	if (len > sizeof disk->written)
		return -EINVAL;
	memcpy(disk->written, data, len);
	disk->written_len = len;
	disk->writes_heirs = strcmp(name, HEIRS_NAME) == 0;
	disk->engine = host;
	disk->due_ns = host_clock(node->sim, node->host) + span_ns;
	host_later(node->sim, node->host, HAPPEN_APP, span_ns, 0);
	/* Random faults would rarely interrupt a change of the voters. */
	if (quorum_alone() && node->sim->faults_on && span_ns % node->sim->node_count == 0)
		heap_push(&node->sim->heap, (struct happening) { .kind = HAPPEN_AMBUSH,
		    .at_ns = node->sim->now_ns + span_ns / 2, .host = node->host->index,
		    .generation = node->sim->fault_round });
	return 0;
}

ssize_t
host_kept_before(struct cs_host *, const char *name, void *data, size_t size)
{
	const struct node_disk *disk = &cpg_now_acting->disk;
	const bool heirs = strcmp(name, HEIRS_NAME) == 0;
	const size_t len = heirs ? disk->heirs_len : disk->len;

	if (disk->len == 0 || len == 0)
		return -ENOENT;
	memcpy(data, heirs ? disk->heirs : disk->data, len < size ? len : size);
	return (ssize_t) len;
}

static void
written(struct node_disk *disk)
{
	memcpy(disk->writes_heirs ? disk->heirs : disk->data, disk->written, disk->written_len);
	*(disk->writes_heirs ? &disk->heirs_len : &disk->len) = disk->written_len;
	disk->due_ns = 0;
}

void
keep_turn(struct cpg_node *node)
{
	struct node_disk *disk = &node->disk;

	if (disk->due_ns == 0 || disk->due_ns > host_clock(node->sim, node->host))
		return;
	written(disk);
	if (disk->engine != nullptr)
		disk->engine->engine.kept(disk->engine->instance,
		    disk->writes_heirs ? HEIRS_NAME : "votequorum", 0);
	engines_report(node->engines);
}

void
keep_end(struct cpg_node *node)
{
	struct node_disk *disk = &node->disk;

	if (disk->due_ns != 0 && trace_mix(disk->due_ns, 1) % 2 == 0)
		written(disk);
	disk->due_ns = 0;
	disk->engine = nullptr;
}

void
host_keep_forget(const struct cs_host *host)
{
	if (cpg_now_acting->disk.engine == host)
		cpg_now_acting->disk.engine = nullptr;
}
