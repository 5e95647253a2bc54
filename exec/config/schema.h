/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Every key of corosync.conf in one table: where it belongs, unit, default, limits, whether a
 * running daemon takes a change, what it does here.  Parser, checks, `corosync -t` and the manual
 * page go by it.
 */
#ifndef CONFIG_SCHEMA_H
#define CONFIG_SCHEMA_H
#include <stddef.h>
#include <stdint.h>

#include "exec/config/parse.h"

struct config;

enum config_type {
	CONFIG_MS,
	CONFIG_COUNT,
	CONFIG_BYTES,
	CONFIG_PERCENT,
	CONFIG_BOOL,		/* yes no on off 1 0 */
	CONFIG_CHOICE,		/* one of `choices`; the value is its index */
	CONFIG_SIZE_NEAR,	/* bytes; beyond a limit, the limit is used */
	CONFIG_DSCP,		/* a number, or the name of a class of traffic */
	CONFIG_TEXT,		/* free text: all of it counts */
	CONFIG_WORD,
	CONFIG_ADDRESS,		/* of a node, or its name */
	CONFIG_NETWORK,		/* address of an interface, a network or a group */
	CONFIG_USER,		/* name or number */
	CONFIG_GROUP,
	CONFIG_REPLICAS,	/* a list of names */
};

/* The type of a key in the store, which clients of the 3.x generation expect.  It is also the range
 * of a number that only an engine reads. */
enum config_width { CONFIG_STRING, CONFIG_U8, CONFIG_U16, CONFIG_U32, CONFIG_U64, CONFIG_I32 };

enum config_effect {
	CONFIG_USED,		/* the daemon reads it */
	CONFIG_IGNORED,		/* without effect here; said in one line */
	CONFIG_SILENT,		/* an engine reads it, or it is only informative */
	CONFIG_SEALING,		/* asks for encryption: refused unless it says no */
};

/* What `offset` is relative to: the struct that the innermost section fills. */
enum config_scope {
	CONFIG_SCOPE_ROOT,
	CONFIG_SCOPE_NODE,
	CONFIG_SCOPE_LINK,
	CONFIG_SCOPE_LOG,
	CONFIG_SCOPE_NONE,
};

enum config_property {
	/* A reload applies a change, and clients may make one.  Other keys need a restart, but with
	 * a node list a reload also applies all keys of a link. */
	CONFIG_RELOAD = 1,
	/* A change blocks a reload.  A node that starts with the file must find the running ones,
	 * give them their ids, and never see quorum in another partition than they do. */
	CONFIG_BLOCKS = 2,
	CONFIG_SPLITS = 4,	/* the same, and nodes with different values ignore each other */
	/* Nodes compare it.  A new key with this property blocks reloads beside an older node while
	 * it is set, because that node leaves it out of its list. */
	CONFIG_COMMON = 8,
	CONFIG_LOCKED = 16,	/* as in Corosync 3, clients can set no key that begins so */
	CONFIG_SHOWN = 32,	/* runtime.config has its number, as for each timing key */
	/* Existing files may have any value, so a wrong one only has no effect. */
	CONFIG_LENIENT = 64,
	/* Corosync 3 runs with any number that fits `width`, so one above `max` gives a warning.
	 * So does a count below `min`.  If `min` is not 0, a 0 means the default. */
	CONFIG_WIDE = 128,
	/* The text is only compared with that of other nodes, so a long one can be cut. */
	CONFIG_CUT = 256,
};

struct config_key {
	const char *section;
	const char *key;
	enum config_type type;
	enum config_effect effect;
	uint64_t initial;	/* CONFIG_UNSET: derived, or none */
	uint64_t min, max;	/* of numbers */
	const char *choices;	/* CONFIG_CHOICE: "a b c", with alternatives "a|b c" */
	enum config_scope scope;
	size_t offset;		/* of a uint64_t, or of a char[CONFIG_TEXT_MAX] */
	size_t timing_offset, timing_bytes;	/* of its field in struct totem_timing; or 0 */
	const char *what;	/* CONFIG_IGNORED: the reason */
	unsigned int is;	/* enum config_property */
	enum config_width width;
};

/* Sections whose keys are taken as they are, because what reads them is not installed. */
struct config_foreign {
	const char *section;	/* it and all below */
	const char *what;
};

/* The keys of those sections that are no text in the store. */
struct config_foreign_number {
	const char *section, *key;
	enum config_width width;
};

extern const struct config_key config_keys[];
extern const size_t config_key_count;
extern const struct config_foreign config_foreign[];
extern const size_t config_foreign_count;
extern const struct config_foreign_number config_foreign_numbers[];
extern const size_t config_foreign_number_count;

/* Is its value kept in a char[CONFIG_TEXT_MAX]? */
bool config_type_is_text(enum config_type type);
/* The section's name as the table has it, in `to`: letter case does not matter, and some sections
 * have old names.  An unknown one is returned as it is. */
const char *config_section_name(const char *section, char to[CONFIG_PATH_MAX]);
/* The largest number of that width. */
uint64_t config_width_max(enum config_width width);
/* NULL: no such key. */
const struct config_key *config_key_find(const char *section, const char *key);
/* The number of a key in the struct of its scope. */
uint64_t config_key_number(const struct config_key *key, const void *base);
/* The value in use of a key of the timing, in the unit of the file. */
uint64_t config_timing_number(const struct config *config, const struct config_key *key);
/* "udpu", "udp" or "iba". */
const char *config_transport_name(const struct config *config);
/* The line of a key in the first text read, 0: it is not there. */
unsigned int config_key_line(const struct config *config, const char *section, const char *key);
bool config_section_known(const char *section);
/* NULL: not in a foreign section. */
const struct config_foreign *config_foreign_find(const char *section);
/* The known key of that section most like an unknown one, NULL when none is near. */
const char *config_key_near(const char *section, const char *key);
/* The one of `names` most like `name`, NULL when none is near. */
const char *config_name_near(const char *name, const char *const *names, size_t count);
/* The section that such a key belongs to, NULL when none has it. */
const char *config_key_home(const char *key);
/* The known section most like an unknown one; false when none is near. */
bool config_section_near(const char *section, char *ret_near, size_t size);
#endif
