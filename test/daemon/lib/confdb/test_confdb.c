/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests libconfdb, which shows the keys of the store as a tree of objects.
 */
#include <malloc.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/cmap.h>
#include <corosync/confdb.h>
#include "test/support/cmap_daemon.h"
#include "test/support/libcheck.h"

#define ROOT	OBJECT_PARENT_HANDLE

static confdb_handle_t confdb;
static cmap_handle_t cmap;
static char events_text[1024];	/* one word for each callback */

static void
tell(const char *what, const void *name, size_t name_len, const void *key, size_t key_len,
    const void *value, size_t value_len)
{
	const size_t at = strlen(events_text);

	(void) snprintf(events_text + at, sizeof events_text - at, "%s%s:%.*s%s%.*s%s%.*s", at > 0
	    ? " " : "", what, (int) name_len, (const char *) name, key_len > 0 ? "." : "",
	    (int) key_len, key_len > 0 ? (const char *) key : "", value_len > 0 ? "=" : "",
	    (int) value_len, value_len > 0 ? (const char *) value : "");
}

static void
on_object(confdb_handle_t handle, hdb_handle_t parent, hdb_handle_t object, const void *name,
    size_t name_len)
{
	hdb_handle_t found = 0;

	ck_assert_int_eq(confdb_object_parent_get(handle, object, &found), CS_OK);
	ck_assert(found == parent);
	tell("new", name, name_len, nullptr, 0, nullptr, 0);
}

static void
on_object_end(confdb_handle_t handle, hdb_handle_t parent, const void *name, size_t name_len)
{
	hdb_handle_t root = 0;

	/* The handle is that of an object, even if that was deleted in the meantime. */
	if (parent != ROOT)
		ck_assert_int_eq(confdb_object_parent_get(handle, parent, &root), CS_OK);
	tell("end", name, name_len, nullptr, 0, nullptr, 0);
}

static void
on_key(confdb_handle_t, confdb_change_type_t type, hdb_handle_t, hdb_handle_t,
    const void *name, size_t name_len, const void *key, size_t key_len, const void *value,
    size_t value_len)
{
	static const char *const words[] = { "created", "replaced", "deleted" };

	tell(words[type], name, name_len, key, key_len, value, value_len);
}

static void
on_reload(confdb_handle_t, confdb_reload_notify_type_t type)
{
	tell(type == CONFDB_RELOAD_NOTIFY_START ? "reload" : "reloaded", "", 0, nullptr, 0,
	    nullptr, 0);
}

static void
setup(void)
{
	confdb_callbacks_t callbacks = {
		.confdb_object_create_change_notify_fn = on_object,
		.confdb_object_delete_change_notify_fn = on_object_end,
		.confdb_key_change_notify_fn = on_key,
		.confdb_reload_notify_fn = on_reload,
	};

	cmap_daemon_start(1024 * 1024);
	ck_assert_int_eq(confdb_initialize(&confdb, &callbacks), CS_OK);
	ck_assert_int_eq(cmap_initialize(&cmap), CS_OK);
	events_text[0] = '\0';
}

static void
teardown(void)
{
	ck_assert_int_eq(confdb_finalize(confdb), CS_OK);
	ck_assert_int_eq(cmap_finalize(cmap), CS_OK);
	cmap_daemon_stop();
}

static hdb_handle_t
find(hdb_handle_t parent, const char *name)
{
	hdb_handle_t object = 0;

	ck_assert_int_eq(confdb_object_find_start(confdb, parent), CS_OK);
	ck_assert_int_eq(confdb_object_find(confdb, parent, name, strlen(name), &object), CS_OK);
	ck_assert_int_eq(confdb_object_find_destroy(confdb, parent), CS_OK);
	return object;
}

static void
value_expect(hdb_handle_t object, const char *key, const char *wanted)
{
	char value[CONFDB_VALUE_MAX + 1];
	size_t len = 0;		/* programs for 1.x do not set this */

	ck_assert_int_eq(confdb_key_get(confdb, object, key, strlen(key), value, &len), CS_OK);
	ck_assert_str_eq(value, wanted);
	ck_assert_uint_eq(len, strlen(wanted));
}

/* --- objects --- */

