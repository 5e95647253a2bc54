/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <config.h>

#include <errno.h>
#include <getopt.h>
#include <stdlib.h>
#include <string.h>

#include "exec/config/config.h"
#include "exec/config/value.h"
#include "exec/daemon/instance.h"
#include "exec/daemon/options.h"

/* The packages replace those of version 3, so their version begins with this. */
#define GENERATION	"3.99"

enum { OPTION_RUN_DIR = 256, OPTION_STATE_DIR, OPTION_NODE_ID, OPTION_PRINT, OPTION_ENDED,
    OPTION_JSON };

static const struct option long_options[] = {
	{ "foreground", no_argument, nullptr, 'f' },
	{ "config", required_argument, nullptr, 'c' },
	{ "test", no_argument, nullptr, 't' },
	{ "instance", required_argument, nullptr, 'i' },
	{ "engine-dir", required_argument, nullptr, 'e' },
	{ "pid-file", required_argument, nullptr, 'l' },
	{ "run-dir", required_argument, nullptr, OPTION_RUN_DIR },
	{ "state-dir", required_argument, nullptr, OPTION_STATE_DIR },
	{ "nodeid", required_argument, nullptr, OPTION_NODE_ID },
	{ "print", no_argument, nullptr, OPTION_PRINT },
	{ "json", no_argument, nullptr, OPTION_JSON },
	{ "ended", required_argument, nullptr, OPTION_ENDED },
	{ "version", no_argument, nullptr, 'v' },
	{ "help", no_argument, nullptr, 'h' },
	{ nullptr, 0, nullptr, 0 },
};

void
options_help(FILE *to)
{
	fputs("usage: corosync [OPTION]...\n"
	    "  -f, --foreground       stay in the foreground\n"
	    "  -c, --config FILE      read this configuration (" CS_SYSCONFDIR
	    "/corosync/corosync.conf)\n"
	    "  -t, --test             check the configuration; exit with 0 if valid, else 8\n"
	    "      --print            like -t, and print the resulting cmap keys\n"
	    "      --json             like -t, and print the result as JSON\n"
	    "  -i, --instance NAME    name this daemon, to run several on one machine\n"
	    "      --nodeid ID        run as the node with this id in the node list\n"
	    "  -e, --engine-dir DIR   load the service engines from this directory\n"
	    "  -l, --pid-file FILE    write the process id to this file, and lock it\n"
	    "      --run-dir DIR      directory of the lock file and the flight record\n"
	    "      --state-dir DIR    directory of the ring id and other persistent state\n"
	    "      --ended RESULT     for systemd: save a killed daemon's flight record\n"
	    "  -p                     run without real-time priority\n"
	    "  -v, --version          print the version and exit\n"
	    "  -h, --help             print this and exit\n", to);
}

/* Tools read these lines.  crmsh accepts only digits and dots between the quotes after "version",
 * so the last line is there. */
void
options_version(FILE *to)
{
	fputs("Corosync Cluster Engine, version '" GENERATION "+" PACKAGE_VERSION "'\n"
	    "Copyright (c) 2026 The cluster executive authors\n\n"
	    "Built-in features: systemd vqsim\n"
	    "Available crypto models: nss\n"
	    "Available crypto ciphers: none aes256 aes192 aes128\n"
	    "Available crypto hashes: none md5 sha1 sha256 sha384 sha512\n"
	    "Available compression models:\n"
	    "Compatible with programs for version '" GENERATION "'\n", to);
}

static int
node_id_parse(const char *text, struct options *options)
{
	uint64_t number;

	if (config_number(text, &number) < 0 || number == 0 || number > UINT32_MAX) {
		fprintf(stderr, "corosync: --nodeid: '%s' is not allowed; "
		    "allowed: a number from 1 to 4294967295\n", text);
		return -EINVAL;
	}
	options->node_id = number;
	return 0;
}

static int
option_take(int option, struct options *o)
{
	switch (option) {
	case 'f':
		o->foreground = true;
		return 0;
	case 'c':
		o->config_file = optarg;
		return 0;
	case 't':
		o->test = true;
		return 0;
	case 'i':
		o->instance = optarg;
		if (instance_name_ok(optarg))
			return 0;
		fprintf(stderr, "corosync: --instance: '%s' is not allowed; allowed: letters, "
		    "digits, '-' and '_', at most %u\n", optarg, INSTANCE_NAME_MAX);
		return -EINVAL;
	case 'e':
		o->engine_dir = optarg;
		return 0;
	case 'l':
		o->pid_file = optarg;
		return 0;
	case OPTION_RUN_DIR:
		o->run_dir = optarg;
		return 0;
	case OPTION_STATE_DIR:
		o->state_dir = optarg;
		return 0;
	case OPTION_NODE_ID:
		return node_id_parse(optarg, o);
	case OPTION_PRINT:
		o->test = o->print = true;
		return 0;
	case OPTION_JSON:
		o->test = o->json = true;
		return 0;
	case OPTION_ENDED:
		o->ended = optarg;
		return 0;
	case 'p':
		o->plain_priority = true;
		return 0;
	case 'v':
		o->version = true;
		return 0;
	case 'h':
		o->help = true;
		return 0;
	default:	/* tidy: open set */
		options_help(stderr);
		return -EINVAL;
	}
}

int
options_parse(int argc, char **argv, struct options *ret_options)
{
	struct options o = { .instance = "", .run_dir = "", .state_dir = "", .pid_file = "",
	    .node_id = CONFIG_UNSET };
	int option, r;

	/* secure_getenv() gives nothing to a set-user-id program. */
	o.config_file = secure_getenv("COROSYNC_MAIN_CONFIG_FILE");
	if (o.config_file == nullptr)
		o.config_file = CS_SYSCONFDIR "/corosync/corosync.conf";
	o.engine_dir = secure_getenv("COROSYNC_ENGINE_DIR");
	if (o.engine_dir == nullptr)
		o.engine_dir = CS_ENGINEDIR;
	while ((option = getopt_long(argc, argv, "fc:ti:e:l:pvh", long_options, nullptr)) != -1) {
		r = option_take(option, &o);
		if (r < 0)
			return r;
	}
	/* Scripts run "corosync start", because Corosync 3 ignores its arguments. */
	if (optind < argc && strcmp(argv[optind], "start") == 0)
		optind++;
	if (optind < argc) {
		fprintf(stderr, "corosync: unexpected argument '%s'\n", argv[optind]);
		options_help(stderr);
		return -EINVAL;
	}
	*ret_options = o;
	return 0;
}
