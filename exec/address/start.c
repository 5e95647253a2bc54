/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/units.h>
#include "exec/address/local_self.h"
#include "exec/address/local_why.h"
#include "exec/base/assert.h"
#include "exec/log/log.h"
#include "exec/address/resolve.h"
#include "exec/address/start_internal.h"

#define TICK_NS			(100 * MS_NS)
#define SAY_TICKS		50u	/* every five seconds */
#define PATIENCE_TICKS		10u	/* a second for the first answers, then it is told */
#define ANSWERS_TICKS		100u	/* they are waited for so long */
#define PORT_TICKS		100u	/* ten seconds for a port that another program holds */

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
	uint64_t ticks = s->begun ? START_ASK_TICKS : 1;
	int r = qb_loop_timer_add(s->loop, QB_LOOP_MED, ticks * TICK_NS, s, tick, &s->timer);

	s->ticking = r == 0;
	if (r < 0 && !s->begun)
		fail(s, r, strerror(-r));
	else if (r < 0)
		log_line(LOG_SUBSYS_NET, LOG_ERR, "The daemon cannot retry the lookup of names "
		    "that did not resolve: %s", strerror(-r));
}

/* --- the further links ----------------------------------------------------------------------- */

static bool
is_missing(const struct start *s, uint32_t link)
{
	return local_has_link(s->config, s->plan.index, link) && s->plan.link[link].count == 0;
}

/* `before` is the address that the link had. */
static void
link_say(struct start *s, uint32_t number, const struct net_address *before)
{
	const char *why = s->plan.link[number].why;
	struct start_link *link = &s->link[number];

	if (is_missing(s, number)) {
		if (why[0] != '\0' && !link->missing_said)
			log_line(LOG_SUBSYS_NET, LOG_WARNING, "Link %" PRIu32 " of node %" PRIu32
			    " is down until its address can be used: %s.", number, s->plan.node_id,
			    why);
		link->missing_said |= why[0] != '\0';
		return;
	}
	if (start_link(s, number)->len == 0 || net_address_equal(before, start_link(s, number)))
		return;
	link->missing_said = s->presumed = false;
	if (why[0] != '\0')
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "%s", why);
	start_peers_say(s, number);
}

/* A socket with a link-local address is bound to one interface.  Returns whether that is another
 * one now.  VLANs and bridges often have the same address, so the first one is preferred. */
static bool
link_follow(struct start *s, uint32_t link)
{
	struct net_address *local = &s->plan.link[link].local[0].address, anywhere = *local;
	const char *name = strchr(s->config->nodes[s->plan.index].address[link], '%');
	char *home = s->link[link].home;
	const struct machine_address *holder;

	if (!machine_needs_scope(local))
		return false;
	holder = machine_has(&s->machine, local);
	if (home[0] == '\0' && holder != nullptr && holder->running)
		memcpy(home, holder->interface, IF_NAMESIZE);
	anywhere.sa.v6.sin6_scope_id = 0;
	holder = name != nullptr ? nullptr : machine_has(&s->machine, &anywhere);
	for (size_t i = 0; i < s->machine.count; i++)
		if (machine_address_covers(&s->machine.address[i], &anywhere)
		    && strcmp(s->machine.address[i].interface,
		    name != nullptr ? name + 1 : home) == 0)
			holder = &s->machine.address[i];
	if (holder == nullptr || holder->tentative || machine_address_is(holder, local))
		return false;
	local->sa.v6.sin6_scope_id = holder->address.sa.v6.sin6_scope_id;
	return true;
}

/* A daemon keeps its id, so it must end if that was wrong.  It has sent nothing yet. */
static void
presumption_check(struct start *s)
{
	const struct plan_view view = start_view(s);
	char why[LOCAL_WHY_MAX];

	if (local_self_is_refuted(s->config, &s->machine, view.answers, s->plan.index, why))
		fail(s, -ENOTUNIQ, why);
}

static bool
locals_equal(const struct plan_link *a, const struct plan_link *b)
{
	for (size_t i = 0; i < a->count; i++)
		if (!net_address_equal(&a->local[i].address, &b->local[i].address))
			return false;
	return a->count == b->count;
}

