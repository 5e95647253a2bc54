/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * All nodes apply their configuration files at one place in the order of messages, or none does:
 *
 *	1. A client asks its node.  The node reads its file and asks the others (ASK), with a
 *	   list of the settings that must be equal everywhere.
 *	2. Each member reads its own file, compares it with that list, and votes (VOTE).  A node
 *	   that is not in the new node list need not have the file: it agrees and will leave.
 *	   But if the list is older than the one in use there, it votes as the others do.
 *	3. The asking node votes last, and that decides (cfg_round.h).  When the ring changes
 *	   before it, the request ends.
 *
 *	asking node	IDLE -> READING or LOOKING -> ASKED -> COLLECTING -> VOTED -> IDLE
 *	other member	IDLE -> READING -> VOTED -> IDLE
 *
 * If the file moves paths, PROBING comes before COLLECTING or VOTED (cfg_paths.c).
 * With a new secret key, SWITCHED comes before the end (cfg_key.c).  Only cfg_state_enter() changes
 * the state, and each state has at most one deadline.  cfg_look.c begins reloads without a client.
 *
 * Tools copy the files and ask for one reload, which may come before the last copy.  A member goes
 * between PAUSED and READING for some seconds before it votes.  If the file of the asking node is
 * late, a vote says so and ends the round.  That node then waits in the same way, and asks again
 * when its file has changed.  On Proxmox no client waits for its own node's file: pmxcfs writes the
 * next file only after its request has ended.  The node that made the last edit asks again.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/escape.h>
#include <corosync/util/hash.h>
#include "exec/base/assert.h"
#include "exec/engines/cfg/cfg_engine.h"

/* A removed node stays for a moment, because its vote may be needed to change who votes.  The
 * others wait a little longer for it. */
#define LEAVE_NS	(150 * MS_NS)
#define READ_NS		(10 * SEC_NS)	/* for the file and the names in it */
#define LATE_NS		(5 * SEC_NS)	/* for a late file */
#define SERIES_NS	(1 * SEC_NS)	/* between requests that share that wait */
#define PAUSE_NS	(200 * MS_NS)	/* between two readings of it */
#define REFUSED_NS	(10 * SEC_NS)	/* until frames with another key are a reason again */
#define TOKEN_KEY	"totem.token"
#define ERROR_KEY	"config.reload_error_message"

/* --- steps that several states share --------------------------------------------------------- */

void
cfg_state_enter(struct cfg *cfg, enum cfg_reload_state state)
{
	const bool reads = state == CFG_RELOAD_READING || state == CFG_RELOAD_LOOKING;

	cs_assert(cfg->reload.round.open || state < CFG_RELOAD_PROBING || state > CFG_RELOAD_VOTED);
	cfg->reload.state = state;
	if (state == CFG_RELOAD_IDLE)
		cfg->reload.purpose = CFG_FOR_FILE;
	cfg_timer_set(cfg, CFG_TIMER_STATE, reads ? READ_NS
	    : state == CFG_RELOAD_PROBING ? CFG_PATHS_LOOK_NS
	    : state == CFG_RELOAD_PAUSED ? PAUSE_NS : CFG_NEVER);
}

static void
request_close(struct cfg *cfg, cs_error_t error)
{
	struct cfg_reload *reload = &cfg->reload;
	struct cfg_client *caller = reload->caller;

	cfg_state_enter(cfg, CFG_RELOAD_IDLE);
	reload->caller = nullptr;
	free(reload->theirs);
	reload->theirs = nullptr;
	reload->late.until_ns = 0;
	if (error == CS_OK)
		reload->late.shared_ns = 0;
	cfg_remarks_clear(cfg);
	cfg_key_settle(cfg);
	reload->is_forced = false;
	if (caller == nullptr)
		return;
	caller->was_deferred = error == CS_ERR_TRY_AGAIN;
	cfg_reply(cfg, caller->conn, error);
}

/* The client gets the result.  Tools of the 3.x generation look for it in these keys. */
static void
request_end(struct cfg *cfg, cs_error_t error, const char *why)
{
	const int32_t status = (int32_t) error;
	const struct cs_value number = { CS_VALUE_INT32, &status, sizeof status };

	(void) cfg->ops->store(cfg->host)->set(cfg->host, nullptr, "config.reload_status", &number);
	cfg_text_store(cfg, ERROR_KEY, why);
	request_close(cfg, error);
}

