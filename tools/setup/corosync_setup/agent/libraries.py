# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Finds the processes that have loaded the client libraries.

A library works only with the daemon of its own implementation, and a process keeps it when the
package is replaced.  The files of both have the same names, but only Corosync 3 links libqb.
"""
import ctypes
import os
import re
from contextlib import suppress
from pathlib import Path
from threading import Thread
from typing import Callable, Iterator, NamedTuple

# The mapping at offset 0 has the names of the libraries that a library needs.
MAPPING = re.compile(rb"^(\w+)-(\w+) r... 0+ \S+ \d+ +(/.*)/lib(?:cpg|cmap|cfg|quorum|votequorum|"
                     rb"sam|confdb|corosync_client|corosync_replica)\.so\.\d", re.M)
# Corosync 3 lacks these packages.  Our Python package is not in /proc/PID/maps, but it loads
# ctypes, which is.
ONLY_OURS = {"libconfdb4": b"/libconfdb.so.", "libcorosync-client1": b"/libcorosync_client.so.",
             "libcorosync-replica1": b"/libcorosync_replica.so.", "python3-corosync": b"/_ctypes."}
LIBQB = b"\0libqb.so."
ALWAYS_INSTALLED = "libcmap.so.4"


class Process(NamedTuple):
    pid: int
    name: str
    unit: str | None
    is_stale: bool      # The installed libraries are those of the other implementation.
    packages: tuple[str, ...]       # those of ONLY_OURS that it appears to use

    def __str__(self) -> str:
        return f"{self.name!r} (process {self.pid}{f' of {self.unit}' if self.unit else ''})"


def unit_of(pid: int) -> str | None:
    """Returns the service of the system to which the process belongs, in whatever slice."""
    name = ctypes.c_char_p()
    with suppress(OSError):
        ctypes.CDLL("libsystemd.so.0").sd_pid_get_unit(pid, ctypes.byref(name))
    unit = os.fsdecode(name.value or b"")
    return unit if unit.endswith(".service") and not unit.startswith("user@") else None


def _is_stale(top: Path, mappings: list[tuple[bytes, bytes, bytes]]) -> bool:
    """A replaced library exists only in the memory of the process."""
    with suppress(OSError), open(top / "mem", "rb", buffering=0) as memory:
        loaded = b"".join(os.pread(memory.fileno(), int(end, 16) - int(start, 16), int(start, 16))
                          for start, end, _ in mappings)
        installed = Path(os.fsdecode(mappings[0][2]), ALWAYS_INSTALLED).read_bytes()
        return bool(loaded) and (LIBQB in loaded) != (LIBQB in installed)
    return False


def processes() -> Iterator[Process]:
    """Leaves out those of containers, which have libraries and a daemon of their own."""
    namespace = os.readlink("/proc/self/ns/pid")
    for pid in sorted(map(int, filter(str.isdecimal, os.listdir("/proc")))):
        top = Path(f"/proc/{pid}")
        with suppress(OSError):
            if os.readlink(top / "ns/pid") != namespace:
                continue
            maps = (top / "maps").read_bytes()
            if mappings := MAPPING.findall(maps):
                name = (top / "comm").read_text(errors="replace").strip()
                yield Process(pid, name, unit_of(pid), _is_stale(top, mappings),
                              tuple(each for each, mark in ONLY_OURS.items() if mark in maps))


def stale() -> str:
    """Returns a line for each process that cannot connect to the installed daemon."""
    return "\n".join(str(process) for process in processes() if process.is_stale)


def look(tell: Callable[[str, int, str], None], seconds: float) -> None:
    """The memory of a process that hangs in the kernel may block its reader."""
    found: list[str] = []
    thread = Thread(target=lambda: found.append(stale()), daemon=True)
    thread.start()
    thread.join(seconds)
    if found:
        tell("libraries", 0, found[0])
