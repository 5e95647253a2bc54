/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#ifndef SIM_SICK_H
#define SIM_SICK_H
#include "exec/base/prng.h"
#include "exec/totem/totem.h"

struct sim;
struct host;

struct sick {
	bool bypass;			/* the hosts allow it */
	void (*run)(struct sim *sim);	/* in place of the usual faults; or NULL */
	struct prng chance;
	uint32_t host;
	uint32_t in_ppm, out_ppm;	/* its losses */
	uint32_t report_ppm, data_ppm;	/* those of all hosts */
};

void sick_init(struct sim *sim);
void sick_allow(struct sim *sim, struct host *host, bool allowed);
void sick_trace(struct sim *sim, struct host *host, const struct totem_trace *trace);
void sick_sent(struct sim *sim, const struct host *host, const uint8_t *data, size_t len);
void sick_lose(struct sim *sim, uint32_t host, uint32_t in_ppm, uint32_t out_ppm);
#endif
