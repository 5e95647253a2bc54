#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The client of drbd.test, and its checks.  DIRECTORY is shared by the guests and the test.

usage: rows.py write DIRECTORY NODE     writes numbered rows whenever this node is Primary
       rows.py check DIRECTORY IMAGE    fails if the disk lacks an acknowledged row
       rows.py roles DIRECTORY          fails if a node was Primary with an incomplete disk
"""
import mmap
import os
import sys
import time
from pathlib import Path

ROW_BYTES = 512
ROWS_MAX = 32768        # for each node
DEVICE = "/dev/drbd0"


def offset(node, number):
    return ((node - 1) * ROWS_MAX + number) * ROW_BYTES


def row(node, number):
    return f"row {number} of node {node}".encode().ljust(ROW_BYTES)


def row_write(node, number):
    """A Secondary cannot be opened.  The device is closed again, so that it can be demoted."""
    try:
        device = os.open(DEVICE, os.O_WRONLY | os.O_DIRECT | os.O_SYNC)
    except OSError:
        return False
    with mmap.mmap(-1, ROW_BYTES) as aligned:
        aligned.write(row(node, number))
        written = os.pwrite(device, aligned, offset(node, number))
    os.close(device)
    return written == ROW_BYTES


def write(directory, node):
    with open(directory / f"acknowledged.{node}", "w", buffering=1) as log:
        for number in range(ROWS_MAX):
            if row_write(int(node), number):
                print(node, number, file=log)
            time.sleep(0.5)


def check(directory, image):
    rows = [tuple(map(int, line.split())) for log in directory.glob("acknowledged.*")
            for line in log.read_text().split("\n")[:-1]]
    disk = Path(image).read_bytes()
    lost = [each for each in rows if not disk.startswith(row(*each), offset(*each))]
    print(f"# {len(rows)} rows were acknowledged, and {len(lost)} are lost.")
    return not rows or bool(lost)


def roles(directory):
    """Reads what `drbdsetup events2` has printed on each node."""
    promotions, faults = 0, 0
    for log in directory.glob("events.*"):
        role = disk = None
        for line in log.read_text().split("\n")[:-1]:
            _, kind, *words = line.split()
            fields = dict(word.split(":", 1) for word in words)
            if kind == "resource" and "role" in fields:
                role = fields["role"]
                promotions += role == "Primary"
            elif kind == "device" and "disk" in fields:
                disk = fields["disk"]
            else:
                continue
            faults += role == "Primary" and disk in ("Inconsistent", "Outdated")
    print(f"# There were {promotions} promotions, and {faults} with an incomplete disk.")
    return not promotions or bool(faults)


if __name__ == "__main__":
    action = {"write": write, "check": check, "roles": roles}[sys.argv[1]]
    sys.exit(action(Path(sys.argv[2]), *sys.argv[3:]))
