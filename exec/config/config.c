/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * From keys and values to struct config, by the table of schema.c.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "exec/base/assert.h"
#include "exec/config/config.h"
#include "exec/config/parse.h"
#include "exec/config/schema.h"
#include "exec/config/value.h"

struct reading {
	struct config *config;
	const char *file;
	struct config_reports *reports;
	struct config_node *node;	/* what the open section fills; NULL: no room */
	struct config_link *link;
	struct config_log *subsys;
	unsigned int node_count;	/* sections nodelist.node so far */
	unsigned int nodelist_line;	/* where the open section nodelist begins */
	unsigned int member_count;	/* in the open section totem.interface */
	size_t uid_first, gid_first, replica_first;	/* of the open section uidgid{} */
	unsigned int key_line[CONFIG_KEYS_MAX];	/* where each key was, 0: not in the open section */
	char unknown[CONFIG_PATH_MAX];	/* unknown section that was reported; "": none */
};

/* Gives all fields of one scope their initial values. */
static void
scope_init(enum config_scope scope, void *base)
{
	for (size_t i = 0; i < config_key_count; i++) {
		const struct config_key *key = &config_keys[i];
		char *at = (char *) base + key->offset;

		if (key->scope != scope || key->effect != CONFIG_USED
		    || config_type_is_text(key->type))
			continue;
		/* logging{} shares its struct with logger_subsys{}, whose fields begin unset. */
		if (scope == CONFIG_SCOPE_LOG && strcmp(key->section, "logging") != 0)
			continue;
		memcpy(at, &key->initial, sizeof key->initial);
	}
}

void
config_init(struct config *config)
{
	/* Without optimization, a literal would be too large for the stack of a thread. */
	memset(config, 0, sizeof *config);
	scope_init(CONFIG_SCOPE_ROOT, config);
	scope_init(CONFIG_SCOPE_LOG, &config->log);
	for (size_t i = 0; i < CONFIG_LINKS_MAX; i++)
		scope_init(CONFIG_SCOPE_LINK, &config->link[i]);
}

static struct config_node *
node_begin(struct reading *in, unsigned int line, bool member)
{
	struct config *config = in->config;
	struct config_node *node;

	if (config->node_count == CONFIG_NODES_MAX) {
		config_report(in->reports, CONFIG_ERROR, in->file, line,
		    "nodelist.node: more than %u nodes", CONFIG_NODES_MAX);
		return nullptr;
	}
	node = &config->nodes[config->node_count++];
	scope_init(CONFIG_SCOPE_NODE, node);
	node->line = line;
	node->member = member;
	node->position = member ? in->member_count++ : in->node_count++;
	node->section_index = node->position;
	if (!member)
		node->section_line = in->nodelist_line;
	else if (in->link != nullptr)
		node->section_line = in->link->line;
	return node;
}

static struct config_link *
link_begin(struct reading *in, unsigned int line)
{
	struct config *config = in->config;
	struct config_link *link;

	if (config->section_count == CONFIG_SECTIONS_MAX) {
		config_report(in->reports, CONFIG_ERROR, in->file, line,
		    "totem.interface: more than %u sections", CONFIG_SECTIONS_MAX);
		return nullptr;
	}
	link = &config->sections[config->section_count];
	scope_init(CONFIG_SCOPE_LINK, link);
	link->number = config->section_count++;
	link->line = line;
	in->member_count = 0;
	return link;
}

void
config_log_unset(struct config_log *log)
{
	*log = (struct config_log) {
		.to_stderr = CONFIG_UNSET, .to_logfile = CONFIG_UNSET, .to_syslog = CONFIG_UNSET,
		.logfile_priority = CONFIG_UNSET, .syslog_priority = CONFIG_UNSET,
		.syslog_facility = CONFIG_UNSET, .blackbox_priority = CONFIG_UNSET,
		.debug = CONFIG_UNSET,
	};
}

static struct config_log *
subsys_begin(struct reading *in, unsigned int line)
{
	struct config *config = in->config;
	struct config_log *log;

	if (config->subsys_count == CONFIG_SUBSYS_MAX) {
		config_tolerate(in->reports, in->file, line, "logging.logger_subsys: this section "
		    "has no effect, because only %u are read", CONFIG_SUBSYS_MAX);
		return nullptr;
	}
	log = &config->subsys[config->subsys_count++];
	config_log_unset(log);
	log->line = line;
	return log;
}