START_TEST(objects_of_the_configuration)
{
	static const char *const addresses[] = { "10.0.0.1", "10.1.0.1" };
	const hdb_handle_t totem = find(ROOT, "totem");
	hdb_handle_t object = 0, parent = 0;
	char name[CONFDB_NAME_MAX + 1];
	size_t len = 0;

	value_expect(totem, "version", "2");
	value_expect(totem, "cluster_name", "test");
	ck_assert_int_eq(confdb_object_find_start(confdb, totem), CS_OK);
	for (int i = 0; i < 2; i++) {
		ck_assert_int_eq(confdb_object_find(confdb, totem, "interface", 9, &object), CS_OK);
		value_expect(object, "bindnetaddr", addresses[i]);
		ck_assert_int_eq(confdb_object_name_get(confdb, object, name, &len), CS_OK);
		ck_assert_str_eq(name, "interface");
		ck_assert_int_eq(confdb_object_parent_get(confdb, object, &parent), CS_OK);
		ck_assert(parent == totem);
	}
	ck_assert_int_eq(confdb_object_find(confdb, totem, "interface", 9, &object), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_object_parent_get(confdb, totem, &parent), CS_OK);
	ck_assert(parent == ROOT);
	ck_assert_int_eq(confdb_object_find_start(confdb, 4711), CS_ERR_ACCESS);
}
END_TEST

START_TEST(iterations)
{
	static const char *const objects[] = { "engine", "runtime", "totem" };
	static const char *const keys[] = { "cluster_name", "version" };
	char name[CONFDB_NAME_MAX + 1], value[CONFDB_VALUE_MAX + 1];
	confdb_value_types_t type;
	hdb_handle_t object = 0;
	size_t name_len = 0, len = 0;

	ck_assert_int_eq(confdb_object_iter_start(confdb, ROOT), CS_OK);
	for (size_t i = 0; i < 3; i++) {
		ck_assert_int_eq(confdb_object_iter(confdb, ROOT, &object, name, &name_len), CS_OK);
		ck_assert_str_eq(name, objects[i]);
		ck_assert_uint_eq(name_len, strlen(objects[i]));
	}
	ck_assert_int_eq(confdb_object_iter(confdb, ROOT, &object, name, &name_len), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_object_iter_destroy(confdb, ROOT), CS_OK);
	for (size_t i = 0; i < 2; i++) {	/* a new search begins after the end of one */
		ck_assert_int_eq(confdb_object_find(confdb, ROOT, "totem", 5, &object), CS_OK);
		ck_assert_int_eq(confdb_object_find(confdb, ROOT, "totem", 5, &object),
		    CS_ERR_ACCESS);
	}
	ck_assert_int_eq(confdb_object_find_destroy(confdb, ROOT), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_key_iter_start(confdb, object), CS_OK);
	for (size_t i = 0; i < 2; i++) {
		ck_assert_int_eq(confdb_key_iter_typed(confdb, object, name, value, &len, &type),
		    CS_OK);
		ck_assert_str_eq(name, keys[i]);
		ck_assert_int_eq((int) type, CONFDB_VALUETYPE_STRING);
	}
	ck_assert_int_eq(confdb_key_iter(confdb, object, name, &name_len, value, &len),
	    CS_ERR_ACCESS);
}
END_TEST

