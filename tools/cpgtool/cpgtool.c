/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-cpgtool: lists process groups and their members on all nodes.
 */
#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/cfg.h>
#include <corosync/cpg.h>

#include <corosync/util/escape.h>
#include "tools/common/library.h"
#include "tools/common/patience.h"
#include "tools/common/trouble.h"

#define PROGRAM		"corosync-cpgtool"
#define ADDRESSES_MAX	8	/* of one node: its links */

static struct {
	const char *delimiter;	/* NULL: columns for people */
	bool names_only, raw;
} options;

static void
usage(FILE *to)
{
	fputs("usage: corosync-cpgtool [-d DELIMITER] [-e] [-n] [-h]\n"
	    "Lists the process groups of the cluster with their members.\n"
	    "  -d DELIMITER  one line for each member, with this between its fields;\n"
	    "                with -n: one line for all names, with this behind each\n"
	    "  -e            don't escape unprintable characters and delimiters in names\n"
	    "  -n            names of groups only, one a line\n"
	    "  -h, --help    print this and exit\n"
	    "COROSYNC_INSTANCE in the environment names the daemon's instance.\n", to);
}

/* Whether a reader would find the delimiter at this byte of a name, which has `left` bytes from
 * there on.  The delimiter follows the name, so a match may reach into it. */
static bool
delimiter_begins(const char *at, size_t left)
{
	const char *delimiter = options.delimiter;

	for (size_t i = 0; delimiter != nullptr && delimiter[i] != '\0'; i++)
		if (delimiter[i] != (i < left ? at[i] : delimiter[i - left]))
			return false;
	return delimiter != nullptr;
}

static void
print_name(const struct cpg_name *name)
{
	uint32_t length = name->length < CPG_MAX_NAME_LENGTH ? name->length :
	    CPG_MAX_NAME_LENGTH;

	for (uint32_t i = 0; i < length; i++) {
		const char *at = &name->value[i];
		const struct text_piece piece = delimiter_begins(at, length - i)
		    ? text_piece_escaped((uint8_t) *at)
		    : text_piece_next(TEXT_ASCII | TEXT_DOUBLE_BACKSLASHES, at, length - i);

		if (options.raw)
			putchar(*at);
		else
			fputs(piece.str, stdout);
	}
}

/* The node's addresses in parentheses; without them when cfg does not know or is not there. */
static void
print_addresses(corosync_cfg_handle_t cfg, unsigned int node_id)
{
	corosync_cfg_node_address_t addresses[ADDRESSES_MAX];
	char text[INET6_ADDRSTRLEN];
	cs_error_t error;
	int count = 0;

	if (cfg == 0)
		return;
	patience_begin(PROGRAM);
	error = corosync_cfg_get_node_addrs(cfg, node_id, ADDRESSES_MAX, &count, addresses);
	patience_end();
	if (error != CS_OK)
		return;
	for (int i = 0; i < count && i < ADDRESSES_MAX; i++)
		if (getnameinfo((const void *) addresses[i].address, sizeof addresses[i].address,
		    text, sizeof text, nullptr, 0, NI_NUMERICHOST) == 0)
			printf("%s%s", i == 0 ? " (" : " ", text);
	if (count > 0)
		putchar(')');
}

static void
print_member(corosync_cfg_handle_t cfg, const struct cpg_iteration_description_t *member)
{
	if (options.delimiter != nullptr) {
		print_name(&member->group);
		printf("%s%" PRIu32 "%s%" PRIu32 "\n", options.delimiter, member->pid,
		    options.delimiter, member->nodeid);
		return;
	}
	printf("\t\t%10" PRIu32 "\t%10" PRIu32, member->pid, member->nodeid);
	print_addresses(cfg, member->nodeid);
	putchar('\n');
}

static bool
same_name(const struct cpg_name *a, const struct cpg_name *b)
{
	return a->length == b->length && memcmp(a->value, b->value, a->length) == 0;
}

static cs_error_t
print_groups(cpg_handle_t cpg, corosync_cfg_handle_t cfg)
{
	struct cpg_iteration_description_t entry;
	struct cpg_name last;
	cpg_iteration_handle_t iteration;
	bool first = true;
	cs_error_t error;

	patience_begin(PROGRAM);
	error = cpg_iteration_initialize(cpg,
	    options.names_only ? CPG_ITERATION_NAME_ONLY : CPG_ITERATION_ALL, nullptr, &iteration);
	patience_end();
	if (error != CS_OK) {
		trouble_say(error, "Could not list the groups");
		return error;
	}
	if (options.delimiter != nullptr && !options.names_only)
		printf("GRP_NAME%sPID%sNODEID\n", options.delimiter, options.delimiter);
	else if (!options.names_only)
		printf("Group Name\t%10s\t%10s\n", "PID", "Node ID");
	while ((error = cpg_iteration_next(iteration, &entry)) == CS_OK) {
		if (options.names_only
		    || (options.delimiter == nullptr
		    && (first || !same_name(&last, &entry.group)))) {
			print_name(&entry.group);
			fputs(options.delimiter != nullptr ? options.delimiter : "\n", stdout);
		}
		if (!options.names_only)
			print_member(cfg, &entry);
		last = entry.group;
		first = false;
	}
	(void) cpg_iteration_finalize(iteration);
	if (options.delimiter != nullptr && options.names_only)
		putchar('\n');
	if (error == CS_ERR_NO_SECTIONS)
		return CS_OK;
	trouble_say(error, "Could not list the groups to their end");
	return error;
}

static int
options_parse(int argc, char **argv)
{
	static const struct option longs[] = {
		{ "help", no_argument, nullptr, 'h' },
		{ nullptr, 0, nullptr, 0 },
	};
	int option;

	while ((option = getopt_long(argc, argv, "d:enh", longs, nullptr)) != -1) {
		switch (option) {
		case 'd':
			options.delimiter = optarg[0] != '\0' ? optarg : nullptr;
			break;
		case 'e':
			options.raw = true;
			break;
		case 'n':
			options.names_only = true;
			break;
		case 'h':
			usage(stdout);
			exit(EXIT_SUCCESS);
		default:
			usage(stderr);
			return -EINVAL;
		}
	}
	/* Corosync 3 accepts further words. */
	if (optind < argc)
		fprintf(stderr, PROGRAM ": the argument %s is ignored\n", argv[optind]);
	return 0;
}

int
main(int argc, char **argv)
{
	corosync_cfg_handle_t cfg = 0;
	cpg_handle_t cpg;
	cs_error_t error;

	if (options_parse(argc, argv) < 0)
		return EXIT_FAILURE;
	if (!library_check(PROGRAM, "libcpg.so.4"))
		return EXIT_FAILURE;
	patience_begin(PROGRAM);
	PATIENCE_RETRY(error, cpg_initialize(&cpg, nullptr));
	if (error != CS_OK) {
		trouble_say(error, "Could not initialize corosync cpg API error %d", (int) error);
		return EXIT_FAILURE;
	}
	if (options.delimiter == nullptr && !options.names_only
	    && corosync_cfg_initialize(&cfg, nullptr) != CS_OK)
		cfg = 0;	/* the list is worth having without addresses */
	patience_end();
	error = print_groups(cpg, cfg);
	if (cfg != 0)
		(void) corosync_cfg_finalize(cfg);
	(void) cpg_finalize(cpg);
	return trouble_flush("corosync-cpgtool", error == CS_OK ? EXIT_SUCCESS : EXIT_FAILURE);
}
