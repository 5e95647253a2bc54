# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The choice of addresses, and the check that hosts reach each other."""
from __future__ import annotations

import re
import secrets
from contextlib import contextmanager
from ipaddress import IPv4Network, IPv6Network, ip_address
from typing import Iterable, Iterator, Mapping, NamedTuple, Union

from . import Failure, probe
from .edit import Text
from .host import Host, call_all
from .run import say
from .settings import Node, Settings

Network = Union[IPv4Network, IPv6Network]
End = tuple[int, int]       # a node and a link
View = dict[End, list[str]]
ROUNDS = 7
NUMERIC = re.compile(r"[\d.]+|.*:.*")
FAR_AWAY = "203.0.113.1"    # reserved for documentation, so only a default route leads there
PATH_KEY = re.compile(r"nodelist\..*\.(?:ring(\d)_addr|port)|totem\.interface\.(\d+)\.mcastport")


class Path(NamedTuple):
    link: int
    sender: Host
    source: str
    receiver: Host
    target: str
    port: int


def is_usable(address: str) -> bool:
    parsed = ip_address(address)
    return not parsed.is_loopback and not parsed.is_link_local


def address_by_name(host: Host) -> str | None:
    """Debian gives a machine's own name a loopback address, so this can fail."""
    addresses = [*probe.resolve(host.name), *filter(None, [host.ssh_address])]
    return next((a for a in addresses if is_usable(a) and host.call("is_own", a)), None)


def address_towards(host: Host, link: int, target: str | None) -> str:
    address: str | None = target and host.call("source", target)
    if not address or not is_usable(address):
        raise Failure(f"The address of {host.name} on link {link} is not known. "
                      f"Give it as {host.name}=ADDRESS,... or use --link.")
    return address


def addresses_given(host: Host, words: list[str], networks: list[Network]) -> list[str]:
    """Returns the addresses that the command line names for the host, if it does."""
    for word in words:
        if not host.call("is_own", word):
            raise Failure(f"{host.name} does not have the address {word}.")
    found = []
    for network in [] if words else networks:
        address = host.call("source", str(network[min(1, network.num_addresses - 1)]))
        if not address or ip_address(address) not in network:
            raise Failure(f"{host.name} has no address in {network}.")
        found.append(address)
    return words or found


def resolved(host: Host, name: str, preferred: Iterable[str] = ()) -> str:
    """Returns the address of the host that a ringN_addr stands for."""
    for address in [*preferred, *host.call("resolve", name), *probe.resolve(name)]:
        if is_usable(address) and host.call("is_own", address):
            return str(address)
    raise Failure(f"{host.name} does not have the address {name}, or other hosts cannot use it.")


def text_for(file: Settings, host: Host, node: Node) -> str:
    """Returns the file for another node, which gets its own id and its own address to bind to."""
    changes = {"totem.nodeid": str(node.id)} if "totem.nodeid" in file.keys else {}
    for key, value in file.keys.items():
        if (found := re.fullmatch(r"totem\.interface\.(\d+)\.bindnetaddr", key)) and any(
                is_usable(a) and file.host.call("is_own", a) for a in probe.resolve(value)):
            address = node.addresses.get(int(found[1]), [*node.addresses.values()][0])
            changes[key] = resolved(host, address)
    if host is file.host or not changes:
        return file.text
    text = Text(file.text)
    for key, value in changes.items():
        text.assign(key, value, has_comment=True)
    return text.text


def _lookup(settings: Settings, host: Host) -> View:
    """Returns the addresses among which a daemon that starts on the host would choose."""
    found = {end: probe.resolve(name) if NUMERIC.fullmatch(name) else host.call("resolve", name)
             for end, (name, _) in ends(settings).items()}
    default = "ipv4-6" if settings.keys.get("totem.transport") == "udp" else "ipv6-4"
    order = [*map(int, re.findall("[46]", settings.keys.get("totem.ip_version", default)))]
    for link in {link for _, link in found}:
        offers = {end: {ip_address(a).version for a in found[end] if is_usable(a)}
                  for end in found if end[1] == link}
        family = next((v for v in order if all(v in has for has in offers.values() if has)), 0)
        found.update({end: [a for a in found[end] if ip_address(a).version == family]
                      for end in offers if family and offers[end]})
    return found


