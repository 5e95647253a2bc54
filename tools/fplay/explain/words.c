/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The sentences about an incident: what happened, what the ring did about it, who kept quorum, for
 * how long delivery stopped, and how it ended.
 */
#include <stdlib.h>

#include "tools/fplay/explain/words.h"

#define STOP_NS		(150 * MS)	/* a shorter wait for a bypass is not recorded */

/* --- what happened --------------------------------------------------------------------------- */

/* Names each ring that came of the incident.  Rings that formed at about one time share it. */
static void
say_rings(struct words *w)
{
	struct nodes said = { {} };
	int64_t at = w->one->excluded_at;

	for (size_t i = w->story->fact_count; i-- > 0;) {
		const struct fact *stall = &w->story->fact[i];
		int64_t gone_at;
		bool is_other_time;

		if (stall->kind != FACT_STALL || stall->incident != w->one
		    || nodes_count(stall->change->gone) == 0 || nodes_has(&said, stall->life->node))
			continue;
		gone_at = story_gone_time(w->story, stall, w->one->gone);
		is_other_time = llabs(gone_at - at) > NEAR_NS;
		if (is_other_time)
			at = gone_at;
		say(w, nodes_count(said) == 0 ? " After $t," : is_other_time ? "; after $t," : ";",
		    at - w->one->from);
		say(w, nodes_count(stall->change->after) == 1 ? " $n continued alone"
		    : " $n formed a ring", stall->change->after);
		said = nodes_or(said, stall->change->after);
	}
	say(w, nodes_count(said) > 0 ? "." : " The cluster split into partitions.");
}

static void
say_pairs(struct words *w)
{
	unsigned int said = 0;

	say(w, "Several network paths failed in one direction or both for about $T");
	for (unsigned int node = 0; node < w->story->node_count; node++) {
		struct nodes ends = { {} };

		FACTS_EACH(f, w->story)
			if (f->incident == w->one && earlier(f->life->node, f->peer) == node
			    && (f->kind == FACT_BRIDGED || f->kind == FACT_UNHEARD))
				nodes_add(&ends, (unsigned int) later(f->life->node, f->peer));
		if (nodes_count(ends) > 0)
			say(w, "$s between $n on one end and $n on the other", said++ ? ";" : ":",
			    nodes_of(node), ends);
	}
	say(w, ".");
}

/* Did one of its nodes lose an address when this partition began? */
static bool
is_address_loss(const struct fact *fact, const struct incident *one)
{
	return fact->kind == FACT_ADDRESS && one->cause == CAUSE_PARTITION
	    && nodes_has(&one->nodes, fact->life->node) && llabs(fact->from - one->from) < NEAR_NS;
}

/* Lost addresses explain a partition if they leave one of its sides without a link. */
static bool
is_cut_by_address(const struct story *story, const struct incident *one)
{
	struct nodes isolated = { {} };

	FACTS_EACH(fact, story)
		if (is_address_loss(fact, one) && fact->detail)
			nodes_add(&isolated, fact->life->node);
	return nodes_count(isolated) > 0 && (nodes_within(one->senders, isolated)
	    || nodes_within(one->receivers, isolated));
}

static void
say_cut(struct words *w)
{
	const struct incident *one = w->one;

	FACTS_EACH(fact, w->story)
		if (is_address_loss(fact, one))
			say(w, "$n lost its address $s: it was removed, or its interface went "
			    "down. ", nodes_of(fact->life->node), fact->address);
	if (one->fact != nullptr && nodes_count(one->senders) > 1 && nodes_count(one->receivers) > 1
	    && nodes_count(nodes_or(one->senders, one->receivers)) > 2) {
		say_pairs(w);
		return;
	}
	if (one->cause == CAUSE_ONE_WAY)
		say(w, "Packets from $n did not reach $n", one->senders, one->receivers);
	else if (!nodes_meet(one->senders, one->receivers))
		say(w, "$s separated $n from $n", is_cut_by_address(w->story, one) ? "This"
		    : "The network", one->senders, one->receivers);
	else
		say(w, "The network between $n was cut", one->senders);
	say(w, one->fact != nullptr ? " for about $T." : " for $T.");
	if (one->cause == CAUSE_PARTITION)
		return;
	if (one->fact != nullptr && story_life(w->story, one->fact->peer, one->from,
	    one->fact->to - SKEW_NS) == nullptr)
		say(w, " The records do not show whether the other direction worked.");
	else
		say(w, " The other direction worked.");
}

