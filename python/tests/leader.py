# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The program of test/cluster/python/python_lead.test, which describes its input and events.

    leader.py threads|gevent|asyncio NODE EVENTS LEASE
"""

from __future__ import annotations

import asyncio
import os
import select
import signal
import sys
import threading
import time
from typing import Any

from corosync import CorosyncError, Replica, aio

KIND, NODE, EVENTS, LEASE = sys.argv[1:]
CLEANUP_TIME = 0.2
FAILING_COMMAND = b"fail %d" % os.getpid()

orders: list[str] = []      # for the work


def event_write(*words: object) -> None:
    """Append a line to the file of the group."""
    with open(EVENTS, "a") as file:
        file.write(" ".join(map(str, (NODE, *words))) + "\n")


def apply(data: bytes) -> None:
    """Fail only in the process that the command names."""
    if data == FAILING_COMMAND:
        raise ValueError


def next_command() -> bytes:
    """Return what the work submits next."""
    order = orders.pop() if orders else ""
    if order == "raise":
        raise RuntimeError
    return FAILING_COMMAND if order == "fail" else b"job"


def line_obey(replica: Replica[None] | aio.Replica[None]) -> bool:
    """Read one line.  False: the program is to end."""
    line = sys.stdin.buffer.raw.readline().decode().strip()     # type: ignore
    if line == "resign":
        replica.resign()
    elif line in ("raise", "fail"):
        orders.append(line)
    return line not in ("close", "")


OPTIONS: dict[str, Any] = {"apply": apply, "snapshot": bytes, "restore": len, "lease": float(LEASE)}


def threads_run() -> None:
    """The commands have no timeout, so a partition finds the work waiting for one."""
    def work(term: int, stop: threading.Event) -> None:
        event_write("begins", term)
        try:
            while not stop.wait(0.05):
                replica.submit(next_command())
        finally:
            time.sleep(CLEANUP_TIME)
            try:
                replica.submit(b"last")
                event_write("ends", "applied")
            except CorosyncError:
                event_write("ends", "refused")

    replica: Replica[None]
    with Replica(KIND, **OPTIONS) as replica:
        replica.while_leading(work)
        # A signal handler that raises inside gevent can leave a timer armed.
        timeout = None if KIND == "gevent" else 0.5
        while not select.select([0], [], [], timeout)[0] or line_obey(replica):
            pass


async def asyncio_run() -> None:
    """The same in an event loop."""
    async def work(term: int) -> None:
        event_write("begins", term)
        try:
            while True:
                await asyncio.sleep(0.05)
                await replica.submit(next_command())
        finally:
            await asyncio.sleep(CLEANUP_TIME)
            try:
                await replica.submit(b"last")
                event_write("ends", "applied")
            except CorosyncError:
                event_write("ends", "refused")

    def line_take() -> None:
        if not line_obey(replica):
            asyncio.get_running_loop().remove_reader(0)
            ended.set()

    ended = asyncio.Event()
    replica: aio.Replica[None]
    async with aio.Replica(KIND, **OPTIONS) as replica:
        replica.while_leading(work)
        asyncio.get_running_loop().add_reader(0, line_take)
        await ended.wait()


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    if KIND == "asyncio":
        asyncio.run(asyncio_run())
    else:
        threads_run()
