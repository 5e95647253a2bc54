# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Tests the paths that the daemons would use, with datagrams."""
import secrets
from typing import Collection, Mapping, NamedTuple

from . import Failure, fallback_names
from .addresses import Addresses, Socket
from .host import Host, call_all
from .network import is_usable
from .run import say
from .settings import Settings

ROUNDS = 7


class Path(NamedTuple):
    sender: int
    receiver: int
    link: int


class Network:
    """The hosts, with the addresses that their daemons have chosen for this node list."""

    def __init__(self, file: Settings, hosts: Mapping[int, Host],
                 told: Mapping[int, Addresses | None], running: Collection[int] = ()) -> None:
        self.file, self.hosts, self.running = file, hosts, running
        known = {number: each for number in hosts if (each := told.get(number))}
        is_told = len(known) == len(hosts)
        self.addresses = {**({} if is_told else fallback_names.addresses(file, hosts)),
                          **known}

    def _own(self, node: int, link: int) -> list[Socket]:
        return [each for each in self.addresses[node].sockets.get((node, link), ())
                if is_usable(each.address)]

    def _direct(self, sender: int, receiver: int, link: int) -> list[tuple[Socket, Socket]]:
        return [pair for pair in self.addresses[sender].paths.get((receiver, link), ())
                if pair[1] in self._own(receiver, link)]

    def _routes(self, path: Path) -> list[tuple[Socket, Socket]]:
        """A member may not have looked up the name of an absent node yet."""
        return self._direct(*path) or [(own, other) for other, own in
                                       self._direct(path.receiver, path.sender, path.link)]

    def _paths(self, new: Collection[int], only: int | None = None) -> list[Path]:
        ends = [end for end in self.file.ends if end[0] in self.hosts and only in (None, end[1])]
        return [Path(sender, receiver, link) for sender, link in ends for receiver, same in ends
                if same == link and sender != receiver and (sender in new or receiver in new)]

    def _unanswered(self, paths: list[Path]) -> list[Path]:
        """A daemon may have several routes for a path, of which one must work."""
        words = {f"corosync-setup {secrets.token_hex(8)}": (path, source, target)
                 for path in paths for source, target in self._routes(path)}
        for number, host in self.hosts.items():
            for own in {target for path, _, target in words.values() if path.receiver == number}:
                senders = {source.address for _, source, target in words.values() if target == own}
                host.call("listen", *own, [*senders], host.active or number in self.running)
        for _ in range(ROUNDS):
            words = {word: route for word, route in words.items() if route[0] in paths}
            if not words:
                break
            for number, host in self.hosts.items():
                host.send("exchange", [(source.address, *target, word) for word, (
                    path, source, target) in words.items() if path.sender == number],
                    [word for word in words if words[word][0].receiver == number])
            heard = {words[word][0] for host in self.hosts.values() for word in host.answer()}
            paths = [path for path in paths if path not in heard]
        return paths

    def _test(self, paths: list[Path]) -> list[Path]:
        try:
            return self._unanswered(paths)
        finally:
            call_all(list(self.hosts.values()), "close")

    def _fault(self, path: Path) -> str:
        sender, receiver = self.hosts[path.sender].name, self.hosts[path.receiver].name
        for node in path.sender, path.receiver:
            if not self._own(node, path.link):
                return (f"{self.hosts[node].name} does not have the address "
                        f"{self.file.ends[node, path.link][0]}, or other hosts cannot use it.")
        for source, target in self._routes(path):
            return (f"{sender} ({source.address}) does not reach {receiver} ({target.address}) on "
                    f"UDP port {target.port} of link {path.link}.")
        return f"{sender} does not know the address of {receiver} on link {path.link}."

    def _faults(self, paths: list[Path]) -> str:
        remedy = ("Check the firewalls and the routes." if any(map(self._routes, paths)) else
                  f"Check the addresses, also those in corosync.conf on {self.file.host.name}.")
        return "\n".join([*dict.fromkeys(map(self._fault, paths)), remedy])

    def check(self, new: Collection[int], only: int | None = None, later: Collection[int] = ()
              ) -> None:
        """Each link, or only one, must work in both directions between the new nodes and all."""
        tested = {*self.hosts, *later}
        if absent := [node.names[0] for node in self.file.nodes if node.id not in tested]:
            say(f"Warning: The new paths to {', '.join(absent)} cannot be tested now.")
        if failed := self._test(self._paths(new, only)):
            raise Failure(self._faults(failed))

    def join_check(self, new: Collection[int], may_relay: bool = True) -> None:
        """To join, a node needs one link to each other one, or a relay."""
        paths = self._paths(new)
        # Link-local addresses cannot be tested, and InfiniBand does not use UDP.
        is_untestable = self.file.keys.get("totem.transport") == "iba" or any(
            name.lower().startswith(("fe80:", "169.254.")) for name, _ in self.file.ends.values())
        if is_untestable or not (failed := self._test(paths)):
            return
        broken = {path[:2] for path in failed} - {path[:2] for path in paths if path not in failed}
        for sender, receiver in broken:
            relays = self.hosts.keys() - {sender, receiver} if may_relay else set()
            if all({(sender, relay), (relay, receiver)} & broken for relay in relays):
                raise Failure(self._faults(failed))
        say(f"Warning: {self._faults(failed)}")
