/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * One ssh for each node runs "corosync-fplay --export" there, all at the same time.  The answers go
 * to files without names, so nothing is left behind.  No shell of this machine is involved.
 */
#include "config.h"
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "exec/config/parse.h"
#include "tools/fplay/fplay_cluster.h"
#include "tools/fplay/fplay_find.h"
#include "tools/fplay/fplay_print.h"

#define NODES_MAX	128u
#define LIVES_MAX	(100u + CS_RECORD_WAITING_MAX)
#define HOSTS_MAX	9u		/* the name, and an address for each link */
#define HOST_BYTES	256u
#define LOOK_MS		20
#define SSH_FAILED	255
/* ssh may pass a host to a shell, for example in a ProxyCommand. */
#define HOST_LETTERS	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.:%"

extern char **environ;

struct node {
	unsigned long id;
	char host[HOSTS_MAX][HOST_BYTES];	/* "": there is none */
	size_t next;				/* the host that is tried next */
	const char *label;
	pid_t pid;				/* of ssh; 0: none runs */
	FILE *records, *errors;
};

struct cluster {
	struct node node[NODES_MAX + 1];
	size_t count;
	char command[256];
};

void
fplay_lives_add(struct fplay_merge *merge, const char *instance)
{
	char path[PATH_MAX], last[PATH_MAX] = "";

	for (unsigned int life = 0; life <= LIVES_MAX && fplay_find(instance, life, path); life++) {
		struct fplay_file *file;
		const char *why;

		if (strcmp(path, last) == 0 || fplay_file_open(path, &file, &why) < 0)
			continue;
		memcpy(last, path, sizeof last);
		fplay_file_origin_set(file, life == 0 && fplay_is_alive(file) ? FPLAY_ORIGIN_ALIVE
		    : FPLAY_ORIGIN_DEAD);
		(void) fplay_merge_add(merge, file);
	}
}

bool
fplay_export(const struct fplay_merge *merge)
{
	for (size_t i = 0; i < merge->count; i++) {
		const struct fplay_file *file = merge->source[i].file;
		size_t len;
		const void *data = fplay_file_data(file, &len);

		(void) printf("record %zu %s\n", len,
		    fplay_file_origin(file) == FPLAY_ORIGIN_ALIVE ? "alive" : "dead");
		(void) fwrite(data, 1, len, stdout);
	}
	return fflush(stdout) == 0 && ferror(stdout) == 0;
}

/* Copies the next bytes of the answer into a file of their own, and opens it. */
static bool
record_take(struct fplay_merge *merge, FILE *answer, const char *host, size_t bytes, bool alive)
{
	off_t at = ftello(answer);
	int fd = memfd_create("record", MFD_CLOEXEC);
	struct fplay_file *file;
	const char *why;
	ssize_t n = 1;

	for (; fd >= 0 && bytes > 0 && n > 0; bytes -= n > 0 ? (size_t) n : 0)
		n = sendfile(fd, fileno(answer), &at, bytes);
	(void) fseeko(answer, at, SEEK_SET);
	if (fd < 0 || fplay_file_adopt(fd, host, &file, &why) < 0)
		return false;
	fplay_file_origin_set(file, alive ? FPLAY_ORIGIN_ALIVE : FPLAY_ORIGIN_DEAD);
	return fplay_merge_add(merge, file) == 0;
}

/* A login script may print lines before the first record. */
size_t
fplay_import(struct fplay_merge *merge, FILE *answer, const char *host)
{
	char line[1024], state[8];
	size_t good = 0, bytes;

	rewind(answer);
	for (int i = 0; i < 1000 && fgets(line, sizeof line, answer) != NULL; i++)
		if (sscanf(line, "record %zu %7s", &bytes, state) == 2)
			good += record_take(merge, answer, host, bytes,
			    strcmp(state, "alive") == 0);
	return good;
}

/* --- the node list --------------------------------------------------------------------------- */

