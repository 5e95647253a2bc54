/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "exec/base/ns.h"
#include "exec/stats/token_watch.h"

/* Notes a late token, which the observer then logs. */
static void
delay_look(struct token_watch *watch, uint64_t now_ns)
{
	uint64_t last_ns = totem_stats(watch->totem)->token_last_ns;
	size_t count;

	if (now_ns < last_ns + watch->late_ns)
		return;
	/* A bypassed node gets no token, but answers to its requests. */
	watch->served_ns = ns_later(watch->served_ns, totem_bypass(watch->totem).served_ns);
	last_ns = ns_later(last_ns, watch->served_ns);
	(void) totem_members(watch->totem, &count);
	/* A single node waits for no token, and there is none while a ring is being formed. */
	if (count < 2 || totem_state(watch->totem) != TOTEM_OPERATIONAL || last_ns == 0
	    || now_ns < last_ns + watch->late_ns || last_ns == watch->said_token_ns)
		return;
	watch->said_token_ns = last_ns;		/* this delay is reported only once */
	watch->said_late_ns = now_ns - last_ns;
}

static void
averages_update(struct token_watch *watch, uint64_t now_ns)
{
	uint64_t last_ns = totem_stats(watch->totem)->token_last_ns;
	size_t room = totem_app_room(watch->totem);
	uint64_t waiting = room == 0 || room > TOTEM_APP_QUEUE_BYTES ? 0
	    : TOTEM_APP_QUEUE_BYTES - room;

	if (last_ns == watch->seen_token_ns)
		return;
	watch->seen_token_ns = last_ns;
	watch->work_ns += now_ns - last_ns - watch->work_ns / TOKEN_WATCH_COUNT;
	watch->waiting_bytes += waiting - watch->waiting_bytes / TOKEN_WATCH_COUNT;
}

void
token_watch_look(struct token_watch *watch, uint64_t now_ns)
{
	if (watch->late_ns != 0)
		delay_look(watch, now_ns);
	averages_update(watch, now_ns);
}
