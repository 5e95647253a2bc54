# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Decides whether a reload that has changed the voters may be rolled back.

The daemons assume that a device or node which the restored file lacks is off.  So nodes that miss
the rollback could have a second quorum.  So could nodes that boot with the restored file while the
others still use the new one.  A file is therefore restored only if that is impossible.
"""
from collections import defaultdict
from dataclasses import dataclass
from itertools import product
from typing import Collection, Iterator, Mapping

from .. import fallback
from ..common.quorum import NO
from ..host import Host
from ..rules import Rules
from ..run import Action, Run, names
from ..settings import Settings

AGAIN = "Run the same command again when all nodes are running."


def _splits(old: Rules, new: Rules) -> Iterator[set[int]]:
    """Yields one side of each partition.  Nodes with the same votes are interchangeable."""
    kinds: dict[object, list[int]] = defaultdict(list)
    for number in old.votes:
        kinds[tuple((each.votes.get(number), each.tie_node == number) for each in (old, new))
              ].append(number)
    for counts in product(*(range(len(nodes) + 1) for nodes in kinds.values())):
        yield {number for nodes, count in zip(kinds.values(), counts) for number in nodes[:count]}


def can_split(old: Rules, new: Rules) -> bool:
    """Whether nodes that boot with the old file and nodes with the new one can both have quorum.

    The daemons prevent that themselves, unless the old file lacks a voter.
    """
    if new.votes.keys() <= old.votes.keys() and (old.device or not new.device):
        return False
    # One device votes for only one side.
    helps = [(True, False), (False, True)] if old.device and new.device else [(True, True)]
    return any(fallback.start_answer(old, side).quorum != NO and fallback.holds(old, side, ours)
               and fallback.holds(new, new.votes.keys() - side, theirs)
               for side in _splits(old, new) for ours, theirs in helps)


@dataclass
class VoterChange:
    run: Run
    old_rules: Rules
    rules: Rules                    # the new ones
    hosts: Mapping[int, Host]       # those that may use them
    writes: Mapping[Host, Action]   # how each host got the new file
    members: Collection[Host]       # those that the reload was for, beginning with its sender
    gainers: Collection[Host]       # the reload has given them a device
    stopping: Collection[Host]      # those whose device must stop before the old files are loaded

    def _may_have_loaded(self, host: Host) -> bool:
        """A daemon says which keys a reload of the new file would still change."""
        text = str(self.writes[host][2][0])
        printed = self.run.attempt((host, "parse", (text,)))
        changes = Settings(host, text, printed).remarks.changes if printed else {}
        return not any(need == "reload" and fallback.VOTES_KEY.search(key)
                       for key, need in changes.items())

    def _is_final(self) -> bool:
        """Any node may be cut off and reboot as soon as it has the old file."""
        return (can_split(self.old_rules, self.rules)
                and any(map(self._may_have_loaded, self.members)))

    def _must_stay(self) -> bool:
        """A member that keeps the new file makes the daemons refuse the reload."""
        states = [self.run.attempt((host, "status", ())) for host in self.hosts.values()]
        members = {number for state in states if state for number in state[0]}
        missed = {number for number, host in self.hosts.items() if host in self.run.errors}
        rivals = self.rules.votes.keys() - (self.hosts.keys() - missed)
        return fallback.holds(self.rules, rivals, has_help=True) or not missed.isdisjoint(members)

    def _try_all(self, actions: Collection[Action]) -> bool:
        """Gives up as soon as the change must stay."""
        for action in actions:
            host = action[0]
            self.run.attempt(action)
            if host in self.run.errors and self._must_stay():
                return False
        return True

    def withdraw(self) -> str | None:
        """Does the part of the rollback that can be reversed.  Returns why the change stays.

        A host that is lost after this part has the old file, and no vote from a new device.
        """
        restorations = [(host, request, arguments) for host, request, arguments in self.run.way_back
                        if request == "text_write" and host in self.writes]
        probes: list[Action] = [(host, "status", ()) for host in self.hosts.values()]
        stops: list[Action] = [(host, "device_service", ("stop",)) for host in self.stopping]
        is_final = bool(restorations) and self._is_final()
        if not is_final and (not restorations or self._try_all([*probes, *restorations, *stops])):
            return None
        for host in self.gainers:
            self.run.attempt((host, "device_service", ("start",)))
        if is_final:
            return ("The change stays, because a partition during its rollback could have a second "
                    f"quorum. {AGAIN}")
        for host, _, _ in restorations:
            self.run.attempt(self.writes[host])
        return (f"The change stays, because {names([*self.run.errors])} may use the new votes. "
                + AGAIN)
