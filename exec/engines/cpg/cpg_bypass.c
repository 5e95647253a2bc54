/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Some programs conclude from a message that comes back that each member of the ring ran a moment
 * ago.  Pacemaker then reports a fence as done, and Proxmox reads a renamed file on another node.
 * So the token bypasses nobody while the group of such a program has a member on any node.
 *
 * Its JOIN is a SAFE message, which waits until a bypassed node has caught up or is excluded.  Each
 * node ends the bypass when it delivers the JOIN.
 */
#include <stdio.h>
#include <syslog.h>

#include <corosync/util/escape.h>
#include "exec/engines/cpg/cpg_engine.h"

#define KEY		"totem.bypass_forbidden_groups"
#define FENCING_LIST	"stonith-ng dlm:controld"
#define DEFAULT_LIST	FENCING_LIST " pve_dcdb_v1"
#define SEPARATORS	" \t,\"'"
#define SHOWN_NUL	"\\x00"	/* ends many names in the output of corosync-cpgtool */

static const char *
list_get(const struct cpg_engine *engine)
{
	struct cs_value value;

	return engine->ops->store(engine->host)->get(engine->host, KEY, &value) == 0
	    && value.type == CS_VALUE_STRING ? value.data : DEFAULT_LIST;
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

bool
cpg_bypass_is_forbidden(const struct cpg_engine *engine, const struct cpg_group_name *name)
{
	struct cpg_group_name listed;

	for (const char *list = list_get(engine); list_next(&list, &listed);)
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

void
cpg_bypass_look(const struct cpg_engine *engine)
{
	static const uint32_t nobody[1];
	char text[TEXT_ESCAPED_MAX(CPG_NAME_BYTES_MAX)], why[sizeof text + 40];
	struct cpg_group_name name;

	for (const char *list = list_get(engine); list_next(&list, &name);) {
		if (!has_member(engine, name))
			continue;
		(void) snprintf(why, sizeof why, "the process group %s has a member",
		    text_escape(TEXT_NAME, name.value, name.len, text, sizeof text));
		engine->ops->spare_set(engine->host, nobody, 0, why);
		return;
	}
	engine->ops->spare_set(engine->host, nullptr, 0, nullptr);
}

/* An administrator who adds a group may not know that the key replaces the default.  To leave
 * out Proxmox's group is a valid choice. */
static void
list_check(const struct cpg_engine *engine)
{
	struct cpg_group_name name;

	for (const char *list = FENCING_LIST; list_next(&list, &name);)
		if (!cpg_bypass_is_forbidden(engine, &name))
			engine->ops->log(engine->host, LOG_WARNING, "The key " KEY " lacks %s.  "
			    "Add it if this cluster runs Pacemaker or dlm, because their fencing "
			    "is not safe with a bypass.", name.value);
}

void
cpg_bypass_changed(void *instance, const struct cs_store_change *)
{
	list_check(instance);
	cpg_bypass_look(instance);
}

int
cpg_bypass_begin(const struct cpg_engine *engine)
{
	uint64_t track_id;

	list_check(engine);
	return engine->ops->store(engine->host)->track(engine->host, KEY, CS_STORE_ALL_EVENTS,
	    &track_id);
}
