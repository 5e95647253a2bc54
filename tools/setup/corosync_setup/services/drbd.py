# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Keeps an UpToDate disk of each DRBD resource in the cluster.

Pacemaker's forecast cannot do that, because DRBD's agent gives a promotion score to an incomplete
disk as long as that is connected to a complete one.
"""
import functools
from typing import Iterator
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
CONTINUE = "No other node with this data may leave until 'drbdadm status' shows it as UpToDate."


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


def leave_dangers(leaving: list[Host], staying: list[Host], kind: str) -> Iterator[Danger]:
    """If no node stays, no incomplete disk can be promoted."""
    if not (leaving and staying):
        return
    hosts = {host.name: host for host in leaving}
    volumes, errors = _ask(leaving + staying)
    for node in sorted(errors.keys() & hosts):
        yield Danger(f"unchecked drbd {node}", f"DRBD was not checked on {node}: {errors[node]}",
                     Check.UNCHECKED_DRBD if _is_managed(hosts[node], None) else None)
    for volume in volumes:
        holders = volume.last_holders(hosts)
        if any(_is_managed(hosts[node], volume.resource) for node in holders):
            yield Danger(f"drbd {volume.name}", _loss_text(volume, holders, staying),
                         Check.DRBD_LAST_COPY)
        elif holders and kind != "restart":
            yield Danger(f"drbd {volume.name}", f"The DRBD resource {volume.name} has an UpToDate "
                         f"disk only on {', '.join(holders)}. This command does not stop it, but a "
                         "shutdown of the machine would.", None)


def is_in_use(hosts: list[Host]) -> bool:
    return bool(_ask(hosts)[0])


class Return:
    """The disks that Pacemaker brings up on returned nodes.  Pacemaker must be idle for a wait."""

    def __init__(self, run: Run, returned: list[Host], members: list[Host]) -> None:
        self.run, self.returned, self.members = run, returned, members
        self.is_managed = functools.cache(_is_managed)
        self.outlooks: list[tuple[Prospect, str]] = []

    def _look(self) -> Delay:
        self.outlooks = [outlook for volume in _ask(self.members)[0] for host in self.returned
                         if (outlook := volume.outlook(host.name))
                         and self.is_managed(host, volume.resource)]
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
