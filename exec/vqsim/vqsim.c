/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-vqsim: which part of a cluster has quorum when nodes fail, leave and come back?  It
 * reads the configuration of the cluster, and commands from its input.
 */
#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/corotypes.h>
#include <corosync/util/text.h>
#include <corosync/util/units.h>

#include "exec/config/config.h"
#include "exec/config/keys.h"
#include "exec/vqsim/cluster.h"

#define WORDS_MAX	64u
#define LINE_BYTES	1024u

struct session {
	struct cluster cluster;
	uint64_t window_ns;		/* of last_man_standing; 0: it is off */
	bool fences, asserts;
	bool divided;			/* two partitions had quorum at once */
	char before[CLUSTER_PARTITIONS_MAX][LINE_BYTES];	/* what was shown last */
};

/* --- the configuration --- */

static int
key_add(void *host, const struct config_item *item)
{
	struct cluster *cluster = host;
	struct key *keys = realloc(cluster->keys, (cluster->key_count + 1) * sizeof *keys);
	struct key *key;

	if (keys == nullptr)
		return -ENOMEM;
	cluster->keys = keys;
	key = &keys[cluster->key_count++];
	*key = (struct key) {
		.name = strdup(item->key), .number = (uint32_t) item->number,
		.byte = (uint8_t) item->number,
		.text = strdup(item->text != nullptr ? item->text : ""),
		.type = item->width == CONFIG_U8 ? CS_VALUE_UINT8 : item->width == CONFIG_U32
		    ? CS_VALUE_UINT32 : CS_VALUE_STRING,
	};
	return key->name == nullptr || key->text == nullptr ? -ENOMEM : 0;
}

static uint32_t
number_of(const struct cluster *cluster, const char *name, uint32_t otherwise)
{
	for (size_t i = cluster->key_count; i > 0; i--) {
		const struct key *key = &cluster->keys[i - 1];

		if (strcmp(key->name, name) == 0 && key->type != CS_VALUE_STRING)
			return key->type == CS_VALUE_UINT8 ? key->byte : key->number;
	}
	return otherwise;
}

/* Read the file, and make its nodes.  What it says wrong is printed. */
static bool
configuration_read(struct session *session, const char *file)
{
	static struct config config;
	struct config_reports reports;
	size_t len = 0;
	char *text;
	int r;

	if (config_reports_init(&reports) < 0)
		return false;
	r = config_load_text(&config, file, &reports, &text, &len);
	for (size_t i = 0; i < reports.count; i++) {
		if (reports.report[i].kind == CONFIG_ERROR
		    || strstr(reports.report[i].text, "quorum.") != nullptr)
			(void) fprintf(stderr, "%s\n", reports.report[i].text);
	}
	config_reports_done(&reports);
	if (r == 0 && config.quorum_provider[0] != '\0'
	    && strcmp(config.quorum_provider, CONFIG_VOTEQUORUM) != 0) {
		(void) fprintf(stderr, "%s: quorum.provider: only " CONFIG_VOTEQUORUM " and none "
		    "can be simulated\n", file);
		r = -1;
	}
	if (r == 0)
		r = config_items(&config, text, len, key_add, &session->cluster);
	free(text);
	if (r < 0)
		return false;
	for (size_t i = 0; i < config.node_count; i++) {
		if (config.nodes[i].node_id != CONFIG_UNSET)
			(void) cluster_node(&session->cluster, (uint32_t) config.nodes[i].node_id,
			    true);
	}
	witness_make(&session->cluster);
	if (number_of(&session->cluster, "quorum.last_man_standing", 0) != 0)
		session->window_ns = 1 + MS_NS * number_of(&session->cluster,
		    "quorum.last_man_standing_window", 10000);
	return true;
}

/* --- what is shown --- */

static void
partition_text(const struct cluster *cluster, unsigned int partition, char text[LINE_BYTES])
{
	const struct cs_host *member = cluster_member(cluster, partition);
	struct text line = text_begin(text, LINE_BYTES);

	if (member == nullptr)
		return;
	text_add(&line, "%u: nodes", partition);
	for (size_t i = 0; i < cluster->node_count && line.len + 160 < LINE_BYTES; i++) {
		const struct cs_host *node = cluster->node[i];

		if (node->up && node->partition == partition)
			text_add(&line, " %" PRIu32 "%s", node->id, node->device ? "+device" : "");
	}
	if (member->instance == nullptr)
		text_add(&line, "; no quorum provider: it continues");
	else
		text_add(&line, "; %" PRIu32 " of %" PRIu32 " votes, %"
		    PRIu32 " needed: %s", member->quorum.total_votes,
		    member->quorum.expected_votes, member->quorum.quorum_votes,
		    member->quorum.quorate ? "quorate" : "NOT quorate");
}

