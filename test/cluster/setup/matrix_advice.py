# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Reads the output of `corosync-setup status --json`, and prints the next advice for matrix.test.

usage: matrix_advice.py SHAPE DISTURBANCE FOLLOWED

FOLLOWED has a line ANSWER;ARGUMENTS;PROBLEM for each advice that the test has followed.  The
output has the fields of matrix_cells.py without the name, and then the problem.  It is empty if no
advice is left.  The program fails if the status is wrong, or if the model does not know a command.
"""
from __future__ import annotations

import json
import re
import sys
from pathlib import Path
from typing import Iterator

from matrix_model import Cluster

# For these disturbances, status must report a problem with such words.
FINDINGS = {"votes": "expected_votes", "address": "_addr", "port": "mcastport", "closed": "link",
            "stopped": "is not running", "absent": "cannot be asked", "outside": "separate",
            "reverted": "lacks the member|quorum.device", "renamed": "n2.*n8|n8.*n2",
            "maintenance": "maintenance", "unmanaged": "maintenance", "preferred": "prefers n2",
            "maintained": "maintenance on n2", "cornered": "maintenance on n1"}
HEALTHY = ("none", "managed", "mirrored")
UNCHECKED_ADVICE = re.compile(r"cfgtool -R|systemctl (restart|reload)")
COMMAND = re.compile(r"corosync-setup ([a-z].*?)(?=['&,;]|\. |\.?$)")


def commands(problem: str) -> Iterator[str]:
    """Where the advice leaves the choice of a node open, the test takes n1."""
    for arguments in COMMAND.findall(problem):
        yield re.sub(r"--preferred$", "--preferred n1", arguments.strip()).replace("NODE", "n1")


def apply(cluster: Cluster, arguments: str, problem: str) -> None:
    """matrix.test also follows these two sentences about files."""
    if restored := re.search(r"Restore the previous file on n(\d)", problem):
        cluster.files[int(restored[1])] = cluster.first
    if "Restore the name in all files" in problem:
        cluster.faults.discard("renamed")
    word = arguments.split()[0]
    nodes = [int(number) for number in re.findall(r"\bn(\d)\b", arguments.replace("n8", "n2"))]
    if word == "witness" and "--preferred" in arguments:
        cluster.load(lambda file: file)
    elif word == "start":
        for node in nodes:
            cluster.start(node)
    elif word in ("restart", "sync"):
        getattr(cluster, word)(*nodes)
    else:
        sys.exit(f"The model does not know the command '{arguments}'.")


def findings_check(disturbances: str, problems: list[str]) -> None:
    if disturbances in HEALTHY and problems:
        sys.exit("A healthy cluster has a problem.")
    for fault in disturbances.split("+"):
        pattern = FINDINGS.get(fault.partition("@")[0])
        if pattern and not any(re.search(pattern, problem) for problem in problems):
            sys.exit(f"No problem matches '{pattern}'.")


def main(shape: str, disturbances: str, followed_file: str) -> None:
    report, cluster = json.load(sys.stdin), Cluster(shape, disturbances)
    problems = report["problems"]
    followed = [line.split(";", 2) for line in Path(followed_file).read_text().splitlines()]
    if report["status"] == "unknown" or (report["status"] == "ok") == bool(problems):
        sys.exit(f"The status is {report['status']}.")
    if found := UNCHECKED_ADVICE.search(json.dumps(report)):
        sys.exit(f"The advice '{found[0]}' has no checks.")
    if not followed:
        findings_check(disturbances, problems)
    for answer, arguments, problem in followed:
        if answer != "accept":
            continue
        if problem in problems:
            sys.exit(f"'{arguments}' has succeeded, and its problem is still there.")
        apply(cluster, arguments, problem)
        cluster.command_end()
    tried = {arguments for _, arguments, _ in followed}
    for problem in problems:
        for arguments in commands(problem):
            if arguments not in tried:
                apply(cluster, arguments, problem)
                print(";".join([arguments, *cluster.expectation(), problem]))
                return


if __name__ == "__main__":
    main(*sys.argv[1:])
