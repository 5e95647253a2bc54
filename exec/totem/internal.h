/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The state of one node in the ring.  Only the files of this folder use it.
 *
 *     IDLE --start--> GATHER --consensus--> COMMIT --everybody answered--> RECOVERY
 *                       ^  ^                  |                               |
 *                       |  +---- a member gathers again, no answer, token lost+
 *                       |                                                     |
 *                       +-- token lost, condemned, leave, join, merge --- OPERATIONAL
 *                                                                             ^
 *                                  RECOVERY --all have all frames of old rings+
 *
 * Invariants.  totem_check() asserts I1 to I5 after each input:
 *   I1  In each store base <= aru <= high, and high - base <= window (store.h).
 *   I2  Each ring sequence that we drew or accepted was reserved on stable storage before.
 *   I3  We are a member of our installed ring and of the one that is being formed.
 *   I4  A frame is released only when we have delivered it and all members are known to have it.
 *   I5  Messages are delivered only in OPERATIONAL and during the installation of a ring.
 *   I6  Every change of state goes through totem_enter() and has a cause.
 */
#ifndef TOTEM_INTERNAL_H
#define TOTEM_INTERNAL_H
#include "exec/base/assert.h"
#include "exec/base/nodebits.h"
#include "exec/base/ns.h"
#include "exec/base/prng.h"
#include "exec/base/seq.h"
#include "exec/totem/flow.h"
#include "exec/totem/lease.h"
#include "exec/totem/outdated.h"
#include "exec/totem/queue.h"
#include "exec/totem/store.h"
#include "exec/totem/totem.h"
#include "exec/totem/wire.h"

#define SELF			0u	/* our own slot in the peer table */
#define NO_SLOT			UINT32_MAX
/* for the control frames that are queued between two inputs */
#define ARENA_BYTES		(256u * 1024u)
#define RECOVERY_QUEUE_BYTES	(256u * 1024u)
#define NEIGHBOURS		2u	/* a node of 0.1.0 watches so many members before it */
#define RENEW_NS		(5 * MS_NS)	/* a quicker token does not confirm more often */
#define RATE_LIMIT_NS		(10 * MS_NS)	/* between two answers to the BEACONs of one peer */

enum timer {
	TIMER_NODES,	/* the node list has changed, or a removed member did not leave */
	TIMER_TOKEN_LOSS,	/* each new token arms it; when it expires, we gather */
	/* each sent token arms it; it sends the token again, each time later */
	TIMER_TOKEN_RETRANSMIT,
	TIMER_HOLD,		/* the resting token is passed on */
	TIMER_HOLD_CANCEL,	/* asks the keeper again for the resting token */
	TIMER_JOIN,		/* GATHER: the next JOIN, after a change or a period */
	TIMER_COMMIT,		/* COMMIT: repeats what was not answered */
	TIMER_COMMIT_LIMIT,	/* COMMIT: gives up */
	TIMER_WATCH,		/* a member must be probed or given up */
	TIMER_BEACON,		/* sends to nodes outside our ring */
	TIMER_PATHS,		/* a round of probes is due (path_probe.c) */
	TIMER_COUNT
};

/* Messages of three classes share the frames.  Lower values go first. */
enum send_class {
	CLASS_RECOVERED,	/* a frame of an old ring */
	CLASS_SYNC,
	CLASS_APP,
	CLASS_COUNT
};

struct assembly {		/* a message that comes in several frames, for each origin */
	uint8_t *memory;	/* its pages are touched only when they are used */
	size_t size, len;
	bool active, overflow;
};

struct row {	/* what a peer's latest JOIN or BEACON said, with nodes as our slots */
	uint64_t received_ns;	/* 0: none */
	uint64_t steady_ns;	/* since when such frames have come without a gap */
	uint64_t counter;	/* of the frame; frames with a lower one are out of date */
	uint64_t epoch;
	enum totem_state state;
	struct totem_ring_id ring;
	struct nodebits hears, mutual, proposed, given_up, ring_members, expected;
	struct nodebits accused;	/* given up because messages do not reach them */
	bool proposes_unknown, ring_unknown;	/* names a node that is not in our node list */
	bool unready;		/* it starts, and can't be a member yet */
	uint16_t mutual_count;
};

