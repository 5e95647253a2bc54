/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Simulates a cluster on virtual time: production cores, a network, disks, clocks, and faults of
 * all of these.  Everything follows from one seed.  The simulator makes the same calls to the cores
 * as the daemon, in the same order, and reads none of their internal data.
 *
 *     workload.c --submit--> host.c <--inputs-- network.c, fault.c
 *                              |  outputs
 *                              v
 *                          mutant.c --events--> record.c --> check.c, history.c, the story
 *
 * A run has three parts.  First there are faults and messages.  Then the faults end, and the nodes
 * must form one ring and deliver all messages in a limited time.  At last the cluster rests, and
 * nothing may change any more.
 *
 * Two hosts are no regular nodes.  The *double* uses the node id of another node.  The *stranger*
 * belongs to another cluster or is in no node list.
 */
#ifndef SIM_SIM_H
#define SIM_SIM_H
#include <stdio.h>

#include "exec/base/nodebits.h"
#include "exec/totem/totem.h"
#include "test/sim/checks/check.h"
#include "test/sim/ring/heap.h"
#include "test/sim/checks/history.h"
#include "test/sim/ring/lanes.h"
#include "test/sim/ring/modes.h"
#include "test/sim/runner/plan.h"
#include "test/sim/ring/sick.h"
#include "test/sim/ring/util.h"
#include "test/support/tally.h"

#define SIM_HOSTS_MAX		(TOTEM_NODES_MAX + 2u)	/* the nodes, a double and a stranger */
#define SIM_RECORDED_MAX	128u
#define SIM_LOST_MAX		64u	/* lost frames that are kept to arrive late */
#define SIM_STEPS_MAX		UINT64_C(60000000)
#define SIM_APP_COUNTS		72u

enum sim_happening {
	HAPPEN_ARRIVE,		/* a frame from `other` arrives at `host` */
	HAPPEN_WORK,		/* the daemon finds its socket readable */
	HAPPEN_TIMER,
	HAPPEN_STORED,
	HAPPEN_HOLDERS,
	HAPPEN_REFUSED,		/* an ICMP message says that the port of `other` is closed */
	HAPPEN_RETRY,		/* pending messages are offered to totem again */
	HAPPEN_LOAD,		/* the workload submits its next burst */
	HAPPEN_FAULT,
	HAPPEN_UNDO,		/* value: enum sim_undo */
	HAPPEN_AMBUSH,		/* a fault soon after a node has entered a state */
	HAPPEN_ACT,		/* value: index of the act in the plan */
	HAPPEN_APP,		/* an event of the application in the daemon (struct sim_app) */
	HAPPEN_CLIENT,		/* an event of client process `other` */
	HAPPEN_LIST,	/* the node list changes, or a removed `host` leaves (lists.c) */
	HAPPEN_LIST_TAKE,	/* the host uses the latest node list */
	HAPPEN_LINKS,		/* the next fault of links */
	HAPPEN_RESET,		/* the application has ended the daemon of `host` */
};

enum sim_trial {		/* a small mishap on a cluster at rest (trial.c) */
	TRIAL_NONE,
	TRIAL_CRASH,
	TRIAL_SILENCE,
	TRIAL_LEAVE,
	TRIAL_RESTART,
	TRIAL_PAUSE,
	TRIAL_LOST_TOKEN,
	TRIAL_LOST_DATA,
	TRIAL_LOST_JOINS,
	TRIAL_FORGED,
	TRIAL_BRAKE,
	TRIAL_CUT,		/* a node no longer hears its successor, which still hears it */
	TRIAL_DOUBLE,		/* a second node uses an id that is in use */
	TRIAL_FREEZE,		/* the machine stops, not only the process */
	/* a node leaves soon after a change, and only one node hears that */
	TRIAL_QUIET_LEAVE,
	TRIAL_REST,		/* how quickly the resting token moves on */
	TRIAL_UNREADY,		/* a node that starts cannot answer yet, or never answers */
	TRIAL_COUNT
};

