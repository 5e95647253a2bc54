/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The run directory has a copy of the configuration in use.  `corosync -t` compares the file with
 * it, and says what a reload or a restart would change.  A second copy is the file of the start,
 * from which the keys that need a restart have their values.  A third file has the addresses,
 * and a fourth the fingerprint of the secret key.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "exec/address/plan_file.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/log/log.h"
#include "exec/daemon/reload_internal.h"
#include "exec/os/state_file.h"
#include "exec/os/work.h"

#define COPY_PATH_MAX	(INSTANCE_PATH_MAX + 32u)

static const char *const copy_name[] = { "corosync.conf.used", "corosync.conf.started",
    PLAN_FILE_NAME, "corosync.fingerprint" };

struct copy {
	struct work_job job;
	const char *dir, *name;
	char *text;
	size_t len;
	int error;
};

/* Each kind has a queue, which owns its jobs.  A newer copy cancels those that wait. */
static struct work_queue queues[RELOAD_COPIES] = { { .threads_max = 1 }, { .threads_max = 1 },
    { .threads_max = 1 }, { .threads_max = 1 } };

static void
copy_free(void *job)
{
	free(((struct copy *) job)->text);
	free(job);
}

/* This is not atomic, but it works on a full file system if the old copy has enough blocks. */
static bool
copy_overwrite(const struct copy *copy, const char *path)
{
	const int fd = open(path, O_WRONLY | O_CLOEXEC | O_NOFOLLOW);
	bool is_written;

	if (fd < 0)
		return false;
	is_written = write(fd, copy->text, copy->len) == (ssize_t) copy->len
	    && ftruncate(fd, (off_t) copy->len) == 0;
	return close(fd) == 0 && is_written;
}

/* An outdated copy must not stay, because `corosync -t` would report changes that are in use. */
static void
copy_write(void *job)
{
	struct copy *copy = job;
	char path[COPY_PATH_MAX];

	copy->error = state_file_write(copy->dir, copy->name, copy->text, copy->len, true);
	if (copy->error == 0)
		return;
	(void) snprintf(path, sizeof path, "%s/%s", copy->dir, copy->name);
	if (copy_overwrite(copy, path))
		copy->error = 0;
	else
		(void) unlink(path);
}

static void
copy_done(void *, void *job)
{
	const struct copy *copy = job;

	if (copy->error < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_INFO, "%s/%s cannot be written, so "
		    "'corosync -t' does not show what has changed: %s", copy->dir, copy->name,
		    strerror(-copy->error));
}

/* Users and groups of all files, as one more section each. */
static void
ids_print(FILE *to, const char *key, const struct config_ids *ids)
{
	for (size_t i = 0; i < ids->count; i++)
		(void) fprintf(to, "uidgid {\n\t%s: %" PRIu32 "\n\trights: %s\n}\n", key,
		    ids->id[i], ids->rights[i] == CONFIG_MAY_CHANGE ? "change" : "connect");
}

static void
replica_print(FILE *to, const struct config *config, const struct config_replica *replica)
{
	char text[REPLICA_TEXT_BYTES];

	(void) fprintf(to, "uidgid {\n\treplicas: %s\n",
	    replica_name_text(replica->name.bytes, replica->name.len, text));
	for (size_t i = replica->users.first; i < replica->users.end; i++)
		(void) fprintf(to, "\tuid: %" PRIu32 "\n", config->users.id[i]);
	for (size_t i = replica->groups.first; i < replica->groups.end; i++)
		(void) fprintf(to, "\tgid: %" PRIu32 "\n", config->groups.id[i]);
	(void) fputs("}\n", to);
}

static void
content_print(FILE *to, const struct daemon *d, enum reload_copy kind, const char *text, size_t len)
{
	const struct plan_view view = start_view(d->start);

	if (kind == RELOAD_COPY_KEY) {
		if (d->keys.own != nullptr)
			(void) fwrite(crypto_print(d->keys.own), 1, CRYPTO_PRINT_BYTES, to);
		return;
	}
	if (kind == RELOAD_COPY_PLAN) {
		plan_file_print(to, &view);
		return;
	}
	(void) fwrite(text, 1, len, to);
	(void) fputc('\n', to);
	ids_print(to, "uid", &d->config.users);
	ids_print(to, "gid", &d->config.groups);
	for (size_t i = 0; i < d->config.replicas.count; i++)
		replica_print(to, &d->config, &d->config.replicas.entry[i]);
}

