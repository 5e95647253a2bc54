/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/prng.h"
#include "exec/crypto/crypto.c"
#include "test/support/libcheck.h"

#define FRAME_BYTES_MAX	2000u
#define AES128		CRYPTO_AES128_GCM
#define AES256		CRYPTO_AES256_GCM
#define ROOM		(FRAME_BYTES_MAX + CRYPTO_OVERHEAD_BYTES)

struct wire {
	uint8_t data[ROOM];
	size_t len;
};

/* The next frame gets this counter. */
static void
counter_set(struct crypto *c, uint32_t counter)
{
	ck_assert(counter > c->counter && counter < SENDERS_WORDS);
	c->counter = counter - 1;
}

static struct crypto *
node_new(uint32_t node_id, uint8_t key_byte, enum crypto_cipher cipher)
{
	uint8_t key[128];
	struct crypto_config config = {
		.cipher = cipher, .key = key, .key_len = sizeof key, .node_id = node_id,
	};
	struct crypto *crypto = nullptr;

	memset(key, key_byte, sizeof key);
	ck_assert_int_eq(crypto_new(&config, &crypto), 0);
	return crypto;
}

static struct wire
sealed(struct crypto *from, const char *text)
{
	struct wire wire;

	wire.len = crypto_seal(from, (const uint8_t *) text, strlen(text), wire.data);
	ck_assert_uint_eq(wire.len, strlen(text) + CRYPTO_OVERHEAD_BYTES);
	return wire;
}

/* By value: opening overwrites the datagram, and the caller may send it again. */
static enum crypto_verdict
opened(struct crypto *to, struct wire wire, struct crypto_opened *result)
{
	static struct wire kept;

	kept = wire;
	return crypto_open(to, kept.data, kept.len, result);
}

static void
text_is(const struct crypto_opened *result, const char *text)
{
	ck_assert_uint_eq(result->len, strlen(text));
	ck_assert_mem_eq(result->data, text, result->len);
}

static struct wire
reply_of(const struct crypto_opened *result)
{
	struct wire wire = { .len = result->reply_len };

	ck_assert_uint_gt(wire.len, 0);
	memcpy(wire.data, result->reply, wire.len);
	return wire;
}

/* The first frame of `a` only makes `b` ask, because it may be a recording. */
static void
meet(struct crypto *a, struct crypto *b)
{
	struct crypto_opened result;

	ck_assert_int_eq(opened(b, sealed(a, "first"), &result), CRYPTO_UNPROVEN);
	ck_assert_uint_eq(result.len, 0);
	ck_assert_int_eq(opened(a, reply_of(&result), &result), CRYPTO_HANDLED);
	ck_assert_int_eq(opened(b, reply_of(&result), &result), CRYPTO_HANDLED);
	ck_assert_uint_eq(result.len, 0);
	ck_assert_int_eq(opened(a, reply_of(&result), &result), CRYPTO_HANDLED);
	ck_assert_uint_eq(result.reply_len, 0);
}

START_TEST(frames_pass)
{
	struct crypto *a = node_new(1, 7, (enum crypto_cipher) _i), *b =
	    node_new(2, 7, (enum crypto_cipher) _i);
	struct crypto_opened result;
	struct wire wire;

	meet(a, b);
	wire = sealed(a, "the text of a message");
	ck_assert_ptr_null(memmem(wire.data, wire.len, "text", 4));
	ck_assert_int_eq(opened(b, wire, &result), CRYPTO_OPENED);
	text_is(&result, "the text of a message");
	/* The other direction was proven by the same exchange. */
	ck_assert_int_eq(opened(a, sealed(b, "back"), &result), CRYPTO_OPENED);
	text_is(&result, "back");
	ck_assert_int_eq(opened(a, sealed(a, "own"), &result), CRYPTO_OWN);
	(void) crypto_free(a);
	(void) crypto_free(b);
}
END_TEST

