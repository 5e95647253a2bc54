# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The program in Python of replica_lead.test, which describes its input and events.

    candidate.py threads|gevent|asyncio NODE EVENTS LEASE

With asyncio the work of the leader is a child process.
"""

from __future__ import annotations

import asyncio
import ctypes
import multiprocessing
import os
import select
import signal
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from corosync import OutcomeUnknownError, Replica, ReplicaStatus, aio

STOP_TIME = 0.3
KIND, NODE, EVENTS, LEASE = sys.argv[1:]


def event_write(event: str) -> None:
    """Append a line to the file of the group."""
    with open(EVENTS, "a") as file:
        file.write(f"{NODE} {event}\n")


def line_read() -> str:
    """Read no more than one line."""
    return sys.stdin.buffer.raw.readline().decode().strip()     # type: ignore


def interpreter_block() -> None:
    """Wait for an empty line, and let no other thread run."""
    ctypes.PyDLL(None).read(0, ctypes.create_string_buffer(1), 1)


def child_work() -> None:
    """Run until terminate(), or until the parent has ended."""
    parent = multiprocessing.parent_process()
    assert parent is not None
    parent.join()


class Candidate:
    """Works while it leads."""

    def __init__(self) -> None:
        self.works = self.is_stuck = self.joins = False
        self.lock = threading.Lock()
        self.child: Any = None
        kind: Any = aio.Replica if KIND == "asyncio" else Replica
        self.replica = kind(KIND, apply=self.apply, snapshot=bytes, restore=len,
                            changed=self.changed, lease=int(LEASE))

    def apply(self, data: bytes) -> None:
        if data.decode() == f"fail {os.getpid()}":
            raise ValueError
        if data.decode() == f"exit {os.getpid()}":
            sys.exit()
        if data.decode() == f"inside {os.getpid()}":
            self.replica.close()
        if data.decode() == f"interrupt {os.getpid()}":
            os.kill(os.getpid(), signal.SIGTERM)

    def changed(self, status: ReplicaStatus) -> None:
        if status.leading == self.works:
            return
        self.works = status.leading
        if self.works:
            self.work_start()
        else:
            self.work_stop()

    def work_start(self) -> None:
        if KIND == "asyncio":
            self.child = multiprocessing.get_context("fork").Process(target=child_work)
            self.child.start()
        event_write("leads")

    def work_stop(self) -> None:
        assert not self.replica.status.leading
        with self.lock:
            time.sleep(STOP_TIME)
        if self.is_stuck:
            interpreter_block()
            self.is_stuck = False
        if self.joins:
            self.joins = False
            with ThreadPoolExecutor() as pool:
                error = pool.submit(self.replica.submit, b"last job").exception()
            assert isinstance(error, OutcomeUnknownError)
        if self.child is not None:
            self.child.terminate()
            self.child.join()
        event_write("stops")

    def obey(self, line: str) -> bytes | None:
        """Return the command that the line asks for, if there is one."""
        if line == "raise":
            raise RuntimeError
        if line in ("resign", "stuck", "join"):
            with self.lock:
                self.is_stuck, self.joins = line == "stuck", line == "join"
                self.replica.resign()
                event_write("resigned")
        elif line == "locked":
            with self.lock:
                self.replica.close()
                event_write("unlocks")
        elif line == "hang":
            interpreter_block()
        else:
            return f"{line} {os.getpid()}".encode()
        return None


def threads_run(candidate: Candidate) -> None:
    """Obey until the replica is to close.  A signal may go to another thread, so select() ends."""
    # A signal handler that raises inside gevent can leave a timer armed, which would abort close().
    timeout = None if KIND == "gevent" else 0.5
    with candidate.replica as replica:
        while True:
            while candidate.is_stuck:       # The next line is for the callback.
                time.sleep(STOP_TIME)
            if not select.select([0], [], [], timeout)[0]:
                continue
            if (line := line_read()) in ("close", ""):
                return
            if command := candidate.obey(line):
                replica.begin(command)


async def asyncio_run(candidate: Candidate) -> None:
    """The same in an event loop."""
    lines: asyncio.Queue[str] = asyncio.Queue()
    asyncio.get_running_loop().add_reader(0, lambda: lines.put_nowait(line_read()))
    async with candidate.replica as replica:
        while (line := await lines.get()) not in ("close", ""):
            if command := candidate.obey(line):
                await replica.begin(command)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    try:
        if KIND == "asyncio":
            asyncio.run(asyncio_run(Candidate()))
        else:
            threads_run(Candidate())
    finally:
        event_write("closed")
