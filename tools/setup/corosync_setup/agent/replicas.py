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


def survey() -> Any:
    """Returns the replica groups that corosync-replicatool reports.

    The list is empty without that program, which Corosync 3 lacks.
    """
    if not shutil.which(REPLICA_TOOL):
        return []
    return json.loads(must(REPLICA_TOOL, "status", "--json", "--timeout=5"))["groups"]


def _units(pid: int) -> Iterator[str]:
    """Groups know a process in a container by its own pid, so several may match."""
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(FileNotFoundError, ProcessLookupError):
            if re.search(rb"^(Pid|NSpid):.*\t%d$" % pid, (process / "status").read_bytes(), re.M):
                yield from re.findall(r"[^/\n]+\.service", (process / "cgroup").read_text())[-1:]


def _stops_with_daemon(unit: str) -> bool:
    # Pacemaker adds a drop-in to each unit that it starts.
    shown = command("systemctl", "show", "--property=Requires,BindsTo,PartOf,DropInPaths",
                    "--", unit).stdout
    return bool(re.search(r"[= ](corosync|pacemaker)\.service|-pacemaker\.conf", shown))


def ends_with_daemon(pid: int) -> bool:
    """Whether systemd or Pacemaker stops this process when corosync stops."""
    return any(map(_stops_with_daemon, _units(pid)))
