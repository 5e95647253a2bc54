# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The database, quorum and votes."""

from __future__ import annotations

import time
import unittest

import corosync
from corosync import Change, ChangeKind, Database, Type, Value

PATIENCE = 120.0


class DatabaseTest(unittest.TestCase):
    """The database of one daemon."""

    def setUp(self) -> None:
        self.database = Database()
        self.addCleanup(self.database.close)

    def test_a_read_only_key(self) -> None:
        with Database() as database, self.assertRaisesRegex(PermissionError, "it is read-only"):
            database["runtime.config.totem.token"] = 1

    def test_dictionary(self) -> None:
        database = self.database
        self.assertEqual(database["nodelist.node.0.name"], "one")
        self.assertEqual(database["nodelist.node.0.nodeid"], 1)
        values: dict[str, Value] = {
            "python.dict.text": "Grüße", "python.dict.number": -5, "python.dict.float": 0.5,
            "python.dict.bytes": b"\0\xff", "python.dict.large": (1 << 64) - 1,
            "python.dict.empty": "", "python.dict.longest": b"x" * 16384}
        database.update(values)
        self.assertEqual({key: database[key] for key in database.keys_of("python.dict.")}, values)
        self.assertLess(set(values), set(database))
        self.assertIn("python.dict.text", database)
        for key in ("python.dict.no", "x", "with blank", "ü", "python.dict.text\0"):
            self.assertNotIn(key, database)
        self.assertEqual(database.get("python.dict.no", 7), 7)
        for key in values:
            del database[key]
        self.assertEqual(list(database.keys_of("python.dict.")), [])
        with self.assertRaisesRegex(KeyError, "^key 'python.dict.text': it does not exist"):
            del database["python.dict.text"]
        with self.assertRaises(corosync.NameTooLongError):
            database["ü"] = 1

    def test_types(self) -> None:
        database = self.database
        database.set("python.typed", 200, Type.UINT8)
        database["python.typed"] = 201
        self.assertEqual(database.type("python.typed"), Type.UINT8)
        database.increment("python.typed")
        self.assertEqual(database["python.typed"], 202)
        database.decrement("python.typed")
        wrongs: list[Value] = [256, "text", 0.5, b""]
        for wrong in wrongs:
            with self.assertRaisesRegex(ValueError, "is not of the type UINT8"):
                database["python.typed"] = wrong
        self.assertEqual(database.pop("python.typed"), 201)
        with self.assertRaises(PermissionError):
            database["totem.cluster_name"] = "other"

    def test_changes(self) -> None:
        with self.database.changes("python.seen.") as changes:
            self.database["python.seen.a"] = "1"
            self.database["python.other"] = "1"
            self.database["python.seen.a"] = "2"
            del self.database["python.seen.a"]
            seen = [changes.receive(PATIENCE) for _ in range(3)]
        self.assertEqual(seen, [Change(ChangeKind.ADDED, "python.seen.a", None, "1"),
                                Change(ChangeKind.MODIFIED, "python.seen.a", "1", "2"),
                                Change(ChangeKind.DELETED, "python.seen.a", "2", None)])

    def test_iteration_skips_keys_that_vanish(self) -> None:
        self.database.update({"aaa.1": "first", "aaa.2": "second", "aaa.3": 0})
        items, values = iter(self.database.items()), iter(self.database.values())
        self.assertEqual((next(items), next(values)), (("aaa.1", "first"), "first"))
        del self.database["aaa.2"]
        self.assertEqual((next(items), next(values)), (("aaa.3", 0), 0))
        self.assertIn("first", self.database.values())

    def test_statistics_while_a_client_leaves(self) -> None:
        with Database(stats=True) as statistics:
            before = set(statistics)
            with Database():
                keys = set(statistics.keys_of("stats.ipcs.")) - before
                items = iter(statistics.items())
                first = next(key for key, _ in items if key in keys)
            end = time.monotonic() + PATIENCE
            while first in statistics:
                self.assertLess(time.monotonic(), end)
            self.assertEqual(keys & set(dict(items)), set())

    def test_statistics(self) -> None:
        with Database(stats=True) as statistics:
            self.assertTrue(list(statistics.keys_of("stats.")))


class QuorumTest(unittest.TestCase):
    """The daemon expects 3 votes, and its node has 1."""

    def test_votes_decide(self) -> None:
        with corosync.Quorum() as quorum, corosync.Votes() as votes:
            self.assertTrue(quorum.decided)
            self.assertFalse(quorum.quorate)
            state = quorum.receive(PATIENCE)
            self.assertEqual((state.quorate, state.nodes), (False, (1,)))
            votes.set_expected(1)
            self.assertTrue(next(state for state in quorum if state.quorate).quorate)
            votes.set_votes(2)
            info = votes.info()
            self.assertEqual((info.node, info.votes, info.total), (1, 2, 2))
            self.assertIn(corosync.VoteFlags.QUORATE, info.flags)
            with self.assertRaises(ValueError):
                votes.set_expected(1)
            with self.assertRaises(LookupError):
                votes.info(99)
