/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A quorum device and its witness, which behave like corosync-qdevice and corosync-qnetd.
 *
 * The device polls twice in each timeout.  At each node list it stops, runs its heuristics, and
 * waits for the witness.  It sends a heartbeat after 0.8 timeouts.  The witness gives up a device
 * that is silent for 1.2 timeouts, but the device notices that only after 1.6, and votes until
 * then.  After a pause it may repeat its old vote once, before it sees that it was given up.
 *
 * The witness decides when the node lists of its devices fit together.  It tells the losers first,
 * and the winners when the losers have confirmed.
 */
#include "test/sim/quorum/everyday.h"

#define DEVICE_NAME	"Qdevice"

struct qdevice {
	struct client *client;
	votequorum_handle_t votes;
	votequorum_ring_id_t ring;
	uint32_t members;
	bool connected;			/* as far as it knows */
	enum day_word vote;		/* WORD_NONE: it does not poll */
	uint64_t ask_ns, poll_ns;	/* when these are due; NEVER */
	uint64_t echo_ns;		/* when the witness answered a heartbeat last */
};

/* --- the witness --- */

static bool
lists_fit(const struct day *day, uint32_t present)
{
	EACH_HOST(i, present) {
		EACH_HOST(k, day->node[i].seat.members & present) {
			if (day->node[k].seat.members != day->node[i].seat.members
			    || day->node[k].seat.ring_seq != day->node[i].seat.ring_seq)
				return false;
		}
	}
	return true;
}

/* The larger ring wins, then the one with more devices, then the one that has the vote, and then
 * the one with the lowest node. */
static uint32_t
winners_choose(const struct day *day, uint32_t present)
{
	uint32_t winners = 0;
	int best = 0;

	EACH_HOST(i, present) {
		const struct day_seat *seat = &day->node[i].seat;
		const int score = 100 * __builtin_popcount(seat->members)
		    + 2 * __builtin_popcount(seat->members & present) + (seat->word == WORD_YES);

		if (score > best && day_holds(day, seat->members, /* device= */ true)) {
			best = score;
			winners = seat->members & present;
		}
	}
	return winners;
}

static void
witness_tell(struct sim *sim, uint32_t host, enum day_word word)
{
	struct day_seat *seat = &day_of(sim)->node[host].seat;

	if (seat->word == word && !seat->asks)
		return;
	record_note(sim, "the witness says %s to %u", word == WORD_YES ? "yes" : "no", host + 1);
	if (word == WORD_YES)
		cpg_counted(sim, CPG_COUNT_DEVICE_VOTES);
	else if (!seat->asks)
		cpg_counted(sim, CPG_COUNT_DEVICE_TAKEN);
	seat->word = word;
	seat->asks = false;
	seat->may_vote |= word == WORD_YES;
	progress_look(sim);
	link_wake(day_client(sim, host, DAY_DEVICE));
}

void
witness_turn(struct sim *sim)
{
	struct day *day = day_of(sim);
	uint32_t present = 0, winners;
	bool confirmed = true;

	EACH_HOST(i, day->all) {
		struct day_seat *seat = &day->node[i].seat;

		if (seat->connected && sim->now_ns >= seat->heard_ns + day->device_ns * 12 / 10) {
			record_note(sim, "the witness gives %u up", i + 1);
			*seat = (struct day_seat) { .connected = false };
			progress_look(sim);
		}
		present |= (uint32_t) seat->connected << i;
	}
	if (!lists_fit(day, present))
		return;
	winners = winners_choose(day, present);
	EACH_HOST(i, present & ~winners) {
		witness_tell(sim, i, WORD_NO);
		confirmed = confirmed && !day->node[i].seat.may_vote;
	}
	EACH_HOST(i, confirmed ? winners : 0)
		witness_tell(sim, i, WORD_YES);
}

/* --- the device --- */

static void
on_nodes(votequorum_handle_t, uint64_t context, votequorum_ring_id_t ring,
    uint32_t member_count, uint32_t *members)
{
	struct qdevice *device = (struct qdevice *) (uintptr_t) context;
	struct sim *sim = device->client->sim;

	device->ring = ring;
	device->members = day_hosts(sim, members, member_count);
	device->ask_ns = sim->now_ns + day_of(sim)->heuristics_ns;
	device->vote = device->connected ? WORD_NONE : WORD_NO;
	device->poll_ns = device->connected ? NEVER : sim->now_ns;
}

