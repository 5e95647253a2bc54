/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-fplay: prints what the flight recorder of a daemon holds, whether the daemon is dead or
 * alive.  The lines are those of the 1.x generation.
 */
#include "config.h"
#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include <corosync/util/text.h>
#include "tools/fplay/fplay_cluster.h"
#include "tools/fplay/fplay_crashes.h"
#include "tools/fplay/fplay_end.h"
#include "tools/fplay/explain/explain.h"
#include "tools/fplay/fplay_fence.h"
#include "tools/fplay/fplay_find.h"
#include "tools/fplay/fplay_json.h"
#include "tools/fplay/fplay_merge.h"
#include "tools/fplay/fplay_print.h"
#include "tools/fplay/fplay_report.h"
#include "tools/fplay/fplay_select.h"
#include "tools/fplay/fplay_timeline.h"

#define FILES_MAX	256u
#define LINE_BYTES_MAX	32768u
#define LIST_BYTES	1024u
#define OUT_BYTES	(16 * LINE_BYTES_MAX)
#define FOLLOW_NS	100000000L	/* between two looks at a living daemon */
#define DAY_NS		(86400 * SEC_NS)
#define WAIT_S		30u		/* for the records of other nodes */

enum { OPTION_SINCE = 256, OPTION_UNTIL, OPTION_REPORT, OPTION_TIMELINE, OPTION_VERSION,
	OPTION_EXPLAIN, OPTION_CLUSTER, OPTION_WAIT, OPTION_EXPORT, OPTION_USER, OPTION_CRASHES };

struct options {
	const char *instance, *user;
	const char *since, *until;
	const char *timeline;
	unsigned int life, wait_s;
	bool follow, json, with_time, report, explain, cluster, export, crashes;
	const char *archive;		/* of the report */
	char subsystems[LIST_BYTES], events[LIST_BYTES];	/* the lists of `select` */
	struct fplay_select select;
	const char *path[FILES_MAX];
	size_t path_count;
};

struct replay {
	const struct options *options;
	struct fplay_merge merge;
	struct story story;		/* for --explain and --timeline */
	bool ended[FILES_MAX];		/* --follow has said so */
	uint64_t number, found;
	char buffer[OUT_BYTES];
	struct fplay_out out;
	json_object *layouts;		/* for fplay_json_write() */
};

static void
usage(FILE *to)
{
	(void) fprintf(to, "usage: corosync-fplay [options] [file ...]\n\n"
	    "Prints the flight record, which holds the last events of the running or exited\n"
	    "daemon.  The events of several files are merged by time.\n\n"
	    "      --explain          print the cause of each incident instead of the events\n"
	    "      --cluster          fetch the records of all nodes over ssh\n"
	    "      --user NAME        the ssh login for --cluster: root, or a user with sudo\n"
	    "      --wait SECONDS     how long --cluster waits for the nodes; 30 by default\n"
	    "      --export           write the records of all runs in the format for --cluster\n"
	    "  -t, --time             print time, subsystem and level of each event\n"
	    "  -j, --json             print one JSON object for each event\n"
	    "      --timeline PAGE    write an HTML page that shows the events on a time axis\n"
	    "  -f, --follow           keep printing new events as the daemon records them\n"
	    "  -p, --previous N       read an earlier run of the daemon; 1 is the most recent\n"
	    "      --crashes          list the N of each run that crashed in the last 30 days\n"
	    "  -i, --instance NAME    read the record of the daemon with this instance name\n"
	    "      --since TIME       print only events from this time on\n"
	    "      --until TIME       print only events up to this time\n"
	    "  -s, --subsystem LIST   print only these subsystems, such as TOTEM,CPG\n"
	    "  -e, --event LIST       print only these kinds of events, such as state,token\n"
	    "  -l, --level LEVEL      print only this or a higher severity, such as notice\n"
	    "  -n, --node ID          print only events recorded by this node, or about it\n"
	    "  -c, --connection PID   print only events of the client with this process id\n"
	    "      --report[=FILE]    write an archive for a bug report, without secrets\n"
	    "  -h, --help             show this text\n"
	    "      --version          show the version\n\n"
	    "A TIME is 14:05, '2026-12-23 14:05:09.5', @1766498709 (seconds since 1970), or -90s\n"
	    "(90 seconds before the last event).\n");
}

/* --- options --------------------------------------------------------------------------------- */

