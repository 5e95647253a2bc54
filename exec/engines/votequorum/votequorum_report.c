/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What an administrator sees of quorum: log lines, keys and the flight record.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/text.h>
#include <corosync/votequorum.h>

#include "exec/engines/votequorum/votequorum_engine.h"

#define WAIT_PREFIX	VQ_KEY_PREFIX "wait."
#define LINE_BYTES	1024u
#define DELAY_MAX_NS	SEC_NS	/* of a line, when a disk is slow */
#define QUIET_NS	(250 * MS_NS)	/* shorter waits belong to each change of the ring */

/* " 1 2 5": nodes.  Those that do not fit are left out. */
static void
node_add(struct text *text, uint32_t node_id)
{
	if (text->len + 16 < text->size)
		text_add(text, " %" PRIu32, node_id);
}

static bool
is_voter(const struct vq *vq, uint32_t node_id)
{
	const struct vq_voters *voters = &vq->ring.record.current;

	return vq_voter_find(voters, node_id) != nullptr || voters->epoch == 0
	    || voters->count == 0;
}

static bool
is_present(const struct vq *vq, uint32_t node_id)
{
	return vq_member_find(&vq->ring, node_id) != nullptr;
}

/* The voters behind the result. */
static const struct vq_voters *
voters_of(const struct vq *vq)
{
	return vq->result.lack == VQ_LACK_ALL_NODES ? vq_voters_awaited(&vq->ring)
	    : vq->result.voters;
}

/* The absent nodes whose return would add votes.  Returns these votes. */
static uint32_t
absent_find(const struct vq *vq, struct text *absent)
{
	const struct vq_voters *voters = voters_of(vq);
	uint32_t votes = 0;

	for (size_t i = 0; i < voters->count; i++) {
		if (voters->voter[i].votes == 0 || is_present(vq, voters->voter[i].node_id))
			continue;
		votes += voters->voter[i].votes;
		node_add(absent, voters->voter[i].node_id);
	}
	for (size_t i = 0; i < vq->node_count && voters->count == 0; i++) {
		if (vq->node[i].state == VOTEQUORUM_NODESTATE_MEMBER)
			continue;
		votes += vq->node[i].votes;
		node_add(absent, vq->node[i].node_id);
	}
	return votes;
}

/* Half of the votes is enough here, because the node that decides is present. */
static bool
half_suffices(const struct vq *vq)
{
	const uint32_t tie_node = voters_of(vq)->tie_node;

	return tie_node != 0 && vq->result.expected_votes % 2 == 0 && is_present(vq, tie_node);
}

/* 0: the votes suffice, so something else is missing. */
static uint32_t
missing_votes(const struct vq *vq)
{
	const uint32_t needed = vq->result.quorum_votes - (half_suffices(vq) ? 1 : 0);

	return needed > vq->result.total_votes ? needed - vq->result.total_votes : 0;
}

/* What brings quorum back beside any nodes with enough votes. */
struct other_way {
	char what[80];			/* "": there is none */
	uint32_t votes;			/* of other nodes, which are needed as well */
};

static struct other_way
other_way_find(const struct vq *vq, uint32_t missing)
{
	const struct vq_result *result = &vq->result;
	const uint32_t tie_node = voters_of(vq)->tie_node;
	struct other_way way = { .what = "" };
	uint32_t votes = voters_of(vq)->device_votes;

	if (votes > 0 && !vq_any_has(&vq->ring, VQ_INFO_DEVICE_VOTES)) {
		(void) snprintf(way.what, sizeof way.what, "the quorum device votes for this "
		    "partition");
		way.votes = missing > votes && !vq_any_has(&vq->ring, VQ_INFO_MASTER_WINS)
		    ? missing - votes : 0;
	} else if (tie_node != 0 && result->expected_votes % 2 == 0 && missing > 1
	    && !is_present(vq, tie_node)) {
		const struct vq_node unknown = { .node_id = tie_node };

		votes = vq_votes_of(vq, &unknown);
		way.votes = missing - 1 > votes ? missing - 1 - votes : 0;
		(void) snprintf(way.what, sizeof way.what, "node %" PRIu32 "%s", tie_node,
		    way.votes > 0 ? "" : " joins");
	}
	return way;
}

static const char *
plural(uint32_t count)
{
	return count == 1 ? "" : "s";
}

