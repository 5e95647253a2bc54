/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The lines of Corosync 3 about the ring: retransmissions, a late token, a pause and the
 * membership.  Where one of them ends with a blank there, it does so here.
 */
#include <inttypes.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/clock.h>
#include "exec/observer/internal.h"

#define IDS_BYTES	(TOTEM_NODES_MAX * 11u + 1u)

/* --- retransmissions --- */

/* A single retransmission is normal under load, so only the second one lists a frame. */
void
alerts_retransmit(struct alerts *alerts, uint32_t seq)
{
	uint64_t *known = &alerts->frame[seq % ALERT_FRAMES_MAX];
	const bool is_repeated = *known == (uint64_t) seq + 1;

	*known = (uint64_t) seq + 1;
	if (!is_repeated || alerts->list_count == ALERT_LIST_MAX)
		return;
	for (size_t i = 0; i < alerts->list_count; i++)
		if (alerts->list[i] == seq)
			return;
	alerts->list[alerts->list_count++] = seq;
}

static void
retransmits_say(struct observer *o, uint64_t now_ns)
{
	struct alerts *alerts = &o->alerts;
	struct text list = TEXT_NEW(ALERT_LIST_MAX * 9u + 1u);

	if (alerts->list_count == 0 || !alert_is_due(&alerts->list_full_ns, now_ns))
		return;
	for (size_t i = 0; i < alerts->list_count; i++)
		text_add(&list, "%" PRIx32 " ", alerts->list[i]);
	alerts->list_count = 0;
	observer_log(o, "TOTEM", LOG_NOTICE, "Retransmit List: %s", list.str);
}

/* --- delays --- */

static void
pause_say(struct observer *o, uint64_t now_ns, uint64_t late_ns)
{
	const uint64_t threshold_ns = o->config.late_warning_ns;

	if (late_ns <= threshold_ns || !alert_is_due(&o->alerts.pause_full_ns, now_ns))
		return;
	observer_log(o, "MAIN", LOG_WARNING, "Corosync main process was not scheduled (@%" PRIu64
	    ") for %.4f ms (threshold is %.4f ms). Consider token timeout increase.",
	    clock_read_ns(CLOCK_REALTIME) / MS_NS, (double) late_ns / (double) MS_NS,
	    (double) threshold_ns / (double) MS_NS);
}

/* token_watch.c finds a late token. */
static void
token_say(struct observer *o, uint64_t now_ns)
{
	struct alerts *alerts = &o->alerts;

	if (alerts->said_token_ns == o->config.watch->said_token_ns)
		return;
	alerts->said_token_ns = o->config.watch->said_token_ns;
	if (alert_is_due(&alerts->token_full_ns, now_ns))
		observer_log(o, "TOTEM", LOG_NOTICE, "Token has not been received in %" PRIu64
		    " ms ", o->config.watch->said_late_ns / MS_NS);
}

void
alerts_turn(struct observer *o, uint64_t now_ns)
{
	const uint64_t due_ns = o->history.due_ns;
	const uint64_t late_ns = due_ns != 0 && now_ns > due_ns ? now_ns - due_ns : 0;

	pause_say(o, now_ns, late_ns);
	token_say(o, now_ns);
	retransmits_say(o, now_ns);
	alerts_links_turn(o, now_ns, late_ns);
}

/* --- the membership --- */

void
alerts_notice(struct observer *o, const struct totem_output *output)
{
	if (output->notice == TOTEM_NOTICE_PATH_DOWN)
		alerts_link_failed(o, output->node, output->link);
}

static bool
has_moved(const struct observer *o, uint32_t node_id)
{
	for (size_t i = 0; i < o->notices.moved_count; i++)
		if (o->notices.moved[i].node_id == node_id)
			return true;
	return false;
}

/* With `only_changes`, the nodes that have moved from the previous ring to this one are omitted. */
static void
sync_say(struct observer *o, const char *what, const struct totem_member *member, size_t count,
    bool only_changes)
{
	struct text ids = TEXT_NEW(IDS_BYTES);
	size_t listed_count = 0;

	for (size_t i = 0; i < count; i++) {
		if (only_changes && has_moved(o, member[i].node_id))
			continue;
		text_add(&ids, " %" PRIu32, member[i].node_id);
		listed_count++;
	}
	if (listed_count > 0)
		observer_log(o, "QUORUM", LOG_NOTICE, "Sync %s[%zu]:%s", what, listed_count,
		    ids.str);
}

void
alerts_configuration(struct observer *o, const struct totem_configuration *config)
{
	struct alerts *alerts = &o->alerts;
	/* A node that no peer accepts forms single-node rings repeatedly.  They are not logged. */
	const bool stays_alone = config->member_count == 1 && o->notices.previous_count == 1;

	if (config->kind != TOTEM_REGULAR)
		return;
	for (size_t i = 0; i < config->left_count; i++)
		if (config->left[i].how == TOTEM_CAUSE_LEFT)
			observer_log(o, "CFG", LOG_NOTICE, "Node %" PRIu32 " was shut down by "
			    "sysadmin", config->left[i].node_id);
	/* Each ring numbers its frames anew. */
	memset(alerts->frame, 0, sizeof alerts->frame);
	alerts_links_configuration(o, config);
	if (stays_alone)
		return;
	sync_say(o, "members", config->members, config->member_count, false);
	sync_say(o, "joined", config->members, config->member_count, true);
	sync_say(o, "left", o->notices.previous, o->notices.previous_count, true);
}
