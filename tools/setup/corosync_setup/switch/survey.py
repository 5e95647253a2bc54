# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Checks the cluster before a switch, records its state, and checks the nodes afterwards."""
from __future__ import annotations

import json
import re
from dataclasses import dataclass, replace
from typing import Any

from .. import Failure, new_defaults
from ..cluster import dangers_check, survey
from ..common.checks import Check, Refusal, old_version_refusal, offer
from ..common.cib import transient_attributes
from ..common.fencing import Fencing
from ..common.sides import HOME, OTHER, OURS, THEIRS, TITLES, side_of
from ..findings import best, library_problems
from ..host import Host, Unreachable, call_all
from ..options import Options
from ..paths import Network
from ..picture import picture_make, rules_of
from ..reach import reach_all
from ..run import Run, names, say
from ..services import pacemaker
from ..services import units
from ..settings import LOOPBACK, WITNESS, Settings
from ..steps.restart import quitting_text
from . import defaults, maintenance
from .obstacles import of_pacemaker
from .packages import Collection

UNUSED_WATCHDOG = re.compile(r"resources\.watchdog_device.* is not used.*")


@dataclass
class Journal:
    """The cluster before the switch.  Each node has a copy until the work is finished or undone."""

    format: int
    side: str
    votes: int
    groups: list[list[Any]]                 # pairs of a name and a node id
    maintenance: str | None                 # the administrator's own setting
    boots: dict[str, str]                   # this and the following by the node id
    units: dict[str, list[str]]
    attributes: dict[str, dict[str, str]]

    @classmethod
    def read(cls, host: Host, text: str) -> Journal:
        try:
            journal = cls(**json.loads(text))
            words = [journal.maintenance or "", *journal.boots.values(),
                     *(group for group, _ in journal.groups), *sum(journal.units.values(), []),
                     *(value for node in journal.attributes.values() for value in node.values())]
            numbers = [journal.votes, *(node for _, node in journal.groups)]
            if (journal.format == 1 and journal.side in OTHER
                    and {*map(type, words)} == {str} and {*map(type, numbers)} == {int}):
                return journal
        except (ValueError, TypeError, AttributeError):
            pass
        raise Failure(f"{host.name}: /{HOME}/journal is damaged or of another version. Copy it "
                      f"from another node, or run /{HOME}/corosync-setup.")


def _refuse(reasons: list[str], check: Check = Check.SWITCH_OBSTACLE) -> None:
    if reasons:
        raise Refusal(check, "\n".join([*reasons, "Nothing was changed."]))


def _obstacles(host: Host, facts: dict[str, Any], goal: str) -> list[str]:
    reasons = facts["obstacles"] + (facts["back_obstacles"] if goal == THEIRS else [])
    return [f"{host.name}: {reason}" for reason in reasons]


def single_check(host: Host, goal: str) -> tuple[str, Journal | None]:
    """Returns the installed side and the journal of a machine without corosync.conf."""
    facts = host.call("switch_facts")
    journal = Journal.read(host, facts["journal"]) if facts["journal"] else None
    is_node = facts["has_daemon"] or (journal and journal.boots)
    if is_node:
        _refuse([f"{host.name} is a node of a cluster, but has no corosync.conf. Restore it."])
    _refuse(_obstacles(host, facts, goal))
    return side_of(facts["version"]), journal


def result_check(run: Run, hosts: list[Host], side: str, needs_daemon: bool = True) -> None:
    hosts, faults = run.step("check the unit, the files and the libraries", hosts), []
    for host, found in zip(hosts, call_all(hosts, "switch_verify", side, needs_daemon)):
        faults += [f"{host.name}: {fault}" for fault in found["faults"]]
        for problem in library_problems(host.name, found["stale"]):
            say(f"Warning: {problem}")
        for path in found["copies"] if side == OURS else ():
            say(f"Warning: {path} hides the package's unit on {host.name}, so a failed daemon is "
                "not restarted. Move your changes into a drop-in, delete that file, and run: "
                "systemctl daemon-reload")
        for unit in found["stopped"]:
            say(f"Warning: {unit} has not started again on {host.name}.")
    if faults:
        raise Failure("\n".join([f"The nodes have {TITLES[side]}, but need repair.", *faults]))


