/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The predecessor sends the bypassed member the frames that it lacks, small ones in bundles.
 */
#include "exec/totem/internal.h"

#define BUNDLES_BYTES	(ARENA_BYTES / 2)

static void
bundle_send(struct totem *t, struct control *bundle, size_t to)
{
	const size_t len = TOTEM_HEADER_BYTES + buf_written(&bundle->body);

	if (bundle->frame == NULL)
		return;
	send_seal(t, bundle->frame, len, WIRE_BUNDLE, 0);
	(void) send_routed(t, totem_installed(t), to, bundle->frame, len);
	*bundle = (struct control) { .frame = NULL };
}

/* Returns false when the budget is spent. */
static bool
frame_serve(struct totem *t, struct control *bundle, size_t to, uint32_t seq, uint32_t *budget)
{
	struct ring *ring = totem_installed(t);
	struct store_frame frame;
	uint8_t *bytes = store_get(&ring->store, seq, &frame);
	const size_t len = frame.len - TOTEM_HEADER_BYTES;

	if (bundle->body.left < len + 2) {
		bundle_send(t, bundle, to);
		if (*budget == 0 || t->arena_used > BUNDLES_BYTES)
			return false;
		--*budget;
		if (2 * len + TOTEM_HEADER_BYTES < ring->pack_bytes)
			*bundle = send_begin(t, WIRE_BUNDLE, ring->pack_bytes - TOTEM_HEADER_BYTES);
	}
	send_seal_again(t, ring, bytes, frame.len);
	if (bundle->frame == NULL) {
		(void) send_routed(t, ring, to, bytes, frame.len);
	} else {
		buf_put_u16(&bundle->body, (uint16_t) len);
		buf_put_bytes(&bundle->body, bytes + TOTEM_HEADER_BYTES, len);
	}
	return true;
}

/* The frames of this visit are not packed yet, and will go to all members. */
void
supply_ahead(struct totem *t, size_t to, uint32_t first, uint32_t budget)
{
	const struct store *store = &totem_installed(t)->store;
	struct control bundle = { .frame = NULL };

	for (uint32_t seq = first; seq_le(seq, t->order.promised) && store_has(store, seq); seq++)
		if (!frame_serve(t, &bundle, to, seq, &budget))
			break;
	bundle_send(t, &bundle, to);
}

void
supply_on_request(struct totem *t, size_t to, const struct wire_report *request)
{
	const struct store *store = &totem_installed(t)->store;
	const struct wire_report answer = report_of(t, WIRE_FETCHED, request->number);
	uint32_t budget = least(request->amount, FETCH_BUDGET_MAX);
	struct control bundle = { .frame = NULL };

	for (const struct wire_run *run = request->run; run < request->run + request->run_count;
	    run++)
		for (uint32_t i = 0; i < run->count && store_has(store, run->first + i); i++)
			if (!frame_serve(t, &bundle, to, run->first + i, &budget))
				break;
	bundle_send(t, &bundle, to);
	(void) report_send(t, &answer, to);
}
