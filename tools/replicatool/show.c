/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The command status, for people, as JSON, and in the text format of Prometheus.
 */
#include <corosync/util/json.h>
#include "lib/replica/core/parts.h"
#include "tools/common/text.h"
#include "tools/replicatool/replicatool.h"

struct field {
	const char *name;
	bool is_flag;
	const char *help;
};

static const struct field member_fields[REPORT_WORDS] = {
	[REPORT_LEADING] = { "leading", true, "1: the replica is the leader." },
	[REPORT_VOTES] = { "voting", true, "1: the replica counts for a majority." },
	[REPORT_APPLIED] = { "applied", false, "The position that the program has reached." },
	[REPORT_COMMITTED] = { "committed", false, "The position that a majority has reached." },
	[REPORT_LOGGED] = { "logged", false, "The position of the last command that has arrived." },
	[REPORT_FAILED] = { "failed", false, "The position of the command that has failed, or 0." },
	[REPORT_VERSION] = { "version", false, "The version of the program." },
	[REPORT_ON_DISK] = { "on_disk", true, "1: the replica has a directory." },
	[REPORT_DISPUTED] = { "disputed", true, "1: digests differ, and none has a majority." },
	[REPORT_WARNS] = { "warning", true, "1: the replica is READY, but its reason warns." },
	[REPORT_SYNCED] = { "synced", false, "The position that its directory has on disk." },
	[REPORT_HOLDS] = { "holding", true, "1: it has left, and keeps a state for a backup." },
	[REPORT_LAGGING] = { "lagging", true, "1: committed commands wait long for the program." },
	[REPORT_BEHIND] = { "behind", true, "1: the program lags behind a majority." },
};

enum { EXPECTED, PRESENT, READY, LEADER, TERM, LOWEST_VERSION, DURABLE, LOST, GROUP_FIELDS };
static const struct field group_fields[GROUP_FIELDS] = {
	{ "expected", false, "The replicas among which a majority is counted." },
	{ "present", false, "The replicas that run on reachable nodes." },
	{ "ready", false, "The replicas that are READY." },
	{ "leader", false, "The node of the leader, or 0." },
	{ "term", false, "The term of the last known leader." },
	{ "lowest_version", false, "The lowest version of the programs." },
	{ "durable", true, "1: acknowledged commands survive a power failure of all nodes." },
	{ "lost", true, "1: an earlier state is lost. The replicas wait, or have begun empty." },
};

struct summary {
	uint64_t value[GROUP_FIELDS], origin;
	bool by_nodes;
	uint32_t majority;		/* of the nodes if `by_nodes`, or else of the replicas */
	uint32_t survives;		/* the loss of any so many nodes */
};

static uint32_t
majority_size(uint64_t expected)
{
	const struct voters voters = { .size = (uint32_t) least(expected, REPLICA_COUNT_MAX) };
	uint32_t count = 1;

	while (!voters_are_majority(&voters, count))
		count++;
	return count;
}

static bool
may_be_failed_voter(const struct member *member)
{
	return !member_is_ready(member) && (member->id == 0 || member->says[REPORT_VOTES] != 0);
}

/* A node has its whole vote only if none of its voters has failed. */
static size_t
whole_node_count(const struct group *group)
{
	uint32_t counted = 0;
	size_t count = 0;

	MEMBERS_FOREACH(member, group) {
		bool is_whole = member_is_ready(member) && member->nodeid != counted;

		MEMBERS_FOREACH(other, group)
			is_whole &= other->nodeid != member->nodeid || !may_be_failed_voter(other);
		count += is_whole;
		counted = is_whole ? member->nodeid : counted;
	}
	return count;
}

/* In the worst case, the nodes with the most replicas fail first. */
static uint32_t
spare_node_count(const struct group *group, const struct summary *summary)
{
	size_t counts[MEMBERS_MAX], left = group_ready_count(group);
	const size_t node_count = group_ready_nodes(group, counts);
	uint32_t lost;

	if (summary->by_nodes)
		return (uint32_t) most(whole_node_count(group), summary->majority)
		    - summary->majority;
	for (lost = 0; lost < node_count; lost++) {
		size_t largest = 0;

		for (size_t i = 1; i < node_count; i++)
			largest = counts[i] > counts[largest] ? i : largest;
		left -= counts[largest];
		counts[largest] = 0;
		if (left < summary->majority)
			break;
	}
	return lost;
}

static struct summary
summary_make(const struct group *group)
{
	const struct member *best = group_best(group);
	const uint64_t *says = (best != nullptr ? best : group->member)->says;
	struct summary summary = { .origin = says[REPORT_ORIGIN], .value = {
		[EXPECTED] = says[REPORT_COUNT], [PRESENT] = group->count,
		[READY] = group_ready_count(group), [LEADER] = says[REPORT_LEADER],
		[TERM] = says[REPORT_TERM], [LOWEST_VERSION] = says[REPORT_LOWEST_VERSION],
		[DURABLE] = says[REPORT_DURABLE], [LOST] = says[REPORT_LOST] } };

	summary.by_nodes = says[REPORT_BY_NODES] != 0 && says[REPORT_NODES] != 0;
	summary.majority = majority_size(says[summary.by_nodes ? REPORT_NODES : REPORT_COUNT]);
	summary.survives = spare_node_count(group, &summary);
	return summary;
}

