/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Log lines about the membership.  Lines that Corosync's 1.x to 3.x generations also have begin
 * with the same words, because people and tools search for them.
 */
#include <inttypes.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/hash.h>
#include "exec/observer/internal.h"

#define LINE_BYTES		2048u
/* Between two similar lines: */
#define NOTICE_PAUSE_NS		(10 * SEC_NS)
#define MISTAKE_PAUSE_NS	(60 * SEC_NS)	/* about a wrong configuration */
#define ANEW_PAUSE_NS		(60 * SEC_NS)	/* about rings of this node alone */
#define VERSION_SEALED		2u	/* exec/crypto/crypto.h */
#define PROCESSOR_FAILED	"A processor failed, forming new configuration: "
#define NOT_ANSWERING		"replies lost"

static bool
contains(const struct totem_member *member, size_t count, const struct totem_member *one)
{
	for (size_t i = 0; i < count; i++)
		if (member[i].node_id == one->node_id && member[i].incarnation == one->incarnation)
			return true;
	return false;
}

/* The line that Corosync has had since 1.x. */
static void
say_membership(struct observer *o, const struct totem_configuration *config)
{
	struct text line = TEXT_NEW(LINE_BYTES);
	size_t joined_count = 0, left_count = 0;

	text_add(&line, "A new membership (%" PRIu32 ".%" PRIx64 ") was formed.", config->ring.rep,
	    config->ring.seq);
	for (size_t i = 0; i < config->member_count; i++) {
		if (contains(o->notices.moved, o->notices.moved_count, &config->members[i]))
			continue;
		text_add(&line, "%s %" PRIu32, joined_count++ == 0 ? " Members joined:" : "",
		    config->members[i].node_id);
	}
	for (size_t i = 0; i < o->notices.previous_count; i++) {
		if (contains(o->notices.moved, o->notices.moved_count, &o->notices.previous[i]))
			continue;
		if (left_count++ == 0)
			text_add(&line, "%s left:", joined_count == 0 ? " Members" : "");
		text_add(&line, " %" PRIu32, o->notices.previous[i].node_id);
	}
	if (joined_count + left_count == 0)
		text_add(&line, " Members unchanged.");
	observer_say(o, LOG_NOTICE, "%s", line.str);
}

/* This node was alone and has formed a ring of itself again.  (When a ring of several nodes is
 * formed again, the programs of all of them were interrupted, so that is always logged.) */
static bool
is_alone_anew(const struct observer *o, const struct totem_configuration *config)
{
	return config->member_count == 1 && config->left_count == 0
	    && o->notices.previous_count == 1 && o->notices.moved_count == 1
	    && contains(o->notices.previous, 1, &config->members[0])
	    && contains(o->notices.moved, 1, &config->members[0]);
}

/* Names the members that did not move with this node.  `returned`: those of the last ring, which
 * continued without this node, for example while it was stopped.  The others are in the line about
 * the membership already, so only their names are news. */
static void
say_arrivals(struct observer *o, const struct totem_configuration *config, bool returned)
{
	const char *head = returned ? "These nodes had continued without this node and are members"
	    " again:" : "These nodes have joined:";
	struct text line = TEXT_NEW(LINE_BYTES);

	for (size_t i = 0; i < config->member_count; i++) {
		const struct totem_member *one = &config->members[i];
		const char *name = observed_name(o, one->node_id);

		if (contains(o->notices.moved, o->notices.moved_count, one)
		    || (name == nullptr && !returned)
		    || contains(o->notices.previous, o->notices.previous_count, one) != returned)
			continue;
		text_add(&line, name == nullptr ? "%s %" PRIu32 : "%s %" PRIu32 " (%s)",
		    line.len == 0 ? head : "", one->node_id, name);
	}
	if (line.len > 0)
		observer_say(o, LOG_NOTICE, "%s.", line.str);
}

/* The core gives up a member as silent when it gets no answer, although other frames of it may
 * still arrive.  The verdict was given within the last `ago_ns`. */
static bool
is_silent_but_heard(const struct observer *o, uint32_t node_id, enum totem_cause cause,
    uint64_t ago_ns)
{
	const struct heard *heard = &o->history.heard[node_id % HEARD_MAX];

	if (cause != TOTEM_CAUSE_SILENT || heard->node_id != node_id)
		return false;
	return shell_now_ns() < heard->at_ns + ago_ns + o->config.ring->timing.silence_ns / 2;
}

