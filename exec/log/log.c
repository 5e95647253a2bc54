/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides which line goes where.  Each target writes in a thread of its own (log_target.c), so
 * whoever logs never waits.  libqb's own lines come in through a target of libqb's log.
 */
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>
#include <qb/qbdefs.h>
#include <qb/qblog.h>
#include <qb/qbutil.h>

#include <corosync/util/escape.h>
#include "exec/base/assert.h"
#include "exec/log/log.h"
#include "exec/log/log_target.h"
#include "exec/log/recorder.h"

#define LOG_PIECE_BYTES_MAX	360u	/* of a long line: syslog servers cut longer ones */
#define LOG_BREAK_BYTES_MAX	80u	/* so much shorter, to end at a blank */
#define LOG_TAG_BYTES_MAX	16
#define SYSLOG_PATH		"/dev/log"

static_assert(LOG_PIECE_BYTES_MAX + sizeof "... " <= LOG_QUEUE_TEXT_BYTES, "pieces fit");

/* The least urgent priority of each target that a subsystem's lines still go to; -1: none. */
struct subsys {
	char tag[LOG_TAG_BYTES_MAX];
	int to_stderr, to_logfile, to_syslog, to_memory;
};

static struct {
	bool begun;
	bool foreground;		/* stderr may be used */
	bool stderr_is_journal;		/* and syslog is the journal, too */
	const struct config *config;	/* lives as long as the daemon */
	struct subsys subsys[LOG_SUBSYS_COUNT_MAX];
	unsigned int subsys_count;
	int crash_syslog_fd;
	int facility;			/* of syslog */
	char ident[64];			/* for syslog */
} log_state = {
	.subsys = {
		[LOG_SUBSYS_MAIN] = { "MAIN", LOG_DEBUG, -1, -1 },
		[LOG_SUBSYS_TOTEM] = { "TOTEM", LOG_DEBUG, -1, -1 },
		[LOG_SUBSYS_NET] = { "NET", LOG_DEBUG, -1, -1 },
		[LOG_SUBSYS_IPC] = { "IPC", LOG_DEBUG, -1, -1 },
		[LOG_SUBSYS_SERV] = { "SERV", LOG_DEBUG, -1, -1 },
		[LOG_SUBSYS_SYNC] = { "SYNC", LOG_DEBUG, -1, -1 },
		[LOG_SUBSYS_STATE] = { "STATE", LOG_DEBUG, -1, -1 },
		[LOG_SUBSYS_QUORUM] = { "QUORUM", LOG_DEBUG, -1, -1 },
		[LOG_SUBSYS_QB] = { "QB", LOG_DEBUG, -1, -1 },
		[LOG_SUBSYS_KNET] = { "KNET", LOG_DEBUG, -1, -1 },
	},
	.subsys_count = LOG_SUBSYS_FIXED_COUNT,
	.crash_syslog_fd = -1,
	.facility = LOG_DAEMON,
};

/* A subsystem's own value, or logging's. */
static uint64_t
own_or(uint64_t own, uint64_t other)
{
	return own != CONFIG_UNSET ? own : other;
}

static void
subsys_configure(struct subsys *s)
{
	const struct config_log *all = &log_state.config->log;
	struct config_log own = {
		.to_stderr = CONFIG_UNSET, .to_logfile = CONFIG_UNSET, .to_syslog = CONFIG_UNSET,
		.logfile_priority = CONFIG_UNSET, .syslog_priority = CONFIG_UNSET,
		.debug = CONFIG_UNSET, .blackbox_priority = CONFIG_UNSET,
	};
	int file, system, debug = -1;

	for (size_t i = 0; i < log_state.config->subsys_count; i++) {
		if (strcasecmp(log_state.config->subsys[i].subsys, s->tag) == 0)
			own = log_state.config->subsys[i];
	}
	file = (int) own_or(own.logfile_priority, all->logfile_priority);
	system = (int) own_or(own.syslog_priority, all->syslog_priority);
	if (own_or(own.debug, all->debug) == CONFIG_DEBUG_ON)
		debug = LOG_DEBUG;
	else if (own_or(own.debug, all->debug) == CONFIG_DEBUG_TRACE)
		debug = LOG_TRACE_PRIORITY;
	/* libqb tells much that is of no use to an administrator. */
	if (s == &log_state.subsys[LOG_SUBSYS_QB] && own.debug == CONFIG_UNSET) {
		debug = -1;
		if (own.logfile_priority == CONFIG_UNSET && file > LOG_WARNING)
			file = LOG_WARNING;
		if (own.syslog_priority == CONFIG_UNSET && system > LOG_WARNING)
			system = LOG_WARNING;
	}
	if (debug >= 0)
		file = system = debug;
	s->to_memory = (int) own_or(own.blackbox_priority, all->blackbox_priority);
	s->to_stderr = log_state.foreground && own_or(own.to_stderr, all->to_stderr) ? file : -1;
	s->to_logfile = all->logfile[0] != '\0' && own_or(own.to_logfile, all->to_logfile)
	    ? file : -1;
	s->to_syslog = own_or(own.to_syslog, all->to_syslog) ? system : -1;
}

