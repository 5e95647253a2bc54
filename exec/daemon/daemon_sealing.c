/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * From the configuration to the key that seals the frames.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include <corosync/util/text.h>
#include "exec/address/machine.h"
#include "exec/address/resolve.h"
#include "exec/config/schema.h"
#include "exec/daemon/daemon.h"
#include "exec/log/log.h"

#define KEY_FILE_DEFAULT	CS_SYSCONFDIR "/corosync/authkey"

static_assert((int) CONFIG_CIPHER_AES128 - 1 == (int) CRYPTO_AES128_GCM
    && (int) CONFIG_CIPHER_AES192 - 1 == (int) CRYPTO_AES192_GCM
    && (int) CONFIG_CIPHER_AES256 - 1 == (int) CRYPTO_AES256_GCM, "the ciphers correspond");

#define KEY_FILE_VARIABLE	"COROSYNC_TOTEM_AUTHKEY_FILE"

/* The environment counts as in the 1.x generation. */
const char *
daemon_key_path(const struct config *config)
{
	const char *path = config->keyfile[0] != '\0' ? config->keyfile
	    : secure_getenv(KEY_FILE_VARIABLE);

	return path != nullptr && path[0] != '\0' ? path : KEY_FILE_DEFAULT;
}

int
daemon_key_variable_absolute(const struct daemon *d)
{
	const char *value = secure_getenv(KEY_FILE_VARIABLE);
	char path[INSTANCE_PATH_MAX];
	int r;

	if (value == nullptr || value[0] == '\0' || value[0] == '/')
		return 0;
	if (strlen(value) >= sizeof path)
		return -ENAMETOOLONG;
	(void) snprintf(path, sizeof path, "%s", value);
	r = daemon_path_absolute(d, path, sizeof path);
	if (r < 0)
		return r;
	return setenv(KEY_FILE_VARIABLE, path, /* overwrite= */ 1) < 0 ? -errno : 0;
}

static bool
names_localhost(const struct config *config)
{
	for (size_t i = 0; i < config->node_count * CONFIG_LINKS_MAX; i++) {
		const struct config_node *node = &config->nodes[i / CONFIG_LINKS_MAX];

		if (strcasecmp(node->address[i % CONFIG_LINKS_MAX], "localhost") == 0)
			return true;
	}
	return false;
}

/* Some hosts files give that name to the address of a network, too. */
static bool
localhost_is_loopback(void)
{
	struct resolve_answer answer;

	resolve_wait("localhost", CONFIG_IP_64, &answer);
	for (size_t i = 0; i < answer.count; i++) {
		if (!machine_is_loopback(&answer.address[i]))
			return false;
	}
	return answer.count > 0;
}

/* The key of root's daemon is no key for that of another user. */
static bool
has_key(const struct config *config)
{
	if (config->sealing.key[0] != '\0' || config->keyfile[0] != '\0')
		return true;
	return faccessat(AT_FDCWD, daemon_key_path(config), R_OK, AT_EACCESS) == 0
	    || (errno != ENOENT && errno != EACCES);
}

void
daemon_sealing_choose(struct config *config)
{
	if (!config->sealing.is_default || !config_is_on_loopback(config) || has_key(config))
		return;
	if (!names_localhost(config) || localhost_is_loopback())
		config->cipher = CONFIG_CIPHER_NONE;
}

static int
key_file_load(const struct config *config, uint8_t key[CRYPTO_KEY_BYTES_MAX],
    char why[KEY_FILE_WHY_MAX])
{
	const int r = key_file_read(daemon_key_path(config), key, why);
	struct text text = text_resume(why, KEY_FILE_WHY_MAX);

	if (r == -ENOENT && config->sealing.is_default)
		text_add(&text, "; " DAEMON_CLEAR_REMEDY);
	return r;
}

/* Returns the key's length or -errno. */
static int
key_read(const struct config *config, uint8_t key[CRYPTO_KEY_BYTES_MAX],
    char why[KEY_FILE_WHY_MAX])
{
	size_t len = strlen(config->sealing.key);

	why[0] = '\0';
	if (len == 0)
		return key_file_load(config, key, why);
	if (len < CRYPTO_KEY_BYTES_MIN || len > CRYPTO_KEY_BYTES_MAX) {
		(void) snprintf(why, KEY_FILE_WHY_MAX, "totem.key has %zu characters; allowed: %u "
		    "to %u", len, CRYPTO_KEY_BYTES_MIN, CRYPTO_KEY_BYTES_MAX);
		return -EINVAL;
	}
	memcpy(key, config->sealing.key, len);
	return (int) len;
}

