# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The choice of addresses by daemons that do not print it.  It is frozen, like fallback.py."""
from __future__ import annotations

import re
from contextlib import suppress
from ipaddress import ip_address
from typing import Mapping

from . import Failure
from .addresses import NUMERIC, Addresses, End, Socket
from .common import probe
from .host import Host
from .network import is_usable, resolved
from .settings import Settings

View = dict[End, list[str]]
PATH_KEY = re.compile(r"nodelist\..*\.(?:ring(\d)_addr|port)|totem\.interface\.(\d+)\.mcastport")


def lookup(settings: Settings, host: Host) -> View:
    """Returns the addresses among which a daemon that starts on the host would choose."""
    found = {end: probe.resolve(name) if NUMERIC.fullmatch(name) else host.call("resolve", name)
             for end, (name, _) in settings.ends.items()}
    default = "ipv4-6" if settings.keys.get("totem.transport") == "udp" else "ipv6-4"
    order = [*map(int, re.findall("[46]", settings.keys.get("totem.ip_version", default)))]
    for link in {link for _, link in found}:
        offers = {end: {ip_address(a).version for a in found[end] if is_usable(a)}
                  for end in found if end[1] == link}
        family = next((v for v in order if all(v in has for has in offers.values() if has)), 0)
        found.update({end: [a for a in found[end] if ip_address(a).version == family]
                      for end in offers if family and offers[end]})
    return found


def own_choices(host: Host, view: View, link: int, used: str | None) -> list[set[str]]:
    """Returns what a daemon takes whose own name has only a loopback address.

    At a reload it keeps its address, and at a start it takes one in the network of the others.
    """
    taken = [host.call("source", address) for other in view if other[1] == link
             for address in view[other] if is_usable(address)]
    return [set(filter(None, each)) for each in ([used], taken)]


def addresses(file: Settings, hosts: Mapping[int, Host]) -> dict[int, Addresses]:
    """Each host uses the first of its addresses that any host finds for it."""
    views = [lookup(file, host) for host in hosts.values()]
    own = {}
    for end, (name, port) in file.ends.items():
        if end[0] in hosts:
            with suppress(Failure):
                found = [address for view in views for address in view[end]]
                own[end] = Socket(resolved(hosts[end[0]], name, found), port)
    return {number: Addresses({end: [own[end]] for end in own}, {
        (node, link): [(own[number, link], own[node, link])] for node, link in own
        if node != number and (number, link) in own}) for number in hosts}


def unloaded(changes: Mapping[str, str]) -> list[re.Match[str]]:
    """Returns the addresses and ports among the changes that a running daemon does not have yet.

    Another node list moves the nodes to other positions, which changes no path.
    """
    has_other_nodes = any(re.fullmatch(r"nodelist\..*\.(nodeid|name)", key) for key in changes)
    return [found for key, need in changes.items() if (found := PATH_KEY.fullmatch(key))
            and need == "reload" and not (has_other_nodes and key.startswith("nodelist."))]
