/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The keys that ask for encryption.  Each generation has words of its own for it.  All of them are
 * mapped to an authenticated cipher that is at least as strong, and what should be encrypted
 * never runs in clear.  secauth alone asks for a cipher and a hash; when both say none, it asks for
 * nothing, as with other versions.  A file without any of these words encrypts.
 */
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "exec/config/config.h"
#include "exec/config/schema.h"
#include "exec/config/value.h"

struct word {
	const char *text;
	uint8_t asks;		/* enum config_cipher */
};

static const struct word switches[] = {
	{ "", CONFIG_CIPHER_UNSET }, { "off", CONFIG_CIPHER_NONE }, { "no", CONFIG_CIPHER_NONE },
	{ "none", CONFIG_CIPHER_NONE }, { "0", CONFIG_CIPHER_NONE },
	{ "false", CONFIG_CIPHER_NONE }, { "on", CONFIG_CIPHER_AES256 },
	{ "yes", CONFIG_CIPHER_AES256 }, { "1", CONFIG_CIPHER_AES256 },
	{ "true", CONFIG_CIPHER_AES256 }, { nullptr, 0 },
};
#define OPENSSL_NAMES(mode)	{ "aes-128-" mode, CONFIG_CIPHER_AES128 }, \
	{ "aes-192-" mode, CONFIG_CIPHER_AES192 }, { "aes-256-" mode, CONFIG_CIPHER_AES256 }
static const struct word ciphers[] = {
	{ "", CONFIG_CIPHER_UNSET }, { "none", CONFIG_CIPHER_NONE }, { "off", CONFIG_CIPHER_NONE },
	{ "no", CONFIG_CIPHER_NONE }, { "0", CONFIG_CIPHER_NONE }, { "false", CONFIG_CIPHER_NONE },
	{ "aes128", CONFIG_CIPHER_AES128 }, { "aes192", CONFIG_CIPHER_AES192 },
	{ "aes256", CONFIG_CIPHER_AES256 }, { "3des", CONFIG_CIPHER_AES128 },
	OPENSSL_NAMES("cbc"), OPENSSL_NAMES("ctr"), OPENSSL_NAMES("gcm"), { nullptr, 0 },
};
static const struct word hashes[] = {
	{ "", CONFIG_CIPHER_UNSET }, { "none", CONFIG_CIPHER_NONE }, { "off", CONFIG_CIPHER_NONE },
	{ "no", CONFIG_CIPHER_NONE }, { "0", CONFIG_CIPHER_NONE }, { "false", CONFIG_CIPHER_NONE },
	{ "md5", CONFIG_CIPHER_AES256 }, { "sha1", CONFIG_CIPHER_AES256 },
	{ "sha256", CONFIG_CIPHER_AES256 }, { "sha384", CONFIG_CIPHER_AES256 },
	{ "sha512", CONFIG_CIPHER_AES256 }, { nullptr, 0 },
};

/* Of crypto_type.  It asks for nothing, but what is no library may have been meant to. */
static const struct word libraries[] = {
	{ "", CONFIG_CIPHER_UNSET }, { "none", CONFIG_CIPHER_UNSET },
	{ "off", CONFIG_CIPHER_UNSET }, { "no", CONFIG_CIPHER_UNSET },
	{ "nss", CONFIG_CIPHER_NONE }, { "sober", CONFIG_CIPHER_NONE }, { nullptr, 0 },
};

static const struct {
	const char *key;
	const struct word *words;
	const char *allowed;
	size_t offset;		/* of a uint8_t in struct config_sealing */
} keys[] = {
	{ "secauth", switches, "on, off", offsetof(struct config_sealing, secauth) },
	{ "crypto_cipher", ciphers, "none, aes128, aes192, aes256",
	    offsetof(struct config_sealing, cipher) },
	{ "crypto_hash", hashes, "none, md5, sha1, sha256, sha384, sha512",
	    offsetof(struct config_sealing, hash) },
	{ "crypto_type", libraries, "nss, sober", offsetof(struct config_sealing, library) },
};

static void
word_set(struct config *config, size_t row, const struct config_event *event, const char *value,
    const char *file, struct config_reports *reports)
{
	uint8_t *at = (uint8_t *) &config->sealing + keys[row].offset;

	for (const struct word *word = keys[row].words; word->text != nullptr; word++) {
		if (strcasecmp(value, word->text) != 0)
			continue;
		if (*at > CONFIG_CIPHER_NONE && word->asks <= CONFIG_CIPHER_NONE)
			config_report(reports, CONFIG_ERROR, file, event->line, "%s.%s: this line "
			    "turns encryption off, but an earlier one turns it on; delete one of "
			    "them", event->section, event->key);
		*at = word->asks;
		return;
	}
	config->sealing.refused = true;
	config_report(reports, CONFIG_ERROR, file, event->line, "%s.%s: '%.100s' is not allowed; "
	    "allowed: %s", event->section, event->key, value, keys[row].allowed);
}

