# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Takes Pacemaker through a restart on all nodes, while its resources keep running."""
from contextlib import suppress
from typing import Any
from xml.etree import ElementTree

from .. import Failure
from ..common.cib import MAINTENANCE, transient_attributes
from ..common.waiting import until
from ..host import Host, call_all
from ..run import Run
from ..services import pacemaker

PATIENCE_S = 60
END = "crm_attribute --name maintenance-mode --delete"


def setting(cib: ElementTree.Element) -> str | None:
    return next((pair.get("value") for pair in cib.iterfind(MAINTENANCE)), None)


def _idle_await(hosts: list[Host], patience_s: int) -> None:
    """After an interruption the hosts may be in several partitions, so each one is asked."""
    until(patience_s, "Pacemaker has not become idle", lambda: pacemaker.busy_controllers(
        dict(zip(hosts, call_all(hosts, "pacemaker_controller")))))


def begin(run: Run, hosts: list[Host]) -> None:
    hosts = run.step("begin Pacemaker's maintenance", hosts)
    _idle_await(hosts, pacemaker.PATIENCE_S)
    for host in hosts:
        if not pacemaker.in_maintenance(pacemaker.cib(host)):
            host.call("maintenance_set", "true")
        if managed := host.call("maintenance_managed"):
            raise Failure(f"Pacemaker manages {', '.join(managed)} in spite of the maintenance.")
    _idle_await(hosts, pacemaker.PATIENCE_S)


def start_await(run: Run, hosts: list[Host]) -> None:
    """A new DC waits for the probes of a node that stops meanwhile, until they time out.

    The rollback goes on anyway, because Pacemaker may be the reason for it.
    """
    with suppress(Failure):
        _idle_await(run.step("wait until Pacemaker has started", hosts), PATIENCE_S)


def restore(run: Run, hosts: dict[int, Host], saved: dict[int, Any]) -> None:
    def missing() -> list[str]:
        faults = []
        for node, values in saved.items():
            present = transient_attributes(pacemaker.cib(hosts[node]), node)
            for name in values.keys() - present.keys():
                # A new value would begin the delay of a dampened attribute again.
                if (node, name) not in sent:
                    sent.add((node, name))
                    hosts[node].call("maintenance_attribute", name, values[name])
                faults.append(f"{hosts[node].name} lacks {name}.")
        return faults

    sent: set[tuple[int, str]] = set()
    if run.step("restore Pacemaker's node attributes", [hosts[n] for n in saved if saved[n]]):
        until(pacemaker.PATIENCE_S, "Pacemaker has not taken the attributes", missing)


def harmless_await(host: Host, may_move: bool) -> None:
    """Resources may move to a node that the switch has brought back."""
    until(PATIENCE_S, "Pacemaker has not accepted the resources as they run",
          lambda: [f"It plans: {action}" for action in host.call("maintenance_forecast")
                   if not (may_move and action.startswith(("Move", "Migrate")))])
