/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * One ssh for each node runs "corosync-fplay --export" there, all at the same time.  The answers go
 * to files without names, so nothing is left behind.  No shell of this machine is involved.
 * A user who may not read the records gets them through sudo, both here and there.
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
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "tools/fplay/fplay_cluster.h"
#include "tools/fplay/fplay_config.h"
#include "tools/fplay/fplay_fence.h"
#include "tools/fplay/fplay_find.h"
#include "tools/fplay/fplay_print.h"

#define NODES_MAX	128u
#define HOSTS_MAX	9u		/* the name, and an address for each link */
#define HOST_BYTES	256u
#define LOOK_MS		20
#define SSH_FAILED	255
#define KEYS_OPTION	"-oUserKnownHostsFile="
/* ssh may pass a host to a shell, for example in a ProxyCommand. */
#define HOST_LETTERS	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.:%"
/* The login shell may be of any kind, so it only starts sh. */
#define REMOTE_COMMAND	"/bin/sh -c 'PATH=$PATH:/usr/local/sbin:/usr/sbin:/usr/bin; " \
	"set -- \"$(command -v corosync-fplay || echo corosync-fplay)\" --export %s; " \
	"\"$@\" || { test $(id -u) -ne 0 && sudo -n \"$@\"; }'"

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
	const char *user;			/* NULL: ssh chooses */
	char instance_option[80];		/* "": the default instance */
	char command[512];
};

void
fplay_lives_add(struct fplay_merge *merge, const char *instance)
{
	char path[PATH_MAX], last[PATH_MAX] = "";
	uint32_t own = 0;

	for (unsigned int life = 0; life <= FPLAY_LIVES_MAX && fplay_find(instance, life, path)
	    && access(path, F_OK) == 0; life++) {
		struct fplay_file *file;
		const char *why;

		if (strcmp(path, last) == 0 || fplay_file_open(path, &file, &why) < 0)
			continue;
		memcpy(last, path, sizeof last);
		/* An earlier id, such as 1 of the package's file, may now be another machine's. */
		own = own != 0 ? own : fplay_file_head(file)->node_id;
		if (fplay_file_head(file)->node_id != own && fplay_file_head(file)->node_id != 0) {
			(void) fplay_file_close(file);
			continue;
		}
		fplay_file_origin_set(file, life == 0 && fplay_is_alive(file) ? FPLAY_ORIGIN_ALIVE
		    : FPLAY_ORIGIN_DEAD);
		(void) fplay_merge_add(merge, file);
	}
}

bool
fplay_export(const struct fplay_merge *merge)
{
	/* A login script may have printed text without a line end. */
	(void) putchar('\n');
	for (size_t i = 0; i < merge->count; i++) {
		const struct fplay_file *file = merge->source[i].file;
		size_t len;
		const void *data = fplay_file_data(file, &len);

		(void) printf("record %zu %s\n", len,
		    fplay_file_origin(file) == FPLAY_ORIGIN_ALIVE ? "alive" : "dead");
		(void) fwrite(data, 1, len, stdout);
	}
	fplay_fences_write(stdout);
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
	const size_t first = merge->count;
	size_t good = 0, bytes;

	rewind(answer);
	for (int i = 0; i < 1000 && fgets(line, sizeof line, answer) != nullptr; i++)
		if (sscanf(line, "record %zu %7s", &bytes, state) == 2)
			good += record_take(merge, answer, host, bytes,
			    strcmp(state, "alive") == 0);
		else
			fplay_fence_take(merge, line, first);
	return good;
}

bool
fplay_import_file(struct fplay_merge *merge, const char *path)
{
	struct stat st;
	FILE *answer = stat(path, &st) == 0 && S_ISREG(st.st_mode) ? fopen(path, "re") : nullptr;
	const bool good = answer != nullptr && fplay_import(merge, answer, path) > 0;

	if (answer != nullptr)
		(void) fclose(answer);
	return good;
}

/* --- the node list --------------------------------------------------------------------------- */

static void
key_take(struct node *node, const char *key, const char *value)
{
	if (strcasecmp(key, "nodeid") == 0)
		node->id = strtoul(value, nullptr, 0);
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
	if (event->key == nullptr)
		return ++c->count > NODES_MAX ? -E2BIG : 0;
	(void) snprintf(value, sizeof value, "%.*s", (int) strcspn(event->value, "#"),
	    event->value);
	inner = config_unquote(config_trim(value));
	key_take(&c->node[c->count - 1], event->key, inner != nullptr ? inner : config_trim(value));
	return 0;
}

/* Returns NULL, or why there is no list. */
static const char *
nodes_read(struct cluster *c, const char *path)
{
	const char *why = fplay_config_read(path, event_take, c);

	if (why != nullptr)
		return why;
	return c->count > NODES_MAX ? "that file lists too many nodes"
	    : c->count == 0 ? "that file lists no nodes" : nullptr;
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
	(void) fprintf(stderr, "corosync-fplay: continuing without the records of %.*s\n",
	    (int) (out.at - buffer), buffer);
}

/* Starts a program that sends the records of the node.  0, or -errno. */
static int
sender_start(struct node *node, const char *const argv[])
{
	posix_spawn_file_actions_t actions;
	int r;

	node->records = node->records != nullptr ? node->records : tmpfile();
	node->errors = node->errors != nullptr ? node->errors : tmpfile();
	if (node->records == nullptr || node->errors == nullptr
	    || ftruncate(fileno(node->records), 0) < 0)
		return -errno;
	(void) lseek(fileno(node->records), 0, SEEK_SET);
	r = posix_spawn_file_actions_init(&actions);
	if (r != 0)
		return -r;
	(void) posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	(void) posix_spawn_file_actions_adddup2(&actions, fileno(node->records), STDOUT_FILENO);
	(void) posix_spawn_file_actions_adddup2(&actions, fileno(node->errors), STDERR_FILENO);
	r = posix_spawnp(&node->pid, argv[0], &actions, nullptr, (char *const *) (uintptr_t) argv,
	    environ);
	(void) posix_spawn_file_actions_destroy(&actions);
	node->pid = r == 0 ? node->pid : 0;
	return -r;
}

