/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Engine API: what a service engine offers to the daemon and what it may ask of it.  An engine is a
 * shared module that exports one `const struct cs_engine cs_engine_descriptor`.  It keeps all its
 * state in the instance that its init() made (no globals), is called from one thread only, never
 * blocks, and encodes what it multicasts in a fixed byte order field by field: a 32-bit, a
 * big-endian and a little-endian node are one cluster.  examples/engine/ in the source tree is a
 * complete engine; its client uses <corosync/client.h>.
 *
 * A ring change as an engine sees it, the same on all nodes that move together:
 *
 *   confchg(TRANSITIONAL)   who comes with us from the old ring; the departed are gone from here on
 *   deliver() ...           the remaining messages of the old ring
 *   confchg(REGULAR)        the new ring
 *   sync_init()             of all engines, before any synchronisation message
 *   sync_process() ...      multicast what the others must know, until it returns 0
 *   deliver() ...           the engines' own synchronisation messages, of all nodes
 *   sync_activate()         of all engines, at one place of the order: the last node's barrier;
 *                           or sync_abort(), when the ring changed again before that
 *
 * An engine that is loaded while the daemon runs begins with the REGULAR configuration of the next
 * ring, which has the same members.  The sync_init() of all nodes gets them as TRANSITIONAL,
 * although this one has none of their state.  So sync_process() must multicast all that others may
 * lack, and no node can rely on another one to do it.  An engine without synchronisation functions
 * begins at once, with the REGULAR configuration of the present ring.
 *
 * Between TRANSITIONAL and activation multicast() is for synchronisation only; requests and data of
 * clients wait.  But clients may disconnect, timers expire and keys change in this time.  While
 * is_active() is false, an engine with sync_process() must therefore not multicast what these
 * functions want to tell the others.  room() is called after the activation.
 *
 * Versions.  This header calls the versions of the interface editions, and marks the members that
 * each has added.  A new engine, in this tree or outside it, declares the newest edition whose
 * members or behaviour it uses:
 *
 *   .abi = CS_ENGINE_ABI_3, .size = sizeof (struct cs_engine)
 *
 * A daemon loads all editions up to its own, and refuses later ones.  So a higher number needlessly
 * excludes older daemons, and with a lower one the engine may call a function that they lack.  An
 * engine that uses no marked member sets `.abi = CS_ENGINE_ABI`, and needs no `size`.
 */
#ifndef COROSYNC_ENGINE_ENGINE_H
#define COROSYNC_ENGINE_ENGINE_H
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include <sys/uio.h>

#include <corosync/engine/store.h>