static void
paths_decide(struct cfg *cfg, enum cfg_verdict verdict, const char *why)
{
	if (verdict == CFG_WAIT) {
		cfg_state_enter(cfg, CFG_RELOAD_PROBING);
	} else if (verdict == CFG_REFUSE) {
		cfg_vote_refuse(cfg, CFG_VOTE_UNREACHED, why);
	} else if (cfg->reload.round.asker != cfg->ops->node_id(cfg->host)) {
		cfg_vote_agree(cfg);
	} else {
		cfg_state_enter(cfg, CFG_RELOAD_COLLECTING);
		cfg_vote_last(cfg);
	}
}

static void
paths_begin(struct cfg *cfg, bool is_forced)
{
	char why[CFG_TEXT_MAX] = "";

	paths_decide(cfg, cfg_is_key_only(cfg) ? CFG_APPLY : cfg_paths_begin(cfg, is_forced, why),
	    why);
}

/* This node cannot go on: it votes against the open round, or ends its own request. */
static void
request_fail(struct cfg *cfg, cs_error_t error, const char *why)
{
	struct text text = TEXT_NEW(CFG_TEXT_MAX + 32);

	text_add(&text, "node %" PRIu32 ": %s", cfg->ops->node_id(cfg->host), why);
	if (cfg->reload.round.open)
		cfg_vote_refuse(cfg, CFG_VOTE_NO, why);
	else
		request_end(cfg, error, text.str);
}

static void
file_read(struct cfg *cfg)
{
	int r = cfg->ops->config_read(cfg->host);

	if (r == 0)
		cfg_state_enter(cfg, CFG_RELOAD_READING);
	else
		request_fail(cfg, cfg_error(r), r != -EBUSY ? strerror(-r)
		    : "earlier attempts to read the configuration file still wait for it, or for "
		    "the name of a user or group");
}

/* Has a late file read again soon.  False: the time is over.  Tools may ask on all nodes at once,
 * and these requests displace or follow each other.  So they share one wait. */
static bool
file_await(struct cfg *cfg)
{
	struct cfg_late *late = &cfg->reload.late;
	const uint64_t now_ns = cfg->ops->now_ns(cfg->host);

	if (late->until_ns == 0 && now_ns >= late->shared_ns) {
		late->series_until_ns = now_ns + LATE_NS;
		cfg->ops->log(cfg->host, LOG_NOTICE, "Another node has a newer file, so the reload "
		    "waits up to 5 s for it to arrive here.");
	}
	late->until_ns = late->series_until_ns;
	late->shared_ns = now_ns + SERIES_NS;
	if (now_ns >= late->until_ns)
		return false;
	cfg_state_enter(cfg, CFG_RELOAD_PAUSED);
	return true;
}

/* --- reasons to read the file ---------------------------------------------------------------- */

void
cfg_request_reload(struct cfg *cfg, struct cfg_client *client, const struct cs_request *request)
{
	struct cfg_reload *reload = &cfg->reload;
	char why[CFG_TEXT_MAX];
	uint32_t outsider;

	if (reload->state == CFG_RELOAD_PAUSED && reload->late.client_writes) {
		cfg_text_store(cfg, ERROR_KEY, "another node has a newer file, and is reloading");
		cfg_reply(cfg, client->conn, CS_ERR_INVALID_PARAM);
		return;
	}
	if ((reload->state != CFG_RELOAD_IDLE && reload->state != CFG_RELOAD_LOOKING)
	    || !cfg_ring_runs(cfg)) {
		client->was_deferred = true;
		cfg_reply(cfg, client->conn, CS_ERR_TRY_AGAIN);
		return;
	}
	reload->caller = client;
	reload->purpose = CFG_FOR_FILE;
	reload->is_forced = request->function == CFG_CALL_RELOAD_FORCED;
	outsider = cfg_outsider(cfg);
	if (outsider == 0) {
		file_read(cfg);
		return;
	}
	(void) snprintf(why, sizeof why, CFG_NO_ENGINE ", so it cannot reload", outsider);
	request_end(cfg, CS_ERR_NOT_SUPPORTED, why);
}

