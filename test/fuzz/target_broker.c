/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the commands and snapshots of the example broker.  The state that an input makes is saved,
 * and that snapshot must restore a state whose snapshot has the same size.  AMQP itself is left
 * to Qpid Proton.
 */
#include "examples/broker/broker.h"
#include "test/fuzz/input.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

void producer_answer(uint64_t id, const char *refusal) { }
void consumer_send(uint64_t id, const struct message *message) { }
void consumer_taken(uint64_t id, bool is_exhausted) { }
void cluster_expired(uint64_t broker) { }

void *
resize(void *memory, size_t size)
{
	memory = realloc(memory, size);
	FUZZ_REQUIRE(memory != nullptr);
	return memory;
}

/* Saves the state and clears it.  Returns the size of the snapshot. */
static size_t
state_move(char **ret_snapshot)
{
	static char *bytes;
	static size_t size;
	static FILE *file;

	if (file == nullptr)
		file = open_memstream(&bytes, &size);
	FUZZ_REQUIRE(file != nullptr && fseek(file, 0, SEEK_SET) == 0 && queues_save(file));
	queues_clear();
	*ret_snapshot = bytes;
	return size;
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	const struct op first = { .kind = SAVED_LAST_ID };
	static char bytes[OP_BYTES_MAX];
	char *snapshot;

	FUZZ_REQUIRE(queues_apply(bytes, op_encode(&first, bytes), false));
	(void) queues_apply((const char *) data, len, true);
	len = state_move(&snapshot);
	FUZZ_REQUIRE(queues_apply(snapshot, len, false));
	FUZZ_REQUIRE(state_move(&snapshot) == len);
	return 0;
}
