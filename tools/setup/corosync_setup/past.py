# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""What a machine keeps from an earlier cluster.

Pacemaker's configuration (the CIB) can fence other machines, or replace that of the cluster.
Stored voters can replace the cluster's, and the note of a loose witness would get that witness
erased.  Promises and ring numbers stay, because they only make the daemon careful.
"""
from __future__ import annotations

import functools
import os
import shutil
from contextlib import suppress
from itertools import count
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

from . import Failure, ids
from .agent import Agent, Requests
from .fencing import CIB_FILE
from .host import Host, call_all
from .run import Run, say
from .settings import Settings
from .witness_node import NOTE_FILE

CIB = Path(CIB_FILE).parent
CIB_REMEDY = (f"mv -T --backup=numbered {CIB} {CIB}.old && "
              f"install -d -o hacluster -g haclient -m 750 {CIB}")
BY_HAND = ("systemctl disable --now pacemaker; systemctl disable --now corosync; "
           "mv /etc/corosync/corosync.conf /etc/corosync/corosync.conf.old; rm -f /etc/corosync/"
           f"authkey /etc/corosync/{NOTE_FILE} /var/lib/corosync/votequorum*; {CIB_REMEDY}")


class Cib(NamedTuple):
    version: list[int]
    cluster: str
    nodes: dict[str, str]       # the names by the ids
    resources: list[str]

    def is_kin(self, other: Cib) -> bool:
        """Whether both come from one cluster.  One that Pacemaker has never used has no nodes."""
        if self.nodes and other.nodes:
            return self.cluster == other.cluster and bool(self.nodes.items() & other.nodes.items())
        return self.resources == other.resources


def cib_read(directory: Path = CIB) -> Cib | None:
    """Without a readable cib.xml, Pacemaker takes the newest archive."""
    archives = sorted(directory.glob("cib-*.raw"), key=os.path.getmtime, reverse=True)
    for path in directory / "cib.xml", *archives:
        with suppress(FileNotFoundError, ElementTree.ParseError, ValueError):
            tree = ElementTree.parse(path).getroot()
            name = tree.find("configuration/crm_config//nvpair[@name='cluster-name']")
            return Cib([int(tree.get(part, "0")) for part in ("admin_epoch", "epoch")],
                       "" if name is None else name.get("value", ""),
                       {node.get("id", ""): node.get("uname", "").lower()
                        for node in tree.iterfind("configuration/nodes/node")
                        if node.get("type") != "remote"},
                       sorted(each.get("id", "") for each in tree.iterfind(".//primitive")))
    return None


def _cib_set_aside() -> str | None:
    """Returns the new place.  The directory itself stays, because it may be a mount point."""
    files = sorted(CIB.glob("*"), key=lambda path: path.name == "cib.xml")
    if not files:
        return None
    place = next(path for number in count()
                 if not os.path.lexists(path := f"{CIB}.old" + f".{number}" * bool(number)))
    os.mkdir(place, 0o750)
    os.chown(place, CIB.stat().st_uid, CIB.stat().st_gid)
    for file in files:
        shutil.move(str(file), place)
    return place


def _records_set_aside(agent: Agent, state: str) -> list[str]:
    """Returns the paths that the files had."""
    paths = f"{state}/votequorum", f"{state}/votequorum.witness", f"{agent.directory}/{NOTE_FILE}"
    found = [path for path in paths if os.path.exists(path)]
    for path in found:
        os.replace(path, f"{path}.old")
    return found


def _leave(agent: Agent, text: str, state: str, keys: list[str | None]) -> str | None:
    """This is one request, so that the end of the command cannot cut it short.

    corosync.conf goes first, because a daemon that has it but lacks its voters could get quorum.
    """
    if agent.file.exists():
        agent.text_write(None, agent.file.stat().st_mode & 0o777, text)
    place = _cib_set_aside()
    _records_set_aside(agent, state)
    for key in *keys, ids.FILE:
        agent.key_write(key, None)
    return place


def requests(agent: Agent) -> Requests:
    return {"past_cib": cib_read, "past_leave": functools.partial(_leave, agent),
            "past_set_aside": functools.partial(_records_set_aside, agent),
            "past_restore": lambda path: os.replace(f"{path}.old", path)}


def _state(file: Settings) -> str:
    return file.all.get("system.state_dir", "/var/lib/corosync")


def harm(cib: Cib, names: set[str], ours: Cib | None, rival: Cib | None) -> str | None:
    """Says what a new host's CIB would do.  `ours` is the cluster's, and `rival` a new host's."""
    if ours and cib.is_kin(ours):
        if cib.version <= ours.version or cib.nodes and cib.nodes == ours.nodes:
            return None
        if ours.resources:
            return "It is newer than that of this cluster, and would replace it."
    if cib.resources and (strangers := sorted(set(cib.nodes.values()) - names)):
        return f"Pacemaker would fence {', '.join(strangers)}, and start their resources."
    for other in filter(None, (ours, rival)):
        # One with resources is a danger also while it is older, if its Pacemaker starts first.
        can_win = cib.resources or cib.version >= other.version
        if other.resources and can_win and not cib.is_kin(other):
            return "It could replace the configuration of the other nodes."
    return None


def check(file: Settings, new: list[Host], members: list[Host], force: bool) -> None:
    """Refuses new hosts whose CIB would do harm in the cluster of this file."""
    hosts = [*new, *members]
    cibs = {host: Cib(*cib) for host, cib in zip(hosts, call_all(hosts, "past_cib")) if cib}
    names = {name.lower() for node in file.nodes for name in node.names}
    names |= {host.hostname.lower() for host in hosts if host in cibs}

    def newest(among: list[Host]) -> Cib | None:
        found = [cibs[host] for host in among if host in cibs]
        return max(found, key=lambda cib: (bool(cib.resources), cib.version)) if found else None

    faults = [f"{host.name} has a configuration of Pacemaker from earlier. {fault}"
              for host in new if host in cibs and (fault := harm(
                  cibs[host], names, newest(members), newest([h for h in new if h is not host])))]
    if faults and not force:
        raise Failure("\n".join([*faults, f"To set it aside, run there: {CIB_REMEDY}",
                                 "Nothing was changed. --force keeps that configuration."]))
    for fault in faults:
        say(f"Warning: {fault}")


def set_aside(run: Run, file: Settings, hosts: list[Host]) -> None:
    """The daemons of these hosts are stopped, and get this file next."""
    for host in run.step("set aside the voters of any earlier cluster", hosts):
        run.way_back += [(host, "past_restore", (path,))
                         for path in host.call("past_set_aside", _state(file))]


def leave(run: Run, files: list[Settings]) -> None:
    """The services of the hosts of these files are stopped.  There is no way back."""
    run.step("set aside corosync.conf, the voters and Pacemaker's configuration, and delete the "
             "key", [file.host for file in files])
    for file in [] if run.dry else files:
        keys = [file.key_path] * file.has_key_file
        if place := file.host.call("past_leave", file.text, _state(file), keys):
            say(f"Note: {file.host.name} keeps Pacemaker's old configuration in {place}.")
