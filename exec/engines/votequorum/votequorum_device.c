/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The quorum device of this node: a program that votes for one partition, because it can see
 * something that the nodes cannot, such as a witness host.  It must poll regularly.  After a change
 * of the ring the synchronisation waits for its vote, because the result may depend on it.
 *
 * The vote is a short lease, which is renewed while this node would learn of its end.  A vote that
 * begins anew waits until the lease of the other side has ended.  PROTOCOL.md has the proof.
 */
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include <corosync/votequorum.h>

#include "exec/engines/votequorum/votequorum_engine.h"

#define LEASE_LEAST_NS	(20 * MS_NS)

static bool
is_registered_as(const struct vq_device *device, const char *name)
{
	return device->client != nullptr && strcmp(device->name, name) == 0;
}

/* Announce the device's state; during a synchronisation vq_sync_process() does that. */
static void
state_changed(struct vq *vq)
{
	vq_state_look(vq);
	vq_lease_look(vq);
}

static void
device_end(struct vq *vq)
{
	vq->device = (struct vq_device) { .client = nullptr };
	vq_extra_clear(vq);
	state_changed(vq);
}

/* A device program may be restarted before its predecessor has ended.  Then the last vote counts
 * until the new one votes. */
static cs_error_t
device_register(struct vq *vq, struct vq_client *client, const char *name)
{
	struct vq_device *device = &vq->device;

	if (device->client != nullptr && !is_registered_as(device, name))
		return CS_ERR_EXIST;
	client->was_device = true;
	client->was_removed = false;
	device->client = client;
	(void) snprintf(device->name, sizeof device->name, "%s", name);
	state_changed(vq);
	return CS_OK;
}

static cs_error_t
device_poll(struct vq *vq, const struct vq_wire_device *ask)
{
	struct vq_device *device = &vq->device;
	const uint64_t now_ns = vq_now_ns(vq);
	const bool is_current = ask->ring_seq == vq->ring_id.seq
	    && ask->ring_rep == vq->ring_id.rep;
	const bool begins = ask->value != 0 && !device->votes;

	/* A refusal for the ring before also shows that the witness may have preferred others. */
	if (!is_current) {
		device->votes &= ask->value != 0 || device->answered;
		return CS_ERR_MESSAGE_ERROR;
	}
	if (begins)
		device->mature_ns = now_ns + vq_device_wait_ns(vq);
	device->alive = device->answered = true;
	device->votes = ask->value != 0;
	device->expire_ns = now_ns + vq->settings.device_timeout_ns;
	if (begins && vq->renamed)
		vq->ops->log(vq->host, LOG_NOTICE, "The vote of this node's quorum device counts "
		    "when all nodes have the new cluster_name. Restart the others. If they are "
		    "off, use corosync-quorumtool -e.");
	else if (begins && !vq_device_votes(vq))
		vq->ops->log(vq->host, LOG_NOTICE, "The vote of the quorum device counts in %llu "
		    "ms. Until then, a partition of the absent nodes may still count that vote.",
		    (unsigned long long) (vq_device_wait_ns(vq) / MS_NS));
	state_changed(vq);
	return CS_OK;
}

void
vq_device_request(struct vq *vq, struct vq_client *client, uint32_t function,
    const struct vq_wire_device *ask, const char *new_name)
{
	struct vq_device *device = &vq->device;
	cs_error_t error = CS_OK;

	/* A program learns why it is no device, or is none any more. */
	if (function == VQ_CALL_DEVICE_REGISTER ? vq->settings.excludes_device != VQ_KEY_COUNT
	    : client->was_removed)
		error = CS_ERR_ACCESS;
	else if (function == VQ_CALL_DEVICE_REGISTER)
		error = device_register(vq, client, ask->name);
	else if (device->client == nullptr || (client->was_device && device->client != client))
		error = CS_ERR_NOT_EXIST;
	else if (!is_registered_as(device, ask->name))
		error = CS_ERR_INVALID_PARAM;
	else if (function == VQ_CALL_DEVICE_UNREGISTER)
		device_end(vq);
	else if (function == VQ_CALL_DEVICE_RENAME)
		(void) snprintf(device->name, sizeof device->name, "%s", new_name);
	else if (function == VQ_CALL_DEVICE_POLL)
		error = device_poll(vq, ask);
	else if (function == VQ_CALL_DEVICE_MASTER_WINS) {
		device->master_wins = ask->value != 0;
		state_changed(vq);
	} else {
		error = CS_ERR_NOT_SUPPORTED;
	}
	vq_reply(vq, client, error);
}

