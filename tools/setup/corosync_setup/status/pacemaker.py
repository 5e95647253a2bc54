# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Judges what Pacemaker says on all nodes.  Sentences may have {} in place of a node."""
from __future__ import annotations

from typing import Callable, Iterator, Mapping

from ..common.fencing import Fencing
from ..common.recovery import Recovery
from ..common.words import some
from ..findings import Findings
from ..judge import Picture
from ..picture import renamings
from ..settings import WITNESS, WITNESS_PREFERRED, Settings

FENCING = "Configure a fence device or sbd, and enable fencing."


class Pacemaker:
    def __init__(self, picture: Picture, found: Mapping[int, Findings], file: Settings | None,
                 line: Callable[..., str]) -> None:
        self.picture, self.found, self.file, self.line = picture, found, file, line
        self.names = {number: machine.name for number, machine in picture.machines.items()}
        self.facts = {number: each for number in self.names if (each := found[number].fencing())
                      and "systemctl" not in each.failed + each.missing}
        # If no daemon has answered, a running Pacemaker shows that its node is a member.
        self.inside = picture.members or [n for n, each in self.facts.items() if each.runs]
        self.members = {n: each for n, each in self.facts.items() if n in self.inside}
        self.managers = [each for each in self.members.values() if each.runs]
        self.resources, self.recoveries = self._answers("resources"), self._answers("recovery")
        self.has_two_node = any(found[number].has_two_node() for number in picture.members)
        self.renamed = renamings(picture.pacemaker_names, file) if file else []

    def _answers(self, name: str) -> dict[int, Recovery]:
        return {n: each for n in self.inside if (each := self.found[n].read(name))}

    def _service_problems(self) -> Iterator[str]:
        is_used = any(each.runs for each in self.facts.values())
        if stopping := [self.names[n] for n, each in self.facts.items() if each.is_stopping]:
            yield f"Pacemaker is still stopping on {some(stopping)}."
        if stopped := [self.names[number] for number, each in self.members.items()
                       if each.installed and not each.runs and not each.is_stopping
                       and (is_used or each.enabled or each.lists_resources)]:
            yield f"Pacemaker is stopped on {some(stopped)}. Run: {self.line('start', *stopped)}"
        if is_used and self.file and not self.file.has_provider:
            yield ("corosync.conf has no quorum provider, which Pacemaker needs. Write "
                   "'provider: corosync_votequorum' in the section quorum.")

    def _maintenance_problems(self) -> Iterator[str]:
        managers = [each for each in self.facts.values() if each.runs]
        maintained = [name for number, name in self.names.items()
                      if any(str(number) in each.maintained for each in managers)]
        if any(each.in_maintenance for each in managers):
            yield "Pacemaker is in maintenance mode, and recovers no resource."
        elif maintained:
            yield (f"Pacemaker is in maintenance on {some(maintained)}, and recovers no resource "
                   "there.")

    def _name_problems(self, file: Settings) -> Iterator[str]:
        """A renamed node writes its new name into the CIB, but other controllers keep the old."""
        stale = {text: None for number in self.picture.members
                 for text in renamings(self.found[number].read("controller") or {}, file)}
        if self.renamed:
            yield (f"corosync.conf renames {some(self.renamed)}, so Pacemaker may recover no "
                   f"resource. Restore the name in all files, and run '{self.line('sync')}'. "
                   "RENAMING A NODE in corosync-setup(8) has the safe procedure.")
        elif stale:
            yield (f"Pacemaker has both names since the change of {some([*stale])}, so it may "
                   "recover no resource. RENAMING A NODE in corosync-setup(8) describes the "
                   "repair.")

    def _preference_problems(self, file: Settings) -> Iterator[str]:
        named, members = file.keys.get(WITNESS_PREFERRED, ""), self.members
        preferred = int(named) if named.isdecimal() else min(file.votes)
        serving = [number for number, each in members.items()
                   if each.runs and not self.picture.machines[number].is_standby]
        if not serving or preferred in serving or preferred not in members:
            return
        name = self.names[preferred]
        if members[preferred].runs:
            fault, remedy = "which is in standby", "End its standby"
        else:
            state = "stopping" if members[preferred].is_stopping else "stopped"
            fault, remedy = f"where Pacemaker is {state}", f"Run '{self.line('start', name)}'"
        other = self.line("witness", "--preferred", self.names[serving[0]], file.keys[WITNESS])
        yield (f"The witness prefers {name}, {fault}, so a network split can stop all resources. "
               f"{remedy}. Or run '{other}'.")

    def _has_fence_race(self) -> bool:
        """A random delay decides the race, and so do delays that differ between the nodes."""
        delays = {each.fence_ms for each in self.recoveries.values()}
        are_known = 1 < len(self.recoveries) == len(self.picture.members) and all(delays)
        return are_known and len(delays) == 1 and all(least == most for least, most in delays)

    def _fencing_problems(self) -> Iterator[str]:
        unfenced: list[Fencing] = [each for each in self.managers if each.lacks_fencing]
        cause = ("With two_node, both nodes keep quorum" if self.has_two_node else
                 "With no-quorum-policy=ignore, both sides continue"
                 if any(each.ignores_quorum for each in self.managers) else "")
        if unfenced and self.has_two_node:
            yield f"{cause} after a network split, but Pacemaker has no fencing. {FENCING}"
        elif any(each.lists_resources and not each.fences for each in unfenced):
            yield ("Pacemaker manages resources without fencing, so a resource can run on two "
                   f"nodes at once after a failure. {FENCING}")
        elif any(each.lists_resources for each in unfenced):
            yield ("Pacemaker has no fencing device, so it starts and recovers no resource. "
                   "Configure a fence device or sbd.")
        elif cause and self._has_fence_race():
            yield (f"{cause} after a network split, and the nodes can fence each other at the "
                   "same time. Set pcmk_delay_max=30 on the fence devices, or give each node "
                   "another pcmk_delay_base.")

    def problems(self) -> Iterator[str]:
        yield from self._service_problems()
        yield from self._maintenance_problems()
        yield from self._fencing_problems()
        if self.file and self.file.has_witness:
            yield from self._preference_problems(self.file)
        if self.file:
            yield from self._name_problems(self.file)

    def node_problems(self) -> Iterator[dict[int, list[str]]]:
        """A cluster of one node is not expected to survive its failure."""
        for answers in [self.resources] + [self.recoveries] * (len(self.names) > 1):
            yield {number: [*each.problems] for number, each in answers.items()}

    def remarks(self) -> Iterator[str]:
        if standby := [each.name for each in self.picture.machines.values() if each.is_standby]:
            yield f"Pacemaker runs no resource on {some(standby)}, because of standby."
        yield from {text: None for each in self.resources.values() for text in each.remarks}

    def not_checked(self) -> Iterator[str]:
        if self.has_two_node and len(self.members) == len(self.picture.members) and (
                not self.managers):
            yield ("Fencing, because Pacemaker does not run. two_node needs it, as both nodes keep "
                   "quorum after a network split.")
        yield from {text: None for each in [*self.resources.values(), *self.recoveries.values()]
                    for text in each.unchecked}
