# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Queries and controls Pacemaker for the commands."""
from __future__ import annotations

import shlex
from typing import Any
from xml.etree import ElementTree

from .. import Failure
from ..common.checks import Check, Refusal
from ..common.cib import forgetting, xml_read
from ..common.fencing import TRUE
from ..common.waiting import until
from ..host import Host, Unreachable, call_all
from ..run import Run, names
from ..settings import Node
from .resources import Resources, second_copy

# Resources may take long to stop.  Pacemaker's own unit waits as long.
STOP_PATIENCE_S = 1800
PATIENCE_S = 300
NOTICE_S = 5
START_S = 30


def running(hosts: list[Host]) -> list[Host]:
    """Returns the hosts on which Pacemaker ran when the command began, or was started by it."""
    return [host for host in hosts if host.pacemaker]


def cib(host: Host) -> ElementTree.Element:
    return xml_read(host.call("pacemaker_cib"))


def in_maintenance(tree: ElementTree.Element) -> bool:
    return any(pair.get("value", "").lower() in TRUE for pair in
               tree.iterfind("configuration/crm_config//nvpair[@name='maintenance-mode']"))


def maintenance(run: Run, host: Host, on: bool) -> None:
    run.do(f"{'begin' if on else 'end'} Pacemaker's maintenance", [host],
           ("pacemaker_maintenance", on), ("pacemaker_maintenance", not on))


def status_parse(text: str) -> Resources:
    return Resources(xml_read(text))


def status(host: Host) -> Resources:
    return status_parse(host.call("pacemaker_status"))


def stopping(hosts: list[Host]) -> list[Host]:
    """Pacemaker is not active there, but still has resources, and writes its CIB."""
    return [host for host in hosts if host.call("pacemaker_state") == "deactivating"]


def stop_obstacle(host: Host) -> str | None:
    """Says why a stop of Pacemaker that is under way cannot end."""
    return host.call("pacemaker_blocked") if stopping([host]) else None


def start_obstacle(host: Host) -> str | None:
    """Says why systemd does not start Pacemaker or corosync, if the cause is sbd."""
    said = host.call("pacemaker_sbd_failure")
    if said is None:
        return None
    return "\n  ".join([f"sbd has failed on {host.name}, and the cluster's services require it. "
                        "See 'journalctl -u sbd' there.", *said])


def _states_await(hosts: list[Host], *final: str) -> None:
    def faults() -> list[str]:
        if obstacles := list(filter(None, map(stop_obstacle, hosts))):
            raise Failure("\n".join(obstacles))
        return [f"It is {state} on {host.name}." for host in hosts
                if (state := host.call("pacemaker_state")) not in final]

    until(STOP_PATIENCE_S, "Pacemaker has not stopped", faults)


def stop(run: Run, hosts: list[Host]) -> None:
    run.do("stop Pacemaker", hosts, ("pacemaker_service", "stop"), ("pacemaker_service", "start"))
    if not run.dry:
        _states_await(hosts, "inactive", "failed")


def stops_await(run: Run, hosts: list[Host]) -> None:
    """Waits for the stops that are under way, which may be part of a restart."""
    hosts = run.step("wait until Pacemaker has stopped", stopping(hosts))
    _states_await(hosts, "inactive", "failed", "active")


def start(run: Run, hosts: list[Host]) -> None:
    run.do("start Pacemaker", hosts, ("pacemaker_service", "start"))
    for host in hosts:
        host.pacemaker = True


def controllers(hosts: list[Host]) -> dict[Host, str]:
    """Returns the states of the controllers, and fails if Pacemaker has ended on a host."""
    states = dict(zip(hosts, call_all(hosts, "pacemaker_controller")))
    if ended := [host for host in hosts if not states[host] and host.call("pacemaker_has_ended")]:
        raise Failure("\n".join(filter(None, map(start_obstacle, ended)))
                      or f"Pacemaker has ended on {names(ended)}. 'journalctl -u pacemaker' there "
                      "shows the reason.")
    return states


def unrest(states: dict[Host, str]) -> list[str]:
    """Describes the controllers, unless they have one DC, which is idle."""
    if [state for state in states.values() if state != "S_NOT_DC"] == ["S_IDLE"]:
        return []
    return [f"{host.name} is in {state or 'no state'}." for host, state in states.items()]


def settle(run: Run, hosts: list[Host]) -> None:
    """Waits until these hosts, which must be all that run Pacemaker, have joined and are idle."""
    hosts = run.step("wait until Pacemaker is idle", hosts)
    until(PATIENCE_S, "Pacemaker has not come to rest", lambda: unrest(controllers(hosts)))


def vacate(run: Run, hosts: list[Host]) -> None:
    """Stops Pacemaker, so that the resources move to other nodes."""
    for host in running(hosts):
        if left := host.call("pacemaker_unmanaged"):
            raise Refusal(Check.UNMANAGED_RESOURCE, host.call("pacemaker_blocked")
                          or f"{second_copy(left, host.name)} End the maintenance first.")
    stop(run, running(hosts))


def disable(run: Run, hosts: list[Host]) -> None:
    run.do("disable Pacemaker", [h for h in hosts if h.call("pacemaker_is", "enabled")],
           ("pacemaker_service", "disable"))


def _cib_call(run: Run, host: Host, request: str, *arguments: object) -> Any:
    """Waits for a stopping Pacemaker, which overwrites the CIB, and for a starting one."""
    answers = []

    def faults() -> list[str]:
        stops_await(run, [host])
        try:
            answers.append(host.call(request, *arguments))
        except Unreachable:
            raise
        except Failure as error:
            return [str(error)]
        return []

    until(START_S, f"Pacemaker has not answered on {host.name}", faults)
    return answers[0]


def forget(run: Run, hosts: list[Host], node: Node) -> None:
    """Pacemaker fences each node of its configuration that it does not see at its start.

    A controller that remembers the node writes it back there.  With Pacemaker 2.1, crm_node makes
    the controllers forget only if it runs on another node than the DC, so all nodes try.
    """
    knowing = run.step(f"remove {node.names[0]} from Pacemaker",
                       [host for host in hosts if _cib_call(run, host, "pacemaker_known", node.id)])

    def faults() -> list[str]:
        found = []
        for host in knowing:
            if name := _cib_call(run, host, "pacemaker_known", node.id):
                _cib_call(run, host, "pacemaker_forget", node.id, name)
                found.append(f"{host.name} still lists it.")
        return found

    line = shlex.join(forgetting(bool(running(hosts)), node.id, node.names[0]))
    is_alone = len(running(hosts)) < 2
    try:
        until(NOTICE_S if is_alone else PATIENCE_S, f"Pacemaker has not forgotten {node.names[0]}",
              faults)
    except Failure:
        if not is_alone or not running(knowing):
            raise
        run.advice.append(f"Pacemaker still remembers {node.names[0]}, and may fence it. Run on "
                          f"{names(running(knowing))}, which restarts the resources: "
                          f"systemctl restart pacemaker && sleep 30 && {line}")
