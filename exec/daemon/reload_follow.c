/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Clients can change keys of totem and logging in the store, for example with corosync-cmapctl.
 * This applies them to this daemon, until the next reload.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/config/value.h"
#include "exec/log/log.h"
#include "exec/daemon/nodes.h"
#include "exec/daemon/reload_internal.h"

#define SOURCE		"cmap"	/* where a wrong value stands, for the log */
#define SUBSYS_PREFIX	"logging.logger_subsys."
#define NOTABLE_NS	(10 * SEC_NS)	/* by which the failure timeout falls */

/* Engines and their clients rely on the end of a lease, so a granted one cannot be shortened. */
static void
timeout_report(const struct config *now, const struct config *next)
{
	const uint64_t old_ns = totem_verdict_ns(&now->timing);
	const uint64_t new_ns = totem_verdict_ns(&next->timing);
	char text[CONFIG_TEXT_MAX];

	config_timing_text(next, text);
	if (new_ns != old_ns)
		log_line(LOG_SUBSYS_TOTEM, LOG_NOTICE, "%s", text);
	if (old_ns > new_ns + NOTABLE_NS)
		log_line(LOG_SUBSYS_TOTEM, LOG_WARNING, "The previous, longer failure timeout "
		    "still applies for %" PRIu64 " s. If a node fails during that time, the others "
		    "have no quorum until it has passed.", old_ns / SEC_NS + 1);
}

void
reload_settings_take(struct reload *reload, const struct config *next)
{
	struct daemon *d = reload->daemon;

	timeout_report(&d->config, next);
	config_change_take(&d->config, next);
	nodes_change(d, next);
	shell_nodes_learning_set(d->shell, config_admits_unlisted(&d->config));
	daemon_links_apply(d);
	daemon_timing_apply(d);
	totem_window_set(shell_totem(d->shell), config_window_in_use(next));
	log_change();
}

/* --- from keys to settings ------------------------------------------------------------------- */

static void
value_take(struct reload *reload, struct config *config, const struct config_key *row, void *base,
    const char *key, struct config_reports *reports)
{
	char text[CONFIG_LINE_MAX + 1];
	const struct config_event event = { .section = row->section, .key = row->key,
	    .value = text };
	struct cs_value value;

	if (kv_get(reload->daemon->store, key, &value) < 0)
		return;
	reload_value_text(&value, text, sizeof text);
	config_value_set(config, row, base, &event, SOURCE, reports);
}

/* The place for the settings of a subsystem.  NULL: there are too many. */
static struct config_log *
subsys_obtain(struct config *config, const char *name)
{
	struct config_log *log;

	for (size_t i = 0; i < config->subsys_count; i++)
		if (strcmp(config->subsys[i].subsys, name) == 0)
			return &config->subsys[i];
	if (config->subsys_count == CONFIG_SUBSYS_MAX)
		return nullptr;
	log = &config->subsys[config->subsys_count++];
	config_log_unset(log);
	(void) snprintf(log->subsys, sizeof log->subsys, "%s", name);
	return log;
}

/* The subsystem of a key, which has its name, as in logger_subsys.TOTEM.debug, or a number, as in
 * logger_subsys.0.debug.  Then logger_subsys.0.subsys has the name. */
static void
subsys_name(struct reload *reload, const char *key, const char *last_dot,
    char ret_name[CS_STORE_KEY_MAX + 1])
{
	char named_by[2 * CS_STORE_KEY_MAX];
	struct cs_value value;

	(void) snprintf(ret_name, CS_STORE_KEY_MAX + 1, "%.*s",
	    (int) (last_dot - key) - (int) strlen(SUBSYS_PREFIX), key + strlen(SUBSYS_PREFIX));
	(void) snprintf(named_by, sizeof named_by, "%.*s.subsys", (int) (last_dot - key), key);
	if (kv_get(reload->daemon->store, named_by, &value) == 0 && value.type == CS_VALUE_STRING)
		(void) snprintf(ret_name, CS_STORE_KEY_MAX + 1, "%s", (const char *) value.data);
}

static void
subsystems_take(struct reload *reload, struct config *config, struct config_reports *reports)
{
	char name[CS_STORE_KEY_MAX + 1];
	struct cs_value value;
	const char *key = "";

	while (kv_next(reload->daemon->store, SUBSYS_PREFIX, key, &key, &value) == 0) {
		const struct config_key *row = config_change_row(key);
		const char *dot = strrchr(key, '.');
		struct config_log *log;

		if (row == nullptr || row->effect != CONFIG_USED || strcmp(row->key, "subsys") == 0
		    || dot < key + strlen(SUBSYS_PREFIX))
			continue;
		subsys_name(reload, key, dot, name);
		log = subsys_obtain(config, name);
		if (log != nullptr)
			value_take(reload, config, row, log, key, reports);
	}
}