static const char *
cause_text(enum totem_cause cause)
{
	static const char *const text[TOTEM_CAUSE_COUNT] = {
		[TOTEM_CAUSE_SILENT] = "unresponsive", [TOTEM_CAUSE_LOSSY] = "packet loss",
		[TOTEM_CAUSE_PAUSED] = "process pause",
		[TOTEM_CAUSE_FRAME_SIZE] = "packets too large for a path",
	};

	return cause < TOTEM_CAUSE_COUNT && text[cause] != nullptr ? text[cause]
	    : totem_cause_name(cause);
}

/* Alerts count the line about a failed processor, so each membership change has at most one. */
static bool
failure_is_due(struct notices *notices)
{
	if (notices->failure_logged)
		return false;
	notices->failure_logged = true;
	return alert_is_due(&notices->failure_full_ns, shell_now_ns());
}

static void
say_failure(struct observer *o, uint32_t node_id, enum totem_cause cause)
{
	if (failure_is_due(&o->notices))
		observer_say(o, LOG_NOTICE, PROCESSOR_FAILED "node %" PRIu32 " (%s).", node_id,
		    is_silent_but_heard(o, node_id, cause, 0) ? NOT_ANSWERING : cause_text(cause));
}

static void
say_token_lost(struct observer *o, uint64_t timeout_ns)
{
	if (failure_is_due(&o->notices))
		observer_say(o, LOG_NOTICE, PROCESSOR_FAILED "token timed out (%" PRIu64 "ms).",
		    timeout_ns / MS_NS);
}

/* A node that has only learned of a failure from other members logs it too. */
static void
say_learned_failure(struct observer *o, const struct totem_configuration *config)
{
	for (size_t i = 0; i < config->left_count; i++)
		if (config->left[i].how != TOTEM_CAUSE_LEFT)
			say_failure(o, config->left[i].node_id, config->left[i].how);
	o->notices.failure_logged = false;
}

/* Which nodes left, how that was noticed, and how long the change took. */
static void
say_departures(struct observer *o, const struct totem_configuration *config)
{
	struct text line = TEXT_NEW(LINE_BYTES), unannounced = TEXT_NEW(LINE_BYTES);
	struct text heard = TEXT_NEW(LINE_BYTES);

	if (config->left_count == 0)
		return;
	for (size_t i = 0; i < config->left_count; i++) {
		const struct totem_departure *left = &config->left[i];
		const bool is_heard = left->silent_ns < o->config.ring->timing.silence_ns / 2
		    && is_silent_but_heard(o, left->node_id, left->how, config->change_ns);

		if (left->how == TOTEM_CAUSE_LEFT) {
			text_add(&line, "Node %" PRIu32 " has left cleanly. ", left->node_id);
			continue;
		}
		text_add(&line, "Node %" PRIu32 " is gone (%s", left->node_id,
		    is_heard ? NOT_ANSWERING : cause_text(left->how));
		if (is_heard)
			text_add(&heard, " %" PRIu32, left->node_id);
		if (left->silent_ns != 0 && !is_heard)
			text_add(&line, ", detected %.1f ms after its last packet",
			    (double) left->silent_ns / (double) MS_NS);
		text_add(&line, "). ");
		text_add(&unannounced, " %" PRIu32, left->node_id);
	}
	text_add(&line, "The membership change took %.1f ms.",
	    (double) config->change_ns / (double) MS_NS);
	if (unannounced.len > 0)
		observer_say(o, LOG_NOTICE, "Failed to receive the leave message. failed:%s",
		    unannounced.str);
	observer_say(o, LOG_NOTICE, "%s", line.str);
	if (heard.len > 0)
		observer_say(o, LOG_NOTICE, "Some packets of these nodes still arrived, but their "
		    "replies to this node's probes did not:%s. Packets are lost or late, or one "
		    "direction is cut. The fault may be at either end.", heard.str);
}

