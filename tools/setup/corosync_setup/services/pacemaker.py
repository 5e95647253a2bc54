# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Queries and controls Pacemaker for the commands."""
import shlex
import time
from contextlib import suppress
from typing import Any, Callable, Collection
from xml.etree import ElementTree

from .. import Failure
from ..common.checks import Check, Refusal
from ..common.cib import Cib, forgetting, xml_read
from ..common.fencing import TRUE
from ..common.waiting import NO_DELAY, Delay, until, wait
from ..host import Host, Unreachable, call_all
from ..run import Run, names
from ..settings import Node
from .resources import MANAGE_FIRST, Resources, second_copy

# Resources may take long to stop.  Pacemaker's own unit waits as long.
STOP_PATIENCE_S = 1800
PATIENCE_S = 300
NOTICE_S = 5
START_S = 30
DETAIL_S = 5        # after this time, a wait for a transition also reads the status
RUNNING, ENDED = ("active", "activating"), ("inactive", "failed")
UNIT_TEXTS = {"activating": "is starting", "deactivating": "is stopping"}
CONTROLLER_TEXTS = {
    "": "does not answer yet", "S_STARTING": "is starting", "S_STOPPING": "is stopping",
    "S_PENDING": "waits for a DC", "S_ELECTION": "is electing a DC",
    "S_INTEGRATION": "waits for nodes to join", "S_FINALIZE_JOIN": "waits for nodes to join",
    "S_POLICY_ENGINE": "is planning actions", "S_TRANSITION_ENGINE": "is running actions"}


def _states(hosts: list[Host]) -> dict[Host, str]:
    """Administrators and systemd also start and stop Pacemaker, so no answer is ever stored."""
    return dict(zip(hosts, call_all(hosts, "pacemaker_state")))


def running(hosts: list[Host]) -> list[Host]:
    """Returns the hosts on which Pacemaker runs now, or is about to start."""
    return [host for host, state in _states(hosts).items() if state in RUNNING]


def in_use(hosts: list[Host]) -> list[Host]:
    """Returns the hosts on which Pacemaker runs, other than alone and without resources.

    Debian's package starts it so when it is installed.
    """
    return [host for host in running(hosts) if len(host.call("status")[0]) > 1
            or ((stored := host.call("past_cib")) and Cib(*stored).resources)]


def runs(host: Host) -> bool:
    return host.call("pacemaker_state") in RUNNING


def has_ended(host: Host) -> bool:
    return host.call("pacemaker_state") in ENDED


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
    return [host for host, state in _states(hosts).items() if state == "deactivating"]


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


def actions(hosts: list[Host]) -> list[str]:
    """Describes the actions under way.  Pacemaker no longer answers near the end of its stop."""
    for host in hosts:
        with suppress(Failure):
            return _actions_describe(status(host))
    return []


def _actions_describe(now: Resources) -> list[str]:
    """Nodes are also unclean while Pacemaker starts, so that does not prove a fence."""
    return [*(f"Pacemaker waits for {node} to join or to be fenced."
              for node in sorted(now.unclean)),
            *(f"Pacemaker is {each}." for each in now.actions)]


def _stop_delay(hosts: list[Host], *final: str) -> Delay:
    if obstacles := list(filter(None, map(stop_obstacle, hosts))):
        raise Failure("\n".join(obstacles))
    busy = {host: state for host, state in _states(hosts).items() if state not in final}
    return Delay(STOP_PATIENCE_S, [f"Pacemaker {UNIT_TEXTS.get(state, 'still runs')} on "
                                   f"{host.name}." for host, state in busy.items()],
                 lambda: actions([*busy]))


def stop(run: Run, hosts: list[Host]) -> None:
    run.do("stop Pacemaker", hosts, ("pacemaker_service", "stop"), ("pacemaker_service", "start"))
    run.managers.difference_update(hosts)
    if not run.dry:
        wait("Pacemaker has not stopped", lambda: _stop_delay(hosts, *ENDED))


def stops_await(run: Run, hosts: list[Host]) -> None:
    """Waits for the stops that are under way, which may be part of a restart."""
    hosts = run.step("wait until Pacemaker has stopped", stopping(hosts))
    wait("Pacemaker has not stopped", lambda: _stop_delay(hosts, *ENDED, "active"))


def start(run: Run, hosts: list[Host]) -> None:
    run.do("start Pacemaker", hosts, ("pacemaker_service", "start"))
    run.managers.update(hosts)


def _controllers(hosts: list[Host], needed: Collection[Host]) -> dict[Host, str]:
    """Returns the states of the controllers.  One that is stopping may still be the DC."""
    units = _states(hosts)
    if ended := [host for host in hosts if host in needed and units[host] in ENDED]:
        raise Failure("\n".join(filter(None, map(start_obstacle, ended)))
                      or f"Pacemaker has exited on {names(ended)}. 'journalctl -u pacemaker' there "
                      "shows the reason.")
    if not any(state in RUNNING for state in units.values()):
        return {}
    asked = [host for host in hosts if units[host] not in ENDED]
    return {host: state for host, state in zip(asked, call_all(asked, "pacemaker_controller"))
            if state or units[host] in RUNNING}


