# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command upgrade.

A node gets its packages while the old daemon runs, and then restarts.  So a failed installation
takes no node out of the cluster.
"""
from __future__ import annotations

from pathlib import Path

from .. import Failure
from ..cluster import Cluster, node_names
from ..host import Host
from ..options import Commands, Options
from ..run import Run, say
from ..switch.packages import directory_read
from . import restart


def upgrade(options: Options, run: Run) -> str:
    def install(host: Host) -> None:
        run.do("install the packages", [host], ("upgrade_install",))
        host.call("restart_check")

    files = directory_read(Path(options.directory))
    cluster = Cluster(options).connect()
    say("Step: check the packages.")
    plans = {number: host.call("upgrade_plan", files) for number, host in cluster.hosts.items()}
    behind = {number: cluster.hosts[number] for number in plans if plans[number][1]}
    running = cluster.members()
    if chosen := {number: host for number, host in behind.items() if number in running}:
        restart.roll(cluster, run, chosen, lambda left: ["upgrade", options.directory], install)
    for number in behind.keys() - chosen.keys():
        install(behind[number])
    if cluster.absent:
        raise Failure(f"{node_names(cluster.absent)} could not be upgraded. Run the command again "
                      "later.")
    run.advice += ["Restart your own programs, so that they load the new libraries."] * bool(behind)
    return f"All nodes have {next(iter(plans.values()))[0]}."


def commands_add(commands: Commands) -> None:
    commands.add("upgrade", upgrade, "install newer packages on one node after the other",
                 "or of the loss of quorum").add_argument(
        "directory", metavar="DIRECTORY", help="what 'make deb' has made")
