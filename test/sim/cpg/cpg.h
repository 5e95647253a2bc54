/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Simulates process groups on the simulated cluster.  From the client's call down to the ring, only
 * the sockets between client and daemon and the time are simulated.  The rest is production code:
 *
 *     program.c, teller.c            play simulated processes as coroutines
 *       lib/cpg/                     production
 *         link.c                     replaces lib/client/: calls, records, events, waiting
 *         corosync/ipc/ring.h        production: the rings, in memory that wire.c allocates
 *         exec/ipc/conn.c, slow.c, backlog.c     production
 *         ipc.c                      replaces exec/ipc/server.c, work.c, poll.c: wake-ups, timers
 *       exec/services/, and the modules of the build: production
 *     node.c                         connects all this with a host of test/sim/ring/host.c
 *     guard.c, device.c, quorum.c    use and check libquorum, libvotequorum and their engines
 *     files.c                        changes the configuration files
 *     blocks.c                       is the storage of witnesses
 *
 * watch.c observes for C12 what waits for slow processes.  trace.c records what the processes did
 * and saw, and test/sim/checks/check_c*.c check that.
 *
 *   client    runs the processes of one place on a host, one after the other
 *   session   one membership of one process in one group: from cpg_join() to its end
 *   place     a position in the common order.  Each event has the place at which its daemon made
 *             it.  The simulated host takes it from the core's outputs, not from the engine.
 */
#ifndef SIM_CPG_CPG_H
#define SIM_CPG_CPG_H
#include <stddef.h>
#include <stdint.h>
#include <sys/uio.h>
#include <ucontext.h>

#include <corosync/corotypes.h>
#include <corosync/cpg.h>
#include <corosync/engine/engine.h>
#include <corosync/votequorum.h>

#include "test/sim/cpg/ledger.h"
#include "test/sim/checks/lie.h"
#include "test/sim/ring/sim.h"

#define CPG_GROUPS_MAX		4u
#define CPG_CLIENTS_MAX		6u	/* clients of one host */
#define CPG_PROGRAMS_MAX	3u	/* the first clients are ordinary programs */
#define CPG_TELLER		3u	/* index of the client that is a replica of the bank */
#define CPG_PROBE		4u	/* index of the client that lists the groups at the end */
#define CPG_GUARD		5u	/* index of the client that checks the order of quorum */
#define CPG_STEPS_MAX		12u	/* steps that a process can choose in advance */
#define CPG_FIRST		100u	/* numbers of properties: C1 is 101 */

enum cpg_property {
	C1_ORDER = CPG_FIRST + 1,
	C2_VIEWS,
	C3_JOIN_POINT,
	C4_LEAVE_POINT,
	C5_MEMBERS_ONLY,
	C6_NO_GHOSTS,
	C7_SELF_DELIVERY,
	C8_WHOLE,
	C9_BARRIER,
	C10_PAUSED,
	C11_REJOIN,
	C12_FLOW,
	C13_SAVINGS,
	C14_SAFE,
	C15_QUORUM,
	C16_QUORUM_ORDER,
	C17_PROGRESS,
	C18_PREFIX,
	C19_SPARE,
	CPG_PROPERTY_END
};

struct tag {
	uint64_t place;			/* place in the order; 0: none */
	uint64_t ring;			/* hash of the ring's id */
	uint64_t move;	/* place of the ring's transitional configuration; 0: not yet */
	bool transitional;		/* in the transitional configuration */
	bool boundary;	/* the transitional configuration itself is being reported */
	bool synchronised;		/* all barriers of the ring were delivered */
	uint64_t number;		/* counts all events of the daemon, of all engines */
};

/* --- between client and daemon ------------------------------------------------------------- */

/* ipc.c */
struct cpg_node;
struct service;
struct loop_timer;
/* Runs a turn of the daemon's main loop, or one of its timers if `timer` is not 0. */
void ipc_happening(struct cpg_node *node, uint64_t timer);
/* watch.c */
/* Call it each time after the daemon's code has run.  It wakes processes and observes their
 * reading. */
