/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes one ring core with two links, and the file of promises with which it starts.  Three nodes
 * form a ring once, and their inputs are recorded.  Each execution replays those of one node, and
 * changes or repeats frames.  This is much faster than the whole cluster of the target totem.
 */
#include "exec/totem/wire/wire.h"
#include "test/fuzz/input.h"

#define NODES		3u
#define EVENTS		64u	/* of one node */
#define FLYING_MAX	1024u
#define FRAME_BYTES	1472u
#define START_NS	UINT64_C(1000000000000)

struct event {
	uint64_t at_ns;
	uint32_t node;		/* index of the receiver */
	size_t len;		/* 0: a timer */
	uint8_t frame[FRAME_BYTES];
};

static struct event recorded[NODES][EVENTS], flying[FLYING_MAX];
static size_t flying_count;
static bool is_recorded;

static void
frame_send(const struct totem_output *output, uint64_t now_ns)
{
	FUZZ_REQUIRE(output->len <= FRAME_BYTES);
	for (size_t i = 0; i < output->to_count && !is_recorded; i++) {
		struct event *event = &flying[flying_count++];

		FUZZ_REQUIRE(flying_count < FLYING_MAX);
		*event = (struct event) { now_ns + 100000, output->to[i] - 1, output->len, {} };
		memcpy(event->frame, output->data, output->len);
	}
}

/* Each node sends a message in each new ring. */
static void
outputs_take(struct totem *totem, uint64_t now_ns)
{
	struct totem_output output;
	uint64_t ring_seq = 0;
	bool opens = false;

	for (size_t count = 0; totem_output(totem, &output); count++) {
		FUZZ_REQUIRE(count < 100000);
		if (output.kind == TOTEM_SEND)
			frame_send(&output, now_ns);
		else if (output.kind == TOTEM_RESERVE)
			ring_seq = output.ring_seq;
		else if (output.kind == TOTEM_DELIVER)
			totem_join(totem, &output);
		else if (output.kind == TOTEM_CONFIGURATION)
			opens = output.config.kind == TOTEM_REGULAR;
	}
	if (ring_seq != 0) {
		totem_reserved(totem, now_ns, ring_seq);
		outputs_take(totem, now_ns);
	}
	if (opens) {
		totem_app_open(totem, now_ns);
		outputs_take(totem, now_ns);
		(void) totem_submit_parts(totem, now_ns, TOTEM_QUEUE_APP, TOTEM_AGREED,
		    &(struct totem_part) { "message", 7 }, 1, nullptr);
		outputs_take(totem, now_ns);
	}
}

static struct totem *
node_start(uint32_t node, struct totem_promises *promises)
{
	const uint32_t peers[] = { (node + 1) % NODES + 1, (node + 2) % NODES + 1 };
	const struct totem_config config = {
		.node_id = node + 1, .incarnation = 1, .seed = node, .seq_first = 1,
		.frame_bytes_max = FRAME_BYTES, .links.link = { { 1500, 28, 0 }, { 1500, 28, 0 } },
		.peers = peers, .peer_count = NODES - 1, .promises = promises,
	};
	struct totem *totem;

	FUZZ_REQUIRE(totem_new(&config, &totem) == 0);
	totem_start(totem, START_NS);
	outputs_take(totem, START_NS);
	return totem;
}

static void
feed(struct totem *totem, uint64_t now_ns, const uint8_t *frame, size_t len)
{
	if (len > 0) {
		(void) totem_datagram(totem, now_ns, frame, len, nullptr);
		outputs_take(totem, now_ns);
		totem_settle(totem, now_ns);
	} else {
		totem_expire(totem, now_ns);
	}
	outputs_take(totem, now_ns);
}

static void
record(void)
{
	struct totem *totem[NODES];
	size_t count[NODES] = {}, next = 0;
	uint64_t now_ns = START_NS;

	for (uint32_t i = 0; i < NODES; i++)
		totem[i] = node_start(i, nullptr);
	for (size_t turn = 0; count[0] < EVENTS || count[1] < EVENTS || count[2] < EVENTS; turn++) {
		struct event event = { .at_ns = UINT64_MAX };

		FUZZ_REQUIRE(turn < FLYING_MAX);
		for (uint32_t i = 0; i < NODES; i++)
			if (totem_deadline(totem[i]) < event.at_ns)
				event = (struct event) { totem_deadline(totem[i]), i, 0, {} };
		if (next < flying_count && flying[next].at_ns <= event.at_ns)
			event = flying[next++];
		now_ns = event.at_ns = event.at_ns > now_ns ? event.at_ns : now_ns;
		if (count[event.node] < EVENTS)
			recorded[event.node][count[event.node]++] = event;
		feed(totem[event.node], now_ns, event.frame, event.len);
	}
	for (uint32_t i = 0; i < NODES; i++) {
		FUZZ_REQUIRE(totem_state(totem[i]) == TOTEM_OPERATIONAL);
		(void) totem_free(totem[i]);
	}
	is_recorded = true;
}

/* The changed frame gets its length and checksum, and a counter that the node has not seen. */
static void
forged_feed(struct totem *totem, uint64_t now_ns, const struct event *event, struct input *in)
{
	size_t len = event->len;
	uint8_t *frame = input_changed(in, event->frame, &len);
	struct wire_header header;

	if (len >= TOTEM_HEADER_BYTES) {
		struct buf_writer length = buf_writer(frame + 8, 4);

		buf_put_u32(&length, (uint32_t) len);
	}
	if (wire_open(frame, len, true, &header) == TOTEM_ACCEPTED) {
		uint32_t step;

		header.sealed = false;
		header.flags ^= (uint16_t) input_number(in, 1);
		step = input_number(in, 1);
		header.counter += step;
		header.flags ^= (uint16_t) (step / 64 * WIRE_FLAG_BRIDGED);
		header.third = (header.flags & (WIRE_FLAG_RELAY | WIRE_FLAG_BRIDGED)) != 0
		    ? 1 + step % (NODES + 1) : 0;
		wire_seal(frame, len, &header);
	}
	feed(totem, now_ns, frame, len);
	free(frame);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static struct totem_promises promises;
	struct input in = { data, len };
	const uint32_t what = input_number(&in, 1), node = what % NODES;
	const struct event *events = recorded[node];
	uint64_t now_ns = START_NS;
	struct totem *totem;
	size_t next = 0;

	if (!is_recorded)
		record();
	memset(&promises, 0, sizeof promises);
	for (size_t i = 0; i < what / 64 * sizeof promises.entry[0]; i++)
		((uint8_t *) &promises)[i] = (uint8_t) input_number(&in, 1);
	totem = node_start(node, &promises);
	for (size_t i = 0; i < 8 && in.left > 0; i++) {
		const uint32_t step = input_number(&in, 1);

		for (size_t k = 0; k < step % EVENTS && next < EVENTS; k++, next++) {
			now_ns = events[next].at_ns;
			feed(totem, now_ns, events[next].frame, events[next].len);
		}
		if (step < 128 && next < EVENTS)
			forged_feed(totem, now_ns = events[next].at_ns, &events[next], &in);
		else
			forged_feed(totem, now_ns, &events[input_number(&in, 1) % EVENTS], &in);
		next += step < 64 && next < EVENTS;
	}
	(void) totem_promised_ns(totem);
	(void) totem_free(totem);
	return 0;
}
