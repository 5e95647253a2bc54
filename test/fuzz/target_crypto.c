/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Opens encrypted frames.  Node b gets datagrams from the input, frames of node a that the input
 * changes or repeats, and HELLOs with any content from a node that has the key.  Node b must accept
 * only frames that a has sent, and each only once.  Each input also goes to a node whose key
 * changes.
 *
 * The source of crypto.c is included, because only it can seal a HELLO.
 */
#include "exec/crypto/crypto.c"

#include "exec/net/net_internal.h"
#include "test/fuzz/input.h"

#define KEPT		8u
#define KEYS		4u
#define FRAME_BYTES_MAX	256u
#define ROOM		(FRAME_BYTES_MAX + CRYPTO_OVERHEAD_BYTES)

struct datagram {
	uint8_t data[ROOM], plain[FRAME_BYTES_MAX];
	size_t len, plain_len;
	bool accepted;
};

static struct {
	struct crypto *a, *b;
	struct crypto *sender[KEYS], *receiver[KEYS];	/* [0] is NULL, and stands for no key */
	struct datagram kept[KEPT];
	size_t next;
} net;

static struct crypto *
node_new(uint32_t node_id, uint8_t key_number)
{
	const uint8_t key[128] = { key_number };
	const struct crypto_config config = {
		.cipher = CRYPTO_AES128_GCM, .key = key, .key_len = sizeof key, .node_id = node_id,
	};
	struct crypto *crypto = nullptr;

	FUZZ_REQUIRE(crypto_new(&config, &crypto) == 0);
	return crypto;
}

/* In memory of just that size, so that the sanitizer sees each byte beyond. */
static enum crypto_verdict
datagram_give(struct crypto *to, const uint8_t *data, size_t len, struct crypto_opened *opened,
    uint8_t plain[ROOM])
{
	uint8_t *copy = malloc(len > 0 ? len : 1);
	enum crypto_verdict verdict;

	FUZZ_REQUIRE(copy != nullptr);
	if (len > 0)
		memcpy(copy, data, len);
	verdict = crypto_open(to, copy, len, opened);
	FUZZ_REQUIRE(opened->len <= ROOM && opened->reply_len <= sizeof opened->reply);
	FUZZ_REQUIRE(verdict == CRYPTO_OPENED || opened->len == 0);
	if (opened->len > 0)
		memcpy(plain, opened->data, opened->len);
	free(copy);
	return verdict;
}

/* Answers go to and fro until there are none. */
static void
meet(struct crypto *a, struct crypto *b)
{
	struct crypto_opened opened = { .len = 0 }, answer;
	uint8_t frame[ROOM], plain[ROOM];
	size_t len = crypto_seal(a, (const uint8_t *) "x", 1, frame);
	struct crypto *to = a;

	(void) datagram_give(b, frame, len, &opened, plain);
	for (int i = 0; i < 4 && opened.reply_len > 0; i++) {
		answer = opened;
		(void) datagram_give(to, answer.reply, answer.reply_len, &opened, plain);
		to = to == a ? b : a;
	}
	FUZZ_REQUIRE(opened.reply_len == 0);
}

static void
frame_make(struct datagram *datagram, const uint8_t *bytes, size_t len)
{
	datagram->plain_len = len < FRAME_BYTES_MAX ? len : FRAME_BYTES_MAX;
	memcpy(datagram->plain, bytes, datagram->plain_len);
	datagram->len = crypto_seal(net.a, datagram->plain, datagram->plain_len, datagram->data);
	datagram->accepted = false;
	FUZZ_REQUIRE(datagram->len == datagram->plain_len + CRYPTO_OVERHEAD_BYTES);
}

static void
frame_give(struct datagram *datagram)
{
	struct crypto_opened opened;
	uint8_t plain[ROOM];
	enum crypto_verdict verdict = datagram_give(net.b, datagram->data, datagram->len, &opened,
	    plain);

	FUZZ_REQUIRE(verdict == (datagram->accepted ? CRYPTO_REPLAYED : CRYPTO_OPENED));
	if (!datagram->accepted)
		FUZZ_REQUIRE(opened.len == datagram->plain_len
		    && memcmp(plain, datagram->plain, opened.len) == 0);
	datagram->accepted = true;
}

