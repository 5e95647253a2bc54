/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Joins the group, and reads the events of the device and of librdmacm.  Every event after which
 * the port may not work as before says that the port is lost.  A new one is opened in milliseconds,
 * and UDP carries the frames meanwhile.
 */
#include "exec/net/verbs/port.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#define KERNEL_ENOTSUPP	524	/* The kernel has this number, and the C library does not. */

/* The device stays open between two ports, and has events of the last one. */
int
port_events_begin(struct verbs_port *port)
{
	struct ibv_async_event event;

	if (fcntl(port->id->verbs->async_fd, F_SETFL, O_NONBLOCK) < 0)
		return -errno;
	while (ibv_get_async_event(port->id->verbs, &event) == 0)
		ibv_ack_async_event(&event);
	return 0;
}

/* The result comes with port_news(). */
void
port_join(struct verbs_port *port)
{
	if (port->group.len == 0)
		return;
	if (port->join_tried)
		(void) port->cm->leave_multicast(port->id, &port->group.sa.any);
	port->join_tried = true;
	port->joined = false;
	port->join_error = 0;
	if (port->cm->join_multicast(port->id, &port->group.sa.any, port) < 0)
		port->join_error = errno > 0 ? errno : EINVAL;
}

size_t
port_news_fds(const struct verbs_port *port, int fds[2])
{
	fds[0] = port->events->fd;
	fds[1] = port->id->verbs->async_fd;
	return 2;
}

/* The addresses of a device change whenever those of its interface do.  That matters only if ours
 * is at another place now. */
static bool
gid_moved(const struct verbs_port *port)
{
	union ibv_gid gid;

	return ibv_query_gid(port->id->verbs, port->id->port_num, port->gid_index, &gid) != 0
	    || memcmp(gid.raw, port->info.place.gid, sizeof gid.raw) != 0;
}

static bool
is_of_a_port(const struct ibv_async_event *event)
{
	return event->event_type == IBV_EVENT_PORT_ACTIVE || event->event_type == IBV_EVENT_PORT_ERR
	    || event->event_type == IBV_EVENT_LID_CHANGE
	    || event->event_type == IBV_EVENT_PKEY_CHANGE
	    || event->event_type == IBV_EVENT_SM_CHANGE
	    || event->event_type == IBV_EVENT_CLIENT_REREGISTER
	    || event->event_type == IBV_EVENT_GID_CHANGE;
}

/* librdmacm joins its groups again after CLIENT_REREGISTER, or reports an error. */
static bool
is_harmless(const struct verbs_port *port, const struct ibv_async_event *event)
{
	if (is_of_a_port(event) && event->element.port_num != port->id->port_num)
		return true;
	if (event->event_type == IBV_EVENT_GID_CHANGE)
		return !gid_moved(port);
	return event->event_type == IBV_EVENT_COMM_EST || event->event_type == IBV_EVENT_SQ_DRAINED
	    || event->event_type == IBV_EVENT_PORT_ACTIVE
	    || event->event_type == IBV_EVENT_SM_CHANGE
	    || event->event_type == IBV_EVENT_CLIENT_REREGISTER
	    || event->event_type == IBV_EVENT_QP_LAST_WQE_REACHED;
}

static enum verbs_news
device_news(struct verbs_port *port, char why[VERBS_WHY_MAX])
{
	struct ibv_async_event event;
	enum verbs_news news = VERBS_NOTHING;

	while (news == VERBS_NOTHING && ibv_get_async_event(port->id->verbs, &event) == 0) {
		if (!is_harmless(port, &event)) {
			(void) snprintf(why, VERBS_WHY_MAX, "%s reported: %s", port->info.name,
			    ibv_event_type_str(event.event_type));
			news = VERBS_LOST;
		}
		if (event.event_type == IBV_EVENT_DEVICE_FATAL)
			port->has_device = false;
		ibv_ack_async_event(&event);
	}
	return news;
}

static enum verbs_news
group_joined(struct verbs_port *port, const struct rdma_ud_param *group,
    struct verbs_route **ret_group, char why[VERBS_WHY_MAX])
{
	port->joined = true;
	*ret_group = port_group_route(port, group);
	if (*ret_group != nullptr)
		return VERBS_JOINED;
	(void) snprintf(why, VERBS_WHY_MAX, "there is no route to the multicast group: %s",
	    strerror(errno));
	return VERBS_ALONE;
}

static const char *
join_error_text(int error)
{
	if (error == 0)
		return "the subnet manager refused it";
	if (error == EOPNOTSUPP || error == KERNEL_ENOTSUPP)
		return "the kernel does not support it for this kind of address";
	return strerror(error);
}

static enum verbs_news
group_refused(const struct verbs_port *port, int error, char why[VERBS_WHY_MAX])
{
	/* A member of the group loses it when the subnet manager starts anew. */
	if (port->joined) {
		(void) snprintf(why, VERBS_WHY_MAX, "%s lost the multicast group",
		    port->info.name);
		return VERBS_LOST;
	}
	(void) snprintf(why, VERBS_WHY_MAX, "%s cannot join the multicast group: %s",
	    port->info.name, join_error_text(error));
	return VERBS_ALONE;
}

static enum verbs_news
cm_news(struct verbs_port *port, struct rdma_cm_event *event, int error,
    struct verbs_route **ret_group, char why[VERBS_WHY_MAX])
{
	if (event->event == RDMA_CM_EVENT_MULTICAST_JOIN)
		return group_joined(port, &event->param.ud, ret_group, why);
	if (event->event == RDMA_CM_EVENT_MULTICAST_ERROR)
		return group_refused(port, error, why);
	if (event->event != RDMA_CM_EVENT_DEVICE_REMOVAL
	    && event->event != RDMA_CM_EVENT_ADDR_CHANGE)
		return VERBS_NOTHING;
	port->has_device = event->event != RDMA_CM_EVENT_DEVICE_REMOVAL;
	(void) snprintf(why, VERBS_WHY_MAX, "%s: %s", port->info.name,
	    event->event == RDMA_CM_EVENT_ADDR_CHANGE ? "its address changed" : "it was removed");
	return VERBS_LOST;
}

/* The status is a negative error number from the kernel, or a positive one from the fabric.  When
 * librdmacm itself fails, the status is -1 and `errno` has the reason. */
static int
event_error(const struct rdma_cm_event *event, int library_errno)
{
	if (event->status == -1 && library_errno != 0)
		return library_errno;
	return event->status < 0 ? -event->status : 0;
}

enum verbs_news
port_news(struct verbs_port *port, struct verbs_route **ret_group, char why[VERBS_WHY_MAX])
{
	struct rdma_cm_event *event;
	enum verbs_news news = device_news(port, why);

	if (news == VERBS_NOTHING && port->join_error != 0) {
		int error = port->join_error;

		port->join_error = 0;		/* Say it once. */
		return group_refused(port, error, why);
	}
	errno = 0;
	while (news == VERBS_NOTHING && port->cm->get_event(port->events, &event) == 0) {
		news = cm_news(port, event, event_error(event, errno), ret_group, why);
		(void) port->cm->ack_event(event);
		errno = 0;
	}
	return news;
}
