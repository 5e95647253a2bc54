/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Log lines with the wording, subsystem and priority of Corosync 3, because existing alerts match
 * them.  Each is logged once for an event, so this daemon's own lines with the details use other
 * words.
 */
#ifndef OBSERVER_ALERTS_H
#define OBSERVER_ALERTS_H
#include "exec/observer/observer.h"

#define ALERT_FRAMES_MAX	256u	/* retransmitted frames that are remembered */
#define ALERT_LIST_MAX		30u	/* sequence numbers in a line */
#define ALERT_BURST		30u	/* reports of one kind that may follow each other closely */
#define ALERT_REFILL_NS		(10 * SEC_NS)	/* until one more is allowed */

/* A member, or a former one.  The masks are sets of links. */
struct alert_peer {
	uint32_t node_id;		/* 0: the entry is free */
	bool is_member;
	bool has_failed;		/* it was excluded, because it was silent or had died */
	uint8_t reported;		/* links that totem has reported as down */
	uint8_t up, down;		/* what is known now; a new link is in neither */
	uint8_t said_up, said_down;	/* what the log says */
	uint64_t full_ns;		/* for alert_is_due() */
	struct alert_path {
		uint32_t answer_count;	/* at the last look */
		uint32_t data_bytes, said_bytes;	/* its data MTU; 0: not known */
	} path[TOTEM_LINKS_MAX];
};

struct alerts {
	struct alert_peer peer[TOTEM_NODES_MAX];
	uint64_t awake_ns;		/* this process has run without a long pause since then */
	uint64_t mtu_due_ns;		/* a changed MTU is logged then; 0: none has changed */
	uint32_t said_mtu_bytes;
	uint64_t said_token_ns;		/* as in struct token_watch */
	uint64_t frame[ALERT_FRAMES_MAX];	/* a sequence number plus 1, or 0 */
	uint32_t list[ALERT_LIST_MAX];	/* frames for the next "Retransmit List" */
	size_t list_count;
	uint64_t list_full_ns, pause_full_ns, token_full_ns, mtu_full_ns;
};

/* Limits the log rate with a token bucket.  Monitoring tools count the lines of an incident, so a
 * whole burst passes at once.  `*full_ns` starts at 0, and is the time when the bucket is full
 * again. */
static inline bool
alert_is_due(uint64_t *full_ns, uint64_t now_ns)
{
	if (*full_ns > now_ns + (ALERT_BURST - 1) * ALERT_REFILL_NS)
		return false;
	*full_ns = (*full_ns > now_ns ? *full_ns : now_ns) + ALERT_REFILL_NS;
	return true;
}

/* alerts.c.  This node has retransmitted that frame, or has asked for it. */
void alerts_retransmit(struct alerts *alerts, uint32_t seq);
void alerts_notice(struct observer *o, const struct totem_output *output);
/* To be called before notices_configuration(), which forgets the previous ring. */
void alerts_configuration(struct observer *o, const struct totem_configuration *config);
/* To be called several times in a second, before record_turn(). */
void alerts_turn(struct observer *o, uint64_t now_ns);

/* alerts_links.c has the parts of these functions that concern links. */
void alerts_link_failed(struct observer *o, uint32_t node_id, uint32_t link);
void alerts_links_configuration(struct observer *o, const struct totem_configuration *config);
void alerts_links_turn(struct observer *o, uint64_t now_ns, uint64_t late_ns);
#endif