struct peer {
	uint32_t node_id;
	uint64_t incarnation;	/* 0: the node was never heard */
	uint64_t heard_ns;	/* time of the last accepted frame; 0: never */
	bool configured;	/* it is in the node list */
	uint64_t removed_ns;	/* since when it is in `removed` */
	/* for the failure detector */
	uint64_t confirmed_ns;	/* it is known to have lived and heard us then */
	uint64_t asked_ns, probe_stamp;	/* of our last probe */
	uint64_t closed_ns;	/* its port was reported closed then, and no answer came since */
	uint32_t probes_sent;	/* since it is suspected */
	bool has_leases;	/* a probe has shown that, so it needs no heartbeats */
	bool ended;		/* this incarnation has left or died */
	struct lease lease;
	/* of its configuration and its ring, as its last probe or answer told them */
	uint64_t version, version_ns, list_hash;
	uint16_t weight;
	bool had_company;
	uint64_t mate_version;	/* its version in the last ring with us, since our last reload */
	enum totem_cause given_up;	/* TOTEM_CAUSE_NONE: it was not given up */
	enum totem_cause left_how;	/* why it was last given up; kept when it returns */
	uint64_t left_silent_ns;	/* how long it had been silent then */
	/* the node delayed the ring, so we ignore it until this time */
	uint64_t quarantine_until_ns;
	uint64_t quarantine_ns;		/* length of the last such period; 0: there was none */
	bool refused;			/* its port was closed when we last heard about it */
	enum totem_level level;
	uint64_t listing_incarnation;	/* this one has said that it lists us; 0: none has */
	struct paths paths;
	/* for gathering and merging */
	struct row row;
	uint64_t wait_more_ns;		/* by which the wait for it outlasts mates_until_ns */
	uint64_t beacon_sent_ns;
	/* its JOINs of this epoch and earlier ones are out of date */
	uint64_t committed_epoch;
	uint64_t unanswered_ns;		/* how long we waited in vain for its answers in COMMIT */
	uint64_t unanswered_at_ns;	/* when that wait ended */
	/* Does another node have this id? */
	uint64_t former_incarnation;
	uint64_t other_incarnation, other_since_ns, other_probe_ns;
	/* time of the first probe since the known incarnation was heard; 0: none */
	uint64_t other_unanswered_ns;
	struct assembly assembly;
	struct assembly recovered;	/* for a frame of an old ring; one frame's size is enough */
};

struct ring {
	struct totem_ring_id id;	/* zero: there is no such ring */
	struct totem_member member[TOTEM_NODES_MAX];	/* in ascending order of node ids */
	uint64_t epoch[TOTEM_NODES_MAX];	/* the epoch of each member when it committed */
	uint32_t slot[TOTEM_NODES_MAX];
	uint32_t to[TOTEM_NODES_MAX];			/* all members but ourselves */
	size_t member_count, to_count;
	size_t my_index;
	struct nodebits set;				/* the members as slots */
	enum totem_level level;				/* the lowest of the members */
	uint32_t frame_bytes;				/* frame size that the members agreed on */
	uint32_t pack_bytes;				/* the size of our new frames */
	uint32_t window;	/* number of frames that all members can keep */
	struct store store;
	/* Everything before (read_seq, read_offset) was delivered or skipped. */
	uint32_t read_seq;		/* the frame that is being read */
	size_t read_offset;		/* the next chunk in that frame */
	uint32_t safe;			/* every member is known to have all frames up to here */
	/* members (slots) whose messages we must deliver even behind a gap */
	struct nodebits obliged;
};

