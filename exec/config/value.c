/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <grp.h>
#include <inttypes.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "exec/config/value.h"

#define READ_AS	"%s.%s: '%.100s' is read as %s: %s"

struct target {
	const struct config_key *key;
	const struct config_event *event;
	const char *value;	/* the event's as config_value_plain() has it */
	const char *file;
	struct config_reports *reports;
};

int
config_number(const char *text, uint64_t *ret_number)
{
	const bool is_hex = text[0] == '0' && (text[1] == 'x' || text[1] == 'X');
	const char *digits = text + (is_hex ? 2 : text[0] == '+');
	const size_t len = strspn(digits, is_hex ? "0123456789abcdefABCDEF" : "0123456789");
	uint64_t number;

	if (len == 0 || digits[len] != '\0')
		return -EINVAL;
	errno = 0;
	number = strtoull(digits, nullptr, is_hex ? 16 : 10);
	if (errno != 0)
		return -ERANGE;
	*ret_number = number;
	return 0;
}

int
config_number_of_width(const char *text, enum config_width width, uint64_t *ret_number)
{
	const bool wraps = width == CONFIG_U64 && text[0] == '-';
	const int r = config_number(text + wraps, ret_number);

	if (r == 0 && wraps)
		*ret_number = -*ret_number;
	return r;
}

bool
config_means_default(const struct config_key *key, uint64_t number)
{
	return (key->is & CONFIG_WIDE) != 0 && key->min > 0 && number == 0;
}

bool
config_nice_read(const char *text, int *ret_nice)
{
	char *end;
	long value = strtol(text, &end, 10);

	if (strcasecmp(text, "max") == 0)
		value = CONFIG_NICE_FIRST;
	else if (strcasecmp(text, "min") == 0)
		value = CONFIG_NICE_LAST;
	else if (end == text || *end != '\0')
		return false;
	*ret_nice = (int) (value < CONFIG_NICE_FIRST ? CONFIG_NICE_FIRST
	    : value > CONFIG_NICE_LAST ? CONFIG_NICE_LAST : value);
	return true;
}

void
config_check_priority(const struct config *config, const char *file, struct config_reports *reports)
{
	int nice;

	if (config->priority[0] != '\0' && !config_nice_read(config->priority, &nice))
		config_report(reports, CONFIG_WARNING, file,
		    config_key_line(config, "system", "priority"), "system.priority: '%.100s' is "
		    "not allowed; allowed: max, min or a nice value from -20 to 19",
		    config->priority);
}

static const char *
unit_name(enum config_type type)
{
	if (type == CONFIG_BYTES || type == CONFIG_SIZE_NEAR)
		return " bytes";
	return type == CONFIG_MS ? " ms" : type == CONFIG_PERCENT ? " %" : "";
}

/* Cuts the unit of that type off the end of a number. */
static void
unit_cut(struct config *config, const struct target *t, char *value)
{
	const char *unit = unit_name(t->key->type);
	size_t len = strlen(value), unit_len = strlen(unit);

	if (unit_len == 0 || len < unit_len
	    || strcasecmp(value + len - (unit_len - 1), unit + 1) != 0)
		return;
	value[len - (unit_len - 1)] = '\0';
	(void) config_trim(value);
	config_habit_note(config, CONFIG_HABIT_UNIT, t->event->line);
}

static void
refuse(const struct target *t, const char *allowed)
{
	const struct config_event *event = t->event;

	if ((t->key->is & CONFIG_LENIENT) != 0)
		config_tolerate(t->reports, t->file, event->line, "%s.%s: '%.100s' is not allowed, "
		    "so the line has no effect; allowed: %s", event->section, event->key,
		    event->value, allowed);
	else
		config_report(t->reports, CONFIG_ERROR, t->file, event->line, "%s.%s: '%.100s' is "
		    "not allowed; allowed: %s", event->section, event->key, event->value, allowed);
}

