/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files of the votequorum engine.
 */
#ifndef ENGINES_VOTEQUORUM_ENGINE_H
#define ENGINES_VOTEQUORUM_ENGINE_H
#include <sys/queue.h>

#include <corosync/corotypes.h>
#include <corosync/engine/engine.h>
#include <corosync/ipc/votequorum_wire.h>

#include "exec/base/ns.h"
#include "exec/engines/votequorum/votequorum_message.h"
#include "exec/engines/votequorum/votequorum_ring.h"
#include "exec/engines/votequorum/votequorum_witness.h"

#define VQ_KEY_PREFIX	"runtime.votequorum."
#define VQ_POLL_NS	(5 * MS_NS)	/* while the engine waits for leases or promises */
#define VQ_GRACE_NS	(100 * MS_NS)	/* for the leases to return after a pause or a new ring */
#define VQ_FORMING_NS	SEC_NS		/* by which a promise outlasts the silence */

struct vq_node {			/* in the configuration, or seen since the start */
	uint32_t node_id;
	uint32_t votes;
	uint32_t expected_votes;	/* that the node has configured */
	uint32_t flags;			/* VQ_INFO_*, as it announced them */
	uint32_t state;			/* VOTEQUORUM_NODESTATE_* */
	bool heard;			/* it has announced itself in this ring */
	bool was_heard;			/* in any ring since it last joined */
	uint64_t met_seq;		/* the last ring in which it did; 0: there was none */
	bool is_cleared;		/* F3 or F4 has judged it since it last joined */
	bool pleads;			/* it has said before that it has quorum to lose */
	bool confirmed;			/* it has stored record.next */
	bool removed;			/* from the node list, since the daemon started */
	bool has_joined;		/* any ring of this daemon */
	bool present;			/* it is in the ring, */
	uint64_t incarnation;		/* with this start of its daemon, */
	bool leaving;			/* which has said that it is about to leave */
	bool has_stored;		/* the voters, when it last left the ring */
	/* By the places in the ring: 1 if that member has seen it end, and 2 if in good order. */
	uint8_t end_seen[VQ_NODES_MAX];
	uint32_t stand;			/* VQ_STAND_* in this ring, */
	uint64_t stand_file;		/* about the witness of these voters */
};

struct vq_client {
	LIST_ENTRY(vq_client) link;
	struct cs_conn *conn;
	bool tracks;
	uint64_t context;
	bool awaits_state;		/* its first event waits while this node is in doubt */
	uint64_t state_context;		/* of the call that has asked for that state */
	bool was_device;		/* it has registered as the quorum device, */
	bool was_removed;		/* which a reload has removed since */
};

struct vq_device {
	struct vq_client *client;	/* NULL: none is registered */
	char name[VQ_WIRE_NAME_BYTES];
	bool alive;			/* it has polled in time */
	bool votes;
	bool master_wins;
	bool answered;			/* it has polled since the ring began */
	uint64_t expire_ns;		/* until the next poll; 0: not waiting */
	uint64_t mature_ns;		/* its run of votes counts from then on */
	uint64_t resumed_ns;		/* the same after a pause that outlasted its timeout */
};

struct vq_extra {			/* the extra information of a node's quorum device */
	LIST_ENTRY(vq_extra) link;
	uint32_t node_id;
	uint64_t incarnation;		/* of the daemon that has sent it */
	uint64_t serial;		/* of its last delivered message */
	uint32_t len;			/* 0: it was cleared */
	uint8_t data[];
};

/* Messages that multicast() has not accepted yet. */
#define VQ_UNSENT_CONFIRM	1u
#define VQ_UNSENT_STATE		2u
#define VQ_UNSENT_PROPOSAL	4u
#define VQ_UNSENT_CANCEL	8u
#define VQ_UNSENT_RAISE		16u

#define VQ_BACK_TO_FILE		UINT32_MAX	/* instead of a number of expected votes */