def _loopback_check(host: Host, view: View, end: End, used: str | None, wanted: set[str]) -> None:
    """Refuses if a daemon whose own name has only a loopback address would miss the wanted one.

    At a reload it keeps its address, and at a start it takes one in the network of the others.
    """
    if not view[end] or any(map(is_usable, view[end])):
        return
    taken = {host.call("source", address) for other in view if other[1] == end[1]
             for address in view[other] if is_usable(address)}
    for choices in ({used} - {None}, taken - {None}):
        if choices and wanted.isdisjoint(choices):
            raise Failure(f"{host.name} has only {view[end][0]} for its name on link {end[1]}. It "
                          f"would use {choices.pop()}, but the others look for it at {min(wanted)}."
                          " Correct its /etc/hosts, or write an address with 'corosync-setup set'.")


def _views(settings: Settings, hosts: dict[int, Host], asked: Iterable[int]) -> dict[int, View]:
    """Refuses unless the asked hosts have the same address for each name, in the family in use."""
    views = {number: _lookup(settings, hosts[number]) for number in asked}
    for end, name in _names(settings, hosts).items():
        found = {hosts[number].name: view[end] for number, view in views.items()}
        used = hosts[end[0]].call("addresses").get(str(end[1]))
        for host, addresses in found.items():
            if used and any(is_usable(a) and (":" in a) != (":" in used) for a in addresses):
                raise Failure(f"With its names, {host} would begin link {end[1]} in another family "
                              f"than that of {used}, which is in use. Correct the names. Or stop "
                              "each daemon that runs outside the cluster, and put the addresses in "
                              "use into the node list with 'corosync-setup set'.")
        # Debian gives a machine's own name a loopback address, which the daemon passes over.
        sets = [set(each) for each in found.values() if not each or any(map(is_usable, each))]
        if sets and not set.intersection(*sets):
            raise Failure(f"All nodes must resolve {name} to the same address. " + " ".join(
                f"On {host} it has {', '.join(found[host]) or 'none'}." for host in found))
        if sets and end[0] in views:
            _loopback_check(hosts[end[0]], views[end[0]], end, used, set.intersection(*sets))
    return views


def _names(settings: Settings, hosts: dict[int, Host]) -> dict[End, str]:
    return {end: name for end, (name, _) in ends(settings).items()
            if end[0] in hosts and not NUMERIC.fullmatch(name)}


@contextmanager
def forcible(force: bool) -> Iterator[None]:
    """With --force, a refusal becomes a warning."""
    try:
        yield
    except Failure as error:
        if not force:
            raise Failure(f"{error}\nNothing was changed. --force accepts that.") from None
        say(f"Warning: {error}")


def start_check(settings: Settings, running: dict[int, Host], starting: dict[int, Host]) -> None:
    """A daemon that starts looks the names up, and must find the addresses that the others use."""
    hosts, are_down = {**running, **starting}, not any(host.active for host in starting.values())
    # The members keep the addresses that they have, so their lookups must keep no node down.
    views = _views(settings, hosts, starting if are_down else hosts)
    for (node, link), name in _names(settings, running).items():
        used = running[node].call("addresses").get(str(link))
        for number in starting.keys() - {node}:
            found = [*filter(is_usable, views[number][node, link])]
            if used and found and used not in found:
                raise Failure(f"{starting[number].name} would look for {name} at {found[0]}, but "
                              f"that node uses {used}. Put the right addresses into the node list "
                              "with 'corosync-setup set'. If just that name has moved, a restart "
                              "of that node alone also helps.")


