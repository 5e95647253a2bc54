/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The file is read and not mapped, because an error of the disk must not end the daemon.
 */
#include <inttypes.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include <corosync/util/units.h>
#include "exec/log/record_past.h"

#define SITES_MAX	256u
#define RINGS_MAX	32u
#define RECORDS_MAX	(1u << 22)	/* in a ring of the largest file */
#define BLOCK_RECORDS	256u
#define HARM_NS		SEC_NS

struct reader {
	int fd;
	struct record_past *past;
	uint16_t site[SITES_MAX];	/* our number for each site of the file */
	struct cs_record_ring ring;	/* that is being read */
	uint64_t quorate_ns;
};

static bool
bytes_read(int fd, void *data, size_t len, uint64_t at)
{
	return at < INT32_MAX && pread(fd, data, len, (off_t) at) == (ssize_t) len;
}

bool
record_head_read(int fd, struct cs_record_head *ret_head)
{
	return bytes_read(fd, ret_head, sizeof *ret_head, 0)
	    && memcmp(ret_head->magic, CS_RECORD_MAGIC, sizeof ret_head->magic) == 0
	    && ret_head->byte_order == CS_RECORD_ORDER;
}

static void
sites_read(struct reader *r)
{
	const struct cs_record_head *h = &r->past->head;
	char name[sizeof record_sites[0].name];

	for (uint64_t i = 0; i < h->site_count && i < SITES_MAX
	    && bytes_read(r->fd, name, sizeof name, h->sites_at + i * h->site_bytes); i++)
		for (uint16_t own = 0; own < SITE_COUNT; own++)
			if (strncmp(name, record_sites[own].name, sizeof name) == 0)
				r->site[i] = own;
}

static void
text_read(const struct reader *r, const struct cs_record *event, char *ret_text, size_t size)
{
	struct text text = text_begin(ret_text, size);
	struct cs_record part;

	for (uint64_t i = 1; i <= event->more && i <= 1 + size / CS_RECORD_TEXT_BYTES; i++) {
		const uint64_t index = (event->sequence + i) % r->ring.record_count;

		if (!bytes_read(r->fd, &part, sizeof part, r->ring.records_at + index * sizeof part)
		    || part.sequence != event->sequence + i)
			break;
		for (size_t k = 0; k < sizeof part.u.text && part.u.text[k] != 0; k++)
			text_add(&text, "%c", part.u.text[k] < ' ' ? '?' : part.u.text[k]);
	}
}

static void
last_take(struct reader *r, uint16_t site, const struct cs_record *event)
{
	struct record_past *past = r->past;

	if (site != SITE_RESULT && event->time_ns > past->end_ns)
		past->end_ns = event->time_ns;
	if (site == SITE_QUORUM && event->u.value[0] != 0 && event->time_ns > r->quorate_ns)
		r->quorate_ns = event->time_ns;
	if (site == SITE_QUORUM && event->u.value[0] == 0 && event->time_ns > past->inquorate_ns)
		past->inquorate_ns = event->time_ns;
	if (event->time_ns < past->last[site].time_ns)
		return;
	past->last[site] = *event;
	if (site == SITE_LEAVING)
		text_read(r, event, past->by, sizeof past->by);
	if (site == SITE_RESULT)
		text_read(r, event, past->result, sizeof past->result);
}

static bool
is_recent(const struct record_past *past, const struct cs_record *event)
{
	return event->sequence != 0 && past->end_ns - event->time_ns < RECORD_RECENT_NS;
}

/* This needs the results of last_take(). */
static void
trouble_take(struct reader *r, uint16_t site, const struct cs_record *event)
{
	struct record_past *past = r->past;
	struct cs_record *longest = site == SITE_PAUSE_CAUSE ? &past->cause
	    : site == SITE_PAUSED || site == SITE_WATCHDOG ? &past->pause : nullptr;

	if (longest != nullptr && is_recent(past, event) && event->u.value[0] > longest->u.value[0])
		*longest = *event;
	if (site == SITE_QUORUM && r->quorate_ns != 0 && event->time_ns > r->quorate_ns
	    && (past->quorum_lost_ns == 0 || event->time_ns < past->quorum_lost_ns))
		past->quorum_lost_ns = event->time_ns;
}

static void
events_read(struct reader *r, void (*take)(struct reader *, uint16_t, const struct cs_record *))
{
	const struct cs_record_head *h = &r->past->head;
	struct cs_record block[BLOCK_RECORDS];

	for (uint64_t i = 0; i < h->ring_count && i < RINGS_MAX
	    && bytes_read(r->fd, &r->ring, sizeof r->ring, h->rings_at + i * h->ring_bytes); i++)
		for (uint64_t k = 0; k < r->ring.record_count && k < RECORDS_MAX; k++) {
			const struct cs_record *event = &block[k % BLOCK_RECORDS];

			if (event == block && !bytes_read(r->fd, block, sizeof block,
			    r->ring.records_at + k * sizeof *event))
				break;
			if (event->sequence != 0 && event->sequence % r->ring.record_count == k
			    && event->site < SITES_MAX && r->site[event->site] != SITE_TEXT)
				take(r, r->site[event->site], event);
		}
}