static const char *
state_name(const struct member *member)
{
	static const char *const names[] = {
		"CONNECTING", "WAITING", "CATCHING_UP", "READY", "STOPPED"
	};
	const uint64_t state = member->says[REPORT_STATE];

	return member->id != 0 && state <= REPLICA_STOPPED ? names[state] : "UNKNOWN";
}

/* Whether the node of this voter has no replica.  Only its first voter says so. */
static bool
voter_is_missing(const struct group *group, size_t index)
{
	bool is_known = false;

	MEMBERS_FOREACH(member, group)
		is_known |= member->nodeid == group->voter[index];
	for (size_t k = 0; k < index; k++)
		is_known |= group->voter[k] == group->voter[index];
	return !is_known;
}

static void
missing_print(const struct group *group)
{
	const char *before = "\n  Missing nodes: ";

	for (size_t i = 0; i < group->voter_count; i++) {
		if (!voter_is_missing(group, i))
			continue;
		printf("%s%" PRIu64, before, group->voter[i]);
		before = ", ";
	}
}

static void
member_show(const struct member *member, uint64_t origin)
{
	const uint64_t *says = member->says;

	printf("%6" PRIu32 " %8" PRIu32 "  ", member->nodeid, member->pid);
	printf(member->id != 0 ? "%-11s" : "%s", state_name(member));
	if (member->id != 0)
		printf(" %-6s %11" PRIu64 " %11" PRIu64 " %11" PRIu64 " %8" PRIu64 "  %s",
		    says[REPORT_LEADING] ? "leader" : says[REPORT_VOTES] ? "voter" : "-",
		    says[REPORT_APPLIED], says[REPORT_COMMITTED], says[REPORT_LOGGED],
		    says[REPORT_VERSION], says[REPORT_ON_DISK] ? "disk" : "memory");
	if (says[REPORT_ON_DISK] && says[REPORT_USER] != 0)
		printf(" %14" PRIu64, says[REPORT_SYNCED]);
	if (says[REPORT_ORIGIN] != 0 && says[REPORT_ORIGIN] != origin)
		printf("\n%17sIts history is %016" PRIx64 "%s.", "", says[REPORT_ORIGIN],
		    says[REPORT_LOST] ? ", which began empty with the state LOST" : "");
	if (!member_is_ready(member) || says[REPORT_WARNS]) {
		printf("\n%17s", "");
		text_show(member->reason);
	}
	putchar('\n');
}

static void
survival_show(const struct summary *summary)
{
	printf("\n  A majority is %" PRIu32 " %s%s. The group ", summary->majority,
	    summary->by_nodes ? "node" : "replica", summary->majority > 1 ? "s" : "");
	if (summary->survives == 0)
		fputs("may not survive the loss of a node.", stdout);
	else
		printf("survives the loss of any %" PRIu32 " node%s.", summary->survives,
		    summary->survives > 1 ? "s" : "");
}

void
group_show(const struct group *group)
{
	const struct summary summary = summary_make(group);
	const uint64_t *value = summary.value;

	text_show(group->name);
	if (group_best(group) == nullptr)
		fputs(": no replica answers", stdout);
	else
		printf(": %" PRIu64 " of %" PRIu64 " ready", value[READY], value[EXPECTED]);
	if (value[LEADER] != 0)
		printf(", node %" PRIu64 " leads in term %" PRIu64, value[LEADER], value[TERM]);
	if (summary.origin != 0)
		printf(", %s, history %016" PRIx64, value[DURABLE] ? "durable" : "not durable",
		    summary.origin);
	missing_print(group);
	if (value[LOST] != 0)
		printf("\n  An earlier state is LOST%s.",
		    summary.origin != 0 ? ", and this one began empty" : "");
	if (value[READY] != 0 && value[LEADER] == 0)
		fputs("\n  No replica leads. After a failure, the next leader waits for the lease.",
		    stdout);
	if (value[READY] != 0)
		survival_show(&summary);
	printf("\n%6s %8s  %-11s %-6s %11s %11s %11s %8s  %s %11s\n", "node", "pid", "state",
	    "role", "applied", "committed", "logged", "version", "kept in", "synced");
	MEMBERS_FOREACH(member, group)
		member_show(member, summary.origin);
}

static void
fields_add(json_object *object, const struct field *fields, const uint64_t *values, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (fields[i].is_flag)
			json_add_bool(object, fields[i].name, values[i] != 0);
		else if (fields[i].name != nullptr)
			json_add_uint(object, fields[i].name, values[i]);
}

