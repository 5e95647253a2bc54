/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * For a daemon that was built without NSS: it refuses to seal, and so to start when its
 * configuration asks for it.
 */
#include <errno.h>

#include "exec/crypto/cipher.h"

bool
crypto_supported(void)
{
	return false;
}

int
cipher_new(const uint8_t *, size_t, struct cipher **ret_cipher)
{
	*ret_cipher = NULL;
	return -EOPNOTSUPP;
}

struct cipher *
cipher_free(struct cipher *)
{
	return NULL;
}

int
cipher_derive(struct cipher *, const uint8_t *, size_t, uint8_t *, size_t)
{
	return -EOPNOTSUPP;
}

int
cipher_key_new(struct cipher *, enum crypto_cipher, enum cipher_use, const uint8_t *, size_t,
    struct cipher_key **ret_key)
{
	*ret_key = NULL;
	return -EOPNOTSUPP;
}

struct cipher_key *
cipher_key_free(struct cipher_key *)
{
	return NULL;
}

bool
cipher_seal(struct cipher_key *, const uint8_t[CIPHER_NONCE_BYTES], const uint8_t *, size_t,
    const uint8_t *, size_t, uint8_t *)
{
	return false;
}

bool
cipher_open(struct cipher_key *, const uint8_t[CIPHER_NONCE_BYTES], const uint8_t *, size_t,
    uint8_t *, size_t)
{
	return false;
}
