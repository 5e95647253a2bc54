/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/clock.h>
#include "exec/base/assert.h"
#include "exec/base/buf.h"
#include "exec/crypto/random.h"
#include "exec/crypto/senders.h"
#include "exec/crypto/siphash.h"

#define MAGIC			UINT32_C(0x72545343)	/* "CSTr" */
#define VERSION_CLEAR		1u
#define VERSION_SEALED		2u
#define CHECK_AT		36u
#define PAUSE_NS		(3 * (int64_t) SEC_NS)	/* a working ring is never silent so long */
#define JUMP_NS			((int64_t) SEC_NS)	/* of the wall clock */
#define SESSION_BYTES_MAX	(UINT64_C(1) << 38)	/* for one key of AES-GCM: RFC 8446, 5.5 */
#define ASK_AGAIN_NS		2000000
#define KEY_BUDGET_MAX		128	/* keys that are made at once, for new sessions */
#define KEY_PAUSE_NS		200000	/* then one in such a time */

enum kind { KIND_FRAME, KIND_WORDS, KIND_HELLO, KIND_COUNT };

/* The purpose of a derived key or number.  It is the first byte of the data for the derivation. */
enum purpose { PURPOSE_CHECK = 1, PURPOSE_KEY_ID, PURPOSE_SESSION, PURPOSE_SESSION_KEY,
	PURPOSE_PRINT };

struct crypto {
	enum crypto_cipher cipher_kind;
	struct cipher *cipher;
	uint32_t node_id;
	bool in_processor;		/* random numbers are */
	uint16_t key_id;
	uint8_t check_key[SIPHASH_KEY_BYTES];
	uint8_t print[CRYPTO_PRINT_BYTES];
	/* our session */
	uint8_t session[CRYPTO_SESSION_BYTES];
	struct cipher_key *key;		/* NULL: none could be made */
	uint64_t session_number;
	uint64_t salt, bytes;
	uint32_t counter, words_counter;	/* the last ones */
	int64_t turn_ns, wall_ns;	/* clocks at the last turn */
	/* those of others */
	int64_t budget_ns;		/* see newcomer_allowed() */
	struct senders senders;
};

struct header {
	uint8_t cipher, kind;
	uint16_t key_id;
	const uint8_t *session;
	uint64_t salt;
	uint32_t counter, check;
};

struct hello {
	const uint8_t *asked;		/* the session that has to answer */
	const uint8_t *question, *answer;	/* zeros: none */
};

static const uint8_t nothing[CRYPTO_SESSION_BYTES];

/* --- our session ------------------------------------------------------------------------------ */

static int
session_key(struct crypto *c, const uint8_t session[CRYPTO_SESSION_BYTES], enum cipher_use use,
    struct cipher_key **ret_key)
{
	uint8_t info[2 + CRYPTO_SESSION_BYTES] = { PURPOSE_SESSION_KEY, (uint8_t) c->cipher_kind };

	memcpy(info + 2, session, CRYPTO_SESSION_BYTES);
	return cipher_key_new(c->cipher, c->cipher_kind, use, info, sizeof info, ret_key);
}

/* A copy of this machine has the same memory and perhaps the same random numbers of the kernel, but
 * not the same time, nor the same numbers of the processor. */
static bool
session_draw(struct crypto *c)
{
	uint8_t info[CIPHER_INFO_BYTES_MAX], *random;
	struct buf_writer out = buf_writer(info, sizeof info);

	buf_put_u8(&out, PURPOSE_SESSION);
	random = buf_put_room(&out, 32);
	buf_put_u64(&out, random_fresh(c->in_processor));
	buf_put_u64(&out, clock_read_ns(CLOCK_REALTIME));
	buf_put_u64(&out, clock_read_ns(CLOCK_MONOTONIC));
	buf_put_u32(&out, c->node_id);
	cs_assert(buf_writer_ok(&out));
	return random_bytes(random, 32) && cipher_derive(c->cipher, info, buf_written(&out),
	    c->session, sizeof c->session) == 0;
}

/* Without a new session nothing is sent: the old one must not be used again. */
static bool
session_begin(struct crypto *c)
{
	c->key = cipher_key_free(c->key);
	if (!session_draw(c) || session_key(c, c->session, CIPHER_SEAL, &c->key) < 0)
		return false;
	c->counter = 0;
	c->bytes = 0;
	c->words_counter = SENDERS_WORDS;
	c->session_number++;
	return true;
}

