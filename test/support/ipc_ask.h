/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A client of the test server in ipc_toy.c that uses the library.  Each of these calls must
 * succeed.
 */
#ifndef TEST_SUPPORT_IPC_ASK_H
#define TEST_SUPPORT_IPC_ASK_H
#include <stdint.h>

#include "lib/client/private.h"
#include "test/support/ipc_toy.h"

struct client *ask_open(void);
/* Makes a call whose reply has no content. */
void ask_call(struct client *client, uint32_t function, void *data, size_t len);
/* Lets time pass on the server's clock, and returns the state after it. */
struct toy_state ask_after(struct client *client, uint64_t span_ns);
struct toy_state ask_state(struct client *client);
/* Waits at most 5 s until only `count` connections are left. */
struct toy_state ask_active_wait(struct client *client, uint64_t count);
/* The state when the server with that pid has closed the memory that clients offered. */
struct toy_state ask_state_settled(struct client *client, pid_t pid);
#endif
