/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What an administrator sees of the witness: log lines, keys, and events in the flight record.
 */
#include <inttypes.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/text.h>

#include <corosync/util/hash.h>
#include "exec/base/witness_child.h"
#include "exec/engines/votequorum/votequorum_engine.h"

#define PREFIX		VQ_KEY_PREFIX "witness."
#define LINE_BYTES	256u
#define STEP_MS		100u	/* so that the key claim_time does not change with each read */
#define ADVICE		" Run 'corosync-setup witness' to make a new one."

static const struct {
	const char *state, *event, *reason, *advice;
} healths[] = {
	[VQ_HEALTH_UNKNOWN] = { "unknown", nullptr, "it has not been read yet", "" },
	[VQ_HEALTH_OK] = { "ok", "witness: works", "", "" },
	[VQ_HEALTH_HANGS] = { "hangs", "witness: hangs", "it does not answer", "" },
	[VQ_HEALTH_FAILS] = { "fails", "witness: fails", "it cannot be ", "" },
	[VQ_HEALTH_INVALID] = { "invalid", "witness: invalid", "it is damaged, or belongs to "
	    "another cluster or node list", ADVICE },
	[VQ_HEALTH_RESTORED] = { "restored", "witness: restored", "its data is older than this "
	    "node has read before, so the storage was restored, cloned or cached", ADVICE },
	[VQ_HEALTH_UNUSED] = { "unused", nullptr, "", "" },
	[VQ_HEALTH_OUTSIDER] = { "unused", nullptr, "votequorum does not run on node ", "" },
	[VQ_HEALTH_SLOW] = { "slow", "witness: works", "the six reads and writes for its vote take "
	    "longer than witness_timeout", " Raise that timeout, or use faster storage." },
};

static const char *const faults[] = {
	[VQ_WITNESS_FINE] = "corosync.conf on this node differs from the votes that are in effect",
	[VQ_WITNESS_BAD_ID] = "corosync.conf lacks its path or a valid witness_id",
	[VQ_WITNESS_OTHER_NODES] = "it was made for another node list",
	[VQ_WITNESS_COUNT] = "the number of nodes is odd or above 16",
	[VQ_WITNESS_VOTES] = "the nodes do not have one vote each",
	[VQ_WITNESS_SETTING] = "a quorum device, last_man_standing or allow_downscale is set",
};

static enum vq_health
health_of(const struct vq *vq)
{
	if (vq->claim.head.id == 0)
		return VQ_HEALTH_UNUSED;
	if (vq_witness_outsider(vq) != 0)
		return VQ_HEALTH_OUTSIDER;
	if (vq->claim.health == VQ_HEALTH_OK && vq_forecast_is_slow(vq))
		return VQ_HEALTH_SLOW;
	return vq->claim.health;
}

static int
error_of(const struct vq_claim *claim)
{
	return -(claim->read_error < 0 ? claim->read_error : claim->write_error);
}

static void
reason_add(const struct vq *vq, struct text *text)
{
	const enum vq_health health = health_of(vq);

	if (health == VQ_HEALTH_FAILS && error_of(&vq->claim) == WITNESS_WRITE_HANGS) {
		text_add(text, "an earlier write of this node hangs; bring the old mount or disk "
		    "back, or restart this machine");
		return;
	}
	text_add(text, "%s", health == VQ_HEALTH_UNUSED ? faults[vq->settings.witness_fault]
	    : healths[health].reason);
	if (health == VQ_HEALTH_FAILS)
		text_add(text, "%s (%s)", vq->claim.read_error < 0 ? "read" : "written",
		    strerror(error_of(&vq->claim)));
	if (health == VQ_HEALTH_OUTSIDER)
		text_add(text, "%" PRIu32, vq_witness_outsider(vq));
}

static void
nodes_add(const struct vq *vq, uint32_t places, struct text *text)
{
	for (uint32_t i = 0; i < vq->claim.head.count; i++) {
		if ((places >> i & 1) != 0)
			text_add(text, "%s%" PRIu32, (places & ((1u << i) - 1)) != 0 ? " " : "",
			    vq->claim.head.node_id[i]);
	}
}

bool
vq_witness_remedy(const struct vq *vq, struct text *text)
{
	const bool is_unusable = health_of(vq) > VQ_HEALTH_OK && health_of(vq) != VQ_HEALTH_SLOW;

	if (vq_witness_file(vq) == 0 || vq_witness_lead(vq) != 0 || vq_witness_has_vote(vq))
		return false;
	if (is_unusable && !vq->witness.lost) {
		text_add(text, " The witness cannot give its vote, because ");
		reason_add(vq, text);
		text_add(text, ".");
	} else if (!vq->witness.lost && !vq->remembers) {
		text_add(text, " The witness cannot give its vote, because this node has no stored "
		    "votes in its state directory. If the absent nodes are powered off, "
		    "'corosync-quorumtool -e' forces quorum.");
	} else if (!vq->witness.lost) {
		text_add(text, " Quorum waits for the vote of the witness.");
	} else if (vq->claim.known.heirs == 0) {
		text_add(text, " The witness cannot give its vote, because the cluster has not "
		    "been complete since the witness was created. Start all nodes.");
	} else {
		text_add(text, " The witness belongs to %s ",
		    __builtin_popcount(vq->claim.known.heirs) == 1 ? "node" : "the nodes");
		nodes_add(vq, vq->claim.known.heirs, text);
		text_add(text, ", which continued without these members or stopped later. Start or "
		    "reconnect the absent nodes. If they are powered off, 'corosync-quorumtool -e' "
		    "forces quorum, but the data here may be outdated.");
	}
	return true;
}

