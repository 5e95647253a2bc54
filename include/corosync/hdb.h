/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The handle database, with the names that programs for the Corosync Cluster Engine use.  It comes
 * from libqb, so a program that calls it must link libqb.  This project does not use it.
 */
#ifndef HDB_H_DEFINED
#define HDB_H_DEFINED
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <qb/qbhdb.h>

typedef qb_handle_t hdb_handle_t;

#define HDB_D_FORMAT			"%" PRIu64	/* for printf() */
#define HDB_X_FORMAT			"%" PRIx64

#define hdb_handle_database		qb_hdb			/* a struct's tag */
#define DECLARE_HDB_DATABASE		QB_HDB_DECLARE
#define hdb_create			qb_hdb_create
#define hdb_destroy			qb_hdb_destroy
#define hdb_handle_create		qb_hdb_handle_create
#define hdb_handle_get			qb_hdb_handle_get
#define hdb_handle_get_always		qb_hdb_handle_get_always
#define hdb_handle_put			qb_hdb_handle_put
#define hdb_handle_destroy		qb_hdb_handle_destroy
#define hdb_handle_refcount_get		qb_hdb_handle_refcount_get
#define hdb_iterator_reset		qb_hdb_iterator_reset
#define hdb_iterator_next		qb_hdb_iterator_next
#define hdb_base_convert		qb_hdb_base_convert

static inline unsigned long long
hdb_nocheck_convert(unsigned int handle)
{
	return qb_hdb_nocheck_convert(handle);
}

static inline void
hdb_database_lock(pthread_mutex_t *mutex)
{
	(void) pthread_mutex_lock(mutex);
}

static inline void
hdb_database_unlock(pthread_mutex_t *mutex)
{
	(void) pthread_mutex_unlock(mutex);
}

static inline void
hdb_database_lock_init(pthread_mutex_t *mutex)
{
	(void) pthread_mutex_init(mutex, NULL);
}

static inline void
hdb_database_lock_destroy(pthread_mutex_t *mutex)
{
	(void) pthread_mutex_destroy(mutex);
}
#endif
