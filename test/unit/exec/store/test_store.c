/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the store of keys and values.  Random calls are compared with a simple, slow table.
 * Further tests check rules that random calls rarely reach.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "exec/base/prng.h"
#include "exec/store/store.h"
#include "test/support/libcheck.h"

#define SEEDS		300
#define STEPS		600
#define KEYS		120u
#define TRACKERS	12u
#define HEARD_MAX	65536u
#define KEY_BYTES	32u

/* ---- the model ---- */

struct known {			/* one possible key */
	char key[KEY_BYTES];
	bool present;
	uint32_t number;
	bool of_client;
};

struct listener {
	bool used;
	uint64_t id;
	char key[KEY_BYTES];
	uint32_t events;
};

struct heard {			/* a change that was reported, or that should be */
	uint64_t id;
	uint32_t event, number_before, number_after;
	char key[KEY_BYTES];
};

struct world {
	struct prng prng;
	struct kv *kv;
	struct kv_owner owner;
	struct known known[KEYS];
	struct listener listeners[TRACKERS];
	struct heard heard[HEARD_MAX], expected[HEARD_MAX];
	size_t heard_count, expected_count;
};

static int
by_key(const void *a, const void *b)
{
	const struct known *left = a, *right = b;

	return strcmp(left->key, right->key);
}

/* Makes a key from a few parts, so that many keys begin with others. */
static void
key_make(struct prng *prng, char key[KEY_BYTES])
{
	static const char *const part[] = { "a", "b", "node", "node.1", "node.10", ".", "-", "x/y",
		"Z", ":" };
	size_t count = 1 + prng_below(prng, 4), len;

	do {
		len = 0;
		for (size_t i = 0; i < count; i++)
			len += (size_t) snprintf(key + len, KEY_BYTES - len, "%s",
			    part[prng_below(prng, sizeof part / sizeof part[0])]);
	} while (len < CS_STORE_KEY_MIN);
}

static bool
begins(const char *key, const char *prefix)
{
	return strncmp(key, prefix, strlen(prefix)) == 0;
}

static void
on_changed(void *instance, const struct cs_store_change *change)
{
	struct world *w = instance;
	struct heard *heard = &w->heard[w->heard_count++];

	ck_assert_uint_eq(change->size, sizeof *change);
	*heard = (struct heard) { .id = change->track_id, .event = change->event };
	(void) snprintf(heard->key, KEY_BYTES, "%s", change->key);
	if (change->old_value.len > 0)
		memcpy(&heard->number_before, change->old_value.data, sizeof(uint32_t));
	if (change->new_value.len > 0)
		memcpy(&heard->number_after, change->new_value.data, sizeof(uint32_t));
}

/* All trackers are informed about a change, those with shorter keys first. */
static void
expect_heard(struct world *w, const struct known *k, uint32_t event, uint32_t before,
    uint32_t after)
{
	for (size_t len = 0; len <= strlen(k->key); len++)
		for (size_t i = 0; i < TRACKERS; i++) {
			const struct listener *l = &w->listeners[i];
			struct heard *expected = &w->expected[w->expected_count];

			if (!l->used || strlen(l->key) != len || (l->events & event) == 0
			    || !begins(k->key, l->key)
			    || ((l->events & CS_STORE_PREFIX) == 0 && strcmp(k->key, l->key) != 0))
				continue;
			*expected = (struct heard) { l->id, event, before, after, "" };
			memcpy(expected->key, k->key, KEY_BYTES);
			w->expected_count++;
		}
}

/* ---- one step of the random calls ---- */