void
reload_copy_write(const struct daemon *d, enum reload_copy kind, const char *text, size_t len)
{
	struct copy *copy = calloc(1, sizeof *copy);
	FILE *to = copy == nullptr ? nullptr : open_memstream(&copy->text, &copy->len);
	int r = -ENOMEM;

	if (to != nullptr) {
		content_print(to, d, kind, text, len);
		r = fclose(to) == 0 ? 0 : -ENOMEM;
		copy->job = (struct work_job) { .run = copy_write, .done = copy_done,
		    .release = copy_free, .owner = &queues[kind] };
		copy->dir = d->instance.run_dir;
		copy->name = copy_name[kind];
	}
	work_abandon(&queues[kind]);
	if (r == 0)
		r = work_add(&queues[kind], &copy->job);
	else if (copy != nullptr)
		copy_free(copy);
	if (r < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_INFO, "There is no copy of the configuration for "
		    "'corosync -t': %s", strerror(-r));
}

void
reload_plan_write(const struct daemon *d)
{
	reload_copy_write(d, RELOAD_COPY_PLAN, nullptr, 0);
}

void
reload_copy_remove(const struct daemon *d)
{
	char path[COPY_PATH_MAX];

	for (size_t kind = 0; kind < RELOAD_COPIES; kind++) {
		work_abandon(&queues[kind]);
		(void) snprintf(path, sizeof path, "%s/%s", d->instance.run_dir, copy_name[kind]);
		(void) unlink(path);
	}
}

/* --- corosync -t ----------------------------------------------------------------------------- */

struct comparison {
	const struct config *now, *next;
	unsigned int reload_count, restart_count;
	struct json_object *changes;	/* NULL: no JSON is printed */
	bool blocked;
	bool breaks_link;
};

static void
change_print(struct comparison *c, const struct config_change *change, enum config_need need)
{
	static const char *const needs[] = { "reload", "restart", "restart, blocks a reload",
	    "restart, all nodes together" };

	if (c->changes != nullptr)
		daemon_json_change(c->changes, change->key, need);
	if (c->reload_count + c->restart_count == 0)
		(void) fprintf(stderr, "changes that the running daemon does not have yet:\n");
	(void) fprintf(stderr, "  %s: %s -> %s (%s)\n", change->key,
	    change->before[0] != '\0' ? change->before : "(none)",
	    change->after[0] != '\0' ? change->after : "(none)", needs[need]);
	c->blocked |= need > CONFIG_NEEDS_RESTART;
	c->restart_count += need != CONFIG_NEEDS_RELOAD;
	c->reload_count += need == CONFIG_NEEDS_RELOAD;
}

static void
comparison_end(const struct comparison *c)
{
	if (c->restart_count > 0)
		(void) fprintf(stderr, "corosync: %u of %u changes need a restart of the daemons, "
		    "and %s\n", c->restart_count, c->restart_count + c->reload_count, c->blocked
		    ? "a reload is refused until then" : "a reload applies only the others");
	else if (c->breaks_link)
		(void) fprintf(stderr, "corosync: a running cluster refuses to reload this file, "
		    "because it leaves a link down\n");
	else if (c->reload_count > 0)
		(void) fprintf(stderr, "corosync: 'corosync-cfgtool -R' applies the changes when "
		    "all nodes have the file\n");
	else
		(void) fprintf(stderr, "corosync: the running daemon has the same settings\n");
}

/* Returns the length of the fingerprint of the key in use, which is 0 without encryption; or -errno
 * if it is not known. */
static int
fingerprint_read(const struct daemon *d, uint8_t print[CRYPTO_PRINT_BYTES])
{
	char path[COPY_PATH_MAX];
	FILE *from;
	size_t len;

	(void) snprintf(path, sizeof path, "%s/%s", d->instance.run_dir,
	    copy_name[RELOAD_COPY_KEY]);
	from = fopen(path, "re");
	if (from == nullptr)
		return -errno;
	len = fread(print, 1, CRYPTO_PRINT_BYTES, from);
	(void) fclose(from);
	return (int) len;
}

