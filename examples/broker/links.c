/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Producers and consumers, which AMQP calls links.  This file never changes a queue.  It turns what
 * a client does into an operation, and answers the client when queues.c has applied it.
 */
#include "broker.h"

#include <inttypes.h>

#define LINKS_MAX 1024
#define WINDOW 1000		/* unsettled messages of a producer, unsent ones of a consumer */
#define REFUSED_MAX 256
#define DYNAMIC_PREFIX "$dynamic-"
#define DYNAMIC_TTL_MS 60000	/* Replies expire, because their client may have gone. */
#define PRECONDITION_FAILED "amqp:precondition-failed"
#define NOT_DURABLE "Durable messages need brokers that all run with --directory."

struct link {
	uint64_t id;		/* never used again; id % LINKS_MAX is the place in the table */
	pn_link_t *amqp;
	char queue[NAME_BYTES_MAX + 1];
	bool is_open;
	bool is_taking;		/* An OP_TAKE is under way. */
	pn_delivery_t *oldest, *newest;	/* with an OP_PUT under way, chained by their contexts */
	size_t refused_count;
	uint64_t refused[REFUSED_MAX];	/* messages that are "undeliverable here", little-endian */
};

static struct link *links[LINKS_MAX];
static size_t link_count;	/* The places from here on were never used. */

/* Returns NULL if the link has ended while its operation was under way. */
static struct link *
link_find(uint64_t id)
{
	struct link *link = links[id % LINKS_MAX];

	return link != NULL && link->id == id && link->is_open ? link : NULL;
}

static void
link_submit(const struct link *link, struct op op)
{
	op.link = link->id;
	op.queue = link->queue;
	cluster_submit(&op);
}

/* The consumer's unsettled messages go back into the queue. */
static void
link_stop(struct link *link)
{
	if (link->is_open && pn_link_is_sender(link->amqp))
		link_submit(link, (struct op) { .kind = OP_DETACH });
	link->is_open = false;
}

static void
link_fail(struct link *link, const char *error, const char *format, int limit)
{
	link_stop(link);
	pn_condition_format(pn_link_condition(link->amqp), error, format, limit);
	pn_link_close(link->amqp);
}

/* Returns false if the table is full. */
bool
link_begin(pn_link_t *amqp)
{
	static uint64_t serial;
	pn_terminus_t *source = pn_link_remote_source(amqp), *target = pn_link_remote_target(amqp);
	pn_terminus_t *node = pn_link_is_sender(amqp) ? source : target;
	const char *name = pn_terminus_get_address(node);
	char dynamic[NAME_BYTES_MAX + 1];
	struct link *link;
	size_t place = 0;

	while (place < LINKS_MAX && links[place] != NULL)
		place++;
	if (place == LINKS_MAX)
		return false;
	link_count = MAX(link_count, place + 1);
	link = links[place] = resize(NULL, sizeof *link);
	*link = (struct link) { .id = ++serial * LINKS_MAX + place, .amqp = amqp };
	pn_link_set_context(amqp, link);
	pn_link_set_max_message_size(amqp, MESSAGE_BYTES_MAX);
	pn_link_set_snd_settle_mode(amqp, pn_link_remote_snd_settle_mode(amqp));
	pn_link_open(amqp);
	if (pn_terminus_is_dynamic(node)) {
		snprintf(dynamic, sizeof dynamic, DYNAMIC_PREFIX "%016" PRIx64, random_id());
		name = dynamic;
	}
	if (name == NULL || name[0] == '\0' || strlen(name) > NAME_BYTES_MAX) {
		link_fail(link, "amqp:invalid-field",
		    "The address must be the name of a queue, of 1 to %d bytes.", NAME_BYTES_MAX);
	} else if (pn_terminus_get_distribution_mode(source) == PN_DIST_MODE_COPY
	    || pn_data_size(pn_terminus_filter(source)) > 1) {
		link_fail(link, "amqp:not-implemented", "Queues cannot be browsed or filtered.", 0);
	} else {
		pn_terminus_copy(pn_link_source(amqp), source);
		pn_terminus_copy(pn_link_target(amqp), target);
		pn_terminus_set_address(node == source ? pn_link_source(amqp)
		    : pn_link_target(amqp), name);
		snprintf(link->queue, sizeof link->queue, "%s", name);
		link->is_open = true;
	}
	return true;
}