static void
step_set(struct world *w)
{
	struct known *k = &w->known[prng_below(&w->prng, KEYS)];
	uint32_t number = 1 + (uint32_t) prng_below(&w->prng, 3);
	struct cs_value value = { CS_VALUE_UINT32, &number, sizeof number };
	bool of_client = prng_below(&w->prng, 2) == 0;

	ck_assert_int_eq(kv_set(w->kv, of_client ? KV_CLIENT : KV_DAEMON, k->key, &value), 0);
	if (k->present && k->number == number)
		return;
	expect_heard(w, k, k->present ? CS_STORE_MODIFY : CS_STORE_ADD, k->present ? k->number : 0,
	    number);
	k->present = true;
	k->number = number;
	k->of_client = of_client;
}

static void
step_remove(struct world *w)
{
	struct known *k = &w->known[prng_below(&w->prng, KEYS)];

	ck_assert_int_eq(kv_remove(w->kv, KV_CLIENT, k->key), k->present ? 0 : -ENOENT);
	if (k->present)
		expect_heard(w, k, CS_STORE_DELETE, k->number, 0);
	k->present = false;
}

static void
step_get(struct world *w)
{
	const struct known *k = &w->known[prng_below(&w->prng, KEYS)];
	struct cs_value value;

	ck_assert_int_eq(kv_get(w->kv, k->key, &value), k->present ? 0 : -ENOENT);
	if (!k->present)
		return;
	ck_assert_uint_eq(value.type, CS_VALUE_UINT32);
	ck_assert_uint_eq(value.len, sizeof k->number);
	ck_assert_mem_eq(value.data, &k->number, sizeof k->number);
}

/* Lists keys below a prefix, from any key on. */
static void
step_next(struct world *w)
{
	char prefix[KEY_BYTES] = "", start[KEY_BYTES] = "";
	const char *after = start;
	struct cs_value value;
	size_t at = 0;

	if (prng_below(&w->prng, 4) > 0)
		key_make(&w->prng, prefix);
	if (prng_below(&w->prng, 2) > 0)
		key_make(&w->prng, start);
	for (;;) {
		int r = kv_next(w->kv, prefix, after, &after, &value);

		while (at < KEYS && (!w->known[at].present || !begins(w->known[at].key, prefix)
		    || strcmp(w->known[at].key, start) <= 0))
			at++;
		if (at == KEYS) {
			ck_assert_int_eq(r, -ENOENT);
			return;
		}
		ck_assert_int_eq(r, 0);
		ck_assert_str_eq(after, w->known[at].key);
		ck_assert_mem_eq(value.data, &w->known[at].number, sizeof(uint32_t));
		at++;
	}
}

static void
step_track(struct world *w)
{
	struct listener *l = &w->listeners[prng_below(&w->prng, TRACKERS)];

	/* A tracker that ends gets no more reports, also not about earlier changes. */
	if (l->used) {
		size_t kept = 0;

		ck_assert_int_eq(kv_untrack(w->kv, &w->owner, l->id), 0);
		ck_assert_int_eq(kv_untrack(w->kv, &w->owner, l->id), -ENOENT);
		for (size_t i = 0; i < w->expected_count; i++)
			if (w->expected[i].id != l->id)
				w->expected[kept++] = w->expected[i];
		w->expected_count = kept;
		l->used = false;
		return;
	}
	l->key[0] = '\0';
	if (prng_below(&w->prng, 4) > 0)
		memcpy(l->key, w->known[prng_below(&w->prng, KEYS)].key, KEY_BYTES);
	l->events = 1 + (uint32_t) prng_below(&w->prng, 15);
	if ((l->events & CS_STORE_ALL_EVENTS) == 0) {
		ck_assert_int_eq(kv_track(w->kv, &w->owner, l->key, l->events, &l->id), -EINVAL);
		return;
	}
	ck_assert_int_eq(kv_track(w->kv, &w->owner, l->key, l->events, &l->id), 0);
	l->used = true;
}

static int
by_tracker(const void *a, const void *b)
{
	const struct heard *left = a, *right = b;

	return left->id < right->id ? -1 : left->id > right->id;
}