static void
vote_set(struct qdevice *device, enum day_word vote)
{
	if (device->vote == vote)
		return;
	record_note(device->client->sim, "the device of %u votes %s", device->client->host + 1,
	    vote == WORD_YES ? "yes" : "no");
	device->vote = vote;
	device->poll_ns = device->client->sim->now_ns;
}

/* Exchanges with the witness what is due.  TCP repeats it when a cut has ended. */
static void
device_talk(struct qdevice *device, struct day_node *node)
{
	struct sim *sim = device->client->sim;
	const struct day *day = day_of(sim);
	struct day_seat *seat = &node->seat;

	if (device->connected && (node->witness_cut
	    ? sim->now_ns >= device->echo_ns + day->device_ns * 16 / 10 : !seat->connected)) {
		device->connected = false;
		device->ask_ns = sim->now_ns + day->heuristics_ns
		    + dice(&sim->prng, 0, day->device_ns / 4);
		vote_set(device, WORD_NO);
	}
	if (node->witness_cut)
		return;
	if (sim->now_ns >= device->ask_ns) {
		if (!device->connected) {
			*seat = (struct day_seat) { .connected = true };
			device->echo_ns = sim->now_ns;
		}
		device->connected = node->device_known = seat->asks = true;
		device->ask_ns = NEVER;
		seat->members = device->members;
		seat->ring_seq = device->ring.seq;
		seat->heard_ns = sim->now_ns;
		witness_turn(sim);
	}
	if (device->connected && sim->now_ns >= device->echo_ns + day->device_ns * 8 / 10)
		device->echo_ns = seat->heard_ns = sim->now_ns;
	if (device->connected && device->ask_ns == NEVER && !seat->asks)
		vote_set(device, seat->word);
}

/* Returns the time until the next turn. */
static uint64_t
device_turn(struct qdevice *device)
{
	struct sim *sim = device->client->sim;
	struct day *day = day_of(sim);
	struct day_node *node = &day->node[device->client->host];
	uint64_t next_ns = NEVER;

	(void) votequorum_dispatch(device->votes, CS_DISPATCH_ALL);
	if (sim->now_ns < device->poll_ns || dice_ppm(&sim->prng, 666666))
		device_talk(device, node);
	if (node->device_waits != (device->vote == WORD_NONE)) {
		node->device_waits = device->vote == WORD_NONE;
		progress_look(sim);
	}
	if (sim->now_ns >= device->poll_ns) {
		device->poll_ns = sim->now_ns + day->device_ns / 2;
		(void) votequorum_qdevice_poll(device->votes, DEVICE_NAME,
		    device->vote == WORD_YES, device->ring);
		return US_NS;
	}
	if (device->connected && !node->witness_cut && device->vote == WORD_NO
	    && node->seat.word == WORD_NO) {
		node->seat.may_vote = false;
		witness_turn(sim);
		if (node->seat.word == WORD_YES)
			return US_NS;
	}
	if (device->connected)
		next_ns = device->echo_ns + day->device_ns * (node->witness_cut ? 16 : 8) / 10;
	if (!node->witness_cut && device->ask_ns < next_ns)
		next_ns = device->ask_ns;
	if (device->poll_ns < next_ns)
		next_ns = device->poll_ns;
	return next_ns == NEVER ? NEVER : next_ns - sim->now_ns;
}

void
qdevice_life(struct client *client)
{
	votequorum_callbacks_t calls = { .votequorum_nodelist_notify_fn = on_nodes };
	struct qdevice device = { .client = client, .ask_ns = NEVER, .poll_ns = NEVER };
	uint64_t span_ns = US_NS;

	if (day_of(client->sim)->device_votes == 0)
		return;
	while (day_wait(client, dice(&client->sim->prng, MS_NS, 300 * MS_NS))
	    && votequorum_initialize(&device.votes, &calls) != CS_OK)
		;
	(void) votequorum_qdevice_register(device.votes, DEVICE_NAME);
	(void) votequorum_trackstart(device.votes, (uintptr_t) &device, CS_TRACK_CHANGES);
	while (day_wait(client, span_ns))
		span_ns = device_turn(&device);
	(void) votequorum_finalize(device.votes);
}
