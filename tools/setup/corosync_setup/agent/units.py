# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Queries and starts corosync's systemd unit, and the units that depend on it."""
import re
from pathlib import Path
from typing import Collection

from ..common.programs import must
from .core import Agent, Requests

STOP_WITH = "RequiredBy,BoundBy,ConsistsOf"


def words(shown: str) -> list[str]:
    """Splits values of `systemctl show`, which quotes a name that has a backslash."""
    return [re.sub(r"\\(.)", r"\1", word[1:-1]) if re.fullmatch(r'".+"', word) else word
            for word in shown.split()]


def properties(names: Collection[str], keys: str) -> list[dict[str, str]]:
    """Returns the Id and these properties of each unit."""
    if not names:
        return []
    shown = must("systemctl", "show", f"--property=Id,{keys}", "--", *names)
    return [dict(re.findall(r"(\w+)=(.*)", part)) for part in shown.split("\n\n")]


def _units(names: Collection[str] = ()) -> dict[str, dict[str, str]]:
    """Returns the state of these units, or of corosync and the services that restart with it."""
    names = names or ["corosync", *words(
        must("systemctl", "show", "--value", f"--property={STOP_WITH}", "corosync"))]
    return {unit["Id"].removesuffix(".service"): unit
            for unit in properties(names, "ActiveState,Job")}


def related(relations: str, unit: str = "corosync.service") -> set[str]:
    """Returns the unit, and the services with one of these relations to it, also indirectly."""
    found: set[str] = set()
    latest = {unit}
    while latest:
        found |= latest
        names = must("systemctl", "show", "--value", f"--property={relations}", "--", *latest)
        latest = {name for name in words(names) if name.endswith(".service")} - found
    return found


def _restarters() -> dict[str, str]:
    """Returns the services that outlive a stop of corosync, and start it with their own restart.

    Each has the id of its present run, or nothing if it is between two runs.
    """
    names = related("WantedBy,RequiredBy,BoundBy") - related(STOP_WITH)
    in_use = [unit for unit in properties(sorted(names), "ActiveState,Job,Restart,InvocationID")
              if unit.get("Job") or unit["ActiveState"] not in ("inactive", "failed")]
    return {unit["Id"]: unit["InvocationID"] if unit["ActiveState"] == "active" else ""
            for unit in in_use if unit["Restart"] != "no"}


def requests(agent: Agent) -> Requests:
    return {"restart": lambda: must("systemctl", "--no-block", "restart", "corosync"),
            "start": lambda: must("systemctl", "--no-block", "start", "corosync"),
            "restart_check": lambda: must("corosync", "-t", "-c", str(agent.file)),
            "restart_units": _units, "restart_restarters": _restarters,
            "restart_lockspaces": lambda: [path.name for path in Path("/sys/kernel/dlm").glob("*")]}
