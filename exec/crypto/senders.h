/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The sessions of the other nodes: which are known, and which of their frames came already.  A
 * session is proven when its sender has answered a question, so it is no recording.  Those that
 * are not proven have places of their own: a flood of recordings never displaces a member.
 *
 * No frame says that a session has ended.  So a session that has been silent for a long time stays
 * known, but gives up its window: all counters up to its highest then count as seen.
 */
#ifndef CRYPTO_SENDERS_H
#define CRYPTO_SENDERS_H
#include "exec/crypto/cipher.h"

#define SENDERS_PROVEN_MAX	256u
#define SENDERS_UNPROVEN_MAX	256u	/* All nodes may start at once, and answer late. */
#define SENDERS_MAX		(SENDERS_PROVEN_MAX + SENDERS_UNPROVEN_MAX)
#define SENDERS_SLOTS		1024u	/* of the hash table; a power of two */
#define SENDERS_PATIENCE_NS	UINT64_C(100000000)	/* to answer, while others wait */
#define SENDERS_SILENCE_NS	UINT64_C(10000000000)	/* no link delays a frame for so long */
#define SENDERS_WORDS		(UINT32_C(1) << 31)	/* counters of last words begin here */

struct sender {
	uint8_t session[CRYPTO_SESSION_BYTES];
	struct cipher_key *key;			/* NULL: the place is free */
	bool proven;
	uint64_t used;				/* grows; the smallest was not used for longest */
	uint32_t floor;				/* only higher counters are accepted */
	uint32_t highest, words_highest;	/* counters that were accepted */
	uint64_t *seen;		/* CRYPTO_WINDOW bits up to the highest; NULL: that is the floor */
	/* while it is not proven: */
	uint64_t begun_ns, asked_ns;
	uint8_t question[CRYPTO_SESSION_BYTES];
};

struct senders {
	struct sender sender[SENDERS_MAX];
	uint16_t slot[SENDERS_SLOTS];		/* index + 1; 0: free */
	size_t proven_count, unproven_count;
	uint64_t used;
	uint64_t swept_ns, swept_used;		/* the last search for silent sessions */
};

/* NULL: not known. */
struct sender *senders_find(struct senders *senders, const uint8_t session[CRYPTO_SESSION_BYTES]);
/* A new one, not proven, which takes over `key`.  NULL: there is no room. */
struct sender *senders_add(struct senders *senders, const uint8_t session[CRYPTO_SESSION_BYTES],
    struct cipher_key *key, uint64_t now_ns);
bool senders_have_room(const struct senders *senders, uint64_t now_ns);
void senders_remove(struct senders *senders, struct sender *sender);
/* Its answer had this counter.  All frames before that may be recordings. */
void senders_prove(struct senders *senders, struct sender *sender, uint32_t counter);
void senders_done(struct senders *senders);

/* Did a frame with this counter not come yet, as far as we know? */
bool sender_is_new(const struct sender *sender, uint32_t counter);
/* It came, and was authentic. */
void sender_mark(struct sender *sender, uint32_t counter);
#endif
