/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-cfgtool: show the state of a node's links and peers, and give its daemon orders.
 * Options and output are those of the 3.x generation, some of the 1.x generation, and some of our
 * own.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/cfg.h>
#include <corosync/corotypes.h>

#include "tools/cfgtool/cfgtool_print.h"
#include "tools/common/library.h"
#include "tools/common/links.h"
#include "tools/common/patience.h"
#include "tools/common/trouble.h"

/* Not in the distribution's libcfg: the program starts with that one, too, and says so. */
#pragma weak corosync_cfg_nodes_get
#pragma weak corosync_cfg_ignore

#define TRIES		100	/* a daemon that starts says: try again */

enum action { ACTION_NONE, ACTION_STATUS, ACTION_NODES, ACTION_ADDRESSES, ACTION_IGNORE,
	ACTION_HEAR_ALL, ACTION_RELOAD, ACTION_REOPEN, ACTION_KILL, ACTION_SHUTDOWN, ACTION_LOAD,
	ACTION_UNLOAD, ACTION_REENABLE, ACTION_CRYPTO };

enum { OPTION_JSON = 256, OPTION_IGNORE, OPTION_HEAR_ALL, OPTION_FORCE };

struct options {
	enum action action;
	bool brief, json, force;
	const char *link;		/* number or address; NULL: all */
	const char *service;		/* to load or unload */
	const char *version;		/* of it; NULL: not given */
	unsigned int nodeids[NODES_MAX];
	size_t nodeid_count;
};

static void
usage(FILE *to)
{
	(void) fprintf(to,
	    "usage: corosync-cfgtool [OPTION]...\n"
	    "  -s, --status         this node's id, transport, links and the peers on them\n"
	    "  -b, --brief          with -s: one line a link\n"
	    "  -i, --if LINK        with -s: this link only, by number or address\n"
	    "  -n, --nodes          the other nodes that are reachable, and the links to them\n"
	    "  -a, --address NODEID addresses of a node\n"
	    "  --json               with -s or -n: for programs\n"
	    "  -L, --reopen         open the log files again, after they were rotated\n"
	    "  -R, --reload         read corosync.conf again on all nodes\n"
	    "  -k, --kill NODEID    stop the daemon of a node, so that it leaves the cluster\n"
	    "  -H, --shutdown       stop the daemon of this machine, if no program objects\n"
	    "  --force              with -H: even if programs object\n"
	    "  -l, --load SERVICE   load a service engine into the daemon of this machine\n"
	    "  -u, --unload SERVICE unload it\n"
	    "  --ignore ID[,ID]     be deaf and mute to these nodes (to test applications)\n"
	    "  --hear-all           take --ignore back\n"
	    "  -h, --help           this text\n"
	    "COROSYNC_INSTANCE in the environment names the daemon's instance.\n");
}

/* --- asking --- */

/* Patience begins here; it ends with the answer to what is asked then. */
static bool
connect_daemon(corosync_cfg_handle_t *ret_handle)
{
	cs_error_t error;

	patience_begin("corosync-cfgtool");
	error = corosync_cfg_initialize(ret_handle, NULL);
	for (int i = 0; error == CS_ERR_TRY_AGAIN && i < TRIES; i++) {
		patience_pause();
		error = corosync_cfg_initialize(ret_handle, NULL);
	}
	if (error == CS_OK)
		return true;
	trouble_say(error, "Could not initialize corosync configuration API error %d", (int) error);
	return false;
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
		error = links_read(handle, cluster->node, cluster->count, NODES_MAX * CFG_MAX_LINKS,
		    &cluster->link_count, cluster->link);
	patience_end();
	if (error != CS_OK) {
		trouble_say(error, "Could not get the state of the nodes");
		return false;
	}
	cluster->shown = cluster->link_count == 0 ? 1 : 0;
	for (size_t i = 0; i < cluster->link_count; i++)
		cluster->shown |= 1u << cluster->link[i].link;
	cluster->local = NULL;
	for (size_t i = 0; i < cluster->count; i++)
		if (cluster->node[i].local)
			cluster->local = &cluster->node[i];
	if (cluster->local == NULL)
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
	char all[CFG_MAX_LINKS * 96] = "";
	size_t len = 0;

	for (unsigned int number = 0; number < CFG_MAX_LINKS; number++) {
		const corosync_cfg_link_t *own = cluster_link(cluster, cluster->local->nodeid,
		    number);
		const char digit[] = { (char) ('0' + number), '\0' };
		const char *address = own == NULL ? "" : own->address;

		if ((cluster->shown & 1u << number) == 0)
			continue;
		if (strcmp(wanted, digit) == 0 || strcmp(wanted, address) == 0) {
			cluster->shown = 1u << number;
			return true;
		}
		len += (size_t) snprintf(all + len, sizeof all - len, "%slink %u, address %s",
		    len == 0 ? "" : "; ", number, address);
	}
	(void) fprintf(stderr, "No link %s: this node has %s\n", wanted, all);
	return false;
}

