# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The services on top of the daemon, as the command sees them.

    workload    checks them before a node leaves, and after it returns
    pacemaker   queries and controls Pacemaker
    leftovers   finds resources that have outlived it
    resources   judges the status of its resources
    node_state  keeps Pacemaker from fencing a node that is added or removed
    replicas    judges replica groups
    drbd        keeps DRBD's data and quorum, with drbd_volumes and drbd_quorum
    qdevice     corosync-qdevice and its certificates
    qnetd       the host of corosync-qnetd
    units       the state of the services in systemd

    pacemaker_key  copies the key for remote nodes
"""
