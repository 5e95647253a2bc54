# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Compares how each key of the statistics changes in each phase of a cluster of two nodes."""
import re
import time
from collections.abc import Callable, Iterator

from cluster import Cluster, configuration, until

Answers = dict[str, dict[str, tuple[float, float]]]
PHASE_S = 6
MESSAGES = 100
# These keys are measurements, which go up and down.  All other numbers are counts or states.
GAUGES = (r"latency_(ave|min|max)|\.mtu$|time_(ave|min|max)$|srp\.(avg_|mtt_|time_since)"
          r"|stats\.pg\.|global\.active")
# While a link or a node changes its state, the other keys depend on the moment of the change.
TRANSITION_KEYS = r"connected|enabled|_count|_entered|token_lost|errors"


def numbers_read(cluster: Cluster) -> dict[str, float]:
    """Of the connections only that of the group member lasts, and it gets a fixed name."""
    keys = {re.sub(r"service2\.\d+\.\w+", "member", key): value
            for key, value in cluster.first.keys(cluster.product, "-m", "stats").items()}
    return {key: float(value) for key, value in keys.items()
            if value.isdigit() and not key.startswith(("stats.ipcs.service", "stats.schedmiss."))}


def observe(cluster: Cluster) -> Answers:
    answers: Answers = {}

    def phase(name: str, action: Callable[[], object] = lambda: time.sleep(PHASE_S)) -> None:
        before = numbers_read(cluster)
        action()
        answers[name] = {key: (before[key], value) for key, value in numbers_read(cluster).items()
                         if key in before}

    def traffic(senders: tuple[int, ...] = (0, 1)) -> None:
        for index in senders:
            print(MESSAGES, file=members[index].stdin, flush=True)
            assert next(members[index].stdout or iter(())) == "done\n"
        time.sleep(PHASE_S / 2)

    def link_set(number: int, works: bool) -> None:
        key = f"stats.knet.node2.link{number}.connected"
        cluster.link_set(number, works)
        assert until(lambda: numbers_read(cluster)[key] == works)
        time.sleep(3)

    def peer_kill() -> None:
        members[1].communicate()
        cluster.nodes[1].daemon.kill()
        assert until(lambda: cluster.has_members(1))
        time.sleep(PHASE_S)

    # The long timeout prevents membership changes on a busy machine.
    with cluster.running(configuration(totem="token: 8000"), cluster.nodes):
        assert until(lambda: numbers_read(cluster)["stats.knet.node2.link1.connected"])
        members = [cluster.client(node, "member") for node in cluster.nodes]
        traffic()
        phase("idle")
        phase("node 1 sends", lambda: traffic((0,)))
        phase("node 2 sends", lambda: traffic((1,)))
        phase("link 1 fails", lambda: link_set(1, works=False))
        phase("link 1 is down")
        phase("link 1 returns", lambda: link_set(1, works=True))
        link_set(0, works=False)
        phase("traffic without link 0", traffic)
        link_set(0, works=True)
        for what in "ipc", "schedmiss", "knet", "totem", "all":
            traffic()
            phase(f"clear {what}", lambda: cluster.run("corosync-cmapctl", "-C", what))
        phase("node 2 fails", peer_kill)
        phase("node 2 is down")
        members[0].communicate()
    return answers


def change(phase: str, key: str, before: float, after: float) -> str:
    if re.search(GAUGES, key):
        return "exists"
    if phase.startswith("clear"):
        return "unknown" if before < 20 else "falls" if after < before else "does not fall"
    if phase.endswith(("fails", "returns")) and not re.search(TRANSITION_KEYS, key):
        return "unknown"
    if re.search("_pmtu_(packets|bytes)", key):
        # The size of packets is tested too rarely for one phase.
        return f"is {'above ' if after else ''}0" if phase == "idle" else "unknown"
    if key.endswith((".connected", ".enabled")):
        return f"is {after:.0f}"
    return "rises" if after > before else "falls" if after < before else "stays"


def judge(theirs: Answers, ours: Answers) -> Iterator[tuple[str, str]]:
    for phase, keys in theirs.items():
        for key, values in keys.items():
            their = change(phase, key, *values)
            our = change(phase, key, *ours[phase][key]) if key in ours[phase] else "is missing"
            if "unknown" not in (their, our):
                yield f"{phase}: {key}", "" if their == our else f"{their} there, {our} here"
