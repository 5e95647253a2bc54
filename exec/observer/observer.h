/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The observer of the ring writes the log lines, the flight records and the table of silences that
 * describe it.  It reads totem and the links, and changes neither.  The ring's driver reports its
 * events here, in the main thread.
 */
#ifndef OBSERVER_H
#define OBSERVER_H
#include <corosync/util/units.h>
#include "exec/net/links.h"
#include "exec/totem/totem.h"

#define OBSERVER_LINE_BYTES	4096u
/* Between two calls of observer_look().  totem_hears() covers a longer time, so no frame is
 * missed. */
#define OBSERVER_LOOK_NS	(2 * SEC_NS)

struct observer;
struct silences;
struct token_watch;

struct observer_link {
	const struct net_config *net;	/* local.len 0: the link is not configured */
	uint32_t mtu, overhead_bytes;	/* the second one only if the link is open */
	uint8_t priority;
};

/* The driver owns all that the pointers lead to, and keeps it up to date. */
struct observer_config {
	const struct totem_config *ring;
	const enum totem_link_mode *link_mode;
	const struct token_watch *watch;
	struct links *links;
	struct silences *silences;
	uint64_t late_warning_ns;	/* log a pause of this process that is longer than this */
	struct observer_link (*link)(const void *driver, uint32_t link);
	const void *driver;
	void (*log)(void *host, const char *subsystem, int priority, const char *text);
	/* The name of a node in the node list; NULL or "": it has none. */
	const char *(*name)(void *host, uint32_t node_id);
	void *host;
};

/* Where the datagram that is being handled has come from. */
struct observer_source {
	const struct net_address *address;	/* NULL: none is being handled */
	uint32_t link;
};

/* Another node of the node list. */
struct observer_node {
	uint32_t node_id;
	uint8_t links;		/* bit N: the list has an address or a name for it on link N */
};

/* Messages that were delivered one after the other, and the first and the last of their frames. */
struct observer_delivery {
	uint64_t messages, bytes;
	uint32_t from, to;
};

/* 0 or -ENOMEM.  Until observer_totem_set(), it only takes nodes and lines about links. */
int observer_new(const struct observer_config *config, struct observer **ret_observer);
void observer_totem_set(struct observer *o, const struct totem *totem);
/* Accepts NULL; returns NULL. */
struct observer *observer_free(struct observer *o);
void observer_nodes_set(struct observer *o, const struct observer_node *nodes, size_t count);
/* The timing, and perhaps the names of the nodes, have changed. */
void observer_reloaded(struct observer *o, uint64_t late_warning_ns);

/* --- outputs of totem --- */

void observer_trace(struct observer *o, const struct totem_trace *trace);
/* The first message of a frame is delivered. */
void observer_frame(struct observer *o, const struct totem_output *output);
/* All outputs have been carried out. */
void observer_drained(struct observer *o, const struct observer_delivery *delivery);
/* True: it is a regular configuration, and it was logged. */
bool observer_configuration(struct observer *o, const struct totem_configuration *config);
void observer_notice(struct observer *o, const struct totem_output *output,
    const struct observer_source *from);

/* --- datagrams --- */

/* Totem has accepted a frame without data. */
void observer_heard(struct observer *o, uint32_t sender, uint64_t now_ns);
/* A datagram and its outputs have been handled.  `sender` is 0 if the frame names none. */
void observer_datagram(struct observer *o, const struct observer_source *from, uint32_t sender,
    enum totem_drop drop, const uint8_t *data, size_t len);
/* A datagram cannot be decrypted. */
void observer_undecrypted(struct observer *o, enum crypto_verdict why,
    const struct net_address *source, const uint8_t *data, size_t len);
/* A node sends from there, but the list has it at another address on that link, or at none. */
void observer_elsewhere(struct observer *o, const struct observer_source *from, uint32_t sender,
    const struct net_address *listed);
void observer_other_link(struct observer *o, const struct observer_source *from, uint32_t sender);

/* --- links --- */

/* A link cannot use its configured address, or has opened, closed or moved. */
void observer_link_failed(const struct observer *o, uint32_t link, int error);
void observer_link_set(const struct observer *o, uint32_t link, const struct net_address *before,
    const struct net_address *now);
/* All nodes have left the paths of the last file. */
void observer_link_settled(const struct observer *o, uint32_t link);
/* The name of a former member resolves to another address. */
void observer_name_moved(const struct observer *o, uint32_t node_id,
    const struct net_address *before, const struct net_address *now);
/* Some seconds after the start of a ring with multicast. */
void observer_multicast_look(const struct observer *o);
/* A net_notice_fn. */
void observer_port_notice(void *observer, enum net_notice notice, const char *name_or_why,
    uint32_t frame_bytes_max);

/* --- time --- */

/* At the end of each turn.  `due_ns` is the time of the next one.  `active`: the engines are. */
void observer_turn(struct observer *o, uint64_t now_ns, uint64_t due_ns, bool active);
/* `disk_hangs`: this node can join no ring, and the log has said why. */
void observer_look(struct observer *o, bool disk_hangs);

/* --- lines --- */

void observer_log(const struct observer *o, const char *subsystem, int priority,
    const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Copies a log line, with its name behind each "node ID" of the first `head` bytes. */
void observer_text_named(const struct observer *o, const char *text, size_t head,
    char line[OBSERVER_LINE_BYTES]);
/* Logs the counters of the ring and the network. */
void observer_dump(const struct observer *o, bool is_encrypted);
#endif
