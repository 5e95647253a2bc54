/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The text format of Prometheus, version 0.0.4, which the textfile collector of its node exporter
 * reads.  All metrics begin with "corosync_".  Clients are summed up by program and service,
 * because a label with process ids would make new series without end.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/util/escape.h>
#include "tools/top/top.h"

#define LABEL_BYTES	(4 * CPG_MAX_NAME_LENGTH + 1)

static void
head(FILE *to, const char *name, const char *type, const char *help)
{
	(void) fprintf(to, "# HELP corosync_%s %s\n", name, help);
	(void) fprintf(to, "# TYPE corosync_%s %s\n", name, type);
}

/* Two texts that differ stay different here: Prometheus refuses a file with equal series. */
static void
label(FILE *to, const char *name, const void *text, size_t len)
{
	char plain[LABEL_BYTES];

	(void) text_escape(TEXT_DOUBLE_BACKSLASHES, text, len, plain, sizeof plain);
	(void) fprintf(to, "%s=\"", name);
	for (const char *at = plain; *at != '\0'; at++)
		(void) fprintf(to, *at == '\\' || *at == '"' ? "\\%c" : "%c", *at);
	(void) fputc('"', to);
}

static void
counts(FILE *to, const struct view *view)
{
	const struct count_info *named = nullptr;
	const char *told = "";

	for (enum count i = 0; i < COUNT_COUNT; i++) {
		const struct count_info *info = &count_info[i];

		if (info->help != nullptr)
			named = info;
		if (!view->known[i] || named == nullptr)
			continue;
		if (strcmp(told, info->metric) != 0)
			head(to, info->metric, i < COUNT_ROTATION ? "counter" : "gauge",
			    named->help);
		told = info->metric;
		(void) fprintf(to, "corosync_%s", info->metric);
		if (info->label != nullptr)
			(void) fprintf(to, "{%s}", info->label);
		if (info->per_second > 0)
			(void) fprintf(to, " %.6f\n", (double) view->count[i] / info->per_second);
		else
			(void) fprintf(to, " %" PRIu64 "\n", view->count[i]);
	}
}

static void
latency(FILE *to, const struct view *view)
{
	static const char name[] = "message_latency_seconds";
	uint64_t sum = 0;

	if (!view->has_latency)
		return;
	head(to, name, "histogram",
	    "Time from sending to delivery of messages of this node; a sample of them.");
	for (unsigned int i = 0; i < LATENCY_BUCKETS; i++) {
		sum += view->latency[i];
		(void) fprintf(to, "corosync_%s_bucket{le=\"%.6f\"} %" PRIu64 "\n", name,
		    (double) (UINT64_C(1) << i) / 1e6, sum);
	}
	/* The daemon may have counted more between two answers. */
	sum += view->latency_longer;
	(void) fprintf(to, "corosync_%s_bucket{le=\"+Inf\"} %" PRIu64 "\ncorosync_%s_sum %.6f\n"
	    "corosync_%s_count %" PRIu64 "\n", name, sum, name, (double) view->latency_sum_us / 1e6,
	    name, sum);
}

static void
witness(FILE *to, const struct witness_keys *keys)
{
	static const char *const about[][2] = {
		{ "witness_in_effect", "1: the cluster uses a witness (shared storage) to break "
		    "ties." },
		{ "witness_usable", "1: this node can use the witness." },
		{ "witness_protects", "1: either half of the nodes would stay quorate if the other "
		    "half failed now." },
		{ "witness_has_vote", "1: this partition has exactly half of the votes, and the "
		    "witness votes for it." },
	};
	const bool value[] = { keys->in_effect, keys->usable, keys->protects, keys->has_vote };

	for (size_t i = 0; keys->exists && i < sizeof about / sizeof about[0]; i++) {
		head(to, about[i][0], "gauge", about[i][1]);
		(void) fprintf(to, "corosync_%s %d\n", about[i][0], value[i]);
	}
}

/* --- nodes, links and groups --- */

