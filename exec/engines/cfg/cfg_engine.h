/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files of the cfg engine.
 */
#ifndef EXEC_ENGINES_CFG_ENGINE_H
#define EXEC_ENGINES_CFG_ENGINE_H
#include <inttypes.h>
#include <sys/queue.h>

#include <corosync/corotypes.h>
#include <corosync/engine/engine.h>
#include <corosync/ipc/cfg_wire.h>
#include <corosync/util/text.h>
#include <corosync/util/units.h>

#include "exec/base/buf.h"
#include "exec/base/limiter.h"
#include "exec/engines/cfg/cfg_list.h"
#include "exec/engines/cfg/cfg_round.h"

/* Messages between the nodes.  All but the first begin with
 *
 *	u8 type, u64 sequence number of the ring
 *
 * because a message can wait until the next ring, where it means nothing.  Texts are at the end,
 * and have no zero byte. */
enum cfg_message : uint8_t {
	CFG_MESSAGE_KILL = 1,		/* cfg_kill.c */
	CFG_MESSAGE_ASK = 2,		/* to reload: u64 number, the list of the asking node */
	CFG_MESSAGE_VOTE = 3,		/* u32 asking node, u64 number, u8 enum cfg_vote, text */
	CFG_MESSAGE_HASH = 4,		/* u64 hash of the list in use, u64 config_version */
	CFG_MESSAGE_LIST = 5,		/* the list in use: some node has another one */
	CFG_MESSAGE_DIFFERENCE = 6,	/* u32 node that sent the list, how this one differs */
	CFG_MESSAGE_SWITCHED = 7,	/* this node sends with the new key */
	CFG_MESSAGE_WISH = 8,		/* for patience: u32 remaining ms, u8 flags */
	CFG_MESSAGE_ANSWER = 9,		/* u32 number of wishes in this ring, u8 flags */
	CFG_MESSAGE_PROBING = 10,	/* has its file, and probes: u32 asking node, u64 number */
	CFG_MESSAGE_WARNINGS = 11,	/* the same numbers, and a line for each warning */
	CFG_MESSAGE_COUNT
};

#define CFG_KEY_UNUSABLE	"the new key cannot be used"
#define CFG_NO_ENGINE		"node %" PRIu32 " does not run the cfg engine"

#define CFG_VERSION	6u		/* of the engine; a 0.6.0 node acts on a lower one */

struct cfg_client {
	LIST_ENTRY(cfg_client) link;
	struct cs_conn *conn;
	bool tracks;			/* it wants to be asked before a shutdown */
	bool asked;			/* it was asked and has not answered yet */
	bool was_deferred;		/* its last reload had to wait for another one */
};

enum cfg_timer {
	CFG_TIMER_SHUTDOWN,		/* the time for the answers of clients is over */
	CFG_TIMER_STATE,		/* the deadline of the reload's state */
	CFG_TIMER_LEAVE,		/* this node was removed from the list, and leaves */
	CFG_TIMER_OUTDATED,		/* runs while the others keep this node out */
	CFG_TIMER_PATIENCE,
	CFG_TIMERS
};
#define CFG_NEVER	UINT64_MAX

enum cfg_reload_state {
	CFG_RELOAD_IDLE,
	CFG_RELOAD_LOOKING,	/* reads the file, to see whether it has a reason to ask */
	CFG_RELOAD_READING,	/* reads the file, to vote if a round is open and else to ask */
	CFG_RELOAD_PAUSED,	/* the file is late, and is read again soon */
	CFG_RELOAD_ASKED,	/* waits for its own request in the order of messages */
	CFG_RELOAD_PROBING,	/* agrees with the file, and waits for the probes of the others */
	CFG_RELOAD_COLLECTING,	/* has asked, and votes after all others */
	CFG_RELOAD_VOTED,
	CFG_RELOAD_SWITCHED,	/* other members may still send with the old key */
};

enum cfg_vote : uint8_t {
	CFG_VOTE_NO = 0,		/* the text says why */
	CFG_VOTE_YES = 1,		/* the text is that of cfg_remarks.c */
	CFG_VOTE_NEWER = 2,		/* no, because the file of the asking node is late */
	CFG_VOTE_UNREACHED = 3,		/* no, because probes are missing */
	CFG_VOTE_REPLACED = 4,		/* the asking node withdraws a request that came late */
};

