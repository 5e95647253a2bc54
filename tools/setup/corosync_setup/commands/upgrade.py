# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The command upgrade.

A node gets its packages while the old daemon runs, and then restarts.  So a failed installation
takes no node out of the cluster.  A version before 0.6.0 is replaced only in a stopped cluster.

Versions before 0.7.0 have other defaults.  Each node's file gets them as keys just before its
installation, so that old and new daemons agree.
"""
import re
import socket
from pathlib import Path
from typing import Any, Iterable

from .. import Failure, new_defaults
from ..cluster import Cluster, node_names
from ..common.checks import Check, Refusal, old_version_refusal
from ..common.edit import Text
from ..host import Host, Unreachable, call_all
from ..options import Commands, Options
from ..reach import reach_all
from ..run import Run, say
from ..settings import Node
from ..switch.packages import directory_read
from . import restart

RELOAD_LIBRARIES = "Restart your own programs, so that they load the new libraries."
NEVER_BYPASSED = {"stonith-ng", "dlm:controld"}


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


class OldDefaults:
    """The hosts that leave a version before 0.7.0.  The checks come before any change."""

    def __init__(self, options: Options, run: Run, hosts: Iterable[Host]) -> None:
        self.options, self.run = options, run
        self.found: dict[Host, dict[str, Any]] = {}
        obstacles = []
        for host in hosts:
            try:
                if found := host.call("upgrade_defaults"):
                    self.found[host] = found
            except Unreachable:
                raise
            except Failure as error:
                obstacles.append(str(error))
        if obstacles:
            raise Refusal(Check.UPGRADE_OBSTACLE, "\n".join([*obstacles, "Nothing was changed."]))
        new_defaults.watchdog_check(options, {
            host: found["watchdog"] for host, found in self.found.items() if found["watchdog"]})
        new_defaults.locked_out_check(
            options, {host: host.call("clients_locked_out", found["admitted"])
                      for host, found in self.found.items()},
            "Then run: " + options.line("sync", "--from", "NODE"))
        self._replicas_check()
        run.advice += [*self._file_advice(), *self._bypass_advice()]

    def _replicas_check(self) -> None:
        unclear = [f"{host.name}: {line}" for host, found in self.found.items()
                   for line in found["unclear"]]
        with self.options.checking(Check.LOCKED_OUT):
            if unclear:
                raise Failure("\n".join([
                    *unclear, "The new daemon would refuse such a replica. Stop it, or write a "
                    "file into uidgid.d on that node, whose section uidgid has its user as 'uid' "
                    "and its name as 'replicas'."]))

    def _file_advice(self) -> Iterable[str]:
        keys = {key for found in self.found.values() for key in found["changes"]}
        line = self.options.line
        if "totem.crypto_cipher" in keys:
            yield ("The cluster still runs without encryption, and its files now say so. To "
                   "encrypt without an outage, run: "
                   + line("set", "totem.crypto_cipher=aes256", "totem.crypto_hash=sha256"))
        if "quorum.provider" in keys:
            yield ("Each partition still has quorum, and the files now say 'provider: none'. To "
                   "move to votequorum, stop all nodes, write 'provider: corosync_votequorum' on "
                   "each, and start them again. Without a node list, also write expected_votes.")

    def _bypass_advice(self) -> Iterable[str]:
        groups = {group.removesuffix("\\x00") for seen in call_all([*self.found], "switch_groups")
                  for group, _ in seen}
        if groups and groups.isdisjoint(NEVER_BYPASSED):
            yield ("Messages now wait for an unresponsive node until it is excluded, unless all "
                   "programs allow the bypass. totem.bypass_allowed_groups allows it for their "
                   "groups.")

    def install(self, hosts: list[Host], all_are_stopped: bool = False) -> None:
        """One request writes the file and installs, so an interruption cannot come between."""
        edited = [host for host in hosts if host in self.found and self.found[host]["changes"]]
        for host in edited:
            keys = ", ".join(map("=".join, self.found[host]["changes"].items()))
            self.run.step(f"write {keys} into corosync.conf", [host])
        for host in hosts:
            for kind, number, replica in self.found.get(host, {}).get("replicas", ()):
                self.run.step(f"let {kind} {number} run the replica {replica}", [host])
        self.run.do("install the packages", hosts, ("upgrade_install", all_are_stopped))
        for host in [] if self.run.dry else edited:
            host.text = self.found[host]["text"]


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
    defaults = OldDefaults(options, run, hosts)
    try:
        defaults.install(hosts, all_are_stopped=True)
    except Failure as error:
        raise Failure(f"{error}\nStart no node until this command has succeeded.") from None
    call_all([] if run.dry else hosts, "restart_check")
    run.advice += [RELOAD_LIBRARIES, "To start the cluster, run: "
                   + options.line("start", *(host.name for host in hosts))]
    return f"All nodes have {plans[0][0]}."


def _rolling_upgrade(options: Options, run: Run, files: dict[str, str], cluster: Cluster) -> str:
    def install(host: Host) -> None:
        defaults.install([host])
        host.call("restart_check")

    say("Step: check the packages.")
    plans = {number: host.call("upgrade_plan", files) for number, host in cluster.hosts.items()}
    behind = {number: cluster.hosts[number] for number in plans if plans[number][1]}
    defaults = OldDefaults(options, run, behind.values())
    running = cluster.members()
    if chosen := {number: host for number, host in behind.items() if number in running}:
        restart.roll(cluster, run, chosen, lambda left: ["upgrade", options.directory], install)
    for number in behind.keys() - chosen.keys():
        install(behind[number])
    if cluster.absent:
        raise Failure(f"{node_names(cluster.absent)} could not be upgraded. Run the command again "
                      "later.")
    run.advice += new_defaults.sbd_advice(cluster.found.values() if defaults.found else ())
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