enum vq_timer {
	VQ_TIMER_LOOK,			/* at the leases, the waits, the device and the witness */
	VQ_TIMER_SHRINK,		/* last_man_standing */
	VQ_TIMER_STORE,			/* the next attempt */
	VQ_TIMER_REQUEST,		/* the client stops waiting for its change */
	VQ_TIMER_REPORT,		/* the latest time for a line in the log */
	VQ_TIMER_FENCE,			/* quorum must be back after a pause (F5) */
	VQ_TIMER_COUNT
};

enum vq_reason {
	VQ_WAIT_NONE, VQ_WAIT_PAUSED, VQ_WAIT_LEASES, VQ_WAIT_DEVICE, VQ_WAIT_WITNESS,
	VQ_WAIT_BOUND, VQ_WAIT_COUNT
};

struct vq_waits {
	uint64_t end_ns[VQ_WAIT_COUNT];	/* of each reason, at the latest; 0: it does not apply */
	enum vq_reason last;		/* the one that ends last */
};

struct vq_disk {
	uint64_t cluster, uuid;		/* of this node's file */
	uint8_t data[VQ_STORED_BYTES_MAX];	/* that is on the disk, or is being written */
	size_t len;
	bool writing;			/* this file, or that of the heirs */
	bool failed;			/* and that was reported */
};

struct vq {
	struct cs_host *host;
	const struct cs_host_ops *ops;
	const struct cs_store_ops *store;
	uint64_t timer[VQ_TIMER_COUNT];	/* 0: off */
	struct vq_settings settings;
	uint64_t silence_ns, heartbeat_ns;	/* of the ring */
	uint32_t own_id;
	uint32_t own_votes;		/* by the file, or as an administrator has changed them */
	uint32_t own_raised;		/* the raised votes whose command this daemon has seen */
	uint64_t lowered_seq;		/* it has last seen them fall in this ring; 0: never */
	bool reloading;			/* the keys of the configuration change */
	bool waited;			/* this node has been in a ring with quorum */
	bool remembers;			/* it stores the voters */
	bool outdated;			/* it does not count, because of its file or pmxcfs */
	bool refused;			/* the others still keep it out for its file */
	bool has_pmxcfs, awaits_pmxcfs;
	uint64_t stale_file;		/* this file is older than the voters; 0: none is */
	struct vq_disk disk;

	struct vq_node node[VQ_NODES_MAX];	/* ascending node ids */
	size_t node_count;
	struct vq_ring ring;		/* the last one that was synchronised */
	struct vq_result result;	/* of that ring */
	uint64_t recorded_seq;		/* the flight record has a result of this ring */
	bool active;			/* it has not ended */
	struct cs_ring_id ring_id;	/* of the newest ring, */
	bool ring_has_ended;		/* and the next one is not known yet */
	struct vq_ring forming;		/* what the members of that one have announced so far */
	struct vq_offers offers;
	bool info_sent;			/* by this node in it */
	uint32_t plea_sent;		/* the same; its flags */
	bool served_sent;		/* the same for `served_seq`, if that is to be sent */
	bool holds_up;			/* this node has a reason to wait in its synchronisation */
	uint64_t held_ns;		/* until then a member has said that it is bound */
	uint64_t formed_ns;		/* when it was installed */
	uint64_t begin_ns;		/* of its synchronisation, or of its last standstill */
	uint32_t announced;		/* the flags that this node has sent last */

	struct cs_quorum told;		/* to the daemon */
	uint64_t served_seq;		/* the last ring in which that was quorum; 0: none */
	bool has_wait_keys;
	bool news;			/* clients and the log do not know that yet */
	bool was_quorate;		/* as the log says */
	bool quorate_told;		/* by the last event about quorum, */
	uint64_t ring_told;		/* which was for this ring */
	uint32_t expected_told;		/* expected votes of the last event about them */
	/* By the places in `ring`: the lease of a member that has parted ends then; 0: it has
	 * not. */
	uint64_t parted_ns[VQ_NODES_MAX];
	uint64_t doubt_ns;		/* since when the leases do not suffice; 0: they do */
	uint64_t looked_ns;		/* when the leases were looked at last */
	uint64_t said_ns[VQ_WAIT_COUNT];	/* the log has named this end of a wait; 0: none */
	uint64_t grace_ns;		/* after a pause of this node, they may return until then */
	uint64_t resume_ns;		/* the others may resume until then */
	uint64_t unanswered_ns;		/* how long this node has run while it waited for that */

