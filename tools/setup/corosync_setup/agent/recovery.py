# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Judges Pacemaker's resources now, and lets its scheduler simulate the failure of this host.

Each host simulates only its own failure, so the time does not grow with the cluster.  The agent
judges, because the CIB has passwords and must not leave its host.
"""
import os
import tempfile
from contextlib import suppress
from pathlib import Path
from subprocess import CompletedProcess
from typing import Callable, Iterable, Iterator
from xml.etree.ElementTree import Element

from .. import Failure
from ..common.cib import xml_read
from ..common.crm_mon import CLEANUP, Resource, Status, listed
from ..common.fencing import TRUE, Fencing, options_section, primitives, time_ms, with_options
from ..common.recovery import Recovery
from ..common.words import some
from . import fence_devices
from .fencing import CIB_QUERY, STATUS_QUERY

Runner = Callable[..., CompletedProcess[str]]
ID_QUERY = "corosync-cmapctl", "-g", "runtime.votequorum.this_node_id"
# The resources of a remote node or a bundle may start only in a later transition.
TRANSITIONS_MAX = 3
REASONS = "To see the reason, run: crm_simulate --live-check --run --show-scores"


def _output(done: CompletedProcess[str]) -> str:
    if done.returncode != 0:
        raise Failure(done.stderr)
    return done.stdout


def _part(tree: Element, path: str) -> Element:
    if (found := tree.find(path)) is None:
        raise Failure(f"Pacemaker's answer has no {path}.")
    return found


class Simulation:
    """Works on a copy of the CIB.  `directory` is readable only by root."""

    def __init__(self, run: Runner, cib: str, directory: Path) -> None:
        self.run, self.file, self.graph = run, directory / "cib.xml", directory / "graph.xml"
        self.file.write_text(cib)

    def after(self, *events: str) -> Status:
        result = self.file.with_name("result.xml")
        answer = xml_read(_output(self.run(
            "crm_simulate", "--simulate", "--output-as=xml", f"--xml-file={self.file}",
            f"--save-output={result}", f"--save-graph={self.graph}", *events)))
        result.replace(self.file)
        return Status(_part(answer, "revised_cluster_status"))

    def priority_delay_ms(self) -> int:
        """The scheduler delays the fence of the node whose resources have the higher priority."""
        actions = xml_read(self.graph.read_text(errors="replace")).iter("attributes")
        return max((time_ms(each.get("CRM_meta_priority_fencing_delay", "")) for each in actions),
                   default=0)


def _grouped(findings: Iterable[tuple[str, str]]) -> Iterator[str]:
    """Resources with the same sentence share it.  Their names replace its %s."""
    groups: dict[str, list[str]] = {}
    for name, text in findings:
        groups.setdefault(text, []).append(name)
    return (text.replace("%s", some(names), 1) for text, names in groups.items())


def _services(status: Status) -> dict[str, Resource]:
    return {name: each for name, each in status.all.items()
            if each.configured and not each.is_fence_device}


def _idle(status: Status) -> dict[str, str]:
    """Returns the role that each resource lacks."""
    return {name: "promoted" if each.running else "running"
            for name, each in _services(status).items()
            if not each.running or (each.is_promotable and each.may_promote and not each.promoted)}


def _lost(now: Status, after: Status) -> dict[str, str]:
    """An unmanaged resource is a fault already, and so is one that lacks its role now.

    A clone is still managed on the nodes that are not in maintenance.
    """
    before = _idle(now)
    managed = {name for name, each in _services(now).items()
               if each.is_managed or set() < now.maintained & {*each.running} < {*each.running}}
    return {name: role for name, role in _idle(after).items()
            if name in managed and before.get(name) != role}


def _cause(now: Status, name: str, nodes: set[str], advice: str) -> str:
    """Ends a sentence.  A cause is named if it rules out all these nodes."""
    resource, causes, rest = now.all[name], [], set(nodes)
    for ruled_out, text in ((resource.failed, "it has failed on %s"),
                            (now.standby, "of the standby of %s"),
                            (now.maintained, "of the maintenance of %s"),
                            (resource.banned, "a location constraint bans it from %s")):
        causes += [text % listed(rest & ruled_out)] * bool(rest & ruled_out)
        rest -= ruled_out
    if rest:
        return f". {advice}"
    if not causes:
        return ", because Pacemaker is online on no other node."
    return (f", because {', and because '.join(causes)}."
            + f" {CLEANUP}{name}" * bool(resource.failed & nodes))


def _resource_faults(now: Status, waiting: Iterable[str]) -> Iterator[tuple[str, str]]:
    idle = _idle(now)
    for name, each in now.all.items():
        is_incomplete = len(each.running) < each.configured or name in idle
        if each.failed - each.banned and is_incomplete:
            yield name, (f"The resource %s has failed on {listed(each.failed)}, and runs on "
                         f"{listed(each.running)}. {CLEANUP}{name}")
        elif name in idle and name not in waiting:
            yield name, (f"No instance of %s is {idle[name]}" + (
                ". Pacemaker is still starting or stopping resources." if now.actions else
                _cause(now, name, now.online | now.remote, REASONS)))
        elif each.running and not each.is_managed and not each.is_fence_device and (
                now.maintained.isdisjoint(each.running)):
            yield name, ("Pacemaker does not manage %s, and would not recover it after a failure. "
                         "Set is-managed to true, or end the maintenance of the resource.")


class Review:
    """What Pacemaker says at one moment."""

    def __init__(self, query: Runner, run: Runner, directory: Path) -> None:
        self.query, self.run, self.directory = query, run, directory
        number = int(_output(query(*ID_QUERY)).rpartition("=")[2])
        self.text = _output(query(*CIB_QUERY))
        self.cib = xml_read(self.text)
        state = self.cib.find(f"status/node_state[@id='{number}']")
        self.own = "" if state is None else state.get("uname", "")
        self.options = with_options(Fencing(), options_section(self.cib))
        self.unchecked: list[str] = []

    def _fence(self, node: str, status: Status, now: Status) -> list[fence_devices.Device]:
        """Pacemaker can use a device that standby or maintenance has kept from starting."""
        def is_usable(name: str) -> bool:
            device, future = now.all.get(name, Resource()), status.all.get(name, Resource())
            idle = now.standby | now.maintained if device.is_managed else now.online
            executors = idle.intersection(now.online) - device.banned - device.failed
            return bool(device.configured and executors.union(future.running) - {node})

        ways = fence_devices.fences(self.cib, node, bool(self.options.wait_ms), is_usable)
        if ways and all(any(each.asks_agent for each in way) for way in ways):
            names = some([each.name for each in ways[0] if each.asks_agent])
            self.unchecked.append(f"Whether the fence device {names} can fence each node, because "
                                  "only its agent knows. Run: stonith_admin --list NODE")
        return ways[0] if ways else []

    def _has_devices(self, now: Status) -> bool:
        """The command reports a cluster that has no fencing at all."""
        has_device = any(kind.get("class") == "stonith" for _, kind in primitives(self.cib))
        return bool(self.options.fences and (has_device or self.options.wait_ms) and _services(now))

    def _ticket_holders(self, now: Status) -> list[str]:
        """Returns the resources that only lack a ticket, as on the passive site of booth."""
        tickets = {each.get("ticket", "") for each in self.cib.iter("rsc_ticket")}
        if not tickets or not _idle(now):
            return []
        after = Simulation(self.run, self.text, self.directory).after(
            *(f"--ticket-grant={name}" for name in sorted(tickets)))
        return sorted(_idle(now).keys() - _idle(after).keys())

    def _node_faults(self, now: Status) -> Iterator[str]:
        if self.own not in now.online | now.unclean:
            yield "Pacemaker runs on {}, but has not brought that node online, or is stopping."
        if now.unclean and not self.options.fences:
            yield (f"Pacemaker has lost {listed(now.unclean)}, and fencing is off, so resources "
                   "may run both there and on another node. Power it off, or stop them there.")
        elif now.unclean:
            yield (f"Pacemaker has not fenced {listed(now.unclean)} yet, and recovers no resource "
                   "from there until then. If that lasts, run: stonith_admin --history '*'")
        remote = now.remote.intersection(each.get("id") for each, _ in primitives(self.cib))
        for node in sorted(remote) if self._has_devices(now) else ():
            if not self._fence(node, now, now):
                yield (f"No fence device can fence the remote node {node}, so its failure would "
                       "block its resources. Add it to the pcmk_host_list of a device.")

    def _losses(self, simulation: Simulation, now: Status, after: Status
                ) -> Iterator[tuple[str, str]]:
        for _ in range(TRANSITIONS_MAX - 1):
            after = simulation.after() if _lost(now, after) else after
        others = (now.online | now.remote) - {self.own}
        for name, role in _lost(now, after).items():
            # An agent sets the promotion score only once its instance runs.
            if role == "promoted" and now.all[name].configured == 1:
                self.unchecked.append(f"Whether {name} would be promoted on another node, because "
                                      "its agent decides that after the start.")
                continue
            verb = "promote" if role == "promoted" else "start"
            yield name, (f"If {{}} fails, Pacemaker cannot {verb} %s on another node"
                         + _cause(now, name, others, f"{REASONS} --node-fail={self.own}"))

    def present(self) -> Recovery:
        tree = xml_read(_output(self.query(*STATUS_QUERY)))
        if not self.own or tree.find("summary/current_dc[@present='true']") is None:
            return Recovery(("Pacemaker is still starting on {}, or is electing its coordinator "
                             "(DC), so it recovers no resource now.",))
        now = Status(tree)
        waiting = self._ticket_holders(now)
        faults = *self._node_faults(now), *_grouped(_resource_faults(now, waiting))
        remarks = [f"Pacemaker waits for a ticket before it runs {some(waiting)}."] * bool(waiting)
        return Recovery(faults, tuple(remarks), tuple(self.unchecked))

    def after_failure(self) -> Recovery:
        """The command reports maintenance mode and the lack of quorum."""
        has_quorum = self.cib.get("have-quorum", "").lower() in TRUE
        if not self.own or not has_quorum or self.options.in_maintenance:
            return Recovery()
        simulation = Simulation(self.run, self.text, self.directory)
        # The simulation comes first, because another thread is running crm_mon meanwhile.
        after = simulation.after(f"--node-fail={self.own}")
        priority_ms = simulation.priority_delay_ms()
        now = Status(xml_read(_output(self.query(*STATUS_QUERY))))
        losses = [*_grouped(self._losses(simulation, now, after))]
        fence = self._fence(self.own, after, now) if self._has_devices(now) else None
        if fence == []:
            losses.insert(0, "If {} fails, no fence device can fence it, so Pacemaker would "
                          "recover no resource. A device needs the node in its pcmk_host_list or "
                          "pcmk_host_map, and must be able to run on another node.")
        delays = [each.delay_ms(self.own) for each in fence or () if not each.is_watchdog]
        return Recovery(tuple(losses), (), tuple(self.unchecked),
                        tuple(sum(ends) + priority_ms for ends in zip(*delays)))


def look(query: Runner, run: Runner, judge: Callable[[Review], Recovery]) -> Recovery | None:
    """`query` may return an earlier answer.  None: a program has given no readable one."""
    # The disk may be full, or hang.
    place = "/dev/shm" if os.access("/dev/shm", os.W_OK) else None
    with suppress(Failure, OSError, ValueError), tempfile.TemporaryDirectory(dir=place) as home:
        return judge(Review(query, run, Path(home)))
    return None
