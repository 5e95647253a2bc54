/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#ifndef CORE_SHELL_INTERNAL_H
#define CORE_SHELL_INTERNAL_H
#include <corosync/ipc/spin.h>
#include "exec/ring/pathset.h"
#include "exec/ring/shell.h"
#include "exec/stats/latency.h"
#include "exec/stats/token_watch.h"

#define SHELL_REFUSED_MAX	64u
#define SHELL_PROBE_BYTES	23u	/* without padding */

/* A node of the node list. */
struct shell_listed {
	uint32_t node_id;
	uint8_t links;		/* as in struct shell_node */
	bool member;		/* of the last ring */
	uint64_t heard_ns;	/* its last control frame or probe that no node has relayed */
	struct pathset *paths[NET_LINKS_MAX];	/* NULL: there are none */
	struct shell_probed {	/* sets of links, for the file that is not applied yet */
		uint8_t working;	/* from that node to this one, when the probes began */
		uint8_t kept, moved;
		uint8_t unicast, multicast;	/* such a probe has arrived */
	} probed;
};

/* The sockets of one link. */
struct shell_socket {
	struct shell *shell;
	uint32_t link;
	bool changed;		/* shell_link_set() was called for it */
	int error;		/* of the last try to open or change it */
	uint64_t busy_until_ns;	/* data came over it a moment ago */
};

struct shell_standby {
	struct net_address local;
	uint32_t link;		/* to which its frames count */
	int fd;
};

struct shell_probing {
	uint64_t round;		/* 0: no probes are sent or answered */
	uint64_t due_ns;	/* of the next ones; 0: never */
	struct net_address local[NET_LINKS_MAX][NET_LOCALS_MAX];	/* of that file */
	uint8_t grouped;	/* the links on which multicast is probed */
	struct net_socket group[NET_LINKS_MAX];
};

struct shell_trickle {		/* single frames of the token's keeper (shell_pause.c) */
	uint64_t frames, tokens, at_ns;	/* received until the last turn, and its time */
	bool paused;			/* a full pause followed that turn */
	struct ipc_spin tries;
};

struct shell_refusal {
	uint32_t node_id, link;
};

struct shell {
	struct shell_config config;
	struct observer *observer;
	struct observer_delivery delivery;	/* since the last drain */
	struct latency latency;
	uint64_t input_ns;		/* of the last input of totem */
	struct totem *totem;
	struct links *links;
	struct shell_socket socket[NET_LINKS_MAX];
	void *socket_of[NET_LINKS_MAX];	/* pointers to them, for links_flush() */
	struct net_address local[NET_LINKS_MAX][NET_LOCALS_MAX];	/* of the file in use */
	struct shell_standby standby[NET_STANDBY_MAX];
	uint64_t standby_polled;	/* a set of those */
	struct shell_probing probing;
	bool has_moved;			/* config.moved() is due */
	uint8_t busy_links;		/* those whose busy_until_ns may not have passed */
	uint64_t links_due_ns;		/* of shell_links_apply(); UINT64_MAX: never */
	bool fixed_size;		/* the transport is iba */
	struct engines *engines;
	struct token_watch watch;
	int timer_fd;
	qb_loop_timer_handle alone_timer;	/* 0: none */
	uint64_t armed_ns;		/* when the timer will fire; UINT64_MAX: not set */
	uint64_t timer_calls, wakes;	/* system calls for time; times that the main loop called */
	uint64_t line_look_ns, line_frames;	/* shell_lines_look() */
	bool streams;			/* a pause for clients has followed the last turn */
	uint64_t received_ns;		/* when datagrams were last received */
	unsigned int undrained;		/* frames of data whose messages wait for a drain */
	unsigned int unflushed;		/* frames that wait for links_flush() */
	struct shell_trickle trickle;
	bool draining, input_waits;
	struct shell_refusal refused[SHELL_REFUSED_MAX];	/* for totem_refused() */
	size_t refused_count;
	struct observer_source source;
	const struct shell_standby *source_standby;	/* NULL: it came to the link's socket */
	struct net_keys keys;		/* of all links */
	uint64_t keys_ns;		/* when they changed */
	uint64_t words_session;		/* that seals the last words */
	bool words_silent;		/* this node has left the ring in order */
	bool words_old;			/* the address of a node may have changed since then */
	bool has_choices;	/* a listed node may have several paths on one link */
	bool sweeps;		/* net has addresses of nodes that were removed */
	uint64_t moving_until_ns;	/* a member may still send as the last file said */
	struct shell_listed listed[TOTEM_NODES_MAX];	/* without this node */
	size_t listed_count;
	uint64_t look_ns;		/* when the next look at the list is due */
};