void watch_settle(struct cpg_node *node);
bool watch_slows(const struct cpg_node *node);	/* whether it slows the ring for slow processes */

/* --- a daemon ------------------------------------------------------------------------------ */

struct node_disk {			/* what an engine stores; it outlives the daemon */
	uint8_t data[4096], written[4096];	/* stored, and being written */
	size_t len, written_len;	/* 0: nothing */
	uint8_t heirs[64];		/* the second file, which is lost with the first one */
	size_t heirs_len;
	bool writes_heirs;
	uint64_t due_ns;		/* when the write ends; 0: there is none */
	struct cs_host *engine;		/* the engine that waits for the end of the write */
};

#define FILES_MAX		(PLAN_EDITS_MAX + 1)
#define FILES_TEXT_BYTES	2048u

struct files {				/* the versions of the configuration */
	struct file {
		uint32_t nodes;		/* one bit for each host */
		uint32_t settings;	/* chooses the votes and the other settings */
	} file[FILES_MAX];
	uint32_t newest;
	bool change, has_versions, loses_disks;	/* in this run; it has config_version */
	bool have_ended;		/* the last version is on all disks */
};

enum excuse { EXCUSE_FORCED, EXCUSE_NEWBORN, EXCUSE_DELETED, EXCUSE_COUNT };

struct refusals {			/* that a daemon has obeyed (outdated.c) */
	uint64_t version;		/* It must not count without this one; 0: it may count. */
	uint32_t by;			/* the hosts whose rings had that version and quorum */
	uint64_t last_ns;		/* of any ring; 0: there was none */
};

struct pmxcfs_watch {			/* of one daemon (pmxcfs.c) */
	bool is_joined, has_joined;
	uint64_t since_ns;		/* of `is_joined`, or of the first ring */
	uint32_t inquorate_count;	/* turns without quorum since then */
};

struct cpg_node {
	struct sim *sim;
	struct host *host;
	struct kv *store;
	struct node_disk disk;
	struct engines *engines;	/* NULL: no daemon */
	struct service *services;	/* the servers of its engines */
	struct loop_timer *timers;
	uint64_t timer_last;
	struct config *config;
	struct tag tag;
	uint64_t event_last;		/* number of the last event that it made */
	struct totem_ring_id ring;
	uint32_t member_count, barrier_count;
	uint32_t barrier_from[TOTEM_NODES_MAX];
	bool was_active;
	enum cs_patience patience;
	bool was_patient;		/* since progress.c has last looked */
	bool has_met;			/* two_node: it has been in a ring with the other node */
	uint32_t file_on_disk, file_read, file_used;	/* numbers of files */
	uint64_t formed_ns;		/* when it installed its ring */
	uint32_t unmet[EXCUSE_COUNT];	/* the hosts that may have quorum beside it (excuse.c) */
	struct refusals refusals;
	struct pmxcfs_watch pmxcfs;
	bool commands;			/* A program waits for a change of votes. */
	uint64_t read_ns;		/* when the file is read; 0: it is not being read */
	char common[FILES_TEXT_BYTES];	/* what must be equal in the files of all nodes */
	uint32_t members;		/* of the newest ring; one bit for each host */
	uint32_t told_members;	/* of the ring for which it tells its programs about quorum */
	uint32_t ring_files, told_files;	/* that members used in the ring, and in that one */
	uint64_t answer[3];		/* about quorum, when it was checked last */
	uint64_t engines_ns;		/* when a timer of an engine wakes the daemon */
	struct spare_watch {
		uint64_t tokens;	/* that the node had got when it was checked last */
		uint32_t visits;	/* of the token in a row, in a forbidden bypass */
	} spare;
	struct fence_watch {
		bool has_pacemaker, has_sbd;
		bool has_ended;		/* its daemon, whose host is about to be reset */
		bool was_passed;	/* others have had quorum since it had, without it */
		uint32_t fencers;	/* those of them that may have ordered its fence */
		uint64_t active_seq, served_seq;	/* its last ring; the last quorate one */
	} fence;
};

