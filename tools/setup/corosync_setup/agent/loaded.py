# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reads the configuration that the running daemon of this host has loaded."""
import re
from contextlib import suppress
from pathlib import Path
from typing import Callable, Mapping

from .. import Failure
from ..common.edit import Text
from .files import text_read

LOCK, USED, STARTED = "corosync.pid", "corosync.conf.used", "corosync.conf.started"


def _run_directory(pid: str) -> Path | None:
    """A copy counts only while its daemon runs, which holds a lock file beside it."""
    with suppress(OSError):
        for descriptor in Path(f"/proc/{pid}/fd").iterdir():
            with suppress(OSError):
                path = descriptor.readlink()
                if path.name == LOCK and path.with_name(USED).exists():
                    return path.parent
    return None


def _with_started(used: str, started: str, keys: list[str]) -> str:
    values = dict(re.findall(r"^(\S+) \(\w+\) = (.*)$", started, re.M))
    text = Text(used)
    for key in keys:
        text.assign(key, values.get(key))
    return text.text


def read(pid: str, changes: Mapping[str, str], parse: Callable[[str], str]
         ) -> tuple[str, str] | None:
    """Returns the text and what the daemon prints for it, or None if there is no usable copy.

    A key whose change needs a restart still has the value of the start.
    """
    directory = _run_directory(pid)
    if not directory or not (used := text_read(directory / USED)):
        return None
    fixed = [key for key, need in changes.items() if need != "reload"]
    if fixed and (started := text_read(directory / STARTED)):
        with suppress(Failure):
            text = _with_started(used, parse(started), fixed)
            return text, parse(text)
    with suppress(Failure):
        return used, parse(used)
    return None
