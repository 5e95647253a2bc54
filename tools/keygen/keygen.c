/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-keygen: makes the secret key of a cluster.  The options and the output are those of
 * Corosync 3.  The file appears complete or not at all.
 */
#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#define PROGRAM		"corosync-keygen"
#define KEY_FILE	CS_SYSCONFDIR "/corosync/authkey"
#define BYTES_MIN	128u
#define BYTES_DEFAULT	256u
#define BYTES_MAX	4096u
#define EXIT_NO_FILE	2	/* the key file cannot be created */

static struct {
	const char *file, *source;	/* NULL: the kernel's random numbers */
	size_t bytes;
	bool force;			/* an existing key is not kept */
	bool replaces;			/* the file has a key already */
} options = { .file = KEY_FILE, .bytes = BYTES_DEFAULT };

static void
usage(FILE *to)
{
	fprintf(to, "usage: " PROGRAM " [-k FILE] [-s BYTES] [-r SOURCE] [--force]\n"
	    "Generates the secret key that encrypts the traffic between the nodes of a cluster.\n"
	    "  -k, --key-file FILE       write this file; default: " KEY_FILE "\n"
	    "  -s, --size BYTES          the size, from %u to %u; default: %u\n"
	    "  -r, --random-file SOURCE  read the random data from this file or device\n"
	    "  -l, --less-secure         accepted for compatibility, without effect\n"
	    "      --force               do not keep an existing key as FILE.old\n"
	    "  -h, --help                print this and exit\n", BYTES_MIN, BYTES_MAX,
	    BYTES_DEFAULT);
}

static int
fail(const char *file, const char *why)
{
	fprintf(stderr, PROGRAM ": %s: %s\n", file, why);
	return -1;
}

/* Of a link, the file that it points to gets the key: others may know it by that name. */
static int
target_find(char real[PATH_MAX])
{
	struct stat status;

	if (lstat(options.file, &status) == 0 && S_ISLNK(status.st_mode)
	    && realpath(options.file, real) != nullptr)
		options.file = real;
	if (stat(options.file, &status) < 0)
		return 0;
	if (!S_ISREG(status.st_mode))
		return fail(options.file, "it is not a regular file");
	options.replaces = status.st_size > 0;
	return 0;
}

static int
source_read(uint8_t *key)
{
	int fd = options.source == nullptr ? -1 : open(options.source, O_RDONLY | O_CLOEXEC);
	size_t len = 0;

	if (options.source != nullptr && fd < 0)
		return fail(options.source, strerror(errno));
	while (len < options.bytes) {
		ssize_t got = fd < 0 ? getrandom(key + len, options.bytes - len, 0)
		    : read(fd, key + len, options.bytes - len);

		if (got < 0 && errno == EINTR)
			continue;
		if (got <= 0) {
			(void) fail(fd < 0 ? "random numbers" : options.source,
			    got < 0 ? strerror(errno) : "it ends before the key is complete");
			break;
		}
		len += (size_t) got;
	}
	if (fd >= 0)
		(void) close(fd);
	return len == options.bytes ? 0 : -1;
}

static int
content_write(int fd, const uint8_t *key)
{
	size_t len = 0;

	while (len < options.bytes) {
		ssize_t put = write(fd, key + len, options.bytes - len);

		if (put < 0 && errno != EINTR)
			return -1;
		if (put > 0)
			len += (size_t) put;
	}
	return fchmod(fd, S_IRUSR) < 0 || fsync(fd) < 0 ? -1 : 0;
}

/* The file may have the only copy of the key that the cluster uses. */
static int
old_keep(void)
{
	char old[PATH_MAX];

	if (!options.replaces || options.force)
		return 0;
	if (snprintf(old, sizeof old, "%s.old", options.file) >= (int) sizeof old)
		return fail(options.file, strerror(ENAMETOOLONG));
	if ((unlink(old) < 0 && errno != ENOENT) || link(options.file, old) < 0) {
		fprintf(stderr, PROGRAM ": the previous key cannot be kept as %s: %s; --force "
		    "discards it\n", old, strerror(errno));
		return -1;
	}
	fprintf(stderr, PROGRAM ": the previous key is kept as %s; all nodes need the new one\n",
	    old);
	return 0;
}

static int
key_write(const uint8_t *key)
{
	char new[PATH_MAX];
	int fd, r;

	if (snprintf(new, sizeof new, "%s.XXXXXX", options.file) >= (int) sizeof new)
		return fail(options.file, strerror(ENAMETOOLONG));
	fd = mkostemp(new, O_CLOEXEC);
	if (fd < 0)
		return fail(options.file, strerror(errno));
	r = content_write(fd, key);
	if (r == 0)
		r = rename(new, options.file);
	if (r < 0) {
		(void) fail(options.file, strerror(errno));
		(void) unlink(new);
	}
	(void) close(fd);
	return r;
}

static int
bytes_take(const char *text)
{
	char *end;
	unsigned long bytes;

	errno = 0;
	bytes = strtoul(text, &end, 10);
	if (errno != 0 || end == text || *end != '\0' || bytes < BYTES_MIN || bytes > BYTES_MAX) {
		fprintf(stderr, PROGRAM ": -s %s: a key has %u to %u bytes\n", text, BYTES_MIN,
		    BYTES_MAX);
		return -1;
	}
	options.bytes = bytes;
	return 0;
}

/* 0: go on, 1: done, -1: wrong. */
static int
options_parse(int argc, char **argv)
{
	static const struct option names[] = {
		{ "key-file", required_argument, nullptr, 'k' },
		{ "size", required_argument, nullptr, 's' },
		{ "random-file", required_argument, nullptr, 'r' },
		{ "less-secure", no_argument, nullptr, 'l' },
		{ "force", no_argument, nullptr, 'f' }, { "help", no_argument, nullptr, 'h' },
		{ nullptr, 0, nullptr, 0 },
	};
	int option;

	while ((option = getopt_long(argc, argv, "k:s:r:m:lh", names, nullptr)) != -1) {
		switch (option) {
		case 'k': options.file = optarg; break;
		case 's':
			if (bytes_take(optarg) < 0)
				return -1;
			break;
		case 'r':
		case 'm': options.source = optarg; break;
		case 'l': break;
		case 'f': options.force = true; break;
		case 'h': usage(stdout); return 1;
		default: usage(stderr); return -1;	/* tidy: open set: getopt's characters */
		}
	}
	if (optind < argc) {
		usage(stderr);
		return -1;
	}
	return 0;
}

int
main(int argc, char **argv)
{
	uint8_t key[BYTES_MAX];
	char real[PATH_MAX];
	int r = options_parse(argc, argv);

	if (r != 0)
		return r < 0 ? EXIT_FAILURE : EXIT_SUCCESS;
	printf("Corosync Cluster Engine Authentication key generator.\n"
	    "Gathering %zu bits for key from %s.\n", options.bytes * 8,
	    options.source == nullptr ? "/dev/urandom" : options.source);
	if (target_find(real) < 0)
		return EXIT_NO_FILE;
	if (source_read(key) < 0)
		return EXIT_FAILURE;
	printf("Writing corosync key to %s.\n", options.file);
	r = old_keep() < 0 ? -1 : key_write(key);
	explicit_bzero(key, sizeof key);
	return r < 0 ? EXIT_NO_FILE : EXIT_SUCCESS;
}
