# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The code that runs on a host, as root.  It imports only common/.

A module with requests(Agent) is listed in main.REQUESTS.  Most serve the command's module of the
same name.

    server    the loop that answers requests
    core      the lock, the configuration and the daemon, with files, remarks and versions
    survey    the answers for status and the judge, with fencing, fence_delays, libraries and loaded
    recovery  whether Pacemaker would recover from a failure, with fence_devices
    probes    datagrams that test ports
    workload  the services on top, with scheduler and replicas
    switch    the daemon and its services in a switch, with obstacles, debs and store
    upgrade   the installation of newer packages, with old_defaults and replica_users

    clients, drbd, leftovers, maintenance, node_state, pacemaker, pacemaker_key, past, qdevice,
    uidgid, units, witness
"""