void
crypto_turn(struct crypto *c)
{
	int64_t now_ns = (int64_t) clock_read_ns(CLOCK_MONOTONIC);
	int64_t wall_ns = (int64_t) clock_read_ns(CLOCK_REALTIME);
	int64_t passed_ns = now_ns - c->turn_ns, jump_ns = wall_ns - c->wall_ns - passed_ns;

	c->turn_ns = now_ns;
	c->wall_ns = wall_ns;
	c->salt = random_fresh(c->in_processor);
	if (c->key == nullptr || passed_ns > PAUSE_NS || jump_ns > JUMP_NS || jump_ns < -JUMP_NS)
		(void) session_begin(c);
}

uint64_t
crypto_session_number(const struct crypto *c)
{
	return c->session_number;
}

const uint8_t *
crypto_print(const struct crypto *c)
{
	return c->print;
}

static void
nonce_fill(uint8_t nonce[CIPHER_NONCE_BYTES], uint64_t salt, uint32_t counter)
{
	struct buf_writer out = buf_writer(nonce, CIPHER_NONCE_BYTES);

	buf_put_u64(&out, salt);
	buf_put_u32(&out, counter);
}

static size_t
seal(struct crypto *c, enum kind kind, const uint8_t *frame, size_t len, uint8_t *to)
{
	struct buf_writer out = buf_writer(to, CRYPTO_HEADER_BYTES);
	uint8_t nonce[CIPHER_NONCE_BYTES];
	uint32_t *counter = kind == KIND_WORDS ? &c->words_counter : &c->counter;

	if (c->key == nullptr || *counter == (kind == KIND_WORDS ? UINT32_MAX : SENDERS_WORDS - 1)
	    || c->bytes + len > SESSION_BYTES_MAX) {
		if (!session_begin(c))
			return 0;
	}
	++*counter;
	c->bytes += len;
	buf_put_u32(&out, MAGIC);
	buf_put_u8(&out, VERSION_SEALED);
	buf_put_u8(&out, (uint8_t) ((unsigned int) c->cipher_kind | (unsigned int) kind << 4));
	buf_put_u16(&out, c->key_id);
	buf_put_bytes(&out, c->session, CRYPTO_SESSION_BYTES);
	buf_put_u64(&out, c->salt);
	buf_put_u32(&out, *counter);
	buf_put_u32(&out, (uint32_t) siphash(c->check_key, to, CHECK_AT));
	nonce_fill(nonce, c->salt, *counter);
	if (!cipher_seal(c->key, nonce, to, CRYPTO_HEADER_BYTES, frame, len,
	    to + CRYPTO_HEADER_BYTES))
		return 0;
	return len + CRYPTO_OVERHEAD_BYTES;
}

size_t
crypto_seal(struct crypto *c, const uint8_t *frame, size_t len, uint8_t *to)
{
	return seal(c, KIND_FRAME, frame, len, to);
}

size_t
crypto_seal_words(struct crypto *c, const uint8_t *frame, size_t len, uint8_t *to)
{
	return seal(c, KIND_WORDS, frame, len, to);
}

/* --- the others' sessions --------------------------------------------------------------------- */

/* What the bytes before the encrypted part say.  Only their check is verified. */
static enum crypto_verdict
header_read(const struct crypto *c, const uint8_t *datagram, size_t len, struct header *header)
{
	struct buf_reader in = buf_reader(datagram, len);
	uint32_t magic = buf_get_u32(&in);
	uint8_t version = buf_get_u8(&in), kinds = buf_get_u8(&in);

	if (!buf_reader_ok(&in) || magic != MAGIC)
		return CRYPTO_FOREIGN;
	if (version == VERSION_CLEAR)
		return CRYPTO_CLEAR;
	header->cipher = kinds & 15;
	header->kind = kinds >> 4;
	header->key_id = buf_get_u16(&in);
	header->session = buf_get_bytes(&in, CRYPTO_SESSION_BYTES);
	header->salt = buf_get_u64(&in);
	header->counter = buf_get_u32(&in);
	header->check = buf_get_u32(&in);
	if (!buf_reader_ok(&in) || in.left < CRYPTO_TAG_BYTES || version != VERSION_SEALED)
		return CRYPTO_FOREIGN;
	if (header->key_id != c->key_id)
		return CRYPTO_OTHER_KEY;
	if (header->cipher != (uint8_t) c->cipher_kind)
		return CRYPTO_OTHER_CIPHER;
	if (header->check != (uint32_t) siphash(c->check_key, datagram, CHECK_AT)
	    || header->kind >= KIND_COUNT
	    || (header->kind == KIND_WORDS) != (header->counter >= SENDERS_WORDS))
		return CRYPTO_FORGED;
	return CRYPTO_OPENED;
}