static bool
number_read(const char *text, const char *option, uint64_t max, uint64_t *ret_number)
{
	char *end;

	errno = 0;
	*ret_number = strtoull(text, &end, 0);
	if (end != text && *end == '\0' && errno == 0 && text[0] != '-' && *ret_number <= max)
		return true;
	(void) fprintf(stderr, "corosync-fplay: %s needs a number up to %llu, not '%s'\n", option,
	    (unsigned long long) max, text);
	return false;
}

/* The same option can be given several times.  `*ret_list` becomes the whole list. */
static bool
list_add(char list[LIST_BYTES], const char *more, const char **ret_list)
{
	struct text text = text_resume(list, LIST_BYTES);

	text_add(&text, "%s%s", text.len > 0 ? "," : "", more);
	*ret_list = list;
	if (!text.cut)
		return true;
	(void) fprintf(stderr, "corosync-fplay: a list of names has more than %u characters\n",
	    LIST_BYTES - 1);
	return false;
}

/* 0: go on; otherwise the exit status + 1. */
static int
option_take(struct options *o, int option)
{
	uint64_t number = 0;
	bool ok = true;

	switch (option) {
	case 't': o->with_time = true; break;
	case 'j': o->json = true; break;
	case 'f': o->follow = true; break;
	case 'i': o->instance = optarg; break;
	case 's': ok = list_add(o->subsystems, optarg, &o->select.subsystems); break;
	case 'e': ok = list_add(o->events, optarg, &o->select.events); break;
	case OPTION_TIMELINE: o->timeline = optarg; break;
	case OPTION_SINCE: o->since = optarg; break;
	case OPTION_UNTIL: o->until = optarg; break;
	case OPTION_REPORT: o->report = true; o->archive = optarg; break;
	case OPTION_EXPLAIN: o->explain = true; break;
	case OPTION_CLUSTER: o->cluster = true; break;
	case OPTION_EXPORT: o->export = true; break;
	case OPTION_CRASHES: o->crashes = true; break;
	case OPTION_USER: o->user = optarg; break;
	case OPTION_WAIT:
		ok = number_read(optarg, "--wait", 86400, &number);
		o->wait_s = (unsigned int) number;
		break;
	case 'p':
		ok = number_read(optarg, "--previous", 1000, &number);
		o->life = (unsigned int) number;
		break;
	case 'n':
		ok = number_read(optarg, "--node", UINT32_MAX, &number);
		o->select.node = (uint32_t) number;
		o->select.with_node = true;
		break;
	case 'c':
		ok = number_read(optarg, "--connection", UINT32_MAX, &o->select.connection);
		o->select.with_connection = true;
		break;
	case 'l':
		ok = fplay_level_read(optarg, &o->select.level);
		if (!ok)
			(void) fprintf(stderr, "corosync-fplay: '%s' is not a level; allowed: "
			    "emerg, alert, crit, error, warning, notice, info, debug, trace\n",
			    optarg);
		break;
	case 'h':
		usage(stdout);
		return EXIT_SUCCESS + 1;
	case OPTION_VERSION:
		(void) printf("corosync-fplay %s\n", PACKAGE_VERSION);
		return EXIT_SUCCESS + 1;
	default:	/* tidy: open set: characters */
		ok = false;
		usage(stderr);
	}
	return ok ? 0 : EXIT_FAILURE + 1;
}

static int
options_take(struct options *o, int argc, char **argv)
{
	static const struct option longs[] = {
		{ "time", no_argument, nullptr, 't' }, { "json", no_argument, nullptr, 'j' },
		{ "follow", no_argument, nullptr, 'f' },
		{ "previous", required_argument, nullptr, 'p' },
		{ "instance", required_argument, nullptr, 'i' },
		{ "since", required_argument, nullptr, OPTION_SINCE },
		{ "until", required_argument, nullptr, OPTION_UNTIL },
		{ "timeline", required_argument, nullptr, OPTION_TIMELINE },
		{ "subsystem", required_argument, nullptr, 's' },
		{ "event", required_argument, nullptr, 'e' },
		{ "level", required_argument, nullptr, 'l' },
		{ "node", required_argument, nullptr, 'n' },
		{ "connection", required_argument, nullptr, 'c' },
		{ "help", no_argument, nullptr, 'h' },
		{ "explain", no_argument, nullptr, OPTION_EXPLAIN },
		{ "cluster", no_argument, nullptr, OPTION_CLUSTER },
		{ "user", required_argument, nullptr, OPTION_USER },
		{ "wait", required_argument, nullptr, OPTION_WAIT },
		{ "export", no_argument, nullptr, OPTION_EXPORT },
		{ "crashes", no_argument, nullptr, OPTION_CRASHES },
		{ "report", optional_argument, nullptr, OPTION_REPORT },
		{ "version", no_argument, nullptr, OPTION_VERSION }, { nullptr, 0, nullptr, 0 },
	};
	static const char letters[] = "tjfp:i:s:e:l:n:c:h";
	int option, r = 0;

	while (r == 0 && (option = getopt_long(argc, argv, letters, longs, nullptr)) != -1)
		r = option_take(o, option);
	for (; r == 0 && optind < argc; optind++) {
		if (o->path_count == FILES_MAX) {
			(void) fprintf(stderr, "corosync-fplay: cannot read more than %u files\n",
			    FILES_MAX);
			return EXIT_FAILURE + 1;
		}
		o->path[o->path_count++] = argv[optind];
	}
	if (r == 0 && (o->explain || o->cluster) && (o->follow || o->report)) {
		(void) fprintf(stderr, "corosync-fplay: --explain and --cluster do not work with "
		    "--follow or --report\n");
		return EXIT_FAILURE + 1;
	}
	return r;
}

