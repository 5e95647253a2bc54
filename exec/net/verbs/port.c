/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Opens and closes a port, and the table that the daemon finds.
 */
#include <corosync/util/text.h>
#include "exec/net/verbs/port.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

static int __attribute__((format(printf, 3, 4)))
refuse(char why[VERBS_WHY_MAX], int error, const char *format, ...)
{
	struct text text = text_begin(why, VERBS_WHY_MAX);
	va_list arguments;

	va_start(arguments, format);
	text_addv(&text, format, arguments);
	va_end(arguments);
	if (error > 0)
		text_add(&text, ": %s", strerror(error));
	return error > 0 ? -error : -ENODEV;
}

/* In the heap, such a large block would leave a hole that small blocks of the libraries soon break
 * up, so each new port would make the heap larger. */
static struct verbs_port *
port_new(void)
{
	struct verbs_port *port = mmap(nullptr, sizeof *port, PROT_READ | PROT_WRITE,
	    MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (port == MAP_FAILED)
		return nullptr;
	return port;
}

static size_t
mtu_bytes(enum ibv_mtu mtu)
{
	return (size_t) 128 << mtu;	/* IBV_MTU_256 is 1 */
}

/* Finds the device that has the address. */
static int
device_find(struct verbs_port *port, const struct net_address *local, char why[VERBS_WHY_MAX])
{
	struct net_address bind = *local;
	char text[INET6_ADDRSTRLEN];
	const void *raw = &local->sa.v4.sin_addr;

	port->cm = cm_load();
	if (port->cm == nullptr)
		return refuse(why, 0, "librdmacm.so.1 cannot be loaded");
	port->events = port->cm->create_event_channel();
	if (port->events == nullptr)
		return refuse(why, errno, "librdmacm cannot start; is the kernel module rdma_ucm "
		    "loaded?");
	if (fcntl(port->events->fd, F_SETFL, O_NONBLOCK) < 0
	    || port->cm->create_id(port->events, &port->id, port, RDMA_PS_UDP) < 0)
		return refuse(why, errno, "librdmacm cannot create a connection identifier");
	if (local->sa.any.sa_family == AF_INET6) {
		raw = &local->sa.v6.sin6_addr;
		bind.sa.v6.sin6_port = 0;
	} else {
		bind.sa.v4.sin_port = 0;
	}
	if (inet_ntop(local->sa.any.sa_family, raw, text, sizeof text) == nullptr)
		text[0] = '\0';
	if (port->cm->bind_addr(port->id, &bind.sa.any) < 0 || port->id->verbs == nullptr) {
		cm_absent();
		port->has_device = true;	/* It may only have lost the address. */
		return refuse(why, 0, "no InfiniBand or RoCE device has the address %s", text);
	}
	if (!cm_take(port->id->verbs))
		return refuse(why, 0, "the device with the address %s was removed", text);
	port->has_device = true;
	return 0;
}

/* A device may have several entries for one address.  Frames must leave as RoCE version 2, because
 * routers and firewalls know it. */
static int
gid_find(struct verbs_port *port, const union ibv_gid *gid)
{
	int found = -1;

	for (uint32_t i = 0; i < 256; i++) {
		struct ibv_gid_entry entry;

		if (ibv_query_gid_ex(port->id->verbs, port->id->port_num, i, &entry, 0) != 0
		    || memcmp(&entry.gid, gid, sizeof *gid) != 0)
			continue;
		found = (int) i;
		if (entry.gid_type != IBV_GID_TYPE_ROCE_V1)
			break;
	}
	return found;
}

static int
device_ask(struct verbs_port *port, const struct net_address *local, char why[VERBS_WHY_MAX])
{
	struct ibv_port_attr attr;
	const char *device = ibv_get_device_name(port->id->verbs->device);
	const union ibv_gid *gid = &port->id->route.addr.addr.ibaddr.sgid;
	int index, r;

	(void) snprintf(port->info.name, sizeof port->info.name, "%.40s port %u", device,
	    (unsigned int) port->id->port_num);
	r = ibv_query_port(port->id->verbs, port->id->port_num, &attr);
	if (r != 0) {
		port->has_device = false;
		return refuse(why, r, "the state of %s cannot be read", port->info.name);
	}
	if (attr.state != IBV_PORT_ACTIVE) {
		cm_down_set(local, port->id->verbs, port->id->port_num);
		return refuse(why, 0, "%s is not active; its state is %s", port->info.name,
		    ibv_port_state_str(attr.state));
	}
	index = gid_find(port, gid);
	if (index < 0)
		return refuse(why, 0, "%s has no GID for the address", port->info.name);
	port->gid_index = (uint8_t) index;
	port->ethernet = attr.link_layer == IBV_LINK_LAYER_ETHERNET;
	port->info.frame_bytes_max = (uint32_t) (mtu_bytes(attr.active_mtu) - VERBS_HEADER_BYTES);
	port->info.place.lid = attr.lid;
	memcpy(port->info.place.gid, gid->raw, sizeof port->info.place.gid);
	return 0;
}

/* The daemon starts other programs.  A child must not get these pages: the device would then write
 * to the copy of one of the two. */
static int
memory_register(struct verbs_port *port, char why[VERBS_WHY_MAX])
{
	size_t slots = SEND_SLOTS + port->receive.slot_count;
	void *memory;

	port->slot_bytes = (SLOT_HEAD_BYTES + port->info.frame_bytes_max + 63) & ~(size_t) 63;
	port->memory_bytes = slots * port->slot_bytes;
	memory = mmap(nullptr, port->memory_bytes, PROT_READ | PROT_WRITE,
	    MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (memory == MAP_FAILED)
		return refuse(why, errno, "there is no memory for packet buffers");
	port->memory = memory;
	(void) madvise(memory, port->memory_bytes, MADV_DONTFORK);
	port->send.memory = port->memory;
	port->receive.memory = port->memory + SEND_SLOTS * port->slot_bytes;
	port->region = ibv_reg_mr(port->domain, memory, port->memory_bytes,
	    (unsigned int) IBV_ACCESS_LOCAL_WRITE);
	if (port->region == nullptr)
		return refuse(why, errno, "%s cannot register %zu bytes of memory; the limit of "
		    "locked memory must allow them", port->info.name, port->memory_bytes);
	return 0;
}

/* Short frames can travel inside their requests.  Some devices refuse a queue pair that wants more
 * room for that than they have, and do not say how much they have. */
static int
queue_pair_make(struct verbs_port *port)
{
	static const uint32_t inline_bytes[] = { 128, 64, 0 };

	for (size_t i = 0; i < sizeof inline_bytes / sizeof inline_bytes[0]; i++) {
		struct ibv_qp_init_attr init = {
			.qp_type = IBV_QPT_UD, .send_cq = port->send.completions,
			.recv_cq = port->receive.completions,
			.cap = { .max_send_wr = SEND_REQUESTS, .max_send_sge = 1,
			    .max_recv_wr = (uint32_t) port->receive.slot_count,
			    .max_recv_sge = 1, .max_inline_data = inline_bytes[i] },
		};

		if (port->cm->create_qp(port->id, port->domain, &init) == 0) {
			port->send.inline_bytes_max = init.cap.max_inline_data;
			return 0;
		}
	}
	return errno > 0 ? -errno : -EINVAL;
}

static int
queues_make(struct verbs_port *port, char why[VERBS_WHY_MAX])
{
	struct ibv_context *device = port->id->verbs;
	struct ibv_qp_init_attr init;
	struct ibv_qp_attr attr;
	int r;

	port->receive.channel = ibv_create_comp_channel(device);
	if (port->receive.channel == nullptr
	    || fcntl(port->receive.channel->fd, F_SETFL, O_NONBLOCK) < 0)
		return refuse(why, errno, "%s cannot create a completion channel", port->info.name);
	port->receive.completions = ibv_create_cq(device, (int) port->receive.slot_count, nullptr,
	    port->receive.channel, 0);
	port->send.completions = ibv_create_cq(device, (int) SEND_REQUESTS, nullptr, nullptr, 0);
	if (port->receive.completions == nullptr || port->send.completions == nullptr)
		return refuse(why, errno, "%s cannot create a completion queue", port->info.name);
	r = queue_pair_make(port);
	if (r < 0)
		return refuse(why, -r, "%s cannot create a queue pair", port->info.name);
	if (ibv_query_qp(port->id->qp, &attr, IBV_QP_QKEY, &init) != 0)
		return refuse(why, errno, "%s does not report the key of the queue pair",
		    port->info.name);
	if (init.cap.max_inline_data < port->send.inline_bytes_max)
		port->send.inline_bytes_max = init.cap.max_inline_data;
	port->info.place.queue_pair = port->id->qp->qp_num;
	port->info.place.key = attr.qkey;
	port->info.fd = port->receive.channel->fd;
	return 0;
}

static size_t
receive_slots(const struct verbs_port *port)
{
	struct ibv_device_attr attr;
	size_t most = RECEIVE_SLOTS;

	if (ibv_query_device(port->id->verbs, &attr) != 0)
		return most;
	if (attr.max_qp_wr > 0 && (size_t) attr.max_qp_wr < most)
		most = (size_t) attr.max_qp_wr;
	if (attr.max_cqe > 0 && (size_t) attr.max_cqe < most)
		most = (size_t) attr.max_cqe;
	return most;
}

static void
port_close(struct verbs_port *port)
{
	/* A queue pair cannot be destroyed while it belongs to a group. */
	if (port->join_tried)
		(void) port->cm->leave_multicast(port->id, &port->group.sa.any);
	if (port->id != nullptr && port->id->qp != nullptr)
		port->cm->destroy_qp(port->id);
	port_routes_clear(port, /* all= */ true);
	port_routes_destroy(port);
	if (port->receive.events > 0)
		ibv_ack_cq_events(port->receive.completions, port->receive.events);
	if (port->send.completions != nullptr)
		(void) ibv_destroy_cq(port->send.completions);
	if (port->receive.completions != nullptr)
		(void) ibv_destroy_cq(port->receive.completions);
	if (port->receive.channel != nullptr)
		(void) ibv_destroy_comp_channel(port->receive.channel);
	if (port->region != nullptr)
		(void) ibv_dereg_mr(port->region);
	if (port->domain != nullptr)
		(void) ibv_dealloc_pd(port->domain);
	if (port->id != nullptr)
		(void) port->cm->destroy_id(port->id);
	if (port->events != nullptr)
		port->cm->destroy_event_channel(port->events);
	if (port->has_device)
		cm_rest();
	else
		cm_forget();
	if (port->memory != nullptr)
		(void) munmap(port->memory, port->memory_bytes);
	(void) munmap(port, sizeof *port);
}

static int
port_begin(struct verbs_port *port, const struct verbs_config *config, char why[VERBS_WHY_MAX])
{
	int r = device_find(port, config->local, why);

	if (r == 0 && port_events_begin(port) < 0)
		r = refuse(why, errno, "the events of the device cannot be read");
	if (r == 0)
		r = device_ask(port, config->local, why);
	if (r < 0)
		return r;
	port->receive.slot_count = receive_slots(port);
	port->domain = ibv_alloc_pd(port->id->verbs);
	if (port->domain == nullptr)
		return refuse(why, errno, "%s cannot create a protection domain", port->info.name);
	r = memory_register(port, why);
	if (r == 0)
		r = queues_make(port, why);
	if (r < 0)
		return r;
	r = port_receive_begin(port);
	return r < 0 ? refuse(why, -r, "%s cannot receive", port->info.name) : 0;
}

static int
port_open(const struct verbs_config *config, struct verbs_port **ret_port,
    char why[VERBS_WHY_MAX])
{
	struct verbs_port *port;
	int r;

	cm_tend();
	if (cm_is_down(config->local))
		return -EAGAIN;
	port = port_new();
	if (port == nullptr)
		return refuse(why, ENOMEM, "there is no memory for a port");
	port->session = config->session;
	port->traffic_class = config->traffic_class;
	port->service_level = config->service_level;
	if (config->group != nullptr)
		port->group = *config->group;
	r = port_begin(port, config, why);
	if (r < 0) {
		port_close(port);
		return r;
	}
	port_join(port);
	*ret_port = port;
	return 0;
}

static uint32_t
port_frame_bytes_max(const struct net_address *local, char why[VERBS_WHY_MAX])
{
	struct verbs_port *port = port_new();
	uint32_t bytes = 0;

	if (port == nullptr)
		return 0;
	if (device_find(port, local, why) == 0 && device_ask(port, local, why) == 0)
		bytes = port->info.frame_bytes_max;
	port_close(port);
	return bytes;
}

static void
port_info(const struct verbs_port *port, struct verbs_info *ret_info)
{
	*ret_info = port->info;
}

static const struct verbs_counts *
port_counts(const struct verbs_port *port)
{
	return &port->counts;
}

extern const struct verbs_module corosync_verbs;
__attribute__((visibility("default"))) const struct verbs_module corosync_verbs = {
	.version = VERBS_VERSION,
	.frame_bytes_max = port_frame_bytes_max,
	.open = port_open,
	.close = port_close,
	.news_fds = port_news_fds,
	.news = port_news,
	.join = port_join,
	.route = port_route,
	.info = port_info,
	.route_free = port_route_free,
	.send = port_send,
	.flush = port_flush,
	.receive = port_receive,
	.rest = port_rest,
	.counts = port_counts,
};
