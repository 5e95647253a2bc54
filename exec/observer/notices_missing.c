/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Log lines about data frames that some members do not receive.  They begin with the words that
 * Corosync 3 logs for this fault.
 */
#include <inttypes.h>

#include "exec/observer/internal.h"

/* With transport udp, messages travel by multicast and the token by unicast. */
static void
lost_add(struct text *line, const struct observer *o, const char *path)
{
	text_add(line, " Are large packets lost on %s? See netmtu and the path's MTU.", path);
	if (observed_net(o)->kind == NET_UDP && !observed_net(o)->broadcast)
		text_add(line, " Or does a switch not forward multicast there? Switches with IGMP"
		    " snooping need a querier. With transport: udpu no multicast is needed.");
}

static void
quarantine_add(struct text *line, uint64_t span_ns)
{
	text_add(line, " The cluster continues without it for %" PRIu64 " s, or until its corosync "
	    "is restarted.", span_ns / SEC_NS);
}

void
notices_missing_text(const struct observer *o, const struct totem_output *output, struct text *line)
{
	text_add(line, "FAILED TO RECEIVE: ");
	if (output->notice == TOTEM_NOTICE_FAILED_TO_RECEIVE) {
		text_add(line, "some messages do not reach node %" PRIu32 ", although the token"
		    " does.", output->node);
		quarantine_add(line, output->value);
		lost_add(line, o, "its path");
	} else if (output->notice == TOTEM_NOTICE_NOT_SENT) {
		text_add(line, "some messages of node %" PRIu32 " reach no other node, although it"
		    " answers probes.", output->node);
		quarantine_add(line, output->value);
		lost_add(line, o, "its path");
	} else if (output->notice == TOTEM_NOTICE_NOT_RECEIVED) {
		text_add(line, "some messages of this node reach no other node, although the token "
		    "does. The other nodes continue without this node for a while.");
		lost_add(line, o, "this node's path");
	} else {
		text_add(line, "node %" PRIu32 " reports that some messages do not reach this "
		    "node. The other nodes continue without this node for a while.", output->node);
		lost_add(line, o, "this node's path");
	}
}
