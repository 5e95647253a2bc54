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
#include "exec/ring/shell_internal.h"

#define IDS_BYTES	(TOTEM_NODES_MAX * 11u + 1u)

/* --- retransmissions --- */

/* A single retransmission is normal under load, so only the second one lists a frame. */
void
shell_alerts_retransmit(struct shell_alerts *alerts, uint32_t seq)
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
retransmits_say(struct shell *shell, uint64_t now_ns)
{
	struct shell_alerts *alerts = &shell->tally.alerts;
	struct text list = TEXT_NEW(ALERT_LIST_MAX * 9u + 1u);

	if (alerts->list_count == 0 || !alert_is_due(&alerts->list_full_ns, now_ns))
		return;
	for (size_t i = 0; i < alerts->list_count; i++)
		text_add(&list, "%" PRIx32 " ", alerts->list[i]);
	alerts->list_count = 0;
	shell_log(shell, "TOTEM", LOG_NOTICE, "Retransmit List: %s", list.str);
}

/* --- delays --- */

static void
pause_say(struct shell *shell, uint64_t now_ns, uint64_t late_ns)
{
	const uint64_t threshold_ns = shell->config.late_warning_ns;

	if (late_ns <= threshold_ns || !alert_is_due(&shell->tally.alerts.pause_full_ns, now_ns))
		return;
	shell_log(shell, "MAIN", LOG_WARNING, "Corosync main process was not scheduled (@%" PRIu64
	    ") for %.4f ms (threshold is %.4f ms). Consider token timeout increase.",
	    clock_read_ns(CLOCK_REALTIME) / MS_NS, (double) late_ns / (double) MS_NS,
	    (double) threshold_ns / (double) MS_NS);
}

/* token_watch.c logs a late token as a warning.  This function adds Corosync 3's notice. */
static void
token_say(struct shell *shell, uint64_t now_ns)
{
	struct shell_alerts *alerts = &shell->tally.alerts;

	if (alerts->said_token_ns == shell->watch.said_token_ns)
		return;
	alerts->said_token_ns = shell->watch.said_token_ns;
	if (alert_is_due(&alerts->token_full_ns, now_ns))
		shell_log(shell, "TOTEM", LOG_NOTICE, "Token has not been received in %" PRIu64
		    " ms ", shell->watch.said_late_ns / MS_NS);
}

void
shell_alerts_turn(struct shell *shell, uint64_t now_ns)
{
	const uint64_t due_ns = shell->tally.history.due_ns;
	const uint64_t late_ns = due_ns != 0 && now_ns > due_ns ? now_ns - due_ns : 0;

	pause_say(shell, now_ns, late_ns);
	token_say(shell, now_ns);
	retransmits_say(shell, now_ns);
	alerts_links_turn(shell, now_ns, late_ns);
}

/* --- the membership --- */

/* shell_log.c logs this event as a warning.  This function adds Corosync 3's notice, but omits its
 * end, which names a token timeout and a consensus wait that do not apply here. */
static void
failure_say(struct shell *shell)
{
	struct shell_alerts *alerts = &shell->tally.alerts;

	if (!alerts->failure_said && alert_is_due(&alerts->failure_full_ns, shell_now_ns()))
		shell_log(shell, "TOTEM", LOG_NOTICE, "A processor failed, forming new "
		    "configuration.");
	alerts->failure_said = true;
}

void
shell_alerts_notice(struct shell *shell, const struct totem_output *output)
{
	if (output->notice == TOTEM_NOTICE_PATH_DOWN)
		alerts_link_failed(shell, output->node, output->link);
	else if (output->notice == TOTEM_NOTICE_CONDEMNED
	    || output->notice == TOTEM_NOTICE_TOKEN_LOST)
		failure_say(shell);
}

static bool
has_moved(const struct shell *shell, uint32_t node_id)
{
	for (size_t i = 0; i < shell->moved_count; i++)
		if (shell->moved[i].node_id == node_id)
			return true;
	return false;
}

/* With `only_changes`, the nodes that have moved from the previous ring to this one are omitted. */
static void
sync_say(struct shell *shell, const char *what, const struct totem_member *member, size_t count,
    bool only_changes)
{
	struct text ids = TEXT_NEW(IDS_BYTES);
	size_t listed_count = 0;

	for (size_t i = 0; i < count; i++) {
		if (only_changes && has_moved(shell, member[i].node_id))
			continue;
		text_add(&ids, " %" PRIu32, member[i].node_id);
		listed_count++;
	}
	if (listed_count > 0)
		shell_log(shell, "QUORUM", LOG_NOTICE, "Sync %s[%zu]:%s", what, listed_count,
		    ids.str);
}

void
shell_alerts_configuration(struct shell *shell, const struct totem_configuration *config)
{
	struct shell_alerts *alerts = &shell->tally.alerts;
	/* A node that no peer accepts forms single-node rings repeatedly.  They are not logged. */
	const bool stays_alone = config->member_count == 1 && shell->previous_count == 1;

	if (config->kind != TOTEM_REGULAR)
		return;
	for (size_t i = 0; i < config->left_count; i++)
		if (config->left[i].how == TOTEM_CAUSE_LEFT)
			shell_log(shell, "CFG", LOG_NOTICE, "Node %" PRIu32 " was shut down by "
			    "sysadmin", config->left[i].node_id);
		else
			failure_say(shell);
	alerts->failure_said = false;
	/* Each ring numbers its frames anew. */
	memset(alerts->frame, 0, sizeof alerts->frame);
	alerts_links_configuration(shell, config);
	if (stays_alone)
		return;
	sync_say(shell, "members", config->members, config->member_count, false);
	sync_say(shell, "joined", config->members, config->member_count, true);
	sync_say(shell, "left", shell->previous, shell->previous_count, true);
}