/* Takes a number outside of the key's range if Corosync 3 does.  Returns whether it did. */
static bool
wide_number_set(const struct target *t, uint64_t number, uint64_t *at)
{
	const struct config_key *key = t->key;
	const bool is_short_time = key->type == CONFIG_MS && number < key->min;

	if (config_means_default(key, number)) {
		*at = key->initial;
		config_tolerate(t->reports, t->file, t->event->line, "%s.%s: 0 means the default, "
		    "as in Corosync 3; delete the line", t->event->section, key->key);
		return true;
	}
	/* The minimum applies to the sum with token_coefficient, which finish.c checks. */
	if (is_short_time && strcmp(key->key, "token") == 0) {
		*at = number;
		return true;
	}
	if ((key->is & CONFIG_WIDE) == 0 || number > config_width_max(key->width) || is_short_time)
		return false;
	*at = number < CONFIG_UNSET ? number : key->max;
	config_tolerate(t->reports, t->file, t->event->line, "%s.%s: '%.100s' is accepted only "
	    "because Corosync 3 accepts it; use a number from %" PRIu64 " to %" PRIu64 "%s",
	    t->event->section, key->key, t->value, key->min, key->max, unit_name(key->type));
	return true;
}

static void
number_set(const struct target *t, uint64_t *at)
{
	const struct config_key *key = t->key;
	const char *unit = unit_name(key->type);
	char allowed[CONFIG_TEXT_MAX];
	uint64_t number;
	int r = config_number_of_width(t->value, key->width, &number);

	if (r == 0 && number >= key->min && number <= key->max && t->value[0] != '-') {
		*at = number;
		return;
	}
	if (r == 0 && wide_number_set(t, number, at))
		return;
	if (r == 0 && key->type == CONFIG_SIZE_NEAR) {
		*at = number < key->min ? key->min : key->max;
		config_report(t->reports, CONFIG_NOTE, t->file, t->event->line,
		    "%s.%s: %" PRIu64 " is too %s; %" PRIu64 "%s are used", t->event->section,
		    key->key, number, number < key->min ? "small" : "large", *at, unit);
		return;
	}
	if (r == 0 && key->type == CONFIG_MS && number < key->min) {
		/* The wording that tools and people know. */
		config_report(t->reports, CONFIG_ERROR, t->file, t->event->line,
		    "%s.%s: The %s timeout parameter (%" PRIu64 " ms) may not be less than (%"
		    PRIu64 " ms).", t->event->section, key->key, key->key, number, key->min);
		return;
	}
	if (key->min == key->max)
		(void) snprintf(allowed, sizeof allowed, "%" PRIu64 "%s", key->min, unit);
	else
		(void) snprintf(allowed, sizeof allowed, "a number from %" PRIu64 " to %" PRIu64
		    "%s", key->min, key->max, unit);
	refuse(t, allowed);
}

/* The names are those of RFC 2474, 2597 and 3246. */
static void
dscp_set(const struct target *t, uint64_t *at)
{
	const char *text = t->value;
	size_t len = strlen(text);
	uint64_t number;

	if (config_number(text, &number) == 0 && number <= t->key->max)
		*at = number;
	else if (strcasecmp(text, "none") == 0)
		*at = 0;
	else if (strcasecmp(text, "ef") == 0)
		*at = 46;
	else if (len == 3 && strncasecmp(text, "cs", 2) == 0
	    && strchr("01234567", text[2]) != nullptr)
		*at = (uint64_t) (text[2] - '0') * 8;
	else if (len == 4 && strncasecmp(text, "af", 2) == 0 && strchr("1234", text[2]) != nullptr
	    && strchr("123", text[3]) != nullptr)
		*at = (uint64_t) (text[2] - '0') * 8 + (uint64_t) (text[3] - '0') * 2;
	else
		refuse(t, "a number from 0 to 63, cs0 to cs7, af11 to af43, ef or none");
}

/* Is `word` of `len` letters one of the alternatives "a|b|c" that `choice` begins with?  Moves
 * `*choice` behind them. */
static bool
choice_match(const char **choice, const char *word)
{
	bool found = false;

	while (**choice != '\0' && **choice != ' ') {
		size_t len = strcspn(*choice, "| ");

		found = found || (strlen(word) == len && strncasecmp(*choice, word, len) == 0);
		*choice += len;
		if (**choice == '|')
			(*choice)++;
	}
	if (**choice == ' ')
		(*choice)++;
	return found;
}

static void
choice_set(const struct target *t, uint64_t *at, const char *choices)
{
	const char *choice = choices;
	char allowed[CONFIG_TEXT_MAX];
	uint64_t index = 0;

	for (; *choice != '\0'; index++) {
		if (choice_match(&choice, t->value)) {
			*at = index;
			return;
		}
	}
	(void) snprintf(allowed, sizeof allowed, "%s", choices);
	for (char *c = allowed; *c != '\0'; c++) {
		if (*c == '|')
			*c = ' ';
	}
	refuse(t, allowed);
}