bool
notices_configuration(struct observer *o, const struct totem_configuration *config)
{
	const uint32_t unlogged_count = o->notices.anew.pending_count;
	struct text line = TEXT_NEW(LINE_BYTES);

	if (config->kind == TOTEM_TRANSITIONAL) {
		memcpy(o->notices.moved, config->members,
		    config->member_count * sizeof config->members[0]);
		o->notices.moved_count = config->member_count;
		return false;
	}
	say_learned_failure(o, config);
	/* A node that no other one accepts, because its id is used twice for example, keeps trying,
	 * and each attempt ends with a ring of itself. */
	if (is_alone_anew(o, config)
	    && !limiter_due(&o->notices.anew, shell_now_ns(), ANEW_PAUSE_NS))
		return false;
	say_membership(o, config);
	say_departures(o, config);
	say_arrivals(o, config, /* returned= */ true);
	say_arrivals(o, config, /* returned= */ false);
	text_add(&line, "Members[%zu]:", config->member_count);
	for (size_t i = 0; i < config->member_count; i++)
		text_add(&line, " %" PRIu32, config->members[i].node_id);
	/* Alerts for Corosync 3 expect this subsystem, and nothing after the ids. */
	observer_log(o, "QUORUM", LOG_NOTICE, "%s", line.str);
	if (config->left_count == 0)
		observer_say(o, LOG_NOTICE, "The membership change took %.1f ms (cause: %s).",
		    (double) config->change_ns / (double) MS_NS, cause_text(config->cause));
	if (unlogged_count > 0)
		observer_say(o, LOG_NOTICE, "%" PRIu32 " earlier memberships of only this node "
		    "were not logged.", unlogged_count);
	o->notices.anew.pending_count = 0;
	memcpy(o->notices.previous, config->members,
	    config->member_count * sizeof config->members[0]);
	o->notices.previous_count = config->member_count;
	o->notices.moved_count = 0;
	return true;
}

static uint64_t
notice_pause_ns(enum totem_notice notice)
{
	return notice == TOTEM_NOTICE_VERSION || notice == TOTEM_NOTICE_REFUSED_VERSION
	    || notice == TOTEM_NOTICE_DUPLICATE_ID || notice == TOTEM_NOTICE_DUPLICATE_SEEN
	    || notice == TOTEM_NOTICE_REFUSED_DUPLICATE || notice == TOTEM_NOTICE_FAR
	    || notice == TOTEM_NOTICE_REFUSED_UNLISTED || notice == TOTEM_NOTICE_OUTDATED
	    || notice == TOTEM_NOTICE_LOSSY || notice == TOTEM_NOTICE_HELD_UP
	    || notice == TOTEM_NOTICE_OLD_RELEASE
	    || notice == TOTEM_NOTICE_REFUSED_OUTDATED ? MISTAKE_PAUSE_NS : NOTICE_PAUSE_NS;
}

/* Lines with the same key are similar, so their number is limited.  A daemon with this node's id is
 * heard, and it also reports that it ignores this node; both mean the same.  All other nodes report
 * that this node's id is used twice, or that it is not in their list.  One line is enough for
 * that. */
static uint64_t
notice_key(const struct observer *o, const struct totem_output *output,
    const struct observer_source *from)
{
	enum totem_notice kind = output->notice;
	uint32_t node = output->node, source = 0;

	if (kind == TOTEM_NOTICE_REFUSED_DUPLICATE && node == o->config.ring->node_id)
		kind = TOTEM_NOTICE_DUPLICATE_ID;
	if (kind == TOTEM_NOTICE_DUPLICATE_SEEN || kind == TOTEM_NOTICE_REFUSED_DUPLICATE
	    || kind == TOTEM_NOTICE_REFUSED_UNLISTED
	    || kind == TOTEM_NOTICE_REFUSED_OUTDATED)
		node = 0;
	/* Such a frame has no node id that could be believed. */
	if ((kind == TOTEM_NOTICE_VERSION || kind == TOTEM_NOTICE_REFUSED_VERSION)
	    && from->address != nullptr)
		source = net_address_hash(from->address);
	return hash_add(hash_add(hash_add(HASH_START, kind), node), source);
}

/* --- other versions of the protocol --- */

static struct stranger *
stranger_find(struct observer *o, const struct observer_source *from)
{
	for (size_t i = 0; i < STRANGERS_MAX; i++) {
		struct stranger *stranger = &o->notices.strangers[i];

		if (stranger->count > 0 && net_address_equal(&stranger->source, from->address))
			return stranger;
	}
	return nullptr;
}

/* Another version of the protocol may compute the checksum differently, so the checksum of such a
 * frame cannot be checked.  A frame of this version with a damaged version number looks the same.
 * So a source is believed only when it sends several such frames and no valid one between them. */
