# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Writes the entries of uidgid that the running replicas need after an upgrade from 0.6.0.

That version lets each client run any replica.  It warns about the key `replicas`, and ignores it.

The preinst of the packages contains this file.  So it imports only the standard library, and has no
percent sign, which rpm would expand.
"""
import grp
import os
import pwd
import re
import subprocess
from contextlib import suppress
from pathlib import Path
from typing import Iterator, NamedTuple

FILE_NAME = "running-replicas"
HEAD = "# An upgrade has added these entries for the replicas that ran on this node.\n"
OLD_COPIES = ("~", ".bak", ".old", ".orig", ".rpmsave", ".rpmorig", ".rpmnew", ".dpkg-old",
              ".dpkg-dist", ".dpkg-new")
DYNAMIC_USERS = range(61184, 65520)     # systemd may choose another one at each start
TOOL = "corosync-replic"                # as the kernel cuts its name
TIMEOUT_S = 60


class Entry(NamedTuple):
    kind: str           # "uid" or "gid"
    number: int
    replica: str        # as a word of the key `replicas`


class Process(NamedTuple):
    pid: int
    own_pid: int        # in its container
    uid: int
    gid: int
    name: str


class Plan(NamedTuple):
    entries: list[Entry]
    obstacles: list[str]


def _word(text: str) -> str:
    """Spells a name from corosync-cpgtool or from a file as the daemon does."""
    name = re.sub(r"\\x([0-9a-fA-F]{2})|\\(\\)",
                  lambda found: found[2] or chr(int(found[1], 16)), text)
    return re.sub(r"[^A-Za-z0-9._/-]", lambda found: f"\\x{ord(found[0]):02X}", name)


def _number(kind: str, account: str) -> int | None:
    if account.isdecimal():
        return int(account)
    account = os.fsdecode(account.encode("latin-1"))
    with suppress(KeyError, ValueError):
        return pwd.getpwnam(account).pw_uid if kind == "uid" else grp.getgrnam(account).gr_gid
    return None


def _sections(file: Path) -> Iterator[list[tuple[str, str]]]:
    """Yields the keys and the words of their values, for each section uidgid."""
    with suppress(OSError):
        text = re.sub(r"#.*", "", file.read_text("latin-1").removeprefix("\xef\xbb\xbf"))
        for body in re.findall(r"^\s*uidgid[\s:]*\{(.*?)\}", text, re.M | re.S | re.I):
            yield [(key.lower(), word)
                   for key, value in re.findall(r"^\s*(\w+)[ \t]*:(.*)", body, re.M)
                   for word in re.findall(r"""[^ \t,"']+""", value.strip(" \t").rstrip(";"))]


class Rights:
    """What corosync.conf and uidgid.d give to the clients of the new daemon."""

    def __init__(self, file: Path, daemon_uid: int) -> None:
        self.listed: set[tuple[str, int]] = set()
        self.all = {("uid", 0), ("uid", daemon_uid)}
        self.entries: set[Entry] = set()
        for path in [file, *file.parent.glob("uidgid.d/[!.]*")]:
            if path == file or path.is_file() and not path.name.endswith(OLD_COPIES):
                for keys in _sections(path):
                    self._add(keys)

    def _add(self, keys: list[tuple[str, str]]) -> None:
        ids = {(key, number) for key, word in keys
               if key in ("uid", "gid") and (number := _number(key, word)) is not None}
        self.listed |= ids
        if dict(keys).get("rights", "").lower() == "change":
            self.all |= ids
        self.entries |= {Entry(kind, number, _word(word))
                         for kind, number in ids for key, word in keys if key == "replicas"}

    def has_all(self, process: Process) -> bool:
        return not self.all.isdisjoint(_ids(process))

    def names(self, process: Process) -> set[str]:
        return {entry.replica for entry in self.entries if entry[:2] in _ids(process)}

    def entry_for(self, process: Process, replica: str) -> Entry:
        """The group is the exception, because it may also admit users who only monitor."""
        if process.uid in DYNAMIC_USERS and ("gid", process.gid) in self.listed:
            return Entry("gid", process.gid, replica)
        return Entry("uid", process.uid, replica)


def _ids(process: Process) -> set[tuple[str, int]]:
    return {("uid", process.uid), ("gid", process.gid)}


def _process(pid: int) -> Process | None:
    with suppress(OSError):
        status = dict(re.findall(r"^(\w+):\s*(.*)",
                                 Path(f"/proc/{pid}/status").read_text("latin-1"), re.M))
        return Process(pid, int(status.get("NSpid", str(pid)).split()[-1]),
                       int(status["Uid"].split()[1]), int(status["Gid"].split()[1]), status["Name"])
    return None


