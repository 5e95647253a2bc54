/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include <corosync/util/hash.h>
#include "exec/config/keys.h"
#include "exec/config/parse.h"
#include "exec/config/schema.h"
#include "exec/config/value.h"

struct walk {
	const struct config *config;
	config_item_fn on_item;
	void *host;
	size_t node_count, link_count, subsys_count;	/* sections that began so far */
	size_t member_count;				/* in the open totem.interface */
	bool node_id_told;				/* of the last node */
};

static enum config_width
width_of(const char *section, const char *key)
{
	const struct config_key *known = config_key_find(section, key);

	for (size_t i = 0; i < config_foreign_number_count; i++) {
		const struct config_foreign_number *number = &config_foreign_numbers[i];

		if (strcmp(number->section, section) == 0 && strcmp(number->key, key) == 0)
			return number->width;
	}
	return known != nullptr ? known->width : CONFIG_STRING;
}

/* A number as people write it: also with its unit, or as a word.  False: it is none. */
static bool
number_read(char *text, enum config_width width, uint64_t *ret_number)
{
	static const char *const words[] = { "no", "yes", "off", "on", "false", "true" };
	size_t len;

	for (size_t i = 0; width == CONFIG_U8 && i < sizeof words / sizeof words[0]; i++) {
		if (strcasecmp(text, words[i]) == 0) {
			*ret_number = i % 2;
			return true;
		}
	}
	if (config_number_of_width(text, width, ret_number) < 0) {
		len = strspn(text, "0123456789");
		for (const char *unit = text + len; *unit != '\0'; unit++) {
			if (!isalpha((unsigned char) *unit) && *unit != ' ' && *unit != '%')
				return false;
		}
		text[len] = '\0';
		if (config_number(text, ret_number) < 0)
			return false;
	}
	return *ret_number <= config_width_max(width);
}

void
config_number_check(const char *section, const char *key, const struct config_event *event,
    const char *file, struct config_reports *reports)
{
	enum config_width width = width_of(section, key);
	char plain[CONFIG_LINE_MAX + 1];
	uint64_t number;

	if (width != CONFIG_STRING
	    && !number_read(config_value_plain(nullptr, CONFIG_COUNT, event, plain), width,
	    &number))
		config_report(reports, CONFIG_WARNING, file, event->line, "%s.%s: '%.100s' is not "
		    "a number, so the line has no effect", section, key, event->value);
}

static int
number_tell(const struct walk *walk, const char *key, enum config_width width, uint64_t number)
{
	const struct config_item item = { .key = key, .width = width, .number = number };

	return walk->on_item(walk->host, &item);
}

/* --- the names of sections that may come several times --- */

/* The node of that section of the file, or NULL if the section was dropped. */
static const struct config_node *
node_at(const struct config *config, size_t section_index)
{
	for (size_t i = 0; i < config->node_count; i++) {
		if (!config->nodes[i].member && config->nodes[i].section_index == section_index)
			return &config->nodes[i];
	}
	return nullptr;
}

/* The id that the last node has, once.  Without one in the file it is made from the address, and
 * comes behind the other keys. */
static int
node_id_tell(struct walk *walk)
{
	const struct config_node *node = walk->node_count == 0 || walk->node_id_told ? nullptr
	    : node_at(walk->config, walk->node_count - 1);
	char key[CONFIG_NAME_MAX];

	if (node == nullptr || node->node_id == CONFIG_UNSET)
		return 0;
	walk->node_id_told = true;
	(void) snprintf(key, sizeof key, "nodelist.node.%u.nodeid", node->position);
	return number_tell(walk, key, width_of("nodelist.node", "nodeid"), node->node_id);
}

static int
section_begin(struct walk *walk, const char *section)
{
	int r = node_id_tell(walk);

	if (strcmp(section, "nodelist.node") == 0) {
		walk->node_count++;
		walk->node_id_told = false;
	} else if (strcmp(section, "totem.interface") == 0) {
		walk->link_count++;
		walk->member_count = 0;
	} else if (strcmp(section, "totem.interface.member") == 0) {
		walk->member_count++;
	} else if (strcmp(section, "logging.logger_subsys") == 0) {
		walk->subsys_count++;
	}
	return r;
}