/* These suspects have no record, and some of them were silent. */
static void
say_dropped(struct words *w, struct nodes unrecorded, struct nodes silent)
{
	const struct nodes heard = nodes_without(unrecorded, silent);

	if (nodes_count(silent) > 0)
		say(w, "$n stopped responding. The records do not show whether the cause was $sa "
		    "pause or a network outage.", silent, nodes_meet(w->one->gone, silent)
		    ? "a dead machine, " : "");
	if (nodes_count(heard) > 0)
		say(w, "$s$n dropped out of the ring, although $(its|their) packets still "
		    "arrived. The records do not show whether the cause was a one-way network "
		    "outage, packet loss or a packet size limit.",
		    nodes_count(silent) > 0 ? " " : "", heard);
}

static void
say_undecided(struct words *w)
{
	const struct incident *one = w->one;
	const struct nodes unrecorded = story_unrecorded_suspects(w->story, one);
	struct nodes silent = one->unheard;
	bool sums = true;

	STALLS_EACH(stall, w->story, one) {
		silent = nodes_or(silent, stall->change->silent);
		sums &= stall->life->sums;
	}
	if (nodes_count(one->suspects) == 0) {
		say(w, "Message delivery stalled, although no member was unresponsive or left. The "
		    "records do not show why: packets may have been lost, or a machine was busy.");
	} else if (one->unaware) {
		say(w, "$N $(was|were) unresponsive for $T, but recorded no problem. Either the "
		    "network failed, or the whole machine was frozen together with its clock, as "
		    "KVM does when it pauses a guest.");
	} else if (nodes_count(unrecorded) == 0 && nodes_count(one->gone) == 0) {
		say(w, "$n $(was|were) unresponsive for a moment. The records do not show whether "
		    "packets were lost or a machine was busy.", one->suspects);
	} else if (nodes_count(unrecorded) == 0) {
		say(w, "$n lost contact with other members, although all daemons were running. "
		    "The records do not show which kind of network fault it was$s.", one->nodes,
		    sums ? "" : ", because that old release does not record unresponsive nodes");
	} else {
		say_dropped(w, unrecorded, sums ? nodes_and(unrecorded, silent) : unrecorded);
		NODES_EACH(node, &unrecorded)
			say_unrecorded(w, node);
	}
}

/* Only other nodes can tell sick members from the path between them. */
static void
say_held_up(struct words *w)
{
	const struct incident *one = w->one;

	say(w, nodes_within(one->senders, one->nodes)
	    ? "$(|One of )$N$(|, or the path between them,)" : "$N");
	say(w, nodes_within(one->senders, one->nodes) ? " was" : " $(was|were)");
	say(w, one->blamed ? " degraded for about $t" : " degraded for about $T",
	    one->excluded_at - one->from);
	say(w, ": replies were lost or late, which can delay the messages of all nodes.");
}

static void
say_lossy_links(struct words *w)
{
	unsigned int links = 0;

	FACTS_EACH(fact, w->story)
		if (fact->incident == w->one && fact->kind == FACT_LOSSY)
			links |= 1u << fact->link;
	for (int count = __builtin_popcount(links), i = 0; i < count; i++, links &= links - 1) {
		if (i == 0)
			say(w, " The loss was measured on $s ", count > 1 ? "links" : "link");
		say(w, "$u$s", (uint64_t) __builtin_ctz(links),
		    i + 1 == count ? "." : i + 2 == count ? " and " : ", ");
	}
}

