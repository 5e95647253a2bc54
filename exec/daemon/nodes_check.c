/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides before the vote whether each member keeps a path to this node with a new file.
 */
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include <corosync/util/text.h>

#include "exec/address/local_why.h"
#include "exec/daemon/daemon.h"
#include "exec/daemon/nodes.h"

#define ABSENT_BYTES	120u

bool
nodes_are_regrouped(const struct config_link *a, const struct config_link *b)
{
	return a->port != b->port || a->broadcast != b->broadcast || a->ttl != b->ttl
	    || strcmp(a->multicast, b->multicast) != 0;
}

/* --- the links of this node ------------------------------------------------------------------ */

/* False: the link has no new address, or can use it.  Otherwise `why` says what is wrong. */
static bool
address_fails(const struct daemon *d, const struct plan_view *next, uint32_t link, char *why)
{
	const struct plan *plan = next->plan;
	const struct net_address *address = &plan->link[link].local[0].address;
	const char *reason = "this machine does not have it";
	int r = -EADDRNOTAVAIL;

	if ((plan_moves(&d->config, next->config, plan->node_id) >> link & 1) == 0)
		return false;
	if (address->len != 0)
		r = links_bind_try(shell_links(d->shell), address);
	if (r == 0)
		return false;
	if (r != -EADDRNOTAVAIL)
		reason = strerror(-r);
	else if (next->answers[link][plan->index].count == 0)
		reason = "the name does not resolve";
	why[0] = '\0';
	why_add(why, "the new address '%s' of node %" PRIu32 " cannot be used there yet: %s (link %"
	    PRIu32 ", port %u)", next->config->nodes[plan->index].address[link], plan->node_id,
	    reason, link, config_node_port(next->config, &next->config->nodes[plan->index], link));
	return true;
}

/* With multicast and InfiniBand, such a link must close before it opens anew. */
static bool
changes_family(const struct daemon *d, const struct plan_view *next, uint32_t link)
{
	const bool has_one_socket = d->config.verbs || d->config.transport == CONFIG_TRANSPORT_UDP;
	const socklen_t len = next->plan->link[link].local[0].address.len;

	return has_one_socket && len != 0 && len != start_link(d->start, link)->len;
}

/* --- the members ----------------------------------------------------------------------------- */

/* The lowest link that works between this node and a member, if none of `kept` does; otherwise -1.
 * Each direction counts by itself, because it may work on another link. */
static int
link_needed(const struct shell *shell, uint32_t node_id, uint8_t kept)
{
	const uint8_t out = shell_links_to(shell, node_id), in = shell_links_from(shell, node_id);

	if (out != 0 && (out & kept) == 0)
		return __builtin_ctz(out);
	return in != 0 && (in & kept) == 0 ? __builtin_ctz(in) : -1;
}

/* `kept` has the links of this node that stay open.  The probes judge those that move.  0 or
 * -EINVAL. */
static int
member_check(const struct daemon *d, const struct plan_view *next, size_t at, uint8_t kept,
    char *why)
{
	const uint32_t node_id = next->plan->ids[at];
	int needed;

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		kept &= (uint8_t) ~(!local_has_link(next->config, at, link) << link);
	needed = link_needed(d->shell, node_id, kept);
	if (needed < 0)
		return 0;
	if (address_fails(d, next, (uint32_t) needed, why))
		return -EINVAL;
	if (changes_family(d, next, (uint32_t) needed))
		why_add(why, "link %d cannot change its address family with this transport; add "
		    "the addresses as a further link first, or stop all daemons and start them "
		    "with the new file", needed);
	else
		why_add(why, "link %d cannot be removed, because no other working path between "
		    "node %" PRIu32 " and node %" PRIu32 " would remain; add or repair another "
		    "link first", needed, next->plan->node_id, node_id);
	return -EINVAL;
}

static int
links_check(const struct daemon *d, const struct plan_view *next, char *why)
{
	size_t count;
	const struct totem_member *member = totem_members(shell_totem(d->shell), &count);
	uint8_t usable = 0, kept = 0;
	int r = 0;

	for (uint32_t link = CONFIG_LINKS_MAX; link-- > 0;) {
		if (address_fails(d, next, link, why) || next->plan->link[link].count == 0)
			continue;
		usable |= (uint8_t) (1u << link);
		if (start_link(d->start, link)->len != 0 && !changes_family(d, next, link))
			kept |= (uint8_t) (1u << link);
	}
	if (usable == 0 && why[0] != '\0')
		return -EINVAL;
	why[0] = '\0';
	for (size_t i = 0; r == 0 && i < count; i++) {
		int at = config_node_index(next->config, member[i].node_id);

		if (at >= 0 && member[i].node_id != next->plan->node_id)
			r = member_check(d, next, (size_t) at, kept, why);
	}
	return r;
}

int
nodes_check(const struct daemon *d, struct config *next, const struct start_lookups *lookups,
    unsigned int *ret_line, char why[LOCAL_WHY_MAX])
{
	const int r = start_nodes_check(d->start, next, lookups, ret_line, why);
	const struct plan_view view = start_view_next(d->start, next);

	if (r < 0 || next->node_count == 0 || view.plan->is_removed)
		return r;
	*ret_line = next->nodes[view.plan->index].line;
	return links_check(d, &view, why);
}

/* --- the probes ------------------------------------------------------------------------------ */

