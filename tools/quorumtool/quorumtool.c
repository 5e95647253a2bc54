/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-quorumtool: show who has quorum, and change votes.  Options, output and exit status are
 * those of the 3.x generation; --json and --predict are new.
 */
#include "config.h"
#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/common/library.h"
#include "tools/common/patience.h"
#include "tools/common/trouble.h"
#include "tools/quorumtool/quorumtool.h"

#define STATUS_INQUORATE	2	/* of -s */

enum command { COMMAND_STATUS, COMMAND_MONITOR, COMMAND_LIST, COMMAND_VOTES, COMMAND_EXPECTED,
	COMMAND_UNREGISTER, COMMAND_PREDICT, COMMAND_WATCH, COMMAND_EXTRA };

enum { OPTION_JSON = 256, OPTION_PREDICT };

struct options {
	enum command command;		/* the last one counts */
	struct look look;
	unsigned int nodeid;		/* 0: this node */
	unsigned int votes, expected;
	const char *steps;
	const char *extra;		/* NULL: clear it */
	bool watches_quorum, watches_extra;
};

static void
usage(const char *program)
{
	(void) printf("usage: \n%s <options>\n\n  options:\n\n"
	    "  -s             show quorum status\n"
	    "  -m             constantly monitor quorum status\n"
	    "  -l             list nodes\n"
	    "  -a             show all names or addresses for each node\n"
	    "  -p             when used with -s or -l, generates machine parsable output\n"
	    "  --json         when used with -s, -l or -m, prints JSON\n"
	    "  --predict <steps>  show whether there would be quorum after these steps (*)\n"
	    "  -v <votes>     change the number of votes for a node (*)\n"
	    "  -n <nodeid>    optional nodeid of node for -v\n"
	    "  -e <expected>  change expected votes for the cluster (*)\n"
	    "  -H             show nodeids in hexadecimal rather than decimal\n"
	    "  -i             show node IP addresses instead of the resolved name\n"
	    "  -o <a|n|i>     order by [a] IP address (default), [n] name, [i] nodeid\n"
	    "  -f             forcefully unregister a quorum device *DANGEROUS* (*)\n"
	    "  -W <q|x|qx>    watch [q] quorum, [x] the extra information of quorum devices (*)\n"
	    "  -X <string>    set the extra information of this node's quorum device (*)\n"
	    "  -C             clear the extra information of this node's quorum device (*)\n"
	    "  -h             show this help text\n"
	    "  -V             show version and exit\n\n"
	    "  (*) Starred items only work if votequorum is the quorum provider for corosync\n\n",
	    program);
}

/* --- commands --- */

static int
do_show(const struct daemon *daemon, const struct options *options)
{
	static struct status status;

	do {
		if (!daemon_status(daemon, &options->look, &status))
			return EXIT_FAILURE;
		status_print(&status, &options->look, options->command == COMMAND_LIST);
		if (options->command == COMMAND_MONITOR && !options->look.json)
			(void) putchar('\n');
		if (fflush(stdout) != 0) {
			(void) fprintf(stderr, "Could not write: %s\n", strerror(errno));
			return EXIT_FAILURE;
		}
	} while (options->command == COMMAND_MONITOR);
	return options->command == COMMAND_LIST || status.quorate ? EXIT_SUCCESS
	    : STATUS_INQUORATE;
}

static cs_error_t
change(const struct daemon *daemon, const struct options *options)
{
	return options->command == COMMAND_EXPECTED
	    ? votequorum_setexpected(daemon->votes, options->expected)
	    : votequorum_setvotes(daemon->votes, options->nodeid, options->votes);
}

/* Explains the refusal of a change.  Without quorum, the witness is not the cause. */
static void
witness_blame(const struct daemon *daemon)
{
	struct votequorum_info info;
	struct witness_keys witness;

	witness_keys_read(daemon->keys, &witness);
	if (witness.in_effect && votequorum_getinfo(daemon->votes, 0, &info) == CS_OK
	    && (info.flags & VOTEQUORUM_INFO_QUORATE) != 0)
		(void) fprintf(stderr, PROGRAM ": A witness needs one vote for each node, and "
		    "their sum as the expected votes. To change them, first run "
		    "'corosync-setup witness remove'.\n");
}

