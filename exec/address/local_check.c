/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <inttypes.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/clock.h>
#include "exec/address/local_check.h"
#include "exec/address/local_self.h"
#include "exec/address/local_why.h"
#include "exec/address/plan_file.h"
#include "exec/os/state_file.h"

struct local_check {
	const struct config *config;
	const char *file;
	struct config_reports *reports;
	struct machine machine;
	struct resolve_answer answers[CONFIG_LINKS_MAX][CONFIG_NODES_MAX];
	struct plan plan;
	bool has_plan;
};

static void
on_answer(void *answer, void *question)
{
	*(struct resolve_answer *) answer = ((struct resolve_question *) question)->answer;
}

/* What has not answered in time keeps the error EAI_AGAIN. */
static void
answers_wait(const struct work_queue *queue)
{
	uint64_t end_ns = clock_now_ns() + LOCAL_CHECK_SECONDS * SEC_NS, now_ns;

	while (work_next(queue, nullptr) != nullptr && (now_ns = clock_now_ns()) < end_ns)
		(void) work_report((int) ((end_ns - now_ns) / MS_NS) + 1);
}

static void
names_resolve(struct local_check *c, uint32_t link)
{
	const struct config *config = c->config;
	struct resolve_answer *answers = c->answers[link];
	/* Names of one link that hang must not take the time of the next link. */
	static struct work_queue queues[CONFIG_LINKS_MAX];

	for (size_t i = 0; i < config->node_count; i++) {
		const char *text = config->nodes[i].address[link];

		if (resolve_numeric(text, CONFIG_IP_64, &answers[i].address[0]))
			answers[i].count = 1;
		if (answers[i].count > 0 || text[0] == '\0')
			continue;
		answers[i].error = EAI_AGAIN;
		(void) resolve_ask(&queues[link], text, CONFIG_IP_64, on_answer, &answers[i]);
	}
	answers_wait(&queues[link]);
	for (size_t i = 0; i < config->node_count; i++) {
		work_abandon(&answers[i]);
		if (answers[i].error != 0)
			config_report(c->reports, CONFIG_WARNING, c->file, config->nodes[i].line,
			    "nodelist.node.ring%" PRIu32 "_addr: the name '%s' does not resolve "
			    "now: %s", link, config->nodes[i].address[link],
			    gai_strerror(answers[i].error));
	}
}

static void
peers_check(const struct local_check *c, const struct local_found *found)
{
	const struct config *config = c->config;
	char why[LOCAL_WHY_MAX];

	for (size_t i = 0; i < config->node_count; i++) {
		if (i != found->index && why_peer(why, config, c->answers[found->link], found, i))
			config_report(c->reports, CONFIG_WARNING, c->file, config->nodes[i].line,
			    "nodelist.node.ring%" PRIu32 "_addr: %s", found->link, why);
	}
}

/* The address was found.  Returns true if no frames can be sent from it. */
static bool
group_fails(const struct config *config, const struct local_found *found, char why[LOCAL_WHY_MAX])
{
	if (why_group(why, config, found))
		return true;
	if (config->transport == CONFIG_TRANSPORT_UDP
	    && found->address.sa.any.sa_family == AF_INET6 && machine_is_loopback(&found->address))
		why_add(why, "IPv6 multicast does not work on a loopback interface; allowed: "
		    "transport udpu, or an IPv4 address");
	return why[0] != '\0';
}

/* One link of the node that was found.  Only the first link can end the daemon. */
static int
link_check(const struct local_check *c, uint32_t link)
{
	const struct config *config = c->config;
	const struct plan *self = &c->plan;
	const struct local_found found = self->link[link].local[0];
	const int r = self->link[link].count > 0 ? 0 : -EAGAIN;
	char why[LOCAL_WHY_MAX];

	memcpy(why, self->link[link].why, sizeof why);
	if (r == 0)
		peers_check(c, &found);
	if (r == 0 && !group_fails(config, &found, why))
		return 0;
	if (r == 0 && link == config_first_link(config)) {
		config_report(c->reports, CONFIG_ERROR, c->file, config->link[link].line, "%s",
		    why);
		return -EINVAL;
	}
	config_report(c->reports, CONFIG_WARNING, c->file, config->node_count > 0
	    ? config->nodes[self->index].line : config->link[link].line, "link %" PRIu32
	    " of node %" PRIu32 " would be down now: %s", link, self->node_id, why);
	return 0;
}

