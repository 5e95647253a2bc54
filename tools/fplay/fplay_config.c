/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "tools/fplay/fplay_config.h"

struct search {
	const char *section, *key;
	char value[CONFIG_LINE_MAX + 1];
};

const char *
fplay_config_read(const char *file, config_event_fn on_event, void *host)
{
	static char text[CONFIG_FILE_BYTES_MAX];
	static struct config_syntax_error error;
	FILE *stream = fopen(file, "re");
	size_t len;

	if (stream == nullptr)
		return strerror(errno);
	len = fread(text, 1, sizeof text, stream);
	(void) fclose(stream);
	return config_parse(text, len, on_event, host, &error) == -EBADMSG ? error.text : nullptr;
}

/* The last of several equal keys counts. */
static int
value_take(void *host, const struct config_event *event)
{
	struct search *search = host;

	if (event->key != nullptr && strcasecmp(event->section, search->section) == 0
	    && strcasecmp(event->key, search->key) == 0)
		(void) snprintf(search->value, sizeof search->value, "%s", event->value);
	return 0;
}

void
fplay_config_path(const char *file, const char *section, const char *key, const char *suffix,
    char path[PATH_MAX])
{
	struct search search = { .section = section, .key = key };
	const char *value;

	(void) fplay_config_read(file, value_take, &search);
	value = config_unquote(search.value);
	value = value != nullptr ? value : search.value;
	if (value[0] == '\0')
		return;
	(void) snprintf(path, PATH_MAX, "%.4000s%.64s", value, suffix);
	/* A relative path begins where the daemon was started, which is / for a service. */
	if (path[0] != '/' && access(path, F_OK) != 0)
		(void) snprintf(path, PATH_MAX, "/%.4000s%.64s", value, suffix);
}
