/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The state of a replica's protocol.  Only the files of this folder change it.  A host may read it,
 * and changes it through the functions of core.h and stored.h.
 */
#ifndef REPLICA_STATE_H
#define REPLICA_STATE_H
#include <assert.h>
#include <sys/queue.h>

#include <corosync/util/units.h>
#include "lib/replica/core/log.h"

#define NEVER		UINT64_MAX
#define LEASE_MS_MAX	60000u
#define SNAPSHOT_PATIENCE_NS	(30 * SEC_NS)	/* it doubles each time that it is exceeded */
#define PATIENCE_DOUBLINGS_MAX	24		/* which gives 16 years */
#define LATE_ACK_NS		(5 * MS_NS)	/* when the sender of a command does not need it */
#define CORE_STATE_BYTES_MAX	8192u
#define REASON_BYTES	sizeof ((struct replica_status *) nullptr)->reason

struct voter {
	uint64_t id, nodeid, traits;
	uint64_t seen[5];		/* in this view, by enum seen */
	uint64_t hash;			/* of its digest in this check; 0: none */
	uint64_t health, claim;		/* the rank of its claim to the turn; 0: none */
	uint32_t weight;		/* see voter_weight() */
	bool answered;			/* in the round of this view */
	bool is_unconfirmed;		/* `hash` is that of a copy, and decides nothing */
};
enum seen { SEEN_ACK, SEEN_ECHO, SEEN_TIME, SEEN_TOLD, SEEN_APPLIED };

/* A majority is more than half of `size`, and more than half of `count`.  Commands and leases need
 * one.  A quorum is more than half of `count`.  It elects a log and changes the voters.  Among
 * weighted voters both are more than half of the weight. */
struct voters {
	uint32_t size, count;
	uint32_t weighted_nodes;	/* each has the same weight; 0: each voter has */
	struct voter voter[REPLICA_COUNT_MAX];
};

/* While the voters change, each decision needs a majority of both sets.  Otherwise OLD is empty. */
enum { NEW, OLD };
struct electorate {
	struct voters set[2];
	bool founding;			/* a voter may be empty, so nothing is committed */
	uint64_t durable_from;		/* 1 + the index since which all are on disk; 0: not all */
};

/* The last run ends with the log.  Gaps remain where runs were dropped for want of room. */
struct lineage {
	uint64_t restored;		/* the term in which a backup began the history; 0: none */
	uint64_t replaced;		/* the history that this restore has dropped */
	uint64_t met;			/* all voters have had the entries before it */
	uint32_t count;
	struct wire_run run[WIRE_RUNS];
};

struct overlap {			/* how many entries two logs share */
	uint64_t proven;
	uint64_t trusted;		/* with those that have no view id */
	uint64_t possible;
};

struct hello {
	uint64_t id, nodeid;
	struct wire_hello says;
	struct wire_preface preface;
	struct wire_annex annex;
	struct wire_suspect recorded;
	struct wire_former former;	/* id 0: the HELLO has no such promise */
	struct lineage lineage;
	struct electorate electorate;
};

struct round {
	uint64_t term, opener;		/* 0: none since the members changed */
	bool open;
	bool joined;			/* this replica has promised the term to this round */
	bool refused;			/* all have answered, and no log is elected */
	uint64_t leader_ns;		/* until then it waits for the answer of the leader */
	bool patient;			/* a rival has been too late */
	bool preface_due, hello_due, is_close_due;
	uint64_t transfer_ns;		/* until then an answer may wait behind a transfer */
	uint64_t again_ns;		/* a rival that was late asks again; 0: it need not */
	uint64_t pause_ns;		/* the end of the wait beside an older replica; 0: none */
	uint64_t open_ns, close_ns;
	uint64_t patience_ns;		/* how long it waits for the next answer */
	uint64_t late_ns;		/* when a member last turned out to have been slow */
	uint32_t prompt_count;		/* 0: the round has ended with all, or one was slow */
	uint64_t prompt[REPLICA_COUNT_MAX];	/* the ids that have answered in time */
	uint32_t hello_count, preface_count;
	struct hello *hello[REPLICA_COUNT_MAX], *preface[REPLICA_COUNT_MAX];
};

