# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The four commands.

Each one works out the state that it wants, and does only the steps that are missing.  So a second
run completes an interrupted one without a journal.
"""
from __future__ import annotations

import difflib
import secrets
import socket
from contextlib import suppress
from dataclasses import dataclass
from itertools import count

from . import Failure, Places, network, probe
from .host import Host, Unreachable, call_all
from .run import Run, names, say
from .settings import Node, Settings

KEY_BYTES = 256


@dataclass
class Options:
    places: Places
    hosts: list[tuple[str, list[str]]]      # each with the addresses that were given for it
    links: list[network.Network]
    name: str
    user: str | None
    two_node: bool
    force: bool

    def connect(self, destination: str) -> Host:
        return Host(destination, self.user, self.places)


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
        self.files: dict[Host, Settings] = {}

    def reach(self, node: Node) -> Host:
        """Tries the name of the node, and then its addresses."""
        addresses = [a for name in node.addresses.values() for a in probe.resolve(name)]
        if any(map(probe.is_own, addresses)):
            self.local.name = node.names[0]
            return self.local
        errors = []
        for name in dict.fromkeys(node.names):
            try:
                host = self.options.connect(name)
            except Unreachable as error:
                errors.append(str(error))
                continue
            if not any(host.call("is_own", address) for address in addresses):
                raise Failure(f"The host {name} has none of the addresses of node {node.id}.")
            host.name = node.names[0]
            return host
        raise Unreachable("\n".join(errors))

    def connect(self, but: Node | None = None) -> None:
        nodes = [node for node in self.own.nodes if node != but]
        say(f"Step: connect to {', '.join(node.names[0] for node in nodes)}.")
        for node in nodes:
            host = self.hosts[node.id] = self.reach(node)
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

    def changed(self, node: Node, present: bool, run: Run) -> dict[Host, Settings]:
        if any(key.startswith("quorum.device.") for key in self.own.keys):
            raise Failure("The cluster has a quorum device, whose votes and certificates depend on "
                          "the nodes. Use pcs, or change the files by hand.")
        files = {host: file.changed(node, present, self.options.two_node)
                 for host, file in self.files.items()}
        host, first = next(iter(files.items()))
        _equal_check(list(files.values()))
        _two_nodes_check(first, self.options)
        _changes_show(run, host.text, first.text)
        return files


def _equal_check(files: list[Settings]) -> None:
    for file in files:
        if key := files[0].difference(file):
            raise Failure(f"The files of {files[0].host.name} and {file.host.name} differ in "
                          f"{key}. Make them equal, or repeat the command that was interrupted.")


def _two_nodes_check(file: Settings, options: Options) -> None:
    if options.two_node and len(file.nodes) != 2:
        raise Failure(f"--two-node does not suit a cluster of {len(file.nodes)} nodes.")
    if len(file.nodes) == 2 and file.keys.get("quorum.two_node", "0") == "0":
        say("Note: Two nodes have quorum only while both run. With fencing, --two-node lets one "
            "go on alone.")


def _changes_show(run: Run, old: str | None, new: str) -> None:
    """Only changed lines appear, because another one could hold a secret key."""
    if run.dry:
        for line in difflib.ndiff((old or "").splitlines(), new.splitlines()):
            if line[0] in "+-" and "key:" not in line:
                say("    " + line)


def _is_fresh(host: Host, wanted: Settings) -> bool:
    """Whether the host still needs the file.  A host of another cluster is refused."""
    if host.text is not None:
        file = Settings(host, host.text)
        if not file.difference(wanted):
            return False
        if not file.is_example:
            raise Failure(f"{host.name} has the configuration of a cluster already "
                          f"({file.keys.get('totem.cluster_name', 'without a name')}). If that is "
                          "no longer needed, stop corosync there and delete corosync.conf.")
    _pacemaker_check(host)
    return True


def _pacemaker_check(host: Host) -> None:
    if host.pacemaker:
        raise Failure(f"Pacemaker runs on {host.name}, and would lose corosync. Stop it first.")


def _node_make(host: Host, number: int, addresses: dict[int, str]) -> Node:
    if len(set(addresses.values())) < len(addresses):
        raise Failure(f"{host.name} does not have an address of its own for each link.")
    is_address = ":" in host.name or host.name.replace(".", "").isdigit()
    return Node.make(host.hostname if is_address else host.name, number, addresses)


def _start(run: Run, hosts: list[Host], fresh: list[Host]) -> None:
    run.service("start", "stop", [host for host in hosts if host in fresh or not host.active])
    run.service("enable", "disable", [host for host in hosts if not host.enabled])


def init(options: Options, run: Run) -> str:
    given = options.hosts or [(socket.gethostname(), [])]
    say(f"Step: connect to {', '.join(name for name, _ in given)}.")
    hosts = [options.connect(name) for name, _ in given]
    lists = [network.addresses_given(host, words, options.links)
             or [*filter(None, [network.address_by_name(host)])]
             for host, (_, words) in zip(hosts, given)]
    known = next((addresses[0] for addresses in lists if addresses), None)
    nodes = [_node_make(host, number, dict(enumerate(
             addresses or [network.address_towards(host, 0, known)])))
             for number, host, addresses in zip(count(1), hosts, lists)]
    if len({len(node.addresses) for node in nodes}) > 1:
        raise Failure("All hosts need the same number of addresses.")
    file = Settings.first(hosts[0], options.name, nodes, options.two_node)
    _two_nodes_check(file, options)
    fresh = [host for host in hosts if _is_fresh(host, file)]
    keys = set(call_all([host for host in hosts if host not in fresh], "key_read", None)) - {None}
    if len(keys) > 1:
        raise Failure("The hosts have different keys. Run 'corosync-setup key'.")
    say("Step: check that the hosts reach each other.")
    network.ports_check(file, dict(enumerate(hosts, 1)), hosts)
    _changes_show(run, None, file.text)
    # In this order, a host that has the file also has the key, and no daemon with an older file.
    run.service("stop", "start", [host for host in fresh if host.active])
    run.key_write(hosts, None, keys.pop() if keys else secrets.token_hex(KEY_BYTES))
    run.texts_write({host: file.text for host in fresh})
    _start(run, hosts, fresh)
    run.members_await(file, dict(enumerate(hosts, 1)))
    return f"The cluster runs with quorum on {names(hosts)}."


def _newcomer(cluster: Cluster, host: Host) -> Node:
    options = cluster.options
    model = next(node for node in cluster.own.nodes if node.id in cluster.hosts)
    addresses = network.addresses_given(host, options.hosts[0][1], options.links) or [
        network.address_towards(host, link, network.resolved(cluster.hosts[model.id], name))
        for link, name in model.addresses.items()]
    if len(addresses) != len(model.addresses):
        raise Failure(f"{host.name} needs one address for each of {len(model.addresses)} links.")
    # Large ids are made from addresses.
    number = max((node.id for node in cluster.own.nodes if node.id < 1 << 16), default=0) + 1
    return _node_make(host, number, dict(zip(model.addresses, addresses)))


def _listed(file: Settings, host: Host) -> Node | None:
    """Returns the node that the host is, whatever it is called."""
    return next((node for node in file.nodes for name in node.addresses.values()
                 for address in probe.resolve(name)
                 if network.is_usable(address) and host.call("is_own", address)), None)


def add(options: Options, run: Run) -> str:
    cluster = Cluster(options)
    host = options.connect(options.hosts[0][0])
    cluster.connect(but=_listed(cluster.own, host))
    listed = next(filter(None, (_listed(file, host) for file in cluster.files.values())), None)
    running = cluster.running(needs_quorum=listed is None)
    node = listed or _newcomer(cluster, host)
    if not listed and cluster.own.node(node.names[0]):
        raise Failure(f"Another node has the name {node.names[0]} already.")
    files = cluster.changed(node, True, run)
    file = next(iter(files.values()))
    fresh = [host] * _is_fresh(host, file)
    keys = set(call_all(list(files), "key_read", cluster.key_path)) if file.has_key_file else set()
    if len(keys) > 1 or None in keys:
        raise Failure("The nodes do not all have the same key file. Run 'corosync-setup key'.")
    say(f"Step: check that {host.name} and the other nodes reach each other.")
    network.ports_check(file, {**cluster.hosts, node.id: host}, [host])
    if len(file.nodes) == 2:
        say("Note: Quorum is interrupted until the second node has joined.")
    run.service("stop", "start", fresh if host.active else [])
    for secret in keys:
        run.key_write([host], cluster.key_path, secret)
    run.texts_write({member: files[member].text for member in files})
    run.texts_write({new: file.text for new in fresh}, file.host.mode)
    # The new vote is expected from the reload on, so the start comes first.
    _start(run, [host], fresh)
    run.reload(next(iter(running.values())))
    run.members_await(file, {**running, node.id: host})
    return f"{host.name} is node {node.id} of the cluster."


def _leaver(cluster: Cluster, name: str) -> Node:
    """After an interrupted run, only the file from before may still have the node."""
    node = cluster.own.node(name)
    if not node and cluster.local.text_before is not None:
        with suppress(Failure):
            before = Settings(cluster.local, cluster.local.text_before).node(name)
            if before and all(before.id != other.id for other in cluster.own.nodes):
                node = before
    if not node:
        raise Failure(f"The node list has no node {name!r}.")
    if cluster.own.nodes == [node]:
        raise Failure("The last node cannot be removed. Stop corosync there instead.")
    return node


def _leaver_reach(cluster: Cluster, node: Node) -> list[Host]:
    """Returns the host, unless it cannot be reached or has joined another cluster since."""
    try:
        host = cluster.reach(node)
    except Unreachable as error:
        states = call_all(list(cluster.hosts.values()), "status")
        if not cluster.options.force and any(node.id in members for members, _ in states):
            raise Failure(f"{error}\n{node.names[0]} is still a member. --force removes it without "
                          "a look at what runs there.") from None
        say(f"Note: {error}\nNote: Disable corosync on {node.names[0]}, and delete its files.")
        return []
    if host.text is None or not any(other.addresses == ours.addresses for ours in cluster.own.nodes
                                    for other in Settings(host, host.text).nodes if ours != node):
        return []
    _pacemaker_check(host)
    return [host]


def remove(options: Options, run: Run) -> str:
    cluster = Cluster(options)
    node = _leaver(cluster, options.hosts[0][0].rpartition("@")[2])
    cluster.connect(but=node)
    leavers = _leaver_reach(cluster, node)
    running = cluster.running(needs_quorum=not options.force)
    files = cluster.changed(node, False, run)
    file = next(iter(files.values()))
    # A reload that is interrupted may still end the daemon there.
    run.way_back += [(host, "service", ("start",)) for host in leavers
                     if host.active and not run.dry]
    run.texts_write({member: files[member].text for member in files})
    run.reload(next(iter(running.values())))
    run.keep()
    try:
        run.service("disable", "enable", [host for host in leavers if host.enabled])
        run.service("stop", "start", leavers)
        run.keep()
        run.members_await(file, running)
        if file.has_key_file:
            _key_change(cluster, running, run)
            run.keep()
            run.key_write(leavers, cluster.key_path, None)
            run.keep()
        elif file.is_encrypted:
            say(f"Note: {node.names[0]} still knows totem.key. Change it in all files, and reload.")
        for host in run.step("rename corosync.conf to corosync.conf.old", leavers):
            host.call("text_write", None, host.mode, host.text)
    except Failure as error:
        raise Failure(f"{error}\n{node.names[0]} has left the cluster. Run the same command again "
                      "to complete the removal.") from None
    return f"{node.names[0]} is no longer a node of the cluster."


def _key_change(cluster: Cluster, running: dict[int, Host], run: Run) -> None:
    run.key_write(list(cluster.files), cluster.key_path, secrets.token_hex(KEY_BYTES))
    run.reload(next(iter(running.values())))


def key(options: Options, run: Run) -> str:
    cluster = Cluster(options)
    if not cluster.own.has_key_file:
        raise Failure("The cluster uses no key file. corosync.conf needs 'crypto_cipher: aes256', "
                      "'crypto_hash: sha256' and no totem.key on all nodes; then this command "
                      "makes the file.")
    cluster.connect()
    _equal_check(list(cluster.files.values()))
    _key_change(cluster, cluster.running(needs_quorum=False), run)
    return "The cluster uses a new key."
