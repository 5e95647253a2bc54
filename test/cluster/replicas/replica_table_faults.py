# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Runs a cell of replica_table.test, and acts as the operator of its group."""
import re
from fnmatch import fnmatchcase

from replica_table_group import NODES, require, until

# The first pattern that matches a cell gives the text that names the cause.  With None the group
# must serve although the fault stays.
APPLY_HAS_FAILED = "callback apply has failed.*corosync-replicatool failed"
PROGRAM_IS_MISSING = r"Missing.* {node}\b"
SIGNS = {
    "*/slow/*": None,
    "digest/failing/*/c": None,     # This result means that there is no digest this time.
    "apply/failing/*/c": APPLY_HAS_FAILED,
    "*/failing/*/c": "{callback}.* has failed",
    "*/c": PROGRAM_IS_MISSING,
    "*/exiting/*/asyncio": PROGRAM_IS_MISSING,
    "apply/*": APPLY_HAS_FAILED,
    # A program that was closing has only its log.
    "changed/*/deployment/*": r"callback changed(\(\) has failed| has raised {error})",
    "*": "callback {callback} has raised {error}",
}
ERRORS = {"failing": "TypeError", "raising": "RuntimeError", "exiting": "SystemExit"}


class Trial:
    def __init__(self, group, cell):
        self.group, self.cell = group, cell
        self.sign = next(sign for pattern, sign in SIGNS.items() if fnmatchcase(cell.name, pattern))
        self.victim, self.is_repaired = None, False

    def run(self):
        if (self.cell.callback, self.cell.situation) == ("snapshot", "deployment"):
            self.group.store = None     # Replicas with directories need no snapshot to return.
        if self.cell.situation != "first":
            self.group.begin()
        situation = getattr(self, self.cell.situation)
        if self.cell.callback == "snapshot" and self.cell.situation != "first":
            # On a busy machine another replica can become the donor.
            until("the chosen replica makes a snapshot",
                  lambda: self.group.snapshots_expire() or situation() or self.culprit())
        else:
            situation()
        until("the callback meets its fault", self.culprit)
        self.serve()
        require(self.is_repaired or self.sign is None, "The fault was not repaired.")

    def arm(self, node):
        if self.victim not in (None, node):
            self.group.fault_clear(self.victim)
        self.victim = node
        self.group.fault_set(node, self.cell.callback, self.cell.fault)

    def culprit(self):
        """Returns the program that has met the fault."""
        return next((program for _, program in self.group.runs if program.said(" fault ")), None)

    def needs_repair(self):
        return self.sign is not None and not self.is_repaired and self.culprit() is not None

    def reach(self, text, condition_make, pause=0.05):
        """Waits for a condition, and repairs the group when the fault strikes meanwhile."""
        condition = condition_make()
        until(text, lambda: self.needs_repair() or condition(), pause)
        if self.needs_repair():
            self.repair()
            until(text, condition_make(), pause)

    def serve(self):
        self.reach("the group serves", self.group.serving)

    def order(self, *arguments):
        self.reach(f"the tool's {arguments[0]} succeeds",
                   lambda: lambda: self.group.order(*arguments), 0.5)

    def evidence(self):
        """The operator reads the output only of a program that has ended."""
        group, culprit = self.group, self.culprit()
        last_words = "".join(culprit.lines) if culprit.has_ended else ""
        return group.tool_status() + group.log() + last_words

    def repair(self):
        """Reads the cause, and deploys a corrected program."""
        group, cell = self.group, self.cell
        group.shows(self.sign.format(node=self.victim, callback=cell.callback,
                                     error=ERRORS[cell.fault]), self.evidence)
        group.fault_clear(self.victim)
        group.close(self.victim)
        group.start(self.victim)
        self.is_repaired = True
        until("the group is ready", self.advice_follow, 0.5)

    def advice_follow(self):
        """Returns whether all are ready.  Only these situations may need a further remedy."""
        group = self.group
        status = group.tool_status()
        has_lost_majority = group.store is None and "corosync-replicatool restart" in status
        if has_lost_majority and len(re.findall(r"(?m)^ +[1-3] +[0-9]+ ", status)) == len(NODES):
            group.notes.append("The group in memory has lost its majority, and gets a restart.")
            group.order("restart")
        return ": 3 of 3 ready" in status

    # The situations.

    def first(self):
        """The first snapshot waits, so that the later leader is known."""
        group = self.group
        for node in NODES:
            group.fault_set(node, "snapshot", "waiting")
        group.start(*NODES)
        founder = until("a replica makes the first snapshot", lambda: next(
            (node for node in NODES if group.programs[node].said(" waiting snapshot")), None))
        self.arm(founder if self.cell.role == "leader" else founder % len(NODES) + 1)
        for node in set(NODES) - {self.victim}:
            group.fault_clear(node)
        self.serve()

    def victim_choose(self, leader, starter, donor):
        voter = donor if self.cell.callback == "snapshot" else starter
        return leader if self.cell.role == "leader" else voter

    def join(self):
        roles = _, starter, _ = self.group.roles()
        self.group.wipe(starter)
        self.arm(self.victim_choose(*roles))
        self.group.start(starter)
        self.serve()

    def deployment(self):
        """The fault is in the old program of the leader or donor, or in the new one of a voter."""
        group = self.group
        roles = leader, starter, donor = group.roles()
        group.options += ["-v", 2]
        for node in starter, donor, leader:
            group.close(node)
            if node == starter:
                self.arm(self.victim_choose(*roles))
            if self.needs_repair() and node == self.victim:
                self.repair()
            else:
                group.start(node)
            self.serve()

    def backup(self):
        """The clients pause for the backup that is restored, which must lack no command."""
        group, path = self.group, self.group.home / "backup"
        leader, voter, _ = group.roles()
        self.arm(leader if self.cell.role == "leader" else voter)
        self.order("backup", path, "--node", self.victim)
        self.serve()
        marks = {program: len(program.lines) for _, program in group.runs}
        group.idle_path.touch()
        self.reach("the clients pause", lambda: lambda: all(
            program.said(" idle", marks.get(program, 0)) for program in group.programs.values()))
        self.order("backup", path, "--node", self.victim)
        self.order("restore", path, "--force")
        group.idle_path.unlink()
        self.serve()
