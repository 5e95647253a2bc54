/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The model of a process group promises only what cpg_overview(3) does.  At a partition each side
 * keeps a beginning of the messages, learns of the change at a time of its own, and gets the rest
 * of its own messages afterwards.
 */
#include <inttypes.h>
#include <stdio.h>

#include "test/replica/sim.h"

struct process processes[PROCESSES_MAX];
struct run run;

uint64_t
below(uint64_t limit)
{
	uint64_t x = run.random += UINT64_C(0x9e3779b97f4a7c15);

	x = (x ^ x >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
	x = (x ^ x >> 27) * UINT64_C(0x94d049bb133111eb);
	return (x ^ x >> 31) % limit;
}

/* Short and long times are equally likely. */
uint64_t
some_time_ns(void)
{
	return run.now_ns + below(MS_NS << below(10));
}

void
trace(const struct process *p, const char *text)
{
	if (run.tracing)
		printf("%6" PRIu64 " ms, process %td, ring %u, place %" PRIu64
		    ", voters %u+%u: %s\n", run.now_ns / MS_NS, p - processes, p->ring,
		    p->object.place, p->core.electorate.set[NEW].count,
		    p->core.electorate.set[OLD].count, text);
}

struct event *
queue_at(struct queue *queue, size_t index)
{
	return &queue->event[index % QUEUE_MAX];
}

void
queue_add(struct queue *queue, struct event event)
{
	if (queue->end - queue->first == QUEUE_MAX)
		run.failure = "progress: the replicas send without end";
	else
		*queue_at(queue, queue->end++) = event;
}

void
ring_send(uint32_t ring, struct event event, uint64_t at_ns)
{
	event.number = ++run.number;
	event.whole = true;
	if (run.byte_ns != 0) {
		run.link_free_ns = most(run.link_free_ns, run.now_ns) + event.len * run.byte_ns;
		at_ns = most(at_ns, run.link_free_ns);
	}
	EACH(p)
		event.whole &= p->ring == ring;
	EACH(p)
		event.whole |= p->ring == ring && p->alone;
	EACH(p)
		if (p->joined && p->ring == ring) {
			event.at_ns = at_ns + p->lag_ns + below(run.delay_ns);
			queue_add(&p->in, event);
		}
}

void
ring_change(uint32_t ring, uint64_t at_ns)
{
	struct event event = {};

	EACH(p)
		event.member_count += p->joined && p->ring == ring;
	ring_send(ring, event, at_ns);
}

/* The members of `ring` have just lost the others. */
static void
ring_cut(uint32_t ring)
{
	static struct queue rest;
	uint64_t cut = run.number - least(run.number, below(12));

	EACH(p) {
		if (!p->joined || p->ring != ring)
			continue;
		cut = most(cut, p->taken);
		for (size_t i = p->in.first; i < p->in.end; i++)
			if (queue_at(&p->in, i)->member_count != 0)
				cut = most(cut, queue_at(&p->in, i)->number);
	}
	rest.end = 0;
	EACH(p) {
		if (!p->joined || p->ring != ring)
			continue;
		rest.end = 0;
		while (p->in.end > p->in.first && queue_at(&p->in, p->in.end - 1)->number > cut)
			queue_add(&rest, *queue_at(&p->in, --p->in.end));
	}
	ring_change(ring, some_time_ns());
	while (rest.end > 0) {
		const struct event *event = queue_at(&rest, --rest.end);

		if (processes[event->sender].ring == ring || below(4) == 0)
			ring_send(ring, *event, run.now_ns);
	}
}

/* Rings first split into those that stay together, and these parts then merge. */
void
network_set(const uint32_t sides[])
{
	uint32_t before[PROCESSES_MAX] = {}, side_of_node[PROCESSES_MAX] = {};
	const uint32_t first = run.ring_serial + 1;

	memmove(run.sides, sides, sizeof run.sides);
	EACH(p)
		side_of_node[p->node] = p->alone ? PROCESSES_MAX + p->node : sides[p->node];
	EACH(p) {
		before[p - processes] = p->ring;
		p->ring = ++run.ring_serial;
		for (const struct process *q = processes; q < p; q++)
			if (before[q - processes] == before[p - processes]
			    && side_of_node[q->node] == side_of_node[p->node])
				p->ring = q->ring;
	}
	EACH(p) {
		bool lost = false;

		EACH(q)
			lost |= before[q - processes] == before[p - processes]
			    && q->ring != p->ring;
		if (lost && p->ring == first + (uint32_t) (p - processes))
			ring_cut(p->ring);
	}
	EACH(p) {
		bool merged = false;

		EACH(q)
			if (side_of_node[q->node] == side_of_node[p->node] && q->ring != p->ring) {
				q->ring = p->ring;
				merged = true;
			}
		if (merged)
			ring_change(p->ring, run.now_ns);
		trace(p, "The network changes.");
	}
}

void
daemon_send(struct process *p)
{
	while (p->out.first < p->out.end && run.now_ns >= p->frozen_ns && below(4) != 0)
		ring_send(p->ring, *queue_at(&p->out, p->out.first++), run.now_ns);
}

void
group_leave(struct process *p)
{
	daemon_send(p);
	if (p->joined) {
		p->joined = false;
		ring_change(p->ring, run.now_ns);
	}
	p->in.first = p->in.end = p->out.first = p->out.end = 0;
	p->back_ns = some_time_ns();
}

void
message_make_older(uint8_t *message, size_t len)
{
	struct reader body = { message, len };
	struct wire_hello says;
	struct wire_head head;

	if (!wire_get(&body, &head, sizeof head))
		return;
	if (head.type == WIRE_ROUND) {
		head.opener = 0;
		(void) wire_put(message, &head, sizeof head);
	} else if (head.type == WIRE_HELLO && wire_get(&body, &says, sizeof says)) {
		says.flags &= HELLO_NODES - 1;
		says.flags |= run.each_node ? HELLO_EACH_NODE : 0u;
		(void) wire_put(message + sizeof head, &says, sizeof says);
	}
}
