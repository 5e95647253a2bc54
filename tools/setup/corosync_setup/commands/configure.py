# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The commands set and link, which change keys in all files and reload."""
import argparse
import ipaddress
import re
import secrets
from typing import Callable, Mapping

from .. import Failure, network, options as kinds
from ..cluster import Cluster, changes_show, equal_check, keys_read
from ..common import probe
from ..common.checks import Check, Refusal, refusing
from ..common.edit import Text
from ..host import Host
from ..options import Commands, Options
from ..run import Run, say
from ..services import qdevice
from ..settings import LINKS_MAX, Node, Settings
from ..steps.load import KEY_BYTES, NEW_KEY, Load, members_check, names_check
from ..steps.plan import Plan
from .consequences import consequences
from .restart import pending

RESERVED = {
    r"totem\.key": "A secret does not belong on a command line. Use 'corosync-setup key'.",
    r"totem\.config_version": "It is raised automatically with each change.",
    r"totem\.nodeid|nodelist\.(?!node\.\d+\.(quorum_votes|ring\d_addr)$).*":
        "Use the commands add and remove.",
    r"quorum\.device(\.model|\.net)?": "Use 'corosync-setup device'.",
    # Nodes that are down, or whose device has not restarted, would go on asking the old host.
    r"quorum\.device\.net\.(host|port|algorithm)":
        "Use 'corosync-setup device remove', and then 'corosync-setup device add'.",
    r"quorum\.witness(_id)?": "Use 'corosync-setup witness'.",
    r"uidgid\..*": "Put a file into uidgid.d on a node, and run 'corosync-setup sync --from NODE'.",
}
Changes = Callable[[Settings], Mapping[str, str | None]]


def assignment(word: str) -> tuple[str, str | None]:
    key, sign, value = word.partition("=")
    if not (sign and value.isprintable() and re.fullmatch(r"\w+(\.[\w-]+){1,5}", key, re.ASCII)):
        raise argparse.ArgumentTypeError(f"{word!r} does not have the form KEY=VALUE, such as "
                                         "totem.token=5000")
    key = re.sub(r"(?<=logger_subsys\.)\w+", lambda name: name[0].upper(), key.lower())
    for pattern, advice in RESERVED.items():
        if re.fullmatch(pattern, key):
            raise argparse.ArgumentTypeError(f"{key} cannot be set. {advice}")
    return key, value.strip() or None


def _warnings_check(cluster: Cluster, file: Settings) -> None:
    """The daemon starts with a misspelt key, but nobody wants to set one."""
    for report in file.remarks.reports:
        if report["kind"] != "error" and report not in cluster.own.remarks.reports:
            if report["kind"] == "warning" and re.search("^unknown |has no effect", report["text"]):
                raise Refusal(Check.INVALID_SETTING, f"The daemon would warn: {report['text']}")
            say(f"{report['kind'].capitalize()}: {report['text']}")


def _files_make(cluster: Cluster, changes: Changes) -> dict[Host, Settings]:
    files = {host: file.assigned(changes(file)) for host, file in cluster.files.items()}
    if len({file.version for file in cluster.files.values()}) == 1:
        # A node may have had the value already, and needs the new version all the same.
        version = max(file.version for file in files.values())
        files.update({host: file.assigned({"totem.config_version": str(version)})
                      for host, file in files.items() if file.version < version})
    equal_check(list(files.values()))
    with refusing(Check.UNNAMED_NODE_EDIT):
        names_check(cluster.own, files[cluster.local])
    _warnings_check(cluster, files[cluster.local])
    return files


