# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The last step of add: Pacemaker starts on the new node, if that is known to be safe.

No option overrides an obstacle, because the addition is complete without this step.
"""
from dataclasses import dataclass
from typing import Iterator

from .. import Failure
from ..common.cib import remote_nodes
from ..host import Host, Unreachable
from ..judge import triggered_by_start, weigh
from ..past import CIB_REMEDY
from ..picture import renamings
from ..services import pacemaker
from ..settings import Node
from ..steps.join import (disabled_text, is_enabled, lacks_fence_device, no_provider_text,
                          renaming_text)
from ..steps.plan import Plan


@dataclass
class Newcomer:
    plan: Plan
    node: Node
    host: Host
    has_key: bool           # it has Pacemaker's key of the members
    has_foreign_cib: bool

    def _start_obstacles(self) -> Iterator[str]:
        """Yields the reasons why a start of Pacemaker would fail, or get a node fenced or reset.

        The command start also checks files, keys and paths, but add has done that already.
        """
        state, number, name = self.plan.state, self.node.id, self.host.name
        file = self.plan.cluster.own
        if not file.has_provider:
            yield no_provider_text(file)
        yield from map(renaming_text, renamings(state.pacemaker_names, file))
        guarded = [n for n, each in state.machines.items() if each.starts_sbd]
        if guarded and number not in guarded:
            yield (f"The other nodes use sbd. Before Pacemaker starts on {name}, configure sbd "
                   "there in the same way, and run there: systemctl enable sbd && systemctl stop "
                   "corosync")
            return
        dangers = [*triggered_by_start(state, [number]),
                   *weigh(state, [state.changed([number], manages=True)])[0]]
        yield from (each.text for each in dangers if not each.is_mild)

    def _cib_obstacles(self, managers: list[Host]) -> Iterator[str]:
        name = self.node.names[0]
        if lacks_fence_device(self.plan.state, self.node.id, name, managers):
            yield f"No fence device can fence {name}. Add the machine to one."
        if not self.has_key and (remote := remote_nodes(pacemaker.cib(managers[0]))):
            yield (f"{name} may lack the key for the remote nodes {', '.join(remote)}. Give all "
                   "members the /etc/pacemaker/authkey of those nodes.")

    def _obstacles(self, managers: list[Host]) -> list[str]:
        facts, name = self.plan.cluster.found[self.node.id].fencing(), self.host.name
        found = [*self._start_obstacles()]
        if not (facts and facts.installed):
            found.append(f"Install Pacemaker on {name}.")
        if self.has_foreign_cib:
            found.append(f"{name} still has an old CIB. To move it away, run there: {CIB_REMEDY}")
        try:
            found += self._cib_obstacles(managers)
        except Unreachable:
            raise
        except Failure as error:
            found.append(f"Fencing and remote nodes were not checked. {error}")
        return found

    def pacemaker_start(self) -> None:
        plan, run, host = self.plan, self.plan.run, self.host
        members = plan.members(plan.state)
        managers = pacemaker.running([*members.values()])
        if host in managers or not managers:
            return
        if obstacles := self._obstacles(managers):
            run.advice += [f"Pacemaker was not started on {host.name}. Until it runs there, no "
                           "node can start a stopped resource. First do this:",
                           *(f"  {text}" for text in obstacles),
                           "Then run the same command again, which starts Pacemaker."]
            return
        if not is_enabled(plan, self.node.id):
            if any(is_enabled(plan, number) for number in members if members[number] in managers):
                run.do("enable Pacemaker", [host], ("pacemaker_service", "enable"))
            else:
                run.advice.append(disabled_text(host))
        workload = plan.workload
        pacemaker.start(run, [host])
        workload.recovery_await(run, members, is_whole=False)