/* Each tracker gets each change once, in the order of the changes. */
static void
step_report(struct world *w)
{
	ck_assert(!kv_report(w->kv));
	ck_assert_uint_eq(w->heard_count, w->expected_count);
	for (size_t i = 0; i < w->heard_count; i++) {
		ck_assert_str_eq(w->heard[i].key, w->expected[i].key);
		ck_assert_uint_eq(w->heard[i].event, w->expected[i].event);
		ck_assert_uint_eq(w->heard[i].number_before, w->expected[i].number_before);
		ck_assert_uint_eq(w->heard[i].number_after, w->expected[i].number_after);
	}
	/* Trackers with equal keys may be called in any order. */
	qsort(w->heard, w->heard_count, sizeof w->heard[0], by_tracker);
	qsort(w->expected, w->expected_count, sizeof w->expected[0], by_tracker);
	for (size_t i = 0; i < w->heard_count; i++)
		ck_assert_uint_eq(w->heard[i].id, w->expected[i].id);
	w->heard_count = w->expected_count = 0;
}

static void
check_stats(struct world *w)
{
	size_t present = 0, of_clients = 0;

	for (size_t i = 0; i < KEYS; i++) {
		present += w->known[i].present;
		of_clients += w->known[i].present && w->known[i].of_client;
	}
	ck_assert_uint_eq(kv_stats(w->kv)->keys, present);
	ck_assert((kv_stats(w->kv)->client_bytes == 0) == (of_clients == 0));
}

START_TEST(random_calls)
{
	static void (*const steps[])(struct world *) = { step_set, step_set, step_set, step_remove,
		step_get, step_next, step_track, step_report };
	struct world *w = calloc(1, sizeof *w);

	ck_assert_ptr_nonnull(w);
	w->prng.state = (uint64_t) _i + 1;
	w->kv = kv_new(1 << 20);
	w->owner = (struct kv_owner) { .instance = w, .changed = on_changed };
	for (size_t i = 0, k; i < KEYS; i += k == i) {
		key_make(&w->prng, w->known[i].key);
		for (k = 0; k < i && strcmp(w->known[k].key, w->known[i].key) != 0;)
			k++;
	}
	qsort(w->known, KEYS, sizeof w->known[0], by_key);
	for (size_t i = 0; i < STEPS; i++)
		steps[prng_below(&w->prng, sizeof steps / sizeof steps[0])](w);
	step_report(w);
	check_stats(w);
	w->kv = kv_free(w->kv);
	free(w);
}
END_TEST

/* ---- rules ---- */

static int
set_text(struct kv *kv, enum kv_writer writer, const char *key, const char *text)
{
	struct cs_value value = { CS_VALUE_STRING, text, strlen(text) };

	return kv_set(kv, writer, key, &value);
}

START_TEST(keys_and_values_that_are_refused)
{
	static const struct { struct cs_value value; int result; } values[] = {
		{ { CS_VALUE_UINT32, "1234", 4 }, 0 }, { { CS_VALUE_UINT32, "12345", 5 }, -EINVAL },
		{ { CS_VALUE_UINT32, "", 0 }, -EINVAL }, { { CS_VALUE_NONE, "1", 1 }, -EINVAL },
		{ { CS_VALUE_BINARY, "", 0 }, 0 }, { { CS_VALUE_BINARY, "x", 1 }, 0 },
		{ { CS_VALUE_STRING, "", 0 }, 0 }, { { CS_VALUE_STRING, nullptr, 0 }, 0 },
		{ { 13, "12345678", 8 }, -EINVAL }, { { UINT32_MAX, "12345678", 8 }, -EINVAL },
		{ { CS_VALUE_BINARY, "x", CS_STORE_VALUE_MAX + 1 }, -EINVAL },
	};
	struct kv *kv = kv_new(1 << 20);
	char key[CS_STORE_KEY_MAX + 2];

	ck_assert_int_eq(set_text(kv, KV_DAEMON, "ab", "x"), -ENAMETOOLONG);
	ck_assert_int_eq(set_text(kv, KV_DAEMON, "a b", "x"), -ENAMETOOLONG);
	ck_assert_int_eq(set_text(kv, KV_DAEMON, "a\xc3\xa4" "b", "x"), -ENAMETOOLONG);
	memset(key, 'k', sizeof key);
	key[CS_STORE_KEY_MAX + 1] = '\0';
	ck_assert_int_eq(set_text(kv, KV_DAEMON, key, "x"), -ENAMETOOLONG);
	key[CS_STORE_KEY_MAX] = '\0';
	ck_assert_int_eq(set_text(kv, KV_DAEMON, key, "x"), 0);
	for (size_t i = 0; i < sizeof values / sizeof values[0]; i++)
		ck_assert_int_eq(kv_set(kv, KV_DAEMON, "abc", &values[i].value), values[i].result);
	kv = kv_free(kv);
}
END_TEST

