# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reduces the output of a diagnostic tool to what it shows as abnormal, for views.test.

    views.py explain|top|metrics    summarises standard input
    views.py screen PROGRAM         prints the first page of corosync-top in a terminal of 80x24
"""
import json
import os
import pty
import re
import select
import signal
import sys
import time
from collections.abc import Iterator

ROWS, COLUMNS = 24, 80
FULL_MTU = "1500"


def vt52_render(output: str) -> str:
    """The terminal is empty at first, so erasing changes nothing."""
    moves = {"\033A": (-1, 0), "\033B": (1, 0), "\n": (1, 0), "\033C": (0, 1), "\033D": (0, -1)}
    cells = [[" "] * COLUMNS for _ in range(ROWS)]
    row = column = 0
    for token in re.findall("\033Y..|\033.|.", output, re.S):
        if len(token) == 4:
            row, column = ord(token[2]) - 32, ord(token[3]) - 32
        elif token in moves:
            row, column = row + moves[token][0], column + moves[token][1]
        elif token == "\033H":
            row = column = 0
        elif token == "\r":
            column = 0
        elif token == "\t":
            column += 8 - column % 8
        elif token >= " ":
            cells[row][column] = token
            column = min(column + 1, COLUMNS - 1)
    return "\n".join("".join(line).rstrip() for line in cells)


def screen(program: str) -> str:
    pid, terminal = pty.fork()
    if pid == 0:
        os.execve(program, [program], {**os.environ, "TERM": "vt52", "LINES": str(ROWS),
                                       "COLUMNS": str(COLUMNS)})
    output, deadline = "", time.monotonic() + 20
    while time.monotonic() < deadline:
        if select.select([terminal], [], [], 0.1)[0]:
            output += os.read(terminal, 65536).decode()
        elif "ADDRESS" in output:
            break
    os.kill(pid, signal.SIGTERM)
    os.waitpid(pid, 0)
    return vt52_render(output)


def explain(text: str) -> Iterator[str]:
    incidents = [json.loads(line) for line in text.splitlines()]
    assert incidents, "not even the start is explained"
    for each in sorted(incidents, key=lambda each: each["title"]):
        # A busy machine adds pauses.  The injected one ends in an exclusion.
        if each["minor"] or "stayed in the ring" in each["text"]:
            continue
        size = "".join(re.findall(r"up to( \d+) bytes", each["text"]))
        links = "".join(re.findall(r"measured on( links? [^.]+)", each["text"]))
        lasts = not each["ended"] and " or more" not in each["text"]
        yield each["title"] + size + links + ("..." if lasts else "")


def top(text: str) -> Iterator[str]:
    assert "NODE NAME" in text, "there is no table of nodes"
    yield from re.findall("NO QUORUM", text)
    yield from re.findall(r"^Fault +(.*)", text, re.M)
    absent = re.findall(r"^ +\d n(\d) +(no reply|nonmember|ignored)", text, re.M)
    yield from (f"n{node} {state}" for node, state in absent)
    for node, link, state, loss in re.findall(r"^ +(\d) (\d) +([a-z ]+?) +(-|\S+ %)", text, re.M):
        if node in dict(absent):
            continue
        if state not in ("in use", "connected"):
            yield f"link {link} to {node} {state}"
        elif loss != "-":
            yield f"link {link} to {node} lossy"
    for node, mtu in re.findall(r"^ +\d (n\d) +member .* (\d+) 10\.", text, re.M):
        if mtu != FULL_MTU:
            yield f"{node} {mtu}"


def metrics(text: str) -> Iterator[str]:
    assert "corosync_up 1" in text, "the daemon does not answer"
    healthy = {"quorate": "1", "quorum_device_voting": "1", "node_member": "1", "node_sick": "0",
               "node_bypassed": "0", "node_bridged": "0", "link_connected": "1",
               "link_loss_ratio": "0", "link_mtu_bytes": FULL_MTU}
    absent = set()
    for name, labels, value in re.findall(r"^corosync_(\w+)(.*) (\S+)$", text, re.M):
        subject = re.findall(r'(?:name|link)="(\w+)"', labels)
        if value == healthy.get(name, value):
            continue
        if name == "node_member":
            absent.update(subject)
        if name == "link_connected" and subject[0] in absent:
            continue
        yield " ".join([name, *subject, *([value] if name == "link_mtu_bytes" else [])])


if __name__ == "__main__":
    if sys.argv[1] == "screen":
        print(screen(sys.argv[2]))
    else:
        view = {"explain": explain, "top": top, "metrics": metrics}[sys.argv[1]]
        print("; ".join(view(sys.stdin.read())) or "-")