/* --- beginning and end ----------------------------------------------------------------------- */

/* libqb asks once for each place of its own that logs. */
static void
qb_filter(struct qb_log_callsite *cs)
{
	for (uint32_t i = QB_LOG_TARGET_DYNAMIC_START; i < QB_LOG_TARGET_MAX; i++) {
		if (log_wanted(LOG_SUBSYS_QB, cs->priority))
			qb_bit_set(cs->targets, i);
		else
			qb_bit_clear(cs->targets, i);
	}
}

static void
qb_line(int32_t, struct qb_log_callsite *cs, struct timespec *, const char *text)
{
	log_write(LOG_SUBSYS_QB, cs->priority, cs->function, cs->filename, (int) cs->lineno, "%s",
	    text);
}

/* Without a thread of libqb's: it would hold a lock for which we spin. */
static int
qb_begin(const char *ident)
{
	int32_t target;

	qb_log_init(ident, LOG_DAEMON, LOG_WARNING);
	(void) qb_log_ctl(QB_LOG_SYSLOG, QB_LOG_CONF_ENABLED, QB_FALSE);
	(void) qb_log_ctl(QB_LOG_STDERR, QB_LOG_CONF_ENABLED, QB_FALSE);
	(void) qb_log_ctl(QB_LOG_BLACKBOX, QB_LOG_CONF_ENABLED, QB_FALSE);
	target = qb_log_custom_open(qb_line, nullptr, nullptr, nullptr);
	if (target < 0)
		return target;
	qb_log_format_set(target, "%b");
	(void) qb_log_filter_fn_set(qb_filter);
	(void) qb_log_ctl(target, QB_LOG_CONF_ENABLED, QB_TRUE);
	return 0;
}

/* systemd says in the environment which stream of the journal it gave to its service.  The journal
 * reads syslog's socket as well, and would have each line twice. */
static bool
stderr_is_journal(void)
{
	const char *stream = getenv("JOURNAL_STREAM");
	char own[64];
	struct stat st;

	if (stream == nullptr || fstat(STDERR_FILENO, &st) < 0)
		return false;
	(void) snprintf(own, sizeof own, "%ju:%ju", (uintmax_t) st.st_dev, (uintmax_t) st.st_ino);
	return strcmp(stream, own) == 0 && access(SYSLOG_PATH, W_OK) == 0;
}

/* For what must not wait; -1: there is no syslog.  Some syslog programs listen for streams. */
static int
syslog_socket(void)
{
	const struct sockaddr_un address = { .sun_family = AF_UNIX, .sun_path = SYSLOG_PATH };
	static const int types[] = { SOCK_DGRAM, SOCK_STREAM };

	for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
		int fd = socket(AF_UNIX, types[i] | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

		if (fd < 0
		    || connect(fd, (const struct sockaddr *) &address, sizeof address) == 0)
			return fd;
		(void) close(fd);
	}
	return -1;
}

/* A daemon in the background without any log would leave its administrator without a word. */
static void
nowhere_tell(const struct log_targets_config *targets)
{
	if (targets->wanted[LOG_TARGET_SYSLOG] && log_state.crash_syslog_fd < 0
	    && !targets->wanted[LOG_TARGET_STDERR] && !targets->wanted[LOG_TARGET_FILE])
		fprintf(stderr, "corosync: there is no log: no syslog listens at %s.  Set "
		    "to_logfile and logfile in the section logging, or start the daemon with -f.\n",
		    SYSLOG_PATH);
}

