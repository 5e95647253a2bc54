/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the log: its queue, the text of its lines, and targets that block or cannot be opened.
 */
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "exec/log/log.h"
#include "exec/log/log_format.h"
#include "exec/log/log_queue.h"
#include "test/support/libcheck.h"

#define WRITERS		4u
#define LINES_EACH	20000u
#define MANY_LINES	5000u		/* more than the queue and a pipe hold */
#define PATIENCE_NS	UINT64_C(5000000000)

/* --- the queue --- */

static struct log_queue queue;

static bool
put(unsigned int line, const char *text)
{
	const struct log_record record = { .tag = "T", .line = line, .text = text };

	return log_queue_put(&queue, &record);
}

START_TEST(queue_keeps_order_and_counts_what_it_drops)
{
	const struct log_record *record;
	char text[32];

	log_queue_init(&queue);
	ck_assert_ptr_null(log_queue_first(&queue));
	for (unsigned int round = 0; round < 3; round++) {
		for (unsigned int i = 0; i < LOG_QUEUE_LINES + 7; i++) {
			(void) snprintf(text, sizeof text, "line %u", i);
			ck_assert_int_eq(put(i, text), i < LOG_QUEUE_LINES);
		}
		for (unsigned int i = 0; i < LOG_QUEUE_LINES; i++) {
			record = log_queue_first(&queue);
			ck_assert_ptr_nonnull(record);
			(void) snprintf(text, sizeof text, "line %u", i);
			ck_assert_uint_eq(record->line, i);
			ck_assert_str_eq(record->text, text);
			ck_assert_uint_eq(record->lost_count, 0);
			log_queue_drop(&queue);
		}
		ck_assert_ptr_null(log_queue_first(&queue));
		if (round < 2)
			ck_assert_uint_eq(log_queue_lost(&queue), 7);
		ck_assert_uint_eq(log_queue_lost(&queue), round < 2 ? 0 : 7);
	}
}
END_TEST

START_TEST(next_line_carries_the_number_of_lost_ones)
{
	char text[2 * LOG_QUEUE_TEXT_BYTES];

	log_queue_init(&queue);
	for (unsigned int i = 0; i < LOG_QUEUE_LINES + 3; i++)
		(void) put(i, "x");
	log_queue_drop(&queue);
	memset(text, 'y', sizeof text - 1);
	text[sizeof text - 1] = '\0';
	ck_assert(put(4711, text));
	for (unsigned int i = 1; i < LOG_QUEUE_LINES; i++)
		log_queue_drop(&queue);
	ck_assert_uint_eq(log_queue_first(&queue)->line, 4711);
	ck_assert_uint_eq(log_queue_first(&queue)->lost_count, 3);
	ck_assert_uint_eq(strlen(log_queue_first(&queue)->text), LOG_QUEUE_TEXT_BYTES - 1);
	ck_assert_uint_eq(log_queue_lost(&queue), 0);
}
END_TEST

static void *
writer(void *argument)
{
	const unsigned int *number = argument;

	for (unsigned int i = 0; i < LINES_EACH; i++)
		(void) put(*number * LINES_EACH + i, "text");
	return nullptr;
}

/* Each line arrives once and in the order of its writer, or it was counted as lost. */
START_TEST(threads_write_side_by_side)
{
	unsigned int number[WRITERS], next[WRITERS] = {}, seen = 0, lost = 0;
	pthread_t thread[WRITERS];

	log_queue_init(&queue);
	for (unsigned int i = 0; i < WRITERS; i++) {
		number[i] = i;
		ck_assert_int_eq(pthread_create(&thread[i], nullptr, writer, &number[i]), 0);
	}
	while (seen + lost < WRITERS * LINES_EACH) {
		const struct log_record *record = log_queue_first(&queue);
		unsigned int from;

		if (record == nullptr) {
			lost += log_queue_lost(&queue);
			continue;
		}
		from = record->line / LINES_EACH;
		ck_assert_uint_lt(from, WRITERS);
		ck_assert_uint_ge(record->line % LINES_EACH, next[from]);
		next[from] = record->line % LINES_EACH + 1;
		ck_assert_str_eq(record->text, "text");
		lost += record->lost_count;
		seen++;
		log_queue_drop(&queue);
	}
	ck_assert_uint_eq(seen + lost, WRITERS * LINES_EACH);
	ck_assert_uint_gt(seen, 0);
	for (unsigned int i = 0; i < WRITERS; i++)
		ck_assert_int_eq(pthread_join(thread[i], nullptr), 0);
	ck_assert_ptr_null(log_queue_first(&queue));
}
END_TEST