def ports_check(settings: Settings, hosts: dict[int, Host], new: list[Host],
                only: int | None = None) -> None:
    """Tests each link, or only one, in both directions between the new hosts and all others."""
    if absent := [node.names[0] for node in settings.nodes if node.id not in hosts]:
        say(f"Warning: The new paths to {', '.join(absent)} cannot be tested now.")
    views = _views(settings, hosts, hosts).values()
    own = {hosts[node.id]: {
        link: resolved(hosts[node.id], name, [a for view in views for a in view[node.id, link]])
        for link, name in node.addresses.items() if only in (None, link)}
        for node in settings.nodes if node.id in hosts}
    ports = {(hosts[node.id], link): settings.port(link, node) for node in settings.nodes
             if node.id in hosts for link in node.addresses}
    paths = {f"corosync-setup {secrets.token_hex(8)}":
             Path(link, sender, source, receiver, own[receiver][link], ports[receiver, link])
             for sender in own for receiver in own for link, source in own[sender].items()
             if sender is not receiver and link in own[receiver]
             and (sender in new or receiver in new)}
    for host, addresses in own.items():
        for link, address in addresses.items():
            senders = [path.source for path in paths.values() if path.target == address]
            host.call("listen", address, ports[host, link], senders, host.active)
    for _ in range(ROUNDS):
        for host in own:
            host.send("exchange", [(path.source, path.target, path.port, word)
                                   for word, path in paths.items() if path.sender is host],
                      [word for word, path in paths.items() if path.receiver is host])
        heard = {word for host in own for word in host.answer()}
        paths = {word: path for word, path in paths.items() if word not in heard}
        if not paths:
            break
    call_all(list(own), "close")
    if paths:
        raise Failure("\n".join(
            f"{path.sender.name} ({path.source}) does not reach {path.receiver.name} "
            f"({path.target}) on UDP port {path.port} of link {path.link}."
            for path in paths.values()) + "\nCheck the firewalls and the routes.")


def ends(file: Settings) -> dict[End, tuple[str, int]]:
    """Returns the address and the port for each node and link."""
    return {(node.id, link): (address, file.port(link, node))
            for node in file.nodes for link, address in node.addresses.items()}


def unloaded(changes: Mapping[str, str]) -> list[re.Match[str]]:
    """Returns the addresses and ports among the changes that a running daemon does not have yet.

    Another node list moves the nodes to other positions, which changes no path.
    """
    has_other_nodes = any(re.fullmatch(r"nodelist\..*\.(nodeid|name)", key) for key in changes)
    return [found for key, need in changes.items() if (found := PATH_KEY.fullmatch(key))
            and need == "reload" and not (has_other_nodes and key.startswith("nodelist."))]


def changes_check(olds: Iterable[Settings], new: Settings, hosts: dict[int, Host], force: bool
                  ) -> bool:
    """Tests the paths that an old file or its daemon lacks.  Returns whether any may be lost."""
    wanted, changed, replaces = ends(new), set(), False
    for old in olds:
        had = ends(old)
        own = {end for end in wanted if end[0] in old.votes and had.get(end) != wanted[end]}
        changed |= own
        replaces |= bool(own & had.keys())
        # An editor or an interrupted command may have changed the file without a reload.
        for found in unloaded(old.remarks.changes):
            changed |= {end for end in wanted if (found[1] or found[2]) in (None, str(end[1]))}
            replaces = True
        if keys := [key for key, _ in old.keys.items() ^ new.keys.items() if not new.has_list
                    and re.search(r"\.(bindnetaddr|mcastaddr)$", key) and old.host is new.host]:
            say(f"Warning: The paths for {keys[0]} cannot be tested without a node list.")
            replaces = True
    if len(new.nodes) < 2:
        return False
    for link in sorted({link for _, link in changed}):
        say(f"Step: check that the nodes reach each other on link {link}.")
        with forcible(force):
            ports_check(new, hosts, [hosts[n] for n in hosts if (n, link) in changed], link)
        call_all(list(hosts.values()), "close")
    return replaces