bool
crypto_is_sealed(const uint8_t *datagram, size_t len)
{
	struct buf_reader in = buf_reader(datagram, len);

	return buf_get_u32(&in) == MAGIC && buf_get_u8(&in) == VERSION_SEALED
	    && len >= CRYPTO_OVERHEAD_BYTES;
}

bool
crypto_recognises(const struct crypto *c, const uint8_t *datagram, size_t len)
{
	struct header header;

	return header_read(c, datagram, len, &header) == CRYPTO_OPENED;
}

/* Somebody may send recordings of many old sessions, and a key for each takes time. */
static bool
newcomer_allowed(struct crypto *c, int64_t now_ns)
{
	if (c->budget_ns < now_ns - KEY_BUDGET_MAX * KEY_PAUSE_NS)
		c->budget_ns = now_ns - KEY_BUDGET_MAX * KEY_PAUSE_NS;
	if (c->budget_ns + KEY_PAUSE_NS > now_ns || !senders_have_room(&c->senders,
	    (uint64_t) now_ns))
		return false;
	c->budget_ns += KEY_PAUSE_NS;
	return true;
}

static struct sender *
newcomer(struct crypto *c, const struct header *header)
{
	int64_t now_ns = (int64_t) clock_read_ns(CLOCK_MONOTONIC);
	struct cipher_key *key;
	struct sender *sender;

	if (!newcomer_allowed(c, now_ns) || session_key(c, header->session, CIPHER_OPEN, &key) < 0)
		return nullptr;
	sender = senders_add(&c->senders, header->session, key, (uint64_t) now_ns);
	if (sender == nullptr) {
		(void) cipher_key_free(key);
		return nullptr;
	}
	if (!random_bytes(sender->question, sizeof sender->question)) {
		senders_remove(&c->senders, sender);
		return nullptr;
	}
	return sender;
}

static void
hello_reply(struct crypto *c, struct sender *sender, const uint8_t *answer,
    struct crypto_opened *opened)
{
	uint8_t body[3 * CRYPTO_SESSION_BYTES];
	struct buf_writer out = buf_writer(body, sizeof body);

	if (!sender->proven)
		sender->asked_ns = clock_read_ns(CLOCK_MONOTONIC);
	buf_put_bytes(&out, sender->session, CRYPTO_SESSION_BYTES);
	buf_put_bytes(&out, sender->proven ? nothing : sender->question, CRYPTO_SESSION_BYTES);
	buf_put_bytes(&out, answer, CRYPTO_SESSION_BYTES);
	opened->reply_len = seal(c, KIND_HELLO, body, sizeof body, opened->reply);
}

static bool
equal(const uint8_t *a, const uint8_t *b)
{
	return memcmp(a, b, CRYPTO_SESSION_BYTES) == 0;
}

static void
on_hello(struct crypto *c, struct sender *sender, uint32_t counter, const uint8_t *body, size_t len,
    struct crypto_opened *opened)
{
	struct buf_reader in = buf_reader(body, len);
	struct hello hello;

	hello.asked = buf_get_bytes(&in, CRYPTO_SESSION_BYTES);
	hello.question = buf_get_bytes(&in, CRYPTO_SESSION_BYTES);
	hello.answer = buf_get_bytes(&in, CRYPTO_SESSION_BYTES);
	/* An earlier session of ours is asked in vain; the next frame is of the new one. */
	if (!buf_done(&in) || !equal(hello.asked, c->session))
		return;
	if (!sender->proven && equal(hello.answer, sender->question))
		senders_prove(&c->senders, sender, counter);
	if (!equal(hello.question, nothing))
		hello_reply(c, sender, hello.question, opened);
}

static bool
asked_just_now(const struct sender *sender)
{
	return !sender->proven && sender->asked_ns != 0
	    && clock_read_ns(CLOCK_MONOTONIC) - sender->asked_ns < ASK_AGAIN_NS;
}