/* --- actions --- */

static int
do_status(corosync_cfg_handle_t handle, const struct options *options)
{
	static struct cluster cluster;

	if (!cluster_get(handle, &cluster))
		return 1;
	if (options->link != NULL && !link_select(&cluster, options->link))
		return 1;
	if (options->json)
		cluster_json(&cluster, options->action == ACTION_NODES);
	else if (options->action == ACTION_NODES)
		nodes_text(&cluster);
	else
		status_text(&cluster, options->brief);
	return 0;
}

static int
do_addresses(corosync_cfg_handle_t handle, unsigned int nodeid)
{
	corosync_cfg_node_address_t addresses[CFG_MAX_LINKS];
	union {
		struct sockaddr base;
		struct sockaddr_in v4;
		struct sockaddr_in6 v6;
	} address;
	char text[INET6_ADDRSTRLEN];
	const void *bytes;
	int count = 0;
	cs_error_t error;

	error = corosync_cfg_get_node_addrs(handle, nodeid, CFG_MAX_LINKS, &count, addresses);
	patience_end();
	if (error != CS_OK) {
		trouble_say(error, "Could not get node address for nodeid %u%s", nodeid,
		    error == CS_ERR_NOT_EXIST ? ": no node has this id" : "");
		return 1;
	}
	for (int i = 0; i < count; i++) {
		memset(&address, 0, sizeof address);
		memcpy(&address, addresses[i].address, sizeof addresses[i].address);
		if (address.base.sa_family == AF_INET6)
			bytes = &address.v6.sin6_addr;
		else
			bytes = &address.v4.sin_addr;
		if (inet_ntop(address.base.sa_family, bytes, text, sizeof text) != NULL)
			(void) printf("%s%s", i > 0 ? " " : "", text);
	}
	(void) putchar('\n');
	return 0;
}

static int
do_ignore(corosync_cfg_handle_t handle, const struct options *options)
{
	cs_error_t error;

	error = corosync_cfg_ignore(handle, options->nodeids, options->nodeid_count);
	patience_end();
	if (error == CS_OK)
		return 0;
	trouble_say(error, "Could not ignore the nodes%s", error == CS_ERR_INVALID_PARAM ?
	    ": one is unknown, or this node itself; nothing was changed" : "");
	return 1;
}

/* An order without an answer but success or failure.  `missing` is said when the daemon cannot do
 * this. */
static int
order_end(cs_error_t error, const char *failure, const char *missing)
{
	patience_end();
	if (error == CS_ERR_NOT_SUPPORTED)
		(void) fprintf(stderr, "%s\n", missing);
	else if (error != CS_OK)
		trouble_say(error, "%s", failure);
	return error == CS_OK ? 0 : 1;
}

/* Prints what will happen before it begins, because a shutdown may take seconds. */
static void __attribute__((format(printf, 1, 2)))
announce(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	(void) vprintf(format, args);
	va_end(args);
	(void) fflush(stdout);
}

static int
do_reopen(corosync_cfg_handle_t handle)
{
	return order_end(corosync_cfg_reopen_log_files(handle),
	    "Could not reopen corosync logging files",
	    "This daemon opens its log files again when it gets SIGHUP, not by -L");
}

static int
do_kill(corosync_cfg_handle_t handle, unsigned int nodeid)
{
	static const char reason[] = "Killed by corosync-cfgtool";
	char failure[128];
	cs_error_t error;

	announce("Killing node %u\n", nodeid);
	error = corosync_cfg_kill_node(handle, nodeid, reason);
	for (int i = 0; error == CS_ERR_TRY_AGAIN && i < TRIES; i++) {
		patience_pause();	/* the ring changes */
		error = corosync_cfg_kill_node(handle, nodeid, reason);
	}
	/* Scripts know the beginning of this line from the 3.x generation. */
	(void) snprintf(failure, sizeof failure, "Could not kill node (error = %s)%s",
	    cs_strerror(error),
	    error == CS_ERR_NOT_EXIST ? ": no member of the ring has this id" : "");
	return order_end(error, failure,
	    "This daemon or the other node's is too old to be stopped so: stop corosync on that "
	    "node");
}