	struct vq_voters proposal;	/* of this node, for this ring */
	bool proposing;			/* it has not been delivered yet */
	bool confirm_due;		/* when the record is stored */
	bool shrink_due;		/* the window of last_man_standing has ended */
	uint32_t unsent;		/* VQ_UNSENT_* */
	uint32_t raise_wanted;		/* for VQ_UNSENT_RAISE */
	uint32_t raise_asked;		/* by a command that has not been delivered; 0: none */
	struct vq_client *requester;	/* waits for the change that it proposed; or NULL */
	/* What an administrator has set in keys, until it is in effect. */
	uint32_t key_expected;
	struct vq_voters key_votes;
	bool keys_used;			/* since the file was read */

	struct vq_device device;
	bool renamed;			/* another node may count a device under another name */
	bool names_differ;		/* the same holds for the next daemon of this node */
	uint64_t vote_ns;		/* the lease of the vote for `ring` ends then; 0: none */
	uint64_t vouched_ns;		/* the same for what this node says of its own device */
	uint64_t lapsed_seq;		/* that one ran out in this ring, */
	uint64_t renewed_seq;		/* and this one was ended for that reason */
	struct vq_witness witness;
	struct vq_claim claim;
	LIST_HEAD(, vq_extra) extras;
	uint64_t extra_serial;		/* counts the values of this node */
	bool extra_sent;		/* its last one, in the newest ring */
	LIST_HEAD(, vq_client) clients;
};

static inline uint64_t
vq_now_ns(const struct vq *vq)
{
	return vq->ops->now_ns(vq->host);
}

static inline bool
vq_is_this_ring(const struct vq *vq, const struct cs_ring_id *ring)
{
	return ring->seq == vq->ring_id.seq && ring->rep == vq->ring_id.rep
	    && ring->nonce == vq->ring_id.nonce;
}

/* A witness takes its place as long as it is in effect. */
static inline bool
vq_has_two_node(const struct vq *vq)
{
	return (vq->settings.file.flags & VQ_TWO_NODE) != 0
	    && (vq->ring.record.current.flags & VQ_WITNESSED) == 0;
}

/* The earlier of two times, of which 0 means none. */
static inline uint64_t
vq_sooner(uint64_t a_ns, uint64_t b_ns)
{
	return a_ns == 0 || (b_ns != 0 && b_ns < a_ns) ? b_ns : a_ns;
}

/* votequorum.c: ordered messages, the result, timers */
/* Until when this node does not count because of its promises. */
uint64_t vq_bound_ns(const struct vq *vq);
/* What this node announces about itself. */
uint32_t vq_own_flags(const struct vq *vq);
/* Announce that again if it has changed. */
void vq_state_look(struct vq *vq);
/* Give all members of the ring this flag. */
void vq_flag_all(struct vq *vq, uint32_t flag);
/* The ring has changed in some way.  Compute the result, and act on it. */
void vq_compute(struct vq *vq);
void vq_timer_set(struct vq *vq, enum vq_timer timer, uint64_t at_ns);

/* votequorum_check.c: the invariants */
void vq_check(const struct vq *vq);

/* votequorum_nodes.c: the nodes that programs see */
struct vq_node *vq_node_find(struct vq *vq, uint32_t node_id);
/* The same, or a new entry, which can move the others. */
struct vq_node *vq_node_obtain(struct vq *vq, uint32_t node_id);
void vq_nodes_ring(struct vq *vq, const struct cs_configuration *configuration);
/* The absent nodes that this one has seen end, as in struct vq_ring. */
struct vq_voters vq_nodes_ended(const struct vq *vq);
/* Notes what a member of the forming ring has announced in that way, for predictions. */
void vq_nodes_ended_note(struct vq *vq, uint32_t member_id, const struct vq_voters *ended);
/* The votes that count for this node. */
uint32_t vq_votes_of(const struct vq *vq, const struct vq_node *node);

