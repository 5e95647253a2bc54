# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A replica with a slow apply(), for replica_load.test and test/replica/bench.

    flood.py NAME DIRECTORY MILLISECONDS

It counts commands, and takes so long for each.  It answers each line of its input with one line.
"""

from __future__ import annotations

import asyncio
import sys
import time

from corosync import CorosyncError, aio


class Counter:
    """The state, and what the tests ask about."""

    def __init__(self) -> None:
        self.count = self.calls = 0
        self.pause = float(sys.argv[3]) / 1000
        self.longest_stall = 0.0
        self.watcher: asyncio.Task[None] | None = None
        self.futures: list[asyncio.Future[None]] = []

    def apply(self, _data: bytes) -> None:
        """Count a command."""
        if self.pause > 0:
            time.sleep(self.pause)
        self.count += 1
        self.calls += 1

    def restore(self, data: bytes) -> None:
        """Replace the count."""
        self.count = int(data)

    async def watch(self) -> None:
        """Measure how long the event loop stands still."""
        while True:
            before = time.monotonic()
            await asyncio.sleep(0.005)
            self.longest_stall = max(self.longest_stall, time.monotonic() - before)

    async def flood(self, replica: aio.Replica[None], rate: int, seconds: float) -> str:
        """Submit commands at this rate, and return how many were applied in a second."""
        begin, count, sent = time.monotonic(), self.count, 0
        while (passed := time.monotonic() - begin) < seconds:
            while sent < passed * rate:
                self.futures.append(await replica.begin(b"slow"))
                sent += 1
            await asyncio.sleep(0.005)
        return f"{(self.count - count) / seconds:.0f}"

    async def reads(self, replica: aio.Replica[None], seconds: float) -> str:
        """Read again and again, and return the longest wait in ms."""
        end, longest = time.monotonic() + seconds, 0.0
        while (before := time.monotonic()) < end:
            await replica.barrier()
            longest = max(longest, time.monotonic() - before)
        return f"{longest * 1000:.0f}"

    async def answer(self, replica: aio.Replica[None], line: str) -> object:
        """Carry out one line."""
        match line.split():
            case ["begin", count]:
                for _ in range(int(count)):
                    self.futures.append(await replica.begin(b"slow"))
            case ["finish"]:
                await asyncio.gather(*self.futures)
            case ["submit", timeout]:
                await replica.submit(b"slow", float(timeout))
            case ["read", timeout]:
                await replica.barrier(float(timeout))
                return self.count
            case ["pause", milliseconds]:
                self.pause = float(milliseconds) / 1000
            case ["flood", rate, seconds]:
                return await self.flood(replica, int(rate), float(seconds))
            case ["reads", seconds]:
                return await self.reads(replica, float(seconds))
            case ["stall"]:
                self.watcher = self.watcher or asyncio.create_task(self.watch())
                stall, self.longest_stall = self.longest_stall, 0
                return f"{stall * 1000:.0f}"
            case ["leads"]:
                return replica.leading
            case ["start"]:
                await replica.wait_ready(25)
                return self.calls
        return "done"


async def main() -> None:
    """Answer until the input ends."""
    counter = Counter()
    async with aio.Replica(sys.argv[1], apply=counter.apply, restore=counter.restore,
                           snapshot=lambda: b"%d" % counter.count,
                           directory=sys.argv[2]) as replica:
        while line := await asyncio.to_thread(sys.stdin.readline):
            try:
                print(await counter.answer(replica, line))
            except CorosyncError as error:
                print(type(error).__name__, error)


if __name__ == "__main__":
    asyncio.run(main())
