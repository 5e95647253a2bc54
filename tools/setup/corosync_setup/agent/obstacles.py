# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Finds a node's obstacles to a switch.  Each reason is a text that also says what to do."""
import re
from contextlib import suppress
from pathlib import Path
from subprocess import SubprocessError
from typing import Iterator

from ..common.fencing import TRUE, time_ms
from ..common.programs import command
from .fencing import SBD_FILES, sbd_values
from .units import words


def read(path: Path) -> str:
    try:
        return path.read_text(errors="replace")
    except OSError:
        return ""


def show(unit: str, *keys: str) -> list[str]:
    return words(command("systemctl", "show", "--value", "-p", ",".join(keys), "--", unit).stdout)


def _is_disarmed() -> bool:
    """After disarm-ha, the services of Proxmox run on without their watchdogs."""
    with suppress(OSError, SubprocessError):
        said = command("pvesh", "get", "/cluster/ha/status/current", "--output-format", "json")
        return bool(re.search(r'"armed[-_]state" *: *"disarmed"', said.stdout))
    return False


def _is_armed(root: Path) -> bool:
    """With resources, the services of Proxmox may open the watchdog at any moment."""
    return (root / "run/watchdog-mux.active").exists() or (
        bool(re.search(r"^\w+:", read(root / "etc/pve/ha/resources.cfg"), re.M))
        and any(set(show(unit, "LoadState", "ActiveState")) not in (
            {"loaded", "inactive"}, {"masked", "inactive"})
            for unit in ("pve-ha-lrm", "pve-ha-crm")) and not _is_disarmed())


def _delays(root: Path) -> Iterator[str]:
    values = sbd_values("".join(read(root / file[1:]) for file in SBD_FILES))
    delay = values.get("DELAY_START", "").lower()
    is_delayed = delay in TRUE or time_ms(delay) >= 1000
    if is_delayed and show("sbd", "UnitFileState") == ["enabled"]:
        yield "SBD_DELAY_START"
    for unit in "corosync", "sbd", "pacemaker":
        if any(re.fullmatch(r"(.*[/=])?sleep", word) for word in show(unit, "ExecStartPre")):
            yield f"the sleep in ExecStartPre of {unit}.service"


def of_node(root: Path) -> Iterator[str]:
    for delay in _delays(root):
        yield (f"The start is delayed by {delay}, so Pacemaker would not monitor the resources "
               "for a long time. Remove that delay until the switch is complete.")
    if mounts := re.findall(r"^\S+ (\S+) gfs2 ", read(root / "proc/mounts"), re.M):
        yield (f"GFS2 is mounted on {', '.join(mounts)}, and its locks do not survive a stop of "
               "the daemon. Unmount it and stop dlm on all nodes first.")
    elif spaces := sorted(path.name for path in root.glob("sys/kernel/dlm/*")):
        yield (f"dlm has the lockspaces {', '.join(spaces)}, which do not survive a stop of the "
               "daemon. Stop their users and dlm on all nodes first.")
    if _is_armed(root):
        yield ("Proxmox's HA is armed, and its watchdog would reset the node. First run "
               "'systemctl stop pve-ha-lrm' on all nodes, and then 'systemctl stop pve-ha-crm'. "
               "Newer versions also offer 'ha-manager crm-command disarm-ha freeze'.")
    # sbd overwrites its environment, but Pacemaker has read the same file.
    if show("sbd", "MainPID") != ["0"] and (pid := show("pacemaker", "MainPID")[0]) != "0":
        variables = read(root / "proc" / pid / "environ").lower().split("\0")
        if not any(f"sbd_sync_resource_startup={word}" in variables for word in TRUE):
            yield ("sbd may reset a node whose Pacemaker stops while resources run. Set "
                   "SBD_SYNC_RESOURCE_STARTUP=yes, and restart one node after the other first.")
