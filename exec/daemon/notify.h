/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reports the daemon's state to the service manager in systemd's protocol.  Each message is a
 * datagram to the socket that the environment variable NOTIFY_SOCKET names.  Without that variable
 * the functions do nothing.  No function blocks.
 */
#ifndef CORE_NOTIFY_H
#define CORE_NOTIFY_H
#include <qb/qbloop.h>
#include <stdint.h>

/* Reads the environment.  Call it in the process that the manager started, before any other. */
void notify_init(void);
/* The start begins.  Until notify_ready() a thread extends the time that the manager allows for it,
 * even while the main thread waits for a disk.  `moved` says that the daemon went to the
 * background, so that the manager must follow it there. */
void notify_starting(bool moved);
/* Sends one line of text for the administrator. */
void notify_status(const char *status);
void notify_ready(const char *status);
void notify_stopping(void);
/* From now on the main loop reports regularly that it runs, if the manager wants that. */
void notify_watchdog_begin(qb_loop_t *loop);
/* Lengthens the manager's time, so that it does not end a daemon that pauses for so long. */
void notify_watchdog_allow(uint64_t pause_ns);
/* For the handler of a SIGABRT from outside: if it is the watchdog's, records that and is true. */
bool notify_watchdog_bites(void);
#endif