/* A member may lack the file, and must not be asked all the time. */
static void
request_refuse(struct cfg *cfg, const char *why)
{
	const bool key_may_follow = !cfg_is_key_only(cfg) && cfg_key_is_separable(cfg);
	const bool is_heard = cfg->reload.purpose == CFG_FOR_HEARD_KEY;

	request_end(cfg, CS_ERR_INVALID_PARAM, why);
	if (!key_may_follow)
		cfg->reload.heard_from_ns = cfg->ops->now_ns(cfg->host) + REFUSED_NS;
	else if (is_heard)
		cfg_look_begin(cfg, CFG_FOR_KEY_ONLY);
}

void
cfg_reload_expire(struct cfg *cfg)
{
	char why[CFG_TEXT_MAX] = "";

	if (cfg->reload.state == CFG_RELOAD_PAUSED)
		file_read(cfg);
	else if (cfg->reload.state == CFG_RELOAD_PROBING)
		paths_decide(cfg, cfg_paths_look(cfg, why), why);
	else
		request_fail(cfg, CS_ERR_TIMEOUT, "the configuration file, or the name of a user "
		    "or group in it, could not be read within 10 s; if it has a new host name, "
		    "check the name server");
}

/* --- the file was read ----------------------------------------------------------------------- */

/* A ring works with unlike token times.  Where it began with unlike files, a node that keeps its
 * time must not block a reload, which may be what brings quorum back. */
static bool
may_keep_token(const struct cfg *cfg, struct cfg_pair pair)
{
	char why[CFG_TEXT_MAX];

	pair.exempt = TOKEN_KEY;
	return cfg_compare_was_unlike(cfg) && !cfg_judge_differs(&pair, why)
	    && cfg_list_values_equal(cfg_list_value(pair.ours, TOKEN_KEY),
	    cfg_list_value(pair.used, TOKEN_KEY));
}

/* `list` is NULL if the file cannot be used, and then `why` has the reason. */
static void
file_vote(struct cfg *cfg, const char *list, char why[CFG_TEXT_MAX])
{
	const struct cfg_reload *reload = &cfg->reload;
	const struct cfg_pair pair = { list, reload->theirs, reload->round.asker,
	    .hidden = { cfg->ops->node_id(cfg->host), reload->round.asker },
	    .used = cfg->ops->config_common(cfg->host) };
	const int age = cfg_judge_age(&pair);

	if (list != nullptr && cfg_judge_differs(&pair, why) && may_keep_token(cfg, pair)) {
		cfg->ops->log(cfg->host, LOG_WARNING, "This node keeps its token timeout: %s.",
		    why);
		why[0] = '\0';
	}
	if (why[0] != '\0' && (age < 0 || (age == 0 && reload->late.until_ns != 0))
	    && file_await(cfg))
		return;
	if (why[0] == '\0') {
		paths_begin(cfg, strstr(reload->theirs, CFG_LIST_FORCED) != nullptr);
		return;
	}
	cfg_judge_explain(&pair, cfg->ops->node_id(cfg->host), why);
	cfg_vote_refuse(cfg, age > 0 ? CFG_VOTE_NEWER : CFG_VOTE_NO, why);
}

/* True: the asking node waits on, or has ended its request.  A late file counts when it was the
 * same twice, because somebody may still be writing it. */
static bool
late_holds(struct cfg *cfg, const char *list)
{
	struct cfg_late *late = &cfg->reload.late;
	const uint64_t hash = list == nullptr ? 0 : hash_text(list);
	const bool is_new = hash != 0 && hash != late->asked, is_stable = hash == late->seen;

	late->seen = hash;
	if (late->until_ns != 0 && !(is_new && is_stable) && file_await(cfg))
		return true;
	if (late->until_ns == 0 || hash != late->asked) {
		late->asked = hash;
		return false;
	}
	cfg->ops->log(cfg->host, LOG_ERR, "The configuration stays as it is on all nodes: %s",
	    late->why);
	request_end(cfg, CS_ERR_INVALID_PARAM, late->why);
	return true;
}