static bool
stranger_believed(struct observer *o, const struct observer_source *from, uint64_t version)
{
	/* There are encrypted frames, so it is hardly damage. */
	uint32_t enough = version == VERSION_SEALED ? 2 : STRANGER_COUNT;
	struct stranger *stranger;

	if (from->address == nullptr)
		return false;
	o->notices.stranger_seen = true;
	stranger = stranger_find(o, from);
	if (stranger == nullptr) {
		stranger = &o->notices.strangers[o->notices.stranger_next++ % STRANGERS_MAX];
		*stranger = (struct stranger) { .source = *from->address };
	}
	if (stranger->count < STRANGER_COUNT)
		stranger->count++;
	return stranger->count >= enough;
}

void
notices_heard(struct observer *o, const struct observer_source *from, enum totem_drop drop)
{
	bool damaged = drop == TOTEM_DROP_SHORT || drop == TOTEM_DROP_MAGIC
	    || drop == TOTEM_DROP_CHECKSUM;
	struct stranger *stranger;

	stranger = damaged || o->notices.stranger_seen ? nullptr : stranger_find(o, from);
	o->notices.stranger_seen = false;
	if (stranger != nullptr)
		stranger->count = 0;
}

static void
say_pause(struct observer *o, uint64_t late_ns)
{
	if (!limiter_due(&o->notices.pauses, shell_now_ns(), MISTAKE_PAUSE_NS)
	    && series_repeats(&o->history.pauses, late_ns, shell_now_ns()))
		return;
	observer_say(o, LOG_NOTICE, "Process pause detected for %" PRIu64 " ms, flushing"
	    " membership messages.", late_ns / MS_NS);
}

/* The address that this node has for `node_id` on the link of the datagram.  False: there is none,
 * or the datagram came from it. */
static bool
known_address(const struct observer *o, const struct observer_source *from, uint32_t node_id,
    char text[INET6_ADDRSTRLEN])
{
	struct net_address address = observed_link(o, from->link).net->local;

	if (node_id != o->config.ring->node_id
	    && !links_peer_address_on(o->config.links, from->link, node_id, &address))
		return false;
	if (address.len == 0
	    || (from->address != nullptr && net_address_equal(&address, from->address)))
		return false;
	(void) net_address_text(&address, text, INET6_ADDRSTRLEN);
	return true;
}

/* A copied machine has the address of the original as well. */
static bool
came_from(const struct observer *o, const struct observer_source *from, uint32_t node_id)
{
	struct net_address address;

	return from->address != nullptr
	    && links_peer_address_on(o->config.links, from->link, node_id, &address)
	    && net_address_equal(&address, from->address);
}

/* Which id is used twice, and the addresses of both nodes. */
static void
duplicate_text(const struct observer *o, const struct totem_output *output,
    const struct observer_source *from, const char *source, struct text *line)
{
	uint32_t own = o->config.ring->node_id;
	char text[INET6_ADDRSTRLEN];

	if (output->node == own) {
		text_add(line, "Two nodes use node id %" PRIu32 ": this one", own);
		if (known_address(o, from, own, text))
			text_add(line, " at %s", text);
		text_add(line, " and another one at %s. They ignore each other.", source);
	} else if (output->notice == TOTEM_NOTICE_DUPLICATE_ID
	    && came_from(o, from, output->node)) {
		text_add(line, "Two machines have the address %s and use node id %" PRIu32 ", for"
		    " example because one is a copy of the other.", source, output->node);
	} else if (output->notice == TOTEM_NOTICE_DUPLICATE_ID) {
		text_add(line, "Two nodes use node id %" PRIu32 ": one is", output->node);
		if (known_address(o, from, output->node, text))
			text_add(line, " at %s", text);
		else
			text_add(line, " known");
		text_add(line, ", and another one at %s is ignored.", source);
	} else if (output->notice == TOTEM_NOTICE_DUPLICATE_SEEN) {
		text_add(line, "Two nodes use node id %" PRIu32 ": this one and another one, whose "
		    "packets node %" PRIu32 " at %s receives and ignores. Its log has the address.",
		    own, output->node, source);
	} else {
		text_add(line, "%s (node %" PRIu32 ") ignores this node, because it knows another"
		    " one with the same node id %" PRIu32 ". Its log has the addresses.", source,
		    output->node, own);
	}
	text_add(line, " Give each node a unique nodeid, and restart the daemon whose id was "
	    "wrong.");
}

