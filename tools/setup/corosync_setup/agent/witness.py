# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The agent's part of the witness.  Only corosync-witness touches the storage, which may hang.

A witness is loose while it exists and no corosync.conf names it.  A note on the host lists those
of this cluster, so that a second run can erase what an interrupted one has left.
"""
import json
import os
import re
import shutil
import subprocess
import tempfile
import time
from contextlib import suppress
from pathlib import Path

from .. import Failure
from ..common import probe
from ..common.programs import command
from ..common.witness import KEYS, NOTE_FILE, TOOL, leftover
from .core import Agent, Requests
from .files import file_write, text_read

STORAGE_PATIENCE_S = 20
RELEASE_S = 10
BY_PATH = Path("/dev/disk/by-path")


class Hangs(Failure):
    pass


def _bounded(path: str, *words: str) -> tuple[str, str]:
    """Returns the output and the warnings.  A program that hangs in the kernel is left behind."""
    if not shutil.which(words[0]):
        raise Failure(f"{words[0]} is missing. A witness needs a newer version on all nodes.")
    with tempfile.TemporaryFile() as output, tempfile.TemporaryFile() as errors:
        process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=output, stderr=errors)
        try:
            status = process.wait(STORAGE_PATIENCE_S)
        except subprocess.TimeoutExpired:
            process.kill()
            raise Hangs(f"{path} has not answered in {STORAGE_PATIENCE_S} s.") from None
        text, said = (os.pread(file.fileno(), 65536, 0).decode(errors="replace").strip()
                      for file in (output, errors))
    if status != 0:
        raise Failure(said or f"{words[0]} has exited with the status {status}.")
    return text, said


def _tool(action: str, path: str, *words: str) -> tuple[str, str]:
    return _bounded(path, TOOL, action, path, *words)


def _mount(path: str) -> list[str]:
    """Returns the type, the source and the options of the file system that would hold the path."""
    words = "findmnt", "-nro", "FSTYPE,SOURCE,OPTIONS", "-T", os.path.dirname(path)
    return _bounded(path, *words)[0].splitlines()[-1].replace(",", " ").split()


def _targets(path: str) -> list[str]:
    """Returns the iSCSI portals of a device, or of the devices below it, as udev names them."""
    devices = _bounded(path, "lsblk", "--inverse", "-nrpo", "KNAME", path)[0].split()
    return [found[1] for link in BY_PATH.glob("*") if os.path.realpath(link) in devices
            and (found := re.search(r"ip-(.+?):\d+-iscsi-", link.name))]


def _mount_servers(path: str) -> list[str]:
    """NFS and SMB have the option addr.  Other sources look like [USER@]HOST:PATH."""
    _, source, *options = _mount(path)
    named = re.match(r"(?:[^@/]*@)?(\[.*?\]|[^:/]+):", source)
    return [option.removeprefix("addr=") for option in options if option.startswith("addr=")] or (
        [named[1]] if named else [])


def _servers(path: str) -> list[str]:
    """Returns the addresses of the other machines from which this one gets the storage.

    Storage that fails has none, and is refused by the test of the witness.
    """
    with suppress(Failure):
        names = _targets(path) if path.startswith("/dev/") else _mount_servers(path)
        return [address for name in names for address in probe.resolve(name.strip("[]"))
                if not probe.is_own(address)]
    return []


def _is_used(target: str) -> bool:
    """Whether a child of a daemon, or a program that was left behind, may still write there."""
    for process in filter(str.isdecimal, os.listdir("/proc")):
        with suppress(OSError):
            if Path(f"/proc/{process}/comm").read_bytes().strip() == TOOL[:15].encode() and any(
                    os.readlink(f"/proc/{process}/fd/{number}") == target
                    for number in os.listdir(f"/proc/{process}/fd")):
                return True
    return False


def _release_await(path: str) -> None:
    target, end = _bounded(path, "realpath", "-m", path)[0], time.monotonic() + RELEASE_S
    while _is_used(target):
        if time.monotonic() > end:
            raise Failure(f"{TOOL} still works on {path}, so the storage may hang.")
        time.sleep(0.1)


class Loose:
    def __init__(self, directory: Path) -> None:
        self.file = directory / NOTE_FILE

    def read(self) -> dict[str, str]:
        """Returns the id for each path."""
        with suppress(ValueError, AttributeError):
            return {path: str(id_) for path, id_ in json.loads(text_read(self.file) or "").items()}
        return {}

    def note(self, path: str, id_: str | None) -> None:
        noted = {key: value for key, value in {**self.read(), path: id_}.items() if value}
        file_write(self.file, json.dumps(noted).encode() if noted else None, 0o644)

    def create(self, path: str, nodes: str) -> str:
        try:
            id_ = _tool("create", path, nodes)[0]
        except Hangs as error:
            raise Failure(f"{error} A part of a witness may remain there.") from None
        self.note(path, id_)
        return id_

    def discard(self, path: str) -> None:
        """Takes `create` back."""
        if id_ := self.read().get(path):
            try:
                _release_await(path)
                _tool("erase", path, id_)
            except Failure as error:
                raise Failure(f"{error}\n{leftover(path, id_)}") from None
            finally:
                self.note(path, None)


def requests(agent: Agent) -> Requests:
    loose = Loose(agent.directory)
    return {"witness_tool": _tool, "witness_release": _release_await, "witness_loose": loose.read,
            "witness_note": loose.note, "witness_create": loose.create,
            "witness_discard": loose.discard, "witness_mount": _mount,
            "witness_servers": _servers,
            "witness_list": lambda path: bool(_bounded(path, "ls", "-f", os.path.dirname(path))),
            "witness_claim": lambda: command("corosync-cmapctl", "-s", "quorum.renew_witness",
                                             "u32", str(time.time_ns() % 2 ** 32)).returncode,
            "witness_keys": lambda: command("corosync-cmapctl", KEYS).stdout}
