/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Prints events as lines of JSON.
 */
#ifndef TOOLS_FPLAY_JSON_H
#define TOOLS_FPLAY_JSON_H
#include "tools/fplay/fplay_print.h"

/* `layouts` is an object that begins empty, and keeps what events of one kind have in common. */
void fplay_json_write(FILE *to, json_object *layouts, const struct fplay_event *event,
    uint64_t number);
#endif
