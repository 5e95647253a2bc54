/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The node list and the links change while the daemon runs.  The new list has another order, so
 * what is known of each name moves with its text.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/address/local_address.h"
#include "exec/address/start_internal.h"

/* --- what is known --------------------------------------------------------------------------- */

int
start_room(struct start *s, const struct config *config)
{
	for (uint32_t number = 0; number < CONFIG_LINKS_MAX; number++) {
		struct start_link *link = &s->link[number];

		if (number > 0 && !config_has_link(config, number))
			continue;
		if (link->now == nullptr)
			link->now = calloc(1, sizeof *link->now);
		if (link->next == nullptr)
			link->next = calloc(1, sizeof *link->next);
		if (link->now == nullptr || link->next == nullptr)
			return -ENOMEM;
	}
	return 0;
}

void
start_name_init(struct start_names *names, size_t index, const char *text)
{
	struct resolve_answer *answer = &names->answer[index];

	*answer = (struct resolve_answer) { .count = 0 };
	answer->count = resolve_numeric(text, CONFIG_IP_64, &answer->address[0]);
	names->name[index] = (struct start_name) { .fixed = answer->count > 0 || text[0] == '\0' };
}

const struct net_address *
start_link(const struct start *s, uint32_t link)
{
	return &s->plan.link[link].local[0].address;
}

struct net_address
start_link_expected(const struct start *s, uint32_t link)
{
	const enum config_ip_version version = local_ip_version(s->config, link);
	struct net_address address = *start_link(s, link);
	const size_t index = s->plan.index;
	bool v4 = version == CONFIG_IP_4 || version == CONFIG_IP_46;

	if (s->config->node_count == 0 || !config_has_link(s->config, link))
		return address;
	for (int i = 0; i < 2 && address.len == 0; i++, v4 = !v4) {
		const struct net_address *a = local_address_lowest(
		    &s->link[link].now->answer[index], v4 ? AF_INET : AF_INET6, REACH_OTHERS,
		    nullptr);

		if (a == nullptr)
			continue;
		address = *a;
		resolve_port_set(&address, config_node_port(s->config, &s->config->nodes[index],
		    link));
	}
	return address;
}

/* `config` is the file in use, or the one that is checked.  NULL: there never was such a link. */
static struct start_names *
names_of(const struct start *s, const struct config *config, uint32_t link)
{
	return config == s->config ? s->link[link].now : s->link[link].next;
}

static struct plan_view
view_make(const struct start *s, const struct config *config, const struct plan *plan)
{
	struct plan_view view = { .config = config, .plan = plan };

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		if (names_of(s, config, link) != nullptr)
			view.answers[link] = names_of(s, config, link)->answer;
	return view;
}

struct plan_view
start_view(const struct start *s)
{
	return view_make(s, s->config, &s->plan);
}

struct plan_view
start_view_next(const struct start *s, const struct config *next)
{
	return view_make(s, next, &s->next_plan);
}

struct plan_input
start_input(const struct start *s, const struct plan_view *view)
{
	struct plan_input input = { .config = view->config, .machine = &s->machine,
	    .answered = view->config->links };

	memcpy(input.answers, view->answers, sizeof input.answers);
	if (s->begun) {
		input.used_config = s->config;
		input.used = &s->plan;
		input.is_alone = s->handlers->is_alone(s->host);
	}
	return input;
}

/* --- the order of the nodes ------------------------------------------------------------------ */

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

static void
nodes_swap(struct start *s, struct config *config, size_t a, size_t b)
{
	swap(&config->nodes[a], &config->nodes[b], sizeof config->nodes[0]);
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		struct start_names *names = names_of(s, config, link);

		if (names == nullptr)
			continue;
		swap(&names->answer[a], &names->answer[b], sizeof names->answer[0]);
		swap(&names->name[a], &names->name[b], sizeof names->name[0]);
	}
}