/* This is also for a sick member. */
static void
say_loss(struct words *w)
{
	const struct incident *one = w->one;
	struct nodes paused = { {} };
	uint64_t permille = 0;
	int64_t pause = 0;

	FACTS_EACH(fact, w->story) {
		if (fact->incident == one && fact->kind == FACT_LOSSY && fact->value > permille)
			permille = fact->value;
		if (fact->incident == one && fact->kind == FACT_PAUSE) {
			nodes_add(&paused, fact->life->node);
			pause = later(pause, fact->to - fact->from);
		}
	}
	/* The members do not measure the paths to an excluded node, and it returns later. */
	if (one->cause == CAUSE_LOSS && one->blamed)
		say(w, "Packets were lost $P for $t or more.", one->excluded_at - one->from);
	else if (one->cause == CAUSE_LOSS)
		say(w, "Packets were lost $P for about $T.");
	else
		say_held_up(w);
	if (pause > 0)
		say(w, " $n did not run for up to $t at a time.", paused, pause);
	if (permille > 0)
		say(w, " The measured packet loss was up to $u %.", (permille + 5) / 10);
	say_lossy_links(w);
}

static void
say_size(struct words *w)
{
	const struct fact *fact = w->one->fact;

	if (fact == nullptr)
		say(w, "Packets were too large for a network path. The records do not show which.");
	else
		say(w, "Link $u $s $u bytes $P for about $T.", (uint64_t) fact->link, fact->detail
		    ? "did not even carry packets of" : "carried only packets of up to",
		    fact->value);
}

static void
say_key(struct words *w)
{
	static const char *const what[] = { "encryption key", "cipher", "crypto_cipher setting" };
	const struct incident *one = w->one;
	const struct nodes rest = nodes_without(nodes_or(one->senders, one->receivers), one->nodes);

	if (one->fact->peer == STORY_NOBODY)
		say(w, "$n received packets that were encrypted with another key. The log names "
		    "their sender.", one->receivers);
	else if (nodes_count(rest) > 0)
		say(w, "$n had a different $s than $n", one->nodes, what[one->fact->value % 3],
		    rest);
	else
		say(w, "$n did not have the same $s", one->nodes, what[one->fact->value % 3]);
	if (one->fact->peer != STORY_NOBODY)
		say(w, " for $T, so they ignored each other.");
}

static void
say_slow(struct words *w)
{
	const struct incident *one = w->one;

	say(w, "The client with pid $u on $N read its events too slowly.", one->fact->value);
	if (one->to - one->from >= SETTLE_NS)
		say(w, " All nodes had to send more slowly for $t.", one->to - one->from);
	if (one->fact->detail)
		say(w, " The daemon disconnected it.");
}

static void
say_start(struct words *w)
{
	say(w, w->one->inferred ? "$N joined the others." : "$N started.");
}

static void
say_votes(struct words *w)
{
	const uint64_t votes = w->one->fact->value >> 32, needed = (uint32_t) w->one->fact->value;

	say(w, "$N lost quorum although no member had left");
	if (story_device_lapsed(w->story, w->one->fact))
		say(w, ", because its quorum device had stopped voting for it. corosync-qdevice "
		    "logs why, for example that it has lost corosync-qnetd");
	else if (votes < needed && !story_vote_dropped(w->story, w->one))
		say(w, ", with $u of the $u votes that were needed. A quorum device had stopped "
		    "voting, or the votes were changed", votes, needed);
	say(w, w->one->open || w->one->cut_short ? ". Quorum was not back when the records ended."
	    : ". Quorum was back after $T.");
}

static void
say_command(struct words *w)
{
	if (w->one->occasion == OCCASION_REMOVAL)
		say(w, "$N $(was|were) removed from the cluster: a reload deleted $(it|them) from "
		    "the node list.");
	else
		say(w, "A command made the nodes form a new ring.");
}

