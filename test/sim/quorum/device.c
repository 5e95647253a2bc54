/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Quorum devices in the simulated cluster, and the witness that all of them ask.  The witness lets
 * the devices of one ring vote at a time.  It waits until the votes for the old ring have expired
 * before it prefers another one.
 */
#include <corosync/votequorum.h>

#include "test/sim/cpg/cpg.h"

#define DEVICE_NAME	"witness"
/* The nodes of a ring may need this time until none of them counts a vote that has ended. */
#define SETTLE_NS	(DEVICE_TIMEOUT_MS * MS_NS / 2)

static void
on_nodes(votequorum_handle_t handle, uint64_t, votequorum_ring_id_t ring,
    uint32_t, uint32_t *)
{
	void *device = nullptr;

	(void) votequorum_context_get(handle, &device);
	((struct device *) device)->ring = ring;
}

static bool
is_preferred(const struct witness *witness, const votequorum_ring_id_t *ring)
{
	return witness->ring.seq == ring->seq && witness->ring.nodeid == ring->nodeid;
}

/* Returns whether the device of this host may vote for the ring. */
static bool
witness_ask(struct sim *sim, uint32_t host, const votequorum_ring_id_t *ring)
{
	struct witness *witness = &cpg_of(sim)->witness;
	bool held = false;

	/* The votes of a host for its earlier rings do not count any more. */
	if (!is_preferred(witness, ring))
		witness->until_ns[host] = 0;
	for (uint32_t i = 0; i < sim->host_count; i++)
		held = held || witness->until_ns[i] > sim->now_ns;
	if (!held && !is_preferred(witness, ring)) {
		witness->ring = *ring;
		cpg_counted(sim, CPG_COUNT_DEVICE_VOTES);
		record_note(sim, "the witness prefers ring %llu", (unsigned long long) ring->seq);
	}
	if (!is_preferred(witness, ring))
		return false;
	witness->until_ns[host] = sim->now_ns + DEVICE_TIMEOUT_MS * MS_NS + SETTLE_NS;
	return true;
}

bool
device_connect(struct device *device, struct client *client)
{
	votequorum_callbacks_t callbacks = { .votequorum_nodelist_notify_fn = on_nodes };
	const struct sim *sim = client->sim;

	*device = (struct device) { .client = client, .wanted = quorum_has_device(sim) };
	if (votequorum_initialize(&device->votes, &callbacks) != CS_OK)
		return false;
	if (!device->wanted)
		return true;
	return votequorum_context_set(device->votes, device) == CS_OK
	    && votequorum_trackstart(device->votes, 0, CS_TRACK_CHANGES) == CS_OK
	    && votequorum_qdevice_register(device->votes, DEVICE_NAME) == CS_OK
	    && votequorum_qdevice_master_wins(device->votes, DEVICE_NAME,
	    quorum_master_wins(sim)) == CS_OK;
}

bool
device_poll(struct device *device)
{
	const struct client *client = device->client;
	bool vote;
	cs_error_t error;

	if (!device->wanted)
		return true;
	if (votequorum_dispatch(device->votes, CS_DISPATCH_ALL) != CS_OK || client->killed
	    || link_lost(device->client))
		return false;
	if (device->ring.seq == 0)
		return true;
	vote = witness_ask(client->sim, client->host, &device->ring);
	error = votequorum_qdevice_poll(device->votes, DEVICE_NAME, vote, device->ring);
	return error == CS_OK || error == CS_ERR_MESSAGE_ERROR;
}