struct order {			/* the token's rotation on the current ring */
	/* seq of the token before the last one; only frames up to it are asked for */
	uint32_t promised;
	uint32_t seq_last;	/* seq of the last token that we sent */
	uint32_t aru_last;	/* aru of the last token that we sent */
	bool aru_taken;		/* from another owner, since the token came */
	uint32_t sent_last;	/* frames that we sent in the last visit */
	uint32_t alone_rounds;	/* keeper: rotations in which no other member sent */
	uint32_t idle_rounds;	/* keeper: rotations in which no member sent */
	uint32_t kept_frames;	/* frames that were numbered since the token came */
	uint64_t kept_until_ns;	/* how long the token may stay here for them */
	bool hold_flag;		/* the token that we passed on may rest at its keeper */
	bool hold_cancelled;	/* a member asks for the token, so it does not rest here */
	bool holding;			/* the token rests here */
	/* the host asks all to slow down; the token counts that request */
	bool brake, brake_counted;
	bool braked;	/* the token rests here because a member asked all to slow down */
	struct window window;
	uint64_t passed_ns;	/* when we passed the token on; 0: not yet */
	uint64_t renewed_ns;	/* when the token last confirmed the members */
	uint64_t flow_ns;	/* becomes flowed_ns when flow_seq is delivered; 0: none */
	uint32_t flow_seq;
	uint32_t asked_aru, asked_rounds;	/* rotations without an answer to our requests */
	uint32_t stuck_rounds, stuck_aru, stuck_owner;
	uint64_t stuck_since_ns;
	bool stuck_lacks;		/* we lack that frame too */
	struct wire_token token;	/* the token that we hold */
	struct retransmit retransmit;
};

struct gather {
	enum totem_cause cause;		/* why this change began */
	uint64_t change_since_ns;	/* when we left OPERATIONAL or started */
	struct nodebits proposal;
	struct nodebits mates;		/* members of the ring that ended, or that failed to form */
	/* those of them that a member accused; one accusation is enough */
	struct nodebits accused;
	struct nodebits foreign;	/* nodes outside our ring for which we wait */
	struct wire_status told;	/* our last JOIN */
	uint32_t repeats;		/* JOINs that we sent since their content changed */
	/* end of the wait for `foreign`, and for nodes that do not hear us yet */
	uint64_t foreign_until_ns;
	uint64_t mates_until_ns;	/* end of the wait for members of our ring that never fit */
	/* end of the wait for nodes that joined and do not fit in */
	uint64_t left_out_until_ns;
	uint64_t join_sent_ns;
	uint32_t abandoned;	/* rings that we began to commit in this change and gave up */
	uint64_t commit_from_ns;	/* we do not begin to commit a ring sooner */
};

struct commit {
	struct wire_commit message;	/* first ASK, then INFO */
	bool asked;			/* member: we answered an ASK */
	bool info;	/* representative: we sent INFO; member: we have received it */
	/* representative: members (slots) that did not answer yet */
	struct nodebits waiting;
	struct wire_ack ack[TOTEM_NODES_MAX];	/* in the order of the members */
	uint64_t resend_wait_ns, since_ns;
	uint64_t looked_ns;		/* when we last checked which members do not answer */
	/* segments that arrive */
	uint8_t blob[WIRE_INFO_BYTES_MAX];
	struct totem_ring_id blob_ring;
	enum wire_type blob_type;
	uint8_t blob_count;
	size_t blob_segment_bytes;
	uint64_t blob_have;		/* one bit for each segment that we have */
	size_t blob_len;
};

enum install_phase {
	INSTALL_NONE,
	INSTALL_OLD_REGULAR,	/* rest of the old regular configuration, then TRANSITIONAL */
	INSTALL_OLD_TRANSITIONAL,	/* rest of the old ring, then REGULAR */
	INSTALL_REGULAR		/* there was no old ring */
};

struct recovery {
	uint32_t cursor;		/* next old frame that may have to be sent again */
	uint32_t low, high, max_aru;	/* of the members that come from our old ring */
	uint32_t safe_max;
	bool has_group;			/* we had an old ring */
	bool incomplete;	/* an old frame did not fit into the store, so recovery can't end */
	/* members (slots) that move with us from the old ring, and ourselves */
	struct nodebits transitional;
	struct nodebits obliged;	/* all obligations of these members */
	struct wire_commit info;
	enum install_phase phase;
	bool gap;			/* delivery went past a missing frame */
	/* frames that a member sent again, from low + 1 */
	uint64_t seen[TOTEM_STORE_FRAMES_MAX / 64];
};

struct pace {
	uint32_t doublings;		/* of all intervals and waits */
	uint32_t late_count;		/* inputs in a row that came late */
	uint64_t late_at_ns;		/* the last one */
};