static int
do_shutdown(corosync_cfg_handle_t handle, bool force)
{
	cs_error_t error;

	/* Programs may take long to answer. */
	patience_end();
	announce("Shutting down corosync\n");
	error = corosync_cfg_try_shutdown(handle, force ? COROSYNC_CFG_SHUTDOWN_FLAG_REGARDLESS
	    : COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST);
	if (error == CS_ERR_LIBRARY)
		error = CS_OK;		/* it ended meanwhile */
	return order_end(error, error == CS_ERR_BUSY
	    ? "Could not shutdown: a program objects, and the log names it; --force stops the "
	    "daemon all the same" : error == CS_ERR_EXIST
	    ? "Could not shutdown: another request still waits for the programs' answers"
	    : "Could not shutdown", "This daemon does not stop by -H: use systemctl stop corosync, "
	    "or send it SIGTERM");
}

/* Options of the 1.x generation that have no meaning here. */
static int
do_nothing(enum action action)
{
	if (action == ACTION_REENABLE) {
		(void) printf("This daemon uses a link again as soon as it works, so there is "
		    "nothing to re-enable\n");
		return 0;
	}
	(void) fprintf(stderr, "To change the encryption, edit corosync.conf on all nodes and run "
	    "corosync-cfgtool -R\n");
	return 1;
}

static int
act(const struct options *options)
{
	corosync_cfg_handle_t handle;
	int status = 1;

	if (!connect_daemon(&handle))
		return 1;
	switch (options->action) {
	case ACTION_STATUS:
	case ACTION_NODES:
		status = do_status(handle, options);
		break;
	case ACTION_ADDRESSES:
		status = do_addresses(handle, options->nodeids[0]);
		break;
	case ACTION_IGNORE:
	case ACTION_HEAR_ALL:
		status = do_ignore(handle, options);
		break;
	case ACTION_RELOAD:
		status = cfgtool_reload(handle);
		break;
	case ACTION_REOPEN:
		status = do_reopen(handle);
		break;
	case ACTION_KILL:
		status = do_kill(handle, options->nodeids[0]);
		break;
	case ACTION_SHUTDOWN:
		status = do_shutdown(handle, options->force);
		break;
	case ACTION_LOAD:
	case ACTION_UNLOAD:
		status = cfgtool_service(handle, options->action == ACTION_LOAD, options->service,
		    options->version);
		break;
	case ACTION_REENABLE:
	case ACTION_CRYPTO:
	case ACTION_NONE:
		break;
	}
	(void) corosync_cfg_finalize(handle);
	if (fflush(stdout) != 0 || ferror(stdout) != 0) {
		(void) fprintf(stderr, "Could not write: %s\n", strerror(errno));
		return 1;
	}
	return status;
}

/* --- options --- */

/* ID[,ID]...  False, and said why. */
static bool
nodeids_parse(const char *text, const char *option, size_t max, struct options *options)
{
	const char *at = text;
	unsigned long value;
	char *end;

	options->nodeid_count = 0;
	for (;;) {
		errno = 0;
		value = *at >= '0' && *at <= '9' ? strtoul(at, &end, 10) : 0;
		if (value == 0 || errno != 0 || value > UINT32_MAX
		    || (*end != '\0' && *end != ',')) {
			(void) fprintf(stderr, "%s %s: a node id is a number from 1 to %u\n",
			    option, text, UINT32_MAX);
			return false;
		}
		if (options->nodeid_count == max) {
			(void) fprintf(stderr, "%s %s: at most %zu node id%s\n", option, text, max,
			    max == 1 ? "" : "s");
			return false;
		}
		options->nodeids[options->nodeid_count++] = (unsigned int) value;
		if (*end == '\0')
			return true;
		at = end + 1;
	}
}

static bool
action_set(struct options *options, enum action action)
{
	if (options->action != ACTION_NONE && options->action != action) {
		(void) fprintf(stderr,
		    "Only one of -s, -n, -a, -L, -R, -k, -H, -l, -u, -r, -c, --ignore and "
		    "--hear-all at a time\n");
		return false;
	}
	options->action = action;
	return true;
}

