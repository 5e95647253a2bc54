/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-replicatool: the command line.
 */
#include <errno.h>
#include <getopt.h>
#include <stdarg.h>

#include "tools/common/library.h"
#include "tools/replicatool/replicatool.h"

#define EXIT_USAGE	2
#define TIMEOUT_S_MAX	1e9

struct options options = { .timeout_ns = 60 * SEC_NS };

static const struct command {
	const char *name, *usage, *help;
	int arguments_min, arguments_max;
	const char *options;
	void (*run)(struct group *group, const char *argument);
	void (*run_offline)(char **paths);
} commands[] = {
	{ "status", "[NAME] [--json | --metrics[=FILE]]",
	    "Show the replicas, their leader and positions, and why they wait.", 0, 1, "jm",
	    status_run, nullptr },
	{ "wait", "NAME [--all | --any | --count N]",
	    "Wait until the replica of this node is READY, or all replicas, or any.", 1, 1, "ayc",
	    wait_run, nullptr },
	{ "backup", "NAME FILE [--force] [--node ID]",
	    "Save the state in a file; - is standard output.", 2, 2, "fn", backup_run, nullptr },
	{ "restore", "NAME FILE [--force]",
	    "Replace the state of running replicas by a backup; - is standard input.", 2, 2, "f",
	    restore_run, nullptr },
	{ "restart", "NAME [--force] [--node ID]",
	    "Continue from the newest state.  No absent replica may still be running.", 1, 1, "fn",
	    restart_run, nullptr },
	{ "failed", "NAME|DIRECTORY [--json | --raw]",
	    "Show the command that has failed in apply(), or has crashed the program.", 1, 1, "jr",
	    failed_run, crashed_run },
	{ "skip", "NAME|DIRECTORY POSITION [--force]", "Continue without that command.", 2, 2, "f",
	    skip_run, record_run },
	{ "forget", "NAME", "Remove this node's record that the replicas have had a state.", 1, 1,
	    "", forget_run, nullptr },
	{ "inspect", "DIRECTORY|FILE",
	    "Check the files of a replica, and show what they contain.", 1, 1, "", nullptr,
	    inspect_run },
	{ "salvage", "DIRECTORY|FILE NEW",
	    "Save the intact part of the state as a new directory.", 2, 2, "", nullptr,
	    salvage_run },
	{}
};

void
fail(const char *format, ...)
{
	va_list arguments;

	(void) fflush(stdout);
	fputs(PROGRAM ": ", stderr);
	va_start(arguments, format);
	vfprintf(stderr, format, arguments);
	va_end(arguments);
	fputc('\n', stderr);
	exit(EXIT_FAILURE);
}

[[noreturn]] static void
usage(FILE *to, int status)
{
	fputs("usage: " PROGRAM " [COMMAND] [--timeout SECONDS]\n", to);
	for (const struct command *command = commands; command->name != nullptr; command++)
		fprintf(to, "  %s %s\n      %s\n", command->name, command->usage, command->help);
	fputs("The default command is status, and the default timeout is 60 seconds.\n"
	    "COROSYNC_INSTANCE in the environment names the daemon's instance.\n", to);
	exit(status);
}

static uint64_t
timeout_parse(const char *text)
{
	char *end;
	const double seconds = strtod(text, &end);

	if (end != text && *end == '\0' && seconds >= 0 && seconds <= TIMEOUT_S_MAX)
		return (uint64_t) (seconds * (double) SEC_NS);
	fprintf(stderr, PROGRAM ": --timeout needs a number of seconds, not \"%s\".\n", text);
	exit(EXIT_USAGE);
}

static uint32_t
number_parse(const char *text, const char *demand)
{
	char *end;
	const unsigned long long number = strtoull(text, &end, 10);

	if (*end == '\0' && number > 0 && number <= UINT32_MAX)
		return (uint32_t) number;
	fprintf(stderr, PROGRAM ": %s, not \"%s\".\n", demand, text);
	exit(EXIT_USAGE);
}

/* Besides --timeout and --node, each command takes one option at most.  Returns its letter, 0 for
 * none, and '?' for several. */
static int
options_parse(int argc, char **argv)
{
	static const struct option longs[] = {
		{ "all", no_argument, nullptr, 'a' }, { "any", no_argument, nullptr, 'y' },
		{ "force", no_argument, nullptr, 'f' }, { "help", no_argument, nullptr, 'h' },
		{ "json", no_argument, nullptr, 'j' },
		{ "metrics", optional_argument, nullptr, 'm' },
		{ "raw", no_argument, nullptr, 'r' },
		{ "timeout", required_argument, nullptr, 't' },
		{ "node", required_argument, nullptr, 'n' },
		{ "count", required_argument, nullptr, 'c' },
		{}
	};
	int option, given = 0;

	while ((option = getopt_long(argc, argv, "ht:", longs, nullptr)) != -1) {
		if (option == 'h')
			usage(stdout, EXIT_SUCCESS);
		if (option == '?')
			usage(stderr, EXIT_USAGE);
		if (option == 'm')
			options.metrics_path = optarg;
		if (option == 'c')
			options.count = number_parse(optarg, "--count needs a number of replicas");
		if (option == 't')
			options.timeout_ns = timeout_parse(optarg);
		else if (option == 'n')
			options.nodeid = number_parse(optarg, "--node needs the id of a node");
		else
			given = given == 0 || given == option ? option : '?';
	}
	options.all = given == 'a' || given == 'c';
	options.any = given == 'y';
	options.force = given == 'f';
	options.json = given == 'j';
	options.metrics = given == 'm';
	options.raw = given == 'r';
	return given;
}

static void
group_run(const struct command *command, int count, char **arguments)
{
	static struct group group;

	if (count > 0 && (arguments[0][0] == '\0' || strlen(arguments[0]) > REPLICA_NAME_MAX))
		fail("A name has 1 to %u bytes.", REPLICA_NAME_MAX);
	if (!library_check(PROGRAM, "libcpg.so.4"))
		exit(EXIT_FAILURE);
	(void) snprintf(group.name, sizeof group.name, "%s", count > 0 ? arguments[0] : "");
	options.observes = command->run == status_run || command->run == wait_run
	    || command->run == forget_run;
	command->run(&group, count > 1 ? arguments[1] : nullptr);
}

int
main(int argc, char **argv)
{
	const int given = options_parse(argc, argv);
	const char *word = optind < argc ? argv[optind++] : "status";
	const struct command *command = commands;
	const int count = argc - optind;

	while (command->name != nullptr && strcmp(command->name, word) != 0)
		command++;
	if (command->name == nullptr) {
		fprintf(stderr, PROGRAM ": There is no command \"%s\".\n", word);
		usage(stderr, EXIT_USAGE);
	}
	if (count < command->arguments_min || count > command->arguments_max
	    || strchr(command->options, given) == nullptr
	    || (options.nodeid != 0 && strchr(command->options, 'n') == nullptr)) {
		fprintf(stderr, "usage: " PROGRAM " %s %s\n", command->name, command->usage);
		return EXIT_USAGE;
	}
	if (command->run_offline == nullptr
	    || (command->run != nullptr && !path_is_store(argv[optind])))
		group_run(command, count, argv + optind);
	else
		command->run_offline(argv + optind);
	if (fflush(stdout) != 0 || ferror(stdout))
		fail("Cannot write: %s.", strerror(errno));
	return EXIT_SUCCESS;
}
