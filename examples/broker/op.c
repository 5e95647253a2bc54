/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * An operation as bytes: the head, the name of the queue with its terminator, and the body.
 */
#include "broker.h"

/* The numbers are little-endian, because the nodes may have different processors. */
struct head {
	uint64_t broker, link, number;
	uint32_t body_size;
	uint16_t failure_count;
	uint8_t kind, name_size;
};

/* `bytes` has room for OP_BYTES_MAX.  Returns how many are used. */
size_t
op_encode(const struct op *op, char *bytes)
{
	const char *name = op->queue != NULL ? op->queue : "";
	struct head head = {
		htole64(op->broker), htole64(op->link), htole64(op->number),
		htole32((uint32_t) op->size), htole16(op->failure_count),
		(uint8_t) op->kind, (uint8_t) strlen(name)
	};
	char *body = mempcpy(mempcpy(bytes, &head, sizeof head), name, head.name_size + 1u);

	if (op->size > 0)
		memcpy(body, op->body, op->size);
	return (size_t) (body - bytes) + op->size;
}

/* `op` then points into `bytes`.  Returns how many it has, or 0 if they are not an operation. */
size_t
op_decode(struct op *op, const char *bytes, size_t size)
{
	struct head head;
	size_t body_at, body_size;

	if (size < sizeof head)
		return 0;
	memcpy(&head, bytes, sizeof head);
	body_at = sizeof head + head.name_size + 1;
	body_size = le32toh(head.body_size);
	if (head.kind > SAVED_EXPIRY || body_size > MESSAGE_BYTES_MAX || body_at + body_size > size
	    || bytes[body_at - 1] != '\0')
		return 0;
	*op = (struct op) {
		.kind = head.kind, .broker = le64toh(head.broker), .link = le64toh(head.link),
		.number = le64toh(head.number), .failure_count = le16toh(head.failure_count),
		.queue = bytes + sizeof head, .body = bytes + body_at, .size = body_size
	};
	return body_at + body_size;
}
