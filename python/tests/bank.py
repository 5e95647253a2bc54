# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A replica with its state in SQLite, whose snapshots and digests pin a read transaction.

    bank.py NAME FILE

As a program it joins, prints its balance after a barrier for each line, and closes at the end.
"""

from __future__ import annotations

import os
import sqlite3
import sys
import time
from collections.abc import Callable
from contextlib import closing
from typing import Any, BinaryIO

import corosync

PATIENCE = 120.0
LATER_DEPOSITS = 3


class Bank:
    """One account.  While `overtakes` is set, a view is read only after further deposits."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.overtakes = False
        self.deposits = 0
        self.overtaken: list[str] = []
        self.pinned = self.released = 0
        self.database = sqlite3.connect(path, isolation_level=None, check_same_thread=False)
        self.database.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF; "
                                    "CREATE TABLE account AS SELECT 0 AS balance")

    def arguments(self, replicas: int) -> dict[str, Any]:
        return {"apply": self.apply, "snapshot": self.snapshot, "restore": self.restore,
                "digest": self.digest, "replicas": replicas}

    def balance(self, view: sqlite3.Connection | None = None) -> int:
        return int((view or self.database).execute("SELECT balance FROM account").fetchall()[0][0])

    def apply(self, data: bytes) -> int:
        self.database.execute("UPDATE account SET balance = balance + ?", [int(data)])
        self.deposits += 1
        return self.balance()

    def view_pin(self, name: str, read: Callable[..., Any]) -> Callable[..., Any]:
        view = sqlite3.connect(self.path, check_same_thread=False)
        view.executescript("BEGIN; SELECT count(*) FROM sqlite_master")
        wanted = self.deposits + LATER_DEPOSITS
        self.pinned += 1

        def later(*arguments: object) -> Any:
            end = time.monotonic() + PATIENCE
            while self.overtakes and self.deposits < wanted and time.monotonic() < end:
                time.sleep(0.002)
            if self.deposits >= wanted:
                self.overtaken.append(name)
            with closing(view):
                result = read(view, *arguments)
            self.released += 1
            return result

        return later

    def snapshot(self) -> Callable[[BinaryIO], object]:
        return self.view_pin("snapshot", lambda view, file: file.write(view.serialize()))

    def digest(self) -> Callable[[], bytes]:
        return self.view_pin("digest", lambda view: b"%d" % self.balance(view))

    def restore(self, data: bytes) -> None:
        with open(self.path + ".new", "wb") as file:
            file.write(data)
        with closing(sqlite3.connect(self.path + ".new")) as source:
            source.backup(self.database)
        os.remove(self.path + ".new")


def main() -> None:
    """Answer until the input ends."""
    bank = Bank(sys.argv[2])
    with closing(bank.database), corosync.Replica(sys.argv[1], **bank.arguments(2)) as replica:
        for _ in sys.stdin:
            with replica.reading(PATIENCE):
                print(bank.balance(), flush=True)


if __name__ == "__main__":
    main()
