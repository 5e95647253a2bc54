# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reads the state and the times of Pacemaker and sbd."""
import os
import re
import struct
import subprocess
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from subprocess import CompletedProcess
from typing import Callable
from xml.etree.ElementTree import Element

from ..common.cib import CIB_FILE
from ..common.fencing import DISK_UNKNOWN, SBD_USUAL_S, TRUE, Fencing, time_ms, tree_of
from ..common.fencing import options_section, primitives, with_options
from ..common.protocol import NOT_INSTALLED

SBD_FILES = "/etc/default/sbd", "/etc/sysconfig/sbd"
SBD_PID_FILE = "/run/sbd.pid"
SYSTEMD = "/run/systemd/system"
# The header of a disk: a mark, 8 other bytes, and the times watchdog, allocate, loop and msgwait.
DISK_HEADER, DISK_MARK = struct.Struct(">8s8xI8xI"), b"SBD_SBD_"
HEADER_CHANGED = "changed since start-up"   # sbd logs that, and keeps its old watchdog
DISK_PATIENCE_S = 1.5
# The survey runs each of these only once, for all its questions.
CIB_QUERY = "cibadmin", "--query"
STATUS_QUERY = "crm_mon", "--output-as=xml", "--inactive", "--exclude=fencing"
UNIT_QUERY = ("env", "SYSTEMCTL_SKIP_SYSV=1", "systemctl", "show",
              "--property=LoadState,UnitFileState,ActiveState")


def sbd_values(settings: str) -> dict[str, str]:
    return {name: value.strip().strip("\"'") for name, value in
            re.findall(r"^\s*(?:export\s+)?SBD_(\w+)=([^#\n]*)", settings, re.M)}


def _disks(values: dict[str, str]) -> list[str]:
    return [*re.findall(r"[^;\s]+", values.get("DEVICE", "")),
            *re.findall(r"(?:^|\s)-d\s*(\S+)", values.get("OPTS", ""))]


def _header_times(disk: str, end: float) -> tuple[int, int] | None:
    """A reader that hangs in the kernel is left behind."""
    with suppress(OSError, struct.error, subprocess.TimeoutExpired), \
            tempfile.TemporaryFile() as output:
        reader = subprocess.Popen(["head", f"--bytes={DISK_HEADER.size}", "--", disk],
                                  stdin=subprocess.DEVNULL, stdout=output,
                                  stderr=subprocess.DEVNULL)
        try:
            reader.wait(max(end - time.monotonic(), 0.1))
        finally:
            reader.kill()
            with suppress(subprocess.TimeoutExpired):
                reader.wait(0.1)
        mark, watchdog, msgwait = DISK_HEADER.unpack(os.pread(output.fileno(), 512, 0))
        return (watchdog, msgwait) if mark == DISK_MARK else None
    return None


def disk_s(settings: str) -> tuple[int, ...]:
    """Returns the worst watchdog and msgwait of the disks, if sbd may live on without them."""
    values, end = sbd_values(settings), time.monotonic() + DISK_PATIENCE_S
    follows_quorum = (values.get("PACEMAKER") or "yes").lower() in TRUE or "-P" in values.get(
        "OPTS", "")
    if not _disks(values) or not follows_quorum:
        return ()
    times = [each for disk in _disks(values) if (each := _header_times(disk, end))]
    return (max(times)[0], min(msgwait for _, msgwait in times)) if times else DISK_UNKNOWN


def watchdog_s(settings: str) -> int:
    """Reads the file of sbd.  A disk has its own times, and the result is then 0."""
    values = sbd_values(settings)
    options = values.get("OPTS", "")
    if _disks(values):
        return 0
    given = [values.get("WATCHDOG_TIMEOUT", ""), *re.findall(r"(?:^|\s)-1\s*(\d+)", options)]
    seconds = time_ms(given[-1]) // 1000
    return seconds if seconds > 0 else SBD_USUAL_S


