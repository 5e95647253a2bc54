/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The engines as programs see them: "runtime.services.NAME.state" is "running", or says why the
 * engine does not run.  Without memory a key keeps its old value.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <corosync/util/text.h>
#include "exec/services/engines_internal.h"

#define ALLOWED	"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-"

/* "runtime.services.NAME.KEY".  The name may be that of a file. */
static const char *
service_key(const char *name, const char *key, char text[CS_STORE_KEY_MAX + 1])
{
	struct text out = text_begin(text, CS_STORE_KEY_MAX + 1);

	text_add(&out, "runtime.services.%.64s", name);
	for (size_t at = strlen("runtime.services."); text[at] != '\0'; at++) {
		if (strchr(ALLOWED, text[at]) == nullptr)
			text[at] = '_';
	}
	text_add(&out, ".%s", key);
	return text;
}

void
engine_keys_running(struct engines *set, const struct cs_engine *engine)
{
	struct kv *store = set->config.store;
	char key[CS_STORE_KEY_MAX + 1], name[CS_STORE_KEY_MAX + 1];

	(void) kv_set_u16(store, service_key(engine->name, "service_id", key),
	    engine->service_id);
	(void) kv_set_text(store, service_key(engine->name, "state", key), "running");
	(void) snprintf(key, sizeof key, "internal_configuration.service.%u.name",
	    engine->service_id);
	(void) snprintf(name, sizeof name, "corosync_%s", engine->name);
	(void) kv_set_text(store, key, name);
	(void) snprintf(key, sizeof key, "internal_configuration.service.%u.ver",
	    engine->service_id);
	(void) kv_set_u32(store, key, 0);
}

void
engine_keys_unlist(struct engines *set, const struct cs_engine *engine)
{
	char prefix[CS_STORE_KEY_MAX + 1];

	(void) snprintf(prefix, sizeof prefix, "internal_configuration.service.%u.",
	    engine->service_id);
	kv_remove_all(set->config.store, prefix);
}

void
engine_keys_stopped(struct engines *set, const char *name, const char *why)
{
	char key[CS_STORE_KEY_MAX + 1];

	(void) kv_set_text(set->config.store, service_key(name, "state", key), why);
}

/* --- messages that each engine sent to the ring, and got from it: computed --- */

static const char *const counters[] = { "rx", "tx" };

/* Puts the first such key behind `after`, or that key itself, into `counter_key`.  0 or -ENOENT. */
static int
counter_find(struct engines *set, const char *after, bool equal, struct cs_value *ret_value)
{
	const uint64_t *found = nullptr;
	char key[CS_STORE_KEY_MAX + 1], *best = set->counter_key;

	for (size_t i = 0; i < 2 * set->count; i++) {
		const struct cs_host *host = set->host[i / 2];
		int order = strcmp(service_key(host->engine.name, counters[i % 2], key), after);

		if (equal ? order != 0 : order <= 0 || (found != nullptr && strcmp(key, best) > 0))
			continue;
		found = i % 2 == 0 ? &host->delivered_count : &host->sent_count;
		memcpy(best, key, sizeof key);
		*ret_value = (struct cs_value) { CS_VALUE_UINT64, found, sizeof *found };
	}
	return found == nullptr ? -ENOENT : 0;
}

static int
counter_get(void *instance, const char *key, struct cs_value *ret_value)
{
	return counter_find(instance, key, /* equal= */ true, ret_value);
}

static int
counter_next(void *instance, const char *after, const char **ret_key, struct cs_value *ret_value)
{
	struct engines *set = instance;
	const int r = counter_find(set, after, /* equal= */ false, ret_value);

	if (r == 0)
		*ret_key = set->counter_key;
	return r;
}

/* An administrator wants a new ring: "runtime.force_gather" is not "no" any more. */
static void
on_changed(void *instance, const struct cs_store_change *change)
{
	struct engines *set = instance;

	if (change->new_value.type == CS_VALUE_STRING
	    && strcmp(change->new_value.data, "no") == 0)
		return;
	set->gather_wanted = !engines_have_no_ring(set);
	(void) kv_set_text(set->config.store, change->key, "no");
	set->config.wake(set->config.host);
}

int
engine_keys_provide(struct engines *set)
{
	static const struct cs_provider provider = { .size = sizeof provider, .get = counter_get,
	    .next = counter_next };
	struct kv *store = set->config.store;
	uint64_t track_id;
	int r;

	set->counter_owner = (struct kv_owner) { .instance = set, .changed = on_changed };
	r = kv_provide(store, &set->counter_owner, "runtime.services.", &provider);
	if (r == 0)
		r = kv_set_text(store, "runtime.force_gather", "no");
	if (r == 0)
		r = kv_track(store, &set->counter_owner, "runtime.force_gather",
		    CS_STORE_ADD | CS_STORE_MODIFY, &track_id);
	return r;
}
