/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads the configuration file in a thread of its own.  The file can be on a disk that hangs or be
 * a pipe, and users' names can come from a server that does not answer.  Such a thread is left to
 * itself, and the next attempt gets another one.
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/daemon/daemon_keys.h"
#include "exec/daemon/reload_internal.h"
#include "exec/os/work.h"
#include "exec/ring/shell.h"

#define PATHS_MS	200

struct reading {
	struct work_job job;
	char path[INSTANCE_PATH_MAX], start_dir[INSTANCE_PATH_MAX];
	struct reload_file *file;
	size_t member_count;
	struct config_node member[];	/* in the file in use; this node comes first */
};

struct reload_file *
reload_file_free(struct reload_file *file)
{
	if (file == nullptr)
		return nullptr;
	config_reports_done(&file->reports);
	file->keys = kv_free(file->keys);
	file->key = crypto_free(file->key);
	free(file->common);
	free(file->lookups.machine);
	free(file->lookups.answers);
	free(file->text);
	free(file);
	return nullptr;
}

/* Prepares the key, and clears the secret. */
static void
key_take(struct reload_file *file, const char *start_dir)
{
	struct config *config = &file->config;
	char path[sizeof config->keyfile];
	int len = 0;

	if (config->keyfile[0] != '\0' && config->keyfile[0] != '/')
		len = snprintf(path, sizeof path, "%s/%s", start_dir, config->keyfile);
	if (len > 0 && (size_t) len < sizeof path)
		memcpy(config->keyfile, path, (size_t) len + 1);
	daemon_sealing_choose(config);
	file->key_result = daemon_key_load(config, &file->key, file->key_why);
	explicit_bzero(config->sealing.key, sizeof config->sealing.key);
}

void
reload_file_load(struct reload_file *file, const char *path, const char *start_dir)
{
	int r = config_reports_init(&file->reports);

	if (r == 0)
		r = config_load_text(&file->config, path, &file->reports, &file->text, &file->len);
	key_take(file, start_dir);
	file->keys = r == 0 ? kv_new(KV_CLIENT_BYTES_MAX) : nullptr;
	if (r == 0)
		r = file->keys == nullptr ? -ENOMEM : daemon_keys_of_file(file->keys, &file->config,
		    file->text, file->len);
	file->result = r;
}

/* The entry of that member in the new file, or NULL. */
static const struct config_node *
entry_find(const struct reading *reading, size_t index)
{
	const struct config *config = &reading->file->config;
	const struct config_node *member = &reading->member[index];
	int at = config_node_index(config, (uint32_t) member->node_id);

	/* An id that is derived from a name is not known yet. */
	if (at < 0)
		at = plan_entry_find(config, 0, member->address[0]);
	return at < 0 ? nullptr : &config->nodes[at];
}

static int
name_resolve(struct reload_file *file, uint32_t link, const char *text)
{
	struct start_lookups *lookups = &file->lookups;
	struct resolve_answer *answers;
	struct net_address numeric;

	if (resolve_numeric(text, CONFIG_IP_64, &numeric))
		return 0;
	answers = reallocarray(lookups->answers, lookups->answer_count + 1, sizeof *answers);
	if (answers == nullptr)
		return -ENOMEM;
	lookups->answers = answers;
	resolve_wait(text, local_ip_version(&file->config, link),
	    &answers[lookups->answer_count++]);
	return 0;
}

/* The probes need the new names of the members.  No other name may hold up the reload. */
static int
lookups_make(const struct reading *reading)
{
	struct reload_file *file = reading->file;
	bool has_news = reading->member_count == 1;	/* it may have to leave loopback */
	int r = 0;

	for (size_t i = 0; i < reading->member_count; i++) {
		const struct config_node *next = entry_find(reading, i);

		for (uint32_t link = 0; r == 0 && next != nullptr && link < CONFIG_LINKS_MAX;
		    link++) {
			const char *text = next->address[link];

			if (text[0] == '\0' || strcmp(text, reading->member[i].address[link]) == 0)
				continue;
			has_news = true;
			r = name_resolve(file, link, text);
		}
	}
	if (r < 0 || !has_news)
		return r;
	file->lookups.machine = malloc(sizeof *file->lookups.machine);
	return file->lookups.machine == nullptr ? -ENOMEM : machine_read(file->lookups.machine);
}

/* A link may close only if the others work now.  The ring is probing them meanwhile. */
static void
paths_wait(const struct reading *reading)
{
	const struct config_node *now = &reading->member[0], *next = entry_find(reading, 0);
	unsigned int link_count = 0;
	bool changes = false;

	for (uint32_t link = 0; next != nullptr && link < CONFIG_LINKS_MAX; link++) {
		if (now->address[link][0] == '\0')
			continue;
		link_count++;
		changes |= strcmp(now->address[link], next->address[link]) != 0;
	}
	if (changes && link_count > 1)
		(void) poll(nullptr, 0, PATHS_MS);
}

static void
reading_run(void *argument)
{
	struct reading *reading = argument;

	reload_file_load(reading->file, reading->path, reading->start_dir);
	if (reading->file->result < 0 || reading->member_count == 0)
		return;
	reading->file->result = lookups_make(reading);
	paths_wait(reading);
}

static void
reading_done(void *reload, void *job)
{
	struct reading *reading = job;

	reload_was_read(reload, reading->file);
	reading->file = nullptr;
}

static void
reading_free(void *job)
{
	(void) reload_file_free(((struct reading *) job)->file);
	free(job);
}

void
reading_end(struct reload *reload)
{
	work_abandon(reload);
}

static void
member_add(struct reading *reading, const struct config *config, uint32_t node_id)
{
	const int at = config_node_index(config, node_id);

	if (at >= 0)
		reading->member[reading->member_count++] = config->nodes[at];
}

int
reading_begin(struct reload *reload)
{
	static struct work_queue queue = { .threads_max = RELOAD_HANGING_MAX,
	    .jobs_max = RELOAD_HANGING_MAX };
	/* The thread may outlive the daemon's parts. */
	const struct config *config = &reload->daemon->config;
	size_t count;
	const struct totem_member *member = totem_members(shell_totem(reload->daemon->shell),
	    &count);
	struct reading *reading = calloc(1,
	    sizeof *reading + (count + 1) * sizeof config->nodes[0]);
	int r;

	reading_end(reload);
	if (reading == nullptr || (reading->file = calloc(1, sizeof *reading->file)) == nullptr) {
		free(reading);
		return -ENOMEM;
	}
	reading->job = (struct work_job) { .run = reading_run, .done = reading_done,
	    .release = reading_free, .owner = reload };
	member_add(reading, config, (uint32_t) config->node_id);
	for (size_t i = 0; i < count; i++)
		if (member[i].node_id != config->node_id)
			member_add(reading, config, member[i].node_id);
	memcpy(reading->path, reload->daemon->config_file, sizeof reading->path);
	memcpy(reading->start_dir, reload->daemon->start_dir, sizeof reading->start_dir);
	r = work_add(&queue, &reading->job);
	if (r == 0)
		totem_paths_test(shell_totem(reload->daemon->shell));
	return r;
}
