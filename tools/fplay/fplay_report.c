/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The archive is made of files in a private directory, which tar(1) packs.  The flight record
 * contains no messages, and of the database only what the daemon itself says is asked for.
 */
#include "config.h"
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include <corosync/util/proc.h>
#include "tools/fplay/fplay_config.h"
#include "tools/fplay/fplay_find.h"
#include "tools/fplay/fplay_report.h"

#define LOG_BYTES	(2 * 1024 * 1024)	/* the end of the log file */
#define LIVES_MAX	100u
#define PATIENCE_MS	5000			/* for each program: the daemon may hang */
#define LOOK_MS		10
#define PACK_MS		60000

struct work {
	char dir[64];			/* where the files are collected */
	char name[160];			/* of the directory in the archive */
	char logfile[PATH_MAX];		/* as the configuration says; "": none */
};

static bool
path_of(const struct work *work, const char *file, char ret_path[PATH_MAX])
{
	return snprintf(ret_path, PATH_MAX, "%s/%s/%s", work->dir, work->name, file) < PATH_MAX;
}

static FILE *
file_begin(const struct work *work, const char *name)
{
	char path[PATH_MAX];

	return path_of(work, name, path) ? fopen(path, "we") : nullptr;
}

/* --- programs ----------------------------------------------------------------------------- */

/* Its exit status, or -1 when it could not run or took too long. */
static int
program_wait(pid_t pid, int patience_ms)
{
	int status = 0;

	for (int ms = 0; ms < patience_ms; ms += LOOK_MS) {
		pid_t ended = waitpid(pid, &status, WNOHANG);

		if (ended == pid)
			return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
		if (ended < 0 && errno != EINTR)
			return -1;
		clock_sleep(LOOK_MS * MS_NS);
	}
	(void) kill(pid, SIGKILL);
	(void) waitpid(pid, &status, 0);
	return -1;
}

/* Runs a program.  What it prints is added to the file; NULL: it is not wanted. */
static int
program_run(const struct work *work, const char *file, int patience_ms, const char *const argv[])
{
	posix_spawn_file_actions_t actions;
	char path[PATH_MAX], output[PATH_MAX] = "/dev/null";
	pid_t pid;
	int r;

	/* Our own programs are beside this one, also in the build tree. */
	if (strncmp(argv[0], "corosync", 8) != 0 || !proc_path_beside(argv[0], path, sizeof path)
	    || access(path, X_OK) != 0)
		(void) snprintf(path, sizeof path, "%s", argv[0]);
	if (file != nullptr && !path_of(work, file, output))
		return -1;
	if (posix_spawn_file_actions_init(&actions) != 0)
		return -1;
	(void) posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	if (file != nullptr)
		(void) posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, output, O_WRONLY
		    | O_CREAT | O_APPEND, 0600);
	if (file != nullptr)
		(void) posix_spawn_file_actions_adddup2(&actions, STDOUT_FILENO, STDERR_FILENO);
	r = posix_spawnp(&pid, path, &actions, nullptr, (char *const *) (uintptr_t) argv, environ);
	(void) posix_spawn_file_actions_destroy(&actions);
	return r != 0 ? -1 : program_wait(pid, patience_ms);
}

/* --- configuration ------------------------------------------------------------------------ */

/* Where the value of a secret begins in the line; NULL: there is none.  "keyfile" is none, but
 * "key" in any other name is.  A word at the end of the line has no value. */
static char *
secret_find(char *line)
{
	static const char *const words[] = { "key", "secret", "passw", "passphrase" };
	char *first = nullptr;

	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++)
		for (char *at = strcasestr(line, words[i]); at != nullptr;
		    at = strcasestr(at + 1, words[i])) {
			char *end = at + strlen(words[i]);

			if ((i == 0 && strncasecmp(end, "file", 4) == 0)
			    || end[strspn(end, " \t\r\n\"'}")] == '\0')
				continue;
			if (first == nullptr || end < first)
				first = end;
		}
	return first;
}