static void
frame_damage(const struct datagram *datagram, struct input *in)
{
	struct datagram damaged = *datagram;
	struct crypto_opened opened;
	uint8_t plain[ROOM];
	size_t at = input_number(in, 2) % damaged.len;
	enum crypto_verdict verdict;

	damaged.data[at] ^= (uint8_t) (input_number(in, 1) | 1);
	if (input_number(in, 1) % 4 == 0)
		damaged.len = at;
	verdict = datagram_give(net.b, damaged.data, damaged.len, &opened, plain);
	FUZZ_REQUIRE(verdict != CRYPTO_OPENED && verdict != CRYPTO_HANDLED);
	FUZZ_REQUIRE(opened.reply_len == 0);
}

/* It has the key, so it may say anything; it does not get another's question answered for it. */
static void
hello_give(const uint8_t *bytes, size_t len)
{
	struct crypto_opened opened;
	uint8_t datagram[ROOM], plain[ROOM], body[FRAME_BYTES_MAX];

	len = len < sizeof body ? len : sizeof body;
	memcpy(body, bytes, len);
	if (len >= CRYPTO_SESSION_BYTES && (body[0] & 1) != 0)
		memcpy(body, net.b->session, CRYPTO_SESSION_BYTES);
	len = seal(net.a, KIND_HELLO, body, len, datagram);
	FUZZ_REQUIRE(datagram_give(net.b, datagram, len, &opened, plain) == CRYPTO_HANDLED);
}

/* These two replace batch.c, so that nothing is sent. */
void
batch_flush(struct net *)
{
}

void
batch_send_now(struct net *, const struct net_address *, const uint8_t *data, size_t len)
{
	FUZZ_REQUIRE(crypto_is_sealed(data, len));
}

void
batch_send_via(struct net *link, const struct net_socket *, const struct net_address *to,
    const uint8_t *data, size_t len)
{
	batch_send_now(link, to, data, len);
}

/* A node with two keys opens exactly the unchanged frames of these keys.  If one of them is no key,
 * it also passes on what is not sealed. */
static void
change_give(struct input in)
{
	static struct net link;
	static const uint8_t plain[CRYPTO_OVERHEAD_BYTES + 8] = "a frame";
	const uint32_t what = input_number(&in, 1), own = what % KEYS, from = what / 16 % KEYS;
	const uint32_t other = (own + 1 + what / 4 % (KEYS - 1)) % KEYS;
	struct net_peer_counts counts = { .rx_errors = 0 };
	uint8_t frame[ROOM], *copy;
	size_t len = sizeof plain, frame_len;
	const uint8_t *opened;
	bool accepts, is_clear;

	link.seal.keys = (struct net_keys) { net.receiver[own], true, net.receiver[other] };
	memcpy(frame, plain, len);
	frame_len = len = from == 0 ? len : crypto_seal(net.sender[from], plain, len, frame);
	copy = input_changed(&in, frame, &len);
	accepts = from != 0 && (from == own || from == other) && len == frame_len
	    && memcmp(copy, frame, len) == 0;
	is_clear = (own == 0 || other == 0) && !crypto_is_sealed(copy, len);
	opened = seal_open(&link, copy, &len, &link.local, &counts);
	if (accepts)
		FUZZ_REQUIRE(opened != nullptr && len == sizeof plain
		    && memcmp(opened, plain, len) == 0);
	else
		FUZZ_REQUIRE(opened == (is_clear ? copy : nullptr));
	free(copy);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	struct input in = { .at = data, .left = len };
	struct crypto_opened opened;
	uint8_t plain[ROOM];
	uint32_t what = input_number(&in, 1);
	struct datagram *datagram = &net.kept[what / 8 % KEPT];

	if (net.a == nullptr) {
		net.a = node_new(1, 0);
		net.b = node_new(2, 0);
		meet(net.a, net.b);
		for (uint8_t i = 1; i < KEYS; i++) {
			net.sender[i] = node_new(1, i);
			net.receiver[i] = node_new(2, i);
			meet(net.sender[i], net.receiver[i]);
		}
	}
	change_give(in);
	switch (what % 8) {
	case 0:
		FUZZ_REQUIRE(datagram_give(net.b, in.at, in.left, &opened, plain) != CRYPTO_OPENED);
		break;
	case 1:
		hello_give(in.at, in.left);
		break;
	case 2:
	case 3:
		if (datagram->len > 0)
			frame_give(datagram);
		break;
	default:	/* tidy: open set */
		frame_make(datagram, in.at, in.left);
		frame_damage(datagram, &in);
		frame_give(datagram);
		break;
	}
	return 0;
}