enum sim_fault {
	FAULT_CRASH,
	FAULT_CRASH_HOST,	/* the machine dies as well and sends no ICMP messages */
	FAULT_POWER,		/* all machines die at once */
	FAULT_LEAVE,
	FAULT_RESTART_INTACT,
	FAULT_RESTART_STALE,
	FAULT_RESTART_CORRUPT,
	FAULT_RESTART_MISSING,
	FAULT_PARTITION,
	FAULT_CUT_ONE_WAY,
	FAULT_CUT_PAIR,
	FAULT_CUT_FOREVER,
	FAULT_ISOLATE,		/* one node hears no other node, or no other node hears it */
	FAULT_PAUSE,
	FAULT_CLOCK_JUMP,
	FAULT_WALL_CLOCK,
	FAULT_LOSS,
	FAULT_DELAY,
	FAULT_LATE,		/* one direction between two nodes is slow */
	FAULT_CORRUPTION,
	FAULT_TYPE,		/* one type of frame is lost, everywhere or at one node */
	FAULT_BIG,		/* frames above a size do not reach one node */
	FAULT_HOLES,		/* a sender dies, and some of its last frames are lost */
	FAULT_STRAGGLERS,	/* lost data frames arrive late after all */
	FAULT_PARTING,	/* the same, and the nodes are partitioned while they form the next ring */
	FAULT_SLOW,
	FAULT_SMALL_BUFFER,
	FAULT_GARBAGE,
	FAULT_REPLAY,
	FAULT_FORGED,		/* frames with a valid checksum and impossible content */
	FAULT_BRAKE,
	FAULT_RECONFIGURE,	/* the node list and the timing are set again without a change */
	FAULT_DISK,		/* writes take seconds */
	FAULT_DOUBLE,		/* a second node uses a node id that is in use */
	FAULT_STRANGER,		/* a node of another cluster, or one that is in no node list */
	FAULT_AMBUSH,		/* one of these faults, just after a node has entered a state */
	FAULT_COUNT
};

enum sim_undo {
	UNDO_PAUSE,
	UNDO_CRASH,		/* starts the daemon again */
	UNDO_PARTITION,
	UNDO_CUT,
	UNDO_LATE,
	UNDO_ISOLATE,
	UNDO_NETWORK,
	UNDO_FILTER,
	UNDO_HOLES,		/* the doomed node dies */
	UNDO_SLOW,
	UNDO_BRAKE,
	UNDO_DISK,
};

enum sim_count {
	COUNT_FRAMES,
	COUNT_LOST,
	COUNT_DUPLICATED,
	COUNT_REORDERED,
	COUNT_CORRUPTED,
	COUNT_CUT,
	COUNT_OVERFLOWED,
	COUNT_REFUSED,
	COUNT_REPLAYED,
	COUNT_STRAGGLERS,
	COUNT_GARBAGE,
	COUNT_FORGED,
	COUNT_STARTS,
	COUNT_SYNC,
	COUNT_APP,
	COUNT_SAFE,
	COUNT_TINY,
	COUNT_FRAGMENTED,
	COUNT_HUGE,		/* messages of 200 kB and more */
	COUNT_DELIVERED,
	COUNT_REGULAR,
	COUNT_TRANSITIONAL,
	COUNT_SHRUNK,		/* transitional configurations that lost members */
	COUNT_GAPS,		/* transitional configurations that left messages out */
	COUNT_SUSPECTED,
	COUNT_CONDEMNED,
	COUNT_LAST_WORDS,	/* daemons that died and whose last words were sent */
	COUNT_RETRANSMIT,
	COUNT_WRAPPED,		/* rings whose sequence numbers crossed 2^31 or 2^32 */
	COUNT_REMOVED,		/* nodes that were removed from the node list */
	COUNT_ADDED,
	COUNT_LINK_FAULTS,
	COUNT_TERMS,
	COUNT_COLLECTED,
	COUNT_WIDENED,
	COUNT_CONVOYS,
	COUNT_COUNT
};

