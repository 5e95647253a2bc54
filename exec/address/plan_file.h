/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The addresses of a running daemon, as a text file in its run directory.  With them `corosync -t`
 * gives plan_make() the input of a reload.  The lines are
 *
 *	addresses 1 OWN-ID
 *	node ID					each node, followed by its entries
 *	entry LINK PORT TEXT ADDRESS...		with the resolver's last answer
 *	local LINK PORT PREFIX-BITS ADDRESS	each open link
 */
#ifndef CORE_PLAN_FILE_H
#define CORE_PLAN_FILE_H
#include <stdio.h>

#include "exec/address/plan.h"

#define PLAN_FILE_NAME	"corosync.addresses"

struct plan_file {
	struct config config;		/* only the ids, texts and ports of the nodes */
	struct plan plan;
	struct resolve_answer answers[CONFIG_LINKS_MAX][CONFIG_NODES_MAX];
};

void plan_file_print(FILE *to, const struct plan_view *view);
/* `ret_file` begins as zeros.  False: the text is damaged, or of a later version. */
[[nodiscard]] bool plan_file_read(FILE *from, struct plan_file *ret_file);
#endif
