/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by
 *
 *	reload.c		applies a file, and decides whether it can be applied
 *	reload_common.c		what must be equal on all nodes
 *	reload_copy.c		a copy of the file in use, for `corosync -t`
 *	reload_fixed.c		keys that need a restart
 *	reload_follow.c		changes that clients make to keys of the store
 *	reload_key.c		changes of the secret key
 *	reload_read.c		reads a file in a thread
 */
#ifndef CORE_RELOAD_INTERNAL_H
#define CORE_RELOAD_INTERNAL_H
#include <corosync/util/text.h>

#include "exec/address/local.h"
#include "exec/config/change.h"
#include "exec/daemon/reload.h"
#include "exec/store/store.h"

#define RELOAD_WHY_MAX		1200u
#define RELOAD_HANGING_MAX	4u	/* threads that still wait for a file or a name */

#define RELOAD_NAMES_MAX	400u	/* bytes of a list of keys */

/* The changed keys of a file that need a restart. */
struct reload_fixed {
	char kept[RELOAD_NAMES_MAX];		/* they keep their running values */
	char blocking[RELOAD_NAMES_MAX];	/* they block the reload */
	unsigned int line;			/* of the first blocking one */
	bool splits;				/* all nodes must restart together */
};

/* One configuration file. */
struct reload_file {
	struct config config;
	struct config_reports reports;
	char *text;
	size_t len;
	struct kv *keys;		/* as programs see them */
	char *common;			/* the settings that must be equal on all nodes */
	int result;			/* of reading it */
	struct reload_fixed fixed;
	struct start_lookups lookups;
	struct crypto *key;		/* NULL: none, or reload_key_accept() has taken it */
	bool key_is_new;
	int key_result;			/* 0 or -errno of loading it, and the reason */
	char key_why[KEY_FILE_WHY_MAX];
};

struct reload {
	struct daemon *daemon;
	struct kv *keys;		/* of the file in use */
	char *common;			/* the same, as a list for other nodes */
	struct reload_file *next;	/* was read and can be applied; or NULL */
	struct kv_owner owner;		/* of the trackers below */
	uint64_t track[2];		/* totem and logging */
	bool follow_due;		/* a client has changed a key */
};

/* reload_read.c */
/* Reads a file and makes its keys.  Relative paths in it begin at `start_dir`.  Waits for the disk
 * and for name services. */
void reload_file_load(struct reload_file *file, const char *path, const char *start_dir);
struct reload_file *reload_file_free(struct reload_file *file);	/* accepts NULL; returns NULL */
/* Begins to read the file; reload_was_read() gets it. */
int reading_begin(struct reload *reload);
/* Gives up the file that is being read. */
void reading_end(struct reload *reload);
/* reload.c: takes over the file. */
void reload_was_read(struct reload *reload, struct reload_file *file);

/* reload_fixed.c: finds the first key behind `change->key` that differs.  False: there is none. */
bool reload_change_next(struct kv *now, struct kv *next, struct config_change *change);
/* Fills `file->fixed`, and gives those keys of the file their running values.  `now` and `keys`
 * are those of the running daemon.  0 or -errno. */
int reload_fixed_keep(const struct config *now, struct kv *keys, struct reload_file *file);

/* reload_common.c: `print` is that of a new secret key, or "".  The caller frees the list.  NULL:
 * there is no memory. */
char *reload_list_make(const struct config *config, struct kv *keys, const char *print);
/* The text of a value of the store. */
void reload_value_text(const struct cs_value *value, char *text, size_t size);

/* reload_key.c */
/* Adds what concerns a new key, and writes its fingerprint. */
void reload_key_tell(const struct daemon *daemon, struct reload_file *file,
    struct cs_config_file *told, struct text *print);
int reload_key_use(struct daemon *daemon, const struct reload_file *file);

/* reload_copy.c */
enum reload_copy { RELOAD_COPY_USED, RELOAD_COPY_STARTED, RELOAD_COPY_PLAN, RELOAD_COPY_KEY,
    RELOAD_COPIES };
void reload_copy_write(const struct daemon *daemon, enum reload_copy kind, const char *text,
    size_t len);
void reload_copy_remove(const struct daemon *daemon);

/* reload_follow.c */
int reload_follow_begin(struct reload *reload);
void reload_follow_end(struct reload *reload);
/* Applies the settings of `next` that need no restart: totem's, logging's and the node list. */
void reload_settings_take(struct reload *reload, const struct config *next);
#endif
