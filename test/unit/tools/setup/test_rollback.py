#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A command fails after its reload, and each host in turn is lost at each request.

The simulated daemons count only the votes of the file that they have loaded, as Corosync 3 does.
At each moment, any of them could also be cut off, and reboot with the file that it has then.
"""
import itertools
import json
import sys
import unittest
from contextlib import suppress
from pathlib import Path
from types import SimpleNamespace
from typing import Any, Iterator, NamedTuple
from unittest.mock import patch

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Failure  # noqa: E402
from corosync_setup.host import Unreachable, call_all  # noqa: E402
from corosync_setup.judge import Machine, Picture  # noqa: E402
from corosync_setup.options import Options  # noqa: E402
from corosync_setup.rules import Rules  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.steps.load import Load  # noqa: E402
from corosync_setup.steps.plan import Plan  # noqa: E402
from corosync_setup.steps.rollback import can_split  # noqa: E402

OLD, NEW = "old", "new"
REQUESTS_MAX = 60


def voters(*votes: int, **more: Any) -> Rules:
    return Rules(dict(enumerate(votes, 1)), **more)


TWO_NODE = voters(1, 1, options=frozenset(["two_node", "wait_for_all"]))
CHANGES = {"a device for two_node": (TWO_NODE, voters(1, 1, device=1)),
           "a device for a pair": (voters(1, 1), voters(1, 1, device=1)),
           "lms": (voters(1, 1, 1), voters(1, 1, 1, device=2)),
           "ffsplit": (voters(1, 1, 1, 1), voters(1, 1, 1, 1, device=1)),
           "no device": (voters(1, 1, 1, device=2), voters(1, 1, 1)),
           "a witness": (TWO_NODE, voters(1, 1, has_witness=True)),
           "more votes": (voters(1, 1, 1), voters(1, 1, 5)),
           "a timeout": (voters(1, 1, device=1), voters(1, 1, device=1, silence_ms=9))}


class Loss(NamedTuple):
    node: int
    request: int        # counts the requests to that node
    is_done: bool       # only the answer is lost
    is_cut_off: bool    # otherwise only ssh fails


class Node:
    """A host with its daemon."""

    text, text_before, mode = OLD, None, 0o644

    def __init__(self, number: int, world: "World") -> None:
        self.number, self.name, self.world = number, f"n{number}", world
        self.disk = self.loaded = OLD
        self.device_runs = bool(world.rules[OLD].device)
        self.request_count, self.is_lost = 0, False
        self.result: Any = None

    def _execute(self, request: str, *arguments: Any) -> Any:
        side = self.world.side(self)
        if request == "text_write":
            self.disk = arguments[0]
        elif request == "reload":
            if len({node.disk for node in side}) > 1:
                return Failure("The versions differ.")
            for node in side:
                node.loaded = node.disk
                node.device_runs &= node.has_device
        elif request == "device_service":
            self.device_runs = arguments[0] != "stop" and self.has_device
        elif request == "parse":
            # The agent parses a text with another secret key.
            keys = ["totem.key", *["quorum.device.model"] * (self.loaded == OLD)]
            return json.dumps({"starts": True, "silence_ms": 0, "excluded_ms": 0, "reports": [],
                               "changes": dict.fromkeys(keys, "reload")})
        self.world.observe()
        return {"status": ([node.number for node in side], True),
                "device_is": False}.get(request)

    @property
    def has_device(self) -> bool:
        return bool(self.world.rules[self.loaded].device)

    def send(self, request: str, *arguments: Any) -> None:
        self.connect()
        loss, self.request_count = self.world.loss, self.request_count + 1
        is_last = (loss.node, loss.request) == (self.number, self.request_count)
        if loss.is_done or not is_last:
            self.result = self._execute(request, *arguments)
        self.is_lost = is_last
        self.world.observe()

    def connect(self) -> None:
        if self.is_lost:
            raise Unreachable(f"{self.name} is lost.")

    def answer(self) -> Any:
        self.connect()
        if isinstance(self.result, Failure):
            raise self.result
        return self.result

    def call(self, request: str, *arguments: Any) -> Any:
        self.send(request, *arguments)
        return self.answer()


class World:
    """Plays one command, on the node `local` or on a machine without a daemon."""

    def __init__(self, old: Rules, new: Rules, local: int, loss: Loss) -> None:
        self.rules, self.loss = {OLD: old, NEW: new}, loss
        self.nodes = {number: Node(number, self) for number in old.votes}
        self.victim = self.nodes[loss.node]
        self.others = [node for node in self.nodes.values() if node is not self.victim]
        self.had_second_device_quorum = self.had_second_quorum_at_reboot = False
        self.is_rolling_back = False
        run = Run(False)
        with suppress(Failure):
            self._command(run, local)
        self.is_rolling_back = True
        run.take_back()

    def _files(self, text: str) -> dict[int, Any]:
        return {number: SimpleNamespace(host=node, text=text, has_device=self.rules[text].device)
                for number, node in self.nodes.items()}

    def _command(self, run: Run, local: int) -> None:
        old, files = self.rules[OLD], self._files(OLD)
        present = Picture(old, "", {n: Machine(f"n{n}", old) for n in self.nodes}, True)
        plan = Plan(SimpleNamespace(
            hosts=self.nodes, local=self.nodes.get(local), options=Options(),
            files={file.host: file for file in files.values()}, picture=lambda others: present,
            states=dict.fromkeys(self.nodes, ([], False))), run)
        load = Load(self._files(NEW), rules=self.rules[NEW])
        plan.in_use, plan.checked, plan.current_until = files, [load], float("inf")
        load.prepare(plan)
        plan.confirm(load)
        load.act(plan)
        call_all(list(plan.hosts.values()), "status")

    @property
    def is_split(self) -> bool:
        return self.victim.is_lost and self.loss.is_cut_off

    def side(self, node: Node) -> list[Node]:
        if not self.is_split:
            return list(self.nodes.values())
        return [node] if node is self.victim else self.others

    def holds(self, text: str, side: list[Node], has_help: bool) -> bool:
        rules = self.rules[text]
        votes = sum(rules.votes[node.number] for node in side) + rules.device * has_help
        wins_tie = rules is TWO_NODE or (rules.has_witness and has_help)
        return 2 * votes + wins_tie > rules.total

    @property
    def is_divided(self) -> bool:
        """Whether the lost node uses the new file, and the others have quorum with the old one."""
        return (self.is_split and self.victim.loaded == NEW and self.others[0].loaded == OLD
                and self.holds(OLD, self.others, False))

    def _reboot_splits(self, side: list[Node]) -> bool:
        """These nodes take the device for off, and two_node makes a single one wait."""
        rest = [node for node in self.nodes.values() if node not in side and node.loaded == NEW]
        has_device = any(node.device_runs for node in rest) and not self.rules[OLD].device
        return (has_device and self.rules[OLD] is not TWO_NODE and self.holds(OLD, side, False)
                and self.holds(NEW, rest, True))

    def observe(self) -> None:
        restored = [node for node in self.nodes.values() if node.disk == OLD]
        self.had_second_quorum_at_reboot |= self.is_rolling_back and any(
            self._reboot_splits([*side]) for count in range(len(restored))
            for side in itertools.combinations(restored, count + 1))
        self.had_second_device_quorum |= (self.is_divided and self.victim.device_runs
                                          and self.holds(NEW, [self.victim], True))


@patch("builtins.print", lambda *texts, **options: None)
@patch("signal.signal", lambda number, handler: None)
class Rollbacks(unittest.TestCase):
    def worlds(self) -> Iterator[tuple[str, World]]:
        for (name, (old, new)), local in itertools.product(CHANGES.items(), (0, 2)):
            for node, is_done, is_cut_off in itertools.product(old.votes.keys() - {local},
                                                               (False, True), (False, True)):
                for request in range(1, REQUESTS_MAX):
                    world = World(old, new, local, Loss(node, request, is_done, is_cut_off))
                    yield f"{name}, on node {local}, {world.loss}", world
                    if not world.victim.is_lost:
                        break
                else:
                    self.fail("The command sends more requests than the test covers.")

    def safety_check(self, world: World) -> None:
        self.assertFalse(world.had_second_device_quorum)
        self.assertFalse(world.had_second_quorum_at_reboot)
        is_missed = world.is_divided and world.victim.disk == NEW
        self.assertFalse(is_missed and world.holds(NEW, [world.victim], True))

    def others_check(self, world: World) -> None:
        self.assertEqual(len({(node.disk, node.loaded) for node in world.others}), 1)
        for node in world.others:
            self.assertEqual(node.device_runs, node.has_device)
        is_harmless = world.is_split and not world.holds(NEW, [world.victim], True)
        # Two nodes could boot with the old file, while the third has quorum with the device.
        is_final = world.rules[NEW].device == 2
        if (is_harmless or not world.victim.is_lost) and not is_final:
            self.assertEqual((world.others[0].disk, world.others[0].loaded), (OLD, OLD))

    def member_check(self, world: World) -> None:
        """A node that only ssh has lost stays a member, and the others can use their files."""
        changes_voters = world.rules[OLD].silence_ms == world.rules[NEW].silence_ms
        if changes_voters and not world.is_split and world.victim.loaded == NEW:
            self.assertEqual(world.others[0].disk, NEW)

    def test_each_loss(self) -> None:
        for name, world in self.worlds():
            for check in self.safety_check, self.others_check, self.member_check:
                with self.subTest(name, check=check.__name__):
                    check(world)

    def test_a_change_that_no_daemon_has_loaded_is_rolled_back(self) -> None:
        with patch.object(Load, "_reload", side_effect=Failure("The reload was refused.")):
            world = World(*CHANGES["lms"], 2, Loss(1, 0, False, False))
        self.assertEqual({(node.disk, node.loaded) for node in world.nodes.values()}, {(OLD, OLD)})

    def test_which_additions_are_final(self) -> None:
        for old, new, expected in (
                *((voters(*[1] * n), voters(*[1] * (n + 1)), False) for n in (1, 2, 3, 4, 200)),
                (TWO_NODE, voters(1, 1, 1), False), (voters(1, 1, 1), voters(1, 1, 1, 1, 1), True),
                (voters(1, 1, 1), voters(1, 1, 1, 1, tie_node=1), True),
                (voters(1, 1, 1), voters(1, 1, 1, 3), True), (voters(1, 1, 1), voters(1, 1), False),
                (voters(1, 1, device=1), voters(1, 1, 1, device=1), False),
                (voters(1, 1, 1, device=2), voters(1, 1, 1, 1, device=3), True)):
            self.assertEqual(can_split(old, new), expected, (old, new))


unittest.main()
