/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The commands backup and restore.
 */
#include <errno.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/replica/core/parts.h"
#include "tools/replicatool/replicatool.h"

#define ATTEMPTS_MAX	5
#define FAILURE_KEPT_NS	(3 * SEC_NS)	/* a replica repeats the failure of a snapshot for 2 s */
#define PIECE_BYTES_MIN	(8u << 10)	/* A flood of commands must not starve the transfer. */
#define USUAL_LEASE_NS	SEC_NS

static uint64_t
piece_bytes(const struct pace *pace)
{
	return least(most(pace->window, PIECE_BYTES_MIN), OPERATOR_PIECE_BYTES);
}

/* The heartbeats of all groups queue behind a piece, so its size follows its round trip. */
static cs_error_t
piece_ask(struct pace *pace, const struct member *member, struct operator_head *head,
    struct iovec *data)
{
	const uint64_t begin_ns = clock_now_ns();
	const cs_error_t error = channel_ask(member, head, data);

	if (error == CS_OK) {
		pace->flight_bytes = piece_bytes(pace);
		pace_adjust(pace, clock_now_ns() - begin_ns, USUAL_LEASE_NS, 0);
	}
	return error;
}

static bool
is_stream(const char *path)
{
	return strcmp(path, "-") == 0;
}

static const uint8_t *
file_map(const char *path, size_t *ret_len)
{
	const int fd = is_stream(path) ? stream_input_read() : open(path, O_RDONLY | O_NONBLOCK);
	struct stat status;
	const uint8_t *file;

	if (fd < 0 || fstat(fd, &status) != 0)
		fail("Cannot read %s: %s.", path, strerror(errno));
	if (!S_ISREG(status.st_mode))
		fail("%s is not a regular file.", path);
	*ret_len = (size_t) status.st_size;
	file = mmap(nullptr, MAX(*ret_len, 1), PROT_READ, MAP_PRIVATE, fd, 0);
	if (file == MAP_FAILED)
		fail("Cannot read %s: %s.", path, strerror(errno));
	(void) close(fd);
	return file;
}

/* A nightly backup must not put an empty state in the place of the last copy of a lost one. */
static void
old_file_protect(const char *path, const struct backup *new)
{
	struct backup old;
	const uint8_t *file;
	size_t len;

	if (options.force || access(path, F_OK) != 0)
		return;
	file = file_map(path, &len);
	if (len > 0 && (!backup_head_read(&old, file, len) || strcmp(old.name, new->name) != 0
	    || old.words.origin != new->words.origin || old.words.position > new->words.position))
		fail("%s exists, and is not an earlier backup of this history. Choose another "
		    "file, or replace it with --force.", path);
}

/* The time in which other backups go first does not count.  A later piece of a snapshot that was
 * dropped has another serial number, or none.  `error` is set if the replica cannot make one. */
static struct operator_head
piece_read(struct pace *pace, const struct member *donor, uint64_t position, uint64_t offset,
    struct iovec *data)
{
	uint64_t limit_ns = clock_now_ns() + options.timeout_ns;

	for (;;) {
		struct operator_head head = { .type = OPERATOR_READ, .position = position,
		    .offset = offset, .total = piece_bytes(pace) };
		cs_error_t error;

		data->iov_len = 0;
		error = piece_ask(pace, donor, &head, data);
		if (offset > 0 && (error == CS_ERR_NOT_EXIST || error == CS_ERR_TRY_AGAIN))
			return (struct operator_head) {};
		if (error == CS_ERR_FAILED_OPERATION)
			return (struct operator_head) { .error = error };
		if (error != CS_ERR_TRY_AGAIN) {
			order_require(donor, error);
			return head;
		}
		if (head.total != 0)
			limit_ns = clock_now_ns() + options.timeout_ns;
		else if (clock_now_ns() >= limit_ns)
			fail("The program on node %" PRIu32 " has made no snapshot in time. Its "
			    "status shows whether the callback hangs. A large state needs a longer "
			    "--timeout.", donor->nodeid);
		channel_pause();
	}
}

static uint64_t
bytes_write(uint64_t sum, const void *data, size_t len, const char *path)
{
	if (fwrite(data, 1, len, stdout) != len)
		fail("Cannot write %s: %s.", path, strerror(errno));
	return backup_sum(sum, data, len);
}