/* Too few votes are present. */
static void
votes_remedy(const struct vq *vq, uint32_t absent_votes, struct text *text)
{
	const uint32_t missing = missing_votes(vq);
	const struct other_way way = other_way_find(vq, missing);

	if (voters_of(vq)->count > 0 && absent_votes < missing && way.what[0] == '\0') {
		text_add(text, " Quorum needs %" PRIu32 " more vote%s, and the "
		    "absent nodes have %" PRIu32 ". 'corosync-quorumtool -e' changes the expected "
		    "votes.", missing, plural(missing), absent_votes);
		return;
	}
	text_add(text, " Quorum returns when nodes with %" PRIu32
	    " more vote%s join", missing, plural(missing));
	if (half_suffices(vq))
		text_add(text, ", because half of the votes "
		    "with node %" PRIu32 " is enough", voters_of(vq)->tie_node);
	if (way.what[0] != '\0')
		text_add(text, ", or when %s", way.what);
	if (way.votes > 0)
		text_add(text, " and nodes with %" PRIu32
		    " more vote%s join", way.votes, plural(way.votes));
	text_add(text, ".");
}

/* Why there is no quorum if that is not a matter of missing votes, or NULL. */
static const char *
reason_find(const struct vq *vq, uint32_t absent_votes)
{
	const enum vq_lack lack = vq->result.lack;

	if (vq->awaits_pmxcfs)
		return " This node waits until pmxcfs has connected here and on the other nodes.";
	if (vq->outdated)
		return " The configuration of this node is outdated.";
	if (lack == VQ_LACK_NOTHING && !vq->device.votes && !vq_holds(&vq->ring, nullptr, false))
		return " The quorum device does not vote for this node.";
	if (lack == VQ_LACK_NOTHING)
		return " Too few members have responded recently, so they may have formed a "
		    "membership without this node.";
	if (lack == VQ_LACK_FREEDOM && vq_any_has(&vq->ring, VQ_INFO_OUTDATED))
		return vq->has_pmxcfs ? " A member does not count towards quorum, because it waits "
		    "for pmxcfs or its configuration is outdated."
		    : " A member does not count towards quorum, because its configuration is "
		    "outdated.";
	if (lack == VQ_LACK_FREEDOM)
		return " Quorum waits until absent nodes can no longer count on these members. "
		    "An absent node may still be quorate with their votes until it joins or the "
		    "failure timeout has passed.";
	if (lack == VQ_LACK_ALL_NODES && absent_votes == 0)
		return " Quorum waits for nodes that have not joined yet (wait_for_all). "
		    "'corosync-quorumtool -e' changes the expected votes.";
	if (lack == VQ_LACK_ALL_NODES || (vq->settings.wait_for_all && absent_votes > 0
	    && !vq_any_has(&vq->ring, VQ_INFO_WAITED)))
		return " Quorum waits until all nodes have been present once (wait_for_all).";
	if (lack == VQ_LACK_MEMORY)
		return " A member has no stored votes in its state directory, so it may have "
		    "missed a change of the votes. Start the absent nodes. If they are powered "
		    "off, 'corosync-quorumtool -e' forces quorum.";
	if (lack == VQ_LACK_OLD_VOTES)
		return " The new votes of the configuration do not count yet, because absent nodes "
		    "may have quorum with the old ones. If they are powered off, delete them from "
		    "the node list, or force quorum with 'corosync-quorumtool -e'.";
	if (vq->ring.too_many_files)
		return " The members have too many different node lists. Copy one corosync.conf "
		    "to all nodes, and reload it.";
	return nullptr;
}

/* What would bring quorum back. */
static void
remedy_find(const struct vq *vq, uint32_t absent_votes, struct text *text)
{
	const char *why = reason_find(vq, absent_votes);

	if ((why == nullptr || vq->result.lack == VQ_LACK_NOTHING) && !vq->outdated
	    && vq_witness_remedy(vq, text))
		return;
	if (why != nullptr)
		text_add(text, "%s", why);
	else
		votes_remedy(vq, absent_votes, text);
}

/* Members that came after quorum was lost. */
static void
newcomers_find(const struct vq *vq, struct text *text)
{
	struct text nodes = TEXT_NEW(LINE_BYTES);

	for (size_t i = 0; i < vq->node_count; i++) {
		if (vq->node[i].heard && !is_voter(vq, vq->node[i].node_id))
			node_add(&nodes, vq->node[i].node_id);
	}
	if (nodes.len > 0)
		text_add(text, " The votes of these nodes do not count until "
		    "they have been in a partition with quorum:%.*s. 'corosync-quorumtool -e' can "
		    "force quorum in this partition.", (int) LINE_BYTES - 160, nodes.str);
}

