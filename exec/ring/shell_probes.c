/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Probes the paths of a file before the members agree to it.  Each member sends probes over the
 * paths that the file moves, and judges only those that it receives.  So each direction counts by
 * itself, and no answer needs a way back.  If only one of two files moves their path, as behind
 * NAT, the other member answers each probe over its unchanged paths.  A link that needs a multicast
 * group counts only when a probe has arrived through that group too.
 *
 * A probe is encrypted like a frame of the ring:
 *
 *	u32 magic, u8 version, u8 link, u8 kind, u32 sender, u32 recipient, u64 round
 *
 * All but keepalives are padded with zeros to the size that the ring needs on every path.
 */
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/base/buf.h"
#include "exec/ring/shell_internal.h"

#define PROBE_MAGIC	UINT32_C(0x70545343)	/* "CSTp" */
#define PROBE_VERSION	1u
#define KIND_OFFSET	6u
#define PAUSE_NS	(20 * MS_NS)	/* between two probes, and 1 ms more for each node */
#define NAMED_MAX	2u		/* paths in the description of a result */
#define SILENT_NS	(1500 * MS_NS)	/* then a member may have crashed or be paused */
#define RELAYED_NS	(10 * SEC_NS)	/* if it is a member even then, another one may relay */

enum probe_kind {
	PROBE_NEW = 0,		/* over a path of the new file */
	PROBE_ANSWER = 1,	/* to such a probe, over the paths that stay */
	PROBE_KEEPALIVE = 2,	/* over the path in use: the sender runs */
	PROBE_GROUP = 3,	/* to the multicast group of the new file, with recipient 0 */
};

/* --- sending --------------------------------------------------------------------------------- */

static bool
has_next(const struct pathset *set)
{
	for (size_t i = 0; i < set->count; i++)
		if (set->entry[i].is_next)
			return true;
	return false;
}

static void
probe_write(const struct shell *shell, uint32_t recipient, uint32_t link, enum probe_kind kind,
    uint8_t frame[SHELL_PROBE_BYTES])
{
	struct buf_writer out = buf_writer(frame, SHELL_PROBE_BYTES);

	buf_put_u32(&out, PROBE_MAGIC);
	buf_put_u8(&out, PROBE_VERSION);
	buf_put_u8(&out, (uint8_t) link);
	buf_put_u8(&out, (uint8_t) kind);
	buf_put_u32(&out, shell->config.totem.node_id);
	buf_put_u32(&out, recipient);
	buf_put_u64(&out, shell->probing.round);
}

static void
probe_send(struct shell *shell, const struct shell_listed *node, uint32_t link,
    enum probe_kind kind)
{
	const struct pathset *set = node->paths[link];
	/* A name that does not resolve leaves the node where it is. */
	const bool stays = kind != PROBE_NEW || !has_next(set);
	const bool tests = kind != PROBE_KEEPALIVE;
	uint8_t frame[TOTEM_FRAME_BYTES_NARROW] = {};

	probe_write(shell, node->node_id, link, kind, frame);
	for (size_t i = 0; i < set->count; i++)
		if ((tests && set->entry[i].is_next) || (stays && i == set->used))
			links_path_send(shell->links, &set->entry[i].path, frame,
			    tests ? sizeof frame : SHELL_PROBE_BYTES);
}

static void
on_group_frame(void *shell, const uint8_t *data, size_t len, const struct net_address *)
{
	if (len >= SHELL_PROBE_BYTES && data[KIND_OFFSET] == PROBE_GROUP)
		(void) shell_probes_take(shell, data, len);
}

static void
groups_probe(struct shell *shell)
{
	uint8_t frame[TOTEM_FRAME_BYTES_NARROW] = {};

	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		const struct net_socket *group = &shell->probing.group[link];

		probe_write(shell, 0, link, PROBE_GROUP, frame);
		group_probe_send(shell->links, group, frame, sizeof frame);
		group_probe_receive(shell->links, group, on_group_frame, shell);
	}
}

void
shell_probes_send(struct shell *shell)
{
	cs_assert(shell->probing.round != 0);
	shell->probing.due_ns = shell_now_ns() + PAUSE_NS + shell->listed_count * MS_NS;
	groups_probe(shell);
	for (size_t i = 0; i < shell->listed_count; i++) {
		const struct shell_listed *node = &shell->listed[i];

		for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
			if ((node->probed.moved >> link & 1) == 0 || node->paths[link] == nullptr)
				continue;
			probe_send(shell, node, link, PROBE_NEW);
			probe_send(shell, node, link, PROBE_KEEPALIVE);
		}
	}
}

