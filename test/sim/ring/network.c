/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Simulates the network between the hosts.  It loses, delays, duplicates, reorders and damages
 * frames, and can cut connections.  It also answers for the kernel of a host whose daemon is dead.
 */
#include <stdlib.h>
#include <string.h>

#include "exec/totem/wire/wire.h"
#include "test/sim/ring/sim.h"

#define DATAGRAM_OVERHEAD_BYTES	768u	/* what the kernel counts in addition to the payload */
#define PACKET_HEADER_BYTES	82u	/* Ethernet, IP, UDP and encryption */
#define ICMP_BURST		6u
#define PORT_PASSED		0x100u	/* beside the lane of a frame that arrives */
#define FRAME_TYPE_AT		5u	/* place of the frame's type */
#define FRAME_FLAGS_AT		6u

struct frame *
frame_new(const uint8_t *data, size_t len)
{
	struct frame *frame = malloc(sizeof *frame + len);

	if (frame == nullptr)
		abort();
	frame->users = 1;
	frame->len = (uint32_t) len;
	if (len > 0)
		memcpy(frame->data, data, len);
	return frame;
}

void
frame_put(struct frame *frame)
{
	if (frame != nullptr && --frame->users == 0)
		free(frame);
}

struct link *
network_link(struct sim *sim, uint32_t from, uint32_t to)
{
	return &sim->link[from * sim->host_count + to];
}

/* Returns the host that a datagram to this node's address reaches.  This is never the double, which
 * has another address. */
struct host *
network_find(struct sim *sim, uint32_t node_id)
{
	size_t low = 0, high = sim->node_count;

	while (low < high) {
		size_t middle = (low + high) / 2;

		if (sim->node_ids[middle] == node_id)
			return &sim->host[middle];
		if (sim->node_ids[middle] < node_id)
			low = middle + 1;
		else
			high = middle;
	}
	return nullptr;
}

/* Whether the frame is of a type that is sent rarely. */
static bool
network_rare(const struct frame *frame)
{
	uint8_t type = frame->len > FRAME_TYPE_AT ? frame->data[FRAME_TYPE_AT] : 0;

	return type != WIRE_DATA && type != WIRE_TOKEN && type != WIRE_HEARTBEAT;
}

static void
network_keep(struct sim *sim, uint32_t from, uint32_t to, struct frame *frame)
{
	size_t at = sim->recorded_count;

	if (at == SIM_RECORDED_MAX) {
		if (!dice_ppm(&sim->keep, network_rare(frame) ? 100000 : 10000))
			return;
		at = prng_below(&sim->keep, SIM_RECORDED_MAX);
		frame_put(sim->recorded[at].frame);
	} else {
		sim->recorded_count++;
	}
	frame->users++;
	sim->recorded[at] = (struct recorded) { .frame = frame, .from = from, .to = to };
}

/* Keeps a lost data frame, because it may arrive later after all. */
static void
network_lose(struct sim *sim, uint32_t from, uint32_t to, struct frame *frame)
{
	struct recorded *slot = &sim->lost[sim->lost_next];

	if (sim->options.calm || frame->len <= FRAME_TYPE_AT
	    || frame->data[FRAME_TYPE_AT] != WIRE_DATA)
		return;
	frame_put(slot->frame);
	frame->users++;
	*slot = (struct recorded) {
		.frame = frame, .from = from, .to = to, .at_ns = sim->now_ns,
	};
	sim->lost_next = (sim->lost_next + 1) % SIM_LOST_MAX;
}

static void
network_schedule(struct sim *sim, uint32_t from, uint32_t to, struct frame *frame,
    uint64_t at_ns, uint32_t lane)
{
	frame->users++;
	heap_push(&sim->heap, (struct happening) {
		.at_ns = at_ns, .kind = HAPPEN_ARRIVE, .host = to, .other = from, .frame = frame,
		.value = lane,
	});
}

static struct frame *
network_damage(struct sim *sim, const struct frame *frame)
{
	struct frame *copy = frame_new(frame->data, frame->len);
	uint64_t bits = dice(&sim->prng, 1, 6);

	for (uint64_t i = 0; i < bits; i++)
		copy->data[prng_below(&sim->prng, copy->len)] ^=
		    (uint8_t) (1u << prng_below(&sim->prng, 8));
	sim->result.count[COUNT_CORRUPTED]++;
	return copy;
}