/* Strings are tested without their final zero byte, with it, and with additional bytes. */
START_TEST(strings_end_with_one_zero_byte)
{
	static const struct cs_value values[] = { { CS_VALUE_STRING, "abc", 3 },
		{ CS_VALUE_STRING, "abc", 4 }, { CS_VALUE_STRING, "abc\0de", 6 } };
	struct kv *kv = kv_new(1 << 20);
	struct cs_value got;

	for (size_t i = 0; i < 3; i++) {
		ck_assert_int_eq(kv_set(kv, KV_DAEMON, "key", &values[i]), 0);
		ck_assert_int_eq(kv_get(kv, "key", &got), 0);
		ck_assert_uint_eq(got.len, 4);
		ck_assert_str_eq(got.data, "abc");
	}
	kv = kv_free(kv);
}
END_TEST

START_TEST(clients_fill_their_part_only)
{
	struct kv *kv = kv_new(10000);
	char key[KEY_BYTES], text[65] = "";
	size_t count = 0;

	memset(text, 'x', sizeof text - 1);
	while (snprintf(key, sizeof key, "key.%zu", count) > 0
	    && set_text(kv, KV_CLIENT, key, text) == 0)
		count++;
	ck_assert_uint_gt(count, 10);
	ck_assert_uint_le(kv_stats(kv)->client_bytes, 10000);
	ck_assert_int_eq(set_text(kv, KV_CLIENT, key, text), -ENOSPC);
	ck_assert_int_eq(set_text(kv, KV_DAEMON, key, text), 0);
	/* A full store accepts smaller values for existing keys, and removed keys make room. */
	ck_assert_int_eq(set_text(kv, KV_CLIENT, "key.0", "short"), 0);
	ck_assert_int_eq(kv_remove(kv, KV_CLIENT, "key.1"), 0);
	ck_assert_int_eq(set_text(kv, KV_CLIENT, "key.1", text), 0);
	kv_remove_all(kv, "key.");
	ck_assert_uint_eq(kv_stats(kv)->client_bytes, 0);
	ck_assert_uint_eq(kv_stats(kv)->keys, 0);
	kv = kv_free(kv);
}
END_TEST

