# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The quorum of DRBD 9, as drbd.conf(5) describes it.  Nothing here has input or output.

Where versions of DRBD differ, the strictest rule applies.
"""
import re
from collections import Counter
from enum import Enum, auto
from itertools import product
from typing import Collection, Iterator, NamedTuple

OFF = "off"
TOKEN = re.compile(r'"(?:[^"\\]|\\.)*"|#.*|[{};]|[^\s{};"#]+')


class Vote(Enum):
    """How a node counts for the quorum of one volume."""

    UP_TO_DATE = auto()
    INCOMPLETE = auto()         # it is connected, but its disk lacks data or has failed
    OUTDATED = auto()           # it is disconnected, and known to be unfit for a promotion
    UNKNOWN = auto()            # it is disconnected, and may be part of another partition
    CLIENT = auto()             # it is connected, and diskless on purpose
    ABSENT_CLIENT = auto()

    def after_leave(self, is_outdated: bool) -> "Vote":
        if self in (Vote.UP_TO_DATE, Vote.INCOMPLETE):
            return Vote.OUTDATED if is_outdated else Vote.UNKNOWN
        return Vote.ABSENT_CLIENT if self is Vote.CLIENT else self


def _needed(setting: str, voters: int) -> int:
    named = {OFF: 0, "majority": voters // 2 + 1, "all": voters}
    return named[setting] if setting in named else int(setting)


class Config(NamedTuple):
    """The settings of one resource on one node.  The ids are DRBD's."""

    quorum: str = OFF
    redundancy: str = OFF
    node_id: str | None = None
    ignored: frozenset[str] = frozenset()       # peers with allow-remote-read no never count

    def _shortfall(self, count: Counter[Vote]) -> str | None:
        """Says why a node that has quorum would lose it with these votes, including its own."""
        if self.quorum == OFF:
            return None
        present = count[Vote.UP_TO_DATE] + count[Vote.INCOMPLETE]
        # Outdated disks could help an unknown one to a majority, so only then do they count.
        absent = count[Vote.UNKNOWN] + count[Vote.OUTDATED] if count[Vote.UNKNOWN] else 0
        voters = present + absent
        needed, complete = _needed(self.quorum, voters), _needed(self.redundancy, voters)
        is_tie = voters % 2 == 0 and present == needed - 1
        if present < needed and not (is_tie and count[Vote.CLIENT] > count[Vote.ABSENT_CLIENT]):
            return (f"'quorum {self.quorum}' needs {needed} connected disks, and {present} would "
                    "stay")
        if count[Vote.UP_TO_DATE] < complete:
            return (f"'quorum-minimum-redundancy {self.redundancy}' needs {complete} UpToDate "
                    f"disks, and {count[Vote.UP_TO_DATE]} would stay")
        return None

    def loss(self, changes: Collection[tuple[Vote, Vote]]) -> str | None:
        """Each node has a present and a later vote.  The changes may happen in any order."""
        moves = Counter(change for change in changes if change[0] != change[1])
        for done in product(*(range(count, -1, -1) for count in moves.values())):
            votes = Counter(old for old, _ in changes)
            for (old, new), count in zip(moves, done):
                votes[old] -= count
                votes[new] += count
            if any(done) and (cause := self._shortfall(votes)):
                return cause
        return None


def _statements(text: str) -> Iterator[tuple[list[str], list[str]]]:
    """Yields the words of each statement, after the titles of the sections that enclose it."""
    sections: list[str] = []
    words: list[str] = []
    for number, token in enumerate(TOKEN.findall(text)):
        if token == "{":
            # Connections have no names, so their positions tell them apart.
            sections.append(f"connection {number}" if words == ["connection"] else " ".join(words))
        elif token == "}":
            sections.pop()
        elif token == ";":
            yield sections[:], words
        elif token[0] != "#":
            words.append(token.strip('"'))
        if token in ("{", "}", ";"):
            words = []


def configs_read(text: str) -> dict[str, Config]:
    """Reads the output of `drbdsetup show`, which omits defaults."""
    resources: dict[str, dict[str, dict[str, str]]] = {}
    for (resource, *inner), (key, *values) in _statements(text):
        sections = resources.setdefault(resource.removeprefix("resource "), {})
        sections.setdefault(inner[0] if inner else "", {})[key] = " ".join(values)
    configs = {}
    for name, sections in resources.items():
        options = sections.get("options", {})
        config = configs[name] = Config(
            options.get("quorum", OFF), options.get("quorum-minimum-redundancy", OFF),
            sections.get("_this_host", {}).get("node-id"),
            frozenset(each["_peer_node_id"] for each in sections.values()
                      if each.get("allow-remote-read") == "no"))
        for setting in config.quorum, config.redundancy:
            _needed(setting, 0)     # This rejects an unknown value.
    return configs