/* These members have another provider, or none. */
static void
voteless_log(const struct vq *vq)
{
	for (size_t i = 0; i < vq->node_count; i++) {
		if (vq->node[i].state == VOTEQUORUM_NODESTATE_MEMBER && !vq->node[i].heard)
			vq->ops->log(vq->host, LOG_WARNING, "Node %" PRIu32 " does not run "
			    "votequorum. Its votes do not count, and it provides service even "
			    "without quorum. Check quorum.provider in its corosync.conf.",
			    vq->node[i].node_id);
	}
}

/* One line says all, with the lists of nodes at its end, because they can be long. */
void
vq_report_now(struct vq *vq)
{
	const struct vq_result *result = &vq->result;
	const bool quorate = vq->told.quorate;
	struct text members = TEXT_NEW(LINE_BYTES), absent = TEXT_NEW(LINE_BYTES);
	struct text remedy = TEXT_NEW(2 * LINE_BYTES);
	uint32_t absent_votes = absent_find(vq, &absent);

	for (size_t i = 0; i < vq->node_count; i++) {
		if (vq->node[i].state == VOTEQUORUM_NODESTATE_MEMBER)
			node_add(&members, vq->node[i].node_id);
	}
	if (!quorate)
		remedy_find(vq, absent_votes, &remedy);
	else if (result->total_votes < result->quorum_votes && result->voters->tie_node != 0)
		text_add(&remedy, " This partition has the node that breaks ties.");
	if (result->lack == VQ_LACK_VOTES)
		newcomers_find(vq, &remedy);
	vq->ops->log(vq->host, vq->was_quorate && !quorate ? LOG_WARNING : LOG_NOTICE, "%s %" PRIu32
	    " of %" PRIu32 " votes are present, and the quorum is %" PRIu32 ".%s "
	    "Members:%s.%s%s%s", quorate ? "This node is quorate." : "This node is not quorate.",
	    result->total_votes, result->expected_votes, result->quorum_votes, remedy.str,
	    members.str, absent.len > 0 ? " Absent:" : "", absent.str, absent.len > 0 ? "." : "");
	vq->was_quorate = quorate;
	vq->timer[VQ_TIMER_REPORT] = 0;
	if (vq->active)
		voteless_log(vq);
}

/* Until the voters have followed a change of the ring, the numbers do not fit the members. */
void
vq_report(struct vq *vq)
{
	struct vq_voters next;

	if (!vq->told.quorate || !vq_propose(&vq->settings, &vq->ring, false, &next))
		vq_report_now(vq);
	else if (vq->timer[VQ_TIMER_REPORT] == 0)
		vq_timer_set(vq, VQ_TIMER_REPORT, vq_now_ns(vq) + DELAY_MAX_NS);
}

/* --- the flight record --- */

static bool
is_same_result(const struct vq_result *a, const struct vq_result *b)
{
	return a->rule == b->rule && a->set_rule == b->set_rule
	    && a->total_votes == b->total_votes && a->expected_votes == b->expected_votes;
}

/* corosync-vqsim prints the text after "quorum: " for its command "why". */
void
vq_result_record(struct vq *vq, const struct vq_result *before)
{
	const struct vq_result *result = &vq->result;
	struct text text = TEXT_NEW(128);

	if (vq->recorded_seq == vq->ring_id.seq && is_same_result(result, before))
		return;
	vq->recorded_seq = vq->ring_id.seq;
	text_add(&text, "quorum: R%d (%s)", (int) result->rule, vq_rule_name(result->rule));
	if (result->set_rule != VQ_RULE_NONE)
		text_add(&text, " by R%d (%s)", (int) result->set_rule,
		    vq_rule_name(result->set_rule));
	vq->ops->record(vq->host, text.str, result->total_votes, result->expected_votes);
}

/* --- keys --- */

static void
key_u32(const struct vq *vq, const char *name, uint32_t number)
{
	const struct cs_value value = { CS_VALUE_UINT32, &number, sizeof number };

	(void) vq->store->set(vq->host, nullptr, name, &value);
}

static void
key_u8(const struct vq *vq, const char *name, uint8_t number)
{
	const struct cs_value value = { CS_VALUE_UINT8, &number, sizeof number };

	(void) vq->store->set(vq->host, nullptr, name, &value);
}