struct totem {
	struct totem_config config;
	struct totem_timing timing;	/* that of `config`, at the present pace */
	struct pace pace;
	enum totem_state state;
	struct totem_stats stats;
	struct prng prng;
	uint64_t now_ns;		/* time of the latest input */
	uint64_t deadline_told_ns;	/* when we wanted to run; a later input shows a pause */
	uint64_t timer[TIMER_COUNT];
	uint64_t counter;		/* number of frames sent */
	uint64_t epoch;
	uint64_t company_ns;		/* when we started, or last were in a ring with others */
	uint64_t beat_ns;		/* the next heartbeat */
	struct routing routing;
	uint64_t doubt_ns;		/* of the last doubt about data */
	uint32_t doubt_count;
	struct totem_promises *promises;	/* by slot */
	struct totem_promises own_promises;	/* if the host has no memory for them */
	uint64_t shortest_lease_ns;	/* that another member wishes for; 0: none has said it */
	struct holders holders;
	enum totem_quorum quorum;
	bool had_company;
	uint64_t newer_version, newer_until_ns;	/* this node is outdated until then */
	uint32_t newer_node;		/* which has said so last */
	uint64_t ring_seq_max;		/* highest ring sequence that we heard of */
	uint64_t ring_seq_reserved;	/* ring sequences up to this one may be used */
	uint64_t ring_seq_asked;
	uint64_t submit_number;
	bool app_open;
	bool checksums;
	uint32_t cluster;		/* hash of the name with which we send */
	uint64_t notice_sent_ns[4][TOTEM_NODES_MAX];

	/* TOTEM_NODES_MAX slots.  SELF is the first.  Others move only in peer_forget(). */
	struct peer *peer;
	size_t peer_count;
	struct nodebits removed;	/* nodes that were removed from the node list */
	uint32_t listed[TOTEM_NODES_MAX];	/* the new node list */
	size_t listed_count;
	bool list_changed;	/* some nodes of `listed` have no slot yet */
	uint32_t sorted[TOTEM_NODES_MAX];	/* slots in ascending order of node ids */
	uint32_t peer_ids[TOTEM_NODES_MAX];	/* all node ids but ours, for frames to all */
	size_t peer_ids_count;

	struct frame_pool pool;
	struct ring ring[2];
	unsigned int installed;	/* index of the installed ring; the other one is being formed */
	struct queue queue[CLASS_COUNT];
	struct order order;
	struct forward forward;
	struct gather gather;
	struct commit commit;
	struct recovery recovery;
	bool token_pending;

	struct totem_output out[TOTEM_OUTPUT_MAX];
	size_t out_head, out_count;
	uint8_t *arena;
	size_t arena_used;
	/* the host reads it with the CONFIGURATION output */
	struct totem_part told_parts[TOTEM_PARTS_MAX];
	struct totem_member told_members[TOTEM_NODES_MAX];
	struct totem_departure told_left[TOTEM_NODES_MAX];
	struct packed packed[TOTEM_SEND_FRAMES_MAX];
	bool packed_safe;		/* a SAFE message has a part in these frames */
	bool packed_forward;		/* they travel along the ring */
	struct wire_status scratch_status;
	struct wire_commit scratch_commit;
};

static inline uint32_t
least(uint64_t a, uint64_t b)
{
	return (uint32_t) (a < b ? a : b);
}

static inline uint32_t
most(uint32_t a, uint32_t b)
{
	return a > b ? a : b;
}

static inline uint32_t
frame_room(uint32_t frame_bytes_max)
{
	return (frame_bytes_max + 63u) & ~63u;
}

/* Whether a token goes round. */
static inline bool
totem_is_running(const struct totem *t)
{
	return t->state == TOTEM_OPERATIONAL || t->state == TOTEM_RECOVERY;
}

static inline size_t
ring_next(const struct ring *ring)
{
	return ring->my_index + 1 < ring->member_count ? ring->my_index + 1 : 0;
}

/* state.c */
void totem_enter(struct totem *t, enum totem_state state, enum totem_cause cause, uint32_t node);
void totem_trace(struct totem *t, enum totem_trace_kind kind, uint32_t node, uint64_t a, uint64_t b,
    uint64_t c);
