# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The same with asyncio."""

from __future__ import annotations

import asyncio
import unittest

from corosync import BadHandleError, Database, Membership, Message, aio


PATIENCE = 120.0


class AioTest(unittest.IsolatedAsyncioTestCase):
    """Several tasks share one connection."""

    async def test_group(self) -> None:
        async with asyncio.timeout(PATIENCE), aio.Group("python.aio") as group:
            await group.send(b"hello")
            await group.send(b"x" * (2 << 20))
            await group.leave()
            events = [event async for event in group]
            self.assertEqual(events[1], Message(group.me, b"hello"))
            assert isinstance(events[2], Message) and isinstance(events[3], Membership)
            self.assertEqual(len(events[2].data), 2 << 20)
            self.assertEqual(list(events[3].left), [group.me])

    async def test_concurrent_calls_keep_their_order(self) -> None:
        """A large message is sent by a thread, and the others fill the room of the daemon."""
        sizes = [4] * 200 + [2 << 20] + [30000] * 200
        async with asyncio.timeout(PATIENCE), aio.Group("python.aio.order") as group:
            await group.receive()
            await asyncio.gather(*(group.send((b"%04d" % i).ljust(size))
                                   for i, size in enumerate(sizes)), group.leave())
            events = await asyncio.gather(*(group.receive() for _ in sizes))
        self.assertEqual([int(event.data[:4]) for event in events if isinstance(event, Message)],
                         list(range(len(sizes))))

    async def test_more_than_fits(self) -> None:
        """A task sends faster than the other one reads."""
        count = 10000

        async def read(group: aio.Group) -> int:
            seen = 0
            async for event in group:
                if isinstance(event, Message):
                    self.assertEqual(event.data[:8], b"%08d" % seen)
                    seen += 1
                    if seen == count:
                        break
            return seen

        async with asyncio.timeout(PATIENCE), aio.Group("python.aio.pressure") as group:
            reader = asyncio.create_task(read(group))
            for i in range(count):
                await group.send(b"%08d" % i + b"." * 2000)
            self.assertEqual(await reader, count)

    async def test_close_ends_a_loop(self) -> None:
        group = await aio.Group("python.aio.close").open()

        async def read() -> int:
            return len([event async for event in group])

        readers = [asyncio.create_task(read()) for _ in range(2)]
        await asyncio.sleep(0.05)
        await group.close()
        async with asyncio.timeout(PATIENCE):
            self.assertEqual(sum(await asyncio.gather(*readers)), 1)
        with self.assertRaises(BadHandleError):
            await group.send(b"")

    async def test_a_cancelled_wait(self) -> None:
        async with aio.Group("python.aio.cancel") as group:
            await group.receive()
            with self.assertRaises(TimeoutError):
                async with asyncio.timeout(0.05):
                    await group.receive()
            await group.send(b"still works")
            async with asyncio.timeout(PATIENCE):
                self.assertEqual(await group.receive(), (group.me, b"still works"))

    async def test_changes_and_quorum(self) -> None:
        async with asyncio.timeout(PATIENCE), aio.Changes("python.aio.") as changes:
            with Database() as database:
                database["python.aio.x"] = 1
                self.assertEqual((await changes.__anext__()).new, 1)
                del database["python.aio.x"]
        async with asyncio.timeout(PATIENCE), aio.Quorum() as quorum:
            self.assertEqual((await quorum.__anext__()).nodes, (1,))
