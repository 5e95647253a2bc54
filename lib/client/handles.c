/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Handle tables.  A handle contains the number of a slot and a generation, so a closed handle is
 * recognised.  Using and closing a handle take no lock, so a signal handler can do both at any
 * time: slots never move, and one atomic word has the state of each.  Only making a handle takes
 * the lock of all connections.
 */
#include "config.h"
#include <stdlib.h>

#include <corosync/util/clock.h>
#include "lib/client/private.h"

#define CHUNK_SLOTS	256u
#define SLOTS_MAX	(CLIENT_CHUNKS_MAX * CHUNK_SLOTS)

/* The upper half of a slot's state is its generation, as in the handle. */
#define STATE_TAKEN	(UINT64_C(1) << 31)	/* the slot has an object */
#define STATE_CLOSED	(UINT64_C(1) << 30)
#define STATE_USERS	(STATE_CLOSED - 1u)

struct client_slot {		/* all members are atomic */
	alignas(8) uint64_t state;
	void *object;
	unsigned int fork_count;	/* of the process that made it */
};

static struct client_handles *tables;	/* that have slots; the lock protects this list */

/* NULL: the table has not grown so far. */
static struct client_slot *
slot_at(const struct client_handles *handles, uint32_t index)
{
	struct client_slot *chunk = index >= SLOTS_MAX ? nullptr
	    : __atomic_load_n(&handles->chunks[index / CHUNK_SLOTS], __ATOMIC_ACQUIRE);

	return chunk == nullptr ? nullptr : &chunk[index % CHUNK_SLOTS];
}

static uint64_t
slot_state(const struct client_slot *slot)
{
	return __atomic_load_n(&slot->state, __ATOMIC_ACQUIRE);
}

/* The slots of a parent process stay taken in its child, but cannot be used there. */
static bool
slot_is_ours(const struct client_slot *slot, uint64_t state)
{
	return (state & STATE_TAKEN) != 0
	    && __atomic_load_n(&slot->fork_count, __ATOMIC_RELAXED) == client_fork_count();
}

static bool
slot_has(const struct client_slot *slot, uint64_t state, uint64_t handle)
{
	return state >> 32 == handle >> 32 && slot_is_ours(slot, state);
}

/* Compares and swaps the state.  On failure, it returns false and stores the current state in
 * `*state`. */
static bool
slot_change(struct client_slot *slot, uint64_t *state, uint64_t next)
{
	return __atomic_compare_exchange_n(&slot->state, state, next, false, __ATOMIC_ACQ_REL,
	    __ATOMIC_ACQUIRE);
}

/* The same for a change that may leave a closed handle without users, which destroys its object. */
static bool
slot_release(const struct client_handles *handles, struct client_slot *slot, uint64_t *state,
    uint64_t next)
{
	void *object = __atomic_load_n(&slot->object, __ATOMIC_RELAXED);
	const bool is_last = (next & (STATE_CLOSED | STATE_USERS)) == STATE_CLOSED;

	if (!slot_change(slot, state, is_last ? next & ~STATE_TAKEN : next))
		return false;
	if (is_last)
		handles->destroy(object);
	return true;
}

/* Returns the first slot of the new chunk, or NULL without memory.  The lock is held. */
static struct client_slot *
chunk_add(struct client_handles *handles, uint32_t first)
{
	struct client_slot *chunk = calloc(CHUNK_SLOTS, sizeof *chunk);
	const uint32_t seed = (uint32_t) (clock_now_ns() ^ (uintptr_t) handles);

	if (chunk == nullptr)
		return nullptr;
	/* With these generations, handles of other processes and libraries are not valid here. */
	for (uint32_t i = 0; i < CHUNK_SLOTS; i++)
		chunk[i].state = (uint64_t) (seed * 2654435761u + i) << 32;
	if (first == 0) {
		handles->next = tables;
		tables = handles;
	}
	__atomic_store_n(&handles->chunks[first / CHUNK_SLOTS], chunk, __ATOMIC_RELEASE);
	return chunk;
}

cs_error_t
client_handle_new(struct client_handles *handles, void *object, uint64_t *ret_handle)
{
	struct client_slot *slot;
	uint32_t index = 0;

	client_lock();
	while ((slot = slot_at(handles, index)) != nullptr && (slot_state(slot) & STATE_TAKEN) != 0)
		index++;
	if (slot == nullptr && index < SLOTS_MAX)
		slot = chunk_add(handles, index);
	if (slot != nullptr) {
		const uint64_t generation = ((slot_state(slot) >> 32) + 1u) << 32;

		__atomic_store_n(&slot->object, object, __ATOMIC_RELAXED);
		__atomic_store_n(&slot->fork_count, client_fork_count(), __ATOMIC_RELAXED);
		__atomic_store_n(&slot->state, generation | STATE_TAKEN, __ATOMIC_RELEASE);
		*ret_handle = generation | (index + 1u);
	}
	client_unlock();
	if (index == SLOTS_MAX)
		return CS_ERR_NO_RESOURCES;
	return slot != nullptr ? CS_OK : CS_ERR_NO_MEMORY;
}

cs_error_t
client_handle_get(struct client_handles *handles, uint64_t handle, void **ret_object)
{
	struct client_slot *slot = slot_at(handles, (uint32_t) handle - 1u);
	uint64_t state = slot != nullptr ? slot_state(slot) : 0;

	while (slot != nullptr && slot_has(slot, state, handle) && (state & STATE_CLOSED) == 0)
		if (slot_change(slot, &state, state + 1u)) {
			*ret_object = __atomic_load_n(&slot->object, __ATOMIC_RELAXED);
			return CS_OK;
		}
	return CS_ERR_BAD_HANDLE;
}

void
client_handle_put(struct client_handles *handles, uint64_t handle)
{
	struct client_slot *slot = slot_at(handles, (uint32_t) handle - 1u);
	uint64_t state = slot != nullptr ? slot_state(slot) : 0;

	while (slot != nullptr && slot_has(slot, state, handle) && (state & STATE_USERS) != 0)
		if (slot_release(handles, slot, &state, state - 1u))
			return;
}

cs_error_t
client_handle_close(struct client_handles *handles, uint64_t handle)
{
	struct client_slot *slot = slot_at(handles, (uint32_t) handle - 1u);
	uint64_t state = slot != nullptr ? slot_state(slot) : 0;

	while (slot != nullptr && slot_has(slot, state, handle) && (state & STATE_CLOSED) == 0)
		if (slot_release(handles, slot, &state, state | STATE_CLOSED)) {
			__atomic_add_fetch(&handles->closings, 1, __ATOMIC_RELEASE);
			return CS_OK;
		}
	return CS_ERR_BAD_HANDLE;
}

bool
client_handle_closed(struct client_handles *handles, uint64_t handle)
{
	const struct client_slot *slot = slot_at(handles, (uint32_t) handle - 1u);
	const uint64_t state = slot != nullptr ? slot_state(slot) : 0;

	return slot == nullptr || !slot_has(slot, state, handle) || (state & STATE_CLOSED) != 0;
}

bool
client_handles_are_idle(void)
{
	const struct client_slot *slot;

	for (const struct client_handles *table = tables; table != nullptr; table = table->next)
		for (uint32_t i = 0; (slot = slot_at(table, i)) != nullptr; i++)
			if (slot_is_ours(slot, slot_state(slot))
			    && (slot_state(slot) & STATE_USERS) != 0)
				return false;
	return true;
}
