/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#ifndef FAULT_VISIT_H
#define FAULT_VISIT_H

/* Uses all services of the daemon as a short-lived client.  Returns false if the daemon ended
 * meanwhile, as it may.  Sets `*ret_told` if a call failed. */
bool visit(unsigned int node, bool *ret_told);

#endif
