# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A member for departure.test.  It sends until its daemon stops, or counts what it receives."""
import sys

import corosync


def send(group: corosync.Group) -> None:
    """Prints how many messages the library has accepted."""
    count = 0
    try:
        while True:
            group.send(bytes(1000))
            count += 1
            if count == 1000:
                print("sending")
    except corosync.NoDaemonError:
        print(count)


def watch(group: corosync.Group) -> None:
    """Prints the reason of each departure, and the number of messages since the last one."""
    count = 0
    print("watching")
    try:
        for event in group:
            if isinstance(event, corosync.Message):
                count += 1
                continue
            for reason in event.left.values():
                print(reason.name, count)
                count = 0
    except corosync.NoDaemonError:
        print("disconnected")


with corosync.Group("departure") as joined:
    joined.receive()
    {"send": send, "watch": watch}[sys.argv[1]](joined)
