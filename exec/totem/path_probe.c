/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Sends and answers the probes of paths, which are PROBE frames with a flag.  A large probe tests a
 * size, and goes before the small one of its round.  Where data travels by multicast, a second
 * small probe takes that way, and the path needs both.
 */
#include "exec/totem/internal.h"

#define DOUBTS_MAX	8u	/* rounds in one turn */

static void
probe_send(struct totem *t, uint32_t to, enum wire_type type, const struct wire_path *probe)
{
	const bool padded = type == WIRE_PROBE && probe->large;
	const size_t len = padded ? probe->size - t->routing.links.link[probe->link].overhead
	    - TOTEM_HEADER_BYTES : WIRE_PATH_BYTES;
	struct control control = send_begin(t, type, len);
	struct totem_output *output;

	control.flags = WIRE_FLAG_PATH;
	if (control.frame != nullptr) {
		wire_path_put(&control.body, probe);
		memset(buf_put_room(&control.body, len - WIRE_PATH_BYTES), 0,
		    len - WIRE_PATH_BYTES);
	}
	output = send_to_one(t, &control, to);
	if (type != WIRE_PROBE)
		return;
	output->links = (uint8_t) (1u << probe->link);
	budget_spend(&t->routing, output->links, RANK_DOUBT);
	output->tests_size = padded;
	output->as_data = probe->by_group;
}

/* Returns the size that was sent, or 0. */
static uint16_t
large_send(struct totem *t, struct wire_path probe, uint32_t size)
{
	if (size == 0 || t->arena_used + size > ARENA_BYTES / 2)
		return 0;
	probe.large = true;
	probe.size = (uint16_t) size;
	probe_send(t, probe.to, WIRE_PROBE, &probe);
	return probe.size;
}

static void
round_send(struct totem *t, struct paths *paths, enum path_urge urge)
{
	struct path_round round;

	while (paths->nonce == 0)
		paths->nonce = (uint32_t) prng_u64(&t->prng);
	round = path_round_begin(&t->routing, paths, urge);
	/* Another timer comes sooner, so a round that is answered costs the host nothing. */
	if (paths->bridge.via == 0)
		bridges_doubt(t, peer_slot(t, paths->node_id), 2 * t->timing.heartbeat_ns);
	for (uint8_t link = 0; round.links >> link != 0; link++) {
		struct wire_path probe = round.probe;

		if (!links_has(round.links, link))
			continue;
		probe.link = link;
		probe.size = large_send(t, probe, round.tested[link]);
		(void) large_send(t, probe, round.raised[link]);
		probe.paired = t->routing.links.multicast && links_are_several(round.links);
		probe_send(t, probe.to, WIRE_PROBE, &probe);
		probe.by_group = true;
		if (probe.paired)
			probe_send(t, probe.to, WIRE_PROBE, &probe);
	}
}

void
path_probes_send(struct totem *t)
{
	for (uint32_t i = 0; totem_is_running(t); i++) {
		enum path_urge urge;
		struct paths *paths = round_next(&t->routing, &urge, &t->timer[TIMER_PATHS]);

		if (paths == nullptr || i == DOUBTS_MAX)
			return;
		round_send(t, paths, urge);
	}
}

static void
news_take(struct totem *t, const struct paths *paths, const struct path_news *news)
{
	static const enum totem_notice notice[] = {
		[PATH_DOWN] = TOTEM_NOTICE_PATH_DOWN, [PATH_UP] = TOTEM_NOTICE_PATH_UP,
		[PATH_LOSSY] = TOTEM_NOTICE_PATH_LOSSY, [PATH_SOUND] = TOTEM_NOTICE_PATH_SOUND,
		[PATH_BLOCKED] = TOTEM_NOTICE_PATH_BLOCKED, [PATH_MTU] = TOTEM_NOTICE_PATH_MTU,
	};
	enum path_urge urge;

	for (const struct path_notice *at = news->notice; at < news->notice + news->count; at++)
		totem_notify(t, notice[at->change], paths->node_id, at->value)->link = at->link;
	if (news->paths_changed)
		totem_trace(t, TOTEM_TRACE_PATHS, paths->node_id, paths->usable, t->routing.open,
		    0);
	if (news->paths_changed || news->size_changed)
		routing_choose(t);
	if (news->heard && totem_is_running(t))
		(void) round_next(&t->routing, &urge, &t->timer[TIMER_PATHS]);
	else if (news->doubts)
		t->timer[TIMER_PATHS] = t->now_ns;
}

void
path_probe_take(struct totem *t, uint32_t slot, const struct wire_header *header)
{
	struct paths *paths = &t->peer[slot].paths;
	struct path_news news = { .count = 0 };
	struct wire_path probe;

	if (!wire_path_get(header->body, header->len, &probe))
		return;
	if (header->type == WIRE_PROBE_ACK && probe.nonce != 0 && probe.nonce == paths->nonce)
		paths_on_answer(&t->routing, paths, &probe, &news);
	else if (header->type != WIRE_PROBE || probe.to != t->config.node_id)
		return;
	else if (paths_on_probe(&t->routing, paths, &probe, &news))
		probe_send(t, paths->node_id, WIRE_PROBE_ACK, &probe);
	news_take(t, paths, &news);
	if (news.heard)
		bridges_content(t, slot);
}
