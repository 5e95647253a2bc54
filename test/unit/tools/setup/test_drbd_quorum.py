#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""corosync-setup refuses exactly those Leaves that take DRBD 9's quorum from the Primary.

A model of DRBD prints what drbdsetup would, and then plays the Leave.  It follows drbd.conf(5).
"""
import io
import itertools
import sys
import unittest
from collections import Counter
from contextlib import redirect_stdout
from pathlib import Path
from unittest.mock import patch

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Failure  # noqa: E402
from corosync_setup.common.checks import Check  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.services import drbd  # noqa: E402

# A letter is the state of a node: its disk, and whether it is connected.
NODES = {"U": ("UpToDate", True), "I": ("Inconsistent", True), "C": ("Diskless", True),
         "u": ("UpToDate", False), "o": ("Outdated", False), "c": ("Diskless", False)}
CIB = ("<cib><configuration><resources><primitive id='p' type='drbd'/></resources></configuration>"
       "</cib>")


class Drbd:
    """Node 0 is the Primary.  The names of its connections are not those of the cluster's nodes."""

    def __init__(self, letters, quorum="majority", redundancy="off", ignored=()):
        self.letters, self.quorum, self.redundancy = letters, quorum, redundancy
        self.ignored = ignored

    def has_quorum(self):
        """The answer is that of the connected nodes."""
        if self.quorum == "off":
            return True
        letters = [each for n, each in enumerate(self.letters) if n not in self.ignored]
        disks = [each for each in letters if each in ("UIuo" if "u" in letters else "UI")]

        def lacking(setting, kinds):
            have = sum(each in kinds for each in disks)
            return next(more for more in itertools.count() if {
                "off": True, "majority": 2 * (have + more) > len(disks),
                "all": have + more == len(disks)}.get(setting, setting.isdigit()
                                                      and have + more >= int(setting)))

        breaks_tie = len(disks) % 2 == 0 and letters.count("C") > letters.count("c")
        return lacking(self.quorum, "UI") <= breaks_tie and not lacking(self.redundancy, "U")

    def serves_without(self, leaving, is_clean):
        """A Secondary that disconnects cleanly from a Primary outdates its disk."""
        letters = self.letters
        for number in leaving:
            gone = "o" if is_clean and 0 not in leaving else "u"
            now = {"U": gone, "I": gone, "C": "c"}.get(letters[number], letters[number])
            letters = letters[:number] + now + letters[number + 1:]
            if not Drbd(letters, self.quorum, self.redundancy, self.ignored).has_quorum():
                return False
        return True

    def _events(self, own):
        def disk(prefix, state):
            return f"{prefix}disk:{state} {prefix}client:{'yes' if is_client else 'no'}"

        def role(number):
            return "Secondary" if number else "Primary"

        state, is_up = NODES[self.letters[own]]
        is_client = state == "Diskless"
        yield f"resource name:r0 role:{role(own)} suspended:no"
        yield (f"device name:r0 volume:0 minor:0 {disk('', state)} "
               f"quorum:{'yes' if is_up and self.has_quorum() else 'no'}")
        for peer in {*range(len(self.letters))} - {own}:
            state, is_connected = NODES[self.letters[peer]]
            link, is_client = f"name:r0 peer-node-id:{peer} conn-name:h{peer}", state == "Diskless"
            if is_up and is_connected:
                yield f"connection {link} connection:Connected role:{role(peer)}"
                yield f"peer-device {link} volume:0 replication:Established {disk('peer-', state)}"
            else:
                yield f"connection {link} connection:Connecting role:Unknown"
                yield (f"peer-device {link} volume:0 replication:Off "
                       + disk("peer-", state if state == "Outdated" else "DUnknown"))

    def _config(self, own):
        yield 'resource "r0" {\n    options {'
        for key, value in ("quorum", self.quorum), ("quorum-minimum-redundancy", self.redundancy):
            yield f"        {key:16}\t{value};" * (value != "off")
        yield f"        on-no-quorum    \tio-error;\n }}\n _this_host {{\n node-id\t\t{own};"
        yield '  volume 0 {\n device\t\tminor 0;\n disk\t\t"/dev/a;b";\n } # {bytes\n }'
        for peer in {*range(len(self.letters))} - {own}:
            yield f" connection {{\n _peer_node_id {peer};\n path {{\n _this_host ipv6 [::1]:7; }}"
            yield f'  net {{\n shared-secret\t"#}}\\"";\n _name\t"h{peer}";'
            yield "   allow-remote-read\tno;" * (peer in self.ignored) + "\n  }\n }"
        yield "}"

    def report(self, own):
        return {"events": "".join(f"exists {line}\n" for line in self._events(own)),
                "config": "\n".join(self._config(own))}


class Host:
    """Gives its reports one after the other, and then repeats the last."""

    def __init__(self, number, *reports, is_managed=True):
        self.name, self.reports = f"n{number}", list(reports)
        self.answers = {"pacemaker_is": is_managed, "pacemaker_unmanaged": [], "pacemaker_cib": CIB}

    def send(self, request):
        assert request == "drbd"

    def answer(self):
        return self.reports.pop(0) if self.reports[1:] else self.reports[0]

    def call(self, request, *arguments):
        return self.answers[request]


def hosts_of(*states, **options):
    return [Host(n, *(each.report(n) for each in states), **options)
            for n in range(len(states[0].letters))]


def dangers(hosts, leaving, kind="stop"):
    found = drbd.leave_dangers([hosts[n] for n in leaving],
                               [host for n, host in enumerate(hosts) if n not in leaving], kind)
    return [each for each in found if each.check != Check.DRBD_LAST_COPY and "quorum" in each.kind]


