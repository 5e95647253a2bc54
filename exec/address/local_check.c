/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "exec/base/assert.h"
#include "exec/address/local.h"
#include "exec/address/local_check.h"
#include "exec/address/local_why.h"

#define MS_SECOND	1000

static int64_t
now_ms(void)
{
	struct timespec now;

	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return (int64_t) now.tv_sec * MS_SECOND + now.tv_nsec / 1000000;
}

/* What has not answered in time keeps the error EAI_AGAIN. */
static void
answers_wait(struct resolver *resolver, struct resolve_answer *answers, size_t count)
{
	int64_t end_ms = now_ms() + (int64_t) LOCAL_CHECK_SECONDS * MS_SECOND, left_ms;
	struct pollfd poller = { .fd = resolver_fd(resolver), .events = POLLIN };
	struct resolve_answer answer;

	while (count > 0 && (left_ms = end_ms - now_ms()) > 0) {
		(void) poll(&poller, 1, (int) left_ms);
		while (count > 0 && resolver_answer(resolver, &answer)) {
			answers[answer.tag] = answer;
			count--;
		}
	}
}

static void
names_resolve(const struct config *config, struct resolve_answer *answers)
{
	struct resolver *resolver = NULL;
	size_t asked_count = 0;

	for (size_t i = 0; i < config->node_count; i++) {
		const char *text = config->nodes[i].address[0];

		answers[i].error = EAI_AGAIN;
		if (resolve_numeric(text, CONFIG_IP_64, &answers[i].address[0])) {
			answers[i].count = 1;
			answers[i].error = 0;
		} else if (resolver != NULL || resolver_new(&resolver) == 0) {
			asked_count += resolver_ask(resolver, text, CONFIG_IP_64,
			    (uint32_t) i) == 0;
		}
	}
	if (resolver != NULL)
		answers_wait(resolver, answers, asked_count);
	resolver = resolver_free(resolver);
}

static void
peers_check(const struct config *config, const struct resolve_answer *answers,
    const struct local_found *found, const char *file, struct config_reports *reports)
{
	char why[LOCAL_WHY_MAX];

	for (size_t i = 0; i < config->node_count; i++) {
		if (i != found->index && why_peer(why, config, answers, found, i))
			config_report(reports, CONFIG_WARNING, file, config->nodes[i].line,
			    "nodelist.node.ring0_addr: %s", why);
	}
}

/* The address was found; can frames be sent from it? */
static int
group_check(const struct config *config, const struct local_found *found, const char *file,
    struct config_reports *reports)
{
	char why[LOCAL_WHY_MAX];

	if (why_group(why, config, found)) {
		config_report(reports, CONFIG_ERROR, file, config->link[0].line, "%s", why);
		return -EINVAL;
	}
	if (config->transport == CONFIG_TRANSPORT_UDP
	    && found->address.sa.any.sa_family == AF_INET6
	    && machine_is_loopback(&found->address)) {
		config_report(reports, CONFIG_ERROR, file, config->link[0].line, "IPv6 multicast does "
		    "not work on a loopback interface; allowed: transport udpu, or an IPv4 "
		    "address");
		return -EINVAL;
	}
	return 0;
}

int
local_check(const struct config *config, const char *file, struct config_reports *reports)
{
	struct resolve_answer *answers = calloc(CONFIG_NODES_MAX, sizeof *answers);
	struct machine *machine = calloc(1, sizeof *machine);
	unsigned int line = config->node_count > 0 ? 0 : config->link[0].line;
	const char *key = config->node_count > 0 ? "nodelist" : "totem.interface.bindnetaddr";
	struct local_found found;
	char why[LOCAL_WHY_MAX];
	int r;

	if (answers == NULL || machine == NULL) {
		config_report(reports, CONFIG_WARNING, file, 0, "this machine's addresses were not "
		    "looked at: %s", strerror(ENOMEM));
		free(answers);
		free(machine);
		return 0;
	}
	r = machine_read(machine);
	if (r < 0) {
		why_unread(why, r);
		config_report(reports, CONFIG_WARNING, file, 0, "the daemon would wait on this "
		    "machine now: %s", why);
		free(answers);
		free(machine);
		return -EAGAIN;
	}
	names_resolve(config, answers);
	for (size_t i = 0; i < config->node_count; i++) {
		if (answers[i].count == 0)
			config_report(reports, CONFIG_WARNING, file, config->nodes[i].line,
			    "nodelist.node.ring0_addr: the name '%s' does not resolve now: %s",
			    config->nodes[i].address[0], gai_strerror(answers[i].error));
	}
	r = local_find(config, machine, answers, &found, why);
	if (r == -EAGAIN)
		config_report(reports, CONFIG_WARNING, file, line, "%s: the daemon would wait on "
		    "this machine now: %s", key, why);
	else if (r < 0)
		config_report(reports, CONFIG_ERROR, file, line, "%s: %s", key, why);
	else if (why[0] != '\0')
		config_report(reports, CONFIG_WARNING, file, line, "%s: %s", key, why);
	if (r == 0) {
		peers_check(config, answers, &found, file, reports);
		r = group_check(config, &found, file, reports);
	}
	free(answers);
	free(machine);
	return r;
}
