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
 * A node that the others keep out because of its old file reloads by itself when it has a newer
 * one.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "exec/base/text.h"
#include "exec/engines/cfg/cfg_engine.h"

/* A removed node stays for a moment, because its vote may be needed to change who votes.  The
 * others wait a little longer for it. */
#define LEAVE_NS	UINT64_C(150000000)
#define READ_NS		UINT64_C(10000000000)	/* for the file and the names in it */
#define LOOK_NS		UINT64_C(500000000)	/* between two readings of an outdated file */
#define STATUS_KEY	"config.reload_status"
#define WHY_KEY		"config.reload_error_message"

/* --- the result ------------------------------------------------------------------------------ */

/* Tools of the 3.x generation look for these keys. */
static void
result_store(const struct cfg *cfg, cs_error_t error, const char *why)
{
	const struct cs_store_ops *store = cfg->ops->store(cfg->host);
	int32_t status = (int32_t) error;
	const struct cs_value number = { CS_VALUE_INT32, &status, sizeof status };
	const struct cs_value text = { CS_VALUE_STRING, why, strlen(why) + 1 };

	(void) store->set(cfg->host, NULL, STATUS_KEY, &number);
	if (why[0] == '\0')
		(void) store->remove(cfg->host, NULL, WHY_KEY);
	else
		(void) store->set(cfg->host, NULL, WHY_KEY, &text);
}

void
cfg_reload_end(struct cfg *cfg, cs_error_t error, const char *why)
{
	struct cfg_reload *reload = &cfg->reload;
	const struct cfg_client *caller = reload->caller;

	reload->state = CFG_RELOAD_IDLE;
	reload->caller = NULL;
	reload->looks = false;
	free(reload->theirs);
	reload->theirs = NULL;
	reload->expire_ns = reload->late.until_ns = reload->late.again_ns = 0;
	cfg_remarks_clear(cfg);
	cfg_timer_set(cfg);
	cfg_key_settle(cfg);
	result_store(cfg, error, why);
	if (caller != NULL)
		cfg_reply(cfg, caller->conn, error);
}

/* --- asking ---------------------------------------------------------------------------------- */

/* A member whose version takes no part; 0: there is none. */
static uint32_t
old_member(const struct cfg *cfg)
{
	for (size_t i = 0; i < cfg->member_count; i++)
		if (cfg->ops->peer_version(cfg->host, cfg->member[i].node_id) < CFG_VERSION_RELOAD)
			return cfg->member[i].node_id;
	return 0;
}

/* 0 or -errno. */
static int
file_read(struct cfg *cfg)
{
	int r = cfg->ops->config_read(cfg->host);

	cfg->reload.expire_ns = r < 0 ? 0 : cfg->ops->now_ns(cfg->host) + READ_NS;
	cfg_timer_set(cfg);
	return r;
}

static const char *
read_error(int r)
{
	return r == -EBUSY ? "earlier attempts to read the configuration file still wait for it, "
	    "or for the name of a user or group" : strerror(-r);
}

void
cfg_request_reload(struct cfg *cfg, struct cfg_client *client)
{
	struct cfg_reload *reload = &cfg->reload;
	char why[CFG_TEXT_MAX];
	uint32_t old;
	int r;

	if (!cfg->ops->conn_may_change(cfg->host, client->conn)) {
		cfg_reply(cfg, client->conn, CS_ERR_ACCESS);
		return;
	}
	if ((reload->state != CFG_RELOAD_IDLE && !reload->looks) || cfg->ring_seq == 0
	    || !cfg->ops->is_active(cfg->host)) {
		cfg_reply(cfg, client->conn, CS_ERR_TRY_AGAIN);
		return;
	}
	reload->looks = false;
	reload->caller = client;
	old = old_member(cfg);
	if (old != 0) {
		(void) snprintf(why, sizeof why, "node %" PRIu32 " runs an older version, which "
		    "cannot reload its configuration: update it first", old);
		cfg_reload_end(cfg, CS_ERR_NOT_SUPPORTED, why);
		return;
	}
	r = file_read(cfg);
	if (r < 0) {
		(void) snprintf(why, sizeof why, "node %" PRIu32 ": %s",
		    cfg->ops->node_id(cfg->host), read_error(r));
		cfg_reload_end(cfg, cfg_error(r), why);
		return;
	}
	reload->state = CFG_RELOAD_ASKING;
}