def _ask(*command: str, check: bool = True) -> str:
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, check=check,
                          encoding="latin-1", timeout=TIMEOUT_S).stdout


def _members() -> set[tuple[str, str, int]]:
    """Returns the prefix of the group, the replica's name and the pid of each local member."""
    listing = _ask("corosync-cpgtool", "-d", ",")
    # The status of this tool only tells whether all links work.
    here = re.findall(r"Local node ID (\d+)", _ask("corosync-cfgtool", "-s", check=False))[0]
    return {(prefix, _word(name), int(pid)) for prefix, name, pid in
            re.findall(rf"^(replica|replctl):(.+),(\d+),{here}$", listing, re.M)
            if "\\x00" not in _word(name)}


def _clients() -> list[Process]:
    pids = re.findall(r"^stats\.ipcs\.service2\.(\d+)\.",
                      _ask("corosync-cmapctl", "-m", "stats", "stats.ipcs."), re.M)
    return [process for pid in sorted({*map(int, pids)}) if (process := _process(pid))]


def _replicas() -> Iterator[tuple[str, list[Process]]]:
    """Yields each local replica with the processes that may be it.

    A group knows a process in a container by its own pid, which other containers have too.  A
    replica that has stopped is only in the group "replctl:", and so is the tool.
    """
    members, clients = _members(), _clients()
    members &= _members()
    for prefix, name, pid in sorted(members):
        if prefix == "replctl" and ("replica", name, pid) in members:
            continue
        matching = [each for each in clients if pid == each.pid
                    or pid == each.own_pid and (prefix, name, each.pid) not in members]
        programs = [each for each in matching if each.name != TOOL]
        if programs or not matching:
            yield name, programs


def _may_have_library(pid: int) -> bool:
    try:
        return b"/libcorosync_replica.so." in Path(f"/proc/{pid}/maps").read_bytes()
    except OSError as error:
        return isinstance(error, PermissionError)


def _waiting(rights: Rights) -> Iterator[str]:
    """Replicas wait for a stopped daemon, and then nothing tells their names.

    An entry of a shared group proves nothing, because it may be meant for another program.
    """
    owners = {entry[:2] for entry in rights.entries}
    for path in Path("/proc").glob("[0-9]*"):
        process = _process(int(path.name))
        if not process or _ids(process).isdisjoint({*rights.listed, ("gid", 0)}):
            continue
        if rights.has_all(process) or rights.entry_for(process, "")[:2] in owners:
            continue
        if _may_have_library(process.pid):
            yield (f"Process {process.pid} of user {process.uid} may run a replica, but the "
                   "replica's name is unknown, because corosync does not answer.")


def plan(file: Path, daemon_uid: int) -> Plan:
    """Returns the entries that are missing, and why further ones cannot be determined."""
    rights = Rights(file, daemon_uid)
    try:
        replicas = list(_replicas())
    except (OSError, IndexError, subprocess.SubprocessError):
        return Plan([], sorted(_waiting(rights)))
    entries, obstacles = set(), set()
    for name, processes in replicas:
        needed = {None if rights.has_all(each) else rights.entry_for(each, name)
                  for each in processes}
        if any(name in rights.names(each) for each in processes):
            continue
        if not processes and any(entry.replica == name for entry in rights.entries):
            continue
        if len(needed) == 1:
            entries |= {entry for entry in needed if entry}
        else:
            users = " or ".join(map(str, sorted({each.uid for each in processes}))) or "unknown"
            obstacles.add(f"It is unclear who runs the replica {name}. Its user is {users}.")
    return Plan(sorted(entries), sorted(obstacles))


def write(file: Path, entries: list[Entry]) -> None:
    """Appends to our file in one step, which survives a power failure.

    The ids are numbers, because the daemon does not start with the name of a deleted user.
    """
    directory = file.parent / "uidgid.d"
    path, draft = directory / FILE_NAME, directory / f".{FILE_NAME}.new"
    if not directory.exists():
        directory.mkdir()
        directory.chmod(0o755)
    text = path.read_text("latin-1") if path.exists() else HEAD
    text += "".join(f"\nuidgid {{\n\t{kind}: {number}\n\treplicas: {replica}\n}}\n"
                    for kind, number, replica in entries)
    draft.write_text(text, "latin-1")
    draft.chmod(0o644)
    _sync(draft)
    draft.replace(path)
    _sync(directory)
    _sync(directory.parent)


def _sync(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def admit(file: Path, daemon_uid: int) -> Plan:
    """Writes the missing entries, and returns the plan that it has followed."""
    found = plan(file, daemon_uid)
    if found.entries:
        write(file, found.entries)
    return found
