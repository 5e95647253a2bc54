# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reads and replaces the files of a host."""
from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path

from .. import Failure


def file_read(path: Path) -> bytes | None:
    if not os.path.lexists(path):
        return None
    if not path.is_file():
        raise Failure(f"{path} does not lead to an ordinary file.")
    return path.read_bytes()


def file_write(path: Path, data: bytes | None, mode: int) -> None:
    """Replaces or deletes a file in one step, which survives a power failure.

    A symbolic link stays when its file is replaced, and the file stays when the link is deleted.
    """
    path = path if data is None else Path(os.path.realpath(path))
    new = path.with_name(path.name + ".setup")
    new.unlink(missing_ok=True)
    if data is None:
        path.unlink(missing_ok=True)
        return
    try:
        with open(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o400), "wb") as file:
            if path.exists():
                os.fchown(file.fileno(), path.stat().st_uid, path.stat().st_gid)
            os.fchmod(file.fileno(), mode)
            file.write(data)
            file.flush()
            os.fsync(file.fileno())
        new.replace(path)
    finally:
        new.unlink(missing_ok=True)
    directory = os.open(path.parent, os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)


def _utf_16(data: bytes) -> str | None:
    """Returns the encoding if the daemon takes the file for UTF-16."""
    if data[:2] == b"\xff\xfe" or (data[1:2] == b"\0" and data[0]):
        return "utf-16-le"
    return "utf-16-be" if data[:1] == b"\0" or data[:2] == b"\xfe\xff" else None


def text_read(path: Path) -> str | None:
    data = file_read(path)
    if data and (encoding := _utf_16(data)):
        return data.decode(encoding, "replace")
    return None if data is None else data.decode(errors="surrogateescape")


def text_bytes(text: str, old: bytes) -> bytes:
    """A file keeps its encoding, if the daemon can read the text in it."""
    if encoding := _utf_16(old):
        with suppress(UnicodeError):
            if _utf_16(data := text.encode(encoding)) == encoding:
                return data
    return text.encode(errors="surrogateescape")
