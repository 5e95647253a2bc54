/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A mode is a feature of the cluster, or a kind of fault, that a run has or lacks as a whole.
 */
#ifndef SIM_MODES_H
#define SIM_MODES_H
#include <stdint.h>

enum sim_mode {
	MODE_LISTS = 1,		/* The node list changes. */
	MODE_NAMES = 2,		/* The name of the cluster changes at each start. */
	MODE_LINKS = 4,		/* Links fail beside the other faults. */
	MODE_LARGE = 8,		/* Three members follow the rules of large rings. */
	MODE_HEALTH = 16,	/* The nodes look for a sick member, as the daemon does. */
	MODE_LINKS_ONLY = 32,	/* These three replace the usual faults (lanes.c, sick.c). */
	MODE_LASTING = 64,
	MODE_STORM = 128,
	MODE_HICCUPS = 256,	/* These four belong to everyday histories (cpg/everyday.c). */
	MODE_LOSS = 512,
	MODE_ONE_WAY = 1024,
	MODE_TIE = 2048,
	MODE_PATIENCE = 4096,	/* Programs ask for patience (cpg/patience.c). */
	MODE_MISSED = 8192,	/* Nodes miss changes of the file (cpg/everyday_missed.c). */
	MODE_ADDED = 16384,	/* Nodes with unequal votes miss the addition of others. */
	MODE_PROXMOX = 32768,	/* The daemons wait for pmxcfs (cpg/pmxcfs.c). */
};

#define MODE_COUNT	16u
#define MODES_MISSED	(MODE_MISSED | MODE_ADDED)
#define MODES_ANY_RUN	(MODE_NAMES | MODE_LARGE | MODE_HEALTH)
#define MODES_OWN_RUN	(MODE_LINKS_ONLY | MODE_LASTING | MODE_STORM)
#define MODES_EVERYDAY	(MODE_HICCUPS | MODE_LOSS | MODE_ONE_WAY | MODE_TIE | MODE_PATIENCE)

struct sim;
struct sim_options;

uint32_t modes_choose(const struct sim_options *options);
const char *mode_name(uint32_t index);
void modes_note(struct sim *sim);	/* prints and counts those of the run */
#endif