/* Times are relative to the last event, because the daemon may have died long ago. */
static bool
times_take(struct options *o, uint64_t last_ns)
{
	const struct { const char *text; uint64_t *ns; } times[] = {
		{ o->since, &o->select.since_ns }, { o->until, &o->select.until_ns },
	};

	for (size_t i = 0; i < 2; i++)
		if (times[i].text != nullptr
		    && !fplay_time_read(times[i].text, last_ns, times[i].ns)) {
			(void) fprintf(stderr, "corosync-fplay: '%s' is not a time; allowed: "
			    "14:05, 14:05:09.5, '2026-12-23 14:05', @1766498709, -90s\n",
			    times[i].text);
			return false;
		}
	o->select.since_ago = o->since != nullptr && o->since[strspn(o->since, " ")] == '-';
	o->select.until_ago = o->until != nullptr && o->until[strspn(o->until, " ")] == '-';
	/* After midnight, 23:50 is a time of yesterday. */
	if (o->since != nullptr && o->select.since_ns > last_ns)
		for (size_t i = 0; i < 2; i++)
			if (times[i].text != nullptr && *times[i].ns > last_ns)
				(void) fplay_time_read(times[i].text, last_ns - DAY_NS,
				    times[i].ns);
	return true;
}

/* --- files ----------------------------------------------------------------------------------- */

/* What else there is to say about a missing file that the user has not named. */
static const char *
missing_why(const struct options *o)
{
	if (o->path_count > 0)
		return "";
	if (o->life > 0)
		return ".  Not that many earlier runs are stored; blackbox_history in "
		    "corosync.conf(5) sets how many are kept";
	return ".  No daemon of this instance has run since the machine booted, or it uses "
	    "another run directory.  Name a file, or use --instance";
}

static bool
file_add(struct fplay_merge *merge, const char *path, const struct options *o)
{
	struct fplay_file *file;
	const char *why;
	int r = fplay_file_open(path, &file, &why);

	if (r == 0)
		r = fplay_merge_add(merge, file);
	if (r == 0 || (r == -EBADMSG && !o->follow && fplay_import_file(merge, path)))
		return true;
	(void) fprintf(stderr, "corosync-fplay: %s: %s%s\n", path,
	    why != nullptr ? why : strerror(-r),
	    r == -EBADMSG && o->path_count == 0 ? ".  That run has left no record, for example "
	    "because the disk was full.  A larger number for --previous shows an older run" :
	    r == -ENOENT ? missing_why(o) : r == -EACCES ? ".  Only root and the user of the "
	    "daemon may read its records: run this as root" : "");
	return false;
}

/* Says which run was found, because runs without a record cannot be counted. */
static void
run_say(const struct options *o, const struct fplay_file *file)
{
	static struct story story;
	struct fplay_merge runs = {};
	const uint64_t start_ns = fplay_file_head(file)->start_wall_ns;
	char text[64];
	struct fplay_out out = { text, text + sizeof text };
	bool gap = false;

	fplay_lives_add(&runs, o->instance);
	if (story_make(&story, &runs) == 0)
		for (size_t i = 0; i < runs.count; i++) {
			gap |= story.life[i].skips;
			if (fplay_file_head(story.life[i].file)->start_wall_ns == start_ns)
				break;
		}
	story_done(&story);
	fplay_merge_done(&runs);
	fplay_put_time(&out, start_ns);
	if (gap || !o->json)
		(void) fprintf(stderr, "corosync-fplay: this is the run that began at %.19s.%s\n",
		    text, gap ? "  The record of a later run is missing." : "");
}