def _apply(cluster: Cluster, changes: Changes, run: Run) -> None:
    own, plan = cluster.own, Plan(cluster, run)
    # With an outdated node list, the other checks would blame the new values.
    members_check(plan, own)
    files = _files_make(cluster, changes)
    file = files[cluster.local]
    keys = set(keys_read(files.values()))
    is_same_key = (file.key_path, file.is_encrypted) == (own.key_path, own.is_encrypted)
    load = Load({number: files[host] for number, host in cluster.hosts.items()},
                None if is_same_key else NEW_KEY)
    had_votes = file.has_provider and own.is_majority(plan.present.members)
    if had_votes and load.costs_quorum(plan.present):
        raise Refusal(Check.LOST_VOTES, "With these votes, the running nodes would lose quorum.")
    changes_show(run, own.text, file.text)
    plan.check(load)
    if len(keys) > 1 and not is_same_key:
        raise Refusal(Check.DIFFERENT_KEYS,
                      "The nodes would have different secret keys. Copy the new key file to all, "
                      "or delete it on all.")
    for text in consequences(own, file):
        say(f"Note: {text}")
    waiting = {key for host in plan.members(plan.present).values() for key in pending(files[host])}
    if waiting:
        run.advice.append(f"The daemons keep their old {', '.join(sorted(waiting))} until you run: "
                          + cluster.options.line("restart"))
    if file.has_key_file and keys == {None}:
        run.key_write(files, secrets.token_hex(KEY_BYTES))
    plan.do(load)


def _connected(options: Options, changes: Mapping[str, str | None] | None = None) -> Cluster:
    cluster = Cluster(options)
    options.next_addresses = {
        node.id: value for position, node in enumerate(cluster.own.nodes)
        for key, value in (changes or {}).items()
        if value and key.startswith(f"nodelist.node.{position}.ring")}
    cluster.connect()
    if cluster.local not in cluster.files:
        raise Failure("None of the addresses in the node list belongs to this machine. Run the "
                      "command on a member.")
    return cluster


def _device_restart(cluster: Cluster, run: Run) -> None:
    """corosync-qdevice reads its keys only at its start, and misses a timeout that got shorter."""
    run.keep()
    members = cluster.members()
    hosts = qdevice.having(list(members.values()), "active")
    if not hosts:
        return
    if not cluster.own.is_majority(members, with_device=False):
        run.advice.append("corosync-qdevice keeps its old settings, because its restart would cost "
                          "quorum. Repeat this 'corosync-setup set' when all nodes are members.")
        return
    voting = qdevice.having(hosts, "votes")
    qdevice.votes_await(run, [host for host in qdevice.launch(run, hosts) if host in voting])


def keys_set(options: Options, run: Run) -> str:
    changes = dict(options.assignments)
    cluster = _connected(options, changes)
    if "totem.cluster_name" in changes and "quorum.device.model" in cluster.own.keys:
        raise Failure("The quorum device knows the cluster by its name. Run 'corosync-setup "
                      "device remove' first, and add the device again after the restart.")
    for key, value in changes.items():
        is_read = any(f"{had}.".startswith(f"{key}.") for had in cluster.own.all)
        if value is None and not is_read and not Text(cluster.own.text).find(key):
            say(f"Note: corosync.conf on this node has no {key}.")
    _apply(cluster, lambda file: changes, run)
    run.advice += [f"If corosync waits on {host.name} for the old address, run: "
                   f"{options.line('stop', host.name)} && {options.line('start', host.name)}"
                   for number, host in cluster.hosts.items()
                   if number in options.next_addresses and not host.active]
    if any(key.startswith("quorum.device.") for key in changes):
        _device_restart(cluster, run)
    return "corosync.conf now has " + ", ".join(f"{key}={value}" if value else f"no {key}"
                                                for key, value in changes.items()) + "."


def _link_changes(file: Settings, link: int, addresses: dict[int, str]) -> dict[str, str | None]:
    """Without addresses, the link is deleted."""
    changes: dict[str, str | None] = {} if addresses else {f"totem.interface.{link}": None}
    for position, node in enumerate(file.nodes):
        prefix = f"nodelist.node.{position}"
        # The id may come from the address on link 0, and that address from the name.
        if link == 0:
            changes[f"{prefix}.nodeid"] = str(node.id)
        elif 0 in node.addresses and "ring0_addr" not in node.keys:
            changes[f"{prefix}.ring0_addr"] = node.addresses[0]
        changes[f"{prefix}.ring{link}_addr"] = addresses.get(node.id)
    return changes


