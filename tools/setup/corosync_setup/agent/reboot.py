# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reboots a host, and has its next boot start the services that ran."""
import shlex
from contextlib import suppress
from pathlib import Path

from .. import Failure
from ..common.programs import command, must
from . import replicas, units
from .core import Agent, Requests
from .files import text_read, text_write

BOOT_ID = Path("/proc/sys/kernel/random/boot_id")
JOURNAL_FILE = "pending-reboot"
UNIT = Path("/etc/systemd/system/corosync-setup-rejoin.service")
DELAY_UNIT = "corosync-setup-reboot"
DELAY_S = 3     # the command on this machine prints its last lines and exits meanwhile
UNIT_TEXT = """\
# corosync-setup has written this unit for one boot.  It deletes itself.
[Unit]
Description=Start the cluster services that ran before the reboot
Wants={services}

[Service]
Type=oneshot
ExecStart=/bin/rm -f {files}
"""


def _state() -> tuple[str, bool]:
    """Returns the boot id, and whether a shutdown has begun or is about to."""
    return BOOT_ID.read_text().strip(), (
        command("systemctl", "is-system-running").stdout.strip() == "stopping"
        or command("systemctl", "is-active", DELAY_UNIT).returncode == 0)


def _active(pids: list[int]) -> dict[str, bool]:
    """Returns the cluster's active services, and whether each has a unit file.

    The pids are those of replicas, whose units need no relation to corosync.
    """
    names = {*units.related(f"WantedBy,{units.STOP_WITH}"), "corosync-qnetd.service",
             *(name for pid in pids for name in replicas.units_of(pid))}
    return {unit["Id"]: unit["Transient"] == "no"
            for unit in units.properties(sorted(names), "ActiveState,Transient")
            if unit["ActiveState"] == "active"}


def _services(pids: list[int]) -> dict[str, bool]:
    """Returns those that the next boot can start, and whether each stops with Pacemaker."""
    followers = units.related(units.STOP_WITH, "pacemaker.service")
    return {name: name in followers for name, has_file in _active(pids).items() if has_file}


def _casualties(pids: list[int]) -> list[str]:
    """Names the programs that the next boot cannot start."""
    active = _active(pids)
    return [*(name for name, has_file in active.items() if not has_file),
            *(f"the replica with the process id {pid}" for pid in pids
              if active.keys().isdisjoint(replicas.units_of(pid)))]


def _unit_files() -> tuple[Path, Path]:
    return UNIT.parent / "multi-user.target.wants" / UNIT.name, UNIT


def _unit_delete() -> None:
    for file in _unit_files():
        file.unlink(missing_ok=True)


def _unit_write(services: list[str]) -> None:
    link = _unit_files()[0]
    text_write(UNIT, UNIT_TEXT.format(services=" ".join(services),
                                      files=" ".join(map(str, _unit_files()))), 0o644)
    link.parent.mkdir(exist_ok=True)
    with suppress(FileExistsError):
        link.symlink_to(UNIT)


def _reboot(journal: Path, services: list[str], is_last: bool) -> None:
    """`is_last`: the command runs on this machine, so it cannot undo a reboot that is refused."""
    _unit_write(services)
    try:
        if not is_last:
            must("systemctl", "reboot")
            return
        undo = [["rm", "-f", *map(str, _unit_files())], ["systemctl", "start", "--", *services]]
        must("systemd-run", "--quiet", "--collect", f"--unit={DELAY_UNIT}", "sh", "-c",
             f"sleep {DELAY_S}; systemctl reboot || {{ {'; '.join(map(shlex.join, undo))}; }}")
    except (Failure, OSError):
        # The shutdown may have killed systemctl before it could exit.
        if not _state()[1]:
            _unit_delete()
            raise
    if is_last:
        journal.unlink(missing_ok=True)


def requests(agent: Agent) -> Requests:
    journal = agent.directory / JOURNAL_FILE
    return {"reboot": lambda services, is_last: _reboot(journal, services, is_last),
            "reboot_state": _state, "reboot_services": _services,
            "reboot_casualties": _casualties,
            "reboot_journal_read": lambda: text_read(journal),
            "reboot_journal_write": lambda text: text_write(journal, text, 0o600)}