/* Each cause has a function or a fixed sentence, in which $u is the link. */
static const struct {
	const char *name, *title;
	void (*say)(struct words *w);
	const char *sentence;
} causes[] = {
	[CAUSE_UNDECIDED] = { "undecided", "Unknown cause", say_undecided, nullptr },
	[CAUSE_START] = { "start", "Start", say_start, nullptr },
	[CAUSE_STOP] = { "stop", "Stop", say_end, nullptr },
	[CAUSE_CRASH] = { "crash", "Crash", say_end, nullptr },
	[CAUSE_PAUSE] = { "pause", "Pause", say_pause, nullptr },
	[CAUSE_PARTITION] = { "partition", "Partition", say_cut, nullptr },
	[CAUSE_ONE_WAY] = { "one-way", "One-way cut", say_cut, nullptr },
	[CAUSE_LOSS] = { "loss", "Packet loss", say_loss, nullptr },
	[CAUSE_SIZE] = { "size", "Packet size limit", say_size, nullptr },
	[CAUSE_KEY] = { "key", "Wrong key", say_key, nullptr },
	[CAUSE_SLOW] = { "slow-client", "Slow client", say_slow, nullptr },
	[CAUSE_LINK] = { "link", "Failed link", nullptr,
	    "Link $u was down $P for about $T. The ring used another link." },
	[CAUSE_COMMAND] = { "command", "New ring on request", say_command, nullptr },
	[CAUSE_SICK] = { "sick", "Degraded node", say_loss, nullptr },
	[CAUSE_SILENCE] = { "silence", "Machine down", say_end, nullptr },
	[CAUSE_GAP] = { "gap", "Missing records", say_gap, nullptr },
	[CAUSE_QUORUM] = { "quorum", "Loss of quorum", say_votes, nullptr },
	[CAUSE_FENCE] = { "fence", "Fence", nullptr, "" },
	[CAUSE_WITNESS] = { "witness", "Failed witness", say_witness, nullptr },
	[CAUSE_FRAMES] = { "frames", "Missing frames", nullptr,
	    "$N answered test packets, but other packets to or from $(it|them) were lost." },
	[CAUSE_DISK] = { "disk", "Slow disk", nullptr,
	    "$N could not write the id of the next ring to disk in time." },
	[CAUSE_REFUSED] = { "refused", "Join refused", say_refused, nullptr },
};

/* --- what came of it ------------------------------------------------------------------------- */

struct quorums {
	struct nodes kept, lost, lacked;
};

/* Compares the quorum of each node before the incident with that of the ring which came of it. */
static struct quorums
quorums_find(const struct story *story, const struct incident *one)
{
	struct quorums q = { .kept = { {} } };
	struct nodes had = { {} }, without = { {} };
	int64_t at = one->settled_at + SETTLE_NS;

	FACTS_EACH(fact, story)
		if (fact->kind == FACT_STALL && fact->from > one->settled_at)
			at = earlier(at, fact->from);
	FACTS_EACH(fact, story) {
		const int64_t then = earlier(at, fact->life->to);

		if (fact->kind == FACT_QUORUM && overlap(fact, one->from - SETTLE_NS,
		    one->from) >= 0)
			nodes_add(&had, fact->life->node);
		if (nodes_has(&one->observers, fact->life->node) && overlap(fact, then, then) >= 0
		    && then >= one->excluded_at
		    && (fact->kind == FACT_QUORUM || fact->kind == FACT_NO_QUORUM))
			nodes_add(fact->kind == FACT_QUORUM ? &q.kept : &without, fact->life->node);
	}
	FACTS_EACH(fact, story)
		if (fact->kind == FACT_NO_QUORUM && fact->incident == one)
			q.kept = nodes_without(q.kept, nodes_of(fact->life->node));
	q.kept = nodes_without(q.kept, without);
	q.lost = nodes_and(without, had);
	q.lacked = nodes_without(without, had);
	return q;
}

/* Is it a loss of quorum that the sentence about the exclusion, with these nodes, has not told? */
static bool
is_untold(const struct fact *f, const struct incident *one, const struct nodes *named)
{
	return f->kind == FACT_NO_QUORUM && f->incident == one
	    && !(nodes_has(named, f->life->node) && f->from <= one->settled_at + SETTLE_NS);
}