enum crypto_verdict
crypto_open(struct crypto *c, uint8_t *datagram, size_t len, struct crypto_opened *opened)
{
	enum crypto_verdict verdict;
	uint8_t nonce[CIPHER_NONCE_BYTES];
	uint8_t *frame = datagram + CRYPTO_HEADER_BYTES;
	struct header header;
	struct sender *sender;

	opened->data = nullptr;
	opened->len = opened->reply_len = 0;
	verdict = header_read(c, datagram, len, &header);
	if (verdict != CRYPTO_OPENED)
		return verdict;
	if (equal(header.session, c->session))
		return CRYPTO_OWN;
	len -= CRYPTO_OVERHEAD_BYTES;
	sender = senders_find(&c->senders, header.session);
	/* It is a recording, or was only late on a slow link. */
	if (sender != nullptr && header.kind == KIND_FRAME && header.counter < sender->floor)
		return CRYPTO_UNPROVEN;
	if (sender != nullptr && !sender_is_new(sender, header.counter))
		return header.kind == KIND_FRAME ? CRYPTO_REPLAYED : CRYPTO_AGAIN;
	if (sender != nullptr && header.kind != KIND_HELLO && asked_just_now(sender))
		return CRYPTO_UNPROVEN;
	if (sender == nullptr)
		sender = newcomer(c, &header);
	if (sender == nullptr)
		return CRYPTO_BUSY;
	nonce_fill(nonce, header.salt, header.counter);
	if (!cipher_open(sender->key, nonce, datagram, CRYPTO_HEADER_BYTES, frame, len)) {
		if (!sender->proven && sender->highest == 0 && sender->words_highest == 0)
			senders_remove(&c->senders, sender);
		return CRYPTO_FORGED;
	}
	sender_mark(sender, header.counter);
	if (header.kind == KIND_HELLO) {
		on_hello(c, sender, header.counter, frame, len, opened);
		return CRYPTO_HANDLED;
	}
	if (!sender->proven) {
		hello_reply(c, sender, nothing, opened);
		return CRYPTO_UNPROVEN;
	}
	opened->data = frame;
	opened->len = len;
	return CRYPTO_OPENED;
}

/* --- making it -------------------------------------------------------------------------------- */

static int
begin(struct crypto *c, const struct crypto_config *config)
{
	const uint8_t check = PURPOSE_CHECK, id = PURPOSE_KEY_ID;
	const uint8_t print[] = { PURPOSE_PRINT, (uint8_t) config->cipher };
	uint8_t key_id[2] = { 0, 0 };
	int r = cipher_new(config->key, config->key_len, &c->cipher);

	if (r == 0)
		r = cipher_derive(c->cipher, &check, 1, c->check_key, sizeof c->check_key);
	if (r == 0)
		r = cipher_derive(c->cipher, &id, 1, key_id, sizeof key_id);
	if (r == 0)
		r = cipher_derive(c->cipher, print, sizeof print, c->print, sizeof c->print);
	if (r < 0)
		return r;
	c->key_id = (uint16_t) (key_id[0] | key_id[1] << 8);
	c->cipher_kind = config->cipher;
	c->node_id = config->node_id;
	c->in_processor = random_in_processor();
	crypto_turn(c);
	return c->key == nullptr ? -EIO : 0;
}

int
crypto_new(const struct crypto_config *config, struct crypto **ret_crypto)
{
	struct crypto *c;
	int r;

	if (config->cipher == CRYPTO_NONE || config->cipher >= CRYPTO_CIPHER_COUNT
	    || config->key_len < CRYPTO_KEY_BYTES_MIN || config->key_len > CRYPTO_KEY_BYTES_MAX)
		return -EINVAL;
	c = calloc(1, sizeof *c);
	if (c == nullptr)
		return -ENOMEM;
	r = begin(c, config);
	if (r < 0) {
		(void) crypto_free(c);
		return r;
	}
	*ret_crypto = c;
	return 0;
}

struct crypto *
crypto_free(struct crypto *c)
{
	if (c == nullptr)
		return nullptr;
	senders_done(&c->senders);
	(void) cipher_key_free(c->key);
	(void) cipher_free(c->cipher);
	explicit_bzero(c, sizeof *c);
	free(c);
	return nullptr;
}
