/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides whether the daemon may open resources.watchdog_device.  Only one program can have a
 * watchdog open, and the daemon starts before most of them, so their settings count.
 */
#ifndef CONFIG_WATCHDOG_H
#define CONFIG_WATCHDOG_H

/* Is this the name of a device, and not "off" or empty? */
bool watchdog_is_wanted(const char *device);
/* Returns why the device must stay closed, or NULL.  It opens no device, but may wait for a disk.
 * `root` stands before the paths of the other programs. */
[[nodiscard]] const char *watchdog_refusal(const char *root, const char *device, bool on_proxmox);
#endif