START_TEST(create_and_destroy)
{
	hdb_handle_t car[2], object = 0;
	char name[CONFDB_NAME_MAX + 1];
	uint8_t none;
	size_t len = 0;

	for (size_t i = 0; i < 2; i++)
		ck_assert_int_eq(confdb_object_create(confdb, ROOT, "car", 3, &car[i]), CS_OK);
	ck_assert(car[0] != car[1]);
	ck_assert_int_eq(confdb_key_create(confdb, car[1], "colour", 6, "red", 3), CS_OK);
	ck_assert_int_eq(confdb_object_find_start(confdb, ROOT), CS_OK);
	for (size_t i = 0; i < 2; i++) {
		ck_assert_int_eq(confdb_object_find(confdb, ROOT, "car", 3, &object), CS_OK);
		ck_assert(object == car[i]);
	}
	value_expect(car[1], "colour", "red");
	ck_assert_int_eq(confdb_key_iter_start(confdb, car[0]), CS_OK);
	ck_assert_int_eq(confdb_key_iter(confdb, car[0], name, &len, &none, &len), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_object_destroy(confdb, car[1]), CS_OK);
	ck_assert_int_eq(confdb_object_destroy(confdb, car[1]), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_object_destroy(confdb, ROOT), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_object_destroy(confdb, find(ROOT, "totem")), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_object_create(confdb, ROOT, "a b", 3, &object),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(confdb_object_create(confdb, ROOT, "a.b", 3, &object),
	    CS_ERR_INVALID_PARAM);
}
END_TEST

/* Only the daemon may delete runtime.config. */
START_TEST(destroy_all_or_nothing)
{
	const hdb_handle_t runtime = find(ROOT, "runtime");
	uint8_t number = 0;

	ck_assert_int_eq(cmap_set_uint8(cmap, "runtime.a.first", 1), CS_OK);
	ck_assert_int_eq(cmap_set_uint8(cmap, "runtime.z.last", 1), CS_OK);
	ck_assert_int_eq(confdb_object_destroy(confdb, runtime), CS_ERR_ACCESS);
	ck_assert_int_eq(cmap_get_uint8(cmap, "runtime.a.first", &number), CS_OK);
	ck_assert_int_eq(cmap_get_uint8(cmap, "runtime.z.last", &number), CS_OK);
	ck_assert_int_eq(confdb_object_destroy(confdb, find(runtime, "a")), CS_OK);
	ck_assert_int_eq(cmap_get_uint8(cmap, "runtime.a.first", &number), CS_ERR_NOT_EXIST);
}
END_TEST

#define LINES	50

/* Creates objects of one name, and returns their handles. */
static void *
lines_create(void *data)
{
	hdb_handle_t *line = data;
	confdb_handle_t handle = 0;

	ck_assert_int_eq(confdb_initialize(&handle, nullptr), CS_OK);
	for (size_t i = 0; i < LINES; i++)
		ck_assert_int_eq(confdb_object_create(handle, ROOT, "line", 4, &line[i]), CS_OK);
	ck_assert_int_eq(confdb_finalize(handle), CS_OK);
	return nullptr;
}

START_TEST(create_at_the_same_time)
{
	hdb_handle_t line[2 * LINES];
	pthread_t thread;

	for (unsigned int round = 0; round < 20; round++) {
		ck_assert_int_eq(pthread_create(&thread, nullptr, lines_create, line), 0);
		(void) lines_create(line + LINES);
		ck_assert_int_eq(pthread_join(thread, nullptr), 0);
		/* If two were the same object, it would not exist any more. */
		for (size_t i = 0; i < 2 * LINES; i++)
			ck_assert_int_eq(confdb_object_destroy(confdb, line[i]), CS_OK);
	}
}
END_TEST

#define STEPS	5000

/* Counts, and marks each number that it gets. */
static void *
numbers_draw(void *data)
{
	bool *is_drawn = data;
	confdb_handle_t handle = 0;
	hdb_handle_t object = 0;
	unsigned int number = 0;

	ck_assert_int_eq(confdb_initialize(&handle, nullptr), CS_OK);
	ck_assert_int_eq(confdb_object_find_start(handle, ROOT), CS_OK);
	ck_assert_int_eq(confdb_object_find(handle, ROOT, "queue", 5, &object), CS_OK);
	for (size_t i = 0; i < STEPS; i++) {
		if (confdb_key_increment(handle, object, "n", 1, &number) == CS_OK
		    && number <= 2 * STEPS)
			is_drawn[number] = true;
	}
	ck_assert_int_eq(confdb_finalize(handle), CS_OK);
	return nullptr;
}

START_TEST(count_at_the_same_time)
{
	static bool is_drawn[2][2 * STEPS + 1];
	pthread_t thread;

	ck_assert_int_eq(cmap_set_uint32(cmap, "queue.n", 0), CS_OK);
	ck_assert_int_eq(pthread_create(&thread, nullptr, numbers_draw, is_drawn[0]), 0);
	(void) numbers_draw(is_drawn[1]);
	ck_assert_int_eq(pthread_join(thread, nullptr), 0);
	for (size_t number = 1; number <= 2 * STEPS; number++)
		ck_assert_int_eq(is_drawn[0][number] + is_drawn[1][number], 1);
}
END_TEST

/* Sets a key that is first in the object and then one that is last, and so on. */
static void *
keys_add(void *data)
{
	cmap_handle_t handle = 0;
	char key[32];

	ck_assert_int_eq(cmap_initialize(&handle), CS_OK);
	for (unsigned int i = 0; i < 600; i++) {
		(void) snprintf(key, sizeof key, "race.a%u", i);
		ck_assert_int_eq(cmap_set_uint8(handle, key, 1), CS_OK);
		key[5] = 'z';
		ck_assert_int_eq(cmap_set_uint8(handle, key, 1), CS_OK);
	}
	ck_assert_int_eq(cmap_finalize(handle), CS_OK);
	return data;
}

/* What another program adds meanwhile comes before the end of the object or after it. */
START_TEST(destroy_in_one_step)
{
	cmap_iter_handle_t iteration = 0;
	char key[CMAP_KEYNAME_MAXLEN + 1];
	hdb_handle_t race;
	pthread_t thread;

	for (unsigned int round = 0; round < 10; round++) {
		ck_assert_int_eq(pthread_create(&thread, nullptr, keys_add, nullptr), 0);
		while (cmap_get(cmap, "race.z100", nullptr, nullptr, nullptr) != CS_OK)
			(void) sched_yield();
		race = find(ROOT, "race");
		ck_assert_int_eq(confdb_object_destroy(confdb, race), CS_OK);
		ck_assert_int_eq(pthread_join(thread, nullptr), 0);
		ck_assert_int_eq(cmap_iter_init(cmap, "race.a", &iteration), CS_OK);
		while (cmap_iter_next(cmap, iteration, key, nullptr, nullptr) == CS_OK) {
			key[5] = 'z';
			ck_assert_int_eq(cmap_get(cmap, key, nullptr, nullptr, nullptr), CS_OK);
		}
		(void) confdb_object_destroy(confdb, race);	/* if there is something left */
	}
}
END_TEST

/* Creates keys in an object until it does not exist any more. */
static void *
keys_create(void *data)
{
	confdb_handle_t handle = 0;
	cs_error_t error = CS_OK;
	char key[16];

	ck_assert_int_eq(confdb_initialize(&handle, nullptr), CS_OK);
	for (unsigned int i = 0; error == CS_OK; i++) {
		(void) snprintf(key, sizeof key, "k%u", i % 10);
		error = confdb_key_create(handle, *(const hdb_handle_t *) data, key, strlen(key),
		    "v", 1);
	}
	ck_assert_int_eq(error, CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_finalize(handle), CS_OK);
	return nullptr;
}

START_TEST(a_new_key_does_not_bring_an_object_back)
{
	hdb_handle_t object = 0;
	pthread_t thread;

	for (unsigned int round = 0; round < 200; round++) {
		ck_assert_int_eq(confdb_object_create(confdb, ROOT, "shop", 4, &object), CS_OK);
		ck_assert_int_eq(pthread_create(&thread, nullptr, keys_create, &object), 0);
		while (cmap_get(cmap, "shop.k9", nullptr, nullptr, nullptr) != CS_OK)
			(void) sched_yield();
		ck_assert_int_eq(confdb_object_destroy(confdb, object), CS_OK);
		ck_assert_int_eq(pthread_join(thread, nullptr), 0);
		ck_assert_int_eq(confdb_object_destroy(confdb, object), CS_ERR_ACCESS);
	}
}
END_TEST

START_TEST(destroy_a_large_object)
{
	static const uint8_t value[16384];
	char key[32];

	for (unsigned int i = 0; i < 10; i++) {
		(void) snprintf(key, sizeof key, "large.%u", i);
		ck_assert_int_eq(cmap_set(cmap, key, value, sizeof value, CMAP_VALUETYPE_BINARY),
		    CS_OK);
	}
	ck_assert_int_eq(confdb_object_destroy(confdb, find(ROOT, "large")), CS_OK);
	ck_assert_int_eq(cmap_get(cmap, "large.9", nullptr, nullptr, nullptr), CS_ERR_NOT_EXIST);
}
END_TEST

static void
no_object_expect(hdb_handle_t object)
{
	char name[CONFDB_NAME_MAX + 1];
	hdb_handle_t other = 0;
	uint8_t none = 0;
	size_t len = 0;

	ck_assert_int_eq(confdb_object_name_get(confdb, object, name, &len), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_object_parent_get(confdb, object, &other), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_object_iter_start(confdb, object), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_key_iter_start(confdb, object), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_track_changes(confdb, object, 0), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_object_create(confdb, object, "x", 1, &other), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_key_create(confdb, object, "k", 1, "v", 1), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_key_create_typed(confdb, object, "k", "v", 1,
	    CONFDB_VALUETYPE_STRING), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_object_find(confdb, object, "x", 1, &other), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_key_delete(confdb, object, "k", 1, "", 0), CS_ERR_ACCESS);
	ck_assert_int_eq(cmap_get_uint8(cmap, "shop.item./", &none), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(confdb_object_destroy(confdb, object), CS_ERR_ACCESS);
}

START_TEST(handles_of_destroyed_objects)
{
	hdb_handle_t shop, item;

	ck_assert_int_eq(confdb_object_create(confdb, ROOT, "shop", 4, &shop), CS_OK);
	ck_assert_int_eq(confdb_object_create(confdb, shop, "item", 4, &item), CS_OK);
	ck_assert_int_eq(confdb_object_destroy(confdb, shop), CS_OK);
	no_object_expect(item);
	no_object_expect(shop);
	/* Another program deletes it. */
	ck_assert_int_eq(cmap_set_uint8(cmap, "shop.item.price", 3), CS_OK);
	item = find(find(ROOT, "shop"), "item");
	ck_assert_int_eq(cmap_delete(cmap, "shop.item.price"), CS_OK);
	no_object_expect(item);
}
END_TEST

/* A program sees the connections of many other programs while it runs. */
START_TEST(handles_of_many_objects_that_come_and_go)
{
	hdb_handle_t shop, item = 0;
	char name[CONFDB_NAME_MAX + 1], key[32];
	size_t before = 0, len = 0;

	ck_assert_int_eq(cmap_set_uint8(cmap, "shop.open", 1), CS_OK);
	shop = find(ROOT, "shop");
	for (unsigned int i = 0; i < 10000; i++) {
		if (i == 3000)
			before = mallinfo2().uordblks;
		(void) snprintf(key, sizeof key, "shop.item%u.price", i);
		ck_assert_int_eq(cmap_set_uint8(cmap, key, 1), CS_OK);
		ck_assert_int_eq(confdb_object_iter_start(confdb, shop), CS_OK);
		ck_assert_int_eq(confdb_object_iter(confdb, shop, &item, name, &len), CS_OK);
		ck_assert_int_eq(cmap_delete(cmap, key), CS_OK);
	}
	ck_assert_uint_lt(mallinfo2().uordblks, before + 200000);
	ck_assert_int_eq(confdb_object_name_get(confdb, shop, name, &len), CS_OK);
	ck_assert_str_eq(name, "shop");
}
END_TEST

/* An object without keys exists, also if another program created it by creating a key. */
START_TEST(an_object_outlives_what_is_in_it)
{
	hdb_handle_t shop, item;

	ck_assert_int_eq(cmap_set_uint8(cmap, "shop.item.price", 3), CS_OK);
	shop = find(ROOT, "shop");
	item = find(shop, "item");
	ck_assert_int_eq(confdb_key_delete(confdb, item, "price", 5, "", 0), CS_OK);
	ck_assert_int_eq(confdb_key_create(confdb, item, "colour", 6, "red", 3), CS_OK);
	ck_assert_int_eq(confdb_object_destroy(confdb, item), CS_OK);
	ck_assert_int_eq(confdb_object_create(confdb, shop, "item", 4, &item), CS_OK);
	ck_assert_int_eq(confdb_object_destroy(confdb, shop), CS_OK);
	no_object_expect(shop);
}
END_TEST

/* Another program gets the handle and uses it before it has searched for anything. */
START_TEST(handles_of_another_program)
{
	hdb_handle_t zoo, cages[2];
	confdb_handle_t other;
	char name[CONFDB_NAME_MAX + 1];
	size_t len = 0;
	int status = -1;
	pid_t child;

	ck_assert_int_eq(confdb_object_create(confdb, ROOT, "zoo", 3, &zoo), CS_OK);
	for (size_t i = 0; i < 2; i++)
		ck_assert_int_eq(confdb_object_create(confdb, zoo, "cage", 4, &cages[i]), CS_OK);
	ck_assert_int_eq(confdb_key_create(confdb, cages[1], "animal", 6, "cat", 3), CS_OK);
	/* The last connection of a process takes all it knows of handles with it. */
	ck_assert_int_eq(confdb_finalize(confdb), CS_OK);
	child = fork();
	if (child == 0) {
		if (confdb_initialize(&other, nullptr) != CS_OK
		    || confdb_key_get(other, cages[1], "animal", 6, name, &len) != CS_OK
		    || strcmp(name, "cat") != 0
		    || confdb_object_name_get(other, zoo, name, &len) != CS_OK
		    || strcmp(name, "zoo") != 0
		    || confdb_object_destroy(other, cages[0]) != CS_OK
		    || confdb_object_name_get(other, cages[0], name, &len) != CS_ERR_ACCESS)
			_exit(1);
		_exit(0);
	}
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert_int_eq(status, 0);
	ck_assert_int_eq(confdb_initialize(&confdb, nullptr), CS_OK);
}
END_TEST

/* A key of the store has 3 to 255 characters. */
START_TEST(names_as_long_as_the_store_allows)
{
	char name[CONFDB_NAME_MAX + 1], seen[CONFDB_NAME_MAX + 1];
	hdb_handle_t object;
	size_t len = 0;

	memset(name, 'n', sizeof name);
	ck_assert_int_eq(confdb_object_create(confdb, ROOT, name, 254, &object),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(confdb_object_create(confdb, ROOT, name, 253, &object), CS_OK);
	ck_assert_int_eq(confdb_object_name_get(confdb, object, seen, &len), CS_OK);
	ck_assert_uint_eq(len, 253);
	ck_assert_int_eq(confdb_key_create(confdb, object, "k", 1, "v", 1), CS_OK);
	ck_assert_int_eq(confdb_key_create(confdb, object, "kk", 2, "v", 1), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(confdb_key_create(confdb, ROOT, name, 255, "v", 1), CS_OK);
	ck_assert_int_eq(confdb_key_create(confdb, ROOT, "ab", 2, "v", 1), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(confdb_key_create(confdb, ROOT, "abc", 3, "v", 1), CS_OK);
	ck_assert_int_eq(confdb_object_create(confdb, ROOT, "/", 1, &object), CS_OK);
	ck_assert_int_eq(confdb_key_create(confdb, object, "k/0", 3, "v", 1), CS_OK);
	ck_assert_int_eq(confdb_key_create(confdb, object, "/2", 2, "w", 1), CS_OK);
	ck_assert_int_eq(confdb_key_create(confdb, object, "/", 1, "v", 1), CS_ERR_INVALID_PARAM);
	value_expect(object, "k/0", "v");
	value_expect(object, "/2", "w");
}
END_TEST

/* A dot may stand before what tells sections of the configuration apart. */
START_TEST(names_of_sections)
{
	const hdb_handle_t totem = find(ROOT, "totem");
	hdb_handle_t logging, object, other = 0;
	uint8_t number = 0;

	value_expect(find(totem, "interface.1"), "bindnetaddr", "10.1.0.1");
	ck_assert_int_eq(confdb_object_create(confdb, ROOT, "logging", 7, &logging), CS_OK);
	ck_assert_int_eq(confdb_object_find(confdb, logging, "a.b", 3, &object),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(confdb_object_create(confdb, logging, "logger_subsys.CPG", 17, &object),
	    CS_OK);
	ck_assert_int_eq(confdb_object_create(confdb, logging, "logger_subsys.CPG", 17, &other),
	    CS_ERR_EXIST);
	ck_assert_int_eq(cmap_set_uint8(cmap, "logging.logger_subsys.CPG.level", 1), CS_OK);
	ck_assert_int_eq(confdb_key_delete(confdb, object, "level", 5, "", 0), CS_OK);
	ck_assert_int_eq(cmap_get_uint8(cmap, "logging.logger_subsys.CPG.level", &number),
	    CS_ERR_NOT_EXIST);
	ck_assert(find(logging, "logger_subsys") == object);
}
END_TEST

/* --- keys --- */

START_TEST(values_and_types)
{
	const uint32_t number = 7;
	unsigned int sum = 0;
	confdb_value_types_t type = CONFDB_VALUETYPE_ANY;
	uint32_t seen = 0;
	uint8_t u8 = 0;
	hdb_handle_t object;
	void *value;
	size_t len = 0;

	ck_assert_int_eq(confdb_object_create(confdb, ROOT, "test", 4, &object), CS_OK);
	ck_assert_int_eq(confdb_key_create_typed(confdb, object, "n", &number, sizeof number,
	    CONFDB_VALUETYPE_UINT32), CS_OK);
	ck_assert_int_eq(confdb_key_create_typed(confdb, object, "m", &number, 3,
	    CONFDB_VALUETYPE_UINT32), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_key_increment(confdb, object, "n", 1, &sum), CS_OK);
	ck_assert_uint_eq(sum, 8);
	ck_assert_int_eq(confdb_key_decrement(confdb, object, "n", 1, &sum), CS_OK);
	ck_assert_uint_eq(sum, 7);
	ck_assert_int_eq(cmap_get_uint32(cmap, "test.n", &seen), CS_OK);
	ck_assert_uint_eq(seen, 7);
	ck_assert_int_eq(confdb_key_get_typed2(confdb, object, "n", &value, &len, &type), CS_OK);
	ck_assert_int_eq((int) type, CONFDB_VALUETYPE_UINT32);
	ck_assert_uint_eq(len, sizeof number);
	ck_assert_mem_eq(value, &number, sizeof number);
	free(value);
	/* An 8-bit number has 16 bits in confdb, and keeps its 8 bits in cmap. */
	ck_assert_int_eq(cmap_set_uint8(cmap, "test.u8", 3), CS_OK);
	ck_assert_int_eq(confdb_key_get_typed2(confdb, object, "u8", &value, &len, &type), CS_OK);
	ck_assert_int_eq((int) type, CONFDB_VALUETYPE_UINT16);
	ck_assert_uint_eq(len, 2);
	free(value);
	ck_assert_int_eq(confdb_key_replace(confdb, object, "u8", 2, "x", 1, "\5", 1), CS_OK);
	ck_assert_int_eq(cmap_get_uint8(cmap, "test.u8", &u8), CS_OK);
	ck_assert_uint_eq(u8, 5);
	ck_assert_int_eq(confdb_key_create_typed(confdb, object, "s", "1", 1,
	    CONFDB_VALUETYPE_STRING), CS_OK);
	ck_assert_int_eq(confdb_key_increment(confdb, object, "s", 1, &sum), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_key_delete(confdb, object, "s", 1, "wrong", 5), CS_OK);
	ck_assert_int_eq(confdb_key_delete(confdb, object, "s", 1, "", 0), CS_ERR_ACCESS);
	ck_assert_int_eq(confdb_key_replace(confdb, object, "s", 1, "", 0, "2", 1), CS_ERR_ACCESS);
}
END_TEST

/* confdb shows text for keys that are numbers in cmap. */
START_TEST(numbers_of_the_configuration_file)
{
	hdb_handle_t logging;
	uint32_t seen = 0;

	ck_assert_int_eq(cmap_set_uint32(cmap, "logging.level", 3), CS_OK);
	logging = find(ROOT, "logging");
	value_expect(logging, "level", "3");
	ck_assert_int_eq(confdb_key_replace(confdb, logging, "level", 5, "3", 1, "12", 2), CS_OK);
	ck_assert_int_eq(cmap_get_uint32(cmap, "logging.level", &seen), CS_OK);
	ck_assert_uint_eq(seen, 12);
	ck_assert_int_eq(confdb_key_replace(confdb, logging, "level", 5, "", 0, "many", 4),
	    CS_ERR_ACCESS);
}
END_TEST

/* --- changes --- */

static void
events_expect(const char *wanted)
{
	uint8_t none;

	/* The reply to a call comes after the events of all earlier changes. */
	(void) cmap_set_uint8(cmap, "zzz.last", 1);
	for (int i = 0; i < 500 && strlen(events_text) < strlen(wanted); i++) {
		ck_assert_int_eq(cmap_get_uint8(cmap, "zzz.last", &none), CS_OK);
		ck_assert_int_eq(confdb_dispatch(confdb, CS_DISPATCH_ALL), CS_OK);
	}
	ck_assert_str_eq(events_text, wanted);
	events_text[0] = '\0';
}

START_TEST(follow_everything_below_an_object)
{
	hdb_handle_t zoo, cage;

	ck_assert_int_eq(confdb_object_create(confdb, ROOT, "zoo", 3, &zoo), CS_OK);
	ck_assert_int_eq(confdb_track_changes(confdb, zoo, CONFDB_TRACK_DEPTH_RECURSIVE), CS_OK);
	ck_assert_int_eq(confdb_object_create(confdb, zoo, "cage", 4, &cage), CS_OK);
	ck_assert_int_eq(confdb_key_create(confdb, cage, "animal", 6, "cat", 3), CS_OK);
	ck_assert_int_eq(confdb_key_create(confdb, cage, "animal", 6, "cat", 3), CS_OK);
	events_expect("new:cage created:cage.animal=cat");
	ck_assert_int_eq(confdb_key_replace(confdb, cage, "animal", 6, "", 0, "dog", 3), CS_OK);
	events_expect("replaced:cage.animal=dog");
	/* A program that uses cmap also creates objects. */
	ck_assert_int_eq(cmap_set_string(cmap, "zoo.pool.depth.metres", "3"), CS_OK);
	events_expect("new:pool new:depth created:depth.metres=3");
	ck_assert_int_eq(cmap_delete(cmap, "zoo.pool.depth.metres"), CS_OK);
	events_expect("deleted:depth.metres=3 end:depth end:pool");
	ck_assert_int_eq(confdb_object_destroy(confdb, cage), CS_OK);
	events_expect("deleted:cage.animal=dog end:cage");
	ck_assert_int_eq(confdb_object_create(confdb, zoo, "hut", 3, &cage), CS_OK);
	ck_assert_int_eq(confdb_object_destroy(confdb, zoo), CS_OK);
	events_expect("new:hut end:hut");
	ck_assert_int_eq(confdb_stop_track_changes(confdb), CS_OK);
	ck_assert_int_eq(cmap_set_string(cmap, "zoo.pool.depth", "3"), CS_OK);
	ck_assert_int_eq(confdb_dispatch(confdb, CS_DISPATCH_ONE_NONBLOCKING), CS_ERR_TRY_AGAIN);
}
END_TEST

START_TEST(follow_one_object)
{
	hdb_handle_t zoo;

	ck_assert_int_eq(confdb_object_create(confdb, ROOT, "zoo", 3, &zoo), CS_OK);
	ck_assert_int_eq(confdb_track_changes(confdb, zoo, CONFDB_TRACK_DEPTH_ONE), CS_OK);
	ck_assert_int_eq(cmap_set_string(cmap, "zoo.name", "Z"), CS_OK);
	ck_assert_int_eq(cmap_set_string(cmap, "zoo.pool.depth", "3"), CS_OK);
	events_expect("created:zoo.name=Z new:pool");
	ck_assert_int_eq(confdb_track_changes(confdb, zoo, 2), CS_ERR_INVALID_PARAM);
}
END_TEST

START_TEST(follow_the_object_itself)
{
	hdb_handle_t zoo, cage;

	ck_assert_int_eq(confdb_object_create(confdb, ROOT, "zoo", 3, &zoo), CS_OK);
	ck_assert_int_eq(confdb_object_create(confdb, zoo, "cage", 4, &cage), CS_OK);
	ck_assert_int_eq(confdb_track_changes(confdb, cage, CONFDB_TRACK_DEPTH_ONE |
	    CONFDB_TRACK_OBJECT), CS_OK);
	ck_assert_int_eq(cmap_set_string(cmap, "zoo.cage.food.meat", "3"), CS_OK);
	events_expect("new:food");
	ck_assert_int_eq(confdb_object_destroy(confdb, zoo), CS_OK);
	events_expect("end:food end:cage");
	ck_assert_int_eq(cmap_set_string(cmap, "zoo.cage.animal", "cat"), CS_OK);
	events_expect("new:cage created:cage.animal=cat");
	ck_assert_int_eq(confdb_track_changes(confdb, ROOT, CONFDB_TRACK_DEPTH_RECURSIVE |
	    CONFDB_TRACK_OBJECT), CS_OK);
}
END_TEST

START_TEST(write_and_reload)
{
	char text[200] = "";

	ck_assert_int_eq(confdb_write(confdb, text, sizeof text), CS_ERR_NOT_SUPPORTED);
	ck_assert_ptr_nonnull(strstr(text, "never writes"));
	ck_assert_int_eq(confdb_write(confdb, nullptr, 0), CS_ERR_NOT_SUPPORTED);
	/* The engine cfg does not run here. */
	ck_assert_int_eq(confdb_reload(confdb, 0, text, sizeof text), CS_ERR_LIBRARY);
	ck_assert_str_eq(text, "CS_ERR_LIBRARY");
	ck_assert_int_eq(confdb_track_changes(confdb, ROOT, CONFDB_TRACK_DEPTH_ONE), CS_OK);
	ck_assert_int_eq(cmap_set_uint8(cmap, "config.reload_in_progress", 1), CS_OK);
	ck_assert_int_eq(cmap_set_uint8(cmap, "config.reload_in_progress", 0), CS_OK);
	events_expect("new:config reload: reloaded: new:zzz");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("libconfdb");
	TCase *tc = tcase_create("with a daemon");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tc, 60);
	tcase_add_checked_fixture(tc, setup, teardown);
	tcase_add_test(tc, objects_of_the_configuration);
	tcase_add_test(tc, iterations);
	tcase_add_test(tc, create_and_destroy);
	tcase_add_test(tc, create_at_the_same_time);
	tcase_add_test(tc, count_at_the_same_time);
	tcase_add_test(tc, destroy_all_or_nothing);
	tcase_add_test(tc, destroy_in_one_step);
	tcase_add_test(tc, a_new_key_does_not_bring_an_object_back);
	tcase_add_test(tc, destroy_a_large_object);
	tcase_add_test(tc, handles_of_destroyed_objects);
	tcase_add_test(tc, handles_of_many_objects_that_come_and_go);
	tcase_add_test(tc, an_object_outlives_what_is_in_it);
	tcase_add_test(tc, handles_of_another_program);
	tcase_add_test(tc, names_as_long_as_the_store_allows);
	tcase_add_test(tc, names_of_sections);
	tcase_add_test(tc, values_and_types);
	tcase_add_test(tc, numbers_of_the_configuration_file);
	tcase_add_test(tc, follow_everything_below_an_object);
	tcase_add_test(tc, follow_one_object);
	tcase_add_test(tc, follow_the_object_itself);
	tcase_add_test(tc, write_and_reload);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
