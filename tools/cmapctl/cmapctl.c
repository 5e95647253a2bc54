/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-cmapctl: shows, changes and follows the keys of the daemon on this node.
 */
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include <corosync/util/text.h>
#include "tools/cmapctl/cmapctl.h"
#include "tools/common/library.h"
#include "tools/common/patience.h"
#include "tools/common/trouble.h"

enum action { SHOW, GET, SET, DELETE, DELETE_PREFIX, LOAD, FOLLOW, FOLLOW_PREFIX, CLEAR };

enum { OPTION_JSON = 256 };

struct options {
	enum action action;
	cmap_map_t map;
	struct print print;
	const char *clear;		/* which statistics */
	const char *file;
	const char **word;		/* keys, prefixes, or a key with its type and value */
	int word_count;
	bool lists_latency;
};

static void
usage(FILE *to)
{
	fputs("usage: corosync-cmapctl [-b] [--json] [-m MAP] [PREFIX...]       show keys\n"
	    "       corosync-cmapctl [-b] [-q] [--json] [-m MAP] -g KEY...  show these\n"
	    "       corosync-cmapctl -s KEY TYPE VALUE                        set a key\n"
	    "       corosync-cmapctl -d KEY...                                delete keys\n"
	    "       corosync-cmapctl -D PREFIX...       delete all keys with these prefixes\n"
	    "       corosync-cmapctl -p FILE            set and delete the keys that FILE names\n"
	    "       corosync-cmapctl [-b] [--json] [-m MAP] -t KEY...         follow changes\n"
	    "       corosync-cmapctl [-b] [--json] [-m MAP] -T PREFIX...    follow prefixes\n"
	    "       corosync-cmapctl -C knet|ipc|totem|schedmiss|all          clear statistics\n"
	    "  -b       show binary values\n"
	    "  -q       show values only\n"
	    "  -m MAP   icmap (configuration and state, the default) or stats\n"
	    "  --json   print JSON\n"
	    "  -h       this text\n"
	    "TYPE is i8 i16 i32 i64, u8 u16 u32 u64, flt, dbl, str or bin; the VALUE of bin is\n"
	    "the name of a file, or - for standard input.  A line of FILE is KEY TYPE VALUE, ^KEY\n"
	    "to delete it, or ^^PREFIX.  COROSYNC_INSTANCE in the environment names the daemon's\n"
	    "instance.\n", to);
}

/* --- showing --- */

/* Fetches a value into memory that grows as needed. */
static cs_error_t
value_get(cmap_handle_t cmap, const char *key, void **ret_data, size_t *ret_len,
    cmap_value_types_t *ret_type)
{
	static size_t size;
	static void *data;
	size_t len = size;
	cs_error_t error = CS_ERR_INVALID_PARAM;

	if (data != nullptr)
		error = cmap_get(cmap, key, data, &len, ret_type);
	while (error == CS_ERR_INVALID_PARAM) {	/* the first one, or too large */
		void *more;

		error = cmap_get(cmap, key, nullptr, &len, nullptr);
		if (error != CS_OK)
			return error;
		size = len > 4096 ? len : 4096;
		more = realloc(data, size);
		if (more == nullptr)
			return CS_ERR_NO_MEMORY;
		data = more;
		len = size;
		error = cmap_get(cmap, key, data, &len, ret_type);
	}
	*ret_data = data;
	*ret_len = len;
	return error;
}

static int
show_key(cmap_handle_t cmap, struct print *print, const char *key, bool may_be_gone)
{
	cmap_value_types_t type = CMAP_VALUETYPE_BINARY;
	cs_error_t error;
	void *data;
	size_t len;

	patience_begin(PROGRAM);
	error = value_get(cmap, key, &data, &len, &type);
	patience_end();
	if (error == CS_ERR_NOT_EXIST && may_be_gone)
		return EXIT_SUCCESS;
	if (error != CS_OK) {
		fprintf(stderr, "Can't get key %s. Error %s\n", key, cs_strerror(error));
		return EXIT_FAILURE;
	}
	print_key(print, key, type, data, len);
	return EXIT_SUCCESS;
}

static bool
latency_is_wanted(void)
{
	static const char *const on[] = { "yes", "on", "true", "1" };
	cmap_handle_t settings;
	char *value = nullptr;
	bool is_on = false;

	if (cmap_initialize(&settings) != CS_OK)
		return false;
	if (cmap_get_string(settings, "system.list_latency", &value) == CS_OK)
		for (size_t i = 0; i < sizeof on / sizeof on[0]; i++)
			is_on |= strcasecmp(value, on[i]) == 0;
	free(value);
	(void) cmap_finalize(settings);
	return is_on;
}

