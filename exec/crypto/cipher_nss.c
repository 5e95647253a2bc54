/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * AES-GCM and HKDF of NSS.  NSS is initialised without a database, and stays so until the process
 * ends.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <nss.h>
#include <pk11pub.h>

#include "exec/base/assert.h"
#include "exec/crypto/cipher.h"

#define SECRET_BYTES	32
#define KEY_BYTES_MAX	64u	/* of a key that is imported */
#define BLOCK_BYTES	16u

struct cipher {
	PK11SlotInfo *slot;
	PK11SymKey *secret;
};

/* PK11_AEADOp() takes pointers without const, but only reads what they point to. */
#define UNCONST(pointer)	((unsigned char *) (uintptr_t) (pointer))

/* In FIPS mode, NSS takes a key from outside only if it is encrypted with one of its own. */
static PK11SymKey *
key_unwrap(PK11SlotInfo *slot, const uint8_t *value, size_t len, CK_MECHANISM_TYPE target,
    CK_ATTRIBUTE_TYPE operation)
{
	uint8_t iv[BLOCK_BYTES] = {}, wrapped[KEY_BYTES_MAX + BLOCK_BYTES];
	SECItem parameter = { siBuffer, iv, sizeof iv }, item = { siBuffer, wrapped, 0 };
	PK11SymKey *key = nullptr;
	PK11SymKey *wrapping = PK11_TokenKeyGenWithFlags(slot, CKM_AES_KEY_GEN, nullptr,
	    SECRET_BYTES, nullptr, CKF_ENCRYPT | CKF_UNWRAP, 0, nullptr);

	if (wrapping == nullptr)
		return nullptr;
	if (PK11_Encrypt(wrapping, CKM_AES_CBC_PAD, &parameter, wrapped, &item.len, sizeof wrapped,
	    value, (unsigned int) len) == SECSuccess)
		key = PK11_UnwrapSymKey(wrapping, CKM_AES_CBC_PAD, &parameter, &item, target,
		    operation, (int) len);
	PK11_FreeSymKey(wrapping);
	return key;
}

static PK11SymKey *
key_import(PK11SlotInfo *slot, const uint8_t *value, size_t len, CK_MECHANISM_TYPE target,
    CK_ATTRIBUTE_TYPE operation)
{
	SECItem item = { siBuffer, UNCONST(value), (unsigned int) len };
	PK11SymKey *key;

	cs_assert(len <= KEY_BYTES_MAX);
	key = PK11_ImportSymKey(slot, target, PK11_OriginUnwrap, operation, &item, nullptr);
	return key != nullptr ? key : key_unwrap(slot, value, len, target, operation);
}

/* The first step of HKDF, HMAC(salt, secret).  NSS would do it with the secret as a key, but cannot
 * unwrap one of more than 256 bytes. */
static PK11SymKey *
hkdf_extract(PK11SlotInfo *slot, const uint8_t *secret, size_t len)
{
	static const char salt[] = "corosync ring, sealed frames, version 2";
	PK11SymKey *salt_key = key_import(slot, (const uint8_t *) salt, sizeof salt,
	    CKM_SHA256_HMAC, CKA_SIGN), *key = nullptr;
	SECItem none = { siBuffer, nullptr, 0 };
	PK11Context *context = salt_key == nullptr ? nullptr
	    : PK11_CreateContextBySymKey(CKM_SHA256_HMAC, CKA_SIGN, salt_key, &none);
	uint8_t result[SECRET_BYTES];
	unsigned int result_len = 0;

	if (context != nullptr && PK11_DigestBegin(context) == SECSuccess
	    && PK11_DigestOp(context, secret, (unsigned int) len) == SECSuccess
	    && PK11_DigestFinal(context, result, &result_len, sizeof result) == SECSuccess
	    && result_len == sizeof result)
		key = key_import(slot, result, sizeof result, CKM_HKDF_DERIVE, CKA_DERIVE);
	explicit_bzero(result, sizeof result);
	if (context != nullptr)
		PK11_DestroyContext(context, PR_TRUE);
	if (salt_key != nullptr)
		PK11_FreeSymKey(salt_key);
	return key;
}

/* The second step.  `mechanism` is CKM_HKDF_DERIVE for a key and CKM_HKDF_DATA for other bytes. */
static PK11SymKey *
hkdf_expand(PK11SymKey *secret, CK_MECHANISM_TYPE mechanism, const uint8_t *info, size_t info_len,
    CK_MECHANISM_TYPE target, CK_ATTRIBUTE_TYPE operation, size_t len)
{
	CK_HKDF_PARAMS params = {
		.bExpand = true, .prfHashMechanism = CKM_SHA256, .ulSaltType = CKF_HKDF_SALT_NULL,
		.pInfo = UNCONST(info), .ulInfoLen = info_len,
	};
	SECItem item = { siBuffer, (unsigned char *) &params, sizeof params };

	return PK11_Derive(secret, mechanism, &item, target, operation, (int) len);
}

