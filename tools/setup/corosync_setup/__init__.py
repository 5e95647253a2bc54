# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""corosync-setup(8): makes and changes a cluster over ssh.

The command brings itself to each host as an agent, and sends it requests as lines of JSON.  So no
name and no key is ever part of a command line of a shell.

Each package lists its modules:

    agent/     the code that runs on a host; it imports only common/
    common/    the formats and helpers that both the agent and the command need
    commands/  the commands that change a cluster
    steps/     the steps of these commands, with their checks
    services/  Pacemaker, replica groups and the quorum device
    status/    the command status
    switch/    the command switch

The modules here connect to the hosts, and make one model of the cluster:

    main        the command line
    options     how a module declares its commands
    carrier     this program as one file, and the part of it that travels to the hosts
    host        the connection to an agent
    denial      logins that ssh or sudo has refused
    reach       connecting to all nodes at the same time
    cluster     the nodes of this machine's cluster
    run         progress, and the rollback after a failure

    findings    the answers of one host
    settings    the keys that the daemon reads from a file
    rules       the meaning of one file
    picture     the whole cluster as plain data
    judge       the dangers in such a picture
    forecast    the daemon's answers about quorum
    fallback    the rules for which no daemon can be asked, with fallback_names for addresses

    network     the addresses to write into a file
    addresses   the daemon's choice of addresses
    host_names  the check that these choices agree
    paths       the test of their ports

    past        the files that a machine keeps from an earlier cluster
    ids         the highest node id that was ever used
    uidgid      copying uidgid.d

    reboot_journal  the progress of restart --reboot

    new_defaults    what upgrade and switch must confirm

    witness_state   a daemon's report about its witness
    witness_kinds   storage that is known to stall
    witness_advice  the delays of Pacemaker's fencing
"""
from typing import NamedTuple


class Failure(Exception):
    """The text is a message for the administrator."""


class Places(NamedTuple):
    """The directories of this installation."""

    programs: str
    configuration: str
