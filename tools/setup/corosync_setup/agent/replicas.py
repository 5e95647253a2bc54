# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Finds the replica groups of a host, and the units of their programs."""
import json
import re
import shutil
from contextlib import suppress
from pathlib import Path
from typing import Any, Iterator

from ..common.constants import REPLICA_TOOL
from ..common.programs import command, must

PROC = Path("/proc")


def survey() -> Any:
    """Returns the replica groups that corosync-replicatool reports.

    The list is empty without that program, which Corosync 3 lacks.
    """
    if not shutil.which(REPLICA_TOOL):
        return []
    return json.loads(must(REPLICA_TOOL, "status", "--json", "--timeout=5"))["groups"]


def _files(pid: int, *names: str) -> Iterator[list[str]]:
    """Groups know a process in a container by its own pid, so several may match."""
    for process in PROC.glob("[0-9]*"):
        with suppress(FileNotFoundError, ProcessLookupError, PermissionError):
            if re.search(rb"^(Pid|NSpid):.*\t%d$" % pid, (process / "status").read_bytes(), re.M):
                yield [(process / name).read_text(errors="replace") for name in names]


def units_of(pid: int) -> list[str]:
    return [name for cgroup, in _files(pid, "cgroup")
            for name in re.findall(r"[^/\n]+\.service", cgroup)[-1:]]


def is_on_tmpfs(pid: int) -> bool:
    """Whether a reboot erases a directory of this program.  Each replica maps its lock file."""
    return any(re.search(rf"^\d+ \d+ {int(major, 16)}:{int(minor, 16)} .* - (tmpfs|ramfs) ",
                         mounts, re.M)
               for maps, mounts in _files(pid, "maps", "mountinfo")
               for major, minor in re.findall(r"^(?:\S+ ){3}(\w+):(\w+) .*/replica\.lock", maps,
                                              re.M))


def _stops_with_daemon(unit: str) -> bool:
    # Pacemaker adds a drop-in to each unit that it starts.
    shown = command("systemctl", "show", "--property=Requires,BindsTo,PartOf,DropInPaths",
                    "--", unit).stdout
    return bool(re.search(r"[= ](corosync|pacemaker)\.service|-pacemaker\.conf", shown))


def ends_with_daemon(pid: int) -> bool:
    """Whether systemd or Pacemaker stops this process when corosync stops."""
    return any(map(_stops_with_daemon, units_of(pid)))
