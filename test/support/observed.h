/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * An observer of the ring whose driver is the test.
 */
#ifndef TEST_SUPPORT_OBSERVED_H
#define TEST_SUPPORT_OBSERVED_H
#include <string.h>

#include "exec/observer/internal.h"

static struct observer o;
static struct {
	struct totem_config ring;
	struct net_config net[NET_LINKS_MAX];
	struct token_watch watch;
	enum totem_link_mode link_mode;
} driver;

static inline struct observer_link
driver_link(const void *, uint32_t link)
{
	return (struct observer_link) { &driver.net[link],
	    .overhead_bytes = NET_HEADERS_IPV4_BYTES };
}

static inline void
observed_reset(void (*log)(void *host, const char *subsystem, int priority, const char *text))
{
	memset(&driver, 0, sizeof driver);
	memset(&o, 0, sizeof o);
	o.config = (struct observer_config) { .ring = &driver.ring, .watch = &driver.watch,
	    .link_mode = &driver.link_mode, .link = driver_link, .log = log };
}
#endif
