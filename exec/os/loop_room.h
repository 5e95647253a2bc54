/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#ifndef CORE_LOOP_ROOM_H
#define CORE_LOOP_ROOM_H
#include <qb/qbloop.h>

/* libqb ends the process when it has no memory for one more descriptor, and that could happen when
 * a client connects.  Its table never shrinks, so this makes it larger at the start.  But libqb
 * goes through the whole table at each turn, so it has room for a dozen clients only. */
void loop_room_make(qb_loop_t *loop);
#endif