/* `#` behind a blank looks like a comment to people. */
static bool
looks_commented(const char *value)
{
	return value[0] == '#' || strstr(value, " #") != nullptr || strstr(value, "\t#") != nullptr;
}

static void
text_set(const struct target *t, char *at)
{
	const size_t len = strlen(t->value);

	if (len >= CONFIG_TEXT_MAX && (t->key->is & CONFIG_CUT) == 0) {
		refuse(t, "at most 255 characters");
		return;
	}
	if (len >= CONFIG_TEXT_MAX)
		config_tolerate(t->reports, t->file, t->event->line, "%s.%s: only the first 255 "
		    "characters are used", t->event->section, t->event->key);
	if (t->key->type == CONFIG_TEXT && len > 0 && t->value[len - 1] == ';')
		config_report(t->reports, CONFIG_WARNING, t->file, t->event->line,
		    "%s.%s: '%.100s': the ';' is part of the value", t->event->section,
		    t->event->key, t->value);
	if (t->key->type == CONFIG_TEXT && looks_commented(t->value))
		config_report(t->reports, CONFIG_WARNING, t->file, t->event->line, "%s.%s: "
		    "'%.100s': '#' and the text after it are part of the value; put a comment on a "
		    "separate line", t->event->section, t->event->key, t->value);
	(void) snprintf(at, CONFIG_TEXT_MAX, "%s", t->value);
}

static bool
is_bind(const struct config_key *key)
{
	return key->scope == CONFIG_SCOPE_LINK && key->offset == offsetof(struct config_link, bind);
}

/* links.c reports a wrong address of an interface section or of a further link, because the link
 * and the node's id are known only then. */
static void
address_refuse(const struct target *t, void *base, const char *allowed)
{
	struct config_link *link = base;

	if ((t->key->is & CONFIG_LENIENT) != 0) {
		(void) snprintf((char *) base + t->key->offset, CONFIG_TEXT_MAX, "%s", t->value);
	} else if (t->key->scope == CONFIG_SCOPE_LINK) {
		struct config_refusal *refusal = is_bind(t->key) ? &link->bind_refusal
		    : &link->multicast_refusal;

		refusal->line = t->event->line;
		(void) snprintf(refusal->text, sizeof refusal->text, "totem.interface.%s: '%.100s' "
		    "is not allowed; allowed: %.150s", t->key->key, t->event->value, allowed);
	} else {
		refuse(t, allowed);
	}
}

static void
address_set(const struct target *t, void *base)
{
	char *at = (char *) base + t->key->offset;
	bool network = t->key->type == CONFIG_NETWORK;
	char address[CONFIG_TEXT_MAX], allowed[CONFIG_TEXT_MAX];
	const char *why;

	at[0] = '\0';
	if (t->value[0] == '\0')
		return;
	(void) snprintf(address, sizeof address, "%s", t->value);
	if (config_address_read(address, network, &why) < 0 || strlen(t->value) >= sizeof address) {
		(void) snprintf(allowed, sizeof allowed, "an IPv4 or IPv6 address%s%s",
		    network ? "" : " or a name", why != nullptr ? why : "");
		address_refuse(t, base, allowed);
		return;
	}
	if (is_bind(t->key) && config_address_is_wildcard(address)) {
		address_refuse(t, base, "an IPv4 or IPv6 address (this one is a wildcard)");
		return;
	}
	if (config_address_is_archaic(t->value))
		config_tolerate(t->reports, t->file, t->event->line, READ_AS, t->event->section,
		    t->event->key, t->value, address, why);
	else if (why != nullptr)
		config_report(t->reports, CONFIG_NOTE, t->file, t->event->line, READ_AS,
		    t->event->section, t->event->key, t->value, address, why);
	(void) snprintf(at, CONFIG_TEXT_MAX, "%s", address);
}

static void
account_add(const struct target *t, struct config *config)
{
	const bool is_user = t->key->type == CONFIG_USER;
	struct config_ids *ids = is_user ? &config->users : &config->groups;
	uint64_t number;

	if (config_number(t->value, &number) < 0) {
		const struct passwd *user = is_user ? getpwnam(t->value) : nullptr;
		const struct group *group = is_user ? nullptr : getgrnam(t->value);

		if (user == nullptr && group == nullptr) {
			config_report(t->reports, CONFIG_ERROR, t->file, t->event->line,
			    "%s.%s: this machine has no %s '%.100s'; create it, or remove the line",
			    t->event->section, t->event->key, is_user ? "user" : "group", t->value);
			return;
		}
		number = user != nullptr ? user->pw_uid : group->gr_gid;
	}
	if (number < UINT32_MAX && ids->count < CONFIG_IDS_MAX)
		ids->id[ids->count++] = (uint32_t) number;
	else
		refuse(t, is_user ? "a user's name or number, 4096 of them"
		    : "a group's name or number, 4096 of them");
}