/* Secrets stand on the line of their name, so the rest of such a line is left out. */
static bool
configuration_add(struct work *work, const char *path, const char *name)
{
	FILE *from = fopen(path, "re"), *to;
	char *line = nullptr;
	size_t size = 0;
	ssize_t len;

	if (from == nullptr)
		return false;
	fplay_config_path(path, "logging", "logfile", "", work->logfile);
	to = file_begin(work, name);
	while (to != nullptr && (len = getline(&line, &size, from)) > 0) {
		char *secret = secret_find(line);

		if (strlen(line) != (size_t) len) {
			(void) fprintf(to, "# The remainder is not plain text, and was omitted.\n");
			break;
		}
		if (secret != nullptr)
			(void) fprintf(to, "%.*s: (removed)\n", (int) (secret - line), line);
		else
			(void) fputs(line, to);
	}
	free(line);
	if (to != nullptr)
		(void) fclose(to);
	(void) fclose(from);
	return true;
}

/* The file may have changed since the daemon read it, and the daemon may use another one.  So the
 * copy of what it uses is added, which is beside its flight record. */
static bool
configurations_add(struct work *work, const struct fplay_report *report)
{
	char run[PATH_MAX] = ".", state[PATH_MAX], used[PATH_MAX];
	bool there = configuration_add(work, fplay_configuration(), "corosync.conf");

	if (report->path_count == 0) {
		if (!fplay_directories(report->instance, run, state))
			return there;
	} else if (strrchr(report->path[0], '/') != nullptr) {
		(void) snprintf(run, sizeof run, "%.*s",
		    (int) (strrchr(report->path[0], '/') - report->path[0]), report->path[0]);
	}
	(void) snprintf(used, sizeof used, "%.4000s/" FPLAY_USED_NAME, run);
	return configuration_add(work, used, FPLAY_USED_NAME) || there;
}

/* --- records and log ---------------------------------------------------------------------- */

/* Copies the last `max` bytes.  False: there is no such file. */
static bool
file_add(const struct work *work, const char *from_path, const char *name, off_t max)
{
	FILE *from = fopen(from_path, "re"), *to;
	char block[65536];
	size_t len;

	if (from == nullptr)
		return false;
	to = file_begin(work, name);
	if (fseeko(from, 0, SEEK_END) == 0)
		(void) fseeko(from, ftello(from) > max ? ftello(from) - max : 0, SEEK_SET);
	while (to != nullptr && (len = fread(block, 1, sizeof block, from)) > 0)
		(void) fwrite(block, 1, len, to);
	(void) fclose(from);
	if (to != nullptr)
		(void) fclose(to);
	return to != nullptr;
}

/* The file and its events as text. */
static size_t
record_add(const struct work *work, const char *path, unsigned int number)
{
	const char *const play[] = { "corosync-fplay", "--time", path, nullptr };
	char name[64];

	(void) snprintf(name, sizeof name, "flight.%u.record", number);
	if (!file_add(work, path, name, LONG_MAX))
		return 0;
	(void) snprintf(name, sizeof name, "flight.%u.txt", number);
	(void) program_run(work, name, PACK_MS, play);
	return 1;
}

static size_t
records_add(const struct work *work, const struct fplay_report *report)
{
	char path[PATH_MAX];
	size_t count = 0;

	for (size_t i = 0; i < report->path_count; i++)
		count += record_add(work, report->path[i], (unsigned int) i);
	for (unsigned int i = 0; report->path_count == 0 && i <= LIVES_MAX; i++)
		/* Without a present record, number 0 is the same as number 1. */
		if (fplay_find(report->instance, i, path)
		    && (i > 0 || strstr(path, "/" CS_RECORD_NAME) != nullptr))
			count += record_add(work, path, i);
	return count;
}

/* --- the rest ----------------------------------------------------------------------------- */

static void
versions_add(const struct work *work)
{
	static const char *const commands[][4] = { { "corosync", "-v" }, { "uname", "-a" },
	    { "cat", "/etc/os-release" }, { "uptime" }, { "free", "-m" }, { "nproc" } };

	for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++)
		(void) program_run(work, "versions.txt", PATIENCE_MS, commands[i]);
}

/* Keys of programs may be secret, so only those of the daemon are asked for. */
static void
statistics_add(const struct work *work)
{
	static const char *const commands[][4] = {
		{ "corosync-cfgtool", "-s" }, { "corosync-cfgtool", "-n" },
		{ "corosync-quorumtool", "-s" }, { "corosync-cmapctl", "runtime." },
		{ "corosync-cmapctl", "-m", "stats", "stats." },
	};

	for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++)
		/* When one gets no answer, the others would wait as well. */
		if (program_run(work, "statistics.txt", PATIENCE_MS, commands[i]) < 0)
			break;
}