/* node.c */
extern const struct sim_app cpg_app;
struct cpg_sim *cpg_of(const struct sim *sim);
const char *cpg_engines_directory(void);		/* of the engine modules */
struct cpg_node *cpg_node_of(struct sim *sim, uint32_t host);
/* The daemon whose code runs now.  Production code needs it for its clock, and the code that
 * replaces production code needs it for the simulation. */
extern struct cpg_node *cpg_now_acting;

/* keep.c */
/* Ends the write to the disk if it is time. */
void keep_turn(struct cpg_node *node);
/* The daemon has died: the write that was in progress is complete or lost. */
void keep_end(struct cpg_node *node);
/* blocks.c */
bool blocks_are_wished(void);		/* SIM_WITNESS is set */
/* Writes the keys of a witness of these hosts.  Each edition has its own storage. */
void blocks_configure(const struct sim *sim, uint32_t hosts, uint32_t edition, struct kv *store);
void blocks_turn(struct cpg_node *node);	/* ends its request if it is time */
void blocks_end(struct cpg_node *node);
void blocks_done(struct sim *sim);
uint32_t blocks_heirs(const struct sim *sim);	/* the hosts in the newest record */
/* files.c */
void files_init(struct sim *sim);
void files_run(struct sim *sim, uint64_t span_ns);	/* as sim_run_for() */
void files_act(struct sim *sim, const struct act *act);
void files_take(struct cpg_node *node, uint32_t number);	/* the daemon uses this file */
void files_turn(struct cpg_node *node);
int files_read(void *node);		/* These three are those of struct engines_config. */
int files_use(void *node);
const char *files_common(const void *node);
/* patience.c */
uint64_t patience_long_ns(const struct sim *sim, uint32_t file);
struct totem_timing patience_timing(const struct cpg_node *node);	/* also sets its keys */
int patience_command(void *node, enum cs_command command, const void *data, size_t len);
bool patience_ask(struct sim *sim, uint32_t host, uint32_t seconds);	/* in a program */
/* fence.c */
void fence_start(struct cpg_node *node);
[[gnu::noreturn]] void fence_fail(void *node, const char *engine, const char *why);
/* These call the engines, and return false if the daemon has ended. */
bool fence_deliver(struct cpg_node *node, struct totem_output *output);
bool fence_turn(struct cpg_node *node, bool *ret_input);
void fence_check(struct cpg_node *node);
void fence_reset(struct sim *sim, const struct happening *happening);
/* spare.c */
void spare_configure(struct cpg_node *node);
void spare_check(struct cpg_node *node);
/* Whether that process of program.c does not allow the bypass.  Only SIM_STALL=yes has such. */
bool spare_process_stalls(uint32_t pid);
cs_error_t spare_initialize(cpg_handle_t *ret_handle, cpg_callbacks_t callbacks, bool stalls);
/* quorum.c */
bool quorum_has_files(const struct sim *sim);	/* whether the files change */
/* Returns whether this run is about quorum alone, because SIM_QUORUM=only is set.  Then there are
 * no other processes, and many more partitions and restarts, so a seed takes much less time. */