static void
uidgid_begin(struct reading *in)
{
	in->uid_first = in->config->users.count;
	in->gid_first = in->config->groups.count;
	in->replica_first = in->config->replicas.count;
	in->config->rights_choice = 0;
}

/* Rights and replicas may stand before or behind the users and groups that they are for. */
static void
rights_apply(const struct reading *in)
{
	struct config *config = in->config;
	uint8_t rights = config->rights_choice == 0 ? CONFIG_MAY_CONNECT : CONFIG_MAY_CHANGE;

	for (size_t i = in->uid_first; i < config->users.count; i++)
		config->users.rights[i] = rights;
	for (size_t i = in->gid_first; i < config->groups.count; i++)
		config->groups.rights[i] = rights;
	for (size_t i = in->replica_first; i < config->replicas.count; i++) {
		struct config_replica *replica = &config->replicas.entry[i];

		replica->users = (struct config_range) { in->uid_first, config->users.count };
		replica->groups = (struct config_range) { in->gid_first, config->groups.count };
	}
}

/* A new section of a kind that may come several times: its keys are not there yet. */
static void
key_lines_forget(struct reading *in, const char *section)
{
	for (size_t i = 0; i < config_key_count; i++) {
		if (strcmp(config_keys[i].section, section) == 0)
			in->key_line[i] = 0;
	}
}

static void
section_unknown(struct reading *in, const char *section, unsigned int line)
{
	const char *dot = strrchr(section, '.');
	char near[CONFIG_TEXT_MAX], name[CONFIG_PATH_MAX];

	if (dot != nullptr && config_section_known(config_section_name(dot + 1, name)))
		config_report(in->reports, CONFIG_WARNING, in->file, line, "unknown section %s is "
		    "ignored; %s is a top-level section, so a '}' may be missing before it",
		    section, dot + 1);
	else if (config_section_near(section, near, sizeof near))
		config_report(in->reports, CONFIG_WARNING, in->file, line,
		    "unknown section %s is ignored; the nearest known one is %s", section, near);
	else
		config_report(in->reports, CONFIG_WARNING, in->file, line,
		    "unknown section %s is ignored", section);
}

static void
section_begin(struct reading *in, const char *section, unsigned int line)
{
	const struct config_foreign *foreign = config_foreign_find(section);

	in->unknown[0] = '\0';
	if (in->config->was_read && strcmp(section, "uidgid") != 0
	    && strchr(section, '.') == nullptr)
		config_report(in->reports, CONFIG_WARNING, in->file, line, "section %s belongs in "
		    "corosync.conf; reloads and programs do not see its keys in this file",
		    section);
	if (strcmp(section, "nodelist.node") == 0 || strcmp(section, "totem.interface.member") == 0
	    || strcmp(section, "totem.interface") == 0
	    || strcmp(section, "logging.logger_subsys") == 0 || strcmp(section, "uidgid") == 0)
		key_lines_forget(in, section);
	if (strcmp(section, "nodelist.node") == 0)
		in->node = node_begin(in, line, /* member= */ false);
	else if (strcmp(section, "totem.interface.member") == 0)
		in->node = node_begin(in, line, /* member= */ true);
	else if (strcmp(section, "totem.interface") == 0)
		in->link = link_begin(in, line);
	else if (strcmp(section, "logging.logger_subsys") == 0)
		in->subsys = subsys_begin(in, line);
	else if (strcmp(section, "nodelist") == 0)
		in->nodelist_line = line;
	else if (strcmp(section, "quorum") == 0)
		in->config->quorum_line = line;
	else if (strcmp(section, "uidgid") == 0)
		uidgid_begin(in);

	if (foreign != nullptr) {
		if (foreign->what != nullptr && strcmp(section, foreign->section) == 0)
			config_report(in->reports, CONFIG_NOTE, in->file, line,
			    "section %s has no effect: %s", section, foreign->what);
		return;
	}
	if (config_section_known(section))
		return;
	(void) snprintf(in->unknown, sizeof in->unknown, "%s", section);
	section_unknown(in, section, line);
}

static void
key_unknown(struct reading *in, const struct config_event *event)
{
	const char *dot = event->section[0] != '\0' ? "." : "";
	const char *near = config_key_near(event->section, event->key), *home;

	if (near != nullptr) {
		config_report(in->reports, CONFIG_WARNING, in->file, event->line,
		    "unknown key %s%s%s is ignored; the nearest known one is %s",
		    event->section, dot, event->key, near);
		return;
	}
	home = config_key_home(event->key);
	config_report(in->reports, CONFIG_WARNING, in->file, event->line, "unknown key %s%s%s is "
	    "ignored%s%s", event->section, dot, event->key, home != nullptr ? "; a key of that "
	    "name belongs in section " : "", home != nullptr ? home : "");
}

