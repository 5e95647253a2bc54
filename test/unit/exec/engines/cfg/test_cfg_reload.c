/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests whether all nodes apply a new configuration or none does, and how settings are compared.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/prng.h"
#include "exec/config/change.h"
#include "exec/engines/cfg/cfg_engine.h"
#include "exec/engines/cfg/cfg_list.h"
#include "exec/engines/cfg/cfg_round.h"
#include "test/support/libcheck.h"
#include "test/support/mock_host.h"

#define NODES_MAX	6u
#define SEEDS		20000
#define EVENTS_MAX	64u

/* --- the decision ---------------------------------------------------------------------------- */

static const struct cs_member three[] = { { 1, 10 }, { 2, 20 }, { 3, 30 } };

START_TEST(the_last_vote_applies)
{
	struct cfg_round round = { .open = false };

	ck_assert(cfg_round_begin(&round, 2, 7, three, 3));
	ck_assert_int_eq(cfg_round_vote(&round, 2, 2, 7, true), CFG_WAIT);
	ck_assert_int_eq(cfg_round_vote(&round, 2, 2, 7, true), CFG_IGNORE);	/* twice */
	ck_assert_int_eq(cfg_round_vote(&round, 1, 2, 6, true), CFG_IGNORE);	/* an older one */
	ck_assert_int_eq(cfg_round_vote(&round, 9, 2, 7, true), CFG_IGNORE);	/* a stranger */
	ck_assert(!cfg_round_begin(&round, 3, 1, three, 3));
	ck_assert_int_eq(cfg_round_vote(&round, 3, 2, 7, true), CFG_WAIT);
	ck_assert_int_eq(cfg_round_vote(&round, 1, 2, 7, true), CFG_APPLY);
	ck_assert_int_eq(cfg_round_vote(&round, 1, 2, 7, true), CFG_IGNORE);
	ck_assert(!cfg_round_end(&round));
}
END_TEST

START_TEST(one_refusal_ends_the_round)
{
	struct cfg_round round = { .open = false };

	ck_assert(cfg_round_begin(&round, 1, 1, three, 3));
	ck_assert_int_eq(cfg_round_vote(&round, 3, 1, 1, false), CFG_REFUSE);
	ck_assert_int_eq(cfg_round_vote(&round, 1, 1, 1, true), CFG_IGNORE);
	ck_assert(cfg_round_begin(&round, 3, 1, three, 3));
	ck_assert(cfg_round_end(&round));
	ck_assert_int_eq(cfg_round_vote(&round, 1, 3, 1, true), CFG_IGNORE);
}
END_TEST

/* A cluster whose nodes see the same events in the same order, as the ring guarantees it.  A node
 * that dies sees only the beginning. */
struct node {
	struct cfg_round round;
	bool dead;
	unsigned int applied;		/* how often */
	uint64_t number;		/* of its last request */
	bool may_vote;			/* it has seen the request and has not voted yet */
};

struct world {
	struct prng prng;
	struct node node[NODES_MAX];
	struct cs_member member[NODES_MAX];
	size_t node_count, member_count;
	unsigned int agreed;		/* of the open request: who would agree */
};

static struct node *
node_random(struct world *w)
{
	return &w->node[w->member[prng_below(&w->prng, w->member_count)].node_id - 1];
}

static uint32_t
id_of(const struct world *w, const struct node *node)
{
	return (uint32_t) (node - w->node) + 1;
}

static void
ask(struct world *w)
{
	struct node *asker = node_random(w);

	asker->number++;
	for (size_t i = 0; i < w->node_count; i++) {
		struct node *node = &w->node[i];

		if (!node->dead && cfg_round_begin(&node->round, id_of(w, asker), asker->number,
		    w->member, w->member_count))
			node->may_vote = true;
	}
}