/* Makes the plan anew.  `has_changed`: the host must be told even if the addresses stay. */
static void
plan_renew(struct start *s, bool has_changed)
{
	const struct plan_view view = start_view(s);
	struct plan_input input = start_input(s, &view);
	char why[LOCAL_WHY_MAX];
	struct plan before;
	int r;

	if (s->presumed && !s->ended)
		presumption_check(s);
	if (s->ended)
		return;
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		has_changed |= s->config->node_count > 0 && link_follow(s, link);
		if (config_has_link(s->config, link) && start_name_awaited(s, link) != nullptr)
			input.answered &= (uint8_t) ~(1u << link);
	}
	before = s->plan;
	input.used = &before;
	r = plan_make(&input, &s->plan, why);
	cs_assert(r == 0 && s->plan.index == before.index);		/* the file is the same */
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		link_say(s, link, &before.link[link].local[0].address);
		has_changed |= !locals_equal(&before.link[link], &s->plan.link[link]);
	}
	if (has_changed)
		s->handlers->found(s->host);
}

void
start_link_prefer(struct start *s, uint32_t number, const struct net_address *local)
{
	struct plan_link *link = &s->plan.link[number];
	char text[INET6_ADDRSTRLEN];

	for (size_t i = 1; s->begun && i < link->count; i++) {
		if (!net_address_equal(&link->local[i].address, local))
			continue;
		log_line(LOG_SUBSYS_NET, LOG_NOTICE, "The other nodes send to this node at %s, "
		    "port %u, so link %" PRIu32 " uses that address.",
		    net_address_text(local, text, sizeof text), resolve_port(local), number);
		link->local[0] = link->local[i];
		plan_renew(s, /* has_changed= */ true);
		return;
	}
}

bool
start_needs_machine(const struct start *s)
{
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		const bool is_name = s->config->node_count > 0 && config_has_link(s->config, link)
		    && !s->link[link].now->name[s->plan.index].fixed;

		if (is_name || is_missing(s, link) || machine_needs_scope(start_link(s, link)))
			return true;
	}
	return false;
}

void
start_machine_set(struct start *s, const struct machine *machine)
{
	memcpy(s->machine.address, machine->address, machine->count * sizeof machine->address[0]);
	s->machine.count = machine->count;
	plan_renew(s, /* has_changed= */ false);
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

/* A name that has not answered may be ours, too, or show which addresses the others can reach.
 * Returns the links to begin with.  Names take a moment also when all is well. */
static uint8_t
links_answered(struct start *s)
{
	const char *awaited = nullptr;
	char why[LOCAL_WHY_MAX] = "";
	uint8_t links = s->config->links;

	for (uint32_t link = CONFIG_LINKS_MAX; link-- > 0 && s->tick_count < ANSWERS_TICKS;) {
		if (!config_has_link(s->config, link) || start_name_awaited(s, link) == nullptr)
			continue;
		awaited = start_name_awaited(s, link);
		links &= (uint8_t) ~(1u << link);
	}
	if (awaited != nullptr && s->tick_count < PATIENCE_TICKS)
		return 0;
	if (links == 0) {
		why_add(why, "the resolver has not answered for the name '%s' yet", awaited);
		wait_say(s, why);
	}
	return links;
}

/* Programs often hold a port for a moment only, for example while they end.  Returns false when it
 * took too long. */
static bool
port_wait(struct start *s, const char *why)
{
	if (s->port_until == 0) {
		s->port_until = s->tick_count + PORT_TICKS;
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "Another program uses the port: %s; trying "
		    "again for %u s.", why, (unsigned int) (PORT_TICKS * TICK_NS / SEC_NS));
	}
	return s->tick_count < s->port_until;
}

