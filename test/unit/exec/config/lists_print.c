/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Prints the lists of settings that nodes compare, for each configuration file that is named.
 */
#include <stdio.h>
#include <stdlib.h>

#include "exec/address/start.h"
#include "exec/base/assert.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/daemon/reload_internal.h"
#include "exec/log/log.h"

void
log_write(unsigned int subsys, int priority, const char *function, const char *file, int line,
    const char *format, ...)
{
	(void) subsys, (void) priority, (void) function, (void) file, (void) line, (void) format;
}

const struct net_address *
start_link(const struct start *start, uint32_t link)
{
	(void) start, (void) link;
	abort();
}

static void
lists_print(const char *file)
{
	static struct config config;
	struct kv *keys = kv_new(KV_CLIENT_BYTES_MAX);
	struct config_reports reports;
	size_t len;
	char *text, *list;

	cs_assert(keys != nullptr && config_reports_init(&reports) == 0);
	if (config_load_text(&config, file, &reports, &text, &len) == 0) {
		cs_assert(daemon_keys_of_file(keys, &config, text, len) == 0);
		list = reload_list_make(&config, keys, "");
		printf("== %s\n%s", file, list);
		free(list);
	}
	config_reports_done(&reports);
	(void) kv_free(keys);
	free(text);
}

int
main(int argc, char **argv)
{
	for (int i = 1; i < argc; i++)
		lists_print(argv[i]);
	return 0;
}
