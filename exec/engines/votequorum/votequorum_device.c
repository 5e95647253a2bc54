/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The quorum device of this node: a program that votes for one partition, because it can see
 * something that the nodes cannot, such as a witness host.  It must poll regularly.  After a change
 * of the ring the synchronisation waits for its vote, because the result may depend on it.
 *
 * A witness that no longer hears a node gives its vote to another partition, and that node's device
 * may learn of it only later.  So after a member went silent while its device voted, a vote counts
 * only when it has stood for half of the device's timeout.
 */
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include <corosync/votequorum.h>

#include "exec/engines/votequorum/votequorum_engine.h"

#define PAUSE_CHECKS	16u	/* within the time after which a vote expires */
#define WITHDRAWAL_CHECKS 2u	/* of these; then the others must know that a vote has ended */
#define PAUSE_LEAST_NS	UINT64_C(100000000)	/* A busy machine may stop a node for less. */

static bool
is_registered_as(const struct vq_device *device, const char *name)
{
	return device->client != NULL && strcmp(device->name, name) == 0;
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
	vq->device = (struct vq_device) { .client = NULL };
	state_changed(vq);
}

/* A device program may be restarted before its predecessor has ended.  Then the last vote counts
 * until the new one votes. */
static cs_error_t
device_register(struct vq *vq, struct vq_client *client, const char *name)
{
	struct vq_device *device = &vq->device;

	if (device->client != NULL && !is_registered_as(device, name))
		return CS_ERR_EXIST;
	client->was_device = true;
	client->was_removed = false;
	if (device->client != NULL) {
		device->client = client;
		return CS_OK;
	}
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

	if (ask->ring_seq != vq->ring_id.seq || ask->ring_rep != vq->ring_id.rep)
		return CS_ERR_MESSAGE_ERROR;
	device->alive = true;
	device->votes = ask->value != 0;
	device->answered = true;
	device->expire_ns = device->vote_ns = now_ns + vq->settings.device_timeout_ns;
	if (!device->votes)
		device->mature_ns = 0;
	else if (device->mature_ns == 0)
		device->mature_ns = now_ns + vq->settings.device_timeout_ns / 2;
	if (device->mature_ns > now_ns)
		vq_timer_set(vq, VQ_TIMER_LOOK, device->mature_ns);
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
	else if (device->client == NULL || (client->was_device && device->client != client))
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
	if (vq->device.client != client || client == NULL)
		return;
	vq->ops->log(vq->host, LOG_WARNING, "The quorum device %s has ended, so its votes do not "
	    "count any more.", vq->device.name);
	device_end(vq);
}

void
vq_device_remove(struct vq *vq)
{
	if (vq->device.client == NULL)
		return;
	vq->device.client->was_removed = true;
	vq->ops->log(vq->host, LOG_NOTICE, "The quorum device %s does not vote any more, because "
	    "no device is configured.", vq->device.name);
	device_end(vq);
}

void
vq_device_ring(struct vq *vq)
{
	struct vq_device *device = &vq->device;

	device->answered = vq->device_votes_old = false;
	if (device->alive)
		device->expire_ns = vq_now_ns(vq) + vq->settings.device_sync_timeout_ns;
	vq_lease_look(vq);
}

static bool
is_mature(const struct vq *vq)
{
	for (size_t i = 0; i < vq->node_count; i++) {
		if (vq->node[i].rival && !vq->node[i].removed)
			return vq->device.mature_ns != 0 && vq->device.mature_ns <= vq_now_ns(vq);
	}
	return true;
}

bool
vq_device_votes(const struct vq *vq)
{
	return vq->device.answered && vq->device.votes && is_mature(vq);
}

bool
vq_device_is_awaited(const struct vq *vq)
{
	return vq->device.alive && (!vq->device.answered || (vq->device.votes && !is_mature(vq)));
}

void
vq_device_expire(struct vq *vq, uint64_t now_ns)
{
	struct vq_device *device = &vq->device;

	if (device->mature_ns > now_ns)
		vq_timer_set(vq, VQ_TIMER_LOOK, device->mature_ns);
	if (device->expire_ns == 0 || device->expire_ns > now_ns)
		return;
	device->expire_ns = device->mature_ns = 0;
	device->alive = device->votes = false;
	device->answered = true;
	vq->ops->log(vq->host, LOG_WARNING, "The quorum device %s has not polled in time, so its "
	    "votes do not count until it does.", device->name);
}