/* The message reaches all members, except that one of them may die before it gets it. */
static void
vote(struct world *w)
{
	struct node *voter = node_random(w);
	struct cfg_round round = voter->round;
	bool agrees = prng_below(&w->prng, 8) != 0;
	struct node *victim = prng_below(&w->prng, 10) == 0 ? node_random(w) : nullptr;
	enum cfg_verdict verdict = CFG_IGNORE;
	bool decided = false;

	if (!round.open || !voter->may_vote)
		return;
	voter->may_vote = false;
	for (size_t i = 0; i < w->node_count; i++) {
		struct node *node = &w->node[i];
		enum cfg_verdict own;

		if (node->dead || node == victim)
			continue;
		own = cfg_round_vote(&node->round, id_of(w, voter), round.asker, round.number,
		    agrees);
		/* The same decision at the same place. */
		ck_assert(!decided || own == verdict);
		verdict = own;
		decided = true;
		node->applied += own == CFG_APPLY;
	}
	if (victim != nullptr)
		victim->dead = true;
}

/* The survivors form a new ring. */
static void
ring_change(struct world *w)
{
	w->member_count = 0;
	for (size_t i = 0; i < w->node_count; i++) {
		if (w->node[i].dead)
			continue;
		w->member[w->member_count++] = (struct cs_member) { (uint32_t) i + 1, 1 };
		(void) cfg_round_end(&w->node[i].round);
		w->node[i].may_vote = false;
	}
}

static unsigned int
world_run(uint64_t seed)
{
	struct world w = { .node_count = 0 };
	unsigned int applied = 0;

	w.prng.state = seed;
	w.node_count = 1 + prng_below(&w.prng, NODES_MAX);
	ring_change(&w);
	for (unsigned int i = 0; i < EVENTS_MAX && w.member_count > 0; i++) {
		uint64_t what = prng_below(&w.prng, 20);
		bool dead = false, known = false;

		if (what < 3)
			ask(&w);
		else if (what == 3)
			node_random(&w)->dead = true;
		else
			vote(&w);
		for (size_t k = 0; k < w.node_count; k++)
			dead |= w.node[k].dead;
		if (dead || what == 4)
			ring_change(&w);
		for (size_t k = 0; k < w.node_count; k++) {
			if (w.node[k].dead)
				continue;
			ck_assert_msg(!known || w.node[k].applied == applied, "seed %llu: node %zu "
			    "has applied %u files, another one %u", (unsigned long long) seed,
			    k + 1, w.node[k].applied, applied);
			applied = w.node[k].applied;
			known = true;
		}
	}
	return applied;
}

START_TEST(all_survivors_apply_or_none)
{
	unsigned int applied = 0;

	for (uint64_t seed = 1; seed <= SEEDS; seed++)
		applied += world_run(seed);
	ck_assert_uint_gt(applied, SEEDS / 10);		/* otherwise this test says nothing */
}
END_TEST

/* --- lists of settings ----------------------------------------------------------------------- */

static bool
differs(const char *ours, const char *theirs, uint32_t their_id, char text[CFG_TEXT_MAX])
{
	return cfg_judge_differs(&(struct cfg_pair) { ours, theirs, .their_id = their_id }, text);
}

START_TEST(differences_are_named)
{
	char text[CFG_TEXT_MAX];

	ck_assert(!differs("a 1\nb 2\n", "a 1\nb 2\n", 3, text));
	ck_assert(differs("nodelist.node:2.ring0_addr 10.0.0.2\ntotem.token 5000\n",
	    "nodelist.node:2.ring0_addr 10.0.0.9\nquorum.two_node 1\ntotem.token 5000\n", 3,
	    text));
	ck_assert_str_eq(text, "ring0_addr of node 2 is 10.0.0.2, but 10.0.0.9 on node 3; "
	    "quorum.two_node is not set, but 1 on node 3");
	ck_assert(differs("a 1\n", "", 3, text));
	ck_assert_str_eq(text, "a is 1, but not set on node 3");
	/* Another node sends it: it may be anything. */
	ck_assert(differs("a 1\n", "a\n\nb 1\n", 3, text));
	ck_assert(differs("", " \n", 3, text));
}
END_TEST