/* The figures of one run.  The campaign adds them up. */
struct sim_result {
	uint64_t seed;
	uint32_t nodes;
	uint32_t failed;		/* the violated property (enum property); 0: none */
	char what[512];
	uint64_t simulated_ns, converge_ns;
	uint64_t runs, forever_runs, wrap_runs, filtered_runs;
	uint64_t mode[MODE_COUNT];
	uint64_t fault[FAULT_COUNT];
	uint64_t count[COUNT_COUNT];
	uint64_t entered[TOTEM_STATE_COUNT];
	uint64_t entered_for[TOTEM_CAUSE_COUNT];
	uint64_t token_lost[TOTEM_STATE_COUNT];
	uint64_t dropped[TOTEM_DROP_COUNT];
	uint64_t trial[TRIAL_COUNT], trial_ns[TRIAL_COUNT];	/* runs, and the longest repair */
	uint64_t app[SIM_APP_COUNTS];	/* counters of the application */
};

struct frame {
	uint32_t users;
	uint32_t len;
	uint8_t data[] __attribute__((counted_by(len)));
};

struct received {
	struct frame *frame;
	uint32_t from;
};

struct pending {		/* a message that the application wants to send */
	uint32_t len;
	bool safe;
	struct nodebits list;	/* the new node list, if `list_version` is not 0 */
	uint32_t list_version;
};

struct kept {
	struct totem_promises promises;	/* outlive the daemon, but not the machine */
	struct totem_holders stored, next;
	bool missing, writing;
	uint64_t lost_ns;		/* when it last booted without the list; 0: never */
	struct totem *lingering;	/* has left, and takes leases back */
	uint64_t linger_ns;		/* until the host's clock shows this */
};

struct storage {
	uint64_t value;		/* the highest reserved ring number; 0: there is no file */
	uint64_t older;		/* the content of an older copy */
	uint64_t latency_ns;	/* of each write; 0: short and random */
	uint64_t written_ns;	/* when the last write is done */
};

struct sim;

struct barrier {		/* the synchronisation of one ring, as the daemon does it */
	struct totem_ring_id ring;
	bool active;		/* barrier messages of some members are still missing */
	uint32_t chatter_left;	/* messages to send before our barrier */
	bool sent;
	uint32_t members;
	uint32_t seen;
	struct totem_member member[TOTEM_NODES_MAX];
	bool has[TOTEM_NODES_MAX];
	bool open_now;		/* call totem_app_open() when the outputs are carried out */
};

struct flow {			/* the last token that a host passed on */
	struct totem_ring_id ring;
	uint32_t token_seq, seq;
	uint16_t brake;
	uint8_t flags;
	uint64_t at_ns;
	uint64_t clock_ns;	/* the host's clock when it last sent that token */
	uint64_t repeat_ns;	/* least time until it sends the token again */
	uint32_t copies;
	bool operational;
	uint64_t collecting;	/* the incarnation that has since sent a JOIN to a collector */
};

struct cable {			/* one direction between a host and the switch */
	uint64_t loss_ppm, delay_ns;
	uint64_t bytes_per_ms;	/* 0: any rate */
	uint64_t queue_ns;	/* A frame that would wait longer for that rate is lost. */
	uint64_t shared_ns;	/* Other traffic keeps a queue of half to all of this. */
	uint64_t free_ns;
};

