/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The ciphers and the derivation of keys, which cipher_nss.c takes from NSS.
 */
#ifndef CRYPTO_CIPHER_H
#define CRYPTO_CIPHER_H
#include "exec/crypto/crypto.h"

#define CIPHER_NONCE_BYTES	12u
#define CIPHER_INFO_BYTES_MAX	96u

struct cipher;		/* the secret that all keys are made from */
struct cipher_key;	/* one key, to seal or to open */

enum cipher_use { CIPHER_SEAL, CIPHER_OPEN };

/* 0, -ENOMEM or -EIO. */
int cipher_new(const uint8_t *secret, size_t len, struct cipher **ret_cipher);
struct cipher *cipher_free(struct cipher *cipher);

/* Makes bytes from the secret and `info`.  0 or -EIO. */
int cipher_derive(struct cipher *cipher, const uint8_t *info, size_t info_len, uint8_t *to,
    size_t len);
int cipher_key_new(struct cipher *cipher, enum crypto_cipher kind, enum cipher_use use,
    const uint8_t *info, size_t info_len, struct cipher_key **ret_key);
struct cipher_key *cipher_key_free(struct cipher_key *key);

/* `to` has room for `len` bytes and the tag. */
bool cipher_seal(struct cipher_key *key, const uint8_t nonce[CIPHER_NONCE_BYTES],
    const uint8_t *header, size_t header_len, const uint8_t *data, size_t len, uint8_t *to);
/* Decrypts in place; the tag follows the data.  False: the tag is wrong. */
bool cipher_open(struct cipher_key *key, const uint8_t nonce[CIPHER_NONCE_BYTES],
    const uint8_t *header, size_t header_len, uint8_t *data, size_t len);
#endif
