/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-cfgtool: show the state of a node's links and peers, and give its daemon orders.
 * Options and output are those of the 3.x generation, some of the 1.x generation, and some of our
 * own.
 */
#include <errno.h>
#include <getopt.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include <corosync/cfg.h>
#include <corosync/corotypes.h>
#include <corosync/util/text.h>

#include "tools/cfgtool/cfgtool_print.h"
#include "tools/common/library.h"
#include "tools/common/patience.h"
#include "tools/common/trouble.h"

/* Not in the distribution's libcfg: the program starts with that one, too, and says so. */
#pragma weak corosync_cfg_nodes_get
#pragma weak corosync_cfg_links_get
#pragma weak corosync_cfg_ignore

#define LONG_ONLY	256	/* plus its row: what getopt_long() returns without a letter */

/* An option is an action, or modifies one. */
struct row {
	const char *name;		/* "-s", or "--json" if it has no letter */
	const char *long_name;		/* or NULL */
	const char *argument;		/* its name in the help; NULL: it takes none */
	const char *help;		/* NULL: only the manual page lists it */
	int (*act)(corosync_cfg_handle_t handle);	/* returns the exit status */
	const char *with;		/* the actions that it modifies */
	size_t nodeids_max;		/* the argument has up to so many node ids */
	bool offline;			/* the action needs no daemon */
	/* As in Corosync 3, the action ignores further words, or other actions ignore the
	 * modifier.  That would be dangerous for -k and -H. */
	bool is_lenient;
};

static unsigned int nodeids[NODES_MAX];		/* in the argument of the action */
static size_t nodeid_count;

/* The argument of that option, or "" if it takes none.  NULL: the option was not given. */
static const char *given(const char *name);

/* --- asking --- */

/* Patience begins here; it ends with the answer to what is asked then. */
static bool
connect_daemon(corosync_cfg_handle_t *ret_handle)
{
	cs_error_t error;

	patience_begin("corosync-cfgtool");
	PATIENCE_RETRY(error, corosync_cfg_initialize(ret_handle, nullptr));
	if (error == CS_OK)
		return true;
	trouble_say(error, "Could not initialize corosync configuration API error %d", (int) error);
	return false;
}

/* The links are worth showing also without the engine cmap. */
static void
health_get(struct cluster *cluster)
{
	cmap_handle_t stats;

	if (cmap_initialize_map(&stats, CMAP_MAP_STATS) != CS_OK)
		return;
	health_read(stats, cluster->node, cluster->count, cluster->link[0].link, &cluster->health);
	(void) cmap_finalize(stats);
}

/* The daemon treats knet, which is the default, as udpu.  Scripts expect the name in the file. */
static const char *
transport_shown(const char *running)
{
	char *configured = reason_get("totem.transport");
	const bool is_knet = configured == nullptr || strcasecmp(configured, "udpu") != 0;

	free(configured);
	return is_knet && strcmp(running, "udpu") == 0 ? "knet" : running;
}

static bool
cluster_get(corosync_cfg_handle_t handle, struct cluster *cluster)
{
	static const corosync_cfg_node_t unknown;
	cs_error_t error;

	error = corosync_cfg_nodes_get(handle, cluster->transport, NODES_MAX, &cluster->count,
	    cluster->node);
	if (cluster->count > NODES_MAX)
		cluster->count = NODES_MAX;
	if (error == CS_OK)
		error = corosync_cfg_links_get(handle, NODES_MAX * CFG_MAX_LINKS,
		    &cluster->link_count, cluster->link);
	if (cluster->link_count > NODES_MAX * CFG_MAX_LINKS)
		cluster->link_count = NODES_MAX * CFG_MAX_LINKS;
	if (error == CS_OK) {
		health_get(cluster);
		cluster->silence = long_silence_get();
		cluster->transport_shown = transport_shown(cluster->transport);
	}
	patience_end();
	if (error != CS_OK) {
		trouble_say(error, "Could not get the state of the nodes");
		return false;
	}
	cluster->shown = cluster->link_count == 0 ? 1 : 0;
	for (size_t i = 0; i < cluster->link_count; i++)
		cluster->shown |= 1u << cluster->link[i].link;
	cluster->local = nullptr;
	for (size_t i = 0; i < cluster->count; i++)
		if (cluster->node[i].local)
			cluster->local = &cluster->node[i];
	if (cluster->local == nullptr)
		cluster->local = &unknown;
	/* The configuration may say which node this is before there is an address. */
	if (cluster->local->local_address[0] == '\0')
		(void) fprintf(stderr, "The daemon waits for its network address or port%s; see "
		    "its log\n", cluster->local == &unknown
		    ? ", so it does not know yet which node it is" : "");
	return true;
}