struct cfg_late {			/* this node waits for its file */
	uint64_t until_ns;		/* 0: it has not waited in this request */
	uint64_t series_until_ns;	/* the same for each wait that begins before shared_ns */
	uint64_t shared_ns;
	bool client_writes;		/* as in struct cs_config_file */
	uint64_t asked, seen;		/* hashes of the lists that it sent and read last */
	char why[CFG_TEXT_MAX + 32];	/* the answer if no other file comes */
};

struct cfg_remarks {
	char *own;			/* for this node's vote; NULL: none */
	char kept[2 * CFG_TEXT_MAX];	/* the keys that wait for a restart, by node */
	char *view;			/* the asking node's addresses in the first vote; or NULL */
	uint32_t view_from;
	char mistake[CFG_TEXT_MAX];	/* how another vote differs from that */
};

#define CFG_PATHS_LOOK_NS	(10 * MS_NS)

struct cfg_paths {
	bool has_begun;			/* the daemon has prepared the paths of a file */
	bool awaits_merge;		/* they work, but a node is about to join */
	bool is_probing[CS_ENGINE_MEMBERS_MAX];	/* in the order of cfg_round.member */
	unsigned int look_count;	/* since all members have had their files */
	char own[CFG_TEXT_MAX];		/* this node's warnings, which are not sent yet */
	char warnings[2 * CFG_TEXT_MAX];	/* of all members, for the tool */
	uint64_t list_hash;		/* of the file that this node has probed last */
	uint64_t failed_ns;		/* when those probes failed; 0: they have not */
	char failure[CFG_TEXT_MAX + 32];
};

enum cfg_purpose {
	CFG_FOR_FILE,
	CFG_FOR_HEARD_KEY,	/* the whole file, which this node asks for because of its key */
	CFG_FOR_KEY_ONLY,	/* the rest of the file is neither compared nor applied */
};

struct cfg_reload {
	struct cfg_late late;
	enum cfg_reload_state state;
	struct cfg_round round;
	struct cfg_client *caller;	/* it waits for the result; NULL: none does */
	uint64_t number;		/* of this node's last request */
	bool is_forced;			/* that request skips the probes */
	uint64_t list_hash;		/* of the file that was read last */
	char *theirs;			/* the list of another node that has asked; or NULL */
	bool leaves;			/* this node is not in the new node list */
	uint64_t look_said;		/* hash of the last error that a look has logged */
	bool key_is_new;		/* in the file that was read last */
	bool keeps_cipher;
	enum cfg_purpose purpose;
	bool has_two_keys;
	size_t switched_count;
	uint64_t heard_from_ns;		/* frames with another key have no effect until then */
};

/* Do all members of the ring have the same settings? */
struct cfg_compare {
	bool told;			/* the own hash was sent in this ring */
	bool done;			/* the answer is known */
	bool has_list;			/* a member has sent its list in this ring */
	bool heard[CS_ENGINE_MEMBERS_MAX];
	uint64_t hash[CS_ENGINE_MEMBERS_MAX];	/* in the order of cfg.member */
	struct limiter said[CS_ENGINE_MEMBERS_MAX];	/* by the hash of a difference */
};

struct cfg_patience {
	enum cs_patience level;
	uint64_t until_ns;		/* the latest end that was wished for */
	uint64_t fades_ns;		/* when the long promises have ended */
	bool wish_due;			/* this node has yet to send a wish */
	uint8_t asked;			/* the flags of its request, until that is delivered */
	bool was_cancelled;		/* in this ring */
	uint32_t round;			/* the wishes that this ring has delivered */
	uint64_t round_ns;		/* when the last one came */
	uint8_t said, heard[CS_ENGINE_MEMBERS_MAX];	/* the answers in this round */
	struct cfg_client *caller;	/* it waits for the answer `awaited`; NULL: none does */
	uint8_t awaited;
	uint64_t caller_ns;		/* until then */
	uint64_t lease_ns[CS_ENGINE_MEMBERS_MAX];	/* when it called */
};