/* Tries the next name or address.  0, -ENXIO if none is left, or -errno. */
static int
ssh_start(const struct cluster *c, struct node *node)
{
	const char *argv[15] = { "ssh", "-T", "-C", "-o", "BatchMode=yes", "-o",
	    "ConnectTimeout=5", "-l", c->user };
	const char **rest = argv + (c->user != nullptr ? 9 : 7), *host = "";
	char keys[HOST_BYTES + 64], alias[HOST_BYTES + 16];

	while (host[0] == '\0' || host[0] == '-' || host[strspn(host, HOST_LETTERS)] != '\0') {
		if (node->next == HOSTS_MAX)
			return -ENXIO;
		host = node->host[node->next++];
	}
	/* Proxmox keeps the host key of each node in a file of its own. */
	(void) snprintf(keys, sizeof keys, KEYS_OPTION "/etc/pve/nodes/%s/ssh_known_hosts",
	    node->host[0]);
	(void) snprintf(alias, sizeof alias, "-oHostKeyAlias=%s", node->host[0]);
	if (node->host[0][strspn(node->host[0], HOST_LETTERS)] == '\0'
	    && access(keys + strlen(KEYS_OPTION), F_OK) == 0) {
		*rest++ = keys;
		*rest++ = alias;
	}
	rest[0] = "--";
	rest[1] = host;
	rest[2] = c->command;
	return sender_start(node, argv);
}

static void
node_close(const struct node *node)
{
	if (node->records != nullptr)
		(void) fclose(node->records);
	if (node->errors != nullptr)
		(void) fclose(node->errors);
}

static void
answer_take(struct fplay_merge *merge, struct node *node)
{
	char line[1024], why[1024] = "it has sent no record";

	if (fplay_import(merge, node->records, node->host[node->next - 1]) > 0)
		return;
	rewind(node->errors);
	for (int i = 0; i < 1000 && fgets(line, sizeof line, node->errors) != nullptr; i++) {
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
		node_say(node, ": it has not answered in time; --wait raises the limit", "");
	} else if (WIFEXITED(status) && WEXITSTATUS(status) == SSH_FAILED && !late
	    && ssh_start(c, node) == 0) {
		return true;
	} else {
		answer_take(merge, node);
	}
	node->pid = 0;
	return false;
}

/* There is no time limit, because sudo may ask for a password.  If this fails, the node is asked
 * over ssh like the others. */
static void
own_fetch(struct fplay_merge *merge, const struct cluster *c)
{
	char self[PATH_MAX] = "";
	const char *const argv[] = { "sudo", self, "--export",
	    c->instance_option[0] != '\0' ? c->instance_option : nullptr, nullptr };
	struct node node = { .pid = 0 };

	if (readlink("/proc/self/exe", self, sizeof self - 1) > 0 && sender_start(&node, argv) == 0
	    && waitpid(node.pid, nullptr, 0) > 0)
		(void) fplay_import(merge, node.records, "localhost");
	node_close(&node);
}

static void
nodes_fetch(struct fplay_merge *merge, struct cluster *c, unsigned int seconds)
{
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
		clock_sleep(LOOK_MS * MS_NS);
		runs = false;
		for (size_t i = 0; i < c->count; i++)
			runs |= node_look(merge, c, &c->node[i], ms >= seconds * 1000);
	}
	for (size_t i = 0; i < c->count; i++)
		node_close(&c->node[i]);
}

bool
fplay_cluster_add(struct fplay_merge *merge, const char *instance, const char *user,
    unsigned int seconds)
{
	static struct cluster c;
	char run[PATH_MAX], state[PATH_MAX], used[PATH_MAX], own[PATH_MAX];
	const char *path = fplay_configuration();
	const char *why;

	/* This also checks the name, which a shell of the other machine will see. */
	if (!fplay_directories(instance, run, state)) {
		(void) fprintf(stderr, "corosync-fplay: the name of the instance is not allowed\n");
		return false;
	}
	(void) snprintf(used, sizeof used, "%.4000s/" FPLAY_USED_NAME, run);
	if (getenv("COROSYNC_MAIN_CONFIG_FILE") == nullptr && access(used, R_OK) == 0)
		path = used;
	why = nodes_read(&c, path);
	if (why != nullptr) {
		(void) fprintf(stderr, "corosync-fplay: --cluster needs the node list of %s: %s\n",
		    path, why);
		return false;
	}
	instance = instance != nullptr ? instance : getenv("COROSYNC_INSTANCE");
	if (instance != nullptr)
		(void) snprintf(c.instance_option, sizeof c.instance_option, "--instance=%.64s",
		    instance);
	(void) snprintf(c.command, sizeof c.command, REMOTE_COMMAND, c.instance_option);
	c.user = user;
	if (fplay_find(instance, 0, own) && access(own, R_OK) != 0 && errno == EACCES) {
		own_fetch(merge, &c);
	} else {
		fplay_lives_add(merge, instance);
		fplay_fences_add(merge);
	}
	nodes_fetch(merge, &c, seconds);
	if (merge->count == 0)
		(void) fprintf(stderr, "corosync-fplay: no node has sent a record\n");
	return merge->count > 0;
}
