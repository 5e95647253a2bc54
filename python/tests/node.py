# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A program of test/cluster/python/python.test.  It answers each line of its input with one line.

    node.py threads | asyncio

Its replica's state is a list of words.  It also writes the events of a `QuorumGroup` to stderr.
"""

from __future__ import annotations

import asyncio
import sys
import threading
import time
import zlib
from typing import Any

from corosync import Message, NoDaemonError, NotAppliedError, OutcomeUnknownError, QuorumGroup
from corosync import QuorumState, Replica, aio

words: list[bytes] = []


def apply(data: bytes) -> int:
    """Append a word."""
    words.append(data)
    return len(words)


def restore(data: bytes) -> None:
    """Replace all words."""
    words[:] = data.split()


CALLBACKS: dict[str, Any] = {"apply": apply, "snapshot": lambda: b" ".join(words),
                             "restore": restore, "lease": 0.3}


def events_print(group: QuorumGroup) -> None:
    """Print messages and states until the daemon ends."""
    try:
        for event in group:
            if isinstance(event, QuorumState):
                print("quorate" if event.quorate else "inquorate", *event.nodes, file=sys.stderr)
            elif isinstance(event, Message):
                print("message", event.data.decode(), file=sys.stderr)
    except NoDaemonError:
        print("no daemon", file=sys.stderr)


async def answer(replica: Replica[int] | aio.Replica[int], group: QuorumGroup, line: str) -> object:
    """Carry out one line."""
    match line.split():
        case ["add", word, count, timeout]:
            commands = [f"{word}{i}".encode() for i in range(int(count))]
            if isinstance(replica, aio.Replica):
                await asyncio.gather(*(replica.submit(data, float(timeout)) for data in commands))
            else:
                for future in [replica.begin(data, float(timeout)) for data in commands]:
                    future.result()
            return "applied"
        case ["read", timeout]:
            if isinstance(replica, aio.Replica):
                await replica.barrier(float(timeout))
            else:
                replica.barrier(float(timeout))
            return f"{len(words)} words, sum {zlib.crc32(b' '.join(words))}"
        case ["compute", count]:
            end = time.monotonic() + 10
            while len(words) < int(count) and time.monotonic() < end:
                pass
            return len(words)
        case ["leader"]:
            return f"{'leading' if replica.leading else 'following'} {replica.status.term}"
        case ["send", text]:
            group.send(text.encode(), safe=True)
            return "sent"
    raise ValueError(line)


async def main() -> None:
    """Answer until the input ends."""
    replica: Replica[int] | aio.Replica[int]
    if sys.argv[1] == "threads":
        replica = Replica("words", **CALLBACKS)
    else:
        replica = await aio.Replica("words", **CALLBACKS).open()
    group = QuorumGroup("events")
    threading.Thread(target=events_print, args=(group,), daemon=True).start()
    while line := await asyncio.to_thread(sys.stdin.readline):
        try:
            print(await answer(replica, group, line))
        except NotAppliedError:
            print("not applied")
        except OutcomeUnknownError:
            print("unknown")


if __name__ == "__main__":
    asyncio.run(main())