/* Print the partitions, if any has changed or `always`.  `title` comes first. */
static void
show(struct session *session, const char *title, bool always)
{
	char text[CLUSTER_PARTITIONS_MAX][LINE_BYTES];
	unsigned int quorate = 0;
	bool any = false, votes = false;

	for (unsigned int i = 0; i < CLUSTER_PARTITIONS_MAX; i++) {
		const struct cs_host *member = cluster_member(&session->cluster, i);

		partition_text(&session->cluster, i, text[i]);
		always |= strcmp(text[i], session->before[i]) != 0;
		any |= member != nullptr;
		votes |= member != nullptr && member->instance != nullptr;
		quorate += member != nullptr && member->quorum.quorate;
	}
	if (!always)
		return;
	if (title != nullptr)
		printf("%s\n", title);
	for (unsigned int i = 0; i < CLUSTER_PARTITIONS_MAX; i++) {
		if (text[i][0] != '\0')
			printf("%s\n", text[i]);
	}
	if (!any)
		printf("no node is up\n");
	if (quorate > 1)
		printf("%u partitions %s at the same time\n", quorate,
		    votes ? "have quorum" : "continue");
	session->divided |= quorate > 1;
	memcpy(session->before, text, sizeof text);
}

/* Prints the rules of the engine's PROTOCOL.md that have decided for each partition. */
static void
rules_show(const struct cluster *cluster)
{
	bool any = false;

	for (unsigned int i = 0; i < CLUSTER_PARTITIONS_MAX; i++) {
		const struct cs_host *member = cluster_member(cluster, i);

		if (member == nullptr)
			continue;
		any = true;
		if (member->instance == nullptr)
			printf("partition %u: no quorum provider\n", i);
		else if (cluster->forms[i])
			printf("partition %u: not decided yet\n", i);
		else
			printf("partition %u: %s\n", i, member->rules);
	}
	if (!any)
		printf("no node is up\n");
}

/* --- commands --- */

/* "[partition:]id,id...": the ids.  Returns how many, or 0 after a message. */
static size_t
nodes_parse(const char *word, unsigned int *partition, uint32_t ids[CLUSTER_NODES_MAX])
{
	const char *colon = strchr(word, ':'), *at = colon != nullptr ? colon + 1 : word;
	size_t count = 0;
	char *end;

	if (colon != nullptr) {
		unsigned long number = strtoul(word, &end, 10);

		if (end != colon || end == word || number >= CLUSTER_PARTITIONS_MAX) {
			printf("'%s': partitions are numbers from 0 to %u\n", word,
			    CLUSTER_PARTITIONS_MAX - 1);
			return 0;
		}
		*partition = (unsigned int) number;
	}
	for (;; at = end + 1) {
		unsigned long id = strtoul(at, &end, 10);

		if (end == at || id == 0 || id > UINT32_MAX || (*end != ',' && *end != '\0')
		    || count == CLUSTER_NODES_MAX) {
			printf("'%s' is not a list of nodes such as 1,2 or 1:3,4\n", word);
			return 0;
		}
		ids[count++] = (uint32_t) id;
		if (*end == '\0')
			return count;
	}
}

enum action { ACTION_UP, ACTION_DOWN, ACTION_LEAVE, ACTION_MOVE, ACTION_DEVICE_ON,
	ACTION_DEVICE_OFF };

static void
node_act(struct session *session, enum action action, uint32_t id, const unsigned int *partition,
    bool changed[CLUSTER_PARTITIONS_MAX])
{
	struct cs_host *node = cluster_node(&session->cluster, id, action == ACTION_UP);

	if (node == nullptr || (action != ACTION_UP && !node->up)) {
		printf("node %" PRIu32 " is not up\n", id);
		return;
	}
	if (action == ACTION_DEVICE_ON || action == ACTION_DEVICE_OFF) {
		if (!cluster_device(node, action == ACTION_DEVICE_ON))
			printf("the configuration has no quorum device that can be used\n");
		return;
	}
	if (action == ACTION_UP && node->up)
		return;
	changed[node->partition] = true;
	if (action == ACTION_DOWN || action == ACTION_LEAVE) {
		cluster_down(node, action == ACTION_LEAVE);
		return;
	}
	node->partition = partition != nullptr ? *partition : 0;
	changed[node->partition] = true;
	if (action == ACTION_UP && !cluster_up(node))
		printf("node %" PRIu32 " cannot start: out of memory\n", id);
}

static void
settle(struct session *session, const bool changed[CLUSTER_PARTITIONS_MAX])
{
	for (unsigned int i = 0; i < CLUSTER_PARTITIONS_MAX; i++) {
		if (changed[i])
			cluster_settle(&session->cluster, i);
	}
	witness_wait(&session->cluster);
}

