#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""restart --reboot on simulated machines, with an interruption at each request.  Time is virtual.

No test here may start a program, so none can reboot the machine on which it runs.
"""
from __future__ import annotations

import io
import itertools
import os
import sys
import tempfile
import time
import unittest
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import MagicMock, patch

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Failure, main, reboot_journal  # noqa: E402
from corosync_setup.agent import reboot as agent, replicas, witness  # noqa: E402
from corosync_setup.cluster import Cluster  # noqa: E402
from corosync_setup.commands import reboot as command  # noqa: E402
from corosync_setup.common.checks import Check  # noqa: E402
from corosync_setup.common.fencing import Fencing  # noqa: E402
from corosync_setup.host import Unreachable  # noqa: E402
from corosync_setup.judge import Machine, Picture  # noqa: E402
from corosync_setup.options import Options  # noqa: E402
from corosync_setup.rules import Rules  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.services.replicas import Group  # noqa: E402
from corosync_setup.settings import WITNESS, Node  # noqa: E402
from corosync_setup.steps.join import Join  # noqa: E402

PARSER = main.parser_make("")
COROSYNC, PACEMAKER, APP, RESOURCE = (f"{name}.service" for name in
                                      ("corosync", "pacemaker", "app", "resource"))
ALL = {COROSYNC, PACEMAKER, APP}
SHUTDOWN_S, BOOT_S = 1.5, 4


class Killed(BaseException):
    pass


class Computer:
    """A machine with its agent.  Pacemaker runs an instance of the clone db on each one."""

    greeting = "begin"

    def __init__(self, number: int, world: World) -> None:
        self.number, self.name, self.world = number, f"n{number}", world
        self.running, self.at_boot, self.once = set(ALL), {COROSYNC}, set[str]()
        self.boots, self.journal, self.reboot_at = 0, None, None
        self.is_broken = self.locks = False
        self.text = ""

    active = property(lambda self: COROSYNC in self.running)
    enabled = property(lambda self: COROSYNC in self.at_boot)
    manages = property(lambda self: PACEMAKER in self.running)
    has_db = property(lambda self: self.manages and not (self.locks and self.boots))

    def advance(self) -> bool:
        """Returns whether the machine answers."""
        if self.reboot_at is None or self.world.now < self.reboot_at + SHUTDOWN_S:
            return True
        self.running = set()
        if self.is_broken or self.world.now < self.reboot_at + BOOT_S:
            return False
        self.running, self.once, self.reboot_at = self.at_boot | self.once, set(), None
        self.boots += 1
        return True

    def start(self, *arguments: object) -> None:
        pass

    begin = close = start

    def send(self, request: str, *arguments: Any) -> None:
        self.world.request_count()
        self.result = (getattr(self, f"_{request}")(*arguments) if self.advance()
                       else Unreachable(f"{self.name} is down."))

    def answer(self) -> Any:
        if isinstance(self.result, Failure):
            raise self.result
        return self.result

    def call(self, request: str, *arguments: Any) -> Any:
        self.send(request, *arguments)
        return self.answer()

    def _reboot(self, services: list[str], is_last: bool) -> Failure | None:
        if self.world.refuses:
            return Failure("A program inhibits the shutdown.")
        assert not self.manages and RESOURCE not in services
        assert all(each.reboot_at is None for each in self.world.hosts.values())
        self.once, self.reboot_at = set(services), self.world.now
        self.journal = None if is_last else self.journal
        self.world.order.append(self.number)
        return None

    def _reboot_state(self) -> tuple[str, bool]:
        return str(self.boots), self.reboot_at is not None

    def _reboot_services(self, pids: list[int]) -> dict[str, bool]:
        return {name: name == PACEMAKER for name in [*self.running, *[RESOURCE] * self.manages]}

    def _reboot_journal_read(self) -> str | None:
        return self.journal

    def _reboot_journal_write(self, text: Any) -> None:
        self.journal = text

    def _pacemaker_service(self, action: str) -> None:
        assert self.reboot_at is None
        (self.running.add if action == "start" else self.running.discard)(PACEMAKER)

    def _pacemaker_state(self) -> str:
        return "active" if self.manages else "inactive"

    def _pacemaker_controller(self) -> str:
        first = next(each for each in self.world.hosts.values() if each.manages)
        return "S_IDLE" if self is first else "S_NOT_DC"

    def _pacemaker_status(self) -> str:
        return self.world.status()

    def _pacemaker_unmanaged(self) -> list[str]:
        return self.world.unmanaged

    def _workload(self, with_pacemaker: bool) -> dict[str, Any]:
        return {"groups": [], **({"resources": self.world.status()} if self.manages else {})}

    def _workload_forecast(self, names: list[str], premise: str) -> dict[str, str]:
        return {"status": self.world.status(names)}

    def _restart_units(self, names: Any = (COROSYNC,)) -> dict[str, dict[str, str]]:
        return {name: {"Job": "", "ActiveState": "active" if name in self.running else "inactive"}
                for name in names}

    def _status(self) -> tuple[list[int], bool]:
        return (self.world.members(), True) if self.active else ([], False)

    def _resolve(self, name: str) -> list[str]:
        return [name]

    def _is_own(self, address: str) -> bool:
        return address == self.name

    def _witness_servers(self, path: str) -> list[str]:
        return [path.partition(":")[0]]

    def _drbd(self) -> dict[str, str]:
        return {}

    _restart_lockspaces = _leftovers_failed_units = _drbd

    def _reboot_casualties(self, pids: list[int]) -> list[str]:
        return ["run-1.service"] * (self.number == 2)

    def _pacemaker_sbd_failure(self) -> None:
        pass


class World:
    def __init__(self, count: int, keys: dict[str, str] | None = None) -> None:
        self.hosts = {number: Computer(number, self) for number in range(1, count + 1)}
        self.now, self.promoted, self.keys = 0.0, 2, keys or {}
        self.order: list[int] = []
        self.unmanaged: list[str] = []
        self.refuses = False
        self.interruption: tuple[int, type[BaseException]] | None = None
        self.requests = 0

    def sleep(self, seconds: float) -> None:
        self.now += seconds
        assert self.now < 10 ** 6
        for host in self.hosts.values():
            host.advance()

    def request_count(self) -> None:
        self.requests += 1
        if self.interruption and self.requests == self.interruption[0]:
            raise self.interruption[1]

    def members(self) -> list[int]:
        return [number for number, host in self.hosts.items() if host.active]

    def status(self, without: Any = ()) -> str:
        places = [n for n, host in self.hosts.items() if host.has_db and host.name not in without]
        promoted = self.promoted if self.promoted in places else min(places, default=0)
        self.promoted = self.promoted if without else promoted
        nodes = "".join(f'<node type="member" id="{n}" name="n{n}" '
                        f'online="{str(host.manages).lower()}"/>' for n, host in self.hosts.items())
        instances = "".join(
            f'<resource id="db" managed="true" role="{"Promoted" if n == promoted else "Started"}">'
            f'<node name="n{n}"/></resource>' if n in places else
            '<resource id="db" managed="true" role="Stopped"/>' for n in self.hosts)
        failures = "".join(f'<failure op_key="db_start_0" task="start" exitcode="5" node="n{n}"/>'
                           for n, host in self.hosts.items() if host.manages and not host.has_db)
        return (f"<status><nodes>{nodes}</nodes><resources>{instances}</resources>"
                f"<failures>{failures}</failures></status>")


class Simulated(Cluster):
    """The command runs on n1."""

    def __init__(self, options: Options, world: World) -> None:
        nodes = [Node.make(f"n{n}", n, {0: f"192.0.2.{n}"}) for n in world.hosts]
        self.own = SimpleNamespace(
            nodes=nodes, node={node.names[0]: node for node in nodes}.get, keys=world.keys,
            has_device="quorum.device.net.host" in world.keys, has_witness=WITNESS in world.keys)
        self.options, self.world, self.local = options, world, world.hosts[1]
        self.states, self.files = {}, {}

    def connect(self, *left_out: object) -> Simulated:
        self.hosts = {n: host for n, host in self.world.hosts.items() if host.advance()}
        self.absent = [node for node in self.own.nodes if node.id not in self.hosts]
        self.errors = {node.id: Unreachable("It is down.") for node in self.absent}
        return self

    def picture(self, *known: object) -> Picture:
        world = self.world
        self.partition()
        self.found = {n: SimpleNamespace(
            loaded=lambda: None, text=lambda name: "", pending=dict, answers={},
            fencing=Fencing(True, PACEMAKER in host.at_boot, host.manages, True)._replace)
            for n, host in self.hosts.items()}
        rules = Rules(dict.fromkeys(world.hosts, 1), device=int(self.own.has_device),
                      has_witness=self.own.has_witness)
        return Picture(rules, "", {
            n: Machine(host.name, rules, is_member=host.active, manages=host.manages,
                       is_standby=host.active and not host.manages,
                       device_votes=self.own.has_device and host.active,
                       is_able=self.own.has_witness and host.active)
            for n, host in world.hosts.items()}, has_resources=True)

    picture_again = picture


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(patch("subprocess.Popen", side_effect=AssertionError("a program")))


class Command(Case):
    def setUp(self) -> None:
        super().setUp()
        self.world, self.output = World(3), io.StringIO()
        for each in (patch.multiple(time, monotonic=lambda: self.world.now,
                                    time=lambda: self.world.now,
                                    sleep=lambda seconds: self.world.sleep(seconds)),
                     patch.multiple(sys, stdout=self.output, stderr=self.output),
                     patch("signal.signal", lambda *arguments: None),
                     patch("os.isatty", lambda number: False),
                     patch.object(command, "Cluster", lambda given: Simulated(given, self.world)),
                     patch.object(command, "probe", SimpleNamespace(
                         resolve=lambda name: [name], is_own="192.0.2.1".__eq__)),
                     patch("corosync_setup.witness_state.trial", lambda file, half: [
                         "It is stopped." for host in half.values() if not host.active]),
                     patch("corosync_setup.fallback.has_open_votes", lambda found: False),
                     patch.object(Join, "check", lambda *arguments: None),
                     patch.object(Options, "start",
                                  lambda _, name, *more: self.world.hosts[int(name[-1])])):
            self.enterContext(each)

    def reboot(self, *words: str) -> str:
        """Returns the last lines, as main() would print them."""
        options = PARSER.parse_args(["restart", "--reboot", *words], Options())
        run = Run(options.dry_run)
        try:
            return "\n".join([options.command(options, run), *run.advice])
        except (Failure, KeyboardInterrupt) as error:
            run.take_back()
            return f"failed: {error}"
        except Killed:
            return "failed"

    def end_check(self, order: list[int]) -> None:
        self.world.sleep(BOOT_S)
        self.assertEqual(self.world.order, order)
        for host in self.world.hosts.values():
            self.assertEqual((host.running, host.journal), (ALL, None))

    def test_the_promoted_node_is_late_and_the_local_one_is_last(self) -> None:
        self.assertRegex(self.reboot(), "(?s)^The reboot is complete on n2, n3.*setup status$")
        self.end_check([3, 2, 1])
        self.reboot()
        self.end_check([3, 2, 1, 3, 2, 1])

    def test_a_dry_run_changes_nothing(self) -> None:
        self.assertNotRegex(self.reboot("--dry-run"), "^failed")
        self.assertIn("Would reboot the machine on n1", self.output.getvalue())
        self.assertIn("reboot of n2, you must start run-1.service", self.output.getvalue())
        self.end_check([])

    def test_each_interruption_is_continued(self) -> None:
        device = {"quorum.device.net.host": "n9"}
        for shape, words, order, kind in (((3,), [], [3, 2, 1], KeyboardInterrupt),
                                          ((2, device), [], [2, 1], Killed),
                                          ((3,), ["n2", "n3"], [3, 2], Killed)):
            self.world = World(*shape)
            self.reboot(*words)
            for request in range(1, self.world.requests + 1):
                with self.subTest(order=order, request=request):
                    self.world = World(*shape)
                    self.world.interruption = request, kind
                    self.assertRegex(self.reboot(*words), "^failed")
                    self.assertNotRegex(self.reboot(*words), "^failed")
                    self.end_check(order)

    def test_an_absent_node_is_first(self) -> None:
        for count, keys in (3, {}), (2, {"quorum.device.net.host": "n9"}), (2, {WITNESS: "n9:/w"}):
            self.world = World(count, keys)
            self.world.hosts[2].running, self.world.hosts[2].at_boot = set(), ALL
            self.world.promoted = 1
            self.assertNotRegex(self.reboot(), "^failed")
            self.end_check([*range(2, count + 1), 1])

    def test_an_absent_node_that_is_not_enabled_stays_stopped(self) -> None:
        self.world.hosts[3].running = self.world.hosts[3].at_boot = set()
        self.assertRegex(self.reboot(), "(?s)^failed.*reboot of n2 would cost quorum")
        self.assertRegex(self.reboot("n3"), "^The reboot is complete on n3")
        self.assertEqual((self.world.order, self.world.hosts[3].running), ([3], set()))

    def test_a_node_that_does_not_return_halts_each_repetition(self) -> None:
        self.world = World(5)
        self.world.hosts[3].is_broken = True
        for _ in range(2):
            self.assertRegex(self.reboot("--wait=50"), "(?s)^failed: n3 has not returned .* 50 s"
                             ".*skip n3, run: corosync-setup restart --reboot( n[1245]){4}$")
        self.assertIn("Still waiting. ssh does not reach n3", self.output.getvalue())
        self.assertEqual(self.world.order, [3])
        self.world.hosts[3].is_broken = False
        self.reboot()
        self.end_check([3, 4, 5, 2, 1])

    def test_the_lock_of_an_agent_halts_each_repetition(self) -> None:
        self.world.hosts[3].locks = True
        for _ in range(2):
            self.assertRegex(self.reboot(), "(?s)^failed.*db ran on n1, n2, n3.*failed on n3")
        self.assertEqual(self.world.order, [3])
        self.world.hosts[3].locks = False
        self.reboot()
        self.end_check([3, 2, 1])

    def test_a_refused_reboot_starts_pacemaker_again(self) -> None:
        self.world.refuses = True
        self.assertRegex(self.reboot(), "^failed: A program inhibits")
        self.assertEqual(self.world.hosts[3].running, ALL)

    def test_an_old_or_damaged_journal_is_not_continued(self) -> None:
        for text in None, "", "[]", '{"boots": 1}', '{"request": [], "boots": {}, "current": 3}':
            self.world = World(3)
            self.world.hosts[2].locks = True
            self.reboot()
            self.world.hosts[2].locks = False
            self.world.sleep(reboot_journal.LIFETIME_S + 100 if text is None else 0)
            for host in self.world.hosts.values():
                host.journal = host.journal if text is None else text
            self.reboot()
            self.end_check([3, 2, 2, 3, 1])

    def test_an_unmanaged_resource_is_not_ended(self) -> None:
        self.world.unmanaged = ["web"]
        self.assertRegex(self.reboot("--force"), "^failed: .*would stop web")
        self.end_check([])

    def test_a_tie_breaker_on_the_machine_counts(self) -> None:
        for key, value, text in (("quorum.device.net.host", "{}", "server of the quorum device"),
                                 (WITNESS, "{}:/witness", "storage of the witness")):
            for count, server, is_refused in (2, "n2", True), (2, "n9", False), (4, "n2", False):
                self.world = World(count, {key: value.format(server)})
                self.assertRegex(self.reboot("n2"), f"(?s)^failed.*{text}.*--accept quorum"
                                 if is_refused else "^The reboot is complete")


class Replicas(Case):
    def test_memory_and_tmpfs_are_lost(self) -> None:
        """Each replica is on a disk (d), on tmpfs (t) or in memory (m).  The first one leaves."""
        state, majority = Check.REPLICA_STATE, Check.REPLICA_MAJORITY
        for places, expected in (("m", [state]), ("t", [state]), ("d", [None]), ("mm", [majority]),
                                 ("td", [majority]), ("dt", [None]), ("mmm", []), ("ttt", [])):
            group = Group({"name": "g", "expected": len(places), "majority": len(places) // 2 + 1,
                           "by_nodes": False, "durable": "m" not in places, "replicas": [
                               {"node": node, "pid": 9, "state": "READY", "voting": True,
                                "on_disk": place != "m"} for node, place in enumerate(places)]},
                          {node: f"n{node}" for node in range(3)})
            danger = group.reboot_danger([0], lambda node, pid: places[node] == "t")
            self.assertEqual([danger.check] if danger else [], expected, places)


class Agent(Case):
    def setUp(self) -> None:
        super().setUp()
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_the_lock_file_shows_the_file_system_of_a_replica(self) -> None:
        (process := self.root / "9").mkdir()
        (process / "status").write_text("Pid:\t9\n")
        (process / "mountinfo").write_text("20 1 8:17 / / rw - ext4 /dev/sdb1 rw\n"
                                           "21 20 0:26 / /run rw shared:5 - tmpfs none rw\n")
        for device, expected in ("08:11", False), ("00:1a", True):
            (process / "maps").write_text("1-2 rw-s 0 00:1a 7 /run/other\n"
                                          f"3-4 ---p 0 {device} 8    /a b/replica.lock\n")
            with patch.object(replicas, "PROC", self.root):
                self.assertEqual(replicas.is_on_tmpfs(9), expected)

    def test_the_servers_of_a_witness(self) -> None:
        (self.root / "ip-192.0.2.4:3260-iscsi-iqn.2027-01.test:a-lun-0").symlink_to("/dev/sdx")
        (self.root / "ip-192.0.2.5:3260-iscsi-iqn.2027-01.test:a-lun-0").symlink_to("/dev/sdy")
        probe = SimpleNamespace(resolve=lambda name: [name], is_own="own".__eq__)
        for path, printed, expected in (
                ("/dev/mapper/w", "/dev/dm-0\n/dev/sdx", ["192.0.2.4"]), ("/dev/w", "/dev/sda", []),
                ("/m/w", "nfs4 a:/x rw,clientaddr=192.0.2.1,addr=192.0.2.2", ["192.0.2.2"]),
                ("/m/w", "fuse.sshfs me@[fd00::2]:/x rw", ["fd00::2"]),
                ("/m/w", "fuse.sshfs own:/x rw", []), ("/m/w", "gfs2 /dev/a:b rw", [])):
            with patch.multiple(witness, BY_PATH=self.root, probe=probe,
                                _bounded=lambda *words: (printed, "")):
                self.assertEqual(witness._servers(path), expected)

    def test_only_active_units_with_a_file_start_again(self) -> None:
        def related(relations: str, unit: str = COROSYNC) -> set[str]:
            return {COROSYNC, PACEMAKER, "idle", "transient"} if unit == COROSYNC else {unit}

        def properties(names: list[str], keys: str) -> list[dict[str, str]]:
            return [{"Id": name, "Transient": "yes" if name == "transient" else "no",
                     "ActiveState": "inactive" if name == "idle" or "qnetd" in name else "active"}
                    for name in names]

        with patch.multiple(agent.units, related=related, properties=properties), \
                patch.object(replicas, "units_of", lambda pid: [APP] * (pid == 7)):
            self.assertEqual(agent._services([7, 8]),
                             {APP: False, COROSYNC: False, PACEMAKER: True})
            self.assertEqual(agent._casualties([7, 8]),
                             ["transient", "the replica with the process id 8"])

    def test_only_a_reboot_that_has_begun_leaves_its_unit(self) -> None:
        unit = self.root / "rejoin.service"
        link, journal = self.root / "multi-user.target.wants" / unit.name, self.root / "journal"
        for is_last, error, is_stopping in itertools.product(
                (False, True), (None, Failure("Why.")), (False, True)):
            journal.touch()
            with patch.multiple(agent, UNIT=unit, must=MagicMock(side_effect=error),
                                _state=lambda: ("", is_stopping)):
                try:
                    agent._reboot(journal, [COROSYNC, r"a@b\x2dc.service"], is_last)
                    self.assertIn(r"Wants=corosync.service a@b\x2dc.service", link.read_text())
                    self.assertEqual(journal.exists(), not is_last)
                    self.assertTrue(is_stopping or not error)
                except Failure:
                    self.assertFalse(is_stopping or unit.exists() or os.path.lexists(link))
                    self.assertTrue(journal.exists())


unittest.main()
