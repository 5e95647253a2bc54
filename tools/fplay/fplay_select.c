/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include <corosync/util/units.h>
#include "tools/fplay/fplay_print.h"
#include "tools/fplay/fplay_select.h"

/* Digits behind the point, as ns.  `*at` moves behind them. */
static uint64_t
fraction_read(const char **at)
{
	uint64_t ns = 0, unit = SEC_NS;

	if (**at != '.' && **at != ',')
		return 0;
	for ((*at)++; **at >= '0' && **at <= '9'; (*at)++) {
		unit /= 10;
		ns += (uint64_t) (**at - '0') * unit;
	}
	return ns;
}

/* "90s", "1.5m", "200ms": how long before now. */
static bool
ago_read(const char *text, uint64_t now_ns, uint64_t *ret_ns)
{
	static const struct { const char *name; double ns; } units[] = {
		{ "", 1e9 }, { "s", 1e9 }, { "ms", 1e6 }, { "us", 1e3 }, { "m", 60e9 },
		{ "min", 60e9 }, { "h", 3600e9 }, { "d", 86400e9 },
	};
	char *end;
	double count = strtod(text, &end);

	if (end == text || !(count >= 0) || count > 1e9)
		return false;
	end += strspn(end, " ");
	for (size_t i = 0; i < sizeof units / sizeof units[0]; i++)
		if (strcmp(end, units[i].name) == 0) {
			double ns = count * units[i].ns;

			*ret_ns = ns < (double) now_ns ? now_ns - (uint64_t) ns : 0;
			return true;
		}
	return false;
}

/* "Z", "+01:00" or "+0100", as other programs print it. */
static bool
zone_read(const char *text, long *ret_seconds)
{
	struct tm tm = { .tm_gmtoff = 0 };
	const char *end = strptime(text, "%z", &tm);

	*ret_seconds = tm.tm_gmtoff;
	return end != nullptr && *end == '\0';
}

bool
fplay_time_read(const char *text, uint64_t now_ns, uint64_t *ret_ns)
{
	static const char *const formats[] = { "%Y-%m-%d %H:%M:%S", "%Y-%m-%dT%H:%M:%S",
	    "%Y-%m-%d %H:%M", "%Y-%m-%dT%H:%M", "%Y-%m-%d", "%b %d %H:%M:%S", "%H:%M:%S", "%H:%M" };
	time_t now = (time_t) (now_ns / SEC_NS);
	char *end;

	text += strspn(text, " ");
	if (*text == '-')
		return ago_read(text + 1, now_ns, ret_ns);
	if (*text == '@') {
		errno = 0;
		*ret_ns = strtoull(text + 1, &end, 10) * SEC_NS;
		if (end == text + 1 || errno != 0)
			return false;
		text = end;
		*ret_ns += fraction_read(&text);
		return *text == '\0';
	}
	for (size_t i = 0; i < sizeof formats / sizeof formats[0]; i++) {
		struct tm tm;
		const char *at;
		long zone_s;

		if (localtime_r(&now, &tm) == nullptr)
			return false;
		tm.tm_hour = tm.tm_min = tm.tm_sec = 0;
		tm.tm_isdst = -1;
		at = strptime(text, formats[i], &tm);
		if (at == nullptr)
			continue;
		*ret_ns = fraction_read(&at);
		if (*at != '\0' && !zone_read(at, &zone_s))
			continue;
		*ret_ns += (uint64_t) (*at != '\0' ? timegm(&tm) - zone_s : mktime(&tm))
		    * SEC_NS;
		return true;
	}
	return false;
}

bool
fplay_level_read(const char *text, unsigned int *ret_level)
{
	static const struct { const char *name; unsigned int level; } others[] = { { "err", 3 },
	    { "warn", 4 }, { "critical", 2 }, { "emergency", 0 } };
	char *end;
	unsigned long number = strtoul(text, &end, 10);

	if (end != text && *end == '\0' && number <= FPLAY_LEVEL_ALL) {
		*ret_level = (unsigned int) number;
		return true;
	}
	for (*ret_level = 0; *ret_level <= FPLAY_LEVEL_ALL; (*ret_level)++)
		if (strcasecmp(text, fplay_level_name(*ret_level)) == 0)
			return true;
	for (size_t i = 0; i < sizeof others / sizeof others[0]; i++)
		if (strcasecmp(text, others[i].name) == 0) {
			*ret_level = others[i].level;
			return true;
		}
	return false;
}

/* The name of event kind `number`, or of its subsystem.  "": it is no kind of events. */
static const char *
site_word(const struct fplay_file *file, size_t number, bool subsystems)
{
	const struct cs_record_site *site = fplay_file_site(file, number);

	if (site == nullptr)
		return nullptr;
	return site->kind == CS_RECORD_KIND_NAMES ? "" : subsystems ? site->subsystem : site->name;
}

static bool
word_known(const struct fplay_merge *merge, const char *word, size_t len, bool subsystems)
{
	const char *known;

	for (size_t i = 0; i < merge->count; i++)
		for (size_t n = 1; (known = site_word(merge->source[i].file, n, subsystems))
		    != nullptr; n++)
			if (strlen(known) == len && strncasecmp(known, word, len) == 0)
				return true;
	return false;
}

/* Each one once. */
static void
words_print(const struct fplay_file *file, bool subsystems)
{
	const char *word, *separator = "";

	for (size_t n = 1; (word = site_word(file, n, subsystems)) != nullptr; n++) {
		size_t first = 1;

		while (strcmp(site_word(file, first, subsystems), word) != 0)
			first++;
		if (first < n || word[0] == '\0')
			continue;
		(void) fprintf(stderr, "%s%s", separator, word);
		separator = " ";
	}
	(void) fprintf(stderr, "\n");
}

bool
fplay_words_check(const struct fplay_merge *merge, const char *list, bool subsystems)
{
	while (list != nullptr && *(list += strspn(list, ", ")) != '\0') {
		size_t len = strcspn(list, ", ");

		if (!word_known(merge, list, len, subsystems)) {
			(void) fprintf(stderr, "corosync-fplay: no %s is named '%.*s'; allowed: ",
			    subsystems ? "subsystem" : "kind of event", (int) len, list);
			words_print(merge->source[0].file, subsystems);
			return false;
		}
		list += len;
	}
	return true;
}

/* Is the name in the list? */
static bool
is_listed(const char *list, const char *name)
{
	size_t len = strlen(name);

	while (list != nullptr && *list != '\0') {
		size_t part;

		list += strspn(list, ", ");
		part = strcspn(list, ", ");
		if (part == len && strncasecmp(list, name, len) == 0)
			return true;
		list += part;
	}
	return list == nullptr;
}

bool
fplay_selected(const struct fplay_select *select, const struct fplay_event *event)
{
	uint64_t pid;

	if ((select->since_ago ? event->last_wall_ns : event->wall_ns) < select->since_ns
	    || (select->until_ago ? event->last_wall_ns : event->wall_ns) > select->until_ns)
		return false;
	if (select->level < FPLAY_LEVEL_ALL && fplay_level(event) > select->level)
		return false;
	if (select->with_node && event->node != select->node
	    && fplay_file_head(event->file)->node_id != select->node)
		return false;
	if (select->with_connection
	    && !(fplay_value(event, "pid", &pid) && pid == select->connection))
		return false;
	return is_listed(select->subsystems, fplay_subsystem(event))
	    && is_listed(select->events, event->site->name);
}
