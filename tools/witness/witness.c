/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-witness: makes, shows and erases a witness.  It runs one command and ends, which closes
 * what it has opened.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "exec/base/witness_child.h"
#include "tools/witness/storage.h"
#include "tools/witness/tool.h"

#define NICE_FIRST	(-20)

/* --- arguments --- */

/* An id that is left out becomes 0, which no witness has. */
static bool
id_parse(const char *text, uint64_t *ret_id)
{
	*ret_id = text == nullptr ? 0 : strtoull(text, nullptr, 16);
	return text == nullptr
	    || (strlen(text) == 16 && strspn(text, "0123456789abcdefABCDEF") == 16)
	    || refuse(text, "is not a witness id, which has 16 hexadecimal digits");
}

static bool
number_parse(const char *text, uint32_t least, uint32_t *ret_number)
{
	const unsigned long long number = strtoull(text, nullptr, 10);

	*ret_number = (uint32_t) number;
	return (text[0] != '\0' && text[strspn(text, "0123456789")] == '\0' && number >= least
	    && number <= UINT32_MAX)
	    || refuse(text, "is not a number from %" PRIu32 " to %" PRIu32, least, UINT32_MAX);
}

static bool
nodes_parse(char *list, struct witness_head *head)
{
	while (list != nullptr && head->count < WITNESS_NODES_MAX) {
		uint32_t node_id, at = head->count++;

		if (!number_parse(strsep(&list, ","), 1, &node_id))
			return false;
		for (; at > 0 && head->node_id[at - 1] > node_id; at--)
			head->node_id[at] = head->node_id[at - 1];
		if (at > 0 && head->node_id[at - 1] == node_id)
			return refuse("The list", "has node %" PRIu32 " twice", node_id);
		head->node_id[at] = node_id;
	}
	return (list == nullptr && head->count % 2 == 0)
	    || refuse("A witness", "needs an even number of nodes, up to %u", WITNESS_NODES_MAX);
}

/* --- reading --- */

struct content {
	struct witness_head head;
	struct witness_entry top;
	const uint8_t *blocks;
};

static bool
content_read(const char *path, int fd, struct content *content)
{
	int r = fd < 0 ? fd : storage_read_data(fd, 0, 1, &content->blocks);

	if (r < 0)
		return refuse_error(path, fd < 0 ? "opened" : "read", r);
	if (!witness_head_decode(content->blocks, &content->head))
		return refuse(path, "is not a witness");
	r = storage_read_data(fd, 0, WITNESS_BLOCKS(content->head.count), &content->blocks);
	if (r < 0)
		return refuse_error(path, "read", r);
	return witness_highest(&content->head, content->blocks, 0, content->head.count,
	    &content->top) || refuse(path, "is the witness %016" PRIx64 ", but has a damaged block",
	    content->head.id);
}

static void
nodes_print(const char *name, const struct witness_head *head, uint32_t places)
{
	printf("%s:", name);
	for (uint32_t i = 0; i < head->count; i++) {
		if ((places >> i & 1) != 0)
			printf(" %" PRIu32, head->node_id[i]);
	}
	printf("\n");
}

static bool
show(char **argument)
{
	struct content content = {};

	if (!content_read(argument[0], storage_open(argument[0], O_RDONLY), &content))
		return false;
	printf("id: %016" PRIx64 "\n", content.head.id);
	nodes_print("nodes", &content.head, UINT32_MAX);
	nodes_print("heirs", &content.head, content.top.heirs);
	printf("record: %" PRIu64 "\nbid: %" PRIu64 "\n", content.top.record, content.top.bid);
	for (uint32_t i = 0; i < content.head.count; i++) {
		(void) witness_highest(&content.head, content.blocks, i, 1, &content.top);
		printf("writes %" PRIu32 ": %" PRIu64 "\n", content.head.node_id[i],
		    content.top.writes);
	}
	return true;
}

