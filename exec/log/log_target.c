/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "exec/log/log.h"
#include "exec/log/log_target.h"
#include "exec/os/thread.h"

#define FILE_AGAIN_MS		5000u	/* until a file that did not open is tried again */
#define FILE_LOOK_NS		(5000 * MS_NS)	/* between two looks for the file's name */
#define SAY_AGAIN_NS		(60000 * MS_NS)	/* between two lines about failed writes */
#define END_LOOK_NS		MS_NS	/* how often log_targets_end() looks */

struct target {
	enum log_target kind;
	bool wanted;			/* atomic: its queue exists */
	pthread_t thread;
	int wake_fd;
	bool ending, ended;		/* atomic */
	uint32_t written_count;		/* atomic: lines that were written, or refused */
	struct log_queue queue;
	/* The thread's own: */
	uint32_t lost_count;		/* lines that could not be written */
	uint64_t say_ns;		/* when the next failed write is told */
};

/* The log file.  All of it is the thread's own, except for what is atomic. */
struct file {
	char path[CONFIG_TEXT_MAX];
	int fd;				/* atomic; -1: was never open */
	bool open_wanted;		/* atomic: for the first time, or again */
	bool open_failed;		/* it was said, and is tried again */
	uint64_t again_ns;		/* when */
	uint64_t look_ns;		/* when its name is looked for next */
	bool cut;			/* the last line is not complete: the disk was full */
};

static struct target targets[LOG_TARGET_COUNT];
static struct file log_file = { .fd = -1 };

/* What the threads read before each line.  Nobody waits while the lock is held. */
static struct {
	pthread_mutex_t lock;
	struct log_style style;
	char path[CONFIG_TEXT_MAX];
	int facility;
} settings;

/* --- the log file ---------------------------------------------------------------------------- */

/* A descriptor or -errno.  -ENXIO: a pipe that nobody reads; -EOPNOTSUPP: a disk. */
static int
file_descriptor(const char *path)
{
	int fd = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOCTTY | O_NONBLOCK,
	    0666);
	struct stat st;
	int r = 0;

	if (fd < 0)
		return -errno;
	if (fstat(fd, &st) < 0)
		r = -errno;
	else if (S_ISBLK(st.st_mode))
		r = -EOPNOTSUPP;
	if (r == 0)
		return fd;
	(void) close(fd);
	return r;
}

static const char *
open_error_text(int error)
{
	if (error == -ENXIO)
		return "it is a pipe that no program reads, or a socket";
	return error == -EOPNOTSUPP ? "it is a disk" : strerror(-error);
}

static void
file_failed(struct file *file, int error)
{
	file->again_ns = clock_now_ns() + FILE_AGAIN_MS * MS_NS;
	if (file->open_failed)
		return;
	file->open_failed = true;
	log_trouble("The log file %s cannot be opened: %s.  The daemon runs without it and tries "
	    "again every %u s.", file->path, open_error_text(error), FILE_AGAIN_MS / 1000);
}

/* A file that is open stays in use until the new one is there. */
static void
file_open(struct file *file)
{
	bool first = file->fd < 0;
	int fd = file_descriptor(file->path);

	if (fd < 0) {
		file_failed(file, fd);
		return;
	}
	if (first) {
		__atomic_store_n(&file->fd, fd, __ATOMIC_RELEASE);
	} else {
		(void) dup3(fd, file->fd, O_CLOEXEC);
		(void) close(fd);
		file->cut = false;
	}
	if (file->open_failed)
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "The log file %s is open now.", file->path);
	else if (!first)
		log_line(LOG_SUBSYS_MAIN, LOG_INFO, "The log file was opened again.");
	file->open_failed = false;
}

/* Was the file removed, or renamed by a rotation that does not tell us?  Nobody would find the
 * lines that we go on writing. */
static bool
file_is_lost(struct file *file)
{
	struct stat ours, named;
	const uint64_t now = clock_now_ns();

	if (file->fd < 0 || file->open_failed || now < file->look_ns)
		return false;
	file->look_ns = now + FILE_LOOK_NS;
	if (fstat(file->fd, &ours) < 0)
		return false;
	if (stat(file->path, &named) < 0)
		return errno == ENOENT;
	return ours.st_dev != named.st_dev || ours.st_ino != named.st_ino;
}

static void
file_tend(struct file *file)
{
	bool wanted = __atomic_exchange_n(&file->open_wanted, false, __ATOMIC_ACQUIRE);

	if (wanted) {
		(void) pthread_mutex_lock(&settings.lock);
		memcpy(file->path, settings.path, sizeof file->path);
		(void) pthread_mutex_unlock(&settings.lock);
	}
	if (wanted || file_is_lost(file) || (file->open_failed && clock_now_ns() >= file->again_ns))
		file_open(file);
}

