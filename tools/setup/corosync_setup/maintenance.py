# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Takes Pacemaker through a restart on all nodes, while its resources keep running."""
from __future__ import annotations

import re
import tempfile
from typing import Any
from xml.etree import ElementTree

from . import Failure, pacemaker
from .agent import Agent, Requests, must
from .host import Host, call_all
from .run import Run, until

PATIENCE_S = 60
OPTION = "configuration/crm_config//nvpair[@name='maintenance-mode']"
END = "crm_attribute --name maintenance-mode --delete"


def _forecast() -> list[str]:
    """Returns what Pacemaker would interrupt without the maintenance."""
    cib = ElementTree.fromstring(must("cibadmin", "--query"))
    for pair in cib.iterfind(OPTION):
        pair.set("value", "false")
    with tempfile.NamedTemporaryFile() as file:
        ElementTree.ElementTree(cib).write(file.name)
        plan = must("crm_simulate", "--run", "--xml-file", file.name)
    return [" ".join(line.split()) for line in re.findall(
        r"\* ((?:Stop|Restart|Recover|Move|Migrate|Demote|Fence) .*)",
        plan.partition("Transition Summary")[2])]


def _managed() -> list[str]:
    status = ElementTree.fromstring(must("crm_mon", "--output-as=xml"))
    return [each.get("id", "") for each in status.iterfind(".//resource[@managed='true']")]


def requests(agent: Agent) -> Requests:
    return {"maintenance_forecast": _forecast, "maintenance_managed": _managed,
            "maintenance_set": lambda value: must(
                "crm_attribute", "--type=crm_config", "--name=maintenance-mode",
                "--delete" if value is None else f"--update={value}"),
            "maintenance_attribute": lambda name, value: must(
                "attrd_updater", f"--name={name}", f"--update={value}")}


def setting(cib: ElementTree.Element) -> str | None:
    return next((pair.get("value") for pair in cib.iterfind(OPTION)), None)


def attributes(cib: ElementTree.Element, node: int) -> dict[str, str]:
    """Pacemaker forgets these at its end, though they decide where resources run."""
    pairs = cib.iterfind(f"status/node_state[@id='{node}']/transient_attributes//nvpair")
    return {name: pair.get("value", "") for pair in pairs if pair.get("value")
            and not re.fullmatch("#.*|shutdown|terminate", name := pair.get("name", ""))}


def begin(run: Run, hosts: list[Host]) -> None:
    """After an interruption the hosts may be in several partitions, so each one is asked."""
    hosts = run.step("begin Pacemaker's maintenance", hosts)

    def busy() -> list[str]:
        return [f"{host.name} is in {state or 'no state'}." for host, state in
                zip(hosts, call_all(hosts, "pacemaker_controller"))
                if state not in ("S_IDLE", "S_NOT_DC")]

    until(pacemaker.PATIENCE_S, "Pacemaker has not come to rest", busy)
    for host in hosts:
        if not pacemaker.in_maintenance(pacemaker.cib(host)):
            host.call("maintenance_set", "true")
        if managed := host.call("maintenance_managed"):
            raise Failure(f"Pacemaker manages {', '.join(managed)} in spite of the maintenance.")
    until(pacemaker.PATIENCE_S, "Pacemaker has not come to rest", busy)


def restore(run: Run, hosts: dict[int, Host], saved: dict[int, Any]) -> None:
    def missing() -> list[str]:
        faults = []
        for node, values in saved.items():
            for name in values.keys() - attributes(pacemaker.cib(hosts[node]), node).keys():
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
