# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Keeps a replica in the given directory, and uses each service for each line of input."""
import sys

from corosync import Database, Group, Message, Quorum, Replica

state = bytearray()


def restore(data: bytes) -> None:
    state[:] = data


with Replica("contained", apply=state.extend, snapshot=lambda: bytes(state), restore=restore,
             replicas=2, directory=sys.argv[1]) as replica:
    for line in sys.stdin:
        replica.submit(line.strip().encode(), timeout=120)
        with Group("contained") as group, Database() as database, Quorum() as quorum:
            group.send(b"")
            echo = next(event for event in group if isinstance(event, Message))
            print(state.decode(), echo.sender.pid, database["totem.cluster_name"], quorum.quorate)
