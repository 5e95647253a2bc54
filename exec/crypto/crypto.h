/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Seals and opens the frames of the ring: nobody without the cluster's key can read, forge or
 * replay them.  This part takes a frame as bytes, and looks at nothing in it.
 *
 * A sealed frame (numbers are little-endian):
 *
 *      0  magic, 4 bytes, as in clear frames
 *      4  version, 1 byte: 2
 *      5  cipher (lower four bits) and kind (upper four bits)
 *      6  key id, 2 bytes, made from the key
 *      8  session, 16 bytes
 *     24  salt, 8 bytes
 *     32  counter, 4 bytes
 *     36  check, 4 bytes: SipHash-2-4 of the bytes before it
 *     40  the frame, encrypted with AES-GCM; the 40 bytes before it are authenticated
 *     ..  tag, 16 bytes
 *
 * Keys.  HKDF-SHA256 makes all keys from the key file.  Each session has a key of its own, so the
 * counters of two senders, or of two starts of one sender, never meet.
 *
 * Sessions.  A sender draws a new session number at its start, after 2^31 frames or 2^38 bytes,
 * and when it did not send for some seconds or a clock jumped, because it may then be a virtual
 * machine that was resumed.  The number is made from the kernel's and the processor's random
 * numbers, the clocks and the node id.  So two copies of one machine get different ones, too.
 *
 * C1  No nonce is used twice for a key.  The nonce is salt and counter.  Within a session the
 *     counter only grows, and frames that are sent again get a new one.  Last words, which another
 *     process may send much later, have the counters from 2^31.
 * C2  The salt is drawn from the processor for each batch of frames.  A machine that is resumed
 *     from a snapshot may not notice it, and repeats counters; then the salt is another one.
 * C3  Nothing unauthenticated is interpreted.  The caller gets a frame only after its tag was
 *     verified.  Before that, this part reads the header only, and decides nothing by it but
 *     whether to drop the frame, and for what reason.
 * C4  Each frame is accepted once.  A window of CRYPTO_WINDOW counters for each session tells.
 * C5  A recording of an earlier session is not accepted either.  An unknown session is asked a
 *     random question first, which only its living sender can answer (HELLO).  Only frames that
 *     were sealed after the answer count (RFC 8613, B.1.2).  The ring repeats the others.
 *
 *         A -- frame ------------------> B   B does not know this session of A
 *         A <- HELLO: question b ------- B
 *         A -- HELLO: answer b, ask a -> B   B accepts A
 *         A <- HELLO: answer a --------- B   A accepts B
 *
 * The check is for speed only: a frame from somebody without the key costs neither a derived key
 * nor a decryption.  Everything is for one thread.  Sealing and opening allocate no memory, except
 * for the first frame of a session, and the first after a long silence.
 */
#ifndef CRYPTO_CRYPTO_H
#define CRYPTO_CRYPTO_H
#include <stddef.h>
#include <stdint.h>

#define CRYPTO_HEADER_BYTES	40u
#define CRYPTO_TAG_BYTES	16u
#define CRYPTO_OVERHEAD_BYTES	(CRYPTO_HEADER_BYTES + CRYPTO_TAG_BYTES)
#define CRYPTO_SESSION_BYTES	16u
#define CRYPTO_HELLO_BYTES	(CRYPTO_OVERHEAD_BYTES + 3u * CRYPTO_SESSION_BYTES)
#define CRYPTO_WINDOW		131072u	/* a slow link may lag behind a fast one by so many */
#define CRYPTO_KEY_BYTES_MIN	32u
#define CRYPTO_KEY_BYTES_MAX	4096u
#define CRYPTO_PRINT_BYTES	16u

/* The values are those of the frames. */
enum crypto_cipher {
	CRYPTO_NONE,
	CRYPTO_AES128_GCM,
	CRYPTO_AES192_GCM,
	CRYPTO_AES256_GCM,
	CRYPTO_CIPHER_COUNT
};

/* What became of a received frame.  All but the first two are reasons to drop it. */
enum crypto_verdict {
	CRYPTO_OPENED,
	CRYPTO_HANDLED,		/* a HELLO: nothing for the caller */
	CRYPTO_FOREIGN,		/* not a frame of any ring */
	CRYPTO_CLEAR,		/* its sender runs in clear */
	CRYPTO_OTHER_KEY,
	CRYPTO_OTHER_CIPHER,
	CRYPTO_FORGED,		/* or damaged on the way */
	CRYPTO_REPLAYED,
	CRYPTO_AGAIN,		/* the second copy of last words, or of a HELLO */
	CRYPTO_OWN,		/* our own frame came back */
	CRYPTO_UNPROVEN,	/* its session has not answered our question yet */
	CRYPTO_BUSY,		/* too many new sessions at a time, or no memory */
	CRYPTO_VERDICT_COUNT
};

struct crypto;

struct crypto_config {
	enum crypto_cipher cipher;
	const uint8_t *key;		/* copied */
	size_t key_len;
	uint32_t node_id;
};

/* An opened frame, and what to send back to its source; lengths of 0: nothing. */
struct crypto_opened {
	const uint8_t *data;		/* within the datagram */
	size_t len;
	size_t reply_len;
	uint8_t reply[CRYPTO_HELLO_BYTES];
};

/* Returns 0, -EINVAL, -ENOMEM or -EIO (NSS refuses).  Not to be called before a fork(): the library
 * refuses to work in the child. */
int crypto_new(const struct crypto_config *config, struct crypto **ret_crypto);
/* Accepts NULL; returns NULL. */
struct crypto *crypto_free(struct crypto *crypto);

/* To be called before each batch of frames: draws a new salt, and a new session if it is time. */
void crypto_turn(struct crypto *crypto);
/* Writes the sealed frame, of len + CRYPTO_OVERHEAD_BYTES, to `to`.  Returns its length; 0: it
 * cannot be sealed now. */
size_t crypto_seal(struct crypto *crypto, const uint8_t *frame, size_t len, uint8_t *to);
/* The same for last words.  They are good as long as crypto_session_number() stays. */
size_t crypto_seal_words(struct crypto *crypto, const uint8_t *frame, size_t len, uint8_t *to);
/* Grows with each session of ours. */
uint64_t crypto_session_number(const struct crypto *crypto);

/* Opens a datagram, whose bytes it may overwrite. */
enum crypto_verdict crypto_open(struct crypto *crypto, uint8_t *datagram, size_t len,
    struct crypto_opened *ret_opened);

/* Whether the datagram begins like a sealed frame, and whether its header was made with this key
 * and cipher.  Its first CRYPTO_OVERHEAD_BYTES are enough. */
bool crypto_is_sealed(const uint8_t *datagram, size_t len);
bool crypto_recognises(const struct crypto *crypto, const uint8_t *datagram, size_t len);
/* Tells keys and ciphers apart, and nothing about the key. */
const uint8_t *crypto_print(const struct crypto *crypto);
#endif
