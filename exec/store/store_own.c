/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shorthands for the keys that the daemon itself sets.
 */
#include <string.h>

#include "exec/store/store.h"

static int
set_own(struct kv *store, const char *key, uint32_t type, const void *data, size_t len)
{
	struct cs_value value = { type, data, len };

	return kv_set(store, KV_DAEMON, key, &value);
}

int
kv_set_text(struct kv *store, const char *key, const char *text)
{
	return set_own(store, key, CS_VALUE_STRING, text, strlen(text) + 1);
}

int
kv_set_u8(struct kv *store, const char *key, uint8_t number)
{
	return set_own(store, key, CS_VALUE_UINT8, &number, sizeof number);
}

int
kv_set_u16(struct kv *store, const char *key, uint16_t number)
{
	return set_own(store, key, CS_VALUE_UINT16, &number, sizeof number);
}

int
kv_set_u32(struct kv *store, const char *key, uint32_t number)
{
	return set_own(store, key, CS_VALUE_UINT32, &number, sizeof number);
}

int
kv_set_u64(struct kv *store, const char *key, uint64_t number)
{
	return set_own(store, key, CS_VALUE_UINT64, &number, sizeof number);
}
