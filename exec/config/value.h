/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * One value of the configuration: checked by its key's line in the table, and stored.
 */
#ifndef CONFIG_VALUE_H
#define CONFIG_VALUE_H
#include "exec/config/config.h"
#include "exec/config/parse.h"
#include "exec/config/schema.h"

/* `base`: the struct that key->offset counts from.  An error names what is allowed. */
void config_value_set(struct config *config, const struct config_key *key, void *base,
    const struct config_event *event, const char *file, struct config_reports *reports);
/* Warns when the key is to be a number for an engine, and is none. */
void config_number_check(const char *section, const char *key, const struct config_event *event,
    const char *file, struct config_reports *reports);
/* The value as its type means it, in `to`: without its quotes and, unless it is free text, without
 * the comment behind it.  Counts such habits in `config` if that is not NULL. */
char *config_value_plain(struct config *config, enum config_type type,
    const struct config_event *event, char to[CONFIG_LINE_MAX + 1]);
void config_habit_note(struct config *config, enum config_habit habit, unsigned int line);
/* One note for each habit that was found since the last call, with its lines. */
void config_habits_report(struct config *config, const char *file, struct config_reports *reports);
/* Decimal, or hexadecimal behind 0x; nothing else.  0, -EINVAL or -ERANGE. */
[[nodiscard]] int config_number(const char *text, uint64_t *ret_number);
/* The same for a key of that width.  Corosync 3 lets a negative number of 64 bits wrap around. */
[[nodiscard]] int config_number_of_width(const char *text, enum config_width width,
    uint64_t *ret_number);
/* Does this number stand for the default of the key? */
bool config_means_default(const struct config_key *key, uint64_t number);

/* Makes a plain address or name of `text`, in place.  `network`: it may be that of a network.  0,
 * then `ret_why` says what was cut off, or is NULL; or -EINVAL, then it has a hint or is NULL. */
[[nodiscard]] int config_address_read(char text[static CONFIG_TEXT_MAX], bool network,
    const char **ret_why);
/* Is it an IPv4 address that only inet_aton(3) reads, such as 10.1 or 10.0.0.010? */
bool config_address_is_archaic(const char *text);
bool config_address_is_wildcard(const char *text);
/* Is it a wildcard, multicast or broadcast address, which no node can have? */
bool config_address_is_no_host(const char *text);
/* AF_INET or AF_INET6; AF_UNSPEC for a name. */
int config_address_family(const char *text);
/* Does ip_version exclude this address?  It would be waited for as if it were a name. */
bool config_family_excluded(const struct config *config, const char *text, char *why, size_t size);

/* One of the keys that ask for encryption. */
void config_sealing_set(struct config *config, const struct config_key *key,
    const struct config_event *event, const char *value, const char *file,
    struct config_reports *reports);
#endif
