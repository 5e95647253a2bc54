# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A program of replicatool.test: a dictionary that answers each line with one line.

    store.py NAME VERSION [DIRECTORY [OPTION...]]

Only version 2 knows the command "double", and survives "crash".  SIGTERM closes the replica.  The
options are "cache", "fork" and "no_digest".  While the file STORE_HANGS exists, snapshot()
hangs.  With STORE_DIVERGES, apply() stores a wrong value.
"""

from __future__ import annotations

import ctypes
import json
import os
import signal
import sys
import time

from corosync import CorosyncError, Replica

version = int(sys.argv[2])
table: dict[str, str] = {}


def apply(data: bytes) -> str:
    """Carry out a command."""
    match data.decode().split():
        case ["set", key, value]:
            table[key] = value + os.environ.get("STORE_DIVERGES", "")
        case ["fill", size]:
            table["filling"] = "x" * int(size)
        case ["double", key] if version >= 2:
            table[key] *= 2
        case ["crash", key] if version >= 2:
            table[key] = "crashed"
        case ["crash", _]:
            ctypes.string_at(1)
        case _:
            raise ValueError(data)
    return "done"


def snapshot() -> bytes:
    """Return the state, which also serves as its digest."""
    while os.path.exists(os.environ.get("STORE_HANGS", "")):
        time.sleep(0.05)
    return json.dumps(table, sort_keys=True).encode()


def restore(data: bytes) -> None:
    """Replace the state."""
    table.clear()
    if os.environ.get("STORE_REJECTS", "unreadable").encode() in data:
        raise ValueError("This state cannot be read.")
    table.update(json.loads(data))


def limit_s() -> float:
    """Return the timeout of a call that should succeed.  It grows with the machine's load."""
    return 20 + 3 * os.getloadavg()[0]


def answer(replica: Replica[str], line: str) -> object:
    """Carry out one line."""
    match line.split():
        case ["get", key]:
            with replica.reading(limit_s()):
                return table.get(key)
        case ["spoil", key]:
            with replica.reading(limit_s()):
                return table.pop(key)
        case ["status", field]:
            value = getattr(replica.wait_ready(limit_s()), field)
            return getattr(value, "name", value)
        case ["try", *command]:
            return replica.submit(" ".join(command).encode(), 1)
        case ["pad", size]:
            return replica.submit(b"set pad " + b"x" * int(size), limit_s())
        case ["leads"]:
            return replica.leading_term is not None
        case ["resign"]:
            replica.resign()
            return "done"
        case ["close"]:
            return replica.close().name
    return replica.submit(line.strip().encode(), limit_s())


def main() -> None:
    """Answer until the input ends."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    options = sys.argv[4:]
    with Replica(sys.argv[1], apply=apply, snapshot=snapshot, restore=restore, version=version,
                 digest=None if "no_digest" in options else snapshot, fork="fork" in options,
                 directory=sys.argv[3] if sys.argv[3:] else None,
                 wait_if_lost="cache" not in options) as replica:
        for line in sys.stdin:
            try:
                print(answer(replica, line))
            except CorosyncError as error:
                print(type(error).__name__, error)


if __name__ == "__main__":
    main()
