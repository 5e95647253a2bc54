/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The commands inspect and salvage.  They read a directory without a daemon, and never change it.
 */
#include <errno.h>
#include <fcntl.h>
#include <sys/random.h>
#include <unistd.h>

#include "lib/replica/directory.h"
#include "lib/replica/store.h"
#include "tools/common/text.h"
#include "tools/replicatool/replicatool.h"

struct finding {
	const char *file;
	char name[REPLICA_NAME_MAX + 1];
	int error;
	bool damaged;
	struct store store;
	struct core core;
};

static void *
bytes_alloc(size_t bytes)
{
	return malloc(bytes + 1);
}

static void
bytes_free(void *data, size_t bytes)
{
	(void) bytes;
	free(data);
}

static void
core_prepare(struct core *core)
{
	struct core_settings settings = { .durable = true, .log_bytes_max = SIZE_MAX,
	    .snapshot_alloc = bytes_alloc, .snapshot_free = bytes_free };

	if (getrandom(&settings.id, sizeof settings.id, 0) != sizeof settings.id)
		fail("There is no random number: %s.", strerror(errno));
	core_init(core, &settings);
}

/* Returns the findings for the present file and for the one that a start has set aside. */
static struct finding *
findings_make(const char *path, struct stat *ret_status)
{
	static struct finding findings[2] = { { .file = STORE_FILE },
	    { .file = STORE_DAMAGED_FILE } };
	struct directory directory;
	const int error = directory_peek(&directory, path);

	if (error != 0 || fstat(directory.fd, ret_status) != 0)
		fail("Cannot read %s: %s.", path, strerror(errno));
	for (struct finding *one = findings; one < findings + 2; one++) {
		core_prepare(&one->core);
		one->error = store_salvage(&one->store, &directory.files, one->file, one->name,
		    &one->core, &one->damaged);
		if (one->error != 0 && one->error != -EBADMSG && one->error != -ENOENT)
			fail("Cannot read %s/%s: %s.", path, one->file, one->error == -EPROTO
			    ? "A later version has written it" : strerror(-one->error));
	}
	directory_close(&directory);
	if (findings[0].error == -ENOENT && findings[1].error == -ENOENT)
		fail("%s is no directory of a replica, because it has no %s.", path, STORE_FILE);
	return findings;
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
		printf("damaged behind byte %" PRIu64 "\n", journal->end);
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
		puts(finding->damaged ? "State:     none that is sound" : "State:     none");
		return;
	}
	printf("Node:      %" PRIu64 "\nHistory:   %016" PRIx64 "%s\nSnapshot:  position %" PRIu64
	    ", %" PRIu64 " bytes\nCommitted: %" PRIu64 "\nLogged:    %" PRIu64 "\n",
	    finding->store.nodeid, core->origin,
	    core->start == REPLICA_START_LOST ? ", which began empty with the state LOST" : "",
	    core->log.base, core->restore.total, core->commit, core->log.end);
}

void
inspect_run(char **paths)
{
	struct stat status;
	const struct finding *findings = findings_make(paths[0], &status);

	for (int i = 0; i < 2; i++)
		if (findings[i].error != -ENOENT) {
			fputs(i > 0 && findings[0].error != -ENOENT ? "\n" : "", stdout);
			finding_show(&findings[i]);
		}
	if (findings[0].damaged || (!has_state(&findings[0]) && findings[1].error != -ENOENT))
		fail(has_state(&findings[0]) || has_state(&findings[1])
		    ? "The directory is damaged. Unless other replicas have the state, save what "
		    "is sound with salvage."
		    : "The directory is damaged, and has no state that is sound.");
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
	core_renew(core, core->run_id);
	core->disk.snapshot_due = true;
	core->restore.serial = core->run_id;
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
	    DIRECTORY_LOCK_FILE };

	for (size_t i = 0; i < sizeof names / sizeof names[0] && geteuid() == 0; i++)
		if (fchownat(directory->fd, names[i], status->st_uid, status->st_gid,
		    AT_SYMLINK_NOFOLLOW) != 0)
			fail("Cannot give %s to its user: %s.", directory->path, strerror(errno));
}

void
salvage_run(char **paths)
{
	struct stat status;
	struct finding *finding = findings_make(paths[0], &status);
	struct directory directory;
	int error;

	finding += !has_state(finding);
	if (!has_state(finding))
		fail("%s has no state that is sound.", paths[0]);
	if (mkdir(paths[1], 0700) != 0)
		fail("Cannot create %s: %s.", paths[1], strerror(errno));
	if ((error = directory_open(&directory, paths[1])) != 0
	    || (error = state_write(&directory, finding)) != 0)
		fail("Cannot write %s: %s.", paths[1], strerror(-error));
	owner_copy(&directory, &status);
	directory_close(&directory);
	printf("Saved the state up to position %" PRIu64 " from %s.%s\nThe new directory is a "
	    "copy, which has no vote until others admit it, or until a restart.\n",
	    finding->core.log.end, finding->file, finding->damaged
	    ? " Later commands may be missing." : "");
}