/* --- the text --- */

START_TEST(lines_have_the_known_form)
{
	struct log_style style = { .timestamp = CONFIG_TIMESTAMP_HIRES, .pid = 77, .host = "alpha",
	    .ident = "corosync-x" };
	struct log_record record = { .time = { 1764782400, 7999999 }, .tag = "CPG", .file = "f.c",
	    .function = "fn", .line = 12, .priority = LOG_WARNING, .text = "hello" };
	char text[LOG_LINE_BYTES_MAX], small[24];

	ck_assert_int_eq(setenv("TZ", "UTC", 1), 0);
	tzset();
	(void) log_format(&style, LOG_TARGET_STDERR, &record, text, sizeof text);
	ck_assert_str_eq(text, "Dec 03 17:20:00.007 warning [CPG   ] hello\n");
	(void) log_format(&style, LOG_TARGET_FILE, &record, text, sizeof text);
	ck_assert_str_eq(text, "Dec 03 17:20:00.007 [77] alpha corosync-x warning [CPG   ] "
	    "hello\n");
	style.timestamp = CONFIG_TIMESTAMP_ON;
	style.fileline = style.function_name = true;
	record.priority = LOG_TRACE_PRIORITY;
	record.tag = "LONGNAME";
	(void) log_format(&style, LOG_TARGET_STDERR, &record, text, sizeof text);
	ck_assert_str_eq(text, "Dec 03 17:20:00 trace   [LONGNA] f.c:12 fn() hello\n");
	(void) log_format(&style, LOG_TARGET_SYSLOG, &record, text, sizeof text);
	ck_assert_str_eq(text, "[LONGNA] f.c:12 fn() hello");
	record.file = record.function = "";
	(void) log_format(&style, LOG_TARGET_SYSLOG, &record, text, sizeof text);
	ck_assert_str_eq(text, "[LONGNA] hello");
	record.file = "f.c";
	record.function = "fn";
	style.timestamp = CONFIG_TIMESTAMP_OFF;
	ck_assert_uint_eq(log_format(&style, LOG_TARGET_STDERR, &record, small, sizeof small), 23);
	ck_assert_str_eq(small, "trace   [LONGNA] f.c:1\n");
}
END_TEST

/* --- the whole log --- */

static struct config config;
static char dir[] = "/tmp/test_log.XXXXXX";

static void
config_fill(bool to_stderr, const char *logfile)
{
	memset(&config, 0, sizeof config);
	config.log.to_stderr = to_stderr;
	config.log.to_logfile = logfile != nullptr;
	config.log.logfile_priority = LOG_INFO;
	config.log.syslog_facility = 3;
	if (logfile != nullptr)
		(void) snprintf(config.log.logfile, sizeof config.log.logfile, "%s", logfile);
}

static bool
file_has(const char *path, const char *text)
{
	static char content[1 << 20];
	FILE *file = fopen(path, "re");
	size_t len;

	if (file == nullptr)
		return false;
	len = fread(content, 1, sizeof content - 1, file);
	content[len] = '\0';
	(void) fclose(file);
	return strstr(content, text) != nullptr;
}

static bool
file_comes_to_have(const char *path, const char *text)
{
	for (int i = 0; i < 1000; i++) {
		if (file_has(path, text))
			return true;
		(void) usleep(10000);
	}
	return false;
}