int
cipher_new(const uint8_t *secret, size_t len, struct cipher **ret_cipher)
{
	struct cipher *cipher;

	if (!NSS_IsInitialized() && NSS_NoDB_Init(nullptr) != SECSuccess)
		return -EIO;
	cipher = calloc(1, sizeof *cipher);
	if (cipher == nullptr)
		return -ENOMEM;
	cipher->slot = PK11_GetInternalSlot();
	if (cipher->slot != nullptr)
		cipher->secret = hkdf_extract(cipher->slot, secret, len);
	if (cipher->secret == nullptr) {
		(void) cipher_free(cipher);
		return -EIO;
	}
	*ret_cipher = cipher;
	return 0;
}

struct cipher *
cipher_free(struct cipher *cipher)
{
	if (cipher == nullptr)
		return nullptr;
	if (cipher->secret != nullptr)
		PK11_FreeSymKey(cipher->secret);
	if (cipher->slot != nullptr)
		PK11_FreeSlot(cipher->slot);
	free(cipher);
	return nullptr;
}

int
cipher_derive(struct cipher *cipher, const uint8_t *info, size_t info_len, uint8_t *to,
    size_t len)
{
	PK11SymKey *key = hkdf_expand(cipher->secret, CKM_HKDF_DATA, info, info_len,
	    CKM_SHA256_HMAC, CKA_SIGN, len);
	const SECItem *value;
	int r = -EIO;

	if (key != nullptr && PK11_ExtractKeyValue(key) == SECSuccess) {
		value = PK11_GetKeyData(key);
		if (value != nullptr && value->len == len) {
			memcpy(to, value->data, len);
			r = 0;
		}
	}
	if (key != nullptr)
		PK11_FreeSymKey(key);
	return r;
}

static size_t
key_bytes(enum crypto_cipher kind)
{
	return kind == CRYPTO_AES128_GCM ? 16 : kind == CRYPTO_AES192_GCM ? 24 : 32;
}

int
cipher_key_new(struct cipher *cipher, enum crypto_cipher kind, enum cipher_use use,
    const uint8_t *info, size_t info_len, struct cipher_key **ret_key)
{
	CK_ATTRIBUTE_TYPE operation = use == CIPHER_SEAL ? CKA_ENCRYPT : CKA_DECRYPT;
	SECItem none = { siBuffer, nullptr, 0 };
	PK11Context *context;
	PK11SymKey *key;

	key = hkdf_expand(cipher->secret, CKM_HKDF_DERIVE, info, info_len, CKM_AES_GCM, operation,
	    key_bytes(kind));
	if (key == nullptr)
		return -EIO;
	context = PK11_CreateContextBySymKey(CKM_AES_GCM, CKA_NSS_MESSAGE | operation, key, &none);
	PK11_FreeSymKey(key);
	if (context == nullptr)
		return -EIO;
	*ret_key = (struct cipher_key *) (void *) context;
	return 0;
}

struct cipher_key *
cipher_key_free(struct cipher_key *key)
{
	if (key != nullptr)
		PK11_DestroyContext((PK11Context *) (void *) key, PR_TRUE);
	return nullptr;
}

bool
cipher_seal(struct cipher_key *key, const uint8_t nonce[CIPHER_NONCE_BYTES],
    const uint8_t *header, size_t header_len, const uint8_t *data, size_t len, uint8_t *to)
{
	int written = 0;

	return PK11_AEADOp((PK11Context *) (void *) key, CKG_NO_GENERATE, 0, UNCONST(nonce),
	    (int) CIPHER_NONCE_BYTES, header, (int) header_len, to, &written, (int) len, to + len,
	    (int) CRYPTO_TAG_BYTES, data, (int) len) == SECSuccess && (size_t) written == len;
}

bool
cipher_open(struct cipher_key *key, const uint8_t nonce[CIPHER_NONCE_BYTES],
    const uint8_t *header, size_t header_len, uint8_t *data, size_t len)
{
	int written = 0;

	return PK11_AEADOp((PK11Context *) (void *) key, CKG_NO_GENERATE, 0, UNCONST(nonce),
	    (int) CIPHER_NONCE_BYTES, header, (int) header_len, data, &written, (int) len,
	    data + len, (int) CRYPTO_TAG_BYTES, data, (int) len) == SECSuccess
	    && (size_t) written == len;
}