START_TEST(damage_is_found)
{
	struct crypto *a = node_new(1, 7, AES256), *b = node_new(2, 7, AES256);
	struct crypto_opened result;

	meet(a, b);
	for (size_t bit = 0; bit < 8 * (CRYPTO_OVERHEAD_BYTES + 4); bit++) {
		struct wire wire = sealed(a, "text");
		enum crypto_verdict verdict;

		wire.data[bit / 8] ^= (uint8_t) (1u << bit % 8);
		verdict = opened(b, wire, &result);
		ck_assert_int_ne(verdict, CRYPTO_OPENED);
		ck_assert_int_ne(verdict, CRYPTO_HANDLED);
		ck_assert_uint_eq(result.len + result.reply_len, 0);
	}
	for (size_t len = 0; len < CRYPTO_OVERHEAD_BYTES + 4; len++) {
		struct wire wire = sealed(a, "text");

		wire.len = len;
		ck_assert_int_ne(opened(b, wire, &result), CRYPTO_OPENED);
	}
	ck_assert_int_eq(opened(b, sealed(a, "text"), &result), CRYPTO_OPENED);
	(void) crypto_free(a);
	(void) crypto_free(b);
}
END_TEST

static enum crypto_verdict
text_opened(struct crypto *to, const uint8_t sealed_text[CRYPTO_OVERHEAD_BYTES + 4])
{
	uint8_t copy[CRYPTO_OVERHEAD_BYTES + 4];
	struct crypto_opened result;

	memcpy(copy, sealed_text, sizeof copy);
	return crypto_open(to, copy, sizeof copy, &result);
}

START_TEST(replays_are_dropped)
{
	static uint8_t kept[CRYPTO_WINDOW + 2][CRYPTO_OVERHEAD_BYTES + 4];
	struct crypto *a = node_new(1, 7, AES128), *b = node_new(2, 7, AES128);
	size_t wrong = 0;

	meet(a, b);
	for (size_t i = 0; i < CRYPTO_WINDOW + 2; i++)
		(void) crypto_seal(a, (const uint8_t *) "text", 4, kept[i]);
	/* Frames may overtake each other by the window, but each counts once. */
	ck_assert_int_eq(text_opened(b, kept[CRYPTO_WINDOW]), CRYPTO_OPENED);
	ck_assert_int_eq(text_opened(b, kept[0]), CRYPTO_REPLAYED);
	for (size_t i = 1; i <= CRYPTO_WINDOW - 1; i++)
		wrong += text_opened(b, kept[i]) != CRYPTO_OPENED;
	for (size_t i = 0; i <= CRYPTO_WINDOW; i++)
		wrong += text_opened(b, kept[i]) != CRYPTO_REPLAYED;
	ck_assert_int_eq(text_opened(b, kept[CRYPTO_WINDOW + 1]), CRYPTO_OPENED);
	/* A jump frees the places of the counters that it passes, and no others. */
	for (size_t i = 0; i < 200; i++)
		(void) crypto_seal(a, (const uint8_t *) "text", 4, kept[i]);
	for (size_t i = 200; i > 0; i--)
		wrong += text_opened(b, kept[i - 1]) != CRYPTO_OPENED;
	for (size_t i = 0; i < 400; i++)
		wrong += text_opened(b, kept[i]) != CRYPTO_REPLAYED;
	ck_assert_uint_eq(wrong, 0);
	(void) crypto_free(a);
	(void) crypto_free(b);
}
END_TEST

/* A node that was started again has forgotten everything, and the other one may be dead. */
START_TEST(recordings_are_dropped)
{
	struct crypto *a = node_new(1, 7, AES256), *b = node_new(2, 7, AES256);
	struct crypto_opened result, answer;
	struct wire recorded[3], question;

	ck_assert_int_eq(opened(b, sealed(a, "one"), &result), CRYPTO_UNPROVEN);
	question = reply_of(&result);
	ck_assert_int_eq(opened(a, question, &answer), CRYPTO_HANDLED);
	recorded[0] = reply_of(&answer);
	recorded[1] = sealed(a, "two");
	recorded[2] = sealed(a, "three");
	ck_assert_int_eq(opened(b, recorded[0], &result), CRYPTO_HANDLED);
	ck_assert_int_eq(opened(b, recorded[1], &result), CRYPTO_OPENED);
	(void) crypto_free(a);
	(void) crypto_free(b);

	a = node_new(1, 7, AES256);
	b = node_new(2, 7, AES256);
	for (size_t i = 0; i < 300; i++) {
		enum crypto_verdict verdict = opened(b, recorded[i % 3], &result);

		ck_assert_int_ne(verdict, CRYPTO_OPENED);
		ck_assert_uint_eq(result.len, 0);
		/* The living node does not answer for its earlier session. */
		if (result.reply_len > 0) {
			ck_assert_int_eq(opened(a, reply_of(&result), &answer), CRYPTO_HANDLED);
			ck_assert_uint_eq(answer.reply_len, 0);
		}
	}
	meet(a, b);
	(void) crypto_free(a);
	(void) crypto_free(b);
}
END_TEST