static bool
is_key_file_new(const struct daemon *d, const struct crypto *key)
{
	uint8_t print[CRYPTO_PRINT_BYTES];

	return fingerprint_read(d, print) == (int) sizeof print
	    && memcmp(print, crypto_print(key), sizeof print) != 0;
}

/* On loopback, the default depends on the key file, which may have come or gone since the start. */
static void
default_key_compare(const struct daemon *d, const struct reload_file *now,
    struct comparison *comparison)
{
	static const struct config_change came = { "totem.key", "", "a secret" };
	static const struct config_change went = { "totem.key", "a secret", "" };
	const bool encrypts = d->config.cipher != CONFIG_CIPHER_NONE;
	uint8_t print[CRYPTO_PRINT_BYTES];
	const int len = fingerprint_read(d, print);

	if (!d->config.sealing.is_default)
		return;
	if (len > 0 && !encrypts)
		change_print(comparison, &went, CONFIG_NEEDS_STOP);
	else if (len == 0 && encrypts && config_is_on_loopback(&now->config))
		change_print(comparison, &came, CONFIG_NEEDS_RELOAD);
}

static void
key_compare(const struct daemon *d, const struct reload_file *now, struct comparison *comparison)
{
	const bool own_file = d->config.sealing.key[0] == '\0';
	struct config_change change = { "totem.key", "a secret", "another secret" };
	char why[KEY_FILE_WHY_MAX];
	struct crypto *next;
	bool equal;

	if (now->key == nullptr || d->config.cipher != now->config.cipher
	    || daemon_key_load(&d->config, &next, why) < 0)
		return;
	equal = daemon_key_equal(now->key, next) && !(own_file && is_key_file_new(d, next));
	(void) crypto_free(next);
	if (equal)
		return;
	if (own_file)
		(void) snprintf(change.after, sizeof change.after, "a newer file");
	change_print(comparison, &change, CONFIG_NEEDS_RELOAD);
}

/* Returns the settings that decide what needs a restart.  Their copy may be missing. */
static const struct config *
started_load(const struct daemon *d, struct reload_file *started, struct reload_file *now)
{
	char path[COPY_PATH_MAX];

	(void) snprintf(path, sizeof path, "%s/%s", d->instance.run_dir,
	    copy_name[RELOAD_COPY_STARTED]);
	reload_file_load(started, path, d->start_dir);
	if (started->result < 0 || now->result < 0)
		return &now->config;
	now->result = reload_fixed_keep(&started->config, started->keys, now);
	return &started->config;
}

void
reload_compare_print(struct daemon *d, struct json_object *changes)
{
	char path[COPY_PATH_MAX];
	struct reload_file *now = calloc(1, sizeof *now), *started = calloc(1, sizeof *started);
	struct comparison comparison = { .next = &d->config, .changes = changes };
	struct config_change change = { .key = "" };
	struct kv *next = kv_new(KV_CLIENT_BYTES_MAX);

	(void) snprintf(path, sizeof path, "%s/%s", d->instance.run_dir,
	    copy_name[RELOAD_COPY_USED]);
	if (now != nullptr && started != nullptr && next != nullptr
	    && instance_is_running(&d->instance)
	    && access(path, R_OK) == 0) {
		reload_file_load(now, path, d->start_dir);
		comparison.now = started_load(d, started, now);
		if (now->result == 0 && daemon_keys_of_file(next, &d->config, d->config_text,
		    d->config_len) == 0) {
			while (reload_change_next(now->keys, next, &change))
				change_print(&comparison, &change,
				    config_change_needs(&change, comparison.now, comparison.next));
			key_compare(d, now, &comparison);
			default_key_compare(d, now, &comparison);
			comparison.breaks_link = config_link_fault_new(&now->config, &d->config,
			    &d->reports) != nullptr;
			comparison_end(&comparison);
		}
	}
	(void) reload_file_free(now);
	(void) reload_file_free(started);
	(void) kv_free(next);
}