static void
nodes_act(struct session *session, enum action action, char **words, size_t count)
{
	bool changed[CLUSTER_PARTITIONS_MAX] = { false };
	uint32_t ids[CLUSTER_NODES_MAX];

	if (count == 0)
		printf("the command needs a list of nodes, such as 1,2 or 1:3,4\n");
	for (size_t i = 0; i < count; i++) {
		unsigned int partition = CLUSTER_PARTITIONS_MAX;
		size_t id_count = nodes_parse(words[i], &partition, ids);

		if (action == ACTION_MOVE && id_count > 0 && partition == CLUSTER_PARTITIONS_MAX) {
			printf("the command needs a partition, as in 1:%s\n", words[i]);
			continue;
		}
		for (size_t k = 0; k < id_count; k++)
			node_act(session, action, ids[k],
			    partition < CLUSTER_PARTITIONS_MAX ? &partition : nullptr, changed);
	}
	settle(session, changed);
}

/* As corosync-quorumtool -e on a node of that partition. */
static void
votes_expect(struct session *session, char **words, size_t count)
{
	unsigned long partition = count == 2
	    ? strtoul(words[0], nullptr, 10) : CLUSTER_PARTITIONS_MAX;
	const struct cs_host *member = partition < CLUSTER_PARTITIONS_MAX
	    ? cluster_member(&session->cluster, (unsigned int) partition) : nullptr;

	if (member == nullptr)
		printf("the command needs a partition and votes, as in: expected 0 3\n");
	else if (member->instance == nullptr)
		printf("without a quorum provider there are no votes\n");
	else if (cluster_expect(cluster_node(&session->cluster, member->id, false),
	    (uint32_t) strtoul(words[1], nullptr, 10)) != CS_OK)
		printf("the partition would have no quorum with this number\n");
}

/* All nodes of the named partitions meet in the first of them. */
static void
partitions_join(struct session *session, char **words, size_t count)
{
	struct cluster *cluster = &session->cluster;
	unsigned long to = 0;

	if (count < 2)
		printf("the command needs two or more partitions, as in: join 0 1\n");
	for (size_t i = 0; i < count && count > 1; i++) {
		char *end;
		unsigned long from = strtoul(words[i], &end, 10);

		if (end == words[i] || *end != '\0' || from >= CLUSTER_PARTITIONS_MAX) {
			printf("'%s': partitions are numbers from 0 to %u\n", words[i],
			    CLUSTER_PARTITIONS_MAX - 1);
			return;
		}
		to = i == 0 ? from : to;
		for (size_t k = 0; k < cluster->node_count; k++) {
			if (cluster->node[k]->partition == from)
				cluster->node[k]->partition = (unsigned int) to;
		}
	}
	if (count > 1)
		cluster_settle(cluster, (unsigned int) to);
	witness_wait(cluster);
}

/* Nodes without quorum are switched off when others have it. */
static void
fence(struct session *session)
{
	struct cluster *cluster = &session->cluster;
	bool changed[CLUSTER_PARTITIONS_MAX] = { false }, quorate = false;

	for (size_t i = 0; i < cluster->node_count; i++)
		quorate |= cluster->node[i]->up && cluster->node[i]->quorum.quorate;
	for (size_t i = 0; i < cluster->node_count && quorate; i++) {
		struct cs_host *node = cluster->node[i];

		if (!node->up || node->quorum.quorate)
			continue;
		printf("node %" PRIu32 " is fenced\n", node->id);
		cluster_down(node, false);
		changed[node->partition] = true;
	}
	settle(session, changed);
}

static bool
is_on(char **words, size_t count, bool before)
{
	if (count > 0 && (strcmp(words[0], "on") == 0 || strcmp(words[0], "off") == 0))
		return strcmp(words[0], "on") == 0;
	printf("the command needs the word on or off\n");
	return before;
}

static void
help(void)
{
	printf("up [P:]ID[,ID]...       start nodes, in partition P or 0\n"
	    "down ID[,ID]...         crash nodes\n"
	    "leave ID[,ID]...        stop nodes cleanly\n"
	    "move P:ID[,ID]...       move nodes to partition P; also: split\n"
	    "join P P...             merge partitions\n"
	    "qdevice on|off ID[,ID]  set whether the quorum device votes on these nodes\n"
	    "expected P VOTES        set the expected votes, as corosync-quorumtool -e does\n"
	    "autofence on|off        fence inquorate nodes when another partition is quorate\n"
	    "assert on|off           exit with status 2 when two partitions have quorum\n"
	    "show                    print all partitions\n"
	    "why                     print the rules that have decided for each partition\n"
	    "exit                    exit the simulator\n");
}

