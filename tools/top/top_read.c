/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "tools/common/patience.h"
#include "tools/top/top.h"

/* Not in the distribution's libcfg, with which this program also starts, to say so. */
#pragma weak corosync_cfg_nodes_get
#pragma weak corosync_cfg_links_get

#define CLIENTS		"stats.ipcs.service"
#define SERVICES	"runtime.services."

/* --- connections --- */

static void
on_quorum(quorum_handle_t handle, uint32_t quorate, struct quorum_ring_id ring, uint32_t,
    const uint32_t *)
{
	union { const void *context; struct source *source; } to = { .context = nullptr };

	(void) quorum_context_get(handle, &to.context);
	to.source->quorate = quorate != 0;
	to.source->ring = ring;
}

/* Without the quorum engine the rest is still worth seeing.  A node in doubt holds its first event
 * back, and is shown without quorum until then. */
static void
quorum_open(struct source *source)
{
	quorum_model_v1_data_t model = { .model = QUORUM_MODEL_V1, .quorum_notify_fn = on_quorum };

	if (quorum_model_initialize(&source->quorum, QUORUM_MODEL_V1,
	    (quorum_model_data_t *) (void *) &model, &source->quorum_type,
	    nullptr) != CS_OK) {
		source->quorum = 0;
		return;
	}
	if (quorum_context_set(source->quorum, source) == CS_OK
	    && quorum_trackstart(source->quorum, CS_TRACK_CHANGES) == CS_OK)
		return;
	(void) quorum_finalize(source->quorum);
	source->quorum = 0;
}

static cs_error_t
source_open(struct source *source)
{
	cs_error_t error;

	PATIENCE_RETRY(error, cmap_initialize(&source->keys));
	if (error == CS_OK)
		error = cmap_initialize_map(&source->stats, CMAP_MAP_STATS);
	if (error == CS_OK)
		error = corosync_cfg_initialize(&source->cfg, nullptr);
	if (error != CS_OK)
		return error;
	PATIENCE_RETRY(error, cpg_initialize(&source->cpg, nullptr));
	if (error != CS_OK)
		source->cpg = 0;	/* the engine may be unloaded */
	quorum_open(source);
	if (source->quorum_type == QUORUM_FREE)
		return CS_OK;
	if (votequorum_initialize(&source->votes, nullptr) != CS_OK)
		source->votes = 0;	/* the provider may be another one */
	return CS_OK;
}

void
source_close(struct source *source)
{
	/* The libraries refuse the handle 0. */
	(void) cmap_finalize(source->keys);
	(void) cmap_finalize(source->stats);
	(void) corosync_cfg_finalize(source->cfg);
	(void) cpg_finalize(source->cpg);
	(void) quorum_finalize(source->quorum);
	(void) votequorum_finalize(source->votes);
	memset(source, 0, sizeof *source);
}

/* --- keys --- */

static bool
number_get(cmap_handle_t map, const char *key, uint64_t *ret_number)
{
	union { uint8_t u8; uint16_t u16; uint32_t u32; uint64_t u64; uint8_t bytes[8]; } value;
	size_t len = sizeof value;

	value.u64 = 0;
	if (cmap_get(map, key, &value, &len, nullptr) != CS_OK)
		return false;
	*ret_number = len == 8 ? value.u64 : len == 4 ? value.u32 : len == 2 ? value.u16 : value.u8;
	return true;
}

static void
latency_get(cmap_handle_t stats, struct view *view)
{
	char key[64];

	view->has_latency = number_get(stats, "stats.latency.samples", &view->latency_samples)
	    && number_get(stats, "stats.latency.sum_us", &view->latency_sum_us)
	    && number_get(stats, "stats.latency.longer", &view->latency_longer);
	for (unsigned int i = 0; view->has_latency && i < LATENCY_BUCKETS; i++) {
		(void) snprintf(key, sizeof key, "stats.latency.us_%08u", 1u << i);
		view->has_latency = number_get(stats, key, &view->latency[i]);
	}
}

static void
services_get(cmap_handle_t keys, struct view *view)
{
	static const char end[] = ".service_id";
	char key[CMAP_KEYNAME_MAXLEN + 1];
	cmap_iter_handle_t iter;
	uint64_t id;

	if (cmap_iter_init(keys, SERVICES, &iter) != CS_OK)
		return;
	while (view->service_count < sizeof view->service / sizeof view->service[0]
	    && cmap_iter_next(keys, iter, key, nullptr, nullptr) == CS_OK) {
		struct service *service = &view->service[view->service_count];
		size_t len = strlen(key);

		if (len < sizeof end || strcmp(key + len - strlen(end), end) != 0
		    || !number_get(keys, key, &id))
			continue;
		key[len - strlen(end)] = '\0';
		service->id = (uint32_t) id;
		(void) snprintf(service->name, sizeof service->name, "%.*s",
		    (int) sizeof service->name - 1, key + strlen(SERVICES));
		view->service_count++;
	}
	(void) cmap_iter_finalize(keys, iter);
}