START_TEST(protected_keys_belong_to_the_daemon)
{
	static const struct cs_value none = { .type = CS_VALUE_NONE, .data = "" };
	struct kv *kv = kv_new(1 << 20);

	/* An engine does this each time that it is loaded. */
	for (unsigned int i = 0; i <= KV_PROTECTED_MAX; i++)
		ck_assert_int_eq(kv_protect(kv, "nodelist."), 0);
	ck_assert_int_eq(set_text(kv, KV_DAEMON, "nodelist.a", "1"), 0);
	ck_assert_int_eq(set_text(kv, KV_CLIENT, "nodelist.a", "2"), -EACCES);
	ck_assert_int_eq(set_text(kv, KV_CLIENT, "nodelist.b", "2"), -EACCES);
	ck_assert_int_eq(kv_remove(kv, KV_CLIENT, "nodelist.a"), -EACCES);
	ck_assert_int_eq(set_text(kv, KV_CLIENT, "nodelist", "2"), 0);
	ck_assert_int_eq(kv_remove(kv, KV_DAEMON, "nodelist.a"), 0);
	ck_assert_int_eq(kv_protect_key(kv, "log.box", /* keep_only= */ false), 0);
	ck_assert_int_eq(set_text(kv, KV_CLIENT, "log.box", "1"), -EACCES);
	ck_assert_int_eq(set_text(kv, KV_CLIENT, "log.box_priority", "1"), 0);
	ck_assert_int_eq(kv_protect_key(kv, "order", /* keep_only= */ true), 0);
	ck_assert_int_eq(set_text(kv, KV_DAEMON, "order", "no"), 0);
	ck_assert_int_eq(set_text(kv, KV_CLIENT, "order", "yes"), 0);
	ck_assert_int_eq(kv_remove(kv, KV_CLIENT, "order"), -EACCES);
	ck_assert_int_eq(kv_set(kv, KV_CLIENT, "order", &none), -EACCES);
	ck_assert_int_eq(kv_set(kv, KV_CLIENT, "log.box_priority", &none), -EINVAL);
	ck_assert_int_eq(kv_remove(kv, KV_CLIENT, "log.box_priority"), 0);
	kv = kv_free(kv);
}
END_TEST

/* ---- computed keys ---- */

static const char *const computed[] = { "stats.a", "stats.ab", "stats.b.c" };

static int
computed_get(void *, const char *key, struct cs_value *ret_value)
{
	for (size_t i = 0; i < 3; i++)
		if (strcmp(key, computed[i]) == 0) {
			*ret_value = (struct cs_value) { CS_VALUE_STRING, computed[i],
				strlen(computed[i]) + 1 };
			return 0;
		}
	return -ENOENT;
}

static int
computed_next(void *instance, const char *after, const char **ret_key, struct cs_value *ret_value)
{
	for (size_t i = 0; i < 3; i++)
		if (strcmp(computed[i], after) > 0) {
			*ret_key = computed[i];
			return computed_get(instance, computed[i], ret_value);
		}
	return -ENOENT;
}

static int
computed_set(void *instance, const char *key, const struct cs_value *)
{
	struct world *w = instance;

	w->heard_count++;
	return strcmp(key, "stats.clear") == 0 ? 0 : -EACCES;
}

/* Returns all keys below a prefix as one text. */
static const char *
list(struct kv *kv, const char *prefix)
{
	static char text[256];
	const char *key = "";
	struct cs_value value;
	size_t len = 0;

	text[0] = '\0';
	while (kv_next(kv, prefix, key, &key, &value) == 0)
		len += (size_t) snprintf(text + len, sizeof text - len, "%s ", key);
	return text;
}