/* All settings that need no restart. */
static void
settings_read(struct reload *reload, struct config *config, struct config_reports *reports)
{
	char key[CONFIG_NAME_MAX + 1];
	struct cs_value token;

	for (size_t i = 0; i < config_key_count; i++) {
		const struct config_key *row = &config_keys[i];

		if ((row->is & CONFIG_RELOAD) == 0 || row->effect != CONFIG_USED
		    || strcmp(row->section, "uidgid") == 0)
			continue;
		for (uint32_t link = 0; config_change_name(row, link, key); link++) {
			void *base = row->scope == CONFIG_SCOPE_LINK ? &config->link[link]
			    : row->scope == CONFIG_SCOPE_LOG ? &config->log : (void *) config;

			value_take(reload, config, row, base, key, reports);
		}
	}
	config->coefficient_written
	    = kv_get(reload->daemon->store, "totem.token_coefficient", &token) == 0;
	subsystems_take(reload, config, reports);
}

static bool
paths_absolute(const struct daemon *d, struct config *config)
{
	return daemon_path_absolute(d, config->log.logfile, sizeof config->log.logfile) == 0
	    && daemon_path_absolute(d, config->keyfile, sizeof config->keyfile) == 0;
}

static void
follow(void *argument)
{
	struct reload *reload = argument;
	struct daemon *d = reload->daemon;
	struct config *next = malloc(2 * sizeof *next);		/* and one for the defaults */
	struct config_reports reports = { .count = 0 };

	reload->follow_due = false;
	if (next == nullptr || config_reports_init(&reports) < 0) {
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The changed cmap keys have no effect: %s",
		    strerror(ENOMEM));
		free(next);
		return;
	}
	/* What has no key has its default. */
	*next = d->config;
	config_init(&next[1]);
	config_change_take(next, &next[1]);
	next->device_late_ns = d->config.device_late_ns;
	next->token_node_count = d->config.token_node_count;
	settings_read(reload, next, &reports);
	if (reports.error_count == 0)
		config_finish_timing(next, SOURCE, &reports);
	if (reports.error_count == 0)
		config_finish_logging(next, SOURCE, &reports);
	if (reports.error_count == 0 && paths_absolute(d, next))
		reload_settings_take(reload, next);
	for (size_t i = 0; i < reports.count; i++) {
		if (reports.report[i].kind == CONFIG_ERROR)
			log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The changed keys of totem and "
			    "logging have no effect: %s", reports.report[i].text);
		if (reports.report[i].kind == CONFIG_WARNING)
			log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "%s", reports.report[i].text);
	}
	config_reports_done(&reports);
	free(next);
}

/* --- changes of keys ------------------------------------------------------------------------- */

/* Some settings have an old and a new name, such as to_file and to_logfile.  When both are there,
 * the one that was changed last decides, and the other one gets its value. */
static void
other_name_set(struct reload *reload, const struct config_key *row,
    const struct cs_store_change *change)
{
	const int section_len = (int) (strlen(change->key) - strlen(row->key));
	struct kv *store = reload->daemon->store;
	char key[CS_STORE_KEY_MAX + 1];
	struct cs_value now, other_now;

	for (size_t i = 0; i < config_key_count; i++) {
		const struct config_key *other = &config_keys[i];

		if (other == row || other->effect != CONFIG_USED || other->scope != row->scope
		    || other->offset != row->offset || strcmp(other->section, row->section) != 0)
			continue;
		(void) snprintf(key, sizeof key, "%.*s%s", section_len, change->key, other->key);
		/* The value in the store is newer than the one in the change. */
		if (kv_get(store, change->key, &now) == 0 && kv_get(store, key, &other_now) == 0)
			(void) kv_set(store, KV_DAEMON, key, &now);
	}
}

/* The change of one setting is often that of several keys. */
static void
on_changed(void *instance, const struct cs_store_change *change)
{
	struct reload *reload = instance;
	const struct config_key *row = config_change_row(change->key);

	if (row == nullptr || (row->is & CONFIG_RELOAD) == 0)
		return;
	other_name_set(reload, row, change);
	if (reload->follow_due)
		return;
	reload->follow_due = qb_loop_job_add(reload->daemon->loop, QB_LOOP_MED, reload, follow)
	    == 0;
}

int
reload_follow_begin(struct reload *reload)
{
	static const char *const prefix[] = { "totem.", "logging." };
	int r = 0;

	reload->owner = (struct kv_owner) { .instance = reload, .changed = on_changed };
	for (size_t i = 0; r == 0 && i < sizeof prefix / sizeof prefix[0]; i++)
		r = kv_track(reload->daemon->store, &reload->owner, prefix[i],
		    CS_STORE_ALL_EVENTS | CS_STORE_PREFIX, &reload->track[i]);
	return r;
}

void
reload_follow_end(struct reload *reload)
{
	kv_disown(reload->daemon->store, &reload->owner);
	if (reload->follow_due)
		(void) qb_loop_job_del(reload->daemon->loop, QB_LOOP_MED, reload, follow);
	reload->follow_due = false;
}
