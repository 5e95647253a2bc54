# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The state and the times of Pacemaker and sbd on one host."""
from __future__ import annotations

import json
import os
import re
import struct
import subprocess
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from subprocess import CompletedProcess
from typing import Callable, NamedTuple
from xml.etree import ElementTree

CIB_FILE = "/var/lib/pacemaker/cib/cib.xml"
SBD_FILES = "/etc/default/sbd", "/etc/sysconfig/sbd"
SBD_PID_FILE = "/run/sbd.pid"
SBD_USUAL_S = 5
# The header of a disk: a mark, 8 other bytes, and the times watchdog, allocate, loop and msgwait.
DISK_HEADER, DISK_MARK = struct.Struct(">8s8xI8xI"), b"SBD_SBD_"
HEADER_CHANGED = "changed since start-up"   # sbd logs that, and keeps its old watchdog
DISK_UNKNOWN = 0, 0
DISK_PATIENCE_S = 1.5
TRUE = {"true", "yes", "y", "on", "1"}
UNITS_MS = {"ms": 1, "msec": 1, "m": 60000, "min": 60000, "h": 3600000, "hr": 3600000}


class Fencing(NamedTuple):
    installed: bool = False     # this and all but the last three are about Pacemaker
    enabled: bool = False
    runs: bool = False
    configured: bool = False
    fences: bool = False
    in_maintenance: bool = False
    has_resources: bool = False
    standby: tuple[str, ...] = ()       # the ids of nodes
    unclean: tuple[str, ...] = ()
    wait_ms: int = 0            # stonith-watchdog-timeout
    limit_ms: int = 0           # stonith-timeout, if it is set
    renamed: tuple[str, ...] = ()       # the options whose names begin with "fencing"
    watchdog_s: int = 0         # of an sbd without a disk that runs or is enabled
    disk_s: tuple[int, ...] = ()        # the watchdog and msgwait of one with a disk
    sbd: str = ""               # "absent", or "outdated" if its file or disk is newer than it

    @classmethod
    def read(cls, text: str) -> Fencing | None:
        with suppress(ValueError, TypeError, AttributeError, RecursionError):
            result = cls(**{name: tuple(value) if isinstance(value, list) else value
                            for name, value in json.loads(text).items()})
            if ([*map(type, result)] == [*map(type, cls())]
                    and [*map(type, result.disk_s)] in ([], [int, int])):
                return result
        return None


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
    given = re.findall(r"(?:^|\s)-1\s*(\d+)", options) or re.findall(
        r"^\d+", values.get("WATCHDOG_TIMEOUT", ""))
    return int(given[-1]) if given else SBD_USUAL_S


def _tree(text: str) -> ElementTree.Element:
    try:
        return ElementTree.fromstring(text)
    except ElementTree.ParseError:
        return ElementTree.Element("nothing")


def with_options(facts: Fencing, section: str) -> Fencing:
    """Pacemaker 3 also knows the options by names that begin with "fencing", and prefers these."""
    given = {pair.get("name", ""): pair.get("value", "").lower()
             for pair in _tree(section).iter("nvpair")}
    renamed = {name.replace("fencing-", "stonith-"): value for name, value in given.items()
               if name.startswith("fencing-")}
    options = {**given, **renamed}

    def ms(name: str) -> int:
        found = re.match(r"\s*(-?\d+)\s*([a-z]*)", options.get(name, ""))
        return int(found[1]) * UNITS_MS.get(found[2], 1000) if found else 0

    return facts._replace(configured=bool(section),
                          fences=options.get("stonith-enabled", "true") in TRUE,
                          in_maintenance=options.get("maintenance-mode") in TRUE,
                          wait_ms=ms("stonith-watchdog-timeout"), limit_ms=ms("stonith-timeout"),
                          renamed=tuple(renamed))


def _with_status(facts: Fencing, text: str) -> Fencing:
    status = _tree(text)

    def nodes(state: str) -> tuple[str, ...]:
        return tuple(node.get("id", "") for node in status.iterfind(f"nodes/node[@{state}='true']"))

    return facts._replace(standby=nodes("standby"), unclean=nodes("unclean"), has_resources=any(
        not each.get("resource_agent", "").startswith("stonith:")
        for each in status.iterfind(".//resource[@active='true']")))


def look(run: Callable[..., CompletedProcess[str]]) -> Fencing:
    def unit(name: str) -> tuple[bool, bool, bool]:
        shown = run("env", "SYSTEMCTL_SKIP_SYSV=1", "systemctl", "show",
                    "--property=LoadState,UnitFileState,ActiveState", name).stdout.split()
        return ("LoadState=loaded" in shown, "UnitFileState=enabled" in shown,
                "ActiveState=active" in shown)

    facts = Fencing(*unit("pacemaker"))
    files = [Path(file) for file in SBD_FILES if os.path.isfile(file)]
    _, is_enabled, is_active = unit("sbd") if files else (False, False, False)
    if is_used := is_enabled or is_active:
        settings = files[0].read_text(errors="replace")
        facts = facts._replace(watchdog_s=watchdog_s(settings), disk_s=disk_s(settings))
        with suppress(OSError):
            started = os.stat(SBD_PID_FILE).st_mtime
            has_new_disk = facts.disk_s and HEADER_CHANGED in run(
                "journalctl", "--unit=sbd", "--priority=warning", f"--since=@{started:.0f}").stdout
            if has_new_disk or files[0].stat().st_mtime > started:
                facts = facts._replace(sbd="outdated")
    if (facts.runs or not is_used) and not (is_active or os.path.exists(SBD_PID_FILE)):
        facts = facts._replace(sbd="absent")
    if facts.runs or (facts.installed and os.path.exists(CIB_FILE)):
        stored = [] if facts.runs else ["env", f"CIB_file={CIB_FILE}"]
        section = run(*stored, "cibadmin", "--query", "--scope=crm_config").stdout
        facts = with_options(facts, section)
    return _with_status(facts, run("crm_mon", "--output-as=xml").stdout) if facts.runs else facts