/* votequorum_sync.c: changes of the ring */
void vq_confchg(void *instance, const struct cs_configuration *configuration);
int vq_sync_process(void *instance);
void vq_sync_activate(void *instance);
void vq_deliver_info(struct vq *vq, struct vq_node *node, struct vq_message *message);
void vq_deliver_sets(struct vq *vq, struct vq_node *node, const struct vq_message *message);

/* votequorum_wait.c: the reasons to wait */
/* The newest ring at its best: all promises have ended, and our device or the witness votes. */
void vq_ring_hoped(const struct vq *vq, bool device, bool witness, struct vq_ring *ret_ring);
/* These add the reasons that keep this node in doubt, and those that hold up the new ring. */
void vq_waits_of_doubt(const struct vq *vq, uint64_t now_ns, struct vq_waits *waits);
void vq_waits_of_sync(const struct vq *vq, uint64_t now_ns, struct vq_waits *waits);

/* votequorum_lease.c: what this node may say now */
void vq_told_publish(struct vq *vq);	/* gives `told` and the voters to the daemon */
/* Has this node been paused since it last asked?  The waits that are under way then get longer. */
void vq_pause_look(struct vq *vq, uint64_t now_ns);
/* Tell the daemon the result, as far as the leases back it. */
void vq_lease_look(struct vq *vq);
/* Only these members go on from the old ring together with this node. */
void vq_lease_part(struct vq *vq, const struct cs_configuration *transitional);
/* Has this node quorum at this moment? */
bool vq_is_sure(const struct vq *vq);

/* votequorum_outdated.c: a node that was refused for its file, or waits for pmxcfs */
void vq_outdated_read(struct vq *vq);		/* sets `outdated` and `refused` */
void vq_outdated_changed(struct vq *vq);	/* also acts on them */

/* votequorum_fence.c: a node that Pacemaker may be fencing through diskless sbd */
int vq_fence_announce(struct vq *vq);	/* first in each synchronisation; 0 or -errno */
void vq_fence_part(struct vq *vq, const struct cs_configuration *transitional);
void vq_fence_pause(struct vq *vq, uint64_t now_ns, uint64_t pause_ns);
/* These may end the daemon.  The second is for when all members have announced themselves. */
void vq_deliver_served(struct vq *vq, struct vq_node *node, uint64_t served_seq);
void vq_fence_look(struct vq *vq);
void vq_fence_expire(struct vq *vq);

/* votequorum_tie.c: which half could get quorum */
/* Tell the daemon which part of the nodes could get quorum, if that has changed. */
void vq_tie_look(struct vq *vq);

/* votequorum_change.c: changes of the voters: proposing and confirming */
/* 0 or -errno. */
int vq_send(const struct vq *vq, enum cs_guarantee guarantee, const struct vq_message *message);
/* Send what multicast() did not accept before. */
void vq_flush(struct vq *vq);
void vq_unsent_add(struct vq *vq, uint32_t what);
/* Propose what the rules or the keys demand. */
void vq_propose_due(struct vq *vq);
/* The commands of a client, which gets the reply. */
void vq_command_votes(struct vq *vq, struct vq_client *client, uint32_t node_id, uint32_t votes);
void vq_command_expected(struct vq *vq, struct vq_client *client, uint32_t expected_votes);
/* Forget the raised votes if a change that this node has missed has ended them. */
void vq_raised_follow(struct vq *vq, const struct vq_voters *newest);
void vq_raised_set(struct vq *vq, uint32_t raised_votes);
void vq_deliver_raise(struct vq *vq, uint32_t node_id, uint32_t raised_votes);
void vq_deliver_proposal(struct vq *vq, uint32_t node_id, const struct vq_voters *next);
void vq_deliver_confirmation(struct vq *vq, struct vq_node *node, uint64_t epoch,
    uint64_t ring_seq);
/* The change that a client waits for was made, or was not. */
void vq_requester_end(struct vq *vq, cs_error_t error);

