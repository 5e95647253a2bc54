/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The sentences about the rules that have excluded a node, or have not let it join.
 */
#include "tools/fplay/explain/words.h"

/* A record has only the name of a rule, so this table keeps the rules of all releases.  Each
 * reason is about the excluded or refused nodes. */
static const struct { const char *name, *reason; } rules[] = {
	{ "silence", "$(it|they) did not respond within the failure timeout" },
	{ "port-closed", "no daemon listened on $(its port|their ports)" },
	{ "leave", "$(it|they) stopped cleanly" },
	{ "crash", "$(it|they) reported a crash" },
	{ "restart", "$(its daemon was|their daemons were) restarted" },
	{ "removal", "$(it was|they were) no longer in the node list" },
	{ "lost-answers", "$(its|their) lost replies had blocked message delivery for too long" },
	{ "slow-answers", "$(its|their) late replies had blocked message delivery for too long" },
	{ "repeated-stalls", "$(its|their) packet loss had interrupted delivery too often" },
	{ "adopted-stall", "another member had found that $(it|they) blocked message delivery" },
	{ "missing-data", "data packets did not reach $(it|them)" },
	{ "unsent-data", "$(its|their) data packets did not reach the other members" },
	{ "missing-token", "the token kept getting lost on the way to or from $(it|them)" },
	{ "missing-commit", "$(it|they) did not confirm the new membership" },
	{ "missing-join", "membership packets were lost on the way to or from $(it|them)" },
	{ "missing-report", "control packets were lost on the way to or from $(it|them)" },
	{ "late-disk", "$(its disk was|their disks were) too slow to store the next ring id" },
	{ "adopted-missing", "another member had found that $(it|they) lost packets or had a slow "
	    "disk" },
	{ "backlog", "$(it|they) fell too far behind with the messages" },
	{ "moved-on", "$(it|they) had already formed another ring" },
	{ "no-agreement", "$(it|they) did not agree with the others on the membership" },
	{ "stall-quarantine", "$(it was|they were) quarantined for blocking message delivery" },
	{ "bad-answers", "$(its|their) replies were still lost or late" },
	{ "missing-quarantine", "$(it was|they were) quarantined for lost packets or a slow disk" },
	{ "probation", "$(it|they) had failed before, and first had to respond reliably for a "
	    "while" },
	{ "latency", "$(its|their) network latency was too high" },
	{ "outdated", "$(its|their) config_version was older" },
	{ "own-outdated", "$(its|their) config_version was newer" },
	{ "node-list", "$(its|their) ring had a member that was not in the node list" },
	{ "unheard", "$(it|they) could not communicate with one of the members" },
};

void
say_refused(struct words *w)
{
	say(w, "$N could not join for $T, because $s.", is_about_file(w->one->fact)
	    ? "its configuration was outdated" : "its network latency was too high");
}

static void
say_evidence(struct words *w, const struct fact *fact)
{
	const struct rule *rule = &fact->rule;

	say(w, "; ");
	if (rule->lasted != 0)
		say(w, "the fault lasted $t, ", rule->lasted);
	if (rule->limit != 0)
		say(w, fact->kind == FACT_REFUSED ? "remaining wait $t, " : "limit $t, ",
		    rule->limit);
	if (rule->version != 0)
		say(w, has_rule(fact, "outdated") ? "its config_version was $u, "
		    : "config_version $u was needed, ", rule->version);
	say(w, "round trip $t, packet loss $u %", rule->round_trip, rule->loss_percent);
	if (rule->observer != STORY_NOBODY && has_rule(fact, "unheard"))
		say(w, ", unreachable member $n", nodes_of(rule->observer));
	else if (rule->observer != STORY_NOBODY && fact->kind == FACT_EXCLUDED)
		say(w, ", detected by $n", nodes_of(rule->observer));
}

static bool
is_told(const struct words *w, const struct fact *fact, struct nodes ignored)
{
	return (fact->kind == FACT_EXCLUDED || fact->kind == FACT_REFUSED)
	    && fact->incident == w->one && !nodes_has(&ignored, fact->life->node);
}

static void
say_because(const struct words *w, struct nodes nodes, const char *reason)
{
	struct words about = *w;

	about.one = &(struct incident) { .nodes = nodes };
	say(&about, ", because ");
	say(&about, reason);
}

/* All nodes that have applied the rule of `first` share one sentence. */
static void
say_rule(struct words *w, const struct fact *first, struct nodes ignored)
{
	struct nodes judges = { {} }, peers = { {} };
	const struct fact *best = first;

	FACTS_EACH(fact, w->story) {
		if (!is_told(w, fact, ignored) || fact->kind != first->kind
		    || !has_rule(fact, first->rule.name))
			continue;
		if (fact < first)
			return;
		nodes_add(&judges, fact->life->node);
		nodes_add(&peers, fact->peer);
		/* A node that has adopted a verdict does not know how long the fault lasted. */
		if (best->rule.lasted == 0 && fact->rule.lasted != 0)
			best = fact;
	}
	say(w, first->kind == FACT_EXCLUDED ? " $n excluded $n" : " $n did not let $n join", judges,
	    peers);
	for (size_t i = 0; i < sizeof rules / sizeof rules[0]; i++)
		if (has_rule(first, rules[i].name))
			say_because(w, peers, rules[i].reason);
	say(w, " (rule $s", first->rule.name);
	if (nodes_count(peers) == 1 || best->rule.version != 0)
		say_evidence(w, best);
	say(w, ").");
}

/* A faulty node loses all others too.  Its own rules are told only if no other node has any. */
void
say_rules(struct words *w)
{
	struct nodes ignored = { {} };

	/* The paragraph already says that the daemon has ended. */
	if (w->one->cause == CAUSE_STOP || w->one->cause == CAUSE_CRASH)
		return;
	FACTS_EACH(fact, w->story)
		if (is_told(w, fact, w->one->nodes))
			ignored = w->one->nodes;
	FACTS_EACH(fact, w->story)
		if (is_told(w, fact, ignored))
			say_rule(w, fact, ignored);
}