static void
key_take(struct node *node, const char *key, const char *value)
{
	if (strcasecmp(key, "nodeid") == 0)
		node->id = strtoul(value, NULL, 0);
	else if (strcasecmp(key, "name") == 0)
		(void) snprintf(node->host[0], HOST_BYTES, "%s", value);
	else if (strcasecmp(key, "memberaddr") == 0)
		(void) snprintf(node->host[1], HOST_BYTES, "%s", value);
	else if (strncasecmp(key, "ring", 4) == 0 && key[4] >= '0' && key[4] <= '7'
	    && strcasecmp(key + 5, "_addr") == 0)
		(void) snprintf(node->host[1 + key[4] - '0'], HOST_BYTES, "%s", value);
}

/* Takes the sections "node", and "member" of the 1.x generation. */
static int
event_take(void *host, const struct config_event *event)
{
	struct cluster *c = host;
	char value[HOST_BYTES], *inner;

	if (strcasecmp(event->section, "nodelist.node") != 0
	    && strcasecmp(event->section, "totem.interface.member") != 0
	    && strcasecmp(event->section, "network.interface.member") != 0)
		return 0;
	if (event->key == NULL)
		return ++c->count > NODES_MAX ? -E2BIG : 0;
	(void) snprintf(value, sizeof value, "%.*s", (int) strcspn(event->value, "#"),
	    event->value);
	inner = config_unquote(config_trim(value));
	key_take(&c->node[c->count - 1], event->key, inner != NULL ? inner : config_trim(value));
	return 0;
}

/* Returns NULL, or why there is no list. */
static const char *
nodes_read(struct cluster *c, const char *path)
{
	static char text[CONFIG_FILE_BYTES_MAX];
	static struct config_syntax_error error;
	FILE *file = fopen(path, "re");
	size_t len;
	int r;

	if (file == NULL)
		return strerror(errno);
	len = fread(text, 1, sizeof text, file);
	(void) fclose(file);
	r = config_parse(text, len, event_take, c, &error);
	if (r < 0)
		return r == -E2BIG ? "it has too many nodes" : error.text;
	return c->count == 0 ? "it has none" : NULL;
}

/* --- fetching -------------------------------------------------------------------------------- */

static void
node_say(const struct node *node, const char *what, const char *why)
{
	char buffer[8192];
	struct fplay_out out = { buffer, buffer + sizeof buffer };

	fplay_put_plain(&out, node->label);
	fplay_put_text(&out, what);
	fplay_put_plain(&out, why);
	(void) fprintf(stderr, "corosync-fplay: going on without %.*s\n", (int) (out.at - buffer),
	    buffer);
}

/* Tries the next name or address.  0, -ENXIO if none is left, or -errno. */
static int
ssh_start(const struct cluster *c, struct node *node)
{
	const char *argv[] = { "ssh", "-T", "-C", "-o", "BatchMode=yes", "-o", "ConnectTimeout=5",
	    "--", "", c->command, NULL };
	posix_spawn_file_actions_t actions;
	int r;

	while (argv[8][0] == '\0' || argv[8][0] == '-'
	    || argv[8][strspn(argv[8], HOST_LETTERS)] != '\0') {
		if (node->next == HOSTS_MAX)
			return -ENXIO;
		argv[8] = node->host[node->next++];
	}
	node->records = node->records != NULL ? node->records : tmpfile();
	node->errors = node->errors != NULL ? node->errors : tmpfile();
	if (node->records == NULL || node->errors == NULL
	    || ftruncate(fileno(node->records), 0) < 0)
		return -errno;
	(void) lseek(fileno(node->records), 0, SEEK_SET);
	r = posix_spawn_file_actions_init(&actions);
	if (r != 0)
		return -r;
	(void) posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	(void) posix_spawn_file_actions_adddup2(&actions, fileno(node->records), STDOUT_FILENO);
	(void) posix_spawn_file_actions_adddup2(&actions, fileno(node->errors), STDERR_FILENO);
	r = posix_spawnp(&node->pid, "ssh", &actions, NULL, (char *const *) (uintptr_t) argv,
	    environ);
	(void) posix_spawn_file_actions_destroy(&actions);
	node->pid = r == 0 ? node->pid : 0;
	return -r;
}

