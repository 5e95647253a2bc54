/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libconfdb: the handles of objects.  A handle is a hash of the object's prefix, so that it is the
 * same for all connections and programs; the table finds the prefix of a handle.
 *
 * Objects come and go while a program runs, for example those of connections.  When the table has
 * doubled, a scan of the store looks which objects exist.  An entry ends when two scans in
 * succession have not found its object, since a callback may still use the handle of an object that
 * has just been destroyed.
 */
#include <stdlib.h>
#include <string.h>

#include <corosync/util/hash.h>
#include "lib/confdb/confdb_private.h"

#define TABLE_SIZE_FIRST	256u
#define SCAN_FIRST		1024u	/* entries before the first scan */

struct entry {
	LIST_ENTRY(entry) link;
	hdb_handle_t handle;
	uint32_t scan;			/* the last scan that found the object */
	char prefix[];
};
LIST_HEAD(entries, entry);

static struct {
	pthread_mutex_t lock;
	struct entries *slots;		/* a power of two */
	size_t size, count;
	size_t scan_at;			/* number of entries at which the next scan begins */
	uint32_t scan;			/* its number */
} table = { .lock = PTHREAD_MUTEX_INITIALIZER, .scan_at = SCAN_FIRST };

/* All connections share the table, so a signal handler must not find it locked. */
static void
table_lock(void)
{
	signals_defer();
	(void) pthread_mutex_lock(&table.lock);
}

static void
table_unlock(void)
{
	(void) pthread_mutex_unlock(&table.lock);
	signals_resume();
}

static struct entries *
slot(hdb_handle_t handle)
{
	return &table.slots[(handle ^ handle >> 32) & (table.size - 1)];
}

static struct entry *
entry_find(hdb_handle_t handle)
{
	struct entry *entry;

	if (table.size == 0)
		return nullptr;
	LIST_FOREACH(entry, slot(handle), link)
		if (entry->handle == handle)
			return entry;
	return nullptr;
}

static bool
table_grow(void)
{
	struct entries *old = table.slots;
	const size_t old_size = table.size;
	struct entries *slots = client_calloc(old_size == 0 ? TABLE_SIZE_FIRST : 2 * old_size,
	    sizeof *slots);
	struct entry *entry;

	if (slots == nullptr)
		return old_size > 0;	/* the old table still works, but more slowly */
	table.slots = slots;
	table.size = old_size == 0 ? TABLE_SIZE_FIRST : 2 * old_size;
	for (size_t i = 0; i < old_size; i++)
		while ((entry = LIST_FIRST(&old[i])) != nullptr) {
			LIST_REMOVE(entry, link);
			LIST_INSERT_HEAD(slot(entry->handle), entry, link);
		}
	client_free(old);
	return true;
}

hdb_handle_t
confdb_handle_hash(const char *prefix)
{
	return hash_text(prefix);
}

/* Returns the entry of a prefix, or the handle that a new entry would get.  Prefixes with the same
 * hash get consecutive handles. */
static struct entry *
prefix_find(const char *prefix, hdb_handle_t *ret_handle)
{
	hdb_handle_t handle = confdb_handle_hash(prefix);
	struct entry *entry = nullptr;

	while (handle == 0 || handle == OBJECT_PARENT_HANDLE
	    || ((entry = entry_find(handle)) != nullptr && strcmp(entry->prefix, prefix) != 0))
		handle++;
	*ret_handle = handle;
	return entry;
}

hdb_handle_t
confdb_object_handle(const char *prefix)
{
	const size_t size = strlen(prefix) + 1;
	struct entry *entry;
	hdb_handle_t handle;

	if (size == 1)
		return OBJECT_PARENT_HANDLE;
	table_lock();
	entry = prefix_find(prefix, &handle);
	if (entry == nullptr) {
		if (table.count < table.size || table_grow())
			entry = client_malloc(sizeof *entry + size);
		if (entry != nullptr) {
			entry->handle = handle;
			memcpy(entry->prefix, prefix, size);
			LIST_INSERT_HEAD(slot(handle), entry, link);
			table.count++;
		} else {
			handle = 0;
		}
	}
	if (entry != nullptr)
		entry->scan = table.scan;
	table_unlock();
	return handle;
}

cs_error_t
confdb_handle_known(hdb_handle_t object, char ret_prefix[CONFDB_PATH_SIZE])
{
	const struct entry *entry;

	ret_prefix[0] = '\0';
	if (object == OBJECT_PARENT_HANDLE)
		return CS_OK;
	table_lock();
	entry = entry_find(object);
	if (entry != nullptr)
		memcpy(ret_prefix, entry->prefix, strlen(entry->prefix) + 1);
	table_unlock();
	return entry == nullptr ? CS_ERR_ACCESS : CS_OK;
}

static void
entry_drop(struct entry *entry)
{
	LIST_REMOVE(entry, link);
	client_free(entry);
	table.count--;
}

void
confdb_object_forget(const char *prefix)
{
	struct entry *entry;
	hdb_handle_t handle;

	table_lock();
	entry = prefix_find(prefix, &handle);
	if (entry != nullptr)
		entry_drop(entry);
	table_unlock();
}

void
confdb_objects_end(void)
{
	table_lock();
	for (size_t i = 0; i < table.size; i++)
		while (!LIST_EMPTY(&table.slots[i]))
			entry_drop(LIST_FIRST(&table.slots[i]));
	client_free(table.slots);
	table.slots = nullptr;
	table.size = 0;
	table.scan_at = SCAN_FIRST;
	table_unlock();
}

/* --- scans --- */

bool
confdb_scan_begin(void)
{
	bool due;

	table_lock();
	due = table.count >= table.scan_at;
	if (due) {
		table.scan_at = SIZE_MAX;	/* one thread is enough */
		table.scan++;
	}
	table_unlock();
	return due;
}

void
confdb_scan_found(const char *prefix)
{
	struct entry *entry;
	hdb_handle_t handle;

	table_lock();
	entry = prefix_find(prefix, &handle);
	if (entry != nullptr)
		entry->scan = table.scan;
	table_unlock();
}

void
confdb_scan_end(bool complete)
{
	struct entry *entry, *next;

	table_lock();
	for (size_t i = 0; i < table.size && complete; i++)
		for (entry = LIST_FIRST(&table.slots[i]); entry != nullptr; entry = next) {
			next = LIST_NEXT(entry, link);
			if (table.scan - entry->scan > 1)
				entry_drop(entry);
		}
	table.scan_at = 2 * table.count > SCAN_FIRST ? 2 * table.count : SCAN_FIRST;
	table_unlock();
}