static bool
probe(char **argument)
{
	struct place place;
	uint64_t old_id;

	return id_parse(argument[1], &old_id) && place_take(argument[0], old_id, &place);
}

/* --- writing --- */

static bool
is_written(const char *path, int error)
{
	return error == 0 || refuse_error(path, "written", error);
}

static bool
mark(char **argument)
{
	const char *path = argument[0];
	struct content content = {};
	uint8_t data[WITNESS_DATA_BYTES];
	uint32_t node_id, count, at = 0;
	uint64_t id;
	int fd;

	if (!id_parse(argument[1], &id) || !number_parse(argument[2], 1, &node_id)
	    || !number_parse(argument[3], 0, &count))
		return false;
	fd = storage_open(path, O_RDWR);
	if (!content_read(path, fd, &content) || !witness_is(path, fd, id))
		return false;
	if (content.top.bid != 0)
		return refuse(path, "is in use as a witness, so only daemons may write to it");
	while (at < content.head.count && content.head.node_id[at] != node_id)
		at++;
	if (at == content.head.count)
		return refuse(path, "has no blocks for node %" PRIu32, node_id);
	witness_entry_encode(id, WITNESS_BLOCKS(at), &(struct witness_entry) { .writes = count },
	    data);
	return is_written(path, storage_write_data(fd, WITNESS_BLOCKS(at), data));
}

/* Zeroes the blocks of that witness and no others, beginning with the head. */
static bool
device_erase(const char *path, int fd, uint64_t id)
{
	int r = storage_read(fd, 0, (size_t) WITNESS_CHILD_BLOCKS * WITNESS_BLOCK_BYTES);

	if (r < 0)
		return refuse_error(path, "read", r);
	for (uint32_t first = 0, end = 0; r == 0 && first < WITNESS_CHILD_BLOCKS; first = end) {
		while (end < (first == 0 ? 1 : WITNESS_CHILD_BLOCKS) && block_belongs(id, end))
			memset(storage_buffer[end++], 0, WITNESS_BLOCK_BYTES);
		if (end > first)
			r = storage_write(fd, first, end - first);
		else
			end++;
	}
	return is_written(path, r);
}

/* Other nodes may have the file open, so they must see that it is no witness any more. */
static bool
file_erase(const char *path, int fd)
{
	const int r = storage_write_data(fd, 0, (const uint8_t [WITNESS_DATA_BYTES]) {});

	(void) close(fd);
	return is_written(path, r) && (unlink(path) == 0 || refuse_error(path, "deleted", -errno));
}

static bool
erase(char **argument)
{
	const char *path = argument[0];
	struct stat status;
	const int r = storage_status(path, &status);
	const bool is_device = r == 0 && S_ISBLK(status.st_mode);
	uint64_t id;
	int fd;

	if (!id_parse(argument[1], &id))
		return false;
	fd = r < 0 ? r : storage_open(path, is_device ? O_RDWR | O_EXCL : O_RDWR);
	if (fd < 0)
		return refuse_error(path, "opened", fd);
	return witness_is(path, fd, id)
	    && (is_device ? device_erase(path, fd, id) : file_erase(path, fd));
}

/* The head comes last, so that an incomplete witness is none. */
static bool
blocks_write(const char *path, int fd, const struct witness_head *head)
{
	const uint32_t count = WITNESS_BLOCKS(head->count);

	memset(storage_buffer, 0, sizeof storage_buffer);
	witness_head_encode(head, storage_buffer[0]);
	for (uint32_t block = 1; block < count; block++)
		witness_entry_encode(head->id, block, &(struct witness_entry) {},
		    storage_buffer[block]);
	return is_written(path, storage_write(fd, 1, count - 1))
	    && is_written(path, storage_write(fd, 0, 1));
}

/* The name must survive a loss of power, too. */
static int
name_sync(const char *path)
{
	char directory[PATH_MAX];
	int fd, r;

	storage_directory(path, directory);
	fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	r = fsync(fd) < 0 && errno != EINVAL ? -errno : 0;
	(void) close(fd);
	return r;
}