void totem_time_set(struct totem *t, uint64_t now_ns);
void totem_members_route(struct totem *t);	/* the current ring or its slots have changed */
void totem_timer_set(struct totem *t, enum timer timer, uint64_t at_ns);
void totem_timer_stop(struct totem *t, enum timer timer);
struct totem_output *send_output(struct totem *t, enum totem_output_kind kind);
void totem_notify(struct totem *t, enum totem_notice notice, uint32_t node, uint64_t value);
void totem_notify_path(struct totem *t, enum totem_notice notice, uint32_t node, uint32_t link,
    uint64_t value);
struct ring *totem_installed(struct totem *t);
struct ring *totem_forming(struct totem *t);
/* Returns the ring whose token we handle now: in RECOVERY the one that is being formed, otherwise
 * the installed one. */
struct ring *totem_current(struct totem *t);

/* identity.c */
enum identity { IDENTITY_OURS, IDENTITY_ASKED, IDENTITY_FOREIGN };
enum identity identity_judge(struct totem *t, const struct wire_header *header);
void identity_on_listed(struct totem *t, const struct wire_header *header, uint8_t reason,
    uint64_t incarnation);

/* admit.c */
/* Whether the frame's sender can be who it claims to be.  Returns TOTEM_ACCEPTED or the reason
 * against it. */
enum totem_drop peer_admit(struct totem *t, const struct wire_header *header, uint32_t *ret_slot);

/* door.c: frames that arrive */
/* Decides what the header alone can decide.  `*ret_slot` stays NO_SLOT when there is nothing more
 * to do. */
enum totem_drop door_admit(struct totem *t, const uint8_t *data, size_t len,
    struct wire_header *header, uint32_t *ret_slot);
/* After this node has left: a holder may give its lease back. */
void door_after_leave(struct totem *t, const uint8_t *data, size_t len);
enum totem_drop door_dispatch(struct totem *t, const struct wire_header *header, uint32_t slot,
    const uint8_t *frame, size_t frame_len);

/* send.c: frames that are sent */
struct control {		/* a control frame that is being written into the arena */
	uint8_t *frame;		/* NULL: there is no room, and the frame counts as lost */
	struct buf_writer body;	/* ignores all writes then */
	enum wire_type type;
	uint16_t flags;
};
struct control send_begin(struct totem *t, enum wire_type type, size_t body_max);
struct control send_notice_begin(struct totem *t, uint8_t reason, uint64_t value);
/* Control frames go over all links.  These functions return NULL when nothing is sent. */
struct totem_output *send_to(struct totem *t, struct control *control, const uint32_t *ids,
    size_t count);
/* Sends to all nodes that we know, or to the whole network when peers are learned. */
void send_to_all(struct totem *t, struct control *control);
/* Returns a list of recipients that is valid as long as the outputs.  NULL: there is no room. */
const uint32_t *send_ids(struct totem *t, const uint32_t *ids, size_t count);
struct totem_output *send_to_one(struct totem *t, struct control *control, uint32_t node_id);
void send_to_source(struct totem *t, struct control *control);
/* These frames follow the routes, and must stay valid until the host has taken the outputs. */
void send_data(struct totem *t, const struct ring *ring, const uint8_t *frame, size_t len,
    bool again);
struct totem_output *send_onward(struct totem *t, const struct ring *ring, const uint8_t *frame,
    size_t len);
struct wire_header send_header(const struct totem *t, enum wire_type type, uint64_t counter);
void send_seal(struct totem *t, uint8_t *frame, size_t len, enum wire_type type, uint16_t flags);

/* routing.c */
void routing_doubt(struct totem *t, uint32_t slot, bool of_size);	/* a frame was lost */
void routing_doubt_data(struct totem *t);	/* frames do not reach some member */
/* Returns whether the peer's port is closed on all links now. */
bool routing_refused(struct totem *t, uint32_t slot, uint32_t link);
void routing_choose(struct totem *t);
uint32_t size_offer(const struct totem *t, const struct ring *ring);	/* for COMMIT */
/* Whether only a new ring can make the frame with this number small enough. */
bool size_needs_ring(const struct totem *t, const struct ring *ring, uint32_t seq);

