/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A program for Corosync 3 may conclude from a message that comes back that each member of the ring
 * ran a moment ago.  Pacemaker then reports a fence as done, and Proxmox reads a renamed file on
 * another node.  So this node withholds its consent to any bypass
 *
 *   - from the JOIN to the DEPART of a local process that has not allowed it, and
 *   - while a forbidden group has a member on any node.
 *
 * That ends a bypass only within a rotation of the token, and a message could come back sooner.  So
 * the JOIN of such a process is a SAFE message, which waits until a bypassed node has caught up or
 * is excluded.
 */
#include <inttypes.h>
#include <stdio.h>
#include <syslog.h>

#include <corosync/util/escape.h>
#include "exec/engines/cpg/cpg_engine.h"

#define ALLOWED_KEY	"totem.bypass_allowed_groups"
#define FORBIDDEN_KEY	"totem.bypass_forbidden_groups"
#define FENCING_LIST	"stonith-ng dlm:controld"	/* forbidden, whatever the keys say */
#define SEPARATORS	" \t,\"'"
#define SHOWN_NUL	"\\x00"	/* ends many names in the output of corosync-cpgtool */
#define NAME_TEXT_BYTES	TEXT_ESCAPED_MAX(CPG_NAME_BYTES_MAX)
#define WHY_BYTES	(NAME_TEXT_BYTES + 64)

/* --- lists of groups ----------------------------------------------------------------------- */

static const char *
list_get(const struct cpg_engine *engine, const char *key)
{
	struct cs_value value;

	return engine->ops->store(engine->host)->get(engine->host, key, &value) == 0
	    && value.type == CS_VALUE_STRING ? value.data : "";
}

/* Takes the next name from a list, and fills the rest of its value with NUL.  False: it ends. */
static bool
list_next(const char **list, struct cpg_group_name *ret_name)
{
	const size_t nul_len = strlen(SHOWN_NUL);
	const char *name;
	size_t len;

	do {
		name = *list + strspn(*list, SEPARATORS);
		len = strcspn(name, SEPARATORS);
		*list = name + len;
		if (len > nul_len && memcmp(*list - nul_len, SHOWN_NUL, nul_len) == 0)
			len -= nul_len;
	} while (len > CPG_NAME_BYTES_MAX);
	*ret_name = (struct cpg_group_name) { .len = (uint8_t) len };
	memcpy(ret_name->value, name, len);
	return len > 0;
}

static bool
list_has(const char *list, const struct cpg_group_name *name)
{
	struct cpg_group_name listed;

	while (list_next(&list, &listed))
		if ((name->len == listed.len || name->len == listed.len + 1)
		    && memcmp(name->value, listed.value, name->len) == 0)
			return true;
	return false;
}

static bool
has_member(const struct cpg_engine *engine, struct cpg_group_name name)
{
	for (int nul = 0; nul <= 1 && name.len <= CPG_NAME_BYTES_MAX; nul++, name.len++) {
		const struct cpg_group *group = cpg_state_group(engine->state, &name);

		if (group != nullptr && group->member_count > 0)
			return true;
	}
	return false;
}

/* Finds the first group of the list that has a member on any node. */
static bool
list_find_used(const struct cpg_engine *engine, const char *list, struct cpg_group_name *ret_name)
{
	while (list_next(&list, ret_name))
		if (has_member(engine, *ret_name))
			return true;
	return false;
}

/* --- consent ------------------------------------------------------------------------------- */

static bool
group_is_forbidden(const struct cpg_engine *engine, const struct cpg_group_name *name)
{
	return list_has(FENCING_LIST, name) || list_has(list_get(engine, FORBIDDEN_KEY), name);
}

static bool
local_objects(const struct cpg_engine *engine, const struct cpg_local *local)
{
	return !local->allows_bypass && !list_has(list_get(engine, ALLOWED_KEY), &local->name);
}