static bool
is_member(const struct daemon *d, uint32_t node_id)
{
	size_t count;
	const struct totem_member *member = totem_members(shell_totem(d->shell), &count);

	for (size_t i = 0; i < count; i++)
		if (member[i].node_id == node_id)
			return true;
	return false;
}

/* `moved` has the links on which a path to a member moves. */
static void
links_warn(const struct daemon *d, const struct plan_view *next, uint8_t moved, struct text *text)
{
	const bool must_identify = d->options->node_id == CONFIG_UNSET
	    && plan_moves(&d->config, next->config, next->plan->node_id) != 0;
	char why[LOCAL_WHY_MAX];

	if (must_identify && !start_nodes_identify(d->start, next->config))
		text_add(text, "node %" PRIu32 " would not find itself in the node list after a "
		    "restart; 'corosync -t' there shows why\n", next->plan->node_id);
	if (moved != 0 && d->config.verbs)
		text_add(text, "new InfiniBand addresses cannot be tested before the reload\n");
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		const bool broadcasts = d->config.transport == CONFIG_TRANSPORT_UDP
		    && next->config->link[link].broadcast != 0;

		if (broadcasts && (moved >> link & 1) != 0)
			text_add(text, "broadcast on link %" PRIu32 " cannot be tested before the "
			    "reload\n", link);
		if (address_fails(d, next, link, why))
			text_add(text, "%s\n", why);
	}
}

/* This node learns such a member's address from its frames, but cannot look for it. */
static void
names_warn(const struct plan_view *next, const struct shell_node *member, struct text *text)
{
	const size_t at = (size_t) config_node_index(next->config, member->node_id);
	struct net_path paths[NET_PATHS_MAX];

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		const struct plan_link *own = &next->plan->link[link];

		if ((member->moved >> link & 1) == 0 || own->count == 0)
			continue;
		if (plan_paths(next->config, next->answers[link], own, at, paths) == 0)
			text_add(text, "node %" PRIu32 " has no usable address for the name '%s'\n",
			    next->plan->node_id, next->config->nodes[at].address[link]);
	}
}

/* With `transport: udp`, a new group moves all paths of its link.  Two nodes need no group. */
static void
groups_plan(const struct daemon *d, const struct config *next, struct shell_plan *plan)
{
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		const struct config_link *setting = &next->link[link];
		const struct net_address *local = &plan->local[link][0];
		const bool needs_group = next->node_count > 2 && setting->broadcast == 0;
		const uint8_t bit = (uint8_t) (1u << link);
		bool moves = false;

		for (size_t i = 0; i < plan->node_count; i++) {
			if (nodes_are_regrouped(&d->config.link[link], setting))
				plan->node[i].moved |= plan->node[i].links & bit;
			moves |= (plan->node[i].moved & bit) != 0;
		}
		if (!moves || !needs_group || local->len == 0)
			continue;
		local_multicast(next, link, local->sa.any.sa_family, &plan->group[link].address);
		plan->group[link].ttl = (uint8_t) setting->ttl;
	}
}

static int
probes_begin(const struct daemon *d, const struct config *next, const struct cs_paths *request,
    struct text *warnings)
{
	const struct plan_view view = start_view_next(d->start, next);
	struct text absent = TEXT_NEW(ABSENT_BYTES);
	struct shell_plan plan;
	uint8_t moved = 0;

	if (next->node_count == 0 || view.plan->is_removed)
		return 0;
	daemon_links_plan(d, &view, &plan);
	if (d->config.transport == CONFIG_TRANSPORT_UDP)
		groups_plan(d, next, &plan);
	for (size_t i = 0; i < plan.node_count; i++) {
		if (is_member(d, plan.node[i].node_id)) {
			moved |= plan.node[i].moved;
			names_warn(&view, &plan.node[i], warnings);
		} else if (plan.node[i].moved != 0) {
			text_add(&absent, " %" PRIu32, plan.node[i].node_id);
		}
	}
	if (absent.len > 0)
		text_add(warnings,
		    "these nodes are absent, so their new addresses were not tested:%s\n",
		    absent.str);
	links_warn(d, &view, moved, warnings);
	if (moved != 0)
		*request->ret_state = CS_PATHS_MISSING;
	return shell_probes_begin(d->shell, &plan, d->config.verbs ? 0 : request->round);
}

int
nodes_probe(const struct daemon *d, const struct config *next, const struct cs_paths *request)
{
	static const enum cs_paths_state states[] = { [SHELL_PROBES_ARRIVED] = CS_PATHS_WORK,
	    [SHELL_PROBES_SUFFICE] = CS_PATHS_SUFFICE, [SHELL_PROBES_MISSING] = CS_PATHS_MISSING,
	    [SHELL_PROBES_UNDECIDED] = CS_PATHS_UNDECIDED };
	struct text text = text_begin(request->ret_text, request->text_size);

	*request->ret_state = CS_PATHS_WORK;
	switch (request->step) {
	case CS_PATHS_BEGIN:
		return next == nullptr ? -EINVAL : probes_begin(d, next, request, &text);
	case CS_PATHS_LOOK:
		*request->ret_state = states[shell_probes_result(d->shell, &text)];
		return 0;
	case CS_PATHS_END:
	case CS_PATHS_ABORT:
		shell_probes_end(d->shell, /* keeps_paths= */ request->step == CS_PATHS_ABORT);
		return 0;
	}
	return -EINVAL;
}