bool quorum_alone(void);
bool quorum_everyday(void);	/* SIM_QUORUM=progress: also alone, but see everyday.h */
bool quorum_choose(const struct sim *sim);	/* whether this run has votequorum */
void quorum_faults(struct sim *sim);	/* chooses the faults of such a run */
/* Configures votequorum with various settings if this run has it. */
void quorum_configure(struct cpg_node *node, struct kv *store);
#define DEVICE_TIMEOUT_MS	1000u	/* The votes of a device expire after this time. */
bool quorum_has_device(const struct sim *sim);	/* whether the nodes have quorum devices */
bool quorum_master_wins(const struct sim *sim);	/* and whether their votes are enough */
bool quorum_may_force(const struct sim *sim);	/* whether an administrator forces quorum */
bool quorum_waits_for_all(const struct sim *sim);	/* whether wait_for_all is set */
/* Whether votes may change while the cluster runs.  Some promises need the configured ones. */
bool quorum_may_change(const struct sim *sim);
/* Checks C15: two sides never answer that they have quorum at the same moment. */
void quorum_check(struct cpg_node *node);
/* Notes which files the members of the node's ring use; `begins`: the ring is new. */
void quorum_files_note(struct cpg_node *node, bool begins);
/* outdated.c */
void refusals_file_note(struct cpg_node *node);		/* after a reload */
void refusals_ring_note(struct cpg_node *node);		/* after a regular configuration */
void refusals_force_note(struct cpg_node *node);
void refusals_check(const struct cpg_node *node);	/* while it answers "quorate" */
/* excuse.c */
void excuse_look(struct cpg_node *node, bool quorate);	/* in each turn of a synchronised ring */
bool excuse_applies(const struct cpg_node *a, const struct cpg_node *b);
void excuse_log_check(const struct cpg_node *node, const char *line);

/* --- slow processes ------------------------------------------------------------------------ */

struct cpg_flow {			/* what waits for the processes of one service */
	uint64_t counted_bytes;		/* waiting bytes as the daemon counts them */
	uint64_t waiting_bytes;	/* bytes that really wait for one process; 0: not counted now */
	bool nothing_waits;		/* no event waits for any process */
	bool slowed;			/* the daemon slows the ring */
	uint64_t relieved_ns;		/* how long it has done so although little waits */
	/* the waiting process that has read nothing for the longest time; 0: none */
	uint32_t still_pid;
	uint64_t still_ns;		/* how long it has read nothing */
};

struct cpg_cut {			/* a process that is cut off because it is slow */
	bool for_room;	/* to make room; otherwise because it read too little in the grace time */
	uint64_t counted_bytes;		/* bytes that waited for all processes just before */
	uint64_t read_bytes;	/* what it read in the last three quarters of the grace time */
	uint64_t slowed_ns;		/* how long the ring has been slowed */
	uint64_t waits_ns;		/* how long events have waited for this process meanwhile */
	uint64_t own_still_ns;		/* how long it has read nothing meanwhile */
	/* another process that has read nothing for the longest time; 0: none */
	uint32_t still_pid;
	uint64_t still_ns;
};

/* --- processes ----------------------------------------------------------------------------- */

struct client {
	struct sim *sim;
	uint32_t host, index;
	void (*life)(struct client *client);	/* plays its processes one after the other */
	ucontext_t context;
	uint8_t *stack;
	bool ended;
	/* number of the current wait; wake-ups for older ones are ignored */
	uint64_t ticket;
	bool wake_due;
	bool killed;			/* the process has died and reports nothing any more */
	bool teller;			/* a replica of the bank */
	uint32_t pid;
	uint32_t lives;			/* number of its processes so far */
	struct client_link *links;
	/* what the process does, for the trace */
	/* the one that gets the next events, and the latest; NONE */
	uint32_t session_first, session_last;
	uint32_t tiny;			/* messages of this pid that are too small for a header */
	bool stuck;			/* it never reads again */
	uint64_t sip_bytes;		/* bytes that it reads in a second; 0: all that there are */
	uint64_t read_bytes;		/* all bytes that it has read so far */
	/* its next steps, and when it chooses new ones */
	struct act step[CPG_STEPS_MAX];
	size_t step_next, step_count;
	uint64_t act_ns;
	size_t plan_at;			/* the search for its next act in the plan starts here */
};

/* link.c */
void link_start(struct client *client);			/* starts to play its processes */
void link_resume(struct client *client);
void link_kill(struct client *client);			/* the process dies */
void link_end(struct client *client);			/* the run is over */
void link_wake(struct client *client);
/* Kills this process after a time, but not a later process of the same client. */
void link_kill_later(struct client *client, uint64_t span_ns);
/* Waits until link_wake(), for `span_ns` at most; NEVER: without a limit. */
void link_wait(struct client *client, uint64_t span_ns);
void link_happening(struct sim *sim, const struct happening *happening);
struct client *link_running(void);
const struct tag *link_tag(void);			/* of the event whose callback runs */
bool link_lost(struct client *client);			/* whether a connection was closed */
bool link_cut(struct client *client);	/* whether the daemon closed it for slow reading */
void link_stuck(struct client *client);			/* the process stops reading */