class Survey:
    """The nodes as the command finds them."""

    def __init__(self, options: Options, local: Host, goal: str) -> None:
        self.options, self.local, self.goal = options, local, goal
        self.facts = {local: local.call("switch_facts")}
        self.packages = Collection(options)
        self.files: dict[Host, Settings] = {}
        self.key: str | None = None         # some nodes lack it
        self.changes_provider = False
        # Only our daemon can tell how it reads the node list, so its package is needed first.
        facts = self.facts[local]
        if not facts["journal"] and (side_of(facts["version"]) != goal
                                     or (goal == THEIRS and facts["running"] != goal)):
            self._obstacles_refuse()
            self.packages.attempt([local])
        try:
            self.own = self._settings(local)
        except Failure:
            self.packages.check()
            raise
        self.own.list_check()
        say(f"Step: connect to {', '.join(node.names[0] for node in self.own.nodes)}.")
        self.hosts, self.errors = reach_all(options, local, self.own.nodes)
        self.all = list(self.hosts.values())
        self.facts = dict(zip(self.all, call_all(self.all, "switch_facts")))
        # The switch stops Pacemaker, and has to start it again on these hosts.
        self.managers = pacemaker.running(self.all)
        self.journal = next((Journal.read(host, facts["journal"])
                             for host, facts in self.facts.items() if facts["journal"]), None)
        _refuse([str(e) for e in self.errors.values() if not isinstance(e, Unreachable)])
        if self.errors and not self.journal:
            _refuse([*map(str, self.errors.values()), "All nodes must change together. Start the "
                     "missing ones, or remove them from the cluster."])
        self.is_there = all(facts["running"] == side_of(facts["version"]) == goal
                            for facts in self.facts.values())
        if not self.is_there:
            self._obstacles_refuse()
            units.restarters_warn(self.all)

    def knet_start_s(self) -> float:
        """Estimates how long the distribution's daemons need to bring a link up and to meet."""
        def number(key: str, default: float) -> float:
            value = self.own.keys.get(f"totem.{key}", "")
            return max(1, int(value)) if value.isdecimal() else default

        token_ms = (number("token", 3000)
                    + number("token_coefficient", 650) * max(0, len(self.own.nodes) - 2))
        pongs = number("interface.0.knet_pong_count", 2)
        ping_ms = number("interface.0.knet_ping_interval", token_ms / pongs / 2)
        return 1.5 + (pongs + 1) * ping_ms / 1000

    def _settings(self, host: Host) -> Settings:
        file = Settings(host, host.text or "", host.call("switch_keys"))
        file.encrypts_by_default = not all(LOOPBACK.fullmatch(address) for node in file.nodes
                                           for address in node.addresses.values())
        return file

    def _obstacles_refuse(self) -> None:
        # A node that has our packages already would keep its version.
        old = [f"{host.name} {facts['too_old']}." for host, facts in self.facts.items()
               if facts["too_old"]]
        if old and self.goal == OURS:
            raise old_version_refusal(old)
        _refuse([reason for host, facts in self.facts.items()
                 for reason in _obstacles(host, facts, self.goal)])

    def _files_check(self) -> None:
        own, self.files = self.own, {host: self._settings(host) for host in self.all}
        for file in self.files.values():
            if key := own.difference(file):
                _refuse([f"The files of {self.local.name} and {file.host.name} differ in {key}; "
                         f"see {file.place(key)}."])
        self.key = defaults.key_find([*self.files.values()])
        for text in {file.text for file in self.files.values()}:
            self.changes_provider |= defaults.provider_check(self.options, text)
        their_banner = self.local.call("switch_features", THEIRS)
        for file in self.files.values() if self.goal == THEIRS else []:
            defaults.encryption_check(file, their_banner)
        # A rollback needs the other daemon to start as well.
        remarks = {side: call_all(self.all, "switch_test", side) for side in OTHER}
        self._watchdog_check(remarks[OURS])
        for line in remarks[OURS][0].splitlines() if self.goal == OURS else []:
            say(f"    {line}")
        versions = {side: self.local.call("switch_versions", side)["corosync"] for side in OTHER}
        if remark := defaults.encryption_remark(own, their_banner, self.goal):
            say(remark)
        if self.knet_start_s() > 5 and own.keys.get("totem.transport", "knet") == "knet":
            say("Note: With this token timeout, the distribution's daemon may need "
                f"{self.knet_start_s():.0f} s for quorum after its start. knet_ping_interval: 200 "
                "with a knet_ping_timeout in totem.interface shortens that.")
        say(f"Note: corosync {versions[self.goal]} replaces {versions[OTHER[self.goal]]}.")

    def _watchdog_check(self, remarks: list[str]) -> None:
        """Each node has our daemon's remarks.  Corosync 3 can be built without the watchdog."""
        if self.goal == THEIRS:
            return
        devices = {host: file.all["resources.watchdog_device"] for host, file in self.files.items()
                   if file.all.get("resources.watchdog_device", "").startswith("/")}
        fed = [host for host in devices if host.call("switch_feeds", devices[host])]
        unused = {host: found[0] for host, text in zip(self.all, remarks)
                  if (found := UNUSED_WATCHDOG.search(text))}
        new_defaults.watchdog_check(self.options, {
            host: devices[host] for host in devices if host not in (*fed, *unused)})
        with self.options.checking(Check.WATCHDOG_DEVICE):
            if lost := [f"{host.name} would lose its watchdog: {unused[host]}"
                        for host in fed if host in unused]:
                raise Failure("\n".join([*lost, "Give that other program another device first."]))

    def _programs_check(self) -> None:
        with self.options.checking(Check.QUITTING_PROGRAM):
            if found := [quitting_text(host, program) for host in self.all
                         for program in host.call("clients_quitting")]:
                raise Failure("\n".join(found))
        if self.goal == OURS:
            new_defaults.locked_out_check(self.options, {
                host: host.call("clients_locked_out",
                                [key for key in file.all if key.startswith("uidgid.")])
                for host, file in self.files.items()}, "Copy it to all nodes.")

    def _dangers_check(self) -> None:
        """Corosync 3 hides a stonith-watchdog-timeout that is too short, so that danger is new."""
        found = self.found
        present = replace(
            picture_make({node: host.name for node, host in self.hosts.items()}, found,
                         best([each.view() for each in found.values()]), 0),
            rules=rules_of(self.own, 0))
        ours = present.loaded(replace(rules_of(self.own, self.local.call("switch_silence")),
                                      has_usual_times=True))
        dangers_check(replace(present, wait_ms=0), [replace(ours, quorate=True)],
                      self.options)
        if any(key.startswith("uidgid.") for key in self.own.all):
            say("Note: Users of uidgid may connect, but need 'rights: change' to change anything.")
        for text in new_defaults.sbd_advice(found.values()):
            say(f"Note: {text}")

    def _state_check(self) -> None:
        """Says what follows from a cluster that is not whole."""
        views = dict(zip(self.all, call_all(self.all, "switch_view")))
        if all(view["members"] == sorted(self.hosts) for view in views.values()):
            return
        facts = {host: self.found[node].fencing() or Fencing() for node, host in self.hosts.items()}
        if stopped := [host for host in self.all
                       if facts[host].installed and host not in self.managers]:
            say(f"Note: Pacemaker stays stopped on {names(stopped)}.")
        # The tools of one implementation get no answer from a running daemon of the other.
        known = [host for host in self.all if views[host]["members"]]
        if outside := [host for host in pacemaker.running(known) if not views[host]["quorate"]]:
            say(f"Note: Pacemaker has no quorum on {names(outside)}. It may start resources there "
                "when the switch has ended.")
        guarded = [host for host in stopped if not host.active and facts[host].watchdog_s]
        check = Check.SBD_WITHOUT_PACEMAKER
        if guarded and not self.options.accepts(check):
            _refuse([f"sbd starts with corosync on {names(guarded)}, and resets a node on which "
                     "Pacemaker does not follow. Disable sbd there first. "
                     f"{offer(check)} accepts that."], check)

    def _cluster_note(self) -> Journal:
        """Each node tells its own part, because the nodes may be in several partitions."""
        views = dict(zip(self.all, call_all(self.all, "switch_view")))
        journal = Journal(1, OTHER[self.goal], min(view["votes"] for view in views.values()),
                          [], None, {}, {}, {})
        reasons = []
        for node, host in self.hosts.items():
            journal.boots[str(node)] = self.facts[host]["boot"]
            journal.groups += [pair for pair in host.call("switch_groups") if pair[1] == node]
            journal.units[str(node)], lost = host.call("switch_clients", node)
            reasons += [f"{host.name}: {reason}" for reason in lost]
        quorate = [host for host in self.all if views[host]["quorate"]]
        # The setting of a partition with quorum comes last, and so it counts.
        for node, host in sorted(self.hosts.items(), key=lambda pair: pair[1] in quorate):
            if pacemaker.runs(host):
                cib = pacemaker.cib(host)
                reasons += of_pacemaker(cib, set().union(*journal.units.values()))
                journal.maintenance = maintenance.setting(cib)
                journal.attributes[str(node)] = transient_attributes(cib, node)
        _refuse(list(dict.fromkeys(reasons)))
        return journal

    def _unmanaged(self, journal: Journal) -> set[str]:
        return {f"{host.name}: {process}" for node, host in self.hosts.items()
                for process in host.call("switch_unmanaged", journal.units[str(node)])}

    def check(self) -> Journal:
        if self.goal == THEIRS and WITNESS in self.own.keys:
            _refuse(["The distribution's daemon does not support a witness. First run: "
                     + self.options.line("witness", "remove")])
        say(f"Step: check the members and their programs on {names(self.all)}.")
        self.found = survey(self.hosts, self.options)
        earlier = self._unmanaged(self._cluster_note())
        self._state_check()
        self.packages.complete(self.all)
        say(f"Step: check the files, keys and ports on {names(self.all)}.")
        self._files_check()
        self._programs_check()
        if self.goal == OURS:
            self._dangers_check()
        try:
            if len(self.all) > 1:
                Network(self.own, self.hosts, {}).check(self.hosts)
        except Failure as error:
            _refuse([str(error)])
        # Downloads can take long, and the journal must be fresh.
        self.facts = dict(zip(self.all, call_all(self.all, "switch_facts")))
        self._obstacles_refuse()
        journal = self._cluster_note()
        if self.changes_provider:
            journal.votes = 0       # Only votequorum counts votes.
        # A tool that runs only for a moment is not in both lists.
        for process in sorted(earlier & self._unmanaged(journal)):
            say(f"Warning: {process} uses corosync, and may end with the daemon. Start it again "
                "after the switch.")
        return journal
