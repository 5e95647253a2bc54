/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The shell around the ring core (exec/totem/).  It carries out the core's outputs in their order,
 * gives it datagrams, time and evidence from the main loop, and logs changes of the membership.
 */
#ifndef CORE_SHELL_H
#define CORE_SHELL_H
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <qb/qbloop.h>

#include "exec/net/net.h"
#include "exec/os/clock.h"
#include "exec/totem/totem.h"

#define SHELL_STORAGE_SLOW_NS	(UINT64_C(2) * 1000000000)

struct engines;
struct latency;
struct token_watch;
struct shell;
struct state;

struct shell_config {
	qb_loop_t *loop;
	struct totem_config totem;	/* complete; its peers are copied */
	struct net_config net;		/* peers whose address is known; copied */
	struct state *state;		/* stores ring numbers; belongs to the caller */
	struct last_words *words;	/* or NULL; belongs to the caller */
	uint64_t late_warning_ns;	/* log a pause of this process that is longer than this */
	uint64_t token_late_ns;		/* log a token that is later than this; 0: never */
	void (*log)(void *host, const char *subsystem, int priority, const char *text);
	/* Ring numbers could not be stored, or can be stored again (0).  -EINPROGRESS: the disk has
	 * not answered for SHELL_STORAGE_SLOW_NS. */
	void (*storage)(void *host, int error);
	void *host;
};

/* 0 or -errno (those of net_new(): -EADDRNOTAVAIL, -EADDRINUSE, …).  Does not start the ring. */
int shell_new(const struct shell_config *config, struct shell **ret_shell);
/* Set the engines, which get messages and configurations.  To be called before shell_start(). */
void shell_engines_set(struct shell *shell, struct engines *engines);
/* Begin to form a ring. */
void shell_start(struct shell *shell);
/* Announce to the other nodes that this one leaves.  The main loop may be stopped afterwards. */
void shell_leave(struct shell *shell);
/* After shell_leave(), wait a moment until the members have given their leases back.  The next
 * daemon of this node then inherits no promises. */
void shell_linger(struct shell *shell);
/* Accepts NULL; returns NULL. */
struct shell *shell_free(struct shell *shell);

/* The timing of the ring has changed.  A token that takes longer than this share of its timeout is
 * logged; 0: never. */
void shell_timing_change(struct shell *shell, const struct totem_timing *timing,
    unsigned int token_warning_percent);
struct totem *shell_totem(struct shell *shell);
struct net *shell_net(struct shell *shell);
struct latency *shell_latency(struct shell *shell);
const struct token_watch *shell_tokens(const struct shell *shell);
/* A client's message was given to the core.  The core's outputs are carried out in shell_turned(),
 * when all clients have had their turn, so that their messages are sent together. */
void shell_wake(struct shell *shell);
void shell_turned(struct shell *shell);
/* Log all counters. */
void shell_dump(struct shell *shell);
/* The node list changes to these nodes, without this one.  Nodes whose address is not known yet
 * have len 0.  May be called while a message is being delivered.  0 or -errno. */
int shell_nodes_change(struct shell *shell, const struct totem_timing *timing,
    const struct net_peer *peers, size_t count);
/* This node gets this address soon.  If that fails, the log says why.  False: it has it already. */
bool shell_address_change(struct shell *shell, const struct net_address *local);
/* A peer's name was resolved, or its address changed. */
int shell_peer_set(struct shell *shell, const struct net_peer *peer);
#endif