struct host {
	struct sim *sim;
	uint32_t index, node_id;
	bool watched;		/* its events are recorded; false for the stranger */
	bool up;		/* the machine runs; the daemon runs when `totem` is not NULL */
	bool off;		/* its daemon is not started */
	struct kept kept;
	struct totem *totem;
	uint32_t generation;	/* changes at each start and end of the daemon */
	uint32_t proc;
	bool leaving;
	uint64_t incarnation;
	uint64_t cluster_hash;
	/* time */
	bool paused;
	uint64_t clock_offset_ns;	/* of the monotonic clock */
	int64_t clock_ppm;		/* by which that clock runs too fast */
	bool timers_slow;
	int64_t wall_offset_ns;
	uint64_t busy_until_ns, timer_at_ns;
	bool hides_backlog;		/* it never reports that its line is busy */
	uint64_t backoff_until_ns;	/* the end of its last repeated quarantine */
	uint64_t apart_until_ns;	/* until then it is kept apart from a node */
	uint64_t cost_ns;		/* processing time of one datagram */
	/* network */
	uint32_t island;
	bool deaf, mute;
	struct cable in, out;
	uint8_t links_closed;
	uint8_t type_lost;		/* type of the frames to this host that get lost; 0: none */
	uint32_t type_lost_ppm;
	uint32_t bytes_max;	/* size of the largest frame that reaches this host; 0: any */
	uint32_t holes_ppm;		/* share of its data frames that gets lost */
	bool doomed;			/* it dies soon after it has sent data */
	uint64_t tx_free_ns;
	uint64_t rx_free_ns;	/* the same for its port of the switch */
	struct received *queue;		/* a ring buffer */
	size_t queue_first, queue_count, queue_room;
	uint64_t queue_bytes, queue_bytes_max;
	bool work_due;
	uint32_t source;		/* sender of the datagram that is being processed; NONE */
	/* the rest of the daemon */
	struct storage storage;
	struct barrier barrier;
	struct pending *pending;
	size_t pending_first, pending_count, pending_room;
	bool retry_due;
	uint32_t frame_bytes;
	struct flow flow;
	struct {
		uint8_t frame[TOTEM_LAST_WORDS_BYTES];
		size_t len;		/* 0: none */
		uint32_t to[TOTEM_NODES_MAX];
		size_t to_count;
	} words;			/* the message that is sent when the daemon dies */
	bool brake;		/* it asks all nodes to slow down */
	uint64_t brake_ns;	/* when `brake` changed last */
	struct nodebits list;	/* its node list, as host indices */
	uint32_t list_version;
	struct excluded {
		uint32_t node_id;
		enum totem_rule rule;
	} excluded[TOTEM_NODES_MAX];	/* since the last regular configuration */
	size_t excluded_count;
};

struct link {
	bool cut, cut_forever;
	struct lane lane[SIM_LINKS_MAX];
	uint64_t extra_ns;	/* additional delay */
};

struct network {		/* rates in parts per million */
	uint64_t loss, duplicate, reorder, corrupt;
	uint64_t forge;			/* share of the frames that a forged copy accompanies */
	uint64_t delay_ns, jitter_ns;
	uint64_t bytes_per_us;
	uint64_t port_bytes;	/* the buffer of a switch before each host; 0: there is no switch */
	uint32_t port_slower;	/* by so many percent, that port is slower than the hosts */
	bool fifo;
};

struct recorded {
	struct frame *frame;
	uint32_t from, to;
	uint64_t at_ns;
};

/* A program that runs on the cores instead of the plain messages of workload.c.  It brings its own
 * checkers. */
struct sim_app {
	void (*init)(struct sim *sim);
	void (*done)(struct sim *sim);
	/* the core exists and is not started yet */
	void (*start)(struct sim *sim, struct host *host);
	void (*end)(struct sim *sim, struct host *host);	/* the core is about to be freed */
	void (*leave)(struct sim *sim, struct host *host);	/* the host leaves in good order */
	void (*deliver)(struct sim *sim, struct host *host, const struct totem_output *output);
	void (*configuration)(struct sim *sim, struct host *host,
	    const struct totem_configuration *config);
	/* Called after the outputs were carried out.  Returns whether it gave the core an input. */
	bool (*turn)(struct sim *sim, struct host *host);
	void (*happening)(struct sim *sim, const struct happening *happening);
	void (*act)(struct sim *sim, const struct act *act);	/* one of act_is_of_app() */
	uint32_t (*run)(struct sim *sim);
	const char *(*property_name)(uint32_t property);
	uint32_t property_first, property_end;
	void (*report)(const struct sim_result *sum);
};

