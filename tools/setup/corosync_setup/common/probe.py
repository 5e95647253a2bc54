# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Name lookups, and the addresses of this machine."""
import ipaddress
import re
import socket
import time
from contextlib import suppress
from threading import Thread
from typing import Callable, Iterable

from . import delays

IPV6_ADDR_PREFERENCES, IPV6_PREFER_SRC_PUBLIC = 72, 2
LOOKUP_S = 6        # The resolver asks its second name server after 5 s.
SILENT_S = 0.9      # Its shortest timeout is 1 s, so an earlier failure is an answer.
MEMORY_S = 30       # A query without a response is not repeated for so long.
NO_NAME_SERVER, SHORT_TIMEOUT = "attempts:0", "timeout:1 attempts:1"    # for RES_OPTIONS
NUMERIC = re.compile(r"[\d.]+|.*:.*")


def udp_socket(address: str, kind: int = socket.SOCK_DGRAM) -> socket.socket:
    return socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind,
                         socket.IPPROTO_UDP)


def _addresses_of(name: str) -> list[str]:
    found = socket.getaddrinfo(name, None, type=socket.SOCK_DGRAM)
    return sorted((str(entry[4][0]) for entry in found), key=lambda address: ":" in address)


class Lookup(Thread):
    """The resolver cannot be interrupted, so each query has a thread."""

    def __init__(self, name: str, ask: Callable[[str], list[str]] = _addresses_of) -> None:
        super().__init__(name=name, daemon=True)
        self.query, self.ask, self.began = name, ask, time.monotonic()
        self.found: list[str] = []
        self.is_answered = False
        self.start()

    @property
    def age_s(self) -> float:
        return time.monotonic() - self.began

    def run(self) -> None:
        try:
            self.found = self.ask(self.query)
        except (OSError, UnicodeError) as error:
            has_timed_out = error.args[0] == socket.EAI_AGAIN and self.age_s >= SILENT_S
            if has_timed_out:
                return
        self.is_answered = True

    def result(self) -> list[str]:
        self.join(LOOKUP_S - self.age_s)
        if not self.is_answered:
            delays.report("The name server does not respond. Repair it, or put the names of the "
                          "nodes into /etc/hosts.")
        return self.found


_lookups: dict[str, Lookup] = {}


def is_unanswered(name: str) -> bool:
    last = _lookups.get(name)
    return last is not None and not last.is_answered and last.age_s < MEMORY_S


def lookups_start(names: Iterable[str]) -> list[Lookup]:
    """Queries that start together cost one timeout together."""
    started = {name: _lookups[name] if is_unanswered(name) else Lookup(name) for name in names}
    _lookups.update(started)
    return [*started.values()]


def resolve(name: str) -> list[str]:
    """Returns the addresses of a name, those of IPv4 first."""
    return lookups_start([name])[0].result()


def unresolved(name: str) -> str:
    """Returns a sentence about a name for which `resolve` has found nothing."""
    return (f"The name server does not respond to the query for {name}." if is_unanswered(name)
            else f"The name {name} does not resolve.")


def name_of(address: str) -> str:
    return [*Lookup(address, lambda _: [socket.getnameinfo((address, 0), 0)[0]]).result(),
            address][0]


def host_names(text: str, with_node_names: bool = False) -> list[str]:
    """Returns the host names in a node list.  The daemon would first wait for the name server."""
    names: list[str] = []
    for node in re.findall(r"\bnode\s*\{([^{}]*)", re.sub("#.*", "", text)):
        keys = dict(re.findall(r"""(?<!\S)(ring\d_addr|name)[ \t]*:[ \t"']*([^\s"']+)""", node))
        if len(keys) > 1 and not with_node_names:
            keys.pop("name", None)
        names += keys.values()
    return [name for name in names if not NUMERIC.fullmatch(name)]


def is_own(address: str) -> bool:
    """Binding proves nothing with ip_nonlocal_bind, so this asks for the route."""
    return ipaddress.ip_address(address).is_loopback or source(address) == address or (
        source(address, address) is not None and _is_bound_strictly(address))


def _is_bound_strictly(address: str) -> bool:
    family = "ipv6" if ":" in address else "ipv4"
    with open(f"/proc/sys/net/{family}/ip_nonlocal_bind") as file:
        return file.read().strip() == "0"


def source(target: str, bound: str | None = None) -> str | None:
    """Returns the address from which this machine would send to the target.  Nothing is sent."""
    with suppress(OSError), udp_socket(target) as sock:
        if ":" in target:
            sock.setsockopt(socket.IPPROTO_IPV6, IPV6_ADDR_PREFERENCES, IPV6_PREFER_SRC_PUBLIC)
        if bound:
            sock.bind((bound, 0))
        sock.connect((target, 9))
        return str(sock.getsockname()[0])
    return None
