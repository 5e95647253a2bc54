# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What the commands ask of Pacemaker."""
from __future__ import annotations

from xml.etree import ElementTree

from . import Failure
from .agent import Agent, Requests, command, must
from .host import Host, call_all
from .run import Run, until

# Resources may take long to stop.  Pacemaker's own unit waits as long.
STOP_PATIENCE_S = 1800
PATIENCE_S = 300
TRUE = {"true", "yes", "y", "on", "1"}


def _controller() -> str:
    """Returns the state of this node's controller, or nothing."""
    name = command("crm_node", "--name").stdout.strip()
    done = command("crmadmin", "--quiet", f"--status={name}")
    return next((word for word in (done.stdout + done.stderr).split() if word[:2] == "S_"), "")


def requests(agent: Agent) -> Requests:
    return {
        "pacemaker_cib": lambda: must("cibadmin", "--query"),
        "pacemaker_controller": _controller,
        "pacemaker_service": lambda action: must("systemctl", "--no-block", action, "pacemaker"),
        "pacemaker_state": lambda: command("systemctl", "is-active", "pacemaker").stdout.strip(),
        "pacemaker_maintenance": lambda on: must(
            "crm_attribute", "--type=crm_config", "--name=maintenance-mode",
            "--update=true" if on else "--delete")}


def running(hosts: list[Host]) -> list[Host]:
    """Returns the hosts on which Pacemaker ran when the command began."""
    return [host for host in hosts if host.pacemaker]


def cib(host: Host) -> ElementTree.Element:
    try:
        return ElementTree.fromstring(host.call("pacemaker_cib"))
    except (ElementTree.ParseError, UnicodeError) as error:
        raise Failure(f"{host.name}: Pacemaker's configuration cannot be read: {error}.") from None


def in_maintenance(tree: ElementTree.Element) -> bool:
    return any(pair.get("value", "").lower() in TRUE for pair in
               tree.iterfind("configuration/crm_config//nvpair[@name='maintenance-mode']"))


def maintenance(run: Run, host: Host, on: bool) -> None:
    run.do(f"{'begin' if on else 'end'} Pacemaker's maintenance", [host],
           ("pacemaker_maintenance", on), ("pacemaker_maintenance", not on))


def stop(run: Run, hosts: list[Host]) -> None:
    run.do("stop Pacemaker", hosts, ("pacemaker_service", "stop"), ("pacemaker_service", "start"))
    until(STOP_PATIENCE_S, "Pacemaker has not stopped", lambda: [
        f"It is {state} on {host.name}." for host in hosts
        if not run.dry and (state := host.call("pacemaker_state")) not in ("inactive", "failed")])


def start(run: Run, hosts: list[Host]) -> None:
    run.do("start Pacemaker", hosts, ("pacemaker_service", "start"))


def settle(run: Run, hosts: list[Host]) -> None:
    """Waits until these hosts, which must be all that run Pacemaker, have joined and are idle."""
    hosts = run.step("wait until Pacemaker is idle", hosts)

    def faults() -> list[str]:
        states = call_all(hosts, "pacemaker_controller")
        if [state for state in states if state != "S_NOT_DC"] == ["S_IDLE"]:
            return []
        return [f"{host.name} is in {state or 'no state'}." for host, state in zip(hosts, states)]

    until(PATIENCE_S, "Pacemaker has not come to rest", faults)