enum sim_verdict { FRAME_PASS, FRAME_DROP, FRAME_TWICE };
typedef enum sim_verdict (*sim_filter_fn)(struct sim *sim, uint32_t from, uint32_t to,
    const uint8_t *data, size_t len);

struct sim_options {
	uint64_t seed;
	uint32_t nodes;			/* 0: 3 to 9, chosen by the seed */
	uint64_t seconds;		/* duration of the faults; 0: 30 */
	FILE *story;			/* each event is printed there; NULL: nowhere */
	const struct lie *lie;		/* the false report to inject; NULL: none */
	uint32_t only;			/* the only property to check; 0: all */
	uint32_t modes;			/* those that the seed may draw */
	bool calm;			/* no faults and no load but those of the caller */
	uint32_t seq_first;		/* with `calm`: the first sequence number; 0: 1 */
	const struct plan *plan;	/* the acts to play instead of the seed's choice; NULL */
	struct plan *record;		/* all acts of the run are added to it; NULL */
	const struct sim_app *app;	/* NULL: none */
};

struct lists {			/* the node list that the administrator wants */
	struct prng chance;
	struct nodebits now;
	uint32_t version;	/* 0: it never changed */
};

struct sim {
	struct sim_options options;
	uint64_t now_ns;
	uint64_t steps;
	uint32_t modes;			/* enum sim_mode */
	uint64_t look_ns;		/* when quarantine_look() is due */
	struct quarantines *quarantines;	/* one for each node; NULL before the first look */
	struct prng prng;		/* for the network and the hosts */
	struct prng keep;		/* chooses the frames that are kept for a replay */
	struct prng chance;		/* chooses what happens to them: profile, faults, load */
	struct heap heap;
	struct host *host;
	uint32_t host_count;		/* the nodes, the double and the stranger */
	uint32_t node_count;
	uint32_t *node_ids;		/* by index */
	struct link *link;		/* index: from * host_count + to */
	struct network network, usual;
	struct recorded recorded[SIM_RECORDED_MAX];
	size_t recorded_count;
	struct recorded lost[SIM_LOST_MAX];	/* lost data frames, a ring buffer */
	size_t lost_next;
	struct totem_timing timing;
	uint64_t wall_ns;		/* the wall clock at the start of virtual time */
	uint32_t seq_first;
	uint32_t window_frames_max;
	bool icmp_filtered, learn_peers, last_words;
	bool no_bridges;	/* no frame reaches one, so dead paths stay dead */
	bool timing_default;	/* the hosts configure no timing, which means the same values */
	bool faults_on;
	uint64_t healed_ns;		/* when the faults ended; 0: not yet */
	uint64_t ghost_ns;		/* when a frame of a dead daemon last arrived; 0: never */
	uint32_t fault_round;	/* counts the heals; undo events of earlier rounds are void */
	uint64_t fault_gap_ns, fault_weight[FAULT_COUNT];
	bool stops_islands;		/* half of the pauses stop all nodes of a partition */
	bool steady_clocks;		/* no ambush makes one jump */
	uint64_t ambush_ppm;
	uint32_t ambush_left;
	uint32_t ambush_sure;	/* so many of the next state entries are likely to be ambushed */
	/* the nodes are partitioned when one enters this state; TOTEM_IDLE: never */
	enum totem_state parting;
	uint64_t load_gap_ns;
	uint64_t safe_ppm;
	uint32_t message_bytes_max;
	bool load_on;
	uint32_t wanted;		/* messages that the workload aims at */
	bool forever;			/* some cut is permanent */
	enum sim_trial trial;
	struct plan *record;		/* all acts of the run are added to it; NULL */
	struct tale *tale;		/* the summary of the run that is printed (tale.c); NULL */
	uint32_t trial_host, trial_left;	/* for the filters of trial.c */
	bool trial_passed;		/* `trial_host` has passed on a token with the mark HOLD */
	/* by act of the plan; 1: waits for its state, 2: the state was entered */
	uint8_t *play_armed;
	struct history history;
	struct check check;
	struct mutation *mutation;
	struct lists lists;
	struct lanes links;
	struct sick sick;
	struct sim_result result;
	sim_filter_fn filter;
	uint64_t last_change_ns;	/* time of the last configuration event */
	uint8_t *scratch;
	void *app_state;
};