static bool
is_explained(const char *ours, const char *used, const char *theirs)
{
	char text[CFG_TEXT_MAX] = "a is 1";

	cfg_judge_explain(&(struct cfg_pair) { ours, theirs, .used = used }, 2, text);
	if (strcmp(text, "a is 1") == 0)
		return false;
	ck_assert_str_eq(text, "a is 1. Node 2 still has the file that it has loaded; the reload "
	    "works once all nodes have the new one");
	return true;
}

START_TEST(only_a_file_that_was_not_replaced_yet_is_explained)
{
	static const char version_5[] = "totem.config_version 5\n";

	ck_assert(is_explained("a 1\n", "a 1\n", "a 2\n"));
	ck_assert(is_explained(version_5, version_5, "totem.config_version 6\n"));
	ck_assert(!is_explained(version_5, version_5, "totem.config_version 4\n"));
	ck_assert(!is_explained("a 1\n", "a 3\n", "a 2\n"));
	ck_assert(!is_explained(nullptr, "a 1\n", "a 2\n"));
}
END_TEST

START_TEST(many_differences_fit)
{
	char list[20000] = "", text[CFG_TEXT_MAX];

	for (int i = 0; i < 500; i++)
		(void) snprintf(list + strlen(list), sizeof list - strlen(list),
		    "key.with.a.long.name.%03d value\n", i);
	ck_assert(differs(list, "", 1, text));
	ck_assert_ptr_nonnull(strstr(text, " more"));
	memset(list, 'x', sizeof list - 1);
	list[sizeof list - 1] = '\0';
	ck_assert(differs(list, "", 1, text));
}
END_TEST

START_TEST(a_removed_node_knows_it)
{
	ck_assert(!cfg_list_lacks_node("nodelist.node:1.name a\nnodelist.node:12.name b\n", 12));
	ck_assert(cfg_list_lacks_node("nodelist.node:1.name a\nnodelist.node:12.name b\n", 2));
	ck_assert(!cfg_list_lacks_node("totem.transport udp\n", 2));	/* without a node list */
}
END_TEST

/* --- what a change means --------------------------------------------------------------------- */

#define NEEDS(need, key, before, after) ck_assert(CONFIG_NEEDS_##need \
	== config_change_needs((&(struct config_change) { key, before, after }), now, next))

START_TEST(the_table_says_what_needs_a_restart)
{
	struct config *now = malloc(sizeof *now), *next = malloc(sizeof *next);

	ck_assert_ptr_nonnull(now);
	ck_assert_ptr_nonnull(next);
	config_init(now);
	config_init(next);
	NEEDS(RELOAD, "totem.token", "", "5000");
	NEEDS(RELOAD, "nodelist.node.2.ring0_addr", "a", "b");
	next->node_count = 1;
	NEEDS(STOP, "nodelist.node.0.ring0_addr", "", "a");
	next->node_count = 0;
	NEEDS(RELOAD, "logging.logger_subsys.CPG.debug", "", "on");
	NEEDS(RELOAD, "quorum.expected_votes", "3", "4");
	NEEDS(RELOAD, "unknown.key", "3", "4");
	NEEDS(RELOAD, "totem.rrp_mode", "", "active");
	/* The default value in other words is no change. */
	NEEDS(RELOAD, "totem.transport", "", "udpu");
	next->transport = CONFIG_TRANSPORT_UDP;
	NEEDS(STOP, "totem.transport", "", "udp");
	NEEDS(RELOAD, "totem.crypto_hash", "", "sha256");
	next->link[0].port = next->window_count = 7;
	NEEDS(STOP, "totem.interface.0.mcastport", "", "7");
	NEEDS(RELOAD, "totem.window_size", "", "7");
	next->netmtu = 1400;
	NEEDS(RESTART, "totem.netmtu", "", "1400");
	NEEDS(RESTART_FIRST, "quorum.auto_tie_breaker_node", "", "2");
	next->client_grace_ms++;
	NEEDS(RESTART, "system.client_grace", "", "2001");
	NEEDS(RELOAD, "quorum.wait_for_all", "", "0");
	NEEDS(RESTART, "quorum.wait_for_all", "", "1");
	free(now);
	free(next);
}
END_TEST