/* Nodes that lose quorum together share a sentence. */
static void
say_losses(struct words *w, struct nodes named)
{
	const struct fact *said[STORY_NODES_MAX] = { nullptr };	/* the last one of each node */

	FACTS_EACH(loss, w->story) {
		const bool lasts = loss->to >= loss->life->to;
		struct nodes nodes = { {} };

		if (!is_untold(loss, w->one, &named)
		    || (said[loss->life->node] != nullptr && said[loss->life->node] >= loss))
			continue;
		FACTS_EACH(f, w->story)
			if (f >= loss && is_untold(f, w->one, &named)
			    && !nodes_has(&nodes, f->life->node) && f->from < loss->from + NEAR_NS
			    && (f->to >= f->life->to) == lasts
			    && (lasts || llabs(f->to - loss->to) < NEAR_NS)) {
				nodes_add(&nodes, f->life->node);
				said[f->life->node] = f;
			}
		say(w, lasts ? " $n lost quorum after $t." : " $n lost quorum after $t, and "
		    "regained it $t later.", nodes, loss->from - w->one->from,
		    loss->to - loss->from);
	}
}

static void
say_exclusion(struct words *w, struct quorums q)
{
	const struct incident *one = w->one;
	const bool plain = !is_mutual(one) && nodes_within(one->gone, one->nodes)
	    && one->cause != CAUSE_UNDECIDED
	    && (one->fact != nullptr || !nodes_meet(one->observers, one->nodes));

	if (!plain && one->fact == nullptr) {
		say_rings(w);
	} else if (!plain) {
		say(w, " The cluster split into partitions.");
	} else {
		say(w, one->cause == CAUSE_STOP ? " The others continued without $N"
		    : " The others excluded $N after $t", one->excluded_at - one->from);
		if (nodes_within(one->observers, q.kept) || nodes_within(one->observers, q.lost)) {
			say(w, nodes_count(q.kept) > 0 ? " and kept quorum." : " and lost quorum.");
			return;
		}
		say(w, ".");
	}
	if (nodes_count(q.kept) > 0)
		say(w, " $n kept quorum.", q.kept);
	if (nodes_count(q.lost) > 0)
		say(w, " $n lost quorum.", q.lost);
	if (nodes_count(q.lacked) > 0)
		say(w, " $n had no quorum.", q.lacked);
}

struct relief {
	struct nodes bypassed, bridges;
	struct nodes aside;			/* bypassed, or given up as sick */
	int64_t stopped, stopped_there;		/* on the other nodes, and on those */
};

static struct relief
relief_find(const struct story *story, const struct incident *one)
{
	struct relief relief = { .stopped = 0 };

	FACTS_EACH(fact, story)
		if (fact->incident == one && fact->kind == FACT_BRIDGED)
			nodes_add(&relief.bridges, (unsigned int) fact->value);
	/* One bypass may span several pauses. */
	FACTS_EACH(fact, story)
		if (fact->kind == FACT_STALL && (fact->incident == one || (one->cause == CAUSE_PAUSE
		    && nodes_meet(one->nodes, fact->change->bypassed)
		    && overlap(fact, one->from, one->to) > STOP_NS / 2)))
			relief.bypassed = nodes_or(relief.bypassed, fact->change->bypassed);
	relief.aside = relief.bypassed;
	if (one->blamed && !nodes_within(one->senders, one->nodes))
		relief.aside = nodes_or(relief.aside, one->nodes);
	STALLS_EACH(stall, story, one) {
		int64_t *most = nodes_has(&relief.aside, stall->life->node)
		    ? &relief.stopped_there : &relief.stopped;

		*most = later(*most, stall->to - stall->from - stall->change->spared);
	}
	if (nodes_count(relief.aside) == 0)
		relief.stopped = one->stopped;
	return relief;
}