void
vq_keys_set(struct vq *vq)
{
	uint32_t lowest = 0, highest = 0;

	for (size_t i = 0; i < vq->node_count; i++) {
		if (vq->node[i].state != VOTEQUORUM_NODESTATE_MEMBER)
			continue;
		lowest = lowest == 0 ? vq->node[i].node_id : lowest;
		highest = vq->node[i].node_id;
	}
	key_u32(vq, VQ_KEY_PREFIX "this_node_id", vq->own_id);
	key_u32(vq, VQ_KEY_PREFIX "lowest_node_id", lowest);
	key_u32(vq, VQ_KEY_PREFIX "highest_node_id", highest);
	key_u32(vq, VQ_KEY_PREFIX "ev_barrier", vq->result.expected_votes);
	if (vq->settings.tracks_expected || (vq->settings.file.flags & VQ_DOWNSCALES) != 0)
		key_u32(vq, VQ_KEY_PREFIX "ev_tracking_barrier", vq->result.expected_votes);
	key_u8(vq, VQ_KEY_PREFIX "two_node", vq_has_two_node(vq));
	if (vq->settings.wait_for_all)
		key_u8(vq, VQ_KEY_PREFIX "wait_for_all_status", !vq->waited);
	key_u32(vq, VQ_KEY_PREFIX "atb_type", vq->settings.tie);
	if (vq->settings.file.device_votes > 0 || vq->device.client != nullptr) {
		key_u8(vq, VQ_KEY_PREFIX "qdevice_can_operate", 1);
		key_u8(vq, VQ_KEY_PREFIX "qdevice_master_wins", vq->device.master_wins);
	}
}

/* --- waits --- */

static const char *const awaited[VQ_WAIT_COUNT] = {
	[VQ_WAIT_PAUSED] = "the other nodes to answer after a pause of this node",
	[VQ_WAIT_LEASES] = "the members to confirm the new membership",
	[VQ_WAIT_DEVICE] = "the vote of the quorum device",
	[VQ_WAIT_WITNESS] = "the vote of the witness",
	[VQ_WAIT_BOUND] = "absent nodes to stop counting the votes of these members",
};

static uint32_t
seconds_until(uint64_t end_ns, uint64_t now_ns)
{
	return (uint32_t) ((ns_later(end_ns, now_ns + 1) - now_ns + SEC_NS - 1) / SEC_NS);
}

/* The wait for the first leases begins again and again while the ring delivers nothing. */
static bool
has_limit(size_t reason)
{
	return reason != VQ_WAIT_LEASES;
}

/* The keys name the reason that ends last. */
static void
wait_keys_set(struct vq *vq, const struct vq_waits *waits, uint64_t now_ns)
{
	const enum vq_reason last = waits->last;

	if (last != VQ_WAIT_NONE) {
		const struct cs_value words = { CS_VALUE_STRING, awaited[last],
		    strlen(awaited[last]) + 1 };
		const uint32_t seconds = seconds_until(waits->end_ns[last], now_ns);

		if (has_limit(last))
			key_u32(vq, WAIT_PREFIX "seconds", seconds);
		else
			(void) vq->store->remove(vq->host, nullptr, WAIT_PREFIX "seconds");
		(void) vq->store->set(vq->host, nullptr, WAIT_PREFIX "reason", &words);
	} else if (vq->has_wait_keys) {
		(void) vq->store->remove(vq->host, nullptr, WAIT_PREFIX "reason");
		(void) vq->store->remove(vq->host, nullptr, WAIT_PREFIX "seconds");
		memset(vq->said_ns, 0, sizeof vq->said_ns);
	}
	vq->has_wait_keys = last != VQ_WAIT_NONE;
}

/* A reason gets a further line only if it may outlast the time that the log has named. */
void
vq_waits_report(struct vq *vq, uint64_t now_ns)
{
	const bool doubts = vq->doubt_ns != 0 && vq->told.quorate;
	struct vq_waits waits = { .last = VQ_WAIT_NONE };

	if (!vq->has_wait_keys && now_ns < (doubts ? vq->doubt_ns : vq->formed_ns) + QUIET_NS)
		return;
	if (doubts)
		vq_waits_of_doubt(vq, now_ns, &waits);
	if (vq->holds_up)
		vq_waits_of_sync(vq, now_ns, &waits);
	for (size_t i = 0; i < VQ_WAIT_COUNT; i++) {
		const uint32_t seconds = seconds_until(waits.end_ns[i], now_ns);

		if (waits.end_ns[i] <= vq->said_ns[i])
			continue;
		vq->said_ns[i] = has_limit(i) ? now_ns + seconds * SEC_NS : UINT64_MAX;
		if (has_limit(i))
			vq->ops->log(vq->host, LOG_NOTICE, "Quorum waits for %s, for at most %"
			    PRIu32 " s.", awaited[i], seconds);
		else
			vq->ops->log(vq->host, LOG_NOTICE, "Quorum waits for %s.", awaited[i]);
	}
	wait_keys_set(vq, &waits, now_ns);
}