def _with_status(facts: Fencing, text: str) -> Fencing:
    status = tree_of(text)

    def nodes(state: str) -> tuple[str, ...]:
        return tuple(node.get("id", "") for node in status.iterfind(f"nodes/node[@{state}='true']"))

    agents = [each.get("resource_agent", "") for each in status.iter("resource")]
    has_device = any(agent.startswith("stonith:") for agent in agents)
    facts = facts._replace(lacks_device=bool(text) and not has_device,
                           has_watchdog_device="stonith:fence_watchdog" in agents,
                           maintained=nodes("maintenance"),
                           nodes=tuple(f"{node.get('id')} {node.get('name', '')}"
                                       for node in status.iterfind("nodes/node[@type='member']")))
    # Pacemaker 2.1 also reports standby for a member on which it is stopped.
    standby = tuple(node for node in nodes("standby") if node not in nodes("pending"))
    return facts._replace(standby=standby, unclean=nodes("unclean"), has_resources=any(
        not each.get("resource_agent", "").startswith("stonith:")
        for each in status.iterfind(".//resource[@active='true']")))


def _with_cib(facts: Fencing, cib: Element, version: str = "") -> Fencing:
    has_service = any(kind.get("class") != "stonith" for _, kind in primitives(cib))
    return with_options(facts, options_section(cib), version)._replace(
        lists_resources=has_service or cib.find("configuration/resources/bundle") is not None)


def _with_stored_cib(facts: Fencing, run: Callable[..., CompletedProcess[str]]) -> Fencing:
    with suppress(OSError):
        text = Path(CIB_FILE).read_text(errors="replace")
        cib, has_new_names = tree_of(text), '"fencing-' in text
        version = run("cibadmin", "--version").stdout if has_new_names else ""
        return _with_cib(facts, cib, version)._replace(stored_nodes=tuple(
            f"{node.get('id')} {node.get('uname', '')}"
            for node in cib.iterfind("configuration/nodes/node")
            if node.get("type", "member") == "member"))
    return facts


def runs(run: Callable[..., CompletedProcess[str]]) -> bool:
    """Whether Pacemaker is active."""
    return "ActiveState=active" in run(*UNIT_QUERY, "pacemaker").stdout.split()


def look(run: Callable[..., CompletedProcess[str]]) -> Fencing:
    statuses: dict[str, int] = {}       # of the programs without a readable answer

    def xml(*words: str) -> str:
        done = run(*words)
        if done.returncode == 0 and tree_of(done.stdout).tag != "nothing":
            return done.stdout
        statuses[words[0]] = done.returncode
        return ""

    def unit(name: str) -> tuple[bool, bool, bool, bool]:
        done = run(*UNIT_QUERY, name)
        if "ActiveState=" not in done.stdout:
            statuses["systemctl"] = done.returncode if os.path.isdir(SYSTEMD) else NOT_INSTALLED
        shown = done.stdout.split()
        return ("LoadState=loaded" in shown, "UnitFileState=enabled" in shown,
                "ActiveState=active" in shown, "ActiveState=deactivating" in shown)

    installed, enabled, is_running, is_stopping = unit("pacemaker")
    facts = Fencing(installed, enabled, is_running, is_stopping=is_stopping)
    files = [Path(file) for file in SBD_FILES if os.path.isfile(file)]
    is_enabled, is_active = unit("sbd")[1:3] if files else (False, False)
    if is_used := is_enabled or is_active:
        settings = files[0].read_text(errors="replace")
        began, times = time.monotonic(), disk_s(settings)
        is_late = times == DISK_UNKNOWN and time.monotonic() - began >= DISK_PATIENCE_S
        facts = facts._replace(watchdog_s=watchdog_s(settings), disk_s=times, is_disk_late=is_late)
        with suppress(OSError):
            started = os.stat(SBD_PID_FILE).st_mtime
            has_new_disk = facts.disk_s and HEADER_CHANGED in run(
                "journalctl", "--unit=sbd", "--priority=warning", f"--since=@{started:.0f}").stdout
            if has_new_disk or files[0].stat().st_mtime > started:
                facts = facts._replace(sbd="outdated")
    if (facts.runs or not is_used) and not (is_active or os.path.exists(SBD_PID_FILE)):
        facts = facts._replace(sbd="absent")
    if facts.runs:
        facts = _with_status(facts, xml(*STATUS_QUERY))
        facts = _with_cib(facts, tree_of(xml(*CIB_QUERY)))
    elif facts.installed:
        facts = _with_stored_cib(facts, run)
    return facts._replace(
        failed=tuple(name for name in statuses if statuses[name] != NOT_INSTALLED),
        missing=tuple(name for name in statuses if statuses[name] == NOT_INSTALLED))
