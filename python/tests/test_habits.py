# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Programs that close their standard descriptors, and clean up in a signal handler."""

import subprocess
import sys
import unittest

from .test_group import PATIENCE
from .test_replica import setUpModule       # noqa: F401

WITHOUT_DESCRIPTORS = """
import os, sys, time, corosync
os.closerange(0, 3)
opened = [corosync.Group("habits"), corosync.Database(), corosync.Quorum(),
          corosync.Replica("habits", apply=len, snapshot=bytes, restore=len, replicas=1)]
opened[0].send(b"a")
opened[3].submit(b"a")
for _ in range(1000):       # A thread of a library may be about to move a new descriptor.
    if not any(os.path.lexists(f"/proc/self/fd/{number}") for number in range(3)):
        os._exit(0)
    time.sleep(0.001)
os._exit(2)
"""

CLEANS_UP = """
import signal, sys, corosync
group = corosync.Group("habits")
signal.signal(signal.SIGALRM, lambda *_: (group.close(), sys.exit(3)))
signal.setitimer(signal.ITIMER_REAL, float(sys.argv[1]))
while True:
    group.send(b"a")
"""


def status_of(*arguments):
    return subprocess.run([sys.executable, "-c", *arguments], timeout=PATIENCE).returncode


class HabitsTest(unittest.TestCase):
    def test_standard_descriptors_stay_closed(self):
        self.assertEqual(status_of(WITHOUT_DESCRIPTORS), 0)

    def test_a_handler_closes_the_group_and_exits(self):
        for milliseconds in range(1, 9):
            self.assertEqual(status_of(CLEANS_UP, str(milliseconds / 1000)), 3)