void
start_ids_take(struct start *s, struct config *config, struct plan *plan)
{
	struct config_node *node = config->nodes;

	for (size_t i = 0; i < config->node_count; i++) {
		node[i].node_id = plan->ids[i];
		for (size_t k = i; k > 0 && node[k - 1].node_id > node[k].node_id; k--)
			nodes_swap(s, config, k - 1, k);
	}
	for (size_t i = 0; i < config->node_count; i++) {
		plan->ids[i] = (uint32_t) node[i].node_id;
		if (plan->ids[i] == plan->node_id)
			plan->index = i;
	}
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		for (size_t i = 0; i < plan->link[link].count; i++)
			plan->link[link].local[i].index = plan->index;
}

/* --- the change ------------------------------------------------------------------------------ */

static void
name_begin(struct start_names *names, size_t index, const char *text,
    const struct start_lookups *lookups)
{
	start_name_init(names, index, text);
	for (size_t i = 0; i < lookups->answer_count; i++) {
		if (strcmp(lookups->answers[i].name, text) != 0)
			continue;
		names->answer[index] = lookups->answers[i];
		names->name[index].answered = true;
	}
}

/* Fills in the answers for the nodes of `next`.  Without `lookups`, new names stay as the last
 * call left them. */
static void
next_fill(struct start *s, const struct config *next, const struct start_lookups *lookups)
{
	for (uint32_t number = 0; number < CONFIG_LINKS_MAX; number++) {
		struct start_link *link = &s->link[number];

		for (size_t i = 0; link->next != nullptr && i < next->node_count; i++) {
			const char *text = next->nodes[i].address[number];
			int at = plan_entry_find(s->config, number, text);

			if (at >= 0) {
				link->next->answer[i] = link->now->answer[at];
				link->next->name[i] = link->now->name[at];
			} else if (lookups != nullptr) {
				name_begin(link->next, i, text, lookups);
			}
		}
	}
}

int
start_nodes_check(struct start *s, struct config *next, const struct start_lookups *lookups,
    unsigned int *ret_line, char why[LOCAL_WHY_MAX])
{
	struct plan_input input;
	struct plan_view view;

	cs_assert(s->begun);
	*ret_line = 0;
	if ((next->node_count == 0) != (s->config->node_count == 0)) {
		(void) snprintf(why, LOCAL_WHY_MAX, "a cluster %s a node list cannot %s while it "
		    "runs; stop all daemons and start them with the new file, or revert the change",
		    next->node_count == 0 ? "with" : "without",
		    next->node_count == 0 ? "drop it" : "add one");
		return -EINVAL;
	}
	if (start_room(s, next) < 0) {
		(void) snprintf(why, LOCAL_WHY_MAX, "%s", strerror(ENOMEM));
		return -ENOMEM;
	}
	if (lookups->machine != nullptr) {
		s->machine.count = lookups->machine->count;
		memcpy(s->machine.address, lookups->machine->address,
		    s->machine.count * sizeof s->machine.address[0]);
	}
	next_fill(s, next, lookups);
	view = start_view_next(s, next);
	input = start_input(s, &view);
	if (plan_make(&input, &s->next_plan, why) < 0) {
		*ret_line = next->nodes[s->next_plan.index].line;
		return -EINVAL;
	}
	start_ids_take(s, next, &s->next_plan);
	return 0;
}

bool
start_nodes_identify(const struct start *s, const struct config *next)
{
	const struct plan_view view = start_view_next(s, next);
	struct plan_input input = start_input(s, &view);
	char why[LOCAL_WHY_MAX];
	struct plan plan;

	input.used = nullptr;
	return plan_make(&input, &plan, why) == 0 && plan.node_id == s->plan.node_id;
}

void
start_nodes_change(struct start *s, const struct config *next)
{
	cs_assert(s->begun && next->nodes[s->next_plan.index].node_id == s->plan.node_id);
	next_fill(s, next, nullptr);
	s->plan = s->next_plan;
	for (uint32_t number = 0; number < CONFIG_LINKS_MAX; number++) {
		struct start_link *link = &s->link[number];
		struct start_names *before = link->now;

		link->now = link->next;
		link->next = before;
		link->missing_said = false;
		s->presumed &= s->plan.link[number].count == 0;
	}
	memcpy(s->config->nodes, next->nodes, next->node_count * sizeof next->nodes[0]);
	s->config->node_count = next->node_count;
	memcpy(s->config->link, next->link, sizeof next->link);
	s->config->links = next->links;
	s->config->inherited_port = next->inherited_port;
}
