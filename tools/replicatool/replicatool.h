/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The parts of corosync-replicatool.
 */
#ifndef TOOLS_REPLICATOOL_H
#define TOOLS_REPLICATOOL_H
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include <corosync/ipc/operator_wire.h>
#include <corosync/replica.h>
#include <corosync/util/clock.h>

#define PROGRAM		"corosync-replicatool"
#define MEMBERS_MAX	(2 * REPLICA_COUNT_MAX)	/* Stopped replicas may be there, too. */

struct member {
	uint32_t nodeid, pid;
	uint64_t id;			/* 0: it has not answered, and `says` is empty */
	uint64_t says[REPORT_WORDS];
	char reason[512];
};

struct group {
	char name[REPLICA_NAME_MAX + 1];
	size_t count, voter_count;
	struct member member[MEMBERS_MAX];
	/* The nodes of the voters, as the replica with the newest term knows them. */
	uint64_t voter[REPLICA_COUNT_MAX], voters_term;
};

#define MEMBERS_FOREACH(one, group) \
	for (const struct member *one = (group)->member; one < (group)->member + (group)->count; \
	    one++)

/* A backup is this head, the snapshot, and a word with the CRC-64/XZ of both. */
#define BACKUP_FORMAT	UINT64_C(0x016b61626c706572)	/* "replbak" and the number 1 */
struct backup {
	struct {
		uint64_t format, origin, position, version, bytes;
	} words;
	char name[128];
};

/* replicatool.c */
extern struct options {
	bool all, any, force, json, metrics, raw;
	bool observes;			/* the command needs only the status of the replicas */
	const char *metrics_path;
	uint64_t timeout_ns;
	uint32_t nodeid;		/* 0: none is named */
	uint32_t count;			/* at least so many replicas must be READY */
} options;
[[noreturn]] void fail(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* channel.c */
extern uint32_t local_nodeid;
void channel_require(cs_error_t error);
/* Returns all groups, of which only the names are set. */
struct group *channel_groups(size_t *ret_count);
/* Asks the replicas of `group->name` for their status.  The next two calls are about this group. */
cs_error_t channel_survey(struct group *group);
void channel_pause(void);
void channel_close(void);
/* Replaces `head` and `data` by those of the answer, whose data is valid until the next call.
 * CS_ERR_INTERRUPT: the replica has left during a restore. */
cs_error_t channel_ask(const struct member *member, struct operator_head *head, struct iovec *data);

/* group.c */
/* Returns NULL if the process is in the group already, or the group is full. */
struct member *group_add(struct group *group, uint32_t nodeid, uint32_t pid);
void group_report_add(struct group *group, uint32_t nodeid, uint32_t pid,
    const struct operator_head *head, const uint8_t *data, size_t len);
uint64_t group_highest(const struct group *group, enum report what);
size_t group_ready_count(const struct group *group);
/* Returns how many nodes have READY replicas.  `counts` gets the number on each of them. */
size_t group_ready_nodes(const struct group *group, size_t counts[MEMBERS_MAX]);
/* The replica whose word counts most.  NULL: none has answered. */
const struct member *group_best(const struct group *group);
/* The replica with the oldest program among those that are as good as `best`. */
const struct member *group_oldest(const struct group *group, const struct member *best);
bool member_is_ready(const struct member *member);
/* It has left the others for good, and does not only stand at a failed command. */
bool member_has_ended(const struct member *member);

/* backup_format.c */
uint64_t backup_sum(uint64_t sum, const void *data, size_t len);
[[nodiscard]] bool backup_head_read(struct backup *backup, const uint8_t *file, size_t len);
/* Returns what is wrong with the file, or NULL. */
[[nodiscard]] const char *backup_check(struct backup *backup, const uint8_t *file, size_t len);

/* backup_stream.c */
#define STREAM_SPOOL	"the temporary file"	/* its name in messages */
const char *temporary_directory(void);
/* From now on standard output goes to a temporary file.  The end copies it to the real one. */
void stream_output_begin(void);
void stream_output_end(void);
/* Returns a temporary file with all of standard input. */
int stream_input_read(void);

/* output.c: until output_end(), standard output goes to a file, which then replaces `path`. */
void output_begin(const char *path, unsigned int mode);
void output_end(void);

/* show.c */
void group_show(const struct group *group);
void status_run(struct group *group, const char *unused);

/* orders.c */
/* Like channel_survey(), but fails unless a replica answers.  Returns the best one, or that of the
 * option --node. */
const struct member *group_require(struct group *group);
/* Fails with the refusal, unless that is NULL. */
void refusal_obey(const char *refusal);
/* Tells the log of the daemon, which adds the user. */
void order_log(const struct group *group, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
[[noreturn]] void group_fail(const struct group *group, const char *why);
/* Fails if the test is not passed in time.  `asked` is NULL, or the replica that has got an order,
 * as it was before. */
typedef bool group_test(const struct group *group, const struct member *asked);
void group_await(struct group *group, group_test *is_done, const struct member *asked);
void order_require(const struct member *member, cs_error_t error);
void wait_run(struct group *group, const char *unused);
void forget_run(struct group *group, const char *unused);
void restart_run(struct group *group, const char *unused);
/* `nodes` is a list with commas. */
void failure_show(uint64_t position, const uint32_t *nodes, size_t count, struct iovec command);
void failed_run(struct group *group, const char *unused);
void skip_run(struct group *group, const char *position_text);

/* refusals.c: these return why the order is refused, or NULL. */
[[nodiscard]] const char *majority_refusal(const struct group *group);
[[nodiscard]] const char *backup_refusal(const struct group *group, const struct member *donor,
    bool chosen,
    bool force);
[[nodiscard]] const char *restart_refusal(const struct group *group,
    const struct member *survivor, bool chosen,
    bool force);
[[nodiscard]] const char *restore_refusal(const struct group *group, const struct backup *backup,
    bool force);
[[nodiscard]] const char *skip_refusal(const struct group *group, const struct member *first,
    bool force);
/* A backup from this replica must reach it. */
uint64_t backup_position(const struct group *group, const struct member *donor);
/* The replica whose failed command has the lowest position, or NULL. */
const struct member *failure_find(const struct group *group);
/* `taker` has got the backup, and is given as it was before. */
enum restored { RESTORED_NOT_YET, RESTORED_BACKUP, RESTORED_NOTHING, RESTORED_UNKNOWN };
enum restored restore_outcome(const struct group *group, const struct member *taker);

/* offline.c */
void inspect_run(char **paths);
void salvage_run(char **paths);
/* The argument of failed or skip is no name of replicas, but the path of a directory. */
bool path_is_store(const char *path);
void crashed_run(char **paths);
void record_run(char **arguments);

/* backup.c */
void backup_run(struct group *group, const char *path);
void restore_run(struct group *group, const char *path);
#endif
