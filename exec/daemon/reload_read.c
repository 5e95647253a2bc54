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
	uint32_t node_id;
	struct config_node own;		/* this node in the file in use */
	struct reload_file *file;
};

struct reload_file *
reload_file_free(struct reload_file *file)
{
	if (file == NULL)
		return NULL;
	config_reports_done(&file->reports);
	file->keys = kv_free(file->keys);
	file->key = crypto_free(file->key);
	free(file->common.one_link);
	free(file->common.all_links);
	free(file->text);
	free(file);
	return NULL;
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
	file->keys = r == 0 ? kv_new(KV_CLIENT_BYTES_MAX) : NULL;
	if (r == 0)
		r = file->keys == NULL ? -ENOMEM : daemon_keys_of_file(file->keys, &file->config,
		    file->text, file->len);
	file->result = r;
}

/* The names of other nodes can be resolved later, but this node must have its address before. */
static void
own_resolve(const struct reading *reading)
{
	struct reload_file *file = reading->file;
	int at = file->result < 0 ? -1 : config_node_index(&file->config, reading->node_id);
	struct net_address numeric;

	for (uint32_t link = 0; at >= 0 && link < CONFIG_LINKS_MAX; link++) {
		const char *name = file->config.nodes[at].address[link];

		if (name[0] != '\0' && strcmp(name, reading->own.address[link]) != 0
		    && (!resolve_numeric(name, CONFIG_IP_64, &numeric)
		    || machine_needs_scope(&numeric)))
			resolve_wait(name, local_ip_version(&file->config, link), &file->own[link]);
	}
}

/* A link is removed only if the others work now.  The ring is probing them meanwhile. */
static void
paths_wait(const struct reading *reading)
{
	const struct reload_file *file = reading->file;
	int at = file->result < 0 ? -1 : config_node_index(&file->config, reading->node_id);
	bool removes = false;

	for (uint32_t link = 0; at >= 0 && link < CONFIG_LINKS_MAX; link++)
		removes |= reading->own.address[link][0] != '\0'
		    && file->config.nodes[at].address[link][0] == '\0';
	if (removes)
		(void) poll(NULL, 0, PATHS_MS);
}

static void
reading_run(void *argument)
{
	struct reading *reading = argument;

	reload_file_load(reading->file, reading->path, reading->start_dir);
	own_resolve(reading);
	paths_wait(reading);
}

static void
reading_done(void *reload, void *job)
{
	struct reading *reading = job;

	reload_was_read(reload, reading->file);
	reading->file = NULL;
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

int
reading_begin(struct reload *reload)
{
	static struct work_queue queue = { .threads_max = RELOAD_HANGING_MAX,
	    .jobs_max = RELOAD_HANGING_MAX };
	/* The thread may outlive the daemon's parts. */
	const struct config *config = &reload->daemon->config;
	int at = config_node_index(config, (uint32_t) config->node_id), r;
	struct reading *reading = calloc(1, sizeof *reading);

	reading_end(reload);
	if (reading == NULL || (reading->file = calloc(1, sizeof *reading->file)) == NULL) {
		free(reading);
		return -ENOMEM;
	}
	reading->job = (struct work_job) { .run = reading_run, .done = reading_done,
	    .release = reading_free, .owner = reload };
	reading->node_id = (uint32_t) config->node_id;
	if (at >= 0)
		reading->own = config->nodes[at];
	memcpy(reading->path, reload->daemon->config_file, sizeof reading->path);
	memcpy(reading->start_dir, reload->daemon->start_dir, sizeof reading->start_dir);
	r = work_add(&queue, &reading->job);
	if (r == 0)
		totem_paths_test(shell_totem(reload->daemon->shell));
	return r;
}