/* --- writing --------------------------------------------------------------------------------- */

/* 0 or -errno.  Then a part of the text may have been written, which is in `ret_count`. */
static int
text_write(int fd, const char *text, size_t len, size_t *ret_count)
{
	struct pollfd room = { .fd = fd, .events = POLLOUT };

	*ret_count = 0;
	while (len > 0) {
		ssize_t n = write(fd, text, len);

		if (n < 0 && errno == EAGAIN)
			(void) poll(&room, 1, -1);	/* somebody else made it non-blocking */
		else if (n < 0 && errno != EINTR)
			return -errno;
		if (n > 0) {
			text += n;
			len -= (size_t) n;
			*ret_count += (size_t) n;
		}
	}
	return 0;
}

/* A line that is not complete is ended first. */
static int
file_write(struct file *file, const char *text, size_t len)
{
	size_t count;
	int r;

	if (file->cut) {
		r = text_write(file->fd, "\n", 1, &count);
		if (r < 0)
			return r;
		file->cut = false;
	}
	r = text_write(file->fd, text, len, &count);
	file->cut = r < 0 && count > 0;
	return r;
}

static int
record_write(const struct target *t, const struct log_record *record)
{
	char text[LOG_LINE_BYTES_MAX];
	struct log_style style;
	size_t count, len;
	int facility;

	(void) pthread_mutex_lock(&settings.lock);
	style = settings.style;
	facility = settings.facility;
	(void) pthread_mutex_unlock(&settings.lock);
	len = log_format(&style, t->kind, record, text, sizeof text);
	switch (t->kind) {
	case LOG_TARGET_STDERR:
		return text_write(STDERR_FILENO, text, len, &count);
	case LOG_TARGET_FILE:
		return file_write(&log_file, text, len);
	case LOG_TARGET_SYSLOG:
		if (record->priority <= LOG_DEBUG)	/* it knows no trace */
			syslog(facility | record->priority, "%s", text);
		return 0;
	case LOG_TARGET_COUNT:
		break;
	}
	return -EINVAL;
}

/* A line about lines that are missing at this place. */
static void
lost_tell(struct target *t, uint32_t count)
{
	struct log_record record = { .tag = log_tag(LOG_SUBSYS_MAIN), .function = __func__,
	    .file = __FILE__, .line = __LINE__, .priority = LOG_WARNING };
	char text[LOG_QUEUE_TEXT_BYTES];

	t->lost_count += count;
	if (t->lost_count == 0)
		return;
	(void) snprintf(text, sizeof text, "%" PRIu32 " lines of the log are missing here: they "
	    "could not be written.", t->lost_count);
	record.text = text;
	(void) clock_gettime(CLOCK_REALTIME, &record.time);
	if (record_write(t, &record) == 0)
		t->lost_count = 0;
}

static void
line_take(struct target *t, const struct log_record *record)
{
	int r;

	lost_tell(t, record->lost_count);
	r = record_write(t, record);
	if (r == 0)
		return;
	t->lost_count++;
	if (t->kind != LOG_TARGET_FILE || clock_now_ns() < t->say_ns)
		return;
	t->say_ns = clock_now_ns() + SAY_AGAIN_NS;
	log_trouble("The log file %s cannot be written: %s.", log_file.path, strerror(-r));
}

static bool
target_usable(const struct target *t)
{
	return t->kind != LOG_TARGET_FILE || log_file.fd >= 0;
}

/* At most one queue full: the log file may have to be opened again. */
static void
lines_take(struct target *t)
{
	const struct log_record *record;

	for (uint32_t i = 0; i < LOG_QUEUE_LINES; i++) {
		record = log_queue_first(&t->queue);
		if (record == nullptr) {
			lost_tell(t, log_queue_lost(&t->queue));
			return;
		}
		line_take(t, record);
		log_queue_drop(&t->queue);
		(void) __atomic_add_fetch(&t->written_count, 1, __ATOMIC_RELAXED);
	}
	(void) eventfd_write(t->wake_fd, 1);		/* there may be more */
}

static void
target_sleep(const struct target *t)
{
	struct pollfd wake = { .fd = t->wake_fd, .events = POLLIN };
	bool again = t->kind == LOG_TARGET_FILE && log_file.open_failed;
	uint64_t count;

	if (poll(&wake, 1, again ? (int) FILE_AGAIN_MS : -1) > 0)
		(void) !read(t->wake_fd, &count, sizeof count);
}

