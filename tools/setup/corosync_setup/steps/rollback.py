# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Decides whether a reload that has changed the voters may be rolled back.

The daemons assume that a device or node which the restored file lacks is off.  So nodes that miss
the rollback could have a second quorum.
"""
from dataclasses import dataclass
from typing import Collection, Mapping

from .. import fallback
from ..host import Host
from ..rules import Rules
from ..run import Action, Run, names


@dataclass
class VoterChange:
    run: Run
    rules: Rules                    # the new ones
    hosts: Mapping[int, Host]       # those that may use them
    writes: Mapping[Host, Action]   # how each host got the new file
    gainers: Collection[Host]       # the reload has given them a device
    stopping: Collection[Host]      # those whose device must stop before the old files are loaded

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
        if not restorations or self._try_all([*probes, *restorations, *stops]):
            return None
        for host in self.gainers:
            self.run.attempt((host, "device_service", ("start",)))
        for host, _, _ in restorations:
            self.run.attempt(self.writes[host])
        return (f"The change stays, because {names([*self.run.errors])} may use the new votes. Run "
                "the same command again when all nodes are back.")