/* One good file is enough. */
static bool
files_add(struct fplay_merge *merge, const struct options *o)
{
	char path[PATH_MAX];
	size_t good = 0;

	for (size_t i = 0; i < o->path_count; i++)
		good += file_add(merge, o->path[i], o);
	if (o->cluster)
		return fplay_cluster_add(merge, o->instance, o->user, o->wait_s);
	if (o->path_count > 0)
		return good > 0;
	if ((o->explain || o->export) && o->life == 0)
		fplay_lives_add(merge, o->instance);
	if (o->explain && merge->count > 0)
		fplay_fences_add(merge);
	if (merge->count > 0)
		return true;
	if (!fplay_find(o->instance, o->life, path)) {
		(void) fprintf(stderr, "corosync-fplay: the name of the instance is not allowed; "
		    "allowed: letters, digits, '-' and '_'\n");
		return false;
	}
	if (!file_add(merge, path, o))
		return false;
	if (o->explain)
		fplay_fences_add(merge);
	if (o->life == 0 && strstr(path, "/" CS_RECORD_NAME) == nullptr)
		(void) fprintf(stderr, "corosync-fplay: the running daemon has no record, or none "
		    "has run since the machine booted.  This is the record of an earlier run: %s\n",
		    path);
	if (strstr(path, "/" CS_RECORD_NAME) == nullptr)
		run_say(o, merge->source[0].file);
	return true;
}

/* --- output ---------------------------------------------------------------------------------- */

static bool
flush(struct replay *replay)
{
	size_t len = (size_t) (replay->out.at - replay->buffer);
	bool ok = fwrite(replay->buffer, 1, len, stdout) == len && fflush(stdout) == 0;

	replay->out.at = replay->buffer;
	return ok;
}

static bool
event_print(struct replay *replay, const struct fplay_event *event)
{
	const struct options *o = replay->options;

	replay->number++;
	if (!fplay_selected(&o->select, event))
		return true;
	replay->found++;
	if (o->json) {
		fplay_json_write(stdout, replay->layouts, event, replay->number);
		return ferror(stdout) == 0;
	}
	fplay_line(&replay->out, event, replay->number, o->with_time || replay->merge.count > 1,
	    replay->merge.count > 1);
	return (size_t) (replay->out.end - replay->out.at) > LINE_BYTES_MAX || flush(replay);
}

/* A dead daemon is often started again before anybody looks. */
static void
previous_print(const struct options *o)
{
	struct fplay_file *file;
	char path[PATH_MAX];
	const char *why;

	if (o->path_count > 0 || o->life > 0 || !fplay_find(o->instance, 1, path)
	    || fplay_file_open(path, &file, &why) < 0)
		return;
	if (fplay_file_head(file)->end != CS_RECORD_STOPPED)
		(void) printf("The previous run of the daemon did not exit cleanly: see "
		    "corosync-fplay --previous 1\n");
	(void) fplay_file_close(file);
}

static bool
replay_all(struct replay *replay)
{
	struct fplay_event event;

	while (fplay_merge_next(&replay->merge, &event))
		if (!event_print(replay, &event))
			return false;
	return flush(replay);
}

/* Looks for dead daemons first, so that their last events are printed before their end. */
static bool
follow_once(struct replay *replay)
{
	struct fplay_merge *merge = &replay->merge;
	bool dead[FILES_MAX];

	for (size_t i = 0; i < merge->count; i++)
		dead[i] = !fplay_is_alive(merge->source[i].file);
	if (!fplay_merge_renew(merge) || !replay_all(replay))
		return false;
	for (size_t i = 0; i < merge->count && !replay->options->json; i++) {
		const struct fplay_file *file = merge->source[i].file;

		dead[i] = dead[i] && !fplay_is_alive(file);
		if (dead[i] && !replay->ended[i])
			fplay_end_print(file, false);
		replay->ended[i] = dead[i];
	}
	return fflush(stdout) == 0;
}

static bool
follow(struct replay *replay)
{
	do
		clock_sleep(FOLLOW_NS);
	while (follow_once(replay));
	return false;
}