/* Shows only the link with this number or own address.  If there is none, it says so. */
static bool
link_select(struct cluster *cluster, const char *wanted)
{
	struct text all = TEXT_NEW(CFG_MAX_LINKS * 96);

	for (unsigned int number = 0; number < CFG_MAX_LINKS; number++) {
		const corosync_cfg_link_t *own = cluster_link(cluster, cluster->local->nodeid,
		    number);
		const char digit[] = { (char) ('0' + number), '\0' };
		const char *address = own == nullptr ? "" : own->address;

		if ((cluster->shown & 1u << number) == 0)
			continue;
		if (strcmp(wanted, digit) == 0 || strcmp(wanted, address) == 0) {
			cluster->shown = 1u << number;
			return true;
		}
		text_add(&all, "%slink %u, address %s", all.len == 0 ? "" : "; ", number, address);
	}
	(void) fprintf(stderr, "No link %s: this node has %s\n", wanted, all.str);
	return false;
}

/* --- actions --- */

static int
do_status(corosync_cfg_handle_t handle)
{
	static struct cluster cluster;

	if (!cluster_get(handle, &cluster))
		return 1;
	if (given("-i") != nullptr && !link_select(&cluster, given("-i")))
		return 1;
	if (given("--json") != nullptr)
		cluster_json(&cluster, given("-n") != nullptr);
	else if (given("-n") != nullptr)
		nodes_text(&cluster);
	else
		status_text(&cluster, given("-b") != nullptr);
	return 0;
}

static int
do_addresses(corosync_cfg_handle_t handle)
{
	corosync_cfg_node_address_t addresses[CFG_MAX_LINKS];
	char text[INET6_ADDRSTRLEN];
	int count = 0;
	cs_error_t error;

	error = corosync_cfg_get_node_addrs(handle, nodeids[0], CFG_MAX_LINKS, &count, addresses);
	patience_end();
	if (error != CS_OK) {
		trouble_say(error, "Could not get node address for nodeid %u%s", nodeids[0],
		    error == CS_ERR_NOT_EXIST ? ": no node has this id" : "");
		return 1;
	}
	for (int i = 0; i < count; i++)
		if (getnameinfo((const void *) addresses[i].address, sizeof addresses[i].address,
		    text, sizeof text, nullptr, 0, NI_NUMERICHOST) == 0)
			(void) printf("%s%s", i > 0 ? " " : "", text);
	(void) putchar('\n');
	return 0;
}

static int
do_ignore(corosync_cfg_handle_t handle)
{
	cs_error_t error = corosync_cfg_ignore(handle, nodeids, nodeid_count);

	patience_end();
	if (error == CS_OK)
		return 0;
	trouble_say(error, "Could not ignore the nodes%s", error == CS_ERR_INVALID_PARAM ?
	    ": one is unknown, or this node itself; nothing was changed" : "");
	return 1;
}

/* An order without an answer but success or failure. */
static int
order_end(cs_error_t error, const char *failure)
{
	patience_end();
	if (error != CS_OK)
		trouble_say(error, "%s", failure);
	return error == CS_OK ? 0 : 1;
}

static int
do_reopen(corosync_cfg_handle_t handle)
{
	return order_end(corosync_cfg_reopen_log_files(handle),
	    "Could not reopen corosync logging files");
}

static int
do_kill(corosync_cfg_handle_t handle)
{
	static const char reason[] = "Killed by corosync-cfgtool";
	const unsigned int nodeid = nodeids[0];
	char failure[128];
	cs_error_t error;

	(void) printf("Killing node %u\n", nodeid);
	(void) fflush(stdout);
	PATIENCE_RETRY(error, corosync_cfg_kill_node(handle, nodeid, reason));
	/* Scripts know the beginning of this line from the 3.x generation. */
	(void) snprintf(failure, sizeof failure, "Could not kill node (error = %s)%s",
	    cs_strerror(error),
	    error == CS_ERR_NOT_EXIST ? ": no member of the ring has this id" : "");
	return order_end(error, failure);
}

static int
do_shutdown(corosync_cfg_handle_t handle)
{
	cs_error_t error;

	/* Programs may take long to answer. */
	patience_end();
	(void) printf("Shutting down corosync\n");
	(void) fflush(stdout);	/* a shutdown may take seconds */
	error = corosync_cfg_try_shutdown(handle, given("--force") != nullptr
	    ? COROSYNC_CFG_SHUTDOWN_FLAG_REGARDLESS : COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST);
	if (error == CS_ERR_LIBRARY)
		error = CS_OK;		/* it ended meanwhile */
	return order_end(error, error == CS_ERR_BUSY
	    ? "Could not shutdown: a program objects, and the log names it; --force stops the "
	    "daemon anyway" : error == CS_ERR_EXIST
	    ? "Could not shutdown: another request still waits for the programs' answers"
	    : "Could not shutdown");
}

