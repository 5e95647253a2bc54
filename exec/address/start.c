/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/address/local_why.h"
#include "exec/log/log.h"
#include "exec/address/resolve.h"
#include "exec/address/start_internal.h"

#define MS_NS			UINT64_C(1000000)
#define TICK_NS			(100 * MS_NS)
#define SAY_TICKS		50u	/* every five seconds */
#define PATIENCE_TICKS		10u	/* a second for the first answers, then it is told */
#define ANSWERS_TICKS		100u	/* they are waited for so long */
#define ASK_AGAIN_TICKS		20u	/* for what is missing: every two seconds */
#define PORT_TICKS		100u	/* ten seconds for a port that another program holds */
#define LOOK_AGAIN_TICKS	100u	/* whether an absent node has moved: every ten seconds */
#define SAY_AGAIN_COUNT		30u	/* a name that does not resolve: once a minute */
#define SAY_WRONG_COUNT		900u	/* one that resolves to what cannot be: twice an hour */

static void tick(void *data);

static void
fail(struct start *s, int error, const char *why)
{
	s->ended = true;
	s->handlers->failed(s->host, error, why);
}

/* Without it nothing would be tried again: a daemon that has not begun would wait for ever. */
static void
timer_set(struct start *s)
{
	uint64_t ticks = s->begun ? ASK_AGAIN_TICKS : 1;
	int r = qb_loop_timer_add(s->loop, QB_LOOP_MED, ticks * TICK_NS, s, tick, &s->timer);

	s->ticking = r == 0;
	if (r < 0 && !s->begun)
		fail(s, r, strerror(-r));
	else if (r < 0)
		log_line(LOG_SUBSYS_NET, LOG_ERR, "Names that did not resolve are not asked for "
		    "again: %s", strerror(-r));
}

/* --- finding out who we are ------------------------------------------------------------------ */

static void
wait_say(struct start *s, const char *why)
{
	s->port_until = 0;	/* the port may be taken anew when the address is there */
	if (s->wait_count++ % SAY_TICKS == 0)
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "Waiting: %s; trying again.", why);
	if (s->wait_count == 1)
		s->handlers->waiting(s->host, why);
}

/* A name that has not answered may be ours, too, or show which addresses the others can reach. */
static bool
answers_complete(struct start *s)
{
	char why[LOCAL_WHY_MAX] = "";

	if (s->tick_count >= ANSWERS_TICKS)
		return true;
	for (size_t i = 0; i < s->config->node_count; i++) {
		if (!s->name[i].asked || s->name[i].answered)
			continue;
		why_add(why, "the resolver has not answered for the name '%s' yet",
		    s->config->nodes[i].address[0]);
		/* Names take a moment also when all is well. */
		if (s->tick_count >= PATIENCE_TICKS)
			wait_say(s, why);
		return false;
	}
	return true;
}

static void
swap(void *a, void *b, size_t size)
{
	uint8_t *x = a, *y = b, byte;

	for (size_t i = 0; i < size; i++) {
		byte = x[i];
		x[i] = y[i];
		y[i] = byte;
	}
}

/* The ids that are made from names' addresses go into the configuration, whose nodes are ordered by
 * their ids. */
static void
ids_take(struct start *s)
{
	struct config_node *node = s->config->nodes;
	size_t count = s->config->node_count;
	uint32_t node_id;

	for (size_t i = 0; i < count; i++) {
		if (local_node_id(s->config, s->answer, i, &s->local, &node_id))
			node[i].node_id = node_id;
	}
	for (size_t i = 1; i < count; i++) {
		for (size_t j = i; j > 0 && node[j - 1].node_id > node[j].node_id; j--) {
			swap(&node[j - 1], &node[j], sizeof node[0]);
			swap(&s->answer[j - 1], &s->answer[j], sizeof s->answer[0]);
			swap(&s->name[j - 1], &s->name[j], sizeof s->name[0]);
		}
	}
	for (size_t i = 0; i < count; i++) {
		if (node[i].node_id == s->local.node_id)
			s->local.index = i;
	}
}

void
start_peer_fill(const struct start *s, size_t index, struct net_peer *ret_peer)
{
	*ret_peer = (struct net_peer) { .node_id = (uint32_t) s->config->nodes[index].node_id };
	(void) local_peer(s->config, s->answer, &s->local, index, &ret_peer->address);
}

/* About an address that we cannot use, though the name has one. */
static void
peer_say(struct start *s, size_t index)
{
	char why[LOCAL_WHY_MAX];

	if (!s->name[index].answered && !s->name[index].numeric)
		return;
	if (!why_peer(why, s->config, s->answer, &s->local, index)) {
		if (s->answer[index].count > 0)
			s->name[index].fail_count = 0;
		return;
	}
	if (s->name[index].fail_count++ % SAY_WRONG_COUNT == 0)
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "Wrong address in the node list: %s.", why);
}