static struct plan_input
input_make(const struct local_check *c)
{
	struct plan_input input = { .config = c->config, .machine = &c->machine,
	    .answered = c->config->links };

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		input.answers[link] = c->answers[link];
	return input;
}

static bool
has_address(const struct plan *plan)
{
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		if (plan->link[link].count > 0)
			return true;
	return false;
}

static int
links_check(struct local_check *c)
{
	const struct config *config = c->config;
	const struct plan_input input = input_make(c);
	unsigned int line = config->node_count > 0 ? 0 : config->link[0].line;
	const char *key = config->node_count > 0 ? "nodelist" : "totem.interface.bindnetaddr";
	char why[LOCAL_WHY_MAX];
	int r;

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		names_resolve(c, link);
	r = plan_make(&input, &c->plan, why);
	c->has_plan = r == 0;
	if (r == 0 && !has_address(&c->plan)) {
		config_report(c->reports, CONFIG_WARNING, c->file, line, "%s: the daemon would "
		    "run alone on this machine now, as node %" PRIu32 ": %s", key, c->plan.node_id,
		    why);
		return 0;
	}
	if (r == -EAGAIN)
		config_report(c->reports, CONFIG_WARNING, c->file, line, "%s: the daemon would "
		    "wait on this machine now: %s", key, why);
	else if (why[0] != '\0')
		config_report(c->reports, r < 0 ? CONFIG_ERROR : CONFIG_WARNING, c->file, line,
		    "%s: %s", key, why);
	for (uint32_t link = 0; r == 0 && link < CONFIG_LINKS_MAX; link++) {
		if (local_has_link(config, c->plan.index, link))
			r = link_check(c, link);
	}
	return r;
}

int
local_check(const struct config *config, const char *file, const char *state_dir,
    struct config_reports *reports, struct local_check **ret_check)
{
	struct local_check *c = calloc(1, sizeof *c);
	char why[LOCAL_WHY_MAX];
	int r;

	*ret_check = c;
	if (c == nullptr) {
		config_report(reports, CONFIG_WARNING, file, 0, "this machine's addresses were not "
		    "checked: %s", strerror(ENOMEM));
		return 0;
	}
	c->config = config;
	c->file = file;
	c->reports = reports;
	r = machine_read(&c->machine);
	if (r < 0) {
		why_unread(why, r);
		config_report(reports, CONFIG_WARNING, file, 0, "the daemon would wait on this "
		    "machine now: %s", why);
	}
	local_self_recall(state_dir, &c->machine);
	return r < 0 ? -EAGAIN : links_check(c);
}

bool
local_check_start(const struct local_check *c, struct plan_view *ret_view)
{
	*ret_view = (struct plan_view) { .config = c->config, .plan = &c->plan };
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		ret_view->answers[link] = c->answers[link];
	return c->has_plan;
}

uint32_t
local_check_id(const struct local_check *c, const struct config *config, size_t index)
{
	const uint64_t written = config->nodes[index].node_id;
	uint32_t id = written != CONFIG_UNSET ? (uint32_t) written : 0;

	if (c == nullptr)
		return id;
	if (c->has_plan)
		return c->plan.ids[index];
	(void) local_node_id(config, c->answers[0], index, nullptr, &id);
	return id;
}

/* A reload does not look up the names that the daemon knows. */
static bool
reload_plan(struct local_check *c, const struct plan_file *used)
{
	struct plan_input input = input_make(c);
	char why[LOCAL_WHY_MAX];

	if ((c->config->node_count == 0) != (used->config.node_count == 0))
		return false;
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		for (size_t i = 0; i < c->config->node_count; i++) {
			const char *text = c->config->nodes[i].address[link];
			const int at = plan_entry_find(&used->config, link, text);

			if (at >= 0)
				c->answers[link][i] = used->answers[link][at];
		}
	}
	input.used_config = &used->config;
	input.used = &used->plan;
	input.is_alone = used->config.node_count == 1;
	return plan_make(&input, &c->plan, why) == 0 && !c->plan.is_removed;
}

bool
local_check_reload(struct local_check *c, const char *run_dir, struct plan_view *ret_view)
{
	struct plan_file *used;
	char path[STATE_PATH_MAX];
	FILE *from;

	(void) snprintf(path, sizeof path, "%s/" PLAN_FILE_NAME, run_dir);
	from = fopen(path, "re");
	if (from == nullptr)
		return false;
	used = calloc(1, sizeof *used);
	c->has_plan = used != nullptr && plan_file_read(from, used) && reload_plan(c, used);
	free(used);
	(void) fclose(from);
	return local_check_start(c, ret_view);
}
