# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""A program waits until one service answers, and then uses each service once."""
from collections.abc import Iterator

from client import SIGNALS
from cluster import Cluster, configuration

# The file, and whether node 2 already runs when node 1 starts.
SETUPS = {
    "single node": (configuration(1), False),
    "first of two, with host names": (configuration(quorum="two_node: 1", names=True), False),
    "second of two": (configuration(), True),
}


def observe(cluster: Cluster) -> dict[str, str]:
    answers = {}
    for setup, (text, has_peer) in SETUPS.items():
        for signal in SIGNALS:
            with cluster.running(text, cluster.nodes[1:] if has_peer else []):
                client = cluster.client(cluster.first, "start", signal,
                                        *cluster.product.command("corosync"))
                output = client.communicate(timeout=180)[0]
                assert client.returncode == 0, f"{setup}: {signal} has not answered"
            for line in output.splitlines():
                call, result = line.split("\t")
                answers[f"{setup}: after {signal}: {call}"] = result
    return answers


def judge(theirs: dict[str, str], ours: dict[str, str]) -> Iterator[tuple[str, str]]:
    """A key that we never have is no matter of order, and test/answers compares it."""
    for question, result in theirs.items():
        if result == "ok" and (question in ours or ": key " not in question):
            our = ours.get(question, "not reached")
            yield question, "" if our == "ok" else f"ok there, {our} here"