void
vq_device_close(struct vq *vq, const struct vq_client *client)
{
	if (vq->device.client != client)
		return;
	vq->ops->log(vq->host, LOG_WARNING, "The program of the quorum device %s has disconnected "
	    "without unregistering, so its votes no longer count. Restart it.", vq->device.name);
	device_end(vq);
}

void
vq_device_remove(struct vq *vq)
{
	if (vq->device.client == nullptr)
		return;
	vq->device.client->was_removed = true;
	vq->ops->log(vq->host, LOG_NOTICE, "The quorum device %s was unregistered, because the "
	    "reloaded configuration has no device.", vq->device.name);
	device_end(vq);
}

/* corosync-qdevice asks its witness before it votes for a new ring.  Other programs may go on
 * voting on both sides for a while. */
void
vq_device_split(struct vq *vq)
{
	vq->device.votes &= is_registered_as(&vq->device, "Qdevice");
}

uint32_t
vq_name_flags(const struct vq *vq)
{
	return (uint32_t) (vq->disk.cluster % UINT16_MAX + 1) << 16;
}

/* The witness takes two names for two clusters, and may vote for both. */
void
vq_names_look(struct vq *vq)
{
	bool differ = false;

	for (size_t i = 0; i < vq->node_count && vq->settings.file.device_votes > 0; i++) {
		const struct vq_node *node = &vq->node[i];
		const uint32_t name = node->flags & VQ_INFO_NAME;
		const bool has_ended = node->flags != 0 && !node->present
		    && vq->ops->has_ended(vq->host, node->node_id);

		if (node->node_id != vq->own_id && !node->removed && !has_ended)
			differ |= name == 0 ? vq->renamed : name != vq_name_flags(vq);
	}
	vq->names_differ = differ;
	vq->renamed &= differ;
}

void
vq_device_ring(struct vq *vq)
{
	struct vq_device *device = &vq->device;

	vq_names_look(vq);
	device->answered = false;
	if (device->alive)
		device->expire_ns = vq_now_ns(vq) + vq->settings.device_sync_timeout_ns;
	vq_lease_look(vq);
}

/* --- the lease --- */

/* An idle ring shows only in each heartbeat that it delivers. */
static uint64_t
length_ns(const struct vq *vq)
{
	const uint64_t part_ns = vq->settings.device_timeout_ns / 10;
	const uint64_t least_ns = 3 * vq->heartbeat_ns + LEASE_LEAST_NS;

	return part_ns > least_ns ? part_ns : least_ns;
}

/* Two devices may both vote for 0.4 of the timeout, and a sixteenth of that is a margin. */
uint64_t
vq_device_wait_ns(const struct vq *vq)
{
	return vq->settings.device_timeout_ns * 17 / 40 + 2 * length_ns(vq);
}

static bool
has_lapsed(const struct vq *vq)
{
	return vq->lapsed_seq == vq->ring_id.seq;
}

static uint64_t
mature_ns(const struct vq *vq)
{
	const struct vq_device *device = &vq->device;

	/* A break within the ring of the pause would turn the doubt into "no quorum". */
	return device->resumed_ns > device->mature_ns && !has_lapsed(vq) ? device->resumed_ns
	    : device->mature_ns;
}

/* While a ring with all nodes delivers, no device votes for another one.  Only leases remain. */
static void
wait_shorten(struct vq *vq, uint64_t now_ns)
{
	struct vq_device *device = &vq->device;
	const uint64_t at_ns = now_ns + 2 * length_ns(vq);

	if (mature_ns(vq) <= at_ns || !vq_is_whole(&vq->ring)
	    || vq->ops->flowed_ns(vq->host) + length_ns(vq) < now_ns)
		return;
	device->mature_ns = at_ns;
	device->resumed_ns = 0;
}

/* A ring with all nodes has no other side. */
bool
vq_device_votes(const struct vq *vq)
{
	return vq->device.answered && vq->device.votes && !vq->renamed
	    && (mature_ns(vq) <= vq_now_ns(vq) || (vq->active && vq_is_whole(&vq->ring)));
}

