/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Asks for the names of the node list on all links, and takes the answers.
 */
#include <errno.h>
#include <inttypes.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>

#include "exec/address/local_address.h"
#include "exec/address/local_why.h"
#include "exec/log/log.h"
#include "exec/address/start_internal.h"

#define LOOK_AGAIN_TICKS	100u	/* whether a node has moved: every ten seconds */
#define SAY_AGAIN_COUNT		30u	/* a name that does not resolve: once a minute */
#define SAY_WRONG_COUNT		900u	/* one that resolves to what cannot be: twice an hour */
#define PLACE_BYTES		48u

/* --- the log --------------------------------------------------------------------------------- */

/* " on link 1", or nothing in a cluster that has only link 0. */
static const char *
on_link(const struct start *s, uint32_t link, char text[PLACE_BYTES])
{
	text[0] = '\0';
	if (s->config->links != 1)
		(void) snprintf(text, PLACE_BYTES, " on link %" PRIu32, link);
	return text;
}

/* " of node 7 on link 1", without the node while its id is not known. */
static const char *
of_node(const struct start *s, uint32_t link, size_t index, char text[PLACE_BYTES])
{
	uint64_t node_id = s->config->nodes[index].node_id;
	char where[PLACE_BYTES];

	if (node_id == CONFIG_UNSET)
		return on_link(s, link, text);
	(void) snprintf(text, PLACE_BYTES, " of node %" PRIu32 "%.20s", (uint32_t) node_id,
	    on_link(s, link, where));
	return text;
}

/* About an address that we cannot use, though the name has one. */
static void
peer_say(struct start *s, uint32_t link, size_t index)
{
	struct start_names *names = s->link[link].now;
	struct start_name *name = &names->name[index];
	char why[LOCAL_WHY_MAX], where[PLACE_BYTES];

	if (!name->answered && !name->fixed)
		return;
	if (!why_peer(why, s->config, names->answer, &s->plan.link[link].local[0], index)) {
		if (names->answer[index].count > 0)
			name->fail_count = 0;
		return;
	}
	if (name->fail_count++ % SAY_WRONG_COUNT == 0)
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "Wrong address in the node list%s: %s.",
		    on_link(s, link, where), why);
}

void
start_peers_say(struct start *s, uint32_t link)
{
	for (size_t i = 0; i < s->config->node_count; i++) {
		if (i != s->plan.index)
			peer_say(s, link, i);
	}
}

static void
unresolved_say(struct start *s, uint32_t link, size_t index)
{
	struct start_names *names = s->link[link].now;
	char whose[PLACE_BYTES];

	if (names->name[index].fail_count++ % SAY_AGAIN_COUNT == 0)
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "The name '%s'%s does not resolve: %s; "
		    "trying again.", s->config->nodes[index].address[link],
		    of_node(s, link, index, whose), gai_strerror(names->answer[index].error));
}

static void
resolved_say(const struct start *s, uint32_t link, size_t index)
{
	const struct start_names *names = s->link[link].now;
	char text[INET6_ADDRSTRLEN], whose[PLACE_BYTES];

	if (names->name[index].fail_count > 0)
		log_line(LOG_SUBSYS_NET, LOG_NOTICE, "The name '%s'%s resolves to %s.",
		    s->config->nodes[index].address[link], of_node(s, link, index, whose),
		    net_address_text(&names->answer[index].address[0], text, sizeof text));
}

/* To follow its name would cut this node off from all whose hosts files differ. */
static void
own_say(const struct start *s, uint32_t link, const struct resolve_answer *answer)
{
	const struct net_address *own = start_link(s, link);
	const struct net_address *other = local_address_lowest(answer, own->sa.any.sa_family,
	    REACH_OTHERS, nullptr);
	const unsigned int bits = own->sa.any.sa_family == AF_INET ? 32 : 128;
	char now[INET6_ADDRSTRLEN], before[INET6_ADDRSTRLEN];

	for (size_t i = 0; i < answer->count; i++)
		if (machine_same_network(&answer->address[i], own, bits))
			return;
	if (other != nullptr)
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "The name '%s' now resolves to %s, but this "
		    "node still uses %s. Restart corosync before you remove that address.",
		    answer->name, net_address_text(other, now, sizeof now),
		    net_address_text(own, before, sizeof before));
}

/* --- answers --------------------------------------------------------------------------------- */

static bool
is_open(const struct start *s, uint32_t link)
{
	return s->begun && s->plan.link[link].count > 0;
}

static bool
has_path(const struct start *s, uint32_t link, size_t index)
{
	struct net_path paths[NET_PATHS_MAX];

	return plan_paths(s->config, s->link[link].now->answer, &s->plan.link[link], index, paths)
	    > 0;
}