/* --- receiving ------------------------------------------------------------------------------- */

/* The source need not be in the file, because NAT may change it. */
static void
probe_count(struct shell *shell, struct shell_listed *node, uint32_t link)
{
	const struct net_path path = shell_follow_source(shell);
	struct pathset *set = node->paths[link];
	struct pathset_entry *entry;

	if (!shell_locals_have(shell->probing.local[link], &path.local))
		return;
	node->probed.unicast |= (uint8_t) (1u << link);
	if (!has_next(set))
		pathset_add(set, &path, PATHSET_KEPT)->is_next = true;
	entry = pathset_find(set, &path);
	if (entry != nullptr)
		entry->is_probed = entry->is_next;
}

bool
shell_probes_take(struct shell *shell, const uint8_t *data, size_t len)
{
	struct buf_reader in = buf_reader(data, len);
	const uint32_t magic = buf_get_u32(&in);
	const uint8_t version = buf_get_u8(&in);
	const uint8_t link = buf_get_u8(&in);
	const uint8_t kind = buf_get_u8(&in);
	struct shell_listed *node = shell_nodes_find(shell, buf_get_u32(&in));
	const uint32_t recipient = buf_get_u32(&in);
	const uint64_t round = buf_get_u64(&in);
	const bool is_for_us = recipient == shell->config.totem.node_id || kind == PROBE_GROUP;
	const bool is_expected = version == PROBE_VERSION && round != 0
	    && round == shell->probing.round && is_for_us;
	const bool has_paths = node != nullptr && link < NET_LINKS_MAX
	    && node->paths[link] != nullptr;

	if (!buf_reader_ok(&in) || magic != PROBE_MAGIC)
		return false;
	if (!is_expected || !has_paths)
		return true;
	node->heard_ns = shell_now_ns();
	/* A member that only answers has not changed its group, and sends no probes to it. */
	if (kind == PROBE_GROUP || kind == PROBE_ANSWER)
		node->probed.multicast |= (uint8_t) (1u << link);
	if (kind >= PROBE_KEEPALIVE)
		return true;
	if ((node->probed.moved >> link & 1) != 0)
		probe_count(shell, node, link);
	else if (kind == PROBE_NEW)
		probe_send(shell, node, link, PROBE_ANSWER);
	return true;
}

/* --- the result ------------------------------------------------------------------------------ */

static uint8_t
links_arrived(const struct shell *shell, const struct shell_probed *probed)
{
	return probed->unicast & (probed->multicast | (uint8_t) ~shell->probing.grouped);
}

static enum shell_probes
node_result(const struct shell *shell, const struct shell_listed *node)
{
	const struct shell_probed *probed = &node->probed;
	const uint64_t silent_ns = shell_now_ns() - node->heard_ns;
	const uint8_t arrived = links_arrived(shell, probed);
	const bool keeps_path = arrived != 0
	    || (shell_links_from(shell, node->node_id) & probed->kept) != 0;

	cs_assert((arrived & ~probed->moved) == 0);
	if (arrived == probed->moved)
		return SHELL_PROBES_ARRIVED;
	/* Where nothing works now, nothing is lost, and the file may be a step of the repair. */
	if (probed->working == 0)
		return SHELL_PROBES_SUFFICE;
	if (keeps_path)
		return SHELL_PROBES_SUFFICE;
	/* A refusal would shut out a member that has crashed, and restarts with the new file. */
	if (silent_ns > SILENT_NS && silent_ns < RELAYED_NS)
		return SHELL_PROBES_UNDECIDED;
	return SHELL_PROBES_MISSING;
}

static void
missing_describe(const struct shell *shell, const struct shell_listed *node, struct text *text)
{
	const uint8_t missing = node->probed.moved & (uint8_t) ~links_arrived(shell, &node->probed);
	const uint32_t link = (uint32_t) __builtin_ctz(missing);
	const struct net_address *local = &shell->probing.local[link][0];
	const struct pathset *set = node->paths[link];
	char from[INET6_ADDRSTRLEN] = "no known address", to[INET6_ADDRSTRLEN];

	for (size_t i = set == nullptr ? 0 : set->count; i-- > 0;)
		if (set->entry[i].is_next)
			(void) net_address_text(&set->entry[i].path.remote, from, sizeof from);
	text_add(text, "%snode %" PRIu32 " (%s) does not reach node %" PRIu32 " at %s, UDP port "
	    "%u, on link %" PRIu32, text->len > 0 ? "; " : "", node->node_id, from,
	    shell->config.totem.node_id, net_address_text(local, to, sizeof to),
	    (unsigned int) ntohs(local->sa.v4.sin_port), link);
	if ((node->probed.unicast >> link & 1) != 0)
		text_add(text, " by multicast");
}

