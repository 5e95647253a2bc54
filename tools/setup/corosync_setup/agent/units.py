# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Queries and starts corosync's systemd unit, and the units that depend on it."""
import re
from pathlib import Path

from ..common.programs import must
from .core import Agent, Requests


def _units() -> dict[str, dict[str, str]]:
    """Returns the state of corosync, and of the services that restart with it."""
    others = must("systemctl", "show", "--value", "--property=RequiredBy,BoundBy,ConsistsOf",
                  "corosync").split()
    shown = must("systemctl", "show", "--property=Id,ActiveState,Job", "--", "corosync", *others)
    units = [dict(re.findall(r"(\w+)=(.*)", part)) for part in shown.split("\n\n")]
    return {unit["Id"].removesuffix(".service"): unit for unit in units}


def _related(relations: str) -> set[str]:
    """Returns the services that have one of these relations to corosync, also indirectly."""
    found: set[str] = set()
    latest = {"corosync.service"}
    while latest:
        found |= latest
        names = must("systemctl", "show", "--value", f"--property={relations}", "--", *latest)
        latest = {name for name in names.split() if name.endswith(".service")} - found
    return found


def _restarters() -> dict[str, str]:
    """Returns the services that outlive a stop of corosync, and start it with their own restart.

    Each has the id of its present run, or nothing if it is between two runs.
    """
    names = _related("WantedBy,RequiredBy,BoundBy") - _related("RequiredBy,BoundBy,ConsistsOf")
    if not names:
        return {}
    shown = must("systemctl", "show", "--property=Id,ActiveState,Job,Restart,InvocationID", "--",
                 *sorted(names))
    units = [dict(re.findall(r"(\w+)=(.*)", part)) for part in shown.split("\n\n")]
    in_use = [unit for unit in units
              if unit.get("Job") or unit["ActiveState"] not in ("inactive", "failed")]
    return {unit["Id"]: unit["InvocationID"] if unit["ActiveState"] == "active" else ""
            for unit in in_use if unit["Restart"] != "no"}


def requests(agent: Agent) -> Requests:
    return {"restart": lambda: must("systemctl", "--no-block", "restart", "corosync"),
            "start": lambda: must("systemctl", "--no-block", "start", "corosync"),
            "restart_check": lambda: must("corosync", "-t", "-c", str(agent.file)),
            "restart_units": _units, "restart_restarters": _restarters,
            "restart_lockspaces": lambda: [path.name for path in Path("/sys/kernel/dlm").glob("*")]}