/* Scripts for Corosync 3 search the list of all keys for "joined" or "latency", and would
 * misread these keys.  They are shown if the command line names a prefix. */
static bool
is_omitted(const struct options *options, const char *key)
{
	if (options->word_count > 0)
		return false;
	return text_starts(key, "runtime.totem.pg.mrp.srp.members.")
	    || (text_starts(key, "stats.latency.") && !options->lists_latency);
}

static int
show_prefix(cmap_handle_t cmap, struct options *options, const char *prefix)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	cmap_iter_handle_t iteration;
	cs_error_t error = cmap_iter_init(cmap, prefix, &iteration);
	int status = EXIT_SUCCESS;

	if (error != CS_OK) {
		fprintf(stderr, "Failed to initialize iteration. Error %s\n", cs_strerror(error));
		return EXIT_FAILURE;
	}
	while (status == EXIT_SUCCESS
	    && (error = cmap_iter_next(cmap, iteration, key, nullptr, nullptr)) == CS_OK)
		if (!is_omitted(options, key))
			status = show_key(cmap, &options->print, key, /* may_be_gone= */ true);
	(void) cmap_iter_finalize(cmap, iteration);
	if (error != CS_OK && error != CS_ERR_NO_SECTIONS) {
		fprintf(stderr, "Failed to go to the next key. Error %s\n", cs_strerror(error));
		return EXIT_FAILURE;
	}
	return status;
}

/* It is a failure if no key begins with any of the prefixes. */
static int
show(cmap_handle_t cmap, struct options *options)
{
	int status = EXIT_SUCCESS;

	print_begin(&options->print);
	if (options->word_count == 0) {
		options->lists_latency = options->map == CMAP_MAP_STATS && latency_is_wanted();
		status = show_prefix(cmap, options, "");
	}
	for (int i = 0; i < options->word_count; i++) {
		const char *word = options->word[i];
		const int r = options->action == GET ?
		    show_key(cmap, &options->print, word, /* may_be_gone= */ false) :
		    show_prefix(cmap, options, word);

		if (r != EXIT_SUCCESS)
			status = r;
	}
	print_end(&options->print);
	return options->print.count > 0 ? status : EXIT_FAILURE;
}

/* --- the rest --- */

static int
for_each_word(cmap_handle_t cmap, const struct options *options,
    int (*change)(cmap_handle_t cmap, const char *word))
{
	int status = EXIT_SUCCESS;

	for (int i = 0; i < options->word_count; i++)
		if (change(cmap, options->word[i]) != EXIT_SUCCESS)
			status = EXIT_FAILURE;
	return status;
}

static int
clear(cmap_handle_t cmap, const char *which)
{
	char key[64];

	(void) snprintf(key, sizeof key, "stats.clear.%s", which);
	return set_text(cmap, key, "u32", "1");
}

static int
run(cmap_handle_t cmap, struct options *options)
{
	switch (options->action) {
	case SHOW:
	case GET:
		return show(cmap, options);
	case SET:
		return set_text(cmap, options->word[0], options->word[1], options->word[2]);
	case DELETE:
		return for_each_word(cmap, options, delete_key);
	case DELETE_PREFIX:
		return for_each_word(cmap, options, delete_prefix);
	case LOAD:
		return load_file(cmap, options->file);
	case FOLLOW:
		return follow(cmap, options->word, options->word_count, 0, &options->print);
	case FOLLOW_PREFIX:
		return follow(cmap, options->word, options->word_count, CMAP_TRACK_PREFIX,
		    &options->print);
	case CLEAR:
		return clear(cmap, options->clear);
	}
	return EXIT_FAILURE;
}

/* --- options --- */

static bool
map_parse(const char *name, cmap_map_t *ret_map)
{
	if (strcmp(name, "stats") == 0)
		*ret_map = CMAP_MAP_STATS;
	else if (strcmp(name, "icmap") == 0 || strcmp(name, "default") == 0)
		*ret_map = CMAP_MAP_ICMAP;
	else
		return false;
	return true;
}

static bool
clear_is_known(const char *which)
{
	static const char *const known[] = { "knet", "totem", "ipc", "schedmiss", "all" };

	for (size_t i = 0; i < sizeof known / sizeof known[0]; i++)
		if (strcmp(which, known[i]) == 0)
			return true;
	return false;
}

