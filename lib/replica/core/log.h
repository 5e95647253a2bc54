/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A stretch of the commands in their order.  It holds the entries from `base` to before `end`.
 */
#ifndef REPLICA_LOG_H
#define REPLICA_LOG_H
#include "lib/replica/core/wire.h"

struct entry {
	struct wire_entry head;
	uint64_t users;			/* the log, and a callback that reads the data */
	uint8_t data[];
};

struct log {
	struct entry **slots;		/* a ring buffer whose size is a power of two */
	size_t slot_count;
	uint64_t base, end;
	size_t bytes;
};

static inline struct entry *
log_at(const struct log *log, uint64_t index)
{
	return log->slots[index & (log->slot_count - 1)];
}

void entry_put(struct entry *entry);
/* Append all entries of a message.  False: there is no memory. */
[[nodiscard]] bool log_read(struct log *log, struct reader reader);
/* Append those entries of `from` that lie behind the end of `log`.  False: there is no memory. */
[[nodiscard]] bool log_extend(struct log *log, const struct log *from);
/* The entry becomes a barrier that nobody has sent. */
void log_blank(struct log *log, uint64_t index);
void log_drop_first(struct log *log);
void log_truncate(struct log *log, uint64_t end);
/* Free everything.  The next entry gets the number `base`. */
void log_reset(struct log *log, uint64_t base);
#endif