/* The session lives, but the receiver was started again and has forgotten what it has got. */
START_TEST(recordings_of_a_living_session_are_dropped)
{
	struct crypto *a = node_new(1, 7, AES256), *b = node_new(2, 7, AES256);
	struct crypto_opened result;
	static struct wire recorded[100];

	for (size_t i = 0; i < 100; i++)
		recorded[i] = sealed(a, "old");
	meet(a, b);
	for (size_t i = 0; i < 100; i++)
		ck_assert_int_ne(opened(b, recorded[i], &result), CRYPTO_OPENED);
	ck_assert_int_eq(opened(b, sealed(a, "new"), &result), CRYPTO_OPENED);
	(void) crypto_free(a);
	(void) crypto_free(b);
}
END_TEST

/* More old sessions than there are places: members stay known. */
START_TEST(recordings_displace_nobody)
{
	struct crypto *a = node_new(1, 7, AES256), *b = node_new(2, 7, AES256);
	struct crypto_opened result;
	size_t asked = 0;

	meet(a, b);
	for (size_t i = 0; i < 700; i++) {
		struct crypto *old = node_new(3, 7, AES256);
		enum crypto_verdict verdict = opened(b, sealed(old, "old"), &result);

		ck_assert(verdict == CRYPTO_UNPROVEN || verdict == CRYPTO_BUSY);
		asked += result.reply_len > 0;
		(void) crypto_free(old);
	}
	ck_assert_uint_ge(asked, 64);
	ck_assert_int_eq(opened(b, sealed(a, "text"), &result), CRYPTO_OPENED);
	(void) crypto_free(a);
	(void) crypto_free(b);
}
END_TEST

/* All other nodes of the largest cluster are asked before the first one answers. */
START_TEST(all_nodes_meet_at_once)
{
	struct crypto *b = node_new(128, 7, AES256), *node[127];
	static struct wire question[127];
	struct crypto_opened result;

	for (uint32_t i = 0; i < 127; i++) {
		node[i] = node_new(i + 1, 7, AES256);
		ck_assert_int_eq(opened(b, sealed(node[i], "first"), &result), CRYPTO_UNPROVEN);
		question[i] = reply_of(&result);
	}
	for (uint32_t i = 0; i < 127; i++) {
		ck_assert_int_eq(opened(node[i], question[i], &result), CRYPTO_HANDLED);
		ck_assert_int_eq(opened(b, reply_of(&result), &result), CRYPTO_HANDLED);
		ck_assert_int_eq(opened(b, sealed(node[i], "text"), &result), CRYPTO_OPENED);
		(void) crypto_free(node[i]);
	}
	(void) crypto_free(b);
}
END_TEST

/* A proven session with this number.  The frames with the counters 1 and 3 have come. */
static struct sender *
session_add(struct senders *senders, struct cipher *cipher, uint32_t number, uint64_t now_ns)
{
	uint8_t session[CRYPTO_SESSION_BYTES] = {};
	struct cipher_key *key;
	struct sender *sender;

	memcpy(session, &number, sizeof number);
	ck_assert_int_eq(cipher_key_new(cipher, AES256, CIPHER_OPEN, session, sizeof session, &key),
	    0);
	sender = senders_add(senders, session, key, now_ns);
	ck_assert_ptr_nonnull(sender);
	sender_mark(sender, 1);
	senders_prove(senders, sender, 1);
	sender_mark(sender, 3);
	return sender;
}

