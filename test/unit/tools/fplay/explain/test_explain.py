#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""corosync-fplay --explain prints the expected text for fixed records.  Run it in the build tree.

Most files in cases/ hold the evidence that real daemons recorded.  Times are in seconds.

    record NODE START END END_VALUE     begins the record of one daemon; END may be "partial"
    TIME EVENT PEER VALUE... [| TEXT]   is an event; a value is a number or a name
    <fence_event ...                    is a line of Pacemaker's history on that node
    explain NODE...                     is followed by the output for the records of these nodes
"""
import difflib
import os
import re
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

WALL_NS = 1_699_920_000 * 10**9
ENDS = {"running": 0, "partial": 0, "stopped": 1, "crashed": 2}
LISTS = ["cause", "ring_state", "configuration_kind"]
KINDS = {"log": 1, **dict.fromkeys(LISTS, 2)}


def number_in(table, word):
    if word not in table:
        table.append(word)
    return table.index(word)


def record_encode(head, lines):
    """Returns a file of <corosync/record.h> with one ring.  A history on disk has an empty one
    before it.  A word behind the head is the time of the boot."""
    node, start, end, end_value, *boot = head
    wall_ns = WALL_NS + sum(map(int, boot)) * 10**9
    rings = 2 if end == "partial" else 1
    sites, names, records = ["", *LISTS, "stalled"], [""], [bytes(64)]

    def add(*fields):
        records.append(struct.pack("=QQHHI40s", len(records), *fields))

    for line in lines:
        words, _, text = line.partition(" | ")
        time, event, peer, *values = words.split()
        time_ns = round(float(time) * 1e9)
        values = [int(v) if v.isdigit() else number_in(names, v.replace("_", " ")) for v in values]
        text = (text.replace(" ", "\0\0\0", 1) if event == "log" else text).encode()
        parts = [text[i:i + 40] for i in range(0, len(text), 40)]
        add(time_ns, number_in(sites, event), len(parts), int(peer),
            struct.pack(f"={len(values)}Q", *values))
        for i, part in enumerate(parts, 1):
            add(time_ns, 0, len(parts) - i, 0, part)
    count = 1 << len(records).bit_length()
    ring_at = 256 + 512 * len(sites)
    start_ns = round(float(start) * 1e9)
    return b"".join([
        struct.pack("=8s8I6Q4I144xQ", b"CSRECORD", 0x01020304, 1, 256, 512, 64, 64, len(sites),
                    rings, 256, ring_at, ring_at + 64 * (rings + count), wall_ns + start_ns,
                    start_ns, 0, int(node), 0, ENDS[end], int(end_value), wall_ns),
        *(struct.pack("=24s16xB7x464s", site.encode(), KINDS.get(site, 0),
                      "|".join(names).encode() if site in LISTS else b"") for site in sites),
        bytes(64 * (rings - 1)),
        struct.pack("=QII48s", ring_at + 64 * rings, count, 1, b"main"),
        b"".join(records).ljust(64 * count, b"\0")])


def differences(case, folder):
    """Yields the lines that differ, for each explanation of the case."""
    files = []
    for section in re.split(r"^(?=record |explain )", case.read_text(), flags=re.M)[1:]:
        head, *lines = section.strip().splitlines()
        kind, *words = head.split()
        if kind == "record":
            path = folder / f"{len(files)}.record"
            fences = "".join(f"{line}\n" for line in lines if line[0] == "<").encode()
            data = record_encode(words, [line for line in lines if line[0] != "<"])
            path.write_bytes(b"record %d alive\n" % len(data) + data + fences if fences else data)
            files.append((words[0], path))
            continue
        said = subprocess.check_output(
            ["./corosync-fplay", "--explain", *(path for node, path in files if node in words)],
            env={**os.environ, "TZ": "UTC"}, stderr=subprocess.STDOUT, text=True, timeout=60)
        yield list(difflib.unified_diff(lines, said.strip().splitlines(), f"{case.name}: {head}",
                                        "output", lineterm=""))


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as work:
        results = [lines for case in sorted(Path(__file__).with_name("cases").glob("*.case"))
                   for lines in differences(case, Path(work))]
    print(*(line for lines in results for line in lines),
          f"{results.count([])} of {len(results)} explanations are as expected.", sep="\n")
    sys.exit(any(results) or not results)