/* votequorum_store.c: the voters on disk */
/* Store the record if it has changed, and confirm a change when that is done. */
void vq_store(struct vq *vq);
void vq_kept(void *instance, const char *name, int error);
/* These voters replace the current ones.  Note whether this node's file is older than they. */
void vq_file_judge(struct vq *vq, const struct vq_voters *voters);
/* Read what an earlier life of this daemon has stored. */
void vq_restore(struct vq *vq);

/* votequorum_client.c: calls and events of libvotequorum */
int vq_conn_open(void *instance, struct cs_conn *conn);
void vq_conn_close(void *instance, struct cs_conn *conn);
void vq_request(void *instance, struct cs_conn *conn, const struct cs_request *request);
void vq_reply(const struct vq *vq, const struct vq_client *client, cs_error_t error);
void vq_event_nodes(struct vq *vq, struct vq_client *client);	/* NULL: to all that track */
/* To the clients that wait for their first event, and news also to all that track. */
void vq_event_quorum(struct vq *vq, bool is_news);
void vq_event_expected(struct vq *vq);
void vq_event_extra(struct vq *vq, struct vq_client *client, uint32_t node_id, const void *data,
    size_t len);

/* votequorum_extra.c: the extra information of quorum devices */
const struct vq_extra *vq_extra_of(const struct vq *vq, uint32_t node_id);	/* or NULL */
void vq_extra_end(struct vq *vq);
/* These change that of this node. */
cs_error_t vq_extra_set(struct vq *vq, const void *data, size_t len);
void vq_extra_clear(struct vq *vq);
/* A new ring has begun, and the table of nodes has it. */
void vq_extra_ring(struct vq *vq);
/* Send that of this node, unless the newest ring has it.  0 or -errno. */
int vq_extra_send(struct vq *vq);
void vq_deliver_extra(struct vq *vq, const struct vq_node *node, const struct vq_message *message);

/* votequorum_question.c: the request for a prediction */
void vq_question_answer(const struct vq *vq, struct vq_client *client,
    const struct cs_request *request);

/* votequorum_device.c: the quorum device of this node */
void vq_device_request(struct vq *vq, struct vq_client *client, uint32_t function,
    const struct vq_wire_device *ask, const char *new_name);
void vq_device_close(struct vq *vq, const struct vq_client *client);
/* The device was removed from the configuration, so the registered one ends. */
void vq_device_remove(struct vq *vq);
/* A member went silent while its device voted. */
void vq_device_split(struct vq *vq);
/* This node's part VQ_INFO_NAME of the flags. */
uint32_t vq_name_flags(const struct vq *vq);
/* Compare that with the names of the other nodes. */
void vq_names_look(struct vq *vq);
/* A new ring has begun: the device must vote again. */
void vq_device_ring(struct vq *vq);
/* Does the device's vote for the newest ring count? */
bool vq_device_votes(const struct vq *vq);
/* May it still do so in time for the synchronisation? */
bool vq_device_is_awaited(const struct vq *vq);
/* For how long a new vote does not count, because the other side may still have the old one. */
uint64_t vq_device_wait_ns(const struct vq *vq);
/* Renew or end the lease of the vote.  Returns when that is due again, or 0. */
uint64_t vq_device_lease(struct vq *vq, uint64_t now_ns);
void vq_device_expire(struct vq *vq, uint64_t now_ns);

/* votequorum_report.c: log lines, keys and the flight record */
/* Log the result, as soon as the voters have followed the change of the ring. */
void vq_report(struct vq *vq);
void vq_report_now(struct vq *vq);
/* Write the deciding rules to the flight record, unless it has the same result of this ring. */
void vq_result_record(struct vq *vq, const struct vq_result *before);
/* Say for what quorum waits, and until when at most. */
void vq_waits_report(struct vq *vq, uint64_t now_ns);
void vq_keys_set(struct vq *vq);

/* votequorum_settings.c: the configuration */
/* 0; -ENOTSUP: votequorum is not configured; -EINVAL: the settings contradict each other. */
int vq_settings_begin(struct vq *vq);
void vq_changed(void *instance, const struct cs_store_change *change);
#endif