/* A node restarts once in each second, beside a busy session and a silent one. */
START_TEST(silent_sessions_keep_no_window)
{
	static const uint8_t key[CRYPTO_KEY_BYTES_MIN];
	static struct senders senders;
	struct sender *busy, *silent;
	struct cipher *cipher;
	size_t windows = 0;

	ck_assert_int_eq(cipher_new(key, sizeof key, &cipher), 0);
	busy = session_add(&senders, cipher, 0, 0);
	silent = session_add(&senders, cipher, 1, 0);
	for (uint32_t i = 2; i < 200; i++) {
		uint64_t now_ns = i * SENDERS_SILENCE_NS / 10;

		(void) session_add(&senders, cipher, i, now_ns);
		ck_assert_ptr_eq(senders_find(&senders, busy->session), busy);
		ck_assert(sender_is_new(busy, 2));
		ck_assert(sender_is_new(silent, 2) || now_ns >= SENDERS_SILENCE_NS);
	}
	for (size_t i = 0; i < SENDERS_MAX; i++)
		windows += senders.sender[i].seen != nullptr;
	ck_assert_uint_le(windows, 1 + 20);
	/* The silent session goes on without a question, and none of its frames counts twice. */
	ck_assert(senders_find(&senders, silent->session) == silent && silent->proven);
	for (uint32_t counter = 0; counter <= 6; counter++)
		ck_assert_int_eq(sender_is_new(silent, counter), counter > 3);
	sender_mark(silent, 5);
	for (uint32_t counter = 0; counter <= 6; counter++)
		ck_assert_int_eq(sender_is_new(silent, counter), counter == 4 || counter == 6);
	senders_done(&senders);
	(void) cipher_free(cipher);
}
END_TEST

START_TEST(strangers_are_named)
{
	static const uint8_t clear[60] = { 'C', 'S', 'T', 'r', 1 };
	struct crypto *a = node_new(1, 7, AES256), *key = node_new(2, 8, AES256);
	struct crypto *cipher = node_new(2, 7, AES128);
	struct crypto_opened result;
	struct wire wire = { .len = sizeof clear };

	memcpy(wire.data, clear, sizeof clear);
	ck_assert_int_eq(opened(a, wire, &result), CRYPTO_CLEAR);
	wire.data[0] = 'X';
	ck_assert_int_eq(opened(a, wire, &result), CRYPTO_FOREIGN);
	ck_assert_int_eq(opened(a, sealed(key, "text"), &result), CRYPTO_OTHER_KEY);
	ck_assert_int_eq(opened(key, sealed(a, "text"), &result), CRYPTO_OTHER_KEY);
	ck_assert_int_eq(opened(a, sealed(cipher, "text"), &result), CRYPTO_OTHER_CIPHER);
	ck_assert_int_eq(opened(cipher, sealed(a, "text"), &result), CRYPTO_OTHER_CIPHER);
	(void) crypto_free(a);
	(void) crypto_free(key);
	(void) crypto_free(cipher);
}
END_TEST

START_TEST(last_words)
{
	struct crypto *a = node_new(1, 7, AES256), *b = node_new(2, 7, AES256);
	struct crypto_opened result;
	struct wire words[2];

	meet(a, b);
	for (size_t i = 0; i < 2; i++)
		words[i].len = crypto_seal_words(a, (const uint8_t *) "dead", 4, words[i].data);
	/* They are sent long after they were sealed. */
	for (uint32_t i = 1; i <= 4; i++) {
		counter_set(a, i * CRYPTO_WINDOW / 2);
		ck_assert_int_eq(opened(b, sealed(a, "text"), &result), CRYPTO_OPENED);
	}
	ck_assert_int_eq(opened(b, words[1], &result), CRYPTO_OPENED);
	text_is(&result, "dead");
	ck_assert_int_eq(opened(b, words[1], &result), CRYPTO_AGAIN);
	ck_assert_int_eq(opened(b, words[0], &result), CRYPTO_AGAIN);
	(void) crypto_free(a);
	(void) crypto_free(b);
}
END_TEST