def busy_controllers(states: dict[Host, str]) -> list[str]:
    return [f"Pacemaker on {host.name} {CONTROLLER_TEXTS.get(state, f'is busy ({state})')}."
            for host, state in states.items() if state not in ("S_IDLE", "S_NOT_DC")]


def _unrest(states: dict[Host, str]) -> list[str]:
    """Describes the controllers, unless they have one DC, which is idle."""
    if not states or [state for state in states.values() if state != "S_NOT_DC"] == ["S_IDLE"]:
        return []
    return busy_controllers(states) or [f"Pacemaker on {names([*states])} has no single DC."]


def rest_await(what: str, hosts: list[Host], needed: Collection[Host] = (),
               judge: Callable[[Host], Delay] = lambda coordinator: NO_DELAY,
               awaits_fences: bool = True) -> bool:
    """Waits until the Pacemakers of these hosts have one DC, which is idle and satisfies `judge`.

    Each look asks afresh where Pacemaker runs, and fails if it has ended on a `needed` host.
    Returns whether there was anything to wait for.
    """
    began = time.monotonic()

    def transition_delay(coordinator: Host, faults: list[str]) -> Delay:
        if time.monotonic() - began < DETAIL_S:
            return Delay(STOP_PATIENCE_S, faults)
        now = status(coordinator)
        if now.unclean and not awaits_fences:
            return NO_DELAY
        return Delay(STOP_PATIENCE_S, faults + _actions_describe(now))

    def look() -> Delay:
        states = _controllers(hosts, needed)
        by_state = {state: host for host, state in states.items()}
        if "S_TRANSITION_ENGINE" in by_state:
            return transition_delay(by_state["S_TRANSITION_ENGINE"], _unrest(states))
        if not states or _unrest(states):
            return Delay(PATIENCE_S, _unrest(states))
        return judge(by_state["S_IDLE"])

    return wait(what, look)


def has_controller(hosts: list[Host]) -> bool:
    """Whether a controller answers on one of these hosts.  Otherwise no resource can move there."""
    return any(_controllers(hosts, needed=()).values())


def is_idle(coordinator: Host) -> bool:
    return bool(coordinator.call("pacemaker_controller") == "S_IDLE")


def settle(run: Run, hosts: list[Host]) -> None:
    """Waits until these hosts, which must be all that run Pacemaker, have joined and are idle."""
    hosts = run.step("wait until Pacemaker is idle", hosts)
    rest_await("Pacemaker has not become idle", hosts, needed=hosts)


def unmanaged(host: Host) -> list[str]:
    """Returns the resources that would go on running there after Pacemaker's stop."""
    return list(_call(host, "pacemaker_unmanaged"))


def vacate(run: Run, hosts: list[Host]) -> None:
    """Stops Pacemaker, so that the resources move to other nodes."""
    managers = running(hosts)
    for host in managers:
        if left := unmanaged(host):
            raise Refusal(Check.UNMANAGED_RESOURCE, host.call("pacemaker_blocked")
                          or f"{second_copy(left, host.name)} {MANAGE_FIRST}")
    stop(run, managers)


def disable(run: Run, hosts: list[Host]) -> None:
    run.do("disable Pacemaker", [h for h in hosts if h.call("pacemaker_is", "enabled")],
           ("pacemaker_service", "disable"))


def _call(host: Host, request: str, *arguments: object,
          obstacle: Callable[[], Delay] = lambda: NO_DELAY) -> Any:
    """Repeats the request, because Pacemaker answers only some seconds after its start."""
    answers = []

    def look() -> Delay:
        if (delay := obstacle()).faults:
            return delay
        try:
            answers.append(host.call(request, *arguments))
        except Unreachable:
            raise
        except Failure as error:
            return Delay(START_S, [str(error)])
        return NO_DELAY

    wait(f"Pacemaker has not answered on {host.name}", look)
    return answers[0]


def _cib_call(run: Run, host: Host, request: str, *arguments: object) -> Any:
    """Also waits for a stopping Pacemaker, which overwrites the CIB.  That has its own timeout."""
    awaited: list[Host] = []

    def stop_delay() -> Delay:
        if not awaited:
            awaited.extend(run.step("wait until Pacemaker has stopped", stopping([host])))
        return _stop_delay(awaited, *ENDED, "active")

    return _call(host, request, *arguments, obstacle=stop_delay)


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
                found.append(f"Pacemaker on {host.name} still lists that node.")
        return found

    managers = running(hosts)
    line = shlex.join(forgetting(bool(managers), node.id, node.names[0]))
    is_alone = len(managers) < 2
    try:
        until(NOTICE_S if is_alone else PATIENCE_S,
              f"{node.names[0]} could not be removed from Pacemaker", faults)
    except Failure:
        if not is_alone or not running(knowing):
            raise
        run.advice.append(f"Pacemaker still remembers {node.names[0]}, and may fence it. Run "
                          f"'corosync-setup restart {names(running(knowing))}', which restarts the "
                          f"resources. Then run there: {line}")