static int
do_service(corosync_cfg_handle_t handle)
{
	const bool loads = given("-l") != nullptr;

	return cfgtool_service(handle, loads, given(loads ? "-l" : "-u"), given("-v"));
}

static int
do_patience(corosync_cfg_handle_t handle)
{
	return cfgtool_patience(handle, given("--patience"));
}

/* Options of the 1.x generation that have no meaning here. */
static int
do_nothing(corosync_cfg_handle_t)
{
	if (given("-r") != nullptr) {
		(void) printf("This daemon uses a link again as soon as it works, so there is "
		    "nothing to re-enable\n");
		return 0;
	}
	(void) fprintf(stderr, "To change the encryption, edit corosync.conf on all nodes and run "
	    "corosync-cfgtool -R\n");
	return 1;
}

static int
do_reload(corosync_cfg_handle_t handle)
{
	return cfgtool_reload(handle, given("--force") != nullptr);
}

/* --- options --- */

static const struct row rows[] = {
	{ "-s", "status", nullptr, "this node's id, transport, links and the peers on them",
	    .act = do_status, .is_lenient = true },
	{ "-b", "brief", nullptr, "one line for each link", .with = "-s", .is_lenient = true },
	{ "-i", "if", "LINK", "this link only, by number or address", .with = "-s or -n",
	    .is_lenient = true },
	{ "-n", "nodes", nullptr, "the other nodes that are reachable, and the links to them",
	    .act = do_status, .is_lenient = true },
	{ "-a", "address", "NODEID", "addresses of a node", .act = do_addresses, .nodeids_max = 1,
	    .is_lenient = true },
	{ "--json", "json", nullptr, "print JSON", .with = "-s or -n" },
	{ "-L", "reopen", nullptr, "open the log files again, after they were rotated",
	    .act = do_reopen, .is_lenient = true },
	{ "-R", "reload", nullptr, "read corosync.conf again on all nodes", .act = do_reload,
	    .is_lenient = true },
	{ "--patience", "patience", "SECONDS", "extend the failure timeout of all members for this "
	    "time",
	    .act = do_patience },
	{ "-k", "kill", "NODEID", "stop the daemon of a node, so that it leaves the cluster",
	    .act = do_kill, .nodeids_max = 1 },
	{ "-H", "shutdown", nullptr, "stop the daemon of this machine, if no program objects",
	    .act = do_shutdown },
	{ "--force", "force", nullptr, "ignore objections, or do not test new paths",
	    .with = "-H or -R", .is_lenient = true },
	{ "-l", "load", "SERVICE", "load a service engine into the daemon of this machine",
	    .act = do_service },
	{ "-u", "unload", "SERVICE", "unload it", .act = do_service },
	{ "-v", .argument = "VERSION", .with = "-l or -u" },
	{ "-r", .act = do_nothing, .offline = true, .is_lenient = true },
	{ "-c", .argument = "TYPE", .act = do_nothing, .offline = true },
	{ "--ignore", "ignore", "ID[,ID]", "drop all packets to and from these nodes, for tests",
	    .act = do_ignore, .nodeids_max = NODES_MAX },
	{ "--hear-all", "hear-all", nullptr, "undo --ignore", .act = do_ignore },
	{ "-h", "help", .help = "this text" },
};
#define ROW_COUNT	(sizeof rows / sizeof rows[0])

static const char *arguments[ROW_COUNT];
static const struct row *action;

static const char *
given(const char *name)
{
	for (size_t i = 0; i < ROW_COUNT; i++)
		if (strcmp(rows[i].name, name) == 0)
			return arguments[i];
	return nullptr;
}

static int
row_code(const struct row *row)
{
	return row->name[1] != '-' ? row->name[1] : LONG_ONLY + (int) (row - rows);
}

static void
usage(FILE *to)
{
	(void) fprintf(to, "usage: corosync-cfgtool [OPTION]...\n");
	for (const struct row *row = rows; row < rows + ROW_COUNT; row++) {
		const bool has_both = row_code(row) < LONG_ONLY && row->long_name != nullptr;
		char names[64];

		if (row->help == nullptr)
			continue;
		(void) snprintf(names, sizeof names, "%s%s%s %s", row->name, has_both ? ", --" : "",
		    has_both ? row->long_name : "", row->argument != nullptr ? row->argument : "");
		if (row->with != nullptr)
			(void) fprintf(to, "  %-20s with %s: %s\n", names, row->with, row->help);
		else
			(void) fprintf(to, "  %-20s %s\n", names, row->help);
	}
	(void) fprintf(to, "COROSYNC_INSTANCE in the environment names the daemon's instance.\n");
}

