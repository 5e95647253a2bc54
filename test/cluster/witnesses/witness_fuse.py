#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""witness_fuse.py DIRECTORY MOUNT-POINT CONTROL: serves the files of a directory without a cache.

Each read and write first waits as many seconds as the file CONTROL says, and obeys a change of it.
The caller cannot be killed meanwhile, as with a disk that hangs.  The end of this program frees it.
More faults last while a file exists whose name is CONTROL with one of these endings:

    .reads      Reads hang.
    .writes     Writes hang, and each adds a line to that file.
    .ceph       The files say that they are on CephFS.
    .names      Questions about a file hang, as on CephFS after the death of a writer.
    .down       The directory fails like an automount, and each try adds a line to that file.
"""
from __future__ import annotations

import errno
import os
import struct
import subprocess
import sys
import threading
import time
from contextlib import suppress
from pathlib import Path

LOOKUP, FORGET, GETATTR, UNLINK, OPEN, READ, WRITE, STATFS = 1, 2, 3, 10, 14, 15, 16, 17
RELEASE, INIT, OPENDIR, READDIR, CREATE, INTERRUPT, BATCH_FORGET = 18, 26, 27, 28, 35, 36, 42
GETXATTR = 22
DIRECT_IO = 1
directory, mount_point, control = map(Path, sys.argv[1:])
paths: dict[int, Path] = {}     # of the files, by the numbers that the kernel knows


def attributes(path: Path) -> bytes:
    status = path.stat()
    return struct.pack("2Q44x2I20x", status.st_ino, status.st_size, status.st_mode, 1)


def entry(path: Path) -> bytes:
    paths[number := path.stat().st_ino + 1] = path
    return struct.pack("Q32x", number) + attributes(path)


def named(data: bytes) -> Path:
    return directory / os.fsdecode(data.rstrip(b"\0"))


def opened(path: Path) -> bytes:
    return struct.pack("QI4x", os.open(path, os.O_RDWR), DIRECT_IO)


def created(path: Path) -> bytes:
    path.touch(0o600, exist_ok=False)
    return entry(path) + opened(path)


def has_fault(name: str) -> bool:
    """Notes the request in the file of the fault, if that exists."""
    with suppress(FileNotFoundError), open(f"{control}.{name}", "r+") as file:
        file.seek(0, os.SEEK_END)
        return file.write("request\n") > 0
    return False


def faults_apply(operation: int, path: Path) -> None:
    if operation in (OPENDIR, LOOKUP) and has_fault("down"):
        raise OSError(errno.ENODEV, "")
    is_question = operation in (LOOKUP, OPEN) or (operation == GETATTR and path != directory)
    name = "names" if is_question else {READ: "reads", WRITE: "writes"}.get(operation)
    if name and has_fault(name):
        while os.path.exists(f"{control}.{name}"):
            time.sleep(0.05)


def listing(data: bytes) -> bytes:
    """The whole directory fits one answer."""
    paths_left = [] if struct.unpack_from("8xQ", data)[0] else list(directory.iterdir())
    return b"".join(struct.pack("2Q2I", path.stat().st_ino, 1, len(path.name), 0)
                    + path.name.encode() + bytes(-len(path.name) % 8) for path in paths_left)


def attribute_size(data: bytes) -> bytes:
    if not (data[8:].startswith(b"ceph.") and has_fault("ceph")):
        raise OSError(errno.ENODATA, "")
    return struct.pack("I4x", 1)


def transfer(operation: int, data: bytes) -> bytes:
    fd, offset, size = struct.unpack_from("2QI", data)
    begun = time.monotonic()
    while time.monotonic() < begun + float(control.read_text() or "inf"):
        time.sleep(0.01)
    if operation == READ:
        return os.pread(fd, size, offset)
    return struct.pack("I4x", os.pwrite(fd, data[40:], offset))


def result(operation: int, path: Path, data: bytes) -> bytes | None:
    answers = {
        # The protocol has the version 7.31.  One request takes up to 256 pages.
        INIT: lambda: struct.pack("4I4xI4xH34x", 7, 31, 0, 1 << 22, 1 << 20, 256),
        LOOKUP: lambda: entry(named(data)), GETATTR: lambda: bytes(16) + attributes(path),
        CREATE: lambda: created(named(data[16:])),
        UNLINK: lambda: named(data).unlink(), OPEN: lambda: opened(path),
        RELEASE: lambda: os.close(*struct.unpack_from("Q", data)),
        READ: lambda: transfer(READ, data), WRITE: lambda: transfer(WRITE, data),
        STATFS: lambda: bytes(80), OPENDIR: lambda: bytes(16), READDIR: lambda: listing(data),
        GETXATTR: lambda: attribute_size(data)}
    if operation not in answers:
        raise OSError(errno.ENOSYS, "")
    faults_apply(operation, path)
    return answers[operation]()


def answer(device: int, request: bytes) -> None:
    operation, unique, number = struct.unpack_from("4xI2Q", request)
    if operation in (FORGET, BATCH_FORGET, INTERRUPT):
        return
    try:
        status, data = 0, result(operation, paths.get(number, directory), request[40:]) or b""
    except OSError as error:
        status, data = -(error.errno or errno.EIO), b""
    with suppress(OSError):     # The mount has ended.
        os.write(device, struct.pack("IiQ", 16 + len(data), status, unique) + data)


def main() -> None:
    device = os.open("/dev/fuse", os.O_RDWR)
    subprocess.run(["mount", "-i", "-t", "fuse", "-o", f"fd={device},rootmode=40000,user_id=0,"
                    "group_id=0", "witness", mount_point], pass_fds=[device], check=True)
    with suppress(OSError):     # The mount has ended.
        while request := os.read(device, 2 << 20):
            threading.Thread(target=answer, args=(device, request), daemon=True).start()


main()