/* program.c */
void program_life(struct client *client);
void program_probe(struct client *client);
void program_sip(struct client *client, uint64_t bytes_second);	/* from now on it reads slowly */
void program_murder(struct client *client);	/* kills the process, whatever it is doing */
/* Reports that the process is cut off for slow reading. */
void program_cut(struct client *client, const struct cpg_cut *cut);
/* teller.c */
void teller_life(struct client *client);
/* guard.c */
void guard_life(struct client *client);
/* device.c */
struct device {			/* the quorum device of a node */
	struct client *client;
	votequorum_handle_t votes;
	votequorum_ring_id_t ring;	/* the last one that the daemon has reported */
	bool wanted;			/* Otherwise there is only the connection. */
};

struct witness {
	votequorum_ring_id_t ring;	/* Devices may vote for this one. */
	uint64_t until_ns[TOTEM_NODES_MAX];	/* by host: when its last vote has expired */
};

bool device_connect(struct device *device, struct client *client);
/* Votes for the present ring, or does not.  Returns false if the daemon is gone. */
bool device_poll(struct device *device);

/* --- the trace ----------------------------------------------------------------------------- */

enum cpg_kind {
	CPG_JOIN, CPG_JOINED,		/* the call, and its result */
	CPG_LEAVE, CPG_LEFT,
	CPG_SEND, CPG_SENT,
	CPG_DELIVER,
	CPG_CONFCHG,
	CPG_END,			/* the session is over; value: enum session_end */
	CPG_LIST,			/* the members that cpg_iteration lists at the end */
	CPG_BROKEN,			/* libcpg reports an error although its daemon is fine */
	CPG_CUT,	/* the process is cut off for slow reading; value 1: to make room */
	CPG_FLOW,			/* events wait for slow processes */
};

struct place { uint32_t node, pid, reason; };	/* an entry of a member list */

struct cpg_event {
	uint64_t at_ns;
	enum cpg_kind kind;
	uint32_t session;		/* NONE: it belongs to no session */
	uint32_t message;		/* SEND, SENT, DELIVER; NONE: unknown bytes */
	uint32_t node, pid;	/* DELIVER: the sender; JOINED with no session: the process */
	struct tag tag;
	uint32_t value;			/* results: cs_error_t; END: enum session_end */
	size_t len;
	const struct place *members, *left, *joined;	/* valid only during the event */
	size_t member_count, left_count, joined_count;
	uint32_t group;
	const struct cpg_cut *cut;	/* valid only during the event */
	const struct cpg_flow *flow;
};

enum session_end { SESSION_LIVE, SESSION_LEFT, SESSION_FINALIZED, SESSION_DIED, SESSION_CUT,
	SESSION_NODE, SESSION_NEVER };

struct step {				/* one callback of a session */
	uint64_t place;
	bool view;
	uint32_t what;			/* the message, or the number of the view */
};

struct session {
	uint32_t host, node, pid, group, client;
	uint32_t next;			/* the next session of its process; NONE */
	uint32_t daemon;		/* generation of its host's daemon */
	uint64_t join_ns, end_ns, leave_ns;
	bool join_ok, leave_called, leave_ok;
	bool joined_again;		/* with a second handle, after the first was cut off */
	bool seen_join, seen_leave;
	bool cut;			/* it was cut off because it was slow */
	enum session_end end;
	struct place *view;
	size_t view_count, view_room;
	uint64_t view_place;		/* trace_view_id() of the last change; 0: none */
	uint64_t view_at;		/* trace_place_key() of the last change */
	bool first_view;		/* the current view is that of its join */
	uint32_t view_number, view_step;
	uint64_t set_sum;		/* sum of hashes of the messages in this view */
	uint32_t set_count;
	struct step *step;
	size_t step_count, step_room;
	uint64_t *ring;			/* rings in which it got callbacks, in their order */
	size_t ring_count, ring_room;
	uint64_t *has;			/* one bit for each delivered message */
	size_t has_words;
	uint64_t *owed;			/* SAFE messages that another member got (check_safe.c) */
	size_t owed_words;
	uint32_t *sent;			/* messages that it sent */
	size_t sent_count, sent_room;
	uint32_t *last;	/* by session: number of the last message from there, plus 1 */
	size_t last_room;
};

