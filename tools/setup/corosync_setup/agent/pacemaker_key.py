# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reads and replaces the key with which Pacemaker connects to remote nodes."""
import grp
import os
import re
import stat
from contextlib import suppress
from pathlib import Path
from typing import Any

from .core import Agent, Requests
from .files import Owner, file_read, file_write, owner_of, text_read

GROUP, MODE = "haclient", 0o640
USUAL_FILE = "/etc/pacemaker/authkey"
SETTINGS_FILES = "/etc/default/pacemaker", "/etc/sysconfig/pacemaker"


def _files() -> tuple[Path, Path]:
    """Returns the paths of the key and of its predecessor."""
    settings = "\n".join(text_read(Path(name)) or "" for name in SETTINGS_FILES)
    named = re.findall(r"""^\s*PCMK_authkey_location=["']?([^\s"']+)""", settings, re.M)
    path = named[-1] if named else USUAL_FILE
    return Path(path), Path(f"{path}.old")


def _owner() -> Owner | None:
    with suppress(KeyError):
        return Owner(os.geteuid(), grp.getgrnam(GROUP).gr_gid)
    return None


def _read() -> dict[str, Any] | None:
    """Returns the key and its predecessor, and whether the key has the right owner and mode.

    The result is None without the group haclient, which means that Pacemaker is not installed.
    """
    if not (owner := _owner()):
        return None
    file, old_file = _files()
    key, old = (data.hex() if (data := file_read(path)) else None for path in (file, old_file))
    has_rights = owner_of(file) == owner and stat.S_IMODE(file.stat().st_mode) == MODE
    return {"key": key, "old": old, "has_rights": has_rights}


def _write(key: str | None, old: str | None) -> None:
    (file, old_file), owner = _files(), _owner()
    assert owner
    if not file.parent.exists():
        file.parent.mkdir(parents=True)
        os.chown(file.parent, *owner)
        file.parent.chmod(0o750)
    for path, data in (old_file, old), (file, key):
        file_write(path, None if data is None else bytes.fromhex(data), MODE, owner)


def requests(agent: Agent) -> Requests:
    return {"pacemaker_key_read": _read, "pacemaker_key_write": _write}