/* sim.c */
struct sim *sim_new(const struct sim_options *options);
struct sim *sim_free(struct sim *sim);
/* Plays the whole run.  Returns 0 or the violated property; `result` has the details. */
uint32_t sim_run(struct sim *sim);
/* Processes the next event.  Returns false when there is none, or when a property is violated. */
bool sim_step(struct sim *sim);
void sim_run_for(struct sim *sim, uint64_t span_ns);
typedef bool (*sim_condition_fn)(struct sim *sim);
/* Returns false if the condition does not become true in time, or if a property is violated. */
bool sim_run_until(struct sim *sim, sim_condition_fn condition, uint64_t span_ns);
/* Returns the time until no node is kept out any more because messages did not reach it. */
uint64_t sim_apart_ns(const struct sim *sim);
/* Returns the longest time of a token's rotation without losses. */
uint64_t sim_rotation_ns(const struct sim *sim);
/* Whether all live nodes are in one ring and have delivered all messages. */
bool sim_settled(struct sim *sim);
void sim_finish(struct sim *sim);		/* does the final checks and counts */
void sim_start_hosts(struct sim *sim);
void sim_play(struct sim *sim);			/* plays the plan up to the end of all faults */

/* profile.c: chooses the cluster, the network and the load of a seed */
void profile_choose(struct sim *sim);

/* clock.c */
uint64_t host_clock(const struct sim *sim, const struct host *host);
/* Returns the true time that a timer of the host takes for `clock_ns`. */
uint64_t host_span_ns(const struct host *host, uint64_t clock_ns);
void host_slew(const struct sim *sim, struct host *host, int64_t ppm, bool timers_slow);

/* host.c */
enum host_storage { HOST_INTACT, HOST_STALE, HOST_CORRUPT, HOST_MISSING };
void host_start(struct sim *sim, struct host *host, enum host_storage storage);
void host_kill(struct sim *sim, struct host *host);
/* Sends what the daemon has prepared for its death.  Call it just before host_kill(). */
void host_last_words(struct sim *sim, struct host *host);
void host_leave(struct sim *sim, struct host *host);
void host_pause(struct sim *sim, struct host *host);
void host_resume(struct sim *sim, struct host *host);
void host_brake(struct sim *sim, struct host *host, bool on);
void host_reconfigure(struct sim *sim, struct host *host);
void host_happening(struct sim *sim, const struct happening *happening);
void host_flush(struct sim *sim, struct host *host);	/* offers the pending messages to totem */
void host_forget_queue(struct host *host);
/* Carries out the outputs of an input, and what follows from them. */
void host_follow_up(struct sim *sim, struct host *host);
void host_later(struct sim *sim, struct host *host, enum sim_happening kind, uint64_t span_ns,
    uint64_t value);
struct event host_event(const struct sim *sim, const struct host *host, enum event_kind kind);

/* host_trace.c */
void host_trace(void *context, const struct totem_trace *trace);

/* rules.c */
void rules_note(struct host *host, const struct totem_trace *trace);
void rules_check(struct sim *sim, struct host *host, const struct totem_configuration *config);

/* quarantine.c */
void quarantine_look(struct sim *sim);	/* notes which faults hit each host now */
void quarantine_notice(struct sim *sim, struct host *host, const struct totem_output *output);
#define PROBATION_NS	(20 * SEC_NS)	/* at most */
void quarantine_wait(struct sim *sim);	/* runs until no node keeps another one out */

/* holders.c */
void kept_start(struct sim *sim, struct host *host, enum host_storage storage,
    struct totem_config *config);