enum sent { SENT_OPEN, SENT_OK, SENT_NOT, SENT_UNKNOWN };

struct cpg_message {
	/* the session that sent it, and its number in that session */
	uint32_t session, number;
	uint32_t len;
	uint8_t tiny;	/* the first byte of a message without a header; otherwise 0 */
	bool safe;
	enum sent sent;
	bool delivered;			/* to any process */
	uint64_t ring;			/* the ring that it was delivered in */
	uint64_t sent_ns;
};

struct move_of {			/* a transitional configuration at one host */
	uint32_t host;
	uint64_t place, ring, next;
	uint32_t member[TOTEM_NODES_MAX];
	size_t member_count;
};

struct closed {				/* a view of one session that a change has ended */
	uint32_t session;
	bool first_view;
	uint64_t set_sum;
	uint32_t set_count;
	uint64_t change;	/* hash of the change at its end: who left and joined, and why */
};

enum cpg_count {
	CPG_COUNT_PROCESSES, CPG_COUNT_JOINS, CPG_COUNT_REJOINS, CPG_COUNT_DOUBLES,
	CPG_COUNT_LEAVES, CPG_COUNT_FINALIZED, CPG_COUNT_DEATHS, CPG_COUNT_DAEMON_LOST,
	CPG_COUNT_SENT, CPG_COUNT_SAFE, CPG_COUNT_TINY, CPG_COUNT_HUGE, CPG_COUNT_LARGE,
	CPG_COUNT_TRY_AGAIN, CPG_COUNT_LARGE_VOID, CPG_COUNT_DELIVERED, CPG_COUNT_VIEWS,
	CPG_COUNT_SEEN_LEAVE, CPG_COUNT_SEEN_PROCDOWN, CPG_COUNT_SEEN_NODEDOWN,
	CPG_COUNT_SEEN_JOIN, CPG_COUNT_SEEN_NODEUP, CPG_COUNT_LAST_WORDS, CPG_COUNT_ACTIVATED,
	CPG_COUNT_ABORTED, CPG_COUNT_CROWDS, CPG_COUNT_NAPS, CPG_COUNT_STUCK, CPG_COUNT_SLOW,
	CPG_COUNT_CUT, CPG_COUNT_CUT_FOR_ROOM, CPG_COUNT_CONGESTED, CPG_COUNT_ORDERS,
	CPG_COUNT_DONE, CPG_COUNT_SHORT,
	CPG_COUNT_UNKNOWN, CPG_COUNT_ROUNDS, CPG_COUNT_MERGED, CPG_COUNT_OVERDRAWN,
	CPG_COUNT_QUORATE, CPG_COUNT_ORDERED, CPG_COUNT_MERGES,
	CPG_COUNT_VOTES_CHANGED, CPG_COUNT_EXPECTED_CHANGED, CPG_COUNT_DEVICE_VOTES,
	CPG_COUNT_FILES, CPG_COUNT_RELOADS, CPG_COUNT_DISKS_LOST,
	CPG_COUNT_SIDES, CPG_COUNT_DEVICE_TAKEN, CPG_COUNT_BYPASSES,
	CPG_COUNT_HALVES, CPG_COUNT_MISHAPS, CPG_COUNT_LATE_WRITES,
	CPG_COUNT_PATIENCE, CPG_COUNT_PATIENT_SIDES,
	CPG_COUNT_COUNT
};
static_assert(CPG_COUNT_COUNT <= SIM_APP_COUNTS, "they fit");

