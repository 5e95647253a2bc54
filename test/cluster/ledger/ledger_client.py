#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Helpers of ledger.test.

deposit DIRECTORY PREFIX COUNT MEMO-BYTES [STOP-FILE]
    makes deposits, repeats each until it is acknowledged, and then prints "ID ACCOUNT AMOUNT"
dump DIRECTORY
    prints a hash of all rows of the database
"""
import contextlib
import hashlib
import os
import socket
import sqlite3
import sys
import time

ACCOUNTS = ("ada", "bob", "cyd")
ANSWER_TIME = 1
GIVE_UP_TIME = 600
PAUSE = 0.005


def ask(text: str) -> bytes:
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as client:
        client.settimeout(ANSWER_TIME)
        client.bind("")
        client.sendto(text.encode(), "socket")
        return client.recv(128)


def insist(directory: str, text: str) -> None:
    deadline = time.monotonic() + GIVE_UP_TIME
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            os.chdir(directory)
            if ask(text).startswith(b"ok"):
                return
        time.sleep(0.05)
    sys.exit(f"{directory} does not answer")


def deposit(directory: str, prefix: str, count: str, memo_bytes: str, stop: str = "") -> None:
    for number in range(int(count)):
        if os.path.exists(stop):
            return
        words = f"{prefix}-{number} {ACCOUNTS[number % len(ACCOUNTS)]} {number % 97 + 1}"
        insist(directory, f"deposit {words} {'m' * int(memo_bytes)}")
        os.write(1, f"{words}\n".encode())      # Several clients append to one file.
        if stop:
            time.sleep(PAUSE)


def dump(directory: str) -> None:
    database = sqlite3.connect(f"file:{directory}/ledger.db?mode=ro", uri=True)
    with contextlib.closing(database):
        digest = hashlib.sha256()
        for table in ("accounts", "deposits"):
            for row in database.execute(f"SELECT * FROM {table} ORDER BY 1"):
                digest.update(repr(row).encode())
    print(digest.hexdigest())


if __name__ == "__main__":
    (deposit if sys.argv[1] == "deposit" else dump)(*sys.argv[2:])
