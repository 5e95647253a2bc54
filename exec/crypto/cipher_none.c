/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * For a daemon that was built without NSS: it refuses to seal, and so to start when its
 * configuration asks for it.
 */
#include <errno.h>

#include "exec/crypto/cipher.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"	/* Each function only refuses. */

bool
crypto_supported(void)
{
	return false;
}

int
cipher_new(const uint8_t *secret, size_t len, struct cipher **ret_cipher)
{
	*ret_cipher = NULL;
	return -EOPNOTSUPP;
}

struct cipher *
cipher_free(struct cipher *cipher)
{
	return NULL;
}

int
cipher_derive(struct cipher *cipher, const uint8_t *info, size_t info_len, uint8_t *to,
    size_t len)
{
	return -EOPNOTSUPP;
}

int
cipher_key_new(struct cipher *cipher, enum crypto_cipher kind, enum cipher_use use,
    const uint8_t *info, size_t info_len, struct cipher_key **ret_key)
{
	*ret_key = NULL;
	return -EOPNOTSUPP;
}

struct cipher_key *
cipher_key_free(struct cipher_key *key)
{
	return NULL;
}

bool
cipher_seal(struct cipher_key *key, const uint8_t nonce[CIPHER_NONCE_BYTES],
    const uint8_t *header, size_t header_len, const uint8_t *data, size_t len, uint8_t *to)
{
	return false;
}

bool
cipher_open(struct cipher_key *key, const uint8_t nonce[CIPHER_NONCE_BYTES],
    const uint8_t *header, size_t header_len, uint8_t *data, size_t len)
{
	return false;
}