struct view {
	bool active;
	bool synced;			/* the log of this replica is that of the view */
	bool votes;			/* and it is one of the new voters */
	bool settled;			/* a quorum of both sets has adopted it */
	bool counts_me;			/* it began with this replica in one of the sets */
	bool deferred;			/* it only finishes an earlier change of the voters */
	bool is_interim;		/* the next round can begin weighted voters */
	bool is_replaced;		/* voters that do not close fill the slot of this one */
	bool newcomers;			/* a member is on its way to a vote */
	bool heirs_failed;		/* some have failed on a command, and all others close */
	uint32_t closer_count;		/* of the members that have said that they close */
	bool is_descendant;		/* its log is proven to continue the own state */
	bool asked;			/* this replica has asked for the next round */
	uint64_t said;			/* the flags of its HELLO; 0: that came too late */
	uint64_t origin;
	uint64_t start;			/* the length of the log when the view began */
	struct lineage lineage;
	struct electorate electorate;
	uint64_t ack_ns;		/* when an acknowledgement is due */
	uint64_t last_ack;
	uint64_t awaited_end;		/* behind the last command of another replica */
	uint32_t flight_count;		/* own messages with commands that have not come back */
	bool batch_was_full;
};

struct promises {			/* the time that remains of those in struct lease */
	uint64_t holder, holder_ns;
	uint64_t others_ns;		/* of all that the holder waits for */
};

struct lease {
	/* No replica but `holder` leads before holder_ns.  That one waits for the promise to an
	 * earlier holder, which `former` may still release, and for those that name nobody. */
	uint64_t holder, holder_ns;
	uint64_t former, former_ns, unnamed_ns;
	uint64_t length_ns;		/* of the present leader's lease */
	uint64_t echo, beat_ns, silent_ns;
	uint64_t until_ns, term;	/* of this replica as the leader */
	uint32_t leader_nodeid;
	uint64_t given_ns;		/* until then the program may believe that it leads */
	uint64_t busy_ns;		/* since then commands wait and no job has ended; 0: not */
	uint64_t ask_ns;		/* no round for another leader before this time */
	/* The call of changed() that reports the end of the lead.  Each renewal makes it owed. */
	enum { NOTICE_NONE, NOTICE_OWED, NOTICE_RUNS } notice;
	bool awaits_notice;		/* it has stepped down, but lets no other one lead yet */
	bool resigns, stalled;
	bool vacant;			/* all declined in the last round */
	bool is_idle;			/* the holder closes and has released, so it never leads */
};

struct snapshot {
	uint8_t *data;			/* NULL: there is none */
	uint64_t serial, index, total, filled;
	bool failed;			/* the next command has failed, and may have changed it */
};

struct fetch {				/* this replica catches up */
	uint64_t origin, donor, attempt, turn;
	uint64_t term;			/* of the view whose entries `fill` and `live` have */
	uint64_t ask_ns, heard_ns, progress_ns;
	uint64_t refused_ns;		/* then it turns to another donor; 0: none has refused */
	uint32_t refuser_nodeid;
	struct lineage lineage;		/* of that view */
	bool unproven;			/* the own state is too old to compare, so it is replaced */
	bool donor_is_outvoted;		/* by the digests, so it gives entries but no snapshot */
	bool refuser_is_outvoted;	/* if false, a refusal means that snapshot() has failed */
	bool donor_failed;		/* all possible donors have failed on a command */
	struct snapshot snapshot;
	struct snapshot draft;		/* before the snapshot begins; `total` is its room */
	uint64_t drafted;		/* so many bytes of the snapshot are those of the draft */
	struct log fill, live;		/* the entries from the donor, and those behind them */
};

#define LOANS_MAX	2
#define LOANS_ALL	UINT64_MAX	/* in place of a tool */
struct loan {				/* a tool saves this snapshot as a backup */
	struct snapshot snapshot;	/* other loans and the offer may have the same `data` */
	uint64_t tool, kept_ns;		/* no other tool takes its place before that time */
};

#define PACE_BYTES_MIN	1024u
struct pace {				/* the congestion control of one transfer */
	uint64_t window;		/* so many bytes may be unacknowledged */
	uint64_t base_ns;		/* the shortest round trip */
	/* The message that is being timed, and the counters when it left; 0 bytes: none is. */
	uint64_t flight_bytes, end, sent_ns, command_bytes;
};

