/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finding names in the table, and the name that somebody may have meant.
 */
#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "exec/base/assert.h"
#include "exec/config/config.h"
#include "exec/config/parse.h"
#include "exec/config/schema.h"

#define DISTANCE_NAME_MAX	64u

bool
config_type_is_text(enum config_type type)
{
	return type == CONFIG_TEXT || type == CONFIG_WORD || type == CONFIG_ADDRESS
	    || type == CONFIG_NETWORK;
}

uint64_t
config_width_max(enum config_width width)
{
	static const uint64_t most[] = { [CONFIG_U8] = UINT8_MAX, [CONFIG_U16] = UINT16_MAX,
	    [CONFIG_U32] = UINT32_MAX, [CONFIG_U64] = UINT64_MAX, [CONFIG_I32] = INT32_MAX };

	return most[width];
}

const char *
config_section_name(const char *section, char to[CONFIG_PATH_MAX])
{
	const char *rest = section;
	size_t len = 0;

	/* network{} is an old name of totem{}. */
	if (strncasecmp(section, "network", 7) == 0 && (section[7] == '\0' || section[7] == '.')) {
		len = strlen("totem");
		memcpy(to, "totem", len);
		rest = section + 7;
	}
	for (; *rest != '\0' && len + 1 < CONFIG_PATH_MAX; rest++)
		to[len++] = (char) tolower((unsigned char) *rest);
	to[len] = '\0';
	return config_section_known(to) || config_foreign_find(to) != nullptr ? to : section;
}

const struct config_key *
config_key_find(const char *section, const char *key)
{
	for (size_t i = 0; i < config_key_count; i++) {
		if (strcmp(config_keys[i].section, section) == 0
		    && strcasecmp(config_keys[i].key, key) == 0)
			return &config_keys[i];
	}
	return nullptr;
}

uint64_t
config_key_number(const struct config_key *key, const void *base)
{
	const void *at = (const char *) base + key->offset;

	return *(const uint64_t *) at;
}

const char *
config_transport_name(const struct config *config)
{
	if (config->verbs)
		return "iba";
	return config->transport == CONFIG_TRANSPORT_UDP ? "udp" : "udpu";
}

unsigned int
config_key_line(const struct config *config, const char *section, const char *key)
{
	const struct config_key *found = config_key_find(section, key);

	cs_assert(found != nullptr);
	return config->key_line[found - config_keys];
}

/* `section` is `prefix` or below it. */
static bool
below(const char *section, const char *prefix)
{
	size_t len = strlen(prefix);

	return strncmp(section, prefix, len) == 0 && (section[len] == '\0' || section[len] == '.');
}

bool
config_section_known(const char *section)
{
	/* A section that only holds sections ("nodelist") has no keys of its own. */
	for (size_t i = 0; i < config_key_count; i++) {
		if (below(config_keys[i].section, section))
			return true;
	}
	return false;
}

const struct config_foreign *
config_foreign_find(const char *section)
{
	for (size_t i = 0; i < config_foreign_count; i++) {
		if (below(section, config_foreign[i].section))
			return &config_foreign[i];
	}
	return nullptr;
}

/* Edit distance (insert, delete, replace, and swap of two neighbours, which typing often does):
 * Damerau's restricted form, three rows of the table at a time. */
static size_t
distance(const char *a, const char *b)
{
	size_t row[3][DISTANCE_NAME_MAX + 1];
	size_t a_len = strlen(a), b_len = strlen(b);

	if (a_len > DISTANCE_NAME_MAX || b_len > DISTANCE_NAME_MAX)
		return SIZE_MAX;
	for (size_t j = 0; j <= b_len; j++)
		row[0][j] = j;
	for (size_t i = 1; i <= a_len; i++) {
		size_t *now = row[i % 3], *before = row[(i - 1) % 3];
		const size_t *older = row[(i + 1) % 3];

		now[0] = i;
		for (size_t j = 1; j <= b_len; j++) {
			size_t best = before[j - 1] + (a[i - 1] != b[j - 1]);

			if (before[j] + 1 < best)
				best = before[j] + 1;
			if (now[j - 1] + 1 < best)
				best = now[j - 1] + 1;
			if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]
			    && older[j - 2] + 1 < best)
				best = older[j - 2] + 1;
			now[j] = best;
		}
	}
	return row[a_len % 3][b_len];
}

/* Near: at most a third of the letters differ, and never more than three. */
static size_t
distance_max(const char *name)
{
	size_t most = (strlen(name) + 2) / 3;

	return most < 3 ? most : 3;
}

const char *
config_key_near(const char *section, const char *key)
{
	const char *names[CONFIG_KEYS_MAX] = { nullptr };
	size_t count = 0;

	for (size_t i = 0; i < config_key_count; i++)
		if (strcmp(config_keys[i].section, section) == 0)
			names[count++] = config_keys[i].key;
	return config_name_near(key, names, count);
}

const char *
config_name_near(const char *name, const char *const *names, size_t count)
{
	const char *best = nullptr;
	size_t best_distance = distance_max(name) + 1;

	for (size_t i = 0; i < count; i++) {
		size_t d = distance(name, names[i]);

		if (d < best_distance) {
			best_distance = d;
			best = names[i];
		}
	}
	return best;
}

const char *
config_key_home(const char *key)
{
	for (size_t i = 0; i < config_key_count; i++) {
		if (strcasecmp(config_keys[i].key, key) == 0)
			return config_keys[i].section;
	}
	return nullptr;
}

/* The first `count` parts of a dotted name. */
static void
parts_copy(const char *name, size_t count, char *ret_text, size_t size)
{
	size_t len = 0;

	while (name[len] != '\0' && len + 1 < size && (name[len] != '.' || --count > 0))
		len++;
	memcpy(ret_text, name, len);
	ret_text[len] = '\0';
}

bool
config_section_near(const char *section, char *ret_near, size_t size)
{
	size_t best_distance = distance_max(section) + 1, parts = 1;
	char name[DISTANCE_NAME_MAX + 1];

	cs_assert(size > DISTANCE_NAME_MAX);
	for (const char *c = section; *c != '\0'; c++)
		parts += *c == '.';
	for (size_t i = 0; i < config_key_count + config_foreign_count; i++) {
		size_t d;

		parts_copy(i < config_key_count ? config_keys[i].section
		    : config_foreign[i - config_key_count].section, parts, name, sizeof name);
		d = distance(section, name);
		if (d < best_distance) {
			best_distance = d;
			memcpy(ret_near, name, strlen(name) + 1);
		}
	}
	return best_distance <= distance_max(section);
}