/* path_probe.c */
void path_probes_send(struct totem *t);		/* begins the rounds that are due */
/* Returns false if this PROBE or PROBE_ACK is the failure detector's. */
bool path_probe_take(struct totem *t, uint32_t slot, const struct wire_header *header,
    const uint8_t *body, size_t len);

/* row.c */
bool row_is_overdue(const struct totem *t, const struct row *row);
void row_fill(struct totem *t, struct row *row, const struct wire_header *header,
    const struct wire_status *status);
/* Whether the two rows differ in something that can change a decision. */
bool row_news(const struct row *before, const struct row *row);
bool peer_hears(const struct totem *t, uint32_t slot);
bool peer_row_fresh(const struct totem *t, uint32_t slot);
bool peer_mutual(const struct totem *t, uint32_t slot);

/* peer.c */
int peer_table_init(struct totem *t);
void peer_table_done(struct totem *t);
uint32_t peer_slot(const struct totem *t, uint32_t node_id);	/* NO_SLOT: the node is not known */
/* NO_SLOT: the table is full */
uint32_t peer_add(struct totem *t, uint32_t node_id, bool configured);
/* Whether it is in the installed ring, or in the one that is being formed. */
bool peer_is_member(const struct totem *t, uint32_t slot);
enum totem_level peers_level(const struct totem *t, const struct nodebits *set);	/* lowest */
uint64_t peer_quarantine(struct totem *t, uint32_t slot);	/* returns for how long */
/* Allocates the memory for the messages of all nodes in the set.  Returns 0 or -ENOMEM. */
int peers_assemblies(struct totem *t, const struct nodebits *set);

/* nodes.c: changes of the node list */
void nodes_timer(struct totem *t);
void nodes_installed(struct totem *t);	/* the host has got the new regular configuration */
/* In GATHER: a member of our ring has given up a removed node, so this node does the same. */
void nodes_adopt(struct totem *t, uint32_t from);
/* Whether the node was removed and is no member any more, or only another incarnation of it. */
bool nodes_has_gone(const struct totem *t, uint32_t slot, uint64_t incarnation);
/* That node does not have us in its node list. */
void nodes_on_unlisted(struct totem *t, uint32_t node_id);
/* Forgets the node that was silent for longest and is in no list and no ring.  Returns false if
 * there is none.  Slots that the caller knew are void. */
bool nodes_make_room(struct totem *t);

/* detector.c */
void detector_watch(struct totem *t);
void detector_begin(struct totem *t, uint32_t slot);	/* its silence counts from now on */
void detector_confirm(struct totem *t, uint32_t slot, uint64_t at_ns);
void detector_on_token(struct totem *t, uint64_t passed_ns);
uint64_t detector_token_wait_ns(const struct totem *t);
void detector_refused(struct totem *t, uint32_t slot);
void detector_on_probe(struct totem *t, uint32_t slot, const struct wire_probe *probe);
void detector_on_probe_ack(struct totem *t, uint32_t slot, const struct wire_probe *answer);
void detector_on_leave(struct totem *t, uint32_t slot, uint64_t counter, const uint8_t *body,
    size_t len);
void detector_condemn(struct totem *t, uint32_t slot, enum totem_cause cause);
void detector_forgive_all(struct totem *t);
void detector_ask(struct totem *t, uint32_t slot);	/* sends a probe */
void detector_clear(struct totem *t, uint32_t slot);

/* info.c */
void totem_timing_fill(struct totem_timing *timing, size_t node_count);	/* defaults for zeros */

/* pace.c */
uint64_t paced_ns(const struct totem *t, uint64_t span_ns);
void pace_apply(struct totem *t);	/* sets t->timing */
/* An input comes so long after the deadline that we named. */
void pace_look(struct totem *t, uint64_t now_ns, uint64_t late_ns);

/* distance.c: the distance of nodes outside our ring */
void distance_on_answer(struct totem *t, uint32_t slot, uint64_t sent_ns);
/* too far for our ring at present */
bool distance_too_far(const struct totem *t, uint32_t slot);
/* Returns the time for so many round trips to the farthest node of the set, but at least
 * `least_ns`. */
uint64_t distance_wait_ns(const struct totem *t, const struct nodebits *set, uint64_t round_trips,
    uint64_t least_ns);

