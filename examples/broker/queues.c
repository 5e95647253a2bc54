/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The replicated state: the queues, and the brokers that are alive.  Each change depends on nothing
 * but the state and the operation: no clock, no option and no client.  So brokers that apply the
 * same operations in the same order have the same state.
 */
#include "broker.h"

#define QUEUES_MAX 1000
#define QUEUE_FULL_BYTES (32u << 20)	/* A queue of this size gives no more credit. */
#define STORED_BYTES_MAX (256u << 20)	/* of all queues; further messages are rejected */
#define MESSAGE_OVERHEAD_BYTES 64	/* not sizeof, which differs between processors */
#define SILENT_TICKS_MAX (3000 / BEAT_MS)

/* A message keeps its place while a consumer holds it.  A queue exists while it has messages. */
struct queue {
	LIST_ENTRY(queue) entry;
	TAILQ_HEAD(messages, message) messages;
	size_t count, bytes;
	uint64_t expiry_ms;	/* No message expires earlier; 0: none expires. */
	char name[NAME_BYTES_MAX + 1];
};

struct broker {
	LIST_ENTRY(broker) entry;
	uint64_t id, silent_ticks;
};

static LIST_HEAD(, queue) queues;
static LIST_HEAD(, broker) brokers;
static size_t queue_count, stored_bytes;
static uint64_t last_id;

static struct queue *
queue_find(const char *name)
{
	struct queue *queue;

	LIST_FOREACH(queue, &queues, entry)
		if (strcmp(queue->name, name) == 0)
			break;
	return queue;
}

static struct message *
message_add(struct queue *queue, const struct op *op, uint64_t id)
{
	struct message *message = resize(NULL, sizeof *message + op->size);

	if (queue == NULL) {
		queue = memset(resize(NULL, sizeof *queue), 0, sizeof *queue);
		snprintf(queue->name, sizeof queue->name, "%s", op->queue);
		TAILQ_INIT(&queue->messages);
		LIST_INSERT_HEAD(&queues, queue, entry);
		queue_count++;
	}
	*message = (struct message) { .id = id, .size = op->size };
	memcpy(message->body, op->body, op->size);
	TAILQ_INSERT_TAIL(&queue->messages, message, entry);
	queue->count++;
	queue->bytes += op->size;
	stored_bytes += MESSAGE_OVERHEAD_BYTES + op->size;
	return message;
}

static void
message_remove(struct queue *queue, struct message *message)
{
	TAILQ_REMOVE(&queue->messages, message, entry);
	queue->bytes -= message->size;
	stored_bytes -= MESSAGE_OVERHEAD_BYTES + message->size;
	free(message);
	if (--queue->count == 0) {
		LIST_REMOVE(queue, entry);
		queue_count--;
		free(queue);
	}
}

static void
queue_expiry_note(struct queue *queue, uint64_t expiry_ms)
{
	if (expiry_ms != 0 && (queue->expiry_ms == 0 || expiry_ms < queue->expiry_ms))
		queue->expiry_ms = expiry_ms;
}

/* A message that a consumer holds stays until that has settled it.  The queue may end here. */
static void
queue_expire(struct queue *queue, uint64_t time_ms)
{
	struct message *message, *next;

	if (queue->expiry_ms == 0 || queue->expiry_ms > time_ms)
		return;
	queue->expiry_ms = 0;
	for (message = TAILQ_FIRST(&queue->messages); message != NULL; message = next) {
		next = TAILQ_NEXT(message, entry);
		if (message->broker == 0 && message_has_expired(message, time_ms))
			message_remove(queue, message);
		else
			queue_expiry_note(queue, message->expiry_ms);
	}
}

static void
message_release(struct message *message, bool has_failed)
{
	message->broker = message->link = 0;
	if (has_failed && message->failure_count < UINT16_MAX)
		message->failure_count++;
}