bool
vq_device_is_awaited(const struct vq *vq)
{
	return vq->device.alive && (!vq->device.answered || vq->device.votes)
	    && !vq->renamed && !vq_device_votes(vq);
}

/* Do the members of the newest ring believe that this node's device votes? */
static bool
is_announced(const struct vq *vq)
{
	const uint32_t flags = vq->active ? vq_member_find(&vq->ring, vq->own_id)->flags
	    : vq->info_sent ? vq->announced : 0;

	return (flags & VQ_INFO_DEVICE_VOTES) != 0;
}

/* The latest moment at which a device is known to have voted for the ring, or 0.  This node hears
 * its own device directly, and the others while the ring delivers. */
static uint64_t
evidence_ns(const struct vq *vq, uint64_t now_ns)
{
	if (is_announced(vq) && vq_device_votes(vq))
		return now_ns;
	for (size_t i = 0; i < vq->ring.count; i++) {
		if (vq->ring.member[i].node_id != vq->own_id
		    && (vq->ring.member[i].flags & VQ_INFO_DEVICE_VOTES) != 0)
			return vq->ops->flowed_ns(vq->host);
	}
	return 0;
}

/* This node has not run, or could not tell the others that its vote has ended.  Only a new ring
 * mends that, because a device that was stopped with its node may repeat an old vote.  Once in a
 * ring, the time does not count against the device. */
static void
lapse_note(struct vq *vq, uint64_t now_ns)
{
	struct vq_device *device = &vq->device;

	if (vq->vouched_ns == 0 || vq->vouched_ns > now_ns)
		return;
	if (device->alive && !has_lapsed(vq)
	    && device->expire_ns < now_ns + vq->settings.device_timeout_ns)
		device->expire_ns = now_ns + vq->settings.device_timeout_ns;
	vq->lapsed_seq = vq->ring_id.seq;
	vq->vouched_ns = 0;
}

/* In a new ring the devices ask their witness again. */
static void
ring_renew(struct vq *vq)
{
	const struct cs_value yes = { CS_VALUE_STRING, "yes", sizeof "yes" };

	if (vq->renewed_seq == vq->ring_id.seq
	    || (vq->active && vq_holds(&vq->ring, nullptr, /* device= */ false)))
		return;
	vq->ops->log(vq->host, LOG_WARNING, "The vote of the quorum device has expired, because "
	    "this node was paused or message delivery was stalled. A new membership is formed so "
	    "that the device votes again.");
	if (vq->store->set(vq->host, nullptr, "runtime.force_gather", &yes) == 0)
		vq->renewed_seq = vq->ring_id.seq;
}

uint64_t
vq_device_lease(struct vq *vq, uint64_t now_ns)
{
	uint64_t from_ns;

	if (!vq_knows_device(&vq->ring, &vq->settings)) {
		vq->vote_ns = vq->vouched_ns = 0;
		return 0;
	}
	lapse_note(vq, now_ns);
	if (!is_announced(vq) || vq_device_votes(vq))
		vq->vouched_ns = vq->device.alive ? now_ns + length_ns(vq) : 0;
	if (has_lapsed(vq)) {
		vq->vote_ns = 0;
		ring_renew(vq);
	} else if (vq->active) {
		wait_shorten(vq, now_ns);
		from_ns = evidence_ns(vq, now_ns);
		vq->vote_ns = from_ns == 0 ? 0 : from_ns + length_ns(vq);
	} else if (vq->device.answered && !vq->device.votes) {
		vq->vote_ns = 0;
	}
	return vq_sooner(now_ns + length_ns(vq) / 4, mature_ns(vq) > now_ns ? mature_ns(vq) : 0);
}

void
vq_device_expire(struct vq *vq, uint64_t now_ns)
{
	struct vq_device *device = &vq->device;

	lapse_note(vq, now_ns);
	if (device->expire_ns == 0 || device->expire_ns > now_ns)
		return;
	device->expire_ns = 0;
	device->alive = device->votes = false;
	device->answered = true;
	vq->ops->log(vq->host, LOG_WARNING, "The quorum device %s has not reported within its "
	    "timeout, so its votes do not count until it reports again. Check its program on this "
	    "node.", device->name);
}