static bool
network_cut(struct sim *sim, const struct host *from, const struct host *to)
{
	const struct link *link = network_link(sim, from->index, to->index);

	return from->island != to->island || from->mute || to->deaf || link->cut
	    || link->cut_forever || !from->up;
}

/* Whether a filter on the way drops this frame. */
static bool
network_filtered(struct sim *sim, const struct host *from, const struct host *to,
    const struct frame *frame)
{
	if (sim->no_bridges && frame->len > FRAME_FLAGS_AT
	    && (frame->data[FRAME_FLAGS_AT] & WIRE_FLAG_RELAY) != 0)
		return true;
	if (from->holes_ppm != 0 && frame->len > FRAME_TYPE_AT
	    && frame->data[FRAME_TYPE_AT] == WIRE_DATA && dice_ppm(&sim->prng, from->holes_ppm))
		return true;
	if (to->bytes_max != 0 && frame->len > to->bytes_max)
		return true;
	return to->type_lost != 0 && frame->len > FRAME_TYPE_AT
	    && frame->data[FRAME_TYPE_AT] == to->type_lost
	    && dice_ppm(&sim->prng, to->type_lost_ppm);
}

/* Moves `*at_ns` to the other end of the cable.  Returns false if the frame is lost there. */
static bool
cable_pass(struct sim *sim, struct cable *cable, const struct frame *frame, uint64_t *at_ns)
{
	if (dice_ppm(&sim->prng, cable->loss_ppm))
		return false;
	if (cable->bytes_per_ms != 0) {
		if (cable->free_ns > *at_ns + cable->queue_ns)
			return false;
		*at_ns = cable->free_ns = (cable->free_ns > *at_ns ? cable->free_ns : *at_ns)
		    + (frame->len + PACKET_HEADER_BYTES) * MS_NS / cable->bytes_per_ms;
	}
	*at_ns += cable->delay_ns + cable->shared_ns / 2 + *at_ns / 16 % (cable->shared_ns / 2 + 1);
	return true;
}

/* A queue takes frames in the order of sending.  So the sender's delay is added behind it, or one
 * late frame would close the receiver's line to all others until it has arrived. */
static bool
cables_pass(struct sim *sim, struct cable *out, struct cable *in, const struct frame *frame,
    uint64_t *at_ns)
{
	const uint64_t sent_ns = *at_ns;
	uint64_t delay_ns;

	if (!cable_pass(sim, out, frame, at_ns))
		return false;
	delay_ns = in->bytes_per_ms != 0 ? *at_ns - sent_ns : 0;
	*at_ns -= delay_ns;
	if (!cable_pass(sim, in, frame, at_ns))
		return false;
	*at_ns += delay_ns;
	return true;
}

static void
network_pass(struct sim *sim, struct host *from, struct host *to, struct frame *frame,
    uint32_t lane)
{
	const struct network *n = &sim->network;
	struct link *link = network_link(sim, from->index, to->index);
	uint64_t depart_ns = from->tx_free_ns > sim->now_ns ? from->tx_free_ns : sim->now_ns;
	uint64_t arrive_ns;

	depart_ns += frame->len * US_NS / n->bytes_per_us;
	from->tx_free_ns = depart_ns;
	if (network_filtered(sim, from, to, frame) || dice_ppm(&sim->prng, n->loss)
	    || !cables_pass(sim, &from->out, &to->in, frame, &depart_ns)) {
		sim->result.count[COUNT_LOST]++;
		network_lose(sim, from->index, to->index, frame);
		return;
	}
	arrive_ns = depart_ns + n->delay_ns + link->extra_ns + sim->links.extra_ns[lane] +
	    dice(&sim->prng, 0, n->jitter_ns);
	if (dice_ppm(&sim->prng, n->reorder)) {
		arrive_ns += dice(&sim->prng, 0, 20 * (n->delay_ns + n->jitter_ns));
		sim->result.count[COUNT_REORDERED]++;
	} else if (n->fifo) {
		if (arrive_ns < link->lane[lane].last_arrival_ns)
			arrive_ns = link->lane[lane].last_arrival_ns;
		link->lane[lane].last_arrival_ns = arrive_ns;
	}
	if (frame->len > 0 && dice_ppm(&sim->prng, n->corrupt)) {
		struct frame *copy = network_damage(sim, frame);

		network_schedule(sim, from->index, to->index, copy, arrive_ns, lane);
		frame_put(copy);
		return;
	}
	network_schedule(sim, from->index, to->index, frame, arrive_ns, lane);
}