static void
dir_remove(void)
{
	char command[64];

	(void) snprintf(command, sizeof command, "rm -r %s", dir);
	ck_assert_int_eq(system(command), 0);
}

/* From now on standard error of this process is this file. */
static void
stderr_to(const char *path)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);

	ck_assert_int_ge(fd, 0);
	ck_assert_int_eq(dup2(fd, STDERR_FILENO), STDERR_FILENO);
}

START_TEST(missing_directory_is_reported_once)
{
	char folder[64], path[80], other[64];

	ck_assert_ptr_nonnull(mkdtemp(dir));
	(void) snprintf(folder, sizeof folder, "%s/later", dir);
	(void) snprintf(path, sizeof path, "%s/log", folder);
	(void) snprintf(other, sizeof other, "%s/stderr", dir);
	stderr_to(other);
	config_fill(false, path);
	ck_assert_int_eq(log_begin(&config, "test", false), 0);
	log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "the first line");
	/* No other target takes errors, so the message goes to standard error. */
	ck_assert(file_comes_to_have(other, "later/log cannot be opened: No such file"));
	ck_assert_int_eq(mkdir(folder, 0700), 0);
	log_reopen();
	ck_assert(file_comes_to_have(path, "later/log is open now."));
	ck_assert(file_has(path, "the first line"));
	ck_assert(file_has(path, "cannot be opened"));
	log_end(PATIENCE_NS);
	dir_remove();
}
END_TEST

START_TEST(file_is_opened_again)
{
	char path[64], old[64];

	ck_assert_ptr_nonnull(mkdtemp(dir));
	(void) snprintf(path, sizeof path, "%s/log", dir);
	(void) snprintf(old, sizeof old, "%s/log.1", dir);
	config_fill(false, path);
	ck_assert_int_eq(log_begin(&config, "test", false), 0);
	log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "before");
	ck_assert(file_comes_to_have(path, "before"));
	ck_assert_int_eq(rename(path, old), 0);
	log_reopen();
	ck_assert(file_comes_to_have(path, "opened again"));
	/* There is a directory in place of the file, so the old file stays in use. */
	ck_assert_int_eq(rename(path, old), 0);
	ck_assert_int_eq(mkdir(path, 0700), 0);
	log_reopen();
	ck_assert(file_comes_to_have(old, "cannot be opened: Is a directory"));
	log_line(LOG_SUBSYS_MAIN, LOG_DEBUG, "this is not wanted");
	log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "a %s line\nin one", "last");
	log_end(PATIENCE_NS);
	ck_assert(file_has(old, "a last line\\x0Ain one\n"));
	ck_assert(!file_has(old, "not wanted"));
	dir_remove();
}
END_TEST

/* The file was removed, or a log rotation has renamed it without informing the daemon. */
START_TEST(removed_file_is_made_again)
{
	char path[64];

	ck_assert_ptr_nonnull(mkdtemp(dir));
	(void) snprintf(path, sizeof path, "%s/log", dir);
	config_fill(false, path);
	ck_assert_int_eq(log_begin(&config, "test", false), 0);
	log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "before");
	ck_assert(file_comes_to_have(path, "before"));
	ck_assert_int_eq(unlink(path), 0);
	for (int i = 0; i < 1000 && access(path, F_OK) < 0; i++) {
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "after");
		(void) usleep(10000);
	}
	ck_assert(file_comes_to_have(path, "after"));
	log_end(PATIENCE_NS);
	dir_remove();
}
END_TEST

