# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Writes the defaults of the versions before 0.7.0 into a file, so that it keeps its meaning.

Only the old daemon knows how it reads the file, so this must happen before the installation.
"""
import re
import shlex
from pathlib import Path
from typing import Any, Collection, Mapping

from .. import Failure
from ..common.constants import SEALING_KEYS, VOTEQUORUM
from ..common.edit import Text
from ..common.programs import command
from ..common.questions import PID
from ..common.remarks import USUAL_NOTE
from . import uidgid
from .core import trial
from .obstacles import read

PROVIDER = "quorum.provider"
CLEAR = {"totem.crypto_cipher": "none", "totem.crypto_hash": "none"}
# Only the old daemon reads UTF-16, CR as the line end, and a value in the quotes of Windows-1252.
GUESSED = re.compile(r"""\A.{,3}\0|\A.*\r[^\r\n].*[\r\n]*\Z"""
                     r"""|^[^#\n]*:[ \t]*(["'\u2018-\u201f][^#\n]*)?[\udc91-\udc94]""", re.M)
OWN_ENGINES = {"cfg", "cmap", "cpg", "quorum", "sam", "testquorum", "votequorum"}


def _keys(program: str, text: str, directory: Path | None = None) -> dict[str, str]:
    """With the directory of corosync.conf, its uidgid.d counts as for the new daemon."""
    with trial(text) as (file, run):
        if directory:
            uidgid.copy(directory, file.parent)
        done = run(program, "--print", "-c", str(file))
    if done.returncode != 0:
        raise Failure("The old daemon does not accept the configuration:\n"
                      + done.stderr.replace(f"{file.parent}/", "").strip())
    return dict(re.findall(r"^(\S+) \(\w+\) = (.*)$", done.stdout, re.M))


def engines() -> set[str]:
    """Returns the names of the installed engines, and of those beside the running daemon's."""
    pid = command(*PID.split()).stdout.strip()
    used = re.findall(r" (/.*)/cpg\.so\b", read(Path(f"/proc/{pid}/maps")))
    directories = {*map(Path, used), *Path("/usr/lib").glob("*/corosync/engines")}
    return {file.stem for each in directories for file in each.glob("*.so")
            if not file.name.startswith("lib")}


def _has_provider(keys: Mapping[str, str], offered: Collection[str]) -> bool:
    """Whether an engine decides about quorum in the old daemon."""
    name = keys.get(PROVIDER, "")
    if name.lower() == VOTEQUORUM:
        return (keys.get("quorum.expected_votes", "0") != "0"
                or any(key.startswith("nodelist.node.") for key in keys))
    foreign = sorted(set(offered) - OWN_ENGINES)
    if name in (*foreign, "testquorum"):
        return True
    if foreign and name.lower() not in ("", "none", "corosync_ykd"):
        raise Failure(f"It is unclear whether {foreign[0]}.so offers the quorum provider {name!r}. "
                      f"If an engine does, rename its file to {name}.so. Otherwise write "
                      "'provider: none' in the section quorum.")
    return False


def _changes(keys: Mapping[str, str], offered: Collection[str]) -> dict[str, str]:
    changes = {} if any(keys.get(key) for key in SEALING_KEYS) else dict(CLEAR)
    if not _has_provider(keys, offered) and keys.get(PROVIDER, "").lower() != "none":
        changes[PROVIDER] = "none"
    return changes


def _written(program: str, text: str, keys: Mapping[str, str], changes: Mapping[str, str]) -> str:
    """config_version stays, because the daemons would refuse each node with the lower one."""
    result = Text(text)
    try:
        for key, value in changes.items():
            result.assign(key, value, has_comment=key in keys and "#" not in keys[key])
        if _keys(program, result.text) == {**keys, **changes}:
            return result.text
    except Failure:
        pass
    lines = ", ".join(f"{key}: {value}" for key, value in changes.items())
    raise Failure(f"corosync.conf cannot be edited safely. Write these keys by hand: {lines}")


def look(program: str, text: str, offered: Collection[str]) -> dict[str, Any]:
    """Returns the keys to write, the text with them, and a watchdog device that the file names."""
    if GUESSED.search(text):
        raise Failure("The new daemon would not start. Save corosync.conf as UTF-8 with LF at the "
                      "end of each line, and delete typographic quotes around values.")
    keys = _keys(program, text)
    changes, device = _changes(keys, offered), keys.get("resources.watchdog_device", "")
    return {"changes": changes,
            "text": _written(program, text, keys, changes) if changes else text,
            "watchdog": device if device.startswith("/") else None}


def admitted(program: str, text: str, directory: Path) -> list[str]:
    """Returns the keys of the users and groups that the files will admit to the new daemon."""
    return [key for key in _keys(program, text, directory) if key.startswith("uidgid.")]


def key_check(program: str, text: str, directory: Path) -> None:
    """The old daemon accepts a key file that other users can write."""
    named = _keys(program, text).get("totem.keyfile")
    file = Path("/", named) if named else directory / "authkey"
    is_in_text = not named and Text(text).find("totem.key")
    if is_in_text or not file.exists() or not file.stat().st_mode & 0o022:
        return
    with trial(text) as (copy, run):
        is_encrypted = USUAL_NOTE in run(program, "-t", "-c", str(copy)).stderr
    if is_encrypted:
        raise Failure("The new daemon would not start, because other users can write the key "
                      f"file. Run there: {shlex.join(['chmod', '400', str(file)])}")
