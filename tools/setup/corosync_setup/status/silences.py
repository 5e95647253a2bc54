# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The longest silences that the daemons keep, and how the reports of all nodes become one list."""
from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Collection, Iterable, NamedTuple

from ..common.constants import SILENCE_KEYS

KINDS = "announced", "survived", "excluded", "returned"     # A later one outweighs an earlier one.
ENTRY = re.compile(rf"^{SILENCE_KEYS}\d+ \(str\) = ({'|'.join(KINDS)}) node=(\d{{1,10}}) "
                   r"length=(\d{1,10}) end=(\d{1,20}) cause=(.*)$", re.M | re.A)
END_MS_MAX = 10 ** 14       # A later date cannot be printed.
SKEW_MS = 2000              # between the clocks of two nodes


class Sighting(NamedTuple):
    """An entry of one daemon.  The node 0 stands for several others."""

    observer: int
    kind: str
    node: int
    length_ms: int
    begin_ms: int
    cause: str

    @property
    def suspect(self) -> int:
        """A node that misses several others at once is probably cut off itself."""
        return self.node or self.observer

    def fits(self, other: Sighting) -> bool:
        """Whether both may be the same silence."""
        kinds = {self.kind, other.kind}
        shorter, longer = sorted((self.length_ms, other.length_ms))
        if abs(self.begin_ms - other.begin_ms) > SKEW_MS:
            return False
        if "returned" not in kinds and (longer > 2 * shorter + 200
                                        or "excluded" in kinds and len(kinds) > 1):
            return False
        return (self.suspect == other.suspect or not self.node and not other.node
                or (self.node or other.observer, other.node or self.observer)
                == (other.observer, self.observer))


class Evidence(NamedTuple):
    watched_s: int
    sightings: list[Sighting]

    @classmethod
    def read(cls, observer: int, text: str) -> Evidence | None:
        """None: the daemon keeps no silences."""
        watched = re.search(rf"^{SILENCE_KEYS}watched \(u64\) = ([0-9]{{1,10}})$", text, re.M)
        sightings = [Sighting(observer, kind, int(node), int(length),
                              min(int(end), END_MS_MAX) - int(length), cause)
                     for kind, node, length, end, cause in ENTRY.findall(text)]
        return cls(int(watched[1]), sightings) if watched else None


@dataclass
class Silence:
    """One event with all its sightings, the longest first."""

    sightings: list[Sighting]

    @property
    def length_ms(self) -> int:
        return self.sightings[0].length_ms

    @property
    def survived_ms(self) -> int:
        """Some nodes may have survived the beginning of an outage that has excluded another."""
        return self.length_ms if self.kind == "survived" else max(
            (each.length_ms for each in self.sightings if each.kind == "survived"), default=0)

    @property
    def kind(self) -> str:
        return max((each.kind for each in self.sightings), key=KINDS.index)

    def _pause(self) -> Sighting | None:
        return next((each for each in self.sightings if each.node == each.observer), None)

    def nodes(self) -> list[int]:
        """Returns the node that has paused, or else those that most observers have missed."""
        if pause := self._pause():
            return [pause.node]
        suspects = [suspect for _, suspect in {(s.observer, s.suspect) for s in self.sightings}]
        most = max(map(suspects.count, suspects))
        return sorted({number for number in suspects if suspects.count(number) == most})

    def cause(self, answered: Collection[int]) -> str:
        if pause := self._pause():
            return "a pause of unknown cause" if pause.cause == "unknown" else pause.cause
        if self.kind == "excluded" or not all(number in answered for number in self.nodes()):
            return "unknown"
        return "the node did not pause; perhaps the network"

    def takes(self, sighting: Sighting) -> bool:
        """A daemon has only one entry of a kind for an event."""
        return any(map(sighting.fits, self.sightings)) and not any(
            (each.observer, each.kind) == (sighting.observer, sighting.kind)
            for each in self.sightings)


def merge(sightings: Iterable[Sighting]) -> list[Silence]:
    """Returns each silence once, the longest first."""
    result: list[Silence] = []
    near: dict[int, list[Silence]] = {}
    for each in sorted(sightings, key=lambda each: -each.length_ms):
        slot = each.begin_ms // SKEW_MS
        fitting = [silence for step in (-1, 0, 1) for silence in near.get(slot + step, [])
                   if silence.takes(each)]
        if fitting:
            min(fitting, key=lambda silence: abs(silence.sightings[0].begin_ms - each.begin_ms)
                ).sightings.append(each)
        else:
            result.append(Silence([each]))
            near.setdefault(slot, []).append(result[-1])
    return result