struct trace {
	struct session *session;
	size_t session_count, session_room;
	struct cpg_message *message;
	size_t message_count, message_room;
	struct move_of *move;
	size_t move_count, move_room;
	struct hash_map *places;	/* by place and group: hash of the event there */
	/* by the first and the last place of a view: number in `closed`, plus 1 */
	struct hash_map *views;
	/* by place and process: the session that joined there, plus 1 */
	struct hash_map *joined;
	/* by session and process: the place at which the session saw it join */
	struct hash_map *known;
	struct hash_map *prefixes;	/* by session and process; see check_prefix.c */
	struct closed *closed;
	size_t closed_count, closed_room;
};

struct cpg_sim {
	struct trace trace;
	struct cpg_node *node;		/* by host */
	struct client *client;		/* index: host * CPG_CLIENTS_MAX + index of the client */
	uint32_t client_count, group_count;
	uint32_t pid_last;
	size_t ring_bytes, backlog_bytes;
	uint64_t grace_ns;
	uint32_t message_bytes_max;
	uint32_t flood_bytes;	/* size of a message when a process sends very much at once */
	uint32_t large_left, huge_left, floods_left;
	uint64_t gap_ns;		/* mean time between two acts of one process */
	uint32_t acts_left;		/* acts that all processes together may still do */
	bool quorum;			/* the run has votequorum */
	uint64_t forced_seq;		/* of the last ring without quorum that got a command */
	uint32_t quorum_births;		/* files by which nodes without memory had quorum */
	struct files files;
	/* Writes the settings of quorum; NULL: the seed chooses them. */
	void (*configure)(const struct file *file, struct kv *store);
	struct witness witness;
	struct shelf *shelf;		/* of blocks.c; NULL: no file has had a witness */
	struct day *day;		/* NULL: the run is no everyday history */
	bool bank, parts;		/* the run has a bank; it has messages in parts */
	bool played;			/* the processes do the acts of the plan */
	bool closing;			/* processes only read from now on */
	bool ending;			/* the run is over, and the processes end */
	struct ledger ledger;
	const struct cpg_mutant *mutant;
	struct cpg_mutation *mutation;
	uint8_t *scratch;
};

/* trace.c */
uint32_t trace_session_new(struct sim *sim, const struct client *client, uint32_t group);
uint32_t trace_message_new(struct sim *sim, uint32_t session, uint32_t len, bool safe,
    uint8_t tiny);
void trace_message_fill(const struct sim *sim, uint32_t message, uint8_t *data);
uint32_t trace_message_find(const struct sim *sim, const struct session *to, uint32_t node,
    uint32_t pid, const uint8_t *data, size_t len);
/* Returns the last ring in which the session got a callback; 0: none. */
uint64_t trace_ring(const struct session *session);
bool trace_has(const struct session *session, uint32_t message);
bool trace_view_has(const struct session *session, uint32_t node, uint32_t pid);
const struct move_of *trace_move(const struct trace *trace, uint32_t host, uint64_t next);
const struct move_of *trace_move_at(const struct trace *trace, uint32_t host, uint64_t place);
/* Returns the last transitional configuration with which that host left the ring. */
const struct move_of *trace_move_last(const struct trace *trace, uint32_t host, uint64_t ring);
bool trace_moves(const struct move_of *move, uint32_t node);	/* whether the node moves along */
/* Reports an event.  A mutant may change it first. */
void trace_event(struct sim *sim, const struct cpg_event *event);
/* Checks an event and adds it to the trace. */
void trace_plain(struct sim *sim, const struct cpg_event *event);
/* Whether the session must be in the views of that group on `host` now: it is alive, and its node
 * is in the ring of `host`. */
bool trace_present(struct sim *sim, const struct session *session, uint32_t host, uint32_t group);

/* Returns the session of a process that a member has seen joining and that is in the member's view.
 * Returns NULL if the process joined before the member, or has not seen its own join yet. */