/* What the configuration asks for. */
static void
targets_fill(const char *ident, struct log_targets_config *targets)
{
	static const int facility[] = { LOG_KERN, LOG_USER, LOG_MAIL, LOG_DAEMON, LOG_AUTH,
	    LOG_SYSLOG, LOG_LPR, LOG_NEWS, LOG_UUCP, LOG_CRON, LOG_AUTHPRIV, LOG_FTP, 12 << 3,
	    13 << 3, 14 << 3, 15 << 3, LOG_LOCAL0, LOG_LOCAL1, LOG_LOCAL2, LOG_LOCAL3, LOG_LOCAL4,
	    LOG_LOCAL5, LOG_LOCAL6, LOG_LOCAL7 };
	const struct config *config = log_state.config;

	cs_assert(config->log.syslog_facility < sizeof facility / sizeof facility[0]);
	*targets = (struct log_targets_config) {
		.style = { .timestamp = (enum config_timestamp) config->timestamp,
		    .fileline = config->fileline != 0, .function_name = config->function_name != 0,
		    .pid = getpid() },
		.facility = facility[config->log.syslog_facility],
		.path = config->log.logfile,
	};
	log_state.facility = targets->facility;
	for (unsigned int i = 0; i < log_state.subsys_count; i++) {
		struct subsys *s = &log_state.subsys[i];

		subsys_configure(s);
		targets->wanted[LOG_TARGET_STDERR] |= s->to_stderr >= 0;
		targets->wanted[LOG_TARGET_FILE] |= s->to_logfile >= 0;
		targets->wanted[LOG_TARGET_SYSLOG] |= s->to_syslog >= 0;
	}
	if (gethostname(targets->style.host, sizeof targets->style.host - 1) < 0)
		(void) snprintf(targets->style.host, sizeof targets->style.host, "localhost");
	(void) snprintf(targets->style.ident, sizeof targets->style.ident, "%s", ident);
	if (targets->wanted[LOG_TARGET_SYSLOG] && log_state.crash_syslog_fd < 0)
		log_state.crash_syslog_fd = syslog_socket();
}

int
log_begin(const struct config *config, const char *ident, bool foreground)
{
	struct log_targets_config targets;
	int r;

	cs_assert(!log_state.begun);
	log_state.config = config;
	log_state.foreground = foreground;
	log_state.stderr_is_journal = stderr_is_journal();
	(void) snprintf(log_state.ident, sizeof log_state.ident, "%s", ident);
	targets_fill(ident, &targets);
	nowhere_tell(&targets);
	r = qb_begin(ident);		/* first: it calls closelog() */
	log_state.begun = r >= 0;	/* before the threads, which log */
	return r < 0 ? r : log_targets_begin(&targets);
}

void
log_change(void)
{
	struct log_targets_config targets;
	int r;

	if (!log_state.begun)
		return;
	targets_fill(log_state.ident, &targets);
	/* libqb asks the filter once for each place, so it has to ask again. */
	(void) qb_log_filter_fn_set(qb_filter);
	r = log_targets_change(&targets);
	if (r < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_ERR, "A new log destination cannot be used: %s",
		    strerror(-r));
}

void
log_end(uint64_t patience_ns)
{
	if (!log_state.begun)
		return;
	log_targets_end(patience_ns);
	log_state.begun = false;
}

/* --- lines ----------------------------------------------------------------------------------- */

unsigned int
log_subsys_number(const char *tag)
{
	unsigned int i;

	for (i = 0; i < log_state.subsys_count; i++) {
		if (strcmp(log_state.subsys[i].tag, tag) == 0)
			return i;
	}
	if (i == LOG_SUBSYS_COUNT_MAX)
		return LOG_SUBSYS_SERV;
	(void) snprintf(log_state.subsys[i].tag, sizeof log_state.subsys[i].tag, "%s", tag);
	if (log_state.config != nullptr)
		subsys_configure(&log_state.subsys[i]);
	log_state.subsys_count++;
	return i;
}

bool
log_wanted(unsigned int subsys, int priority)
{
	const struct subsys *s = &log_state.subsys[subsys];

	cs_assert(subsys < log_state.subsys_count);
	return priority <= s->to_stderr || priority <= s->to_logfile || priority <= s->to_syslog;
}

const char *
log_tag(unsigned int subsys)
{
	cs_assert(subsys < log_state.subsys_count);
	return log_state.subsys[subsys].tag;
}

/* To each target that takes such lines. */
static void
record_put(const struct subsys *s, const struct log_record *record)
{
	bool to_syslog = record->priority <= s->to_syslog;

	if (record->priority <= s->to_stderr && !(to_syslog && log_state.stderr_is_journal))
		log_target_put(LOG_TARGET_STDERR, record);
	if (record->priority <= s->to_logfile)
		log_target_put(LOG_TARGET_FILE, record);
	if (to_syslog)
		log_target_put(LOG_TARGET_SYSLOG, record);
}

/* Bytes of the next piece of a line. */
static size_t
piece_length(const char *text)
{
	size_t len = strlen(text);

	if (len <= LOG_PIECE_BYTES_MAX)
		return len;
	for (size_t at = LOG_PIECE_BYTES_MAX; at > LOG_PIECE_BYTES_MAX - LOG_BREAK_BYTES_MAX; at--)
		if (text[at - 1] == ' ')
			return at;
	return LOG_PIECE_BYTES_MAX;
}

