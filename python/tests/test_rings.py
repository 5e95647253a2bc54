# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Changes of the ring and of quorum among the messages.  python.test has rings."""

from __future__ import annotations

import asyncio
import select
import time
import unittest

from corosync import Database, Membership, Message, QuorumGroup, QuorumState, Type, Votes, aio
from corosync._rings import Order, RingMark

from .test_group import PATIENCE


def state(ring: int, quorate: bool) -> QuorumState:
    """Return a state of one node."""
    return QuorumState(quorate, ring, (1,))


class OrderTest(unittest.TestCase):
    """The reader is late, so it finds notifications before their messages."""

    def setUp(self) -> None:
        self.events: list[str | QuorumState] = []
        self.order: Order[str] = Order(self.events.append)
        self.order.step(RingMark(3, (1,)), [state(3, False)])      # It is from before the join.
        self.order.step("join", [state(4, True)])
        self.order.step(RingMark(4, (1,)), [])
        self.assertEqual(self.events, ["join", state(4, True)])
        self.events.clear()

    def test_a_ring_waits_for_its_mark(self) -> None:
        self.order.step("old", [state(5, False), state(6, True)])
        for event in (None, "old too", RingMark(5, (1,)), "alone", RingMark(6, (1,)), "new"):
            self.assertTrue(self.order.step(event, []))
        self.assertEqual(self.events, ["old", "old too", state(5, False), "alone", state(6, True),
                                       "new"])

    def test_a_mark_waits_for_its_ring(self) -> None:
        self.assertFalse(self.order.step(RingMark(5, (1,)), [state(4, False)]))
        self.assertTrue(self.order.step(RingMark(5, (1,)), [state(6, True)]))
        self.assertEqual(self.events, [state(4, False), state(5, False)])

    def test_in_doubt_a_message_has_no_quorum(self) -> None:
        self.order.step("first", [state(4, True), state(4, False), state(4, True)])
        self.order.step("second", [])
        self.order.step(None, [])
        self.assertEqual(self.events, [state(4, False), "first", "second", state(4, True)])


class QuorumGroupTest(unittest.TestCase):
    """Votes change while the program does not read."""

    def test_changes_keep_their_place(self) -> None:
        with Votes() as votes, Database() as database, QuorumGroup("python.rings") as group:
            self.assertIsInstance(group.receive(PATIENCE), Membership)
            first = group.receive(PATIENCE)
            assert isinstance(first, QuorumState)
            self.assertEqual(first.nodes, (1,))
            expected: list[object] = []
            quorate = first.quorate
            for text in (b"a", b"b"):
                group.send(text)
                time.sleep(0.3)
                quorate = not quorate
                if quorate:
                    votes.set_expected(votes.info().total)
                else:
                    for count in (8, 9):        # The key has an effect when it changes.
                        database.set("quorum.expected_votes", count, Type.UINT32)
                time.sleep(0.3)
                expected += [Message(group.me, text), first._replace(quorate=quorate)]
            self.assertEqual([group.receive(PATIENCE) for _ in expected], expected)
            self.assertEqual(select.select([group], [], [], 0)[0], [])
            group.leave()
            self.assertEqual(select.select([group], [], [], PATIENCE)[0], [group])
            self.assertEqual([type(event) for event in group], [Membership])

    def test_asyncio(self) -> None:
        async def kinds() -> list[type]:
            async with asyncio.timeout(PATIENCE), aio.QuorumGroup("python.rings.aio") as group:
                await group.send(b"hello")
                await group.leave()
                return [type(event) async for event in group]

        self.assertEqual(asyncio.run(kinds()), [Membership, QuorumState, Message, Membership])