START_TEST(computed_keys_stand_among_the_others)
{
	static const struct cs_provider provider = { sizeof provider, computed_get, computed_next,
		computed_set };
	struct world *w = calloc(1, sizeof *w);
	struct kv_owner owner = { .instance = w, .changed = on_changed };
	struct kv *kv = kv_new(1 << 20);
	struct cs_value value;
	uint64_t id;

	ck_assert_ptr_nonnull(w);
	ck_assert_int_eq(set_text(kv, KV_DAEMON, "runtime.x", "1"), 0);
	ck_assert_int_eq(kv_provide(kv, &owner, "runtime.", &provider), -EEXIST);
	ck_assert_int_eq(kv_provide(kv, &owner, "stats.", &provider), 0);
	ck_assert_int_eq(kv_provide(kv, &owner, "stats.srp.", &provider), -EEXIST);
	ck_assert_int_eq(set_text(kv, KV_DAEMON, "totem.x", "1"), 0);
	ck_assert_str_eq(list(kv, ""), "runtime.x stats.a stats.ab stats.b.c totem.x ");
	ck_assert_str_eq(list(kv, "stats"), "stats.a stats.ab stats.b.c ");
	ck_assert_str_eq(list(kv, "stats.a"), "stats.a stats.ab ");
	ck_assert_str_eq(list(kv, "stats.b.c.d"), "");
	ck_assert_int_eq(kv_get(kv, "stats.ab", &value), 0);
	ck_assert_str_eq(value.data, "stats.ab");
	ck_assert_int_eq(kv_get(kv, "stats.none", &value), -ENOENT);
	ck_assert_int_eq(set_text(kv, KV_DAEMON, "stats.a", "1"), -EACCES);
	ck_assert_int_eq(set_text(kv, KV_CLIENT, "stats.a", "1"), -EACCES);
	ck_assert_int_eq(set_text(kv, KV_CLIENT, "stats.clear", "1"), 0);
	ck_assert_uint_eq(w->heard_count, 2);
	ck_assert_int_eq(kv_remove(kv, KV_CLIENT, "stats.a"), -EACCES);
	/* The daemon can store keys between computed ones, for values that rarely change. */
	ck_assert_int_eq(set_text(kv, KV_DAEMON, "stats.aa", "1"), 0);
	ck_assert_str_eq(list(kv, "stats"), "stats.a stats.aa stats.ab stats.b.c ");
	ck_assert_int_eq(set_text(kv, KV_CLIENT, "stats.ac", "1"), -EACCES);
	ck_assert_int_eq(kv_remove(kv, KV_DAEMON, "stats.aa"), 0);
	w->heard_count = 0;
	/* A computed key that appears is reported with its value. */
	ck_assert_int_eq(kv_track(kv, &owner, "stats.", CS_STORE_ADD | CS_STORE_PREFIX, &id), 0);
	value = (struct cs_value) { CS_VALUE_UINT32, "\1\0\0\0", 4 };
	kv_appeared(kv, "stats.n", &value, false);
	kv_appeared(kv, "stats.n", &value, true);
	w->heard_count = 0;
	ck_assert(!kv_report(kv));
	ck_assert_uint_eq(w->heard_count, 1);
	ck_assert_str_eq(w->heard[0].key, "stats.n");
	kv_disown(kv, &owner);
	ck_assert_str_eq(list(kv, ""), "runtime.x totem.x ");
	ck_assert_uint_eq(kv_stats(kv)->trackers, 0);
	kv = kv_free(kv);
	free(w);
}
END_TEST

/* ---- callbacks that change the store ---- */

struct echo {
	struct kv *kv;
	struct kv_owner owner;
	uint64_t id;
	uint32_t count;
};

static void
on_echo(void *instance, const struct cs_store_change *change)
{
	struct echo *echo = instance;

	ck_assert_str_eq(change->key, "echo");
	ck_assert_int_eq(kv_set_u32(echo->kv, "echo", ++echo->count), 0);
	if (echo->count == 5)
		ck_assert_int_eq(kv_untrack(echo->kv, &echo->owner, echo->id), 0);
}

START_TEST(callbacks_may_change_and_end)
{
	struct echo echo = { .kv = kv_new(1 << 20) };

	echo.owner = (struct kv_owner) { .instance = &echo, .changed = on_echo };
	ck_assert_int_eq(kv_track(echo.kv, &echo.owner, "echo", CS_STORE_ALL_EVENTS, &echo.id), 0);
	ck_assert_int_eq(kv_set_u32(echo.kv, "echo", 0), 0);
	for (uint32_t i = 1; i <= 5; i++) {
		ck_assert(kv_report(echo.kv));
		ck_assert_uint_eq(echo.count, i);
	}
	/* The last change was made before the tracker ended, but it is not reported afterwards. */
	ck_assert(!kv_report(echo.kv));
	ck_assert_uint_eq(echo.count, 5);
	echo.kv = kv_free(echo.kv);
}
END_TEST