int
daemon_key_load(const struct config *config, struct crypto **ret_key, char why[KEY_FILE_WHY_MAX])
{
	uint8_t key[CRYPTO_KEY_BYTES_MAX];
	struct crypto_config wanted = { .cipher = (enum crypto_cipher) (config->cipher - 1),
		.key = key, .node_id = (uint32_t) config->node_id };
	int r;

	*ret_key = nullptr;
	if (config->cipher <= CONFIG_CIPHER_NONE)
		return 0;
	r = key_read(config, key, why);
	if (r >= 0) {
		wanted.key_len = (size_t) r;
		r = crypto_new(&wanted, ret_key);
		if (r < 0)
			(void) snprintf(why, KEY_FILE_WHY_MAX, "NSS cannot encrypt packets: %s",
			    strerror(-r));
	}
	explicit_bzero(key, sizeof key);
	return r;
}

bool
daemon_key_equal(const struct crypto *a, const struct crypto *b)
{
	return a == nullptr || b == nullptr ? a == b
	    : memcmp(crypto_print(a), crypto_print(b), CRYPTO_PRINT_BYTES) == 0;
}

/* The file with the key in it is often readable for all, and must be for some tools. */
static bool
is_exposed(const struct daemon *d)
{
	struct stat status;

	return d->config.sealing.key[0] != '\0' && stat(d->options->config_file, &status) == 0
	    && (status.st_mode & (S_IRGRP | S_IROTH)) != 0;
}

#define EXPOSED_TEXT	"Other users can read the secret key in %s. Put it into a file of its " \
	"own (totem.keyfile), or use this command: chmod 600 %s"

/* Proxmox writes the key file of a joining node so that all users can read it. */
static void
key_protect(const struct config *config)
{
	const char *path = daemon_key_path(config);

	if (config->on_proxmox && config->sealing.key[0] == '\0' && key_file_protect(path))
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "Other users could read the key file %s.  "
		    "That permission has been removed.", path);
}

int
daemon_sealing_begin(struct daemon *d, char why[KEY_FILE_WHY_MAX])
{
	int r;

	if (d->config.cipher == CONFIG_CIPHER_NONE) {
		if (!config_is_on_loopback(&d->config))
			log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "The configuration turns encryption "
			    "off, so anybody on the network can read and forge the cluster's "
			    "packets.  To encrypt them, see corosync-keygen(8).");
		return 0;
	}
	if (is_exposed(d))
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, EXPOSED_TEXT, d->options->config_file,
		    d->options->config_file);
	key_protect(&d->config);
	r = daemon_key_load(&d->config, &d->keys.own, why);
	if (r == 0 && why[0] != '\0')
		log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The encryption key is not protected: %s",
		    why);
	explicit_bzero(d->config.sealing.key, sizeof d->config.sealing.key);
	return r;
}

/* Reports a key with which the daemon would not start, or of which it would warn. */
void
daemon_sealing_check(struct daemon *d)
{
	uint8_t key[CRYPTO_KEY_BYTES_MAX];
	char why[KEY_FILE_WHY_MAX];
	int r;

	if (d->config.cipher <= CONFIG_CIPHER_NONE)
		return;
	if (is_exposed(d))
		config_report(&d->reports, CONFIG_WARNING, d->options->config_file,
		    config_key_line(&d->config, "totem", "key"), EXPOSED_TEXT,
		    d->options->config_file, d->options->config_file);
	r = key_read(&d->config, key, why);
	explicit_bzero(key, sizeof key);
	/* Only root can read it, so another user cannot check it. */
	if ((r >= 0 && why[0] == '\0') || (r == -EACCES && geteuid() != 0))
		return;
	config_report(&d->reports, r < 0 ? CONFIG_ERROR : CONFIG_WARNING, d->options->config_file,
	    d->config.cipher_line, "%s", why);
}