static void
ask_send(struct cfg *cfg, const char *common)
{
	uint8_t body[8];
	struct buf_writer out = buf_writer(body, sizeof body);
	char *text = cfg_nat_ask(cfg, common);

	buf_put_u64(&out, ++cfg->reload.number);
	cfg->reload.leaves = cfg_list_lacks_node(common, cfg->ops->node_id(cfg->host));
	cfg_send(cfg, CFG_MESSAGE_ASK, body, sizeof body, text != NULL ? text : common);
	free(text);
}

/* --- an outdated file ------------------------------------------------------------------------ */

static void
look_begin(struct cfg *cfg)
{
	struct cfg_reload *reload = &cfg->reload;

	if (reload->state != CFG_RELOAD_IDLE || cfg->ring_seq == 0
	    || !cfg->ops->is_active(cfg->host) || file_read(cfg) < 0)
		return;
	cfg_key_settle(cfg);		/* it may be overdue, and does nothing during the look */
	reload->state = CFG_RELOAD_ASKING;
	reload->looks = true;
}

void
cfg_outdated_changed(void *instance, const struct cs_store_change *change)
{
	struct cfg *cfg = instance;

	if (strcmp(change->key, CS_KEY_STRANGER) == 0) {
		if (cfg->ops->now_ns(cfg->host) >= cfg->reload.heard_from_ns)
			look_begin(cfg);
		return;
	}
	cfg->reload.look_ns = change->event == CS_STORE_DELETE ? 0 : cfg->ops->now_ns(cfg->host);
	cfg_timer_set(cfg);
}

void
cfg_outdated_look(struct cfg *cfg)
{
	cfg->reload.look_ns = cfg->ops->now_ns(cfg->host) + LOOK_NS;
	if (cfg->member_count == 1)
		look_begin(cfg);
}

/* False: there is no newer file that this daemon can use, and nothing else happens. */
static bool
look_end(struct cfg *cfg, const struct cs_config_file *file)
{
	struct cfg_reload *reload = &cfg->reload;
	const bool outdated = reload->look_ns != 0 && cfg->member_count == 1;
	const uint64_t said = outdated && file->error < 0 ? cfg_list_hash(file->why) : 0;

	if (said != 0 && said != reload->look_said)
		cfg->ops->log(cfg->host, LOG_ERR, "This node stays out of the cluster, because it "
		    "cannot use its file: %s", file->why);
	reload->look_said = said;
	reload->looks = false;
	if (file->error == 0 && file->key_is_heard) {
		cfg->ops->log(cfg->host, LOG_NOTICE, "Another node already encrypts as this node's "
		    "file says, so the file is reloaded.");
		return true;
	}
	if (file->error == 0 && outdated
	    && cfg_list_version(file->common)
	    > cfg_list_version(cfg->ops->config_common(cfg->host)))
		return true;
	reload->state = CFG_RELOAD_IDLE;
	return false;
}

/* --- voting ---------------------------------------------------------------------------------- */

/* An empty text agrees.  Otherwise the vote is `refusal`. */
static void
vote_cast(struct cfg *cfg, enum cfg_vote refusal, const char *why)
{
	uint8_t body[13];
	struct buf_writer out = buf_writer(body, sizeof body);

	cfg->reload.expire_ns = cfg->reload.late.again_ns = 0;
	cfg_timer_set(cfg);
	free(cfg->reload.theirs);
	cfg->reload.theirs = NULL;
	/* The asking node has accepted its key before. */
	if (why[0] == '\0' && cfg->reload.round.asker != cfg->ops->node_id(cfg->host)
	    && !cfg_key_accept(cfg))
		why = "the new key cannot be used";
	buf_put_u32(&out, cfg->reload.round.asker);
	buf_put_u64(&out, cfg->reload.round.number);
	buf_put_u8(&out, (uint8_t) (why[0] == '\0' ? CFG_VOTE_YES : refusal));
	cfg_send(cfg, CFG_MESSAGE_VOTE, body, sizeof body,
	    why[0] == '\0' && cfg->remarks.own != NULL ? cfg->remarks.own : why);
}