/* Writes the file from its beginning.  CS_ERR_TRY_AGAIN: the replica has dropped the snapshot. */
static cs_error_t
state_save(const struct member *donor, struct backup *backup, const char *path)
{
	struct iovec data = {};
	struct operator_head first;
	struct backup head;
	struct pace pace;
	uint64_t sum;

	pace_begin(&pace);
	first = piece_read(&pace, donor, backup->words.position, 0, &data);
	if (first.error != CS_OK)
		return (cs_error_t) first.error;
	if (fseek(stdout, 0, SEEK_SET) != 0 || ftruncate(STDOUT_FILENO, 0) != 0)
		fail("Cannot write %s: %s.", path, strerror(errno));
	backup->words.position = first.position;
	backup->words.bytes = first.total;
	head = *backup;
	operator_words_copy(&head.words, &head.words, sizeof head.words);
	sum = bytes_write(0, &head, sizeof head, path);
	for (uint64_t offset = 0; offset < first.total; offset += data.iov_len) {
		if (offset > 0 && piece_read(&pace, donor, 0, offset, &data).serial != first.serial)
			return CS_ERR_TRY_AGAIN;
		if (data.iov_len == 0 || data.iov_len > first.total - offset)
			order_require(donor, CS_ERR_MESSAGE_ERROR);
		sum = bytes_write(sum, data.iov_base, data.iov_len, path);
	}
	sum = htole64(sum);
	(void) bytes_write(0, &sum, sizeof sum, path);
	return CS_OK;
}

static cs_error_t
donor_try(const struct member *donor, struct backup *backup, const char *path)
{
	for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
		const cs_error_t error = state_save(donor, backup, path);

		if (error != CS_ERR_TRY_AGAIN)
			return error;
	}
	fail("The replica has dropped its snapshot meanwhile. Try again.");
}

/* Returns the replica whose state is saved.  Without --node, any READY one can replace `first`. */
static const struct member *
donors_try(const struct group *group, const struct member *first, struct backup *backup,
    const char *path)
{
	const struct member *donor = first;
	uint64_t begin_ns = clock_now_ns();
	cs_error_t error = donor_try(donor, backup, path);

	MEMBERS_FOREACH(member, group) {
		if (error == CS_OK || options.nodeid != 0)
			break;
		if (member == first || !member_is_ready(member)
		    || member->says[REPORT_ORIGIN] != backup->words.origin)
			continue;
		fprintf(stderr, PROGRAM ": The snapshot has failed on node %" PRIu32 ". Trying "
		    "node %" PRIu32 ".\n", donor->nodeid, member->nodeid);
		donor = member;
		begin_ns = clock_now_ns();
		error = donor_try(donor, backup, path);
	}
	/* A replica kills the child of a slow snapshot, and gives the next one twice as long. */
	for (uint64_t kill_ns = SNAPSHOT_PATIENCE_NS; error != CS_OK; kill_ns *= 2) {
		const bool may_be_killed = clock_now_ns() - begin_ns >= kill_ns - kill_ns / 10;

		if (error != CS_ERR_FAILED_OPERATION || !may_be_killed)
			break;
		fprintf(stderr, PROGRAM ": The snapshot has failed on node %" PRIu32 ", perhaps "
		    "because it took too long. Trying again.\n", donor->nodeid);
		begin_ns = clock_now_ns() + FAILURE_KEPT_NS;
		while (clock_now_ns() < begin_ns)
			channel_pause();
		error = donor_try(donor, backup, path);
	}
	if (error == CS_ERR_FAILED_OPERATION && member_is_ready(donor))
		fail("The replica on node %" PRIu32 " cannot do this: its snapshot has failed, or "
		    "it has stopped; see its status.", donor->nodeid);
	order_require(donor, error);
	return donor;
}

static void
backup_warn(const struct group *group, const struct backup *backup)
{
	uint64_t position = backup->words.position;
	const struct member *newest = nullptr;

	MEMBERS_FOREACH(member, group)
		if (member->says[REPORT_ORIGIN] == backup->words.origin
		    && (member->says[REPORT_HOLDS] != 0 || !member_has_ended(member))
		    && backup_position(group, member) > position) {
			newest = member;
			position = backup_position(group, member);
		}
	if (newest != nullptr)
		fprintf(stderr, PROGRAM ": Warning: This backup may lack acknowledged commands. "
		    "Save the later state at position %" PRIu64 " too, with --node %" PRIu32 ".\n",
		    position, newest->nodeid);
	if (group_highest(group, REPORT_DISPUTED) != 0)
		fputs(PROGRAM ": Warning: The digests of the replicas differ, so this backup may "
		    "have a wrong state. Save each replica with --node, and compare them.\n",
		    stderr);
}

/* Fills in what is known before the snapshot, and returns the replica to ask first. */
static const struct member *
backup_prepare(struct group *group, struct backup *ret_backup)
{
	const struct member *donor = group_require(group);

	refusal_obey(backup_refusal(group, donor, options.nodeid != 0, options.force));
	*ret_backup = (struct backup) { .words = { .format = BACKUP_FORMAT,
	    .origin = donor->says[REPORT_ORIGIN], .version = donor->says[REPORT_LOWEST_VERSION],
	    .position = backup_position(group, donor) } };
	memcpy(ret_backup->name, group->name, strlen(group->name));
	return donor;
}

static const struct member *
file_save(struct group *group, struct backup *backup, const char *path)
{
	const struct member *donor = backup_prepare(group, backup);

	old_file_protect(path, backup);
	output_begin(path, 0600);
	donor = donors_try(group, donor, backup, path);
	output_end();
	return donor;
}