/* ID[,ID]...  False, and said why. */
static bool
nodeids_parse(const char *text, const char *option, size_t max)
{
	const char *at = text;
	unsigned long value;
	char *end;

	nodeid_count = 0;
	for (;;) {
		errno = 0;
		value = strchr(at, '-') == nullptr ? strtoul(at, &end, 10) : 0;
		if (value == 0 || errno != 0 || value > UINT32_MAX
		    || (*end != '\0' && *end != ',')) {
			(void) fprintf(stderr, "%s %s: a node id is a number from 1 to %u\n",
			    option, text, UINT32_MAX);
			return false;
		}
		if (nodeid_count == max) {
			(void) fprintf(stderr, "%s %s: at most %zu node id%s\n", option, text, max,
			    max == 1 ? "" : "s");
			return false;
		}
		nodeids[nodeid_count++] = (unsigned int) value;
		if (*end == '\0')
			return true;
		at = end + 1;
	}
}

static bool
option_take(int code)
{
	const struct row *row = rows;

	while (row < rows + ROW_COUNT && row_code(row) != code)
		row++;
	if (row == rows + ROW_COUNT) {		/* getopt_long() has said what is wrong */
		(void) fprintf(stderr, "Try corosync-cfgtool -h\n");
		return false;
	}
	arguments[row - rows] = row->argument != nullptr ? optarg : "";
	if (row->act == nullptr)
		return true;
	/* Of -s and -n the last one counts, as in the 3.x generation. */
	if (action != nullptr && action != row && action->act == do_status && row->act == do_status)
		arguments[action - rows] = nullptr;
	else if (action != nullptr && action != row) {
		(void) fprintf(stderr, "Only one of %s and %s at a time\n", action->name,
		    row->name);
		return false;
	}
	action = row;
	return row->nodeids_max == 0 || nodeids_parse(optarg, row->name, row->nodeids_max);
}

static bool
options_fit(void)
{
	for (size_t i = 0; i < ROW_COUNT; i++) {
		if (arguments[i] == nullptr || rows[i].with == nullptr || rows[i].is_lenient
		    || (action != nullptr && strstr(rows[i].with, action->name) != nullptr))
			continue;
		(void) fprintf(stderr, "%s goes with %s\n", rows[i].name, rows[i].with);
		return false;
	}
	if (given("--json") != nullptr && given("-b") != nullptr) {
		(void) fprintf(stderr, "--json or -b, not both\n");
		return false;
	}
	return true;
}

/* Fills the arguments of getopt_long(), which begin as zeros. */
static void
getopt_fill(char *letters, struct option *longs)
{
	/* Corosync 3 lacks --ignore, so this is its abbreviation of --if. */
	*longs++ = (struct option) { .name = "i", .has_arg = required_argument, .val = 'i' };
	for (const struct row *row = rows; row < rows + ROW_COUNT; row++) {
		if (row->long_name != nullptr)
			*longs++ = (struct option) { .name = row->long_name, .val = row_code(row),
			    .has_arg = row->argument != nullptr ? required_argument : no_argument };
		if (row_code(row) >= LONG_ONLY)
			continue;
		*letters++ = row->name[1];
		if (row->argument != nullptr)
			*letters++ = ':';
	}
}

int
main(int argc, char **argv)
{
	static struct option longs[ROW_COUNT + 2];
	static char letters[2 * ROW_COUNT + 1];
	corosync_cfg_handle_t handle;
	int code, status;

	getopt_fill(letters, longs);
	while ((code = getopt_long(argc, argv, letters, longs, nullptr)) != -1) {
		if (code == 'h') {
			usage(stdout);
			return 0;
		}
		if (!option_take(code))
			return 1;
	}
	if (optind < argc && action != nullptr && !action->is_lenient) {
		(void) fprintf(stderr, "Unknown argument %s\nTry corosync-cfgtool -h\n",
		    argv[optind]);
		return 1;
	}
	if (!options_fit())
		return 1;
	if (action == nullptr) {
		usage(stdout);
		return 0;
	}
	if (action->offline)
		return action->act(0);
	if (!library_check("corosync-cfgtool", "libcfg.so.7") || !connect_daemon(&handle))
		return 1;
	status = action->act(handle);
	(void) corosync_cfg_finalize(handle);
	if (fflush(stdout) != 0 || ferror(stdout) != 0) {
		(void) fprintf(stderr, "Could not write: %s\n", strerror(errno));
		return 1;
	}
	return status;
}