void
network_send(struct sim *sim, struct host *from, struct host *to, struct frame *frame,
    uint32_t lane)
{
	enum sim_verdict verdict = FRAME_PASS;

	sim->result.count[COUNT_FRAMES]++;
	if (!sim->options.calm)
		network_keep(sim, from->index, to->index, frame);
	if (network_cut(sim, from, to)) {
		sim->result.count[COUNT_CUT]++;
		network_lose(sim, from->index, to->index, frame);
		return;
	}
	if (sim->filter != nullptr)
		verdict = sim->filter(sim, from->index, to->index, frame->data, frame->len);
	if (verdict == FRAME_DROP)
		return;
	if (sim->network.forge != 0 && (network_rare(frame)
	    || dice_ppm(&sim->prng, sim->network.forge)))
		network_forge_beside(sim, from->index, to->index, frame);
	network_pass(sim, from, to, frame, lane);
	if (verdict == FRAME_TWICE || dice_ppm(&sim->prng, sim->network.duplicate)) {
		sim->result.count[COUNT_DUPLICATED]++;
		network_pass(sim, from, to, frame, lane);
	}
}

/* The kernel answers for a dead daemon.  It sends an asking host one ICMP message per second, after
 * a first burst (Linux, net.ipv4.icmp_ratelimit). */
void
network_refuse(struct sim *sim, struct host *at, struct host *source, uint32_t lane)
{
	struct lane *link = &network_link(sim, at->index, source->index)->lane[lane];

	if (sim->icmp_filtered || !source->up || network_cut(sim, at, source)
	    || link->icmp_full_ns > sim->now_ns + (ICMP_BURST - 1) * SEC_NS)
		return;
	if (link->icmp_full_ns < sim->now_ns)
		link->icmp_full_ns = sim->now_ns;
	link->icmp_full_ns += SEC_NS;
	sim->result.count[COUNT_REFUSED]++;
	heap_push(&sim->heap, (struct happening) {
		.at_ns = sim->now_ns + sim->network.delay_ns, .kind = HAPPEN_REFUSED,
		.host = source->index, .other = at->index, .generation = source->generation,
		.value = lane,
	});
}

static void
network_queue(struct sim *sim, struct host *host, uint32_t from, struct frame *frame)
{
	uint64_t bytes = frame->len + DATAGRAM_OVERHEAD_BYTES;

	if (host->queue_bytes + bytes > host->queue_bytes_max) {
		sim->result.count[COUNT_OVERFLOWED]++;
		return;
	}
	if (host->queue_count == host->queue_room) {
		size_t room = host->queue_room, old = room;

		host->queue = util_grow(host->queue, &room, sizeof *host->queue);
		/* The entries that had wrapped around to the front now follow the old end. */
		for (size_t i = 0; i < host->queue_first; i++)
			host->queue[(old + i) % room] = host->queue[i];
		host->queue_room = room;
	}
	frame->users++;
	host->queue[(host->queue_first + host->queue_count) % host->queue_room] =
	    (struct received) { .frame = frame, .from = from };
	host->queue_count++;
	host->queue_bytes += bytes;
	if (host->work_due || host->paused)
		return;
	host->work_due = true;
	heap_push(&sim->heap, (struct happening) {
		.at_ns = (host->busy_until_ns > sim->now_ns ? host->busy_until_ns : sim->now_ns) +
		    dice(&sim->prng, 1, 20) * US_NS,
		.kind = HAPPEN_WORK, .host = host->index, .generation = host->generation,
	});
}

