# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The groups of libcorosync_replica, as corosync-replicatool reports them."""
from __future__ import annotations

import shlex
from typing import Any, Callable, Collection, Iterable, Mapping

from ..common.checks import Check
from ..common.constants import REPLICA_TOOL
from ..judge import Danger


class Group:
    """One group at one moment.  `names` has the nodes whose replicas count."""

    def __init__(self, report: Mapping[str, Any], names: Mapping[int, str]) -> None:
        self.report, self.names = report, names
        self.name: str = report["name"]
        self.expected: int = report["expected"]
        self.majority: int = report["majority"]
        self.by_nodes: bool = report["by_nodes"]
        self.replicas = [each for each in report["replicas"] if each["node"] in names]
        self.holders = [each for each in self.replicas if each.get("voting") or each.get("applied")]
        self.voters: list[int] = [each["node"] for each in self.replicas if each.get("voting")]
        self.ready: list[int] = [each["node"] for each in self.replicas
                                 if each["state"] == "READY" and each["voting"]]

    def _listed(self, nodes: Iterable[int]) -> str:
        return ", ".join(self.names.get(n, f"node {n}") for n in sorted(set(nodes))) or "no node"

    def _line(self, word: str) -> str:
        return shlex.join([REPLICA_TOOL, word, self.name])

    def _danger(self, kind: str, text: str, check: Check | None) -> Danger:
        return Danger(f"replica {kind} {self.name}", f"The replica group {self.name} {text}",
                      check)

    def nodes_in(self, state: str) -> set[int]:
        return {each["node"] for each in self.replicas if each["state"] == state}

    def last_copies(self, leaving: Collection[int]) -> list[tuple[int, int]]:
        """Returns the nodes and pids of the replicas, if the state is only in their memory."""
        has_other_copy = any(each["on_disk"] or each["node"] not in leaving
                             for each in self.holders)
        return [] if has_other_copy else [(each["node"], each["pid"]) for each in self.holders]

    def reboot_danger(self, leaving: Collection[int], is_on_tmpfs: Callable[[int, int], bool]
                      ) -> Danger | None:
        """A replica in memory or on tmpfs returns empty, so a group cannot just wait for it."""
        lost = [each["node"] for each in self.holders if each["node"] in leaving
                and (not each["on_disk"] or is_on_tmpfs(each["node"], each["pid"]))]
        place = f"in memory or on tmpfs on {self._listed(lost)}"
        if lost and len(lost) == len(self.holders):
            return self._danger("state", f"would lose its state, which is only {place}. Start a "
                                "replica on another node first, or save the state for a restore: "
                                f"{self._line('backup')} FILE", Check.REPLICA_STATE)
        danger = self.leave_danger(leaving, is_removal=False)
        if lost and danger and danger.is_mild:
            return self._danger("majority", "would not regain its majority after the reboot, "
                                f"because it needs a replica that is {place}. First start a "
                                "replica on another node.", Check.REPLICA_MAJORITY)
        return danger

    def state_loss(self) -> Danger:
        return self._danger("state", "would lose its state, which is only in the memory of "
                            "programs that stop with corosync. Start a replica on another node "
                            f"first, or save the state for a restore: {self._line('backup')} FILE",
                            Check.REPLICA_STATE)

    def leave_danger(self, leaving: Collection[int], is_removal: bool) -> Danger | None:
        if not self.ready:
            return self._outage_warning(leaving, is_removal)
        gone = {*self.voters, *self.nodes_in("UNKNOWN")}.intersection(leaving)
        left = [node for node in self.ready if node not in leaving]
        if self.by_nodes:
            left = sorted(set(left))
        if not gone or len(left) >= self.majority:
            return None
        unit = "nodes with a ready replica" if self.by_nodes else "ready replicas"
        loss = (f"would lose its majority without {self._listed(gone)}: it needs {self.majority} "
                f"{unit}, and would have {len(left)}.")
        if len(gone) > 1:
            return self._danger("majority", f"{loss} Stop fewer nodes at a time.",
                                Check.REPLICA_MAJORITY)
        if len(self.ready) < self.expected and self.majority < self.expected:
            return self._danger("majority", f"{loss} First start or repair the other replicas, "
                                f"and run: {self._line('wait')} --all", Check.REPLICA_MAJORITY)
        is_pair = len(set(self.voters)) <= 2
        if is_pair and not is_removal:
            return self._danger("pause", f"pauses until {self._listed(gone)} is back, because it "
                                "has no majority without that node." + (
                                    " It has no data directories, so do not kill the program there."
                                    * (not self.report["durable"])), check=None)
        if len(self.names) == 2 and (self.by_nodes or self.expected == 2) and left:
            return self._danger("majority", f"{loss} Stop its program on {self._listed(gone)}, and "
                                "repeat this command. The other replica has all acknowledged "
                                f"commands. If it then waits, run: {self._line('restart')}",
                                Check.REPLICA_MAJORITY)
        return self._danger("majority", f"{loss} First start a replica on another node, wait "
                            f"until it is ready, and stop one on {self._listed(gone)}.",
                            Check.REPLICA_MAJORITY)

    def _outage_warning(self, leaving: Collection[int], is_removal: bool) -> Danger | None:
        if not self.expected and self.nodes_in("UNKNOWN").intersection(leaving):
            return self._danger("unchecked", "has replicas that do not answer, so its majority was "
                                "not checked.", check=None)
        if self.expected and is_removal:
            return self._danger("outage", "has no majority. If it still waits after the removal, "
                                f"start it on all its nodes, and run: {self._line('restart')}",
                                check=None)
        return None

    def has_lost_state(self, before: Group) -> bool:
        if self.report.get("history") == before.report["history"]:
            return False
        # Replicas in memory that have all closed begin again without a report of the loss.
        has_begun_again = bool(self.ready) and not before.report["durable"]
        return has_begun_again or bool(self.report.get("lost"))

    def has_given_up(self, before: Group) -> bool:
        return self.has_lost_state(before) or not self.nodes_in("STOPPED").isdisjoint(
            set(before.ready) - before.nodes_in("STOPPED"))

    def unrecovered(self, before: Group) -> str | None:
        if self.has_lost_state(before):
            return f"The replica group {self.name} has lost its state. Restore a backup."
        if len(set(self.ready)) >= len(set(before.ready)):
            return None
        absent = set(before.ready) - {each["node"] for each in self.replicas}
        return " ".join([
            f"The replica group {self.name} was ready on {self._listed(before.ready)}, and is "
            f"ready on {self._listed(self.ready)}.",
            *(f"{self.names[each['node']]}: {each['reason']}" for each in self.replicas
              if each["state"] != "READY"),
            *([f"Start its program on {self._listed(absent)}."] if absent else [])])
