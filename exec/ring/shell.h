/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The shell around the ring core (exec/totem/).  It carries out the core's outputs in their order,
 * gives it datagrams, time and evidence from the main loop, and reports its events to the observer.
 */
#ifndef CORE_SHELL_H
#define CORE_SHELL_H
#include <stddef.h>
#include <stdint.h>
#include <qb/qbloop.h>

#include <corosync/util/text.h>
#include <corosync/util/units.h>
#include "exec/net/links.h"
#include "exec/observer/observer.h"
#include "exec/os/clock.h"
#include "exec/totem/totem.h"

struct engines;
struct latency;
struct promises;
struct silences;
struct token_watch;
struct shell;

struct shell_link {
	/* local.len 0: the link is not open.  Its peers are not used.  The shell sets the callbacks
	 * and, without `verbs`, the sizes. */
	struct net_config net;
	uint32_t mtu;		/* the largest IP packet that may be sent */
	uint8_t priority;
};

/* Another node of the node list. */
struct shell_node {
	uint32_t node_id;
	uint8_t links;		/* bit N: the list has an address or a name for it on link N */
	uint8_t moved;		/* bit N: the reload changes the address or port of either end */
};

/* The other nodes of a file, and the paths to them. */
struct shell_plan {
	struct shell_node node[TOTEM_NODES_MAX];
	size_t node_count;
	/* Where this node listens: the address of the link, then its fallbacks, then len 0. */
	struct net_address local[NET_LINKS_MAX][NET_LOCALS_MAX];
	struct net_group group[NET_LINKS_MAX];	/* that a moved link must carry too */
	/* Returns the number of paths.  The preferred one comes first. */
	size_t (*paths)(const void *source, uint32_t node_id, uint32_t link,
	    struct net_path ret_paths[NET_PATHS_MAX]);
	const void *source;
};

enum shell_probes {
	SHELL_PROBES_ARRIVED,
	SHELL_PROBES_SUFFICE,	/* some are missing, but each member keeps a working path */
	SHELL_PROBES_UNDECIDED,	/* their senders are silent on the old paths too */
	SHELL_PROBES_MISSING,
};

struct shell_config {
	qb_loop_t *loop;
	struct totem_config totem;	/* complete but for `links`; its peers are copied */
	struct shell_link link[NET_LINKS_MAX];
	enum totem_link_mode link_mode;
	const struct shell_plan *plan;	/* of totem.peers; used only by shell_new() */
	struct promises *promises;	/* has totem.promises; belongs to the caller */
	struct silences *silences;	/* of silences_file_open() */
	struct last_words *words;	/* or NULL; belongs to the caller */
	uint64_t late_warning_ns;	/* log a pause of this process that is longer than this */
	uint64_t token_late_ns;		/* log a token that is later than this; 0: never */
	void (*log)(void *host, const char *subsystem, int priority, const char *text);
	/* The name of a node in the node list; NULL or "": it has none. */
	const char *(*name)(void *host, uint32_t node_id);
	/* Gets the errors of exec/state/storage.h. */
	void (*storage)(void *host, int error);
	/* A node uses another key or cipher, or none.  The datagram may be forged. */
	void (*stranger)(void *host, const uint8_t *data, size_t len);
	/* A link or a peer has another address in use.  Called at the end of a turn. */
	void (*moved)(void *host);
	void *host;
};

/* Returns 0 if any link opens; the others are tried again.  Otherwise -errno of the lowest link
 * (those of net_new(): -EADDRNOTAVAIL, -EADDRINUSE, …).  Does not start the ring. */
int shell_new(const struct shell_config *config, struct shell **ret_shell);
/* Set the engines, which get messages and configurations.  To be called before shell_start(). */
void shell_engines_set(struct shell *shell, struct engines *engines);
/* Begin to form a ring. */
void shell_start(struct shell *shell);
/* Announce to the other nodes that this one leaves.  The main loop may be stopped afterwards. */
void shell_leave(struct shell *shell);
/* After shell_leave(), wait a moment until the members have given their leases back, and store
 * who has not.  The shell takes no input afterwards. */
void shell_linger(struct shell *shell);
/* Accepts NULL; returns NULL. */
struct shell *shell_free(struct shell *shell);

/* The timing of the ring has changed.  A token that takes longer than this share of its timeout is
 * logged; 0: never. */
void shell_timing_change(struct shell *shell, const struct totem_timing *timing,
    unsigned int token_warning_percent);
/* From now on, on all links.  May be called while a message is being delivered. */
void shell_keys_set(struct shell *shell, const struct net_keys *keys);
struct totem *shell_totem(struct shell *shell);
struct links *shell_links(struct shell *shell);
struct latency *shell_latency(struct shell *shell);
const struct token_watch *shell_tokens(const struct shell *shell);
/* A client's message was given to the core.  The core's outputs are carried out in shell_turned(),
 * when all clients have had their turn, so that their messages are sent together. */
void shell_wake(struct shell *shell);
void shell_turned(struct shell *shell);
const struct observer *shell_observer(const struct shell *shell);
/* Log all counters. */
void shell_dump(struct shell *shell);
/* A reload changes the node list.  May be called while a message is being delivered.  0 or
 * -errno. */
int shell_nodes_change(struct shell *shell, const struct totem_timing *timing,
    const struct shell_plan *plan);
/* Whether unlisted nodes may join from now on. */
void shell_nodes_learning_set(struct shell *shell, bool learns);
/* The same nodes have other paths, because names or the addresses of this machine have changed.  A
 * path that has worked stays in use, until the peer is heard only on another one.  0 or -errno. */
int shell_nodes_set(struct shell *shell, const struct shell_plan *plan);
/* The local address at which all members are heard on this link; len 0: there is none. */
struct net_address shell_nodes_local(const struct shell *shell, uint32_t link);
/* The links that work now, from this node to a member and back. */
uint8_t shell_links_to(const struct shell *shell, uint32_t node_id);
uint8_t shell_links_from(const struct shell *shell, uint32_t node_id);

/* This node also listens on the paths of a file that is not applied yet.  It probes those that have
 * moved, unless `round` is 0.  All members must give the same round.  0 or -ENOMEM. */
int shell_probes_begin(struct shell *shell, const struct shell_plan *plan, uint64_t round);
/* Describes the missing probes that the result is about. */
enum shell_probes shell_probes_result(const struct shell *shell, struct text *missing);
/* `keeps_paths`: other nodes may use that file, so this one goes on listening for them. */
void shell_probes_end(struct shell *shell, bool keeps_paths);

/* These three take effect at the end of the turn, or in a turn of their own, so they may be called
 * while a message is being delivered.  A link opens, gets another address or other settings, or
 * closes, and the log says so.  A link that cannot be bound is logged and tried again each
 * second. */
void shell_link_set(struct shell *shell, uint32_t link, const struct shell_link *wanted);
void shell_link_mode_set(struct shell *shell, enum totem_link_mode mode);
void shell_link_mtu_set(struct shell *shell, uint32_t link, uint32_t mtu);
#endif