static json_object *
member_json(const struct member *member)
{
	json_object *object = json_new_object();

	json_add_uint(object, "node", member->nodeid);
	json_add_uint(object, "pid", member->pid);
	json_add_string(object, "state", state_name(member));
	json_add_string(object, "reason", member->reason);
	fields_add(object, member_fields, member->says, member->id != 0 ? REPORT_WORDS : 0);
	return object;
}

static json_object *
group_json(const struct group *group)
{
	const struct summary summary = summary_make(group);
	json_object *object = json_new_object(), *missing, *replicas;
	char history[24];

	json_add_string(object, "name", group->name);
	fields_add(object, group_fields, summary.value, GROUP_FIELDS);
	(void) snprintf(history, sizeof history, "%016" PRIx64, summary.origin);
	json_add_string(object, "history", history);
	missing = json_add_array(object, "missing");
	for (size_t i = 0; i < group->voter_count; i++)
		if (voter_is_missing(group, i))
			json_append(missing, json_new_uint(group->voter[i]));
	replicas = json_add_array(object, "replicas");
	MEMBERS_FOREACH(member, group)
		json_append(replicas, member_json(member));
	json_add_uint(object, "majority", summary.majority);
	json_add_bool(object, "by_nodes", summary.by_nodes);
	json_add_uint(object, "survives", summary.survives);
	return object;
}

static void
groups_json(const struct group *groups, size_t count)
{
	json_object *object = json_new_object(), *array = json_add_array(object, "groups");

	for (size_t i = 0; i < count; i++)
		json_append(array, group_json(&groups[i]));
	json_print(object, JSON_LINE);
}

static void
metric_head(const char *prefix, const struct field *field)
{
	printf("# HELP corosync_%s_%s %s\n# TYPE corosync_%s_%s gauge\n", prefix, field->name,
	    field->help, prefix, field->name);
}

/* Names that differ stay different, because Prometheus refuses a file with equal series. */
static void
series_begin(const char *prefix, const struct field *field, const struct group *group)
{
	char name[TEXT_ESCAPED_MAX(sizeof group->name)];

	printf("corosync_%s_%s{group=\"", prefix, field->name);
	(void) text_escape(TEXT_NO_BACKSLASHES, group->name, strlen(group->name), name,
	    sizeof name);
	for (const char *at = name; *at != '\0'; at++)
		printf(*at == '\\' || *at == '"' ? "\\%c" : "%c", *at);
	putchar('"');
}

/* Further replicas of one node get a number, because pids would make new series without end. */
static void
members_metric(const struct group *group, const struct field *field, enum report what)
{
	unsigned int number = 0;

	MEMBERS_FOREACH(member, group) {
		number = member > group->member && member[-1].nodeid == member->nodeid
		    ? number + 1 : 1;
		if (member->id == 0 && what != REPORT_STATE)
			continue;
		series_begin("replica", field, group);
		printf(",node=\"%" PRIu32 "\"", member->nodeid);
		if (number > 1)
			printf(",number=\"%u\"", number);
		if (what == REPORT_STATE)
			printf(",state=\"%s\"} 1\n", state_name(member));
		else
			printf("} %" PRIu64 "\n", member->says[what]);
	}
}

static void
groups_metrics(const struct group *groups, size_t count)
{
	static const struct field state = { "state", true, "1 for the state of the replica." };

	if (options.metrics_path != nullptr)
		output_begin(options.metrics_path, 0644);
	for (size_t what = 0; what < GROUP_FIELDS; what++) {
		metric_head("replicas", &group_fields[what]);
		for (size_t i = 0; i < count; i++) {
			series_begin("replicas", &group_fields[what], &groups[i]);
			printf("} %" PRIu64 "\n", summary_make(&groups[i]).value[what]);
		}
	}
	for (enum report what = 0; what < REPORT_WORDS; what++) {
		const struct field *field = what == REPORT_STATE ? &state : &member_fields[what];

		if (field->name == nullptr)
			continue;
		metric_head("replica", field);
		for (size_t i = 0; i < count; i++)
			members_metric(&groups[i], field, what);
	}
	if (options.metrics_path != nullptr)
		output_end();
}

static void
groups_print(const struct group *groups, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		fputs(i == 0 ? "" : "\n", stdout);
		group_show(&groups[i]);
	}
	if (count == 0)
		puts("No replica runs on a reachable node.");
}

/* A group that was asked for by name has metrics even without a replica, so that alerts see it. */
void
status_run(struct group *group, const char *)
{
	const bool is_named = group->name[0] != '\0';
	size_t listed_count = 1, count = 0;
	struct group *groups = is_named ? group : channel_groups(&listed_count);

	for (size_t i = 0; i < listed_count; i++) {
		channel_require(channel_survey(&groups[i]));
		if (groups[i].count > 0 || (is_named && options.metrics))
			memmove(&groups[count++], &groups[i], sizeof *groups);
	}
	if (is_named && count == 0)
		fail("No replica of \"%s\" runs on a reachable node.", group->name);
	if (options.metrics)
		groups_metrics(groups, count);
	else if (options.json)
		groups_json(groups, count);
	else
		groups_print(groups, count);
	if (!is_named)
		free(groups);
}