static int
replay_run(struct replay *replay)
{
	const struct options *o = replay->options;
	static char json_buffer[OUT_BYTES];
	bool ok;

	replay->out = (struct fplay_out) { replay->buffer, replay->buffer + sizeof replay->buffer };
	if (o->json)
		(void) setvbuf(stdout, json_buffer, _IOFBF, sizeof json_buffer);
	for (size_t i = 0; o->json && i < replay->merge.count; i++)
		json_print(fplay_json_file(replay->merge.source[i].file), JSON_COMPACT);
	replay->layouts = json_new_object();
	ok = replay_all(replay) && (!o->follow || follow(replay));
	(void) json_object_put(replay->layouts);
	for (size_t i = 0; i < replay->merge.count; i++) {
		fplay_file_say(replay->merge.source[i].file, stderr);
		if (!o->json && ok)
			fplay_end_print(replay->merge.source[i].file, o->path_count > 0);
	}
	if (!o->json && ok && fplay_is_alive(replay->merge.source[0].file))
		previous_print(o);
	if (replay->found == 0)
		(void) fplay_words_check(&replay->merge, o->select.subsystems, true);
	if (!o->json && ok)
		ok = printf("Finishing replay: records found [%llu]\n",
		    (unsigned long long) replay->found) > 0 && fflush(stdout) == 0;
	if (!ok && errno != EPIPE)
		(void) fprintf(stderr, "corosync-fplay: cannot write the output: %s\n",
		    strerror(errno));
	return ok ? EXIT_SUCCESS : EXIT_FAILURE;
}

static int
timeline_run(struct replay *replay)
{
	const char *path = replay->options->timeline;
	uint64_t count = 0;
	int r = fplay_timeline_write(path, &replay->merge, &replay->story,
	    &replay->options->select, &count);

	for (size_t i = 0; i < replay->merge.count; i++)
		fplay_file_say(replay->merge.source[i].file, stderr);
	if (r < 0) {
		(void) fprintf(stderr, "corosync-fplay: cannot write %s: %s\n", path, strerror(-r));
		return EXIT_FAILURE;
	}
	(void) fprintf(replay->options->explain ? stderr : stdout, "%s shows %llu records.  Open "
	    "it in a browser.\n", path, (unsigned long long) count);
	return EXIT_SUCCESS;
}

static int
story_run(struct replay *replay, struct options *o)
{
	if (story_make(&replay->story, &replay->merge) < 0) {
		(void) fprintf(stderr, "corosync-fplay: %s\n", strerror(ENOMEM));
		return EXIT_FAILURE;
	}
	if (!times_take(o, (uint64_t) replay->story.end))
		return EXIT_FAILURE;
	if (o->explain && !fplay_explain(&replay->story, &o->select, o->json)) {
		(void) fprintf(stderr, "corosync-fplay: cannot write the output: %s\n",
		    strerror(errno));
		return EXIT_FAILURE;
	}
	for (size_t i = 0; o->timeline == nullptr && i < replay->merge.count; i++)
		if (fplay_file_origin(replay->merge.source[i].file) == FPLAY_ORIGIN_FILE)
			fplay_file_say(replay->merge.source[i].file, stderr);
	return o->timeline != nullptr ? timeline_run(replay) : EXIT_SUCCESS;
}

int
main(int argc, char **argv)
{
	static struct options options = { .select = { .until_ns = UINT64_MAX,
	    .level = FPLAY_LEVEL_ALL }, .wait_s = WAIT_S };
	static struct replay replay;
	int r = options_take(&options, argc, argv);
	struct rlimit files;

	/* Each run of each node is an open file. */
	if (getrlimit(RLIMIT_NOFILE, &files) == 0)
		(void) setrlimit(RLIMIT_NOFILE,
		    &(struct rlimit) { files.rlim_max, files.rlim_max });
	replay.options = &options;
	if (r != 0)
		return r - 1;
	if (options.crashes)
		return fplay_crashes_print(options.instance) ? EXIT_SUCCESS : EXIT_FAILURE;
	if (options.report)
		return fplay_report_write(&(struct fplay_report) { .instance = options.instance,
		    .archive = options.archive, .path = options.path,
		    .path_count = options.path_count });
	if (!files_add(&replay.merge, &options)
	    || !fplay_words_check(&replay.merge, options.select.events, false))
		r = EXIT_FAILURE;
	else if (options.export)
		r = fplay_export(&replay.merge) ? EXIT_SUCCESS : EXIT_FAILURE;
	else if (options.explain || options.timeline != nullptr)
		r = story_run(&replay, &options);
	else
		r = times_take(&options, fplay_merge_last_ns(&replay.merge)) ? replay_run(&replay)
		    : EXIT_FAILURE;
	story_done(&replay.story);
	fplay_merge_done(&replay.merge);
	return r;
}