struct cfg_unsent {			/* a message that multicast() did not accept yet */
	uint8_t *data;			/* NULL: there is none */
	size_t len;
};

struct cfg {
	struct cs_host *host;
	const struct cs_host_ops *ops;
	LIST_HEAD(, cfg_client) clients;
	bool ending;			/* the daemon is about to end */
	/* the client that requested a shutdown, while others are asked; or NULL */
	struct cfg_client *requester;
	uint32_t shutdown_flags;	/* of that request */
	uint32_t shutdown_ms;		/* time that the clients have for their answers */
	uint64_t due_ns[CFG_TIMERS];	/* 0: the timer does not run */
	struct cfg_reload reload;
	struct cfg_paths paths;
	struct cfg_remarks remarks;
	struct cfg_compare compare;
	struct cfg_patience patience;
	struct cfg_unsent unsent[CFG_MESSAGE_COUNT];
	uint64_t ring_seq;		/* 0: between two rings */
	struct cs_member member[CS_ENGINE_MEMBERS_MAX];	/* of the ring */
	size_t member_count;
	struct {
		struct cfg_wire_nodes head;
		struct cfg_wire_node node[CFG_WIRE_PAGE_NODES];
	} page;				/* the reply being built */
	struct {
		struct cfg_wire_links head;
		struct cfg_wire_link link[CFG_WIRE_PAGE_LINKS];
	} links;			/* the same */
};

/* cfg_message.c */
void cfg_reply(const struct cfg *cfg, struct cs_conn *conn, cs_error_t error);
/* Returns the error code of libcfg for an -errno of the daemon. */
cs_error_t cfg_error(int r);
void cfg_timer_set(struct cfg *cfg, enum cfg_timer timer, uint64_t after_ns);	/* or CFG_NEVER */
void cfg_timers_arm(const struct cfg *cfg);	/* the engine has only one timer of the daemon */
/* An empty text removes the key. */
void cfg_text_store(const struct cfg *cfg, const char *key, const char *text);
/* Whether the ring takes messages, and it is known which members run this engine. */
bool cfg_ring_runs(const struct cfg *cfg);
bool cfg_runs_on(const struct cfg *cfg, uint32_t node_id);	/* this engine, on a member */
/* A member that does not run this engine, or 0. */
uint32_t cfg_outsider(const struct cfg *cfg);
/* Send a message of this ring, soon.  `body` is encoded already; `text` may be "". */
void cfg_send(struct cfg *cfg, enum cfg_message type, const void *body, size_t len,
    const char *text);
bool cfg_unsent_send(struct cfg *cfg);		/* false: some still wait */
void cfg_unsent_drop(struct cfg *cfg);

/* cfg_reload.c */
void cfg_state_enter(struct cfg *cfg, enum cfg_reload_state state);
void cfg_request_reload(struct cfg *cfg, struct cfg_client *client,
    const struct cs_request *request);
void cfg_config_was_read(void *instance, const struct cs_config_file *file);
void cfg_ask_take(struct cfg *cfg, uint32_t from, struct buf_reader *in);
void cfg_vote_take(struct cfg *cfg, uint32_t from, struct buf_reader *in);
void cfg_switched_take(struct cfg *cfg);
/* The ring has ended. */
void cfg_reload_abort(struct cfg *cfg);
void cfg_reload_expire(struct cfg *cfg);

/* cfg_vote.c */
/* Votes yes, unless the file has a new key that cannot be used. */
void cfg_vote_agree(struct cfg *cfg);
void cfg_vote_refuse(struct cfg *cfg, enum cfg_vote refusal, const char *why);
/* Lets the asking node vote when all other members have agreed. */
void cfg_vote_last(struct cfg *cfg);

/* cfg_look.c */
void cfg_look_begin(struct cfg *cfg, enum cfg_purpose purpose);
/* Is this a newer file that the daemon can use? */
bool cfg_look_finds(struct cfg *cfg, const struct cs_config_file *file);
bool cfg_is_kept_out(const struct cfg *cfg);
void cfg_outdated_changed(void *instance, const struct cs_store_change *change);
void cfg_outdated_look(struct cfg *cfg);