static void
refusal_blame(const struct daemon *daemon)
{
	uint64_t version;

	if (cmap_get_uint64(daemon->keys, "runtime.config.refused_by_version", &version) == CS_OK)
		(void) fprintf(stderr, PROGRAM ": Nodes with the newer config_version %" PRIu64
		    " are running. Copy their corosync.conf to this node.\n", version);
}

static void
expected_blame(const struct daemon *daemon, unsigned int expected)
{
	struct votequorum_info info;

	if (votequorum_getinfo(daemon->votes, 0, &info) == CS_OK && expected < info.total_votes)
		(void) fprintf(stderr, PROGRAM ": The expected votes cannot be fewer than the %u "
		    "that are present.\n", info.total_votes);
}

static int
do_change(const struct daemon *daemon, const struct options *options)
{
	cs_error_t error;

	if (daemon->votes == 0) {
		(void) fprintf(stderr, "You cannot change %s votes, corosync is not using "
		    "votequorum\n", options->command == COMMAND_EXPECTED ? "expected" : "node");
		return EXIT_FAILURE;
	}
	patience_begin(PROGRAM);
	PATIENCE_RETRY(error, change(daemon, options));
	patience_end();
	if (error == CS_OK)
		return EXIT_SUCCESS;
	if (options->command == COMMAND_EXPECTED)
		(void) fprintf(stderr, "Unable to set expected votes: %s\n", cs_strerror(error));
	else
		(void) fprintf(stderr, "Unable to set votes %u for nodeid: %u: %s\n",
		    options->votes, options->nodeid != 0 ? options->nodeid : daemon->own_id,
		    cs_strerror(error));
	if (error == CS_ERR_INVALID_PARAM) {
		patience_begin(PROGRAM);
		witness_blame(daemon);
		refusal_blame(daemon);
		if (options->command == COMMAND_EXPECTED)
			expected_blame(daemon, options->expected);
		patience_end();
	}
	trouble_denied(PROGRAM, error);
	return EXIT_FAILURE;
}

static int
do_unregister(const struct daemon *daemon)
{
	struct votequorum_info info;
	cs_error_t error;

	if (daemon->votes == 0) {
		(void) fprintf(stderr, "You cannot unregister quorum device, corosync is not using "
		    "votequorum\n");
		return EXIT_FAILURE;
	}
	patience_begin(PROGRAM);
	error = votequorum_getinfo(daemon->votes, 0, &info);
	if (error == CS_OK && (info.flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED) != 0)
		error = votequorum_qdevice_unregister(daemon->votes, info.qdevice_name);
	patience_end();
	if (error == CS_OK)
		return EXIT_SUCCESS;
	(void) fprintf(stderr, "Unable to unregister quorum device: %s\n", cs_strerror(error));
	trouble_denied(PROGRAM, error);
	return EXIT_FAILURE;
}

static int
act(const struct options *options)
{
	struct daemon daemon = { .is_quiet = options->look.devices };
	int status;

	if (!daemon_connect(&daemon))
		return EXIT_FAILURE;
	if (options->command == COMMAND_UNREGISTER)
		status = do_unregister(&daemon);
	else if (options->command == COMMAND_EXTRA)
		status = extra_set(&daemon, options->extra);
	else if (options->command == COMMAND_WATCH)
		status = watch_run(&daemon, options->watches_quorum, options->watches_extra);
	else if (options->command == COMMAND_VOTES || options->command == COMMAND_EXPECTED)
		status = do_change(&daemon, options);
	else
		status = do_show(&daemon, options);
	daemon_disconnect(&daemon);
	return status;
}

/* --- options --- */

/* A whole number from `min`, or false after `complaint`. */
static bool
number_parse(const char *text, long long min, long long max, const char *complaint,
    unsigned int *ret_number)
{
	char *end;
	long long number;

	errno = 0;
	number = strtoll(text, &end, 10);
	if (end == text || *end != '\0' || errno != 0 || number < min || number > max) {
		(void) fprintf(stderr, "%s\n", complaint);
		return false;
	}
	*ret_number = (unsigned int) number;
	return true;
}

