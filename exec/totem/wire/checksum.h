/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The checksums of frames.  They find damage, not forgery, and both are formats.
 */
#ifndef TOTEM_CHECKSUM_H
#define TOTEM_CHECKSUM_H
#include <stddef.h>
#include <stdint.h>

/* All versions know this one. */
uint32_t checksum_plain(const uint8_t *data, size_t len);
/* This one is several times as fast for a full frame.  Nodes of 0.1.0 do not know it. */
uint32_t checksum_wide(const uint8_t *data, size_t len);
#endif