/* NULL, or what is wrong.  tidy: flat switch */
static const char *
option_take(struct options *options, int option)
{
	static const char letters[] = { [GET] = 'g', [SET] = 's', [DELETE] = 'd',
	    [DELETE_PREFIX] = 'D', [FOLLOW] = 't', [FOLLOW_PREFIX] = 'T' };

	for (size_t i = 0; i < sizeof letters; i++)
		if (letters[i] == option) {
			options->action = (enum action) i;
			return nullptr;
		}
	switch (option) {
	case 'b':
		options->print.binary = true;
		return nullptr;
	case 'q':
		options->print.quiet = true;
		return nullptr;
	case OPTION_JSON:
		options->print.json = true;
		return nullptr;
	case 'm':
		return map_parse(optarg, &options->map) ? nullptr :
		    "invalid map name, must be 'default', 'icmap' or 'stats'";
	case 'p':
		options->action = LOAD;
		options->file = optarg;
		return nullptr;
	case 'C':
		options->action = CLEAR;
		options->map = CMAP_MAP_STATS;
		options->clear = optarg;
		return clear_is_known(optarg) ? nullptr :
		    "argument to -C should be 'knet', 'totem', 'ipc', 'schedmiss' or 'all'";
	case 'h':
		usage(stdout);
		exit(EXIT_SUCCESS);
	default:	/* tidy: open set: getopt has named the option */
		return "try -h";
	}
}

static const char *
words_check(const struct options *options)
{
	static const char missing[] = "Expected key after options";

	switch (options->action) {
	case SHOW:
		return nullptr;
	case SET:
		if (options->word_count == 0)
			return missing;
		if (options->word_count == 3)
			return nullptr;
		return options->word_count < 3 ? "At least 3 parameters are expected for set" :
		    "Too many parameters for set; quote a value that contains blanks";
	case GET:
	case DELETE:
	case DELETE_PREFIX:
	case FOLLOW:
	case FOLLOW_PREFIX:
		return options->word_count > 0 ? nullptr : missing;
	case LOAD:
	case CLEAR:
		return options->word_count == 0
		    ? nullptr : "This action takes no further parameters";
	}
	return nullptr;
}

/* Options may stand behind other words, but the value of a key may begin with a minus. */
static const char *
options_parse(int argc, char **argv, struct options *options)
{
	static const struct option names[] = {
		{ "json", no_argument, nullptr, OPTION_JSON },
		{ "help", no_argument, nullptr, 'h' },
		{},
	};
	const char *wrong = nullptr;

	while (optind < argc && wrong == nullptr) {
		const bool is_value = options->action == SET && options->word_count == 2
		    && (strcmp(argv[optind], "--") != 0 || optind + 1 == argc);
		const int option = is_value ? -1 :
		    getopt_long(argc, argv, "+hgsdDtTbqm:p:C:", names, nullptr);

		if (option != -1)
			wrong = option_take(options, option);
		else if (optind < argc)
			options->word[options->word_count++] = argv[optind++];
	}
	return wrong != nullptr ? wrong : words_check(options);
}

int
main(int argc, char **argv)
{
	struct options options = { .word = calloc((size_t) argc + 1, sizeof(char *)) };
	cmap_handle_t cmap;
	const char *wrong;
	cs_error_t error;
	int status;

	if (options.word == nullptr) {
		fprintf(stderr, "%s: no memory\n", PROGRAM);
		return EXIT_FAILURE;
	}
	wrong = options_parse(argc, argv, &options);
	if (wrong != nullptr) {
		fprintf(stderr, "%s\n", wrong);
		return EXIT_FAILURE;
	}
	if (!library_check(PROGRAM, "libcmap.so.4"))
		return EXIT_FAILURE;
	patience_begin(PROGRAM);
	PATIENCE_RETRY(error, cmap_initialize_map(&cmap, options.map));
	patience_end();
	if (error != CS_OK) {
		fprintf(stderr, "Failed to initialize the cmap API. Error %s\n",
		    cs_strerror(error));
		if (trouble_advice(error)[0] != '\0')
			fprintf(stderr, "%s: %s\n", PROGRAM, trouble_advice(error));
		return EXIT_FAILURE;
	}
	status = run(cmap, &options);
	(void) cmap_finalize(cmap);
	free(options.word);
	return trouble_flush(PROGRAM, status);
}