def _addresses(cluster: Cluster, places: list[object]) -> dict[int, str]:
    given = {place[0]: place[1] for place in places if isinstance(place, tuple)}
    networks = [ipaddress.ip_network(str(p)) for p in places if not isinstance(p, tuple)]
    for name in given:
        if not cluster.own.node(name):
            raise Failure(f"The node list has no node {name!r}.")
    addresses = {}
    for node in cluster.own.nodes:
        found = [address for name in given if name in node.names for address in given[name]]
        if node.id in cluster.hosts:
            found = network.addresses_given(cluster.hosts[node.id], found, networks)
        if len(found) != 1:
            raise Failure(f"{node.names[0]} needs one address on the new link. Give it as "
                          f"{node.names[0]}=ADDRESS.")
        addresses[node.id] = found[0]
    return addresses


def _links(nodes: list[Node]) -> set[int]:
    return {link for node in nodes for link in node.addresses}


def link_add(options: Options, run: Run) -> str:
    cluster = _connected(options)
    cluster.own.list_check()
    addresses = _addresses(cluster, options.where)
    # An interrupted run may have chosen the number.
    begun = [link for file in cluster.files.values() for link in _links(file.nodes)
             if {node.id: node.addresses.get(link) for node in file.nodes} == addresses]
    free = begun or sorted(set(range(LINKS_MAX)) - _links(cluster.own.nodes))
    if not free:
        raise Failure(f"The cluster has {LINKS_MAX} links already.")
    _apply(cluster, lambda file: _link_changes(file, free[0], addresses), run)
    return f"Link {free[0]} connects {', '.join(addresses.values())}."


def _link_find(nodes: list[Node], which: int | network.Network) -> set[int]:
    if isinstance(which, int):
        return _links(nodes) & {which}
    return {link for node in nodes for link, name in node.addresses.items()
            if any(ipaddress.ip_address(address) in which for address in probe.resolve(name))}


def link_remove(options: Options, run: Run) -> str:
    cluster = _connected(options)
    cluster.own.list_check()
    found = (_link_find(cluster.own.nodes, options.link)
             or _link_find(cluster.nodes_before(), options.link) - _links(cluster.own.nodes))
    if len(found) != 1:
        raise Failure(f"{options.link} does not name one link. The links are: " + ", ".join(
            f"{link} ({name})" for link, name in cluster.own.nodes[0].addresses.items()) + ".")
    if any(set(node.addresses) == found for node in cluster.own.nodes):
        raise Refusal(Check.LAST_LINK, "The last link cannot be removed. Add another one first.")
    link = found.pop()
    _apply(cluster, lambda file: _link_changes(file, link, {}), run)
    return f"The cluster no longer has link {link}."


def commands_add(commands: Commands) -> None:
    def address(word: str) -> object:
        return kinds.host(word) if "=" in word else kinds.network(word)

    def link(word: str) -> object:
        return int(word) if word.isdecimal() else kinds.network(word)

    commands.add("set", keys_set, "change keys of corosync.conf on all nodes").add_argument(
        "assignments", nargs="+", type=assignment, metavar="KEY=VALUE",
        help="such as totem.token=5000; without a value, the key is deleted")
    links = commands.group("link", "add or remove a network between the nodes")
    links.add("add", link_add, "add a link").add_argument(
        "where", nargs="+", type=address, metavar="NETWORK|NODE=ADDRESS",
        help="the network, such as 10.2.0.0/24, or the address of a node")
    links.add("remove", link_remove, "remove a link").add_argument(
        "link", type=link, metavar="NUMBER|NETWORK", help="the number or the network of the link")
