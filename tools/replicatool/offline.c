/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The commands that work on a directory, without a daemon.  None of them changes its journal.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sys/random.h>
#include <unistd.h>

#include "lib/replica/disk/directory.h"
#include "lib/replica/disk/store.h"
#include "lib/replica/disk/suspect_files.h"
#include "tools/common/text.h"
#include "tools/replicatool/replicatool.h"


struct finding {
	const char *file;
	char name[REPLICA_NAME_MAX + 1];
	int error;
	bool damaged;
	struct store store;
	struct core core;
	struct wire_suspect crash, recorded;
	struct entry *crashed;		/* the command of `crash`; NULL: there is none */
	struct entry *unfinished;	/* without a crash, the one that was under way */
	struct wire_suspect unfinished_note;
};

static void *
bytes_alloc(size_t bytes)
{
	return malloc(bytes + 1);
}

static void
bytes_free(void *data, size_t)
{
	free(data);
}

static void
core_prepare(struct core *core)
{
	struct core_settings settings = { .durable = true, .log_bytes_max = SIZE_MAX,
	    .snapshot_alloc = bytes_alloc, .snapshot_free = bytes_free };

	if (getrandom(&settings.id, sizeof settings.id, 0) != sizeof settings.id)
		fail("Cannot get a random number: %s.", strerror(errno));
	core_init(core, &settings);
}

/* Returns the command that the file names, or NULL.  A note is outdated if the journal shows that
 * the replica has got past it. */
static struct entry *
note_read(const struct files *files, const char *file, const struct core *core,
    struct wire_suspect *note)
{
	static uint64_t room[(sizeof(struct entry) + REPLICA_COMMAND_MAX) / sizeof(uint64_t) + 1];
	struct entry *entry = (void *) room;
	struct wire_entry *head = &entry->head;

	*note = suspect_read(files, file);
	if (suspect_is_logged(core, note)) {
		entry = log_at(&core->log, note->position - 1);
		return entry->head.len != WIRE_BARRIER ? entry : nullptr;
	}
	if (note->position <= core->commit || note->origin != core->origin)
		return nullptr;
	if (files->read(files->context, file, SUSPECT_BYTES, head, sizeof *head) != 0)
		return nullptr;
	wire_copy(head, head, sizeof *head);
	if (head->len > REPLICA_COMMAND_MAX || files->read(files->context, file,
	    SUSPECT_BYTES + sizeof *head, entry->data, (size_t) head->len) != 0)
		return nullptr;
	return suspect_sum(head, entry->data) == note->sum ? entry : nullptr;
}

static void
suspects_find(const struct files *files, struct finding *finding)
{
	const struct core *core = &finding->core;

	finding->recorded = suspect_read(files, SUSPECT_SKIP_FILE);
	finding->crashed = note_read(files, SUSPECT_CRASH_FILE, core, &finding->crash);
	if (finding->crashed == nullptr)
		finding->unfinished = note_read(files, SUSPECT_UNFINISHED_FILE, core,
		    &finding->unfinished_note);
}

static void
finding_load(struct finding *finding, const struct directory *directory, const char *file)
{
	finding->file = file;
	core_prepare(&finding->core);
	finding->error = store_salvage(&finding->store, &directory->files, file, finding->name,
	    &finding->core, &finding->damaged);
	if (finding->error != 0 && finding->error != -EBADMSG && finding->error != -ENOENT)
		fail("Cannot read %s/%s: %s.", directory->path, file, finding->error == -EPROTO
		    ? "A later version has written it" : strerror(-finding->error));
}

static void
directory_require(struct directory *directory, const char *path, struct stat *ret_status)
{
	if (directory_peek(directory, path) != 0 || fstat(directory->fd, ret_status) != 0)
		fail("Cannot read %s: %s.", path, strerror(errno));
}

/* Returns the findings for the present file and for the one that a start has set aside. */
static struct finding *
findings_make(const char *path, struct stat *ret_status)
{
	static struct finding findings[2];
	struct directory directory;

	directory_require(&directory, path, ret_status);
	finding_load(&findings[0], &directory, STORE_FILE);
	finding_load(&findings[1], &directory, STORE_DAMAGED_FILE);
	suspects_find(&directory.files, findings);
	directory_close(&directory);
	if (findings[0].error == -ENOENT && findings[1].error == -ENOENT)
		fail("%s is not the directory of a replica, because it has no %s.",
		    path, STORE_FILE);
	return findings;
}

/* Returns NULL if the path names no file. */
static struct finding *
file_finding_make(const char *path, struct stat *ret_status)
{
	static struct finding finding;
	static char parent[PATH_MAX];
	const char *slash = strrchr(path, '/'), *file = slash != nullptr ? slash + 1 : path;
	struct directory directory;

	if (stat(path, ret_status) != 0 || !S_ISREG(ret_status->st_mode))
		return nullptr;
	(void) snprintf(parent, sizeof parent, "%.*s.", (int) (file - path), path);
	directory_require(&directory, parent, &(struct stat) {});
	finding_load(&finding, &directory, file);
	directory_close(&directory);
	return &finding;
}

