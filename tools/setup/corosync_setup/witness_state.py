# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What a daemon says about its witness, and what the witness itself holds."""
from __future__ import annotations

import re
from typing import NamedTuple

from .host import Host, call_all


def _ids(text: str) -> frozenset[int]:
    return frozenset(map(int, re.findall(r"\b[0-9]{1,10}\b", text)))


class WitnessState(NamedTuple):
    """The keys of cmap.  The state is empty if neither the file nor the voters have a witness."""

    state: str = ""
    reason: str = ""
    in_effect: bool = False
    has_vote: bool = False
    protects: bool = False
    heirs: frozenset[int] = frozenset()
    able: frozenset[int] = frozenset()

    @classmethod
    def read(cls, text: str) -> WitnessState:
        keys = dict(re.findall(r"^runtime\.votequorum\.witness\.(\w+) \(\w+\) = (.*)$", text, re.M))
        return cls(keys.get("state", ""), keys.get("reason", ""), keys.get("in_effect") == "1",
                   keys.get("has_vote") == "1", keys.get("protects") == "1",
                   _ids(keys.get("heirs", "")), _ids(keys.get("able", "")))

    def obstacle(self, number: int) -> str | None:
        """Returns a clause that says why the node with these keys could not get the vote."""
        if self.state != "ok":
            return self.reason or "the daemon has not loaded it"
        if number in self.able:
            return None
        if self.heirs and number not in self.heirs:
            return (f"it belongs to {'the nodes' if len(self.heirs) > 1 else 'node'} "
                    + " ".join(map(str, sorted(self.heirs)))
                    + ", which went on alone or stopped later")
        return "it has not recorded the members yet"


def states(hosts: list[Host]) -> list[WitnessState]:
    return [*map(WitnessState.read, call_all(hosts, "witness_keys"))]


def faults(hosts: dict[int, Host]) -> list[str]:
    return [f"The witness cannot give its vote to {host.name}, because {why}."
            for (number, host), state in zip(hosts.items(), states(list(hosts.values())))
            if (why := state.obstacle(number))]


class Content(NamedTuple):
    """The output of `corosync-witness show`."""

    id: str
    heirs: frozenset[int]
    writes: dict[int, int]

    @classmethod
    def fetch(cls, host: Host, path: str) -> Content:
        text = host.call("witness_tool", "show", path)[0]
        lines = dict(re.findall(r"^(\w+): *(.*)$", text, re.M))
        return cls(lines.get("id", ""), _ids(lines.get("heirs", "")), {
            int(node): int(n) for node, n in re.findall(r"^writes (\d+): (\d+)$", text, re.M)})