static void *
target_thread(void *argument)
{
	struct target *t = argument;
	bool ending;

	do {
		ending = __atomic_load_n(&t->ending, __ATOMIC_ACQUIRE);
		if (t->kind == LOG_TARGET_FILE)
			file_tend(&log_file);
		if (target_usable(t))
			lines_take(t);
		if (!ending)
			target_sleep(t);
	} while (!ending);
	__atomic_store_n(&t->ended, true, __ATOMIC_RELEASE);
	return nullptr;
}

/* --- for the other threads ------------------------------------------------------------------- */

/* Before any thread runs: each may log to all targets. */
static int
target_prepare(enum log_target target)
{
	struct target *t = &targets[target];

	t->kind = target;
	t->ending = t->ended = false;
	t->say_ns = 0;
	log_queue_init(&t->queue);
	t->wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (t->wake_fd < 0)
		return -errno;
	__atomic_store_n(&t->wanted, true, __ATOMIC_RELEASE);
	return 0;
}

/* The log file is opened again if its name is another one. */
static void
settings_take(const struct log_targets_config *config)
{
	bool moved;

	(void) pthread_mutex_lock(&settings.lock);
	settings.style = config->style;
	settings.facility = config->facility;
	moved = strcmp(settings.path, config->path) != 0;
	(void) snprintf(settings.path, sizeof settings.path, "%s", config->path);
	(void) pthread_mutex_unlock(&settings.lock);
	if (moved)
		__atomic_store_n(&log_file.open_wanted, true, __ATOMIC_RELEASE);
}

int
log_targets_change(const struct log_targets_config *config)
{
	int r = 0;

	settings_take(config);
	for (unsigned int i = 0; i < LOG_TARGET_COUNT && r == 0; i++) {
		if (config->wanted[i] && !targets[i].wanted) {
			r = target_prepare((enum log_target) i);
			if (r == 0)
				r = thread_start(&targets[i].thread, target_thread, &targets[i]);
			if (r < 0)
				__atomic_store_n(&targets[i].wanted, false, __ATOMIC_RELEASE);
		}
	}
	if (targets[LOG_TARGET_FILE].wanted)
		(void) eventfd_write(targets[LOG_TARGET_FILE].wake_fd, 1);
	return r;
}

int
log_targets_begin(const struct log_targets_config *config)
{
	int r = 0;

	thread_lock_init(&settings.lock);
	settings_take(config);
	log_file.open_wanted = true;
	/* Connects with the first line. */
	openlog(settings.style.ident, LOG_PID, config->facility);
	for (unsigned int i = 0; i < LOG_TARGET_COUNT && r == 0; i++)
		if (config->wanted[i])
			r = target_prepare((enum log_target) i);
	for (unsigned int i = 0; i < LOG_TARGET_COUNT && r == 0; i++)
		if (config->wanted[i])
			r = thread_start(&targets[i].thread, target_thread, &targets[i]);
	return r;
}

void
log_target_put(enum log_target target, const struct log_record *record)
{
	struct target *t = &targets[target];

	if (__atomic_load_n(&t->wanted, __ATOMIC_ACQUIRE) && log_queue_put(&t->queue, record))
		(void) eventfd_write(t->wake_fd, 1);
}

void
log_reopen(void)
{
	const struct target *t = &targets[LOG_TARGET_FILE];

	if (!t->wanted)
		return;
	__atomic_store_n(&log_file.open_wanted, true, __ATOMIC_RELEASE);
	(void) eventfd_write(t->wake_fd, 1);
}

int
log_target_file_fd(void)
{
	return __atomic_load_n(&log_file.fd, __ATOMIC_ACQUIRE);
}

/* True: its thread has ended. */
static bool
target_wait(struct target *t, uint64_t patience_ns)
{
	uint64_t since_ns = clock_now_ns();
	uint32_t written = 0;

	while (!__atomic_load_n(&t->ended, __ATOMIC_ACQUIRE)) {
		uint32_t count = __atomic_load_n(&t->written_count, __ATOMIC_RELAXED);

		if (count != written)
			since_ns = clock_now_ns();
		written = count;
		if (clock_now_ns() - since_ns > patience_ns)
			return false;
		clock_sleep(END_LOOK_NS);
	}
	return true;
}

void
log_targets_end(uint64_t patience_ns)
{
	for (unsigned int i = 0; i < LOG_TARGET_COUNT; i++) {
		if (!targets[i].wanted)
			continue;
		__atomic_store_n(&targets[i].ending, true, __ATOMIC_RELEASE);
		(void) eventfd_write(targets[i].wake_fd, 1);
	}
	for (unsigned int i = 0; i < LOG_TARGET_COUNT; i++) {
		struct target *t = &targets[i];

		/* A thread that hangs keeps all that it may still use. */
		if (!t->wanted || !target_wait(t, patience_ns))
			continue;
		(void) pthread_join(t->thread, nullptr);
		t->wanted = false;
		(void) close(t->wake_fd);
	}
}