/* Programs often hold a port for a moment only, for example while they end.  Returns false when it
 * took too long. */
static bool
port_wait(struct start *s, const char *why)
{
	if (s->port_until == 0) {
		s->port_until = s->tick_count + PORT_TICKS;
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "Another program has the port: %s; trying "
		    "again for %u s.", why, (unsigned int) (PORT_TICKS * TICK_NS / (1000 * MS_NS)));
	}
	return s->tick_count < s->port_until;
}

static void
begin(struct start *s)
{
	struct net_peer peers[CONFIG_NODES_MAX];
	char why[LOCAL_WHY_MAX], text[INET6_ADDRSTRLEN];
	size_t count = 0;
	int r;

	ids_take(s);
	for (size_t i = 0; i < s->config->node_count; i++) {
		if (i != s->local.index)
			start_peer_fill(s, i, &peers[count++]);
	}
	r = s->handlers->begin(s->host, &s->local, peers, count);
	if (r == 0) {
		s->begun = true;
		for (size_t i = 0; i < s->config->node_count; i++) {
			if (i != s->local.index)
				peer_say(s, i);
		}
		return;
	}
	(void) net_address_text(&s->local.address, text, sizeof text);
	if (r == -EADDRNOTAVAIL && s->local.address.sa.any.sa_family == AF_INET6)
		(void) snprintf(why, sizeof why, "the kernel does not allow the address %s yet; it "
		    "looks for another machine that has it ('ip address' shows 'dadfailed' if "
		    "there is one)", text);
	else
		(void) snprintf(why, sizeof why, "address %s, port %u: %s", text,
		    (unsigned int) ntohs(s->local.address.sa.any.sa_family == AF_INET
		    ? s->local.address.sa.v4.sin_port : s->local.address.sa.v6.sin6_port),
		    strerror(-r));
	if (r == -EADDRNOTAVAIL)
		wait_say(s, why);
	else if (r != -EADDRINUSE || !port_wait(s, why))
		fail(s, r, why);
}

static void
attempt(struct start *s)
{
	char why[LOCAL_WHY_MAX];
	int r;

	if (!answers_complete(s))
		return;
	r = machine_read(&s->machine);
	if (r < 0) {
		why_unread(why, r);
		wait_say(s, why);
		return;
	}
	r = local_find(s->config, &s->machine, s->answer, &s->local, why);
	if (r == -EAGAIN) {
		wait_say(s, why);
		return;
	}
	if (r < 0) {
		fail(s, r, why);
		return;
	}
	if (why[0] != '\0')
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "%s", why);
	if (why_group(why, s->config, &s->local)) {
		fail(s, -EINVAL, why);
		return;
	}
	begin(s);
}

/* --- names ----------------------------------------------------------------------------------- */

/* " of node 7", or nothing while its id is not known. */
static const char *
of_node(const struct config_node *node, char text[32])
{
	text[0] = '\0';
	if (node->node_id != CONFIG_UNSET)
		(void) snprintf(text, 32, " of node %u", (unsigned int) node->node_id);
	return text;
}

static void
unresolved_say(struct start *s, size_t index)
{
	struct start_name *name = &s->name[index];
	const struct config_node *node = &s->config->nodes[index];
	char id[32];

	if (name->fail_count++ % SAY_AGAIN_COUNT == 0)
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "The name '%s'%s does not resolve: %s; "
		    "trying again.", node->address[0], of_node(node, id),
		    gai_strerror(s->answer[index].error));
}

static void
resolved_say(const struct start *s, size_t index)
{
	const struct config_node *node = &s->config->nodes[index];
	char text[INET6_ADDRSTRLEN], id[32];

	if (s->name[index].fail_count > 0)
		log_line(LOG_SUBSYS_NET, LOG_NOTICE, "The name '%s'%s resolves to %s.",
		    node->address[0], of_node(node, id),
		    net_address_text(&s->answer[index].address[0], text, sizeof text));
}

static void
answer_take(struct start *s, size_t index, const struct resolve_answer *answer)
{
	struct start_name *name = &s->name[index];
	struct net_peer peer;

	name->asked = false;
	name->answered = true;
	/* A name server that fails does not make a known address wrong. */
	if (answer->count == 0 && s->answer[index].count > 0)
		return;
	s->answer[index] = *answer;
	if (answer->count == 0) {
		unresolved_say(s, index);
		return;
	}
	if (!s->begun) {
		resolved_say(s, index);
		name->fail_count = 0;
		return;
	}
	if (index == s->local.index)
		return;
	start_peer_fill(s, index, &peer);
	if (peer.address.len > 0) {
		resolved_say(s, index);
		s->handlers->resolved(s->host, &peer);
	}
	peer_say(s, index);
}