static void
answer_take(struct fplay_merge *merge, struct node *node)
{
	char line[1024], why[1024] = "it has sent no record";

	if (fplay_import(merge, node->records, node->host[node->next - 1]) > 0)
		return;
	rewind(node->errors);
	for (int i = 0; i < 1000 && fgets(line, sizeof line, node->errors) != NULL; i++) {
		if (strstr(line, "--export") != NULL) {
			(void) snprintf(why, sizeof why, "its corosync-fplay is older; copy its "
			    "files flight*.record, and name them");
			break;
		}
		line[strcspn(line, "\r\n")] = '\0';
		if (line[0] != '\0')
			(void) snprintf(why, sizeof why, "%s", line);
	}
	node_say(node, ": ", why);
}

/* Returns whether its ssh still runs. */
static bool
node_look(struct fplay_merge *merge, const struct cluster *c, struct node *node, bool late)
{
	int status = 0;

	if (node->pid == 0)
		return false;
	if (waitpid(node->pid, &status, WNOHANG) == 0) {
		if (!late)
			return true;
		(void) kill(node->pid, SIGKILL);
		(void) waitpid(node->pid, &status, 0);
		node_say(node, ": it has not answered in time; --wait allows more", "");
	} else if (WIFEXITED(status) && WEXITSTATUS(status) == SSH_FAILED && !late
	    && ssh_start(c, node) == 0) {
		return true;
	} else {
		answer_take(merge, node);
	}
	node->pid = 0;
	return false;
}

static void
nodes_fetch(struct fplay_merge *merge, struct cluster *c, unsigned int seconds)
{
	const struct timespec pause = { .tv_nsec = LOOK_MS * 1000000L };
	const uint32_t own = merge->count > 0 ? fplay_file_head(merge->source[0].file)->node_id : 0;
	bool runs = true;

	for (struct node *node = c->node; node < c->node + c->count; node++) {
		int r = own != 0 && node->id == own ? 0 : ssh_start(c, node);

		node->label = node->host[0][0] != '\0' ? node->host[0] : node->host[1];
		if (r == -ENXIO)
			node_say(node, ": it has no name or address that ssh can use", "");
		else if (r < 0)
			node_say(node, ": cannot run ssh: ", strerror(-r));
	}
	for (unsigned int ms = 0; runs; ms += LOOK_MS) {
		(void) nanosleep(&pause, NULL);
		runs = false;
		for (size_t i = 0; i < c->count; i++)
			runs |= node_look(merge, c, &c->node[i], ms >= seconds * 1000);
	}
	for (struct node *node = c->node; node < c->node + c->count; node++) {
		if (node->records != NULL)
			(void) fclose(node->records);
		if (node->errors != NULL)
			(void) fclose(node->errors);
	}
}

bool
fplay_cluster_add(struct fplay_merge *merge, const char *instance, unsigned int seconds)
{
	static struct cluster c;
	char run[PATH_MAX], state[PATH_MAX], used[PATH_MAX];
	const char *path = fplay_configuration();
	const char *why;

	/* This also checks the name, which a shell of the other machine will see. */
	if (!fplay_directories(instance, run, state)) {
		(void) fprintf(stderr, "corosync-fplay: the name of the instance is not allowed\n");
		return false;
	}
	(void) snprintf(used, sizeof used, "%.4000s/" FPLAY_USED_NAME, run);
	if (getenv("COROSYNC_MAIN_CONFIG_FILE") == NULL && access(used, R_OK) == 0)
		path = used;
	why = nodes_read(&c, path);
	if (why != NULL) {
		(void) fprintf(stderr, "corosync-fplay: --cluster needs the node list of %s: %s\n",
		    path, why);
		return false;
	}
	instance = instance != NULL ? instance : getenv("COROSYNC_INSTANCE");
	(void) snprintf(c.command, sizeof c.command, "PATH=\"$PATH:/usr/local/sbin:/usr/sbin\" "
	    "corosync-fplay --export%s%.64s", instance != NULL ? " --instance=" : "",
	    instance != NULL ? instance : "");
	fplay_lives_add(merge, instance);
	nodes_fetch(merge, &c, seconds);
	if (merge->count == 0)
		(void) fprintf(stderr, "corosync-fplay: no node has sent a record\n");
	return merge->count > 0;
}
