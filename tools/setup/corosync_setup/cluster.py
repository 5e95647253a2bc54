# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The nodes of this machine's cluster, and the connections to them."""
from __future__ import annotations

import difflib
import socket

from . import Failure
from .host import Host, call_all
from .options import Options
from .reach import reach_all
from .run import Run, say
from .settings import Node, Settings


class Cluster:
    """The nodes that the file of this machine lists."""

    def __init__(self, options: Options) -> None:
        self.options = options
        self.local = options.connect(socket.gethostname())
        if self.local.text is None or (own := Settings(self.local, self.local.text)).is_example:
            raise Failure("This machine is in no cluster. Run the command on a member, or begin "
                          "with 'corosync-setup init'.")
        self.own = own
        if not own.nodes or "totem.nodeid" in own.keys or any("port" in n.keys for n in own.nodes):
            raise Failure("corosync-setup needs a node list with one node for each machine, "
                          "without the keys totem.nodeid and port.")
        self.key_path = own.keys.get("totem.keyfile")
        if self.key_path and not self.key_path.startswith("/"):
            raise Failure("corosync-setup needs an absolute path in totem.keyfile.")
        self.hosts: dict[int, Host] = {}
        self.absent: list[Node] = []
        self.files: dict[Host, Settings] = {}

    def reach(self, node: Node) -> Host:
        hosts, errors = reach_all(self.options, self.local, [node])
        if errors:
            raise errors[node.id]
        return hosts[node.id]

    def connect(self, but: Node | None = None) -> None:
        nodes = [node for node in self.own.nodes if node != but]
        say(f"Step: connect to {', '.join(node.names[0] for node in nodes)}.")
        self.hosts, errors = reach_all(self.options, self.local, nodes)
        for error in errors.values():
            raise error
        for host in self.hosts.values():
            if host.text is None:
                raise Failure(f"{host.name} has no corosync.conf. Add it again, or remove it.")
            self.files[host] = Settings(host, host.text)

    def running(self, needs_quorum: bool) -> dict[int, Host]:
        """Returns the hosts that are in the largest partition, or in the one with quorum."""
        states = call_all(list(self.hosts.values()), "status")
        members, quorate = max(states, key=lambda state: (state[1], len(state[0])))
        if not members:
            raise Failure("corosync runs on none of the nodes. Start it first.")
        if needs_quorum and not quorate:
            raise Failure("The cluster has no quorum. Start the missing nodes first.")
        return {number: host for number, host in self.hosts.items() if number in members}


def equal_check(files: list[Settings]) -> None:
    for file in files:
        if key := files[0].difference(file):
            raise Failure(f"The files of {files[0].host.name} and {file.host.name} differ in "
                          f"{key}. Make them equal, or repeat the command that was interrupted.")


def changes_show(run: Run, old: str | None, new: str) -> None:
    """Only changed lines appear, because another one could hold a secret key."""
    if run.dry:
        for line in difflib.ndiff((old or "").splitlines(), new.splitlines()):
            if line[0] in "+-" and "key:" not in line:
                say("    " + line)