/* Returns false if nothing stands against a bypass. */
static bool
refusal_find(const struct cpg_engine *engine, char why[static WHY_BYTES])
{
	const struct cpg_local *objector = TAILQ_FIRST(&engine->objectors);
	struct cpg_group_name name;
	char text[NAME_TEXT_BYTES];

	if (list_find_used(engine, FENCING_LIST, &name)
	    || list_find_used(engine, list_get(engine, FORBIDDEN_KEY), &name)) {
		(void) snprintf(why, WHY_BYTES, "the process group %s has a member",
		    text_escape(TEXT_NAME, name.value, name.len, text, sizeof text));
		return true;
	}
	if (objector == nullptr)
		return false;
	(void) snprintf(why, WHY_BYTES, "process %" PRIu32 " has not allowed it for the group %s",
	    objector->pid,
	    text_escape(TEXT_NAME, objector->name.value, objector->name.len, text, sizeof text));
	return true;
}

static void
consent_update(const struct cpg_engine *engine)
{
	static const uint32_t nobody[1];
	char why[WHY_BYTES];

	if (refusal_find(engine, why))
		engine->ops->spare_set(engine->host, nobody, 0, why);
	else
		engine->ops->spare_set(engine->host, nullptr, 0, nullptr);
}

static void
objection_set(struct cpg_engine *engine, struct cpg_local *local, bool objects)
{
	if (objects == local->objects)
		return;
	local->objects = objects;
	if (objects)
		TAILQ_INSERT_TAIL(&engine->objectors, local, objector_link);
	else
		TAILQ_REMOVE(&engine->objectors, local, objector_link);
}

enum cs_guarantee
cpg_bypass_join_guarantee(const struct cpg_engine *engine, const struct cpg_local *local)
{
	return local_objects(engine, local) || group_is_forbidden(engine, &local->name) ? CS_SAFE
	    : CS_AGREED;
}

void
cpg_bypass_local_begin(struct cpg_engine *engine, struct cpg_local *local)
{
	objection_set(engine, local, local_objects(engine, local));
	if (TAILQ_FIRST(&engine->objectors) == local)
		consent_update(engine);
}

void
cpg_bypass_local_end(struct cpg_engine *engine, struct cpg_local *local)
{
	const bool was_named = TAILQ_FIRST(&engine->objectors) == local;

	objection_set(engine, local, false);
	if (was_named)
		consent_update(engine);
}

void
cpg_bypass_group_changed(const struct cpg_engine *engine, const struct cpg_group_name *name)
{
	if (group_is_forbidden(engine, name))
		consent_update(engine);
}

/* --- the keys ------------------------------------------------------------------------------ */

static void
allowed_check(const struct cpg_engine *engine)
{
	struct cpg_group_name name;

	for (const char *list = FENCING_LIST; list_next(&list, &name);)
		if (list_has(list_get(engine, ALLOWED_KEY), &name))
			engine->ops->log(engine->host, LOG_WARNING, "The group %s in " ALLOWED_KEY
			    " is ignored, because fencing is not safe with a bypass.", name.value);
}

void
cpg_bypass_changed(void *instance, const struct cs_store_change *)
{
	struct cpg_engine *engine = instance;
	struct cpg_local *local;

	allowed_check(engine);
	for (size_t i = 0; i < CPG_LOCAL_BUCKETS; i++)
		LIST_FOREACH(local, &engine->by_id[i], same_id)
			objection_set(engine, local, local_objects(engine, local));
	consent_update(engine);
}

int
cpg_bypass_begin(struct cpg_engine *engine)
{
	const struct cs_store_ops *store = engine->ops->store(engine->host);
	uint64_t track_id;
	const int r = store->track(engine->host, ALLOWED_KEY, CS_STORE_ALL_EVENTS, &track_id);

	TAILQ_INIT(&engine->objectors);
	allowed_check(engine);
	return r < 0 ? r
	    : store->track(engine->host, FORBIDDEN_KEY, CS_STORE_ALL_EVENTS, &track_id);
}