static bool
option_take(int option, struct options *options)
{
	switch (option) {
	case 's':
		return action_set(options, ACTION_STATUS);
	case 'n':
		return action_set(options, ACTION_NODES);
	case 'a':
		return action_set(options, ACTION_ADDRESSES)
		    && nodeids_parse(optarg, "-a", 1, options);
	case 'L':
		return action_set(options, ACTION_REOPEN);
	case 'R':
		return action_set(options, ACTION_RELOAD);
	case 'k':
		return action_set(options, ACTION_KILL)
		    && nodeids_parse(optarg, "-k", 1, options);
	case 'H':
		return action_set(options, ACTION_SHUTDOWN);
	case 'l':
		options->service = optarg;
		return action_set(options, ACTION_LOAD);
	case 'u':
		options->service = optarg;
		return action_set(options, ACTION_UNLOAD);
	case 'v':
		options->version = optarg;
		return true;
	case 'r':
		return action_set(options, ACTION_REENABLE);
	case 'c':
		return action_set(options, ACTION_CRYPTO);
	case OPTION_FORCE:
		options->force = true;
		return true;
	case 'b':
		options->brief = true;
		return true;
	case 'i':
		options->link = optarg;
		return true;
	case OPTION_JSON:
		options->json = true;
		return true;
	case OPTION_IGNORE:
		return action_set(options, ACTION_IGNORE)
		    && nodeids_parse(optarg, "--ignore", NODES_MAX, options);
	case OPTION_HEAR_ALL:
		return action_set(options, ACTION_HEAR_ALL);
	default:	/* tidy: open set: getopt_long() has said what is wrong */
		(void) fprintf(stderr, "Try corosync-cfgtool -h\n");
		return false;
	}
}

static bool
options_fit(const struct options *options)
{
	const char *wrong = NULL;

	if (options->brief && options->action != ACTION_STATUS)
		wrong = "-b goes with -s";
	else if (options->link != NULL && options->action != ACTION_STATUS)
		wrong = "-i goes with -s";
	else if (options->json && options->action != ACTION_STATUS
	    && options->action != ACTION_NODES)
		wrong = "--json goes with -s or -n";
	else if (options->force && options->action != ACTION_SHUTDOWN)
		wrong = "--force goes with -H";
	else if (options->version != NULL && options->service == NULL)
		wrong = "-v goes with -l or -u";
	else if (options->json && options->brief)
		wrong = "--json or -b, not both";
	if (wrong != NULL)
		(void) fprintf(stderr, "%s\n", wrong);
	return wrong == NULL;
}

int
main(int argc, char **argv)
{
	static const struct option longs[] = {
		{ "status", no_argument, NULL, 's' },
		{ "brief", no_argument, NULL, 'b' },
		{ "if", required_argument, NULL, 'i' },
		{ "nodes", no_argument, NULL, 'n' },
		{ "address", required_argument, NULL, 'a' },
		{ "reload", no_argument, NULL, 'R' },
		{ "reopen", no_argument, NULL, 'L' },
		{ "kill", required_argument, NULL, 'k' },
		{ "shutdown", no_argument, NULL, 'H' },
		{ "load", required_argument, NULL, 'l' },
		{ "unload", required_argument, NULL, 'u' },
		{ "force", no_argument, NULL, OPTION_FORCE },
		{ "json", no_argument, NULL, OPTION_JSON },
		{ "ignore", required_argument, NULL, OPTION_IGNORE },
		{ "hear-all", no_argument, NULL, OPTION_HEAR_ALL },
		{ "help", no_argument, NULL, 'h' },
		{ NULL, 0, NULL, 0 },
	};
	static struct options options;
	int option;

	while ((option = getopt_long(argc, argv, "sbi:na:LRk:Hl:u:v:rc:h", longs, NULL)) != -1) {
		if (option == 'h') {
			usage(stdout);
			return 0;
		}
		if (!option_take(option, &options))
			return 1;
	}
	if (optind < argc) {
		(void) fprintf(stderr, "Unknown argument %s\nTry corosync-cfgtool -h\n",
		    argv[optind]);
		return 1;
	}
	if (!options_fit(&options))
		return 1;
	if (options.action == ACTION_NONE) {
		usage(stderr);
		return 1;
	}
	if (options.action == ACTION_REENABLE || options.action == ACTION_CRYPTO)
		return do_nothing(options.action);
	if (!library_check("corosync-cfgtool", "libcfg.so.7"))
		return 1;
	return act(&options);
}