/* Each reloadable key of the root takes its new value, whether it is a number or a text. */
START_TEST(a_reload_takes_each_reloadable_key)
{
	struct config *now = calloc(1, sizeof *now), *next = malloc(sizeof *next);
	size_t text_count = 0;

	memset(next, 1, sizeof *next);		/* also a valid bool */
	config_change_take(now, next);
	for (const struct config_key *row = config_keys; row < config_keys + config_key_count;
	    row++) {
		const bool is_text = config_type_is_text(row->type);

		if (row->scope != CONFIG_SCOPE_ROOT || (row->is & CONFIG_RELOAD) == 0)
			continue;
		text_count += is_text;
		ck_assert_mem_eq((char *) now + row->offset, (char *) next + row->offset,
		    is_text ? CONFIG_TEXT_MAX : sizeof(uint64_t));
	}
	ck_assert_uint_gt(text_count, 0);
	free(now);
	free(next);
}
END_TEST

START_TEST(the_table_says_what_is_common)
{
	ck_assert(config_change_is_common("totem.token"));
	ck_assert(config_change_is_common("nodelist.node.0.name"));
	ck_assert(config_change_is_common("quorum.device.model"));
	ck_assert(!config_change_is_common("quorum.device.heuristics.mode"));
	ck_assert(!config_change_is_common("totem.nodeid"));
	ck_assert(!config_change_is_common("quorum.quorate"));
	ck_assert(!config_change_is_common("totem.interface.0.bindnetaddr"));
	ck_assert(config_change_is_common("totem.interface.0.mcastport"));
	ck_assert(!config_change_is_common("logging.debug"));
	ck_assert(!config_change_is_common("uidgid.config.uid.0"));
	ck_assert(!config_change_is_common("nodelist.local_node_pos"));
}
END_TEST

/* --- the second key -------------------------------------------------------------------------- */

extern const struct cs_engine cs_engine_descriptor;
static unsigned int forgotten;

static int
host_config_key(struct cs_host *, enum cs_key_step step)
{
	forgotten += step == CS_KEY_FORGET;
	return 0;
}

/* A new ring has interrupted a change, and its queue has room only after a stranger's frame. */
START_TEST(a_look_at_the_file_keeps_no_second_key)
{
	static struct cs_host host;
	static struct cfg cfg = { .host = &host, .ops = &host.ops, .ring_seq = 4,
	    .reload.has_two_keys = true };

	mock_host_init(&host);
	host.active = true;
	host.ops.config_key = host_config_key;
	cfg_outdated_changed(&cfg, &(struct cs_store_change) { .key = CS_KEY_STRANGER });
	ck_assert_int_eq(cfg.reload.state, CFG_RELOAD_LOOKING);
	cs_engine_descriptor.room(&cfg);
	cfg_config_was_read(&cfg, &(struct cs_config_file) { .why = "", .common = "" });
	ck_assert_int_eq(cfg.reload.state, CFG_RELOAD_IDLE);
	ck_assert_uint_eq(forgotten, 1);
	cfg_remarks_clear(&cfg);
}
END_TEST

/* --- a request that another one has replaced ------------------------------------------------- */

#define MESSAGE_HEAD_BYTES	9u

static struct {
	uint8_t vote[CFG_TEXT_MAX];
	size_t vote_len;
	unsigned int key_changes;
	uint32_t reply;			/* 0: none */
} seen;

static int
vote_keep(struct cs_host *, enum cs_guarantee, const struct iovec *iov, size_t count)
{
	struct buf_writer out = buf_writer(seen.vote, sizeof seen.vote);

	for (size_t i = 0; i < count; i++)
		buf_put_bytes(&out, iov[i].iov_base, iov[i].iov_len);
	ck_assert_int_eq(seen.vote[0], CFG_MESSAGE_VOTE);
	seen.vote_len = sizeof seen.vote - out.left;
	return 0;
}