/* Where the key's struct begins, NULL when that section had no room (reported already). */
static void *
key_base(struct reading *in, const struct config_key *key)
{
	switch (key->scope) {
	case CONFIG_SCOPE_ROOT:
	case CONFIG_SCOPE_NONE:
		return in->config;
	case CONFIG_SCOPE_NODE:
		return in->node;
	case CONFIG_SCOPE_LINK:
		return in->link;
	case CONFIG_SCOPE_LOG:
		return strcmp(key->section, "logging") == 0 ? &in->config->log : in->subsys;
	}
	return nullptr;
}

/* Remember where a key is, and say so when there was one like it: the last one counts. */
static void
key_line_note(struct reading *in, const struct config_key *key, const struct config_event *event)
{
	unsigned int *line = &in->key_line[key - config_keys];

	/* uid, gid and replicas are lists. */
	if (*line != 0 && key->effect != CONFIG_IGNORED
	    && key->type != CONFIG_USER && key->type != CONFIG_GROUP
	    && key->type != CONFIG_REPLICAS)
		config_report(in->reports, CONFIG_WARNING, in->file, event->line, "%s.%s is also "
		    "set at line %u; the later value is used", event->section, event->key, *line);
	*line = event->line;
}

static int
on_event(void *host, const struct config_event *event)
{
	struct reading *in = host;
	const struct config_key *key;
	char name[CONFIG_PATH_MAX];
	struct config_event plain = *event;
	size_t unknown_len = strlen(in->unknown), error_count = in->reports->error_count;
	void *base;

	plain.section = config_section_name(event->section, name);
	if (unknown_len > 0 && strncmp(plain.section, in->unknown, unknown_len) == 0
	    && (plain.section[unknown_len] == '.'
	    || (plain.section[unknown_len] == '\0' && event->key != nullptr)))
		return 0;
	if (event->key == nullptr) {
		section_begin(in, plain.section, event->line);
		return 0;
	}
	if (event->had_controls)
		config_tolerate(in->reports, in->file, event->line, "the value of %s has a control "
		    "character, which is read as '?'", event->key);
	if (config_foreign_find(plain.section) != nullptr) {
		if (strcmp(plain.section, "quorum.device") == 0)
			config_number_check(plain.section, plain.key, &plain, in->file,
			    in->reports);
		return 0;
	}
	key = config_key_find(plain.section, event->key);
	if (in->node != nullptr && strcmp(plain.section, "nodelist.node") == 0)
		in->node->has_other_keys |= key != config_key_find("nodelist.node", "ring0_addr");
	if (key == nullptr && plain.section[0] == '\0'
	    && config_foreign_find(event->key) != nullptr) {
		config_report(in->reports, CONFIG_NOTE, in->file, event->line,
		    "%s has no effect: %s", event->key, config_foreign_find(event->key)->what);
		return 0;
	}
	if (key == nullptr) {
		key_unknown(in, &plain);
		return 0;
	}
	key_line_note(in, key, &plain);
	if (in->subsys != nullptr && strcmp(plain.section, "logging.logger_subsys") == 0
	    && strcmp(key->key, "subsys") == 0) {
		in->subsys->line = plain.line;
		in->subsys->has_subsys_line = true;
	}
	if (key == config_key_find("logging", "logfile"))
		in->config->log.has_logfile_line = true;
	if (in->link != nullptr && strcmp(key->section, "totem.interface") == 0)
		in->link->has_settings |= strstr(key->key, "number") == nullptr;
	base = key_base(in, key);
	if (base != nullptr)
		config_value_set(in->config, key, base, &plain, in->file, in->reports);
	if (strcmp(key->section, "uidgid") == 0)
		rights_apply(in);
	if (key->scope == CONFIG_SCOPE_NODE && base != nullptr) {
		in->node->refused |= in->reports->error_count > error_count;
		in->node->has_address_line |= key->type == CONFIG_ADDRESS;
	}
	return 0;
}

int
config_read_text(struct config *config, const char *file, const char *text, size_t len,
    struct config_reports *reports)
{
	struct reading in = { .config = config, .file = file, .reports = reports };
	struct config_syntax_error error;
	int r;

