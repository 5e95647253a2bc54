# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What a daemon says about its witness, and what the witness itself holds."""
from __future__ import annotations

import re
from typing import NamedTuple

from .common.waiting import Overdue, until
from .fallback import WITNESS_NODES_MAX
from .host import Host, call_all
from .settings import Settings

TRIAL_S = 60


def _ids(text: str) -> frozenset[int]:
    return frozenset(map(int, re.findall(r"\b[0-9]{1,10}\b", text)))


def _count(text: str) -> int | None:
    return int(text) if re.fullmatch("[0-9]{1,20}", text) else None


class WitnessState(NamedTuple):
    """The keys of cmap.  The state is empty if neither the file nor the voters have a witness."""

    state: str = ""
    reason: str = ""
    in_effect: bool = False
    has_vote: bool = False
    protects: bool = False
    heirs: frozenset[int] = frozenset()
    able: frozenset[int] = frozenset()
    number: int = 0
    claim_ms: int | None = None     # None: the daemon is too old to measure it

    @classmethod
    def read(cls, text: str) -> WitnessState:
        keys = dict(re.findall(r"^runtime\.votequorum\.witness\.(\w+) \(\w+\) = (.*)$", text, re.M))
        return cls(keys.get("state", ""), keys.get("reason", ""), keys.get("in_effect") == "1",
                   keys.get("has_vote") == "1", keys.get("protects") == "1",
                   _ids(keys.get("heirs", "")), _ids(keys.get("able", "")),
                   _count(keys.get("number", "")) or 0, _count(keys.get("claim_time", "")))

    def obstacle(self, number: int) -> str | None:
        """Returns a clause that says why the node with these keys could not get the vote."""
        if self.state != "ok":
            return self.reason or "the daemon has not loaded it"
        if number in self.able:
            return None
        if self.heirs and number not in self.heirs:
            return (f"it belongs to {'the nodes' if len(self.heirs) > 1 else 'node'} "
                    + " ".join(map(str, sorted(self.heirs)))
                    + ", which continued alone or stopped later")
        return "it has not recorded the members yet"


def states(hosts: list[Host]) -> list[WitnessState]:
    return [*map(WitnessState.read, call_all(hosts, "witness_keys"))]


def faults(hosts: dict[int, Host]) -> list[str]:
    return [f"The witness cannot give its vote to {host.name}, because {why}."
            for (number, host), state in zip(hosts.items(), states(list(hosts.values())))
            if (why := state.obstacle(number))]


def _claim_obstacle(host: Host, number: int, place: int) -> str | None:
    """The number of a claim tells the place of its writer among the nodes."""
    seen: list[WitnessState] = []

    def faults() -> list[str]:
        seen.append(state := states([host])[0])
        has_claimed = state.number > seen[0].number and state.number % WITNESS_NODES_MAX == place
        if has_claimed or state.obstacle(number) or state.claim_ms is None:
            return []
        host.call("witness_claim")
        return [f"{host.name} has not yet written its members to the witness."]

    try:
        until(TRIAL_S, "The test of the witness has not ended", faults)
    except Overdue:
        return f"the members could not be written to it in {TRIAL_S} s"
    return seen[-1].obstacle(number)


def trial(file: Settings, half: dict[int, Host]) -> list[str]:
    """Returns faults unless one of these members can claim the witness now.

    A daemon writes only every few minutes, so it may not know yet that its writes fail.
    """
    found = []
    for number, host in half.items():
        if not (why := _claim_obstacle(host, number, sorted(file.votes).index(number))):
            return []
        found.append(f"The witness cannot give its vote to {host.name}, because {why}.")
    return found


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