/* Name servers rotate the order. */
static bool
answers_equal(const struct resolve_answer *a, const struct resolve_answer *b)
{
	size_t common = 0;

	for (size_t i = 0; i < a->count; i++)
		for (size_t k = 0; k < b->count; k++)
			common += net_address_equal(&a->address[i], &b->address[k]);
	return common == a->count && common == b->count;
}

/* Returns whether the name has other addresses than before. */
static bool
answer_take(struct start *s, uint32_t link, size_t index, const struct resolve_answer *answer)
{
	struct start_names *names = s->link[link].now;
	struct start_name *name = &names->name[index];
	const bool is_new = !answers_equal(answer, &names->answer[index]);

	name->asked = false;
	name->answered = true;
	/* A name server that fails does not make a known address wrong. */
	if (answer->count == 0 && names->answer[index].count > 0)
		return false;
	names->answer[index] = *answer;
	if (answer->count == 0) {
		unresolved_say(s, link, index);
	} else if (!is_open(s, link)) {
		resolved_say(s, link, index);
		name->fail_count = 0;
	} else if (index != s->plan.index) {
		if (has_path(s, link, index))
			resolved_say(s, link, index);
		peer_say(s, link, index);
	} else if (is_new) {
		own_say(s, link, answer);
	}
	return is_new;
}

/* By name: the node list may have been ordered anew since the question. */
static void
on_answer(void *owner, void *job)
{
	const struct resolve_answer *answer = &((const struct resolve_question *) job)->answer;
	struct start *s = owner;
	bool is_new = false;

	for (uint32_t link = 0; !s->ended && link < CONFIG_LINKS_MAX; link++) {
		for (size_t i = 0; i < s->config->node_count; i++) {
			if (strcmp(s->config->nodes[i].address[link], answer->name) == 0)
				is_new |= answer_take(s, link, i, answer);
		}
	}
	start_answered(s, is_new);
}

const char *
start_name_awaited(const struct start *s, uint32_t link)
{
	for (size_t i = 0; i < s->config->node_count; i++) {
		const struct start_name *name = &s->link[link].now->name[i];

		if (!name->fixed && !name->answered)
			return s->config->nodes[i].address[link];
	}
	return nullptr;
}

/* --- questions ------------------------------------------------------------------------------- */

/* A question for which the resolver has no room is due again. */
static int
name_ask(struct start *s, uint32_t link, size_t index)
{
	const struct config_node *node = &s->config->nodes[index];
	static struct work_queue queue = { .stays = true };
	/* An id is made from an IPv4 address whatever the ring uses. */
	int r = resolve_ask(&queue, node->address[link], node->node_id == CONFIG_UNSET
	    ? CONFIG_IP_64 : local_ip_version(s->config, link), on_answer, s);

	s->link[link].now->name[index].asked = r == 0;
	s->link[link].now->name[index].is_stale &= r != 0;
	return r == -EBUSY ? 0 : r;
}

/* For this node: does it miss any other one?  That one may look for it at a new address. */
static bool
is_unreached(const struct start *s, uint32_t link, size_t index)
{
	for (size_t i = 0; i < s->config->node_count; i++) {
		const bool counts = index == s->plan.index ? i != index : i == index;

		if (counts && s->handlers->unreached(s->host, link, s->plan.ids[i]))
			return true;
	}
	return false;
}

/* Until we know who we are, every answer may change, say because somebody corrects the hosts file.
 * Then it is those of nodes that we cannot reach, and our own on a link that is missing. */
static bool
is_due(const struct start *s, uint32_t link, size_t index)
{
	const struct start_names *names = s->link[link].now;

	if (names->name[index].fixed || names->name[index].asked)
		return false;
	if (!s->begun || names->name[index].is_stale)
		return true;
	if (!is_open(s, link))
		return index == s->plan.index || names->answer[index].count == 0;
	if (index != s->plan.index && !has_path(s, link, index))
		return true;
	return s->tick_count % LOOK_AGAIN_TICKS == 0 && is_unreached(s, link, index);
}

/* The nodes take turns, so that names that never resolve cannot fill the resolver for ever. */
int
start_names_ask(struct start *s)
{
	const size_t count = s->config->node_count * CONFIG_LINKS_MAX;
	int r = 0;

	for (size_t n = 0; r == 0 && n < count; n++) {
		size_t at = (size_t) ((n + s->tick_count / START_ASK_TICKS * CONFIG_NODES_MAX)
		    % count);
		uint32_t link = (uint32_t) (at / s->config->node_count);
		size_t index = at % s->config->node_count;

		if (config_has_link(s->config, link) && is_due(s, link, index))
			r = name_ask(s, link, index);
	}
	return r;
}
