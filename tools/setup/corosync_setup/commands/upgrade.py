# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command upgrade.

A node gets its packages while the old daemon runs, and then restarts.  So a failed installation
takes no node out of the cluster.  A version before 0.6.0 is replaced only in a stopped cluster.
"""
import re
import socket
from pathlib import Path
from typing import Iterable

from .. import Failure
from ..cluster import Cluster, node_names
from ..common.checks import old_version_refusal
from ..common.edit import Text
from ..host import Host, call_all
from ..options import Commands, Options
from ..reach import reach_all
from ..run import Run, say
from ..settings import Node
from ..switch.packages import directory_read
from . import restart

RELOAD_LIBRARIES = "Restart your own programs, so that they load the new libraries."


def _too_old(hosts: list[Host]) -> list[str]:
    return [f"{host.name} {old}." for host, old in zip(hosts, call_all(hosts, "upgrade_too_old"))
            if old]


def _nodes_written(local: Host) -> list[Node]:
    """Reads the node list without the daemon, which is too old to ask.  The ids are positions."""
    text = Text(local.text or "")
    written = [{item.name.lower(): text.bare_value(item)
                for item in section.items if re.fullmatch(r"name|ring\d_addr", item.name, re.I)}
               for section in text.find("nodelist.node")]
    if not any(written):
        raise old_version_refusal([
            *_too_old([local]),
            "Without a node list, the command cannot check that all nodes are stopped. If they "
            "are, install the packages on each one by hand."])
    return [Node({**keys, "nodeid": str(position)})
            for position, keys in enumerate(written, 1) if keys]


def _stopped_upgrade(options: Options, run: Run, files: dict[str, str], hosts: list[Host],
                     errors: Iterable[Failure]) -> str:
    """Starts no daemon, so an interrupted run leaves a cluster that the next one accepts."""
    say("Step: check that all nodes are stopped.")
    obstacles = [f"{str(error).splitlines()[0].rstrip('.')}. That node may be running."
                 for error in errors]
    obstacles += [f"{host.name} is not stopped." for host, is_stopped in
                  zip(hosts, call_all(hosts, "upgrade_is_stopped")) if not is_stopped]
    if obstacles:
        raise old_version_refusal([*_too_old(hosts), *obstacles])
    say("Step: check the packages.")
    plans = [host.call("upgrade_plan", files) for host in hosts]
    try:
        run.do("install the packages", hosts, ("upgrade_install", True))
    except Failure as error:
        raise Failure(f"{error}\nStart no node until this command has succeeded.") from None
    call_all([] if run.dry else hosts, "restart_check")
    run.advice += [RELOAD_LIBRARIES, "To start the cluster, run: "
                   + options.line("start", *(host.name for host in hosts))]
    return f"All nodes have {plans[0][0]}."


def _rolling_upgrade(options: Options, run: Run, files: dict[str, str], cluster: Cluster) -> str:
    def install(host: Host) -> None:
        run.do("install the packages", [host], ("upgrade_install",))
        host.call("restart_check")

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
    run.advice += [RELOAD_LIBRARIES] * bool(behind)
    return f"All nodes have {next(iter(plans.values()))[0]}."


def upgrade(options: Options, run: Run) -> str:
    files = directory_read(Path(options.directory))
    options.greeting = "upgrade_begin"
    local = options.connect(socket.gethostname())
    if _too_old([local]):
        nodes = _nodes_written(local)
        say(f"Step: connect to {node_names(nodes)}.")
        hosts, errors = reach_all(options, local, nodes)
    else:
        cluster = Cluster(options, local=local).hosts_reach()
        hosts, errors = cluster.hosts, cluster.errors
        if not _too_old([*hosts.values()]):
            return _rolling_upgrade(options, run, files, cluster.files_read())
    return _stopped_upgrade(options, run, files, [*hosts.values()], errors.values())


def commands_add(commands: Commands) -> None:
    commands.add("upgrade", upgrade, "install newer packages on one node after the other",
                 "or of the loss of quorum").add_argument(
        "directory", metavar="DIRECTORY", help="what 'make deb' has made")