static uint64_t
client_number(cmap_handle_t stats, const char *prefix, const char *name)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	uint64_t number = 0;

	(void) snprintf(key, sizeof key, "%s%s", prefix, name);
	(void) number_get(stats, key, &number);
	return number;
}

/* The key is "stats.ipcs.serviceID.PID.0xN.procname", and is overwritten. */
static bool
client_get(cmap_handle_t stats, char *key, struct client *client)
{
	static const char last[] = "procname";
	size_t len = strlen(key);

	if (len <= strlen(last) || strcmp(key + len - strlen(last), last) != 0
	    || sscanf(key, CLIENTS "%" SCNu32 ".%" SCNu32 ".%" SCNx64 ".", &client->service,
	    &client->pid, &client->connection) != 3)
		return false;
	(void) key_text_get(stats, key, client->name, sizeof client->name);
	key[len - strlen(last)] = '\0';
	client->requests = client_number(stats, key, "requests");
	client->events = client_number(stats, key, "dispatched");
	client->unread_bytes = client_number(stats, key, "unread_bytes");
	client->refusals = client_number(stats, key, "flow_control_count");
	client->refused = (uint32_t) client_number(stats, key, "flow_control");
	return true;
}

/* Makes room for another element when `count` is a power of two. */
static void *
grow(void *array, size_t count, size_t size)
{
	return count == 0 || (count & (count - 1)) == 0
	    ? reallocarray(array, count == 0 ? 1 : 2 * count, size) : array;
}

int
client_order(const void *a, const void *b)
{
	const struct client *x = a, *y = b;

	return x->connection < y->connection ? -1 : x->connection > y->connection;
}

static cs_error_t
clients_get(cmap_handle_t stats, struct view *view)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	cmap_iter_handle_t iter;
	cs_error_t error = cmap_iter_init(stats, CLIENTS, &iter);

	if (error != CS_OK)
		return error;
	while ((error = cmap_iter_next(stats, iter, key, nullptr, nullptr)) == CS_OK) {
		struct client client = {}, *more;

		if (!client_get(stats, key, &client) || client.pid == (uint32_t) getpid())
			continue;
		more = grow(view->client, view->client_count, sizeof *more);
		if (more == nullptr) {
			error = CS_ERR_NO_MEMORY;
			break;
		}
		view->client = more;
		more[view->client_count++] = client;
	}
	(void) cmap_iter_finalize(stats, iter);
	if (view->client_count > 0)
		qsort(view->client, view->client_count, sizeof view->client[0], client_order);
	return error == CS_ERR_NO_SECTIONS ? CS_OK : error;
}

/* --- groups --- */

static int
group_order(const struct cpg_name *a, const struct cpg_name *b)
{
	size_t least = a->length < b->length ? a->length : b->length;
	int order = memcmp(a->value, b->value, least);

	return order != 0 ? order : a->length < b->length ? -1 : a->length > b->length;
}

static int
member_order(const void *a, const void *b)
{
	const struct group_member *x = a, *y = b;
	int order = group_order(&x->group, &y->group);

	if (order == 0)
		order = x->node_id < y->node_id ? -1 : x->node_id > y->node_id;
	return order != 0 ? order : x->pid < y->pid ? -1 : x->pid > y->pid;
}

/* While the nodes synchronise there is no list, and the rest is worth seeing. */
static cs_error_t
groups_get(cpg_handle_t cpg, struct view *view)
{
	struct cpg_iteration_description_t entry;
	cpg_iteration_handle_t iteration;

	if (cpg == 0
	    || cpg_iteration_initialize(cpg, CPG_ITERATION_ALL, nullptr, &iteration) != CS_OK)
		return CS_OK;
	while (cpg_iteration_next(iteration, &entry) == CS_OK) {
		struct group_member *more = grow(view->member, view->member_count, sizeof *more);

		if (more == nullptr) {
			(void) cpg_iteration_finalize(iteration);
			return CS_ERR_NO_MEMORY;
		}
		view->member = more;
		if (entry.group.length > CPG_MAX_NAME_LENGTH)
			entry.group.length = CPG_MAX_NAME_LENGTH;
		more[view->member_count++] = (struct group_member) { entry.group, entry.nodeid,
		    entry.pid };
	}
	(void) cpg_iteration_finalize(iteration);
	if (view->member_count > 0)
		qsort(view->member, view->member_count, sizeof view->member[0], member_order);
	return CS_OK;
}