/* The lowest link that has an address.  All links have its transport and its key. */
static inline const struct net_config *
shell_net_config(const struct shell *shell)
{
	for (size_t i = 0; i < NET_LINKS_MAX; i++)
		if (shell->config.link[i].net.local.len != 0)
			return &shell->config.link[i].net;
	return &shell->config.link[0].net;
}

/* shell.c: lets the main loop watch a descriptor of that link. */
int shell_poll(struct shell_socket *socket, int fd);
int shell_poll_standby(struct shell *shell, int fd);
/* Has shell_links_apply() called at the end of this turn, or in one that begins at once. */
void shell_links_soon(struct shell *shell);
/* Carries out all outputs of the core. */
void shell_drain(struct shell *shell);
/* A turn without the main loop, which waits so long for a datagram. */
void shell_turn_alone(struct shell *shell, int wait_ms);

/* shell_pause.c: may sleep for a moment after a turn of the network. */
void shell_pause(struct shell *shell);

/* shell_parts.c.  0 or -ENOMEM. */
int shell_observer_begin(struct shell *shell);
/* Totem learns when a request is stored. */
void shell_storage_begin(struct shell *shell);
void shell_storage_holders(struct shell *shell, const struct totem_holders *list);

/* shell_sealing.c: a net_strange_fn. */
void shell_sealing_strange(void *shell, enum crypto_verdict why, const struct net_address *source,
    const uint8_t *data, size_t len);
/* shell_nodes.c.  NULL: the node is not in the list. */
struct shell_listed *shell_nodes_find(struct shell *shell, uint32_t node_id);
/* Notes the members of a regular configuration. */
void shell_nodes_configuration(struct shell *shell, const struct totem_configuration *config);
/* Forgets the addresses of nodes that were removed. */
void shell_nodes_sweep(struct shell *shell);
void shell_nodes_end(struct shell *shell);
/* Makes the set if there is none.  NULL: there is no memory. */
struct pathset *shell_nodes_paths(struct shell_listed *node, uint32_t link);
/* Frames for this node take that path from now on.  0 or -ENOSPC. */
int shell_nodes_route(struct shell *shell, uint32_t node_id, uint32_t link, struct net_path path);
/* To be called each OBSERVER_LOOK_NS: drops the old paths that all nodes have left. */
void shell_nodes_settle(struct shell *shell);
/* shell_follow.c */
/* The path of the datagram being handled. */
struct net_path shell_follow_source(const struct shell *shell);
/* That datagram was a valid frame of `sender`. */
void shell_follow_heard(struct shell *shell, uint32_t sender, uint64_t now_ns);
/* Sends the copies of a control frame that pathset.h asks for. */
void shell_follow_seek(struct shell *shell, const struct links_frame *frame);
bool shell_follow_is_source(void *argument, uint32_t node_id);
/* Could the node run, although its port was reported as closed? */
bool shell_follow_doubts(struct shell *shell, uint32_t node_id, uint32_t link);
/* shell_probes.c.  False: the datagram is no probe. */
bool shell_probes_take(struct shell *shell, const uint8_t *data, size_t len);
void shell_probes_send(struct shell *shell);
/* shell_standby.c: the first is called before the links change, and the second afterwards. */
void shell_standby_hold(struct shell *shell);
void shell_standby_apply(struct shell *shell);
void shell_standby_unpoll(struct shell *shell);
bool shell_locals_have(const struct net_address locals[NET_LOCALS_MAX],
    const struct net_address *address);
/* shell_links.c.  0 if a link has opened, or -errno. */
int shell_links_open(struct shell *shell);
void shell_links_tell(struct shell *shell);	/* totem gets their present state */
/* What IP, UDP and encryption add to a frame on this link, which must be open. */
uint32_t shell_link_overhead_bytes(const struct shell *shell, uint32_t link);
void shell_links_apply(struct shell *shell);
/* Tells totem whether the frames of earlier turns still wait for a line. */
void shell_lines_look(struct shell *shell);
void shell_links_close(struct shell *shell);
/* shell_leave.c: prepares the frame that another process sends when this daemon dies. */
void shell_words_leave(struct shell *shell);
#endif
