# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Prints the cells of matrix.test, each with what matrix_model.py expects of it.

usage: matrix_cells.py PERCENT SEED [PATTERN...]

A line has these fields, separated by semicolons: the name, the command's arguments, the verdict,
its reasons, a pattern for a refusal, the nodes that stay members, the members at the end, and the
number of instances of Pacemaker's clone, if that is known.  An advice cell has only its name.
"""
from __future__ import annotations

import random
import sys
from dataclasses import replace
from fnmatch import fnmatchcase
from itertools import product
from typing import Callable, Iterator, NamedTuple

from matrix_model import EDITS, SHAPES, TAKEN, Change, Cluster, Link

Effect = Callable[[Cluster], None]

DISTURBANCES = ["none", "votes@1", "votes@2", "votes@3", "votes@all", "address@1", "address@2",
                "address@3", "address@all", "port@all", "closed", "stopped", "absent", "outside",
                "revoted", "names", "failing", "reverted"]
# Two disturbances at once, and those of Pacemaker, meet only the commands that they endanger.
COMBINED = {"stopped+votes@1": ["sync-from", "key"], "stopped+votes@all": ["start", "key"],
            "stopped+blocked": ["start"], "stopped+port@all": ["start"],
            "names+stopped": ["start"],
            "maintained": ["stop", "restart-one", "restart", "upgrade", "remove", "key", "reboot"],
            "cornered": ["restart-one", "key", "reboot-one"],
            "chained": ["restart-one", "restart", "upgrade"],
            "unmanaged": ["restart-one", "remove", "key"],
            "unmanaged+stopped": ["start", "remove"], "unmanaged+absent": ["remove"],
            "managed": ["add"], "mirrored": ["stop", "restart"], "renamed+stopped": ["start"],
            "preferred+standby": ["stop"]}
# These disturbances of Pacemaker meet all commands that stop or start a node, and one reload.
MANAGED = dict.fromkeys(["maintenance", "standby", "renamed", "resyncing"],
                        ["stop", "start", "restart-one", "restart", "upgrade", "remove", "key",
                         "reboot-one", "reboot"])
# Neither init nor dissolve loads a file, and upgrade and reboot check files like restart.  So they
# meet only the edits on all nodes.
COARSE = ("init", "dissolve", "upgrade", "reboot")
VERDICTS = ["accept", "either", "refuse"]
STEPS = {"leave": ["stop"], "join": ["start", "restart-one"],
         "load": ["key", "set-token", "sync-from", "link-add", "add", "remove", "set-votes"]}
# These are executed in addition: known ways to lose quorum or all instances of a resource.
REGRESSIONS = ["three/stopped+votes@1/sync-from", "three/revoted/stop",
               "pair/stopped+blocked/start", "three/failing/restart",
               "pair/maintenance/restart", "pair/mirrored/restart", "pair/managed/add",
               "device/votes@all/restart-one", "device/none/reboot", "three/stopped/reboot",
               "three/standby/reboot-one"]


def loads(change: Change) -> Effect:
    return lambda cluster: cluster.load(change)


def commands(shape: str) -> dict[str, tuple[str, Effect]]:
    last = max(SHAPES[shape].nodes)
    healthy = 3 if last == 3 else 1
    device_votes = 0 if shape == "device" else last - 1
    table: dict[str, tuple[str, Effect]] = {
        "stop": (f"stop n{healthy}", lambda cluster: cluster.stop(healthy)),
        "start": ("start n2", lambda cluster: cluster.start(2)),
        "restart-one": ("restart n2", lambda cluster: cluster.restart(2)),
        "restart": ("restart", Cluster.restart),
        "reboot-one": ("restart --reboot n2", lambda cluster: cluster.reboot(2)),
        "reboot": ("restart --reboot", Cluster.reboot),
        "upgrade": ("upgrade /usr/share/packages", Cluster.restart),
        "add": ("add n4", lambda cluster: cluster.add(4)),
        "remove": (f"remove n{last}", lambda cluster: cluster.remove(last)),
        "key": ("key", loads(lambda file: replace(file, key="new"))),
        "set-token": ("set totem.token=4000", loads(lambda file: file)),
        "set-votes": ("set quorum.expected_votes=4", loads(EDITS["votes"])),
        "set-port": ("set totem.interface.0.mcastport=5500 totem.interface.1.mcastport=5501",
                     loads(lambda file: file.with_ports(5500))),
        "link-add": ("link add 10.79.0.0/24 n2=10.79.0.2",
                     loads(lambda file: replace(file, links=(*file.links, Link(79, 5407))))),
        "link-remove": ("link remove 1", loads(lambda file: replace(file, links=file.links[:1]))),
        "sync": ("sync", Cluster.sync),
        "sync-from": ("sync --from n1", lambda cluster: cluster.sync(1)),
        "device": ("device add n5" if device_votes else "device remove",
                   loads(lambda file: file.with_voters(file.nodes, device_votes))),
        "init": ("init --name other n1", lambda cluster: cluster.harms.add(TAKEN)),
        "dissolve": ("remove --dissolve", Cluster.dissolve)}
    if shape == "pair":
        table["witness"] = ("witness /usr/share/storage/witness", Cluster.witness)
    return table


class Cell(NamedTuple):
    mode: str
    shape: str
    disturbance: str
    command: str

    def outcome(self) -> Cluster:
        cluster = Cluster(self.shape, self.disturbance)
        commands(self.shape)[self.command][1](cluster)
        return cluster

    def name(self) -> str:
        return "/".join(filter(None, self))

    def line(self) -> str:
        if self.mode == "advice":
            return self.name()
        arguments = commands(self.shape)[self.command][0]
        if "renamed" in self.disturbance:
            arguments = arguments.replace("n2", "n8")
        return ";".join([self.name(), arguments, *self.outcome().expectation()])

    def may_change(self) -> bool:
        return self.mode == "run" and self.outcome().verdict() != "refuse"


def dry_cells() -> Iterator[Cell]:
    for shape, disturbance in product(SHAPES, [*DISTURBANCES, *COMBINED, *MANAGED]):
        place = disturbance.partition("@")[2]
        if place.isdecimal() and int(place) not in SHAPES[shape].nodes:
            continue
        if "preferred" in disturbance and "witness" not in commands(shape):
            continue
        for command in {**COMBINED, **MANAGED}.get(disturbance, commands(shape)):
            if not (place.isdecimal() and command in COARSE):
                yield Cell("dry", shape, disturbance, command)


def executed_cells(dry: list[Cell], draws: random.Random) -> Iterator[Cell]:
    """Draws a cell for each step and disturbance, if possible one in which the step takes place."""
    for disturbance, names in product([*DISTURBANCES, *MANAGED], STEPS.values()):
        idle = "restart-one" if disturbance in ("stopped", "absent") else "start"
        cells = [cell for cell in dry
                 if cell.disturbance == disturbance and cell.command in set(names) - {idle}]
        draws.shuffle(cells)
        best = min(cells, key=lambda cell: VERDICTS.index(cell.outcome().verdict()))
        yield best._replace(mode="run")
    for name in REGRESSIONS:
        yield Cell("run", *name.split("/"))


def main(percent: int, seed: int, patterns: list[str]) -> None:
    draws, dry = random.Random(seed), list(dry_cells())
    clusters = list(dict.fromkeys(cell[1:3] for cell in dry))
    advice = [Cell("advice", *cluster, "") for cluster in clusters]
    planned = {*dry, *advice, *executed_cells(dry, draws)}
    cells = [cell for cell in [*dry, *(cell._replace(mode="run") for cell in dry), *advice]
             if cell.name() in patterns
             or (cell in planned and any(fnmatchcase(cell.name(), each) for each in patterns))]
    chosen = set(draws.sample(cells, min(len(cells), max(1, len(cells) * percent // 100))))
    # A cluster serves the next cell unless a command has changed it.
    for cell in sorted(cells, key=lambda cell: (clusters.index(cell[1:3]), cell.may_change())):
        if cell in chosen:
            print(cell.line())


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]), sys.argv[3:])
