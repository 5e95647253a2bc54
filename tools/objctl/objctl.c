/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-objctl: shows, changes and follows the tree of objects of the daemon on this node, with
 * the options and the text of the 1.x generation.
 */
#include "config.h"
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/objctl/objctl.h"
#include "tools/objctl/objctl_write.h"
#include "tools/common/patience.h"
#include "tools/common/trouble.h"

enum action { SHOW, CREATE, DELETE, WRITE, LOAD, FOLLOW };

enum { OPTION_JSON = 256 };

struct options {
	enum action action;
	bool all, binary, json;
	bool new_object;
	const char *file;
};

static void
usage(FILE *to)
{
	fputs("usage: corosync-objctl [-b] [--json] [-a | OBJECT...]   show keys (all: -a)\n"
	    "       corosync-objctl -w OBJECT.KEY=VALUE...           set keys\n"
	    "       corosync-objctl -c OBJECT...                     create objects\n"
	    "       corosync-objctl -d OBJECT[.KEY]...               delete objects or keys\n"
	    "       corosync-objctl -p FILE    set the keys of FILE, with lines as for -w\n"
	    "       corosync-objctl [-b] -t OBJECT...                follow changes\n"
	    "  -b       show binary values\n"
	    "  -n       with -c, -w and -p: make a new object even if there is one of that name\n"
	    "  --json   print JSON\n"
	    "  -v       print the version and exit\n"
	    "  -h       this text\n"
	    "Without a daemon, the keys of the configuration file are shown.  COROSYNC_INSTANCE\n"
	    "in the environment names the daemon's instance.\n", to);
}

/* --- showing --- */

static bool
is_in(const char *name, const char *path)
{
	const size_t len = strlen(path);

	return len == 0
	    || (strncmp(name, path, len) == 0 && (name[len] == '\0' || name[len] == '.'));
}

/* False after a message.  `confdb` is NULL without a daemon. */
static bool
read_path(const confdb_handle_t *confdb, const char *path, const struct entries *file,
    struct entries *ret_entries)
{
	cs_error_t error;

	if (confdb != nullptr) {
		patience_begin(PROGRAM);
		error = tree_read(*confdb, path, ret_entries);
		patience_end();
		if (error != CS_OK)
			trouble_say(error, "Could not read %s", path);
		return error == CS_OK;
	}
	for (size_t i = 0; i < file->count; i++) {
		struct entry entry = file->entry[i];

		if (!is_in(entry.name, path) && is_in(entry.one_name, path)) {
			entry.name = entry.one_name;
			entry.object_len = (size_t) (strrchr(entry.name, '.') - entry.name);
		}
		if (is_in(entry.name, path))
			entries_copy(ret_entries, &entry);
	}
	return true;
}

static int
show_path(const confdb_handle_t *confdb, const char *path, const struct entries *file,
    const struct options *options)
{
	static const char runtime[] = "runtime.";
	struct entries entries = {};
	char longer[512];
	bool found;

	if (!read_path(confdb, path, file, &entries))
		return EXIT_FAILURE;
	/* Names below runtime.connections are printed without "connections". */
	if (!entries.found && strncmp(path, runtime, sizeof runtime - 1) == 0) {
		(void) snprintf(longer, sizeof longer, "%s.%s", CONNECTIONS,
		    path + sizeof runtime - 1);
		if (!read_path(confdb, longer, file, &entries))
			return EXIT_FAILURE;
	}
	entries_print(&entries, path, options->binary, options->json);
	found = entries.found || path[0] == '\0';
	entries_free(&entries);
	if (found)
		return EXIT_SUCCESS;
	fprintf(stderr, "%s: there is no object or key %s\n", PROGRAM, path);
	return EXIT_FAILURE;
}

static int
show(const confdb_handle_t *confdb, char *const *word, int count, const struct options *options)
{
	struct entries file = {};
	int status = EXIT_SUCCESS;

	if (confdb == nullptr && !tree_read_file(&file))
		return EXIT_FAILURE;
	if (options->all || count == 0)
		status = show_path(confdb, "", &file, options);
	else
		for (int i = 0; i < count; i++)
			if (show_path(confdb, word[i], &file, options) != EXIT_SUCCESS)
				status = EXIT_FAILURE;
	entries_free(&file);
	return status;
}

/* --- the rest --- */

static int
run(confdb_handle_t confdb, char *const *word, int count, const struct options *options)
{
	int status = EXIT_SUCCESS, r;

	if (options->action == SHOW)
		return show(&confdb, word, count, options);
	if (options->action == LOAD)
		return load_file(confdb, options->file, options->new_object);
	if (options->action == FOLLOW)
		return follow(confdb, word, count, options->binary);
	for (int i = 0; i < count; i++) {
		if (options->action == CREATE)
			r = create_object(confdb, word[i], options->new_object);
		else if (options->action == DELETE)
			r = delete_path(confdb, word[i]);
		else
			r = write_key(confdb, word[i], options->new_object);
		if (r != EXIT_SUCCESS)
			status = EXIT_FAILURE;
	}
	return status;
}

static bool
option_take(struct options *options, int option)
{
	switch (option) {
	case 'a':
		options->all = true;
		return true;
	case 'b':
		options->binary = true;
		return true;
	case 'n':
		options->new_object = true;
		return true;
	case OPTION_JSON:
		options->json = true;
		return true;
	case 'c':
		options->action = CREATE;
		return true;
	case 'd':
		options->action = DELETE;
		return true;
	case 'w':
		options->action = WRITE;
		return true;
	case 't':
		options->action = FOLLOW;
		return true;
	case 'p':
		options->action = LOAD;
		options->file = optarg;
		return true;
	case 'v':
		(void) printf("corosync-objctl %s\n", PACKAGE_VERSION);
		exit(EXIT_SUCCESS);
	case 'h':
		usage(stdout);
		exit(EXIT_SUCCESS);
	default:	/* tidy: open set: getopt has named the option */
		return false;
	}
}

int
main(int argc, char **argv)
{
	static const struct option names[] = {
		{ "json", no_argument, nullptr, OPTION_JSON },
		{ "help", no_argument, nullptr, 'h' },
		{},
	};
	struct options options = { .action = SHOW };
	confdb_handle_t confdb;
	cs_error_t error;
	int option, status;

	while ((option = getopt_long(argc, argv, "abncdwtp:vh", names, nullptr)) != -1)
		if (!option_take(&options, option)) {
			usage(stderr);
			return EXIT_FAILURE;
		}
	if (optind == argc && options.action != SHOW && options.action != LOAD) {
		fprintf(stderr, "%s: the name of an object is missing\n", PROGRAM);
		return EXIT_FAILURE;
	}
	error = connect_daemon(&confdb);
	if (error == CS_ERR_LIBRARY && options.action == SHOW) {
		status = show(nullptr, argv + optind, argc - optind, &options);
	} else if (error != CS_OK) {
		trouble_say(error, "Could not initialize the confdb API");
		return EXIT_FAILURE;
	} else {
		status = run(confdb, argv + optind, argc - optind, &options);
		(void) confdb_finalize(confdb);
	}
	return trouble_flush(PROGRAM, status);
}