def is_refused(*arguments):
    return any(each.check == Check.DRBD_QUORUM for each in dangers(*arguments))


class Leave(unittest.TestCase):
    def test_known_layouts(self):
        for state, leaving, expected in (
                (Drbd("UUU"), [1], False), (Drbd("UUU"), [0], False), (Drbd("UUU"), [1, 2], False),
                (Drbd("UUu"), [1], True), (Drbd("UUu"), [0], True), (Drbd("UUu"), [2], False),
                (Drbd("UUo"), [1], False), (Drbd("UUu", "off"), [1], False),
                (Drbd("UU"), [1], False), (Drbd("UU"), [0], True), (Drbd("UUC"), [0], False),
                (Drbd("UUc"), [0], True), (Drbd("UuC"), [2], True), (Drbd("UUC"), [2], False),
                (Drbd("UUU", "3"), [1], True), (Drbd("UUI", redundancy="2"), [1], True),
                (Drbd("UUI", redundancy="2"), [2], False), (Drbd("CUUu"), [1], True),
                (Drbd("UUu", ignored=[2]), [1], False), (Drbd("Uuu"), [0], False)):
            with self.subTest(vars(state), leaving=leaving):
                self.assertEqual(is_refused(hosts_of(state), leaving), expected)

    def test_each_layout_of_up_to_four_nodes(self):
        seen = Counter()
        layouts = [first + "".join(rest) for count in (1, 2, 3) for first in "UC"
                   for rest in itertools.combinations_with_replacement(NODES, count)]
        for letters, quorum, redundancy in itertools.product(
                layouts, ("majority", "all", "2"), ("off", "majority", "2")):
            state = Drbd(letters, quorum, redundancy)
            if not state.has_quorum():
                continue
            numbers = range(len(letters))
            for is_clean in True, False:
                hosts = hosts_of(state, is_managed=is_clean)
                for leaving in *itertools.combinations(numbers, 1), (0, 1), (1, len(letters) - 1):
                    leaving = sorted({*leaving})
                    # The check drbd-last-copy covers the loss of the last UpToDate disk.
                    if all(letters[n] != "U" for n in numbers if n not in leaving):
                        continue
                    harms = not all(state.serves_without(order, is_clean)
                                    for order in itertools.permutations(leaving))
                    seen[harms] += 1
                    self.assertEqual(is_refused(hosts, leaving, "stop" if is_clean else "reboot"),
                                     harms, (vars(state), leaving, is_clean))
        self.assertGreater(min(seen[True], seen[False]), 1000)

    def test_the_refusal_gives_the_setting_and_the_numbers(self):
        self.assertIn("Without n1, the DRBD resource r0 would lose quorum on its Primary n0, "
                      "because 'quorum majority' needs 2 connected disks, and 1 would stay.",
                      dangers(hosts_of(Drbd("UUu")), [1])[0].text)

    def test_a_resource_that_keeps_running_is_not_refused(self):
        hosts = hosts_of(Drbd("UUu"), is_managed=False)
        self.assertEqual(dangers(hosts, [1], "restart"), [])
        self.assertEqual([each.check for each in dangers(hosts, [1])], [None])

    def test_a_primary_that_was_not_asked_is_protected(self):
        for letters, expected in ("UUu", True), ("UUU", False):
            hosts = [Host(0, {"error": "timeout"}), *hosts_of(Drbd(letters))[1:]]
            self.assertEqual(is_refused(hosts, [1]), expected)

    def test_settings_that_cannot_be_read_are_not_guessed(self):
        for config in "}", "resource r0 { options { quorum most; } }", "quorum 1;", "a { ; }":
            hosts = [Host(0, {**Drbd("UU").report(0), "config": config}), Host(1, {})]
            found = drbd.leave_dangers(hosts[:1], hosts[1:], "stop")
            self.assertEqual([each.check for each in found], [Check.UNCHECKED_DRBD])


class Return(unittest.TestCase):
    def wait(self, hosts, rebooted=()):
        """The last host has returned.  Each sleep takes six seconds."""
        def sleep(seconds):
            self.waited_s += 6

        self.waited_s = 0
        with redirect_stdout(io.StringIO()) as said, patch("time.sleep", sleep), \
                patch("time.monotonic", lambda: self.waited_s):
            drbd.Return(Run(False), hosts[-1:], hosts, rebooted).disks_await()
        return said.getvalue()

    def test_a_tie_breaker_is_awaited(self):
        self.assertIn("n2 is no tie breaker yet",
                      self.wait(hosts_of(*[Drbd("UUc")] * 6, Drbd("UUC"))))
        with self.assertRaisesRegex(Failure, "not connected from n2 to n0, n1"):
            self.wait(hosts_of(Drbd("UUc")))

    def test_a_diskless_node_without_a_vote_is_not(self):
        self.assertEqual(self.wait(hosts_of(Drbd("UUc", "off"))), "")

    def test_each_volume_is_awaited_after_a_reboot(self):
        hosts = hosts_of(Drbd("UUu"), is_managed=False)
        volumes = drbd.volumes_on(hosts[2])
        self.assertEqual(self.wait(hosts), "")
        with self.assertRaisesRegex(Failure, "r0 is disconnected on n2"):
            self.wait(hosts, volumes)
        with self.assertRaisesRegex(Failure, "r0 is down on n2"):
            self.wait([*hosts[:2], Host(2, {}, is_managed=False)], volumes)
        self.assertEqual(self.wait([*hosts[:2], Host(2, {})], volumes), "")


unittest.main()