const struct session *trace_seen_joining(const struct trace *trace, uint32_t member, uint32_t node,
    uint32_t pid);
/* Returns the first session that went from the same view to the same change as `session` now does.
 * Returns NULL if there was none. */
const struct closed *trace_closed(const struct trace *trace, const struct session *session,
    const struct cpg_event *event);
uint64_t trace_content(const struct cpg_event *event);	/* hash of a DELIVER or CONFCHG event */
/* Returns a hash of who left and joined in a CONFCHG event. */
uint64_t trace_change(const struct cpg_event *event);
/* trace_view_id() identifies a view.  The place is not enough for this: until a merge is complete,
 * members may get different views at the same place. */
uint64_t trace_view_id(const struct cpg_event *event);
uint64_t trace_place_key(const struct cpg_event *event);
uint64_t trace_mix(uint64_t hash, uint64_t value);

/* A table from 64-bit keys to 64-bit values. */
struct hash_map *hash_map_new(void);
struct hash_map *hash_map_free(struct hash_map *map);
/* Returns the value of a key.  If the key is new, `*ret_new` is true and the value is 0. */
uint64_t *hash_map_at(struct hash_map *map, uint64_t key, bool *ret_new);
/* Returns the value of a key; 0: there is no such key. */
uint64_t hash_map_get(const struct hash_map *map, uint64_t key);

/* --- checkers ------------------------------------------------------------------------------ */

struct cpg_checker {
	enum cpg_property property;
	const char *name;
	/* called before the event is added */
	void (*event)(struct sim *sim, const struct cpg_event *event);
	void (*final)(struct sim *sim);		/* called at the end, at rest; either may be NULL */
};

/* judge.c */
void judge_event(struct sim *sim, const struct cpg_event *event);
void judge_final(struct sim *sim);
/* Whether the process has stopped reading for ever, and so misses the last events. */
bool judge_is_stuck(const struct sim *sim, const struct session *session);
const char *judge_name(uint32_t property);
void judge_fail(struct sim *sim, enum cpg_property property, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Returns "3:17.0 g1" for session 0, of pid 17 on node 3 in group 1.  The text is valid until the
 * eighth next call. */
const char *judge_session(const struct sim *sim, uint32_t session);
const char *judge_message(const struct sim *sim, uint32_t message);

extern const struct cpg_checker check_c01_order, check_c02_views, check_c03_join_point,
    check_c04_leave_point, check_c05_members_only, check_c06_no_ghosts, check_c07_self_delivery,
    check_c08_whole, check_c09_barrier, check_c10_paused, check_c11_rejoin, check_c12_flow,
    check_savings, check_safe, check_quorum, check_quorum_order, check_progress, check_prefix,
    check_spare;

/* --- false reports ------------------------------------------------------------------------- */

struct cpg_mutant {
	struct lie lie;
	void (*event)(struct sim *sim, const struct cpg_event *event);
	void (*final)(struct sim *sim);	/* called before the final checks; either may be NULL */
};

extern const struct cpg_mutant cpg_mutants[];
extern const size_t cpg_mutant_count;

void cpg_mutation_init(struct sim *sim, const struct cpg_mutant *mutant);
void cpg_mutation_done(struct sim *sim);

/* times.c */
int times_main(void);

/* run.c */
uint32_t cpg_run(struct sim *sim);
void cpg_act(struct sim *sim, const struct act *act);
void cpg_report(const struct sim_result *sum);

static inline void
cpg_counted(struct sim *sim, enum cpg_count what)
{
	sim->result.app[what]++;
}

/* pmxcfs.c */
#define PMXCFS_WAIT_NS	(10 * SEC_NS)

struct pmxcfs {
	uint64_t group;			/* its handle; 0: it is no member */
	uint64_t next_ns;		/* when it joins or leaves */
};

void pmxcfs_turn(struct pmxcfs *pmxcfs, struct sim *sim);
void pmxcfs_end(struct pmxcfs *pmxcfs);
void pmxcfs_check(struct cpg_node *node);
#endif