static void
vote_send(struct cfg *cfg, const char *why)
{
	vote_cast(cfg, CFG_VOTE_NO, why);
}

static void
vote_last(struct cfg *cfg)
{
	const struct cfg_round *round = &cfg->reload.round;

	if (round->agreed_count + 1 == round->member_count && cfg->reload.key_is_new)
		(void) cfg->ops->config_key(cfg->host, CS_KEY_GREET);
	if (round->asker == cfg->ops->node_id(cfg->host)
	    && round->agreed_count + 1 == round->member_count && cfg->reload.owes_vote) {
		cfg->reload.owes_vote = false;
		vote_send(cfg, cfg->remarks.mistake);
	}
}

/* The value of the line "nodelist.node:ID.KEY VALUE", which ends with the line.  "": none. */
static const char *
node_value(const char *list, uint32_t node_id, const char *key)
{
	char name[64];

	(void) snprintf(name, sizeof name, "nodelist.node:%" PRIu32 ".%s", node_id, key);
	return cfg_list_value(list, name);
}

static bool
node_value_equal(const char *ours, uint32_t our_id, const char *theirs, uint32_t their_id,
    const char *key)
{
	return cfg_list_values_equal(node_value(ours, our_id, key),
	    node_value(theirs, their_id, key));
}

/* Do both nodes have this key, with the same value? */
static bool
node_value_shared(const char *ours, uint32_t our_id, const char *theirs, uint32_t their_id,
    const char *key)
{
	return node_value(ours, our_id, key)[0] != '\0'
	    && node_value_equal(ours, our_id, theirs, their_id, key);
}

/* Have they the same name, or the same address and port on a link? */
static bool
node_is_same(const char *ours, uint32_t our_id, const char *theirs, uint32_t their_id)
{
	bool address = false;

	for (char key[] = "ring0_addr"; key[4] <= '7'; key[4]++)
		address = address || node_value_shared(ours, our_id, theirs, their_id, key);
	return (address && node_value_equal(ours, our_id, theirs, their_id, "port"))
	    || node_value_shared(ours, our_id, theirs, their_id, "name");
}

/* Does the new list lack this node, but have its address or name under another id?  The others
 * would go on without it, and its daemon would end. */
static bool
id_changes(const struct cfg *cfg, const char *next, char why[CFG_TEXT_MAX])
{
	const char *now = cfg->ops->config_common(cfg->host), *at = next;
	uint32_t own_id = cfg->ops->node_id(cfg->host), id;

	if (!cfg_list_lacks_node(next, own_id))
		return false;
	for (; (at = strstr(at, "nodelist.node:")) != NULL; at++) {
		if (sscanf(at, "nodelist.node:%" SCNu32, &id) != 1
		    || !node_is_same(now, own_id, next, id))
			continue;
		(void) snprintf(why, CFG_TEXT_MAX, "the id of this node cannot change to %" PRIu32
		    " while its corosync runs; stop it there first", id);
		return true;
	}
	return false;
}

