# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Addresses of this machine, and datagrams that test the ports of a cluster."""
from __future__ import annotations

import errno
import ipaddress
import select
import socket
import time
from contextlib import suppress

from . import Failure

IPV6_ADDR_PREFERENCES, IPV6_PREFER_SRC_PUBLIC = 72, 2


def _socket(address: str, kind: int = socket.SOCK_DGRAM) -> socket.socket:
    return socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind,
                         socket.IPPROTO_UDP)


def resolve(name: str) -> list[str]:
    """Returns the addresses of a name, those of IPv4 first."""
    try:
        found = socket.getaddrinfo(name, None, type=socket.SOCK_DGRAM)
    except (OSError, UnicodeError):
        return []
    return sorted((str(entry[4][0]) for entry in found), key=lambda address: ":" in address)


def name_of(address: str) -> str:
    with suppress(OSError):
        return socket.getnameinfo((address, 0), 0)[0]
    return address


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
    with suppress(OSError), _socket(target) as sock:
        if ":" in target:
            sock.setsockopt(socket.IPPROTO_IPV6, IPV6_ADDR_PREFERENCES, IPV6_PREFER_SRC_PUBLIC)
        if bound:
            sock.bind((bound, 0))
        sock.connect((target, 9))
        return str(sock.getsockname()[0])
    return None


class Probes:
    def __init__(self) -> None:
        self.sockets: list[socket.socket] = []

    def listen(self, address: str, port: int, senders: list[str], daemon_runs: bool) -> None:
        """Where the daemon has the port, raw sockets get copies of what passes the firewall."""
        sock = _socket(address)
        try:
            sock.bind((address, port))
            self.sockets.append(sock)
            return
        except OSError as error:
            if error.errno != errno.EADDRINUSE or not daemon_runs:
                raise Failure(f"UDP port {port} of {address} cannot be used: "
                              f"{error.strerror}.") from None
        for sender in senders:
            sock = _socket(address, socket.SOCK_RAW)
            sock.bind((address, 0))
            sock.connect((sender, 0))
            self.sockets.append(sock)

    def exchange(self, sends: list[tuple[str, str, int, str]], awaited: list[str]) -> list[str]:
        """Sends each word once, and returns the awaited words that came within a short time."""
        for own, target, port, word in sends:
            # A datagram that cannot be sent is reported as one that does not arrive.
            with suppress(OSError), _socket(own) as sock:
                sock.bind((own, 0))
                sock.sendto(word.encode(), (target, port))
        heard: set[str] = set()
        end = time.monotonic() + 0.3
        while len(heard) < len(awaited) and (left := end - time.monotonic()) > 0:
            for sock in select.select(self.sockets, [], [], left)[0]:
                with suppress(OSError):
                    data = sock.recv(512, socket.MSG_DONTWAIT)
                    heard.update(word for word in awaited if data.endswith(word.encode()))
        return list(heard)

    def close(self) -> None:
        while self.sockets:
            self.sockets.pop().close()
