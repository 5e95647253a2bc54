/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * An outdated node does not count towards quorum.  The ring decides when that begins and ends
 * (exec/totem/membership/outdated.c), and the daemon shows it in two keys.  A node that waits for
 * pmxcfs (exec/services/engines_pmxcfs.c) is treated and announced in the same way.
 */
#include <inttypes.h>
#include <string.h>
#include <syslog.h>

#include "exec/base/pmxcfs.h"
#include "exec/engines/votequorum/votequorum_engine.h"

static uint64_t
version_get(const struct vq *vq, const char *key)
{
	struct cs_value value;
	uint64_t version = 0;

	if (vq->store->get(vq->host, key, &value) == 0 && value.type == CS_VALUE_UINT64)
		memcpy(&version, value.data, sizeof version);
	return version;
}

static void
pmxcfs_read(struct vq *vq)
{
	struct cs_value value;

	vq->has_pmxcfs = vq->store->get(vq->host, PMXCFS_KEY_AWAITED, &value) == 0
	    && value.type == CS_VALUE_UINT8;
	vq->awaits_pmxcfs = vq->has_pmxcfs && *(const uint8_t *) value.data != 0;
}

void
vq_outdated_read(struct vq *vq)
{
	const uint64_t version = version_get(vq, CS_KEY_OUTDATED);
	const bool is_refused = version_get(vq, CS_KEY_REFUSED) != 0;
	const bool refusals_have_stopped = vq->refused && !is_refused;
	const bool was_outdated = vq->outdated;

	vq->refused = is_refused;
	vq->outdated = is_refused || version != 0;
	if (refusals_have_stopped && vq->outdated)
		vq->ops->log(vq->host, LOG_WARNING, "The votes of this node do not count until it "
		    "has config_version %" PRIu64 " or has joined a node with that version. If "
		    "those nodes are lost for good, 'corosync-quorumtool -e' forces quorum without "
		    "their changes.", version);
	pmxcfs_read(vq);
	vq->outdated |= vq->awaits_pmxcfs;
	if (!was_outdated && vq->awaits_pmxcfs)
		vq->ops->log(vq->host, LOG_NOTICE, "The votes of this node do not count while it "
		    "waits for pmxcfs.");
	if (was_outdated && !vq->outdated)
		vq->ops->log(vq->host, LOG_NOTICE, "The votes of this node count again.");
}

void
vq_outdated_changed(struct vq *vq)
{
	vq_outdated_read(vq);
	vq_state_look(vq);
	vq_lease_look(vq);
}
