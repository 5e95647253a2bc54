/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The interface between the protocol and the store of a directory.  The store reports what it has
 * found and written, and the protocol decides what follows from that.
 */
#ifndef REPLICA_STORED_H
#define REPLICA_STORED_H
#include "lib/replica/core/core.h"

#define SUSPECT_SKIP_FILE	"replica.skip"
#define STORE_KEPT_PREFIX	"replica.kept."	/* and a number; these keep replaced states */

/* --- loading, before core_members() --- */

struct stored_replica {
	struct snapshot snapshot;	/* from snapshot_alloc() */
	struct log log;			/* begins at the index of the snapshot */
	uint64_t commit;
	struct reader state, annex;
};

/* A new core takes the snapshot and the log, and leaves `stored` empty.  False: they do not fit the
 * state, or that is not valid, and nothing has changed. */
[[nodiscard]] bool core_on_load(struct core *core, struct stored_replica *stored);
/* Whether the directory has ever had a state. */
void core_on_directory(struct core *core, bool was_used);
/* The command that has crashed the last program, and the one whose skip is recorded. */
void core_on_suspects(struct core *core, const struct wire_suspect *crash,
    const struct wire_suspect *recorded);
bool suspect_is_logged(const struct core *core, const struct wire_suspect *suspect);
uint64_t suspect_sum(const struct wire_entry *head, const uint8_t *data);
/* A core without members or running jobs takes over what a new one has loaded. */
void core_reload(struct core *core, const struct core *loaded);
/* The state is a copy, so it goes on under another id.  Call it before core_members(). */
void core_renew(struct core *core, uint64_t id);
/* The loaded state is a copy that an empty store will write, as if it had been fetched. */
void core_on_salvage(struct core *core);

/* --- writing --- */

/* A store keeps this state beside the snapshot and the log, in at most CORE_STATE_BYTES_MAX. */
size_t core_state_write(const struct core *core, uint8_t *buffer);
/* The annex to that state is stored apart from it, and has the same limit. */
size_t core_annex_write(const struct core *core, uint8_t *buffer);
/* The store must write the state again, although it has not changed. */
void core_state_touch(struct core *core);
/* The store may take all entries now, also those that no sender awaits. */
void core_flush(struct core *core);
/* The store has taken the whole log. */
void core_on_log_taken(struct core *core);
/* It has taken a whole snapshot, and the log behind it. */
void core_on_snapshot_taken(struct core *core);
/* The highest number among the files that keep replaced states; 0: there is none. */
void core_on_kept(struct core *core, unsigned int number, bool is_full);
/* Around each wait for the disk. */
void core_on_write_begin(struct core *core, uint64_t now_ns);
void core_on_write_end(struct core *core);
/* The state `serial` is synced, with the log of that moment, which went up to `end`. */
void core_synced(struct core *core, uint64_t serial, uint64_t end, uint64_t now_ns);

/* --- compaction --- */

/* The stored file has damage, which a compaction repairs. */
void core_on_rot(struct core *core);
/* The file is damaged, or a start from its snapshot, which has this index, would take too long. */
bool core_wants_compaction(struct core *core, uint64_t snapshot_index);
/* Claims the turn for a compaction, or gives it up.  True: the compaction may run. */
bool core_compaction_claim(struct core *core, bool is_due, uint64_t now_ns);
/* `error` is 0 or an errno. */
void core_on_compaction_end(struct core *core, int error);
#endif