/* --- pauses of this node --- */

static uint64_t
at_least(uint64_t ns)
{
	return ns > PAUSE_LEAST_NS ? ns : PAUSE_LEAST_NS;
}

/* A pause that is longer may outlast the votes of the devices. */
static uint64_t
pause_least_ns(const struct vq *vq)
{
	const uint64_t timeout_ns = vq->settings.device_timeout_ns;

	return at_least(timeout_ns / 2 - timeout_ns / PAUSE_CHECKS);
}

void
vq_pause_watch(struct vq *vq)
{
	vq_timer_set(vq, VQ_TIMER_PAUSE, vq->settings.file.device_votes == 0 ? 0
	    : vq_now_ns(vq) + at_least(vq->settings.device_timeout_ns / PAUSE_CHECKS));
}

/* A vote lasts only for a while after this node could have learned of its end.  It hears its own
 * device directly, and the others only while their ring delivers.  Of the half timeout, they
 * get WITHDRAWAL_CHECKS to send the news. */
static uint64_t
vote_until_ns(const struct vq *vq, const struct vq_member *member)
{
	const uint64_t timeout_ns = vq->settings.device_timeout_ns;
	const uint64_t span_ns = at_least(timeout_ns / 2 - timeout_ns / PAUSE_CHECKS
	    * WITHDRAWAL_CHECKS);

	if ((member->flags & VQ_INFO_DEVICE_VOTES) == 0 || vq->device_votes_expired)
		return 0;
	if (member->node_id == vq->own_id)
		return vq->device.votes ? vq->device.vote_ns : 0;
	return vq->active ? vq->ops->flowed_ns(vq->host) + span_ns : 0;
}

uint64_t
vq_device_until_ns(const struct vq *vq)
{
	const uint64_t awake_ns = vq->timer[VQ_TIMER_PAUSE] == 0 ? UINT64_MAX
	    : vq->timer[VQ_TIMER_PAUSE] + pause_least_ns(vq);
	uint64_t until_ns = 0;

	for (size_t i = 0; i < vq->ring.count; i++) {
		const uint64_t at_ns = vote_until_ns(vq, &vq->ring.member[i]);

		until_ns = at_ns > until_ns ? at_ns : until_ns;
	}
	return until_ns < awake_ns ? until_ns : awake_ns;
}

static void
ring_renew(const struct vq *vq)
{
	const struct cs_value yes = { CS_VALUE_STRING, "yes", sizeof "yes" };

	(void) vq->store->set(vq->host, NULL, "runtime.force_gather", &yes);
}

/* A congested ring may take long to deliver the end of this node's vote.  A new ring does not. */
static void
withdrawal_check(struct vq *vq)
{
	const struct vq_member *own = vq_member_find(&vq->ring, vq->own_id);

	if (!vq->active || vq->device.votes || own == NULL
	    || (own->flags & VQ_INFO_DEVICE_VOTES) == 0) {
		vq->withdrawal_checks = 0;
	} else if (++vq->withdrawal_checks == WITHDRAWAL_CHECKS) {
		vq->ops->log(vq->host, LOG_WARNING, "The ring has not delivered in time that the "
		    "quorum device stopped voting, so a new one is formed.");
		ring_renew(vq);
	}
}

/* When all nodes of a ring were stopped, the votes of their devices may have expired, and the
 * devices may vote for another partition now.  So the votes do not count any more, and a new ring
 * is formed, in which the devices vote again. */
void
vq_pause_check(struct vq *vq, uint64_t late_ns)
{
	vq_pause_watch(vq);
	if (!vq->device_votes_expired && late_ns >= pause_least_ns(vq)
	    && vq_any_has(&vq->ring, VQ_INFO_DEVICE_VOTES)) {
		vq->ops->log(vq->host, LOG_WARNING, "This node was stopped for %llu ms. The votes "
		    "of quorum devices do not count until they are repeated in a new ring.",
		    (unsigned long long) (late_ns / VQ_MS_NS));
		vq->device_votes_expired = true;
	}
	vq->device_votes_old |= late_ns >= pause_least_ns(vq);
	withdrawal_check(vq);
	if (vq->device_votes_expired && vq->active)
		ring_renew(vq);
}