static void
link_end(struct link *link)
{
	if (link == NULL)
		return;
	link_stop(link);
	pn_link_set_context(link->amqp, NULL);
	links[link->id % LINKS_MAX] = NULL;
	free(link);
}

void
link_detach(pn_link_t *amqp, bool is_closed)
{
	link_end(pn_link_get_context(amqp));
	if (is_closed)
		pn_link_close(amqp);
	else
		pn_link_detach(amqp);
	pn_link_free(amqp);
}

/* Ends the links of one session, or with NULL those of the whole connection. */
void
links_end(pn_connection_t *connection, const pn_session_t *session)
{
	for (pn_link_t *amqp = pn_link_head(connection, 0); amqp; amqp = pn_link_next(amqp, 0))
		if (session == NULL || pn_link_session(amqp) == session)
			link_end(pn_link_get_context(amqp));
}

/* --- producers -------------------------------------------------------------------------------- */

/* Credit is the number of messages that the producer may send.  A full queue gives none. */
static void
producer_turn(struct link *link)
{
	int room = (int) MIN(queue_room(link->queue), WINDOW);
	int credit = room - pn_link_credit(link->amqp) - pn_link_unsettled(link->amqp);

	if (credit > 0)
		pn_link_flow(link->amqp, credit);
}

static void
delivery_end(pn_delivery_t *delivery, const char *error, const char *refusal)
{
	if (refusal != NULL)
		pn_condition_format(pn_disposition_condition(pn_delivery_local(delivery)), error,
		    "%s", refusal);
	pn_delivery_update(delivery, refusal != NULL ? PN_REJECTED : PN_ACCEPTED);
	pn_delivery_settle(delivery);
}

static uint64_t
expiry_choose(const struct link *link, const struct header *header)
{
	const bool is_dynamic = strncmp(link->queue, DYNAMIC_PREFIX, strlen(DYNAMIC_PREFIX)) == 0;

	if (!(header->has_ttl || is_dynamic) || !cluster_knows_expiry())
		return 0;
	return wall_ms() + (header->has_ttl ? header->ttl_ms : DYNAMIC_TTL_MS);
}

/* The message stays unsettled until producer_answer(). */
static void
producer_put(struct link *link, pn_delivery_t *delivery, const char *body, size_t size)
{
	const struct header header = header_read(body, size);

	if (header.is_durable && !cluster_is_durable()) {
		/* A producer that has settled the message would not see the rejection. */
		if (pn_delivery_settled(delivery))
			link_fail(link, PRECONDITION_FAILED, NOT_DURABLE, 0);
		delivery_end(delivery, PRECONDITION_FAILED, NOT_DURABLE);
		return;
	}
	if (link->oldest == NULL)
		link->oldest = delivery;
	else
		pn_delivery_set_context(link->newest, delivery);
	link->newest = delivery;
	link_submit(link, (struct op) {
		.kind = OP_PUT, .number = expiry_choose(link, &header), .body = body, .size = size
	});
}

/* A message or a part of it has arrived. */
static void
producer_receive(struct link *link, pn_delivery_t *delivery)
{
	static char body[MESSAGE_BYTES_MAX];
	size_t size = pn_delivery_pending(delivery);

	if (link->is_open && size > MESSAGE_BYTES_MAX)
		link_fail(link, "amqp:link:message-size-exceeded",
		    "A message may have at most %d bytes.", MESSAGE_BYTES_MAX);
	if (link->is_open && pn_link_credit(link->amqp) <= 0)
		link_fail(link, "amqp:link:transfer-limit-exceeded",
		    "A message was sent without credit.", 0);
	if (!link->is_open || pn_delivery_aborted(delivery)) {
		/* Proton would collect all that the client still sends. */
		while (pn_link_recv(link->amqp, body, sizeof body) > 0)
			continue;
		if (!pn_delivery_partial(delivery) || pn_delivery_aborted(delivery))
			pn_delivery_settle(delivery);
	} else if (!pn_delivery_partial(delivery)) {
		pn_link_recv(link->amqp, body, size);
		pn_link_advance(link->amqp);
		producer_put(link, delivery, body, size);
	}
}

/* Operations are applied in the order of their submission, so this is the oldest message. */
void
producer_answer(uint64_t id, const char *refusal)
{
	struct link *link = link_find(id);
	pn_delivery_t *delivery = link != NULL ? link->oldest : NULL;

	if (delivery == NULL)
		return;
	link->oldest = pn_delivery_get_context(delivery);
	delivery_end(delivery, LIMIT_EXCEEDED, refusal);
}