static const struct member *
stream_save(struct group *group, struct backup *backup)
{
	const struct member *donor;

	stream_output_begin();
	donor = donors_try(group, backup_prepare(group, backup), backup, STREAM_SPOOL);
	/* Other tools would wait for this one while a slow reader blocks it. */
	channel_close();
	stream_output_end();
	return donor;
}

/* Prints the step that follows the backup of a stopped replica.  Its status has no room for it. */
static void
rejoin_advise(const struct member *donor)
{
	if (donor->says[REPORT_HOLDS] == 0 || donor->says[REPORT_STATE] != REPLICA_STOPPED)
		return;
	(void) fflush(stdout);
	fprintf(stderr, PROGRAM ": That replica remains stopped. To give it the state of the "
	    "others, stop its program%s and start it again.\n",
	    donor->says[REPORT_ON_DISK] != 0 ? ", move its directory away," : "");
}

void
backup_run(struct group *group, const char *path)
{
	struct backup backup;
	const struct member *donor = is_stream(path) ? stream_save(group, &backup)
	    : file_save(group, &backup, path);

	backup_warn(group, &backup);
	fprintf(is_stream(path) ? stderr : stdout, "Saved the state of node %" PRIu32
	    " at position %" PRIu64 ", with %" PRIu64 " bytes.\n", donor->nodeid,
	    backup.words.position, backup.words.bytes);
	rejoin_advise(donor);
}

static bool
restore_has_ended(const struct group *group, const struct member *taker)
{
	return restore_outcome(group, taker) != RESTORED_NOT_YET;
}

/* A program that refuses the backup stops, which would end the only copy of the present state.
 * Returns the file that has that state meanwhile, or NULL. */
static const char *
last_copy_save(struct group *group, const struct member *taker)
{
	static char path[PATH_MAX];
	int fd;

	if (taker->says[REPORT_ON_DISK] || taker->says[REPORT_LOGGED] == 0)
		return nullptr;
	MEMBERS_FOREACH(member, group)
		if (member->id != taker->id && member_is_ready(member))
			return nullptr;
	(void) snprintf(path, sizeof path, "%s/replica-state.XXXXXX", temporary_directory());
	if ((fd = mkstemp(path)) < 0 || close(fd) != 0)
		fail("Cannot save the present state as %s: %s. Set TMPDIR to another directory.",
		    path, strerror(errno));
	printf("Saving the last copy of the present state. To discard that state instead, restart "
	    "the program on node %" PRIu32 ".\n", taker->nodeid);
	(void) fflush(stdout);
	backup_run(group, path);
	printf("If the restore fails, that state stays in %s\n", path);
	(void) fflush(stdout);
	return path;
}

void
restore_run(struct group *group, const char *path)
{
	struct backup backup;
	size_t len, offset = 0;
	const uint8_t *file = file_map(path, &len);
	const char *fault = backup_check(&backup, file, len);
	const uint64_t serial = clock_read_ns(CLOCK_REALTIME);
	struct member taker;
	struct pace pace;
	const char *saved;
	cs_error_t error;

	if (fault != nullptr)
		fail("%s %s.", is_stream(path) ? "Standard input" : path, fault);
	/* The others keep their state until this program has read the backup. */
	taker = *group_oldest(group, group_require(group));
	refusal_obey(restore_refusal(group, &backup, options.force));
	saved = last_copy_save(group, &taker);
	order_log(group, "a restore%s, which drops the state at position %" PRIu64
	    " of the history %016" PRIx64 ".", options.force ? " with --force" : "",
	    taker.says[REPORT_LOGGED], taker.says[REPORT_ORIGIN]);
	pace_begin(&pace);
	do {
		struct operator_head head = { .type = OPERATOR_WRITE, .serial = serial,
		    .offset = offset, .total = backup.words.bytes,
		    .position = options.force ? 0 : taker.says[REPORT_MEMBERS_SERIAL] };
		struct iovec data = { (void *) (uintptr_t) (file + sizeof backup + offset),
		    (size_t) least(head.total - offset, piece_bytes(&pace)) };

		offset += data.iov_len;
		error = piece_ask(&pace, &taker, &head, &data);
	} while (error == CS_OK && offset < backup.words.bytes);
	if (error != CS_ERR_INTERRUPT)
		order_require(&taker, error);
	group_await(group, restore_has_ended, &taker);
	if (restore_outcome(group, &taker) == RESTORED_NOTHING)
		group_fail(group, "The backup is not restored, and the replicas continue with "
		    "their old state. A replica has stopped or left. Its program may be unable to "
		    "read the backup. A restore is also cancelled when a replica joins or is "
		    "unresponsive, and without --force when a command arrives.");
	if (restore_outcome(group, &taker) == RESTORED_UNKNOWN)
		group_fail(group, "The replica that got the backup has stopped or left. Its "
		    "program may be unable to read this state. Start it again, and check which "
		    "state the group has.");
	if (saved != nullptr)
		(void) unlink(saved);
	printf("The replicas continue with the state that was saved at position %" PRIu64 ".\n",
	    backup.words.position);
}
