/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * librdmacm, loaded by hand.  It keeps every device open that it has ever used.  With some drivers,
 * soft-RoCE among them, the kernel then waits for ever when the device is removed.  So the files of
 * the device are closed here.
 */
#ifndef VERBS_CM_H
#define VERBS_CM_H
#include <rdma/rdma_cma.h>

#include "exec/net/net.h"

struct cm {
	typeof(rdma_create_event_channel) *create_event_channel;
	typeof(rdma_destroy_event_channel) *destroy_event_channel;
	typeof(rdma_create_id) *create_id;
	typeof(rdma_destroy_id) *destroy_id;
	typeof(rdma_bind_addr) *bind_addr;
	typeof(rdma_create_qp) *create_qp;
	typeof(rdma_destroy_qp) *destroy_qp;
	typeof(rdma_join_multicast) *join_multicast;
	typeof(rdma_leave_multicast) *leave_multicast;
	typeof(rdma_get_cm_event) *get_event;
	typeof(rdma_ack_cm_event) *ack_event;
};

/* NULL: it is not installed.  Only one thread at a time may use these functions. */
const struct cm *cm_load(void);
/* A port uses this device from now on.  False: the library has returned a device that was removed,
 * and the port must be closed.  The next one works. */
bool cm_take(struct ibv_context *device);
/* The library has found no device. */
void cm_absent(void);
/* The port was closed, and another one at this device will follow.  Until then, cm_tend() must be
 * called regularly.  It notices when the device is removed. */
void cm_rest(void);
void cm_tend(void);
/* The device was removed, and everything else that belongs to it is closed. */
void cm_forget(void);

/* Remember a device that is down, by its address.  So it is opened only when its file says that it
 * is active again, and every few seconds, because another device may have the address now. */
void cm_down_set(const struct net_address *local, const struct ibv_context *device,
    unsigned int port_number);
bool cm_is_down(const struct net_address *local);
#endif