/* The arguments of these two are those of file_vote(). */
static bool
own_file_is_refused(struct cfg *cfg, const char *list, char why[CFG_TEXT_MAX])
{
	const char *used = cfg->ops->config_common(cfg->host);

	if (list == nullptr)
		return true;
	if (cfg_is_key_only(cfg))
		return false;
	return cfg_judge_new_id(used, list, cfg->ops->node_id(cfg->host), why)
	    || cfg_key_is_refused(cfg, list, why)
	    || (!cfg_is_kept_out(cfg) && cfg_witness_refuses(cfg, list, why));
}

static void
file_ask(struct cfg *cfg, const char *list, char why[CFG_TEXT_MAX])
{
	const char *used = cfg->ops->config_common(cfg->host);
	const uint32_t own_id = cfg->ops->node_id(cfg->host);
	const char *failure = cfg_is_key_only(cfg) ? nullptr : cfg_paths_failure(cfg);
	uint8_t body[8];
	struct buf_writer out = buf_writer(body, sizeof body);
	char *text;

	if (own_file_is_refused(cfg, list, why)) {
		struct text reason = TEXT_NEW(CFG_TEXT_MAX + 32);

		text_add(&reason, "node %" PRIu32 ": %s", own_id, why);
		cfg->ops->log(cfg->host, LOG_ERR, "The configuration stays as it is: %s",
		    reason.str);
		request_refuse(cfg, reason.str);
		return;
	}
	if (failure != nullptr) {
		request_refuse(cfg, failure);
		return;
	}
	cfg_state_enter(cfg, CFG_RELOAD_ASKED);
	cfg->reload.leaves = cfg_list_lacks_node(list, own_id);
	buf_put_u64(&out, ++cfg->reload.number);
	text = cfg_list_ask(list, used, cfg->reload.is_forced);
	cfg_send(cfg, CFG_MESSAGE_ASK, body, sizeof body, text != nullptr ? text : list);
	free(text);
}

void
cfg_config_was_read(void *instance, const struct cs_config_file *file)
{
	struct cfg *cfg = instance;
	struct cfg_reload *reload = &cfg->reload;
	const char *list = file->error < 0 ? nullptr : file->common;
	const uint64_t hash = hash_text(file->common);
	char why[CFG_TEXT_MAX] = "", key_list[CFG_TEXT_MAX];

	if (reload->state != CFG_RELOAD_READING && reload->state != CFG_RELOAD_LOOKING)
		return;			/* nobody waits for it any more */
	reload->key_is_new = file->key_is_new;
	reload->keeps_cipher = file->keeps_cipher;
	reload->late.client_writes = file->client_writes;
	if (hash != reload->list_hash)
		reload->late.shared_ns = 0;	/* files still arrive, so the next wait is whole */
	reload->list_hash = hash;
	if (list == nullptr) {
		(void) snprintf(why, sizeof why, "%s", file->why);
	} else if (cfg_is_key_only(cfg)) {
		cfg_list_key_only(file->keeps_cipher ? list : "", key_list);
		list = key_list;
	} else {
		cfg_remarks_make(cfg, file);
	}
	if (reload->round.open)
		file_vote(cfg, list, why);
	else if (reload->state == CFG_RELOAD_LOOKING && !cfg_look_finds(cfg, file))
		cfg_state_enter(cfg, CFG_RELOAD_IDLE);
	else if (!late_holds(cfg, list))
		file_ask(cfg, list, why);
}

/* --- ordered messages ------------------------------------------------------------------------ */

/* The file of the asking node was read before.  The other nodes read theirs now. */
static void
ask_examine(struct cfg *cfg, const struct buf_reader *in)
{
	struct cfg_reload *reload = &cfg->reload;
	const char *used = cfg->ops->config_common(cfg->host);
	const uint32_t own_id = cfg->ops->node_id(cfg->host);
	char why[CFG_TEXT_MAX] = "";

	cs_assert(reload->state == CFG_RELOAD_IDLE && reload->theirs == nullptr);
	reload->theirs = strndup((const char *) in->at, in->left);
	if (reload->theirs == nullptr) {
		cfg_vote_refuse(cfg, CFG_VOTE_NO, strerror(ENOMEM));
		return;
	}
	reload->key_is_new = false;
	if (cfg_list_value(reload->theirs, CFG_LIST_KEY_ONLY)[0] != '\0')
		reload->purpose = CFG_FOR_KEY_ONLY;
	cfg_remarks_clear(cfg);
	reload->leaves = cfg_list_lacks_node(reload->theirs, own_id);
	if (reload->leaves && cfg_judge_new_id(used, reload->theirs, own_id, why))
		cfg_vote_refuse(cfg, CFG_VOTE_NO, why);
	else if (reload->leaves && cfg_list_version(reload->theirs) >= cfg_list_version(used))
		cfg_vote_agree(cfg);
	else
		file_read(cfg);
}