static int
key_count(struct cs_host *, const struct cs_conn *, const char *key,
    const struct cs_value *)
{
	seen.key_changes += strncmp(key, "config.reload_", strlen("config.reload_")) == 0;
	return 0;
}

static void
reply_keep(struct cs_host *, struct cs_conn *, const void *data, size_t len)
{
	ck_assert_uint_eq(len, sizeof(struct cfg_wire_reply));
	seen.reply = ((const struct cfg_wire_reply *) data)->error;
}

static const char *
list_in_use(const struct cs_host *)
{
	return "";
}

/* The first request of node 1 is ordered after the round that replaced it has ended.  Node 1 or 2
 * may have begun another request by then, and a tool may still be about to read the last result. */
START_TEST(a_replaced_request_has_no_result)
{
	static const enum cfg_reload_state states[] = { CFG_RELOAD_IDLE, CFG_RELOAD_READING,
	    CFG_RELOAD_ASKED };
	static const uint8_t ask[8] = {};
	static struct cs_host host[2];
	static struct cfg cfg[2];
	struct cfg_client client = { .conn = nullptr };
	const bool asks_again = states[_i] != CFG_RELOAD_IDLE;

	seen.key_changes = seen.reply = 0;
	for (uint32_t i = 0; i < 2; i++) {
		struct buf_reader in = buf_reader(ask, sizeof ask);

		mock_host_init(&host[i]);
		host[i].node_id = i + 1;
		host[i].active = true;
		host[i].ops.multicast = vote_keep;
		host[i].ops.reply = reply_keep;
		host[i].ops.config_common = list_in_use;
		host[i].store_ops.set = key_count;
		cfg[i] = (struct cfg) { .host = &host[i], .ops = &host[i].ops, .ring_seq = 4,
		    .member_count = 3 };
		memcpy(cfg[i].member, three, sizeof three);
		if (i == 0)
			cfg[i].reload = (struct cfg_reload) { .state = states[_i], .number = 1,
			    .caller = asks_again ? &client : nullptr };
		cfg_ask_take(&cfg[i], 1, &in);
	}
	for (size_t i = 0; i < 2; i++) {
		struct buf_reader in = buf_reader(seen.vote + MESSAGE_HEAD_BYTES,
		    seen.vote_len - MESSAGE_HEAD_BYTES);

		cfg_vote_take(&cfg[i], 1, &in);
		ck_assert_int_eq(cfg[i].reload.state, CFG_RELOAD_IDLE);
		ck_assert(!cfg[i].reload.round.open);
	}
	ck_assert_uint_eq(seen.reply, asks_again ? CS_ERR_TRY_AGAIN : 0);
	ck_assert_uint_eq(seen.key_changes, 0);
}
END_TEST

int
main(void)
{
	TCase *tc = tcase_create("reload");
	Suite *suite = suite_create("reload");
	SRunner *runner = srunner_create(suite);
	int failed;

	suite_add_tcase(suite, tc);
	tcase_set_timeout(tc, 60);
	tcase_add_test(tc, the_last_vote_applies);
	tcase_add_test(tc, one_refusal_ends_the_round);
	tcase_add_test(tc, all_survivors_apply_or_none);
	tcase_add_test(tc, differences_are_named);
	tcase_add_test(tc, only_a_file_that_was_not_replaced_yet_is_explained);
	tcase_add_test(tc, many_differences_fit);
	tcase_add_test(tc, a_removed_node_knows_it);
	tcase_add_test(tc, the_table_says_what_needs_a_restart);
	tcase_add_test(tc, the_table_says_what_is_common);
	tcase_add_test(tc, a_reload_takes_each_reloadable_key);
	tcase_add_test(tc, a_look_at_the_file_keeps_no_second_key);
	tcase_add_loop_test(tc, a_replaced_request_has_no_result, 0, 3);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