/* False: the session ends. */
static bool
command(struct session *session, char **words, size_t count)
{
	static const struct { const char *name; enum action action; } actions[] = {
		{ "up", ACTION_UP }, { "down", ACTION_DOWN }, { "leave", ACTION_LEAVE },
		{ "move", ACTION_MOVE }, { "split", ACTION_MOVE },
	};

	for (size_t i = 0; i < sizeof actions / sizeof actions[0]; i++) {
		if (strcmp(words[0], actions[i].name) != 0)
			continue;
		nodes_act(session, actions[i].action, words + 1, count - 1);
		return true;
	}
	if (strcmp(words[0], "join") == 0) {
		partitions_join(session, words + 1, count - 1);
	} else if (strcmp(words[0], "qdevice") == 0) {
		nodes_act(session, is_on(words + 1, count - 1, false) ? ACTION_DEVICE_ON
		    : ACTION_DEVICE_OFF, words + 2, count > 2 ? count - 2 : 0);
	} else if (strcmp(words[0], "expected") == 0) {
		votes_expect(session, words + 1, count - 1);
	} else if (strcmp(words[0], "autofence") == 0) {
		session->fences = is_on(words + 1, count - 1, session->fences);
	} else if (strcmp(words[0], "assert") == 0) {
		session->asserts = is_on(words + 1, count - 1, session->asserts);
	} else if (strcmp(words[0], "show") == 0) {
		show(session, nullptr, true);
	} else if (strcmp(words[0], "why") == 0) {
		rules_show(&session->cluster);
	} else if (strcmp(words[0], "help") == 0) {
		help();
	} else if (strcmp(words[0], "exit") == 0 || strcmp(words[0], "quit") == 0) {
		return false;
	} else if (strcmp(words[0], "sync") != 0 && strcmp(words[0], "timeout") != 0) {
		/* Those two are for simulators in which nodes need time. */
		printf("unknown command '%s'; try help\n", words[0]);
	}
	return true;
}

/* What follows from a command: at once, and after the window of last_man_standing. */
static void
consequences(struct session *session)
{
	char title[80];

	show(session, nullptr, false);
	if (session->window_ns > 0) {
		(void) snprintf(title, sizeof title, "after %" PRIu64 " ms:",
		    session->window_ns / MS_NS);
		cluster_wait(&session->cluster, session->window_ns + MS_NS);
		show(session, title, false);
	}
	if (session->fences) {
		fence(session);
		show(session, nullptr, false);
	}
}

/* A line ends with LF or CR.  False: the input has ended. */
static bool
line_get(char line[LINE_BYTES])
{
	size_t len = 0;
	int c = 0;

	while (len < LINE_BYTES - 1 && (c = getchar()) != EOF && c != '\n' && c != '\r')
		line[len++] = (char) c;
	line[len] = '\0';
	return c != EOF || len > 0;
}

static int
session_run(struct session *session)
{
	char line[LINE_BYTES], *words[WORDS_MAX], *rest, *word;
	bool prompts = isatty(STDIN_FILENO) == 1;

	for (;;) {
		size_t count = 0;

		if (prompts)
			printf("vqsim> ");
		(void) fflush(stdout);
		if (!line_get(line))
			return 0;
		line[strcspn(line, "#")] = '\0';
		for (rest = line;
		    count < WORDS_MAX && (word = strsep(&rest, " \t\r\n")) != nullptr;) {
			if (*word != '\0')
				words[count++] = word;
		}
		if (count == 0)
			continue;
		if (!command(session, words, count))
			return 0;
		consequences(session);
		if (session->asserts && session->divided)
			return 2;
	}
}

int
main(int argc, char **argv)
{
	static const char usage[] = "usage: corosync-vqsim [-c config_file] [-o output_file] [-n] "
	    "[-v] [-h]\n";
	static struct session session;
	const char *file = CS_SYSCONFDIR "/corosync/corosync.conf";
	int option;

	while ((option = getopt(argc, argv, "c:o:nvh")) != -1) {
		switch (option) {
		case 'c':
			file = optarg;
			break;
		case 'o':
			if (freopen(optarg, "w", stdout) == nullptr) {
				(void) fprintf(stderr, "corosync-vqsim: %s: %s\n", optarg,
				    strerror(errno));
				return 3;
			}
			break;
		case 'n':
			break;		/* nothing has to be waited for */
		case 'v':
			session.cluster.verbose = true;
			break;
		case 'h':
			(void) fputs(usage, stdout);
			return 0;
		default:
			(void) fputs(usage, stderr);
			return 1;
		}
	}
	session.cluster.now_ns = SEC_NS;
	if (!configuration_read(&session, file))
		return 1;
	for (size_t i = 0; i < session.cluster.node_count; i++)
		(void) cluster_up(session.cluster.node[i]);
	cluster_settle(&session.cluster, 0);
	witness_wait(&session.cluster);
	consequences(&session);
	return session_run(&session);
}
