/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Names to addresses without blocking the main loop: helper threads ask getaddrinfo().  Numeric
 * addresses never need it.
 */
#ifndef CORE_RESOLVE_H
#define CORE_RESOLVE_H
#include <stdint.h>

#include "exec/config/config.h"
#include "exec/net/net.h"
#include "exec/os/work.h"

#define RESOLVE_ADDRESSES_MAX	16u
#define RESOLVE_LINE_MAX	200u

struct resolve_answer {
	char name[CONFIG_TEXT_MAX];
	struct net_address address[RESOLVE_ADDRESSES_MAX];	/* port 0; in the system's order */
	size_t count;			/* 0: no address is known */
	int error;			/* 0, or getaddrinfo()'s */
	/* Where the hosts file has the name: "/etc/hosts:2: 127.0.1.1 alpha"; else "". */
	char hosts_line[RESOLVE_LINE_MAX];
};

struct resolve_question {
	struct work_job job;
	enum config_ip_version version;
	struct resolve_answer answer;
};

bool resolve_allows(enum config_ip_version version, int family);
/* A numeric address of a family that `version` allows; false: it is a name or not allowed. */
bool resolve_numeric(const char *text, enum config_ip_version version,
    struct net_address *ret_address);
void resolve_port_set(struct net_address *address, uint16_t port);
uint16_t resolve_port(const struct net_address *address);

/* The line of a hosts file's text that gives `name` an address (`loopback`: a loopback address), or
 * 0.  `ret_line` gets the line without its comment, with single blanks. */
unsigned int resolve_hosts_line(const char *text, const char *name, bool loopback, char *ret_line,
    size_t size);

/* For a helper thread, which waits for the answer. */
void resolve_wait(const char *name, enum config_ip_version version,
    struct resolve_answer *ret_answer);

/* Adds a struct resolve_question to the queue, and sets the queue's limits.  Answers come in any
 * order.  0 or -errno; -EBUSY: too many are waiting. */
int resolve_ask(struct work_queue *queue, const char *name, enum config_ip_version version,
    void (*done)(void *owner, void *question), void *owner);
#endif