/* 0, or -errno and the reason. */
static int
begin(struct start *s, char why[LOCAL_WHY_MAX])
{
	const struct local_found *local = &s->plan.link[s->plan.proof.link].local[0];
	char text[INET6_ADDRSTRLEN];
	int r;

	why[0] = '\0';
	if (local->address.len != 0 && why_group(why, s->config, local))
		return -EINVAL;
	start_ids_take(s, s->config, &s->plan);
	r = s->handlers->begin(s->host, s->plan.node_id);
	if (r == 0) {
		s->begun = s->presumed = true;
		for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
			link_say(s, link, &(struct net_address) { .len = 0 });
		if (s->presumed)
			log_line(LOG_SUBSYS_NET, LOG_WARNING, "This node runs alone until one of "
			    "its addresses can be used.");
		return 0;
	}
	(void) net_address_text(&local->address, text, sizeof text);
	if (r == -EADDRNOTAVAIL && local->address.sa.any.sa_family == AF_INET6)
		why_add(why, "the kernel does not allow the address %s yet; it is checking whether "
		    "another machine has it ('ip address' shows 'dadfailed' if there is one)",
		    text);
	else
		why_add(why, "address %s, port %u: %s", text, resolve_port(&local->address),
		    strerror(-r));
	return r;
}

static void
attempt(struct start *s)
{
	const struct plan_view view = start_view(s);
	const struct local_found *proof = &s->plan.proof;
	struct plan_input input = start_input(s, &view);
	char why[LOCAL_WHY_MAX];
	int r;

	input.answered = links_answered(s);
	if (input.answered == 0)
		return;
	r = machine_read(&s->machine);
	if (r < 0) {
		why_unread(why, r);
		wait_say(s, why);
		return;
	}
	local_self_recall(s->state_dir, &s->machine);
	r = plan_make(&input, &s->plan, why);
	if (r == 0 && proof->address.len != 0) {
		if (!proof->one_machine)
			local_self_remember(s->state_dir, s->config, &s->machine, proof->index);
		if (why[0] != '\0')
			log_line(LOG_SUBSYS_NET, LOG_WARNING, "%s", why);
	}
	if (r == 0) {
		r = begin(s, why);
		/* Only a fault of the first link ends the daemon. */
		if (r == -EADDRNOTAVAIL || (r < 0 && proof->link != config_first_link(s->config)))
			r = -EAGAIN;
	}
	if (r == -EAGAIN)
		wait_say(s, why);
	else if (r < 0 && (r != -EADDRINUSE || !port_wait(s, why)))
		fail(s, r, why);
}

/* --- time ------------------------------------------------------------------------------------ */

void
start_answered(struct start *s, bool is_new)
{
	if (s->ended)
		return;
	if (s->begun)
		plan_renew(s, is_new);
	else
		attempt(s);
}

static bool
has_names(const struct start *s)
{
	bool names = false;

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		for (size_t i = 0; i < s->config->node_count; i++)
			names = names || (config_has_link(s->config, link)
			    && !s->link[link].now->name[i].fixed);
	}
	return names;
}

static void
tick(void *data)
{
	struct start *s = data;

	s->ticking = false;
	s->tick_count += s->begun ? START_ASK_TICKS - s->tick_count % START_ASK_TICKS : 1;
	if (s->tick_count % START_ASK_TICKS == 0)
		(void) start_names_ask(s);
	if (!s->begun && !s->ended)
		attempt(s);
	if (!s->ended && !s->ticking && (!s->begun || has_names(s)))
		timer_set(s);
}

void
start_names_follow(struct start *s)
{
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		for (size_t i = 0; s->link[link].now != nullptr && i < s->config->node_count; i++)
			s->link[link].now->name[i].is_stale = true;
	(void) start_names_ask(s);
	if (!s->ticking && has_names(s))
		timer_set(s);
}

int
start_new(qb_loop_t *loop, struct config *config, const char *state_dir,
    const struct start_handlers *handlers, void *host, struct start **ret_start)
{
	struct start *s = calloc(1, sizeof *s);
	int r;

	if (s == nullptr)
		return -ENOMEM;
	s->loop = loop;
	s->config = config;
	s->handlers = handlers;
	s->host = host;
	s->state_dir = state_dir;
	r = start_room(s, config);
	for (uint32_t link = 0; r == 0 && link < CONFIG_LINKS_MAX; link++) {
		for (size_t i = 0; s->link[link].now != nullptr && i < config->node_count; i++)
			start_name_init(s->link[link].now, i, config->nodes[i].address[link]);
	}
	if (r == 0)
		r = start_names_ask(s);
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
	if (s == nullptr)
		return nullptr;
	(void) qb_loop_timer_del(s->loop, s->timer);
	work_abandon(s);
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		free(s->link[link].now);
		free(s->link[link].next);
	}
	free(s);
	return nullptr;
}