/* Releases what one link of a broker holds, or with link 0 what all its links hold. */
static void
queue_release(struct queue *queue, uint64_t broker, uint64_t link)
{
	struct message *message;

	TAILQ_FOREACH(message, &queue->messages, entry)
		if (message->broker == broker && (link == 0 || message->link == link))
			message_release(message, true);
}

/* Returns the first message from `message` on that nobody holds and the link has not refused. */
static struct message *
message_to_give(struct message *message, const struct op *take)
{
	for (; message != NULL; message = TAILQ_NEXT(message, entry)) {
		uint64_t id = htole64(message->id);
		bool is_free = message->broker == 0;

		for (size_t at = 0; is_free && at + sizeof id <= take->size; at += sizeof id)
			is_free = memcmp(take->body + at, &id, sizeof id) != 0;
		if (is_free)
			break;
	}
	return message;
}

static struct broker *
broker_heard(uint64_t id)
{
	struct broker *broker;

	LIST_FOREACH(broker, &brokers, entry)
		if (broker->id == id)
			break;
	if (broker == NULL) {
		broker = resize(NULL, sizeof *broker);
		broker->id = id;
		LIST_INSERT_HEAD(&brokers, broker, entry);
	}
	broker->silent_ticks = 0;
	return broker;
}

/* --- operations ------------------------------------------------------------------------------- */

static void
apply_expiry(const struct op *op)
{
	struct queue *queue = op->number != 0 ? queue_find(op->queue) : NULL;

	if (queue == NULL)
		return;
	TAILQ_LAST(&queue->messages, messages)->expiry_ms = op->number;
	queue_expiry_note(queue, op->number);
}

static void
apply_put(struct queue *queue, const struct op *op, bool is_ours)
{
	const char *refusal = NULL;

	if (stored_bytes + op->size > STORED_BYTES_MAX)
		refusal = "The memory for messages is full.";
	else if (queue == NULL && queue_count == QUEUES_MAX)
		refusal = "There are too many queues.";
	if (refusal == NULL) {
		message_add(queue, op, ++last_id);
		apply_expiry(op);
	}
	if (is_ours)
		producer_answer(op->link, refusal);
}

static void
apply_take(struct queue *queue, const struct op *op, bool is_ours)
{
	struct message *message = queue != NULL ? TAILQ_FIRST(&queue->messages) : NULL;
	uint64_t count = 0;

	broker_heard(op->broker);
	for (; count < op->number && (message = message_to_give(message, op)) != NULL; count++) {
		message->broker = op->broker;
		message->link = op->link;
		if (is_ours)
			consumer_send(op->link, message);
		message = TAILQ_NEXT(message, entry);
	}
	if (is_ours)
		consumer_taken(op->link, count < op->number);
}

/* A link that has lost the message in the meantime has no say in it. */
static void
apply_settle(struct queue *queue, const struct op *op)
{
	struct message *message = queue != NULL ? TAILQ_FIRST(&queue->messages) : NULL;

	while (message != NULL && message->id < op->number)
		message = TAILQ_NEXT(message, entry);
	if (message == NULL || message->id != op->number || message->broker != op->broker
	    || message->link != op->link)
		return;
	if (op->kind == OP_REMOVE)
		message_remove(queue, message);
	else
		message_release(message, op->kind == OP_FAIL);
}

/* Time is an operation like the others, so all brokers give up a silent one at the same place. */
static void
apply_tick(uint64_t time_ms)
{
	struct broker *broker, *next;
	struct queue *queue, *next_queue;

	for (queue = LIST_FIRST(&queues); queue != NULL; queue = next_queue) {
		next_queue = LIST_NEXT(queue, entry);
		queue_expire(queue, time_ms);
	}
	for (broker = LIST_FIRST(&brokers); broker != NULL; broker = next) {
		next = LIST_NEXT(broker, entry);
		if (++broker->silent_ticks <= SILENT_TICKS_MAX)
			continue;
		LIST_FOREACH(queue, &queues, entry)
			queue_release(queue, broker->id, 0);
		cluster_expired(broker->id);
		LIST_REMOVE(broker, entry);
		free(broker);
	}
}

