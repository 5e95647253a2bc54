/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-top: shows what the ring, its links, groups and clients do.
 */
#include "config.h"
#include <errno.h>
#include <getopt.h>
#include <locale.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "tools/common/library.h"
#include "tools/common/patience.h"
#include "tools/top/top.h"
#include "tools/common/trouble.h"

#define INTERVAL_MS		2000u
#define INTERVAL_MS_MIN		100u
#define INTERVAL_MS_MAX		3600000u

enum output { OUTPUT_SCREEN, OUTPUT_TEXT, OUTPUT_JSON, OUTPUT_METRICS };

struct options {
	enum output output;
	const char *file;		/* of the metrics; NULL: standard output */
	unsigned int interval_ms;	/* 0: not given */
};

static void
usage(FILE *to)
{
	(void) fputs("usage: " PROGRAM " [--interval SECONDS]\n"
	    "       " PROGRAM " --once [--json]\n"
	    "       " PROGRAM " --metrics[=FILE] [--interval SECONDS]\n"
	    "Shows the ring, its links, groups and clients in the terminal; q quits.\n"
	    "  -i, --interval SECONDS  refresh interval, at least 0.1 (default 2)\n"
	    "  -1, --once              print once as text, with totals since the start\n"
	    "  -j, --json              print once as JSON\n"
	    "  -m, --metrics[=FILE]    write metrics for Prometheus, with --interval repeatedly\n"
	    "  -h, --help              print this and exit\n"
	    "  -V, --version           print the version and exit\n"
	    "COROSYNC_INSTANCE in the environment names the daemon's instance.\n", to);
}

static bool
interval_parse(const char *text, unsigned int *ret_ms)
{
	char *end;
	double seconds = strtod(text, &end);

	if (end == text || *end != '\0' || !(seconds * 1000 >= INTERVAL_MS_MIN)
	    || seconds * 1000 > INTERVAL_MS_MAX) {
		(void) fprintf(stderr, PROGRAM ": the interval is a number of seconds from 0.1 to "
		    "3600, not \"%s\"\n", text);
		return false;
	}
	*ret_ms = (unsigned int) (seconds * 1000 + 0.5);
	return true;
}

static bool
option_take(int option, struct options *options)
{
	switch (option) {
	case '1':
		if (options->output == OUTPUT_SCREEN)
			options->output = OUTPUT_TEXT;
		return true;
	case 'j':
		options->output = OUTPUT_JSON;
		return true;
	case 'm':
		options->output = OUTPUT_METRICS;
		options->file = optarg;
		return true;
	case 'i':
		return interval_parse(optarg, &options->interval_ms);
	default:	/* tidy: open set: getopt_long() has complained */
		usage(stderr);
		return false;
	}
}

static void
line_print(void *, enum style, const char *text)
{
	(void) puts(text);
}

static int
terminal_columns(void)
{
	struct winsize size;

	return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 ? size.ws_col : 0;
}

static int
metrics_put(const struct options *options, const struct view *view)
{
	int r = 0;

	if (options->file != nullptr)
		r = metrics_file(options->file, view);
	else
		metrics_write(stdout, view);
	if (r < 0)
		(void) fprintf(stderr, PROGRAM ": cannot write %s: %s\n", options->file,
		    strerror(-r));
	return r;
}

static int
output_write(const struct options *options, const struct view *view)
{
	const struct page page = { .columns = terminal_columns(), .line = line_print };

	if (options->output == OUTPUT_METRICS)
		return metrics_put(options, view);
	if (view == nullptr)
		return -ENODATA;
	if (options->output == OUTPUT_JSON)
		view_json_print(view);
	else
		page_write(&page, view, nullptr);
	return 0;
}

/* Without a daemon there are metrics, too: they say that it does not answer.  `last` is the error
 * of the time before, which is not told again. */
static int
once(const struct options *options, struct source *source, cs_error_t *last)
{
	struct view *view;
	cs_error_t error;
	int r;

	patience_begin(PROGRAM);
	error = view_read(source, &view);
	patience_end();
	if (error != CS_OK && error != *last)
		trouble_say(error, PROGRAM ": cannot query the daemon");
	*last = error;
	r = output_write(options, view);
	(void) view_free(view);
	return trouble_flush(PROGRAM, error == CS_OK && r == 0 ? EXIT_SUCCESS : EXIT_FAILURE);
}

static int
run(const struct options *options)
{
	struct source source = { .keys = 0 };
	cs_error_t last = CS_OK;
	int status;

	if (options->output == OUTPUT_SCREEN)
		return screen_run(options->interval_ms != 0 ? options->interval_ms : INTERVAL_MS);
	do {
		status = once(options, &source, &last);
	} while (options->output == OUTPUT_METRICS && options->interval_ms != 0
	    && ferror(stdout) == 0 && poll(nullptr, 0, (int) options->interval_ms) == 0);
	source_close(&source);
	return status;
}

int
main(int argc, char **argv)
{
	static const struct option longs[] = {
		{ "interval", required_argument, nullptr, 'i' },
		{ "once", no_argument, nullptr, '1' },
		{ "json", no_argument, nullptr, 'j' },
		{ "metrics", optional_argument, nullptr, 'm' },
		{ "help", no_argument, nullptr, 'h' },
		{ "version", no_argument, nullptr, 'V' },
		{ nullptr, 0, nullptr, 0 },
	};
	struct options options = { .output = OUTPUT_SCREEN };
	int option;

	(void) setlocale(LC_CTYPE, "");
	while ((option = getopt_long(argc, argv, "i:1jm::hV", longs, nullptr)) != -1) {
		if (option == 'h') {
			usage(stdout);
			return EXIT_SUCCESS;
		}
		if (option == 'V') {
			(void) puts(PROGRAM " " PACKAGE_VERSION);
			return EXIT_SUCCESS;
		}
		if (!option_take(option, &options))
			return EXIT_FAILURE;
	}
	/* "--metrics FILE" is what people type. */
	if (options.output == OUTPUT_METRICS && options.file == nullptr && optind < argc)
		options.file = argv[optind++];
	if (optind < argc) {
		(void) fprintf(stderr, PROGRAM ": unexpected argument \"%s\"\n", argv[optind]);
		usage(stderr);
		return EXIT_FAILURE;
	}
	if (!library_check(PROGRAM, "libcmap.so.4") || !library_check(PROGRAM, "libcpg.so.4"))
		return EXIT_FAILURE;
	return run(&options);
}