static void
nodes(FILE *to, const struct view *view)
{
	static const char name[] = "node_round_trip_seconds";
	static const char *const about[][2] = {
		{ "node_member", "1: the node is in the same membership as this node." },
		{ "node_heard", "1: this node receives packets from the node." },
	};

	for (size_t i = 0; i < sizeof about / sizeof about[0]; i++) {
		head(to, about[i][0], "gauge", about[i][1]);
		for (size_t k = 0; k < view->node_count; k++) {
			const corosync_cfg_node_t *node = &view->node[k];
			const bool value[] = { node->member, node->connected };

			(void) fprintf(to, "corosync_%s{node=\"%u\",", about[i][0], node->nodeid);
			label(to, "name", node->name, strlen(node->name));
			(void) fprintf(to, "} %d\n", value[i] || node->local);
		}
	}
	head(to, name, "gauge", "Round trip to the node, when it is known.");
	for (size_t i = 0; i < view->node_count; i++) {
		const corosync_cfg_node_t *node = &view->node[i];

		if (node->local || node->round_trip_ns == 0)
			continue;
		(void) fprintf(to, "corosync_%s{node=\"%u\",", name, node->nodeid);
		label(to, "name", node->name, strlen(node->name));
		(void) fprintf(to, "} %.6f\n", (double) node->round_trip_ns / 1e9);
	}
}

static void
faults(FILE *to, const struct view *view)
{
	static const char *const about[][2] = {
		{ "node_sick", "2: the node is degraded and delays messages; 1: the node or the "
		    "path to it is degraded." },
		{ "node_bypassed", "1: the token skips the node, because it is unresponsive." },
		{ "node_bridged", "1: packets reach the node only through a relay node." },
	};

	for (size_t i = 0; i < sizeof about / sizeof about[0]; i++) {
		head(to, about[i][0], "gauge", about[i][1]);
		for (size_t k = 0; k < view->health.count; k++) {
			const struct health_node *node = &view->health.node[k];
			const int value[] = { node->sick, node->id == view->health.bypassed,
				node->bridge != 0 };

			(void) fprintf(to, "corosync_%s{node=\"%u\",", about[i][0], node->id);
			label(to, "name", view->node[k].name, strlen(view->node[k].name));
			(void) fprintf(to, "} %d\n", value[i]);
		}
	}
}

static void
links(FILE *to, const struct view *view)
{
	static const char *const about[][2] = {
		{ "link_connected", "1: the link to the node works in both directions." },
		{ "link_tx_connected", "1: packets to the member arrive over the link." },
		{ "link_rx_connected", "1: packets from the node arrive over the link." },
		{ "link_in_use", "1: messages for the node travel over the link." },
		{ "link_loss_ratio", "Packet loss on the link to the node, if it is significant." },
		{ "link_mtu_bytes", "Largest packet that is known to pass; 0: not known." },
		{ "link_round_trip_seconds", "Round trip over the link; 0: not known." },
	};

	for (size_t i = 0; i < sizeof about / sizeof about[0]; i++) {
		head(to, about[i][0], "gauge", about[i][1]);
		for (size_t k = 0; k < view->link_count; k++) {
			const corosync_cfg_link_t *link = &view->link[k];
			const char *name = view_node(view, link->nodeid)->name;
			const double value[] = { link->connected, link->tx_connected,
				link->rx_connected, link->in_use,
				link->loss_permille / 1e3, link->mtu,
				(double) (link->round_trip_ns / 1000) / 1e6 };

			(void) fprintf(to, "corosync_%s{node=\"%u\",", about[i][0], link->nodeid);
			label(to, "name", name, strlen(name));
			(void) fprintf(to, ",link=\"%u\"} %g\n", link->link, value[i]);
		}
	}
}

static void
groups(FILE *to, const struct view *view)
{
	size_t count;

	head(to, "group_members", "gauge", "Members of a process group on all nodes.");
	for (size_t at = 0; at < view->member_count; at += count) {
		const struct cpg_name *group = &view->member[at].group;

		count = view_group(view, at);
		(void) fprintf(to, "corosync_group_members{");
		label(to, "group", group->value, group->length);
		(void) fprintf(to, "} %zu\n", count);
	}
}

/* --- clients --- */

static int
program_order(const void *a, const void *b)
{
	const struct client *x = a, *y = b;
	int order = strcmp(x->name, y->name);

	return order != 0 ? order : x->service < y->service ? -1 : x->service > y->service;
}