size_t
view_group(const struct view *view, size_t first)
{
	size_t end = first + 1;

	while (end < view->member_count
	    && group_order(&view->member[first].group, &view->member[end].group) == 0)
		end++;
	return end - first;
}

static void
silences_get(const struct source *source, struct view *view)
{
	char key[64];

	(void) number_get(source->keys, "runtime.config.totem.silence_timeout",
	    &view->silence_limit_ms);
	for (size_t i = 0; i < view->node_count; i++) {
		(void) snprintf(key, sizeof key, "stats.knet.node%u.link%u.silence_max",
		    view->node[i].nodeid, view->link[0].link);
		(void) number_get(source->stats, key, &view->silence_us[i]);
	}
}

/* A device that is configured has votes, even if its program does not run. */
static void
device_get(const struct source *source, struct view *view)
{
	struct votequorum_info info;

	if (votequorum_getinfo(source->votes, view->own_id, &info) != CS_OK)
		return;
	view->has_device = info.qdevice_votes > 0;
	view->device_votes = (info.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0;
}

/* --- all --- */

static cs_error_t
links_get(const struct source *source, struct view *view)
{
	size_t count = 0;
	cs_error_t error = corosync_cfg_links_get(source->cfg, VIEW_LINKS_MAX, &count, view->link);

	if (error != CS_OK)
		return error;
	for (size_t i = 0; i < count && i < VIEW_LINKS_MAX; i++) {
		const corosync_cfg_node_t *node = view_node(view, view->link[i].nodeid);

		if (node != nullptr && !node->local)
			view->link[view->link_count++] = view->link[i];
	}
	return CS_OK;
}

static cs_error_t
view_fill(struct source *source, struct view *view)
{
	cs_error_t error;

	view->time_ns = clock_now_ns();
	for (enum count i = 0; i < COUNT_COUNT; i++)
		view->known[i] = number_get(source->stats, count_info[i].key, &view->count[i]);
	(void) key_text_get(source->stats, "stats.srp.window_limit", view->limit,
	    sizeof view->limit);
	latency_get(source->stats, view);
	(void) key_text_get(source->keys, "totem.cluster_name", view->cluster,
	    sizeof view->cluster);
	services_get(source->keys, view);
	witness_keys_read(source->keys, &view->witness);
	view->newer_version = 0;
	(void) cmap_get_uint64(source->keys, "runtime.config.newer_version", &view->newer_version);
	error = corosync_cfg_local_get(source->cfg, &view->own_id);
	if (error == CS_OK)
		error = corosync_cfg_nodes_get(source->cfg, nullptr, VIEW_NODES_MAX,
		    &view->node_count, view->node);
	if (view->node_count > VIEW_NODES_MAX)
		view->node_count = VIEW_NODES_MAX;
	if (error == CS_OK)
		error = links_get(source, view);
	silences_get(source, view);
	device_get(source, view);
	health_read(source->stats, view->node, view->node_count, view->link[0].link, &view->health);
	if (error == CS_OK && source->quorum != 0
	    && quorum_dispatch(source->quorum, CS_DISPATCH_ALL) == CS_OK) {
		view->has_quorum = true;
		view->has_provider = source->quorum_type != QUORUM_FREE;
		view->quorate = source->quorate;
		view->ring = source->ring;
	}
	if (error == CS_OK)
		error = groups_get(source->cpg, view);
	return error == CS_OK ? clients_get(source->stats, view) : error;
}

cs_error_t
view_read(struct source *source, struct view **ret_view)
{
	struct view *view = calloc(1, sizeof *view);
	cs_error_t error = view == nullptr ? CS_ERR_NO_MEMORY : CS_OK;

	if (error == CS_OK && source->keys == 0)
		error = source_open(source);
	if (error == CS_OK)
		error = view_fill(source, view);
	if (error != CS_OK) {
		source_close(source);
		view = view_free(view);
	}
	*ret_view = view;
	return error;
}

struct view *
view_free(struct view *view)
{
	if (view != nullptr) {
		free(view->member);
		free(view->client);
		free(view);
	}
	return nullptr;
}

const char *
view_service(const struct view *view, uint32_t id, char text[NAME_BYTES])
{
	for (size_t i = 0; i < view->service_count; i++) {
		if (view->service[i].id == id)
			return view->service[i].name;
	}
	(void) snprintf(text, NAME_BYTES, "%" PRIu32, id);
	return text;
}

const corosync_cfg_node_t *
view_node(const struct view *view, uint32_t node_id)
{
	for (size_t i = 0; i < view->node_count; i++) {
		if (view->node[i].nodeid == node_id)
			return &view->node[i];
	}
	return nullptr;
}