static bool
file_create(const char *path, const struct witness_head *head)
{
	const int fd = storage_open(path, O_RDWR | O_CREAT | O_EXCL);

	/* Linux makes the file before it refuses O_DIRECT. */
	if (fd < 0 && fd != -EINVAL)
		return refuse_error(path, "created", fd);
	if (fd < 0)
		(void) refuse_error(path, "opened", fd);
	else if (blocks_write(path, fd, head) && is_written(path, name_sync(path)))
		return true;
	(void) unlink(path);
	return false;
}

static bool
place_fill(const char *path, struct place place, uint64_t old_id, const struct witness_head *head)
{
	if (place.kind == PLACE_DEVICE)
		return device_erase(path, place.fd, old_id) && blocks_write(path, place.fd, head);
	return (place.kind == PLACE_NEW_FILE || file_erase(path, place.fd))
	    && file_create(path, head);
}

static bool
create(char **argument)
{
	struct witness_head head = {};
	struct place place;
	uint64_t old_id;

	if (!nodes_parse(argument[1], &head) || !id_parse(argument[2], &old_id)
	    || !place_take(argument[0], old_id, &place))
		return false;
	if (getrandom(&head.id, sizeof head.id, 0) != sizeof head.id)
		return refuse_error(argument[0], "given a random id", -errno);
	head.id = witness_id_make(head.id, head.node_id, head.count);
	if (!place_fill(argument[0], place, old_id, &head))
		return false;
	printf("%016" PRIx64 "\n", head.id);
	return true;
}

/* --- the commands --- */

/* The priority is for a machine with much load. */
static bool
child(char **)
{
	(void) signal(SIGTERM, SIG_DFL);
	writer_shield(false);
	(void) setpriority(PRIO_PROCESS, 0, NICE_FIRST);
	return serve(STDIN_FILENO, STDOUT_FILENO)
	    || refuse("The command " WITNESS_CHILD_COMMAND, "is only for the daemon");
}

static const struct command {
	const char *name;
	int least, most;		/* arguments */
	bool (*run)(char **argument);
} commands[] = {
	{ "show", 1, 1, show }, { "probe", 1, 2, probe }, { "create", 2, 3, create },
	{ "mark", 4, 4, mark }, { "erase", 2, 2, erase }, { WITNESS_CHILD_COMMAND, 0, 0, child },
};

static bool
usage(FILE *to)
{
	fputs("usage: " WITNESS_PROGRAM " COMMAND PATH [ARGUMENT...]\n"
	    "Manages the shared file or disk that breaks the tie when a cluster splits in half.\n"
	    "To give a cluster a witness, use \"corosync-setup witness PATH\".\n"
	    "  show PATH                        print what the witness has stored\n"
	    "  probe PATH [OLD_ID]              check that a witness can be created there\n"
	    "  create PATH NODEID,... [OLD_ID]  create a witness, and print its id\n"
	    "  mark PATH ID NODEID COUNT        write a number, to test a new witness\n"
	    "  erase PATH ID                    remove the witness\n"
	    "  -h, --help                       print this and exit\n", to);
	return to == stdout;
}

static bool
run(int argc, char **argv)
{
	if (argc == 2 && (strcmp(argv[1], "-h") == 0 || strcmp(argv[1], "--help") == 0))
		return usage(stdout);
	for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++) {
		if (argc - 2 >= commands[i].least && argc - 2 <= commands[i].most
		    && strcmp(argv[1], commands[i].name) == 0)
			return commands[i].run(argv + 2);
	}
	return usage(stderr);
}

int
main(int argc, char **argv)
{
	return run(argc, argv) && is_written("The output", fflush(stdout) == 0 ? 0 : -errno)
	    ? EXIT_SUCCESS : EXIT_FAILURE;
}
