# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Queries and controls Pacemaker for the commands."""
from __future__ import annotations

import os
import re
import shlex
import shutil
import subprocess
from typing import Any
from xml.etree import ElementTree

from . import Failure, delays
from .agent import Agent, Requests, command, command_within, must
from .fencing import CIB_FILE, TRUE
from .host import Host, Unreachable, call_all
from .resources import Resources, second_copy
from .run import Run, names, until
from .settings import Node

# Resources may take long to stop.  Pacemaker's own unit waits as long.
STOP_PATIENCE_S = 1800
PATIENCE_S = 300
NOTICE_S = 5
STATUS_S = 30
START_S = 30


def _controller() -> str:
    """Returns the state of this node's controller, or nothing."""
    name = command("crm_node", "--name").stdout.strip()
    done = command("crmadmin", "--quiet", f"--status={name}")
    return next((word for word in (done.stdout + done.stderr).split() if word[:2] == "S_"), "")


def _tree(text: str) -> ElementTree.Element:
    try:
        return ElementTree.fromstring(text)
    except (ElementTree.ParseError, UnicodeError) as error:
        raise Failure(f"Pacemaker's answer cannot be read: {error}.") from None


def _is(state: str) -> bool:
    return command("systemctl", f"is-{state}", "pacemaker").returncode == 0


def _has_ended() -> bool:
    """Whether Pacemaker neither runs nor is about to be started."""
    shown = command("systemctl", "show", "--property=ActiveState,Job", "pacemaker").stdout.split()
    return "Job=" in shown and ("ActiveState=failed" in shown or "ActiveState=inactive" in shown)


def status_xml(**environment: str) -> str:
    """Runs on a host.  The fencing history would need an answer from the fencer."""
    done = command_within(STATUS_S, "crm_mon", "--output-as=xml", "--inactive",
                          "--exclude=fencing", **environment)
    if done.returncode != 0:
        errors = re.findall(r"<error>(.*?)</error>", done.stdout, re.S)
        raise Failure(f"crm_mon failed: {' '.join(errors) or done.stderr.strip()}")
    return done.stdout


def _blocked() -> str | None:
    """Pacemaker no longer answers near the end of its stop."""
    try:
        now, own = status_parse(status_xml()), must("crm_node", "--name").strip()
    except (Failure, subprocess.TimeoutExpired):
        return None
    for text in now.stop_suspects(own):
        delays.report(text)
    return now.stop_obstacle(own)


def _sbd_failure() -> list[str] | None:
    """Returns the last messages of sbd, if it is enabled and has failed."""
    unit = dict(re.findall(r"(\w+)=(.*)", command(
        "systemctl", "show", "--property=ActiveState,Job,RequiredBy", "sbd").stdout))
    has_failed = unit.get("ActiveState") == "failed" and not unit.get("Job")
    if not has_failed or not unit.get("RequiredBy"):
        return None
    return command("journalctl", "--boot", "--quiet", "--identifier=sbd", "--lines=2",
                   "--output=cat").stdout.splitlines()


def _unmanaged() -> list[str]:
    """Returns the resources that would go on running here after Pacemaker's stop."""
    return status_parse(status_xml()).unmanaged(must("crm_node", "--name").strip())


def _failed_service() -> str | None:
    """Names the service whose failure has kept Pacemaker from stopping its resources here."""
    has_run = command("journalctl", "--boot", "--quiet", "--unit=pacemaker",
                      "--lines=1").stdout.strip()
    for unit in ("corosync", "pacemaker") if has_run else ():
        result = command("systemctl", "show", "--value", "--property=Result", unit).stdout.strip()
        if result not in ("", "success"):
            return unit
    return None


def _known(number: int) -> str | None:
    """Returns the name under which the controller or the configuration has the node."""
    stored = [] if _is("active") else ["env", f"CIB_file={CIB_FILE}"]
    if stored and not (os.path.exists(CIB_FILE) and shutil.which("cibadmin")):
        return None
    cache = "" if stored else must("crm_node", "--list")
    if cached := re.search(rf"^{number} (\S+)", cache, re.M):
        return cached[1]
    node = _tree(must(*stored, "cibadmin", "--query")).find(f".//nodes/node[@id='{number}']")
    return None if node is None else node.get("uname", str(number))


def _forgetting(is_running: bool, number: int, name: str) -> list[str]:
    if is_running:
        return ["crm_node", "--force", f"--remove={name}"]
    return ["env", f"CIB_file={CIB_FILE}", "cibadmin", "--delete", "--scope=nodes",
            f'--xml-text=<node id="{number}"/>']


def requests(agent: Agent) -> Requests:
    return {
        "pacemaker_is": _is, "pacemaker_unmanaged": _unmanaged, "pacemaker_known": _known,
        "pacemaker_forget": lambda number, name: must(*_forgetting(_is("active"), number, name)),
        "pacemaker_status": status_xml, "pacemaker_blocked": _blocked,
        "pacemaker_sbd_failure": _sbd_failure, "pacemaker_failed_service": _failed_service,
        "pacemaker_cib": lambda: must("cibadmin", "--query"),
        "pacemaker_controller": _controller, "pacemaker_has_ended": _has_ended,
        "pacemaker_service": lambda action: must("systemctl", "--no-block", action, "pacemaker"),
        "pacemaker_state": lambda: command("systemctl", "is-active", "pacemaker").stdout.strip(),
        "pacemaker_maintenance": lambda on: must(
            "crm_attribute", "--type=crm_config", "--name=maintenance-mode",
            "--update=true" if on else "--delete")}


def running(hosts: list[Host]) -> list[Host]:
    """Returns the hosts on which Pacemaker ran when the command began, or was started by it."""
    return [host for host in hosts if host.pacemaker]


def cib(host: Host) -> ElementTree.Element:
    return _tree(host.call("pacemaker_cib"))


def in_maintenance(tree: ElementTree.Element) -> bool:
    return any(pair.get("value", "").lower() in TRUE for pair in
               tree.iterfind("configuration/crm_config//nvpair[@name='maintenance-mode']"))


def maintenance(run: Run, host: Host, on: bool) -> None:
    run.do(f"{'begin' if on else 'end'} Pacemaker's maintenance", [host],
           ("pacemaker_maintenance", on), ("pacemaker_maintenance", not on))


def status_parse(text: str) -> Resources:
    return Resources(_tree(text))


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
            raise Failure(host.call("pacemaker_blocked")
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

    line = shlex.join(_forgetting(bool(running(hosts)), node.id, node.names[0]))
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
