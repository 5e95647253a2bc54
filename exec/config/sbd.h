/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads the settings of sbd, which are lines of a shell, and the times on its disk.
 */
#ifndef CONFIG_SBD_H
#define CONFIG_SBD_H
#include <stdint.h>

#define SBD_VALUE_BYTES		512u
#define SBD_HEADER_BYTES	32u

/* Returns the time of its watchdog.  A disk has its own times, and the result is then 0. */
uint32_t sbd_watchdog_ms(const char *text);
/* Finds its watchdog device.  An empty path means the usual one. */
void sbd_watchdog_find(const char *text, char path[SBD_VALUE_BYTES]);
/* Finds the first disk.  False: sbd has none, or does not live on without it. */
[[nodiscard]] bool sbd_disk_find(const char *text, char path[SBD_VALUE_BYTES]);
/* By how much msgwait exceeds the time of the watchdog.  False: this is no header of sbd. */
[[nodiscard]] bool sbd_margin_read(const uint8_t header[SBD_HEADER_BYTES], uint64_t *ret_ms);
#endif
