/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Runs the cfg engine behind a real server in a process of its own, with a mock of the host.  The
 * mock has the nodes 1 to 100.  Node 9 is missing, the daemon hears node 10 but it is in no ring
 * with it, and all other nodes are members.  Nodes with even numbers have IPv6 addresses.
 */
#ifndef TEST_SUPPORT_CFG_DAEMON_H
#define TEST_SUPPORT_CFG_DAEMON_H
#include <stdint.h>
#include <sys/types.h>

#define CFG_DAEMON_NODES	100u	/* more than one page of a reply */
#define CFG_DAEMON_LOCAL	7u
#define CFG_DAEMON_OUTSIDER	11u	/* a member that does not run the cfg engine */
#define CFG_DAEMON_ENDED	42	/* the exit status after a command to shut down */

extern pid_t cfg_daemon_pid;
/* Set it before the start: the value of cfg.shutdown_timeout.  By default no answer is too late. */
extern uint32_t cfg_daemon_answer_ms;
/* Set it before the start: the daemon waits for its address and for names, and knows no id. */
extern bool cfg_daemon_waits;
/* Set it before the start: there are the links 0 and 2 to 7, with the addresses 10.LINK.0.ID from
 * link 2 on.  On link 2, node 1 does not hear us, node 2 is not heard, packets to node 3 get lost,
 * node 4 has no address, and CFG_DAEMON_OUTSIDER does not use it. */
extern bool cfg_daemon_has_links;

void cfg_daemon_start(void);		/* sets COROSYNC_INSTANCE */
void cfg_daemon_stop(void);
/* Waits until the process ends.  Returns whether a command to shut down was the reason. */
bool cfg_daemon_ended(void);
#endif
