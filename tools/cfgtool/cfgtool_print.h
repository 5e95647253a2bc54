/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The output of corosync-cfgtool: text that scripts know, and JSON for new ones.
 */
#ifndef TOOLS_CFGTOOL_PRINT_H
#define TOOLS_CFGTOOL_PRINT_H
#include <stddef.h>

#include <corosync/cfg.h>

#include "tools/common/health.h"

#define NODES_MAX	128u

struct long_silence {
	uint32_t ms;
	uint64_t until;		/* it is tolerated, in seconds since 1970; 0: it is not */
};

struct cluster {
	char transport[CFG_TRANSPORT_LEN];
	const char *transport_shown;		/* as corosync.conf names it */
	size_t count;
	corosync_cfg_node_t node[NODES_MAX];
	const corosync_cfg_node_t *local;	/* one of them */
	size_t link_count;
	corosync_cfg_link_t link[NODES_MAX * CFG_MAX_LINKS];
	unsigned int shown;			/* bit N: link N is printed */
	struct health health;
	struct long_silence silence;
};

/* cfgtool_reload.c: returns the exit status. */
int cfgtool_reload(corosync_cfg_handle_t handle, bool is_forced);
/* The daemon leaves reasons in its database.  The caller frees the text.  NULL: there is none. */
char *reason_get(const char *key);
/* cfgtool_service.c: returns the exit status.  `version` may be NULL. */
int cfgtool_service(corosync_cfg_handle_t handle, bool to_load, const char *service,
    const char *version);
/* cfgtool_patience.c: the same.  `text` has the seconds. */
int cfgtool_patience(corosync_cfg_handle_t handle, const char *text);
struct long_silence long_silence_get(void);
void long_silence_print(struct long_silence silence);	/* one line, if it is tolerated */

/* Returns that link to that node, or NULL. */
const corosync_cfg_link_t *cluster_link(const struct cluster *cluster, unsigned int nodeid,
    unsigned int number);
void status_text(const struct cluster *cluster, bool brief);
void nodes_text(const struct cluster *cluster);
/* All nodes, or the other ones that are reachable. */
void cluster_json(const struct cluster *cluster, bool reachable_only);
#endif