#ifdef __cplusplus
extern "C" {
#endif

#define CS_ENGINE_ABI		1u
#define CS_ENGINE_ABI_2		2u
#define CS_ENGINE_ABI_3		3u
#define CS_ENGINE_ABI_4		4u
#define CS_ENGINE_ABI_5		5u
#define CS_ENGINE_ABI_6		6u
#define CS_ENGINE_ABI_7		7u
#define CS_ENGINE_SYMBOL	"cs_engine_descriptor"
#define CS_ENGINE_MEMBERS_MAX	128u

struct cs_host;			/* the daemon's side; first argument of every host call */
struct cs_conn;			/* one client's connection to one engine */

struct cs_ring_id {
	uint32_t rep;
	uint64_t seq;
	uint64_t nonce;
};

enum cs_config_kind { CS_CONFIG_TRANSITIONAL, CS_CONFIG_REGULAR };

struct cs_member {
	uint32_t node_id;
	uint64_t incarnation;	/* one start of that node's daemon */
};

struct cs_configuration {
	enum cs_config_kind kind;
	struct cs_ring_id ring;		/* TRANSITIONAL: the old ring; REGULAR: the new one */
	const struct cs_member *members;	/* ascending node ids; lent for the call */
	size_t member_count;
};

enum cs_guarantee { CS_AGREED, CS_SAFE };

enum cs_link_state { CS_LINK_DOWN, CS_LINK_UP, CS_LINK_LOCAL };

/* What cfg and the tools show of one node.  The addresses are those of its lowest link. */
struct cs_node_info {
	uint32_t node_id;
	char name[256];			/* "" when the configuration gives none */
	char address[64];		/* numeric, as used for sending; "" when not known yet */
	char local_address[64];		/* ours that faces it */
	uint16_t port;
	bool local;
	bool member;			/* of the current ring */
	bool ignored;			/* by administrative command */
	enum cs_link_state link;
	uint32_t mtu;			/* bytes of a frame */
	uint64_t round_trip_ns;		/* 0: not known */
};

#define CS_ENGINE_LINKS_MAX	8u

/* One link between this node and another one.  Later editions append members. */
struct cs_link_info {
	uint32_t node_id;
	char address[64];		/* of that node, numeric; "" when there is none */
	char local_address[64];
	uint16_t port;
	bool enabled;			/* that node has the link too, and is not ignored */
	bool connected;			/* a member: in both directions; others: heard */
	bool tx_connected;		/* our packets arrive there; known of members only */
	bool rx_connected;		/* its packets arrive here */
	bool in_use;			/* messages for that node travel over it */
	bool unused;			/* always false; it keeps the layout */
	uint32_t loss_permille;		/* of our packets; 0 unless the log has reported it */
	uint32_t mtu;			/* largest packet that is known to pass; 0: not known */
	uint64_t round_trip_ns;		/* 0: not known */
};

/* A request that came with a connection's synchronous call, or a record of its data ring. */
struct cs_request {
	uint32_t function;		/* the engine's own numbering */
	const void *data;		/* lent; as the client wrote it: check all of it */
	size_t len;
};

/* What an engine may ask the daemon to do for an administrator. */
enum cs_command {
	CS_COMMAND_REOPEN_LOGS = 1,	/* no data; open the log files again, for rotation */
	CS_COMMAND_SHUTDOWN = 2,	/* leave the ring and end, soon; data: by whom or why, as
					 * text for the log, without the zero byte */
	CS_COMMAND_PATIENCE = 3,	/* data: one byte, enum cs_patience */
	CS_COMMAND_PATHS = 4,		/* data: struct cs_paths */
	CS_COMMAND_END_PROBATION = 5,	/* no data; -EINPROGRESS: a node is about to join */
	CS_COMMAND_KILL = 6,		/* like SHUTDOWN, but no engine drains its clients */
	CS_COMMAND_LOAD = 16,		/* an engine; data: its name, without the zero byte */
	CS_COMMAND_UNLOAD = 17,		/* the same */
};

enum cs_patience {
	CS_PATIENCE_OFF,
	CS_PATIENCE_ON,			/* this node tolerates the long silence */
	CS_PATIENCE_FADING,		/* not any more, but long promises may still run */
};

/* The silences without and with patience, and the time of an sbd that depends on this daemon, are
 * u32 in ms.  The end of patience is u64 in seconds since 1970, or 0. */
#define CS_KEY_PATIENCE_USUAL		"runtime.patience.usual_silence"
#define CS_KEY_PATIENCE_LONG		"runtime.patience.long_silence"
#define CS_KEY_PATIENCE_WATCHDOG	"runtime.patience.sbd_watchdog"
#define CS_KEY_PATIENCE_UNTIL		"runtime.patience.until"

/* Does this partition have quorum?  Later editions append members. */
struct cs_quorum {
	size_t size;			/* of this struct, as its writer knows it */
	const char *provider;		/* "corosync_votequorum"; NULL: there is none */
	bool quorate;			/* true when there is no provider */
	struct cs_ring_id ring;		/* for which this was decided */
	uint32_t expected_votes, total_votes, quorum_votes;	/* 0: the provider has no votes */
	/* From this time of now_ns() on, the node is not sure of its quorum; 0: there is no limit.
	 * A provider moves it forward without a call of the hook quorum(). */
	uint64_t until_ns;
	/* Only nodes with most of `expected_votes` exclude a member that still answers.  Without
	 * this list each node has one vote. */
	uint32_t voter_count;
	uint32_t voter_id[CS_ENGINE_MEMBERS_MAX], voter_votes[CS_ENGINE_MEMBERS_MAX];
	uint32_t unused;		/* The size of an earlier writer includes this padding. */
	/* If it is not 0, this replaces `expected_votes` in that rule, as while a device votes. */
	uint32_t contested_votes;
	/* Exactly half of those votes could get quorum now, if this node is among them; 0: no half
	 * could.  A change of only these two members causes no call of the hook quorum(). */
	uint32_t tie_node;
	/* A quorate ring may keep a flapping node out for up to 20 s.  That needs at most one
	 * quorate partition, in which such a node counts at once when it is needed. */
	bool allows_probation;
};

/* While this node knows that its file is outdated: the config_version that the others have. */
#define CS_KEY_OUTDATED		"runtime.config.newer_version"
/* The same, but only while they keep it out of their ring. */
#define CS_KEY_REFUSED		"runtime.config.refused_by_version"

/* A key that changes, each second at most, while frames with another secret key arrive. */
#define CS_KEY_STRANGER		"runtime.config.other_key_heard"
/* The name of the line that a list of common settings has if the secret key is to change. */
#define CS_LIST_KEY_PRINT	"totem.key_fingerprint"

#define CS_ENGINE_KEEP_MAX	4096u	/* bytes of keep() */

/* What the daemon found when it read its configuration file again. */
struct cs_config_file {
	size_t size;			/* of this struct */
	int error;			/* 0: config_use() can apply it; or -errno */
	const char *why;		/* of an error: file, line and reason in one line */
	const char *common;		/* as config_common() returns it */
	/* edition 3 */
	bool key_is_new;		/* it has another secret key or cipher, or none */
	bool key_is_heard;		/* and some node already sends in that way */
	const char *kept;		/* the changed keys that wait for a restart; or NULL */
	/* Since 0.5.0; see `size`.  The client that asks for reloads also writes the file, so no
	 * newer one arrives while that client waits. */
	bool client_writes;
	bool keeps_cipher;		/* so CS_KEY_SWITCH is possible if the key is new */
};

enum cs_key_step {
	CS_KEY_ACCEPT,	/* also accept the new key of the file; config_use() then sends with it */
	CS_KEY_GREET,	/* all members accept it, so the sessions of that key can be proven */
	CS_KEY_FORGET,	/* accept only the key in use */
	CS_KEY_SWITCH,	/* since 0.5.0: send with the accepted key, and apply nothing else */
};

enum cs_paths_step {
	CS_PATHS_BEGIN,	/* open and probe the paths of the file that was read last */
	CS_PATHS_LOOK,
	CS_PATHS_END,	/* the file was applied or refused */
	CS_PATHS_ABORT,	/* nodes outside the ring may have applied it, so go on listening */
};

enum cs_paths_state {	/* of the paths from the members to this node that the file moves */
	CS_PATHS_WORK,
	CS_PATHS_SUFFICE,	/* some are silent, but each member keeps a working path */
	CS_PATHS_UNDECIDED,	/* a member is silent on its old paths too */
	CS_PATHS_MISSING,
};

struct cs_paths {
	enum cs_paths_step step;
	uint64_t round;		/* to begin: equal on all members; 0: send no probes */
	enum cs_paths_state *ret_state;
	char *ret_text;		/* to begin: warnings, one on each line; else the silent paths */
	size_t text_size;
};

#define CS_BLOCK_BYTES		4096u
#define CS_BLOCK_DATA_BYTES	512u	/* of each block, which an engine reads and writes */
#define CS_BLOCKS_MAX		512u

/* A request to storage that the nodes share.  It passes by all caches. */
struct cs_blocks {
	const char *path;		/* is opened anew, and never created; NULL: as before */
	uint32_t first, count;
	const void *data;		/* for one block, whose rest becomes zero; NULL: read */
	/* Is called once from the main loop.  `data` is what was read, lent for the call. */
	void (*done)(void *instance, int error, const void *data);
};

/* Calls an engine may make.  None of them blocks or calls a hook of the engine. */
struct cs_host_ops {
	uint32_t (*node_id)(const struct cs_host *host);
	/* Monotonic.  Unlike CLOCK_MONOTONIC it counts a suspension and ignores quick slewing. */
	uint64_t (*now_ns)(const struct cs_host *host);
	/* One message to this engine's deliver() on all nodes, in the one order.  0; -EAGAIN: the
	 * queue is full, call again from sync_process(), room(), or when conn_data() is called
	 * again; -EMSGSIZE: more than 1 MiB, or more than 16 parts; -ESHUTDOWN: this node has left.
	 * Copies the data.  Call it only after the first confchg(): what is sent before may be
	 * delivered on other nodes and not here. */
	int (*multicast)(struct cs_host *host, enum cs_guarantee guarantee,
	    const struct iovec *iov, size_t iov_count);
	/* Bytes multicast() would take now. */
	size_t (*multicast_room)(const struct cs_host *host);
	/* Engines synchronised and no ring change under way. */
	bool (*is_active)(const struct cs_host *host);

	/* Answer the synchronous request being handled, or later one left unanswered.  Copies.  At
	 * most 64 KiB: the daemon ends if an engine replies with more. */
	void (*reply)(struct cs_host *host, struct cs_conn *conn, const void *data, size_t len);
	/* Append one record to the client's event ring and ring its bell if it sleeps.  Copies.
	 * 0; -ENOBUFS: the client was too slow for too long, its connection is being closed;
	 * -EMSGSIZE: more than half of its ring, and it was not told. */
	int (*event)(struct cs_host *host, struct cs_conn *conn, uint32_t function,
	    const struct iovec *iov, size_t iov_count);
	/* Close the connection because of what the client did; `why` goes to the log. */
	void (*disconnect)(struct cs_host *host, struct cs_conn *conn, const char *why);
	pid_t (*conn_pid)(const struct cs_conn *conn);
	uid_t (*conn_uid)(const struct cs_conn *conn);
	/* The engine's own pointer for a connection. */
	void *(*conn_private)(const struct cs_conn *conn);
	void (*conn_private_set)(struct cs_conn *conn, void *value);

	/* All known nodes, ascending ids: entry `index`, or -ENOENT behind the last. */
	int (*node_info)(const struct cs_host *host, size_t index, struct cs_node_info *ret_info);
	/* Ignore these nodes' frames and send them none, from now on; count 0 takes it back.
	 * 0, -EINVAL (unknown node, or our own), or -EAGAIN: there is no network yet. */
	int (*ignore)(struct cs_host *host, const uint32_t *node_ids, size_t count);
	const char *(*transport)(const struct cs_host *host);	/* "udpu", "udp", "iba" */

	/* Syslog priority; one line, without newline. */
	void (*log)(const struct cs_host *host, int priority, const char *format, ...)
	    __attribute__((format(printf, 3, 4)));
	/* This node cannot carry out what all members carry out, for example for want of memory.
	 * The daemon logs `why` and ends, and the others go on without it.  Does not return. */
	__attribute__((noreturn)) void (*fail)(const struct cs_host *host, const char *why);

	/* Is the connection being closed?  Its last records are still to come; it gets nothing. */
	bool (*conn_is_closing)(const struct cs_conn *conn);

	/* ---- edition 2 ---- */

	/* Begin to carry out a command; the engine has checked that its client may give it.
	 * 0 or -errno; -EOPNOTSUPP: the daemon does not know this command; -EAGAIN: it is starting,
	 * as in init(); -EBUSY: another engine is being loaded or unloaded. */
	int (*command)(struct cs_host *host, enum cs_command command, const void *data, size_t len);
	/* The keys and values of this daemon, see store.h. */
	const struct cs_store_ops *(*store)(struct cs_host *host);
	/* Call the engine's expire() once, when now_ns() has reached `at_ns`.  An engine has one
	 * timer, so a second call replaces the first; 0 stops it. */
	void (*timer)(struct cs_host *host, uint64_t at_ns);
	/* The version of this engine on another member of the ring, or 0: that node does not have
	 * it, or its barrier has not come yet.  Complete from sync_activate() on, and equal on all
	 * members there.  When the engine is unloaded on a node, the others learn it with the next
	 * ring.  To tell them at once, multicast a message in exit(). */
	uint16_t (*peer_version)(const struct cs_host *host, uint32_t node_id);
	/* May this client change the cluster: set keys, stop nodes, load engines?  True for root,
	 * for the user of the daemon, and for users to whom the keys uidgid.* give this right. */
	bool (*conn_may_change)(const struct cs_host *host, const struct cs_conn *conn);
	/* Only for the engine that decides about quorum: this is the result from now on.  Copied,
	 * and reported to all engines as soon as this engine returns; during a synchronisation
	 * after the last sync_activate(). */
	void (*quorum_set)(struct cs_host *host, const struct cs_quorum *quorum);
	/* Never NULL.  It says "not quorate" while the node is not sure. */
	const struct cs_quorum *(*quorum)(const struct cs_host *host);
	/* Write 1 to CS_ENGINE_KEEP_MAX bytes to a file of this name in the state directory, in the
	 * background, so that they survive a restart.  kept() says when they are durable.  Copies.
	 * All engines share the directory, so begin the name with that of the engine.  It has at
	 * most 63 characters out of a-z 0-9 . _ - and does not begin with a dot, "ring", "flight"
	 * or "fdata".  0; -EBUSY: an earlier one of this engine is still being written; -EINVAL:
	 * the name or the length. */
	int (*keep)(struct cs_host *host, const char *name, const void *data, size_t len);
	/* What keep() got last before this engine started: the number of bytes stored, `size` at
	 * most, or -errno (-ENOENT: nothing).  Reads a file, so call it in init() only. */
	ssize_t (*kept_before)(struct cs_host *host, const char *name, void *data, size_t size);
	/* Read and check the configuration file again, in the background.  config_was_read() gets
	 * the result; a second call replaces the first.  0 or -errno. */
	int (*config_read)(struct cs_host *host);
	/* Apply the file that was read last.  All nodes do this at the same place in the order.
	 * The keys that change are reported before the next message is delivered.  0 or -errno:
	 * then this node does not have the configuration of the others. */
	int (*config_use)(struct cs_host *host);
	/* The settings in use that must be equal on all nodes: lines "name value", sorted by their
	 * names.  Valid until config_use(). */
	const char *(*config_common)(const struct cs_host *host);
	/* Adds an event to the flight record, as a few words and two numbers.  Never record what
	 * messages or keys contain, because users send the record to strangers. */
	void (*record)(const struct cs_host *host, const char *text, uint64_t a, uint64_t b);

	/* ---- edition 3; the first four are for an engine that decides about quorum ---- */

	/* Until when that member has promised to take part in no quorum without this node.
	 * UINT64_MAX for this node.  After a change of the ring, the leases from former members
	 * last until the activation at most. */
	uint64_t (*lease_ns)(const struct cs_host *host, uint32_t node_id);
	/* Until when this node has promised the same to nodes outside the newest ring. */
	uint64_t (*promised_ns)(const struct cs_host *host);
	/* Has the daemon of that node left or died, and not been heard since? */
	bool (*has_ended)(const struct cs_host *host, uint32_t node_id);
	/* Have all synchronisation messages of that member been delivered? */
	bool (*peer_is_done)(const struct cs_host *host, uint32_t node_id);
	/* One link to the node that node_info() has at `index`.  `size` is sizeof *ret_info, and
	 * members that the daemon does not know become 0.  0; -ENOENT: behind the last node;
	 * -ENODEV: this node has no link of that number. */
	int (*node_link)(const struct cs_host *host, size_t index, uint32_t link,
	    struct cs_link_info *ret_info, size_t size);
	/* A step of a change of the secret key.  0 or -errno. */
	int (*config_key)(struct cs_host *host, enum cs_key_step step);
	/* Since this time each other member has had a turn to send, and that is delivered.  It
	 * stands still while the ring delivers nothing, or bypasses a member. */
	uint64_t (*flowed_ns)(const struct cs_host *host);

	/* ---- edition 4 ---- */

	/* Only in deliver(), for the sender of its message.  Between TRANSITIONAL and REGULAR this
	 * shows the first 32 bytes of each SAFE message that the engine will get from that node
	 * before REGULAR.  At other times it shows nothing. */
	void (*safe_ahead)(const struct cs_host *host, uint32_t node_id,
	    void (*show)(void *argument, const void *head, size_t len), void *argument);
	/* The ring may deliver AGREED messages while one member is silent.  This allows that only
	 * for these nodes, or with NULL for any, within a rotation of the token.  Until its first
	 * call an engine allows any, but the one that decides about quorum allows none.  Tools show
	 * `why` behind the word "because".  Copies. */
	void (*spare_set)(struct cs_host *host, const uint32_t *node_ids, size_t count,
	    const char *why);

	/* ---- edition 5 ---- */

	/* A child process carries the request out, however long that takes.  Copies.  0; -EBUSY:
	 * the last one has not ended; or another -errno.  NULL ends the child, and its request gets
	 * no result. */
	int (*blocks)(struct cs_host *host, const struct cs_blocks *request);
	/* Has the interface of any link a carrier? */
	bool (*has_carrier)(const struct cs_host *host);

	/* ---- edition 6 ---- */

	/* Quorum has been forced.  Ends CS_KEY_OUTDATED, unless CS_KEY_REFUSED is set. */
	void (*outdated_override)(struct cs_host *host);

	/* ---- edition 7 ---- */

	/* May this client use the replicas whose name has these bytes?  True if conn_may_change()
	 * is, and if the keys uidgid.* list the name for its user or group. */
	bool (*conn_may_run)(const struct cs_host *host, const struct cs_conn *conn,
	    const void *name, size_t len);
};

/* The first member of every struct cs_host. */
struct cs_host_head {
	const struct cs_host_ops *ops;
};

static inline const struct cs_host_ops *
cs_host_ops(const struct cs_host *host)
{
	return ((const struct cs_host_head *) (const void *) host)->ops;
}

/* Clients are served at any time: also while the engines synchronise, and root also while the
 * first ring is overdue.  For engines that can answer then.  Without sync_process(), what they
 * multicast during a synchronisation is sent when it is over. */
#define CS_ENGINE_ALWAYS	1u
/* Events of this engine's clients come from this node alone, so a slower ring would not reduce
 * them: the ring is never slowed for a client that does not read; the client is disconnected. */
#define CS_ENGINE_LOCAL		2u
/* Together with CS_ENGINE_ALWAYS: the engine also runs while the daemon waits for its network
 * address.  Until the first confchg(), node_id() may be 0, and multicast() returns -EAGAIN.  The
 * engine that decides about quorum does not run yet, so quorum() says that there is no quorum. */
#define CS_ENGINE_EARLY		4u
/* conn_data() may get a record where it is, in memory that the client can change meanwhile.  The
 * engine copies each part before it checks it.  Older daemons ignore this flag. */
#define CS_ENGINE_IN_PLACE	8u
/* A stopping daemon disconnects this engine's clients before it calls leave(), and refuses new
 * ones.  The engine still gets what they have sent, and then conn_close().  Its time in leave()
 * ends early when none of its messages is delivered for 200 ms.  Older daemons ignore this flag. */
#define CS_ENGINE_DRAINS	16u

struct cs_engine {
	uint32_t abi;			/* the edition; see "Versions" above */
	uint16_t service_id;		/* cmap 0, cfg 1, cpg 2, quorum 3, pload 4, votequorum 5;
					 * 0x8000 to 0xfffe are free for engines of others */
	uint16_t version;		/* of its messages; carried in the sync barrier */
	const char *name;		/* clients connect to it: "cpg"; at most 63 letters, digits,
					 * - and _.  The file must be NAME.so: engines are loaded
					 * and unloaded by this name.  Files whose names begin with
					 * "lib" are not loaded when the daemon starts. */
	const char *description;
	const char *subsystem;		/* log tag: "CPG" */

	/* 0 and the instance, or -errno: the engine is then not offered.  -ENOTSUP: the
	 * configuration does not ask for it, which is no error.  -ENOMEM, -EMFILE, -ENFILE and
	 * -ENOBUFS: the system is short of something, so a daemon that is starting ends. */
	int (*init)(struct cs_host *host, void **ret_instance);
	void (*exit)(void *instance);

	/* Clients.  conn_open: 0 or -errno (refused).  conn_close comes once, after all records of
	 * the connection's data ring were taken, and also when the engine is unloaded.  `conn` is
	 * invalid when it has returned, and its memory may then belong to another client. */
	int (*conn_open)(void *instance, struct cs_conn *conn);
	void (*conn_close)(void *instance, struct cs_conn *conn);
	/* A synchronous call; the records sent before it were taken before.  Must lead to exactly
	 * one reply(). */
	void (*request)(void *instance, struct cs_conn *conn, const struct cs_request *request);
	/* One record of the data ring.  0: taken; -EAGAIN: leave it there and come again when there
	 * is room; other -errno: garbage, the client is disconnected.  To give the log a better
	 * reason, call disconnect() and return 0.  NULL: clients that send records are
	 * disconnected. */
	int (*conn_data)(void *instance, struct cs_conn *conn, const struct cs_request *record);

	/* The ring.  `node_id` is the sender; data is lent for the call. */
	void (*deliver)(void *instance, uint32_t node_id, uint64_t incarnation,
	    const void *data, size_t len);
	void (*confchg)(void *instance, const struct cs_configuration *configuration);

	/* Synchronisation; all may be NULL when the engine has no replicated state. */
	void (*sync_init)(void *instance, const struct cs_configuration *transitional,
	    const struct cs_configuration *regular);
	/* 0: all sent; -EAGAIN: call again.  Until it returns 0, the programs of all nodes wait.
	 * So send much data in several messages.  With -EMSGSIZE the daemon ends. */
	int (*sync_process)(void *instance);
	void (*sync_activate)(void *instance);
	void (*sync_abort)(void *instance);

	/* State for the log, one line a call of ops->log.  May be NULL. */
	void (*dump)(void *instance);

	/* multicast() takes application messages again: after each activation, and after it said
	 * -EAGAIN.  For what no client asks for once more.  May be NULL. */
	void (*room)(void *instance);

	/* ---- edition 2; all functions may be NULL ---- */

	size_t size;			/* sizeof (struct cs_engine); the daemon needs it */
	uint32_t flags;			/* CS_ENGINE_ALWAYS and the others */
	/* The time that timer() was given has come. */
	void (*expire)(void *instance);
	/* A key changed that track() was called for.  May call the store. */
	void (*changed)(void *instance, const struct cs_store_change *change);
	/* After each synchronisation, when all engines are active and before applications' messages
	 * of the new ring are sent; and when the result changes in between.  With CS_ENGINE_ALWAYS,
	 * or without sync_process(), also when quorum ends during a synchronisation. */
	void (*quorum)(void *instance, const struct cs_quorum *quorum);
	/* What keep() was given is durable (error 0), or could not be written (-errno). */
	void (*kept)(void *instance, const char *name, int error);
	/* The daemon is about to leave the ring in good order.  0: go on; -EAGAIN: a message was
	 * multicast that the others need, so leave after it was delivered here; the daemon waits
	 * 10 ms at most for all engines together.  From edition 5 on, -EINPROGRESS: call again
	 * soon, for 1 s at most, while the daemon works as before.  The engines with
	 * CS_ENGINE_LOCAL get such a second first, then those with CS_ENGINE_DRAINS, and then the
	 * others. */
	int (*leave)(void *instance);
	/* What config_read() asked for; everything is lent for the call. */
	void (*config_was_read)(void *instance, const struct cs_config_file *file);

	/* A message that lies in several pieces is offered here first, which saves a copy.  False:
	 * nothing was done, and deliver() shall get it.  Older daemons refuse such an engine. */
	bool (*deliver_parts)(void *instance, uint32_t node_id, uint64_t incarnation,
	    const struct iovec *iov, size_t iov_count);
};

/* The module defines it.  This declaration makes it visible outside the module, also in C++ and
 * with -fvisibility=hidden. */
extern const struct cs_engine cs_engine_descriptor __attribute__((visibility("default")));

#ifdef __cplusplus
}
#endif
#endif
