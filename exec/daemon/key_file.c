/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/util/text.h>
#include "exec/daemon/key_file.h"

/* The path as one word of a shell. */
static const char *
shell_word(const char *path, char ret_word[PATH_MAX])
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
	    "/._-+,:@%";
	struct text word = text_begin(ret_word, PATH_MAX);

	if (path[strspn(path, plain)] == '\0')
		return path;
	text_add(&word, "'");
	for (; *path != '\0' && word.len < PATH_MAX - 8; path++)
		text_add(&word, *path == '\'' ? "'\\''" : "%c", *path);
	text_add(&word, "'");
	return ret_word;
}

/* A key that others can read gives only a warning, because a refusal would stop the cluster without
 * making the key secret again.  Another owner may be the user of the service, whose file root
 * checks.  With an access control list, the bits of the group are the limit for all its entries. */
static int
status_check(const char *path, const struct stat *status, char why[KEY_FILE_WHY_MAX])
{
	const bool writable = (status->st_mode & (S_IWGRP | S_IWOTH)) != 0;
	const bool readable = (status->st_mode & (S_IRGRP | S_IROTH)) != 0;
	const bool is_foreign = status->st_uid != 0 && status->st_uid != geteuid();
	char word[PATH_MAX];

	if (!S_ISREG(status->st_mode)) {
		(void) snprintf(why, KEY_FILE_WHY_MAX, "the key file %.255s is not a regular file",
		    path);
		return -EINVAL;
	}
	if (is_foreign && !writable)
		(void) snprintf(why, KEY_FILE_WHY_MAX, "the key file %.255s belongs to another "
		    "user; to correct that, run: chown root %.255s", path, shell_word(path, word));
	else if (writable || readable)
		(void) snprintf(why, KEY_FILE_WHY_MAX, "other users can %s the key file %.255s; to "
		    "correct that, run: chmod 400 %.255s", writable ? "write" : "read", path,
		    shell_word(path, word));
	return writable ? -EPERM : 0;
}

/* Like Corosync 3, this reads only the beginning of a long file. */
static int
content_read(int fd, const char *path, uint8_t *key, char why[KEY_FILE_WHY_MAX])
{
	char word[PATH_MAX];
	size_t len = 0;
	ssize_t got = 1;

	while (got > 0 && len < CRYPTO_KEY_BYTES_MAX) {
		got = read(fd, key + len, CRYPTO_KEY_BYTES_MAX - len);
		if (got > 0)
			len += (size_t) got;
	}
	if (got < 0) {
		int error = errno;

		(void) snprintf(why, KEY_FILE_WHY_MAX, "the key file %.255s: %s", path,
		    strerror(error));
		return -error;
	}
	if (len < CRYPTO_KEY_BYTES_MIN) {
		(void) snprintf(why, KEY_FILE_WHY_MAX, "the key file %.255s is too short: a key "
		    "has %u to %u bytes; copy it from another node, or make a new one for all "
		    "nodes: corosync-keygen --force -k %.255s", path, CRYPTO_KEY_BYTES_MIN,
		    CRYPTO_KEY_BYTES_MAX, shell_word(path, word));
		return -EINVAL;
	}
	return (int) len;
}

int
key_file_read(const char *path, uint8_t key[CRYPTO_KEY_BYTES_MAX], char why[KEY_FILE_WHY_MAX])
{
	/* Opening a FIFO would wait for its writer. */
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK), r;
	struct stat status;
	char word[PATH_MAX];

	why[0] = '\0';
	if (fd < 0 || fstat(fd, &status) < 0) {
		r = -errno;
		(void) snprintf(why, KEY_FILE_WHY_MAX, "the key file %.255s: %s%s%.255s", path,
		    strerror(-r), r == -ENOENT ? "; copy it from another node, or make the first "
		    "one: corosync-keygen -k " : "", r == -ENOENT ? shell_word(path, word) : "");
	} else {
		r = status_check(path, &status, why);
		if (r == 0)
			r = content_read(fd, path, key, why);
	}
	if (fd >= 0)
		(void) close(fd);
	return r;
}

bool
key_file_protect(const char *path)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct stat status;
	bool is_exposed, has_changed;

	if (fd < 0)
		return false;
	is_exposed = fstat(fd, &status) == 0 && S_ISREG(status.st_mode)
	    && (status.st_mode & (S_IRGRP | S_IROTH)) != 0;
	has_changed = is_exposed && fchmod(fd, status.st_mode & ~(mode_t) (S_IRGRP | S_IROTH)) == 0;
	(void) close(fd);
	return has_changed;
}