void
cfg_config_was_read(void *instance, const struct cs_config_file *file)
{
	struct cfg *cfg = instance;
	struct cfg_reload *reload = &cfg->reload;
	char why[CFG_TEXT_MAX] = "", text[CFG_TEXT_MAX + 32];

	if (reload->expire_ns == 0)
		return;			/* nobody waits for it any more */
	reload->key_is_new = file->key_is_new;
	if (file->error < 0)
		(void) snprintf(why, sizeof why, "%s", file->why);
	else
		cfg_remarks_make(cfg, file);
	if (reload->state == CFG_RELOAD_VOTING) {
		const enum cfg_vote vote = cfg_late_judge(cfg, file, why);

		if (vote != CFG_VOTE_LATER)
			vote_cast(cfg, vote == CFG_VOTE_NEWER ? vote : CFG_VOTE_NO, why);
		return;
	}
	reload->expire_ns = 0;
	cfg_timer_set(cfg);
	if ((reload->looks && !look_end(cfg, file)) || cfg_late_holds(cfg, file))
		return;
	if (file->error == 0 && !id_changes(cfg, file->common, why)
	    && !cfg_key_is_refused(cfg, file->common, why)) {
		ask_send(cfg, file->common);
		return;
	}
	(void) snprintf(text, sizeof text, "node %" PRIu32 ": %s", cfg->ops->node_id(cfg->host),
	    why);
	cfg->ops->log(cfg->host, LOG_ERR, "The configuration stays as it is: %s", text);
	cfg_key_refused(cfg);
	cfg_reload_end(cfg, CS_ERR_INVALID_PARAM, text);
}

void
cfg_reload_read_again(struct cfg *cfg)
{
	int r = file_read(cfg);

	if (r < 0 && cfg->reload.state == CFG_RELOAD_VOTING)
		vote_send(cfg, read_error(r));
	else if (r < 0)
		cfg_reload_end(cfg, cfg_error(r), read_error(r));
}

void
cfg_reload_expire(struct cfg *cfg)
{
	static const char why[] = "the configuration file, or the name of a user or group in it, "
	    "could not be read within 10 s";
	char text[CFG_TEXT_MAX];

	if (cfg->reload.state == CFG_RELOAD_VOTING) {
		vote_send(cfg, why);
		return;
	}
	(void) snprintf(text, sizeof text, "node %" PRIu32 ": %s", cfg->ops->node_id(cfg->host),
	    why);
	cfg_reload_end(cfg, CS_ERR_TIMEOUT, text);
}

/* --- ordered messages ------------------------------------------------------------------------ */

/* Text of another node as a string.  NULL: no memory. */
static char *
rest_copy(const struct buf_reader *in)
{
	char *text = malloc(in->left + 1);

	if (text == NULL)
		return NULL;
	memcpy(text, in->at, in->left);
	text[in->left] = '\0';
	return text;
}

/* The file of the asking node was read before.  The other nodes read theirs now. */
static void
file_examine(struct cfg *cfg, const struct buf_reader *in)
{
	struct cfg_reload *reload = &cfg->reload;
	char why[CFG_TEXT_MAX] = "";
	int r;

	reload->theirs = rest_copy(in);
	if (reload->theirs == NULL) {
		vote_send(cfg, strerror(ENOMEM));
		return;
	}
	reload->key_is_new = false;
	cfg_remarks_clear(cfg);
	reload->leaves = cfg_list_lacks_node(reload->theirs, cfg->ops->node_id(cfg->host));
	if (reload->leaves && (id_changes(cfg, reload->theirs, why)
	    || cfg_list_version(reload->theirs)
	    >= cfg_list_version(cfg->ops->config_common(cfg->host)))) {
		vote_send(cfg, why);
		return;
	}
	r = file_read(cfg);
	if (r < 0)
		vote_send(cfg, read_error(r));
}

void
cfg_ask_take(struct cfg *cfg, uint32_t from, struct buf_reader *in)
{
	struct cfg_reload *reload = &cfg->reload;
	uint64_t number = buf_get_u64(in);
	bool own = from == cfg->ops->node_id(cfg->host);
	/* Another node's request has replaced the own one, whose message was late. */
	bool stale = own && (reload->state != CFG_RELOAD_ASKING || reload->expire_ns != 0
	    || number != reload->number);

	if (!buf_reader_ok(in) || reload->state == CFG_RELOAD_SWITCHED)
		return;
	if (!cfg_round_begin(&reload->round, from, number, cfg->member, cfg->member_count))
		return;			/* its client was told when the other request came */
	if (!own && reload->state == CFG_RELOAD_ASKING)
		cfg_reload_end(cfg, CS_ERR_TRY_AGAIN, "another node asked for a reload at the same "
		    "time");
	reload->state = CFG_RELOAD_VOTING;
	cfg->ops->log(cfg->host, LOG_NOTICE, "Config reload requested by node %" PRIu32, from);
	stale = stale || (own && !cfg_key_accept(cfg));
	reload->owes_vote = own && !stale;
	if (stale)
		vote_send(cfg, "another request came first");
	else if (own)
		vote_last(cfg);
	else
		file_examine(cfg, in);
}

