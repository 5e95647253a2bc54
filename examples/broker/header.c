/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The header section, which is the only part of a message that the broker reads or changes.
 */
#include "broker.h"

#include <proton/message.h>

#define HEADER_BYTES_MAX 128
#define HEADER_CODE 0x70
#define HEADER_NAME "amqp:header:list"

static bool
descriptor_is_header(pn_data_t *data)
{
	pn_bytes_t name = pn_data_get_symbol(data);

	return pn_data_get_ulong(data) == HEADER_CODE || (name.size == strlen(HEADER_NAME)
	    && memcmp(name.start, HEADER_NAME, name.size) == 0);
}

/* The fields are a list that begins with durable, priority and ttl. */
struct header
header_read(const char *bytes, size_t size)
{
	static pn_data_t *data;
	struct header header = { 0 };
	ssize_t used;

	/* Another section with a descriptor of one byte needs no decoding. */
	if (size < 3 || (bytes[1] == 0x53 && bytes[2] != HEADER_CODE))
		return header;
	if (data == NULL && (data = pn_data(0)) == NULL)
		die("out of memory");
	pn_data_clear(data);
	used = pn_data_decode(data, bytes, MIN(size, HEADER_BYTES_MAX));
	pn_data_rewind(data);
	if (used <= 0 || !pn_data_next(data) || !pn_data_is_described(data) || !pn_data_enter(data)
	    || !pn_data_next(data) || !descriptor_is_header(data) || !pn_data_next(data))
		return header;
	header.size = (size_t) used;
	pn_data_enter(data);
	header.is_durable = pn_data_next(data) && pn_data_get_bool(data);
	pn_data_next(data);
	header.has_ttl = pn_data_next(data) && pn_data_type(data) == PN_UINT;
	header.ttl_ms = header.has_ttl ? pn_data_get_uint(data) : 0;
	return header;
}

/* If needed, sends a header with the failed deliveries and the time that is left.  Returns the size
 * of the header that it replaces. */
size_t
header_send(pn_link_t *amqp, const struct message *message, uint64_t time_ms)
{
	char bytes[HEADER_BYTES_MAX];
	size_t size = sizeof bytes;
	struct header old;
	pn_message_t *header;

	if (message->failure_count == 0 && message->expiry_ms == 0)
		return 0;
	old = header_read(message->body, message->size);
	header = pn_message();
	if (old.size > 0)
		pn_message_decode(header, message->body, old.size);
	if (message->failure_count > 0)
		pn_message_set_first_acquirer(header, false);
	if (message->expiry_ms != 0)
		pn_message_set_ttl(header,
		    (uint32_t) MIN(message->expiry_ms - time_ms, old.ttl_ms));
	pn_message_set_delivery_count(header,
	    pn_message_get_delivery_count(header) + message->failure_count);
	if (pn_message_encode(header, bytes, &size) == 0)
		pn_link_send(amqp, bytes, header_read(bytes, size).size);
	pn_message_free(header);
	return old.size;
}
