# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reads and sets aside the files that a machine keeps from an earlier cluster."""
import functools
import os
import shutil
from contextlib import suppress
from itertools import count
from pathlib import Path
from xml.etree import ElementTree

from .. import Failure
from ..common.attempts import Attempts
from ..common.cib import CIB, Cib
from ..common.constants import IDS_FILE
from ..common.witness import NOTE_FILE
from . import pacemaker
from .core import Agent, Requests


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
    if not pacemaker.is_stopped():
        raise Failure(f"Pacemaker has not stopped, so its configuration stays in {CIB}.")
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


def _file_set_aside(agent: Agent, text: str) -> None:
    if agent.file.exists():
        agent.text_write(None, agent.file.stat().st_mode & 0o777, text)


def _leave(agent: Agent, text: str, state: str, keys: list[str | None]) -> str | None:
    """This is one request, so that the end of the command cannot cut it short.

    corosync.conf goes first, because a daemon that has it but lacks its voters could get quorum.
    """
    attempts = Attempts()
    places: list[str | None] = []
    if attempts.make(_file_set_aside, agent, text):
        attempts.make(_records_set_aside, agent, state)
    attempts.make(lambda: places.append(_cib_set_aside()))
    for key in *keys, IDS_FILE:
        attempts.make(agent.key_write, key, None)
    attempts.check()
    return places[0]


def requests(agent: Agent) -> Requests:
    return {"past_cib": cib_read, "past_leave": functools.partial(_leave, agent),
            "past_file_set_aside": functools.partial(_file_set_aside, agent),
            "past_set_aside": functools.partial(_records_set_aside, agent),
            "past_restore": lambda path: os.replace(f"{path}.old", path)}
