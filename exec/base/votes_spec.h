/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The quorum keys of a file as one word, which `corosync -t --json` prints for the steps of
 * `corosync-quorumtool --predict`.  It is "q1", followed by items that each begin with a dot:
 *
 *   kKEY-VALUE		a number; KEY is of enum vq_key
 *   d, w		the file has a device model, or the path of a witness
 *   tHEX, iHEX		the bytes of auto_tie_breaker_node, or of witness_id
 *   nID[+MORE][-VOTES]	a node, and so many more with the following ids
 *   e			the end, which shows that nothing was cut off
 */
#ifndef BASE_VOTES_SPEC_H
#define BASE_VOTES_SPEC_H
#include "exec/base/votes.h"

#define VQ_SPEC_BYTES	6144u

void vq_spec_write(const struct vq_keys *keys, char ret_spec[VQ_SPEC_BYTES]);
/* These read from a string, and advance `*at`.  False: it does not begin with such a thing. */
[[nodiscard]] bool vq_spec_read(const char **at, struct vq_keys *ret_keys);
bool vq_spec_number(const char **at, uint32_t *ret_number);
bool vq_spec_skip(const char **at, const char *word);
#endif