struct asker {
	struct transfer want;		/* its last one; `to` is the asker */
	uint64_t offset;		/* of the next piece */
	/* Entries and the first piece are a single answer, which then awaits the next WANT. */
	enum { ANSWER_DUE, ANSWER_SENT, ANSWER_DELIVERED } answer;
	struct pace pace;
};

struct offer {				/* others catch up */
	enum { OFFER_NONE, OFFER_WANTED, OFFER_MAKING, OFFER_MADE, OFFER_FAILED } state;
	struct snapshot snapshot;
	uint64_t used_ns, made_count;
	uint64_t begun_ns, asked_ns, overdue_count;
	bool overdue;			/* the host should end the making, and report a failure */
	bool outdated;			/* the state was replaced during the making */
	bool awaits_turn;
	bool has_failed;		/* the last making */
	bool was_killed;		/* it failed because its child was overdue */
	bool in_callback;		/* so the program applies nothing */
	bool forks;			/* the last callback left the work to a child or a thread */
	bool is_pinned;			/* that thread runs */
	uint32_t want_count;
	struct asker asker[REPLICA_COUNT_MAX];
	uint64_t command_bytes;		/* that the group has delivered */
	struct loan loan[LOANS_MAX];
};

struct request {
	STAILQ_ENTRY(request) link;
	struct wire_entry head;
	uint64_t deadline_ns;
	void *cookie;
	bool sent;
	uint8_t data[];
};
STAILQ_HEAD(request_list, request);

struct requests {
	struct request_list open, ended;
	struct request *unsent;		/* the first open one that the view has not got */
	uint64_t seq, earliest_ns;
	uint64_t spared;		/* no own entry before this index has a deadline */
	size_t bytes;
};

struct durability {			/* what the host's store has of this replica */
	uint64_t serial;		/* grows when core_state_write() has news */
	uint64_t taken;			/* the store has the entries before it */
	bool snapshot_due;		/* until the store has taken `restore` */
	bool replaced;			/* by a backup or a skip, until the store has a snapshot */
	bool keeps_journal;		/* the next snapshot may lack stored commands */
	unsigned int kept_number;	/* of a file with such a state; 0: there is none */
	bool kept_is_full;		/* no number is left for another one */
	bool damaged;			/* the store has lost a state */
	bool rotten;			/* its file must be written anew */
	bool is_stand_in;		/* it was empty, and has got all that it has from others */
	bool is_backed;			/* a majority of the voters has other directories */
	bool is_copy;			/* until the replica has a vote again */
	uint32_t seen_history;		/* `node_history` when the last view began */
	enum { COMPACTION_NONE, COMPACTION_WAITS, COMPACTION_RUNS } compaction;
	int compaction_error;		/* an errno of the last one */
	uint64_t write_ns;		/* since then the store waits for the disk; 0: not */
	uint64_t rest_ns;		/* until then no sender awaits the entries behind `taken` */
	uint64_t synced_serial, synced_end;
	uint64_t hello_serial, ack_serial;	/* these messages wait until that is synced */
	uint64_t state_serial;		/* the replica becomes no voter until that is */
	uint64_t term_max;		/* no promised term is higher */
	struct promises bounds;		/* no promise to a leader is longer */
	bool owes;			/* the last process made them; they run from the join */
	bool may_have_led;		/* that process may have; the first view clears this */
};

struct closing {
	/* From CLOSE_DONE on the host may leave the group. */
	enum {
		CLOSE_NONE, CLOSE_BEGUN,
		CLOSE_LEAVING,		/* it gives up its vote */
		CLOSE_DONE, CLOSE_LEFT	/* after CLOSE_BEGUN, and after CLOSE_LEAVING */
	} state;
	replica_closed_t result;	/* if it leaves now */
	bool is_last;			/* and no other member stays */
	uint64_t hurry_ns, deadline_ns;
	uint64_t linger_ns;		/* how long the last one waits after `parted_ns` */
	uint64_t heard_ns;		/* the last message of a view */
	uint64_t parted_ns;		/* when another replica last went away; 0: never */
};