void kept_store(struct sim *sim, struct host *host, const struct totem_holders *list);
void kept_stored(struct sim *sim, struct host *host);
void kept_linger(const struct sim *sim, struct host *host);	/* takes the core over */
void kept_datagram(const struct sim *sim, const struct host *host, const struct frame *frame);
void kept_linger_end(const struct sim *sim, struct host *host);

/* network.c */
struct frame *frame_new(const uint8_t *data, size_t len);
void frame_put(struct frame *frame);
void network_send(struct sim *sim, struct host *from, struct host *to, struct frame *frame,
    uint32_t lane);
void network_refuse(struct sim *sim, struct host *at, struct host *source, uint32_t lane);
void network_arrive(struct sim *sim, const struct happening *happening);
void network_garbage(struct sim *sim, uint64_t dice_seed);
void network_replay(struct sim *sim, uint64_t dice_seed);
void network_stragglers(struct sim *sim, struct host *to);
struct host *network_find(struct sim *sim, uint32_t node_id);
struct link *network_link(struct sim *sim, uint32_t from, uint32_t to);

/* forge.c: makes broken frames from recorded ones, or from one that is being sent */
void network_forge(struct sim *sim, uint64_t dice_seed);
void network_forge_beside(struct sim *sim, uint32_t from, uint32_t to, const struct frame *frame);

/* contract.c: wrong calls, and queries */
void contract_new(const struct totem_config *config);
void contract_ask(struct sim *sim, struct host *host);
void contract_misuse(struct sim *sim, struct host *host);
void contract_left(struct sim *sim, struct host *host);

/* flow.c: checks a frame that a host has sent */
void flow_sent(struct sim *sim, struct host *host, const uint8_t *data, size_t len);

/* workload.c */

void workload_start(struct sim *sim);
void workload_happening(struct sim *sim, const struct happening *happening);
void workload_add(struct sim *sim, struct host *host, uint32_t count);
void workload_few(struct sim *sim, struct host *host, uint32_t count);
void workload_want(struct sim *sim, struct host *host, uint32_t len, bool safe);

/* fault.c */
void fault_start(struct sim *sim);
void fault_happening(struct sim *sim, const struct happening *happening);
void fault_state_entered(struct sim *sim, struct host *host, enum totem_state state);
void fault_originated(struct sim *sim, struct host *host);
void fault_heal(struct sim *sim);
const char *fault_name(enum sim_fault fault);

void fault_leave(struct sim *sim, struct host *host);	/* it starts again later */

/* lists.c: changes of the node list at run time */
void lists_init(struct sim *sim);
/* Gets the node list of a host without its own id. */
uint32_t lists_peers(const struct sim *sim, const struct host *host, uint32_t *ret_peers);
/* With MODE_NAMES, the name of the cluster changes at each start. */
void lists_name(struct host *host, struct totem_config *config);
void lists_start(struct sim *sim, struct host *host);	/* the daemon reads its file */
void lists_deliver(struct sim *sim, struct host *host, uint32_t message);
void lists_act(struct sim *sim, const struct act *act);
void lists_happening(struct sim *sim, const struct happening *happening);
void lists_take_latest(struct sim *sim, struct host *host);
void lists_heal(struct sim *sim);

/* trial.c: small mishaps on a cluster at rest */
void trial_run(struct sim *sim);
const char *trial_name(enum sim_trial trial);

/* record.c: checks and records what a host reports */
void record_event(struct sim *sim, const struct event *event);
void record_note(struct sim *sim, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* tale.c: prints each act and its effects */
void tale_begin(struct sim *sim);
void tale_end(struct sim *sim);
void tale_act(struct sim *sim, const struct act *act);
void tale_condemned(struct sim *sim, uint32_t node, enum totem_cause cause);
void tale_event(struct sim *sim, const struct event *event);

/* story.c: prints each event */
void story_event(struct sim *sim, const struct event *event);
#endif