/* cfg_witness.c */
bool cfg_witness_refuses(const struct cfg *cfg, const char *list, char why[CFG_TEXT_MAX]);

/* cfg_key.c */
/* Whether the list changes the secret key, and that is not possible with these members. */
bool cfg_key_is_refused(const struct cfg *cfg, const char *list, char why[CFG_TEXT_MAX]);
bool cfg_is_key_only(const struct cfg *cfg);		/* the present request */
bool cfg_key_is_separable(const struct cfg *cfg);	/* from the rest of the file */
/* False: the file's new key cannot be used. */
[[nodiscard]] bool cfg_key_accept(struct cfg *cfg);
void cfg_key_settle(struct cfg *cfg);	/* forgets the second key, if it is time */

/* cfg_paths.c: these two return CFG_WAIT, CFG_APPLY to agree, or CFG_REFUSE and the reason. */
[[nodiscard]] enum cfg_verdict cfg_paths_begin(struct cfg *cfg, bool is_forced,
    char why[CFG_TEXT_MAX]);
[[nodiscard]] enum cfg_verdict cfg_paths_look(struct cfg *cfg, char why[CFG_TEXT_MAX]);
void cfg_paths_open(struct cfg *cfg);	/* a new round */
void cfg_paths_end(struct cfg *cfg, enum cs_paths_step step);
void cfg_paths_take(struct cfg *cfg, uint8_t type, uint32_t from, struct buf_reader *in);
void cfg_paths_warn(const struct cfg *cfg);	/* logs the warnings of all members */
void cfg_paths_fail(struct cfg *cfg, const char *why);
/* The refusal that the caller's request would repeat, or NULL. */
const char *cfg_paths_failure(const struct cfg *cfg);

/* cfg_remarks.c */
void cfg_remarks_make(struct cfg *cfg, const struct cs_config_file *file);
void cfg_remarks_take(struct cfg *cfg, uint32_t from, const struct buf_reader *in);
void cfg_remarks_clear(struct cfg *cfg);

/* cfg_compare.c */
void cfg_compare_begin(struct cfg *cfg);	/* a new ring */
bool cfg_compare_was_unlike(const struct cfg *cfg);	/* the files, when the ring began */
void cfg_compare_send(struct cfg *cfg);		/* when the ring takes messages */
void cfg_hash_take(struct cfg *cfg, uint32_t from, struct buf_reader *in);
void cfg_list_take(struct cfg *cfg, uint32_t from, struct buf_reader *in);
void cfg_difference_take(struct cfg *cfg, uint32_t from, struct buf_reader *in);
/* All members have the configuration of this one, and so the same config_version. */
void cfg_versions_equal(const struct cfg *cfg);

/* cfg_patience.c */
void cfg_request_patience(struct cfg *cfg, struct cfg_client *client,
    const struct cs_request *request);
void cfg_patience_ring(struct cfg *cfg);	/* a new ring */
int cfg_patience_sync(void *instance);
void cfg_patience_look(struct cfg *cfg);	/* does what is due */
void cfg_wish_take(struct cfg *cfg, uint32_t from, struct buf_reader *in);
void cfg_answer_take(struct cfg *cfg, uint32_t from, struct buf_reader *in);

/* cfg_shutdown.c */
void cfg_request_track(struct cfg *cfg, struct cfg_client *client,
    const struct cs_request *request);
void cfg_request_shutdown(struct cfg *cfg, struct cfg_client *client,
    const struct cs_request *request);
void cfg_request_answer(struct cfg *cfg, struct cfg_client *client,
    const struct cs_request *request);
/* The time for answers is over. */
void cfg_shutdown_expire(struct cfg *cfg);
int cfg_shutdown_leave(void *instance);
void cfg_shutdown_close(struct cfg *cfg, struct cfg_client *client);
/* A reload has removed this node.  No client is asked. */
void cfg_shutdown_removed(struct cfg *cfg);

/* cfg_kill.c */
const struct cs_member *cfg_member_find(const struct cfg *cfg, uint32_t node_id);
void cfg_request_kill(struct cfg *cfg, struct cfg_client *client,
    const struct cs_request *request);
void cfg_kill_take(const struct cfg *cfg, uint32_t from, struct buf_reader *in);
#endif