/* order.c: the token */
void order_reset(struct totem *t, struct ring *ring, uint32_t first);
void order_on_token(struct totem *t, const struct wire_token *token);
void order_settle(struct totem *t);
enum totem_drop order_on_data(struct totem *t, const uint8_t *frame, size_t len, bool forward);
void order_first_token(struct totem *t);
void order_visit(struct totem *t, bool fresh);
void order_update_aru(struct totem *t, struct ring *ring, struct wire_token *token);

/* stuck.c: called after each new token */
void stuck_watch(struct totem *t, const struct ring *ring, const struct wire_token *token);
void stuck_adopt(struct totem *t, uint32_t from);	/* in GATHER, with the peer's row */

/* rest.c: the resting token */
bool rest_alone(const struct totem *t);
bool rest_decide(struct totem *t, bool fresh, bool alone, uint32_t resent, uint32_t count);
void rest_begin(struct totem *t, struct ring *ring);
void rest_hold_timer(struct totem *t);
void rest_hold_cancel_timer(struct totem *t);
void rest_on_hold_cancel(struct totem *t, const uint8_t *body, size_t len);
void rest_wake(struct totem *t);	/* there is something to send */

/* deliver.c: makes messages of frames */
bool deliver_next(struct totem *t, struct totem_output *ret);
void deliver_recovered(struct totem *t);	/* RECOVERY: takes old frames from the new ring */
void deliver_release(struct totem *t);

/* gather.c */
void gather_invite(struct totem *t);	/* a member was given up */
void gather_begin(struct totem *t, enum totem_cause cause, uint32_t node);
void gather_join_timer(struct totem *t);
void gather_on_status(struct totem *t, uint32_t slot, const struct wire_header *header,
    const struct wire_status *status);
void gather_mate_joined(struct totem *t);
void gather_evaluate(struct totem *t);
/* evaluates the state and sends a JOIN as soon as possible */
void gather_soon(struct totem *t);
void gather_ready(struct totem *t);	/* the next ring sequence is reserved */
void gather_forgive(struct totem *t, uint64_t span_ns);
void gather_status_fill(struct totem *t, struct wire_status *status);
/* Whether that node gathers, hears us, is heard by us, and speaks of this gathering. */
bool gather_joined(const struct totem *t, uint32_t slot);

/* propose.c */
struct nodebits propose_set(struct totem *t);

/* merge.c */
/* The nodes of the rings that could merge with those members that are not given up. */
struct nodebits merge_candidates(struct totem *t);
void merge_beacon_timer(struct totem *t);
void merge_beacon_to(struct totem *t, uint32_t slot);
void merge_consider(struct totem *t, uint32_t slot);

/* commit.c */
void commit_begin(struct totem *t);	/* representative: all agree on the members */
void commit_timer(struct totem *t);
/* after a return to GATHER: finds members that do not answer */
void commit_abandoned(struct totem *t);
void commit_number_heard(struct totem *t, uint64_t ring_seq);
bool commit_ready(const struct totem *t);	/* a ring sequence above all others is reserved */
void commit_on_segment(struct totem *t, uint32_t slot, const struct wire_header *header,
    const uint8_t *body, size_t len);
void commit_on_ack(struct totem *t, uint32_t slot, const uint8_t *body, size_t len);
void commit_on_info_ack(struct totem *t, uint32_t slot, const uint8_t *body, size_t len);
void commit_reserve_ahead(struct totem *t);

/* segment.c: a commit message of `len` bytes is in commit.blob */
void segments_send(struct totem *t, enum wire_type type, size_t len, const uint32_t *to,
    size_t count);
bool segment_add(struct commit *commit, const struct wire_header *header,
    const struct wire_segment *segment);	/* true: the message is complete */

/* recovery.c */
void recovery_begin(struct totem *t, const struct wire_commit *info);
/* after so long without a token RECOVERY goes back to GATHER */
uint64_t recovery_token_wait_ns(struct totem *t);
void recovery_fill_queue(struct totem *t);
bool recovery_done_here(struct totem *t);
void recovery_on_message(struct totem *t, const uint8_t *data, size_t len);
void recovery_oblige(struct totem *t);
void recovery_install(struct totem *t);

/* check.c */
void totem_check(const struct totem *t);
#endif