enum shell_probes
shell_probes_result(const struct shell *shell, struct text *missing)
{
	enum shell_probes worst = SHELL_PROBES_ARRIVED;
	size_t count = 0;

	for (size_t i = 0; i < shell->listed_count; i++)
		if (node_result(shell, &shell->listed[i]) > worst)
			worst = node_result(shell, &shell->listed[i]);
	for (size_t i = 0; worst != SHELL_PROBES_ARRIVED && i < shell->listed_count; i++) {
		if (node_result(shell, &shell->listed[i]) != worst)
			continue;
		if (count++ < NAMED_MAX)
			missing_describe(shell, &shell->listed[i], missing);
	}
	if (count > NAMED_MAX)
		text_add(missing, "; %zu more paths fail", count - NAMED_MAX);
	return worst;
}

/* --- beginning and end ----------------------------------------------------------------------- */

static void
locals_set(struct shell *shell, const struct net_address locals[NET_LINKS_MAX][NET_LOCALS_MAX])
{
	const size_t size = sizeof shell->probing.local;
	const bool opens = memcmp(locals, shell->local, size) != 0;

	memcpy(shell->probing.local, locals, size);
	if (opens)
		shell_links_soon(shell);
}

static int
node_prepare(struct shell *shell, const struct shell_plan *plan, const struct shell_node *next)
{
	struct shell_listed *node = shell_nodes_find(shell, next->node_id);
	struct net_path paths[NET_PATHS_MAX];
	uint8_t links = 0;

	if (node == nullptr)
		return 0;
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		const bool is_common = plan->local[link][0].len != 0
		    && (next->links >> link & 1) != 0;

		if (!is_common)
			continue;
		if (shell_nodes_paths(node, link) == nullptr)
			return -ENOMEM;
		pathset_prepare(node->paths[link], paths,
		    plan->paths(plan->source, node->node_id, link, paths));
		shell->has_choices |= node->paths[link]->count > 1;
		links |= (uint8_t) (1u << link);
	}
	if (!node->member || shell->probing.round == 0)
		return 0;
	node->probed = (struct shell_probed) { .working = shell_links_from(shell, node->node_id),
	    .kept = links & (uint8_t) ~next->moved, .moved = links & next->moved };
	if (node->probed.moved != 0) {
		shell->probing.due_ns = shell_now_ns();
		shell_links_soon(shell);
	}
	return 0;
}

/* A group that cannot be joined stays silent. */
static void
groups_open(struct shell *shell, const struct shell_plan *plan)
{
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		if (plan->group[link].address.len == 0)
			continue;
		shell->probing.grouped |= (uint8_t) (1u << link);
		(void) group_probe_open(&plan->local[link][0], &plan->group[link],
		    TOTEM_FRAME_BYTES_NARROW, &shell->probing.group[link]);
	}
}

int
shell_probes_begin(struct shell *shell, const struct shell_plan *plan, uint64_t round)
{
	int r = 0;

	shell_probes_end(shell, /* keeps_paths= */ false);
	shell->probing.round = round;
	locals_set(shell, plan->local);
	if (round != 0)
		groups_open(shell, plan);
	for (size_t i = 0; r == 0 && i < plan->node_count; i++)
		r = node_prepare(shell, plan, &plan->node[i]);
	return r;
}

void
shell_probes_end(struct shell *shell, bool keeps_paths)
{
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++)
		group_probe_close(&shell->probing.group[link]);
	shell->probing = (struct shell_probing) { .round = 0 };
	for (size_t i = 0; i < shell->listed_count; i++) {
		struct shell_listed *node = &shell->listed[i];

		node->probed = (struct shell_probed) { .moved = 0 };
		for (uint32_t link = 0; link < NET_LINKS_MAX && !keeps_paths; link++)
			if (node->paths[link] != nullptr)
				pathset_prepare(node->paths[link], nullptr, 0);
	}
	if (shell->standby_polled != 0)
		shell_links_soon(shell);
}
