/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdlib.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/crypto/senders.h"

static_assert(SENDERS_SLOTS >= 2 * SENDERS_MAX, "a search always ends");
static_assert((SENDERS_SLOTS & (SENDERS_SLOTS - 1)) == 0, "hashes are masked");

/* Session numbers are random. */
static size_t
slot_first(const uint8_t session[CRYPTO_SESSION_BYTES])
{
	return ((size_t) session[0] | (size_t) session[1] << 8) & (SENDERS_SLOTS - 1);
}

static void
slots_fill(struct senders *senders)
{
	memset(senders->slot, 0, sizeof senders->slot);
	for (size_t i = 0; i < SENDERS_MAX; i++) {
		size_t at = slot_first(senders->sender[i].session);

		if (senders->sender[i].key == nullptr)
			continue;
		while (senders->slot[at] != 0)
			at = (at + 1) & (SENDERS_SLOTS - 1);
		senders->slot[at] = (uint16_t) (i + 1);
	}
}

struct sender *
senders_find(struct senders *senders, const uint8_t session[CRYPTO_SESSION_BYTES])
{
	size_t at = slot_first(session);

	for (; senders->slot[at] != 0; at = (at + 1) & (SENDERS_SLOTS - 1)) {
		struct sender *sender = &senders->sender[senders->slot[at] - 1];

		if (memcmp(sender->session, session, CRYPTO_SESSION_BYTES) == 0) {
			sender->used = ++senders->used;
			return sender;
		}
	}
	return nullptr;
}

/* Among those that are proven, or those that are not. */
static struct sender *
oldest(struct senders *senders, bool proven)
{
	struct sender *found = nullptr;

	for (size_t i = 0; i < SENDERS_MAX; i++) {
		struct sender *sender = &senders->sender[i];

		if (sender->key == nullptr || sender->proven != proven)
			continue;
		if (found == nullptr || (proven ? sender->used < found->used
		    : sender->begun_ns < found->begun_ns))
			found = sender;
	}
	return found;
}

void
senders_remove(struct senders *senders, struct sender *sender)
{
	cs_assert(sender->key != nullptr);
	if (sender->proven)
		senders->proven_count--;
	else
		senders->unproven_count--;
	free(sender->seen);
	(void) cipher_key_free(sender->key);
	memset(sender, 0, sizeof *sender);
	slots_fill(senders);
}

bool
senders_have_room(const struct senders *senders, uint64_t now_ns)
{
	if (senders->unproven_count < SENDERS_UNPROVEN_MAX)
		return true;
	for (size_t i = 0; i < SENDERS_MAX; i++) {
		const struct sender *sender = &senders->sender[i];

		if (sender->key != nullptr && !sender->proven
		    && now_ns - sender->begun_ns >= SENDERS_PATIENCE_NS)
			return true;
	}
	return false;
}

/* Only a new session makes the memory grow, so this needs no timer and no clock for each frame. */
static void
silent_windows_free(struct senders *senders, uint64_t now_ns)
{
	if (now_ns - senders->swept_ns < SENDERS_SILENCE_NS)
		return;
	for (struct sender *sender = senders->sender; sender < senders->sender + SENDERS_MAX;
	    sender++) {
		if (sender->seen == nullptr || sender->used > senders->swept_used)
			continue;
		free(sender->seen);
		sender->seen = nullptr;
		sender->floor = sender->highest;
	}
	senders->swept_ns = now_ns;
	senders->swept_used = senders->used;
}

struct sender *
senders_add(struct senders *senders, const uint8_t session[CRYPTO_SESSION_BYTES],
    struct cipher_key *key, uint64_t now_ns)
{
	struct sender *sender = senders->sender;

	if (!senders_have_room(senders, now_ns))
		return nullptr;
	silent_windows_free(senders, now_ns);
	if (senders->unproven_count == SENDERS_UNPROVEN_MAX)
		senders_remove(senders, oldest(senders, /* proven= */ false));
	while (sender->key != nullptr)
		sender++;
	cs_assert(sender < senders->sender + SENDERS_MAX);
	memcpy(sender->session, session, CRYPTO_SESSION_BYTES);
	sender->key = key;
	sender->begun_ns = now_ns;
	sender->used = ++senders->used;
	senders->unproven_count++;
	slots_fill(senders);
	return sender;
}

void
senders_prove(struct senders *senders, struct sender *sender, uint32_t counter)
{
	cs_assert(!sender->proven && counter >= sender->floor);
	if (senders->proven_count == SENDERS_PROVEN_MAX)
		senders_remove(senders, oldest(senders, /* proven= */ true));
	sender->proven = true;
	sender->floor = counter;
	senders->unproven_count--;
	senders->proven_count++;
}

void
senders_done(struct senders *senders)
{
	for (size_t i = 0; i < SENDERS_MAX; i++) {
		if (senders->sender[i].key != nullptr)
			senders_remove(senders, &senders->sender[i]);
	}
}

bool
sender_is_new(const struct sender *sender, uint32_t counter)
{
	if (counter >= SENDERS_WORDS)
		return counter > sender->words_highest;
	if (counter > sender->highest)
		return true;
	return counter > sender->floor && sender->highest - counter < CRYPTO_WINDOW
	    && (sender->seen[counter % CRYPTO_WINDOW / 64] >> (counter % 64) & 1) == 0;
}

static void
window_clear(uint64_t *seen, uint32_t from, uint32_t count)
{
	while (count > 0) {
		uint32_t room = 64 - from % 64, bits = count < room ? count : room;
		uint64_t mask = bits < 64 ? (UINT64_C(1) << bits) - 1 : UINT64_MAX;

		seen[from % CRYPTO_WINDOW / 64] &= ~(mask << from % 64);
		from += bits;
		count -= bits;
	}
}

void
sender_mark(struct sender *sender, uint32_t counter)
{
	if (counter >= SENDERS_WORDS) {
		sender->words_highest = counter;
		return;
	}
	if (sender->seen == nullptr) {
		cs_assert(sender->floor == sender->highest);
		sender->seen = calloc(CRYPTO_WINDOW / 64, sizeof *sender->seen);
	}
	/* Without memory for a window, frames are accepted only in their order. */
	if (sender->seen == nullptr) {
		sender->floor = sender->highest = counter;
		return;
	}
	if (counter > sender->highest) {
		uint32_t gap = counter - sender->highest;

		/* The counters between the old and the new highest one have not arrived yet. */
		window_clear(sender->seen, sender->highest + 1,
		    gap < CRYPTO_WINDOW ? gap : CRYPTO_WINDOW);
		sender->highest = counter;
	}
	sender->seen[counter % CRYPTO_WINDOW / 64] |= UINT64_C(1) << counter % 64;
}
