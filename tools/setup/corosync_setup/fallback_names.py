# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The choice of addresses where no daemon prints it, as in a switch.  This copy is frozen."""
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


def _lookup(settings: Settings, host: Host) -> dict[End, list[str]]:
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


def addresses(file: Settings, hosts: Mapping[int, Host]) -> dict[int, Addresses]:
    """Each host uses the first of its addresses that any host finds for it."""
    views = [_lookup(file, host) for host in hosts.values()]
    own = {}
    for end, (name, port) in file.ends.items():
        if end[0] in hosts:
            with suppress(Failure):
                found = [address for view in views for address in view[end]]
                own[end] = Socket(resolved(hosts[end[0]], name, found), port)
    return {number: Addresses({end: [own[end]] for end in own}, {
        (node, link): [(own[number, link], own[node, link])] for node, link in own
        if node != number and (number, link) in own}) for number in hosts}