/* A full disk accepts only a part of a line. */
START_TEST(full_disk_joins_no_lines)
{
	struct rlimit limit = { .rlim_cur = 500, .rlim_max = RLIM_INFINITY };
	char path[64], other[128];

	ck_assert_ptr_nonnull(mkdtemp(dir));
	(void) snprintf(path, sizeof path, "%s/log", dir);
	(void) snprintf(other, sizeof other, "%s/stderr", dir);
	stderr_to(other);
	(void) signal(SIGXFSZ, SIG_IGN);
	ck_assert_int_eq(setrlimit(RLIMIT_FSIZE, &limit), 0);
	config_fill(false, path);
	ck_assert_int_eq(log_begin(&config, "test", false), 0);
	for (int i = 0; i < 20; i++)
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "one of some lines that do not all fit");
	ck_assert(file_comes_to_have(other, "log cannot be written: File too large"));
	limit.rlim_cur = RLIM_INFINITY;
	ck_assert_int_eq(setrlimit(RLIMIT_FSIZE, &limit), 0);
	log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "the disk has room");
	ck_assert(file_comes_to_have(path, "the disk has room\n"));
	log_end(PATIENCE_NS);
	ck_assert(file_has(path, " lines of the log are missing here"));
	(void) snprintf(other, sizeof other, "! grep -v '^\\[' %s | grep .", path);
	ck_assert_int_eq(system(other), 0);
	(void) snprintf(other, sizeof other, "! grep '\\[MAIN.*\\[MAIN' %s", path);
	ck_assert_int_eq(system(other), 0);
	dir_remove();
}
END_TEST

/* The log writes to a pipe without a reader.  Logging continues, the log file contains all lines,
 * and closing the log does not wait forever. */
START_TEST(unread_pipe_blocks_nothing)
{
	char path[64], text[1 << 16], last[32];
	int ends[2], own = dup(STDERR_FILENO);
	struct timespec before, after;
	ssize_t len;

	ck_assert_ptr_nonnull(mkdtemp(dir));
	(void) snprintf(path, sizeof path, "%s/log", dir);
	ck_assert_int_eq(pipe(ends), 0);
	ck_assert_int_eq(dup2(ends[1], STDERR_FILENO), STDERR_FILENO);
	config_fill(true, path);
	ck_assert_int_eq(log_begin(&config, "test", true), 0);
	for (unsigned int i = 1; i <= MANY_LINES; i++) {
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "line %u is long enough to fill a pipe", i);
		if (i % 500 > 0)
			continue;
		(void) snprintf(last, sizeof last, "line %u is", i);
		ck_assert(file_comes_to_have(path, last));
	}
	ck_assert(!file_has(path, "are missing"));
	/* Now read the pipe.  It contains the lines that fitted, then the number of lost lines. */
	do {
		len = read(ends[0], text, sizeof text - 1);
		ck_assert_int_gt(len, 0);
		text[len] = '\0';
	} while (strstr(text, " lines of the log are missing here") == nullptr);
	for (unsigned int i = 1; i <= MANY_LINES; i++)
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "line %u is long enough to fill a pipe", i);
	(void) clock_gettime(CLOCK_MONOTONIC, &before);
	log_end(UINT64_C(300000000));
	(void) clock_gettime(CLOCK_MONOTONIC, &after);
	(void) dup2(own, STDERR_FILENO);
	ck_assert_int_lt(after.tv_sec - before.tv_sec, 5);
	dir_remove();
}
END_TEST

static Suite *
log_suite(void)
{
	Suite *suite = suite_create("log");
	TCase *tc = tcase_create("log");

	tcase_set_timeout(tc, 60);
	tcase_add_test(tc, queue_keeps_order_and_counts_what_it_drops);
	tcase_add_test(tc, next_line_carries_the_number_of_lost_ones);
	tcase_add_test(tc, threads_write_side_by_side);
	tcase_add_test(tc, lines_have_the_known_form);
	tcase_add_test(tc, missing_directory_is_reported_once);
	tcase_add_test(tc, file_is_opened_again);
	tcase_add_test(tc, removed_file_is_made_again);
	tcase_add_test(tc, full_disk_joins_no_lines);
	tcase_add_test(tc, unread_pipe_blocks_nothing);
	suite_add_tcase(suite, tc);
	return suite;
}

int
main(void)
{
	SRunner *runner = srunner_create(log_suite());
	int failed;

	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
