/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The state of the observer, and what its parts call in each other.
 */
#ifndef OBSERVER_INTERNAL_H
#define OBSERVER_INTERNAL_H
#include <corosync/util/text.h>
#include "exec/base/limiter.h"
#include "exec/observer/alerts_internal.h"
#include "exec/observer/history_internal.h"
#include "exec/observer/silence_watch_internal.h"
#include "exec/os/clock.h"
#include "exec/stats/token_watch.h"

#define STRANGERS_MAX	16u
#define STRANGER_COUNT	5u	/* frames after which a source is believed */
#define UNLISTED_MAX	16u
#define SEALING_MAX	16u
#define NOTICES_MAX	64u	/* kinds and nodes whose lines are limited at a time */
/* After so many looks the log names nodes that were heard each time and are in no ring with this
 * one, or says that none was heard.  Even a slow ring should have formed by then. */
#define LOOKS		11u

/* A source whose frames name another version of the protocol. */
struct stranger {
	struct net_address source;
	uint32_t count;		/* such frames since the last valid one; 0: free */
};

struct notices {
	struct totem_member previous[TOTEM_NODES_MAX];	/* of the last regular configuration */
	size_t previous_count;
	struct totem_member moved[TOTEM_NODES_MAX];	/* of the transitional configuration */
	size_t moved_count;
	bool failure_logged;		/* since the last regular configuration */
	uint64_t failure_full_ns;	/* for alert_is_due() */
	struct limiter anew;		/* rings of this node alone */
	struct limiter pauses;		/* in a long series */
	struct limiter kinds[NOTICES_MAX];
	struct stranger strangers[STRANGERS_MAX];
	size_t stranger_next;		/* the place for the next one */
	bool stranger_seen;		/* the datagram being handled named another version */
};

struct lists {
	struct listed {			/* without this node */
		uint32_t node_id;
		uint8_t links_said;	/* the log says that it sends on these other links */
		bool member;		/* of the last ring */
		uint32_t outside_count;	/* looks in a row at which it was heard but was no member */
	} node[TOTEM_NODES_MAX];
	size_t count;
	bool any_heard;
	uint32_t look_count;
	struct limiter outside;		/* say_outside() */
	struct limiter unlisted[UNLISTED_MAX];	/* sources that are not in the list */
	struct limiter any_unlisted;	/* all of them together */
};

/* The exclusions and refusals that wait for their log line. */
struct rules {
	struct rule {
		uint32_t node_id;
		bool is_refusal;
		struct totem_reason reason;
	} waiting[2 * TOTEM_NODES_MAX];
	size_t count;
	struct limiter refusals[NOTICES_MAX];
};

struct observer {
	struct observer_config config;
	const struct totem *totem;
	uint64_t now_ns;		/* of the last input of totem */
	uint64_t sent_messages;		/* that are not recorded yet */
	uint32_t sent_from, sent_to;	/* their frames */
	uint64_t health_ns;		/* when health_turn() is due */
	struct history history;
	struct silence_watch silences;
	struct alerts alerts;
	struct rules rules;
	struct notices notices;
	struct lists lists;
	struct limiter sealing[SEALING_MAX];	/* sources that encrypt in another way */
};

static inline struct observer_link
observed_link(const struct observer *o, uint32_t link)
{
	return o->config.link(o->config.driver, link);
}

/* The lowest link that has an address.  All links have its transport and its key. */
static inline const struct net_config *
observed_net(const struct observer *o)
{
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++)
		if (observed_link(o, link).net->local.len != 0)
			return observed_link(o, link).net;
	return observed_link(o, 0).net;
}

/* lines.c.  NULL: the node has no name. */
const char *observed_name(const struct observer *o, uint32_t node_id);
/* Logs a line of TOTEM, with its name behind each "node ID". */
void observer_say(const struct observer *o, int priority, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* notices.c.  True: it is a regular configuration, and it was logged. */
bool notices_configuration(struct observer *o, const struct totem_configuration *config);
void notices_say(struct observer *o, const struct totem_output *output,
    const struct observer_source *from);
void notices_heard(struct observer *o, const struct observer_source *from, enum totem_drop drop);
void notices_missing_text(const struct observer *o, const struct totem_output *output,
    struct text *line);

/* record.c: calls history_turn(), and passes its evidence to the helper threads. */
void record_turn(struct observer *o, uint64_t now_ns, uint64_t due_ns, bool active);
void record_notice(struct observer *o, const struct totem_output *output);
void record_configuration(const struct totem_configuration *config);

/* rules.c: records an exclusion or a refusal, and logs it at the next rules_log(). */
void rules_record(struct rules *rules, const struct totem_trace *trace);
void rules_log(struct observer *o);

/* sealing.c: the datagram is no frame of this daemon. */
void sealing_unreadable(struct observer *o, const struct net_address *source, const uint8_t *data,
    size_t len);

/* paths.c: logs a notice about a path.  False: it is another notice. */
bool paths_notice(struct observer *o, const struct totem_output *output);
/* Logs the packet loss to this node that has been confirmed meanwhile. */
void paths_loss_look(struct observer *o, struct heard *heard, uint64_t now_ns);

/* health.c */
void health_turn(struct observer *o, uint64_t now_ns);

/* lists.c.  NULL: the node is not in the list. */
struct listed *lists_find(struct observer *o, uint32_t node_id);
void lists_configuration(struct observer *o, const struct totem_configuration *config);
/* This process did not run for a while, so nothing is known about that time.  Start counting
 * again. */
void lists_paused(struct observer *o);
/* The datagram was of a node that totem does not know. */
void lists_unlisted(struct observer *o, const struct observer_source *from, uint32_t sender);
#endif