/* Is there a log? */
static bool
log_add(const struct work *work, const char *instance)
{
	bool there = false;
	char unit[80];
	const char *const journal[] = { "journalctl", "--no-pager", "-n", "5000", "-u", unit,
	    nullptr };

	(void) snprintf(unit, sizeof unit, "corosync%s%.40s",
	    instance != nullptr && *instance != '\0' ? "@" : "",
	    instance != nullptr ? instance : "");
	if (work->logfile[0] != '\0' && file_add(work, work->logfile, "log.txt", LOG_BYTES))
		there = true;
	if (access("/run/systemd/system", F_OK) == 0
	    && program_run(work, "journal.txt", 2 * PATIENCE_MS, journal) == 0)
		there = true;
	return there;
}

static bool
work_begin(struct work *work)
{
	char host[65] = "node", path[PATH_MAX], when[32] = "";
	time_t now = time(nullptr);
	struct tm tm;

	(void) gethostname(host, sizeof host - 1);
	if (localtime_r(&now, &tm) != nullptr)
		(void) strftime(when, sizeof when, "%Y-%m-%d-%H%M%S", &tm);
	(void) snprintf(work->dir, sizeof work->dir, "/tmp/corosync-report-XXXXXX");
	(void) snprintf(work->name, sizeof work->name, "corosync-report-%s-%s", host, when);
	return mkdtemp(work->dir) != nullptr && path_of(work, "", path) && mkdir(path, 0700) == 0;
}

static int
pack(const struct work *work, const char *archive)
{
	const char *const tar[] = { "tar", "-czf", archive, "-C", work->dir, work->name, nullptr };
	mode_t before = umask(077);
	int r = program_run(work, nullptr, PACK_MS, tar);

	(void) umask(before);
	return r;
}

/* Someone may also have written the archive's name without the sign "=". */
static bool
records_exist(const struct fplay_report *report)
{
	for (size_t i = 0; i < report->path_count; i++)
		if (access(report->path[i], R_OK) != 0) {
			(void) fprintf(stderr, "corosync-fplay: cannot read the flight record %s: "
			    "%s.  To name the archive, use --report=FILE.\n", report->path[i],
			    strerror(errno));
			return false;
		}
	return true;
}

int
fplay_report_write(const struct fplay_report *report)
{
	struct work work = { .logfile = "" };
	const char *const remove[] = { "rm", "-rf", work.dir, nullptr };
	char archive[PATH_MAX];
	size_t records;
	bool configuration, log;
	int r;

	if (!records_exist(report))
		return EXIT_FAILURE;
	if (!work_begin(&work)) {
		(void) fprintf(stderr, "corosync-fplay: %s: %s\n", work.dir, strerror(errno));
		return EXIT_FAILURE;
	}
	/* tar(1) takes what stands before a colon for a machine, unless there is a slash before. */
	if (report->archive == nullptr)
		(void) snprintf(archive, sizeof archive, "%s.tar.gz", work.name);
	else
		(void) snprintf(archive, sizeof archive, "%s%s",
		    strchr(report->archive, '/') != nullptr ? "" : "./", report->archive);
	if (report->instance != nullptr)		/* for the programs that ask the daemon */
		(void) setenv("COROSYNC_INSTANCE", report->instance, 1);
	records = records_add(&work, report);
	configuration = configurations_add(&work, report);
	versions_add(&work);
	statistics_add(&work);
	log = log_add(&work, report->instance);
	r = pack(&work, archive);
	(void) program_run(&work, nullptr, PACK_MS, remove);
	if (r != 0) {
		(void) fprintf(stderr, "corosync-fplay: %s could not be written\n", archive);
		return EXIT_FAILURE;
	}
	(void) printf("%s has %zu flight record%s, %s, %s, versions and statistics.  It has no "
	    "application messages.\n", archive, records, records == 1 ? "" : "s",
	    log ? "the log" : "no log, because none was found", configuration
	    ? "the configuration without secrets" : "no configuration, because it cannot be read");
	return EXIT_SUCCESS;
}