static bool
has_state(const struct finding *finding)
{
	return finding->error == 0 && finding->core.origin != 0;
}

static void
finding_show(const struct finding *finding)
{
	const struct journal *journal = &finding->store.journal;
	const struct core *core = &finding->core;

	printf("File:      %s, %" PRIu64 " bytes\nCondition: ", finding->file, journal->size);
	if (finding->damaged)
		printf("damaged after byte %" PRIu64 "\n", journal->end);
	else if (journal->mended > 0)
		printf("%u wrong bit%s, which a start corrects\n", journal->mended,
		    journal->mended > 1 ? "s" : "");
	else
		puts("sound");
	if (finding->name[0] != '\0') {
		fputs("Name:      ", stdout);
		text_show(finding->name);
		putchar('\n');
	}
	if (!has_state(finding)) {
		puts(finding->damaged ? "State:     none that is intact" : "State:     none");
		return;
	}
	printf("Node:      %" PRIu64 "\nHistory:   %016" PRIx64 "%s\nSnapshot:  position %" PRIu64
	    ", %" PRIu64 " bytes\nCommitted: %" PRIu64 "\nLogged:    %" PRIu64 "\n",
	    finding->store.nodeid, core->origin,
	    core->start == REPLICA_START_LOST ? ", which began empty with the state LOST" : "",
	    core->log.base, core->restore.total, core->commit, core->log.end);
	if (core->is_outvoted)
		puts("Digest:    differed from that of the majority");
	if (finding->crashed != nullptr)
		printf("Crashed:   at position %" PRIu64 "\n", finding->crash.position);
	if (finding->unfinished != nullptr)
		printf("Under way: position %" PRIu64 "\n", finding->unfinished_note.position);
	if (suspect_is_logged(core, &finding->recorded))
		printf("Skip:      recorded for position %" PRIu64 "\n",
		    finding->recorded.position);
}

/* One state at a time is in memory. */
static void
kept_show(const char *path)
{
	static struct finding finding;

	for (unsigned int number = 1; number <= STORE_KEPT_MAX; number++) {
		struct directory directory;

		directory_require(&directory, path, &(struct stat) {});
		finding_load(&finding, &directory, kept_name(number));
		directory_close(&directory);
		if (finding.error != -ENOENT) {
			putchar('\n');
			finding_show(&finding);
		}
		core_free(&finding.core);
	}
}

void
inspect_run(char **paths)
{
	struct stat status;
	const struct finding *findings = file_finding_make(paths[0], &status);

	if (findings != nullptr) {
		finding_show(findings);
		if (findings->damaged)
			fail("The file is damaged, or is not a file of a replica.");
		return;
	}
	findings = findings_make(paths[0], &status);
	for (int i = 0; i < 2; i++)
		if (findings[i].error != -ENOENT) {
			fputs(i > 0 && findings[0].error != -ENOENT ? "\n" : "", stdout);
			finding_show(&findings[i]);
		}
	kept_show(paths[0]);
	if (findings[0].damaged || (!has_state(&findings[0]) && findings[1].error != -ENOENT))
		fail(has_state(&findings[0]) || has_state(&findings[1])
		    ? "The directory is damaged. Unless other replicas have the state, save its "
		    "intact part with the command salvage."
		    : "The directory is damaged, and has no intact state.");
}

/* The store of a new directory writes the core as if that had fetched its state. */
static int
state_write(struct directory *directory, struct finding *finding)
{
	static struct core empty;
	static struct store store;
	struct core *core = &finding->core;

	core_prepare(&empty);
	if (!store_open(&store, &directory->files, finding->name, directory->birth, &empty))
		return store.error;
	core_on_salvage(core);
	while (core->disk.snapshot_due && store_take(&store, core, 1)) {
		store_write(&store);
		store_done(&store, core, 1);
	}
	store_close(&store);
	return store.error;
}

/* The program must be able to open what root has saved. */
static void
owner_copy(const struct directory *directory, const struct stat *status)
{
	static const char *const names[] = { ".", STORE_FILE, STORE_USED_FILE,
	    DIRECTORY_LOCK_FILE, SUSPECT_SKIP_FILE };

	for (size_t i = 0; i < sizeof names / sizeof names[0] && geteuid() == 0; i++)
		if (fchownat(directory->fd, names[i], status->st_uid, status->st_gid,
		    AT_SYMLINK_NOFOLLOW) != 0 && errno != ENOENT)
			fail("Cannot give %s to its user: %s.", directory->path, strerror(errno));
}