void
cfg_ask_take(struct cfg *cfg, uint32_t from, struct buf_reader *in)
{
	struct cfg_reload *reload = &cfg->reload;
	const uint64_t number = buf_get_u64(in);

	if (!buf_reader_ok(in) || reload->state == CFG_RELOAD_SWITCHED)
		return;
	if (!cfg_round_begin(&reload->round, from, number, cfg->member, cfg->member_count))
		return;			/* its client was told when the other request came */
	cfg->ops->log(cfg->host, LOG_NOTICE, "Config reload requested by node %" PRIu32, from);
	cfg_paths_open(cfg);
	if (from != cfg->ops->node_id(cfg->host)) {
		if (reload->state != CFG_RELOAD_IDLE)
			request_end(cfg, CS_ERR_TRY_AGAIN, "another node asked for a reload at the "
			    "same time");
		ask_examine(cfg, in);
	} else if (reload->state != CFG_RELOAD_ASKED || number != reload->number) {
		/* Another node's request has replaced the own one, whose message was late. */
		cfg_vote_refuse(cfg, CFG_VOTE_REPLACED, "another request came first");
	} else if (cfg_key_accept(cfg)) {
		paths_begin(cfg, reload->is_forced);
	} else {
		cfg_vote_refuse(cfg, CFG_VOTE_NO, CFG_KEY_UNUSABLE);
	}
}

static void
switched_send(struct cfg *cfg)
{
	cfg_state_enter(cfg, CFG_RELOAD_SWITCHED);
	cfg->reload.switched_count = 0;
	cfg->reload.heard_from_ns = 0;
	cfg_send(cfg, CFG_MESSAGE_SWITCHED, "", 0, "");
}

static void
key_apply(struct cfg *cfg)
{
	cs_assert(cfg->reload.caller == nullptr);
	if (cfg->ops->config_key(cfg->host, CS_KEY_SWITCH) < 0)
		cfg->ops->fail(cfg->host, "the new key cannot be used here, although the other "
		    "nodes use it");
	cfg->ops->log(cfg->host, LOG_WARNING, "Only the new key was loaded, because the "
	    "configuration files were refused. Correct them, and reload.");
	switched_send(cfg);
}

/* All nodes are here at the same place in the order. */
static void
apply(struct cfg *cfg)
{
	if (cfg_is_key_only(cfg)) {
		key_apply(cfg);
		return;
	}
	cfg->compare.done = true;	/* all members have just compared their files */
	cfg_text_store(cfg, "config.reload_restart_needed", cfg->remarks.kept);
	if (cfg->reload.leaves) {
		cfg->ops->log(cfg->host, LOG_ERR, "Node %" PRIu32 " has removed this node from the "
		    "cluster.  The daemon exits.", cfg->reload.round.asker);
		cfg_timer_set(cfg, CFG_TIMER_LEAVE, LEAVE_NS);
		request_end(cfg, CS_OK, cfg->paths.warnings);
		return;
	}
	if (cfg->ops->config_use(cfg->host) < 0)
		cfg->ops->fail(cfg->host, "the new configuration cannot be applied here, although "
		    "the other nodes have it");
	cfg_versions_equal(cfg);
	cfg->ops->log(cfg->host, LOG_NOTICE, "The new configuration is in use on all nodes.");
	cfg_paths_warn(cfg);
	if (cfg->reload.key_is_new)
		switched_send(cfg);
	else
		request_end(cfg, CS_OK, cfg->paths.warnings);
}