static void
say_delivery(struct words *w)
{
	const struct incident *one = w->one;
	const struct relief relief = relief_find(w->story, one);

	if (nodes_count(relief.bridges) > 0)
		say(w, " $n relayed the packets.", relief.bridges);
	if (nodes_count(relief.bypassed) > 0)
		say(w, relief.stopped < STOP_NS
		    ? " The token bypassed $n, so the others kept delivering messages."
		    : " The token bypassed $n, but delivery on the others stopped for $t.",
		    relief.bypassed, relief.stopped);
	else if (one->stopped > 0)
		say(w, " Message delivery stopped for $s$t.", one->at_least ? "at least " : "",
		    relief.stopped);
	else if (one->fact != nullptr && one->fact->kind > FACT_KEY && one->fact->life->sums
	    && !one->parted)
		say(w, " No interruption of message delivery was recorded.");
	if (nodes_count(relief.bypassed) == 0 && relief.stopped_there < relief.stopped + SLACK_NS)
		return;
	if (relief.stopped_there >= STOP_NS && one->cause != CAUSE_PAUSE)
		say(w, " On $n, message delivery stopped for $t.", relief.aside,
		    relief.stopped_there);
}

void
story_text(const struct story *story, const struct incident *one, struct fplay_out *out)
{
	struct words w = { story, one, out, out->at, INT64_MIN };
	const bool ended = is_ending(one) || one->life != nullptr || one->removed_at != 0;
	const bool away = nodes_count(one->gone) > 0;
	const struct quorums q = away ? quorums_find(story, one) : (struct quorums) {};

	if (one->by_fence)
		say(&w, "$N stopped responding because it was fenced.");
	else if (causes[one->cause].say != nullptr)
		causes[one->cause].say(&w);
	else
		say(&w, causes[one->cause].sentence, (uint64_t) (one->fact ? one->fact->link : 0));
	if (one->by_fence)
		say_fences(&w, one->excluded_at);
	if (one->cause != CAUSE_PAUSE)
		say_reasons(&w);
	if (away)
		say_exclusion(&w, q);
	else if (one->parted)
		say(&w, " In that time, $(the others excluded it|the cluster split).");
	else if (one->cause == CAUSE_PAUSE && one->inferred)
		say(&w, " The others continued without $N.");
	else if (one->cause == CAUSE_PAUSE && !one->open && !ended)
		say(&w, " $N stayed in the ring.");
	else if (!ended && one->cause != CAUSE_START && one->cause != CAUSE_KEY
	    && one->cause != CAUSE_PAUSE && one->cause < CAUSE_QUORUM)
		say(&w, one->fact != nullptr ? " No member was excluded because of it."
		    : " No member was excluded.");
	if (one->cause != CAUSE_QUORUM)
		say_losses(&w, q.lost);
	say_halves(&w);
	say_delivery(&w);
	say_rules(&w);
	say_aftermath(&w);
}

static enum cause
cause_shown(const struct incident *one)
{
	return one->by_fence ? CAUSE_FENCE : one->cause;
}

static const char fenced_title[] = "Unreachable and fenced";

/* Without a cause, the heading says what is known. */
static const char *
title_find(const struct story *story, const struct incident *one)
{
	if (one->occasion == OCCASION_POWER)
		return outage_title(story, one);
	if (one->occasion != OCCASION_NONE)
		return one->occasion == OCCASION_REMOVAL ? "Removal" : "Reboot";
	if (is_cut_by_address(story, one))
		return "Lost address";
	if (cause_shown(one) != CAUSE_UNDECIDED || !one->unreachable)
		return causes[cause_shown(one)].title;
	return nodes_within(one->nodes, story_fenced(story, one)) ? fenced_title : "Unreachable";
}

void
story_title(const struct story *story, const struct incident *one, struct fplay_out *out)
{
	struct words w = { story, one, out, out->at, INT64_MIN };
	const char *title = title_find(story, one);
	const struct nodes fenced = story_fenced(story, one);
	const bool names_fence = (cause_shown(one) == CAUSE_FENCE || title == fenced_title)
	    && nodes_within(fenced, one->nodes);

	say(&w, nodes_count(one->nodes) > 0 ? "$s: $N" : "$s", title);
	if (nodes_count(fenced) > 0 && !names_fence)
		say(&w, " ($n $(was|were) fenced)", fenced);
}

const char *
story_cause_name(const struct incident *one)
{
	return causes[cause_shown(one)].name;
}

int64_t
story_stopped(const struct story *story, const struct incident *one)
{
	return relief_find(story, one).stopped;
}
