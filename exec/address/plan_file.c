/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * See plan_file.h for the format.
 */
#include <inttypes.h>
#include <string.h>

#include "exec/address/plan_file.h"

#define LINE_BYTES	(2 * CONFIG_TEXT_MAX + RESOLVE_ADDRESSES_MAX * INET6_ADDRSTRLEN)

static_assert(CONFIG_TEXT_MAX == 256 && INET6_ADDRSTRLEN == 46, "the widths for sscanf()");

static void
entry_print(FILE *to, const struct plan_view *view, size_t index, uint32_t link)
{
	const struct config_node *node = &view->config->nodes[index];
	const struct resolve_answer *answer = &view->answers[link][index];
	char text[INET6_ADDRSTRLEN];

	(void) fprintf(to, "entry %" PRIu32 " %u %s", link,
	    config_node_port(view->config, node, link), node->address[link]);
	for (size_t i = 0; i < answer->count; i++)
		(void) fprintf(to, " %s", net_address_text(&answer->address[i], text, sizeof text));
	(void) fputc('\n', to);
}

void
plan_file_print(FILE *to, const struct plan_view *view)
{
	char text[INET6_ADDRSTRLEN];

	(void) fprintf(to, "addresses 1 %" PRIu32 "\n", view->plan->node_id);
	for (size_t i = 0; i < view->config->node_count; i++) {
		(void) fprintf(to, "node %" PRIu32 "\n", view->plan->ids[i]);
		for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
			if (local_has_link(view->config, i, link))
				entry_print(to, view, i, link);
	}
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		const struct local_found *local = &view->plan->link[link].local[0];

		if (local->address.len != 0)
			(void) fprintf(to, "local %" PRIu32 " %u %u %s\n", link,
			    resolve_port(&local->address), local->prefix_bits,
			    net_address_text(&local->address, text, sizeof text));
	}
}

static bool
node_read(const char *line, struct plan_file *file)
{
	struct config *config = &file->config;
	uint32_t node_id;

	if (sscanf(line, "node %" SCNu32, &node_id) != 1 || config->node_count == CONFIG_NODES_MAX)
		return false;
	if (node_id == file->plan.node_id)
		file->plan.index = config->node_count;
	config->nodes[config->node_count++].node_id = node_id;
	return true;
}

static bool
entry_read(const char *line, struct plan_file *file)
{
	struct config *config = &file->config;
	const size_t index = config->node_count - 1;
	struct resolve_answer *answer;
	char text[CONFIG_TEXT_MAX];
	unsigned int link, port;
	int len;

	if (sscanf(line, "entry %u %u %255s%n", &link, &port, text, &len) != 3)
		return false;
	if (link >= CONFIG_LINKS_MAX || config->node_count == 0)
		return false;
	memcpy(config->nodes[index].address[link], text, strlen(text) + 1);
	if (link == 0)
		config->nodes[index].port = port;
	else if (index == file->plan.index)
		config->link[link].port = port;
	answer = &file->answers[link][index];
	for (line += len; sscanf(line, "%255s%n", text, &len) == 1; line += len)
		if (answer->count == RESOLVE_ADDRESSES_MAX
		    || !resolve_numeric(text, CONFIG_IP_64, &answer->address[answer->count++]))
			return false;
	return true;
}

static bool
local_read(const char *line, struct plan_file *file)
{
	struct local_found local = { .node_id = file->plan.node_id };
	char text[INET6_ADDRSTRLEN];
	unsigned int port;

	if (sscanf(line, "local %" SCNu32 " %u %u %45s", &local.link, &port, &local.prefix_bits,
	    text) != 4)
		return false;
	if (local.link >= CONFIG_LINKS_MAX || !resolve_numeric(text, CONFIG_IP_64, &local.address))
		return false;
	resolve_port_set(&local.address, (uint16_t) port);
	file->plan.link[local.link].local[0] = local;
	file->plan.link[local.link].count = 1;
	return local.prefix_bits <= (local.address.sa.any.sa_family == AF_INET ? 32u : 128u);
}

bool
plan_file_read(FILE *from, struct plan_file *file)
{
	char line[LINE_BYTES];
	unsigned int version;

	if (fscanf(from, "addresses %u %" SCNu32 " ", &version, &file->plan.node_id) != 2
	    || version != 1)
		return false;
	while (fgets(line, sizeof line, from) != nullptr) {
		const bool is_valid = node_read(line, file) || entry_read(line, file)
		    || local_read(line, file);

		if (!is_valid)
			return false;
	}
	return true;
}
