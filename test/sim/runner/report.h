/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shows what many runs have reached, and so whether the workload is too easy.
 */
#ifndef SIM_REPORT_H
#define SIM_REPORT_H
#include "test/sim/ring/sim.h"

void report_add(struct sim_result *sum, const struct sim_result *one);
void report_print(const struct sim_result *sum);
#endif
