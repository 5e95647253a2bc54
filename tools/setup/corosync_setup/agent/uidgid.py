# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reads, tests and writes the files of uidgid.d."""
import functools
import stat
import tempfile
from pathlib import Path

from ..common.constants import UIDGID
from ..common.programs import command
from .core import Agent, Requests
from .files import file_write
from .replica_users import FILE_NAME, OLD_COPIES

TRIAL_FILE = "totem {\nversion: 2\n}\nnodelist {\nnode {\nnodeid: 1\nring0_addr: 127.0.0.1\n}\n}\n"
Files = dict[str, tuple[str, int]]      # the hexadecimal data and the mode, by the name


def _read(directory: Path) -> Files:
    """Returns the files that the daemon reads."""
    return {path.name: (path.read_bytes().hex(), stat.S_IMODE(path.stat().st_mode))
            for path in sorted(directory.glob("[!.]*"))
            if path.is_file() and not path.name.endswith(OLD_COPIES)}


def _offer(directory: Path) -> Files:
    """The file of an upgrade has numbers, which may belong to other users on another node."""
    return {name: file for name, file in _read(directory).items() if name != FILE_NAME}


def _write(directory: Path, files: Files) -> None:
    directory.mkdir(0o755, exist_ok=True)
    for name, (data, mode) in files.items():
        file_write(directory / name, bytes.fromhex(data), mode)


def copy(source: Path, target: Path) -> None:
    """Copies the files that the daemon reads, from beside one corosync.conf to another."""
    _write(target / UIDGID, _read(source / UIDGID))


def _delete(directory: Path, names: list[str]) -> None:
    for name in names:
        (directory / name).unlink(missing_ok=True)


def _error(files: Files) -> str | None:
    """Returns why the daemon of this host would not start with these files."""
    with tempfile.TemporaryDirectory() as trial:
        Path(trial, "corosync.conf").write_text(TRIAL_FILE)
        _write(Path(trial, UIDGID), files)
        done = command("corosync", "--print", "-c", f"{trial}/corosync.conf")
    if done.returncode == 0:
        return None
    errors = [line for line in done.stderr.splitlines() if line.startswith("error")]
    return "\n".join(["corosync would not start with that file.", *errors]).replace(f"{trial}/", "")


def _choose(directory: Path, offered: Files) -> tuple[Files, dict[str, str]]:
    """Returns the files to write here, and the reason for each one that must be left out."""
    own, taken = _read(directory), {path.name for path in directory.glob("*")}
    chosen: Files = {}
    refused = {}
    for name, file in offered.items():
        if name in own and own[name][0] == file[0]:
            continue
        if name in taken:
            refused[name] = "It keeps its own file of that name, which differs."
        elif error := _error({**own, **chosen, name: file}):
            refused[name] = error
        else:
            chosen[name] = file
    return chosen, refused


def requests(agent: Agent) -> Requests:
    directory = agent.directory / UIDGID
    return {"uidgid_read": functools.partial(_offer, directory),
            "uidgid_choose": functools.partial(_choose, directory),
            "uidgid_write": functools.partial(_write, directory),
            "uidgid_delete": functools.partial(_delete, directory)}