static void
refuse(struct cfg *cfg, uint32_t from, bool is_newer, const struct buf_reader *in)
{
	struct cfg_reload *reload = &cfg->reload;
	const bool caller_can_wait = reload->caller != nullptr && !reload->late.client_writes;
	char reason[CFG_TEXT_MAX], *why = reload->late.why;

	(void) text_escape(TEXT_LINE, (const char *) in->at, in->left, reason, sizeof reason);
	(void) snprintf(why, sizeof reload->late.why, "node %" PRIu32 ": %s", from, reason);
	cfg_remarks_clear(cfg);
	if (is_newer && caller_can_wait && file_await(cfg))
		return;			/* only the asking node has a caller */
	cfg->ops->log(cfg->host, is_newer ? LOG_NOTICE : LOG_ERR, "The configuration stays as it "
	    "is on all nodes: %s", why);
	request_refuse(cfg, why);
}

void
cfg_vote_take(struct cfg *cfg, uint32_t from, struct buf_reader *in)
{
	uint32_t asker = buf_get_u32(in);
	uint64_t number = buf_get_u64(in);
	uint8_t vote = buf_get_u8(in);

	if (!buf_reader_ok(in))
		return;
	switch (cfg_round_vote(&cfg->reload.round, from, asker, number, vote == CFG_VOTE_YES)) {
	case CFG_WAIT:
		cfg_remarks_take(cfg, from, in);
		cfg_vote_last(cfg);
		return;
	case CFG_IGNORE:
		return;
	case CFG_APPLY:
		cfg_remarks_take(cfg, from, in);
		apply(cfg);
		cfg_paths_end(cfg, CS_PATHS_END);
		return;
	case CFG_REFUSE:
		cfg_paths_end(cfg, CS_PATHS_END);
		/* A tool may not have read the result of the request that came first. */
		if (vote == CFG_VOTE_REPLACED)
			request_close(cfg, CS_ERR_TRY_AGAIN);
		else
			refuse(cfg, from, vote == CFG_VOTE_NEWER, in);
		if (vote == CFG_VOTE_UNREACHED)
			cfg_paths_fail(cfg, cfg->reload.late.why);
		return;
	}
}

void
cfg_switched_take(struct cfg *cfg)
{
	struct text absent = TEXT_NEW(CFG_TEXT_MAX);
	struct text remarks = text_resume(cfg->paths.warnings, sizeof cfg->paths.warnings);
	struct cs_node_info info;

	if (cfg->reload.state != CFG_RELOAD_SWITCHED
	    || ++cfg->reload.switched_count < cfg->member_count)
		return;
	for (size_t i = 0; cfg->ops->node_info(cfg->host, i, &info) == 0 && absent.len < 200; i++)
		if (!info.member)
			text_add(&absent, "%s %" PRIu32, absent.len > 0 ? ","
			    : "Absent nodes can join only with the new key:", info.node_id);
	cfg->ops->log(cfg->host, LOG_NOTICE, "All members use the new key, and the old one is no "
	    "longer accepted.%s%s", absent.len > 0 ? " " : "", absent.str);
	if (absent.len > 0)
		text_add(&remarks, "%s%s", remarks.len > 0 ? "\n" : "", absent.str);
	request_end(cfg, CS_OK, remarks.str);
}

void
cfg_reload_abort(struct cfg *cfg)
{
	const bool has_voted = cfg->reload.state == CFG_RELOAD_VOTED;

	cfg->reload.heard_from_ns = 0;	/* the member that refused may have left */
	cfg_paths_end(cfg, CS_PATHS_ABORT);
	if (cfg_round_end(&cfg->reload.round))
		cfg->ops->log(cfg->host, LOG_NOTICE, "The configuration stays as it is on %s, "
		    "because the membership changed during the reload.%s",
		    has_voted ? "this node" : "all nodes",
		    has_voted ? " Nodes that have left may have applied the file." : "");
	if (cfg->reload.state == CFG_RELOAD_SWITCHED)
		request_end(cfg, CS_OK, cfg->paths.warnings);
	else if (cfg->reload.state != CFG_RELOAD_IDLE)
		request_end(cfg, CS_ERR_TRY_AGAIN, "the membership changed during the reload");
}
