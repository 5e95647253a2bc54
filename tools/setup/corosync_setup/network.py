# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Finds the addresses to write into a file."""
import re
from ipaddress import IPv4Network, IPv6Network, ip_address
from typing import Iterable

from . import Failure
from .common import probe
from .common.edit import Text
from .host import Host
from .settings import Node, Settings

Network = IPv4Network | IPv6Network
FAR_AWAY = "203.0.113.1"    # reserved for documentation, so only a default route leads there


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
    if not probe.resolve(name):
        raise Failure(probe.unresolved(name))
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
