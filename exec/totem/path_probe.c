/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Sends and answers the probes of paths.  They are PROBE frames with a flag, so nodes of 0.1.0
 * answer them, too.  A large probe tests a size, and goes before the small one of its round.  Where
 * data travels by multicast, a second small probe takes that way, and the path needs both.
 */
#include "exec/totem/internal.h"

static void
probe_send(struct totem *t, uint32_t slot, enum wire_type type, const struct wire_path *probe)
{
	const bool padded = type == WIRE_PROBE && probe->large;
	const size_t len = padded ? probe->size - t->config.links.link[probe->link].overhead
	    - TOTEM_HEADER_BYTES : WIRE_PATH_BYTES;
	struct control control = send_begin(t, type, len);
	struct totem_output *output;

	control.flags = WIRE_FLAG_PATH;
	if (control.frame != NULL) {
		wire_path_put(&control.body, probe);
		memset(buf_put_room(&control.body, len - WIRE_PATH_BYTES), 0,
		    len - WIRE_PATH_BYTES);
	}
	output = send_to_one(t, &control, t->peer[slot].node_id);
	if (output == NULL || type != WIRE_PROBE)
		return;
	output->links = (uint8_t) (1u << probe->link);
	output->tests_size = padded;
	output->as_data = probe->by_group;
}

/* Returns the size that was sent, or 0. */
static uint16_t
large_send(struct totem *t, uint32_t slot, struct wire_path probe, uint32_t size)
{
	if (size == 0 || t->arena_used + size > ARENA_BYTES / 2)
		return 0;
	probe.large = true;
	probe.size = (uint16_t) size;
	probe_send(t, slot, WIRE_PROBE, &probe);
	return probe.size;
}

/* `sized`: the size in use is tested too, and not only one that is searched. */
void
path_round_send(struct totem *t, uint32_t slot, bool sized)
{
	struct paths *paths = &t->peer[slot].paths;
	const uint8_t links = route_links(t, slot);

	while (paths->nonce == 0)
		paths->nonce = (uint32_t) prng_u64(&t->prng);
	paths->round++;
	paths->round_ns = t->now_ns;
	for (uint32_t link = 0; links >> link != 0; link++) {
		struct wire_path probe = { .nonce = paths->nonce, .round = paths->round,
			.sent_us = (uint32_t) (t->now_ns / US_NS), .link = (uint8_t) link,
			.to = t->peer[slot].node_id };

		if (!links_has(links, link))
			continue;
		if (sized || size_urge(t, slot, link) != URGE_CALM)
			probe.size = large_send(t, slot, probe, size_tested(t, slot, link));
		(void) large_send(t, slot, probe, size_raise(t, slot, link));
		probe.paired = t->config.links.multicast && links_are_several(links);
		probe_send(t, slot, WIRE_PROBE, &probe);
		probe.by_group = true;
		if (probe.paired)
			probe_send(t, slot, WIRE_PROBE, &probe);
	}
}

static void
probe_answer(struct totem *t, uint32_t slot, struct wire_path *probe)
{
	struct path_arrivals *arrived = &t->peer[slot].paths.arrived[probe->link];

	if (!probe->large) {
		/* A probe without a partner stands for both ways. */
		for (size_t way = 0; way < 2; way++) {
			if (probe->paired && probe->by_group != (way == 1))
				continue;
			arrived->count[way]++;
			arrived->round[way] = probe->round;
		}
		if (seq_lt(arrived->round[!probe->by_group], probe->round))
			return;
	}
	/* A link that has lost two probes in a row may have failed for this node too. */
	for (uint32_t link = 0; link < TOTEM_LINKS_MAX && !probe->large; link++)
		if (links_has(t->routing.open, link)
		    && t->peer[slot].paths.arrived[link].round[0] + 3 == probe->round)
			paths_doubt_link(t, link);
	probe->count = seq_min(arrived->count[0], arrived->count[1]);
	probe_send(t, slot, WIRE_PROBE_ACK, probe);
}

bool
path_probe_take(struct totem *t, uint32_t slot, const struct wire_header *header,
    const uint8_t *body, size_t len)
{
	const bool flagged = (header->flags & WIRE_FLAG_PATH) != 0;
	struct wire_path probe;

	if ((!flagged && !t->peer[slot].paths.is_old) || !wire_path_get(body, len, &probe))
		return flagged;
	if (header->type == WIRE_PROBE_ACK && probe.nonce != 0
	    && probe.nonce == t->peer[slot].paths.nonce) {
		paths_on_answer(t, slot, &probe);
		return true;
	}
	if (header->type == WIRE_PROBE && flagged && probe.to == t->config.node_id)
		probe_answer(t, slot, &probe);
	return flagged;
}

/* Some frames are answered by others, which would multiply with each hop.  The store knows copies
 * of data. */
bool
path_is_copy(struct totem *t, uint32_t slot, const struct wire_header *header)
{
	uint64_t *copy = t->peer[slot].paths.copy;

	if (header->type == WIRE_DATA || !links_are_several(t->routing.open))
		return false;
	for (size_t i = 0; i < PATH_COPIES; i++)
		if (copy[i] == header->counter)
			return true;
	memmove(copy + 1, copy, (PATH_COPIES - 1) * sizeof *copy);
	copy[0] = header->counter;
	return false;
}