void
salvage_run(char **paths)
{
	struct stat status;
	struct finding *finding = file_finding_make(paths[0], &status);
	struct directory directory;
	int error;

	if (finding == nullptr) {
		finding = findings_make(paths[0], &status);
		finding += !has_state(finding);
	}
	if (!has_state(finding))
		fail("%s has no intact state.", paths[0]);
	if (mkdir(paths[1], 0700) != 0)
		fail("Cannot create %s: %s.", paths[1], strerror(errno));
	if ((error = directory_open(&directory, paths[1])) != 0
	    || (error = state_write(&directory, finding)) != 0)
		fail("Cannot write %s: %s.", paths[1], strerror(-error));
	owner_copy(&directory, &status);
	directory_close(&directory);
	printf("Saved the state up to position %" PRIu64 " from %s.%s\n"
	    "The new directory is a copy, so it has no vote until it joins running replicas, or "
	    "until you use the command restart.\n",
	    finding->core.log.end, finding->file, finding->damaged
	    ? " Later commands may be missing." : "");
}

/* A name of replicas may have a slash too. */
bool
path_is_store(const char *path)
{
	struct stat status;

	return strchr(path, '/') != nullptr && stat(path, &status) == 0 && S_ISDIR(status.st_mode);
}

static void
command_show(const struct finding *finding, uint64_t position, struct entry *entry)
{
	const uint32_t node = (uint32_t) finding->store.nodeid;

	failure_show(position, &node, 1, (struct iovec) { entry->data, (size_t) entry->head.len });
}

void
crashed_run(char **paths)
{
	struct stat status;
	const struct finding *finding = findings_make(paths[0], &status);

	if (finding->unfinished != nullptr) {
		if (!options.raw && !options.json)
			puts("This command was under way when the program exited, failed or "
			    "hung. It need not be the cause.");
		command_show(finding, finding->unfinished_note.position, finding->unfinished);
		return;
	}
	if (finding->crashed == nullptr)
		fail("No command has crashed the program of %s, and none is recorded as being "
		    "applied. If apply() has failed, start the programs, and give their name.",
		    paths[0]);
	command_show(finding, finding->crash.position, finding->crashed);
}

/* A replica may have crashed on a command before it has stored it, or not have got so far. */
static struct wire_suspect
suspect_require(const struct finding *finding, const char *text)
{
	const struct core *core = &finding->core;
	char *end;
	const uint64_t position = strtoull(text, &end, 10);
	struct entry *entry;

	if (!has_state(finding) || finding->damaged)
		fail("The directory is damaged or has no state, so this replica cannot agree to "
		    "skip a command.");
	if (finding->crashed != nullptr && (*end != '\0' || position != finding->crash.position))
		fail("The program has crashed at position %" PRIu64 ", not at \"%s\". Record one "
		    "skip for each start, on a majority.", finding->crash.position, text);
	if (finding->crashed != nullptr)
		return finding->crash;
	if (*end != '\0' || position <= core->log.base)
		fail("The position must be a number above %" PRIu64 ", because the snapshot has "
		    "the commands up to there.", core->log.base);
	entry = position <= core->log.end ? log_at(&core->log, position - 1) : nullptr;
	if (finding->unfinished != nullptr && position == finding->unfinished_note.position)
		entry = finding->unfinished;
	if (entry == nullptr || entry->head.len == WIRE_BARRIER)
		fail("The directory has no command at position %" PRIu64 ". It has not arrived, "
		    "or is skipped already.", position);
	puts("This directory has no record of a crash at that command, so check that it is the "
	    "right one.");
	command_show(finding, position, entry);
	return (struct wire_suspect) { core->origin, position,
	    suspect_sum(&entry->head, entry->data) };
}

/* The user of the directory may have put a link there, which root must not follow. */
static bool
record_write(int directory_fd, const struct wire_suspect *suspect)
{
	uint8_t record[SUSPECT_BYTES];
	int fd;

	(void) suspect_put(record, suspect);
	(void) unlinkat(directory_fd, SUSPECT_SKIP_FILE, 0);
	fd = openat(directory_fd, SUSPECT_SKIP_FILE, O_WRONLY | O_CREAT | O_EXCL, 0600);
	return fd >= 0 && write(fd, record, sizeof record) == sizeof record && fsync(fd) == 0
	    && close(fd) == 0 && fsync(directory_fd) == 0;
}

/* The record names its command in full, so it does no harm if the journal changes meanwhile. */
void
record_run(char **arguments)
{
	struct stat status;
	const struct wire_suspect suspect = suspect_require(findings_make(arguments[0], &status),
	    arguments[1]);
	struct directory directory;
	int error;

	if (!options.force)
		fail("Another replica may have applied and acknowledged this command. Deploy a "
		    "program that knows it. With --force the command is dropped.");
	if ((error = directory_open(&directory, arguments[0])) != 0)
		fail("Cannot use %s: %s.", arguments[0], error == -EWOULDBLOCK
		    ? "Its replica runs, so stop it first" : strerror(-error));
	if (!record_write(directory.fd, &suspect))
		fail("Cannot write %s: %s.", arguments[0], strerror(errno));
	owner_copy(&directory, &status);
	directory_close(&directory);
	printf("Recorded the skip of position %" PRIu64 " in the history %016" PRIx64 ", with the "
	    "checksum %016" PRIx64 ".\nIt takes effect when a majority of the replicas runs with "
	    "this record.\n", suspect.position, suspect.origin, suspect.sum);
}