struct check {				/* the comparison of digests */
	enum {
		CHECK_NONE, CHECK_WANTED, CHECK_MAKING, CHECK_MADE,
		CHECK_PINNED		/* the callback has left the digest to a thread */
	} state;
	bool is_pinned;			/* that thread runs, perhaps for an earlier view */
	uint64_t pinned_ns;		/* since then */
	uint64_t rest_ns;		/* until then this replica computes no digest */
	bool rest_is_untold;		/* in this view */
	bool has_noted_cost;
	bool has_matched;		/* since its copy, a confirmed voter has had its digest */
	uint64_t count, number;		/* of the checks in this view, and of the own one */
	uint64_t index, hash, next_ns;
	uint64_t stop_serial;		/* the replica stops when that is synced; 0: it goes on */
	bool disputed;			/* digests differ, and none has a quorum */
	bool has_lost_vote;		/* so copies may have been confirmed without this replica */
	bool majority_is_ahead;		/* of confirmed voters, in the round of this view */
};

struct health {
	uint64_t hangs, told;		/* flags; the others know of the second ones */
	uint64_t claim_count;
	uint64_t probe_ns;		/* since then the host should wake the program; 0: not */
	uint64_t next_probe_ns;
	uint64_t patience_ns;		/* for a program that dispatches rarely; 0: it does not */
	bool unresponsive;		/* it has left the wake-up undispatched for too long */
	uint64_t look_ns, awake_ns;	/* the last tick, and the first one after a pause */
	uint64_t view_ns, late_ns;	/* until the second one a late member may have the turn */
	uint64_t offered_ns;		/* another voter has completed a snapshot; 0: none has */
	uint64_t due_ns;		/* since then a snapshot or restore awaits a dispatch */
	bool in_changed;		/* JOB_CHANGED runs, so the program does dispatch */
};

struct recent {
	uint64_t count, before, end_ns;	/* of this period and the last one */
};

struct lag {
	uint64_t index, mark_ns;	/* the position that is awaited, and since when; 0: none */
	uint64_t since_ns;		/* no such wait has been short since then */
	bool lasts;
};

struct backlog {
	uint64_t passed, ahead;		/* a majority's position, and the own commands behind it */
	uint64_t window, earned;	/* limit `ahead` */
	uint64_t held_ns;		/* since then commands wait unsent; 0: none do */
	uint64_t told, told_ns;		/* 1 + the position in the last note of this view */
	uint64_t told_count, untold_count;	/* of the commands lately before it, and since */
	struct recent own, all;		/* commands that have passed, and those in the notes */
	struct lag lag, behind;		/* behind the committed commands, and behind a majority */
	uint64_t reached;		/* the highest position that a majority has applied */
	bool holds_back, yields, declines;	/* it yields the lead by not renewing its lease */

	uint64_t command_ns, snapshot_ns;	/* what each takes */
	uint64_t work_ns;		/* of all commands; the next ones are earlier values */
	uint64_t snapshot_work_ns, stored_work_ns, aging_work_ns;
	uint64_t stored_index, aging, stale;
};

struct core;
struct core_settings {
	const char *name;		/* for the commands that a status advises; may be NULL */
	uint64_t id;			/* random; only core_on_load() brings one back */
	uint64_t first_term;		/* above the terms of earlier histories, if possible */
	uint64_t lease_ns;
	size_t piece_bytes;		/* of a transfer */
	size_t keep_bytes;		/* of applied commands, for replicas that return */
	size_t dispute_keep_bytes;	/* at least so many while `is_undecided` */
	size_t log_bytes_max;
	uint32_t version;
	uint32_t count;			/* of the replicas; 0: core_connected() will tell */
	bool durable, digests, waits_if_lost;
	void (*note)(const struct core *core, const char *text);	/* for a log; may be NULL */
	void *(*snapshot_alloc)(size_t bytes);
	void (*snapshot_free)(void *data, size_t bytes);
	/* Both may be NULL, and serve drafts.  The first one works like realloc().  The second one
	 * copies bytes of the snapshot in the making, or returns false if they are not there. */
	void *(*snapshot_resize)(void *data, size_t bytes, size_t new_bytes);
	bool (*snapshot_peek)(const struct core *core, uint64_t offset, void *data, size_t len);
};