static void
version_text(uint64_t version, const char *source, struct text *line)
{
	if (version == VERSION_SEALED)
		text_add(line, "%s encrypts its packets, but this node does not. Set the same "
		    "crypto_cipher on all nodes. Until then these nodes ignore each other.",
		    source);
	else
		text_add(line, "%s uses version %" PRIu64 " of the ring protocol, and this node "
		    "another one, so its packets are dropped. Install the same version on all "
		    "nodes.", source, version);
}

/* Another node told this one why it ignores it. */
static void
refused_text(const struct observer *o, const struct totem_output *output, const char *source,
    struct text *line)
{
	if (output->notice == TOTEM_NOTICE_REFUSED_CLUSTER)
		text_add(line, "%s ignores this node, because it belongs to another cluster"
		    " (totem.cluster_name differs).", source);
	else if (output->notice == TOTEM_NOTICE_REFUSED_VERSION)
		text_add(line, "%s ignores this node, because it uses version %" PRIu64
		    " of the ring protocol. Install the same version on all nodes.", source,
		    output->value);
	else if (output->notice == TOTEM_NOTICE_REFUSED_OUTDATED)
		text_add(line, "This node cannot join the cluster, because its configuration is "
		    "outdated: node %" PRIu32 " has the newer config_version %" PRIu64 ". Copy "
		    "that corosync.conf to this node, which then joins by itself.", output->node,
		    output->value);
	else
		text_add(line, "Node %" PRIu32 " at %s ignores this node, because its node list has"
		    " no node %" PRIu32 ". If this node was removed from the cluster, stop corosync"
		    " here. Otherwise compare nodelist in corosync.conf on both nodes.",
		    output->node, source, o->config.ring->node_id);
}

static void
slow_text(const struct totem_output *output, struct text *line)
{
	if (output->notice == TOTEM_NOTICE_UNANSWERED)
		text_add(line, "Node %" PRIu32 " wants to join but does not answer while the new "
		    "membership is formed. The cluster continues without it for %" PRIu64 " s. "
		    "Does unicast work between it and the other nodes? Is its node id used twice? "
		    "Is its disk slow?", output->node, output->value / SEC_NS);
	else if (output->notice == TOTEM_NOTICE_LOSSY)
		text_add(line, "Node %" PRIu32 " has heavy packet loss, which delays the messages "
		    "of the cluster. It is quarantined, and cannot rejoin until it answers "
		    "reliably. Check its cable, its switch port and its firewall.", output->node);
	else if (output->notice == TOTEM_NOTICE_HELD_UP)
		text_add(line, "Node %" PRIu32 " has delayed the messages of the cluster for too "
		    "long, because it answers late or fails repeatedly. It is quarantined, and "
		    "cannot rejoin for a while. Check its network, and whether its machine pauses.",
		    output->node);
	else if (output->notice == TOTEM_NOTICE_PROBATION)
		text_add(line, "Node %" PRIu32 " is flapping. It may rejoin when it has answered "
		    "for %" PRIu64 " s without interruption, or is needed for quorum. Check its "
		    "network, and whether its machine pauses.", output->node,
		    output->value / SEC_NS);
	else if (output->notice == TOTEM_NOTICE_PARTIAL)
		text_add(line, "Node %" PRIu32 " reaches this node, but packets between it and "
		    "another member are lost. It cannot join until that path works.", output->node);
	else if (output->notice == TOTEM_NOTICE_FAR)
		text_add(line, "Node %" PRIu32 " has too high a latency: its round trip takes "
		    "%" PRIu64 " ms. It cannot join until its connection is faster, because it "
		    "would delay the messages of all members.", output->node,
		    output->value / MS_NS);
	else
		text_add(line, "This node gets too little CPU time to process the packets of the "
		    "other nodes. Until that improves, it retransmits less often and waits longer "
		    "for unresponsive nodes.");
}