static void
op_apply(const struct op *op, bool is_ours)
{
	struct queue *queue = queue_find(op->queue);
	struct message *message;

	switch (op->kind) {
	case OP_PUT:
		apply_put(queue, op, is_ours);
		break;
	case OP_TAKE:
		apply_take(queue, op, is_ours);
		break;
	case OP_REMOVE:
	case OP_RELEASE:
	case OP_FAIL:
		apply_settle(queue, op);
		break;
	case OP_DETACH:
		if (queue != NULL)
			queue_release(queue, op->broker, op->link);
		break;
	case OP_BEAT:
		broker_heard(op->broker);
		break;
	case OP_TICK:
		apply_tick(op->number);
		break;
	case SAVED_BROKER:
		broker_heard(op->broker)->silent_ticks = op->number;
		break;
	case SAVED_MESSAGE:
		message = message_add(queue, op, op->number);
		message->broker = op->broker;
		message->link = op->link;
		message->failure_count = op->failure_count;
		break;
	case SAVED_LAST_ID:
		last_id = op->number;
		break;
	case SAVED_EXPIRY:
		apply_expiry(op);
		break;
	}
}

/* Applies a command or a snapshot.  With `is_ours` this broker has submitted it, and links.c gets
 * the results.  Returns false at the first bytes that are not an operation. */
bool
queues_apply(const char *bytes, size_t size, bool is_ours)
{
	struct op op;
	size_t used;

	for (; (used = op_decode(&op, bytes, size)) > 0; bytes += used, size -= used)
		op_apply(&op, is_ours);
	return size == 0;
}

/* --- snapshots -------------------------------------------------------------------------------- */

static void
op_save(FILE *file, struct op op)
{
	static char bytes[OP_BYTES_MAX];

	fwrite(bytes, 1, op_encode(&op, bytes), file);
}

bool
queues_save(FILE *file)
{
	const struct broker *broker;
	const struct queue *queue;
	const struct message *message;

	op_save(file, (struct op) { .kind = SAVED_LAST_ID, .number = last_id });
	LIST_FOREACH(broker, &brokers, entry)
		op_save(file, (struct op) {
			.kind = SAVED_BROKER, .broker = broker->id, .number = broker->silent_ticks
		});
	LIST_FOREACH(queue, &queues, entry)
		TAILQ_FOREACH(message, &queue->messages, entry) {
			op_save(file, (struct op) {
				.kind = SAVED_MESSAGE, .queue = queue->name, .number = message->id,
				.broker = message->broker, .link = message->link,
				.failure_count = message->failure_count,
				.body = message->body, .size = message->size
			});
			if (message->expiry_ms != 0)
				op_save(file, (struct op) { .kind = SAVED_EXPIRY,
				    .queue = queue->name, .number = message->expiry_ms });
		}
	return fflush(file) == 0 && !ferror(file);
}

void
queues_clear(void)
{
	struct broker *broker;
	struct queue *queue;

	while ((queue = LIST_FIRST(&queues)) != NULL)
		message_remove(queue, TAILQ_FIRST(&queue->messages));
	while ((broker = LIST_FIRST(&brokers)) != NULL) {
		LIST_REMOVE(broker, entry);
		free(broker);
	}
}

/* --- questions, which change nothing ---------------------------------------------------------- */

size_t queue_limit = 10000;

size_t
queue_room(const char *name)
{
	const struct queue *queue = queue_find(name);

	if (queue == NULL)
		return queue_limit;
	return queue->bytes < QUEUE_FULL_BYTES ? queue_limit - MIN(queue->count, queue_limit) : 0;
}

bool
queue_can_give(const struct op *take)
{
	struct queue *queue = queue_find(take->queue);

	return queue != NULL && message_to_give(TAILQ_FIRST(&queue->messages), take) != NULL;
}
