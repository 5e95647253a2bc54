# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The client of Redis in reboot.test.

usage: reboot_client.py write|primary|whole|compare DIRECTORY

A write counts as acknowledged when all connected replicas have it, and at least one.
"""
import itertools
import re
import socket
import sys
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

WRITES_MAX = 10 ** 6


class Redis:
    def __init__(self, node: int) -> None:
        self.node = node
        self.file = socket.create_connection((f"10.77.0.{node}", 6379), 5).makefile("rwb")

    def _reply(self) -> Any:
        line = self.file.readline()
        kind, text = line[:1], line[1:].strip().decode()
        if kind == b":":
            return int(text)
        if kind == b"$":
            return self.file.read(int(text) + 2)[:-2].decode()
        if kind == b"*":
            return [self._reply() for _ in range(int(text))]
        raise ConnectionError(text)

    def ask(self, line: str) -> Any:
        self.file.write(f"{line}\r\n".encode())
        self.file.flush()
        return self._reply()

    def replicas(self) -> list[str]:
        """Returns the state of each connected replica."""
        return re.findall(r"^slave\d+:.*state=(\w+)", self.ask("INFO replication"), re.M)


def primary() -> Redis:
    for node in 1, 2, 3:
        with suppress(OSError):
            if "role:master" in (redis := Redis(node)).ask("INFO replication"):
                return redis
    raise ConnectionError("No node is the primary.")


def write(directory: Path) -> None:
    redis = None
    with open(directory / "acknowledged", "a", buffering=1) as acknowledged:
        for number in itertools.takewhile(lambda _: not (directory / "end").exists(),
                                          range(WRITES_MAX)):
            time.sleep(0.05)
            try:
                redis = redis or primary()
                needed = max(1, len(redis.replicas()))
                redis.ask(f"SADD numbers {number}")
                if redis.ask(f"WAIT {needed} 1000") >= needed:
                    print(number, file=acknowledged)
                else:
                    redis = None
            except OSError:
                redis = None


def compare(directory: Path) -> bool:
    expected = set((directory / "acknowledged").read_text().split())
    lost = expected.difference(primary().ask("SMEMBERS numbers"))
    print(f"# {len(expected)} writes were acknowledged, and {len(lost)} are lost.")
    return bool(expected) and not lost


def main(action: str, directory: Path) -> bool:
    match action:
        case "write":
            write(directory)
        case "primary":
            print(primary().node)
        case "whole":
            return primary().replicas() == ["online"] * 2
        case _:
            return compare(directory)
    return True


if __name__ == "__main__":
    sys.exit(not main(sys.argv[1], Path(sys.argv[2])))
