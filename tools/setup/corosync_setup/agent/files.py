# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reads and replaces the files of a host."""
import os
from pathlib import Path
from typing import NamedTuple

from .. import Failure


class Owner(NamedTuple):
    uid: int
    gid: int


def file_read(path: Path) -> bytes | None:
    if not os.path.lexists(path):
        return None
    if not path.is_file():
        raise Failure(f"{path} is not a regular file.")
    return path.read_bytes()


def _replace(path: Path, data: bytes, mode: int, owner: Owner | None) -> None:
    new = path.with_name(path.name + ".setup")
    try:
        with open(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o400), "wb") as file:
            if owner:
                os.fchown(file.fileno(), *owner)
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


def owner_of(path: Path) -> Owner | None:
    return Owner(path.stat().st_uid, path.stat().st_gid) if path.exists() else None


def file_write(path: Path, data: bytes | None, mode: int, owner: Owner | None = None) -> None:
    """Replaces or deletes a file in one step, which survives a power failure.

    A symbolic link stays when its file is replaced, and the file stays when the link is deleted.
    By default the file keeps its owner.
    """
    path = path if data is None else Path(os.path.realpath(path))
    try:
        path.with_name(path.name + ".setup").unlink(missing_ok=True)
        if data is None:
            path.unlink(missing_ok=True)
        elif path.is_file() and path.read_bytes() == data:
            # The rollback of a write that has failed on a full disk must need no space.
            if owner:
                os.chown(path, *owner)
            path.chmod(mode)
        else:
            _replace(path, data, mode, owner or owner_of(path))
    except OSError as error:
        raise Failure(f"{path} cannot be changed: {error.strerror}.") from None


def text_read(path: Path) -> str | None:
    """Bytes that are not UTF-8 are kept, so that text_write() restores them."""
    data = file_read(path)
    return None if data is None else data.decode("utf-8", "surrogateescape")


def text_write(path: Path, text: str | None, mode: int) -> None:
    file_write(path, None if text is None else text.encode("utf-8", "surrogateescape"), mode)