/* No report shows it.  A secret may contain the sign '#', so a comment needs a blank before it. */
static void
secret_set(struct config *config, const struct config_event *event)
{
	char text[CONFIG_LINE_MAX + 1];
	struct config_event plain = *event;
	char *comment;

	(void) snprintf(text, sizeof text, "%s", event->value);
	comment = strpbrk(text, " \t");
	while (comment != nullptr && comment[1] != '#')
		comment = strpbrk(comment + 1, " \t");
	if (comment != nullptr) {
		*comment = '\0';
		config_habit_note(config, CONFIG_HABIT_COMMENT, event->line);
	}
	plain.value = config_trim(text);
	(void) snprintf(config->sealing.key, sizeof config->sealing.key, "%s",
	    config_value_plain(config, CONFIG_TEXT, &plain, (char [CONFIG_LINE_MAX + 1]) {}));
	explicit_bzero(text, sizeof text);
}

void
config_sealing_set(struct config *config, const struct config_key *key,
    const struct config_event *event, const char *value, const char *file,
    struct config_reports *reports)
{
	if (strcmp(key->key, "key") == 0) {
		secret_set(config, event);
		return;
	}
	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
		if (strcmp(key->key, keys[i].key) == 0)
			word_set(config, i, event, value, file, reports);
	}
	if (strcmp(key->key, "crypto_type") == 0
	    && config->sealing.library == CONFIG_CIPHER_NONE)
		config_report(reports, CONFIG_NOTE, file, event->line, "%s.%s has no effect: it "
		    "names a library, and NSS encrypts the frames", event->section, event->key);
}

static const char *
cipher_name(uint64_t cipher)
{
	return cipher == CONFIG_CIPHER_AES128 ? "AES-128-GCM"
	    : cipher == CONFIG_CIPHER_AES192 ? "AES-192-GCM" : "AES-256-GCM";
}

/* Somebody who made a key may believe that it is used. */
static void
idle_key_report(const struct config *config, const char *file, struct config_reports *reports)
{
	static const char *const names[] = { "key", "keyfile" };

	for (size_t i = 0; !config->sealing.refused && i < sizeof names / sizeof names[0]; i++) {
		unsigned int line = config_key_line(config, "totem", names[i]);

		if (line > 0)
			config_report(reports, CONFIG_NOTE, file, line, "totem.%s has no effect: "
			    "cluster traffic is unencrypted; crypto_cipher: aes256 and "
			    "crypto_hash: sha256 would encrypt it", names[i]);
	}
}

/* A file of its own has precedence, as with other versions. */
static void
secret_choose(struct config *config, const char *file, struct config_reports *reports)
{
	if (config->keyfile[0] == '\0' || config->sealing.key[0] == '\0')
		return;
	explicit_bzero(config->sealing.key, sizeof config->sealing.key);
	config_report(reports, CONFIG_NOTE, file, config_key_line(config, "totem", "key"),
	    "totem.key has no effect: the key in totem.keyfile is used");
	/* Later messages name the source of the key. */
	config->key_line[config_key_find("totem", "key") - config_keys] = 0;
}

/* The line that asks. */
static unsigned int
line_find(const struct config *config)
{
	return config_key_line(config, "totem", config->sealing.cipher > CONFIG_CIPHER_NONE
	    ? "crypto_cipher" : config->sealing.hash > CONFIG_CIPHER_NONE ? "crypto_hash"
	    : "secauth");
}

/* secauth stands for the cipher and for the hash, where the file does not name them. */
static bool
is_asked(const struct config_sealing *sealing, uint8_t part)
{
	return (part != CONFIG_CIPHER_UNSET ? part : sealing->secauth) > CONFIG_CIPHER_NONE;
}

void
config_finish_sealing(struct config *config, const char *file, struct config_reports *reports)
{
	struct config_sealing *sealing = &config->sealing;
	bool secauth = sealing->secauth > CONFIG_CIPHER_NONE;

	config->cipher = CONFIG_CIPHER_NONE;
	sealing->is_default = !sealing->refused && sealing->secauth == CONFIG_CIPHER_UNSET
	    && sealing->cipher == CONFIG_CIPHER_UNSET && sealing->hash == CONFIG_CIPHER_UNSET;
	if (sealing->is_default) {
		config->cipher = CONFIG_CIPHER_AES256;
		secret_choose(config, file, reports);
		return;
	}
	if (secauth && sealing->cipher == CONFIG_CIPHER_NONE
	    && sealing->hash == CONFIG_CIPHER_NONE) {
		config_report(reports, CONFIG_WARNING, file, config_key_line(config, "totem",
		    "secauth"), "totem.secauth asks for encryption, but crypto_cipher and "
		    "crypto_hash are none, so cluster traffic is unencrypted");
		return;
	}
	if (sealing->cipher > CONFIG_CIPHER_NONE)
		config->cipher = sealing->cipher;
	else if (secauth || sealing->hash > CONFIG_CIPHER_NONE)
		config->cipher = CONFIG_CIPHER_AES256;
	if (config->cipher == CONFIG_CIPHER_NONE) {
		idle_key_report(config, file, reports);
		return;
	}
	secret_choose(config, file, reports);
	config->cipher_line = line_find(config);
	config_report(reports, CONFIG_NOTE, file, config->cipher_line, "frames are encrypted with "
	    "%s, which also authenticates them; no other cipher or hash is used",
	    cipher_name(config->cipher));
	if (is_asked(sealing, sealing->cipher) && !is_asked(sealing, sealing->hash))
		config_report(reports, CONFIG_NOTE, file, config->cipher_line, "pcs and Corosync 3 "
		    "refuse a cipher without a hash; write crypto_hash: sha256 in the section "
		    "totem");
}
