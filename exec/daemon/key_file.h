/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The file with the cluster's secret key.  A key that other users of this machine can write is
 * refused.  One that they can read gets a warning.
 */
#ifndef CORE_KEY_FILE_H
#define CORE_KEY_FILE_H
#include <stddef.h>
#include <stdint.h>

#include "exec/crypto/crypto.h"

#define KEY_FILE_WHY_MAX	896u

/* Returns the key's length or -errno; then `ret_why` says what is wrong and which command mends
 * it.  After a success it is empty, or a warning. */
[[nodiscard]] int key_file_read(const char *path, uint8_t key[CRYPTO_KEY_BYTES_MAX],
    char ret_why[KEY_FILE_WHY_MAX]);
/* Takes the right to read from other users, and returns whether it has.  key_file_read() reports
 * whatever prevents that. */
[[nodiscard]] bool key_file_protect(const char *path);
#endif