static bool
order_parse(const char *text, enum order *ret_order)
{
	if (strcmp(text, "a") == 0)
		*ret_order = ORDER_ADDRESS;
	else if (strcmp(text, "n") == 0)
		*ret_order = ORDER_NAME;
	else if (strcmp(text, "i") == 0)
		*ret_order = ORDER_ID;
	else {
		(void) fprintf(stderr, "Invalid ordering option. valid orders are a(address), "
		    "i(node ID) or n(name)\n");
		return false;
	}
	return true;
}

static bool
watch_parse(const char *text, struct options *options)
{
	options->watches_quorum |= strchr(text, 'q') != nullptr;
	options->watches_extra |= strchr(text, 'x') != nullptr;
	if (strpbrk(text, "qx") != nullptr)
		return true;
	(void) fprintf(stderr, "Invalid watch option. valid watch options are q(quorum) or "
	    "x(qdevice extra info)\n");
	return false;
}

/* False after a message.  tidy: flat switch */
static bool
option_take(int option, struct options *options)
{
	switch (option) {
	case 's':
		options->command = COMMAND_STATUS;
		return true;
	case 'm':
		options->command = COMMAND_MONITOR;
		return true;
	case 'l':
		options->command = COMMAND_LIST;
		return true;
	case 'f':
		options->command = COMMAND_UNREGISTER;
		return true;
	case 'e':
		options->command = COMMAND_EXPECTED;
		return number_parse(optarg, 1, INT_MAX, "New expected votes value was not valid, "
		    "try a positive number", &options->expected);
	case 'v':
		options->command = COMMAND_VOTES;
		return number_parse(optarg, 0, INT_MAX, "New votes value was not valid, try a "
		    "positive number or zero", &options->votes);
	case 'n':
		return number_parse(optarg, 1, UINT_MAX, "The nodeid was not valid, try a positive "
		    "number", &options->nodeid);
	case 'W':
		options->command = COMMAND_WATCH;
		return watch_parse(optarg, options);
	case 'X':
	case 'C':
		options->command = COMMAND_EXTRA;
		options->extra = option == 'X' ? optarg : nullptr;
		return true;
	case 'a':
		options->look.all_links = true;
		return true;
	case 'H':
		options->look.hex = true;
		return true;
	case 'i':
		options->look.addresses = true;
		return true;
	case 'p':
		options->look.devices = true;
		return true;
	case 'o':
		return order_parse(optarg, &options->look.order);
	case OPTION_PREDICT:
		options->command = COMMAND_PREDICT;
		options->steps = optarg;
		return true;
	case OPTION_JSON:
		options->look.json = true;
		return true;
	default:	/* tidy: open set: main() has taken the others */
		return true;
	}
}

int
main(int argc, char **argv)
{
	static const char shorts[] = "VHaslpmfe:v:hin:o:W:X:C";
	static const struct option longs[] = {
		{ "json", no_argument, nullptr, OPTION_JSON },
		{ "predict", required_argument, nullptr, OPTION_PREDICT },
		{ "help", no_argument, nullptr, 'h' },
		{ "version", no_argument, nullptr, 'V' },
		{ nullptr, 0, nullptr, 0 },
	};
	struct options options = { .command = COMMAND_STATUS };
	int option;

	while ((option = getopt_long(argc, argv, shorts, longs, nullptr)) != -1) {
		if (option == 'V') {
			(void) printf(PROGRAM " version: %s\n", PACKAGE_VERSION);
			return EXIT_SUCCESS;
		}
		if (option == 'h' || option == '?') {
			usage(argv[0]);
			return option == 'h' ? EXIT_SUCCESS : EXIT_FAILURE;
		}
		if (!option_take(option, &options))
			return EXIT_FAILURE;
	}
	if (options.command == COMMAND_PREDICT)
		return prediction_show(options.steps);
	if (!library_check(PROGRAM, "libcmap.so.4") || !library_check(PROGRAM, "libquorum.so.5"))
		return EXIT_FAILURE;
	return act(&options);
}
