# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Keeps an UpToDate disk of each DRBD resource in the cluster, and the quorum of its Primary.

Pacemaker's forecast cannot do that, because DRBD's agent gives a promotion score to an incomplete
disk as long as that is connected to a complete one.
"""
import functools
from typing import Callable, Collection, Iterator
from xml.etree.ElementTree import Element

from .. import Failure
from ..common.checks import Check
from ..common.waiting import Delay, Overdue, wait
from ..host import Host, Unreachable, call_all
from ..judge import Danger
from ..run import Run, say
from . import pacemaker
from .drbd_volumes import Prospect, Volume, volumes_read

PATIENCE_S = {Prospect.RESYNC: 1800, Prospect.CONNECTION: 60}
CONTINUE = ("Do not stop another node of this resource until 'drbdadm status' shows all nodes as "
            "connected, and all disks as UpToDate.")


def _ask(hosts: list[Host]) -> tuple[list[Volume], dict[str, str]]:
    return volumes_read(dict(zip((host.name for host in hosts), call_all(hosts, "drbd"))))


def _may_use(primitive: Element, resource: str | None) -> bool:
    """A unit of DRBD or a file system on its device names no resource, so it may use each one."""
    if names := [pair.get("value") for pair in
                 primitive.iterfind(".//nvpair[@name='drbd_resource']")]:
        return resource is None or resource in names
    return "drbd" in primitive.get("type", "") or any(
        pair.get("value", "").startswith("/dev/drbd") for pair in primitive.iter("nvpair"))


def _is_managed(host: Host, resource: str | None) -> bool:
    """Whether the resource stops and starts with Pacemaker there.  None stands for any resource."""
    if not host.call("pacemaker_is", "active"):
        return False
    try:
        tree, unmanaged = pacemaker.cib(host), host.call("pacemaker_unmanaged")
    except Unreachable:
        raise
    except Failure:
        return True     # The safe assumption leads to a refusal that can be overridden.
    users = {each.get("id") for each in tree.iterfind("configuration/resources//*")
             if each.tag in ("primitive", "template") and _may_use(each, resource)}
    return bool(users - {name.partition(":")[0] for name in unmanaged})


def _loss_text(volume: Volume, holders: list[str], staying: list[Host]) -> str:
    others = [outlook[1] for host in staying if (outlook := volume.outlook(host.name))]
    return " ".join([f"The DRBD resource {volume.name} would have no UpToDate disk without "
                     f"{', '.join(holders)}.", *(others or ["It is down on the other members."]),
                     f"Wait until 'drbdadm status {volume.resource}' shows one on another node."])


def _quorum_dangers(volume: Volume, leaving: list[Host], kind: str,
                    is_managed: Callable[[Host, str], bool]) -> Iterator[Danger]:
    """Only Pacemaker is known to take DRBD down cleanly while the network still works."""
    is_clean = {host.name: is_managed(host, volume.resource) for host in leaving
                if host.name in volume.disks}
    ending = {node: clean for node, clean in is_clean.items() if clean or kind == "reboot"}
    if loss := volume.quorum_loss(ending):
        yield Danger(f"drbd quorum {volume.name}", f"Without {', '.join(ending)}, the DRBD "
                     f"resource {volume.name} {loss}. Its I/O would freeze or fail. First repair "
                     f"the peers that 'drbdadm status {volume.resource}' shows as disconnected or "
                     "not UpToDate, or add a diskless tie breaker.", Check.DRBD_QUORUM)
    elif kind != "restart" and (loss := volume.quorum_loss(is_clean)):
        yield Danger(f"drbd quorum {volume.name}", "This command does not stop the DRBD resource "
                     f"{volume.name}. But after a shutdown of {', '.join(is_clean)}, it {loss}.",
                     None)


def leave_dangers(leaving: list[Host], staying: list[Host], kind: str) -> Iterator[Danger]:
    """If no node stays, no incomplete disk can be promoted.  A reboot ends each resource."""
    if not (leaving and staying):
        return
    hosts, is_managed = {host.name: host for host in leaving}, functools.cache(_is_managed)

    def ends(node: str, resource: str | None) -> bool:
        return kind == "reboot" or is_managed(hosts[node], resource)

    volumes, errors = _ask(leaving + staying)
    for node in sorted(errors.keys() & hosts):
        yield Danger(f"unchecked drbd {node}", f"DRBD was not checked on {node}: {errors[node]}",
                     Check.UNCHECKED_DRBD if ends(node, None) else None)
    for volume in volumes:
        holders = volume.last_holders(hosts)
        if any(ends(node, volume.resource) for node in holders):
            yield Danger(f"drbd {volume.name}", _loss_text(volume, holders, staying),
                         Check.DRBD_LAST_COPY)
        elif holders and kind != "restart":
            yield Danger(f"drbd {volume.name}", f"The DRBD resource {volume.name} has an UpToDate "
                         f"disk only on {', '.join(holders)}. This command does not stop it, but a "
                         "shutdown of the machine would.", None)
        if volume.uses_quorum:
            yield from _quorum_dangers(volume, leaving, kind, is_managed)


def volumes_on(host: Host) -> list[str]:
    """Returns the names of the volumes that are up there."""
    return [volume.name for volume in _ask([host])[0]]


def is_in_use(hosts: list[Host]) -> bool:
    return bool(_ask(hosts)[0])


class Return:
    """The disks that Pacemaker brings up on returned nodes.  Pacemaker must be idle for a wait.

    `rebooted` names the volumes that were up before a reboot.  They are awaited in any case.
    """

    def __init__(self, run: Run, returned: list[Host], members: list[Host],
                 rebooted: Collection[str] = ()) -> None:
        self.run, self.returned, self.members, self.rebooted = run, returned, members, rebooted
        self.is_managed = functools.cache(_is_managed)
        self.outlooks: list[tuple[Prospect, str]] = []

    def _look(self) -> Delay:
        volumes = _ask(self.members)[0]
        self.outlooks = [outlook for volume in volumes for host in self.returned
                         if (outlook := volume.outlook(host.name))
                         and (volume.name in self.rebooted
                              or self.is_managed(host, volume.resource))]
        up = {(volume.name, node) for volume in volumes for node in volume.disks}
        # Pacemaker is idle, so it runs its own resources elsewhere if they are not up here.
        self.outlooks += [(Prospect.CONNECTION, f"{name} is down on {host.name}.")
                          for name in self.rebooted for host in self.returned
                          if (name, host.name) not in up
                          and not self.is_managed(host, name.partition("/")[0])]
        awaited = [each for each in self.outlooks if each[0] in PATIENCE_S]
        return Delay(max((PATIENCE_S[prospect] for prospect, _ in awaited), default=0),
                     [f"The DRBD resource {text}" for _, text in awaited])

    def disks_await(self) -> None:
        """A disk that needs the administrator is not awaited.  The next Leave is judged anyway."""
        if self.run.dry or not self._look().faults:
            return
        self.run.step("wait until DRBD is UpToDate", self.returned)
        try:
            wait("DRBD has not become UpToDate", self._look)
        except Overdue as error:
            raise Overdue(f"{error}\n{CONTINUE}") from None

    def warn(self) -> None:
        for _, text in self.outlooks:
            say(f"Warning: The DRBD resource {text} {CONTINUE}")
