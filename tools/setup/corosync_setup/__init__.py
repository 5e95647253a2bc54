# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""corosync-setup(8): makes and changes a cluster over ssh.

The command brings itself to each host as an agent, and sends it requests as lines of JSON.  So no
name and no key is ever part of a command line of a shell.

    main       the command line
    options    how a module declares its commands
    cluster    the nodes of this machine's cluster
    reach      connecting to all nodes at the same time
    pacemaker  what is asked of Pacemaker
    commands   the steps of init, add, remove and key
    dissolve   the steps of remove --dissolve
    past       what a machine keeps from an earlier cluster
    status     the screen of status
    verdict    what status concludes
    unchecked  the answers that status lacks, and why
    census     the visits of all nodes, within a fixed time
    survey     what the agent finds out, with fencing for Pacemaker and sbd
    findings   its answers
    libraries  the processes that have loaded the client libraries
    remarks    what the daemon says about a file
    picture    the whole cluster as plain data
    judge      what is dangerous in such a picture
    rules      what one file means
    device     the steps of device add and device remove
    qdevice    corosync-qdevice and its certificates
    qnetd      the host of corosync-qnetd
    configure  set and link
    restart    the restart of one node after the other
    service    stop and start
    upgrade    new packages on one node after the other
    sync       the return of nodes that have missed a change
    ids        the highest node id that was ever used
    uidgid     copying uidgid.d
    node_state recording a new node as down in the CIB
    run        progress, and the way back after a failure
    network    the addresses to write into a file
    settings   what the daemon reads from a file
    edit       changes in the text of a file
    host       the connection to an agent
    delays     warnings about timeouts while a command waits
    carrier    this program as one file, which travels to the hosts
    agent      what is done on a host
    probe      name lookups, and the sockets of an agent

    workload   checks the services on top before a node leaves, and after it returns
    scheduler  asks Pacemaker where the resources would run without a node
    resources  the status of Pacemaker's resources
    replicas   the status of replica groups

    steps           the plan of a command, which judges its steps
    step_leave      a daemon stops
    step_join       a daemon starts
    step_restart    both in one job
    step_load       the daemons reload
    rollback        whether a change of the voters may be rolled back
    units           the state of the services in systemd
    loaded          the configuration that a daemon has loaded
    forecast        the daemon's answers about quorum
    addresses       the daemon's choice of addresses
    host_names      the check that these choices agree
    paths           the test of their ports
    fallback        the frozen rules of older daemons, with fallback_names for addresses

    failover         what status --failover concludes
    failover_screen  its screen
    silences         the longest silences of all nodes
    fence_delays     the times that Pacemaker adds to a fence

    witness         the steps of witness, and of add and remove beside one
    witness_node    the storage, as one node reaches it
    witness_state   what a daemon says about it
    witness_advice  the delays of Pacemaker's fencing

    switch         the steps of switch, in both directions
    switch_checks  what is checked before and after them
    switch_node    the daemon and its services on a node
    obstacles      what would not survive a switch
    maintenance    Pacemaker's restart while resources run
    debs, store    the choice of packages, and the exchange of their files
"""
from typing import NamedTuple


class Failure(Exception):
    """The text is a message for the administrator."""


class Places(NamedTuple):
    """The directories of this installation."""

    programs: str
    configuration: str