	cs_assert(config_key_count <= CONFIG_KEYS_MAX);
	r = config_parse(text, len, on_event, &in, &error);
	config_habits_report(config, file, reports);
	if (r < 0) {
		config_report(reports, CONFIG_ERROR, file, error.line, "%s", error.text);
		return -EBADMSG;
	}
	if (!config->was_read)
		memcpy(config->key_line, in.key_line, sizeof config->key_line);
	config->was_read = true;
	return 0;
}

static int
file_read(const char *path, char **ret_text, size_t *ret_len)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY);
	char *text;
	size_t len = 0;
	ssize_t n;
	int r;

	if (fd < 0)
		return -errno;
	text = malloc(CONFIG_FILE_BYTES_MAX + 1);
	r = text == nullptr ? -ENOMEM : 0;
	while (r == 0 && (n = read(fd, text + len, CONFIG_FILE_BYTES_MAX + 1 - len)) != 0) {
		len += n > 0 ? (size_t) n : 0;
		r = n < 0 ? -errno : len > CONFIG_FILE_BYTES_MAX ? -EFBIG : 0;
	}
	(void) close(fd);
	if (r < 0) {
		free(text);
		return r;
	}
	*ret_text = text;
	*ret_len = len;
	return 0;
}

/* Editors and package managers leave old files under such names.  They would admit the users who
 * were removed from the new file. */
static bool
is_old_copy(const char *name)
{
	static const char *const ends[] = { "~", ".bak", ".old", ".orig", ".rpmsave", ".rpmorig",
		".rpmnew", ".dpkg-old", ".dpkg-dist", ".dpkg-new" };
	const size_t len = strlen(name);

	for (size_t i = 0; i < sizeof ends / sizeof ends[0]; i++) {
		const size_t end_len = strlen(ends[i]);

		if (len >= end_len && strcmp(name + len - end_len, ends[i]) == 0)
			return true;
	}
	return false;
}

/* uidgid.d: the files beside the configuration that hold uidgid{} sections. */
static void
uidgid_load(struct config *config, const char *file, struct config_reports *reports)
{
	char dir_path[4096], path[4608];
	const char *slash = strrchr(file, '/');
	const struct dirent *entry;
	struct stat status;
	DIR *dir;

	(void) snprintf(dir_path, sizeof dir_path, "%.*suidgid.d",
	    slash != nullptr ? (int) (slash - file + 1) : 0, file);
	dir = opendir(dir_path);
	if (dir == nullptr)
		return;		/* there need not be one */
	while ((entry = readdir(dir)) != nullptr) {
		char *text;
		size_t len;
		int r;

		if (entry->d_name[0] == '.')
			continue;
		(void) snprintf(path, sizeof path, "%s/%s", dir_path, entry->d_name);
		if (stat(path, &status) == 0 && !S_ISREG(status.st_mode))
			continue;	/* a pipe would wait for its writer */
		if (is_old_copy(entry->d_name)) {
			config_report(reports, CONFIG_NOTE, path, 0, "the file is ignored, because "
			    "its name is that of an old copy");
			continue;
		}
		r = file_read(path, &text, &len);
		if (r < 0) {
			config_report(reports, CONFIG_WARNING, path, 0, "the file is ignored: %s",
			    strerror(-r));
			continue;
		}
		(void) config_read_text(config, path, text, len, reports);
		free(text);
	}
	(void) closedir(dir);
}

int
config_load_text(struct config *config, const char *file, struct config_reports *reports,
    char **ret_text, size_t *ret_len)
{
	int r;

	config_init(config);
	*ret_text = nullptr;
	r = file_read(file, ret_text, ret_len);
	if (r < 0) {
		config_report(reports, CONFIG_ERROR, file, 0, "cannot be read: %s%s", strerror(-r),
		    r == -EFBIG ? " (1 MiB at most)" : "");
		return r;
	}
	if (*ret_len == 0) {
		config_report(reports, CONFIG_ERROR, file, 0, "the file is empty; copy it from "
		    "another node");
		return -EBADMSG;
	}
	r = config_read_text(config, file, *ret_text, *ret_len, reports);
	if (r < 0)
		return r;
	uidgid_load(config, file, reports);
	config_finish(config, file, reports);
	config_check_votes(config, file, *ret_text, *ret_len, reports);
	return reports->error_count > 0 ? -EBADMSG : 0;
}