/* Adds up the clients with the same program and service.  Returns how many sums there are. */
static size_t
programs_sum(const struct view *view, struct client *sum)
{
	size_t count = 0;

	memcpy(sum, view->client, view->client_count * sizeof *sum);
	qsort(sum, view->client_count, sizeof *sum, program_order);
	for (size_t i = 0; i < view->client_count; i++) {
		struct client client = sum[i];

		client.connection = 1;		/* from here on the number of connections */
		if (count == 0 || program_order(&sum[count - 1], &client) != 0) {
			sum[count++] = client;
			continue;
		}
		sum[count - 1].connection++;
		sum[count - 1].unread_bytes += client.unread_bytes;
		sum[count - 1].refused += client.refused;
	}
	return count;
}

static void
clients(FILE *to, const struct view *view)
{
	static const char *const name[] = { "clients", "client_unread_bytes", "clients_refused" };
	static const char *const help[] = { "Connections of programs.",
		"Bytes of events that wait because programs do not read them.",
		"Connections whose messages the daemon does not accept now." };
	struct client *sum = calloc(view->client_count + 1, sizeof *sum);
	size_t count = sum == nullptr || view->client_count == 0 ? 0 : programs_sum(view, sum);
	char text[NAME_BYTES];

	for (size_t i = 0; i < sizeof name / sizeof name[0]; i++) {
		head(to, name[i], "gauge", help[i]);
		for (size_t k = 0; k < count; k++) {
			const char *service = view_service(view, sum[k].service, text);
			const uint64_t value[] = { sum[k].connection, sum[k].unread_bytes,
				sum[k].refused };

			(void) fprintf(to, "corosync_%s{", name[i]);
			label(to, "program", sum[k].name, strlen(sum[k].name));
			(void) fputc(',', to);
			label(to, "service", service, strlen(service));
			(void) fprintf(to, "} %" PRIu64 "\n", value[i]);
		}
	}
	free(sum);
}

/* --- all --- */

void
metrics_write(FILE *to, const struct view *view)
{
	head(to, "up", "gauge", "1: the daemon answers.");
	(void) fprintf(to, "corosync_up %d\n", view != nullptr);
	if (view == nullptr)
		return;
	head(to, "cluster_info", "gauge", "Always 1; the labels name the cluster and this node.");
	(void) fprintf(to, "corosync_cluster_info{");
	label(to, "cluster", view->cluster, strlen(view->cluster));
	(void) fprintf(to, ",node=\"%" PRIu32 "\"} 1\n", view->own_id);
	if (view->has_quorum) {
		head(to, "quorate", "gauge", "1: this node has quorum.");
		(void) fprintf(to, "corosync_quorate %d\n", view->quorate);
	}
	if (view->has_device) {
		head(to, "quorum_device_voting", "gauge",
		    "1: the quorum device votes for this node.");
		(void) fprintf(to, "corosync_quorum_device_voting %d\n", view->device_votes);
	}
	witness(to, &view->witness);
	counts(to, view);
	latency(to, view);
	nodes(to, view);
	faults(to, view);
	links(to, view);
	groups(to, view);
	clients(to, view);
}

/* A collector that reads at any time sees the old file or the new one.  It reads files that end in
 * ".prom", and the new one does not while it is written. */
int
metrics_file(const char *path, const struct view *view)
{
	char *name;
	FILE *to;
	int fd, error;

	if (asprintf(&name, "%s.XXXXXX", path) < 0)
		return -ENOMEM;
	fd = mkstemp(name);
	to = fd < 0 ? nullptr : fdopen(fd, "w");
	if (to != nullptr)
		metrics_write(to, view);
	error = to == nullptr || fflush(to) != 0 || ferror(to) || fchmod(fd, 0644) != 0 ? errno : 0;
	if (fd >= 0 && (to != nullptr ? fclose(to) : close(fd)) != 0 && error == 0)
		error = errno;
	if (error == 0 && rename(name, path) != 0)
		error = errno;
	if (error != 0 && fd >= 0)
		(void) unlink(name);
	free(name);
	return -error;
}