/* A change of the voters leaves the witness unused for a moment, so that gets no line. */
static void
health_log(struct vq *vq, enum vq_health health, const char *reason)
{
	const enum vq_health before = vq->witness.logged;

	if (health == before || health == VQ_HEALTH_UNKNOWN)
		return;
	vq->witness.logged = health == VQ_HEALTH_UNUSED ? VQ_HEALTH_UNKNOWN : health;
	if (health == VQ_HEALTH_UNUSED && before > VQ_HEALTH_OK)
		vq->ops->record(vq->host, healths[VQ_HEALTH_OK].event, 0, 0);
	if (health == VQ_HEALTH_UNUSED || (health == VQ_HEALTH_OK && before == VQ_HEALTH_UNKNOWN))
		return;
	if (healths[health].event != nullptr)
		vq->ops->record(vq->host, healths[health].event, (uint64_t) error_of(&vq->claim),
		    0);
	if (health == VQ_HEALTH_OK)
		vq->ops->log(vq->host, LOG_NOTICE, "The witness %s works again.", vq->claim.path);
	else
		vq->ops->log(vq->host, LOG_WARNING, "The witness %s cannot give its vote to this "
		    "node, because %s.%s", vq->claim.path, reason, healths[health].advice);
}

static void
key_set(const struct vq *vq, const char *name, uint32_t type, const void *data, size_t len)
{
	const struct cs_value value = { type, data,
	    type == CS_VALUE_STRING ? strlen(data) + 1 : len };

	(void) vq->store->set(vq->host, nullptr, name, &value);
}

static void
flag_set(const struct vq *vq, const char *name, uint8_t flag)
{
	key_set(vq, name, CS_VALUE_UINT8, &flag, sizeof flag);
}

/* With two_node, sbd resets a node that has lost its disks and its peer, whatever quorum says. */
static void
two_node_publish(struct vq *vq, bool in_effect)
{
	const bool hides = in_effect && vq->witness.file_has_two_node;

	if (hides != vq->witness.hides_two_node)
		flag_set(vq, vq_key_names[VQ_KEY_TWO_NODE], !hides);
	vq->witness.hides_two_node = hides;
}

struct facts {				/* all that the keys depend on; it has no padding */
	uint64_t number;
	uint32_t health, in_effect, has_vote, heirs, able, detail, protects, claim_ms;
};

static void
keys_set(struct vq *vq, const struct facts *facts)
{
	struct text reason = TEXT_NEW(LINE_BYTES), heirs = TEXT_NEW(LINE_BYTES);
	struct text able = TEXT_NEW(LINE_BYTES);

	reason_add(vq, &reason);
	nodes_add(vq, facts->heirs, &heirs);
	nodes_add(vq, facts->able, &able);
	key_set(vq, PREFIX "state", CS_VALUE_STRING, healths[facts->health].state, 0);
	key_set(vq, PREFIX "reason", CS_VALUE_STRING, reason.str, 0);
	key_set(vq, PREFIX "heirs", CS_VALUE_STRING, heirs.str, 0);
	key_set(vq, PREFIX "able", CS_VALUE_STRING, able.str, 0);
	key_set(vq, PREFIX "number", CS_VALUE_UINT64, &facts->number, sizeof facts->number);
	flag_set(vq, VQ_KEY_IN_EFFECT, facts->in_effect != 0);
	flag_set(vq, PREFIX "has_vote", facts->has_vote != 0);
	flag_set(vq, PREFIX "protects", facts->protects != 0);
	key_set(vq, PREFIX "claim_time", CS_VALUE_UINT32, &facts->claim_ms, sizeof facts->claim_ms);
	health_log(vq, facts->health, reason.str);
}

static void
keys_remove(struct vq *vq)
{
	struct cs_value value;
	const char *key = "";

	while (vq->store->next(vq->host, PREFIX, key, &key, &value) == 0)
		(void) vq->store->remove(vq->host, nullptr, key);
	vq->witness.reported = 0;
	vq->witness.logged = VQ_HEALTH_UNKNOWN;
}

void
vq_witness_report(struct vq *vq)
{
	const struct vq_claim *claim = &vq->claim;
	struct facts facts = { .in_effect = (vq->ring.record.current.flags & VQ_WITNESSED) != 0 };

	two_node_publish(vq, facts.in_effect);
	if (!facts.in_effect && vq->settings.witness.id == 0
	    && vq->settings.witness_fault == VQ_WITNESS_FINE) {
		if (vq->witness.reported != 0)
			keys_remove(vq);
		return;
	}
	facts.health = health_of(vq);
	facts.detail = vq_witness_outsider(vq) + (uint32_t) error_of(claim)
	    + vq->settings.witness_fault;
	facts.has_vote = vq_witness_has_vote(vq) && vq_witness_lead(vq) == 0;
	facts.number = claim->head.id != 0 ? claim->known.number : 0;
	facts.heirs = claim->head.id != 0 ? claim->known.heirs : 0;
	facts.able = vq_forecast_able(vq);
	facts.protects = vq_forecast_protects(vq);
	facts.claim_ms = (uint32_t) (vq_forecast_claim_ns(vq) / MS_NS / STEP_MS + 1) * STEP_MS;
	if (vq->witness.reported != hash_bytes(&facts, sizeof facts))
		keys_set(vq, &facts);
	vq->witness.reported = hash_bytes(&facts, sizeof facts);
}