/* The whole name of a key.  False: programs do not see it. */
static bool
name_make(const struct walk *walk, const char *section, const char *key, char *ret_name,
    size_t size)
{
	const struct config *config = walk->config;
	int len;

	if (strcmp(section, "nodelist.node") == 0) {
		const struct config_node *node = node_at(config, walk->node_count - 1);

		if (node == nullptr)
			return false;
		len = snprintf(ret_name, size, "%s.%u.%s", section, node->position, key);
	} else if (strncmp(section, "totem.interface", 15) == 0
	    && (section[15] == '\0' || section[15] == '.')) {
		if (walk->link_count > config->section_count || strcmp(key, "linknumber") == 0
		    || strcmp(key, "ringnumber") == 0)
			return false;
		len = snprintf(ret_name, size, "totem.interface.%" PRIu64,
		    config->sections[walk->link_count - 1].number);
		if (strcmp(section, "totem.interface.member") == 0
		    && strcmp(key, "memberaddr") == 0)
			len = snprintf(ret_name + len, size - (size_t) len, ".member.%zu",
			    walk->member_count - 1);
		else
			len = snprintf(ret_name + len, size - (size_t) len, "%s.%s", section + 15,
			    key);
	} else if (strcmp(section, "logging.logger_subsys") == 0) {
		if (walk->subsys_count > config->subsys_count)
			return false;
		len = snprintf(ret_name, size, "%s.%s.%s", section,
		    config->subsys[walk->subsys_count - 1].subsys, key);
	} else {
		len = snprintf(ret_name, size, "%s%s%s", section, section[0] != '\0' ? "." : "",
		    key);
	}
	return len >= 0 && (size_t) len < size;
}

/* --- values --- */

/* How the value is read. */
static enum config_type
type_of(const struct config_key *known, enum config_width width)
{
	if (known != nullptr && known->effect == CONFIG_USED)
		return known->type;
	return width == CONFIG_STRING ? CONFIG_WORD : CONFIG_COUNT;
}

/* Returns whether the key is left out when its value is empty.  The set of these keys must not
 * change between releases, because nodes compare their lists of keys. */
static bool
is_omitted_if_empty(const struct config_key *key)
{
	const bool is_strict = (key->is & CONFIG_LENIENT) == 0 || strcmp(key->key, "port") == 0;

	return key->type == CONFIG_COUNT && is_strict;
}

/* A 0 that means the default is given as that default, so that no program takes it for a timeout or
 * a port.  If the default depends on other keys, the item is left out. */
static int
default_tell(const struct walk *walk, const char *name, const struct config_key *key)
{
	return key->initial == CONFIG_UNSET ? 0 : number_tell(walk, name, key->width, key->initial);
}

static int
key_tell(const struct walk *walk, const char *name, enum config_width width,
    const struct config_event *event, const struct config_key *known)
{
	enum config_type type = type_of(known, width);
	struct config_item item = { .key = name, .width = width, .text = event->value };
	char plain[CONFIG_LINE_MAX + 1], changed[CONFIG_LINE_MAX + 1];
	const char *why;

	/* Text that nobody here reads stays as it is. */
	if (known == nullptr && width == CONFIG_STRING)
		return walk->on_item(walk->host, &item);
	item.text = config_value_plain(nullptr, type, event, plain);
	if (item.text[0] == '\0' && known != nullptr && is_omitted_if_empty(known))
		return 0;
	(void) snprintf(changed, sizeof changed, "%s", item.text);
	if (width != CONFIG_STRING) {
		if (!number_read(changed, width, &item.number))
			item.width = CONFIG_STRING;
		else if (known != nullptr && config_means_default(known, item.number))
			return default_tell(walk, name, known);
	} else if ((type == CONFIG_ADDRESS || type == CONFIG_NETWORK)
	    && config_address_read(changed, type == CONFIG_NETWORK, &why) == 0) {
		item.text = changed;	/* programs use an address as it is */
	}
	return walk->on_item(walk->host, &item);
}

/* Programs see the provider that is in effect, so `none` is no key.  Nodes compare their keys, so a
 * name that the file gives stays as it is written. */
static bool
is_provider_hidden(const struct config *config, const struct config_key *known)
{
	return known == config_key_find("quorum", "provider")
	    && (config->provider_is_default || config->quorum_provider[0] == '\0');
}