/* A long line in pieces; all but the first begin with dots. */
static void
pieces_put(const struct subsys *s, struct log_record record, const char *text)
{
	char piece[LOG_QUEUE_TEXT_BYTES];
	const char *dots = "";

	do {
		size_t len = piece_length(text);

		(void) snprintf(piece, sizeof piece, "%s%.*s", dots, (int) len, text);
		record.text = piece;
		record_put(s, &record);
		text += len;
		dots = "... ";
	} while (*text != '\0');
}

void
log_write(unsigned int subsys, int priority, const char *function, const char *file, int line,
    const char *format, ...)
{
	char text[LOG_LINE_BYTES_MAX], line_text[LOG_LINE_BYTES_MAX];
	struct log_record record = { .function = function, .file = file,
	    .line = (unsigned int) line };
	va_list args;

	/* An engine's may be anything. */
	record.priority = priority < 0 ? 0 : priority;
	va_start(args, format);
	(void) vsnprintf(text, sizeof text, format, args);
	va_end(args);
	if (!log_state.begun || record.priority <= log_state.subsys[subsys].to_memory)
		recorder_log(record.priority, log_tag(subsys), file, line, function, text);
	if (!log_wanted(subsys, record.priority))
		return;
	/* Whatever text of others is in it: one line stays one line. */
	(void) text_escape(TEXT_LINE, text, strlen(text), line_text, sizeof line_text);
	if (!log_state.begun) {
		fprintf(stderr, "%s\n", line_text);
		return;
	}
	(void) clock_gettime(CLOCK_REALTIME, &record.time);
	record.tag = log_tag(subsys);
	pieces_put(&log_state.subsys[subsys], record, line_text);
}

/* --- when the log itself is in trouble ------------------------------------------------------- */

/* Unless nobody reads the pipe that it can be. */
static void
stderr_try(const char *text, size_t len)
{
	struct pollfd room = { .fd = STDERR_FILENO, .events = POLLOUT };

	if (poll(&room, 1, 0) == 1)
		(void) !write(STDERR_FILENO, text, len);
}

/* Returns false when syslog does not take the line. */
static bool
syslog_try(int fd, int priority, const char *text, size_t len)
{
	char packet[LOG_LINE_BYTES_MAX];
	int n = snprintf(packet, sizeof packet, "<%d>%.*s", log_state.facility | priority,
	    (int) len, text);

	return n > 0 && (size_t) n < sizeof packet
	    && send(fd, packet, (size_t) n, MSG_NOSIGNAL | MSG_DONTWAIT) == n;
}

void
log_trouble(const char *format, ...)
{
	const struct subsys *s = &log_state.subsys[LOG_SUBSYS_MAIN];
	char text[LOG_LINE_BYTES_MAX / 2], line[LOG_LINE_BYTES_MAX];
	va_list args;
	int fd, len;

	va_start(args, format);
	(void) vsnprintf(text, sizeof text, format, args);
	va_end(args);
	log_line(LOG_SUBSYS_MAIN, LOG_ERR, "%s", text);
	if (LOG_ERR <= s->to_stderr || LOG_ERR <= s->to_syslog)
		return;
	/* Only the log file takes errors.  Somebody must hear of it all the same. */
	len = snprintf(line, sizeof line, "corosync: %s\n", text);
	if (len <= 0)
		return;
	stderr_try(line, (size_t) len);
	fd = log_state.stderr_is_journal ? -1 : syslog_socket();
	if (fd < 0)
		return;
	(void) syslog_try(fd, LOG_ERR, line, (size_t) len - 1);
	(void) close(fd);
}

void
log_crash(const char *text, size_t len)
{
	int file_fd = log_target_file_fd();
	char line[LOG_LINE_BYTES_MAX];

	(void) snprintf(line, sizeof line, "%.*s", (int) strcspn(text, "\n"), text);
	recorder_log(LOG_CRIT, log_tag(LOG_SUBSYS_MAIN), __FILE__, __LINE__, __func__, line);
	if (!log_state.stderr_is_journal || log_state.crash_syslog_fd < 0)
		stderr_try(text, len);
	/* There is no socket if syslog started later, and it is of no use after a restart of
	 * syslog. */
	if (LOG_CRIT <= log_state.subsys[LOG_SUBSYS_MAIN].to_syslog
	    && !syslog_try(log_state.crash_syslog_fd, LOG_CRIT, text, len)) {
		int fd = syslog_socket();

		if (fd >= 0)
			(void) syslog_try(fd, LOG_CRIT, text, len);
	}
	/* Last: a disk can hang. */
	if (file_fd >= 0)
		(void) !write(file_fd, text, len);
}