static void
replicas_add(const struct target *t, struct config_replicas *replicas)
{
	struct replica_name name;

	for (const char *list = t->value; replica_name_next(&list, &name);) {
		if (name.len == 0 || replicas->count == CONFIG_REPLICAS_MAX) {
			refuse(t, "names of up to 120 bytes, 1024 of them, with \\x2A for * and "
			    "\\x5C for \\");
			return;
		}
		replicas->entry[replicas->count++] = (struct config_replica) { .name = name };
	}
}

/* An empty value of these asks for nothing: templates write such lines for unset variables. */
static bool
has_default(enum config_type type)
{
	return type == CONFIG_BOOL || type == CONFIG_CHOICE || type == CONFIG_MS
	    || type == CONFIG_BYTES || type == CONFIG_SIZE_NEAR || type == CONFIG_PERCENT
	    || type == CONFIG_COUNT || type == CONFIG_DSCP;
}

static void
used_set(const struct target *t, struct config *config, void *base)
{
	void *at = (char *) base + t->key->offset;

	if (t->value[0] == '\0' && has_default(t->key->type)) {
		config_report(t->reports, CONFIG_NOTE, t->file, t->event->line,
		    "%s.%s has no value: the default is used", t->event->section, t->event->key);
		/* The default number of a link is the position of its section, and is set. */
		if (t->key->scope != CONFIG_SCOPE_LINK
		    || t->key->offset != offsetof(struct config_link, number))
			memcpy(at, &t->key->initial, sizeof t->key->initial);
		return;
	}
	switch (t->key->type) {
	case CONFIG_MS:
	case CONFIG_COUNT:
	case CONFIG_BYTES:
	case CONFIG_PERCENT:
	case CONFIG_SIZE_NEAR:
		number_set(t, at);
		return;
	case CONFIG_BOOL:
		choice_set(t, at, "no|off|0|false yes|on|1|true");
		return;
	case CONFIG_CHOICE:
		choice_set(t, at, t->key->choices);
		return;
	case CONFIG_DSCP:
		dscp_set(t, at);
		return;
	case CONFIG_TEXT:
	case CONFIG_WORD:
		text_set(t, at);
		return;
	case CONFIG_ADDRESS:
	case CONFIG_NETWORK:
		address_set(t, base);
		return;
	case CONFIG_USER:
	case CONFIG_GROUP:
		account_add(t, config);
		return;
	case CONFIG_REPLICAS:
		replicas_add(t, &config->replicas);
		return;
	}
}

/* Such a byte is often a quote or a letter of another encoding.  Corosync 3 accepts it in text. */
static void
encoding_check(const struct target *t)
{
	const char *invalid = config_text_invalid(t->value);

	if (invalid != nullptr)
		config_report(t->reports, CONFIG_WARNING, t->file, t->event->line, "%s.%s: the "
		    "byte 0x%02X is not UTF-8, and is read as part of the value; save the file as "
		    "UTF-8", t->event->section, t->event->key, (unsigned char) *invalid);
}

void
config_value_set(struct config *config, const struct config_key *key, void *base,
    const struct config_event *event, const char *file, struct config_reports *reports)
{
	struct target t = { .key = key, .event = event, .file = file, .reports = reports };
	char plain[CONFIG_LINE_MAX + 1], *value;
	/* The secret key has rules of its own. */
	struct config *noting = strcmp(key->key, "key") == 0 ? nullptr : config;

	switch (key->effect) {
	case CONFIG_USED:
		value = config_value_plain(config, key->type, event, plain);
		unit_cut(config, &t, value);
		t.value = value;
		encoding_check(&t);
		used_set(&t, config, base);
		return;
	case CONFIG_IGNORED:
		config_report(reports, CONFIG_NOTE, file, event->line, "%s.%s has no effect: %s",
		    event->section, event->key, key->what);
		return;
	case CONFIG_SEALING:
		t.value = config_value_plain(noting, CONFIG_WORD, event, plain);
		encoding_check(&t);
		config_sealing_set(config, key, event, t.value, file, reports);
		return;
	case CONFIG_SILENT:
		config_number_check(key->section, key->key, event, file, reports);
		return;
	}
}
