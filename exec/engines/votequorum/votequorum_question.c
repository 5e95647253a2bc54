/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The request for a prediction: it collects what this daemon knows, and changes nothing.
 */
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

#include "exec/engines/votequorum/votequorum_engine.h"
#include "exec/engines/votequorum/votequorum_predict.h"

struct question {
	struct vq_present present;
	char steps[];			/* a copy, which the client cannot change */
};

static void
ended_collect(const struct vq *vq, size_t place, struct vq_voters *ended)
{
	if (vq->ring.member[place].node_id == vq->own_id) {
		*ended = vq_nodes_ended(vq);
		return;
	}
	for (size_t i = 0; i < vq->node_count; i++) {
		if (vq->node[i].end_seen[place] != 0)
			vq_voter_set(ended, vq->node[i].node_id, vq->node[i].end_seen[place] - 1u);
	}
}

static void
present_collect(const struct vq *vq, struct vq_present *present)
{
	const uint32_t able = vq_forecast_able(vq);

	present->ring = &vq->ring;
	present->settings = &vq->settings;
	present->own_id = vq->own_id;
	present->shrink_due = vq->shrink_due;
	present->keys_used = vq->keys_used;
	for (size_t place = 0; place < vq->ring.count; place++)
		ended_collect(vq, place, &present->ended[place]);
	for (uint32_t place = 0; place < vq->claim.head.count; place++) {
		if ((able >> place & 1) != 0)
			vq_voter_set(&present->able, vq->claim.head.node_id[place], 0);
	}
	for (size_t i = 0; i < vq->node_count; i++) {
		if (vq->node[i].has_stored)
			vq_voter_set(&present->storing, vq->node[i].node_id, 0);
	}
	(void) vq_stored_decode(vq->disk.data, vq->disk.len, &present->stored);
}

void
vq_question_answer(const struct vq *vq, struct vq_client *client, const struct cs_request *request)
{
	struct vq_wire_prediction answer;
	struct question *question;
	size_t bytes;

	if (!vq->active) {
		vq_reply(vq, client, CS_ERR_TRY_AGAIN);
		return;
	}
	question = ckd_add(&bytes, request->len, sizeof *question + 1) ? nullptr : calloc(1, bytes);
	if (question == nullptr) {
		vq_reply(vq, client, CS_ERR_NO_MEMORY);
		return;
	}
	if (request->len > 0)
		memcpy(question->steps, request->data, request->len);
	present_collect(vq, &question->present);
	answer = vq_predict(&question->present, question->steps);
	free(question);
	vq->ops->reply(vq->host, client->conn, &answer, sizeof answer);
}