static void
notice_text(const struct observer *o, const struct totem_output *output,
    const struct observer_source *from, const char *source, struct text *line)
{
	switch (output->notice) {
	case TOTEM_NOTICE_DUPLICATE_ID:
	case TOTEM_NOTICE_DUPLICATE_SEEN:
	case TOTEM_NOTICE_REFUSED_DUPLICATE:
		duplicate_text(o, output, from, source, line);
		break;
	case TOTEM_NOTICE_CLUSTER:
		text_add(line, "Packets of another cluster come from %s (its node %" PRIu32 ") and "
		    "are dropped. Either totem.cluster_name differs, or the address is wrong.",
		    source, output->node);
		break;
	case TOTEM_NOTICE_VERSION:
		version_text(output->value, source, line);
		break;
	case TOTEM_NOTICE_OLD_RELEASE:
		text_add(line, "Node %" PRIu32 " at %s runs a release before 0.6.0, so this node"
		    " ignores it. Upgrade it to 0.6.0 first, or stop all nodes and upgrade them"
		    " together.", output->node, source);
		break;
	case TOTEM_NOTICE_REFUSED_CLUSTER:
	case TOTEM_NOTICE_REFUSED_VERSION:
	case TOTEM_NOTICE_REFUSED_UNLISTED:
	case TOTEM_NOTICE_REFUSED_OUTDATED:
		refused_text(o, output, source, line);
		break;
	case TOTEM_NOTICE_OUTDATED:
		text_add(line, "Node %" PRIu32 " cannot join the cluster, because its "
		    "configuration is outdated: it has the older config_version %" PRIu64 ". It "
		    "joins by itself when it has the current corosync.conf.", output->node,
		    output->value);
		break;
	case TOTEM_NOTICE_FAILED_TO_RECEIVE:
	case TOTEM_NOTICE_NOT_RECEIVED:
	case TOTEM_NOTICE_NOT_SENT:
	case TOTEM_NOTICE_ACCUSED:
		notices_missing_text(o, output, line);
		break;
	case TOTEM_NOTICE_PARTIAL:
	case TOTEM_NOTICE_LOSSY:
	case TOTEM_NOTICE_HELD_UP:
	case TOTEM_NOTICE_PROBATION:
	case TOTEM_NOTICE_UNANSWERED:
	case TOTEM_NOTICE_FAR:
	case TOTEM_NOTICE_PACE:
		slow_text(output, line);
		break;
	case TOTEM_NOTICE_PATH_DOWN:	/* paths.c logs these six */
	case TOTEM_NOTICE_PATH_UP:
	case TOTEM_NOTICE_PATH_LOSSY:
	case TOTEM_NOTICE_PATH_SOUND:
	case TOTEM_NOTICE_PATH_BLOCKED:
	case TOTEM_NOTICE_PATH_MTU:
	case TOTEM_NOTICE_PAUSED:
	case TOTEM_NOTICE_TOKEN_LOST:
	case TOTEM_NOTICE_CONDEMNED:
	case TOTEM_NOTICE_UNLISTED:
	case TOTEM_NOTICE_COUNT:
		break;
	}
}

void
notices_say(struct observer *o, const struct totem_output *output,
    const struct observer_source *from)
{
	char address[INET6_ADDRSTRLEN] = "a node";
	struct text line = TEXT_NEW(LINE_BYTES);
	struct limiter *limiter;

	if (output->notice == TOTEM_NOTICE_PAUSED) {
		say_pause(o, output->value);
		return;
	}
	if (output->notice == TOTEM_NOTICE_TOKEN_LOST) {
		say_token_lost(o, output->value);
		return;
	}
	if (output->notice == TOTEM_NOTICE_CONDEMNED) {
		say_failure(o, output->node, (enum totem_cause) output->value);
		return;
	}
	if ((output->notice == TOTEM_NOTICE_VERSION
	    || output->notice == TOTEM_NOTICE_REFUSED_VERSION)
	    && !stranger_believed(o, from, output->value))
		return;
	limiter = limiter_of(o->notices.kinds, NOTICES_MAX, notice_key(o, output, from));
	if (!limiter_due(limiter, shell_now_ns(), notice_pause_ns(output->notice)))
		return;
	if (from->address != nullptr)
		(void) net_address_text(from->address, address, sizeof address);
	notice_text(o, output, from, address, &line);
	if (limiter->left_out_count > 0)
		text_add(&line, " (%" PRIu32 " similar lines were suppressed.)",
		    limiter->left_out_count);
	if (line.len > 0)
		observer_say(o, LOG_WARNING, "%s", line.str);
}