/* After the last counter or the last byte there is a new session. */
START_TEST(counters_never_wrap)
{
	struct crypto *a = node_new(1, 7, AES256), *b = node_new(2, 7, AES256);
	uint64_t number = crypto_session_number(a);
	struct crypto_opened result;

	meet(a, b);
	if (_i == 0)
		counter_set(a, UINT32_MAX / 2);
	else
		a->bytes = (UINT64_C(1) << 38) - strlen("last");
	ck_assert_int_eq(opened(b, sealed(a, "last"), &result), CRYPTO_OPENED);
	ck_assert_uint_eq(crypto_session_number(a), number);
	ck_assert_int_eq(opened(b, sealed(a, "new"), &result), CRYPTO_UNPROVEN);
	ck_assert_uint_eq(crypto_session_number(a), number + 1);
	ck_assert_int_eq(opened(a, reply_of(&result), &result), CRYPTO_HANDLED);
	ck_assert_int_eq(opened(b, reply_of(&result), &result), CRYPTO_HANDLED);
	ck_assert_int_eq(opened(b, sealed(a, "new"), &result), CRYPTO_OPENED);
	text_is(&result, "new");
	(void) crypto_free(a);
	(void) crypto_free(b);
}
END_TEST

START_TEST(sessions_differ)
{
	struct crypto *a = node_new(1, 7, AES256), *b = node_new(1, 7, AES256);
	struct wire first = sealed(a, "text"), other = sealed(b, "text"), next;

	ck_assert_mem_ne(first.data + 8, other.data + 8, CRYPTO_SESSION_BYTES);
	/* Each batch has another salt. */
	crypto_turn(a);
	next = sealed(a, "text");
	ck_assert_mem_eq(first.data + 8, next.data + 8, CRYPTO_SESSION_BYTES);
	ck_assert_mem_ne(first.data + 24, next.data + 24, 8);
	(void) crypto_free(a);
	(void) crypto_free(b);
}
END_TEST

START_TEST(keys_are_checked)
{
	uint8_t key[CRYPTO_KEY_BYTES_MAX + 1] = { 1 };
	struct crypto_config config = { .cipher = CRYPTO_AES256_GCM, .key = key, .node_id = 1 };
	struct crypto *crypto;

	config.key_len = CRYPTO_KEY_BYTES_MIN - 1;
	ck_assert_int_eq(crypto_new(&config, &crypto), -EINVAL);
	config.key_len = CRYPTO_KEY_BYTES_MAX + 1;
	ck_assert_int_eq(crypto_new(&config, &crypto), -EINVAL);
	config.key_len = CRYPTO_KEY_BYTES_MAX;
	ck_assert_int_eq(crypto_new(&config, &crypto), 0);
	(void) crypto_free(crypto);
	config.cipher = CRYPTO_NONE;
	ck_assert_int_eq(crypto_new(&config, &crypto), -EINVAL);
}
END_TEST

/* The first vectors of the authors' reference. */
START_TEST(siphash_is_right)
{
	uint8_t key[SIPHASH_KEY_BYTES], data[15];

	for (uint8_t i = 0; i < sizeof key; i++)
		key[i] = i;
	for (uint8_t i = 0; i < sizeof data; i++)
		data[i] = i;
	ck_assert_uint_eq(siphash(key, data, 0), UINT64_C(0x726fdb47dd0e0e31));
	ck_assert_uint_eq(siphash(key, data, 15), UINT64_C(0xa129ca6149be45e5));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("crypto");
	TCase *tcase = tcase_create("frames");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tcase, 60);
	tcase_add_loop_test(tcase, frames_pass, CRYPTO_AES128_GCM, CRYPTO_CIPHER_COUNT);
	tcase_add_test(tcase, damage_is_found);
	tcase_add_test(tcase, replays_are_dropped);
	tcase_add_test(tcase, recordings_are_dropped);
	tcase_add_test(tcase, recordings_displace_nobody);
	tcase_add_test(tcase, all_nodes_meet_at_once);
	tcase_add_test(tcase, silent_sessions_keep_no_window);
	tcase_add_test(tcase, strangers_are_named);
	tcase_add_test(tcase, last_words);
	tcase_add_loop_test(tcase, counters_never_wrap, 0, 2);
	tcase_add_test(tcase, recordings_of_a_living_session_are_dropped);
	tcase_add_test(tcase, sessions_differ);
	tcase_add_test(tcase, keys_are_checked);
	tcase_add_test(tcase, siphash_is_right);
	suite_add_tcase(suite, tcase);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
