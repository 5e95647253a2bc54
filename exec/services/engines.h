/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The service engines of this daemon: found in one directory, loaded, given their clients and their
 * part of the ring's messages, and synchronised after each ring change.
 */
#ifndef CORE_ENGINES_H
#define CORE_ENGINES_H
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include <qb/qbloop.h>

#include <corosync/engine/engine.h>

#include "exec/net/links.h"
#include "exec/totem/totem.h"

struct config;
struct engines;
struct ipc_shared;
struct kv;

/* The engines of a stopping daemon get their time in this order. */
enum leave_step {
	LEAVE_LOCAL,		/* Supervised programs stop, and can still use all services. */
	LEAVE_DRAIN,		/* The last messages of clients reach the other nodes. */
	LEAVE_ANNOUNCE,		/* Engines tell the other nodes that this one leaves. */
};

struct engines_config {
	qb_loop_t *loop;
	const struct config *config;	/* stays valid; names, backlog */
	/* Both are NULL while the daemon does not know its address. */
	struct totem *totem;
	struct links *links;
	struct latency *latency;	/* of messages that are sent; NULL: not measured */
	const struct token_watch *tokens;	/* NULL: not measured */
	/* Stays the caller's, who frees it after the engines.  Its keys say who may connect. */
	struct kv *store;
	struct ipc_shared *clients;	/* what all servers share; stays the caller's */
	const char *directory;		/* every *.so in it is tried */
	const char *instance;		/* "" for the default one */
	const char *state_dir;		/* for what engines keep */
	const char *run_dir;		/* for the lock of the child of blocks() */
	/* One line for the log, of that subsystem ("CPG"). */
	void (*log)(void *host, const char *subsystem, int priority, const char *text);
	/* The core was given an input from here: carry out its outputs when the turn is over. */
	void (*wake)(void *host);
	void (*turned)(void *host);	/* a turn of clients is over */
	/* An engine cannot go on: ends the daemon. */
	__attribute__((noreturn)) void (*fail)(void *host, const char *engine, const char *why);
	/* An administrator's command.  0 or -errno; NULL: there are none. */
	int (*command)(void *host, enum cs_command command, const void *data, size_t len);
	/* See config_read(), config_use() and config_common() in engine.h. */
	int (*config_read)(void *host);
	int (*config_use)(void *host);
	int (*config_key)(void *host, enum cs_key_step step);
	const char *(*config_common)(const void *host);
	/* The address of this node on a link that is not open.  May be NULL. */
	struct net_address (*own_address)(const void *host, uint32_t link);
	bool (*has_carrier)(const void *host);	/* on any link; NULL: always */
	/* Engines synchronised for the first time: the daemon provides service. */
	void (*ready)(void *host);
	void *host;
};

/* 0 or -errno.  An engine that does not load is named in the log, the rest run; unless it was for
 * want of memory or descriptors, or another process has its socket (-EADDRINUSE). */
int engines_new(const struct engines_config *config, struct engines **ret_engines);
/* The daemon knows its address: the configuration is complete now, and the engines that need a ring
 * start.  0 or -errno, as from engines_new(). */
int engines_ring_begin(struct engines *engines, const struct engines_config *config);
/* To be called several times a second until then. */
void engines_wait(struct engines *engines, uint64_t now_ns);
/* Closes all connections; returns NULL. */
struct engines *engines_free(struct engines *engines);
/* Load or unload the engine of that name, soon; the log says how it went.  0; -EINVAL: no name;
 * -EEXIST or -ENOENT: it runs already, or does not; -EBUSY: another one is being loaded; -EAGAIN:
 * the daemon does not know its address yet. */
int engines_command(struct engines *engines, enum cs_command command, const char *name,
    size_t len);
size_t engines_count(const struct engines *engines);
/* The file that an engine asked for was read.  From the main loop. */
void engines_config_was_read(struct engines *engines, const struct cs_config_file *file);

/* From the shell, while it drains the core's outputs. */
void engines_deliver(struct engines *engines, struct totem_output *output);
/* The next configuration is not told in the log: nor is then what follows from it. */
void engines_quiet(struct engines *engines, bool quiet);
/* The daemon did not run for so long. */
void engines_paused(struct engines *engines, uint64_t late_ns);
void engines_configuration(struct engines *engines, const struct totem_configuration *config);
/* The node list in the configuration has changed, and perhaps the address of this node. */
void engines_nodes_changed(struct engines *engines);
/* After the outputs were drained: go on with what waited for room.  True: the core was given an
 * input, drain again. */
bool engines_turn(struct engines *engines, uint64_t now_ns);
/* When engines_turn() must be called at the latest; UINT64_MAX: never. */
uint64_t engines_deadline(const struct engines *engines);
/* Take what clients sent without ringing, and ask for the brake if some are too slow, before the
 * token is passed on: drain again. */
void engines_look(struct engines *engines, uint64_t now_ns);
/* Would a short pause help the clients?  See ipc_server_is_filling(). */
bool engines_are_filling(struct engines *engines);
/* Clients get the events of all deliveries between `on` and its end together. */
void engines_batch(struct engines *engines, bool on);
/* To be called every few seconds.  True: many events have waited for slow clients, or frames for a
 * bypassed member, and none does any more.  So process_memory_trim() is worth its price. */
bool engines_trim_due(struct engines *engines);
/* This node wants to leave.  Asks the engines of that step.  False: an engine asks for time, so
 * call again soon. */
bool engines_let_leave(struct engines *engines, enum leave_step step);
/* This node is about to leave.  True: engines sent messages that the others need; wait a little
 * until engines_have_left(). */
bool engines_leave(struct engines *engines);
bool engines_have_left(const struct engines *engines);
void engines_dump(struct engines *engines);	/* their state to the log */
/* System calls made for clients, and times that the main loop called because of them. */
void engines_calls(const struct engines *engines, uint64_t *ret_system_calls,
    uint64_t *ret_wakes);
/* Why this node does not let the token bypass that member, as words that can follow "because".
 * NULL: it does. */
const char *engines_bypass_refusal(const struct engines *engines, uint32_t node_id);
/* Whether an engine decides about quorum. */
bool engines_have_provider(const struct engines *engines);
bool engines_active(const struct engines *engines);
#endif