struct core {
	struct core_settings settings;
	uint32_t count, member_count;	/* member_count 0: not in the group */
	bool each_node, whole, stopped;
	bool holds;			/* it has stopped, but the program still gives its state */
	enum { RESTART_NONE, RESTART_NEWEST, RESTART_OWN } restart;
	bool restart_is_forced;
	bool gives_outvoted;		/* a forced restart has chosen the state of this history */
	uint64_t members_serial;	/* counts the changes of the members */
	uint64_t restart_serial;	/* of the members that the restart is for; 0: for any */
	uint64_t survivors;		/* the sum of the ids with a state in a round that stood */
	bool is_rival;			/* see HELLO_RIVAL */
	bool round_due;
	uint64_t promised, proposed;
	uint64_t run_id;		/* the id that this process began with */
	bool witness;			/* there has been a state */
	uint32_t witnessed;		/* the record of its history; 0: of several, or unknown */
	uint32_t ended;			/* the record of a history that was closed cleanly */
	bool knows_stored;		/* a member has had its state in a directory */
	bool unsure;			/* its node may have forgotten one */
	bool unmarked;			/* a start awaits core_marked() */
	bool overflows;			/* its daemon had no room for some names */
	bool marks_history;		/* the daemon records `node_history` with the mark */
	uint32_t node_history;		/* see node_history.c; 0: unknown */
	bool restart_ignored;
	bool is_durable;		/* a quorum has adopted `electorate.durable_from` */
	uint32_t node_count, nodes[REPLICA_COUNT_MAX];	/* of the cluster, for reasons */

	/* The log, with the history and the view that it belongs to, and that view's voters.
	 * core_reload() copies all members from here up to `round`. */
	uint64_t origin, log_term;
	struct electorate electorate;
	struct lineage lineage;
	struct log log;
	uint64_t commit, applied;
	uint64_t vouched;		/* others have committed the entries of the log before it */
	struct snapshot restore;	/* the program takes it before it applies more */
	enum {
		RESTORE_NONE,
		RESTORE_OWN,		/* a founder awaits its own snapshot, as the others do */
		RESTORE_DUE,		/* `restore` has one */
		RESTORE_RUNS
	} restoring;
	bool is_unconfirmed;		/* the state is a copy that no check has confirmed */
	bool is_undecided;		/* it has met another digest since its last confirmation */
	bool is_outvoted;		/* by the digest of a majority, so it does not serve */
	uint32_t applying;		/* jobs that `applied` counts, and that have not ended */
	struct snapshot backup;		/* waits for the round that begins a history with it */
	uint64_t backup_ns;		/* when it expires; 0: not set yet; NEVER: it has */
	bool backup_spares;		/* no command may be lost */
	bool backup_is_used;		/* the last one has begun a history */
	replica_start_t start;
	uint32_t lowest_version;

	/* Positions of commands, which are 1 + their index; 0: none. */
	uint64_t failed;		/* the program applies nothing until it is skipped */
	uint64_t skipped;		/* no state or entries before it may be handed on */
	uint64_t restored;		/* the last one in the snapshot that the program took */
	uint64_t doubt;			/* an earlier or other program may have applied it */
	uint64_t skips[WIRE_SKIPS];	/* the last ones that any replica has skipped */
	bool skip_untold;		/* no round has had the own answer since */
	struct wire_suspect crash, recorded;	/* from the files of disk/suspect_files.h */
	bool recorded_is_committed;

	struct round round;
	struct view view;
	struct lease lease;
	struct fetch fetch;
	struct offer offer;
	struct requests requests;
	struct durability disk;
	struct closing close;
	struct check check;
	struct health health;
	struct backlog backlog;

	uint64_t ready_index, ready_ns;
	const char *why, *why_absent;
	uint64_t why_number;
	char why_waiting[REASON_BYTES];
	char why_warned[REASON_BYTES];	/* see core_warn() */
	bool awaits_choice, awaits_lost, awaits_force;	/* some of the reasons for a wait */
	bool wait_alarms;		/* the log gets the reason */
	struct replica_status status;
	bool status_changed;
	bool stall_changed;		/* only the warning of a stall has begun or ended */
	const char *why_told;		/* `why` at the last JOB_CHANGED */
	uint64_t changed_again_ns;	/* until then other jobs go before JOB_CHANGED */
};
#endif