bool
record_past_read(int fd, struct record_past *ret_past)
{
	struct reader r = { .fd = fd, .past = ret_past };

	memset(ret_past, 0, sizeof *ret_past);
	if (!record_head_read(fd, &ret_past->head))
		return false;
	ret_past->end_ns = ret_past->head.start_monotonic_ns;
	if (ret_past->head.record_bytes == sizeof(struct cs_record)) {
		sites_read(&r);
		events_read(&r, last_take);
		events_read(&r, trouble_take);
	}
	return true;
}

/* --- sentences --- */

void
record_cause_tell(uint64_t cause, struct text *text)
{
	const char *name = record_sites[SITE_PAUSE_REASON].text;

	for (uint64_t i = 0; cause <= PAUSE_SUSPENSION && i < cause; i++)
		name += strcspn(name, "|") + 1;
	text_add(text, "%.*s", (int) strcspn(name, "|"), name);
}

static void
time_tell(const struct record_past *past, const char *words, uint64_t time_ns, struct text *text)
{
	const time_t seconds = (time_t) ((time_ns + past->head.wall_offset_ns) / SEC_NS);
	char when[32] = "?";
	struct tm tm;

	if (localtime_r(&seconds, &tm) != nullptr)
		(void) strftime(when, sizeof when, "%F %T", &tm);
	text_add(text, "%s %s", words, when);
}

static void
end_tell(const struct record_past *past, bool booted, struct text *text)
{
	const unsigned int value = past->head.end_value;

	if (past->last[SITE_WATCHDOG].sequence != 0 || strcmp(past->result, "watchdog") == 0)
		text_add(text, "was killed by systemd's watchdog");
	else if (past->head.end == CS_RECORD_CRASHED)
		text_add(text, "was killed by signal %u (%s)", value, strsignal((int) value));
	else if (past->by[0] != '\0')
		text_add(text, "was stopped cleanly%s by %s",
		    booted ? ", before a reboot of the machine," : "", past->by);
	else if (past->head.end == CS_RECORD_STOPPED)
		text_add(text, "exited with status %u", value);
	else if (past->result[0] != '\0')
		text_add(text, "was killed, and systemd reported the result '%s'", past->result);
	else if (booted)
		text_add(text, "did not exit cleanly, probably because its machine lost power, was "
		    "reset or was fenced");
	else
		text_add(text, "did not exit cleanly, for example because of SIGKILL, the OOM "
		    "killer or a failure of its machine");
}

/* A short pause is of no interest unless it may have led to a new ring. */
static bool
pause_matters(const struct record_past *past)
{
	return past->pause.sequence != 0 && (past->pause.u.value[0] >= HARM_NS
	    || past->last[SITE_WATCHDOG].sequence != 0
	    || past->last[SITE_CONFIGURATION].time_ns - past->pause.time_ns < HARM_NS);
}

/* A silence is over when the node has gone on with others, and has kept quorum. */
static bool
silence_matters(const struct record_past *past, const struct cs_record *silent)
{
	const struct cs_record *ring = &past->last[SITE_CONFIGURATION];

	return is_recent(past, silent) && (past->inquorate_ns >= silent->time_ns
	    || MAX(past->last[SITE_STALLED].time_ns, past->last[SITE_BYPASSED].time_ns)
	    < silent->time_ns || (ring->time_ns >= silent->time_ns && ring->u.value[2] == 1));
}

void
record_past_tell(const struct record_past *past, bool booted, struct text *text)
{
	const struct cs_record *silent = &past->last[SITE_SUSPECTED];

	text_add(text, "The previous daemon, process %" PRIu32 ", ", past->head.pid);
	end_tell(past, booted, text);
	if (pause_matters(past)) {
		time_tell(past, ".  At", past->pause.time_ns, text);
		text_add(text, " it had paused for %" PRIu64 " ms, and the cause was ",
		    past->pause.u.value[0] / MS_NS);
		record_cause_tell(past->cause.u.value[0] == past->pause.u.value[0]
		    ? past->cause.u.value[1] : PAUSE_UNKNOWN, text);
	}
	if (!silence_matters(past, silent))
		silent = &past->last[SITE_QUIET];
	if (silence_matters(past, silent)) {
		time_tell(past, ".  At", silent->time_ns, text);
		text_add(text, " it got no answer from node %" PRIu32, silent->node);
	}
	if (past->quorum_lost_ns != 0)
		time_tell(past, ".  It had lost quorum at", past->quorum_lost_ns, text);
	time_tell(past, ".  Its flight record ends at", past->end_ns, text);
	text_add(text, ".");
}