/* All nodes are here at the same place in the order. */
static void
apply(struct cfg *cfg)
{
	int r;

	cfg->compare.done = true;	/* all members have just compared their files */
	cfg_remarks_show(cfg);
	if (!cfg->reload.leaves) {
		r = cfg->ops->config_use(cfg->host);
		if (r < 0)
			cfg->ops->fail(cfg->host, "the new configuration cannot be applied here, "
			    "although the other nodes have it");
		cfg_versions_equal(cfg);
		cfg->ops->log(cfg->host, LOG_NOTICE, "The new configuration is in use on all "
		    "nodes.");
		if (cfg->reload.key_is_new)
			cfg_key_switched(cfg);
		else
			cfg_reload_end(cfg, CS_OK, "");
		return;
	}
	cfg->ops->log(cfg->host, LOG_ERR, "Node %" PRIu32 " has removed this node from the "
	    "cluster.  The daemon ends.", cfg->reload.round.asker);
	cfg->reload.leave_ns = cfg->ops->now_ns(cfg->host) + LEAVE_NS;
	cfg_reload_end(cfg, CS_OK, "");
}

void
cfg_reload_leave(struct cfg *cfg)
{
	char why[80];

	(void) snprintf(why, sizeof why, "node %" PRIu32 ", which removed it from the node list",
	    cfg->reload.round.asker);
	if (cfg->ops->command(cfg->host, CS_COMMAND_SHUTDOWN, why, strlen(why)) < 0)
		cfg->ops->fail(cfg->host, "removed from the node list");
}

static void
refuse(struct cfg *cfg, uint32_t from, bool is_newer, const struct buf_reader *in)
{
	char reason[CFG_TEXT_MAX], why[CFG_TEXT_MAX + 32];

	(void) text_escape(TEXT_LINE, (const char *) in->at, in->left, reason, sizeof reason);
	(void) snprintf(why, sizeof why, "node %" PRIu32 ": %s", from, reason);
	if (is_newer && cfg_late_begin(cfg, why))
		return;
	cfg->ops->log(cfg->host, is_newer ? LOG_NOTICE : LOG_ERR, "The configuration stays as it "
	    "is on all nodes: %s", why);
	cfg_key_refused(cfg);
	cfg_reload_end(cfg, CS_ERR_INVALID_PARAM, why);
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
		vote_last(cfg);
		return;
	case CFG_IGNORE:
		return;
	case CFG_APPLY:
		cfg_remarks_take(cfg, from, in);
		apply(cfg);
		return;
	case CFG_REFUSE:
		refuse(cfg, from, vote == CFG_VOTE_NEWER, in);
		return;
	}
}

/* --- interruptions --------------------------------------------------------------------------- */

void
cfg_reload_abort(struct cfg *cfg)
{
	if (cfg->reload.state == CFG_RELOAD_IDLE)
		return;
	if (cfg->reload.state == CFG_RELOAD_SWITCHED) {
		cfg_reload_end(cfg, CS_OK, "");
		return;
	}
	if (cfg_round_end(&cfg->reload.round))
		cfg->ops->log(cfg->host, LOG_NOTICE, "The configuration stays as it is on all "
		    "nodes, because the membership changed during the reload.");
	cfg_reload_end(cfg, CS_ERR_TRY_AGAIN, "the membership changed during the reload");
}

/* The request goes on without its client. */
void
cfg_reload_close(struct cfg *cfg, const struct cfg_client *client)
{
	if (cfg->reload.caller == client)
		cfg->reload.caller = NULL;
}