/* The frame waits for the line to its host, or finds the buffer full. */
static void
network_port(struct sim *sim, struct host *host, const struct happening *happening)
{
	const struct network *n = &sim->network;
	const uint64_t free_ns = host->rx_free_ns > sim->now_ns ? host->rx_free_ns : sim->now_ns;
	const uint64_t bytes_per_ms = n->bytes_per_us * 10 * (100 - n->port_slower);

	if ((free_ns - sim->now_ns) * bytes_per_ms / MS_NS > n->port_bytes) {
		sim->result.count[COUNT_OVERFLOWED]++;
		return;
	}
	host->rx_free_ns = free_ns + happening->frame->len * MS_NS / bytes_per_ms;
	network_schedule(sim, happening->other, host->index, happening->frame, host->rx_free_ns,
	    (uint32_t) happening->value | PORT_PASSED);
}

void
network_arrive(struct sim *sim, const struct happening *happening)
{
	struct host *host = &sim->host[happening->host];

	if (sim->host[happening->other].totem == nullptr)
		sim->ghost_ns = sim->now_ns;
	if (sim->network.port_bytes != 0 && (happening->value & PORT_PASSED) == 0)
		network_port(sim, host, happening);
	else if (host->up && host->totem != nullptr)
		network_queue(sim, host, happening->other, happening->frame);
	else if (host->up)
		network_refuse(sim, host, &sim->host[happening->other],
		    (uint32_t) happening->value & ~PORT_PASSED);
	kept_datagram(sim, host, happening->frame);
	frame_put(happening->frame);
}

/* Sends noise, shortened frames, and frames that are partly overwritten. */
void
network_garbage(struct sim *sim, uint64_t dice_seed)
{
	struct prng prng = { .state = dice_seed };
	uint64_t count = dice(&prng, 1, 30);
	uint8_t noise[1500];

	for (uint64_t i = 0; i < count; i++) {
		uint32_t to = (uint32_t) prng_below(&prng, sim->node_count);
		uint32_t from = (uint32_t) prng_below(&prng, sim->node_count);
		size_t len = prng_below(&prng, sizeof noise + 1);
		size_t keep = 0;
		struct frame *frame;

		for (size_t at = 0; at < len; at++)
			noise[at] = (uint8_t) prng_u64(&prng);
		if (sim->recorded_count > 0 && dice_ppm(&prng, 700000)) {
			frame = sim->recorded[prng_below(&prng, sim->recorded_count)].frame;
			keep = frame->len < len ? frame->len : len;
			keep = prng_below(&prng, keep + 1);
			memcpy(noise, frame->data, keep);
		}
		frame = frame_new(noise, len);
		network_schedule(sim, from, to, frame,
		    sim->now_ns + dice(&prng, 0, 100 * MS_NS), 0);
		frame_put(frame);
		sim->result.count[COUNT_GARBAGE]++;
	}
}

/* Sends old frames again, to the same host or to another one. */
void
network_replay(struct sim *sim, uint64_t dice_seed)
{
	struct prng prng = { .state = dice_seed };
	uint64_t count = dice(&prng, 1, 60);

	for (uint64_t i = 0; i < count && sim->recorded_count > 0; i++) {
		const struct recorded *old =
		    &sim->recorded[prng_below(&prng, sim->recorded_count)];
		uint32_t to = dice_ppm(&prng, 700000) ? old->to :
		    (uint32_t) prng_below(&prng, sim->node_count);

		network_schedule(sim, old->from, to, old->frame,
		    sim->now_ns + dice(&prng, 0, SEC_NS), 0);
		sim->result.count[COUNT_REPLAYED]++;
	}
}

/* Lets lost frames arrive after all, as on a slow path, when the nodes have already moved on. */
void
network_stragglers(struct sim *sim, struct host *to)
{
	for (size_t i = 0; i < SIM_LOST_MAX; i++) {
		struct recorded *slot = &sim->lost[i];

		if (slot->frame == nullptr || slot->to != to->index
		    || slot->at_ns + 3 * SEC_NS < sim->now_ns)
			continue;
		network_schedule(sim, slot->from, slot->to, slot->frame, sim->now_ns + US_NS, 0);
		frame_put(slot->frame);
		slot->frame = nullptr;
		sim->result.count[COUNT_STRAGGLERS]++;
	}
}
