/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * How long this node's own messages take from sending to delivery here.  Not all messages are
 * measured, because at full load a daemon handles more than a million of them in a second.  A
 * message is measured when no other one is, and also each LATENCY_EACH-th.  So all messages of a
 * quiet node count, and at full load the sample does not depend on what delays the messages.
 */
#ifndef CORE_LATENCY_H
#define CORE_LATENCY_H
#include <stdint.h>

#define LATENCY_EACH		16u
#define LATENCY_SAMPLES		1024u	/* a power of two */
#define LATENCY_BUCKETS		26u	/* bucket N: less than 2^N us; the last one: all others */

struct latency_sample {
	uint64_t number;	/* as totem_submit_parts() gave it */
	uint64_t sent_ns;
	uint32_t seq;		/* of the frame with its end, after the message was numbered */
};

struct latency {
	struct latency_sample sample[LATENCY_SAMPLES];
	/* Counters of samples.  They follow each other, as the messages keep their order. */
	uint32_t sent, numbered, delivered;
	uint64_t bucket[LATENCY_BUCKETS];
	uint64_t count, sum_ns;
};

static inline void
latency_sent(struct latency *latency, uint64_t number, uint64_t now_ns)
{
	uint32_t waiting = latency->sent - latency->delivered;

	if ((waiting > 0 && number % LATENCY_EACH != 0) || waiting == LATENCY_SAMPLES)
		return;
	latency->sample[latency->sent++ % LATENCY_SAMPLES] = (struct latency_sample) {
	    .number = number, .sent_ns = now_ns };
}

static inline void
latency_numbered(struct latency *latency, uint64_t number, uint32_t seq)
{
	struct latency_sample *next = &latency->sample[latency->numbered % LATENCY_SAMPLES];

	if (latency->numbered == latency->sent || next->number != number)
		return;
	next->seq = seq;
	latency->numbered++;
}

/* Whether a message of this node in that frame ends a measurement. */
static inline bool
latency_is_due(const struct latency *latency, uint32_t seq)
{
	return latency->delivered != latency->numbered && (int32_t) (seq
	    - latency->sample[latency->delivered % LATENCY_SAMPLES].seq) >= 0;
}

static inline void
latency_delivered(struct latency *latency, uint32_t seq, uint64_t now_ns)
{
	while (latency_is_due(latency, seq)) {
		uint64_t sent_ns = latency->sample[latency->delivered++ % LATENCY_SAMPLES].sent_ns;
		uint64_t time_ns = now_ns > sent_ns ? now_ns - sent_ns : 0;
		uint32_t at = 0;

		while (at < LATENCY_BUCKETS - 1 && time_ns >= UINT64_C(1000) << at)
			at++;
		latency->bucket[at]++;
		latency->count++;
		latency->sum_ns += time_ns;
	}
}

/* The numbers of frames begin anew, and all messages of the old ring were delivered. */
static inline void
latency_ring_changed(struct latency *latency)
{
	latency->delivered = latency->numbered;
}
#endif