/* --- many keys and trackers --- */

#define MANY_KEYS	1000000u
#define MANY_TRACKERS	1000u
#define CHANGES		20000u

struct many {
	struct kv *kv;
	struct kv_owner owner;
	uint32_t seen;
};

static void
on_many(void *instance, const struct cs_store_change *change)
{
	struct many *many = instance;

	ck_assert_uint_eq(change->event, CS_STORE_MODIFY);
	many->seen++;
}

static const char *
many_key(uint32_t number)
{
	static char key[32];

	(void) snprintf(key, sizeof key, "many.%u.value", number);
	return key;
}

/* Returns the processor time of a change and its report. */
static uint64_t
change_ns(struct many *many, uint32_t key_count, uint32_t round)
{
	struct timespec begin, end;

	ck_assert_int_eq(clock_gettime(CLOCK_THREAD_CPUTIME_ID, &begin), 0);
	for (uint32_t i = 0; i < CHANGES; i++) {
		ck_assert_int_eq(kv_set_u32(many->kv, many_key(i * 7919 % key_count),
		    round + i), 0);
		(void) kv_report(many->kv);
	}
	ck_assert_int_eq(clock_gettime(CLOCK_THREAD_CPUTIME_ID, &end), 0);
	return ((uint64_t) (end.tv_sec - begin.tv_sec) * 1000000000 + (uint64_t) end.tv_nsec
	    - (uint64_t) begin.tv_nsec) / CHANGES;
}

/* A client needs about 20 us for a change, so the store may need a little more time with many
 * keys. */
START_TEST(a_million_keys)
{
	struct many many = { .kv = kv_new(KV_CLIENT_BYTES_MAX) };
	uint64_t id, few_ns, many_ns;

	many.owner = (struct kv_owner) { .instance = &many, .changed = on_many };
	for (uint32_t i = 0; i < 100; i++)
		ck_assert_int_eq(kv_set_u32(many.kv, many_key(i), 0), 0);
	few_ns = change_ns(&many, 100, 1);
	for (uint32_t i = 100; i < MANY_KEYS; i++) {
		const struct cs_value value = { CS_VALUE_UINT32, &i, sizeof i };

		if (kv_set(many.kv, KV_CLIENT, many_key(i), &value) < 0)
			ck_abort_msg("no room for key %u", i);
	}
	for (uint32_t i = 0; i < MANY_TRACKERS; i++)
		ck_assert_int_eq(kv_track(many.kv, &many.owner, many_key(i * 7919 % MANY_KEYS),
		    CS_STORE_ALL_EVENTS | CS_STORE_PREFIX, &id), 0);
	many_ns = change_ns(&many, MANY_KEYS, MANY_KEYS);
	ck_assert_uint_eq(many.seen, MANY_TRACKERS);
	if (many_ns > few_ns + 10000)
		ck_abort_msg("a change takes %lu ns, and %lu ns with 100 keys",
		    (unsigned long) many_ns, (unsigned long) few_ns);
	printf("a change takes %lu ns, and %lu ns with 100 keys\n", (unsigned long) many_ns,
	    (unsigned long) few_ns);
	many.kv = kv_free(many.kv);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("store");
	TCase *tcase = tcase_create("store");
	SRunner *runner;
	int failed;

	tcase_set_timeout(tcase, 120);
	tcase_add_loop_test(tcase, random_calls, 0, SEEDS);
	tcase_add_test(tcase, keys_and_values_that_are_refused);
	tcase_add_test(tcase, strings_end_with_one_zero_byte);
	tcase_add_test(tcase, clients_fill_their_part_only);
	tcase_add_test(tcase, protected_keys_belong_to_the_daemon);
	tcase_add_test(tcase, computed_keys_stand_among_the_others);
	tcase_add_test(tcase, callbacks_may_change_and_end);
	tcase_add_test(tcase, a_million_keys);
	suite_add_tcase(suite, tcase);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
