# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The content of corosync.conf and of the key file, and the edits that histories make to them."""
from __future__ import annotations

import dataclasses
from typing import Iterable, NamedTuple

from history import section

TOKEN_MS = 2000
DEFAULT_PORT = 5405


class Entry(NamedTuple):
    """A ringX_addr.  Its form is one of these:

    literal     the address itself
    name        a name that all machines resolve to the address
    loopback    the same, but it is 127.0.1.1 on its own machine
    unknown     a name that no machine resolves
    """

    network: int
    host: int
    form: str = "literal"

    def address(self) -> str:
        return f"10.77.{self.network}.{self.host}"

    def text(self) -> str:
        if self.form == "literal":
            return self.address()
        return f"{self.form}-{self.network}-{self.host}"

    def hosts_line(self, is_own: bool) -> str:
        if self.form in ("literal", "unknown"):
            return ""
        is_loopback = is_own and self.form == "loopback"
        return f"{'127.0.1.1' if is_loopback else self.address()} {self.text()}"


@dataclasses.dataclass
class Link:
    number: int
    entries: dict[int, Entry]       # for each machine, also if it is not listed
    mcastport: int = 0

    def socket(self, node: int) -> str:
        return f"{self.entries[node].address()}:{self.mcastport or DEFAULT_PORT + self.number}"

    def addresses(self) -> set[str]:
        return {entry.address() for entry in self.entries.values()}


@dataclasses.dataclass
class Configuration:
    """An edit names a link by its index: 0 is the oldest, and -1 the newest."""

    machines: list[int]
    votes: dict[int, int]           # of the listed nodes
    version: int = 0
    has_bypass: bool = True
    cipher: str = "none"
    key: int = 0
    expected_votes: int = 0
    links: list[Link] = dataclasses.field(default_factory=list)

    def entries(self) -> set[tuple[int, Entry]]:
        return {item for link in self.links for item in link.entries.items()}

    def addresses(self) -> set[tuple[int, str]]:
        return {(node, entry.address()) for node, entry in self.entries()}

    def sockets(self, nodes: Iterable[int]) -> set[str]:
        return {link.socket(node) for node in nodes for link in self.links}

    def has_two_node(self) -> bool:
        return len(self.machines) == 2

    def text(self) -> str:
        interfaces = [section("interface", f"linknumber: {link.number}",
                              f"mcastport: {link.mcastport}")
                      for link in self.links if link.mcastport]
        nodes = [section("node", f"name: n{n}", f"nodeid: {n}", f"quorum_votes: {votes}",
                         *(f"ring{link.number}_addr: {link.entries[n].text()}"
                           for link in self.links))
                 for n, votes in sorted(self.votes.items())]
        return "\n".join((
            section("totem", "version: 2", "cluster_name: twin", "transport: knet",
                    f"token: {TOKEN_MS}", self.version and f"config_version: {self.version}",
                    # Our default also saves processor time on their side.
                    "seqno_unchanged_const: 2",
                    not self.has_bypass and "bypass: no", f"crypto_cipher: {self.cipher}",
                    f"crypto_hash: {'none' if self.cipher == 'none' else 'sha256'}", *interfaces),
            section("nodelist", *nodes),
            section("quorum", "provider: corosync_votequorum",
                    self.has_two_node() and "two_node: 1",
                    self.expected_votes and f"expected_votes: {self.expected_votes}"),
            section("system", "sched_rr: no"),
            section("logging", "to_stderr: yes", "to_syslog: no", "timestamp: hires"), ""))

    def edit_nothing(self) -> None:
        pass

    def edit_network(self, index: int, network: int, form: str) -> None:
        self.links[index].entries = {n: Entry(network, n, form) for n in self.machines}

    def edit_address(self, index: int, node: int, host: int, form: str) -> None:
        entries = self.links[index].entries
        entries[node] = Entry(entries[node].network, host, form)

    def edit_form(self, index: int, form: str) -> None:
        """Skips second addresses in a network, which a daemon cannot guess from 127.0.1.1."""
        entries = self.links[index].entries
        entries.update({n: entry._replace(form=form) for n, entry in entries.items()
                        if entry.host == n})

    def edit_port(self, index: int, port: int) -> None:
        self.links[index].mcastport = port

    def edit_add_link(self, network: int, form: str, port: int) -> None:
        number = min(set(range(8)) - {link.number for link in self.links})
        self.links.append(Link(number, {}, port))
        self.edit_network(-1, network, form)

    def edit_remove_link(self, index: int) -> None:
        if len(self.links) > 1:
            del self.links[index]

    def edit_key(self, key: int, cipher: str) -> None:
        self.key, self.cipher = key, cipher

    def edit_votes(self, node: int, votes: int) -> None:
        self.votes[node] = votes

    def edit_expected_votes(self, votes: int) -> None:
        self.expected_votes = votes

    def edit_remove_node(self, node: int) -> None:
        self.votes.pop(node, None)