/* --- consumers -------------------------------------------------------------------------------- */

/* Our copy of the queue only tells whether it is worth asking.  The order of the operations decides
 * which consumer gets a message. */
static void
consumer_turn(struct link *link)
{
	int wanted = MIN(pn_link_credit(link->amqp), WINDOW - pn_link_queued(link->amqp));
	struct op take = {
		.kind = OP_TAKE, .queue = link->queue, .number = (uint64_t) wanted,
		.body = (const char *) link->refused, .size = link->refused_count * sizeof(uint64_t)
	};

	if (link->is_taking || wanted <= 0)
		return;
	link->is_taking = pn_link_get_drain(link->amqp) || queue_can_give(&take);
	if (link->is_taking)
		link_submit(link, take);
}

/* A consumer that drains wants to hear that there is nothing more. */
void
consumer_taken(uint64_t id, bool is_exhausted)
{
	struct link *link = link_find(id);

	if (link == NULL)
		return;
	link->is_taking = false;
	if (is_exhausted)
		pn_link_drained(link->amqp);
}

/* The message is now held by this link.  The tag of the delivery is the id of the message. */
void
consumer_send(uint64_t id, const struct message *message)
{
	struct link *link = link_find(id);
	pn_delivery_t *delivery;
	uint64_t time_ms = message->expiry_ms != 0 ? wall_ms() : 0;
	size_t skip;

	if (link == NULL)
		return;
	/* It may have expired since the last tick. */
	if (message_has_expired(message, time_ms)) {
		link_submit(link, (struct op) { .kind = OP_REMOVE, .number = message->id });
		return;
	}
	delivery = pn_delivery(link->amqp,
	    pn_dtag((const char *) &message->id, sizeof message->id));
	skip = header_send(link->amqp, message, time_ms);
	pn_link_send(link->amqp, message->body + skip, message->size - skip);
	pn_link_advance(link->amqp);
	if (pn_link_snd_settle_mode(link->amqp) == PN_SND_SETTLED) {
		link_submit(link, (struct op) { .kind = OP_REMOVE, .number = message->id });
		pn_delivery_settle(delivery);
	} else {
		pn_delivery_set_context(delivery, link);
	}
}

/* The consumer has told what became of a message.  To settle without an outcome is to accept. */
static void
consumer_settle(struct link *link, pn_delivery_t *delivery)
{
	uint64_t outcome = pn_delivery_remote_state(delivery);
	pn_disposition_t *details = pn_delivery_remote(delivery);
	struct op op = { .kind = OP_REMOVE };

	if (outcome == PN_RELEASED)
		op.kind = OP_RELEASE;
	else if (outcome == PN_MODIFIED)
		op.kind = pn_disposition_is_failed(details) ? OP_FAIL : OP_RELEASE;
	else if (outcome != PN_ACCEPTED && outcome != PN_REJECTED && !pn_delivery_settled(delivery))
		return;
	memcpy(&op.number, pn_delivery_tag(delivery).start, sizeof op.number);
	link_submit(link, op);
	if (outcome == PN_MODIFIED && pn_disposition_is_undeliverable(details)) {
		if (link->refused_count < REFUSED_MAX)
			link->refused[link->refused_count++] = htole64(op.number);
		else
			link_fail(link, LIMIT_EXCEEDED,
			    "A link may declare at most %d messages undeliverable.", REFUSED_MAX);
	}
	pn_delivery_set_context(delivery, NULL);
	pn_delivery_settle(delivery);
}

/* --- both ------------------------------------------------------------------------------------- */

void
link_delivery(pn_delivery_t *delivery)
{
	struct link *link = pn_link_get_context(pn_delivery_link(delivery));

	if (link == NULL)
		return;
	if (pn_delivery_readable(delivery))
		producer_receive(link, delivery);
	else if (link->is_open && pn_delivery_get_context(delivery) == link)
		consumer_settle(link, delivery);
}

void
links_turn(void)
{
	for (size_t i = 0; i < link_count; i++) {
		if (links[i] == NULL || !links[i]->is_open)
			continue;
		if (pn_link_is_sender(links[i]->amqp))
			consumer_turn(links[i]);
		else
			producer_turn(links[i]);
	}
}