static int32_t
on_answer(int32_t fd, int32_t revents, void *data)
{
	struct start *s = data;
	struct resolve_answer answer;

	(void) fd;
	(void) revents;
	while (!s->ended && resolver_answer(s->resolver, &answer)) {
		/* By name: the node list may have been ordered anew since the question. */
		for (size_t i = 0; i < s->config->node_count; i++) {
			if (!s->name[i].numeric
			    && strcmp(s->config->nodes[i].address[0], answer.name) == 0)
				answer_take(s, i, &answer);
		}
	}
	if (!s->begun && !s->ended)
		attempt(s);
	return 0;
}

static int
name_ask(struct start *s, size_t index)
{
	const struct config_node *node = &s->config->nodes[index];
	int r;

	if (s->resolver == NULL) {
		r = resolver_new(&s->resolver);
		if (r == 0)
			r = qb_loop_poll_add(s->loop, QB_LOOP_MED, resolver_fd(s->resolver), POLLIN,
			    s, on_answer);
		if (r < 0)
			return r;
	}
	/* An id is made from an IPv4 address whatever the ring uses. */
	s->name[index].asked = resolver_ask(s->resolver, node->address[0],
	    node->node_id == CONFIG_UNSET ? CONFIG_IP_64 : local_ip_version(s->config),
	    (uint32_t) index) == 0;
	return 0;
}

/* Until we know who we are, every answer may change, say because somebody corrects the hosts file.
 * Then it is those of nodes that we cannot reach. */
static bool
is_due(const struct start *s, size_t index)
{
	const struct start_name *name = &s->name[index];
	struct net_peer peer;

	if (name->numeric || name->asked || (s->begun && index == s->local.index))
		return false;
	if (!s->begun)
		return true;
	start_peer_fill(s, index, &peer);
	return peer.address.len == 0 || (s->tick_count % LOOK_AGAIN_TICKS == 0
	    && s->handlers->absent(s->host, peer.node_id));
}

static int
names_ask(struct start *s)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < s->config->node_count; i++) {
		if (is_due(s, i))
			r = name_ask(s, i);
	}
	return r;
}

static void
tick(void *data)
{
	struct start *s = data;
	bool names = false;

	s->ticking = false;
	s->tick_count += s->begun ? ASK_AGAIN_TICKS - s->tick_count % ASK_AGAIN_TICKS : 1;
	if (s->tick_count % ASK_AGAIN_TICKS == 0)
		(void) names_ask(s);
	if (!s->begun && !s->ended)
		attempt(s);
	for (size_t i = 0; i < s->config->node_count; i++)
		names = names || !s->name[i].numeric;
	if (!s->ended && (!s->begun || names))
		timer_set(s);
}

void
start_names_ask(struct start *s)
{
	(void) names_ask(s);
	for (size_t i = 0; i < s->config->node_count && !s->ticking; i++)
		if (!s->name[i].numeric)
			timer_set(s);
}

int
start_new(qb_loop_t *loop, struct config *config, const struct start_handlers *handlers,
    void *host, struct start **ret_start)
{
	struct start *s = calloc(1, sizeof *s);
	int r;

	if (s == NULL)
		return -ENOMEM;
	s->loop = loop;
	s->config = config;
	s->handlers = handlers;
	s->host = host;
	for (size_t i = 0; i < config->node_count; i++) {
		s->name[i].numeric = resolve_numeric(config->nodes[i].address[0], CONFIG_IP_64,
		    &s->answer[i].address[0]);
		s->answer[i].count = s->name[i].numeric;
	}
	r = names_ask(s);
	if (r < 0) {
		(void) start_free(s);
		return r;
	}
	/* Names that the hosts file knows come back at once: their answer attempts it. */
	r = qb_loop_timer_add(loop, QB_LOOP_HIGH, 1, s, tick, &s->timer);
	s->ticking = r == 0;
	if (r < 0) {
		(void) start_free(s);
		return r;
	}
	*ret_start = s;
	return 0;
}

struct start *
start_free(struct start *s)
{
	if (s == NULL)
		return NULL;
	(void) qb_loop_timer_del(s->loop, s->timer);
	if (s->resolver != NULL)
		(void) qb_loop_poll_del(s->loop, resolver_fd(s->resolver));
	s->resolver = resolver_free(s->resolver);
	free(s);
	return NULL;
}