static int
default_provider_tell(const struct walk *walk)
{
	const struct config_item item = { .key = "quorum.provider", .width = CONFIG_STRING,
	    .text = walk->config->quorum_provider };

	return walk->config->provider_is_default && item.text[0] != '\0'
	    ? walk->on_item(walk->host, &item) : 0;
}

static int
on_event(void *host, const struct config_event *event)
{
	struct walk *walk = host;
	char section_name[CONFIG_PATH_MAX], name[CONFIG_PATH_MAX + CONFIG_NAME_MAX];
	const char *section = config_section_name(event->section, section_name);
	const struct config_key *known;
	struct config_event plain = *event;

	if (event->key == nullptr)
		return section_begin(walk, section);
	known = config_key_find(section, event->key);
	if (known != nullptr)
		plain.key = known->key;
	if (strcmp(section, "nodelist.node") == 0 && strcmp(plain.key, "nodeid") == 0)
		return node_id_tell(walk);
	if (is_provider_hidden(walk->config, known))
		return 0;
	/* A key of the ring is secret, and users and groups have names of their own. */
	if (strcmp(section, "uidgid") == 0
	    || (strcmp(section, "totem") == 0 && strcmp(plain.key, "key") == 0)
	    || !name_make(walk, section, plain.key, name, sizeof name))
		return 0;
	return key_tell(walk, name, width_of(section, plain.key), &plain, known);
}

/* --- users and groups --- */

/* The sections of one user or group add up, in whatever order their files are read.  The later item
 * of a key counts. */
static int
ids_tell(const struct walk *walk, const char *kind, const struct config_ids *ids)
{
	char key[CONFIG_NAME_MAX];
	int r = 0;

	for (unsigned int rights = CONFIG_MAY_CONNECT; rights <= CONFIG_MAY_CHANGE; rights++)
		for (size_t i = 0; r == 0 && i < ids->count; i++) {
			if (ids->rights[i] != rights)
				continue;
			(void) snprintf(key, sizeof key, "uidgid.config.%s.%u", kind, ids->id[i]);
			r = number_tell(walk, key, CONFIG_U8, rights);
		}
	return r;
}

void
config_replica_key(const char *kind, uint32_t id, const void *name, size_t len,
    char key[CONFIG_NAME_MAX])
{
	(void) snprintf(key, CONFIG_NAME_MAX, "uidgid.config.replicas.%s.%" PRIu32 ".%016" PRIx64,
	    kind, id, hash_bytes(name, len));
}

static int
replica_tell(const struct walk *walk, const struct replica_name *name, const char *kind,
    const struct config_ids *ids, struct config_range range)
{
	char key[CONFIG_NAME_MAX], text[REPLICA_TEXT_BYTES];
	const struct config_item item = { .key = key, .width = CONFIG_STRING,
	    .text = replica_name_text(name->bytes, name->len, text) };
	int r = 0;

	for (size_t i = range.first; r == 0 && i < range.end; i++) {
		config_replica_key(kind, ids->id[i], name->bytes, name->len, key);
		r = walk->on_item(walk->host, &item);
	}
	return r;
}

static int
uidgid_tell(const struct walk *walk)
{
	const struct config *config = walk->config;
	int r = ids_tell(walk, "uid", &config->users);

	if (r == 0)
		r = ids_tell(walk, "gid", &config->groups);
	for (size_t i = 0; r == 0 && i < config->replicas.count; i++) {
		const struct config_replica *one = &config->replicas.entry[i];

		r = replica_tell(walk, &one->name, "uid", &config->users, one->users);
		if (r == 0)
			r = replica_tell(walk, &one->name, "gid", &config->groups, one->groups);
	}
	return r;
}

int
config_items(const struct config *config, const char *text, size_t len, config_item_fn on_item,
    void *host)
{
	struct walk walk = { .config = config, .on_item = on_item, .host = host };
	struct config_syntax_error error;
	int r = config_parse(text, len, on_event, &walk, &error);

	if (r == 0)
		r = node_id_tell(&walk);
	if (r == 0)
		r = default_provider_tell(&walk);
	return r == 0 ? uidgid_tell(&walk) : r;
}
